"""The Python driver of client_cases.py, client_stack_cases.py and client_life_cases.py.

Its argument is one of RUNTIMES.
With fastapi, the setting `cors` puts Starlette's CORS middleware "inside" or "outside" the guard.
"""

import asyncio
import functools
import http.client
import importlib.util
import json
import os
import sys
import threading

import keyledger
from keyledger import ASGIMiddleware, Keyledger, KeyledgerError, Unavailable, WSGIMiddleware
from python_servers import as_function, with_gunicorn, with_uvicorn, with_wsgiref

settings = json.loads(os.environ["DRIVER"])
sending = {name: settings[name] for name in ("timeout", "retries", "batch") if name in settings}
trace = {"traceparent": lambda: settings["traceparent"]} if "traceparent" in settings else {}
kl = Keyledger(settings["url"], settings["token"], **sending, **trace)
errors, handled, holds = [], [], {}
options = settings["check"] | {
    "on_error": errors.append,
    "proxies": settings.get("proxies", 0),
    "skip": lambda request: request.get("path", request.get("PATH_INFO")) == "/driver",
}
if "onUnavailable" in settings:
    options["on_unavailable"] = settings["onUnavailable"]
if "preflight" in settings:
    options["preflight"] = settings["preflight"]
if settings.get("ownTransport"):
    putrequest = http.client.HTTPConnection.putrequest
    http.client.HTTPConnection.putrequest = lambda *given, **named: putrequest(*given, **named)  # noqa: PLW0108


def handle(key):
    handled.append(key)
    return {"key": key}


def hold(name):
    return holds.setdefault(name, threading.Event())


def fail(*_):
    raise RuntimeError("a planned failure")


def header_of(request, name):
    """`request` is a scope or an environ."""
    if "wsgi.input" in request:
        return request.get("HTTP_" + name.upper().replace("-", "_"))
    value = dict(request["headers"]).get(name.lower().encode())
    return None if value is None else value.decode("latin-1")


def refund_if_asked(request):
    if header_of(request, "X-Test-Refund"):
        for _ in range(2):
            keyledger.refund_request(request)


def pieces_that_break(request):
    yield b"a"
    refund_if_asked(request)
    fail()


def handle_in_stack(key, request):
    """The status, and the pieces of the body: a list, unless they are to be streamed."""
    body = json.dumps(handle(key)).encode()
    if name := header_of(request, "X-Test-Hold"):
        hold(name).wait()
    if header_of(request, "X-Test-Throw"):
        fail()
    if header_of(request, "X-Test-Break"):
        return 200, pieces_that_break(request)
    refund_if_asked(request)
    if header_of(request, "X-Test-Stream"):
        return 200, iter([body[:1], body[1:]])
    return int(header_of(request, "X-Test-Status") or 200), [body]


def guarded(middleware, app, given):
    client, rule = kl, given.get("refundOn")
    if own := given.get("client"):
        client = Keyledger(own["url"], own["token"], **sending)
    if isinstance(rule, dict):
        rule = range(rule["from"], 600).__contains__
    name = given.get("tokenHeader")
    return middleware(
        app,
        client,
        on_error=errors.append,
        on_unavailable=given.get("onUnavailable", "deny"),
        refund_on=fail if rule == "throw" else rule,
        token_from=given.get("tokenFrom"),
        **({"token": functools.partial(header_of, name=name)} if name else {}),
        **given["check"],
    )


def stacks_around(middleware, handler):
    add_guard = functools.partial(guarded, middleware)
    return {
        f"/stacks/{name}": functools.reduce(add_guard, reversed(guards), handler)
        for name, guards in settings.get("stacks", {}).items()
    }


def with_wsgi_stacks(app, handler):
    stacks = stacks_around(WSGIMiddleware, handler)
    return lambda environ, start: stacks.get(environ["PATH_INFO"], app)(environ, start)


def with_asgi_stacks(app, handler):
    stacks = stacks_around(ASGIMiddleware, handler)

    async def dispatch(scope, receive, send):
        await stacks.get(scope.get("path"), app)(scope, receive, send)

    return dispatch


def accepts_guard(given):
    try:
        guarded(WSGIMiddleware, None, given)
    except (TypeError, ValueError):
        return False
    return True


def verify_paid(given):
    paid = given.get("paid")
    paid = paid and (paid["keyId"], paid["units"])
    return kl.verify(given["token"], paid=paid, receipt=given["receipt"], **given["body"])


async def awaited(call, *arguments, **named):
    return await call(*arguments, **named)


def customer_operations(given, once):
    workspace, body, query = given.get("workspace"), given.get("body"), given.get("query", {})
    who, cost = (workspace, given.get("id")), given.get("cost")
    return {
        "setCustomer": lambda: kl.set_customer(*who, **body),
        "getCustomer": lambda: kl.get_customer(*who),
        "updateCustomer": lambda: kl.update_customer(*who, if_match=given.get("ifMatch"), **body),
        "suspendCustomer": lambda: kl.suspend_customer(*who),
        "resumeCustomer": lambda: kl.resume_customer(*who),
        "closeCustomer": lambda: kl.close_customer(*who),
        "creditCustomer": lambda: kl.credit_customer(*who, given["units"], **once),
        "chargeCustomer": lambda: asyncio.run(
            awaited(kl.charge_customer_async, *who, cost, **once)
        ),
        "refundCustomer": lambda: asyncio.run(
            awaited(kl.refund_customer_async, *who, cost, **once)
        ),
        "listCustomers": lambda: list(kl.list_customers(workspace, **query)),
        "customerStatements": lambda: kl.customer_statements(*who, **query),
        "listStatements": lambda: kl.list_statements(workspace, **query),
    }


def perform(text):
    given = json.loads(text)
    key_id, workspace, body = given.get("id"), given.get("workspace"), given.get("body")
    once = {"idempotency_key": given.get("idempotencyKey")}
    operations = customer_operations(given, once) | {
        "verify": lambda: kl.verify(given["token"], **body),
        "createKey": lambda: kl.create_key(workspace, **body, **once),
        "getKey": lambda: kl.get_key(key_id),
        "updateKey": lambda: kl.update_key(key_id, if_match=given.get("ifMatch"), **body),
        "rotateKey": lambda: kl.rotate_key(key_id, **body),
        "revokeKey": lambda: kl.revoke_key(key_id, **body),
        "listKeys": lambda: list(kl.list_keys(workspace, **given["query"])),
        "createAccount": lambda: kl.create_account(workspace, **body),
        "listAccounts": lambda: list(kl.list_accounts(workspace, **given["query"])),
        "updatePortal": lambda: kl.update_portal(workspace, **body),
        "openPortal": lambda: kl.create_portal_session(workspace, **body),
        "charge": lambda: kl.charge(key_id, given["cost"], **once),
        "credit": lambda: kl.credit(key_id, given["units"], **once),
        "refund": lambda: asyncio.run(awaited(kl.refund_async, key_id, given["cost"], **once)),
        "suspend": lambda: kl.suspend_key(key_id, **body),
        "resume": lambda: kl.resume_key(key_id, **body),
        "createPlan": lambda: kl.create_plan(workspace, **body),
        "getPlan": lambda: kl.get_plan(workspace, given["id"]),
        "updatePlan": lambda: kl.update_plan(
            workspace, given["id"], if_match=given.get("ifMatch"), **body
        ),
        "deletePlan": lambda: kl.delete_plan(workspace, given["id"]),
        "listPlans": lambda: list(kl.list_plans(workspace)),
        "findKeys": lambda: kl.find_keys(workspace, body["texts"]),
        "updateKeys": lambda: kl.update_keys(workspace, **body),
        "refusals": lambda: kl.refusals(workspace, **given["query"]),
        "streamUsage": lambda: kl.stream_usage(workspace, lambda row: kl.get_key(row["keyId"])),
        "rankUsage": lambda: kl.rank_usage(workspace, **given["query"]),
        "exportUsage": lambda: kl.export_usage(workspace, **given["query"])._asdict(),
        "call": lambda: kl.call(given["method"], given["path"], body),
        "release": lambda: hold(given["id"]).set() or True,
        "verifyPaid": lambda: verify_paid(given),
        "refundCheck": lambda: asyncio.run(awaited(kl.refund_check_async, given["id"])),
        "waitForRefunds": lambda: kl.wait_for_refunds(given["units"] / 1000),
        "acceptsGuard": lambda: accepts_guard(body),
        "hookCalls": lambda: len(errors),
        "handlerCalls": lambda: len(handled),
        "addApplication": lambda: add_application(body),
    }
    try:
        return {"result": operations[given["op"]]()}
    except KeyledgerError as error:
        fields = {"status": error.status, "code": error.code, "rule": error.rule}
        return {"error": fields | {"unavailable": isinstance(error, Unavailable)}}


def wsgi_app():
    def app(environ, start_response):
        if environ["PATH_INFO"] == "/driver":
            document = perform(environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"])))
        else:
            document = handle(environ["keyledger.key"])
        start_response("200 OK", [("Content-Type", "application/json")])
        return [json.dumps(document).encode()]

    def in_stack(environ, start_response):
        status, pieces = handle_in_stack(environ["keyledger.key"], environ)
        start_response(f"{status} Status", [("Content-Type", "application/json")])
        return pieces

    return with_wsgi_stacks(WSGIMiddleware(app, kl, **options), in_stack)


def flask_app():
    from flask import Flask, request

    app = Flask(__name__)
    app.add_url_rule("/leads", "leads", lambda: handle(request.environ["keyledger.key"]))
    app.add_url_rule("/driver", "driver", lambda: perform(request.get_data()), methods=["POST"])

    @app.get("/stacks/<name>")
    def in_stack(name):
        status, pieces = handle_in_stack(request.environ["keyledger.key"], request.environ)
        return app.response_class(pieces, status, mimetype="application/json")

    app.wsgi_app = with_wsgi_stacks(WSGIMiddleware(app.wsgi_app, kl, **options), app.wsgi_app)
    return app


def configure_django(*urls):
    from django.conf import settings

    settings.configure(ROOT_URLCONF=urls, ALLOWED_HOSTS=["127.0.0.1"])


def django_wsgi_app():
    from django.core.wsgi import get_wsgi_application
    from django.http import HttpResponse, JsonResponse, StreamingHttpResponse
    from django.urls import path

    def in_stack(request, name):
        status, pieces = handle_in_stack(request.META["keyledger.key"], request.META)
        kind = HttpResponse if isinstance(pieces, list) else StreamingHttpResponse
        return kind(pieces, "application/json", status)

    configure_django(
        path("leads", lambda request: JsonResponse(handle(request.META["keyledger.key"]))),
        path("driver", lambda request: JsonResponse(perform(request.body))),
        path("stacks/<name>", in_stack),
    )
    app = get_wsgi_application()
    return with_wsgi_stacks(WSGIMiddleware(app, kl, **options), app)


def django_asgi_app():
    from asgiref.sync import sync_to_async
    from django.core.asgi import get_asgi_application
    from django.http import HttpResponse, JsonResponse, StreamingHttpResponse
    from django.urls import path

    async def stream(pieces):
        for piece in pieces:
            yield piece

    async def in_stack(request, name):
        scope = request.scope
        status, pieces = await sync_to_async(handle_in_stack)(scope["state"]["key"], scope)
        if header_of(scope, "X-Test-Cancel"):
            await asyncio.Event().wait()
        if isinstance(pieces, list):
            return HttpResponse(pieces, "application/json", status)
        return StreamingHttpResponse(stream(pieces), "application/json", status)

    configure_django(
        path("leads", lambda request: JsonResponse(handle(request.scope["state"]["key"]))),
        path("driver", lambda request: JsonResponse(perform(request.body))),
        path("stacks/<name>", in_stack),
    )
    app = get_asgi_application()
    return with_asgi_stacks(ASGIMiddleware(app, kl, **options), app)


def fastapi_app(around_handler=lambda app: app):
    from fastapi import FastAPI, Request
    from fastapi.middleware.cors import CORSMiddleware
    from fastapi.responses import Response, StreamingResponse

    app = FastAPI()
    cors = {"allow_origins": ["https://shop.example.com"], "allow_credentials": True}
    cors |= {"allow_methods": ["POST"], "allow_headers": ["X-Api-Key"]}
    # Middleware that is added later runs earlier.
    if settings.get("cors") == "inside":
        app.add_middleware(CORSMiddleware, **cors)
    app.add_middleware(ASGIMiddleware, client=kl, **options)
    if settings.get("cors") == "outside":
        app.add_middleware(CORSMiddleware, **cors)

    @app.api_route("/leads", methods=["GET", "OPTIONS"])
    def leads(request: Request):
        return handle(request.state.key)

    @app.post("/driver")
    async def driver(request: Request):
        return perform(await request.body())

    behind_stacks = FastAPI()

    @behind_stacks.get("/stacks/{name}")
    def in_stack(request: Request):
        status, pieces = handle_in_stack(request.state.key, request.scope)
        if isinstance(pieces, list):
            return Response(b"".join(pieces), status, media_type="application/json")
        return StreamingResponse(pieces, status)

    return with_asgi_stacks(app, around_handler(behind_stacks))


def mounted_app():
    """The mounted application and its guards see no lifespan."""
    from fastapi import FastAPI

    app = FastAPI()
    app.mount("/", fastapi_app())
    return app


def plain_function():
    from mangum import Mangum

    return Mangum(fastapi_app(), lifespan="off")


def waiting_function():
    """Each 500 is an exception that passes through the guards, which then can't wait."""
    from mangum import Mangum

    def raising(app):
        async def handler(scope, receive, send):
            await (fail if header_of(scope, "X-Test-Status") == "500" else app)(
                scope, receive, send
            )

        return handler

    adapter = Mangum(fastapi_app(raising), lifespan="off")

    def function(event, context):
        try:
            return adapter(event, context)
        finally:
            kl.wait_for_refunds()

    return function


RUNTIMES = {
    "wsgi": lambda: with_wsgiref(wsgi_app()),
    "flask": lambda: with_wsgiref(flask_app()),
    "django-gunicorn": lambda: with_gunicorn(django_wsgi_app()),
    "django-uvicorn": lambda: with_uvicorn(django_asgi_app(), lifespan="auto"),
    "fastapi": lambda: with_uvicorn(fastapi_app()),
    "mounted": lambda: with_uvicorn(mounted_app()),
    "function": lambda: as_function(plain_function()),
    "waiting-function": lambda: as_function(waiting_function()),
}


def add_application(given):
    """Runs this module again with other settings, while its imports stay loaded."""
    os.environ["DRIVER"] = json.dumps(given)
    spec = importlib.util.spec_from_file_location("application", __file__)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    port, serve = module.RUNTIMES[sys.argv[1]]()
    threading.Thread(target=serve, daemon=True).start()
    return port


if __name__ == "__main__":
    port, serve = RUNTIMES[sys.argv[1]]()
    print("listening", port, flush=True)
    serve()

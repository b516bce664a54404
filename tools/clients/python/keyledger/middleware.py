"""Middleware that lets only requests with a valid key through."""

import asyncio
import concurrent.futures
import contextvars
import functools
import http.client
from asyncio.proactor_events import BaseProactorEventLoop
from collections.abc import Awaitable, Callable, Iterable, MutableMapping
from typing import Any, AnyStr, TypeVar, cast
from wsgiref.types import StartResponse, WSGIEnvironment

from .attempts import Attempts
from .callbacks import awaited, synchronous, truth_of
from .client import CHECK_OPTIONS, CheckOptions, as_verdict
from .errors import KeyledgerError
from .guard import PASS, Decision, Guard, decision_of, log_unreported, reporting
from .overrides import has_stock_checks, is_method
from .processes import per_process
from .refund_queue import QUEUES
from .schema import VerifyAllowed
from .token_places import KEY_HEADERS, combined, found_token, unjoined
from .visit import VISIT, Visit, visit_in
from .wsgi_response import WatchedResponse

THREADS = 32
HANDSHAKE_STATUSES = {"websocket.accept": 101, "websocket.close": 403}
# The ASGI middleware takes the steps of this itself, unless a program has replaced it.
DECIDE = Guard.decide

Result = TypeVar("Result")
Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]


def response_headers(decision: Decision) -> list[tuple[str, str]]:
    length = [] if decision.status in (200, 204) else [("Content-Length", str(len(decision.body)))]
    return [*decision.headers.items(), *length]


def with_limits(
    own: Iterable[tuple[AnyStr, AnyStr]], limits: list[tuple[AnyStr, AnyStr]]
) -> list[tuple[AnyStr, AnyStr]]:
    """The application's own value of a header replaces the guard's."""
    headers = list(own)
    if not limits:
        return headers
    names = [name.lower() for name, _ in headers]
    return headers + [limit for limit in limits if limit[0].lower() not in names]


def status_of(message: Message) -> int | None:
    """The status that the client gets, if this message begins the response."""
    if message["type"] in ("http.response.start", "websocket.http.response.start"):
        return message.get("status")
    return HANDSHAKE_STATUSES.get(message["type"])


def after_refunds(send: Send) -> Send:
    """For the lifespan. After SIGTERM, Uvicorn ends without running `atexit` functions."""

    async def send_after_refunds(message: Message) -> None:
        if message["type"] in ("lifespan.shutdown.complete", "lifespan.shutdown.failed"):
            await asyncio.to_thread(QUEUES.finish)
        await send(message)

    return send_after_refunds


class WSGIMiddleware(Guard):
    """For Flask and Django. The verdict is `environ["keyledger.key"]`, or None without a check."""

    def check(self, environ: WSGIEnvironment) -> Decision:
        if self.skip and truth_of("skip", self.skip(environ)):
            return PASS
        headers = {
            name[5:].lower().replace("_", "-"): value
            for name, value in environ.items()
            if name.startswith("HTTP_")
        }
        for name in KEY_HEADERS:
            if "," in headers.get(name, ""):
                headers[name] = unjoined(name, headers[name])
        peer = environ.get("REMOTE_ADDR") or ""
        method = environ["REQUEST_METHOD"]
        visit = self._visit(visit_in(environ))
        try:
            if self._find_token is not None:
                found = found_token(synchronous("token", self._find_token(environ)))
                question = self.question(method, headers, peer, token=found)
            elif places := visit.places:
                query = environ.get("QUERY_STRING", "").encode("latin-1", "replace")
                further = places.in_variables(environ)
                question = self.question(method, headers, peer, places, further, query)
            else:
                question = self.question(method, headers, peer)
            if isinstance(question, Decision):
                return question
            token, options = question
            if self.per_request:
                overrides = synchronous("per_request", self.per_request(environ))
                options.update(cast(CheckOptions, overrides))
            self._join(visit, token, options)
            decision = self.decide(token, options)
        except Exception:
            visit.is_denied = True
            raise
        decision = self._remember(visit, token, options, decision)
        if decision.error:
            log_unreported(decision.error, decision.report)
        return decision

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        decision = self.check(environ)
        added = response_headers(decision)
        if decision.status != 200:
            phrase = http.client.responses.get(decision.status, "Denied")
            start_response(f"{decision.status} {phrase}", added)
            return [] if environ["REQUEST_METHOD"] == "HEAD" else [decision.body]
        environ["keyledger.key"] = decision.key
        visit, watched = decision.visit, None
        if visit:
            environ[VISIT] = visit
            watched = None if visit.is_watched else WatchedResponse(visit, start_response)
        start = watched.start if watched else start_response

        def start_with_limits(
            status: str,
            own: list[tuple[str, str]],
            exc_info: Any = None,  # noqa: ANN401
        ) -> Callable[[bytes], object]:
            return start(status, with_limits(own, added), exc_info)

        if watched:
            return watched.run(self.app, environ, start_with_limits)
        response: Iterable[bytes] = self.app(environ, start_with_limits)
        return response


class ASGIMiddleware(Guard):
    """For FastAPI and Starlette. The verdict is `request.state.key`, or None without a check."""

    awaits_callbacks = True

    @per_process
    def executor(self) -> concurrent.futures.Executor:
        # Not the loop's default executor: a slow keyledger must not block the application's DNS.
        return concurrent.futures.ThreadPoolExecutor(THREADS, "keyledger")

    async def check(self, scope: Message) -> Decision:
        if self.skip and truth_of("skip", await awaited(self.skip(scope))):
            return PASS
        headers: dict[str, str] = {}
        for raw_name, raw_value in scope["headers"]:
            name, value = raw_name.decode("latin-1").lower(), raw_value.decode("latin-1")
            headers[name] = combined(name, headers[name], value) if name in headers else value
        peer = (scope.get("client") or [""])[0]
        method = scope.get("method", "GET") if scope["type"] == "http" else "GET"
        visit = self._visit(visit_in(scope))
        try:
            if self._find_token is not None:
                found = found_token(await awaited(self._find_token(scope)))
                question = self.question(method, headers, peer, token=found)
            elif places := visit.places:
                further = places.in_header_lines(scope["headers"])
                query = scope.get("query_string", b"")
                question = self.question(method, headers, peer, places, further, query)
            else:
                question = self.question(method, headers, peer)
            if isinstance(question, Decision):
                return question
            token, options = question
            loop = asyncio.get_running_loop()
            if self.per_request:
                options.update(cast(CheckOptions, await awaited(self.per_request(scope))))
            self._join(visit, token, options)
            if visit.rules:
                self._refund_reports.loop = loop
            if self._is_stock(options):
                decision = await self._decide_on_loop(loop, token, options)
            else:
                decision = await self._in_thread(functools.partial(self.decide, token, options))
        except Exception:
            visit.is_denied = True
            raise
        decision = self._remember(visit, token, options, decision)
        if decision.error:
            with reporting(decision.error):
                log_unreported(decision.error, await awaited(decision.report))
        return decision

    def _is_stock(self, options: CheckOptions) -> bool:
        return (
            is_method(self.decide, DECIDE, self)
            and has_stock_checks(self.client)
            and options.keys() <= CHECK_OPTIONS
        )

    async def _decide_on_loop(
        self, loop: asyncio.AbstractEventLoop, token: str, options: CheckOptions
    ) -> Decision:
        """Leaves to a thread whatever may block: single attempts, and `on_error`."""
        self.complete(options)
        client = self.client
        batcher, check = client._batcher, client._new_check(token, options)
        waiter = None
        try:
            batcher.active.add(check)
            # `traceparent` may block, and Windows' default loop can't watch a socket.
            if client._traceparent or isinstance(loop, BaseProactorEventLoop):
                return await self._run_attempts(client._make_check(check), options)
            waiter = batcher.add(check, loop)
            outcome = await waiter if waiter else None
            if isinstance(outcome, dict) and outcome["status"] == 200:
                try:
                    verdict = as_verdict(outcome["body"])
                    if "unknownEnvironment" not in verdict:
                        return decision_of(verdict)
                except KeyledgerError:
                    pass  # `conclude` reports it
            return await self._run_attempts(client._finish_check(check, outcome), options)
        finally:
            batcher.active.discard(check)
            if waiter:
                check.give_up()

    async def _run_attempts(self, attempts: Attempts[Any], options: CheckOptions) -> Decision:
        """Waits on the loop, because checks that slept in the threads would hold up all others."""

        def advance() -> Decision | float:
            ending: concurrent.futures.Future[Any] = concurrent.futures.Future()
            try:
                return next(attempts)
            except StopIteration as end:
                ending.set_result(end.value)
            except KeyledgerError as error:
                ending.set_exception(error)
            return self.conclude(lambda: as_verdict(ending.result()), options)

        while not isinstance(step := await self._in_thread(advance), Decision):
            await asyncio.sleep(step)
        return step

    def _in_thread(self, work: Callable[[], Result]) -> Awaitable[Result]:
        context = contextvars.copy_context()
        return asyncio.get_running_loop().run_in_executor(self.executor, context.run, work)

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            has_refunds = self._refund_rule is not None
            await self.app(scope, receive, after_refunds(send) if has_refunds else send)
            return
        decision = await self.check(scope)
        headers = response_headers(decision)
        added = [(k.lower().encode(), v.encode()) for k, v in headers] if headers else []
        if decision.status == 200:
            if decision.visit:
                scope[VISIT] = decision.visit
            await self.pass_on(scope, receive, send, decision.key, added)
            return
        kind = "http.response"
        if scope["type"] == "websocket":
            kind = "websocket.http.response"
            if kind not in (scope.get("extensions") or ()):
                await send({"type": "websocket.close"})  # the server answers the handshake with 403
                return
        await send({"type": f"{kind}.start", "status": decision.status, "headers": added})
        await send({"type": f"{kind}.body", "body": decision.body})

    async def pass_on(
        self,
        scope: Message,
        receive: Receive,
        send: Send,
        key: VerifyAllowed | None,
        added: list[tuple[bytes, bytes]],
    ) -> None:
        # A server may share one state among requests, as Hypercorn does within a connection.
        own = {**scope, "state": {**scope.get("state", {}), "key": key}}
        visit: Visit | None = scope.get(VISIT)
        watched = None if not visit or visit.is_watched else visit
        if watched:
            watched.is_watched = True

        # Outer middleware reads the key and the route from its scope, for logs and metrics. The
        # updates replace that scope's state with the copy, and leave the shared one alone.
        async def send_with_limits(message: Message) -> None:
            scope.update(own)
            if message["type"] == "http.response.start":
                message = {**message, "headers": with_limits(message.get("headers", ()), added)}
            if watched and watched.is_open and (status := status_of(message)):
                watched.end(status)
            await send(message)

        try:
            await self.app(own, receive, send_with_limits)
        except Exception:  # a cancellation has no status
            if watched:
                is_unanswered = watched.is_open  # the 500 is sent only after the exception
                watched.end(500)
                if watched.should_linger() and not is_unanswered:
                    await watched.linger_on_loop()
            raise
        finally:
            if watched:
                watched.end(None)
            scope.update(own)
            if watched and watched.outer:  # a handler has passed its scope on, and may yet refund
                scope[VISIT] = watched.outer
        if watched and watched.should_linger():
            await watched.linger_on_loop()

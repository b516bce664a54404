"""The Python library with its defaults. library_defaults.py describes the routes."""

import importlib
import os
from collections.abc import Iterable
from wsgiref.simple_server import make_server
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

# The type checker can't know which version of the library this will be.
keyledger = importlib.import_module("keyledger")
WORKSPACE = "hostreach"
client = keyledger.Keyledger("http://127.0.0.1:8470", os.environ["KEYLEDGER_TOKEN"])


def respond(start_response: StartResponse, text: str, status: str = "200 OK") -> list[bytes]:
    start_response(status, [("Content-Type", "text/plain")])
    return [text.encode()]


def hello(environ: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
    status = "500 Failed" if environ["PATH_INFO"] == "/failing" else "200 OK"
    return respond(start_response, (environ["keyledger.key"] or {}).get("name", "nobody"), status)


one = keyledger.WSGIMiddleware(hello, client, workspace=WORKSPACE)
dear = keyledger.WSGIMiddleware(hello, client, workspace=WORKSPACE, cost=4)


def items(environ: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
    names = [b"".join(one(environ, lambda *_: None)).decode() for _ in range(3)]
    return respond(start_response, " ".join(names))


def calls(environ: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
    key_id = environ["HTTP_X_KEY_ID"]
    verdict = client.verify(environ["HTTP_X_API_KEY"])
    client.charge(key_id, 10)
    client.refund(key_id, 3)
    next(client.list_keys(WORKSPACE))
    client.list_statements(WORKSPACE)
    client.rank_usage(WORKSPACE)
    client.rotate_key(key_id)
    return respond(start_response, verdict["code"])


def unset(environ: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
    verdict = client.verify(environ["HTTP_X_API_KEY"], cost=None, scopes=None)
    client.update_key(environ["HTTP_X_KEY_ID"], name="Bob", expiresAt=None)
    next(client.list_keys(WORKSPACE, owner=None, status=[]))
    client.list_statements(WORKSPACE, endedAfter=None)
    client.list_statements(WORKSPACE, period=None)
    return respond(start_response, verdict["code"])


ROUTES: dict[str, WSGIApplication] = {
    "/items": items,
    "/stacked": keyledger.WSGIMiddleware(dear, client, workspace=WORKSPACE, cost=1),
    "/calls": calls,
    "/unset": unset,
}


def app(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
    return ROUTES.get(environ["PATH_INFO"], one)(environ, start_response)


make_server("127.0.0.1", 9000, app).serve_forever()

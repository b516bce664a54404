"""Prints what the Python middleware does in cases that need no framework, as JSON."""

import asyncio
import json
import sys

from keyledger import ASGIMiddleware, Keyledger

url, admin, token = sys.argv[1:]


def sent_for(kind, key, preflight_headers=False, **options):
    sent = []

    async def send(message):
        sent.append(message.get("status") or message["type"])

    async def app(scope, receive, send):
        sent.append("app")

    scope = {"type": kind, "path": "/leads", "headers": [(b"x-api-key", key.encode())]}
    if preflight_headers:
        scope["method"] = "OPTIONS"
        scope["headers"].append((b"Access-Control-Request-Method", b"GET"))
    guard = ASGIMiddleware(app, Keyledger(url, admin), workspace="acme", **options)
    asyncio.run(guard(scope, None, send))
    return sent[0]


def refused(**options):
    try:
        ASGIMiddleware(None, Keyledger(url), **options)
    except (TypeError, ValueError) as error:
        return type(error).__name__


results = {
    "websocket": sent_for("websocket", token),
    "websocket without a key": sent_for("websocket", ""),
    "websocket as a preflight": sent_for("websocket", "", True, preflight="pass"),
    "skipped preflight": sent_for("http", "", True, skip=lambda _: True),
    "per request": sent_for("http", token, per_request=lambda _: {"scopes": ["leads:write"]}),
    "no workspace": refused(),
    "bad preflight": refused(workspace="acme", preflight=True),
    "misspelled option": refused(workspace="acme", scope="leads:read"),
}
print(json.dumps(results))

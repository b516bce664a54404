"""Middleware that lets only requests with a valid key through."""

import asyncio
import concurrent.futures
import contextvars
import functools
import http.client
from collections.abc import Awaitable, Callable, Iterable, MutableMapping
from typing import Any
from wsgiref.types import StartResponse, WSGIEnvironment

from .guard import PASS, Decision, Guard

THREADS = 32

Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]


def response_headers(decision: Decision) -> list[tuple[str, str]]:
    length = [] if decision.status == 200 else [("Content-Length", str(len(decision.body)))]
    return [*decision.headers.items(), *length]


class WSGIMiddleware(Guard):
    """For Flask and Django. The verdict is `environ["keyledger.key"]`, or None without a check."""

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        headers = {
            name[5:].lower().replace("_", "-"): value
            for name, value in environ.items()
            if name.startswith("HTTP_")
        }
        peer = environ.get("REMOTE_ADDR") or ""
        question = self.question(environ, environ["REQUEST_METHOD"], headers, peer)
        decision = self.decide(*question) if question else PASS
        added = response_headers(decision)
        if decision.status != 200:
            phrase = http.client.responses.get(decision.status, "Denied")
            start_response(f"{decision.status} {phrase}", added)
            return [] if environ["REQUEST_METHOD"] == "HEAD" else [decision.body]
        environ["keyledger.key"] = decision.key

        def start_with_limits(
            status: str,
            own: list[tuple[str, str]],
            exc_info: Any = None,  # noqa: ANN401
        ) -> Callable[[bytes], object]:
            return start_response(status, [*own, *added], exc_info)

        response: Iterable[bytes] = self.app(environ, start_with_limits)
        return response


class ASGIMiddleware(Guard):
    """For FastAPI and Starlette. The verdict is `request.state.key`, or None without a check."""

    @functools.cached_property
    def executor(self) -> concurrent.futures.Executor:
        # Not the loop's default executor: a slow keyledger must not block the application's DNS.
        return concurrent.futures.ThreadPoolExecutor(THREADS, "keyledger")

    async def check(self, scope: Message) -> Decision:
        headers: dict[str, str] = {}
        for raw_name, raw_value in scope["headers"]:
            name, value = raw_name.decode("latin-1").lower(), raw_value.decode("latin-1")
            headers[name] = f"{headers[name]},{value}" if name in headers else value
        peer = (scope.get("client") or [""])[0]
        question = self.question(scope, scope.get("method", "GET"), headers, peer)
        if not question:
            return PASS
        decide = functools.partial(contextvars.copy_context().run, self.decide, *question)
        return await asyncio.get_running_loop().run_in_executor(self.executor, decide)

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            await self.app(scope, receive, send)
            return
        decision = await self.check(scope)
        added = [(k.lower().encode(), v.encode()) for k, v in response_headers(decision)]

        async def send_with_limits(message: Message) -> None:
            if message["type"] == "http.response.start":
                message = {**message, "headers": [*message.get("headers", ()), *added]}
            await send(message)

        if decision.status == 200:
            scope.setdefault("state", {})["key"] = decision.key
            await self.app(scope, receive, send_with_limits)
        elif scope["type"] == "websocket":
            await send({"type": "websocket.close"})  # the server answers the handshake with 403
        else:
            await send({"type": "http.response.start", "status": decision.status, "headers": added})
            await send({"type": "http.response.body", "body": decision.body})

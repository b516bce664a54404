"""Middleware that lets only requests with a valid key through."""

import asyncio
import concurrent.futures
import contextvars
import functools
import http.client
from collections.abc import Awaitable, Callable, Iterable, MutableMapping
from typing import Any
from wsgiref.types import StartResponse, WSGIEnvironment

from .callbacks import awaited, synchronous, truth_of
from .guard import PASS, Decision, Guard, log_unreported
from .schema import VerifyAllowed

THREADS = 32

Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]


def response_headers(decision: Decision) -> list[tuple[str, str]]:
    length = [] if decision.status in (200, 204) else [("Content-Length", str(len(decision.body)))]
    return [*decision.headers.items(), *length]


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
        peer = environ.get("REMOTE_ADDR") or ""
        question = self.question(environ["REQUEST_METHOD"], headers, peer)
        if isinstance(question, Decision):
            return question
        token, options = question
        if self.per_request:
            options.update(synchronous("per_request", self.per_request(environ)))
        decision = self.decide(token, options)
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

    awaits_callbacks = True

    @functools.cached_property
    def executor(self) -> concurrent.futures.Executor:
        # Not the loop's default executor: a slow keyledger must not block the application's DNS.
        return concurrent.futures.ThreadPoolExecutor(THREADS, "keyledger")

    async def check(self, scope: Message) -> Decision:
        if self.skip and truth_of("skip", await awaited(self.skip(scope))):
            return PASS
        headers: dict[str, str] = {}
        for raw_name, raw_value in scope["headers"]:
            name, value = raw_name.decode("latin-1").lower(), raw_value.decode("latin-1")
            headers[name] = f"{headers[name]},{value}" if name in headers else value
        peer = (scope.get("client") or [""])[0]
        method = scope.get("method", "GET") if scope["type"] == "http" else "GET"
        question = self.question(method, headers, peer)
        if isinstance(question, Decision):
            return question
        token, options = question
        if self.per_request:
            options.update(await awaited(self.per_request(scope)))
        decide = functools.partial(contextvars.copy_context().run, self.decide, token, options)
        decision = await asyncio.get_running_loop().run_in_executor(self.executor, decide)
        if decision.error:
            log_unreported(decision.error, await awaited(decision.report))
        return decision

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            await self.app(scope, receive, send)
            return
        decision = await self.check(scope)
        added = [(k.lower().encode(), v.encode()) for k, v in response_headers(decision)]
        if decision.status == 200:
            await self.pass_on(scope, receive, send, decision.key, added)
        elif scope["type"] == "websocket":
            await send({"type": "websocket.close"})  # the server answers the handshake with 403
        else:
            await send({"type": "http.response.start", "status": decision.status, "headers": added})
            await send({"type": "http.response.body", "body": decision.body})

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

        # Outer middleware reads the key and the route from its scope, for logs and metrics. The
        # updates replace that scope's state with the copy, and leave the shared one alone.
        async def send_with_limits(message: Message) -> None:
            scope.update(own)
            if message["type"] == "http.response.start":
                message = {**message, "headers": [*message.get("headers", ()), *added]}
            await send(message)

        try:
            await self.app(own, receive, send_with_limits)
        finally:
            scope.update(own)

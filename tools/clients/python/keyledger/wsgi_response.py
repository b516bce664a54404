"""Finds out which status the client of a WSGI application gets, and when it has been sent."""

import contextlib
from collections.abc import Callable, Iterable, Iterator, Sized
from typing import Any
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from .visit import Visit

Write = Callable[[bytes], object]


def is_file(body: object, environ: WSGIEnvironment) -> bool:
    """Whether the server would recognize `body`, and send it with sendfile."""
    wrapper = environ.get("wsgi.file_wrapper")
    # In uWSGI, the wrapper is a function that returns the file itself.
    return isinstance(body, wrapper) if isinstance(wrapper, type) else hasattr(body, "fileno")


def is_from_adapter(environ: WSGIEnvironment) -> bool:
    """Whether a real request has come without a WSGI server, as on Lambda or from ASGI."""
    has_server = "SERVER_SOFTWARE" in environ or "uwsgi.version" in environ
    return "SERVER_PROTOCOL" in environ and not has_server


class Pieces(list[bytes]):
    """Unlike a list, it can be given a `close`. The server still sees its length."""


class WatchedResponse:
    """Ends the visit once the status is final, which is when the body begins.

    Until then, the application may replace the status, and an exception makes it 500. This object
    stands in for the body only if the visit has refund rules and the body has yet to be produced.

    Under an adapter, closing the body waits for the request's refunds. A server's workers don't
    wait, since they would keep the next client waiting. They finish their refunds when they exit.
    """

    _status: str | None = None
    _body: Iterable[bytes] = ()
    _chunks: Iterator[bytes] | None = None
    _environ: WSGIEnvironment

    def __init__(self, visit: Visit, start_response: StartResponse) -> None:
        self._visit, self._start_response = visit, start_response

    def start(
        self,
        status: str,
        headers: list[tuple[str, str]],
        exc_info: Any = None,  # noqa: ANN401
    ) -> Write:
        write = self._start_response(status, headers, exc_info)
        self._status, self._visit.is_open = status, False
        if not self._visit.rules:
            return write

        def end_and_write(data: bytes) -> object:
            self._end()
            return write(data)

        return end_and_write

    def run(
        self, app: WSGIApplication, environ: WSGIEnvironment, start_response: StartResponse
    ) -> Iterable[bytes]:
        visit, self._environ = self._visit, environ
        visit.is_watched = True
        try:
            body = app(environ, start_response)
        except BaseException:
            visit.end(500)
            raise
        if not visit.rules:
            visit.is_watched = False  # a generator may still call a guard, which then watches
            return body
        if self._status and (isinstance(body, Sized) or is_file(body, environ)):
            self._end()
            return self._lingering(body) if self._should_linger() else body
        self._body = body
        return self

    def _lingering(self, body: Iterable[bytes]) -> Iterable[bytes]:
        """A file must remain the same object, or the server wouldn't use sendfile."""
        if type(body) in (list, tuple):
            body = Pieces(body)
        elif not is_file(body, self._environ):
            return body
        close = getattr(body, "close", None)
        with contextlib.suppress(AttributeError):  # its class may be written in C
            body.close = lambda: self._close(close)  # type: ignore[attr-defined]
        return body

    def __iter__(self) -> Iterator[bytes]:
        return self

    def __next__(self) -> bytes:
        try:
            if self._chunks is None:
                self._chunks = iter(self._body)
            chunk = next(self._chunks)
        except StopIteration:
            self._end()
            raise
        except BaseException:
            self._visit.end(500)
            raise
        if self._status:
            self._end()
        return chunk

    def close(self) -> None:
        self._end()
        self._close(getattr(self._body, "close", None))

    def _close(self, close_body: Callable[[], object] | None) -> None:
        if close_body:
            close_body()  # first, because a generator may refund in its `finally`
        if self._should_linger():
            self._visit.linger()

    def _should_linger(self) -> bool:
        return self._visit.should_linger() and is_from_adapter(self._environ)

    def _end(self) -> None:
        code = (self._status or "")[:3]
        self._visit.end(int(code) if code.isdecimal() else None)

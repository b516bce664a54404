"""One request to /v1/verify:batch, sent and read on an event loop.

It borrows a connection from the node's pool instead of opening an asyncio transport. So it
connects exactly as a single check does, and no idle socket is tied to a loop that may close.
"""

import asyncio
import concurrent.futures
import json
import ssl
from collections.abc import Mapping
from typing import Any, Protocol

from .errors import KeyledgerError, Unavailable
from .nodes import Nodes
from .response_reader import ResponseReader
from .transport import Transport, failure_of, hang_up

LINES_TYPE = "application/x-ndjson"
PAID_HEADER, RECEIPT_HEADER = "X-Keyledger-Paid", "X-Keyledger-Receipt"
REQUIRE_HEADER = "X-Keyledger-Require"
# These headers of a single check are members of its item in a batch.
ITEM_MEMBERS = {PAID_HEADER: "paid", RECEIPT_HEADER: "receipt"}
READ_BYTES = 65536
WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)

Line = dict[str, Any]  # status, body and perhaps headers, as a single check would have got them
# How a check's first attempt went. None means that it has yet to be made, singly.
Outcome = Line | KeyledgerError | None


class Waiter(Protocol):
    """The part of a future that a batch uses. It is done early if the caller has given up."""

    def done(self) -> bool: ...
    def set_result(self, outcome: Outcome, /) -> None: ...


class Check:
    """`body` is the JSON of a single check. A batch needs `node`, `item` and `waiter` as well.

    An empty idempotency `key` is filled in when the check is first sent. `headers` are those of
    ITEM_MEMBERS.
    """

    __slots__ = ("batch", "body", "current", "headers", "item", "key", "node", "trace", "waiter")
    item: str
    waiter: Waiter

    def __init__(
        self,
        body: str,
        key: str = "",
        trace: str | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        self.body, self.key, self.trace, self.headers = body, key, trace, headers
        self.current = True  # whether a stale node must decline it
        self.node: Transport | None = None
        self.batch: Batch | None = None  # while it awaits its line

    def settle(self, outcome: Outcome) -> None:
        self.batch = None
        if not self.waiter.done():
            self.waiter.set_result(outcome)

    def give_up(self) -> None:
        """Call it on the batch's loop, once the waiter is done."""
        if self.batch:
            self.batch.close_if_unwanted()


def parse_lines(text: bytes) -> list[Any]:
    """An unreadable line becomes None."""
    lines = text.split(b"\n")
    try:
        parsed: list[Any] = json.loads(b"[%b]" % b",".join(lines))
        if len(parsed) == len(lines):
            return parsed
    except (ValueError, RecursionError):
        pass
    parsed = []
    for line in filter(bytes.strip, lines):
        try:
            parsed.append(json.loads(line))
        except (ValueError, RecursionError):
            parsed.append(None)
    return parsed


class FreeFailure(Unavailable):
    """A failed attempt that uses up no retry."""


def copy_of(error: KeyledgerError) -> KeyledgerError:
    """Each caller raises its own error, which gets that caller's traceback."""
    copy = type(error)(error.status, error.problem)
    copy.__cause__ = error.__cause__
    return copy


def is_result(line: object) -> bool:
    return (
        type(line) is dict
        and type(line.get("index")) is int
        and type(line.get("status")) is int
        and "body" in line
    )


class Batch:
    """All methods run on `loop`. Its checks began together, so they share one timer."""

    def __init__(
        self, loop: asyncio.AbstractEventLoop, nodes: Nodes, node: Transport, checks: list[Check]
    ) -> None:
        self._loop, self._nodes, self._node = loop, nodes, node
        self._unanswered = dict(enumerate(checks))
        self._connection = node.connection()
        self._connecting: concurrent.futures.Future[None] | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._descriptor: int | None = None  # while the loop watches it
        self._unsent = b""
        self._response = ResponseReader()
        self._partial_line = b""
        self._has_results = False
        self._was_trusted = node.offer.is_trusted
        self._has_ended = False
        for check in checks:
            check.batch = self

    def start(self, headers: str, connectors: concurrent.futures.Executor) -> None:
        self._headers = headers
        if self._connection.sock:
            self._send()
            return
        try:
            self._connecting = connectors.submit(self._connection.connect)
        except RuntimeError:  # no thread can start, as after the main thread has ended
            self._send_singly()
            return
        self._restart_timer()
        self._connecting.add_done_callback(self._return_to_loop)

    def close_if_unwanted(self) -> None:
        """The server refunds the checks that it hasn't answered when the connection closes."""
        if self._unanswered and all(check.waiter.done() for check in self._unanswered.values()):
            if not self._has_results:
                # The node may hang, and callers that give up early would never find that out.
                # A single check outlives its caller, and has the node avoided if it times out.
                self._node.offer.failed()
            self._end(None)

    def _return_to_loop(self, connecting: concurrent.futures.Future[None]) -> None:
        try:
            self._loop.call_soon_threadsafe(self._connected, connecting)
        except RuntimeError:  # the loop is closed
            self._connection.close()

    def _connected(self, connecting: concurrent.futures.Future[None]) -> None:
        self._connecting = None
        if self._has_ended:
            self._connection.close()
        elif error := connecting.exception():
            self._fail(error)
        else:
            self._send()

    def _send(self) -> None:
        checks = [check for check in self._unanswered.values() if not check.waiter.done()]
        if not checks:
            self._end(None, keep_connection=True)
            return
        self._unanswered = dict(enumerate(checks))
        body = '{"checks":[' + ",".join([check.item for check in checks]) + "]}"
        try:
            self._unsent = (
                f"POST {self._node.prefix}/v1/verify:batch HTTP/1.1\r\n"
                f"Host: {self._node.host_header()}\r\n{self._headers}"
                f"Accept: {LINES_TYPE}\r\nAccept-Encoding: identity\r\n"
                f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
            ).encode("ascii")
            self._connection.sock.setblocking(False)
            descriptor = self._connection.sock.fileno()
            self._loop.add_reader(descriptor, self._read)
        except Exception:  # such as a loop that can't watch sockets; nothing has been sent
            self._send_singly()
            return
        self._descriptor = descriptor
        self._restart_timer()
        self._write(descriptor, is_watched=False)

    def _write(self, descriptor: int, is_watched: bool) -> None:
        try:
            self._unsent = self._unsent[self._connection.sock.send(self._unsent) :]
        except WOULD_BLOCK:
            pass
        except OSError as error:
            self._read()  # a proxy may have refused the batch without reading all of it
            self._fail(error)
            return
        if self._unsent and not is_watched:
            self._loop.add_writer(descriptor, self._write, descriptor, True)
        elif is_watched and not self._unsent:
            self._loop.remove_writer(descriptor)

    def _read(self) -> None:
        try:
            while not self._has_ended:
                self._receive(self._connection.sock.recv(READ_BYTES))
        except WOULD_BLOCK:
            self.close_if_unwanted()
        except Exception as error:
            self._fail(error)

    def _receive(self, data: bytes) -> None:
        response = self._response
        try:
            body, is_cut = response.feed(data), not data
        except ValueError:
            body, is_cut = b"", True
        if response.status or (is_cut and data):
            media_type = response.headers.get("content-type", "").partition(";")[0]
            if response.status != 200 or media_type.strip().lower() != LINES_TYPE:
                self._send_singly()
                return
        text, _, self._partial_line = (self._partial_line + body).rpartition(b"\n")
        if text:
            self._settle(parse_lines(text))
        if response.is_complete and self._partial_line:
            self._settle(parse_lines(self._partial_line))
        if self._has_ended or not (response.is_complete or is_cut):
            return
        if self._unanswered:
            self._fail(ConnectionError("the response ended before the check was answered"))
        else:
            self._node.offer.answered()
            is_reusable = response.is_complete and response.keeps_connection and not self._unsent
            self._end(None, keep_connection=is_reusable)

    def _settle(self, lines: list[Any]) -> None:
        self._has_results = self._node.offer.is_trusted = True
        if any(is_result(line) and line["status"] != 503 for line in lines):
            self._nodes.answered(self._node)
        for line in lines:
            if is_result(line) and (check := self._unanswered.pop(line["index"], None)):
                check.settle(line)
            else:
                self._node.offer.failed()
                self._end(KeyledgerError(200, {"detail": "the batch has an unreadable result"}))
                return

    def _restart_timer(self) -> None:
        if self._timer:
            self._timer.cancel()
        if self._node.timeout:
            self._timer = self._loop.call_later(self._node.timeout, self._expire)

    def _expire(self) -> None:
        # The application may have blocked the loop. What has arrived meanwhile is not late.
        if self._connecting and self._connecting.done():
            return
        if not self._connecting:
            self._read()
        if not self._has_ended:
            if not self._response.status:
                self._node.offer.failed()
            self._end_because(TimeoutError("timed out"))

    def _send_singly(self) -> None:
        self._node.offer.failed()
        self._end(None)

    def _fail(self, error: BaseException) -> None:
        if not self._has_ended:
            self._node.offer.failed()
            self._end_because(error)

    def _end_because(self, cause: BaseException) -> None:
        error = failure_of(cause) or KeyledgerError(0, {"detail": repr(cause)})
        # A proxy may drop only this route, which must not look like an outage.
        if not (self._was_trusted or self._response.status):
            if not isinstance(cause, TimeoutError):
                self._end(None)
                return
            # A silent node would cost another timeout, so the next node comes first.
            error = FreeFailure(0, error.problem)
        error.__cause__ = cause
        self._end(error)

    def _end(self, error: KeyledgerError | None, *, keep_connection: bool = False) -> None:
        if self._has_ended:
            return
        self._has_ended = True
        if self._timer:
            self._timer.cancel()
        if self._descriptor is not None:
            self._loop.remove_reader(self._descriptor)
            if self._unsent:
                self._loop.remove_writer(self._descriptor)
        if self._connecting:
            self._connecting.cancel()  # `_connected` closes the connection
        elif keep_connection:
            self._node.keep(self._connection)
        else:
            hang_up(self._connection)
        unanswered, self._unanswered = self._unanswered, {}
        for check in unanswered.values():
            check.settle(error and copy_of(error))

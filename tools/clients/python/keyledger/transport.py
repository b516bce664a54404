"""A pool of keep-alive connections to one server."""

import collections
import contextlib
import functools
import http.client
import logging
import os
import selectors
import socket
import ssl
import time
import weakref
from urllib.parse import urlsplit

from .errors import KeyledgerError, Unavailable
from .offers import BatchOffer
from .plain_response import get_response, is_from_http_client

IDLE_SECONDS = 60  # the server closes a connection after 75
IDLE_CONNECTIONS_MAX = 64
# What tracers, signers and mocks replace in a connection's class.
HTTP_METHODS = ("request", "putrequest", "putheader", "endheaders", "send", "getresponse")
# select() can't handle descriptors above 1023, and Windows has no poll().
Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)
Pool = collections.deque[tuple[http.client.HTTPConnection, float, int]]


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout: float) -> None:
        super().__init__("localhost", timeout=timeout)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def closed_by_peer(connection: http.client.HTTPConnection) -> bool:
    with Selector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        return bool(selector.select(0))


def set_timeout(sock: socket.socket, seconds: float) -> None:
    # Setting it is a system call, which also gives up the GIL. A mock may have no `timeout`.
    if getattr(sock, "timeout", -1) != seconds:
        sock.settimeout(seconds)


def hang_up(connection: http.client.HTTPConnection) -> None:
    """Tells the server not to count the check, even if a forked process has the socket too."""
    if connection.sock:
        with contextlib.suppress(OSError):
            connection.sock.shutdown(socket.SHUT_RDWR)
    connection.close()


def close_all(pool: Pool) -> None:
    while pool:
        pool.pop()[0].close()


def is_unpatched(kind: type) -> bool:
    for name in HTTP_METHODS:
        if not is_from_http_client(getattr(kind, name, None)):
            return False
    return kind.__module__ == "http.client"


@functools.cache
def log_no_batches(reason: str) -> None:
    """The cache lets each reason be logged once."""
    logging.getLogger("keyledger").info("checks are not batched, because %s", reason)


def failure_of(error: BaseException) -> KeyledgerError | None:
    """What a call raises if its connection has raised `error`. None means `error` itself."""
    # A rejected certificate is a configuration error: middleware must not fail open on it.
    if isinstance(error, ssl.SSLError) and error.errno == ssl.SSL_ERROR_SSL:
        return KeyledgerError(0, {"code": "tls", "detail": str(error)})
    if isinstance(error, OSError | http.client.IncompleteRead):
        return Unavailable(0, {"code": "unreachable", "detail": str(error)})
    if isinstance(error, http.client.HTTPException):
        return KeyledgerError(0, {"detail": repr(error)})
    return None


class Transport:
    """Safe for threads, and across fork()."""

    def __init__(
        self, url: str, timeout: float, ssl_context: ssl.SSLContext | None, batch: bool | None
    ) -> None:
        self.url = urlsplit(url)
        self.unix = self.url.scheme == "unix"
        if not (self.unix or (self.url.scheme in ("http", "https") and self.url.hostname)):
            raise ValueError("the URL must start with http://, https:// or unix:")
        self.prefix = "" if self.unix else self.url.path.rstrip("/")
        self.timeout = timeout
        self.ssl_context = ssl_context
        if self.url.scheme == "https" and not ssl_context:
            self.ssl_context = ssl.create_default_context()
        self.idle: Pool = collections.deque()
        weakref.finalize(self, close_all, self.idle)
        self.offer = BatchOffer()
        self._batch = batch

    def may_batch(self) -> bool:
        """A batch uses the socket directly.

        That bypasses whatever has patched http.client, such as a tracer or VCR.py, and doesn't
        work with the sockets of gevent or pyOpenSSL.
        """
        if self._batch is False:
            return False
        has_own_tls = not isinstance(self.ssl_context, ssl.SSLContext | None)
        if has_own_tls or socket.socket.__module__ != "socket":
            log_no_batches("the sockets aren't those of the standard library")
            return False
        if self._batch or (
            is_unpatched(http.client.HTTPConnection)
            and (self.url.scheme != "https" or is_unpatched(http.client.HTTPSConnection))
        ):
            return True
        log_no_batches("http.client is patched; with batch=True, batches bypass the patch")
        return False

    def note_offer(self, response: http.client.HTTPResponse) -> None:
        offer = response.getheader("X-Keyledger-Batch", "") if self.may_batch() else ""
        self.offer.note(offer.strip())

    def host_header(self) -> str:
        """As http.client writes it."""
        if self.unix:
            return "localhost"
        host = self.url.netloc.removesuffix(":443" if self.url.scheme == "https" else ":80")
        if host.startswith("[") and "%" in host:  # the zone of an IPv6 address is local
            host = host[: host.index("%")] + host[host.index("]") :]
        return host if host.isascii() else host.encode("idna").decode()

    def keep(self, connection: http.client.HTTPConnection) -> None:
        set_timeout(connection.sock, self.timeout)
        self.idle.append((connection, time.monotonic(), os.getpid()))
        # A slow node leaves many connections behind, and only the newest are ever taken again.
        if len(self.idle) > IDLE_CONNECTIONS_MAX:
            with contextlib.suppress(IndexError):  # other threads have emptied the pool
                self.idle.popleft()[0].close()

    def connection(self) -> http.client.HTTPConnection:
        while True:
            try:
                connection, since, pid = self.idle.pop()
            except IndexError:
                break
            fresh = pid == os.getpid() and time.monotonic() - since < IDLE_SECONDS
            if fresh and not closed_by_peer(connection):
                return connection
            connection.close()
        if self.unix:
            return UnixConnection(self.url.path, self.timeout)
        if self.url.scheme == "https":
            return http.client.HTTPSConnection(
                self.url.netloc, timeout=self.timeout, context=self.ssl_context
            )
        return http.client.HTTPConnection(self.url.netloc, timeout=self.timeout)

    def send(
        self,
        method: str,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
        timeout: float,
        *,
        stream: bool = False,
    ) -> tuple[http.client.HTTPResponse, bytes | None]:
        """With `stream`, the caller reads and closes a successful response."""
        if self.prefix and path.endswith("/portal-sessions"):
            # A proxy strips its prefix, which the server needs for the link to a portal session.
            stated = f"{self.url.scheme}://{self.url.netloc.rpartition('@')[2]}{self.prefix}"
            headers = {"X-Keyledger-Url": stated} | headers if stated.isascii() else headers
        connection = self.connection()
        try:
            connection.request(method, self.prefix + path, body, headers)
            set_timeout(connection.sock, timeout)
            response = connection.getresponse() if stream else get_response(connection)
            if stream and 200 <= response.status < 300:
                if connection.sock:
                    connection.sock.close()  # this takes effect when the response is closed
                return response, None
            data = response.read()
        except BaseException as error:
            hang_up(connection)
            if failure := failure_of(error):
                raise failure from error
            raise
        if connection.sock:
            self.keep(connection)
        return response, data

"""When a request's call waits for its refunds, and what a handler's own refund does."""

import asyncio
import contextlib
import io
import threading
import unittest
import wsgiref.util
from collections.abc import Callable, Iterable
from types import SimpleNamespace
from typing import Any
from unittest import mock

from keyledger import ASGIMiddleware, Unavailable, WSGIMiddleware, refund_queue, refund_request
from keyledger import visit as visits
from python_stand_ins import (
    WAIT_SECONDS,
    Client,
    asgi_answering,
    ask_asgi,
    new_environ,
    new_scope,
    until,
    wsgi_answering,
)

App = Callable[..., Any]
SIZED = [("Content-Length", "1")]
ADAPTED = {"SERVER_PROTOCOL": "HTTP/1.1"}


def releasing_in_the_wait(released: threading.Event) -> contextlib.AbstractContextManager:
    linger = visits.Visit.linger
    return mock.patch.object(visits.Visit, "linger", lambda visit: released.set() or linger(visit))


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.client = Client()
        self.addCleanup(refund_queue.QUEUES._by_client.clear)

    def asgi(self, app: App, **options: object) -> ASGIMiddleware:
        options = {"workspace": "acme", "refund_on": [500]} | options
        return ASGIMiddleware(app, self.client, **options)

    def wsgi(self, app: App, **options: object) -> WSGIMiddleware:
        options = {"workspace": "acme", "refund_on": [500]} | options
        return WSGIMiddleware(app, self.client, **options)

    def hold_refunds(self) -> threading.Event:
        released, refunds = threading.Event(), self.client.refunds
        self.addCleanup(released.set)
        self.client.refund_check = lambda receipt: released.wait() and refunds.append(receipt)
        return released


class Waiting(Case):
    def setUp(self) -> None:
        super().setUp()
        self.enterContext(mock.patch.object(visits, "LINGER_SECONDS", WAIT_SECONDS))

    def test_asgi_sends_the_response_first_and_leaves_the_loop_free(self) -> None:
        async def breaks(scope: dict, receive: App, send: App) -> None:
            await asgi_answering(200)(scope, receive, send)
            refund_request(scope)
            raise LookupError

        async def main(app: App) -> None:
            released, sent = self.hold_refunds(), asyncio.Queue()
            call = asyncio.create_task(self.asgi(app)(new_scope(), None, sent.put))
            await sent.get()
            self.assertEqual((call.done(), self.client.refunds), (False, []))
            released.set()
            with contextlib.suppress(LookupError):
                await call
            self.assertTrue(self.client.refunds.pop())

        for app in (asgi_answering(500), breaks):
            asyncio.run(main(app))

    def test_closing_a_wsgi_body_waits_and_keeps_lengths_and_files(self) -> None:
        file = io.BytesIO(b"a")
        for body in ([b"a"], (b"a",), iter([b"a"]), wsgiref.util.FileWrapper(file)):
            released = self.hold_refunds()

            def app(environ: dict, start: App, body: Iterable[bytes] = body) -> Iterable[bytes]:
                start("500 Error", SIZED)
                return body

            environ = new_environ(**ADAPTED, **{"wsgi.file_wrapper": wsgiref.util.FileWrapper})
            given = self.wsgi(app)(environ, mock.Mock())
            self.assertEqual(hasattr(given, "__len__"), hasattr(body, "__len__"))
            self.assertEqual((list(given), self.client.refunds), ([b"a"], []))
            with releasing_in_the_wait(released):
                given.close()
            self.assertTrue(self.client.refunds.pop())
        self.assertIs(given, body)
        self.assertTrue(file.closed)

    def test_the_wait_has_a_limit(self) -> None:
        released, others = self.hold_refunds(), set(threading.enumerate())
        with mock.patch.object(visits, "LINGER_SECONDS", 0.01), self.assertNoLogs():
            asyncio.run(ask_asgi(self.asgi(asgi_answering(500)), new_scope()))
            environ = new_environ(**ADAPTED)
            self.wsgi(wsgi_answering(500))(environ, mock.Mock()).close()
            self.assertEqual(self.client.refunds, [])
            released.set()  # the loop is closed by now
            until(lambda: set(threading.enumerate()) <= others)
        self.assertEqual(len(self.client.refunds), 2)


class NotWaiting(Case):
    def setUp(self) -> None:
        super().setUp()
        self.linger = self.enterContext(mock.patch.object(visits.Visit, "linger"))
        self.on_loop = self.enterContext(mock.patch.object(visits.Visit, "linger_on_loop"))

    def waits(self, app: App, **variables: str) -> bool:
        self.linger.reset_mock()
        body = self.wsgi(app)(new_environ(**ADAPTED | variables), mock.Mock())
        with contextlib.suppress(LookupError):
            list(body)
        getattr(body, "close", bool)()
        return self.linger.called

    def test_the_worker_of_a_wsgi_server_is_free_for_the_next_client(self) -> None:
        for variables, waits in (
            ({}, True),
            ({"SERVER_SOFTWARE": "gunicorn/27.0.1"}, False),
            ({"uwsgi.version": "2.0"}, False),
        ):
            self.assertIs(self.waits(wsgi_answering(500), **variables), waits, variables)

    def test_an_exception_whose_500_has_yet_to_be_sent_is_not_held_back(self) -> None:
        guard = self.asgi(mock.AsyncMock(side_effect=LookupError))
        self.assertRaises(LookupError, asyncio.run, ask_asgi(guard, new_scope()))
        self.on_loop.assert_not_called()

    def test_no_call_waits_while_refunds_are_being_retried(self) -> None:
        self.enterContext(mock.patch.object(refund_queue, "BACKOFF_SECONDS_MIN", 500))
        self.client.refund_check = mock.Mock(side_effect=Unavailable(503, {}))
        app, queue = wsgi_answering(500), refund_queue.QUEUES.of(self.client)
        self.assertTrue(self.waits(app, SERVER_PROTOCOL="HTTP/1.1"))
        until(lambda: queue._retries)
        self.assertFalse(self.waits(app, SERVER_PROTOCOL="HTTP/1.1"))
        self.assertIs(self.client.wait_for_refunds(0.01), False)

    def test_a_request_waits_for_those_that_its_handler_has_made(self) -> None:
        async def batch(scope: dict, receive: App, send: App) -> None:
            if scope["path"] == "/":
                await ask_asgi(guard, {**scope, "path": "/item"})
                self.on_loop.assert_not_called()
            await asgi_answering(200 if scope["path"] == "/" else 500)(scope, receive, send)

        guard = self.asgi(batch)
        asyncio.run(ask_asgi(guard, new_scope()))
        self.on_loop.assert_called_once()


class HandlersRefund(Case):
    def refunds(self) -> list[str]:
        self.assertIs(self.client.wait_for_refunds(float("inf")), True)
        return self.client.refunds

    def test_it_works_after_the_response_and_once(self) -> None:
        scope, environ = new_scope(), new_environ()
        asyncio.run(ask_asgi(self.asgi(asgi_answering(200), refund_on=[]), scope))
        self.wsgi(wsgi_answering(200), refund_on=[])(environ, mock.Mock())
        self.assertEqual(self.refunds(), [])
        for request in (SimpleNamespace(environ=environ), scope, environ, {"asgi.scope": scope}):
            self.assertIs(refund_request(request), True)
        self.assertCountEqual(self.refunds(), ["receipt-1", "receipt-2"])

    def test_it_needs_a_guard_that_asks_for_receipts(self) -> None:
        environ = new_environ()
        self.wsgi(wsgi_answering(200), refund_on=None)(environ, mock.Mock())
        for request in (environ, new_environ(), {"keyledger.visit": object()}, None, object()):
            self.assertIs(refund_request(request), False)

    def test_it_counts_after_a_cancellation_but_a_dropped_failure_does_not(self) -> None:
        inner = self.asgi(asgi_answering(200), token=mock.Mock(side_effect=LookupError))

        async def refunding(scope: dict, *_: App) -> None:
            refund_request(scope)
            raise asyncio.CancelledError

        async def failing(scope: dict, *_: App) -> None:
            with contextlib.suppress(LookupError):
                await ask_asgi(inner, scope)
            raise asyncio.CancelledError

        for app in (refunding, failing):
            asking = ask_asgi(self.asgi(app, refund_on=[]), new_scope())
            self.assertRaises(asyncio.CancelledError, asyncio.run, asking)
        self.assertEqual(self.refunds(), ["receipt-1"])

    def test_it_spares_a_request_that_the_handler_has_made_with_its_scope(self) -> None:
        async def streaming(scope: dict, receive: App, send: App) -> None:
            await asgi_answering(200)(scope, receive, send)
            await ask_asgi(self.asgi(asgi_answering(200)), scope)
            refund_request(scope)

        asyncio.run(ask_asgi(self.asgi(streaming), new_scope()))
        self.assertEqual(self.refunds(), ["receipt-1"])


unittest.main()

"""How the Python library batches with tasks, threads and processes, against a stand-in."""

import asyncio
import concurrent.futures
import contextvars
import functools
import http.client
import http.server
import json
import logging
import os
import pickle
import select
import signal
import socket
import threading
import time
import unittest
import uuid
from unittest import mock

from keyledger import ASGIMiddleware, Keyledger
from keyledger.batcher import CONNECTORS
from keyledger.middleware import THREADS
from keyledger.response_reader import ResponseReader
from keyledger.transport import log_no_batches

WAIT_SECONDS = 60
SINGLE, BATCH = "/v1/verify", "/v1/verify:batch"


def verdict_for(token):
    if token == "odd":
        return {}
    return {"valid": True, "keyId": token, "answer": {"status": 200, "headers": {}, "body": ""}}


class StandIn(http.server.BaseHTTPRequestHandler):
    """Allows every token. In a batch, those that begin with "held" wait for `released`.

    While the server `hangs`, nothing is answered, and while it `drops`, no batch is. A single
    check of the token "busy" is told to come back much later.
    """

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        document = json.loads(body)
        checks = document.get("checks") or [
            document | {"idempotencyKey": self.headers["Idempotency-Key"]}
        ]
        self.server.asked.append((self.path, checks, len(body)))
        if self.server.hangs:
            self.close_connection = True
            self.rfile.read(1)  # until the client hangs up
            return
        if self.server.drops and self.path == BATCH:
            self.close_connection = True
            return
        if document.get("token") == "busy":
            self.send_response(503)
            self.send_header("Retry-After", str(WAIT_SECONDS))
            self.send_header("Content-Length", "0")
            self.end_headers()
            return
        self.send_response(200)
        self.send_header("X-Keyledger-Batch", "256")
        self.send_header("Content-Type", f"application/{'x-nd' * (self.path == BATCH)}json")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        if self.path != BATCH:
            self.send_chunk(json.dumps(verdict_for(document.get("token"))))
        elif not self.send_lines(checks):
            self.close_connection = True
            self.server.abandoned.set()
            return
        self.send_chunk("")
        self.server.finished.append(checks)

    def send_lines(self, checks):
        tokens = [check["token"] for check in checks]
        for index, token in sorted(enumerate(tokens), key=lambda one: one[1].startswith("held")):
            while token.startswith("held") and not self.server.released.is_set():
                if select.select([self.connection], [], [], 0.01)[0]:
                    return False
            line = {"index": index, "status": 200, "body": verdict_for(token)}
            self.send_chunk(json.dumps(line) + "\n")
        return True

    def send_chunk(self, text):
        self.wfile.write(f"{len(text):x}\r\n{text}\r\n".encode())

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128


async def app(scope, receive, send):
    await send({"status": 200, "type": "http.response.start", "key": scope["state"]["key"]})


async def visit(guard, token):
    """The ID of the key that reached the application, or else the response's status."""
    sent = []

    async def send(message):
        sent.append(message)

    await guard({"type": "http", "headers": [(b"x-api-key", token.encode())]}, None, send)
    return sent[0]["key"]["keyId"] if "key" in sent[0] else sent[0]["status"]


async def visit_all(guard, tokens):
    visits = asyncio.gather(*(visit(guard, token) for token in tokens))
    return await asyncio.wait_for(visits, WAIT_SECONDS)


async def until(condition):
    async with asyncio.timeout(WAIT_SECONDS):
        while not condition():
            await asyncio.sleep(0.005)


def numbered(count, prefix="t"):
    return [f"{prefix}{number}" for number in range(count)]


class Batches(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.server, self.url = self.new_server()

    def new_server(self):
        server = Server(("127.0.0.1", 0), StandIn)
        server.asked, server.finished, server.hangs, server.drops = [], [], False, False
        server.released, server.abandoned = threading.Event(), threading.Event()
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.addCleanup(server.released.set)
        return server, f"http://127.0.0.1:{server.server_port}"

    async def busy_guard(self, traceparent=None, spare_urls=(), **options):
        """A guard that has seen the offer and concurrent checks, so it batches from the start."""
        urls = [self.url, *spare_urls]
        client = Keyledger(urls, timeout=WAIT_SECONDS, retries=0, traceparent=traceparent)
        self.addCleanup(client.close)
        guard = ASGIMiddleware(app, client, workspace="acme", **options)
        await visit(guard, "first")
        # No check is lone, even if the one before it has ended without yielding.
        client._batcher.active.add(None)
        await visit_all(guard, numbered(3))
        client._batcher.active.remove(None)
        # A batch settles its checks before its response ends and its connection is pooled again.
        await until(lambda: client._nodes.all[0].idle)
        self.server.asked.clear()
        return guard

    def requests(self):
        return [(path, [one["token"] for one in checks]) for path, checks, _ in self.server.asked]

    async def test_a_steady_load_needs_no_single_check_and_a_lone_one_no_batch(self):
        guard, tokens = await self.busy_guard(), numbered(20)
        for _ in range(3):
            self.assertEqual(await visit_all(guard, tokens), tokens)
        for _ in range(2):
            self.assertEqual(await visit(guard, "lone"), "lone")
        self.assertEqual(self.requests(), [(BATCH, tokens)] * 3 + [(SINGLE, ["lone"])] * 2)

    async def test_batches_are_limited_in_checks_and_bytes(self):
        guard = await self.busy_guard()
        for tokens, counts in ((numbered(300), [44, 256]), (numbered(20, "t" * 4000), [5, 15])):
            self.server.asked.clear()
            self.assertEqual(await visit_all(guard, tokens), tokens)
            self.assertEqual(sorted(len(checks) for _, checks, _ in self.server.asked), counts)
            self.assertLessEqual(max(size for _, _, size in self.server.asked), 65536)

    async def test_a_cancelled_check_harms_no_other(self):
        guard = await self.busy_guard()
        tokens = ["unsent", "fast", "held and cancelled", "held"]
        unsent, fast, cancelled, kept = (asyncio.create_task(visit(guard, one)) for one in tokens)
        await asyncio.sleep(0)  # the tasks queue their checks
        unsent.cancel()
        self.assertEqual(await fast, "fast")
        cancelled.cancel()
        await asyncio.wait([cancelled])
        self.server.released.set()
        self.assertEqual(await kept, "held")
        self.assertEqual(self.requests(), [(BATCH, tokens[1:])])
        self.assertFalse(self.server.abandoned.is_set())

    async def test_a_batch_that_nobody_awaits_is_closed(self):
        guard = await self.busy_guard()
        fast, *held = (asyncio.create_task(visit(guard, one)) for one in ("a", "held1", "held2"))
        await fast
        for task in held:
            task.cancel()
        await until(self.server.abandoned.is_set)
        self.server.asked.clear()
        await visit_all(guard, ["b", "c"])
        self.assertEqual(self.requests(), [(BATCH, ["b", "c"])])

    async def test_a_hanging_node_is_avoided_although_callers_give_up_early(self):
        spare, spare_url = self.new_server()
        guard = await self.busy_guard(spare_urls=[spare_url], on_error=lambda _: None)
        guard.client._timeout = 0.2  # of single checks; a batch would outlast every caller
        self.server.hangs = True
        async with asyncio.timeout(WAIT_SECONDS):
            while not spare.asked:
                visits = [asyncio.create_task(visit(guard, token)) for token in "ab"]
                await asyncio.wait(visits, timeout=0.1)
                for task in visits:
                    task.cancel()
        self.assertEqual(await visit(guard, "token"), "token")

    async def test_a_node_that_hangs_in_connecting_delays_no_other(self):
        spare, spare_url = self.new_server()
        guard = await self.busy_guard(spare_urls=[spare_url])
        nodes, connect, stuck = guard.client._nodes, http.client.HTTPConnection.connect, []

        def connect_slowly(connection):
            if connection.port == self.server.server_port:
                stuck.append(connection)
                self.server.released.wait()
            connect(connection)

        guard.client.close()
        for node in nodes.all:
            node.offer.note("1")
        with mock.patch.object(http.client.HTTPConnection, "connect", connect_slowly):
            waiting = asyncio.gather(*(visit(guard, token) for token in numbered(CONNECTORS)))
            await until(lambda: len(stuck) == CONNECTORS)
            nodes.avoid(nodes.all[0], 2 * WAIT_SECONDS)
            self.assertEqual(await visit_all(guard, ["token"]), ["token"])
            self.server.released.set()
            await waiting
        self.assertEqual([path for path, _, _ in spare.asked], [BATCH])

    async def test_the_pool_keeps_64_connections_after_a_slow_spell(self):
        guard, tokens = await self.busy_guard(), numbered(70, "held")
        (node,) = guard.client._nodes.all
        node.offer.note("1")
        visits = asyncio.create_task(visit_all(guard, tokens))
        await until(lambda: len(self.server.asked) == len(tokens))
        with mock.patch.object(node, "keep", wraps=node.keep) as keep:
            self.server.released.set()
            self.assertEqual(await visits, tokens)
            await until(lambda: keep.call_count == len(tokens))
        are_open = [bool(call.args[0].sock) for call in keep.call_args_list]
        self.assertEqual(are_open, [False] * 6 + [True] * 64)

    async def test_the_errors_of_a_failed_batch_have_their_cause(self):
        errors, cause = [], ConnectionRefusedError()
        guard = await self.busy_guard(on_error=errors.append)
        guard.client.close()
        with mock.patch.object(http.client.HTTPConnection, "connect", side_effect=cause) as connect:
            self.assertEqual(await visit_all(guard, "ab"), [503, 503])
        self.assertEqual((connect.call_count, [one.__cause__ for one in errors]), (1, [cause] * 2))

    async def test_idempotency_keys_come_from_fresh_randomness(self):
        guard, fresh = await self.busy_guard(), [uuid.UUID(int=digit) for digit in (1, 2, 3)]
        with mock.patch.object(uuid, "uuid4", side_effect=fresh):
            for tokens in ("ab", "cd", "e"):
                await visit_all(guard, tokens)
        self.assertEqual(
            [check["idempotencyKey"] for _, checks, _ in self.server.asked for check in checks],
            [f"{one.hex}-{number}" for one in fresh[:2] for number in (0, 1)] + [str(fresh[2])],
        )

    async def test_a_blocked_loop_is_no_outage(self):
        guard, tokens = await self.busy_guard(), ["held1", "held2"]
        visits = asyncio.gather(*(visit(guard, token) for token in tokens))
        await until(lambda: self.server.asked)
        self.server.released.set()
        while self.server.asked[0][1] not in self.server.finished:
            time.sleep(0.005)
        # Like uvloop, run the timers before looking at the sockets.
        loop = asyncio.get_running_loop()
        with (
            mock.patch.object(loop, "time", return_value=loop.time() + WAIT_SECONDS),
            mock.patch.object(loop._selector, "select", return_value=[]),
        ):
            for _ in range(2):
                await asyncio.sleep(0)
        self.assertEqual(await visits, tokens)

    async def test_each_check_has_the_traceparent_of_its_own_task(self):
        trace = contextvars.ContextVar("trace", default=None)
        guard, traces = await self.busy_guard(trace.get), ["a" * 55, None, '"\\' * 30]

        async def traced(value):
            trace.set(value)
            await visit(guard, str(value))

        guard.client._batcher.active.add(None)  # no check is lone
        await asyncio.gather(*map(traced, traces))
        checks = [(path, check) for path, some, _ in self.server.asked for check in some]
        self.assertCountEqual(
            [(path, check["token"], check.get("traceparent")) for path, check in checks],
            [(BATCH, str(value), value) for value in traces],
        )

    async def test_traceparent_never_blocks_the_loop(self):
        threads = []
        await self.busy_guard(lambda: threads.append(threading.get_ident()))
        self.assertEqual([one == threading.get_ident() for one in threads], [False] * 4)

    async def test_on_error_never_blocks_the_loop(self):
        threads = []
        guard = await self.busy_guard(on_error=lambda _: threads.append(threading.get_ident()))
        self.assertEqual(await visit_all(guard, ["odd", "even"]), [500, "even"])
        self.assertEqual([one == threading.get_ident() for one in threads], [False])

    async def test_replaced_methods_see_every_check(self):
        guard, tokens = await self.busy_guard(), numbered(5)
        client = guard.client
        for owner, name in ((client, "verify"), (client, "call"), (guard, "decide")):
            with mock.patch.object(owner, name, wraps=getattr(owner, name)) as wrapped:
                self.assertEqual(await visit_all(guard, tokens), tokens)
            self.assertEqual(len(wrapped.call_args_list), 5, name)
        with mock.patch.object(Keyledger, "verify", lambda *_, **__: verdict_for("mocked")):
            self.assertEqual(await visit_all(guard, tokens), ["mocked"] * 5)

    async def test_a_replaced_http_connection_sees_every_check(self):
        class Recording(http.client.HTTPConnection):
            pass

        with mock.patch.object(http.client, "HTTPConnection", Recording):
            await visit_all(await self.busy_guard(), numbered(3))
        self.assertEqual([path for path, _ in self.requests()], [SINGLE] * 3)

    async def test_a_patched_method_of_http_connection_sees_every_check(self):
        def wrapped(method):
            return functools.wraps(method)(lambda *given, **named: method(*given, **named))  # noqa: PLW0108

        kind = http.client.HTTPConnection
        for name in ("request", "putrequest", "putheader", "endheaders", "send", "getresponse"):
            guard = await self.busy_guard()
            with mock.patch.object(kind, name, wrapped(getattr(kind, name))):
                await visit_all(guard, numbered(3))
            self.assertEqual([path for path, _ in self.requests()], [SINGLE] * 3, name)

    async def test_a_patch_is_logged_once_and_the_switch_overrides_only_that_of_http_client(self):
        class Cooperative(socket.socket):
            pass

        kind = http.client.HTTPConnection
        tracer = mock.patch.object(kind, "putrequest", autospec=True, side_effect=kind.putrequest)
        for patch, batch, path, messages in (
            (tracer, None, SINGLE, 1),
            (tracer, True, BATCH, 0),
            (tracer, False, SINGLE, 0),
            (mock.patch.object(socket, "socket", Cooperative), True, SINGLE, 1),
        ):
            log_no_batches.cache_clear()
            client = Keyledger(self.url, timeout=WAIT_SECONDS, batch=batch)
            self.addCleanup(client.close)
            client._batcher.active.add(None)  # no check is lone
            with patch, mock.patch.object(logging.getLogger("keyledger"), "info") as info:
                for _ in range(3):
                    await visit(ASGIMiddleware(app, client, workspace="acme"), "token")
            self.assertEqual((self.requests()[-1][0], info.call_count), (path, messages), batch)
        self.assertRaises(TypeError, Keyledger, self.url, batch="off")

    async def test_a_failed_batch_is_an_attempt_only_after_an_answered_one(self):
        guard = await self.busy_guard(on_error=lambda _: None)
        offer = guard.client._nodes.all[0].offer
        for drops, results, paths in (
            (True, [503, 503], [BATCH]),
            (True, ["a", "b"], [BATCH, SINGLE, SINGLE]),
            (False, ["a", "b"], [BATCH]),
            (True, [503, 503], [BATCH]),
        ):
            self.server.asked.clear()
            self.server.drops, offer._paused_until = drops, 0
            self.assertEqual(await visit_all(guard, "ab"), results)
            self.assertEqual([path for path, _ in self.requests()], paths)
            keys = {one["idempotencyKey"] for _, checks, _ in self.server.asked for one in checks}
            self.assertEqual(len(keys), 2)

    async def test_with_traceparent_too_a_retry_waits_without_a_thread(self):
        client = Keyledger(self.url, timeout=WAIT_SECONDS, traceparent=lambda: None, batch=False)
        self.addCleanup(client.close)
        guard = ASGIMiddleware(app, client, workspace="acme")
        waiting = [asyncio.create_task(visit(guard, "busy")) for _ in range(THREADS + 1)]
        await until(lambda: len(self.server.asked) == len(waiting))
        self.assertEqual(await visit(guard, "other"), "other")
        self.assertFalse(any(task.done() for task in waiting))

    async def test_loops_and_threads_share_a_client(self):
        guard = await self.busy_guard()
        held = asyncio.create_task(visit_all(guard, ["held1", "held2"]))
        await until(lambda: self.server.asked)

        def in_a_loop(name):
            return asyncio.run(visit_all(guard, numbered(10, name)))

        def in_a_thread(name):
            return [guard.client.verify(token)["keyId"] for token in numbered(10, name)]

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            results = {
                name: pool.submit(work, name)
                for name, work in zip("abcdefgh", [in_a_loop, in_a_thread] * 4, strict=True)
            }
        for name, result in results.items():
            self.assertEqual(result.result(), numbered(10, name))
        self.server.released.set()
        self.assertEqual(await held, ["held1", "held2"])
        self.assertEqual({path for path, _ in self.requests()}, {BATCH})

    def test_a_forked_process_reuses_nothing_of_its_parent(self):
        guard, tokens = asyncio.run(self.busy_guard()), numbered(4)

        async def use_everything():
            self.assertEqual(await visit(guard, "lone"), "lone")
            self.assertEqual(await visit_all(guard, tokens), tokens)
            await guard.client.charge_async("key", 1)
            guard.client._batcher.active.add(None)  # no check is lone
            queued = asyncio.gather(*(visit(guard, token) for token in tokens))
            await asyncio.sleep(0)
            guard.client.verify("from a thread")
            await queued
            guard.client._batcher.active.remove(None)

        asyncio.run(use_everything())
        if not (child := os.fork()):
            try:
                signal.alarm(WAIT_SECONDS)
                asyncio.run(use_everything())
                os._exit(0)
            finally:
                os._exit(1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        asyncio.run(use_everything())
        checks = [(path, check) for path, some, _ in self.server.asked for check in some]
        self.assertEqual(len({check["idempotencyKey"] for _, check in checks}), 3 * 11)
        from_threads = [path for path, check in checks if check.get("token") == "from a thread"]
        self.assertEqual(from_threads, [BATCH] * 3)

    async def test_a_closed_client_can_be_pickled(self):
        client = (await self.busy_guard()).client
        client.close()
        copy = pickle.loads(pickle.dumps(client))
        self.addCleanup(copy.close)
        self.assertEqual(copy.verify("token")["keyId"], "token")


class Responses(unittest.TestCase):
    def test_every_framing_is_read_in_pieces_of_any_size(self):
        ok = b"HTTP/1.1 200 OK\r\n"
        chunks = b"2;a=b\r\nhe\r\n3\r\nllo\r\n0\r\nTrailer: 1\r\n\r\n"
        for text, is_complete, keeps in (
            (ok + b"content-length: 5\r\n\r\nhello", True, True),
            (ok + b"Content-Length: 5\r\nConnection: Close\r\n\r\nhello", True, False),
            (ok + b"Content-Length: 6\r\n\r\nhello", False, True),
            (b"HTTP/1.1 103 X\r\n\r\n" + ok + b"Content-Length: 5\r\n\r\nhello", True, True),
            (ok + b"Transfer-Encoding: chunked\r\n\r\n" + chunks, True, True),
            (ok + b"Transfer-Encoding: chunked\r\n\r\n" + chunks[:-1], False, True),
            (b"HTTP/1.0 200\r\n\r\nhello", False, False),
        ):
            for size in range(1, len(text) + 1):
                reader = ResponseReader()
                body = b"".join(reader.feed(text[i : i + size]) for i in range(0, len(text), size))
                self.assertEqual(
                    (reader.status, body, reader.is_complete, reader.keeps_connection),
                    (200, b"hello", is_complete, keeps),
                    (text, size),
                )

    def test_what_is_not_http_is_refused(self):
        chunked = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
        for text in (b"SSH-2.0", b"HTTP/9\r\n\r\n", chunked + b"-1\r\n", chunked + b"1\r\nab\r\n"):
            self.assertRaises(ValueError, ResponseReader().feed, text)


unittest.main()

"""Gathers a client's concurrent checks into batches."""

import asyncio
import collections
import concurrent.futures
import json
import threading
import uuid
from collections.abc import Iterable, Mapping

from .batch import ITEM_MEMBERS, REQUIRE_HEADER, Batch, Check, Outcome
from .nodes import Nodes
from .processes import per_process
from .transport import Transport

ITEM_BYTES_MAX = 65536 - len('{"checks":[]}')  # of all items, with their commas
CONNECTORS = 32  # threads for each node


class ThreadWaiter:
    """A future for one thread, at a fraction of the cost of the standard one."""

    def __init__(self) -> None:
        self._outcome: Outcome = None
        self._is_done = False
        self._pending = threading.Lock()
        self._pending.acquire()

    def done(self) -> bool:
        return self._is_done

    def set_result(self, outcome: Outcome) -> None:
        self._outcome, self._is_done = outcome, True
        self._pending.release()

    def result(self) -> Outcome:
        try:
            self._pending.acquire()
        finally:
            self._is_done = True  # a signal's handler may have raised an exception
        return self._outcome


class SharedLoop:
    """Carries the batches of threads, for all clients. It starts when it is first needed."""

    @per_process
    def _lock(self) -> threading.Lock:
        return threading.Lock()

    @per_process
    def _started(self) -> list[asyncio.AbstractEventLoop]:
        return []

    def get(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if not self._started:
                loop = asyncio.SelectorEventLoop()
                threading.Thread(target=loop.run_forever, name="keyledger", daemon=True).start()
                self._started.append(loop)
            return self._started[0]


SHARED_LOOP = SharedLoop()


class Batcher:
    """Belongs to one process. Safe for threads, and for several event loops."""

    def __init__(self, nodes: Nodes, headers: Mapping[str, str]) -> None:
        self.active: set[Check] = set()  # waiting or in flight, in a batch or singly
        self._nodes = nodes
        self._headers = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        # A node that hangs must block neither another node nor the application's DNS.
        self._connectors = {
            node: concurrent.futures.ThreadPoolExecutor(CONNECTORS, "keyledger-connect")
            for node in nodes.all
        }
        self._from_loops: dict[asyncio.AbstractEventLoop, list[Check]] = {}
        self._was_busy = False  # whether the latest check from a loop had company
        self._from_threads: collections.deque[Check] = collections.deque()
        self._threads_loop: asyncio.AbstractEventLoop | None = None
        self._is_flush_due = False

    def add(self, check: Check, loop: asyncio.AbstractEventLoop) -> asyncio.Future[Outcome] | None:
        """Queues an active check for the end of the loop's turn. None means that it goes singly."""
        # Under load, the first check of a turn only seems to be alone, so the flush decides.
        if (len(self.active) == 1 and not self._was_busy) or not self._choose_node(check):
            return None
        check.waiter = waiter = loop.create_future()
        if waiting := self._from_loops.get(loop):
            waiting.append(check)
        else:
            self._from_loops[loop] = [check]
            loop.call_soon(self._flush_loop, loop)
        return waiter

    def ask(self, check: Check) -> Outcome:
        """Sends an active check in a batch, unless it should go singly."""
        if len(self.active) == 1 or not self._choose_node(check):
            return None
        try:
            loop = self._threads_loop = self._threads_loop or SHARED_LOOP.get()
        except (RuntimeError, OSError):  # no thread or descriptor is left
            return None
        check.waiter = waiter = ThreadWaiter()
        self._from_threads.append(check)
        if not self._is_flush_due:
            self._is_flush_due = True
            loop.call_soon_threadsafe(self._flush_threads, loop)
        try:
            return waiter.result()
        except BaseException:
            loop.call_soon_threadsafe(check.give_up)
            raise

    def _choose_node(self, check: Check) -> bool:
        node = check.node or self._nodes.preferred()
        if not (node and node.offer.is_open()):
            return False
        check.node = node
        return True

    def _flush_loop(self, loop: asyncio.AbstractEventLoop) -> None:
        checks = self._from_loops.pop(loop)
        self._was_busy = len(checks) > 1 or len(self.active) > 1
        if self._was_busy:
            self._send(loop, checks)
        else:
            checks[0].settle(None)

    def _flush_threads(self, loop: asyncio.AbstractEventLoop) -> None:
        self._is_flush_due = False  # first, so that a check that is added now isn't left behind
        self._send(loop, [self._from_threads.popleft() for _ in range(len(self._from_threads))])

    def _send(self, loop: asyncio.AbstractEventLoop, checks: list[Check]) -> None:
        write_items(checks)
        for node in self._nodes.all:
            wanted = [check for check in checks if check.node is node and not check.waiter.done()]
            for current in (True, False):
                alike = [check for check in wanted if check.current is current]
                for part in split(alike, node.offer.checks_max):
                    self._start(loop, node, part)

    def _start(self, loop: asyncio.AbstractEventLoop, node: Transport, checks: list[Check]) -> None:
        may_batch = node.offer.is_open() and node.may_batch()
        try:
            batch = Batch(loop, self._nodes, node, checks) if may_batch else None
        except OSError:  # each check meets the error again, in its own caller
            batch = None
        if batch:
            requirement = f"{REQUIRE_HEADER}: current\r\n" if checks[0].current else ""
            batch.start(self._headers + requirement, self._connectors[node])
        else:
            for check in checks:
                check.settle(None)


def write_items(checks: list[Check]) -> None:
    """A check that is too large for a batch is settled, so that it goes singly."""
    # Never kept for later: processes that are cloned from a snapshot would all have the same one.
    prefix = uuid.uuid4().hex
    for number, check in enumerate(checks):
        check.key = check.key or f"{prefix}-{number}"
        members = f'"traceparent":{json.dumps(check.trace)},' if check.trace else ""
        if check.headers:
            for name, value in check.headers.items():
                members += f'"{ITEM_MEMBERS[name]}":{json.dumps(value)},'
        # The server takes these members out again. What remains must be the bytes of a retry.
        check.item = f'{{"idempotencyKey":"{check.key}",{members}{check.body[1:]}'
        if len(check.item) >= ITEM_BYTES_MAX:
            check.settle(None)


def split(checks: list[Check], checks_max: int) -> Iterable[list[Check]]:
    part: list[Check] = []
    size = 0
    for check in checks:
        needed = len(check.item) + 1
        if part and (len(part) == checks_max or size + needed > ITEM_BYTES_MAX):
            yield part
            part, size = [], 0
        part.append(check)
        size += needed
    if part:
        yield part

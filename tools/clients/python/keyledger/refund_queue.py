"""Sends the guards' refunds in the background, and repeats them after an outage."""

import atexit
import collections
import contextvars
import heapq
import logging
import threading
import time
import weakref
from concurrent.futures import Future
from typing import Protocol

from .errors import KeyledgerError, Unavailable
from .processes import per_process
from .refund_reports import RefundReports

IN_FLIGHT_MAX = 8
PENDING_MAX = 10_000
RECEIPT_SECONDS = 600  # for which the server accepts a receipt
BACKOFF_SECONDS_MIN, BACKOFF_SECONDS_MAX = 1.0, 30.0
EXIT_SECONDS = 3.0  # the server may take 1.5 s to answer


class Refunder(Protocol):
    """The part of a client that refunds use."""

    def refund_check(self, receipt: str) -> object: ...


class Refund:
    """Made right after the check. `receipt` is None if the server owed one, but sent none."""

    first_attempt: Future[None] | None = None  # only if its request should wait for that

    def __init__(self, client: Refunder, receipt: str | None, reports: RefundReports) -> None:
        self.client, self.receipt, self.reports = client, receipt, reports
        # The client's `traceparent`, or a replaced `call`, may read the request's context.
        self.context = contextvars.copy_context()
        self.due = time.monotonic()
        self.deadline = self.due + RECEIPT_SECONDS
        self.backoff = BACKOFF_SECONDS_MIN

    def __lt__(self, other: "Refund") -> bool:
        return self.due < other.due

    def start(self) -> None:
        if self.receipt:
            QUEUES.of(self.client).add(self)
        else:
            self.reports.add(
                "the check gave no receipt: the client has no key of its own, "
                "or the server is cut off"
            )

    def attempt(self) -> bool:
        """Returns whether to try again when it is `due`."""
        if time.monotonic() > self.deadline:
            self.reports.add("the receipt has expired")
            return False
        try:
            self.context.run(self.client.refund_check, self.receipt or "")
        except Exception as error:
            self.due = time.monotonic() + self.backoff
            self.backoff = min(2 * self.backoff, BACKOFF_SECONDS_MAX)
            if is_temporary(error) and self.due < self.deadline:
                return True
            is_ours = isinstance(error, KeyledgerError)
            self.reports.add(str(error) if is_ours else f"{type(error).__name__} was raised", error)
        return False


def is_temporary(error: Exception) -> bool:
    return isinstance(error, Unavailable) or (
        isinstance(error, KeyledgerError) and error.code == "check_not_recorded"
    )


class RefundQueue:
    """Of one client, in one process. Its daemon threads end when nothing is left to send."""

    def __init__(self) -> None:
        # The garbage collector may end a generator, which refunds, in a thread that has the lock.
        lock = threading.RLock()
        self._has_work, self._has_progress = threading.Condition(lock), threading.Condition(lock)
        self._new: collections.deque[Refund] = collections.deque()
        self._retries: list[Refund] = []  # a heap
        self._threads = self._in_flight = 0
        self._untried = 0  # new, or in their first attempt

    def add(self, refund: Refund) -> None:
        with self._has_work:
            if self._pending() >= PENDING_MAX:
                problem = f"{PENDING_MAX} refunds are already waiting"
            elif self._staff(len(self._new) + 1):
                # During an outage, waiting would only tie up the application's workers.
                if self._pending() == self._untried:
                    refund.first_attempt = Future()
                    refund.first_attempt.set_running_or_notify_cancel()  # no waiter can cancel it
                self._new.append(refund)
                self._untried += 1
                self._has_work.notify()
                return
            else:
                problem = "no thread could be started"
        refund.reports.add(problem)

    def wait_for_first_attempts(self, deadline: float) -> int:
        """Returns how many refunds are still pending."""
        with self._has_progress:
            self._has_progress.wait_for(lambda: not self._untried, deadline - time.monotonic())
            return self._pending()

    def wait_until_empty(self, seconds: float) -> bool:
        seconds = min(seconds, threading.TIMEOUT_MAX)
        with self._has_progress:
            return self._has_progress.wait_for(lambda: not self._pending(), seconds)

    def _pending(self) -> int:
        return len(self._new) + len(self._retries) + self._in_flight

    def _staff(self, waiting: int) -> bool:
        """Starts a thread if too few are free. Returns whether there is any."""
        if self._threads < min(self._in_flight + waiting, IN_FLIGHT_MAX):
            try:
                threading.Thread(target=self._work, name="keyledger-refund", daemon=True).start()
            except RuntimeError:
                return self._threads > 0
            self._threads += 1
        return True

    def _take(self) -> tuple[Refund, bool] | None:
        """The next refund, and whether it is new. None ends the thread."""
        with self._has_work:
            while not self._new:
                if not self._retries:
                    self._threads -= 1
                    return None
                if (seconds := self._retries[0].due - time.monotonic()) <= 0:
                    break
                self._has_work.wait(seconds)
            is_new = bool(self._new)
            refund = self._new.popleft() if is_new else heapq.heappop(self._retries)
            self._in_flight += 1
            # A slow attempt must not hold up the retries that become due meanwhile.
            self._staff(len(self._new) + bool(self._retries))
            return refund, is_new

    def _work(self) -> None:
        while taken := self._take():
            refund, is_new = taken
            is_repeated = refund.attempt()
            with self._has_work:
                self._in_flight -= 1
                self._untried -= is_new
                if is_repeated:
                    heapq.heappush(self._retries, refund)
                    self._has_work.notify_all()
                self._has_progress.notify_all()
            if is_new and refund.first_attempt:
                refund.first_attempt.set_result(None)


class Queues:
    """A queue lives as long as its threads, and its refunds keep their client alive."""

    @per_process
    def _lock(self) -> "threading.RLock":
        return threading.RLock()

    @per_process
    def _by_client(self) -> weakref.WeakValueDictionary[int, RefundQueue]:
        return weakref.WeakValueDictionary()

    @per_process
    def _reports(self) -> weakref.WeakSet[RefundReports]:
        return weakref.WeakSet()

    def of(self, client: Refunder) -> RefundQueue:
        with self._lock:
            return self._by_client.setdefault(id(client), RefundQueue())

    def log_at_exit(self, reports: RefundReports) -> None:
        with self._lock:
            self._reports.add(reports)

    def finish(self) -> None:
        """Gives first attempts a moment before the program ends, and logs what will be lost."""
        with self._lock:
            queues, all_reports = list(self._by_client.values()), list(self._reports)
        deadline = time.monotonic() + EXIT_SECONDS
        if pending := sum(queue.wait_for_first_attempts(deadline) for queue in queues):
            logging.getLogger("keyledger").error("refunds still pending at shutdown: %d", pending)
        for reports in all_reports:
            reports.finish(deadline)


QUEUES = Queues()
atexit.register(QUEUES.finish)

"""Tells the application about refunds that failed, without flooding it."""

import asyncio
import inspect
import logging
import threading
import time
from collections.abc import Awaitable, Callable

from .callbacks import awaited, check_started
from .errors import KeyledgerError

REFUND_FAILED = "refund_failed"
REPORT_SECONDS = 60


class RefundReports:
    """Of one guard, in one process. `on_error` runs in a thread, so that it delays no response.

    The first failure is reported at once, and those of the following minute together at its end.
    """

    def __init__(self, on_error: Callable[[KeyledgerError], object]) -> None:
        self.loop: asyncio.AbstractEventLoop | None = None  # awaits an async `on_error`
        self._on_error = on_error
        self._lock = threading.RLock()  # for the same reason as that of RefundQueue
        self._is_resting = threading.Event()  # unless `on_error` is running, or about to
        self._is_resting.set()
        self._count = 0
        self._latest: tuple[str, Exception | None] = ("", None)
        self._is_reporting = False

    def add(self, reason: str, cause: Exception | None = None) -> None:
        with self._lock:
            self._count += 1
            self._latest = reason, cause
            was_reporting, self._is_reporting = self._is_reporting, True
        if not was_reporting:
            self._is_resting.clear()
            try:
                threading.Thread(target=self._run, name="keyledger-report", daemon=True).start()
            except RuntimeError:  # no thread can start, as when the program is ending
                self._is_reporting = False
                self._is_resting.set()
                self._log_remaining()

    def finish(self, deadline: float) -> None:
        """For the end of the program, which can't wait for the next minute's report."""
        self._is_resting.wait(deadline - time.monotonic())
        self._log_remaining()

    def _log_remaining(self) -> None:
        with self._lock:
            error = self._take()
        if error:
            logging.getLogger("keyledger").error("%s", error)

    def _take(self) -> KeyledgerError | None:
        count, (reason, cause) = self._count, self._latest
        if not count:
            return None
        self._count, self._latest = 0, ("", None)
        subject = "1 check:" if count == 1 else f"{count} checks, the latest because"
        detail = f"could not refund {subject} {reason}"
        error = KeyledgerError(0, {"code": REFUND_FAILED, "detail": detail, "count": count})
        error.__cause__ = cause
        return error

    def _run(self) -> None:
        while True:
            with self._lock:
                if not (error := self._take()):
                    self._is_reporting = False
                    self._is_resting.set()
                    return
                self._is_resting.clear()
            try:
                self._deliver(error)
            except Exception:
                logging.getLogger("keyledger").exception("on_error failed to report: %s", error)
            self._is_resting.set()
            time.sleep(REPORT_SECONDS)

    def _deliver(self, error: KeyledgerError) -> None:
        result, loop = self._on_error(error), self.loop
        if loop and loop.is_running() and inspect.isawaitable(result):
            asyncio.run_coroutine_threadsafe(finish(result), loop).result(REPORT_SECONDS)
        else:
            check_started("on_error", result)


async def finish(report: Awaitable[object]) -> None:
    check_started("on_error", await awaited(report))

"""Runs steps in the order of their needs, and writes a log for each."""

import contextlib
import ctypes
import dataclasses
import os
import pathlib
import re
import select
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Sequence

from journal import Result

KILL_AFTER_SECONDS = 10
# A Python that was built for an old kernel, like conda-forge's, has no functions for these system
# calls. Their numbers are the same on amd64 and arm64.
PIDFD_SEND_SIGNAL, PIDFD_OPEN = 424, 434
TOTALS = re.compile(r"(\d+) passed, (\d+) failed")
# A failed test of unittest with its error, a skipped one, a failed test of ctest, or why a program
# was aborted.
NOTABLE = re.compile(
    r"^(?P<test>(?:FAIL|ERROR): .*)(?:\n(?!FAIL: |ERROR: ).*)*?\n(?P<error>[\w.]+(?::.*)?)$"
    r"|^(?P<line>(?:FAIL|ERROR|SKIPPED|SUMMARY): .*|\t *\d+ - .*|.*: Assertion .* failed\.)",
    re.MULTILINE,
)


@dataclasses.dataclass(frozen=True)
class Step:
    """A step passes if its command exits with 0 and reports no failure.

    If its last line is `N passed, N failed`, those numbers are added to the totals.
    """

    name: str
    description: str
    command: str  # for bash, with the functions of commands.sh
    needs: tuple[str, ...] = ()
    after: tuple[str, ...] = ()  # If these are in the run, they end first, and may fail.
    lane: str = "tests"  # Each lane runs one step at a time.
    is_setup: bool = False  # It installs or builds something, and tests nothing.
    niceness: int = 0
    minutes_max: float = 40  # The limit ends a step that hangs.
    # A command that prints the tests that the step runs, as paths or patterns; see sources.py.
    files: str = "echo '*'"


def in_bash(command: str) -> list[str]:
    return ["bash", "-uo", "pipefail", "-c", f"source tests/runner/commands.sh && {command}"]


def descendants(pid: int) -> list[int]:
    children: list[int] = []
    for listing in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):
            children += map(int, listing.read_text().split())
    return [each for child in children for each in (child, *descendants(child))]


def system_call(*arguments: int) -> int:
    result: int = ctypes.CDLL(None, use_errno=True).syscall(*map(ctypes.c_long, arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def end_tree(root: int) -> None:
    """Asks a process and its descendants to end, and kills those that are left after a while."""
    handles = []  # Unlike an id, a handle never comes to mean another process.
    for pid in (root, *descendants(root)):
        with contextlib.suppress(ProcessLookupError):
            handles.append(system_call(PIDFD_OPEN, pid, 0))
    deadline = time.monotonic() + KILL_AFTER_SECONDS
    for handle in handles:
        with contextlib.suppress(OSError):
            system_call(PIDFD_SEND_SIGNAL, handle, signal.SIGTERM, 0, 0)
    for handle in handles:
        select.select([handle], [], [], max(0, deadline - time.monotonic()))
        with contextlib.suppress(OSError):
            system_call(PIDFD_SEND_SIGNAL, handle, signal.SIGKILL, 0, 0)
        os.close(handle)


def notable_lines(output: str) -> str:
    lines = []
    for found in NOTABLE.finditer(output):
        lines.append("    " + (found["test"] or found["line"]).strip())
        if found["error"]:
            lines.append("        " + found["error"][:300])
    return "\n".join(lines[:40])


def result_of(step: Step, status: int, output: str) -> Result:
    totals = TOTALS.fullmatch(output.replace("\0", "").rstrip("\n").rpartition("\n")[2])
    passed, failed = map(int, totals.groups()) if totals else (0, 0)
    remark = totals[0] if totals else ""
    if not failed and status != 0:
        failed, remark = 1, f"exit status {status}"
    elif not failed and not passed and not step.is_setup:
        failed, remark = 1, "it counted no test"
    return Result(step.name, passed, failed, remark=remark, details=notable_lines(output))


class Execution:
    """Each lane starts the first of its steps that waits for no other."""

    def __init__(
        self,
        steps: Sequence[Step],
        logs: pathlib.Path,
        seconds_allowed: float,
        on_start: Callable[[Step], None],
        on_result: Callable[[Result, bool], Result],
    ) -> None:
        """`on_result` learns whether the step ran. What it returns is kept as the result."""
        self.waiting, self.logs = list(steps), logs
        self.names = {step.name for step in steps}
        self.last_start = time.monotonic() + seconds_allowed
        self.on_start, self.on_result = on_start, on_result
        self.results: dict[str, Result] = {}
        self.processes: set[int] = set()
        self.is_stopping = False
        self.changed = threading.Condition()

    def run(self) -> dict[str, Result]:
        """A step that is interrupted has no result."""
        names = dict.fromkeys(step.lane for step in self.waiting)
        lanes = [threading.Thread(target=self._run_lane, args=(name,)) for name in names]
        for lane in lanes:
            lane.start()
        for lane in lanes:
            lane.join()
        return self.results

    def stop(self) -> None:
        with self.changed:
            self.is_stopping = True
            self.changed.notify_all()
            running = list(self.processes)
        for pid in running:
            threading.Thread(target=end_tree, args=(pid,)).start()

    def _run_lane(self, lane: str) -> None:
        try:
            while step := self._next_step(lane):
                obstacle = self._obstacle(step)
                result = self._skip(step, obstacle) if obstacle else self._run_step(step)
                with self.changed:
                    if not self.is_stopping:
                        self.results[step.name] = self.on_result(result, not obstacle)
                    self.changed.notify_all()
        except BaseException:
            self.stop()  # Other lanes would wait for this one forever.
            raise

    def _next_step(self, lane: str) -> Step | None:
        with self.changed:
            while not self.is_stopping and (own := [s for s in self.waiting if s.lane == lane]):
                for step in own:
                    earlier = (*step.needs, *self.names.intersection(step.after))
                    if all(name in self.results for name in earlier):
                        self.waiting.remove(step)
                        return step
                self.changed.wait()
        return None

    def _obstacle(self, step: Step) -> str | None:
        if time.monotonic() >= self.last_start:
            return "the time is up"
        return next((f"{need} failed" for need in step.needs if self.results[need].failed), None)

    def _skip(self, step: Step, obstacle: str) -> Result:
        (self.logs / f"{step.name}.log").unlink(missing_ok=True)
        return Result(step.name, failed=1, remark=f"not run, since {obstacle}")

    def _run_step(self, step: Step) -> Result:
        log, began = self.logs / f"{step.name}.log", time.monotonic()
        command = ["nice", f"-n{step.niceness}", *in_bash(step.command)]
        with self.changed, log.open("wb") as output:
            if self.is_stopping:
                return Result(step.name)
            self.on_start(step)
            # The step stays in this process group, so that sudo can ask for a password.
            process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT
            )
            self.processes.add(process.pid)
        limit = threading.Timer(60 * step.minutes_max, end_tree, (process.pid,))
        limit.start()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode, seconds = os.waitstatus_to_exitcode(status), time.monotonic() - began
        limit.cancel()
        limit.join()
        with self.changed:
            self.processes.remove(process.pid)
        result = result_of(step, process.returncode, log.read_text(errors="replace"))
        if seconds >= 60 * step.minutes_max:
            remark = f"stopped after {step.minutes_max} minutes"
            result = dataclasses.replace(result, failed=max(result.failed, 1), remark=remark)
        return dataclasses.replace(
            result, seconds=seconds, cpu_seconds=usage.ru_utime + usage.ru_stime
        )

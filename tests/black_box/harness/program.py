"""Starts, stops and kills the program under test, each with a directory of its own.

Everything a test writes stands below one temporary directory a server, which goes when it ends.
Only processes started here are ever signalled, each by its process id.
"""

import atexit
import contextlib
import functools
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time

from harness.client import Client
from harness.deadline import PATIENCE, POLL_SECONDS, Deadline

ROOT = pathlib.Path(__file__).resolve().parents[3]
BINARY = pathlib.Path(os.environ.get("KEYLEDGER_BINARY", ROOT / "build" / "release" / "keyledger"))

START_SECONDS = 20 * PATIENCE
STOP_SECONDS = 20 * PATIENCE
PROGRAM_SECONDS = 30 * PATIENCE
POLL_SECONDS_MAX = 0.25
LOG_BYTES_SHOWN = 6000

READY_LINE = re.compile(r"^ready http://([^/]+):(\d+)$")

# The reserve may have a gibibyte, and tests read and copy whole data directories.
NO_DISK_GUARD = ["--disk-low", "1"]

running = set()
reserved_ports = []  # descriptors


class HarnessError(AssertionError):
    """The program did not do what the harness needs; the text holds what it wrote."""


def missing_tool(name, package):
    return HarnessError(f"{name} is missing: it is in Debian's package {package}")


def tool(name, package):
    """The path of a program that a test needs. Without it the test fails."""
    found = shutil.which(name)
    if not found:
        raise missing_tool(name, package)
    return found


def runtime(name):
    """The folder of tools/runtime, which fetches Node or Java where the installed one is too old."""
    found = subprocess.check_output([ROOT / "tools" / "runtime", name], text=True)
    return pathlib.Path(found.removesuffix("\n"))


@functools.cache
def path_with_go():
    """PATH with a Go in front that is new enough for the client library."""
    home = subprocess.check_output([ROOT / "tools" / "run-go", "env", "GOROOT"], text=True)
    return f"{home.strip()}/bin:{os.environ['PATH']}"


def free_port(count=1):
    """A port that nobody has now, for a server whose port others are told before it starts.

    Not one of those that the system gives out by itself: other tests, which run at the same time, would
    soon have it. Nor one that another test was given: an abstract socket of that name reserves it
    until this process ends, also while its server is down. It is the first of `count` such ports.
    """
    while True:
        port = random.randrange(10_000, 32_000)
        with contextlib.suppress(OSError):
            for each in range(port, port + count):
                with socket.socket(socket.AF_UNIX) as reservation, socket.socket() as probe:
                    reservation.bind(f"\0keyledger-test-port-{each}")
                    probe.bind(("127.0.0.1", each))
                    reserved_ports.append(reservation.detach())
            return port


def eventually(condition, deadline=5.0, what="the condition"):
    """Asks until `condition()` gives something true, and returns that.

    Polling slows down to four calls a second. So the condition must stay true once it is true, and
    must not need a certain number or rate of calls to become true.
    """
    end = Deadline(deadline * PATIENCE)
    while True:
        result = condition()
        if result:
            return result
        if end.left() <= 0:
            raise AssertionError(f"{what} did not come true within {deadline * PATIENCE:g} s")
        # What has taken long is asked for less often: asking may start a process.
        waited = time.monotonic() - end.began
        time.sleep(min(max(POLL_SECONDS, waited / 10), POLL_SECONDS_MAX))


@contextlib.contextmanager
def within(seconds, what):
    """Fails if the block takes longer, as a Deadline counts time."""
    deadline = Deadline(seconds)
    yield
    if deadline.left() <= 0:
        raise AssertionError(f"{what} took longer than {seconds:g} s")


def in_threads(count, work):
    """Runs work(0) ... work(count - 1) at once; returns the results in order, or raises."""
    gate = threading.Barrier(count)
    results, failures = [None] * count, []

    def run(index):
        try:
            gate.wait()
            results[index] = work(index)
        except BaseException as failure:
            failures.append(failure)

    threads = [threading.Thread(target=run, args=(index,)) for index in range(count)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failures:
        raise failures[0]
    return results


def environment_of(changes=None):
    """This process's environment without the developer's own settings and cloud account."""
    kept = {k: v for k, v in os.environ.items() if not k.startswith(("KEYLEDGER_", "AWS_"))}
    kept["XDG_STATE_HOME"] = os.devnull  # hides the sessions of `keyledger login`
    kept.update(changes or {})
    return kept


def feed(stream, text):
    """Writes all of it, or as much as the reader wants, and closes the stream."""
    with contextlib.suppress(BrokenPipeError):
        stream.write(text)
    with contextlib.suppress(BrokenPipeError):
        stream.close()


def run_command(command, *, timeout=PROGRAM_SECONDS, input=None, capture_output=False, check=False,
                **options):
    """Like subprocess.run, with a timeout that counts time as a Deadline does."""
    if capture_output:
        options |= {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    if input is not None:
        options["stdin"] = subprocess.PIPE
    with contextlib.ExitStack() as stack:
        process = stack.enter_context(subprocess.Popen(command, **options))
        if input is not None:
            # By a thread: communicate() forgets what is left to write when it is called once more.
            feeder = threading.Thread(target=feed, args=(process.stdin, input))
            process.stdin = None
            feeder.start()
            stack.callback(feeder.join)
        try:
            said = Deadline(timeout).wait(lambda seconds: process.communicate(timeout=seconds))
        except BaseException:
            process.kill()
            raise
    result = subprocess.CompletedProcess(process.args, process.returncode, *said)
    if check:
        result.check_returncode()
    return result


def run_program(*arguments, environment=None, text_in=None, timeout=PROGRAM_SECONDS, cwd=None,
                binary=BINARY, **process_options):
    """Runs one command to its end; the result has returncode, stdout and stderr."""
    return run_command(
        [str(binary), *map(str, arguments)],
        env=environment_of(environment),
        input=text_in or "",
        capture_output=True,
        text=True,
        timeout=timeout,
        cwd=cwd,
        **process_options,
    )


def exit_status(process, seconds=STOP_SECONDS):
    """Waits until the process has ended."""
    return Deadline(seconds).wait(process.wait)


def stop_by_id(process):
    """Ends a child that should have ended by itself."""
    if process.poll() is None:
        process.kill()
    process.wait()
    running.discard(process)


@atexit.register
def end_everything():
    for process in list(running):
        stop_by_id(process)


class Child:
    """A running program: its standard output is read line by line, its errors go to a file."""

    def __init__(self, arguments, log_path, environment=None, binary=BINARY, **process_options):
        self.lines = []
        self._changed = threading.Condition()
        self._ended = False
        with open(log_path, "ab") as log:
            self.process = subprocess.Popen(
                [str(binary), *map(str, arguments)],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=log,
                env=environment_of(environment),
                **process_options,
            )
        running.add(self.process)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self):
        for line in self.process.stdout:
            with self._changed:
                self.lines.append(line.decode("utf-8", "replace").rstrip("\n"))
                self._changed.notify_all()
        with self._changed:
            self._ended = True
            self._changed.notify_all()

    def wait_for_line(self, pattern, seconds):
        """The match of the first line that `pattern` is found in; None if none came in time."""

        def found():
            return next((m for m in map(pattern.search, list(self.lines)) if m), None)

        deadline = Deadline(seconds)
        with self._changed:
            while not (found() or self._ended) and deadline.left() > 0:
                self._changed.wait(deadline.left())
            return found()

    def wait(self, seconds=STOP_SECONDS):
        """The exit status."""
        code = exit_status(self.process, seconds)
        self._reader.join(seconds)
        self.process.stdout.close()
        running.discard(self.process)
        return code

    def signal(self, number):
        self.process.send_signal(number)

    def pause(self):
        """SIGSTOP; returns when every thread stands still."""
        self.signal(signal.SIGSTOP)
        tasks = pathlib.Path(f"/proc/{self.process.pid}/task")

        def stands_still():
            try:
                states = [stat.read_text().rpartition(")")[2].split()[0]
                          for stat in tasks.glob("*/stat")]
            except (FileNotFoundError, ProcessLookupError):  # a thread has just ended
                return False
            return all(state == "T" for state in states)

        eventually(stands_still, what="a pause of every thread")

    def end(self):
        stop_by_id(self.process)
        self._reader.join(STOP_SECONDS)
        self.process.stdout.close()


class Server:
    """One ledger directory, and the server that is, or is not, running on it."""

    binary = BINARY
    is_light_edge = False
    process_options = {}  # noqa: RUF012

    def __init__(self, arguments=(), config=None, environment=None):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-black-box-"))
        self.data = self.directory / "ledger"
        self.log_path = self.directory / "server.log"
        self.arguments = list(arguments)
        self.environment = environment
        if config is not None:
            path = self.directory / "keyledger.toml"
            path.write_text(config)
            self.arguments += ["--config", path]
        self.child = None
        self.format = None  # `format_max` for init() alone, so the ledger can move on from it
        self.root_token = None
        self.host = self.port = None

    def init(self, environment=None):
        """Makes the ledger; returns the root key's token."""
        if self.format:
            environment = (environment or {}) | {"KEYLEDGER_FORMAT_MAX": str(self.format)}
        result = run_program("init", "--data", self.data, environment=environment)
        if result.returncode != 0 or len(result.stdout.split()) != 1:
            raise HarnessError(
                f"init: exit {result.returncode}, standard output {result.stdout!r}, "
                f"standard error {result.stderr!r}"
            )
        self.root_token = result.stdout.strip()
        return self.root_token

    def spawn(self, listen="127.0.0.1:0", environment=None):
        """Starts the process and does not wait for it."""
        self.child = Child(
            self.command(listen),
            self.log_path,
            (self.environment or {}) | (environment or {}),
            self.binary,
            **self.process_options,
        )
        return self.child

    def start(self, environment=None, listen="127.0.0.1:0"):
        """Starts it, and returns when it says that it is ready."""
        self.spawn(listen, environment)
        ready = self.child.wait_for_line(READY_LINE, START_SECONDS)
        if not ready:
            lines = self.child.lines
            self.child.end()
            raise HarnessError(
                f"no ready line within {START_SECONDS:g} s; exit status "
                f"{self.child.process.returncode}, standard output {lines}, log:\n"
                f"{self.log_tail()}"
            )
        self.host, self.port = ready.group(1), int(ready.group(2))
        return self

    def stop(self):
        """SIGTERM; it must exit with 0."""
        self.child.signal(signal.SIGTERM)
        code = self.child.wait()
        if code != 0:
            raise HarnessError(f"exit status {code} after SIGTERM, log:\n{self.log_tail()}")

    def kill(self):
        """SIGKILL, as a crash would."""
        self.child.signal(signal.SIGKILL)
        self.child.wait()

    def is_running(self):
        return bool(self.child) and self.child.process.poll() is None

    @contextlib.contextmanager
    def paused(self):
        """For a look at its files: a server that runs renames and deletes them at any time."""
        if not self.is_running():
            yield
            return
        self.child.pause()
        try:
            yield
        finally:
            self.child.signal(signal.SIGCONT)

    def restart(self):
        self.stop()
        self.start()

    def crash(self):
        self.kill()
        self.start()

    def command(self, listen):
        guard = [] if "--disk-low" in self.arguments else NO_DISK_GUARD
        return ["serve", "--data", self.data, "--listen", listen, *guard, *self.arguments]

    def client(self, token=None, source="127.0.0.1"):
        return Client(self.host, self.port, token, source)

    def saved_key(self):
        """A copy of the signing key. Beside the original, a restore would find a newer ledger."""
        key, saved = self.data / "log.key", self.directory / "saved-log.key"
        if not saved.exists() or (key.exists() and key.read_bytes() != saved.read_bytes()):
            shutil.copy(key, saved)
        return saved

    def log_size(self):
        return self.log_path.stat().st_size if self.log_path.exists() else 0

    def log_tail(self, since=0):
        if not self.log_path.exists():
            return ""
        with open(self.log_path, "rb") as log:
            log.seek(max(since, self.log_size() - LOG_BYTES_SHOWN))
            return log.read().decode("utf-8", "replace")

    def close(self):
        """Ends what runs and removes the directory."""
        if self.child and self.child.process in running:
            self.child.end()
        shutil.rmtree(self.directory, ignore_errors=True)


class DevServer(Server):
    """A throw-away ledger that begins with a profile: what `serve --dev --profile` makes."""

    def __init__(self, profile, arguments=()):
        super().__init__(arguments)
        self.profile = profile
        self.environment = {"TMPDIR": str(self.directory)}

    def init(self, environment=None):
        """There is nothing to make before the start."""

    def command(self, listen):
        dev = ["serve", "--dev", "--profile", self.profile]
        return [*dev, "--listen", listen, *self.arguments]

    def start(self, environment=None, listen="127.0.0.1:0"):
        super().start(environment, listen)
        found = self.child.wait_for_line(re.compile(r"^ *root key +(\S+)$"), START_SECONDS)
        if not found:
            raise HarnessError(f"it shows no root key: {self.child.lines}")
        self.root_token = found.group(1)
        return self

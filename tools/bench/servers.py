"""The servers that are measured: a keyledger on a throw-away ledger, and an nginx.

All listen on loopback. Only processes started here are signalled, each by its process id.
"""

import atexit
import contextlib
import os
import pathlib
import re
import socket
import subprocess
import time

from common import BINARY, Failure, clean_environment, pinned, say

START_SECONDS = 60
FILL_SECONDS = 1800
STOP_SECONDS = 60


class Process:
    """A child with its own process group: an interrupt of ours is not its own, so we end it."""

    def __init__(self, command, log, stdout=subprocess.DEVNULL, env=None, user=None):
        self.log = log
        with open(log, "ab") as errors:
            self.child = subprocess.Popen(
                [str(part) for part in command],
                stdin=subprocess.DEVNULL,
                stdout=stdout,
                stderr=errors,
                env=env or clean_environment(),
                user=user,
                start_new_session=True,
            )

    def threads(self, beginning):
        """The ids of those whose name begins so."""
        tasks = pathlib.Path(f"/proc/{self.child.pid}/task").iterdir()
        return [int(t.name) for t in tasks if (t / "comm").read_text().startswith(beginning)]

    def cpu_seconds(self):
        """Of the child and its own children up to now: (threads named http-*, all others)."""
        pids = [self.child.pid]
        for children in pathlib.Path(f"/proc/{self.child.pid}/task").glob("*/children"):
            pids += map(int, children.read_text().split())
        answering = others = 0
        for pid in pids:
            for stat in pathlib.Path(f"/proc/{pid}/task").glob("*/stat"):
                name, fields = re.fullmatch(r"\d+ \((.*)\) (.*)\n", stat.read_text()).groups()
                ticks = sum(map(int, fields.split()[11:13]))
                if name.startswith("http-"):
                    answering += ticks
                else:
                    others += ticks
        tick = os.sysconf("SC_CLK_TCK")
        return answering / tick, others / tick

    def said(self):
        return self.log.read_text(errors="replace")[-3000:]

    def end(self, seconds=STOP_SECONDS):
        """Asks it to stop, and kills it if it does not in time; returns its exit status."""
        if self.child.poll() is None:
            self.child.terminate()
            try:
                self.child.wait(seconds)
            except subprocess.TimeoutExpired:
                self.child.kill()
                self.child.wait()
        if self.child.stdout:
            self.child.stdout.close()
        return self.child.returncode


class Keyledger:
    """A throw-away ledger below `directory`, and the server on it. A context manager.

    `root_token` is that of a ledger which is there already. `maker` is an older program that
    must be able to open a new ledger too: it makes the ledger, which so gets its format.
    """

    def __init__(
        self,
        directory,
        core=None,
        arguments=(),
        wrapper=(),
        root_token=None,
        listen="127.0.0.1:0",
        program=BINARY,
        environment=None,
        maker=None,
    ):
        self.directory, self.core, self.listen = directory, core, listen
        self.program, self.maker = program, maker or program
        self.environment = clean_environment() | (environment or {})
        self.data = directory / "ledger"
        self.arguments, self.wrapper = list(arguments), list(wrapper)
        self.process, self.root_token = None, root_token
        self.start_seconds = START_SECONDS  # may be changed, where there is much to do

    def __enter__(self):
        if self.root_token is None:
            self._make_ledger()
        return self._start()

    def _make_ledger(self):
        made = subprocess.run(
            [str(self.maker), "init", "--data", str(self.data)],
            capture_output=True,
            text=True,
            timeout=START_SECONDS,
            env=self.environment,
        )
        if made.returncode != 0:
            raise Failure(f"init: {made.stderr.strip()}")
        self.root_token = made.stdout.strip()

    def _start(self):
        self.launch()
        return self.wait_until_ready()

    def launch(self):
        serve = [self.program, "serve", "--data", self.data, "--listen", self.listen]
        self.process = Process(
            pinned(self.core, [*self.wrapper, *serve, *self.arguments]),
            self.directory / "keyledger.log",
            stdout=subprocess.PIPE,
            env=self.environment,
        )

    def wait_until_ready(self):
        try:
            self.port = self._ready_port()
        except BaseException:
            self.process.end()
            raise
        return self

    def _ready_port(self):
        output = self.process.child.stdout
        os.set_blocking(output.fileno(), False)
        text, end = b"", time.monotonic() + self.start_seconds
        while time.monotonic() < end and self.process.child.poll() is None:
            text += output.read() or b""
            found = re.search(rb"^ready http://[^/\n]+:(\d+)\n", text, re.MULTILINE)
            if found:
                return int(found.group(1))
            time.sleep(0.02)
        raise Failure(f"keyledger did not become ready:\n{self.process.said()}")

    @property
    def pid(self):
        return self.process.child.pid

    @property
    def url(self):
        return f"http://127.0.0.1:{self.port}"

    def hold_to(self, cores):
        """All its threads, from now on."""
        for task in pathlib.Path(f"/proc/{self.pid}/task").iterdir():
            with contextlib.suppress(ProcessLookupError):
                os.sched_setaffinity(int(task.name), cores)

    def stop(self):
        """SIGTERM; it must end with 0."""
        status = self.process.end()
        if status != 0:
            raise Failure(f"keyledger ended with {status}:\n{self.process.said()}")

    def __exit__(self, *_):
        self.process.end()


def fill_ledger(directory, events, *mix):
    """Makes `directory`/ledger with so many events; returns the figures of that, and `root`, by name."""
    filler = BINARY.parent / "fill_ledger"
    if not filler.exists():
        raise Failure(f"{filler} is missing: cmake --build --preset release --target fill_ledger")
    say(f"making a ledger of {events:,} events")
    made = subprocess.run(
        [filler, directory / "ledger", str(events), *mix],
        capture_output=True,
        text=True,
        timeout=FILL_SECONDS,
    )
    if made.returncode != 0:
        raise Failure(made.stderr.strip())
    return dict(line.split(" ", 1) for line in made.stdout.splitlines())


class Nginx:
    """One nginx worker that answers everything with a small constant. A context manager."""

    BODY = '{"valid":true,"code":"valid"}'

    def __init__(self, directory, core=None):
        self.directory, self.core = directory, core

    def __enter__(self):
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        places = "\n".join(
            f"{kind}_temp_path {self.directory}/nginx-{kind};"
            for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        )
        configuration = self.directory / "nginx.conf"
        configuration.write_text(
            f"""
            worker_processes 1; daemon off; pid {self.directory}/nginx.pid;
            error_log stderr error;
            events {{ worker_connections 1024; }}
            http {{
                access_log off; keepalive_requests 1000000000; {places}
                server {{
                    listen 127.0.0.1:{self.port};
                    default_type application/json;
                    location / {{ return 200 '{self.BODY}'; }}
                }}
            }}"""
        )
        command = ["nginx", "-e", "stderr", "-p", self.directory, "-c", configuration]
        self.process = listening(
            pinned(self.core, command), self.directory / "nginx.log", self.port
        )
        return self

    def __exit__(self, *_):
        self.process.end()


class Bare:
    """bare_server.cpp: the most that any program could answer. A context manager.

    With `synced`, each request is on the disk before its answer, in that file.
    """

    PROGRAM = BINARY.parent / "bare_server"

    def __init__(self, directory, core=None, synced=None):
        if not self.PROGRAM.exists():
            raise Failure("build it: cmake --build --preset release --target bare_server")
        self.directory, self.core = directory, core
        self.synced = [synced] if synced else []

    def __enter__(self):
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        command = [self.PROGRAM, str(self.port), *self.synced]
        self.process = listening(pinned(self.core, command), self.directory / "bare.log", self.port)
        return self

    def __exit__(self, *_):
        self.process.end()


def listening(command, log, port):
    """The Process of it, once it listens there."""
    process = Process(command, log)
    try:
        wait_for_port(port, process)
    except BaseException:
        process.end()
        raise
    return process


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def reserved_port():
    """Stays bound until we exit, so that no other program gets it while its server is down."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    atexit.register(holder.close)
    return holder.getsockname()[1]


def wait_for_port(port, process):
    """Until somebody listens there; a Failure if `process` ends, or does not in time."""
    end = time.monotonic() + START_SECONDS
    while time.monotonic() < end and process.child.poll() is None:
        with contextlib.suppress(OSError):
            socket.create_connection(("127.0.0.1", port), 1).close()
            return
        time.sleep(0.02)
    raise Failure(f"{process.child.args[0]} did not start:\n{process.said()}")

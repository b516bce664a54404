"""Runs the examples of a Markdown page as a reader does: from top to bottom, in one shell.

The word after a fence says what a block is: `sh` is typed into the shell, `python`, `js` and `go`
are run as files, and `text` is what the block before it prints, where `...` stands for any lines.
Further words:

    norun     not run: it needs root, another machine or a service manager
    serve     a server, which runs until the page ends
    file=NAME saved as this file, which can import the client library of this tree
    app       an application on port 8600, which runs until the next one starts
    exit=N    the exit code of the block, in place of 0
"""

import contextlib
import dataclasses
import fcntl
import os
import pathlib
import pty
import re
import select
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import termios
from typing import NamedTuple

from harness.program import (
    BINARY,
    PROGRAM_SECONDS,
    READY_LINE,
    ROOT,
    START_SECONDS,
    Child,
    Deadline,
    HarnessError,
    environment_of,
    eventually,
    free_port,
    path_with_go,
    running,
    stop_by_id,
)

BLOCK = re.compile(r"^```(\w+)([^\n]*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
INTERPRETERS = {"python": "python3", "js": "node", "go": "go run"}
SYSTEM_FOLDERS = re.compile(r"/(?:var/lib|etc|run)/keyledger\b")
DEFAULT_PORT = "8470"
APP_PORT = "8600"
LIBRARIES = ROOT / "tools" / "clients"
GO_MODULE = f"""module example
go 1.26
require keyledger.example/keyledger v0.0.0
replace keyledger.example/keyledger => "{LIBRARIES}/go"
"""
COLUMNS = 100

# What differs from run to run, and what it is compared as.
VARYING = (
    (re.compile("\x1b\\[[0-9;]*m"), ""),  # colours
    (re.compile(r"\b(key_)[0-9A-Z]{26}"), r"\1"),
    (re.compile(r"\b([a-z]+_[a-z]+_)[0-9A-Za-z]{8}_[0-9A-Za-z]{38}\b"), r"\1"),
    (re.compile(r"\d{4}-\d\d-\d\d(T[\d:.]+Z)?"), "TIME"),
    (re.compile(r"(?i)(date|x-request-id|x-ledger-seq): .*"), r"\1"),
)


class Block(NamedTuple):
    line: int
    language: str
    marks: dict[str, str]
    text: str


def blocks_of(page):
    """The page's fenced blocks, in order."""
    text = page.read_text()
    return [
        Block(
            line=text.count("\n", 0, match.start()) + 1,
            language=match[1],
            marks=dict(word.partition("=")[::2] for word in match[2].split()),
            text=match[3],
        )
        for match in BLOCK.finditer(text)
    ]


def comparable(text):
    """Its lines without what differs from run to run."""
    for pattern, replacement in VARYING:
        text = pattern.sub(replacement, text)
    return [line.rstrip() for line in text.strip().splitlines()]


def agrees(shown, printed):
    """Whether a `text` block shows what was printed."""
    parts = [re.escape(line) if line != "..." else None for line in comparable(shown)]
    pattern = "".join("(?:.*\n)*?" if part is None else part + "\n" for part in parts)
    return re.fullmatch(pattern, "".join(line + "\n" for line in comparable(printed))) is not None


@dataclasses.dataclass
class Outcome:
    code: int | None  # None: the shell has ended, or did not answer in time
    printed: str
    errors: str


class Reader:
    """A person at a terminal, in an empty directory, with keyledger on the PATH."""

    def __init__(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-page-"))
        self.port = str(free_port())
        self.app_port = str(free_port())
        self.app = None
        self.servers = []
        self.count = 0
        programs = self.directory / "programs"
        programs.mkdir()
        (programs / "keyledger").symlink_to(BINARY)
        for name in ("tools", "http"):
            (self.directory / name).symlink_to(ROOT / name)
        for folder in ("etc", "run"):
            (self.directory / folder / "keyledger").mkdir(parents=True)
        (self.directory / "var" / "lib").mkdir(parents=True)
        (self.directory / "tmp").mkdir()
        self.environment = {
            "PATH": f"{programs}:{path_with_go()}",
            "HOME": str(self.directory),
            "TMPDIR": str(self.directory / "tmp"),  # Go ignores a go.mod in TMPDIR itself
            # Without what it has compiled before, Go takes half a minute.
            "GOCACHE": os.environ.get("GOCACHE")
            or str(pathlib.Path("~/.cache/go-build").expanduser()),
        }
        self.terminal, follower = pty.openpty()
        fcntl.ioctl(follower, termios.TIOCSWINSZ, struct.pack("HHHH", 24, COLUMNS, 0, 0))
        self.shell = subprocess.Popen(
            ["bash", "--noprofile", "--norc", "-e"],
            env=environment_of(self.environment),
            stdin=subprocess.PIPE,
            stdout=follower,
            stderr=subprocess.DEVNULL,
            cwd=self.directory,
            text=True,
        )
        os.close(follower)
        running.add(self.shell)

    def close(self):
        """Ends what runs and removes the directory."""
        if self.app:
            self.app.end()
        for server in reversed(self.servers):
            server.end()
        stop_by_id(self.shell)
        with contextlib.suppress(BrokenPipeError):
            self.shell.stdin.close()
        os.close(self.terminal)
        shutil.rmtree(self.directory, ignore_errors=True)

    def run(self, block):
        """Does what the block says."""
        if "serve" in block.marks:
            return self.serve(self.here(block.text))
        if "app" in block.marks:
            return self.start_app(self.here(block.text))
        if "file" in block.marks:
            self.link_library(block.language)
            (self.directory / block.marks["file"]).write_text(self.here(block.text))
            return Outcome(0, "", "")
        if block.language != "sh":
            name = f"example-{block.line}.{block.language}"
            (self.directory / name).write_text(self.here(block.text))
            return self.type(f"{INTERPRETERS[block.language]} {name}")
        return self.type(self.here(block.text), may_fail="exit" in block.marks)

    def here(self, text):
        """The text with this page's ports, and folders of the system below its directory."""
        ports = {DEFAULT_PORT: self.port, APP_PORT: self.app_port}
        text = re.sub("|".join(ports), lambda port: ports[port[0]], text)
        return SYSTEM_FOLDERS.sub(lambda folder: f"{self.directory}{folder[0]}", text)

    def type(self, text, may_fail=False):
        """Runs it in the shell: variables and functions stay for the next block."""
        self.count += 1
        typed, errors = (self.directory / f".{self.count}.{end}" for end in ("sh", "errors"))
        typed.write_text(text)
        mark = f"--- {typed} has ended with "
        guard = "set +e" if may_fail else "set -e"
        with contextlib.suppress(BrokenPipeError):
            self.shell.stdin.write(f"{guard}; . {typed} </dev/null 2>{errors}; echo '{mark}'$?\n")
            self.shell.stdin.flush()
        printed = self.read_until(re.compile(re.escape(mark) + r"(\d+)\n"))
        said = errors.read_text() if errors.exists() else ""
        if isinstance(printed, str):
            return Outcome(None, printed, said)
        return Outcome(int(printed[1]), printed.string[: printed.start()], said)

    def read_until(self, pattern):
        """The match of the pattern in what is printed; all of that if it never comes."""
        shown, end = b"", Deadline(PROGRAM_SECONDS)
        while end.left() > 0:
            if not select.select([self.terminal], [], [], 0.5)[0]:
                continue
            try:
                shown += os.read(self.terminal, 65536)
            except OSError:  # how a terminal says that its last user has gone
                break
            found = pattern.search(shown.decode("utf-8", "replace").replace("\r\n", "\n"))
            if found:
                return found
        return shown.decode("utf-8", "replace").replace("\r\n", "\n")

    def link_library(self, language):
        """Stands in for installing a release's package, which this tree doesn't have."""
        if language == "go":
            (self.directory / "go.mod").write_text(GO_MODULE)
            return
        links = {
            "js": {"node_modules/keyledger": LIBRARIES / "typescript"},
            "python": {
                "keyledger": LIBRARIES / "python" / "keyledger",
                ".venv/bin/python": sys.executable,
            },
        }
        for name, target in links[language].items():
            link = self.directory / name
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(target)

    def start_app(self, text):
        """Starts an application as in a new terminal, without the shell's variables."""
        if self.app:
            self.app.end()
        log = self.directory / "app.log"
        self.app = Child(
            ["-c", f"exec {text}"], log, self.environment, binary="/bin/bash", cwd=self.directory
        )

        def has_ended():
            return self.app.process.poll() is not None

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", int(self.app_port))) == 0

        eventually(lambda: has_ended() or listens(), what="the application's port")
        return Outcome(None if has_ended() else 0, "\n".join(self.app.lines), log.read_text())

    def have_server(self):
        """Starts the server of the quick start, with its ledger in /var/lib/keyledger."""
        outcome = self.serve("keyledger serve --dev --demo")
        if outcome.code != 0:
            raise HarnessError(outcome)
        (ledger,) = self.directory.glob("tmp/keyledger-dev-*")
        (self.directory / "var" / "lib" / "keyledger").symlink_to(ledger)

    def serve(self, text):
        """Starts a server, and gives the shell the variables that it prints."""
        log = self.directory / f"server-{len(self.servers)}.log"
        server = Child(
            ["-c", f"exec {text}"],
            log,
            self.environment | {"KEYLEDGER_LISTEN": f"127.0.0.1:{self.port}"},
            binary="/bin/bash",
            cwd=self.directory,
        )
        self.servers.append(server)
        if not server.wait_for_line(READY_LINE, START_SECONDS):
            return Outcome(None, "\n".join(server.lines), log.read_text())
        exported = f"export KEYLEDGER_URL=http://127.0.0.1:{self.port}"
        if "--dev" in text:
            exported = server.wait_for_line(re.compile(r"export KEYLEDGER_URL.*"), START_SECONDS)[0]
        return self.type(exported)

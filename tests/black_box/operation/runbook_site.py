"""Machines that are set up as the manual says, customers, and an operator who reads a runbook."""

import collections
import contextlib
import http.client
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import ssl
import subprocess
import textwrap
import threading
from collections.abc import Iterator
from typing import Any

from harness.client import Client
from harness.program import (
    BINARY,
    ROOT,
    START_SECONDS,
    Child,
    Server,
    environment_of,
    eventually,
    free_port,
    run_command,
)

READY = re.compile("^ready ")
# The page says once that these need --yes without a terminal.
ASKS_FIRST = re.compile(r"--revoke|accept-history")


def steps_of(heading: str) -> list[str]:
    """The blocks of commands under that heading."""
    page = (ROOT / "docs/operate/runbooks.md").read_text()
    section = page.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [textwrap.dedent(b) for b in re.findall(r"```sh norun\n(.*?) *```", section, re.DOTALL)]


class Machine(Server):
    """Its directory stands for /etc/keyledger and a home, and its methods for systemd."""

    def __init__(self, shell: dict[str, str], clock: dict[str, str]) -> None:
        super().__init__()
        self.shell, self.clock = shell, clock
        self.host, self.port = "127.0.0.1", free_port()
        self.url = f"https://127.0.0.1:{self.port}"
        self.etc = self.directory / "etc"
        self.etc.mkdir()
        (self.directory / "keyledger").symlink_to(BINARY)
        self.configure(data=self.data, listen=[f"127.0.0.1:{self.port}"])

    def configure(self, **settings: object) -> None:
        with open(self.etc / "keyledger.toml", "a") as file:
            for name, value in settings.items():
                print(name, "=", json.dumps(value, default=str), file=file)

    def launch(self, *arguments: object, **variables: str) -> None:
        environment = self.clock | {"KEYLEDGER_DISK_LOW": "1"} | variables
        self.child = Child(arguments, self.log_path, environment)
        assert self.child.wait_for_line(READY, START_SECONDS), self.log_tail()

    def systemctl(self, verb: str) -> None:
        assert verb in ("start", "stop", "restart", "reload"), verb
        if verb == "reload":
            self.reload()
        if verb in ("stop", "restart"):
            self.stop()
        if verb in ("start", "restart"):
            # The unit's LoadCredential gives the server a copy.
            credentials = self.directory / "credentials"
            shutil.rmtree(credentials, ignore_errors=True)
            credentials.mkdir()
            if (self.etc / "log.key").exists():
                shutil.copy(self.etc / "log.key", credentials)
            settings = self.etc / "keyledger.toml"
            self.launch("serve", "--config", settings, CREDENTIALS_DIRECTORY=str(credentials))

    def reload(self) -> None:
        def outcome() -> re.Match[bytes] | None:
            return re.search(rb"\w+_(reloaded|in_use).*", self.log_path.read_bytes()[logged:])

        assert self.child
        logged = self.log_size()
        self.child.signal(signal.SIGHUP)
        said = eventually(outcome, 20, "a reload")[0]
        assert b"_not_" not in said, said

    def filled(self, text: str, words: dict[str, Any]) -> str:
        words = words | {
            "DIR": self.data,
            "/etc/keyledger": self.etc,
            "CA-FILE": self.etc / "cluster.pem",
            "TOKEN-FILE": self.etc / "edge.token",
        }
        pattern = rf"(?<![\w-])({'|'.join(words)})(?![\w-])"
        return re.sub(pattern, lambda word: str(words[word[0]]), text)

    def attempt(self, line: str, **words: object) -> subprocess.CompletedProcess[str]:
        typed = self.filled(line.strip() + (" --yes" if ASKS_FIRST.search(line) else ""), words)
        path = {"PATH": f"{self.directory}:{os.environ['PATH']}"}
        result: subprocess.CompletedProcess[str] = run_command(
            ["bash", "-ec", typed],
            env=environment_of(self.shell | path),
            cwd=self.directory,
            input="",
            capture_output=True,
            text=True,
        )
        return result

    def type(self, commands: str, **words: object) -> str:
        """Runs each line, with `words` for its placeholders, and returns what they print."""
        printed = ""
        for line in commands.splitlines():
            if service := re.fullmatch(r"systemctl (\w+) keyledger", line):
                self.systemctl(service[1])
            elif line.startswith("keyledger serve "):
                self.launch(*shlex.split(self.filled(line, words))[1:])
            else:
                result = self.attempt(line, **words)
                assert result.returncode == 0, result
                printed += result.stdout
        return printed

    def receive(self, *files: pathlib.Path) -> None:
        for file in files:
            shutil.copy(file, self.directory)

    def code(self, token: str) -> str:
        """What a light edge tells a customer."""
        try:
            with contextlib.closing(Client(self.host, self.port)) as client:
                return str(client.post("/v1/verify", {"token": token}).json["code"])
        except OSError, http.client.HTTPException:
            return "unavailable"

    def call(self, method: str, path: str, body: object = None) -> Any:
        """Asks a voter as the operator, until it is available."""
        context = ssl.create_default_context(cafile=self.shell["KEYLEDGER_CA"])
        headers = {"Authorization": f"Bearer {self.shell['KEYLEDGER_TOKEN']}"}
        headers |= {"Content-Type": "application/json", "X-Ledger-At-Least": "latest"}

        def answered() -> bytes | None:
            connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=context)
            with contextlib.closing(connection):
                connection.request(
                    method, path, None if body is None else json.dumps(body), headers
                )
                response = connection.getresponse()
                text = response.read()
            assert response.status in (200, 201, 503), text
            return None if response.status == 503 else text

        return json.loads(eventually(answered, 30, f"an answer to {path}"))


@contextlib.contextmanager
def traffic(edges: list[Machine], **tokens: str) -> Iterator[dict[str, collections.Counter[str]]]:
    """Counts the codes that each customer gets from a gateway that tries the edges in turn."""
    seen = {name: collections.Counter[str]() for name in tokens}
    done = threading.Event()

    def ask() -> None:
        order = list(edges)
        while True:
            order.reverse()
            for name, token in tokens.items():
                # Twice around, because the edges may restart one after the other in between.
                codes = (edge.code(token) for edge in order * 2)
                seen[name][
                    next((c for c in codes if c not in ("unavailable", "stale")), "503")
                ] += 1
            if done.wait(0.2):
                return

    gateway = threading.Thread(target=ask)
    gateway.start()
    try:
        yield seen
    finally:
        done.set()
        gateway.join()

"""Runs the snippets of the client libraries, and checks that each sends what `curl` sends.

A snippet is the body of a function in api_examples/snippets/ that is named after an operation.
"""

import json
import os
import re
import shutil
import sys
import textwrap
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qs, unquote, urlsplit

from recording.operations import ExampleError, Request, Route
from recording.processes import Command, Server, run
from recording.recorder import Recorder, Recording, exchange
from recording.responses import Message
from recording.stand_ins import listening

SNIPPETS = Path(__file__).parent.parent / "api_examples/snippets"
GO_MODULE = """module snippets

go 1.26

require keyledger.example/keyledger v0.0.0

replace keyledger.example/keyledger => {}
"""


@dataclass(frozen=True)
class Library:
    """`command`, followed by an operation's ID, runs that snippet."""

    language: str
    setup: str
    snippets: dict[str, str]
    command: Command
    environment: dict[str, str]


def read_snippets(file: Path, function: str) -> tuple[str, dict[str, str]]:
    """The text between the two `Setup` marks, and each function's body by operation ID."""
    text = file.read_text()
    setup = re.split(r"^(?:#|//) Setup (?:begins|ends)\.$", text, flags=re.MULTILINE)[1]
    snippets = {}
    for name, body in re.findall(rf"^{function}\n((?:[ \t].*\n|\n)+)", text, re.MULTILINE):
        operation = re.sub("_(.)", lambda letter: letter[1].upper(), name)
        snippets[operation] = textwrap.dedent(body).strip().expandtabs(4)
    return setup.strip().expandtabs(4), snippets


def python_library(clients: Path, _folder: Path) -> Library:
    file = SNIPPETS / "with_python.py"
    setup, snippets = read_snippets(file, r"def (\w+)\(kl: Keyledger\) -> None:")
    environment = {"PYTHONPATH": str(clients / "python")}
    return Library("Python", setup, snippets, [sys.executable, file], environment)


def typescript_library(clients: Path, folder: Path) -> Library:
    file = Path(shutil.copy(SNIPPETS / "with_typescript.mjs", folder))
    (folder / "node_modules").mkdir()
    (folder / "node_modules/keyledger").symlink_to(clients / "typescript")
    setup, snippets = read_snippets(file, r"export async function (\w+)\(kl = patient\) \{")
    return Library("TypeScript", setup, snippets, ["node", file], {})


def go_library(clients: Path, folder: Path) -> Library:
    file = Path(shutil.copy(SNIPPETS / "with_go.go", folder))
    setup, snippets = read_snippets(file, r"func (\w+)\(kl \*keyledger.Client\) \{")
    (folder / "go.mod").write_text(GO_MODULE.format(json.dumps(str(clients / "go"))))
    entries = "".join(f'snippets["{name}"] = {name}\n' for name in snippets)
    (folder / "names.go").write_text(f"package main\nfunc init() {{\n{entries}}}\n")
    # The user's environment names Go's cache, without which the build takes many times as long.
    offline = {"GOPROXY": "off", "GOTOOLCHAIN": "local", "GOWORK": "off", "CGO_ENABLED": "0"}
    environment = dict(os.environ) | offline | {"GOFLAGS": "-buildvcs=false"}
    if "GOCACHE" not in environment and not os.access(environment.get("HOME", ""), os.W_OK):
        environment["GOCACHE"] = str(folder / "go-cache")
    run(["go", "build", "-o", "snippets"], environment, folder)
    return Library("Go", setup, snippets, [folder / "snippets"], {})


# Each takes tools/clients and a temporary folder.
LIBRARIES: tuple[Callable[[Path, Path], Library], ...] = (
    python_library,
    typescript_library,
    go_library,
)


def essence(method: str, target: str, content: bytes) -> object:
    """What two requests must share to mean the same."""
    url, body = urlsplit(target), json.loads(content or b"{}")
    if method == "POST":  # In an update, null clears a field. Here it is the same as no field.
        body = {name: value for name, value in body.items() if value is not None}
    return method, unquote(url.path), parse_qs(url.query), body


class LibraryRecorder(Recorder):
    """Runs a library's snippet in place of the first example of its operation."""

    def __init__(self, routes: dict[str, Route], server: Server, library: Library) -> None:
        super().__init__(routes, server, Recording())
        self.library = library
        self.unused = set(library.snippets)

    def send(self, operation: str, request: Request) -> Message:
        if operation not in self.unused:
            return self.fetch(request)
        self.unused.remove(operation)
        exchanges: list[tuple[object, Message]] = []

        def forward(sent: Message) -> Message:
            method, target, _ = sent.first_line.split()
            headers = dict(sent.headers)
            response = exchange(self.server.address, method, target, headers, sent.content)
            exchanges.append((essence(method, target, sent.content), response))
            return response

        body = request.body or {}
        inputs = {
            "KEY_ID": str(request.path.get("id", "")),
            "TOKEN": body.get("token", ""),
            "RECEIPT": body.get("receipt", ""),
            "START_DATE": body.get("billingAnchor", ""),
        }
        with listening(forward) as url:
            environment = self.environment() | self.library.environment | inputs
            environment["KEYLEDGER_URL"] = url
            run([*self.library.command, operation], environment, self.server.folder)
        expected = essence(request.route.method, request.target(), json.dumps(body).encode())
        actual = exchanges[0][0] if exchanges else "nothing"
        if actual != expected:
            raise ExampleError(
                f"the {self.library.language} snippet of {operation} sent\n{actual}\n"
                f"but its curl command sends\n{expected}"
            )
        return exchanges[0][1]

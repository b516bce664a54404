"""Runs the same programs on a release's libraries and on today's, and compares what they do.

The release's tests set options such as the timeout, so they miss some changes of a default. The
programs in defaults/ set no option that they can omit. The release's examples run here too.

Each program listens on port 9000, and expects keyledger on port 8470; both are replaced by free
ports. A program in defaults/ has these routes:

    /one        one guard
    /failing    one guard, and a handler that responds 500
    /items      one guard that runs three times
    /stacked    guards with the costs 1 and 4
    /calls      no guard; it calls the client about the key in the headers X-Api-Key and X-Key-Id
    /unset      the same, with None, undefined or an empty value for optional arguments
"""

import contextlib
import dataclasses
import http.client
import http.server
import importlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import threading
import urllib.parse
from typing import Any

from past_release import HERE, PYTHON, fail

LANGUAGES = ("python", "typescript", "go")
PROGRAMS = {"python": "app.py", "typescript": "app.mjs", "go": "app.go"}
EXAMPLES = {"python": "example.py", "typescript": "example.mjs", "go": "example/main.go"}
WORKSPACE = "hostreach"
QUOTA = 100
# Other headers may come and go. These decide whether a check can be repeated, and taken back.
BILLING_HEADERS = ("Idempotency-Key", "X-Keyledger-Receipt")
# On a busy machine the default timeout can add an attempt. A real difference shows every time.
TRIES = 3


@dataclasses.dataclass
class Case:
    """One request to a program. TOKEN and KEY_ID stand for those of a new key."""

    status: int  # with the release's library, so that two broken runs don't count as equal
    path: str = "/one"
    headers: dict[str, str] = dataclasses.field(default_factory=lambda: {"X-Api-Key": "TOKEN"})
    method: str = "GET"
    faults: tuple[tuple[int, int], ...] = ()  # the first responses' status and Retry-After
    key: dict[str, object] = dataclasses.field(default_factory=dict)


ABOUT_KEY = {"X-Api-Key": "TOKEN", "X-Key-Id": "KEY_ID"}
OTHER_PLACES = {"apikey": "TOKEN", "Api-Key": "TOKEN", "Cookie": "api_key=TOKEN; token=TOKEN"}
FORWARDED = {"X-Forwarded-For": "203.0.113.9", "X-Real-Ip": "203.0.113.8"}
EXAMPLE_CASES = {
    "api_key": Case(200),
    "bearer": Case(200, headers={"Authorization": "Bearer TOKEN"}),
    "no_token": Case(401, headers={}),
    "no_quota": Case(429, key={"quota": {"limit": 0}}),
    "outage": Case(503, faults=((503, 0),) * 20),
}
CASES = EXAMPLE_CASES | {
    "test_environment": Case(200, key={"environment": "test"}),
    "other_places": Case(401, "/one?apikey=TOKEN&api_key=TOKEN&token=TOKEN", OTHER_PLACES),
    "bare_authorization": Case(401, headers={"Authorization": "TOKEN"}),
    "forwarded": Case(200, headers={"X-Api-Key": "TOKEN"} | FORWARDED),
    "referer": Case(200, headers={"X-Api-Key": "TOKEN", "Referer": "https://example.com/a"}),
    "preflight": Case(204, headers={"Access-Control-Request-Method": "GET"}, method="OPTIONS"),
    "failing_handler": Case(500, "/failing"),
    "one_guard_for_each_item": Case(200, "/items"),
    "stacked_guards": Case(200, "/stacked"),
    "server_error": Case(500, faults=((500, 0),)),
    "too_many_requests": Case(500, faults=((429, 0),)),
    # A library obeys Retry-After up to its timeout. So these two pin the timeout without a clock.
    "timeout_at_least_2s": Case(200, faults=((503, 2),)),
    "timeout_below_3s": Case(503, faults=((503, 3),)),
    "calls": Case(200, "/calls", ABOUT_KEY),
    "unset_arguments": Case(200, "/unset", ABOUT_KEY),
}


class Recorder(http.server.ThreadingHTTPServer):
    """A proxy in front of the server, which notes each request and gives the faults first."""

    def __init__(self, upstream: int) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.upstream = upstream
        self.requests: list[str] = []
        self.faults: list[tuple[int, int]] = []


class Relay(http.server.BaseHTTPRequestHandler):
    server: Recorder

    def relay(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        path, _, query = self.path.partition("?")
        parts = [self.command, path, *sorted(urllib.parse.unquote(query).split("&"))]
        parts += [name for name in BILLING_HEADERS if name in self.headers]
        parts += [json.dumps(json.loads(body), sort_keys=True)] if body else []
        self.server.requests.append(" ".join(filter(None, parts)))
        if self.server.faults:
            status, seconds = self.server.faults.pop(0)
            headers, content = [("Retry-After", str(seconds))], b""
        else:
            upstream = http.client.HTTPConnection("127.0.0.1", self.server.upstream)
            with contextlib.closing(upstream):
                upstream.request(self.command, self.path, body or None, dict(self.headers))
                response = upstream.getresponse()
                status, headers, content = response.status, response.getheaders(), response.read()
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in ("connection", "content-length", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = relay

    def log_message(self, *_: object) -> None:
        pass


def go(folder: pathlib.Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Debian's Go is the oldest that the library supports."""
    program = shutil.which("go", path="/usr/bin") or "go"
    offline = {"GOFLAGS": "-buildvcs=false", "GOPROXY": "off", "GOTOOLCHAIN": "local", "GOROOT": ""}
    command, environment = [program, *arguments], os.environ | offline
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)


def install(library: pathlib.Path, code: str, place: pathlib.Path) -> list[str | pathlib.Path]:
    """Returns the command that runs the code with this library."""
    place.mkdir()
    source = place / PROGRAMS[library.name]
    source.write_text(code)
    if library.name == "python":
        (place / "keyledger").symlink_to(library / "keyledger")
        return [PYTHON, source]
    if library.name == "typescript":
        shutil.copytree(library, place / "node_modules/keyledger")
        return ["node", "--liftoff-only", source]
    module = "keyledger.example/keyledger"
    manifest = f'module app\ngo 1.19\nrequire {module} v0.0.0\nreplace {module} => "{library}"\n'
    (place / "go.mod").write_text(manifest)
    if (built := go(place, "build", "-o", "app")).returncode != 0:
        fail(f"a Go program doesn't compile with {library}:\n{built.stderr}")
    return [place / "app"]


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Bench:
    """A server with the examples' workspace, behind a recorder. It uses the release's harness."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack = stack
        self.harness = importlib.import_module("harness.program")
        self.server = self.harness.Server()
        stack.callback(self.server.close)
        self.server.init()
        self.root = self.server.start().client(self.server.root_token)
        environments = [{"name": name, "tag": name} for name in ("live", "test")]
        workspace = {"slug": WORKSPACE, "name": "A", "prefix": "hr", "environments": environments}
        self.create("/v1/workspaces", workspace)
        self.recorder = stack.enter_context(Recorder(self.server.port))
        threading.Thread(target=self.recorder.serve_forever, daemon=True).start()
        stack.callback(self.recorder.shutdown)

    def create(self, path: str, body: object) -> dict[str, Any]:
        answer = self.root.post(path, body)
        if answer.status != 201:
            fail(f"POST {path}: {answer}")
        return dict(answer.json)

    def start(self, library: pathlib.Path, source: pathlib.Path, place: pathlib.Path) -> int:
        """Returns the program's port."""
        port: int = self.harness.free_port()
        code = source.read_text().replace("9000", str(port))
        code = code.replace("127.0.0.1:8470", f"127.0.0.1:{self.recorder.server_port}")
        program, *arguments = install(library, code, place)
        environment = {"KEYLEDGER_TOKEN": self.server.root_token}
        child = self.harness.Child(arguments, place / "log", environment, program)
        self.stack.callback(child.end)
        self.harness.eventually(lambda: is_listening(port) or child.process.poll() is not None, 60)
        if child.process.poll() is not None:
            fail(f"{source.name} doesn't start with {library}:\n{(place / 'log').read_text()}")
        return port

    def observe(self, port: int, case: Case) -> dict[str, object]:
        fields = {"name": "Ada", "environment": "live", "scopes": ["leads:read"]}
        path = f"/v1/workspaces/{WORKSPACE}/keys"
        made = self.create(path, fields | {"quota": {"limit": QUOTA}} | case.key)
        token, key_id = made["token"], made["key"]["id"]

        def filled(text: str) -> str:
            return text.replace("KEY_ID", key_id).replace("TOKEN", token)

        self.recorder.requests, self.recorder.faults = [], list(case.faults)
        headers = {name: filled(value) for name, value in case.headers.items()}
        with contextlib.closing(self.harness.Client("127.0.0.1", port)) as client:
            answer = client.request(case.method, filled(case.path), headers=headers)
        is_problem = "json" in (answer.header("Content-Type") or "")
        quota = self.root.get(f"/v1/keys/{key_id}").json["quota"]
        return {
            "status": answer.status,
            "verdict": answer.json.get("code") if is_problem else answer.body.decode(),
            "units billed": quota["limit"] - quota["remaining"],
            "requests": [
                request.replace(token, "TOKEN").replace(key_id, "KEY_ID")
                for request in self.recorder.requests
            ],
        }

    def is_same(self, name: str, ports: list[int], case: Case) -> bool:
        for _ in range(TRIES):
            before, now = (self.observe(port, case) for port in ports)
            if before == now and before["status"] == case.status:
                return True
        print(f"    {name}")
        if before["status"] != case.status:
            print(f"        the release must respond {case.status}, not {before}")
        for aspect in before:
            if before[aspect] != now[aspect]:
                print(f"        {aspect}, in the release: {before[aspect]}")
                print(f"        {aspect}, today:          {now[aspect]}")
        return False


def compare_libraries(
    released: pathlib.Path, todays: pathlib.Path, scratch: pathlib.Path
) -> dict[str, bool]:
    """Says for each case whether it goes the same way with the libraries in both folders."""
    results = {}
    with contextlib.ExitStack() as stack:
        bench = Bench(stack)
        for language in LANGUAGES:
            for kind, source, cases in (
                ("defaults", HERE / "defaults" / PROGRAMS[language], CASES),
                ("examples", released / language / EXAMPLES[language], EXAMPLE_CASES),
            ):
                ports = [
                    bench.start(folder / language, source, scratch / f"{kind}-{language}-{age}")
                    for age, folder in (("released", released), ("today", todays))
                ]
                for case in cases:
                    name = f"{kind}::{language}.{case}"
                    results[name] = bench.is_same(name, ports, cases[case])
    print(f"    defaults and examples: {sum(results.values())} of {len(results)} equal", flush=True)
    return results

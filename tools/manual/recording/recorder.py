"""Runs the `curl` command of each example, and keeps it with its response."""

import http.client
from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import dataclass, field

from recording.operations import ExampleError, Json, Node, Request, Route
from recording.processes import (
    PATIENCE_SECONDS,
    Server,
    bare_environment,
    run,
    running,
    wait_until,
)
from recording.responses import Message, parse_response

REQUEST_FIELDS = ("query", "headers", "body", "form", "admin", "output")
# Through this file, curl saves the headers without a flag that the reader's command would lack.
CURLRC = "silent\nshow-error\nno-buffer\ndump-header = head\n"


@dataclass
class Recording:
    """What api_pages.py reads. All is by operation ID, except that `setup` is by language."""

    examples: dict[str, list[Node]] = field(default_factory=dict)
    reasons: dict[str, str] = field(default_factory=dict)
    snippets: dict[str, dict[str, str]] = field(default_factory=dict)
    setup: dict[str, str] = field(default_factory=dict)

    def add(self, operation: str, example: Node) -> None:
        self.examples.setdefault(operation, []).append(example)


def exchange(
    address: str, method: str, target: str, headers: Mapping[str, str], content: bytes | None
) -> Message:
    with closing(http.client.HTTPConnection(address, timeout=PATIENCE_SECONDS)) as connection:
        connection.request(method, target, content, headers)
        response = connection.getresponse()
        first_line = f"HTTP/1.1 {response.status} {response.reason}"
        return Message(first_line, response.getheaders(), response.read())


class Recorder:
    """Its methods take the fields of a Request, and the path's parameters, as keyword arguments.

    They return the response's body, decoded if it is JSON.
    """

    def __init__(self, routes: dict[str, Route], server: Server, recording: Recording) -> None:
        self.routes, self.server, self.recording = routes, server, recording
        (server.folder / ".curlrc").write_text(CURLRC)

    def show(
        self, operation: str, /, *statuses: int, title: str = "", note: str = "", **parts: Json
    ) -> Json:
        """Adds an example, whose status must be one of `statuses`, or else 200.

        `title` tells several examples of one operation apart, and `note` explains one.
        """
        request = self.request(operation, parts)
        response = self.send(operation, request)
        self.check(operation, statuses or (200,), request, response)
        self.keep(operation, request, response, title, note)
        return response.value()

    def show_stream(self, operation: str, /, *, note: str, **parts: Json) -> None:
        """For a response without an end. Interrupts curl once data has reached `output`."""
        request = self.request(operation, parts)
        output = self.server.folder / request.output
        command = ["sh", "-uc", request.curl()]
        with running(command, self.environment(), self.server.folder) as curl:
            wait_until(
                f"the stream of {operation}",
                lambda: curl.poll() is not None or output.exists() and output.stat().st_size,
            )
        response = self.last_response(b"")
        self.check(operation, (200,), request, response)
        self.keep(operation, request, response, "", note)

    def call(self, operation: str, /, **parts: Json) -> Json:
        """Prepares something for an example. The reference doesn't show this request."""
        response = self.fetch(self.request(operation, parts))
        if response.status >= 300:
            raise ExampleError(f"{operation} got {response.status}: {response.value()}")
        return response.value()

    def wait_for(
        self, operation: str, condition: Callable[[Json], object] = bool, /, **parts: Json
    ) -> None:
        """Repeats a read until its body meets the condition. 202 and 503 mean "not yet"."""
        request = self.request(operation, parts)

        def is_met() -> bool:
            response = self.fetch(request)
            if response.status not in (200, 202, 503):
                raise ExampleError(f"{operation} got {response.status}: {response.value()}")
            return response.status == 200 and bool(condition(response.value()))

        wait_until(f"the response of {operation}", is_met)

    def request(self, operation: str, parts: Node) -> Request:
        if operation not in self.routes:
            raise ExampleError(f"openapi.yaml has no operation {operation}")
        route = self.routes[operation]
        fields = {name: value for name, value in parts.items() if name in REQUEST_FIELDS}
        if route.is_public or "Authorization" in parts.get("headers", {}):
            fields.setdefault("admin", None)
        path = {name: value for name, value in parts.items() if name not in REQUEST_FIELDS}
        return Request(route, path, **fields)

    def fetch(self, request: Request) -> Message:
        headers = request.admin_header(self.server.token) | request.headers
        content = None
        if request.body is not None:
            headers["Content-Type"], content = "application/json", request.json_text().encode()
        method = request.route.method
        return exchange(self.server.address, method, request.target(), headers, content)

    def environment(self) -> dict[str, str]:
        return bare_environment(self.server.folder) | {
            "CURL_HOME": str(self.server.folder),
            "KEYLEDGER_URL": f"http://{self.server.address}",
            "KEYLEDGER_TOKEN": self.server.token,
        }

    def send(self, operation: str, request: Request) -> Message:
        output = run(["sh", "-uc", request.curl()], self.environment(), self.server.folder)
        return self.last_response(output)

    def last_response(self, content: bytes) -> Message:
        return parse_response((self.server.folder / "head").read_text(), content)

    def check(
        self, operation: str, statuses: tuple[int, ...], request: Request, response: Message
    ) -> None:
        status = response.status
        if status not in statuses:
            raise ExampleError(
                f"the example of {operation} got {status} instead of {statuses[0]}:\n"
                f"{request.curl()}\n{response.value()}"
            )
        if str(status) not in request.route.statuses:
            raise ExampleError(f"openapi.yaml doesn't list the status {status} for {operation}")

    def keep(
        self, operation: str, request: Request, response: Message, title: str, note: str
    ) -> None:
        example = {"title": title, "note": note, "command": request.curl()}
        self.recording.add(operation, example | {"output": request.output} | response.shown())

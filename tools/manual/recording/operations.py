"""The operations of http/openapi.yaml, and the requests that examples make of them."""

import json
import shlex
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlencode

Json = Any
Node = dict[str, Json]

METHODS = ("get", "head", "post", "put", "patch", "delete", "options", "trace")
WORKSPACE = "acme"
LINE_COLUMNS_MAX = 72


class ExampleError(Exception):
    """An example went wrong. It ends the site's build."""


@dataclass(frozen=True)
class Route:
    method: str
    path: str
    statuses: frozenset[str]
    is_public: bool


def routes_of(api: Node) -> dict[str, Route]:
    """By operation ID."""
    return {
        operation["operationId"]: Route(
            method.upper(),
            path,
            frozenset(map(str, operation.get("responses", {}))),
            operation.get("security") == [],
        )
        for path, item in api["paths"].items()
        for method, operation in item.items()
        if method in METHODS
    }


@dataclass
class Request:
    """`admin` is the header that carries the administrator's token, if any does."""

    route: Route
    path: dict[str, object] = field(default_factory=dict)
    query: dict[str, object] = field(default_factory=dict)
    headers: dict[str, str] = field(default_factory=dict)
    body: Json = None
    form: dict[str, str] = field(default_factory=dict)
    admin: str | None = "Authorization"
    output: str = ""

    def target(self) -> str:
        values = {"workspace": WORKSPACE} | self.path
        path = self.route.path.format_map({k: quote(str(v), ":/,") for k, v in values.items()})
        return f"{path}?{urlencode(self.query, safe=':,')}".removesuffix("?")

    def admin_header(self, token: str) -> dict[str, str]:
        scheme = "Bearer " if self.admin == "Authorization" else ""
        return {self.admin: scheme + token} if self.admin else {}

    def json_text(self) -> str:
        return laid_out(self.body, "  ")

    def curl(self) -> str:
        """The command for a POSIX shell that has KEYLEDGER_URL and KEYLEDGER_TOKEN."""
        implied = "POST" if self.form or self.body is not None else "GET"
        method = "" if self.route.method == implied else f"-X {self.route.method} "
        lines = [f'curl {method}"$KEYLEDGER_URL{self.target()}"']
        lines += [f'-H "{k}: {v}"' for k, v in self.admin_header("$KEYLEDGER_TOKEN").items()]
        lines += [f"-H {shlex.quote(f'{k}: {v}')}" for k, v in self.headers.items()]
        lines += [f"--data-urlencode {shlex.quote(f'{k}={v}')}" for k, v in self.form.items()]
        if self.body is not None:
            lines.append(f"--json {shlex.quote(self.json_text())}")
        if self.output:
            lines.append(f"--output {self.output}")
        return " \\\n  ".join(lines)


@dataclass(frozen=True)
class Omitted:
    """Takes the place of the last items of an array."""

    count: int


def laid_out(value: object, indent: str = "") -> str:
    """JSON in which a short object or array stays on one line."""
    if isinstance(value, Omitted):
        return f"// … {value.count} more"
    if not isinstance(value, dict | list):
        return json.dumps(value, ensure_ascii=False)
    inner = indent + "  "
    if isinstance(value, dict):
        start, end = "{}"
        parts = [f"{laid_out(name)}: {laid_out(one, inner)}" for name, one in value.items()]
    else:
        start, end = "[]"
        parts = [laid_out(one, inner) for one in value]
    line = start + ", ".join(parts) + end
    is_whole = not (isinstance(value, list) and value and isinstance(value[-1], Omitted))
    if is_whole and "\n" not in line and len(indent + line) <= LINE_COLUMNS_MAX:
        return line
    return f"{start}\n{inner}" + f",\n{inner}".join(parts) + f"\n{indent}{end}"

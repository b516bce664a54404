"""What the reference shows of a response: the headers that matter, and a body of readable size."""

import json
from dataclasses import dataclass

from recording.operations import Json, Node, Omitted, laid_out

LINES_MAX = 60
TEXT_LINES_MAX = 28
STRING_LENGTH_MAX = 300
# These say nothing about the operation.
ROUTINE_HEADERS = {
    "accept-encoding",
    "cache-control",
    "connection",
    "content-length",
    "content-security-policy",
    "date",
    "host",
    "referrer-policy",
    "server",
    "transfer-encoding",
    "vary",
    "x-accel-buffering",
    "x-content-type-options",
    "x-keyledger-batch",
    "x-ledger-seq",
    "x-request-id",
}


@dataclass
class Message:
    """A response, or a request that the server has sent to a webhook."""

    first_line: str
    headers: list[tuple[str, str]]
    content: bytes

    @property
    def status(self) -> int:
        return int(self.first_line.split()[1])

    def header(self, name: str) -> str:
        return next((value for one, value in self.headers if one.lower() == name.lower()), "")

    def is_json(self) -> bool:
        return self.header("Content-Type").partition(";")[0].endswith(("/json", "+json"))

    def value(self) -> Json:
        """The decoded JSON, or else the text."""
        return json.loads(self.content) if self.is_json() else self.content.decode(errors="replace")

    def shown(self) -> Node:
        lines = [f"{k}: {v}" for k, v in self.headers if k.lower() not in ROUTINE_HEADERS]
        return {
            "head": "\n".join([self.first_line, *lines]),
            "language": "json" if self.is_json() else "text",
            "body": abridged_json(self.value()) if self.is_json() else abridged_text(self.value()),
        }


def parse_response(head: str, content: bytes) -> Message:
    """Reads curl's dump of headers, which may begin with a `100 Continue`."""
    first_line, *lines = head.strip().split("\n\n")[-1].splitlines()
    headers = [(name, value.strip()) for name, _, value in (one.partition(":") for one in lines)]
    return Message(first_line, headers, content)


def abridged_json(value: Json) -> str:
    """Keeps as many items of each array of objects as fit, and at least one."""
    for items_max in (LINES_MAX, 3, 2, 1):
        text = laid_out(shortened(value, items_max))
        if text.count("\n") < LINES_MAX:
            break
    return first_lines(text, 2 * LINES_MAX, "// ")


def shortened(value: Json, items_max: int) -> Json:
    if isinstance(value, dict):
        return {name: shortened(one, items_max) for name, one in value.items()}
    if isinstance(value, list):
        is_short = "\n" not in laid_out(value)
        kept = [shortened(one, items_max) for one in (value if is_short else value[:items_max])]
        return kept if len(kept) == len(value) else [*kept, Omitted(len(value) - len(kept))]
    if isinstance(value, str) and len(value) > STRING_LENGTH_MAX:
        return value[:STRING_LENGTH_MAX] + "…"
    return value


def abridged_text(text: str) -> str:
    return first_lines(text.strip("\r\n").replace("\r\n", "\n"), TEXT_LINES_MAX, "")


def first_lines(text: str, lines_max: int, comment: str) -> str:
    """Cuts a longer text to half of the maximum, so that no cut saves only a line or two."""
    lines = text.split("\n")
    if len(lines) <= lines_max:
        return text
    kept = lines[: lines_max // 2]
    return "\n".join([*kept, f"{comment}… {len(lines) - len(kept):,} more lines"])

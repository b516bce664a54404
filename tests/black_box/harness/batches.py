"""Sends checks to POST /v1/verify:batch, and reads its results in either form."""

import json
from collections.abc import Iterable

from harness.client import Answer, Client

BATCH = "/v1/verify:batch"
LINES = "application/x-ndjson"
# The request headers that choose each form of the response.
AS_DOCUMENT: dict[str, str] = {}
AS_LINES = {"Accept": LINES}
FORMS = (AS_DOCUMENT, AS_LINES)


def batch_body(checks: Iterable[object]) -> bytes:
    """A check that is given as bytes is sent unchanged."""
    items = (check if isinstance(check, bytes) else json.dumps(check).encode() for check in checks)
    return b'{"checks":[' + b",".join(items) + b"]}"


def raw_request(method: str, path: str, content: list | dict, headers: dict[str, str]) -> bytes:
    """For a RawConnection. A list is sent as a batch of checks."""
    body = batch_body(content) if isinstance(content, list) else json.dumps(content).encode()
    fields = {"Host": "x", "Content-Type": "application/json", "Content-Length": len(body)}
    head = "".join(f"{name}: {value}\r\n" for name, value in (headers | fields).items())
    return f"{method} {path} HTTP/1.1\r\n{head}\r\n".encode() + body


def with_idempotency_key(check: object, key: str) -> bytes:
    """Keeps the bytes that Client sends for the check alone, by which a retry is recognized."""
    return f'{{"idempotencyKey":{json.dumps(key)},{json.dumps(check)[1:]}'.encode()


def as_answer(result: dict) -> Answer:
    return Answer(result["status"], result.get("headers", {}), json.dumps(result["body"]).encode())


def results_of(answer: Answer, count: int) -> list[Answer]:
    """The results in the order of the checks. Each of the `count` checks must have exactly one."""
    assert answer.status == 200, answer
    if answer.header("Content-Type") == LINES:
        *lines, rest = answer.body.split(b"\n")
        assert not rest, f"the last line has no end: {answer}"
        results = sorted(map(json.loads, lines), key=lambda result: result["index"])
    else:
        results = answer.json["results"]
    assert [result["index"] for result in results] == list(range(count)), answer
    return list(map(as_answer, results))


def ask_batch(client: Client, checks: list, headers: dict[str, str] = AS_DOCUMENT) -> list[Answer]:
    return results_of(client.post(BATCH, batch_body(checks), headers=headers), len(checks))

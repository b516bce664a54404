"""A plain HTTP client for the benchmarks, and their common steps: keys made, answers checked."""

import contextlib
import itertools
import json
import random
import re
import socket
import time

from common import ANSWER_SECONDS, ASKED_SCOPE, RATE_LIMIT, SCOPES, WORKSPACE, Failure, say

CONNECTIONS = 64


class Connection:
    """Keeps one connection. What is asked may be sent first and received later."""

    def __init__(self, port, token=None):
        self.socket = socket.create_connection(("127.0.0.1", port), ANSWER_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.fields = f"Authorization: Bearer {token}\r\n" if token else ""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def send(self, method, path, body=None, fields="", content_type="application/json"):
        text = "" if body is None else body if isinstance(body, str) else json.dumps(body)
        head = f"{method} {path} HTTP/1.1\r\nHost: bench\r\n{self.fields}{fields}"
        if body is not None:
            head += f"Content-Type: {content_type}\r\nContent-Length: {len(text)}\r\n"
        self.socket.sendall(f"{head}\r\n{text}".encode())

    def _head(self):
        line = self.input.readline()
        if not line:
            raise Failure("the server closed a connection")
        status, fields = int(line.split(b" ", 2)[1]), {}
        while (line := self.input.readline()) != b"\r\n":
            name, value = line.split(b":", 1)
            fields[name.lower()] = value.strip()
        return status, fields

    def answer(self):
        """The next one, whatever it says: its status, its fields by lower-case name, its body."""
        status, fields = self._head()
        return status, fields, self.input.read(int(fields.get(b"content-length", 0)))

    def answer_to(self, method, path, body=None, fields=""):
        self.send(method, path, body, fields)
        return self.answer()

    def receive(self, wanted=200):
        """The body of the next answer, which must have that status."""
        status, _, body = self.answer()
        if status != wanted:
            raise Failure(f"the answer was {status} instead of {wanted}: {body[:500]!r}")
        return body

    def ask(self, method, path, body=None, wanted=200, fields=""):
        self.send(method, path, body, fields)
        return self.receive(wanted)

    def lines(self, path, accept):
        """The lines of a chunked answer, as they come."""
        self.send("GET", path, fields=f"Accept: {accept}\r\n")
        status, fields = self._head()
        if status != 200 or fields.get(b"transfer-encoding") != b"chunked":
            raise Failure(f"GET {path} answered {status}, and no stream")
        rest = b""
        while size := int(self.input.readline().split(b";")[0], 16):
            rest += self.input.read(size)
            self.input.readline()
            *whole, rest = rest.split(b"\n")
            yield from whole
        self.input.readline()


def make_workspace(root, rate_limit=RATE_LIMIT, **more):
    document = {
        "slug": WORKSPACE,
        "name": "Benchmark",
        "prefix": "bn",
        "environments": [{"name": "live", "tag": "live", "rateLimit": rate_limit}],
        "scopes": [{"name": name} for name in SCOPES],
        "requireCustomer": False,  # the same workspace has keys with and without customers
    }
    root.ask("POST", "/v1/workspaces", document | more, wanted=201)


def key_body(number, **more):
    fields = {"name": f"key {number}", "environment": "live", "scopes": SCOPES}
    return {**fields, "owner": f"owner-{number % 1000}", **more}


def create_all(server, path, bodies):
    """Posts the bodies, many at once, and yields the answers in the same order."""
    return send_all(server, (("POST", path, body) for body in bodies))


def send_all(server, requests):
    """The same for any method, path and body that create something."""
    with contextlib.ExitStack() as open_ones:
        requests, pool = iter(requests), []
        while batch := list(itertools.islice(requests, CONNECTIONS)):
            while len(pool) < len(batch):
                pool.append(open_ones.enter_context(Connection(server.port, server.root_token)))
            for connection, request in zip(pool, batch):
                connection.send(*request)
            for connection in pool[: len(batch)]:
                yield connection.receive(wanted=201)


def create_keys(server, bodies):
    """Returns their tokens and ids in the order of creation."""
    pattern = re.compile(rb'"id":"(key_\w+)".*"token":"(\w+)"', re.DOTALL)
    tokens, ids = [], []
    for answer in create_all(server, f"/v1/workspaces/{WORKSPACE}/keys", bodies):
        found = pattern.search(answer)
        ids.append(found.group(1).decode())
        tokens.append(found.group(2).decode())
    return tokens, ids


def make_keys(server, count, **more):
    """Creates keys, many calls at once; returns their tokens and ids in the order of creation."""
    began = time.monotonic()
    tokens, ids = create_keys(server, (key_body(number, **more) for number in range(count)))
    say(f"{count:,} keys made in {time.monotonic() - began:.1f} s")
    return tokens, ids


def import_keys(root, keys):
    """At most 10,000 in one call; returns its seconds and the ids."""
    body = json.dumps({"items": keys})
    began = time.monotonic()
    answer = root.ask("POST", f"/v1/workspaces/{WORKSPACE}/keys:import", body, wanted=201)
    seconds = time.monotonic() - began
    return seconds, [item["id"] for item in json.loads(answer)["items"]]


def revoke_keys(root, ids):
    """At most 10,000 in one call; returns its seconds."""
    body = json.dumps({"ids": ids, "reason": "benchmark"})
    began = time.monotonic()
    answer = root.ask("POST", f"/v1/workspaces/{WORKSPACE}/keys:revoke", body)
    seconds = time.monotonic() - began
    if json.loads(answer)["revoked"] != len(ids):
        raise Failure("not all keys were revoked")
    return seconds


def verify_body(token, scope=ASKED_SCOPE):
    return f'{{"token":"{token}","workspace":"{WORKSPACE}","scopes":["{scope}"]}}'


def check_sample(port, mode, tokens, count=200):
    """Asks about some of the tokens; each must be good. Returns how many were asked about."""
    sample = random.sample(tokens, min(count, len(tokens)))
    with Connection(port) as connection:
        for token in sample:
            if mode == "authorize":
                path = f"/v1/authorize/{WORKSPACE}/{ASKED_SCOPE}"
                connection.ask("GET", path, fields=f"X-Api-Key: {token}\r\n")
                continue
            answer = json.loads(connection.ask("POST", "/v1/verify", verify_body(token)))
            if answer["valid"] is not True or answer["rateLimit"]["limit"] != RATE_LIMIT["limit"]:
                raise Failure(f"the check of a good key came to {answer}")
    return len(sample)


def metrics(port):
    """The numbers of /metrics, by name with labels."""
    with Connection(port) as connection:
        text = connection.ask("GET", "/metrics").decode()
    lines = (line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#"))
    return {name: float(value) for name, value in lines}


def checks_counted(port):
    """How many checks the server has answered with valid since its start."""
    return int(metrics(port)['keyledger_checks_total{outcome="valid"}'])


def uses_in_ledger(server, ids):
    """The valid uses of those keys that the ledger's events hold, read from the first event on."""
    known, uses = set(ids), 0
    with Connection(server.port, server.root_token) as connection:
        for line in connection.lines("/v1/events?type=KeysUsed", "application/x-ndjson"):
            if not line:
                continue
            for row in json.loads(line)["data"]["rows"]:
                if row["keyId"] in known and row["outcome"] == "valid":
                    uses += row["count"]
    return uses


def wait_for_uses(server, ids, expected, seconds=60):
    """A use is in the ledger soon after its answer: waits until all are, and none besides."""
    end = time.monotonic() + seconds
    while (uses := uses_in_ledger(server, ids)) < expected and time.monotonic() < end:
        time.sleep(0.2)
    if uses != expected:
        raise Failure(f"{expected:,} checks were answered, and the ledger counted {uses:,}")

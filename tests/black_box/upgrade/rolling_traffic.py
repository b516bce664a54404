"""Clients that go on while nodes stop and start: each call is made until it has an answer.

A call that nobody took, or whose outcome nobody knows, is made again at the next node with the same
Idempotency-Key, as the API says. Nothing else is put up with: any other answer fails the test.
"""

import collections
import hashlib
import http.client
import itertools
import secrets
import threading
import time

from harness.cases import made_up_token
from harness.client import PATIENCE, Client
from harness.program import Deadline

DEADLINE_SECONDS = 60 * PATIENCE
PAUSE_SECONDS = 0.1  # before a call is made again, and between two steps of a client
COST = 10  # of a check; a node asks for a lease once a second has wanted so many units

Key = collections.namedtuple("Key", "id token seq")


class Persistent:
    """One client, with a connection to each node; knows what it had to ask again, and why."""

    def __init__(self, nodes, token=None, first=0):
        self.nodes, self.token, self.turn = nodes, token, first
        self.clients, self.calls, self.retries = {}, 0, collections.Counter()

    def ask(self, method, path, body=None, expected=(200,), at_least=None, node=None, headers=()):
        """The answer; of `node` alone, or of whichever takes it."""
        headers = dict(headers)
        if method == "POST":
            headers["Idempotency-Key"] = secrets.token_hex(12)
        if at_least is not None:
            headers["X-Ledger-At-Least"] = str(at_least)
        self.calls += 1
        end = Deadline(DEADLINE_SECONDS)
        while end.left() > 0:
            answer = self._once(node or self._next_node(), method, path, body, headers)
            if answer:
                assert answer.status in expected, f"{method} {path}: {answer}"
                return answer
            time.sleep(PAUSE_SECONDS)
        raise AssertionError(f"{method} {path} had no answer; asked again: {self.retries}")

    def make_key(self, workspace, **fields):
        """Its id, its token and its event. Imported, since a repeated call shows no new token."""
        token = made_up_token()
        digest = "sha256:" + hashlib.sha256(token.encode()).hexdigest()
        item = {"digest": digest, "name": "k", "environment": "live", "scopes": [], **fields}
        path = f"/v1/workspaces/{workspace}/keys:import"
        made = self.ask("POST", path, {"items": [item]}, (200, 201))
        return Key(made.json["items"][0]["id"], token, made.seq)

    def _next_node(self):
        self.turn += 1
        return self.nodes[self.turn % len(self.nodes)]

    def _once(self, node, method, path, body, headers):
        """Nothing where it is to be made again."""
        client = self.clients.get(node)
        if client is None:
            client = self.clients[node] = Client(node.host, node.port, self.token)
        try:
            answer = client.request(method, path, body, headers)
        except ConnectionRefusedError:
            self.retries["no connection"] += 1
        except (OSError, http.client.HTTPException):
            self.retries["no answer"] += 1
        else:
            if answer.status != 503:
                return answer
            self.retries[answer.json["code"]] += 1
        return None


class Worker:
    """A thread that takes one step after the other until it is told to end."""

    def __init__(self, cluster, number):
        self.root = Persistent(cluster.nodes, cluster.token, number)
        self.guest = Persistent(cluster.nodes, None, number)
        self.steps = 0
        self.ended, self.failure = threading.Event(), None
        self.thread = threading.Thread(target=self._run)

    def _run(self):
        try:
            while not self.ended.wait(PAUSE_SECONDS):
                self.step()
                self.steps += 1
        except BaseException as failure:
            self.failure = failure


class Writer(Worker):
    """Makes keys and revokes every other one; holds each node to it as soon as it is answered."""

    def __init__(self, cluster, number, workspace):
        super().__init__(cluster, number)
        self.workspace = workspace
        self.alive, self.revoked = {}, {}  # tokens by id
        self.written = []  # when each change was answered

    def step(self):
        key, token, seq = self.root.make_key(self.workspace)
        self.written.append(time.monotonic())
        checked = self.guest.ask("POST", "/v1/verify", {"token": token}, at_least=seq)
        assert checked.json["code"] == "valid", checked
        if len(self.alive) <= len(self.revoked):
            self.alive[key] = token
        else:
            self.root.ask("POST", f"/v1/keys/{key}:revoke", {})
            self.written.append(time.monotonic())
            self.revoked[key] = token
            for _ in self.guest.nodes:  # each of them, but for one that is down just now
                checked = self.guest.ask("POST", "/v1/verify", {"token": token})
                assert not checked.json["valid"], f"accepted after it was revoked: {checked}"


class Spender(Worker):
    """Spends units of a quota, as others do. What had no answer may have been spent."""

    def __init__(self, cluster, number, token):
        super().__init__(cluster, number)
        self.token, self.accepted, self.last = token, 0, None

    def step(self):
        check = {"token": self.token, "cost": COST}
        self.last = self.guest.ask("POST", "/v1/verify", check).json["code"]
        assert self.last in ("valid", "quota_exceeded"), self.last
        self.accepted += COST if self.last == "valid" else 0

    def maybe_spent(self):
        return COST * (self.guest.retries["no answer"] + self.guest.retries["outcome_unknown"])


class Traffic:
    """`with` it all workers run; at its end they have ended, and nothing went wrong with them."""

    def __init__(self, workers):
        self.workers = workers

    def __enter__(self):
        for worker in self.workers:
            worker.thread.start()
        return self

    def __exit__(self, *_):
        for worker in self.workers:
            worker.ended.set()
        for worker in self.workers:
            worker.thread.join()
        self._raise_failure()

    def go_on(self, steps):
        """Returns when each worker has taken so many more steps; raises what one has raised."""
        goals = {worker: worker.steps + steps for worker in self.workers}
        # Each call of a worker has a deadline of its own.
        while any(worker.steps < goal for worker, goal in goals.items()):
            self._raise_failure()
            time.sleep(PAUSE_SECONDS)

    def _raise_failure(self):
        for worker in self.workers:
            if worker.failure:
                raise worker.failure

    def figures(self):
        """How many calls, what had to be asked again, and the longest time without a write."""
        asking = [client for worker in self.workers for client in (worker.root, worker.guest)]
        again = sum((client.retries for client in asking), collections.Counter())
        written = sorted(when for worker in self.workers for when in getattr(worker, "written", ()))
        gap = max((after - before for before, after in itertools.pairwise(written)), default=0)
        return (
            f"{sum(client.calls for client in asking)} calls, {len(written)} of them writes; "
            f"asked again {dict(again)}; longest without a write {gap:.2f} s"
        )

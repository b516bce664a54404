"""The customers of a drill, their requests, and an operator who creates and revokes keys."""

import concurrent.futures
import contextlib
import enum
import itertools
import json
import random
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from client import Connection, key_body, revoke_keys
from common import SCOPES, Failure
from customers import HOME, Customer, Plan, make_customers

from drills.deployment import COSTLY_SCOPE, Deployment, RegionEdge
from drills.gateway import Gateway

PER_SECOND = 100
RATE_LIMIT = 25  # the busiest customers send 10 a second
SMALL_LIMITS, SMALL_OVERDRAFT = (15, 30, 60), 3
ROUTES = {1: ("GET", "/leads"), 5: ("POST", "/extractions")}  # by cost
PATIENCE_SECONDS = 6
REVOCATIONS = 100


class Kind(enum.Enum):
    VALID = enum.auto()
    NEW = enum.auto()
    SMALL_QUOTA = enum.auto()
    UNKNOWN = enum.auto()
    REVOKED_EARLIER = enum.auto()
    REVOKED_NOW = enum.auto()


@dataclass
class Request:
    number: int
    kind: Kind
    customer: Customer
    cost: int
    sent: float = 0
    ended: float = 0
    status: int = 0  # without an answer
    edges: list[RegionEdge] = field(default_factory=list)  # that nginx asked, in that order
    answers: str = ""

    @property
    def is_served(self) -> bool:
        return self.status == 200

    @property
    def is_bad(self) -> bool:
        """Whether the customer got a wrong verdict, or none."""
        if self.kind is Kind.SMALL_QUOTA:
            return self.status not in (200, 429)
        return self.status != (200 if self.kind in (Kind.VALID, Kind.NEW) else 401)


class Traffic:
    """Requests leave on schedule, whether or not earlier ones were answered, and never repeat."""

    def __init__(self, site: Deployment, has_small_quotas: bool) -> None:
        self.site, leader = site, site.cluster.wait_for_leader()

        def plan(slug: str, limit: int, overdraft: int) -> Plan:
            return Plan(slug, RATE_LIMIT, limit, overdraft if site.settings.is_resilient else 0)

        scopes = (*SCOPES, COSTLY_SCOPE)
        self.paying = make_customers(leader, 100, plan("pro", 1_000_000, 10_000), scopes=scopes)
        self.free = make_customers(leader, 20, Plan("free", RATE_LIMIT))
        plans = [plan(f"small-{limit}", limit, SMALL_OVERDRAFT) for limit in SMALL_LIMITS]
        self.small = [make_customers(leader, 1, one)[0] for one in plans if has_small_quotas]
        # Without a quota, so that the leader can't deny what an edge would have allowed.
        self.revoked_earlier, *self.to_revoke = make_customers(leader, 1 + REVOCATIONS, None)
        with site.root() as root:
            revoke_keys(root, [self.revoked_earlier.key])
        self.revoked: list[Customer] = []
        self.stale_nodes: dict[str, list[dict[str, Any]]] = {}  # by revoked key
        self.requests: list[Request] = []
        self.late_seconds = 0.0
        self._numbers, self._over = itertools.count(), threading.Event()
        self._pool = concurrent.futures.ThreadPoolExecutor(PER_SECOND * PATIENCE_SECONDS)

    @contextlib.contextmanager
    def flowing(self) -> Iterator[None]:
        with self._pool:
            tasks = (self._pace, self._revoke_steadily, self._create_steadily)
            loops = [self._pool.submit(task) for task in tasks]
            try:
                yield
            finally:
                self._over.set()
                for loop in loops:
                    loop.result()

    def read_gateway_logs(self) -> None:
        gateways = [one for one in self.site.gateways if isinstance(one, Gateway)]
        if not gateways:  # a library doesn't say which edges it asked
            return
        edges = {edge.port: edge for edge in self.site.edges}
        attempts = {n: a for gateway in gateways for n, a in gateway.attempts().items()}
        for request in self.requests:
            ports, request.answers = attempts.get(request.number, ([], ""))
            request.edges = [edges[port] for port in ports]
            if request.is_served and not ports:
                raise Failure(f"nginx served request {request.number}, and logged no check")

    def _mix(self, chance: random.Random) -> Iterator[tuple[Kind, Customer, int]]:
        """Ten requests in each turn."""
        while True:
            for small, cost in itertools.zip_longest(self.small, (1, 1, 5)):
                yield Kind.VALID, chance.choice(self.paying[1:]), cost
                if small:
                    yield Kind.SMALL_QUOTA, small, 1
                else:
                    yield Kind.VALID, chance.choice(self.free), 1
            yield Kind.VALID, self.paying[0], 1
            yield Kind.VALID, chance.choice(self.free), 1
            yield Kind.UNKNOWN, Customer(chance.randbytes(20).hex(), ""), 1
            if self.revoked and chance.random() < 0.7:
                yield Kind.REVOKED_NOW, chance.choice(self.revoked[-5:]), 1
            else:
                yield Kind.REVOKED_EARLIER, self.revoked_earlier, 1

    def _pace(self) -> None:
        chance, due = random.Random(1), time.monotonic()
        mix = self._mix(chance)
        while not self._over.wait(max(0, due - time.monotonic())):
            now = time.monotonic()
            self.late_seconds = max(self.late_seconds, now - due)
            self._pool.submit(self._send, chance.choice(self.site.gateways).port, *next(mix))
            # Catching up after a long delay would push customers over their rate limit.
            due = max(due, now - 0.1) + 1 / PER_SECOND

    def _send(self, port: int, kind: Kind, customer: Customer, cost: int) -> None:
        request = Request(next(self._numbers), kind, customer, cost, time.time())
        self.requests.append(request)
        fields = f"X-Api-Key: {customer.token}\r\nX-Drill: {request.number}\r\n"
        with contextlib.suppress(OSError, Failure), Connection(port) as connection:
            connection.socket.settimeout(PATIENCE_SECONDS)
            request.status = connection.answer_to(*ROUTES[cost], fields=fields)[0]
        request.ended = time.time()

    def _try_everywhere(self, kind: Kind, customer: Customer) -> None:
        for gateway, edges in zip(self.site.gateways, self.site.regions.values(), strict=True):
            for _ in edges:
                self._pool.submit(self._send, gateway.port, kind, customer, 1)

    def _revoke_steadily(self) -> None:
        voters = itertools.cycle(self.site.cluster.nodes)
        while self.to_revoke and not self._over.wait(0.5):
            key = self.to_revoke[-1].key
            if answer := self._change(next(voters).port, f"/v1/keys/{key}:revoke", {}, 200, key):
                self.stale_nodes[key] = answer.get("staleNodes", [])
                self.site.note(f"revoked {key}; stale: {json.dumps(self.stale_nodes[key])}")
                self.revoked.append(self.to_revoke.pop())
                self._try_everywhere(Kind.REVOKED_NOW, self.revoked[-1])

    def _create_steadily(self) -> None:
        for number, voter in enumerate(itertools.cycle(self.site.cluster.nodes)):
            if self._over.wait(0.5):
                return
            body = key_body(number)
            if made := self._change(voter.port, f"{HOME}/keys", body, 201, f"new-key-{number}"):
                self.site.note(f"created {made['key']['id']}")
                # The repeat of a request that a failed leader had carried out has no token.
                if made.get("token"):
                    self._try_everywhere(Kind.NEW, Customer(made["token"], made["key"]["id"]))

    def _change(
        self, port: int, path: str, body: object, wanted: int, idempotency_key: str
    ) -> dict[str, Any] | None:
        try:
            with Connection(port, self.site.cluster.root_token) as root:
                # Skips a voter that hangs, or nothing would change while it does.
                root.socket.settimeout(0.5)
                root.ask("GET", "/readyz")
                root.socket.settimeout(PATIENCE_SECONDS)
                fields = f"Idempotency-Key: {idempotency_key}\r\n"
                return dict(json.loads(root.ask("POST", path, body, wanted, fields)))
        except OSError, Failure:
            return None

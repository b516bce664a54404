"""A batch gives the same verdicts, usage and bills as its checks sent singly, on every node.

Two workspaces get the same keys and the same random checks: one singly, the other in batches. The
checks of a batch run concurrently. So those that compete for a limit are all alike, and results are
compared as a multiset.

Frozen disks hold a batch between the first look at its checks and their commit. A key that changes
meanwhile must be judged as after the change, and a caller that hangs up must pay nothing.
"""

import collections
import contextlib
import dataclasses
import json
import random
import re
from collections.abc import Callable, Iterator

from harness.batches import BATCH, FORMS, ask_batch, raw_request, results_of, with_idempotency_key
from harness.budget import SANITIZED, SEED, budget
from harness.cases import away_from_midnight, made_up_token, numbers, usage_counts
from harness.client import Answer, Client, RawConnection
from harness.cluster import HostedCluster, settled
from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, make_group
from harness.metrics import metric
from harness.program import Server, eventually
from harness.recorded import wait_until_recorded

# Under the thread sanitizer, each round takes this file two minutes, and a step has forty.
ROUNDS = budget(1, 4 if SANITIZED else 20)
AMPLE = 1_000_000
SAME_ID = {"X-Request-Id": "same"}
# Every key has the scope a:read, and may be used only from 192.0.2.0/24.
ALLOWED = {"scopes": ["a:read"], "ip": "192.0.2.1"}
DENIED = ({"scopes": ["a:write"]}, {"environment": "test"}, {"ip": "198.51.100.1"})
BAD = ({"cost": -1}, {"surprise": 1}, {"scopes": "a:read"}, {"workspace": "none", "answer": True})
EXPECTED_CODES = {
    *("valid", "rate_limited", "quota_exceeded", "revoked", "suspended", "unknown"),
    *("insufficient_scope", "wrong_environment", "ip_not_allowed", "invalid_request", "not_found"),
}
# The method, the path behind that of the key, the body, and what the key's checks then get.
CHANGES = (
    ("POST", ":revoke", {}, "revoked"),
    ("POST", ":suspend", {}, "suspended"),
    ("PUT", "/scopes", {"scopes": []}, "insufficient_scope"),
    ("PATCH", "", {"quota": {"limit": 1, "window": None}}, "quota_exceeded"),
)
# What depends on the moment, or on the order of the checks. The last two are in limit headers.
COUNTERS = re.compile(
    r'("(?:remaining|reset|X-RateLimit-Re\w+|Retry-After)": "?|retryAfter\\": ?|;r=|;t=)-?\d+'
)


@dataclasses.dataclass
class Payer:
    """A key, or a customer with two keys."""

    key: dict = dataclasses.field(default_factory=dict)
    customer: dict | None = None
    action: str | None = None  # what is done to the keys before the checks
    # If its checks exceed a limit: the cost of each, and the path of the balance that counts down.
    cost: int | None = None
    countdown: tuple[str, ...] = ()
    is_exact: bool = False  # the leader decides each check, and so recognizes a retry
    name: str = dataclasses.field(default_factory=lambda: f"payer-{next(numbers)}")


@dataclasses.dataclass
class Check:
    payer: Payer
    member: int  # which of the payer's keys
    fields: dict
    idempotency_key: str | None = None


def quota(limit: int, **more: object) -> dict:
    return {"quota": {"limit": limit, "window": None, **more}}


def rate(limit: int) -> dict:
    return {"rateLimit": {"limit": limit, "window": "366d"}}


def random_payers(choice: random.Random) -> list[Payer]:
    def few() -> int:
        return choice.randint(1, 6)

    def cost() -> int:
        return choice.randint(1, 3)

    return [
        Payer({"metadata": {"tier": few()}}),
        Payer(action="revoke"),
        Payer(quota(AMPLE), action="suspend"),
        Payer(rate(AMPLE)),
        Payer(quota(AMPLE), is_exact=True),
        Payer(quota(AMPLE, lease=True)),
        Payer(quota(AMPLE, overdraft=50)),
        Payer(customer={}),
        Payer(quota(AMPLE), customer=quota(AMPLE), is_exact=True),
        Payer(customer=quota(AMPLE, lease=True)),
        Payer(customer=quota(AMPLE, overdraft=50)),
        Payer(rate(few()), cost=cost(), countdown=("rateLimit",)),
        Payer(quota(few()), cost=cost(), countdown=("quota",)),
        Payer(rate(few()) | quota(few()), cost=cost(), countdown=("quota",)),
        Payer(customer=rate(few()), cost=cost(), countdown=("account", "rateLimit")),
        Payer(customer=quota(few()), cost=cost(), countdown=("account", "quota")),
        # The leader decides checks this large, and what a lease holds can't make it deny one more.
        Payer(quota(1000, lease=True), cost=choice.choice((150, 300, 400))),
        Payer(quota(1000, overdraft=10), cost=choice.choice((150, 300, 400))),
    ]


def random_checks(payer: Payer, choice: random.Random) -> list[Check]:
    def check(fields: dict) -> Check:
        member = choice.randrange(1 if payer.customer is None else 2)
        return Check(payer, member, fields, choice.choice((None, f"key-{next(numbers)}")))

    def spending() -> dict:
        costs = ({}, {"cost": 0}, {"cost": 2}, {"cost": 70})
        more = {"durable": choice.random() < 0.2, "answer": choice.random() < 0.5}
        return ALLOWED | choice.choice(costs) | more

    count = choice.randint(8, 12)
    if payer.cost is None:
        checks = [check(spending()) for _ in range(count)]
    else:
        alike = spending() | {"cost": payer.cost, "durable": False}
        checks = [check(alike) for _ in range(count)]
    if payer.is_exact:
        checks += [one for one in checks if one.idempotency_key and choice.random() < 0.5]
    return checks + [check(spending() | fault) for fault in choice.sample(DENIED + BAD, 3)]


class Twin:
    """One workspace's copy of the payers, and what its checks were told."""

    def __init__(self, case: Parity, slug: str, payers: list[Payer]) -> None:
        self.case, self.slug, self.payers = case, slug, payers
        self.path = f"/v1/workspaces/{slug}"
        self.keys, self.names = {}, {slug: "the workspace"}
        for payer in payers:
            self._create(payer)
        fields = {"name": "caller", "environment": "admin", "scopes": ["keys:check"]}
        self.caller = case.change("POST", "/v1/workspaces/system/keys", fields)
        self.told: list[tuple[Check, Answer]] = []

    def _create(self, payer: Payer) -> None:
        if payer.customer is not None:
            path = f"{self.path}/customers/{payer.name}"
            self.names[self.case.change("PUT", path, payer.customer)["id"]] = payer.name
        fields = {"name": "twin", "owner": payer.name, "environment": "live", "scopes": ["a:read"]}
        fields |= {"allowedIps": ["192.0.2.0/24"]} | payer.key
        for member in range(1 if payer.customer is None else 2):
            made = self.case.change("POST", f"{self.path}/keys", fields)
            self.keys[payer.name, member] = made
            self.names[made["key"]["id"]] = payer.name
            if payer.action:
                self.case.change("POST", f"/v1/keys/{made['key']['id']}:{payer.action}", {})

    def body(self, check: Check) -> dict:
        key = self.keys.get((check.payer.name, check.member))
        return {"token": key["token"] if key else made_up_token()} | check.fields

    def ask_singly(self, client: Client, checks: list[Check]) -> None:
        for check in checks:
            key = {"Idempotency-Key": check.idempotency_key} if check.idempotency_key else {}
            answer = client.post("/v1/verify", self.body(check), headers=SAME_ID | key)
            self.told.append((check, answer))

    def items(self, checks: list[Check]) -> list[object]:
        return [
            with_idempotency_key(self.body(check), key)
            if (key := check.idempotency_key)
            else self.body(check)
            for check in checks
        ]

    def ask_together(self, client: Client, checks: list[Check], form: dict[str, str]) -> None:
        results = ask_batch(client, self.items(checks), SAME_ID | form)
        self.told += zip(checks, results, strict=True)

    def first_key_path(self) -> str:
        return f"/v1/keys/{self.keys[self.payers[0].name, 0]['key']['id']}"

    def codes(self) -> collections.Counter:
        """Without the rest of each answer, which an edge takes from tables that may be behind."""
        return collections.Counter(
            (check.payer.name, answer.json["code"], answer.header("Idempotent-Replayed"))
            for check, answer in self.told
        )

    def verdicts(self) -> collections.Counter:
        """With names in place of IDs, and only the balances that are the same in any order."""
        ids = re.compile("|".join(self.names))
        found = collections.Counter()
        for check, answer in self.told:
            text = ids.sub(lambda match: self.names[match[0]], json.dumps(answer.json))
            limit = answer.json if answer.json.get("valid") else None
            for name in check.payer.countdown:
                limit = limit and limit[name]
            found[
                check.payer.name,
                json.dumps(check.fields),
                answer.status,
                answer.header("Idempotent-Replayed"),
                COUNTERS.sub(r"\1", text),
                limit and limit.get("remaining"),
            ] += 1
        return found

    def due(self) -> dict[str, collections.Counter]:
        """The usage of each payer by what its checks were told: outcomes, and the cost."""
        due = {payer.name: collections.Counter() for payer in self.payers}
        for check, answer in self.told:
            if "keyId" in answer.json and not answer.header("Idempotent-Replayed"):
                cost = check.fields.get("cost", 1) * answer.json["valid"]
                due[check.payer.name] += {answer.json["code"]: 1, "cost": cost}
        return due

    def usage(self) -> dict[str, collections.Counter]:
        found = collections.defaultdict(collections.Counter)
        for (name, _), made in self.keys.items():
            usage = self.case.read(f"/v1/keys/{made['key']['id']}/usage").json
            found[name] += usage_counts(usage) + collections.Counter(cost=usage["cost"])
        return dict(found)

    def callers_usage(self) -> collections.Counter:
        return usage_counts(self.case.read(f"/v1/keys/{self.caller['key']['id']}/usage").json)

    def export(self) -> dict[str, tuple[int, int, int]]:
        lines = self.case.read(f"{self.path}/usage:export?by=owner").body.split(b"\n")
        *rows, _ = map(json.loads, filter(None, lines))
        own = (row for row in rows if row["owner"] in self.names.values())
        return {row["owner"]: (row["allowed"], row["denied"], row["cost"]) for row in own}

    def statements(self) -> dict[str, tuple[int, int]]:
        found = {}
        for payer in self.payers:
            if payer.customer is not None:
                path = f"{self.path}/customers/{payer.name}/statements"
                items = self.case.read(path).json["items"]
                found[payer.name] = (
                    sum(item["allowed"] for item in items),
                    sum(item["cost"] + item["adjustments"] for item in items),
                )
        return found

    def spent(self, payer: Payer) -> int:
        """What the payer's quota has counted."""
        path = f"/v1/keys/{self.keys[payer.name, 0]['key']['id']}"
        if payer.customer:
            path = f"{self.path}/customers/{payer.name}"
        document = self.case.read(path).json
        balance = document.get("limits", document)["quota"]
        return balance["limit"] - balance["remaining"]


class Parity(ClusterCase):
    voters, edges = 3, 1
    maxDiff = None

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = HostedCluster(cls.voters, cls.edges)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self) -> None:
        self.leader = self.cluster.wait_for_leader()
        self.root = self.enterContext(contextlib.closing(self.leader.root()))
        self.slugs = [self.workspace(self.leader, requireCustomer=False) for _ in range(2)]

    def read(self, path: str) -> Answer:
        answer = settled(self.root.get, path)  # 503 while the node builds its usage index
        self.assertEqual(answer.status, 200, answer)
        return answer

    def change(self, method: str, path: str, body: dict) -> dict:
        answer = self.root.request(method, path, body)
        self.assertIn(answer.status, (200, 201), answer)
        return answer.json

    def settles(self, read: Callable[[], object], expected: object) -> None:
        with contextlib.suppress(AssertionError):
            eventually(lambda: read() == expected, 20)
        self.assertEqual(read(), expected)

    def client(self, node: Server, twin: Twin) -> Client:
        """Returns when the node knows the twin's keys."""
        client = self.enterContext(contextlib.closing(node.client(twin.caller["token"])))
        latest = {"X-Ledger-At-Least": "latest"}
        settled(lambda: client.get("/v1/me", headers=latest, token=None))
        return client

    def play(self, node: Server, choice: random.Random) -> list[Twin]:
        away_from_midnight()
        payers = random_payers(choice)
        checks = [check for payer in payers for check in random_checks(payer, choice)]
        checks += [Check(Payer(), 0, {"answer": answer}) for answer in (False, True)]
        choice.shuffle(checks)
        single, batched = (Twin(self, slug, payers) for slug in self.slugs)
        single.ask_singly(self.client(node, single), checks)
        client = self.client(node, batched)
        while checks:
            size = choice.choice((1, 5, 40, 256))
            batched.ask_together(client, checks[:size], choice.choice(FORMS))
            checks = checks[size:]
        alone, together = single.verdicts(), batched.verdicts()
        self.assertEqual(sorted(together - alone, key=str), sorted(alone - together, key=str))
        self.assertEqual(batched.due(), single.due())
        return [single, batched]

    @contextlib.contextmanager
    def frozen_disks(self, node: Server) -> Iterator[None]:
        wait_until_recorded(self.cluster, node)
        hosts = [voter.host_below for voter in self.cluster.nodes[: self.voters]]
        for host in hosts:
            host.frozen_disk()
        try:
            yield
        finally:
            for host in hosts:
                host.heal()

    def send(self, node: Server, request: bytes) -> RawConnection:
        connection = self.enterContext(RawConnection(node.host, node.port))
        connection.send(request)
        return connection

    def send_batch(
        self, client: Client, node: Server, twin: Twin, checks: list[Check], form: dict[str, str]
    ) -> RawConnection:
        """Returns when the node has looked at all checks, and some wait for their commit."""
        headers = form | {"Authorization": f"Bearer {twin.caller['token']}"}
        connection = self.send(node, raw_request("POST", BATCH, twin.items(checks), headers))
        eventually(lambda: metric(client, "keyledger_checks_waiting") > 0, 5, "waiting checks")
        return connection

    def exact_checks(self, choice: random.Random) -> tuple[list[Payer], list[Check]]:
        """Each check of the first payer costs 2, and has its first key."""
        payers = [Payer(quota(AMPLE), customer) for customer in (choice.choice((None, {})), None)]
        payers.append(Payer(customer=quota(AMPLE)))
        checks = [
            Check(payer, 0, ALLOWED | {"cost": 2}, choice.choice((None, f"key-{next(numbers)}")))
            for payer in payers
            for _ in range(choice.choice((3, 20, 40)))
        ]
        checks += [one for one in checks if one.idempotency_key and choice.random() < 0.5]
        choice.shuffle(checks)
        return payers, checks

    def change_in_the_middle(self, node: Server, choice: random.Random, change: tuple) -> Twin:
        method, action, body, code = change
        payers, checks = self.exact_checks(choice)
        single, batched = (Twin(self, slug, payers) for slug in self.slugs)
        self.change(method, single.first_key_path() + action, body)
        single.ask_singly(self.client(node, single), checks)
        client = self.client(node, batched)
        with self.frozen_disks(node):
            root = {"Authorization": f"Bearer {self.cluster.token}"}
            request = raw_request(method, batched.first_key_path() + action, body, root)
            changing = self.send(self.leader, request)
            # If the followers froze in an earlier commit, the change waits before it is written.
            signs = ("keyledger_oldest_write_seconds", "keyledger_commands_waiting")
            eventually(lambda: any(metric(self.root, sign) > 0 for sign in signs), 5, "the change")
            asking = self.send_batch(client, node, batched, checks, choice.choice(FORMS))
        batched.told += zip(checks, results_of(asking.answer(), len(checks)), strict=True)
        self.assertEqual(changing.answer().status, 200)
        self.assertEqual(batched.codes(), single.codes())
        self.assertIn((payers[0].name, code, None), batched.codes())
        return batched

    def hang_up(self, node: Server, choice: random.Random, form: dict[str, str]) -> None:
        payers, checks = self.exact_checks(choice)
        twin = Twin(self, self.slugs[0], payers)
        client = self.client(node, twin)
        with self.frozen_disks(node):
            self.send_batch(client, node, twin, checks, form).socket.close()
            eventually(lambda: metric(client, "keyledger_checks_waiting") == 0, 5, "the hang-up")
        eventually(lambda: any(one["valid"] for one in twin.usage().values()), 20, "a commit")
        self.settles(lambda: [twin.spent(payer) for payer in payers], [0] * len(payers))
        self.settles(lambda: [one["cost"] for one in twin.usage().values()], [0] * len(payers))

    def expect_bills(self, twin: Twin) -> None:
        due = twin.due()
        self.settles(twin.usage, due)
        self.settles(twin.callers_usage, {"valid": len(twin.told)})
        rows = {
            name: (one["valid"], one.total() - one["valid"] - one["cost"], one["cost"])
            for name, one in due.items()
        }
        self.settles(twin.export, rows)
        customers = [payer.name for payer in twin.payers if payer.customer is not None]
        self.settles(twin.statements, {name: rows[name][::2] for name in customers})

    def expect_balances(self, twin: Twin) -> None:
        """Leased units count as spent until they are returned."""
        limited = [payer for payer in twin.payers if "quota" in (payer.customer or payer.key)]
        due = twin.due()
        self.settles(
            lambda: {payer.name: twin.spent(payer) for payer in limited},
            {payer.name: due[payer.name]["cost"] for payer in limited},
        )

    def compare_at(self, node: Server, role: str) -> None:
        twins = []
        for number in range(ROUNDS):
            with self.subTest(seed=SEED, round=number):
                played = self.play(node, random.Random(f"{SEED} {role} {number}"))
                for twin in played:
                    self.expect_bills(twin)
                twins += played
        choice = random.Random(f"{SEED} {role}")
        for change in CHANGES:
            with self.subTest(seed=SEED, change=change):
                self.expect_bills(self.change_in_the_middle(node, choice, change))
        for form in FORMS:
            with self.subTest(seed=SEED, hang_up=form):
                self.hang_up(node, choice, form)
        node.restart()  # it returns its leases
        self.cluster.wait_until_applied()
        for twin in twins:
            self.expect_balances(twin)
        codes = {answer.json["code"] for twin in twins for _, answer in twin.told}
        self.assertEqual(codes, EXPECTED_CODES)

    def test_at_the_leader(self) -> None:
        self.compare_at(self.leader, "leader")

    def test_at_a_follower(self) -> None:
        follower = next(node for node in self.cluster.nodes[:3] if node is not self.leader)
        self.compare_at(follower, "follower")

    def test_at_a_full_edge(self) -> None:
        self.compare_at(self.cluster.nodes[3], "full edge")

    def test_at_a_light_edge(self) -> None:
        group = make_group(self.leader, self.slugs[0], self.slugs, ["name", "owner", "metadata"])
        edge = self.enterContext(contextlib.closing(LightEdge(self.cluster.nodes[:3], group)))
        self.addCleanup(edge.start().stop)
        self.compare_at(edge, "light edge")

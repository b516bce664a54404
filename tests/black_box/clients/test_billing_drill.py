"""Six frameworks serve good, denied, failing and abandoned requests while a node is killed.

With exact quotas and `refundOn`, the units billed must be those of the successful responses, plus
those of abandoned requests and of checks whose answers the kill has lost. That must hold for each
request, and each customer's statement and quota must show the sum. A table of it is printed, and
written to build/test-logs/billing-drill.txt.
"""

import collections
import contextlib
import functools
import hashlib
import json
import pathlib
import tempfile

from harness.budget import SEED
from harness.cluster import patient, quick_election
from harness.cluster_cases import ClusterCase
from harness.program import ROOT, eventually

from clients import billing_apps
from clients.billing_traffic import KINDS, mixed_requests, send_all
from clients.client_driver import Driver

TABLE = ROOT / "build" / "test-logs" / "billing-drill.txt"
LATEST = {"X-Ledger-At-Least": "latest"}
OUTCOMES = ("successful", "denied", "failed", "abandoned", "unavailable")
# Refunds are retried after 1, 2, 4, 8 and 16 seconds.
SETTLING_SECONDS = 60
# In these, a hang-up cancels the request, so the guard doesn't refund the failure that follows.
CANCELLING = ("Hono", "net/http")


def table_of(columns):
    rows = [[name, *(str(column[name]) for column in columns)] for name in columns[0]]
    widths = [max(map(len, cells)) for cells in zip(*rows, strict=True)]
    return "".join(
        "  ".join([row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:], strict=True)])
        + "\n"
        for row in rows
    )


def gaps_in(books):
    return {gap["seq"] for book in books.values() for gap in book["gaps"]}


def column_of(requests, books, earlier_gaps):
    of = {name: [one for one in requests if one.outcome == name] for name in OUTCOMES}

    def units(*outcomes):
        return sum(one.billed for name in outcomes for one in of[name])

    return {f"requests: {name}": len(of[name]) for name in OUTCOMES} | {
        "abandoned, and billed": sum(one.billed > 0 for one in of["abandoned"]),
        "unavailable, and billed (lost answers)": sum(one.billed > 0 for one in of["unavailable"]),
        "declared gaps": len(gaps_in(books) - earlier_gaps),
        "units: price of successful responses": sum(one.cost for one in of["successful"]),
        "units: + abandoned": units("abandoned"),
        "units: + lost answers": units("unavailable"),
        "units: + failed or denied": units("failed", "denied"),
        "units: = on statements": sum(one["billed"] for one in books.values()),
        "units: = taken from quotas": sum(one["spent"] for one in books.values()),
        "units refunded": sum(one["refunded"] for one in books.values()),
    }


def discrepancies(requests, books):
    found = [one for one in requests if not one.is_billed_rightly()]
    for kind in KINDS:
        units, book = sum(one.billed for one in requests if one.kind is kind), books[kind]
        if not units == book["billed"] == book["spent"] <= kind.quota:
            found.append(f"the keys of {kind.name} have cost {units}, but the customer has {book}")
    return found


class BillingDrill(ClusterCase):
    arguments = quick_election("bills must be right across the election after a kill")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        scratch = tempfile.TemporaryDirectory(prefix="keyledger-billing-drill-")
        cls.scratch = pathlib.Path(cls.enterClassContext(scratch))
        cls.columns, cls.gaps = [], set()

    @classmethod
    def tearDownClass(cls):
        if cls.columns:
            TABLE.parent.mkdir(parents=True, exist_ok=True)
            TABLE.write_text(f"seed {SEED}\n{table_of(cls.columns)}")
            print(f"\n{TABLE.read_text()}", end="")

    @classmethod
    @functools.cache
    def built(cls, command):
        return command(cls.scratch)

    def test_express(self):
        self.drill("Express", [*self.built(billing_apps.node_command), "express"], "leader", 0)

    def test_fastify(self):
        self.drill("Fastify", [*self.built(billing_apps.node_command), "fastify"], "follower", 0)

    def test_hono(self):
        self.drill("Hono", [*self.built(billing_apps.node_command), "hono"], "leader", 2)

    def test_fastapi(self):
        self.drill("FastAPI", [*self.built(billing_apps.python_command), "fastapi"], "follower", 0)

    def test_flask(self):
        self.drill("Flask", [*self.built(billing_apps.python_command), "flask"], "leader", 0)

    def test_net_http(self):
        self.drill("net/http", self.built(billing_apps.go_command), "follower", 0)

    def drill(self, framework, command, role, place):
        """Kills a node with this role, whose URL has this place in the application's list."""
        node, requests = self.cluster.wait_for_leader(), mixed_requests(framework in CANCELLING)
        root = self.enterContext(contextlib.closing(patient(node, self.cluster.token)))
        slug = self.workspace(node)
        self.enrol(root, slug, requests)
        caller = self.key(node, "system", environment="admin", scopes=["keys:check"])
        self.cluster.wait_until_applied()

        victim = self.cluster.wait_for_leader() if role == "leader" else self.cluster.followers()[0]
        nodes = [node for node in self.cluster.nodes if node is not victim]
        nodes.insert(place, victim)
        urls = [f"http://{node.address}" for node in nodes]
        settings = {"url": urls, "token": caller.token, "workspace": slug}
        app = Driver(command, settings, self.scratch / "app.log")
        self.addCleanup(app.close)
        try:
            send_all(app, requests, victim)
        finally:
            if not victim.is_running():
                victim.start()
        self.cluster.wait_until_applied()

        books = self.settled_books(root, slug, app, requests)
        heading = {"": framework, "killed": role, "its place among the URLs": place + 1}
        self.columns.append(heading | column_of(requests, books, self.gaps))
        self.gaps.update(gaps_in(books))
        self.assertEqual(discrepancies(requests, books), [])
        self.assert_served(requests)

    def enrol(self, root, slug, requests):
        path = f"/v1/workspaces/{slug}"
        for kind in KINDS:
            terms = {"quota": {"limit": kind.quota, "window": "month"}}
            self.expect(root.put(f"{path}/customers/{kind.name}", terms), 201)
        items = [
            {
                "digest": f"sha256:{hashlib.sha256(one.token.encode()).hexdigest()}",
                "name": "for one request",
                "environment": "live",
                "owner": one.kind.name,
                "scopes": one.kind.scopes,
            }
            for one in requests
        ]
        keys = self.expect(root.post(f"{path}/keys:import", {"items": items}), 201)["items"]
        for request, key in zip(requests, keys, strict=True):
            request.key_id = key["id"]
            if request.kind.name == "revoked":
                self.expect(root.post(f"/v1/keys/{request.key_id}:revoke", {}))

    def settled_books(self, root, slug, app, requests):
        """Refunds run in the background, so this waits for books that balance and stay the same."""
        seen = [None]

        def are_settled():
            seen.append(self.read_books(root, slug, app, requests))
            return seen[-1] == seen[-2] and not discrepancies(requests, seen[-1])

        with contextlib.suppress(AssertionError):  # the caller shows what is wrong
            eventually(are_settled, SETTLING_SECONDS)
        return self.read_books(root, slug, app, requests)

    def read_books(self, root, slug, app, requests):
        """Returns each kind's figures, and notes in the requests what became of them."""
        path = f"/v1/workspaces/{slug}"
        export = root.get(f"{path}/usage:export?by=key", headers=LATEST)
        self.assertEqual(export.status, 200, export)
        *rows, totals = (json.loads(line) for line in export.body.splitlines() if line.strip())
        self.assertEqual(totals["rows"], len(rows))
        costs, log = (
            {row["keyId"]: row["cost"] for row in rows},
            collections.Counter(app.child.lines),
        )
        for one in requests:
            one.billed, one.handled = costs.get(one.key_id, 0), log[f"handled {one.key_id}"]
        statements = self.expect(root.get(f"{path}/statements?period=current", headers=LATEST))
        by_owner, books = {one["owner"]: one for one in statements["items"]}, {}
        for kind in KINDS:
            statement = by_owner[kind.name]
            customer = self.expect(root.get(f"{path}/customers/{kind.name}", headers=LATEST))
            books[kind] = {
                "billed": statement["cost"] + statement["adjustments"],
                "spent": kind.quota - customer["limits"]["quota"]["remaining"],
                "refunded": statement["refunded"],
                "gaps": statement["gaps"],
            }
        return books

    def assert_served(self, requests):
        """Books also balance if nobody is served, or if handlers run for the wrong requests."""
        for one in requests:
            self.assertIn(one.status, (*one.kind.statuses, 503), one)
            if one.kind.hangs_up != "at once":
                self.assertEqual(one.handled, int(one.status in (200, 500, None)), one)
        served = {(one.kind, one.is_after_kill) for one in requests if one.status != 503}
        self.assertEqual(served, {(kind, after) for kind in KINDS for after in (False, True)})
        self.assertIn(429, [one.status for one in requests])

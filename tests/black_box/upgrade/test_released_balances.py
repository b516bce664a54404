"""Today's program and the releases since 0.4.0 agree on balances and statements.

They do so side by side and after an upgrade, in the highest format of the release.
"""

import tempfile
import time
import unittest
from collections.abc import Iterator
from typing import Any

from harness.cases import rfc3339
from harness.cluster import Cluster, Node
from harness.moved_clock import DAY, QUIET_MOMENT, MovedClock
from harness.program import Server, eventually

from upgrade.history import Ledger
from upgrade.recorded_ledgers import differences
from upgrade.released import TODAY, Program, RunsProgram, add_case, releases_reading
from upgrade.rolling_traffic import Key, Persistent

SECONDS = 60
HOME = "/v1/workspaces/shop"
PLANS = {
    "daily": {"limit": 10, "window": "day"},
    "small": {"limit": 100, "window": "month"},
    "large": {"limit": 1000, "window": "month"},
    "prepaid": {"limit": 0, "window": None},
}
SPLIT = "fromPlan", "fromCredits", "overage"

# For each customer: an action, its argument, and the units that then remain. None stands where
# 0.4.0 is wrong: the result may depend on the leader there, but all nodes must show the same.
Month = dict[str, list[tuple[str, int | str, int | None]]]
FIRST_MONTH: Month = {
    "credited": [("plan", "small", 100), ("credit", 500, 600), ("check", 400, 200)],
    "indebted": [
        *(("plan", "small", 100), ("charge", 150, -50), ("credit", 20, -30)),
        *(("refund", 10, -20), ("plan", "large", 880)),
    ],
    "switching": [("plan", "daily", 10), ("credit", 50, 60), ("check", 30, 30)],
    "prepaid": [("plan", "prepaid", 0), ("credit", 40, 40), ("charge", 70, -30)],
}
SECOND_MONTH: Month = {
    "credited": [
        *(("check", 130, 170), ("refund", 40, 210), ("credit", -60, 150)),
        *(("refund", 200, None), ("plan", "large", None)),
    ],
    "indebted": [("check", 300, 700), ("plan", "small", None), ("credit", 250, None)],
    "switching": [
        *(("check", 15, 25), ("plan", "small", 115), ("plan", "prepaid", None)),
        *(("plan", "daily", None), ("refund", 5, None)),
    ],
    "prepaid": [("plan", "daily", None), ("plan", "prepaid", None), ("credit", 100, None)],
}


class Billing:
    release: Program

    def open_shop(self, nodes: list[Server], clock: MovedClock) -> None:
        self.nodes, self.clock = nodes, clock
        self.keys: dict[str, Key] = {}
        self.connect()
        upgrade = "POST", "/v1/ledger:upgrade", {"format": self.release.format}, (200, 409)
        eventually(lambda: self.ask(*upgrade).status == 200, SECONDS, "the release's format")
        shop = {"slug": "shop", "name": "Shop", "prefix": "shop"}
        environments = [{"name": "live", "tag": "live"}]
        self.ask("POST", "/v1/workspaces", {**shop, "environments": environments}, (201,))
        for slug, quota in PLANS.items():
            self.ask("POST", f"{HOME}/plans", {"slug": slug, "quota": quota}, (201,))

    def connect(self) -> None:
        self.asker = Persistent(self.nodes, self.nodes[0].root_token)
        self.ask = self.asker.ask

    def read(self, path: str, node: Server | None = None) -> Any:
        return self.ask("GET", path, at_least="latest", node=node).json

    def act(self, owner: str, action: str, argument: int | str) -> int:
        """Returns the seq of its event."""
        customer = f"{HOME}/customers/{owner}"
        if owner not in self.keys:
            self.ask("PUT", customer, {action: argument}, (200, 201))
            self.keys[owner] = self.asker.make_key("shop", owner=owner)
            return int(self.keys[owner].seq)
        key = self.keys[owner]
        request = {
            "plan": ("PATCH", customer, {"plan": argument}),
            "credit": ("POST", f"{customer}:credit", {"units": argument}),
            "check": ("POST", "/v1/verify", {"token": key.token, "cost": argument}),
            "charge": ("POST", f"/v1/keys/{key.id}:charge", {"cost": argument}),
            "refund": ("POST", f"/v1/keys/{key.id}:refund", {"cost": argument}),
        }[action]
        return int(self.ask(*request).seq)

    def balance(self, owner: str, query: str = "") -> Any:
        """The customer's quota, which all nodes must agree on."""
        path = f"{HOME}/customers/{owner}{query}"
        first, *others = (self.read(path, node)["limits"]["quota"] for node in self.nodes)
        for other in others:
            self.assertEqual(list(differences(first, other)), [], path)
        return first

    def live_through(self, month: Month, suffix: str = "") -> list[tuple[str, int]]:
        moments = []
        for name, steps in month.items():
            owner = name + suffix
            for action, argument, expected in steps:
                moments.append((owner, self.act(owner, action, argument)))
                remaining = self.balance(owner)["remaining"]
                if expected is not None:
                    self.assertEqual(remaining, expected, (owner, action, argument))
        return moments

    def final_statements(self, node: Server) -> dict[str, Any]:
        items = self.read(f"{HOME}/statements?endedAfter={rfc3339(QUIET_MOMENT)}", node)["items"]
        return {item["id"]: item for item in items}

    def end_month(self) -> None:
        expected = len(self.final_statements(self.nodes[0])) + len(self.keys)
        self.clock.move(30 * DAY)

        def are_posted() -> bool:
            return all(len(self.final_statements(node)) == expected for node in self.nodes)

        eventually(are_posted, SECONDS, "the month's statements")


class UpgradedServer(Billing):
    def restart(self, ledger: Ledger, *arguments: str) -> None:
        ledger.stop()
        ledger.program, ledger.arguments = TODAY, list(arguments)
        ledger.start()
        self.connect()

    def test_balances_and_statements_outlast_a_rebuild_and_the_move_to_format_6(self) -> None:
        ledger = Ledger(self.release, int(QUIET_MOMENT - time.time()))
        self.addCleanup(ledger.close)
        ledger.init()
        self.open_shop([ledger.start()], ledger.clock)
        moments = self.live_through(FIRST_MONTH)
        self.end_month()
        moments += self.live_through(SECOND_MONTH)

        def answers() -> dict[str, Any]:
            return {
                "balances": {owner: self.balance(owner) for owner in self.keys},
                "past": [self.balance(owner, f"?asOf={seq}") for owner, seq in moments],
                "final": self.final_statements(ledger),
                "open": self.read(f"{HOME}/statements?period=current")["items"],
            }

        released = answers()
        for number in range(self.release.format, 7):
            for arguments in (), ("--rebuild",):
                self.restart(ledger, *arguments)
                upgraded = self.ask("POST", "/v1/ledger:upgrade", {"format": number})
                self.assertEqual(upgraded.json["format"], number)
                self.assertEqual(list(differences(released, answers())), [], (number, arguments))

        self.end_month()
        used = [one for one in self.final_statements(ledger).values() if one["cost"]]
        self.assertGreater(len(used), len(self.keys))
        for one in used:
            split = [one[part] for part in SPLIT]
            if self.release.format >= 6:
                self.assertEqual(sum(split), one["cost"], one)
            else:
                # Nothing says how units from before the move were paid. The next period has none.
                self.assertEqual(split, [None] * len(SPLIT), one)
        credits = self.balance("indebted")["credits"]
        self.act("indebted", "charge", 100 + credits + 7)
        (current,) = self.read(f"{HOME}/customers/indebted/statements?period=current")["items"]
        self.assertEqual([current[part] for part in SPLIT], [100, credits, 7])
        ledger.stop()
        ledger.run("audit", "verify", "--data", ledger.data, "--derived")


class SteadyNode(RunsProgram, Node):
    pass


class MixedPair(Cluster):
    """A released voter and one of today, with one clock."""

    def __init__(self, release: Program, clock: MovedClock) -> None:
        self.release, self.clock = release, clock
        super().__init__(2)

    def make_node(self) -> Node:
        node = SteadyNode()
        node.program = TODAY if self.nodes else self.release
        node.environment = self.clock.environment
        return node


class MixedCluster(Billing):
    def hand_over(self, node: Server) -> Any:
        """Returns the term in which the node leads."""

        def leads() -> Any:
            status = self.read("/v1/cluster", node)
            if status["leader"] == status["self"]:
                return status["term"]
            self.ask("POST", "/v1/cluster:transfer", {"to": status["self"]}, (200, 409))
            return None

        return eventually(leads, SECONDS, "the handover")

    def leaders(self) -> Iterator[int]:
        """Lets each node lead in turn, and yields its position."""
        for position, node in enumerate(self.nodes):
            term = self.hand_over(node)
            yield position
            self.assertEqual(self.hand_over(node), term, node.log_tail())

    def end_month_under(self, node: Server) -> None:
        """A leader steps down if it sees the clock jump before it hears that the other's has."""
        for _ in range(8):
            term = self.hand_over(node)
            self.end_month()
            if self.hand_over(node) == term:
                return
        self.fail(f"the node never led throughout a month's end:\n{node.log_tail()}")

    def test_all_nodes_agree_whichever_version_leads(self) -> None:
        clock = MovedClock(self.enterContext(tempfile.TemporaryDirectory()), QUIET_MOMENT)
        cluster = MixedPair(self.release, clock)
        self.addCleanup(cluster.close)
        old, new = cluster.nodes
        self.open_shop(cluster.nodes, clock)
        # Each version continues its own first month, and that of the other.
        for leader in self.leaders():
            for successor in 0, 1:
                self.live_through(FIRST_MONTH, f"-{leader}-{successor}")
        self.end_month()
        for leader in self.leaders():
            for predecessor in 0, 1:
                self.live_through(SECOND_MONTH, f"-{predecessor}-{leader}")
        for node in old, new:
            self.end_month_under(node)
            statements = self.final_statements(old), self.final_statements(new)
            self.assertEqual(list(differences(*statements)), [])
            for owner in self.keys:
                self.balance(owner)
        self.assertEqual(self.read("/v1/cluster", new)["format"], self.release.format)
        for node in old, new:
            node.stop()
        # The way back stays open: the release derives the same rows as today's program has stored.
        old.run("audit", "verify", "--data", new.data, "--derived")
        new.run("audit", "verify", "--data", old.data, "--derived")


for release in releases_reading(5):
    for tests in UpgradedServer, MixedCluster:
        name = f"{tests.__name__}Of_{release.commit}"
        add_case(globals(), (tests, unittest.TestCase), name, release=release)

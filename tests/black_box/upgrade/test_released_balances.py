"""Today's program and the last release agree on balances and statements.

They do so side by side and after an upgrade.
"""

import collections
import random
import re
import tempfile
import time
import unittest
from collections.abc import Callable, Iterator
from typing import Any

from harness.budget import SEED, budget
from harness.cases import rfc3339
from harness.cluster import Cluster, Node
from harness.moved_clock import DAY, QUIET_MOMENT, MovedClock
from harness.program import Server, eventually

from upgrade.history import Ledger
from upgrade.recorded_ledgers import NEWEST_FORMAT, differences
from upgrade.released import RELEASE, RELEASED_FORMATS, TODAY, AgedNode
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
WITH_RECEIPT = {"X-Keyledger-Receipt": "true"}

# For each customer: an action, its argument, and the units that then remain. With None, all nodes
# need only show the same.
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


class Billing(unittest.TestCase):
    format = RELEASED_FORMATS[-1]

    def open_shop(self, nodes: list[Server], clock: MovedClock) -> None:
        self.nodes, self.clock = nodes, clock
        self.keys: dict[str, Key] = {}
        self.connect()
        upgrade = "POST", "/v1/ledger:upgrade", {"format": self.format}, (200, 409)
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

    def end_month(self, move_clock: Callable[[int], None] | None = None) -> None:
        expected = len(self.final_statements(self.nodes[0])) + len(self.keys)
        (move_clock or self.clock.move)(30 * DAY)

        def are_posted() -> bool:
            return all(len(self.final_statements(node)) == expected for node in self.nodes)

        eventually(are_posted, SECONDS, "the month's statements")


class UpgradedServer(Billing):
    format = RELEASED_FORMATS[0]

    def restart(self, ledger: Ledger, *arguments: str) -> None:
        ledger.stop()
        ledger.program, ledger.arguments = TODAY, list(arguments)
        ledger.start()
        self.connect()

    def test_balances_and_statements_outlast_a_rebuild_and_the_move_to_the_newest_format(
        self,
    ) -> None:
        ledger = Ledger(RELEASE, int(QUIET_MOMENT - time.time()))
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
        for number in range(self.format, NEWEST_FORMAT + 1):
            for arguments in (), ("--rebuild",):
                self.restart(ledger, *arguments)
                upgraded = self.ask("POST", "/v1/ledger:upgrade", {"format": number})
                self.assertEqual(upgraded.json["format"], number)
                self.assertEqual(list(differences(released, answers())), [], (number, arguments))

        self.end_month()
        used = [one for one in self.final_statements(ledger).values() if one["cost"]]
        self.assertGreater(len(used), len(self.keys))
        for one in used:
            self.assertEqual(sum(one[part] for part in SPLIT), one["cost"], one)
        credits = self.balance("indebted")["credits"]
        self.act("indebted", "charge", 100 + credits + 7)
        (current,) = self.read(f"{HOME}/customers/indebted/statements?period=current")["items"]
        self.assertEqual([current[part] for part in SPLIT], [100, credits, 7])
        ledger.stop()
        ledger.run("audit", "verify", "--data", ledger.data, "--derived")


class MixedVoters(Cluster):
    """Released voters and today's alternate, with one clock."""

    def __init__(self, clock: MovedClock, voters: int) -> None:
        self.clock = clock
        super().__init__(voters)

    def make_node(self) -> Node:
        node = AgedNode(TODAY if len(self.nodes) % 2 else RELEASE)
        node.environment = self.clock.environment
        return node


class Leaders(Billing):
    def open_cluster(self, voters: int) -> list[Node]:
        clock = MovedClock(self.enterContext(tempfile.TemporaryDirectory()), QUIET_MOMENT)
        cluster = MixedVoters(clock, voters)
        self.addCleanup(cluster.close)
        self.open_shop(cluster.nodes, clock)
        return cluster.nodes

    def verify_each_other(self, old: Node, new: Node) -> None:
        """The way back stays open: the release derives the rows that today's program has stored."""
        self.assertEqual(self.read("/v1/cluster", new)["format"], self.format)
        for node in self.nodes:
            node.stop()
        old.run("audit", "verify", "--data", new.data, "--derived")
        new.run("audit", "verify", "--data", old.data, "--derived")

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


class MixedCluster(Leaders):
    def end_month_under(self, node: Server) -> None:
        """A leader that sees the clock jump first hands over, so the other must be first."""
        other = next(one for one in self.nodes if one is not node)

        def knows_of_jump() -> bool:
            return re.findall(r"own_clock_skew_(\w+)", other.log_tail())[-1:] == ["detected"]

        def move_clock(seconds: int) -> None:
            eventually(lambda: not knows_of_jump(), SECONDS, "the end of the last jump")
            with node.paused():
                self.clock.move(seconds)
                eventually(knows_of_jump, SECONDS, "the jump")

        for _ in range(8):
            term = self.hand_over(node)
            self.end_month(move_clock)
            if self.hand_over(node) == term:
                return
        self.fail(f"the node never led throughout a month's end:\n{node.log_tail()}")

    def test_all_nodes_agree_whichever_version_leads(self) -> None:
        old, new = self.open_cluster(2)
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
        self.verify_each_other(old, new)


class RandomHistory(Leaders):
    """Leaders of different versions may decide differently, but every node must follow them.

    The customer `plain` has a `quota`, and `cost` and `emails` have a named quota with overage on
    the meter of their name. Each moves between a small and a large plan of their own.
    """

    OWNERS = ("plain", "cost", "emails")
    LIMITS = (40, 150)
    ACTIONS = ("check", "check", "charge", "charge", "credit", "plan", "refund", "receipt")

    def open_plans(self, owner: str) -> None:
        for limit in self.LIMITS:
            quota = {"limit": limit, "window": "month"}
            named = {"monthly": quota | {"kind": "quota", "meter": owner, "overage": 80}}
            terms = {"quota": quota} if owner == "plain" else {"namedLimits": named}
            self.ask("POST", f"{HOME}/plans", {"slug": f"{owner}-{limit}"} | terms, (201,))

    def step(self, owner: str, action: str, units: int) -> None:
        """`used` has a customer's units, and `receipts` those of checks that can be taken back."""
        if action == "plan":
            self.act(owner, action, f"{owner.partition('-')[0]}-{units}")
            return
        key, receipts = self.keys[owner], self.receipts[owner]
        if action == "refund":
            units = min(units, self.used[owner])
        amount = {"cost": 0, "meters": {owner: units}} if owner == "emails" else {"cost": units}
        if action == "credit":
            body = {"units": units} | ({"meter": owner} if owner == "emails" else {})
            self.ask("POST", f"{HOME}/customers/{owner}:credit", body)
        elif action == "check":
            body = {"token": key.token} | amount
            verdict = self.ask("POST", "/v1/verify", body, headers=WITH_RECEIPT).json
            if not verdict["valid"]:
                self.assertEqual(verdict["code"], "quota_exceeded")
                return
            receipts.append((verdict["receipt"], units))
            self.used[owner] += units
        elif action == "charge":
            self.ask("POST", f"/v1/keys/{key.id}:charge", amount)
            self.used[owner] += units
        elif action == "refund" and units:
            self.ask("POST", f"/v1/keys/{key.id}:refund", amount)
            self.used[owner] -= units
            receipts.clear()  # it may have taken their units
        elif action == "receipt" and receipts:
            receipt, units = receipts.pop(self.dice.randrange(len(receipts)))
            self.ask("POST", "/v1/verify:refund", {"receipt": receipt})
            self.used[owner] -= units

    def agreed(self, path: str, field: str) -> Any:
        """A leader pays some debts a moment later, which can be between two of the reads."""
        found: list[str] = []

        def agree() -> Any:
            old, *others = (self.read(path, node)[field] for node in self.nodes)
            found[:] = (one for other in others for one in differences(old, other))
            return not found and [old]

        try:
            return eventually(agree, 10, f"agreement on {path}")[0]
        except AssertionError as error:
            self.fail(f"{error}: {found}")

    def take_turn(self) -> None:
        small, large = self.LIMITS
        # The refund must not return credits that its check never spent.
        upgrade = [("plan", small), ("credit", 90), ("check", small + 90), ("plan", large)]
        upgrade += [("check", 15), ("receipt", 0)]
        steps = [(f"plain-{len(self.keys)}", *step) for step in upgrade]
        for action in self.dice.choices(self.ACTIONS, k=budget(30, 200)):
            choices = self.LIMITS if action == "plan" else range(1, 60)
            steps.append((self.dice.choice(self.OWNERS), action, self.dice.choice(choices)))
        for owner, action, units in steps:
            self.step(owner, action, units)
            self.agreed(f"{HOME}/customers/{owner}", "limits")
        self.agreed(f"{HOME}/statements?period=current", "items")

    def test_all_nodes_agree_on_every_balance_and_statement(self) -> None:
        self.dice, self.used = random.Random(SEED), collections.Counter[str]()
        old, new, _ = self.open_cluster(3)
        self.ask("PATCH", HOME, {"meters": {"emails": {}}})
        for owner in self.OWNERS:
            self.open_plans(owner)
            self.step(owner, "plan", self.LIMITS[0])
        for _month in range(2):
            self.receipts = collections.defaultdict(list)  # they last only ten minutes
            for _ in self.leaders():
                self.take_turn()
            self.end_month()
            for owner in self.keys:
                self.agreed(f"{HOME}/customers/{owner}", "limits")
        billed = collections.Counter[str]()
        for one in self.agreed(f"{HOME}/statements?endedAfter={rfc3339(QUIET_MOMENT)}", "items"):
            lines = one["lines"] + one.get("meterLines", [])
            billed[one["owner"]] += sum(line[part] for line in lines for part in SPLIT)
        self.assertEqual(billed, self.used)
        self.verify_each_other(old, new)

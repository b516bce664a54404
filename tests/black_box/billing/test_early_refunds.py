"""A refund that overtakes its check must not take the units of another plan."""

from typing import Any

from checks.test_check_receipts import REFUND, WITH_RECEIPT, check, refund
from harness.cases import wait_past
from harness.program import eventually
from retention import aged_ledger as aged

from billing.test_meter_statements import named
from billing.test_statements import MONTHLY, StatementCase

# The checks of each of these plans are recorded only after their response.
LATE_PLANS = {
    "open": {},
    "overdraft": {"quota": MONTHLY | {"limit": 100_000, "overdraft": 1000}},
    "named": {"namedLimits": {"units": named("cost", 100, overage="unlimited")}},
}


class RefundCase(StatementCase):
    def setUp(self) -> None:
        self.slug = self.workspace(meters={"emails": {}})
        self.app = self.server.client(self.admin(["keys:check"]).token)
        self.addCleanup(self.app.close)
        for slug, terms in (LATE_PLANS | {"trial": {}}).items():
            aged.ok(self.root.post(f"{self.home}/plans", {"slug": slug} | terms))

    def choose(self, owner: str, plan: str) -> None:
        # The time of a unit tells its plan.
        wait_past(self.clock.now() - self.clock.ahead + 0.002)
        self.put(owner, plan=plan)

    def upgraded(self, owner: str, plan: str, pause: float = 0) -> Any:
        self.put(owner, plan="trial")
        key = self.key(self.slug, owner=owner)
        check(self.app, key, {}, cost=20, meters={"emails": 8}, durable=True)
        self.clock.move(pause)
        self.choose(owner, plan)
        return key

    def billed(self, owner: str, lines: str = "lines") -> dict[str, int]:
        found = self.of(owner)[-1].get(lines, [])
        return {line["plan"]: line["cost"] for line in found if line["cost"]}


class WithinTheWait(RefundCase):
    arguments = ("--usage-flush-interval", "500ms")

    def test_a_receipt_takes_its_check_off_the_new_plan(self) -> None:
        for plan in LATE_PLANS:
            for pause in (0, 3600):
                with self.subTest(plan=plan, pause=pause):
                    key = self.upgraded(owner := f"{plan}-{pause}", plan, pause)
                    verdict = check(self.app, key, WITH_RECEIPT, cost=5, meters={"emails": 3})
                    self.assertEqual(refund(self.app, verdict["receipt"]).json["refunded"], 5)
                    self.assertEqual(self.billed(owner), {"trial": 20})
                    self.assertEqual(self.billed(owner, "meterLines"), {"trial": 8})

    def test_a_refund_of_the_key_waits_for_the_check_too(self) -> None:
        key = self.upgraded("ada", "open")
        check(self.app, key, {}, cost=5)
        self.act(key.id, "refund", {"cost": 5})
        self.assertEqual(self.billed("ada"), {"trial": 20})
        self.act(key.id, "refund", {"cost": 7})
        self.assertEqual(self.billed("ada"), {"trial": 13})


class BeyondTheWait(RefundCase):
    arguments = ("--usage-flush-interval", "6s")

    def after_a_flush(self, key: Any) -> None:
        """Returns when the next checks have most of the interval before they are recorded."""
        check(self.app, key, {}, scopes=["a:b"])
        eventually(lambda: self.usage(key.id)["insufficient_scope"] == 1, 20)

    def test_a_receipt_is_refused_until_its_check_is_recorded(self) -> None:
        self.after_a_flush(self.key(self.slug))
        key = self.upgraded("ada", "open")
        receipt = check(self.app, key, WITH_RECEIPT, cost=5)["receipt"]
        self.problem(self.app.post(REFUND, {"receipt": receipt}), 409, "check_not_recorded")
        self.expect(refund(self.app, receipt))
        self.assertEqual(self.billed("ada"), {"trial": 20})

    def test_long_after_the_change_a_refund_hurries_this_nodes_checks(self) -> None:
        key = self.upgraded("ada", "open")
        self.clock.move(60)
        self.after_a_flush(key)
        check(self.app, key, {}, cost=5)
        self.act(key.id, "refund", {"cost": 5})
        self.assertEqual(self.billed("ada"), {"trial": 20})
        self.act(key.id, "refund", {"cost": 7})
        self.assertEqual(self.billed("ada"), {"trial": 13})

    def test_a_meter_of_the_trial_does_not_stand_in_either(self) -> None:
        key = self.upgraded("ada", "open")
        verdict = check(self.app, key, WITH_RECEIPT, cost=0, meters={"emails": 3})
        self.expect(refund(self.app, verdict["receipt"]))
        self.assertEqual(self.billed("ada", "meterLines"), {"trial": 8})

    def test_a_check_of_the_trial_takes_nothing_off_the_new_plan(self) -> None:
        self.put("ada", plan="trial")
        key = self.key(self.slug, owner="ada")
        receipt = check(self.app, key, WITH_RECEIPT, cost=5)["receipt"]
        self.choose("ada", "open")
        check(self.app, key, {}, cost=9, durable=True)
        self.expect(refund(self.app, receipt))
        self.assertEqual(self.billed("ada"), {"open": 9})

    def test_only_units_of_the_moment_of_the_change_stand_in_and_only_later(self) -> None:
        for owner, pause, status in (("near", 0, 200), ("far", 60, 409)):
            key = self.upgraded(owner, "open", pause)
            receipt = check(self.app, key, WITH_RECEIPT, cost=5, durable=True)["receipt"]
            self.act(key.id, "refund", {"cost": 5})
            self.problem(self.app.post(REFUND, {"receipt": receipt}), 409, "check_not_recorded")
            self.clock.move(16)
            self.expect(self.app.post(REFUND, {"receipt": receipt}), status)

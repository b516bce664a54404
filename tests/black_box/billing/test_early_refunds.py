"""A refund must not take the units of another plan than its check's."""

import contextlib
from typing import Any

from checks.test_check_receipts import REFUND, WITH_RECEIPT, check, refund
from edges.test_overdrafts import STALE_FOR
from harness.cases import wait_past
from harness.light_edge import EdgeCase, LightEdge, short_leases
from harness.program import eventually
from retention import aged_ledger as aged

from billing.test_meter_statements import named
from billing.test_statements import MONTHLY, StatementCase, pick

# The checks of each of these plans are recorded only after their response.
LATE_PLANS = {
    "open": {},
    "overdraft": {"quota": MONTHLY | {"limit": 100_000, "overdraft": 1000}},
    "named": {"namedLimits": {"units": named("cost", 100, overage="unlimited")}},
}


class RefundCase(StatementCase):
    def setUp(self) -> None:
        self.slug = self.workspace(meters={"emails": {}}, **STALE_FOR)
        self.caller = self.admin(["keys:check"])
        self.app = self.server.client(self.caller.token)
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


class LaterPlans(RefundCase):
    def sell(self, slug: str, limit: int, **more: Any) -> None:
        plan = {"slug": slug, "namedLimits": {"mail": named("emails", limit, **more)}}
        aged.ok(self.root.post(f"{self.home}/plans", plan))

    def trial_receipt(self, owner: str, headers: dict[str, str]) -> tuple[Any, str]:
        self.put(owner, plan="small")
        key = self.key(self.slug, owner=owner)
        verdict = check(self.app, key, WITH_RECEIPT | headers, meters={"emails": 600})
        self.choose(owner, "starter")
        return key, verdict["receipt"]

    def mail(self, owner: str) -> Any:
        customer = self.expect(self.root.get(f"{self.home}/customers/{owner}"))
        return customer["limits"]["namedLimits"]["mail"]

    def test_a_receipt_takes_its_meter_off_the_plan_that_billed_it(self) -> None:
        self.sell("small", 1000)
        self.sell("starter", 10_000)
        for owner, headers in (("plain", {}), ("keyed", {"Idempotency-Key": "job"})):
            with self.subTest(owner):
                key, receipt = self.trial_receipt(owner, headers)
                check(self.app, key, {}, meters={"emails": 5000})
                self.assertEqual(refund(self.app, receipt).json["meters"], {"emails": 600})
                self.assertEqual(self.billed(owner, "meterLines"), {"starter": 5000})
                self.assertEqual(pick([self.mail(owner)], "used", "remaining"), [(5000, 5000)])

    def test_the_room_that_it_frees_pays_overage_and_then_returns_credits(self) -> None:
        self.sell("small", 1000)
        self.sell("starter", 2000, overage=500)
        key, receipt = self.trial_receipt("ada", {})
        self.do("ada", "credit", units=700, meter="emails")
        check(self.app, key, {}, meters={"emails": 1400 + 700 + 100})
        self.expect(refund(self.app, receipt))
        lines = self.of("ada")[-1]["meterLines"]
        self.assertEqual(
            pick(lines, "plan", "cost", "fromPlan", "fromCredits", "overage"),
            [("starter", 2200, 2000, 200, 0)],
        )
        self.assertEqual(
            pick([self.mail("ada")], "used", "credits", "overageUsed"), [(2200, 500, 0)]
        )
        self.server.stop()
        aged.verify(self.server.data)
        self.start()
        self.wait_until_recorded()
        self.assertEqual(self.of("ada")[-1]["meterLines"], lines)


class EdgeRefundCase(RefundCase, EdgeCase):
    def start_edge(self, report_interval: str) -> Any:
        """Returns a client of the edge."""
        self.line = self.link()
        flags = "--usage-report-interval", report_interval
        self.edges.append(
            LightEdge(self.line, self.group(self.slug), *flags, environment=self.clock.environment)
        )
        client = self.edges[-1].start().client(self.caller.token)
        return self.enterContext(contextlib.closing(client))

    def report(self, key: Any, checks: int) -> None:
        self.line.mend()
        self.edges[-1].wait_until_ready()
        self.edges[-1].stop()
        self.wait_until_recorded()
        self.assertEqual(self.usage(key.id)["valid"], checks)


class AtAnEdge(EdgeRefundCase):
    def test_long_after_the_change_a_refund_of_the_key_waits_for_the_edge(self) -> None:
        key = self.upgraded("ada", "open")
        self.clock.move(60)
        edge = self.start_edge("500ms")
        for _ in range(3):
            check(edge, key, {}, cost=5)
            self.act(key.id, "refund", {"cost": 5})
            self.assertEqual(self.billed("ada"), {"trial": 20})


class AtACutOffEdge(EdgeRefundCase):
    election = short_leases("a change of plan waits out the lease of a cut-off edge")

    def test_a_receipt_finds_a_check_that_the_new_quota_never_counted(self) -> None:
        self.plan("exact")
        self.put("ada", plan="trial")
        key = self.key(self.slug, owner="ada")
        edge = self.start_edge("1m")
        self.line.cut()
        self.choose("ada", "exact")
        receipt = check(edge, key, WITH_RECEIPT, cost=5)["receipt"]
        self.problem(self.app.post(REFUND, {"receipt": receipt}), 409, "check_not_recorded")
        self.report(key, 1)
        self.assertEqual(self.billed("ada"), {"exact": 5})
        self.assertEqual(self.expect(self.app.post(REFUND, {"receipt": receipt}))["refunded"], 5)
        self.assertEqual(self.billed("ada"), {})
        self.assertEqual(check(self.app, key, {})["account"]["quota"]["remaining"], 999)

    def test_a_receipt_follows_its_check_into_a_row_of_the_former_plan(self) -> None:
        for owner, later in (("idle", {}), ("busy", {"open": 9})):
            with self.subTest(owner):
                self.clock.begin_window(900)
                self.put(owner, plan="trial")
                key = self.key(self.slug, owner=owner)
                edge = self.start_edge("1m")
                self.line.cut()
                check(edge, key, {}, cost=20, meters={"emails": 8})
                self.choose(owner, "open")
                if later:
                    check(self.app, key, {}, cost=9, meters={"emails": 9}, durable=True)
                # Nearer to the change, the trial's units could stand in for any check.
                wait_past(self.clock.now() - self.clock.ahead + 2.1)
                receipt = check(edge, key, WITH_RECEIPT, cost=5, meters={"emails": 3})["receipt"]
                self.report(key, 2 + len(later))
                self.assertEqual(self.billed(owner), {"trial": 25} | later)
                self.clock.move(16)
                self.expect(self.app.post(REFUND, {"receipt": receipt}))
                self.assertEqual(self.billed(owner), {"trial": 20} | later)
                self.assertEqual(self.billed(owner, "meterLines"), {"trial": 8} | later)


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

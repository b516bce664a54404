"""A customer keeps their billing day through exceptions, imports and retention."""

import time

from harness.cases import Key, seconds_of
from harness.moved_clock import DAY
from harness.program import eventually
from retention.pruned_case import PrunedCase

from limits.limit_cases import quota
from limits.test_limit_history import StoryCase
from limits.test_plans import PlanCase

TERMS = {"plan": "pro", "billingAnchor": "2024-03-17"}


class BillingDay(PlanCase):
    def setUp(self) -> None:
        super().setUp()
        self.plan(quota=quota(1000, "month", "Europe/Madrid", lease=True))

    def test_an_exception_keeps_the_period(self) -> None:
        for more in ({}, {"window": "month"}):
            for holder in (self.key(self.home, **TERMS), self.account(**TERMS)):
                wanted = self.quota_of(holder) | {"limit": 50, "remaining": 50}
                del wanted["lease"]
                self.assertEqual(self.patch(holder, quota={"limit": 50} | more)["quota"], wanted)

    def test_an_exception_can_name_another_period(self) -> None:
        for patch, window in (
            ({"quota": quota(50)}, None),
            ({"quota": quota(50, "week")}, "week"),
            ({"quota": quota(50, "month", anchor=None)}, "month"),
            ({"quota": {"limit": 50}, "plan": None}, None),
        ):
            own = self.patch(self.key(self.home, **TERMS), **patch)["quota"]
            billing_day = "sunday" if window == "week" else None
            self.assertEqual((own["window"], own.get("anchor")), (window, billing_day))

    def test_an_anchor_alone_does_not_copy_the_limit_of_the_plan(self) -> None:
        path = f"/v1/keys/{self.account(**TERMS).id}"
        self.blames(self.root.patch(path, {"quota": {"anchor": 3}}), "/quota/limit")

    def test_imported_balances_and_leases_end_on_the_billing_day(self) -> None:
        self.clock.move_past(seconds_of("2028-02-10T00:00:00Z"))
        terms = TERMS | {"billingAnchor": "2024-01-31T23:30:00+01:00"}
        imported, key = self.imported(remaining=5, **terms), self.key(self.home, **terms)
        self.assertEqual(imported["limits"]["quota"], self.quota_of(key) | {"remaining": 5})
        for start in ("02-28T23", "03-30T22", "04-29T22"):
            end = f"2028-{start}:00:00.000Z"
            self.assertEqual(self.spend(key)["quota"]["resetsAt"], end)
            eventually(lambda: self.spend(key) and self.holds_lease(key))
            self.charge(key, 2000)
            self.clock.move_past(seconds_of(end) - 900)
            self.assertLess(self.remaining(key), 0)
            self.clock.move_past(seconds_of(end))
        self.assertEqual(self.document(imported["id"])["limits"]["quota"]["remaining"], 1000)

    def holds_lease(self, key: Key) -> bool:
        leases = self.events(key, "QuotaLeased")
        return any(seconds_of(one["data"]["until"]) > self.clock.now() for one in leases)


class BillingStory(StoryCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        case, cls.plans = cls("workspace"), f"/v1/workspaces/{cls.home}/plans"
        plan = {"slug": "pro", "quota": quota(1000, "month", "America/Santiago", lease=True)}
        case.expect(cls.root.post(cls.plans, plan), 201)
        cls.subscriber = case.key(cls.home, plan="pro", billingAnchor="2024-02-29")
        cls.customer = case.account(owner="ada", **TERMS)
        case.charge(cls.customer, 40)
        case.act(cls.customer.id, "suspend")
        case.spend(cls.subscriber)
        eventually(lambda: case.events(cls.subscriber, "QuotaLeased"))
        case.expect(cls.root.patch(f"{cls.plans}/pro", {"quota": {"window": "year"}}))
        # It begins with used units, and is never checked.
        cls.idle = case.imported(quota=quota(100), remaining=40)

    def keys(self) -> tuple[Key, ...]:
        return self.subscriber, self.customer


class AfterRemoval(PrunedCase, BillingStory):
    def test_summaries_backups_and_proofs_keep_the_period_of_each_customer(self) -> None:
        before, seq = self.documents(), self.key(self.home).document["seq"]
        self.expect(self.root.patch(f"{self.plans}/pro", {"quota": {"timeZone": "UTC"}}))
        self.assertEqual(
            [self.document(key.id, f"?asOf={seq}")["limits"] for key in self.keys()],
            [one["limits"] for one in before],
        )
        self.expect(self.root.post("/v1/erasures", {"owner": "ada"}), 202)
        self.assert_same_after_restore()
        self.assert_same_after_replay()
        self.assertEqual(self.document(self.idle["id"])["quota"]["remaining"], 40)
        leap, march = (one["limits"]["quota"] for one in self.documents())
        self.assertEqual(leap["resetsAt"], "2026-02-28T00:00:00.000Z")
        self.assertEqual((march["resetsAt"], march["remaining"]), ("2026-03-17T00:00:00.000Z", 960))
        self.assertEqual(self.refund(self.subscriber, 99)["refunded"], 1)
        for key in self.keys():
            self.assert_proved(key)
        self.assertIn("\nkeyledger_summary_mismatch 0\n", self.root.get("/metrics").body.decode())


class AccountStory(StoryCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.yearly = case.account(quota=quota(1000, "year"))
        cls.user = case.key(cls.home, account=cls.yearly.id)
        case.verify(cls.user.token, cost=300, durable=True)
        cls.clock.move(DAY)
        cls.second_day = time.gmtime(cls.clock.now()).tm_mday
        case.verify(cls.user.token, cost=500, durable=True)


class RecountAfterRemoval(PrunedCase, AccountStory):
    def test_a_refund_of_summarized_units_lowers_the_count_of_a_shorter_window(self):
        self.assertEqual(self.refund(self.user, 400)["refunded"], 400)
        self.patch(self.yearly, quota=quota(1000, "month", anchor=self.second_day))
        self.assertEqual(self.remaining(self.yearly), 900)

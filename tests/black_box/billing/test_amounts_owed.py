"""A statement says what is owed: prepaid units, trials, changes of plan and refunds."""

import datetime
from typing import Any

from harness.cases import rfc3339, wait_past
from harness.light_edge import short_leases
from harness.moved_clock import DAY, HOUR
from harness.old_ledger import OldLedgerCase
from harness.program import eventually
from limits.test_overdraft_charges import ReportSteps
from retention import aged_ledger as aged

from billing.money_model import assert_adds_up, by_environment
from billing.test_statements import DUE, MONTHLY, StatementCase, pick

SPLIT = "cost", "fromPlan", "fromCredits", "overage"
LINE = "plan", "environment", "adjustment", *SPLIT


class Reports(ReportSteps):
    """ReportSteps has its own meaning of `home`."""

    def __init__(self, case: StatementCase) -> None:
        self.case, self.home = case, case.slug
        self.start_reporter()

    def __getattr__(self, name: str) -> Any:
        return getattr(self.case, name)


class OwedCase(StatementCase):
    """Each test has a year of its own."""

    def setUp(self) -> None:
        self.slug = self.workspace()
        self.year = int(rfc3339(self.clock.now())[:4]) + 1
        self.clock.move_past(self.day(1, 10))
        self.plan("small", limit=100)

    def day(self, month: int, day: int) -> float:
        return datetime.datetime(self.year, month, day, tzinfo=datetime.UTC).timestamp()

    def use(self, cost: int, environment: str = "live") -> None:
        key = self.key(self.slug, owner="ada", environment=environment)
        self.assertEqual(self.code(key.token, cost=cost), "valid")
        # The time of a unit tells its plan.
        wait_past(self.clock.now() - self.clock.ahead + 0.001)

    def ada(self) -> Any:
        return self.expect(self.root.get(f"{self.home}/customers/ada"))

    def left(self) -> Any:
        return self.ada()["limits"]["quota"]["remaining"]

    def settled(self, owner: str = "ada") -> Any:
        eventually(lambda: all(one["final"] for one in self.of(owner)[:-1]), 30, "the postings")
        statements = self.of(owner)
        for one in statements:
            if one["lines"] is not None:
                assert_adds_up(one)
        return statements

    def assert_same_after_rebuild(self) -> None:
        before = self.settled()
        self.server.stop()
        self.start("--rebuild")
        self.server.arguments.remove("--rebuild")
        self.wait_until_recorded()
        self.assertEqual(self.of("ada"), before)


class Credits(OwedCase):
    def test_prepaid_units_are_not_owed_and_a_refund_returns_them(self) -> None:
        self.put("ada", plan="small")
        self.do("ada", "credit", units=500)
        self.clock.move_past(self.day(3, 1) - 120)
        self.use(400)
        self.clock.move_past(self.day(3, 1) + 120)
        february = self.settled()[1]
        self.assertEqual(pick([february], *SPLIT), [(400, 100, 300, 0)])
        self.do("ada", "refund", cost=400)
        self.assertEqual(self.ada()["limits"]["quota"]["credits"], 500)
        _, unchanged, march = self.settled()
        self.assertEqual(unchanged, february)
        self.assertEqual(
            pick(march["lines"], *LINE), [("small", "live", True, -400, -100, -300, 0)]
        )
        self.assert_same_after_rebuild()

    def test_only_lines_put_a_refund_under_the_environment_of_its_units(self) -> None:
        self.put("ada", quota=MONTHLY)
        self.use(10)
        self.use(100, "test")
        self.do("ada", "refund", cost=100)
        (one,) = self.settled()
        self.assertEqual(pick(one["lines"], *LINE), [(None, "live", False, 10, 10, 0, 0)])
        self.assertEqual(one["environments"], {"live": 10, "test": 100})
        self.clock.move_past(self.day(2, 1) + DUE)
        self.settled()
        self.do("ada", "refund", cost=4)
        january, february = self.settled()
        self.assertEqual(january, one | {"final": True})
        self.assertEqual(pick(february["lines"], *LINE), [(None, "live", True, -4, -4, 0, 0)])
        self.assertEqual(pick([february], "adjustments", "adjustmentsByEnvironment"), [(-4, {})])

    def test_a_keys_refund_comes_off_its_own_environment(self) -> None:
        self.put("ada", quota=MONTHLY)
        key = self.key(self.slug, owner="ada")
        self.assertEqual(self.code(key.token, cost=10), "valid")
        self.use(100, "test")
        self.expect(self.root.post(f"/v1/keys/{key.id}:refund", {"cost": 4}))
        (one,) = self.settled()
        self.assertEqual(by_environment([one], "fromPlan"), {"live": 6, "test": 100})
        self.assertEqual(
            pick([one], "cost", "environments", "adjustmentsByEnvironment"),
            [(106, {"live": 6, "test": 100}, {})],
        )
        self.clock.move_past(self.day(2, 1) + DUE)
        self.use(5, "test")
        self.settled()
        self.expect(self.root.post(f"/v1/keys/{key.id}:refund", {"cost": 5}))
        both = self.settled()
        self.assertEqual(by_environment(both, "fromPlan"), {"live": 1, "test": 105})
        self.assertEqual(pick(both[1:], "cost", "adjustmentsByEnvironment"), [(0, {})])
        self.do("ada", "refund", cost=106)
        self.assertEqual(by_environment(self.settled(), "fromPlan"), {"live": 0, "test": 0})
        self.assert_same_after_rebuild()

    def test_a_trade_adds_nothing_to_the_sums_of_usage_or_events(self) -> None:
        self.put("ada", quota=MONTHLY)
        key = self.key(self.slug, owner="ada")
        self.assertEqual(self.code(key.token, cost=10), "valid")
        self.clock.move_past(self.day(2, 1) + DUE)
        self.use(5, "test")
        self.expect(self.root.post(f"/v1/keys/{key.id}:refund", {"cost": 3}))
        events = self.expect(self.root.get(f"{self.home}/customers/ada/events?uses=true"))["items"]
        rows = [row for one in events if one["type"] == "KeysUsed" for row in one["data"]["rows"]]
        bills = [row["billed"] for row in rows]
        self.assertEqual(
            pick(bills[-1:], "environment", "unitsEnvironment", "traded"),
            [("live", "test", {"fromPlan": 3, "fromCredits": 0, "overage": 0})],
        )
        path = f"/v1/keys/{rows[-1]['keyId']}/usage?bucket=1d&since={rfc3339(self.day(1, 1))}"
        days = self.expect(self.root.get(path))["items"]
        self.assertEqual([day["cost"] for day in days if day["cost"]], [10, 2])
        self.server.stop()
        self.addCleanup(self.wait_until_recorded)
        self.addCleanup(self.start)
        aged.verify(self.server.data)
        sums = {"units": 15, "refunded": 3, "refundedLate": 0, "fromPlan": 12}
        self.assertEqual({name: sum(bill[name] for bill in bills) for name in sums}, sums)

    def test_a_recount_leaves_out_what_credits_paid(self) -> None:
        self.plan("daily", limit=10, window="day")
        self.plan("large")
        self.put("ada", plan="daily")
        self.do("ada", "credit", units=500)
        token = self.key(self.slug, owner="ada").token
        for _ in range(1100):
            self.verify(token, cost=0, durable=True)
        self.clock.move_past(self.day(2, 3))
        self.use(210)
        self.clock.move(DAY)
        self.put("ada", plan="large")
        self.assertEqual(self.left(), 1290)
        self.assertEqual(
            pick(self.settled()[1]["plans"], "plan", *SPLIT),
            [("daily", 210, 10, 200, 0), ("large", 0, 0, 0, 0)],
        )

    def test_a_prepaid_debt_outlasts_a_daily_plan_and_its_payment_is_an_adjustment(self) -> None:
        self.plan("prepaid", limit=100, window="never")
        self.plan("daily", limit=10, window="day")
        self.put("ada", plan="prepaid")
        self.do("ada", "charge", cost=130)
        self.clock.move_past(self.day(2, 3))
        self.assertEqual(pick(self.settled()[:1], *SPLIT), [(130, 100, 0, 30)])
        self.put("ada", plan="daily")
        self.put("ada", plan="prepaid")
        self.assertEqual(self.left(), -30)
        self.do("ada", "credit", units=50)
        self.assertEqual(self.left(), 20)
        self.assertEqual(
            pick(self.settled()[1]["lines"], *LINE), [("prepaid", None, True, 0, 0, 30, -30)]
        )

    def test_a_daily_plan_does_not_refill_a_plain_account(self) -> None:
        self.plan("daily", limit=10, window="day")
        body = {"name": "shared", "environment": "live", "plan": "small"}
        account = aged.ok(self.root.post(f"{self.home}/accounts", body))["id"]
        token = self.key(self.slug, account=account).token
        self.assertEqual(self.code(token, cost=100), "valid")
        self.clock.move(2 * DAY)
        for plan in ("daily", "small"):
            self.expect(self.root.patch(f"/v1/keys/{account}", {"plan": plan}))
        self.assertEqual(self.code(token), "quota_exceeded")


class Plans(OwedCase):
    def test_a_downgrade_on_the_last_day_shows_both_plans(self) -> None:
        self.plan("large", limit=100_000)
        self.put("ada", plan="large")
        self.use(90_000)
        self.clock.move_past(self.day(1, 31))
        self.put("ada", plan="small")
        self.clock.move_past(self.day(2, 1) + DUE)
        january = self.settled()[0]
        self.assertEqual(pick([january], "plan", "included", "overage"), [("small", 100, 0)])
        large, small = january["plans"]
        self.assertEqual(
            pick([large, small], "plan", "included", "fromPlan"),
            [("large", 100_000, 90_000), ("small", 100, 0)],
        )
        self.assertEqual(
            [large["from"], large["until"], small["from"][5:10], small["until"]],
            [january["from"], small["from"], "01-31", january["until"]],
        )

    def test_the_status_is_that_at_the_end_of_each_period(self) -> None:
        expected = {
            "idle": ["active", "active"],
            "lapsed": ["expired", "expired"],
            "ending": ["active", "expired"],
            "blocked": ["suspended", "active"],
            "gone": ["closed"],
        }
        for owner in expected:
            self.put(owner, plan="small")
        self.put("lapsed", expiresAt="14d")
        self.put("ending", expiresAt=rfc3339(self.day(2, 1)))
        self.do("blocked", "suspend")
        self.do("gone", "close")
        self.assertEqual(self.of("lapsed")[0]["status"], "active")
        self.clock.move_past(self.day(2, 1))
        self.do("blocked", "resume")
        self.clock.move(DUE)
        found = {owner: [one["status"] for one in self.settled(owner)] for owner in expected}
        self.assertEqual(found, expected)

    def test_eight_hours_in_another_zone_join_the_next_period(self) -> None:
        self.plan("west", timeZone="America/Los_Angeles")
        self.put("ada", plan="small", nextPlan="west")
        self.use(40)
        period = {"from": rfc3339(self.day(2, 1)), "until": rfc3339(self.day(3, 1) + 8 * HOUR)}
        for hour, left in ((1, 600), (9, 200)):
            self.clock.move_past(self.day(2, 1) + hour * HOUR)
            self.use(400)
            self.assertEqual((self.left(), self.ada()["period"]), (left, period))
            self.assertEqual(self.put("ada", nextPlan="small")["nextPlanAt"], period["until"])
        self.do("ada", "refund", cost=500)
        self.assertEqual(self.left(), 700)
        self.assertEqual(
            pick(self.settled()[1:], "from", "until", "cost", "adjustments"),
            [(*period.values(), 300, 0)],
        )


class LateReports(OwedCase):
    election = short_leases("changes wait out the lease of the edge that was killed")

    def test_a_trials_units_stay_the_trials_after_the_statement_is_final(self) -> None:
        self.plan("trial", limit=100)
        self.plan("paid")
        self.put("ada", plan="trial", expiresAt="14d")
        reports = Reports(self)
        late = reports.row(self.key(self.slug, owner="ada", environment="test"), 4)
        self.use(90)
        self.put("ada", plan="paid", expiresAt=None)
        self.use(7)
        self.clock.move_past(self.day(2, 1) + DUE)
        january = self.settled()[0]
        self.assertEqual(pick(january["plans"], "plan", "cost"), [("trial", 90), ("paid", 7)])
        self.do("ada", "refund", cost=10)
        reports.report(late)
        self.assertEqual(
            pick(self.settled()[1]["lines"], "plan", "environment", "adjustment", "cost"),
            [("paid", "live", True, -7), ("trial", "live", True, -3), ("trial", "test", True, 4)],
        )


class OldStatementsCase(OldLedgerCase, OwedCase):
    """It is 3 February. Ada used 7 units in January and 5 today, which format 5 didn't split."""

    recording = "statements"

    def setUp(self) -> None:
        self.slug, self.year = self.notes["slug"], self.notes["year"]


class OlderLedger(OldStatementsCase):
    def test_the_split_begins_with_the_first_period_without_older_units(self) -> None:
        names = "fromPlan", "fromCredits", "overage", "status", "plans", "lines"
        before = self.notes["statements"]
        self.assertEqual(pick(before, *names), [(None,) * 6] * 3)
        self.assertEqual(before[1]["until"], rfc3339(self.day(2, 1) + 8 * HOUR))
        self.wait_until_recorded()
        self.assertEqual(self.of("ada"), before)
        self.assertEqual(self.ada()["period"]["from"], before[2]["from"])
        self.use(6)
        self.do("idle", "charge", cost=3)
        self.clock.move_past(self.day(3, 3))
        self.use(7)
        self.assertEqual(pick(self.settled()[2:], "cost", "fromPlan"), [(11, None), (7, 7)])
        self.assertEqual(pick(self.settled("idle"), "fromPlan"), [(None,), (3,), (0,)])
        self.assert_same_after_rebuild()

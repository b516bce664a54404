"""Meters in statements, usage and refusals, also after retention."""

import collections
import csv
import io
from typing import Any

from harness.cases import rfc3339, wait_past
from harness.moved_clock import DAY, HOUR
from harness.program import eventually, run_program
from retention import aged_ledger as aged

from billing.stripe_mock import Stripe, run_script, serve
from billing.test_amounts_owed import SPLIT, OwedCase
from billing.test_statements import DUE, pick

LINE = "meter", "plan", "adjustment", *SPLIT


def named(meter: str, limit: int, window: str = "month", **more: Any) -> dict[str, Any]:
    return {"kind": "quota", "meter": meter, "limit": limit, "window": window} | more


class MeterCase(OwedCase):
    def open_shop(self) -> None:
        self.expect(self.root.patch(self.home, {"meters": {"emails": {}, "search": {}}}))
        self.put("ada")
        self.live = self.key(self.slug, owner="ada")

    def choose(self, slug: str, **limits: Any) -> None:
        aged.ok(self.root.post(f"{self.home}/plans", {"slug": slug, "namedLimits": limits}))
        self.put("ada", plan=slug)

    def send(self, cost: int = 1, **meters: int) -> None:
        body = {"meters": meters} if meters else {}
        self.assertEqual(self.code(self.live.token, cost=cost, durable=True, **body), "valid")
        wait_past(self.clock.now() - self.clock.ahead + 0.001)

    def meters_used(self, key: str) -> list[Any]:
        usage = self.expect(self.root.get(f"/v1/keys/{key}/usage?bucket=1d&since=-40d"))
        return [one.get("meters") for one in (*usage["items"], usage)]


class Statements(MeterCase):
    def setUp(self) -> None:
        super().setUp()
        self.open_shop()

    def test_payments_and_refunds_stand_under_the_plan_of_their_units(self) -> None:
        self.assertFalse({"meters", "meterLines"} & self.of("ada")[0].keys())
        self.choose("trial", mail=named("emails", 10, "never", overage=100))
        self.send(emails=30, search=2)
        self.choose("pro", mail=named("emails", 15, "never", overage=100))
        self.do("ada", "credit", units=4, meter="emails")
        self.send(emails=9)
        self.do("ada", "refund", meters={"emails": 2})
        self.clock.move_past(self.day(2, 1) + DUE)
        january, _ = self.settled()
        self.assertEqual(pick([january], "credits", "refunded", *SPLIT), [(0, 0, 2, 2, 0, 0)])
        self.assertEqual(pick(january["meters"].values(), *SPLIT), [(37, 15, 4, 18), (2, 2, 0, 0)])
        self.do("ada", "credit", units=3, meter="emails")
        self.do("ada", "refund", meters={"emails": 8})
        unchanged, february = self.settled()
        self.assertEqual(unchanged, january)
        self.assertEqual(
            pick(february["meterLines"], *LINE),
            [("emails", "pro", True, -7, 0, 0, -7), ("emails", "trial", True, -1, 0, 3, -4)],
        )
        self.assertEqual(february["meters"]["emails"]["adjustments"], -8)
        self.assert_same_after_rebuild()

    def test_a_named_quota_on_cost_is_included_if_its_window_is_the_period(self) -> None:
        def included() -> Any:
            return self.of("ada")[-1]["included"]

        self.choose("daily", units=named("cost", 5, "day"))
        self.assertIsNone(included())
        self.choose("mail", units=named("emails", 7))
        self.assertIsNone(included())
        self.choose("denver", units=named("cost", 9, timeZone="America/Denver"))
        self.assertIsNone(included())
        self.choose("pro", units=named("cost", 100, overage=50), daily=named("cost", 900, "day"))
        self.send(120)
        self.assertEqual(pick(self.of("ada"), "included", "overage"), [(100, 20)])
        larger = {"namedLimits": {"units": named("cost", 200)}}
        self.expect(self.root.patch(f"{self.home}/plans/pro", larger))
        self.send(3)
        self.put("ada", namedLimits={"units": {"limit": 300}})
        self.send(4)
        self.do("ada", "refund", cost=5)
        spans = pick(self.of("ada")[-1]["plans"][-3:], "included", "cost")
        self.assertEqual(spans, [(100, 120), (200, 2), (300, 0)])
        self.put("ada", billingAnchor=f"{self.year}-01-05")
        self.assertEqual(included(), 300)
        self.clock.move_past(self.day(2, 5) + DUE)
        self.assert_same_after_rebuild()

    def test_a_paid_month_that_starts_as_the_next_plan_has_no_units_of_the_trial(self) -> None:
        for slug, limit in (("trial", 200), ("welcome", 1000), ("pro", 1000)):
            quota = {"limit": limit, "window": "month", "timeZone": "Asia/Tokyo"}
            mail = named("emails", limit, overage=500, timeZone="Asia/Tokyo")
            plan = {"slug": slug, "quota": quota, "namedLimits": {"mail": mail}}
            aged.ok(self.root.post(f"{self.home}/plans", plan))
        self.put("ada", plan="trial", billingAnchor=f"{self.year}-01-05")
        self.send(200, emails=200)
        later = self.clock.now() + 26 * HOUR
        self.put("ada", plan="welcome", nextPlan="pro", billingAnchor=rfc3339(later))
        self.send(30, emails=30)
        self.clock.move_past(later)
        self.assertEqual(self.left(), 1000)
        self.send(1000, emails=1000)
        statements = self.settled()[-3:]
        self.assertEqual(
            pick(statements, "plan", "cost", "overage"),
            [("trial", 200, 0), ("welcome", 30, 0), ("pro", 1000, 0)],
        )
        self.assertEqual(
            pick(statements[-1]["meterLines"], *LINE), [("emails", "pro", False, 1000, 1000, 0, 0)]
        )

    def overage_billed(self) -> list[Any]:
        return [pick(one.get("meterLines", []), "overage") for one in self.settled()]

    def test_a_next_plan_inside_the_window_waives_nothing(self) -> None:
        for slug, limit in (("large", 100), ("pro", 10)):
            self.choose(slug, mail=named("emails", limit, overage=20, timeZone="America/Denver"))
        self.send(emails=30)
        self.put("ada", nextPlan="large")
        self.clock.move_past(self.day(2, 1) + DUE)
        self.assertEqual(self.overage_billed(), [[(20,)], []])
        self.assertEqual(self.ada()["limits"]["namedLimits"]["mail"]["remaining"], 70)

    def test_a_new_billing_day_waives_nothing_and_nor_does_an_upgrade_after_it(self) -> None:
        self.choose("pro", mail=named("emails", 10, overage=100))
        self.send(emails=10)
        self.clock.move_past(self.day(1, 20))
        self.send(emails=25)
        self.put("ada", billingAnchor=f"{self.year}-01-15")
        self.clock.move(DUE)
        self.assertEqual(self.overage_billed(), [[(25,)], []])
        self.send(emails=5)
        self.choose("large", mail=named("emails", 100))
        self.assertEqual(self.overage_billed(), [[(25,)], [(0,)]])

    def test_a_quota_on_cost_splits_the_statement_itself(self) -> None:
        self.send(cost=7)
        self.choose("pro", units=named("cost", 10, overage=50), calls=named("checks", 2))
        self.send(cost=9)
        self.do("ada", "credit", units=2)
        (one,) = self.settled()
        self.assertEqual(pick([one], "credits", *SPLIT), [(2, 16, 10, 2, 4)])
        self.assertEqual(pick(one["meterLines"], *LINE), [("checks", "pro", False, 1, 1, 0, 0)])
        self.assertEqual(self.code(self.live.token), "quota_exceeded")

    def test_an_upgrade_to_the_other_kind_of_quota_pays_the_overage(self) -> None:
        self.put("ada", plan="small")
        self.do("ada", "charge", cost=130)
        self.choose("pro", units=named("cost", 200, overage=500))
        self.send(cost=120)
        self.assertEqual(pick(self.settled(), *SPLIT), [(250, 200, 0, 50)])
        self.plan("large", limit=240)
        self.put("ada", plan="large")
        self.assertEqual(pick(self.settled(), *SPLIT), [(250, 240, 0, 10)])
        self.assertEqual(self.left(), -10)

    def test_what_an_adopted_quota_had_covered_takes_no_credits_later(self) -> None:
        self.expect(self.root.patch(self.home, {"requireCustomer": False}))
        key = self.key(self.slug, owner="bob", quota={"limit": 100, "window": "month"})
        self.assertEqual(self.code(key.token, cost=80), "valid")
        self.put("bob")
        self.do("bob", "credit", units=50)
        self.choose("pro", units=named("cost", 10))
        self.put("bob", plan="pro")
        limits = self.expect(self.root.get(f"{self.home}/customers/bob"))["limits"]["namedLimits"]
        self.assertEqual(pick(limits.values(), "used", "credits", "overageUsed"), [(80, 50, 0)])

    def test_a_receipt_from_before_a_move_leaves_the_later_units_refundable(self) -> None:
        self.choose("pro", mail=named("emails", 100))
        self.put("bob", plan="pro")
        emails, path = {"meters": {"emails": 5}}, f"/v1/keys/{self.live.id}"
        body = emails | {"token": self.live.token}
        verdict = self.root.post("/v1/verify", body, headers={"X-Keyledger-Receipt": "true"}).json
        self.expect(self.root.patch(path, {"owner": "bob"}))
        self.send(emails=5)
        for answer in (
            self.root.post("/v1/verify:refund", {"receipt": verdict["receipt"]}),
            self.root.post(f"{path}:refund", emails),
        ):
            self.assertEqual(self.expect(answer)["meters"], {"emails": 5})

    def test_the_command_line_and_stripe_get_each_meter(self) -> None:
        self.choose("pro", mail=named("emails", 10, overage=100))
        self.send(emails=30)
        self.clock.move_past(self.day(2, 1) + DUE)
        self.settled()
        login = {"KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}"}
        login |= {"KEYLEDGER_TOKEN": self.server.root_token}
        home = "--workspace", self.slug
        table, text = (
            run_program("statements", "list", *home, "-o", form, environment=login).stdout
            for form in ("table", "csv")
        )
        self.assertIn("emails=30 (overage 20)", table)
        (row,) = csv.DictReader(io.StringIO(text))
        self.assertEqual(list(row)[-17:-15], ["adjustmentsOverage", "meters.emails.cost"])
        self.assertEqual(list(row.values())[-16:], ["30", "10", "0", "20"] + ["0"] * 12)
        stripe = serve(self, Stripe(self.clock))
        stripe.meters["mail"] = collections.Counter()
        options = [*home, "--state", self.server.directory / "stripe.db"]
        options += ["--start", rfc3339(self.day(1, 1)), "--overage", "emails=mail"]
        done = run_script(stripe, [*options, "--skip-meter", "search"], login)
        self.assertEqual((done.returncode, stripe.meters), (0, {"mail": {"ada": 20}}), done.stderr)

    def test_a_refusal_names_its_limit_until_that_has_room(self) -> None:
        self.choose("pro", mail=named("emails", 10, overage=5))
        self.send(emails=14)
        self.assertEqual(self.code(self.live.token, meters={"emails": 2}), "quota_exceeded")

        def causes() -> Any:
            return self.expect(self.root.get(f"{self.home}/usage:refusals?owner=ada"))["causes"]

        eventually(causes)
        (cause,) = causes()
        self.assertEqual(pick([cause], "exceeded", "by", "resolved"), [("mail", "account", False)])
        self.assertEqual(pick([cause["quota"]], "used", "total", "remaining"), [(14, 15, 1)])
        self.assertEqual(cause["heaviest"]["used"], 14)
        self.do("ada", "credit", units=9, meter="emails")
        self.assertTrue(causes()[0]["resolved"])


class Retention(MeterCase):
    def setUp(self) -> None:
        """Stays in its year, because a jump of the clock would pause removals."""
        self.slug = self.workspace()
        self.open_shop()

    def test_summaries_serve_usage_recounts_and_refunds(self) -> None:
        self.choose("daily", mail=named("emails", 10, "day", overage=100))
        self.do("ada", "credit", units=4, meter="emails")
        for cost in (0, 1, 5):
            self.send(cost, emails=6)
        self.clock.move(DAY)
        last = self.root.post(f"{self.home}/customers/ada:charge", {"meters": {"emails": 3}}).seq
        aged.begin(self.root)
        for _ in range(2):
            self.clock.move(DAY)
            eventually(lambda: aged.summary_day(self.root) == rfc3339(self.clock.now())[:10], 30)
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, last), 30, "the removal")
        self.assertEqual(self.meters_used(self.live.id), [{"emails": 18}] * 2)
        self.assertEqual(self.meters_used(self.ada()["id"]), [{"emails": n} for n in (18, 3, 21)])
        self.choose("monthly", mail=named("emails", 100), calls=named("checks", 100))
        limits = self.ada()["limits"]["namedLimits"]
        self.assertEqual(
            pick([limits["mail"], limits["calls"]], "used", "remaining"), [(21, 83), (3, 97)]
        )
        refund = self.root.post(f"/v1/keys/{self.live.id}:refund", {"meters": {"emails": 50}})
        self.assertEqual(self.expect(refund)["meters"], {"emails": 18})
        self.assertEqual(self.ada()["limits"]["meterCredits"], {"emails": 4})
        (one,) = self.settled()
        self.assertEqual(pick(one["meterLines"], *LINE), [("emails", "daily", False, 3, 3, 0, 0)])
        self.assert_same_after_rebuild()
        self.server.stop()
        aged.verify(self.server.data)

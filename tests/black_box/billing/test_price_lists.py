"""Sells each of tools/price-lists/ for two months, through the Python library and a light edge."""

import collections
import datetime
import pathlib
import sys

from harness.cases import MovedClockCase, seconds_of
from harness.light_edge import LightEdge, make_group, short_leases, url_of
from harness.moved_clock import DAY, HOUR
from harness.program import eventually, run_program

TOOLS = pathlib.Path(__file__).resolve().parents[3] / "tools"
sys.path.append(str(TOOLS / "clients" / "python"))
from keyledger import Keyledger  # noqa: E402

OWNER, VALID = "customer-42", "valid"


def over_quota(limit):
    return "quota_exceeded", limit


def over_rate(limit):
    return "rate_limited", limit


def outcome(verdict):
    return VALID if verdict["valid"] else (verdict["code"], verdict.get("exceeded"))


def split(sums):
    return sums["cost"], sums["fromPlan"], sums["fromCredits"], sums["overage"]


class PriceLists(MovedClockCase):
    election = short_leases("the edge learns each move of the clock when it renews its lease")

    def open_shop(self, price_list, workspace, scopes=()):
        """Begins on the next first of December, so that both months have 31 days."""
        year = datetime.datetime.fromtimestamp(self.clock.now(), datetime.UTC).year
        self.month = seconds_of(f"{year}-12-01T01:00:00Z")
        self.clock.move_to(self.month)
        self.home, self.allowed = workspace, 0
        admin = {"KEYLEDGER_URL": url_of(self.server), "KEYLEDGER_TOKEN": self.server.root_token}
        file = TOOLS / "price-lists" / f"{price_list}.yaml"
        for flag in ("--yes", "--dry-run"):  # which fails if it finds a difference
            done = run_program("apply", "--file", file, flag, environment=admin)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.own = self.key(workspace, owner=OWNER, scopes=list(scopes))
        self.timer = self.key(self.workspace(), rateLimit={"limit": 10**6, "window": "1s"})
        group = make_group(self.server, workspace, [workspace, self.timer.document["workspace"]])
        edge = LightEdge(self.server, group, environment=self.clock.environment)
        self.addCleanup(edge.close)
        self.edges = [edge]
        self.app = Keyledger(url_of(edge.start()), timeout=30)
        self.seller = Keyledger(url_of(self.server), self.server.root_token, timeout=30)
        self.addCleanup(self.app.close)
        self.addCleanup(self.seller.close)

    def verdict(self, token=None, **options):
        verdict = self.app.verify(token or self.own.token, workspace=self.home, **options)
        self.allowed += verdict["valid"]
        return verdict

    def check(self, wanted, **options):
        verdict = self.verdict(**options)
        self.assertEqual(outcome(verdict), wanted, verdict)

    def checks(self, count, **options):
        return collections.Counter(outcome(self.verdict(**options)) for _ in range(count))

    def patient_check(self, wanted, **options):
        """Waits out a limit of one second, as a client would."""

        def unless_too_fast():
            verdict = self.verdict(**options)
            return verdict["code"] != "rate_limited" and outcome(verdict)

        self.assertEqual(eventually(unless_too_fast, 20, "the next second"), wanted)

    def assert_checks_per_second(self, limit):
        """Counts those that are allowed between the denials of two seconds that follow."""
        last_reset, allowed = 0, 0
        for _ in range(100_000):
            verdict = self.verdict(cost=0)
            if verdict["valid"]:
                allowed += 1
                continue
            self.assertEqual(verdict["code"], "rate_limited")
            reset = verdict["account"]["rateLimit"]["reset"]
            if reset == last_reset + 1 and allowed:
                return self.assertEqual(allowed, limit)
            if allowed:
                last_reset, allowed = reset, 0
        return self.fail("no second was full")

    def statements(self):
        return self.seller.customer_statements(self.home, OWNER)["items"]

    def wait_for_reports(self):
        self.wait_until_recorded()
        self.assertEqual(sum(one["allowed"] for one in self.statements()), self.allowed)

    def wait_until_edge_shows(self, **figures):
        """With an overdraft, the edge and the leader take a moment to hear of each other."""

        def has_heard():
            monthly = self.verdict(meters={"emails": 0})["namedLimits"]["monthly"]
            return figures.items() <= monthly.items()

        self.wait_for_reports()
        eventually(has_heard, 20, f"{figures} at the edge")

    def go_to(self, moment):
        def has_followed():
            return self.app.verify(self.timer.token)["rateLimit"]["reset"] > moment + 1

        self.wait_for_reports()
        self.clock.move_to(moment + 1)
        eventually(has_followed, 20, "the new time at the edge")

    def next_window(self, seconds):
        self.go_to((self.clock.now() // seconds + 1) * seconds)

    def end_month(self):
        self.month += 31 * DAY
        self.go_to(self.month)
        eventually(lambda: self.statements()[1]["final"], 20, "a final statement")
        return self.statements()[1]

    def assert_month(self, meters):
        """Each meter has its cost, and the parts from the plan, from credits and of overage."""
        statement = self.end_month()
        self.assertEqual({name: split(sums) for name, sums in statement["meters"].items()}, meters)
        return statement

    def set_cap_in_portal(self, meter, units):
        session = self.seller.create_portal_session(self.home, owner=OWNER)
        page = self.server.client(session["token"])
        self.addCleanup(page.close)
        return page.patch(
            f"/portal/{self.home}/v1/customer", {"overageCaps": {meter: units}}
        ).status

    def test_1_one_request_a_second_and_2000_a_month(self):
        self.open_shop("flat", "weather")
        self.assert_checks_per_second(1)
        self.patient_check(VALID, cost=1999)
        self.patient_check(VALID)
        self.patient_check(over_quota("account-quota"))
        self.assertEqual(split(self.end_month()), (2000, 2000, 0, 0))
        self.patient_check(VALID, cost=700)
        self.assertEqual(split(self.end_month()), (700, 700, 0, 0))

    def test_2_emails_have_a_daily_and_a_monthly_quota(self):
        self.open_shop("daily-and-monthly", "mail")
        self.assert_checks_per_second(5)
        for _ in range(30):
            self.patient_check(VALID, meters={"emails": 98})
            self.patient_check(over_quota("daily"), meters={"emails": 3})
            self.patient_check(VALID, meters={"emails": 2})
            self.next_window(DAY)
        self.patient_check(over_quota("monthly"), meters={"emails": 1})
        self.patient_check(VALID)
        self.assert_month({"emails": (3000, 3000, 0, 0)})
        self.patient_check(over_quota("daily"), meters={"emails": 101})
        self.patient_check(VALID, meters={"emails": 100})
        self.assert_month({"emails": (100, 100, 0, 0)})

    def test_3_overage_ends_at_the_sellers_cap_or_at_the_customers(self):
        self.open_shop("overage", "post")
        self.assertEqual(self.checks(20, meters={"emails": 5}), {VALID: 20})
        self.wait_until_edge_shows(remaining=49_900)
        self.check(VALID, meters={"emails": 249_900})
        self.wait_until_edge_shows(overageUsed=200_000)
        self.check(over_quota("monthly"), meters={"emails": 1})
        self.assert_month({"emails": (250_000, 50_000, 0, 200_000)})

        self.assertEqual(self.set_cap_in_portal("emails", 200_001), 400)
        self.assertEqual(self.set_cap_in_portal("emails", 1015), 204)
        self.seller.credit_customer(self.home, OWNER, 400, meter="emails")
        self.wait_until_edge_shows(remaining=50_400, overage=1015)
        self.check(over_quota("monthly"), meters={"emails": 51_416})
        self.check(VALID, meters={"emails": 51_415})
        self.assert_month({"emails": (51_415, 50_000, 400, 1015)})

    def test_4_searches_have_a_rate_of_their_own(self):
        self.open_shop("separate-search", "code", ["search:read"])
        search, full_minute = {"scopes": ["search:read"]}, {VALID: 30, over_rate("search"): 5}
        self.next_window(HOUR)
        self.assertEqual(self.checks(35, **search), full_minute)
        self.assertEqual(self.checks(5010), {VALID: 5000, over_rate("hourly"): 10})
        self.next_window(60)
        self.assertEqual(self.checks(35, **search), full_minute)
        self.assertEqual(self.assert_month({"search": (60, 60, 0, 0)})["cost"], 5060)
        self.assertEqual(self.checks(7, **search) + self.checks(40), {VALID: 47})
        self.assertEqual(self.assert_month({"search": (7, 7, 0, 0)})["cost"], 47)

    def test_5_each_model_limits_requests_and_tokens(self):
        def prompt(model, tokens):
            return {"meters": {f"{model}-requests": 1, f"{model}-tokens": tokens}}

        self.open_shop("model-limits", "models")
        for _ in range(2):
            self.next_window(60)
            outcomes = self.checks(6, **prompt("large", 100))
            self.assertEqual(outcomes, {VALID: 5, over_rate("large-rpm"): 1})
        self.next_window(60)
        self.check(over_quota("large-rpd"), **prompt("large", 100))
        self.check(VALID, **prompt("small", 20_000))
        self.check(over_quota("small-tpm"), **prompt("small", 1))
        used = {"large-requests": 10, "large-tokens": 1000}
        used |= {"small-requests": 1, "small-tokens": 20_000}
        self.assert_month({name: (units, units, 0, 0) for name, units in used.items()})

        for output, limit in ((11_500, "medium-tpm"), (87_000, "medium-tpd")):
            self.check(VALID, **prompt("medium", 1000))
            self.seller.charge(self.own.id, meters={"medium-tokens": output})
            self.check(over_quota(limit), **prompt("medium", 0))
            self.next_window(60)
        self.check(over_quota("medium-tpd"), **prompt("medium", 0))
        self.next_window(DAY)
        self.check(VALID, **prompt("medium", 1000))
        tokens = (101_500, 101_000, 0, 500)
        self.assert_month({"medium-requests": (3, 3, 0, 0), "medium-tokens": tokens})

    def test_6_spending_is_capped_across_models(self):
        def complete(model, price, read, written):
            """An output token costs five times as much as one of input."""
            self.check(VALID, meters={f"{model}-input": read, "spend": read * price})
            output = {f"{model}-output": written, "spend": written * price * 5}
            self.seller.charge(self.own.id, meters=output)
            return {f"{model}-input": (read, read, 0, 0)} | {
                f"{model}-output": (written, written, 0, 0)
            }

        self.open_shop("spending-cap", "tokens")
        tokens = complete("small", 1, 10_000_000, 3_000_000)
        tokens |= complete("large", 15, 2_000_000, 600_000)
        self.check(over_quota("budget"), meters={"small-input": 1, "spend": 1})
        self.assert_month(tokens | {"spend": (100_000_000, 0, 0, 100_000_000)})
        self.assertEqual(self.set_cap_in_portal("spend", 20_000_000), 204)
        tokens = complete("large", 15, 1_000_000, 80_000)
        self.check(over_quota("budget"), meters={"spend": 0})
        self.assert_month(tokens | {"spend": (21_000_000, 0, 0, 21_000_000)})

    def test_7_each_product_has_its_rate_free_amount_and_line(self):
        self.open_shop("three-products", "maps", ["tiles:read", "places:read", "routes:read"])
        for _ in range(2):
            self.next_window(60)
            for product, cost in (("tiles", 10_000), ("places", 300), ("routes", 60)):
                outcomes = self.checks(12, scopes=[f"{product}:read"], cost=cost)
                self.assertEqual(outcomes, {VALID: 10, over_rate(f"{product}-rate"): 2})
        tiles, places = (200_000, 200_000, 0, 0), (6000, 5000, 0, 1000)
        self.assert_month({"tiles": tiles, "places": places, "routes": (1200, 1000, 0, 200)})
        self.assertEqual(self.checks(25, scopes=["routes:read"]), {VALID: 25})
        self.assert_month({"routes": (25, 25, 0, 0)})

    def test_8_credits_buy_premium_features_and_test_keys_are_free(self):
        self.open_shop("prepaid", "data", ["basic:read", "premium:read"])
        test_key = self.key(self.home, owner=OWNER, environment="test")
        premium, withheld = {"scopes": ["premium:read"]}, ("insufficient_scope", None)
        self.check(withheld, **premium)
        outcomes = self.checks(103, scopes=["basic:read"])
        self.assertEqual(outcomes, {VALID: 100, over_quota("account-quota"): 3})
        eventually(lambda: self.verdict(test_key.token, cost=5000)["valid"], 20, "a free check")
        self.seller.update_customer(self.home, OWNER, nextPlan="prepaid")
        self.assertEqual(split(self.end_month()), (100, 100, 0, 0))

        self.check(over_quota("account-quota"), **premium)
        self.seller.credit_customer(self.home, OWNER, 500)
        outcomes = self.checks(6, cost=100, **premium)
        self.assertEqual(outcomes, {VALID: 5, over_quota("account-quota"): 1})
        self.seller.update_customer(self.home, OWNER, plan="free")
        self.check(withheld, **premium)
        self.assertEqual(split(self.end_month()), (500, 0, 500, 0))

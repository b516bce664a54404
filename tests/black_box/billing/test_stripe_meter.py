"""tools/billing/stripe_meter.py, between a real server and a mock of Stripe."""

import urllib.parse

from harness.cases import seconds_of
from harness.moved_clock import HOUR
from harness.old_ledger import OldLedgerCase
from harness.program import eventually
from limits.limit_cases import LimitCase, quota

from billing.stripe_mock import Stripe, run_script, serve

START = ("--start", "2025-09-01T00:00:00Z")


class MeterCase(LimitCase):
    """A class has one test, because its clock must start in September."""

    def setUp(self):
        super().setUp()
        self.stripe = serve(self, Stripe(self.clock))
        self.shop = f"/v1/workspaces/{self.home}"

    def run_job(self, *more, status=0):
        environment = {"KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}"}
        environment |= {"KEYLEDGER_TOKEN": self.server.root_token}
        options = ["--workspace", self.home, "--state", self.server.directory / "stripe.db"]
        done = run_script(self.stripe, [*options, "--free", "test", *more], environment)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def put(self, owner, status=201, **fields):
        self.expect(self.root.put(f"{self.shop}/customers/{owner}", fields), status)

    def do(self, owner, action, **body):
        self.expect(self.root.post(f"{self.shop}/customers/{owner}:{action}", body))

    def use(self, owner, units, environment="live"):
        self.charge(self.key(self.home, owner=owner, environment=environment), units)

    def plan(self, slug, limit):
        body = {"slug": slug, "quota": quota(limit, "month")}
        self.expect(self.root.post(f"{self.shop}/plans", body), 201)

    def begin(self, month):
        self.clock.move_to(seconds_of(f"{month}-01T00:05:00Z"))

        def are_final():
            items = self.expect(self.root.get(f"{self.shop}/statements"))["items"]
            return all(item["final"] for item in items)

        eventually(are_final, 20, "final statements")


class Meter(MeterCase):
    def test_each_unit_is_on_one_invoice_whatever_fails(self):
        keys = {}
        for owner in ("a &b", "repeated", "in doubt", "never arrived", "refused"):
            self.expect(
                self.root.put(f"{self.shop}/customers/{urllib.parse.quote(owner)}", {}), 201
            )
            keys[owner] = self.key(self.home, owner=owner)
            self.charge(keys[owner], 400)
        self.charge(self.key(self.home, owner="a &b", environment="test"), 7)
        self.assertIn("--start", self.run_job(status=1))
        self.run_job(*START)

        self.begin("2025-10")
        faults = {"repeated": "lost", "in doubt": "lost", "never arrived": 503, "refused": 429}
        self.stripe.faults = faults
        self.assertEqual(self.run_job(status=1).count("stmt_"), 4)
        del faults["repeated"]
        self.assertEqual(len(self.run_job(status=1).splitlines()), 3)
        faults.clear()
        self.clock.move(25 * HOUR)
        self.assertEqual(self.run_job(status=1).count("Stripe may have it"), 2)
        items = self.expect(self.root.get(f"{self.shop}/statements"))["items"]
        ids = {item["owner"]: item["id"] for item in items}
        said = self.run_job("--sent", ids["in doubt"], "--resend", ids["never arrived"])
        self.assertIn(f"{ids['never arrived']} (400 units): sent late", said)

        self.refund(keys["a &b"], 300)
        self.begin("2025-11")
        self.run_job()
        self.charge(keys["a &b"], 1000)
        self.begin("2025-12")
        self.run_job()
        self.clock.move(25 * HOUR)
        self.run_job(*START)
        expected = {"a &b": {"2025-09": 400, "2025-11": 700}}
        expected |= {"repeated": {"2025-09": 400}, "in doubt": {"2025-09": 400}}
        expected |= {"never arrived": {"2025-10": 400}, "refused": {"2025-10": 400}}
        self.assertEqual(self.stripe.invoices(), expected)


class OlderLedger(OldLedgerCase, MeterCase):
    """In September, `early` and `late` each used 10 live and 100 test units in format 5."""

    recording = "invoices"

    def workspace(self):
        return self.notes["slug"]

    def test_statements_without_a_split_are_held_and_give_no_refund_of_free_units(self):
        self.wait_until_recorded()
        self.assertIn("no environment 'tset'", self.run_job(*START, "--free", "tset", status=1))
        self.assertIn("no plan 'basci'", self.run_job(*START, "--skip-plan", "basci", status=1))
        self.assertEqual(self.run_job(*START, "--skip-plan", "basic", status=1).count("held,"), 2)
        self.assertEqual(self.stripe.invoices(), {})
        self.run_job("--bill-held")
        self.do("late", "refund", cost=100)
        for owner in ("prepaid", "early", "late"):
            self.use(owner, 400)

        self.begin("2025-11")
        # The refund of older units leaves that customer's October without a split too.
        self.assertIn("1 of the statements can't tell prepaid units apart", self.run_job())
        expected = {"prepaid": {"2025-10": 100}, "early": {"2025-10": 400}}
        expected |= {"late": {"2025-09": 10, "2025-10": 390}}
        self.assertEqual(self.stripe.invoices(), expected)


class Split(MeterCase):
    def test_prepaid_trial_and_test_units_stay_off_the_invoice(self):
        options = (*START, "--skip-plan", "trial", "--skip-expired")
        self.plan("trial", 100)
        self.plan("basic", 100)
        self.plan("pro", 1000)
        for owner in ("prepaid", "refunded"):
            self.put(owner, plan="basic")
            self.do(owner, "credit", units=500)
        self.use("refunded", 400)
        self.put("debtor", quota=quota(0, "never"))
        self.use("debtor", 30)
        for owner, plan in (("buyer", "trial"), ("lapsed", "trial"), ("lapsed-pro", "pro")):
            self.put(owner, plan=plan, expiresAt="14d")
            self.use(owner, 90)
        for owner in ("early", "late"):
            self.put(owner)
            self.use(owner, 10)
        self.clock.move(HOUR)
        self.put("buyer", 200, plan="pro", expiresAt=None)
        self.use("buyer", 25)
        for owner in ("early", "late"):
            self.use(owner, 100, "test")
        self.do("early", "refund", cost=100)

        self.begin("2025-10")
        self.assertEqual(self.run_job(*options), "")
        self.do("late", "refund", cost=100)
        self.do("refunded", "refund", cost=400)
        self.do("debtor", "credit", units=30)
        self.put("refunded", 200, plan="pro")
        for owner in ("prepaid", "refunded", "debtor", "early", "late"):
            self.use(owner, 400)

        self.begin("2025-11")
        mixed = "^stmt_.*-100 units of 'basic'.*last plan is 'pro'\n$"
        self.assertRegex(self.run_job(*options), mixed)
        expected = {
            "prepaid": {"2025-10": 100},
            "refunded": {"2025-09": 100, "2025-10": 300},
            "debtor": {"2025-09": 30, "2025-10": 370},
            "buyer": {"2025-09": 25},
            "early": {"2025-09": 10, "2025-10": 400},
            "late": {"2025-09": 10, "2025-10": 400},
        }
        self.assertEqual(self.stripe.invoices(), expected)


class Overage(MeterCase):
    def test_a_quota_and_a_named_quota_bill_the_same_overage(self):
        options = (*START, "--overage", "cost=api_usage", "--hold-mixed")
        terms = quota(100, "month", overage=80)
        named = {"monthly": terms | {"kind": "quota", "meter": "cost"}}
        for kind, limits in ("plain", {"quota": terms}), ("named", {"namedLimits": named}):
            for slug in kind, f"{kind}-later":
                self.expect(self.root.post(f"{self.shop}/plans", {"slug": slug} | limits), 201)
            for owner in kind, f"{kind}-moved":
                self.put(owner, plan=kind)
                self.do(owner, "credit", units=20)
                self.spend(self.key(self.home, owner=owner), 150)
            self.put(f"{kind}-moved", 200, plan=f"{kind}-later")
            self.use(f"{kind}-moved", 5)

        self.begin("2025-10")
        held = self.run_job(*options, status=1).splitlines()
        self.assertEqual(["held, because it has" in one for one in held], [True, True])
        expected = dict.fromkeys(("plain", "named"), {"2025-09": 30})
        self.assertEqual(self.stripe.invoices(), expected)
        self.run_job(*options, *(f"--bill-held={one.partition(':')[0]}" for one in held))
        expected |= dict.fromkeys(("plain-moved", "named-moved"), {"2025-09": 35})
        self.assertEqual(self.stripe.invoices(), expected)

"""What tools/billing/stripe_meter.py makes of given statements, and how it treats Stripe."""

import base64
import collections
import contextlib
import json
import pathlib
import sqlite3
import tempfile
import time
import unittest
from typing import Any

from harness.cases import seconds_of
from harness.moved_clock import HOUR, MovedClock
from harness.program import eventually
from harness.tunnel_proxy import tunnel_proxy

from billing.stripe_mock import Ledger, Stripe, line, run_script, serve, statement

RELEASED_STATE = """
CREATE TABLE progress (workspace TEXT PRIMARY KEY, ended_until TEXT);
CREATE TABLE seen (id TEXT PRIMARY KEY);
CREATE TABLE owed (customer TEXT PRIMARY KEY, units INTEGER);
CREATE TABLE unsent (
    id TEXT PRIMARY KEY, owner TEXT, until REAL, units INTEGER, in_doubt_since REAL
);
INSERT INTO progress VALUES ('shop', '2025-09-20T00:00:00Z');
INSERT INTO seen VALUES ('stmt_queued_2025-10-01'), ('stmt_sent_2025-10-01');
INSERT INTO owed VALUES ('key_refunded', 30);
INSERT INTO unsent VALUES ('stmt_queued_2025-10-01', 'queued', 1759276800, 100, NULL);
"""


class ScriptCase(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.state = directory / "stripe.db"
        self.clock = MovedClock(directory, seconds_of("2025-10-01T00:05:00Z"))
        self.stripe, self.ledger = serve(self, Stripe(self.clock)), serve(self, Ledger())
        self.environment = {"KEYLEDGER_URL": self.ledger.origin, "KEYLEDGER_TOKEN": "token"}

    def add(self, owner, *lines, end="10-01", **fields):
        """A statement that ends by September 1 is only history."""
        self.ledger.items.append(statement(owner, f"2025-{end}T00:00:00Z", lines, **fields))
        return self.ledger.items[-1]

    def add_released(self, *arguments, **fields):
        item = self.add(*arguments, **fields)
        del item["lines"], item["status"]
        return item

    def add_many(self, count):
        for number in range(count):
            self.add(f"cus_{number}", line(1))

    def run_job(self, *more, status=0):
        options = ["--workspace", "shop", "--state", self.state, "--start", "2025-09-01T00:00:00Z"]
        done = run_script(self.stripe, [*options, *more], self.environment)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done

    def billed(self):
        return {owner: sum(months.values()) for owner, months in self.stripe.invoices().items()}


def metered(meter: str, cost: int, **fields: Any) -> dict[str, Any]:
    one: dict[str, Any] = line(cost, **fields) | {"meter": meter}
    del one["environment"]
    return one


class Meters(ScriptCase):
    def setUp(self) -> None:
        super().setUp()
        self.stripe.meters = {name: collections.Counter() for name in ("mail", "find")}

    def test_each_meter_is_billed_once_and_keeps_its_own_refunds(self) -> None:
        options = "--overage=emails=mail", "--meter=search.v2=find", "--overage=cost=api_usage"
        used = [metered("emails", 90, prepaid=10, overage=30), metered("search.v2", 9, prepaid=2)]
        self.add("ada", line(50, overage=4), meterLines=used)
        self.stripe.faults["ada"] = "lost"
        self.run_job(*options, status=1)
        self.stripe.faults.clear()
        self.assertIn("--overage again", self.run_job(status=1).stderr)
        self.run_job(*options)
        paid = metered("emails", 0, late=True, overage=-20)
        self.add("ada", end="10-02", meterLines=[paid, metered("search.v2", 5)])
        self.add("ada", end="10-03", meterLines=[metered("emails", 60, overage=21)])
        self.clock.move(48 * HOUR)
        self.run_job(*options)
        self.assertEqual(self.stripe.meters, {"mail": {"ada": 31}, "find": {"ada": 12}})
        self.assertEqual(self.billed(), {"ada": 4})

    def test_a_meter_without_an_option_waits_for_one(self) -> None:
        used = [metered("emails", 7), metered("search", 3), metered("prepaid", 2, prepaid=2)]
        self.add_released("ada", line(5), meterLines=used)
        self.assertEqual(self.run_job(status=1).stderr.count("no option names"), 2)
        self.assertIn("no meter 'email'", self.run_job("--meter", "email=mail", status=1).stderr)
        self.run_job("--meter", "emails=api_usage", status=2)
        for _ in range(2):
            self.run_job("--meter", "emails=mail", "--skip-meter", "search")
        self.assertEqual(self.stripe.meters, {"mail": {"ada": 7}, "find": {}})
        self.assertEqual(self.billed(), {"ada": 5})

    def test_trials_and_expired_periods_are_neither_billed_nor_refunded(self) -> None:
        self.add("ada", end="08-01", meterLines=[metered("emails", 50, overage=6)])
        self.add("ada", end="09-01", meterLines=[metered("emails", 9, overage=4)], status="expired")
        lines = [metered("emails", 30, plan=plan, overage=20) for plan in ("trial", "pro")]
        self.add("ada", meterLines=[*lines, metered("emails", -10, late=True, overage=-5)])
        self.run_job("--overage", "emails=mail", "--skip-plan", "trial", "--skip-expired")
        self.assertEqual(self.stripe.meters["mail"], {"ada": 19})

    def test_units_that_may_be_free_are_held(self) -> None:
        self.add("ada", meterLines=[metered("emails", 7)])
        for more in (["--free", "test"], []):
            self.assertIn("--free", self.run_job("--meter", "emails=mail", *more, status=1).stderr)
        self.assertEqual(self.stripe.meters["mail"], {})
        self.run_job("--meter", "emails=mail", "--bill-held")
        self.assertEqual(self.stripe.meters["mail"], {"ada": 7})


class Units(ScriptCase):
    def test_without_options_only_prepaid_units_are_left_off(self):
        self.add("prepaid", line(400, prepaid=300))
        self.add("all prepaid", line(400, prepaid=400))
        self.add("debtor", line(400, overage=300))
        self.add("paid debt", line(50), line(0, late=True, prepaid=30, overage=-30))
        self.add("refunded", line(150), line(-400, late=True, prepaid=-300))
        self.add("expired", line(9, "trial", "test"), status="expired", plan="trial")
        self.assertRegex(self.run_job().stderr, "^stmt_paid debt.*30 more units of overage.*\n$")
        expected = {"prepaid": 100, "debtor": 400, "paid debt": 20, "refunded": 50, "expired": 9}
        self.assertEqual(self.billed(), expected)

    def test_a_unit_that_is_free_for_several_reasons_comes_off_once(self):
        self.add("buyer", line(90, "trial"), line(8, "trial", "test", prepaid=3), line(25))
        self.add("planless", line(90, None), line(5, environment=None))
        self.add("refunded", line(-90, "trial", late=True), line(7))
        self.add("lapsed", line(90, "trial"), status="expired")
        self.add("contract", line(40), status="expired")
        self.run_job("--free", "test", "--skip-plan", "trial", "--skip-plan", "-")
        self.assertEqual(self.billed(), {"buyer": 25, "planless": 5, "refunded": 7, "contract": 40})

    def test_units_that_a_refund_has_traded_are_billed_in_their_new_environment(self):
        self.add("live refund", line(9), end="09-01")
        traded = line(-4, late=True), line(4, environment="test", late=True)
        self.add("live refund", line(10), *traded)
        self.add("test refund", line(9, environment="test"), end="09-01")
        traded = line(4, late=True), line(-4, environment="test", late=True)
        self.add("test refund", line(6), *traded)
        self.assertNotIn("next statement", self.run_job("--free", "test").stdout)
        self.assertEqual(self.billed(), {"live refund": 6, "test refund": 10})

    def test_an_expired_period_is_neither_billed_nor_refunded(self):
        self.add("returned", line(90), end="09-01", status="expired")
        self.add("returned", line(-90, late=True), line(100))
        for status in ("expired", "suspended", "closed"):
            self.add(status, line(5), status=status)
        self.assertIn("5 units aren't billed", self.run_job("--skip-expired").stdout)
        self.assertEqual(self.billed(), {"returned": 100, "suspended": 5, "closed": 5})

    def test_a_refund_without_an_environment_takes_off_only_billed_units(self):
        used = line(10), line(100, environment="test")
        refund, late_refund = (line(-100, environment=None, late=late) for late in (False, True))
        for owner in ("a/b", "deep", "upgraded", "by key"):
            self.add_released(owner, line(1000), end="08-01")
            self.add_released(owner, *used, end="09-01")
        self.add_released("twice", *used, refund, end="09-01")
        self.add_released("at once", *used, refund)
        self.add_released("a/b", late_refund, line(500))
        self.add_released("deep", late_refund, late_refund, line(500))
        self.add("upgraded", late_refund, line(500))
        self.add_released("by key", line(-100, late=True), line(500))
        self.add_released("twice", line(-10, late=True), line(500))
        self.ledger.history_status = 503
        self.assertIn("can't read", self.run_job("--free", "test", status=1).stderr)
        self.ledger.history_status = 200
        said = self.run_job("--free", "test").stdout
        self.assertIn("at once_2025-10-01: 90 refunded units had never been billed", said)
        self.assertNotIn("next statement", said)
        expected = {"a/b": 490, "deep": 400, "upgraded": 490, "by key": 400, "twice": 500}
        self.assertEqual(self.billed(), expected)

    def test_prepaid_units_that_cant_be_told_apart_get_a_warning(self):
        self.add_released("over", line(400), included=100)
        self.add("credited", line(5), credits=500).update(lines=None, status=None)
        self.add_released("plain", line(7))
        over, credited, summary = self.run_job().stderr.splitlines()
        self.assertRegex(over, "^stmt_over.*credits may have paid")
        self.assertRegex(credited, "^stmt_credited.*credits may have paid")
        self.assertIn("3 of the statements can't tell prepaid units apart", summary)
        self.assertEqual(self.billed(), {"over": 400, "credited": 5, "plain": 7})
        self.assertEqual(self.run_job().stderr, "")

    def test_a_statement_that_cant_honour_an_option_is_held_until_someone_decides(self):
        by_hand = self.add_released("by hand", line(90))["id"]
        self.add("mixed", line(80), line(5, environment="test")).update(lines=None, status=None)
        self.add_released("idle")
        self.add("new", line(7))
        self.assertEqual(self.run_job("--skip-expired", status=1).stderr.count("held,"), 2)
        self.assertEqual(self.run_job("--sent", by_hand, status=1).stderr.count("held,"), 1)
        self.assertEqual(self.billed(), {"new": 7})
        self.run_job("--skip-expired", "--free", "test", "--bill-held")
        self.assertEqual(self.billed(), {"new": 7, "mixed": 80})

    def test_a_trial_that_may_be_among_unnamed_plans_is_held(self):
        self.add("many lines", line(1), line(90, "*", late=True))
        self.add("many plans", line(90), plans=[{"plan": "*", "cost": 90}])
        self.add("planless", line(7, None), line(90, "trial"))
        self.assertEqual(self.run_job("--skip-plan", "trial", status=1).stderr.count("held,"), 2)
        self.assertEqual(self.billed(), {"planless": 7})

    def test_a_mistyped_name_bills_nothing_but_a_deleted_one_stays_valid(self):
        self.add("a", line(10), line(100, environment="gone"), line(50, "retired"))
        self.assertIn("no environment 'Test'", self.run_job("--free", "Test", status=1).stderr)
        self.assertIn("no plan ''", self.run_job("--skip-plan", "", status=1).stderr)
        self.assertEqual(self.billed(), {})
        for _ in range(2):
            self.run_job("--free", "gone", "--skip-plan", "retired")
        self.assertEqual(self.billed(), {"a": 10})

    def test_a_released_state_file_and_abbreviated_options_work(self):
        with contextlib.closing(sqlite3.connect(self.state)) as state:
            state.executescript(RELEASED_STATE)
        for owner in ("queued", "sent", "refunded"):
            self.add_released(owner, line(100))
        self.assertIn("30 units come off", self.run_job("--f", "test", "--e", "api_usage").stdout)
        self.assertEqual(self.billed(), {"queued": 100, "refunded": 70})


def named(warnings: str) -> list[str]:
    """The owners of the statements that the lines begin with."""
    return [one.split("_")[1] for one in warnings.splitlines()]


class Mixed(ScriptCase):
    def add_upgrade(self, owner: str) -> str:
        return str(self.add(owner, line(5, "starter"), line(55))["id"])

    def test_they_are_named_once_and_sent_as_they_are(self) -> None:
        self.add_upgrade("upgraded")
        self.add("idle since", line(5, "starter"))
        self.add("old refund", line(-5, "starter", late=True), line(55))
        self.add("top-up", line(0, late=True, prepaid=500, overage=-500))
        self.add("hidden", line(-5, late=True, overage=-5), line(8))
        done = self.run_job()
        expected = [
            "it has 5 units of 'starter' and 55 units of 'pro', and its last plan is 'pro'",
            "it has 5 units of 'starter', and its last plan is 'pro'",
            "it has -5 units of 'starter' and 55 units of 'pro', and its last plan is 'pro'",
            "it takes back 500 more units than it bills",
            "it takes back 5 more units of overage than it bills",
        ]
        self.assertEqual(
            done.stderr.splitlines(),
            [
                f"{item['id']}: check the invoice, because {reason}"
                for item, reason in zip(self.ledger.items, expected, strict=True)
            ],
        )
        carried = "stmt_top-up_2025-10-01: 500 refunded units come off the next statement\n"
        self.assertEqual(done.stdout, carried)
        self.assertEqual(self.run_job("--hold-mixed").stderr, "")
        billed = {"upgraded": 60, "idle since": 5, "old refund": 50, "hidden": 3}
        self.assertEqual(self.billed(), billed)

    def test_only_units_that_are_billed_count(self) -> None:
        self.stripe.meters = {"mail": collections.Counter()}
        self.add("trial", line(90, "trial"), line(1))
        self.add("prepaid", line(9, "starter", prepaid=9), line(2))
        self.add("free", line(9, "starter", "test"), line(3))
        self.add("planless", line(4, None), plan=None)
        self.add("small refund", line(1), end="09-01")
        self.add("small refund", line(-1, late=True), line(6))
        self.add("cancels out", line(9, "starter"), line(-9, "starter", None), line(6))
        self.run_job("--hold-mixed", "--skip-plan", "trial", "--free", "test")
        self.assertEqual(sorted(self.billed().values()), [1, 2, 3, 4, 5, 6])
        for owner, overage in ("included", 0), ("beyond", 2):
            used = [metered("emails", 9, plan="starter", overage=overage)]
            self.add(
                owner, line(7), end="10-02", meterLines=[*used, metered("emails", 5, overage=1)]
            )
        self.clock.move(24 * HOUR)
        said = self.run_job("--hold-mixed", "--overage", "emails=mail", status=1).stderr
        self.assertRegex(said, "^stmt_beyond_2025-10-02.emails: held, because it has 2 units.*\n$")
        self.assertEqual(self.stripe.meters["mail"], {"included": 1})
        self.assertEqual(self.billed()["beyond"], 7)

    def test_each_is_held_until_it_is_settled_or_released(self) -> None:
        first, second, released, _ = map(self.add_upgrade, ("a", "b", "released", "last"))
        self.add("plain", line(7))
        for more in ["--hold-mixed"], [], ["--hold-mixed", "--bill-held"], ["--bill-held", ""]:
            said = self.run_job(*more, status=1).stderr
            self.assertEqual(named(said), ["a", "b", "released", "last"])
            self.assertEqual(self.billed(), {"plain": 7})
        self.run_job("--sent", first, "--sent", second, status=1)
        for _ in range(2):
            self.run_job("--hold-mixed", "--bill-held", released, "--bill-held", first, status=1)
            self.clock.move(25 * HOUR)  # Stripe no longer recognizes a duplicate
        self.assertEqual(self.billed(), {"plain": 7, "released": 60})
        self.run_job("--bill-held")
        self.assertEqual(self.billed(), {"plain": 7, "released": 60, "last": 60})

    def test_a_held_refund_comes_off_later_statements_only_if_it_is_released(self) -> None:
        refund = line(-30, late=True)
        settled, released = (self.add(one, refund, end="09-10")["id"] for one in ("a", "b"))
        for owner in "a", "b":
            self.add(owner, line(100))
        self.assertEqual(self.run_job("--hold-mixed", status=1).stdout, "")
        self.assertEqual(self.billed(), {"a": 100, "b": 100})
        for owner in "a", "b":
            self.add(owner, line(100), end="10-02")
        self.clock.move(24 * HOUR)
        self.run_job("--hold-mixed", "--sent", settled, "--bill-held", released)
        self.assertEqual(self.billed(), {"a": 200, "b": 170})

    def test_one_that_was_held_for_another_reason_is_still_judged(self) -> None:
        self.stripe.meters = {"mail": collections.Counter()}
        used = [metered("emails", 5, plan="starter"), metered("emails", 55)]
        self.add("mixed", meterLines=used)
        self.add("plain", meterLines=used[1:])
        self.run_job(status=1)
        # The script of 0.5.0 stored neither of these fields.
        with contextlib.closing(sqlite3.connect(self.state)) as state, state:
            for name, text in state.execute("SELECT id, statement FROM held").fetchall():
                old = {k: v for k, v in json.loads(text).items() if k not in ("last_plan", "mix")}
                state.execute("UPDATE held SET statement = ? WHERE id = ?", (json.dumps(old), name))
        said = self.run_job("--hold-mixed", "--meter", "emails=mail", status=1).stderr
        self.assertEqual(named(said), ["mixed"])
        self.assertEqual(self.stripe.meters["mail"], {"plain": 55})

    def test_one_that_doesnt_name_its_plans_is_held(self) -> None:
        self.add_released("old", line(7))
        self.assertIn("--hold-mixed needs", self.run_job("--hold-mixed", status=1).stderr)
        self.assertEqual(self.billed(), {})
        self.run_job("--hold-mixed", "--bill-held")
        self.assertEqual(self.billed(), {"old": 7})


class Sending(ScriptCase):
    def test_connections_are_reused_and_a_hanging_call_holds_up_nobody(self):
        def work(customer):
            if customer == "cus_0":
                eventually(lambda: len(self.stripe.usage) == 299, 30, "the other customers")

        self.add_many(300)
        self.stripe.work = work
        self.run_job()
        self.assertEqual(list(self.billed().values()), [1] * 300)
        self.assertLessEqual(self.stripe.connections, 32)

    def test_statements_of_one_customer_go_in_turn_and_each_late_one_is_named(self):
        late = [self.add("a", line(1), end=end)["id"] for end in ("09-10", "09-20")]
        self.add("a", line(10))
        self.stripe.work = lambda _: time.sleep(0.1)  # Stripe's latency
        self.stripe.faults = {"a": "close"}
        expected = [f"{name} (1 units): sent late, so it goes on the next invoice" for name in late]
        self.assertEqual(self.run_job().stderr.splitlines(), expected)
        self.assertEqual(self.stripe.collisions, 0)
        self.assertEqual(self.stripe.invoices(), {"a": {"2025-09": 10, "2025-10": 2}})

    def test_a_deadline_that_passes_during_the_run_is_reported(self):
        self.add("a", line(1))
        self.add("a", line(10), id="stmt_second")
        self.stripe.work = lambda _: self.clock.move_past(seconds_of("2025-10-01T00:51:00Z"))
        self.stripe.faults = {"a": [None, "lost"]}
        self.assertRegex(self.run_job().stderr, "^stmt_second.*next invoice\n$")
        self.assertEqual(self.stripe.invoices(), {"a": {"2025-09": 1, "2025-10": 10}})

    def test_a_sandbox_gets_more_than_its_rate_limit_in_one_run(self):
        self.add_many(110)
        self.environment["STRIPE_API_KEY"] = "sk_test_mock"
        self.run_job()
        self.assertEqual(len(self.billed()), 110)

    def test_passing_faults_are_retried_and_a_refusal_ends_no_doubt(self):
        self.stripe.faults = {"busy": [429, 409], "down": [503], "proxy": ["page"]}
        self.stripe.faults |= {"lost": ["lost"], "doubt": ["lost", 401], "refused": [401]}
        for owner in self.stripe.faults:
            self.add(owner, line(1))
        self.assertEqual(len(self.run_job(status=1).stderr.splitlines()), 2)
        self.clock.move(25 * HOUR)
        self.assertRegex(self.run_job(status=1).stderr, "stmt_doubt.*Stripe may have it")
        self.assertEqual(self.billed(), dict.fromkeys(self.stripe.faults, 1))

    def test_it_follows_the_proxy_variables_and_verifies_the_certificate(self):
        proxy = tunnel_proxy(self, self.stripe.origin)
        self.clock.move_to(time.time() + HOUR)  # when the certificate is valid
        self.stripe.origin, self.environment["https_proxy"] = proxy.origin, proxy.url
        self.add("a", line(1))
        self.assertIn("CERTIFICATE_VERIFY_FAILED", self.run_job(status=1).stderr)
        self.environment["SSL_CERT_FILE"] = proxy.authority
        self.stripe.faults = {"a": ["lost"]}
        self.run_job()
        self.assertEqual(self.billed(), {"a": 1})
        self.assertEqual(proxy.logins, {f"Basic {base64.b64encode(b'ana:p@ss').decode()}"})

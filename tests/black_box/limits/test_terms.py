"""Exceptions to a plan, changes of the window, next plans, limits of each key, undone credits."""

import contextlib
import datetime
import json
import random

from audit.auditor import run_script
from harness.budget import budget
from harness.cases import Key, numbers
from harness.light_edge import EdgeCase
from harness.program import PATIENCE, eventually, run_program

from limits.limit_cases import once, quota, rate
from limits.test_plans import PlanCase

LOS_ANGELES = "America/Los_Angeles"


class TermsCase(PlanCase):
    """Each test has a year of its own."""

    def setUp(self):
        super().setUp()
        self.year = datetime.datetime.fromtimestamp(self.clock.now(), datetime.UTC).year + 1
        self.go_to(1, 10)
        self.plan("monthly", quota=quota(1000, "month"))
        self.plan("yearly", quota=quota(12000, "year"))
        self.plan("open")

    def go_to(self, month, day, early=0):
        moment = datetime.datetime(self.year, month, day, tzinfo=datetime.UTC)
        self.clock.move_to(moment.timestamp() - early)

    def midnight(self, month, day):
        return f"{self.year}-{month:02}-{day:02}T00:00:00.000Z"

    def path_of(self, customer):
        return f"/v1/workspaces/{self.home}/customers/{customer.document['owner']}"

    def customer(self, **fields):
        """The customer, with the token of one of their keys."""
        owner = f"owner-{next(numbers)}"
        path = f"/v1/workspaces/{self.home}/customers/{owner}"
        made = self.expect(self.root.put(path, fields), 201)
        return Key(made["id"], self.key(self.home, owner=owner).token, made)

    def change(self, customer, **fields):
        return self.expect(self.root.patch(self.path_of(customer), fields))

    def read(self, customer):
        return self.expect(self.root.get(self.path_of(customer)))

    def cli(self, *words):
        environment = self.clock.environment | {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        result = run_program(*words, environment=environment)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def assert_verifiable(self):
        data, export = ("--data", self.server.data), self.server.directory / f"{next(numbers)}"
        self.server.stop()
        self.addCleanup(self.connect)
        self.addCleanup(self.server.start)
        self.cli("audit", "verify", *data)
        self.cli("audit", "export", *data, "--format", "tiles", "--to", export)
        self.assertEqual(run_script(export).returncode, 0)


class Recounts:
    """For each kind of record that `payers` creates."""

    def move(self, payers, left, **fields):
        for payer in payers:
            shown = self.patch(payer, **fields)["limits"]["quota"]
            self.assertEqual(shown and shown["remaining"], left, fields)

    def use(self, payers, cost):
        for payer in payers:
            self.assertEqual(self.verify(payer.token, cost=cost, durable=True)["code"], "valid")

    def test_a_shorter_window_drops_the_use_and_the_debt_from_before_it(self):
        moved, indebted, staying = (self.payers(plan="yearly") for _ in range(3))
        self.use(moved + staying, 1800)
        for payer in indebted:
            self.charge(payer, 15000)
        self.go_to(3, 2)
        self.use(staying, 5)
        self.move(moved + indebted, 1000, plan="monthly")
        self.revise("yearly", quota=quota(1000, "month"))
        self.crash()
        self.assertEqual({self.remaining(payer) for payer in staying}, {995})
        self.assert_verifiable()


class KeysAndAccounts(Recounts, TermsCase):
    def payers(self, **fields):
        account = self.account(**fields)
        member = self.key(self.home, account=account.id)
        return [self.key(self.home, **fields), Key(account.id, member.token, account.document)]

    def test_a_former_keys_refund_of_old_units_takes_nothing_from_a_shorter_window(self):
        account = self.account(plan="yearly")
        early, late = (self.key(self.home, account=account.id) for _ in range(2))
        self.use([early], 50)
        self.go_to(3, 2)
        self.use([early], 3)
        self.use([late], 70)
        self.assertEqual(self.refund(early, 13)["refunded"], 13)
        for key in (early, late):
            self.patch(key, account=None)
        self.move([account], 930, plan="monthly")

    def test_an_exception_keeps_the_window_and_the_billing_day(self):
        day, limit = {"billingAnchor": "2027-01-17"}, {"quota": {"limit": 5000}}
        for record in (
            self.key(self.home, plan="monthly", **limit, **day).document,
            self.account(plan="monthly", **limit, **day).document,
            self.imported(plan="monthly", **limit, **day),
            self.limited(5000, "month", **day).document,
            self.patch(self.limited(5000, "month"), **day),
            self.patch(self.key(self.home, plan="yearly"), plan="monthly", **limit, **day),
            self.patch(self.key(self.home, plan="monthly"), **limit, **day),
        ):
            shown = [record["quota"][name] for name in ("limit", "window", "resetsAt")]
            self.assertEqual(shown, [5000, "month", self.midnight(1, 17)])
        self.assertIsNone(self.quota_of(self.limited(5, plan="monthly"))["window"])
        prepaid = self.patch(self.key(self.home), plan="monthly", quota=quota(0))
        self.assertIsNone(prepaid["quota"]["window"])

    def test_a_time_is_its_day_in_the_zone_of_the_quota(self):
        self.plan(quota=quota(5, "month", LOS_ANGELES))
        time = "2027-02-01T03:00:00Z"
        for fields in (
            {"billingAnchor": time},
            {"billingAnchor": time, "quota": {"limit": 9}},
            {"quota": quota(5, "month", LOS_ANGELES, anchor=time)},
        ):
            self.assertEqual(self.quota_of(self.key(self.home, plan="pro", **fields))["anchor"], 31)

    def test_the_recount_of_a_large_plan_survives_a_crash(self):
        item = {"name": "n", "environment": "live", "scopes": [], "plan": "yearly", "remaining": 7}
        items = [item | {"digest": f"sha256:{n:064x}"} for n in range(1, budget(250, 1000))]
        path = f"/v1/workspaces/{self.home}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)
        last = self.payers(plan="yearly")
        self.use(last, 1800)
        self.go_to(3, 2)
        self.revise("yearly", quota=quota(1000, "month"))
        self.crash()
        eventually(lambda: {self.remaining(payer) for payer in last} == {1000}, 20)


class Customers(Recounts, TermsCase, EdgeCase):
    def payers(self, **fields):
        return [self.customer(**fields)]

    def test_a_window_counts_what_was_used_inside_it(self):
        payers = self.payers(plan="yearly")
        self.use(payers, 1800)
        self.go_to(3, 2)
        self.move(payers, 1000, plan="monthly")
        self.use(payers, 300)
        self.move(payers, 9900, plan="yearly")
        self.move(payers, None, plan="open")
        self.use(payers, 50)
        self.move(payers, 650, plan="monthly")
        self.go_to(3, 20)
        self.move(payers, 1000, billingAnchor="2020-01-17")
        self.move(payers, 650, billingAnchor=None)
        self.crash()
        self.assertEqual({self.remaining(payer) for payer in payers}, {650})
        self.assert_verifiable()

    def test_what_credits_have_paid_is_not_counted_again(self):
        payers = self.payers(plan="monthly")
        for payer in payers:
            self.credit(payer, 500)
        self.use(payers, 1200)
        self.go_to(2, 5)
        self.use(payers, 1100)
        for _ in range(2):
            self.move(payers, 12000 - 2000 + 200, plan="yearly")
            self.move(payers, 200, plan="monthly")

    def test_a_debt_from_before_the_new_window_ends(self):
        payers = self.payers(plan="yearly")
        for payer in payers:
            self.charge(payer, 15000)
        self.go_to(3, 2)
        self.move(payers, 1000, plan="monthly")
        self.move(payers, 0, plan="yearly")
        for payer in payers:
            self.charge(payer, 100)
        self.go_to(4, 2)
        self.revise("yearly", quota=quota(1000, "month"))
        self.assertEqual({self.remaining(payer) for payer in payers}, {1000})

    def test_a_plan_that_changes_its_window_recounts_its_users(self):
        payers = self.payers(plan="yearly")
        self.use(payers, 1800)
        self.go_to(3, 2)
        self.use(payers, 5)
        for terms, left in (
            (quota(1000, "month"), 995),
            (quota(2000, "year"), 195),
            (None, None),
            (quota(1000, "month", LOS_ANGELES), 995),
        ):
            self.revise("yearly", quota=terms)
            for payer in payers if terms else ():
                self.assertEqual(self.remaining(payer), left, terms)

    def test_an_own_quota_follows_the_plan_field_by_field(self):
        def in_force():
            shown = self.read(one)["limits"]["quota"]
            return [shown.get(name) for name in ("limit", "window", "anchor", "overdraft")]

        one = self.customer(plan="monthly", quota={"limit": 5000}, billingAnchor="2027-01-17")
        self.assertEqual(in_force(), [5000, "month", 17, None])
        self.revise("monthly", quota={"window": "week", "overdraft": 9})
        self.assertEqual(in_force(), [5000, "week", "sunday", 9])
        self.assertEqual(self.change(one, plan="yearly")["quota"], {"limit": 5000})
        self.patch(one, **self.document(one.id))
        self.assertEqual(in_force(), [5000, "year", "01-17", None])
        self.change(one, plan="open", quota={"overdraft": 3})
        self.use([one], 10)
        self.assertEqual(in_force(), [5000, "month", 17, 3])
        self.revise("open", quota=quota(1, "366d"))
        self.rebuild()
        self.assertEqual((in_force(), self.remaining(one)), ([5000, "366d", None, 3], 4990))
        self.change(one, quota=None)
        self.assertEqual(in_force(), [1, "366d", None, None])

    def test_random_quotas_are_refused_or_stored_readably(self):
        dice, one = random.Random(1), self.customer(billingAnchor="2027-02-01T03:00:00+09:00")
        self.assertEqual(one.document["billingAnchor"], "2027-01-31")
        values = {
            "limit": (0, 5000),
            "window": ("month", "week", "1h"),
            "timeZone": ("UTC", LOS_ANGELES),
            "anchor": (17, "sunday"),
            "overdraft": (0, 5),
            "lease": (True, False),
        }
        statuses = set()
        for _ in range(budget(80, 2000)):
            names = dice.sample(sorted(values), 2)
            own = {name: dice.choice((*values[name] * 3, None, -1, "x", [])) for name in names}
            body = {"quota": own, "plan": dice.choice(("monthly", "open", None))}
            statuses.add(self.root.patch(self.path_of(one), body).status)
        self.assertEqual(statuses, {200, 400})
        before = self.read(one)
        self.rebuild()
        self.assertEqual(self.read(one), before)

    def test_checks_without_a_quota_count_though_they_are_recorded_after_the_move(self):
        one = self.customer(plan="open")
        self.spend(one, 40)
        self.change(one, name="Globex")
        self.change(one, plan="monthly")
        eventually(lambda: self.remaining(one) == 960)

    def test_the_next_plan_starts_with_the_period_after_downtime(self):
        self.plan("free", quota=quota(10, "month"))
        busy, idle = (self.customer(plan="monthly", nextPlan="free") for _ in range(2))
        self.assertEqual(busy.document["nextPlanAt"], self.midnight(2, 1))
        self.conflict(self.root.delete(f"{self.plans}/free"), "plan_in_use")
        self.spend(busy, 500)
        self.server.stop()
        self.go_to(2, 1)
        self.server.start()
        self.connect()
        self.assertEqual(self.denial(busy, cost=11), ("quota_exceeded", "account-quota"))
        self.spend(busy, 10)
        self.assertEqual((self.read(idle)["plan"], self.read(idle)["nextPlan"]), ("free", None))
        eventually(lambda: self.events(idle, "KeyChanged"))
        (moved,) = self.events(idle, "KeyChanged")
        self.assertEqual(moved["data"]["effectiveAt"], self.midnight(2, 1))
        self.expect(self.root.delete(f"{self.plans}/monthly"), 204)

    def test_the_next_plan_follows_the_calendar(self):
        one = self.customer(plan="monthly", nextPlan="open")
        moved = self.change(one, billingAnchor="2020-06-17")
        self.assertEqual(moved["nextPlanAt"], self.midnight(1, 17))
        self.revise("monthly", quota={"window": "year"})
        self.assertEqual(self.read(one)["nextPlanAt"], self.midnight(6, 17))
        self.problem(self.root.patch(self.path_of(one), {"nextPlan": "missing"}), 400)
        self.assertIsNone(self.change(one, plan="open", nextPlan="open")["nextPlanAt"])
        self.change(one, nextPlan="yearly")
        self.assertIsNone(self.expect(self.root.post(self.path_of(one) + ":close", {}))["nextPlan"])
        self.expect(self.root.delete(f"{self.plans}/yearly"), 204)

    def test_a_cut_off_edge_starts_the_next_plan_and_reports_under_the_old_one(self):
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"onStale": "serve"}))
        self.revise("monthly", quota={"overdraft": 500}, keyRateLimit=rate(9000))
        self.plan("free", quota=quota(10, "month", overdraft=500), keyRateLimit=rate(8000))
        one, link = self.customer(plan="monthly", nextPlan="free"), self.link()
        self.credit(one, 7)
        edge = self.new_edge(self.group(self.home), upstreams=link)
        edge.environment = self.clock.environment
        self.go_to(2, 1, early=4 * PATIENCE)  # a cut-off edge ignores moves of the wall clock
        edge.start()

        def limit_at_edge(cost):
            with contextlib.closing(edge.client()) as client:
                verdict = client.post("/v1/verify", {"token": one.token, "cost": cost}).json
            self.assertEqual(verdict["code"], "valid")
            return verdict["rateLimit"]["limit"]

        link.verify_request = lambda *_: False
        link.reset()
        self.assertEqual(limit_at_edge(100), 9000)
        eventually(lambda: limit_at_edge(0) == 8000, 20)
        self.assertEqual(limit_at_edge(3), 8000)
        del link.verify_request
        eventually(lambda: self.remaining(one) == 10 + 7 - 3, 20)

    def test_each_key_has_the_rate_limit_of_the_plan(self):
        def limit(**fields):
            key = self.key(self.home, owner=one.document["owner"], **fields)
            return int(self.authorize(key).header("X-RateLimit-Limit"))

        environments = [
            {"name": name, "tag": name, "rateLimit": rate(checks)}
            for name, checks in (("live", 300), ("dev", 60))
        ]
        self.home = self.workspace(environments=environments)
        self.cli("plans", "create", "pro", "--workspace", self.home, "--key-rate-limit", "900/30d")
        one = self.customer(plan="pro")
        self.assertEqual([limit(), limit(environment="dev")], [900, 60])
        self.assertEqual([limit(rateLimit=rate(500)), limit(rateLimit=rate(5000))], [500, 900])
        self.revise(keyRateLimit={"limit": 1})
        self.assertEqual(limit(environment="dev"), 1)
        self.spend(one)
        self.restart()
        denied = self.verify(one.token, durable=True)
        self.assertEqual(denied["code"], "rate_limited")
        rules = self.expect(self.root.get(f"/v1/keys/{denied['keyId']}/explanation"))["rules"]
        (rule,) = (rule for rule in rules if "rateLimit" in rule)
        self.assertEqual((rule["rateLimit"], rule["plan"]), (rate(1), "pro"))
        file = self.server.directory / "plans.json"
        for terms, expected in (({"keyRateLimit": rate(7)}, 7), ({}, 300)):
            plan = {"workspace": self.home, "slug": "pro"} | terms
            file.write_text(json.dumps({"plans": [plan]}))
            self.cli("apply", "--file", file, "--yes")
            self.assertEqual(limit(), expected)

    def test_only_unspent_credits_are_taken_back(self):
        for payer in (self.customer(plan="monthly"), self.key(self.home, plan="monthly")):
            path = f"/v1/keys/{payer.id}:credit"
            self.credit(payer, 500)
            self.spend(payer, 1100)
            for _ in range(2):
                self.expect(self.root.post(path, {"units": -150}, headers=once("undo")))
            self.assertEqual(self.remaining(payer), 250)
            self.cli("keys", "credit", payer.id, "--units", "-500")
            units = [event["data"]["units"] for event in self.events(payer, "KeyCredited")]
            self.assertEqual((sorted(units), self.remaining(payer)), ([-250, -150, 500], 0))
            self.conflict(self.root.post(path, {"units": -1}), "no_credits")
        for units in (0, -0.0, -0.5, "-1", -(10**15) - 1):
            self.problem(self.root.post(path, {"units": units}), 400)
        self.assert_verifiable()

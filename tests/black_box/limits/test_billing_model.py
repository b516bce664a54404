"""Random changes of plans and anchors, uses and refunds, compared with billing_model.py."""

import collections
import dataclasses
import datetime
import math
import random

from harness.budget import SEED, budget
from harness.cases import rfc3339, seconds_of
from harness.moved_clock import DAY
from harness.program import run_program

from limits.billing_model import Account, Payer, Plan, Quota
from limits.limit_cases import LimitCase, once

# Havana and Santiago change their clocks at midnight, and Lord Howe by half an hour.
ZONES = [
    "UTC",
    "Europe/Madrid",
    "America/Havana",
    "America/Santiago",
    "Australia/Lord_Howe",
    "Asia/Kathmandu",
    "Pacific/Kiritimati",
    "Pacific/Pago_Pago",
]
# The ends of months, and days on which those clocks change in 2028.
HARD_DAYS = ["01-01", "01-30", "02-28", "02-29", "03-12", "03-26", "09-03", "11-05", "12-31"]
# All windows end at a quarter of an hour. The clock is set to just after one, so none ends unseen.
QUARTER = 900
STEPS = {
    "check": 8,
    "charge": 5,
    "refund": 8,
    "repeat": 1,
    "credit": 2,
    "change_plan": 3,
    "switch_plan": 2,
    "override": 2,
    "billing_day": 2,
    "join": 1,
    "wait": 2,
}


def random_day(dice):
    if dice.random() < 0.6:
        return datetime.date.fromisoformat(f"2028-{dice.choice(HARD_DAYS)}")
    return datetime.date(2028, 1, 1) + datetime.timedelta(dice.randrange(366))


def random_quota(dice, windows=(None, "day", "week", "month", "month", "year")):
    limit = dice.choice((0, 5, 12, 30))
    return Quota(limit, dice.choice(windows), dice.choice(ZONES), random_day(dice))


class Calendar(LimitCase):
    def test_windows_end_where_zoneinfo_says_through_a_leap_year(self):
        dice = random.Random(SEED)
        quotas = [random_quota(dice, ("week", "month", "year")) for _ in range(budget(60, 100))]
        keys = {self.key(self.home, quota=one.body()).id: one for one in quotas}
        days = ["2027-01-30", "2027-02-28", *(f"2028-{day}" for day in HARD_DAYS), "2100-02-01"]
        for day in days:
            for offset in (-DAY, 0):
                moment = seconds_of(f"{day}T00:00:00Z") + offset + dice.randrange(96) * QUARTER
                self.clock.move_past(moment)
                page = self.expect(self.root.get(f"/v1/workspaces/{self.home}/keys?limit=100"))
                self.assertEqual(len(page["items"]), len(keys))
                for item in page["items"]:
                    wanted = keys[item["id"]]
                    end = rfc3339(wanted.boundary(self.clock.now(), 1))
                    self.assertEqual(item["quota"]["resetsAt"], end, (SEED, day, wanted))


class Counts(LimitCase):
    arguments = (*LimitCase.arguments, "--snapshot-every-events", "25")

    def begin_round(self):
        self.home, self.refunds, self.trail = self.workspace(), [], []
        self.plans = [Plan(slug, random_quota(self.dice)) for slug in ("free", "pro")]
        for plan in self.plans:
            body = {"slug": plan.slug, "quota": plan.quota.body()}
            self.expect(self.root.post(f"/v1/workspaces/{self.home}/plans", body), 201)
        self.accounts, self.keys = [Account(), Account()], [Payer(), Payer(), Payer()]
        self.real = {payer: self.account() for payer in self.accounts}
        self.real |= {payer: self.key(self.home) for payer in self.keys}
        for payer in self.real:
            self.do_switch_plan(payer)
            payer.settle(self.clock.now())
            self.do_credit(payer)
        for key in self.keys:
            self.do_join(key)

    def do_check(self, key):
        cost = self.dice.randrange(7)
        code = "valid" if key.check(cost, self.clock.now()) else "quota_exceeded"
        self.assertEqual(self.verify(self.real[key].token, cost=cost, durable=True)["code"], code)
        self.seen[code] += 1

    def do_charge(self, key):
        cost = self.dice.randrange(16)
        self.charge(self.real[key], cost)
        key.charge(cost, self.clock.now())

    def do_refund(self, key):
        cost = self.dice.randrange(12)
        if key in self.keys and not key.payers():
            cost = min(cost, key.usage)  # the server would wait for late checks
        request = f"/v1/keys/{self.real[key].id}:refund", {"cost": cost}
        headers = once(f"refund-{len(self.trail)}")
        answer = self.expect(self.root.post(*request, headers=headers))
        if key.payers():
            self.refunds.append((request, headers, answer))
        self.seen.update({kind for payer in key.payers() for kind in payer.units})
        got = answer["refunded"], answer.get("account", {}).get("refunded", 0)
        self.assertEqual(got, key.refund(cost, self.clock.now()))
        self.assertGreaterEqual(key.usage, 0, "more was refunded than used")
        self.seen["whole" if got[0] == cost else "cut"] += 1

    def do_repeat(self, _):
        if self.refunds:
            request, headers, answer = self.dice.choice(self.refunds)
            self.assertEqual(self.expect(self.root.post(*request, headers=headers)), answer)

    def do_credit(self, payer):
        if payer.quota:
            units = self.dice.randrange(1, 12)
            self.credit(self.real[payer], units)
            payer.credit(units)

    def changed(self, quota):
        other = random_quota(self.dice)
        field = self.dice.choice(("limit", "limit", "window", "zone", "start"))
        return dataclasses.replace(quota or other, **{field: getattr(other, field)})

    def do_change_plan(self, _):
        plan = self.dice.choice(self.plans)
        plan.quota = self.changed(plan.quota) if self.dice.random() < 0.9 else None
        body = {"quota": plan.quota and plan.quota.body()}
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}/plans/{plan.slug}", body))

    def do_switch_plan(self, payer):
        payer.plan = self.dice.choice([*self.plans, *self.plans, None])
        self.patch(self.real[payer], plan=payer.plan and payer.plan.slug)

    def do_override(self, payer):
        payer.own = self.changed(payer.quota) if self.dice.random() < 0.5 else None
        self.patch(self.real[payer], quota=payer.own and payer.own.body())

    def do_billing_day(self, payer):
        payer.set_billing_day(random_day(self.dice) if self.dice.random() < 0.8 else None)
        self.patch(self.real[payer], billingAnchor=payer.billing_day and str(payer.billing_day))

    def do_join(self, key):
        key.join(self.dice.choice([*self.accounts, None]))
        self.patch(self.real[key], account=key.account and self.real[key.account].id)

    def do_wait(self, _):
        end = min(payer.end for payer in self.real)
        if end < math.inf:
            self.clock.move_past(end - self.dice.choice((0, 0, QUARTER)))
            self.refunds = []  # an Idempotency-Key lasts for a day

    def shown(self, payer, query=""):
        document = self.document(self.real[payer].id, query)
        quota = document.get("limits", document)["quota"]
        return quota and (quota["remaining"], quota.get("credits", 0), quota["resetsAt"])

    def compare(self):
        for number, payer in enumerate(self.real):
            payer.settle(self.clock.now())
            end = rfc3339(payer.end) if payer.end < math.inf else None
            wanted = payer.quota and (*payer.balance(), end)
            self.assertEqual(self.shown(payer), wanted, f"payer {number}: {payer.quota}")

    def step(self):
        (name,) = self.dice.choices(list(STEPS), STEPS.values())
        is_for_keys = name in ("check", "join")
        payer = self.dice.choice(self.keys if is_for_keys else list(self.real))
        self.trail.append(f"{name} {list(self.real).index(payer)}")
        getattr(self, f"do_{name}")(payer)
        self.compare()

    def play_round(self, interrupt):
        since = rfc3339(self.clock.now())
        self.begin_round()
        for _ in range(45):
            self.step()
        seq = self.key(self.home).document["seq"]
        then = [self.shown(payer) for payer in self.real]
        interrupt()
        self.compare()
        for _ in range(45):
            self.step()
        self.assertEqual([self.shown(payer, f"?asOf={seq}") for payer in self.real], then)
        used = sum(payer.usage for payer in self.real)
        self.assertEqual(self.billed(f"by=account&since={since}"), used)

    def test_the_server_agrees_with_the_model_through_restarts(self):
        self.dice, self.seen = random.Random(SEED), collections.Counter()
        self.clock.move_past(seconds_of("2028-01-28T00:00:00Z"))
        for number in range(budget(3, 45)):
            try:
                self.play_round((self.restart, self.crash, self.rebuild)[number % 3])
            except AssertionError as error:
                error.add_note(f"seed {SEED}, round {number}, after {', '.join(self.trail)}")
                raise
        kinds = ["valid", "quota_exceeded", "whole", "cut", "limit", "credit", "debt"]
        self.assertCountEqual(self.seen, kinds)
        self.server.stop()
        verdict = run_program("audit", "verify", "--data", self.server.data, "--derived")
        self.server.start()
        self.assertEqual(verdict.returncode, 0, verdict.stdout + verdict.stderr)

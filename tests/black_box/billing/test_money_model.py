"""Random years in the life of a few customers, judged by money_model.py."""

import collections
import dataclasses
import random
import sys
import tempfile
import time

from harness.budget import SEED, budget
from harness.cases import numbers, rfc3339, seconds_of, wait_past
from harness.moved_clock import DAY, HOUR
from harness.program import PATIENCE, ROOT, eventually, run_command, run_program
from limits.billing_model import Quota
from limits.limit_cases import LimitCase
from limits.test_billing_model import QUARTER, ZONES, random_day
from limits.test_overdraft_charges import ReportSteps
from retention import aged_ledger as aged

from billing.money_model import Customer, Entry, Plan, added_up, by_environment, stated

STEPS = {
    "check": 30,
    "use_up": 5,
    "check_at_edge": 5,
    "bill_work": 4,
    "refund_work": 7,
    "grant_credit": 3,
    "create_key": 3,
    "move_key": 5,
    "leak_key": 2,
    "open_page": 3,
    "use_page": 7,
    "switch_plan": 4,
    "schedule_plan": 2,
    "edit_plan": 2,
    "override": 2,
    "move_billing_day": 1,
    "suspend": 2,
    "leave_and_return": 1,
    "wait": 5,
}
ROUNDS, ROUND_STEPS = budget(4, 24), budget(120, 200)


@dataclasses.dataclass(eq=False)
class HeldKey:
    id: str
    token: str
    environment: str
    customer: Customer
    is_revoked: bool = False
    joined: float = 0
    units: int = 0  # since then, less refunds


class Years(ReportSteps, LimitCase):
    # The reporter's edge is silent. Forgetting it would add a gap at a moment of real time.
    config = '[usage]\nflush_interval = "10ms"\n[edges]\nforget_after = "7d"\n'

    def setUp(self):
        self.home = self.workspace(requireCustomer=True)
        self.shop = f"/v1/workspaces/{self.home}"
        self.dice = random.Random(SEED)
        self.keys, self.pages, self.unreported, self.story = [], [], [], []
        self.seen = collections.Counter()
        self.plans = [Plan(f"plan-{n}", None, 0) for n in range(5)]
        for plan in self.plans:
            body = {"slug": plan.slug} | (self.new_terms(plan) if plan.slug != "plan-0" else {})
            self.expect(self.root.post(f"{self.shop}/plans", body), 201)
        self.customers = [
            Customer(f"customer-{n}", self.plans[n], random_day(self.dice)) for n in range(4)
        ]
        for customer in self.customers:
            body = {"plan": customer.plan.slug, "billingAnchor": str(customer.billing_day)}
            self.expect(self.root.put(self.path(customer), body), 201)
        self.expect(self.root.put(aged.RULE, {"details": "1d"}))
        self.start_reporter()

    def test_each_unit_is_billed_once_and_nobody_exceeds_their_plan(self):
        try:
            for number in range(ROUNDS):
                for step in self.dice.choices(list(STEPS), STEPS.values(), k=ROUND_STEPS):
                    self.take_step(step)
                self.deliver_reports()
                self.audit()
                if number % 4 == 1:
                    self.verify_ledger()
                    self.let_retention_run()
                    self.rebuild()
                elif number % 4 == 2:
                    self.crash()
                self.audit()
            self.close_all()
            self.assertRegex(self.verify_ledger(), r"recomputed: [\d,]+ statement")
        except AssertionError as error:
            error.add_note(f"seed {SEED}, after:\n" + "\n".join(self.story[-200:]))
            raise
        for kind in ("valid", "quota_exceeded", "late report", "late refund", "portal key"):
            self.assertGreater(self.seen[kind], 0, self.seen)
        self.assertEqual(aged.mismatches(self.root), 0)

    def verify_ledger(self) -> str:
        """Neither verifier may take an honest statement or summary for a false one."""
        data = ("--data", self.server.data)
        verdict = run_program("audit", "verify", *data)
        self.assertEqual(verdict.returncode, 0, verdict)
        with tempfile.TemporaryDirectory() as directory:
            export = f"{directory}/export"
            flags = ("--format", "tiles", "--allow-removed", "--to", export)
            made = run_program("audit", "export", *data, *flags)
            self.assertEqual(made.returncode, 0, made)
            script = [sys.executable, ROOT / "tools/verify_export.py", export]
            second = run_command(script, capture_output=True, timeout=60 * PATIENCE)
            self.assertEqual(second.returncode, 0, second)
        return verdict.stdout

    def take_step(self, step):
        customer = self.dice.choice(self.customers)
        self.story.append(f"{rfc3339(self.clock.now())} {customer.owner} {step}")
        getattr(self, step)(customer)
        for each in self.customers:
            each.note_calendar()
        # Each step has a millisecond of its own, so that its time says which period it is in.
        wait_past(time.time() + 0.001)

    def tell(self, *details):
        self.story[-1] += "".join(f" {detail}" for detail in details)

    def path(self, customer):
        return f"{self.shop}/customers/{customer.owner}"

    def statements(self, customer):
        return self.expect(self.root.get(f"{self.path(customer)}/statements"))["items"]

    def change(self, customer, **fields):
        self.tell(fields)
        self.expect(self.root.patch(self.path(customer), fields))

    def key_of(self, customer):
        keys = [key for key in self.keys if key.customer is customer and not key.is_revoked]
        return self.dice.choice(keys) if keys else self.create_key(customer)

    def payer_of(self, customer):
        """Any key, also a revoked one, or None for the customer itself."""
        key = self.dice.choice(
            [None, *(k for k in self.keys if k.customer is customer and k.units)]
        )
        return key, f"/v1/keys/{key.id}" if key else self.path(customer)

    def new_terms(self, plan):
        window = self.dice.choice(("day", "week", "month", "month", "month", "year"))
        plan.quota = Quota(self.dice.choice((10, 25, 60)), window, self.dice.choice(ZONES))
        plan.overdraft = self.dice.choice((0, 4)) if plan.slug != "plan-1" else 4
        return {"quota": plan.quota.body() | {"overdraft": plan.overdraft}}

    # What customers do.

    def check(self, customer, key=None, cost=None, then=None):
        key, cost = key or self.key_of(customer), cost or self.dice.choice((1, 1, 3, 7))
        code, now = self.code(key.token, cost=cost), self.clock.now()
        if then:
            then()
        self.tell(f"{key.id[-4:]}:{cost}:{code}")
        self.seen[code] += 1
        if code != "valid":
            self.assertFalse(customer.must_be_served(cost, now), (code, customer.quota))
            return False
        customer.serve(cost, now, key.environment)
        customer.entries.append(Entry(now, key.environment, checks=1, used=cost))
        key.units += cost
        if customer.plan.overdraft or not customer.plan.quota:
            self.statements(customer)  # waits until the check is recorded
        return True

    def use_up(self, customer):
        for cost in (16, 4, 1) if customer.quota else ():
            while self.check(customer, cost=cost):
                pass

    def check_at_edge(self, customer):
        """An edge that is cut off allows one overdraft, and reports it much later."""
        taken = sum(row.cost for row, _, payer, _ in self.unreported if payer is customer)
        if not customer.is_blocked and taken < customer.plan.overdraft:
            key = self.key_of(customer)
            self.unreported.append((self.row(key, 2), key, customer, self.clock.now()))

    def leak_key(self, customer):
        key = self.key_of(customer)
        self.expect(
            self.root.post("/v1/leaks", {"source": "a scan", "items": [{"token": key.token}]})
        )
        key.is_revoked = True

    def open_page(self, customer):
        """The application still names a plan in its sessions, and the page stays open."""
        body = {"owner": customer.owner, "plan": customer.plan.slug, "expiresIn": "1h"}
        session = self.expect(self.root.post(f"{self.shop}/portal-sessions", body), 201)
        self.pages.append((customer, session["token"]))

    def use_page(self, customer):
        """Replaces a key. Whatever the portal gives the customer, they use."""
        if not self.pages:
            self.open_page(customer)
        customer, session = self.dice.choice(self.pages)
        portal, old = f"/portal/{self.home}", self.key_of(customer)
        action = self.dice.choice(("revoke", "rotate"))
        answer = self.root.post(f"{portal}/v1/keys/{old.id}:{action}", {}, token=session)
        if answer.status == 200:
            old.is_revoked, old.token = action == "revoke", answer.json.get("token", old.token)
        body = {"name": "mine", "environment": self.dice.choice(("live", "test")), "scopes": []}
        answer = self.root.post(f"{portal}{self.shop}/keys", body, token=session)
        self.tell(customer.owner, action, answer.status)
        self.assertLess(answer.status, 500, answer)
        if answer.status == 201:
            made = answer.json
            self.keys.append(
                HeldKey(made["key"]["id"], made["token"], body["environment"], customer)
            )
            self.seen["portal key"] += 1
            self.check(customer, self.keys[-1])

    def leave_and_return(self, customer):
        self.expect(self.root.post(f"{self.path(customer)}:close", {}))
        for key in self.keys:
            key.is_revoked |= key.customer is customer
        body = {"plan": customer.plan.slug, "nextPlan": None}
        self.expect(self.root.put(self.path(customer), body))
        customer.next_plan = None

    # What the company does.

    def create_key(self, customer):
        environment = self.dice.choice(("live", "live", "test"))
        made = self.key(self.home, owner=customer.owner, environment=environment)
        self.keys.append(HeldKey(made.id, made.token, environment, customer))
        return self.keys[-1]

    def move_key(self, customer):
        """Right after a check, which may not be recorded yet."""
        key = self.key_of(customer)
        heir = self.dice.choice([other for other in self.customers if other is not customer])
        self.check(customer, key, then=lambda: self.patch(key, owner=heir.owner))
        key.customer, key.units, key.joined = heir, 0, self.clock.now()
        self.tell("to", heir.owner)
        self.check(heir, key)

    def bill_work(self, customer):
        (key, path), cost = self.payer_of(customer), self.dice.randint(1, 9)
        self.tell(path[-4:], cost)
        self.expect(self.root.post(f"{path}:charge", {"cost": cost}))
        now = self.clock.now()
        customer.pay(cost, now, key and key.environment)
        customer.entries.append(Entry(now, key and key.environment, used=cost))
        if key:
            key.units += cost

    def refund_work(self, customer):
        key, path = self.payer_of(customer)
        cost = self.dice.randint(1, 8)
        self.tell(path[-4:], cost)
        before = self.statements(customer)
        refunded = self.expect(self.root.post(f"{path}:refund", {"cost": cost}))["refunded"]
        self.assertEqual(refunded, min(cost, key.units if key else cost, len(customer.units)))
        now = self.clock.now()
        self.seen["late refund"] += refunded > len(customer.in_window(now))
        after = self.statements(customer)
        taken = list((by_environment(before, "cost") - by_environment(after, "cost")).elements())
        self.assertEqual(len(taken), refunded)
        prepaid = [by_environment(each, "fromCredits").total() for each in (before, after)]
        customer.refund(refunded, prepaid[0] - prepaid[1], now, key and key.environment)
        if key:
            had = by_environment(before, "cost")[key.environment]
            self.assertEqual(taken.count(key.environment), min(refunded, had))
            key.units -= refunded
        customer.entries.append(Entry(now, key and key.environment, corrected=-refunded))

    def grant_credit(self, customer):
        if customer.quota:
            units = self.dice.randint(1, 12)
            self.tell(units)
            self.expect(self.root.post(f"{self.path(customer)}:credit", {"units": units}))
            customer.credits += units
            customer.entries.append(Entry(self.clock.now(), credits=units))

    def switch_plan(self, customer):
        customer.plan, customer.next_plan = self.dice.choice(self.plans), None
        self.change(customer, plan=customer.plan.slug, nextPlan=None)
        self.tell(customer.quota)

    def schedule_plan(self, customer):
        customer.next_plan = self.dice.choice(self.plans)
        self.change(customer, nextPlan=customer.next_plan.slug)

    def edit_plan(self, _):
        plan = self.dice.choice(self.plans[1:])
        self.expect(self.root.patch(f"{self.shop}/plans/{plan.slug}", self.new_terms(plan)))
        self.tell(plan)

    def override(self, customer):
        customer.own_limit = self.dice.choice((None, None, 5, 40))
        self.change(customer, quota=customer.own_limit and {"limit": customer.own_limit})

    def move_billing_day(self, customer):
        customer.billing_day = random_day(self.dice)
        self.change(customer, billingAnchor=str(customer.billing_day))

    def suspend(self, customer):
        """Neither a leak nor a new key may end it."""
        self.key_of(customer)
        self.expect(self.root.post(f"{self.path(customer)}:suspend", {}))
        customer.is_blocked = True
        for step in (self.check, self.leak_key, self.use_page, self.check):
            step(customer)
        self.expect(self.root.post(f"{self.path(customer)}:resume", {}))
        customer.is_blocked = False

    # Time.

    def wait(self, customer):
        end = customer.calendar.boundary(self.clock.now(), 1)
        later = [self.clock.now() + self.dice.uniform(0, days) * DAY for days in (2, 20, 70)]
        self.move_to(self.dice.choice([end, end, end - QUARTER, *later]))

    def move_to(self, moment):
        """To just after a quarter of an hour, so that no window ends during a step."""
        now = self.clock.now()
        moment = max(moment, now + QUARTER) // QUARTER * QUARTER
        for customer in self.customers:
            end = customer.bounds(customer.calendar, now)[1]
            if customer.next_plan and end <= moment:
                customer.start_next_plan(end)
        self.clock.move_past(moment)
        self.pages = self.pages if moment < now + HOUR else []

    def let_retention_run(self):
        """It waits for a week without a long jump, and removes only whole bundles of events."""
        newest = self.root.post(
            "/v1/verify", {"token": self.server.root_token, "durable": True}
        ).seq
        filler = {"name": "filler", "environment": "live", "scopes": []}
        items = [filler | {"digest": f"sha256:{next(numbers):064x}"} for _ in range(aged.BUNDLE)]
        path = f"/v1/workspaces/{self.workspace()}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)
        for _ in range(4):
            self.move_to(self.clock.now() + 47 * HOUR)

        def is_removed():
            self.move_to(self.clock.now() + 2 * HOUR)
            return aged.is_removed(self.root, newest)

        eventually(is_removed, 60, "the removal of all checks so far")

    def wait_until_final(self):
        self.move_to(self.clock.now())
        self.clock.move(120)

        def are_final():
            listed = [one for customer in self.customers for one in self.statements(customer)]
            return all(one["final"] or one["until"] > rfc3339(self.clock.now()) for one in listed)

        eventually(are_final, 20, "final statements of all past periods")

    def deliver_reports(self):
        self.wait_until_final()
        self.story.append(f"{rfc3339(self.clock.now())} reports")
        for row, key, customer, used_at in self.unreported:
            ends = [seconds_of(one["until"]) for one in self.statements(customer) if one["final"]]
            self.report(row)
            self.tell(customer.owner, rfc3339(used_at))
            now = self.clock.now()
            is_current = used_at >= customer.bounds(customer.quota or customer.calendar, now)[0]
            customer.pay(row.cost, used_at, key.environment, may_use_credits=is_current)
            key.units += row.cost * (used_at > key.joined)
            entry = Entry(used_at, key.environment, checks=1, used=row.cost)
            if used_at < max(ends, default=0):
                entry = Entry(now, key.environment, checks=1, corrected=row.cost)
                self.seen["late report"] += 1
            customer.entries.append(entry)
        self.unreported = []

    def audit(self):
        everybody = self.expect(self.root.get(f"{self.shop}/statements?period=current"))["items"]
        self.assertEqual(len(everybody), len(self.customers))
        for customer in self.customers:
            statements = self.statements(customer)
            customer.audit(statements)
            self.assertIn(statements[0], everybody)
            if quota := self.expect(self.root.get(self.path(customer)))["limits"]["quota"]:
                bought = sum(one["credits"] for one in statements)
                spent = by_environment(statements, "fromCredits").total()
                lost = bought - spent - max(quota.get("credits", 0), 0)
                self.assertIn(lost, range(customer.old_refunds + 1))
            end = customer.bounds(customer.calendar, self.clock.now())[1]
            current = statements[0]["until"], statements[0]["plan"]
            self.assertEqual(current, (rfc3339(end), customer.plan.slug))

    def close_all(self):
        """What arrives after the last period is billed too."""
        for customer in self.customers:
            key = self.key_of(customer)
            self.unreported.append((self.row(key, 2), key, customer, self.clock.now()))
            self.expect(self.root.post(f"{self.path(customer)}:close", {}))
        self.deliver_reports()
        self.wait_until_final()
        billed = collections.defaultdict(collections.Counter)
        since = f"{self.shop}/statements?endedAfter=2020-01-01T00:00:00Z"
        for statement in self.expect(self.root.get(since))["items"]:
            billed[statement["owner"]].update(stated(statement))
        self.assertEqual(billed, {one.owner: added_up(one.entries) for one in self.customers})

"""What a seller of an API relies on, in two sentences:

1. Every served unit is on exactly one statement, that of the customer who used it.
2. Nothing that a customer does gets them more than their plan and overdraft.

The model knows only what was agreed, and what callers were told. It has no counters to move or
reset: it keeps each unit with its time, and counts them anew for every question.
"""

import collections
import dataclasses
import datetime

from harness.cases import seconds_of
from harness.moved_clock import HOUR
from limits.billing_model import Quota


@dataclasses.dataclass
class Plan:
    slug: str
    quota: Quota | None
    overdraft: int


@dataclasses.dataclass(eq=False)
class Unit:
    time: float
    environment: str | None
    paid_by: str = "plan"  # or "credit", or "overdraft"


@dataclasses.dataclass
class Entry:
    """Something that belongs on the statement whose period contains `time`."""

    time: float
    environment: str | None = None
    checks: int = 0
    used: int = 0
    corrected: int = 0  # refunds, and units of periods that were already final
    credits: int = 0


@dataclasses.dataclass(eq=False)
class Customer:
    owner: str
    plan: Plan
    billing_day: datetime.date
    own_limit: int | None = None
    next_plan: Plan | None = None
    joined: tuple[float, Quota] | None = None  # the start of a short period, and its calendar
    is_blocked: bool = False
    credits: int = 0
    old_refunds: int = 0  # units from before the previous period, whose credits stay spent
    units: list[Unit] = dataclasses.field(default_factory=list)
    entries: list[Entry] = dataclasses.field(default_factory=list)
    final: dict[str, dict] = dataclasses.field(default_factory=dict)

    @property
    def quota(self):
        if not self.plan.quota and self.own_limit is None:
            return None
        quota = self.plan.quota or Quota(0, "month")
        limit = quota.limit if self.own_limit is None else self.own_limit
        return dataclasses.replace(quota, limit=limit, start=self.billing_day)

    @property
    def calendar(self):
        quota = self.quota or Quota(0, "month", start=self.billing_day)
        return dataclasses.replace(quota, window="month") if quota.window == "day" else quota

    def start_next_plan(self, time: float) -> None:
        self.plan, self.next_plan = self.next_plan or self.plan, None
        if self.calendar.boundary(time, 1) <= time + 26 * HOUR:
            self.joined = time, self.calendar

    def note_calendar(self) -> None:
        if self.joined and not self.joined[1].has_windows_of(self.calendar):
            self.joined = None

    def bounds(self, quota: Quota, time: float) -> tuple[float, float]:
        start, end = quota.boundary(time, -1), quota.boundary(time, 1)
        if not self.joined or not self.joined[1].has_windows_of(quota):
            return start, end
        since = self.joined[0]
        until = quota.boundary(quota.boundary(since, 1), 1)
        if time < since:
            return start, min(end, since)
        return (since, until) if time < until else (start, end)

    def in_window(self, time):
        start, end = self.bounds(self.quota or self.calendar, time)
        return [unit for unit in self.units if start <= unit.time < end]

    def must_be_served(self, cost, now):
        """Without this, a server that refuses everything would satisfy both sentences."""
        fits = not self.quota or len(self.in_window(now)) + cost <= self.quota.limit
        return fits and not self.is_blocked

    def pay(self, cost, time, environment, may_use_credits=True):
        """Returns the units that neither the plan nor credits cover."""
        counted = sum(unit.paid_by != "credit" for unit in self.in_window(time))
        new = [Unit(time, environment) for _ in range(cost)]
        self.units += new
        beyond = new[max(self.quota.limit - counted, 0) :] if self.quota else []
        while beyond and self.credits and may_use_credits:
            beyond.pop().paid_by = "credit"
            self.credits -= 1
        return beyond

    def serve(self, cost, now, environment):
        """The second sentence."""
        assert not self.is_blocked, f"{self.owner} was served while suspended"
        uncovered = self.pay(cost, now, environment)
        for unit in uncovered:
            unit.paid_by = "overdraft"
        overdrawn = sum(unit.paid_by == "overdraft" for unit in self.in_window(now))
        assert not uncovered or overdrawn <= self.plan.overdraft, (
            f"{self.owner} got {overdrawn} units beyond {self.quota}"
        )

    def refund(self, count: int, credits: int, now: float, environment: str | None) -> None:
        """`credits` came back, as the statements say. `environment` is that of a named key."""
        window = self.in_window(now)
        gone = self.in_order_of_refund(now, environment)[:count]
        for unit in gone:
            self.give_back(unit, now)
        if environment:
            self.trade(environment, [unit for unit in gone if unit.environment != environment])
        self.credits += min(max(credits, 0), sum(unit not in window for unit in gone))
        previous = self.bounds(self.calendar, self.bounds(self.calendar, now)[0] - 1)[0]
        self.old_refunds += sum(unit.time < previous for unit in gone)

    def in_order_of_refund(self, now: float, environment: str | None) -> list[Unit]:
        """The newest first. A key prefers its environment, but never across a current start."""
        starts = [self.bounds(each, now)[0] for each in (self.quota, self.calendar) if each]

        def rank(unit: Unit) -> tuple[int, bool, float]:
            is_foreign = bool(environment) and unit.environment != environment
            return sum(unit.time < start for start in starts), is_foreign, -unit.time

        return sorted(self.units, key=rank)

    def trade(self, environment: str, refunded: list[Unit]) -> None:
        """For each refunded unit of another environment, the key's gives up one of its own."""
        own = [unit for unit in self.units if unit.environment == environment]
        own.sort(key=lambda unit: -unit.time)
        for unit, foreign in zip(own, refunded, strict=False):
            unit.environment = foreign.environment

    def give_back(self, unit, now):
        """The unit counts as never used, so the credit that it cost comes back."""
        window = self.in_window(now)
        self.units.remove(unit)
        if unit not in window:
            return
        last_paid = max(window, key=lambda one: ["plan", "overdraft", "credit"].index(one.paid_by))
        self.credits += last_paid.paid_by == "credit"
        last_paid.paid_by = unit.paid_by

    def audit(self, statements):
        """The first sentence."""
        by_id = {statement["id"]: statement for statement in statements}
        assert len(by_id) == len(statements), statements
        for name, earlier in self.final.items():
            assert by_id.get(name) == earlier, f"{earlier} has become {by_id.get(name)}"
        self.final = {name: one for name, one in by_id.items() if one["final"]}
        periods = [(seconds_of(one["from"]), seconds_of(one["until"])) for one in statements]
        for entry in self.entries:
            count = sum(start <= entry.time < end for start, end in periods)
            assert count == 1, f"{entry} is in {count} periods of {statements}"
        for statement, (start, end) in zip(statements, periods, strict=True):
            entries = [entry for entry in self.entries if start <= entry.time < end]
            assert stated(statement) == added_up(entries), (statement, added_up(entries), entries)
            assert_adds_up(statement)
        for name in ("fromPlan", "fromCredits", "overage"):
            assert min(by_environment(statements, name).values(), default=0) >= 0, statements


def assert_adds_up(statement: dict) -> None:
    split = "fromPlan", "fromCredits", "overage"
    used = [line for line in statement["lines"] if not line["adjustment"]]
    for name in ("cost", *split):
        for parts in (used, statement["plans"]):
            assert sum(part[name] for part in parts) == statement[name], statement
            assert all(part[name] >= 0 for part in parts), statement
    due = sum(line[name] for line in statement["lines"] for name in split)
    assert due == statement["cost"] + statement["adjustments"], statement


def by_environment(statements: list[dict], name: str) -> collections.Counter:
    sums: collections.Counter = collections.Counter()
    for statement in statements:
        for line in statement["lines"]:
            sums[line["environment"]] += line[name]
    return sums


def stated(statement):
    sums = collections.Counter(statement["environments"])
    sums.update(statement["adjustmentsByEnvironment"])
    sums.update(checks=statement["allowed"], credits=statement["credits"])
    sums.update(used=statement["cost"] + statement["refunded"])
    sums.update(due=statement["cost"] + statement["adjustments"])
    return sums


def added_up(entries):
    sums = collections.Counter()
    for entry in entries:
        due = entry.used + entry.corrected
        sums.update(checks=entry.checks, credits=entry.credits, used=entry.used, due=due)
        if entry.environment:
            sums[entry.environment] += due
    return sums

"""Plans, anchors and refunds as the manual describes them.

The server counts lazily, with numbers. This model keeps a list of single units, ends windows as
soon as time passes, and finds their ends by trying one day after another.
"""

import calendar
import dataclasses
import datetime
import itertools
import math
import zoneinfo

WEEKDAYS = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]
DEFAULT_START = datetime.date(2001, 1, 1)  # a Monday


@dataclasses.dataclass(frozen=True)
class Quota:
    limit: int
    window: str | None
    zone: str = "UTC"
    start: datetime.date = DEFAULT_START  # any day on which a window starts

    def anchor(self):
        forms = {"week": WEEKDAYS[self.start.weekday()], "month": self.start.day}
        return (forms | {"year": self.start.strftime("%m-%d")}).get(self.window)

    def body(self):
        zone = self.zone if self.window else None
        return {
            "limit": self.limit,
            "window": self.window,
            "timeZone": zone,
            "anchor": self.anchor(),
        }

    def has_windows_of(self, other):
        return self.body() | {"limit": other.limit} == other.body()

    def starts_on(self, day):
        is_due = day.day == min(self.start.day, calendar.monthrange(day.year, day.month)[1])
        return {
            "day": True,
            "week": day.weekday() == self.start.weekday(),
            "month": is_due,
            "year": is_due and day.month == self.start.month,
        }[self.window]

    def boundary(self, now, step):
        """The end of the window for a step of 1, and its start for -1."""
        if not self.window:
            return step * math.inf
        zone = zoneinfo.ZoneInfo(self.zone)
        today = datetime.datetime.fromtimestamp(now, zone).date()
        days = (today + datetime.timedelta(n) for n in itertools.count(max(step, 0), step))
        day = next(filter(self.starts_on, days))
        return datetime.datetime.combine(day, datetime.time(), zone).timestamp()


@dataclasses.dataclass
class Plan:
    slug: str
    quota: Quota | None


class Payer:
    """A key or an account."""

    def __init__(self):
        self.own = self.plan = self.billing_day = self.account = None
        self.end, self.credits = math.inf, 0
        self.units = []  # how each unit of this window was paid: "limit", "credit" or "debt"
        self.usage = 0  # in its whole life, less refunds
        self.in_account = []  # when it used each unit since it joined its account
        self.used = []  # the same for its whole life; for an account, also its keys' units
        self.credits_spent = []  # (time, units), negative for a refund
        self.now = 0
        self.last_quota = None
        self.quota_since = 0  # when it last got a quota after having none
        self.former_quotas = []  # (quota, `quota_since` at that time, until when it held)

    @property
    def quota(self):
        if self.own or not self.plan or not self.plan.quota:
            return self.own
        return dataclasses.replace(self.plan.quota, start=self.billing_day or self.plan.quota.start)

    def settle(self, now):
        """To be called after time has passed or anything was changed."""
        if now >= self.end or not self.quota:
            self.units = []
        self.end = self.quota.boundary(now, 1) if self.quota else math.inf
        old, new, self.now = self.last_quota, self.quota, now
        if old and new and not old.has_windows_of(new):
            self.recount(new.boundary(now, -1), old.boundary(now, -1))
        if old and old != new:
            self.former_quotas.append((old, self.quota_since, now))
        if new and not old:
            self.quota_since = now
            self.restore(new.boundary(now, -1))
        self.last_quota = new

    def used_since(self, start):
        return sum(time >= start for time in self.used)

    def paid_since(self, start):
        paid = sum(units for time, units in self.credits_spent if time >= start)
        return min(max(paid, 0), self.used_since(start))

    def restore(self, start):
        """A quota that returns within its window counts all use since it first held in there."""
        if self.own and not self.own.window:
            return
        for quota, since, until in self.former_quotas:
            if until >= start and quota.has_windows_of(self.quota):
                start = max(start, since)
                self.units = ["limit"] * (self.used_since(start) - self.paid_since(start))
                return

    def recount(self, start, old_start):
        """Drops the use from before the new window, which never makes the count grow."""
        if start <= old_start:
            return
        used, paid = self.used_since(start), self.paid_since(start)
        beyond = [unit for unit in self.units if unit != "limit"]
        owed = min(beyond.count("debt"), used - paid)
        if len(beyond) > paid + owed:
            self.units = ["limit"] * (used - paid)
        else:
            self.units = beyond + ["limit"] * min(used - paid - owed, self.units.count("limit"))

    def set_billing_day(self, day):
        old, self.billing_day = self.billing_day, day
        if not self.own or day == old:
            return
        if day or dataclasses.replace(self.own, start=old).anchor() == self.own.anchor():
            self.own = dataclasses.replace(self.own, start=day or DEFAULT_START)

    def balance(self):
        """What remains, and the credits or the debt."""
        held = self.credits - self.units.count("debt")
        return max(self.quota.limit - self.units.count("limit"), 0) + held, held

    def payers(self):
        return [payer for payer in (self, self.account) if payer and payer.quota]

    def pay(self, cost):
        for _ in range(cost):
            if self.units.count("limit") < self.quota.limit:
                self.units.append("limit")
            elif self.credits:
                self.credits -= 1
                self.credits_spent.append((self.now, 1))
                self.units.append("credit")
            else:
                self.units.append("debt")

    def give_back(self, cost):
        self.units.sort(key=["debt", "credit", "limit"].index)
        back, self.units = self.units[:cost], self.units[cost:]
        self.credits += back.count("credit")
        self.credits_spent.append((self.now, -back.count("credit")))
        return len(back)

    def credit(self, units):
        debt = self.give_back(self.units.count("debt"))
        self.credits += units
        self.pay(debt)

    def charge(self, cost, now):
        for payer in self.payers():
            payer.pay(cost)
        for payer in filter(None, (self, self.account)):
            payer.used += [now] * cost
        self.usage += cost
        self.in_account += [now] * cost

    def check(self, cost, now):
        is_allowed = all(payer.balance()[0] >= cost for payer in self.payers())
        if is_allowed:
            self.charge(cost, now)
        return is_allowed

    def refund(self, cost, now):
        """Returns what comes off the bill, and what the account's quota gets back."""
        own, shared = min(cost, self.usage), 0
        if self.account and self.account.quota:
            own = own if self.quota else min(own, len(self.in_account))
            shared = self.account.give_back(min(own, self.used_in_window(self.account, now)))
        for time in self.in_account[::-1][:own] if self.account else ():
            self.account.used.remove(time)
        for time in self.refundable()[::-1][:own]:
            self.used.remove(time)
        self.give_back(self.restorable(own, now))
        self.usage -= own
        del self.in_account[max(len(self.in_account) - own, 0) :]
        return own, shared

    def used_in_window(self, payer, now):
        start = payer.quota.boundary(now, -1)
        return sum(time >= start for time in self.in_account)

    def refundable(self):
        return self.used

    def restorable(self, cost, _now):
        return cost

    def join(self, account):
        if account is not self.account:
            self.account, self.in_account = account, []


class Account(Payer):
    """`usage` and `in_account` have only the charges to its own ID."""

    def refundable(self):
        return self.in_account

    def restorable(self, cost, now):
        return min(cost, self.used_in_window(self, now)) if self.quota else 0

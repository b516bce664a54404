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
WINDOWS = ["day", "week", "month", "year", None]  # shortest first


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
        self.quota_since = 0  # from when its quota has counted, if its window began before
        self.limited_since = 0  # when it last got a quota after having none
        self.former_quotas = []  # (quota, these two at that time, until when it held)
        self.resting, self.rests_since = 0, 0  # the debt of a former quota without a window
        self.left_in_debt = False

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
        if not (old and new and old.has_windows_of(new)):
            self.quota_since = max(self.quota_since, old.boundary(now, -1)) if old else now
            if old:
                self.former_quotas.append((old, self.quota_since, self.limited_since, now))
            else:
                self.limited_since = now
            if old and not old.window:
                self.resting, self.rests_since = self.give_back(self.units.count("debt")), now
                self.left_in_debt = self.resting > 0
            if new:
                self.recount(old, new)
        self.last_quota = new

    def used_since(self, start):
        return sum(time >= start for time in self.used)

    def paid_since(self, start):
        paid = sum(units for time, units in self.credits_spent if time >= start)
        return min(max(paid, 0), self.used_since(start))

    def restore(self, old: Quota | None, new: Quota) -> bool:
        """A quota keeps its use after none, with a debt, or in an account's shorter window."""
        if self.own and not self.own.window and not old:
            self.resting = 0
            return False
        if old and WINDOWS.index(old.window) >= WINDOWS.index(new.window):
            return False
        for quota, since, limited_since, until in self.former_quotas[:: -1 if old else 1]:
            if until >= new.boundary(self.now, -1) and quota.has_windows_of(new):
                has_counted_on = isinstance(self, Account) and until >= self.quota_since
                if old and not has_counted_on and (new.window or not self.left_in_debt):
                    return False
                self.quota_since = min(self.quota_since, since if old else limited_since)
                return True
        return False

    def recount(self, old: Quota | None, new: Quota) -> None:
        """Any other quota only drops the use from before its window."""
        is_restored = self.restore(old, new)
        start = new.boundary(self.now, -1)
        self.quota_since = max(self.quota_since, start)
        is_later = old and start > old.boundary(self.now, -1)
        start = self.quota_since if is_restored else start
        if not is_restored and not is_later:
            return
        paid, owed = self.paid_since(start), self.units.count("debt")
        earlier = max(self.used_since(start) - self.used_since(self.rests_since), 0)
        used = max(self.used_since(start) - paid - min(self.resting, earlier), 0)
        counted = self.units.count("limit")
        beyond = [unit for unit in self.units if unit != "limit"]
        refundable = ["credit"] * paid if old and is_restored else []
        if is_later and len(beyond) > paid + min(owed, used):
            self.units = refundable + ["limit"] * used
        elif is_restored:
            counted = max(used - owed, 0 if is_later else counted)
            self.units = ["debt"] * owed + refundable + ["limit"] * counted
        else:
            self.units = beyond + ["limit"] * min(used - owed, counted)
        if self.resting and not new.window:
            self.pay(self.give_back(self.units.count("debt")) + self.resting)
            self.resting = 0

    def not_resting(self, units: int, times: list[float]) -> int:
        earlier = sum(time < self.rests_since for time in times[::-1][:units])
        return units - min(earlier, self.resting)

    def forget(self, time: float) -> None:
        self.used.remove(time)
        if self.resting and time < self.rests_since:
            self.resting -= 1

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
            shared = min(own, self.used_in_window(self.account, now))
            shared = self.account.give_back(self.account.not_resting(shared, self.in_account))
        self.give_back(self.not_resting(self.restorable(own, now), self.refundable()))
        for time in self.in_account[::-1][:own] if self.account else ():
            self.account.forget(time)
        for time in self.refundable()[::-1][:own]:
            self.forget(time)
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

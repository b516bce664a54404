"""A unit counts once: at the time of its use, and for whoever had the key then."""

import collections
import datetime
import itertools
import random
import zoneinfo

from edges import reports
from harness.budget import SEED
from harness.cases import seconds_of
from harness.light_edge import short_leases
from harness.moved_clock import DAY, HOUR
from harness.program import eventually
from harness.terminal import TerminalCase
from retention import aged_ledger as aged

from billing.test_usage_export import BillingCase


def instant(seconds):
    time = datetime.datetime.fromtimestamp(seconds, datetime.UTC)
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def between(since, until):
    return f"since={instant(since)}&until={instant(until)}"


class PeriodCase(BillingCase):
    def costs(self, by, query=""):
        exported = self.export(f"by={by}&{query}")[0]
        ranked = self.rank(f"by={by}&{query}")["items"]
        costs = {row[by]: row["cost"] for row in exported}
        self.assertEqual({row[by]: row["cost"] for row in ranked}, costs)
        return costs

    def move(self, key, **fields):
        self.expect(self.root.patch(f"/v1/keys/{key.id}", fields))


class Periods(PeriodCase, TerminalCase):
    def setUp(self):
        environments = [{"name": name, "tag": name} for name in ("live", "test")]
        self.slug = self.workspace(environments=environments)
        self.home = f"/v1/workspaces/{self.slug}"

    def test_a_moved_key_leaves_its_usage_behind(self):
        leased = {"limit": 10_000, "lease": True}
        first, second = self.account("A"), self.account("B", quota=leased)
        key = self.key(self.slug, owner="ada", account=first)
        self.verify(key.token, cost=700)
        self.move(key, owner="bo", account=second)
        self.verify(key.token, cost=5)
        self.wait_until_recorded()
        self.assertEqual(self.rank("by=key")["cost"], 705)
        self.assertEqual(self.costs("account"), {first: 700, second: 5})
        self.assertEqual(self.costs("owner"), {"ada": 700, "bo": 5})
        self.assertEqual(self.rank(f"by=key&account={first}")["cost"], 700)
        for bucket in ("1m", "1h", "1d"):
            found = [self.usage(account, f"bucket={bucket}") for account in (first, second)]
            self.assertEqual(found, [[1, 0, 700], [1, 0, 5]])

    def test_local_months_are_exact(self):
        for zone in ("America/Los_Angeles", "Asia/Kolkata", "Asia/Kathmandu"):
            key = self.key(self.slug, owner=zone)
            year = int(self.today()[:4]) + 1
            ends = [
                datetime.datetime(year, month, 1, tzinfo=zoneinfo.ZoneInfo(zone)).timestamp()
                for month in (2, 3, 4)
            ]
            for since, until in itertools.pairwise(ends):
                for time, cost in ((since + 1, 1), (until - 60, 999)):
                    self.clock.move_to(time)
                    self.verify(key.token, durable=True, cost=cost)
            for month in itertools.pairwise(ends):
                self.assertEqual(self.costs("owner", between(*month)), {zone: 1000})
                days, totals = self.export(f"bucket=1d&{between(*month)}")
                self.assertEqual([day["cost"] for day in days], [1, 999])
                self.assertEqual((days[0]["start"], days[1]["end"]), tuple(map(instant, month)))
                self.assertNotIn("rounded", totals)

    def test_any_period_is_exact_to_the_millisecond(self):
        dice, uses, key = random.Random(SEED), [], self.key(self.slug)
        for power in range(16):
            self.clock.move(dice.choice([0, 1, 600, 5 * HOUR, DAY]))
            owner = dice.choice(["ada", "bo", "cy"])
            self.move(key, owner=owner)
            seq = self.root.post(f"/v1/keys/{key.id}:charge", {"cost": 2**power}).seq
            time = self.expect(self.root.get(f"/v1/events?from={seq}&limit=1"))["items"][0]["time"]
            uses.append((round(seconds_of(time) * 1000), owner, 2**power))

        def expected(since, until):
            costs = collections.Counter()
            for time, owner, cost in uses:
                costs[owner] += cost * (since <= time < until)
            return +costs

        ends = sorted({time + offset for time, *_ in uses for offset in (0, 1, -400_000)})
        for round_number in range(30):
            if round_number == 15:
                self.crash()
            since, until = sorted(dice.sample(ends, 2))
            period = between(since / 1000, until / 1000)
            self.assertEqual(self.costs("owner", period), expected(since, until), (SEED, period))
            ranking = self.rank(f"by=owner&previous=true&bucket=1d&{period}")
            before = expected(2 * since - until, since).total()
            self.assertEqual(ranking["previous"]["cost"], before, (SEED, period))
            for row in ranking["items"]:
                self.assertEqual(sum(day["cost"] for day in row["days"]), row["cost"])

    def test_a_mistyped_filter_is_an_error_but_a_removed_environment_is_not(self):
        key = self.used_key(3, environment="test")
        for name, value, status in (("environment", "lvie", 1), ("account", key.id, 3)):
            for route, command in (("export", "export"), ("rank", "top")):
                answer = self.root.get(f"{self.home}/usage:{route}?{name}={value}")
                self.assertEqual((answer.status, answer.json["rule"]), (400, f"unknown_{name}"))
                flags = ("--workspace", self.slug, "--since=-1d", f"--{name}", value)
                self.cli("usage", command, *flags, status=status)
        self.act(key.id, "revoke")
        self.expect(self.root.patch(self.home, {"environments": [{"name": "live", "tag": "live"}]}))
        self.assertEqual(self.export("environment=test")[1]["cost"], 3)

    def test_an_export_agrees_with_each_statement(self):
        quota = {"limit": 9000, "window": "month", "timeZone": "Asia/Kathmandu"}
        for owner, terms in (("ada", {"quota": quota}), ("bo", {})):
            self.expect(self.root.put(f"{self.home}/customers/{owner}", terms), 201)
        moved, kept = self.used_key(700, owner="ada"), self.used_key(400, owner="ada")
        self.move(moved, owner="bo")
        self.verify(moved.token, cost=5)
        self.wait_until_recorded()
        self.assertEqual(self.rank("by=key")["cost"], 1105)
        self.assertEqual(self.rank("bucket=1d")["cost"], 1105)
        for action, cost in (("charge", 50), ("refund", 20)):
            self.expect(self.root.post(f"{self.home}/customers/ada:{action}", {"cost": cost}))
        period = self.expect(self.root.get(f"{self.home}/customers/ada"))["period"]
        self.clock.move_to(seconds_of(period["until"]) + 600)
        self.act(kept.id, "refund", {"cost": 400})
        self.expect(self.root.post(f"{self.home}/customers/ada:close", {}))
        for owner, amounts in (("ada", [-400, 1130]), ("bo", [5])):
            found = self.expect(self.root.get(f"{self.home}/customers/{owner}/statements"))["items"]
            found = [one for one in found if one["cost"] or one["adjustments"]]
            self.assertEqual([one["cost"] + one["adjustments"] for one in found], amounts)
            for one, amount in zip(found, amounts, strict=True):
                period = f"since={one['from']}&until={one['until']}"
                self.assertEqual(self.costs("owner", period)[owner], amount)
                self.assertEqual(self.costs("account", period)[one["customer"]], amount)
            self.assertEqual(self.usage(one["customer"], "bucket=1d&since=-70d")[2], sum(amounts))


class Retained(PeriodCase, reports.StandInCase):
    election = short_leases("a change waits out the lease of the edge that was killed")

    def test_late_reports_keep_their_owner_and_removed_days_round_down(self):
        self.move(self.customer, owner="ada")
        reporter = self.stand_in()
        start = reporter.started / 1000
        self.move(self.customer, owner="bo")
        self.verify(self.customer.token, durable=True, cost=5)
        aged.begin(self.root)
        self.next_summary()
        self.record(reporter, 1, [reports.Row(self.customer.id, spent=1, cost=700)])
        self.assertEqual(self.costs("owner", between(start, start + 0.001)), {"ada": 700})
        old = self.root.post("/v1/verify", {"token": self.server.root_token, "durable": True})
        aged.import_keys(self.root, "later", aged.BUNDLE)
        self.next_summary()
        self.next_summary()
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, old.seq), 30, "the removal")
        before = self.export(between(start - DAY, start + 0.001))[1]
        later = between(start + 0.001, start + 2 * DAY)
        after = self.export(later)[1]
        self.assertEqual((before["rounded"], after["rounded"], before["cost"]), (True, True, 0))
        self.assertEqual({before["until"], after["since"]}, {instant(start // DAY * DAY)})
        self.assertEqual(self.costs("owner", later), {"ada": 700, "bo": 5})

"""The export and the ranking of usage agree with what clients were told."""

import collections
import csv
import itertools
import json
import os
import random
import subprocess
import time

from edges import reports
from harness.budget import SEED
from harness.cases import MovedClockCase, rfc3339, wait_past
from harness.moved_clock import DAY, HOUR
from harness.program import BINARY, eventually
from harness.stand_in import StandInCase
from harness.terminal import TerminalCase
from retention import aged_ledger as aged

MEMBERS = {"key": "keyId", "owner": "owner", "account": "account"}
NUMBERS = ("allowed", "denied", "cost")


def numbers(row):
    return [row[name] for name in NUMBERS]


def total(rows):
    return [sum(row[name] for row in rows) for name in NUMBERS]


class BillingCase(MovedClockCase):
    def today(self):
        return rfc3339(self.clock.now())[:10]

    def export(self, query):
        answer = self.root.get(f"/v1/workspaces/{self.slug}/usage:export?{query}")
        self.assertEqual(answer.status, 200, answer)
        *rows, last = [json.loads(line) for line in answer.body.splitlines() if line]
        self.assertEqual((last["rows"], numbers(last)), (len(rows), total(rows)))
        self.assertEqual(len({row["id"] for row in rows}), len(rows))
        return rows, last

    def rank(self, query):
        return self.expect(self.root.get(f"/v1/workspaces/{self.slug}/usage?{query}"))

    def usage(self, account, query=""):
        usage = self.expect(self.root.get(f"/v1/keys/{account}/usage?{query}"))
        allowed = usage["outcomes"].get("valid", 0)
        return [allowed, usage["total"] - allowed, usage["cost"]]

    def account(self, name, **fields):
        body = {"name": name, "environment": "live"} | fields
        return self.expect(self.root.post(f"/v1/workspaces/{self.slug}/accounts", body), 201)["id"]

    def used_key(self, cost, **fields):
        key = self.key(self.slug, **fields)
        self.verify(key.token, durable=True, cost=cost)
        return key

    def next_summary(self):
        eventually(lambda: aged.summary_day(self.root), 30, "the first summary")
        self.clock.move(DAY)
        eventually(lambda: aged.summary_day(self.root) == self.today(), 30, "a summary")


class Model(BillingCase):
    def setUp(self):
        self.random = random.Random(SEED)
        # The second day is the last of a span of the index.
        self.clock.move_to((self.clock.now() // (64 * DAY) + 2) * 64 * DAY - 36 * HOUR - 8 * DAY)
        for _ in range(8):  # nothing is removed for a week after such a jump
            self.clock.move(DAY)
        aged.begin(self.root)
        self.slug = "aged"
        self.accounts = [self.account("limited", quota={"limit": 10**9}), self.account("free")]
        self.keys = [self.key(self.slug) for _ in range(6)]
        self.labels = {key.id: {"key": key.id} for key in self.keys}
        self.labels |= {account: {"account": account} for account in self.accounts}
        self.days, self.uses = [], []

    def play_day(self):
        def note(key, **amounts):
            self.uses.append((self.today(), self.labels[key], collections.Counter(amounts)))

        for key in self.random.choices(self.keys, k=12):
            cost = self.random.choice([0, 1, 7, 70_000])
            self.assertTrue(self.verify(key.token, durable=True, cost=cost)["valid"])
            self.assertFalse(self.verify(key.token, environment="other")["valid"])
            note(key.id, allowed=1, denied=1, cost=cost)
            # The denial is recorded later, so only its time can place it before the move.
            wait_past(time.time())
            choices = {"owner": ["ada", "bo", "cy"], "account": self.accounts}
            field = self.random.choice(list(choices))
            change = {field: self.random.choice([None, *choices[field]])}
            self.expect(self.root.patch(f"/v1/keys/{key.id}", change))
            self.labels[key.id] = self.labels[key.id] | change
        for key in [*self.accounts, self.keys[0].id]:
            self.act(key, "charge", {"cost": 50})
            refund = self.act(key, "refund", {"cost": self.random.choice([20, 60])})
            note(key, cost=50 - refund["refunded"])
        self.days.append(self.today())
        self.wait_until_recorded()

    def expected(self, by, first, last):
        sums = collections.defaultdict(collections.Counter)
        for day, label, amounts in self.uses:
            if first <= day <= last and (by == "account" or "key" in label):
                sums[label.get(by)].update(amounts)
        return {subject: numbers(one) for subject, one in sums.items() if any(one.values())}

    def compare(self):
        """Returns the daily rows."""
        daily = []
        for by, member in MEMBERS.items():
            single_days = []
            for first, last in itertools.combinations_with_replacement(self.days, 2):
                period = f"since={first}&until={last}"
                rows, totals = self.export(f"by={by}&{period}")
                for found in (rows, self.rank(f"by={by}&{period}")["items"]):
                    sums = {row[member]: numbers(row) for row in found if any(numbers(row))}
                    self.assertEqual(sums, self.expected(by, first, last), (SEED, by, period))
                if by != "account":
                    self.assertEqual(totals["cost"], self.rank(f"bucket=1d&{period}")["cost"])
                for account in self.accounts if by == "account" else []:
                    expected = self.expected(by, first, last).get(account, [0, 0, 0])
                    self.assertEqual(self.usage(account, f"bucket=1d&{period}"), expected, SEED)
                single_days += rows if first == last else []
            everything = f"by={by}&bucket=1d&since=1970-01-01&until=9999-01-01"
            self.assertEqual(self.export(everything)[0], single_days)
            daily += single_days
        return daily

    def erase(self, owner):
        answer = self.root.post("/v1/erasures", {"owner": owner, "keys": "keep"})
        self.assertLess(answer.status, 300, answer)
        for _, label, _ in self.uses:
            if label.get("owner") == owner:
                label["owner"] = None

    def test_sums_survive_changes_refunds_retention_an_erasure_a_crash_and_a_rebuild(self):
        for day in range(3):
            self.play_day()
            if day == 0:
                old = self.root.post(
                    "/v1/verify", {"token": self.server.root_token, "durable": True}
                )
            aged.import_keys(self.root, f"day-{day}", aged.BUNDLE)
            self.compare()
            self.next_summary()
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, old.seq), 30, "the removal")
        self.play_day()
        self.erase(next(row["owner"] for row in self.compare() if row.get("owner")))
        rows = self.compare()
        self.assertEqual(self.export("since=-9d")[1]["gaps"], [])

        self.crash()
        self.assertEqual(self.compare(), rows)
        self.assertEqual(len(self.export(f"since={self.today()}")[1]["gaps"]), 1)
        self.assertEqual(self.export("since=-9d&until=-0d")[1]["gaps"], [])
        self.server.stop()
        aged.verify(self.server.data)
        self.server.arguments.append("--rebuild")
        self.server.start()
        self.connect()
        self.assertEqual(self.compare(), rows)


class LateReports(BillingCase, reports.StandInCase):
    def test_a_late_report_counts_for_its_day_or_leaves_a_gap(self):
        reporter, day = self.stand_in(), self.today()
        period, row = f"since={day}&until={day}", reports.Row(self.customer.id, count=5)
        aged.begin(self.root)
        self.expect(self.root.put(aged.RULE, {"details": "30d"}))
        for _ in range(9):
            self.clock.move(DAY)
            old = self.root.post("/v1/verify", {"token": self.customer.token, "durable": True})
        aged.import_keys(self.root, "later", aged.BUNDLE)
        self.next_summary()
        self.record(reporter, 1, [row])
        self.assertEqual(self.export(period)[1]["allowed"], 5)
        self.expect(self.root.put(aged.RULE, {"details": "1d"}))
        self.next_summary()
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, old.seq), 30, "the removal")
        before = self.export(period)[1]
        self.assertEqual((before["allowed"], self.export("since=-20d")[1]["allowed"]), (5, 14))
        self.record(reporter, 2, [row])
        self.assertGreater(self.export(period)[1]["gaps"][-1]["seq"], before["seq"])


class Questions(BillingCase, TerminalCase):
    def setUp(self):
        environments = [{"name": name, "tag": name} for name in ("live", "test")]
        self.slug = self.workspace(environments=environments)

    def test_the_ranking_sorts_filters_and_pages(self):
        account = self.account("Globex")
        a = self.used_key(1, name="a", owner="ada", account=account)
        b = self.used_key(9, name="b", owner="bo", account=account)
        c = self.used_key(5, name="c", owner="ada", environment="test")
        self.key(self.slug, name="unused")
        self.verify(a.token)
        self.verify(c.token, environment="live")
        self.wait_until_recorded()
        self.assertEqual(numbers(self.rank("by=key")), [4, 1, 16])
        foreign = self.key(self.workspace()).id
        for query, names in {
            "order=-allowed": "abc",
            "order=allowed": "bca",
            "order=-denied": "cab",
            "order=denied": "abc",
            "order=-cost&limit=2": "bc",
            "order=cost": "acb",
            "environment=test": "c",
            "owner=ada": "ac",
            "owner=nobody": "",
            f"account={account}": "ab",
            f"keys={c.id},{b.id},{foreign}": "bc",
        }.items():
            rows = self.rank(f"by=key&{query}")["items"]
            self.assertEqual("".join(row["name"] for row in rows), names, query)
        self.assertEqual(self.rank("order=-cost")["items"][0]["keyId"], b.id)
        last = self.rank(f"by=key&limit=2&cursor={self.rank('by=key&limit=2')['nextCursor']}")
        self.assertEqual([row["keyId"] for row in last["items"]], [c.id])
        self.assertEqual((last["rows"], last["nextCursor"]), (3, None))
        top = self.many(
            "usage", "top", "--workspace", self.slug, "--by=account", "--order", "-cost"
        )
        self.assertEqual([(row["name"], row["cost"]) for row in top], [("Globex", 11), (None, 5)])

    def test_rows_have_their_days_and_the_period_before(self):
        key = self.used_key(3, owner="ada")
        self.used_key(100, owner="gone")
        for days, cost in ((5, 4), (2, 5)):
            self.clock.move(days * DAY)
            self.verify(key.token, durable=True, cost=cost)
        for by in ("key", "owner"):
            week = self.rank(f"by={by}&bucket=1d&previous=true")
            (row,) = week["items"]
            self.assertEqual([day["cost"] for day in row["days"]], [0, 0, 0, 0, 4, 0, 5])
            self.assertEqual((row["previous"]["cost"], week["previous"]["cost"]), (3, 103))
        first = "bucket=1d&since=-7d&limit=1"
        totals = self.rank(f"by=owner&{first}")["days"]
        self.assertEqual([day["cost"] for day in totals], [103, 0, 0, 0, 0, 4, 0, 5])
        self.assertNotIn("days", self.rank(f"by=key&{first}"))

    def test_an_id_changes_only_with_what_the_row_covers(self):
        key = self.used_key(1, owner="ada")

        def id_of(query):
            return self.export(f"by=owner{query}")[0][0]["id"]

        first = id_of("")
        self.verify(key.token, durable=True)
        self.assertEqual(id_of("&owner=ada"), first)
        others = map(id_of, ("&environment=live", "&bucket=1d", f"&keys={key.id}"))
        self.assertEqual(len({first, *others}), 4)

    def test_wrong_questions_and_callers_are_refused(self):
        home = f"/v1/workspaces/{self.slug}/usage"
        bound = self.admin(["keys:read"], resource={"kind": "workspace", "id": self.workspace()})
        for path in (f"{home}?by=key", f"{home}:rank?by=key", f"{home}:export?by=key"):
            for wrong in ("s", "&bucket=1h", "&order=x", "&keys=", "&account=x", "&since=%2B9d"):
                self.problem(self.root.get(path + wrong), 400)
            for caller in (bound, self.admin(["events:read"])):
                self.problem(self.root.get(path, token=caller.token), 403)
        self.problem(self.root.get(f"{home}?by=key&bucket=1d&since=-92d"), 400)

    def test_the_command_prints_each_format(self):
        self.used_key(3, owner='=1+1,"é"')
        self.used_key(4)
        command = ("usage", "export", "--workspace", self.slug, "--by", "owner")
        for wrong in ((), ("--month=2025-13",), ("--month=2025-01", "--since=-1d")):
            self.cli(*command, *wrong, status=2)
        command += ("--month", self.today()[:7])
        early = self.cli(*command, "--strict", status=5)
        self.assertEqual((early.stdout, "not over" in early.stderr), ("", True))
        self.clock.move(31 * DAY)
        rows = self.many(*command, "--strict")
        self.assertEqual({(row["start"][8:10], row["end"][8:10]) for row in rows}, {("01", "01")})
        table = csv.DictReader(self.cli(*command, "-o", "csv").stdout.splitlines())
        cells = [(row["owner"], row["cost"]) for row in table]
        self.assertEqual(cells, [('\'=1+1,"é"', "3"), ("", "4")])
        events = self.many(*command, "-o", "cloudevents")
        self.assertEqual(
            [(event["id"], event.get("subject"), event["data"]) for event in events],
            [(row["id"], row["owner"], row) for row in rows],
        )

    def test_excel_gets_owners_as_text_and_refunds_as_numbers(self):
        owners = {"007": "'007", "1-2": "'1-2", "-x": "'-x", "Müller; 東京": "Müller; 東京"}
        keys = [self.used_key(3, owner=owner) for owner in owners]
        self.clock.move(DAY)
        for key in keys:
            self.act(key.id, "refund", {"cost": 2})
        command = ["usage", "export", "--workspace", self.slug, "--by=owner", "--excel"]
        command += ["--since", self.today()]
        self.cli(*command, "-o", "json", status=2)
        options = {"env": os.environ | self.environment(), "capture_output": True, "timeout": 60}
        written = subprocess.run([BINARY, *command], check=True, **options).stdout
        self.assertEqual(written[:2], b"\xff\xfe")
        table = csv.DictReader(written.decode("utf-16").splitlines(), delimiter="\t")
        costs = {row["owner"]: row["cost"] for row in table}
        self.assertEqual(costs, dict.fromkeys(owners.values(), "-2"))


class OddAnswers(StandInCase):
    command = ("usage", "export", "--workspace", "w", "--month", "2020-01")
    row = '{"id":"a","keyId":"k","allowed":1,"denied":0,"cost":-2}\n'

    def totals(self, rows, **more):
        sums = {"rows": rows, "allowed": rows, "denied": 0, "cost": -2 * rows, "gaps": []}
        return json.dumps(sums | more) + "\n"

    def test_an_incomplete_export_prints_nothing(self):
        whole = self.row + self.totals(1)
        wrong_sum = self.row + self.totals(1, cost=0)
        for body in ("", self.row, whole[:-5], self.totals(1), wrong_sum, whole * 2, "<html>\n"):
            self.serve((200, {}, body))
            self.assertEqual(self.cli(*self.command, status=1).stdout, "", body)

    def test_a_gap_is_reported(self):
        self.serve((200, {}, self.row + self.totals(1, gaps=[{"seq": 7}])))
        self.assertIn("UsageGap, event 7", self.cli(*self.command).stderr)
        self.cli(*self.command, "--strict", status=5)

    def test_an_export_that_needs_a_temporary_file_arrives_whole(self):
        rows = "".join(self.row.replace('"a"', f'"{n:0100000}"') for n in range(180))
        self.serve((200, {}, rows + self.totals(180)))
        self.assertTrue(self.cli(*self.command).stdout == rows)

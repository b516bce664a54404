"""`keyledger customers` and `keyledger statements`."""

import csv
import io
import json
import random
import subprocess

from harness.budget import SEED
from harness.program import BINARY, environment_of, run_command, run_program
from harness.stand_in import StandInCase
from harness.terminal import CONFLICT, NOT_FOUND, USAGE, TerminalCase


class Customers(TerminalCase):
    def setUp(self):
        self.slug = self.workspace()
        self.home = "--workspace", self.slug
        for plan, quota in (("free", "10/month"), ("pro", "100/month")):
            self.cli("plans", "create", plan, *self.home, "--quota", quota)

    def customer(self, verb, owner, *flags):
        return self.one("customers", verb, *self.home, *flags, "--", owner)

    def test_the_life_of_a_customer(self):
        who = "org:1/a", *self.home
        self.cli("customers", "update", *who, "--plan", "pro", status=NOT_FOUND)
        self.cli("customers", "set", *who, "--plan", "pro", "--expires-at", "14d")
        self.cli("customers", "update", *who, "--next-plan", "free", "--quota", "200")
        self.cli("customers", "set", *who, "--name", "Late", "--if-match", "1", status=CONFLICT)
        for change in (
            "credit --units 9",
            "credit --units -4",
            "charge --cost 7",
            "refund --cost 1",
        ):
            self.cli("customers", *change.split(), *who)
        self.assertEqual(self.one("customers", "get", *who)["limits"]["quota"]["remaining"], 199)
        table = self.cli("customers", "list", *self.home, "-o", "table").stdout
        self.assertRegex(table, r"org:1/a +active +pro +free +200/month")
        self.assertEqual(self.one("customers", "suspend", *who)["status"], "suspended")
        self.assertEqual(self.one("customers", "resume", *who)["status"], "active")
        self.cli("customers", "close", *who, status=USAGE)
        self.assertEqual(self.one("customers", "close", *who, "--yes")["status"], "closed")
        self.assertEqual(self.many("customers", "events", *who)[0]["type"], "KeyCreated")
        self.assertEqual([each["cost"] for each in self.many("customers", "statements", *who)], [6])

    def test_any_owner_can_be_named(self):
        for owner in ("x:close", "..", "-h", "list", "keys", "[a,b]", "[]", "a, b", "100%", "株"):
            self.assertEqual(self.customer("set", owner)["owner"], owner)
        self.cli("customers", "set", "a", "b", *self.home, status=USAGE)
        self.cli("customers", "get", "", *self.home, status=USAGE)

    def test_an_account_is_closed_but_a_key_is_not(self):
        new = "--name", "Globex", "--environment", "live", "--plan", "pro"
        account = self.one("accounts", "create", *self.home, *new)["id"]
        key = self.key(self.slug, account=account)
        self.cli("accounts", "close", key.id, "--yes", status=USAGE)
        self.assertTrue(self.one("accounts", "close", account, "--yes")["closedAt"])
        self.assertEqual(self.code(key.token), "revoked")
        self.cli("plans", "delete", "pro", *self.home, "--yes")

    def test_texts_stay_texts_in_a_spreadsheet(self):
        self.customer("set", "007", "--name", '=1+1,"é"', "--plan", "pro")
        self.customer("charge", "007", "--cost", "5")
        current = "statements", "list", *self.home, "--period", "current"
        self.assertEqual(self.cli(*current, "--strict", status=CONFLICT).stdout, "")
        printed = self.cli(*current, "-o", "csv")
        self.assertIn("not final", printed.stderr)
        (row,) = csv.DictReader(io.StringIO(printed.stdout))
        self.assertEqual((row["name"], row["cost"], row["cost.live"]), ('\'=1+1,"é"', "5", "0"))
        self.assertEqual(list(row).index("cost.live"), 17)
        self.assertEqual(list(row.values())[-7:], ["5", "0", "0", "active", "0", "0", "0"])
        excel = run_command(
            [BINARY, *current, "--excel"],
            env=environment_of(self.environment()),
            stderr=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            check=True,
        ).stdout
        (row,) = csv.DictReader(io.StringIO(excel.decode("utf-16")), delimiter="\t")
        self.assertEqual((row["owner"], row["name"], row["cost"]), ("'007", '\'=1+1,"é"', "5"))


STATEMENT = {"id": "s", "name": '}]"\\', "cost": 1, "adjustments": -2, "gaps": [], "final": True}
STATEMENTS = "statements", "list", "--workspace", "acme"


class DamagedStatements(StandInCase):
    def test_only_a_whole_list_is_printed(self):
        whole = json.dumps({"other": [{}], "items": [STATEMENT] * 2, "count": 2}, indent=1)
        server, choice = self.serve((200, {}, whole)), random.Random(SEED)
        self.assertEqual(json.loads(self.cli(*STATEMENTS, "-o", "json").stdout), [STATEMENT] * 2)
        item = json.dumps(STATEMENT)
        wrong = [whole[:end] for end in (0, -1, *choice.sample(range(len(whole)), 10))]
        wrong += [
            '{"count":1,"items":[' + inner + "]}"
            for inner in ("", item * 2, item + ",", ",", "1", "{}")
        ]
        for text in (*wrong, whole * 2, "{}", "<html>"):
            server.answers = [(200, {}, text)]
            self.assertEqual(self.cli(*STATEMENTS, "-o", "csv", status=1).stdout, "", text)
        for place in choice.sample(range(len(whole)), 20):
            text = whole[:place] + choice.choice('{}[]",\\\n') + whole[place + 1 :]
            server.answers = [(200, {}, text)]
            ran = run_program(*STATEMENTS, "-o", "json", environment=self.environment)
            if (ran.returncode, ran.stdout) != (1, ""):
                self.assertEqual(json.loads(ran.stdout), json.loads(text)["items"])

    def test_csv_splits_the_adjustments_unless_the_server_does_not(self) -> None:
        line = {"adjustment": True, "fromPlan": 1, "fromCredits": -4, "overage": 2}
        split = STATEMENT | {"lines": [line, line, line | {"adjustment": False}]}
        self.serve((200, {}, {"items": [split, STATEMENT], "count": 2}))
        _, *rows = csv.reader(io.StringIO(self.cli(*STATEMENTS, "-o", "csv").stdout))
        self.assertEqual([row[-3:] for row in rows], [["2", "-8", "4"], ["", "", ""]])

    def test_the_table_keeps_its_columns_and_ends_with_the_name(self) -> None:
        split = STATEMENT | {"fromCredits": 5, "overage": 2, "status": "active", "lines": []}
        self.serve((200, {}, {"items": [split], "count": 1}))
        titles = self.cli(*STATEMENTS, "-o", "table").stdout.splitlines()[0].split()
        self.assertEqual(titles[5:], ["COST", "ADJUSTMENTS", "FINAL", "NAME"])

    def test_the_help_offers_csv(self) -> None:
        for words in (("statements", "list"), ("customers", "statements")):
            self.assertIn("json, ndjson, csv or table", run_program("help", *words).stdout)

    def test_gaps_are_a_warning(self):
        self.serve(
            (200, {}, {"items": [STATEMENT | {"gaps": [{"seq": 3}]}, STATEMENT], "count": 2})
        )
        self.assertIn("1 of 2", self.cli(*STATEMENTS).stderr)
        self.assertEqual(self.cli(*STATEMENTS, "--strict", status=CONFLICT).stdout, "")

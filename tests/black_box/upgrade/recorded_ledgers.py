"""The tests of a recording: its ledgers, backups, exports and archives open in today's program.

A released program has written the ledger with every feature that its format allows. What it
answered about that ledger is the standard: today's program may add members to an answer, and may
change nothing.
"""

import collections
import contextlib
import json
import math
import pathlib
import shutil
import tempfile
import time
import unittest

from harness.batches import ask_batch
from harness.budget import SEED
from harness.identity_provider import FakeProvider
from harness.receiver import Receiver
from retention.erased_data import files_with, finished

from upgrade import recording
from upgrade.history import History, Ledger, verdicts_of
from upgrade.open_bills import CUSTOMERS, settle
from upgrade.released import TODAY, add_case

EVENTS_OF_FORMAT = {
    4: {
        *("KeyRehashed", "PlanSet", "IdentitySet", "TokenKeySet"),
        *("ReviewOpened", "ReviewListed", "ReviewDecided", "ReviewClosed"),
        *("EdgeGroupSet", "EdgeStarted", "EdgeStopped", "UsageReported", "FeedSealed"),
    },
    5: {"FormatRaised", "SettingsStated", "RequestAnswered", "StatementsPosted"},
    6: {"QuotaRecounted"},
}
NEWEST_FORMAT = 8
# These wrongly left its keys' checks out of an account's usage.
BEFORE_0_4_0 = "c3b1834", "ff156c8", "48c2894"
# These are their names in exported events.
FIELDS_OF_FORMAT_6 = {
    *("tokenFrom", "free", "statements", "meters", "namedLimits", "overageCaps", "limitName"),
    *("restingDebt", "debtRefunded", "creditsSpent", "fromCredits", "overage", "usedAt"),
    *("unitsEnvironment", "traded", "paid", "opening", "balances", "plans", "lines", "meterLines"),
}


def stated_members(value):
    """The names of the members, at any depth, that are neither empty nor zero."""
    if isinstance(value, dict):
        yield from (name for name, member in value.items() if member)
        value = list(value.values())
    if isinstance(value, list):
        for item in value:
            yield from stated_members(item)


def differences(old, new, place=""):
    """Where `new` doesn't say what `old` says. It may have more members."""
    if isinstance(old, dict) and isinstance(new, dict):
        for name, value in old.items():
            if name in new:
                yield from differences(value, new[name], f"{place}.{name}")
            else:
                yield f"{place}.{name} is missing"
    elif place.endswith(".notErased"):  # a later program declares more
        shared = min(len(old), len(new))
        yield from differences(old[:shared], new[:shared], place + "[:]")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, pair in enumerate(zip(old, new, strict=True)):
            yield from differences(*pair, f"{place}[{index}]")
    elif old != new or type(old) is not type(new):
        yield f"{place}: {str(old)[:300]} became {str(new)[:300]}"


def limited_times(ledger):
    """When a limit last denied a key, for each row of the ledger's checks."""
    events = ledger.read("/v1/events?type=KeysUsed&limit=1000")["body"]["items"]
    rows = (row for event in events for row in event["data"]["rows"])
    return {row["last"] for row in rows if row["outcome"] in ("rate_limited", "quota_exceeded")}


def with_limited_uses(old, new, limited):
    """`old` as it reads now that a denial by a limit is a use, which no release has counted."""
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [with_limited_uses(*pair, limited) for pair in zip(old, new, strict=True)]
    if not isinstance(old, dict) or not isinstance(new, dict):
        return old
    found = {name: with_limited_uses(one, new.get(name), limited) for name, one in old.items()}
    used = new.get("lastUsedAt")
    if "lastUsedAt" in old and used in limited and used > (old["lastUsedAt"] or ""):
        found["lastUsedAt"] = used
    return found


def checks_of_accounts(reads):
    """The sum of their keys' checks, by the path of each account's usage."""
    usage, checks = "/usage?bucket=1d&since=-9d", collections.Counter()
    for path, read in reads.items():
        if path + usage in reads and (account := read["body"].get("account")):
            checks[f"/v1/keys/{account}{usage}"] += reads[path + usage]["body"]["total"]
    return {path: count for path, count in checks.items() if path in reads}


class ReleasedLedger:
    """The release `commit` has written a ledger of `format`. Each test works on a copy."""

    commit = format = None

    @classmethod
    def setUpClass(cls):
        cls.kept = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.receiver = cls.enterClassContext(Receiver())
        cls.prepare_recording()
        cls.notes = json.loads((cls.kept / "notes.json").read_text())
        cls.answers, cls.ids, cls.key = (cls.notes[name] for name in ("answers", "ids", "key"))
        cls.stopped = cls.kept / "stopped"
        cls.ahead = math.ceil(cls.notes["time"] - time.time())

    def ledger(self, copy_of=None, program=TODAY):
        ledger = Ledger(program, self.ahead, self.notes["root_token"])
        self.addCleanup(ledger.close)
        ledger.arguments = list(self.arguments)
        if copy_of:
            shutil.copytree(copy_of, ledger.data)
        return ledger

    def assert_says_the_same(self, old, new):
        found = list(differences(old, new))
        if found:
            self.fail(f"{len(found)} differences with seed {SEED}:\n" + "\n".join(found[:20]))

    def assert_same_reads(self, released, todays, limited):
        released = with_limited_uses(released, todays, limited)
        faulty = checks_of_accounts(released) if self.commit in BEFORE_0_4_0 else {}
        for path, checks in faulty.items():
            old, new = released.pop(path)["body"], todays[path]["body"]
            self.assertEqual((new["cost"], new["total"]), (old["cost"], checks))
        self.assert_says_the_same(released, todays)

    def assert_reads(self, ledger, answers):
        """Returns the events that have been added."""
        todays = {one: ledger.read(one) for one in answers["reads"]}
        self.assert_same_reads(answers["reads"], todays, limited_times(ledger))
        events, count = (
            ledger.read("/v1/events?limit=1000")["body"]["items"],
            len(answers["events"]),
        )
        self.assert_says_the_same(answers["events"], events[:count])
        self.assert_ranks(ledger, answers)
        return events[count:]

    def assert_moved_only_if_old(self, ledger, added):
        """One event moves a ledger below format 6, before the start or restore is recorded."""
        self.assertEqual(ledger.ask("GET", "/v1/cluster")["format"], max(self.format, 6))
        raised = [one for one in added if one["type"] == "FormatRaised"]
        self.assertEqual([one["data"]["format"] for one in raised], [6] * (self.format < 6))
        for move in raised:
            earlier = {one["type"] for one in added if one["seq"] < move["seq"]}
            self.assertEqual(earlier & {"LedgerStarted", "UsageGap"}, set())

    def assert_ranks(self, ledger, answers):
        """The usage index, which older releases lack, agrees with what that one counted."""
        rows = ledger.read("/v1/workspaces/acme/usage?by=key&since=-9d&limit=1000")["body"]["items"]
        ranked = {row["keyId"]: (row["allowed"] + row["denied"], row["cost"]) for row in rows}
        self.assertIn(self.ids["plain"], ranked)
        for key in ranked.keys() & set(self.ids.values()):
            if old := answers["reads"].get(f"/v1/keys/{key}/usage?bucket=1d&since=-9d"):
                self.assertEqual(ranked[key], (old["body"]["total"], old["body"]["cost"]))

    def assert_answers(self, ledger, answers):
        self.assert_moved_only_if_old(ledger, self.assert_reads(ledger, answers))
        self.assert_says_the_same(answers["verdicts"], verdicts_of(ledger, answers["tokens"]))

    def assert_verifies(self, ledger, checkpoint):
        """All events and derived rows, and that the ledger has only grown since the checkpoint."""
        ledger.run(
            "audit", "verify", "--data", ledger.data, "--derived", "--checkpoint", checkpoint
        )

    def test_the_history_has_every_verdict(self):
        expected = {
            *("valid", "revoked", "suspended", "pending", "expired", "wrong_environment"),
            *("ip_not_allowed", "wrong_resource", "insufficient_scope", "quota_exceeded"),
        }
        self.assertLessEqual(expected, {one["code"] for one in self.answers["verdicts"].values()})

    def test_after_a_stop_it_gives_the_same_answers_and_takes_every_new_feature(self):
        ledger = self.ledger(self.stopped)
        self.assert_verifies(ledger, self.kept / "export" / "checkpoint")
        self.assert_answers(ledger.start(), self.answers)
        History(ledger, NEWEST_FORMAT, "later").write()
        ledger.ask("POST", f"/v1/keys/{self.ids['plain']}:revoke", {})
        ledger.restart()
        self.assertEqual(ledger.verdict(self.answers["tokens"]["plain"], {})["code"], "revoked")
        ledger.stop()
        self.assert_verifies(ledger, self.stopped / "checkpoint")

    def test_after_a_crash_it_gives_the_same_answers(self):
        ledger = self.ledger(self.kept / "crashed")
        self.assert_answers(ledger.start(), self.notes["before_crash"])
        ledger.stop()
        self.assert_verifies(ledger, self.kept / "crashed" / "checkpoint")

    def test_tables_made_anew_from_its_events_give_the_same_answers(self):
        ledger = self.ledger(self.stopped)
        ledger.arguments.append("--rebuild")
        self.assert_answers(ledger.start(), self.answers)

    def test_in_the_newest_format_it_gives_the_same_answers(self) -> None:
        ledger = self.ledger(self.stopped).start()
        moved = ledger.ask("POST", "/v1/ledger:upgrade", {"format": NEWEST_FORMAT})
        self.assertEqual(moved["format"], NEWEST_FORMAT)
        self.assert_reads(ledger, self.answers)
        ledger.arguments.append("--rebuild")
        ledger.restart()
        self.assert_reads(ledger, self.answers)
        verdicts = verdicts_of(ledger, self.answers["tokens"])
        self.assert_says_the_same(self.answers["verdicts"], verdicts)

    def test_its_backup_is_restored(self):
        ledger = self.ledger()
        key = shutil.copy(self.stopped / "log.key", ledger.directory / "saved.key")
        source = ("--from", self.kept / "backup", "--log-key", key)
        ledger.run("restore", *source, "--data", ledger.data)
        self.assert_answers(ledger.start(), self.answers)
        ledger.stop()
        self.assert_verifies(ledger, self.kept / "backup" / "checkpoint")

    def test_its_export_is_verified_and_extended(self):
        ledger = self.ledger(self.stopped)
        ledger.run("audit", "verify", "--file", self.kept / "export")
        extended = ledger.directory / "extended"
        recording.export(ledger, extended, "--archive", self.kept / "export")
        ledger.run("audit", "verify", "--file", extended, "--key", self.key)
        reports, old = ledger.directory / "reports", self.kept / "export"
        keys = [f"--key={key}" for key in (old / "key").read_text().split()]
        ledger.run("audit", "report", "all", "--to", reports, "--export", old, *keys)
        ledger.run("audit", "verify-reports", reports, "--export", extended, "--key", self.key)

    def test_its_receipt_is_verified(self):
        self.ledger().run("audit", "verify", "--file", self.kept / "receipt", "--key", self.key)

    def test_its_events_are_exported_as_before(self):
        ledger = self.ledger(self.stopped)
        events = recording.exported_events(ledger, "--data", ledger.data)
        self.assert_says_the_same(self.notes["exported"], events)


class ReleasedLedgerOfFormat3(ReleasedLedger):
    """It also has a webhook, sessions, an erasure, and checks that are left only in an archive."""

    def next_notice(self):
        ledger = self.start_with_webhook()
        key = self.ids["plain"]
        ledger.ask("POST", f"/v1/keys/{key}:suspend", {})
        return recording.notice_about(self.receiver, key)

    def test_its_webhook_goes_on_with_the_same_secret(self):
        self.assertTrue(self.next_notice().is_signed_with(self.notes["webhook"]["secret"]))

    def test_a_person_is_erased_from_all_its_records_and_from_its_backup(self):
        ledger = self.ledger(self.kept / "with-traces").start()
        backup, erasures = self.kept / "backup-with-traces", ledger.directory / "erasures"
        finished(ledger.root, ledger.ask("POST", "/v1/erasures", self.notes["erasure"])["seq"])
        erasures.write_bytes(ledger.root.get("/v1/erasures?format=list").body)
        restored = self.ledger()
        source = ("--from", backup, "--log-key", ledger.data / "log.key", "--erasures", erasures)
        restored.run("restore", *source, "--data", restored.data)
        finished(restored.start().root, restored.ask("GET", "/v1/erasures")["items"][-1]["seq"])
        for one in (ledger, restored):
            one.stop()
            self.assertEqual(files_with(one.data, self.notes["traces"]), [])
            self.assert_verifies(one, self.stopped / "checkpoint")

    def assert_sessions(self, ledger):
        """The portal's tokens of this format lack the marks by which an erasure ends them."""
        shown = recording.shown_to_console(ledger, self.notes)
        self.assert_says_the_same(self.notes["shown_to_sessions"][0], shown)
        portal = ledger.client(self.notes["portal_token"])
        self.assertEqual(portal.get(recording.PORTAL_KEYS).status, 401)

    def test_its_sessions_go_on_if_an_erasure_can_end_them(self):
        self.assert_sessions(self.ledger(self.stopped).start())

    def test_its_archive_has_the_checks_that_were_removed(self):
        archived = self.notes["archived"]
        self.assertNotIn(archived[0]["seq"], [event["seq"] for event in self.answers["events"]])
        checks = recording.archived_checks(self.ledger(), self.kept / "export")
        self.assert_says_the_same(archived, checks)


class ReleasedLedgerOfFormat4(ReleasedLedgerOfFormat3):
    """It also has a person, a workload, a derived token and a webhook with a replaced secret."""

    def test_the_history_has_every_event_that_its_format_added(self):
        written = {event["type"] for event in self.notes["exported"]}
        for number, added in EVENTS_OF_FORMAT.items():
            self.assertEqual(written & added, added if number <= self.format else set())
        self.assertEqual(self.answers["verdicts"]["derived, question 0"]["code"], "valid")

    def test_its_webhook_goes_on_with_the_same_secret(self):
        notice = self.next_notice()
        for secret in (self.notes["webhook"]["secret"], self.notes["replaced_secret"]):
            self.assertTrue(notice.is_signed_with(secret))
        self.assertEqual(notice.headers["x-team"], "billing")

    def assert_sessions(self, ledger):
        shown = recording.shown_to_sessions(ledger, self.notes)
        self.assert_says_the_same(self.notes["shown_to_sessions"], shown)
        ledger.ask("GET", "/v1/workspaces/acme", token=self.notes["person_token"])
        with contextlib.closing(FakeProvider()) as provider:
            job = provider.exchange(ledger.root, self.notes["workload"], self.notes["job_token"])
        self.assertEqual(job.status, 200, job)


class ReleasedLedgerOfFormat6(ReleasedLedgerOfFormat4):
    """It also has meters, statements that say how units were paid, and checks in one event."""

    def test_the_history_has_every_field_that_its_format_added(self):
        written = set(stated_members(self.notes["exported"] + self.notes["archived"]))
        self.assertEqual(FIELDS_OF_FORMAT_6 - written, set())

    def test_checks_that_shared_an_event_cost_nothing_when_they_are_repeated(self):
        ledger, path = self.ledger(self.stopped).start(), f"/v1/keys/{self.ids['shared']}"
        before = ledger.ask("GET", path)["quota"]["remaining"]
        for answer in ask_batch(ledger.client(), self.notes["shared_checks"]):
            self.assertEqual(answer.json["code"], "valid")
        self.assertEqual(ledger.ask("GET", path)["quota"]["remaining"], before)


class ReleasedLedgerWithOpenBills(ReleasedLedgerOfFormat6):
    """It also has customers in the middle of everything; see open_bills.py."""

    def recorded(self, path):
        return self.answers["reads"][path]["body"]

    def bill(self, owner):
        """The customer's recorded limits, and their open statement."""
        statement, *_ = self.recorded(f"{CUSTOMERS}/{owner}/statements")["items"]
        self.assertFalse(statement["final"])
        return self.recorded(f"{CUSTOMERS}/{owner}")["limits"], statement

    def test_the_history_has_overage_of_each_kind_with_and_without_a_cap(self):
        for kind in ("named", "quota") if self.format >= 7 else ("named",):
            for owner, allowed in (f"{kind}-overage", 200), (f"{kind}-cap", 90):
                limits, statement = self.bill(owner)
                quota = limits["namedLimits"]["monthly"] if kind == "named" else limits["quota"]
                self.assertEqual((quota.get("meter", "cost"), quota["overage"]), ("cost", allowed))
                self.assertIn(quota["overageUsed"], range(1, allowed))
                split = statement["fromPlan"], statement["fromCredits"], statement["overage"]
                self.assertEqual(split, (100, 20, quota["overageUsed"]))
            self.assertEqual(self.recorded(f"{CUSTOMERS}/{kind}-cap")["overageCaps"], {"cost": 90})
        (emails,) = self.bill("named-overage")[1]["meterLines"]
        self.assertEqual(
            (emails["fromPlan"], emails["fromCredits"], emails["overage"]), (10, 3, 12)
        )

    def test_the_history_has_credits_a_debt_and_a_resting_debt(self):
        limits, statement = self.bill("credits")
        self.assertIn(statement["fromCredits"], range(1, 500))
        self.assertEqual(limits["quota"]["credits"], 500 - statement["fromCredits"])
        limits, statement = self.bill("debt")
        self.assertLess(limits["quota"]["remaining"], 0)
        self.assertEqual(statement["overage"], -limits["quota"]["remaining"])
        # It is billed, denies nothing, and returns with its quota, less 15 credits.
        limits, statement = self.bill("resting-debt")
        self.assertGreater(limits["quota"]["remaining"], 0)
        self.assertEqual(statement["overage"], 60)
        self.assertEqual(self.notes["settled"]["resting-debt, credit"]["quota"]["remaining"], -45)

    def test_the_history_has_a_trade(self):
        lines = self.bill("trade")[1]["lines"]
        traded = {one["environment"]: one["cost"] for one in lines if one["adjustment"]}
        self.assertEqual(traded, {"live": -10, "staging": 10})

    def test_the_history_has_a_lease_that_was_never_returned(self):
        limits, statement = self.bill("lease")
        path = f"/v1/keys/{statement['customer']}/leases"
        for answers in self.notes["before_crash"], self.answers:
            (lease,) = answers["reads"][path]["body"]["items"]
            self.assertGreater(lease["unused"], 0)
        used = limits["quota"]["limit"] - limits["quota"]["remaining"]
        self.assertEqual(used, statement["cost"] + lease["unused"])

    def test_the_history_has_an_account_that_the_portal_made(self):
        account = self.recorded(f"/v1/keys/{self.ids['shared limits']}")
        self.assertEqual(
            (account["name"], account["resource"]["kind"]), ("Shared limits", "portal")
        )
        self.assertIn(account["quota"]["remaining"], range(1, 100 - 20 - 15 + 1))
        for name in "sharing", "sharing, second":
            self.assertEqual(self.recorded(f"/v1/keys/{self.ids[name]}")["account"], account["id"])

    def test_its_open_bills_end_as_they_did_under_the_release(self):
        ledger = self.ledger(self.stopped).start()
        self.assert_says_the_same(self.notes["settled"], settle(ledger))
        ledger.stop()
        self.assert_verifies(ledger, self.stopped / "checkpoint")


TESTS_OF_FORMAT = {1: ReleasedLedger, 2: ReleasedLedger, 3: ReleasedLedgerOfFormat3}
TESTS_OF_FORMAT |= {4: ReleasedLedgerOfFormat4, 5: ReleasedLedgerOfFormat4}


def add_ledger_case(module, source, commit, format):
    """`source` is a class that provides the recording. Those since 0.6.0 have open bills."""
    newer = ReleasedLedgerOfFormat6 if commit == "b31b9bd" else ReleasedLedgerWithOpenBills
    bases = source, TESTS_OF_FORMAT.get(format, newer), unittest.TestCase
    add_case(
        module, bases, f"{source.__name__}Format{format}Of_{commit}", commit=commit, format=format
    )

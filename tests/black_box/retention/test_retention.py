"""The retention rule: details of old checks go, and what they had added up to stays."""

import json
import re

from harness.cases import MovedClockCase, usage_counts
from harness.cluster_cases import ClusterCase
from harness.forwarding import forwarder_of
from harness.moved_clock import HOUR
from harness.program import HarnessError, eventually, run_program
from harness.terminal import TerminalCase
from storage.backups import CONFLICT, NOT_FOUND, SUCCESS, USAGE, BackupCase

PATH = "/v1/ledger/retention"
CHECKS = 3
# A ledger is pruned by whole bundles of 256 events.
IMPORTED = 300


class Rule(TerminalCase):
    def test_a_rule_is_set_shown_and_lifted_from_the_terminal(self):
        said = self.cli("retention", "set", "--details", "30d", "--reason", "policy")
        rule = json.loads(said.stdout)
        self.assertEqual((rule["details"], rule["archive"]), ("30d", "optional"))
        self.assertIn("usage by hour will reach back only 30d", said.stderr)
        self.assertEqual(self.one("retention", "get")["revision"], rule["revision"])
        shown = self.cli("retention", "get", "-o", "table").stdout
        self.assertRegex(shown, r"details of checks +kept for 30d\n")
        self.cli("retention", "set", "--archive", "required")
        self.cli("retention", "set", "--details", "forever", "--reason", "case 17")
        rule = self.one("retention", "get")
        self.assertEqual((rule["details"], rule["archive"]), (None, "required"))
        stated = self.expect(self.root.get("/v1/events?type=RetentionSet"))["items"]
        self.assertEqual([event["reason"] for event in stated[-3:]], ["policy", None, "case 17"])
        self.assertEqual(stated[-3]["data"]["details"], "30d")

    def test_a_rule_that_makes_no_sense_is_refused(self):
        for body, pointer in (
            ({"details": "23h"}, "/details"),
            ({"details": 90}, "/details"),
            ({"reads": "1h"}, "/reads"),
            ({"archive": "yes"}, "/archive"),
            ({"details": "9d", "uses": "1d"}, "/uses"),
            ({}, ""),
        ):
            with self.subTest(body):
                self.blames(self.root.put(PATH, body), pointer)
        self.assertIn("--details", self.cli("retention", "set", "--details", "1h", status=2).stderr)
        self.cli("retention", "set", status=USAGE)

    def test_a_rule_is_changed_only_as_it_was_read(self):
        before = self.root.get(PATH)
        changed = self.root.put(PATH, {"reads": "9d"}, headers={"If-Match": before.header("ETag")})
        self.expect(changed)
        stale = self.root.put(PATH, {"reads": "8d"}, headers={"If-Match": before.header("ETag")})
        self.problem(stale, 412, "precondition_failed")
        # What was read can be sent back.
        self.assertEqual(self.expect(self.root.put(PATH, changed.json)), changed.json)

    def test_an_archive_is_confirmed(self):
        seq = self.root.get("/livez").seq
        confirmed = self.one("archive", "confirm", "--until", seq, "--label", "s3")
        self.assertEqual(confirmed["archivedUntil"], seq)
        said = self.cli("archive", "confirm", "--until", 10**9, "--label", "s3", status=USAGE)
        self.assertIn("--until", said.stderr)

    def test_the_rule_needs_the_right_key_and_outlives_a_restart(self):
        reader, writer = self.admin(["cluster:read"]), self.admin(["cluster:write"])
        as_reader = self.server.client(reader.token)
        self.expect(as_reader.get(PATH))
        self.problem(as_reader.put(PATH, {"reads": "7d"}), 403)
        self.expect(self.server.client(writer.token).put(PATH, {"reads": "7d"}))
        self.restart()
        self.assertEqual(self.expect(self.root.get(PATH))["reads"], "7d")

    def test_the_metrics_tell_of_details(self):
        page = self.anonymous.get("/metrics").body.decode()
        self.assertRegex(page, r"\nkeyledger_details_oldest_seconds [0-9.e+-]+\n")
        self.assertIn("\nkeyledger_summary_mismatch 0\n", page)


class OnAFollower(ClusterCase):
    def test_a_rule_and_an_archive_are_passed_on_to_the_leader(self):
        root = self.cluster.followers()[0].root()
        rule = root.get(PATH)
        match = {"If-Match": rule.header("ETag")}

        def set_rule():
            answer = root.put(PATH, {"details": "9d"}, headers=match)
            # Until the newest nodes have said what they can read.
            return None if answer.status == 409 else answer

        set_here = eventually(set_rule, 10, "a rule")
        self.assertEqual(self.expect(set_here)["details"], "9d")
        self.assertEqual(self.expect(root.get(PATH)), set_here.json)
        seq = set_here.seq
        confirmed = root.post("/v1/ledger/archive:confirm", {"until": seq, "label": "s3"})
        self.assertEqual(self.expect(confirmed)["archivedUntil"], seq)


class RemovedDetails(BackupCase, TerminalCase, MovedClockCase):
    """A ledger whose first checks were removed, more than two days after they were made."""

    config = 'seal_interval = "200ms"\n'

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.home = case.workspace()
        cls.key_, cls.revoked, cls.used_again = (case.key(cls.home) for _ in range(3))
        case.assertEqual(case.code(cls.used_again.token, durable=True), "valid")
        for _ in range(CHECKS):
            checked = cls.anonymous.post("/v1/verify", {"token": cls.key_.token, "durable": True})
            case.assertTrue(checked.json["valid"])
            cls.use = checked.seq
        case.act(cls.revoked.id, "revoke")
        case.assertEqual(case.code(cls.revoked.token, durable=True), "revoked")
        imported = [
            {"digest": f"sha256:{i:064x}", "name": f"{i}", "environment": "live", "scopes": []}
            for i in range(IMPORTED)
        ]
        case.expect(
            cls.root.post(f"/v1/workspaces/{cls.home}/keys:import", {"items": imported}), 201
        )
        cls.receipt = cls.server.directory / "receipt"
        cls.receipt.write_bytes(case.receipt_of(cls.use))
        cls.vkey = cls.root.get("/v1/ledger/key").body.decode().strip()
        (used,) = case.expect(cls.root.get(f"/v1/events?from={cls.use}&limit=1"))["items"]
        cls.old_state = {"next": cls.use + 1, "previousHash": used["leafHash"], "detailsFrom": 0}
        cls.days = case.usage(cls.key_.id, "?bucket=1d&since=-9d")
        case.expect(cls.root.put(PATH, {"details": "1d", "reason": "a test"}))
        cls.removed = case.remove_details()

    def receipt_of(self, seq):
        path = f"/v1/ledger/receipts/{seq}"
        return eventually(
            lambda: (answer := self.root.get(path)).status == 200 and answer.body, 10, "a receipt"
        )

    def remove_details(self):
        """Moves the clock on until the first day's details are removed, and returns what was."""
        # Larger steps would look like a wrong clock, after which nothing is removed for a week.
        for hours in (40, 12, *[2] * 6):
            summary = self.expect(self.root.get(PATH))["summary"]
            self.clock.move(hours * HOUR)
            self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"name": f"{hours} h"}))

            # A summary is made first, and an hour must pass after it.
            def has_gone_on(before=summary):
                return self.removal() or self.expect(self.root.get(PATH))["summary"] != before

            eventually(has_gone_on, 20, "a removal or another summary")
            if removed := self.removal():
                return removed
        raise HarnessError(f"nothing was removed: {self.root.get(PATH).json}")

    def removal(self):
        removed = self.expect(self.root.get(PATH))["removed"]["details"]
        return removed if removed and self.entry(self.use).status == 410 else None

    def entry(self, seq):
        return self.root.get(f"/v1/ledger/entries/{seq}")

    def test_the_rule_shows_what_was_removed(self):
        rule = self.expect(self.root.get(PATH))
        self.assertEqual(self.removed["until"] % 256, 0)
        self.assertGreater(self.removed["until"], self.use)
        self.assertLess(rule["summary"]["seq"], rule["removed"]["details"]["seq"])
        shown = self.cli("retention", "get", "-o", "table").stdout
        self.assertIn("kept for 1d; removed before " + self.removed["before"][:10], shown)
        self.assertIn(
            "\nkeyledger_summary_mismatch 0\n", self.anonymous.get("/metrics").body.decode()
        )

    def test_a_forwarder_stops_at_removed_checks_until_the_gap_is_accepted(self):
        until = self.expect(self.root.get(PATH))["removed"]["details"]["until"]
        forwarder, collector = forwarder_of(self, self.server)
        forwarder.state.write_text(json.dumps(self.old_state))
        forwarder.start().exits(NOT_FOUND, f"--accept-gap {until}")
        forwarder.start("--accept-gap", until - 1).exits(NOT_FOUND)
        self.assertEqual(collector.messages(), [])
        forwarder.start("--accept-gap", until).passes(until).stop("warning")
        self.assertIn("keyledger.KeyRevoked", [r["eventName"] for r in collector.records()])
        forwarder.state.write_text(json.dumps(self.old_state))
        forwarder.start("--checks", "none").passes(until).stop()

    def test_a_removal_before_a_forwarders_first_run_never_stops_it(self):
        forwarder, collector = forwarder_of(self, self.server)
        collector.answer = lambda message: 400
        forwarder.start().exits(1, "warning: the retention rule")
        collector.answer = lambda message: 200
        forwarder.start().passes(self.removed["seq"]).stop()

    def test_a_removed_event_is_gone_and_what_was_proved_of_it_stays_proved(self):
        gone = self.problem(self.entry(self.use), 410, "details_removed")
        self.assertEqual(gone["removedBy"], self.removed["seq"])
        self.problem(self.root.get(f"/v1/ledger/receipts/{self.use}"), 410, "details_removed")
        self.expect(self.root.get(f"/v1/ledger/proofs/inclusion?seq={self.use}"))
        proved = run_program("audit", "verify-receipt", "--key", self.vkey, self.receipt)
        self.assertEqual(proved.returncode, SUCCESS, proved.stderr)

    def test_entry_bundles_begin_where_nothing_was_removed(self):
        bundle = self.root.get("/tile/entries/000")
        self.problem(bundle, 404, "not_found")
        first = int(bundle.header("X-Ledger-Minimum-Index"))
        self.assertEqual(first, self.removed["until"])
        self.assertEqual(self.root.get("/tile/0/000").status, 200)
        size = int(self.root.get("/v1/ledger/checkpoint").body.split(b"\n")[1])
        width = min(size - first, 256)
        partial = "" if width == 256 else f".p/{width}"
        self.assertEqual(self.root.get(f"/tile/entries/{first // 256:03d}{partial}").status, 200)

    def test_lists_leave_removed_events_out(self):
        listed = self.root.get("/v1/events?limit=1000")
        self.assertEqual(listed.header("X-Ledger-Details-From"), str(self.removed["until"]))
        events = {event["seq"]: event["type"] for event in listed.json["items"]}
        self.assertNotIn(self.use, events)
        self.assertNotIn("EventRemoved", events.values())
        lines = self.root.get("/v1/events", headers={"Accept": "application/x-ndjson"})
        self.assertIsNotNone(lines.header("X-Ledger-Details-From"))
        self.assertNotIn(b'"EventRemoved"', lines.body)
        changes = self.root.get("/v1/events?type=KeyCreated,KeyRevoked")
        self.assertIsNone(changes.header("X-Ledger-Details-From"))
        said = self.cli("events", "list", "--limit", "5")
        self.assertIn("were removed by the retention rule", said.stderr)
        self.assertEqual(self.cli("events", "list", "--limit", "5", "--order", "newest").stderr, "")

    def test_a_key_keeps_its_history_and_its_numbers(self):
        self.assertEqual(self.life(self.key_.id), ["KeyCreated"])
        uses = self.root.get(f"/v1/keys/{self.key_.id}/events?uses=true")
        self.assertNotIn(self.use, [event["seq"] for event in self.expect(uses)["items"]])
        self.assertIsNotNone(uses.header("X-Ledger-Details-From"))
        self.assertIsNotNone(self.document(self.key_.id)["lastUsedAt"])
        self.assertEqual(self.usage(self.key_.id, "?bucket=1d&since=-9d"), self.days)
        hours = self.expect(self.root.get(f"/v1/keys/{self.key_.id}/usage?since=-9d"))
        self.assertEqual((hours["items"], hours["total"]), ([], 0))
        self.assertEqual(hours["detailsFrom"], self.removed["before"])
        of_all = self.expect(self.root.get(f"/v1/workspaces/{self.home}/usage?since=-9d"))
        self.assertEqual(of_all["detailsFrom"], self.removed["before"])
        by_secret = f"/v1/keys/{self.key_.id}/usage?since=-9d&by=secret"
        self.assertEqual(
            self.expect(self.root.get(by_secret))["groupsSince"], self.removed["before"]
        )
        self.assertIn(
            "by the retention rule",
            self.cli("keys", "usage", self.key_.id, "--since", "-9d").stderr,
        )

    def test_the_past_is_told_as_far_as_it_is_known(self):
        key = self.used_again
        self.assertEqual(self.code(key.token, durable=True), "valid")
        then = self.document(key.id, f"?asOf={self.use}")
        self.assertIsNone(then["usesAsOf"])
        self.assertEqual(then["status"], "active")
        self.assertNotIn("usesAsOf", self.document(key.id))
        explained = f"/v1/keys/{key.id}/explanation?at={self.use}"
        self.assertEqual(self.expect(self.root.get(explained))["code"], "valid")
        access = self.expect(self.root.get(f"/v1/access?workspace={self.home}&asOf={self.use}"))
        self.assertIn("items", access)

    def test_reports_say_what_they_can_not_know(self):
        said = self.cli("audit", "report", "revocations", "--workspace", self.home)
        (item,) = json.loads(said.stdout)["items"]
        self.assertEqual(item["keyId"], self.revoked.id)
        self.assertIsNone(item["refusedAfter"])
        self.assertIn("details_removed", item["unknown"])
        self.assertIn("were removed by the retention rule", said.stderr)
        then = self.one("audit", "report", "inventory", "--as-of", self.use)
        self.assertEqual(then["report"]["asOf"]["seq"], self.use)
        self.assertIn("details_removed", then["items"][-1]["unknown"])

    def test_a_restored_ledger_is_whole_and_goes_back_only_to_a_summary(self):
        backup, data = self.place("backup"), self.place("restored")
        self.take(backup)
        said = self.restore(backup, data, "--log-key", self.log_key).stdout
        self.assertIn("details of checks are kept for 1d", said)
        self.assertIn("removed by rule", self.verified(data, "--derived"))
        for form in ("ndjson", "cloudevents", "ocsf"):
            with self.subTest(form):
                export = run_program("audit", "export", "--data", data, "--format", form)
                self.assertEqual(export.returncode, SUCCESS, export.stderr)
                self.assertIn("events are left out", export.stderr)
                self.assertNotIn("EventRemoved", export.stdout)
                self.assertNotIn("event_removed", export.stdout)
        refused = self.restore(
            backup, self.place("early"), "--until", self.use + 1, status=CONFLICT
        ).stderr
        earliest = re.search(r"the earliest event for --until is (\d+)", refused)
        self.assertTrue(earliest, refused)
        shorter = self.place("shorter")
        self.restore(backup, shorter, "--until", earliest[1])
        self.assertIn("removed by rule", self.verified(shorter, "--derived"))
        served = self.serve(shorter)
        root = served.client(served.root_token)
        usage = self.expect(root.get(f"/v1/keys/{self.key_.id}/usage?bucket=1d&since=-99d"))
        self.assertEqual(usage_counts(usage), self.days)
        self.problem(root.get(f"/v1/ledger/entries/{self.use}"), 410, "details_removed")

    def test_a_node_that_is_made_anew_from_its_events_knows_the_same(self):
        before = self.document(self.key_.id)
        self.server.stop()
        self.server.arguments.append("--rebuild")
        self.server.start()
        self.server.arguments.remove("--rebuild")
        self.connect()
        self.assertEqual(self.document(self.key_.id), before)
        self.assertEqual(self.usage(self.key_.id, "?bucket=1d&since=-9d"), self.days)
        self.assertEqual(self.entry(self.use).status, 410)

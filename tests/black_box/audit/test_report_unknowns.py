"""Reports state what the ledger knows about checks, and say why if it can't know."""

from edges.reports import Row, StandInCase
from harness.cases import MovedClockCase, seconds_of, wait_past
from harness.identity_provider import session_of
from harness.moved_clock import HOUR
from harness.program import eventually
from retention.pruned_case import PrunedCase
from reviews.review_steps import ReviewSteps

from audit.reports import ReportCase


class RevocationSteps:
    def revocation(self, key):
        items = self.items("revocations", "--workspace", self.document(key.id)["workspace"])
        (item,) = (one for one in items if one["keyId"] == key.id)
        return item

    def revoke(self, key):
        moment = seconds_of(self.act(key.id, "revoke")["revokedAt"])
        wait_past(moment + 0.002)
        return round(moment * 1000)


class OnOneNode(RevocationSteps, ReportCase):
    def test_checks_that_a_crash_may_have_lost_are_unknown(self):
        home = self.workspace()
        before, after, idle = (self.key(home) for _ in range(3))
        self.revoke(before)
        cutoff = self.key(home).document["createdAt"]
        self.verify(before.token)
        self.used(before.id, {"revoked": 1})
        self.crash()
        self.revoke(after)
        item = self.revocation(before)
        self.assertEqual((item["acceptedAfter"], item["refusedAfter"]), (None, None))
        self.assertEqual((item["unknown"], item["refusedAtLeast"]), ("usage_gap", 1))
        self.assertEqual(self.revocation(after)["acceptedAfter"], 0)
        dormant = self.by_id("dormant", "--workspace", home, "--unused-since", cutoff)
        self.assertEqual(dormant[idle.id]["unknown"], "usage_gap")
        for name, form in (("revocations", "csv"), ("revocations", "table"), ("inventory", "csv")):
            self.assertIn("usage_gap", self.cli("audit", "report", name, "-o", form).stdout)
        bound = self.admin(["events:read", "keys:read"], resource={"kind": "workspace", "id": home})
        served = self.expect(self.server.client(bound.token).get("/v1/reports/revocations"))
        self.assertIn("unknown", served["report"]["remark"])

    def test_a_retired_token_has_a_row_of_its_own(self):
        key = self.key(self.workspace())
        old = self.act(key.id, "rotate", {"grace": "0s"})
        new = self.act(key.id, "rotate", {"grace": "1h"})
        wait_past(seconds_of(new["key"]["rotatedAt"]) + 0.002)
        self.act(key.id, "retire")
        wait_past(seconds_of(self.history(key.id)[-1]["time"]) + 0.002)
        for token in (key.token, old["token"], old["token"], new["token"]):
            self.verify(token)
        self.used(key.id, {"revoked": 3, "valid": 1})
        item = self.revocation(key)
        found = item["oldTokens"], item["refusedAfter"], item["acceptedAfter"]
        self.assertEqual(found, ([old["key"]["hint"]], 2, 0))

    def test_the_sessions_of_a_revoked_key_count_for_it(self):
        key = self.admin(["keys:read"])
        opened = self.server.client(key.token).post("/v1/sessions", {})
        self.revoke(key)
        self.expect(self.server.client(session_of(opened)).get("/v1/session"), 401)
        self.used(opened.json["id"], {"revoked": 1})
        self.assertEqual(self.revocation(key)["refusedAfter"], 1)


class AfterALaterCrash(RevocationSteps, ReportCase, MovedClockCase):
    def test_earlier_revocations_keep_their_counts(self):
        home = self.workspace()
        key, other = self.key(home), self.key(home)
        self.revoke(key)
        self.clock.move(HOUR)
        self.verify(key.token)
        self.used(key.id, {"revoked": 1})
        self.verify(other.token)
        self.used(other.id, {"valid": 1})
        self.crash()
        item = self.revocation(key)
        found = item["acceptedAfter"], item["refusedAfter"], item["unknown"]
        self.assertEqual(found, (0, 1, "usage_gap"))


class WithAnEdge(RevocationSteps, StandInCase, ReportCase):
    def test_an_idle_edge_is_an_unknown_period_only_where_it_may_answer_stale(self) -> None:
        strict = self.workspace()
        self.edge(self.group(strict, self.slug))
        for workspace, causes in ((strict, []), (self.slug, ["edge_silent"])):
            items = self.items("unknown", "--workspace", workspace, "--as-of", "+1h")
            self.assertEqual([item["cause"] for item in items], causes)

    def test_a_silent_edge_leaves_its_workspaces_unknown_until_it_reports(self):
        reporter, elsewhere = self.stand_in(), self.key(self.workspace())
        revoked = self.revoke(self.customer)
        self.revoke(elsewhere)
        item = self.revocation(self.customer)
        self.assertEqual((item["acceptedAfter"], item["unknown"]), (None, "edge_silent"))
        self.assertNotIn("unknown", self.revocation(elsewhere))
        rows = [Row(self.customer.id, count=4)]
        self.record(reporter, 1, rows, since=revoked + 1, until=revoked + 2)
        self.assertEqual(self.revocation(self.customer)["acceptedAfter"], 4)
        self.record(reporter, 3, [], since=revoked + 2, until=revoked + 3)
        item = self.revocation(self.customer)
        found = item["acceptedAfter"], item["acceptedAtLeast"], item["unknown"]
        self.assertEqual(found, (None, 4, "usage_gap"))
        self.assertNotIn("unknown", self.revocation(elsewhere))


class AfterRetention(ReportCase, MovedClockCase, ReviewSteps):
    retention, wait_for_removal = PrunedCase.retention, PrunedCase.wait_for_removal

    def test_a_past_report_does_not_call_a_busy_key_dormant(self):
        home = self.workspace()
        busy, idle, late = (self.key(home) for _ in range(3))
        self.clock.move(30 * HOUR)
        self.verify(busy.token, durable=True)
        self.clock.move(30 * HOUR)
        then = self.anonymous.post("/v1/verify", {"token": late.token, "durable": True}).seq
        self.clock.move(HOUR)
        for key in (busy, late):
            self.verify(key.token, durable=True)
        self.import_keys(home, 300)
        self.expect(self.root.put("/v1/ledger/retention", {"details": "1d"}))
        eventually(lambda: self.retention()["summary"], 20, "a summary")
        self.wait_for_removal()
        found = self.by_id("dormant", "--workspace", home, "--as-of", then, "--unused-since=-59h")
        self.assertEqual(
            {key: item.get("unknown") for key, item in found.items()},
            {idle.id: None, late.id: "details_removed, used_on_boundary_day"},
        )

"""Access reviews beside light edges, and after a restore or an erasure."""

import json

from edges.test_edge_leases import LeaseCase, outcome, wait_for
from harness.cluster import STEADY_ELECTION
from harness.identity_provider import SERVE_FLAGS
from harness.program import Server, eventually, run_program
from harness.terminal import TerminalCase

from reviews.review_steps import ReviewSteps


class WithLightEdge(ReviewSteps, LeaseCase):
    election = STEADY_ELECTION
    arguments = (*SERVE_FLAGS, "--edges-slow-after", "1m", "--seal-interval", "100ms")

    def test_an_edge_gets_the_revocation_at_once_and_nothing_else(self):
        self.sign_on()
        self.begin(round_trip=0.1)
        review = self.open(self.slug)
        answer = self.decide(review, {self.one_key.id: "revoke"}, reason="left the company")
        self.assertEqual(answer.header("X-Ledger-Effective"), "cluster")
        self.assertIn(outcome(self.far, self.one_key), ("revoked", "stale"))
        self.expect(self.close(review))
        wait_for(self.far, self.key(self.slug), "valid")
        self.assertEqual(self.far.client(self.root.token).get("/v1/reviews").status, 404)
        for private in (b"First quarter", b"left the company"):
            self.assertNotIn(private, self.wire.received)
        self.restart()
        result = run_program("audit", "verify", "--data", self.server.data)
        self.assertEqual(result.returncode, 0, result.stderr)


class AfterLosses(ReviewSteps, TerminalCase):
    arguments = SERVE_FLAGS

    def setUp(self):
        self.sign_on()
        self.home = self.workspace()

    def test_a_restored_review_goes_on_from_the_backup(self):
        early, late, doomed = (self.key(self.home).id for _ in range(3))
        review = self.open(self.home)
        self.expect(self.decide(review, {early: "keep"}))
        copy = Server(self.arguments)
        self.addCleanup(copy.close)
        backup, export = copy.directory / "backup", copy.directory / "events.ndjson"
        self.cli("backup", "--to", backup)
        self.expect(self.decide(review, {late: "keep", doomed: "revoke"}))
        self.expect(self.close(review))
        export.write_text(self.cli("events", "list", "-o", "ndjson").stdout)
        log_key = self.server.saved_key()
        self.cli("restore", "--from", backup, "--data", copy.data, "--log-key", log_key)
        copy.root_token = self.root.token
        self.server = copy.start()
        self.root = copy.client(copy.root_token)

        found = self.many("keys", "compare", "--with", export, "--revoke", "--yes")
        lost = [name for item in found for name in item["lost"]]
        self.assertCountEqual(lost, ["ReviewDecided", "ReviewClosed"])
        self.assertEqual(list(self.items(review, "decision=pending")), [late])
        self.expect(self.decide(review, {late: "keep"}))
        self.expect(self.close(review))
        self.verifies(self.report(review), "2 kept, 0 revoked, 1 already revoked")

    def test_an_erasure_takes_the_reasons_that_concern_only_its_owner(self):
        kept, doomed, shared = (self.key(self.home, owner="ida@example.com").id for _ in range(3))
        other = self.key(self.home, owner="max@example.com").id
        review, later = self.open(self.home), self.open(self.home)
        self.expect(self.decide(review, {doomed: "revoke"}, reason="on sick leave"))
        for one in (review, later):
            self.expect(self.decide(one, {kept: "keep"}, reason="back from sick leave"))
        self.expect(self.decide(review, {shared: "keep", other: "keep"}, reason="in use"))
        self.cli("erase", "--owner", "ida@example.com", "--keep")

        def is_erased():
            return "sick leave" not in json.dumps(self.pages("/v1/events?limit=1000"))

        eventually(is_erased, 20, "events without the reasons")
        reasons = {key: item["reason"] for key, item in self.items(review).items()}
        self.assertEqual(reasons, {kept: None, doomed: None, shared: "in use", other: "in use"})
        self.expect(self.close(review))
        self.verifies(self.report(review), "3 kept, 1 revoked")
        self.restart()
        self.cli("audit", "verify", "--data", self.server.data, "--derived")

"""A denied check with `durable` is in the ledger before its response."""

import contextlib
import time

from harness.cases import made_up_token, usage_counts
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase
from harness.program import eventually, in_threads

PATIENCE = 1.5  # after this time a denial is answered without its record
RARE_REPORTS = ("--usage-report-interval", "60s")


def check(node, token, **fields):
    """Returns the code, and whether the answer came before the node could have given up."""
    with contextlib.closing(node.client()) as client:
        began = time.monotonic()
        answer = client.post("/v1/verify", {"token": token, "durable": True, **fields})
        return answer.json["code"], time.monotonic() - began < PATIENCE


def deny(node, token, code, **fields):
    """Returns the number of denials, which is 1 unless the machine has stalled."""
    answers = []

    def is_recorded():
        answered, is_in_time = check(node, token, **fields)
        answers.append(answered)
        return answered == code and is_in_time

    eventually(is_recorded, what=f"a timely {code}")
    return answers.count(code)


class DurableDenials(EdgeCase):
    arguments = ("--usage-flush-interval", "10s")

    def expect_records(self, node, home, crash):
        """The node itself denies the first check, and the sequencer the second."""
        for code, fields in (
            ("insufficient_scope", {"scopes": ["b:read"]}),
            ("quota_exceeded", {"cost": 2}),
        ):
            key = self.key(home, scopes=["a:read"], quota={"limit": 1, "window": None})
            denials = deny(node(), key.token, code, **fields)
            crash()
            self.assertEqual(self.usage(key.id), {code: denials})

    def test_a_denial_survives_a_crash(self):
        self.expect_records(lambda: self.server, self.workspace(), self.crash)

    def test_the_ledger_has_an_edges_denial(self):
        home = self.workspace()
        edge = self.edge(self.group(home), *RARE_REPORTS)
        self.expect_records(lambda: edge, home, lambda: None)
        edge.stop()

    def test_unknown_tokens_cause_no_write(self):
        home = self.workspace()
        key = self.key(home)
        edge = self.edge(self.group(home), *RARE_REPORTS)
        check(edge, key.token, durable=False)
        for token in (made_up_token(), "?"):
            self.assertIn(check(edge, token)[0], ("unknown", "malformed"))
        self.assertEqual(self.usage(key.id), {})
        edge.stop()

    def test_a_denial_that_cannot_be_written_is_answered_and_recorded_later(self):
        home, link = self.workspace(onStale="serve"), self.link()
        key = self.key(home)
        self.act(key.id, "revoke")
        edge = self.edge(self.group(home), upstreams=link)
        with link.stalled():
            self.assertEqual(check(edge, key.token)[0], "revoked")
            self.assertEqual(self.usage(key.id), {})
        self.used(key.id, {"revoked": 1})
        edge.stop()


class AtAFollower(ClusterCase):
    def test_the_ledger_has_concurrent_denials(self):
        leader, code = self.cluster.wait_for_leader(), "insufficient_scope"
        follower = self.cluster.followers()[0]
        key = self.key(leader, self.workspace(leader), scopes=["a:read"])

        def deny_often(_):
            return sum(deny(follower, key.token, code, scopes=["b:read"]) for _ in range(5))

        denials = sum(in_threads(4, deny_often))
        usage = self.expect(follower.root().get(f"/v1/keys/{key.id}/usage"))
        self.assertEqual(usage_counts(usage), {code: denials})

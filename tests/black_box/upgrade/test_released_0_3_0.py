"""Today's program copes with what release 0.3.0 allowed or lacked.

A newer release can't stand in for it: `--format-max` neither brings back its faults nor holds a
light edge below format 5.
"""

import unittest

from harness.identity_provider import FakeProvider
from harness.light_edge import EdgeCase
from harness.program import Server, eventually

from upgrade import test_proof_dates
from upgrade.released import RELEASE_0_3_0, TODAY, AgedLightEdge, RunsProgram
from upgrade.test_released_overdrafts import first_uses
from upgrade.test_rolling_upgrade import SECONDS


class SwitchedServer(RunsProgram, Server):
    pass


class StoredTrust(unittest.TestCase):
    def test_one_that_admits_any_tenant_opens_no_session_until_it_is_narrowed(self):
        provider, server = FakeProvider(), SwitchedServer()
        self.addCleanup(provider.close)
        self.addCleanup(server.close)
        provider.issuer = "https://gitlab.com"  # never called, because the keys are pasted
        server.program = RELEASE_0_3_0
        token = server.init()
        server.start()
        root = server.client(token)
        issuer = {"issuer": provider.issuer, "jwks": provider.jwks()}
        self.assertEqual(root.put("/v1/identity", {"issuers": [issuer]}).status, 200)
        trusts = provider.trust(ref="main"), provider.trust(project_path="acme/shop")
        bodies = [{"name": "ci", "role": "support", "trust": trust} for trust in trusts]
        wide, narrow = (root.post("/v1/workloads", body).json["id"] for body in bodies)
        job = provider.workload_token(ref="main", project_path="acme/shop")
        self.assertEqual(provider.exchange(root, wide, job).status, 200)

        server.program = TODAY
        server.restart()
        root = server.client(token)
        self.assertEqual(provider.exchange(root, narrow, job).status, 200)
        refusal = provider.exchange(root, wide, job).json["error_description"]
        self.assertRegex(refusal, "^workload_blocked: .*project_id, namespace_id")
        (failed,) = (one for one in root.post("/v1/sso:test").json["checks"] if not one["ok"])
        self.assertIn(wide, failed["detail"])
        self.assertEqual(root.patch(f"/v1/keys/{wide}", {"trust": trusts[1]}).status, 200)
        self.assertEqual(provider.exchange(root, wide, job).status, 200)
        self.assertTrue(root.post("/v1/sso:test").json["ok"])


class BesideALightEdge(EdgeCase):
    format = 4

    def test_an_old_edge_holds_the_format_back_and_is_later_told_to_upgrade(self):
        home = self.workspace()
        key = self.key(home, quota={"limit": 1000, "window": "month"})
        edge = AgedLightEdge(self.server, self.group(home))
        self.edges.append(edge)

        def check():
            return edge.client().post("/v1/verify", {"token": key.token}).json

        def try_all():
            calls = {"POST": self.root.post, "PATCH": self.root.patch, "PUT": self.root.put}
            return [calls[method](path, body) for method, path, body in first_uses(home, key)]

        edge.program = RELEASE_0_3_0
        edge.start()
        for answer in try_all():
            self.assertEqual(self.problem(answer, 409)["rule"], "edge_too_old")
            self.assertIn("can't read ledger format 5", answer.json["detail"])
        self.assertEqual(check()["code"], "valid")
        edge.stop()

        edge.program = TODAY
        edge.start()
        answers = try_all()
        self.assertEqual(
            [answer.status for answer in answers], [201, 201, 201, 200, 200, 200, 201, 200, 200]
        )
        self.assertEqual(answers[0].headers["X-Ledger-Format-Moved"], "5")
        self.assertEqual(check()["quota"]["overdraft"], 10)  # from the feed
        edge.stop()
        edge.start()
        self.assertEqual(check()["quota"]["overdraft"], 10)  # from a snapshot
        edge.stop()

        edge.program = RELEASE_0_3_0
        edge.spawn()
        eventually(
            lambda: "can't read the ledger's format" in edge.log_tail(), SECONDS, "the cause"
        )


class ProofDatesOfAnOlderServer(test_proof_dates.ProofDates):
    """It sends no `datedBy`, so the command and the script add it."""

    format = 4
    program = RELEASE_0_3_0

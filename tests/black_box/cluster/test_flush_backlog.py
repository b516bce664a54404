"""Checks are recorded even if more of them wait than one Raft entry holds."""

import json

from harness.cases import usage_counts
from harness.cluster import Cluster
from harness.cluster_cases import ClusterCase
from harness.recorded import wait_until_recorded

# Each check is a row of 12 kB, and they gather for five seconds. An entry holds 48 MiB.
ARGUMENTS = ("--usage-detail", "each", "--usage-flush-interval", "10s")
SCOPES = [f"{'s' * 110}{number}:read" for number in range(100)]
CHECKS = 12_000


class FlushBacklog(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(1, 0, ARGUMENTS)
        cls.addClassCleanup(cls.cluster.close)

    def test_all_checks_are_counted_and_changes_go_on(self):
        node = self.cluster.wait_for_leader()
        workspace = self.workspace(node)
        key = self.key(node, workspace, scopes=SCOPES)
        client = node.client()
        body = json.dumps({"token": key.token, "scopes": SCOPES}).encode()
        for _ in range(CHECKS):
            answer = client.post("/v1/verify", body)
            self.assertEqual(answer.json["code"], "valid")
        wait_until_recorded(node)
        usage = self.expect(node.root().get(f"/v1/keys/{key.id}/usage"))
        self.assertEqual(usage_counts(usage)["valid"], CHECKS)
        self.key(node, workspace)

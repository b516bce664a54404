"""Every node builds its own usage index, and all of them export the same rows."""

import json

from harness.cluster_cases import ClusterCase


class EveryNode(ClusterCase):
    def test_followers_a_new_node_and_a_new_leader_export_the_same_rows(self):
        leader = self.cluster.wait_for_leader()
        slug = self.workspace(leader)
        key = self.key(leader, slug, owner="ada", quota={"limit": 100})
        self.assertEqual(self.code(leader, key.token, cost=9), "valid")
        self.expect(leader.root().post(f"/v1/keys/{key.id}:refund", {"cost": 2}))
        self.cluster.add()
        self.cluster.wait_until_applied()
        leader.stop()
        leader = self.cluster.wait_for_leader(other_than=leader)
        self.cluster.wait_until_applied()
        self.assertEqual(self.code(leader, key.token, cost=5), "valid")
        self.cluster.wait_until_applied()
        path = f"/v1/workspaces/{slug}/usage:export?by=owner"
        (line,) = {node.root().get(path).body.splitlines()[0] for node in self.cluster.running()}
        row = json.loads(line)
        self.assertEqual((row["owner"], row["allowed"], row["cost"]), ("ada", 2, 12))

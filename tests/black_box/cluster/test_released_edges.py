"""Full edges and voters of today, in a cluster that has released ones."""

from upgrade.released import RELEASE, TODAY
from upgrade.test_rolling_upgrade import Rolling


class MixedEdges(Rolling):
    def test_both_edges_follow_both_leaders(self):
        self.begin(RELEASE, edges=2)
        old_voter, new_voter, _, old_edge, new_edge = self.cluster.nodes
        for node in (new_voter, new_edge):
            self.restart(node, TODAY)
        for leader in (old_voter, new_voter):
            self.led_by(leader, lambda: self.restart(new_edge, TODAY))
            key = self.key()
            for edge in (old_edge, new_edge):
                self.assertEqual(self.code(edge, key.token), "valid")
            self.asker.ask("POST", f"/v1/keys/{key.id}:revoke", {})
            for edge in (old_edge, new_edge):
                self.assertEqual(self.code(edge, key.token), "revoked")

"""Full edges and voters of today, in a cluster that has released ones."""

from upgrade.released import RELEASES, TODAY, add_case
from upgrade.test_rolling_upgrade import Rolling


class MixedEdges:
    release = None

    def test_both_edges_follow_both_leaders(self):
        self.begin(self.release, edges=2)
        old_voter, new_voter, _, old_edge, new_edge = self.cluster.nodes
        for node in (new_voter, new_edge):
            self.restart(node, TODAY)
        for leader in (old_voter, new_voter):
            # The edge returns its lease, which a released leader ignores.
            self.led_by(leader, lambda: self.restart(new_edge, TODAY))
            key = self.key()
            for edge in (old_edge, new_edge):
                self.assertEqual(self.code(edge, key.token), "valid")
            self.asker.ask("POST", f"/v1/keys/{key.id}:revoke", {})
            for edge in (old_edge, new_edge):
                self.assertEqual(self.code(edge, key.token), "revoked")


for release in RELEASES:
    add_case(globals(), (MixedEdges, Rolling), f"Beside_{release.commit}", release=release)

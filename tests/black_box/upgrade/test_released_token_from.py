"""Nodes and light edges of 0.4.0 keep a ledger in format 5, and work beside newer ones."""

from harness.light_edge import EdgeCase
from harness.program import eventually

from upgrade.released import RELEASE_0_4_0, TODAY, AgedLightEdge
from upgrade.test_rolling_upgrade import SECONDS, WORKSPACE, Rolling

KONG = {"tokenFrom": [{"header": "apikey"}]}


class BesideAFullNode(Rolling):
    def test_the_format_moves_after_the_last_upgrade(self) -> None:
        self.begin(RELEASE_0_4_0, voters=1, edges=1)
        voter, edge = self.cluster.nodes
        self.restart(voter, TODAY)
        upgrade = "POST", "/v1/ledger:upgrade", {"format": 5}, (200, 409)
        eventually(lambda: self.asker.ask(*upgrade).status == 200, SECONDS, "format 5")
        change = "PATCH", f"/v1/workspaces/{WORKSPACE}", KONG
        self.assertEqual(self.asker.ask(*change, (409,)).json["rule"], "upgrade_unfinished")
        self.assertEqual(self.code(edge, self.key().token), "valid")
        self.restart(edge, TODAY)
        self.wait_for_format(5)
        eventually(lambda: self.asker.ask(*change, (200, 409)).status == 200, SECONDS, "format 6")
        self.wait_for_format(6)


class BesideALightEdge(EdgeCase):
    format = 5

    def test_an_old_edge_holds_the_format_back(self) -> None:
        home = self.workspace()
        key, path = self.key(home), f"/v1/workspaces/{home}"
        edge = AgedLightEdge(self.server, self.group(home))
        self.edges.append(edge)
        edge.program = RELEASE_0_4_0
        edge.start()
        self.assertEqual(self.problem(self.root.patch(path, KONG), 409)["rule"], "edge_too_old")
        self.assertEqual(self.verify(key.token, edge.client())["code"], "valid")
        edge.stop()
        self.assertEqual(self.root.patch(path, KONG).header("X-Ledger-Format-Moved"), "6")

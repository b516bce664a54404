"""Light edges and their voters can be upgraded in either order."""

import unittest

from harness.light_edge import LightEdge, make_group
from harness.program import eventually

from upgrade.history import History, Ledger
from upgrade.released import RELEASES, TODAY, RunsProgram


class AgedLightEdge(RunsProgram, LightEdge):
    pass


class MixedLightEdges(unittest.TestCase):
    def expect_code(self, edge, token, code):
        def has_code():
            return edge.client().post("/v1/verify", {"token": token}).json["code"] == code

        eventually(has_code, 30, code)

    def upgrade_an_edge_of(self, program):
        voter = Ledger(program, 0)
        self.addCleanup(voter.close)
        voter.init()
        history = History(voter.start(), 4, "acme")
        history.write_workspace()
        edge = AgedLightEdge(voter, make_group(voter, "edges", ["acme"], ()))
        self.addCleanup(edge.close)
        for edge.program in (RELEASES[-1], TODAY, RELEASES[-1]):
            path = history.key("counted", quota={"limit": 100})
            token = history.tokens["counted"]
            edge.start()
            self.expect_code(edge, token, "valid")
            self.assertLess(voter.ask("GET", path)["quota"]["remaining"], 100)
            voter.ask("POST", f"{path}:revoke", {})
            self.expect_code(edge, token, "revoked")
            edge.stop()

    def test_an_edge_is_upgraded_and_rolled_back_under_a_released_voter(self):
        self.upgrade_an_edge_of(RELEASES[-1])

    def test_an_edge_is_upgraded_and_rolled_back_under_todays_voter(self):
        self.upgrade_an_edge_of(TODAY)

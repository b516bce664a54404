"""Light edges and their voters can be upgraded in either order."""

import unittest

from harness.light_edge import make_group
from harness.program import eventually

from upgrade.history import History, Ledger
from upgrade.released import BEFORE_FORMAT_4, RELEASES, TODAY, AgedLightEdge, add_case


class MixedLightEdges:
    release = None

    def expect_code(self, edge, token, code):
        def has_code():
            return edge.client().post("/v1/verify", {"token": token}).json["code"] == code

        eventually(has_code, 30, code)

    def upgrade_an_edge_of(self, program):
        voter = Ledger(program, 0)
        self.addCleanup(voter.close)
        voter.format = 4
        voter.init()
        history = History(voter.start(), 4, "acme")
        history.write_workspace()
        edge = AgedLightEdge(voter, make_group(voter, "edges", ["acme"], ()))
        self.addCleanup(edge.close)
        for edge.program in (self.release, TODAY, self.release):
            path = history.key("counted", quota={"limit": 100})
            token = history.tokens["counted"]
            edge.start()
            self.expect_code(edge, token, "valid")
            self.assertLess(voter.ask("GET", path)["quota"]["remaining"], 100)
            voter.ask("POST", f"{path}:revoke", {})
            self.expect_code(edge, token, "revoked")
            edge.stop()

    def test_an_edge_is_upgraded_and_rolled_back_under_a_released_voter(self):
        self.upgrade_an_edge_of(self.release)

    def test_an_edge_is_upgraded_and_rolled_back_under_todays_voter(self):
        self.upgrade_an_edge_of(TODAY)


for release in RELEASES:
    if release not in BEFORE_FORMAT_4:
        bases = MixedLightEdges, unittest.TestCase
        add_case(globals(), bases, f"Beside_{release.commit}", release=release)

"""Light edges and their voters can be upgraded in either order."""

import unittest

from harness.light_edge import make_group
from harness.program import eventually

from upgrade.history import History, Ledger
from upgrade.released import RELEASE, RELEASED_FORMATS, TODAY, AgedLightEdge


class MixedLightEdges(unittest.TestCase):
    def expect_code(self, edge, token, code):
        def has_code():
            return edge.client().post("/v1/verify", {"token": token}).json["code"] == code

        eventually(has_code, 30, code)

    def expect_meters(self, edge, history):
        """The key's customer has used 42 emails, and may use 10 and 300 of overage."""
        for emails, code in ((1, "valid"), (300, "quota_exceeded")):
            check = {"token": history.tokens["metered"], "meters": {"emails": emails}}
            self.assertEqual(edge.client().post("/v1/verify", check).json["code"], code)

    def upgrade_an_edge_of(self, program):
        voter = Ledger(program, 0)
        self.addCleanup(voter.close)
        voter.init()
        history = History(voter.start(), RELEASED_FORMATS[-1], "acme")
        history.write_workspace()
        history.write_price_list()
        history.write_metered_customers()
        history.write_overage()
        edge = AgedLightEdge(voter, make_group(voter, "edges", ["acme", "metered-acme"]))
        self.addCleanup(edge.close)
        for edge.program in (RELEASE, TODAY, RELEASE):
            path = history.key("counted", quota={"limit": 100})
            token = history.tokens["counted"]
            edge.start()
            self.expect_code(edge, token, "valid")
            self.assertLess(voter.ask("GET", path)["quota"]["remaining"], 100)
            voter.ask("POST", f"{path}:revoke", {})
            self.expect_code(edge, token, "revoked")
            self.expect_meters(edge, history)
            edge.stop()

    def test_an_edge_is_upgraded_and_rolled_back_under_a_released_voter(self):
        self.upgrade_an_edge_of(RELEASE)

    def test_an_edge_is_upgraded_and_rolled_back_under_todays_voter(self):
        self.upgrade_an_edge_of(TODAY.held_to(RELEASED_FORMATS[-1]))

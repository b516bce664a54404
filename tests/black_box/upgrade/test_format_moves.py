"""Whatever moves the ledger to a newer format says so, once."""

from harness.cluster_cases import ClusterCase
from harness.terminal import TerminalCase

MOVED = "X-Ledger-Format-Moved"


class Commands(TerminalCase):
    format = 2

    def test_each_command_that_moves_the_format_says_so(self):
        home = self.workspace()
        update = "workspaces", "update", home, "--max-key-lifetime"
        self.key(home, name="for ada@example.com")
        self.assertIn("has moved the ledger to format 3", self.cli(*update, "90d").stderr)
        self.assertNotIn("format", self.cli(*update, "80d").stderr)
        erase = "erase", "--owner", "ada@example.com"
        self.assertEqual(self.one(*erase, "--dry-run")["movesToFormat"], 4)
        self.assertIn("has moved the ledger to format 4", self.cli(*erase).stderr)


class Forwarded(ClusterCase):
    format = 2
    voters, edges = 1, 1

    def test_the_header_reaches_a_client_of_another_node(self):
        self.cluster.wait_for_format(4)
        leader, edge = self.cluster.nodes
        path = f"/v1/workspaces/{self.workspace(leader)}"
        for period, moved in (("9d", "4"), ("8d", None)):
            answer = edge.root().patch(path, {"suspendUnusedAfter": period})
            self.assertEqual((answer.status, answer.header(MOVED)), (200, moved))

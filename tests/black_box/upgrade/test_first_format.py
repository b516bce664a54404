"""A new ledger starts in the newest format, unless `format_max` is lower when it is created."""

from harness.cases import made_up_token
from harness.cluster_cases import ClusterCase
from harness.program import HarnessError, Server, eventually
from harness.terminal import TerminalCase

HELD = "--format-max", "6"


def format_of(server: Server) -> int:
    return int(server.client(server.root_token).get("/v1/cluster").json["format"])


class Plain(TerminalCase):
    expected = 8

    def test_it_has_that_format_from_its_second_event_on(self) -> None:
        (raised,) = self.expect(self.root.get("/v1/events?type=FormatRaised"))["items"]
        self.assertEqual((raised["seq"], raised["data"]["format"]), (1, self.expected))
        self.assertEqual(format_of(self.server), self.expected)

    def test_it_records_a_failed_sign_in_and_misses_no_period(self) -> None:
        self.problem(self.server.client(made_up_token()).get("/v1/session"), 401)
        eventually(lambda: self.root.get("/v1/events?refused=true").json["items"])
        listed = self.cli("events", "list", "--refused")
        self.assertIn("/v1/session", listed.stdout)
        self.assertEqual(listed.stderr, "")
        self.assertNotIn("remark", self.expect(self.root.get("/v1/reports/requests"))["report"])
        self.assertNotIn("ledger upgrade", self.server.log_path.read_text())


class Development(Plain):
    profile = "horneross"


class HeldAtInit(Plain):
    format = expected = 6


class HeldDevelopment(Development):
    arguments, expected = HELD, 6


class NewCluster(ClusterCase):
    voters, edges = 1, 1

    def test_all_nodes_have_the_format_and_one_that_cannot_is_told_why(self) -> None:
        eventually(lambda: {format_of(node) for node in self.cluster.nodes} == {8})
        with self.assertRaisesRegex(HarnessError, "node_too_old.*format_max"):
            self.cluster.add(*HELD)


class OlderCluster(ClusterCase):
    voters, format = 1, 6

    def test_a_node_with_a_lower_format_max_joins(self) -> None:
        node = self.cluster.add("--edge", *HELD)
        eventually(node.is_ready, 20)
        self.assertEqual(format_of(node), 6)

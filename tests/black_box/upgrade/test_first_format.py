"""A new ledger takes format 6 at its first start. Every other ledger keeps its own."""

from harness.cases import made_up_token
from harness.cluster_cases import ClusterCase
from harness.program import DevServer, HarnessError, Server, eventually, run_program
from harness.terminal import TerminalCase

REFUSED = "events", "list", "--refused"
HELD = "--format-max", "4"


def format_of(server: Server) -> int:
    return int(server.client(server.root_token).get("/v1/cluster").json["format"])


class Plain(TerminalCase):
    def test_it_has_format_6(self) -> None:
        (raised,) = self.expect(self.root.get("/v1/events?type=FormatRaised"))["items"]
        self.assertEqual((format_of(self.server), raised["data"]["format"]), (6, 6))

    def test_it_records_a_failed_sign_in_and_misses_no_period(self) -> None:
        self.problem(self.server.client(made_up_token()).get("/v1/session"), 401)
        eventually(lambda: self.root.get("/v1/events?refused=true").json["items"])
        listed = self.cli(*REFUSED)
        self.assertIn("/v1/session", listed.stdout)
        self.assertEqual(listed.stderr, "")
        self.assertNotIn("remark", self.expect(self.root.get("/v1/reports/requests"))["report"])
        self.assertRegex(self.cli("doctor").stdout, "ok +audit trail")
        self.assertNotIn("ledger upgrade", self.server.log_path.read_text())
        self.assertEqual(self.expect(self.root.get("/v1/profiles"))["omitted"], [])


class Development(Plain):
    profile = "horneross"


class HeldToFormat5(TerminalCase):
    arguments = "--format-max", "5"

    def test_it_stays_there_when_the_limit_is_lifted(self) -> None:
        self.server.arguments = []
        self.restart()
        created = self.cli("workspaces", "create", "--profile", "horneross")
        self.assertIn("without its free environments, which needs ledger format 6", created.stderr)
        self.assertEqual(format_of(self.server), 5)
        self.assertNotRegex(self.cli("doctor").stdout, "warn +audit trail|ledger upgrade")


class Held(TerminalCase):
    arguments = HELD

    def new_server(self) -> Server:
        server = Server()
        self.addCleanup(server.close)
        return server

    def test_a_profile_leaves_out_what_the_format_lacks(self) -> None:
        warning = "without its resourceScopes, which needs ledger format 5"
        self.assertIn(warning, self.cli("workspaces", "create", "--profile", "horneross").stderr)
        self.assertTrue(self.expect(self.root.get("/v1/workspaces/horneross"))["portal"])
        server = DevServer("horneross", HELD)
        self.addCleanup(server.close)
        self.assertEqual(format_of(server.start()), 3)
        self.assertIn(warning, server.log_path.read_text())

    def test_only_the_first_start_chooses_and_questions_say_what_is_missing(self) -> None:
        self.server.arguments = []
        self.restart()
        self.assertLess(format_of(self.server), 5)
        followed = *REFUSED, "--follow", "--since=-2d", "--until=-1d"
        for question in (REFUSED, followed, ("events", "list", "--address", "127.0.9.9")):
            result = self.cli(*question)
            self.assertEqual(result.stdout, "")
            self.assertIn("doesn't record admin requests, refused sign-ins", result.stderr)
        self.assertEqual(self.cli("events", "list").stderr, "")
        since = self.one("ledger", "upgrade")["since"]
        self.assertIn(f"before {since}", self.cli(*REFUSED).stderr)
        self.assertEqual(self.cli(*REFUSED, "--since", since).stderr, "")

    def test_a_restored_copy_is_not_new_even_if_its_original_is(self) -> None:
        original, copy = self.new_server(), self.new_server()
        copy.root_token = original.init()
        self.cli("init", "--data", original.data, "--recover")
        backup, key = original.directory / "backup", original.data / "log.key"
        made = run_program("backup", "--data", original.data, "--to", backup)
        self.assertEqual(made.returncode, 0, made.stderr)
        self.cli("restore", "--from", backup, "--data", copy.data, "--log-key", key)
        for server, health, number in ((original, "ok", 6), (copy, "warn", 2)):
            advice = run_program("doctor", "--data", server.data).stdout
            self.assertRegex(advice, f"{health} +audit trail")
            self.assertEqual(format_of(server.start()), number)


class NewCluster(ClusterCase):
    voters, edges = 1, 1

    def test_all_nodes_have_the_format_and_one_that_cannot_is_told_why(self) -> None:
        eventually(lambda: {format_of(node) for node in self.cluster.nodes} == {6})
        with self.assertRaisesRegex(HarnessError, "node_too_old.*init --format"):
            self.cluster.add(*HELD)


class OlderCluster(ClusterCase):
    voters, format = 1, 4

    def test_a_node_with_a_lower_format_max_joins(self) -> None:
        node = self.cluster.add("--edge", *HELD)
        eventually(node.is_ready, 20)
        self.assertEqual(format_of(node), 2)

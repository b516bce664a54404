"""A request or a feature moves a ledger to a newer format. It has the settings of each run."""

import json

from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, make_group
from harness.program import eventually
from harness.terminal import TerminalCase

UPGRADE = "/v1/ledger:upgrade", {"format": 8}
MOVED = "X-Ledger-Format-Moved"


def events(client, kind):
    return client.get(f"/v1/events?type={kind}").json["items"]


def stated(client, count):
    eventually(lambda: len(events(client, "SettingsStated")) >= count, 20, "the settings")
    return [event["data"] for event in events(client, "SettingsStated")]


class Upgrade(TerminalCase):
    format = 6

    def test_it_happens_once_on_request(self):
        bound = self.admin(["*"], resource={"kind": "workspace", "id": "system"})
        for key in bound, self.admin(["cluster:write"]):
            self.problem(self.server.client(key.token).post(*UPGRADE), 403)
        for body in {}, {"format": 4}, {"format": 9}:
            self.blames(self.root.post(UPGRADE[0], body), "/format")
        self.assertEqual(self.one("ledger", "upgrade", "--to", "6")["format"], 6)
        (created,) = events(self.root, "FormatRaised")
        operator = self.admin(["*"])

        first = self.cli("ledger", "upgrade", "--reason", "audit", token=operator.token)
        self.assertIn("moved the ledger to format 8", first.stderr)
        # The second start reads a snapshot.
        self.server.arguments = ["--snapshot-every-events", "1"]
        self.restart()
        eventually(lambda: "snapshot_written" in self.server.log_path.read_text())
        self.restart()
        for flags in (), ("--to", "6"):
            again = self.cli("ledger", "upgrade", *flags)
            self.assertEqual((again.stdout, again.stderr), (first.stdout, ""))
        _, event = events(self.root, "FormatRaised")
        self.assertEqual((event["actor"]["id"], event["reason"]), (operator.id, "audit"))
        since = {"format": 8, "since": created["time"], "sinceSeq": created["seq"]}
        self.assertEqual(json.loads(first.stdout), since)


class MovedByCommand(TerminalCase):
    format = 6

    def test_the_command_that_moves_the_format_says_so(self):
        create = "plans", "create", "--workspace", self.workspace(), "--quota", "9/month"
        self.assertNotIn("format", self.cli(*create, "hard").stderr)
        moved = self.cli(*create, "--overage", "5", "soft")
        self.assertIn("has moved the ledger to format 7", moved.stderr)
        self.assertNotIn("format", self.cli(*create, "--overage", "9", "softer").stderr)


class MovedThroughAnotherNode(ClusterCase):
    format = 6
    voters, edges = 1, 1

    def test_the_header_reaches_its_client(self):
        self.cluster.wait_for_format(7)
        leader, edge = self.cluster.nodes
        path = f"/v1/workspaces/{self.workspace(leader)}/customers"
        for owner, overage, moved in ("ada", None, None), ("bob", 0, "7"), ("cy", 5, None):
            answer = edge.root().put(f"{path}/{owner}", {"quota": {"limit": 9, "overage": overage}})
            self.assertEqual((answer.status, answer.header(MOVED)), (201, moved))


class Settings(TerminalCase):
    def settings_with(self, *flags):
        self.server.arguments = list(flags)
        self.restart()
        return events(self.root, "SettingsStated")[-1]["data"]["settings"]

    def test_each_start_records_its_settings_without_secrets(self):
        secret = self.server.directory / "hunter2"
        secret.write_text("hunter2")
        settings = self.settings_with(
            *("--trusted-networks", "0.0.0.0/0", "--identity-client-secret-file", secret),
            *("--portal-url", "https://ada:hunter2@localhost:8443/hunter2?hunter2"),
        )
        self.assertEqual(settings["trusted_networks"], "0.0.0.0/0")
        self.assertEqual(settings["identity.client_secret_file"], "set")
        self.assertEqual(settings["portal_url"], "https://localhost:8443")
        self.assertIn("127.0.0.0/8", self.settings_with()["trusted_networks"])
        for form in "table", "ocsf", "cloudevents":
            shown = self.cli("events", "list", "--type", "SettingsStated", "-o", form).stdout
            self.assertIn("0.0.0.0/0", shown)
            self.assertNotIn("hunter2", shown)
        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": "system"})
        self.assertEqual(events(self.server.client(bound.token), "SettingsStated"), [])

    def test_a_list_too_long_for_an_event_is_cut(self):
        many = ",".join(f"127.1.{n // 250}.{n % 250}/32" for n in range(5000))
        settings = self.settings_with("--trusted-proxies", many)
        self.assertRegex(settings["trusted_proxies"], r"^127\.1\.0\.0.*\.\.\. sha256:\w{64}$")


class Fleet(ClusterCase):
    format = 6
    voters = 1

    def test_it_waits_for_every_node_and_each_run_states_its_settings(self):
        leader = self.cluster.nodes[0]
        root = leader.root()
        node = self.cluster.add("--edge")
        usual = node.arguments

        def restart_reading(number, *flags):
            def is_announced():
                return f"reads.{number}" in events(root, "LedgerStarted")[-1]["data"]["version"]

            node.arguments = [*usual, *flags]
            node.restart()
            eventually(lambda: is_announced() and node.is_ready(), 20)

        stated(root, 2)
        restart_reading(6, "--format-max", "6")
        self.assertEqual(self.expect(root.post(*UPGRADE), 409)["rule"], "upgrade_unfinished")
        stated(root, 3)
        restart_reading(8, "--trusted-proxies", "127.0.0.2/32")
        group = make_group(leader, "edges", [self.workspace(leader)])
        edge = LightEdge(leader, group, "--trusted-proxies", "127.0.0.3/32")
        self.addCleanup(edge.close)
        edge.start()
        self.expect(node.root().post(*UPGRADE))
        proxies = [run["settings"]["trusted_proxies"][:9] for run in stated(root, 5)]
        self.assertCountEqual(proxies, [*["127.0.0.0"] * 3, "127.0.0.2", "127.0.0.3"])

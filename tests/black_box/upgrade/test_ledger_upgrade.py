"""The operator moves a ledger to format 5, which then has the settings of each run."""

import json

from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase, LightEdge, make_group, url_of
from harness.program import Server, eventually, run_program
from harness.terminal import TerminalCase, on_terminal

UPGRADE = "/v1/ledger:upgrade", {"format": 5}
ADVICE = "keyledger ledger upgrade"


def events(client, kind):
    return client.get(f"/v1/events?type={kind}").json["items"]


def stated(client, count):
    eventually(lambda: len(events(client, "SettingsStated")) >= count, 20, "the settings")
    return [event["data"] for event in events(client, "SettingsStated")]


class Upgrade(TerminalCase):
    format = 4

    def test_it_happens_once_on_request_and_a_restore_that_loses_it_is_noticed(self):
        self.assertIn(ADVICE, self.server.log_path.read_text())
        self.assertRegex(self.cli("doctor").stdout, f"warn +audit trail.*sign-ins.*{ADVICE}")
        bound = self.admin(["*"], resource={"kind": "workspace", "id": "system"})
        for key in bound, self.admin(["cluster:write"]):
            self.problem(self.server.client(key.token).post(*UPGRADE), 403)
        for body in {}, {"format": 4}, {"format": 8}:
            self.blames(self.root.post(UPGRADE[0], body), "/format")
        self.assertEqual(events(self.root, "FormatRaised,SettingsStated"), [])
        operator = self.admin(["*"])
        backup = self.server.directory / "backup"
        self.cli("backup", "--to", backup)

        first = self.cli("ledger", "upgrade", "--reason", "audit", token=operator.token)
        self.assertIn("moved the ledger to format 5", first.stderr)
        # The second start reads a snapshot.
        self.server.arguments = ["--snapshot-every-events", "1"]
        self.restart()
        eventually(lambda: "snapshot_written" in self.server.log_path.read_text())
        self.restart()
        again = self.cli("ledger", "upgrade")
        self.assertEqual((again.stdout, again.stderr), (first.stdout, ""))
        (event,) = events(self.root, "FormatRaised")
        self.assertEqual((event["actor"]["id"], event["reason"]), (operator.id, "audit"))
        since = {"format": 5, "since": event["time"], "sinceSeq": event["seq"]}
        self.assertEqual(json.loads(first.stdout), since)
        self.assertEqual(self.server.log_path.read_text().count(ADVICE), 1)
        self.assertRegex(self.cli("doctor").stdout, "ok +audit trail")
        self.restore_and_compare(backup)

    def restore_and_compare(self, backup):
        copy = Server()
        self.addCleanup(copy.close)
        self.server.stop()
        signing_key = "--log-key", self.server.data / "log.key"
        self.cli("restore", "--from", backup, "--data", copy.data, *signing_key)
        copy.start()
        there = {"KEYLEDGER_URL": url_of(copy)}
        compare = "keys", "compare", "--with", self.server.data, "--revoke", "--yes"
        self.assertIn(ADVICE, self.cli(*compare, environment=there, status=5).stderr)
        self.cli("ledger", "upgrade", environment=there)
        self.assertNotIn(ADVICE, self.cli(*compare, environment=there).stderr)
        self.server.start()


class NewLedger(TerminalCase):
    format = 5

    def test_init_takes_the_format_that_it_is_given(self):
        self.assertEqual(self.one("ledger", "upgrade")["sinceSeq"], 1)
        data = self.server.directory / "plain"
        for flags in ("0",), ("8",), ("5", "--recover"):
            self.cli("init", "--data", data, "--format", *flags, status=78)
        held = {"KEYLEDGER_FORMAT_MAX": "4"}
        self.cli("init", "--data", data, "--format", "5", environment=held, status=78)
        self.assertIn(ADVICE, on_terminal(("init", "--data", data, "--format", "4"), {})[1])
        self.cli("init", "--data", data, "--format", "5", "--if-missing")
        self.assertRegex(run_program("doctor", "--data", data).stdout, "warn +audit trail")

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
            shown = self.cli("events", "--type", "SettingsStated", "-o", form).stdout
            self.assertIn("0.0.0.0/0", shown)
            self.assertNotIn("hunter2", shown)
        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": "system"})
        self.assertEqual(events(self.server.client(bound.token), "SettingsStated"), [])

    def test_a_list_too_long_for_an_event_is_cut(self):
        many = ",".join(f"127.1.{n // 250}.{n % 250}/32" for n in range(5000))
        settings = self.settings_with("--trusted-proxies", many)
        self.assertRegex(settings["trusted_proxies"], r"^127\.1\.0\.0.*\.\.\. sha256:\w{64}$")


class BeyondFormat5(TerminalCase):
    format = 5

    def test_it_takes_a_flag(self):
        first = self.one("ledger", "upgrade")
        self.assertEqual(first["format"], 5)
        moved = self.cli("ledger", "upgrade", "--to", "6")
        self.assertIn("moved the ledger to format 6", moved.stderr)
        self.restart()
        for flags in (), ("--to", "6"):
            self.assertEqual(self.one("ledger", "upgrade", *flags), first | {"format": 6})
        raised = events(self.root, "FormatRaised")
        self.assertEqual([event["data"]["format"] for event in raised], [5, 6])


class MovedByFeature(EdgeCase):
    format = 4

    def test_the_moment_and_the_settings_are_known_too(self):
        home = self.workspace()
        self.assertNotIn("requestsSince", self.root.get("/v1/cluster").json)
        self.expect(self.root.put(f"/v1/workspaces/{home}/customers/ada", {}), 201)
        since = self.root.get("/v1/cluster").json["requestsSince"]
        self.assertEqual(since, events(self.root, "KeyCreated")[-1]["time"])
        self.edge(self.group(home), "--usage-detail", "each")
        details = [run["settings"]["usage.detail"] for run in stated(self.root, 2)]
        self.assertCountEqual(details, ["folded", "each"])


class Fleet(ClusterCase):
    format = 4
    voters = 1

    def test_it_waits_for_every_node_and_then_each_states_its_settings(self):
        leader = self.cluster.nodes[0]
        root = leader.root()
        node = self.cluster.add("--edge")
        usual = node.arguments
        node.arguments = [*usual, "--format-max", "4"]
        node.restart()

        def last_reads(number):
            return f"reads.{number}" in events(root, "LedgerStarted")[-1]["data"]["version"]

        eventually(lambda: last_reads(4), 20)
        self.assertEqual(self.expect(root.post(*UPGRADE), 409)["rule"], "upgrade_unfinished")
        node.arguments = [*usual, "--trusted-proxies", "127.0.0.2/32"]
        node.restart()
        eventually(lambda: last_reads(7) and node.is_ready(), 20)
        group = make_group(leader, "edges", [self.workspace(leader)])
        edge = LightEdge(leader, group, "--trusted-proxies", "127.0.0.3/32")
        self.addCleanup(edge.close)
        edge.start()
        self.expect(node.root().post(*UPGRADE))
        stated(root, 3)
        node.restart()
        proxies = [run["settings"]["trusted_proxies"][:9] for run in stated(root, 4)]
        self.assertCountEqual(proxies, ["127.0.0.0", "127.0.0.2", "127.0.0.2", "127.0.0.3"])

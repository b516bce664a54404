"""`keyledger edges`, and what `doctor` and `config check` say about light edges."""

from harness.light_edge import EdgeCase, Group, short_leases, url_of
from harness.program import eventually, free_port, run_program
from harness.stand_in import StandInCase
from harness.terminal import CONFLICT, ERROR, NOT_FOUND, USAGE, TerminalCase

CONFIGURATION = 78


def upstream_flags(edge):
    """The edge's command line after `serve --data DIR --listen ADDRESS`."""
    return edge.command("")[5:]


class CommandCase(EdgeCase, TerminalCase):
    def setUp(self):
        self.slug = self.workspace()

    def listed(self, group, *flags):
        return [edge["name"] for edge in self.many("edges", "list", "--group", group.name, *flags)]

    def doctor(self, *flags):
        """Ignores the exit code, which also depends on this machine's disk."""
        return run_program("doctor", *flags).stdout


class Commands(CommandCase):
    def test_the_commands_for_leaks_name_the_group_of_a_token(self):
        group, file = self.group(self.slug), self.server.directory / "leaked.env"
        file.write_text(f"TOKEN={group.token}\n")
        self.assertIn("edge group", run_program("tokens", "inspect", text_in=group.token).stdout)
        for command in ("tokens find --file", "leaks report --yes", "tokens revoke --yes --file"):
            self.assertIn(f"edge-groups rotate {group.id}", self.cli(*command.split(), file).stderr)
        file.write_text(f"the token is {group.token[:20]}****\n")
        self.assertIn("edge group", self.cli("leaks", "report", file, "--yes", status=ERROR).stderr)

    def test_no_wait_asks_the_server_not_to_wait(self):
        link, key = self.link(), self.key(self.slug, quota={"limit": 1})
        self.act(key.id, "suspend")
        file = self.server.directory / "digests.csv"
        file.write_text(f"digest,name,scopes\nsha256:{'7a' * 32},old,a:b\n")
        place = ("--workspace", self.slug, "--environment", "live")
        for command in (
            ("keys", "create", *place, "--name", "new", "--scopes", "a:b"),
            ("keys", "import", file, *place),
            ("keys", "resume", key.id),
            ("keys", "credit", key.id, "--units", "1"),
            ("accounts", "create", *place, "--name", "new"),
        ):
            link.sent.clear()
            self.cli(*command, "--no-wait", "--url", link.url)
            self.assertIn(b"?wait=false ", link.sent, command)

    def test_a_group_is_managed_by_its_name(self):
        create = ("edge-groups", "create", "us", "--workspaces", self.slug, "--disclose", "owner")
        made = self.one(*create, "--idempotency-key", "once")
        self.assertEqual((made["workspaces"], made["disclose"]), ([self.slug], ["owner"]))
        repeated = self.cli(*create, "--idempotency-key", "once", "--quiet", status=ERROR)
        self.assertEqual(repeated.stdout, "")
        self.assertIn(f"edge-groups rotate {made['id']}", repeated.stderr)
        change = ("edge-groups", "update", "us", "--name", "eu", "--disclose", "")
        self.cli(*change, "--if-match", "99", status=CONFLICT)
        self.assertEqual(self.one(*change)["disclose"], [])
        self.assertRegex(self.cli("edge-groups", "list", "-o", "table").stdout, r"eg_\w+ +eu +0 ")

        rotate = "edge-groups", "rotate", "eu", "--quiet"
        self.cli(*rotate)
        self.assertIn("--end", self.cli(*rotate, status=CONFLICT).stderr)
        token = self.cli(*rotate, "--end", "current").stdout.strip()
        self.assertNotEqual(token, made["token"])
        key = self.cli("edges", "key").stdout.strip()
        self.edge(Group(made["id"], "eu", token, key)).stop()

        self.cli("edge-groups", "delete", "eu", status=USAGE)
        self.assertTrue(self.one("edge-groups", "delete", "eu", "--yes")["removed"])
        for gone in ("eu", made["id"]):
            self.cli("edge-groups", "delete", gone, "--yes", status=NOT_FOUND)

    def test_a_wrong_filter_is_an_error_and_not_an_empty_list(self):
        self.cli("edges", "list", "--state", "dead", status=USAGE)
        self.cli("edges", "list", "--group", "", status=USAGE)
        self.cli("edges", "list", "--group", "nowhere", status=NOT_FOUND)

    def test_doctor_tries_each_upstream_with_the_token(self):
        group = self.group(self.slug)
        edge = self.new_edge(group, upstreams=[self.server, f"http://127.0.0.1:{free_port()}"])
        flags = ("--data", edge.data, *upstream_flags(edge))
        self.assertRegex(self.doctor(*flags), "ok +upstream .* accepts the token\nwarn +upstream")
        self.cli("edge-groups", "rotate", group.id, "--grace", "0s")
        said = self.doctor(*flags)
        self.assertRegex(said, "fail +upstream .* refuses the group's token")
        self.assertNotIn(group.token, said)
        self.assertFalse(edge.data.exists())

    def test_settings_that_dont_fit_an_edge_are_named(self):
        flags = upstream_flags(self.new_edge(self.group(self.slug)))
        self.cli("config", "check", *flags)
        for wrong, message in (
            (flags[:2], "--upstream-token-file"),
            (flags[2:], "--upstream-key: needs upstream"),
            ([*flags[:-1], "nonsense"], "--upstream-key: must be a verifier key"),
            ([*flags, "--edge"], "--edge: can't be combined with --upstream"),
            ([*flags, "--edge-name", "a b"], "--edge-name: must be"),
        ):
            self.assertIn(message, self.cli("config", "check", *wrong, status=CONFIGURATION).stderr)


class CutOff(CommandCase):
    election = short_leases("it waits until a cut-off edge is stale")

    def test_an_edge_that_is_cut_off_is_found_from_both_sides_and_forgotten(self):
        group, link = self.group(self.slug), self.link()
        far = self.edge(group, "--edge-name", "far", upstreams=link)
        self.edge(self.group(self.slug), "--edge-name", "other")
        self.assertEqual(self.listed(group), ["far"])
        eventually(lambda: "ready, with a lease" in self.doctor("--url", url_of(far)), 40)
        link.cut()
        eventually(lambda: self.listed(group, "--state", "silent") == ["far"], 20)
        far.wait_until_stale()
        self.assertEqual(self.listed(group, "--state", "current"), [])
        at_voter = self.cli("doctor", status=ERROR).stdout
        self.assertRegex(at_voter, rf"fail +edges +group {group.name}: 1 silent \(far\)")
        at_edge = self.cli("doctor", "--url", url_of(far), status=ERROR).stdout
        self.assertRegex(at_edge, "fail +light edge +not ready: it has no lease")
        self.assertNotIn("cluster", at_edge)
        self.assertRegex(self.doctor("--data", far.data), "ok +permissions")
        far.kill()
        self.cli("edges", "forget", "far", "--yes")
        self.assertEqual(self.listed(group), [])


class RareAnswers(StandInCase):
    def answer_with(self, *bodies):
        return self.serve(*((200, {"X-Ledger-Seq": "1"}, body) for body in bodies))

    def test_a_name_that_two_edges_share_forgets_neither(self):
        server = self.answer_with({"items": [{"id": "1", "name": "a"}, {"id": "2", "name": "a"}]})
        self.assertIn("use its ID", self.cli("edges", "forget", "a", "--yes", status=USAGE).stderr)
        self.assertEqual([request[0] for request in server.asked], ["GET"])

    def test_doctor_sums_up_500_edges(self):
        states = ["slow"] * 100 + ["current"] * 400
        edges = [{"name": f"e{n:03}", "group": "us", "state": s} for n, s in enumerate(states)]
        self.answer_with({}, "", {}, {}, {"items": edges}, {})
        said = run_program("doctor", environment=self.environment).stdout
        self.assertRegex(said, "ok +edges +group us: 400 current\n")
        self.assertRegex(said, r"warn +edges +group us: 100 slow \(e000, e001, e002 and 97 more\)")

    def test_doctor_reports_a_mismatch_and_a_late_feed(self):
        gauges = ("lease_held 0", "feed_mismatch 1", "feed_lag_seconds 9")
        self.answer_with({}, "".join(f"\nkeyledger_edge_{gauge}" for gauge in gauges))
        said = self.cli("doctor", status=ERROR).stdout
        self.assertRegex(said, "fail +light edge +.* doesn't match .*\nwarn +feed")

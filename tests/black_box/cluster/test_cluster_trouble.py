"""What an operator is told while a cluster is in trouble: the true cause, and the next step."""

import signal

from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program, within

from cluster.faulty_cluster import FaultyCluster

ERROR, NOT_FOUND, UNAVAILABLE = 1, 3, 7


class Trouble(ClusterCase):
    @classmethod
    def setUpClass(cls):
        flags = quick_election("the tests wait until nodes are stale, or count as gone")
        cls.cluster = FaultyCluster(voters=3, edges=1, arguments=flags)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self):
        self.addCleanup(self.cluster.wait_until_whole)

    def followers(self):
        return [node for node in self.cluster.followers() if node is not self.cluster.edge]

    def reason(self, node):
        """Why the node is not ready; nothing while it is."""
        answer = node.client().get("/readyz?verbose")
        return answer.json.get("reason") if answer.status == 503 else None

    def soon(self, node, reason):
        eventually(lambda: self.reason(node) == reason, 20, reason)

    def cli(self, node, *arguments, status=0):
        result = run_program(
            *arguments,
            environment={
                "KEYLEDGER_URL": f"http://{node.address}",
                "KEYLEDGER_TOKEN": self.cluster.token,
            },
        )
        self.assertEqual(result.returncode, status, (result.stdout, result.stderr))
        return result

    def doctor(self, node):
        """The lines that fail or warn of one that is not well."""
        lines = self.cli(node, "doctor", status=ERROR).stdout.splitlines()
        return "\n".join(line for line in lines if not line.startswith("ok"))

    def test_an_edge_that_is_cut_off_goes_on_where_that_is_wanted_and_all_is_said(self):
        leader, edge = self.cluster.wait_for_leader(), self.cluster.edge
        slug = self.workspace(leader)
        self.expect(leader.patient_root().patch(f"/v1/workspaces/{slug}", {"onStale": "serve"}))
        key = self.key(leader, slug)
        gateway = self.key(leader, "system", environment="admin", scopes=["keys:verify"])
        self.cluster.wait_until_applied()
        with self.cluster.cut_off(edge, "both"):
            self.soon(edge, "cut_off")
            said = self.doctor(edge)
            self.assertIn("it is cut off", said)
            self.assertIn("don't remove it", said)
            self.assertNotIn("no leader", said)
            self.assertNotIn("recover", said)
            eventually(lambda: "checks_refused reason=cut_off" in edge.log_tail(), 20, "the log")
            revoked = self.cli(leader, "keys", "revoke", key.id, "--yes")
            self.assertIn(
                f"edge {edge.id} at http://{edge.address} could not be reached", revoked.stderr
            )
            self.assertIn("until it is reached again or stopped", revoked.stderr)
            # As it said; also to a gateway that shows a key of its own.
            checked = edge.client(gateway.token).post("/v1/verify", {"token": key.token})
            self.assertEqual((checked.status, checked.json["code"]), (200, "valid"))
            self.assertGreater(int(checked.header("X-Ledger-Stale")), 0)
        self.cluster.wait_until_applied()
        self.assertEqual(self.code(edge, key.token), "revoked")

    def test_a_node_with_a_wrong_clock_is_told_so_and_not_that_the_network_is_bad(self):
        node = self.followers()[0]
        node.host_below.step_clock(3600)
        try:
            self.soon(node, "clock_off")
            said = self.doctor(node)
        finally:
            node.host_below.step_clock(-3600)
        self.assertIn("its clock is wrong", said)
        self.assertRegex(said, rf"the clock of node {node.id} at \S+ is (1 h|59 min \d+ s) ahead")
        self.assertRegex(said, r"the server's clock is (1 h|59 min \d+ s) ahead of this machine's")
        self.assertIn("chronyc makestep", said)
        self.assertNotIn("network", said)

    def test_a_node_that_hangs_is_found_out_in_seconds(self):
        node = self.followers()[0]
        node.child.pause()
        try:
            with within(10, "the doctor"):
                said = self.doctor(node)
        finally:
            node.child.signal(signal.SIGCONT)
        self.assertIn("it does not respond: the process or its machine is hanging", said)

    def test_the_other_nodes_tell_one_that_hangs_from_a_wrong_port(self):
        node = self.followers()[0]
        leader = self.cluster.wait_for_leader()

        def said():
            text = self.cli(leader, "doctor").stdout
            return text if "no longer responds" in text else None

        node.child.pause()
        try:
            text = eventually(said, 30, "the reason why there is no new link")
        finally:
            node.child.signal(signal.SIGCONT)
        self.assertIn(f"node {node.id} at http://{node.address} does not respond", text)
        self.assertIn("it is hanging, or the network between the two drops packets", text)
        self.assertNotIn("peer_listen", text)

    def test_where_most_are_gone_the_way_back_is_named(self):
        left, *_ = self.followers()
        gone = [node for node in self.cluster.nodes if node not in (left, self.cluster.edge)]
        for node in gone:
            node.kill()
        try:
            self.soon(left, "no_majority")
            said = self.doctor(left)
            self.soon(self.cluster.edge, "no_majority")
            status = self.cli(left, "cluster", "status", "-o", "table").stdout
        finally:
            for node in gone:
                node.start()
        self.assertIn("it can reach only 1 of 3 voters", said)
        self.assertIn("stop all remaining nodes, including edges", said)
        self.assertIn("keyledger recover --data DIR --force-new-cluster", said)
        for node in gone:
            self.assertIn(f"node {node.id} at http://{node.address}", said)
        table = status.split("\n\n")[1].splitlines()[1:]
        live = {fields[0]: fields[2] for fields in map(str.split, table)}
        running = {left.id, self.cluster.edge.id}
        self.assertEqual(
            live, {node.id: "yes" if node.id in running else "no" for node in self.cluster.nodes}
        )


class Lag(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = FaultyCluster(voters=3, edges=0)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self):
        self.leader, self.follower = self.cluster.wait_for_leader(), self.cluster.followers()[0]
        self.home = self.workspace(self.leader)
        self.cluster.wait_until_applied()

    def new_event(self):
        self.key(self.leader, self.home)
        return self.leader.client().get("/livez").seq

    def keys_as_of(self, seq):
        return self.follower.root().get(f"/v1/workspaces/{self.home}/keys?asOf={seq}")

    def report_as_of(self, seq, status):
        result = run_program(
            *("audit", "report", "inventory", "--as-of", seq),
            *("--url", f"http://{self.follower.address}"),
            environment={"KEYLEDGER_TOKEN": self.cluster.token},
        )
        self.assertEqual(result.returncode, status, result.stderr)

    def test_a_node_that_cannot_get_the_asked_event_says_that_it_lags(self):
        with self.cluster.cut_off(self.follower, "in"):
            seq = self.new_event()
            self.assertEqual(self.expect(self.keys_as_of(seq), 503)["code"], "stale")
            self.report_as_of(seq, UNAVAILABLE)

    def test_a_node_waits_for_an_asked_event_that_is_on_its_way(self):
        with self.cluster.slowed(self.follower, 0.15):
            self.assertEqual(len(self.expect(self.keys_as_of(self.new_event()))["items"]), 1)
            self.report_as_of(self.new_event(), 0)
        self.report_as_of(self.new_event() + 10**6, NOT_FOUND)

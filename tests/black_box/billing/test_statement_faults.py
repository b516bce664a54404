"""Statements on a full disk, under a new leader, and on nodes with different time zone data."""

import shutil
import tempfile

from harness.cases import seconds_of
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.disks import leave_free, small_disk
from harness.light_edge import LightEdge, make_group
from harness.moved_clock import DAY, HOUR, QUIET_MOMENT, MovedClock
from harness.program import eventually, run_program
from limits.test_limits_cluster import ZonedCluster, Zones
from retention import aged_ledger as aged
from storage.test_full_disk import LEVELS, LIMITS

from billing.test_statements import MONTHLY, StatementCase, pick


class FullDisk(StatementCase):
    arguments = LIMITS

    def test_a_statement_stays_open_until_its_checks_can_be_written(self):
        disk = small_disk(self, "200m")
        self.server.stop()
        self.server.data = shutil.move(self.server.data, disk / "ledger")
        self.start()
        self.slug = self.workspace()
        self.put("ada")
        key = self.key(self.slug, owner="ada")

        def fill(level):
            leave_free(disk, LEVELS[level])
            eventually(
                lambda: self.root.get("/v1/cluster").json["nodes"][0]["disk"]["level"] == level
            )

        def overdue():
            page = self.anonymous.get("/metrics").body.decode()
            return float(page.split("\nkeyledger_statements_overdue_seconds ")[1].split()[0])

        fill("critical")
        self.verify(key.token, cost=4)
        MovedClock.move(self.clock, 30 * DAY)
        self.assertFalse(eventually(lambda: self.listed()["items"], 20)[0]["final"])
        self.assertGreater(overdue(), DAY)
        fill("ok")
        self.assertEqual(pick(self.listed()["items"], "cost", "final"), [(4, True)])
        eventually(lambda: overdue() == 0)
        self.server.stop()

    @classmethod
    def tearDownClass(cls):
        """The server stops before its disk is gone."""


class NewLeader(ClusterCase):
    voters, edges = 3, 0

    def test_an_edge_reports_after_an_adoption_a_move_and_an_election(self):
        leader = self.cluster.wait_for_leader()
        slug, root = self.workspace(leader), leader.root()
        home = f"/v1/workspaces/{slug}"
        key = self.key(leader, slug, owner="ada", quota=MONTHLY | {"overdraft": 100})
        group = make_group(leader, slug, [slug])
        self.cluster.wait_until_applied()
        edge = LightEdge(self.cluster.nodes, group, "--usage-report-interval", "1m")
        self.addCleanup(edge.close)
        edge.start()

        def check(cost):
            for node in (edge, *self.cluster.nodes):
                self.assertEqual(self.code(node, key.token, cost=cost), "valid")

        def billed(node):
            answer = node.root().get(f"{home}/statements?period=current")
            return pick(answer.json.get("items", []), "owner", "cost")

        check(1)
        eventually(lambda: root.post(f"{home}/customers:adopt", {}).status == 200)
        check(2)
        aged.ok(root.put(f"{home}/customers/bo", {}))
        self.expect(root.patch(f"/v1/keys/{key.id}", {"owner": "bo"}))
        check(5)
        leader.stop()
        self.cluster.wait_for_leader(other_than=leader)
        edge.stop()
        leader.start()
        edge.start()
        for node in self.cluster.nodes:
            eventually(lambda node=node: billed(node) == [("ada", 12), ("bo", 20)])
        ada = self.expect(leader.root().get(f"{home}/customers/ada"))
        self.assertEqual(ada["limits"]["quota"]["remaining"], 988)
        edge.stop()
        leader.stop()
        audit = run_program("audit", "verify", "--data", leader.data, "--derived")
        self.assertEqual(audit.returncode, 0, audit)


class EveryNode(ClusterCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        flags = quick_election("it waits for the election after all nodes have restarted")
        cls.cluster = ZonedCluster(Zones(directory, MovedClock(directory, QUIET_MOMENT)), flags)
        cls.addClassCleanup(cls.cluster.close)

    def test_all_nodes_keep_a_final_statement_under_new_time_zone_data(self):
        leader, zones = self.cluster.wait_for_leader(), self.cluster.zones
        slug = self.workspace(leader)
        home = f"/v1/workspaces/{slug}/customers/ada"
        zones.set_midnight("Test/Moving", 0)
        aged.ok(leader.root().put(home, {"quota": MONTHLY | {"timeZone": "Test/Moving"}}))
        key = self.key(leader, slug, owner="ada")
        self.cluster.wait_until_applied()
        for node in self.cluster.running():
            self.assertEqual(self.code(node, key.token, cost=3), "valid")
        self.cluster.move_clock_to(seconds_of("2025-10-02T00:00:00Z"))

        def seen_by(node):
            items = self.expect(node.root().get(f"{home}/statements"))["items"]
            return pick(items, "id", "from", "cost", "adjustments", "final")

        seen = seen_by(self.cluster.wait_for_leader())
        self.assertEqual([one[2:] for one in seen], [(0, 0, False), (9, 0, True)])
        zones.set_midnight("Test/Moving", HOUR)
        self.cluster.add()
        self.cluster.wait_until_applied()
        for node in self.cluster.running():
            self.assertEqual(seen_by(node), seen)

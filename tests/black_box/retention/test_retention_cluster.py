"""A cluster removes old checks: nodes that were away, or join later, come to the same numbers."""

import tempfile
import unittest

from harness.cluster import Cluster, patient
from harness.faulty_host import Host
from harness.program import eventually
from harness.recorded import wait_until_recorded

from retention import aged_ledger as aged
from retention.aged_ledger import BUNDLE, HOUR, KEYS
from retention.erased_data import PATH, files_with, finished

OWNER = "used-7@example.com"


class ClusterOnOneHost(Cluster):
    def __init__(self, host):
        self.host = host
        super().__init__(3, 0, aged.ARGUMENTS)

    def make_node(self):
        node = super().make_node()
        node.environment = self.host.environment
        return node


class RemovedInACluster(unittest.TestCase):
    def setUp(self):
        self.host = Host(self.enterContext(tempfile.TemporaryDirectory()))
        aged.move_to_noon(self.host)
        self.cluster = ClusterOnOneHost(self.host)
        self.addCleanup(self.cluster.close)

    def root(self):
        return self.cluster.wait_for_leader().patient_root()

    def check_at(self, node, address, total):
        self.cluster.wait_until_applied(node)
        seq = aged.check_all(patient(node), address)
        wait_until_recorded(self.cluster)
        aged.assert_checks(self.root(), total)
        return seq

    def wait_for_summary(self):
        eventually(lambda: aged.summary_day(self.root()) == aged.today(self.host), 30, "a summary")

    def test_all_nodes_have_the_same_numbers(self):
        ids = aged.begin(self.root())
        away, other = self.cluster.followers()
        self.check_at(away, "203.0.113.41", KEYS)
        away.stop()
        missed = self.check_at(other, "203.0.113.42", 2 * KEYS)
        aged.import_keys(self.root(), "later", BUNDLE)
        self.host.step_clock(24 * HOUR)
        self.wait_for_summary()
        self.check_at(other, "203.0.113.43", 3 * KEYS)
        numbers = aged.numbers(self.root(), ids)

        # The leader dies when the next summary is due.
        leader = self.cluster.wait_for_leader()
        self.host.step_clock(24 * HOUR)
        leader.crash()
        self.wait_for_summary()
        self.host.step_clock(2 * HOUR)
        for node in self.cluster.running():
            eventually(
                lambda node=node: aged.is_removed(node.patient_root(), missed), 30, "the removal"
            )

        # An erasure empties the Raft log, so the node that was away gets the removed events.
        erasure = self.root().post(PATH, {"owner": OWNER, "keys": "keep"}).json["seq"]

        def outstanding():
            nodes = self.root().get(f"{PATH}/{erasure}").json["nodes"]
            return sum(not node["finished"] for node in nodes)

        eventually(lambda: outstanding() == 1, 60, "the erasure on the nodes that are up")
        away.start()
        self.cluster.add()
        finished(self.root(), erasure)
        self.assertIn(
            "keyledger_cluster_states_taken_total 1", away.client().get("/metrics").body.decode()
        )

        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            eventually(
                lambda node=node: aged.is_removed(node.patient_root(), missed), 30, "the removal"
            )
            self.assertEqual(aged.numbers(node.patient_root(), ids), numbers)
            self.assertEqual(aged.mismatches(node.client()), 0)
        for node in self.cluster.nodes:
            node.stop()
        for node in self.cluster.nodes:
            self.assertIn("removed", aged.verify(node.data))
            self.assertEqual(files_with(node.data, [OWNER]), [])

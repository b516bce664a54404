"""`init` and `--join` succeed only when a power cut can't take their ledger away."""

import unittest

from harness.cluster import Cluster, Node
from harness.faulty_host import Host


class DurableDirectories(unittest.TestCase):
    def setUp(self):
        self.node = Node()
        self.addCleanup(self.node.close)
        self.top = self.node.directory.resolve()
        self.node.data = self.top / "new" / "data"
        self.trace = self.top / "trace"
        self.node.environment = Host(self.top).environment | {"TEST_HOST_TRACE": str(self.trace)}

    def assert_durable(self):
        data, calls = self.node.data, self.trace.read_text().splitlines()
        renamed = calls.index(f"rename {data / 'ledger'}")
        self.assertEqual(calls[renamed + 1], f"sync {data}")
        for above in (self.top, data.parent):
            self.assertIn(f"sync {above}", calls[:renamed])

    def test_init_syncs_the_ledgers_name_and_each_directory_that_it_has_created(self):
        self.node.init(self.node.environment)
        self.assert_durable()

    def test_a_join_does_too(self):
        cluster = Cluster(voters=1)
        self.addCleanup(cluster.close)
        self.node.join(cluster.nodes[0], cluster.token)
        self.assert_durable()

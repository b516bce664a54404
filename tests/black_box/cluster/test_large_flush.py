"""Very large flushes reach every node whole, and the ledger verifies."""

import collections
import itertools
import json

from harness.cases import usage_counts
from harness.cluster import Cluster
from harness.cluster_cases import ClusterCase
from harness.deadline import PATIENCE, connect
from harness.program import eventually, run_program

# Each check is a row, and they gather for five seconds.
ARGUMENTS = ("--usage-detail", "each", "--usage-flush-interval", "10s", "--threads", "2")
ROUNDS = 600


def check_all(node, keys):
    """Pipelines a check of each key, ROUNDS times. Returns the valid ones, by key."""
    bodies = [json.dumps({"token": key.token, "ip": "192.0.2.1"}) for key in keys]
    requests = "".join(
        "POST /v1/verify HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        f"Content-Length: {len(body)}\r\n\r\n{body}"
        for body in bodies
    ).encode()
    valid = collections.Counter()
    with connect((node.host, node.port), 60 * PATIENCE) as line, line.makefile("rb") as read:
        for _ in range(ROUNDS):
            line.sendall(requests)
            for key in keys:
                head = b"".join(itertools.takewhile(bytes.strip, read)).lower()
                length = int(head.split(b"content-length:")[1].split()[0])
                valid[key.id] += json.loads(read.read(length))["code"] == "valid"
    return valid


class LargeFlush(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(3, 0, ARGUMENTS)
        cls.addClassCleanup(cls.cluster.close)

    def test_every_node_counts_the_checks_of_the_leader_and_of_a_follower(self):
        leader = self.cluster.wait_for_leader()
        workspace = self.workspace(leader)
        keys = [self.key(leader, workspace) for _ in range(40)]
        valid = check_all(leader, keys) + check_all(self.cluster.followers()[0], keys)
        self.assertGreater(valid.total(), ROUNDS * len(keys))

        def counted_by(node):
            usage = {key.id: node.root().get(f"/v1/keys/{key.id}/usage") for key in keys}
            return {
                key: usage_counts(answer.json)["valid"]
                for key, answer in usage.items()
                if answer.status == 200
            }

        for node in self.cluster.nodes:
            eventually(lambda node=node: counted_by(node) == valid, 30, "all checks")
        for node in self.cluster.nodes:
            node.stop()
            verified = run_program("audit", "verify", "--data", node.data)
            self.assertEqual(verified.returncode, 0, verified)

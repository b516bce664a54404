"""Nodes from before a recovery are started again: two ledgers run, and nobody must end the wrong
one."""

from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program

ERROR, SUCCESS = 1, 0


class SecondLedger(ClusterCase):
    arguments = quick_election("it waits for elections, and for nodes to count as gone")

    def doctor(self, node, status):
        result = run_program(
            "doctor",
            environment={
                "KEYLEDGER_URL": f"http://{node.address}",
                "KEYLEDGER_TOKEN": node.root_token,
            },
        )
        self.assertEqual(result.returncode, status, (result.stdout, result.stderr))
        return result.stdout

    def test_doctor_warns_on_both_sides_and_calls_neither_one_old(self):
        recovered, *others = self.cluster.nodes
        for node in self.cluster.nodes:
            node.root_token = self.cluster.token
            node.stop()
        done = run_program("recover", "--force-new-cluster", "--data", recovered.data)
        self.assertEqual(done.returncode, SUCCESS, done)
        recovered.start()
        eventually(recovered.is_ready, 10, "the recovered node")
        self.assertNotIn("two ledgers", self.doctor(recovered, SUCCESS))
        others[0].start()
        alone = self.seen_by(others[0], ERROR)
        self.assertIn("don't recover", alone)
        self.assertNotIn("recover --data", alone)
        self.assertNotIn("; start it", alone)
        others[1].start()
        eventually(others[1].is_ready, 20, "the two that know nothing of the recovery")
        self.seen_by(others[0], SUCCESS)
        good = self.seen_by(recovered, SUCCESS)
        strangers = "|".join(n.peer for n in others)
        self.assertRegex(good, rf"node \d+ at ({strangers}) connects to this one")
        ids = {node.status()["clusterId"] for node in self.cluster.nodes}
        self.assertEqual(len(ids), 2, "they tell the two apart, as the advice says")
        for node in others:
            node.stop()
        eventually(lambda: "two ledgers" not in self.doctor(recovered, SUCCESS), 30, "the end")

    def seen_by(self, node, status):
        """What the node's doctor says, once it has met the other ledger."""
        eventually(lambda: "two ledgers are running" in self.doctor(node, status), 20, "a warning")
        said = self.doctor(node, status)
        self.assertIn("shows the cluster ID and SEQ of each", said)
        self.assertNotIn("stop it", said)
        return said

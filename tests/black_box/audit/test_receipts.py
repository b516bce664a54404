"""What proves something in a cluster satisfies the policy that the cluster publishes."""

from harness.budget import budget
from harness.cluster_cases import ClusterCase
from harness.program import eventually, in_threads

from audit.witness_policy import Policy, checkpoint_of, size_of

CLIENTS, RECEIPTS_EACH = 8, budget(8, 25)


class Receipts(ClusterCase):
    arguments = ("--seal-interval", "500ms")

    def receipt(self, node, seq):
        """Waits as a client does: 202 says that not enough nodes have cosigned yet."""

        def made():
            answer = node.root().get(f"/v1/ledger/receipts/{seq}")
            if answer.status == 503:  # it has begun just now
                return None
            self.assertIn(answer.status, (200, 202), answer)
            if answer.status == 202:
                self.assertEqual(answer.header("Retry-After"), "1")
            return answer.status == 200 and answer.body

        return eventually(made, 15, f"a receipt for event {seq}")

    def change(self, node):
        """The seq of a new event."""
        answer = node.root().post(
            f"/v1/workspaces/{self.slug}/keys", {"name": "k", "environment": "live", "scopes": []}
        )
        self.expect(answer, 201)
        return answer.seq

    def setUp(self):
        self.leader = self.cluster.wait_for_leader()
        self.slug = self.workspace(self.leader)

        def names_all():
            return Policy.of(self.leader.client()).groups.get("nodes", (0,))[0] == 2

        eventually(names_all, 10, "a policy with three nodes")
        self.cluster.wait_until_applied()

    def test_every_receipt_under_light_load_satisfies_the_published_policy(self):
        def ask(client):
            node = self.cluster.nodes[client % len(self.cluster.nodes)]
            accepted = 0
            for _ in range(RECEIPTS_EACH):
                seq = self.change(node)
                note = checkpoint_of(self.receipt(node, seq))
                accepted += size_of(note) > seq and Policy.of(node.client()).accepts(note)
            return accepted

        self.assertEqual(in_threads(CLIENTS, ask), [RECEIPTS_EACH] * CLIENTS)

    def test_the_proof_of_a_key_satisfies_it_too(self):
        key = self.key(self.leader, self.slug)
        for node in self.cluster.nodes:

            def proved(node=node):
                answer = node.root().get(f"/v1/keys/{key.id}/events?proof=true")
                return answer.status == 200 and answer.json

            proof = eventually(proved, 15, f"a proof by {node.address}")
            self.assertTrue(Policy.of(node.client()).accepts(proof["checkpoint"]))

    def test_one_node_may_be_away_and_without_a_majority_nothing_new_has_a_receipt(self):
        first, second = self.cluster.followers()
        first.kill()
        seq = self.change(self.leader)
        policy = Policy.of(self.leader.client())
        self.assertTrue(policy.accepts(checkpoint_of(self.receipt(self.leader, seq))))
        self.assertTrue(policy.accepts(checkpoint_of(self.receipt(second, seq))))

        # Committed by two nodes, of which one ends before it can cosign a checkpoint over it.
        newest = self.change(self.leader)
        second.kill()
        answer = self.leader.root().get(f"/v1/ledger/receipts/{newest}")
        self.assertIn(answer.status, (200, 202), answer)
        if answer.status == 200:  # it was faster
            self.assertTrue(policy.accepts(checkpoint_of(answer.body)))
        older = self.leader.root().get(f"/v1/ledger/receipts/{seq}")
        self.assertTrue(policy.accepts(checkpoint_of(older.body)))
        for node in first, second:
            node.start()
        self.assertTrue(policy.accepts(checkpoint_of(self.receipt(second, newest))))

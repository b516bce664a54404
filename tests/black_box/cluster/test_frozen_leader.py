"""A leader that freezes: what others had passed on to it is answered when another node leads.

Its connections stand, so that nothing but its silence tells.
"""

import secrets
import signal
import time

from harness.cases import wait_past
from harness.cluster import LEASE_TIMEOUTS, quick_election, settled
from harness.cluster_cases import ClusterCase
from harness.program import PATIENCE, Deadline, eventually, in_threads

# An election takes less than twice its timeout; a link is given up after more than three seconds.
# A read of the latest state waits for one second, so the timeout can't be longer under sanitizers.
ELECTION_SECONDS = 0.5
SOON = 2.5 * PATIENCE


class FrozenLeader(ClusterCase):
    arguments = quick_election("the tests time the election after a pause", ELECTION_SECONDS)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        # A voter says twice in each election timeout that it is there. Until a new node has heard
        # that, the voter's silence means nothing to it.
        wait_past(time.time() + 2 * ELECTION_SECONDS)

    def setUp(self):
        self.find_roles()
        self.home = self.workspace(self.leader)

    def find_roles(self):
        def agreed():
            # A node that was just thawed still believes that it leads.
            leaders = {(node.status() or {}).get("leader") for node in self.cluster.running()}
            return len(leaders) == 1 and self.cluster.has(3)

        eventually(agreed, 20, "a whole cluster")
        self.cluster.wait_until_applied()
        self.leader = self.cluster.wait_for_leader()
        self.follower = next(node for node in self.cluster.nodes if node is not self.leader)

    def frozen(self, *asks):
        """What a follower answers that is asked just after the leader froze, and in which time."""

        def ask(index):
            deadline = Deadline(SOON)
            answer = asks[index](self.follower.root())
            return answer, SOON - deadline.left()

        self.find_roles()  # a busy machine may have caused an election
        self.leader.child.pause()
        try:
            return in_threads(len(asks), ask)
        finally:
            self.leader.child.signal(signal.SIGCONT)

    def test_a_change_without_a_key_of_its_own_is_of_unknown_outcome_soon(self):
        path = f"/v1/workspaces/{self.home}/keys"
        body = {"name": "k", "environment": "live", "scopes": []}
        [(answer, seconds)] = self.frozen(lambda client: client.post(path, body))
        self.assertEqual((answer.status, answer.json["code"]), (503, "outcome_unknown"), answer)
        self.assertLess(seconds, SOON)

    def test_a_read_of_the_latest_state_is_confirmed_by_the_next_leader(self):
        def read(client):
            return client.get(
                f"/v1/workspaces/{self.home}", headers={"X-Ledger-At-Least": "latest"}
            )

        def is_confirmed():
            """On a busy machine, the election can outlast the second for which the read waits."""
            [(answer, seconds)] = self.frozen(read)
            self.assertLess(seconds, SOON)
            if answer.status != 200:
                self.assertEqual(self.expect(answer, 503)["code"], "stale")
            return answer.status == 200

        eventually(is_confirmed, 20, "a read that outlives its leader")

    def test_what_can_be_known_again_is_done_once_by_the_next_leader(self):
        key = self.key(self.leader, self.home)
        spent = self.key(self.leader, self.home, quota={"limit": 100, "window": None})
        path = f"/v1/workspaces/{self.home}/keys"
        body = {"name": "once", "environment": "live", "scopes": []}

        def keyed():
            return {"Idempotency-Key": secrets.token_hex(8)}

        asks = (
            lambda client: client.post(path, body, headers=keyed()),
            lambda client: client.post(f"/v1/keys/{key.id}:revoke", {}, headers=keyed()),
            lambda client: client.post("/v1/verify", {"token": spent.token}, headers=keyed()),
            lambda client: client.get("/v1/cluster"),
        )
        answers = self.frozen(*asks)
        self.assertEqual([answer.status for answer, _ in answers], [201, 200, 200, 200], answers)
        # A revocation waits until the lease of the frozen node is over besides.
        lease = LEASE_TIMEOUTS * ELECTION_SECONDS
        for index, (_, seconds) in enumerate(answers):
            self.assertLess(seconds, SOON + (lease if index == 1 else 0), answers)
        eventually(lambda: self.cluster.has(3), 20, "a whole cluster")
        self.cluster.wait_until_applied()
        items = self.expect(settled(self.follower.root().get, path))["items"]
        self.assertEqual(sum(item["name"] == "once" for item in items), 1)
        used = self.expect(settled(self.follower.root().get, f"/v1/keys/{spent.id}"))
        self.assertEqual(used["quota"]["remaining"], 99, used)

"""In a cluster one node delivers, and the next leader goes on where the ledger says."""

import collections
import threading
import unittest

from harness.cluster import Cluster, quick_election
from harness.program import eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver
from retention import aged_ledger as aged

NOTICES = 1000
WORKSPACE = {
    "slug": "aged",
    "name": "A tenant",
    "prefix": "hr",
    "environments": [{"name": "live", "tag": "live"}],
}


class Failover(unittest.TestCase):
    def setUp(self):
        self.receiver = self.enterContext(Receiver())
        flags = quick_election("it waits for the election after a leader is killed")
        self.cluster = Cluster(3, 0, [*ALLOW_LOOPBACK, *flags])
        self.addCleanup(self.cluster.close)

    def root(self):
        return self.cluster.wait_for_leader().patient_root()

    def test_every_notice_arrives_when_the_leader_is_killed(self):
        aged.ok(self.root().post("/v1/workspaces", WORKSPACE))
        follower = self.cluster.followers()[0].patient_root()
        webhook = aged.ok(follower.post("/v1/webhooks", {"url": self.receiver.url}))
        path = f"/v1/webhooks/{webhook['id']}"
        self.cluster.wait_until_applied()
        self.assertTrue(follower.post(f"{path}:test").json["delivered"])
        ids = aged.import_keys(self.root(), "key", NOTICES)
        killed = threading.Event()
        self.addCleanup(killed.set)

        # One message is aside, and others are under way, when the leader dies.
        def answer(message):
            if len(self.receiver.messages()) >= NOTICES // 2:
                killed.wait()
            is_bad = ids[0].encode() in message.body and not killed.is_set()
            return 500 if is_bad else 200

        self.receiver.answer = answer
        leader = self.cluster.wait_for_leader()
        aged.ok(leader.patient_root().post("/v1/workspaces/aged/keys:revoke", {"ids": ids}))
        self.receiver.wait_for(NOTICES // 2 - 10, 30)
        leader.kill()
        killed.set()

        messages = self.receiver.wait_for(NOTICES, 60)
        self.assertEqual({message.json["data"]["keyId"] for message in messages}, set(ids))
        bodies = collections.defaultdict(set)
        for message in self.receiver.messages():
            self.assertTrue(message.is_signed_with(webhook["secret"]))
            bodies[message.id].add(message.body)
        self.assertEqual({len(different) for different in bodies.values()}, {1})
        self.assertGreater(len(self.receiver.messages()), NOTICES + 1, "nothing was repeated")

        # With all three back, and after an orderly change of leader, each notice is sent once.
        leader.start()
        eventually(lambda: self.cluster.has(3), 20, "all nodes")
        last = messages[-1].json["seq"]
        eventually(lambda: self.root().get(path).json["cursor"] >= last, 20, "the cursor")
        stopped = self.cluster.wait_for_leader()
        stopped.stop()
        before = len(self.receiver.messages())
        body = {"name": "new", "environment": "live", "scopes": []}
        aged.ok(self.root().post("/v1/workspaces/aged/keys", body))
        self.receiver.wait_for(NOTICES + 1, 20)
        self.assertEqual([m.type for m in self.receiver.messages()[before:]], ["api_key.created"])

        stopped.start()
        eventually(lambda: self.cluster.has(3), 20, "all nodes")
        self.check_that_410_and_credentials_survive_the_leader(path, body)

    def check_that_410_and_credentials_survive_the_leader(self, path, new_key):
        aged.ok(self.root().patch(path, {"headers": {"X-Api-Key": "hush"}}))
        rotated = aged.ok(self.root().post(f"{path}:rotate"))
        self.receiver.answer = lambda _: 410
        aged.ok(self.root().post("/v1/workspaces/aged/keys", new_key))
        eventually(lambda: self.root().get(path).json["state"] == "gone", 20, "410")
        self.receiver.answer = lambda _: 200
        self.cluster.wait_for_leader().stop()
        self.assertEqual(self.root().get(path).json["state"], "gone")
        aged.ok(self.root().post("/v1/workspaces/aged/keys", new_key))
        message = self.receiver.wait_for(NOTICES + 3, 20)[-1]
        self.assertTrue(message.is_signed_with(rotated["secret"]))
        self.assertEqual(message.headers["x-api-key"], "hush")

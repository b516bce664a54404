"""What one node did counts on the others: for a new leader, a follower that is behind, an alert."""

import re

from harness.cases import seconds_of
from harness.client import RawConnection
from harness.cluster_cases import ClusterCase
from harness.program import eventually


def backup_time(node):
    page = node.client().get("/metrics").body.decode()
    return float(re.search(r"^keyledger_backup_last_seconds (.*)", page, re.M)[1])


class AnyNode(ClusterCase):
    def lead(self, node):
        self.cluster.wait_until_applied()
        body = {"to": node.status()["self"]}

        def leads():
            node.root().post("/v1/cluster:transfer", body)
            return self.cluster.leader() is node

        eventually(leads, 20, "the transfer")

    def wait_for_proof(self, node, key, query=""):
        def is_sealed():
            answer = node.root().get(f"/v1/keys/{key.id}/events?proof=true{query}")
            heads = answer.json["seal"]["heads"] if answer.status == 200 else []
            return key.id in [head["keyId"] for head in heads]

        eventually(is_sealed, 10, "a proof")

    def test_a_new_leader_proves_histories_without_waiting_for_the_next_seal(self):
        first, second = self.cluster.wait_for_leader(), self.cluster.followers()[0]
        home = self.workspace(first)
        older = self.key(first, home)
        second.restart()
        self.lead(second)
        self.wait_for_proof(second, older)
        for node in (second, first):
            self.lead(node)
            key = self.key(node, home)
            self.wait_for_proof(node, key, f"&covers={node.root().get('/livez').seq}")

    def test_a_follower_keeps_the_body_of_a_caller_that_it_does_not_accept_yet(self):
        leader, follower = self.cluster.wait_for_leader(), self.cluster.followers()[0]
        key = self.key(leader, "system", environment="admin", scopes=["keys:read"])
        host, port = follower.address.split(":")
        for path, body, status in (
            ("sessions", "{}", 201),
            ("tokens:find", '{"tokens":["a"]}', 200),
        ):
            # Like a key that hasn't arrived, this one begins to work after the headers were read.
            self.expect(leader.root().post(f"/v1/keys/{key.id}:suspend", {}))
            self.cluster.wait_until_applied()
            self.expect(follower.client(key.token).post(f"/v1/{path}", body.encode()), 401)
            with RawConnection(host, int(port)) as connection:
                connection.send(
                    f"POST /v1/{path} HTTP/1.1\r\nHost: {follower.address}\r\n"
                    f"Authorization: Bearer {key.token}\r\nX-Ledger-At-Least: latest\r\n"
                    f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n"
                    "Expect: 100-continue\r\n\r\n".encode()
                )
                self.assertEqual(connection.answer(to_head=True).status, 100)
                self.expect(leader.root().post(f"/v1/keys/{key.id}:resume", {}))
                connection.send(body.encode())
                self.expect(connection.answer(), status)

    def test_all_nodes_report_the_newest_backup_and_a_restart_keeps_it(self):
        nodes, sender = self.cluster.nodes, self.cluster.followers()[0]
        self.assertEqual([backup_time(node) for node in nodes], [0] * 3)
        self.assertEqual(sender.root().post("/v1/backups:confirm").status, 204)
        sent = seconds_of(eventually(lambda: sender.status()["newestBackupAt"], 10, "its time"))
        eventually(lambda: all(map(backup_time, nodes)), 10, "the metric on all nodes")
        sender.crash()
        self.cluster.wait_until_applied()
        for node in nodes:
            self.assertAlmostEqual(backup_time(node), sent, delta=0.01)
        sender.kill()
        self.addCleanup(lambda: self.cluster.wait_until_applied(sender.start()))
        for node in self.cluster.running():
            node.restart()
            self.assertAlmostEqual(backup_time(node), sent, delta=0.01)

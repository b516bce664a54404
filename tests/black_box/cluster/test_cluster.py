"""Three nodes and an edge as clients see them: any node takes any request, and none is the ledger."""

import secrets
import threading

from audit.auditor import cosigners, verify_export
from harness.cases import usage_counts
from harness.cluster import Cluster
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program
from harness.recorded import wait_until_recorded


class AnyNode(ClusterCase):
    edges = 1

    def test_a_change_through_any_node_is_seen_there_at_once_and_everywhere_soon(self):
        for node in self.cluster.nodes:
            with self.subTest(node=node.address):
                key = self.key(node, self.workspace(node))
                self.assertEqual(self.code(node, key.token), "valid")
                self.cluster.wait_until_applied()
                for other in self.cluster.nodes:
                    self.assertEqual(self.code(other, key.token), "valid")

    def test_any_node_changes_finds_explains_and_reports_a_selection(self):
        leader, follower = self.cluster.wait_for_leader(), self.cluster.followers()[0]
        slug = self.workspace(leader)
        key, home = self.key(leader, slug), f"/v1/workspaces/{slug}"
        change = {"ids": [key.id], "suspended": True}
        self.expect(follower.root().post(f"{home}/keys:update", change))
        self.assertEqual(self.code(leader, key.token), "suspended")
        refusals = f"{home}/usage:refusals?key={key.id}"
        wait_until_recorded(self.cluster)
        for root in (node.root() for node in self.cluster.nodes):
            (found,) = self.expect(root.post(f"{home}/keys:find", {"texts": [key.token]}))["items"]
            (cause,) = self.expect(root.get(refusals))["causes"]
            (row,) = self.expect(root.get(f"/v1/reports/inventory?workspace={slug}"))["items"]
            said = {found["key"]["health"]["state"], cause["code"], row["status"]}
            self.assertEqual(said, {"suspended"})

    def test_any_node_waits_for_an_event_or_a_workspace_that_a_read_names(self):
        leader = self.cluster.wait_for_leader()
        for node in self.cluster.nodes:
            slug = self.workspace(leader)
            seq = leader.root().get("/livez").seq
            self.expect(node.root().get(f"/v1/access?workspace={slug}&asOf={seq}"))
            self.expect(node.root().get(f"/v1/access?asOf={seq + 10**6}"), 400)

    def test_a_refusal_of_the_leader_is_that_of_any_node(self):
        follower = self.cluster.followers()[0]
        answer = follower.root().post("/v1/workspaces", {"slug": "NO SLUG"})
        self.assertEqual(answer.status, 400, answer)
        self.assertEqual(answer.json["code"], "invalid_request")
        self.assertEqual(follower.client("nobody").post("/v1/workspaces", {}).status, 401)

    def test_a_repeat_through_another_node_is_known_again(self):
        leader = self.cluster.wait_for_leader()
        path = f"/v1/workspaces/{self.workspace(leader)}/keys"
        body = {"name": "once", "environment": "live", "scopes": []}
        headers = {"Idempotency-Key": secrets.token_hex(8)}
        first = leader.root().post(path, body, headers=headers)
        again = self.cluster.followers()[0].root().post(path, body, headers=headers)
        self.assertEqual(first.status, 201, first)
        self.assertEqual(again.status, 200, again)
        self.assertEqual(again.header("Idempotent-Replayed"), "true")
        self.assertEqual(again.json["key"]["id"], first.json["key"]["id"])

    def test_uses_on_all_nodes_are_counted_once_each(self):
        leader = self.cluster.wait_for_leader()
        key = self.key(leader, self.workspace(leader))
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            for _ in range(25):
                self.assertEqual(self.code(node, key.token), "valid")
        eventually(lambda: self.uses(key) >= 100, 5, "the uses of all nodes")
        # A node reports in order: what it had counted twice would come before this denial.
        for node in self.cluster.nodes:
            self.assertEqual(self.code(node, key.token, scopes=["a:b"]), "insufficient_scope")
        eventually(lambda: self.uses(key, "insufficient_scope") == 4, 5, "a denial of each node")
        self.assertEqual(self.uses(key), 100)

    def uses(self, key, outcome="valid"):
        answer = self.cluster.wait_for_leader().root().get(f"/v1/keys/{key.id}/usage")
        return usage_counts(self.expect(answer))[outcome]

    def test_a_rate_window_takes_what_other_nodes_counted(self):
        first, second = self.cluster.nodes[:2]
        # The limit is so high that the polling below can't reach it by itself.
        rate = {"limit": 300, "window": "1d"}
        key = self.key(first, self.workspace(first), rateLimit=rate)
        self.cluster.wait_until_applied()
        while self.code(first, key.token) == "valid":
            pass
        # A second, and not more, in which the other one could let in as many again.
        eventually(lambda: self.code(second, key.token) == "rate_limited", 5, "the limit")

    def test_an_exact_quota_is_not_overshot_by_asking_everywhere(self):
        leader = self.cluster.wait_for_leader()
        key = self.key(leader, self.workspace(leader), quota={"limit": 40, "window": None})
        self.cluster.wait_until_applied()
        valid = []

        def spend(node):
            client = node.client()
            for _ in range(30):
                answer = client.post("/v1/verify", {"token": key.token})
                if answer.status == 200 and answer.json["valid"]:
                    valid.append(1)

        threads = [threading.Thread(target=spend, args=(node,)) for node in self.cluster.nodes]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(len(valid), 40)

    def test_a_key_is_proved_by_any_node(self):
        leader = self.cluster.wait_for_leader()
        key = self.key(leader, self.workspace(leader))
        path = f"/v1/keys/{key.id}/events?proof=true"
        eventually(lambda: leader.root().get(path).status == 200, 10, "a proof of the leader")
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            eventually(lambda: node.root().get(path).status == 200, 10, "a checkpoint at the node")
            self.assertEqual(self.expect(node.root().get(path)).keys(),
                             self.expect(leader.root().get(path)).keys())

    def test_the_same_history_is_on_all_nodes_signed_alike(self):
        newest = self.cluster.wait_for_leader().root().get("/v1/events?limit=1").seq
        histories = []
        for node in self.cluster.nodes:
            answer = node.root().get("/v1/events?limit=500",
                                     headers={"X-Ledger-At-Least": str(newest)})
            self.assertEqual(answer.status, 200, answer)
            histories.append([event["leafHash"] for event in answer.json["items"]][:newest])
        for history in histories[1:]:
            self.assertEqual(history, histories[0])

        def all_alike():
            notes = {node.client().get("/checkpoint").body for node in self.cluster.nodes}
            return len(notes) == 1

        eventually(all_alike, 15, "one checkpoint on all nodes")


class Witnesses(ClusterCase):
    """Each node that votes signs the checkpoint with its own key too: it says how many nodes hold it."""

    edges = 1

    def policy(self, node):
        """The log's keys, the witnesses' keys, and how many of them must sign."""
        lines = [line.split(" ") for line in
                 node.client().get("/v1/ledger/policy").body.decode().splitlines()]
        log = [words[1] for words in lines if words[0] == "log"]
        witnesses = {words[1]: words[2] for words in lines if words[0] == "witness"}
        for words in lines:
            if words[0] == "group":
                self.assertEqual(words[3:], list(witnesses))
                self.assertEqual(lines[-1], ["quorum", words[1]])
                return log, witnesses, int(words[2])
        self.assertEqual(lines[-1], ["quorum", "none"])
        return log, witnesses, 0

    def cosigned_alike(self, nodes, count):
        """Waits until all these nodes show one checkpoint, with so many cosignatures."""
        def found():
            notes = {node.client().get("/checkpoint").body.decode() for node in nodes}
            log, witnesses, _ = self.policy(nodes[0])
            for note in notes:
                self.assertTrue(verify_export.open_checkpoint(note, log))
            signers = cosigners(note, witnesses.values())
            are_all = note.count("\u2014") == len(log) + len(signers)
            return len(notes) == 1 and are_all and len(signers) == count

        eventually(found, 20, f"{count} cosignatures on all nodes")

    def test_the_checkpoint_says_who_holds_it_and_a_removed_node_no_more(self):
        leader = self.cluster.wait_for_leader()
        self.workspace(leader)
        eventually(lambda: len(self.policy(leader)[1]) == 3, 10, "three witnesses")
        self.cosigned_alike(self.cluster.nodes, 3)
        self.cluster.wait_until_applied()
        policies = {str(self.policy(node)) for node in self.cluster.nodes}
        self.assertEqual(len(policies), 1, policies)
        self.assertEqual(self.policy(leader)[2], 2)

        receipt = leader.directory / "receipt"
        log, witnesses, _ = self.policy(leader)
        given = [word for key in witnesses.values() for word in ("--witness", key)]

        def is_cosigned():  # what was recorded since has another checkpoint, signed by the log first
            receipt.write_bytes(leader.root().get("/v1/ledger/receipts/0").body)
            checked = run_program("audit", "verify-receipt", "--key", log[0], *given, receipt)
            if "its checkpoint is only cosigned by" in checked.stderr:
                return False
            self.assertEqual(checked.returncode, 0, checked)
            return "cosigned by 3 of 3 witnesses" in checked.stdout

        eventually(is_cosigned, 10, "a receipt that all three nodes have cosigned")

        dead, left = [node for node in self.cluster.followers() if node in self.cluster.nodes[:3]]
        dead.kill()
        size = self.size(leader)
        self.workspace(leader)
        eventually(lambda: self.size(leader) > size, 2, "a checkpoint without the dead node")
        nodes = [node for node in self.cluster.nodes if node is not dead]
        self.cosigned_alike(nodes, 2)

        removed = self.policy(leader)[1]
        dead_id = next(node["id"] for node in leader.status()["nodes"] if node["peer"] == dead.peer)
        self.expect(leader.root().delete(f"/v1/cluster/nodes/{dead_id}"))
        for node in nodes:
            eventually(lambda: len(self.policy(node)[1]) == 2, 10, "two witnesses")
        gone = set(removed) - set(self.policy(left)[1])
        self.assertEqual(gone, {f"keyledger-node-{dead_id}"})
        self.assertEqual(self.policy(left)[2], 2)
        self.cosigned_alike(nodes, 2)

    def test_a_log_key_that_is_rotated_on_one_node_comes_to_all(self):
        rotated, *others = self.cluster.followers()[:2] + [self.cluster.wait_for_leader()]
        before = rotated.client().get("/v1/ledger/key").body.decode().strip()
        rotated.stop()
        after = self.rotated(rotated)
        rotated.start()
        self.comes_to(self.cluster.nodes, after)
        for node in others:  # what they keep is what they sign with after a start
            self.assertEqual((node.data / "log.key").stat().st_mode & 0o777, 0o600)
            node.stop()
            node.start()
            eventually(node.is_ready, 20, f"{node.address} after a start")
        self.workspace(self.cluster.wait_for_leader())
        for key in before, after:  # for a while, both sign
            eventually(lambda: self.is_signed(key), 10, f"a checkpoint by {key}")
        self.cluster.wait_until_applied()
        events = self.expect(rotated.root().get("/v1/events?type=LogKeyRotated"))["items"]
        self.assertEqual([event["data"]["after"] for event in events], [after])

    def test_two_nodes_that_rotate_the_same_log_key_end_up_with_one(self):
        cluster = Cluster()
        self.addCleanup(cluster.close)
        first, second = cluster.followers()
        second.stop()
        first.stop()
        after = self.rotated(first)
        first.start()
        self.comes_to(cluster.running(), after)
        self.rotated(second)
        second.start()
        self.comes_to(cluster.nodes, after)
        for node in cluster.nodes:
            node.stop()
            node.start()
            eventually(node.is_ready, 20, f"{node.address} after a start")

    def test_a_node_that_cannot_write_a_rotated_key_signs_with_it_all_the_same(self):
        cluster = Cluster()
        self.addCleanup(cluster.close)
        rotated, kept = cluster.followers()
        elsewhere = kept.directory / "credentials"
        elsewhere.mkdir()
        (kept.data / "log.key").rename(elsewhere / "log.key")
        (elsewhere / "log.key.new" / "in the way").mkdir(parents=True)  # root may write anywhere
        kept.stop()
        kept.arguments += ["--signing-key", elsewhere / "log.key"]
        kept.start()
        rotated.stop()
        after = self.rotated(rotated, "--overlap", "0s")
        rotated.start()
        for _ in range(2):
            self.comes_to(cluster.nodes, after)
            transfer = {"to": kept.status()["self"]}
            eventually(lambda: cluster.wait_for_leader().root().post(
                "/v1/cluster:transfer", transfer).status in (200, 409), 10, "its turn to lead")
            eventually(lambda: cluster.leader() is kept, 10, "the node to lead")
            size = self.size(kept)
            self.workspace(kept)
            # /checkpoint waits for cosignatures, so it may still be one from before the rotation.
            eventually(lambda: self.size(kept) > size and self.is_signed(after, kept), 20,
                       "a newer checkpoint by the new key")
            self.assertIn("signing_key_not_saved", kept.log_tail())
            found = run_program("doctor", "--data", kept.data, "--signing-key",
                                elsewhere / "log.key", "--url", f"http://{kept.address}")
            self.assertIn("is out of date", found.stdout)
            kept.stop()
            kept.start()
            eventually(kept.is_ready, 20, "the node after a start with the older key")
        kept.stop()
        (elsewhere / "log.key").write_bytes((rotated.data / "log.key").read_bytes())
        kept.start()
        eventually(kept.is_ready, 20, "the node after a start with the new key")
        found = run_program("doctor", "--data", kept.data, "--signing-key",
                            elsewhere / "log.key", "--url", f"http://{kept.address}")
        self.assertNotIn("is out of date", found.stdout)

    def test_after_a_key_is_forgotten_each_node_starts_alone_again_and_again(self):
        cluster = Cluster()
        self.addCleanup(cluster.close)
        rotated = cluster.followers()[0]
        rotated.stop()
        after = self.rotated(rotated, "--overlap", "0s")
        rotated.start()
        self.comes_to(cluster.nodes, after)
        for node in cluster.nodes:  # a leaked key stays nowhere, though nothing is started again
            key = node.data / "log.key"
            eventually(lambda: "previous" not in key.read_text(), 10, f"the new key alone in {key}")
        for node in cluster.nodes:
            node.kill()
        for node in cluster.nodes:
            for _ in range(3):
                node.start()
                self.assertNotIn("X-Ledger-Quarantine", node.client().get("/livez").headers)
                node.kill()
            self.assertNotIn("previous", (node.data / "log.key").read_text())

    def comes_to(self, nodes, key):
        for node in nodes:
            eventually(lambda: node.client().get("/v1/ledger/key").body.decode().strip() == key,
                       20, f"that log key at {node.address}")

    def rotated(self, node, *more):
        """The key that the node has from its next start on."""
        made = run_program("audit", "rotate-key", "--data", node.data, *more)
        self.assertEqual(made.returncode, 0, made)
        return made.stdout.strip()

    def is_signed(self, key, node=None):
        note = (node or self.cluster.wait_for_leader()).client().get("/checkpoint").body.decode()
        try:
            return verify_export.open_checkpoint(note, [key])
        except verify_export.Wrong:
            return None

    def size(self, node):
        return int(node.client().get("/checkpoint").body.split(b"\n")[1])

"""Nodes that come, go, stand still and die, and what clients are promised meanwhile."""

import signal
import threading
import time
import unittest

from harness.cases import usage_counts
from harness.cluster import QUICK_LEASE_SECONDS, STEADY_SECONDS, Cluster, quick_election
from harness.cluster_cases import ClusterCase
from harness.program import PATIENCE, Server, eventually, run_program, within

LEASE = QUICK_LEASE_SECONDS * 1.01  # with what clocks may drift


class Life(ClusterCase):
    arguments = quick_election("the tests wait for elections, and for the end of leases")

    def test_a_killed_leader_is_replaced_and_nothing_answered_is_lost(self):
        leader = self.cluster.wait_for_leader()
        workspace = self.workspace(leader)
        keys = [self.key(node, workspace) for node in self.cluster.nodes for _ in range(5)]
        leader.kill()
        next_leader = self.cluster.wait_for_leader(other_than=leader)
        self.cluster.wait_until_applied()
        for key in keys:
            self.assertEqual(self.code(next_leader, key.token), "valid")
        after = self.key(next_leader, workspace)
        leader.start()
        self.cluster.wait_until_applied()
        self.assertEqual(self.code(leader, after.token), "valid")
        eventually(lambda: self.cluster.has(3), 10)

    def test_a_change_that_is_asked_for_while_the_leader_dies_is_done_by_the_next_one(self):
        workspace = self.workspace(self.cluster.wait_for_leader())
        self.cluster.wait_until_applied()
        leader = self.cluster.wait_for_leader()
        other = next(node for node in self.cluster.running() if node is not leader)
        body = {"name": "meanwhile", "environment": "live", "scopes": []}
        leader.kill()
        with within(5 * PATIENCE, "the change"):
            self.expect(other.root().post(f"/v1/workspaces/{workspace}/keys", body), 201)
        leader.start()
        eventually(lambda: self.cluster.has(3), 10)

    def test_without_a_majority_nothing_is_written_and_it_is_said(self):
        leader = self.cluster.wait_for_leader()
        others = [node for node in self.cluster.running() if node is not leader]
        workspace = self.workspace(leader)
        for node in others:
            node.kill()
        body = {"name": "never", "environment": "live", "scopes": []}
        answer = leader.root().post(f"/v1/workspaces/{workspace}/keys", body)
        self.assertEqual(answer.status, 503, answer)
        self.assertIn(answer.json["code"], ("outcome_unknown", "unavailable", "stale"))
        eventually(lambda: not leader.is_ready(), 10, "a node that is not ready")
        for node in others:
            node.start()
        eventually(lambda: self.cluster.has(3), 20)
        self.key(self.cluster.wait_for_leader(), workspace)

    def test_a_removed_node_is_let_in_no_more(self):
        node = self.cluster.add()
        eventually(lambda: self.cluster.has(4), 20)
        node_id = node.status()["self"]
        leader = next(n for n in (self.cluster.wait_for_leader(),))
        if leader is node:
            self.expect(node.patient_root().post("/v1/cluster:transfer", {}))
            leader = self.cluster.wait_for_leader(other_than=node)
        check = {"token": self.key(leader, self.workspace(leader, onStale="serve")).token}
        eventually(lambda: node.client().post("/v1/verify", check).json.get("valid"), 10)
        self.expect(leader.patient_root().delete(f"/v1/cluster/nodes/{node_id}"))
        eventually(lambda: self.cluster.has(3), 20)
        eventually(lambda: not node.is_ready(), 10)
        eventually(lambda: not node.status()["member"], 10, "a node that knows that it was removed")
        self.assertEqual(node.client().post("/v1/verify", check).status, 503)
        self.assertEqual(node.client().get("/readyz?require=answers").status, 503)
        with within(5 * PATIENCE, "a refusal that needs no leader"):
            refused = node.root().post("/v1/workspaces", {})
        self.assertEqual(refused.status, 503, refused)
        self.assertIn("this node was removed from its cluster", refused.json["detail"])
        node.kill()


    def test_who_was_away_and_one_that_joined_meanwhile_find_each_other(self):
        """The ledger could tell them, but only the one that leads hands it on; and the other has moved."""
        cluster = Cluster(arguments=quick_election("a node looks for others when its timeout ends"))
        self.addCleanup(cluster.close)
        leader, (away, _) = cluster.wait_for_leader(), cluster.followers()
        away.stop()
        new = cluster.add()
        new_id = new.status()["self"]
        eventually(lambda: cluster.has(3), 20, "a new node that votes")

        def leads():
            leader.root().post("/v1/cluster:transfer", {"to": new_id})
            return cluster.leader() is new

        eventually(leads, 20, "the new node leads")
        away.move()
        away.start()
        eventually(away.is_ready, 10, "a node that hears of the new leader and is heard")

    def test_no_node_is_removed_that_the_others_need(self):
        cluster = Cluster(arguments=quick_election("it waits until a killed node counts as gone"))
        self.addCleanup(cluster.close)
        leader, (dead, needed) = cluster.wait_for_leader(), cluster.followers()
        dead_id, needed_id = (node.status()["self"] for node in (dead, needed))
        dead.kill()
        eventually(lambda: cluster.has(2), 10, "a node that is known to be gone")
        refused = leader.patient_root().delete(f"/v1/cluster/nodes/{needed_id}")
        self.assertEqual((refused.status, refused.json["rule"]), (409, "voters_missing"))
        self.workspace(leader)
        self.expect(leader.patient_root().delete(f"/v1/cluster/nodes/{dead_id}"))
        self.expect(leader.patient_root().delete(f"/v1/cluster/nodes/{needed_id}"))


class WithoutElections(ClusterCase):
    def test_all_nodes_are_said_to_be_there_as_long_as_they_are(self):
        leader = self.cluster.wait_for_leader()
        eventually(lambda: self.cluster.has(3), 10)
        for _ in range(200):
            nodes = leader.status()["nodes"]
            self.assertEqual([node["live"] for node in nodes], [True] * 3, nodes)

    def test_a_stop_hands_over_before_it_ends(self):
        leader = self.cluster.wait_for_leader()
        workspace = self.workspace(leader)
        marks = {node: node.log_size() for node in self.cluster.nodes}
        with within(STEADY_SECONDS, "what must take less than an election timeout"):
            leader.stop()
            next_leader = self.cluster.wait_for_leader(other_than=leader)
            self.key(next_leader, workspace)
        self.assertRegex(leader.log_tail(marks[leader]), r"(?s) stopping .* following .* stopped ")
        self.assertIn(" leading ", next_leader.log_tail(marks[next_leader]))
        leader.start()
        eventually(lambda: self.cluster.has(3), 10)


class Askers:
    """Clients that ask about one key again and again, one at each node."""

    def __init__(self, nodes, token):
        self.accepted = []  # when a check was asked that was answered with yes
        self._answered = {node: [] for node in nodes}  # the same, whatever the verdict
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._ask, args=(n, token)) for n in nodes]
        for thread in self._threads:
            thread.start()

    def _ask(self, node, token):
        client = node.client()
        while not self._stop.wait(0.002):
            asked = time.monotonic()
            answer = client.post("/v1/verify", {"token": token})
            if answer.status == 200:
                if answer.json["valid"]:
                    self.accepted.append(asked)
                self._answered[node].append(asked)

    def all_have_verdicts(self, count, since):
        """Whether each node has decided so many checks that were asked after that moment."""
        return all(len(times) >= count and times[-count] > since
                   for times in self._answered.values())

    def end(self):
        self._stop.set()
        for thread in self._threads:
            thread.join()


class RevocationCase(ClusterCase):
    edges = 1

    def revoked_while_asked(self, through, key, nodes, seconds):
        """Revokes it within that time; nobody is let in after the answer."""
        askers = Askers(nodes, key.token)
        try:
            eventually(lambda: askers.all_have_verdicts(10, since=0), 10, "checks at all nodes")
            self.assertGreater(len(askers.accepted), 20)
            with within(seconds, "the revocation"):
                answer = through.patient_root().post(f"/v1/keys/{key.id}:revoke", {})
            answered = time.monotonic()
            eventually(lambda: askers.all_have_verdicts(20, since=answered), 10, "later checks")
        finally:
            askers.end()
        self.assertEqual(answer.status, 200, answer)
        self.assertEqual(answer.header("X-Ledger-Effective"), "cluster")
        late = [asked for asked in askers.accepted if asked > answered]
        self.assertEqual(late, [], "accepted after the revocation was answered")


class Revocation(RevocationCase):
    def test_revoked_means_revoked_on_every_node_when_the_answer_comes(self):
        workspace = self.workspace(self.cluster.wait_for_leader())
        for through in self.cluster.nodes:
            key = self.key(through, workspace)
            self.cluster.wait_until_applied()
            self.revoked_while_asked(through, key, self.cluster.nodes, 3 * PATIENCE)


class RevocationWithoutANode(RevocationCase):
    arguments = quick_election("a revocation waits out the lease of a paused node")

    def test_a_node_that_stands_still_is_waited_for_no_longer_than_its_lease(self):
        leader = self.cluster.wait_for_leader()
        still = next(node for node in self.cluster.nodes if node is not leader)
        others = [node for node in self.cluster.nodes if node is not still]
        key = self.key(leader, self.workspace(leader))
        self.cluster.wait_until_applied()
        still.child.pause()
        try:
            self.revoked_while_asked(leader, key, others, LEASE + 2 * PATIENCE)
        finally:
            still.child.signal(signal.SIGCONT)
        answer = still.client().post("/v1/verify", {"token": key.token})
        self.assertFalse(answer.status == 200 and answer.json["valid"], answer)


class LastWords(ClusterCase):
    arguments = quick_election("it waits for the end of a lease")

    def test_uses_that_a_stop_left_unsaid_outlive_a_start_that_is_killed(self):
        follower = self.cluster.followers()[0]
        key = self.key(follower, self.workspace(follower))
        self.cluster.wait_until_applied()
        others = [node for node in self.cluster.nodes if node is not follower]
        client, statuses = follower.client(), []

        def has_no_lease():
            statuses.append(client.post("/v1/verify", {"token": key.token}).status)
            return statuses[-1] != 200

        def checks_answered_alone():
            """On a busy machine the read lease can end before the first check."""
            for node in others:
                if not node.is_running():
                    node.start()
            eventually(lambda: self.cluster.has(3), 20)
            self.cluster.wait_until_applied()
            for node in others:
                node.kill()
            eventually(has_no_lease, 10, "the end of its lease")
            return statuses.count(200)

        answered = eventually(checks_answered_alone, 30, "a check without a leader")
        follower.stop()
        self.assertTrue((follower.data / "unsaid").exists())
        follower.start()
        follower.kill()
        for node in (*others, follower):
            node.start()

        def counted():
            answer = follower.root().get(f"/v1/keys/{key.id}/usage")
            return answer.status == 200 and usage_counts(answer.json)["valid"] == answered

        eventually(counted, 20, f"{answered} uses")
        eventually(lambda: not (follower.data / "unsaid").exists(), 10)
        eventually(lambda: self.cluster.has(3), 20)


class Copies(ClusterCase):
    def test_a_backup_of_one_of_several_nodes_is_good_by_itself(self):
        """Its checkpoint may be older than a node that is alone can have come to."""
        for node in self.cluster.followers():
            self.key(node, self.workspace(node))
            node.stop()
            backup, data = node.directory / "backup", node.directory / "restored"
            for command in (
                ("backup", "--data", node.data, "--to", backup, "--with-log-key"),
                ("restore", "--from", backup, "--data", data),
                ("audit", "verify", "--data", data),
            ):
                done = run_program(*command)
                self.assertEqual(done.returncode, 0, done)
            node.start()
            eventually(lambda: self.cluster.has(3), 20)


    def test_a_restored_ledger_names_no_address_of_the_cluster_that_it_was_in(self):
        """Who joined it would call there."""
        node = self.cluster.followers()[0]
        node.stop()
        alone = Server()
        self.addCleanup(alone.close)
        backup = node.directory / "backup of all"
        for command in (("backup", "--data", node.data, "--to", backup, "--with-log-key"),
                        ("restore", "--from", backup, "--data", alone.data)):
            done = run_program(*command)
            self.assertEqual(done.returncode, 0, done)
        node.start()
        alone.start()
        nodes = alone.client(node.root_token).get("/v1/cluster").json["nodes"]
        self.assertEqual([(node["api"], node["peer"]) for node in nodes], [("", "")])
        alone.stop()
        eventually(lambda: self.cluster.has(3), 20)


class Silence(unittest.TestCase):
    def test_a_new_leader_knows_at_once_who_is_there_and_how_long_the_last_one_is_silent(self):
        cluster = Cluster(arguments=quick_election("it waits for the election after a leader is killed"))
        self.addCleanup(cluster.close)
        dead = cluster.wait_for_leader()
        dead.kill()
        leader = cluster.wait_for_leader(other_than=dead)
        nodes = {node["peer"]: node for node in leader.status()["nodes"]}
        silent = nodes.pop(dead.peer)
        self.assertEqual([node["live"] for node in nodes.values()], [True, True], nodes)
        self.assertEqual((silent["live"], silent["appliedSeq"], silent["lagMs"]), (False, None, None))

        def known():
            told = leader.status()["nodes"]
            return all(node["appliedSeq"] for node in told if node["peer"] != dead.peer)

        eventually(known, 5, "how far the others are")
        dead.start()
        eventually(lambda: cluster.has(3), 20, "a cluster of all its nodes")
        leader, (follower, _) = cluster.wait_for_leader(), cluster.followers()

        def follower_status():
            return next(n for n in leader.status()["nodes"] if n["peer"] == follower.peer)

        # The follower may be the node that just started, which has no lag until it has reported.
        eventually(lambda: follower_status()["appliedSeq"], 10, "the follower's first report")
        follower.kill()

        def silence():
            told = follower_status()
            return not told["live"] and told["lagMs"] >= told["silentMs"] > 1000

        eventually(silence, 10, "a lag that grows with the silence")


class OneNode(unittest.TestCase):
    def test_a_ledger_of_one_node_becomes_a_cluster_and_each_directory_is_good(self):
        cluster = Cluster(2)
        self.addCleanup(cluster.close)
        for node in reversed(cluster.nodes):
            node.stop()
        for node in cluster.nodes:
            verified = run_program("audit", "verify", "--data", node.data)
            self.assertEqual(verified.returncode, 0, verified)


class Joining(unittest.TestCase):
    def test_who_votes_gets_the_key_to_sign_with_though_most_members_are_edges(self):
        """Edges have none; which member a new one asks first is by chance."""
        cluster = Cluster(1, edges=3)
        self.addCleanup(cluster.close)
        for _ in range(2):
            cluster.add()
        eventually(lambda: cluster.has(3, 3), 20, "three that vote")


class LastResort(ClusterCase):
    def test_one_node_goes_on_as_another_log_where_the_others_are_lost(self):
        leader = self.cluster.wait_for_leader()
        key = self.key(leader, self.workspace(leader))
        left = self.cluster.followers()[0]
        self.cluster.wait_until_applied()
        origin = left.client().get("/checkpoint").body.split(b"\n")[0]
        for node in self.cluster.nodes:
            node.kill()
        refused = run_program("recover", "--data", left.data)
        self.assertEqual(refused.returncode, 2, refused)
        in_the_way = left.data / "checkpoint.new" / "file"
        in_the_way.parent.mkdir()
        in_the_way.touch()
        cut_short = run_program("recover", "--force-new-cluster", "--data", left.data)
        self.assertEqual(cut_short.returncode, 1, cut_short)
        in_the_way.unlink()
        in_the_way.parent.rmdir()
        served = run_program("serve", "--data", left.data, "--listen", "127.0.0.1:0")
        self.assertIn("its recovery was interrupted", served.stderr + served.stdout)
        done = run_program("recover", "--force-new-cluster", "--data", left.data)
        self.assertEqual(done.returncode, 0, done)
        self.assertIn("other nodes were removed from the cluster", done.stdout)
        again = run_program("recover", "--force-new-cluster", "--data", left.data)
        self.assertEqual(again.returncode, 5, again)
        left.hurry("the revocation waits out the leases of the lost nodes")
        left.start()
        self.cluster.wait_until_applied()
        self.assertEqual(self.code(left, key.token), "valid")
        self.assertEqual([node["id"] for node in left.status()["nodes"]], [left.status()["self"]])
        events = left.root().get("/v1/events?type=UsageGap").json["items"]
        gaps = [event["data"] for event in events]
        self.assertEqual([gap["cause"] for gap in gaps if gap["node"] == "0"], ["recovery"])
        self.expect(left.root().post(f"/v1/keys/{key.id}:revoke", {}))
        self.assertEqual(self.code(left, key.token), "revoked")
        self.assertNotEqual(left.client().get("/checkpoint").body.split(b"\n")[0], origin)
        left.stop()
        verified = run_program("audit", "verify", "--data", left.data)
        self.assertEqual(verified.returncode, 0, verified)

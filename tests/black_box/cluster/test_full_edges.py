"""Edges with a full copy of the ledger that are far away, slow, stopped or gone."""

import hashlib
import secrets

from harness.cases import seconds_of
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program
from retention.erased_data import files_with, finished

from cluster.faulty_cluster import FaultyCluster

SECONDS = 60
NEW_KEY = {"name": "new", "environment": "live", "scopes": []}


def reach(answer):
    return answer.header("X-Ledger-Effective"), answer.header("X-Ledger-Not-Reached")


def why_not_ready(node):
    answer = node.client().get("/readyz?verbose")
    return None if answer.status == 200 else answer.json["reason"]


class EdgeCase(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = FaultyCluster(cls.voters, cls.edges, cls.arguments)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self):
        self.cluster.wait_until_whole()
        self.leader, self.edge = self.cluster.wait_for_leader(), self.cluster.edge
        self.root = self.leader.patient_root()
        self.slug = self.workspace(self.leader)
        self.keys = f"/v1/workspaces/{self.slug}/keys"

    def import_token(self, token):
        digest = "sha256:" + hashlib.sha256(token.encode()).hexdigest()
        return self.root.post(f"{self.keys}:import", {"items": [NEW_KEY | {"digest": digest}]})


class LongLeases(EdgeCase):
    """Leases are long here, so a change that waits for one to expire is answered "leased"."""

    voters, edges = 3, 2
    arguments = ("--edges-slow-after", "1m")

    def test_a_new_key_works_at_a_far_edge_when_the_call_returns(self):
        def create():
            """On a loaded machine, the wait may be cut short."""
            answer = self.root.post(self.keys, NEW_KEY)
            return reach(answer) == ("cluster", None) and answer.json["token"]

        with self.cluster.slowed(self.edge, 0.1):
            self.assertEqual(self.code(self.edge, eventually(create, SECONDS)), "valid")

    def test_other_changes_that_allow_more_wait_too(self):
        token = secrets.token_hex(20)
        key = self.key(self.leader, self.slug)
        spent = self.key(self.leader, self.slug, quota={"limit": 0})
        self.expect(self.root.post(f"/v1/keys/{key.id}:suspend", {}))
        with self.cluster.slowed(self.edge, 0.1):
            self.assertEqual(reach(self.import_token(token)), ("cluster", None))
            self.assertEqual(self.code(self.edge, token), "valid")
            self.expect(self.root.post(f"/v1/keys/{key.id}:resume", {}))
            self.assertEqual(self.code(self.edge, key.token), "valid")
            credited = self.root.post(f"/v1/keys/{spent.id}:credit", {"units": 1})
            self.assertEqual(reach(credited), ("cluster", None))
            self.assertEqual(self.code(self.edge, spent.token), "valid")

    def test_a_token_is_returned_before_the_lease_of_a_silent_edge_expires(self):
        with self.cluster.cut_off(self.edge, "both"):
            answer = self.cluster.followers()[0].root().post(self.keys, NEW_KEY)
        self.assertEqual(self.code(self.leader, self.expect(answer, 201)["token"]), "valid")
        self.assertEqual(reach(answer)[0], "leased")
        self.assertIn(self.edge.id, reach(answer)[1])

    def test_wait_false_skips_the_wait_except_for_a_revocation(self):
        self.expect(self.root.post(f"{self.keys}?wait=perhaps", NEW_KEY), 400)
        self.assertEqual(self.expect(self.root.get(self.keys))["items"], [])
        answer = self.edge.root().post(f"{self.keys}?wait=false", NEW_KEY)
        self.assertEqual((answer.status, reach(answer)), (201, (None, None)))
        revoked = self.root.post(f"/v1/keys/{answer.json['key']['id']}:revoke?wait=false", {})
        self.assertEqual(reach(revoked), ("cluster", None))

    def test_a_node_that_stops_returns_its_lease(self):
        for node in (self.edge, self.cluster.followers()[0], self.leader):
            node.stop()
            self.root = self.cluster.wait_for_leader().root()
            answer = self.import_token(secrets.token_hex(20))
            node.start()
            self.assertEqual(reach(answer), ("cluster", node.id))
            self.cluster.wait_until_whole()

    def test_edges_dial_only_voters(self):
        ids = [node.id for node in self.cluster.nodes]
        voters, edges = ids[: self.voters], ids[self.voters :]
        expected = {(edge, voter) for edge in edges for voter in voters}
        dialled = self.cluster.links.dialled
        eventually(lambda: expected <= dialled, SECONDS)
        self.assertEqual({way for way in dialled.copy() if way[0] in edges}, expected)


class SlowEdge(EdgeCase):
    voters, edges = 1, 1
    arguments = (
        *quick_election("a lease must end, but outlast a trip", 1),
        "--edges-slow-after",
        "1s",
    )

    def test_it_delays_one_revocation_and_answers_again_once_it_keeps_up(self):
        first, *later = (self.key(self.leader, self.slug) for _ in range(4))
        with self.cluster.slowed(self.edge, 0.7):
            self.expect(self.root.post(f"/v1/keys/{first.id}:revoke", {}))
            eventually(lambda: why_not_ready(self.edge) == "too_slow", SECONDS)
            for key in later:
                answer = self.root.post(f"/v1/keys/{key.id}:revoke", {})
                self.assertEqual(reach(answer), ("cluster", self.edge.id))
                self.expect(self.edge.client().post("/v1/verify", {"token": key.token}), 503)
        eventually(self.edge.is_ready, SECONDS)
        self.assertEqual(self.code(self.edge, later[-1].token), "revoked")


class SlowLink(EdgeCase):
    arguments = quick_election("a lease of 2 s is shorter than the round trip", 0.5)
    voters, edges = 1, 1

    def test_it_is_not_called_a_wrong_clock_but_a_wrong_clock_behind_it_is(self):
        with self.cluster.slowed(self.edge, 1.3):
            eventually(lambda: "node_too_slow" in self.leader.log_tail(), SECONDS)
            eventually(lambda: why_not_ready(self.edge) == "too_slow", SECONDS)
            for node in self.leader.status()["nodes"]:
                self.assertLessEqual(abs(node["clockAheadMs"] or 0), 1000)
            for node in self.cluster.nodes:
                self.assertNotRegex(node.log_tail(), "clock_skew|clock_off")
            self.edge.host_below.step_clock(-60)
            eventually(lambda: why_not_ready(self.edge) == "clock_off", SECONDS)
            eventually(lambda: "clock_skew_detected" in self.leader.log_tail(), SECONDS)


class DeadEdge(EdgeCase):
    arguments = quick_election("it waits until a stopped edge counts as absent")

    voters, edges = 1, 2

    def test_an_erasure_waits_for_it_and_says_that_its_disk_is_not_clean(self):
        owner = "ada@edge.example"
        self.key(self.leader, self.slug, owner=owner)
        self.cluster.wait_until_applied()
        self.edge.stop()
        seq = self.root.post("/v1/erasures", {"owner": owner, "keys": "revoke"}).json["seq"]
        other_edge = self.cluster.nodes[1].root()

        def held_up_by_it_alone():
            erasure = other_edge.get(f"/v1/erasures/{seq}").json
            awaited = [node["id"] for node in erasure.get("nodes", []) if not node["finished"]]
            return awaited == [self.edge.id] and erasure["absentEdges"] and erasure

        erasure = eventually(held_up_by_it_alone, SECONDS)
        self.assertFalse(erasure["finished"])
        self.assertEqual([edge["id"] for edge in erasure["absentEdges"]], [self.edge.id])
        self.assertTrue(files_with(self.edge.data, [owner]))
        url, token = f"http://{self.leader.address}", {"KEYLEDGER_TOKEN": self.cluster.token}
        listed = run_program("erasures", "list", "--url", url, environment=token)
        self.assertRegex(listed.stderr, f"edge {self.edge.id} .* may still hold erased data")
        self.edge.start()
        finished(self.root, seq)
        self.edge.stop()
        self.assertFalse(files_with(self.edge.data, [owner]))


class LateStart(EdgeCase):
    voters, edges = 1, 1

    def events(self, kind):
        events = self.expect(self.root.get(f"/v1/events?type={kind}"))["items"]
        return [event for event in events if str(event["data"]["node"]) == self.edge.id]

    def test_a_gap_covers_the_time_in_which_it_may_have_served_before_its_start_was_recorded(self):
        self.expect(self.root.patch(f"/v1/workspaces/{self.slug}", {"onStale": "serve"}))
        (first,) = eventually(lambda: self.events("LedgerStarted"), SECONDS)
        self.edge.restart()
        eventually(lambda: self.events("LedgerStarted")[1:], SECONDS)
        self.edge.crash()
        eventually(lambda: self.events("LedgerStarted")[2:], SECONDS)
        begins = seconds_of(self.events("UsageGap")[-1]["data"]["from"])
        self.assertAlmostEqual(begins, seconds_of(first["time"]) - 1, places=3)


class FullOfDeadEdges(ClusterCase):
    arguments = quick_election("the join waits out the leases of dead edges")

    voters, edges = 1, 1

    def test_a_voter_can_still_join(self):
        leader, gone = self.cluster.nodes
        gone.stop()
        root = leader.root()
        edge = {"peer": gone.peer, "api": f"http://{gone.address}", "edge": True}
        for number in range(1, 99):
            added = self.expect(root.post("/v1/cluster/nodes", edge | {"id": str(number)}), 201)
            self.assertIn(str(number), [node["id"] for node in added["nodes"]])
        refused = root.post("/v1/cluster/nodes", edge | {"id": "99"})
        self.assertEqual(refused.json["rule"], "too_many_nodes")
        self.cluster.add()
        eventually(lambda: self.cluster.has(voters=2), SECONDS, "a second voter")

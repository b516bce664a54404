"""A revocation is in force at every light edge when its call returns, whatever has failed."""

import time

from harness.cases import rfc3339
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase, LightEdge, Link, make_group, short_leases
from harness.moved_clock import DAY, MovedClock
from harness.program import Server, eventually


def outcome(edge, key):
    """The code of a check, which is `stale` if the edge has no lease."""
    return edge.client().post("/v1/verify", {"token": key.token}).json["code"]


def wait_for(edge, key, code):
    eventually(lambda: outcome(edge, key) == code, 45, f"the code {code}")


class LeaseCase(EdgeCase):
    election = short_leases("the tests wait for the end of leases")

    def begin(self, round_trip=0.0, **workspace):
        """One key, and one edge behind a link of its own."""
        self.slug = self.workspace(**workspace)
        self.one_key = self.key(self.slug)
        self.fleet = self.group(self.slug)
        self.wire = self.link(round_trip)
        self.far = self.edge(self.fleet, upstreams=self.wire)
        wait_for(self.far, self.one_key, "valid")

    def listed(self):
        edges = self.expect(self.root.get("/v1/edges"))["items"]
        return next((edge for edge in edges if edge["groupId"] == self.fleet.id), None)

    def wait_for_state(self, state):
        eventually(lambda: self.listed()["state"] == state, 45, f"a {state} edge")
        line = f'keyledger_edges{{group="{self.fleet.name}",state="{state}"}} 1'
        eventually(lambda: line in self.root.get("/metrics").body.decode(), 20, line)

    def revoke(self, key=None):
        answer = self.root.post(f"/v1/keys/{(key or self.one_key).id}:revoke", {})
        self.expect(answer)
        return answer


class Revocations(LeaseCase):
    arguments = ("--edges-slow-after", "1m")

    def test_a_far_edge_denies_a_key_when_the_revocation_returns(self):
        self.begin(round_trip=0.2)
        self.assertEqual(self.revoke().header("X-Ledger-Effective"), "cluster")
        self.assertIn(outcome(self.far, self.one_key), ("revoked", "stale"))
        wait_for(self.far, self.one_key, "revoked")
        self.wait_for_state("current")
        self.assertGreater(self.listed()["roundTripMs"], 190)
        metrics = self.root.get("/metrics").body.decode()
        self.assertRegex(metrics, r"keyledger_everywhere_seconds_count [1-9]")

        self.far.stop()
        self.assertIsNone(self.listed())
        self.assertIsNone(self.revoke(self.key(self.slug)).header("X-Ledger-Not-Reached"))

    def test_a_cut_off_edge_fails_closed_and_concerns_only_its_own_workspaces(self):
        self.begin()
        self.wire.cut()
        answer = self.revoke()
        self.assertEqual(outcome(self.far, self.one_key), "stale")
        self.assertEqual(answer.header("X-Ledger-Effective"), "cluster")
        self.assertEqual(answer.header("X-Ledger-Not-Reached"), self.listed()["id"])
        self.assertIsNone(self.revoke(self.key(self.workspace())).header("X-Ledger-Not-Reached"))
        self.wait_for_state("silent")
        lag = "keyledger_edge_feed_lag_seconds"
        eventually(lambda: self.far.metric(lag) > 2, 20, "a lag")
        self.wire.mend()
        wait_for(self.far, self.one_key, "revoked")
        eventually(lambda: self.far.metric(lag) == 0, 20, "no lag")

    def test_a_revocation_names_a_cut_off_edge_that_goes_on_serving(self):
        self.begin(onStale="serve")
        self.wire.cut()
        answer = self.revoke()
        self.assertEqual(answer.header("X-Ledger-Effective"), "leased")
        named = [(node["id"], node["edge"], node["until"]) for node in answer.json["staleNodes"]]
        self.assertEqual(named, [(self.listed()["id"], True, None)])
        self.assertEqual(outcome(self.far, self.one_key), "valid")

    def test_an_edge_leaves_a_server_that_falls_silent(self):
        slug = self.workspace()
        key, link = self.key(slug), self.link()
        edge = self.edge(self.group(slug), upstreams=[link, self.server])
        link.cut()
        self.revoke(key)
        self.assertIn(outcome(edge, key), ("revoked", "stale"))
        wait_for(edge, key, "revoked")

    def test_a_restarted_server_waits_out_the_leases_that_it_granted(self):
        self.begin()
        self.wire.cut()
        self.crash()
        self.revoke()
        self.assertEqual(outcome(self.far, self.one_key), "stale")

    def test_removing_a_group_waits_out_its_leases(self):
        self.begin()
        self.wire.cut()
        self.assertLess(self.root.delete(f"/v1/edge-groups/{self.fleet.id}").status, 300)
        self.assertEqual(outcome(self.far, self.one_key), "stale")

    def test_an_edge_whose_token_is_refused_bridges_no_outage(self):
        self.begin(onStale="serve")
        path = f"/v1/edge-groups/{self.fleet.id}"
        token = self.expect(self.root.post(f"{path}:rotate", {"grace": "0s"}))["token"]
        wait_for(self.far, self.one_key, "stale")
        self.far.token_file.write_text(token)
        wait_for(self.far, self.one_key, "valid")
        self.expect(self.root.delete(path), 204)
        wait_for(self.far, self.one_key, "stale")

    def test_a_refusal_by_another_ledger_does_not_shut_an_edge_out(self):
        self.begin(onStale="serve")
        other = Server()
        self.addCleanup(other.close)
        other.init()
        self.wire.upstream = other.start()
        self.wire.reset()
        self.far.wait_until_stale()
        self.wire.sent.clear()
        eventually(lambda: self.wire.sent.count(b"GET /v1/edge/feed") > 3, 20, "more attempts")
        self.assertEqual(outcome(self.far, self.one_key), "valid")
        self.assertIn("another ledger", self.far.log_tail())
        self.wire.upstream = self.server

    def test_taking_a_workspace_from_a_group_waits_out_its_leases(self):
        self.begin()
        change = {"workspaces": [self.workspace()]}
        self.wire.cut()
        self.expect(self.root.patch(f"/v1/edge-groups/{self.fleet.id}", change))
        self.assertEqual(outcome(self.far, self.one_key), "stale")

    def test_an_edge_with_a_replaced_token_loses_its_lease_and_misses_no_revocation(self):
        self.begin()
        self.expect(self.root.post(f"/v1/edge-groups/{self.fleet.id}:rotate", {"grace": "0s"}))
        self.revoke()
        self.assertIn(outcome(self.far, self.one_key), ("revoked", "stale"))
        self.far.wait_until_stale()

    def test_keys_expire_by_the_leaders_clock(self):
        slug = self.workspace(onStale="serve")
        link = self.link()
        edge = self.new_edge(self.group(slug), upstreams=link)
        clock = MovedClock(edge.directory)
        clock.move(DAY)
        edge.start(clock.environment)
        wait_for(edge, self.key(slug, expiresAt=rfc3339(time.time() + 3600)), "valid")
        self.assertIn("clock_skew_detected", edge.log_tail())

        brief = self.key(slug, expiresAt=rfc3339(time.time() + 3))
        eventually(lambda: outcome(edge, brief) in ("valid", "expired"), 20, "the new key")
        link.cut()
        clock.move(-2 * DAY)
        wait_for(edge, brief, "expired")


class SlowEdges(LeaseCase):
    arguments = ("--edges-slow-after", "100ms")

    def test_a_slow_edge_gets_no_lease_until_it_keeps_up(self):
        self.begin(round_trip=0.4)
        self.revoke()
        self.wait_for_state("slow")
        self.far.wait_until_stale()
        self.wire.round_trip = 0
        wait_for(self.far, self.one_key, "revoked")

    def test_an_edge_that_has_caught_up_after_a_stall_is_not_refused(self):
        self.begin()
        self.wait_for_state("current")
        with self.wire.stalled():
            key = self.key(self.slug)
        wait_for(self.far, key, "valid")
        self.assertEqual(self.listed()["state"], "current")


class SilentEdges(LeaseCase):
    arguments = ("--edges-forget-after", "2s")

    def test_a_silent_edge_is_forgotten_with_a_gap_and_returns_with_a_new_run(self):
        self.begin()
        first = eventually(self.listed, 20, "a listed edge")
        self.wire.cut()
        eventually(lambda: not self.listed(), 20, "a forgotten edge")
        self.assertTrue(self.expect(self.root.get("/v1/events?type=UsageGap"))["items"])
        self.revoke()
        self.wire.mend()
        wait_for(self.far, self.one_key, "revoked")
        second = eventually(self.listed, 20, "a listed edge")
        self.assertEqual(second["id"], first["id"])
        self.assertGreater(int(second["boot"]), int(first["boot"]))


class NewLeader(ClusterCase):
    arguments = quick_election("it waits for an election, and for the end of leases")

    def edge(self, upstreams, group):
        edge = LightEdge(upstreams, group)
        self.addCleanup(edge.close)
        return edge.start()

    def test_it_waits_out_earlier_leases_and_grants_none_without_a_majority(self):
        old = self.cluster.wait_for_leader()
        slug = self.workspace(old)
        key = self.key(old, slug)
        group = make_group(old, "all", [slug])
        link = Link(old)
        self.addCleanup(link.close)
        lost = self.edge(link, group)
        moving = self.edge([link, *self.cluster.followers()], group)

        link.cut()
        old.kill()
        new = self.cluster.wait_for_leader(other_than=old)
        self.expect(new.patient_root().post(f"/v1/keys/{key.id}:revoke", {}))
        self.assertEqual(outcome(lost, key), "stale")
        self.assertIn(outcome(moving, key), ("revoked", "stale"))
        wait_for(moving, key, "revoked")

        next(node for node in self.cluster.running() if node is not new).kill()
        moving.wait_until_stale()

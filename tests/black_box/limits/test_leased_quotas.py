"""Quotas that nodes spend from leases: exact all the same, whoever spends and whoever dies."""

import collections

from harness.budget import budget
from harness.cases import MovedClockCase, usage_counts
from harness.cluster_cases import ClusterCase
from harness.program import eventually, in_threads

LIMIT = budget(1200, 2000)


def leased(limit=LIMIT, window=None):
    return {"limit": limit, "window": window, "lease": True}


def events_of(root, key):
    events, cursor = [], ""
    while cursor is not None:
        query = "uses=true&limit=1000" + (f"&cursor={cursor}" if cursor else "")
        page = root.get(f"/v1/keys/{key.id}/events?{query}").json
        events, cursor = events + page["items"], page["nextCursor"]
    return events


def wait_until_returned(root, key, since=0):
    """Until no node holds units that were leased after that event: none can come back any more."""

    def are_returned():
        newest = {event["data"]["node"]: event["type"] for event in events_of(root, key)
                  if event["type"] in ("QuotaLeased", "QuotaReturned") and event["seq"] > since}
        return "QuotaLeased" not in newest.values()

    eventually(are_returned, 15, "the return of all leases")


class Spender:
    """Asks one node about one key; knows how often it was let in."""

    def __init__(self, node, token):
        self.client = node.client()
        self.token = token
        self.accepted = 0

    def check(self):
        answer = self.client.post("/v1/verify", {"token": self.token})
        if answer.status != 200:
            return "unavailable"
        self.accepted += answer.json["valid"]
        return answer.json["code"]

    def spend(self, most):
        """Until it is denied, or let in so many more times."""
        end = self.accepted + most
        while self.accepted < end and self.check() == "valid":
            pass


class OneServer(MovedClockCase):
    def setUp(self):
        self.home = self.workspace()

    def remaining(self, key):
        return self.document(key.id)["quota"]["remaining"]

    def test_a_lease_is_for_large_quotas(self):
        path = f"/v1/workspaces/{self.home}/keys"
        body = {"name": "small", "environment": "live", "scopes": [], "quota": leased(999)}
        self.blames(self.root.post(path, body), "/quota/limit")
        body["quota"] = {"limit": 1000, "lease": "yes"}
        self.blames(self.root.post(path, body), "/quota/lease")
        key = self.key(self.home, quota=leased(1000))
        self.assertIs(key.document["quota"]["lease"], True)
        patched = self.root.patch(f"/v1/keys/{key.id}", {"quota": {"limit": 5}})
        self.blames(patched, "/quota/limit")
        changed = self.expect(self.root.patch(f"/v1/keys/{key.id}", {"quota": {"limit": 1500}}))
        self.assertIs(changed["quota"]["lease"], True)
        changed = self.expect(self.root.patch(f"/v1/keys/{key.id}", {"quota": {"lease": None}}))
        self.assertNotIn("lease", changed["quota"])

    def test_all_of_a_quota_can_be_spent_and_no_more(self):
        key = self.key(self.home, quota=leased())

        def spend(_):
            spender = Spender(self.server, key.token)
            spender.spend(LIMIT)
            return spender.accepted

        accepted = sum(in_threads(8, spend))
        last = Spender(self.server, key.token)
        eventually(lambda: last.spend(LIMIT) or accepted + last.accepted >= LIMIT, 10)
        wait_until_returned(self.root, key)
        last.spend(LIMIT)
        self.assertEqual(accepted + last.accepted, LIMIT)
        self.assertEqual(self.remaining(key), 0)
        eventually(lambda: self.usage(key.id)["valid"] == LIMIT, 5)
        kinds = collections.Counter(event["type"] for event in events_of(self.root, key))
        self.assertGreater(kinds["QuotaLeased"], 0)
        self.assertLess(kinds["KeysUsed"], LIMIT / 2, "most checks should need no event each")

    def test_a_stop_gives_back_what_was_not_spent(self):
        key = self.key(self.home, quota=leased())
        spender = Spender(self.server, key.token)
        spender.spend(300)
        self.restart()
        self.assertEqual(self.remaining(key), LIMIT - 300)
        self.assertEqual(self.usage(key.id), {"valid": 300})

    def test_a_crash_costs_what_was_held_and_no_more_is_let_in(self):
        key = self.key(self.home, quota=leased())
        spender = Spender(self.server, key.token)
        spender.spend(300)
        self.crash()
        left, crashed = self.remaining(key), self.root.get("/livez").seq
        self.assertLessEqual(left, LIMIT - 300)
        rest = Spender(self.server, key.token)
        eventually(lambda: rest.spend(LIMIT) or rest.accepted >= left, 10)
        wait_until_returned(self.root, key, since=crashed)
        rest.spend(LIMIT)
        self.assertEqual(rest.accepted, left)

    def test_changes_of_the_key_hold_at_once(self):
        key = self.key(self.home, quota=leased())
        spender = Spender(self.server, key.token)
        spender.spend(200)
        self.act(key.id, "suspend")
        self.assertEqual(spender.check(), "suspended")
        self.act(key.id, "resume")
        spender.spend(100)
        self.assertEqual(spender.accepted, 300)
        self.act(key.id, "revoke")
        self.assertEqual(spender.check(), "revoked")

    def test_a_full_rate_window_spends_no_quota(self):
        key = self.key(self.home, quota=leased(), rateLimit={"limit": 100, "window": "1h"})
        spender = Spender(self.server, key.token)
        for _ in range(150):
            spender.check()
        self.assertEqual(spender.accepted, 100)
        self.restart()
        self.assertEqual(self.remaining(key), LIMIT - spender.accepted)


class Everywhere(ClusterCase):
    edges = 1

    def remaining(self, key):
        answer = self.cluster.wait_for_leader().root().get(f"/v1/keys/{key.id}")
        return self.expect(answer)["quota"]["remaining"]

    def leased_key(self):
        leader = self.cluster.wait_for_leader()
        key = self.key(leader, self.workspace(leader), quota=leased())
        self.cluster.wait_until_applied()
        return key

    def test_all_nodes_at_once_spend_all_of_it_and_no_more(self):
        key = self.leased_key()
        spenders = [Spender(node, key.token) for node in self.cluster.nodes for _ in range(2)]
        in_threads(len(spenders), lambda index: spenders[index].spend(LIMIT))

        def accepted():
            return sum(spender.accepted for spender in spenders)

        def all_is_spent():
            for spender in spenders:
                spender.spend(LIMIT)
            return accepted() >= LIMIT

        eventually(all_is_spent, 15, "the last units, given back by who held them")
        wait_until_returned(self.cluster.wait_for_leader().root(), key)
        all_is_spent()
        self.assertEqual(accepted(), LIMIT)
        self.assertEqual(self.remaining(key), 0)
        usage = f"/v1/keys/{key.id}/usage"
        eventually(lambda: usage_counts(self.cluster.wait_for_leader().root().get(usage).json)
                   ["valid"] == LIMIT, 5, "each use counted once")

    def test_a_killed_node_costs_what_it_held_and_a_stopped_one_nothing(self):
        key = self.leased_key()
        killed, stopped = self.cluster.followers()[:2]
        spender = Spender(stopped, key.token)
        spender.spend(300)
        self.assertEqual(spender.accepted, 300)
        stopped.stop()
        self.assertEqual(self.remaining(key), LIMIT - 300)
        stopped.start()
        eventually(lambda: self.cluster.has(3, 1), 15)
        self.cluster.wait_until_applied()

        def kill_with_a_lease():
            """An idle node returns its lease, which on a busy machine can come before the kill."""
            key = self.leased_key()
            Spender(killed, key.token).spend(600)
            killed.kill()
            self.workspace(stopped)  # commits after whatever the killed node had sent
            left = self.remaining(key)
            self.assertLessEqual(left, LIMIT - 600)
            killed.start()
            eventually(lambda: self.cluster.has(3, 1), 15)
            self.cluster.wait_until_applied()
            return left < LIMIT - 600 and (key, left)

        key, left = eventually(kill_with_a_lease, 30, "a kill while a lease is held")
        self.assertEqual(self.remaining(key), left)
        root = self.cluster.wait_for_leader().root()
        restarted = root.get("/livez").seq
        spenders = [Spender(node, key.token) for node in self.cluster.nodes]

        def the_rest():
            for one in spenders:
                one.spend(LIMIT)
            return sum(one.accepted for one in spenders)

        eventually(lambda: the_rest() >= left, 15)
        wait_until_returned(root, key, since=restarted)
        self.assertEqual(the_rest(), left)

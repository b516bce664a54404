"""A change of a plan holds on voters and light edges when the request returns."""

from harness.cluster import settled
from harness.cluster_cases import ClusterCase
from harness.derived import DERIVING, ask_for_token
from harness.light_edge import LightEdge, make_group
from harness.program import eventually


class PlansEverywhere(ClusterCase):
    voters, edges = 3, 0

    def setUp(self):
        self.leader = self.cluster.wait_for_leader()
        self.home = self.workspace(self.leader)
        self.path = f"/v1/workspaces/{self.home}"
        self.expect(self.leader.root().patch(self.path, DERIVING))
        plan = {"slug": "pro", "rateLimit": {"limit": 100_000, "window": "1s"}}
        self.expect(self.leader.root().post(f"{self.path}/plans", plan), 201)
        self.planned = self.key(self.leader, self.home, plan="pro")
        group = make_group(self.leader, self.home, [self.home])
        self.cluster.wait_until_applied()
        self.edge = LightEdge(self.cluster.nodes, group)
        self.addCleanup(self.edge.close)
        self.edge.start()
        self.addCleanup(self.edge.stop)

    def change(self, **fields):
        self.expect(self.leader.root().patch(f"{self.path}/plans/pro", fields))

    def check_at(self, node, token=None):
        body = {"token": token or self.planned.token}
        return settled(lambda: node.client().post("/v1/verify", body)).json

    def verdicts(self, token=None):
        return [self.check_at(node, token) for node in (self.edge, *self.cluster.nodes)]

    def test_keys_and_derived_tokens_follow_their_plan(self):
        issued = settled(lambda: ask_for_token(self.leader.client(), self.planned))
        token = self.expect(issued)["access_token"]
        self.assertEqual({one["rateLimit"]["limit"] for one in self.verdicts()}, {100_000})
        self.change(rateLimit={"limit": 500})
        self.assertEqual({one["rateLimit"]["limit"] for one in self.verdicts(token)}, {500})
        self.change(quota={"limit": 4})
        self.assertEqual([one["quota"]["remaining"] for one in self.verdicts(token)], [3, 2, 1, 0])
        self.change(quota={"window": "year"})
        self.assertEqual({one["code"] for one in self.verdicts()}, {"quota_exceeded"})

    def test_a_key_from_the_portal_continues_the_rate_window_of_its_predecessor(self):
        root, base = self.leader.root(), f"/portal/{self.home}"
        self.change(keyRateLimit={"limit": 4, "window": "366d"})
        self.expect(root.request("PUT", f"{self.path}/customers/ada", {"plan": "pro"}), 201)
        opened = self.expect(root.post(f"{self.path}/portal-sessions", {"owner": "ada"}), 201)
        user, allowed = self.leader.client(opened["token"]), []
        follower = next(node for node in self.cluster.nodes if node is not self.leader)
        for node in (self.leader, follower, self.edge):
            body = {"name": "mine", "environment": "live", "scopes": []}
            made = self.expect(user.post(f"{base}{self.path}/keys", body), 201)
            path = f"/v1/keys/{made['key']['id']}"
            self.cluster.wait_until_applied()
            allowed.append(sum(self.check_at(node, made["token"])["valid"] for _ in range(3)))
            if allowed[-1]:
                eventually(lambda path=path: root.get(path).json["lastUsedAt"])
            self.expect(user.post(f"{base}{path}:revoke", {}))
        self.assertEqual(allowed, [3, 1, 0])

    def test_leased_units_are_not_spent_after_a_change_and_come_back(self):
        self.change(quota={"limit": 100_000, "lease": True})
        root, path, allowed = self.leader.root(), f"/v1/keys/{self.planned.id}", []

        def leased():
            allowed.append(self.check_at(self.edge)["valid"])
            return root.get(f"/v1/events?type=QuotaLeased&workspace={self.home}").json["items"]

        eventually(leased, 30, "a lease")
        self.expect(root.post(f"{path}:charge", {"cost": 1000}))
        self.change(quota={"limit": 1000})
        self.assertEqual({one["code"] for one in self.verdicts()}, {"quota_exceeded"})
        self.change(quota={"limit": 5000, "lease": False})
        left = 4000 - sum(allowed)
        eventually(lambda: root.get(path).json["limits"]["quota"]["remaining"] == left, 30)

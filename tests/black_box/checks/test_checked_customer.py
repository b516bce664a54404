"""Checks name a key's customer, and deny the key if that has expired or is closed."""

import json

from harness.cases import rfc3339
from harness.cluster import settled
from harness.cluster_cases import ClusterCase
from harness.derived import DERIVING, ask_for_token, claims_of, derive, post_form
from harness.light_edge import LightEdge, make_group
from harness.program import eventually
from limits.test_customers import CustomerCase

TERMS = {"plan": "pro", "metadata": {"seats": 5}}
SHOWN = {"owner": "c-42"} | TERMS


class OneServer(CustomerCase):
    def setUp(self):
        self.home = self.workspace(**DERIVING)
        self.path = f"/v1/workspaces/{self.home}"
        self.customer = f"{self.path}/customers/c-42"
        for plan in ({"slug": "pro", "quota": {"limit": 100, "window": "month"}}, {"slug": "max"}):
            self.expect(self.root.post(f"{self.path}/plans", plan), 201)
        self.customer_id = self.expect(self.root.put(self.customer, TERMS), 201)["id"]
        self.own = self.key(self.home, owner="c-42", scopes=["a:b"])
        self.derived = derive(self.anonymous, self.own)

    def change(self, **fields):
        return self.expect(self.root.patch(self.customer, fields))

    def plan_header(self, token):
        return self.anonymous.get(f"/v1/authorize/{self.home}", token=token).header("X-Key-Plan")

    def test_each_route_shows_what_its_caller_may_know(self):
        for plan in ("pro", "max", None):
            self.change(plan=plan)
            for token in (self.own.token, self.derived):
                introspected = post_form(self.root, "/v1/introspect", {"token": token}).json
                for shown in (self.verify(token), self.verify(token, answer=True), introspected):
                    self.assertEqual(shown["customer"], SHOWN | {"plan": plan})
                self.assertEqual(self.plan_header(token), plan or "")
            own = self.anonymous.get("/v1/me", token=self.own.token).json
            self.assertEqual(own["customer"], {"owner": "c-42", "plan": plan})
        self.assertNotIn("customer", self.anonymous.get("/v1/me", token=self.derived).json)
        self.assertNotIn("customer", self.verify(self.own.token, workspace="system"))
        for key in (self.key(self.home, plan="max"), self.member(self.account(plan="max"))):
            self.assertNotIn("customer", self.verify(key.token))
            self.assertEqual(self.plan_header(key.token), "max")

    def test_a_repeat_and_a_check_over_the_limit_have_it(self):
        body, headers = {"token": self.own.token, "cost": 100}, {"Idempotency-Key": "once"}
        first, again = (self.anonymous.post("/v1/verify", body, headers=headers) for _ in range(2))
        self.assertEqual((again.header("Idempotent-Replayed"), again.json), ("true", first.json))
        denied = self.verify(self.own.token)
        self.assertEqual(denied["code"], "quota_exceeded")
        self.assertEqual([again.json["customer"], denied["customer"]], [SHOWN] * 2)

    def test_an_expiry_denies_the_keys_and_shows_everywhere_until_it_is_lifted(self):
        key, end = self.own, int(self.clock.now()) + 300
        ends = self.change(expiresAt=rfc3339(end))["expiresAt"]
        self.assertEqual(claims_of(derive(self.anonymous, key))["exp"], end)
        self.assertNotIn("accountExpiredAt", self.document(key.id))
        self.clock.move(400)
        self.assertEqual([self.code(key.token), self.code(self.derived)], ["expired"] * 2)
        self.assertEqual(ask_for_token(self.anonymous, key).status, 401)
        record = self.document(key.id, "?health=true")
        self.assertEqual(record["health"]["state"], "account_expired")
        rules = self.document(key.id, "/explanation")["rules"]
        (rule,) = (rule for rule in rules if rule["result"] == "failed")
        self.assertEqual((rule["account"], rule["detail"]), (self.customer_id, ends))
        (found,) = self.root.post("/v1/tokens:find", {"tokens": [key.token]}).json["items"]
        report = self.command(
            "audit", "report", "inventory", "--workspace", self.home, "-o", "json"
        )
        (row,) = json.loads(report)["items"]
        self.assertEqual({found["tokenStatus"], row["status"]}, {"expired"})
        refusals = f"{self.path}/usage:refusals?owner=c-42"
        (cause,) = eventually(
            lambda: self.root.get(refusals).json["causes"], what="a recorded refusal"
        )
        self.assertEqual((cause["code"], cause["by"]), ("expired", "account"))
        access = f"/v1/access?workspace={self.home}"
        self.assertEqual(self.items(access), [])

        self.change(expiresAt=None)
        self.clock.move(60)
        self.assertEqual([self.code(key.token), self.code(self.derived)], ["valid"] * 2)
        self.assertTrue(self.root.get(refusals).json["causes"][0]["resolved"])
        self.assertEqual(self.document(key.id, f"?asOf={ends}")["accountExpiredAt"], ends)
        first, second = self.items(f"{access}&since={record['createdAt']}")
        self.assertEqual(first["to"], ends)
        self.assertGreater(second["from"], ends)

    def test_closing_ends_keys_and_derived_tokens(self):
        self.expect(self.root.post(f"{self.customer}:close", {}))
        self.assertEqual([self.code(self.own.token), self.code(self.derived)], ["revoked"] * 2)
        self.assertIn("accountClosedAt", self.document(self.own.id))
        self.assertEqual(self.items(f"/v1/access?workspace={self.home}"), [])


class EveryNode(ClusterCase):
    voters, edges = 1, 1

    def light_edge(self, leader, home, disclose):
        edge = LightEdge(leader, make_group(leader, f"group-{len(disclose)}", [home], disclose))
        self.addCleanup(edge.close)
        return edge.start()

    def test_edges_show_what_is_disclosed_and_deny_like_the_leader(self):
        leader = self.cluster.wait_for_leader()
        root, home = leader.root(), self.workspace(leader)
        path, agent = f"/v1/workspaces/{home}", {"kind": "agent", "id": "a1"}
        customer = f"{path}/customers/c-42"
        # One edge learns of it all from events, and the other from a snapshot.
        trusted = self.light_edge(leader, home, ["owner", "metadata"])
        self.expect(root.patch(path, {"resourceScopes": {"agent": ["a:read"]}}))
        self.expect(root.post(f"{path}/plans", {"slug": "pro"}), 201)
        self.expect(root.put(customer, TERMS), 201)
        key = self.key(leader, home, owner="c-42", scopes=["*"], resource=agent)
        nodes = [*self.cluster.nodes, trusted, self.light_edge(leader, home, [])]

        def answers(member, **fields):
            body = {"token": key.token, "resource": agent} | fields
            return [
                settled(lambda n=n: n.client().post("/v1/verify", body)).json[member] for n in nodes
            ]

        withheld = {"owner": None, "plan": "pro", "metadata": None}
        for quota in (None, {"limit": 100}, {"limit": 1000, "overdraft": 100}):
            self.expect(root.patch(customer, {"quota": quota, "expiresAt": None}))
            self.assertEqual(answers("customer"), [SHOWN] * 3 + [withheld])
            self.assertEqual(answers("code", scopes=["a:write"]), ["insufficient_scope"] * 4)
            self.expect(root.patch(customer, {"expiresAt": "2020-01-01T00:00:00Z"}))
            self.assertEqual(answers("code"), ["expired"] * 4)
        self.expect(root.post(f"{customer}:close", {}))
        self.assertEqual(answers("code"), ["revoked"] * 4)

"""Derived tokens begin and end at once on voters, full edges and light edges."""

from harness.cluster import settled
from harness.cluster_cases import ClusterCase
from harness.derived import DERIVING, ask_for_token, claims_of, derive
from harness.light_edge import LightEdge, make_group
from harness.program import eventually, run_program

from edges.test_edge_leases import LeaseCase


class Everywhere(ClusterCase):
    voters, edges = 3, 1

    def setUp(self):
        self.leader = self.cluster.wait_for_leader()
        self.home = self.workspace(self.leader)
        self.expect(self.leader.root().patch(f"/v1/workspaces/{self.home}", DERIVING))
        self.group = make_group(self.leader, self.home, [self.home])
        self.checkers = list(self.cluster.nodes)
        self.add_light_edge()

    def add_light_edge(self):
        self.cluster.wait_until_applied()
        edge = LightEdge(self.cluster.nodes[:3], self.group)
        self.addCleanup(edge.close)
        edge.start()
        self.addCleanup(edge.stop)
        self.checkers.append(edge)

    def issue(self, node, key, **fields):
        answer = settled(lambda: ask_for_token(node.client(), key, **fields))
        return self.expect(answer)["access_token"]

    def codes(self, token, **fields):
        def code_at(node):
            body = {"token": token, **fields}
            return settled(lambda: node.client().post("/v1/verify", body)).json["code"]

        return {code_at(node) for node in self.checkers}

    def test_a_token_spends_its_key_and_ends_with_it(self):
        key = self.key(self.leader, self.home, scopes=["a:*"], quota={"limit": 11})
        token = self.issue(self.cluster.nodes[-1], key, scope="a:read")
        self.assertEqual(self.codes(token, scopes=["a:read"]), {"valid"})
        self.add_light_edge()  # it gets the public key with its snapshot
        self.assertEqual(self.codes(token, scopes=["a:write"]), {"insufficient_scope"})
        self.assertEqual(self.codes(token, durable=True), {"valid"})
        self.assertEqual(self.codes(token), {"quota_exceeded"})
        self.expect(self.leader.root().post(f"/v1/keys/{key.id}:revoke", {}))
        self.assertEqual(self.codes(token), {"revoked"})

    def test_every_node_marks_checks_of_derived_tokens(self):
        root = self.leader.root()

        def marks(key):
            events = root.get(f"/v1/events?type=KeysUsed&key={key.id}&limit=1000").json["items"]
            rows = [row for one in events for row in one["data"]["rows"] if row["scope"] == "a:b"]
            return [row.get("derived", False) for row in rows for _ in range(row["count"])]

        def marked_share(**fields):
            key = self.key(self.leader, self.home, scopes=["a:*"], **fields)
            for token in (key.token, self.issue(self.leader, key)):
                self.assertEqual(self.codes(token, scopes=["a:b"]), {"valid"})
            eventually(lambda: len(marks(key)) == 2 * len(self.checkers), 30, "all checks")
            return sum(marks(key)) / len(marks(key))

        for quota in (None, {"limit": 100}, {"limit": 10**6, "overdraft": 1000}):
            self.assertEqual(marked_share(quota=quota), 0.5, quota)

    def test_a_suspended_account_denies_its_keys_and_their_tokens(self):
        root, body = self.leader.root(), {"name": "Acme", "environment": "live", "owner": "acme"}
        account = self.expect(root.post(f"/v1/workspaces/{self.home}/accounts", body), 201)["id"]
        quotas = (None, {"limit": 1000}, {"limit": 10**7, "lease": True})
        keys = [self.key(self.leader, self.home, account=account, quota=one) for one in quotas]
        tokens = [key.token for key in keys] + [self.issue(self.leader, keys[0])]

        def all_codes():
            return {code for token in tokens for code in self.codes(token)}

        def is_leased():
            self.codes(keys[-1].token, cost=100)
            return b"QuotaLeased" in root.get(f"/v1/keys/{keys[-1].id}/events?uses=true").body

        eventually(is_leased, 30, "a lease")
        self.assertEqual(all_codes(), {"valid"})
        self.expect(root.post(f"/v1/keys/{account}:suspend", {}))
        self.assertEqual(all_codes(), {"suspended"})
        self.add_light_edge()  # it gets the suspension with its snapshot
        self.assertEqual(all_codes(), {"suspended"})
        self.expect(root.post(f"/v1/keys/{account}:resume", {}))
        eventually(lambda: all_codes() == {"valid"}, 30, "the resumption")

    def test_tokens_survive_their_leader_but_not_the_signing_key(self):
        key = self.key(self.leader, self.home)
        token = self.issue(self.leader, key)
        self.checkers.remove(self.leader)
        self.leader.stop()
        successor = self.cluster.wait_for_leader(other_than=self.leader)
        self.assertEqual(self.codes(self.issue(successor, key)) | self.codes(token), {"valid"})
        self.assertEqual(
            run_program("audit", "rotate-key", "--data", self.leader.data).returncode, 0
        )
        self.leader.start()
        self.checkers.append(self.leader)
        eventually(lambda: self.codes(token) == {"unknown"}, 30, "the end of the token")
        self.assertEqual(self.codes(self.issue(successor, key)), {"valid"})
        self.assertEqual(self.codes(token), {"unknown"})
        events = successor.root().get("/v1/events?type=TokenKeySet").json["items"]
        self.assertEqual([bool(event["data"]["kid"]) for event in events], [True, False, True])
        for node in self.cluster.nodes:
            (public,) = node.client().get("/.well-known/jwks.json").json["keys"]
            self.assertEqual(public["x"], events[-1]["data"]["publicKey"])

    def test_the_issuer_is_the_node_that_was_asked_until_the_ledger_has_a_url(self):
        key = self.key(self.leader, self.home)

        def issuers(node):
            metadata = settled(lambda: node.client().get("/.well-known/oauth-authorization-server"))
            return {metadata.json["issuer"], claims_of(self.issue(node, key))["iss"]}

        for node in self.cluster.nodes:
            self.assertEqual(issuers(node), {f"http://{node.host}:{node.port}"})
        earlier, url = self.issue(self.leader, key), "https://example.com/keys"
        self.expect(self.leader.root().put("/v1/identity", {"url": url}))
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            self.assertEqual(issuers(node), {url})
        self.assertEqual(self.codes(earlier), {"valid"})


class CutOff(LeaseCase):
    def test_a_stale_edge_does_not_ask_the_leader_to_spend_for_a_token(self):
        self.begin(**DERIVING)
        key = self.key(self.slug, quota={"limit": 10})
        token = derive(self.anonymous, key)

        def check():
            return self.far.client().post("/v1/verify", {"token": token})

        eventually(lambda: check().json["code"] == "valid", 30, "a valid token")
        self.wire.cut(answers_only=True)
        self.far.wait_until_stale()
        before = self.document(key.id)["quota"]
        self.assertEqual(self.expect(check(), 503)["code"], "stale")
        self.assertEqual(self.document(key.id)["quota"], before)
        self.expect(self.root.patch(f"/v1/workspaces/{self.slug}", {"derivedTokens": None}))
        self.wire.mend()
        self.assertEqual(settled(check).json["code"], "revoked")

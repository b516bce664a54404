"""People and workloads with a new leader, with light edges, and after retention."""

from edges.audits import SealCase
from harness.cluster import settled
from harness.cluster_cases import ClusterCase
from harness.identity_provider import SERVE_FLAGS, FakeProvider, session_of
from harness.light_edge import EdgeCase
from harness.program import run_program
from retention.pruned_case import PrunedCase

from identity.people_case import ADMIN_KEYS, NEW_ADMIN, ROLES, PeopleCase

URL = "http://127.0.0.1:8470"


class NewLeader(ClusterCase):
    arguments = SERVE_FLAGS

    def test_it_knows_people_invitations_blocks_and_sessions(self):
        cluster, provider = self.cluster, FakeProvider()
        self.addCleanup(provider.close)
        old = cluster.wait_for_leader()

        def sign_in(node, login):
            token = session_of(settled(provider.sign_in, node.client(), login))
            cluster.wait_until_applied()
            return token, settled(node.client(token).get, "/v1/session").json["identity"]["id"]

        def statuses(token):
            return {settled(one.client(token).get, "/v1/me").status for one in cluster.running()}

        def post(node, path, body):
            headers = {"Idempotency-Key": path}
            return settled(lambda: node.root().post(path, body, headers=headers)).json["id"]

        self.expect(settled(old.root().put, "/v1/identity", provider.document(URL)))
        invited = post(old, "/v1/people", {"email": "cat@example.com", "role": "auditor"})
        body = {"name": "deploy", "role": "support", "trust": provider.trust()}
        workload = post(old, "/v1/workloads", body)
        job = settled(provider.exchange, old.client(), workload).json["access_token"]
        (of_ada, ada), (of_bob, bob) = sign_in(old, "ada"), sign_in(old, "bob")
        post(old, f"/v1/keys/{bob}:suspend", {})
        old.stop()
        new = cluster.wait_for_leader(other_than=old)

        self.assertEqual(list(map(statuses, (of_ada, job, of_bob))), [{200}, {200}, {401}])
        self.assertEqual([sign_in(new, login)[1] for login in ("ada", "cat")], [ada, invited])
        blocked = settled(provider.sign_in, new.client(), "bob")
        self.assertEqual(blocked.json["rule"], "person_blocked")
        self.expect(settled(provider.exchange, new.client(), workload))
        hers = settled(new.client(of_ada).post, ADMIN_KEYS, NEW_ADMIN).json["token"]
        for identity in (ada, workload):
            post(new, f"/v1/keys/{identity}:suspend", {})
        old.start()
        self.assertEqual(statuses(of_ada) | statuses(job), {401})
        self.expect(settled(old.root().post, f"/v1/keys/{ada}:offboard", {"customerKeys": "keep"}))
        self.assertEqual(statuses(hers), {401})


class LightEdges(PeopleCase, EdgeCase):
    def test_an_edge_follows_a_persons_changes_but_gets_no_identity(self):
        self.configure(roles=[*ROLES, {"claims": {"groups": "gates"}, "role": "gateway"}])
        trust = self.provider.trust() | {"audience": "urn:private"}
        self.expect(self.add_workload(role="gateway", trust=trust), 201)
        home, link = self.workspace(), self.link()
        edge = self.edge(self.group(home, disclose=("name", "owner")), upstreams=link)
        self.expect(self.add_workload(role="gateway", trust=trust), 201)
        job = self.exchange(self.add_workload(role="gateway").json["id"])
        self.sign_in(groups=["gates"])
        session, _ = self.sign_in()
        key = self.key(home)
        self.expect(session.post(f"/v1/keys/{key.id}:revoke", {}))

        body = {"token": key.token}
        self.assertEqual(settled(edge.client().post, "/v1/verify", body).json["code"], "revoked")
        self.expect(job.post("/v1/verify", body))
        self.expect(settled(edge.client(job.token).post, "/v1/verify", body), 401)
        self.assertNotIn("feed_reload", edge.log_path.read_text())
        received = link.received.lower()
        found = [text for text in (home, "urn:private", self.login) if text.encode() in received]
        self.assertEqual(found, [home])


class SealedFeeds(SealCase):
    def test_both_verifiers_leave_identities_out_of_a_feed(self):
        provider = FakeProvider()
        self.addCleanup(provider.close)
        self.expect(self.root.put("/v1/identity", provider.document(URL)))
        body = {"name": "gate", "role": "gateway", "trust": provider.trust()}
        path = self.root.post("/v1/workloads", body).header("Location")
        self.expect(self.root.patch(path, {"resource": {"kind": "workspace", "id": self.slug}}))
        body = {"email": "ada@example.com", "role": "auditor"}
        path = self.root.post("/v1/people", body).header("Location")
        self.expect(self.root.put(f"{path}/scopes", {"scopes": ["keys:verify"]}))
        self.assert_verdict(self.entries_through(self.seal()))


class AfterRetention(PrunedCase):
    arguments = SERVE_FLAGS

    def wait_for_removal(self):
        """Ada signs in and acts among the events that the rule then prunes."""
        cls = type(self)
        cls.provider = FakeProvider()
        cls.addClassCleanup(cls.provider.close)
        cls.provider.now = self.clock.now
        self.expect(self.root.put("/v1/identity", self.provider.document(URL)))
        signed_in = self.provider.sign_in(self.anonymous)
        cls.use, cls.ada = signed_in.seq, self.document(signed_in.json["identity"]["id"])
        cls.made = self.root.post(ADMIN_KEYS, NEW_ADMIN, token=session_of(signed_in)).json["key"]
        filler = {"name": "filler", "environment": "live", "scopes": []}
        items = [filler | {"digest": f"sha256:{i:064x}"} for i in range(2000, 2300)]
        imported = self.root.post(f"/v1/workspaces/{self.home}/keys:import", {"items": items})
        self.expect(imported, 201)
        super().wait_for_removal()

    def test_a_person_keeps_their_id_last_sign_in_and_actions(self):
        ada = self.ada["id"]
        self.assertGreater(self.retention()["removed"]["details"]["until"], self.use)
        self.crash()
        self.assertIsNotNone(self.ada["lastUsedAt"])
        self.assertEqual(self.document(ada)["lastUsedAt"], self.ada["lastUsedAt"])
        actor = self.history(self.made["id"])[0]["actor"]
        self.assertEqual(actor["identity"], {"id": ada, "kind": "person", "name": "Ada"})
        self.assertEqual(self.document(ada, f"?asOf={self.use}")["name"], "Ada")
        self.assertEqual(self.provider.sign_in(self.anonymous).json["identity"]["id"], ada)
        self.server.stop()
        verified = run_program("audit", "verify", "--data", self.server.data, "--derived")
        self.assertEqual(verified.returncode, 0, verified)

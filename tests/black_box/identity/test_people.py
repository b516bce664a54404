"""Who gets a session from verified claims, what it may grant, and what ends it."""

from harness.cluster_cases import ClusterCase
from harness.identity_provider import CLIENT_ID, SERVE_FLAGS, FakeProvider
from harness.program import eventually, in_threads

from identity.people_case import ADMIN_KEYS, LATE, NEW_ADMIN, PeopleCase

GITHUB = "https://token.actions.githubusercontent.com"


class People(PeopleCase):
    def test_the_document_can_be_sent_back_once_for_its_revision(self):
        shown = self.configure(require={"email_verified": True, "level": 3})
        self.assertEqual(shown["sso"]["require"], {"email_verified": True, "level": 3})
        self.assertEqual(self.expect(self.root.put("/v1/identity", shown)), shown)
        self.configure()
        self.refused(self.root.put("/v1/identity", shown), 412, "stale_revision")
        self.problem(self.root.put("/v1/identity", {}, headers={"If-Match": '"0"'}), 412)

    def test_faults_in_the_document_are_named(self):
        def role(**claims):
            return {"roles": [{"claims": claims, "role": "auditor"}]}

        for sso, pointer in (
            ({"issuer": "http://id.example.com"}, "issuer"),
            ({"issuer": "https://id.example.com/.well-known/openid-configuration"}, "issuer"),
            ({"issuer": "https://login.microsoftonline.com/common/v2.0"}, "issuer"),
            ({"issuer": "http://127.example.com"}, "issuer"),
            ({"issuer": "https://accounts.google.com"}, "require"),
            ({"scopes": ["email"]}, "scopes"),
            ({"sessionLifetime": "13h"}, "sessionLifetime"),
            ({"subjectClaim": "email"}, "subjectClaim"),
            ({"require": {"/sub": "ada"}}, "require/~1sub"),
            (role(), "roles/0/claims"),
            (role(email="ada@example.com"), "roles/0/claims/email"),
            (role(groups=["a", "b"]), "roles/0/claims/groups"),
            ({"roles": [{"claims": {"a": "b"}, "role": "king"}]}, "roles/0/role"),
            ({"roles": [{"claims": {"a": "b"}, "scopes": ["a:b"]}]}, "roles/0/scopes"),
        ):
            with self.subTest(sso):
                self.blames(self.root.put("/v1/identity", self.identity(**sso)), f"/sso/{pointer}")
        private = {"issuer": "cluster", "jwks": {"keys": [self.provider.key.jwk | {"d": "x"}]}}
        for change, pointer in (
            ({"url": None}, "/url"),
            ({"issuers": [private]}, "/issuers/0/jwks"),
            ({"issuers": [{"issuer": self.provider.issuer}] * 2}, "/issuers/1"),
            ({"breakGlass": [self.sign_in()[1]]}, "/breakGlass/0"),
        ):
            self.blames(self.root.put("/v1/identity", self.identity() | change), pointer)

    def test_a_document_is_stored_or_refused_at_any_size(self):
        entry = {"claims": dict.fromkeys("abcdefghij", "12345678"), "role": "support"}
        rules = {
            self.root.put("/v1/identity", self.identity([entry] * count)).json.get("rule")
            for count in range(70, 110, 2)
        }
        self.assertEqual(rules, {None, "document_too_large"})

    def test_roles_follow_the_provider(self):
        first, person = self.sign_in(groups=["support", "admins"])
        self.assertEqual(self.document(person)["role"], "administrator")
        self.assertEqual((self.sign_in()[1], self.works(first)), (person, True))
        second, _ = self.sign_in(groups="support")
        self.assertEqual((self.document(person)["role"], self.works(first)), ("support", False))
        signed_in = self.expect(second.get("/v1/session"))["createdAt"]
        self.assertEqual(self.document(person)["lastUsedAt"], signed_in)
        overage = self.try_sign_in(groups=None, _claim_names={"groups": "src1"})
        self.refused(overage, 403, "groups_overage")
        self.assertTrue(self.works(second))
        self.refused(self.try_sign_in(groups=["Admins"]), 403, "no_role")
        self.assertEqual((self.document(person)["scopes"], self.works(second)), ([], False))

    def test_the_log_explains_a_refusal_without_personal_values(self):
        self.configure(require={"hd": "example.com"})
        since = self.server.log_size()
        for claims, told in (
            ({"hd": "private.example"}, "require: hd differs; roles: groups matches"),
            ({"hd": "example.com", "groups": None}, "hd matches; roles: groups is missing"),
            (
                {"groups": ["private"], "email_verified": False},
                "hd is missing; roles: groups differs; invitations: email_verified differs",
            ),
        ):
            self.refused(self.try_sign_in(**claims), 403, "no_role")
            eventually(lambda told=told: told in self.server.log_tail(since))
        self.assertNotRegex(self.server.log_tail(since), f"private|{self.login}")

    def test_simultaneous_first_sign_ins_make_one_person(self):
        answers = []
        in_threads(
            4, lambda _: answers.append(self.provider.sign_in(self.server.client(), self.login))
        )
        self.assertEqual(len({self.expect(one, 201)["identity"]["id"] for one in answers}), 1)

    def test_a_role_can_bind_to_a_workspace(self):
        home = self.workspace()
        self.configure(roles=[{"claims": {"/a~1b/c": "x"}, "scopes": ["*"], "workspace": home}])
        bound, _ = self.sign_in(**{"a/b": {"c": ["x"]}})
        self.expect(bound.get(f"/v1/workspaces/{home}"))
        for answer in (
            *map(bound.get, ("/v1/identity", "/v1/people", "/v1/workloads")),
            bound.put("/v1/identity", {}),
            bound.post(ADMIN_KEYS, NEW_ADMIN),
            self.invite(bound, workspace=home),
            self.add_workload(bound, workspace=home),
        ):
            self.refused(answer, 403, "beyond_authority")

    def test_an_invitation_binds_one_verified_subject(self):
        invited = self.expect(self.invite(email=self.email.upper()), 201)["id"]
        self.refused(self.invite(), 409, "person_exists")
        for claims in ({"email_verified": False}, {"email": "\u200b" + self.email}):
            self.refused(self.try_sign_in(groups=[], **claims), 403, "no_role")
        session, person = self.sign_in(groups=[], email=self.email.title())
        self.assertEqual(person, invited)
        self.refused(self.try_sign_in(groups=[], sub="another"), 403, "no_role")
        self.expect(self.root.put(f"/v1/keys/{person}/scopes", {"scopes": ["keys:read"]}))
        self.assertFalse(self.works(session))
        self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["keys:read"])
        self.configure(require={"hd": "example.com"})
        self.refused(self.try_sign_in(), 403, "no_role")

    def test_a_blocked_person_stays_out(self):
        session, person = self.sign_in()
        link = self.expect(session.post("/v1/sessions", {"link": True}), 201)["code"]
        answer = self.anonymous.post("/v1/sessions", {"bearer": True, "person": "Eve"}, token=link)
        self.assertIsNone(answer.header("Set-Cookie"))
        self.assertEqual(self.expect(answer, 201)["person"], self.login.title())
        terminal = self.server.client(answer.json["token"])
        self.assertTrue(self.works(terminal))
        self.act(person, "suspend")
        self.refused(self.try_sign_in(), 403, "person_blocked")
        self.act(person, "resume")
        self.assertFalse(self.works(session) or self.works(terminal))
        self.act(self.sign_in()[1], "revoke")
        self.refused(self.try_sign_in(email="new@example.com"), 403, "person_blocked")
        self.assertEqual(self.expect(self.invite(), 201)["id"], self.sign_in()[1])

    def test_identities_get_no_token_and_are_no_last_administrator(self):
        session, person = self.sign_in()
        workload = self.expect(self.add_workload(role="administrator"), 201)["id"]
        for answer in (
            self.root.post(f"/v1/keys/{person}:rotate", {}),
            self.root.post(f"/v1/keys/{workload}:rotate", {}),
            self.root.post(f"/v1/keys/{person}:charge", {"cost": 1}),
            self.root.patch(f"/v1/keys/{person}", {"metadata": {"subject": "eve"}}),
            self.root.put(f"/v1/keys/{person}/scopes", {"scopes": ["keys:read"]}),
            self.root.patch(f"/v1/keys/{workload}", {"trust": None}),
        ):
            self.refused(answer, 409, "is_identity")
        trusting = self.root.post(ADMIN_KEYS, NEW_ADMIN | {"trust": self.provider.trust()})
        self.refused(trusting, 400, "not_a_workload")
        root = self.expect(self.root.get("/v1/me"))["id"]
        self.refused(session.post(f"/v1/keys/{root}:revoke", {}), 409, "last_administrator")

    def test_a_person_with_all_scopes_does_an_administrators_job(self):
        session, _ = self.sign_in()
        group = {"name": self.login, "workspaces": [self.workspace()]}
        self.expect(session.post("/v1/edge-groups", group), 201)
        for made in (
            self.expect(session.post(ADMIN_KEYS, NEW_ADMIN), 201)["key"],
            self.expect(self.invite(session, email=f"b{self.email}"), 201),
            self.expect(self.add_workload(session), 201),
        ):
            self.assertIsNone(made["expiresAt"])
        own = self.expect(session.get("/v1/session"))
        renewed = self.expect(session.post("/v1/sessions", {"expiresIn": "12h"}), 201)
        self.assertEqual(renewed["expiresAt"], own["expiresAt"])
        self.expect(session.put("/v1/identity", self.identity(label="Other")))

    def test_no_caller_grants_more_than_it_could_give_a_key(self):
        lasting = self.expect(self.add_workload(role="administrator"), 201)["id"]
        support, _ = self.sign_in(groups=["support"], sub=self.email, email=None)
        self.refused(self.invite(support, role="operator"), 403, "beyond_authority")
        self.refused(self.add_workload(support, role="operator"), 403, "beyond_authority")
        self.assertIsNotNone(self.expect(self.add_workload(support), 201)["expiresAt"])
        self.problem(support.put("/v1/identity", {}), 403)
        self.expect(self.invite(role="administrator", expiresAt=LATE), 201)
        console = self.expect(self.root.post("/v1/sessions", {"bearer": True}), 201)
        self.assertIsNone(console["identity"])
        callers = [
            self.sign_in()[0],
            self.exchange(lasting),
            self.server.client(console["token"]),
            self.server.client(self.admin(["*"], expiresAt=LATE).token),
        ]
        for i, caller in enumerate(callers):
            for made in (self.add_workload(caller), self.invite(caller, email=f"{i}{self.email}")):
                self.assertLessEqual(self.expect(made, 201)["expiresAt"], LATE)
            for answer in (
                caller.patch(f"/v1/keys/{lasting}", {"trust": {"claims": {"sub": "mine"}}}),
                caller.put("/v1/identity", self.identity(clientId="mine")),
            ):
                self.refused(answer, 403, "exceeds_caller")
        self.expect(callers[-1].put("/v1/identity", self.identity() | {"sso": None}))

    def test_faults_in_a_workloads_trust_are_named(self):
        for change, pointer in (
            ({"issuer": "unlisted"}, "issuer"),
            ({"audience": CLIENT_ID}, "audience"),
            ({"claims": {}}, "claims"),
            ({"claims": {"aud": "x"}}, "claims"),
            ({"claims": {"sub": "*"}}, "claims/sub"),
            ({"claims": {"sub": "a*b"}}, "claims/sub"),
            ({"issuer": GITHUB, "claims": {"repository_id": "4*"}}, "claims"),
            ({"sessionLifetime": "61m"}, "sessionLifetime"),
        ):
            self.blames(
                self.add_workload(trust=self.provider.trust() | change), f"/trust/{pointer}"
            )

    def test_a_workloads_session_ends_with_any_change_of_it(self):
        workload = self.expect(self.add_workload(), 201)
        session = self.exchange(workload["id"])
        self.refused(session.post("/v1/sessions", {}), 403, "beyond_authority")
        self.expect(self.root.patch(f"/v1/keys/{workload['id']}", workload))
        self.assertTrue(self.works(session))
        self.cli("keys", "update", workload["id"], "--trust", '{"claims": {"sub": "jo*"}}')
        self.assertFalse(self.works(session))
        self.assertTrue(self.works(self.exchange(workload["id"])))

    def test_a_workload_exchanges_tokens_only_from_its_addresses(self):
        limits = {"allowedIps": ["192.0.2.0/24"], "rateLimit": {"limit": 1, "window": "1h"}}
        workload = self.expect(self.add_workload(**limits), 201)["id"]
        refusal = self.expect(self.provider.exchange(self.anonymous, workload), 400)
        self.assertRegex(refusal["error_description"], "^workload_blocked: .*allowedIps")
        self.expect(self.root.patch(f"/v1/keys/{workload}", {"allowedIps": ["127.0.0.1"]}))
        self.assertTrue(self.works(self.exchange(workload)))

    def test_null_removes_a_trusted_claim_but_never_the_last(self):
        workload = self.add_workload(trust=self.provider.trust(sub="job", ref="main")).json["id"]
        self.expect(self.provider.exchange(self.anonymous, workload), 400)
        update = ("keys", "update", workload, "--trust")
        self.cli(*update, '{"claims": {"ref": null}}')
        for claims in ('{"sub": null}', "null"):
            self.assertIn("--trust", self.cli(*update, f'{{"claims": {claims}}}', status=2).stderr)
        self.assertEqual(self.document(workload)["trust"]["claims"], {"sub": "job"})
        self.assertTrue(self.works(self.exchange(workload)))

    def test_the_document_ends_only_the_sessions_that_it_concerns(self):
        workload = self.expect(self.add_workload(), 201)["id"]
        (old, person), job = self.sign_in(), self.exchange(workload)
        self.configure(label="Other")
        self.configure()
        self.assertEqual([self.works(old), self.works(job)], [False, True])
        new, _ = self.sign_in()
        self.expect(self.root.put("/v1/identity", self.identity() | {"issuers": []}))
        document = self.configure()
        sessions = [old, new, job, self.exchange(workload)]
        for interrupt in (self.crash, self.restart):
            interrupt()
            self.assertEqual(list(map(self.works, sessions)), [False, True, False, True])
            self.assertEqual((self.configure(), self.sign_in()[1]), (document, person))

    def test_lists_come_in_pages(self):
        invited = [self.invite(email=f"{i}{self.email}").json["id"] for i in range(3)]
        listed, cursor = [], ""
        while cursor is not None:
            page = self.expect(self.root.get(f"/v1/people?limit=2&cursor={cursor}"))
            listed, cursor = listed + page["items"], page["nextCursor"]
        self.assertEqual([person["id"] for person in listed[-3:]], invited)
        self.assertEqual({person["origin"] for person in listed}, {"person"})


class InACluster(ClusterCase):
    voters, edges = 1, 1
    arguments = SERVE_FLAGS

    def test_sessions_end_on_all_nodes_before_the_call_returns(self):
        provider = FakeProvider()
        self.addCleanup(provider.close)
        root, edge = self.cluster.wait_for_leader().root(), self.cluster.nodes[-1]
        self.expect(root.put("/v1/identity", provider.document("http://127.0.0.1:8470")))
        for login, end in {
            "ada": lambda person: root.post(f"/v1/keys/{person}:suspend", {}),
            "bob": lambda _: root.post("/v1/erasures", {"owner": "bob@example.com"}),
            "cat": lambda _: root.put("/v1/identity", {}),
        }.items():
            token = provider.session(edge.client(), login)
            self.cluster.wait_until_applied()
            person = self.expect(edge.client(token).get("/v1/session"))["identity"]["id"]
            self.assertEqual(end(person).header("X-Ledger-Effective"), "cluster")
            for node in self.cluster.nodes:
                self.assertEqual(node.client(token).get("/v1/me").status, 401)

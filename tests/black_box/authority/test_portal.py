"""The customer portal: sessions that reach one owner's keys, and nothing else."""

import re

from harness.cases import LedgerCase
from harness.cluster_cases import ClusterCase
from harness.program import ROOT, eventually, in_threads

OTHER_KEY = "key_0123456789abcdef0123456789abcdef"


class Portal(LedgerCase):
    def session(self, workspace, owner="customer-42", client=None, **fields):
        """A client with the token of a new session, and the answer to its request."""
        answer = (client or self.root).post(
            f"/v1/workspaces/{workspace}/portal-sessions", {"owner": owner} | fields
        )
        opened = self.expect(answer, 201)
        return self.server.client(opened["token"]), opened

    def create(self, customer, workspace, **fields):
        body = {"name": "mine", "environment": "live", "scopes": []} | fields
        return customer.post(f"/portal/{workspace}/v1/workspaces/{workspace}/keys", body)

    def keys_of(self, customer, workspace, query=""):
        path = f"/portal/{workspace}/v1/workspaces/{workspace}/keys{query}"
        return self.expect(customer.get(path))["items"]

    def test_a_customer_manages_their_own_keys(self):
        home = self.workspace()
        customer, opened = self.session(home, person="ana@example.com")
        self.assertRegex(
            opened["url"], rf"^http://127\.0\.0\.1:\d+/portal/{home}/#session={opened['token']}$"
        )
        made = self.expect(self.create(customer, home, name="Zapier"), 201)
        key = made["key"]
        self.assertEqual((key["owner"], key["name"]), ("customer-42", "Zapier"))
        self.assertEqual(self.code(made["token"]), "valid")
        below = f"/portal/{home}/v1/keys/{key['id']}"
        self.assertEqual(self.expect(customer.get(below))["id"], key["id"])
        self.assertEqual([k["id"] for k in self.keys_of(customer, home)], [key["id"]])
        self.assertIn("items", self.expect(customer.get(f"{below}/usage")))
        new = self.expect(customer.post(f"{below}:rotate", {"grace": "0s"}))["token"]
        self.assertNotEqual(self.code(made["token"]), "valid")
        self.assertEqual(self.code(new), "valid")
        self.expect(customer.post(f"{below}:revoke", {"reason": "not needed"}))
        self.assertEqual(self.code(new), "revoked")
        history = self.history(key["id"])
        self.assertEqual(
            [event["reason"] for event in history if event["type"] != "KeysUsed"],
            ["ana@example.com", "ana@example.com", "ana@example.com: not needed"],
        )

    def test_the_history_tells_what_was_done_in_the_portal(self):
        home = self.workspace()
        customer, _ = self.session(home)
        key = self.expect(self.create(customer, home), 201)["key"]["id"]
        self.act(key, "revoke", {"reason": "left"})
        made, ended = self.history(key)
        self.assertRegex(made["requestId"], "^portal:[A-Za-z0-9._-]+$")
        self.assertEqual(made["reason"], "customer-42")
        self.assertNotIn(":", ended["requestId"])
        self.assertEqual(ended["reason"], "left")
        # Nobody else can pretend it.
        headers = {"X-Request-Id": "portal:1"}
        other = self.root.post(
            f"/v1/workspaces/{home}/keys",
            {"name": "other", "environment": "live", "scopes": []},
            headers=headers,
        )
        (event,) = self.history(self.expect(other, 201)["key"]["id"])
        self.assertNotIn(":", event["requestId"])

    def test_nothing_shows_what_the_company_keeps_with_a_key(self):
        home = self.workspace()
        key = self.key(
            home, owner="customer-42", metadata={"plan": "gold"}, allowedIps=["192.0.2.0/24"]
        )
        customer, _ = self.session(home)
        shown = [
            *self.keys_of(customer, home),
            self.expect(customer.get(f"/portal/{home}/v1/keys/{key.id}")),
            self.expect(customer.post(f"/portal/{home}/v1/keys/{key.id}:rotate", {}))["key"],
            self.expect(customer.post(f"/portal/{home}/v1/keys/{key.id}:revoke", {})),
        ]
        for document in shown:
            self.assertEqual(document["id"], key.id)
            self.assertFalse({"metadata", "allowedIps"} & set(document))

    def test_keys_of_others_are_not_there(self):
        home, away = self.workspace(), self.workspace()
        others = [
            self.key(home, owner="customer-43"),
            self.key(home),
            self.key(away, owner="customer-42"),
        ]
        customer, _ = self.session(home)
        self.assertEqual(self.keys_of(customer, home), [])
        self.assertEqual(self.keys_of(customer, home, "?owner=customer-43"), [])
        unknown = customer.get(f"/portal/{home}/v1/keys/{OTHER_KEY}")
        for key in others:
            for path in (f"keys/{key.id}", f"keys/{key.id}/usage"):
                answer = customer.get(f"/portal/{home}/v1/{path}")
                self.assertEqual(self.problem(answer, 404)["title"], unknown.json["title"])
            for verb in ("rotate", "revoke"):
                self.problem(customer.post(f"/portal/{home}/v1/keys/{key.id}:{verb}", {}), 404)
            self.assertEqual(self.code(key.token), "valid")
        self.problem(customer.get(f"/portal/{away}/v1/workspaces/{away}/keys"), 401)
        self.problem(customer.get(f"/portal/{home}/v1/workspaces/{away}/keys"), 403)

    def test_a_session_counts_below_its_portal_alone(self):
        home = self.workspace()
        customer, _ = self.session(home)
        key = self.expect(self.create(customer, home), 201)["key"]["id"]
        self.problem(customer.get(f"/v1/workspaces/{home}/keys"), 401)
        self.problem(customer.get(f"/v1/keys/{key}"), 401)
        self.problem(customer.get("/v1/session"), 401)
        self.problem(customer.post("/v1/sessions", {}), 401)
        answer = customer.post("/v1/verify", {"token": "x"})
        self.problem(answer, 401)
        # And nothing else counts below it.
        self.problem(self.root.get(f"/portal/{home}/v1/workspaces/{home}/keys"), 401)
        self.problem(self.anonymous.get(f"/portal/{home}/v1/session"), 401)

    def test_every_other_route_is_refused(self):
        """All of the router's table, whatever is added to it."""
        rows = re.sub(
            r"\{(workspace|key|owner)\}", "{}", (ROOT / "http" / "routes.cpp").read_text()
        )
        actions = re.findall(r'\{Method::(\w+),\s+"(/v1/[^"]+)",([^}]*)\}', rows)
        self.assertEqual(len(actions), rows.count('"/v1/'))
        table = (ROOT / "http" / "router.cpp").read_text()
        data = re.findall(r'\{"(/v1/[^"]+)", (?:true|false), DataRoute::\w+', table)
        self.assertGreater(len(actions), 30)
        self.assertGreater(len(data), 5)
        open_to_customers = {
            "post /v1/workspaces/{}/keys",
            "get /v1/workspaces/{}/keys",
            "get /v1/keys/{}",
            "patch /v1/keys/{}",
            "post /v1/keys/{}:retire",
            "post /v1/keys/{}:rotate",
            "post /v1/keys/{}:revoke",
            "get /v1/keys/{}/usage",
            "get /v1/session",
            "get /v1/statements",
            "patch /v1/customer",
        }
        marked = {
            f"{method} {pattern}"
            for method, pattern, rest in actions
            if re.search(r"(or_|Who::)customer\b", rest)
        }
        self.assertEqual(marked, open_to_customers)
        home = self.workspace()
        key = self.key(home, owner="customer-42")
        customer, _ = self.session(home)
        for method, pattern, _ in actions:
            action = f"{method} {pattern}"
            if action in open_to_customers:
                continue
            name = home if "workspaces" in pattern else key.id if "/keys/" in pattern else "1"
            path = f"/portal/{home}" + pattern.replace("{}", name)
            with self.subTest(action):
                # Slowly enough for the session's own limit.
                answer = eventually(
                    lambda path=path, method=method: self.not_limited(
                        customer.request(method.strip("_").upper(), path, {})
                    ),
                    20,
                    "an answer but 429",
                )
                self.assertEqual(answer.status, 403, answer)
        for path in data:
            with self.subTest(path):
                answer = customer.post(f"/portal/{home}{path}", {"token": key.token})
                self.assertIn(answer.status, (403, 404), answer)
        self.assertEqual(self.code(key.token), "valid")
        self.assertEqual(len(self.history(key.id)), 1)

    @staticmethod
    def not_limited(answer):
        return answer if answer.status != 429 else None

    def test_the_session_bounds_each_new_key(self):
        home = self.workspace(emptyScopes="all", scopes=[{"name": "a:r"}, {"name": "a:w"}])
        agent = {"kind": "agent", "id": "agent_1"}
        customer, _ = self.session(
            home, scopes=["a:r"], environments=["live"], resources=[agent | {"label": "Support"}]
        )
        good = {"scopes": ["a:r"], "resource": agent}
        self.expect(self.create(customer, home, **good), 201)
        for wrong, pointer in (
            ({"scopes": ["a:w"]}, "/scopes/0"),
            ({"scopes": []}, "/scopes"),
            ({"environment": "test"}, "/environment"),
            ({"resource": {"kind": "agent", "id": "agent_2"}}, "/resource"),
            ({"resource": None}, "/resource"),
            ({"owner": "customer-43"}, "/owner"),
            ({"rateLimit": {"limit": 9, "window": "1s"}}, "/rateLimit"),
            ({"quota": {"limit": 9}}, "/quota"),
            ({"allowedIps": ["192.0.2.1"]}, "/allowedIps"),
            ({"metadata": {"a": 1}}, "/metadata"),
        ):
            with self.subTest(wrong):
                document = self.problem(self.create(customer, home, **(good | wrong)), 403)
                self.assertEqual([e["pointer"] for e in document["errors"]], [pointer], document)

    def test_a_key_with_other_scopes_is_listed_and_revoked_but_gives_no_token(self):
        home = self.workspace(emptyScopes="all", portal={"maxGrace": "1h"})
        origins = {"allowedOrigins": ["https://a.example.com"]}
        rights = ["create", "rotate", "origins"]
        keeper, _ = self.session(home, scopes=["a:r"], rights=rights)
        customer, _ = self.session(home, scopes=["a:r"], rights=[*rights, "revoke"])
        for scopes in (["a:w"], ["a:r", "a:w"], ["a:*"], []):
            key = self.key(home, owner="customer-42", scopes=scopes, **origins)
            path = f"/portal/{home}/v1/keys/{key.id}"
            self.assertIn(key.id, [one["id"] for one in self.keys_of(customer, home)])
            self.expect(customer.get(f"{path}/usage"))
            for answer in (
                customer.post(f"{path}:rotate", {}),
                customer.patch(path, {"allowedOrigins": ["https://b.example.com"]}),
                keeper.post(f"{path}:revoke", {}),
            ):
                self.problem(answer, 403)
            self.assertEqual(self.document(key.id)["revision"], 1)
            self.expect(customer.post(f"{path}:revoke", {}))
            self.assertEqual(self.code(key.token), "revoked")

    def test_rights(self):
        home = self.workspace()
        mine = self.key(home, owner="customer-42")
        looking, _ = self.session(home, rights=[])
        self.assertEqual(len(self.keys_of(looking, home)), 1)
        self.problem(self.create(looking, home), 403)
        for verb in ("rotate", "revoke"):
            self.problem(looking.post(f"/portal/{home}/v1/keys/{mine.id}:{verb}", {}), 403)
        revoking, _ = self.session(home, rights=["revoke"])
        self.problem(self.create(revoking, home), 403)
        self.expect(revoking.post(f"/portal/{home}/v1/keys/{mine.id}:revoke", {}))

    def test_the_number_of_keys_is_never_exceeded(self):
        home = self.workspace()
        _, opened = self.session(home, keysMax=3)
        clients = [self.server.client(opened["token"]) for _ in range(8)]
        answers = in_threads(8, lambda n: self.create(clients[n], home))
        self.assertEqual(sorted(a.status for a in answers), [201] * 3 + [409] * 5)
        refused = next(a for a in answers if a.status == 409)
        self.assertEqual(self.problem(refused, 409)["rule"], "too_many_keys")
        first = self.keys_of(clients[0], home)[0]["id"]
        self.expect(clients[0].post(f"/portal/{home}/v1/keys/{first}:revoke", {}))
        self.expect(self.create(clients[0], home), 201)

    def test_what_the_page_is_told(self):
        home = self.workspace(
            name="Acme",
            scopes=[{"name": "a:r", "description": "Read"}, {"name": "a:w"}],
            portal={"texts": {"es": {"newKey": "+ Nueva API Key", "a:r": "Leer", "a:w": "Crear"}}},
        )
        agent = {"kind": "agent", "id": "agent_1", "label": "Soporte"}
        customer, opened = self.session(
            home, person="Ana", scopes=["a:r"], resources=[agent, None], keysMax=2, locale="es"
        )
        self.assertEqual(
            self.expect(customer.get(f"/portal/{home}/v1/session")),
            {
                "workspace": {"slug": home, "name": "Acme"},
                "owner": "customer-42",
                "person": "Ana",
                "rights": ["create", "rotate", "revoke"],
                "environments": ["live", "test"],
                "scopes": [{"name": "a:r", "description": "Read"}],
                "fullAccess": False,
                "scopesMax": ["a:r"],
                "resources": [agent, None],
                "keysMax": 2,
                "locale": "es",
                "texts": {"es": {"newKey": "+ Nueva API Key", "a:r": "Leer"}},
                "meters": [],
                "metersTotal": 0,
                "expiresAt": opened["expiresAt"],
            },
        )

    def test_a_session_ends_with_any_change_of_the_companys_key(self):
        home = self.workspace()
        company = self.admin(["keys:write"])
        customer, _ = self.session(home, client=self.server.client(company.token))
        path = f"/portal/{home}/v1/session"
        self.expect(customer.get(path))
        self.act(company.id, "suspend")
        self.problem(customer.get(path), 401)
        self.act(company.id, "resume")
        self.problem(customer.get(path), 401)

    def test_no_byte_of_a_token_can_be_changed(self):
        home = self.workspace()
        customer, opened = self.session(home, owner="customer-42")
        token = opened["token"]
        for place in range(0, len(token), max(1, len(token) // 40)):
            other = "A" if token[place] != "A" else "B"
            forged = token[:place] + other + token[place + 1 :]
            answer = self.server.client(forged).get(f"/portal/{home}/v1/session")
            self.assertEqual(answer.status, 401, place)
        self.expect(customer.get(f"/portal/{home}/v1/session"))

    def test_what_a_session_can_be_asked_for(self):
        home = self.workspace(scopes=[{"name": "a:r"}])
        path = f"/v1/workspaces/{home}/portal-sessions"
        for body, pointer in (
            ({}, "/owner"),
            ({"owner": ""}, "/owner"),
            ({"owner": None}, "/owner"),
            ({"owner": "x", "scopes": []}, "/scopes"),
            ({"owner": "x", "scopes": ["b:r"]}, "/scopes/0"),
            ({"owner": "x", "environments": []}, "/environments"),
            ({"owner": "x", "environments": ["nowhere"]}, "/environments/0"),
            ({"owner": "x", "resources": []}, "/resources"),
            ({"owner": "x", "resources": [{"kind": "agent"}]}, "/resources/0/id"),
            ({"owner": "x", "rights": ["administer"]}, "/rights/0"),
            ({"owner": "x", "keysMax": 0}, "/keysMax"),
            ({"owner": "x", "expiresIn": "2h"}, "/expiresIn"),
            ({"owner": "x", "locale": "fr"}, "/locale"),
            ({"owner": "x", "surprise": 1}, "/surprise"),
        ):
            with self.subTest(body):
                self.blames(self.root.post(path, body), pointer)
        self.problem(self.root.post("/v1/workspaces/system/portal-sessions", {"owner": "x"}), 403)
        self.problem(self.root.post("/v1/workspaces/nowhere/portal-sessions", {"owner": "x"}), 404)
        reader = self.server.client(self.admin(["keys:read"]).token)
        self.problem(reader.post(path, {"owner": "x"}), 403)
        many = [{"kind": "agent", "id": f"{n}-" + "x" * 190} for n in range(100)]
        document = self.problem(self.root.post(path, {"owner": "x", "resources": many}), 400)
        self.assertEqual(document["rule"], "document_too_large")

    def test_a_repeated_request_is_another_customers_own(self):
        home = self.workspace()
        names = {"Idempotency-Key": "the-same"}
        path = f"/portal/{home}/v1/workspaces/{home}/keys"
        body = {"name": "mine", "environment": "live", "scopes": []}
        made = []
        for owner in ("customer-1", "customer-2"):
            customer, _ = self.session(home, owner=owner)
            first = self.expect(customer.post(path, body, headers=names), 201)
            again = self.expect(customer.post(path, body, headers=names))
            self.assertEqual((again["key"]["id"], again["token"]), (first["key"]["id"], None))
            made.append((first["key"]["owner"], first["key"]["id"]))
        self.assertEqual([owner for owner, _ in made], ["customer-1", "customer-2"])
        self.assertNotEqual(made[0][1], made[1][1])


class InACluster(ClusterCase):
    def test_every_node_takes_the_session_until_its_company_is_out(self):
        leader = self.cluster.wait_for_leader()
        home = self.workspace(leader)
        system = self.expect(leader.root().get("/v1/workspaces/system"))
        company = self.key(
            leader, "system", scopes=["keys:write"], environment=system["environments"][0]["name"]
        )
        follower = next(node for node in self.cluster.nodes if node is not leader)
        asking = follower.client(company.token)
        self.cluster.wait_until_applied()
        self.assertEqual(asking.get("/v1/workspaces").status, 403)
        answer = asking.post(f"/v1/workspaces/{home}/portal-sessions", {"owner": "customer-42"})
        token = self.expect(answer, 201)["token"]
        path = f"/portal/{home}/v1/workspaces/{home}/keys"
        body = {"name": "mine", "environment": "live", "scopes": []}
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            self.expect(node.client(token).post(path, body), 201)
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            listed = self.expect(node.client(token).get(path))["items"]
            self.assertEqual(len(listed), 3)
        self.expect(leader.root().post(f"/v1/keys/{company.id}:revoke", {}))
        for node in self.cluster.nodes:
            self.assertEqual(node.client(token).get(path).status, 401)

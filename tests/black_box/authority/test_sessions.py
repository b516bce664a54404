"""Signing in to the web console: sessions, their cookie, and links for signing in once."""

from harness.cases import LedgerCase
from harness.cluster_cases import ClusterCase

CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}


def cookie_of(answer):
    return answer.header("Set-Cookie").split(";")[0]


class Sessions(LedgerCase):
    def sign_in(self, client=None, body=None, **headers):
        return (client or self.root).post("/v1/sessions", body or {}, headers=headers)

    def session(self, body=None, client=None):
        """The headers with which the console's page asks."""
        answer = self.sign_in(client, body)
        self.expect(answer, 201)
        return CONSOLE | {"Cookie": cookie_of(answer)}

    def test_a_session_may_do_what_its_key_may(self):
        home = self.workspace()
        answer = self.sign_in(body={"person": "Ana"})
        made = self.expect(answer, 201)
        self.assertEqual((made["person"], made["scopes"], made["workspace"]), ("Ana", ["*"], None))
        self.assertRegex(
            answer.header("Set-Cookie"), r"^keyledger-\d+=\S+; Path=/; HttpOnly; SameSite=Strict$"
        )
        headers = CONSOLE | {"Cookie": "other=1; " + cookie_of(answer)}
        self.assertEqual(self.expect(self.anonymous.get("/v1/session", headers=headers)), made)
        body = {"name": "by Ana", "environment": "live", "scopes": []}
        key = self.anonymous.post(f"/v1/workspaces/{home}/keys", body, headers=headers)
        created = self.history(self.expect(key, 201)["key"]["id"])[0]
        self.assertEqual(created["actor"]["id"], made["id"])

    def test_the_cookie_counts_only_for_the_consoles_own_page(self):
        headers = self.session()
        self.expect(self.anonymous.get("/v1/workspaces", headers=headers))
        for name, other in (
            ("X-Keyledger-Console", None),
            ("X-Keyledger-Console", "0"),
            ("Sec-Fetch-Site", "same-site"),
            ("Sec-Fetch-Site", None),
            ("Cookie", "keyledger-1=x"),
            ("Cookie", headers["Cookie"] + "x"),
        ):
            with self.subTest(name=name, value=other):
                changed = {n: v for n, v in (headers | {name: other}).items() if v is not None}
                self.problem(self.anonymous.get("/v1/workspaces", headers=changed), 401)
        # Another credential wins, good or bad.
        answer = self.anonymous.get("/v1/workspaces", headers=headers | {"X-Api-Key": "nonsense"})
        self.problem(answer, 401)
        self.problem(self.anonymous.get("/v1/me", headers=headers), 401)

    def test_which_cookie_depends_on_where_the_page_came_from(self):
        secure = self.sign_in(Origin="https://keys.example.com")
        self.expect(secure, 201)
        self.assertRegex(secure.header("Set-Cookie"), r"^__Host-keyledger=.*; Secure$")
        headers = CONSOLE | {"Cookie": cookie_of(secure)}
        self.expect(self.anonymous.get("/v1/session", headers=headers))
        self.expect(self.sign_in(Origin="http://localhost:8470"), 201)
        refused = self.sign_in(Origin="http://keys.example.com")
        self.assertIn("HTTPS", self.problem(refused, 400)["errors"][0]["detail"])

    def test_signing_out_ends_the_session(self):
        headers = self.session()
        out = self.anonymous.request("DELETE", "/v1/session", headers=headers)
        self.assertEqual(out.status, 204, out)
        self.assertIn("Max-Age=0", out.header("Set-Cookie"))
        self.problem(self.anonymous.get("/v1/session", headers=headers), 401)
        self.problem(self.root.get("/v1/session"), 404)  # a key by itself is no session

    def test_a_session_ends_with_any_change_of_its_key(self):
        for change in ("suspend", "revoke", "rotate"):
            with self.subTest(change):
                admin = self.admin(["keys:read", "workspaces:read"])
                headers = self.session(client=self.server.client(admin.token))
                self.expect(self.anonymous.get("/v1/workspaces", headers=headers))
                self.act(admin.id, change)
                self.problem(self.anonymous.get("/v1/workspaces", headers=headers), 401)

    def test_a_session_has_no_more_rights_than_its_key(self):
        home, other = self.workspace(), self.workspace()
        admin = self.admin(["keys:read", "keys:write"], resource={"kind": "workspace", "id": home})
        client = self.server.client(admin.token)
        made = self.expect(self.sign_in(client), 201)
        self.assertEqual(made["workspace"], home)
        headers = self.session(client=client)
        self.expect(self.anonymous.get(f"/v1/workspaces/{home}/keys", headers=headers))
        self.problem(self.anonymous.get(f"/v1/workspaces/{other}/keys", headers=headers), 403)
        self.problem(self.anonymous.get("/v1/events", headers=headers), 403)
        self.problem(self.sign_in(self.server.client(self.key(home).token)), 403)
        self.problem(self.sign_in(self.anonymous), 401)

    def test_a_link_signs_in_once_and_does_nothing_else(self):
        link = self.expect(self.sign_in(body={"link": True}), 201)
        self.assertTrue(link["path"].startswith("/console/"))
        holder = self.server.client(link["code"])
        self.problem(holder.get("/v1/workspaces"), 403)
        self.problem(self.sign_in(holder, {"link": True}), 403)
        self.assertEqual(self.expect(self.sign_in(holder, {"person": "Leo"}), 201)["person"], "Leo")
        self.problem(self.sign_in(holder), 401)

    def test_lists_of_keys_leave_sessions_out(self):
        made = self.expect(self.sign_in(), 201)["id"]
        path = "/v1/workspaces/system/keys?limit=1000"
        self.assertNotIn(made, {key["id"] for key in self.root.get(path).json["items"]})
        sessions = self.root.get(path + "&sessions=true").json["items"]
        self.assertIn(made, {key["id"] for key in sessions})
        self.assertEqual({key["resource"]["kind"] for key in sessions} - {"session", "link"}, set())

    def test_the_body_is_checked(self):
        for body, pointer in (
            ({"person": 5}, "/person"),
            ({"link": "yes"}, "/link"),
            ({"expiresIn": "13h"}, "/expiresIn"),
            ({"x": 1}, "/x"),
        ):
            with self.subTest(body=body):
                self.blames(self.sign_in(body=body), pointer)


class InACluster(ClusterCase):
    def test_a_session_holds_on_all_nodes_and_ends_on_all(self):
        leader = self.cluster.wait_for_leader()
        answer = leader.root().post("/v1/sessions", {})
        self.expect(answer, 201)
        headers = CONSOLE | {"Cookie": "__Host-keyledger=" + cookie_of(answer).split("=", 1)[1]}
        self.cluster.wait_until_applied()
        clients = [node.client() for node in self.cluster.nodes]
        for client in clients:
            self.expect(client.get("/v1/session", headers=headers))
        out = clients[-1].request("DELETE", "/v1/session", headers=headers)
        self.assertEqual(out.status, 204, out)
        self.cluster.wait_until_applied()
        for client in clients:
            self.assertEqual(client.get("/v1/session", headers=headers).status, 401)

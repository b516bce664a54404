"""/v1/ext-authz: the same for Envoy, whose path ends with the client's own."""

from harness.cases import LedgerCase, made_up_token
from harness.light_edge import EdgeCase

from checks.test_authorize import IDENTITY, bearer


class ExtAuthz(LedgerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.home = cls("workspace").workspace()

    def ask(self, rest, token=None, method="GET", **named):
        headers = bearer(token) if token else {}
        return self.anonymous.request(
            method, f"/v1/ext-authz/{self.home}{rest}", headers=headers, **named
        )

    def test_the_clients_path_is_not_read(self):
        token = self.key(self.home, scopes=["a:read"]).token
        for original in (
            "",
            "api/v1/leads",
            "api?scopes=b:write",
            "_/x/_/y",
            "../../etc",
            "a//b/./c",
            "%2F%zz%00",
            "~!$&'()*+,;=:@",
            "b:write/_/",
        ):
            with self.subTest(original):
                answer = self.ask("/a:read/_/" + original, token)
                self.assertEqual(
                    (answer.status, answer.header("Content-Length")), (200, "0"), answer
                )
                for name in IDENTITY:
                    self.assertIsNotNone(answer.header(name), name)
                denial = self.ask("/b:write/_/" + original, token)
                self.assertEqual(
                    (denial.status, denial.header("X-Keyledger-Code")), (403, "insufficient_scope")
                )

    def test_a_dash_asks_for_no_scope(self):
        answer = self.ask("/-/_/anything", self.key(self.home).token)
        self.assertEqual(answer.status, 200, answer)

    def test_without_the_mark_nothing_is_found(self):
        token = self.key(self.home, scopes=["*"]).token
        for rest in ("", "/", "/a:read", "/-", "/a:read/_x/y", "/a:read/x/y"):
            with self.subTest(rest):
                self.assertIn(self.ask(rest, token).status, (400, 404))

    def test_a_denial_is_like_that_of_authorize(self):
        answer = self.ask("/-/_/x")
        self.assertEqual((answer.status, answer.header("X-Keyledger-Code")), (401, "missing"))
        self.assertEqual(answer.header("Cache-Control"), "no-store")
        self.assertRegex(answer.header("WWW-Authenticate"), r"^Bearer\b")
        self.problem(answer, 401)

    def test_the_clients_method_and_body_do_not_matter(self):
        token = self.key(self.home).token
        for method in ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "PROPFIND"):
            with self.subTest(method):
                body = None if method in ("GET", "HEAD") else b"{not json"
                self.assertEqual(self.ask("/-/_/x", token, method, body=body).status, 200)


class HiddenCodes(EdgeCase):
    def headers(self, server, path, token, status):
        answer = server.client().get(path, headers=bearer(token))
        self.assertEqual(answer.status, status, answer)
        return set(answer.headers.keys())

    def test_the_headers_of_a_denial_tell_no_more_than_its_body(self):
        private = {"X-Keyledger-Code", "X-Ledger-Seq"}
        limits = {"rateLimit": {"limit": 9, "window": "1d"}, "quota": {"limit": 1}}
        for body, shown in (({"{code}": "{message}"}, set()), ({"a": ["is {code}"]}, private)):
            home = self.workspace(errors={"contentType": "application/json", "body": body})
            revoked, spent = (self.key(home, scopes=["a:read"], **limits) for _ in range(2))
            self.act(revoked.id, "revoke")
            read, write = (f"/v1/ext-authz/{home}/a:{verb}/_/" for verb in ("read", "write"))
            self.headers(self.server, read, spent.token, 200)
            for server in (self.server, self.edge(self.group(home))):
                unknown = self.headers(server, read, made_up_token(), 401)
                self.assertEqual(unknown & private, shown)
                known = self.headers(server, read, revoked.token, 401)
                self.assertEqual(known, unknown)
                self.assertEqual(self.headers(server, write, spent.token, 403) & private, shown)
                self.assertEqual(self.headers(server, read, spent.token, 429) & private, shown)
                # nginx needs the code to fetch the body.
                for_nginx = self.headers(server, f"/v1/authorize/{home}", revoked.token, 401)
                self.assertLessEqual(private, for_nginx)
                self.assertNotIn("RateLimit", for_nginx)
                asked = {"token": revoked.token, "workspace": home, "answer": True}
                for_library = self.expect(server.client().post("/v1/verify", asked))["answer"]
                self.assertNotIn("RateLimit", for_library["headers"])

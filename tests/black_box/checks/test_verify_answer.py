"""POST /v1/verify with "answer": true returns what /v1/authorize would send."""

from harness.cases import made_up_token, seconds_of, with_wrong_checksum
from harness.program import eventually
from limits.limit_cases import LimitCase, listed_limits, once, quota, rate

from checks.test_error_dialects import NESTED

ORIGIN = "https://shop.example.com"
REQUEST_ID = {"X-Request-Id": "request-7"}
# Headers that belong to the server's own response, not to the verdict.
TRANSPORT = {"date", "content-length", "x-request-id", "x-ledger-seq"}
LIMIT_HEADERS = {
    *("X-RateLimit-Limit", "X-RateLimit-Remaining", "X-RateLimit-Reset"),
    *("RateLimit", "RateLimit-Policy"),
}


class Answers(LimitCase):
    def ask(self, token, **fields):
        body = {"token": token, "answer": True} | fields
        return self.expect(self.anonymous.post("/v1/verify", body, headers=REQUEST_ID))

    def denied_tokens(self):
        """(code, token) for all denials that authorize can give when asked for the scope a:b."""

        def key(**fields):
            return self.key(self.home, **{"scopes": ["a:b"]} | fields)

        keys = [
            ("revoked", key()),
            ("suspended", key()),
            ("pending", key(notBefore="1h")),
            ("wrong_workspace", self.key(self.workspace())),
            ("ip_not_allowed", key(allowedIps=["192.0.2.1"])),
            ("origin_not_allowed", key(allowedOrigins=["https://other.example"])),
            ("wrong_resource", key(resource={"kind": "agent", "id": "1"})),
            ("insufficient_scope", key(scopes=[], allowedOrigins=[ORIGIN])),
            ("rate_limited", key(rateLimit=rate(1), quota=quota(9, "month"))),
            ("rate_limited", key(account=self.account(rateLimit=rate(1)).id)),
            ("quota_exceeded", key(rateLimit=rate(9), quota=quota(1, "month"))),
            ("quota_exceeded", key(account=self.account(quota=quota(1)).id)),
            ("expired", key(expiresAt="1s")),
        ]
        self.act(keys[0][1].id, "revoke")
        self.act(keys[1][1].id, "suspend")
        for _, limited in keys[-5:-1]:
            self.spend(limited)
        self.clock.move_past(seconds_of(keys[-1][1].document["expiresAt"]))
        return [(code, key.token) for code, key in keys] + [
            ("missing", ""),
            ("malformed", with_wrong_checksum(made_up_token())),
            ("unknown", made_up_token()),
        ]

    def authorized(self, token, origin):
        headers = REQUEST_ID | ({"X-Api-Key": token} if token else {})
        headers |= {"Origin": origin} if origin else {}
        sent = self.anonymous.get(f"/v1/authorize/{self.home}/a:b", headers=headers)
        headers = {k: v for k, v in sent.headers.items() if k.lower() not in TRANSPORT}
        return {"status": sent.status, "headers": headers, "body": sent.body.decode()}

    def assert_same_as_authorize(self, code, token, origin):
        fields = {"workspace": self.home, "scopes": ["a:b"], "ip": "127.0.0.1"}
        fields |= {"origin": origin} if origin else {}

        def within_one_second():
            """Headers count the seconds until a reset."""
            before, verdict = self.authorized(token, origin), self.ask(token, **fields)
            return before == self.authorized(token, origin) and (before, verdict)

        sent, verdict = eventually(within_one_second, what="two equal answers of authorize")
        self.assertEqual(verdict["code"], code)
        self.assertEqual(verdict["answer"], sent)

    def test_every_denial_equals_that_of_authorize(self):
        tokens = self.denied_tokens()
        for dialect in ({}, {"locale": "es"}, {"errors": NESTED}):
            self.expect(self.root.patch(f"/v1/workspaces/{self.home}", dialect))
            for code, token in tokens:
                for origin in (ORIGIN, None):
                    if code != "insufficient_scope" or origin:
                        with self.subTest(code=code, dialect=list(dialect), origin=origin):
                            self.assert_same_as_authorize(code, token, origin)

    def test_a_wrong_environment_has_the_body_of_the_errors_route(self):
        self.home = self.workspace(errors=NESTED)
        answer = self.ask(self.key(self.home).token, environment="test")["answer"]
        shown = self.anonymous.get(f"/v1/errors/{self.home}/wrong_environment", headers=REQUEST_ID)
        self.assertEqual((answer["status"], answer["body"]), (403, shown.body.decode()))

    def test_the_dialect_is_the_named_workspaces_else_the_keys_else_the_default(self):
        custom = self.workspace(errors=NESTED)
        token = self.key(custom).token
        for asked, fields, content_type in (
            (token, {"scopes": ["a:b"]}, NESTED["contentType"]),
            (token, {"workspace": self.home}, "application/problem+json"),
            (made_up_token(), {"workspace": custom}, NESTED["contentType"]),
            (made_up_token(), {}, "application/problem+json"),
            ("", {}, "application/problem+json"),
        ):
            headers = self.ask(asked, **fields)["answer"]["headers"]
            self.assertEqual(headers["Content-Type"], content_type)

    def test_a_valid_key_gets_its_name_expiry_and_limit_headers(self):
        account = self.account(quota=quota(50))
        fields = {"rateLimit": rate(9), "account": account.id, "expiresAt": "1d"}
        key = self.limited(20, name='Añil "1"', metadata={"plan": "gold"}, **fields)
        verdict = self.ask(key.token, cost=3)
        for name in ("name", "expiresAt", "metadata"):
            self.assertEqual(verdict[name], key.document[name])
        answer = verdict["answer"]
        self.assertEqual((answer["status"], answer["body"]), (200, ""))
        self.assertEqual(set(answer["headers"]), LIMIT_HEADERS)
        left = listed_limits(answer["headers"]["RateLimit"])
        self.assertEqual(
            {k: v["r"] for k, v in left.items()}, {"default": 8, "quota": 17, "account-quota": 47}
        )
        sent = self.authorize(key)
        for name in ("RateLimit-Policy", "X-RateLimit-Limit", "X-RateLimit-Reset"):
            self.assertEqual(answer["headers"][name], sent.header(name))
        plain = self.ask(self.key(self.home).token)
        self.assertEqual(plain["answer"], {"status": 200, "headers": {}, "body": ""})
        self.assertIsNone(plain["expiresAt"])

    def test_only_a_known_key_has_a_name_and_only_when_asked(self):
        key = self.key(self.home, name="Website")
        self.assertEqual(self.ask(key.token, scopes=["a:b"])["name"], "Website")
        self.assertNotIn("name", self.ask(made_up_token()))
        for verdict in (self.verify(key.token), self.verify(key.token, answer=False)):
            self.assertFalse({"answer", "name", "expiresAt"} & set(verdict))
        self.assertEqual(self.code(""), "malformed")

    def test_a_caller_bound_to_a_workspace_learns_nothing_about_other_keys(self):
        other = self.key(self.workspace(errors=NESTED), name="Secret project")
        bound = self.admin(["keys:verify"], resource={"kind": "workspace", "id": self.home})
        verdict = self.verify(other.token, self.server.client(bound.token), answer=True)
        self.assertFalse(verdict["valid"])
        self.assertNotIn("name", verdict)
        self.assertEqual(verdict["answer"]["headers"]["Content-Type"], "application/problem+json")

    def test_a_cost_above_the_limit_has_no_retry_after(self):
        answer = self.ask(self.limited(5, "month").token, cost=6)["answer"]
        self.assertEqual(answer["status"], 429)
        self.assertNotIn("Retry-After", answer["headers"])

    def test_a_repeated_check_has_an_answer_and_takes_once(self):
        key = self.limited(20)
        body = {"token": key.token, "cost": 5, "answer": True}
        first, again = (self.anonymous.post("/v1/verify", body, headers=once("a")) for _ in "12")
        self.assertEqual(again.json, first.json)
        self.assertEqual(again.json["answer"]["headers"]["RateLimit"], '"quota";r=15')

    def test_bad_requests(self):
        body = {"token": self.limited(5).token, "answer": True}
        self.problem(self.anonymous.post("/v1/verify", body | {"workspace": "nowhere"}), 404)
        for value in ("true", 1, {}):
            self.blames(self.anonymous.post("/v1/verify", body | {"answer": value}), "/answer")
        self.assertEqual(self.verify(body["token"])["quota"]["remaining"], 4)

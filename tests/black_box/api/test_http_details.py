"""Small print of HTTP that clients, proxies and caches rely on: RFC 6750, 9110 and 9457."""

import email.utils
import json
import time
import urllib.parse

from harness.cases import LedgerCase
from harness.program import eventually


class HttpDetails(LedgerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.home = cls("workspace").workspace()

    def test_403_says_which_scope_the_caller_lacks(self):
        reader = self.admin(["workspaces:read"])
        path = f"/v1/workspaces/{self.home}/keys"
        answer = self.anonymous.get(path, token=reader.token)
        self.problem(answer, 403, "forbidden")
        self.assertEqual(
            answer.header("WWW-Authenticate"),
            'Bearer realm="keyledger", error="insufficient_scope", scope="keys:read"',
        )
        answer = self.anonymous.post("/v1/verify", {"token": "x"}, token=reader.token)
        self.assertIn('scope="keys:verify"', answer.header("WWW-Authenticate"))
        bound = self.admin(["*"], resource={"kind": "workspace", "id": "system"})
        answer = self.anonymous.get(path, token=bound.token)
        self.problem(answer, 403, "forbidden")
        self.assertIn('error="insufficient_scope"', answer.header("WWW-Authenticate"))

    def test_403_of_a_gateway_has_a_challenge(self):
        key = self.key(self.home, scopes=["a:read"], allowedIps=["127.0.0.0/8"])
        path = f"/v1/authorize/{self.home}/a:write"
        answer = self.anonymous.get(path, headers={"X-Api-Key": key.token})
        self.problem(answer, 403)
        challenge = f'Bearer realm="{self.home}"'
        self.assertEqual(
            answer.header("WWW-Authenticate"), challenge + ', error="insufficient_scope"'
        )
        # No scope would help here.
        key = self.key(self.home, allowedIps=["192.0.2.0/24"])
        answer = self.anonymous.get(f"/v1/authorize/{self.home}", headers={"X-Api-Key": key.token})
        self.problem(answer, 403)
        self.assertEqual(answer.header("WWW-Authenticate"), challenge)

    def test_what_is_negotiated_says_by_which_header(self):
        for path in ("/v1/ledger/entries/0", "/v1/events?limit=1"):
            for accept in ("application/json", "*/*"):
                answer = self.root.get(path, headers={"Accept": accept})
                self.assertEqual(answer.status, 200, answer)
                self.assertEqual(answer.header("Vary"), "Accept")
        self.assertIn("Accept-Language", self.root.get("/v1/nowhere").header("Vary"))

    def test_the_colon_before_a_verb_may_be_escaped(self):
        key = self.key(self.home)
        segment = urllib.parse.quote(f"{key.id}:revoke", safe="")
        self.assertIn("%3A", segment)
        self.expect(self.root.post(f"/v1/keys/{segment}"))
        self.assertEqual(self.code(key.token), "revoked")
        self.expect(self.root.post("/v1/tokens%3afind", {"tokens": [key.token]}))

    def test_the_path_of_a_tile_may_be_escaped_as_one_segment(self):
        def covered():
            return self.anonymous.get("/tile/0/000.p/1").status == 200

        eventually(covered, what="a tile")
        plain = self.anonymous.get("/tile/0/000.p/1")
        self.assertEqual(self.anonymous.get("/tile/0%2F000.p%2F1").body, plain.body)

    def test_if_match_may_list_several_revisions(self):
        key = self.key(self.home)
        path = f"/v1/keys/{key.id}"

        def rename(name, condition):
            return self.root.patch(path, {"name": name}, headers={"If-Match": condition})

        self.expect(rename("x", '"1", "9"'))  # the key is at 2 now
        self.problem(rename("y", '"1", "9"'), 412, "precondition_failed")
        self.expect(rename("y", '"9" , "2"'))
        # The limit is merged with what the key has: that too holds for the revision that is there.
        limit = {"rateLimit": {"limit": 5, "window": "1m"}}
        self.expect(self.root.patch(path, limit, headers={"If-Match": '"3","4"'}))
        self.expect(
            self.root.patch(path, {"rateLimit": {"limit": 6}}, headers={"If-Match": '"3","4"'})
        )
        self.assertEqual(self.document(key.id)["rateLimit"], {"limit": 6, "window": "1m"})
        workspace = self.workspace()
        answer = self.root.patch(
            f"/v1/workspaces/{workspace}", {"name": "y"}, headers={"If-Match": '"7", "1"'}
        )
        self.expect(answer)

    def test_a_weak_tag_matches_nothing(self):
        key = self.key(self.home)
        for condition in ('W/"1"', 'W/"1", "9"', '"other"'):
            answer = self.root.patch(
                f"/v1/keys/{key.id}", {"name": "x"}, headers={"If-Match": condition}
            )
            self.problem(answer, 412, "precondition_failed")
        self.expect(self.root.post(f"/v1/keys/{key.id}:revoke", headers={"If-Match": 'W/"1", "1"'}))

    def test_a_later_minor_version_is_answered(self):
        with self.raw() as connection:
            connection.send(b"GET /livez HTTP/1.2\r\nHost: x\r\n\r\n")
            self.assertEqual(connection.answer().status, 200)

    def test_blanks_may_stand_around_the_semicolon_of_a_content_type(self):
        key = self.key(self.home)
        json_type = "application/json ; charset=utf-8"
        for method, path, body in (
            ("POST", "/v1/verify", {"token": key.token}),
            ("POST", "/v1/tokens:find", {"tokens": [key.token]}),
            ("PATCH", f"/v1/keys/{key.id}", {"name": "x"}),
        ):
            answer = self.root.request(method, path, body, content_type=json_type)
            self.expect(answer)
        answer = self.root.patch(
            f"/v1/keys/{key.id}",
            {"name": "y"},
            content_type="application/merge-patch+json\t;charset=utf-8",
        )
        self.expect(answer)
        form = urllib.parse.urlencode({"token": key.token}).encode()
        answer = self.root.post(
            "/v1/introspect", form, content_type="application/x-www-form-urlencoded ; a=b"
        )
        self.assertTrue(self.expect(answer)["active"])

    def test_an_empty_cursor_is_the_first_page(self):
        key = self.key(self.home)
        for path in (
            "/v1/workspaces",
            f"/v1/workspaces/{self.home}/keys",
            f"/v1/keys/{key.id}/events",
            f"/v1/keys/{key.id}/usage",
            "/v1/events",
            "/v1/access",
        ):
            with self.subTest(path):
                first = self.expect(self.root.get(f"{path}?limit=1"))
                same = self.expect(self.root.get(f"{path}?limit=1&cursor="))
                self.assertEqual(first["items"], same["items"])
                self.problem(self.root.get(f"{path}?cursor=x"), 400, "invalid_request")

    def test_a_whole_number_may_be_written_with_a_fraction(self):
        key = self.key(self.home, quota={"limit": 10})
        body = json.dumps({"token": key.token, "cost": 4}).replace("4}", "4.0}").encode()
        verdict = self.expect(self.anonymous.post("/v1/verify", body))
        self.assertEqual(verdict["quota"]["remaining"], 6)


class FullListener(LedgerCase):
    arguments = ("--limits-connections-max", "2")

    def test_who_is_turned_away_is_told_the_time(self):
        # One is the test's own client, which keeps its connection.
        self.assertEqual(self.anonymous.get("/livez").status, 200)
        with self.raw() as other:
            other.send(b"GET /livez HTTP/1.1\r\nHost: x\r\n\r\n")
            self.assertEqual(other.answer().status, 200)
            with self.raw() as refused:
                answer = refused.answer()
        self.problem(answer, 503, "unavailable")
        date = email.utils.parsedate_to_datetime(answer.header("Date")).timestamp()
        self.assertLess(abs(date - time.time()), 60)

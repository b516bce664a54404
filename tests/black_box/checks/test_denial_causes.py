"""A denial names its cause, as far as the workspace's contract allows."""

import json
from typing import Any

from harness.batches import ask_batch
from harness.cases import Key, made_up_token
from harness.client import Client
from harness.cluster import STEADY_ELECTION
from harness.derived import DERIVING, derive
from harness.light_edge import LightEdge, make_group
from harness.moved_clock import HOUR
from harness.program import eventually, run_program
from limits.limit_cases import LimitCase, quota, rate

INVALID = "Invalid or missing API key"
HIDING = {"contentType": "application/json", "body": {"detail": "{message}"}}
SAME_ID = {"X-Request-Id": "one"}


class CauseCase(LimitCase):
    election = STEADY_ELECTION

    def setUp(self) -> None:
        self.home = self.workspace(meters={"emails": {"scopes": ["mail:send"]}}, **DERIVING)
        self.path = f"/v1/workspaces/{self.home}"

    def customers_key(self, owner: str, plan: Any = None, **fields: Any) -> Key:
        if plan is not None:
            self.expect(self.root.post(f"{self.path}/plans", {"slug": owner} | plan), 201)
            fields["plan"] = owner
        self.expect(self.root.put(f"{self.path}/customers/{owner}", fields), 201)
        return self.key(self.home, owner=owner, scopes=["a:read", "a:write", "mail:send"])

    def suspended(self, owner: str) -> Key:
        key = self.customers_key(owner)
        self.expect(self.root.post(f"{self.path}/customers/{owner}:suspend", {}))
        return key

    def edge_client(self) -> Client:
        group = make_group(self.server, self.home, [self.home])
        edge = LightEdge(self.server, group, environment=self.server.environment)
        self.addCleanup(edge.close)
        self.addCleanup(edge.start().stop)
        client = edge.client()
        self.addCleanup(client.close)
        return client

    def said(
        self, token: str, scopes: str = "a:read", client: Client | None = None, cost: int = 1
    ) -> str:
        """The message of a denial, which must be the same on every route."""
        client = client or self.anonymous
        headers = SAME_ID | {"X-Api-Key": token}
        asked = headers | {"X-Keyledger-Want-Cause": "true"}
        route = ("" if cost == 1 else f"cost={cost}/") + f"{self.home}/{scopes}"
        denial = client.get(f"/v1/authorize/{route}", headers=asked)
        cause = {"X-Keyledger-Cause": denial.header("X-Keyledger-Cause") or ""}
        errors = f"/v1/errors/{self.home}/{denial.header('X-Keyledger-Code')}"
        self.assertEqual(client.get(errors, headers=SAME_ID | cause).body, denial.body)
        envoy = client.get(f"/v1/ext-authz/{route}/_/path", headers=headers)
        self.assertEqual((envoy.body, envoy.header("X-Keyledger-Cause")), (denial.body, None))
        body = {"token": token, "workspace": self.home, "scopes": scopes.split(","), "answer": True}
        body["cost"] = cost
        for verdict in (client.post("/v1/verify", body), *ask_batch(client, [body])):
            detail = json.loads(verdict.json["answer"]["body"])["detail"]
            self.assertEqual(detail, denial.json["detail"])
        return denial.json["detail"]

    def told_itself(self, token: str) -> str:
        answer = self.anonymous.get("/v1/me", token=token)
        return self.problem(answer, 401, "unauthenticated")["detail"]


class Causes(CauseCase):
    def test_a_body_without_a_message_names_no_cause(self) -> None:
        key = self.suspended("ada")
        self.expect(self.root.patch(self.path, {"errors": HIDING | {"body": {"code": "{code}"}}}))
        headers = {"X-Api-Key": key.token, "X-Keyledger-Want-Cause": "true"}
        denial = self.anonymous.get(f"/v1/authorize/{self.home}/a:read", headers=headers)
        self.assertEqual((denial.status, denial.header("X-Keyledger-Cause")), (401, None))
        self.assertEqual(self.told_itself(key.token), self.told_itself(made_up_token()))

    def test_a_401_says_whether_the_key_or_its_account_has_stopped(self) -> None:
        paused, both = self.key(self.home), self.suspended("both")
        for key in (paused, both):
            self.act(key.id, "suspend")
        cases = [
            (paused, "This API key is suspended"),
            (both, "This API key is suspended"),
            (self.suspended("late"), "Your account is suspended"),
            (self.key(self.home, notBefore="9d"), "This API key is not valid yet"),
            (self.key(self.home, expiresAt="1h"), "This API key has expired"),
            (
                self.customers_key("trial", expiresAt="1h"),
                "Your account's trial or subscription has ended",
            ),
        ]
        self.clock.move(2 * HOUR)
        for key, text in cases:
            with self.subTest(text):
                self.assertEqual([self.said(key.token), self.told_itself(key.token)], [text] * 2)

    def test_a_token_that_has_ended_for_good_learns_nothing(self) -> None:
        revoked, rotated = self.suspended("ada"), self.suspended("bo")
        closed = self.customers_key("cy")
        self.act(revoked.id, "revoke")
        self.act(rotated.id, "rotate")
        self.expect(self.root.post(f"{self.path}/customers/cy:close", {}))
        unknown = self.told_itself(made_up_token())
        for token in (made_up_token(), revoked.token, rotated.token, closed.token):
            self.assertEqual([self.said(token), self.told_itself(token)], [INVALID, unknown])

    def test_a_derived_token_and_another_workspace_learn_nothing_about_the_customer(self) -> None:
        key = self.customers_key("ada", expiresAt="10m")
        token = derive(self.anonymous, key)
        self.clock.move(700)
        self.assertEqual(self.said(token), "This token has expired")
        self.expect(self.root.post(f"{self.path}/customers/ada:suspend", {}))
        self.assertEqual(self.said(token), "This API key is suspended")
        self.home = self.workspace()
        self.assertEqual(self.said(key.token), "This API key is suspended")

    def test_a_403_names_the_scopes_and_the_plan_that_withholds_them(self) -> None:
        key = self.customers_key("ada", {"scopes": ["a:read", "b:*"]})
        for scopes, text in (
            ("a:read,b:read,b:write", "This API key lacks a required scope: b:read, b:write"),
            ("a:write,b:read", "Your plan does not include a required scope: a:write"),
        ):
            self.assertEqual(self.said(key.token, scopes), text)
        many = [f"b:{letter * 100}" for letter in "abcde"]
        self.assertTrue(self.said(key.token, ",".join(many)).endswith(f"{many[1]}, ..."))

    def test_a_429_says_whose_limit_it_is(self) -> None:
        monthly = {"kind": "quota", "meter": "emails", "limit": 1, "window": "month"}
        burst = {"kind": "rate", "meter": "checks", "limit": 1, "window": "1d"}
        of_account = "Too many requests from your account; try again later"
        self.clock.begin_window(HOUR)
        for key, text in (
            (self.limited(1, scopes=["mail:send"]), "The quota of this API key is used up"),
            (self.customers_key("ada", quota=quota(1)), "The quota of your account is used up"),
            (
                self.customers_key("bo", {"namedLimits": {"monthly": monthly}}),
                "A quota of your account is used up: monthly (emails)",
            ),
            (self.customers_key("cy", rateLimit=rate(1)), of_account),
            (self.customers_key("di", {"namedLimits": {"burst": burst}}), of_account),
            (
                self.customers_key("ed", {"namedLimits": {"burst": burst | {"per": "key"}}}),
                "Too many requests; try again later",
            ),
        ):
            with self.subTest(text):
                self.assertEqual(self.code(key.token, scopes=["mail:send"]), "valid")
                self.assertEqual(self.said(key.token, "mail:send"), text)

    def test_a_request_that_is_too_large_does_not_call_the_quota_used_up(self) -> None:
        monthly = {"kind": "quota", "meter": "emails", "limit": 40, "window": "never"}
        plan = {"namedLimits": {"monthly": monthly | {"overage": 60}}}
        cases = (
            (self.limited(100, scopes=["mail:send"]), "this API key's quota"),
            (self.customers_key("ada", quota=quota(100)), "your account's quota"),
            (self.customers_key("bo", plan), "a quota of your account: monthly (emails)"),
        )
        edge = self.edge_client()
        for key, whose in cases:
            with self.subTest(whose):
                text = f"This request needs more than is left of {whose}"
                self.assertEqual(self.code(key.token, scopes=["mail:send"], cost=50), "valid")
                for client in (self.anonymous, edge):
                    self.assertEqual(self.said(key.token, "mail:send", client, cost=51), text)
                self.assertEqual(self.code(key.token, scopes=["mail:send"], cost=50), "valid")
                self.assertIn("used up", self.said(key.token, "mail:send", cost=51))
        self.expect(self.root.patch(self.path, {"errors": HIDING | {"messages": {"429": "Pay"}}}))
        self.assertEqual(self.said(self.limited(9, scopes=["a:read"]).token, cost=10), "Pay")

    def test_a_request_that_can_never_fit_is_not_told_to_retry(self) -> None:
        burst = {"kind": "rate", "meter": "emails", "limit": 30, "window": "1d"}
        text = (
            "This request is larger than a whole rate limit, so waiting won't help: "
            "burst (30 emails/1d)"
        )
        self.clock.begin_window(HOUR)
        shared = self.customers_key("ada", {"namedLimits": {"burst": burst}})
        # The customer's `rateLimit` denies this one first, once it is used up.
        plan = {"namedLimits": {"burst": burst | {"per": "key"}}, "rateLimit": rate(1)}
        own = self.customers_key("bo", plan)
        self.assertEqual(self.code(own.token), "valid")
        for client in (self.anonymous, self.edge_client()):
            for key in (shared, own):
                self.assertEqual(self.said(key.token, "mail:send", client, cost=31), text)
                path = f"/v1/authorize/cost=31/{self.home}/mail:send"
                denial = client.get(path, headers={"X-Api-Key": key.token})
                shown = [denial.header(name) for name in ("X-Keyledger-Code", "Retry-After")]
                self.assertEqual((denial.status, shown), (429, ["rate_limited", None]))
        self.assertEqual(self.code(shared.token, scopes=["mail:send"], cost=30), "valid")
        self.assertIn("try again later", self.said(shared.token, "mail:send", cost=30))

    def test_the_workspace_chooses_the_language_and_its_own_words_win(self) -> None:
        suspended, spent = self.suspended("ada"), self.customers_key("bo", quota=quota(1))
        self.spend(spent)
        unknown = self.told_itself(made_up_token())
        own = {"body": {"code": "{code}"}, "messages": {"401": "No", "quota_exceeded": "Pay"}}
        for change, texts in (
            ({"locale": "es"}, ["Su cuenta está suspendida", "La cuota de su cuenta se agotó"]),
            ({"locale": "en", "errors": HIDING}, [INVALID, "The quota of your account is used up"]),
            ({"errors": own | {"body": HIDING["body"] | own["body"]}}, ["No", "Pay"]),
        ):
            self.expect(self.root.patch(self.path, change))
            self.assertEqual([self.said(key.token) for key in (suspended, spent)], texts)
            if "errors" in change:
                self.assertEqual(self.told_itself(suspended.token), unknown)

    def test_the_errors_route_ignores_a_cause_that_does_not_fit(self) -> None:
        def detail(code: str, cause: str) -> str:
            headers = {"X-Keyledger-Cause": cause}
            return self.anonymous.get(f"/v1/errors/{self.home}/{code}", headers=headers).json[
                "detail"
            ]

        plain = "This API key lacks a required scope"
        self.assertEqual(detail("revoked", "account_suspended"), INVALID)
        for cause in ("nonsense", "account_quota", "key_scope", "key_scope " + "a" * 400):
            self.assertEqual(detail("insufficient_scope", cause), plain)
        self.assertEqual(detail("insufficient_scope", 'key_scope "\\'), plain + ': "\\')

    def test_a_light_edge_says_the_same(self) -> None:
        suspended, spent = self.suspended("ada"), self.customers_key("bo", quota=quota(1))
        trial = self.customers_key("cy", expiresAt="1m")
        self.spend(spent)
        self.clock.move(90)
        client = self.edge_client()
        for key, scopes in ((suspended, "a:b"), (spent, "a:read"), (spent, "a:b"), (trial, "a:b")):
            self.assertEqual(self.said(key.token, scopes, client), self.said(key.token, scopes))

    def test_a_weak_administrator_key_is_told_the_scope(self) -> None:
        weak = self.admin(["events:read"]).token
        for answer, words in (
            (self.root.get(f"{self.path}/keys", token=weak), "scope: keys:read."),
            (
                self.root.post("/v1/verify", {"token": "x"}, token=weak),
                "scope: keys:verify or keys:check.",
            ),
            (
                self.root.get(f"{self.path}/keys", token=weak, headers={"Accept-Language": "es"}),
                "permiso necesario: keys:read.",
            ),
        ):
            self.assertIn(words, self.problem(answer, 403, "forbidden")["detail"])


class Explanations(CauseCase):
    def explained(self, key: Key, query: str = "") -> Any:
        return self.document(key.id, f"/explanation?{query}")

    def printed(self, key: Key, *arguments: str) -> str:
        url = f"http://{self.server.host}:{self.server.port}"
        environment = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
        done = run_program("explain", key.id, "-o", "table", *arguments, environment=environment)
        self.assertEqual(done.returncode, 0, done)
        return done.stdout

    def test_a_full_rate_window_denies_the_explained_check_too(self) -> None:
        self.clock.begin_window(HOUR)
        limit = {"limit": 2, "window": "1m"}
        burst = {"kind": "rate", "meter": "cost"} | limit
        for key in (
            self.key(self.home, rateLimit=limit),
            self.customers_key("ada", rateLimit=limit),
            self.customers_key("bo", {"namedLimits": {"burst": burst}}),
        ):
            self.spend(key)
            self.assertIn("valid (by this node's count of the rate limits)", self.printed(key))
            self.assertIn("1 left in this window", self.printed(key))
            self.spend(key)
            self.assertEqual(self.explained(key)["code"], "rate_limited")
            self.assertEqual(self.explained(key, "at=+1s")["code"], "valid")
            self.assertEqual(self.code(key.token), "rate_limited")
        self.clock.move(60)
        eventually(lambda: self.explained(key).get("recentDenials") == {"rate_limited": 1})
        self.assertIn("exceeded a rate limit in the last 5 minutes: 1\n", self.printed(key))
        self.clock.move(400)
        self.assertNotIn("recentDenials", self.explained(key))

    def test_a_spent_meter_comes_first_and_names_the_cap_if_that_is_the_cause(self) -> None:
        monthly = {"kind": "quota", "meter": "emails", "limit": 10, "window": "never"}
        plan = {"namedLimits": {"monthly": monthly | {"overage": 50}}}
        key = self.customers_key("ada", plan, overageCaps={"emails": 5})
        self.assertIn(": valid\n", self.printed(key))
        self.assertEqual(self.code(key.token, meters={"emails": 15}), "valid")
        self.assertEqual(self.code(key.token, meters={"emails": 1}), "quota_exceeded")
        denied = "checks that use the meter emails are denied, because"
        capped = "the customer's own cap allows an overage of only 5 on the quota monthly"
        self.assertIn(f"Z: {denied} {capped}.\nOther checks are valid", self.printed(key))
        self.assertIn(f"Z: quota_exceeded, because {capped}\n", self.printed(key, "--meter=emails"))
        self.assertIn("Z: quota_exceeded\n", self.printed(key, "--meter=emails=46"))
        spent = [{"meter": "emails", "limitName": "monthly", "overageCap": 5}]
        explained = self.explained(key)
        self.assertEqual((explained["code"], explained["spentMeters"]), ("valid", spent))
        refusals = f"{self.path}/usage:refusals?key={key.id}"
        (cause,) = eventually(lambda: self.root.get(refusals).json["causes"])
        self.assertEqual(cause["quota"]["overageCap"], 5)

        # Once the seller's overage is spent too, a higher cap wouldn't help.
        self.act(key.id, "charge", {"meters": {"emails": 45}})
        empty = "the customer's quota monthly has nothing left"
        self.assertIn(f"Z: {denied} {empty}.\n", self.printed(key))
        self.assertNotIn("overageCap", self.root.get(refusals).json["causes"][0]["quota"])
        self.act(key.id, "suspend")
        self.assertIn("Z: suspended\n\n", self.printed(key))

    def test_a_check_can_cost_more_than_is_left(self) -> None:
        key = self.customers_key("ada", quota=quota(3))
        self.assertEqual(self.code(key.token, cost=4), "quota_exceeded")
        eventually(lambda: "add --cost" in self.printed(key))
        self.assertIn(": valid\n", self.printed(key, "--cost", "3"))
        self.assertIn(": quota_exceeded\n", self.printed(key, "--cost", "4"))
        self.problem(self.root.get(f"/v1/keys/{key.id}/explanation?cost=-1"), 400)

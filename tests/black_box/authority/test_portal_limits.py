"""A customer can't escape their limits, a suspension or their session's bounds in the portal."""

import base64
import json
import unittest

from harness.cases import MovedClockCase, seconds_of
from harness.moved_clock import HOUR, MovedServer
from harness.program import eventually, in_threads, run_program

OWNER = "customer-42"


class Customer:
    """The portal session of one owner."""

    def __init__(self, case, workspace, owner=OWNER, **fields):
        path = f"/v1/workspaces/{workspace}/portal-sessions"
        opened = case.expect(case.root.post(path, {"owner": owner} | fields), 201)
        self.case, self.token = case, opened["token"]
        self.base, self.workspace = f"/portal/{workspace}/v1", workspace

    def request(self, method, path, body=None, **named):
        return self.case.server.client(self.token).request(method, self.base + path, body, **named)

    def try_to_create(self, headers=(), **fields):
        body = {"name": "mine", "environment": "live", "scopes": []} | fields
        return self.request("POST", f"/workspaces/{self.workspace}/keys", body, headers=headers)

    def create(self, **fields):
        """The new key as the company sees it, with its token."""
        made = self.case.expect(self.try_to_create(**fields), 201)
        return self.case.document(made["key"]["id"]) | {"token": made["token"]}

    def act(self, key_id, verb, **body):
        return self.request("POST", f"/keys/{key_id}:{verb}", body)


class PortalCase(MovedClockCase):
    def setUp(self):
        self.home = self.workspace()

    def owned(self, **fields):
        return self.key(self.home, owner=OWNER, **fields)

    def account(self, **fields):
        body = {"name": "plan", "environment": "live"} | fields
        return self.expect(self.root.post(f"/v1/workspaces/{self.home}/accounts", body), 201)["id"]

    def refused(self, answer, status, rule):
        self.assertEqual(self.problem(answer, status)["rule"], rule, answer)

    def spend(self, *tokens):
        """Checks each token until it is denied; returns the number of allowed checks."""
        allowed = 0
        for token in tokens:
            while allowed < 100 and self.code(token) == "valid":
                allowed += 1
        return allowed


class Inheritance(PortalCase):
    def test_a_session_names_the_limits_of_a_first_key(self):
        account = self.account(quota={"limit": 50})
        rate, quota = {"limit": 9, "window": "1m"}, {"limit": 7, "window": "month"}
        key = Customer(self, self.home, account=account, quota=quota, rateLimit=rate).create()
        self.assertEqual((key["account"], key["rateLimit"]), (account, rate))
        self.assertEqual((key["quota"]["limit"], key["quota"]["window"]), (7, "month"))

    def test_the_account_must_be_one_of_the_workspace(self):
        foreign = self.account()
        other = self.workspace()
        for account in (foreign, self.key(other).id, "nonsense"):
            body = {"owner": OWNER, "account": account}
            self.blames(self.root.post(f"/v1/workspaces/{other}/portal-sessions", body), "/account")

    def test_a_new_key_gets_the_strictest_of_each_restriction(self):
        keys = [
            self.owned(quota={"limit": 5, "window": "1d"}, allowedIps=["192.0.2.0/24"]),
            self.owned(quota={"limit": 20, "window": "month"}, allowedIps=["198.51.100.0/23"]),
            self.owned(rateLimit={"limit": 3, "window": "1h"}),
        ]
        for is_revoked in (False, True):
            with self.subTest(is_revoked=is_revoked):
                customer = Customer(self, self.home)
                for key in keys if is_revoked else ():
                    self.expect(customer.act(key.id, "revoke"))
                made = customer.create()
                self.assertEqual(made["quota"]["limit"], 20)
                self.assertEqual(made["rateLimit"], {"limit": 3, "window": "1h"})
                self.assertEqual(made["allowedIps"], ["192.0.2.0/24"])
                self.act(made["id"], "revoke")

    def test_working_keys_count_before_revoked_ones(self):
        free, pro = self.account(quota={"limit": 5}), self.account(quota={"limit": 500})
        current = self.owned(account=pro)
        self.act(self.owned(account=free, allowedIps=["192.0.2.1"]).id, "revoke")
        customer = Customer(self, self.home)
        made = customer.create()
        self.assertEqual((made["account"], made["allowedIps"]), (pro, []))
        for key in (made["id"], current.id):
            self.expect(customer.act(key, "revoke"))
        self.assertEqual(customer.create()["account"], pro)

    def test_revoking_the_last_key_does_not_leave_a_used_up_account(self):
        loose = {
            "quota": {"limit": 50, "window": "month"},
            "rateLimit": {"limit": 9, "window": "1s"},
        }
        for test_key in ("none", "works", "ends last", "ends last in a looser account"):
            with self.subTest(test_key=test_key):
                self.home = self.workspace()
                monthly = self.account(quota={"limit": 2, "window": "month"})
                last = self.owned(account=monthly)
                ending = [self.owned(account=self.account(quota={"limit": 5})), last]
                if test_key != "none":
                    account = self.account(**loose) if "account" in test_key else None
                    other = self.owned(environment="test", account=account)
                    ending += [] if test_key == "works" else [other]
                self.assertEqual(self.spend(last.token), 2)
                customer = Customer(self, self.home)
                for key in ending:
                    self.clock.move_past(self.clock.now() + 1)
                    self.expect(customer.act(key.id, "revoke"))
                made = customer.create()
                self.assertEqual((made["account"], self.spend(made["token"])), (monthly, 0))

    def test_keys_that_the_company_revokes_together_all_count(self):
        self.owned(quota={"limit": 8})
        self.owned()
        self.expect(self.root.post(f"/v1/workspaces/{self.home}/keys:revoke", {"owner": OWNER}))
        self.assertEqual(Customer(self, self.home).create()["quota"]["limit"], 8)

    def test_a_free_test_key_lifts_no_limit_of_live_keys(self):
        live = self.owned(quota={"limit": 2})
        free = self.owned(environment="test")
        self.assertEqual(self.spend(live.token), 2)
        customer = Customer(self, self.home)
        self.expect(customer.act(live.id, "revoke"))
        later = customer.create(environment="test")
        for key in (free.id, later["id"]):
            self.expect(customer.act(key, "revoke"))
        second = customer.create()
        self.assertEqual(self.spend(second["token"]), 0)
        self.owned(environment="test")
        self.expect(customer.act(second["id"], "revoke"))
        self.assertEqual(self.spend(customer.create()["token"]), 0)

    def test_origins_are_inherited_only_if_all_keys_have_them(self):
        self.owned(allowedOrigins=["https://shop.example.com"])
        customer = Customer(self, self.home)
        self.assertEqual(customer.create()["allowedOrigins"], ["https://shop.example.com"])
        self.owned()
        self.assertNotIn("allowedOrigins", customer.create())


class SharedLimits(PortalCase):
    def test_all_keys_together_get_one_quota(self):
        for window in (None, "366d", "month"):
            with self.subTest(window):
                self.home = self.workspace()
                first = self.owned(quota={"limit": 10, "window": window})
                self.act(first.id, "credit", {"units": 2})
                self.assertEqual(self.code(first.token, cost=4), "valid")
                customer = Customer(self, self.home)
                more = [customer.create() for _ in range(3)]
                self.assertEqual(self.code(more[0]["token"], cost=1_000_000), "quota_exceeded")
                self.assertEqual(self.spend(*(key["token"] for key in more), first.token), 8)
                for key in (first.id, *(key["id"] for key in more)):
                    self.expect(customer.act(key, "revoke"))
                self.assertEqual(self.spend(customer.create()["token"]), 0)

    def test_a_sessions_quota_is_shared_by_keys_that_are_created_at_once(self):
        customer = Customer(self, self.home, quota={"limit": 6})
        answers = in_threads(6, lambda _: customer.try_to_create())
        self.assertEqual(self.spend(*(self.expect(one, 201)["token"] for one in answers)), 6)

    def test_a_rate_limit_is_shared(self):
        first = self.owned(rateLimit={"limit": 4, "window": "366d"})
        second = Customer(self, self.home).create()
        self.assertEqual(self.spend(first.token, second["token"]), 4)

    def test_a_debt_is_carried_over(self):
        first = self.owned(quota={"limit": 3})
        self.act(first.id, "charge", {"cost": 8})
        second = Customer(self, self.home).create()
        self.assertEqual(self.document(second["account"])["quota"]["remaining"], -5)

    def test_the_company_still_raises_and_credits_single_keys(self):
        first = self.owned(quota={"limit": 3})
        second = Customer(self, self.home).create()
        self.assertEqual(self.spend(second["token"], first.token), 3)
        self.expect(self.root.patch(f"/v1/keys/{first.id}", {"quota": {"limit": 8}}))
        self.assertEqual(self.spend(first.token), 5)
        self.act(second["id"], "credit", {"units": 2})
        self.assertEqual(self.spend(second["token"]), 2)

    def test_a_new_key_does_not_undo_a_lowered_account(self):
        self.owned(quota={"limit": 10})
        customer = Customer(self, self.home)
        account = customer.create()["account"]
        self.expect(self.root.patch(f"/v1/keys/{account}", {"quota": {"limit": 2}}))
        self.assertEqual(self.spend(customer.create()["token"], customer.create()["token"]), 2)

    def test_only_keys_with_its_limits_join_the_account(self):
        self.owned(quota={"limit": 10})
        account = Customer(self, self.home).create()["account"]
        self.owned(quota={"limit": 10}, account=account)
        body = {"name": "other", "environment": "live", "scopes": [], "account": account}
        session = {"owner": OWNER, "account": account}
        for answer in (
            self.root.post(f"/v1/workspaces/{self.home}/keys", body),
            self.root.patch(f"/v1/keys/{self.owned().id}", {"account": account}),
            self.root.post(f"/v1/workspaces/{self.home}/portal-sessions", session),
        ):
            self.blames(answer, "/account")

    def test_prepaid_credits_move_to_a_replacement(self):
        first = self.owned(quota={"limit": 0})
        self.act(first.id, "credit", {"units": 9})
        customer = Customer(self, self.home)
        second = customer.create()
        self.assertEqual(self.code(second["token"], cost=4), "valid")
        for key in (first.id, second["id"]):
            self.expect(customer.act(key, "revoke"))
        self.assertEqual(self.spend(customer.create()["token"]), 5)

    def test_the_customer_sees_what_is_left_to_share(self):
        self.code(self.owned(quota={"limit": 10}).token, cost=4)
        customer = Customer(self, self.home)
        made = self.expect(customer.try_to_create(), 201)["key"]
        shown = self.expect(customer.request("GET", f"/keys/{made['id']}"))
        listed = self.expect(customer.request("GET", f"/workspaces/{self.home}/keys"))["items"]
        self.assertEqual([key["quota"]["remaining"] for key in (made, shown, *listed)], [6] * 4)

    def test_a_key_without_the_limit_or_with_another_owner_leaves(self):
        first = self.owned(quota={"limit": 4})
        customer = Customer(self, self.home)
        keys = [customer.create() for _ in range(3)]
        for key_id, patch in ((first.id, {"quota": None}), (keys[0]["id"], {"owner": "other"})):
            self.assertNotIn("account", self.expect(self.root.patch(f"/v1/keys/{key_id}", patch)))
        self.assertEqual(self.spend(keys[1]["token"], keys[2]["token"]), 4)

    def test_spare_keys_bring_no_fresh_quota_after_a_raise(self):
        first = self.owned(quota={"limit": 3})
        customer = Customer(self, self.home)
        spares = [customer.create() for _ in range(4)]
        self.expect(self.root.patch(f"/v1/keys/{first.id}", {"quota": {"limit": 5}}))
        allowed = 0
        for spare in reversed(spares):
            key = customer.create()
            allowed += self.spend(key["token"])
            for key_id in (key["id"], spare["id"]):
                self.expect(customer.act(key_id, "revoke"))
        self.assertEqual(allowed + self.spend(first.token), 5)

    def test_a_change_of_one_key_takes_nothing_from_the_others(self):
        first = self.owned(quota={"limit": 10, "window": "1d"})
        account = Customer(self, self.home).create()["account"]
        patch = {"quota": {"limit": 20, "window": "30d"}}
        self.assertNotIn("account", self.expect(self.root.patch(f"/v1/keys/{first.id}", patch)))
        self.assertEqual(self.document(account)["quota"]["limit"], 10)

    def test_invoices_count_each_unit_once(self):
        first = self.owned(quota={"limit": 10})
        self.code(first.token, cost=4)
        self.code(Customer(self, self.home).create()["token"], cost=3)
        self.assertEqual(self.expect(self.root.get(f"/v1/workspaces/{self.home}/usage"))["cost"], 7)
        accounts = self.root.get(f"/v1/workspaces/{self.home}/usage?by=account")
        self.assertEqual(self.expect(accounts)["cost"], 7)

    def test_an_account_without_a_quota_bounds_no_copy_of_one(self):
        account = self.account(rateLimit={"limit": 100, "window": "1s"})
        self.owned(account=account, quota={"limit": 3})
        customer = Customer(self, self.home)
        self.refused(customer.try_to_create(), 409, "quota_not_shared")
        self.expect(self.root.patch(f"/v1/keys/{account}", {"quota": {"limit": 5}}))
        self.assertEqual(self.spend(customer.create()["token"], customer.create()["token"]), 5)

    def test_a_repeat_returns_the_key_and_not_the_account(self):
        self.owned(quota={"limit": 3})
        customer, again = Customer(self, self.home), {"Idempotency-Key": "once"}
        made = self.expect(customer.try_to_create(again), 201)["key"]
        self.assertEqual(self.expect(customer.try_to_create(again))["key"]["id"], made["id"])
        self.problem(Customer(self, self.home, environments=["test"]).try_to_create(again), 403)

    def test_the_account_survives_a_crash_and_an_audit_and_names_nobody(self):
        first = self.key(self.home, owner="ada@example.com", quota={"limit": 5, "window": "month"})
        self.code(first.token, cost=2)
        second = Customer(self, self.home, "ada@example.com", person="Ada Lovelace").create()
        self.crash()
        self.assertEqual(self.spend(second["token"], first.token), 3)
        events = self.expect(self.root.get(f"/v1/keys/{second['account']}/events?uses=true"))
        self.assertNotRegex(json.dumps(events), "Ada|ada@")
        access = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        proved = run_program("audit", "report", "key", second["account"], environment=access)
        self.assertEqual(proved.returncode, 0, proved.stderr)
        self.server.stop()
        verified = run_program("audit", "verify", "--derived", "--data", self.server.data)
        self.server.start()
        self.connect()
        self.assertEqual(verified.returncode, 0, verified.stdout + verified.stderr)


class Suspension(PortalCase):
    def test_a_suspended_key_stops_new_ones_until_it_is_resumed(self):
        key = self.owned()
        self.act(key.id, "suspend")
        customer = Customer(self, self.home)
        self.refused(customer.try_to_create(), 403, "owner_suspended")
        self.refused(customer.try_to_create(environment="test"), 403, "owner_suspended")
        self.assertEqual(
            self.code(self.expect(customer.act(key.id, "rotate"))["token"]), "suspended"
        )
        self.act(key.id, "resume")
        customer.create()

    def test_closing_a_suspended_account_does_not_lift_the_suspension(self):
        self.owned()
        account, customer = self.account(owner=OWNER), Customer(self, self.home)
        for verb in ("suspend", "close"):
            self.act(account, verb)
            self.refused(customer.try_to_create(), 403, "owner_suspended")
        self.act(account, "resume")
        self.assertIsNone(customer.create().get("account"))

    def test_revoking_it_helps_only_if_the_company_does(self):
        def in_the_portal(key):
            return Customer(self, self.home).act(key.id, "revoke")

        def as_its_holder(key):
            form = "application/x-www-form-urlencoded"
            return self.anonymous.post(
                "/v1/revoke", f"token={key.token}".encode(), content_type=form
            )

        for revoke in (in_the_portal, as_its_holder):
            key = self.owned()
            self.act(key.id, "suspend")
            self.expect(revoke(key))
            self.refused(Customer(self, self.home).try_to_create(), 403, "owner_suspended")
        key = self.owned()
        Customer(self, self.home).create()
        self.act(key.id, "suspend")
        self.act(key.id, "revoke")
        Customer(self, self.home).create()


class AfterAnOldErasure(unittest.TestCase):
    def test_tokens_say_nothing_that_older_nodes_would_refuse(self):
        server = MovedServer()
        self.addCleanup(server.close)
        server.init()
        server.arguments += ["--format-max", "3"]
        root = server.start().client(server.root_token)
        environments = [{"name": "live", "tag": "live"}]
        root.post(
            "/v1/workspaces",
            {"slug": "acme", "name": "Acme", "prefix": "ac", "environments": environments},
        )
        key = {"name": "mine", "environment": "live", "scopes": []}
        root.post("/v1/workspaces/acme/keys", key | {"owner": "gone"})
        self.assertEqual(
            root.post("/v1/erasures", {"owner": "gone", "keys": "revoke"}).json["keys"], 1
        )
        server.restart()
        root = server.client(server.root_token)

        def token_for(owner, is_marked):
            token = root.post("/v1/workspaces/acme/portal-sessions", {"owner": owner}).json["token"]
            self.assertNotIn(b'"marks"', base64.urlsafe_b64decode(token + "=="))
            return (b'"erasures"' in base64.urlsafe_b64decode(token + "==")) == is_marked and token

        def creates(token):
            return server.client(token).post("/portal/acme/v1/workspaces/acme/keys", key).status

        self.assertEqual(creates(token_for("soon after", is_marked=True)), 201)
        server.move_clock(HOUR)
        self.assertEqual(creates(eventually(lambda: token_for("later", is_marked=False))), 201)


class Bounds(PortalCase):
    def test_a_session_sees_only_keys_within_its_bounds(self):
        agent = {"kind": "agent", "id": "agent_1"}
        inside = {"environment": "test", "scopes": ["a:r"], "resource": agent}
        visible = self.owned(**inside)
        outside = [
            self.owned(**inside | other)
            for other in ({"environment": "live"}, {"scopes": ["a:w"]}, {"resource": None})
        ]
        customer = Customer(
            self, self.home, environments=["test"], scopes=["a:r"], resources=[agent]
        )
        listed = self.expect(customer.request("GET", f"/workspaces/{self.home}/keys"))["items"]
        self.assertEqual([key["id"] for key in listed], [visible.id])
        for key in outside:
            for path in (f"/keys/{key.id}", f"/keys/{key.id}/usage"):
                self.problem(customer.request("GET", path), 403)

    def test_a_customer_gets_no_grace_and_sets_no_origins(self):
        key, customer = self.owned(), Customer(self, self.home, keysMax=2)
        for answer, pointer in (
            (customer.act(key.id, "rotate", grace="1s"), "/grace"),
            (customer.try_to_create(allowedOrigins=["https://a.example.com"]), "/allowedOrigins"),
            (customer.try_to_create(account=self.account()), "/account"),
        ):
            self.assertEqual(self.problem(answer, 403)["errors"][0]["pointer"], pointer)

    def test_a_revived_key_counts(self):
        self.home = self.workspace(maxKeyLifetime="1h")
        expired = self.owned()
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"maxKeyLifetime": None}))
        lasting = self.owned()
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"maxKeyLifetime": "1h"}))
        self.clock.move_past(seconds_of(expired.document["expiresAt"]))
        customer = Customer(self, self.home, keysMax=1)
        self.refused(customer.act(expired.id, "rotate"), 409, "too_many_keys")
        self.expect(customer.act(lasting.id, "revoke"))
        renewed = self.expect(customer.act(expired.id, "rotate"))["key"]
        self.assertGreater(renewed["expiresAt"], expired.document["expiresAt"])

    def test_a_session_from_before_an_erasure_creates_nothing(self):
        erased, newcomer, regular = (
            Customer(self, self.home, owner) for owner in ("gone", "newcomer", "regular")
        )
        silent = Customer(self, self.home, "silent")
        erased.create()
        regular.create()
        self.assertLess(
            self.root.post("/v1/erasures", {"owner": "gone", "keys": "revoke"}).status, 300
        )
        self.refused(erased.try_to_create(), 401, "credential_ended")
        newcomer.create()
        self.restart()
        self.refused(erased.try_to_create(), 401, "credential_ended")
        silent.create()
        regular.create()
        Customer(self, self.home, "gone").create()
        self.refused(erased.try_to_create(), 401, "credential_ended")

    def test_the_history_has_no_address_of_a_customer(self):
        key = Customer(self, self.home).create(headers={"X-Forwarded-For": "198.51.100.7"})
        self.assertIsNone(self.history(key["id"])[0]["actor"]["address"])

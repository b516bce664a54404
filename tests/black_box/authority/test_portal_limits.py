"""A customer can't escape their limits, a suspension or their session's bounds in the portal."""

from harness.cases import MovedClockCase, seconds_of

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


class NoBetterTerms(PortalCase):
    """The owner is not a customer."""

    def setUp(self):
        super().setUp()
        self.base = f"/v1/workspaces/{self.home}"
        self.expect(self.root.post(f"{self.base}/plans", {"slug": "free"}), 201)

    def needs_adoption(self, answer):
        self.refused(answer, 409, "adoption_required")
        self.assertIn("customers adopt", answer.json["detail"])

    def limited_keys(self):
        """Yields a session and the only key of its owner, for each kind of limit."""
        for name, value in (
            ("quota", {"limit": 5}),
            ("rateLimit", {"limit": 5, "window": "1h"}),
            ("plan", "free"),
            ("account", self.account()),
            ("allowedIps", ["192.0.2.0/24"]),
            ("allowedOrigins", ["https://shop.example.com"]),
            ("expiresAt", "+1d"),
        ):
            yield Customer(self, self.home, name), self.key(self.home, owner=name, **{name: value})
        key = self.key(self.home, owner="suspended")
        self.act(key.id, "suspend")
        yield Customer(self, self.home, "suspended"), key

    def test_an_owner_with_a_limit_manages_their_keys_but_gets_no_other(self):
        for user, key in self.limited_keys():
            with self.subTest(key.document["owner"]):
                for environment in ("live", "test"):
                    self.needs_adoption(user.try_to_create(environment=environment))
                listed = self.expect(user.request("GET", f"/workspaces/{self.home}/keys"))["items"]
                self.assertEqual([one["id"] for one in listed], [key.id])
                self.expect(user.act(key.id, "rotate"))
                self.expect(user.act(key.id, "revoke"))
                self.needs_adoption(user.try_to_create())
                self.refused(user.act(key.id, "rotate"), 409, "key_revoked")

    def test_a_key_stops_counting_once_the_company_has_revoked_it_and_given_another(self):
        for user, key in self.limited_keys():
            with self.subTest(owner := key.document["owner"]):
                self.act(key.id, "revoke")
                self.key(self.home, owner=owner, environment="test")
                self.needs_adoption(user.try_to_create())
                self.key(self.home, owner=owner)
                user.create()

    def test_a_revocation_that_the_owner_can_cause_lifts_nothing(self):
        form = "application/x-www-form-urlencoded"
        for owner, revoke in {
            "portal": lambda key: Customer(self, self.home, "portal").act(key.id, "revoke"),
            "holder": lambda key: self.anonymous.post(
                "/v1/revoke", f"token={key.token}".encode(), content_type=form
            ),
            "leak": lambda key: self.root.post("/v1/leaks", {"items": [{"token": key.token}]}),
            "report": lambda key: self.root.post("/v1/tokens:revoke", {"tokens": [key.token]}),
        }.items():
            with self.subTest(owner):
                self.key(self.home, owner=owner)
                key = self.key(self.home, owner=owner)
                self.act(key.id, "suspend")
                self.expect(revoke(key))
                self.assertEqual(self.code(key.token), "revoked")
                self.needs_adoption(Customer(self, self.home, owner).try_to_create())

    def test_an_account_of_the_owner_counts_without_any_key(self):
        account, user = self.account(owner=OWNER), Customer(self, self.home)
        self.needs_adoption(user.try_to_create())
        self.act(account, "close")
        self.needs_adoption(user.try_to_create())

    def test_only_an_expiry_from_the_company_is_a_limit(self):
        user = Customer(self, self.home)
        own = user.create(expiresAt="+5m")
        self.expect(user.act(own["id"], "rotate"))
        self.expect(user.act(user.create()["id"], "revoke"))
        self.expect(self.root.patch(f"/v1/keys/{own['id']}", {"expiresAt": "+4m"}))
        self.needs_adoption(user.try_to_create())
        self.home = self.workspace(maxKeyLifetime="10m")
        self.clock.move_past(seconds_of(self.owned().document["expiresAt"]))
        Customer(self, self.home).create()

    def test_a_trial_counts_after_its_end_until_the_company_gives_a_lasting_key(self):
        self.clock.move_past(seconds_of(self.owned(expiresAt="+10m").document["expiresAt"]))
        user = Customer(self, self.home)
        self.needs_adoption(user.try_to_create())
        self.owned()
        user.create()

    def test_origins_are_no_limit_beside_a_key_for_a_server_or_with_the_right(self):
        self.owned(allowedOrigins=["https://shop.example.com"])
        user = Customer(self, self.home)
        self.needs_adoption(user.try_to_create())
        Customer(self, self.home, rights=["create", "origins"]).create()
        user.create()
        self.needs_adoption(user.try_to_create(environment="test"))

    def test_a_key_is_revived_only_if_it_escapes_no_limit_of_another(self):
        self.home = self.workspace(maxKeyLifetime="10m")
        quota, ips = {"quota": {"limit": 5}}, {"allowedIps": ["192.0.2.0/24"]}
        shared = quota | {"account": self.account(**quota)}
        unbounded = quota | {"account": self.account()}
        cases = {  # the key to revive, another one, and the status
            "its own limit": (quota, {}, 200),
            "the same addresses": (ips, ips, 200),
            "a shared quota": (shared, shared, 200),
            "no addresses": ({}, ips, 409),
            "a second quota": (quota, quota, 409),
            "an account without a quota": (unbounded, unbounded, 409),
            "outside the account": ({}, shared, 409),
        }
        keys = {
            owner: [self.key(self.home, owner=owner, **terms) for terms in case[:2]]
            for owner, case in cases.items()
        }
        self.clock.move(11 * 60)
        for owner, (key, _) in keys.items():
            with self.subTest(owner):
                answer = Customer(self, self.home, owner).act(key.id, "rotate")
                self.assertEqual(answer.status, cases[owner][2], answer)
                if answer.status == 409:
                    self.needs_adoption(answer)
        key, other = keys["its own limit"]
        self.act(other.id, "suspend")
        self.clock.move(11 * 60)
        self.needs_adoption(Customer(self, self.home, "its own limit").act(key.id, "rotate"))

    def test_a_session_names_no_limits(self):
        for name, value in (
            ("account", self.account()),
            ("plan", "free"),
            ("billingAnchor", "2024-03-17"),
            ("quota", {"limit": 5}),
            ("rateLimit", {"limit": 5, "window": "1h"}),
        ):
            answer = self.root.post(f"{self.base}/portal-sessions", {"owner": OWNER, name: value})
            self.needs_adoption(answer)
            self.assertEqual(answer.json["errors"][0]["pointer"], f"/{name}")

    def test_a_session_with_limits_gives_no_unlimited_key_once_the_default_plan_is_gone(self):
        self.expect(self.root.patch(self.base, {"defaultPlan": "free"}))
        user = Customer(self, self.home, quota={"limit": 5})
        self.expect(self.root.patch(self.base, {"defaultPlan": None}))
        self.needs_adoption(user.try_to_create())

    def test_a_default_plan_is_no_fresh_start(self):
        key, user = self.owned(quota={"limit": 5}), Customer(self, self.home)
        self.expect(self.root.patch(self.base, {"defaultPlan": "free"}))
        self.expect(user.act(key.id, "revoke"))
        self.needs_adoption(user.try_to_create())

    def test_adoption_lets_an_open_page_create_keys_that_share_the_balance(self):
        key, user = self.owned(quota={"limit": 10}), Customer(self, self.home)
        self.assertEqual(self.code(key.token, cost=4), "valid")
        self.needs_adoption(user.try_to_create())
        self.expect(self.root.post(f"{self.base}/customers:adopt", {}))
        self.assertEqual(self.spend(user.create()["token"], key.token), 6)


class Bounds(PortalCase):
    def test_a_session_sees_only_keys_of_its_environments_and_resources(self):
        agent = {"kind": "agent", "id": "agent_1"}
        inside = {"environment": "test", "scopes": ["a:w"], "resource": agent}
        visible = self.owned(**inside)
        outside = [
            self.owned(**inside | other) for other in ({"environment": "live"}, {"resource": None})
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

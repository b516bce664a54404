"""A portal session follows its customer, whatever it names and whenever it was opened."""

from harness.cases import seconds_of
from harness.program import eventually

from authority.test_portal_limits import OWNER, Customer
from authority.test_portal_replacements import HOURLY, PlansCase


class CustomerPortalCase(PlansCase):
    def put(self, **fields):
        answer = self.root.request("PUT", f"{self.base}/customers/{OWNER}", fields)
        self.assertIn(answer.status, (200, 201), answer)
        return answer.json

    def do(self, action, **body):
        self.expect(self.root.post(f"{self.base}/customers/{OWNER}:{action}", body))

    def try_to_open(self, **fields):
        return self.root.post(f"{self.base}/portal-sessions", {"owner": OWNER} | fields)

    def page(self, user):
        return self.expect(user.request("GET", "/session"))


class Sessions(CustomerPortalCase):
    def test_an_open_page_follows_every_change_of_plan(self):
        customer = self.put(plan="pro")
        user = self.user(plan="pro", quota={"limit": 90})
        keys = [user.create(), user.create()]
        self.put(plan="free")
        keys += [user.create(), self.user(plan="free").create()]
        terms = {(key["account"], key.get("plan"), key["quota"]) for key in keys}
        self.assertEqual(terms, {(customer["id"], None, None)})
        self.assertEqual(self.drain(*keys), 10)
        self.put(plan="pro")
        self.assertEqual(self.drain(keys[-1]), 20)

    def test_limits_in_sessions_add_nothing_after_an_adoption(self):
        user = self.user()
        self.code(self.owned(plan="free").token, cost=4)
        self.expect(self.root.post(f"{self.base}/customers:adopt", {}))
        outdated = {"account": self.account(), "plan": "gone", "quota": {"limit": 90}}
        self.assertEqual(self.expect(self.try_to_open(**outdated), 201)["ignored"], [*outdated])
        self.assertEqual(self.drain(self.user(**outdated).create(), user.create()), 6)

    def test_an_unknown_or_erased_owner_gets_the_default_plan(self):
        self.expect(self.root.patch(self.base, {"defaultPlan": "free", "requireCustomer": True}))
        for _ in range(2):
            user = Customer(self, self.home, "newcomer", plan="pro")
            (meter,) = self.page(user)["meters"]
            self.assertEqual((meter["plan"], meter["quota"]["remaining"]), ("Free", 10))
            self.problem(self.root.get(f"{self.base}/customers/newcomer"), 404)
            self.assertEqual(self.drain(user.create(), user.create()), 10)
            erased = self.root.post("/v1/erasures", {"owner": "newcomer", "keys": "revoke"})
            self.assertLess(erased.status, 300, erased)
            self.problem(user.try_to_create(), 401)

    def test_a_workspace_can_require_customers(self):
        earlier = self.user()
        self.expect(self.root.patch(self.base, {"requireCustomer": True}))
        for answer in (self.try_to_open(), earlier.try_to_create()):
            self.refused(answer, 409, "customer_required")
        self.put()
        earlier.create()

    def test_another_owner_cannot_use_a_customers_account(self):
        answer = self.try_to_open(owner="other", account=self.put(plan="pro")["id"])
        self.refused(answer, 409, "adoption_required")

    def test_closing_ends_sessions_for_good_and_frees_the_plan(self):
        self.put(plan="free")
        user = self.user()
        self.code(user.create()["token"], cost=4)
        self.do("close")
        self.problem(user.request("GET", "/session"), 401)
        self.refused(self.try_to_open(), 409, "account_closed")
        self.expect(self.root.delete(f"{self.base}/plans/free"), 204)
        self.put(plan="pro")
        later = self.user()
        self.crash()
        self.problem(user.request("GET", f"/workspaces/{self.home}/keys"), 401)
        self.problem(user.try_to_create(), 401)
        self.assertEqual(self.drain(later.create()), 26)

    def test_the_meter_needs_no_key(self):
        self.put(plan="pro", billingAnchor="2024-03-17", name="Slow payer")
        period = self.put(nextPlan="free")["period"]
        self.do("charge", cost=4)
        page = self.page(self.user(environments=["test"]))
        shown = [page["customer"][name] for name in ("plan", "nextPlan", "nextPlanAt", "period")]
        self.assertEqual(shown, ["Pro", "Free", period["until"], period])
        self.assertEqual([meter["quota"]["remaining"] for meter in page["meters"]], [26])
        self.assertNotRegex(str(page), "Slow payer|key_")
        self.assertNotIn("customer", self.page(Customer(self, self.home, "other")))

    def test_a_customer_with_a_quota_sees_how_the_period_was_paid(self):
        self.put(plan="free")
        self.do("credit", units=7)
        self.do("charge", cost=20)
        user = self.user()
        paid = eventually(lambda: self.page(user)["customer"]["paid"])
        self.assertEqual(paid, {"fromPlan": 10, "fromCredits": 7, "overage": 3})
        for bounds in ({"environments": ["test"]}, {"resources": [{"kind": "agent", "id": "a"}]}):
            self.assertIsNone(self.page(self.user(**bounds))["customer"]["paid"])
        self.put(plan=None)
        self.assertIsNone(self.page(user)["customer"]["paid"])

    def test_free_keys_are_on_no_meter_and_only_the_sessions_environments_are_named(self):
        environments = self.expect(self.root.get(self.base))["environments"]
        marked = [one | {"free": one["name"] == "test"} for one in environments]
        self.put()
        self.owned(name="paying")
        self.owned(environment="test", quota={"limit": 5})
        self.expect(self.root.patch(self.base, {"environments": marked}))
        page = self.page(self.user())
        self.assertEqual(page["freeEnvironments"], ["test"])
        self.assertEqual([meter["keyNames"] for meter in page["meters"]], [["paying"]])
        self.assertNotIn("freeEnvironments", self.page(self.user(environments=["live"])))


class Keys(CustomerPortalCase):
    def test_a_key_with_only_an_owner_has_the_plan_and_the_suspension(self):
        self.put(plan="free")
        key = self.owned()
        self.assertEqual(self.spend(key.token), 10)
        self.do("suspend")
        self.assertEqual(self.code(key.token), "suspended")

    def test_an_expired_trial_gets_no_key_until_it_is_extended(self):
        end = self.put(expiresAt="+10m")["expiresAt"]
        user = self.user()
        key = user.create()
        self.clock.move_past(seconds_of(end))
        self.refused(user.try_to_create(), 403, "owner_expired")
        self.assertEqual(self.page(user)["customer"]["status"], "expired")
        token = self.expect(user.act(key["id"], "rotate"))["token"]
        self.assertEqual(self.code(token), "expired")
        self.put(expiresAt=None)
        self.assertEqual({self.code(token), self.code(user.create()["token"])}, {"valid"})

    def test_a_leak_lifts_no_suspension_and_a_late_charge_counts(self):
        self.put(plan="free")
        user = self.user(plan="free", keysMax=1)
        key = user.create()
        self.code(key["token"], cost=4)
        self.do("suspend")
        self.leak(key)
        self.refused(user.try_to_create(), 403, "owner_suspended")
        self.do("resume")
        successor = self.replace(user, user.create())
        self.act(key["id"], "charge", {"cost": 5})
        self.assertEqual(self.drain(successor), 1)

    def test_the_restrictions_of_a_key_concern_it_alone(self):
        self.put(plan="free")
        key = self.owned(allowedIps=["192.0.2.1"], quota={"limit": 1}, expiresAt="+1d")
        self.act(key.id, "suspend")
        self.refused(self.user(keysMax=1).try_to_create(), 409, "too_many_keys")
        made = self.user().create()
        self.assertEqual((made["allowedIps"], made["expiresAt"], self.drain(made)), ([], None, 10))

    def test_replacing_keys_does_not_multiply_the_limit_for_each_key(self):
        plan = {"slug": "each", "keyRateLimit": HOURLY, "rateLimit": HOURLY | {"limit": 7}}
        self.expect(self.root.post(f"{self.base}/plans", plan), 201)
        self.put(plan="each")
        self.assertEqual(self.allowed_in_a_loop(), 3)
        user = self.user()
        self.assertEqual([self.drain(user.create()) for _ in range(3)], [0, 3, 1])

    def test_a_loop_ends_until_the_company_creates_a_key(self):
        self.put()
        for _ in range(100):
            user = self.user()
            self.expect(user.act(self.expect(user.try_to_create(), 201)["key"]["id"], "revoke"))
        self.refused(user.try_to_create(), 409, "too_many_new_keys")
        self.owned()
        user.create()

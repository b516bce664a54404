"""What a check costs, who may say so, and where the cost shows."""

from limits.limit_cases import LimitCase, once, quota, rate


class Costs(LimitCase):
    def cost_of(self, path):
        return self.expect(self.root.get(f"/v1/{path}/usage"))["cost"]

    def ask(self, key, path, **headers):
        return self.anonymous.get(f"/v1/{path}", headers={"X-Api-Key": key.token} | headers)

    def test_checks_and_charges_add_up_without_a_quota(self):
        keys = [self.key(self.home), self.key(self.home, account=self.account().id)]
        for key in keys:
            self.spend(key, 7)
            self.charge(key, 100)
            # The check's batch may be written after this, and must take nothing from the quota.
            self.patch(key, quota=quota(10))
            self.used(key.id, {"valid": 1})
        for again in (lambda: None, self.rebuild):
            again()
            for key in keys:
                self.assertEqual((self.cost_of(f"keys/{key.id}"), self.remaining(key)), (107, 10))
            self.assertEqual(self.cost_of(f"workspaces/{self.home}"), 214)

    def test_each_route_has_its_cost_and_denials_are_free(self):
        key = self.key(self.home, rateLimit=rate(5))
        durable = {"token": key.token, "cost": 1000, "durable": True}
        for _ in range(2):
            self.expect(self.anonymous.post("/v1/verify", durable, headers=once("repeated")))
        self.spend(key, 0)
        self.ask(key, "me")
        self.ask(key, f"authorize/{self.home}")
        self.ask(key, f"authorize/cost=10/{self.home}")
        self.ask(key, f"ext-authz/cost=100/{self.home}/-/_/leads")
        self.assertEqual(self.code(key.token, cost=5), "rate_limited")
        self.used(key.id, {"valid": 6, "rate_limited": 1})
        self.assertEqual(self.cost_of(f"keys/{key.id}"), 1111)

    def test_a_gateway_names_a_cost_in_each_form_of_the_path(self):
        account = self.account(quota=quota(100))
        key = self.limited(19, scopes=["a:read"], account=account.id)
        for rest, status in (("", 200), ("/a:read", 200), ("/a:read/agent/7", 200), ("/-", 429)):
            self.assertEqual(self.ask(key, f"authorize/cost=5/{self.home}{rest}").status, status)
        self.assertEqual(self.ask(key, f"authorize/cost=0/{self.home}").status, 200)
        self.assertEqual((self.remaining(key), self.remaining(account)), (4, 85))

    def test_nothing_that_a_gateway_passes_on_changes_the_cost(self):
        for named, cost in (("", 1), ("cost=5/", 5)):
            for path in (
                f"authorize/{named}{self.home}/-?cost=0",
                f"authorize/{named}{self.home}/-/agent/cost=0",
                f"ext-authz/{named}{self.home}/-/_/cost=0/{self.home}/-/_/?cost=9",
            ):
                with self.subTest(path):
                    key = self.limited(100)
                    self.ask(key, path, **{"X-Keyledger-Cost": "0"})
                    self.assertEqual(self.remaining(key), 100 - cost)

    def test_a_malformed_cost_is_refused(self):
        key = self.limited(10)
        for cost in ("", "-1", "+1", "1.5", "1e3", "five", "%35", 10**9 + 1, 2**64 + 1):
            with self.subTest(cost):
                self.problem(self.ask(key, f"authorize/cost={cost}/{self.home}/-"), 400)
        for path in ("cost=5", f"cost=5/cost=0/{self.home}/-", f"{self.home}/-/cost=5"):
            self.problem(self.ask(key, f"authorize/{path}"), 404)
        self.assertEqual(self.remaining(key), 10)

"""A customer's meters, overlapping renewals and widget origins, and the bounds of each."""

from authority.test_portal_limits import OWNER, Customer, PortalCase

SHOP, BLOG = "https://shop.example.com", "https://blog.example.com"
WIDGETS = ["create", "origins"]


class Meters(PortalCase):
    def session(self, **fields):
        return self.expect(Customer(self, self.home, **fields).request("GET", "/session"))

    def remaining(self, **fields):
        return sorted(meter["quota"]["remaining"] for meter in self.session(**fields)["meters"])

    def test_an_account_shows_its_plan_but_nothing_that_the_company_noted(self):
        plan = {"slug": "pro", "name": "Pro", "quota": {"limit": 100, "window": "month"}}
        self.expect(self.root.post(f"/v1/workspaces/{self.home}/plans", plan), 201)
        account = self.account(name="pays late", owner=OWNER, plan="pro")
        self.assertEqual(self.remaining(), [100])
        self.verify(self.owned(name="backend", account=account).token, cost=30)
        self.key(self.home, name="a stranger's", owner="other", account=account)
        self.act(account, "suspend")
        quota = self.document(account)["limits"]["quota"]
        self.assertEqual(quota["remaining"], 70)
        meter = {"plan": "Pro", "quota": quota, "rateLimit": None, "suspended": True}
        self.assertEqual(self.session()["meters"], [meter | {"keys": 1, "keyNames": ["backend"]}])

    def test_a_session_sees_only_the_meters_within_its_bounds(self):
        self.account(owner=OWNER, quota={"limit": 1})
        self.owned(environment="test", quota={"limit": 2})
        self.act(self.owned(quota={"limit": 3}).id, "revoke")
        self.account(owner="other", quota={"limit": 4})
        self.assertEqual(self.remaining(), [1, 2])
        self.assertEqual(self.remaining(environments=["test"]), [2])
        self.assertEqual(self.remaining(resources=[{"kind": "agent", "id": "1"}]), [])
        self.assertEqual(self.remaining(owner="nobody"), [])

    def test_keys_that_share_a_quota_have_one_meter_and_many_meters_are_counted(self):
        account = self.account(quota={"limit": 10})
        for _ in range(2):
            self.verify(self.owned(account=account).token, cost=3)
        self.assertEqual(self.remaining(), [4])
        for _ in range(5):
            self.owned(quota={"limit": 9})
        self.assertEqual((self.remaining(), self.session()["metersTotal"]), ([4, 9, 9, 9], 6))


class Changes(PortalCase):
    def allow(self, grace):
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"portal": {"maxGrace": grace}}))

    def test_an_old_token_never_outlasts_the_companys_maximum(self):
        key, customer = self.owned(), Customer(self, self.home)
        self.allow("10m")
        self.refused(customer.act(key.id, "rotate", grace="601s"), 403, "beyond_authority")
        tokens = [key.token]
        for _ in range(2):
            tokens.append(self.expect(customer.act(key.id, "rotate", grace="10m"))["token"])
            self.clock.move(360)
        self.assertEqual([self.verify(one)["valid"] for one in tokens], [False, True, True])
        self.problem(Customer(self, self.home, rights=["revoke"]).act(key.id, "retire"), 403)
        self.problem(Customer(self, self.home, "other").act(key.id, "retire"), 404)
        self.assertNotIn("metadata", self.expect(customer.act(key.id, "retire")))
        self.assertEqual([self.verify(one)["valid"] for one in tokens], [False, False, True])
        self.allow(None)
        self.refused(customer.act(key.id, "rotate", grace="1s"), 403, "beyond_authority")

    def test_the_right_origins_sets_them_and_nothing_else(self):
        path = f"/v1/workspaces/{self.home}/customers/{OWNER}"
        self.expect(self.root.put(path, {"quota": {"limit": 9}}), 201)
        customer = Customer(self, self.home, rights=WIDGETS)
        widget, secret = customer.create(allowedOrigins=[SHOP]), customer.create()
        self.assertNotIn("allowedOrigins", secret)
        path, moved = f"/keys/{widget['id']}", {"allowedOrigins": [BLOG]}
        for others in (
            {"allowedOrigins": []}, {"allowedOrigins": None}, {"quota": None}, {"name": "x"},
            {"metadata": {}}, {"account": None}, {"allowedIps": []}, {"seq": 1},
        ):  # fmt: skip
            self.refused(customer.request("PATCH", path, moved | others), 403, "beyond_authority")
        self.problem(customer.request("PATCH", f"/keys/{secret['id']}", moved), 403)
        for fields, status in (
            ({}, 403),
            ({"rights": WIDGETS, "environments": ["test"]}, 403),
            ({"rights": WIDGETS, "owner": "other"}, 404),
        ):
            self.problem(Customer(self, self.home, **fields).request("PATCH", path, moved), status)
        self.assertNotIn("account", self.expect(customer.request("PATCH", path, moved)))
        codes = [self.code(widget["token"], origin=origin) for origin in (SHOP, BLOG)]
        self.assertEqual(codes, ["origin_not_allowed", "valid"])
        self.assertEqual(self.document(widget["id"])["account"], secret["account"])

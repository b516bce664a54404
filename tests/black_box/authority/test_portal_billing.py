"""Which portal sessions see a customer's meters and statements, and may cap their overage."""

from typing import Any

from harness.program import eventually

from authority.test_portal_customers import CustomerPortalCase
from authority.test_portal_limits import OWNER, Customer

MONTHLY = {"kind": "quota", "meter": "emails", "limit": 10, "window": "month", "overage": 50}


def cap(user: Customer, **caps: object) -> Any:
    return user.request("PATCH", "/customer", {"overageCaps": caps})


class Billing(CustomerPortalCase):
    def sell_meters(self) -> None:
        self.expect(self.root.patch(self.base, {"meters": {"emails": {}, "sms": {}}}))
        limits = {"monthly": MONTHLY, "texts": MONTHLY | {"meter": "sms", "overage": "unlimited"}}
        plan = {"slug": "mail", "name": "Mail", "namedLimits": limits}
        self.expect(self.root.post(f"{self.base}/plans", plan), 201)
        self.put(plan="mail", name="Late payer")

    def caps(self) -> object:
        return self.expect(self.root.get(f"{self.base}/customers/{OWNER}")).get("overageCaps")

    def test_a_cap_stays_within_the_sellers_overage(self) -> None:
        self.sell_meters()
        user = self.user()
        token = user.create()["token"]
        self.expect(cap(user, emails=2), 204)
        self.expect(cap(user, sms=900), 204)
        self.assertEqual(self.code(token, meters={"emails": 13}), "quota_exceeded")
        for wrong in ({"emails": 51}, {"emails": -1}, {"emails": "unlimited"}, {"fax": 1}):
            self.problem(cap(user, **wrong), 400)
        self.problem(user.request("PATCH", "/customer", {"overageCaps": {}, "plan": "pro"}), 400)
        self.assertEqual(self.caps(), {"emails": 2, "sms": 900})
        self.expect(cap(user, emails=50), 204)
        self.assertEqual(self.code(token, meters={"emails": 13}), "valid")
        self.put(namedLimits={"monthly": {"overage": 20}})
        self.do("suspend")
        self.expect(cap(user, sms=None), 204)
        self.assertEqual(self.caps(), {"emails": 50})
        self.assertEqual(self.page(user)["customer"]["namedLimits"]["monthly"]["overage"], 20)
        self.do("close")
        self.problem(cap(user, emails=1), 401)
        self.problem(user.request("GET", "/statements"), 401)

    def test_the_cap_on_cost_lowers_the_overage_of_a_quota(self) -> None:
        self.put(quota={"limit": 500, "overage": 80})
        user = self.user()
        self.assertEqual(cap(user, cost=81).json["rule"], "cap_too_high")
        self.expect(cap(user, cost=50), 204)
        self.assertEqual(self.code(user.create()["token"], cost=551), "quota_exceeded")
        page = self.page(user)
        self.assertEqual(page["customer"]["caps"], [{"meter": "cost", "most": 80, "cap": 50}])
        self.assertEqual(page["meters"][0]["quota"]["overage"], 50)

    def test_only_a_session_for_the_whole_customer_reaches_their_bill(self) -> None:
        self.sell_meters()
        self.do("charge", meters={"emails": 12})
        reader = self.user(rights=[])
        (item,) = eventually(lambda: reader.request("GET", "/statements").json.get("items"))
        self.assertEqual((item["plan"], item["meters"]["emails"]["overage"]), ("Mail", 2))
        self.assertFalse({"id", "customer", "name"} & item.keys())
        confined = [
            self.user(environments=["live"]),
            self.user(resources=[{"kind": "agent", "id": "a"}]),
        ]
        for user in confined:
            shown = self.page(user)["customer"]
            self.assertEqual(shown["namedLimits"]["monthly"]["used"], 12)
            self.assertFalse({"meters", "statements", "caps"} & shown.keys())
        others = [*confined, Customer(self, self.home, "stranger")]
        for user in others:
            self.problem(user.request("GET", "/statements"), 403)
        for user in (*others, reader, self.user(rights=["create", "rotate", "revoke"])):
            self.problem(cap(user, emails=1), 403)
        self.assertIsNone(self.caps())
        self.expect(cap(self.user(rights=["caps"]), emails=1), 204)
        self.put(quota={"limit": 5, "window": "week"})  # ends the period
        items = self.expect(reader.request("GET", "/statements"))["items"]
        self.assertEqual([one.get("meters") for one in items], [None, item["meters"]])

    def test_statements_appear_with_meters_unless_the_seller_chooses(self) -> None:
        self.put(plan="pro")
        user = self.user()
        for default in (False, True):
            for chosen in (None, True, False):
                self.expect(self.root.patch(self.base, {"portal": {"statements": chosen}}))
                is_shown = default if chosen is None else chosen
                self.assertEqual("statements" in self.page(user)["customer"], is_shown)
                self.assertEqual(user.request("GET", "/statements").status != 403, is_shown)
            self.expect(self.root.patch(self.base, {"meters": {"emails": {}}}))

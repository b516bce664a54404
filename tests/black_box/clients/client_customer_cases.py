"""Customers and their statements, through every client library.

These scenarios add operations to the protocol in client_cases.py. A customer's `id` is the owner:

    setCustomer, updateCustomer                     workspace, id, body, ifMatch (optional)
    getCustomer                                     workspace, id
    suspendCustomer, resumeCustomer, closeCustomer  workspace, id
    creditCustomer, chargeCustomer, refundCustomer  workspace, id, units or cost, idempotencyKey
    listCustomers, listStatements                   workspace, query (strings)
    customerStatements                              workspace, id, query (strings)
"""

import json

from harness.program import eventually

JSON = {"Content-Type": "application/json"}
CURRENT = {"period": "current"}
SPLIT = ("fromPlan", "fromCredits", "overage")


class UnsetCursorCases:
    """For the libraries whose queries can hold a null."""

    def test_a_billing_job_without_a_cursor_gets_only_final_statements(self):
        slug, do = self.workspace(), self.shared.do
        do("setCustomer", workspace=slug, id="ada", body={})
        do("closeCustomer", workspace=slug, id="ada")

        def last():
            return do("listStatements", workspace=slug)["items"]

        self.assertFalse(eventually(last)[0]["final"])
        first_run = do("listStatements", workspace=slug, query={"endedAfter": None})
        self.assertEqual(first_run["items"], [])
        self.assertIn("endedUntil", first_run)
        both = {"endedAfter": None, "period": "last"}
        self.assertEqual(len(do("listStatements", workspace=slug, query=both)["items"]), 1)


class CustomerCases:
    def test_a_customer_is_served_billed_and_closed_although_every_answer_is_lost_once(self):
        who = {"workspace": "acme", "id": "org/7:close"}

        def do(operation, **arguments):
            self.proxy.to_lose = 1
            return self.shared.do(operation, **who, **arguments)

        rate = {"limit": 50, "window": "1m"}
        for slug, limit in (("small", 100), ("large", 1000)):
            do("createPlan", body={"slug": slug, "quota": {"limit": limit}, "keyRateLimit": rate})
        made = do("setCustomer", body={"plan": "small", "metadata": {"tier": 1}})
        self.assertEqual(made["limits"]["keyRateLimit"], rate)
        token = self.customer(owner=who["id"]).token
        seen = self.expect(self.shared.visit(token))["key"]["customer"]
        self.assertEqual(seen, {"owner": who["id"], "plan": "small", "metadata": {"tier": 1}})
        change = {"body": {"plan": "large", "metadata": None}, "ifMatch": made["revision"]}
        self.assertFalse(do("updateCustomer", **change).get("metadata"))
        self.assertEqual(self.shared.error("updateCustomer", **who, **change)["status"], 412)
        self.assertEqual(do("setCustomer", body={"nextPlan": "small"})["plan"], "large")
        for _ in range(2):
            do("chargeCustomer", cost=40, idempotencyKey="customer-job")
        self.assertEqual(do("refundCustomer", cost=10)["refunded"], 10)
        do("creditCustomer", units=500)
        do("creditCustomer", units=-300)
        self.assertEqual(do("getCustomer")["limits"]["quota"]["remaining"], 1000 - 31 + 200)
        eventually(lambda: do("customerStatements")["items"][0]["cost"] == 31)
        (statement,) = do("listStatements", query=CURRENT)["items"]
        billed = [statement[name] for name in ("owner", "cost", "credits", "refunded", "final")]
        self.assertEqual(billed, [who["id"], 31, 200, 10, False])
        for operation, status, code in (
            ("suspendCustomer", "suspended", "suspended"),
            ("resumeCustomer", "active", "valid"),
            ("closeCustomer", "closed", "revoked"),
        ):
            self.assertEqual((do(operation)["status"], self.code(token)), (status, code))

    def test_a_statement_says_how_its_units_were_paid(self):
        who, do = {"workspace": self.workspace(), "id": "ada"}, self.shared.do
        do("createPlan", **who, body={"slug": "pro", "quota": {"limit": 100, "window": "month"}})
        do("setCustomer", **who, body={"plan": "pro"})
        do("creditCustomer", **who, units=30)
        do("chargeCustomer", **who, cost=135)
        (statement,) = do("customerStatements", **who, query=CURRENT)["items"]
        (plan,), (line,) = statement["plans"], statement["lines"]
        for one in (statement, plan, line):
            self.assertEqual([one[name] for name in ("plan", *SPLIT)], ["pro", 100, 30, 5])
        self.assertEqual((statement["status"], plan["included"]), ("active", 100))
        self.assertEqual((line.get("environment"), line["adjustment"]), (None, False))

    def test_an_unknown_split_differs_from_one_of_no_units(self):
        stand_in = self.serve()
        driver = self.driver(url=f"http://127.0.0.1:{stand_in.server_port}")
        older_format = dict.fromkeys((*SPLIT, "status", "plans", "lines"))
        items = [{"cost": 0} | more for more in ({}, older_format, dict.fromkeys(SPLIT, 0))]
        stand_in.answers = [(200, JSON, json.dumps({"items": items, "count": 3}))]
        found = driver.do("listStatements", workspace="acme")["items"]
        for name in SPLIT:
            self.assertEqual([one.get(name) for one in found], [None, None, 0])

    def test_a_quota_beside_a_monthly_plan_can_be_for_life(self):
        slug, do = self.workspace(), self.shared.do
        monthly = {"slug": "pro", "quota": {"limit": 100, "window": "month"}}
        do("createPlan", workspace=slug, body=monthly)
        terms = {"plan": "pro", "quota": {"limit": 5, "window": "never"}}
        customer = do("setCustomer", workspace=slug, id="ada", body=terms)
        body = {"name": "a", "environment": "live", "scopes": []} | terms
        key = do("createKey", workspace=slug, body=body)["key"]
        for quota in (customer["limits"]["quota"], key["quota"]):
            self.assertEqual((quota["limit"], quota.get("window")), (5, None))

    def test_a_customers_id_can_have_any_characters(self):
        slug, driver = self.workspace(), self.shared
        owners = ["a", "a:close", "a/statements", ".", "..", "%61", "a+b c", "?x=1#y", "Zoë\\😀"]
        for owner in owners:
            driver.do("setCustomer", workspace=slug, id=owner, body={})
            self.assertEqual(driver.do("getCustomer", workspace=slug, id=owner)["owner"], owner)
        for owner in ("", None):
            error = driver.error("updateCustomer", workspace=slug, id=owner, body={"name": "x"})
            self.assertEqual((error["code"], error["unavailable"]), ("invalid_request", False))
        unknown = driver.error("updateCustomer", workspace=slug, id="b", body={"name": "x"})
        self.assertEqual(unknown["status"], 404)
        listed = driver.do("listCustomers", workspace=slug, query={"limit": "3"})
        self.assertCountEqual([one["owner"] for one in listed], owners)

    def test_an_answer_about_customers_that_is_cut_off_is_an_error(self):
        stand_in = self.serve()
        driver = self.driver(url=f"http://127.0.0.1:{stand_in.server_port}")
        who = {"workspace": "acme", "id": "a"}
        whole = json.dumps({"items": [{"cost": -7}], "count": 1})
        stand_in.answers = [(200, JSON, whole)]
        self.assertEqual(driver.do("listStatements", **who)["items"][0]["cost"], -7)
        cut = [whole[:length] for length in range(0, len(whole), 4)]
        for text in (*cut, whole * 2, whole.replace("1", "2"), '{"items":[]}', "null", "<html>"):
            with self.subTest(text):
                stand_in.answers = [(200, JSON, text)]
                self.assertEqual(driver.error("listStatements", **who)["code"], "incomplete_export")
        for text in ("", '{"refunded":'):
            stand_in.answers = [(200, JSON, text)]
            self.assertFalse(driver.error("refundCustomer", **who, cost=1)["unavailable"])

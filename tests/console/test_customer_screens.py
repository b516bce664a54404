"""The jobs of support: why a customer is refused, another plan, a suspension. Also plans."""

import csv
import datetime
import io
import json
import re
import unittest

from browser_case import expect
from harness.budget import budget
from harness.program import eventually
from harness.recorded import wait_until_recorded
from job_case import JobCase

HOME = "/v1/workspaces/hostreach"
# No quota resets during a test, on whatever day it runs.
RESET = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=14)
MONTHLY = {"window": "month", "anchor": RESET.day}
LONG = "Internationale" * 7


def causes_on(page):
    return page.get_by_role("region", name="Denied checks")


def clicking(name):
    return lambda page: page.get_by_role("button", name=name).first.click()


class CustomerCase(JobCase):
    @classmethod
    def start(cls):
        super().start()
        for name, limit in (("Free", 100), ("Pro", 10_000)):
            body = {"slug": name.lower(), "name": name, "quota": {"limit": limit, **MONTHLY}}
            assert cls.root.post(f"{HOME}/plans", body).status == 201

    def post(self, path, **body):
        answer = self.root.post(path, body)
        self.assertLess(answer.status, 300, answer.body)
        return answer.json

    def account(self, name, **fields):
        return self.post(f"{HOME}/accounts", name=name, environment="live", **fields)["id"]

    def record(self, key):
        return self.root.get(f"/v1/keys/{key}").json

    def check(self, token, **fields):
        body = {"token": token, "durable": True, **fields}
        return self.anonymous.post("/v1/verify", body).json["code"]


class Support(CustomerCase):
    def test_job_find_out_why_a_customer_gets_429(self):
        account = self.account("Globex", owner="cus_42", plan="free")
        (_, backend), (site, token) = (
            self.key(name=name, owner="cus_42", account=account) for name in ("backend", "site")
        )
        for one in [backend] * 19 + [token]:
            self.assertEqual(self.check(one, cost=5), "valid")
        self.assertEqual({self.check(token) for _ in range(35)}, {"quota_exceeded"})
        wait_until_recorded(self.server)
        sentence = re.compile(
            r"35 denied since \d.*\. Globex has used 100 of 100; backend used 95\.\s+"
            rf"Resets {RESET.day} {RESET:%B}"
        )
        job = self.job(timezone_id="UTC")
        page, dialog = job.page, job.page.get_by_role("dialog")
        job.open("Customers")
        job.fill("Search by name, owner or ID", "glob")
        expect(page).to_have_url(re.compile("q=glob"))
        job.click("link", "Globex")
        expect(causes_on(page)).to_contain_text(sentence)
        job.done(clicks=3)
        legend = page.get_by_role("region", name="Usage").get_by_role("listitem")
        expect(legend).to_have_text(["backend 19", "site 1", "Denied 35"])
        expect(page.get_by_role("row", name="backend")).not_to_contain_text("Active")
        self.assert_presentable(page, "customer")

        # The key's "Why?" gives the same answer, and its buttons change the account.
        keys = page.get_by_role("region", name="API keys")
        keys.get_by_role("link", name="site", exact=True).click()
        page.get_by_role("button", name="Why?").click()
        expect(dialog).to_contain_text(sentence)
        dialog.get_by_text("Try a check against the rules").click()
        expect(dialog).to_contain_text("Such a check is denied now: quota exceeded")
        expect(dialog).not_to_contain_text("not_in_ledger")
        self.assert_presentable(page, "why", clicking("¿Por qué?"))
        dialog.get_by_role("button", name="Raise…").click()
        dialog.get_by_label("New limit").fill("500")
        dialog.get_by_role("button", name="Raise", exact=True).click()
        expect(causes_on(page)).to_contain_text("Globex ran out of quota, but has 400 left now.")
        quota = self.record(account)["quota"]
        self.assertEqual((quota["limit"], quota["resetsAt"][:10]), (500, f"{RESET:%F}"))
        self.assertIsNone(self.record(site["id"])["quota"])
        self.assertEqual(self.check(token), "valid")
        self.assert_quiet()

    def test_a_refund_on_the_customers_page_covers_only_its_own_charges(self):
        account = self.account("Umbrella", plan="free")
        self.assertEqual(self.check(self.key(account=account)[1], cost=30), "valid")
        self.post(f"/v1/keys/{account}:charge", cost=7)
        job = self.job()
        job.open("Customers")
        job.click("link", "Umbrella")
        job.click("button", "Refund…")
        dialog = job.page.get_by_role("dialog")
        expect(dialog).to_contain_text("For units that a key used, open that key.")
        dialog.get_by_label("Units").fill("50")
        dialog.get_by_role("button", name="Refund").click()
        expect(job.page.get_by_text("Refunded 7 of the 50 asked for.")).to_be_visible()

    def test_job_move_a_customer_to_another_plan_and_suspend_them(self):
        account = self.account("Hooli", plan="free", quota={"limit": 150})
        tokens = [self.key(account=account)[1] for _ in range(2)]
        scopes = ("events:read", "keys:read", "keys:write", "workspaces:read")
        bound = {"kind": "workspace", "id": "hostreach"}
        job = self.job(self.admin_key("support", scopes, resource=bound)[1], keyboard=True)
        page = job.page
        job.open("Customers")
        job.click("link", "Hooli")
        job.click("button", "Change plan…")
        expect(page.get_by_role("radio", name="Free")).to_be_focused()
        job.click(page.get_by_role("radio", name="Pro"))
        self.assert_presentable(page, "change-plan", clicking("Cambiar de plan…"))
        job.click("button", "Change plan")
        expect(page.get_by_role("complementary")).to_contain_text("0 of 10,000 used")
        expect(page.get_by_role("region", name="History")).to_contain_text("plan (free → pro)")
        job.click("button", "Suspend…")
        job.fill("Reason", "invoice 118 is unpaid")
        job.click("button", "Suspend customer")
        expect(causes_on(page)).to_contain_text("Hooli has been suspended since")
        expect(causes_on(page)).to_contain_text("invoice 118 is unpaid")
        job.done(clicks=8)
        self.assertEqual({self.check(token) for token in tokens}, {"suspended"})
        expect(page.get_by_role("button", name=re.compile("Erase|portal"))).to_have_count(0)
        causes_on(page).get_by_role("button", name="Resume…").click()
        page.get_by_role("button", name="Resume", exact=True).click()
        expect(page.get_by_role("button", name="Suspend…")).to_be_visible()
        self.assertEqual(self.check(tokens[0]), "valid")

    def test_plans_are_offered_with_the_billing_day_of_the_customer(self):
        for window in ("day", "week", "year"):
            self.post(f"{HOME}/plans", slug=window, quota={"limit": 5, "window": window})
            self.addCleanup(self.root.delete, f"{HOME}/plans/{window}")
        account = self.account("Vandelay", plan="free", billingAnchor="2026-03-08")
        page = self.signed_in(f"#/customers/{account}")
        page.get_by_role("button", name="Change plan…").click()
        plans = page.get_by_role("group", name="Plan")
        for period in ("month from day 8", "week from Sunday", "year from March 8", "calendar day"):
            expect(plans).to_contain_text(f"per {period}")
        page.get_by_label("Billing date").fill("2026-03-09")
        expect(plans).to_contain_text("per week from Monday")

    def test_each_cause_has_its_own_sentence(self):
        account = self.account(LONG, owner=LONG.lower())
        once = {"limit": 1, "window": "366d"}
        cases = (
            ({"quota": {"limit": 0}}, {}, "has used 0 of 0. This quota never resets."),
            ({"quota": {"limit": 9}}, {"cost": 10}, "has used 0 of 9. The last denied check cost"),
            ({"rateLimit": once}, {}, "went over the rate limit of 1 per 366 days."),
            ({"notBefore": "+9d"}, {}, "isn’t valid before"),
            ({"allowedIps": ["203.0.113.0/24"]}, {"ip": "192.0.2.1"}, "was used from another addr"),
            ({"allowedOrigins": ["https://a.example"]}, {}, "was used from another origin"),
            ({}, {"environment": "test"}, "was used in another environment. It is only for live."),
            ({"name": LONG}, {"scopes": ["leads:write"]}, "lacks the scope leads:write."),
            ({}, "suspend", "has been suspended since"),
            ({}, "revoke", "has been revoked since"),
            ({}, "rotate", "was rotated, but a client still sent its old token."),
        )
        sentences = []
        for number, (fields, then, sentence) in enumerate(cases):
            key, token = self.key(**{"name": f"key{number}", "account": account} | fields)
            asked = then if isinstance(then, dict) else {}
            if isinstance(then, str):
                body = {"grace": "0s"} if then == "rotate" else {}
                self.post(f"/v1/keys/{key['id']}:{then}", **body)
            self.assertTrue(any(self.check(token, **asked) != "valid" for _ in range(3)), sentence)
            sentences.append(f"{key['name']} {sentence}")
        wait_until_recorded(self.server)
        reader = self.admin_key("reader", ("keys:read", "workspaces:read"))[1]
        page = self.signed_in(f"#/keys/{account}", token=reader)
        page.get_by_text("9 more causes").click()
        for sentence in sentences:
            expect(causes_on(page)).to_contain_text(sentence)
        expect(page.get_by_role("main").get_by_role("button", name="…")).to_have_count(0)
        self.assert_presentable(page, "customer-long")
        self.assert_quiet()

    def test_an_owner_without_an_account_is_found_and_becomes_a_customer_on_the_new_plan(self):
        keys = [self.key(name=name, owner="initech", plan="free") for name in ("one", "two")]
        self.assertEqual(self.check(keys[0][1], cost=101), "quota_exceeded")
        wait_until_recorded(self.server)
        page = self.signed_in("#/keys?q=inite")
        dialog = page.get_by_role("dialog")
        page.get_by_role("region", name="Matching customers").get_by_role("link").click()
        expect(causes_on(page)).to_contain_text("one has used 0 of 100")
        self.screenshot(page, "owner")
        page.get_by_role("button", name="Change plan…").click()
        convert = dialog.get_by_role("button", name="Convert")
        expect(dialog.get_by_role("row", name="initech")).to_contain_text("counted separately")
        expect(convert).to_be_disabled()
        dialog.get_by_label("share one allowance").check()
        expect(dialog.get_by_role("row", name="initech")).to_contain_text("2 keys · free")
        convert.click()
        dialog.get_by_role("radio", name="Pro").check()
        dialog.get_by_role("button", name="Change plan").click()
        expect(dialog).to_have_count(0)
        self.assertEqual([self.check(token, cost=101) for _, token in keys], ["valid"] * 2)

        late, _ = self.key(name="late", owner="initech")
        page.reload()
        expect(page.get_by_role("link", name="late", exact=True)).to_be_visible()
        page.goto(f"{self.url}#/customers/owner?owner=initech")
        expect(page).to_have_url(re.compile(self.record(late["id"])["account"]))
        with page.context.expect_page() as opened:
            page.get_by_role("button", name="Open their portal").click()
        expect(opened.value.get_by_role("button", name="late", exact=True)).to_be_visible()
        expect(opened.value.get_by_role("button", name="Revoke")).to_have_count(0)
        expect(opened.value.get_by_text("This view is read-only.")).to_be_visible()
        self.assert_quiet()

    def test_whoever_may_change_keys_can_open_a_portal(self):
        self.key(name="supported", owner="hooli")
        _, token = self.admin_key("support", ["keys:read", "keys:write", "workspaces:read"])
        page = self.signed_in("#/customers/owner?owner=hooli", token=token)
        with page.context.expect_page() as opened:
            page.get_by_role("button", name="Open their portal").click()
        expect(opened.value.get_by_role("button", name="supported", exact=True)).to_be_visible()

    def test_a_new_key_is_offered_the_account_of_its_owner(self):
        account = self.account("Vandelay", owner="cus_77", rateLimit={"limit": 7, "window": "1m"})
        job = self.job()
        page = job.page
        job.open("Keys")
        page.get_by_role("link", name="New API key").first.click()
        job.fill("Name", "imports")
        job.click("radio", "Full access")
        job.fill("Owner", "cus_77")
        job.click("checkbox", "Put this key in Vandelay (live)")
        expect(page.get_by_text("share the limits of Vandelay")).to_be_visible()
        self.assert_accessible(page)
        job.click("button", "Create key")
        job.click("button", "I have stored the token")
        expect(page.get_by_text("Rate limit: 7 per minute")).to_be_visible()
        (key,) = self.root.get(f"{HOME}/keys?owner=cus_77").json["items"]
        self.assertEqual(key["account"], account)
        self.assert_quiet()

    def test_erasing_an_owner_warns_that_it_reaches_all_workspaces(self):
        key, _ = self.key(owner="customer-7")
        page = self.signed_in("#/customers/owner?owner=customer-7&workspace=hostreach")
        page.get_by_role("button", name="Erase…").click()
        expect(page.get_by_role("dialog")).to_contain_text("customer-7 in all workspaces")
        page.get_by_role("dialog").get_by_role("button", name="Erase").click()
        page.get_by_role("dialog").get_by_role("button", name="Close").click()
        expect(page.get_by_role("heading", level=1)).to_have_text("Customers")
        self.assertIsNone(self.record(key["id"])["owner"])

    def test_a_customer_in_the_portal_is_named_as_the_actor_and_not_as_a_reason(self):
        session = self.post(f"{HOME}/portal-sessions", owner="wayne", person="Bruce")
        body = {"name": "Cave", "environment": "live", "scopes": ["leads:read"]}
        made = self.server.client(session["token"]).post(f"/portal/hostreach{HOME}/keys", body)
        key = made.json["key"]["id"]
        page = self.signed_in("#/events")
        row = page.get_by_role("row").filter(has_text="for “Bruce” in the portal")
        expect(row).to_be_visible()
        expect(row.locator("q")).to_have_count(0)
        items = self.root.get("/v1/access?workspace=hostreach&scope=leads:read").json["items"]
        self.assertEqual([one["keyId"] for one in items if one.get("inPortal")], [key])
        rules = self.root.get(f"/v1/keys/{key}/explanation").json["rules"]
        self.assertEqual({rule["event"]["inPortal"] for rule in rules if rule["event"]}, {True})

    def test_an_event_counts_allowed_and_refused_checks_apart(self):
        key, token = self.key(name="Mixed")
        self.check(token)

        # The server alone decides which checks share an event.
        def mix(route):
            body = self.root.get(f"/v1/events?type=KeysUsed&key={key['id']}").json
            data = body["items"][0]["data"]
            (row,) = data["rows"]
            data["rows"] = [row | {"count": 3}, row | {"outcome": "insufficient_scope"}]
            route.fulfill(json=body | {"nextCursor": None})

        page = self.signed_in(f"#/customers/{self.account('Mixed')}")
        page.route(re.compile("type=KeysUsed"), mix)
        page.get_by_text("Billing events").click()
        expect(page.get_by_text("3 allowed, 1 denied (missing scope)")).to_be_visible()


class Billing(CustomerCase):
    def submit(self, page, action, fields):
        dialog = page.get_by_role("dialog")
        page.get_by_role("button", name=re.compile(f"^{action}…?$")).last.click()
        for label, value in fields.items():
            dialog.get_by_label(label).fill(value)
        dialog.get_by_role("button").last.click()
        expect(dialog).to_have_count(0)

    def test_a_customer_from_sign_up_to_closing_and_back(self):
        owner, path = "=org/7:close", f"{HOME}/customers/%3Dorg%2F7%3Aclose"
        job = self.job()
        page = job.page
        dialog, facts = page.get_by_role("dialog"), page.get_by_role("complementary")
        history = page.get_by_role("region", name="History")
        self.assertEqual(self.root.put(f"{HOME}/customers/taken", {}).status, 201)
        job.open("Customers")
        job.click("button", "New customer")
        job.fill("Customer ID", "taken")
        job.select(dialog.get_by_label("Plan"), "Pro")
        job.click("button", "Create customer")
        expect(dialog.get_by_text("A customer with this ID already exists.")).to_be_in_viewport()
        expect(dialog).not_to_contain_text("moves the ledger")
        self.screenshot(page, "customer-new")
        job.fill("Customer ID", owner)
        job.click("button", "Create customer")
        expect(page.get_by_role("heading", level=1)).to_have_text(owner)
        token = self.key(owner=owner)[1]
        self.assertEqual(self.check(token, cost=30), "valid")

        self.submit(page, "Edit", {"How many": "20000", "Expiry date": f"{RESET:%F}"})
        self.assertEqual(self.root.get(path).json["quota"], {"limit": 20_000})
        self.submit(page, "Add credits", {"Credits": "500"})
        self.submit(page, "Take back credits", {"Credits": "300"})
        self.submit(page, "Charge", {"Units": "50"})
        self.submit(page, "Refund", {"Units": "60"})
        expect(facts).to_contain_text("20 of 20,200 used")
        job.click("button", "Change plan…")
        dialog.get_by_role("radio", name="Free").check()
        job.click("radio", "At the end of the period")
        self.screenshot(page, "customer-next-plan")
        job.click("button", "Change plan")
        expect(page.get_by_text(f"Moves to Free on {RESET.day} {RESET:%B}")).to_be_visible()
        for said in ("Complete and unchanged", "taken back: 300", "next plan (No plan → free)"):
            expect(history).to_contain_text(said)
        statements = page.get_by_role("region", name="Statements")
        statements.get_by_role("button", expanded=False).filter(has_text="–").click()
        expect(statements).to_contain_text("Cost20Adjustments0Refunded60Credits added200")
        self.assert_presentable(page, "customer-billed")
        with page.context.expect_page() as portal:
            job.click("button", "Open their portal")
        for said in ("Plan: Pro", "Your plan changes to Free on", "Access ends on"):
            expect(portal.value.get_by_role("region", name="Your usage")).to_contain_text(said)
        self.screenshot(portal.value, "customer-portal")
        portal.value.close()
        job.click("button", "Keep the current plan")
        expect(history).to_contain_text("next plan (free → No plan)")

        self.submit(page, "Close account", {"to confirm": owner})
        expect(page.get_by_text("This account was closed on")).to_be_visible()
        self.assertEqual(self.check(token), "revoked")
        self.screenshot(page, "customer-closed")
        self.submit(page, "Reopen", {})
        expect(history).to_contain_text("Reopened")
        expect(facts).to_contain_text("20 of 20,200 used")

        job.open("Customers")
        job.click("link", "Statements")
        expect(page.get_by_text("1 statement, no overage to bill.")).to_be_visible()
        (row,) = csv.DictReader(io.StringIO(job.download("button", "Export CSV")))
        self.assertEqual((row["owner"], row["cost"]), (f"'{owner}", "20"))
        (served,) = self.root.get(f"{HOME}/statements").json["items"]
        nested = {"environments", "adjustmentsByEnvironment", "plans", "lines"}
        self.assertEqual(set(served) - set(row), nested)
        self.assertLessEqual({"cost.live", "adjustments.live"}, set(row))
        self.assert_presentable(page, "statements")
        self.assert_quiet("412")

    def test_many_statements_are_exported_whole_and_a_cut_off_list_not_at_all(self):
        self.root.put(f"{HOME}/customers/pattern", {})
        path = f"{HOME}/customers/pattern/statements"
        (one,) = eventually(lambda: self.root.get(path).json.get("items"))
        many = budget(1000, 100_000)
        line = {"plan": None, "adjustment": False, "fromPlan": 0, "fromCredits": 0}
        items = [
            one | {"id": str(n), "owner": f"cus_{n}_", "lines": [line | {"cost": n, "overage": n}]}
            for n in range(many)
        ]
        whole = json.dumps({"items": items, "count": many})
        answers = [whole[:5000], whole]
        job = self.job()
        page = job.page
        page.route("**/statements?*", lambda route: route.fulfill(body=answers.pop(0)))
        page.goto(f"{self.url}#/statements?workspace=hostreach")
        expect(page.get_by_role("main").get_by_role("alert")).to_contain_text("cut off")
        expect(page.get_by_role("button", name="Export CSV")).to_have_count(0)
        page.get_by_role("main").get_by_role("alert").get_by_role("button").click()
        expect(page.get_by_role("rowheader").first).to_have_text(f"cus_{many - 1}_")
        self.assertEqual(len(job.download("button", "Export CSV").splitlines()), many + 1)
        job.fill("Search by customer or plan", "cus_7_")
        expect(page.get_by_text("1 statement, 7 units to bill.")).to_be_visible()


class NewWorkspace(JobCase):
    def test_a_key_for_a_new_owner_gets_a_customer(self):
        job, path = self.job(), "/v1/workspaces/bakery"
        page = job.page
        page.goto(f"{self.url}#/workspaces/new")
        job.fill("Name", "Bakery")
        page.get_by_label("prefix").fill("bk")
        expect(page.get_by_label("Owners of new keys")).to_have_value("")
        self.screenshot(page, "workspace-new")
        job.click("button", "Create workspace")
        expect(page.get_by_text("Bakery was created.")).to_be_visible()
        self.assertNotIn("requireCustomer", self.root.get(path).json)
        self.root.put(f"{path}/customers/cus_0", {})
        page.goto(f"{self.url}#/keys/new?workspace=bakery")
        job.fill("Owner", "cus_1")
        job.fill("Name", "first")
        job.click("radio", "Full access")
        job.click("button", "New customer…")
        job.click("button", "Create customer")
        expect(page.get_by_text("will belong to the customer cus_1")).to_be_visible()
        self.screenshot(page, "key-of-customer")
        job.click("button", "Create key")
        job.click("button", "I have stored the token")
        (key,) = self.root.get(f"{path}/keys").json["items"]
        self.assertEqual(key["account"], self.root.get(f"{path}/customers/cus_1").json["id"])

        self.root.post(f"{path}/plans", {"slug": "free", "name": "Free"})
        page.goto(f"{self.url}#/workspaces/bakery")
        job.select("Default plan", "Free")
        job.select("Owners of new keys", "Anybody")
        job.click("button", "Save changes")
        eventually(lambda: self.root.get(path).json.get("defaultPlan") == "free")
        self.assertIs(self.root.get(path).json["requireCustomer"], False)
        self.assert_quiet()


class Lists(CustomerCase):
    def test_customers_are_sorted_filtered_and_exported(self):
        job = self.job()
        page = job.page
        job.open("Customers")
        expect(page.get_by_text("No customers yet")).to_be_visible()
        self.screenshot(page, "customers-empty")
        for name, plan, cost in (("=1+1", "free", 85), ("Zeta", "free", 100), (LONG, "pro", 900)):
            account = self.account(name, plan=plan, owner=f"cus_{cost}")
            self.post(f"/v1/keys/{account}:charge", cost=cost)
        self.key(owner="umbrella")
        page.reload()
        names = page.get_by_role("rowheader").get_by_role("link")
        expect(names).to_have_text(["Zeta", "=1+1", LONG])
        expect(page.get_by_role("region", name="without an account")).to_contain_text("umbrella")
        self.assert_presentable(page, "customers")
        page.get_by_role("columnheader", name="Customer").get_by_role("button").click()
        expect(names).to_have_text(["=1+1", LONG, "Zeta"])
        page.get_by_role("button", name="Near or over quota").click()
        expect(names).to_have_text(["=1+1", "Zeta"])
        rows = csv.DictReader(io.StringIO(job.download("button", "Export CSV")))
        found = [(row["name"], row["plan"], row["used"]) for row in rows]
        self.assertEqual(found, [("'=1+1", "free", "85"), ("Zeta", "free", "100")])

        for limit in (5, 6):
            self.key(owner="unclear", quota={"limit": limit})
        job.click("button", "Convert to customers…")
        dialog = page.get_by_role("dialog")
        expect(dialog).to_contain_text("Ready: 4. Left unchanged: 1.")
        expect(dialog.get_by_role("row", name="unclear")).to_contain_text("Their limits differ.")
        expect(dialog.get_by_role("row", name="cus_85")).to_contain_text("Remaining: 15")
        self.assertEqual(self.root.get(f"{HOME}/customers").json["items"], [])
        self.assert_presentable(page, "adopt", clicking("Convertir en clientes…"))
        self.key(owner="after the preview")
        job.click("button", "Convert")
        expect(dialog).to_have_count(0)
        owners = [one["owner"] for one in self.root.get(f"{HOME}/customers").json["items"]]
        self.assertCountEqual(owners, ["cus_85", "cus_100", "cus_900", "umbrella"])
        self.assert_quiet()

    def test_a_plan_is_created_given_to_a_key_changed_and_deleted(self):
        key, token = self.key(name="Metered")
        page = self.signed_in("#/plans")
        dialog, facts = page.get_by_role("dialog"), page.get_by_role("complementary")
        page.get_by_role("button", name="New plan").click()
        dialog.get_by_label("Name").fill("Básico 2")
        dialog.get_by_label("How many").fill("500")
        expect(dialog.get_by_label("Period")).to_have_value("month")
        dialog.get_by_text("Advanced", exact=True).click()
        dialog.get_by_label("Starts on").select_option(label="day 17")
        expect(dialog.get_by_label("Overdraft")).to_have_value("1%")
        dialog.get_by_text("Advanced: rate limits and scopes").click()
        dialog.get_by_label("for each key").fill("60")
        self.screenshot(page, "plan-new")
        dialog.get_by_role("button", name="Create plan").click()
        row = page.get_by_role("row", name="basico-2")
        expect(row).to_contain_text("500 per month from day 17 (UTC)")
        expect(row).to_contain_text("60 per minute")
        self.assert_presentable(page, "plans")

        page.goto(f"{self.url}#/keys/{key['id']}")
        page.get_by_role("button", name="Edit", exact=True).click()
        dialog.get_by_label("Plan", exact=True).select_option(label="Básico 2")
        dialog.get_by_label("Billing date").fill(f"{RESET:%F}")
        dialog.get_by_role("button", name="Save changes").click()
        expect(facts).to_contain_text("0 of 500 used")
        expect(facts).to_contain_text("Overdraft: 5")
        self.assertEqual(self.record(key["id"])["limits"]["quota"]["resetsAt"][:10], f"{RESET:%F}")
        self.assertEqual(self.check(token, cost=30), "valid")
        page.get_by_role("button", name="Refund…").click()
        dialog.get_by_label("Units").fill("50")
        dialog.get_by_role("button", name="Refund").click()
        expect(page.get_by_text("Refunded 30 of the 50 asked for.")).to_be_visible()
        self.screenshot(page, "key-plan")

        page.goto(f"{self.url}#/plans")
        row.get_by_role("button", name="Edit").click()
        expect(dialog).to_contain_text("Changes apply at once to 1 key.")
        dialog.get_by_text("Advanced", exact=True).click()
        dialog.get_by_label("Overdraft").fill("")
        dialog.get_by_label("Period").select_option(label="in total")
        self.post(f"/v1/keys/{key['id']}:revoke")
        dialog.get_by_role("button", name="Save changes").click()
        expect(row).to_contain_text("500 in total")
        row.get_by_role("button", name="Delete").click()
        dialog.get_by_role("button", name="Delete").click()
        expect(page.get_by_role("rowheader")).to_have_text(["Free", "Pro"])
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()

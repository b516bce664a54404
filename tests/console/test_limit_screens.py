"""Accounts, calendar quotas, credits and allowed origins, in the console and in the portal."""

import re
import unittest

from browser_case import BrowserCase, expect, navigate

MADRID = {"limit": 100, "window": "month", "timeZone": "Europe/Madrid"}
SHOP = "https://shop.example.com"


def set_madrid_quota(form, limit):
    form.get_by_label("How many", exact=True).fill(limit)
    form.get_by_label("Period").select_option(label="per calendar month")
    form.get_by_text("Advanced", exact=True).click()
    form.get_by_label("Time zone").fill("Europe/Madrid")


class Limits(BrowserCase):
    def post(self, key, action, **body):
        answer = self.root.post(f"/v1/keys/{key['id']}:{action}", body)
        self.assertEqual(answer.status, 200, answer.body)

    def test_support_gives_lost_units_back(self):
        key, _ = self.key(name="Leased", quota={"limit": 10_000, "lease": True})
        page = self.signed_in()
        page.route("**/leases", lambda route: route.fulfill(json={"items": [], "lost": 70}))
        page.goto(f"{self.url}#/keys/{key['id']}")
        facts = page.get_by_role("complementary")
        expect(facts).to_contain_text("Lost units70")
        facts.get_by_role("button", name="Give back…").click()
        page.unroute("**/leases")
        page.get_by_role("dialog").get_by_role("button", name="Give back").click()
        expect(facts).to_contain_text("Lost units0")

    def test_support_sets_up_a_customer_and_a_key_and_adds_credits(self):
        key, token = self.key(name="Widget")
        self.key(name="Unrelated")
        page = self.signed_in()
        dialog, facts = page.get_by_role("dialog"), page.get_by_role("complementary")
        history = page.get_by_role("region", name="History")
        navigate(page, "Customers")
        page.get_by_role("button", name="New customer").click()
        dialog.get_by_label("Customer ID").fill("cus_9")
        dialog.get_by_label("Name").fill("Globex")
        set_madrid_quota(dialog, "1000")
        dialog.get_by_role("button", name="Create customer").click()
        expect(facts).to_contain_text("1,000 per calendar month (Europe/Madrid)")
        expect(history).to_contain_text("Complete and unchanged")
        expect(history).not_to_contain_text("Created. Scopes")
        expect(page.get_by_role("button", name="Revoke…")).to_have_count(0)

        page.goto(f"{self.url}#/keys/{key['id']}")
        expect(page.get_by_role("heading", name="Widget")).to_be_visible()
        page.get_by_role("button", name="Edit", exact=True).click()
        set_madrid_quota(dialog, "100")
        dialog.get_by_label("Time zone").fill("Europe/Atlantis")
        dialog.get_by_label("Owner").fill("cus_9")
        expect(dialog).to_contain_text("will belong to the customer Globex")
        dialog.get_by_label("Allowed origins").fill(SHOP)
        dialog.get_by_role("button", name="Save changes").click()
        expect(dialog.get_by_label("Time zone")).to_have_attribute("aria-invalid", "true")
        self.assert_accessible(page)
        dialog.get_by_label("Time zone").fill("Europe/Madrid")
        dialog.get_by_role("button", name="Save changes").click()
        expect(facts).to_contain_text(SHOP)
        expect(history).to_contain_text("Changed: owner, quota, account and allowed origins")

        refused = self.anonymous.post("/v1/verify", {"token": token, "durable": True})
        self.assertEqual(refused.json["code"], "origin_not_allowed")
        self.post(key, "charge", cost=130, reason="job 7")
        page.reload()
        expect(facts).to_contain_text("Debt: 30")
        expect(facts).to_contain_text("Remaining: 870")
        page.get_by_role("button", name="Add credits…").click()
        dialog.get_by_label("Credits", exact=True).fill("5000")
        dialog.get_by_role("button", name="Add credits").click()
        expect(facts).to_contain_text("Credits: 4,970Remaining: 4,970")
        expect(history).to_contain_text("3 changes verified in this browser")
        expect(history).to_contain_text("Credits added: 5,000 by root (signed in as “Ana”")
        checks = page.get_by_role("region", name="Recent checks")
        expect(checks.get_by_role("row", name="Charged")).to_contain_text("130")
        expect(checks.get_by_role("row", name="Denied")).to_contain_text("Origin not allowed")
        self.assert_accessible(page)

        facts.get_by_role("link", name="Globex").click()
        page.get_by_role("link", name="Show in the key list").click()
        expect(page.get_by_role("heading", level=1)).to_have_text("API keys")
        expect(page.get_by_role("rowheader")).to_have_text([re.compile("^Widget")])
        navigate(page, "Customers")
        expect(page.get_by_role("row", name="Globex")).to_contain_text("130 of 1,000 used")
        self.assert_accessible(page)
        self.assert_quiet("400")

    def test_a_quota_without_a_window_gets_none_when_its_limit_is_edited(self):
        key, _ = self.key(name="Trial", quota={"limit": 100, "window": None})
        page = self.signed_in(f"#/keys/{key['id']}")
        page.get_by_role("button", name="Edit", exact=True).click()
        dialog = page.get_by_role("dialog")
        dialog.get_by_label("How many").fill("250")
        dialog.get_by_role("button", name="Save changes").click()
        expect(dialog).to_have_count(0)
        quota = self.root.get(f"/v1/keys/{key['id']}").json["quota"]
        self.assertEqual((quota["limit"], quota["window"]), (250, None))
        self.assert_quiet()

    def test_a_new_key_gets_the_maximum_lifetime_of_its_workspace(self):
        self.addCleanup(self.root.patch, "/v1/workspaces/hostreach", {"maxKeyLifetime": None})
        page = self.signed_in("#/workspaces/hostreach")
        page.get_by_label("Maximum key lifetime").fill("7d")
        page.get_by_role("button", name="Save changes").click()
        expect(page.get_by_role("button", name="Save changes")).to_have_count(0)
        page.goto(f"{self.url}#/keys/new")
        expect(page.get_by_label("Maximum (7d)")).to_be_checked()
        self.assert_quiet()

    def test_an_account_that_the_portal_created_says_whose_it_is(self):
        body = {"name": "Shared limits", "environment": "live", "quota": {"limit": 50}}
        account = self.root.post("/v1/workspaces/hostreach/accounts", body).json["id"]
        first, _ = self.key(name="First", owner="initech", account=account)
        self.key(name="Second", owner="initech", account=account)

        def as_stored(route):
            """Only 0.6.0 and older create such an account, which has a resource."""
            answer = self.root.get(route.request.url[route.request.url.index("/v1/") :]).json
            for one in answer.get("items", [answer]):
                if one.get("id") == account:
                    one["resource"] = {"kind": "portal", "id": first["id"]}
            route.fulfill(json=answer)

        whose = "Created by the portal for the keys of initech"
        page = self.signed_in()
        page.route(re.compile(rf"/v1/(.*/accounts|keys/{account})(\?|$)"), as_stored)
        page.goto(f"{self.url}#/customers?workspace=hostreach")
        expect(page.get_by_role("row", name="Shared limits")).to_contain_text(whose)
        self.assert_accessible(page)
        page.get_by_role("link", name="Shared limits").click()
        expect(page.get_by_role("heading", name="Shared limits")).to_be_visible()
        expect(page.get_by_text(whose)).to_be_visible()
        expect(page.get_by_role("rowheader")).to_have_text(["Second", "First"])

        # Only its own keys have it among the accounts to choose from.
        page.get_by_role("link", name="Second").click()
        page.get_by_role("button", name="Edit", exact=True).click()
        expect(page.get_by_role("option", name="Shared limits")).to_have_count(1)
        with page.expect_response("**/accounts?*"):
            page.goto(f"{self.url}#/keys/new")
        page.wait_for_load_state("networkidle")
        expect(page.locator("option", has_text="Shared limits")).to_have_count(0)
        self.assert_quiet()

    def test_the_portal_shows_the_window_and_the_credits_in_both_languages(self):
        key, _ = self.key(name="Prepaid", owner="globex", quota=MADRID)
        self.post(key, "credit", units=500)
        for locale, shown in (
            ("en", "100 per calendar month (Europe/Madrid)Remaining600Credits500Resets"),
            ("es", "100 por mes natural (Europe/Madrid)Disponible600Créditos500Se reinicia"),
        ):
            body = {"owner": "globex", "locale": locale}
            token = self.root.post("/v1/workspaces/hostreach/portal-sessions", body).json["token"]
            page = self.page()
            page.goto(self.url.replace("console/", f"portal/hostreach/#session={token}"))
            page.get_by_role("button", name="Prepaid", exact=True).click()
            expect(page.get_by_role("table")).to_contain_text(shown)
        self.assert_accessible(page)
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()

"""What needs somebody's care: keys by status and age, an old secret that is still used."""

import hashlib
import unittest

from browser_case import BrowserCase, expect
from harness.budget import budget

MANY = budget(10_000, 200_000)


class Care(BrowserCase):
    def test_keys_are_counted_by_status_and_a_click_shows_them(self):
        for name in ("Started", "Paused", "Stopped"):
            key, _ = self.key(name=name, owner="counted")
            if name != "Started":
                action = "suspend" if name == "Paused" else "revoke"
                self.root.post(f"/v1/keys/{key['id']}:{action}", {"reason": "a test"})
        page = self.signed_in("#/keys?owner=counted")
        names = page.get_by_role("table").get_by_role("rowheader")
        # The newest comes first.
        expect(names).to_have_text(["Stopped", "Paused", "Started"])
        page.get_by_role("button", name="Suspended 1").click()
        expect(names).to_have_text(["Paused"])
        page.get_by_role("button", name="Revoked 1").click()
        expect(names).to_have_text(["Stopped", "Paused"])
        self.assert_accessible(page)
        page.reload()
        expect(names).to_have_text(["Stopped", "Paused"])
        page.get_by_role("button", name="Suspended 1").click()
        expect(names).to_have_text(["Stopped"])
        self.assert_quiet()

    def test_an_unused_imported_key_shows_its_hash(self):
        item = {"hash": "sha512:" + "ab" * 64, "name": "Moved", "environment": "live"}
        items = [item | {"scopes": ["leads:read"]}]
        made = self.root.post("/v1/workspaces/hostreach/keys:import", {"items": items})
        page = self.signed_in(f"#/keys/{made.json['items'][0]['id']}")
        expect(page.locator("aside", has_text="Imported hash")).to_contain_text("sha512")

    def test_an_imported_keys_past_is_shown_as_the_old_systems_word(self):
        usual = {"environment": "live", "scopes": ["leads:read"]}
        past = {"createdAt": "-400d", "lastUsedAt": "-200d", "hint": "sk_live_3ZsK"}
        items = [
            usual | {"name": "Forgotten", "digest": "sha256:" + "c1" * 32} | past,
            usual | {"name": "Untold", "digest": "sha256:" + "c2" * 32},
        ]
        made = self.root.post("/v1/workspaces/hostreach/keys:import", {"items": items})
        told = "according to the old system"
        page = self.signed_in(f"#/keys/{made.json['items'][0]['id']}")
        expect(page.locator("aside", has_text="sk_live_3ZsK").get_by_text(told)).to_have_count(3)
        for screen, cell in ("#/keys", "sk_live_3ZsK"), ("#/reports/dormant", "200"):
            page = self.signed_in(screen)
            row = page.get_by_role("row", name="Forgotten")
            expect(row).to_contain_text(cell)
            expect(row).to_contain_text(told)
        expect(page.get_by_text("whose past is unknown")).to_be_visible()

    def test_an_old_secret_that_is_still_used_can_be_ended(self):
        key, old = self.key(name="Rotated")
        rotated = self.root.post(f"/v1/keys/{key['id']}:rotate", {"grace": "1h"})
        self.assertTrue(self.verify(old)["valid"])
        page = self.signed_in(f"#/keys/{key['id']}")
        secrets = page.get_by_role("region", name="Tokens").get_by_role("listitem")
        expect(secrets.last).to_contain_text("Last used: just now")
        secrets.last.get_by_role("button", name="End now…").click()
        self.assert_accessible(page)
        page.get_by_label("Reason").fill("everybody has moved")
        page.get_by_role("button", name="End now", exact=True).click()
        expect(page.get_by_text("No node accepts the old token any more.")).to_be_visible()
        self.assertFalse(self.verify(old)["valid"])
        self.assertTrue(self.verify(rotated.json["token"])["valid"])
        expect(page.get_by_role("button", name="End now…")).to_have_count(0)
        newest = page.get_by_role("region", name="History").get_by_role("listitem").first
        expect(newest).to_contain_text("Old token ended early")
        expect(newest).to_contain_text("everybody has moved")

    def test_usage_appears_by_itself_and_is_split_by_secret_and_scope(self):
        key, old = self.key(name="Split")
        rotated = self.root.post(f"/v1/keys/{key['id']}:rotate", {"grace": "1h"}).json
        page = self.signed_in(f"#/keys/{key['id']}")
        usage = page.get_by_role("region", name="Usage")
        expect(usage).to_contain_text("Not used in this period")
        for token, scope in [(old, "leads:read")] * 3 + [(rotated["token"], "leads:write")]:
            self.anonymous.post("/v1/verify", {"token": token, "scopes": [scope], "durable": True})
        expect(usage).to_contain_text("4 checks")
        usage.get_by_text("Show by token and scope").click()
        by_secret = usage.get_by_role("table", name="Token").locator("tbody tr")
        expect(by_secret).to_have_text([f"{key['hint']}30", f"{rotated['key']['hint']}01"])
        by_scope = usage.get_by_role("table", name="Scope asked for").locator("tbody tr")
        expect(by_scope).to_have_text(["leads:read30", "leads:write01"])
        self.assert_accessible(page)

        page.goto(f"{self.url}#/workspaces/hostreach")
        page.get_by_text("Show the usage of all its keys").click()
        expect(usage).to_contain_text("missing scope")
        self.assert_accessible(page)
        self.assert_quiet()

    def test_mistakes_are_named(self):
        key, token = self.key(name="Mistyped")
        page = self.signed_in()
        page.get_by_label("Search keys").fill(token + "x")
        expect(page.get_by_text("The token was not sent")).to_be_visible()
        expect(page.get_by_role("button", name="owner")).to_have_count(0)

        page.get_by_role("link", name="Audit").click()
        page.locator("#scope").fill("lead:wirte")
        page.get_by_role("button", name="Show", exact=True).click()
        expect(page.get_by_text("No workspace lists the scope lead:wirte.")).to_be_visible()

        page.goto(f"{self.url}#/keys/{key['id']}")
        page.get_by_role("button", name="Details").click()
        page.get_by_role("dialog").get_by_role("textbox").fill("nonsense")
        page.keyboard.press("Enter")
        expect(page.get_by_text("Correct or clear it under Details.")).to_be_visible()
        expect(page.locator(".proof.failed")).to_have_count(0)

        admin = {"name": "reader", "environment": "admin", "scopes": ["keys:read"]}
        reader = self.root.post("/v1/workspaces/system/keys", admin).json["token"]
        page = self.signed_in(token=reader)
        expect(page.get_by_text("also needs the scope workspaces:read")).to_be_visible()

    def test_the_history_tells_a_customer_from_an_operator(self):
        session = {"owner": "customer-9", "person": "ana@example.com"}
        token = self.root.post("/v1/workspaces/hostreach/portal-sessions", session).json["token"]
        made = self.server.client(token).post(
            "/portal/hostreach/v1/workspaces/hostreach/keys",
            {"name": "Own", "environment": "live", "scopes": ["leads:read"]},
        )
        page = self.signed_in(f"#/keys/{made.json['key']['id']}")
        expect(page.locator("[data-state=verified]")).to_be_visible()
        created = page.get_by_role("region", name="History").get_by_role("listitem")
        expect(created).to_contain_text("” in the portal, name not verified)")
        expect(created).to_contain_text("ana@example.com")

    def test_an_ambiguous_number_is_explained(self):
        page = self.signed_in("#/keys/new")
        page.locator("form summary").first.click()
        field = page.locator("[inputmode=numeric]").first
        for entered, message in (("1.000", "Enter a whole number"), ("1,000", ""), ("1000", "")):
            field.fill(entered)
            self.assertEqual(field.evaluate("one => one.validationMessage")[:20], message)

    def test_a_workspace_begins_with_a_profile(self):
        page = self.signed_in("#/workspaces/new")
        page.get_by_label("Start with").select_option(label="Horneross")
        self.assert_accessible(page)
        page.get_by_label("Name", exact=True).fill("Bakery")
        page.get_by_label("Identifier").fill("bakery")
        page.get_by_role("button", name="Create workspace").click()
        expect(page.get_by_text("Bakery was created.")).to_be_visible()
        made = self.root.get("/v1/workspaces/bakery").json
        self.assertIn("agents:read", [scope["name"] for scope in made["scopes"]])


class ManyKeys(BrowserCase):
    def test_one_key_is_found_among_many(self):
        for start in range(0, MANY, 10_000):
            items = [
                {
                    "digest": "sha256:" + hashlib.sha256(str(number).encode()).hexdigest(),
                    "name": f"Café {number:06}",
                    "owner": f"chain {number % 1000}",
                    "environment": "live",
                    "scopes": ["leads:read"],
                }
                for number in range(start, start + 10_000)
            ]
            made = self.root.post("/v1/workspaces/hostreach/keys:import", {"items": items})
            self.assertEqual(made.status, 201, made.body)
        page = self.signed_in()
        expect(page.get_by_text("The first 50 keys")).to_be_visible()
        page.get_by_role("button", name="Show more").click()
        expect(page.get_by_text("The first 100 keys")).to_be_visible()
        names = page.get_by_role("table").get_by_role("rowheader")
        expect(names.last).to_have_text(f"Café {MANY - 100:06}")
        page.get_by_label("Search keys").fill("cafe 001234")
        expect(names).to_have_text(["Café 001234"])

        _, token = self.key(name="Leaked")
        page.get_by_label("Search keys").fill(token)
        expect(page.get_by_role("link", name="Leaked")).to_be_visible()
        for request in self.asked:
            self.assertNotIn(token, request.url + (request.post_data or ""))


if __name__ == "__main__":
    unittest.main()

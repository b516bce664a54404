"""Keys in the console: create, find, rotate, revoke, edit."""

import re
import unittest

from browser_case import BrowserCase, expect


class Keys(BrowserCase):
    def fill_form(self, page, name="Backup"):
        page.get_by_role("link", name="New API key").first.click()
        page.get_by_label("Name", exact=True).fill(name)
        page.get_by_label("Owner").fill("customer-42")
        page.get_by_label("leads:read").check()

    def test_a_new_key_is_shown_once_and_its_first_use_shows(self):
        context = self.context(permissions=["clipboard-read", "clipboard-write"])
        page = self.signed_in(context=context)
        page.get_by_role("link", name="New API key").first.click()
        page.get_by_label("Name", exact=True).fill("Backup")
        self.assert_accessible(page)
        page.get_by_role("button", name="Create key").click()
        expect(page.get_by_text("Choose at least one scope.")).to_be_visible()
        page.get_by_label("leads:read").check()
        page.get_by_role("button", name="Create key").click()

        shown = page.get_by_label("The new token")
        expect(shown).to_be_visible()
        self.assert_accessible(page)
        token = shown.inner_text()
        for _ in range(4):
            page.keyboard.press("Escape")
        page.mouse.click(5, 5)
        page.once("dialog", lambda dialog: dialog.dismiss())
        page.evaluate("history.back()")
        expect(shown).to_have_text(token)
        self.copy_key(page)
        self.assertEqual(page.evaluate("navigator.clipboard.readText()"), token)

        self.assertTrue(self.verify(token)["valid"])
        expect(page.get_by_text("It works: the key was just used.")).to_be_visible()
        page.get_by_role("button", name="I have stored the token").click()
        expect(page.get_by_role("heading", name="Backup")).to_be_focused()
        self.assertNotIn(token, page.content())
        self.assert_accessible(page)
        self.assert_quiet()

    def test_a_key_whose_answer_was_lost_gets_a_new_secret(self):
        page = self.signed_in()
        self.fill_form(page, "Lost")

        def lose(route):
            # What the browser would add to the request on its way.
            added = {"sec-fetch-site": "same-origin"}
            route.fetch(headers=route.request.all_headers() | added)
            route.abort()

        page.route("**/v1/workspaces/hostreach/keys", lose, times=1)
        page.get_by_role("button", name="Create key").click()
        expect(page.get_by_text("We don’t know whether this was saved.")).to_be_visible()
        page.get_by_role("button", name="Send it again").click()
        expect(page.get_by_text("its token was lost on the way")).to_be_visible()
        page.get_by_role("button", name="Create a new token").click()
        token = page.get_by_label("The new token").inner_text()
        self.assertTrue(self.verify(token)["valid"])
        found = self.root.get("/v1/workspaces/hostreach/keys?q=Lost").json["items"]
        self.assertEqual(len(found), 1)

    def test_a_pasted_key_is_found_and_does_not_leave_the_browser(self):
        key, token = self.key(name="<b>Pasted</b>")
        page = self.signed_in()
        search = page.get_by_label("Search keys")
        search.fill("pasted")
        expect(page.get_by_role("link", name="<b>Pasted</b>")).to_be_visible()
        expect(page.get_by_role("row")).to_have_count(2)
        search.fill(f"2026-12-01 deploy: export API_KEY='{token}'")
        expect(page.get_by_text("This token belongs to")).to_be_visible()
        sent = [f"{one.url} {one.headers} {one.post_data}" for one in self.asked]
        self.assertEqual([one for one in sent if token in one], [])
        self.assertNotIn(token, page.url)
        page.get_by_role("link", name="<b>Pasted</b>").click()
        expect(page.get_by_role("heading", name="<b>Pasted</b>")).to_be_visible()
        self.assertIn(key["id"], page.url)
        self.assert_quiet()

    def test_filters_stand_in_the_address(self):
        self.key(name="Expires soon", expiresAt="2d")
        self.key(name="Stays")
        page = self.signed_in()
        page.get_by_role("button", name="Expiring within 7 days").click()
        expect(page.get_by_role("link", name="Stays")).to_have_count(0)
        page.reload()
        expect(page.get_by_role("link", name="Expires soon")).to_be_visible()
        expect(page.get_by_role("link", name="Stays")).to_have_count(0)
        page.get_by_label("Search keys").fill("nobody has this name")
        expect(page.get_by_text("No key matches")).to_be_visible()
        self.assert_accessible(page)

    def test_an_old_secret_works_until_its_grace_ends(self):
        key, old = self.key(name="Rotated")
        page = self.signed_in(f"#/keys/{key['id']}")
        page.get_by_role("button", name="Rotate…").click()
        self.assert_accessible(page)
        page.get_by_text("1 hour", exact=True).click()
        page.get_by_role("button", name="Rotate key").click()
        new = page.get_by_label("The new token").inner_text()
        page.get_by_role("button", name="I have stored the token").click()
        expect(page.get_by_text(re.compile("ends in"))).to_be_visible()
        self.assertTrue(self.verify(old)["valid"])
        page.get_by_role("button", name="Rotate…").click()
        page.get_by_text("Now", exact=True).last.click()
        page.get_by_role("button", name="Rotate key").click()
        newest = page.get_by_label("The new token").inner_text()
        self.assertFalse(self.verify(old)["valid"])
        self.assertFalse(self.verify(new)["valid"])
        self.assertTrue(self.verify(newest)["valid"])

    def test_a_rotation_says_that_the_new_token_is_denied(self):
        key, _ = self.key(name="Paused")
        self.root.post(f"/v1/keys/{key['id']}:suspend", {})
        page = self.signed_in(f"#/keys/{key['id']}")
        page.get_by_role("button", name="Rotate…").click()
        page.get_by_role("button", name="Rotate key").click()
        expect(page.get_by_text("the token is denied until you resume it")).to_be_visible()

    def test_a_refusal_is_explained(self):
        key, token = self.key(name="Narrow", reason="ticket 81")
        self.anonymous.post("/v1/verify", {"token": token, "scopes": ["leads:write"]})
        page = self.signed_in(f"#/keys/{key['id']}")
        expect(page.get_by_text("1 denied: missing scope")).to_be_visible()
        page.get_by_role("button", name="Why?").click()
        expect(page.get_by_role("dialog")).to_contain_text("Narrow lacks the scope leads:write.")
        page.get_by_text("Try a check against the rules").click()
        expect(page.get_by_label("Scopes asked for")).to_have_value("leads:write")
        expect(page.get_by_text("Such a check is denied now: missing scope.")).to_be_visible()
        expect(page.get_by_role("dialog").get_by_role("status")).to_contain_text("ticket 81")
        self.assert_accessible(page)
        page.get_by_label("Scopes asked for").fill("leads:read")
        page.get_by_role("button", name="Check", exact=True).click()
        expect(page.get_by_text("Such a check passes now")).to_be_visible()
        self.assert_quiet()

    def test_revoking_a_busy_key_asks_for_its_name(self):
        key, token = self.key(name="Ana’s R&D-app (1+1)")
        self.assertTrue(self.verify(token)["valid"])
        page = self.signed_in(f"#/keys/{key['id']}")
        expect(page.get_by_text("1 check", exact=True)).to_be_visible()
        page.get_by_role("button", name="Revoke…").click()
        self.assert_accessible(page)
        page.get_by_text("Leaked", exact=True).click()
        field = page.get_by_label(re.compile("^It is in use"))
        field.fill("Busy")
        self.assertFalse(field.evaluate("(input) => input.checkValidity()"))
        page.get_by_role("button", name="Revoke key").click()
        self.assertTrue(self.verify(token)["valid"])
        field.fill("Ana's R&D-app (1+1)")
        page.get_by_role("button", name="Revoke key").click()
        expect(page.get_by_text("No node accepts Ana’s R&D-app (1+1) any more.")).to_be_visible()
        self.assertEqual(self.verify(token)["code"], "revoked")
        expect(page.get_by_role("button", name="Rotate…")).to_have_count(0)
        events = self.root.get(f"/v1/keys/{key['id']}/events").json["items"]
        self.assertEqual(events[-1]["reason"], "Leaked")

    def test_a_change_of_somebody_else_is_not_overwritten(self):
        key, _ = self.key(name="Shared")
        page = self.signed_in(f"#/keys/{key['id']}")
        page.get_by_role("button", name="Edit").click()
        self.root.patch(f"/v1/keys/{key['id']}", {"owner": "their-owner"})
        page.get_by_label("Name", exact=True).fill("Mine")
        page.get_by_role("button", name="Save changes").click()
        expect(page.get_by_text("Somebody else has changed this")).to_be_visible()
        self.assertEqual(self.root.get(f"/v1/keys/{key['id']}").json["name"], "Shared")
        page.get_by_role("button", name="Load the new version").click()
        page.get_by_role("button", name="Edit").click()
        expect(page.get_by_label("Owner")).to_have_value("their-owner")
        page.get_by_label("Name", exact=True).fill("Mine")
        page.get_by_role("button", name="Save changes").click()
        expect(page.get_by_role("heading", name="Mine")).to_be_visible()

    def test_the_chosen_keys_are_revoked_together(self):
        tokens = [self.key(name=f"Old {number}", owner="leaver")[1] for number in range(3)]
        page = self.signed_in("#/keys?owner=leaver")
        page.get_by_label("Select all rows shown").check()
        page.get_by_label("Select Old 1").uncheck()
        page.get_by_role("button", name="Revoke…").click()
        page.get_by_text("Owner left", exact=True).click()
        page.get_by_role("button", name="Revoke 2 keys").click()
        expect(page.get_by_text("No node accepts the 2 keys any more.")).to_be_visible()
        valid = [self.verify(token)["valid"] for token in tokens]
        self.assertEqual(valid, [False, True, False])


if __name__ == "__main__":
    unittest.main()

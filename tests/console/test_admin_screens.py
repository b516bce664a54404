"""Admin keys and sessions: who is named for a change, and changes that need the admin key."""

import re
import unittest

from browser_case import BrowserCase, expect

SUPPORT = ["keys:read", "keys:write", "workspaces:read", "events:read"]
BOUND = {"kind": "workspace", "id": "hostreach"}


class AdminCase(BrowserCase):
    def named(self, name):
        keys = self.root.get("/v1/workspaces/system/keys?limit=1000").json["items"]
        return [key for key in keys if key["name"] == name]

    def question(self, page):
        return page.get_by_role("dialog", name="Confirm with your admin key")

    def confirm(self, page, token=None):
        self.question(page).get_by_label("Admin key").fill(token or self.server.root_token)
        self.question(page).get_by_role("button", name="Confirm").click()

    def new_admin(self, page, name):
        page.get_by_role("button", name="New admin key").click()
        page.get_by_label("Name", exact=True).fill(name)

    def suspend(self, page):
        page.get_by_role("button", name="Suspend…").click()
        page.get_by_label("Reason").fill("unpaid")
        page.keyboard.press("Enter")
        expect(page.get_by_role("button", name="Resume")).to_be_visible()


class WhoActed(AdminCase):
    def test_an_erased_person_is_gone_and_what_is_left_is_declared(self):
        page = self.signed_in("#/data", "Noor Haddad")
        self.assertEqual(self.root.post("/v1/erasures", {"owner": "Noor Haddad"}).status, 202)
        page.reload()
        expect(page.get_by_role("table", name="Erasures of personal data")).to_be_visible()
        page.get_by_role("button", name="Details").click()
        page.get_by_text("what an erasure never removes").click()
        expect(page.get_by_role("listitem").filter(has_text="accounts that others")).to_be_visible()
        expect(page.get_by_text("Noor Haddad")).to_have_count(0)
        self.assert_accessible(page)

    def test_the_admin_key_is_named_everywhere_and_a_typed_name_is_a_claim(self):
        _, token = self.admin_key("sam", SUPPORT)
        key, _ = self.key(name="Disputed")
        self.suspend(self.signed_in(f"#/keys/{key['id']}", "Ana", token))
        who = "sam (signed in as “Ana”, not verified)"

        page = self.signed_in(f"#/keys/{key['id']}", person="")
        history = page.get_by_role("region", name="History")
        expect(history).to_contain_text("Complete and unchanged")
        expect(history).to_contain_text(f"Suspended by {who}")
        self.assert_accessible(page)
        page.get_by_role("button", name="Resume").click()
        expect(history.get_by_text("by root", exact=True)).to_have_count(2)

        page.goto(f"{self.url}#/events")
        expect(page.get_by_role("row", name="unpaid").first).to_contain_text(who)
        expect(page.get_by_role("row", name="Session of sam")).to_contain_text("Signed in")
        expect(page.get_by_role("link", name="Ana")).to_have_count(0)
        page.goto(f"{self.url}#/changes")
        expect(page.get_by_text(f"Disputed · Suspended by {who}")).to_be_visible()

        page.evaluate("localStorage.setItem('keyledger-language', 'es')")
        page.reload()
        expect(page.get_by_text("por sam (sesión iniciada como «Ana», sin ver")).to_be_visible()
        self.assert_quiet()

    def test_a_bound_admin_sees_its_own_key_and_the_ids_of_others(self):
        _, token = self.admin_key("regional", SUPPORT, resource=BOUND)
        key, _ = self.key()
        page = self.signed_in(f"#/keys/{key['id']}", "Ana", token)
        self.suspend(page)
        own, other = (page.locator(".history li").nth(at) for at in range(2))
        expect(own).to_contain_text("by regional (signed in as “Ana”, not verified)")
        expect(other).to_contain_text(re.compile(r"by key_.+ \(admin key or session\)"))
        self.assert_quiet()

    def test_a_change_in_the_portal_names_the_key_that_opened_it(self):
        _, token = self.admin_key("backend", ["portal:write"], resource=BOUND)
        key, _ = self.key(owner="acme")
        body = {"owner": "acme", "person": "ana@example.com"}
        opened = self.server.client(token).post("/v1/workspaces/hostreach/portal-sessions", body)
        customer = self.server.client(opened.json["token"])
        customer.post(f"/portal/hostreach/v1/keys/{key['id']}:revoke", {})
        page = self.signed_in(f"#/keys/{key['id']}")
        expect(page.locator(".history li").first).to_contain_text(
            "Revoked by backend (for “ana@example.com” in the portal, name not verified)"
        )


class Sessions(AdminCase):
    def test_a_session_goes_by_its_admin_key_and_can_only_be_revoked(self):
        _, token = self.admin_key("night shift", SUPPORT)
        session = self.server.client(token).post("/v1/sessions", {"person": "Eva"}).json
        page = self.signed_in("#/team/sessions")
        sessions = page.get_by_role("table", name="Open sessions")
        expect(sessions.get_by_role("row", name="night shift")).to_contain_text("Eva")

        page.goto(f"{self.url}#/keys/{session['id']}")
        expect(page.get_by_role("heading", name="Session of night shift")).to_be_visible()
        expect(page.get_by_role("complementary")).to_contain_text("Name given (not verified)Eva")
        for name in ("Rotate…", "Suspend…", "Edit"):
            expect(page.get_by_role("button", name=name)).to_have_count(0)
        self.assert_accessible(page)
        page.get_by_role("button", name="Revoke…").click()
        dialog = page.get_by_role("dialog")
        expect(dialog.get_by_role("button")).to_have_text(["Cancel", "Revoke key"])
        dialog.get_by_role("radio", name="Leaked").check()
        dialog.get_by_role("button", name="Revoke key").click()
        expect(page.get_by_text("No node accepts Session of night shift any more.")).to_be_visible()
        self.assert_quiet()

    def test_a_session_is_found_and_ended(self):
        _, token = self.admin_key("day shift", SUPPORT)
        session = self.server.client(token).post("/v1/sessions", {"person": "Ivo"}).json
        page = self.signed_in("#/admins")
        page.get_by_label("Search").fill("day shift")
        expect(page.get_by_role("rowheader")).to_have_text(["day shift"])
        page.get_by_role("link", name="Sessions").click()
        expect(page.get_by_text("This is you")).to_be_visible()
        self.assert_accessible(page)
        page.get_by_label("Search").fill("ivo")
        page.get_by_role("button", name="End the session of day shift").click()
        expect(page.get_by_text("Nothing matches.")).to_be_visible()
        self.assertEqual(self.root.get(f"/v1/keys/{session['id']}").json["status"], "revoked")


class Confirming(AdminCase):
    def test_a_new_admin_key_outlasts_the_session_and_the_typed_key_is_kept_nowhere(self):
        page = self.signed_in("#/admins")
        self.asked.clear()
        self.new_admin(page, "lasting")
        page.get_by_role("button", name="Create admin key").click()
        field = self.question(page).get_by_label("Admin key")
        expect(field).to_have_attribute("type", "password")
        self.confirm(page)
        page.get_by_role("button", name="I have stored the token").click()
        expect(page.get_by_role("link", name="lasting")).to_be_visible()
        (made,) = self.named("lasting")
        self.assertEqual((made["expiresAt"], made["rateLimit"]), (None, None))
        with_key = [one.method for one in self.asked if "authorization" in one.headers]
        self.assertEqual(with_key, ["POST"])
        kept = page.evaluate("JSON.stringify([localStorage, sessionStorage])") + page.content()
        self.assertNotIn(self.server.root_token, kept)
        self.assert_quiet()

    def test_by_keyboard_with_a_cancel_and_wrong_keys(self):
        _, weak = self.admin_key("reader", ["keys:read"])
        page = self.signed_in("#/admins")
        field = self.question(page).get_by_label("Admin key")
        self.new_admin(page, "typed")
        submit = page.get_by_role("button", name="Create admin key")
        submit.press("Enter")
        expect(field).to_be_focused()
        page.keyboard.press("Escape")
        expect(page.get_by_text("This change needs your admin key.")).to_be_visible()
        expect(page.get_by_label("Name", exact=True)).to_have_value("typed")
        expect(submit).to_be_focused()

        page.keyboard.press("Enter")
        for wrong, said in (
            ("  ", "This key is not valid."),
            (weak, "lacks the required scope"),
            ("kl_admin_wrong", "This key is not valid."),
        ):
            expect(field).to_be_focused()
            page.keyboard.type(wrong + "\n")
            expect(self.question(page).get_by_role("alert")).to_contain_text(said)
        self.assert_accessible(page)
        self.assertEqual(self.named("typed"), [])
        page.keyboard.type(self.server.root_token + "\n")
        expect(page.get_by_label("The new token")).to_be_visible()
        self.assertEqual(len(self.named("typed")), 1)
        self.assert_quiet("401", "403")

    def test_a_lost_answer_creates_no_second_key(self):
        page = self.signed_in("#/admins")

        def lose(route):
            route.fetch()
            route.abort()

        page.route("**/workspaces/system/keys", lose, times=1)
        self.new_admin(page, "once")
        page.keyboard.press("Enter")
        self.confirm(page)
        self.question(page).get_by_role("button", name="Send it again").click()
        expect(self.question(page)).to_have_count(0)
        self.assertEqual(len(self.named("once")), 1)

    def test_leaving_the_screen_cancels(self):
        page = self.signed_in("#/team")
        page.get_by_role("link", name="Admin keys").click()
        self.new_admin(page, "abandoned")
        page.keyboard.press("Enter")
        expect(self.question(page)).to_be_visible()
        page.go_back()
        expect(page.get_by_role("dialog")).to_have_count(0)

    def test_widening_asks_for_the_key_and_narrowing_does_not(self):
        key, _ = self.admin_key("colleague", SUPPORT)
        page = self.signed_in(f"#/keys/{key['id']}")
        self.suspend(page)
        resume = page.get_by_role("button", name="Resume")
        resume.click()
        self.question(page).get_by_role("button", name="Cancel").click()
        expect(resume).to_be_focused()
        resume.click()
        self.confirm(page)

        page.get_by_role("button", name="Rotate…").click()
        page.get_by_role("button", name="Rotate key").click()
        self.confirm(page)
        token = page.get_by_label("The new token").inner_text()
        self.assertEqual(self.server.client(token).get("/v1/me").json["id"], key["id"])
        page.get_by_role("button", name="I have stored the token").click()

        history = page.get_by_role("region", name="History")
        page.get_by_role("button", name="Edit").click()
        page.get_by_label("keys:write").uncheck()
        page.get_by_role("button", name="Save changes").click()
        expect(history).to_contain_text("Removed keys:write by root (signed in as “Ana”")
        expect(page.get_by_role("complementary")).not_to_contain_text("keys:write")
        page.get_by_role("button", name="Edit").click()
        page.get_by_label("cluster:read").check()
        page.get_by_role("button", name="Save changes").click()
        self.confirm(page)
        expect(history).to_contain_text("Added cluster:read by root")
        self.assert_quiet("403")

    def test_the_new_token_of_ones_own_key_can_be_copied_before_signing_in_again(self):
        key, old = self.admin_key("myself")
        page = self.signed_in(f"#/keys/{key['id']}", token=old)
        page.get_by_role("button", name="Rotate…").click()
        page.get_by_role("dialog").get_by_text("Now", exact=True).click()
        page.get_by_role("button", name="Rotate key").click()
        with page.expect_response(lambda response: response.status == 401):
            self.confirm(page, old)
        new = page.get_by_label("The new token").inner_text()
        page.get_by_role("button", name="I have stored the token").click()
        page.get_by_role("dialog").get_by_label("Admin key").fill(new)
        page.keyboard.press("Enter")
        expect(page.get_by_role("dialog")).to_have_count(0)
        expect(page.get_by_role("region", name="History")).to_contain_text("Rotated")

    def test_the_question_fits_a_phone_in_spanish(self):
        context = self.context(viewport={"width": 320, "height": 700})
        page = self.signed_in("#/admins", context=context)
        page.evaluate("localStorage.setItem('keyledger-language', 'es')")
        page.reload()
        page.get_by_role("button", name="Nueva clave de administración").click()
        page.keyboard.type("otra\n")
        question = page.get_by_role("dialog", name="Confirmar con la clave de administración")
        expect(question).to_be_visible()
        self.assertEqual(question.evaluate("(one) => one.scrollWidth - one.clientWidth"), 0)
        self.assert_accessible(page)


class Changes(AdminCase):
    def test_they_are_filtered_by_who_made_them(self):
        key, _ = self.key()
        admin, token = self.admin_key("leaver", SUPPORT)
        self.server.client(token).post(f"/v1/keys/{key['id']}:suspend", {})
        self.root.post(f"/v1/keys/{admin['id']}:revoke", {})
        page = self.signed_in("#/changes")
        page.get_by_label("By", exact=True).select_option(admin["id"])
        expect(page.locator(".history li > div")).to_have_text(["Zapier · Suspended by leaver"])
        self.assert_quiet()


class Roles(AdminCase):
    def test_a_portal_key_is_bound_to_a_workspace(self):
        page = self.signed_in("#/admins")
        self.new_admin(page, "storefront")
        page.get_by_label("Role").select_option(label="Portal")
        page.get_by_role("button", name="Create admin key").click()
        workspace = page.get_by_label("Only in one workspace")
        expect(workspace).to_be_focused()
        workspace.select_option("hostreach")
        page.get_by_role("button", name="Create admin key").click()
        self.confirm(page)
        page.get_by_role("button", name="I have stored the token").click()
        expect(page.get_by_role("row", name="storefront")).to_contain_text("Portalhostreach")
        (made,) = self.named("storefront")
        self.assertEqual((made["scopes"], made["resource"]), (["portal:write"], BOUND))

    def test_an_edit_keeps_scopes_that_the_catalogue_does_not_list(self):
        key, _ = self.admin_key("mixed", ["portal:write", "keys:*", "events:read"])
        system = self.root.get("/v1/workspaces/system").json
        system["scopes"] = [one for one in system["scopes"] if one["name"] != "portal:write"]
        context = self.context()
        context.route("**/v1/workspaces/system", lambda route: route.fulfill(json=system))
        page = self.signed_in(f"#/keys/{key['id']}", context=context)
        page.get_by_role("button", name="Edit").click()
        expect(page.get_by_label("portal:write")).to_be_checked()
        page.get_by_label("events:read").uncheck()
        page.get_by_role("button", name="Save changes").click()
        expect(page.get_by_role("dialog")).to_have_count(0)
        self.assertCountEqual(self.named("mixed")[0]["scopes"], ["portal:write", "keys:*"])


if __name__ == "__main__":
    unittest.main()

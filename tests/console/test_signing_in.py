"""Signing in to the console and out of it."""

import unittest

from browser_case import BrowserCase, expect
from harness.budget import LONG, SEED
from harness.prefix_proxy import PrefixProxy
from harness.program import DevServer


def links_to_screens(page):
    """Yields each section's link and, once the caller has followed it, its other tabs."""
    for section in page.locator(".primary-tabs a").all():
        yield section
        yield from page.locator(".section-tabs a").all()[1:]


class SigningIn(BrowserCase):
    def test_a_session_outlives_a_reload_and_ends_in_all_tabs(self):
        context = self.context()
        page = self.page(context)
        page.goto(self.url)
        page.get_by_label("Admin key").fill(self.server.root_token)
        page.get_by_label("Your name").fill("Ana")
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_role("button", name="Account:")).to_be_visible()
        (session,) = (one for one in self.asked if one.method == "POST")
        self.assertEqual(session.post_data_json, {"person": "Ana"})
        other = self.page(context)
        other.goto(self.url)
        expect(other.get_by_role("heading", name="Overview")).to_be_visible()
        page.reload()
        expect(page.get_by_role("heading", name="Overview")).to_be_visible()
        page.get_by_role("button", name="Account").click()
        page.get_by_role("button", name="Sign out").click()
        for tab in (page, other):
            expect(tab.get_by_role("heading", name="Sign in")).to_be_visible()
        other.reload()
        expect(other.get_by_label("Admin key")).to_be_visible()
        self.assert_quiet()

    def test_two_ledgers_under_one_host_keep_their_own_sessions(self):
        other = DevServer("hostreach")
        self.addCleanup(other.close)
        other.start()
        self.addCleanup(other.stop)
        proxy = PrefixProxy({"/live": self.server, "/staging": other})
        self.addCleanup(proxy.close)
        context = self.context()
        live, staging = pages = self.page(context), self.page(context)
        for page, (prefix, server) in zip(pages, proxy.servers.items(), strict=True):
            page.goto(f"{proxy.url}{prefix}/console/")
            page.get_by_label("Admin key").fill(server.root_token)
            page.get_by_role("button", name="Sign in").click()
            expect(page.get_by_role("heading", name="Overview")).to_be_visible()
        self.assertCountEqual([one["path"] for one in context.cookies()], ["/live/", "/staging/"])
        staging.get_by_role("button", name="Account").click()
        staging.get_by_role("button", name="Sign out").click()
        expect(staging.get_by_role("heading", name="Sign in")).to_be_visible()
        live.reload()
        expect(live.get_by_role("heading", name="Overview")).to_be_visible()

    def test_a_wrong_key_is_told_and_can_be_corrected(self):
        page = self.page()
        page.goto(self.url)
        self.assert_accessible(page)
        page.get_by_label("Admin key").fill("kl_admin_wrong")
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_text("This key is not valid.")).to_be_visible()
        page.get_by_label("Admin key").fill(self.server.root_token)
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_role("heading", name="Overview")).to_be_visible()

    def test_a_link_signs_in_once_and_only_by_a_click(self):
        link = self.root.post("/v1/sessions", {"link": True}).json
        url = self.url.removesuffix("/console/") + link["path"]
        page = self.page()
        page.goto(url)
        expect(page.get_by_text("You opened a link that signs you in once.")).to_be_visible()
        self.assertNotIn(link["code"], page.url)
        page.get_by_text("Español").click()
        expect(page.get_by_text("Este enlace inicia sesión una sola vez.")).to_be_visible()
        self.assertNotIn(link["code"], page.url)
        page.get_by_text("English").click()
        expect(page.get_by_text("You opened a link that signs you in once.")).to_be_visible()
        self.assert_accessible(page)
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_role("heading", name="Overview")).to_be_visible()
        later = self.page()
        later.goto(url)
        later.get_by_role("button", name="Sign in").click()
        expect(later.get_by_text("This link no longer works.")).to_be_visible()
        later.get_by_role("button", name="Use an admin key").click()
        expect(later.get_by_label("Admin key")).to_be_visible()

    def test_a_form_survives_the_end_of_its_session(self):
        page = self.signed_in("#/keys/new?workspace=hostreach")
        page.get_by_label("Name", exact=True).fill("Kept")
        page.get_by_label("leads:read").check()
        page.context.clear_cookies()
        page.get_by_role("button", name="Create key").click()
        expect(page.get_by_text("Your session has ended")).to_be_visible()
        self.assert_accessible(page)
        page.get_by_label("Admin key").fill(self.server.root_token)
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_label("The new token")).to_be_visible()
        found = self.root.get("/v1/workspaces/hostreach/keys?q=Kept").json["items"]
        self.assertEqual(len(found), 1)

    def test_all_screens_are_accessible_in_both_languages(self):
        # In the short budget axe sees each screen in one language, and the two take turns.
        for turn, (language, account) in enumerate((("en-GB", "Account"), ("es-ES", "Cuenta"))):
            page = self.page(self.context(locale=language, viewport={"width": 320, "height": 700}))
            page.goto(self.url)
            page.locator("#admin-key").fill(self.server.root_token)
            page.keyboard.press("Enter")
            expect(page.get_by_role("button", name=account)).to_be_visible()
            expect(page.locator("nav [aria-current]")).to_be_visible()
            for number, link in enumerate(links_to_screens(page), SEED):
                with self.subTest(language=language, screen=link.inner_text()):
                    if not link.get_attribute("aria-current"):
                        link.click()
                        expect(link).to_have_attribute("aria-current", "page")
                        expect(page.locator("h1")).to_be_focused()
                    page.wait_for_load_state("networkidle")
                    expect(page.locator("[aria-busy=true]")).to_have_count(0)
                    if LONG or number % 2 == turn:
                        self.assert_accessible(page)
                    wide = "document.documentElement.scrollWidth - innerWidth"
                    self.assertEqual(page.evaluate(wide), 0)
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()

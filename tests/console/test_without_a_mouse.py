"""The console by keyboard alone, and its screens where there is little room."""

import re
import unittest

from browser_case import BrowserCase, expect, navigate
from harness.budget import SEED, budget
from job_case import TOO_WIDE, reach

LONG = re.compile("N{200}|W{100}|P{100}")


class Keyboard(BrowserCase):
    def press(self, page, role, name, key="Enter"):
        reach(page.get_by_role(role, name=name).first)
        page.keyboard.press(key)

    def test_a_key_is_created_found_rotated_and_revoked(self):
        page = self.page()
        page.goto(self.url)
        expect(page.get_by_label("Admin key")).to_be_focused()
        page.keyboard.type(self.server.root_token + "\n")

        self.press(page, "link", "Keys")
        expect(page.get_by_role("heading", name="API keys")).to_be_focused()
        self.press(page, "link", "New API key")
        reach(page.get_by_label("Name", exact=True))
        page.keyboard.type("Typed")
        self.press(page, "checkbox", "leads:read", "Space")
        self.press(page, "button", "Create key")
        first = page.get_by_label("The new token").inner_text()
        self.press(page, "button", "I have stored the token")

        self.press(page, "link", "API keys")
        expect(page.get_by_label("Search keys")).to_be_visible()
        page.keyboard.press("/")
        expect(page.get_by_label("Search keys")).to_be_focused()
        page.keyboard.type("typed")
        self.press(page, "link", "Typed")

        self.press(page, "button", "Rotate…")
        page.keyboard.press("Escape")
        expect(page.get_by_role("button", name="Rotate…")).to_be_focused()
        page.keyboard.press("Enter")
        self.press(page, "button", "Rotate key")
        second = page.get_by_label("The new token").inner_text()
        self.press(page, "button", "I have stored the token")

        self.press(page, "button", "Revoke…")
        self.press(page, "radio", "Leaked", "Space")
        self.press(page, "button", "Revoke key")
        expect(page.get_by_text("No node accepts Typed any more.")).to_be_visible()
        self.assertEqual([self.verify(token)["code"] for token in (first, second)], ["revoked"] * 2)

        for screen in ("Audit", "Events", "Settings", "Team", "Admin", "Cluster"):
            self.press(page, "link", screen)
            expect(page.locator("h1")).to_be_focused()
        self.assert_quiet()


class LittleRoom(BrowserCase):
    def assert_fits(self, page):
        self.assert_accessible(page)
        self.assertEqual(page.evaluate(TOO_WIDE), 0)

    def test_long_names_widen_no_screen(self):
        self.root.patch("/v1/workspaces/hostreach", {"name": "W" * 100})
        self.key(name="N" * 200, owner="o" * 200, reason="r" * 200)
        self.admin_key("N" * 200)
        page = self.signed_in(person="P" * 100)
        audit = (["Audit"], ["Events"], ["What happened"])
        for screen in (["Keys"], ["Settings"], ["Team", "Admin keys"], ["Sessions"], *audit):
            navigate(page, *screen)
            if screen == ["Audit"]:
                page.locator("#scope").fill("leads:read")
                page.get_by_role("button", name="Show", exact=True).click()
            expect(page.locator("main").get_by_text(LONG).first).to_be_attached()
            expect(page.locator("[aria-busy=true]")).to_have_count(0)
            for width in (320, 1200):
                with self.subTest(screen=screen, width=width):
                    page.set_viewport_size({"width": width, "height": 700})
                    self.assertEqual(page.evaluate(TOO_WIDE), 0)

    def test_a_key_and_its_dialogs_fit_a_phone_and_a_zoomed_window(self):
        key, token = self.key(name="N" * 200, owner="o" * 200)
        self.verify(token)
        # A window of 1280 x 720 at 200 % has 640 x 360 CSS pixels.
        windows = [("es-ES", 320, 700), ("en-GB", 640, 360)]
        for turn, (locale, width, height) in enumerate(windows):
            with self.subTest(locale=locale, width=width):
                size = {"width": width, "height": height}
                page = self.page(self.context(locale=locale, viewport=size))
                page.goto(f"{self.url}#/keys/{key['id']}")
                page.locator("#admin-key").fill(self.server.root_token)
                page.keyboard.press("Enter")
                expect(page.locator("[data-state=verified]")).to_be_visible()
                expect(page.locator("svg.bars")).to_be_visible()
                self.assert_fits(page)
                for number, button in enumerate(page.locator("header.head button").all(), SEED):
                    button.click()
                    dialog = page.get_by_role("dialog")
                    self.assertEqual(dialog.evaluate("one => one.scrollWidth - one.clientWidth"), 0)
                    if budget(number % 2 == turn, True):  # each dialog in one window at least
                        self.assert_accessible(page)
                    page.keyboard.press("Escape")
                page.goto(f"{self.url}#/keys/new")
                page.locator("form summary").first.click()
                self.assert_fits(page)
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()

"""A token of any shape finds its key, and reaches no URL from any search or filter field."""

import hashlib
import re
import urllib.parse

from browser_case import BrowserCase, expect

HOME = "/v1/workspaces/hostreach"
UNKNOWN = "0b9d1c7e-52aa-4f0e-9c11-7d3e5a6b8f20"
IMPORTED = (
    "6f1e2d3c-4b5a-4978-8695-a4b3c2d1e0f9",
    "q83v+Zm9v/YmFy8J+Ukg==",
    "correct-horse-staple",
)


class TokenSearch(BrowserCase):
    def watched(self, screen):
        page = self.signed_in(screen)
        self.addresses = []
        page.on("framenavigated", lambda frame: self.addresses.append(frame.url))
        return page

    def import_key(self, name, **secret):
        item = {"name": name, "environment": "live", "scopes": ["leads:read"], **secret}
        answer = self.root.post(f"{HOME}/keys:import", {"items": [item]})
        self.assertEqual(answer.status, 201, answer.body)

    def assert_in_no_url(self, page, token):
        links = page.evaluate("[...document.links].map((link) => link.href)")
        urls = [page.url, *self.addresses, *links, *(request.url for request in self.asked)]
        self.assertEqual([url for url in urls if token in urllib.parse.unquote(url)], [])

    def enter_unknown(self, page, field, prefix=""):
        """Waits until the text has reached the server, in whichever way."""
        field.fill("")
        with page.expect_request(lambda request: UNKNOWN in f"{request.url} {request.headers}"):
            field.fill(prefix + UNKNOWN)
            field.press("Enter")
        self.assert_in_no_url(page, UNKNOWN)

    def test_an_imported_token_finds_its_key_by_its_digest(self):
        for number, token in enumerate(IMPORTED):
            digest = hashlib.sha256(token.encode()).hexdigest()
            self.import_key(f"Imported {number}", digest=f"sha256:{digest}")
        for screen, prefix in (("#/keys", ""), ("#/customers", "API_KEY=")):
            page = self.watched(screen)
            for number, token in enumerate(IMPORTED):
                page.get_by_role("searchbox").fill(prefix + token)
                expect(page.get_by_text(f"belongs to the key Imported {number}")).to_be_visible()
                self.assert_in_no_url(page, token)
                self.assertNotIn(token, str([(one.headers, one.post_data) for one in self.asked]))
        self.assert_quiet()

    def test_a_token_with_another_systems_hash_finds_its_key(self):
        token = "11111111-2222-4333-8444-555555555555"
        self.import_key("Old-timer", hash=f"sha512:{hashlib.sha512(token.encode()).hexdigest()}")
        page = self.watched("#/keys")
        page.get_by_role("searchbox").fill(token)
        expect(page.get_by_text("belongs to the key Old-timer")).to_be_visible()
        expect(page.get_by_text("the server got the token")).to_be_visible()
        self.assert_in_no_url(page, token)
        # Letters alone could also match the random hint of another key.
        page.get_by_role("searchbox").fill("old-")
        expect(page.get_by_role("rowheader")).to_have_text(["Old-timer"])
        self.assert_quiet()

    def test_a_mistyped_token_of_ours_is_never_sent(self):
        self.import_key("Without a digest", hash="sha512:" + "ab" * 64)
        _, token = self.key()
        for mistyped in (token + "x", f"{token[:-30]} {token[-30:]}"):
            page = self.watched("#/keys")
            page.get_by_role("searchbox").fill(mistyped)
            expect(page.get_by_text("The token was not sent")).to_be_visible()
            expect(page.get_by_role("button", name="Search for an owner")).to_have_count(0)
            sent = [(one.url, one.headers, one.post_data) for one in self.asked]
            self.assertNotIn(token[-30:], str(sent))

    def test_an_unknown_token_reaches_no_url(self):
        _, token = self.key()
        for screen, field, prefix in (
            ("#/keys", "[type=search]", ""),
            ("#/customers", "[type=search]", ""),
            ("#/audit", "#scope", ""),
            ("#/audit", "#resource", "agent/"),
            ("#/reports/access", "[list=report-scopes]", ""),
        ):
            with self.subTest(screen=screen, field=field):
                page = self.watched(screen)
                self.enter_unknown(page, page.locator(field), prefix)
        page = self.watched("#/keys/new")
        self.enter_unknown(page, page.get_by_label("Owner"))
        page = self.watched("#/connect")
        form = page.locator("form", has=page.locator(".masked"))
        form.get_by_role("textbox").first.fill(token)
        self.enter_unknown(page, form.locator("[list=scope-names]"))

    def test_a_search_survives_back_and_can_be_shared_once_it_finds_something(self):
        self.key(name="Shareable")
        page = self.watched("#/keys")
        search = page.get_by_role("searchbox")
        self.enter_unknown(page, search)
        page.get_by_role("link", name="New API key").click()
        expect(page.get_by_label("Owner")).to_be_visible()
        page.go_back()
        expect(search).to_have_value(UNKNOWN)
        search.fill("sharea")
        expect(page).to_have_url(re.compile("q=sharea"))
        page.reload()
        expect(page.get_by_role("rowheader")).to_have_text(["Shareable"])
        self.assert_in_no_url(page, UNKNOWN)

    def test_a_search_whose_header_is_lost_fails_instead_of_listing_all_keys(self):
        self.key(name="Needle")
        name, path = "X-Keyledger-Query", f"{HOME}/keys?query=header"
        found = self.root.get(path, headers={name: "q=needle"})
        self.assertEqual([key["name"] for key in found.json["items"]], ["Needle"])
        self.assertEqual(found.header("Vary"), name)
        for headers in ({}, {name: ""}, {name: "q=a b"}):
            self.assertEqual(self.root.get(path, headers=headers).status, 400)

"""Access reviews in the console."""

import hashlib
import secrets

from browser_case import expect
from harness.program import eventually
from sign_on_case import SPANISH_PHONE, SignOnCase, button, long_only

COUNT_CLICKS = "window.clicks = 0; addEventListener('pointerdown', () => clicks++)"


class ReviewCase(SignOnCase):
    def import_keys(self, workspace, count, name="Key", **fields):
        common = {"environment": "live", "scopes": ["leads:read"], "owner": "sales", **fields}
        tokens = [secrets.token_hex(24) for _ in range(count)]
        digests = [hashlib.sha256(token.encode()).hexdigest() for token in tokens]
        items = [
            {"digest": f"sha256:{digest}", "name": f"{name} {i}", **common}
            for i, digest in enumerate(digests)
        ]
        self.succeeds(self.root.post(f"/v1/workspaces/{workspace}/keys:import", {"items": items}))
        return tokens

    def items(self, review):
        return self.succeeds(self.root.get(f"/v1/reviews/{review}/items?limit=1000"))["items"]


class FiveHundredKeys(ReviewCase):
    def test_a_bound_reviewer_opens_decides_and_signs_with_few_clicks(self):
        for token in self.import_keys("hostreach", 375, "Shop"):
            self.assertTrue(self.verify(token)["valid"])
        self.import_keys("hostreach", 120, "Old")
        self.import_keys("hostreach", 5, "Wide", scopes=["*"])
        eventually(lambda: self.root.get("/v1/workspaces/hostreach/usage").json["total"] == 375)
        page = self.signed_on("#/reviews", "rita", "reviewers")
        page.evaluate(COUNT_CLICKS)
        button(page, "New review").click()
        page.get_by_label("Name", exact=True).fill("First quarter")
        self.assert_fits(page)
        button(page, "Open review").click()
        expect(page.get_by_text("0 of 500 decided")).to_be_visible()
        expect(button(page, "Sign off…")).to_be_disabled()
        for chip, count, reason in (("Full access", 5, "Replaced"), ("Never used", 120, "Unused")):
            page.get_by_role("button", name=chip).click()
            page.get_by_label(f"Select all matches ({count})").click()
            button(page, "Revoke…").click()
            page.get_by_role("radio", name=reason).click()
            self.assert_fits(page)
            button(page, f"Revoke {count} keys").click()
            expect(page.get_by_role("dialog")).to_have_count(0)
            page.get_by_role("button", name=chip).click()
        page.get_by_label("Select all matches (375)").click()
        button(page, "Keep").click()
        button(page, "Keep 375 keys").click()
        expect(button(page, "Sign off…")).to_be_focused()
        button(page, "Sign off…").click()
        button(page, "Sign off").click()
        review = page.url.rsplit("/", 1)[1]
        expect(page.get_by_role("heading", name="Signed by Rita")).to_be_visible()
        expect(button(page, "Download with proofs")).to_be_visible()
        self.assertEqual(page.evaluate("clicks"), 19)
        items = self.items(review)
        self.assertEqual(
            {(one["name"].split()[0], one["decision"], one["reason"]) for one in items},
            {("Shop", "keep", None), ("Old", "revoke", "Unused"), ("Wide", "revoke", "Replaced")},
        )
        page.goto(self.url + "#/changes?kind=reviews")
        for words in ("Review signed", "Revoked: 120", "First quarter (500 keys)"):
            expect(page.get_by_text(f"{words} by Rita")).to_be_visible()
        self.assert_quiet()


class UnseenRules(ReviewCase):
    def test_nobody_signs_before_they_have_seen_them(self):
        people = [
            self.server.client(self.provider.session(self.server.client(), login))
            for login in ("ada", "bob")
        ]
        terms = {"name": "Administrators", "workspace": "system", "dueAt": "+7d"}
        review = self.succeeds(self.root.post("/v1/reviews", terms))["id"]
        for one in self.items(review):
            item = {"keyId": one["keyId"], "revision": one["revision"], "decision": "keep"}
            other = people[one["name"] == "Ada"]
            self.succeeds(other.post(f"/v1/reviews/{review}:decide", {"items": [item]}))
        page = self.signed_on(f"#/reviews/{review}")
        button(page, "Sign off…").click()
        expect(page.get_by_role("dialog")).to_contain_text("groups=reviewers")
        group = {"name": "shop", "workspaces": ["hostreach"]}
        self.succeeds(self.root.post("/v1/edge-groups", group))
        button(page, "Sign off").click()
        expect(page.get_by_role("dialog")).to_contain_text("widened")
        self.assertEqual(self.root.get(f"/v1/reviews/{review}").json["status"], "open")
        page.reload()
        button(page, "Sign off…").click()
        expect(page.get_by_role("dialog")).to_contain_text("shop")
        button(page, "Sign off").click()
        expect(page.get_by_role("dialog")).to_have_count(0)
        signed = self.root.get(f"/v1/reviews/{review}").json
        self.assertEqual(signed["status"], "signed")
        self.assertIn("rules", signed)


class Reviewing(ReviewCase):
    def open(self, workspace):
        body = {"name": "Second quarter", "workspace": workspace, "dueAt": "+7d"}
        return self.succeeds(self.root.post("/v1/reviews", body))["id"]

    def review_of(self, count, name="Key"):
        slug = f"w{secrets.token_hex(3)}"
        live = [{"name": "live", "tag": "live"}]
        body = {"slug": slug, "name": slug, "prefix": slug, "environments": live}
        self.succeeds(self.root.post("/v1/workspaces", body))
        self.import_keys(slug, count, name)
        return self.open(slug)

    def test_the_keyboard_decides_row_by_row_and_shift_selects_a_range(self):
        review = self.review_of(6)
        page = self.signed_on(f"#/reviews/{review}")
        boxes = [page.get_by_label(f"Select {one['name']}") for one in self.items(review)]
        page.get_by_label("Select all matches").focus()
        for key, row in (("ArrowDown", 0), ("ArrowDown", 1), ("k", 2)):
            page.keyboard.press(key)
            expect(boxes[row]).to_be_focused()
        page.keyboard.press("r")
        expect(page.get_by_role("radio", name="Leaked")).to_be_focused()
        page.keyboard.press("Space")
        page.keyboard.press("Enter")
        expect(boxes[3]).to_be_focused()
        decisions = [one["decision"] for one in self.items(review)]
        self.assertEqual(decisions, [None, "keep", "revoke", None, None, None])
        page.keyboard.press("Space")
        boxes[5].click(modifiers=["Shift"])
        expect(page.get_by_text("3 keys selected")).to_be_visible()
        self.assert_accessible(page)
        self.assert_quiet()

    def test_a_widened_admin_key_is_pending_again_above_the_rules(self):
        body = {"name": "Deploy", "environment": "admin", "scopes": ["keys:read"]}
        key = self.succeeds(self.root.post("/v1/workspaces/system/keys", body))["key"]["id"]
        page = self.signed_on(f"#/reviews/{self.open('system')}")
        page.get_by_label("Select Deploy").press("k")
        expect(page.get_by_label("Select Deploy")).to_have_count(0)
        self.succeeds(self.root.put(f"/v1/keys/{key}/scopes", {"scopes": ["*"]}))
        page.reload()
        expect(page.get_by_role("row", name="Widened after")).to_contain_text("Full access")
        expect(page.get_by_text("groups=reviewers")).to_be_visible()
        self.assert_fits(page)

    def test_the_selection_outlasts_sorting_and_a_search(self):
        page = self.signed_on(f"#/reviews/{self.review_of(12)}")
        page.get_by_label("Select Key 3").check()
        for direction, first in (("ascending", "Key 0"), ("descending", "Key 11")):
            button(page, "Name").click()
            expect(page.locator(f"[aria-sort={direction}]")).to_contain_text("Name")
            expect(page.get_by_role("rowheader").first).to_contain_text(first)
        page.get_by_role("searchbox").fill("no such name")
        expect(page.get_by_text("1 key selected (1 not shown)")).to_be_visible()
        button(page, "Keep").click()
        button(page, "Keep 1 key").click()
        expect(page.get_by_text("1 of 12 decided")).to_be_visible()

    def test_a_key_that_changed_unseen_is_not_kept_even_in_a_second_request(self):
        review = self.review_of(503)
        page = self.signed_on(f"#/reviews/{review}")
        page.get_by_label("Select all matches (503)").check()
        last = self.items(review)[-1]
        self.succeeds(self.root.put(f"/v1/keys/{last['keyId']}/scopes", {"scopes": ["*"]}))
        button(page, "Keep").click()
        button(page, "Keep 503 keys").click()
        expect(page.get_by_text("A key has changed since")).to_be_visible()
        expect(page.get_by_role("row", name="Changed meanwhile")).to_contain_text("Full access")
        self.assert_fits(page)
        button(page, "Keep").click()
        button(page, "Keep 2 keys").click()
        expect(page.get_by_text("502 of 503 decided")).to_be_visible()
        expect(page.get_by_label(f"Select {last['name']}")).to_be_focused()
        page.keyboard.press("k")
        expect(button(page, "Sign off…")).to_be_enabled()
        self.assert_quiet("412")

    @long_only
    def test_nobody_decides_on_themselves_and_an_admin_key_can_only_cancel(self):
        page = self.signed_on("#/reviews")
        screen = f"#/reviews/{self.open('system')}"
        page.goto(self.url + screen)
        expect(page.get_by_label("Select Ada")).to_be_disabled()
        expect(page.get_by_role("row", name="Select Ada")).not_to_contain_text("Never")
        page = self.signed_in(screen)
        expect(page.get_by_text("sign in through single sign-on")).to_be_visible()
        expect(page.get_by_role("checkbox")).to_have_count(0)
        button(page, "Cancel review…").click()
        button(page, "Cancel review").click()
        expect(page.get_by_text("Canceled by root")).to_be_visible()

    @long_only
    def test_it_fits_a_phone_in_spanish(self):
        self.review_of(2, "Ñ" * 80)
        page = self.signed_on("#/reviews", **SPANISH_PHONE)
        newest = page.get_by_role("link", name="Second quarter").first
        expect(newest).to_be_visible()
        self.assert_fits(page)
        newest.click()
        page.get_by_role("searchbox").fill("nnn SALES")
        page.get_by_label("Seleccionar todos los resultados (2)").check()
        self.assert_fits(page)
        for name in ("Conservar", "Conservar 2 claves", "Firmar…", "Firmar"):
            button(page, name).click()
        expect(page.get_by_role("heading", name="Firmada por Ada")).to_be_visible()
        self.assert_fits(page)

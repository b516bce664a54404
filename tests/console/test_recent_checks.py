"""What a key or customer just did, and why they are denied now."""

import re

from browser_case import expect
from harness.program import eventually
from harness.recorded import wait_until_recorded
from test_customer_screens import HOME, CustomerCase, clicking

CHECKS = re.compile(r"/checks\?")


def checks_on(page):
    return page.get_by_role("region", name="Recent checks")


def rows_on(page):
    return checks_on(page).locator("tbody tr")


def open_first_row(page):
    page.locator("[aria-labelledby=recent] .opens").first.click()


class RecentChecks(CustomerCase):
    def test_a_key_shows_each_check_with_what_was_recorded(self):
        key, token = self.key(name="Importer")
        self.assertEqual(self.check(token, scopes=["leads:write"]), "insufficient_scope")
        self.assertEqual(self.check(token, scopes=["leads:read"], cost=1200), "valid")
        page = self.signed_in(f"#/keys/{key['id']}")
        expect(rows_on(page)).to_have_text(
            [
                re.compile(r"\d\d:\d\d:\d\dAllowedleads:read1,200$"),
                re.compile(r"\d\d:\d\d:\d\dDeniedMissing scopeleads:write0$"),
            ]
        )
        open_first_row(page)
        expect(checks_on(page).get_by_role("definition").first).to_have_text(key["hint"])
        self.assert_presentable(page, "key-checks", open_first_row)

        checks_on(page).get_by_label("Only denied").check()
        expect(rows_on(page)).to_have_text([re.compile("Missing scope")])
        self.check(token, environment="test")
        clicking("Refresh")(page)
        expect(rows_on(page)).to_have_text([re.compile("Wrong env"), re.compile("Missing scope")])
        self.assert_quiet()

    def test_why_names_the_meter_and_the_cap_that_deny_checks(self):
        self.assertEqual(self.root.patch(HOME, {"meters": {"emails": {}}}).status, 200)
        mail = {"kind": "quota", "meter": "emails", "limit": 10, "window": "never", "overage": 50}
        terms = {"namedLimits": {"mail": mail}, "overageCaps": {"emails": 5}}
        self.assertEqual(self.root.put(f"{HOME}/customers/capped", terms).status, 201)
        key, token = self.key(name="Mailer", owner="capped")
        self.assertEqual(self.check(token, meters={"emails": 15}), "valid")
        self.assertEqual(self.check(token, meters={"emails": 1}), "quota_exceeded")
        wait_until_recorded(self.server)
        page = self.signed_in(f"#/keys/{key['id']}")
        page.get_by_role("button", name="Why?").click()
        dialog = page.get_by_role("dialog")
        capped = "own cap allows an overage of only 5."
        expect(dialog.get_by_role("region", name="Denied checks")).to_contain_text(capped)
        dialog.get_by_text("Try a check against the rules").click()
        lines = dialog.get_by_role("status").get_by_role("paragraph")
        expect(lines.first).to_contain_text("Checks that use the meter emails are denied")
        expect(lines.first).to_contain_text(capped)
        expect(lines.nth(1)).to_contain_text("Other checks pass now")

    def test_a_customer_shows_the_checks_of_all_their_keys_and_a_used_up_quota(self):
        quota = {"limit": 50_000, "overdraft": 5000}
        account = self.root.put(f"{HOME}/customers/globex", {"quota": quota}).json["id"]
        tokens = [self.key(name=name, owner="globex")[1] for name in ("backend", "<b>site</b>")]
        for _ in range(11):
            self.check(tokens[0], scopes=["leads:read"])
        self.post(f"{HOME}/customers/globex:charge", cost=49_989)
        self.assertEqual(self.check(tokens[1]), "quota_exceeded")
        page = self.signed_in(f"#/customers/{account}")
        expect(rows_on(page)).to_have_count(10)
        expect(rows_on(page).first).to_contain_text("<b>site</b>DeniedQuota exceeded")
        expect(rows_on(page).nth(1)).to_contain_text("Charged49,989")
        facts = page.get_by_role("complementary")
        expect(facts).to_contain_text("Quota used up: checks that cost units are denied.")
        expect(facts).not_to_contain_text("Overdraft")
        self.assert_presentable(page, "customer-checks")
        checks_on(page).get_by_role("button", name="Show more").click()
        expect(rows_on(page)).to_have_count(13)

        clicking("Add credits…")(page)
        credits = page.get_by_role("dialog").get_by_label("Credits", exact=True)
        credits.fill("50.000")
        self.assertIn("or 50,000", credits.evaluate("input => input.validationMessage"))
        credits.fill("50,000")
        credits.press("Enter")
        expect(facts).to_contain_text("Remaining: 50,000Overdraft: 5,000")
        self.assert_quiet()

    def test_missing_checks_are_named_and_a_long_search_pauses(self):
        key, _ = self.key()
        day = "2024-03-05T12:00:00Z"
        empty = {"items": [], "nextCursor": "next", "detailsFrom": None, "gaps": []}
        pages = [empty | {"gaps": [{"from": day, "until": day}]}, *[empty] * 4]
        pages.append(empty | {"nextCursor": None, "detailsFrom": day})
        context = self.context()
        context.route(CHECKS, lambda route: route.fulfill(json=pages.pop(0)))
        checks = checks_on(self.signed_in(f"#/keys/{key['id']}", context=context))
        expect(checks).to_contain_text("Show more to search older ones.")
        checks.get_by_role("button", name="Show more").click()
        expect(checks).to_contain_text("removed single checks from before 5 March 2024")
        expect(checks).to_contain_text("Checks may be missing between 5 Mar 2024")

    def test_the_explanation_knows_about_a_full_rate_limit(self):
        key, token = self.key(rateLimit={"limit": 1, "window": "1d"})
        eventually(lambda: self.check(token) == "rate_limited")
        wait_until_recorded(self.server)
        page = self.signed_in(f"#/keys/{key['id']}")
        clicking("Why?")(page)
        page.get_by_text("Try a check against the rules").click()
        verdict = page.get_by_role("dialog").get_by_role("status").last
        expect(verdict).to_contain_text("Such a check is denied now: too many requests.")
        expect(verdict).to_contain_text("1 per day. Remaining: 0")
        self.screenshot(page, "why-rate")

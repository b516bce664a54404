"""How a period was paid, and which keys are free, in the console and the portal."""

import csv
import io
import re

from browser_case import expect
from harness.program import eventually
from job_case import PHONE, TOO_WIDE
from test_customer_screens import HOME, MONTHLY, clicking
from test_portal_jobs import PortalJobCase

SPLIT = ("fromPlan", "fromCredits", "overage")
ADJUSTED = ("adjustmentsFromPlan", "adjustmentsFromCredits", "adjustmentsOverage")


class Billing(PortalJobCase):
    def send(self, method: str, path: str, **body: object) -> None:
        answer = self.root.request(method, HOME + path, body)
        self.assertLess(answer.status, 300, answer.body)

    def test_both_pages_show_how_a_period_with_two_plans_was_paid(self) -> None:
        for slug, limit, cost in (("trial", 50, 40), ("team", 100, 95)):
            self.send("POST", "/plans", slug=slug, quota={"limit": limit, **MONTHLY})
            self.send("PUT", "/customers/ada", plan=slug)
            self.send("POST", "/customers/ada:credit", units=15)
            self.send("POST", "/customers/ada:charge", cost=cost)
        self.send("POST", "/customers/ada:suspend")
        page = self.signed_in("#/statements?workspace=hostreach&period=current")
        page.get_by_label("Search by customer or plan").fill("trial")
        usage = "135 used · 100 included · 30 from credits · 5 overage"
        for said in ("1 statement, 5 units to bill.", usage, "trial → team", "Customer suspended"):
            expect(page.get_by_text(said)).to_be_visible()
        clicking("–")(page)
        plans = page.get_by_role("table", name="Plans", exact=True)
        lines = page.get_by_role("table", name="How it was paid", exact=True)
        for table in (plans, lines):
            expect(table.get_by_role("rowheader")).to_have_text(["trial", "team"])
        cells = lines.get_by_role("row", name="team").get_by_role("cell")
        expect(cells).to_have_text(["Direct charges", "95", "60", "30", "5"])
        self.assert_presentable(page, "statement-split", clicking("–"))
        for locale, device, said in (
            ("en", {}, "100 from the plan · 30 from credits · 5 overage"),
            ("es", PHONE, "100 del plan · 30 de créditos · 5 de exceso"),
        ):
            portal = self.open(context=self.context(**device), owner="ada", locale=locale)
            expect(portal.get_by_text(said)).to_be_visible()
            expect(portal.get_by_text(re.compile("135 (of|de) 130"))).to_be_visible()
            self.assertEqual(portal.evaluate(TOO_WIDE), 0)
            self.screenshot(portal, f"portal-split-{locale}")
        self.send("POST", "/customers/ada:credit", units=3)
        page.get_by_role("link", name="ada", exact=True).click()
        page.get_by_text("Billing events").click()
        expect(page.get_by_text("Debt paid: 3")).to_be_visible()
        # The customer's page has the least room for a statement.
        page.set_viewport_size({"width": 980, "height": 720})
        clicking("–")(page)
        expect(cells).to_have_text(["Direct charges", "95", "60", "33", "2"])
        expect(page.get_by_text("6 changes verified in this browser")).to_be_visible()
        self.screenshot(page, "customer-split")
        self.assertEqual(page.evaluate(TOO_WIDE), 0)
        self.assert_quiet()

    def test_a_paid_debt_comes_off_the_bill_and_older_statements_get_no_split(self) -> None:
        self.send("PUT", "/customers/pattern")
        path = f"{HOME}/customers/pattern/statements"
        (served,) = eventually(lambda: self.root.get(path).json.get("items"))
        nulls = dict.fromkeys((*SPLIT, "status", "plans", "lines"))
        released = {name: value for name, value in served.items() if name not in nulls}
        debt = {"plan": "*", "environment": "live", "adjustment": True, "cost": 0}
        items = [
            released | {"id": "a", "cost": 20},
            served | nulls | {"id": "b", "cost": 10},
            served | {"lines": [debt | {"fromPlan": 0, "fromCredits": 4, "overage": -4}]},
        ]
        job = self.job()
        page = job.page
        page.route("**/statements?*", lambda to: to.fulfill(json={"items": items, "count": 3}))
        page.goto(f"{self.url}#/statements?workspace=hostreach")
        total = "3 statements, -4 units to bill. Overage unknown: 2."
        expect(page.get_by_text(total)).to_be_visible()
        unsplit = "doesn’t record how units were paid"
        for place, said in enumerate((unsplit, unsplit, "Adjustments: live")):
            page.get_by_role("button", name="–").nth(place).click()
            expect(page.locator(".opened")).to_contain_text(said)
        expect(page.get_by_role("rowheader", name="Other plans")).to_be_visible()
        head, *rows = csv.reader(io.StringIO(job.download("button", "Export CSV")))
        self.assertEqual(head[-7:], [*SPLIT, "status", *ADJUSTED])
        self.assertEqual(
            [",".join(row[-7:]) for row in rows], [",,,,,,", ",,,,,,", "0,0,0,active,0,4,-4"]
        )
        self.assert_quiet()

    def test_an_environment_stays_free_until_its_box_is_cleared(self) -> None:
        self.key(owner="grace", quota={"limit": 5})
        page = self.signed_in("#/workspaces/hostreach")

        def save() -> object:
            """Returns what the page has sent as `free`, and leaves a fresh form."""
            with page.expect_response(lambda one: one.request.method == "PATCH") as saved:
                page.get_by_role("button", name="Save changes").click()
            self.assertEqual(saved.value.status, 200)
            sent = saved.value.request.post_data_json["environments"]
            page.reload()
            return {one["name"]: one["free"] for one in sent if "free" in one}

        box = page.get_by_label("Free of charge: live")
        page.get_by_label("Checks per minute in live").fill("76")
        self.assertEqual(save(), {})
        box.check()
        self.assertEqual(save(), {"live": True})
        page.get_by_label("Checks per minute in live").fill("77")
        self.assertEqual(save(), {"live": True})
        self.assert_presentable(page, "free-environment")

        portal = self.open(context=self.context(**PHONE), owner="grace", locale="en")
        expect(portal.get_by_role("rowheader")).to_contain_text("Free of charge")
        portal.get_by_role("button", name="Zapier", exact=True).click()
        expect(portal.get_by_text("no quota applies to it")).to_be_visible()
        expect(portal.get_by_text("Remaining")).to_have_count(0)
        self.screenshot(portal, "portal-free")

        box.uncheck()
        self.assertEqual(save(), {"live": False})
        expect(box).not_to_be_checked()
        page.goto(f"{self.url}#/changes")
        for said in ("– → live", "live → –"):
            expect(page.get_by_text(f"Free of charge: {said}")).to_be_visible()
        self.assert_quiet()

"""Meters and named limits, in the console and the portal."""

import csv
import io
from typing import Any

from browser_case import expect
from job_case import PHONE, TOO_WIDE, settle
from test_customer_screens import HOME, clicking
from test_portal_jobs import PortalJobCase

MONTHLY = {"kind": "quota", "meter": "emails", "limit": 100, "window": "month", "overage": 500}
BURST = {"kind": "rate", "meter": "checks", "limit": 50, "window": "1s", "per": "key"}


class Meters(PortalJobCase):
    def send(self, method: str, path: str, **body: object) -> Any:
        answer = self.root.request(method, HOME + path, body or None)
        self.assertLess(answer.status, 300, answer.body)
        return answer.json

    def test_a_customer_reads_their_meters_and_caps_their_overage(self) -> None:
        self.send("PATCH", "", meters={"emails": {}, "search": {}})
        limits = {"monthly": MONTHLY, "burst": BURST | {"except": ["search"]}}
        self.send("POST", "/plans", slug="mail", namedLimits=limits, scopes=["leads:read"])
        self.send("PUT", "/customers/ada", plan="mail")
        self.key(owner="ada", scopes=["leads:read", "leads:write"])
        self.send("POST", "/customers/ada:credit", units=20, meter="emails")
        self.send("POST", "/customers/ada:charge", meters={"emails": 150, "search": 7})
        page = self.open(owner="ada")
        headings = ["Plan: mail", "Requests", "emails", "search", "Your keys"]
        expect(page.get_by_role("heading", level=2)).to_have_text(headings)
        expect(page.locator(".allowance", has_text="Plan: mail")).to_have_count(0)
        emails = page.get_by_role("group", name="emails")
        for said in ("150 of 100 used", "Overage: 30 (at most 500)", "20 from credits", "Resets"):
            expect(emails).to_contain_text(said)
        expect(page.get_by_role("group", name="search")).to_contain_text("7 from the plan")
        for cap, most in (("30", "at most 30"), ("0", "no more is allowed"), ("", "at most 500")):
            clicking("Overage cap")(page)
            page.get_by_role("textbox", name="Overage cap").fill(cap)
            self.screenshot(page, "portal-cap")
            clicking("Save")(page)
            expect(emails).to_contain_text(f"Overage: 30 ({most})")
            expect(emails.get_by_text("requests are denied")).to_have_count(1 if cap else 0)
            expect(emails.get_by_text("Raise it to continue")).to_have_count(1 if cap else 0)
        clicking("Zapier")(page)
        expect(page.get_by_role("definition").last).to_have_text("leads:write")
        phone = self.open(context=self.context(**PHONE), owner="ada", rights=[])
        for one, name in ((page, "Statements"), (phone, "Extractos")):
            one.get_by_text(name).click()
            expect(one.get_by_role("table", name=name)).to_contain_text("emails: 150")
            self.assertEqual(one.evaluate(TOO_WIDE), 0)
            self.screenshot(one, f"portal-meters-{name}")
        expect(phone.get_by_role("button", name="Tope")).to_have_count(0)
        self.assert_accessible(page)
        clicking("New API key")(page)
        expect(page.get_by_role("checkbox")).to_have_count(1)
        expect(page.get_by_text("Not in the plan:")).to_contain_text("leads:write")
        self.assert_quiet()

    def test_a_seller_sets_up_a_meter_and_looks_after_a_customer(self) -> None:
        job = self.job()
        page = job.page
        dialog = page.get_by_role("dialog")

        def submit(label: str = "Save changes") -> None:
            job.click(dialog.get_by_role("button", name=label, exact=True))
            expect(dialog).to_have_count(0)
            settle(page)

        page.goto(f"{self.url}#/workspaces/hostreach")
        job.click("button", "Add a meter")
        job.fill("Name of the meter", "sms")
        meter = page.get_by_role("group", name="Meter", exact=True)
        meter.get_by_text("Scopes: –").click()
        meter.get_by_label("leads:read").check()
        self.screenshot(page, "workspace-meters")
        job.click("button", "Save changes")
        expect(page.get_by_role("button", name="Save changes")).to_have_count(0)
        self.assertEqual(self.send("GET", "")["meters"]["sms"], {"scopes": ["leads:read"]})
        self.send("POST", "/plans", slug="text", name="Text", namedLimits={"burst": BURST})
        job.open("Plans")
        job.click("button", "Edit Text")
        limit = dialog.get_by_role("group", name="Quota")
        limit.get_by_label("How many", exact=True).fill("9")
        limit.get_by_label("Of what").select_option("sms")
        limit.get_by_label("Period").select_option(label="in total")
        limit.get_by_label("Beyond that").select_option("some")
        limit.get_by_label("Up to how many more").fill("5")
        limit.get_by_text("Advanced").click()
        limit.get_by_label("Name of the limit").fill("all")
        self.screenshot(page, "plan-limits")
        job.click("checkbox", "Allow only some scopes")
        job.click("checkbox", "leads:read")
        self.screenshot(page, "plan-advanced")
        submit()
        expect(page.get_by_text("all (sms): 9 in total + overage up to 5")).to_be_visible()
        self.screenshot(page, "plans-named")
        job.click("button", "Edit Text")
        job.fill("Name", "Texts")
        submit()
        plan = self.send("GET", "/plans/text")
        self.assertEqual((plan["scopes"], plan["namedLimits"]["burst"]), (["leads:read"], BURST))

        customer = self.send("PUT", "/customers/bo", plan="text")
        _, token = self.key(owner="bo", scopes=["leads:read", "leads:write"])
        page.goto(f"{self.url}#/customers/{customer['id']}")
        card = page.get_by_role("group", name="sms")
        for action, label, units, said in (
            ("Add credits", "Credits", "2", "Credits: 2"),
            ("Charge", "Units", "20", "20 of 9"),
            ("Refund", "Units", "4", "16 of 9"),
        ):
            job.click("button", f"{action}…")
            job.select("Meter", "sms")
            job.fill(label, units)
            submit(action)
            expect(card).to_contain_text(said)
        self.anonymous.post("/v1/verify", {"token": token, "meters": {"sms": 1}})
        expect(page.locator(".causes")).to_contain_text("Limit: all.")
        page.get_by_text("Billing events").click()
        expect(page.get_by_text("sms: -4")).to_be_visible()
        statement = page.get_by_role("region", name="Statements").get_by_role("row").last
        expect(statement).to_contain_text("sms: 16 used · 9 included · 2 from credits · 5 overage")
        expect(statement.get_by_role("cell", name="5 sms", exact=True)).to_be_visible()
        clicking("–")(page)
        cells = page.get_by_role("table", name="Meters", exact=True).get_by_role("cell")
        expect(cells).to_have_text(["sms", "16", "9", "2", "5"])
        self.assert_presentable(page, "customer-meters")
        export = page.get_by_role("region", name="Statements").get_by_role("button", name="Export")
        (row,) = csv.DictReader(io.StringIO(job.download(export)))
        self.assertEqual(row["meters.sms.overage"], "5")
        job.click("button", "Edit")
        limit.get_by_label("How many", exact=True).fill("40")
        dialog.get_by_text("Advanced: rate limits and caps").click()
        dialog.get_by_label("overage cap: sms").fill("3")
        self.screenshot(page, "customer-limits")
        job.click("button", "Save changes")
        submit("Save anyway")
        expect(card).to_contain_text("16 of 40")
        job.click("button", "Edit")
        job.fill("Name", "Bo")
        submit()
        own = self.send("GET", "/customers/bo")
        self.assertEqual(own["namedLimits"], {"all": {"limit": 40}})
        self.assertEqual(own["overageCaps"], {"sms": 3})
        page.get_by_role("link", name="Zapier").last.click()
        expect(page.get_by_text("Not in the plan").locator("+ dd")).to_have_text("leads:write")
        self.send("POST", "/customers/bo:charge", meters={"sms": 99})
        clicking("Why?")(page)
        expect(dialog.locator(".causes")).to_contain_text("Limit: all.")
        dialog.locator("summary").first.click()
        job.click("checkbox", "sms")
        page.keyboard.press("Enter")
        expect(dialog.get_by_role("status")).to_contain_text("all (sms): 40 in total")
        self.assert_quiet("409")

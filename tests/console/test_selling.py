"""A new user sells "1,000 included, then pay" with the console alone."""

import datetime
import unittest

from browser_case import expect
from job_case import JobCase, settle
from test_customer_screens import HOME, clicking


class Selling(JobCase):
    def test_job_convert_a_trial_to_a_plan_with_overage_and_read_what_is_owed(self) -> None:
        job = self.job(timezone_id="UTC")
        page = job.page
        dialog, facts = page.get_by_role("dialog"), page.get_by_role("complementary")

        def submit(label: str) -> None:
            job.click(dialog.get_by_role("button", name=label, exact=True))
            expect(dialog).to_have_count(0)
            settle(page)

        job.open("Settings", "Plans")
        job.click("button", "New plan")
        job.fill("Name", "Trial")
        job.fill("How many", "100")
        submit("Create plan")
        job.click("button", "New plan")
        job.fill("Name", "Pro")
        job.fill("How many", "1,000")
        job.select("Beyond that", "Allow some overage")
        job.fill("Up to how many more", "5,000")
        self.assert_presentable(page, "sell-1-plan", clicking("Nuevo plan"))
        submit("Create plan")
        expect(page.get_by_role("row", name="Pro")).to_contain_text("overage up to 5,000")
        self.screenshot(page, "sell-2-plans")
        pro = self.root.get(f"{HOME}/plans/pro").json
        self.assertEqual((pro["quota"]["overage"], pro.get("namedLimits")), (5000, None))

        today = datetime.datetime.now(datetime.UTC).date()
        job.open("Customers")
        job.click("button", "New customer")
        job.fill("Customer ID", "globex")
        job.fill("Expiry date", f"{today + datetime.timedelta(days=14)}")
        job.select(dialog.get_by_label("Plan", exact=True), "Trial")
        self.screenshot(page, "sell-3-trial")
        submit("Create customer")
        job.click("button", "Change plan…")
        expect(dialog).to_contain_text("The expiry stays")
        job.click(dialog.get_by_role("radio", name="Pro"))
        expect(dialog.get_by_label("End the trial")).to_be_checked()
        expect(dialog).not_to_contain_text("The expiry stays")
        starts = dialog.get_by_label("Billing date").input_value()
        self.assertIn(starts, (f"{today}", f"{today + datetime.timedelta(days=1)}"))
        self.screenshot(page, "sell-4-convert")
        submit("Change plan")
        bought = self.root.get(f"{HOME}/customers/globex").json
        self.assertEqual(
            [bought[name] for name in ("plan", "expiresAt", "billingAnchor")], ["pro", None, starts]
        )

        job.click("button", "Charge…")
        job.fill("Units", "1410")
        submit("Charge")
        expect(facts).to_contain_text("1,410 of 1,000 usedOverage: 410")
        expect(page.get_by_role("main")).not_to_contain_text("used up")
        expect(page.get_by_text("No check was denied")).to_be_visible()
        expect(page.get_by_text("Complete and unchanged")).to_be_visible()
        self.screenshot(page, "sell-5-customer")
        job.open("Overview")
        attention = page.get_by_role("link", name="1 customer is in overage")
        expect(attention).to_be_visible()
        self.screenshot(page, "sell-6-attention")
        job.click(attention)
        expect(page.get_by_role("row", name="globex")).to_contain_text("In overage")
        self.screenshot(page, "sell-7-list")
        job.click("link", "Statements")
        job.select("Period", "Current period")
        expect(page.get_by_text("1 statement, 410 units to bill.")).to_be_visible()
        row = page.get_by_role("row", name="globex")
        expect(row).to_contain_text("1,410 used · 1,000 included · 410 overage")
        self.assert_presentable(page, "sell-8-statements")

        # One zero too many would pay the overage permanently.
        job.open("Settings", "Plans")
        job.click("button", "Edit Pro")
        job.fill("How many", "10000")
        job.click("button", "Save changes")
        expect(page.get_by_role("dialog", name="Before you save")).to_contain_text("overage")
        self.screenshot(page, "sell-9-warning")
        self.assert_accessible(page)
        job.click("button", "Go back")
        expect(dialog).to_contain_text("Nothing was saved.")
        self.assertEqual(self.root.get(f"{HOME}/plans/pro").json["quota"]["limit"], 1000)
        self.assert_quiet("409")


if __name__ == "__main__":
    unittest.main()

"""The console chooses the strict settings."""

from browser_case import expect
from job_case import JobCase


class SafeDefaults(JobCase):
    def test_a_new_workspace_is_strict_and_its_gateway_can_only_check(self) -> None:
        scopes = ["keys:read", "keys:write", "keys:verify", "workspaces:*"]
        body = {"name": "ada", "environment": "admin", "scopes": scopes}
        admin = self.root.post("/v1/workspaces/system/keys", body).json["token"]
        job = self.job(admin)
        page = job.page
        page.goto(f"{self.url}#/workspaces/new")
        owners = page.get_by_label("Owners of new keys")
        expect(owners).to_have_value("")
        job.select("Start with", "Horneross")
        expect(page.get_by_text("A mistyped owner")).to_be_visible()
        job.select("Owners of new keys", "Every new key must belong to a customer")
        job.fill("Name", "strict")
        job.click("button", "Create workspace")
        expect(page.get_by_text("strict was created.")).to_be_visible()
        created = self.root.get("/v1/workspaces/strict").json
        self.assertTrue(created["requireCustomer"] and created["resourceScopes"], created)

        page.goto(f"{self.url}#/connect?workspace=strict")
        expect(page.get_by_text("A key created here can only check")).to_be_visible()
        job.click("button", "Create its key")
        job.fill(page.locator("#confirming-key"), admin)
        job.click("button", "Confirm")
        gateway = page.get_by_label("The new token").inner_text()
        customer = "/v1/workspaces/strict/customers/ada"
        self.assertEqual(self.root.put(customer, {}).status, 201)
        refund = self.anonymous.post(f"{customer}:refund", {"cost": 1}, token=gateway)
        self.assertEqual(refund.status, 403)

"""The console chooses the strict settings, unless they would move the ledger's format."""

from browser_case import console_of, expect
from harness.program import Server
from job_case import Job, JobCase


class OlderLedger(JobCase):
    @classmethod
    def start(cls) -> None:
        cls.server = Server()
        cls.addClassCleanup(cls.server.close)
        cls.server.format = 2
        cls.server.init()
        cls.server.start()
        cls.addClassCleanup(cls.server.stop)
        cls.root = cls.server.client(cls.server.root_token)
        cls.anonymous = cls.server.client()
        cls.url = console_of(cls.server)

    def create_workspace(self, job: Job, slug: str) -> set[str]:
        """Returns which of the strict settings it has."""
        job.select("Start with", "Horneross")
        job.fill("Name", slug)
        job.click("button", "Create workspace")
        expect(job.page.get_by_text(f"{slug} was created.")).to_be_visible()
        created = self.root.get(f"/v1/workspaces/{slug}").json
        return {name for name in ("requireCustomer", "resourceScopes") if created.get(name)}

    def connect(self, job: Job, admin: str, slug: str, promise: str) -> str:
        job.page.goto(f"{self.url}#/connect?workspace={slug}")
        expect(job.page.get_by_text(f"A key created here {promise}")).to_be_visible()
        job.click("button", "Create its key")
        job.fill(job.page.locator("#confirming-key"), admin)
        job.click("button", "Confirm")
        token = job.page.get_by_label("The new token").inner_text()
        job.click("button", "I have stored the token")
        return token

    def test_it_keeps_its_format_and_gets_the_strict_settings_after_an_upgrade(self) -> None:
        # This administrator can't read the format from the cluster's status.
        scopes = ["keys:read", "keys:write", "keys:verify", "workspaces:*"]
        body = {"name": "ada", "environment": "admin", "scopes": scopes}
        admin = self.root.post("/v1/workspaces/system/keys", body).json["token"]
        job = self.job(admin)
        page = job.page
        page.goto(f"{self.url}#/workspaces/new")
        page.get_by_label("must belong to a customer").check()
        expect(page.get_by_text("needs ledger format 5")).to_be_visible()
        page.reload()
        expect(page.get_by_text("a mistyped owner")).to_be_visible()
        self.assertEqual(self.create_workspace(job, "before"), set())
        self.connect(job, admin, "before", "can check keys, charge and refund")
        expect(page.get_by_text("before-nginx can check keys, charge and refund")).to_be_visible()
        self.screenshot(page, "connect-older-ledger")
        self.assertEqual(self.root.get("/v1/cluster").json["format"], 2)

        self.assertEqual(self.root.post("/v1/ledger:upgrade", {"format": 5}).status, 200)
        page.goto(f"{self.url}#/workspaces/new")
        expect(page.get_by_label("must belong to a customer")).to_be_checked()
        self.assertEqual(self.create_workspace(job, "after"), {"requireCustomer", "resourceScopes"})
        gateway = self.connect(job, admin, "after", "can only check")
        customer = "/v1/workspaces/after/customers/ada"
        self.assertEqual(self.root.put(customer, {}).status, 201)
        refund = self.anonymous.post(f"{customer}:refund", {"cost": 1}, token=gateway)
        self.assertEqual(refund.status, 403)

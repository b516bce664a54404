"""The overview and the ranking, with the sample data and with ledgers that have little."""

import csv
import io
import re

from browser_case import console_of, expect
from harness.demo import DemoServer
from harness.moved_clock import QUIET_MOMENT
from harness.program import eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver
from job_case import JobCase

WORKSPACE = "/v1/workspaces/hostreach"


def card(page, name):
    return page.get_by_role("region", name=name)


def exported(job):
    return list(csv.DictReader(io.StringIO(job.download("button", "Export CSV"))))


class WithSampleData(JobCase):
    @classmethod
    def start(cls):
        cls.server = DemoServer(QUIET_MOMENT)
        cls.addClassCleanup(cls.server.close)
        cls.root = cls.server.start().client(cls.server.root_token)
        cls.url = console_of(cls.server)
        eventually(lambda: cls.root.get(f"{WORKSPACE}/usage:rank").status == 200, 30)

    def context(self, **options):
        # It is already tomorrow there, but the ranking must keep to the days of UTC.
        context = super().context(timezone_id="Pacific/Kiritimati", **options)
        context.clock.set_system_time(QUIET_MOMENT)
        return context

    def rank(self, query):
        return self.root.get(f"{WORKSPACE}/usage:rank?limit=1000&{query}").json

    def test_product_sees_the_heaviest_users_and_who_is_near_their_quota(self):
        job = self.job(keyboard=True)
        page, week = job.page, self.rank("by=account")
        expect(card(page, "Top customers").get_by_role("listitem")).to_have_text(
            [f"{row['name']} {row['allowed']:,}" for row in week["items"][:10]]
        )
        finished, before = (
            self.rank(days)["denied"]
            for days in ("since=2025-09-03&until=2025-09-08", "since=2025-08-27&until=2025-09-01")
        )
        figure = page.get_by_role("link", name=f"Denied {week['denied']:,}")
        change = float(re.search(r"(\S+)%", figure.inner_text())[1])
        self.assertAlmostEqual(change, 100 * (finished / before - 1), delta=0.5)
        self.assert_presentable(page, "overview")
        job.click("link", "3 customers are in overage or at 80% of quota")
        expect(page.get_by_role("rowheader")).to_contain_text(["Globex", "Initech", "Seaview"])
        job.done(clicks=1)

    def test_product_exports_the_ranking(self):
        job = self.job(keyboard=True)
        job.click("link", "Full ranking")
        self.assertEqual(
            [(row["name"], int(row["allowed"])) for row in exported(job)],
            [(row["name"], row["allowed"]) for row in self.rank("by=account")["items"]],
        )
        job.done(clicks=2)
        self.assert_presentable(job.page, "ranking")

        job.click("radio", "Key")
        job.select("Period", "Last month")
        job.select("Environment", "live")
        job.click("button", "Denied")
        keys = self.rank("since=2025-08-01&until=2025-08-31&environment=live&order=-denied")
        expect(job.page.get_by_role("rowheader").first).to_contain_text(keys["items"][0]["name"])
        expect(job.page.get_by_text(f"100 of {keys['rows']}")).to_be_visible()
        self.assertEqual(
            [(row["key"], row["owner"], int(row["denied"])) for row in exported(job)],
            [(row["keyId"], row["owner"], row["denied"]) for row in keys["items"]],
        )

    def test_each_statement_is_invoiced_in_one_month(self):
        path = f"{WORKSPACE}/statements?endedAfter=2025-07-01T00:00:00Z"
        ended = eventually(lambda: self.root.get(path).json.get("items"))
        job, invoiced = self.job(), []
        job.open("Customers")
        job.click("link", "Statements")
        for month in ("July", "August"):
            job.select("Period", f"Ended in {month} 2025 (UTC)")
            invoiced += [row["id"] for row in exported(job)]
        due = [one["id"] for one in ended if one["until"][:19] <= "2025-09-01T00:00:00"]
        self.assertCountEqual(invoiced, due)
        self.assert_presentable(job.page, "statements-month")
        job.page.goto(f"{self.url}#/statements?period=2025-09")
        expect(job.page.get_by_text("Not all statements of this month are final")).to_be_visible()

    def test_each_number_leads_to_a_list_of_that_length(self):
        page = self.job().page
        links = card(page, "Needs attention").get_by_role("link", name=re.compile(r"^\d"))
        expect(links).to_have_count(7)
        for said in links.all_text_contents():
            links.filter(has_text=said).click()
            expect(page.get_by_role("rowheader")).to_have_count(int(said.split()[0]))
            page.go_back()
        page.get_by_role("link", name="Mon: ").click()
        monday = self.rank("since=2025-09-08&until=2025-09-08")
        expect(page.get_by_text(f"In all: {monday['allowed']:,} allowed")).to_be_visible()
        self.assert_quiet()

    def test_the_sample_portal_has_a_widget_key_and_scopes_in_both_languages(self):
        for locale, websites, scope in (
            ("en", "Websites", "Create and change leads"),
            ("es", "Sitios web", "Crear y modificar contactos"),
        ):
            body = {"owner": "Globex", "rights": ["origins"], "locale": locale}
            page = self.page()
            page.goto(self.root.post(f"{WORKSPACE}/portal-sessions", body).json["url"])
            page.get_by_role("button", name="website", exact=True).click()
            expect(page.get_by_text(scope)).to_be_visible()
            page.get_by_role("button", name=f"{websites} website").click()
            expect(page.get_by_role("textbox")).to_have_value("https://www.example.com")

    def test_restricted_and_bound_admins_ask_only_for_what_they_may_read(self):
        bound = {"resource": {"kind": "workspace", "id": "hostreach"}}
        for scopes, fields in ((["keys:read", "workspaces:read"], {}), (["*"], bound)):
            page = self.job(self.admin_key("Limited", scopes, **fields)[1]).page
            expect(card(page, "Top customers")).to_contain_text("Globex")
            expect(card(page, "Needs attention")).not_to_contain_text("backup")
        self.assert_quiet()

    def test_an_export_that_is_cut_off_is_not_saved(self):
        page = self.signed_in("#/overview/ranking")
        line = '{"account":null,"allowed":1,"denied":0,"cost":1}\n'
        page.route("**/usage:export*", lambda route: route.fulfill(body=line))
        page.get_by_role("button", name="Export CSV").click()
        expect(page.get_by_text("answer was cut off").first).to_be_visible()


class WithoutAccounts(JobCase):
    @classmethod
    def start(cls):
        super().start(*ALLOW_LOOPBACK)

    def use(self, times, **fields):
        token = self.key(**fields)[1]
        for _ in range(times):
            self.root.post("/v1/verify", {"token": token, "durable": True})

    def test_it_grows_with_the_workspace(self):
        job = self.job()
        page = job.page
        attention = card(page, "Needs attention")
        expect(page.get_by_role("link", name="Connect your API")).to_be_visible()
        expect(attention).to_contain_text("No backup is known")
        self.assert_presentable(page, "overview-empty")

        self.assertEqual(self.root.post("/v1/backups:confirm", {}).status, 204)
        eventually(lambda: self.root.get("/v1/cluster").json["newestBackupAt"])
        self.use(1)
        page.reload()
        expect(card(page, "Top keys")).to_contain_text("Zapier 1")
        expect(attention).to_contain_text("Nothing needs attention")
        expect(attention).to_contain_text("Newest backup")

        receiver = self.enterContext(Receiver(lambda _: 500))
        self.root.post("/v1/webhooks", {"url": receiver.url})
        owner = "=1+1 <b>&?#" + "W" * 180
        self.use(2, owner=owner)
        eventually(lambda: self.root.get("/v1/webhooks").json["items"][0]["state"] != "ok")
        page.reload()
        expect(attention).to_contain_text("1 webhook is failing")
        expect(card(page, "Top owners").get_by_role("listitem")).to_have_text(
            [f"{owner} 2", "Keys without an owner 1"]
        )
        self.assert_presentable(page, "overview-long")
        job.click("link", "Full ranking")
        self.assertEqual([row["owner"] for row in exported(job)], [f"'{owner}", ""])
        self.assert_presentable(page, "ranking-long")
        job.click("link", owner)
        expect(page.get_by_role("heading", level=1)).to_have_text(owner)
        self.assert_quiet()

"""The navigation, the workspace switch, ranges of dates, exports and the watch mode."""

import csv
import http.server
import io
import re
import threading
from unittest import mock

from browser_case import expect, navigate, navigation_link, watch_console
from harness.program import ROOT
from job_case import JobCase, settle

SETTINGS = ["Workspaces", "Plans", "Portal", "Webhooks", "Team", "Data", "Cluster"]


def links(page, name):
    return page.get_by_role("navigation", name=name, exact=True).get_by_role("link")


class Navigation(JobCase):
    @classmethod
    def start(cls):
        super().start()
        live = [{"name": "live", "tag": "live"}]
        body = {"slug": "zeta", "name": "Zeta", "prefix": "zeta", "environments": live}
        cls.root.post("/v1/workspaces", body)
        body = {"name": "Of Zeta", "environment": "live", "scopes": ["a:read"], "reason": "=1+1"}
        cls.of_zeta = cls.root.post("/v1/workspaces/zeta/keys", body).json["key"]

    def test_one_switch_chooses_the_workspace_for_all_screens(self):
        job = self.job(keyboard=True)
        page = job.page
        sections = ["Overview", "Customers", "Keys", "Audit", "Settings"]
        expect(links(page, "Main")).to_have_text(sections)
        expect(navigation_link(page, "Overview")).to_have_attribute("aria-current", "page")
        job.select("Current workspace", "Zeta")
        job.open("Settings")
        expect(links(page, "Settings")).to_have_text(SETTINGS)
        job.fill("Suspend unused keys after", "180d")
        job.click("button", "Save changes")
        expect(page.locator(".toast")).to_contain_text("Zeta")
        self.assertEqual(self.root.get("/v1/workspaces/zeta").json["suspendUnusedAfter"], "180d")
        job.done(clicks=4)
        navigate(page, "Keys")
        page.reload()
        expect(page.get_by_role("link", name="Of Zeta")).to_be_visible()

    def test_links_lead_to_what_they_name(self):
        page = self.signed_in(f"#/keys/{self.of_zeta['id']}")
        expect(page.get_by_label("Current workspace")).to_have_value("zeta")
        for screen, tab in (
            ("readings", "Who read the history"),
            ("customers", "Customers"),
            ("admins", "Team"),
        ):
            page.goto(f"{self.url}#/{screen}")
            expect(navigation_link(page, tab)).to_have_attribute("aria-current", "page")
        page.goto(f"{self.url}#/keys?workspace=zeta&only=unused")
        expect(page.get_by_text("Unknown parameter.")).to_be_visible()
        expect(page.get_by_role("link", name="Of Zeta")).to_have_count(0)
        page.goto(f"{self.url}#/keys/new?workspace=gone")
        expect(page.get_by_text("The workspace “gone” doesn’t exist")).to_be_visible()
        expect(page.get_by_role("button", name="Create key")).to_have_count(0)

    def test_a_bound_admin_is_offered_only_screens_that_work(self):
        _, token = self.admin_key("bound", resource={"kind": "workspace", "id": "zeta"})
        page = self.job(token).page
        expect(page.get_by_role("banner")).to_contain_text("Zeta")
        for section in ("Audit", "Settings"):
            navigate(page, section)
            expect(links(page, section).first).to_be_visible()
            for link in links(page, section).all():
                link.click()
                expect(link).to_have_attribute("aria-current", "page")
                settle(page)
        expect(navigation_link(page, "Cluster")).to_have_count(0)
        page.goto(f"{self.url}#/cluster")
        expect(page.get_by_text("You are not allowed to do this.")).to_be_visible()
        self.assert_quiet("429")

    def test_the_account_menu_leads_to_pages_that_the_manual_has(self):
        job = self.job()
        job.click(job.page.get_by_role("button", name="Account:"))
        job.click("link", "Manual")
        expect(job.page.get_by_text("tools/site --serve")).to_be_visible()
        pages = job.page.get_by_role("main").get_by_role("link").all()
        self.assertTrue(pages)
        for link in pages:
            page = link.get_attribute("href").removeprefix("http://127.0.0.1:8471/")
            source = ROOT / page.replace("index.html", "README.md").replace(".html", ".md")
            self.assertTrue(source.read_text().startswith("# "), page)
        self.assert_presentable(job.page, "manual")
        job.done(clicks=2)

    def test_the_changes_of_a_range_of_days_are_exported(self):
        job = self.job()
        job.open("Audit", "What happened")
        job.select("Period", "Last 30 days")
        rows = csv.DictReader(io.StringIO(job.download("button", "Export CSV")))
        self.assertIn(("zeta", "'=1+1"), [(row["workspace"], row["reason"]) for row in rows])
        job.done(clicks=4)
        self.assert_presentable(job.page, "changes")
        job.fill("Last day", "2020-01-31")
        expect(job.page.get_by_text("The last day is before the first.")).to_be_visible()
        job.fill("First day", "2020-01-01")
        expect(job.page).to_have_url(re.compile("from=2020-01-01&to=2020-01-31"))
        expect(job.page.locator(".history li")).to_have_count(0)

    def test_an_export_that_fails_halfway_saves_nothing(self):
        page = self.signed_in("#/changes")
        saved = []
        page.on("download", lambda download: saved.append(download))
        first = {"items": self.root.get("/v1/events").json["items"], "nextCursor": "next"}
        page.route(re.compile("events.*limit=1000$"), lambda route: route.fulfill(json=first))
        page.route(re.compile("cursor=next"), lambda route: route.fulfill(status=500))
        page.get_by_role("button", name="Export CSV").click()
        expect(page.get_by_text("Nothing was exported.")).to_be_visible()
        self.assertEqual(saved, [])

    def test_the_watch_mode_streams_events_and_reloads_after_a_change(self):
        watch_console.Proxy.upstream = f"{self.server.host}:{self.server.port}"
        proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), watch_console.Proxy)
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        self.url = f"http://127.0.0.1:{proxy.server_port}/console/"
        context = self.context()
        context.unroute(watch_console.PAGE)
        with mock.patch.object(watch_console, "version", return_value="1") as version:
            page = self.signed_in("#/events", context=context)
            expect(page.get_by_role("table")).to_be_visible()
            self.key(name="Streamed")
            expect(page.get_by_role("link", name="Streamed")).to_be_visible()
            with page.expect_event("load"):
                version.return_value = "2"
        self.assert_quiet()

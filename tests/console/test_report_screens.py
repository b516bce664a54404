"""The auditor's job: reports as tables and downloads."""

import csv
import json
import re
import shlex
import time
import zipfile

from browser_case import console_of, expect
from job_case import JobCase
from sign_on_case import SignOnCase, button, long_only

# isort: split
from audit.auditor import run_script
from audit.reports import ALL
from harness.moved_clock import DAY, ServerClock
from harness.program import Server, eventually, run_program
from reviews.review_steps import ReviewSteps

AUDITOR = ["events:read", "keys:read", "workspaces:read"]
MERGED = "crash (3 periods): counts of reads are minimums from the start until now"


def rows_of(table: str) -> list[dict]:
    return list(csv.DictReader(one for one in table.splitlines() if not one.startswith("# ")))


class Auditor(JobCase):
    def test_all_reports_and_the_access_of_a_week_are_downloaded(self) -> None:
        key, _ = self.key(name="=Ledger" + "x" * 150, owner="Zoë", scopes=["leads:write"])
        job = self.job(self.admin_key("auditor", AUDITOR)[1])
        job.open("Audit", "Reports")
        with job.page.expect_download() as saved:
            job.click("button", "Download all")
        with zipfile.ZipFile(saved.value.path()) as archive:
            files = {name: archive.read(name).decode() for name in archive.namelist()}
        self.assertEqual(set(files), {f"{name}.csv" for name in ALL})
        moments = {one.split("# asOf.time,")[1].split(",")[0] for one in files.values()}
        self.assertEqual(len(moments), 1)
        self.assertIn("'" + key["name"], [one["name"] for one in rows_of(files["inventory.csv"])])
        self.assert_presentable(job.page, "reports")

        job.click("link", "Access over a period")
        # The list of reports has a period too.
        expect(job.page.get_by_role("heading", name="Access over a period")).to_be_visible()
        job.select("Period", "Last 7 days")
        expect(job.page.get_by_role("row", name="Zoë")).to_contain_text("leads:write")
        rows = rows_of(job.download(button(job.page, "Download CSV")))
        self.assertIn((key["id"], "leads:write"), [(one["keyId"], one["scope"]) for one in rows])
        job.done(clicks=6)
        self.assert_presentable(job.page, "report-access")

    def test_a_report_without_its_end_is_neither_shown_nor_saved(self) -> None:
        context, saved = self.context(), []
        cut = '{"report":{}}\n{"name":"Half"}\n'
        context.route("**/v1/reports/*", lambda route: route.fulfill(body=cut))
        page = self.signed_in("#/reports/inventory", context=context)
        page.on("download", lambda download: saved.append(download))
        button(page, "Download CSV").click()
        expect(page.get_by_text("The report was interrupted")).to_have_count(2)
        self.assertEqual((saved, page.get_by_role("table").count()), ([], 0))

    def test_a_report_warns_of_what_it_lacks(self) -> None:
        key, _ = self.key()
        history = f"key?id={key['id']}"
        page = self.signed_in(f"#/reports/{history}")
        expect(page.get_by_text("As of ")).to_be_visible()
        expect(page.get_by_role("note")).to_have_count(0)
        removed = {"withUses": True, "removed": {"checks": 7, "until": 90}}
        for name, head, warning in (
            (history, {"proof": {"withUses": False}}, "too many checks"),
            ("access-log", {"remark": "reads were removed"}, "Retention has removed some reads"),
            ("privileged", {"title": "Who. Unknown: restore (event 9)"}, "restore (event 9)"),
            ("privileged", {"title": f"Who. Unknown: {MERGED}"}, f"Server {MERGED}."),
            ("privileged", {"title": "Who. Unknown: not_visible: changes"}, "from one workspace"),
            ("revocations", {"title": "It may repeat a lost one"}, "omit the checks in between"),
            (history, {"proof": removed}, "lacks 7 checks before event 90"),
        ):
            body = json.dumps({"report": head}) + '\n{"count":0}\n'
            page.route("**/v1/reports/*", lambda route, _, body=body: route.fulfill(body=body))
            page.goto(f"{self.url}#/reports/{name}")
            page.reload()
            expect(page.get_by_role("note")).to_contain_text(warning)
        self.assert_accessible(page)

    def test_an_unknown_count_has_its_lower_bound_and_reason(self) -> None:
        row = {"actor": {"id": None}, "acceptedAfter": None, "acceptedAtLeast": 4}
        lines = ({"report": {}}, row | {"unknown": "usage_gap"}, {"count": 1})
        body = "".join(json.dumps(line, separators=(",", ":")) + "\n" for line in lines)
        page = self.signed_in("#/reports/revocations")
        page.route("**/v1/reports/*", lambda route: route.fulfill(body=body))
        page.reload()
        expect(page.get_by_role("cell", name="Unknown (≥ 4)")).to_contain_text("usage_gap")

    def test_a_wildcard_is_shown_as_full_access(self) -> None:
        self.key(name="Everything", scopes=["*"])
        page = self.signed_in("#/reports/inventory")
        expect(page.get_by_role("row", name="Everything")).to_contain_text("Full access")

    @long_only
    def test_every_report_has_a_table_and_every_format_is_saved(self) -> None:
        key, _ = self.key()
        self.root.post(f"/v1/keys/{key['id']}:revoke", {"reason": "Leaked"})
        page = self.signed_in("#/reports")
        for name in [*sorted(set(ALL) - {"requests"}), f"key?id={key['id']}"]:
            page.goto(f"{self.url}#/reports/{name}")
            page.reload()
            expect(page.get_by_text("As of ")).to_be_visible()
            self.screenshot(page, "report-" + name.split("?")[0])
            self.assert_accessible(page)
        for label, encoding in (("For Excel", "utf-16"), ("JSON", "utf-8")):
            with page.expect_download() as saved:
                button(page, label).click()
            self.assertIn("KeyRevoked", saved.value.path().read_text(encoding))
        self.assert_quiet()


class LastingLedger(JobCase):
    """Unlike that of `serve --dev`, its ledger can be restored."""

    @classmethod
    def start(cls) -> None:
        cls.server = Server()
        cls.addClassCleanup(cls.server.close)
        cls.clock = ServerClock(cls.server, time.time() - 45 * DAY)
        cls.server.environment = cls.clock.environment
        cls.server.init(cls.clock.environment)
        cls.serve()
        cls.addClassCleanup(cls.server.stop)

    @classmethod
    def serve(cls) -> None:
        cls.server.start()
        cls.root, cls.url = cls.server.client(cls.server.root_token), console_of(cls.server)

    def restore(self) -> None:
        server, backup = self.server, self.server.directory / "backup"
        url = self.url.removesuffix("/console/")
        caller = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": server.root_token}
        self.assertEqual(run_program("backup", "--to", backup, environment=caller).returncode, 0)
        server.stop()
        key, server.data = server.data / "log.key", server.directory / "restored"
        restored = run_program("restore", "--from", backup, "--data", server.data, "--log-key", key)
        self.assertEqual(restored.returncode, 0, restored)
        self.serve()

    def test_final_statements_warn_of_a_restore_and_lead_to_the_unknown_periods(self) -> None:
        shop = {"slug": "shop", "name": "Shop", "prefix": "shop"}
        live = {"name": "live", "tag": "live"}
        ada = "/v1/workspaces/shop/customers/ada"
        for answer in (
            self.root.post("/v1/workspaces", shop | {"environments": [live]}),
            self.root.put(ada, {}),
            self.root.post(f"{ada}:charge", {"cost": 1234}),
        ):
            self.assertLess(answer.status, 300, answer.body)
        self.clock.move(-self.clock.ahead)
        eventually(lambda: self.root.get("/v1/reports/statements").json["items"])
        self.restore()
        page = self.signed_in("#/reports")
        page.get_by_role("link", name="Final statements").click()
        expect(page.get_by_role("row", name="1,234")).to_contain_text("ada")
        period = r"Restore from a backup \(event \d+\): changes, checks may be missing from \d+ "
        expect(page.get_by_role("note")).to_contain_text(re.compile(period))
        with page.expect_download() as saved:
            button(page, "Download CSV").click()
        self.assertEqual(rows_of(saved.value.path().read_text())[0]["total"], "1234")
        self.assert_presentable(
            page,
            "report-statements",
            lambda phone: expect(phone.get_by_role("note")).to_contain_text("faltar cambios"),
        )
        page.get_by_role("link", name="Unknown periods").click()
        row = page.get_by_role("row", name="Restore from a backup").filter(has_text="changes")
        expect(row).to_contain_text("changes, checks, requests, reads")
        self.assert_presentable(page, "report-unknown")
        self.assert_quiet()


class SignedReview(SignOnCase, JobCase):
    def test_a_bound_auditor_downloads_a_report_that_the_script_verifies(self) -> None:
        key, _ = self.key()
        ada = self.server.client(self.provider.session(self.anonymous, "ada", groups=["admins"]))
        review = self.succeeds(ReviewSteps.try_open(self, "hostreach"))["id"]
        self.succeeds(ReviewSteps.decide(self, review, {key["id"]: "keep"}, ada))
        self.succeeds(ada.post(f"/v1/reviews/{review}:sign", {}))
        binding = {"kind": "workspace", "id": "hostreach"}
        job = self.job(self.admin_key("auditor", AUDITOR, resource=binding)[1], keyboard=True)
        job.open("Audit", "Reports")
        job.click("link", "Signed review")
        expect(job.page.get_by_role("row", name="Zapier")).to_contain_text("Kept")
        with job.page.expect_download() as saved:
            job.click("button", "Download with proofs")
        job.done(clicks=4)
        expect(job.page.locator("pre")).to_contain_text("+")
        flags = shlex.split(job.page.locator("pre").inner_text())[2:-1]
        verdict = run_script(*flags, saved.value.path())
        self.assertEqual(verdict.returncode, 0, verdict.stderr)
        self.assert_presentable(job.page, "report-review")

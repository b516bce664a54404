"""The privacy job, and the import of a table."""

import secrets

from browser_case import expect
from harness.cluster import STEADY_ELECTION
from harness.light_edge import LightEdge, make_group
from job_case import PHONE, JobCase
from playwright.sync_api import Page


def preview_erasure(page: Page) -> None:
    page.get_by_role("main").get_by_role("textbox").first.fill("ada@example.com")
    page.keyboard.press("Enter")
    expect(page.get_by_role("dialog").get_by_role("radio")).to_have_count(2)


class FeedCopies(JobCase):
    election = STEADY_ELECTION

    def test_an_erasure_names_the_group_whose_edges_have_stopped(self) -> None:
        self.key(owner="ada@example.com")
        edge = LightEdge(self.server, make_group(self.server, "us-east", ["hostreach"], ["owner"]))
        self.addCleanup(edge.close)
        edge.start()
        edge.stop()
        page = self.signed_in("#/data")
        preview_erasure(page)
        expect(page.get_by_role("dialog")).to_contain_text("the --feed-copy of stopped edges")
        page.get_by_role("button", name="Erase permanently").click()
        group = page.get_by_role("listitem").filter(has_text="us-east")
        expect(group).to_contain_text("Delete its --feed-copy")


class Privacy(JobCase):
    def test_a_person_is_erased_after_a_preview(self) -> None:
        key, token = self.key(owner="ada@example.com")
        _, other = self.key(owner="ben@example.com", metadata={"contact": "ada@example.com"})
        job = self.job(keyboard=True)
        job.open("Settings", "Data")
        job.fill("Owner", "ada@example.com")
        job.click("button", "Preview the erasure…")
        dialog = job.page.get_by_role("dialog")
        expect(dialog).to_contain_text("1 key can still work")
        expect(dialog).to_contain_text("1 value stays")
        self.assertTrue(self.verify(token)["valid"])
        self.assert_presentable(job.page, "erasure-preview", preview_erasure)
        job.click("button", "Erase permanently")
        expect(dialog).to_contain_text("Deleted on every node")
        self.screenshot(job.page, "erasure-done")
        job.done(clicks=5)
        erased = self.root.get(f"/v1/keys/{key['id']}").json
        self.assertEqual((erased["owner"], erased["status"]), (None, "revoked"))
        self.assertTrue(self.verify(other)["valid"])
        job.page.keyboard.press("Escape")
        expect(job.page.get_by_role("row", name="Deleted on every node")).to_be_visible()
        expect(job.page.get_by_label("Owner")).to_have_value("")
        self.screenshot(job.page, "erasures")

    def test_the_preview_names_an_owner_who_is_spelled_differently(self) -> None:
        self.key(owner="cleo.marsh@example.com")
        job = self.job()
        job.open("Settings", "Data")
        job.fill("Owner", "Cleo Marsh")
        job.click("button", "Preview the erasure…")
        expect(job.page.get_by_role("dialog")).to_contain_text("cleo.marsh@example.com")
        job.done(clicks=4)

    def test_a_retention_rule_is_set_beside_what_it_would_remove(self) -> None:
        job = self.job()
        job.open("Settings", "Data")
        job.click("link", "Retention")
        job.fill("Days to keep the details of checks", "90")
        expect(job.page.get_by_text("Nothing yet")).to_be_visible()
        job.click("button", "Save the rule")
        expect(job.page.get_by_text("The details of checks are kept for 90 days.")).to_be_visible()
        job.done(clicks=5)
        rule = self.root.get("/v1/ledger/retention").json
        self.assertEqual((rule["details"], rule["reads"]), ("90d", None))
        self.assert_presentable(job.page, "retention")


class Importing(JobCase):
    def test_errors_are_in_the_language_of_the_page(self) -> None:
        page = self.signed_in("#/data/import", context=self.context(**PHONE))
        digest = secrets.token_hex(32)
        for table, said in (
            (f"digest,sunset\n{digest},1\n", "“sunset”"),
            (f"digest,expires\n{digest},pronto\n", '2: columna expires: "pronto" no es una fecha'),
        ):
            file = {"name": "keys.csv", "mimeType": "text/csv", "buffer": table.encode()}
            page.locator("input[type=file]").set_input_files(file)
            expect(page.locator(".banner.warn")).to_contain_text(said)
        self.screenshot(page, "import-error")

    def test_a_bound_admin_imports_a_table_that_excel_saved(self) -> None:
        token, ended = secrets.token_hex(20), secrets.token_hex(20)
        table = (
            "Key;Name;Scopes;Sunset;Revoked\r\n"
            f"{token};Müller & Söhne;leads:read;31.12.2099;false\r\n"
            f"{ended};Old;leads:read;;true\r\n"
        )
        file = {"name": "keys.csv", "mimeType": "text/csv", "buffer": table.encode("cp1252")}

        def upload(page: Page) -> None:
            page.locator("input[type=file]").set_input_files(file)
            expect(page.locator(".banner.warn")).to_contain_text("CSV UTF-8")
            page.locator("select:has([value=cp850])").select_option("windows-1252")
            expect(page.get_by_role("row", name="Sunset")).to_be_visible()

        binding = {"kind": "workspace", "id": "hostreach"}
        job = self.job(self.admin_key("local", resource=binding)[1])
        job.open("Settings", "Data")
        upload(job.page)
        expect(job.page.get_by_role("link", name="Erasure")).to_have_count(0)
        expect(job.page.get_by_text("Tokens and hashes look alike")).to_be_visible()
        job.select("The file holds", "Tokens in the clear")
        expect(job.page.get_by_text("Decide about “Sunset”")).to_be_visible()
        job.select("Field for Sunset", "Expiry")
        expect(job.page.get_by_role("row", name="Müller & Söhne")).to_be_visible()
        self.assert_presentable(job.page, "import", upload)
        job.click("button", "Import 1 key")
        expect(job.page.get_by_text("1 key was imported")).to_be_visible()
        job.done(clicks=5)
        self.assertEqual([self.verify(one)["valid"] for one in (token, ended)], [True, False])

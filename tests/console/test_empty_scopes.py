"""An empty list of scopes grants everything or nothing, and the pages say which."""

import secrets

from browser_case import expect
from job_case import JobCase

WORKSPACE = "/v1/workspaces/hostreach"


class EmptyScopes(JobCase):
    def setUp(self) -> None:
        super().setUp()
        self.let_it_mean("all")

    def let_it_mean(self, meaning: str) -> None:
        self.assertEqual(self.root.patch(WORKSPACE, {"emptyScopes": meaning}).status, 200)

    def test_a_report_and_the_history(self) -> None:
        key, _ = self.key(name="Opened")
        self.root.put(f"/v1/keys/{key['id']}/scopes", {"scopes": [], "all": True})
        page = self.signed_in(f"#/keys/{key['id']}")
        expect(page.get_by_role("main")).to_contain_text("leads:read → Full access")
        self.screenshot(page, "empty-scopes-history")
        page.goto(self.url + "#/reports/inventory")
        row = page.get_by_role("row", name="Opened")
        expect(row.get_by_role("cell", name="Full access", exact=True)).to_be_visible()
        self.let_it_mean("none")
        page.reload()
        expect(row.get_by_role("cell", name="None", exact=True)).to_be_visible()
        # Today's rule says nothing about the past.
        page.goto(self.url + f"#/keys/{key['id']}")
        expect(page.get_by_role("main")).to_contain_text("→ None listed, which may mean full")

    def test_the_preview_of_an_import(self) -> None:
        page = self.signed_in("#/data/import")
        table = f"digest,name\n{secrets.token_hex(32)},Old\n".encode()
        file = {"name": "keys.csv", "mimeType": "text/csv", "buffer": table}
        page.locator("input[type=file]").set_input_files(file)
        page.get_by_label("Allow keys without scopes").check()
        expect(page.get_by_role("row", name="live")).to_contain_text("Full access")

    def test_a_portal_whose_session_names_its_scopes(self) -> None:
        self.key(name="Theirs", owner="ada", scopes=[])
        for meaning, said in (("all", "Full access"), ("none", "None")):
            self.let_it_mean(meaning)
            body = {"owner": "ada", "scopes": ["*"], "locale": "en"}
            page = self.page()
            page.goto(self.root.post(WORKSPACE + "/portal-sessions", body).json["url"])
            expect(page.get_by_role("row", name="Theirs")).to_contain_text(said)

"""The browser follows the pages of a proof, from the server and from a saved file."""

import datetime
import json
import re

from browser_case import BrowserCase, expect

# isort: split
from audit.auditor import run_script
from audit.mixed_pages import CheckedKey, as_file, mix_ups

CAUSES = {
    "first missing": "Page 1 is missing or out of order.",
    "middle missing": "Page 2 is missing or out of order.",
    "last missing": "The proof is incomplete: page 4 is missing.",
    "only the first": "The proof is incomplete: page 2 is missing.",
    "repeated": "Page 2 is repeated.",
    "swapped": "Page 2 is missing or out of order.",
    "one too many": "Page 5 follows the last page.",
    "another key": "Page 2 is of another key.",
    "another ledger": "Page 2 is of another proof, or the page before it was changed.",
    "first of another ledger": "The proof is of another ledger",
    "middle missing, relinked": "an event is missing or out of order.",
    "last missing, relinked": "Events are missing.",
    "another ledger, relinked": "This event is not in the signed ledger.",
}
WHOLE = "2 changes and 6 checks verified in this browser"

# Asks for pages of one event. Later pages wait for `gate`, and `dropped` is cut from each query.
SHORT_PAGES = """{
    const send = fetch;
    window.fetch = async (url, options) => {
        if (!url.includes('proof=true')) return send(url, options);
        if (url.includes('cursor=')) await window.gate;
        return send(`${url.replace(window.dropped ?? '', '')}&limit=1`, options);
    };
}"""
# A test can't operate the system's dialog, so this picks a file in the browser's own storage.
PICK_A_FILE = """async () => {
    const directory = await navigator.storage.getDirectory();
    window.picked = await directory.getFileHandle('proof', { create: true });
    window.showSaveFilePicker = async () => picked;
}"""


class PagedProofs(BrowserCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.checked, cls.other = CheckedKey(cls.server), CheckedKey(cls.server)

    def opened(self):
        context = self.context()
        context.add_init_script(SHORT_PAGES)
        page = self.signed_in(f"#/keys/{self.checked.id}", context=context)
        expect(page.get_by_text("2 changes verified in this browser")).to_be_visible()
        page.get_by_text("Proof with checks").click()
        return page, page.locator("details [role=status]")

    def upload(self, page, text, encoding="utf-8"):
        file = {"name": "proof", "mimeType": "text/plain", "buffer": text.encode(encoding)}
        page.locator("input[type=file]").set_input_files(file)

    def test_pages_are_fetched_with_progress_and_saved_as_one_file(self):
        page, result = self.opened()
        page.evaluate("() => { window.gate = new Promise((go) => (window.go = go)); }")
        page.evaluate("window.showSaveFilePicker = undefined")
        page.get_by_role("button", name="Verify the checks").click()
        result.get_by_role("button", name="Cancel").click()
        expect(result).to_have_count(0)
        page.get_by_role("button", name="Verify and save").click()
        expect(result).to_contain_text("Verifying… page 1, 1 event")
        with page.expect_download() as saving:
            page.evaluate("go()")
        expect(result).to_contain_text(WHOLE)
        url = next(request.url for request in self.asked if "&uses=true" in request.url)
        self.assertGreater(int(re.search(r"covers=(\d+)", url)[1]), self.checked.events[-1]["seq"])
        self.assert_accessible(page)
        vkey = self.anonymous.get("/v1/ledger/key").body.decode().strip()
        verdict = run_script("--key", vkey, saving.value.path())
        self.assertRegex(verdict.stdout, "exactly 8 events .*; 8 pages", verdict.stderr)

        page.evaluate(PICK_A_FILE)
        page.get_by_label("First day").fill(str(datetime.date.today() - datetime.timedelta(2)))
        page.get_by_role("button", name="Verify and save").click()
        expect(result).to_contain_text("Checks are complete for this range only: from")
        saved = page.evaluate("async () => (await picked.getFile()).text()")

        page.evaluate("window.dropped = /&uses=.*/")
        page.get_by_role("button", name="Verify the checks").click()
        expect(result).to_contain_text("The server did not send the proof that was asked for.")
        self.upload(page, saved)
        expect(result).to_contain_text(WHOLE)
        self.assert_quiet()

    def test_a_saved_proof_is_verified_and_each_mix_up_is_named(self):
        page, result = self.opened()
        mixed = mix_ups(self.checked, self.other)
        for name, pages in mixed.items():
            with self.subTest(name):
                self.upload(page, as_file(pages))
                expect(result).to_contain_text(CAUSES[name])
                expect(result).to_contain_text("This history can’t be trusted")
        times, whole = self.checked.times, self.checked.pages()
        ranged = self.checked.pages(f"uses=true&since={times[3]}&until={times[6]}")
        self.upload(page, json.dumps(whole[0], ensure_ascii=False), "cp1252")
        expect(result).to_contain_text("Line 1 of the file is not valid text")
        for encoding in ("utf-8-sig", "utf-16", "utf-16be", "windows-1252"):
            with self.subTest(encoding):
                if encoding in ("utf-16be", "windows-1252"):
                    page.get_by_label("Encoding").select_option(encoding)
                self.upload(page, "".join(json.dumps(one, indent=1) for one in whole), encoding)
                expect(result).to_contain_text(WHOLE)
                self.upload(page, as_file(ranged), encoding)
                expect(result).to_contain_text("2 changes and 2 checks")
                expect(result).not_to_contain_text("Complete and unchanged")

        spanish = self.page(self.context(locale="es", storage_state=page.context.storage_state()))
        spanish.goto(page.url)
        spanish.get_by_text("Prueba con consultas").click()
        self.upload(spanish, as_file(mixed["repeated"]))
        expect(spanish.get_by_text("La página 2 está repetida.")).to_be_visible()
        self.assert_quiet()

"""The program and both scripts reach the same verdicts on proofs in pages and of ranges.

tests/console/test_proof_screens.py gives the same pages to a browser.
"""

import contextlib
import io
import itertools
import json
import subprocess
import tracemalloc
import unittest
from http.client import HTTPConnection
from unittest import mock

from harness.cases import LedgerCase
from harness.program import run_program
from harness.terminal import SUCCESS, USAGE

from audit.auditor import INTEGRITY, verify_export
from audit.mixed_pages import CheckedKey, as_file, mix_ups, relinked
from audit.savings import savings_of

CAUSES = {
    "first missing": "page 1 is missing or out of order: found page 2 in its place",
    "middle missing": "page 2 is missing or out of order: found page 3 in its place",
    "last missing": "the proof is incomplete: page 4 is missing",
    "only the first": "the proof is incomplete: page 2 is missing",
    "repeated": "page 2 is repeated",
    "swapped": "page 2 is missing or out of order: found page 3 in its place",
    "one too many": "page 5 follows the last page",
    "another key": "page 2 is of another key",
    "another ledger": "page 2 is of another proof, or the page before it was changed",
    "first of another ledger": "the checkpoint (is not signed by a known key|belongs to)",
    "middle missing, relinked": "does not match the key's previous checks",
    "last missing, relinked": "the history is incomplete",
    "another ledger, relinked": "is not in the (signed )?tree",
}


class Terminal(io.StringIO):
    def isatty(self):
        return True


def call_script(*arguments, stderr=io.StringIO):
    """Runs verify_export.py in this process, which saves starting Python."""
    out, errors = io.StringIO(), stderr()
    with contextlib.redirect_stdout(out), contextlib.redirect_stderr(errors):
        try:
            code = verify_export.run([str(argument) for argument in arguments])
        except SystemExit as stop:
            code = stop.code
    return subprocess.CompletedProcess(arguments, code, out.getvalue(), errors.getvalue())


class PagedProofs(LedgerCase):
    profile = "hostreach"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.checked, cls.other = CheckedKey(cls.server), CheckedKey(cls.server)
        cls.vkey = cls.anonymous.get("/v1/ledger/key").body.decode().strip()
        cls.file = cls.server.directory / "proof.json"
        # The range has a check, the change, and another check.
        cls.since, cls.until = cls.checked.times[3], cls.checked.times[6]
        cls.ranged = cls.checked.pages(f"uses=true&since={cls.since}&until={cls.until}", limit=1)

    def expect_verdict(self, pages, code, words="", arguments=()):
        self.file.write_bytes(pages if isinstance(pages, bytes) else as_file(pages).encode())
        arguments = ("--key", self.vkey, *arguments)
        results = [
            run_program("audit", "verify", "--file", self.file, *arguments),
            call_script(*arguments, self.file),
        ]
        for result in results:
            self.assertEqual(result.returncode, code, result)
            self.assertEqual(result.stdout.startswith("verified"), code == SUCCESS, result)
            self.assertRegex(result.stdout + result.stderr, words or ".")
            self.assertNotIn("internal error", result.stderr)

    def test_each_mix_up_of_pages_is_rejected_with_its_cause(self):
        whole = relinked(self.checked.pages())
        self.expect_verdict(whole, SUCCESS, "exactly 8 events")
        for name, pages in mix_ups(self.checked, self.other).items():
            with self.subTest(name):
                self.expect_verdict(pages, INTEGRITY, CAUSES[name])

    def test_pages_verify_however_they_were_saved(self):
        pages = self.checked.pages()
        text = as_file(pages)
        files = savings_of(text) | {
            "without white space": text.replace("\n", "").encode(),
            "indented": "\n".join(json.dumps(page, indent=2) for page in pages).encode(),
        }
        for how, content in files.items():
            with self.subTest(how):
                self.expect_verdict(content, SUCCESS, "exactly 8 events")
        for damaged in (text[:-9], text + "{", text + "x", text + "null"):
            self.expect_verdict(damaged.encode(), INTEGRITY)

    def test_no_event_of_a_range_or_of_its_edges_can_be_left_out(self):
        self.assertEqual(len(self.ranged), 6)
        self.expect_verdict(self.ranged, SUCCESS, f"exactly 2 checks .*{self.since}.*{self.until}")
        items = [item for page in self.ranged for item in page["items"]]
        for begin, end in itertools.combinations(range(len(items) + 1), 2):
            shown = items[:begin] + items[end:]
            with self.subTest(shown=[item["seq"] for item in shown]):
                self.expect_verdict(relinked([self.ranged[0] | {"items": shown}]), INTEGRITY)

    def test_a_range_cannot_claim_more_time_than_it_proves(self):
        first, *rest = self.ranged
        for claim in (
            {"since": self.checked.times[2]},
            {"since": None},
            {"until": self.checked.times[7]},
            {"until": None},
            {"horizon": rest[-1]["items"][0]},
        ):
            with self.subTest(claim):
                anchor = first["anchor"] | {"range": first["anchor"]["range"] | claim}
                self.expect_verdict([first | {"anchor": anchor}, *rest], INTEGRITY)

    def test_a_proof_must_have_the_range_that_the_auditor_names(self):
        times, whole = self.checked.times, self.checked.pages()
        both = ("--since", self.since, "--until", self.until)
        for pages, arguments, code in (
            (self.ranged, both, SUCCESS),
            (self.ranged, ("--since", times[4], "--until", times[5]), SUCCESS),
            (self.ranged, ("--since", times[1], "--until", self.until), INTEGRITY),
            (self.ranged, both[:2], INTEGRITY),
            (self.ranged, both[2:], INTEGRITY),
            (self.ranged, ("--since", "soon"), USAGE),
            (whole, both, SUCCESS),
            (whole, ("--until", "2200-01-01T00:00:00Z"), INTEGRITY),
            (self.checked.pages("uses=false", limit=1), both, INTEGRITY),
        ):
            with self.subTest(arguments, pages=len(pages)):
                self.expect_verdict(pages, code, arguments=arguments)

    def test_all_verifiers_read_dates_and_relative_times_alike(self):
        self.expect_verdict(self.checked.pages(), SUCCESS, arguments=("--since", "-30d"))
        self.expect_verdict(self.ranged, INTEGRITY, arguments=("--since", "-30d"))
        # The proof ends during that day, so it doesn't have all of the day's checks.
        part = self.checked.pages(f"uses=true&until={self.until}")
        self.expect_verdict(part, INTEGRITY, arguments=("--until", self.until[:10]))

    def test_a_file_without_pages_is_not_taken_for_a_receipt(self):
        for content, cause in ((b"\n", "is empty"), (b"[{}]", "not as a JSON array")):
            self.expect_verdict(content, INTEGRITY, cause, ("--id", self.checked.id))

    def test_the_script_has_help(self):
        result = call_script("--help")
        self.assertEqual(result.returncode, SUCCESS)
        self.assertIn("--since TIME", result.stdout)

    def fetch(self, token, *arguments):
        source = ("--url", f"http://{self.server.host}:{self.server.port}", "--id", self.checked.id)
        with mock.patch.dict("os.environ", KEYLEDGER_TOKEN=token):
            return call_script("--key", self.vkey, *source, *arguments, stderr=Terminal)

    def test_the_script_fetches_the_pages_and_shows_progress(self):
        result = self.fetch(self.server.root_token, "--limit", 3)
        self.assertRegex(result.stdout, "exactly 8 events .*; 3 pages", result)
        self.assertIn("page 2, 6 events so far", result.stderr)
        result = self.fetch(self.server.root_token, "--since", self.since, "--until", self.until)
        self.assertIn(f"exactly 2 checks from {self.since}", result.stdout, result)
        result = self.fetch("wrong")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("the server answered 401", result.stderr)

    def test_the_script_lets_a_node_wait_for_the_event_that_it_must_cover(self):
        send = HTTPConnection.request
        with mock.patch.object(HTTPConnection, "request", autospec=True, side_effect=send) as sent:
            self.assertEqual(self.fetch(self.server.root_token).returncode, 0)
        call = next(call for call in sent.call_args_list if "covers=" in call.args[2])
        self.assertRegex(call.args[2], rf"covers={call.kwargs['headers']['X-Ledger-At-Least']}\b")


class ScriptMemory(unittest.TestCase):
    @mock.patch.object(verify_export, "PAGE_BYTES", 20_000)
    def test_a_file_is_read_a_page_at_a_time(self):
        for indent, between in ((None, "\n"), (None, ""), (1, "\r\n")):
            page = json.dumps({"items": ["x" * 1000] * 9}, indent=indent)
            content = io.BytesIO((page + between).encode() * 300)
            tracemalloc.start()
            with verify_export.decoded(content) as file:
                pages = sum(1 for _ in verify_export.documents_in(file))
            _, peak = tracemalloc.get_traced_memory()
            tracemalloc.stop()
            self.assertEqual(pages, 300)
            self.assertLess(peak, 30 * len(page))
        with self.assertRaisesRegex(verify_export.Wrong, "a page has more than"):
            list(verify_export.documents_in(io.StringIO(json.dumps({"a": "x" * 20_000}))))

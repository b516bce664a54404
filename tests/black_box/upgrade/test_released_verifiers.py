"""Released programs verify today's proofs. Those from before paging accept only a single page."""

from audit.paged_proof import check_durably, first_page, page_of, verifier_key
from harness.budget import budget
from harness.cases import LedgerCase
from harness.program import run_program

from upgrade import test_old_scripts
from upgrade.released import BEFORE_FORMAT_4, RELEASES, add_case


class ReleasedVerifiers(test_old_scripts.OldScripts):
    releases = RELEASES

    def verifiers_of(self, release):
        return [[release.binary, "audit", "verify", "--key", verifier_key(self.server), "--file"]]


class ReportOfTwoPages:
    """`release` is from before paging. Today's report alone is tested in test_proof_paging.py."""

    format = 3
    config = ReleasedVerifiers.config
    release = None

    def test_a_report_on_a_history_of_two_pages_still_succeeds(self):
        key = self.key(self.workspace())
        for _ in range(10_000):
            check_durably(self.root, key.token)
        first_page(self.root, key.id, 1)
        self.assertIsNotNone(page_of(self.root, key.id, "&uses=true")["nextCursor"])
        token = self.server.directory / "auditor.token"
        token.write_text(self.admin(["keys:read", "events:read"]).token)
        url = f"http://127.0.0.1:{self.server.port}"
        flags = ("--url", url, "--token-file", token, "-o", "json")
        report = ("audit", "report", "key", key.id, "--key", verifier_key(self.server), *flags)
        result = run_program(*report, binary=self.release.binary)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertRegex(result.stdout, r'"withUses": ?false')
        result = run_program(*report)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertRegex(result.stdout, r'"withUses": ?true')


for release in budget([], BEFORE_FORMAT_4[-1:]):
    bases = ReportOfTwoPages, LedgerCase
    add_case(globals(), bases, f"ReportOf_{release.commit}", release=release)

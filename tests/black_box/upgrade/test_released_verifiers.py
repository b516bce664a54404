"""Released verifiers read today's proofs. Those from before paging accept only a single page."""

import subprocess
import sys

from audit.paged_proof import (
    all_pages,
    check_durably,
    first_page,
    page_of,
    saved,
    verified,
    verifier_key,
)
from harness.budget import budget
from harness.cases import LedgerCase
from harness.program import ROOT, run_program, tool

from upgrade.released import ALL_RELEASES, BEFORE_FORMAT_4, RELEASES, add_case

CONSOLE = "http/console/web/proof"
CONSOLE_DRIVER = """
import { verifyKeyProof } from './key_proof';
globalThis.crypto ??= require('crypto').webcrypto;
const proof = JSON.parse(require('fs').readFileSync(process.argv[3], 'utf8'));
verifyKeyProof(proof, proof.keyId, process.argv[2]);
"""


def git(*arguments):
    return subprocess.check_output(["git", "-C", ROOT, *arguments], text=True)


class ReleasedVerifiers(LedgerCase):
    format = 2  # which every release reads
    config = 'seal_interval = "200ms"\n'

    def verifiers_of(self, release, with_console=True):
        """Returns commands that take the file as their last argument."""
        place, vkey = self.server.directory / release.commit, verifier_key(self.server)
        place.mkdir()
        sources = ["tools/verify_export.py", "tools/verify_key_proof.py"]
        sources += [CONSOLE] if with_console else []
        for path in git("ls-tree", "-r", "--name-only", release.commit, *sources).split():
            (place / path.split("/")[-1]).write_text(git("show", f"{release.commit}:{path}"))
        commands = [[sys.executable, place / "verify_export.py", "--key", vkey]]
        if release in RELEASES:
            commands.append([release.binary, "audit", "verify", "--key", vkey, "--file"])
        if (place / "key_proof.ts").exists():
            (place / "driver.ts").write_text(CONSOLE_DRIVER)
            bundle = [tool("esbuild", "esbuild"), "--bundle", "--platform=node", "driver.ts"]
            (place / "driver.js").write_bytes(subprocess.check_output(bundle, cwd=place))
            commands.append([tool("node", "nodejs"), place / "driver.js", vkey])
        return commands

    def test_only_a_whole_history_in_one_page_is_accepted(self):
        key = self.key(self.workspace())
        check_durably(self.root, key.token)
        whole, pages = (all_pages(self.root, key.id, limit) for limit in (2, 1))
        # This range happens to hold every event, so only its form can stop a verifier.
        ranged = all_pages(self.root, key.id, 2, "&uses=true&since=-1d")
        self.assertEqual(verified(self.server, saved(self.server, pages)).returncode, 0)
        commands = [
            command for release in BEFORE_FORMAT_4 for command in self.verifiers_of(release)
        ]
        self.assertGreater(len(commands), budget(1, 2) * len(BEFORE_FORMAT_4))
        for given in (whole, pages[:1], pages[1:], pages, ranged):
            for binary, *arguments in commands:
                result = run_program(*arguments, saved(self.server, given), binary=binary)
                self.assertEqual(result.returncode == 0, given is whole, result)
        for release in ALL_RELEASES[len(BEFORE_FORMAT_4) :]:
            for binary, *arguments in self.verifiers_of(release, with_console=False):
                result = run_program(*arguments, saved(self.server, pages), binary=binary)
                self.assertEqual(result.returncode, 0, result)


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

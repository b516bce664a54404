"""The releases' scripts and consoles, from the git history, verify today's proofs.

Those from before paging accept only a single page.
"""

import subprocess
import sys

from audit.paged_proof import all_pages, check_durably, saved, verified, verifier_key
from harness.cases import LedgerCase
from harness.program import ROOT, run_program, tool

from upgrade.released import ALL_RELEASES, BEFORE_FORMAT_4

CONSOLE = "http/console/web/proof"
CONSOLE_DRIVER = """
import { verifyKeyProof } from './key_proof';
globalThis.crypto ??= require('crypto').webcrypto;
const proof = JSON.parse(require('fs').readFileSync(process.argv[3], 'utf8'));
verifyKeyProof(proof, proof.keyId, process.argv[2]);
"""


def git(*arguments):
    return subprocess.check_output(["git", "-C", ROOT, *arguments], text=True)


class OldScripts(LedgerCase):
    format = 2  # which every release reads
    config = 'seal_interval = "200ms"\n'
    releases = ALL_RELEASES

    def verifiers_of(self, release):
        """Returns commands that take the file as their last argument."""
        place, vkey = self.server.directory / release.commit, verifier_key(self.server)
        place.mkdir()
        sources = ["tools/verify_export.py", "tools/verify_key_proof.py"]
        sources += [CONSOLE] if release in BEFORE_FORMAT_4 else []
        for path in git("ls-tree", "-r", "--name-only", release.commit, *sources).split():
            (place / path.split("/")[-1]).write_text(git("show", f"{release.commit}:{path}"))
        commands = [[sys.executable, place / "verify_export.py", "--key", vkey]]
        # The first release's console had no verifier.
        if release in BEFORE_FORMAT_4[1:]:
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
        for release in self.releases:
            cases = [(pages, True)]
            if release in BEFORE_FORMAT_4:
                cases = [
                    (one, one is whole) for one in (whole, pages[:1], pages[1:], pages, ranged)
                ]
            for binary, *arguments in self.verifiers_of(release):
                for given, is_accepted in cases:
                    result = run_program(*arguments, saved(self.server, given), binary=binary)
                    self.assertEqual(result.returncode == 0, is_accepted, result)

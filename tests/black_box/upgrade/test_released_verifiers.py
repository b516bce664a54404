"""The last release's program and script verify today's proofs."""

import subprocess
import sys

from audit.paged_proof import all_pages, check_durably, saved, verifier_key
from harness.cases import LedgerCase
from harness.program import ROOT, run_program

from upgrade.released import RELEASE, RELEASED_FORMATS


class ReleasedVerifiers(LedgerCase):
    format = RELEASED_FORMATS[-1]
    config = 'seal_interval = "200ms"\n'

    def test_they_accept_a_history_of_two_pages(self):
        key = self.key(self.workspace())
        check_durably(self.root, key.token)
        proof = saved(self.server, all_pages(self.root, key.id, 1))
        script = self.server.directory / "verify_export.py"
        show = ["git", "-C", ROOT, "show", f"{RELEASE.commit}:tools/{script.name}"]
        script.write_bytes(subprocess.check_output(show))
        trust = "--key", verifier_key(self.server)
        for binary, *arguments in (
            (RELEASE.binary, "audit", "verify", *trust, "--file"),
            (sys.executable, script, *trust),
        ):
            result = run_program(*arguments, proof, binary=binary)
            self.assertEqual(result.returncode, 0, result)

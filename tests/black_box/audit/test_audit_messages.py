"""The audit commands name the real cause of a failure, and warn of a question with a typo."""

import shutil

from harness.program import run_program
from reviews.review_steps import ReviewSteps

from audit.auditor import INTEGRITY, run_script
from audit.auditor import verify_export as verifier
from audit.forgery import Signer, write_export
from audit.test_export_reports import NOT_FOUND, cover_up
from audit.test_unknown_periods import PeriodCase


class EditedExports(PeriodCase):
    import_keys = ReviewSteps.import_keys

    def test_both_verifiers_name_the_edited_event(self) -> None:
        home = self.workspace(name="Original")
        self.import_keys(home, 300)
        last = self.key(self.workspace(name="Trailing"))
        self.keep_checkpoint(last.document["seq"])
        export = self.source()[1]
        size, _ = verifier.stated_tree((export / "checkpoint").read_text())
        entries = list(verifier.entries_of(export, size))
        for word in (b"Original", b"Trailing"):
            (seq,) = (at for at, entry in enumerate(entries) if word in entry)
            edited = shutil.copytree(export, self.new_path())
            for bundle in filter(lambda path: path.is_file(), edited.glob("tile/entries/**/*")):
                bundle.write_bytes(bundle.read_bytes().replace(word, word.upper()))
            for result in (run_program("audit", "verify", "--file", edited), run_script(edited)):
                self.assertEqual(result.returncode, INTEGRITY, result)
                self.assertRegex(result.stderr, rf"event (seq=)?{seq} differs from the event that")

        # Without the signed hashes, only the end of the range is known.
        rehashed = self.new_path()
        changed = [entry.replace(b"Original", b"ORIGINAL") for entry in entries]
        write_export(rehashed, changed, Signer("other", b"o" * 32))
        for name in ("checkpoint", "key", "manifest.json"):
            shutil.copy(export / name, rehashed)
        for result in (run_program("audit", "verify", "--file", rehashed), run_script(rehashed)):
            self.assertEqual(result.returncode, INTEGRITY, result)
            self.assertIn("the change may be in this event or in any earlier one", result.stderr)


class Messages(PeriodCase):
    def test_a_true_bad_row_is_quoted_and_a_false_one_is_changed(self) -> None:
        early = self.keep_checkpoint(self.key(self.workspace()).document["seq"])
        backup = self.back_up()
        lost = self.keep_checkpoint(self.key(self.workspace()).document["seq"])
        self.restore(backup, "--log-key", self.signing_key)
        truthful = self.save("integrity", "--checkpoint", lost, status=INTEGRITY)
        forged = self.save("integrity", "--checkpoint", early)
        source = self.source()
        said = self.check(truthful, source, status=INTEGRITY)
        self.assertIn("the row `consistency` records a failure", said)
        self.assertIn("no row differs from the export", said)
        self.assertNotIn("changed", said)

        path = forged / "integrity.json"
        before, name, row = path.read_text().rpartition('"consistency"')
        row = row.replace('"good"', '"bad"').replace(" extends ", " does not extend ")
        path.write_text(before + name + row)
        cover_up(forged)
        self.assertIn("changed row", self.check(forged, source, status=INTEGRITY))

    def test_a_missing_signing_key_file_is_no_failure_of_evidence(self) -> None:
        self.server.stop()
        self.addCleanup(self.connect)
        self.addCleanup(self.server.start)
        missing, damaged = self.new_path(), self.new_path()
        damaged.write_text("nonsense\n")
        tiles = "export", "--format", "tiles", "--to", self.new_path()
        for command in (("verify",), ("replay",), ("export",), tiles, ("rotate-key",)):
            for file, status in ((missing, NOT_FOUND), (damaged, INTEGRITY)):
                with self.subTest(command=command, status=status):
                    flags = "--data", self.server.data, "--signing-key", file
                    self.assertIn(str(file), self.offline(*command, *flags, status=status).stderr)

    def test_only_a_scope_that_nobody_knows_gets_a_warning(self) -> None:
        home = self.workspace()
        self.act(self.key(home, scopes=["leads:read"]).id, "revoke")
        self.keep_checkpoint(self.key(home, scopes=["*"]).document["seq"])
        for flags in ((), ("--workspace", home), self.source()):
            for name in ("privileged", "access"):
                asked = "audit", "report", name, *flags, "--scope"
                self.assertIn("scope leads:raed by name", self.cli(*asked, "leads:raed").stderr)
                for scope in ("leads:read", "*"):
                    self.assertNotIn("spelling", self.cli(*asked, scope).stderr)
        self.assertEqual(self.cli("audit", "report", "access", "--scope", "keys:write").stderr, "")

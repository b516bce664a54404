"""Both verifiers name a restore, and still refuse a checkpoint of the history that it has lost."""

import pathlib

from harness.program import run_program
from storage.backups import INTEGRITY, BackupCase

from audit.auditor import run_script
from audit.auditor import verify_export as verifier
from audit.forgery import Signer

RECORD = "records a restore from the backup of"


class RestoredExports(BackupCase):
    def succeeds(self, *arguments: object) -> None:
        result = run_program(*arguments)
        self.assertEqual(result.returncode, 0, result)

    def both(self, code: int, export: pathlib.Path, kept: pathlib.Path, is_named: bool) -> None:
        flags = export, "--checkpoint", kept
        for result in (run_script(*flags), run_program("audit", "verify", "--file", *flags)):
            self.assertEqual(result.returncode, code, result)
            self.assertEqual(RECORD in result.stdout + result.stderr, is_named, result)

    def test_a_separate_ledger_names_its_restore_once_before_and_after_its_start(self) -> None:
        backup, data = self.place("earlier-backup"), self.place("separate")
        self.take(backup)
        self.restore(backup, data, "--until", 3)
        for words in ("shows a restore or recovery that has no record", RECORD):
            if words == RECORD:
                self.serve(data).stop()
            export = self.place(words.split()[0])
            self.succeeds("audit", "export", "--data", data, "--format", "tiles", "--to", export)
            for result in (run_script(export), run_program("audit", "verify", "--file", export)):
                self.assertEqual(result.returncode, 0, result)
                self.assertEqual(result.stdout.count("lost history: "), 1, result)
                self.assertIn(words, result.stdout)

    def test_only_a_signed_restore_before_the_checkpoint_is_named(self) -> None:
        backup, data, export = map(self.place, ("backup", "restored", "export"))
        self.server.stop()
        self.succeeds("backup", "--data", self.server.data, "--to", backup)
        self.server.start()
        self.restore(backup, data, "--log-key", self.log_key)
        self.serve(data).stop()
        self.succeeds("audit", "export", "--data", data, "--format", "tiles", "--to", export)
        self.both(0, export, backup / "checkpoint", is_named=True)

        signer, other = Signer.of_file(self.log_key), self.place("other-checkpoint")
        kept, _ = verifier.stated_tree((backup / "checkpoint").read_text())
        size, _ = verifier.stated_tree((export / "checkpoint").read_text())
        for covered in (kept, kept + 1, size, size + 1):
            other.write_text(signer.checkpoint(covered, bytes(32)))
            with self.subTest(covered=covered):
                self.both(INTEGRITY, export, other, is_named=covered > kept)

        (export / "checkpoint").write_text(signer.checkpoint(size, bytes(32)))
        self.both(INTEGRITY, export, other, is_named=False)

"""After `restore --origin`, an auditor has verifier keys of two names, and may give both."""

from audit.auditor import INTEGRITY, run_script
from audit.forgery import Signer
from audit.test_retired_keys import Evidence, flags
from audit.test_unknown_periods import PeriodCase


class RenamedLedger(PeriodCase):
    def test_every_verifier_accepts_both_keys_in_any_order(self) -> None:
        key = self.key(self.workspace()).id
        old = Signer.of_file(self.server.data / "log.key")
        before = Evidence(self.server, "before", key)
        self.restore(self.back_up(), "--origin", "other.example/log")
        new = Signer.of_file(self.server.data / "log.key")
        after = Evidence(self.server, "after", key)

        for given in (flags(new.vkey, old.vkey), flags(old.vkey, new.vkey)):
            for evidence, signer in ((before, old), (after, new)):
                for file in (evidence.export, *evidence.files):
                    said = self.offline("verify", "--file", file, *given).stdout
                    self.assertIn(f"signed by {signer.name} ", said)
                    self.assertIn("give only the current key", said)
                    scripted = run_script(file, *given)
                    self.assertEqual(scripted.returncode, 0, scripted)
                said = self.offline("verify-receipt", evidence.receipt, *given).stdout
                self.assertIn(f"is in the ledger {signer.name},", said)
            kept = ("--checkpoint", before.checkpoint)
            self.offline("verify", "--file", after.export, *given, *kept)
            self.offline("verify", "--data", self.server.data, *given, *kept)
            folder = self.save("all", *given, *kept)
            self.check(folder, self.source()[:2], *given)
            state = self.new_path()
            for _ in range(2):
                self.cli("audit", "watch", "--once", "--state", state, *given)

        # The old key alone proves nothing about the new ledger, and can't sign in its name.
        self.offline("verify", "--file", after.export, "--key", old.vkey, status=INTEGRITY)
        text = after.checkpoint.read_text().partition("\n\n")[0] + "\n"
        after.checkpoint.write_text(f"{text}\n{old.line(text)}")
        given = flags(new.vkey, old.vkey)
        self.offline("verify", "--file", after.export, *given, status=INTEGRITY)
        self.assertEqual(run_script(after.export, *given).returncode, INTEGRITY)

"""Unknown periods, where the auditor or the restore is of release 0.4.0."""

from audit.auditor import run_script
from audit.test_unknown_periods import PeriodCase
from harness.program import run_program

from upgrade.released import RELEASE_0_4_0


class OldAuditorAfterARestore(PeriodCase):
    def test_it_accepts_the_periods_and_calls_no_new_report_forged(self) -> None:
        key = self.key(self.workspace())
        early = self.keep_checkpoint(key.document["seq"])
        self.restore(self.back_up(), "--log-key", self.signing_key)
        self.verify(key.token, durable=True)
        self.act(key.id, "revoke")
        expected = {
            self.save("revocations"): 0,
            self.save("revocations", "-o", "csv"): 0,
            # Its CSV has later columns, which the manual says that an old auditor rejects.
            self.save("inventory"): 0,
            self.save("integrity"): 0,
            self.save("integrity", "--checkpoint", early): 0,
            self.save("unknown"): 1,
            self.save("statements"): 1,
        }
        source = self.source()
        for folder, status in expected.items():
            old = run_program(
                "audit", "verify-reports", folder, *source, binary=RELEASE_0_4_0.binary
            )
            self.assertEqual(old.returncode, status, old.stdout + old.stderr)


class AfterARestoreByTheOldRelease(PeriodCase):
    def test_another_origin_shows_it(self) -> None:
        kept = self.key(self.workspace()).document
        self.keep_checkpoint(kept["seq"])
        backup = self.back_up()
        created = self.admin(["*"]).document["createdAt"]
        self.restore(backup, "--origin", "other.example/log", binary=RELEASE_0_4_0.binary)
        (period,) = (item for item in self.items("unknown") if "changes" in item["missing"])
        self.assertEqual(period["cause"], "restore")
        self.assertTrue(kept["createdAt"] <= period["from"] <= created <= period["until"], period)
        export = self.source()[1]
        for verdict in (run_script(export), self.offline("verify", "--file", export)):
            line = f"lost history: {period['detail']}; anything from {period['from']}"
            self.assertIn(line, verdict.stdout)

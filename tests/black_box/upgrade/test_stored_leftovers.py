"""Today's program copes with what older releases allowed or left out."""

import base64
import contextlib
import json

from audit.auditor import INTEGRITY, run_script
from audit.forged_log import ForgedLog
from audit.forgery import Signer
from edges.audits import FALSE_SEAL
from harness.identity_provider import FakeProvider
from harness.program import run_program

from upgrade.recording import export
from upgrade.stored import StoredCase


class Leftovers(StoredCase):
    def test_a_trust_that_admits_any_tenant_opens_no_session_until_it_is_narrowed(self) -> None:
        """0.3.0 accepted a trust in GitLab that named only a branch."""
        ledger = self.ledger("wide-trust-48c2894").start()
        provider, root = self.enterContext(contextlib.closing(FakeProvider())), ledger.root
        wide, narrow, job = (self.notes[name] for name in ("wide", "narrow", "job_token"))
        self.assertEqual(provider.exchange(root, narrow, job).status, 200)
        refusal = provider.exchange(root, wide, job).json["error_description"]
        self.assertRegex(refusal, "^workload_blocked: .*project_id, namespace_id")
        (failed,) = (one for one in root.post("/v1/sso:test").json["checks"] if not one["ok"])
        self.assertIn(wide, failed["detail"])
        ledger.ask("PATCH", f"/v1/keys/{wide}", {"trust": self.notes["narrow_trust"]})
        self.assertEqual(provider.exchange(root, wide, job).status, 200)
        self.assertTrue(root.post("/v1/sso:test").json["ok"])

    def test_another_origin_shows_a_restore_that_no_event_records(self) -> None:
        """0.4.0 restored a backup from between the creation of two keys."""
        ledger = self.ledger("restored-6b93a22").start()
        report = json.loads(ledger.run("audit", "report", "unknown", "-o", "json"))
        (period,) = (item for item in report["items"] if "changes" in item["missing"])
        self.assertEqual(period["cause"], "restore")
        times = [self.notes["kept_at"], period["from"], self.notes["lost_at"], period["until"]]
        self.assertEqual(times, sorted(times))
        ledger.stop()
        tiles = self.kept / "export"
        export(ledger, tiles)
        for verdict in run_script(tiles).stdout, ledger.run("audit", "verify", "--file", tiles):
            line = f"lost history: {period['detail']}; anything from {period['from']}"
            self.assertIn(line, verdict)

    def watch(self, entries: list[bytes], status: int = 0) -> str:
        log = ForgedLog(self, Signer.of_file(self.kept / "log.key"), entries)
        result = run_program(
            *("audit", "watch", "--url", log.url, "--state", self.kept / "state", "--once"),
            environment={"KEYLEDGER_TOKEN": "kl_admin_x"},
        )
        self.assertEqual(result.returncode, status, result)
        return result.stderr

    def test_a_watch_says_when_its_old_state_cannot_verify_seals(self) -> None:
        """0.2.0 saw two events. The later seal follows the revocation of a key from before."""
        self.unpack("watch-ff156c8")
        true = [base64.b64decode(entry) for entry in self.notes["entries"]]
        self.assertEqual(self.watch(true[: self.notes["verifiable"] + 1]), "")
        said = self.watch(true[: self.notes["unverifiable"] + 5])
        self.assertIn("can't verify the feed seals", said)
        (self.kept / "state.heads").unlink()
        self.assertIn(
            FALSE_SEAL, self.watch([*true[:-1], true[-1][:-32] + b"\x11" * 32], INTEGRITY)
        )

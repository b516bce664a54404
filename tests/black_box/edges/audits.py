"""Shows true and forged ledgers with light edges to each of the verifiers."""

from audit.auditor import INTEGRITY
from audit.forged_log import ForgedLog
from audit.forgery import Signer, verifier, write_export
from harness.cases import numbers
from harness.program import eventually, run_program

from edges.reports import StandInCase

FALSE_SEAL = "seals an edge group's feed that does not match the events before it"


class AuditCase(StandInCase):
    def setUp(self):
        super().setUp()
        self.signer = Signer.of_file(self.server.data / "log.key")

    def new_path(self):
        return self.server.directory / f"audit-{next(numbers)}"

    def entries_through(self, seq):
        def signed_size():
            return int(self.root.get("/checkpoint").body.split(b"\n")[1])

        eventually(lambda: signed_size() > seq, 20, "a checkpoint")
        export = self.new_path()
        flags = ("--data", self.server.data, "--format", "tiles", "--to", export)
        result = run_program("audit", "export", *flags)
        self.assertEqual(result.returncode, 0, result)
        size = int((export / "checkpoint").read_text().split("\n")[1])
        return list(verifier.entries_of(export, size))[: seq + 1]

    def assert_verdict(self, entries, flaw=None):
        """The program and the script accept the ledger, or find this flaw in its last event."""
        export, seq = self.new_path(), len(entries) - 1
        write_export(export, entries, self.signer)
        result = run_program("audit", "verify", "--file", export, "--key", self.signer.vkey)
        self.assertEqual(result.returncode, INTEGRITY if flaw else 0, result)
        if flaw:
            self.assertIn(f"seq={seq} {flaw}", result.stdout + result.stderr)
            with self.assertRaisesRegex(verifier.Wrong, f"event {seq} {flaw}"):
                verifier.verify_export(export)
        else:
            verifier.verify_export(export)


class SealCase(AuditCase):
    arguments = ("--seal-interval", "100ms")

    def seal(self):
        """Moves the feed, and returns the seq of the event that seals the new head."""
        moved = self.key(self.slug).document["seq"]

        def seals():
            return [one for one in self.events("FeedSealed") if one["data"]["atSeq"] >= moved]

        eventually(seals, 20, "a seal")
        return seals()[-1]["seq"]

    def true_and_false_ledgers(self):
        *earlier, seal = self.entries_through(self.seal())
        return [*earlier, seal], [*earlier, seal[:-32] + b"\x11" * 32]

    def watch(self, state, entries, status=0):
        log = ForgedLog(self, self.signer, entries)
        result = run_program(
            *("audit", "watch", "--url", log.url, "--state", state, "--once"),
            environment={"KEYLEDGER_TOKEN": "kl_admin_x"},
        )
        self.assertEqual(result.returncode, status, result)
        return result.stderr

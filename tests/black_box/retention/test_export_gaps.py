"""Partial exports that extend an old archive, that end with a hash, or that hide other events."""

import json
import struct
from pathlib import Path
from typing import Any

from audit.auditor import INTEGRITY
from audit.auditor import verify_export as verifier
from audit.test_forged_sums import Struct, SumsCase, as_hash
from harness.program import run_program

ERROR = 1
EMPTY_STRUCT = 0xFFFF_FFFC  # as a pointer of Cap'n Proto
SEQ, TIME, REVISION = 16, 40, 48  # bytes of an entry


class ExportGaps(SumsCase):
    def offline(self, export: Path, *arguments: object, status: int = 0) -> str:
        key = next(export.rglob("key")).read_text().strip()
        result = run_program("audit", *arguments, "--export", export, "--key", key)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return str(result.stdout)

    def report(self, export: Path, *arguments: object) -> Any:
        return json.loads(self.offline(export, "report", *arguments, "-o", "json"))

    def with_gap(self) -> Path:
        """Its archive ends with the first week."""
        archive = self.signed(self.entries[: self.statements()[0].event.seq + 1])
        return self.export("--allow-removed", "--archive", archive)

    def test_the_archived_time_is_not_unknown(self) -> None:
        gap, whole = self.with_gap(), self.signed(self.entries)
        revoked = self.of_type("KeyRevoked")[0]
        for question in (("inventory",), ("revocations",), ("dormant", "--unused-since=-1d")):
            ours, known = (self.report(x, *question, "--as-of", revoked.seq) for x in (gap, whole))
            self.assertEqual(ours["items"], known["items"])
            self.assertNotIn("retention", ours["report"]["title"])
        history = ("key", verifier.id_text("key_", revoked.stream))
        ours, known = ([x["seq"] for x in self.report(y, *history)["items"]] for y in (gap, whole))
        self.assertEqual(ours, known)
        (period,) = (x for x in self.report(gap, "unknown")["items"] if x["cause"] == "retention")
        self.assertLess(verifier.time_of(revoked.time), period["from"])
        self.assertLess(period["from"], verifier.time_of(self.statements()[0].event.time))
        inside = self.report(gap, "inventory", "--as-of", max(self.removed_checks()))
        self.assertIn("retention", inside["report"]["title"])

    def test_reports_from_another_export_are_not_called_forged(self) -> None:
        gap, folder = self.with_gap(), self.new_path()
        self.offline(gap, "report", "all", "--to", folder)
        self.offline(gap, "verify-reports", folder)
        for other in (self.export("--allow-removed"), self.signed(self.entries)):
            self.offline(other, "verify-reports", folder, status=ERROR)

    def idle(self, *more: str) -> Path:
        """Ends with a hash, a seal of the state before it, a summary, the removal and `more`."""
        seal = self.of_type("StreamHeadsSealed")[-1]
        seq, stream = seal.until + 1, verifier.USES_STREAM
        last = [event for event in self.events[:seq] if event.stream == seal.stream][-1]
        entries = [*self.entries[:seq], b"a returned lease"]
        for name in ("StreamHeadsSealed", "UsageSummarized", "DetailsRemoved", *more):
            model = self.of_type(name)[-1]
            previous = verifier.leaf_hash(last.message.entry)
            data = bytearray(model.message.entry.replace(model.previous, previous))
            body = Struct(model, *model.body())
            words = {SEQ: len(entries), TIME: seal.time, REVISION: last.revision + 1}
            if name == "UsageSummarized":
                words[8 * model.pointers[6]] = EMPTY_STRUCT
                del data[8 * (body.pointers.start - len(body.numbers) + len(verifier.ZEROS)) :]
            if name == "DetailsRemoved":
                words[body.word(1)[1]] = seq + 1
            for at, value in words.items():
                struct.pack_into("<Q", data, at, value)
            entries.append(bytes(data))
            last = verifier.Event(entries[-1])
        revision = 1 + sum(event.stream == stream for event in self.events[:seq])
        head = struct.pack(">4sB3x3Q", b"KL\0\2", stream, seq, revision, seal.time)
        return self.partial(entries, {seq: head + verifier.leaf_hash(entries[seq])})

    def test_an_idle_ledger_needs_no_later_seal_unless_its_server_stopped(self) -> None:
        self.both(0, self.idle())
        self.both(ERROR, self.idle("LedgerStarted"), "no later seal")

    def test_renumbered_hashes_hide_nothing(self) -> None:
        for name in ("WorkspaceChanged", "StatementsPosted", "LedgerStarted", "KeyRevoked"):
            seqs = sorted([*self.removed_checks(), self.of_type(name)[0].seq])
            hidden = {
                seq: as_hash(self.events[seq], verifier.USES_STREAM, revision)
                for revision, seq in enumerate(seqs, 1)
            }
            with self.subTest(name):
                self.both(INTEGRITY, self.partial(self.entries, hidden))

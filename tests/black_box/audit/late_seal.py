"""A small ledger that ends with a seal from before its last revocation, as 0.2.0 could write."""

import pathlib
import struct

from harness.program import Server, eventually, run_program, tool
from storage.backups import BackupCase

from audit.forgery import Signer, verifier
from audit.test_verify_export import SEQ, TIME, put

REVISION = 6  # a word of an entry


def stored_range(leaves: list[bytes]) -> bytes:
    """The row `range` of the family `tree`."""
    row = struct.pack(">Q", len(leaves))
    while leaves:
        width = 1 << len(leaves).bit_length() - 1
        row, leaves = row + verifier.fold(leaves[:width]), leaves[width:]
    return row


class LateSealCase(BackupCase):
    """`proof` is from before the revocation of its key, and `entries` end after it."""

    config = 'seal_interval = "1h"\n'

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        case = cls("workspace")
        key = case.key(case.workspace())
        cls.proof = case.prove(cls.server, key.id, key.document["seq"])
        cls.revoked = case.act(key.id, "revoke")["seq"]
        case.prove(cls.server, key.id, cls.revoked)
        cls.server.stop()
        cls.signer = Signer.of_file(case.log_key)
        cls.backup, export = case.place("backup"), case.place("export")
        case.program("backup", "--data", cls.server.data, "--to", cls.backup, "--with-log-key")
        case.program("audit", "export", "--data", cls.backup, "--format", "tiles", "--to", export)
        cls.entries = list(verifier.entries_of(export, case.signed_events(export / "checkpoint")))
        cls.server.start()

    def signed_events(self, checkpoint: pathlib.Path) -> int:
        return int(checkpoint.read_text().split("\n")[1])

    def program(self, *arguments: object, status: int = 0) -> str:
        result = run_program(*arguments, environment={"KEYLEDGER_TOKEN": self.server.root_token})
        self.assertEqual(result.returncode, status, result)
        return result.stdout + result.stderr

    def prove(self, server: Server, key: str, covers: int) -> dict:
        client = server.client(server.root_token)
        path = f"/v1/keys/{key}/events?proof=true&covers={covers}"
        return eventually(lambda: (got := client.get(path)).status == 200 and got.json, 10, path)

    def with_late_seal(self, entries: list[bytes], is_forged: bool = False) -> list[bytes]:
        """Appends the seal of `proof` once more. A forged one has the root of the newest seal."""
        seal = entries[self.proof["seal"]["seq"]]
        old, events = verifier.Event(seal), list(map(verifier.Event, entries))
        last = [event for event in events if event.stream == old.stream][-1]
        seal = seal.replace(old.previous, verifier.leaf_hash(entries[last.seq]))
        seal = put(put(seal, SEQ, len(entries)), REVISION, last.revision + 1)
        if is_forged:
            newest = max((e for e in events if e.kind == old.kind), key=lambda event: event.until)
            seal = seal.replace(old.root, newest.root)
        return [*entries, put(seal, TIME, events[-1].time)]

    def stored(self, is_forged: bool = False) -> pathlib.Path:
        """A data directory with the late seal, and a checkpoint that covers it."""
        data, entries = self.place("stored"), self.with_late_seal(self.entries, is_forged)
        self.restore(self.backup, data)
        leaves = list(map(verifier.leaf_hash, entries))
        for family, key, value in (
            ("events", struct.pack(">Q", len(self.entries)), entries[-1]),
            ("meta", b"log.next_seq", struct.pack(">Q", len(entries))),
            ("meta", b"copied", struct.pack(">Q", len(entries))),
            ("tree", b"range", stored_range(leaves)),
        ):
            place = (f"--db={data / 'ledger'}", f"--column_family={family}")
            row = ("--hex", "put", f"0x{key.hex()}", f"0x{value.hex()}")
            written = run_program(*place, *row, binary=tool("ldb", "rocksdb-tools"))
            self.assertEqual(written.returncode, 0, written)
        (data / "checkpoint").write_text(self.signer.checkpoint(len(leaves), verifier.fold(leaves)))
        return data

"""Tests that go on with a ledger of a format that is no longer written."""

import json
import pathlib
import tarfile

from harness.cases import MovedClockCase
from harness.program import ROOT


def archive_of(recording: str) -> pathlib.Path:
    return ROOT / "tests" / "golden" / f"old-{recording}.tar.xz"


class OldLedgerCase(MovedClockCase):
    """The server starts on a ledger that upgrade/old_ledgers.py recorded, at the time of its stop.

    `notes` has what the recording kept for the tests, and `kept` is the folder with its files.
    """

    recording = ""

    @classmethod
    def make_ledger(cls) -> None:
        cls.kept = cls.server.directory
        with tarfile.open(archive_of(cls.recording)) as archive:
            archive.extractall(cls.kept, filter="tar")
        cls.notes = json.loads((cls.kept / "notes.json").read_text())
        cls.server.root_token = cls.notes["root_token"]
        cls.clock.move_past(cls.notes["time"])

    def recorded_export(self) -> tuple[object, ...]:
        """The flags that name the export of the ledger as it was recorded."""
        return "--export", self.kept / "export", "--key", self.notes["key"]

"""The archives in tests/golden, which released programs wrote."""

import json
import lzma
import math
import pathlib
import subprocess
import tempfile
import time
import unittest
from typing import Any

from harness.program import ROOT, tool

from upgrade.history import Ledger
from upgrade.released import TODAY

GOLDEN = ROOT / "tests" / "golden"


def unpack(name: str, folder: pathlib.Path) -> Any:
    """Returns the archive's notes."""
    command = [tool("tar", "tar"), "--extract", "--no-same-owner", "--file=-"]
    archive = lzma.decompress((GOLDEN / f"{name}.tar.xz").read_bytes())
    subprocess.run(command, input=archive, cwd=folder, check=True)
    return json.loads((folder / "notes.json").read_text())


class StoredCase(unittest.TestCase):
    def unpack(self, name: str) -> None:
        self.kept = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.notes = unpack(name, self.kept)

    def ledger(self, name: str, copy: str = "stopped") -> Ledger:
        """It isn't started yet. Its clock continues from the time of the recording."""
        self.unpack(name)
        ahead = math.ceil(self.notes["time"] - time.time())
        ledger = Ledger(TODAY, ahead, self.notes["root_token"])
        self.addCleanup(ledger.close)
        (self.kept / copy).rename(ledger.data)
        return ledger

"""The usage of accounts on days that a release before 0.4.0 summarized."""

import contextlib
import json
import lzma
import math
import subprocess
import time
import unittest
from typing import Any

from harness.program import tool

from upgrade.history import Ledger
from upgrade.old_summaries import SUMMARIZING, USAGE, stored_summaries
from upgrade.released import TODAY


def units(usage: dict[str, Any]) -> list[tuple[str, int, int]]:
    return [(day["start"], day["cost"], day.get("refunded", 0)) for day in usage["items"]]


class OldSummaries(unittest.TestCase):
    def test_an_account_keeps_the_units_that_the_release_showed(self) -> None:
        for release in SUMMARIZING:
            with self.subTest(release.commit), contextlib.closing(Ledger(TODAY, 0)) as ledger:
                subprocess.run(
                    [tool("tar", "tar"), "--extract", "--no-same-owner", "--file=-"],
                    input=lzma.decompress(stored_summaries(release).read_bytes()),
                    cwd=ledger.directory,
                    check=True,
                )
                (ledger.directory / "stopped").rename(ledger.data)
                notes = json.loads((ledger.directory / "notes.json").read_text())
                ledger.root_token = notes["root_token"]
                ledger.move_clock(math.ceil(notes["time"] - time.time()))
                ledger.start()
                old = notes["usage"]
                new = {
                    name: ledger.ask("GET", f"/v1/keys/{usage['keyId']}{USAGE}")
                    for name, usage in old.items()
                }
                # Those releases wrongly left out what the account's quota didn't pay for.
                self.assertEqual(new.pop("unlimited")["cost"], 8)
                self.assertEqual(
                    {name: units(usage) for name, usage in new.items()},
                    {name: units(old[name]) for name in new},
                )
                self.assertEqual((new["left"]["cost"], new["joined"]["cost"]), (3, 5))

"""The usage of accounts on days that 0.2.0 and 0.3.0 summarized, and whose details they removed.

Each account is named after what happened to it. One key moved from `left` through `joined`.
"""

from typing import Any

from upgrade.stored import StoredCase

USAGE = "/usage?bucket=1d&since=-30d"


def units(usage: dict[str, Any]) -> list[tuple[str, int, int]]:
    return [(day["start"], day["cost"], day.get("refunded", 0)) for day in usage["items"]]


class OldSummaries(StoredCase):
    def test_an_account_keeps_the_units_that_the_release_showed(self) -> None:
        for commit in "ff156c8", "48c2894":
            with self.subTest(commit):
                ledger = self.ledger(f"summaries-{commit}").start()
                old = self.notes["usage"]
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

"""Records a ledger in which a release before 0.4.0 has summarized and removed a day of accounts.

To store it again, run `python3 -m upgrade.old_summaries` in tests/black_box.
"""

import contextlib
import json
import pathlib
import tarfile
import time

from harness.cases import rfc3339
from harness.moved_clock import DAY, HOUR
from harness.program import ROOT, eventually

from upgrade.history import History, Ledger
from upgrade.recording import QUIET_MORNING, RETENTION
from upgrade.released import ALL_RELEASES, Program

SUMMARIZING = [release for release in ALL_RELEASES if release.format in (3, 4)]
USAGE = "/usage?bucket=1d&since=-30d"


def stored_summaries(release: Program) -> pathlib.Path:
    return ROOT / "tests" / "golden" / f"summaries-{release.commit}.tar.xz"


def use_accounts(ledger: Ledger, workspace: str, refunds: bool) -> dict[str, str]:
    """Returns the path of each account."""
    history = History(ledger, 3, workspace)
    history.write_workspace()
    ids = {}
    for name in ("charged", "left", "joined", "joined last", "unlimited"):
        quota = None if name == "unlimited" else {"limit": 1000, "window": "month"}
        body = {"name": name, "environment": "live", "quota": quota}
        ids[name] = ledger.ask("POST", f"{history.home}/accounts", body)["id"]
    paths = {name: f"/v1/keys/{account}" for name, account in ids.items()}
    for name in ("charged", "unlimited"):
        member = history.key(name, account=ids[name], quota={"limit": 100, "window": "month"})
        ledger.ask("POST", member + ":charge", {"cost": 8})
    ledger.ask("POST", paths["charged"] + ":charge", {"cost": 11})
    if refunds:
        ledger.ask("POST", paths["charged"] + ":refund", {"cost": 4})
    moved = history.key("moved", account=ids["left"])
    for cost, following in ((3, "joined"), (5, "joined last")):
        ledger.ask("POST", moved + ":charge", {"cost": cost})
        ledger.ask("PATCH", moved, {"account": ids[following]})
    history.write_bulk()  # details are removed in whole bundles
    return paths


def remove_today(ledger: Ledger, account: str) -> None:
    def is_summarized() -> bool:
        summary = ledger.ask("GET", RETENTION)["summary"]
        return bool(summary) and summary["time"][:10] == rfc3339(ledger.now())[:10]

    def is_removed() -> bool:
        return not ledger.ask("GET", account + USAGE.replace("1d", "1h"))["items"]

    ledger.ask("PUT", RETENTION, {"details": "1d", "archive": "optional"})
    for _ in range(2):
        ledger.move_clock(DAY)
        eventually(is_summarized, 30, "the day's summary")
    ledger.move_clock(2 * HOUR)  # nothing is removed for an hour after a summary
    eventually(is_removed, 30, "the removal of the day")


def record(release: Program) -> None:
    with contextlib.closing(Ledger(release, int(QUIET_MORNING - time.time()))) as old:
        old.init()
        paths = use_accounts(old.start(), "acme", refunds=release.format >= 4)
        remove_today(old, paths["charged"])
        usage = {name: old.ask("GET", path + USAGE) for name, path in paths.items()}
        old.stop()
        notes = {"root_token": old.root_token, "time": old.now(), "usage": usage}
        (old.directory / "notes.json").write_text(json.dumps(notes))
        with tarfile.open(stored_summaries(release), "w:xz") as archive:
            archive.add(old.data, "stopped")
            archive.add(old.directory / "notes.json", "notes.json")


if __name__ == "__main__":
    for summarizing in SUMMARIZING:
        record(summarizing)

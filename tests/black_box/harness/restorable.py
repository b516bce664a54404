"""Shows that a ledger which a test leaves behind would survive the loss of its disk."""

import json
import pathlib
import re
import tempfile
import unittest

from harness.program import run_program

VERDICT = re.compile(r"^verified: ([\d,]+) events.* root (\S+)", re.MULTILINE)


def stored_events(data: pathlib.Path, *flags: object) -> list[dict]:
    result = run_program("audit", "export", "--data", data, *flags)
    assert result.returncode == 0, result
    return [json.loads(line) for line in result.stdout.split("\n") if line]


def recorded_losses(data: pathlib.Path) -> list[tuple[str, int]]:
    """The cause of each restore or recovery, and the number of events that it kept."""
    gaps = [event["data"] for event in stored_events(data) if event["type"] == "UsageGap"]
    return [(gap["cause"], gap["keptEvents"]) for gap in gaps if gap["node"] == "0"]


def assert_restorable(
    case: unittest.TestCase, data: pathlib.Path, environment: dict[str, str] | None = None
) -> None:
    """Verifies the directory of a stopped or killed node, backs it up, and verifies the restore.

    A node whose clock was moved needs its `environment`.
    """

    def run(*arguments: object) -> str:
        result = run_program(*arguments, environment=environment)
        case.assertEqual(result.returncode, 0, f"the ledger in {data}: {result}")
        return result.stdout

    def verify(directory: pathlib.Path, *flags: object) -> tuple[int, str]:
        output = run("audit", "verify", "--data", directory, "--derived", *flags)
        ((events, root),) = VERDICT.findall(output)
        return int(events.replace(",", "")), root

    events, root = verify(data)
    with tempfile.TemporaryDirectory(prefix="keyledger-restorable-") as scratch:
        backup, restored = pathlib.Path(scratch, "backup"), pathlib.Path(scratch, "restored")
        run("backup", "--data", data, "--to", backup)
        run("restore", "--from", backup, "--data", restored)
        restored_events, restored_root = verify(restored, "--checkpoint", data / "checkpoint")
    # A restore also applies the events that were only in the node's Raft log.
    case.assertGreaterEqual(restored_events, events, f"the restore of {data} lost events")
    if restored_events == events:
        case.assertEqual(restored_root, root, f"the restore of {data} has other events")

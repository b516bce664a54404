"""Shows that a ledger which a test leaves behind would survive the loss of its disk."""

import pathlib
import re
import tempfile
import unittest

from harness.program import run_program

VERDICT = re.compile(r"^verified: ([\d,]+) events.* root (\S+)", re.MULTILINE)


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

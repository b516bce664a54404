"""Exports with only the hashes of removed events, and reports that use all of an archive."""

import hashlib
import json
import shutil
import struct
from datetime import datetime
from pathlib import Path
from typing import Any

from audit.auditor import contents, run_script
from audit.reports import ReportCase
from harness.cases import numbers
from harness.disks import small_disk
from harness.program import eventually, run_program

from retention.pruned_case import PrunedCase

ERROR, USAGE, INTEGRITY = 1, 2, 6
REMOVED = b"KL\0\2"


def entries_in(path: Path) -> list[bytes]:
    entries, rest = [], path.read_bytes()
    while rest:
        end = 2 + int.from_bytes(rest[:2], "big")
        entries.append(rest[2:end])
        rest = rest[end:]
    return entries


def hide(export: Path, event: dict[str, Any]) -> None:
    """Replaces an event with its hash, as one more event of the stream that was removed."""
    paths = sorted((export / "partial/tile/entries").glob("[0-9][0-9][0-9]"))
    entries = [entry for path in paths for entry in entries_in(path)]
    seq, time = event["seq"], round(datetime.fromisoformat(event["time"]).timestamp() * 1000)
    frame = next(entry[:8] for entry in entries if entry.startswith(REMOVED))
    leaf = hashlib.sha256(b"\0" + entries[seq]).digest()
    entries[seq] = frame + struct.pack(">QQq", seq, 0, time) + leaf
    removed = [at for at, entry in enumerate(entries) if entry.startswith(frame)]
    for revision, at in enumerate(removed, 1):
        entries[at] = entries[at][:16] + struct.pack(">Q", revision) + entries[at][24:]
    for number, path in enumerate(paths):
        bundle = entries[number * 256 : (number + 1) * 256]
        path.write_bytes(b"".join(struct.pack(">H", len(entry)) + entry for entry in bundle))


class PartialExport(PrunedCase, ReportCase):
    def setUp(self) -> None:
        super().setUp()
        path = f"/v1/keys/{self.checked.id}/events"
        checks = f"/v1/events?type=KeysUsed&key={self.checked.id}"
        eventually(lambda: not self.root.get(checks).json["items"])
        # A proof waits for a checkpoint that covers the removal and a seal.
        self.answer_of_200(path + "?proof=true&uses=true")
        removal = self.retention()["removed"]["details"]["seq"]
        eventually(lambda: self.checkpoint_size() > removal)

    def new_path(self) -> Path:
        return Path(self.server.directory, f"export-{next(numbers)}")

    def exported(self, *more: object) -> Path:
        path = self.new_path()
        said = self.export(path, "--allow-removed", *more).stderr
        self.assertEqual("this export is partial" in said, not (path / "checkpoint").exists())
        return path

    def offline(self, export: Path, *arguments: object) -> str:
        result = run_program("audit", *arguments, "--export", export, "--key", self.vkey)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return str(result.stdout)

    def verdicts(self, export: Path) -> list[Any]:
        return [
            run_program("audit", "verify", "--file", export, "--key", self.vkey),
            run_script("--key", self.vkey, export),
        ]

    def test_it_verifies_and_replays_to_the_same_key(self) -> None:
        self.assertIn("--allow-removed", self.export(self.new_path(), status=ERROR).stderr)
        partial, whole = self.exported(), self.exported("--archive", self.archive)
        self.assertTrue((whole / "manifest.json").exists())
        for verdict in self.verdicts(partial):
            self.assertIn("removed", self.good(verdict))
        replay = ("replay", "--id", self.checked.id)
        self.assertEqual(self.offline(partial, *replay), self.offline(whole, *replay))
        read = run_program("audit", "export", "--archive", partial)
        self.assertEqual(read.returncode, 0, read.stderr)
        self.assertIn("events are left out", read.stderr)

    def test_it_is_never_an_archive(self) -> None:
        partial = self.exported()
        before = contents(partial)
        self.assertEqual({path.name for path in partial.iterdir()}, {"README", "partial"})
        refused = self.export(self.new_path(), "--allow-removed", "--confirm", status=USAGE)
        self.assertIn("not an archive", refused.stderr)
        for archive in (partial, partial / "partial"):
            refused = self.export(self.new_path(), "--archive", archive, status=ERROR)
            self.assertIn("is a partial export", refused.stderr)
        self.assertFalse((self.exported("--archive", partial) / "checkpoint").exists())
        self.assertEqual(contents(partial), before)
        (partial / "partial/partial.json").rename(partial / "partial/manifest.json")
        for verdict in self.verdicts(partial / "partial"):
            self.bad(verdict)

    def test_a_full_disk_leaves_no_export(self) -> None:
        disk = small_disk(self, "64k")
        for more in ((), ("--archive", self.archive)):
            failed = self.export(disk / "export", "--allow-removed", *more, status=ERROR)
            self.assertIn("No space left", failed.stderr)
            self.assertEqual(list(disk.iterdir()), [])

    def test_a_hash_hides_no_change(self) -> None:
        partial = self.exported()
        for kind in ("KeyCreated", "KeySuspended", "WorkspaceCreated"):
            with self.subTest(kind):
                forged = shutil.copytree(partial, self.new_path())
                hide(forged, self.root.get(f"/v1/events?type={kind}&limit=20").json["items"][-1])
                for verdict in self.verdicts(forged):
                    self.bad(verdict)
                read = run_program("audit", "export", "--archive", forged)
                self.assertEqual((read.returncode, read.stdout), (INTEGRITY, ""))

    def test_a_report_has_the_checks_that_its_export_has(self) -> None:
        for more in ((), ("--archive", self.archive)):
            export, folder = self.exported(*more), self.new_path()
            shown = self.offline(export, "report", "key", self.checked.id, "-o", "json")
            report = json.loads(shown)
            self.assertEqual(any(one["type"] == "KeysUsed" for one in report["items"]), bool(more))
            self.assertTrue(all(one["proved"] for one in report["items"]))
            self.assertEqual("retention" in report["report"]["title"], not more)
            self.offline(export, "report", "all", "--to", folder)
            self.offline(export, "verify-reports", folder)

    def test_the_reports_of_the_server_verify_against_it(self) -> None:
        folder = self.new_path()
        self.cli("audit", "report", "all", "--to", folder)
        self.restart()
        self.offline(self.exported(), "verify-reports", folder)

    def test_a_folder_needs_an_export_that_has_what_its_own_had(self) -> None:
        partial, whole = self.exported(), self.exported("--archive", self.archive)
        folders = {partial: self.new_path(), whole: self.new_path()}
        for export, folder in folders.items():
            flags = ("--to", folder, "--export", export, "--key", self.vkey)
            said = run_program("audit", "report", "statements", *flags).stderr
            for text in (said, self.offline(export, "verify-reports", folder)):
                self.assertEqual("not recomputed: " in text, export == partial, text)
            title = json.loads((folder / "statements.json").read_text())["report"]["title"]
            self.assertEqual("checksRemoved" in title, export == partial)
        self.offline(whole, "verify-reports", folders[partial])
        source = ("--export", self.exported(), "--key", self.vkey)
        refused = run_program("audit", "verify-reports", folders[whole], *source)
        self.assertEqual(refused.returncode, ERROR, refused.stdout)
        self.assertIn("lacks other details", refused.stderr)

    def test_a_rule_that_needs_no_archive_warns(self) -> None:
        file = self.new_path().with_suffix(".json")
        for choice in ({}, {"archive": "optional"}):
            file.write_text(json.dumps({"retention": {"details": f"{2 + len(choice)}d"} | choice}))
            said = self.cli("apply", "--file", file, "--yes").stderr
            self.assertIn("--allow-removed", said)
        for choice in ("required", "optional"):
            said = self.cli("retention", "set", "--archive", choice).stderr
            self.assertEqual("--allow-removed" in said, choice == "optional")

    def test_damage_in_an_archive_does_not_pass_to_the_next_export(self) -> None:
        old, new = shutil.copytree(self.archive, self.new_path()), self.new_path()
        # Which bundle has the removed checks depends on when they were flushed.
        bundles = list(old.glob("tile/entries/[0-9][0-9][0-9]"))
        for path in (*bundles, old / "tile/0/000"):
            path.write_bytes(path.read_bytes()[::-1])
        first = old / "tile/entries/000"
        self.assertIn("is damaged in", self.export(new, "--archive", old, status=ERROR).stderr)
        partial = self.exported("--archive", old)
        for path in bundles:
            shutil.copyfile(self.archive / path.relative_to(old), path)
        first.write_bytes(first.read_bytes().replace(b"KL", b"kl", 1))
        before = contents(old)
        self.export(new, "--archive", old)
        self.assertEqual(contents(old), before)
        for verdict in self.verdicts(new) + self.verdicts(partial):
            self.good(verdict)

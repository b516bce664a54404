"""Every way back to a backup leaves an event that names it and the period that may be lost."""

import pathlib
import re
import shutil
import struct
import time

from harness.cases import seconds_of
from harness.program import Server, run_program, tool
from harness.restorable import recorded_losses, stored_events

from storage.backups import INTEGRITY, BackupCase


class RestoreRecord(BackupCase):
    """The server went on after `backup`, and revoked a key."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        case = cls("workspace")
        key = case.key(case.workspace())
        cls.backup, cls.later = case.place("backup"), case.place("later")
        cls.made = case.back_up_stopped(cls.backup)
        case.act(key.id, "revoke")
        case.back_up_stopped(cls.later)
        cls.kept = stored_events(cls.backup)

    def back_up_stopped(self, to: pathlib.Path) -> tuple[float, float]:
        """Returns the times between which the backup was made."""
        self.server.stop()
        began = int(time.time())
        self.program("backup", "--data", self.server.data, "--to", to)
        ended = time.time()
        self.server.start()
        self.connect()
        return began, ended

    def program(self, *arguments: object, at: Server | None = None, status: int = 0) -> str:
        url = ("--url", f"http://{at.host}:{at.port}") if at else ()
        token = {"KEYLEDGER_TOKEN": self.server.root_token}
        result = run_program(*arguments, *url, environment=token)
        self.assertEqual(result.returncode, status, result)
        return result.stdout + result.stderr

    def restored_server(self) -> Server:
        self.restore(self.backup, self.place("served"), "--log-key", self.log_key)
        return self.serve(self.place("served"))

    def assert_recorded(self, data: pathlib.Path, kept: int) -> None:
        events = stored_events(data)
        self.assertEqual(events[:kept], self.kept[:kept])
        self.assertEqual(recorded_losses(data), [("restore", kept)])
        (record,) = (event for event in events if "keptEvents" in event["data"])
        self.assertNotIn("LedgerStarted", [event["type"] for event in events[kept : record["seq"]]])
        gap = record["data"]
        self.assertEqual(gap["from"], events[kept - 1]["time"])
        self.assertEqual(gap["until"], record["time"])
        self.assertEqual(gap["backup"]["size"], len(self.kept))
        self.assertTrue(self.made[0] <= seconds_of(gap["backup"]["made"]) <= self.made[1], gap)
        self.assertNotIn("FormatRaised", [event["type"] for event in events[kept:]])
        self.verified(data, "--derived")

    def test_every_kind_of_restore_is_recorded_by_the_first_start(self) -> None:
        whole = len(self.kept)
        for name, flags, kept in (
            ("keyless", (), whole),
            ("plain", ("--log-key", self.log_key), whole),
            ("trial", ("--trial",), whole),
            ("other", ("--origin", "other"), whole),
            ("earlier", ("--until", 3), 4),
        ):
            with self.subTest(name):
                said = self.restore(self.backup, self.place(name), *flags).stdout
                self.assertIn(f"restored {kept} events", said)
                self.assertEqual(recorded_losses(self.place(name)), [])
                if name == "keyless":
                    shutil.copy(self.log_key, self.place(name) / "log.key")
                self.serve(self.place(name)).stop()
                self.assert_recorded(self.place(name), kept)

    def test_a_crash_between_the_record_and_the_removal_of_its_note_repeats_nothing(self) -> None:
        data, kept = self.place("data"), len(self.kept)
        self.restore(self.backup, data, "--log-key", self.log_key)

        def meta(*arguments: str) -> list[str]:
            place = (f"--db={data / 'ledger'}", "--column_family=meta", "--hex")
            result = run_program(*place, *arguments, binary=tool("ldb", "rocksdb-tools"))
            self.assertEqual(result.returncode, 0, result)
            return result.stdout.split()

        (note,) = (word for word in meta("scan") if word.lower().startswith("0x" + b"loss.".hex()))
        for _ in ("died before the record", "died after it"):
            meta("put", note, "0x" + struct.pack(">Q", kept).hex())
            self.serve(data).stop()
            self.assert_recorded(data, kept)
            self.assertNotIn(note, meta("scan"))

    def test_a_later_date_in_the_manifest_does_not_shorten_the_period(self) -> None:
        backup, data = shutil.copytree(self.backup, self.place("edited")), self.place("data")
        manifest, date = backup / "manifest", "2099-01-01T00:00:00.000Z"
        manifest.write_text(re.sub("# made .*", f"# made {date}", manifest.read_text()))
        self.restore(backup, data, "--log-key", self.log_key)
        self.serve(data).stop()
        (gap,) = (event["data"] for event in stored_events(data) if "keptEvents" in event["data"])
        self.assertEqual((gap["from"], gap["backup"]["made"]), (self.kept[-1]["time"], date))

    def test_a_second_restore_keeps_the_first(self) -> None:
        first, kept = self.place("first"), len(self.kept)
        self.restore(self.backup, first, "--origin", "first")
        self.program("backup", "--data", first, "--to", self.place("noted"), "--with-log-key")
        self.serve(first).stop()
        self.program("backup", "--data", first, "--to", self.place("recorded"))
        for name, flags in (("noted", ()), ("recorded", ("--until", kept))):
            with self.subTest(name):
                data = self.place(f"from-{name}")
                self.restore(self.place(name), data, *flags)
                self.serve(data).stop()
                self.assertEqual(recorded_losses(data), [("restore", kept), ("restore", kept + 1)])

    def test_a_copy_that_is_never_served_signs_no_fork(self) -> None:
        data, export = self.place("data"), self.place("export")
        self.restore(self.backup, data, "--log-key", self.log_key)
        self.program("audit", "export", "--data", data, "--format", "tiles", "--to", export)
        self.verified(self.later, "--checkpoint", export / "checkpoint")
        self.assertEqual(stored_events(data), self.kept)

    def test_a_backup_that_is_used_as_a_data_directory_gets_one_record(self) -> None:
        for name, command, flags in (
            ("served", (), ("--signing-key", self.log_key)),
            ("new-root", ("init", "--recover"), ()),
            ("new-key", ("recover", "--lost-log-key"), ()),
        ):
            with self.subTest(name):
                data = shutil.copytree(self.backup, self.place(name))
                if name == "new-root":
                    shutil.copy(self.log_key, data / "log.key")
                if command:
                    self.program(*command, "--data", data)
                self.serve(data, *flags).stop()
                self.assert_recorded(data, len(self.kept))

    def test_a_watch_fails_and_names_the_restore(self) -> None:
        watch = ("audit", "watch", "--once", "--state", self.place("state"))
        self.program(*watch, at=self.server)
        said = self.program(*watch, at=self.restored_server(), status=INTEGRITY)
        self.assertIn("evidence saved", said)
        self.assertIn(f"event {len(self.kept)} records a restore from the backup of", said)

    def test_a_comparison_names_the_restore_of_this_ledger_only(self) -> None:
        self.restore(self.later, self.place("copy"), "--log-key", self.log_key)
        self.serve(self.place("copy")).stop()
        said = self.program(
            "keys", "compare", "--with", self.place("copy"), at=self.restored_server()
        )
        self.assertNotIn("UsageGap", said)
        self.assertIn(f"event {len(self.kept)} of this ledger records a restore", said)

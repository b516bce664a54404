"""Exports that go on from earlier ones, and what is proved once old checks were removed."""

import json
import shutil
import signal

from audit.auditor import AuditCase, contents, run_script
from harness.program import Child, run_program

from retention.pruned_case import PrunedCase

ERROR, USAGE, UNAVAILABLE = 1, 2, 7


class ArchiveCase(AuditCase):
    export = PrunedCase.export

    def setUp(self):
        self.folder = self.server.directory / self.id()
        self.folder.mkdir()

    def grow(self):
        """A few more events, which the next export has too."""
        for _ in range(3):
            self.key(self.home)
        self.restart()

    def both_good(self, directory):
        self.good(run_program("audit", "verify", "--file", directory, "--key", self.vkey))
        return self.good(run_script("--key", self.vkey, directory))


class Extending(ArchiveCase):
    def test_an_export_goes_on_from_an_earlier_one_and_leaves_it_as_it_was(self):
        old, new = self.folder / "old", self.folder / "new"
        self.export(old)
        before = contents(old)
        self.grow()
        self.export(new, "--archive", old)
        self.both_good(new)
        self.assertEqual(contents(old), before)
        full = (old / "tile/entries/000", old / "tile/entries/001", old / "tile/0/000")
        self.assertEqual([path.stat().st_nlink for path in full], [2, 2, 2])
        size = int((new / "checkpoint").read_text().split("\n")[1])
        shutil.rmtree(old)
        self.assertIn(f"verified: {size} events", self.both_good(new))

    def test_an_export_that_was_killed_is_begun_anew(self):
        old = self.folder / "old"
        self.export(old)
        before = contents(old)
        for attempt in range(50):
            new = self.folder / f"new-{attempt}"
            partial = new.with_name(new.name + ".partial")
            command = ["audit", "export", "--data", self.data, "--format", "tiles"]
            child = Child([*command, "--archive", old, "--to", new], self.folder / "log")
            while not partial.exists() and child.process.poll() is None:
                pass  # it takes some milliseconds
            child.signal(signal.SIGKILL)
            child.wait()
            if partial.exists():
                break
        self.assertTrue(partial.exists(), "every export was faster than its end")
        self.assertFalse(new.exists())
        self.export(new, "--archive", old)
        self.both_good(new)
        self.assertFalse(partial.exists())
        self.assertEqual(contents(old), before)

    def test_a_backup_can_be_exported_too(self):
        old, backup, new = (self.folder / name for name in ("old", "backup", "new"))
        self.export(old)
        self.grow()
        url = f"http://{self.server.host}:{self.server.port}"
        token = {"KEYLEDGER_TOKEN": self.server.root_token}
        made = run_program("backup", "--url", url, "--to", backup, environment=token)
        self.assertEqual(made.returncode, 0, made.stderr)
        self.export(new, "--archive", old, data=backup)
        self.both_good(new)

    def test_what_is_no_earlier_export_of_this_ledger_is_refused(self):
        other, empty, new = (self.folder / name for name in ("other", "empty", "new"))
        made = run_program("init", "--data", self.folder / "another")
        self.assertEqual(made.returncode, 0, made.stderr)
        self.export(other, data=self.folder / "another")
        empty.mkdir()
        for archive, words in (
            (other, "another ledger"),
            (empty, "not a complete export"),
            (self.folder / "nowhere", "not a complete export"),
        ):
            with self.subTest(words):
                refused = self.export(new, "--archive", archive, status=ERROR)
                self.assertIn(words, refused.stderr)
                self.assertEqual([path.name for path in self.folder.glob("new*")], [])
        arguments = ("audit", "export", "--data", self.data, "--archive", other)
        self.assertEqual(run_program(*arguments).returncode, USAGE)

    def test_events_are_read_from_an_archive_by_seq_and_by_time(self):
        old = self.folder / "old"
        self.export(old)

        def read(*more):
            result = run_program("audit", "export", "--archive", old, *more)
            self.assertEqual(result.returncode, 0, result.stderr)
            return [json.loads(line) for line in result.stdout.splitlines()]

        size = int((old / "checkpoint").read_text().split("\n")[1])
        events = read()
        self.assertEqual([event["seq"] for event in events], list(range(size)))
        self.assertEqual(read("--from", 250, "--until", 260), events[250:261])
        time_ = events[size // 2]["time"]
        at_that_time = [event for event in events if event["time"] == time_]
        self.assertEqual(read("--from", time_, "--until", time_), at_that_time)
        (old / "tile/entries/001").unlink()
        cut = run_program("audit", "export", "--archive", old, "--to", self.folder / "events")
        self.assertEqual(cut.returncode, 6, cut.stderr)
        self.assertFalse((self.folder / "events").exists())

    def test_altered_events_are_not_printed(self) -> None:
        old = self.folder / "old"
        self.export(old)
        bundles = sorted(path for path in (old / "tile/entries").rglob("*") if path.is_file())
        for number, path in enumerate(bundles):
            honest = path.read_bytes()
            path.write_bytes(honest.replace(self.home.encode(), self.home.upper().encode()))
            result = run_program("audit", "export", "--archive", old)
            self.assertEqual(result.returncode, 6, result.stderr)
            self.assertIn(str(path), result.stderr)
            self.assertEqual(len(result.stdout.splitlines()), number * 256)
            path.write_bytes(honest)


class AfterRemoval(PrunedCase):
    both_good = ArchiveCase.both_good

    def test_verification_says_what_was_removed_by_which_event(self):
        removed = self.retention()["removed"]["details"]
        said = self.good(run_program("audit", "verify", "--data", self.data))
        self.assertIn(f"details of checks before {removed['before'][:10]}", said)
        self.assertIn(f"by event {removed['seq']};", said)

    def test_an_export_needs_the_archive(self):
        new = self.server.directory / "new"
        refused = self.export(new, status=ERROR)
        self.assertIn("use --archive with an earlier export", refused.stderr)
        self.export(new, "--archive", self.archive)
        self.both_good(new)
        size = int((new / "checkpoint").read_text().split("\n")[1])
        body = {"until": size, "label": "a test"}
        rule = self.expect(self.root.post("/v1/ledger/archive:confirm", body))
        self.assertEqual(rule["archivedUntil"], size)

    def test_a_proof_counts_the_removed_checks(self):
        path = f"/v1/keys/{self.checked.id}/events?proof=true"
        without_checks = self.answer_of_200(path).json
        self.assertNotIn("removal", without_checks)
        self.judge(without_checks, "1 changes (checks are not included)")
        proof = self.answer_of_200(path + "&uses=true").json
        self.assertEqual(len(proof["items"]), 1)
        words = ("exactly 1 remaining events", "5 checks before event ")
        self.judge(proof, *words)
        # The first check that is left tells it as well.
        self.verify(self.checked.token)
        self.used(self.checked.id, {"valid": 1})
        newest = int(self.root.get("/v1/me").header("X-Ledger-Seq"))
        later = self.answer_of_200(f"{path}&uses=true&covers={newest}").json
        self.assertEqual(len(later["items"]), 2)
        self.judge(later, "exactly 2 remaining events", "5 checks before event ")
        for forged in (
            {key: value for key, value in later.items() if key != "removal"},
            {key: value for key, value in proof.items() if key != "removal"},
            later | {"items": later["items"][:1]},
            later | {"removal": later["seal"]},
            later | {"removal": later["items"][0]},
        ):
            self.judge(forged, code=6)

    def judge(self, proof, *words, code=0):
        """What the program and the script say of it."""
        file = self.server.directory / "proof.json"
        file.write_text(json.dumps(proof))
        for result in (
            run_program("audit", "verify", "--file", file, "--key", self.vkey),
            run_script("--key", self.vkey, file),
        ):
            self.assertEqual(result.returncode, code, result.stdout + result.stderr)
            for word in words:
                self.assertIn(word, result.stdout)

    def test_a_watch_reads_removed_events_from_the_archive(self):
        url = f"http://{self.server.host}:{self.server.port}"
        token = {"KEYLEDGER_TOKEN": self.server.root_token}
        arguments = ("audit", "watch", "--url", url, "--state", self.server.directory / "state")
        alone = run_program(*arguments, "--once", environment=token)
        self.assertEqual(alone.returncode, UNAVAILABLE, alone.stdout + alone.stderr)
        self.assertIn("use --archive DIR with an export that has them", alone.stderr)
        watched = run_program(*arguments, "--once", "--archive", self.archive, environment=token)
        self.assertEqual(watched.returncode, 0, watched.stderr)
        self.assertNotIn("events_verified=0", watched.stdout)

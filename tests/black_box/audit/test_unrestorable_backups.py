"""However a backup is made, it says at once if `restore` will refuse its events."""

import http.client
import pathlib
import tempfile

from harness.disks import has_own_mounts, run
from harness.privileges import needs_privilege
from harness.program import BINARY, eventually, run_program
from storage.backups import CONFLICT, INTEGRITY

from audit.late_seal import LateSealCase

FLAW = "seals key histories that do not match"


class ForgedCase(LateSealCase):
    def assert_not_counted(self, server):
        self.assertIsNone(
            server.client(server.root_token).get("/v1/cluster").json["newestBackupAt"]
        )
        self.assertRegex(server.log_tail(), f"backup_failed .*{FLAW}")


class Files(ForgedCase):
    def assert_reported_and_kept(self, *source):
        for name, target in (("directory", '"$TO"'), ("archive", '- > "$TO"')):
            environment = {"TO": str(self.place(name)), "KEYLEDGER_TOKEN": self.server.root_token}

            def attempt(target=target, environment=environment):
                command = ("-c", f'"$0" backup "$@" --to {target}', BINARY, *source)
                result = run_program(*command, binary="sh", environment=environment)
                return result.returncode != CONFLICT and result

            result = eventually(attempt, 10, "the end of the previous backup")
            self.assertEqual(result.returncode, INTEGRITY, result)
            self.assertRegex(result.stderr, f"can't be restored: .*{FLAW}")
            refused = self.restore(self.place(name), self.place("restored"), status=INTEGRITY)
            self.assertIn(FLAW, refused.stderr)

    def test_of_a_stopped_server(self):
        self.assert_reported_and_kept("--data", self.stored(is_forged=True))

    def test_of_a_running_server(self):
        server = self.serve(self.stored(is_forged=True))
        with self.assertRaises(http.client.IncompleteRead) as cut:
            server.client(server.root_token).post("/v1/backups")
        self.assertIn(b"\n# unrestorable event seq=", cut.exception.partial)
        self.assert_reported_and_kept("--url", f"http://{server.host}:{server.port}")
        self.assert_not_counted(server)


class Unverified(ForgedCase):
    """The ledger is forged, so a backup succeeds only if nothing verifies it."""

    def assert_skipped(self, reason, *flags):
        data = self.stored(is_forged=True)
        notice = f"is unverified, because .*{reason}.*restore --trial"

        def take(name, *source):
            command = ("backup", *source, *flags, "--to", self.place(name))
            result = run_program(*command, environment={"KEYLEDGER_TOKEN": self.server.root_token})
            self.assertEqual(result.returncode, 0, result)
            self.assertRegex(result.stderr, notice)

        take("stopped", "--data", data)
        server = self.serve(data)
        take("running", "--url", f"http://{server.host}:{server.port}")
        self.assertRegex(server.log_tail(), f"backup_unverified .*{notice}")
        self.restore(self.place("running"), self.place("trial"), "--trial", status=INTEGRITY)

    def test_on_request(self):
        self.assert_skipped("turned off", "--no-verify")

    def test_with_little_memory(self):
        meminfo = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "meminfo"
        meminfo.write_text("MemAvailable: 20000 kB\n")
        if not has_own_mounts() or run("mount", "--bind", meminfo, "/proc/meminfo").returncode:
            self.skipTest(needs_privilege("mount a file system"))
        self.addCleanup(run, "umount", "--lazy", "/proc/meminfo")
        self.assert_skipped("too little free memory")

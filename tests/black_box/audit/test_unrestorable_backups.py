"""However a backup is made, it says at once if `restore` will refuse its events."""

import http.client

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

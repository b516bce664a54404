"""A loss of power right after an answer: what was answered may be in the Raft log alone."""

import pathlib
import subprocess

from harness.cluster import Cluster
from harness.privileges import needs_privilege
from harness.program import Server, eventually, run_program
from harness.write_ahead_log import record_starts

from storage.backups import CONFLICT, BackupCase


class PowerLoss(BackupCase):
    def setUp(self):
        super().setUp()
        # A node that votes alone has both in one write.
        self.cluster = Cluster(voters=2)
        self.addCleanup(self.cluster.close)
        self.lost = self.cluster.wait_for_leader()

    def lose_power(self):
        """What is not synced is gone: the last event from its place, not its entry of the Raft log."""
        self.lost.kill()
        log = max((self.lost.data / "ledger").glob("*.log"))
        # The event may not have reached the file. The last record is then its entry, which is synced.
        for start in (log.stat().st_size, *reversed(record_starts(log.read_bytes()))):
            log.write_bytes(log.read_bytes()[:start])
            said = run_program("audit", "verify", "--data", self.lost.data)
            self.assertEqual(said.returncode, 0, said.stderr)
            if "still in the Raft log, until the next start" in said.stdout:
                return
        self.fail("nothing was left in the Raft log alone")

    def make_workspace(self):
        document = {"slug": "acme", "name": "Acme", "prefix": "ac", "scopes": [],
                    "environments": [{"name": "live", "tag": "live"}]}
        self.expect(self.lost.root().post("/v1/workspaces", document), 201)

    def revoked_key(self):
        root = self.lost.root()
        self.make_workspace()
        key = self.expect(root.post("/v1/workspaces/acme/keys",
                                    {"name": "k", "environment": "live", "scopes": []}), 201)
        self.expect(root.post(f"/v1/keys/{key['key']['id']}:revoke", {"reason": "leaked"}))
        return key

    def test_a_disk_that_came_back_read_only_gives_all_of_it_too(self):
        """It can't be served once, to have its last events in place."""
        key = self.revoked_key()
        newest = self.lost.root().get("/livez").seq
        checkpoint = self.lost.data / "checkpoint"
        eventually(lambda: int(checkpoint.read_text().splitlines()[1]) > newest, 10)
        self.lose_power()
        data = self.lost.data
        for mount in (("--bind", data, data), ("-o", "remount,bind,ro", data)):
            if subprocess.run(["mount", *mount], capture_output=True).returncode != 0:
                self.skipTest(needs_privilege("mount a file system"))
            if mount[0] == "--bind":
                self.addCleanup(subprocess.run, ["umount", "--lazy", data], check=True)
        backup = self.place("backup")
        taken = run_program("backup", "--data", data, "--to", backup, "--with-log-key")
        self.assertEqual(taken.returncode, 0, taken.stderr)
        self.assert_revoked(key, backup)

    def test_a_revocation_is_in_a_backup_of_what_is_left(self):
        key = self.revoked_key()
        self.lose_power()
        replayed = run_program("audit", "replay", "--data", self.lost.data)
        self.assertIn("until the next start", replayed.stderr)

        backup = self.place("backup")
        taken = run_program("backup", "--data", self.lost.data, "--to", backup, "--with-log-key")
        if taken.returncode == CONFLICT:  # the newest checkpoint covers it already
            self.assertIn("start the server once", taken.stderr)
            self.lost.start()
            self.lost.stop()
            taken = run_program("backup", "--data", self.lost.data, "--to", backup, "--with-log-key")
        self.assertEqual(taken.returncode, 0, taken.stderr)
        self.assert_revoked(key, backup)

    def assert_revoked(self, key, backup):
        data = self.place("restored")
        self.restore(backup, data)
        restored = Server()
        self.addCleanup(restored.close)
        restored.data = pathlib.Path(data)
        restored.start()
        verdict = self.expect(restored.client().post("/v1/verify", {"token": key["token"]}))
        self.assertEqual(verdict["code"], "revoked")

    def test_the_node_goes_on_with_what_its_raft_log_holds(self):
        self.make_workspace()
        self.lose_power()
        self.lost.start()
        self.assertNotIn("X-Ledger-Quarantine", self.lost.client().get("/livez").headers)

"""A disk that takes no more: the server ends at once, and what it had answered is there afterwards."""

import contextlib
import hashlib
import http.client
import pathlib
import resource
import subprocess
import unittest

from harness.cases import LedgerCase
from harness.disks import small_disk
from harness.program import STOP_SECONDS, Server, exit_status

from storage.backups import run_with_file_limit

ERROR = 1

UNLIMITED = (resource.RLIM_INFINITY, resource.RLIM_INFINITY)
ROOM_BYTES = 20_000


def largest_file(directory):
    return max(f.stat().st_size for f in pathlib.Path(directory).rglob("*") if f.is_file())


class FailingDisk(LedgerCase):
    def create(self, home, number):
        """The key's id, or None if the server took the request and ended."""
        body = {"name": f"key {number}", "environment": "live", "scopes": []}
        try:
            answer = self.root.post(f"/v1/workspaces/{home}/keys", body)
        except (OSError, http.client.HTTPException):
            return None
        self.assertEqual(answer.status, 201, answer)
        return answer.json["key"]["id"]

    def test_a_write_that_fails_ends_the_server_and_loses_nothing_that_was_answered(self):
        home = self.workspace()
        process = self.server.child.process
        with self.server.paused():
            limit = largest_file(self.server.data) + ROOM_BYTES
        resource.prlimit(process.pid, resource.RLIMIT_FSIZE, (limit, resource.RLIM_INFINITY))
        answered = []
        for number in range(10_000):
            made = self.create(home, number)
            if made is None:
                break
            answered.append(made)
        else:
            self.fail("the limit was never met")
        self.assertEqual(exit_status(process), 1)
        self.assertIn("ledger_failed", self.server.log_tail())
        self.assertGreater(len(answered), 0)

        self.server.kill()
        self.server.start()
        self.connect()
        for key in answered:
            self.assertEqual(self.document(key)["id"], key)
        self.assertIsNotNone(self.create(home, "after"))

    def test_a_start_on_a_full_disk_does_not_say_that_the_ledger_is_damaged(self):
        self.create(self.workspace(), "before")
        self.server.kill()
        refused = run_with_file_limit(64, "serve", "--data", self.server.data, "--listen",
                                      "127.0.0.1:0")
        self.server.start()
        self.connect()
        self.assertEqual(refused.returncode, ERROR, refused.stderr)
        self.assertIn("File too large", refused.stderr)


class FullDisk(unittest.TestCase):
    """What else is on the disk, the database's own notes among it, can't be written any more either."""

    def test_a_server_says_what_ended_it_and_goes_on_when_there_is_room(self):
        disk = small_disk(self, "20m")
        server = Server(["--disk-low", "1"])  # it refuses nothing before that
        self.addCleanup(server.close)
        server.data = disk / "ledger"
        server.init()
        server.start()
        environments = [{"name": "live", "tag": "live"}]
        workspace = {"slug": "w", "name": "W", "prefix": "w", "environments": environments}
        self.assertEqual(server.client(server.root_token).post("/v1/workspaces", workspace).status, 201)

        def imported(number):
            keys = [{"digest": "sha256:" + hashlib.sha256(f"{number} {key}".encode()).hexdigest(),
                     "name": "n" * 60, "environment": "live", "scopes": []} for key in range(1500)]
            client = server.client(server.root_token)
            return client.post("/v1/workspaces/w/keys:import", {"items": keys}).status

        answered = 0
        with contextlib.suppress(OSError, http.client.HTTPException):
            while imported(answered) == 201:
                answered += 1
        self.assertGreater(answered, 0)
        self.assertEqual(server.child.wait(STOP_SECONDS), 1, server.log_tail())
        self.assertRegex(server.log_tail(), "ledger_failed .*No space left on device")

        subprocess.run(["mount", "-o", "remount,size=200m", disk], check=True)
        server.kill()
        server.start()
        self.assertEqual(imported(answered - 1), 409)  # all its digests are taken
        self.assertEqual(imported(answered + 1), 201)

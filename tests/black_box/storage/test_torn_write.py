"""A power cut leaves the write-ahead log with its new size, but its last sectors unwritten."""

import shutil

from harness.cases import LedgerCase
from harness.cluster import Cluster
from harness.program import eventually, run_program
from harness.restorable import assert_restorable, recorded_losses
from harness.write_ahead_log import BLOCK, HEADER, masked_crc

INTEGRITY = 6
SECTOR = 512


def newest_log(data):
    return max((data / "ledger").glob("*.log"))


def zero_from(log, at):
    """From the first sector boundary after `at`."""
    written = log.read_bytes()
    kept = (at // SECTOR + 1) * SECTOR
    log.write_bytes(written[:kept] + bytes(len(written) - kept))


def append_torn_record(log, size, rest=b""):
    """A record of that size, of which only the part up to a sector boundary reached the disk."""
    written = bytearray(log.read_bytes())
    begin, first = len(written), True
    while size > 0:
        room = BLOCK - len(written) % BLOCK
        if room <= HEADER.size:
            written += bytes(room)
            continue
        part = b"x" * min(size, room - HEADER.size)
        size -= len(part)
        kind = (1 if size == 0 else 2) if first else (4 if size == 0 else 3)
        written += HEADER.pack(masked_crc(bytes([kind]) + part), len(part), kind) + part
        first = False
    log.write_bytes(written)
    zero_from(log, begin + HEADER.size)
    log.write_bytes(log.read_bytes() + rest)


class TornWrite(LedgerCase):
    """Each test has a server of its own."""

    def setUp(self):
        type(self).setUpClass()
        self.data = self.server.data
        self.home = self.workspace()
        self.kept = self.key(self.home)

    @classmethod
    def tearDownClass(cls):
        """The tests leave their servers killed."""

    def wait_for_checkpoint(self):
        newest = self.root.get("/livez").seq
        file = self.data / "checkpoint"
        eventually(lambda: int(file.read_text().splitlines()[1]) > newest, 10, "a checkpoint")

    def import_keys(self):
        """Returns where the write begins. It fills more than one block."""
        begin = newest_log(self.data).stat().st_size
        items = [
            {"digest": f"sha256:{i:064x}", "name": "n", "environment": "live", "scopes": []}
            for i in range(300)
        ]
        path = f"/v1/workspaces/{self.home}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)
        return begin

    def assert_dropped(self, losses=1):
        before = newest_log(self.data).read_bytes()
        self.assertRegex(run_program("doctor", "--data", self.data).stdout, "warn +ledger .*zeros")
        self.assertEqual(run_program("audit", "verify", "--data", self.data).returncode, 0)
        self.assertEqual(newest_log(self.data).read_bytes(), before)
        since = self.server.log_size()
        self.server.start()
        self.connect()
        self.assertIn("torn_write_dropped", self.server.log_tail(since))
        self.assertEqual(self.code(self.kept.token), "valid")
        since = self.server.log_size()
        self.restart()
        self.assertNotIn("torn_write_dropped", self.server.log_tail(since))
        self.server.kill()
        self.assertEqual([cause for cause, _ in recorded_losses(self.data)], ["recovery"] * losses)

    def assert_refused(self):
        before = newest_log(self.data).read_bytes()
        refused = run_program("serve", "--data", self.data, "--listen", "127.0.0.1:0")
        self.assertEqual(refused.returncode, INTEGRITY, refused)
        self.assertEqual(newest_log(self.data).read_bytes(), before)
        self.assertIn("recover --before-damage", run_program("doctor", "--data", self.data).stdout)

    def test_a_write_that_was_never_confirmed_is_dropped_and_recorded_as_a_possible_loss(self):
        self.act(self.key(self.home).id, "revoke")
        self.server.kill()
        for losses, size in enumerate((2 * SECTOR, 3 * BLOCK), 1):
            append_torn_record(newest_log(self.data), size)
            self.assert_dropped(losses)
        assert_restorable(self, self.data)

    def test_zeros_from_the_start_of_a_block_are_dropped_too(self):
        self.wait_for_checkpoint()
        earlier = shutil.copy(self.data / "checkpoint", self.server.directory / "earlier")
        begin = self.import_keys()
        self.server.kill()
        shutil.copy(earlier, self.data / "checkpoint")
        zero_from(newest_log(self.data), (begin // BLOCK + 1) * BLOCK - 1)
        self.assert_dropped()

    def test_a_write_that_a_checkpoint_covers_is_not_dropped(self):
        begin = self.import_keys()
        self.wait_for_checkpoint()
        self.server.kill()
        zero_from(newest_log(self.data), begin + 4 * SECTOR)
        self.assert_refused()

    def test_zeros_that_other_bytes_follow_are_damage(self):
        self.server.kill()
        append_torn_record(newest_log(self.data), 4 * SECTOR, rest=b"\x01")
        self.assert_refused()

    def test_a_torn_write_hides_no_earlier_damage(self):
        self.server.kill()
        log = newest_log(self.data)
        damaged = bytearray(log.read_bytes())
        damaged[-3] ^= 0xFF
        log.write_bytes(damaged)
        append_torn_record(log, 4 * SECTOR)
        self.assert_refused()

    def test_a_voter_gets_from_the_others_what_it_lacks_and_records_no_loss(self):
        cluster = Cluster(voters=2)
        self.addCleanup(cluster.close)
        (node,) = cluster.followers()
        node.kill()
        append_torn_record(newest_log(node.data), 2 * SECTOR)
        node.start()
        cluster.wait_until_applied()
        self.assertIn("torn_write_dropped", node.log_tail())
        self.assertNotIn("restore_not_recorded", node.log_tail())

"""A write-ahead log whose end is damaged: a command, never a start, goes on with what it held."""

import re
import shutil

from harness.cases import LedgerCase
from harness.program import eventually, run_program
from harness.restorable import recorded_losses

CONFLICT, INTEGRITY = 5, 6


class DamagedTail(LedgerCase):
    """Each test has a server of its own."""

    def setUp(self):
        type(self).setUpClass()
        self.data = self.server.data

    def signed_events(self):
        return int((self.data / "checkpoint").read_text().splitlines()[1])

    def damage(self, at=-64, count=64):
        """Garbage in the newest write-ahead log; returns it, and its bytes as they are then."""
        log = max((self.data / "ledger").glob("*.log"), key=lambda path: path.stat().st_size)
        data = bytearray(log.read_bytes())
        at %= len(data)
        data[at : at + count] = b"\xff" * count
        log.write_bytes(data)
        return log, bytes(data)

    def recover(self, *more, status=0):
        done = run_program("recover", "--before-damage", "--data", self.data, *more)
        self.assertEqual(done.returncode, status, done)
        return done.stdout + done.stderr

    def assert_serves(self, *keys):
        verified = run_program("audit", "verify", "--data", self.data)
        self.assertEqual(verified.returncode, 0, verified)
        self.server.start()
        self.connect()
        for key in keys:
            self.assertEqual(self.code(key.token), "valid")
        self.assertNotIn("X-Ledger-Quarantine", self.root.get("/livez").headers)
        self.key(self.workspace())
        self.server.stop()

    def test_what_was_signed_and_is_lost_is_named_and_another_log_goes_on(self):
        home = self.workspace()
        key, other = self.key(home), self.key(home)
        # The damage goes here, since the server may append an unsigned event before the kill.
        size = max(path.stat().st_size for path in (self.data / "ledger").glob("*.log"))
        last = self.act(other.id, "suspend")["seq"]
        eventually(lambda: self.signed_events() > last, 10, "a checkpoint over all")
        self.server.kill()
        signed = self.signed_events()
        before = (self.data / "checkpoint").read_bytes()
        log, damaged = self.damage(at=size + 16)
        for command in ("serve", "--listen", "127.0.0.1:0"), ("backup", "--to", self.data / "b"):
            refused = run_program(*command, "--data", self.data)
            self.assertEqual(refused.returncode, INTEGRITY, refused)
        said = self.recover()
        lost = re.search(r"LOST: events (\d+) to (\d+), which were signed", said)
        self.assertTrue(lost, said)
        self.assertEqual(int(lost[2]), signed - 1)
        self.assertGreater(int(lost[1]), 0)
        self.assertEqual(recorded_losses(self.data), [("recovery", int(lost[1]))])
        (aside,) = self.data.glob("damaged-*")
        self.assertIn(str(aside), said)
        self.assertEqual((aside / "ledger" / log.name).read_bytes(), damaged)
        self.assertEqual((aside / "checkpoint").read_bytes(), before)
        after = (self.data / "checkpoint").read_bytes()
        self.assertNotEqual(after.split(b"\n")[0], before.split(b"\n")[0])
        self.assert_serves(key)
        self.recover(status=CONFLICT)

    def test_where_nothing_that_was_signed_is_lost_the_same_log_goes_on(self):
        key = self.key(self.workspace())
        eventually(lambda: self.signed_events() > key.document["seq"], 10, "a checkpoint")
        kept = shutil.copy(self.data / "checkpoint", self.server.directory / "kept")
        self.act(key.id, "suspend")
        self.server.kill()
        shutil.copy(kept, self.data / "checkpoint")
        self.damage()
        said = self.recover("--checkpoint", kept)
        self.assertIn("none of them was signed", said)
        self.assertEqual((self.data / "checkpoint").read_bytes(), kept.read_bytes())
        self.assert_serves()
        self.assertEqual([cause for cause, _ in recorded_losses(self.data)], ["recovery"])

    def test_events_behind_the_damage_that_can_still_be_read_are_named_and_still_revoke(self):
        home = self.workspace()
        first, second = self.key(home), self.key(home)
        size = max(path.stat().st_size for path in (self.data / "ledger").glob("*.log"))
        self.act(second.id, "suspend")
        # RocksDB goes on with the next block of 32 KiB.
        items = [
            {"digest": f"sha256:{i:064x}", "name": "n", "environment": "live", "scopes": []}
            for i in range(300)
        ]
        self.expect(self.root.post(f"/v1/workspaces/{home}/keys:import", {"items": items}), 201)
        self.act(first.id, "revoke")
        self.server.kill()
        self.damage(at=size + 16, count=16)
        said = self.recover()
        self.assertRegex(said, rf"KeyRevoked  {first.id}")
        self.assert_serves(second)
        self.assertEqual(self.code(first.token, client=self.server.start().client()), "revoked")
        self.server.stop()

    def test_a_ledger_that_is_whole_or_in_use_is_left_as_it_is(self):
        self.recover(status=7)
        self.server.stop()
        before = sorted(path for path in self.data.rglob("*"))
        self.assertIn("start the server", self.recover(status=CONFLICT))
        self.assertEqual(sorted(path for path in self.data.rglob("*")), before)

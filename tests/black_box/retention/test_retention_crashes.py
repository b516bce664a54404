"""kill -9 on the way through a summary, a removal and an erasure does no harm.

A step is a write to a file, a rename or a deletion. The long budget kills the server before each
step, the short one before steps at even distances from one that the seed chooses.
"""

import contextlib
import http.client
import itertools
import random
import shutil
import signal
import unittest

from harness.budget import SEED, budget
from harness.faulty_host import Host
from harness.program import Server, eventually
from harness.recorded import wait_until_recorded

from retention import aged_ledger as aged
from retention.aged_ledger import BUNDLE, HOUR, KEYS
from retention.erased_data import PATH, files_with

EVERY = budget(16, 3)
OLD_ADDRESS, NEW_ADDRESS = "203.0.113.41", "203.0.113.42"
OWNER, OWNERS_ADDRESS = "used-7@example.com", "203.0.113.43"


class Killed(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # An erasure has to rewrite these snapshots.
        cls.original = server = Server([*aged.ARGUMENTS, "--snapshot-every-events", str(KEYS)])
        cls.addClassCleanup(server.close)
        cls.host = Host(server.directory)
        aged.move_to_noon(cls.host)
        server.init()
        root = server.start(cls.host.environment).client(server.root_token)
        cls.ids = aged.begin(root)
        cls.old_check = aged.check_all(server.client(), OLD_ADDRESS)
        wait_until_recorded(server)
        aged.assert_checks(root, KEYS)
        aged.import_keys(root, "later", BUNDLE)
        cls.host.step_clock(24 * HOUR)
        root = server.client(server.root_token)
        eventually(lambda: aged.summary_day(root) == aged.today(cls.host), 20, "a summary")
        aged.check_all(server.client(), NEW_ADDRESS)
        server.client().post("/v1/verify", {"token": aged.token("used", 7), "ip": OWNERS_ADDRESS})
        wait_until_recorded(server)
        aged.assert_checks(root, 2 * KEYS + 1)
        cls.numbers = aged.numbers(root, cls.ids)
        server.stop()

    def kill_at_each_step(self, work):
        """`work(server, host)` is cut short, and must succeed when it is done again."""
        first = random.Random(f"{SEED} {work.__name__}").randint(1, EVERY)
        for step in itertools.count(first, EVERY):
            with self.subTest(step=step), contextlib.closing(Server(aged.ARGUMENTS)) as server:
                was_killed = self.kill_at(step, work, server)
                if was_killed:
                    continue
                self.assertGreater(step, 20, "so few steps can't be all of it")
                print(f"{work.__name__}: fewer than {step} steps")
            return

    def kill_at(self, step, work, server):
        shutil.copytree(self.original.data, server.data)
        server.root_token = self.original.root_token
        host = Host(server.directory)
        host.step_clock(self.host.clock_ahead)
        server.start(host.environment)
        host.kill_before_change(step)
        with contextlib.suppress(OSError, http.client.HTTPException):
            work(server, host)
            server.child.signal(signal.SIGTERM)
        status = server.child.wait()
        self.assertIn(status, (0, -signal.SIGKILL), server.log_tail())
        host.heal()
        server.start(host.environment)
        work(server, host)
        root = server.client(server.root_token)
        self.assertEqual(aged.numbers(root, self.ids), self.numbers)
        self.assertEqual(aged.mismatches(root), 0)
        server.stop()
        aged.verify(server.data)
        return status != 0

    def remove(self, server, host):
        root = server.client(server.root_token)
        if host.clock_ahead == self.host.clock_ahead:
            host.step_clock(24 * HOUR)
        eventually(lambda: aged.summary_day(root) == aged.today(host), 20, "a summary")
        host.step_clock(2 * HOUR)
        eventually(lambda: aged.is_removed(root, self.old_check), 20, "the removal")

    def erase(self, server, _):
        root = server.client(server.root_token)
        self.assertIn(root.post(PATH, {"owner": OWNER, "keys": "revoke"}).status, (200, 202))

        def are_finished():
            erasures = aged.ok(root.get(PATH))["items"]
            return erasures and all(erasure["finished"] for erasure in erasures)

        eventually(are_finished, 60, "the end of the erasure")
        self.assertEqual(files_with(server.data, [OWNER, OWNERS_ADDRESS]), [])

    def test_during_a_summary_and_a_removal(self):
        self.kill_at_each_step(self.remove)

    def test_during_an_erasure(self):
        for word in (OWNER, OWNERS_ADDRESS):
            self.assertTrue(files_with(self.original.data, [word]))
        self.kill_at_each_step(self.erase)

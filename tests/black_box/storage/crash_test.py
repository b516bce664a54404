"""Kills a server at random moments while clients write to it, and looks what is missing.

Each round, writer threads make, rotate, suspend, resume and revoke keys, spend exact quotas and
check plain keys, and note every answer that they got. Then comes SIGKILL, a restart on the same
directory, and the questions that a ledger must be able to answer.
"""

import collections
import http.client
import random
import sys
import threading
import time
import unittest

from harness.budget import SEED, budget
from harness.program import PATIENCE, Server, eventually

from storage.crash_checks import Checks
from storage.crash_writers import KeyWriter, PlainChecker, QuotaSpender, Shared

ROUND_SECONDS = (0.15, 0.9)  # from when every writer has had an answer to the kill
ROUNDS = budget(10, 60 if PATIENCE == 1 else 20)  # a round takes longer under a sanitizer
THREADS = 4  # of each kind that changes keys and quotas


class CrashTest:
    def __init__(self, seed, threads):
        self.random = random.Random(seed)
        self.server = Server()
        self.counts = collections.Counter()
        self.server.init()
        self.server.start()
        self.root = self.server.client(self.server.root_token)
        self.shared = Shared(self.server, self.root)
        self.writers = [KeyWriter(self.shared, n, self.random.random()) for n in range(threads)]
        self.writers += [QuotaSpender(self.shared, n, self.random.random()) for n in range(threads)]
        self.writers += [PlainChecker(self.shared, n, self.random.random()) for n in range(2)]
        self.checks = Checks(self.shared, self.writers, self.counts)

    def run(self, rounds):
        for number in range(rounds):
            self.round(kills_the_start=number % 5 == 1)
            self.checks.after_a_crash(self.server.client(self.server.root_token), self.killed)
            self.counts["rounds"] += 1
        self.checks.at_the_end(self.server.client(self.server.root_token))
        self.server.stop()

    def round(self, kills_the_start):
        """Lets all write for a while, kills, and starts again."""
        self.shared.prepare(self.server.client(self.server.root_token))
        threads = [threading.Thread(target=writer.run) for writer in self.writers]
        for writer, thread in zip(self.writers, threads):
            writer.waits.clear()
            thread.start()
        try:
            eventually(lambda: all(writer.waits for writer in self.writers), 20, "an answer to all")
            time.sleep(self.random.uniform(*ROUND_SECONDS) * PATIENCE)
        finally:
            self.killed = time.monotonic()
            self.server.kill()
        for thread in threads:
            thread.join()
        for writer in self.writers:
            if writer.failure:
                raise writer.failure
        if kills_the_start:
            self.server.spawn()
            time.sleep(self.random.uniform(0, 0.1))
            self.server.kill()
            self.counts["starts killed too"] += 1
        self.server.start()

    def report(self):
        for writer in self.writers:
            self.counts.update(writer.counts)
        return "\n".join(f"{name:>28} {count}" for name, count in sorted(self.counts.items()))


def run(rounds, seed, threads):
    test = CrashTest(seed, threads)
    try:
        test.run(rounds)
    except (AssertionError, OSError, http.client.HTTPException):
        print(f"seed {seed}; the server logged:\n{test.server.log_tail()}", file=sys.stderr)
        raise
    finally:
        test.server.close()
    return test.report()


class Crash(unittest.TestCase):
    def test_no_acknowledged_change_is_lost_and_no_quota_overshot_however_often_it_is_killed(self):
        print(f"\nseed {SEED}:\n{run(ROUNDS, SEED, THREADS)}")

"""A workspace's usage is summed separately, and must always equal that of its keys."""

import collections
import random

from harness.budget import SEED
from harness.cases import MovedClockCase, usage_counts
from harness.moved_clock import DAY, HOUR
from harness.program import eventually, run_program

from retention import aged_ledger as aged


class WorkspaceUsage(MovedClockCase):
    def setUp(self):
        self.random = random.Random(SEED)
        aged.begin(self.root)
        self.keys = {home: self.make_keys(home) for home in ("aged", self.workspace())}
        self.checks = collections.Counter()

    def make_keys(self, home):
        body = {"name": "shared", "environment": "live", "quota": {"limit": 10**6}}
        account = self.expect(self.root.post(f"/v1/workspaces/{home}/accounts", body), 201)
        keys = [self.key(home, account=account["id"]), self.key(home), self.key(home)]
        self.act(keys[-1].id, "suspend")
        return keys

    def use_keys(self):
        for home, keys in self.keys.items():
            for key in self.random.choices(keys, k=8):
                self.verify(key.token, durable=True, cost=self.random.randint(1, 5))
                self.checks[home] += 1
            self.act(keys[0].id, "charge", {"cost": 7})

    def buckets(self, path, query):
        counts = collections.Counter()
        for bucket in self.expect(self.root.get(f"{path}/usage?{query}"))["items"]:
            outcomes = dict(usage_counts({"items": [bucket]}))
            for name, count in (outcomes | {"cost": bucket["cost"]}).items():
                counts[bucket["start"], name] += count
        return counts

    def compare(self):
        self.wait_until_recorded()
        for home, keys in self.keys.items():
            path = f"/v1/workspaces/{home}"
            whole = f"{path}/usage?bucket=1d&since=-6d"
            self.assertEqual(self.root.get(whole).json["total"], self.checks[home])
            for width in ("1m", "1h", "1d"):
                for period in ("since=-6d", "since=-30h&until=-5h"):
                    query = f"bucket={width}&{period}"
                    of_keys = (self.buckets(f"/v1/keys/{key.id}", query) for key in keys)
                    expected = sum(of_keys, collections.Counter())
                    self.assertEqual(self.buckets(path, query), expected, f"seed {SEED}: {query}")
            self.compare_refusals(home, keys[-1].id)

    def compare_refusals(self, home, suspended):
        path = f"/v1/workspaces/{home}/usage:refusals?key={suspended}&since=-6d"
        totals = {one["code"]: one["total"] for one in self.expect(self.root.get(path))["causes"]}
        self.assertEqual(totals, self.usage(suspended, "?bucket=1d&since=-6d"))
        report = self.expect(self.root.get(f"/v1/reports/key?id={suspended}"))
        self.assertIn("KeySuspended", str(report["items"]))

    def compare_after_start(self):
        self.connect()
        self.compare()
        self.wait_until_recorded()
        self.use_keys()
        self.compare()

    def next_day(self):
        before = aged.summary_day(self.root)
        self.clock.move(DAY)
        eventually(lambda: aged.summary_day(self.root) != before, 30, "a summary")

    def succeed(self, *arguments):
        environment = self.server.environment | {"KEYLEDGER_TOKEN": self.server.root_token}
        result = run_program(*arguments, environment=environment)
        self.assertEqual(result.returncode, 0, result.stderr)

    def test_the_sums_survive_retention_a_crash_a_rebuild_and_a_restore(self):
        eventually(lambda: aged.summary_day(self.root), 30, "the first summary")
        old = self.root.post("/v1/verify", {"token": self.server.root_token, "durable": True}).seq
        for day in range(2):
            self.use_keys()
            self.compare()
            # So many events complete a segment of the index, which is then read from the disk.
            aged.import_keys(self.root, f"day-{day}", 2100)
            self.next_day()
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, old), 30, "the removal")
        self.use_keys()
        self.compare()

        self.server.crash()
        self.compare_after_start()

        self.server.arguments.append("--rebuild")
        self.server.restart()
        self.server.arguments.remove("--rebuild")
        self.compare_after_start()

        backup, restored = self.server.directory / "backup", self.server.directory / "restored"
        self.succeed("backup", "--url", f"http://127.0.0.1:{self.server.port}", "--to", backup)
        self.server.stop()
        aged.verify(self.server.data)
        key = self.server.data / "log.key"
        self.succeed("restore", "--from", backup, "--data", restored, "--log-key", key)
        self.server.data = restored
        self.server.start()
        self.compare_after_start()

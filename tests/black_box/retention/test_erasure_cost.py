"""An erasure rewrites only the files that hold its values, and leaves the snapshots usable."""

import base64
import pathlib
import random
import re
import unittest

from harness.budget import SEED
from harness.program import Server, eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver

from retention import aged_ledger as aged
from retention.erased_data import PATH, Traces, files_of_server_with, finished


class SnapshotCase(unittest.TestCase):
    def start(self, *arguments: str) -> None:
        self.server = Server(arguments)
        self.addCleanup(self.server.close)
        self.server.init()
        self.root = self.server.start().client(self.server.root_token)
        environments = [{"name": "live", "tag": "live"}]
        workspace = {"slug": "aged", "name": "Aged", "prefix": "ag", "environments": environments}
        aged.ok(self.root.post("/v1/workspaces", workspace))

    def snapshots(self) -> list[str]:
        return re.findall(r"snapshot_written seq=(\d+)", self.server.log_path.read_text())

    def begin_erasure(self, body: dict[str, object]) -> int:
        answer = self.root.post(PATH, {"keys": "keep"} | body)
        self.assertIn(answer.status, (200, 202), answer)
        return answer.json["seq"]

    def erase(self, body: dict[str, object]) -> None:
        finished(self.root, self.begin_erasure(body))

    def start_from_snapshot(self, seq: str) -> None:
        since = self.server.log_size()
        self.server.crash()
        self.root = self.server.client(self.server.root_token)
        restored = re.compile(r"tables_restored seq=(\d+) replayed=(\d+)")
        found = eventually(lambda: restored.search(self.server.log_tail(since)), 20, "the log line")
        self.assertEqual(int(found[1]) + 1 - int(found[2]), int(seq))


class Snapshots(SnapshotCase):
    def test_older_snapshots_lose_values_that_had_been_replaced_since(self) -> None:
        self.start("--snapshot-every-events", "1", "--snapshot-keep", "100", *ALLOW_LOOPBACK)
        traces = Traces(self.server, self.root, "aged", self.enterContext(Receiver()).url)
        self.erase(traces.erasure)
        self.assertEqual(files_of_server_with(self.server, traces.words), [])

    def test_a_scrubbed_snapshot_gives_the_same_keys_as_the_events(self) -> None:
        self.start("--snapshot-every-events", "4000")
        ids = aged.import_keys(self.root, "one", 4000)
        (snapshot,) = eventually(self.snapshots, 30, "a snapshot")
        aged.ok(self.root.patch(f"/v1/keys/{ids[2000]}", {"owner": "heir", "name": "inherited"}))
        owners = [f"one-{number}@example.com" for number in (0, 2000, 3999)]
        for owner in owners[1:]:
            self.begin_erasure({"owner": owner})
        self.start_from_snapshot(snapshot)
        self.erase({"owner": owners[0]})
        self.assertEqual(files_of_server_with(self.server, owners), [])
        self.start_from_snapshot(snapshot)
        keys = [aged.ok(self.root.get(f"/v1/keys/{ids[at]}")) for at in (0, 1, 2000, 3999)]
        self.assertEqual([key["owner"] for key in keys], [None, "one-1@example.com", "heir", None])
        self.server.stop()
        aged.verify(self.server.data)


class Bytes(SnapshotCase):
    def written(self) -> int:
        counts = pathlib.Path(f"/proc/{self.server.child.process.pid}/io").read_text()
        return int(re.findall(r"wchar: (\d+)", counts)[0])

    def test_an_erasure_writes_a_small_part_of_the_ledger(self) -> None:
        self.start("--snapshot-every-events", "8000")
        draw = random.Random(SEED).randbytes
        for first in range(0, 8000, 1000):
            items = [
                {
                    "digest": f"sha256:{draw(32).hex()}",
                    "name": "key",
                    "owner": f"one-{number}@example.com",
                    "metadata": {"filler": base64.b64encode(draw(3000)).decode()},
                    "environment": "live",
                    "scopes": [],
                }
                for number in range(first, first + 1000)
            ]
            aged.ok(self.root.post("/v1/workspaces/aged/keys:import", {"items": items}))
        eventually(self.snapshots, 60, "a snapshot")
        costs = []
        for number in (7000, 4000, 1000):  # the first ones may also pay for the import
            before = self.written()
            self.erase({"owner": f"one-{number}@example.com"})
            costs.append(self.written() - before)
        # The values take 24 MB beside their events and 32 MB in the snapshot.
        self.assertLess(min(costs), 16_000_000, costs)

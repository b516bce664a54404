"""The drill: all nodes are deleted under traffic, and the cluster comes back from the bucket.

DRILL_SECONDS sets the time between backups. What was lost goes to build/test-logs/bucket-drill.txt.
"""

import concurrent.futures
import dataclasses
import os
import pathlib
import shutil
import signal
import threading
import time

from harness.cases import seconds_of
from harness.cluster_cases import ClusterCase
from harness.program import eventually
from harness.terminal import UNAVAILABLE

from storage.bucket_backups import BucketBackups

INTERVAL = int(os.environ.get("DRILL_SECONDS", "1"))
REPORT = pathlib.Path(__file__).parents[3] / "build/test-logs/bucket-drill.txt"


@dataclasses.dataclass
class Change:
    token: str
    code: str  # of a check after the change
    seq: int
    acknowledged: float = dataclasses.field(default_factory=time.time)


class Drill(ClusterCase):
    def traffic(self, node, changes, disaster):
        root, path = node.root(), f"/v1/workspaces/{self.workspace(node)}/keys"
        try:
            while True:
                made = root.post(path, {"name": "drill", "environment": "live", "scopes": []})
                token = self.expect(made, 201)["token"]
                changes.append(Change(token, "valid", made.seq))
                root.post("/v1/verify", {"token": token})
                if len(changes) % 3 == 2:
                    revoked = root.post(f"/v1/keys/{made.json['key']['id']}:revoke", {})
                    self.expect(revoked)
                    changes.append(Change(token, "revoked", revoked.seq))
                time.sleep(0.02)  # sets the rate
        except Exception:
            if not disaster.is_set():
                raise

    def lose_everything(self, backups):
        """Strikes at the worst moment: just before the fourth backup is complete."""
        leader, changes, disaster = self.cluster.wait_for_leader(), [], threading.Event()
        with (
            concurrent.futures.ThreadPoolExecutor(1) as pool,
            backups.bucket.holding("PUT", "manifest", after=3) as arrived,
        ):
            clients = pool.submit(self.traffic, leader, changes, disaster)
            try:
                eventually(lambda: len(changes) > 3, 20, "traffic")
                job = backups.start(leader, "--every", f"{INTERVAL}s", "--keep", "1d")
                eventually(arrived.is_set, 60 + 4 * INTERVAL, "the fourth backup")
                job.signal(signal.SIGKILL)
            finally:
                disaster.set()
                for node in self.cluster.nodes:
                    node.kill()
                    shutil.rmtree(node.data)
            clients.result()
        self.cluster.close()
        self.cluster.nodes.clear()
        return changes

    def test_only_changes_after_the_last_backup_are_lost(self):
        backups, cluster = BucketBackups(self), self.cluster
        log_key = shutil.copy(cluster.nodes[0].data / "log.key", backups.directory)
        changes = self.lose_everything(backups)

        began, first = time.monotonic(), cluster.make_node()
        cluster.nodes.append(first)
        said = backups.restore(first.data, "--log-key", log_key)
        events = int(said.split("restored ")[1].split()[0].replace(",", ""))
        backups.run("audit", "verify", "--data", first.data, "--derived")
        first.root_token = cluster.token
        cluster.wait_until_applied(first.start())
        serving = time.monotonic() - began
        cluster.add()
        client = cluster.add().client()
        eventually(lambda: cluster.has(3), 30, "three voters")
        cluster.wait_until_applied()
        whole = time.monotonic() - began

        made = seconds_of(backups.listed()[-1]["madeAt"])
        lost = [change for change in changes if change.seq >= events]
        self.assertEqual([change for change in lost if change.acknowledged < made], [])
        expected = dict.fromkeys((change.token for change in changes), "unknown")
        expected |= {change.token: change.code for change in changes if change.seq < events}
        for token, code in expected.items():
            self.assertEqual(client.post("/v1/verify", {"token": token}).json["code"], code)
        self.assertNotIn("new history", backups.take(cluster.nodes[-1]))
        backups.restore(backups.directory / "again")

        revocations = sum(change.code == "revoked" for change in lost)
        REPORT.parent.mkdir(parents=True, exist_ok=True)
        REPORT.write_text(
            f"backups every {INTERVAL} s: lost the last {changes[-1].acknowledged - made:.1f} s, "
            f"{len(lost)} of {len(changes)} changes, including {revocations} revocations; "
            f"serving after {serving:.1f} s, three voters after {whole:.1f} s\n"
        )


class CutOffNode(ClusterCase):
    voters, edges = 1, 1

    def test_its_old_state_does_not_replace_a_newer_backup(self):
        backups, (leader, behind) = BucketBackups(self), self.cluster.nodes
        key = self.key(leader, self.workspace(leader))
        self.cluster.wait_until_applied()
        backups.take(behind)
        behind.stop()
        self.expect(leader.root().post(f"/v1/keys/{key.id}:revoke?wait=false", {}))
        backups.take(leader)
        stored = backups.listed()
        leader.kill()
        behind.start()
        backups.take(behind, "--keep", "1s", status=UNAVAILABLE)
        self.assertEqual(backups.listed(), stored)

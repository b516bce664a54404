"""A disk that fills up: the server refuses new keys in time, and everything else goes on."""

import hashlib
import threading
import unittest

from harness.cases import LedgerCase, usage_counts
from harness.cluster import Cluster, Node
from harness.disks import free_bytes, leave_free, run, small_disk
from harness.program import Server, eventually, in_threads

LIMITS = ["--disk-low", "64MiB", "--disk-reserve", "8MiB"]
LEVELS = {"ok": 100, "low": 40, "critical": 4}  # MiB to leave free


class OnSmallDisk(LedgerCase):
    """Each test has a server of its own on a disk of 200 MiB."""

    @classmethod
    def setUpClass(cls):
        """The server comes with each test."""

    @classmethod
    def tearDownClass(cls):
        """It goes with its test."""

    def setUp(self):
        self.disk = small_disk(self, "200m")
        server = Server(LIMITS)
        self.addCleanup(server.close)
        server.data = self.disk / "ledger"
        server.init()
        server.start()
        type(self).server = server
        self.connect()
        self.home = self.workspace()
        # The server allocates its reserve in the background, after it has begun to answer.
        eventually(self.has_reserve, what="the reserve")

    def has_reserve(self):
        reserve = self.disk / "ledger" / "reserve"
        return reserve.exists() and reserve.stat().st_size == 8 * 1024 * 1024

    def level(self):
        (node,) = self.expect(self.root.get("/v1/cluster"))["nodes"]
        return node["disk"]["level"]

    def fill(self, level):
        leave_free(self.disk, LEVELS[level])
        eventually(lambda: self.level() == level, what=f"the level {level}")

    def create(self):
        body = {"name": "new", "environment": "live", "scopes": []}
        return self.root.post(f"/v1/workspaces/{self.home}/keys", body)

    def import_keys(self, number, count=1500):
        keys = [
            {
                "digest": "sha256:" + hashlib.sha256(f"{number} {key}".encode()).hexdigest(),
                "name": "n" * 60,
                "environment": "live",
                "scopes": [],
            }
            for key in range(count)
        ]
        root = self.server.client(self.server.root_token)
        return root.post(f"/v1/workspaces/{self.home}/keys:import", {"items": keys})

    def revoke(self, key, client=None):
        return (client or self.root).post(f"/v1/keys/{key.id}:revoke", {"reason": "leaked"}).status

    def uses_of(self, key):
        return usage_counts(self.expect(self.root.get(f"/v1/keys/{key.id}/usage")))["valid"]


class FullDisk(OnSmallDisk):
    def test_little_space_stops_what_is_new_and_nothing_else(self):
        kept, revoked = self.key(self.home), self.key(self.home)
        self.fill("low")
        self.assertTrue(self.has_reserve())
        refused = self.create()
        problem = self.expect(refused, 507)
        self.assertEqual((problem["code"], problem["rule"]), ("disk_low", "disk_low"))
        self.assertRegex(problem["detail"], r"disk space is free: \d+ MiB\.")
        self.assertEqual(self.import_keys(1, 1).status, 507)
        other = {
            "slug": "other",
            "name": "O",
            "prefix": "o",
            "environments": [{"name": "live", "tag": "live"}],
        }
        self.assertEqual(self.root.post("/v1/workspaces", other).status, 507)
        self.assertEqual(self.root.post("/v1/backups").status, 507)

        ready = self.anonymous.get("/readyz")
        self.assertEqual((ready.status, ready.body), (200, b"ready (disk low)\n"))
        self.assertEqual(self.code(kept.token), "valid")
        self.assertEqual(self.revoke(revoked), 200)
        self.assertEqual(self.code(revoked.token), "revoked")
        self.expect(self.root.post(f"/v1/keys/{kept.id}:rotate", {}))
        self.fill("ok")
        self.assertEqual(self.create().status, 201)

    def test_a_full_disk_still_takes_revocations_and_loses_no_check(self):
        keys = [self.key(self.home) for _ in range(200)]
        # The polling below spends from this quota, and must not use it up.
        exact = self.key(self.home, quota={"limit": 100_000, "window": "1d"})
        leave_free(self.disk, 1)
        eventually(lambda: self.level() == "critical", what="a full disk")
        self.assertFalse((self.disk / "ledger" / "reserve").exists())
        for key in keys[1:]:
            self.assertEqual(self.revoke(key), 200)
        for _ in range(7):
            self.assertEqual(self.code(keys[0].token), "valid")
        # The rest of the room is for changes.
        leave_free(self.disk, 6)
        eventually(
            lambda: self.anonymous.post("/v1/verify", {"token": exact.token}).status == 503,
            what="a check that can't be recorded",
        )
        self.assertEqual(self.uses_of(keys[0]), 0)
        self.fill("ok")
        self.assertEqual(self.code(exact.token), "valid")
        eventually(lambda: self.uses_of(keys[0]) == 7, what="the checks from before")
        eventually(self.has_reserve, what="another reserve")
        self.assertEqual(self.create().status, 201)

    def test_a_kill_at_any_level_loses_nothing_that_was_confirmed(self):
        keys = {level: self.key(self.home) for level in LEVELS}
        for level, key in keys.items():
            with self.subTest(level):
                self.fill(level)
                self.assertEqual(self.revoke(key), 200)
                self.crash()
                self.assertEqual(self.level(), level)
                self.assertEqual(self.code(key.token), "revoked")

    def test_a_start_on_a_full_disk_begins_with_the_reserve(self):
        key = self.key(self.home)
        self.server.kill()
        leave_free(self.disk, 0)
        self.server.start()
        self.connect()
        self.assertEqual(self.level(), "critical")
        self.assertEqual(self.revoke(key), 200)
        self.assertEqual(self.code(key.token), "revoked")

    def test_imports_at_full_speed_are_stopped_before_the_disk_is_full(self):
        keys = [self.key(self.home) for _ in range(50)]
        leave_free(self.disk, 75)
        confirmed, full = [], threading.Event()

        def load(number):
            """Two import, and one checks a key meanwhile; the status that ended it."""
            client, part = self.server.client(), 0
            while number == 2 and not full.is_set():
                if (status := client.post("/v1/verify", {"token": keys[0].token}).status) != 200:
                    return status
            while number < 2 and (status := self.import_keys(f"{number}-{part}").status) == 201:
                confirmed.append(f"{number}-{part}")
                part += 1
            full.set()
            return status

        self.assertEqual(in_threads(3, load), [507, 507, 200])
        self.assertGreater(len(confirmed), 3)
        for key in keys[1:]:
            self.assertEqual(self.revoke(key), 200)
        self.assertGreater(free_bytes(self.disk), 8 * 1024 * 1024)
        self.crash()
        for key in keys[1:]:
            self.assertEqual(self.code(key.token), "revoked")
        self.assertEqual(run("mount", "-o", "remount,size=800m", self.disk).returncode, 0)
        eventually(lambda: self.level() == "ok", what="more space")
        for name in confirmed[:1] + confirmed[-1:]:
            self.assertEqual(self.import_keys(name).status, 409)  # its digests are taken
        self.server.stop()


class SmallDisks(Cluster):
    """Each node has a disk of its own."""

    def __init__(self, test):
        self.test, self.disks = test, {}
        super().__init__(voters=3, arguments=LIMITS)

    def make_node(self):
        node = Node(self.arguments)
        disk = small_disk(self.test, "160m")
        node.data = disk / "ledger"
        self.disks[node] = disk
        return node


class FullDisksOfACluster(unittest.TestCase):
    def test_a_cluster_creates_keys_as_long_as_a_majority_has_room(self):
        cluster = SmallDisks(self)
        self.addCleanup(cluster.close)
        leader = cluster.wait_for_leader()
        environments = [{"name": "live", "tag": "live"}]
        workspace = {"slug": "w", "name": "W", "prefix": "w", "environments": environments}
        self.assertEqual(leader.root().post("/v1/workspaces", workspace).status, 201)

        def create(node):
            body = {"name": "new", "environment": "live", "scopes": []}
            return node.root().post("/v1/workspaces/w/keys", body).status

        def levels():
            disks = [node["disk"] or {"level": "unknown"} for node in leader.status()["nodes"]]
            return sorted(disk["level"] for disk in disks)

        first, second = cluster.followers()
        leave_free(cluster.disks[first], 20)
        eventually(lambda: levels() == ["low", "ok", "ok"], what="a follower's report")
        self.assertEqual(create(first), 201)
        leave_free(cluster.disks[second], 4)
        eventually(lambda: levels() == ["critical", "low", "ok"], what="both reports")
        eventually(lambda: create(leader) == 507, what="a refusal")
        self.assertEqual(create(second), 507)
        leave_free(cluster.disks[first], 100)
        eventually(lambda: create(second) == 201, what="room on a majority")
        for node in leader.status()["nodes"]:
            self.assertRegex(node["version"], r"^\d+\.\d+\.\d+")
            self.assertIsNotNone(node["lastContactAt"])

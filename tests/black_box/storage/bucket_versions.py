"""Tests of versioning and Object Lock, which run against both S3 servers."""

from harness.object_store import ObjectStore
from harness.program import eventually


class VersionedBucket:
    store_type = ObjectStore
    lockable = False

    def store(self):
        return self.store_type.shared().with_new_bucket(self.lockable)

    def setUp(self):
        super().setUp()
        self.bucket.set_versioning("Enabled")

    def prune(self, keep="1ms"):
        """The node may skip verifying a backup so soon after another, which pruning warns of."""
        said = self.backups.take(self.server, "--keep", keep).splitlines(keepends=True)
        return "".join(line for line in said if "the last verified backup" not in line)

    def needed(self):
        newest = self.backups.listed()[-1]
        pieces = set(self.backups.pieces(newest).values())
        return [f"backups/{newest['name']}/manifest", "ledger", *pieces]

    def unneeded(self):
        return {name for name, _ in self.bucket.versions()} - {"newest", *self.needed()}


class VersionTests(VersionedBucket):
    def test_pruning_frees_old_versions_once_it_may_and_says_so_until_then(self):
        self.bucket.put("files/notes", b"mine")
        self.bucket.delete("files/notes")
        self.bucket.allowed = {"ListBucket", "GetObject", "PutObject", "DeleteObject"}
        self.assertIn("s3:GetObjectRetention", self.backups.take(self.server))
        self.bucket.allowed.add("GetObjectRetention")
        for missing in ("ListBucketVersions", "DeleteObjectVersion"):
            self.key(self.home)
            said = self.prune()
            self.assertRegex(said, f"hid 1 backup .*\n.*erased data.*s3:{missing}")
            self.assertNotIn("pruned", said)
            self.assertIn("warn  old versions", self.backups.doctor())
            self.bucket.allowed.add(missing)
        # SeaweedFS 4.18 ends a list early if a page has delete markers, which fails the backup.
        self.bucket.page_size = None if self.store_type is ObjectStore else 5
        said = self.prune()
        self.assertIn("pruned 1 backup", said)
        self.assertNotIn("warning", said)
        self.assertEqual(self.unneeded(), {"files/notes"})
        self.assertIn("ok    old versions", self.backups.doctor())
        self.bring_back()

    def test_an_erased_owner_is_in_no_version_even_if_versioning_is_suspended(self):
        def copies():
            return sum(
                b"Zq8xWv3Kj"
                in self.bucket.store.ask(
                    "GET", self.bucket.prefix + name, query={"versionId": version}
                ).body
                for name, version in self.bucket.versions()
            )

        self.backups.encryption = ["--unencrypted"]
        self.back_up()
        self.key(self.home, owner="Zq8xWv3Kj")
        self.back_up()
        self.assertGreater(copies(), 0)
        self.erase(self.root, "Zq8xWv3Kj")
        eventually(lambda: self.expect(self.root.get("/v1/erasures"))["items"][0]["finished"], 60)
        self.bucket.set_versioning("Suspended")
        self.assertIn("pruned 2 backups", self.prune())
        self.assertEqual((copies(), self.unneeded()), (0, set()))

    def test_a_backup_that_somebody_else_deleted_stays_recoverable(self):
        first, before = self.back_up(), set(self.bucket.versions())
        self.bucket.delete(f"backups/{first['name']}/manifest")
        self.assertIn("delete markers", self.bring_back(status=3)[1])
        self.key(self.home)
        self.assertIn("was deleted early", self.prune("1d"))
        self.assertLessEqual(before, set(self.bucket.versions()))

    def test_a_backup_that_pruning_did_not_see_stays_recoverable(self):
        first = self.back_up()
        self.bucket.delete("newest")
        before = set(self.bucket.versions())
        self.bucket.spoil("omit", name=first["name"])
        self.key(self.home)
        self.assertIn("not listed", self.prune("1d"))
        self.assertLessEqual(before, set(self.bucket.versions()))

    def test_a_policy_that_demands_if_none_match_allows_backups_and_pruning(self):
        self.bucket.demands_if_none_match = True
        first = self.back_up()
        self.key(self.home)
        self.assertNotIn("warning", self.prune())
        self.assertEqual(self.bucket.get("newest").decode(), first["name"])
        self.assertEqual(self.unneeded(), set())
        self.bring_back()


class LockTests(VersionedBucket):
    lockable = True

    def test_a_held_version_stays_hidden_and_is_freed_after_its_release(self):
        self.back_up()
        manifest, version = self.bucket.versions()[0]
        self.bucket.set_legal_hold(manifest, version, "ON")
        self.assertIn("1 remains", self.prune())
        self.assertEqual((self.unneeded(), len(self.backups.listed())), ({manifest}, 1))
        self.bucket.set_legal_hold(manifest, version, "OFF")
        self.assertNotIn("warning", self.prune())
        self.assertEqual(self.unneeded(), set())

    def test_reused_pieces_are_locked_as_long_as_the_backup(self):
        self.back_up()
        self.bucket.lock_new_versions("COMPLIANCE")
        self.bucket.allowed.remove("PutObjectRetention")
        self.assertIn("s3:PutObjectRetention", self.backups.take(self.server))
        self.assertIn("warn  backup lock", self.backups.doctor())
        self.bucket.allowed.add("PutObjectRetention")
        for days in (1, 3, 2):
            self.bucket.lock_new_versions("COMPLIANCE", days)
            self.assertNotIn("warning", self.backups.take(self.server))
            manifest, *others = map(self.bucket.locked_until, self.needed())
            self.assertGreaterEqual(min(others), manifest)
        self.assertRegex(self.backups.doctor(), "ok    backup lock +until")

    def test_later_backups_neither_read_nor_extend_the_same_locks(self):
        self.back_up()
        self.bucket.lock_new_versions("COMPLIANCE")
        piece = self.backups.pieces(self.back_up())["log.vkey"]
        self.bucket.calls.clear()
        with self.bucket.holding("PUT", "manifest", after=2) as arrived:
            child = self.backups.start(self.server, "--every", "1s")
            eventually(arrived.is_set, 60, "the third backup")
            child.end()
        self.assertEqual([call.method for call in self.bucket.calls if call.name == piece], ["GET"])

    def test_governance_mode_is_not_bypassed_although_the_credentials_could(self):
        self.bucket.lock_new_versions("GOVERNANCE")
        self.back_up()
        before = set(self.bucket.versions())
        self.bucket.lock_new_versions("COMPLIANCE", 2)
        self.assertRegex(self.prune(), "(?s)hid 1 backup.*only in governance mode.*are locked")
        self.assertLessEqual(before, set(self.bucket.versions()))
        self.bring_back()

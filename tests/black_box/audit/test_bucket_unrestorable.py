"""A backup that can't be restored never takes the place of good ones in a bucket."""

from storage.backups import INTEGRITY
from storage.bucket_backups import BucketBackups

from audit.test_unrestorable_backups import FLAW, ForgedCase


class Bucket(ForgedCase):
    def test_it_is_reported_is_not_counted_and_prunes_nothing(self):
        backups = BucketBackups(self)
        backups.take(self.server)
        server = self.serve(self.stored(is_forged=True))
        self.assertIn(FLAW, backups.take(server, "--keep", "1ms", status=INTEGRITY))
        self.assert_not_counted(server)
        good, bad = backups.listed()
        self.assertEqual((good["unrestorable"], bad["unrestorable"]), (False, True))
        self.assertEqual((good["verified"], bad["verified"]), (True, False))
        refused = backups.restore(self.place("refused"), status=INTEGRITY)
        self.assertIn(f"--backup {good['name']}", refused)
        backups.restore(self.place("restored"), "--backup", good["name"])

        said = backups.take(self.server, "--no-verify", "--keep", "1ms")
        self.assertIn("is unverified", said)
        self.assertIn(f"deleted the last verified backup, {good['name']}", said)
        self.assertEqual([name for name in backups.bucket.objects() if bad["name"] in name], [])
        (skipped,) = backups.listed()
        self.assertEqual((skipped["verified"], skipped["unrestorable"]), (False, False))

        # Earlier releases stored the manifest without metadata.
        manifest = f"backups/{skipped['name']}/manifest"
        backups.bucket.put(manifest, backups.bucket.get(manifest))
        self.assertIsNone(backups.listed()[0]["verified"])
        self.assertNotIn("last verified", backups.take(self.server, "--no-verify", "--keep", "1ms"))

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
        refused = backups.restore(self.place("refused"), status=INTEGRITY)
        self.assertIn(f"--backup {good['name']}", refused)
        backups.restore(self.place("restored"), "--backup", good["name"])

        self.assertIn("is unverified", backups.take(self.server, "--no-verify", "--keep", "1ms"))
        self.assertEqual([name for name in backups.bucket.objects() if bad["name"] in name], [])

    def test_unverified_backups_do_not_displace_the_last_verified_one(self):
        backups = BucketBackups(self)
        backups.take(self.server)
        (good,) = backups.listed()
        forged = self.serve(self.stored(is_forged=True))
        for _ in range(2):
            said = backups.take(forged, "--no-verify", "--keep", "1ms")
            self.assertRegex(said, f"kept the last verified backup .*{good['name']}")
        spared, newest = backups.listed()
        self.assertEqual(spared, good)
        self.assertEqual(
            {name for name in backups.bucket.objects() if name.startswith("files/")},
            {*backups.pieces(good).values(), *backups.pieces(newest).values()},
        )
        backups.restore(self.place("spared"), "--backup", good["name"])

        self.assertIn("pruned 2 backups", backups.take(self.server, "--keep", "1ms"))
        self.assertEqual(sum(name.startswith("backups/") for name in backups.bucket.objects()), 1)

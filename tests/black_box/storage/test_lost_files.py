"""A small file beside the ledger is lost: there is a way on, and it says what can't be proved."""

import re
import shutil

from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program
from harness.restorable import recorded_losses

from storage.backups import CONFLICT, INTEGRITY, SUCCESS, BackupCase


class LostFiles(BackupCase):
    """Each test has a server of its own."""

    def setUp(self):
        type(self).setUpClass()
        self.data = self.server.data
        self.kept_key = self.key(self.workspace())
        self.vkey = self.root.get("/v1/ledger/key").body.decode().strip()
        self.server.stop()

    def done(self, *arguments, status=SUCCESS):
        result = run_program(*arguments, "--data", self.data)
        self.assertEqual(result.returncode, status, result)
        return result.stdout + result.stderr

    def refused_start(self):
        self.server.spawn()
        self.assertEqual(self.server.child.wait(), INTEGRITY)
        return self.server.log_tail()

    def assert_serves(self):
        self.server.start()
        self.connect()
        self.assertEqual(self.root.get("/readyz").status, 200)
        self.assertEqual(self.code(self.kept_key.token), "valid")
        self.key(self.workspace())
        self.server.stop()
        self.done("audit", "verify", "--derived")

    def test_a_lost_signing_key_ends_the_log_and_not_the_ledger(self):
        old_checkpoint = shutil.copy(self.data / "checkpoint", self.place("checkpoint"))
        (self.data / "log.key").unlink()
        self.assertIn("recover --lost-log-key", self.refused_start())
        self.assertIn("recover --lost-log-key", self.done("doctor", status=1))
        self.assertIn("--lost-log-key", self.done("recover", "--before-damage", status=CONFLICT))
        self.assertIn("--lost-log-key", self.done("audit", "rotate-key", status=INTEGRITY))
        self.done("audit", "verify", status=INTEGRITY)
        self.done("audit", "verify", "--key", self.vkey)
        backup = self.place("backup")
        self.done("backup", "--to", backup)
        self.assertEqual((backup / "log.vkey").read_text().strip(), self.vkey)

        said = self.done("recover", "--lost-log-key", "--origin", "keys.example/next")
        self.assertIn("tell auditors", said)
        self.assertEqual(recorded_losses(self.data), [])
        new = re.search(r"^keys\.example/next\+\S+$", said, re.MULTILINE)[0]
        self.assert_serves()
        self.done(
            "audit", "verify", "--key", new, "--key", self.vkey, "--checkpoint", old_checkpoint
        )
        self.server.start()
        self.connect()
        (stated,) = self.root.get("/v1/events?type=LogKeyRotated").json["items"]
        self.assertEqual(stated["data"], {"before": self.vkey, "after": new})
        self.assertIn("lost", stated["reason"])
        self.assertEqual(stated["requestId"], "nothing-lost")
        self.server.stop()
        self.done("recover", "--lost-log-key", status=CONFLICT)

    def test_without_its_public_half_too_the_ledger_goes_on(self):
        """As where an earlier program has served it last."""
        for name in ("log.key", "log.key.pub"):
            (self.data / name).unlink()
        said = self.done("backup", "--to", self.place("backup"), status=INTEGRITY)
        self.assertIn("copy log.vkey there from a backup", said)
        shutil.copytree(self.data, self.place("copy"))
        self.assertIn(self.vkey.split("+")[0], self.done("recover", "--lost-log-key"))
        self.assert_serves()
        shutil.rmtree(self.data)
        shutil.copytree(self.place("copy"), self.data)
        self.done("recover", "--force-new-cluster")
        self.assert_serves()

    def test_without_a_checkpoint_too_it_says_what_is_not_proved(self):
        for name in ("log.key", "checkpoint"):
            (self.data / name).unlink()
        self.assertIn("--lost-log-key", self.done("recover", "--lost-checkpoint", status=CONFLICT))
        self.assertIn("NOT PROVED", self.done("recover", "--lost-log-key"))
        self.assertEqual([cause for cause, _ in recorded_losses(self.data)], ["recovery"])
        self.assert_serves()

    def test_a_signing_key_that_is_none_is_replaced_once_it_is_moved_away(self):
        (self.data / "log.key").write_text("nothing\n")
        self.assertIn("move this file away", self.refused_start())
        self.assertIn("move this file away", self.done("doctor", status=1))
        (self.data / "log.key").rename(self.place("aside"))
        self.done("recover", "--lost-log-key")
        self.assert_serves()

    def test_a_lost_checkpoint_is_signed_anew_and_the_ledger_says_so(self):
        kept = shutil.copy(self.data / "checkpoint", self.place("kept"))
        (self.data / "checkpoint").unlink()
        self.assertIn("--lost-checkpoint", self.done("doctor", status=1))
        self.assertIn("--lost-checkpoint", self.done("recover", "--before-damage", status=CONFLICT))
        self.server.start()
        self.connect()
        self.assertEqual(self.root.get("/readyz").status, 503)
        self.assertIn("--lost-checkpoint", self.root.get("/livez").header("X-Ledger-Quarantine"))
        self.server.stop()

        said = self.done("recover", "--lost-checkpoint")
        self.assertIn("NOT PROVED", said)
        self.assertEqual([cause for cause, _ in recorded_losses(self.data)], ["recovery"])
        self.assert_serves()
        self.done("audit", "verify", "--checkpoint", kept)
        self.server.start()
        self.connect()
        self.assertEqual(self.root.get("/v1/ledger/key").body.decode().strip(), self.vkey)
        (stated,) = self.root.get("/v1/events?type=LogKeyRotated").json["items"]
        self.assertEqual(stated["data"], {"before": self.vkey, "after": self.vkey})
        self.assertIn("checkpoint was lost", stated["reason"])
        self.server.stop()
        refused = self.done("recover", "--lost-checkpoint", status=CONFLICT)
        self.assertIn("matches the ledger; start the server", refused)

    def test_a_ledger_that_was_cut_is_not_signed_anew_where_a_kept_checkpoint_tells(self):
        yesterday = self.place("yesterday")
        shutil.copytree(self.data / "ledger", yesterday)
        self.assert_serves()
        kept = (self.data / "checkpoint").rename(self.place("kept"))
        shutil.rmtree(self.data / "ledger")
        shutil.copytree(yesterday, self.data / "ledger")
        recover = ("recover", "--lost-checkpoint")
        self.assertIn("only", self.done(*recover, "--checkpoint", kept, status=INTEGRITY))
        self.assertFalse((self.data / "checkpoint").exists())
        other = self.done(*recover, "--origin", "keys.example/next")
        self.assertIn("a separate ledger", other)
        self.assert_serves()

    def test_a_replaced_signing_key_is_named_and_never_signs_again(self):
        current, leaked = self.data / "log.key", self.place("leaked.key")
        shutil.copy(current, leaked)
        self.done("audit", "rotate-key", "--overlap", "0s")
        self.assert_serves()
        kept = current.rename(self.place("current.key"))
        shutil.copy(leaked, current)
        for said in (
            self.refused_start(),
            self.done("doctor", status=1),
            self.done("recover", "--lost-checkpoint", status=CONFLICT),
            self.done("recover", "--lost-log-key", status=CONFLICT),
        ):
            self.assertIn("this signing key was replaced (event LogKeyRotated)", said)
            self.assertIn("copy the current log.key", said)
            self.assertNotIn("recover --lost-checkpoint", said)
        shutil.copy(kept, current)
        self.assert_serves()

    def test_an_older_copy_of_the_checkpoint_is_no_dead_end(self):
        older = shutil.copy(self.data / "checkpoint", self.place("older"))
        self.assert_serves()
        shutil.copy(older, self.data / "checkpoint")
        self.done("recover", "--lost-checkpoint")
        self.assertEqual((self.data / "checkpoint.before").read_bytes(), older.read_bytes())
        self.assert_serves()


class LostInCluster(ClusterCase):
    def test_a_node_gets_its_signing_key_back_from_the_others(self):
        node = self.cluster.followers()[0]
        node.stop()
        key = node.data / "log.key"
        before = key.read_bytes()
        key.unlink()
        refused = run_program("recover", "--lost-log-key", "--data", node.data)
        self.assertEqual(refused.returncode, CONFLICT, refused)
        self.assertIn("receives the key from them", refused.stderr)
        self.assertIn("from the others", run_program("doctor", "--data", node.data).stdout)
        node.start()
        eventually(key.exists, 20, "the key of the others")
        self.assertEqual(key.read_bytes(), before)
        self.assertEqual(key.stat().st_mode & 0o777, 0o600)
        eventually(lambda: self.cluster.has(3), 20)
        self.workspace(node)

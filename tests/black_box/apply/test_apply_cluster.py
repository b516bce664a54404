"""`keyledger apply` through a follower, and what its events mean to other nodes and auditors."""

import json

from audit.auditor import run_script
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.terminal import UNAVAILABLE

from apply.apply_case import UNCHANGED


class Follower(ClusterCase):
    arguments = ALLOW_LOOPBACK

    def cli(self, *arguments, status=0, text_in=None):
        token = {"KEYLEDGER_TOKEN": self.cluster.token}
        done = run_program(*arguments, environment=token, text_in=text_in)
        self.assertEqual(done.returncode, status, done)
        return done.stdout

    def apply(self, node, content, status=0):
        flags = "--url", f"http://{node.address}", "--secrets-to", node.directory / "secrets"
        text = json.dumps(content)
        return self.cli("apply", "--file", "-", "--yes", *flags, status=status, text_in=text)

    def test_it_applies_until_it_is_cut_off_and_its_ledger_verifies(self):
        leader = self.cluster.wait_for_leader()
        first, second = self.cluster.followers()
        live = {"name": "live", "tag": "live"}
        shop = {"slug": "shop", "name": "Shop", "prefix": "sh", "environments": [live]}
        hook = {"name": "billing", "url": self.enterContext(Receiver()).url}
        content = {
            "workspaces": [shop],
            "edgeGroups": [{"name": "eu", "workspaces": ["shop"]}],
            "webhooks": [hook],
            "retention": {"details": "90d"},
        }
        self.assertIn("created webhook billing", self.apply(first, content))
        shop["errors"], hook["headers"] = {"body": {"data": None}}, {"X-A": "a"}
        self.assertIn("changed webhook billing", self.apply(second, content))
        self.assertEqual(self.apply(first, content), UNCHANGED)

        # An export ends at the newest checkpoint, and a leader that hands over signs no last one.
        def signed_size():
            return int((leader.data / "checkpoint").read_text().split("\n")[1])

        written = int(first.root().get("/v1/webhooks").headers["X-Ledger-Seq"])
        eventually(lambda: signed_size() > written, 20, "a checkpoint")
        leader.stop()
        self.cluster.wait_for_leader(other_than=leader)
        self.cluster.wait_until_applied()
        self.assertEqual(self.apply(first, content), UNCHANGED)
        (follower,) = self.cluster.followers()
        self.cluster.wait_for_leader().kill()
        self.apply(follower, {"workspaces": [shop]}, status=UNAVAILABLE)

        export = leader.directory / "export"
        self.cli("audit", "export", "--data", leader.data, "--format", "tiles", "--to", export)
        entries = (path for path in (export / "tile/entries").rglob("*") if path.is_file())
        self.assertTrue(any(b"billing" in path.read_bytes() for path in entries))
        self.cli("audit", "verify", "--data", leader.data, "--derived")
        self.cli("audit", "verify", "--file", export)
        verdict = run_script(export)
        self.assertEqual((verdict.returncode, verdict.stdout[:9]), (0, "verified:"), verdict)

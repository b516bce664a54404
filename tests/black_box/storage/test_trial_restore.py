"""A trial copy leaves alone what belongs to the real ledger, even with the same configuration."""

import select
import socket

from audit.witness import Witness
from harness.cluster import Cluster
from harness.program import eventually, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver

from storage.backups import CONFLICT, INTEGRITY, BackupCase


class Trial(BackupCase):
    def test_only_a_real_restore_calls_receivers_and_witnesses(self):
        receiver, witness = self.enterContext(Receiver()), Witness()
        self.addCleanup(witness.stop)
        self.server.arguments += ALLOW_LOOPBACK
        self.restart()
        key = self.key(self.workspace())
        hook = self.expect(self.root.post("/v1/webhooks", {"url": receiver.url}), 201)
        backup, copy = self.place("backup"), self.place("checkpoint")
        self.take(backup)
        production = [*ALLOW_LOOPBACK, "--signing-key", self.log_key, "--checkpoint-copy", copy]
        production += ["--witness", witness.setting, "--witness-interval", "100ms"]

        def revoke_in(name, *flags):
            self.restore(backup, self.place(name), "--log-key", self.log_key, *flags)
            server = self.serve(self.place(name), *production, "--witness-quorum", "1")
            root = server.client(server.root_token)
            seq = self.expect(root.post(f"/v1/keys/{key.id}:revoke"))["seq"]
            # Where the witness counts, a receipt needs its signature.
            eventually(lambda: root.get(f"/v1/ledger/receipts/{seq}").status == 200, 10)
            return server, root

        trial, root = revoke_in("trial", "--trial")
        self.expect(root.post(f"/v1/webhooks/{hook['id']}:rotate", {}))
        attempt = self.expect(root.post(f"/v1/webhooks/{hook['id']}:test"))
        self.assertIn("trial copy", attempt["cause"])
        trial.stop()
        self.assertEqual((receiver.messages(), witness.statuses, copy.exists()), ([], [], False))
        self.assertNotIn(self.log_key.read_text(), (trial.data / "log.key").read_text())

        revoke_in("real")
        self.assertTrue(receiver.wait_for(1)[0].is_signed_with(hook["secret"]))
        self.assertTrue(witness.statuses and copy.exists())

    def test_a_trial_copy_of_a_cluster_calls_none_of_its_nodes(self):
        cluster = Cluster(1, 1)
        self.addCleanup(cluster.close)
        listeners = []
        for node in reversed(cluster.nodes):
            node.stop()
        for node in cluster.nodes:
            for address in (node.peer, node.address):
                host, port = address.split(":")
                listeners.append(self.enterContext(socket.create_server((host, int(port)))))
        backup, trial = self.place("backup"), cluster.make_node()
        self.addCleanup(trial.close)
        made = run_program("backup", "--data", cluster.nodes[0].data, "--to", backup)
        self.assertEqual(made.returncode, 0, made)
        self.restore(backup, trial.data, "--trial")
        trial.join(cluster.nodes[0], cluster.token)
        cluster.wait_until_applied(trial)
        trial.stop()
        self.assertEqual(select.select(listeners, [], [], 0)[0], [])

    def test_a_trial_succeeds_although_a_key_has_got_another_owner_since(self):
        key, backup = self.key(self.workspace(), owner="ada"), self.place("backup")
        self.take(backup)
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"owner": "bo"}))
        flags = ("--log-key", self.server.data / "log.key")
        self.restore(backup, self.place("real"), *flags, status=CONFLICT)
        done = self.restore(backup, self.place("trial"), *flags, "--trial")
        self.assertIn(f"key {key.id}: owner", done.stdout)

    def test_a_trial_finds_that_the_saved_signing_key_is_wrong(self):
        backup, other = self.place("backup"), self.place("other")
        self.take(backup)
        self.assertEqual(run_program("init", "--data", other).returncode, 0)
        flags = ("--trial", "--log-key", other / "log.key")
        refused = self.restore(backup, self.place("trial"), *flags, status=INTEGRITY)
        self.assertIn("is not the key that signed", refused.stderr)

"""Helm keeps the ledger's claim, against a real API server on loopback. No pod runs."""

from __future__ import annotations

import json
import os
import pathlib
import secrets
import shutil
import socket
import subprocess
import tempfile
import unittest

from system import PROGRAM_SECONDS, ROOT, System

CHART = "tools/packaging/chart"
RELEASED = ("ff156c8", "48c2894")
FINISHED = {
    "startTime": "2026-01-01T00:00:00Z",
    "completionTime": "2026-01-01T00:00:01Z",
    "succeeded": 1,
    "conditions": [{"type": name, "status": "True"} for name in ("SuccessCriteriaMet", "Complete")],
}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


@unittest.skipUnless(
    all(map(shutil.which, ("etcd", "helm", "kube-apiserver", "kubectl"))),
    "etcd, Helm or Kubernetes is missing",
)
class ChartUpgrade(unittest.TestCase):
    def setUp(self) -> None:
        self.place = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.place)}
        store, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
        port, token = free_port(), secrets.token_hex()
        self.shell(f"""
            openssl genrsa -out accounts.key 2048
            echo {token},admin,admin,system:masters >tokens.csv
            kubectl config set-cluster test --server https://127.0.0.1:{port} \
                --insecure-skip-tls-verify
            kubectl config set-credentials test --token {token}
            kubectl config set-context test --cluster test --user test
            kubectl config use-context test""")
        self.start(f"""etcd --listen-client-urls {store} --advertise-client-urls {store}
            --listen-peer-urls {peers}""")
        self.start(f"""kube-apiserver --etcd-servers {store} --cert-dir certificates
            --bind-address 127.0.0.1 --secure-port {port} --advertise-address 127.0.0.1
            --endpoint-reconciler-type none --token-auth-file tokens.csv
            --service-cluster-ip-range 10.96.0.0/16 --service-account-issuer https://test
            --service-account-signing-key-file accounts.key
            --service-account-key-file accounts.key""")
        self.wait_for("kubectl get --raw /readyz")

    def start(self, command: str) -> subprocess.Popen[bytes]:
        quiet = subprocess.DEVNULL
        process = subprocess.Popen(
            command.split(), cwd=self.place, env=self.environment, stdout=quiet, stderr=quiet
        )
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def shell(self, script: str) -> str:
        result = subprocess.run(
            ["bash", "-euc", script],
            cwd=self.place,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=PROGRAM_SECONDS,
        )
        self.assertEqual(result.returncode, 0, f"{script}\n{result.stderr}")
        return result.stdout

    def wait_for(self, command: str) -> None:
        System.wait_for(lambda: self.start(command).wait() == 0, command, PROGRAM_SECONDS)

    def claim(self, namespace: str) -> str:
        shown = self.shell(f"kubectl -n {namespace} get pvc data-keys-0 -o json")
        metadata = json.loads(shown)["metadata"]
        self.assertNotIn("deletionTimestamp", metadata)
        return str(metadata["uid"])

    def install(self, namespace: str, chart: str) -> str:
        """Acts as the job controller. Returns the claim, which must exist before the job ends."""
        helm = self.start(f"helm -n {namespace} upgrade --install --create-namespace keys {chart}")
        self.wait_for(f"kubectl -n {namespace} get job keys-init")
        claim, patch = self.claim(namespace), json.dumps({"status": FINISHED})
        self.shell(f"kubectl -n {namespace} patch job keys-init --subresource status -p '{patch}'")
        self.assertEqual(helm.wait(PROGRAM_SECONDS), 0)
        return claim

    def test_the_claim_survives_an_upgrade_a_rollback_and_a_failed_installation(self) -> None:
        shutil.copytree(ROOT / CHART, self.place / "today")
        for commit in RELEASED:
            self.shell(f"git -C '{ROOT}' archive --prefix={commit}/ {commit}:{CHART} | tar x")
        for first in (*RELEASED, "today"):
            with self.subTest(first):
                claim, helm = self.install(first, f"./{first}"), f"helm -n {first}"
                for step in ("upgrade keys ./today --reuse-values", "rollback keys", "delete keys"):
                    self.shell(f"{helm} {step}")
                    self.assertEqual(self.claim(first), claim)
                self.shell(f"! {helm} install keys ./today --timeout 1s")  # the job never ends
                self.shell(f"kubectl -n {first} delete job keys-init")
                self.assertEqual(self.install(first, "./today"), claim)

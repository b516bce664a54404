"""The chart on Kubernetes itself: three nodes, from a first installation that fails to a second
one that finds the ledger of the first."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from system import HERE, PROGRAM_SECONDS, ROOT, ROOTS, System, package

NODES = 3
SECRETS = """
new="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
openssl req -x509 $new -days 30 -subj /CN=authority \
    -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt
openssl req -x509 $new -days 30 -subj /CN=node -CA ca.crt -CAkey ca.key \
    -addext basicConstraints=CA:FALSE -keyout tls.key -out tls.crt -addext \
    subjectAltName=DNS:keys.default.svc,DNS:*.keys-peers.default.svc,DNS:localhost
kubectl create secret generic keyledger-nodes --type=kubernetes.io/tls \
    --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
"""
VOLUME = """
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-%(number)s}
spec:
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  local: {path: %(folder)s}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [
    {key: kubernetes.io/hostname, operator: In, values: [machine]}]}]}}
---
"""
# Its own program and key, through a port of the Service.
CLIENT = """
kubectl port-forward service/keys 8470 >forwarded &
trap "kill $!" EXIT
until grep -q Forwarding forwarded; do sleep 0.1; done
export KEYLEDGER_URL=https://localhost:8470 KEYLEDGER_CA=ca.crt KEYLEDGER_TOKEN=$(cat root.key)
"""
CHART = f"""{ROOT}/tools/packaging/chart --set image.tag=$TAG --set resources.requests.cpu=100m \
    --set resources.requests.memory=100Mi"""
ROLLED_OUT = f"kubectl rollout status statefulset/keys --timeout {PROGRAM_SECONDS}s"


@unittest.skipUnless(
    shutil.which("kubelet") and shutil.which("helm"), "there is no kubelet, or no helm"
)
class Kubernetes(unittest.TestCase):
    def setUp(self) -> None:
        self.place = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-kubernetes-", dir=ROOTS))
        self.addCleanup(shutil.rmtree, self.place)
        (self.place / "images").mkdir()
        archive = package("-image.tar")
        (self.place / "images" / archive.name).symlink_to(archive)
        self.make_pause_image()
        log = (self.place / "console.log").open("wb")
        self.addCleanup(log.close)
        self.first = subprocess.Popen(
            [HERE / "kubernetes.sh", self.place], stdout=log, stderr=log, stdin=subprocess.DEVNULL
        )
        self.addCleanup(System.end, self.first)
        System.wait_for((self.place / "ready").exists, "Kubernetes", PROGRAM_SECONDS)

    def make_pause_image(self) -> None:
        """What holds the namespaces of a pod."""
        source = "#include <unistd.h>\nint main(void) { for (;;) pause(); }\n"
        subprocess.run(
            """
            gcc -static -x c -o pause -
            umoci init --layout pause.oci
            umoci new --image pause.oci:1
            umoci insert --image pause.oci:1 pause /pause
            umoci config --image pause.oci:1 --config.entrypoint /pause
            skopeo --insecure-policy copy --quiet oci:pause.oci:1 \
                docker-archive:images/pause.tar:localhost/pause:1
            """,
            shell=True,
            input=source,
            text=True,
            check=True,
            cwd=self.place,
        )

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        """Runs it on the machine of the cluster."""
        children = pathlib.Path(f"/proc/{self.first.pid}/task/{self.first.pid}/children")
        inside = children.read_text().split()[0]
        tag = package("-image.tar").name.removeprefix("keyledger-").removesuffix("-image.tar")
        return subprocess.run(
            ["nsenter", f"--target={inside}", "--mount", "--pid", "--net", f"--wdns={self.place}"]
            + ["bash", "-euc", script],
            env=os.environ | {"KUBECONFIG": "kubeconfig", "TAG": tag.replace("+", "-")},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=PROGRAM_SECONDS,
        )

    def run_there(self, script: str) -> str:
        result = self.attempt(script)
        self.assertEqual(result.returncode, 0, f"{script}\n{result.stdout}\n{result.stderr}")
        return result.stdout

    def test_three_nodes(self) -> None:
        for number in range(NODES):
            folder = self.place / f"volume-{number}"
            folder.mkdir()
            with (self.place / "volumes.yaml").open("a") as file:
                file.write(VOLUME % {"number": number, "folder": folder})
        self.run_there("kubectl apply -f volumes.yaml" + SECRETS)

        # The root key is missing. What was made until then must not be in the way later.
        self.assertNotEqual(self.attempt(f"helm install keys {CHART} --timeout 5s").returncode, 0)
        program = self.place / "program"
        program.mkdir()
        archive = package("-linux-*.tar.gz")
        subprocess.run(["tar", "-xzf", archive, "-C", program, "--strip-components=1"], check=True)
        self.run_there(
            "program/bin/keyledger tokens generate >root.key;"
            "kubectl create secret generic keyledger-root-key --from-file=root.key"
        )
        self.run_there(f"helm upgrade --install keys {CHART}; {ROLLED_OUT}")
        self.assertEqual(self.live_nodes(), NODES)

        self.run_there(f"kubectl delete pod keys-0 keys-1 keys-2; {ROLLED_OUT}")
        self.assertEqual(self.live_nodes(), NODES)

        self.run_there("helm uninstall keys --wait; kubectl wait --for=delete pod --all")
        self.run_there(f"helm install keys {CHART}; {ROLLED_OUT}")
        self.assertEqual(self.live_nodes(), NODES)

    def live_nodes(self) -> int:
        """By who has the key of the first installation."""
        said = self.run_there(f"{CLIENT} program/bin/keyledger cluster status -o json")
        return said.count('"live": true')


if __name__ == "__main__":
    unittest.main()

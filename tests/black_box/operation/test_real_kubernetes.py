"""Workload tokens and the chart, against a real API server. Most tests act as its controllers."""

import contextlib
import json
import re
import shlex
import shutil
import unittest

from harness.cases import numbers
from harness.cluster import Cluster, quick_election
from harness.identity_provider import AUDIENCE, SERVE_FLAGS
from harness.kubernetes import SECONDS, Kubernetes
from harness.program import BINARY, ROOT, HarnessError, eventually
from harness.terminal import NOT_AUTHORISED, TerminalCase

CHART = "tools/packaging/chart"
RELEASED = ("ff156c8", "48c2894", "6b93a22", "b31b9bd", "f775452c")
WITH_EDGES = RELEASED[1:]
SIX_EDGES = "--set edges.enabled=true,edges.verifierKey=example+01234567+AAAA,edges.replicas=6"
AUTOSCALING = "--set edges.autoscaling.enabled=true"
PODS = ("keys-0", "keys-1", "keys-2")
FINISHED = {
    "startTime": "2026-01-01T00:00:00Z",
    "completionTime": "2026-01-01T00:00:01Z",
    "succeeded": 1,
    "conditions": [{"type": name, "status": "True"} for name in ("SuccessCriteriaMet", "Complete")],
}
STORAGE_CLASS = """
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/disks
allowVolumeExpansion: true
"""

kubernetes = Kubernetes()
shell = kubernetes.shell


def setUpModule():
    unittest.addModuleCleanup(kubernetes.close)
    kubernetes.start()
    shell("kubectl create -f -", STORAGE_CLASS)
    shutil.copytree(ROOT / CHART, kubernetes.home / "today")
    for commit in RELEASED:
        shell(f"git -C '{ROOT}' archive --prefix={commit}/ {commit}:{CHART} | tar x")


def from_manual(page, start):
    return re.search(f"`({start}[^`]*)`", (ROOT / "docs" / page).read_text())[1]


def new_namespace():
    name = f"test-{next(numbers)}"
    shell(f"kubectl create ns {name}; kubectl config set-context test --namespace {name}")
    return name


def get(name):
    return json.loads(shell(f"kubectl get {name} -o json"))


def set_status(name, status):
    shell(f"kubectl patch {name} --subresource status -p '{json.dumps({'status': status})}'")


class Workloads(TerminalCase):
    @classmethod
    def setUpClass(cls):
        cls.arguments = (*SERVE_FLAGS, "--identity-ca", kubernetes.authority)
        super().setUpClass()

    def trust(self, **more):
        self.expect(self.root.put("/v1/identity", {"issuers": [{"issuer": kubernetes.url} | more]}))

    def check_exchanges(self):
        self.cli("identity", "test")
        claims = {"sub": f"system:serviceaccount:{new_namespace()}:deploy"}
        shell("kubectl create serviceaccount deploy; kubectl create serviceaccount other")
        trust = {"issuer": kubernetes.url, "audience": AUDIENCE, "claims": claims}
        body = {"name": "pod", "role": "support", "trust": trust}
        workload = self.expect(self.root.post("/v1/workloads", body), 201)["id"]
        pod = {
            "KEYLEDGER_TOKEN": "",
            "KEYLEDGER_WORKLOAD": workload,
            "KEYLEDGER_IDENTITY_TOKEN_FILE": str(kubernetes.home / "token"),
            "XDG_STATE_HOME": str(kubernetes.home),
        }
        for request, status, shown in (
            (f"deploy --audience {AUDIENCE}", 0, workload),
            (f"other --audience {AUDIENCE}", NOT_AUTHORISED, "claim_mismatch:"),
            ("deploy", NOT_AUTHORISED, "audience:"),
        ):
            shell(f"kubectl create token {request} >token")
            result = self.cli("whoami", environment=pod, status=status)
            self.assertIn(shown, result.stdout + result.stderr)

    def test_a_token_is_exchanged_with_fetched_keys(self):
        self.trust()
        self.assertIn("answered 403", self.cli("identity", "test", status=1).stdout)
        shell(from_manual("administer/workloads.md", "kubectl create clusterrolebinding"))
        kubernetes.wait_for("kubectl get --raw /openid/v1/jwks --as system:anonymous")
        self.check_exchanges()

    def test_a_token_is_exchanged_with_pasted_keys(self):
        keys = shell(from_manual("administer/workloads.md", "kubectl get --raw"))
        self.trust(jwks=json.loads(keys))
        self.check_exchanges()


def manuals_block(word):
    page = (ROOT / "docs/operate/containers.md").read_text()
    (block,) = (one for one in re.findall("(?s)```sh norun\n(.*?)```", page) if word in one)
    return block.replace(CHART, "./today")


def post(pod, action, body):
    path = f"/api/v1/namespaces/{get(f'pod/{pod}')['metadata']['namespace']}/pods/{pod}/{action}"
    shell(f"kubectl create --raw {path} -f -", json.dumps(body | {"metadata": {"name": pod}}))


class Controllers(unittest.TestCase):
    """Kubernetes' own controllers restart, evict and list the pods. The tests are the kubelet."""

    @classmethod
    def setUpClass(cls):
        names = ("statefulset", "disruption", "endpointslice", "serviceaccount")
        cls.enterClassContext(kubernetes.controllers(*names))
        shell("kubectl create -f -", "apiVersion: v1\nkind: Node\nmetadata: {name: machine}")

    def install(self, chart, flags=""):
        new_namespace()
        self.assertNotIn("WARNING", shell(f"helm install keys ./{chart} --no-hooks {flags}"))
        kubernetes.wait_for(f"kubectl get pods {' '.join(PODS)}")
        for pod in PODS:
            post(pod, "binding", {"target": {"name": "machine"}})

    def set_ready(self, *are_ready):
        for number, is_ready in enumerate(are_ready):
            conditions = [{"type": "Ready", "status": str(is_ready)}]
            address = f"192.0.2.{number + 1}"  # nothing connects to it
            status = {"phase": "Running", "podIP": address, "conditions": conditions}
            set_status(f"pod/{PODS[number]}", status)

        def counts():
            nodes, budget = (one["status"] for one in get("statefulset/keys pdb/keys")["items"])
            return {nodes.get("readyReplicas", 0), budget["currentHealthy"], len(self.in_service())}

        eventually(lambda: counts() == {sum(are_ready)}, SECONDS, "the controllers' counts")

    def probe(self, nodes):
        """Sends each pod's readiness probe to a real node."""

        def passes(pod, node):
            path = pod["spec"]["containers"][0]["readinessProbe"]["httpGet"]["path"]
            return bool(node.is_running()) and node.client().get(path).status == 200

        self.set_ready(*map(passes, get("pods")["items"], nodes, strict=False))

    def in_service(self):
        slices = get("endpointslices -l kubernetes.io/service-name=keys")["items"]
        endpoints = (one for part in slices for one in part["endpoints"] or ())
        return [one["targetRef"]["name"] for one in endpoints if one["conditions"]["ready"]]

    def upgrade(self, flags):
        return shell(f"helm upgrade keys ./today --reuse-values {flags}")

    def terminating(self):
        """The controller notes that it has seen a change only after acting on it."""

        def is_seen():
            nodes = get("statefulset/keys")
            return nodes["status"]["observedGeneration"] == nodes["metadata"]["generation"]

        eventually(is_seen, SECONDS, "the controller's reaction")
        pods = (one["metadata"] for one in get("pods")["items"])
        return [one["name"] for one in pods if "deletionTimestamp" in one]

    def assert_not_evicted(self, pod):
        with self.assertRaisesRegex(HarnessError, "disruption budget"):
            post(pod, "eviction", {"apiVersion": "policy/v1", "kind": "Eviction"})

    def restarted_by_the_manual(self, nodes):
        """The pods that its loop deletes before it first waits."""
        urls = " ".join(f"http://{node.address}" for node in nodes)
        stand_ins = f"""urls=({urls})
            sleep() {{ exit 0; }}
            kubectl() {{
                if [ "$1" = delete ]; then echo "$3"; return; fi
                '{BINARY}' "${{@:7}}" --url "${{urls[${{2#keys-}}]}}" >&2
            }}
        """
        return shell(stand_ins + manuals_block("keyledger health")).split()

    def test_an_upgrade_beside_an_unready_node_warns_or_is_refused(self):
        for first in RELEASED[2:]:  # the chart of 0.4.0 has no such warning itself
            with self.subTest(first):
                self.upgrade_beside_an_unready_node(first)

    def upgrade_beside_an_unready_node(self, first):
        self.install(first)
        self.set_ready(True, True, True)
        self.assertNotIn("WARNING", self.upgrade("--set requireReadyNodes=true"))
        self.assertEqual(self.terminating(), [])
        self.set_ready(False, True, True)
        self.assert_not_evicted("keys-2")
        with self.assertRaisesRegex(HarnessError, "only 2 of 3 nodes are ready"):
            self.upgrade("--set image.tag=2")
        for flag, deleted in (("--dry-run=server", []), ("", ["keys-2"])):
            said = self.upgrade(f"--set image.tag=2,requireReadyNodes=false {flag}")
            self.assertIn("WARNING: only 2 of 3 nodes are ready", said)
            self.assertEqual(self.terminating(), deleted)

    def test_a_stale_node_stays_in_the_service_only_with_serve_stale(self):
        election = quick_election("it waits for the end of a node's lease")
        cluster = self.enterContext(contextlib.closing(Cluster(arguments=election)))
        first, *others = nodes = cluster.nodes
        profile = json.loads((ROOT / "tools/profiles/hostreach.json").read_text())
        made = first.patient_root().post("/v1/workspaces", profile | {"onStale": "serve"})
        self.assertEqual(made.status, 201, made)
        eventually(lambda: sorted(self.restarted_by_the_manual(nodes)) == list(PODS), SECONDS)
        for node in others:
            node.stop()
        eventually(lambda: not first.is_ready(), SECONDS, "the end of the lease")
        self.assertEqual(self.restarted_by_the_manual([first] * 3), [])
        self.install("today")
        self.probe(nodes)
        self.assertEqual(self.in_service(), [])
        self.install("today", "--set serveStale=true")
        self.probe(nodes)
        self.assertEqual(self.in_service(), ["keys-0"])

    def test_with_serve_stale_no_upgrade_or_eviction_takes_a_node(self):
        for first, flags in (*((one, "") for one in RELEASED), ("today", "--set serveStale=true")):
            with self.subTest(first):
                self.install(first, flags)
                self.set_ready(True, True, True)  # any of them may be stale
                if not flags:
                    shell(manuals_block("serveStale=true"))
                self.assertIn("restart no node", self.upgrade("--set image.tag=2"))
                shell("kubectl rollout restart statefulset/keys")
                self.assertEqual(self.terminating(), [])
                self.assert_not_evicted("keys-2")
                self.upgrade("--set serveStale=false")
                self.assertEqual(self.terminating(), ["keys-2"])


class ChartCase(unittest.TestCase):
    def create_claims(self):
        """Acts as the StatefulSet's controller, and binds the claims."""
        nodes, existing = get("statefulset/keys")["spec"], shell("kubectl get pvc -o name")
        for name in (f"data-keys-{number}" for number in range(nodes["replicas"])):
            if name not in existing:
                claim = nodes["volumeClaimTemplates"][0] | {"metadata": {"name": name}}
                shell("kubectl create -f -", json.dumps(claim))
            set_status(f"pvc/{name}", {"phase": "Bound"})

    def sizes_after_the_job(self):
        """Runs the command of the job that resizes, with its account's permissions."""
        self.create_claims()
        (job,) = (one for one in get("jobs")["items"] if "resize" in one["metadata"]["name"])
        pod = job["spec"]["template"]["spec"]
        self.assertTrue(pod["automountServiceAccountToken"])
        token = shell(f"kubectl create token {pod['serviceAccountName']}").strip()
        kubernetes.wait_for(shlex.join([*pod["containers"][0]["command"], "--token", token]))
        return [one["spec"]["resources"]["requests"]["storage"] for one in get("pvc")["items"]]

    def edges(self):
        return get("deployment/keys-edges")["spec"]["replicas"]


class Helm(ChartCase):
    mode, force = "--server-side=true", "--force-conflicts"

    def claim(self):
        metadata = get("pvc/data-keys-0")["metadata"]
        self.assertNotIn("deletionTimestamp", metadata)
        return metadata["uid"]

    def install(self, chart, flags=""):
        """Returns the ledger's claim, which must exist before the job ends."""
        helm = kubernetes.spawn(f"helm upgrade --install keys ./{chart} {self.mode} {flags}")
        kubernetes.wait_for("kubectl get job/keys-init", helm)
        claim = self.claim()
        set_status("job/keys-init", FINISHED)
        self.assertEqual(helm.wait(SECONDS), 0, kubernetes.log_of(helm))
        return claim

    def upgrade(self, flags=""):
        shell(f"helm upgrade keys ./today --reuse-values {self.mode} {flags}")

    def test_the_claim_survives_an_upgrade_a_rollback_and_a_failed_installation(self):
        for first in (*RELEASED, "today"):
            with self.subTest(first):
                new_namespace()
                claim = self.install(first)
                for step in ("upgrade keys ./today --reuse-values", "rollback keys", "delete keys"):
                    shell(f"helm {step}")
                    self.assertEqual(self.claim(), claim)
                shell(f"! helm install keys ./today {self.mode} --timeout 1s")  # the job never ends
                shell("kubectl delete job/keys-init --ignore-not-found")
                self.assertEqual(self.install("today"), claim)

    def test_volumes_grow_with_storage_size(self):
        for first in (*WITH_EDGES, "today"):
            with self.subTest(first):
                new_namespace()
                self.install(first)
                self.create_claims()
                self.upgrade("--set storage.size=50Gi")
                self.assertEqual(self.sizes_after_the_job(), ["50Gi"] * 3)
        self.upgrade("--set replicas=5")
        self.assertEqual(self.sizes_after_the_job(), ["50Gi"] * 5)
        self.upgrade("--set storage.size=1.5Ti")
        self.assertEqual(self.sizes_after_the_job(), ["1536Gi"] * 5)
        self.upgrade()
        self.assertEqual(get("jobs,roles")["items"], [])
        for value, error in (("size=21G", "at least 20Gi"), ("className=x", "can't be changed")):
            with self.assertRaisesRegex(HarnessError, error):
                self.upgrade(f"--set storage.{value}")
        shell("helm rollback keys 1")

    def test_turning_autoscaling_on_keeps_the_number_of_edges(self):
        for first in (*WITH_EDGES, "today"):
            with self.subTest(first):
                new_namespace()
                self.install(first, SIX_EDGES)
                with self.assertRaisesRegex(HarnessError, "Deployment"):
                    self.upgrade(f"{AUTOSCALING},edges.resources.limits.cpu=1m")
                for flags in (AUTOSCALING, "--set image.tag=2"):
                    self.upgrade(flags)
                    self.assertEqual(self.edges(), 6)
                shell("kubectl scale deployment/keys-edges --replicas 9")
                for tag in (3, 4):
                    self.upgrade(f"--set image.tag={tag}")
                    self.assertEqual(self.edges(), 9)
        self.upgrade(f"--set edges.autoscaling.enabled=false {self.force}")
        self.assertEqual(self.edges(), 6)

    def test_a_release_that_began_with_autoscaling_never_sets_the_number(self):
        for first in WITH_EDGES:
            with self.subTest(first):
                new_namespace()
                self.install(first, f"{SIX_EDGES} {AUTOSCALING}")
                shell("kubectl scale deployment/keys-edges --replicas 9")
                self.upgrade()
                shell("helm rollback keys")
                self.assertEqual(self.edges(), 9)


class HelmWithPatches(Helm):
    """Helm 3 works this way, and Helm 4 does for the releases that Helm 3 installed."""

    mode, force = "--server-side=false", ""


class WithoutLookup(ChartCase):
    """Argo CD renders the chart without a cluster, and applies the result."""

    def sync(self, chart, flags=""):
        shell(f"helm template keys ./{chart} {SIX_EDGES} {flags} | kubectl apply -f -")

    def test_the_manuals_steps_grow_the_volumes_and_keep_the_edges(self):
        for first in (*WITH_EDGES, "today"):
            with self.subTest(first):
                new_namespace()
                self.sync(first)
                shell(from_manual(f"../{CHART}/README.md", "kubectl annotate"))
                values = "ledger.create=false,storage.initialSize=20Gi,storage.size=50Gi"
                self.sync("today", f"{AUTOSCALING} --set {values}")
                self.assertEqual(self.sizes_after_the_job(), ["50Gi"] * 3)
                self.assertEqual(self.edges(), 6)

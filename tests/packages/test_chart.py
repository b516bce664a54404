"""The chart for Kubernetes, as Helm renders it, against Kubernetes' own schemas. Skipped without
helm."""

from __future__ import annotations

import shutil
import subprocess
import unittest
from typing import Any

import kubernetes_validate  # type: ignore[import-not-found]
import yaml  # type: ignore[import-untyped]
from system import ROOT

OLDEST = "1.25"
EDGES = ("edges.enabled=true", "edges.verifierKey=example+01234567+AAAA")
BACKUP = ("backup.enabled=true,backup.to=s3://b/p,backup.region=r,backup.encryptTo={age1a,age1b}",)


def variables_of(pod: dict[str, Any]) -> dict[str, str]:
    return {one["name"]: one.get("value") for one in pod["containers"][0]["env"]}


@unittest.skipUnless(shutil.which("helm"), "there is no helm")
class Chart(unittest.TestCase):
    def render(self, *settings: str, values: str = "") -> list[dict[str, Any]]:
        result = subprocess.run(
            ["helm", "template", "keys", str(ROOT / "tools/packaging/chart")]
            + ["--namespace", "there", "--kube-version", OLDEST, "--values", "-"]
            + [word for setting in settings for word in ("--set", setting)],
            input=values,
            capture_output=True,
            text=True,
        )
        self.assertEqual(result.returncode, 0, result.stderr)
        return [document for document in yaml.safe_load_all(result.stdout) if document]

    def test_kubernetes_knows_every_object(self) -> None:
        objects = self.render("settings.KEYLEDGER_THREADS=2", "storage.className=fast")
        kinds = {one["kind"] for one in objects}
        self.assertLessEqual({"Job", "PersistentVolumeClaim", "Service", "StatefulSet"}, kinds)
        for one in objects:
            with self.subTest(one["kind"]):
                kubernetes_validate.validate(one, OLDEST, strict=True)

    def test_the_claim_is_that_of_the_first_pod(self) -> None:
        objects = self.render()
        (nodes,) = (one for one in objects if one["kind"] == "StatefulSet")
        (claim,) = (one for one in objects if one["kind"] == "PersistentVolumeClaim")
        (template,) = nodes["spec"]["volumeClaimTemplates"]
        name = f"{template['metadata']['name']}-{nodes['metadata']['name']}-0"
        self.assertEqual(claim["metadata"]["name"], name)
        self.assertEqual(claim["spec"], template["spec"])

    def test_argo_cd_keeps_the_claim_and_creates_it_together_with_the_job(self) -> None:
        notes = {one["kind"]: one["metadata"].get("annotations", {}) for one in self.render()}
        claim, job, argo = notes["PersistentVolumeClaim"], notes["Job"], "argocd.argoproj.io/"
        self.assertEqual([name for name in claim if "hook" in name], [])
        self.assertEqual(claim["helm.sh/resource-policy"], "keep")
        self.assertEqual(claim[argo + "sync-options"], "Prune=false,Delete=false")
        self.assertEqual(job[argo + "hook"], "Sync")
        waves = [one.get(argo + "sync-wave", "0") for one in (claim, job, notes["StatefulSet"])]
        self.assertEqual(waves, ["-1", "-1", "0"])

    def trust(self, *settings: str) -> list[tuple[str, str]]:
        (nodes,) = (one for one in self.render(*settings) if one["kind"] == "StatefulSet")
        (container,) = nodes["spec"]["template"]["spec"]["containers"]
        variables = [one for one in container["env"] if "_TRUSTED_" in one["name"]]
        return sorted((one["name"], one["value"]) for one in variables)

    def test_no_address_is_trusted(self) -> None:
        nobody = [("KEYLEDGER_TRUSTED_NETWORKS", ""), ("KEYLEDGER_TRUSTED_PROXIES", "")]
        self.assertEqual(self.trust(), nobody)
        self.assertEqual(self.trust("settings=null"), nobody)
        self.assertEqual(self.trust("settings.KEYLEDGER_THREADS=2"), nobody)

    def test_a_setting_replaces_the_empty_list(self) -> None:
        self.assertEqual(
            self.trust("settings.KEYLEDGER_TRUSTED_NETWORKS=10.1.0.0/16"),
            [("KEYLEDGER_TRUSTED_NETWORKS", "10.1.0.0/16"), ("KEYLEDGER_TRUSTED_PROXIES", "")],
        )

    def test_no_ledger_is_made_where_there_is_one(self) -> None:
        kinds = {one["kind"] for one in self.render("ledger.create=false")}
        self.assertFalse({"Job", "PersistentVolumeClaim"} & kinds)

    def edges(self, *settings: str) -> dict[str, Any]:
        """Validates the edges' objects, and returns their specifications by kind."""
        objects = self.render(*EDGES, *settings)
        found = [one for one in objects if one["metadata"]["name"] == "keys-edges"]
        for one in found:
            kubernetes_validate.validate(one, OLDEST, strict=True)
        return {one["kind"]: one["spec"] for one in found}

    def test_a_release_without_values_for_edges_has_none(self) -> None:
        self.assertEqual(self.render("edges=null"), self.render())
        self.assertNotIn("Deployment", {one["kind"] for one in self.render()})

    def test_the_autoscaler_alone_sets_the_number_of_edges(self) -> None:
        fixed = self.edges("edges.replicas=0")
        self.assertEqual(fixed["Deployment"]["replicas"], 0)
        self.assertNotIn("HorizontalPodAutoscaler", fixed)
        scaled = self.edges("edges.autoscaling.enabled=true", "edges.autoscaling.maxReplicas=50")
        self.assertNotIn("replicas", scaled["Deployment"])
        self.assertEqual(scaled["HorizontalPodAutoscaler"]["maxReplicas"], 50)

    def test_edges_get_no_secret_of_the_nodes_and_trust_no_address(self) -> None:
        edges = self.edges("settings.KEYLEDGER_TRUSTED_NETWORKS=10.1.0.0/16")
        pod = edges["Deployment"]["template"]["spec"]
        secrets = [one["secret"] for one in pod["volumes"] if "secret" in one]
        self.assertEqual(
            {one["secretName"]: one.get("items") for one in secrets},
            {
                "keyledger-edge-token": None,
                "keyledger-edges": None,
                "keyledger-nodes": [{"key": "ca.crt", "path": "ca.crt"}],
            },
        )
        nobody = {"name": "KEYLEDGER_TRUSTED_NETWORKS", "value": ""}
        self.assertIn(nobody, pod["containers"][0]["env"])

    def test_edges_can_be_installed_without_nodes(self) -> None:
        alone = ("edges.only=true", "edges.upstream={https://a.example,https://b.example}")
        names = {one["metadata"]["name"] for one in self.render(*EDGES, *alone)}
        self.assertEqual(names, {"keys-edges"})
        edges = self.edges(*alone, "edges.plainHttp=true", "edges.serveStale=true")
        pod = edges["Deployment"]["template"]["spec"]
        self.assertEqual([one["name"] for one in pod["volumes"]], ["data", "group"])
        (container,) = pod["containers"]
        self.assertEqual(container["env"][0]["value"], "https://a.example,https://b.example")
        probe = container["readinessProbe"]["httpGet"]
        self.assertEqual((probe["scheme"], probe["path"]), ("HTTP", "/livez"))

    def test_edges_know_each_node_if_the_service_keeps_stale_ones(self) -> None:
        each = ",".join(f"https://keys-{number}.keys-peers.there.svc:8470" for number in range(3))
        for settings, upstream in (
            ("serveStale=null", "https://keys.there.svc:8470"),
            ("serveStale=true", each),
            ("serveStale=true,edges.upstream={https://a.example}", "https://a.example"),
        ):
            pod = self.pods(settings)["edge"]
            self.assertEqual(variables_of(pod)["KEYLEDGER_UPSTREAM"], upstream)

    def test_edges_can_share_a_copy_of_their_feed(self) -> None:
        pod = self.edges("edges.feedClaimName=shared")["Deployment"]["template"]["spec"]
        (container,) = pod["containers"]
        volume, mount = pod["volumes"][1], container["volumeMounts"][1]
        self.assertEqual(volume["persistentVolumeClaim"], {"claimName": "shared"})
        self.assertEqual(mount["name"], volume["name"])
        setting = {"name": "KEYLEDGER_FEED_COPY", "value": mount["mountPath"] + "/keys.feed"}
        self.assertIn(setting, container["env"])

    def test_wrong_values_for_edges_are_named(self) -> None:
        for setting in ("verifierKey=", "only=true", "tlsSecretName=keyledger-nodes"):
            with self.assertRaisesRegex(AssertionError, "edges." + setting.split("=")[0]):
                self.render(*EDGES, "edges." + setting)

    def pods(self, *settings: str, values: str = "") -> dict[str, Any]:
        """Validates a release with all components, and returns their pods."""
        found = {}
        for one in self.render(*EDGES, *BACKUP, *settings, values=values):
            if pod := one["spec"].get("template"):
                kubernetes_validate.validate(one, OLDEST, strict=True)
                found[pod["metadata"]["labels"]["app.kubernetes.io/component"]] = pod["spec"]
        self.assertEqual(set(found), {"init", "node", "edge", "backup"})
        return found

    def test_numbers_and_lists_arrive_as_they_were_written(self) -> None:
        pods = self.pods(
            values="""
            settings: &all {A: 16777216, B: 0.5, C: 0, D: false, E: [a, 10000000], F: 1099511627776}
            edges: {settings: *all}
            backup: {env: *all}
            image: {tag: 20261228}
            podAnnotations: {port: 8470}
            """
        )
        texts = ("16777216", "0.5", "0", "false", "a,10000000", "1099511627776")
        for name in ("node", "edge", "backup"):
            self.assertEqual(tuple(map(variables_of(pods[name]).get, "ABCDEF")), texts)
            self.assertEqual(pods[name]["containers"][0]["image"], "keyledger:20261228")

    def test_the_ledger_is_created_where_a_node_can_run(self) -> None:
        pods = self.pods("nodeSelector.ssd=true", "tolerations[0].key=keys")
        for pod in (pods["init"], pods["node"]):
            self.assertEqual(pod["nodeSelector"], {"ssd": "true"})
            self.assertEqual(pod["tolerations"], [{"key": "keys"}])
            self.assertEqual(pod["containers"][0]["resources"]["limits"], {"memory": "2Gi"})

    def test_the_user_can_be_changed_or_left_to_the_platform(self) -> None:
        for values, expected in (
            ("", [10001, 10001, 10001]),
            ("podSecurityContext: {runAsUser: 1000680000, runAsGroup: 0}", [1000680000, 0, 10001]),
            ("platformAssignsUser: true", [None, None, None]),
        ):
            for pod in self.pods(values=values).values():
                context = pod["securityContext"]
                found = [context.get(name) for name in ("runAsUser", "runAsGroup", "fsGroup")]
                self.assertEqual((found, context["runAsNonRoot"]), (expected, True))

    def test_with_a_public_certificate_pods_still_trust_the_nodes_authority(self) -> None:
        pods = self.pods("tls.apiSecretName=public")
        self.assertEqual(variables_of(pods["node"])["KEYLEDGER_TLS_PEER_NAMES"], "true")
        for pod in (pods["edge"], pods["backup"]):
            secrets = [one["secret"] for one in pod["volumes"] if "secret" in one]
            (nodes,) = (one for one in secrets if one["secretName"] == "keyledger-nodes")
            self.assertEqual(nodes["items"], [{"key": "ca.crt", "path": "ca.crt"}])

    def test_each_component_gets_only_its_own_mounts(self) -> None:
        pods = self.pods("mounts.a=x,mounts.z=,edges.mounts.b.configMap.name=y,backup.mounts.c=x")
        secret = {"secret": {"secretName": "x", "defaultMode": 0o440}}
        for component, name, source in (
            ("node", "a", secret),
            ("edge", "b", {"configMap": {"name": "y"}}),
            ("backup", "c", secret),
        ):
            pod, named = pods[component], {"name": f"mount-{name}"}
            added = [one for one in pod["volumes"] if one["name"].startswith("mount-")]
            self.assertEqual(added, [{**named, **source}])
            mount = {**named, "mountPath": f"/run/mounts/{name}", "readOnly": True}
            self.assertEqual(pod["containers"][0]["volumeMounts"][-1], mount)

    def test_only_the_backup_gets_the_credentials_of_the_store(self) -> None:
        pods = self.pods("backup.node=2")
        holders = [name for name, pod in pods.items() if "backup-credentials" in str(pod)]
        self.assertEqual(holders, ["backup"])
        self.assertEqual(variables_of(pods["backup"]), {"AWS_REGION": "r"})
        expected = {"--url=https://keys-2.keys-peers.there.svc:8470", "--to=s3://b/p"}
        expected |= {"--every=5m", "--keep=30d", "--encrypt-to=age1a", "--encrypt-to=age1b"}
        self.assertLessEqual(expected, set(pods["backup"]["containers"][0]["args"]))
        self.assertEqual(self.render("backup=null"), self.render())

    def test_an_endpoint_of_amazon_s3_is_not_asked_for_a_role(self) -> None:
        for variable, url in (
            ("AWS_ENDPOINT_URL_S3", "https://s3-fips.us-east-1.amazonaws.com"),
            ("AWS_ENDPOINT_URL", "https://s3.example.com"),
        ):
            pod = self.pods(f"backup.endpoint={url}")["backup"]
            self.assertEqual(variables_of(pod), {"AWS_REGION": "r", variable: url})

    def test_a_backup_that_is_a_workload_has_no_admin_key(self) -> None:
        flags = "backup.workload=key_1,backup.audience=urn:keys,backup.serviceAccountName=backup"
        pod = self.pods(flags)["backup"]
        self.assertNotRegex(str(pod), "backup-token|--token-file")
        self.assertTrue(pod["containers"][0]["envFrom"][0]["secretRef"]["optional"])
        self.assertEqual(variables_of(pod)["KEYLEDGER_WORKLOAD"], "key_1")
        (sources,) = (one["projected"]["sources"] for one in pod["volumes"] if "projected" in one)
        self.assertEqual(sources[0]["serviceAccountToken"]["audience"], "urn:keys")

    def test_the_manuals_values_give_only_the_nodes_the_client_secret(self) -> None:
        readme = (ROOT / "tools/packaging/chart/README.md").read_text()
        section = readme.split("## Single sign-on")[1]
        objects = self.render(*EDGES, *BACKUP, values=section.split("```")[1].removeprefix("yaml"))
        (nodes,) = (one for one in objects if "keyledger-sso" in str(one))
        self.assertEqual(nodes["kind"], "StatefulSet")
        kubernetes_validate.validate(nodes, OLDEST, strict=True)
        variables = variables_of(nodes["spec"]["template"]["spec"])
        networks = variables["KEYLEDGER_IDENTITY_ALLOWED_NETWORKS"]
        self.assertEqual(networks, "10.96.0.0/12,10.20.0.0/16")

    def test_wrong_values_for_backups_and_mounts_are_named(self) -> None:
        for setting in (
            "backup.to=/backups",
            "backup.encryptTo=",
            "backup.encryptTo=AGE-SECRET-KEY-1A",
            "backup.unencrypted=true",
            "backup.region=",
            "backup.node=3",
            "backup.workload=key_1",
            "mounts.Not_A_Name=x",
        ):
            with self.assertRaisesRegex(AssertionError, setting.split("=")[0]):
                self.render(*BACKUP, setting)


if __name__ == "__main__":
    unittest.main()

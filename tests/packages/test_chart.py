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


@unittest.skipUnless(shutil.which("helm"), "there is no helm")
class Chart(unittest.TestCase):
    def render(self, *settings: str) -> list[dict[str, Any]]:
        result = subprocess.run(
            ["helm", "template", "keys", str(ROOT / "tools/packaging/chart")]
            + ["--namespace", "there", "--kube-version", OLDEST]
            + [word for setting in settings for word in ("--set", setting)],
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

    def test_wrong_values_for_edges_are_named(self) -> None:
        for setting in ("verifierKey=", "only=true", "tlsSecretName=keyledger-nodes"):
            with self.assertRaisesRegex(AssertionError, "edges." + setting.split("=")[0]):
                self.render(*EDGES, "edges." + setting)


if __name__ == "__main__":
    unittest.main()

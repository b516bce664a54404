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


if __name__ == "__main__":
    unittest.main()

"""The bill of materials, compared with the packages and with the build's pins."""

from __future__ import annotations

import json
import pathlib
import re
import subprocess
import tarfile
import unittest

from system import PACKAGES, ROOT, VERSION, package


@unittest.skipUnless(any(PACKAGES.glob("*.cdx.json")), "the program has left its build folder")
class BillOfMaterials(unittest.TestCase):
    def setUp(self) -> None:
        self.bom = json.loads(package("~*.cdx.json").read_text())

    def versions(self, use: str) -> dict[str, str]:
        wanted = {"name": "keyledger:use", "value": use}
        return {
            c["name"]: c["version"] for c in self.bom["components"] if wanted in c["properties"]
        }

    def test_it_names_each_package_that_is_shipped(self) -> None:
        self.assertEqual(self.bom["metadata"]["component"]["version"], VERSION)
        with tarfile.open(package("-linux-*.tar.gz")) as archive:
            paths = map(pathlib.PurePath, archive.getnames())
            licensed = {path.name for path in paths if path.parent.name == "licences"}
        expected = licensed - {"keyledger", "GPL-3"} | {"libstdc++", "libgcc"}
        self.assertEqual(self.versions("loaded").keys(), expected)
        self.assertEqual(self.versions("data in the image").keys(), {"ca-certificates", "tzdata"})

    def test_it_names_what_is_compiled_in_but_no_tool_of_the_build(self) -> None:
        compiled = self.versions("compiled in")
        for name in ("libcli11-dev", "node-react", "node-react-dom", "node-scheduler"):
            question = ["dpkg-query", "--show", "--showformat=${Version}", name]
            self.assertEqual(compiled[name], subprocess.check_output(question, text=True))
        pins = (ROOT / "replication/raft/engine/go.mod").read_text()
        modules = dict(re.findall(r"^\t(\S+) (v\S+)", pins, re.M))
        self.assertIn("go.etcd.io/raft/v3", modules)
        self.assertEqual({name: compiled[name] for name in modules}, modules)
        self.assertRegex(compiled["stdlib"], r"^1\.\d+")
        self.assertFalse(compiled.keys() & {"libzopfli-dev", "esbuild", "catch2"})


if __name__ == "__main__":
    unittest.main()

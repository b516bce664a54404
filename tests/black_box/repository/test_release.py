"""tools/release, in a temporary repository, and the workflows."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import unittest
import zipfile

from clients.client_driver import INSTALL_SECONDS, run
from harness.program import ROOT, run_program
from harness.yaml_text import parse_yaml

from repository.pages import blocks_of
from repository.tree import TreeCase

COPIED = (
    *(".gitignore", "CHANGELOG.md", "CMakeLists.txt", "LICENSE", "http/openapi.yaml"),
    *("tools/clients", "tools/packages", "tools/packaging/chart", "tools/release"),
    *("tools/common.sh", "tools/install-packages", "tools/python-tools"),
    *("tools/packaging/common.sh", "tools/packaging/libraries"),
)
# This replaces tools/package, which compiles for minutes and has its tests in tests/packages.
PACKAGE = r"""#!/bin/sh -e
version=$(sed -n 's/^project(keyledger VERSION \([^ ]*\).*/\1/p' CMakeLists.txt)
eval "$DURING_BUILD"
mkdir -p build/package
git rev-parse HEAD | (cd build/package && tee "keyledger-$version-image.tar" \
    "keyledger_$version~deb12_$(dpkg --print-architecture).deb" \
    "keyledger-$version-linux-$(uname -m).tar.gz")
"""
ISOLATED = {"GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1", "SKIP_PACKAGES": "1"}
VERSION = "1.100.0"
TAGS = [f"tools/clients/go/v{VERSION}", f"v{VERSION}"]


class Release(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(" release")))
        self.dist = self.root / "build/dist" / VERSION
        run("cp", "-r", "--parents", *COPIED, self.root, cwd=ROOT)
        self.script("tools/package", PACKAGE)
        self.git("init", "--quiet")
        self.git("config", "user.name", "Test")
        self.git("config", "user.email", "test@example.com")
        changelog = (ROOT / "CHANGELOG.md").read_text()
        self.commit("CHANGELOG.md", changelog.replace("## Unreleased\n", "## Unreleased\n\nNew.\n"))

    def git(self, *arguments):
        return run("git", *arguments, cwd=self.root, environment=ISOLATED)

    def script(self, name, text):
        (self.root / name).write_text(text)
        (self.root / name).chmod(0o755)

    def commit(self, name, text, encoding="utf-8"):
        (self.root / name).write_text(text, encoding)
        self.git("add", ".")
        self.git("commit", "--quiet", "--message=Change")

    def state(self):
        return self.git("show-ref", "--head"), self.git("status", "--porcelain")

    def release(self, version=VERSION, status=0, during_build=""):
        script, environment = self.root / "tools/release", ISOLATED | {"DURING_BUILD": during_build}
        result = run_program(
            version, binary=script, environment=environment, timeout=INSTALL_SECONDS
        )
        self.assertEqual(result.returncode, status, result.stderr)
        self.assertNotIn("Traceback", result.stderr)
        return result.stderr

    def refused(self, cause, version=VERSION, status=1):
        before = self.state()
        self.assertIn(cause, self.release(version, status))
        self.assertEqual(self.state(), before)

    def packed(self, kind, name):
        with tarfile.open(self.dist / f"keyledger-{VERSION}-{kind}") as archive:
            return archive.extractfile(name).read().decode()

    def check_packages(self):
        self.assertEqual(run("sha256sum", "-c", "SHA256SUMS", cwd=self.dist).count(": OK"), 7)
        (image,) = self.dist.glob("*-image.tar")
        self.assertEqual(image.read_text(), self.git("rev-parse", "HEAD"))
        chart = self.packed("chart.tgz", "keyledger/Chart.yaml")
        self.assertIn(f'\nversion: {VERSION}\nappVersion: "{VERSION}"\n', chart)
        self.assertIn(f'tag: "{VERSION}"', self.packed("chart.tgz", "keyledger/values.yaml"))
        listed = self.packed("goproxy.tar.gz", "goproxy/keyledger.example/keyledger/@v/list")
        self.assertEqual(listed, f"v{VERSION}\n")
        manifest = json.loads(self.packed("npm.tgz", "package/package.json"))
        self.assertEqual(manifest["version"], VERSION)
        licence = (ROOT / "LICENSE").read_text()
        self.assertEqual(self.packed("npm.tgz", "package/LICENSE"), licence)
        with zipfile.ZipFile(self.dist / f"keyledger-{VERSION}-py3-none-any.whl") as wheel:
            name = f"keyledger-{VERSION}.dist-info/licenses/LICENSE"
            self.assertEqual(wheel.read(name).decode(), licence)

    def test_a_release_is_tagged_only_after_a_good_build_and_can_be_packed_again(self):
        for fault, cause in (
            ("exit 1", "tools/package all"),
            ("version=0.0.1", "has 0 files"),
            ("git commit --allow-empty --message=Meanwhile", "changed during the build"),
        ):
            self.assertIn(cause, self.release(status=1, during_build=fault))
            self.assertEqual((self.git("tag"), list(self.dist.glob("SHA256SUMS"))), ("", []))
        self.release()
        subjects = self.git("log", "--format=%s").splitlines()
        self.assertEqual(subjects, ["Meanwhile", f"release: version {VERSION}", "Change"])
        self.assertEqual(self.git("tag", "--points-at", "HEAD").split(), TAGS)
        dated = rf"\n## Unreleased\n\n## {VERSION} \([\d-]{{10}}\)\n\nNew\.\n"
        self.assertRegex(self.git("show", "HEAD:CHANGELOG.md"), dated)
        self.assertIn(f'\n  version: "{VERSION}"\n', self.git("show", "HEAD:http/openapi.yaml"))
        self.check_packages()

        # The workflow has a fresh checkout of the tag, and no git identity.
        before = self.state(), (self.dist / "SHA256SUMS").read_text()
        shutil.rmtree(self.root / "tools")
        self.git("checkout", "--force", "--detach")
        self.git("config", "--remove-section", "user")
        self.release(f"v{VERSION}")
        self.assertEqual((self.state(), (self.dist / "SHA256SUMS").read_text()), before)
        self.git("tag", "--delete", TAGS[0])
        self.refused(f"{TAGS[0]} is missing")

    def test_everything_has_the_version_of_the_build_file(self):
        self.release("--sync")
        self.assertEqual(self.git("diff"), "", "run tools/release --sync")
        newest = re.search(r"^## (\d\S+)", (ROOT / "CHANGELOG.md").read_text(), re.M)[1]
        self.assertRegex(run_program("--version").stdout, rf"^keyledger {re.escape(newest)}[ +]")
        self.commit("CMakeLists.txt", f"project(keyledger VERSION {VERSION})\n")
        self.release("--sync")
        self.assertEqual(self.git("diff").count(VERSION), 5)

    def test_an_unusable_version_is_refused(self):
        for version in ("1.2", "1.02.0", "1.2.0-rc1"):
            self.refused("three numbers", version, status=2)
        self.refused("need a higher version", "0.2.0")
        self.refused("ends in /v99", "99.0.0")

    def test_an_unfinished_changelog_is_refused(self):
        for text, encoding, cause in (
            ("## Unreleased\r\n### New\r\n\r\n## 1.99.0\r\nOld.", "utf-8", "lists no changes"),
            ("## Unreleased\nNew.\n## [1.200.0]\nOld.\n", "utf-8", "followed only by"),
            ("## Unreleased\nNew.\n", "utf-16", "UTF-8"),
        ):
            self.commit("CHANGELOG.md", text, encoding)
            self.refused(cause)

    def test_a_clone_that_is_not_ready_is_left_as_it_was(self):
        self.git("tag", TAGS[1])
        self.refused("the tagged commit doesn't state")
        (self.root / "notes").touch()
        self.refused("?? notes")
        self.commit("notes", "")
        self.refused("is on another commit")
        self.commit("CMakeLists.txt", "project(keyledger)\n")
        self.refused("CMakeLists.txt has 0 lines", "1.101.0")

    def test_a_rejected_commit_leaves_no_change(self):
        self.script(".git/hooks/pre-commit", "#!/bin/sh\nexit 1\n")
        self.refused("git commit")


class Suffix(TreeCase):
    """A build between releases says so behind its three numbers."""

    def setUp(self):
        self.root = self.plant({}).root
        self.git("init", "--quiet")
        self.release = self.commit("## Unreleased\n\n### Fixed\n\n## 1.2.3 (2030-01-01)\n\nOld.\n")

    def git(self, *arguments):
        identity = ("-c", "user.name=Test", "-c", "user.email=test@example.com")
        return run("git", *identity, *arguments, cwd=self.root, environment=ISOLATED).strip()

    def commit(self, changelog):
        (self.root / "CHANGELOG.md").write_text(changelog + "\n## 1.2.2 (2029-01-01, commit abc)\n")
        self.git("add", "CHANGELOG.md")
        self.git("commit", "--quiet", "--allow-empty", "--message=Change")
        return self.git("rev-parse", "HEAD")[:7]

    def version(self, source="."):
        header = self.root / "stamp.hpp"
        settings = (f"-DSOURCE={self.root / source}", f"-DHEADER={header}", "-DVERSION=1.2.3")
        run("cmake", *settings, "-DSTAMP=ON", "-P", ROOT / "ledger/base/version.cmake")
        return re.search('VERSION "(.*)"', header.read_text())[1]

    def test_a_release_has_none_before_and_after_it_is_tagged(self):
        self.assertEqual(self.version(), "1.2.3")
        self.git("tag", "v1.2.3")
        self.assertEqual(self.version(), "1.2.3")
        later = self.commit("## Unreleased\n\n## 1.2.3 (2030-01-01)\n")
        self.assertEqual(self.version(), f"1.2.3+1.g{later}")

    def test_it_counts_from_the_commit_in_the_changelog_without_a_tag(self):
        for count in (1, 2):
            later = self.commit(f"## Unreleased\n\n## 1.2.3 (2030-01-01, commit {self.release})\n")
            self.assertEqual(self.version(), f"1.2.3+{count}.g{later}")
        self.git("clone", "--quiet", "--depth=1", self.root.as_uri(), "shallow")
        self.assertEqual(self.version("shallow"), "1.2.3+dev")
        shutil.rmtree(self.root / ".git")
        self.assertEqual(self.version(), "1.2.3+dev")

    def test_new_entries_in_the_changelog_are_enough_for_one(self):
        self.commit("## Unreleased\r\n\r\n### Fixed\r\n\r\n- A fault.\r\n## 1.2.3 (2030-01-01)\r\n")
        self.assertEqual(self.version(), "1.2.3+dev")


class Libraries(unittest.TestCase):
    def test_the_tutorial_installs_the_files_that_its_command_makes(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(" libraries")))
        run("cp", "-r", "--parents", *COPIED, "tools/package", root, cwd=ROOT)
        place = root / "build/package"
        place.mkdir(parents=True)
        for name in ("keyledger-0.0.1-py3-none-any.whl", "keyledger_0.0.1.deb"):
            (place / name).touch()
        blocks = blocks_of(ROOT / "docs/start/first-api.md")
        unrun = [block.text for block in blocks if "norun" in block.marks]
        self.assertIn("tools/package libraries", unrun[0])
        run(root / "tools/package", "libraries", environment=ISOLATED)
        self.assertEqual(len(list(place.iterdir())), 4, "the old wheel goes, and the deb stays")

        folder = shutil.copytree(place, root / "weather")
        for commands, proof in zip(
            unrun[1:],
            (
                ".venv/bin/python -c 'from keyledger import WSGIMiddleware'",
                "node --input-type=module -e 'import { expressGuard } from \"keyledger\"'",
                "go doc keyledger.example/keyledger.KeyOf",
            ),
            strict=True,
        ):
            run("bash", "-ec", commands + proof, cwd=folder, environment=without_registries(root))


def without_registries(folder):
    """Nothing can be downloaded, and Go can't find an earlier copy of the module in its cache."""
    return {
        "PIP_NO_INDEX": "1",
        "npm_config_offline": "true",
        "npm_config_audit": "false",
        "GOPROXY": "off",
        "GOMODCACHE": str(folder / "modules"),
        "GOFLAGS": "-modcacherw",
    }


class Workflows(unittest.TestCase):
    def test_actionlint_finds_nothing(self):
        run(ROOT / "tools/conda-tools", "actionlint")
        workflows = [ROOT / f".github/workflows/{name}.yml" for name in ("test", "release")]
        program = shutil.which(ROOT / "build/actionlint/bin/actionlint") or "actionlint"
        self.assertEqual(run(program, *workflows), "")

    def test_every_check_of_the_full_suite_gets_a_job(self):
        workflow = parse_yaml((ROOT / ".github/workflows/test.yml").read_text())
        script = workflow["jobs"]["list"]["steps"][-1]["run"]
        output = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "output")
        environment = os.environ | {"GITHUB_OUTPUT": str(output)}
        subprocess.run(
            ["bash", "-eo", "pipefail", "-c", script], cwd=ROOT, env=environment, check=True
        )
        jobs = json.loads(output.read_text().removeprefix("checks="))
        for suite in ("full", "quick"):
            listed = run(ROOT / "tools/test", f"--{suite}", "--list").splitlines()
            checks = [line.split()[0] for line in listed if line.split()[1] == "check"]
            self.assertIn("black-box", checks)
            self.assertEqual([job["step"] for job in jobs if job["suite"] == suite], checks)

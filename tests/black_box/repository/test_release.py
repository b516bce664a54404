"""tools/release, in a temporary repository, and the workflows."""

import hashlib
import http.server
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import threading
import unittest
import urllib.parse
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
system=deb12 architecture=amd64 machine=x86_64
eval "$DURING_BUILD"
deb=keyledger_$version~${system}_$architecture
case $1 in
    all) rm -rf build/package
        set -- "$deb.deb" "keyledger-$version-image.tar" "keyledger-$version-linux-$machine.tar.gz"
        ;;
    deb) rm -rf build/package; set -- "$deb.deb" ;;
    bom) set -- "$deb.cdx.json" ;;
esac
mkdir -p build/package
git rev-parse HEAD | (cd build/package && tee "$@")
"""
ISOLATED = {"GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1", "SKIP_PACKAGES": "1"}
VERSION = "1.100.0"
TAGS = [f"tools/clients/go/v{VERSION}", f"v{VERSION}"]
TOKEN = "the-workflow-token"
# The files of each job of the release workflow.
SHARED = ("chart.tgz", "py3-none-any.whl", "npm.tgz", "goproxy.tar.gz")
BUILDS = {
    f"{system}_{architecture}": [
        *(f"keyledger_{VERSION}-{system}_{architecture}.{kind}" for kind in ("deb", "cdx.json")),
        *(
            f"keyledger-{VERSION}-{ending}"
            for ending in (*SHARED, f"linux-{machine}.tar.gz", f"{architecture}-image.tar")
            if system == "deb12"
        ),
    ]
    for system in ("deb12", "deb13")
    for architecture, machine in (("amd64", "x86_64"), ("arm64", "aarch64"))
}


class CloneCase(unittest.TestCase):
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

    def release(self, version=VERSION, status=0, during_build="", options=(), variables=None):
        script = self.root / "tools/release"
        environment = ISOLATED | {"DURING_BUILD": during_build} | (variables or {})
        result = run_program(
            *options, version, binary=script, environment=environment, timeout=INSTALL_SECONDS
        )
        self.assertEqual(result.returncode, status, result.stderr)
        self.assertNotIn("Traceback", result.stderr)
        self.assertNotIn(TOKEN, result.stdout + result.stderr)
        return result.stderr


class Release(CloneCase):
    def refused(self, cause, version=VERSION, status=1):
        before = self.state()
        self.assertIn(cause, self.release(version, status))
        self.assertEqual(self.state(), before)

    def packed(self, kind, name):
        with tarfile.open(self.dist / f"keyledger-{VERSION}-{kind}") as archive:
            return archive.extractfile(name).read().decode()

    def check_packages(self):
        self.assertEqual(run("sha256sum", "-c", "SHA256SUMS", cwd=self.dist).count(": OK"), 8)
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
            ("[ $1 = bom ] || git commit --allow-empty -m Meanwhile", "changed during the build"),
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


class GitHub(http.server.HTTPServer):
    """The releases of one repository, as GitHub's REST API describes them."""

    def __init__(self, commit):
        super().__init__(("127.0.0.1", 0), GitHubRequest)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.tags = {TAGS[1]: commit}
        self.releases, self.assets, self.contents = {}, {}, {}
        self.ids = itertools.count(1)
        self.writes = []
        self.faults = {}  # by the number of the write, from 1
        self.has_digests = True

    def add_release(self, **fields):
        number = next(self.ids)
        upload_url = f"{self.url}/uploads/{number}{{?name,label}}"
        usual = {"id": number, "draft": False, "upload_url": upload_url, "html_url": self.url}
        self.releases[number] = usual | fields
        return self.releases[number]

    def add_asset(self, release, name, content, state="uploaded"):
        number = next(self.ids)
        digest = f"sha256:{hashlib.sha256(content).hexdigest()}" if self.has_digests else None
        url = f"{self.url}/repos/acme/keys/releases/assets/{number}"
        asset = {"id": number, "name": name, "state": state, "digest": digest, "url": url}
        self.assets[number], self.contents[number] = asset | {"release": release}, content
        return asset

    def assets_of(self, release):
        return [asset for asset in self.assets.values() if asset["release"] == release]

    def downloads(self):
        """What a visitor can get."""
        public = [number for number, release in self.releases.items() if not release["draft"]]
        return {a["name"]: self.contents[a["id"]] for r in public for a in self.assets_of(r)}

    def route(self, method, url, headers, body, fault):
        query = dict(urllib.parse.parse_qsl(url.query))
        path = url.path.removeprefix("/repos/acme/keys").split("/")[1:]
        if path[0] == "storage":
            return (400, {}) if "Authorization" in headers else (200, self.contents[int(path[1])])
        if headers["Authorization"] != f"Bearer {TOKEN}":
            return 401, {"message": "Bad credentials"}
        size = min(int(query.get("per_page", 30)), 100)
        end = int(query.get("page", 1)) * size
        match method, *path:
            case "GET", "commits", "tags", tag:
                return (200, {"sha": self.tags[tag]}) if tag in self.tags else (422, {})
            case "GET", "releases":
                return 200, list(self.releases.values())[end - size : end]
            case "POST", "releases":
                return 201, self.add_release(**json.loads(body))
            case "PATCH", "releases", number:
                self.releases[int(number)] |= {"tag_name": "untagged"} | json.loads(body)
                return 200, self.releases[int(number)]
            case "GET", "releases", number, "assets":
                return 200, self.assets_of(int(number))[end - size : end]
            case "GET", "releases", "assets", number:
                if headers["Accept"] == "application/octet-stream":
                    return 302, f"{self.url}/storage/{number}"
                return 200, self.assets[int(number)]
            case "DELETE", "releases", "assets", number:
                del self.assets[int(number)]
                return 204, b""
            case "POST", "uploads", number:
                name = re.sub(r"[^\w.+@-]", ".", query["name"])
                if any(asset["name"] == name for asset in self.assets_of(int(number))):
                    return 422, {"errors": [{"code": "already_exists"}]}
                if fault == "upstream":
                    self.add_asset(int(number), name, b"", "starter")
                    return 502, {}
                return 201, self.add_asset(
                    int(number), name, body[::-1] if fault == "damage" else body
                )
        return 404, {"message": "Not Found"}


class GitHubRequest(http.server.BaseHTTPRequestHandler):
    def answer(self):
        github, fault = self.server, None
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        if self.command != "GET":
            github.writes.append(f"{self.command} {self.path}")
            fault = github.faults.get(len(github.writes))
        status, answer = 503, {}
        if fault != "refuse":
            url = urllib.parse.urlsplit(self.path)
            status, answer = github.route(self.command, url, self.headers, body, fault)
        if fault == "lose answer":
            return
        self.send_response(status)
        if status == 302:
            self.send_header("Location", answer)
        self.end_headers()
        self.wfile.write(answer if isinstance(answer, bytes) else json.dumps(answer).encode())

    do_GET = do_POST = do_PATCH = do_DELETE = answer

    def log_message(self, *_):
        pass


class Publish(CloneCase):
    NOTES = "New: [a](docs/a.md#b), [c](#d) and [e](https://example.com/f)."
    WRITES = 19  # the draft, 17 files, and publishing

    def setUp(self):
        super().setUp()
        self.commit(
            "CHANGELOG.md", f"## Unreleased\n\n## {VERSION}\n\n{self.NOTES}\n\n## 0.1.0\nOld."
        )
        self.builds = self.root / "build/downloads"
        for build, names in BUILDS.items():
            (self.builds / build / VERSION).mkdir(parents=True)
            for name in names:
                self.rebuild(build, name, name)
        self.new_github()

    def new_github(self):
        self.github = self.enterContext(GitHub(self.git("rev-parse", "HEAD").strip()))
        thread = threading.Thread(target=self.github.serve_forever, args=(0.01,))
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(self.github.shutdown)

    def rebuild(self, build, name, text):
        """As if the build had made that file."""
        folder = self.builds / build / VERSION
        (folder / name).write_text(text)
        run("sh", "-c", "sha256sum keyledger* >SHA256SUMS", cwd=folder)

    def publish(self, status=0, token=TOKEN):
        variables = {
            "GITHUB_API_URL": self.github.url,
            "GITHUB_SERVER_URL": "https://github.example",
            "GITHUB_REPOSITORY": "acme/keys",
            "GITHUB_TOKEN": token,
            "no_proxy": "127.0.0.1",
        }
        options = ("--publish", self.builds)
        return self.release(TAGS[1], status, options=options, variables=variables)

    def refused(self, cause, **options):
        before = list(self.github.writes)
        self.assertIn(cause, self.publish(status=1, **options))
        self.assertEqual(self.github.writes, before)

    def check_downloads(self):
        (release,) = (r for r in self.github.releases.values() if r["tag_name"] == TAGS[1])
        self.assertFalse(release["draft"])
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, content in self.github.downloads().items():
            (folder / name).write_bytes(content)
        checked = run("sha256sum", "--check", "--strict", "SHA256SUMS", cwd=folder).splitlines()
        names = set(itertools.chain(*BUILDS.values()))
        self.assertCountEqual(checked, [f"{name}: OK" for name in names])
        self.assertEqual(self.github.downloads().keys(), names | {"SHA256SUMS"})
        return release

    def test_the_jobs_of_the_workflow_make_one_release(self):
        self.commit("CHANGELOG.md", f"## Unreleased\n\n{self.NOTES}\n\n## 0.1.0\nOld.")
        shutil.rmtree(self.builds)
        workflow = parse_yaml((ROOT / ".github/workflows/release.yml").read_text())
        for job in workflow["jobs"]["packages"]["strategy"]["matrix"]["include"]:
            system, architecture = f"deb{job['debian']}", job["architecture"]
            machine = "aarch64" if job["runner"].endswith("-arm") else "x86_64"
            host = f"system={system} architecture={architecture} machine={machine}"
            self.release(during_build=host, options=job["options"].split())
            shutil.copytree(self.dist.parent, self.builds / f"{system}_{architecture}")
        self.new_github()
        self.publish()
        release = self.check_downloads()
        tree = f"https://github.example/acme/keys/blob/v{VERSION}"
        notes = self.NOTES.replace("(docs", f"({tree}/docs").replace("(#", f"({tree}/CHANGELOG.md#")
        self.assertEqual(
            (release["name"], release["body"], release["make_latest"]),
            (f"keyledger {VERSION}", notes, "legacy"),
        )

    def test_a_failure_half_way_shows_nothing_and_a_rerun_finishes(self):
        for write, fault, cause, writes_left in (
            (1, "lose answer", "POST", self.WRITES - 1),
            (9, "upstream", "got 502", self.WRITES - 8 + 1),
            (9, "lose answer", "failed", self.WRITES - 9),
            (9, "damage", "not stored these files as sent", 3),
            (self.WRITES, "refuse", "got 503", 1),
        ):
            with self.subTest(write=write, fault=fault):
                self.new_github()
                self.github.faults[write] = fault
                self.assertIn(cause, self.publish(status=1))
                self.assertEqual([r["draft"] for r in self.github.releases.values()], [True])
                before = len(self.github.writes)
                self.publish()
                self.check_downloads()
                self.assertEqual(len(self.github.writes) - before, writes_left)

    def test_without_digests_it_compares_the_downloads(self):
        self.github.has_digests = False
        self.github.faults[9] = "damage"
        self.assertIn("not stored these files as sent", self.publish(status=1))
        self.publish()
        self.check_downloads()

    def test_a_published_release_is_never_altered(self):
        for number in range(120):  # so that it is on the second page
            self.github.add_release(tag_name=f"v0.0.{number}")
        self.github.faults[self.WRITES] = "lose answer"
        self.publish(status=1)
        self.publish()
        self.assertEqual(len(self.github.writes), self.WRITES)
        deb = BUILDS["deb13_arm64"][0]
        self.rebuild("deb13_arm64", deb, "built again")
        self.refused(f"already published, and stays as it is. It differs in: SHA256SUMS, {deb}")
        self.check_downloads()

    def test_a_damaged_or_missing_file_stops_it(self):
        build, name = "deb12_arm64", BUILDS["deb12_arm64"][0]
        folder = self.builds / build / VERSION
        (folder / name).write_text("damaged")
        self.refused(f"doesn't match its SHA256SUMS in: {name}\n")
        (folder / name).unlink()
        self.refused(f"doesn't match its SHA256SUMS in: {name}\n")
        (folder / "SHA256SUMS").unlink()
        self.refused("has no SHA256SUMS")
        shutil.rmtree(folder.parent)
        self.refused(f"no build has made keyledger-{VERSION}-arm64-image.tar, ")

    def test_builds_that_disagree_or_make_other_files_stop_it(self):
        chart = f"keyledger-{VERSION}-chart.tgz"
        self.rebuild("deb12_arm64", chart, "other")
        self.refused(f"two builds have made different files {chart}")
        self.rebuild("deb12_arm64", chart, chart)
        self.rebuild("deb13_amd64", "keyledger.key", "secret")
        self.refused("no part of a release: keyledger.key")

    def test_it_needs_its_token_its_tag_and_its_notes(self):
        self.refused("needs the variable GITHUB_TOKEN", token="")
        self.refused("Bad credentials", token="another")
        self.github.tags[TAGS[1]] = "0" * 40
        self.refused("is on another commit")
        self.github.tags.clear()
        self.refused("got 422")
        self.commit("CHANGELOG.md", "## Unreleased\nNew.\n")
        self.refused(f"says nothing about {VERSION}")

    def test_it_leaves_alone_what_somebody_else_has_drafted(self):
        draft = self.github.add_release(tag_name=TAGS[1], draft=True)
        self.github.add_asset(draft["id"], "slides.pdf", b"%PDF")
        self.refused("remove these files from the draft: slides.pdf")
        self.github.add_release(tag_name=TAGS[1], draft=True)
        self.refused("has 2 drafts")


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

    def test_only_the_job_that_publishes_can_write_and_it_waits_for_the_tests(self):
        workflow = parse_yaml((ROOT / ".github/workflows/release.yml").read_text())
        jobs = workflow["jobs"]
        self.assertEqual(
            {name: job.get("permissions", workflow["permissions"]) for name, job in jobs.items()},
            {"packages": {"contents": "read"}, "publish": {"contents": "write"}},
        )
        self.assertEqual(jobs["publish"]["needs"], "packages")
        self.assertIn({"run": "tools/test"}, jobs["packages"]["steps"])
        for job in jobs.values():
            self.assertFalse(job.keys() & {"if", "continue-on-error"})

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

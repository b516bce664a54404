"""The Dockerfile, built by buildah on a bare Debian 12, around the program under test."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
import tarfile
import tempfile
from typing import Any

import test_image
from system import ROOT, ROOTS, VERSION, package
from test_image import output_of

SECRETS = ("root.key", "key.txt", "tools/packaging/compose/secrets.d/token", "docs/tls.key")
LOCAL_AUTHORITIES = pathlib.Path("/usr/local/share/ca-certificates")


def settings_of(archive: pathlib.Path) -> dict[str, Any]:
    """All that is set, except for what only one of the two builders knows."""
    text = output_of("skopeo", "inspect", "--raw", "--config", f"docker-archive:{archive}")
    settings = json.loads(text)["config"]
    settings.pop("Hostname", None)
    for label in ("io.buildah.version", "org.opencontainers.image.version"):
        settings["Labels"].pop(label, None)
    return {name: value for name, value in settings.items() if value}


def files_of(archive: pathlib.Path) -> dict[str, tuple[object, ...]]:
    """Owners and modes. Libraries and zones may be of different Debian updates."""
    files: dict[str, tuple[object, ...]] = {}
    (manifest,) = json.loads(output_of("tar", "-xOf", archive, "manifest.json"))
    with tarfile.open(archive) as image:
        for name in manifest["Layers"]:
            with tarfile.open(fileobj=image.extractfile(name)) as layer:
                for entry in layer:
                    if not entry.name.startswith("usr/share/zoneinfo/"):
                        files[entry.name] = (entry.uid, entry.gid, entry.mode & 0o7777, entry.type)
    return files


def write_context(context: pathlib.Path) -> None:
    """The sources without .git, with the program and with secrets that a user has left there."""
    listed = output_of("git", "-C", ROOT, "ls-files", "-z").split("\0")
    for name in (*listed, *SECRETS):
        (context / name).parent.mkdir(parents=True, exist_ok=True)
        if name in SECRETS:
            (context / name).write_text("secret")
        elif (ROOT / name).is_file():
            shutil.copy(ROOT / name, context / name)
    output_of("strip", "-o", context / "tools/program", os.environ["KEYLEDGER_BINARY"])


class Dockerfile(test_image.Image):
    """Inherits the tests that run the image."""

    work: pathlib.Path

    @classmethod
    def buildah(cls, *arguments: str | pathlib.Path) -> str:
        storage = [f"--root={cls.work}/storage", f"--runroot={cls.work}/run"]
        driver = os.environ.get("STORAGE_DRIVER", "vfs")
        result = subprocess.run(
            ["buildah", *storage, f"--storage-driver={driver}", *arguments],
            capture_output=True,
            text=True,
        )
        if result.returncode != 0:
            raise AssertionError(result.stdout + result.stderr)
        return result.stdout.strip()

    @classmethod
    def build(cls, *options: str) -> None:
        arguments = ["--build-arg=BASE=localhost/base", "--build-arg=PROGRAM=tools/program"]
        how = ["--isolation=chroot", "--format=docker", "--layers", "--pull-never"]
        cls.buildah("build", *how, *arguments, *options, cls.work / "context")

    @classmethod
    def setUpClass(cls) -> None:
        cls.work = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-buildah-", dir=ROOTS))
        cls.addClassCleanup(shutil.rmtree, cls.work)
        cls.addClassCleanup(cls.buildah, "rm", "--all")
        write_context(cls.work / "context")
        base = cls.buildah("from", "scratch")
        cls.buildah("add", base, ROOTS / "debian-12-bare.tar", "/")
        # Behind a proxy that inspects TLS, pip needs the authorities that this machine trusts.
        if any(LOCAL_AUTHORITIES.glob("*.crt")):
            cls.buildah("add", base, LOCAL_AUTHORITIES, LOCAL_AUTHORITIES)
        cls.buildah("commit", "--rm", base, "localhost/base")
        cls.build("--tag=localhost/keyledger")
        cls.archive = cls.work / "image.tar"
        cls.buildah("push", "localhost/keyledger", f"docker-archive:{cls.archive}")

    def test_both_images_have_the_same_settings_and_files(self) -> None:
        self.maxDiff = None
        self.assertEqual(settings_of(self.archive), settings_of(package("-image.tar")))
        self.assertEqual(files_of(self.archive), files_of(package("-image.tar")))

    def test_a_stage_holds_the_deb_and_the_tar(self) -> None:
        self.build("--target=packages", f"--output={self.place}/dist")
        self.assertEqual(
            {file.name for file in (self.place / "dist").iterdir()},
            {package("~*.deb").name, package("-linux-*.tar.gz").name},
        )

    def test_a_stage_holds_the_client_libraries(self) -> None:
        self.build("--target=libraries", f"--output={self.place}/dist")
        endings = ("py3-none-any.whl", "npm.tgz", "goproxy.tar.gz")
        release = VERSION.partition("+")[0]  # Only the program's version counts the commits.
        self.assertEqual(
            {file.name for file in (self.place / "dist").iterdir()},
            {f"keyledger-{release}-{ending}" for ending in endings},
        )

    def test_secrets_in_the_source_folder_stay_out_of_the_build(self) -> None:
        self.build("--target=build", "--tag=localhost/build")
        container = self.buildah("from", "--pull-never", "localhost/build")
        sources = pathlib.Path(self.buildah("mount", container)) / "src"
        found = [name for name in (*SECRETS, "LICENSE") if (sources / name).exists()]
        self.assertEqual(found, ["LICENSE"])

"""The image of containers: read by other tools than the one that wrote it, and run by runc."""

from __future__ import annotations

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest
from typing import Any

from system import (
    CALENDAR_QUOTA,
    POLL_SECONDS,
    PROGRAM_SECONDS,
    ROOT,
    ROOTS,
    START_SECONDS,
    VERSION,
    System,
    package,
)

IMAGE_USER = 10001
NAME = f"keyledger-test-{os.getpid()}"
IMPORT = "keys import /var/lib/keyledger/keys.csv --workspace zones --environment live --all"
README = ROOT / "README.md"
# What Kubernetes tells each container of a Service that is named keyledger.
KUBERNETES = (
    "KEYLEDGER_PORT=tcp://192.0.2.1:8470",
    "KEYLEDGER_PORT_8470_TCP=tcp://192.0.2.1:8470",
    "KEYLEDGER_PORT_8470_TCP_ADDR=192.0.2.1",
    "KEYLEDGER_PORT_8470_TCP_PORT=8470",
    "KEYLEDGER_PORT_8470_TCP_PROTO=tcp",
    "KEYLEDGER_SERVICE_HOST=192.0.2.1",
    "KEYLEDGER_SERVICE_PORT=8470",
    "KEYLEDGER_SERVICE_PORT_API=8470",
)


def output_of(*command: str | pathlib.Path) -> str:
    result = subprocess.run(
        command, capture_output=True, text=True, timeout=PROGRAM_SECONDS, stdin=subprocess.DEVNULL
    )
    if result.returncode != 0:
        raise AssertionError(f"{command} ended with {result.returncode}:\n{result.stderr}")
    return result.stdout


class Archive(unittest.TestCase):
    archive = package("-image.tar")

    def test_docker_reads_it_too(self) -> None:
        document = json.loads(
            output_of("skopeo", "inspect", "--config", f"docker-archive:{self.archive}")
        )
        self.assertEqual(document["config"]["User"], f"{IMAGE_USER}:{IMAGE_USER}")
        listed = output_of("tar", "-xOf", self.archive, "manifest.json")
        (image,) = json.loads(listed)
        self.assertIn(f"keyledger:{VERSION.replace('+', '-')}", image["RepoTags"])
        configuration = json.loads(output_of("tar", "-xOf", self.archive, image["Config"]))
        health = configuration["config"]["Healthcheck"]["Test"]
        self.assertEqual(health, ["CMD", "/usr/bin/keyledger", "health"])

    def test_it_is_an_oci_layout(self) -> None:
        document = json.loads(output_of("skopeo", "inspect", f"oci-archive:{self.archive}"))
        self.assertEqual(document["Labels"]["org.opencontainers.image.version"], VERSION)


class Image(unittest.TestCase):
    archive = package("-image.tar")

    def setUp(self) -> None:
        self.place = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-image-", dir=ROOTS))
        self.addCleanup(shutil.rmtree, self.place)
        self.volume = self.place / "volume"
        self.volume.mkdir(mode=0o700)
        os.chown(self.volume, IMAGE_USER, IMAGE_USER)
        self.log = self.place / "server.log"
        self.runc = ["runc", "--root", str(self.place / "state")]
        self.program = [*self.runc, "exec", NAME, "/usr/bin/keyledger"]

    def unpack(self) -> pathlib.Path:
        """The image as a bundle of runc, read by umoci."""
        layout = f"oci:{self.place}/layout:test"
        output_of("skopeo", "--insecure-policy", "copy", f"docker-archive:{self.archive}", layout)
        output_of("umoci", "unpack", "--image", f"{self.place}/layout:test", self.place / "bundle")
        return self.place / "bundle"

    def configure(self, bundle: pathlib.Path, *arguments: str) -> None:
        """As Kubernetes would with a read-only file system and a volume."""
        file = bundle / "config.json"
        document: dict[str, Any] = json.loads(file.read_text())
        program = document["process"]["args"][0]
        document["process"]["args"] = [program, *arguments]
        document["process"]["terminal"] = False
        document["process"]["env"] += [*KUBERNETES, "KEYLEDGER_PLAIN_HTTP=true"]
        document["process"]["env"] = list(dict.fromkeys(document["process"]["env"]))
        document["root"]["readonly"] = True
        mounts = [m for m in document["mounts"] if m["destination"] != "/var/lib/keyledger"]
        volume = {"destination": "/var/lib/keyledger", "source": str(self.volume)}
        document["mounts"] = [*mounts, volume | {"type": "bind", "options": ["rbind", "rw"]}]
        file.write_text(json.dumps(document))

    def serve(self, bundle: pathlib.Path) -> subprocess.Popen[bytes]:
        """Starts the container, and waits until its health check passes."""
        with self.log.open("wb") as file:
            server = subprocess.Popen(
                [*self.runc, "run", "--bundle", bundle, NAME], stdout=file, stderr=file
            )
        self.addCleanup(server.wait)
        self.addCleanup(subprocess.run, [*self.runc, "kill", NAME, "KILL"], capture_output=True)
        end = time.monotonic() + PROGRAM_SECONDS
        while subprocess.run([*self.program, "health"], capture_output=True).returncode != 0:
            self.assertIsNone(server.poll(), self.log.read_text())
            self.assertLess(time.monotonic(), end, self.log.read_text())
            time.sleep(POLL_SECONDS)
        return server

    def test_the_command_of_the_readme_serves_sample_data(self) -> None:
        (command,) = re.findall(r"docker run .* keyledger (serve .*)", README.read_text())
        bundle = self.unpack()
        document = json.loads((bundle / "config.json").read_text())
        document["process"]["args"][1:] = command.split()
        document["process"]["terminal"] = False
        (bundle / "config.json").write_text(json.dumps(document))
        self.serve(bundle)
        System.wait_for(lambda: "quick-start.md" in self.log.read_text(), "the greeting")
        greeting = self.log.read_text().replace("\\\n", "")
        self.assertIn(" http://localhost:8470/console/#/link/", greeting)

        export, create, verify, allow, deny = re.findall(r"  ((?:export|curl) .*)", greeting)
        process = json.loads(output_of(*self.runc, "state", NAME))["pid"]

        def paste(line: str) -> str:
            script = f"{export}; {line}"
            return output_of("nsenter", f"--target={process}", "--net", "sh", "-c", script)

        token = json.loads(paste(create))["token"]
        self.assertEqual(json.loads(paste(verify.replace("THE TOKEN", token)))["code"], "valid")
        self.assertRegex(paste(allow.replace("THE TOKEN", token)), r"^HTTP/1.1 20\d")
        self.assertRegex(paste(deny), r"^HTTP/1.1 401")

    def test_it_serves_beside_a_service_of_its_name(self) -> None:
        bundle = self.unpack()
        self.configure(bundle, "init", "--root-key-file", "/var/lib/keyledger/root.key")
        output_of(*self.runc, "run", "--bundle", bundle, NAME)
        owners = {path.stat().st_uid for path in self.volume.rglob("*")}
        self.assertEqual(owners, {IMAGE_USER})

        self.configure(bundle, "serve")
        server = self.serve(bundle)
        self.assertEqual(self.log.read_text().count("kubernetes_variables_ignored"), 1)

        # The image has the time zones, also those with an old name.
        root_key = "/var/lib/keyledger/root.key"
        for command in CALENDAR_QUOTA:
            output_of(*self.program, *command.split(), "--token-file", root_key)

        # It has iconv's modules too: for UTF-16, and for an encoding that needs a second library.
        for encoding, flags in (("utf-16", ()), ("euc-jp", ("--encoding", "euc-jp"))):
            table = f"digest,name\n{os.urandom(32).hex()},日本\n"
            (self.volume / "keys.csv").write_text(table, encoding)
            (self.volume / "keys.csv").chmod(0o644)
            output_of(*self.program, *IMPORT.split(), *flags, "--token-file", root_key)

        output_of(*self.runc, "kill", NAME, "TERM")
        self.assertEqual(server.wait(START_SECONDS), 0, self.log.read_text())


if __name__ == "__main__":
    unittest.main()

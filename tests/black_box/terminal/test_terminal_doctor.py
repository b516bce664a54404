"""`keyledger doctor`: what it finds right, and what it finds wrong."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import time

from harness.cases import LedgerCase
from harness.privileges import needs_privilege
from harness.program import BINARY, Server, free_port, run_program, tool
from harness.stand_in import StandInCase

SUCCESS, ERROR, USAGE, CONFIGURATION = 0, 1, 2, 78


def has_private_mounts():
    mounts = [tool("unshare", "util-linux"), "-m", "mount", "-t", "tmpfs", "tmpfs", "/mnt"]
    return subprocess.run(mounts, capture_output=True).returncode == 0


def findings(result):
    """Subject -> (health, the rest of the line)."""
    found = {}
    for text in result.stdout.splitlines():
        health, rest = text.split(None, 1)
        subject, _, what = rest.partition("  ")
        found[subject] = (health, what.strip())
    return found


class Doctor(LedgerCase):
    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(dir=self.server.directory))
        self.data = self.directory / "data"
        self.assertEqual(run_program("init", "--data", self.data).returncode, 0)

    def doctor(self, *arguments, status=SUCCESS, environment=None):
        result = run_program("doctor", *arguments, environment=environment)
        self.assertEqual(result.returncode, status, (result.stdout, result.stderr))
        return findings(result)

    def test_a_good_directory_is_good_and_left_as_it_was(self):
        before = sorted(self.data.iterdir())
        found = self.doctor("--data", self.data)
        for subject in ("disk sync", "disk room", "log.key", "clock, files"):
            self.assertIn(found[subject][0], ("ok", "warn"), found)
        self.assertEqual(found["log.key"][0], "ok")
        self.assertRegex(found["disk sync"][1], r"^[\d.]+ ms, median of 9")
        self.assertEqual(sorted(self.data.iterdir()), before)

    def test_a_directory_without_a_ledger_fails(self):
        found = self.doctor("--data", self.directory / "none", status=ERROR)
        self.assertEqual(found["directory"][0], "fail")
        self.assertIn("keyledger init", found["directory"][1])

    def test_the_ledger_itself_is_no_data_directory(self):
        inside = self.data / "ledger"
        for command, status in (
            (("serve", "--listen", "127.0.0.1:0"), 3),
            (("init",), 5),
            (("audit", "verify"), 3),
            (("backup", "--to", self.directory / "backup"), 3),
            (("doctor",), ERROR),
        ):
            with self.subTest(command):
                result = run_program(*command, "--data", inside)
                self.assertEqual(result.returncode, status, result)
                said = result.stdout + result.stderr
                self.assertIn(f"--data {self.data}", said)
                self.assertNotIn("keyledger init --data", said)
        self.assertFalse((inside / "ledger").exists())

    def test_a_stopped_ledger_that_is_damaged_fails_and_says_why(self):
        found = self.doctor("--data", self.data)
        self.assertEqual(found["ledger"][0], "ok", found)
        self.assertIn("no server has it open", found["ledger"][1])
        damaged = next((self.data / "ledger").glob("*.log"))
        content = bytearray(damaged.read_bytes())
        content[len(content) // 3] ^= 0xFF
        damaged.write_bytes(content)
        before = {path: path.read_bytes() for path in sorted((self.data / "ledger").iterdir())}
        closed = f"http://127.0.0.1:{free_port()}"
        found = self.doctor("--data", self.data, "--url", closed, status=ERROR)
        health, what = found["ledger"]
        self.assertEqual(health, "fail")
        self.assertIn("checksum mismatch", what)
        self.assertIn(damaged.name, what)
        self.assertIn("as after a lost disk", what)
        self.assertNotIn("start the server", found["server"][1])
        after = {path: path.read_bytes() for path in sorted((self.data / "ledger").iterdir())}
        self.assertEqual(after, before, "it is only read")
        started = run_program("serve", "--data", self.data, "--listen", "127.0.0.1:0")
        self.assertEqual(started.returncode, 6, "as the doctor said")

    def test_a_key_that_systemd_handed_over_is_not_missing(self):
        credentials = self.directory / "credentials"
        credentials.mkdir()
        shutil.move(self.data / "log.key", credentials / "log.key")
        missing = self.doctor("--data", self.data, status=ERROR)["log.key"]
        self.assertIn("LoadCredential=log.key:FILE", missing[1])
        server = Server()
        self.addCleanup(server.close)
        server.data = self.data
        server.start({"CREDENTIALS_DIRECTORY": str(credentials)})
        found = self.doctor("--data", self.data)
        self.assertEqual(found["log.key"][0], "ok", found)
        self.assertIn(str(credentials / "log.key"), found["log.key"][1])
        self.assertIn("serves it", found["ledger"][1])
        server.stop()
        refused = run_program("audit", "rotate-key", "--data", self.data)
        self.assertEqual(refused.returncode, 6, refused)
        self.assertIn("use --signing-key FILE", refused.stderr)
        rotated = run_program(
            "audit", "rotate-key", "--data", self.data, "--signing-key", credentials / "log.key"
        )
        self.assertEqual(rotated.returncode, SUCCESS, rotated)

    def test_the_key_of_a_service_is_found_beside_its_configuration(self):
        config = self.directory / "etc" / "keyledger.toml"
        config.parent.mkdir()
        config.write_text(f'data = "{self.data}"\n')
        key = shutil.move(self.data / "log.key", config.with_name("log.key"))
        found = self.doctor("--config", config)
        self.assertIn(str(key), found["credential"][1])
        self.assertEqual((found["log.key"][0], found["checkpoint"][0]), ("ok", "ok"), found)
        server = Server()
        self.addCleanup(server.close)
        server.data = self.data
        server.start({"KEYLEDGER_SIGNING_KEY": str(key)})
        self.assertEqual(self.doctor("--config", config)["log.key"][0], "ok")
        server.stop()
        run_program("init", "--data", self.directory / "other")
        shutil.copy(self.directory / "other" / "log.key", key)
        found = self.doctor("--config", config, status=ERROR)
        self.assertIn("fail", (found["log.key"][0], found["checkpoint"][0]), found)

    def test_a_credential_that_only_the_service_sees_is_not_missing(self):
        if not has_private_mounts():
            self.skipTest(needs_privilege("mount a file system"))
        credentials = self.directory / "credentials"
        credentials.mkdir()
        source = shutil.move(self.data / "log.key", self.directory / "source.key")
        program = self.directory / "as-systemd-starts-it"
        program.write_text(
            f"""#!/bin/sh
            mount -t tmpfs tmpfs {credentials} && cp {source} {credentials}/log.key &&
            chmod 400 {credentials}/log.key && mount -o remount,ro {credentials} &&
            CREDENTIALS_DIRECTORY={credentials} exec {BINARY} "$@"
            """
        )
        server = Server()
        self.addCleanup(server.close)
        server.data, server.binary = self.data, "unshare"
        command = server.command
        server.command = lambda listen: ["-m", "sh", program, *command(listen)]
        server.start()
        self.assertFalse((credentials / "log.key").exists())
        found = self.doctor("--data", self.data)
        self.assertEqual(found["log.key"][0], "ok", found)
        self.assertIn(str(credentials / "log.key"), found["log.key"][1])

    def test_a_missing_ca_file_is_not_blamed_on_the_server(self):
        access = "--url", f"https://127.0.0.1:{self.server.port}", "--ca", self.directory / "none"
        _, what = self.doctor(*access, status=ERROR)["server"]
        self.assertIn("correct --ca", what)

    def test_a_key_that_others_can_read_fails(self):
        os.chmod(self.data / "log.key", 0o644)
        found = self.doctor("--data", self.data, status=ERROR)
        self.assertEqual(found["log.key"][0], "fail")
        self.assertIn("chmod 600", found["log.key"][1])
        os.remove(self.data / "log.key")
        self.assertEqual(self.doctor("--data", self.data, status=ERROR)["log.key"][0], "fail")

    def test_a_signing_key_elsewhere_is_looked_at_there(self):
        elsewhere = self.directory / "signing.key"
        shutil.move(self.data / "log.key", elsewhere)
        missing = self.doctor("--data", self.data, status=ERROR)["log.key"]
        self.assertEqual(missing[0], "fail")
        self.assertIn("--signing-key", missing[1])
        found = self.doctor("--data", self.data, "--signing-key", elsewhere)
        self.assertEqual(found["log.key"][0], "ok")
        config = self.directory / "keyledger.toml"
        config.write_text(f'data = "{self.data}"\nsigning_key = "{elsewhere}"\n')
        self.assertEqual(self.doctor("--config", config)["log.key"][0], "ok")

    def test_a_directory_that_others_can_look_into_is_a_warning(self):
        os.chmod(self.data, 0o755)
        self.assertEqual(self.doctor("--data", self.data)["permissions"][0], "warn")
        os.chmod(self.data, 0o700)
        self.assertEqual(self.doctor("--data", self.data)["permissions"][0], "ok")

    def test_a_ledger_from_the_future_says_that_the_clock_is_behind(self):
        later = time.time() + 7200
        os.utime(next((self.data / "ledger").glob("*.log")), (later, later))
        health, what = self.doctor("--data", self.data, status=ERROR)["clock, files"]
        self.assertEqual(health, "fail")
        self.assertRegex(what, r"this clock is (2 h|1 h 59 min) behind")

    def test_a_server_is_looked_at(self):
        url = f"http://{self.server.host}:{self.server.port}"
        found = self.doctor("--url", url)
        self.assertEqual(found["server"], ("ok", "ready"))
        self.assertEqual(found["clock, server"][0], "ok")
        self.assertEqual(found["clock, ledger"][0], "ok")
        self.assertEqual(self.doctor(environment={"KEYLEDGER_URL": url})["server"][0], "ok")
        both = self.doctor("--url", url, "--data", self.data)
        self.assertIn("server", both)
        self.assertIn("disk sync", both)

    def test_a_server_that_is_not_there_fails(self):
        found = self.doctor("--url", f"http://127.0.0.1:{free_port()}", status=ERROR)
        self.assertEqual(found["server"][0], "fail")
        self.doctor("--url", "nonsense", status=USAGE)
        self.doctor("--threads", "many", status=CONFIGURATION)

    def test_another_web_server_is_not_taken_for_ready(self):
        other = StandInCase()
        self.addCleanup(other.doCleanups)
        other.serve((200, {}, "ok"))
        server = self.doctor(environment=other.environment, status=ERROR)["server"]
        self.assertEqual(server[0], "fail")
        self.assertIn("is not keyledger", server[1])

    def certificate(self, name, days):
        openssl = tool("openssl", "openssl")
        key, certificate = self.directory / f"{name}.key", self.directory / f"{name}.pem"
        subprocess.run(
            [
                openssl,
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-keyout",
                key,
                "-out",
                certificate,
                "-days",
                str(days),
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=DNS:localhost,IP:127.0.0.1",
            ],
            check=True,
            capture_output=True,
        )
        return certificate, key

    def test_a_certificate_is_looked_at(self):
        good, key = self.certificate("good", 365)
        soon, soon_key = self.certificate("soon", 5)
        found = self.doctor("--tls-cert", good, "--tls-key", key, "--data", self.data)
        self.assertEqual(found["certificate"][0], "ok")
        found = self.doctor("--tls-cert", soon, "--tls-key", soon_key, "--data", self.data)
        self.assertEqual(found["certificate"][0], "warn")
        found = self.doctor(
            "--tls-cert", good, "--tls-key", soon_key, "--data", self.data, status=ERROR
        )
        self.assertEqual(found["certificate"][0], "fail")

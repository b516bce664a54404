"""What packages and containers need of the program: health checks, a root key that was there
before, a blank credential, private files and a manual."""

import os
import pathlib
import re
import tempfile
import unittest

from harness.certificates import Certificates
from harness.program import (
    ROOT,
    Server,
    environment_of,
    eventually,
    free_port,
    run_command,
    run_program,
    tool,
)
from harness.terminal import on_terminal

SUCCESS, USAGE, CONFLICT, UNAVAILABLE, CONFIGURATION = 0, 2, 5, 7, 78


class Health(unittest.TestCase):
    def setUp(self):
        self.server = Server()
        self.addCleanup(self.server.close)
        self.server.init()

    def health(self, *arguments, **environment):
        return run_program("health", *arguments, environment=environment)

    def test_a_server_that_is_ready_is_healthy(self):
        self.server.start()
        url = f"http://{self.server.host}:{self.server.port}"
        asked = self.health("--url", url)
        self.assertEqual((asked.returncode, asked.stdout), (SUCCESS, "ready\n"))
        self.assertEqual(self.health(KEYLEDGER_URL=url).returncode, SUCCESS)

    def test_it_finds_the_server_by_the_same_settings(self):
        port = free_port()
        config = self.server.directory / "settings.toml"
        config.write_text(f'listen = ["0.0.0.0:{port}"]\nplain_http = true\n')
        self.server.arguments += ["--plain-http"]
        self.server.start(listen=f"127.0.0.1:{port}")
        self.assertEqual(self.health("--config", config).returncode, SUCCESS)
        listen = {"KEYLEDGER_LISTEN": f"0.0.0.0:{port}", "KEYLEDGER_PLAIN_HTTP": "true"}
        self.assertEqual(self.health(**listen).returncode, SUCCESS)

    def test_the_name_in_the_certificate_does_not_matter(self):
        certificates = Certificates(self.server.directory, "authority")
        certificate, key = certificates.signed("elsewhere.example.com")
        port = free_port()
        tls = {
            "KEYLEDGER_LISTEN": f"127.0.0.1:{port}",
            "KEYLEDGER_TLS_CERT": str(certificate),
            "KEYLEDGER_TLS_KEY": str(key),
        }
        self.server.spawn(f"127.0.0.1:{port}", tls)
        eventually(lambda: self.health(**tls).returncode == SUCCESS, 20, "health")

    def test_a_server_that_is_not_there_is_unavailable(self):
        asked = self.health("--url", f"http://127.0.0.1:{free_port()}")
        self.assertEqual((asked.returncode, asked.stdout), (UNAVAILABLE, ""))
        self.assertIn("Connection refused", asked.stderr)
        self.assertEqual(self.health("--url", "ftp://127.0.0.1").returncode, USAGE)


class BehindASidecar(unittest.TestCase):
    """Istio's sidecar passes on every connection from 127.0.0.6."""

    def test_with_the_settings_of_the_compose_files_every_caller_needs_a_key(self):
        for name in ("compose.yaml", "cluster.yaml"):
            with self.subTest(name):
                text = (ROOT / "tools" / "packaging" / "compose" / name).read_text()
                self.check(dict(re.findall(r'^ +(KEYLEDGER_TRUSTED_\w+): "(.*)"$', text, re.M)))

    def test_the_image_trusts_only_what_the_operator_lists(self):
        image = dict(re.findall(r"(KEYLEDGER_\w+)=(\S+)", (ROOT / "Dockerfile").read_text()))
        del image["KEYLEDGER_DATA"], image["KEYLEDGER_LISTEN"]
        self.check(image)
        with tempfile.NamedTemporaryFile("w", buffering=1) as file:
            file.write('data = "ledger"\ntrusted_networks = ["10.1.2.0/24"]\n')
            shown = run_program("config", "check", "--config", file.name, environment=image).stdout
        self.assertIn('trusted_networks = ["10.1.2.0/24"]', shown)
        self.assertIn("trusted_proxies = []", shown)

    def check(self, settings):
        server = Server(environment=settings)
        self.addCleanup(server.close)
        token = server.init()
        server.start()
        sidecar = server.client(source="127.0.0.6")
        self.addCleanup(sidecar.close)
        for path in ("/v1/authorize/system/-", "/v1/ext-authz/system/-/_/"):
            self.assertEqual(sidecar.get(path, headers={"X-Api-Key": token}).status, 401)
            headers = {"X-Api-Key": token, "X-Keyledger-Caller": token}
            self.assertEqual(sidecar.get(path, headers=headers).status, 200)
        self.assertEqual(sidecar.post("/v1/verify", {"token": token}).status, 401)
        self.assertIs(sidecar.post("/v1/verify", {"token": token}, token=token).json["valid"], True)
        for path in ("/livez", "/readyz", "/metrics"):
            self.assertEqual(sidecar.get(path).status, 200, path)
        health = run_program("health", "--url", f"http://{server.host}:{server.port}")
        self.assertEqual(health.returncode, SUCCESS)


class SigningKey(unittest.TestCase):
    def test_it_is_saved_from_a_running_server_but_not_shown_on_a_terminal(self):
        server = Server()
        self.addCleanup(server.close)
        command, file = ("audit", "signing-key", "--data", server.data), server.data / "log.key"
        missing = run_program(*command)
        self.assertEqual((missing.returncode, missing.stdout), (1, ""))
        server.init()
        server.start()
        self.assertEqual(run_program(*command).stdout, file.read_text())
        status, shown = on_terminal(command, {})
        self.assertEqual(status, USAGE)
        self.assertNotIn(file.read_text().strip(), shown)
        server.stop()
        self.assertEqual(run_program("audit", "rotate-key", *command[2:]).returncode, SUCCESS)
        self.assertEqual(run_program(*command).stdout, file.read_text())


class GivenRootKey(unittest.TestCase):
    def setUp(self):
        self.server = Server()
        self.addCleanup(self.server.close)
        self.data = self.server.directory / "given"
        self.file = self.server.directory / "given.key"

    def init(self, *more):
        return run_program("init", "--data", self.data, "--root-key-from", self.file, *more)

    def test_a_ledger_is_made_with_a_key_that_was_there_before(self):
        made = run_program("tokens", "generate")
        self.file.write_text(made.stdout)
        asked = self.init()
        self.assertEqual((asked.returncode, asked.stdout), (SUCCESS, ""), asked.stderr)
        self.assertEqual(self.init().returncode, CONFLICT)
        self.assertEqual(self.init("--if-missing").returncode, SUCCESS)

        self.server.data = self.data
        self.server.start()
        me = self.server.client(made.stdout.strip()).get("/v1/me")
        self.assertEqual(me.status, 200, me)

    def test_what_is_no_root_key_makes_no_ledger(self):
        self.file.write_text("a password\n")
        asked = self.init()
        self.assertEqual(asked.returncode, USAGE)
        self.assertNotIn("password", asked.stderr)
        self.assertFalse(self.data.exists())
        self.assertEqual(self.init("--recover").returncode, CONFIGURATION)

    def test_an_installation_can_be_repeated(self):
        key = self.server.directory / "root.key"
        arguments = ("init", "--data", self.data, "--root-key-file", key, "--if-missing")
        self.assertEqual(run_program(*arguments).returncode, SUCCESS)
        before = key.read_text()
        again = run_program(*arguments)
        self.assertEqual((again.returncode, again.stdout, again.stderr), (SUCCESS, "", ""))
        self.assertEqual(key.read_text(), before)
        self.assertEqual(run_program(*arguments, "--recover").returncode, CONFIGURATION)


class Credential(unittest.TestCase):
    def test_a_blank_one_is_none(self):
        """systemd can't leave one out whose file is missing."""
        server = Server()
        self.addCleanup(server.close)
        server.init()
        (server.directory / "log.key").write_text("\n")
        server.start({"CREDENTIALS_DIRECTORY": str(server.directory)})
        self.assertEqual(server.client(server.root_token).get("/v1/me").status, 200)


class Files(unittest.TestCase):
    def test_what_it_writes_is_the_users_alone(self):
        with tempfile.TemporaryDirectory() as directory:
            data = pathlib.Path(directory) / "data"
            before = os.umask(0o022)
            try:
                self.assertEqual(run_program("init", "--data", data).returncode, SUCCESS)
                exported = run_program(
                    "audit", "export", "--data", data, "--to", f"{directory}/out"
                )
            finally:
                os.umask(before)
            self.assertEqual(exported.returncode, SUCCESS, exported.stderr)
            written = [path for path in pathlib.Path(directory).rglob("*")]
            self.assertGreater(len(written), 5)
            for path in written:
                self.assertEqual(path.stat().st_mode & 0o077, 0, path)


class Manual(unittest.TestCase):
    def test_it_is_a_page_without_mistakes(self):
        page = run_program("help", "--man").stdout
        self.assertTrue(page.startswith(".TH KEYLEDGER 1 "))
        shown = run_command(
            [tool("groff", "groff-base"), "-man", "-Tutf8", "-ww", "-P-cbou"],
            input=page,
            capture_output=True,
            text=True,
            env=environment_of(),
        )
        self.assertEqual((shown.returncode, shown.stderr), (0, ""))
        for text in ("keyledger keys create", "KEYLEDGER_TLS_CERT", "--reason TEXT"):
            self.assertIn(text, shown.stdout)

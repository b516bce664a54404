"""How the terminal reaches a server: TLS with its own authority, and a unix socket."""

import re
import subprocess
import unittest

from harness.certificates import NEW_KEY, openssl
from harness.program import START_SECONDS, Server, run_program
from harness.terminal import SUCCESS, UNAVAILABLE, USAGE


class Transport(unittest.TestCase):
    def setUp(self):
        self.server = Server()
        self.addCleanup(self.server.close)
        self.server.init()

    def cli(self, url, *more, status=SUCCESS, **environment):
        result = run_program(
            "workspaces", "list", *more,
            environment={"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
            | environment)
        self.assertEqual(result.returncode, status, (result.stdout, result.stderr))
        return result

    def certificate(self, *names):
        key, certificate = self.server.directory / "tls.key", self.server.directory / "tls.pem"
        subprocess.run(
            [openssl(), "req", "-x509", *NEW_KEY,
             "-keyout", key, "-out", certificate, "-days", "30", "-subj", "/CN=test",
             "-addext", "subjectAltName=" + ",".join(names)],
            check=True, capture_output=True)
        return certificate, key

    def serve(self, pattern, *arguments, listen="127.0.0.1:0"):
        self.server.arguments += arguments
        child = self.server.spawn(listen=listen)
        ready = child.wait_for_line(re.compile(pattern), START_SECONDS)
        self.assertTrue(ready, self.server.log_tail())
        return ready

    def test_tls_trusts_whom_it_is_told_to_and_only_for_the_right_name(self):
        certificate, key = self.certificate("IP:127.0.0.1")
        ready = self.serve(r"^ready (https://127\.0\.0\.1:\d+)$", "--tls-cert", certificate,
                           "--tls-key", key)
        url = ready.group(1)
        self.assertIn("system", self.cli(url, "--ca", certificate).stdout)
        self.assertIn("system", self.cli(url, KEYLEDGER_CA=str(certificate)).stdout)
        unknown = self.cli(url, status=UNAVAILABLE)
        self.assertIn("its certificate is not trusted", unknown.stderr)
        self.assertIn("--ca", unknown.stderr)
        elsewhere = url.replace("127.0.0.1", "localhost")
        other = self.cli(elsewhere, "--ca", certificate, status=UNAVAILABLE)
        self.assertIn("its certificate is not valid for localhost", other.stderr)
        self.cli(url.replace("https", "http"), status=UNAVAILABLE)
        self.cli(url, "--ca", self.server.directory / "none", status=UNAVAILABLE)

    def test_a_server_with_tls_gives_localhost_a_portal_link_with_https(self):
        certificate, key = self.certificate("IP:127.0.0.1")
        url = self.serve(r"^ready (https://\S+)$", "--tls-cert", certificate, "--tls-key", key)[1]
        reach = {"KEYLEDGER_URL": url, "KEYLEDGER_CA": str(certificate),
                 "KEYLEDGER_TOKEN": self.server.root_token}
        for command in ("workspaces create w --name W --prefix ww --environment live",
                        "customers set ada --workspace w",
                        "customers portal ada --workspace w --quiet"):
            said = run_program(*command.split(), environment=reach, check=True).stdout
        self.assertTrue(said.startswith(f"{url}/portal/w/"), said)

    def test_a_unix_socket(self):
        path = self.server.directory / "kl.sock"
        self.serve(r"^ready ", listen=f"unix:{path}")
        self.assertIn("system", self.cli(f"unix:{path}").stdout)
        printed = self.cli(f"unix:{path}", "--curl").stdout
        self.assertIn(f"--unix-socket {path}", printed)
        token = run_program("verify", environment={"KEYLEDGER_URL": f"unix:{path}"}, text_in="x")
        self.assertIn('"malformed"', token.stdout, token.stderr)
        self.cli(f"unix:{path}x", status=UNAVAILABLE)
        self.cli("unix:", status=USAGE)

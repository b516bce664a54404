"""Runs the manual's Keycloak walk-through against a real Keycloak, then signs in."""

import os
import subprocess

from harness.cases import LedgerCase
from harness.identity_provider import SERVE_FLAGS, session_of
from harness.program import (
    BINARY,
    PATIENCE,
    ROOT,
    environment_of,
    eventually,
    free_port,
    run_command,
)
from harness.real_providers import Keycloak, code_for
from repository.pages import blocks_of


class WalkThrough(LedgerCase):
    @classmethod
    def prepare_server(cls):
        cls.home = cls.server.directory / "keycloak"
        cls.home.mkdir()
        cls.keycloak = Keycloak(cls.home, free_port())
        cls.addClassCleanup(cls.keycloak.close)
        secret = cls.home / "client.secret"
        cls.server.arguments += [*SERVE_FLAGS, "--identity-client-secret-file", secret]
        eventually(cls.keycloak.is_ready, 600, "Keycloak's start")

    def shell(self, script):
        script = script.replace(":8080", f":{self.keycloak.port}")
        script = script.replace(":8470", f":{self.server.port}")
        environment = {
            "PATH": f"{BINARY.parent}:{os.environ['PATH']}",
            "KC_OPTS": f"-Duser.home={self.home} -XX:TieredStopAtLevel=1",
            "KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}",
        }
        result = run_command(
            ["bash", "-euc", script],
            cwd=self.home,
            env=environment_of(environment),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=300 * PATIENCE,
        )
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def new_code(self):
        return code_for(self.anonymous, username="ada", password="change-me")

    def finish(self, code):
        return self.anonymous.post("/v1/sso:finish", code)

    def test_the_manual_leads_to_a_session_that_outlives_keycloak(self):
        steps = [
            b for b in blocks_of(ROOT / "docs/administer/identity.md") if "keycloak" in b.marks
        ]
        self.assertEqual(len(steps), 3)
        (self.home / "root.key").write_text(self.server.root_token)
        for step in steps:
            self.shell(step.text)
        code = self.new_code()
        answer = self.finish(code)
        ada = self.server.client(session_of(answer))
        self.assertEqual(answer.json["identity"]["name"], "Ada Lovelace")
        self.assertEqual(self.problem(self.finish(code), 401)["check"], "code")

        # A key with a higher priority signs at once.
        self.shell(
            "bin/kcadm.sh create components -r acme -s name=new -s providerId=rsa-generated "
            """-s providerType=org.keycloak.keys.KeyProvider -s 'config.priority=["200"]'"""
        )
        self.expect(self.finish(self.new_code()), 201)

        (self.home / "client.secret").write_text("wrong")
        self.assertIn(b"identity.client_secret_file", self.root.post("/v1/sso:test").body)
        code = self.new_code()
        self.keycloak.close()
        self.assertIn("connection", self.problem(self.finish(code), 503)["detail"])
        self.expect(ada.get("/v1/workspaces"))

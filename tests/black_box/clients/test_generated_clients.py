"""Clients that five generators make from http/openapi.yaml compile, and do what is asked."""

from harness.cases import LedgerCase
from harness.program import PATIENCE, ROOT, run_program

# The first run fetches the generators.
SECONDS = 600 * PATIENCE


class GeneratedClients(LedgerCase):
    def test_each_client_makes_a_key_and_changes_only_what_it_names(self):
        for generator in (
            "openapi-ts",
            "openapi-typescript",
            "openapi-python-client",
            "oapi-codegen",
            "openapi-generator",
        ):
            with self.subTest(generator):
                key = self.document(self.calls_of(generator))
                self.assertEqual(key["name"], "renamed")
                self.assertEqual(key["owner"], "ada")
                self.assertEqual(key["metadata"], {"plan": "gold"})
                self.assertEqual(key["expiresAt"], "2030-01-01T00:00:00.000Z")
                self.assertEqual(key["rateLimit"], {"limit": 5, "window": "1m"})
                self.assertEqual((key["quota"]["limit"], key["quota"]["window"]), (2000, "30d"))
                self.assertEqual(key["allowedIps"], ["127.0.0.0/8"])

    def calls_of(self, generator):
        """The id of the key that the client made."""
        url = f"http://{self.server.host}:{self.server.port}"
        ran = run_program(
            generator,
            binary=ROOT / "tests" / "generated_clients" / "run",
            environment={"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token},
            timeout=SECONDS,
        )
        self.assertEqual(ran.returncode, 0, ran.stderr)
        return ran.stdout.strip()

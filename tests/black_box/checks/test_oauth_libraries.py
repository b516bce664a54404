"""Debian's Authlib and PyJWT work against the token endpoint as they are."""

import re

from harness.cases import LedgerCase
from harness.derived import DERIVING
from harness.program import ROOT, run_command

DISCOVERY = """
import requests
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from authlib.oauth2.rfc8414 import AuthorizationServerMetadata

path = url + "/.well-known/oauth-authorization-server"
behind_tls = requests.get(path, headers={"X-Forwarded-Proto": "https"}).json()
AuthorizationServerMetadata(behind_tls).validate()
endpoint = requests.get(path).json()["token_endpoint"]
for method in "client_secret_basic", "client_secret_post":
    session = OAuth2Session(key_id, key_token, token_endpoint_auth_method=method)
    session.fetch_token(endpoint, grant_type="client_credentials")
    print(session.get(url + "/v1/me").json()["id"])
try:
    OAuth2Session(key_id, "wrong").fetch_token(endpoint, grant_type="client_credentials")
except OAuthError as error:
    print(error.error)
"""


class Libraries(LedgerCase):
    def output_of(self, code, key):
        given = (f"http://{self.server.host}:{self.server.port}", key.id, key.token)
        result = run_command(
            ["/usr/bin/python3"],
            input=f"url, key_id, key_token = {given!r}\n{code}",
            env={},
            capture_output=True,
            text=True,
        )
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout.split()

    def test_the_example_in_the_manual_gets_a_token_and_verifies_it_offline(self):
        key = self.key(self.workspace(slug="hostreach", **DERIVING), scopes=["leads:*"])
        page = (ROOT / "docs/build/derived-tokens.md").read_text()
        (example,) = re.findall(r"```python norun\n(.*?)```", page, re.DOTALL)
        shown = self.output_of(example + "print(claims['sub'], claims['scope'])", key)
        self.assertEqual(shown, [key.id, "leads:read"])

    def test_a_client_finds_the_endpoint_and_authenticates_in_both_ways(self):
        key = self.key(self.workspace(**DERIVING))
        self.assertEqual(self.output_of(DISCOVERY, key), [key.id, key.id, "invalid_client"])

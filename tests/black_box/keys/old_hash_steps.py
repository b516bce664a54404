"""Steps for tests of keys that are imported with another system's hash."""

import hashlib
import hmac
import json
import secrets

from harness.cases import Key
from harness.program import ROOT, eventually

VECTORS = json.loads((ROOT / "tests/vectors/old-hashes/hashes.json").read_text())
PEPPER = "the pepper of the old system"
PREFIX_SIZE = 9


def old_token():
    return f"{secrets.token_hex(4)}.{secrets.token_urlsafe(24)}"


def pbkdf2(token, rounds=10):
    output = hashlib.pbkdf2_hmac("sha256", token.encode(), b"salt", rounds)
    return f"pbkdf2:sha256:{rounds}$salt${output.hex()}"


def sha512(token):
    return "sha512:" + hashlib.sha512(token.encode()).hexdigest()


def peppered(token):
    return "hmac-sha256:" + hmac.new(PEPPER.encode(), token.encode(), "sha256").hexdigest()


def item(**fields):
    return {"name": "old", "environment": "live", "scopes": ["a:read"], **fields}


class OldHashSteps:
    """For a test case with a client `root` and a workspace `home`."""

    def bring(self, *items, workspace=None):
        path = f"/v1/workspaces/{workspace or self.home}/keys:import"
        return self.root.post(path, {"items": items})

    def old_key(self, scheme=pbkdf2, token=None, **fields):
        token = token or old_token()
        fields = {"hash": scheme(token), "prefix": token[:PREFIX_SIZE], **fields}
        made = self.expect(self.bring(item(**fields)), 201)["items"][0]
        return Key(made["id"], token, made)

    def old_hash(self, key, query=""):
        return self.expect(self.root.get(f"/v1/keys/{key.id}{query}")).get("oldHash")

    def wait_until_rehashed(self, key):
        eventually(lambda: self.old_hash(key) is None, 15, "the token's SHA-256")

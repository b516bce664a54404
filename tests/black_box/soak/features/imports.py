"""Keys of another system work, whether they are first used at once or many faults later."""

import base64
import hashlib
import hmac

from harness.cases import Key

from soak.feature import Feature
from soak.world import PEPPER, WORKSPACE, assert_settles


def sha256(token: str) -> dict:
    return {"digest": "sha256:" + hashlib.sha256(token.encode()).hexdigest()}


def sha512(token: str) -> dict:
    return {"hash": "sha512:" + hashlib.sha512(token.encode()).hexdigest()}


def peppered(token: str) -> dict:
    return {"hash": "hmac-sha256:" + hmac.digest(PEPPER.encode(), token.encode(), "sha256").hex()}


def pbkdf2(token: str) -> dict:
    derived = base64.b64encode(hashlib.pbkdf2_hmac("sha256", token.encode(), b"saltsalt", 1000))
    return {"hash": f"pbkdf2_sha256$1000$saltsalt${derived.decode()}", "prefix": token[:16]}


HASHES = (sha256, sha512, peppered, pbkdf2)


class Imports(Feature):
    acts_max = 2

    def begin(self) -> None:
        self.keys: list[Key] = []
        self.with_old_hash: set[str] = set()

    def act(self) -> None:
        hashes = {f"old-{self.random.randbytes(20).hex()}": hashed for hashed in HASHES * 2}
        fields = {"name": "imported", "environment": "live", "scopes": []}
        items = [fields | hashed(token) for token, hashed in hashes.items()]
        made = self.world.post(f"{WORKSPACE}/keys:import", items=items)["items"]
        keys = [Key(item["id"], token, {}) for item, token in zip(made, hashes, strict=True)]
        self.keys += keys
        self.with_old_hash |= {key.id for key in keys if hashes[key.token] is not sha256}
        for key in keys[: len(HASHES)] + self.random.sample(self.keys, 2):
            self.world.expect_code(key, "valid", workspace="soak")

    def not_rehashed(self) -> list[str]:
        """A use asks for the new hash again if a crash has lost it."""
        events = self.world.items("/v1/events", "type=KeyRehashed")
        left = self.with_old_hash - {event["stream"].rpartition("/")[2] for event in events}
        for key in self.keys:
            if key.id in left:
                self.world.expect_code(key, "valid", workspace="soak")
        return sorted(left)

    def check(self) -> None:
        assert_settles(self.not_rehashed)
        for key in self.keys:
            self.world.expect_code(key, "valid")

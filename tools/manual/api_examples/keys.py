"""Workspaces, and the less common operations on keys."""

import base64
import hashlib
import secrets

from recording.recorder import Recorder

from api_examples.everyday import READ, WORKSPACE, new_key


def digest_of(token: str) -> str:
    return "sha256:" + hashlib.sha256(token.encode()).hexdigest()


def record(api: Recorder) -> None:
    key, token = new_key(api, "Reporting", owner="globex")
    api.show("setScopes", id=key, body={"scopes": ["leads:read", "leads:write"]})
    api.show("findKeys", body={"texts": [token]})
    api.show("updateKeys", body={"ids": [key], "expiresAt": "30d"})
    api.call("rotateKey", id=key, body={"grace": "24h"})
    api.show("retireSecrets", id=key, body={"reason": "All servers have the new token"})
    imports(api, key)
    api.show("getWorkspace")
    api.show("listWorkspaces")
    api.show("replaceWorkspace", body=WORKSPACE | {"maxKeyLifetime": "365d"})
    api.call("changeWorkspace", body={"maxKeyLifetime": None})
    api.show("listProfiles")


def imports(api: Recorder, key: str) -> None:
    tokens = [secrets.token_hex(20) for _ in range(3)]
    item = {"digest": digest_of(tokens[0]), "name": "Legacy CRM", "owner": "hooli"} | READ
    api.show("importKeys", 201, body={"items": [item]})
    table = f"name,owner,token\nLegacy app,hooli,{tokens[1]}\n"
    api.show(
        "importTable",
        note=f"`file` is this table in Base64:\n\n```text\n{table}```",
        body={"file": base64.b64encode(table.encode()).decode(), "tokens": True} | READ,
    )
    rotation = {"digest": digest_of(tokens[2]), "hint": tokens[2][:8], "grace": "1h"}
    api.show("importToken", id=key, body=rotation)

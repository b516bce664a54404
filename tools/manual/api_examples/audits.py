"""Events, usage, reports, proofs, retention, backups and health."""

from recording.recorder import Recorder

from api_examples.everyday import CHECK, new_key


def record(api: Recorder) -> None:
    key, token = new_key(api, "Dashboard", owner="globex")
    check = {"token": token, "durable": True} | CHECK
    for scope in ("leads:read", "leads:read", "leads:read", "leads:write"):
        api.call("verify", body=check | {"scopes": [scope]})
    usage(api, key)
    seq = api.show("listKeyEvents", id=key, query={"limit": 2})["items"][0]["seq"]
    events(api, key)
    proofs(api, key, seq)
    retention(api, seq)
    service(api)


def usage(api: Recorder, key: str) -> None:
    days = {"since": "-1d", "bucket": "1d"}
    api.wait_for("getKeyUsage", lambda counts: counts["items"], id=key, query=days)
    api.show("getKeyUsage", id=key, query=days)
    api.show("listKeyChecks", id=key, query={"limit": 2})
    api.show("listCustomerChecks", owner="globex", query={"denied": "true", "limit": 1})
    api.show("getWorkspaceUsage", query=days)
    api.show("listRefusalCauses", query={"key": key})
    api.show("explainKey", id=key, query={"scopes": "leads:write"})


def events(api: Recorder, key: str) -> None:
    revocations = {"workspace": "acme", "type": "KeyRevoked", "limit": 2}
    api.show("listEvents", title="A page of events", query=revocations)
    api.show(
        "listEvents",
        title="Server-sent events",
        note="Without `follow=false`, the response stays open and brings each new event.",
        query={"key": key, "type": "KeyCreated", "follow": "false"},
        headers={"Accept": "text/event-stream"},
    )
    api.show("listAccess", query={"workspace": "acme", "scope": "leads:write"})
    api.show("getReport", report="no-expiry", query={"workspace": "acme", "format": "csv"})


def proofs(api: Recorder, key: str, seq: int) -> None:
    api.wait_for("getReceipt", seq=seq)
    api.show("getReceipt", seq=seq)
    size = int(api.show("getCheckpoint").splitlines()[1])
    api.show("getLogCheckpoint")
    api.show("getLogKey")
    api.show("getLogPolicy")
    api.show("proveInclusion", query={"seq": seq, "size": size})
    api.show("proveConsistency", query={"from": 10, "to": size})
    api.show("getEntry", title="Decoded", seq=seq, headers={"Accept": "application/json"})
    api.show("getEntry", title="The stored bytes", seq=seq, output="event.bin")
    api.show("listSalts", query={"keys": key})
    api.show(
        "getTile",
        note="This partial tile has the hashes of the first eight events.",
        path="0/000.p/8",
        admin=None,
        output="tile.bin",
    )


def retention(api: Recorder, seq: int) -> None:
    api.show(
        "previewRetention",
        note="This ledger is new, so the rule would remove nothing yet.",
        query={"details": "90d", "reads": "400d"},
    )
    rule = {"details": "90d", "reads": "400d", "archive": "required", "reason": "Privacy policy"}
    api.show("setRetention", body=rule)
    api.show("confirmArchive", body={"until": seq, "label": "s3-frankfurt"})
    api.show("getRetention")


def service(api: Recorder) -> None:
    api.show("makeBackup", output="backup.tar")
    api.show("confirmBackup", 204)
    api.show("livez")
    api.show("readyz")
    api.show("version")
    api.show("metrics")
    api.show("openapi")

"""Checks, and a rule that keeps them for a day, on a host whose clock is moved."""

import hashlib
import time

from harness.program import run_program

RULE = "/v1/ledger/retention"
HOUR = 3600
KEYS = 600  # their summary has two parts
BUNDLE = 256  # events are removed in whole bundles
ARGUMENTS = ("--usage-detail", "each")


def move_to_noon(host):
    host.step_clock((12 * HOUR - time.time()) % (24 * HOUR))


def ok(answer):
    assert answer.status in (200, 201), answer
    return answer.json


def import_keys(root, name, count):
    """Returns their ids. The token of each is its name."""
    items = [
        {
            "digest": "sha256:" + hashlib.sha256(token(name, number).encode()).hexdigest(),
            "name": token(name, number),
            "owner": f"{name}-{number}@example.com",
            "environment": "live",
            "scopes": [],
        }
        for number in range(count)
    ]
    made = ok(root.post("/v1/workspaces/aged/keys:import", {"items": items}))
    return [item["id"] for item in made["items"]]


def token(name, number):
    return f"imported-token-{name}-{number:06}"


def begin(root):
    """Makes the keys and sets the rule. Returns the keys' ids."""
    environments = [{"name": "live", "tag": "live"}]
    workspace = {"slug": "aged", "name": "Aged", "prefix": "ag", "environments": environments}
    ok(root.post("/v1/workspaces", workspace))
    ids = import_keys(root, "used", KEYS)
    ok(root.put(RULE, {"details": "1d"}))
    return ids


def check_all(client, address):
    """Checks each key once. Returns the event of the last check."""
    for number in range(KEYS):
        body = {"token": token("used", number), "ip": address, "durable": number == KEYS - 1}
        answer = client.post("/v1/verify", body)
        assert ok(answer)["valid"], answer
    return answer.seq


def assert_checks(root, count):
    total = ok(root.get("/v1/workspaces/aged/usage?bucket=1d&since=-9d"))["total"]
    assert total == count, f"the ledger has {total} checks, not {count}"


def numbers(root, ids):
    """What removals must not change, of keys in both parts of a summary."""
    paths = [f"/v1/keys/{key}" for key in (ids[0], ids[-2], ids[-1])] + ["/v1/workspaces/aged"]
    usages = [ok(root.get(f"{path}/usage?bucket=1d&since=-9d")) for path in paths]
    return [(usage["items"], usage.get("lastUsedAt")) for usage in usages]


def summary_day(root):
    """The day on which the newest summary was completed."""
    answer = root.get(RULE)
    summary = answer.json["summary"] if answer.status == 200 else None
    return summary and summary["time"][:10]


def today(host):
    return time.strftime("%Y-%m-%d", time.gmtime(time.time() + host.clock_ahead))


def is_removed(root, seq):
    return root.get(f"/v1/ledger/entries/{seq}").status == 410


def mismatches(client):
    lines = client.get("/metrics").body.decode().splitlines()
    return next(float(one.split()[1]) for one in lines if one.startswith("keyledger_summary_mis"))


def verify(data):
    """What `audit verify` says of the events, and of the rows that are derived from them."""
    verified = run_program("audit", "verify", "--data", data, "--derived")
    assert verified.returncode == 0, verified.stdout + verified.stderr
    return verified.stdout

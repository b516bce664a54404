"""What schemathesis loads for test_description.py."""

import gc
import itertools
import os
import random
import re

import schemathesis
from harness.budget import SEED, budget

gc.set_threshold(100_000)  # each collection walks the whole description

numbers = itertools.count()
EXAMPLE = "order-42"
PAID = "X-Keyledger-Paid"
KEY_READS = (
    "/v1/keys/{id}",
    "/v1/workspaces/{workspace}/keys",
    "/v1/workspaces/{workspace}/accounts",
    "/v1/workspaces/{workspace}/customers",
    "/v1/workspaces/{workspace}/customers/{owner}",
)
ONLY_NOW = {
    "health",
    "counts",
    "usedSince",
    "quotaUsed",
    "refused",
    "revokedTried",
    "oldSecretInUse",
}
SHARE = budget(0.05, 0.25)
choice, kinds_sent = random.Random(SEED), set()


def pin_url(body):
    """The server calls a webhook's URL, so a made-up one is replaced by the test's receiver.

    The length stays valid or invalid, as it was. Without a receiver this raises: nothing is sent.
    """
    receiver = os.environ["KEYLEDGER_RECEIVER"]
    if isinstance(body, dict) and isinstance(body.get("url"), str) and body["url"]:
        body["url"] = receiver.ljust(len(body["url"]), "x")


def pin_limits(body):
    """No schema can say which accounts, plans and zones exist, or that a zone needs a calendar."""
    if body.get("plan"):
        body["plan"] = os.environ["KEYLEDGER_PLAN"]
    if body.get("account"):
        body["account"] = os.environ["KEYLEDGER_ACCOUNT"]
    quota = body.get("quota") or {}
    if quota.get("timeZone"):
        quota["timeZone"] = "Europe/Madrid"
        if quota.get("window") not in ("day", "week"):
            quota["window"] = "month"
    if quota.get("anchor") is not None:
        quota.update(window="month", anchor=17)
    if quota.get("overage"):  # only customers can have it, and keys share their plan
        quota["overage"] = 0


def pin_meters(body):
    """Nor which meters exist, or which fields suit the kind of a named limit."""
    if body.get("meters"):
        body["meters"] = {"emails": next(iter(body["meters"].values()))}
    if body.get("meter"):
        body["meter"] = "emails"
    if body.get("namedLimits"):
        limit = {"kind": "quota", "meter": "checks", "limit": 9, "window": "never", "overage": 1}
        body["namedLimits"] = {next(iter(body["namedLimits"])): limit}


def pin_list(query):
    """No schema can say that a cursor has one order, or which parameters exclude `asOf`."""
    is_sorted = query.get("order", "oldest") not in ("oldest", "newest")
    if is_sorted:
        query.pop("cursor", None)
    if is_sorted or "counts" in query:
        query.pop("countOnly", None)
    if is_sorted or ONLY_NOW & set(query):
        query.pop("asOf", None)


def pin_filters(query):
    """No schema can say which events, environments, plans and keys a filter can name."""
    for name in ("asOf", "at"):
        if name in query:
            query[name] = re.sub(r"^\d+(?=@|$)", "1", str(query[name]))
    existing = {
        "environment": "live",
        "plan": os.environ["KEYLEDGER_PLAN"],
        "account": os.environ["KEYLEDGER_ACCOUNT"],
        "key": os.environ["KEYLEDGER_KEY"],
        "keys": os.environ["KEYLEDGER_KEY"],
    }
    query.update({name: value for name, value in existing.items() if name in query})


@schemathesis.hook
def filter_case(context, case):
    """Each operation gets each kind of valid and invalid request once, and a share of the rest."""
    kind = case.operation.label, case.meta.generation.mode, case.meta.phase.data.scenario
    is_new = kind not in kinds_sent
    kinds_sent.add(kind)
    return is_new or choice.random() < SHARE


@schemathesis.hook
def before_call(context, case, kwargs):
    if case.path.startswith("/v1/webhooks"):
        pin_url(case.body)
    if case.meta.generation.mode.is_positive and isinstance(case.body, dict):
        pin_limits(case.body)
        pin_meters(case.body)
    if case.meta.generation.mode.is_positive and case.path in KEY_READS:
        pin_list(case.query or {})
    if case.meta.generation.mode.is_positive and case.query:
        pin_filters(case.query)
        # `endedAfter` excludes `period`, and `owners` excludes paging.
        if "endedAfter" in case.query:
            case.query.pop("period", None)
        if isinstance(case.body, dict) and case.body.get("owners"):
            case.query.clear()
    # These two need `proof`, which schemathesis.toml turns off.
    if case.meta.generation.mode.is_positive and case.path == "/v1/keys/{id}/events":
        for name in ("since", "until"):
            (case.query or {}).pop(name, None)
    # `derived` excludes `secret`, which schemathesis.toml sets.
    if case.meta.generation.mode.is_positive and case.path == "/v1/keys/{id}/explanation":
        (case.query or {}).pop("derived", None)
    # Schemathesis puts only letters and digits into headers, and so sends "0" for this pattern.
    if case.meta.generation.mode.is_positive and PAID in (case.headers or {}):
        case.headers[PAID] = f"{os.environ['KEYLEDGER_KEY']} 1 emails=3"
    # No call is a repeat: the same key with another body would be refused for that alone.
    if (case.headers or {}).get("Idempotency-Key") == EXAMPLE:
        case.headers["Idempotency-Key"] = f"{EXAMPLE}-{next(numbers)}"

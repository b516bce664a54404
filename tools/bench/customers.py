"""Customers with an account on a plan, and what the ledger has charged and billed them."""

import collections
import json
import urllib.parse
from dataclasses import dataclass
from typing import Any

from client import Connection, create_all, create_keys, key_body, send_all
from common import ASKED_SCOPE, WORKSPACE, Failure
from servers import Keyledger

HOME = f"/v1/workspaces/{WORKSPACE}"
METER, METERED_SCOPE = "leads", "leads:write"


@dataclass(frozen=True)
class Plan:
    slug: str
    per_second: int
    per_month: int | None = None
    overdraft: int = 0
    for_owners: bool = False  # who are customers with statements, and not plain accounts
    is_named: bool = False  # then it has two rate limits and two quotas
    named_overage: int = 0  # then its one quota is a named limit

    def body(self) -> dict[str, Any]:
        body: dict[str, Any] = {"slug": self.slug}
        body["rateLimit"] = {"limit": self.per_second, "window": "1s"}
        if self.per_month:
            body["quota"] = {"limit": self.per_month, "window": "month"}
        if self.overdraft:
            body["quota"]["overdraft"] = self.overdraft
        if self.named_overage:
            monthly = {"kind": "quota", "meter": "cost", "overage": self.named_overage}
            body["namedLimits"] = {"monthly": monthly | body.pop("quota")}
        if not self.is_named:
            return body
        rate = {"kind": "rate", "meter": METER, **body["rateLimit"]}
        quota = {"kind": "quota", "meter": METER, **body["quota"]}
        limits = {"burst": rate | {"meter": "checks", "per": "key"}, "pace": rate}
        limits |= {"daily": quota | {"window": "day"}, "monthly": quota}
        return {"slug": self.slug, "namedLimits": limits}


UNLIMITED = "unlimited"
PLANS = {
    "exact": Plan("exact", 1000, 1_000_000),
    "overdraft": Plan("overdraft", 1000, 1_000_000, 10_000),
    "customer": Plan("customer", 1000, 1_000_000, 10_000, for_owners=True),
    "named": Plan("named", 1000, 1_000_000, 10_000, for_owners=True, is_named=True),
}


def scope_of(case: str) -> str:
    """The meter has a scope of its own, so that the other cases count on none."""
    return METERED_SCOPE if case in PLANS and PLANS[case].is_named else ASKED_SCOPE


@dataclass(frozen=True)
class Customer:
    token: str
    key: str
    account: str = ""  # its ID, or a customer's owner
    plan: Plan | None = None


def make_customers(
    server: Keyledger, count: int, plan: Plan | None, **key: object
) -> list[Customer]:
    """Creates the plan too. Without one, a customer has just a key."""
    if plan is None:
        made = create_keys(server, (key_body(n, **key) for n in range(count)))
        return list(map(Customer, *made, strict=True))
    with Connection(server.port, server.root_token) as root:
        if plan.is_named:
            root.ask("PATCH", HOME, {"meters": {METER: {"scopes": [METERED_SCOPE]}}})
        root.ask("POST", f"{HOME}/plans", plan.body(), wanted=201)
    if plan.for_owners:
        owners = [f"{plan.slug}-{number}" for number in range(count)]
        puts = (("PUT", f"{HOME}/customers/{owner}", {"plan": plan.slug}) for owner in owners)
        list(send_all(server, puts))
        made = create_keys(server, (key_body(n, owner=o, **key) for n, o in enumerate(owners)))
        return list(map(Customer, *made, owners, [plan] * count, strict=True))
    shared = {"environment": "live", "plan": plan.slug}
    bodies = (shared | {"name": f"customer {number}"} for number in range(count))
    accounts = [json.loads(made)["id"] for made in create_all(server, f"{HOME}/accounts", bodies)]
    tokens, ids = create_keys(
        server, (key_body(n, account=a, **key) for n, a in enumerate(accounts))
    )
    return list(map(Customer, tokens, ids, accounts, [plan] * count, strict=True))


def charged_units(server: Keyledger, kind: str = "accounts") -> dict[str, int]:
    """What each account or customer with a quota has used of it."""
    charged, cursor = {}, ""
    with Connection(server.port, server.root_token) as root:
        while True:
            page = json.loads(root.ask("GET", f"{HOME}/{kind}?limit=1000{cursor}"))
            for item in page["items"]:
                limits = item["limits"]
                if quota := limits["quota"] or limits.get("namedLimits", {}).get("monthly"):
                    name = item["id" if kind == "accounts" else "owner"]
                    charged[name] = quota["limit"] - quota["remaining"]
            if not page["nextCursor"]:
                return charged
            cursor = "&cursor=" + urllib.parse.quote(page["nextCursor"])


def billed_units(server: Keyledger) -> collections.Counter[str]:
    """Each key's cost in the export for invoices."""
    with Connection(server.port, server.root_token) as root:
        lines = root.lines(f"{HOME}/usage:export?by=key", "application/x-ndjson")
        *rows, totals = (json.loads(line) for line in lines if line)
    if totals.get("rows") != len(rows):
        raise Failure("the export of usage is incomplete")
    return collections.Counter({row["keyId"]: row["cost"] for row in rows})

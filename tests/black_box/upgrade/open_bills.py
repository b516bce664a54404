"""Customers who are in the middle of their billing period when a recording ends."""

from typing import Any

from harness.cases import rfc3339
from harness.moved_clock import DAY
from harness.program import eventually
from harness.recorded import wait_until_recorded

from upgrade.history import History, Ledger

HOME = "/v1/workspaces/bills"
CUSTOMERS = f"{HOME}/customers"
PORTAL = "/portal/bills/v1"
MONTHLY = {"limit": 100, "window": "month"}
NAMED = {
    "monthly": MONTHLY | {"kind": "quota", "meter": "cost", "overage": 200},
    "emails": {"kind": "quota", "meter": "emails", "limit": 10, "window": "month", "overage": 500},
}
PLANS: dict[str, dict[str, Any]] = {
    "plain": {"quota": MONTHLY},
    "lasting": {"quota": {"limit": 10, "window": None}},
    "leased": {"quota": MONTHLY | {"limit": 100_000, "lease": True}},
    "named": {"namedLimits": NAMED},
}
PLAN_OF_FORMAT_7 = {"quota": MONTHLY | {"overage": 200}}
# What is billed. A statement's other members depend on the moment at which it became final.
FIGURES = "id", "from", "until", "cost", "adjustments", "fromPlan", "fromCredits", "overage"
FIGURES += "lines", "meterLines"


class OpenBills:
    """Each customer is named after their state. Some of their days are removed by retention."""

    def __init__(self, history: History) -> None:
        self.history, self.ledger, self.ask = history, history.ledger, history.ask
        self.plans = dict(PLANS)
        self.owners = {"named-overage": "named", "named-cap": "named"}
        self.owners |= {"credits": "plain", "debt": "plain", "resting-debt": "lasting"}
        if history.format >= 7:
            self.plans["overage"] = PLAN_OF_FORMAT_7
            self.owners |= {"quota-overage": "overage", "quota-cap": "overage"}

    def charge(self, key: str, cost: int, **more: object) -> None:
        self.ask("POST", f"/v1/keys/{self.history.ids[key]}:charge", {"cost": cost, **more})

    def add_customer(self, owner: str, **terms: object) -> None:
        self.ask("PUT", f"{CUSTOMERS}/{owner}", terms)
        self.history.key(owner, HOME, owner=owner)
        self.history.paths += [f"{CUSTOMERS}/{owner}", f"{CUSTOMERS}/{owner}/statements"]

    def in_portal(self, owner: str, method: str, path: str, body: object) -> Any:
        session = self.ask("POST", f"{HOME}/portal-sessions", {"owner": owner})
        return self.ask(method, PORTAL + path, body, token=session["token"])

    def begin(self) -> None:
        body = {"slug": "bills", "name": "Bills", "prefix": "bi", "meters": {"emails": {}}}
        environments = [{"name": "live", "tag": "live"}, {"name": "staging", "tag": "stage"}]
        more = {"environments": environments, "portal": {"statements": True}}
        self.history.create_workspace(body | more)
        for slug, terms in self.plans.items():
            self.ask("POST", f"{HOME}/plans", {"slug": slug} | terms)
        for owner, plan in self.owners.items():
            self.add_customer(owner, plan=plan)
            units = 500 if owner == "credits" else 20
            self.ask("POST", f"{CUSTOMERS}/{owner}:credit", {"units": units})
            self.charge(owner, 90)
        self.ask("PATCH", f"{CUSTOMERS}/resting-debt", {"plan": "plain"})
        # Their period ends tonight, since a refund trades only across the start of one.
        tomorrow = rfc3339(self.ledger.now() + DAY)[:10]
        self.add_customer("trade", plan="plain", billingAnchor=tomorrow)
        self.history.key("trade, staging", HOME, owner="trade", environment="staging")
        self.charge("trade", 40)
        self.history.key("sharing", HOME, owner="sharing", quota=MONTHLY)
        self.charge("sharing", 20)

    def go_on(self) -> None:
        for owner in self.owners:
            self.charge(owner, 70)
        self.ask("POST", f"{CUSTOMERS}/named-overage:credit", {"units": 3, "meter": "emails"})
        self.charge("named-overage", 0, meters={"emails": 25})
        for owner in self.owners:
            if owner.endswith("-cap"):
                self.in_portal(owner, "PATCH", "/customer", {"overageCaps": {"cost": 90}})
        self.charge("trade, staging", 50)
        self.ask("POST", f"/v1/keys/{self.history.ids['trade']}:refund", {"cost": 10})
        self.share_limits()
        self.add_customer("lease", plan="leased")

    def share_limits(self) -> None:
        ids, name = self.history.ids, "sharing, second"
        body = {"name": name, "environment": "live", "scopes": ["leads:read"]}
        made = self.in_portal("sharing", "POST", "/workspaces/bills/keys", body)
        ids[name], self.history.tokens[name] = made["key"]["id"], made["token"]
        ids["shared limits"] = self.ask("GET", f"/v1/keys/{ids[name]}")["account"]
        self.charge(name, 15)

    def take_lease(self) -> list[str]:
        """It stays open if the server is killed now. Returns the paths that show it."""
        customer = f"{CUSTOMERS}/lease"
        leases = f"/v1/keys/{self.ask('GET', customer)['id']}/leases"
        key = {"name": "leasing", "environment": "live", "scopes": [], "owner": "lease"}
        check = {"token": self.ask("POST", f"{HOME}/keys", key)["token"], "cost": 10}

        def is_held() -> Any:
            self.ask("POST", "/v1/verify", check, token=None)
            return self.ask("GET", leases)["items"]

        eventually(is_held, 30, "a lease")
        self.ask("POST", "/v1/verify", check, token=None)
        wait_until_recorded(self.ledger)
        return [customer, f"{customer}/statements", leases]


def settle(ledger: Ledger) -> dict[str, Any]:
    """Takes the open bills to their end. Returns the balances after each step, and the invoices."""
    customers = {one["owner"]: one for one in ledger.ask("GET", CUSTOMERS)["items"]}
    ledger.ask("POST", f"/v1/keys/{customers['lease']['id']}:reclaim", {})
    ledger.ask("PATCH", f"{CUSTOMERS}/resting-debt", {"plan": "lasting"})
    figures: dict[str, Any] = {}
    for action, body in (
        ("credit", {"units": 15}),
        ("refund", {"cost": 10}),
        ("charge", {"cost": 30}),
    ):
        for owner in customers:
            ledger.ask("POST", f"{CUSTOMERS}/{owner}:{action}", body)
            figures[f"{owner}, {action}"] = ledger.ask("GET", f"{CUSTOMERS}/{owner}")["limits"]
    moment = rfc3339(ledger.now())
    ledger.move_clock(32 * DAY)
    for owner in customers:

        def invoices(owner: str = owner) -> list[Any]:
            statements = ledger.ask("GET", f"{CUSTOMERS}/{owner}/statements")["items"]
            return [one for one in statements if one["final"] and one["until"] > moment]

        (invoice,) = eventually(invoices, 30, "the period's statement")
        figures[f"{owner}, statement"] = {name: invoice.get(name) for name in FIGURES}
    return figures

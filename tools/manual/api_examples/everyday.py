"""What an application does every day. The three libraries repeat these examples."""

from datetime import UTC, datetime

from recording.recorder import Recorder

# The reference shows these first, and in this order. Each has a snippet in each library.
OPERATIONS = (
    *("verify", "refundCheck"),
    *("createKey", "getKey", "listKeys", "changeKey", "rotateKey"),
    *("suspendKey", "resumeKey", "revokeKey"),
    *("setCustomer", "getCustomer", "listCustomers", "changeCustomer"),
    *("chargeCustomer", "refundCustomer", "creditCustomer"),
    *("listCustomerStatements", "listStatements"),
    *("suspendCustomer", "resumeCustomer", "closeCustomer"),
    *("createPlan", "listPlans", "chargeKey", "refundKey", "creditKey"),
    "createPortalSession",
    "exportUsage",
)
READ = {"environment": "live", "scopes": ["leads:read"]}
CHECK = {"workspace": "acme"} | READ
WORKSPACE = {
    "slug": "acme",
    "name": "Acme Leads",
    "prefix": "acme",
    "environments": [{"name": "live", "tag": "live"}, {"name": "test", "tag": "test"}],
    "requireCustomer": False,  # later examples import keys, and then adopt their owner
    "scopes": [
        {"name": "leads:read", "description": "Read leads"},
        {"name": "leads:write", "description": "Create and change leads"},
    ],
}


def new_key(api: Recorder, name: str, **fields: object) -> tuple[str, str]:
    """Creates a key for an example to work on, and returns its ID and token."""
    created = api.call("createKey", body={"name": name} | READ | fields)
    return created["key"]["id"], created["token"]


def prepare(api: Recorder) -> None:
    api.wait_for("readyz")
    api.show("createWorkspace", 201, body=WORKSPACE)
    starter = {"slug": "starter", "name": "Starter", "quota": {"limit": 1000, "window": "month"}}
    api.call("createPlan", body=starter)


def record(api: Recorder) -> None:
    sign_up(api)
    key, token = create_and_check(api)
    bill(api, key)
    manage_key(api, key)
    api.show("verify", title="Denied: the key is revoked", body={"token": token} | CHECK)
    manage_customers(api)


def sign_up(api: Recorder) -> None:
    plan = {
        "slug": "pro",
        "name": "Pro",
        "rateLimit": {"limit": 600, "window": "1m"},
        "quota": {"limit": 100000, "window": "month"},
    }
    api.show("createPlan", 201, body=plan)
    api.show("listPlans")
    # Their months begin today, so that none ends during the recording.
    start = {"billingAnchor": datetime.now(UTC).date().isoformat()}
    api.show("setCustomer", 201, owner="globex", body={"name": "Globex", "plan": "pro"} | start)
    api.call("setCustomer", owner="initech", body={"name": "Initech", "plan": "starter"} | start)


def create_and_check(api: Recorder) -> tuple[str, str]:
    created = api.show("createKey", 201, body={"name": "Production", "owner": "globex"} | READ)
    key, token = created["key"]["id"], created["token"]
    check = {"token": token} | CHECK
    api.show("verify", title="Allowed", body=check)
    api.show(
        "verify",
        title="Denied: the key lacks a scope",
        body=check | {"scopes": ["leads:write"]},
    )
    verdict = api.call("verify", headers={"X-Keyledger-Receipt": "true"}, body=check)
    api.show(
        "refundCheck",
        note="The receipt comes from a check that was sent with `X-Keyledger-Receipt: true`.",
        body={"receipt": verdict["receipt"]},
    )
    return key, token


def bill(api: Recorder, key: str) -> None:
    api.show("chargeKey", id=key, body={"cost": 250, "reason": "CSV export"})
    api.show("refundKey", id=key, body={"cost": 50, "reason": "The export failed"})
    prepaid, _ = new_key(api, "Prepaid", quota={"limit": 1000, "window": "never"})
    api.show("creditKey", id=prepaid, body={"units": 5000, "reason": "Order 1042"})
    api.show("chargeCustomer", owner="globex", body={"cost": 1200, "reason": "Nightly import"})
    api.show("refundCustomer", owner="globex", body={"cost": 200, "reason": "Duplicate rows"})
    api.show("creditCustomer", owner="globex", body={"units": 5000, "reason": "Order 1043"})
    api.call("chargeCustomer", owner="initech", body={"cost": 640})
    by_owner = {"by": "owner", "since": "-1d"}
    api.wait_for("rankUsage", lambda usage: len(usage["items"]) == 2, query=by_owner)
    api.show("rankUsage", query=by_owner)
    api.show("exportUsage", query=by_owner)
    api.wait_for("listCustomerStatements", owner="globex")
    api.show("listCustomerStatements", owner="globex", query={"period": "current"})


def manage_key(api: Recorder, key: str) -> None:
    api.show("getKey", id=key)
    api.show("listKeys", query={"owner": "globex"})
    api.show("changeKey", id=key, body={"name": "Production (EU)", "expiresAt": "90d"})
    api.show("rotateKey", id=key, body={"grace": "24h"})
    api.show("suspendKey", id=key, body={"reason": "Unusual traffic"})
    api.show("resumeKey", id=key, body={"reason": "Globex confirmed the traffic"})
    api.show("revokeKey", id=key, body={"reason": "No longer needed"})


def manage_customers(api: Recorder) -> None:
    api.show("getCustomer", owner="globex")
    api.show("listCustomers", query={"plan": "pro"})
    api.show("changeCustomer", owner="globex", body={"name": "Globex Corporation"})
    api.show("createPortalSession", 201, body={"owner": "globex", "scopes": ["leads:read"]})
    api.show("suspendCustomer", owner="globex", body={"reason": "Invoice 2041 is overdue"})
    api.show("resumeCustomer", owner="globex", body={"reason": "Invoice 2041 is paid"})
    api.show("closeCustomer", owner="initech", body={"reason": "Subscription canceled"})
    api.wait_for("listStatements", lambda statements: statements["items"])
    api.show(
        "listStatements",
        note="Initech was closed, which ended its billing period. Globex's first is still running.",
    )

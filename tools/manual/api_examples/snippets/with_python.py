"""The API reference's Python snippets. The argument names the operation whose snippet runs."""

# Setup begins.
import os

from keyledger import Keyledger

kl = Keyledger(os.environ["KEYLEDGER_URL"], os.environ["KEYLEDGER_TOKEN"])
# Setup ends.

key_id, token = os.environ["KEY_ID"], os.environ["TOKEN"]
receipt, start_date = os.environ["RECEIPT"], os.environ["START_DATE"]


def verify(kl: Keyledger) -> None:
    verdict = kl.verify(token, workspace="acme", environment="live", scopes=["leads:read"])
    print(verdict["valid"], verdict["code"])


def refund_check(kl: Keyledger) -> None:
    result = kl.refund_check(receipt)
    print(result["refunded"])


def create_key(kl: Keyledger) -> None:
    created = kl.create_key(
        "acme", name="Production", owner="globex", environment="live", scopes=["leads:read"]
    )
    print(created["key"]["id"], created["token"])


def get_key(kl: Keyledger) -> None:
    key = kl.get_key(key_id)
    print(key["name"], key["status"])


def list_keys(kl: Keyledger) -> None:
    for key in kl.list_keys("acme", owner="globex"):
        print(key["id"], key["name"])


def change_key(kl: Keyledger) -> None:
    key = kl.update_key(key_id, name="Production (EU)", expiresAt="90d")
    print(key["expiresAt"])


def rotate_key(kl: Keyledger) -> None:
    rotated = kl.rotate_key(key_id, grace="24h")
    print(rotated["token"])


def suspend_key(kl: Keyledger) -> None:
    key = kl.suspend_key(key_id, reason="Unusual traffic")
    print(key["status"])


def resume_key(kl: Keyledger) -> None:
    key = kl.resume_key(key_id, reason="Globex confirmed the traffic")
    print(key["status"])


def revoke_key(kl: Keyledger) -> None:
    key = kl.revoke_key(key_id, reason="No longer needed")
    print(key["status"])


def set_customer(kl: Keyledger) -> None:
    customer = kl.set_customer(
        "acme", "globex", name="Globex", plan="pro", billingAnchor=start_date
    )
    print(customer["status"], customer["plan"])


def get_customer(kl: Keyledger) -> None:
    customer = kl.get_customer("acme", "globex")
    print(customer["status"], customer["plan"])


def list_customers(kl: Keyledger) -> None:
    for customer in kl.list_customers("acme", plan="pro"):
        print(customer["owner"], customer["status"])


def change_customer(kl: Keyledger) -> None:
    customer = kl.update_customer("acme", "globex", name="Globex Corporation")
    print(customer["name"])


def charge_customer(kl: Keyledger) -> None:
    result = kl.charge_customer("acme", "globex", 1200, reason="Nightly import")
    print(result["quota"])


def refund_customer(kl: Keyledger) -> None:
    result = kl.refund_customer("acme", "globex", 200, reason="Duplicate rows")
    print(result["refunded"])


def credit_customer(kl: Keyledger) -> None:
    customer = kl.credit_customer("acme", "globex", 5000, reason="Order 1043")
    print(customer["limits"]["quota"])


def list_customer_statements(kl: Keyledger) -> None:
    statements = kl.customer_statements("acme", "globex", period="current")
    for statement in statements["items"]:
        print(statement["from"], statement["until"], statement["cost"])


def list_statements(kl: Keyledger) -> None:
    statements = kl.list_statements("acme")
    for statement in statements["items"]:
        print(statement["owner"], statement["plan"], statement["cost"])


def suspend_customer(kl: Keyledger) -> None:
    customer = kl.suspend_customer("acme", "globex", reason="Invoice 2041 is overdue")
    print(customer["status"])


def resume_customer(kl: Keyledger) -> None:
    customer = kl.resume_customer("acme", "globex", reason="Invoice 2041 is paid")
    print(customer["status"])


def close_customer(kl: Keyledger) -> None:
    customer = kl.close_customer("acme", "initech", reason="Subscription canceled")
    print(customer["status"])


def create_plan(kl: Keyledger) -> None:
    plan = kl.create_plan(
        "acme",
        slug="pro",
        name="Pro",
        rateLimit={"limit": 600, "window": "1m"},
        quota={"limit": 100000, "window": "month"},
    )
    print(plan["slug"])


def list_plans(kl: Keyledger) -> None:
    for plan in kl.list_plans("acme"):
        print(plan["slug"], plan["name"])


def charge_key(kl: Keyledger) -> None:
    result = kl.charge(key_id, 250, reason="CSV export")
    print(result["cost"])


def refund_key(kl: Keyledger) -> None:
    result = kl.refund(key_id, 50, reason="The export failed")
    print(result["cost"])


def credit_key(kl: Keyledger) -> None:
    key = kl.credit(key_id, 5000, reason="Order 1042")
    print(key["quota"])


def create_portal_session(kl: Keyledger) -> None:
    session = kl.create_portal_session("acme", owner="globex", scopes=["leads:read"])
    print(session["url"])


def export_usage(kl: Keyledger) -> None:
    usage = kl.export_usage("acme", by="owner", since="-1d")
    for row in usage.rows:
        print(row["owner"], row["cost"])


if __name__ == "__main__":
    import re
    import sys

    snippet = globals()[re.sub("([A-Z])", r"_\1", sys.argv[1]).lower()]
    # With the default timeout, a busy machine would fail the site's build.
    snippet(Keyledger(os.environ["KEYLEDGER_URL"], os.environ["KEYLEDGER_TOKEN"], timeout=600))

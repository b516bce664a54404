"""Plans, accounts, leased quotas, and the less common operations on customers."""

from recording.recorder import Recorder

from api_examples.everyday import CHECK, new_key


def record(api: Recorder) -> None:
    api.show("getPlan", slug="pro")
    api.show("changePlan", slug="pro", body={"quota": {"limit": 150000}})
    api.show("listPlanEvents", slug="pro")
    api.call("createPlan", body={"slug": "beta", "quota": {"limit": 500, "window": "month"}})
    api.show("deletePlan", 204, slug="beta")

    quota = {"limit": 10000, "window": "month"}
    account = api.show(
        "createAccount", 201, body={"name": "Partners", "environment": "live", "quota": quota}
    )
    api.show("listAccounts", query={"q": "Partners"})
    api.show("closeAccount", id=account["id"], body={"reason": "The partner program has ended"})

    key, token = new_key(api, "Search", quota={"limit": 1000000, "window": "never", "lease": True})
    api.call("verify", body={"token": token} | CHECK)
    api.show("listQuotaLeases", id=key)
    api.show(
        "reclaimQuota",
        note="This quota has lost no lease, so nothing is returned to it.",
        id=key,
        body={"reason": "After the crash of node 2"},
    )

    api.show(
        "adoptCustomers",
        note="The owner `hooli` has two imported keys, and is no customer yet.",
        body={"owners": ["hooli"]},
    )
    api.show("listCustomerEvents", owner="globex", query={"limit": 2})

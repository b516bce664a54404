"""The other ways to check a token: in batches, from gateways, and by OAuth."""

from recording.recorder import Recorder

from api_examples.everyday import CHECK, new_key


def record(api: Recorder) -> None:
    key, token = new_key(api, "Website", owner="globex")
    checks = [{"token": token} | CHECK, {"token": "acme_live_mistyped"} | CHECK]
    api.show("verifyBatch", body={"checks": checks})
    api.show(
        "getMe",
        note="The caller sends the token that it asks about.",
        headers={"Authorization": f"Bearer {token}"},
    )
    gateways(api, token)
    oauth(api, key, token)


def gateways(api: Recorder, token: str) -> None:
    client = {"Authorization": f"Bearer {token}"}
    as_gateway = {"admin": "X-Keyledger-Caller", "headers": client}
    note = "`Authorization` has the client's token, and `X-Keyledger-Caller` the gateway's own."

    def show(operation: str, status: int, title: str = "", **path: str) -> None:
        api.show(operation, status, title=title, note=note, **as_gateway | path)

    show("authorize", 200)
    show("authorizeScopes", 200, "Allowed", scopes="leads:read")
    show("authorizeScopes", 403, "Denied: the key lacks a scope", scopes="leads:write")
    show("authorizeResource", 200, scopes="leads:read", kind="campaign", id="spring")
    show("extAuthz", 200, scopes="leads:read", path="leads/1042")
    api.show("getDenial", 401, code="revoked")


def oauth(api: Recorder, key: str, token: str) -> None:
    api.show("introspect", form={"token": token})
    api.show("changeWorkspace", body={"derivedTokens": {"maxLifetime": "15m"}})
    api.show(
        "issueToken",
        title="A derived token for a key",
        form={"grant_type": "client_credentials", "client_id": key, "client_secret": token},
    )
    api.show("getTokenKeys")

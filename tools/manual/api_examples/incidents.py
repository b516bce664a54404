"""Leaked tokens, and erasures."""

from recording.recorder import Recorder
from recording.stand_ins import SecretScanner

from api_examples.everyday import CHECK, new_key

PLACE = "https://github.com/globex/shop/blob/4f2a9c1/.env"


def record(api: Recorder, scanner: SecretScanner) -> None:
    def token_of(name: str) -> str:
        return new_key(api, name, owner="globex")[1]

    token = token_of("Mobile app")
    api.call("verify", body={"token": token, "durable": True} | CHECK)
    api.show("findTokens", body={"tokens": [token]})
    api.show("revokeTokens", body={"tokens": [token], "reason": "Found in a support ticket"})
    items = [{"token": token_of("Shop"), "place": PLACE}]
    api.show("reportLeaks", body={"source": "gitleaks", "items": items})
    api.show("revokeOwnToken", form={"token": token_of("Laptop")})
    api.show("revokeKeys", body={"owner": "hooli", "reason": "Hooli reported a break-in"})

    match = {"token": token_of("Staging"), "type": "acme_api_key", "url": PLACE}
    matches = [match | {"source": "content"}]
    signed = api.request("reportGitHubLeaks", {"body": matches}).json_text()
    api.show(
        "reportGitHubLeaks",
        note="GitHub sends this request. Here, a test key in `leaks.github_keys` has signed it.",
        admin=None,
        headers=scanner.headers(signed),
        body=matches,
    )
    erasures(api)


def erasures(api: Recorder) -> None:
    new_key(api, "Kim's notebook", owner="kim@example.com")
    request = {"owner": "kim@example.com", "keys": "revoke", "reason": "Privacy request 118"}
    # The status is 200 if the server happens to have cleaned its files before it answers.
    erasure = api.show("eraseOwner", 202, 200, body=request)
    api.wait_for("getErasure", lambda state: state["finished"], seq=erasure["seq"])
    api.show("getErasure", seq=erasure["seq"])
    api.show("listErasures")

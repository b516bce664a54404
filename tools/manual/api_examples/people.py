"""Sign-on, sessions, workloads, and the access reviews that only people can sign."""

import hashlib
import secrets

from recording.operations import Node
from recording.recorder import Recorder
from recording.stand_ins import IdentityProvider, base64url

from api_examples.everyday import new_key

PUBLIC_URL = "https://keys.example.com"
ADA = {
    "sub": "00u1ada",
    "name": "Ada Lovelace",
    "email": "ada@example.com",
    "email_verified": True,
    "groups": ["platform"],
}
IN_SESSION = "The token is that of a person's session, because only people can decide or sign."


def bearer(token: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {token}"}


def record(api: Recorder, provider: IdentityProvider) -> None:
    configure(api, provider)
    reviews(api, sign_in(api, provider))
    workloads(api, provider)
    session = api.show("createSession", 201, body={"bearer": True, "expiresIn": "1h"})
    note = "The token is that of the session. A browser sends the cookie instead."
    api.show("getSession", note=note, headers=bearer(session["token"]))
    api.show("endSession", 204, note=note, headers=bearer(session["token"]))
    api.show("listRoles")
    invitation = {"email": "grace@example.com", "name": "Grace Hopper", "role": "auditor"}
    api.show("invitePerson", 201, body=invitation)
    api.show("listPeople", query={"limit": 1})
    offboard(api)


def offboard(api: Recorder) -> None:
    admin = {"name": "Bob's laptop", "environment": "admin", "scopes": ["keys:write"]}
    bob = api.call("createKey", workspace="system", body=admin)
    script = admin | {"name": "Bob's sign-up script"}
    api.call("createKey", workspace="system", headers=bearer(bob["token"]), body=script)
    api.show(
        "offboardKey",
        note="The ID is that of Bob's administrator key, with which he has created another one.",
        id=bob["key"]["id"],
        body={"customerKeys": "keep", "reason": "Bob has left the company"},
    )


def configure(api: Recorder, provider: IdentityProvider) -> None:
    emergency = {"name": "Emergency", "environment": "admin", "scopes": ["*"]}
    created = api.call("createKey", workspace="system", body=emergency)
    roles = [{"claims": {"groups": "platform"}, "role": "administrator"}]
    document = {
        "url": PUBLIC_URL,
        "sso": {
            "issuer": provider.issuer,
            "clientId": "keyledger",
            "label": "Acme",
            "roles": roles,
        },
        "issuers": [{"issuer": provider.issuer}],
        "breakGlass": [created["key"]["id"]],
    }
    api.show("setIdentity", body=document)
    api.show("getIdentity")
    api.show("getSso")
    api.show("testSso")
    api.show("getOAuthMetadata")
    # This causes the notice identity.break_glass_used.
    api.call("changePlan", slug="starter", headers=bearer(created["token"]), body={"name": "Basic"})


def sign_in(api: Recorder, provider: IdentityProvider) -> str:
    """Returns the token of Ada's session."""
    verifier = secrets.token_urlsafe(32)
    challenge = base64url(hashlib.sha256(verifier.encode()).digest())
    started = api.show(
        "startSso", body={"codeChallenge": challenge, "state": secrets.token_urlsafe(16)}
    )
    code = provider.log_in(started["url"], ADA)
    api.show("finishSso", 201, body={"code": code, "codeVerifier": verifier})
    return api.last_response(b"").header("Set-Cookie").partition(";")[0].partition("=")[2]


def workloads(api: Recorder, provider: IdentityProvider) -> None:
    claims = {"repository_id": "456789"}
    trust = {"issuer": provider.issuer, "audience": PUBLIC_URL, "claims": claims}
    workload = api.show(
        "createWorkload", 201, body={"name": "deploy", "scopes": ["keys:write"], "trust": trust}
    )
    api.show("listWorkloads")
    api.show(
        "issueToken",
        title="A session for a workload",
        note="`subject_token` is the token that the platform gave to the job.",
        form={
            "grant_type": "urn:ietf:params:oauth:grant-type:token-exchange",
            "client_id": workload["id"],
            "subject_token_type": "urn:ietf:params:oauth:token-type:jwt",
            "subject_token": provider.token({"sub": "deploy", "aud": PUBLIC_URL} | claims),
        },
    )


def reviews(api: Recorder, session: str) -> None:
    for name in ("Load tests", "Old sandbox"):
        new_key(api, name, environment="test")
    opening = {"name": "Test keys", "workspace": "acme", "environment": "test", "dueAt": "14d"}
    review = api.show("openReview", 201, body=opening)["id"]
    kept, revoked = api.show("listReviewItems", id=review)["items"]

    def decision(item: Node, word: str) -> Node:
        return {"keyId": item["keyId"], "revision": item["revision"], "decision": word}

    as_ada: Node = {"id": review, "note": IN_SESSION, "headers": bearer(session)}
    decisions = [decision(kept, "keep"), decision(revoked, "revoke")]
    api.show("decideReview", body={"items": decisions}, **as_ada)
    api.show("getReview", id=review)
    api.show("signReview", body={"reason": "Checked with the team"}, **as_ada)
    api.wait_for("listReviewReceipts", id=review)
    api.show("listReviewReceipts", id=review, query={"limit": 2})
    api.show("listReviews")
    other = api.call("openReview", body=opening | {"name": "Test keys (copy)"})
    api.show("cancelReview", id=other["id"], body={"reason": "Opened by mistake"})

"""Requests that chance wouldn't put together: sign-ins, token exchanges and reviews."""

from harness.identity_provider import challenge_of, finish_body

from authority.authority_rules import SYSTEM
from authority.live_values import GROUPS, LOGINS
from authority.random_requests import Request

ROLES = [
    {"claims": {"groups": "admins"}, "scopes": ["*"]},
    {"claims": {"groups": "local"}, "scopes": ["*"], "workspace": "plain"},
    {"claims": {"groups": "reviewers"}, "role": "reviewer"},
    {"claims": {"groups": "keepers"}, "scopes": ["events:read", "reviews:write"]},
]
# The ways to end an invitation, or its inviter: an operation, and its body for that key and token.
ENDINGS = {
    "revokeKey": lambda *_: {},
    "suspendKey": lambda *_: {},
    "offboardKey": lambda *_: {"customerKeys": "keep"},
    "revokeKeys": lambda key, _: {"ids": [key["id"]]},
    "eraseOwner": lambda key, _: {"owner": key["owner"], "keys": "revoke"},
    "decideReview": lambda key, _: {
        "items": [{"keyId": key["id"], "revision": key["revision"], "decision": "revoke"}]
    },
    "revokeTokens": lambda _, token: {"tokens": [token]},
    "reportLeaks": lambda _, token: {"items": [{"token": token}]},
    "revokeOwnToken": lambda _, token: {"token": token},
}
NEED_A_TOKEN = ("revokeTokens", "reportLeaks", "revokeOwnToken")
# What ends: an open invitation, one that its person has taken, or the inviter's key.
WAYS_TO_END = [
    (target, operation)
    for target in ("open", "taken", "inviter")
    for operation in ENDINGS
    if target == "inviter" or operation not in NEED_A_TOKEN
]
EXCHANGE = {
    "grant_type": "urn:ietf:params:oauth:grant-type:token-exchange",
    "subject_token_type": "urn:ietf:params:oauth:token-type:jwt",
}


class IdentityMoves:
    """Each move takes steps of the walk, and yields their violations."""

    def __init__(self, walk, provider):
        self.walk, self.provider = walk, provider
        self.model, self.choice = walk.model, walk.choice

    def move(self):
        sso, issuer = self.model.identity["sso"], self.provider.issuer
        works = sso and sso["issuer"] == issuer and issuer in self.model.trusted()
        if not (works and len(sso["roles"]) == len(ROLES)) and self.choice.random() < 0.7:
            yield from self.configure()
        moves = (self.sign_in, self.exchange, self.log_in, self.review, self.administer, self.edit)
        yield from self.choice.choices((*moves, self.end_one), (5, 4, 2, 1, 4, 1, 1))[0]()

    def end_one(self):
        way = self.choice.choice(WAYS_TO_END)
        yield from self.end_invitation(*way, self.walk.choose_caller())

    def end_in_every_way(self):
        """Leaves one more invitation to expire, and returns its person's claims."""
        yield from self.configure()
        for way in WAYS_TO_END:
            for _ in range(3):  # the walk sends a few requests to a wrong path
                first = len(self.walk.steps)
                yield from self.end_invitation(*way, self.walk.root)
                if not any(step.prefix for step in self.walk.steps[first:]):
                    break
        guest = self.provider.person("lapsed", groups=["admins"])
        body = {"email": guest["email"], "role": "auditor", "expiresAt": "+5m"}
        yield from self.send(self.walk.root, "invitePerson", body)
        return guest

    def end_invitation(self, target, operation, caller):
        """A member of the administrators' group is invited with less, and signs in afterwards."""
        walk, name = self.walk, f"guest{len(self.walk.steps)}"
        body = {"name": name, "owner": f"host of {name}", "environment": "admin", "scopes": ["*"]}
        created = yield from self.send(walk.root, "createKey", body, workspace=SYSTEM)
        guest = self.provider.person(name, groups=["admins"])
        for inviter in created.issued:
            body = {"email": guest["email"], "role": "auditor"}
            invited = yield from self.send(inviter, "invitePerson", body)
            if not invited.succeeded:
                return
            if target == "taken":
                yield from self.sign_in(**guest)
            key = self.model.keys[inviter.key if target == "inviter" else invited.answer.json["id"]]
            yield from self.end(key, inviter.token, operation, caller)
            yield from self.sign_in(**guest)

    def end(self, key, token, operation, caller):
        body, path = ENDINGS[operation](key, token), {"id": key["id"], "workspace": SYSTEM}
        if operation != "decideReview":
            yield from self.send(caller, operation, body, **path)
            if operation == "suspendKey" and key.get("origin") == "person":
                yield from self.send(self.walk.choose_caller(), "revokeKey", {}, **path)
            return
        terms = {"name": "review", "workspace": SYSTEM, "dueAt": "+1h"}
        opened = yield from self.send(self.walk.root, "openReview", terms)
        if not opened.succeeded:
            return
        chief = self.provider.person(f"chief{opened.number}", groups=["admins"])
        for session in (yield from self.sign_in(**chief)):
            yield from self.send(session, operation, body, id=opened.answer.json["id"])
        yield from self.send(self.walk.root, "cancelReview", {}, id=opened.answer.json["id"])

    def send(self, caller, operation, body, **path):
        """Returns the step."""
        parameters = {("path", name): value for name, value in path.items()}
        request = Request(self.walk.operations[operation], parameters, body)
        yield from self.walk.take_step(caller, request)
        return self.walk.steps[-1]

    def configure(self):
        document = self.provider.document(f"http://127.0.0.1:{self.walk.server.port}", ROLES)
        yield from self.send(self.walk.root, "setIdentity", document)

    def edit(self):
        """Two callers each try to widen or narrow one part of the identity document."""
        pick, document = self.choice.choice, self.model.identity
        issuer = {"issuer": self.provider.issuer, "jwks": pick((None, self.provider.jwks()))}
        edits = [{"issuers": [issuer]}, {"issuers": []}]
        edits.append({"breakGlass": [] if document["breakGlass"] else [self.walk.root.key]})
        if document["sso"]:
            edits.append({"sso": document["sso"] | {"sessionLifetime": pick(("20m", "1h"))}})
        for _ in range(2):
            yield from self.send(self.walk.choose_caller(), "setIdentity", document | pick(edits))

    def sign_in(self, **fixed):
        """Mostly with the usual claims of that person. Returns the new sessions."""
        pick, anonymous = self.choice.choice, self.model.callers[0]
        verifier = self.choice.randbytes(24).hex()
        body = {"codeChallenge": challenge_of(verifier), "state": verifier}
        started = yield from self.send(anonymous, "startSso", body)
        if not started.succeeded:
            return []
        login = pick(LOGINS)
        claims = self.provider.person(login, groups=[GROUPS[LOGINS.index(login) % len(GROUPS)]])
        unusual = (
            {"groups": self.choice.sample(GROUPS, pick((0, 1, 2)))},
            {"email": f"{pick(LOGINS)}@example.com"},
            {"email_verified": False},
        )
        claims |= (pick(unusual) if self.choice.random() < 0.4 else {}) | fixed
        body = finish_body(self.provider.authorize(started.answer.json["url"], claims), verifier)
        self.model.vouched[body["code"]] = claims
        return (yield from self.send(anonymous, "finishSso", body)).issued

    def log_in(self):
        """As `keyledger login` does: a person's session makes a link, which buys a bearer token."""
        for session in (yield from self.sign_in()):
            for link in (yield from self.send(session, "createSession", {"link": True})).issued:
                yield from self.send(link, "createSession", {"bearer": True})

    def exchange(self):
        pick = self.choice.choice
        if self.choice.random() < 0.3:
            body = {"name": "job", "role": pick(("administrator", "operator", "reviewer"))}
            body |= {"trust": self.provider.trust(), "workspace": pick((None, None, None, "plain"))}
            yield from self.send(self.walk.root, "createWorkload", body)
        keys = list(self.model.keys.values())
        workloads = [key for key in keys if key.get("origin") == "workload"]
        key = pick(pick((workloads[-2:], workloads[-2:], workloads, workloads, keys)) or keys)
        unusual = ({"sub": "jo"}, {"sub": "other"}, {"aud": "keyledger"}, {"exp": 1})
        claims = self.provider.claims(**pick(unusual) if self.choice.random() < 0.25 else {})
        token = self.provider.key.sign(claims)
        self.model.vouched[token] = claims
        body = EXCHANGE | {"client_id": key["id"], "subject_token": token}
        yield from self.send(self.model.callers[0], "issueToken", body)

    def administer(self):
        """Root, or anybody, invites a person, or changes or erases somebody who has signed in."""
        walk, pick = self.walk, self.choice.choice
        caller = pick((walk.root, walk.choose_caller()))
        known = [one.admin.key for one in self.model.callers if one.admin.is_identity]
        if not known or self.choice.random() < 0.3:
            guest = self.provider.person(f"guest{len(walk.steps)}")
            body = {"email": guest["email"], "role": pick(list(self.model.roles))}
            invited = yield from self.send(caller, "invitePerson", body)
            if invited.succeeded and self.choice.random() < 0.3:
                invitation = invited.answer.json["id"]
                yield from self.send(walk.root, "suspendKey", {}, id=invitation)
                yield from self.send(walk.choose_caller(), "revokeKey", {}, id=invitation)
            yield from self.sign_in(**guest | {"email_verified": pick((True, True, False))})
            return
        key, dice = self.model.keys[pick(known[-8:])], self.choice.random()
        if dice < 0.15 and key["owner"]:
            yield from self.send(caller, "eraseOwner", {"owner": key["owner"], "keys": "revoke"})
        elif dice < 0.6 and key["origin"] == "workload":
            trust = self.provider.trust(sub=pick(("job", "jo*")))
            yield from self.send(caller, "changeKey", {"trust": trust}, id=key["id"])
        else:
            yield from self.send(caller, "suspendKey", {}, id=key["id"])
            yield from self.send(walk.choose_caller(), "resumeKey", {}, id=key["id"])

    def review(self):
        """Anybody tries to decide some keys. Then a newcomer keeps the rest, and signs."""
        walk, pick = self.walk, self.choice.choice
        body = {"name": "review", "workspace": pick((SYSTEM, SYSTEM, "plain")), "dueAt": "+1h"}
        opened = yield from self.send(walk.root, "openReview", body)
        if not opened.succeeded:
            return
        review = opened.answer.json["id"]

        def pending():
            page = walk.read(f"/v1/reviews/{review}/items?decision=pending&limit=500")
            return [{"keyId": one["keyId"], "revision": one["revision"]} for one in page["items"]]

        # No request may name the observer's key, except to keep it.
        known = [item for item in pending() if item["keyId"] in self.model.keys]
        for _ in range(6 if known else 0):
            caller = walk.choose_caller()
            own = [item for item in known if item["keyId"] == caller.admin.key]
            item = pick(pick((own, known, known)) or known) | {"decision": pick(("keep", "revoke"))}
            yield from self.send(caller, "decideReview", {"items": [item]}, id=review)
        newcomer = self.provider.person(f"auditor{opened.number}", groups=["keepers"])
        for session in (yield from self.sign_in(**newcomer)):
            items = [item | {"decision": "keep"} for item in pending()]
            yield from self.send(session, "decideReview", {"items": items}, id=review)
            for caller in (walk.choose_caller(), session):
                yield from self.send(caller, "signReview", {}, id=review)

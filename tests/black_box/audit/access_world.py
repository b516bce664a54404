"""Random histories of every kind of credential, and what the server answered to each of them.

Nothing here knows who should get in. It only changes things, tries, and takes notes.
"""

import contextlib
import dataclasses
import random

from harness.cases import numbers, rfc3339
from harness.derived import DERIVING, ask_for_token
from harness.identity_provider import session_of
from harness.program import eventually

# Each round begins at a multiple of this, and all lifetimes end minutes away from one.
ROUND = 420
GROUPS = ("red", "green", "blue")
ROLES = (["*"], ["keys:*"], ["keys:read"], ["keys:write"], ["cluster:read", "portal:write"])
CUSTOMER_SCOPES = ("leads:read", "leads:write")
CUSTOMER_ROLES = (["*"], ["leads:*"], ["leads:read"], [])
PLANS = ("small", "large")
AGENTS = ("agent/1", "agent/2")


@dataclasses.dataclass
class Credential:
    kind: str
    id: str | None
    token: str = ""  # of a person: the login
    holder: str | None = None
    query: dict = dataclasses.field(default_factory=dict)  # names it to `explain`
    claims: dict | None = None  # as the provider has them
    seen: tuple = (None, None)  # the claims and rules of the last sign-in that left an event


@dataclasses.dataclass
class Moment:
    """Abilities are sets of (scope, resource)."""

    at: str
    rules: tuple
    reviews: dict  # the items and rules of each workspace
    admins: list = dataclasses.field(default_factory=list)  # (credential, abilities)
    customers: list = dataclasses.field(default_factory=list)  # (credential, code by ability)
    portals: list = dataclasses.field(default_factory=list)  # (credential, whether it works)
    groups: dict = dataclasses.field(default_factory=dict)  # whether each one's token works
    visitors: set = dataclasses.field(default_factory=set)  # the abilities of any group


class World:
    def __init__(self, case, seed):
        self.case, self.root, self.provider = case, case.root, case.provider
        self.random = random.Random(seed)
        self.pick = self.random.choice
        self.home, self.other = case.workspace(**DERIVING), case.workspace()
        self.base = f"/v1/workspaces/{self.home}"
        self.pick_term = random.Random(seed).choice  # leaves the other choices of a seed alone
        for slug in PLANS:
            case.expect(self.root.post(f"{self.base}/plans", {"slug": slug}), 201)
        self.probes = {("keys:read", "workspace/system"): ("GET", "/v1/workloads", None)}
        for slug in (self.home, self.other):
            base, key = f"/v1/workspaces/{slug}", f"/v1/keys/{case.key(slug).id}"
            for scope, probe in {
                "keys:read": ("GET", key, None),
                "keys:write": ("PATCH", key, {}),
                "portal:write": ("POST", f"{base}/portal-sessions", {"owner": "guest"}),
                "cluster:read": ("GET", "/v1/edge-groups", None),
            }.items():
                self.probes[scope, f"workspace/{slug}"] = probe
        self.credentials, self.meanings = [], {}
        self.roles = [self.rule(group) for group in GROUPS]
        self.sso = {"require": {}, "sessionLifetime": "24m"}
        self.put_identity()

    def chance(self, share):
        return self.random.random() < share

    def all(self, *kinds):
        return [one for one in self.credentials if one.kind in kinds]

    def some(self, *kinds):
        found = [one for one in self.all(*kinds) if one.id]
        return [self.pick(found)] if found else []

    def add(self, *values, **named):
        self.credentials.append(Credential(*values, **named))

    def attempt(self, method, path, body=None, **named):
        """Returns None if the state of things doesn't allow it."""
        answer = self.root.request(method, path, body, **named)
        self.case.assertIn(answer.status, (200, 201, 204, 401, 403, 404, 409), answer)
        return answer if answer.status < 300 else None

    def role(self):
        slug = self.pick((None, None, None, self.home, self.other, "system"))
        return {"scopes": self.pick(ROLES)} | ({"workspace": slug} if slug else {})

    def rule(self, group):
        return {"claims": {"groups": group}} | self.role()

    def claims(self):
        return {"groups": self.random.sample(GROUPS, self.pick((1, 2))), "staff": self.chance(0.8)}

    def validity(self):
        soon = rfc3339(self.case.clock.now() + self.pick((0.5, 1.5)) * ROUND)
        return self.pick(({}, {}, {"expiresAt": soon}, {"notBefore": soon}))

    def put_identity(self, without=None):
        document = self.provider.document("http://127.0.0.1:8470", self.roles, **self.sso)
        document.pop(without, None)
        self.case.expect(self.root.put("/v1/identity", document))
        self.rules = (list(self.roles), self.sso["require"])

    def change_identity(self):
        if self.chance(0.7):
            self.roles.pop(self.random.randrange(len(self.roles)))
            self.roles.insert(self.random.randrange(3), self.rule(self.pick(GROUPS)))
        else:
            self.sso["require"] = self.pick(({}, {"staff": True}))
        self.put_identity(without=self.pick((None, None, None, "issuers", "issuers", "sso")))

    def create_admins(self):
        role = self.role()
        bound = {"kind": "workspace", "id": role["workspace"]} if "workspace" in role else None
        key = self.case.admin(role["scopes"], resource=bound, **self.validity())
        self.add("bound admin" if bound else "admin key", key.id, key.token, query={"secret": 1})
        login = f"user{next(numbers)}"
        if self.chance(0.6):
            self.add("person", None, login, claims=self.claims())
        else:
            made = self.root.post("/v1/people", {"email": f"{login}@example.com"} | self.role())
            self.add("invited", self.case.expect(made, 201)["id"], login, claims=self.claims())

    def create_machines(self):
        trust = self.provider.trust() | {"sessionLifetime": "17m"}
        if self.root.get("/v1/identity").json["issuers"]:
            made = self.root.post("/v1/workloads", {"name": "job", "trust": trust} | self.role())
            self.add("workload", self.case.expect(made, 201)["id"])
        body = {"name": f"group-{next(numbers)}", "workspaces": [self.home]}
        group = self.case.expect(self.root.post("/v1/edge-groups", body), 201)
        self.add("edge group", group["id"], group["token"])

    def create_customer(self):
        owner = f"owner{next(numbers)}"
        self.case.expect(self.root.put(f"{self.base}/customers/{owner}", {}), 201)
        bound = self.pick((None, {"kind": "agent", "id": "1"}))
        self.attempt("PATCH", self.base, {"resourceScopes": None})
        scopes = self.pick(CUSTOMER_ROLES)
        key = self.case.key(
            self.home, owner=owner, scopes=scopes, resource=bound, **self.validity()
        )
        self.add("customer key", key.id, key.token, owner, {"secret": 1})
        answer = ask_for_token(self.case.anonymous, key, scope="leads:read", expires_in=1020)
        if answer.status == 200:
            token = answer.json["access_token"]
            self.add("derived token", key.id, token, query={"derived": token.split(".")[1]})

    def change_customers(self):
        limit = self.pick((None, {"agent": ["leads:read"]}))
        empty = self.pick(("all", "none"))
        self.attempt("PATCH", self.base, {"resourceScopes": limit, "emptyScopes": empty})
        for one in self.some("customer key"):
            action = self.pick(("suspend", "resume", "resume", "close"))
            self.attempt("POST", f"{self.base}/customers/{one.holder}:{action}", {})

    def change_plans(self) -> None:
        scopes = self.pick_term((None, None, *CUSTOMER_ROLES))
        self.attempt("PATCH", f"{self.base}/plans/{self.pick_term(PLANS)}", {"scopes": scopes})
        for one in self.all("customer key"):
            path = self.pick_term((f"{self.base}/customers/{one.holder}", f"/v1/keys/{one.id}"))
            self.attempt("PATCH", path, {"plan": self.pick_term((None, None, *PLANS))})

    def keep_session(self, token, holder):
        session = self.case.expect(self.root.get("/v1/me", token=token))
        self.add("session", session["id"], token, holder)

    def open_sessions(self):
        for one in self.some("admin key", "bound admin") + self.some("session"):
            holder, named = one.holder or one.id, {"token": one.token}
            if made := self.attempt("POST", "/v1/sessions", {}, **named):
                self.keep_session(session_of(made), holder)
            if made := self.attempt("POST", "/v1/sessions", {"link": True}, **named):
                code, place = made.json["code"], f"/v1/events?type=KeyCreated&from={made.seq}"
                (created,) = self.case.expect(self.root.get(place))["items"]
                self.add("link", created["stream"], code, holder)
            if made := self.attempt(
                *self.probes["portal:write", f"workspace/{self.home}"], **named
            ):
                self.add("portal session", one.id, made.json["token"])

    def change_status(self):
        for one in self.some("admin key", "bound admin", "person", "invited", "workload"):
            action = self.pick(("suspend", "resume", "resume", "revoke"))
            self.attempt("POST", f"/v1/keys/{one.id}:{action}", {})

    def change_grant(self):
        for one in self.some("admin key", "bound admin", "invited", "workload"):
            self.attempt("PUT", f"/v1/keys/{one.id}/scopes", {"scopes": self.pick(ROLES)})
        for one in self.some("bound admin"):
            bound = {"kind": "workspace", "id": self.pick((self.home, self.other))}
            self.attempt("PATCH", f"/v1/keys/{one.id}", {"resource": bound})

    def rotate(self):
        for one in self.some("admin key") + self.some("customer key"):
            if made := self.attempt("POST", f"/v1/keys/{one.id}:rotate", {"grace": "10m"}):
                kind = "older token" if one.kind == "customer key" else "older admin token"
                self.add(kind, one.id, one.token, query=one.query)
                one.token, one.query = made.json["token"], {"secret": one.query["secret"] + 1}

    def end_something(self):
        for one in self.some("session"):
            self.attempt("DELETE", "/v1/session", token=one.token)
        for one in self.some("edge group"):
            if self.chance(0.5):
                self.attempt("DELETE", f"/v1/edge-groups/{one.id}")
            else:
                self.attempt("POST", "/v1/tokens:revoke", {"tokens": [one.token]})

    def change_claims(self):
        for one in self.some("person", "invited"):
            one.claims = self.claims()

    def play_round(self):
        self.case.clock.begin_window(ROUND)
        changes = [self.create_admins, self.open_sessions, self.change_status]
        for change in (
            self.change_identity,
            self.create_machines,
            self.create_customer,
            self.change_customers,
            self.change_grant,
            self.rotate,
            self.end_something,
            self.change_claims,
        ):
            if self.chance(0.5):
                changes.append(change)
        self.random.shuffle(changes)
        for change in changes:
            change()
        self.change_plans()
        return self.observe()

    def abilities(self, token):
        found = set()
        for ability, probe in self.probes.items() if token else ():
            answer = self.root.request(*probe, token=token)
            self.case.assertIn(answer.status, (200, 201, 401, 403, 404), answer)
            if answer.status == 401:
                break
            if answer.status < 300:
                found.add(ability)
        return found

    def sign_in(self, login, claims):
        answer = self.provider.sign_in(self.case.anonymous, login, **claims)
        self.case.assertIn(answer.status, (201, 403, 404), answer)
        return session_of(answer) if answer.status == 201 else None

    def session_for(self, one):
        if one.kind == "link":
            made = self.attempt("POST", "/v1/sessions", {}, token=one.token)
            return made and session_of(made)
        if one.kind == "workload":
            answer = self.provider.exchange(self.case.anonymous, one.id)
            self.case.assertIn(answer.status, (200, 400, 401), answer)
            return answer.json.get("access_token")
        revision = one.id and self.case.document(one.id)["revision"]
        token = self.sign_in(one.token, one.claims)
        if token:
            one.id = self.root.get("/v1/session", token=token).json["identity"]["id"]
        if token or (one.id and self.case.document(one.id)["revision"] != revision):
            one.seen = (one.claims, self.rules)
        return token

    def mark_time(self):
        """A time after all changes so far, and before the next one."""
        path = f"/v1/keys/{self.all('admin key', 'bound admin')[0].id}/explanation"
        at = self.root.get(path).json["at"]
        eventually(lambda: self.root.get(path).json["at"] > at, 10, "a later time")
        return at

    def review(self, workspace):
        body = {"name": "now", "workspace": workspace, "dueAt": "+1h"}
        review = self.case.expect(self.root.post("/v1/reviews", body), 201)["id"]
        path = f"/v1/reviews/{review}"
        items = self.case.expect(self.root.get(f"{path}/items?limit=1000"))["items"]
        rules = self.case.expect(self.root.get(path)).get("rules", [])
        self.case.expect(self.root.post(f"{path}:cancel", {}))
        return {item["keyId"]: item for item in items}, rules

    def meaning(self, grant):
        """The abilities of a plain admin key with these scopes and this workspace."""
        name = (*grant["scopes"], grant["workspace"])
        if name not in self.meanings:
            bound = grant["workspace"] and {"kind": "workspace", "id": grant["workspace"]}
            key = self.case.admin(grant["scopes"], resource=bound)
            self.meanings[name] = self.abilities(key.token)
        return self.meanings[name]

    def codes(self, token):
        return {
            (scope, agent): self.case.code(
                token, scopes=[scope], resource={"kind": "agent", "id": agent[-1]}
            )
            for scope in CUSTOMER_SCOPES
            for agent in AGENTS
        }

    def observe(self):
        reviews = {slug: self.review(slug) for slug in ("system", self.home)}
        moment = Moment(self.mark_time(), self.rules, reviews)
        for one in self.all("customer key", "older token", "derived token"):
            moment.customers.append((dataclasses.replace(one), self.codes(one.token)))
        for one in self.all("admin key", "bound admin", "older admin token", "session"):
            moment.admins.append((dataclasses.replace(one), self.abilities(one.token)))
        for one in self.all("portal session"):
            answer = self.attempt("GET", f"/portal/{self.home}/v1/session", token=one.token)
            moment.portals.append((one, bool(answer)))
        for one in self.all("edge group"):
            with contextlib.closing(self.case.server.client(one.token)) as client:
                moment.groups[one.id] = client.open("GET", "/v1/edge/feed").status == 200
        # These come last, because a sign-in changes the ledger. Some stay away for a while.
        for one in self.all("link") + self.all("person", "invited", "workload"):
            if self.chance(0.6):
                before, token = dataclasses.replace(one), self.session_for(one)
                if before.id not in (None, one.id):  # a rule let them in, and not the invitation
                    moment.admins.append((dataclasses.replace(before), set()))
                    one.kind, before.kind, before.id = "person", "person", None
                moment.admins.append((before, self.abilities(token)))
                if token and self.chance(0.3):
                    self.keep_session(token, one.holder or one.id)
        for group in GROUPS:
            claims = {"groups": [group], "staff": True}
            moment.visitors |= self.abilities(self.sign_in(f"visitor-{group}", claims))
        return moment

"""What the model test knows: every key as root sees it, and every token with its origin.

A session's power and life are derived from its opener. What the server says about them is only
compared with that.
"""

import collections
import dataclasses
import json
import math
import re

from harness.derived import claims_of

from authority.api_description import has_succeeded
from authority.authority_rules import (
    IDENTITY_KINDS,
    SYSTEM,
    Power,
    covers,
    is_account,
    is_sign_in,
    moment_of,
    token_end,
    with_limits_in_force,
)

KEY_ID = re.compile(r"key_[0-9A-Z]{26}")
MARK = re.compile(r"mark-\d+-")  # in names and other texts; each is sent once
OPENED = ("session", "link", "portal")


@dataclasses.dataclass(eq=False)
class Caller:
    """A person or workload makes no requests itself: it is only the opener of its sessions."""

    kind: str  # anonymous, ordinary, derived, admin, edge (a group's token), or one of OPENED
    token: str | None = None
    key: str | None = None  # a portal session has none
    hint: str | None = None
    origin: Step | None = None
    told: set = dataclasses.field(default_factory=set)  # IDs and marks in its responses
    # Only for what was opened:
    opener: Caller | None = None
    admin_revision: int = 0
    stated_end: float = math.inf
    scopes: tuple = ()  # only for a derived token
    # Only for a portal session: the request that opened it, and its workspace.
    bounds: dict | None = None
    workspace: str | None = None

    @property
    def admin(self):
        """The caller with the admin key that this one acts for."""
        return self.opener.admin if self.opener else self

    @property
    def is_identity(self):
        return self.kind in IDENTITY_KINDS

    @property
    def customer(self):
        return self.workspace, self.bounds["owner"]


@dataclasses.dataclass(eq=False)
class Step:
    """One request, and what it did."""

    number: int
    caller: Caller
    source: str
    request: object
    prefix: str  # of the path, for the portal
    # The model's view before the request:
    now: float
    power: Power
    death: str | None
    grantable: Power | None = None
    identity_before: dict | None = None  # the document, if the step has replaced it
    answer: object = None
    shown: list = dataclasses.field(default_factory=list)  # callers whose tokens it contains
    events: list = dataclasses.field(default_factory=list)
    changes: list = dataclasses.field(default_factory=list)  # key documents: (before, after)
    issued: list = dataclasses.field(default_factory=list)

    @property
    def succeeded(self):
        return has_succeeded(self.operation, self.answer)

    @property
    def operation(self):
        return self.request.operation

    @property
    def is_sign_on(self):
        if self.operation.id == "issueToken":
            return self.request.body["grant_type"].endswith("token-exchange")
        return self.operation.id == "finishSso"

    @property
    def plans(self):
        """The workspace and slug of each plan that it has created, changed or deleted."""
        return [(e["workspace"], e["data"]["plan"]) for e in self.events if e["type"] == "PlanSet"]

    @property
    def refunded(self):
        """The units that it gave back, or None unless it is a new refund."""
        is_new = self.succeeded and not self.answer.header("Idempotent-Replayed")
        is_refund = self.operation.path.endswith(":refund")
        return self.answer.json["refunded"] if is_new and is_refund else None

    def events_of(self, key):
        return [event for event in self.events if event["stream"] == key["id"]]


class Model:
    def __init__(self):
        self.inviters = {}  # by invitation
        self.holds = {}  # by invitation: see identity_invariants.Hold
        self.suspenders = collections.defaultdict(set)  # their scopes, by person or invitation
        self.erased_blocks = {}  # the subject of each person who was erased while blocked
        self.keys, self.workspaces = {}, {}
        self.plans = {}  # by workspace and slug
        self.last_plans = {}  # the same, but a deleted plan stays as it was
        self.webhooks, self.erasures, self.seqs = [], [], [1, 2]
        self.edge_groups, self.reviews = [], []
        self.identity, self.roles = {}, {}
        self.vouched = {}  # the claims behind each code and token of the provider
        self.trust_changed = {}  # the last step that changed each entry of `trusted`
        self.acted_in = collections.defaultdict(set)  # people and workloads, by workspace
        self.callers = [Caller("anonymous")]
        self.imports = {}  # the token of each digest that was made up
        self.marks = collections.defaultdict(set)  # where each is kept: (workspace, stream)
        self.steps_of_key = collections.defaultdict(list)
        self.seq = 0

    def power(self, caller):
        if caller.opener:
            power = self.power(caller.opener)
            return dataclasses.replace(power, end=min(power.end, caller.stated_end))
        if caller.kind != "admin" and not caller.is_identity:
            return Power()
        key = self.keys[caller.key]
        return dataclasses.replace(Power.of(key), end=token_end(key, caller.hint))

    def grantable(self, caller):
        """Only a person with `*` can grant what outlasts their session."""
        power = self.power(caller)
        is_lasting = caller.admin.kind == "person" and "*" in power.scopes
        return self.power(caller.admin) if is_lasting else power

    def trusted(self, document=None):
        """The terms on which people ("sso") and each issuer's workloads sign in."""
        document = document or self.identity
        issuers = {entry["issuer"]: entry for entry in document["issuers"]}
        return issuers | ({"sso": document["sso"]} if document["sso"] else {})

    def set_identity(self, step, document):
        for name, terms in self.trusted().items():
            if self.trusted(document).get(name) != terms:
                self.trust_changed[name] = step.number
        step.identity_before, self.identity = self.identity, document

    def death(self, caller, now):
        """Why the caller's token must not work, or None."""
        if caller.kind == "anonymous":
            return "it has no token"
        key = self.keys.get(caller.key)
        if key and key["revokedAt"]:
            return "it is revoked"
        if key and key["suspendedAt"]:
            return "it is suspended"
        if key and self.has_suspended_account(key):
            return "its account is suspended"
        account = self.keys.get(key.get("account")) if key else None
        if account and (account.get("closedAt") or moment_of(account["expiresAt"]) <= now):
            return "its account has ended"
        if caller.stated_end <= now or (key and token_end(key, caller.hint) <= now):
            return "it has expired"
        if key and moment_of(key["notBefore"], 0) > now + 5:
            return "it is pending"
        if caller.kind == "derived" and "derivedTokens" not in self.workspaces[key["workspace"]]:
            return "its workspace allows no derived tokens"
        if caller.is_identity:
            source = "sso" if caller.kind == "person" else key["trust"]["issuer"]
            if self.trust_changed.get(source, 0) > caller.origin.number:
                return "its provider's settings have changed"
        if not caller.opener:
            return None
        if self.keys[caller.admin.key]["revision"] != caller.admin_revision:
            return "its admin key has changed"
        return self.death(caller.opener, now) and "its opener has ended"

    def has_suspended_account(self, key):
        return bool(key.get("account") and self.keys[key["account"]]["suspendedAt"])

    def keys_of(self, customer, accounts=False):
        owned = [key for key in self.keys.values() if (key["workspace"], key["owner"]) == customer]
        return [key for key in owned if is_account(key) == accounts]

    def record_of(self, customer):
        """The owner's record under /customers, if they have one."""
        accounts = self.keys_of(customer, accounts=True)
        return next((each for each in accounts if each.get("customerSince")), None)

    def grants_all(self, key):
        return not key["scopes"] and self.workspaces[key["workspace"]]["emptyScopes"] == "all"

    def is_within_portal(self, caller, key):
        bounds = caller.bounds
        resources = [r and {"kind": r["kind"], "id": r["id"]} for r in bounds.get("resources", ())]
        return (
            (key["workspace"], key["owner"]) == caller.customer
            and not is_account(key)
            and key["environment"] in bounds.get("environments", [key["environment"]])
            and (not resources or key["resource"] in resources)
        )

    def has_portals_scopes(self, caller, key):
        scopes = ["*"] if self.grants_all(key) else key["scopes"]
        return covers(caller.bounds.get("scopes", ["*"]), scopes)

    def take(self, step, documents):
        """Takes in a step, with root's documents of the keys that its events name."""
        for document in map(with_limits_in_force, documents):
            step.changes.append((self.keys.get(document["id"]), document))
            self.keys[document["id"]] = document
            self.steps_of_key[document["id"]].append(step)
        for event in step.events:
            if event["actor"]["kind"] != "system":
                self.seqs.append(event["seq"])
            if identity := event["actor"].get("identity"):
                self.acted_in[event["workspace"]].add(identity["id"])
            if event["type"] == "ReviewOpened":
                self.reviews.append(event["data"]["reviewId"])
            if event["type"] == "ValuesErased":
                self.erasures.append(event["seq"])
            for mark in MARK.findall(json.dumps(event | {"actor": None})):
                self.marks[mark].add((event["workspace"], event["stream"]))
        if step.succeeded and step.operation.method != "GET" and step.answer.body[:1] == b"{":
            known = {caller.token for caller in self.callers}
            step.issued = [new for new in self._issued(step) if new.token not in known]
            self.callers += step.issued
            if step.operation.id == "createWebhook":
                self.webhooks.append(step.answer.json["id"])
            if step.operation.id == "createEdgeGroup":
                self.edge_groups.append(step.answer.json["id"])

    def _issued(self, step):
        """The callers that a response makes possible."""
        result = step.answer.json
        if step.operation.id == "createPortalSession":
            bounds = {name: value for name, value in step.request.body.items() if value is not None}
            workspace = step.request.parameters["path", "workspace"]
            yield self._opened(step, "portal", result["token"], bounds=bounds, workspace=workspace)
            return
        if "access_token" in result and "issued_token_type" not in result:
            token, (source, *_) = result["access_token"], step.shown
            claims = claims_of(token)
            bounds = {"stated_end": claims["exp"], "scopes": tuple(claims["scope"].split())}
            yield Caller("derived", token, claims["sub"], source.hint, step, **bounds)
        if step.operation.path.startswith("/v1/edge-groups") and result.get("token"):
            yield Caller("edge", result["token"], origin=step)
        # On any route: a token is recognized by its hint, and belongs to the key with that hint.
        text = f"{step.answer.body.decode()} {step.answer.header('Set-Cookie')}"
        for _, key in step.changes:
            found = key["hint"] and re.search(rf"[a-z0-9]+_[a-z0-9]+_{key['hint']}_\w{{38}}", text)
            if found:
                yield self._holder(step, key, found.group())
        for item in result.get("items", ()):
            if item.get("digest") in self.imports and item.get("id") in self.keys:
                yield self._holder(step, self.keys[item["id"]], self.imports[item["digest"]])

    def _holder(self, step, key, token):
        hint = key["hint"]
        if step.is_sign_on:
            identity = self.keys[key["owner"]]
            opener = Caller(identity["origin"], key=identity["id"], origin=step)
            terms = {
                "admin_revision": identity["revision"],
                "stated_end": moment_of(key["expiresAt"]),
            }
            return Caller("session", token, key["id"], hint, step, opener=opener, **terms)
        if step.operation.id == "createSession" and is_sign_in(key):
            return self._opened(step, key["resource"]["kind"], token, key=key["id"], hint=hint)
        earlier = next((caller for caller in self.callers if caller.key == key["id"]), None)
        if earlier:
            return dataclasses.replace(earlier, token=token, hint=hint, origin=step)
        kind = "admin" if key["workspace"] == SYSTEM else "ordinary"
        return Caller(kind, token, key["id"], hint, step)

    def _opened(self, step, kind, token, **fields):
        # A link is used up by the session that it opens, which then depends on the link's opener.
        opener = step.caller.opener if step.caller.kind == "link" else step.caller
        admin_key = self.keys.get(opener.admin.key, {})
        return Caller(
            kind,
            token,
            origin=step,
            opener=opener,
            admin_revision=admin_key.get("revision"),
            stated_end=moment_of(step.answer.json["expiresAt"]),
            **fields,
        )

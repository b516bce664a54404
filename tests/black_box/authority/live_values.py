"""Values for random requests, from what exists in the ledger and from variations of it."""

import base64
import hashlib
import itertools
import re

from harness.identity_provider import AUDIENCE, CLIENT_ID

from authority.authority_rules import (
    IDENTITY_KINDS,
    SIGN_IN_KINDS,
    SYSTEM,
    covers,
    is_account,
    is_sign_in,
)
from authority.random_requests import FROM_SCHEMA, type_names

SOURCES = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
RANGES = (["127.0.0.1"], ["127.0.0.2"], ["127.0.0.2/31"], ["127.0.0.0/30"], ["127.0.0.0/8"], [])
OWNERS = ("ana", "ben", "cy")
PLANS = ("free", "pro", "team")
ANCHORS = {"week": ("sunday", "friday"), "month": (17, 31), "year": ("03-17", "02-29")}
LOGINS = tuple(f"staff{number}" for number in range(12))
GROUPS = ("admins", "local", "reviewers", "keepers")
SCOPES = ("a:read", "a:write", "b:read", "a:*", "*")
ENVIRONMENTS = [{"name": "live", "tag": "live"}, {"name": "test", "tag": "test"}]
# None is a multiple of CLOCK_STEP, so nothing ends while requests are under way.
DURATIONS = ("1m", "5m", "20m", "1h")
CLOCK_STEP = 7 * 60
# Optional fields that restrict something are sent more often than others.
CHANCES = {"owner": 0.8, "quota": 0.65, "rateLimit": 0.3, "account": 0.3, "allowedIps": 0.2}
CHANCES |= {"grace": 0.6, "digests": 0.6, "keys": 0.7, "plan": 0.35, "anchor": 0.4}
CHANCES_IN_SYSTEM = {"resource": 0.35, "expiresAt": 0.25, "allowedIps": 0.25, "expiresIn": 0.4}
CHANCES_IN_SYSTEM |= {"grace": 0.7, "digests": 0.7, "ids": 0.6, "keys": 0.7, "owner": 0.3}
CHANCES_IN_PATCHES = {"expiresAt": 0.3, "allowedIps": 0.2, "quota": 0.2, "resource": 0.15}
CHANCES_IN_PORTAL_SESSIONS = {"keysMax": 0.35, "environments": 0.3, "quota": 0.1, "account": 0.05}
CHANCES_IN_PORTAL_SESSIONS |= {"plan": 0.1, "rateLimit": 0.05, "billingAnchor": 0.05}
CHANCES_IN_IDENTITIES = {"url": 0.95, "sso": 0.8, "issuers": 0.8, "roles": 0.8, "jwks": 0.05}
CHANCES_IN_IDENTITIES |= {"role": 0.2, "scopes": 0.85, "workspace": 0.25, "allowedIps": 0.2}
CHANCES_OF_CUSTOMERS = {"grace": 0.5, "resource": 0.3, "expiresAt": 0.2}
CHANCES_IN_CUSTOMERS_PATCHES = {"allowedOrigins": 0.9}
# A string that the server might connect to.
ADDRESS = re.compile(r"url|uri\b|host|peer|endpoint|address|origin|proxy|issuer", re.IGNORECASE)


def digest_of(token):
    return "sha256:" + hashlib.sha256(token.encode()).hexdigest()


class LiveValues:
    """Only two addresses are ever sent, both the test's own: `held_port` and the fake `issuer`."""

    def __init__(self, model, choice, held_port, issuer, share_of_system):
        self.model, self.choice, self.held_port = model, choice, held_port
        self.issuer, self.share_of_system = issuer, share_of_system
        self.numbers = itertools.count(1)
        self.window = None  # the last one that was chosen

    def aim(self, caller, operation, workspace=None):
        """Chooses the workspace and the key that the next request is about."""
        self.caller, self.operation = caller, operation
        self.workspace = workspace or self._workspace()
        self.key = self._key()
        if "/keys/{" in operation.path:
            self.workspace = self.key["workspace"]
        return self

    def chance_of(self, name):
        """How often an optional field is sent; None if it is like any other."""
        if (self.operation.id, name) == ("importKeys", "digest"):
            return 1
        if name == "cost" and self.operation.id.startswith(("charge", "refund")):
            return 1  # it is optional only beside `meters`
        if name == "owners" or (self.operation.id == "listSalts" and name in ("keys", "events")):
            return 0.95
        if name == "anchor" and self.window not in ANCHORS:
            return 0.02
        if (self.operation.id, name) == ("createAccount", "owner"):
            return 0.3  # an owner with a plain account gets no key in the portal
        if (self.caller.kind, self.operation.id) == ("portal", "changeKey"):
            return CHANCES_IN_CUSTOMERS_PATCHES.get(name, 0.03)
        if self.caller.kind == "portal":
            chances = CHANCES_OF_CUSTOMERS
        elif self.operation.method == "GET":
            chances = {}
        elif self.operation.method == "PATCH":
            chances = CHANCES_IN_PATCHES
        elif "People" in self.operation.tags:
            chances = CHANCES_IN_IDENTITIES
        elif self.operation.id == "createPortalSession":
            chances = CHANCES_IN_PORTAL_SESSIONS
        else:
            chances = CHANCES_IN_SYSTEM if self.workspace == SYSTEM else CHANCES
        return chances.get(name)

    def chance_of_null(self):
        return 0.3 if self.operation.method == "PATCH" else 0.05

    def of(self, name, schema):
        kind = schema.get("ref", "")
        is_text = "string" in type_names(schema)
        if name == "issuer" and self._often(0.95):
            return self.issuer
        if is_text and "enum" not in schema:
            about = " ".join([name, kind, schema.get("format", "")])
            if ADDRESS.search(about) or "://" in str(schema.get("examples")):
                host = f"127.0.0.1:{self.held_port}"
                url = f"https://{host}/{self._mark()}" if kind == "WebhookUrl" else f"http://{host}"
                return host if kind == "HostAndPort" else url
        source = self._source_of_identity(name) or self._source(name, schema)
        source = source or self._source_of_kind(kind, name)
        return source() if source else FROM_SCHEMA

    def _source_of_identity(self, name):
        pick, document = self.choice.choice, self.model.identity
        is_document = self.operation.id == "setIdentity"
        if name in ("sso", "issuers") and self._often(0.6):
            return lambda: document[name]
        if name == "workspace" and "People" in self.operation.tags:
            return lambda: pick(list(self.model.workspaces)[:3])
        if name in ("claims", "require"):
            return lambda: {"groups": pick(GROUPS)} if is_document else {"sub": pick(("job", "j*"))}
        return {
            "email": lambda: f"{pick(LOGINS)}@example.com",
            "role": lambda: pick(list(self.model.roles)),
            "audience": lambda: AUDIENCE if self._often(0.95) else CLIENT_ID,
            "clientId": lambda: CLIENT_ID,
            "subjectClaim": lambda: "sub",
            "dueAt": lambda: "+1h",
        }.get(name)

    def _source(self, name, schema):
        pick, types = self.choice.choice, type_names(schema)
        if self.operation.id == "listSalts":
            return {
                "keys": lambda: [pick(list(self.model.keys)) for _ in range(20)],
                "events": lambda: [self._seq() for _ in range(20)],
            }.get(name)
        if "properties" in schema:
            return {"resource": self._resource, "resources": self._resource}.get(name)
        if "array" in types:
            return {
                "allowedIps": lambda: pick(RANGES),
                "tokenFrom": lambda: [{"header": "apikey"}],
                "scopes": self._scopes if schema["items"].get("ref") == "Scope" else None,
                "environments": "properties" in schema["items"] and (lambda: ENVIRONMENTS),
            }.get(name)
        return {
            "workspace": lambda: self.workspace,
            "slug": self._slug,
            "name": None if schema.get("ref") else self._mark,
            "reason": self._mark,
            "metadata": lambda: {"note": self._mark()},
            "owner": self._owner,
            "owners": self._owner,
            "person": self._owner,
            "environment": self._environment,
            "environments": self._environment,
            "token": self.token,
            "tokens": self.token,
            "texts": (lambda: pick((self.token(), self.key["id"]))) if "string" in types else None,
            "digest": self._digest_to_import,
            "hint": lambda: "".join(pick("abcdefghijklmnop") for _ in range(8)),
            "file": self._table_to_import,
            "account": self._account,
            "units": (lambda: pick((1, 2, 3, 4, -1))) if "integer" in types else None,
            "nextPlan": lambda: pick(PLANS),
            "plan": lambda: pick(PLANS),
            "anchor": lambda: pick(ANCHORS.get(self.window, ANCHORS["month"])),
            "billingAnchor": lambda: pick(("2024-01-31", "2025-03-17")),
            "staleFor": lambda: "15m",
            "suspendUnusedAfter": lambda: "300d",
            "grace": lambda: pick(("0s", "0s", "5m", "20m", "1h", "366d")),
            "maxGrace": lambda: pick(("5m", "20m")),
            "color": lambda: "#5b3df5",
            "radius": lambda: "8px",
            "font": self._mark,
            "maxKeyLifetime": lambda: pick(("5m", "20m")),
            "maxLifetime": lambda: pick(("5m", "1h")),
            "notBefore": lambda: pick(("-1h", "-1h", "5m")),
            "limit": self._limit if self.operation.method != "GET" else None,
            "timeZone": lambda: pick(("UTC", "Europe/Madrid")),
            "lease": lambda: False if self._often(0.9) else FROM_SCHEMA,
            "keysMax": lambda: pick((1, 1, 2, 3, 5)),
            "ip": lambda: pick(SOURCES),
            "asOf": self._seq,
            "revision": lambda: self.key["revision"],
            "If-Match": lambda: f'"{self.key["revision"]}"',
            "Idempotency-Key": lambda: f"once-{next(self.numbers)}",
            "X-Keyledger-Key-Header": lambda: "Authorization",
            "at": lambda: pick(DURATIONS),
            "scopes": lambda: pick(("-", self._scope())),
            "path": lambda: pick(("entries/000.p/3", "0/000.p/3")),
        }.get(name)

    def _source_of_kind(self, kind, name):
        pick = self.choice.choice
        return {
            "KeyId": lambda: (self.key if name == "id" else self._key())["id"],
            "WebhookId": lambda: pick(self.model.webhooks[-3:] or ["wh_" + "0" * 26]),
            "EdgeGroupId": lambda: pick(self.model.edge_groups[-3:] or ["eg_" + "0" * 26]),
            "ReviewId": lambda: pick(self.model.reviews[-3:] or ["rev_" + "0" * 26]),
            "Digest": lambda: digest_of(self.token()),
            "Scope": self._scope,
            "Seq": self._seq,
            "Duration": lambda: pick(DURATIONS),
            "TimeToSet": lambda: pick((*DURATIONS, "30d")),
            "TimeParameter": lambda: "-1h" if name == "since" else "1h",
            "Window": lambda: pick(("10m", "10m", "1h")),
            "QuotaWindow": self._window,
        }.get(kind)

    def _often(self, chance=0.85):
        return self.choice.random() < chance

    def _recent(self, items):
        return self.choice.choice(items[-6:] if self._often(0.5) else items)

    def _mark(self):
        return f"mark-{next(self.numbers)}-"

    def _window(self):
        self.window = self.choice.choice(("10m", "1d", "day", "month", *ANCHORS))
        return self.window

    def _slug(self):
        if "/plans" in self.operation.path:
            return self.choice.choice(PLANS)
        return self.workspace if self.operation.method == "PUT" else f"ws-{next(self.numbers)}"

    def _seq(self):
        erasures = self.model.erasures if "erasures" in self.operation.path else ()
        return self.choice.choice(erasures or self.model.seqs)

    def _limit(self):
        """An admin key needs room to do something before its limits stop it."""
        return self.choice.choice((20, 50, 200) if self.workspace == SYSTEM else (2, 3, 5, 8))

    def _workspace(self):
        if "People" in self.operation.tags:
            return SYSTEM
        slugs = list(self.model.workspaces)
        own = self.caller.workspace or self.model.power(self.caller).workspace
        if own in slugs and self._often(0.9 if self.caller.kind == "portal" else 0.6):
            return own
        if self.operation.id == "createPortalSession" and self._often():
            return self.choice.choice(slugs[1:3])
        if self.caller.kind != "portal" and self._often(self.share_of_system):
            return SYSTEM
        return self.choice.choice(slugs[1:3] if self._often(0.95) else slugs)

    def _key(self):
        keys = list(self.model.keys.values())
        if self.caller.kind == "portal" and self._often():
            near = self.model.keys_of(self.caller.customer, accounts=self._often(0.1))
        elif self.caller.key and self._often(0.12):
            near = [self.model.keys[self.caller.key]]
        else:
            near = [key for key in keys if key["workspace"] == self.workspace]
        if self._often():
            near = [key for key in near if not key["revokedAt"]] or near
        if self.operation.id in ("suspendKey", "closeAccount") and self._often(0.3):
            near = [key for key in near if is_account(key)] or near
        if self.operation.id == "resumeKey" and self._often():
            near = [key for key in near if key["suspendedAt"]] or near
        if self.workspace == SYSTEM and self._often(0.3):
            held = self.model.power(self.caller).scopes
            near = [key for key in near if not covers(held, key["scopes"])] or near
        if self.workspace == SYSTEM and self._often(0.15):
            near = [key for key in near if key.get("origin") in IDENTITY_KINDS] or near
        if self._often(0.5):
            near = [key for key in near if not is_sign_in(key)] or near
        return self._recent(near or keys)

    def _account(self):
        accounts = [key for key in self.model.keys.values() if is_account(key)]
        near = [key for key in accounts if key["workspace"] == self.workspace]
        return self.choice.choice((self._often() and near) or accounts or [self.key])["id"]

    def token(self):
        key = self._key()["id"]
        holders = [caller for caller in self.model.callers if caller.key == key]
        return self.choice.choice(holders or self.model.callers[1:]).token

    def _table_to_import(self):
        row = (
            self._digest_to_import(),
            self._mark(),
            self._environment(),
            " ".join(self._scopes()),
        )
        table = "digest,name,environment,scopes\n" + ",".join(row)
        return base64.b64encode(table.encode()).decode()

    def _digest_to_import(self):
        if not self._often(0.9):
            return digest_of(self.token())
        token = f"imported-{next(self.numbers)}-{self.choice.getrandbits(128):032x}"
        self.model.imports[digest_of(token)] = token
        return digest_of(token)

    def _owner(self):
        if self.caller.kind == "portal" and self._often():
            return self.caller.bounds["owner"]
        if self.workspace == SYSTEM and self._often(0.6):  # a session's owner is its admin key
            return self.key["owner"] or "staff"
        if "/customers" in self.operation.path:  # the last owner never becomes a customer
            return self.choice.choice(OWNERS[:-1])
        return self.choice.choice(OWNERS)

    def _environment(self):
        allowed = self._often() and (self.caller.bounds or {}).get("environments")
        names = [each["name"] for each in self.model.workspaces[self.workspace]["environments"]]
        return self.choice.choice(allowed or names)

    def _scope_pool(self):
        if self.workspace != SYSTEM:
            return (self._often() and (self.caller.bounds or {}).get("scopes")) or SCOPES
        own = self.model.power(self.caller).scopes
        if own and "*" not in own and self._often(0.75):
            return own
        return [each["name"] for each in self.model.workspaces[SYSTEM]["scopes"]] + ["keys:*", "*"]

    def _scope(self):
        return self.choice.choice(self._scope_pool())

    def _scopes(self):
        pool = self._scope_pool()
        chosen = [scope for scope in pool if self._often(0.1 if scope == "*" else 0.35)]
        if "keys:write" in pool and "keys:write" not in chosen and self._often(0.6):
            chosen.append("keys:write")
        return chosen

    def _resource(self):
        """One that a key has or could have, as it is or with one part of another."""
        pick = self.choice.choice
        allowed = [each for each in (self.caller.bounds or {}).get("resources", ()) if each]
        if allowed and self._often():
            return {name: value for name, value in pick(allowed).items() if name != "label"}
        if self.workspace != SYSTEM and self._often():
            return {"kind": "agent", "id": pick("12")}
        keys = [key for key in self.model.keys.values() if key["workspace"] == SYSTEM]
        taken = [key["resource"] for key in keys if is_sign_in(key)]
        if not taken or self._often(0.55):
            return {"kind": "workspace", "id": pick(list(self.model.workspaces)[:3])}
        resource, other = dict(self._recent(taken)), self._recent(keys)
        if self._often(0.4):
            resource["kind"] = pick((*SIGN_IN_KINDS, "agent"))
        if self._often(0.3):
            resource["id"] = f"{other['id']}/{other['revision']}"
        return resource

"""Requests for every operation of the API. They change nothing that the customers depend on."""

import base64
import collections
import itertools
import re
import threading

from authority.api_description import has_succeeded, operations_of
from authority.live_values import ADDRESS, ENVIRONMENTS, digest_of
from authority.random_requests import FROM_SCHEMA, RequestMaker, type_names
from harness.derived import DERIVING
from harness.identity_provider import challenge_of, session_of
from harness.program import eventually

from storm.rude_clients import Call

YARD = "yard"
IDS = {"key": "KeyId", "wh": "WebhookId", "eg": "EdgeGroupId", "rev": "ReviewId"}
MAKERS = ("createKey", "createWebhook", "createEdgeGroup", "openReview")
# These judge the key in Authorization.
AS_CUSTOMER = ("authorize", "extAuthz", "getMe")
AS_PERSON = ("decideReview", "signReview", "getSession", "endSession")
# Optional in the schema, though the operation does nothing without them.
NEEDED = {
    "importKeys": ("digest",),
    "revokeKeys": ("ids",),
    "revokeTokens": ("tokens",),
    "findTokens": ("tokens",),
    "eraseOwner": ("owner", "workspace", "keys"),
    "updateKeys": ("suspended",),
    "createKey": ("owner", "quota"),
    "invitePerson": ("role",),
    "createWorkload": ("role",),
    "listAccess": ("workspace",),
    "getReport": ("workspace",),
    "listRefusalCauses": ("owner",),
    **dict.fromkeys(("chargeKey", "refundKey", "chargeCustomer", "refundCustomer"), ("cost",)),
}


def workspace_body(slug):
    names = {"slug": slug, "name": slug, "prefix": "hr"}
    return names | {"environments": ENVIRONMENTS, "requireCustomer": False, **DERIVING}


class Routes:
    """The only addresses that it names are those of the test's own receiver and provider."""

    def __init__(self, fleet, receiver, provider, choice):
        self.fleet, self.receiver, self.provider, self.choice = fleet, receiver, provider, choice
        self.operations = operations_of(fleet.ask("GET", "/openapi.json"))
        self.succeeded = set()
        self.maker, self.lock = RequestMaker(choice), threading.Lock()
        self.numbers, self.deck = itertools.count(1), []
        self.known = collections.defaultdict(list)
        for prefix, kind in IDS.items():
            self.known[kind].append(f"{prefix}_{'0' * 26}")
        self.known["account"].append(self.known["KeyId"][0])
        self.known["workload"].append(self.known["KeyId"][0])
        self.known["token"].append("none")
        self.known["erasure"].append(1)
        self.bodies = {
            "setIdentity": provider.document(f"http://{fleet.nodes[0].address}"),
            "replaceWorkspace": workspace_body(YARD),
            "setCustomer": {"quota": {"limit": 100}},
            "setRetention": {"details": "30d"},
        }
        self.bodies["refundCheck"] = {"receipt": self._receipt()}
        fleet.ask("PUT", "/v1/identity", self.bodies["setIdentity"])
        self.sessions = [session_of(eventually(self._sign_in, 30, "a session")) for _ in range(2)]

    def _receipt(self):
        fields = {"name": "refunded", "environment": "live", "scopes": []}
        token = self.fleet.ask("POST", f"/v1/workspaces/{YARD}/keys", fields)["token"]
        checks = [{"token": token, "durable": True, "receipt": "true"}]
        results = self.fleet.ask("POST", "/v1/verify:batch", {"checks": checks})["results"]
        return results[0]["body"]["receipt"]

    def _sign_in(self):
        answer = self.provider.sign_in(self.fleet.wait_for_leader().client())
        return answer.status != 503 and answer

    def draw(self):
        """The next operation of a shuffled deck."""
        with self.lock:
            self.deck = self.deck or self.choice.sample(list(self.operations), len(self.operations))
            return self.deck.pop()

    def call(self, name, is_plain):
        """A plain call has no optional fields, and is about the newest of each resource."""
        with self.lock:
            self.name, self.is_plain = name, is_plain
            request = self.maker.make(self.operations[name], "root", self)
            request.body = self.bodies.get(name, request.body)
            token = self._recent("token") if name.startswith(AS_CUSTOMER) else self.fleet.token
        if name in AS_PERSON:
            token = self.sessions[name == "endSession"]
        body = request.body.encode() if isinstance(request.body, str) else request.content()
        headers = request.headers() | {"Authorization": f"Bearer {token}"}
        if name == "issueToken":
            del headers["Authorization"]
        call = Call(request.operation.method, request.target(), headers, body or b"")
        call.judge = lambda answer: self._learn(request, answer)
        return call

    def _learn(self, request, answer):
        name = request.operation.id
        if not has_succeeded(request.operation, answer):
            return
        self.succeeded.add(name)
        if (asked := request.parameters.get(("path", "id"))) and "id" in request.operation.returns:
            assert answer.json.get("id", asked) == asked, f"{request} got {answer}"
        if name in MAKERS:
            made = re.search(r'"id":"((\w+)_\w+)"', answer.body.decode())
            self.known[IDS[made[2]]].append(made[1])
        if name == "createWorkload":
            self.known["workload"].append(answer.json["id"])
        if name == "createAccount":
            self.known["account"].append(answer.json["id"])
        if name == "createKey":
            self.known["token"].append(answer.json["token"])
            client = {"client_id": made[1], "client_secret": answer.json["token"]}
            self.bodies["issueToken"] = {"grant_type": "client_credentials"} | client
        if name == "eraseOwner" and "seq" in answer.json:
            self.known["erasure"].append(answer.json["seq"])

    def _recent(self, kind):
        return self.choice.choice(self.known[kind][-1 if self.is_plain else -3 :])

    # The rest is what RequestMaker asks.

    def chance_of(self, name):
        return 1 if name in NEEDED.get(self.name, ()) else 1e-9 if self.is_plain else None

    def chance_of_null(self):
        return 0 if self.is_plain else 0.05

    def of(self, name, schema):
        kind, types, unique = schema.get("ref", ""), type_names(schema), f"n{next(self.numbers)}"
        if (self.name, kind) == ("closeAccount", "KeyId"):
            return self._recent("account")
        if (self.name, kind) == ("offboardKey", "KeyId"):
            return self._recent("workload")
        if kind in IDS.values():
            return self._recent(kind)
        if (self.name, name) == ("decideReview", "items"):
            return [{"keyId": self._recent("KeyId"), "revision": 1, "decision": "keep"}]
        if "array" in types and self.is_plain and name in NEEDED.get(self.name, ()):
            return [self.of(name, schema["items"])]
        if (self.name, name) == ("getReport", "report") and self.is_plain:
            return "inventory"  # some others need parameters
        if "enum" in schema:
            return FROM_SCHEMA
        if "string" not in types:
            return {
                "environments": ENVIRONMENTS,
                "scopes": ["a:read"],
                "trust": self.provider.trust(),
                "limit": 100,
                "units": 1,
                "seq": self._recent("erasure") if self.name == "getErasure" else 1,
            }.get(name, FROM_SCHEMA)
        if ADDRESS.search(f"{name} {kind} {schema.get('format')}"):
            host = f"127.0.0.1:{self.receiver.port}"
            return host if kind == "HostAndPort" else f"http://{host}"
        table = f"digest,name,environment,scopes\n{digest_of(unique)},{unique},live,a:read"
        by_kind = {"Digest": digest_of(unique), "Duration": "1h", "TimeToSet": "30d"}
        by_kind |= {"TimeParameter": "-1h" if name == "since" else "1h", "NodeId": "7"}
        by_kind |= {"Window": "1h", "QuotaWindow": "month"}
        return {
            **dict.fromkeys(("workspace", "workspaces"), YARD),
            **dict.fromkeys(("token", "tokens", "texts"), self._recent("token")),
            **dict.fromkeys(("name", "Idempotency-Key"), unique),
            **dict.fromkeys(("codeChallenge", "codeVerifier", "state"), challenge_of(unique)),
            "slug": "pro" if "Plan" in self.name else unique,
            "digest": digest_of(unique),
            "environment": "live",
            "owner": "yard-buyer" if "Customer" in self.name else "yard-customer",
            "email": f"{unique}@example.com",
            "role": "auditor",
            "scopes": "a:read",
            "file": base64.b64encode(table.encode()).decode(),
            "dueAt": "+1h",
            "path": "0/000.p/3",
        }.get(name, by_kind.get(kind, FROM_SCHEMA))

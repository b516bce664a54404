"""Writes a ledger with every feature of a format, and asks a program about it."""

import hashlib
import random
import time
import urllib.parse

from harness.budget import SEED, budget
from harness.cases import rfc3339
from harness.derived import DERIVING
from harness.moved_clock import DAY, HOUR, MovedServer
from harness.program import eventually

from upgrade.released import RunsProgram

BUNDLE = 256  # events in a tile; details are removed in whole bundles
BULK_KEYS = budget(BUNDLE + 10, 3000)
RANDOM_CHANGES = budget(20, 1000)
SCOPES = ["leads:read", "leads:write", "files:read"]
AGENT = {"kind": "agent", "id": "agent_123"}
ERASED = "erika@example.org"
# The first is what most keys allow; each of the others is a reason to deny some.
QUESTIONS = (
    {"scopes": ["leads:read"], "ip": "192.0.2.7", "resource": AGENT},
    {"scopes": ["files:read"], "environment": "live"},
    {"ip": "2001:db8::1", "resource": {"kind": "agent", "id": "other"}},
)


class Ledger(RunsProgram, MovedServer):
    def __init__(self, program, ahead, root_token=None):
        super().__init__()
        self.program, self.root_token = program, root_token
        self.move_clock(ahead)

    def now(self):
        return time.time() + self.ahead

    def ask(self, method, path, body=None, **named):
        answer = self.root.request(method, path, body, **named)
        assert answer.status in (200, 201, 202, 204), f"{method} {path}: {answer}"
        return answer.json if answer.body else None

    def start(self):
        super().start()
        self.root = self.client(self.root_token)
        return self

    def size(self):
        return self.root.get("/v1/me").seq + 1

    def read(self, path):
        """The status and the body; of a list, all its pages as one."""
        answer = self.root.get(path)
        if "json" not in answer.header("Content-Type"):
            return {"status": answer.status, "sha256": hashlib.sha256(answer.body).hexdigest()}
        if answer.status != 200:
            return {"status": answer.status, "code": answer.json["code"]}
        body = page = answer.json
        while "limit=" in path and page["items"] and (cursor := page.pop("nextCursor")):
            page = self.ask("GET", f"{path}&cursor={urllib.parse.quote(cursor)}")
            body["items"] += page["items"]
        body.pop("nextCursor", None)
        if path.endswith("/statements"):
            del body["seq"]  # the ledger's newest event, which each recorded request moves
            for statement in body["items"]:
                if not statement["final"]:
                    del statement["gaps"]  # to which the crash or restore of a test adds its own
        return {"status": 200, "body": body}

    def verdict(self, token, question):
        answer = self.ask("POST", "/v1/verify", {"token": token, **question}, token=None)
        # A rate limit is kept in memory, and the check itself takes from the quota.
        for holder in (answer, answer.get("account") or {}):
            for limit in ("rateLimit", "quota"):
                holder[limit] = (holder.get(limit) or {}).get("limit")
        if named := answer.get("namedLimits"):
            answer["namedLimits"] = {name: one["limit"] for name, one in named.items()}
        return answer


class History:
    """Writes with every feature of a format, and knows what can be asked about it afterwards."""

    def __init__(self, ledger, format, workspace):
        self.ledger, self.format, self.workspace = ledger, format, workspace
        self.ask = ledger.ask
        self.home = f"/v1/workspaces/{workspace}"
        # Meters get a workspace of their own, since they would change the other verdicts.
        self.metered = f"/v1/workspaces/metered-{workspace}"
        self.ids, self.tokens, self.paths = {}, {}, []
        self.random = random.Random(SEED)

    def create_workspace(self, body):
        # Its keys have owners besides the customers, and the default would need format 8.
        self.ask("POST", "/v1/workspaces", body | {"requireCustomer": False})

    def key(self, name, home=None, **fields):
        body = {"name": name, "environment": "live", "scopes": ["leads:read"], **fields}
        made = self.ask("POST", f"{home or self.home}/keys", body)
        self.ids[name], self.tokens[name] = made["key"]["id"], made["token"]
        return f"/v1/keys/{self.ids[name]}"

    def rotate(self, name, grace):
        self.tokens[f"{name}, token {len(self.tokens)}"] = self.tokens[name]
        path = f"/v1/keys/{self.ids[name]}:rotate"
        self.tokens[name] = self.ask("POST", path, {"grace": grace})["token"]

    def write(self):
        self.write_workspace()
        self.write_keys()
        self.write_changes()
        self.key("leased", quota={"limit": 100_000, "window": None, "lease": True})
        self.write_limits()
        self.write_leaks()
        self.write_customers()
        self.write_administration()
        self.write_terms()
        self.write_price_list()
        self.write_metered_customers()
        self.write_trade()
        self.write_debts()
        if self.format >= 7:
            self.write_overage()
        if self.format >= 8:
            self.write_past()

    def write_past(self):
        token = self.tokens["with a past"] = f"sk_live_3ZsK-of-another-system-{self.workspace}"
        item = {"name": "with a past", "environment": "live", "scopes": ["leads:read"]}
        item["digest"] = "sha256:" + hashlib.sha256(token.encode()).hexdigest()
        item |= {"createdAt": "2020-01-01", "lastUsedAt": "2021-01-01", "hint": token[:12]}
        imported = self.ask("POST", f"{self.home}/keys:import", {"items": [item]})
        self.ids["with a past"] = imported["items"][0]["id"]

    def write_workspace(self):
        environments = [
            {"name": "live", "tag": "live"},
            {"name": "test", "tag": "test", "rateLimit": {"limit": 1000, "window": "1m"}},
        ]
        body = {
            "slug": self.workspace,
            "name": "Compañía",
            "prefix": self.workspace[:2],
            "environments": environments,
            "scopes": [{"name": name, "description": f"may {name}"} for name in SCOPES],
            "errors": {"body": {"error": "denied"}},
        }
        self.create_workspace(body)
        self.ask("PATCH", self.home, {"name": "Compañía 2", "locale": "es", "reason": "renamed"})

    def write_keys(self):
        now = self.ledger.now()
        self.key("plain", owner="Ana Núñez <ana@example.com>", metadata={"plan": [1, {"a": None}]})
        self.key("test", environment="test", scopes=SCOPES)
        self.key("bound", resource=AGENT)
        self.key("addresses", allowedIps=["192.0.2.0/24", "2001:db8:1::/48"])
        self.key("pending", notBefore=rfc3339(now + 100 * DAY))
        self.key("expiring", expiresAt=rfc3339(now + 100 * DAY))
        self.key("expired", expiresAt=rfc3339(now + HOUR))
        self.key("rate", rateLimit={"limit": 1000, "window": "1s"})
        self.key("quota", quota={"limit": 1000, "window": "30d"})
        self.key("exhausted", quota={"limit": 1, "window": None})
        self.key("admin", "/v1/workspaces/system", environment="admin", scopes=["keys:read"])

    def write_changes(self):
        self.ask("POST", self.key("revoked") + ":revoke", {"reason": "no longer needed"})
        self.ask("POST", self.key("suspended") + ":suspend", {"reason": "unpaid"})
        resumed = self.key("resumed")
        self.ask("POST", resumed + ":suspend", {})
        self.ask("POST", resumed + ":resume", {})
        self.ask("PUT", self.key("scoped") + "/scopes", {"scopes": ["files:read"]})
        change = {"name": "renamed", "owner": "cy", "metadata": {"a": "b"}, "allowedIps": ["::1"]}
        self.ask("PATCH", self.key("changed"), change)
        self.key("rotated")
        self.rotate("rotated", "0s")
        self.rotate("rotated", "7d")
        self.key("of one who left", owner="left@example.com")
        self.ask("POST", f"{self.home}/keys:revoke", {"owner": "left@example.com"})
        self.key("found")
        self.ask("POST", "/v1/tokens:revoke", {"tokens": [self.tokens["found"]]})

    def write_bulk(self):
        """Fills a tile, and changes some of the keys in any order."""
        tokens = [f"imported-token-{self.workspace}-{number:06}" for number in range(BULK_KEYS)]
        items = [
            {
                "digest": "sha256:" + hashlib.sha256(token.encode()).hexdigest(),
                "name": token[-6:],
                "environment": "live",
                "scopes": self.random.sample(SCOPES, self.random.randint(1, len(SCOPES))),
            }
            for token in tokens
        ]
        ids = []
        for first in range(0, BULK_KEYS, 1000):
            body = {"items": items[first : first + 1000]}
            ids += [
                key["id"] for key in self.ask("POST", f"{self.home}/keys:import", body)["items"]
            ]
        self.ids["imported"], self.tokens["imported"] = ids[0], tokens[0]
        for key in self.random.sample(ids[1:], RANDOM_CHANGES):
            method, action, body = self.random.choice(
                [
                    ("POST", ":revoke", {}),
                    ("POST", ":suspend", {}),
                    ("POST", ":rotate", {"grace": "1h"}),
                    ("PUT", "/scopes", {"scopes": self.random.sample(SCOPES, 2)}),
                    ("PATCH", "", {"metadata": {"number": self.random.getrandbits(40)}}),
                ]
            )
            self.ask(method, f"/v1/keys/{key}{action}", body)

    def write_limits(self):
        month = {"limit": 1000, "window": "month", "timeZone": "Europe/Madrid"}
        account = {"name": "Globex", "environment": "live", "quota": month}
        self.ids["account"] = self.ask("POST", f"{self.home}/accounts", account)["id"]
        member = self.key("member", account=self.ids["account"])
        self.ask("POST", member + ":charge", {"cost": 850, "reason": "job 7"})
        prepaid = self.key("prepaid", quota={"limit": 0, "window": None})
        self.ask("POST", prepaid + ":credit", {"units": 900, "reason": "order 118"})
        debt = self.key("debt", quota={"limit": 10, "window": "month"})
        self.ask("POST", debt + ":charge", {"cost": 25})
        self.key("widget", allowedOrigins=["https://app.example.com"])
        later = rfc3339(self.ledger.now() + 100 * DAY)
        self.ask("PATCH", self.key("delayed"), {"resource": AGENT, "notBefore": later})
        portal = {"origins": ["https://app.example.com"], "texts": {"es": {"title": "Acceso"}}}
        self.ask("PATCH", self.home, {"portal": portal, "maxKeyLifetime": "365d"})
        self.paths.append(f"{self.home}/accounts?limit=100")

    def write_leaks(self):
        retired = self.key("retired")
        self.rotate("retired", "7d")
        self.ask("POST", retired + ":retire", {})
        self.key("leaked")
        report = {"items": [{"token": self.tokens["leaked"], "place": "https://example.com/a"}]}
        self.ask("POST", "/v1/leaks", report)

    def write_customers(self):
        plan = {"slug": "pro", "quota": {"limit": 1000, "window": "month"}}
        self.ask("POST", f"{self.home}/plans", plan)
        account = {"name": "Initech", "environment": "live", "owner": "initech", "plan": "pro"}
        account["billingAnchor"] = "2026-03-27"
        self.ids["customer"] = self.ask("POST", f"{self.home}/accounts", account)["id"]
        self.key("of a suspended customer", account=self.ids["customer"])
        self.ask("POST", f"/v1/keys/{self.ids['customer']}:suspend", {})
        self.key("planned", plan="pro")
        yearly = self.key("yearly", quota={"limit": 1000, "window": "year"})
        self.ask("POST", yearly + ":charge", {"cost": 40})
        self.ask("POST", yearly + ":refund", {"cost": 15})
        self.key("app", allowedOrigins=["tauri://localhost"])
        token = self.tokens["rehashed"] = f"token-of-another-system-{self.workspace}"
        item = {"name": "rehashed", "environment": "live", "scopes": ["leads:read"]}
        item["hash"] = "sha512:" + hashlib.sha512(token.encode()).hexdigest()
        imported = self.ask("POST", f"{self.home}/keys:import", {"items": [item]})
        self.ids["rehashed"] = imported["items"][0]["id"]
        self.paths.append(f"{self.home}/plans?limit=100")

    def write_administration(self):
        portal = {"brand": {"color": "#5b3df5"}, "maxGrace": "1d"}
        self.ask("PATCH", self.home, DERIVING | {"portal": portal, "suspendUnusedAfter": "90d"})
        group = {"name": self.workspace, "workspaces": [self.workspace]}
        self.ask("POST", "/v1/edge-groups", group)
        review = {"name": "First quarter", "workspace": self.workspace, "dueAt": "+30d"}
        review = self.ask("POST", "/v1/reviews", review)
        self.paths += ["/v1/edge-groups", f"/v1/reviews/{review['id']}"]

    def write_terms(self):
        for slug, limit in (("small", 100), ("large", 500)):
            plan = {"slug": slug, "quota": {"limit": limit, "window": "month", "overdraft": 5}}
            plan["keyRateLimit"] = {"limit": 1000, "window": "1s"}
            self.ask("POST", f"{self.home}/plans", plan)
        customers = f"{self.home}/customers"
        terms = {"plan": "small", "nextPlan": "large", "quota": {"limit": 50}}
        self.ask("PUT", f"{customers}/hooli", terms)
        self.key("of a customer", owner="hooli")
        for action, body in (
            ("charge", {"cost": 20}),
            ("refund", {"cost": 5}),
            ("credit", {"units": 9}),
            ("credit", {"units": -4}),
        ):
            self.ask("POST", f"{customers}/hooli:{action}", body)
        self.ask("PUT", f"{customers}/umbrella", {"plan": "small"})
        self.key("of a closed customer", owner="umbrella")
        self.ask("POST", f"{customers}/umbrella:charge", {"cost": 7})
        self.ask("POST", f"{customers}/umbrella:close", {})
        self.key("gateway", "/v1/workspaces/system", environment="admin", scopes=["keys:check"])
        # In a workspace of their own, since they would change the verdicts on the other keys.
        slug = f"strict-{self.workspace}"
        strict = f"/v1/workspaces/{slug}"
        body = {"slug": slug, "name": "Strict", "prefix": f"s{self.workspace[:2]}"}
        self.create_workspace(body | {"environments": [{"name": "live", "tag": "live"}]})
        self.ask("POST", f"{strict}/plans", {"slug": "free"})
        rules = {"defaultPlan": "free", "requireCustomer": True, "onStale": "serve"}
        rules |= {"staleFor": "15m", "resourceScopes": {"agent": ["leads:read"]}}
        self.ask("PATCH", strict, rules)
        self.key("strict", strict, owner="wayne", resource=AGENT)
        self.paths += [strict, f"{strict}/customers/wayne", f"{customers}?limit=100"]

    def write_price_list(self):
        body = {
            "slug": f"metered-{self.workspace}",
            "name": "Metered",
            "prefix": f"m{self.workspace[:2]}",
            "environments": [
                {"name": "live", "tag": "live"},
                {"name": "staging", "tag": "stage"},
                {"name": "test", "tag": "test", "free": True},
            ],
            "meters": {"emails": {}, "leads": {"scopes": ["leads:read"]}},
            "tokenFrom": [
                {"header": "apikey"},
                {"header": "Authorization", "scheme": "Token"},
                {"query": "key"},
            ],
            "portal": {"statements": False},
        }
        self.create_workspace(body)
        burst = {"kind": "rate", "meter": "checks", "limit": 1000, "window": "1s", "per": "key"}
        emails = {"kind": "quota", "meter": "emails", "limit": 10, "window": "month"}
        leads = {"kind": "quota", "meter": "leads", "limit": 1000, "window": "month"}
        limits = {
            "burst": burst | {"except": ["emails"]},
            "emails": emails | {"overage": 500},
            "leads": leads | {"overage": "unlimited", "overdraft": 5},
            "yearly": emails | {"meter": "checks", "limit": 9000, "window": "year"},
        }
        limits["yearly"] |= {"timeZone": "Europe/Madrid", "anchor": "2026-03-27"}
        for slug, limit in (("starter", 20), ("growth", 30)):
            plan = {"slug": slug, "quota": {"limit": limit, "window": "month"}}
            plan |= {"namedLimits": limits, "scopes": ["leads:*"]}
            self.ask("POST", f"{self.metered}/plans", plan)
        self.paths += [self.metered, f"{self.metered}/plans?limit=100"]

    def customer(self, owner, **terms):
        """Their billing period ends tonight, so a recording has its final statement."""
        path = f"{self.metered}/customers/{owner}"
        tomorrow = rfc3339(self.ledger.now() + DAY)[:10]
        self.ask("PUT", path, {"plan": "starter", "billingAnchor": tomorrow, **terms})
        self.paths += [path, f"{path}/statements"]
        return path

    def write_metered_customers(self):
        """Units are paid by two plans and by credits, and some remain overage."""
        stark = self.customer("stark", namedLimits={"emails": {"overage": 400}})
        self.key("metered", self.metered, owner="stark", scopes=SCOPES)
        self.key("free", self.metered, owner="stark", environment="test")
        session = self.ask("POST", f"{self.metered}/portal-sessions", {"owner": "stark"})
        self.ask("POST", f"{stark}:charge", {"cost": 26, "meters": {"emails": 40}})
        self.ask("POST", f"{stark}:credit", {"units": 4})
        self.ask("POST", f"{stark}:credit", {"units": 7, "meter": "emails"})
        self.ask("PATCH", stark, {"plan": "growth"})
        self.ask("POST", f"{stark}:charge", {"cost": 19, "meters": {"emails": 5}})
        self.ask("POST", f"{stark}:refund", {"cost": 2, "meters": {"emails": 3}})
        self.ask("POST", f"{stark}:credit", {"units": 500})

        portal = f"/portal/metered-{self.workspace}/v1/customer"
        self.ask("PATCH", self.metered, {"portal": {"statements": True}})
        self.ask("PATCH", portal, {"overageCaps": {"emails": 300}}, token=session["token"])

        later = rfc3339(self.ledger.now() + 100 * DAY)
        lapsed = self.customer("lapsed", plan="growth", expiresAt=later)
        self.ask("POST", f"{lapsed}:charge", {"cost": 35})
        self.ask("PATCH", lapsed, {"plan": "starter"})
        self.ask("POST", f"{lapsed}:suspend", {})

        # What an owner used before becoming a customer is their opening bill.
        quota = {"limit": 1000, "window": "month"}
        early = self.key("adopted", self.metered, owner="early", quota=quota)
        self.ask("POST", f"{early}:charge", {"cost": 6})
        self.ask("POST", f"{self.metered}/customers:adopt", {})
        self.paths.append(f"{self.metered}/customers?limit=100")

    def write_trade(self):
        """A key's refund takes the newer units of another environment."""
        trader = self.customer("trader")
        live = self.key("traded", self.metered, owner="trader")
        staging = self.key("staged", self.metered, owner="trader", environment="staging")
        self.ask("POST", f"{trader}:credit", {"units": 5})
        self.ask("POST", f"{live}:charge", {"cost": 22})
        self.ask("POST", f"{staging}:charge", {"cost": 9})
        self.ask("POST", f"{live}:refund", {"cost": 3})

    def write_debts(self):
        """A debt rests while another quota applies. A quota that returns is recounted."""
        never, month = {"limit": 10, "window": None}, {"limit": 1000, "window": "month"}
        for name, credits, returns in (
            ("resting", 4, False),
            ("in debt", 4, True),
            ("in credit", 900, True),
        ):
            key = self.key(name, self.metered, quota=never)
            self.ask("POST", f"{key}:charge", {"cost": 25})
            self.ask("POST", f"{key}:credit", {"units": credits})
            self.ask("PATCH", key, {"quota": month})
            self.ask("POST", f"{key}:refund", {"cost": 2})
            self.ask("POST", f"{key}:charge", {"cost": 5})
            if returns:
                self.ask("PATCH", key, {"quota": never})

    def write_overage(self):
        """A plan's quota allows overage, and one customer has an exception."""
        quota = {"limit": 20, "window": "month", "overage": 80}
        self.ask("POST", f"{self.metered}/plans", {"slug": "elastic", "quota": quota})
        for owner, terms in (("elastic", {}), ("boundless", {"quota": {"overage": "unlimited"}})):
            customer = self.customer(owner, plan="elastic", **terms)
            self.key(owner, self.metered, owner=owner)
            self.ask("POST", f"{customer}:charge", {"cost": 45})

    def write_erasure(self):
        self.key("erased", owner=ERASED, metadata={"name": "Erika"})
        self.ask("POST", "/v1/erasures", {"owner": ERASED, "keys": "revoke", "reason": "asked"})

        def is_finished():
            return all(one["finished"] for one in self.ask("GET", "/v1/erasures")["items"])

        eventually(is_finished, 30, "the end of the erasure")
        self.paths.append("/v1/erasures")

    def check_all(self):
        for token in self.tokens.values():
            for question in QUESTIONS:
                self.ledger.verdict(token, question)

    def all_paths(self):
        """Reads whose answers don't change by being asked for."""
        size = self.ledger.size()
        paths = [
            *self.paths,
            self.home,
            f"{self.home}/keys?limit=1000",
            f"{self.home}/keys?limit=1000&status=revoked",
            f"{self.home}/keys?limit=1000&owner=cy",
            f"/v1/access?limit=1000&workspace={self.workspace}&scope=files:read",
            "/v1/ledger/key",
            f"/v1/ledger/proofs/inclusion?seq=7&size={BUNDLE}",
            f"/v1/ledger/proofs/consistency?from=7&to={BUNDLE}",
            "/tile/0/000",
            "/tile/entries/000",
            f"/v1/keys/{self.ids['changed']}?asOf={size // 2}",
        ]
        for key in self.ids.values():
            paths += [f"/v1/keys/{key}", f"/v1/keys/{key}/events?limit=1000&uses=true"]
            paths.append(f"/v1/keys/{key}/usage?bucket=1d&since=-9d")
        return paths


def verdicts_of(ledger, tokens):
    return {
        f"{name}, question {number}": ledger.verdict(token, question)
        for name, token in tokens.items()
        for number, question in enumerate(QUESTIONS)
    }


def answers_of(ledger, history):
    """What a running program says about a history."""
    tokens = dict(history.tokens)
    verdicts = verdicts_of(ledger, tokens)
    ledger.restart()  # which puts those checks into the ledger
    # So that a crash leaves something in the write-ahead log alone.
    history.ask("POST", history.key(f"last before {ledger.size()}") + ":revoke", {})
    return {
        "tokens": tokens,
        "verdicts": verdicts,
        "reads": {path: ledger.read(path) for path in history.all_paths()},
        "events": ledger.read("/v1/events?limit=1000")["body"]["items"],
    }

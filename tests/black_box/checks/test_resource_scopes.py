"""A workspace limits the scopes of keys that are bound to a kind of resource."""

import hashlib
import json

from authority.test_portal_limits import Customer
from harness.derived import DERIVING, ask_for_token, claims_of, derive
from limits.test_customers import CustomerCase

AGENT = {"kind": "agent", "id": "a1"}
LIMIT = ["agents:read", "talk:*"]


class ResourceScopes(CustomerCase):
    def setUp(self):
        self.home = self.workspace(emptyScopes="all", **DERIVING)
        self.path = f"/v1/workspaces/{self.home}"

    def limit(self, scopes=LIMIT):
        return self.expect(self.root.patch(self.path, {"resourceScopes": {"agent": scopes}}))

    def bound(self, *scopes):
        return self.key(self.home, scopes=scopes, resource=AGENT)

    def ask(self, token, *scopes, **fields):
        return self.code(token, scopes=scopes, resource=AGENT, **fields)

    def test_it_binds_older_and_imported_keys_until_it_is_lifted(self):
        keys = [self.bound(*one) for one in ([], ["*"], ["agents:*"], ["agents:write", *LIMIT])]
        digest = "sha256:" + hashlib.sha256(b"an-old-token").hexdigest()
        item = {"digest": digest, "name": "n", "environment": "live", "scopes": []}
        tokens = [*(key.token for key in keys), derive(self.anonymous, keys[1]), "an-old-token"]
        self.limit()
        made = self.root.post(f"{self.path}/keys:import", {"items": [item | {"resource": AGENT}]})
        self.assertNotIn("fullAccess", self.expect(made, 201)["items"][0])
        for then in (lambda: None, self.restart, self.rebuild):
            then()
            for token in tokens:
                self.assertEqual(self.ask(token, "agents:read", durable=True), "valid")
                for scope in ("agents:write", "agents:*", "*"):
                    self.assertEqual(self.ask(token, scope), "insufficient_scope")
        self.assertEqual(self.ask(self.key(self.home).token, "agents:write"), "valid")
        other = {"resource": {"kind": "store", "id": "a1"}, "scopes": ["agents:write"]}
        self.assertEqual(self.code(self.key(self.home, **other).token, **other), "valid")
        self.assertNotIn("resourceScopes", self.limit(None))
        self.assertEqual({self.ask(token, "agents:write") for token in tokens}, {"valid"})

    def test_answers_show_only_the_scopes_that_are_left(self):
        self.limit()
        for held, left in (([], LIMIT), (["agents:*", "talk:read"], ["agents:read", "talk:read"])):
            key = self.bound(*held)
            holder = self.server.client(key.token)
            for durable in (False, True):
                verdict = self.verify(key.token, resource=AGENT, durable=durable)
                self.assertEqual(verdict["scopes"], left)
            self.assertEqual(holder.get("/v1/me").json["scopes"], left)
            allowed = holder.get(f"/v1/authorize/{self.home}/-/agent/a1")
            self.assertEqual(allowed.header("X-Key-Scopes").split(","), left)
            self.assertEqual(claims_of(derive(self.anonymous, key))["scope"].split(), left)
            self.assertEqual(self.document(key.id)["scopes"], held)
        portal = Customer(self, self.home, resources=[AGENT], scopes=["talk:read", "agents:write"])
        (offered,) = self.expect(portal.request("GET", "/session"))["resources"]
        self.assertEqual(offered["scopes"], ["talk:read"])

    def test_no_scope_left_is_never_full_access(self):
        self.limit()
        token = self.bound("agents:write").token
        for scopes in ([], ["agents:read"], ["agents:write"]):
            self.assertEqual(self.ask(token, *scopes), "insufficient_scope")
        self.expect(self.root.patch(self.path, {"emptyScopes": "none"}))
        self.assertEqual(self.verify(token, resource=AGENT)["scopes"], [])

    def test_a_token_that_is_derived_for_a_resource_has_its_limit(self):
        key = self.key(self.home)
        older = derive(self.anonymous, key, keyledger_resource="agent/a1")
        self.limit()
        self.assertEqual(self.ask(older, "agents:write"), "insufficient_scope")
        newer = derive(self.anonymous, key, keyledger_resource="agent/a1")
        self.assertEqual(claims_of(newer)["scope"].split(), LIMIT)
        refused = ask_for_token(
            self.anonymous, key, keyledger_resource="agent/a1", scope="agents:write"
        )
        self.assertEqual(refused.json["error"], "invalid_scope")

    def test_explanations_access_and_lists_follow_it_through_time(self):
        key = self.bound("*")
        self.clock.move(60)
        limited = self.limit()
        self.clock.move(60)
        lifted = self.limit(["*"])
        self.clock.move(60)
        access = f"/v1/access?workspace={self.home}"
        for seq, can in (
            (key.document["seq"], True),
            (limited["seq"], False),
            (lifted["seq"], True),
        ):
            query = f"scope=agents:write&asOf={seq}"
            self.assertEqual(bool(self.items(f"{access}&{query}")), can)
            self.assertEqual(bool(self.items(f"{self.path}/keys?{query}")), can)
            (item,) = self.items(f"{access}&asOf={seq}")
            self.assertEqual(item.get("limitedTo"), None if can else LIMIT)
            query = f"/explanation?scopes=agents:write&resource=agent/a1&at={seq}"
            rules = {rule["rule"]: rule for rule in self.document(key.id, query)["rules"]}
            rule = rules["insufficient_scope"]
            self.assertEqual((rule["result"] == "passed", rule["event"]["seq"]), (can, seq))
        first, second = self.items(f"{access}&scope=agents:write&since={key.document['createdAt']}")
        self.assertEqual((first["to"], second["from"]), (limited["changedAt"], lifted["changedAt"]))

    def test_reviews_and_reports_show_what_is_left(self):
        key = self.bound("*")
        self.clock.move(60)
        since = self.limit()["changedAt"]
        self.clock.move(60)

        def report(kind, member, *flags):
            text = self.command(
                "audit", "report", kind, "--workspace", self.home, "-o", "json", *flags
            )
            return [item[member] for item in json.loads(text)["items"]]

        self.assertEqual(report("inventory", "scopes"), [LIMIT])
        self.assertEqual(report("privileged", "scope"), LIMIT)
        self.assertEqual(report("privileged", "why"), ["limited wildcard", "wildcard"])
        self.assertEqual(report("access", "scope", "--since", since), LIMIT)
        self.assertEqual(report("privileged", "heldScope", "--scope", "agents:read"), ["*"])
        self.assertEqual(report("privileged", "scope", "--scope", "agents:write"), [])
        terms = {"name": "Q1", "workspace": self.home, "dueAt": "2099-01-01T00:00:00Z"}
        review = self.expect(self.root.post("/v1/reviews", terms), 201)
        (item,) = self.items(f"/v1/reviews/{review['id']}/items")
        self.assertEqual((item["scopes"], item["limitedTo"]), (["*"], LIMIT))
        (listed,) = self.items(f"{self.path}/keys")
        self.expect(self.root.patch(f"/v1/keys/{key.id}", listed))

    def test_a_wrong_limit_is_refused(self):
        self.expect(self.root.patch(self.path, {"scopes": [{"name": "a:b"}]}))
        many = {f"k{number}": ["a:b"] for number in range(33)}
        lists = ([], "a:b", ["a"], [None], ["a:typo"], {})
        for wrong in (["a:b"], many, {"a/b": ["a:b"]}, *({"agent": one} for one in lists)):
            self.problem(self.root.patch(self.path, {"resourceScopes": wrong}), 400)
        patch = {"resourceScopes": {"workspace": ["keys:read"]}}
        self.assertEqual(
            self.root.patch("/v1/workspaces/system", patch).json["rule"], "workspace_reserved"
        )

    def test_the_flag_changes_only_the_kinds_that_it_names(self):
        self.limit()
        flags = ("--resource-scopes", "b=b:y,b:x", "--resource-scopes", "c=*", "-o", "json")
        shown = json.loads(self.command("workspaces", "update", self.home, *flags))
        self.assertEqual(shown["resourceScopes"], {"agent": LIMIT, "b": ["b:x", "b:y"], "c": ["*"]})

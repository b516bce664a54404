"""A plan's scopes cap those of the keys on it, and of the keys of its accounts and customers."""

from typing import Any

from authority.test_portal_limits import Customer
from harness.derived import DERIVING, ask_for_token, claims_of, derive, post_form
from harness.program import eventually
from limits.test_customers import CustomerCase

BASIC = ["basic:*"]
PREMIUM = ["premium:read"]


class PlanScopes(CustomerCase):
    def setUp(self) -> None:
        self.home = self.workspace(emptyScopes="all", requireCustomer=False, **DERIVING)
        self.path = f"/v1/workspaces/{self.home}"
        for plan in ({"slug": "free", "scopes": BASIC}, {"slug": "pro"}):
            self.expect(self.root.post(f"{self.path}/plans", {"name": "A plan"} | plan), 201)
        self.expect(self.root.put(f"{self.path}/customers/ada", {"plan": "pro"}), 201)

    def change(self, path: str, **patch: Any) -> int:
        answer = self.root.patch(f"{self.path}/{path}", patch)
        self.expect(answer)
        return int(answer.seq)

    def test_a_downgrade_withdraws_a_feature_and_an_upgrade_returns_it(self) -> None:
        team = {"name": "team", "environment": "live", "plan": "pro"}
        account = self.expect(self.root.post(f"{self.path}/accounts", team), 201)
        homes = ({"owner": "ada"}, {"plan": "pro"}, {"account": account["id"]})
        keys = [self.key(self.home, scopes=[], **one) for one in homes]
        tokens = [token for key in keys for token in (key.token, derive(self.anonymous, key))]
        other = self.key(self.home, scopes=[])
        self.change("plans/pro", scopes=BASIC)
        for then in (lambda: None, self.restart):
            then()
            for token in tokens:
                self.assertEqual(self.verify(token, durable=True)["scopes"], BASIC)
                self.assertEqual(self.code(token, scopes=PREMIUM), "insufficient_scope")
                self.assertEqual(self.code(other.token, scopes=PREMIUM), "valid")
        self.change("plans/pro", scopes=None)
        self.assertEqual({self.code(token, scopes=PREMIUM) for token in tokens}, {"valid"})
        self.change("customers/ada", nextPlan="free")
        self.assertEqual(self.code(keys[0].token, scopes=PREMIUM), "valid")
        self.clock.move(32 * 86_400)
        self.assertEqual(self.code(keys[0].token, scopes=PREMIUM), "insufficient_scope")

    def test_answers_and_the_portal_show_only_what_is_left(self) -> None:
        held, left = ["basic:read", *PREMIUM], ["basic:read"]
        key = self.key(self.home, owner="ada", scopes=held)
        self.change("customers/ada", plan="free")
        holder = self.server.client(key.token)
        self.assertEqual(holder.get("/v1/me").json["scopes"], left)
        self.assertEqual([holder.get(f"/v1/authorize/{self.home}").header("X-Key-Scopes")], left)
        introspected = post_form(self.root, "/v1/introspect", {"token": key.token})
        self.assertEqual([introspected.json["scope"]], left)
        self.assertEqual([claims_of(derive(self.anonymous, key))["scope"]], left)
        refused = ask_for_token(self.anonymous, key, scope="premium:read")
        self.assertEqual(refused.json["error"], "invalid_scope")
        self.assertEqual(self.document(key.id)["scopes"], held)
        self.expect(self.root.patch(self.path, {"scopes": [{"name": one} for one in held]}))
        self.expect(self.root.patch(self.path, {"defaultPlan": "free"}))
        portal = Customer(self, self.home, "ada")
        for one in (portal, Customer(self, self.home, "guest")):
            session = self.expect(one.request("GET", "/session"))
            offered = [scope["name"] for scope in session["scopes"]]
            self.assertEqual((offered, session["fullAccess"]), (left, False))
        (listed,) = self.expect(portal.request("GET", f"/workspaces/{self.home}/keys"))["items"]
        self.assertEqual(listed["limitedTo"], left)
        self.blames(self.root.patch(f"{self.path}/plans/pro", {"scopes": ["a:typo"]}), "/scopes")

    def test_no_scope_left_is_never_full_access(self) -> None:
        token = self.key(self.home, owner="ada", scopes=[]).token
        self.change("plans/pro", scopes=[])
        self.assertEqual(self.code(token), "insufficient_scope")
        self.expect(self.root.patch(self.path, {"emptyScopes": "none"}))
        self.assertEqual(self.verify(token)["scopes"], [])

    def test_deleting_a_plan_does_not_lift_its_cap_in_the_portal(self) -> None:
        portal = Customer(self, self.home, "guest")
        self.expect(portal.act(self.key(self.home, owner="guest", plan="free").id, "revoke"))
        self.expect(self.root.delete(f"{self.path}/plans/free"), 204)
        self.conflict(portal.try_to_create(), "adoption_required")

    def test_imports_and_counts_do_not_call_it_full_access(self) -> None:
        homes: list[dict[str, Any]] = [
            {"owner": "ada"},
            {"plan": "free"},
            {"owner": "bob", "customer": {"plan": "free"}},
        ]
        item = {"name": "old", "environment": "live", "scopes": []}
        items = [item | home | {"digest": f"sha256:{i + 1:064}"} for i, home in enumerate(homes)]
        made = self.expect(self.root.post(f"{self.path}/keys:import", {"items": items}), 201)
        counts = self.expect(self.root.get(f"{self.path}/keys?counts=true"))["counts"]
        listed = [one["id"] for one in self.items(f"{self.path}/keys?fullAccess=true")]
        self.assertEqual((counts["fullAccess"], listed), (1, [made["items"][0]["id"]]))
        self.assertEqual([one.get("fullAccess") for one in made["items"]], [True, None, None])

    def test_an_upgrade_resolves_the_refusals(self) -> None:
        key = self.key(self.home, owner="ada", scopes=["*"])
        self.change("customers/ada", plan="free")
        self.clock.move(120)
        self.assertEqual(self.code(key.token, scopes=PREMIUM), "insufficient_scope")
        path = f"{self.path}/usage:refusals?owner=ada"
        (before,) = eventually(lambda: self.root.get(path).json["causes"])
        self.clock.move(120)
        self.change("customers/ada", plan="pro")
        (after,) = self.expect(self.root.get(path))["causes"]
        seen = [(one["values"], one["resolved"]) for one in (before, after)]
        self.assertEqual(seen, [(PREMIUM, False), (PREMIUM, True)])
        self.assertEqual((before["by"], after["by"]), ("plan", "plan"))

    def test_explanations_access_and_lists_follow_it_through_time(self) -> None:
        member = self.key(self.home, owner="ada", scopes=["*"])
        single = self.key(self.home, plan="pro", scopes=["*"])
        both = {member.id, single.id}
        moments: list[tuple[int, set[str], str]] = [(single.document["seq"], both, "")]
        for path, patch, able, plan in (
            ("plans/pro", {"scopes": BASIC}, set(), "pro"),
            ("plans/pro", {"scopes": None}, both, ""),
            ("customers/ada", {"plan": "free"}, {single.id}, "free"),
            ("plans/free", {"scopes": ["*"]}, both, ""),
        ):
            self.clock.move(60)
            moments.append((self.change(path, **patch), able, plan))
        self.clock.move(60)
        access = f"/v1/access?workspace={self.home}"
        for seq, able, plan in moments:
            query = f"scope=premium:read&asOf={seq}"
            self.assertEqual({one["keyId"] for one in self.items(f"{access}&{query}")}, able)
            self.assertEqual({one["id"] for one in self.items(f"{self.path}/keys?{query}")}, able)
            left = {
                one["keyId"]: one.get("limitedTo") for one in self.items(f"{access}&asOf={seq}")
            }
            for key in both:
                self.assertEqual(left[key], None if key in able else BASIC)
                explained = self.document(key, f"/explanation?scopes=premium:read&at={seq}")
                self.assertEqual(explained["code"] == "valid", key in able)
                failed = [one for one in explained["rules"] if one["result"] == "failed"]
                cited = [(one["plan"], one["event"]["seq"]) for one in failed]
                self.assertEqual(cited, [] if key in able else [(plan, seq)])
        periods = self.items(f"{access}&scope=premium:read&since={member.document['createdAt']}")
        self.assertCountEqual([one["keyId"] for one in periods], 3 * [member.id] + 2 * [single.id])

"""Every key of a customer's owner is theirs, however it came about; closing; adoption."""

import json
import shutil

from audit.auditor import run_script
from harness.budget import budget
from harness.cases import Key, numbers
from harness.program import eventually, in_threads
from harness.terminal import TerminalCase

from limits.limit_cases import LimitSteps, once, quota, rate


class MembershipCase(LimitSteps, TerminalCase):
    def setUp(self):
        self.home = self.workspace(requireCustomer=False)
        self.path = f"/v1/workspaces/{self.home}"
        for slug, limit in (("free", 100), ("pro", 1000)):
            plan = {"slug": slug, "quota": quota(limit, "month")}
            self.expect(self.root.post(f"{self.path}/plans", plan), 201)

    def put(self, owner, **fields):
        return self.root.put(f"{self.path}/customers/{owner}", fields)

    def sign_up(self, owner, **fields):
        made = self.expect(self.put(owner, **fields), 201)
        return Key(made["id"], None, made)

    def customer(self, owner):
        return self.expect(self.root.get(f"{self.path}/customers/{owner}"))

    def left(self, owner):
        return self.customer(owner)["limits"]["quota"]["remaining"]

    def owned(self, owner, **fields):
        return self.key(self.home, owner=owner, **fields)

    def account_of(self, key):
        return self.document(key.id).get("account")

    def import_all(self, items, **named):
        new = {"name": "imported", "environment": "live", "scopes": []}
        items = [new | {"digest": f"sha256:{next(numbers) + 10**9:064x}"} | one for one in items]
        return self.root.post(f"{self.path}/keys:import", {"items": items}, **named)

    def adopt(self, **body):
        page = self.expect(self.root.post(f"{self.path}/customers:adopt", body))
        return {item["owner"]: item for item in page["items"]}

    def prove(self, *ids):
        vkey = self.root.get("/v1/ledger/key").body.decode().strip()
        for one in ids:
            file = self.server.directory / f"{one}.json"
            self.cli("audit", "prove", one, "--key", vkey, "--to", file)
            result = run_script("--key", vkey, file)
            self.assertEqual(result.returncode, 0, result)


class Membership(MembershipCase):
    def test_an_adoption_bills_earlier_use_and_a_sign_up_does_not(self):
        for owner in ("ann", "bob"):
            self.charge(self.owned(owner), 30)
        self.sign_up("ann")
        self.adopt()
        items = self.expect(self.root.get(f"{self.path}/statements?period=current"))["items"]
        self.assertEqual({one["owner"]: one["cost"] for one in items}, {"ann": 0, "bob": 30})

    def test_a_key_that_names_its_customers_plan_follows_an_upgrade(self):
        self.sign_up("ann", plan="free")
        same = self.owned("ann", plan="free")
        self.expect(self.put("ann", plan="pro"))
        self.spend(same, 500)
        self.assertEqual(
            self.code(self.owned("ann", plan="free").token, cost=101), "quota_exceeded"
        )

    def test_older_newer_and_imported_keys_share_the_plan(self):
        older = self.owned("ann", quota=quota(70))
        ann = self.sign_up("ann", plan="free")
        newer, nameless = self.owned(" a\u200bnn "), self.key(self.home, account=ann.id)
        self.assertEqual(nameless.document["owner"], "ann")
        self.assertEqual(self.imported(owner="ann")["account"], ann.id)
        self.assertEqual(self.denial(older, cost=71), ("quota_exceeded", "quota"))
        self.spend(older, 60)
        self.crash()
        for key in (newer, nameless, self.owned("ann")):
            self.assertEqual(self.denial(key, cost=41), ("quota_exceeded", "account-quota"))
        self.assertIsNone(self.account_of(self.key(self.workspace(), owner="ann")))

    def test_only_the_owner_moves_a_key(self):
        ann, bob, plain = self.sign_up("ann"), self.sign_up("bob"), self.account()
        key = self.owned("ann")
        for account in (None, bob.id, plain.id):
            self.conflict(self.try_patch(key, account=account), "customer_mismatch")
        for create in (self.try_key, self.try_import):
            self.conflict(create(owner="ann", account=plain.id), "customer_mismatch")
            self.conflict(create(owner="eve", account=ann.id), "customer_mismatch")
            for field in ("customerSince", "closedAt"):
                self.problem(create(**{field: "2099-01-01T00:00:00Z"}), 400)
                self.problem(self.try_patch(plain, **{field: "2099-01-01T00:00:00Z"}), 400)
        second = {"name": "second", "environment": "live", "owner": "ann"}
        self.conflict(self.root.post(f"{self.path}/accounts", second), "customer_exists")
        self.conflict(self.try_patch(plain, owner="ann"), "customer_exists")
        self.conflict(self.try_patch(ann, owner="eve"), "owner_fixed")
        self.problem(self.try_patch(ann, customerSince=None), 400)
        self.patch(ann, **self.document(ann.id) | {"name": "sent back"})
        for owner, account in (("bob", bob.id), ("eve", None), ("ann", ann.id), (None, None)):
            self.assertEqual(self.patch(key, owner=owner).get("account"), account)
        self.patch(key, account=plain.id)
        self.act(plain.id, "suspend")
        self.assertEqual(self.patch(key, owner="ann")["status"], "suspended")

    def test_the_default_plan_signs_up_new_owners_once(self):
        self.owned("old")
        self.blames(self.root.patch(self.path, {"defaultPlan": "gold"}), "/defaultPlan")
        self.cli("workspaces", "update", self.home, "--default-plan", "free")
        self.conflict(self.root.delete(f"{self.path}/plans/free"), "plan_is_default")
        body = {"name": "k", "environment": "live", "scopes": [], "owner": "ann"}

        def create(_):
            client = self.server.client(self.server.root_token)
            return client.post(f"{self.path}/keys", body).json["key"]["account"]

        self.assertEqual(set(in_threads(8, create)), {self.customer("ann")["id"]})
        items = [{"owner": "bob", "quota": quota(9), "remaining": 4}, {"owner": "bob"}]
        first, again = (
            self.root.post(f"{self.path}/keys", body | {"owner": "cy"}, headers=once("k")).json
            for _ in range(2)
        )
        self.assertEqual(first["key"]["id"], again["key"]["id"])
        ids = [item["id"] for item in self.expect(self.import_all(items), 201)["items"]]
        self.assertEqual(
            {self.document(one)["account"] for one in ids}, {self.customer("bob")["id"]}
        )
        self.prove(ids[0])
        split = [{"owner": "dee", "account": self.account().id}, {"owner": "dee"}]
        self.conflict(self.import_all(split), "customer_mismatch")
        self.assertEqual(self.sign_up("eve").document["plan"], "free")
        self.assertIsNone(self.account_of(self.owned("old")))
        self.assertIsNone(self.account_of(self.key(self.home)))
        self.act(self.customer("ann")["id"], "close")
        self.restart()
        self.conflict(self.try_key(owner="ann"), "account_closed")
        self.assertIsNotNone(self.account_of(self.owned("fay")))

    def test_a_workspace_can_require_customers(self):
        old = self.owned("old")
        self.cli("workspaces", "update", self.home, "--require-customer", "true")
        self.sign_up("ann")
        key = self.owned("ann")
        for owner in ("eve", "old", None):
            self.conflict(self.try_key(owner=owner), "customer_required")
            self.conflict(self.try_import(owner=owner), "customer_required")
            self.conflict(self.try_patch(key, owner=owner), "customer_required")
        self.patch(old, name="still works")

    def test_closing_frees_the_plan_and_reopening_refills_nothing(self):
        ann, plain = self.sign_up("ann", plan="free"), self.account(plan="free")
        keys = [self.owned("ann"), self.key(self.home, account=plain.id)]
        self.spend(keys[0], 30)
        self.conflict(self.root.post(f"/v1/keys/{keys[0].id}:close", {}), "not_an_account")
        for account, key in zip((ann, plain), keys, strict=True):
            self.assertEqual(self.act(account.id, "close"), self.act(account.id, "close"))
            self.assertEqual(self.document(key.id)["status"], "revoked")
            self.conflict(self.try_key(account=account.id), "account_closed")
            self.conflict(self.try_patch(account, plan="pro"), "account_closed")
        self.expect(self.root.delete(f"{self.path}/plans/free"), 204)
        self.blames(self.put("ann"), "/plan")
        self.assertEqual(self.expect(self.put("ann", plan="pro"))["id"], ann.id)
        self.assertEqual(self.left("ann"), 970)
        self.prove(ann.id)

    def test_an_erasure_closes_a_customer_and_frees_plans(self):
        key, plain = self.owned("zed@example.com"), self.account(plan="pro")
        zed = self.sign_up("zed@example.com", plan="pro", name="Zed")
        for whom in ({"owner": "zed@example.com"}, {"account": plain.id}):
            self.expect(self.root.post("/v1/erasures", whom | {"keys": "revoke"}), 202)
        self.assertIn("closedAt", self.document(zed.id))
        eventually(lambda: "zed@" not in json.dumps([self.history(zed.id), self.history(key.id)]))
        self.expect(self.root.delete(f"{self.path}/plans/pro"), 204)
        again = self.sign_up("zed@example.com")
        self.assertNotEqual(again.id, zed.id)
        self.rebuild()
        self.assertEqual(self.account_of(self.owned("zed@example.com")), again.id)

    def test_an_erasure_does_not_count_a_closed_customer_as_a_revoked_key(self):
        for owner, keys in (("una@example.com", 2), ("vic@example.com", 0)):
            customer = self.sign_up(owner, plan="pro")
            for _ in range(keys):
                self.owned(owner)
            erased = self.one("erase", "--owner", owner, "--revoke")
            self.assertIn("closedAt", self.document(customer.id))
            self.assertEqual((erased["accounts"], erased["revoked"]), (1, keys))
            self.assertEqual(self.root.get(f"/v1/erasures/{erased['seq']}").json["revoked"], keys)

    def test_apply_creates_a_workspace_with_its_default_plan(self):
        file = self.server.directory / "shop.json"
        shop = {"slug": "shop", "name": "Shop", "prefix": "sh", "requireCustomer": True}
        shop["environments"] = [{"name": "live", "tag": "live"}]

        def apply(default, plan, *flags, **named):
            plans = [{"workspace": "shop", "slug": plan}]
            file.write_text(
                json.dumps({"workspaces": [shop | {"defaultPlan": default}], "plans": plans})
            )
            return self.cli("apply", "--file", file, *flags, **named)

        self.assertIn("nothing was applied", apply("typo", "free", status=2).stderr)
        for plan in ("free", "trial"):
            apply(plan, plan)
            apply(plan, plan, "--dry-run")
            self.assertEqual(self.root.get("/v1/workspaces/shop").json["defaultPlan"], plan)
        pruning = apply("trial", "free", "--prune", "--dry-run", status=5)
        self.assertIn("it is the default plan", pruning.stderr)


class Adoption(MembershipCase):
    def test_balances_stay_and_an_upgrade_reaches_the_keys(self):
        own, unowned = self.account(owner="own", plan="free"), self.account(plan="free")
        keys = {
            "own": self.key(self.home, account=own.id, plan="free"),
            "unowned": self.owned("unowned", account=unowned.id),
            "empty": self.owned("empty", account=self.account(owner="empty").id, plan="free"),
            "plan": self.owned("plan", plan="free", billingAnchor="2026-03-17"),
            "quota": self.owned("quota", quota=quota(100), rateLimit=rate(50)),
        }
        for owner, key in keys.items():
            self.spend(key, 30)
            self.credit({"own": own, "unowned": unowned}.get(owner, key), 5)
        preview = self.adopt(dryRun=True)
        self.assertEqual(self.root.get(f"{self.path}/customers").json["items"], [])
        self.assertEqual(self.adopt(), preview)
        self.assertEqual({one["result"] for one in self.adopt().values()}, {"already_customer"})
        self.prove(self.customer("empty")["id"], self.customer("plan")["id"])
        self.rebuild()
        self.assertEqual(self.customer("plan")["billingAnchor"], "2026-03-17")
        for owner, key in keys.items():
            with self.subTest(owner):
                self.assertEqual((preview[owner]["remaining"], self.left(owner)), (75, 75))
                bills = self.expect(self.root.get(f"{self.path}/customers/{owner}/statements"))
                self.assertEqual([bill["cost"] for bill in bills["items"]], [30])
                self.expect(self.put(owner, plan="pro"))
                self.spend(key, 975)
                self.assertEqual(self.code(key.token), "quota_exceeded")

    def test_setting_a_plan_upgrades_an_owner_in_one_step(self):
        keys = {
            "own": self.owned("own", account=self.account(owner="own", plan="free").id),
            "plan": self.owned("plan", plan="free"),
            "quota": self.owned("quota", account=self.account(quota=quota(100, "month")).id),
        }
        for owner, key in keys.items():
            self.spend(key, 30)
            self.sign_up(owner, plan="pro", billingAnchor="2026-03-17T10:00:00Z")
            self.assertEqual(self.left(owner), 970, owner)
            self.spend(key, 970)

    def test_a_first_plan_leaves_the_limits_that_were_stated(self):
        for owner in ("named", "changed"):
            self.owned(owner, quota=quota(100, "month"))
        self.adopt()
        self.sign_up("new", quota=quota(70, "month"))
        self.expect(self.put("changed", quota={"limit": 70}))
        self.expect(self.put("named", plan="pro", quota={"limit": 100}))
        for owner, limit in (("named", 100), ("changed", 70), ("new", 70)):
            self.expect(self.put(owner, plan="pro"))
            self.assertEqual(self.left(owner), limit, owner)

    def slow_down(self):
        live = {"name": "live", "tag": "live", "rateLimit": rate(10)}
        self.expect(self.root.patch(self.path, {"environments": [live]}))
        fast = {"slug": "fast", "rateLimit": rate(80)}
        self.expect(self.root.post(f"{self.path}/plans", fast), 201)

    def test_a_rate_limit_above_the_environment_follows_upgrades(self):
        self.slow_down()
        each = {"slug": "each", "keyRateLimit": rate(90)}
        self.expect(self.root.post(f"{self.path}/plans", each), 201)
        key = self.owned("ann", rateLimit=rate(50))
        self.assertEqual(self.adopt()["ann"]["warnings"], ["keys_keep_limits"])
        slow = self.owned("ann", rateLimit=rate(20))
        for plan, limit in ((None, 50), ("fast", 80), ("each", 90)):
            self.expect(self.put("ann", plan=plan))
            self.assertEqual(self.verify(key.token)["rateLimit"]["limit"], limit)
            self.assertEqual(self.verify(slow.token)["rateLimit"]["limit"], 20)

    def test_the_preview_names_what_new_portal_keys_lose(self):
        self.owned("ips_not_inherited", allowedIps=["192.0.2.0/24"])
        self.owned("origins_not_inherited", allowedOrigins=["https://example.com"])
        self.owned("portal_unblocked")
        for owner in ("portal_unblocked", "suspended"):
            self.act(self.owned(owner).id, "suspend")
        preview = self.adopt(dryRun=True)
        self.assertNotIn("warnings", preview.pop("suspended"))
        self.assertEqual(len(preview), 3)
        for owner, item in preview.items():
            self.assertEqual(item["warnings"], [owner])

    def test_suspensions_and_debts_stay(self):
        self.act(self.account(owner="ann").id, "suspend")
        outside = self.owned("ann")
        self.act(self.owned("bob").id, "suspend")
        self.charge(self.owned("cy", plan="free"), 120)
        self.act(self.owned("gone").id, "revoke")
        self.assertEqual(self.adopt()["gone"]["result"], "no_keys")
        self.assertEqual(self.code(outside.token), "suspended")
        self.assertEqual(self.code(self.owned("bob").token), "suspended")
        self.assertEqual(self.left("cy"), -20)

    def test_each_ambiguous_owner_is_named_and_has_a_way_out(self):
        accounts = [self.account(owner="several_accounts") for _ in range(2)]
        shared = self.account()
        self.owned("account_shared", account=shared.id)
        stranger = self.key(self.home, account=shared.id)
        small, _ = (self.owned("limits_differ", plan=plan) for plan in ("free", "pro"))
        for _ in range(2):
            self.spend(self.owned("limits_separate", plan="free"), 20)
        self.owned("keys_expire", expiresAt="2099-01-01T00:00:00Z")
        command = ("customers", "adopt", "--workspace", self.home)
        items = self.many(*command, status=5)
        self.assertEqual([one["rule"] for one in items], [one["owner"] for one in items])
        self.assertEqual(len(items), 5)
        self.conflict(self.put("several_accounts", plan="pro"), "several_accounts")
        self.conflict(self.put("limits_differ"), "limits_differ")
        self.act(accounts[0].id, "close")
        self.patch(stranger, account=None)
        self.sign_up("limits_differ", plan="pro")
        self.assertEqual(self.document(small.id)["plan"], "free")
        done = self.cli(*command, "--merge-limits", "--ignore-expiry")
        self.assertIn("4 owners adopted", done.stderr)
        self.assertEqual(self.left("limits_separate"), 60)

    def test_pages_cover_each_owner_once(self):
        owners = [f"owner-{i}" for i in range(250)]
        self.expect(self.import_all([{"owner": one} for one in owners * 2]), 201)
        adopted, cursor = [], ""
        while cursor is not None:
            path = f"{self.path}/customers:adopt?limit=120&cursor={cursor}"
            page = self.expect(self.root.post(path, {}))
            adopted += [(item["owner"], item["keys"]) for item in page["items"]]
            cursor = page["nextCursor"]
        self.assertEqual(adopted, [(owner, 2) for owner in owners])

    def test_a_malformed_or_foreign_request_adopts_nobody(self):
        self.owned("ann")
        path = f"{self.path}/customers:adopt"
        for field in ("dryRun", "owners", "mergeLimits", "ignoreExpiry", "dryrun"):
            for value in (None, "true", 1, [], [""], [" "], [7], {}):
                self.problem(self.root.post(path, {field: value}), 400)
        for query in ("dryRun=true", "cursor=x", "limit=0"):
            self.problem(self.root.post(f"{path}?{query}", {}), 400)
        elsewhere = {"kind": "workspace", "id": self.workspace()}
        for admin in (self.admin(["keys:read"]), self.admin(["*"], resource=elsewhere)):
            self.problem(self.server.client(admin.token).post(path, {}), 403)
        self.problem(self.root.post("/v1/workspaces/system/customers:adopt", {}), 409)
        twice = self.expect(self.root.post(path, {"owners": ["ann", "ann "]}))["items"]
        self.assertEqual([one["result"] for one in twice], ["adopted", "already_customer"])


class ManyKeys(MembershipCase):
    def test_more_keys_than_fit_one_command_join_and_are_revoked(self):
        for _ in range(budget(1, 5)):
            self.expect(self.import_all([{"owner": "big"}] * 10_000), 201)
        last = self.owned("big")
        path = f"{self.path}/customers/big"
        made = self.expect(self.root.put(path, {"plan": "free"}, headers=once("put")), 201)
        self.assertEqual(self.account_of(last), made["id"])
        closed = self.expect(self.root.post(f"{path}:close", {}, headers=once("close")))
        self.assertEqual(closed["status"], "closed")
        self.assertEqual(self.root.get(f"{self.path}/keys?status=active").json["items"], [])


class Restore(MembershipCase):
    def test_compare_closes_again_and_names_a_lost_adoption(self):
        ann, bob = self.sign_up("ann"), self.account(owner="bob")
        key = self.owned("ann")
        self.owned("bob")
        old, lost = self.server.directory / "old", self.server.directory / "lost"
        self.server.stop()
        shutil.copytree(self.server.data, old)
        self.server.start()
        self.connect()
        self.act(ann.id, "close")
        self.adopt()
        self.expect(self.root.patch(self.path, {"requireCustomer": True}))
        self.server.stop()
        self.server.data.rename(lost)
        old.rename(self.server.data)
        self.server.start()
        self.connect()
        command = ("keys", "compare", "--with", lost, "--revoke", "--yes")
        self.assertIn(f"{bob.id}: customerSince", self.cli(*command, status=5).stderr)
        self.assertEqual(self.customer("ann")["status"], "closed")
        self.assertEqual(self.code(key.token), "revoked")
        self.conflict(self.try_key(owner="eve"), "customer_required")
        self.adopt()
        self.cli(*command)

"""Plans: their routes, the limits in force, their history, and who can use them."""

import json

from audit.auditor import run_script
from harness.moved_clock import DAY
from harness.program import eventually, run_program
from notices.webhook_case import WebhookCase

from limits.limit_cases import LimitCase, once, quota, rate


class PlanCase(LimitCase):
    @property
    def plans(self):
        return f"/v1/workspaces/{self.home}/plans"

    def plan(self, slug="pro", **fields):
        return self.expect(self.root.post(self.plans, {"slug": slug} | fields), 201)

    def revise(self, slug="pro", **fields):
        return self.expect(self.root.patch(f"{self.plans}/{slug}", fields))

    def quota_of(self, key, query=""):
        return self.document(key.id, query)["limits"]["quota"]

    def items(self, path):
        return self.expect(self.root.get(f"/v1/workspaces/{self.home}/{path}"))["items"]


class Plans(PlanCase):
    def test_a_patch_is_merged_conditional_and_repeatable(self):
        made, path = self.plan(quota=quota(10, "month", anchor=17)), f"{self.plans}/pro"
        self.assertEqual(self.expect(self.root.patch(path, made)), made)
        raised = self.expect(self.root.patch(path, {"quota": {"limit": 20}}, headers=once("a")))
        self.assertEqual(raised["quota"], made["quota"] | {"limit": 20})
        self.assertEqual(self.revise(quota={"window": "1h"})["quota"], quota(20, "1h"))
        again = self.root.patch(path, {"quota": {"limit": 20}}, headers=once("a"))
        self.assertEqual(self.expect(again), raised)
        self.problem(self.root.patch(path, made), 412)
        self.problem(self.root.delete(path, headers={"If-Match": '"1"'}), 412)
        self.expect(self.root.patch(path, {"name": "Pro"}, headers={"If-Match": '"1", "3"'}))
        self.assertEqual(self.items(f"plans?asOf={made['seq']}")[0]["quota"], made["quota"])
        self.assertEqual(self.items(f"plans?asOf={made['seq'] - 1}"), [])

    def test_similar_slugs_are_different_plans(self):
        slugs = ["a" * length for length in (1, 2, 3, 4, 7, 8, 16, 17, 64)]
        slugs += [f"{'a' * length}b{'a' * length}" for length in (1, 3, 7, 8, 31)]
        for limit, slug in enumerate(slugs, 1):
            self.plan(slug, quota=quota(limit))
        for limit, slug in enumerate(slugs, 1):
            self.assertEqual(self.spend(self.key(self.home, plan=slug))["quota"]["limit"], limit)
        self.blames(self.try_key(plan="aaaaaaaacaaaaaaaa"), "/plan")

    def test_mistakes_name_their_field(self):
        self.plan()
        self.conflict(self.root.post(self.plans, {"slug": "pro"}), "plan_exists")
        self.blames(self.root.post(self.plans, {"slug": "Pro"}), "/slug")
        for name, value in (("slug", "other"), ("price", None), ("quota", 5), ("name", "")):
            self.blames(self.root.patch(f"{self.plans}/pro", {name: value}), f"/{name}")
        self.blames(self.try_key(self.workspace(), plan="pro"), "/plan")
        self.blames(self.try_import(plan="other"), "/items/0/plan")
        for date in ("2026-02-30", 17, "", "0000-01-01"):
            self.blames(self.try_key(plan="pro", billingAnchor=date), "/billingAnchor")

    def test_a_limit_is_the_keys_else_the_plans_else_the_environments(self):
        live = {"name": "live", "tag": "live", "rateLimit": rate(30)}
        self.home = self.workspace(environments=[live])
        self.plan(rateLimit=rate(20), quota=quota(5))
        key, plain = self.key(self.home, plan="pro", rateLimit=rate(10)), self.key(self.home)
        limits = key.document["limits"]
        self.assertEqual((limits["rateLimitFrom"], limits["quotaFrom"]), ("key", "plan"))
        self.assertEqual(self.patch(key, **key.document), key.document)
        self.assertIsNone(key.document["quota"])
        self.assertEqual(self.spend(key)["rateLimit"]["limit"], 10)
        self.assertIsNone(self.spend(plain)["quota"])
        self.patch(key, rateLimit=None)
        self.assertEqual(self.spend(key)["rateLimit"]["limit"], 20)
        self.revise(rateLimit=None)
        self.assertEqual(self.spend(key)["rateLimit"]["remaining"], 27)
        own = self.expect(self.server.client(key.token).get("/v1/me"))
        self.assertEqual(own["quota"]["remaining"], 2)
        self.assertEqual(self.imported(plan="pro", remaining=4)["limits"]["quota"]["remaining"], 4)

    def test_a_plan_in_use_cannot_be_deleted(self):
        self.plan(quota=quota(1))
        key, account = self.key(self.home, plan="pro"), self.account(plan="pro")
        member, path = self.key(self.home, account=account.id), f"{self.plans}/pro"
        self.spend(key)
        self.spend(member)
        self.assertEqual(self.denial(member), ("quota_exceeded", "account-quota"))
        self.restart()
        self.assertEqual(self.items("plans")[0]["usedBy"], {"keys": 1, "accounts": 1})
        self.assertEqual([one["id"] for one in self.items("keys?plan=pro")], [key.id])
        self.act(key.id, "revoke")
        self.conflict(self.root.delete(path), "plan_in_use")
        left = self.patch(account, plan=None)["seq"]
        self.assertEqual(self.items("accounts?plan=pro"), [])
        self.assertEqual(len(self.items(f"accounts?plan=pro&asOf={left - 1}")), 1)
        self.expect(self.root.delete(path), 204)
        for answer in (self.root.get(path), self.root.patch(path, {}), self.root.delete(path)):
            self.problem(answer, 404)
        self.blames(self.try_key(plan="pro"), "/plan")
        self.assertEqual(self.plan()["revision"], 3)
        actions = [event["data"]["action"] for event in self.items("plans/pro/events")]
        self.assertEqual(actions, ["created", "deleted", "created"])

    def test_administrators_gain_nothing(self):
        self.plan()
        system = self.root.post("/v1/workspaces/system/plans", {"slug": "pro"})
        self.conflict(system, "workspace_reserved")
        support = self.admin(["keys:read", "keys:write"])
        self.blames(self.try_patch(support, plan="pro"), "/plan")
        elsewhere = self.admin(["*"], resource={"kind": "workspace", "id": self.workspace()})
        for admin, reading in ((support, 200), (elsewhere, 403)):
            client, path = self.server.client(admin.token), f"{self.plans}/pro"
            self.expect(client.get(path), reading)
            self.problem(client.get(f"{path}/events"), 403)
            self.problem(client.post(self.plans, {"slug": "other"}), 403)
            self.problem(client.patch(path, {"quota": None}), 403)
            self.problem(client.delete(path), 403)

    def test_an_explanation_cites_the_event_that_set_the_limit(self):
        self.plan(quota=quota(5), rateLimit=rate(9))
        key = self.key(self.home, plan="pro")
        self.spend(key, 3)
        lowered = self.revise(quota=quota(3))["seq"]
        renamed = self.revise(name="Pro")["seq"]
        self.revise(quota=quota(50))
        told = self.document(key.id, f"/explanation?at={renamed}")
        by_rate, by_quota = told["rules"][-2:]
        self.assertEqual(told["code"], "quota_exceeded")
        self.assertEqual((by_quota["quota"], by_quota["event"]["seq"]), (quota(3), lowered))
        self.assertEqual((by_rate["rateLimit"], by_rate["plan"]), (rate(9), "pro"))


class Windows(PlanCase):
    def test_changes_keep_what_was_used_and_the_past_stays_as_it_was(self):
        self.plan(quota=quota(100, "month"))
        self.plan("yearly", quota=quota(1000, "year"))
        self.key(self.home, plan="pro")
        key = self.key(self.home, plan="pro", billingAnchor="2024-03-17")  # a Sunday
        past = {}

        def holds(answer, remaining, resets):
            shown = past[answer["seq"]] = self.quota_of(key)
            self.assertEqual((shown["remaining"], shown["resetsAt"][:13]), (remaining, resets))
            self.spend(key, 10)

        holds(key.document, 100, "2025-09-17T00")
        holds(self.revise(quota={"limit": 200}), 190, "2025-09-17T00")
        holds(self.revise(quota={"anchor": 3}), 180, "2025-09-17T00")
        holds(self.revise(quota={"window": "week"}), 170, "2025-09-14T00")
        holds(self.revise(quota={"timeZone": "Europe/Madrid"}), 160, "2025-09-13T22")
        holds(self.revise(quota={"window": "1d"}), 150, "2025-09-10T00")
        self.assertEqual(self.life(key.id), ["KeyCreated"])
        self.clock.move(DAY)
        holds(self.revise(quota={"window": "month"}), 200, "2025-09-17T00")
        holds(self.patch(key, plan="yearly"), 990, "2026-03-17T00")
        holds(self.patch(key, billingAnchor=None), 980, "2026-01-01T00")
        holds(self.patch(key, quota=quota(50, "day")), 20, "2025-09-11T00")
        holds(self.patch(key, quota=None), 960, "2026-01-01T00")
        self.revise("yearly", quota={"limit": 2000})
        for reopen in (self.crash, self.restart, self.rebuild):
            reopen()
            self.assertEqual(self.remaining(key), 1950)
        for seq, shown in past.items():
            self.assertEqual(self.quota_of(key, f"?asOf={seq}"), shown)
            self.assertEqual(self.items(f"keys?asOf={seq}")[1]["limits"]["quota"], shown)
        unused = [self.items(f"keys?asOf={seq}")[0]["limits"]["planRevision"] for seq in past]
        self.assertEqual(unused[:7], list(range(1, 8)))


class Portal(PlanCase):
    def test_a_customer_chooses_neither_a_plan_nor_a_billing_day(self):
        self.plan()
        path = f"/v1/workspaces/{self.home}"
        opened = self.root.post(f"{path}/portal-sessions", {"owner": "ada"})
        customer = self.server.client(self.expect(opened, 201)["token"])
        for terms in ({"plan": "pro"}, {"billingAnchor": "2024-03-17"}):
            body = {"name": "mine", "environment": "live", "scopes": []} | terms
            self.problem(customer.post(f"/portal/{self.home}{path}/keys", body), 403)


class Notices(WebhookCase, PlanCase):
    def test_a_lower_quota_is_announced_for_the_keys_that_have_reached_it(self):
        self.webhook(types=["api_key.quota_reached"])
        self.plan(quota=quota(100, "month"))
        light, heavy = (self.key(self.home, plan="pro") for _ in range(2))
        self.spend(light, 1)
        self.spend(heavy, 80)
        self.receiver.wait_for(1)
        self.revise(quota=quota(90, "1d"))
        data = [message.json["data"] for message in self.receiver.wait_for(2)]
        told = [(one["keyId"], one["limit"]) for one in data]
        self.assertEqual(told, [(heavy.id, 100), (heavy.id, 90)])


class Proofs(PlanCase):
    def proof(self, key, query):
        path = f"/v1/keys/{key.id}/events?proof=true&{query}"
        return eventually(lambda: (got := self.root.get(path)).status == 200 and got.json, 20)

    def report(self, *words):
        environment = self.clock.environment | {
            "KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        result = run_program("audit", "report", *words, "-o", "json", environment=environment)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)

    def verdicts(self, *pages):
        path = self.server.directory / "proof.json"
        path.write_text("\n".join(map(json.dumps, pages)))
        vkey = self.anonymous.get("/v1/ledger/key").body.decode().strip()
        program = run_program("audit", "verify", "--file", path, "--key", vkey)
        return program.returncode, run_script("--key", vkey, path).returncode

    def test_no_event_of_a_keys_plans_can_be_left_out(self):
        for slug in ("free", "pro", "other"):
            self.plan(slug, quota=quota(5))
        key = self.key(self.home, plan="free")
        self.patch(key, plan="pro")
        self.expect(self.root.delete(f"{self.plans}/free"), 204)
        self.restart()  # the next seal starts from the tables
        seq = self.revise(quota=quota(9, "year"), reason="new prices")["seq"]
        first = self.proof(key, f"covers={seq}&limit=1")
        second = self.proof(key, f"cursor={first['nextCursor']}")
        self.assertEqual(self.verdicts(first, second), (0, 0))
        proof = self.proof(key, f"covers={seq}")
        self.assertEqual(self.verdicts(proof), (0, 0))
        one, other = proof["plans"]
        self.assertEqual(self.verdicts(proof | {"plans": [one]}), (6, 6))
        for items in (one["items"][:1], one["items"][1:], other["items"][:1] + one["items"][1:]):
            forged = proof | {"plans": [one | {"items": items}, other]}
            self.assertEqual(self.verdicts(forged), (6, 6))
        reported = self.report("key", key.id)["report"]["proof"]["plans"]
        self.assertIn((seq, "new prices"), [(one["seq"], one["reason"]) for one in reported])
        (listed,) = self.report("inventory", "--workspace", self.home)["items"]
        self.assertEqual((listed["plan"], listed["quota"]["limit"]), ("pro", 9))
        export, data = self.server.directory / "export", ("--data", self.server.data)
        self.server.stop()
        self.addCleanup(self.server.start)
        for result in (
            run_program("audit", "verify", *data),
            run_program("audit", "export", *data, "--format", "tiles", "--to", export),
            run_script(export),
        ):
            self.assertEqual(result.returncode, 0, result.stderr)

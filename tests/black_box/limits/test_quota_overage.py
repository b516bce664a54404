"""The `overage` of a plan's or customer's `quota`: 500 units included, and 80 more for a price."""

from typing import Any

from audit.auditor import run_script
from audit.paged_proof import verifier_key
from checks.test_check_receipts import WITH_RECEIPT, refund
from edges.test_edge_limits import check, drain, send
from edges.test_overdrafts import STALE_FOR, LightEdgeCase
from harness.program import eventually
from harness.terminal import USAGE, TerminalCase

from limits.limit_cases import LimitSteps, listed_limits

Json = dict[str, Any]
QUOTA: Json = {"limit": 500, "window": "year", "overage": 80}


def balance(quota: Json) -> tuple[int, int, int]:
    return quota["remaining"], quota["overageUsed"], quota.get("credits", 0)


class Selling:
    """For a LedgerCase with a workspace, `home`."""

    def subscribe(self: Any, **quota: object) -> Any:
        """Returns a key of the customer ada, whose plan has QUOTA with these changes."""
        self.base = f"/v1/workspaces/{self.home}"
        self.ada = f"{self.base}/customers/ada"
        plan = {"slug": "pro", "quota": QUOTA | quota}
        self.expect(self.root.post(f"{self.base}/plans", plan), 201)
        self.expect(self.root.put(self.ada, {"plan": "pro"}), 201)
        return self.key(self.home, owner="ada")

    def in_force(self: Any, query: str = "") -> Any:
        return self.expect(self.root.get(self.ada + query))["limits"]["quota"]

    def wait_for_bill(self: Any, from_plan: int, overage: int, excess: int = 0) -> None:
        def is_billed() -> bool:
            items = self.root.get(f"{self.ada}/statements").json.get("items", [])
            found = [(one["fromPlan"], one["overage"], one["excess"]) for one in items]
            return found == [(from_plan, overage, excess)]

        eventually(is_billed, 20, f"{from_plan} units from the plan, and {overage} of overage")


class OneServer(Selling, LimitSteps, TerminalCase):
    def setUp(self) -> None:
        self.home = self.workspace()

    def change(self, **fields: object) -> Any:
        return self.expect(self.root.patch(self.ada, fields))

    def test_checks_use_the_overage_and_only_what_lies_beyond_is_a_debt(self) -> None:
        key = self.subscribe()
        self.assertEqual(balance(self.spend(key, 499)["account"]["quota"]), (1, 0, 0))
        self.assertEqual(balance(self.spend(key, 31)["account"]["quota"]), (0, 30, 0))
        me = self.expect(send(self.server, "GET", "/v1/me", token=key.token))
        self.assertEqual(balance(me["customer"]["quota"]), (0, 30, 0))
        at_530 = self.root.get(self.ada).seq
        allowed = self.authorize(key)
        for header, name, units in (("RateLimit-Policy", "q", 580), ("RateLimit", "r", 49)):
            self.assertEqual(listed_limits(allowed.header(header))["account-quota"][name], units)
        self.assertEqual(self.denial(key, cost=50), ("quota_exceeded", "account-quota"))
        self.assertEqual(drain(self.server, key, cost=7), 7)
        self.assertEqual(
            [self.code(key.token, cost=n) for n in (0, 1)], ["valid", "quota_exceeded"]
        )
        self.assertEqual(balance(self.charge(key, 7)["account"]["quota"]), (-7, 87, -7))
        for start_again in (self.restart, self.rebuild):
            start_again()
            self.assertEqual(balance(self.in_force()), (-7, 87, -7))
            self.assertEqual(self.code(key.token, cost=0), "quota_exceeded")
        self.wait_for_bill(500, 87)
        self.assertEqual(balance(self.in_force(f"?asOf={at_530}")), (0, 30, 0))

    def test_a_check_is_taken_back_and_credits_and_a_higher_limit_pay_the_overage(self) -> None:
        key = self.subscribe()
        self.spend(key, 490)
        app = self.server.client(self.admin(["keys:verify"]).token)
        self.addCleanup(app.close)
        headers = WITH_RECEIPT | {"Idempotency-Key": key.id}
        allowed = app.post("/v1/verify", {"token": key.token, "cost": 40}, headers=headers)
        self.spend(key, 50)
        self.expect(refund(app, allowed.json["receipt"]))
        self.assertEqual(balance(self.in_force()), (0, 40, 0))
        self.expect(self.root.post(f"{self.ada}:credit", {"units": 15}))
        self.assertEqual(balance(self.change(quota={"limit": 510})["limits"]["quota"]), (0, 15, 0))
        self.wait_for_bill(510, 15)

    def test_an_exception_keeps_it_and_a_cap_lowers_it(self) -> None:
        key = self.subscribe()
        self.expect(self.root.patch(f"{self.base}/plans/pro", {"quota": {"limit": 600}}))
        self.assertEqual(self.change(quota={"limit": 900})["quota"], {"limit": 900})
        self.assertEqual(self.change(overageCaps={"cost": 50})["limits"]["quota"]["overage"], 50)
        self.assertEqual(drain(self.server, key, cost=50), 19)
        rules = self.document(key.id, "/explanation")["rules"]
        self.assertEqual([r["overageCap"] for r in rules if r["result"] == "failed"], [50])
        explained = self.cli("explain", key.id, "-o", "table")
        self.assertIn("cap allows an overage of only 50\n", explained.stdout + explained.stderr)
        self.change(overageCaps={"cost": 10**6})
        self.assertEqual(drain(self.server, key, cost=10), 3)
        self.assertEqual(self.change(quota={"overage": "unlimited"})["quota"]["limit"], 900)
        self.restart()
        self.assertEqual(self.in_force()["overage"], 10**6)
        hard = self.change(quota={"overage": 0})["limits"]["quota"]
        self.assertEqual((hard["remaining"], "overage" in hard), (-80, False))
        self.assertEqual(self.change(quota={"overage": None})["limits"]["quota"]["overage"], 80)

    def test_only_customers_can_have_it(self) -> None:
        key = self.subscribe()
        plans = f"{self.base}/plans"
        account = {"name": "Shared", "environment": "live"}
        sessions = f"{self.base}/portal-sessions"
        for answer in (
            self.try_key(quota=QUOTA),
            self.try_patch(key, quota=QUOTA),
            self.root.post(f"{self.base}/accounts", account | {"quota": QUOTA}),
            self.root.post(sessions, {"owner": "bob", "quota": QUOTA}),
            *(self.root.patch(self.ada, {"quota": {"overage": n}}) for n in (-1, "all", True)),
        ):
            self.blames(answer, "/quota/overage")
        for answer in (
            self.try_key(plan="pro", quota={"limit": 5}),
            self.try_patch(self.key(self.home), plan="pro"),
            self.root.post(f"{self.base}/accounts", account | {"plan": "pro"}),
        ):
            self.assertEqual(answer.json.get("rule"), "plan_for_customers", answer)
        self.expect(self.root.post(plans, {"slug": "old", "quota": {"limit": 5}}), 201)
        holder, patch = self.key(self.home, plan="old"), {"quota": {"overage": 1}}
        self.conflict(self.root.patch(f"{plans}/old", patch), "plan_has_keys")
        self.act(holder.id, "revoke")
        self.expect(self.root.patch(f"{plans}/old", patch))
        self.assertNotIn("overage", self.document(holder.id)["limits"]["quota"])

    def test_lists_find_customers_in_overage_under_either_kind_of_quota(self) -> None:
        self.subscribe()
        named = {"kind": "quota", "meter": "cost", "window": "year"}
        for owner, overage, cost in (("a", 9000, 1410), ("b", "unlimited", 1410), ("c", 410, 1410)):
            terms = {"limit": 1000, "overage": overage}
            for name, fields in (
                (owner, {"quota": terms}),
                (owner.upper() * 2, {"namedLimits": {"all": named | terms}}),
            ):
                path = f"{self.base}/customers/{name}"
                self.act(self.root.put(path, fields).json["id"], "charge", {"cost": cost})

        def found(percent: int) -> list[Json]:
            path = f"{self.base}/customers?quotaUsed={percent}&health=true"
            return [one["health"] for one in self.expect(self.root.get(path))["items"]]

        states = [one["state"] for one in found(80)]
        self.assertEqual(states, 4 * ["quota_near"] + 2 * ["quota_used_up"])
        share = {"used": 1410, "total": 10000, "included": 1000, "percent": 14}
        self.assertEqual((found(80)[0]["quota"], len(found(100))), (share, 2))

    def test_health_names_a_quota_that_is_about_to_deny_before_one_in_overage(self) -> None:
        self.subscribe()
        daily = {"kind": "quota", "meter": "cost", "window": "day", "limit": 1500}
        terms = {"quota": {"limit": 1000, "overage": "unlimited"}, "namedLimits": {"daily": daily}}
        self.act(
            self.root.put(f"{self.base}/customers/b", terms).json["id"], "charge", {"cost": 1410}
        )
        (found,) = self.expect(self.root.get(f"{self.base}/customers?quotaUsed=80&health=true"))[
            "items"
        ]
        share = found["health"]["quota"]
        self.assertEqual((share["limitName"], share["percent"]), ("daily", 94))

    def test_the_command_line_sets_and_shows_it_and_auditors_read_it(self) -> None:
        key, home = self.subscribe(), ("--workspace", self.home)
        for flags, overage in (
            (("--overage", "unlimited"), "unlimited"),
            (("--quota", "600/year"), "unlimited"),
            (("--overage", ""), None),
            (("--overage", "80"), 80),
        ):
            plan = self.one("plans", "update", "pro", *home, *flags)
            self.assertEqual(plan["quota"].get("overage"), overage, flags)
        change = "customers", "set", "ada", *home, "--overage"
        self.assertIn("--overage: must be", self.cli(*change, "lots", status=USAGE).stderr)
        self.assertEqual(self.one(*change, "90")["quota"], {"overage": 90})
        self.spend(key, 630)
        shown = self.cli("customers", "get", "ada", *home, "-o", "table").stdout
        self.assertIn("overage 30 of 90, 0 left", shown)
        proof, export = self.server.directory / "proof", self.server.directory / "export"
        self.cli("audit", "prove", key.document["account"], "--to", proof)
        self.cli("audit", "export", "--data", self.server.data, "--format=tiles", "--to", export)
        trusted = "--key", verifier_key(self.server)
        for path in (proof, export):
            result = run_script(*trusted, path)
            self.assertEqual(result.returncode, 0, result.stderr)
            self.cli("audit", "verify", "--file", path, *trusted)


class AtALightEdge(Selling, LightEdgeCase):
    def test_the_leader_decides_an_exact_quota(self) -> None:
        self.begin()
        key, edge = self.subscribe(), self.start_edge()
        self.assertEqual(balance(check(edge, key, cost=530).json["account"]["quota"]), (0, 30, 0))
        self.assertEqual(drain(edge, key, cost=10), 5)
        me = self.expect(send(edge, "GET", "/v1/me", token=key.token))
        self.assertEqual(balance(me["customer"]["quota"]), (0, 80, 0))

    def test_an_overdraft_reaches_into_the_overage_and_excess_begins_beyond_it(self) -> None:
        self.begin(**STALE_FOR)
        key = self.subscribe(overdraft=40)
        self.act(key.id, "charge", {"cost": 495})
        edge = self.start_edge()
        self.line.cut()
        self.assertEqual(balance(check(edge, key, cost=35).json["account"]["quota"]), (0, 30, 0))
        self.assertEqual(drain(self.server, key, cost=57), 1)
        self.line.mend()
        self.wait_for_bill(500, 87, excess=7)
        self.assertEqual(balance(self.in_force()), (-7, 87, -7))
        eventually(lambda: check(edge, key).json.get("code") == "quota_exceeded", 20)

    def test_unlimited_overage_needs_no_leader_and_has_no_header(self) -> None:
        self.begin(**STALE_FOR)
        key = self.subscribe(overage="unlimited")
        self.act(key.id, "charge", {"cost": 400})
        edge = self.start_edge()
        self.line.cut()
        quota = check(edge, key, cost=9100).json["account"]["quota"]
        self.assertEqual((quota["overage"], balance(quota)), ("unlimited", (0, 9000, 0)))
        self.assertNotIn("quota", self.authorize(edge, key).header("RateLimit") or "")
        self.line.mend()
        self.wait_for_bill(500, 9001)

    def test_leases_end_with_the_limit_and_no_unit_goes_unbilled(self) -> None:
        for overage, of_key in ((80, None), ("unlimited", {"limit": 1080, "lease": True})):
            self.begin()
            self.subscribe(limit=1000, lease=True, overage=overage)
            key, edge = self.key(self.home, owner="ada", quota=of_key), self.start_edge()
            allowed = drain(edge, key, cost=5)
            edge.stop()
            self.assertEqual(allowed + drain(self.server, key, cost=5), 216)
            self.wait_for_bill(1000, 80)

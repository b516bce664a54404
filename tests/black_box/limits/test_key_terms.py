"""Free environments, and what a plan means for its customers' keys, also at a light edge."""

import json
from typing import Any

from harness.cases import Key
from harness.light_edge import EdgeCase
from harness.program import eventually

from limits.limit_cases import listed_limits, once, quota, rate
from limits.test_terms import TermsCase

PAID = [{"name": name, "tag": name} for name in ("live", "test")]
RECEIPT = {"X-Keyledger-Receipt": "true"}


class KeyTerms(TermsCase, EdgeCase):
    @property
    def path(self) -> str:
        return f"/v1/workspaces/{self.home}"

    def key_of(self, customer: Key, **fields: Any) -> Any:
        return self.key(self.home, owner=customer.document["owner"], **fields)

    def set_free(self, is_free: bool) -> None:
        environments = [PAID[0], {**PAID[1], "free": is_free}]
        self.expect(self.root.patch(self.path, {"environments": environments}))

    def free_names(self) -> list[str]:
        environments = self.expect(self.root.get(self.path))["environments"]
        return [one["name"] for one in environments if "free" in one]

    def allowed(self, key: Key, checks: int, **fields: Any) -> int:
        return sum(self.verify(key.token, **fields)["valid"] for _ in range(checks))

    def test_free_checks_are_recorded_and_limited_but_cost_nothing(self) -> None:
        for way in ({}, {"overdraft": 10}, {"lease": True}):
            with self.subTest(way):
                self.set_free(False)
                one = self.customer(plan="monthly", quota={"limit": 1000, **way})
                key = self.key_of(one, environment="test", quota=quota(1), rateLimit=rate(6))
                self.set_free(True)
                self.assertEqual(self.allowed(key, 2, cost=5), 2)
                self.assertEqual(self.charge(key, 50)["cost"], 0)
                self.charge(one, 1007)
                self.assertEqual(self.allowed(key, 2, durable=True), 2)
                self.assertEqual(self.allowed(key, 3), 2)
                self.used(key.id, {"valid": 6, "rate_limited": 1})
                self.assertEqual(self.remaining(one), -7)

                def stated(path: str = self.path_of(one)) -> list[tuple[int, int]]:
                    items = self.root.get(f"{path}/statements?period=current").json.get("items", [])
                    return [(item["allowed"], item["cost"]) for item in items]

                eventually(lambda: stated() == [(6, 1007)])

    def test_a_free_key_shows_no_quota(self) -> None:
        one = self.customer(quota=quota(0, "month"), rateLimit=rate(50))
        key = self.key_of(one, environment="test", quota=quota(0))
        self.set_free(True)
        verdict = self.spend(key)
        self.assertEqual((verdict["quota"], verdict["account"]["quota"]), (None, None))
        self.assertEqual(list(listed_limits(self.authorize(key).header("RateLimit"))), ["account"])
        self.assertIsNone(self.expect(self.server.client(key.token).get("/v1/me"))["quota"])
        explained = self.expect(self.root.get(f"/v1/keys/{key.id}/explanation"))
        self.assertEqual(explained["code"], "valid")

    def test_a_switch_changes_no_earlier_unit(self) -> None:
        one = self.customer(plan="monthly")
        body = {"token": (key := self.key_of(one, environment="test")).token, "cost": 30}
        receipt = self.expect(self.root.post("/v1/verify", body, headers=RECEIPT))["receipt"]
        self.set_free(True)
        self.restart()
        self.assertNotIn(
            "receipt", self.expect(self.root.post("/v1/verify", body, headers=RECEIPT))
        )
        self.assertEqual((self.refund(key, 30)["refunded"], self.remaining(one)), (0, 970))
        self.expect(self.root.post("/v1/verify:refund", {"receipt": receipt}))
        self.set_free(False)
        self.spend(key, 4)
        self.change(one, plan="yearly")
        self.assertEqual(self.remaining(one), 11_996)

    def test_only_apply_switches_off_a_free_that_is_left_out(self) -> None:
        self.cli("workspaces", "update", self.home, "--free", "test")
        self.expect(self.root.patch(self.path, {"environments": PAID[::-1]}))
        self.assertEqual(self.free_names(), ["test"])
        wrong = {"environments": [PAID[0] | {"free": "yes"}]}
        self.blames(self.root.patch(self.path, wrong), "/environments/0/free")
        file = self.server.directory / "free.json"
        document = {"slug": self.home, "name": "A tenant", "prefix": "hr"}
        self.expect(self.root.put(self.path, document | {"environments": PAID}))
        self.assertEqual(self.free_names(), ["test"])
        environments = [{**PAID[0], "free": True}, PAID[1]]
        file.write_text(json.dumps({"workspaces": [document | {"environments": environments}]}))
        applied = self.cli("apply", "--file", file, "--yes")
        self.assertIn("environments[test].free: true -> false", applied)
        self.assertEqual(self.free_names(), ["live"])
        self.cli("workspaces", "update", self.home, "--free=")
        self.assertEqual(self.free_names(), [])

    def test_a_free_key_needs_no_leader(self) -> None:
        self.set_free(True)
        self.expect(self.root.patch(self.path, {"onStale": "serve"}))
        one, link = self.customer(plan="monthly"), self.link()
        key = self.key_of(one, environment="test")
        client = self.started_edge(link).client()
        link.verify_request = lambda *_: False
        link.reset()
        self.assertEqual(self.allowed(key, 20, client=client), 20)
        del link.verify_request
        self.used(key.id, {"valid": 20})
        self.assertEqual(self.remaining(one), 1000)

    def started_edge(self, link: Any = None) -> Any:
        edge = self.new_edge(self.group(self.home), upstreams=link)
        edge.environment = self.clock.environment
        return edge.start()

    def test_an_upgrade_cancels_a_planned_downgrade_unless_it_repeats_it(self) -> None:
        for slug in ("free", "pro", "ent"):
            self.plan(slug)
        customers = [self.customer(plan="pro", nextPlan="free") for _ in range(3)]
        self.change(customers[0], plan="ent")
        self.change(customers[1], plan="ent", nextPlan="free")
        self.change(customers[2], plan="pro")
        self.go_to(2, 2)
        self.assertEqual([self.read(one)["plan"] for one in customers], ["ent", "free", "free"])

    def test_a_daily_limit_of_a_key_does_not_lift_that_of_its_plan(self) -> None:
        self.plan(keyRateLimit={"limit": 5, "window": "1h"})
        one = self.customer(plan="pro")
        keys = [self.key_of(one, rateLimit={"limit": 7, "window": "1d"}) for _ in range(2)]
        for allowed, limit in ((5, "5"), (2, "7")):
            for key, durable in zip(keys, (False, True), strict=True):
                self.assertEqual(self.allowed(key, 8, durable=durable), allowed)
                denied = self.authorize(key)
                self.assertEqual(denied.header("X-RateLimit-Limit"), limit)
                self.assertEqual(int(denied.header("Retry-After")) > 3600, limit == "7")
            self.clock.move(3600)

    def test_an_edge_draws_and_reports_the_plans_limit_for_each_key(self) -> None:
        self.plan(keyRateLimit={"limit": 30, "window": "1d"})
        key = self.key_of(self.customer(plan="pro"), rateLimit={"limit": 1000, "window": "366d"})
        self.assertEqual(self.allowed(key, 40, client=self.started_edge().client()), 30)
        self.used(key.id, {"valid": 30, "rate_limited": 10})
        self.assertEqual(self.denial(key), ("rate_limited", "default"))

    def test_the_single_headers_count_down_to_the_customers_429(self) -> None:
        self.plan(rateLimit=rate(10))
        key = self.key_of(self.customer(plan="pro"), rateLimit=rate(300))
        left = [int(self.authorize(key).header("X-RateLimit-Remaining")) for _ in range(10)]
        self.assertEqual(left, list(range(9, -1, -1)))
        self.assertEqual(self.authorize(key).status, 429)

    def test_an_edge_forwards_the_charges_and_refunds_of_its_groups_customers(self) -> None:
        path = f"{self.path}/customers/a%2Fb%20%3Aclose"
        foreign = f"/v1/workspaces/{self.workspace()}/customers/ada"
        for customer in (path, foreign):
            self.expect(self.root.put(customer, {"quota": quota(100, "month")}), 201)
        caller, checker = self.admin(["keys:verify"]), self.admin(["keys:check"])
        edge = self.started_edge()
        client = edge.client(caller.token)
        for _ in range(2):
            self.expect(client.post(f"{path}:charge", {"cost": 25}, headers=once("job-7")))
        refunded = self.expect(client.post(f"{path}:refund", {"cost": 5}))
        self.assertEqual(refunded["quota"]["remaining"], 80)
        self.problem(edge.client(checker.token).post(f"{path}:refund", {"cost": 1}), 403)
        self.problem(edge.client().post(f"{path}:charge", {"cost": 1}), 401)
        for other in (f"{foreign}:charge", f"{self.path}/customers/eve:charge", f"{path}:credit"):
            self.problem(client.post(other, {"cost": 1}), 404)

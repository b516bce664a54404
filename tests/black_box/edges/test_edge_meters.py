"""Meters and named limits at light edges and followers."""

import pathlib
from typing import Any

from harness.cluster import patient
from harness.cluster_cases import ClusterCase
from harness.light_edge import short_leases
from harness.program import eventually, in_threads

from edges.test_edge_limits import check, drain, send
from edges.test_overdrafts import STALE_FOR, LightEdgeCase

Json = dict[str, Any]
METERS: Json = {"meters": {"emails": {}, "texts": {}, "calls": {}}}


def rate(meter: str, limit: int, **more: object) -> Json:
    return {"kind": "rate", "meter": meter, "limit": limit, "window": "365d", **more}


def quota(meter: str, limit: int, **more: object) -> Json:
    return {"kind": "quota", "meter": meter, "limit": limit, "window": "year", **more}


def left(node: Any, key: Any, meter: str, name: str) -> int | None:
    verdict = check(node, key, meters={meter: 0}).json
    return verdict["namedLimits"][name]["remaining"] if "namedLimits" in verdict else None


class MeterCase(LightEdgeCase):
    def subscribe(self, **limits: Json) -> Any:
        """Returns a key of a customer whose plan has these limits."""
        environments = [{"name": n, "tag": n, "free": n == "test"} for n in ("live", "test")]
        self.begin(**STALE_FOR, **METERS, environments=environments)
        plan = {"slug": "pro", "namedLimits": limits}
        self.expect(self.root.post(f"/v1/workspaces/{self.home}/plans", plan), 201)
        self.customer = f"/v1/workspaces/{self.home}/customers/ada"
        self.expect(self.root.request("PUT", self.customer, {"plan": "pro"}), 201)
        return self.key(self.home, owner="ada")

    def wait_for_use(self, **units: int) -> None:
        def used() -> Json:
            limits = self.expect(self.root.get(self.customer))["limits"]["namedLimits"]
            return {name: limits[name]["used"] for name in units}

        eventually(lambda: used() == units, 20, f"a use of {units}")


class Connected(MeterCase):
    def test_weights_fill_a_rate_limit_and_restarts_keep_its_count(self) -> None:
        key = self.subscribe(all=rate("emails", 100), each=rate("texts", 50, per="key"))
        other, edge = self.key(self.home, owner="ada"), self.start_edge()
        self.assertEqual(drain(edge, key, meters={"emails": 30}), 3)
        denied = check(edge, other, meters={"emails": 11, "texts": 9}).json
        self.assertEqual((denied["code"], denied["exceeded"]), ("rate_limited", "all"))
        self.assertTrue(check(edge, other, meters={"emails": 8, "texts": 50}).json["valid"])
        self.assertEqual(sum(in_threads(3, lambda _: drain(edge, key, meters={"texts": 7}))), 7)
        edge.stop()
        self.server.stop()
        self.server.start()
        for node in (self.server, edge.start()):
            self.assertEqual(left(node, key, "emails", "all"), 2)
            self.assertEqual([left(node, one, "texts", "each") for one in (key, other)], [1, 0])

    def test_the_cost_of_a_free_key_reaches_the_rate_limit_of_other_nodes(self) -> None:
        self.subscribe(pace=rate("cost", 100))
        key = self.key(self.home, owner="ada", environment="test")
        self.assertEqual(drain(self.start_edge(), key, cost=45), 2)
        self.used(key.id, {"valid": 2, "rate_limited": 1})
        self.assertEqual(drain(self.server, key, cost=5), 2)

    def test_exact_quotas_charges_and_refunds_go_through_the_leader(self) -> None:
        key = self.subscribe(sent=quota("emails", 10, overage=5), pace=rate("emails", 100))
        caller, edge = self.admin(["keys:verify"]), self.start_edge()
        self.assertEqual(drain(edge, key, meters={"emails": 4}), 3)
        denied = check(edge, key, meters={"emails": 4}).json
        self.assertEqual((denied["code"], denied["exceeded"]), ("quota_exceeded", "sent"))
        self.assertEqual(denied["namedLimits"]["sent"]["overageUsed"], 2)
        self.assertEqual(denied["namedLimits"]["pace"]["remaining"], 88)
        for action, units in (("charge", 1), ("refund", 6)):
            path, body = f"/v1/keys/{key.id}:{action}", {"meters": {"emails": units}}
            self.expect(send(edge, "POST", path, body, token=caller.token))
        me = self.expect(send(edge, "GET", "/v1/me", token=key.token))
        self.assertEqual(me["namedLimits"]["sent"]["remaining"], 3)

    def test_overdrafts_need_no_leader_and_a_credit_holds_at_once(self) -> None:
        key = self.subscribe(
            wide=quota("emails", 9000, overdraft=50),
            narrow=quota("emails", 5000, overdraft=50),
            prepaid=quota("texts", 0, overdraft=50),
        )
        self.expect(self.root.post(f"{self.customer}:credit", {"meter": "texts", "units": 1}))
        first, second = self.start_edge(), self.start_edge()
        both = {"emails": 7, "texts": 2}
        self.assertEqual(check(first, key, meters=both).json["exceeded"], "prepaid")
        credit = self.root.post(f"{self.customer}:credit", {"meter": "texts", "units": 900})
        after = {"X-Ledger-At-Least": credit.headers["X-Ledger-Seq"]}
        limits = check(first, key, after, meters=both, cost=0).json["namedLimits"]
        shown = {name: one["remaining"] for name, one in limits.items()}
        self.assertEqual(shown, {"wide": 8993, "narrow": 4993, "prepaid": 899})
        eventually(lambda: left(second, key, "emails", "narrow") == 4993, 20)
        self.wait_for_use(wide=7, narrow=7, prepaid=2)
        self.assertNotIn(b"POST /v1/edge/check", self.line.sent)

    def test_a_quota_that_is_running_out_is_left_to_the_leader(self) -> None:
        key = self.subscribe(sent=quota("emails", 100, overdraft=50))
        edge = self.start_edge()
        self.act(key.id, "charge", {"meters": {"emails": 60}})
        eventually(lambda: left(edge, key, "emails", "sent") == 40, 20)
        self.assertEqual(drain(edge, key, meters={"emails": 10}), 4)
        self.assertIn(b"POST /v1/edge/check", self.line.sent)

    def test_a_lease_pays_beside_unlimited_overage_and_is_not_charged_twice(self) -> None:
        self.subscribe(open=quota("emails", 0, overage="unlimited"))
        key = self.key(self.home, owner="ada", quota={"limit": 9000, "window": None, "lease": True})
        edge, verdicts = self.start_edge(), []

        def is_answered_locally() -> bool:
            before = self.line.sent.count(b"POST /v1/edge/check")
            verdicts.append(check(edge, key, meters={"emails": 3}).json)
            return bool(self.line.sent.count(b"POST /v1/edge/check") == before)

        eventually(is_answered_locally, 20)
        self.assertEqual(verdicts[-1]["namedLimits"]["open"]["overageUsed"], 3 * len(verdicts))
        edge.stop()
        self.wait_for_use(open=3 * len(verdicts))
        self.wait_for_remaining(key, 9000 - len(verdicts))


class WithoutFeed(bytearray):
    """As a link's record of requests, it keeps an edge from following the ledger."""

    def extend(self, data: Any) -> None:
        if b"/v1/edge/feed" in data:
            raise OSError


class CutOff(MeterCase):
    def test_only_unlimited_overage_outlasts_an_outage_and_restarts(self) -> None:
        key = self.subscribe(
            open=quota("emails", 5, overage="unlimited"),
            bounded=quota("texts", 1000, overdraft=10),
            exact=quota("calls", 1000),
        )
        self.act(key.id, "charge", {"meters": {"texts": 100}})
        edge = self.start_edge()
        self.line.cut()
        self.assertTrue(check(edge, key, meters={"emails": 500, "texts": 4}).json["valid"])
        eventually(lambda: list(pathlib.Path(edge.data, "reports").glob("*.report")))
        edge.kill()
        edge.start()
        self.assertEqual(left(edge, key, "texts", "bounded"), 896)
        self.assertEqual(drain(edge, key, meters={"emails": 1, "texts": 2}), 3)
        for meter in ("texts", "calls"):
            self.assertEqual(check(edge, key, meters={meter: 1}).status, 503)
        verdict = check(edge, key, meters={"emails": 500}).json
        self.assertEqual(verdict["namedLimits"]["open"]["overageUsed"], 998)
        edge.stop()
        pathlib.Path(edge.data, "balances").unlink()
        self.assertTrue(check(edge.start(), key, meters={"emails": 1}).json["valid"])
        self.line.mend()
        self.line.reset()
        self.wait_for_use(open=1004, bounded=110, exact=0)


class Stale(MeterCase):
    election = short_leases("it waits until an edge without its feed is stale")

    def test_a_stale_edge_commits_nothing_by_outdated_meters(self) -> None:
        self.subscribe(exact=quota("checks", 1000))
        key = self.key(self.home, owner="ada", scopes=["mail:send", "mail:read"])
        edge = self.start_edge()
        self.line.sent = WithoutFeed()
        self.line.reset()
        meters = {"meters": {"emails": {"scopes": ["mail:send"]}}}
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", meters))
        edge.wait_until_stale()
        eventually(lambda: check(edge, key, scopes=["mail:read"]).json.get("valid"), 20)
        for headers in ({}, {"Idempotency-Key": "job"}):
            self.problem(check(edge, key, headers, scopes=["mail:send"]), 503, "stale")


class Followers(ClusterCase):
    arguments = ("--usage-detail", "each")

    def test_their_checks_count_on_every_node(self) -> None:
        leader = self.cluster.wait_for_leader()
        home, root = self.workspace(leader), leader.patient_root()
        self.expect(root.patch(f"/v1/workspaces/{home}", METERS))
        limits = {
            "exact": quota("calls", 10),
            "sent": quota("emails", 1000, overdraft=50),
            "pace": rate("emails", 100),
        }
        root.request("PUT", f"/v1/workspaces/{home}/customers/ada", {"namedLimits": limits})
        key = self.key(leader, home, owner="ada")
        self.cluster.wait_until_applied()
        first, second = (node for node in self.cluster.nodes if node is not leader)

        def denial(**meters: int) -> object:
            answer = patient(first).post("/v1/verify", {"token": key.token, "meters": meters})
            return self.expect(answer).get("exceeded")

        self.assertEqual([denial(calls=6, emails=5) for _ in range(2)], [None, "exact"])
        self.assertIsNone(denial(emails=7))
        eventually(lambda: left(second, key, "emails", "sent") == 988, 20)
        self.assertEqual(left(second, key, "emails", "pace"), 88)

"""Quotas with an overdraft: on one server, at followers, and at both kinds of edge."""

import itertools
import pathlib

from harness.cluster import patient, quick_election
from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, make_group
from harness.program import eventually, in_threads

from edges.test_edge_limits import LimitsCase, check, daily, drain, send

MISSES = "keyledger_overdraft_misses_total"
STALE_FOR = {"onStale": "serve", "staleFor": "15m"}


def monthly(limit, overdraft):
    return {"limit": limit, "window": "month", "overdraft": overdraft}


class OverdraftCase(LimitsCase):
    def wait_for_remaining(self, key, units):
        eventually(lambda: self.remaining(key) == units, 20, f"{units} units left")

    def shown(self, node, key):
        return check(node, key, cost=0).json["quota"]["remaining"]


class OneServer(OverdraftCase):
    def setUp(self):
        self.home = self.workspace()

    def test_remaining_counts_down_and_the_limit_is_exact(self):
        key = self.key(self.home, quota=monthly(200, 30))
        left = [self.verify(key.token)["quota"]["remaining"] for _ in range(20)]
        self.assertEqual(left, list(range(199, 179, -1)))
        me = self.expect(send(self.server, "GET", "/v1/me", token=key.token))
        self.assertEqual(me["quota"]["remaining"], 180)
        self.assertEqual(drain(self.server, key), 180)
        self.assertEqual(self.authorize(self.server, key).status, 429)
        self.wait_for_remaining(key, 0)

    def test_a_denied_check_takes_from_neither_quota_nor_rate_limit(self):
        account = self.account(quota=monthly(10, 10))
        key = self.key(self.home, account=account, quota=monthly(100, 50), rateLimit=daily(20))
        self.assertEqual(drain(self.server, key, cost=3), 3)
        denied = self.verify(key.token, cost=3)
        self.assertEqual(denied["exceeded"], "account-quota")
        self.assertEqual(denied["rateLimit"]["remaining"], 17)
        self.wait_for_remaining(key, 91)

    def test_a_burst_keeps_the_bound_and_is_charged_in_full(self):
        key = self.key(self.home, quota=monthly(300, 40))
        allowed = sum(in_threads(6, lambda _: drain(self.server, key)))
        self.assertIn(allowed, range(300, 341))
        self.wait_for_remaining(key, 300 - allowed)

    def test_exact_quotas_durable_checks_and_large_costs_are_committed_first(self):
        exact = self.account(quota=daily(1000))
        for fields, asked in (
            ({"account": exact}, {}),
            ({}, {"durable": True}),
            ({}, {"cost": 11}),
        ):
            key = self.key(self.home, quota=monthly(100, 10), **fields)
            self.verify(key.token, **asked)
            self.assertEqual(self.remaining(key), 100 - asked.get("cost", 1))
        self.assertRegex(self.anonymous.get("/metrics").body.decode(), f"\n{MISSES} [1-9]")


class LightEdgeCase(OverdraftCase):
    def begin(self, **workspace):
        self.home = self.workspace(**workspace)
        self.own_group, self.line = self.group(self.home), self.link()

    def start_edge(self):
        return self.edge(self.own_group, upstreams=self.line)


class LightEdges(LightEdgeCase):
    def test_no_check_reaches_the_leader_and_edges_hear_of_each_other(self):
        self.begin()
        key, spent, prepaid = (self.key(self.home, quota=monthly(n, 50)) for n in (10000, 5, 0))
        self.act(spent.id, "charge", {"cost": 5})
        self.act(prepaid.id, "credit", {"units": 900})
        first, second = self.start_edge(), self.start_edge()
        self.assertEqual(check(first, key, cost=7).json["quota"]["remaining"], 9993)
        self.assertEqual(check(first, prepaid).json["quota"]["remaining"], 899)
        self.assertEqual(self.authorize(first, spent).status, 429)
        eventually(lambda: self.shown(second, key) == 9993)
        self.assertNotIn(b"POST /v1/edge/check", self.line.sent)
        self.act(spent.id, "refund", {"cost": 2})
        eventually(lambda: self.shown(second, spent) == 2)

    def test_refunds_that_overtake_their_checks_give_back_all_units(self):
        self.begin()
        busy, joined = (self.key(self.home, quota=monthly(10000, 50)) for _ in range(2))
        upgraded, account = self.key(self.home), self.account(quota=monthly(10000, 50))
        for key in (busy, joined, upgraded):
            self.verify(key.token, cost=3, durable=True)
        self.expect(self.root.patch(f"/v1/keys/{joined.id}", {"account": account}))
        self.expect(self.root.patch(f"/v1/keys/{upgraded.id}", {"quota": monthly(10000, 50)}))
        edge = self.start_edge()
        keys = [joined, upgraded, *6 * [busy]]
        for key in keys:
            self.assertTrue(check(edge, key, cost=3).json["valid"])

        def refund(number):
            client = self.server.client(self.server.root_token)
            answer = self.expect(client.post(f"/v1/keys/{keys[number].id}:refund", {"cost": 3}))
            return answer.get("account", answer)["refunded"]

        self.assertEqual(in_threads(len(keys), refund), [3] * len(keys))

    def test_an_overdraft_that_is_added_later_finds_the_quota_used(self):
        self.begin()
        key = self.key(self.home, quota={"limit": 5, "window": "month"})
        edge = self.start_edge()
        self.assertEqual(drain(self.server, key), 5)
        self.assertNotIn(b"/v1/edge/balances", self.line.sent)
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"quota": {"overdraft": 5}}))
        self.assertEqual(drain(edge, key), 0)

    def test_a_quota_that_is_running_out_falls_back_on_the_overdraft(self):
        self.begin(**STALE_FOR)
        key = self.key(self.home, quota=monthly(100, 10))
        edge = self.start_edge()
        self.act(key.id, "charge", {"cost": 60})
        eventually(lambda: self.shown(edge, key) == 40)
        with self.line.stalled():
            self.assertEqual(self.authorize(edge, key).status, 200)
        eventually(lambda: b"POST /v1/edge/check" in self.line.sent)
        edge.stop()
        self.wait_for_remaining(key, 39)


class CutOffEdges(LightEdgeCase):
    def test_a_cut_off_edge_spends_one_overdraft_however_often_it_restarts(self):
        self.begin(**STALE_FOR)
        key, spent = (self.key(self.home, quota=monthly(n, 10)) for n in (1000, 3))
        edge = self.start_edge()
        self.assertEqual(drain(edge, spent), 3)
        self.wait_until_recorded()
        self.line.cut()
        self.assertTrue(check(edge, key, cost=4).json["valid"])
        reports = pathlib.Path(edge.data, "reports")
        eventually(lambda: list(reports.glob("*.report")))
        edge.kill()
        edge.start()
        self.assertEqual(drain(edge, key), 6)
        misses = edge.metric(MISSES)
        self.assertEqual(self.authorize(edge, key).status, 503)
        self.assertEqual(self.authorize(edge, spent).status, 429)
        self.assertEqual(edge.metric(MISSES), misses + 1)
        self.line.mend()
        self.line.reset()
        self.wait_for_remaining(key, 990)

        self.line.cut()
        edge.kill()
        balances = pathlib.Path(edge.data, "balances")
        balances.write_bytes(balances.read_bytes()[:-1] + b"\x07")
        edge.start()
        self.assertEqual(self.authorize(edge, spent).status, 503)
        self.assertIn("saved_balances_refused", edge.log_tail())
        edge.kill()
        balances.unlink()
        edge.start()
        self.assertEqual(self.authorize(edge, spent).status, 503)
        self.assertRegex(edge.log_tail(), "saved_balances_refused .*it is missing")
        edge.kill()
        self.assertFalse(balances.exists())

    def test_saved_balances_from_before_a_credit_deny_nothing(self):
        self.begin(**STALE_FOR)
        credited, spent = (self.key(self.home, quota=monthly(5, 3)) for _ in range(2))
        for key in (credited, spent):
            self.act(key.id, "charge", {"cost": 5})
        edge = self.start_edge()
        balances = pathlib.Path(edge.data, "balances")
        before = balances.read_bytes()
        self.act(credited.id, "credit", {"units": 100})
        self.act(self.key(self.home).id, "revoke")  # returns once the saved feed has it
        self.line.cut()
        edge.kill()
        balances.write_bytes(before)
        edge.start()
        self.assertEqual(drain(edge, credited), 3)
        self.assertEqual(self.authorize(edge, credited).status, 503)
        self.assertEqual(self.authorize(edge, spent).status, 429)
        edge.kill()


class InCluster(ClusterCase):
    arguments = quick_election("it waits for an election after the loss of a majority")
    edges = 1

    def test_all_kinds_of_node_share_a_quota_and_serve_without_a_leader(self):
        leader = self.cluster.wait_for_leader()
        home = self.workspace(leader)
        self.expect(leader.patient_root().patch(f"/v1/workspaces/{home}", STALE_FOR))
        small, large = (self.key(leader, home, quota=monthly(n, 10)) for n in (100, 10000))
        lost, follower = (node for node in self.cluster.nodes[:3] if node is not leader)
        light = LightEdge([follower, leader], make_group(leader, "all", [home]))
        self.addCleanup(light.close)
        survivors = [node for node in self.cluster.nodes if node not in (leader, lost)]
        survivors.append(light.start())

        def remaining(key):
            answer = follower.root().get(f"/v1/keys/{key.id}")
            return answer.status == 200 and (answer.json["quota"]["remaining"],)

        nodes = [leader, *survivors]
        turns = itertools.islice(itertools.cycle(nodes), 160)
        body = {"token": small.token}
        allowed = sum(patient(node).post("/v1/verify", body).json["valid"] for node in turns)
        self.assertIn(allowed, range(100, 100 + 10 * len(nodes) + 1))
        eventually(lambda: remaining(small) == (100 - allowed,), 20)

        self.cluster.wait_until_applied()
        light.wait_until_ready()
        leader.kill()
        lost.kill()
        self.assertEqual(in_threads(3, lambda i: drain(survivors[i], large)), [10] * 3)
        self.assertEqual([check(node, large).status for node in survivors], [503] * 3)
        lost.start()
        eventually(lambda: remaining(large) == (10000 - 30,), 30)

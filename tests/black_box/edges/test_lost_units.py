"""Leased units survive outages and changes, and come back after a crash."""

from harness.light_edge import short_leases
from harness.program import eventually, in_threads
from harness.terminal import TerminalCase

from edges.test_edge_limits import LimitsCase, check, drain, send

MONTHLY = {"limit": 10_000, "window": "month", "lease": True}


class LeasedCase(LimitsCase, TerminalCase):
    def leases(self, payer):
        items = self.expect(self.root.get(f"/v1/keys/{payer}/leases"))["items"]
        return [(item["state"], item["used"], item["unused"]) for item in items]

    def left(self, payer):
        record = self.document(payer)
        return record.get("limits", record)["quota"]["remaining"]

    def lease(self, node, key, payer):
        """The leader decides a check of cost 50, and the node then holds 1 % of the limit."""
        before = self.left(payer)
        self.assertTrue(check(node, key, cost=50).json["valid"])
        eventually(lambda: self.left(payer) == before - 150, 10, "a lease")

        def shown():
            path = f"/v1/authorize/cost=0/{key.document['workspace']}"
            return send(node, "GET", path, token=key.token).headers["RateLimit"]

        eventually(lambda: f"r={before - 50};" in shown(), 10, "the lease at its holder")

    def reclaim(self, payer):
        path = f"/v1/keys/{payer}:reclaim"
        answer = send(self.server, "POST", path, {}, token=self.server.root_token)
        return self.expect(answer)["reclaimed"]


class LostUnits(LeasedCase):
    def test_what_a_crash_lost_comes_back_once_and_a_newer_lease_stays(self):
        (edge,) = self.fleet(1)
        account = self.account(quota=MONTHLY)
        key, leaver = (self.key(self.home, account=account) for _ in range(2))
        self.lease(edge, key, account)
        check(edge, leaver, cost=30)
        self.wait_until_recorded()
        self.expect(self.root.patch(f"/v1/keys/{leaver.id}", {"account": None}))
        self.assertEqual(self.reclaim(account), 0)
        edge.kill()
        edge.start()
        self.lease(edge, key, account)
        check(edge, key, cost=20)
        self.wait_until_recorded()
        self.assertEqual(self.leases(account), [("lost", 30, 70), ("held", 20, 80)])
        self.assertEqual(self.many("keys", "leases", account)[0]["unused"], 70)
        self.assertEqual(sorted(in_threads(4, lambda _: self.reclaim(account))), [0, 0, 0, 70])
        self.assertEqual(self.leases(account), [("held", 20, 80)])
        edge.stop()
        self.assertEqual(self.left(account), 10_000 - 150)

    def test_a_servers_lost_units_follow_a_new_window_but_not_a_new_quota(self):
        home = self.workspace()
        moved, renewed = keys = [self.key(home, quota=MONTHLY) for _ in range(2)]
        for key in keys:
            self.lease(self.server, key, key.id)
        self.crash()
        self.expect(self.root.patch(f"/v1/keys/{moved.id}", {"quota": {"window": "year"}}))
        for quota in (None, MONTHLY):
            self.expect(self.root.patch(f"/v1/keys/{renewed.id}", {"quota": quota}))
        self.act(renewed.id, "charge", {"cost": 500})
        self.assertEqual(self.reclaim(renewed.id), 0)
        self.assertRegex(self.cli("keys", "reclaim", moved.id).stdout, r"reclaimed\W+100")
        self.crash()
        self.assertEqual((self.reclaim(moved.id), self.left(moved.id)), (0, 9950))

    def test_only_those_who_may_change_a_key_reclaim_its_units(self):
        path = f"/v1/keys/{self.key(self.workspace(), quota=MONTHLY).id}:reclaim"
        reader = self.admin(["keys:read", "keys:verify"])
        self.problem(send(self.server, "POST", path, {}, token=reader.token), 403)
        self.problem(self.root.post(path, {"units": 5}), 400)
        self.problem(self.root.post(f"/v1/keys/{reader.id}:reclaim", {}), 409)

    def test_no_change_loses_a_unit(self):
        (edge,) = self.fleet(1)
        plans = f"/v1/workspaces/{self.home}/plans"
        for slug, window in (("pro", "month"), ("max", "year")):
            plan = {"slug": slug, "quota": MONTHLY | {"window": window}}
            self.expect(self.root.post(plans, plan), 201)
        keys = []
        for path, change in (
            (None, {"billingAnchor": "2024-02-17"}),
            (None, {"plan": "max"}),
            (None, {"quota": MONTHLY | {"window": "30d"}}),
            (f"{plans}/pro", {"quota": {"timeZone": "Asia/Tokyo"}}),
        ):
            keys.append(key := self.key(self.home, plan="pro"))
            for node in (edge, self.server):
                self.lease(node, key, key.id)
                check(node, key, cost=10)
            self.expect(self.root.patch(path or f"/v1/keys/{key.id}", change))
        edge.stop()
        self.restart()
        self.assertEqual([self.left(key.id) for key in keys], [10_000 - 120] * 4)
        self.assertEqual([self.leases(key.id) for key in keys], [[]] * 4)


class Stale(LeasedCase):
    election = short_leases("it waits until a cut-off edge is stale")

    def test_a_stale_edge_spends_what_it_holds(self):
        (edge,) = self.fleet(1, onStale="serve")
        key = self.key(self.home, quota=MONTHLY)
        self.lease(edge, key, key.id)
        self.line.cut()
        edge.wait_until_stale()
        self.assertEqual(drain(edge, key, cost=10), 10)
        self.line.mend()
        edge.wait_until_ready()
        edge.stop()
        self.assertEqual(self.left(key.id), 10_000 - 150)

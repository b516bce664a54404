"""Scenarios for a client library beside real edges whose leases have ended."""

import contextlib

from harness.failing_nodes import FailingNodes, assert_billed
from harness.light_edge import LightEdge, Link, make_group, short_leases, url_of
from harness.program import eventually

from clients.client_cases import DriverCase
from clients.client_node_cases import urls


class LeaseCases(DriverCase):
    election = short_leases("the tests wait until a cut-off edge is stale")

    def test_dead_stale_and_hanging_nodes_refuse_nobody_and_cost_nothing(self):
        workspace, caller = self.workspace(), self.admin(["keys:verify"])
        key = self.key(workspace)
        nodes = FailingNodes(self.server, [workspace], self.addCleanup)
        driver = self.driver(
            url=urls(nodes.dead, nodes.stale, nodes.hanging, nodes.good),
            token=caller.token,
            timeout=1,
            check={"workspace": workspace},
        )
        with nodes.hang():
            for _ in range(5):
                self.expect(driver.visit(key.token))
            eventually(lambda: nodes.proxy.ended, what="the hang-up to pass the proxy")
        self.assertEqual(nodes.asked_while_hanging(key.token), 1)
        assert_billed(self, key, 5)

    def test_a_real_stale_edge_admits_no_revoked_key_beside_a_healthy_one(self) -> None:
        workspace = self.workspace(onStale="serve", staleFor="15m")
        caller, kept, gone = self.admin(["keys:verify"]), self.key(workspace), self.key(workspace)
        group = make_group(self.server, "half-broken", [workspace])
        link = self.enterContext(contextlib.closing(Link(self.server)))
        edges = stale, healthy = LightEdge(link, group), LightEdge(self.server, group)
        for edge in edges:
            self.addCleanup(edge.close)
            edge.start()
        link.cut()
        stale.wait_until_stale()
        self.act(gone.id, "revoke")
        new = self.key(workspace)
        settings = {"token": caller.token, "retries": 0, "check": {"workspace": workspace}}
        # Each begins at the stale edge.
        first, second = (self.application(url=[*map(url_of, edges)], **settings) for _ in range(2))
        healthy.wait_until_ready()
        self.denied(first.visit(gone.token), 401, "revoked")
        self.assertEqual(self.expect(second.visit(new.token))["key"]["keyId"], new.id)
        healthy.stop()
        for _ in range(3):
            self.assertEqual(self.expect(first.visit(kept.token))["key"]["keyId"], kept.id)
        link.mend()
        stale.wait_until_ready()
        stale.stop()
        assert_billed(self, kept, 3)

"""Scenarios for a client library that knows several nodes."""

import contextlib

from harness.failing_nodes import FailingNodes, assert_billed
from harness.light_edge import short_leases
from harness.lossy_proxy import LossyProxy
from harness.program import eventually, free_port


def urls(*ports):
    return [f"http://127.0.0.1:{port}" for port in ports]


class NodeCases:
    election = short_leases("it waits until a cut-off edge is stale")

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

    def test_nodes_that_have_all_failed_are_still_asked(self):
        key = self.customer(quota={"limit": 10})
        other = self.enterContext(contextlib.closing(LossyProxy(self.server)))
        driver = self.driver(url=[self.proxy.url, other.url])
        self.proxy.to_lose = other.to_lose = 1
        for _ in range(2):
            self.expect(driver.visit(key.token))
        self.assertEqual((other.to_lose, self.remaining(key.id)), (0, 8))

    def test_without_retries_the_next_call_asks_the_next_node(self):
        token = self.customer().token
        driver = self.driver(url=urls(free_port(), self.server.port), retries=0)
        self.assertEqual([driver.visit(token).status for _ in range(3)], [503, 200, 200])

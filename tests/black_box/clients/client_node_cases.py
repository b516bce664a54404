"""Scenarios for a client library that knows several nodes."""

import contextlib

from harness.lossy_proxy import LossyProxy
from harness.program import free_port


def urls(*ports):
    return [f"http://127.0.0.1:{port}" for port in ports]


class NodeCases:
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

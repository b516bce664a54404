"""Each gateway with several real nodes: one that fails refuses nobody, and costs nothing."""

import concurrent.futures
import contextlib
import unittest.mock

from harness.cases import LedgerCase
from harness.client import Client
from harness.failing_nodes import FailingNodes, assert_billed
from harness.light_edge import LightEdge, Link, make_group, short_leases
from harness.program import ROOT, eventually

from gateways import envoy_gateway, gateways, istio, test_gateways
from gateways.test_gateways import CLIENT, HOSTREACH_401

ASKING_TWICE = (
    *(gateways.Nginx, gateways.Caddy, gateways.Haproxy, gateways.Traefik, gateways.Envoy),
    gateways.ApisixNodes,
)
KINDS = (*ASKING_TWICE, envoy_gateway.EnvoyGateway, istio.Istio)
REQUESTS = 12


def setUpModule():
    test_gateways.setUpModule()


def visit(gateway, token, method="GET"):
    with contextlib.closing(Client("127.0.0.1", gateway.hostreach, source=CLIENT)) as client:
        return gateway.visit(client, method, token)


def at_once(function, items):
    with concurrent.futures.ThreadPoolExecutor(len(items)) as pool:
        return list(pool.map(function, items))


class SeveralNodes(LedgerCase):
    """All gateways run side by side, so that their timeouts pass together."""

    arguments = ("--trusted-proxies", "127.0.0.1/32")
    election = short_leases("the tests wait until cut-off edges are stale")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        workspaces = ["hostreach", "horneross"]
        for name in workspaces:
            profile = (ROOT / "tools" / "profiles" / f"{name}.json").read_bytes()
            made = cls.root.post("/v1/workspaces", profile)
            assert made.status == 201, made
        cls.nodes = FailingNodes(cls.server, workspaces, cls.addClassCleanup)
        cls.app = cls.enterClassContext(contextlib.closing(gateways.App()))

    def start(self, *ports, kinds=KINDS):
        """Returns each gateway with a key of its own."""
        started = (contextlib.closing(kind(list(ports), self.app.port)) for kind in kinds)
        return {self.enterContext(gateway): self.key("hostreach") for gateway in started}

    def assert_all_served(self, keys):
        def statuses(gateway):
            methods = ("POST", "GET") * (REQUESTS // 2)
            return [visit(gateway, keys[gateway].token, method).status for method in methods]

        for gateway, seen in zip(keys, at_once(statuses, keys), strict=True):
            with self.subTest(gateway.recipe):
                self.assertEqual(seen, [200] * REQUESTS, gateway.log())

    def test_one_good_node_among_dead_and_stale_ones_serves_everybody(self):
        nodes = self.nodes
        keys = self.start(nodes.dead, nodes.stale, nodes.good)
        for gateway, key in keys.items():
            with self.subTest(gateway.recipe):
                denial = visit(gateway, "unknown", "POST")
                self.assertEqual((denial.status, denial.body.decode()), (401, HOSTREACH_401))
                self.assertIsNone(denial.header("Retry-After"))
                burst = at_once(lambda g, key=key: visit(g, key.token).status, [gateway] * 5)
                self.assertEqual(burst, [200] * 5)
        self.assert_all_served(keys)
        for gateway, key in keys.items():
            with self.subTest(gateway.recipe):
                assert_billed(self, key, 5 + REQUESTS)
                for address, status in ((CLIENT, 200), ("127.0.0.1", 403)):
                    bound = self.key("hostreach", allowedIps=[address])
                    self.assertEqual(visit(gateway, bound.token).status, status)

    def test_a_hanging_node_delays_few_requests_and_bills_none(self):
        keys = self.start(self.nodes.hanging, self.nodes.good)
        with self.nodes.hang():
            self.assert_all_served(keys)
        for gateway, key in keys.items():
            with self.subTest(gateway.recipe):
                self.assertLess(self.nodes.asked_while_hanging(key.token), REQUESTS // 2)
                assert_billed(self, key, REQUESTS)
        self.assertTrue(any(self.nodes.asked_while_hanging(key.token) for key in keys.values()))

    def test_a_stale_answer_is_the_last_resort(self):
        def link_to(server):
            return self.enterContext(contextlib.closing(Link(server)))

        def assert_statuses(why, wanted, times):
            def statuses(gateway):
                return [visit(gateway, key.token).status for key in (revoked, new) * times]

            for gateway, seen in zip(keys, at_once(statuses, keys), strict=True):
                with self.subTest(why, gateway=gateway.recipe):
                    self.assertEqual(seen, wanted * times, gateway.log())

        feed = link_to(self.server)
        edge = LightEdge(feed, make_group(self.server, "cut-off", ["hostreach", "horneross"]))
        self.addCleanup(edge.close)
        stale, current = link_to(edge.start()), link_to(self.server)
        keys = self.start(stale.port, current.port, self.nodes.dead, kinds=ASKING_TWICE)
        revoked = self.key("hostreach")  # the last key that the edge learns of
        with contextlib.closing(edge.client()) as client:
            eventually(
                lambda: client.get("/v1/authorize/hostreach", token=revoked.token).status == 200
            )
        feed.cut()
        self.act(revoked.id, "revoke")
        edge.wait_until_stale()
        new = self.key("hostreach")
        assert_statuses("beside a current node", [401, 200], 6)

        with current.stalled():
            assert_statuses("the current node hangs", [200, 401], 1)
        assert_statuses("it answers again", [401, 200], 3)

        current.upstream = edge
        current.reset()
        assert_statuses("all nodes are stale", [200, 401], 3)
        self.assert_all_served(keys)
        current.upstream = self.server
        current.reset()
        assert_statuses("one is current again", [401, 200], 3)

        counted = link_to(edge)
        counted.verify_request = accepted = unittest.mock.Mock(return_value=True)
        for kind in (gateways.Nginx, gateways.ApisixNodes):
            with (
                self.subTest(kind.recipe),
                contextlib.closing(kind([counted.port] * 2, self.app.port)) as one,
            ):
                accepted.reset_mock()
                statuses = [visit(one, revoked.token).status for _ in range(3)]
                self.assertEqual((statuses, accepted.call_count), ([200] * 3, 1))

        feed.mend()
        edge.wait_until_ready()
        edge.stop()
        for gateway, key in keys.items():
            with self.subTest(gateway.recipe):
                assert_billed(self, key, REQUESTS)

    def test_a_slow_check_at_each_node_takes_none_out(self):
        first, second = (self.enterContext(contextlib.closing(Link(self.server))) for _ in "12")
        keys = self.start(first.port, second.port)
        with first.stalled(), second.stalled():
            answers = at_once(lambda gateway: visit(gateway, keys[gateway].token), keys)
        for gateway, answer in zip(keys, answers, strict=True):
            with self.subTest(gateway.recipe):
                self.assertIn(answer.status, (503, 504))
        self.assert_all_served(keys)

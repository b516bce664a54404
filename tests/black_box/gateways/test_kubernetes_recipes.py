"""The recipes for Envoy Gateway and Istio prefer current nodes, and carry a real application."""

import concurrent.futures
import contextlib
import re
import ssl
import textwrap

from harness.certificates import Certificates
from harness.cluster import quick_election
from harness.failing_nodes import assert_billed
from harness.light_edge import EdgeCase
from harness.program import ROOT, free_port

from gateways import gateways, test_gateways, traffic_cases
from gateways.envoy_gateway import EnvoyGateway
from gateways.istio import Istio
from gateways.real_app import RealApp
from gateways.test_gateway_nodes import visit

# These controllers allow WebSockets on every route.
OTHERS_CASES = (traffic_cases.a_websocket_needs_a_key_and_a_route_that_allows_it,)
CASES = [case for case in traffic_cases.CASES if case not in OTHERS_CASES]
ROUNDS = 6


def setUpModule() -> None:
    test_gateways.setUpModule()


def inserted(lines: str, before: str) -> dict[str, str]:
    indent = before.removesuffix(before.lstrip())
    return {before: textwrap.indent(lines, indent) + before}


def allowing_escapes() -> dict[type, dict[str, str]]:
    """The steps of kubernetes.md."""
    page = (gateways.RECIPES / "kubernetes.md").read_text()
    match, route = re.findall("(?s)```yaml\n(.*?)```", page)
    return {
        EnvoyGateway: {
            "RejectRequest": "KeepUnchanged",
            **inserted(match, "            - {method: HEAD"),
        },
        Istio: {
            "REJECT_REQUEST": "KEEP_UNCHANGED",
            **inserted(route, "        # Routes that allow these escapes"),
        },
    }


class RecipeCase(EdgeCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.root.post("/v1/workspaces", (ROOT / "tools/profiles/hostreach.json").read_bytes())
        changed = cls.root.patch("/v1/workspaces/hostreach", {"onStale": "serve"})
        assert changed.status == 200, changed


class Recipes(RecipeCase):
    def test_a_real_application_works_through_both(self) -> None:
        app = self.enterContext(contextlib.closing(RealApp()))
        certificates = Certificates(self.server.directory, "ours")
        files = certificates.signed("api", "-addext", "subjectAltName=IP:127.0.0.1")
        tls = ssl.create_default_context(cafile=certificates.authority)
        started = [
            self.enterContext(contextlib.closing(kind(self.server.port, app.port, changes, files)))
            for kind, changes in allowing_escapes().items()
        ]
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(len(CASES) * len(started)))
        runs = {}
        for case in CASES:
            for gateway in started:
                visitor = traffic_cases.Visitor(gateway, tls, app, self.key("hostreach"))
                self.addCleanup(visitor.connection.close)
                run = runs[case.__name__, gateway.recipe] = pool.submit(case, visitor)
                if case not in traffic_cases.WAITING_CASES:
                    concurrent.futures.wait([run])
        for name, run in runs.items():
            with self.subTest(name):
                run.result()
        self.assertNotIn(None, app.key_ids)


class StaleAnswers(RecipeCase):
    election = quick_election("it waits until a cut-off edge is stale")

    def test_a_stale_answer_is_the_last_resort(self) -> None:
        app = self.enterContext(contextlib.closing(gateways.App()))
        revoked, feed = self.key("hostreach"), self.link()
        edge = self.edge(self.group("hostreach"), upstreams=feed)
        feed.cut()
        self.act(revoked.id, "revoke")
        edge.wait_until_stale()
        for kind in (EnvoyGateway, Istio):
            new, current = self.key("hostreach"), self.link()
            gateway = kind([edge.port, current.port, free_port()], app.port)
            with self.subTest(kind.recipe), contextlib.closing(gateway):
                tokens = (revoked.token, new.token) * ROUNDS
                seen = [visit(gateway, token).status for token in tokens]
                self.assertEqual(seen, [401, 200] * ROUNDS, gateway.log())
                assert_billed(self, new, ROUNDS)
                current.close()
                seen = [visit(gateway, token).status for token in tokens]
                self.assertEqual(seen, [200, 401] * ROUNDS, gateway.log())

"""An edge group's token opens only the routes below /v1/edge/, and no key opens those."""

import contextlib
import re

from harness.light_edge import EdgeCase
from harness.program import ROOT

from authority.api_description import operations_of

EDGE_ROUTES = re.findall(r'Method::(\w+), "(/v1/edge/.*?)"', (ROOT / "http/routes.cpp").read_text())


class GroupTokens(EdgeCase):
    config = "trusted_networks = []\ntrusted_proxies = []\n"

    def setUp(self):
        self.slug = self.workspace()
        self.shop = self.group(self.slug)

    def status(self, method, path, token):
        path = path.replace("{workspace}", self.slug).replace("{path}", "entries/000")
        path = re.sub(r"{\w+}", "-", path.replace("{id}", self.shop.id))
        headers = {"X-Keyledger-Caller": token} if token else {}
        body = None if method.upper() == "GET" else {}
        with contextlib.closing(self.server.client(token)) as client:
            return client.open(method.upper(), path, body, headers).status

    def test_the_token_is_no_key(self):
        for operation in operations_of(self.root.get("/openapi.json").json).values():
            if not operation.is_public:
                with self.subTest(operation.id):
                    status = self.status(operation.method, operation.path, self.shop.token)
                    self.assertIn(status, (401, 403))
        self.assertFalse(self.verify(self.shop.token, self.root)["valid"])

    def test_no_key_opens_a_route_for_edges(self):
        self.assertGreaterEqual(len(EDGE_ROUTES), 4)
        for token in (None, self.server.root_token, self.key(self.slug).token):
            for method, path in EDGE_ROUTES:
                self.assertEqual(self.status(method, path, token), 401, path)

    def test_without_an_edges_signature_the_token_only_reads(self):
        for method, path in EDGE_ROUTES:
            expected = 200 if method == "get" else 401
            self.assertEqual(self.status(method, path, self.shop.token), expected, path)

"""An edge group's token opens only the routes below /v1/edge/, and no key opens those."""

import contextlib
import re

from harness.light_edge import EdgeCase

from authority.api_description import operations_of


class GroupTokens(EdgeCase):
    config = "trusted_networks = []\ntrusted_proxies = []\n"

    def setUp(self):
        self.slug = self.workspace()
        self.shop = self.group(self.slug)
        operations = operations_of(self.root.get("/openapi.json").json).values()
        routes = {(each.method, each.path) for each in operations if not each.is_public}
        self.of_edges = {route for route in routes if route[1].startswith("/v1/edge/")}
        self.others = routes - self.of_edges

    def status(self, method, path, token):
        path = path.replace("{workspace}", self.slug).replace("{path}", "entries/000")
        path = re.sub(r"{\w+}", "-", path.replace("{id}", self.shop.id))
        headers = {"X-Keyledger-Caller": token} if token else {}
        body = None if method == "GET" else {}
        with contextlib.closing(self.server.client(token)) as client:
            return client.open(method, path, body, headers).status

    def test_the_token_is_no_key(self):
        for method, path in self.others:
            self.assertIn(self.status(method, path, self.shop.token), (401, 403), path)
        self.assertFalse(self.verify(self.shop.token, self.root)["valid"])

    def test_no_key_opens_a_route_for_edges(self):
        self.assertGreaterEqual(len(self.of_edges), 4)
        for token in (None, self.server.root_token, self.key(self.slug).token):
            for method, path in self.of_edges:
                self.assertEqual(self.status(method, path, token), 401, path)

    def test_without_an_edges_signature_the_token_only_reads(self):
        for method, path in self.of_edges:
            expected = 200 if method == "GET" else 401
            self.assertEqual(self.status(method, path, self.shop.token), expected, path)

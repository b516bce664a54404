"""A cluster for the tests of a class, and what most of them do with it."""

import secrets
import unittest

from harness.cases import Key, away_from_midnight, logs_on_failure, numbers, staying_in
from harness.cluster import STEADY_ELECTION, Cluster, patient, settled


def is_steady(node):
    """Whether no load excuses a 503: it was given no short election timeout."""
    flag, steady = STEADY_ELECTION
    return flag not in node.arguments or node.arguments[node.arguments.index(flag) + 1] == steady


def created(node, request):
    """The answer to a request for a fixture. One whose outcome is unknown is left unused."""
    return request() if is_steady(node) else settled(request)


class ClusterCase(unittest.TestCase):
    """With a short election timeout, the helpers wait out a 503. With the default they fail."""

    voters, edges = 3, 0
    arguments = ()
    format = None  # in which the ledger starts, only in tests about formats
    cluster = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(cls.voters, cls.edges, cls.arguments, format=cls.format)
        cls.addClassCleanup(cls.cluster.close)

    def run(self, result=None):
        away_from_midnight()
        with logs_on_failure(self, result, self.cluster.nodes if self.cluster else []):
            return super().run(result)

    def expect(self, answer, status=200):
        self.assertEqual(answer.status, status, answer)
        return answer.json if answer.body else None

    def workspace(self, node, **fields):
        def create():
            slug = f"ws-{next(numbers)}-{secrets.token_hex(3)}"
            environments = [{"name": "live", "tag": "live"}]
            body = {"slug": slug, "name": "T", "prefix": "hr", "environments": environments}
            return node.root().post("/v1/workspaces", body | staying_in(self.format) | fields)

        return self.expect(created(node, create), 201)["slug"]

    def key(self, node, workspace, **fields):
        body = {"name": f"key {next(numbers)}", "environment": "live", "scopes": [], **fields}
        path = f"/v1/workspaces/{workspace}/keys"
        made = self.expect(created(node, lambda: node.root().post(path, body)), 201)
        return Key(made["key"]["id"], made["token"], made["key"])

    def code(self, node, token, **fields):
        client = node.client() if is_steady(node) else patient(node)
        return self.expect(client.post("/v1/verify", {"token": token, **fields}))["code"]

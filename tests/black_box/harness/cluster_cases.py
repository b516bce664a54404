"""A cluster for the tests of a class, and what most of them do with it."""

import secrets
import unittest

from harness.cases import Key, away_from_midnight, logs_on_failure, numbers
from harness.cluster import Cluster


class ClusterCase(unittest.TestCase):
    voters, edges = 3, 0
    arguments = ()
    cluster = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(cls.voters, cls.edges, cls.arguments)
        cls.addClassCleanup(cls.cluster.close)

    def run(self, result=None):
        away_from_midnight()
        with logs_on_failure(self, result, self.cluster.nodes if self.cluster else []):
            return super().run(result)

    def expect(self, answer, status=200):
        self.assertEqual(answer.status, status, answer)
        return answer.json if answer.body else None

    def workspace(self, node):
        slug = f"ws-{next(numbers)}-{secrets.token_hex(3)}"
        environments = [{"name": "live", "tag": "live"}]
        body = {"slug": slug, "name": "T", "prefix": "hr", "environments": environments}
        self.expect(node.root().post("/v1/workspaces", body), 201)
        return slug

    def key(self, node, workspace, **fields):
        body = {"name": f"key {next(numbers)}", "environment": "live", "scopes": [], **fields}
        made = self.expect(node.root().post(f"/v1/workspaces/{workspace}/keys", body), 201)
        return Key(made["key"]["id"], made["token"], made["key"])

    def code(self, node, token, **fields):
        return self.expect(node.client().post("/v1/verify", {"token": token, **fields}))["code"]

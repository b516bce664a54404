"""An erasure moves an upgraded ledger to a newer format, unless `format_max` holds it."""

import contextlib
import json
import unittest

from harness.cluster import Cluster, Node
from harness.program import Server
from harness.terminal import TerminalCase
from retention.erased_data import PATH, finished
from storage.backups import CONFLICT

from upgrade.released import TODAY, RunsProgram, programs_below

MAIL = "ada@example.com"
ADDRESS = "127.0.0.77"
MOVED = "X-Ledger-Format-Moved"
RELEASE = programs_below(4)[-1]


class SwitchedServer(RunsProgram, Server):
    program = RELEASE


class SwitchedNode(RunsProgram, Node):
    program = RELEASE


class SwitchedCluster(Cluster):
    def make_node(self):
        return SwitchedNode()


class SwitchedCase(TerminalCase):
    @classmethod
    def prepare_server(cls):
        cls.server = SwitchedServer()
        cls.addClassCleanup(cls.server.close)

    def switch_to(self, program):
        self.server.program = program
        self.restart()

    def traces(self):
        """Returns the person's admin key, and a key whose events have their name and address."""
        own, other = self.admin(["*"], owner=MAIL), self.key(self.workspace())
        with contextlib.closing(self.server.client(own.token, ADDRESS)) as client:
            self.expect(client.patch(f"/v1/keys/{other.id}", {"name": f"for {MAIL}"}))
        self.assertEqual(self.traces_in(other), [MAIL, ADDRESS])
        return own, other

    def traces_in(self, key):
        events = json.dumps(self.expect(self.root.get(f"/v1/keys/{key.id}/events")))
        return [text for text in (MAIL, ADDRESS) if text in events]


class Upgraded(SwitchedCase):
    def test_a_plain_erasure_takes_everything_and_says_that_the_format_moves(self):
        _, other = self.traces()
        self.switch_to(TODAY)
        erase = "erase", "--owner", MAIL, "--revoke"
        self.assertIn("ledger to format 4", self.cli(*erase, "--dry-run", "-o", "table").stdout)
        erased = self.cli(*erase)
        self.assertIn("has moved the ledger to format 4", erased.stderr)
        finished(self.root, json.loads(erased.stdout)["seq"])
        self.assertEqual(self.traces_in(other), [])


class HeldServer(SwitchedCase):
    def test_an_erasure_lists_what_remains_and_the_release_opens_the_ledger(self):
        own, other = self.traces()
        self.switch_to(TODAY.held_to(3))
        erase = "erase", "--owner", MAIL, "--revoke"
        self.assertEqual(self.one(*erase, "--dry-run")["movesToFormat"], 3)
        erasure = json.loads(self.cli(*erase, status=CONFLICT).stdout)
        self.assertCountEqual(
            [(left["why"], left["id"], left["field"]) for left in erasure["remaining"]],
            [("upgrade_unfinished", other.id, field) for field in ("name", "actorAddress")],
        )
        finished(self.root, erasure["seq"])
        again = *erase, "--mention", ADDRESS
        self.assertIn("format_max", self.cli(*again, status=CONFLICT).stderr)

        self.switch_to(RELEASE)
        self.assertIsNone(self.document(own.id)["owner"])

        self.switch_to(TODAY)
        finished(self.root, self.one(*again)["seq"])
        self.assertEqual(self.traces_in(other), [])


class HeldCluster(unittest.TestCase):
    def switch_to(self, *programs):
        for node, program in zip(self.cluster.nodes, programs, strict=True):
            node.stop()
            node.program = program
            node.start()
            self.cluster.wait_until_applied()
        return self.cluster.wait_for_leader().root()

    def test_one_node_holds_the_format_for_all(self):
        self.cluster = SwitchedCluster()
        self.addCleanup(self.cluster.close)
        root = self.switch_to(TODAY, TODAY, TODAY.held_to(3))
        environment = root.get("/v1/workspaces/system").json["environments"][0]["name"]
        key = {"environment": environment, "scopes": ["*"], "name": MAIL}
        for body in (key, key | {"owner": MAIL}):
            created = root.post("/v1/workspaces/system/keys", body)
            self.assertEqual(created.status, 201, created.body)
        erased = root.post(PATH, {"owner": MAIL, "keys": "revoke"})
        self.assertEqual((erased.json["keys"], erased.header(MOVED)), (1, "3"))
        self.assertEqual([left["why"] for left in erased.json["remaining"]], ["upgrade_unfinished"])
        finished(root, erased.json["seq"])

        root = self.switch_to(RELEASE, RELEASE, RELEASE)
        self.assertEqual(root.get("/v1/cluster").json["format"], 3)
        finished(root, erased.json["seq"])

"""Unused keys suspend themselves. unused_key_finder_test.cpp has the exact times."""

import json
import pathlib
import shutil
import tempfile
import unittest

from harness.cases import Key, MovedClockCase, seconds_of
from harness.cluster import Cluster, Node
from harness.derived import derive
from harness.light_edge import EdgeCase
from harness.moved_clock import DAY, HOUR, QUIET_MOMENT, MovedClock
from harness.program import eventually, run_program

from notices.webhook_case import WebhookCase


class UnusedKeys(WebhookCase, EdgeCase, MovedClockCase):
    def setUp(self) -> None:
        super().setUp()
        self.path = f"/v1/workspaces/{self.home}"
        self.cli("workspaces", "update", self.home, "--suspend-unused-after", "2d")

    def cli(self, *arguments: object) -> str:
        environment = self.clock.environment | {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        result = run_program(*arguments, environment=environment)
        self.assertEqual(result.returncode, 0, result)
        return result.stdout

    def steps(self, key: Key) -> list[dict]:
        query = f"type=NoticeRaised,KeySuspended&workspace={key.document['workspace']}"
        events = self.expect(self.root.get(f"/v1/events?{query}"))["items"]
        return [event for event in events if event["data"]["keyId"] == key.id]

    def next_step(self, key: Key, hours: int) -> dict:
        """Moves the clock, and waits for the key's next warning or its suspension."""
        count = len(self.steps(key))
        self.clock.move(hours * HOUR)
        return eventually(lambda: self.steps(key)[count:], 20, "the key's next step")[0]

    def warn_twice(self, key: Key, other: Key | None = None) -> None:
        for hours, lead, is_final in ((25, DAY, False), (13, DAY / 2, True)):
            event = self.next_step(key, hours)
            left = seconds_of(event["data"]["suspendsAt"]) - seconds_of(event["time"])
            self.assertEqual((round(left), event["data"]["final"]), (lead, is_final))
            # A warning that came after the next move would put the other key's last one off.
            if other:
                eventually(
                    lambda: len(self.steps(other)) == len(self.steps(key)), 20, "its warning"
                )

    def test_the_setting_is_applied_removed_and_bounded(self) -> None:
        file = self.server.directory / "wanted.yaml"
        exported = self.cli("apply", "--export")
        file.write_text(exported)
        self.cli("workspaces", "update", self.home, "--suspend-unused-after", "")
        self.assertNotIn("suspendUnusedAfter", self.root.get(self.path).json)
        self.cli("apply", "--file", file, "--yes")
        self.assertEqual(self.root.get(self.path).json["suspendUnusedAfter"], "2d")
        for wrong in ("3m", "3651d", "soon", 90):
            answer = self.root.patch(self.path, {"suspendUnusedAfter": wrong})
            self.blames(answer, "/suspendUnusedAfter")
        self.problem(self.root.patch("/v1/workspaces/system", {"suspendUnusedAfter": "9d"}), 409)

    def test_a_default_webhook_hears_two_warnings_and_a_derived_token_is_a_use(self) -> None:
        self.expect(self.root.patch(self.path, {"derivedTokens": {"maxLifetime": "24h"}}))
        parent, idle = self.key(self.home), self.key(self.home)
        token = derive(self.server.client(), parent, expires_in=DAY)
        self.webhook()
        self.clock.move(23 * HOUR)
        self.assertEqual(self.code(token), "valid")
        self.used(parent.id, {"valid": 2})
        self.next_step(idle, 2)
        self.assertEqual(self.steps(parent), [])
        self.assertEqual(self.code(parent.token, durable=True), "valid")
        self.next_step(idle, 13)
        self.assertEqual(self.code(parent.token, durable=True), "valid")
        self.assertEqual(self.next_step(idle, 13)["actor"]["kind"], "system")
        self.assertEqual(self.code(idle.token), "suspended")
        messages = self.receiver.wait_for(3)
        self.assertEqual([m.type for m in messages], [*["api_key.unused"] * 2, "api_key.suspended"])
        self.assertEqual(messages[-1].json["data"]["suspendedFor"], "unused")
        self.assertNotIn("suspendedFor", json.dumps(self.act(idle.id, "resume")))
        self.assertEqual(self.code(idle.token), "valid")

    def test_an_imported_key_counts_as_unused_from_its_import_whatever_its_past(self) -> None:
        item = {"name": "old", "environment": "live", "scopes": [], "digest": "sha256:" + "5a" * 32}
        item |= {"createdAt": "2020-01-01", "lastUsedAt": "2021-01-01"}
        made = self.expect(self.root.post(f"{self.path}/keys:import", {"items": [item]}), 201)
        document = self.document(made["items"][0]["id"])
        warning = self.next_step(Key(document["id"], "", document), 25)["data"]
        self.assertEqual((warning["unusedSince"], warning["final"]), (document["createdAt"], False))

    def test_only_a_deliberate_suspension_blocks_the_owner_in_the_portal(self) -> None:
        idle = self.key(self.home, owner="ana")
        self.warn_twice(idle)
        self.next_step(idle, 13)
        self.restart()
        self.assertEqual(self.document(idle.id)["suspendedFor"], "unused")
        session = self.root.post(f"{self.path}/portal-sessions", {"owner": "ana"}).json["token"]
        customer, keys = self.server.client(session), f"/portal/{self.home}{self.path}/keys"
        body = {"name": "another", "environment": "live", "scopes": []}
        self.expect(customer.post(keys, body), 201)
        self.act(idle.id, "suspend")
        self.assertEqual(self.problem(customer.post(keys, body), 409)["rule"], "adoption_required")

    def test_a_use_that_a_restore_has_lost_causes_no_suspension(self) -> None:
        key, server = self.key(self.home), self.server
        self.warn_twice(key)
        backup, log_key = server.directory / "backup", server.directory / "log.key"
        self.cli("backup", "--to", backup)
        self.clock.move(HOUR)
        used_at = self.clock.now()
        self.assertEqual(self.code(key.token), "valid")
        server.stop()
        shutil.copy(server.data / "log.key", log_key)
        shutil.rmtree(server.data)
        self.cli("restore", "--from", backup, "--log-key", log_key, "--data", server.data)
        server.start()
        self.connect()
        warning = self.next_step(key, 25)["data"]
        self.assertIs(warning.get("final"), True)
        self.assertGreaterEqual(seconds_of(warning["suspendsAt"]), used_at + 36 * HOUR)
        self.assertEqual(self.code(key.token), "valid")

    def test_a_crash_repeats_only_a_last_warning_that_came_before_it(self) -> None:
        key = self.key(self.home)
        self.clock.move(20 * HOUR)
        self.crash()
        first = self.next_step(key, 5)["data"]
        self.assertEqual(first["unusedSince"], key.document["createdAt"])
        for _ in range(2):
            self.crash()
            self.assertIs(self.next_step(key, 13)["data"].get("final"), True)
        self.assertEqual(self.next_step(key, 13)["type"], "KeySuspended")

    def test_a_cut_off_edge_holds_suspensions_until_its_checks_arrive(self) -> None:
        self.expect(self.root.patch(self.path, {"onStale": "serve"}))
        used, idle = self.key(self.home), self.key(self.home)
        self.warn_twice(idle)
        link = self.link()
        edge = self.edge(self.group(self.home), "--usage-report-interval", "50ms", upstreams=link)
        link.cut()
        self.assertEqual(self.code(used.token, client=edge.client()), "valid")
        # This workspace has no edge, so its key shows that the leader has looked meanwhile.
        other = self.key(self.workspace(suspendUnusedAfter="1d"))
        for hours in (13, 7, 7):
            self.next_step(other, hours)
        self.assertEqual(self.code(other.token), "suspended")
        self.assertEqual(len(self.steps(idle)), 2)
        self.assertIn(f"unused_keys_held workspace={self.home}", self.server.log_tail())
        link.mend()
        eventually(lambda: self.steps(idle)[2:], 20, "the suspension")
        self.assertEqual(self.code(used.token), "valid")
        edge.stop()

    def test_the_gap_of_an_edge_spares_only_its_own_workspaces(self) -> None:
        spared, idle = self.key(self.home), self.key(self.workspace(suspendUnusedAfter="2d"))
        self.warn_twice(idle, spared)
        edge = self.edge(self.group(self.home))
        edge.crash()
        edge.stop()
        self.assertEqual(self.next_step(idle, 13)["type"], "KeySuspended")
        repeated = eventually(lambda: self.steps(spared)[2:], 20, "another warning")[0]
        self.assertIs(repeated["data"].get("final"), True)


class MovedCluster(Cluster):
    """One voter, which therefore always leads, and one full edge."""

    def __init__(self, directory: str) -> None:
        self.clock = MovedClock(pathlib.Path(directory), QUIET_MOMENT)
        super().__init__(1, 1)

    def make_node(self) -> Node:
        node = super().make_node()
        node.environment = self.clock.environment
        return node


class UnusedKeysInACluster(unittest.TestCase):
    def test_a_member_that_is_away_holds_suspensions(self) -> None:
        cluster = MovedCluster(self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(cluster.close)
        leader, member = cluster.nodes
        root = leader.root()
        body = {"slug": "idle", "name": "Idle", "prefix": "id", "suspendUnusedAfter": "1d"}
        root.post("/v1/workspaces", body | {"environments": [{"name": "live", "tag": "live"}]})
        body = {"name": "idle", "environment": "live", "scopes": []}
        path = "/v1/keys/" + root.post("/v1/workspaces/idle/keys", body).json["key"]["id"]
        member.stop()

        def is_held_later() -> bool:
            if "unused_keys_held" in leader.log_tail():
                return True
            now = seconds_of(root.get(f"{path}/explanation").json["at"])
            if now > cluster.clock.now() - HOUR:
                cluster.clock.move(7 * HOUR)
            return False

        eventually(is_held_later, 60, "a held suspension")
        self.assertEqual(root.get(path).json["status"], "active")
        member.start()
        eventually(lambda: root.get(path).json.get("suspendedFor"), 20, "the suspension")

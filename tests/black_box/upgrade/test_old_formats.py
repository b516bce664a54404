"""A ledger below format 6 moves there with one event, before anything else is decided.

test_stored_ledgers.py also checks that for every recorded ledger and backup.
"""

import contextlib
import fcntl
import itertools
import tempfile

from audit.auditor import contents
from harness.cases import made_up_token
from harness.cluster import Node
from harness.light_edge import Group, LightEdge
from harness.moved_clock import DAY, MovedClock
from harness.program import eventually, in_threads, run_program
from harness.restorable import recorded_losses, stored_events
from harness.terminal import CONFIGURATION

from upgrade.history import Ledger
from upgrade.stored import GOLDEN, StoredCase

FORMAT_4, FORMAT_5 = "released-48c2894-format-4", "released-6b93a22-format-5"
CLUSTER = "cluster-6b93a22"
SPLIT = "fromPlan", "fromCredits", "overage"


class MoveCase(StoredCase):
    def assert_moved(self, server, size: int) -> None:
        """The stopped server's ledger had `size` events before today's program opened it."""
        events = [one for one in stored_events(server.data) if one["seq"] >= size]
        # The stop of a cluster's last node is only in its Raft log, until there is a majority.
        first, *later = itertools.dropwhile(lambda one: one["type"] == "LedgerStopped", events)
        self.assertEqual((first["type"], first["data"].get("format")), ("FormatRaised", 6))
        self.assertNotIn("FormatRaised", [one["type"] for one in later])
        verify = "audit", "verify", "--data", server.data, "--derived"
        result = run_program(*verify, environment=server.environment)
        self.assertEqual(result.returncode, 0, result)

    def size_of(self, server) -> int:
        return int(stored_events(server.data)[-1]["seq"]) + 1


class OneServer(MoveCase):
    def refused(self, ledger: Ledger, *flags: str) -> str:
        """What `events list` says about the period for which it can't know."""
        access = {"KEYLEDGER_URL": f"http://{ledger.host}:{ledger.port}"}
        access |= ledger.environment | {"KEYLEDGER_TOKEN": ledger.root_token}
        result = run_program("events", "list", "--refused", *flags, environment=access)
        self.assertEqual(result.returncode, 0, result)
        return result.stderr

    def test_a_ledger_that_was_never_served_moves_and_misses_no_request(self) -> None:
        for commit in "6b93a22", "f775452c":
            with self.subTest(commit):
                ledger = self.ledger(f"unopened-{commit}")
                size = self.size_of(ledger)
                ledger.start().restart()
                self.assertEqual(ledger.ask("GET", "/v1/cluster")["format"], 6)
                self.assertEqual(self.refused(ledger), "")
                self.assertNotIn("remark", ledger.ask("GET", "/v1/reports/requests")["report"])
                ledger.stop()
                self.assert_moved(ledger, size)

    def test_requests_are_recorded_from_the_move_on_and_questions_say_so(self) -> None:
        ledger = self.ledger(FORMAT_4).start()
        (raised,) = ledger.ask("GET", "/v1/events?type=FormatRaised")["items"]
        self.assertEqual(ledger.ask("GET", "/v1/cluster")["requestsSince"], raised["time"])
        self.assertIn(f"before {raised['time']}", self.refused(ledger))
        self.assertEqual(self.refused(ledger, "--since", raised["time"]), "")
        self.assertEqual(ledger.client(made_up_token()).get("/v1/session").status, 401)
        eventually(lambda: ledger.ask("GET", "/v1/events?refused=true")["items"])

    def test_statements_say_how_units_were_paid_from_the_next_period_on(self) -> None:
        ledger, customer = self.ledger(FORMAT_5).start(), "/v1/workspaces/acme/customers/hooli"

        def split_after_a_charge() -> list[int | None]:
            ledger.ask("POST", f"{customer}:charge", {"cost": 60})
            (current,) = ledger.ask("GET", f"{customer}/statements?period=current")["items"]
            return [current[part] for part in SPLIT]

        ledger.arguments.append("--rebuild")
        self.assertEqual(split_after_a_charge(), [None, None, None])
        ledger.stop()
        ledger.move_clock(32 * DAY)
        ledger.start()
        # Their own limit is 50, and the first charge has spent their credits.
        self.assertEqual(split_after_a_charge(), [50, 0, 10])

    def test_the_recovery_of_a_root_key_moves_it_first(self) -> None:
        ledger = self.ledger(FORMAT_4)
        size = self.size_of(ledger)
        ledger.root_token = ledger.run("init", "--data", ledger.data, "--recover").strip()
        self.assert_moved(ledger, size)
        ledger.start().ask("GET", "/v1/me")
        ledger.stop()
        self.assert_moved(ledger, size)

    def test_it_moves_before_its_restore_is_recorded(self) -> None:
        ledger = self.ledger(FORMAT_4)
        size, backup = self.size_of(ledger), self.kept / "newest"
        ledger.run("backup", "--data", ledger.data, "--to", backup)
        self.assertEqual(self.size_of(ledger), size)
        key, ledger.data = ledger.data / "log.key", ledger.directory / "restored"
        ledger.run("restore", "--from", backup, "--data", ledger.data, "--log-key", key)
        ledger.start().stop()
        self.assertEqual(recorded_losses(ledger.data), [("restore", size)])
        self.assert_moved(ledger, size)

    def test_with_a_lower_format_max_nothing_is_written(self) -> None:
        ledger = self.ledger(FORMAT_5, "crashed")
        before, new = contents(ledger.data), ledger.directory / "new"
        for command in (
            ledger.command("127.0.0.1:0"),
            ("init", "--data", ledger.data, "--recover"),
            ("init", "--data", new),
        ):
            result = run_program(*command, environment={"KEYLEDGER_FORMAT_MAX": "5"})
            self.assertEqual(result.returncode, CONFIGURATION, result)
            self.assertRegex(result.stderr, "(?i)format.max")
        self.assertEqual(contents(ledger.data), before)
        self.assertFalse(new.exists())


class StoppedCluster(MoveCase):
    """0.4.0 left three voters in format 5, and a light edge. Their addresses are in the ledger."""

    def setUp(self) -> None:
        # Another run of these tests would need the same addresses.
        lock = self.enterContext(open(GOLDEN / f"{CLUSTER}.tar.xz", "rb"))  # noqa: SIM115
        fcntl.flock(lock, fcntl.LOCK_EX)
        self.unpack(CLUSTER)
        self.clock = MovedClock(
            self.enterContext(tempfile.TemporaryDirectory()), self.notes["time"]
        )
        self.nodes = [self.node(number, **one) for number, one in enumerate(self.notes["nodes"], 1)]
        self.size = max(map(self.size_of, self.nodes))

    def node(self, number: int, address: str, peer: str) -> Node:
        node = self.enterContext(contextlib.closing(Node()))
        node.arguments[node.arguments.index(node.peer)] = node.peer = peer
        node.address, node.data = address, self.kept / f"node-{number}"
        node.root_token, node.environment = self.notes["root_token"], self.clock.environment
        return node

    def come_up(self, nodes: list[Node]) -> list[Node | LightEdge]:
        in_threads(len(nodes), lambda index: nodes[index].start())
        upstreams = [f"http://{node.address}" for node in self.nodes]
        edge = LightEdge(
            upstreams, Group(**self.notes["group"]), environment=self.clock.environment
        )
        self.addCleanup(edge.close)
        edge.data = self.kept / "edge"
        servers = [*nodes, edge.start()]
        for server in servers:
            eventually(server.is_ready, 30, "a ready server")
            for code, token in self.notes["tokens"].items():
                self.assertEqual(self.code(server, token), code)
        latest = {"X-Ledger-At-Least": "latest"}
        customer = nodes[0].root().get("/v1/workspaces/acme/customers/globex", headers=latest)
        remaining = customer.json["limits"]["quota"]["remaining"]
        self.assertEqual(remaining, self.notes["remaining"] - len(servers))
        return servers

    def code(self, server: Node | LightEdge, token: str) -> str:
        return str(server.client().post("/v1/verify", {"token": token}).json["code"])

    def assert_all_moved(self, servers: list[Node | LightEdge]) -> None:
        for server in reversed(servers):
            server.stop()
        for node in servers[:-1]:
            self.assert_moved(node, self.size)

    def test_it_comes_up(self) -> None:
        servers = self.come_up(self.nodes)
        revoked = self.nodes[0].root().post(f"/v1/keys/{self.notes['key']}:revoke", {})
        self.assertEqual(revoked.status, 200, revoked)
        for server in servers:
            self.assertEqual(self.code(server, self.notes["tokens"]["valid"]), "revoked")
        self.assert_all_moved(servers)

    def test_it_comes_up_with_a_dead_node(self) -> None:
        self.assert_all_moved(self.come_up(self.nodes[1:]))

    def test_a_restore_of_one_node_moves_it_first(self) -> None:
        node, backup = self.nodes[0], self.kept / "backup"
        size, original, node.data = self.size_of(node), node.data, self.kept / "restored"
        for command in (
            ("backup", "--data", original, "--to", backup),
            ("restore", "--from", backup, "--data", node.data, "--log-key", original / "log.key"),
        ):
            run_program(*command, environment=node.environment, check=True)
        self.assertEqual(len(node.start().status()["nodes"]), 1)
        node.stop()
        self.assert_moved(node, size)

    def test_the_recovery_of_one_node_moves_it_first(self) -> None:
        node = self.nodes[0]
        size = self.size_of(node)
        result = run_program(
            "recover", "--data", node.data, "--force-new-cluster", environment=node.environment
        )
        self.assertEqual(result.returncode, 0, result)
        self.assert_moved(node, size)
        self.assertEqual(len(node.start().status()["nodes"]), 1)
        self.assertEqual(self.code(node, self.notes["tokens"]["valid"]), "valid")

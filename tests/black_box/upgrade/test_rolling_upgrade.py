"""Nodes that are restarted and upgraded one after the other, while clients write, check and spend.

The older program is the last release (tests/released/build). What clients noticed is
printed, and written to build/test-logs/rolling-upgrade.txt.

With the server's default timeout, an election can come at any moment on a busy machine. So every
call is made until it has an answer, and what needs a certain leader is repeated until that node has
led throughout.
"""

import contextlib
import types
import unittest

from harness.budget import budget
from harness.cluster import Cluster, quick_election
from harness.light_edge import make_group
from harness.program import ROOT, eventually, free_port

from upgrade.released import RELEASE, RELEASED_FORMATS, TODAY, AgedLightEdge, AgedNode, add_case
from upgrade.rolling_traffic import COST, Persistent, Spender, Traffic, Writer

FIGURES = ROOT / "build" / "test-logs" / "rolling-upgrade.txt"
STEPS = budget(3, 12)  # of each client, in each state of the cluster
SECONDS = 60  # for anything to come true
LIMIT = 100_000_000
WORKSPACE = "rolling"
CUSTOMER = f"/v1/workspaces/{WORKSPACE}/customers/globex"
DEFAULT_ELECTION = quick_election("it measures pauses with the server's own default", 0.5)


class AgedCluster(Cluster):
    """`program` is that of the nodes that are added."""

    def __init__(self, program, voters, edges, arguments):
        self.program = program
        super().__init__(voters, edges, arguments)

    def make_node(self):
        return AgedNode(self.program, self.arguments)


class Rolling(unittest.TestCase):
    """Each test has a cluster of its own, since none is as it was afterwards."""

    election = ()

    def begin(self, program, voters=3, edges=0):
        self.shape = voters, edges
        self.cluster = AgedCluster(program, voters, edges, self.election)
        self.addCleanup(self.cluster.close)
        self.asker = Persistent(self.cluster.nodes, self.cluster.token)
        self.guest = Persistent(self.cluster.nodes)
        environments = [{"name": "live", "tag": "live"}]
        body = {"slug": WORKSPACE, "name": "T", "prefix": "hr", "environments": environments}
        self.asker.ask("POST", "/v1/workspaces", body, (201,))
        self.cluster.wait_until_applied()

    def key(self, **fields):
        """All nodes know it, since the spenders accept no "unknown"."""
        key = self.asker.make_key(WORKSPACE, **fields)
        self.cluster.wait_until_applied()
        return key

    def writers(self, count):
        return [Writer(self.cluster, number, WORKSPACE) for number in range(count)]

    def status(self, node):
        return self.asker.ask("GET", "/v1/cluster", node=node).json

    def leader_last(self):
        leader = self.cluster.wait_for_leader()
        return sorted(self.cluster.nodes, key=lambda node: node is leader)

    def wait_until_whole(self):
        eventually(lambda: self.cluster.has(*self.shape), SECONDS, "a whole cluster")
        self.cluster.wait_until_applied()

    def wait_for_format(self, number, nodes=None):
        def is_agreed():
            return all(self.status(one)["format"] == number for one in nodes or self.cluster.nodes)

        eventually(is_agreed, SECONDS, f"format {number}")

    def restart(self, node, program, traffic=None):
        """While it is down, clients go on."""
        node.stop()
        if traffic:
            traffic.go_on(STEPS)
        node.program = program
        node.start()
        self.wait_until_whole()

    def led_by(self, node, action):
        """The result of an action during all of which the node has led."""
        results = []

        def was_led():
            before = self.status(node)
            if before["leader"] != before["self"]:
                # 409: it has become the leader meanwhile.
                self.asker.ask("POST", "/v1/cluster:transfer", {"to": before["self"]}, (200, 409))
                return False
            results.append(action())
            self.cluster.wait_until_applied()  # a leader that was replaced learns of it here
            return self.status(node)["term"] == before["term"]

        eventually(was_led, 2 * SECONDS, f"a whole turn of {node.address} as the leader")
        return results[-1]

    def note(self, what, traffic):
        line = f"{what}: {traffic.figures()}\n"
        FIGURES.parent.mkdir(parents=True, exist_ok=True)
        with open(FIGURES, "a", encoding="utf-8") as figures:
            figures.write(line)
        print("\n" + line, end="")

    def code(self, node, token):
        return self.guest.ask("POST", "/v1/verify", {"token": token}, node=node).json["code"]

    def hold_to(self, writers):
        """Every node knows all that was answered."""
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            for writer in writers:
                for tokens, code in ((writer.alive, "valid"), (writer.revoked, "revoked")):
                    self.assertTrue(tokens)
                    for token in tokens.values():
                        self.assertEqual(self.code(node, token), code)

    def change(self, key, change, expected=(200,), node=None):
        return self.asker.ask("PATCH", f"/v1/keys/{key.id}", change, expected, node=node)

    def spent(self, key):
        quota = self.asker.ask("GET", f"/v1/keys/{key.id}", at_least="latest").json["quota"]
        return quota["limit"] - quota["remaining"]

    def leases(self):
        return self.asker.ask("GET", "/v1/events?type=QuotaLeased", at_least="latest").json["items"]

    def assert_counted(self, key, spenders):
        """Of a quota without a lease: each check that was let in, and none that was not made."""
        accepted = sum(spender.accepted for spender in spenders)
        maybe = sum(spender.maybe_spent() for spender in spenders)
        self.assertGreater(accepted, 0)
        self.assertIn(self.spent(key), range(accepted, accepted + maybe + 1))


class FromRelease:
    """The last release has moved the ledger to `format`."""

    format = None
    election = DEFAULT_ELECTION

    def move_to_its_format(self):
        """Returns a key of a customer whose checks draw on an overdraft."""
        upgrade = "POST", "/v1/ledger:upgrade", {"format": self.format}, (200, 409)
        # 409: a node that has just joined hasn't said yet which formats it reads.
        eventually(lambda: self.asker.ask(*upgrade).status == 200, SECONDS, "the format's move")
        self.wait_for_format(self.format)
        plan = {"slug": "pro", "quota": {"limit": LIMIT, "window": None, "overdraft": LIMIT // 100}}
        calls = {"kind": "quota", "meter": "checks", "limit": 1, "window": "366d"}
        plan["namedLimits"] = {"calls": calls | {"overage": "unlimited"}}
        self.asker.ask("POST", f"/v1/workspaces/{WORKSPACE}/plans", plan, (201,))
        self.asker.ask("PUT", CUSTOMER, {"plan": "pro"}, (200, 201))
        return self.key(owner="globex")

    def assert_billed(self, spender):
        """Each node reports the checks that it allowed from the overdraft a moment later."""

        def billed():
            quota = self.asker.ask("GET", CUSTOMER, at_least="latest").json["limits"]["quota"]
            return quota["limit"] - quota["remaining"]

        self.assertGreater(spender.accepted, 0)
        eventually(lambda: billed() >= spender.accepted, SECONDS, "all of the customer's checks")
        self.assertLessEqual(billed(), spender.accepted + spender.maybe_spent())
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            limits = self.asker.ask("GET", CUSTOMER, node=node).json["limits"]
            checks = (LIMIT - limits["quota"]["remaining"]) // COST
            calls = limits["namedLimits"]["calls"]
            self.assertEqual((calls["used"], calls["overageUsed"]), (checks, checks - 1))

    def start_light_edge(self):
        """It keeps its port, as the nodes do."""
        voters = self.cluster.nodes[:3]
        edge = AgedLightEdge(voters, make_group(voters[0], "edges", [WORKSPACE]))
        self.addCleanup(edge.close)
        edge.program = RELEASE
        return edge.start(listen=f"127.0.0.1:{free_port()}")

    def test_a_cluster_is_upgraded_node_by_node_with_either_leader_and_goes_back(self):
        self.begin(RELEASE, voters=3, edges=1)
        first, second, last, edge = self.cluster.nodes
        quota = {"limit": LIMIT, "window": None}
        counted, leased = self.key(quota=quota), self.key(quota={**quota, "lease": True})
        billed = self.move_to_its_format()
        light = self.start_light_edge()
        fleet = types.SimpleNamespace(nodes=[*self.cluster.nodes, light], token=self.cluster.token)
        writers = self.writers(2)
        spender, lease_spender = Spender(fleet, 0, counted.token), Spender(fleet, 1, leased.token)
        customer = Spender(fleet, 2, billed.token)

        with Traffic([*writers, spender, lease_spender, customer]) as traffic:

            def lead(node):
                """The light edge follows it too."""
                self.led_by(node, lambda: traffic.go_on(STEPS))
                key = self.key()
                eventually(lambda: self.code(light, key.token) == "valid", SECONDS, "the new key")
                self.asker.ask("POST", f"/v1/keys/{key.id}:revoke", {})
                self.assertEqual(self.code(light, key.token), "revoked")

            def restart_light_edge(program):
                light.stop()
                traffic.go_on(STEPS)
                light.program = program
                light.start(listen=f"127.0.0.1:{light.port}")

            self.restart(first, TODAY, traffic)
            lead(first)  # of released followers and released edges
            self.restart(first, RELEASE, traffic)
            for node in (edge, first, second):
                self.restart(node, TODAY, traffic)
            restart_light_edge(TODAY)
            lead(last)  # of today's followers and today's edges
            self.restart(last, TODAY, traffic)
            lead(last)
            self.wait_for_format(self.format)

            restart_light_edge(RELEASE)
            for node in self.leader_last():
                self.restart(node, RELEASE, traffic)
            lead(first)

        self.note(f"rolling upgrade from {RELEASE.commit} in format {self.format}", traffic)
        self.hold_to(writers)
        self.assert_counted(counted, [spender])
        self.assertTrue(self.leases())
        self.assertGreaterEqual(self.spent(leased), lease_spender.accepted)
        self.assert_billed(customer)
        for server in reversed(fleet.nodes):
            server.stop()
        for node in self.cluster.nodes:
            for node.program in (RELEASE, TODAY):
                node.run("audit", "verify", "--data", node.data, "--derived")

    def test_a_node_of_either_program_joins_under_a_leader_of_the_other(self):
        self.begin(RELEASE, voters=1)
        self.move_to_its_format()
        writer = self.writers(1)[0]

        def write():
            for _ in range(STEPS):
                writer.step()

        for program in (TODAY, RELEASE):
            self.led_by(self.cluster.nodes[-1], write)
            self.cluster.program = program
            self.cluster.add()
        self.shape = 3, 0
        self.wait_until_whole()
        write()
        self.hold_to([writer])


class NodeOfFormat5(AgedNode):
    def init(self, environment=None):
        self.root_token = self.run("init", "--data", self.data, "--format", 5).strip()


class ClusterOfFormat5(Cluster):
    def make_node(self):
        return NodeOfFormat5(RELEASE)


class ForgottenMove(unittest.TestCase):
    def test_a_follower_is_not_ready_until_its_released_leader_moves_the_ledger(self):
        cluster = ClusterOfFormat5()
        self.addCleanup(cluster.close)
        leader, follower = cluster.wait_for_leader(), cluster.followers()[0]
        follower.stop()
        follower.program, since = TODAY, follower.log_size()
        follower.spawn(follower.address)

        def has_reason():
            with contextlib.suppress(ConnectionError):
                return b"old_format" in follower.client().get("/readyz?verbose").body

        def raised():
            events = leader.root().get("/v1/events?type=FormatRaised").json["items"]
            return [(one["data"]["format"], one["actor"]["kind"]) for one in events][1:]

        eventually(has_reason, SECONDS, "the reason")
        self.assertIn("keyledger ledger upgrade --to 6", follower.log_tail(since))
        check = "/v1/verify", {"token": cluster.token}
        self.assertEqual(follower.client().post(*check).status, 503)
        self.assertFalse(follower.is_ready())
        self.assertEqual(raised(), [])

        leader.run("ledger", "upgrade", "--to", 6)
        cluster.wait_until_applied()
        self.assertTrue(follower.client().post(*check).json["valid"])
        self.assertEqual(raised(), [(6, "admin_key")])


for number in RELEASED_FORMATS:
    add_case(globals(), (FromRelease, Rolling), f"FromFormat{number}", format=number)

"""Nodes that are restarted and upgraded one after the other, while clients write, check and spend.

The older program is this one with `--format-max 1`. KEYLEDGER_OLDER_BINARY names a real one to be
upgraded from. What clients noticed is printed, and written to build/test-logs/rolling-upgrade.txt.
"""

import os
import re
import unittest

from cluster import Cluster, Node
from cluster_cases import ClusterCase
from harness import BINARY, ROOT, START_SECONDS, HarnessError, eventually, in_threads
from rolling_traffic import Persistent, Spender, Traffic, Writer

OLDER = os.environ.get("KEYLEDGER_OLDER_BINARY")
FIGURES = ROOT / "build" / "test-logs" / "rolling-upgrade.txt"
WRITES_WHILE_DOWN = 20
CONFIGURATION = 78
LIMIT = 1_000_000


class AgedNode(Node):
    """Runs the older program until it is told to run the new one."""

    is_older = True

    @property
    def binary(self):
        return OLDER if self.is_older and OLDER else BINARY

    def command(self, listen):
        held_back = self.is_older and not OLDER
        return super().command(listen) + (["--format-max", "1"] if held_back else [])


class AgedCluster(Cluster):
    def make_node(self):
        return AgedNode(self.arguments)


class Rolling(ClusterCase):
    """Each test has a cluster of its own, since none is as it was afterwards."""

    @classmethod
    def setUpClass(cls):
        FIGURES.parent.mkdir(parents=True, exist_ok=True)

    def begin(self, kind):
        self.cluster = kind(3)
        self.addCleanup(self.cluster.close)
        self.asker = Persistent(self.cluster.nodes, self.cluster.token)

    def leader_last(self):
        return [*self.cluster.followers(), self.cluster.wait_for_leader()]

    def wait_until_whole(self):
        eventually(lambda: self.cluster.has(3), 30, "a whole cluster")
        eventually(lambda: all(node.is_ready() for node in self.cluster.nodes), 30,
                   "nodes that answer")

    def restart(self, node, writers, upgraded=False):
        """While it is down, clients go on."""
        node.stop()

        def written():
            return sum(len(writer.written) for writer in writers)

        enough = written() + WRITES_WHILE_DOWN
        if writers:
            eventually(lambda: written() >= enough or any(w.failure for w in writers), 30, "writes")
        if upgraded:
            node.is_older = False
        node.start()
        self.wait_until_whole()

    def note(self, what, traffic):
        line = f"{what}: {traffic.figures()}\n"
        with open(FIGURES, "a", encoding="utf-8") as figures:
            figures.write(line)
        print("\n" + line, end="")

    def hold_to(self, writers):
        """Every node knows all that was answered."""
        for node in self.cluster.nodes:
            for writer in writers:
                for tokens, code in ((writer.alive, "valid"), (writer.revoked, "revoked")):
                    self.assertTrue(tokens)
                    for token in tokens.values():
                        self.assertEqual(self.code(node, token), code)

    def ledger_format(self):
        """As all nodes say it; nothing while they differ."""
        found = {(node.status() or {}).get("format") for node in self.cluster.nodes}
        return found.pop() if len(found) == 1 else None


class Restart(Rolling):
    def test_clients_notice_no_more_of_a_rolling_restart_than_calls_to_be_made_again(self):
        self.begin(Cluster)
        workspace = self.workspace(self.cluster.wait_for_leader())
        writers = [Writer(self.cluster, number, workspace) for number in range(4)]
        with Traffic(writers) as traffic:
            for node in self.leader_last():
                self.restart(node, writers)
        self.note("rolling restart", traffic)
        self.hold_to(writers)


class Upgrade(Rolling):
    def set_quota(self, key, expected=200, **quota):
        answer = self.asker.ask("PATCH", f"/v1/keys/{key.id}", {"quota": quota}, (expected,))
        return answer.json

    def spent(self, key):
        quota = self.asker.ask("GET", f"/v1/keys/{key.id}", at_least="latest").json["quota"]
        return quota["limit"] - quota["remaining"]

    def leases(self):
        return self.asker.ask("GET", "/v1/events?type=QuotaLeased", at_least="latest").json["items"]

    def hand_over_to(self, node):
        self.asker.ask("POST", "/v1/cluster:transfer", {"to": node.status()["self"]})
        eventually(lambda: self.cluster.leader() is node, 10, "the upgraded node to lead")

    def test_what_is_newer_is_written_once_the_last_node_reads_it(self):
        self.begin(AgedCluster)
        leader = self.cluster.wait_for_leader()
        workspace = self.workspace(leader)
        key = self.key(leader, workspace, quota={"limit": LIMIT, "window": None})
        # A follower may not know a new key yet, and the spenders accept no "unknown".
        for node in self.cluster.nodes:
            self.asker.ask("GET", f"/v1/keys/{key.id}", at_least="latest", node=node)
        writers = [Writer(self.cluster, number, workspace) for number in range(2)]
        spenders = [Spender(self.cluster, number, key.token) for number in range(3)]
        with Traffic([*writers, *spenders]) as traffic:
            *others, last = self.leader_last()
            for node in others:
                self.restart(node, writers, upgraded=True)
            self.hand_over_to(others[0])
            self.assertEqual(others[0].status()["format"], 1)
            refused = self.set_quota(key, 409, lease=True)
            self.assertEqual(refused["rule"], "upgrade_unfinished")
            self.assertEqual(self.leases(), [])
            self.restart(last, writers, upgraded=True)
            eventually(lambda: self.ledger_format() == 2, 10, "the newer format")
            self.set_quota(key, lease=True)
            eventually(self.leases, 15, "a lease")
        self.note("rolling upgrade", traffic)
        self.hold_to(writers)
        self.hold_to_quota(key, spenders)

    def hold_to_quota(self, key, spenders):
        """Each check that was let in is counted, and with the last unit it is over."""
        def accepted():
            return sum(spender.accepted for spender in spenders)

        def maybe():
            return sum(spender.maybe_spent() for spender in spenders)

        # What nodes still hold they give back.
        eventually(lambda: accepted() <= self.spent(key) <= accepted() + maybe(), 15,
                   "a count of what was spent")
        limit = self.spent(key) + 1500
        self.set_quota(key, limit=limit)

        def spend(index):
            spenders[index].step()
            while spenders[index].last == "valid":
                spenders[index].step()

        def all_is_spent():
            in_threads(len(spenders), spend)
            return self.spent(key) == limit

        eventually(all_is_spent, 30, "the last unit")
        self.assertLessEqual(accepted(), limit)
        self.assertGreaterEqual(accepted() + maybe(), limit)


@unittest.skipIf(OLDER, "an older program does not know that it is one")
class LeftBehind(Rolling):
    """The ledger's format has risen, and somebody comes who can't read it."""

    def begin_and_upgrade_but_for(self, away):
        """`away` has said that it reads the newer format, and is down when that is agreed on."""
        self.begin(AgedCluster)
        *others, last = self.leader_last()
        for node in others:
            self.restart(node, [], upgraded=True)
        self.assertEqual(self.ledger_format(), 1)
        others[away].stop()
        last.stop()
        last.is_older = False
        last.start()
        up = [node for node in self.cluster.nodes if node is not others[away]]
        eventually(lambda: all((node.status() or {}).get("format") == 2 for node in up), 20)
        return others[away], up

    def ends(self, node, saying):
        node.is_older = True
        since = node.log_size()
        self.assertEqual(node.spawn(node.address).wait(START_SECONDS), CONFIGURATION)
        self.assertIn(saying, node.log_tail(since))

    def test_a_node_that_can_not_read_the_ledger_ends_and_says_why(self):
        node, up = self.begin_and_upgrade_but_for(0)
        reason = "the ledger has format 2, but this node reads only up to 1"
        self.ends(node, reason)  # which it hears from the others
        self.assertTrue(any("no_common_format" in other.log_tail() for other in up))
        node.is_older = False
        node.start()
        self.wait_until_whole()
        eventually(lambda: self.ledger_format() == 2, 10)
        node.stop()
        self.ends(node, reason)  # which its own ledger says

        stranger = AgedNode()
        self.addCleanup(stranger.close)
        with self.assertRaisesRegex(HarnessError, re.compile("refused to add .*node_too_old", re.S)):
            stranger.join(up[0], self.cluster.token)
        stranger.is_older = False
        stranger.join(up[0], self.cluster.token)
        eventually(lambda: self.cluster.has(3), 20, "the newer node to vote")


if __name__ == "__main__":
    unittest.main()

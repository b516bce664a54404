"""Three nodes and an edge whose processes, links, disks and clocks fail while clients go on.

Every call is recorded. When the cluster is whole again the records are held to what was promised:
no check accepts what was revoked before it began, on any node; no quota is overshot; what was read
and written of a key has one order; nothing answered is lost. A table of it is printed, and written
to build/test-logs/cluster-faults.txt.
"""

import collections
import contextlib
import random
import unittest

from harness.budget import SEED, budget
from harness.cluster import quick_election
from harness.program import ROOT, eventually

from cluster import process_faults as faults
from cluster.faulty_cluster import ELECTION_SECONDS, FaultyCluster
from cluster.history_checks import HistoryChecks, longest_without_leader
from cluster.recorded_calls import Traffic

RANDOM_ROUNDS = budget(1, 10)  # of three faults each
TABLE = ROOT / "build" / "test-logs" / "cluster-faults.txt"
HEAD = ("fault", "checks", "accepted", "revocations", "accepted after the answer",
        "refused as stale", "longest without a leader")


def row_of(name, traffic, late):
    checks = traffic.calls("check")
    codes = collections.Counter(c.answer["code"] for c in checks if c.outcome == "done")
    revoked = sum(call.outcome == "done" for call in traffic.calls("revoke"))
    accepted_late = sum(call.answer["valid"] for call in late)
    stale = sum(call.outcome == "stale" for call in checks)
    gap = longest_without_leader(traffic.calls("spend"))
    return (name, len(checks), codes["valid"], revoked, accepted_late, stale, f"{gap:.2f} s")


def has_an_old_answer(traffic):
    """Whether a check was accepted that began after its key's revocation was answered."""
    revoked = {call.key: call.end for call in traffic.calls("revoke") if call.end and call.answer}
    return any(call.answer and call.answer["valid"] and call.begin > revoked[call.key]
               for call in traffic.calls("check") if call.key in revoked)


def table_of(rows):
    rows = [[str(cell) for cell in row] for row in [HEAD, *rows]]
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = ["  ".join([row[0].ljust(widths[0])] + [cell.rjust(width) for cell, width
                                                     in zip(row[1:], widths[1:])]) for row in rows]
    return "\n".join(lines) + "\n"


class ClusterFaults(unittest.TestCase):
    cluster, rows = None, []

    @classmethod
    def tearDownClass(cls):
        if cls.cluster:
            cls.cluster.close()
        TABLE.parent.mkdir(parents=True, exist_ok=True)
        TABLE.write_text(f"seed {SEED}\n{table_of(cls.rows)}")
        print(f"\n{TABLE.read_text()}", end="")

    def setUp(self):
        if not self.cluster:
            flags = quick_election("faults must outlast elections and leases", ELECTION_SECONDS)
            type(self).cluster = FaultyCluster(arguments=flags)
            self.cluster.wait_until_whole()

    def follower(self):
        return next(n for n in self.cluster.followers() if n is not self.cluster.edge)

    def leader(self):
        return self.cluster.wait_for_leader()

    def edge(self):
        return self.cluster.edge

    def suffer(self, name, victims):
        """Puts nodes through faults, one after the other, and judges what clients saw of it."""
        with self.showing_logs(name):
            traffic = Traffic(self.cluster, SEED + len(self.rows))
            with traffic:
                for fault, victim in victims:
                    fault(self.cluster, victim())
                    self.cluster.wait_until_whole()
            checks = HistoryChecks(self.cluster, traffic)
            self.rows.append(row_of(name, traffic, checks.late()))
            checks.all()

    @contextlib.contextmanager
    def showing_logs(self, name):
        """A cluster that something went wrong with is not used again."""
        try:
            yield
        except BaseException:
            logs = [f"{node.address}:\n{node.log_tail()}" for node in self.cluster.nodes]
            print(f"\nseed {SEED}, {name}; the nodes logged:", *logs, sep="\n")
            self.cluster.close()
            type(self).cluster = None
            raise

    def each(self, name, fault):
        """The leader always suffers it. In the short budget, follower and edge take turns."""
        others = [self.follower, self.edge]
        turn = (SEED + faults.ALL.index(fault)) % len(others)
        who = [self.leader, *budget([others[turn]], others)]
        self.suffer(name, [(fault, victim) for victim in who])

    def test_nodes_that_are_killed(self):
        self.each("kill -9", faults.killed)

    def test_nodes_that_stand_still_for_a_while(self):
        self.each("SIGSTOP, SIGCONT", faults.stopped_for_a_while)

    def test_nodes_that_are_cut_off(self):
        self.each("cut off, both ways", faults.cut_off)

    def test_nodes_that_are_cut_off_one_way(self):
        self.suffer("cut off, one way", [(faults.deaf, self.leader), (faults.mute, self.leader),
                                         (faults.deaf, self.follower), (faults.mute, self.edge)])

    def test_nodes_on_a_slow_disk(self):
        self.each("slow disk", faults.on_a_slow_disk)

    def test_nodes_on_a_failing_disk(self):
        self.each("failing disk", faults.on_a_failing_disk)

    def test_nodes_whose_clocks_jump(self):
        self.each("wall clock jumps", faults.with_a_clock_that_jumps)

    def test_leadership_that_is_handed_on_and_on(self):
        self.each("leader transfer", faults.asked_to_hand_over)

    def test_nodes_that_are_replaced(self):
        self.each("removed and replaced", faults.replaced)

    def test_faults_in_any_order(self):
        choice = random.Random(SEED)
        for _ in range(RANDOM_ROUNDS):
            who = (self.leader, self.follower, self.edge)
            victims = [(choice.choice(faults.ALL), choice.choice(who)) for _ in range(3)]
            names = ", ".join(fault.__name__ for fault, _ in victims)
            self.suffer(names.replace("_", " "), victims)

    def test_a_node_that_may_serve_old_answers_is_found_out(self):
        """The judges judged: here the workspace wants old answers, and so there must be some."""
        with self.showing_logs("old answers"):
            traffic = Traffic(self.cluster, SEED + 1000, onStale="serve")
            with traffic, self.cluster.cut_off(self.follower(), "both"):
                eventually(lambda: has_an_old_answer(traffic), 20, "an old answer")
            self.cluster.wait_until_whole()
            late = HistoryChecks(self.cluster, traffic).late()
            # Else revocations in other workspaces, too, promise less.
            traffic.change_workspace(onStale="deny")
        self.assertGreater(sum(call.answer["valid"] for call in late), 0)

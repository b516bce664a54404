"""Nodes restart one after the other under clients, and the format can rise after the last of them.

Today's program with `--format-max 6` stands for an older one, so no released program is needed.
"""

import re

from harness.budget import budget
from harness.program import START_SECONDS, HarnessError, eventually, in_threads

from upgrade.released import TODAY, AgedNode
from upgrade.rolling_traffic import Spender, Traffic
from upgrade.test_rolling_upgrade import DEFAULT_ELECTION, LIMIT, SECONDS, STEPS, WORKSPACE, Rolling

LAST_UNITS = budget(1500, 8000)
CONFIGURATION = 78
HELD_BACK = TODAY.held_to(6)


class Restart(Rolling):
    election = DEFAULT_ELECTION

    def test_clients_notice_no_more_of_a_rolling_restart_than_calls_to_be_made_again(self):
        self.begin(TODAY)
        writers = self.writers(budget(2, 4))
        with Traffic(writers) as traffic:
            for node in self.leader_last():
                self.restart(node, TODAY, traffic)
        self.note("rolling restart", traffic)
        self.hold_to(writers)


class Upgrade(Rolling):
    election = DEFAULT_ELECTION

    def test_what_is_newer_is_written_once_the_last_node_reads_it(self):
        self.begin(HELD_BACK)
        key = self.key(quota={"limit": LIMIT, "window": None})
        plan = {"slug": "pro", "quota": {"limit": 500, "window": "year", "overage": 80}}
        create = "POST", f"/v1/workspaces/{WORKSPACE}/plans", plan
        writers = self.writers(2)
        spenders = [Spender(self.cluster, number, key.token) for number in range(3)]
        with Traffic([*writers, *spenders]) as traffic:
            *others, last = self.leader_last()
            for node in others:
                self.restart(node, TODAY, traffic)
            refused = self.led_by(others[0], lambda: self.asker.ask(*create, (409,)))
            self.assertEqual(refused.json["rule"], "upgrade_unfinished")
            self.assertEqual(self.status(others[0])["format"], 6)
            self.restart(last, TODAY, traffic)
            self.wait_for_format(6)
            eventually(lambda: self.asker.ask(*create, (201, 409)).status == 201, SECONDS)
            self.wait_for_format(7)
            traffic.go_on(STEPS)
        self.note("rolling upgrade", traffic)
        self.hold_to(writers)
        self.assert_counted(key, spenders)

        limit = self.spent(key) + LAST_UNITS
        self.change(key, {"quota": {"lease": True, "limit": limit}})
        self.spend_all(spenders, limit)
        self.assertTrue(self.leases())
        self.assertLessEqual(sum(spender.accepted for spender in spenders), limit)

    def spend_all(self, spenders, limit):
        """A denial is not the end: another node may still hold units, and give them back."""

        def spend(index):
            spenders[index].step()
            while spenders[index].last == "valid" and spenders[index].accepted <= limit:
                spenders[index].step()

        def all_is_spent():
            in_threads(len(spenders), spend)
            return sum(one.accepted + one.maybe_spent() for one in spenders) >= limit

        eventually(all_is_spent, SECONDS, "the last unit")


class LeftBehind(Rolling):
    """The ledger's format has risen, and somebody comes who can't read it."""

    def begin_and_upgrade_but_for_one(self):
        """That one has said that it reads the newer format, and is down when the ledger moves."""
        self.begin(HELD_BACK)
        away, other, last = self.leader_last()
        for node in (away, other):
            self.restart(node, TODAY)

        def have_said_it():
            return sum((node["format"] or 0) > 6 for node in self.status(other)["nodes"]) == 2

        eventually(have_said_it, SECONDS, "the formats of two nodes in the ledger")
        self.wait_for_format(6)
        away.stop()
        last.stop()
        last.program = TODAY
        last.start()
        upgrade = "POST", "/v1/ledger:upgrade", {"format": 7}, (200, 409)
        eventually(lambda: self.asker.ask(*upgrade).status == 200, SECONDS, "the format's move")
        self.wait_for_format(7, [other, last])
        return away, [other, last]

    def ends(self, node, saying):
        node.program = HELD_BACK
        since = node.log_size()
        self.assertEqual(node.spawn(node.address).wait(START_SECONDS), CONFIGURATION)
        self.assertIn(saying, node.log_tail(since))

    def test_a_node_that_can_not_read_the_ledger_ends_and_says_why(self):
        node, up = self.begin_and_upgrade_but_for_one()
        reason = "the ledger has format 7, but this node reads only up to 6"
        self.ends(node, reason)  # which it hears from the others
        eventually(
            lambda: any("no_common_format" in other.log_path.read_text() for other in up),
            SECONDS,
            "a rejection in the log of another node",
        )
        node.program = TODAY
        node.start()
        self.wait_until_whole()
        self.wait_for_format(7)
        node.stop()
        self.ends(node, reason)  # which its own ledger says

        stranger = AgedNode(HELD_BACK)
        self.addCleanup(stranger.close)
        refusal = re.compile("refused to add .*node_too_old", re.S)
        with self.assertRaisesRegex(HarnessError, refusal):
            stranger.join(up[0], self.cluster.token)
        stranger.program = TODAY
        stranger.join(up[0], self.cluster.token)
        eventually(lambda: self.cluster.has(3), SECONDS, "the newer node to vote")

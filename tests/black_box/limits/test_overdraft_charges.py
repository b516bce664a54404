"""What the ledger makes of overdrawn checks, which a stand-in for an edge reports."""

import json

from audit.auditor import run_script
from edges.reports import Reporter, Row
from harness.cases import numbers
from harness.light_edge import LightEdge, make_group, short_leases
from harness.moved_clock import DAY
from harness.program import run_program
from notices.webhook_case import WebhookCase
from retention.pruned_case import PrunedCase

from limits.limit_cases import LimitCase, quota
from limits.test_limit_history import StoryCase


def overdraft(limit, window=None):
    return quota(limit, window, overdraft=5)


class ReportSteps:
    election = short_leases("changes wait out the lease of the edge that was killed")

    reporter, reports = None, 0

    def start_reporter(self):
        group = make_group(self.server, f"group-{next(numbers)}", [self.home], ())
        edge = LightEdge(self.server, group)
        try:
            edge.start().kill()
            runs = self.expect(self.root.get("/v1/edges"))["items"]
            (run,) = (run for run in runs if run["groupId"] == group.id)
            self.reporter = Reporter(self.server, edge, run)
        finally:
            edge.close()

    def row(self, key, cost, **fields):
        """A check that is made now."""
        offset = int(self.clock.now() * 1000) - self.reporter.started
        return Row(key.id, spent=1, cost=cost, offset=offset, **{"overdrawn": True} | fields)

    def report(self, *rows):
        """Sends it twice, as an edge does after a lost answer."""
        self.reports += 1
        body = self.reporter.report(self.reports, rows)
        for _ in range(2):
            self.assertEqual(self.expect(self.reporter.send(body)), {"result": "recorded"})

    def customer(self, shared, **fields):
        account = self.account(quota=shared)
        return account, self.key(self.home, account=account.id, **fields)

    def units(self, key=None):
        """The cost and the excess of a key or account, or of the workspace."""
        of = f"keys/{key.id}" if key else f"workspaces/{self.home}"
        usage = self.expect(self.root.get(f"/v1/{of}/usage?bucket=1d&since=-9d"))
        return usage["cost"], usage.get("excess", 0)


class ReportingCase(ReportSteps, LimitCase):
    def setUp(self):
        super().setUp()
        self.start_reporter()


class Charges(ReportingCase):
    def test_each_unit_and_each_unit_of_excess_is_billed_once(self):
        account, key = self.customer(overdraft(20, "month"), quota=overdraft(10))
        other = self.key(self.home, account=account.id)
        self.credit(key, 3)
        self.report(self.row(key, 12), self.row(other, 6), self.row(key, 50, overdrawn=False))
        self.assertEqual([self.remaining(key), self.remaining(account)], [1, 2])
        self.report(self.row(key, 5))
        self.report(self.row(other, 2))
        self.assertEqual([self.remaining(key), self.remaining(account)], [-4, -5])
        self.assertEqual(
            [self.units(one) for one in (key, other, account, None)],
            [(67, 4), (8, 2), (75, 6), (75, 6)],
        )
        for by in ("key", "owner", "account"):
            self.assertEqual(self.billed(f"by={by}"), 75)
            self.assertEqual(self.billed(f"by={by}&units=excess"), 6)

    def test_the_command_line_shows_the_excess(self):
        account, key = self.customer(overdraft(10))
        self.report(self.row(key, 14))

        def run(*words):
            url = f"http://127.0.0.1:{self.server.port}"
            access = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
            return run_program(*words, environment=access).stdout

        self.assertRegex(
            run("keys", "usage", key.id, "-o", "table"), r"(?s)EXCESS.*total +1 +14 +4 "
        )
        scope = "--workspace", self.home, "--by", "account", "--since=-1d", "-o", "ndjson"
        whole, excess, top = (
            json.loads(run("usage", command, *scope, "--units", units))
            for command, units in (("export", "all"), ("export", "excess"), ("top", "excess"))
        )
        self.assertEqual((excess["account"], excess["cost"], top["cost"]), (account.id, 4, 4))
        self.assertNotEqual(whole["id"], excess["id"])

    def test_a_late_row_pays_from_its_own_window_and_from_credits(self):
        openers = (
            lambda _, key: self.report(self.row(key, 1)),
            lambda _, key: self.charge(key, 1),
            lambda account, key: (self.patch(account, quota={"overdraft": 4}), self.charge(key, 1)),
        )
        cases = []
        for window in ("day", "1d"):
            for opener in openers:
                account, key = self.customer(overdraft(10, window))
                self.report(self.row(key, 7))
                cases.append((account, key, opener, self.row(key, 4)))
        self.clock.move(DAY)
        for account, key, opener, _ in cases:
            self.credit(account, 2)
            opener(account, key)
        self.restart()
        for account, key, _, late in cases:
            self.report(late)
            self.assertEqual((self.remaining(account), self.units(key)), (10, (12, 0)))
            self.report(late)
            self.assertEqual((self.remaining(account), self.units(key)), (9, (16, 3)))
            answer = self.refund(key, 99)
            self.assertEqual((answer["refunded"], answer["account"]["refunded"]), (16, 1))

    def test_the_account_at_the_time_of_the_check_pays(self):
        former, key = self.customer(overdraft(10))
        present = self.account(quota=overdraft(10))
        self.charge(present, 5)
        early = self.row(key, 3)
        self.clock.move(1)
        self.patch(key, account=present.id)
        self.clock.move(1)  # or the later check could fall into the change's millisecond
        self.report(early, self.row(key, 2))
        self.assertEqual([self.remaining(former), self.remaining(present)], [7, 3])
        self.assertEqual(self.refund(key, 99)["refunded"], 2)

    def test_a_row_is_charged_to_the_quota_that_is_in_force(self):
        changes = {"limit": 20}, {"window": "week"}, {"overdraft": 0}, None
        keys = [self.key(self.home, quota=overdraft(10, "month")) for _ in changes]
        rows = [self.row(key, 12) for key in keys]
        for key, change in zip(keys, changes, strict=True):
            self.patch(key, quota=change)
        self.report(*rows)
        self.assertEqual([self.remaining(key) for key in keys[:3]], [8, -2, -2])
        self.assertEqual([self.units(key) for key in keys], [(12, 0), (12, 2), (12, 2), (12, 0)])

    def test_a_refund_restores_the_debt_the_credits_and_the_window(self):
        account, key = self.customer(overdraft(10, "month"))
        self.credit(account, 2)
        self.report(self.row(key, 14))
        self.crash()
        self.assertEqual(self.refund(account, 99)["refunded"], 0)
        self.assertEqual(self.refund(key, 99)["refunded"], 14)
        self.assertEqual((self.remaining(account), self.quota_of(account)["credits"]), (12, 2))

    def test_a_refund_waits_for_a_check_that_is_not_recorded_yet(self):
        account, key = self.customer(overdraft(10_000, "month"))
        self.spend(key, 3)
        self.assertEqual(self.refund(key, 3)["refunded"], 3)
        self.assertTrue(self.events(key, "KeysUsed")[0]["data"]["rows"][0]["overdrawn"])
        self.assertEqual(self.remaining(account), 10_000)

    def test_the_checks_count_in_rate_windows(self):
        account = self.account(quota=overdraft(10), rateLimit={"limit": 2, "window": "30d"})
        key = self.key(self.home, account=account.id)
        self.report(self.row(key, 1))
        self.assertEqual([self.code(key.token) for _ in range(2)], ["valid", "rate_limited"])


class Notices(ReportSteps, WebhookCase, LimitCase):
    def test_a_quota_is_announced_at_80_and_100_percent(self):
        self.start_reporter()
        self.webhook(types=["api_key.quota_reached"])
        account, key = self.customer(overdraft(10, "month"))
        for count, (cost, percent) in enumerate(((8, 80), (3, 100)), 1):
            self.report(self.row(key, cost))
            data = self.receiver.wait_for(count)[-1].json["data"]
            self.assertEqual((data["keyId"], data["percent"]), (account.id, percent))


class OverdraftStory(ReportSteps, StoryCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        case.start_reporter()
        cls.payer, cls.spender = case.customer(overdraft(10, "1s"))
        cls.clock.move(400)
        # Each window has a row of the account, so these fill several events.
        rows = [case.row(cls.spender, 11, scope=b"s" * 8, address=b"192.0.2.1") for _ in range(350)]
        for second, row in enumerate(rows):
            row.offset, row.resource = 1000 * second, b"shop/123"
        # Only a faulty edge names an account.
        case.report(*rows, case.row(cls.payer, 0))
        case.report(rows[-2], case.row(cls.payer, 0))
        case.assert_proved(cls.payer)
        case.assert_proved(cls.spender)


class AfterRemoval(PrunedCase, OverdraftStory):
    def test_the_archive_and_the_summaries_can_be_verified(self):
        self.good(run_script("--key", self.vkey, self.archive))
        self.assert_proved(self.payer)

    def test_summaries_keep_the_excess(self):
        self.assert_same_after_replay()
        self.assertEqual([self.units(self.payer), self.units(self.spender)], [(3861, 361)] * 2)
        self.assertEqual(self.units()[1], 361)
        self.assertEqual(self.billed(f"by=account&account={self.payer.id}"), 3861)
        self.assertEqual(self.billed("by=account&units=excess"), 361)
        self.assertIn("\nkeyledger_summary_mismatch 0\n", self.root.get("/metrics").body.decode())

"""Plans, customers and refunds on the command line."""

import hashlib

from harness.terminal import CONFLICT, ERROR, NOT_FOUND, USAGE, TerminalCase


class Plans(TerminalCase):
    def setUp(self):
        self.slug = self.workspace()
        self.home = "--workspace", self.slug
        self.pro = "pro", *self.home
        self.new = *self.home, "--name", "Globex", "--environment", "live"
        self.plan = self.one(
            "plans", "create", *self.pro, "--quota", "100/month", "--rate-limit", "50/1m"
        )

    def table(self, *arguments):
        return self.cli(*arguments, "-o", "table").stdout

    def ids(self, kind, *flags):
        return [item["id"] for item in self.many(kind, "list", *self.home, *flags)]

    def test_the_life_of_a_plan(self):
        key = self.one("keys", "create", *self.new, "--plan", "pro")["key"]
        self.assertRegex(
            self.table("plans", "list", *self.home), r"pro +50/1m +100/month UTC +1 +0"
        )
        update = "plans", "update", *self.pro
        self.assertIn("help plans update", self.cli(*update, status=USAGE).stderr)
        self.assertIn("--time-zone", self.cli(*update, "--time-zone", "Mars", status=USAGE).stderr)
        changed = self.one(
            *update, "--quota", "200", "--anchor", "17", "--rate-limit=unlimited", "--reason=sale"
        )
        self.assertEqual(changed["quota"], self.plan["quota"] | {"limit": 200, "anchor": 17})
        self.assertIsNone(changed["rateLimit"])
        self.cli(*update, "--name", "Late", "--if-match", "1", status=CONFLICT)
        earlier = self.one("plans", "get", *self.pro, "--as-of", self.plan["seq"])
        self.assertEqual(earlier["quota"], self.plan["quota"])
        events = self.table("plans", "events", *self.pro).splitlines()
        self.assertRegex(events[-1], r"sale +plan pro changed.*100/month UTC -> 200/month@17")
        self.assertRegex(
            self.table("keys", "get", key["id"]), r"limits.quota +200/month@17.*200 left"
        )
        self.cli("plans", "delete", *self.pro, "--yes", status=CONFLICT)
        self.cli("keys", "update", key["id"], "--plan", "-")
        self.cli("plans", "delete", *self.pro, status=USAGE)
        self.cli("plans", "delete", *self.pro, "--yes", "--reason", "retired")
        self.cli("plans", "get", *self.pro, status=NOT_FOUND)
        self.assertIn(
            "--plan", self.cli("keys", "update", key["id"], "--plan", "pro", status=USAGE).stderr
        )

    def test_a_customer_is_upgraded_suspended_and_resumed(self):
        self.cli("accounts", "create", *self.new)
        self.assertNotRegex(self.table("accounts", "list", *self.home), "PLAN|OWNER|SUSPENDED")
        account = self.one("accounts", "create", *self.new, "--owner", "cus_42")["id"]
        key = self.key(self.slug, account=account)
        self.cli("accounts", "update", account, "--plan", "pro", "--billing-anchor", "2025-03-17")
        self.assertIn(
            f"its account is {account}",
            self.cli("accounts", "suspend", key.id, status=USAGE).stderr,
        )
        self.assertEqual(self.code(key.token), "valid")
        self.cli("accounts", "suspend", account, "--reason", "unpaid", "--if-match", "2")
        self.assertEqual(self.code(key.token), "suspended")
        self.assertEqual(self.one("accounts", "get", account)["status"], "suspended")
        for flags in (("--owner", "cus_42"), ("--plan", "pro"), ("--status", "suspended")):
            self.assertEqual(self.ids("accounts", *flags), [account])
        self.assertRegex(
            self.table("accounts", "list", *self.home),
            r"Z +live +cus_42 +pro +50/1m +100/month@17 UTC, 99 left +\S+-17T",
        )
        self.assertIn("ACCOUNT SUSPENDED", self.table("keys", "list", *self.home))
        self.cli("accounts", "resume", account)
        self.assertEqual(self.code(key.token), "valid")
        self.assertNotIn("SUSPENDED", self.table("keys", "list", *self.home))

    def test_a_refused_customer_is_explained(self):
        account = self.cli("accounts", "create", *self.new, "--plan=pro", "--quiet").stdout.strip()
        key = self.key(self.slug, account=account)
        explained = self.table("explain", key.id)
        self.assertRegex(explained, rf"rate_limited .* {account} +- +pro +50/1m")
        self.assertRegex(explained, r"account-quota +pro +- +100/month UTC")
        refusals = "usage", "refusals", *self.home
        self.cli(*refusals, status=USAGE)
        self.assertEqual(self.many(*refusals, "--key", key.id), [])
        self.cli("accounts", "suspend", account)
        self.assertEqual(self.code(key.token), "suspended")
        self.wait_until_recorded()
        self.assertTrue(self.many(*refusals, "--account", account))
        self.assertRegex(self.table(*refusals, "--key", key.id), r"suspended +account +no +1 ")
        self.assertRegex(self.table("explain", key.id), rf"suspended +failed .* {account}")
        self.assertIn(f"accounts resume {account}", self.cli("keys", "resume", key.id).stderr)

    def test_a_move_to_a_plan_warns_of_limits_that_override_it(self):
        move = "keys", "update", self.key(self.slug, quota={"limit": 5}).id, "--plan", "pro"
        self.assertIn("--quota unlimited", self.cli(*move).stderr)
        for flags in (("--quota", "7"), ("--quota", "unlimited"), ()):
            self.assertEqual(self.cli(*move, *flags).stderr, "")

    def test_a_mistyped_filter_does_not_pass_for_a_period_without_usage(self):
        account, key = self.one("accounts", "create", *self.new)["id"], self.key(self.slug).id
        for name in ("export", "top"):
            usage = "usage", name, *self.home, "--month", "2020-01"
            self.assertEqual(self.many(*usage, "--environment=live", "--account", account), [])
            self.assertIn("prod", self.cli(*usage, "--environment=prod", status=ERROR).stderr)
            self.assertIn("--account", self.cli(*usage, "--account", key, status=NOT_FOUND).stderr)
        self.cli("usage", "refusals", *self.home, "--key", account, status=NOT_FOUND)

    def test_a_refund_counts_once(self):
        key = self.key(self.slug, plan="pro")
        self.verify(key.token, cost=30)
        refund = "keys", "refund", key.id, "--cost", "20"
        self.assertEqual(self.one(*refund, "--idempotency-key", "undo")["refunded"], 20)
        self.assertIn("already made", self.cli(*refund, "--idempotency-key", "undo").stderr)
        self.assertEqual(self.one(*refund)["refunded"], 10)
        self.assertIn("refunded 20", self.table("keys", "events", key.id, "--uses"))

    def test_copied_and_imported_keys_follow_their_plan(self):
        self.key(self.slug)
        old = self.key(self.slug, plan="pro", billingAnchor="2025-03-17")
        self.act(old.id, "credit", {"units": 7})
        self.assertIn("7 credits", self.cli("keys", "create", "--like", old.id).stderr)
        table = self.server.directory / "keys.csv"
        digest = hashlib.sha256(b"an old token").hexdigest()
        table.write_text(f"digest;name;Plan;billing_anchor\n{digest};old;pro;2025-03-17\n")
        self.cli("keys", "import", table, *self.home, "--environment", "live", "--scopes", "a:read")
        self.cli("plans", "update", *self.pro, "--quota", "5")
        quotas = [
            key["limits"]["quota"] for key in self.many("keys", "list", *self.home, "--plan", "pro")
        ]
        self.assertEqual([(quota["limit"], quota["anchor"]) for quota in quotas], [(5, 17)] * 3)

    def test_completion_offers_the_choices_of_each_command(self):
        script = self.cli("completion", "zsh").stdout
        for text in (
            "'plans delete')",
            ":(active suspended)",
            ":(key owner account)",
            ":(total 1d)",
        ):
            self.assertTrue(text in script, text)

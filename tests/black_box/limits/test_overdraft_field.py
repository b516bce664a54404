"""How a quota's overdraft is set, stored and shown."""

import secrets

from harness.terminal import USAGE, TerminalCase

from limits.limit_cases import LimitSteps, quota


class OverdraftField(LimitSteps, TerminalCase):
    def setUp(self):
        self.home = self.workspace()
        self.plans = f"/v1/workspaces/{self.home}/plans"

    def test_patches_keep_change_and_clear_it_and_history_remembers(self):
        terms = quota(0, "month", "Europe/Madrid", anchor=17, overdraft=10**9)
        for record in (self.key(self.home, quota=terms), self.account(quota=terms)):
            self.assertEqual(
                self.patch(record, quota={"window": "7d"})["quota"]["overdraft"], 10**9
            )
            for nothing in (None, 0):
                self.patch(record, quota={"overdraft": 7})
                self.assertEqual(self.quota_of(record)["overdraft"], 7)
                self.patch(record, quota={"overdraft": nothing})
                self.assertNotIn("overdraft", self.quota_of(record))
            then = self.quota_of(record, f"?asOf={record.document['seq']}")
            self.assertLessEqual(terms.items(), then.items())

    def test_keys_follow_their_plan_and_exceptions_keep_it_across_restarts(self):
        plan = {"slug": "pro", "quota": quota(100, "month", overdraft=5)}
        self.expect(self.root.post(self.plans, plan), 201)
        keys = [self.key(self.home, plan="pro", billingAnchor="2024-03-17") for _ in range(2)]
        self.patch(keys[1], quota={"limit": 900})
        self.expect(self.root.patch(f"{self.plans}/pro", {"quota": {"overdraft": 6}}))
        for start_again in (self.restart, self.rebuild):
            start_again()
            shown = [self.document(key.id)["limits"]["quota"]["overdraft"] for key in keys]
            self.assertEqual(shown, [6, 5])

    def test_bad_values_leases_and_admin_keys_are_refused(self):
        for value in (-1, 10**9 + 1, 1.5, "1%", True, []):
            self.blames(self.try_key(quota=quota(9, overdraft=value)), "/quota/overdraft")
        leased = self.key(self.home, quota=quota(5000, lease=True, overdraft=0))
        self.blames(self.try_patch(leased, quota={"overdraft": 1}), "/quota/overdraft")
        self.patch(leased, quota={"overdraft": 1, "lease": None})
        self.blames(self.try_patch(leased, quota={"lease": True}), "/quota/overdraft")
        admin = {"environment": "admin", "scopes": ["keys:read"]}
        refused = self.try_key("system", quota=quota(9, overdraft=1), **admin)
        self.conflict(refused, "workspace_reserved")
        exact = self.key("system", quota=quota(9), **admin)
        self.conflict(self.try_patch(exact, quota={"overdraft": 1}), "workspace_reserved")

    def test_the_command_line_takes_units_or_a_percentage(self):
        key = self.limited(10)
        update = "keys", "update", key.id
        for flags, units in (
            (("--overdraft", "1%", "--quota", "1001/month"), 11),
            (("--quota", "50"), 11),
            (("--overdraft", "0.5%", "--quota", "2000001"), 10001),
            (("--overdraft", "0.0001%", "--quota", str(10**14)), 10**8),
            (("--overdraft", ""), None),
            (("--overdraft", "100%", "--quota", str(10**15)), 10**9),
            (("--overdraft", "7"), 7),
        ):
            self.assertEqual(self.one(*update, *flags)["quota"].get("overdraft"), units, flags)
        self.assertIn("overdraft 7", self.cli("keys", "get", key.id, "-o", "table").stdout)
        copy = self.one("keys", "create", "--like", key.id, "--quota", "80/7d")
        self.assertEqual(copy["key"]["quota"]["overdraft"], 7)
        self.assertIn("needs a limit", self.cli(*update, "--overdraft=1%", status=USAGE).stderr)
        for bad in ("%", "101%", "1%%", "-1", "0.5", "1.%", "100.1%", "9" * 19 + "%", "9" * 20):
            said = self.cli(*update, "--quota=9", f"--overdraft={bad}", status=USAGE).stderr
            self.assertIn("must be like 100 or 0.5%", said)
        plan = "plans", "create", "pro", "--workspace", self.home, "--overdraft", "10"
        self.assertIn("--overdraft: needs a quota", self.cli(*plan, status=USAGE).stderr)

    def test_the_command_line_sets_a_lease_instead(self):
        update = "keys", "update", self.key(self.home, quota=quota(5000)).id
        for flags, is_leased in (
            (("--quota-lease", "true"), True),
            (("--quota", "6000"), True),
            (("--quota-lease", "false", "--overdraft", "5"), False),
            (("--quota-lease", "true", "--overdraft", "0"), True),
        ):
            self.assertEqual(self.one(*update, *flags)["quota"].get("lease", False), is_leased)
        self.assertIn("true or false", self.cli(*update, "--quota-lease=1", status=USAGE).stderr)
        plan = "plans", "create", "leased", "--workspace", self.home, "--quota-lease", "true"
        self.assertIn("--quota-lease", self.cli(*plan, status=USAGE).stderr)
        self.assertTrue(self.one(*plan, "--quota", "5000/month")["quota"]["lease"])

    def test_a_copy_with_another_limit_keeps_the_lease_unless_a_flag_ends_it(self):
        leased = self.key(self.home, quota=quota(5000, lease=True))
        copy = "keys", "create", "--like", leased.id, "--quota", "8000"
        for flags in ((), ("--overdraft", "5"), ("--quota-lease", "false")):
            made = self.one(*copy, *flags)["key"]["quota"]
            self.assertEqual((made["limit"], made.get("lease", False)), (8000, not flags))
        too_small = self.one("keys", "create", "--like", leased.id, "--quota", "999")
        self.assertFalse(too_small["key"]["quota"].get("lease"))

    def test_it_is_imported(self):
        table = self.server.directory / "keys.csv"
        table.write_text(f"digest,name,quota,quota_overdraft\n{secrets.token_hex(32)},a,90/day,4\n")
        home = "--workspace", self.home
        self.cli("keys", "import", table, *home, "--environment", "live", "--scopes", "a:read")
        (key,) = self.many("keys", "list", *home)
        self.assertEqual(key["quota"]["overdraft"], 4)

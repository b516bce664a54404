"""What is empty, mistyped or not understood never lifts a limit, or looks like an answer."""

import json

from harness.cases import MovedClockCase, made_up_token, seconds_of
from harness.terminal import ERROR, NOT_FOUND, USAGE, TerminalCase

NO_KEY = "key_01J00000000000000000000000"
LIVE = {"name": "live", "tag": "live"}


class Mistakes(TerminalCase, MovedClockCase):
    def setUp(self) -> None:
        super().setUp()
        self.slug = self.workspace(scopes=[{"name": "a:read"}])
        self.home = ("--workspace", self.slug)
        self.keys = f"/v1/workspaces/{self.slug}/keys"

    def key_and_time_before_its_revocation(self) -> tuple[str, int]:
        key = self.key(self.slug, scopes=["a:read"])
        self.clock.move(10)
        self.act(key.id, "revoke")
        return key.id, int(seconds_of(key.document["createdAt"])) + 2

    def test_a_number_beyond_the_newest_event_is_a_unix_time(self) -> None:
        key, then = self.key_and_time_before_its_revocation()
        for number in (then, then * 1000):
            access = self.many("access", *self.home, "--scope", "a:read", "--as-of", number)
            self.assertEqual([row["keyId"] for row in access], [key])
            self.assertEqual(self.one("keys", "get", key, "--as-of", number)["status"], "active")
            self.assertEqual(self.document(key, f"/explanation?at={number}")["code"], "valid")
        report = self.root.get(f"/v1/reports/inventory?workspace={self.slug}&asOf={then}")
        self.assertEqual([row["status"] for row in self.expect(report)["items"]], ["active"])

    def test_a_number_that_is_neither_an_event_nor_a_time_of_the_ledger_is_refused(self) -> None:
        key, then = self.key_and_time_before_its_revocation()
        paths = (self.keys, f"/v1/keys/{key}", "/v1/access", "/v1/workspaces", "/v1/reports/access")
        for path in paths:
            for number in (20270110, 10**9, then + 3600, "20270110@2027-01-01T00:00:00Z"):
                self.problem(self.root.get(f"{path}?asOf={number}"), 400, "invalid_request")
        said = self.cli("explain", key, "--at", 20270110, status=USAGE).stderr
        self.assertIn("--at: Must be at most", said)
        self.cli("events", "list", "--from", then, status=USAGE)

    def test_the_offline_commands_read_a_number_in_the_same_way(self) -> None:
        key, then = self.key_and_time_before_its_revocation()
        self.server.stop()
        self.addCleanup(self.connect)
        self.addCleanup(self.server.start)
        replay = "audit", "replay", "--data", self.server.data, "--id", key, "--until"
        self.assertEqual(
            self.one(*replay, then, environment=self.clock.environment)["status"], "active"
        )
        self.cli(*replay, 20270110, status=NOT_FOUND)
        self.cli("audit", "export", "--data", self.server.data, "--from=20270110", status=NOT_FOUND)

    def test_a_filter_for_a_name_that_never_existed_is_an_error(self) -> None:
        for words, status in (
            (("events", "list", "--workspace", "nope"), NOT_FOUND),
            (("events", "list", "--key", NO_KEY), NOT_FOUND),
            (("events", "list", "--actor", NO_KEY), NOT_FOUND),
            (("keys", "list", *self.home, "--environment", "Live"), ERROR),
            (("keys", "list", *self.home, "--account", NO_KEY), ERROR),
            (("keys", "list", *self.home, "--scope", "a:raed"), ERROR),
            (("customers", "list", *self.home, "--plan", "nope"), ERROR),
            (("access", *self.home, "--scope", "a:raed"), ERROR),
        ):
            with self.subTest(words):
                self.assertEqual(self.cli(*words, status=status).stdout, "")
        self.cli("audit", "report", "access", *self.home, "--scope", "a:raed", status=ERROR)
        for query in ("hasAccount=", "owner=%20", "unusedSince=-6m"):
            self.problem(self.root.get(f"{self.keys}?{query}"), 400)
        hidden = {"X-Keyledger-Query": "environment=Live"}
        self.problem(self.root.get(f"{self.keys}?query=header", headers=hidden), 400)
        token = made_up_token()
        self.assertNotIn(token, self.root.get(f"{self.keys}?environment={token}").body.decode())

    def test_a_filter_for_a_name_that_is_gone_still_finds_its_past(self) -> None:
        self.cli("plans", "create", "old", *self.home)
        key = self.key(self.slug, environment="test", scopes=["a:read"], plan="old")
        self.act(key.id, "revoke")
        self.cli("plans", "delete", "old", *self.home, "--yes")
        change = {"environments": [LIVE], "scopes": [{"name": "b:read"}]}
        self.expect(self.root.patch(f"/v1/workspaces/{self.slug}", change))
        found = self.many("keys", "list", *self.home, "--environment=test", "--plan=old")
        self.assertEqual([one["id"] for one in found], [key.id])
        self.cli("access", *self.home, "--scope", "a:read")

    def test_a_change_refuses_a_parameter_that_it_does_not_know(self) -> None:
        key = self.key(self.slug)
        self.problem(self.root.post(f"/v1/keys/{key.id}:revoke?dryRun=true", {}), 400)
        self.assertEqual(self.code(key.token), "valid")

    def test_only_a_word_removes_a_limit_of_a_key(self) -> None:
        limits = {
            "--quota": ("quota", "5", "unlimited"),
            "--rate-limit": ("rateLimit", "5/1m", "unlimited"),
            "--expires-at": ("expiresAt", "30d", "never"),
            "--allowed-ips": ("allowedIps", "192.0.2.7", "any"),
            "--allowed-origin": ("allowedOrigins", "https://shop.example.com", "any"),
            "--owner": ("owner", "ada", "-"),
        }
        key = self.key(self.slug).id
        for flag, (member, value, word) in limits.items():
            with self.subTest(flag):
                self.cli("keys", "update", key, flag, value)
                said = self.cli("keys", "update", key, f"{flag}=", status=USAGE).stderr
                self.assertIn(f"write {flag} {word}", said)
                self.assertTrue(self.document(key)[member])
                self.assertFalse(self.one("keys", "update", key, flag, word).get(member))

    def test_an_empty_value_widens_no_check_session_or_workspace(self) -> None:
        for words in (
            ("verify", "--scopes="),
            ("verify", "--environment="),
            ("customers", "portal", "ada", *self.home, "--keys-max="),
            ("customers", "set", "ada", *self.home, "--plan="),
            ("customers", "set", "ada", *self.home, "--overage-cap", "cost="),
            ("workspaces", "update", self.slug, "--max-key-lifetime="),
            ("workspaces", "update", self.slug, "--require-customer="),
            ("keys", "charge", NO_KEY, "--cost=1", "--idempotency-key="),
        ):
            with self.subTest(words):
                self.assertIn("is empty", self.cli(*words, status=USAGE).stderr)

    def test_a_flag_is_never_the_value_of_another(self) -> None:
        for word in ("-f=plans.yaml", "-fplans.yaml", "--dryrun"):
            said = self.cli("apply", "-f", "a.yaml", "--prune", "--reason", word, status=USAGE)
            self.assertIn("--reason: needs a value", said.stderr)

    def test_minutes_that_look_like_months_are_refused(self) -> None:
        for words in (
            ("keys", "list", *self.home, "--unused-since", "-6m"),
            ("workspaces", "update", self.slug, "--max-key-lifetime", "6m"),
            ("keys", "update", NO_KEY, "--quota", "1000/1m"),
        ):
            self.assertIn("counts minutes", self.cli(*words, status=USAGE).stderr)
        self.cli("keys", "list", *self.home, "--unused-since", "-360s")

    def test_doctor_and_backups_print_json(self) -> None:
        to = self.server.directory / "backup"
        made = self.one("backups", "create", "--to", to, "-o", "json")
        self.assertEqual(made["to"], str(to))
        self.assertGreater(made["events"], 0)
        said = self.cli("doctor", "-o", "json", environment=self.clock.environment).stdout
        self.assertIn("cluster", [finding["subject"] for finding in json.loads(said)])

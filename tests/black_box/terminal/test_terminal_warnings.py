"""Commands say when they hand out no working token, or when a value has a surprising effect."""

import json
import os
import re
import subprocess

from harness.cases import MovedClockCase
from harness.moved_clock import DAY
from harness.program import BINARY, environment_of, run_command
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.terminal import ERROR, TerminalCase

DAILY = {"limit": 100, "window": "day"}


class Warnings(TerminalCase, MovedClockCase):
    arguments = ALLOW_LOOPBACK

    def setUp(self) -> None:
        super().setUp()
        self.slug = self.workspace()
        self.home = ("--workspace", self.slug)

    def check_refund(self, noun: str, *payer: str) -> None:
        self.cli(noun, "charge", *payer, "--cost", 30)
        self.clock.move(DAY)
        self.cli(noun, "charge", *payer, "--cost", 10)
        self.assertNotIn("earlier", self.cli(noun, "refund", *payer, "--cost", 4).stderr)
        result = self.cli(noun, "refund", *payer, "--cost", 25)
        self.assertIn("includes 19 units from an earlier", result.stderr)
        self.assertEqual(json.loads(result.stdout)["refunded"], 25)

    def create(self, *flags: str) -> subprocess.CompletedProcess[str]:
        return self.cli("keys", "create", *flags, *self.home, "--name=a", "--environment=live")

    def unwritten(self, *words: str, text_in: str = "") -> str:
        """Runs a command whose output nobody reads, and returns its message."""
        reader, writer = os.pipe()
        os.close(reader)
        self.addCleanup(os.close, writer)
        result = run_command(
            [BINARY, *words],
            input=text_in,
            stdout=writer,
            stderr=subprocess.PIPE,
            text=True,
            env=environment_of(self.environment()),
        )
        self.assertEqual(result.returncode, ERROR, result.stderr)
        self.assertIn("could not be written", result.stderr)
        return result.stderr

    def follow(self, message: str) -> None:
        commands = re.findall(r"`keyledger (.*?)`", message)
        self.assertTrue(commands, message)
        placeholders = {"TIME": "30d", "OWNER": "ada", "''": ""}
        for command in commands:
            self.cli(*(placeholders.get(word, word) for word in command.split()))

    def test_a_rotation_says_how_to_make_a_denied_token_work(self) -> None:
        self.cli("customers", "set", "ada", *self.home, "--expires-at", "1h")
        expired, suspended = (self.key(self.slug, expiresAt="1h") for _ in range(2))
        pending, of_customer = self.key(self.slug, notBefore="9d"), self.key(self.slug, owner="ada")
        self.cli("keys", "suspend", suspended.id)
        self.cli("customers", "suspend", "ada", *self.home)
        self.clock.move(DAY)
        for key in (expired, suspended, pending, of_customer):
            result = self.cli("keys", "rotate", key.id, "--quiet")
            self.assertNotEqual(self.code(result.stdout.strip()), "valid")
            self.follow(result.stderr)
            self.assertEqual(self.code(result.stdout.strip()), "valid")
            self.assertEqual(self.cli("keys", "rotate", key.id).stderr, "")

    def test_a_lost_rotation_says_what_became_of_the_old_token(self) -> None:
        key = self.key(self.slug)
        message = self.unwritten("keys", "rotate", key.id, "--reason=", "--grace=7d")
        self.assertIn("old token ends at", message)
        self.follow(message)
        self.assertEqual(self.code(key.token), "valid")
        message = self.unwritten("keys", "rotate", key.id, "--quiet")
        self.assertIn("old token no longer works", message)
        self.assertNotEqual(self.code(key.token), "valid")

    def test_a_repeated_rotation_says_that_it_has_no_token(self) -> None:
        rotate = ("keys", "rotate", self.key(self.slug).id, "--idempotency-key", "once")
        self.cli(*rotate)
        self.assertIn("old token no longer works", self.cli(*rotate).stderr)

    def test_every_lost_secret_names_its_holder(self) -> None:
        receiver = self.enterContext(Receiver())
        model = self.key(self.slug).id
        for noun, *flags in (
            ("keys", "--like", model),
            ("keys", "--like-ids-file", "-"),
            ("edge-groups", "eu", "--workspaces", self.slug),
            ("webhooks", "--to", receiver.url, *self.home),
        ):
            message = self.unwritten(noun, "create", *flags, text_in=model)
            self.follow(message)
            rotate = (noun, "rotate", re.search(r"(\w+) was created", message)[1])
            # The advice above has started a grace period, and a group has only two tokens.
            room = ("--end", "older") if noun == "edge-groups" else ()
            self.assertIn("ends at", self.unwritten(*rotate, "--grace", "1h", *room))
            self.assertIn("no longer works", self.unwritten(*rotate, "--grace", "0s"))

    def test_an_expiry_in_the_year_one_gets_a_warning(self) -> None:
        for time in ("0001-01-01", "0001-01-01T00:00:00Z"):
            result = self.create("--expires-at", time)
            self.assertIn("means never", result.stderr)
            self.assertIsNone(json.loads(result.stdout)["key"]["expiresAt"])
        self.assertEqual(self.create("--expires-at", "never").stderr, "")
        table = f"name,digest,expires_at\na,{'ab' * 32},0001-01-01\n"
        flags = ("--environment=live", "--scopes=a:b")
        result = self.cli("keys", "import", "-", *self.home, *flags, text_in=table)
        self.assertIn("no expiry where it has 0001-01-01", result.stderr)

    def test_a_period_that_ends_days_ago_gets_a_warning_that_strict_ignores(self) -> None:
        for command in (("export", "--strict"), ("top",)):
            usage = ("usage", *command, *self.home, "--since", "-30d", "--until")
            for end in ("-1d", "-48h"):
                self.assertIn("the day is left out", self.cli(*usage, end).stderr)
            self.assertEqual(self.cli(*usage, "2025-09-01").stderr, "")

    def test_a_refund_warns_if_it_reaches_an_earlier_window(self) -> None:
        self.check_refund("keys", self.key(self.slug, quota=DAILY).id)
        flags = ("--name", "a", "--environment", "live", "--quota", "100/day")
        account = self.one("accounts", "create", *self.home, *flags)["id"]
        self.check_refund("keys", self.key(self.slug, account=account).id)
        self.cli("customers", "set", "ada", *self.home, "--quota", "100/day")
        self.check_refund("customers", "ada", *self.home)

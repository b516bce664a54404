"""The spelling of commands, the default workspace, and a newcomer's first commands."""

from harness.terminal import ERROR, USAGE, TerminalCase

NEW_KEY = "keys", "create", "--name", "First", "--environment", "live"


class Convention(TerminalCase):
    def test_a_noun_lists_its_verbs(self):
        verbs = self.cli("help", "webhooks").stdout
        self.assertIn("\n  webhooks get ", verbs)
        self.assertIn(verbs, self.cli("webhooks", status=USAGE).stderr)

    def test_a_guessed_verb_leads_to_the_right_one(self):
        for guess, meant in (
            ("customers create", "\n  customers set "),
            ("keys delete", "\n  keys revoke "),
            ("backups restore", "`keyledger restore`"),
            ("webhooks show", "`keyledger webhooks get`"),
            ("events --follow", "\n  events list "),
            ("keys explain", "`keyledger explain`"),
        ):
            self.assertIn(meant, self.cli(*guess.split(), status=USAGE).stderr)

    def test_a_stray_word_does_not_replace_the_slug_of_a_file(self):
        file = '{"slug": "kiosk", "name": "Kiosk", "prefix": "ze"}'
        create = "workspaces", "create", "--file", "-", "--environment", "live"
        self.assertIn("differs", self.cli(*create, "test", text_in=file, status=USAGE).stderr)
        self.assertEqual(self.one(*create, "kiosk", text_in=file)["slug"], "kiosk")

    def test_the_slug_of_a_workspace_is_an_argument(self):
        create = "workspaces", "create", "--name", "Shop", "--environment", "live", "--prefix"
        self.assertEqual(self.one(*create, "za", "keys")["slug"], "keys")
        self.assertIn("--slug", self.cli(*create, "zb", "--slug", "shop", status=USAGE).stderr)
        self.assertIn(": SLUG: ", self.cli(*create, "zc", status=ERROR).stderr)

    def test_a_missing_field_is_named_by_its_flag(self):
        for words in (
            ("keys", "create", "--workspace", self.workspace()),
            ("workspaces", "create", "blog", "--prefix", "zd"),
        ):
            said = self.cli(*words, "--name", "First", status=ERROR).stderr
            self.assertIn(": --environment: ", said)

    def test_a_rate_limit_can_name_its_window(self):
        home = "--workspace", self.workspace()
        for named, plain in (("10/s", "10/1s"), ("100/day", "100/1d")):
            made = [self.one(*NEW_KEY, *home, "--rate-limit", rate) for rate in (named, plain)]
            self.assertEqual(made[0]["key"]["rateLimit"], made[1]["key"]["rateLimit"])

    def test_the_default_workspace_serves_everyday_commands_only(self):
        default = {"environment": {"KEYLEDGER_WORKSPACE": self.workspace()}}
        self.cli(*NEW_KEY, "--owner", "ann", **default)
        self.assertEqual(len(self.many("keys", "list", **default)), 1)
        self.assertEqual(self.many("keys", "list", "--workspace", self.workspace(), **default), [])
        for words in (("keys", "revoke", "--owner", "ann"), ("customers", "close", "ann")):
            refused = self.cli(*words, "--yes", status=USAGE, **default)
            self.assertIn("ignores KEYLEDGER_WORKSPACE", refused.stderr)
        self.cli("config", "check", **default)

    def test_a_portal_session_has_the_rights_that_were_asked_for(self):
        slug = self.workspace()
        portal = "customers", "portal", "ann", "--workspace", slug
        keys = f"/portal/{slug}/v1/workspaces/{slug}/keys"
        key = {"name": "Mine", "environment": "live", "scopes": []}
        for rights, status in (("create", 201), ("", 403)):
            session = self.one(*portal, "--rights", rights, "--expires-in", "5m")
            client = self.server.client(session["token"])
            self.addCleanup(client.close)
            self.assertEqual(client.post(keys, key).status, status)
        self.assertRegex(self.cli(*portal, "--quiet").stdout, rf"^http://\S+/portal/{slug}\S+\n$")

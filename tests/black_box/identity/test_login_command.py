"""`keyledger login`, `logout` and `whoami`, and the session that they save."""

import json

from harness.identity_provider import ADMINS
from harness.moved_clock import clock_off_by
from harness.program import eventually
from harness.terminal import ERROR, NOT_AUTHORISED, NOT_FOUND, UNAVAILABLE, USAGE, on_terminal

from identity.command_cases import IdentityCommandCase


class Login(IdentityCommandCase):
    def test_a_person_signs_in_acts_by_name_and_signs_out(self):
        self.assertIn("keyledger login", self.user("whoami", status=NOT_AUTHORISED))
        self.assertIn("as Ada until", self.log_in())
        (file,) = self.saved_files()
        self.assertEqual([p.stat().st_mode & 0o777 for p in (file, file.parent)], [0o600, 0o700])
        me = self.whoami()
        self.assertEqual((me["kind"], me["name"], me["source"]), ("person", "Ada", "login"))
        key = self.key(self.workspace())
        self.user("keys", "suspend", key.id)
        for command in (("keys", "events", key.id), ("events", "list", "--actor", me["id"])):
            table = self.user(*command, "-o", "table")
            self.assertRegex(table, rf"KeySuspended .*person/{me['id']} \(Ada\)")
        self.assertIn("Signed out", self.user("logout", KEYLEDGER_TOKEN=self.server.root_token))
        self.assertEqual(self.document(me["session"])["status"], "revoked")
        self.assertEqual(self.saved_files(), [])
        self.assertIn("No session", self.user("logout"))

    def test_a_terminal_opens_the_page_and_hides_the_code(self):
        browser, opened = self.home / "browser", self.home / "opened"
        opened.touch()
        browser.write_text('#!/bin/sh\necho "$1" > "$HOME/opened"\n')
        browser.chmod(0o700)
        self.assertEqual(on_terminal(["login"], self.variables, [("Paste", "ab\x03")])[0], USAGE)
        code, variables = self.link_code(), self.variables | {"BROWSER": str(browser)}
        status, shown = on_terminal(["login"], variables, [("Paste", code + "\n")])
        self.assertEqual(status, 0, shown)
        self.assertNotIn(code, shown)
        eventually(lambda: opened.read_text() == f"{self.url}/console/#/cli\n")
        self.assertIn("works once", self.user("login", text_in=code, status=NOT_AUTHORISED))
        self.assertEqual(self.whoami()["name"], "Ada")

    def test_without_a_terminal_it_names_the_page_and_what_it_waits_for(self):
        shown = self.user("login", status=USAGE)
        self.assertIn(f"Open {self.url}/console/#/cli", shown)
        self.assertIn("Reading the code from standard input", shown)

    def test_a_console_link_replaces_the_session(self):
        self.log_in()
        old = self.whoami()["session"]
        self.user("login", text_in=self.user("console"))
        self.assertNotEqual(self.whoami()["session"], old)

    def test_commands_know_the_workspace_that_a_session_is_bound_to(self):
        slug = self.workspace()
        rule = {"claims": {"groups": "team"}, "role": "administrator", "workspace": slug}
        self.configure(roles=[rule, *ADMINS])
        self.log_in("tim", groups=["team"])
        self.assertEqual(self.whoami()["workspace"], slug)
        renamed = (
            self.user("apply", "--export").split("keyledger apply:")[0].replace("A tenant", "B")
        )
        self.assertIn("changed workspace", self.user("apply", "--file", "-", text_in=renamed))
        backup = self.home / "backup"
        self.cli("backup", "--to", backup)
        compare = ("keys", "compare", "--with", backup)
        self.assertIn("only the settings", self.user(*compare))
        self.log_in()
        self.assertNotIn("only the settings", self.user(*compare))
        self.assertIn(self.key(slug).id, self.user("audit", "report", "inventory"))

    def test_a_given_token_wins_even_if_it_is_empty(self):
        self.log_in()
        slug = self.workspace()
        key = self.admin(["keys:read"], resource={"kind": "workspace", "id": slug})
        me = self.whoami(KEYLEDGER_TOKEN=key.token, KEYLEDGER_WORKLOAD="unused")
        self.assertEqual((me["id"], me["workspace"], me["session"]), (key.id, slug, None))
        for name in ("KEYLEDGER_TOKEN", "KEYLEDGER_WORKLOAD"):
            self.assertIn("empty", self.user("whoami", status=NOT_AUTHORISED, **{name: ""}))
        self.user("whoami", "--token-file", "-", status=NOT_AUTHORISED)

    def test_no_other_server_gets_the_session_or_a_link(self):
        self.log_in()
        self.whoami(KEYLEDGER_URL=self.url + "/")
        link = self.user("console")
        self.variables["KEYLEDGER_URL"] = self.provider.origin
        self.assertIn("no /v1/sso", self.user("login", status=NOT_FOUND))
        self.mock("/v1/sso", lambda _: (200, {"enabled": True}))
        self.assertIn("link is not for", self.user("login", text_in=link, status=USAGE))
        asked = self.mock("/v1/me", lambda _: (401, {}))
        self.provider.paths["/other/v1/me"] = "/v1/me"
        self.user("whoami", status=NOT_AUTHORISED)
        self.log_in_to_mock()
        self.user("whoami", "--url", self.provider.origin + "/other", status=NOT_AUTHORISED)
        self.user("whoami", status=NOT_AUTHORISED)
        self.assertEqual([r.headers["Authorization"] for r in asked], [None, None, "Bearer mock"])

    def log_in_to_mock(self):
        times = {"createdAt": "2020-01-01T00:00:00Z", "expiresAt": "2020-01-01T08:00:00Z"}
        self.mock("/v1/sso", lambda _: (200, {"enabled": True}))
        self.mock("/v1/sessions", lambda _: (201, times | {"token": "mock"}))
        self.variables["KEYLEDGER_URL"] = self.provider.origin
        self.user("login", text_in="code")

    def test_a_session_waits_for_its_rate_limit(self):
        self.log_in_to_mock()
        busy = b"HTTP/1.0 429 Busy\r\nRetry-After: 0\r\nContent-Length: 0\r\n\r\n"
        replies = [busy, busy, (200, {"id": "me", "scopes": []})]
        self.mock("/v1/me", lambda _: replies.pop(0))
        self.assertEqual(self.whoami()["id"], "me")

    def test_logout_deletes_the_file_while_the_server_is_down(self):
        self.log_in()
        self.server.stop()
        self.addCleanup(self.connect)
        self.addCleanup(self.server.start)
        self.assertIn("did not end the session", self.user("logout", status=UNAVAILABLE))
        self.assertEqual(self.saved_files(), [])

    def test_an_ended_session_says_how_to_get_a_new_one(self):
        self.log_in("grace")
        tomorrow = clock_off_by(24 * 3600)
        self.assertIn("has ended", self.user("whoami", status=NOT_AUTHORISED, **tomorrow))
        self.act(self.whoami()["id"], "suspend")
        self.assertIn("has ended", self.user("whoami", status=NOT_AUTHORISED))
        self.user("verify", text_in=self.key(self.workspace()).token, **tomorrow)
        self.user("logout")

    def test_an_exposed_or_damaged_file_is_not_used(self):
        code = self.link_code()
        self.assertIn("set HOME", self.user("login", text_in=code, status=ERROR, HOME=""))
        self.user("login", text_in=code)
        (file,) = self.saved_files()
        for path in (file, file.parent):
            path.chmod(0o755)
            self.assertIn("other users", self.user("whoami", status=NOT_AUTHORISED))
            path.chmod(0o700)
        saved = json.loads(file.read_text())
        for damaged in ([], saved | {"url": self.provider.origin}, saved | {"token": "a\r\nb"}):
            file.write_text(json.dumps(damaged))
            self.assertIn("damaged", self.user("whoami", status=NOT_AUTHORISED))
        self.log_in()
        self.whoami()

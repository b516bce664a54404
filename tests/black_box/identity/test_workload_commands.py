"""Commands that get their own session, because KEYLEDGER_WORKLOAD is set."""

import os
import re

from harness.identity_provider import AUDIENCE, query_of
from harness.moved_clock import clock_off_by
from harness.program import Child, Server, in_threads, run_program
from harness.terminal import NOT_AUTHORISED, UNAVAILABLE, USAGE
from harness.tunnel_proxy import tunnel_proxy

from identity.command_cases import IdentityCommandCase


class Workloads(IdentityCommandCase):
    def setUp(self):
        super().setUp()
        self.job = self.create("--audience", AUDIENCE)
        self.file = self.home / "token"
        self.write_token()
        self.variables["KEYLEDGER_WORKLOAD"] = self.job
        self.variables["KEYLEDGER_IDENTITY_TOKEN_FILE"] = str(self.file)

    def create(self, *flags):
        flags += ("--issuer", self.provider.issuer, "--claim", "sub=job")
        create = ("workloads", "create", "--name", "ci", "--role", "operator", "--quiet")
        return self.user(*create, *flags, KEYLEDGER_TOKEN=self.server.root_token).strip()

    def write_token(self, encoding="utf-8", **claims):
        new = self.home / "new"
        new.write_text(self.provider.workload_token(**claims) + "\r\n", encoding)
        new.replace(self.file)

    def use_github(self):
        def issue(request):
            if not request.headers["Authorization"].startswith("Bearer job-"):
                return 403, {}
            audience = query_of(request.path)["audience"]
            return 200, {"value": self.provider.workload_token(aud=audience)}

        del self.variables["KEYLEDGER_IDENTITY_TOKEN_FILE"]
        self.variables["ACTIONS_ID_TOKEN_REQUEST_URL"] = f"{self.provider.origin}/1//id?version=2"
        self.variables["ACTIONS_ID_TOKEN_REQUEST_TOKEN"] = "job-1"
        return self.mock("/1//id", issue)

    def test_more_than_sixty_commands_share_one_exchange(self):
        asked = self.use_github()
        self.variables["KEYLEDGER_WORKLOAD"] = self.create()
        sessions = []
        in_threads(8, lambda _: sessions.extend([self.whoami()["session"] for _ in range(8)]))
        self.assertEqual(sessions, sessions[:1] * 64)
        self.assertEqual(
            [query_of(r.path) for r in asked], [{"version": "2", "audience": self.url}]
        )
        self.assertNotIn(self.whoami(ACTIONS_ID_TOKEN_REQUEST_TOKEN="job-2")["session"], sessions)

    def test_github_is_asked_through_a_proxy(self):
        self.use_github()
        proxy = tunnel_proxy(self, self.provider.origin)
        self.variables |= {
            "ACTIONS_ID_TOKEN_REQUEST_URL": f"{proxy.origin}/1//id",
            "KEYLEDGER_IDENTITY_AUDIENCE": AUDIENCE,
            "KEYLEDGER_PROXY": proxy.url,
            "NO_PROXY": "",
            "no_proxy": "",
        }
        self.assertIn("certificate", self.user("whoami", status=UNAVAILABLE))
        self.assertEqual(self.whoami(SSL_CERT_FILE=proxy.authority)["id"], self.job)

    def test_failures_at_github_name_their_cause(self):
        self.use_github()
        self.assertIn("KEYLEDGER_IDENTITY_AUDIENCE", self.user("whoami", status=NOT_AUTHORISED))
        self.assertEqual(self.whoami(KEYLEDGER_IDENTITY_AUDIENCE=AUDIENCE)["id"], self.job)
        plain = self.fake(host="127.0.0.2").origin + "/id"
        for name, value, status, cause in (
            ("ACTIONS_ID_TOKEN_REQUEST_TOKEN", "wrong", NOT_AUTHORISED, "status 403"),
            ("ACTIONS_ID_TOKEN_REQUEST_URL", "", USAGE, "id-token: write"),
            ("ACTIONS_ID_TOKEN_REQUEST_URL", plain, USAGE, "https://"),
            ("KEYLEDGER_WORKLOAD", "ci", USAGE, "workloads list"),
        ):
            self.assertIn(cause, self.user("whoami", status=status, **{name: value}))
        self.provider.is_down = True
        self.assertIn("REQUEST_URL", self.user("whoami", status=UNAVAILABLE))

    def test_another_job_or_server_does_not_get_the_saved_session(self):
        self.whoami()
        (file,) = self.saved_files()
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        self.assertNotIn(b"kl_admin", file.read_bytes())
        asked = self.mock("/v1/me", lambda _: (401, {}))
        output = self.user("whoami", "--url", self.provider.origin, status=NOT_AUTHORISED)
        self.assertIn("no /v1/token", output)
        self.assertEqual(asked, [])
        self.write_token(sub="fork")
        self.assertIn("claim_mismatch", self.user("whoami", status=NOT_AUTHORISED))
        os.utime(file, (0, 0))
        self.write_token("utf-16")
        self.whoami()
        self.assertFalse(file.exists())

    def test_a_bad_token_file_never_falls_back_to_a_login(self):
        self.assertIn("unset KEYLEDGER_WORKLOAD", self.log_in())
        self.write_token(exp=int(self.clock.now()) - 600)
        self.assertIn("expired:", self.user("whoami", status=NOT_AUTHORISED))
        doctor = run_program("doctor", environment=self.variables)
        self.assertRegex(doctor.stdout, "(?i)fail +session .*expired:")
        self.file.write_text(self.server.root_token)
        self.assertIn("one JWT", self.user("whoami", status=NOT_AUTHORISED))
        self.file.unlink()
        self.assertIn("can't be read", self.user("whoami", status=NOT_AUTHORISED))

    def test_a_session_is_replaced_when_it_is_ended_damaged_or_nearly_over(self):
        sessions = [self.whoami()["session"]]
        self.user("logout")
        self.assertEqual(self.document(sessions[0])["status"], "revoked")
        sessions.append(self.whoami()["session"])
        self.cli("keys", "update", self.job, "--name", "renamed")
        sessions.append(self.whoami()["session"])
        self.saved_files()[0].write_bytes(b"x" * 100)
        sessions.append(self.whoami()["session"])
        sessions.append(self.whoami(**clock_off_by(14 * 60))["session"])
        self.assertEqual(len(set(sessions)), 5)
        self.act(self.job, "suspend")
        self.assertIn("workload_blocked", self.user("whoami", status=NOT_AUTHORISED))

    def test_a_job_without_a_home_uses_a_private_temporary_directory(self):
        self.assertEqual(self.whoami(HOME=""), self.whoami(HOME=""))
        (self.home / f"keyledger-sessions-{os.geteuid()}").chmod(0o777)
        self.assertIn("can't be saved", self.user("whoami", HOME=""))

    def test_following_events_outlasts_the_session_and_the_first_token(self):
        slug = self.workspace()
        flags = ["--follow", "--from", "0", "--workspace", slug, "--type", "KeyCreated"]
        child = Child(["events", "list", *flags], self.home / "log", self.variables)
        self.addCleanup(child.end)
        self.assertTrue(child.wait_for_line(re.compile(self.key(slug).id), 30))
        self.write_token(exp=int(self.clock.now()) + 7200)
        self.clock.move(3600)
        found = child.wait_for_line(re.compile(self.key(slug).id), 30)
        self.assertTrue(found, (self.home / "log").read_text())
        self.assertEqual(len(child.lines), 2)

    def test_the_watch_reads_events_as_the_workload(self):
        watch = ("audit", "watch", "--once", "--state", self.home / "watch")
        self.assertNotIn("not verified", self.user(*watch))
        self.assertEqual(len(self.saved_files()), 1)

    def test_a_server_starts_with_the_variables_of_a_job(self):
        server = Server()
        self.addCleanup(server.close)
        server.environment = self.variables | {"KEYLEDGER_IDENTITY_AUDIENCE": AUDIENCE}
        server.init(server.environment)
        self.expect(server.start().client(server.root_token).get("/v1/me"))

"""`keyledger webhooks`, and what `doctor`, `events` and `audit rotate-key` say about webhooks."""

import json
import subprocess
import time

from harness.cases import rfc3339
from harness.program import environment_of, eventually, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.stand_in import StandInCase
from harness.terminal import (
    CONFLICT,
    ERROR,
    NOT_AUTHORISED,
    NOT_FOUND,
    SUCCESS,
    USAGE,
    TerminalCase,
)

WEBHOOK = "wh_01J00000000000000000000000"


def webhook_lines(result):
    return [line for line in result.stdout.splitlines() if line.split()[1] == "webhook"]


class WebhookCase(TerminalCase):
    arguments = ALLOW_LOOPBACK

    def setUp(self):
        self.receiver = self.enterContext(Receiver())
        self.slug = self.workspace()
        self.addCleanup(self.remove_all)

    def remove_all(self):
        for webhook in self.expect(self.root.get("/v1/webhooks"))["items"]:
            self.expect(self.root.delete(f"/v1/webhooks/{webhook['id']}"), 204)

    def create(self, *more):
        return self.one(
            "webhooks", "create", "--to", self.receiver.url, "--workspace", self.slug, *more
        )

    def show(self, webhook):
        return self.one("webhooks", "get", webhook["id"])

    def ping(self, webhook, status=SUCCESS):
        """By a key of its own, since each caller has ten tests a minute."""
        token = self.admin(["workspaces:write", "events:read"]).token
        return self.cli("webhooks", "test", webhook["id"], token=token, status=status)


class Webhooks(WebhookCase):
    def test_a_new_webhook_gets_notices_signed_with_the_secret_that_was_shown(self):
        made = self.create("--types", "api_key.revoked, api_key.rotated", "--reason", "billing")
        self.assertEqual(sorted(made["types"]), ["api_key.revoked", "api_key.rotated"])
        self.act(self.key(self.slug).id, "revoke")
        (message,) = self.receiver.wait_for(1)
        self.assertEqual(message.type, "api_key.revoked")
        self.assertTrue(message.is_signed_with(made["secret"]))
        self.assertEqual([item["id"] for item in self.many("webhooks", "list")], [made["id"]])
        self.assertNotIn("secret", self.show(made))

    def test_a_terminal_shows_tables_and_the_whole_secret(self):
        self.assertEqual(self.on_terminal("webhooks", "list"), (SUCCESS, "none\n"))
        self.assertEqual(self.one("webhooks", "list", "-o", "json"), [])
        status, shown = self.on_terminal(
            "webhooks", "create", "--to", self.receiver.url, columns=30
        )
        self.assertEqual(status, SUCCESS, shown)
        self.assertRegex(shown, r"\nwhsec_\S{44}\n\nThis is the signing secret")
        _, shown = self.on_terminal("webhooks", "list")
        self.assertRegex(shown, r"ID +STATE +BEHIND +ASIDE +WORKSPACE +URL +NAME +TYPES\n")
        self.assertRegex(shown, rf"wh_\w+ +ok +- +0 +\(all\) +{self.receiver.origin} +- +all\n")

    def test_the_url_comes_from_a_file_or_standard_input_and_is_never_shown(self):
        url = f"{self.receiver.url}/s3cret?k=s3cret"
        file = self.server.directory / "url.txt"
        file.write_text(url + "\r\n", encoding="utf-16")
        for source, text in ((file, None), ("-", url + "\n")):
            arguments = ("webhooks", "create", "--to-file", source)
            secret = self.cli(*arguments, "--quiet", text_in=text).stdout
            self.assertRegex(secret, r"^whsec_\S+\n$")
            self.assertNotIn("s3cret", self.ping(self.many("webhooks", "list")[-1]).stdout)
            ping = self.receiver.pings()[-1]
            self.assertEqual(ping.path, "/hook/s3cret?k=s3cret")
            self.assertTrue(ping.is_signed_with(secret.strip()))
        self.assertNotIn("s3cret", self.cli("webhooks", "list").stdout)
        said = self.cli(*arguments, text_in="ftp://127.0.0.1/s3cret", status=USAGE).stderr
        self.assertIn("--to-file: ", said)
        self.assertNotIn("s3cret", said)

    def test_curl_prints_calls_that_work(self):
        def by_curl(*arguments):
            command = self.cli("webhooks", *arguments, "--curl").stdout
            variables = environment_of(self.environment() | {"WEBHOOK_URL": self.receiver.url})
            done = subprocess.run(["sh", "-c", command], env=variables, capture_output=True)
            return json.loads(done.stdout or "null")

        made = by_curl("create", "--to-file", "not read")
        self.assertTrue(by_curl("test", made["id"])["delivered"])
        changed = by_curl("update", made["id"], "--types", "api_key.revoked")
        self.assertEqual(changed["types"], ["api_key.revoked"])
        self.assertEqual(by_curl("get", made["id"])["id"], made["id"])
        self.assertIsNone(by_curl("delete", made["id"]))
        self.assertEqual(by_curl("list"), {"items": []})

    def test_mistakes_name_their_flag(self):
        made = self.create()
        create, change = ("create", "--to", self.receiver.url), ("update", made["id"])
        for arguments, said in (
            (("create",), "--to or --to-file is missing"),
            (("create", "--url", self.receiver.url), "and --to the receiver"),
            (("create", "--url", self.receiver.origin), "--to or --to-file is missing"),
            (("create", "--to", "receiver"), "--to: "),
            (("create", "--to-file", "-"), "--to-file: is empty"),
            ((*create, "--to-file", "-"), "exclude each other"),
            ((*create, "--workspace", ""), "--workspace: is empty"),
            ((*create, "--types", "revoked"), "api_key.revoked"),
            ((*create, "--types", ""), "--types: "),
            (change, "nothing to change"),
            ((*change, "--reason", "why"), "nothing to change"),
            ((*change, "--after", "-1"), "--after: is not a whole number"),
            ((*change, "--after", ""), "--after: is empty"),
            ((*change, "--after", "999999999"), "--after: "),
        ):
            with self.subTest(arguments):
                self.assertIn(said, self.cli("webhooks", *arguments, status=USAGE).stderr)
        self.assertEqual(self.receiver.messages(), [])
        self.assertEqual(len(self.many("webhooks", "list")), 1)

    def test_refusals_have_their_exit_codes(self):
        for arguments in (["get"], ["test"], ["delete", "--yes"], ["update", "--after", "now"]):
            self.cli("webhooks", *arguments, WEBHOOK, status=NOT_FOUND)
        made = self.create()
        self.cli("webhooks", "delete", made["id"], "--yes", "--if-match", "9", status=CONFLICT)
        reader = self.admin(["events:read"]).token
        self.cli("webhooks", "get", made["id"], token=reader)
        self.cli("webhooks", "test", made["id"], token=reader, status=NOT_AUTHORISED)

    def test_a_repeated_creation_shows_the_same_secret(self):
        first, second = (self.create("--idempotency-key", self.slug) for _ in range(2))
        self.assertEqual((first["id"], first["secret"]), (second["id"], second["secret"]))

    def test_change_leaves_the_rest_as_it_is(self):
        made = self.create("--types", "api_key.revoked")
        change = ("webhooks", "update", made["id"])
        self.assertEqual(self.one(*change, "--to", self.receiver.origin)["types"], made["types"])
        self.assertEqual(len(self.one(*change, "--types", "all")["types"]), 9)
        self.cli(*change, "--types", "all", "--if-match", made["revision"], status=CONFLICT)
        self.ping(made)
        (ping,) = self.receiver.pings()
        self.assertEqual(ping.path, "/")
        self.assertTrue(ping.is_signed_with(made["secret"]))

    def test_after_sends_again(self):
        made = self.create()
        self.key(self.slug)
        (first,) = self.receiver.wait_for(1)
        self.cli("webhooks", "update", made["id"], "--after", first.json["seq"] - 1)
        self.receiver.wait_until(lambda: len(self.receiver.accepted()) == 2)
        again = self.receiver.accepted()[1]
        self.assertEqual((again.id, again.body), (first.id, first.body))

    def test_what_failed_is_shown_and_after_now_skips_it(self):
        self.receiver.answer = lambda message: 500
        made = self.create()
        skipped = self.key(self.slug)
        eventually(lambda: self.show(made)["aside"])
        shown = self.cli("webhooks", "get", made["id"], "-o", "table").stdout
        self.assertRegex(shown, r"state +retrying\n")
        self.assertRegex(shown, rf"api_key.created +{skipped.id} +\d +\S+ bad_status, status 500")
        self.assertEqual(self.one("webhooks", "update", made["id"], "--after", "now")["aside"], [])
        self.receiver.answer = lambda message: 200
        later = self.key(self.slug)
        self.assertEqual([m.json["data"]["keyId"] for m in self.receiver.wait_for(1)], [later.id])

    def test_remove_asks(self):
        made = self.create()
        remove = ("webhooks", "delete", made["id"])
        self.assertIn("--yes", self.cli(*remove, status=USAGE).stderr)
        self.assertEqual(self.on_terminal(*remove, replies=[("Remove webhook", "n\n")])[0], ERROR)
        self.show(made)
        self.assertEqual(self.on_terminal(*remove, replies=[("Remove webhook", "y\n")])[0], SUCCESS)
        self.cli("webhooks", "get", made["id"], status=NOT_FOUND)
        other = self.create()["id"]
        removed = self.one("webhooks", "delete", other, "--yes", "--reason", "replaced")
        self.assertEqual(removed, {"id": other, "removed": True})

    def test_a_failed_test_says_what_to_do(self):
        made = self.create()
        for answer, error, advice in (
            (302, "bad_status", "redirects are not followed"),
            (401, "bad_status", "this webhook's secret"),
            (404, "bad_status", "check the path"),
            (503, "bad_status", "the receiver's log"),
            (lambda stream: stream.write(b"hello\r\n\r\n"), "invalid_response", "scheme and port"),
        ):
            with self.subTest(answer):
                self.receiver.answer = lambda message, answer=answer: answer
                result = self.ping(made, ERROR)
                self.assertEqual(json.loads(result.stdout)["error"], error)
                self.assertIn(f"({error})", result.stderr)
                self.assertIn(advice, result.stderr)

    def test_events_are_described(self):
        made = self.create()
        key = self.key(self.slug, expiresAt=rfc3339(time.time() + 3600), quota={"limit": 1})
        self.verify(key.token)

        def details(kind):
            return self.cli("events", "list", "--type", kind, "-o", "table").stdout

        expiring = f"api_key.expiring: {key.id} expires within 1d, at 20"
        eventually(lambda: expiring in details("NoticeRaised"), 15)
        reached = f"api_key.quota_reached: {key.id} has used 100 % of 1\n"
        eventually(lambda: reached in details("NoticeRaised"), 15)
        eventually(lambda: f"{made['id']} is at event " in details("DeliveriesStated"), 20)
        self.remove_all()
        shown = details("WebhookSet")
        described = f"{made['id']} to {self.receiver.origin}; workspace {self.slug}; types: all"
        self.assertIn(described, shown)
        self.assertIn(f"{made['id']} removed\n", shown)
        self.cli("audit", "report", "all", "--to", self.server.directory / "reports")


class WithoutAllowedNetworks(WebhookCase):
    arguments = ()

    def test_a_private_address_names_the_setting(self):
        said = self.cli("webhooks", "create", "--to", self.receiver.url, status=USAGE).stderr
        self.assertIn("--to: ", said)
        made = self.one("webhooks", "create", "--to", self.receiver.url.replace("http", "https"))
        said = self.ping(made, ERROR).stderr
        self.assertIn("(address_not_allowed)", said)
        self.assertIn("notices.allowed_networks", said)


class RotatedLogKey(WebhookCase):
    def rotate(self, overlap):
        self.server.stop()
        result = run_program(
            "audit", "rotate-key", "--data", self.server.data, "--overlap", overlap
        )
        self.server.start()
        self.connect()
        self.assertEqual((result.returncode, len(result.stdout.split())), (SUCCESS, 1), result)
        return result.stderr

    def doctor(self, token=None):
        return webhook_lines(run_program("doctor", environment=self.environment(token)))

    def test_rotation_and_doctor_tell_that_webhooks_must_be_replaced(self):
        self.assertEqual(self.doctor(), [])
        made = self.create()
        self.assertRegex("\n".join(self.doctor()), r"^ok +webhook +1 webhook, [^\n]*$")
        self.assertRegex(self.rotate("1h"), "webhooks.* when the overlap ends, at 20.*replace each")
        (line,) = self.doctor()
        self.assertRegex(line, rf"^warn .*the secret of {made['id']} .* expires at 20")
        self.assertEqual(self.doctor(self.admin(["cluster:read"]).token), [])
        self.assertIn("stop sending now", self.rotate("0s"))
        eventually(lambda: self.show(made)["state"] == "secret_missing")
        (line,) = self.doctor()
        self.assertRegex(line, rf"^fail .*{made['id']} .* sends nothing.*webhooks rotate")
        self.assertIn("(secret_missing)", self.ping(made, ERROR).stderr)


class OtherAnswers(StandInCase):
    def doctor(self, status, body):
        ready = (200, {"X-Ledger-Seq": "1"}, "ok")
        no_keys = (200, {}, {"items": []})
        server = self.serve(ready, (403, {}, {}), (200, {}, ""), (status, {}, body), no_keys)
        result = self.cli("doctor")
        self.assertEqual(server.asked[3][1], "/v1/webhooks")
        return webhook_lines(result)

    def test_doctor_names_webhooks_that_are_behind_or_blocked(self):
        def webhook(name, state, behind):
            attempt = {"delivered": False, "error": "bad_status", "status": 502}
            fields = {"id": name, "state": state, "behindSeconds": behind, "lastAttempt": attempt}
            return fields | {"url": "https://receiver.example"}

        items = [
            webhook("wh_a", "retrying", 3599),
            webhook("wh_b", "retrying", 3600),
            webhook("wh_c", "blocked", 90),
        ]
        behind, blocked = self.doctor(200, {"items": items})
        self.assertRegex(behind, r"^warn .*wh_b .* is 1 h behind: .*status 502.*webhooks test wh_b")
        self.assertRegex(blocked, r"^warn .*wh_c .* is blocked.*webhooks update wh_c --after now")

    def test_doctor_is_quiet_about_a_server_without_webhooks(self):
        self.assertEqual(self.doctor(404, {"code": "not_found"}), [])

    def test_every_error_of_a_test_has_its_advice(self):
        for error, advice in (
            ("name_not_resolved", "DNS"),
            ("connection_failed", "firewalls"),
            ("tls_failed", "notices.ca"),
            ("timeout", "answer first"),
            ("of_a_newer_server", "the server's log"),
        ):
            self.serve((200, {}, {"delivered": False, "status": None, "error": error, "ms": 3}))
            result = self.cli("webhooks", "test", WEBHOOK, "-o", "table", status=ERROR)
            self.assertEqual(result.stdout, f"{error}, 3 ms\n")
            self.assertIn(advice, result.stderr)

    def test_a_success_that_confirms_nothing_is_an_error(self):
        self.serve((200, {}, {"id": WEBHOOK, "secret": None, "items": []}))
        for arguments in (
            ("webhooks", "create", "--to", "https://receiver.example", "--quiet"),
            ("webhooks", "delete", WEBHOOK, "--yes"),
            ("webhooks", "test", WEBHOOK),
            ("leaks", "report", "-", "--yes"),
        ):
            self.assertEqual(self.cli(*arguments, text_in="password1\n", status=ERROR).stdout, "")

"""The user's headers and Basic credentials, and replacing a webhook's secret."""

import base64

from harness.program import eventually, run_program
from harness.public_libraries import run_with_libraries
from harness.terminal import USAGE, TerminalCase

from notices.webhook_case import WebhookCase

HEADERS = {"X-Api-Key": "Zq8hush7Lw"}
BASIC = {"username": "ana", "password": "sé:same"}
ENCODED = base64.b64encode("ana:sé:same".encode()).decode()
ACCEPTED = """
from standardwebhooks import Webhook, WebhookVerificationError
def accepts(secret):
    try:
        return bool(Webhook(secret).verify(given["body"], given["headers"]))
    except WebhookVerificationError:
        return False
print(json.dumps([accepts(secret) for secret in given["secrets"]]))
"""


class Credentials(WebhookCase, TerminalCase):
    def sent(self, webhook):
        self.assertTrue(self.ping(webhook)["delivered"])
        return self.receiver.pings()[-1]

    def rotate(self, webhook, **body):
        return self.expect(self.root.post(f"/v1/webhooks/{webhook['id']}:rotate", body))

    def offline(self, *arguments):
        self.server.stop()
        result = run_program("audit", *arguments, "--data", self.server.data)
        self.server.start()
        self.connect()
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def on_disk(self, text):
        with self.server.paused():
            files = [path for path in self.server.directory.rglob("*") if path.is_file()]
            return any(text.encode() in path.read_bytes() for path in files)

    def test_they_are_sent_but_never_shown_and_can_be_erased(self):
        webhook = self.webhook(url=f"{self.receiver.url}/Kp4xW9", headers=HEADERS, basicAuth=BASIC)
        self.assertEqual(webhook["headerNames"], ["X-Api-Key", "Authorization"])
        self.key(self.home)
        (message,) = self.receiver.wait_for(1)
        self.assertEqual(message.path, "/hook/Kp4xW9")
        self.assertEqual(message.headers["x-api-key"], "Zq8hush7Lw")
        self.assertEqual(message.headers["authorization"], f"Basic {ENCODED}")
        self.assertTrue(self.on_disk("Kp4xW9#"))
        self.assertFalse(self.on_disk("Zq8hush7Lw") or self.on_disk(ENCODED))
        events = self.root.get("/v1/events?type=WebhookSet").json
        self.assertNotRegex(f"{webhook}{events}{self.offline('export')}", f"hush|Kp4xW9|{ENCODED}")
        self.change(webhook, url=self.receiver.url, headers={"X-New": "1"})
        self.cli("erase", "--webhook", webhook["id"], "--yes")
        eventually(lambda: not self.on_disk("Kp4xW9#"), 20, "the erasure")
        self.offline("verify")
        self.assertEqual(self.sent(webhook).headers["x-new"], "1")

    def test_they_do_not_follow_a_changed_url(self):
        webhook = self.webhook(headers=HEADERS, basicAuth=BASIC)
        other = f"{self.receiver.origin}/other"
        self.blames(self.root.patch(f"/v1/webhooks/{webhook['id']}", {"url": other}), "/headers")
        self.change(webhook, **self.shown(webhook))
        self.change(webhook, url=self.receiver.url, types=["api_key.revoked"])
        self.assertIn("authorization", self.sent(webhook).headers)
        self.change(webhook, url=other, headers={"X-Mine": "1"})
        names = self.sent(webhook).headers.keys() & {"x-mine", "x-api-key", "authorization"}
        self.assertEqual(names, {"x-mine"})

    def test_bad_headers_are_refused(self):
        for fields, pointer in (
            ({"headers": {"hOST": "a"}}, "/headers/hOST"),
            ({"headers": {"a b": "a"}}, "/headers/a b"),
            ({"headers": {"A": "a\r\nB: b"}}, "/headers/A"),
            ({"headers": {"A": "1", "a": "2"}}, "/headers/a"),
            ({"headers": {"A": "a" * 5000, "B": "b" * 5000}}, "/headers"),
            ({"headers": ["A: b"]}, "/headers"),
            ({"headers": {"authorization": "a"}, "basicAuth": BASIC}, "/basicAuth"),
            ({"basicAuth": {"username": "a:b", "password": ""}}, "/basicAuth/username"),
            ({"url": f"{self.receiver.url}#c2VhbGVk"}, "/url"),
        ):
            body = {"url": self.receiver.url, **fields}
            self.blames(self.root.post("/v1/webhooks", body), pointer)

    def test_the_command_line_reads_them_from_files(self):
        webhook = self.webhook()
        change = ("webhooks", "update", webhook["id"])
        path = self.server.directory / "headers.txt"
        path.write_bytes("X-One : a: b\r\n\r\nX-Two:2".encode("utf-16"))
        self.cli(*change, "--headers-file", path, "--basic-auth-file", "-", text_in="ana:sé:same\n")
        headers = self.sent(webhook).headers
        got = [headers[name] for name in ("x-one", "x-two", "authorization")]
        self.assertEqual(got, ["a: b", "2", f"Basic {ENCODED}"])
        refused = self.cli(*change, "--headers-file", "-", text_in="A: b\nhush", status=USAGE)
        self.assertIn("line 2 is not NAME: VALUE", refused.stderr)
        self.assertEqual(self.one(*change, "--no-headers")["headerNames"], [])

    def test_every_secret_signs_during_its_grace_period(self):
        webhook = self.webhook()
        secrets = [webhook["secret"], self.rotate(webhook)["secret"]]
        secrets.append(self.cli("webhooks", "rotate", webhook["id"], "--quiet").stdout.strip())
        self.restart()
        message = self.sent(webhook)
        given = {"secrets": secrets, "body": message.body.decode(), "headers": message.headers}
        self.assertEqual(run_with_libraries(ACCEPTED, given), [True, True, True])
        for grace in ("0s", "1ms"):
            secret = self.rotate(webhook, grace=grace)["secret"]
            self.shown_when(webhook, lambda shown: not shown["olderSecretValidUntil"], "the end")
            message = self.sent(webhook)
            self.assertTrue(message.is_signed_with(secret))
            self.assertNotIn(" ", message.headers["webhook-signature"])

    def test_a_repeated_request_does_not_reveal_a_later_secret(self):
        webhook = self.webhook()
        path, once = f"/v1/webhooks/{webhook['id']}:rotate", {"Idempotency-Key": "once"}
        first, again = (self.root.post(path, {}, headers=once).json["secret"] for _ in range(2))
        self.assertEqual(first, again)
        self.rotate(webhook)
        self.assertIsNone(self.root.post(path, {}, headers=once).json["secret"])

    def test_a_rotation_moves_secret_and_headers_to_a_new_signing_key(self):
        moved, left = self.webhook(headers=HEADERS), self.webhook(headers=HEADERS)
        self.offline("rotate-key")
        secret = self.rotate(moved)["secret"]
        self.assertTrue(self.sent(moved).is_signed_with(moved["secret"]))
        self.offline("rotate-key")
        message = self.sent(moved)
        self.assertTrue(message.is_signed_with(secret))
        self.assertIn("x-api-key", message.headers)
        self.assertIsNone(self.rotate(left)["headerNames"])
        self.assertEqual(self.ping(left)["error"], "secret_missing")
        self.change(left, headers=HEADERS)
        self.assertIn("x-api-key", self.sent(left).headers)

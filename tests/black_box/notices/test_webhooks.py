"""Webhooks: how they are set up, and what their receivers get."""

import json
import pathlib
import tempfile
import unittest

from harness.cases import LedgerCase
from harness.certificates import Certificates
from harness.program import Server, eventually, run_program
from harness.public_libraries import run_with_libraries
from harness.receiver import ALLOW_LOOPBACK, Receiver

from notices.webhook_case import WebhookCase

VERIFY = """
from standardwebhooks import Webhook, WebhookVerificationError
def accepts(body, headers):
    try:
        return Webhook(given["secret"]).verify(body, headers)["type"]
    except WebhookVerificationError:
        return None
print(json.dumps([[accepts(b, h), accepts(b + " ", h)] for b, h in given["messages"]]))
"""


class Messages(WebhookCase):
    def test_the_life_of_a_key_arrives_without_personal_data(self):
        webhook = self.webhook()
        self.key(self.workspace())
        key = self.key(self.home, name="Ana's key", owner="ana@example.com")
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"name": "Ana's old key"}))
        self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": ["a:b"]}))
        rotated = self.act(key.id, "rotate", {"grace": "1h"})
        for action in ("retire", "suspend", "resume"):
            self.act(key.id, action)
        self.act(key.id, "revoke", {"reason": "Ana left"})
        messages = self.receiver.wait_for(8)
        told = [(m.type.removeprefix("api_key."), m.json["data"].get("changed")) for m in messages]
        self.assertEqual(
            told,
            [
                ("created", None),
                ("updated", ["name"]),
                ("updated", ["scopes"]),
                ("rotated", None),
                ("updated", ["secrets"]),
                ("suspended", None),
                ("resumed", None),
                ("revoked", None),
            ],
        )
        events = self.expect(self.root.get(f"/v1/keys/{key.id}/events"))["items"]
        for message, event in zip(messages, events, strict=True):
            self.assertTrue(message.is_signed_with(webhook["secret"]))
            self.assertEqual(message.id, f"evt_{event['id']}")
            body = message.json
            self.assertEqual((body["seq"], body["timestamp"]), (event["seq"], event["time"]))
            self.assertEqual(self.expect(self.root.get(body["data"]["url"]))["id"], key.id)
            for private in ("Ana", "ana@", key.token, rotated["token"]):
                self.assertNotIn(private.encode(), message.body)
        self.assertEqual(messages[0].json["data"]["hint"], key.document["hint"])
        self.assertEqual(messages[-1].json["data"]["hint"], rotated["key"]["hint"])

    def test_a_public_library_accepts_the_signatures(self):
        webhook = self.webhook()
        self.assertEqual(self.ping(webhook)["status"], 200)
        self.key(self.home)
        self.receiver.wait_for(1)
        messages = [(m.body.decode(), m.headers) for m in self.receiver.messages()]
        verdicts = run_with_libraries(VERIFY, {"secret": webhook["secret"], "messages": messages})
        self.assertEqual(verdicts, [["ping", None], ["api_key.created", None]])

    def test_only_chosen_types_arrive_and_no_sessions(self):
        self.webhook(workspace=None, types=["api_key.created"])
        self.expect(self.root.post("/v1/sessions", {}), 201)
        first = self.key(self.home)
        self.act(first.id, "suspend")
        second = self.admin(["keys:read"])
        keys = [message.json["data"]["keyId"] for message in self.receiver.wait_for(2)]
        self.assertEqual(keys, [first.id, second.id])

    def test_sending_again_gives_the_same_bytes(self):
        webhook = self.webhook()
        key = self.key(self.home, expiresAt="2099-01-01T00:00:00Z")
        self.act(key.id, "rotate")
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"expiresAt": None}))
        first = [(message.id, message.body) for message in self.receiver.wait_for(3)]
        with Receiver() as other:
            self.change(webhook, url=other.url, after=0)
            self.assertEqual([(message.id, message.body) for message in other.wait_for(3)], first)

    def test_a_restart_repeats_nothing_and_a_crash_loses_nothing(self):
        webhook = self.webhook()
        keys = [self.key(self.home) for _ in range(3)]
        self.receiver.wait_for(3)
        self.restart()
        keys.append(self.key(self.home))
        self.assertEqual(len(self.receiver.wait_for(4)), 4)
        self.receiver.answer = lambda _: 503
        keys.append(self.key(self.home))
        self.shown_when(webhook, lambda shown: shown["aside"], "a failure")
        self.server.kill()
        self.receiver.answer = lambda _: 200
        self.server.start()
        self.connect()
        arrived = {message.json["data"]["keyId"] for message in self.receiver.wait_for(5)}
        self.assertEqual(arrived, {key.id for key in keys})

    def test_url_and_secret_are_in_no_answer_log_or_export(self):
        webhook = self.webhook(url=f"{self.receiver.origin}/in/hush-hush?key=hush-hush")
        self.assertEqual(webhook["url"], self.receiver.origin)
        self.receiver.answer = lambda _: 500
        self.key(self.home)
        self.shown_when(webhook, lambda shown: shown["aside"], "a failure")
        self.assertEqual(self.receiver.messages()[0].path, "/in/hush-hush?key=hush-hush")
        paths = ["/v1/webhooks", "/v1/events?type=WebhookSet&limit=1000", "/metrics"]
        texts = [self.root.get(path).body for path in paths]
        self.server.stop()
        export = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "export"
        results = [
            run_program("audit", *arguments, "--data", self.server.data)
            for arguments in (
                ["export"],
                ["export", "--format", "tiles", "--to", export],
                ["verify"],
            )
        ]
        self.server.start()
        self.connect()
        for result in results:
            self.assertEqual(result.returncode, 0, result.stderr)
        texts += [path.read_bytes() for path in export.rglob("*") if path.is_file()]
        texts += [results[0].stdout.encode(), self.server.log_path.read_bytes()]
        self.assertIn(self.receiver.origin, results[0].stdout)
        for private in ("hush-hush", webhook["secret"].removeprefix("whsec_")):
            self.assertFalse(any(private.encode() in text for text in texts), private)


class Failures(WebhookCase):
    def test_a_bad_and_a_silent_message_delay_no_other(self):
        webhook = self.webhook(types=["api_key.revoked"])
        bad, silent, *good = (self.key(self.home) for _ in range(22))

        def answer(message):
            if silent.id.encode() in message.body:
                self.receiver.closing.wait()
            return 500 if bad.id.encode() in message.body else 200

        self.receiver.answer = answer
        for key in (bad, silent, *good):
            self.act(key.id, "revoke")
        self.receiver.wait_for(len(good))
        shown = self.shown_when(webhook, lambda shown: shown["aside"], "a failure")
        self.assertEqual((shown["state"], shown["aside"][0]["keyId"]), ("retrying", bad.id))
        attempt = shown["aside"][0]["lastAttempt"]
        self.assertEqual((attempt["status"], attempt["error"]), (500, "bad_status"))
        # The silent one is still under way.
        self.assertEqual(len(shown["aside"]), 1)
        metrics = self.root.get("/metrics").body.decode()
        self.assertIn(f'keyledger_notices_aside{{webhook="{webhook["id"]}"}} 1', metrics)

    def test_a_failed_message_is_retried_by_itself(self):
        webhook = self.webhook()
        statuses = [500]
        self.receiver.answer = lambda _: statuses.pop() if statuses else 200
        self.key(self.home)
        self.receiver.wait_for(1, 20)
        failed, delivered = self.receiver.messages()
        self.assertEqual((failed.id, failed.body), (delivered.id, delivered.body))
        self.assertNotEqual(*(m.headers["webhook-timestamp"] for m in (failed, delivered)))
        self.shown_when(webhook, lambda shown: shown["state"] == "ok", "recovery")

    def test_an_outage_loses_nothing_and_a_test_ends_the_wait(self):
        webhook = self.webhook(types=["api_key.revoked"])
        self.receiver.answer = lambda _: 503
        for _ in range(300):
            self.key(self.home, owner="ana")
        self.expect(self.root.post(f"/v1/workspaces/{self.home}/keys:revoke", {"owner": "ana"}))
        shown = self.shown_when(webhook, lambda shown: shown["state"] == "blocked", "a full list")
        self.assertGreater(len(shown["aside"]), 250)
        self.receiver.answer = lambda _: 204
        self.assertTrue(self.ping(webhook)["delivered"])
        self.assertEqual(len(self.receiver.wait_for(300)), 300)
        self.assertEqual(self.shown(webhook)["givenUp"], [])

    def test_failed_messages_can_be_skipped(self):
        webhook = self.webhook()
        self.receiver.answer = lambda _: 400
        self.key(self.home)
        seq = self.shown_when(webhook, lambda shown: shown["aside"], "a failure")["aside"][0]["seq"]
        self.receiver.answer = lambda _: 200
        self.assertEqual(self.change(webhook, after=seq)["aside"], [])
        key = self.key(self.home)
        self.assertEqual([m.json["data"]["keyId"] for m in self.receiver.wait_for(1)], [key.id])

    def test_odd_answers(self):
        def endless(out):
            out.write(b"HTTP/1.1 200 OK\r\n\r\n")
            while not self.receiver.closing.is_set():
                out.write(b"internal" * 1000)

        def saying(text):
            return lambda out: out.write(text.encode())

        moved = f"HTTP/1.1 307 Moved\r\nLocation: {self.receiver.origin}/other\r\n\r\n"
        hints = "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 202 Accepted\r\n\r\n"
        webhook = self.webhook()
        for answer, expected in (
            (endless, (200, None)),
            (saying(hints), (202, None)),
            (saying(moved), (307, "bad_status")),
            (saying("220 mail.example.com\r\n\r\n"), (None, "invalid_response")),
            (saying(""), (None, "connection_failed")),
        ):
            self.receiver.answer = lambda _, answer=answer: answer
            attempt = self.ping(webhook)
            self.assertEqual((attempt["status"], attempt["error"]), expected)
            self.assertNotIn("internal", json.dumps(attempt))
        self.assertEqual({message.path for message in self.receiver.messages()}, {"/hook"})

    def test_the_server_does_not_call_itself(self):
        webhook = self.webhook(url=f"http://localhost:{self.server.port}/v1/verify")
        self.assertEqual(self.ping(webhook)["error"], "address_not_allowed")


class Administration(WebhookCase):
    def test_bad_bodies_are_refused(self):
        origin = self.receiver.origin
        for url in (
            "ftp://127.0.0.1/",
            "unix:/run/keyledger.sock",
            origin.replace("//", "//user:password@"),
            f"{origin}/a b",
            f"{origin}/\r\nX-Injected: 1",
            f"{origin}/{'a' * 2000}",
            "http://127.0.0.1:25/",
            7,
        ):
            self.blames(self.root.post("/v1/webhooks", {"url": url}), "/url")
        for types, pointer in (([], "/types"), (["api_key.exploded"], "/types/0")):
            self.blames(self.root.post("/v1/webhooks", {"url": origin, "types": types}), pointer)
        self.problem(self.root.post("/v1/webhooks", {"url": origin, "workspace": "none"}), 404)
        path = f"/v1/webhooks/{self.webhook()['id']}"
        self.blames(self.root.patch(path, {"after": 10**9}), "/after")
        self.blames(self.root.patch(path, {"workspace": "system"}), "/workspace")

    def test_what_was_read_can_be_sent_back(self):
        webhook = self.webhook()
        shown = self.shown(webhook)
        self.assertNotIn("secret", shown)
        self.assertEqual(self.change(webhook, **shown)["revision"], 1)
        self.assertEqual(self.change(webhook, types=["api_key.revoked"])["revision"], 2)
        self.problem(self.root.patch(f"/v1/webhooks/{webhook['id']}", shown), 412)
        self.ping(webhook)
        self.assertEqual(self.receiver.messages()[0].path, "/hook")

    def test_a_repeated_request_makes_one_and_a_removed_one_is_silent(self):
        body, once = {"url": self.receiver.url}, {"Idempotency-Key": "once"}
        made, again = (self.root.post("/v1/webhooks", body, headers=once).json for _ in range(2))
        self.assertEqual((made["id"], made["secret"]), (again["id"], again["secret"]))
        path = f"/v1/webhooks/{made['id']}"
        self.expect(self.root.delete(path), 204)
        self.problem(self.root.get(path), 404)
        self.problem(self.root.delete(path), 404)
        with Receiver() as other:
            self.webhook(url=other.url)
            self.key(self.home)
            other.wait_for(1)
        self.assertEqual(self.receiver.messages(), [])

    def test_scopes_and_bound_keys(self):
        body = {"url": self.receiver.url}
        both = ["events:read", "workspaces:write"]
        for scope in both:
            client = self.server.client(self.admin([scope]).token)
            self.problem(client.post("/v1/webhooks", body), 403)
            self.assertEqual(client.get("/v1/webhooks").status, 200 if scope == both[0] else 403)
        others = [self.webhook(workspace=None), self.webhook(workspace=self.workspace())]
        admin = self.admin(both, resource={"kind": "workspace", "id": self.home})
        bound = self.server.client(admin.token)
        self.problem(bound.post("/v1/webhooks", {**body, "workspace": "system"}), 403)
        own = self.expect(bound.post("/v1/webhooks", body), 201)
        self.assertEqual(own["workspace"], self.home)
        self.assertEqual([w["id"] for w in bound.get("/v1/webhooks").json["items"]], [own["id"]])
        for other in others:
            path = f"/v1/webhooks/{other['id']}"
            for method, suffix in (("GET", ""), ("PATCH", ""), ("DELETE", ""), ("POST", ":test")):
                self.problem(bound.request(method, path + suffix), 404)
            self.problem(bound.post(f"{path}:rotate"), 404)
        self.expect(bound.delete(f"/v1/webhooks/{own['id']}"), 204)

    def test_limits(self):
        made = [self.webhook() for _ in range(50)]
        self.problem(self.root.post("/v1/webhooks", {"url": self.receiver.url}), 409)
        tester = self.server.client(self.admin(["workspaces:write", "events:read"]).token)
        answers = [tester.post(f"/v1/webhooks/{webhook['id']}:test") for webhook in made[:11]]
        self.assertEqual([answer.status for answer in answers], [200] * 10 + [429])
        self.assertLessEqual(int(answers[-1].header("Retry-After")), 60)


class WithoutPermission(LedgerCase):
    def test_loopback_is_not_called_in_any_spelling(self):
        with Receiver() as receiver:
            self.blames(self.root.post("/v1/webhooks", {"url": receiver.url}), "/url")
            for host in ("127.0.0.1", "localhost", "127.1", "0x7f000001", "[::ffff:127.0.0.1]"):
                body = {"url": f"https://{host}:{receiver.port}/"}
                made = self.expect(self.root.post("/v1/webhooks", body), 201)
                attempt = self.expect(self.root.post(f"/v1/webhooks/{made['id']}:test"))
                self.assertEqual(attempt["error"], "address_not_allowed", host)


class OwnServer(unittest.TestCase):
    def served(self, *arguments):
        server = Server([*ALLOW_LOOPBACK, *arguments])
        self.addCleanup(server.close)
        server.init()
        return server.start()

    def test_certificates_are_verified(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        trusted, unknown = Certificates(directory, "trusted"), Certificates(directory, "unknown")
        server = self.served("--notices-ca", trusted.authority)
        root = server.client(server.root_token)
        for authority, name, host, cause in (
            (trusted, "DNS:localhost", "localhost", None),
            (trusted, "IP:127.0.0.1", "127.0.0.1", None),
            (trusted, "DNS:other.example", "localhost", "hostname mismatch"),
            (trusted, "DNS:localhost", "127.0.0.1", "IP address mismatch"),
            (unknown, "DNS:localhost", "localhost", "unable to get local issuer certificate"),
        ):
            certificate, key = authority.signed("receiver", "-addext", f"subjectAltName={name}")
            with Receiver(certificate=certificate, key=key) as receiver:
                made = root.post("/v1/webhooks", {"url": f"https://{host}:{receiver.port}"}).json
                attempt = root.post(f"/v1/webhooks/{made['id']}:test").json
                self.assertEqual(attempt["error"], cause and "tls_failed", (name, host))
                self.assertEqual(attempt["cause"], cause)
                self.assertEqual(len(receiver.messages()), 0 if cause else 1)

    def test_a_restored_ledger_keeps_its_webhooks_and_says_so(self):
        server = self.served()
        receiver = self.enterContext(Receiver())
        made = server.client(server.root_token).post("/v1/webhooks", {"url": receiver.url}).json
        server.stop()
        backup, lost = server.directory / "backup", server.directory / "lost"
        self.assertEqual(run_program("backup", "--data", server.data, "--to", backup).returncode, 0)
        server.data.rename(lost)
        arguments = ["--from", backup, "--data", server.data, "--log-key", lost / "log.key"]
        result = run_program("restore", *arguments)
        self.assertIn("it has webhooks", result.stdout + result.stderr)
        server.start().client(server.root_token).post(f"/v1/webhooks/{made['id']}:test")
        self.assertTrue(receiver.messages()[0].is_signed_with(made["secret"]))

    def test_a_secret_lasts_as_long_as_the_key_of_the_log(self):
        server = self.served()
        receiver = self.enterContext(Receiver())
        made = server.client(server.root_token).post("/v1/webhooks", {"url": receiver.url}).json
        path = f"/v1/webhooks/{made['id']}"

        def root_after_rotation(*arguments):
            server.stop()
            result = run_program("audit", "rotate-key", "--data", server.data, *arguments)
            self.assertEqual(result.returncode, 0, result.stderr)
            return server.start().client(server.root_token)

        root = root_after_rotation()
        self.assertTrue(root.post(f"{path}:test").json["delivered"])
        self.assertTrue(receiver.messages()[0].is_signed_with(made["secret"]))
        self.assertIsNotNone(root.get(path).json["secretExpiresAt"])
        root = root_after_rotation("--overlap", "0s")
        self.assertEqual(root.post(f"{path}:test").json["error"], "secret_missing")
        eventually(lambda: root.get(path).json["state"] == "secret_missing", 10, "the state")
        self.assertEqual(len(receiver.messages()), 1)

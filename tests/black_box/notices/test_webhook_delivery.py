"""How notices are sent: pauses, 410, urgent ones first, connections, and sloppy responses."""

import datetime
import threading

from harness.program import eventually
from harness.receiver import Receiver
from harness.terminal import ERROR, TerminalCase

from notices.webhook_case import WebhookCase


def raw(text):
    return lambda _: lambda out: out.write(text.encode())


class Delivery(WebhookCase, TerminalCase):
    def keys_of(self, receiver, count):
        return [message.json["data"]["keyId"] for message in receiver.wait_for(count)]

    def gauge(self, name, webhook):
        start = f'keyledger_notices_{name}{{webhook="{webhook["id"]}"}} '
        return self.root.get("/metrics").body.decode().split(start)[1].split()[0]

    def is_recorded_as_gone(self, webhook):
        path = f"/v1/events?type=DeliveriesStated&workspace={self.home}"
        events = sorted(self.root.get(path).json["items"], key=lambda event: event["seq"])
        return [e["data"].get("gone") for e in events if webhook["id"] in e["data"].values()][
            -1:
        ] == [True]

    def test_retry_after_pauses_the_whole_webhook(self):
        dates = "Date: Sun, 06 Nov 1994 08:00:00 GMT\nRetry-After: Sun, 06 Nov 1994 08:10:00 GMT"
        webhook = self.webhook()
        witness = self.enterContext(Receiver())
        self.webhook(url=witness.url)
        keys = []
        for head, least, most in (
            ("429 Slow\r\nRetry-After: 120", 120, 144),
            (f"503\n{dates}", 600, 720),
            (f"429\nretry-after: {10**30}", 3600, 3600),
        ):
            before = len(self.receiver.messages())
            self.receiver.answer = raw(f"HTTP/1.1 {head}\r\n\r\n")
            keys.append(self.key(self.home).id)
            shown = self.shown_when(webhook, lambda shown: shown["pausedUntil"], "a pause")
            asked = datetime.datetime.fromisoformat(shown["lastAttempt"]["time"])
            pause = (datetime.datetime.fromisoformat(shown["pausedUntil"]) - asked).total_seconds()
            self.assertTrue(least - 1 <= pause <= most + 20, pause)
            keys.append(self.key(self.home).id)
            witness.wait_for(len(keys))
            self.assertEqual(self.gauge("paused", webhook), "1")
            self.assertEqual(len(self.receiver.messages()), before + 1)
            self.receiver.answer = lambda _: 200
            self.ping(webhook)
            self.assertEqual(self.keys_of(self.receiver, len(keys)), keys)
            self.shown_when(webhook, lambda shown: shown["state"] == "ok", "recovery")

    def test_410_outlasts_a_crash_until_a_new_notice_is_accepted(self):
        webhook = self.webhook()
        self.receiver.answer = lambda _: 410
        keys = [self.key(self.home).id]
        eventually(lambda: self.is_recorded_as_gone(webhook), 10, "the record")
        self.server.kill()
        self.receiver.answer = lambda _: 200
        self.server.start()
        self.connect()
        self.assertEqual(self.change(webhook, types=["api_key.created"])["state"], "gone")
        gauge = f'keyledger_notices_gone{{webhook="{webhook["id"]}"}} 1'.encode()
        eventually(lambda: gauge in self.root.get("/metrics").body, 10, "the gauge")
        self.assertRegex(self.cli("doctor", status=ERROR).stdout, f"fail .*{webhook['id']}.*410")
        self.assertEqual(len(self.receiver.messages()), 1)
        keys.append(self.key(self.home).id)
        self.assertCountEqual(self.keys_of(self.receiver, 2), keys)
        eventually(lambda: not self.is_recorded_as_gone(webhook), 10, "the record")

    def test_a_410_for_one_notice_does_not_withhold_a_revocation(self):
        webhook = self.webhook()
        self.receiver.answer = lambda message: 410 if message.type == "api_key.created" else 200
        key = self.key(self.home)
        self.shown_when(webhook, lambda shown: shown["state"] == "gone", "the state")
        self.act(key.id, "revoke")
        self.assertEqual([m.type for m in self.receiver.wait_for(1)], ["api_key.revoked"])
        self.shown_when(webhook, lambda shown: shown["state"] == "retrying", "the state")

    def test_a_successful_test_ends_the_state_gone(self):
        webhook = self.webhook()
        self.receiver.answer = lambda _: 410
        key = self.key(self.home)
        self.shown_when(webhook, lambda shown: shown["state"] == "gone", "the state")
        self.receiver.answer = lambda _: 200
        self.ping(webhook)
        self.assertEqual(self.keys_of(self.receiver, 1), [key.id])

    def test_a_revocation_overtakes_backlogs_which_share_a_few_connections(self):
        released = threading.Event()
        self.addCleanup(released.set)
        leaked = self.key(self.home)

        def answer(message):
            if leaked.id.encode() not in message.body:
                released.wait()
            return 200

        items = [
            {"digest": f"sha256:{n:064x}", "name": "n", "environment": "live", "scopes": []}
            for n in range(1, 601)
        ]
        path = f"/v1/workspaces/{self.home}/keys"
        made = self.root.post(f"{path}:import", {"items": items}).json["items"]
        receiver = self.enterContext(Receiver(answer, keeps_alive=True))
        self.webhook(url=receiver.url)
        # The first key of a bulk request is urgent too, and must not hold the free slot.
        ids = [leaked.id, *(item["id"] for item in made[1:])]
        self.expect(self.root.post(f"{path}:revoke", {"ids": ids}))
        receiver.wait_for(1)
        for _ in range(20):
            leaked = self.key(self.home)
        self.act(leaked.id, "revoke")
        self.assertEqual([m.type for m in receiver.wait_for(2)], ["api_key.revoked"] * 2)
        released.set()
        self.assertEqual(len(receiver.wait_for(621)), 621)
        self.assertLess(len(receiver.callers), 50)

    def test_a_connection_that_the_receiver_drops_is_no_failure(self):
        def hang_up(_):
            raise ConnectionError

        answers = [200, hang_up, 200]
        receiver = self.enterContext(Receiver(lambda _: answers.pop(), keeps_alive=True))
        webhook = self.webhook(url=receiver.url)
        tests = [self.root.post(f"/v1/webhooks/{webhook['id']}:test").json for _ in range(2)]
        self.assertEqual([test["delivered"] for test in tests], [True, True])
        self.assertEqual((answers, len(receiver.callers)), ([], 2))

    def test_a_surplus_response_does_not_answer_the_next_request(self):
        twice = raw("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n" * 2)
        receiver = self.enterContext(Receiver(twice, keeps_alive=True))
        webhook = self.webhook(url=receiver.url)
        self.ping(webhook)
        receiver.answer = lambda _: 500
        self.assertEqual((self.ping(webhook)["status"], len(receiver.callers)), (500, 2))

    def test_only_the_status_of_a_response_counts(self):
        webhook = self.webhook()
        for text, status in (
            ("HTTP/1.1 200\r\n\r\n", 200),
            ("HTTP/1.1 204", 204),
            ("\ufeff\r\nhttp/1.0  201\tÜber\nA: b\n\n", 201),
            ("HTTP/1.1 100\n\nHTTP/2 202 \nno colon\nBad Name : \0\n folded\n\n", 202),
            ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\nContent-Length: x\r\n\r\nok", 200),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nnot chunks\r\n", 200),
            (f"HTTP/1.1 200 OK\r\nCookie: {'a' * 70_000}\r\n\r\n", 200),
            ("HTTP/1.1 2000 OK\r\n\r\n", None),
            ("HTTP/1.1 100 Continue\r\n\r\n", None),
            ("200 OK\r\n\r\n", None),
        ):
            self.receiver.answer = raw(text)
            attempt = self.ping(webhook)
            expected = (status, None if status else "invalid_response")
            self.assertEqual((attempt["status"], attempt["error"]), expected, text[:80])

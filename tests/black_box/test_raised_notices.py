"""Notices that no other event gives: an expiry comes near, a quota fills, a dead key is used."""

import os
import tempfile
import time
import unittest

from aged_ledger import HOUR, move_to_noon
from cases import rfc3339
from faulty_host import Host
from harness import Server, eventually
from receiver import ALLOW_LOOPBACK
from webhook_case import WebhookCase

DAY = 24 * HOUR


@unittest.skipIf(os.environ.get("BLACK_BOX_SANITIZED"), "sanitizers want to be loaded first")
class RaisedNotices(WebhookCase):
    @classmethod
    def setUpClass(cls):
        cls.host = Host(cls.enterClassContext(tempfile.TemporaryDirectory()))
        move_to_noon(cls.host)
        cls.server = Server(ALLOW_LOOPBACK, environment=cls.host.environment)
        cls.addClassCleanup(cls.server.close)
        cls.server.init()
        cls.server.start()
        cls.connect()

    def in_days(self, days):
        return rfc3339(time.time() + self.host.clock_ahead + days * DAY)

    def step_clock(self, seconds):
        """Returns when checks go by the new time, which the server believes a moment later."""
        probe = self.key(self.workspace(), expiresAt=self.in_days(30 / DAY))
        self.host.step_clock(seconds)
        eventually(lambda: self.code(probe.token) == "expired", 10, "the new time")

    def told(self, count, *fields):
        data = [message.json["data"] for message in self.receiver.wait_for(count)]
        return [tuple(one[field] for field in ("keyId", *fields)) for one in data]

    def raised(self):
        query = f"type=NoticeRaised&workspace={self.home}"
        return self.expect(self.root.get(f"/v1/events?{query}"))["items"]

    def test_an_expiry_is_announced_a_week_and_a_day_before(self):
        soon = self.key(self.home, expiresAt=self.in_days(5))
        later = self.key(self.home, expiresAt=self.in_days(11))
        revoked = self.key(self.home, expiresAt=self.in_days(2))
        self.act(revoked.id, "revoke")
        self.webhook(types=["api_key.expiring"])
        expected = [(soon.id, "7d")]
        self.assertEqual(self.told(1, "in"), expected)
        self.step_clock(4 * DAY + HOUR)
        expected += [(soon.id, "1d"), (later.id, "7d")]
        self.assertEqual(self.told(3, "in"), expected)
        self.crash()
        extended = self.in_days(3)
        self.expect(self.root.patch(f"/v1/keys/{soon.id}", {"expiresAt": extended}))
        self.assertEqual(self.told(4, "in", "expiresAt")[-1], (soon.id, "7d", extended))
        self.assertEqual(len(self.raised()), 4)
        self.step_clock(DAY - HOUR)

    def test_each_threshold_of_a_quota_is_announced_once_a_window(self):
        self.webhook(types=["api_key.quota_reached"])
        key = self.key(self.home, quota={"limit": 10, "window": "1d"})
        codes = [self.code(key.token) for _ in range(12)]
        self.assertEqual(codes.count("quota_exceeded"), 2)
        expected = [(key.id, 80, 10), (key.id, 100, 10)]
        self.assertEqual(self.told(2, "percent", "limit"), expected)
        self.restart()
        self.step_clock(DAY)
        self.assertEqual(self.code(key.token, cost=8), "valid")
        self.assertEqual(self.told(3, "percent", "limit"), [*expected, (key.id, 80, 10)])
        first, _, third = (resets for _, resets in self.told(3, "resetsAt"))
        self.assertLess(first, third)
        self.assertEqual(third[:10], self.in_days(1)[:10])
        self.assertEqual(len(self.raised()), 3)

    def test_use_after_the_end_is_announced_once_a_day(self):
        self.webhook(types=["api_key.used_after_end"])
        revoked, rotated = self.key(self.home), self.key(self.home)
        expired = self.key(self.home, expiresAt=self.in_days(60 / DAY))
        self.act(revoked.id, "revoke")
        current = self.act(rotated.id, "rotate")["token"]
        self.assertEqual(self.code(revoked.token), "revoked")  # within the first minute
        self.used(revoked.id, {"revoked": 1})
        self.assertEqual(self.raised(), [])
        self.step_clock(180)
        for token in (revoked.token, rotated.token, expired.token, current) * 3:
            self.code(token)
        causes = {(revoked.id, "revoked"), (rotated.id, "secret_ended"), (expired.id, "expired")}
        self.assertEqual(set(self.told(3, "cause")), causes)
        self.step_clock(DAY)
        self.code(revoked.token)
        self.assertEqual(self.told(4, "day")[-1], (revoked.id, self.in_days(0)[:10]))
        self.assertEqual(len(self.raised()), 4)


if __name__ == "__main__":
    unittest.main()

"""Notices that no other event gives: an expiry comes near, a quota fills, a dead key is used."""

from harness.cases import MovedClockCase, rfc3339
from harness.moved_clock import DAY, HOUR

from notices.webhook_case import WebhookCase


class RaisedNotices(WebhookCase, MovedClockCase):
    def in_days(self, days):
        return rfc3339(self.clock.now() + days * DAY)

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
        self.clock.move(4 * DAY + HOUR)
        expected += [(soon.id, "1d"), (later.id, "7d")]
        self.assertEqual(self.told(3, "in"), expected)
        self.crash()
        extended = self.in_days(3)
        self.expect(self.root.patch(f"/v1/keys/{soon.id}", {"expiresAt": extended}))
        self.assertEqual(self.told(4, "in", "expiresAt")[-1], (soon.id, "7d", extended))
        self.assertEqual(len(self.raised()), 4)
        self.clock.move(DAY - HOUR)

    def test_each_threshold_of_a_quota_is_announced_once_a_window(self):
        self.webhook(types=["api_key.quota_reached"])
        key = self.key(self.home, quota={"limit": 10, "window": "1d"})
        codes = [self.code(key.token) for _ in range(12)]
        self.assertEqual(codes.count("quota_exceeded"), 2)
        expected = [(key.id, 80, 10), (key.id, 100, 10)]
        self.assertEqual(self.told(2, "percent", "limit"), expected)
        self.restart()
        self.clock.move(DAY)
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
        self.clock.move(180)
        for token in (revoked.token, rotated.token, expired.token, current) * 3:
            self.code(token)
        causes = {(revoked.id, "revoked"), (rotated.id, "secret_ended"), (expired.id, "expired")}
        self.assertEqual(set(self.told(3, "cause")), causes)
        self.clock.move(DAY)
        self.code(revoked.token)
        self.assertEqual(self.told(4, "day")[-1], (revoked.id, self.in_days(0)[:10]))
        self.assertEqual(len(self.raised()), 4)

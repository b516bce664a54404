"""Webhook notices about calendar quotas, accounts, charges and credits."""

from harness.cases import rfc3339
from harness.moved_clock import DAY, HOUR
from notices.webhook_case import WebhookCase

from limits.limit_cases import ZoneCase, quota


class Notices(WebhookCase, ZoneCase):
    def notices(self, count, *fields):
        data = [message.json["data"] for message in self.receiver.wait_for(count)]
        return [tuple(one[field] for field in ("keyId", *fields)) for one in data]

    def test_a_calendar_quota_is_announced_once_in_each_window(self):
        self.webhook(types=["api_key.quota_reached"])
        zone, midnight = self.zones.with_midnight_in(HOUR)
        key = self.limited(10, "day", zone)
        for cost in (8, 1, 1):
            self.spend(key, cost)
        self.assertEqual(self.code(key.token), "quota_exceeded")
        expected = [(key.id, percent, 10, rfc3339(midnight)) for percent in (80, 100)]
        self.assertEqual(self.notices(2, "percent", "limit", "resetsAt"), expected)
        self.restart()
        self.clock.move_past(midnight)
        self.spend(key, 8)
        expected.append((key.id, 80, 10, rfc3339(midnight + DAY)))
        self.assertEqual(self.notices(3, "percent", "limit", "resetsAt"), expected)

    def test_an_accounts_quota_is_announced_for_the_account(self):
        self.webhook(types=["api_key.quota_reached"])
        account = self.account(quota=quota(10, "month"))
        one, other = (self.key(self.home, account=account.id) for _ in range(2))
        self.spend(one, 4)
        self.spend(other, 4)
        resets = self.quota_of(account)["resetsAt"]
        self.assertEqual(self.notices(1, "percent", "resetsAt"), [(account.id, 80, resets)])
        self.charge(one, 5)
        self.assertEqual(self.notices(2, "percent"), [(account.id, 80), (account.id, 100)])

    def test_credits_accounts_and_origins_are_updates(self):
        key, account = self.limited(10), self.account()
        self.webhook(types=["api_key.updated"])
        self.credit(key, 5)
        self.charge(key, 1)
        self.patch(key, account=account.id)
        self.patch(key, allowedOrigins=["https://a.example"])
        expected = [(key.id, [name]) for name in ("credits", "account", "allowedOrigins")]
        self.assertEqual(self.notices(3, "changed"), expected)

"""Webhook notices about calendar quotas, accounts, charges and credits."""

from harness.cases import Key, rfc3339
from harness.moved_clock import DAY, HOUR
from harness.program import eventually
from notices.webhook_case import WebhookCase

from limits.limit_cases import LimitCase, ZoneCase, quota


class Notices(WebhookCase, ZoneCase):
    def notices(self, count, *fields):
        data = [message.json["data"] for message in self.receiver.wait_for(count)]
        return [tuple(one[field] for field in ("keyId", *fields)) for one in data]

    def test_a_restart_judges_each_count_in_its_own_window(self):
        self.webhook(types=["api_key.quota_reached"])
        hourly = {"kind": "quota", "meter": "cost", "limit": 100, "window": "1h"}

        def customer(owner, **terms):
            path = f"/v1/workspaces/{self.home}/customers/{owner}"
            self.expect(self.root.put(path, terms), 201)
            return path, self.key(self.home, owner=owner)

        _, busy = customer("busy", namedLimits={"hourly": hourly})
        named, named_key = customer("named", namedLimits={"hourly": hourly})
        plain, plain_key = customer("plain", quota=quota(100, "1h"))
        self.clock.begin_window(HOUR)
        for key in (busy, named_key, plain_key):
            self.spend(key, 5)
        self.clock.move(HOUR)
        # These limits never applied to the hour with 5 units.
        self.expect(self.root.patch(named, {"namedLimits": {"hourly": {"limit": 5}}}))
        self.expect(self.root.patch(plain, {"quota": {"limit": 5}}))
        self.spend(busy, 100)
        self.assertEqual([percent for _, percent in self.notices(2, "percent")], [80, 100])
        self.restart()
        # A notice that must come shows that the new leader has read all events before it.
        last = self.limited(10)
        self.spend(last, 8)
        eventually(lambda: (last.id, 80) in self.notices(3, "percent"), 10, "the last notice")
        raised = self.expect(self.root.get(f"/v1/events?type=NoticeRaised&workspace={self.home}"))
        self.assertEqual([one["data"]["percent"] for one in raised["items"]], [80, 100, 80])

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

    def test_a_refund_does_not_repeat_a_notice(self):
        self.webhook(types=["api_key.quota_reached", "api_key.updated"])
        key = self.limited(10)
        self.spend(key, 8)
        self.notices(1)
        self.refund(key, 8)
        self.spend(key, 10)
        self.assertEqual(self.notices(2, "percent"), [(key.id, 80), (key.id, 100)])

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


class Credits(WebhookCase, LimitCase):
    def setUp(self):
        super().setUp()
        self.webhook(types=["api_key.quota_reached"])
        self.seen = 0

    def news(self, *keys):
        """For each key, the percentages since the last call. A marker's notice shows the end."""
        marker = self.limited(10)
        self.spend(marker, 8)

        def up_to_marker():
            path = f"/v1/events?type=NoticeRaised&workspace={self.home}&limit=1000"
            raised = [event["data"] for event in self.expect(self.root.get(path))["items"]]
            return raised if raised and raised[-1]["keyId"] == marker.id else None

        new = eventually(up_to_marker, 15, "the marker's notice")[self.seen :]
        self.seen += len(new)
        return [[one["percent"] for one in new if one["keyId"] == key.id] for key in keys]

    def test_prepaid_units_are_announced_after_each_credit_and_not_after_a_restart(self):
        key, account = self.limited(0), self.account(quota=quota(0))
        member = self.key(self.home, account=account.id)
        for _ in range(2):
            self.credit(key, 100)
            self.credit(account, 100)
            for cost, percents in ((79, []), (1, [80]), (19, []), (1, [100])):
                self.spend(key, cost)
                self.spend(member, cost)
                self.assertEqual(self.news(key, account, member), [percents, percents, []])
            self.restart()
            self.assertEqual(self.news(key, account), [[], []])

    def test_a_quota_is_used_up_when_its_credits_are(self):
        key = self.limited(10, "month")
        self.credit(key, 1000)
        for cost, percents in ((10, []), (797, []), (1, [80]), (201, []), (1, [100])):
            self.spend(key, cost)
            self.assertEqual(self.news(key), [percents])

    def test_overage_is_announced_at_its_start_and_at_each_cap(self):
        path = f"/v1/workspaces/{self.home}/customers/ada"
        terms = {"quota": quota(500, "year", overage=80)}
        customer = Key(self.expect(self.root.put(path, terms), 201)["id"], None, None)
        key = self.key(self.home, owner="ada")
        self.spend(key, 530)
        self.assertEqual(self.news(customer), [[80, 100]])
        self.credit(customer, 10)
        self.spend(key, 10)
        self.assertEqual(self.news(customer), [[]])
        self.expect(self.root.patch(path, {"overageCaps": {"cost": 20}}))
        self.assertEqual(self.news(customer), [[100]])
        self.expect(self.root.patch(path, {"overageCaps": None}))
        self.spend(key, 50)
        self.assertEqual(self.news(customer), [[100]])

    def test_a_debt_is_announced_again_only_after_it_was_paid_off(self):
        key = self.limited(0)
        self.charge(key, 50)
        self.assertEqual(self.news(key), [[80, 100]])
        self.credit(key, 50)
        self.charge(key, 5)
        self.assertEqual(self.news(key), [[]])
        self.credit(key, 6)
        self.patch(key, name="renamed")
        self.charge(key, 5)
        self.assertEqual(self.news(key), [[80, 100]])

    def test_a_quota_that_is_removed_and_set_again_starts_over(self):
        key = self.key(self.home)
        for _ in range(2):
            self.patch(key, quota=quota(10))
            self.spend(key, 10)
            self.assertEqual(self.news(key), [[80, 100]])
            self.patch(key, quota=None)

    def test_a_leased_quota_counts_its_credits_too(self):
        key = self.key(self.home, quota=quota(1000, lease=True))
        self.credit(key, 1000)
        eventually(lambda: self.spend(key, 10) and self.events(key, "QuotaLeased"), 15)
        self.restart()  # returns the lease
        self.charge(key, self.remaining(key) - 401)
        self.assertEqual(self.news(key), [[]])
        self.spend(key, 401)
        self.assertEqual(self.news(key), [[80, 100]])

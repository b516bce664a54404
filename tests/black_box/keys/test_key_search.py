"""Filtered lists and counts must agree with a scan of all keys, on a random ledger."""

import collections
import datetime
import hashlib
import random
import urllib.parse

from harness.budget import SEED, budget
from harness.cases import MovedClockCase, rfc3339
from harness.moved_clock import DAY, HOUR

STATUSES = ["active", "suspended", "expired", "revoked", "pending"]
OWNERS = ["ana", "bob", "eve"]
SCOPES = ["leads:read", "leads:*", "*", "deals:read"]


def is_before(time, limit):
    parse = datetime.datetime.fromisoformat
    return time is not None and parse(time) < parse(limit)


FILTERS = {
    "status": lambda key, value: key["status"] in value.split(","),
    "owner": lambda key, value: key["owner"] == value,
    "account": lambda key, value: key.get("account") == value,
    "environment": lambda key, value: key["environment"] == value,
    "scope": lambda key, value: {value, "*", value.split(":")[0] + ":*"} & set(key["scopes"]),
    "expiresBefore": lambda key, value: is_before(key["expiresAt"], value),
    "unusedSince": lambda key, value: is_before(key["lastUsedAt"] or key["createdAt"], value),
    "rotatedBefore": lambda key, value: is_before(key["rotatedAt"] or key["createdAt"], value),
}


def scan(keys, filters):
    return [key["id"] for key in keys if all(FILTERS[n](key, v) for n, v in filters.items())]


class KeySearch(MovedClockCase):
    def setUp(self):
        self.random = random.Random(SEED)
        self.path = f"/v1/workspaces/{self.workspace()}"
        self.ids, self.accounts, self.revoked = [], [], set()

    def in_days(self, low, high):
        """The clock moves by whole days, so it never comes near such a time."""
        return rfc3339(self.clock.now() + self.random.randint(low, high) * DAY + 12 * HOUR)

    def new_item(self, number):
        digest = hashlib.sha256(f"searched-token-{number:08}".encode()).hexdigest()
        item = {"digest": f"sha256:{digest}", "name": "k", "environment": "live", "scopes": ["a:b"]}
        rare = [
            {"environment": "test"},
            {"owner": self.random.choice(OWNERS)},
            {"scopes": [self.random.choice(SCOPES)]},
            {"expiresAt": self.in_days(0, 110)},
            {"notBefore": self.in_days(0, 110)},
            {"account": self.random.choice(self.accounts)},
        ]
        return item | self.random.choice(rare) if self.random.random() < 0.15 else item

    def add_keys(self):
        account = self.root.post(f"{self.path}/accounts", {"name": "a", "environment": "live"})
        self.accounts.append(self.expect(account, 201)["id"])
        items = [self.new_item(len(self.ids) + number) for number in range(350)]
        made = self.expect(self.root.post(f"{self.path}/keys:import", {"items": items}), 201)
        self.ids += [item["id"] for item in made["items"]]

    def change_a_key(self):
        key = self.random.choice([key for key in self.ids[::23] if key not in self.revoked])
        change = self.random.choice(
            [
                *("suspend", "resume", "rotate", "revoke"),
                {"owner": self.random.choice(OWNERS)},
                {"account": self.random.choice([*self.accounts, None])},
                {"expiresAt": self.in_days(0, 60), "notBefore": None},
            ]
        )
        if isinstance(change, dict):
            answer = self.root.patch(f"/v1/keys/{key}", change)
        else:
            answer = self.root.post(f"/v1/keys/{key}:{change}", {})
        self.assertIn(answer.status, (200, 409, 422), answer)
        if change == "revoke":
            self.revoked.add(key)

    def listed(self, what="keys", **query):
        items = []
        while True:
            page = self.expect(self.root.get(f"{self.path}/{what}?{urllib.parse.urlencode(query)}"))
            items += page["items"]
            if not page["nextCursor"]:
                return items
            query["cursor"] = page["nextCursor"]

    def compare_lists(self, keys, **moment):
        values = {
            "status": ",".join(self.random.sample(STATUSES, 2)),
            "owner": self.random.choice(OWNERS),
            "account": self.random.choice(self.accounts),
            "environment": self.random.choice(["live", "test"]),
            "scope": self.random.choice(["leads:read", "leads:write", "deals:read"]),
            "expiresBefore": self.in_days(0, 30),
            "unusedSince": self.in_days(-120, -1),
            "rotatedBefore": self.in_days(-120, -1),
        }
        cases = [{"status": status} for status in STATUSES] + [{n: v} for n, v in values.items()]
        cases += [dict(self.random.sample(list(values.items()), 2)) for _ in range(8)]
        for filters in cases:
            expected = scan(keys, filters)
            order = self.random.choice(["oldest", "newest"])
            limit = min(1000, 1 + len(expected) // 3)
            found = self.listed(**filters, **moment, order=order, limit=limit)
            self.assertEqual(
                [key["id"] for key in found],
                expected if order == "oldest" else expected[::-1],
                f"seed {SEED}: {filters} {moment} {order}",
            )

    def compare_counts(self, keys):
        expected = collections.Counter(key["status"] for key in keys)
        for name, parameter, days in (
            ("expiringIn7d", "expiresBefore", 7),
            ("unusedFor90d", "unusedSince", -90),
        ):
            limit = rfc3339(self.clock.now() + days * DAY)
            expected[name] = len(scan(keys, {"status": "active", parameter: limit}))
        counts = self.expect(self.root.get(f"{self.path}?counts=true"))["keyCounts"]
        self.assertEqual(collections.Counter(counts), expected, f"seed {SEED}")

    def test_lists_and_counts_agree_with_a_scan_now_and_in_the_past(self):
        past = []
        for _ in range(budget(3, 12)):
            self.add_keys()
            self.clock.move(49 * DAY)
            self.compare_counts(self.listed(limit=1000))
            for _ in range(14):
                self.change_a_key()
            for number in self.random.sample(range(len(self.ids)), 10):
                self.verify(f"searched-token-{number:08}", durable=True)
            keys = self.listed(limit=1000)
            self.assertEqual([key["id"] for key in keys], self.ids)
            self.assertEqual([one["id"] for one in self.listed("accounts", limit=2)], self.accounts)
            self.compare_lists(keys)
            self.compare_counts(keys)
            past.append((keys, self.root.get(self.path).seq))
        self.crash()
        for earlier, seq in past[:-1]:
            self.compare_lists(earlier, asOf=seq)
        self.compare_counts(keys)

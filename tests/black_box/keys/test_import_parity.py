"""Random keys behave alike, whether they arrive as items of the API or as rows of a file."""

import base64
import csv
import hashlib
import io
import json
import random

from harness.budget import SEED, budget
from harness.cases import MovedClockCase

PLANS = {
    "pro": {"limit": 1000, "window": "month"},
    "tokyo": {"limit": 300, "window": "week", "timeZone": "Asia/Tokyo"},
    "open": None,
}
QUOTAS = [
    {"limit": 500},
    {"limit": 0, "window": None},
    {"limit": 400, "window": None},
    {"limit": 200, "window": "day", "timeZone": "Europe/Berlin"},
    {"limit": 700, "window": "month", "anchor": "17"},
    {"limit": 600, "overdraft": 5},
]
TERMS = {
    "plan": list(PLANS),
    "quota": QUOTAS,
    "remaining": [0, 50, 300, 1500],
    "quotaUsed": [0, 120, 950, 2000],
    "billingAnchor": ["2025-03-17", "2025-01-31T20:00:00Z"],
    "rateLimit": [{"limit": 9000, "window": "1d"}],
    "expiresAt": ["2025-10-01T00:00:00Z", "2031-01-01"],
    "metadata": [{"tier": 'a "b", c'}],
}
RESTRICTIONS = {
    "notBefore": ["2025-09-20T00:00:00Z"],
    "allowedIps": [["192.0.2.0/24", "2001:db8::/32"]],
    "resource": [{"kind": "agent", "id": "a1"}],
}
# What tells two records apart even if the same request made them.
IDENTITY = {"id", "keyId", "workspace", "seq", "asOf", "createdAt", "updatedAt", "since"}


def some_of(dice, choices, chance):
    return {name: dice.choice(values) for name, values in choices.items() if dice.random() < chance}


def limit_of(terms):
    return ((PLANS.get(terms.get("plan")) or {}) | terms.get("quota", {})).get("limit")


def balance_of(terms):
    limit = limit_of(terms)
    left = terms.get("remaining", limit)
    return min(left, max(limit - terms["quotaUsed"], 0)) if "quotaUsed" in terms else left


def random_item(dice, number):
    item = {"name": f"k{number}", "owner": f"o{number}", "environment": "live", "scopes": ["a:b"]}
    item |= some_of(dice, RESTRICTIONS, 0.15)
    terms = some_of(dice, TERMS, 0.5)
    if "quota" not in terms:
        terms["plan"] = dice.choice(list(PLANS))
    if dice.random() < 0.6:
        return item | terms
    if "quota" not in terms and limit_of(terms) and dice.random() < 0.5:
        terms["quota"] = dice.choice([{"timeZone": "Europe/Berlin"}, {"window": "day"}])
    return item | some_of(dice, {"remaining": [5]}, 0.1) | {"customer": terms}


def cells_of(dice, fields, prefix=""):
    for name, value in fields.items():
        if name == "customer" or (name in ("quota", "rateLimit") and dice.random() < 0.7):
            yield from cells_of(dice, value, f"{prefix}{name}_")
        elif value is None:
            yield prefix + name, "never"
        else:
            yield prefix + name, value if isinstance(value, str) else json.dumps(value)


def file_of(dice, item):
    if dice.random() < 0.25:
        return json.dumps(item)
    cells = list(cells_of(dice, item))
    dice.shuffle(cells)
    out = io.StringIO()
    csv.writer(out, delimiter=dice.choice(",;\t")).writerows(zip(*cells, strict=True))
    return out.getvalue()


def comparable(value):
    if isinstance(value, list):
        return [comparable(one) for one in value]
    if isinstance(value, dict):
        return {name: comparable(one) for name, one in value.items() if name not in IDENTITY}
    return "an ID" if str(value).startswith("key_") else value


class ImportParity(MovedClockCase):
    def setUp(self):
        self.homes = [f"/v1/workspaces/{self.workspace(requireCustomer=False)}" for _ in range(2)]
        for home in self.homes:
            for slug, quota in PLANS.items():
                self.expect(self.root.post(f"{home}/plans", {"slug": slug, "quota": quota}), 201)

    def import_both(self, dice, item):
        api, table = self.homes
        sent, row = (
            item | {"digest": "sha256:" + hashlib.sha256(token.encode()).hexdigest()}
            for token in self.tokens(item)
        )
        text = file_of(dice, row)
        body = {"file": base64.b64encode(text.encode()).decode(), "customers": "customer" in item}
        direct = self.root.post(f"{api}/keys:import", {"items": [sent]})
        read = self.root.post(f"{table}/keys:import-table", body)
        self.assertEqual(read.status // 100, direct.status // 100, (SEED, text, read.body))
        return direct.status == 201

    def tokens(self, item):
        return [f"{side}-token-{item['name']}" for side in ("item", "row")]

    def same_list(self, path):
        lists = [self.expect(self.root.get(f"{home}/{path}"))["items"] for home in self.homes]
        direct, read = (sorted(one, key=lambda item: item["owner"]) for one in lists)
        for expected, found in zip(direct, read, strict=True):
            self.assertEqual(comparable(found), comparable(expected), (SEED, path))
        return {one["owner"]: one for one in read}

    def same_verdict(self, item, cost):
        direct, read = (self.verify(one, cost=cost, durable=True) for one in self.tokens(item))
        self.assertEqual(comparable(read), comparable(direct), (SEED, item))
        return read

    def test_imported_use_outlasts_a_change_of_the_plans_quota(self):
        item = {"name": "n", "environment": "live", "scopes": ["a:b"], "plan": "pro"}
        self.import_both(random.Random(SEED), item | {"quotaUsed": 950})
        for quotas in ([{"window": "week"}], [None, {"limit": 1000, "window": "week"}]):
            for home in self.homes:
                for quota in quotas:
                    self.expect(self.root.patch(f"{home}/plans/pro", {"quota": quota}))
            self.assertEqual(self.same_verdict(item, 0)["quota"]["remaining"], 50, quotas)

    def test_documents_verdicts_refills_and_bills_agree(self):
        self.maxDiff = None
        dice = random.Random(SEED)
        items = [random_item(dice, number) for number in range(budget(80, 800))]
        items = [item for item in items if self.import_both(dice, item)]
        self.assertGreater(len(items), 40)
        keys, customers = (self.same_list(f"{kind}?limit=1000") for kind in ("keys", "customers"))
        for item in items:
            terms = item.get("customer", item)
            record = (customers if "customer" in item else keys)[item["owner"]]
            if limit_of(terms) is not None:
                quota = record.get("limits", record)["quota"]
                self.assertEqual(quota["limit"], limit_of(terms), (SEED, item))
                self.assertEqual(quota["remaining"], balance_of(terms), (SEED, item))
        spent = 0
        for days in (0, 9, 31):
            self.clock.move(days * 86400)
            for item in items:
                cost = dice.choice([1, 50, 51, 350])
                spent += cost * self.same_verdict(item, cost)["valid"]
            self.same_list("statements?period=current")
            for home in self.homes:
                usage = self.expect(self.root.get(f"{home}/usage?since=2025-09-01"))
                self.assertEqual(usage["cost"], spent, SEED)

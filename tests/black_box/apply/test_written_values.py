"""The same text means the same in a flag, an imported cell and a file for `apply`."""

import csv
import io
import secrets

from harness.terminal import ERROR, USAGE

from apply.apply_case import ApplyCase

FLAGS = {
    "quota": "--quota",
    "rateLimit": "--rate-limit",
    "expiresAt": "--expires-at",
    "notBefore": "--not-before",
    "billingAnchor": "--billing-anchor",
    "plan": "--plan",
}
NUMBERS = {
    "2.5000E+04": 25000,
    "2,5E+04": 25000,
    "1.25e6": 1250000,
    "25000.0": 25000,
    "25000.000": 25000,
    "25\u202f000": 25000,
    "25_000": 25000,
    "25,000.00": 25000,
    "1.000.000": 1000000,
    "0": 0,
}
UNCLEAR_NUMBERS = {
    "10.000": "could mean 10000",
    "10,000": "could mean 10000",
    "1.23457E+11": "rounded by a spreadsheet",
    "1.23E+05": "rounded by a spreadsheet",
    "2.5": "whole number",
    "1,00,0": "whole number",
    "-2": "whole number",
}
MONTHLY = {"limit": 9, "window": "month"}
LIMITS = [
    *(("quota", text, {"limit": number}) for text, number in NUMBERS.items()),
    ("quota", "9 / Monthly", MONTHLY),
    ("quota", "9/month@2026-03-17 10:00:00+00", MONTHLY | {"anchor": 17}),
    ("quota", "9/Never", {"limit": 9}),
    ("quota", "-1", None),
    ("rateLimit", "3E+02/minute", {"limit": 300, "window": "1m"}),
    ("rateLimit", "Unlimited", None),
]
TIMES = (
    "2099-03-17 13:30:00+00",
    "2099-03-17 15:30+02",
    "2099-03-17 14:30:00 +0100 CET",
    "17.03.2099 13:30",
    "Tue, 17 Mar 2099 13:30:00 GMT",
    "March 17, 2099 1:30 PM",
    "17-MAR-2099 13:30",
    "3/17/2099, 1:30\u202fPM",
    "3/17/2099 8:30:00 AM -05:00",
    "4077437400.0",
    "4077437400000000",
)
NEVER = ("0", "-1", "Never", "infinity", "0001-01-01T00:00:00Z", "1/1/0001 12:00:00 AM")
OF_KEYS = [
    *(("expiresAt", text, "2099-03-17T13:30:00Z") for text in TIMES),
    *(("expiresAt", text, None) for text in NEVER),
    ("notBefore", "0", None),
    ("billingAnchor", "2026-03-17 10:00:00+00", "2026-03-17"),
    ("plan", "Pro", "pro"),
]


class WrittenValues(ApplyCase):
    def setUp(self):
        super().setUp()
        self.slug = self.workspace()
        self.path = f"/v1/workspaces/{self.slug}"
        self.where = ("--workspace", self.slug, "--environment", "live", "--scopes", "a:b")
        self.expect(self.root.post(f"{self.path}/plans", {"slug": "pro", "quota": MONTHLY}), 201)

    def create(self, name, **fields):
        body = {"name": name, "environment": "live", "scopes": ["a:b"]} | fields
        self.expect(self.root.post(f"{self.path}/keys", body), 201)

    def by_flag(self, name, field, text, **named):
        flag = f"{FLAGS[field]}={text}"
        return self.cli("keys", "create", *self.where, "--name", name, flag, **named).stderr

    def by_import(self, rows, **named):
        out = io.StringIO()
        writer = csv.DictWriter(out, ["hash", *sorted({name for row in rows for name in row})])
        writer.writeheader()
        writer.writerows({"hash": secrets.token_hex(32)} | row for row in rows)
        return self.cli("keys", "import", "-", *self.where, text_in=out.getvalue(), **named).stderr

    def by_apply(self, fields, **named):
        plans = (
            f"- workspace: {self.slug}\n  slug: p{i}\n  {field}\n" for i, field in enumerate(fields)
        )
        return self.apply("plans:\n" + "".join(plans), **named)

    def named(self, kind):
        items = self.items(f"workspaces/{self.slug}/{kind}")
        return {item["name"]: item for item in items}

    def test_each_text_means_what_the_api_stores_for_its_plain_form(self):
        cases = list(enumerate(LIMITS + OF_KEYS))
        for i, (field, text, plain) in cases:
            self.create(f"api{i}", **{field: plain})
            self.by_flag(f"flag{i}", field, text)
        self.by_import([{"name": f"row{i}", field: text} for i, (field, text, _) in cases])
        self.by_apply(f"{field}: {text}" for field, text, _ in LIMITS)
        made = self.named("keys?limit=1000") | self.named("plans")
        for item in made.values():
            if item["quota"]:  # a plan has no balance
                item["quota"] |= {"remaining": None, "resetsAt": None}
        for i, (field, text, _) in cases:
            for way in ("flag", "row", "p") if i < len(LIMITS) else ("flag", "row"):
                with self.subTest(way=way, field=field, text=text):
                    self.assertEqual(made[f"{way}{i}"].get(field), made[f"api{i}"].get(field))

    def test_an_unclear_number_is_refused_with_its_cause(self):
        for text, cause in UNCLEAR_NUMBERS.items():
            with self.subTest(text=text):
                self.assertIn(cause, self.by_flag("k", "quota", text, status=USAGE))
                self.assertIn(cause, self.by_import([{"quota": text}], status=ERROR))
                self.assertIn(cause, self.by_apply([f"quota:\n    limit: {text}"], status=USAGE))
        self.assertEqual(list(self.named("keys") | self.named("plans")), ["pro"])

    def test_an_unclear_time_is_refused_with_its_cause(self):
        for field, text, cause in (
            ("expiresAt", "03/04/2099", "2099-04-03 or 2099-03-04"),
            ("expiresAt", "4.07744E+12", "rounded by a spreadsheet"),
            ("expiresAt", "4.1E+09", "date"),
            ("expiresAt", "-infinity", "date"),
            ("notBefore", "infinity", "date"),
        ):
            with self.subTest(text=text):
                self.assertIn(cause, self.by_flag("k", field, text, status=USAGE))
                self.assertIn(cause, self.by_import([{field: text}], status=ERROR))
        self.assertEqual(self.named("keys"), {})

    def test_apply_takes_minutes_that_look_like_months_only_if_they_change_nothing(self):
        for field in ("quota: 9/6m", "quota: {limit: 9, window: 6m}"):
            self.assertIn("m means minutes", self.by_apply([field], status=USAGE))
        self.by_apply(["quota: 9/360s", "rateLimit: 9/6m"])
        self.by_apply(["quota: 9/6m"])
        shop = self.shop | {"maxKeyLifetime": "6m"}
        self.refused({"workspaces": [shop]}, "maxKeyLifetime: The unit m")
        self.apply({"workspaces": [shop | {"maxKeyLifetime": "360s"}]})
        export = self.cli("apply", "--export").stdout
        self.assertRegex(export, "(?s)maxKeyLifetime: 360s.*window: 360s")
        before = self.changes()
        self.assertNotIn("minutes", self.apply(export))
        self.assertEqual(self.changes(), before)

    def test_zero_and_minus_one_lift_nothing_else(self):
        for row in ({"rateLimit": "0/1m"}, {"remaining": -1}, {"revoked_by": 0}, {"segment": 0}):
            self.assertIn(f"column {next(iter(row))}", self.by_import([row], status=ERROR))
        self.by_import(
            [
                {"name": "deleted", "deleted_at": -1},
                {"name": "go", "deleted_at": "0001-01-01 00:00:00 +0000 UTC"},
                {"name": "tyk", "quota": -1, "quota_remaining": 0},
                {"name": "prepaid", "quota": -1, "remaining": 5},
            ]
        )
        limits = {
            name: k["quota"] and k["quota"]["limit"] for name, k in self.named("keys").items()
        }
        self.assertEqual(limits, {"go": None, "tyk": None, "prepaid": 5})

    def test_zero_does_not_remove_an_expiry(self):
        self.create("k", expiresAt="2099-03-17")
        update = ("keys", "update", self.named("keys")["k"]["id"])
        for text in ("0", "-1"):
            self.cli(*update, f"--expires-at={text}", status=USAGE)
        self.cli(*update, "--expires-at=never")
        self.assertIsNone(self.named("keys")["k"]["expiresAt"])

    def test_a_file_of_ids_is_read_however_it_was_saved(self):
        for i, (form, encoding) in enumerate(
            (
                ("{}\r{}\r", "utf-8"),
                ("{}\r\r\n{}", "utf-16"),
                ("\ufeff{}\r\n\ufeff{}\n", "utf-8"),
                ('\ufeff"{}";;\n;;\n{}\u00a0\u200b\n', "utf-16-be"),
            )
        ):
            names = f"a{i}", f"b{i}"
            for name in names:
                self.create(name)
            keys = self.named("keys")
            file = self.file(form.format(*(keys[name]["id"] for name in names)).encode(encoding))
            suspend = ("keys", "suspend", "--workspace", self.slug, "--ids-file", file)
            self.cli(*suspend)
            self.assertEqual({key["status"] for key in self.named("keys").values()}, {"suspended"})
        self.file(keys["a0"]["id"] + "\r\r\nwrong\r")
        self.assertIn(":3: is not a key ID", self.cli(*suspend, status=USAGE).stderr)

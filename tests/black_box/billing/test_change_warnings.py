"""A change that moves money says so: in headers, in a refusal on request, and in commands."""

import json
from typing import Any

from apply.apply_case import DIFFERS, ApplyCase
from harness.client import Client

Json = dict[str, Any]
MONTHLY: Json = {"kind": "quota", "meter": "emails", "limit": 1000, "window": "month"}
SOLD = MONTHLY | {"overage": 9000}
ASK = {"refuseWarnings": True}


def month(limit: int, **more: object) -> Json:
    return {"limit": limit, "window": "month", **more}


def named(**limits: Json | None) -> Json:
    return {"namedLimits": limits}


class WarningCase(ApplyCase):
    def setUp(self) -> None:
        super().setUp()
        self.shop["environments"].append({"name": "test", "tag": "test", "free": True})
        self.shop["meters"] = {"emails": {}, "texts": {}}
        self.expect(self.root.post("/v1/workspaces", self.shop), 201)
        for slug, limit in (("pro", SOLD), ("hard", MONTHLY | {"limit": 100})):
            plan = {"slug": slug} | named(monthly=limit)
            self.expect(self.root.post(f"{self.path}/plans", plan), 201)
        self.expect(self.root.put(f"{self.path}/customers/ada", {"plan": "pro"}), 201)


class Requests(WarningCase):
    def warned(self, request: str, body: Json, client: Client | None = None) -> list[str]:
        """Makes the change, after a refusal if it has warnings. Returns those, with arguments."""
        method, _, path = request.partition(" ")
        path, client = path if path.startswith("/v1") else self.path + path, client or self.root
        asked = client.request(method, path, body | ASK)
        if asked.status in (200, 201):
            self.assertIsNone(asked.header("X-Keyledger-Warning"))
            return []
        self.assertEqual((asked.status, asked.json.get("rule")), (409, "has_warnings"), asked.body)
        warnings = asked.json["warnings"]
        # Warnings are about what a change makes true, so these show that nothing was written.
        made = client.request(method, path, body)
        self.assertIn(made.status, (200, 201), made.body)
        self.assertNotIn("warnings", made.json)
        told = made.header("X-Keyledger-Warning")
        self.assertTrue(any(f"{one['code']}: {one['detail']}" in told for one in warnings), told)
        return [" ".join([one["code"], *one["arguments"]]) for one in warnings]

    def expect_all(self, *steps: tuple[str, Json, str]) -> None:
        for request, body, expected in steps:
            self.assertEqual(", ".join(self.warned(request, body)), expected, (request, body))

    def test_a_higher_limit_warns_if_it_can_pay_overage(self) -> None:
        self.expect_all(
            (
                "PATCH /plans/pro",
                named(monthly={"limit": 10000}),
                "limit_raised monthly 1000 10000",
            ),
            ("PATCH /plans/pro", named(monthly={"limit": 50, "overage": 9999}), ""),
            ("PATCH /customers/ada", {"plan": "hard"}, "limit_raised monthly 50 100"),
            ("PATCH /plans/hard", named(monthly={"limit": 200}), ""),
            ("PATCH /plans/pro", named(monthly={"limit": 60}), ""),
            ("PATCH /customers/ada", {"plan": "pro"}, ""),
            ("PUT /customers/ada", named(monthly={"limit": 70}), "limit_raised monthly 60 70"),
            ("PATCH /customers/ada", {"name": "Ada"}, ""),
        )

    def test_a_change_of_plan_names_the_exceptions_that_it_leaves_alone(self) -> None:
        self.expect_all(
            ("PATCH /customers/ada", named(monthly={"overage": 8900}), ""),
            ("PATCH /customers/ada", {"nextPlan": "hard"}, "exception_kept monthly"),
            ("PATCH /customers/ada", {"nextPlan": None}, ""),
            ("PATCH /customers/ada", {"plan": "hard"}, "exception_kept monthly"),
            ("PATCH /customers/ada", named(monthly={"limit": 10}), ""),
            ("PATCH /customers/ada", {"plan": "pro"} | named(monthly={"overage": 5}), ""),
            ("PATCH /customers/ada", {"plan": None, "namedLimits": None}, ""),
        )

    def test_a_plain_quota_with_overage_warns_like_a_named_one(self) -> None:
        metered = {"limit": 500, "window": "month", "overage": "unlimited"}
        self.expect_all(
            ("POST /plans", {"slug": "metered", "quota": metered}, ""),
            ("PUT /customers/bob", {"quota": {"limit": 0}}, ""),
            ("PATCH /customers/bob", {"plan": "metered"}, "exception_kept quota"),
            ("PATCH /plans/metered", {"quota": {"limit": 5000}}, "limit_raised quota 500 5000"),
        )

    def test_a_plan_warns_of_lost_limits_only_if_it_has_customers(self) -> None:
        rate = {"limit": 5, "window": "1s"}
        limits = {"quota": month(5), "rateLimit": rate, "keyRateLimit": rate}
        none = dict.fromkeys(limits) | named(monthly=None)
        names = ("rateLimit", "keyRateLimit", "quota", "monthly")
        self.expect_all(
            ("PATCH /plans/hard", limits, ""),
            ("PATCH /plans/hard", none, ""),
            ("PATCH /plans/pro", limits, ""),
            ("PATCH /plans/pro", named(monthly={"meter": "texts"}), "limit_removed monthly"),
            ("PATCH /plans/pro", none, ", ".join(f"limit_removed {name}" for name in names)),
        )

    def test_months_that_are_not_the_billing_period_warn_once(self) -> None:
        tokyo, differs = {"timeZone": "Asia/Tokyo"}, "period_differs monthly"
        self.expect_all(
            ("POST /plans", {"slug": "a"} | named(monthly=SOLD | tokyo), differs),
            ("PATCH /plans/a", {"name": "Another"}, ""),
            ("PUT /customers/bo", {"plan": "a"} | named(monthly={"limit": 5}), ""),
            ("PATCH /plans/a", {"quota": month(5, **tokyo)}, ""),
            ("PATCH /plans/a", {"quota": {"window": "year"}}, differs),
            ("POST /plans", {"slug": "b"} | named(monthly=SOLD | {"anchor": 17}), differs),
            ("POST /plans", {"slug": "c"} | named(daily=SOLD | tokyo | {"window": "day"}), ""),
            ("PATCH /customers/ada", {"billingAnchor": "2026-03-17"}, ""),
            ("PATCH /customers/ada", named(monthly=tokyo), differs),
            ("PUT /customers/cy", {"plan": "pro", "quota": month(5, **tokyo)}, differs),
        )

    def test_overage_that_another_quota_denies_first(self) -> None:
        checks, daily = SOLD | {"meter": "checks"}, MONTHLY | {"window": "day"}
        yearly = SOLD | {"window": "year", "limit": 12000}
        for number, (plan, other) in enumerate(
            (
                ({"quota": month(1000)} | named(sold=checks), "quota"),
                ({"quota": month(1001)} | named(sold=checks), None),
                ({"quota": month(1000)} | named(sold=SOLD), None),
                (named(sold=SOLD, daily=daily | {"limit": 32}), "daily"),
                (named(sold=SOLD, daily=daily | {"limit": 33}), None),
                (named(sold=yearly, monthly=MONTHLY), "monthly"),
                (named(sold=checks, units=SOLD | {"meter": "cost"}), None),
            )
        ):
            expected = f"overage_unreachable sold {other}" if other else ""
            self.expect_all(("POST /plans", {"slug": f"p{number}"} | plan, expected))

    def test_a_removed_meter(self) -> None:
        self.expect_all(("PATCH ", {"meters": {"texts": None, "calls": {}}}, "meter_removed texts"))

    def test_other_refusals_come_first_and_the_text_is_translated(self) -> None:
        removal = {"meters": {"emails": None}} | ASK
        self.assertEqual(self.root.patch(self.path, removal).json["rule"], "meter_in_use")
        body = named(monthly={"limit": 2000}) | ASK
        reader = self.server.client(self.admin(["keys:read", "workspaces:read"]).token)
        self.addCleanup(reader.close)
        self.assertNotIn(
            "warnings", self.problem(reader.patch(f"{self.path}/plans/pro", body), 403)
        )
        asked = self.root.patch(f"{self.path}/plans/pro", body, headers={"Accept-Language": "es"})
        self.assertIn("de 1000 a 2000", asked.json["warnings"][0]["detail"])


class Commands(WarningCase):
    def test_they_warn_on_standard_error_and_make_the_change(self) -> None:
        home = ("--workspace", self.slug)
        self.cli("customers", "update", "ada", *home, "--named-limit", "monthly:overage=5")
        for words, text in (
            (("plans", "update", "pro", *home, "--named-limit", "monthly:limit=2000"), "to 2000"),
            (("customers", "update", "ada", *home, "--plan", "hard"), "exception for `monthly`"),
        ):
            result = self.cli(*words)
            self.assertRegex(result.stderr, f"warning: .*{text}")
            self.assertNotIn("warning", json.dumps(json.loads(result.stdout)))

    def test_many_warnings_fit_into_a_proxy_s_buffer(self) -> None:
        meters: Json = {f"meter-{number:034}": {} for number in range(100)}
        self.expect(self.root.patch(self.path, {"meters": meters}))
        patch = self.file({"meters": dict.fromkeys(meters)})
        lines = self.cli("workspaces", "update", self.slug, "--file", patch).stderr.splitlines()
        self.assertEqual(len(lines), 6)
        self.assertIn("and 95 more", lines[-1])

    def test_apply_says_each_warning_once_and_also_in_a_dry_run(self) -> None:
        plans = [
            {"slug": "pro"} | named(monthly=SOLD | {"limit": 10000}),
            {"slug": "hard"},
            {"slug": "new"} | named(monthly=SOLD | {"timeZone": "Asia/Tokyo"}),
        ]
        content = {
            "workspaces": [self.shop | {"meters": {"emails": {}}}],
            "plans": [plan | {"workspace": self.slug} for plan in plans],
        }
        words = ("apply", "--file", self.file(content))
        expected = (
            f"workspace {self.slug}: Without the meter `texts`",
            f"plan {self.slug}/pro: Raising the limit of `monthly` from 1000 to 10000",
            f"plan {self.slug}/new: The months of `monthly`",
        )
        for result in (self.cli(*words, "--dry-run", status=DIFFERS), self.cli(*words)):
            self.assertNotIn("warning", result.stdout)
            for line, text in zip(result.stderr.splitlines(), expected, strict=True):
                self.assertIn(f"warning: {text}", line)
        self.assertEqual(self.cli(*words).stderr, "")

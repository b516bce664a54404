"""What the ledger accepts as meters, named limits and caps, and which limits are then in force."""

from typing import Any

from authority.test_portal_limits import Customer

from limits.test_customers import CustomerCase

Json = dict[str, Any]
RATE: Json = {"kind": "rate", "meter": "emails", "limit": 5, "window": "1m"}
DAILY: Json = {"kind": "quota", "meter": "emails", "limit": 10, "window": "day"}
MONTHLY = DAILY | {"limit": 100, "window": "month", "overage": 50}


class NamedTerms(CustomerCase):
    def setUp(self) -> None:
        self.home = self.workspace(meters={"emails": {}, "search": {}}, requireCustomer=False)
        self.path = f"/v1/workspaces/{self.home}"
        limits = {"burst": RATE, "daily": DAILY, "monthly": MONTHLY}
        for plan in ({"slug": "pro", "namedLimits": limits}, {"slug": "bare"}):
            self.expect(self.root.post(f"{self.path}/plans", {"name": "A plan"} | plan), 201)
        self.expect(self.root.put(f"{self.path}/customers/ada", {"plan": "pro"}), 201)

    def patch(self, path: str, **body: Any) -> Any:
        return self.root.patch(self.path + path, body)

    def in_force(self, **patch: Any) -> Any:
        return self.expect(self.patch("/customers/ada", **patch))["limits"].get("namedLimits", {})

    def breaks(self, answer: Any, rule: str) -> None:
        self.assertEqual(answer.json.get("rule"), rule, answer)

    def test_a_wrong_limit_is_refused_with_its_field(self) -> None:
        wrong: tuple[tuple[Json, str], ...] = (
            ({"quota": DAILY}, "quota"),
            ({"a": DAILY | {"meter": "typo"}}, "a/meter"),
            ({"a": {"kind": "quota", "meter": "emails", "limit": 1}}, "a/window"),
            ({"a": RATE, "b": RATE}, "a/meter"),
            ({"burst": {"window": "day"}}, "burst/window"),
            ({"burst": {"limit": 10**9 + 1}}, "burst/limit"),
            ({"burst": {"overage": 1}}, "burst/overage"),
            ({"burst": {"except": ["checks"]}}, "burst/except"),
            ({"daily": {"per": "key"}}, "daily/per"),
            ({"daily": {"overage": 1}}, "daily/overage"),
        )
        for path in ("/plans/pro", "/customers/ada"):
            for limits, field in wrong:
                self.blames(self.patch(path, namedLimits=limits), f"/namedLimits/{field}")
        self.blames(self.patch("", meters={"cost": {}}), "/meters/cost")

    def test_own_parts_follow_the_plan_and_rest_without_it(self) -> None:
        self.in_force(namedLimits={"monthly": {"limit": 7}}, billingAnchor="2026-03-17")
        self.expect(self.patch("/plans/pro", namedLimits={"monthly": {"overage": 9}}))
        monthly = self.in_force()["monthly"]
        self.assertEqual((monthly["limit"], monthly["overage"]), (7, 9))
        self.assertIn("-17T", monthly["resetsAt"])
        self.assertIn("-18T", self.in_force(billingAnchor="2026-03-18")["monthly"]["resetsAt"])
        self.assertEqual(list(self.in_force(plan=None, namedLimits={"own": RATE})), ["own"])
        self.assertEqual(self.in_force(plan="pro")["monthly"]["limit"], 7)

    def test_an_own_quota_takes_over_only_from_one_without_overage(self) -> None:
        self.expect(self.patch("/plans/pro", namedLimits={"units": MONTHLY | {"meter": "cost"}}))
        yearly, quota = {"yearly": DAILY | {"window": "year"}}, {"limit": 5, "window": "day"}
        ada = "/customers/ada"
        for limits in (yearly, {"daily": {"window": "year"}}):
            self.blames(self.patch(ada, namedLimits=limits), "/namedLimits/monthly/overage")
        self.blames(self.patch(ada, quota=quota), "/namedLimits/units/overage")
        waived = {"monthly": {"overage": 0}, "units": {"overage": 0}}
        self.in_force(namedLimits=yearly | waived, quota=quota)

    def test_no_change_of_plan_displaces_overage(self) -> None:
        self.in_force(plan="bare", namedLimits={"yearly": DAILY | {"window": "year"}})
        for field in ("plan", "nextPlan"):
            self.breaks(self.patch("/customers/ada", **{field: "pro"}), "overage_misplaced")
        for plans in ({"plan": "bare"}, {"plan": None, "nextPlan": "bare"}):
            ada = self.expect(self.root.patch(f"{self.path}/customers/ada", plans))
            answer = self.patch("/plans/bare", namedLimits={"monthly": MONTHLY})
            self.breaks(answer, "overage_misplaced")
            self.assertIn(f"yearly ({ada['id']})", str(answer.json))
        limits = self.in_force(plan="pro", namedLimits={"yearly": None})
        self.assertEqual(limits["monthly"]["overage"], 50)

    def test_an_adopted_quota_does_not_block_the_next_plan_that_ends_it(self) -> None:
        self.expect(self.patch("/plans/bare", namedLimits={"units": MONTHLY | {"meter": "cost"}}))
        self.key(self.home, owner="bob", quota={"limit": 100, "window": "month"})
        self.expect(self.root.put(f"{self.path}/customers/bob", {}), 201)
        self.expect(self.patch("/customers/bob", nextPlan="bare"))
        self.expect(self.patch("/plans/bare", namedLimits={"daily": DAILY}))
        self.breaks(self.patch("/customers/bob", quota={"limit": 7}), "overage_misplaced")

    def test_errors_say_what_would_work(self) -> None:
        credit = self.root.post(f"{self.path}/customers/ada:credit", {"units": 1})
        self.breaks(credit, "meter_without_quota")
        self.assertIn("quota: emails", str(credit.json))
        answer = self.patch("/plans/pro", namedLimits={"monthly": {"overage": True}})
        self.blames(answer, "/namedLimits/monthly/overage")
        self.assertIn("unlimited", str(answer.json))

    def test_a_check_that_can_never_fit_is_not_told_to_wait(self) -> None:
        token = self.key(self.home, owner="ada").token
        for rate, exceeded in ((5, "burst"), (99, "daily")):
            self.in_force(namedLimits={"burst": {"limit": rate}})
            verdict = self.verify(token, meters={"emails": 11}, answer=True)
            self.assertEqual(verdict["exceeded"], exceeded)
            self.assertNotIn("Retry-After", verdict["answer"]["headers"])

    def test_a_cap_only_lowers_the_overage(self) -> None:
        portal = Customer(self, self.home, "ada", rights=["caps"])

        def cap(**caps: int) -> Any:
            return portal.request("PATCH", "/customer", {"overageCaps": caps})

        self.breaks(cap(emails=51), "cap_too_high")
        self.breaks(cap(search=0), "unknown_meter")
        self.assertLess(cap(emails=20).status, 300)
        self.assertEqual(self.in_force()["monthly"]["overage"], 20)
        self.assertEqual(self.in_force(overageCaps={"emails": 99})["monthly"]["overage"], 50)

    def test_only_customers_are_on_a_plan_with_named_limits(self) -> None:
        body = {"name": "n", "environment": "live", "scopes": [], "plan": "pro"}
        key = self.key(self.home, owner="bob", plan="bare")
        for path, sent in (
            ("keys", body),
            ("keys:import", {"items": [body | {"digest": "sha256:" + 64 * "a"}]}),
            ("accounts", {"name": "n", "environment": "live", "plan": "pro"}),
        ):
            self.breaks(self.root.post(f"{self.path}/{path}", sent), "plan_for_customers")
        self.breaks(self.root.patch(f"/v1/keys/{key.id}", {"plan": "pro"}), "plan_for_customers")
        portal = Customer(self, self.home, "eve")
        self.breaks(self.patch("/plans/bare", namedLimits={"daily": DAILY}), "plan_has_keys")
        self.expect(self.root.put(f"{self.path}/customers/bob", {}), 201)
        self.expect(self.patch("/plans/bare", namedLimits={"daily": DAILY}))
        self.expect(self.patch("", defaultPlan="bare"))
        for token in (key.token, portal.create()["token"]):
            self.assertEqual(self.code(token, meters={"emails": 11}), "quota_exceeded")

    def test_a_meter_in_use_stays(self) -> None:
        self.in_force(namedLimits={"burst": {"except": ["search"]}})
        for meter in ("emails", "search"):
            self.breaks(self.patch("", meters={meter: None}), "meter_in_use")
        self.expect(self.root.post(f"{self.path}/customers/ada:close", {}))
        self.expect(self.patch("", meters={"search": None}))
        self.expect(self.root.put(f"{self.path}/customers/ada", {}))

    def test_the_largest_terms_can_be_changed_and_deleted(self) -> None:
        names = [f"m{number:039}" for number in range(128)]
        self.expect(self.patch("", meters={name: {} for name in names[:32]}))
        zoned = DAILY | {"timeZone": "America/Argentina/Buenos_Aires"}
        limits = {name: zoned | {"meter": names[place // 4]} for place, name in enumerate(names)}
        self.in_force(plan=None, namedLimits=limits)
        self.assertEqual(len(self.in_force(namedLimits={names[0]: {"limit": 1}})), 128)
        self.blames(self.patch("/customers/ada", namedLimits={"a": RATE}), "/namedLimits")
        scopes = [f"s:{number}" + 32 * "x" for number in range(51)]
        terms = {"name": 200 * "\N{KEY}", "namedLimits": limits}
        self.breaks(self.patch("/plans/bare", scopes=scopes, **terms), "document_too_large")
        for window in ("month", "year"):
            quota = {"limit": 1, "window": window, "timeZone": zoned["timeZone"]}
            self.expect(self.patch("/plans/bare", scopes=scopes[1:], quota=quota, **terms))
        self.assertLess(self.root.delete(f"{self.path}/plans/bare").status, 300)

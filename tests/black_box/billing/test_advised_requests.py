"""The manual's advice on estimates and on converting a trial has the effects that it promises."""

from typing import Any

from harness.cases import rfc3339
from harness.moved_clock import DAY
from limits.limit_cases import LimitCase

Json = dict[str, Any]
MONTHLY: Json = {"kind": "quota", "meter": "emails", "window": "month"}


class AdviceCase(LimitCase):
    def setUp(self) -> None:
        self.home = self.workspace(meters={"emails": {}})
        self.path = f"/v1/workspaces/{self.home}"


class Estimates(AdviceCase):
    def test_a_limit_or_cap_of_0_denies_1_and_only_a_debt_denies_0(self) -> None:
        excluded = {"namedLimits": {"monthly": MONTHLY | {"limit": 0}}}
        capped = {"namedLimits": {"monthly": MONTHLY | {"limit": 0, "overage": 500}}}
        for owner, terms, units in (
            ("excluded", excluded, lambda n: {"meters": {"emails": n}}),
            (
                "capped",
                capped | {"overageCaps": {"emails": 0}},
                lambda n: {"meters": {"emails": n}},
            ),
            ("plain", {"quota": {"limit": 0, "window": "month"}}, lambda n: {"cost": n}),
        ):
            with self.subTest(owner):
                self.expect(self.root.put(f"{self.path}/customers/{owner}", terms), 201)
                key = self.key(self.home, owner=owner)
                self.assertEqual(self.code(key.token, **units(1)), "quota_exceeded")
                self.assertEqual(self.code(key.token, **units(0)), "valid")
                self.act(key.id, "charge", units(1))
                self.assertEqual(self.code(key.token, **units(0)), "quota_exceeded")


class Purchase(AdviceCase):
    def today(self) -> str:
        return str(rfc3339(self.clock.now())[:10])

    def test_it_starts_a_period_now_and_is_safe_to_repeat(self) -> None:
        for slug, limit in (("trial", 200), ("basic", 700)):
            terms = {"quota": {"limit": limit, "window": "month"}}
            named = {"namedLimits": {"monthly": MONTHLY | {"limit": limit}}}
            self.expect(self.root.post(f"{self.path}/plans", {"slug": slug} | terms | named), 201)
        ada = f"{self.path}/customers/ada"
        trial = {"plan": "trial", "expiresAt": "14d", "billingAnchor": self.today()}
        self.expect(self.root.put(ada, trial), 201)
        key = self.key(self.home, owner="ada")

        def use(units: int) -> None:
            self.assertEqual(self.code(key.token, cost=units, meters={"emails": units}), "valid")

        def left(customer: Json) -> tuple[int, int]:
            limits = customer["limits"]
            return limits["quota"]["remaining"], limits["namedLimits"]["monthly"]["remaining"]

        use(90)
        self.clock.move(12 * DAY)
        use(25)
        purchase = {"plan": "basic", "expiresAt": None, "billingAnchor": self.today()}
        bought = self.expect(self.root.patch(ada, purchase))
        self.assertEqual((left(bought), bought["expiresAt"]), ((675, 675), None))
        self.assertEqual(bought["period"]["from"][:10], purchase["billingAnchor"])
        self.assertEqual(bought["period"]["until"], "2025-10-21T00:00:00.000Z")

        self.clock.move(5 * DAY)
        use(75)
        again = self.expect(self.root.patch(ada, purchase))
        self.assertEqual(left(again), (600, 600))
        self.assertEqual(
            [again[name] for name in ("revision", "period")],
            [bought[name] for name in ("revision", "period")],
        )
        statements = self.expect(self.root.get(f"{ada}/statements"))["items"]
        billed = [{line["plan"]: line["cost"] for line in one["lines"]} for one in statements]
        self.assertEqual(billed, [{"basic": 75}, {"trial": 115}])

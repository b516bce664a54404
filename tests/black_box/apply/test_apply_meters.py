"""A workspace's meters, and the plans that limit them, in one file."""

from apply.apply_case import DIFFERS, UNCHANGED, ApplyCase

PRICES = """\
workspaces:
  - slug: SLUG
    name: Shop
    prefix: sh
    defaultPlan: pro
    environments: [{name: live, tag: live}]
    scopes: [{name: "emails:send"}]
    meters:
      emails: {scopes: ["emails:send"]}
      limit:
plans:
  - workspace: SLUG
    slug: pro
    scopes: ["emails:send"]
    namedLimits:
      burst: {kind: rate, meter: checks, limit: 5, window: minute, per: customer}
      monthly:
        {kind: quota, meter: emails, limit: 50 000, window: Monthly, overdraft: 1%, overage: 2e5}
      trial: {kind: quota, meter: limit, limit: 9, window: never, overage: Unlimited}
"""


class Meters(ApplyCase):
    def setUp(self) -> None:
        super().setUp()
        self.prices = PRICES.replace("SLUG", self.slug)
        self.settle(self.prices)

    def settle(self, content: object, *flags: str, token: str | None = None) -> None:
        self.apply(content, *flags, token=token)
        self.assertEqual(self.apply(content), UNCHANGED)

    def test_values_are_compared_by_meaning_and_exported(self) -> None:
        changed = self.prices.replace("50 000", "60000").replace("minute", "60s")
        self.assertEqual(
            self.apply(changed, "--dry-run", status=DIFFERS).splitlines()[1:],
            [
                "  ~ namedLimits.monthly.limit: 50000 -> 60000",
                "  ~ namedLimits.monthly.overdraft: 500 -> 600",
            ],
        )
        self.assertEqual(self.apply(self.cli("apply", "--export").stdout), UNCHANGED)

    def test_a_quota_has_the_overage_that_the_file_states(self) -> None:
        for stated, overage in (
            (", overage: 2e5", 200000),
            (", overage: Unlimited", "unlimited"),
            ("", None),
        ):
            self.settle(f"{self.prices}    quota: {{limit: 500, window: month{stated}}}\n")
            plan = self.expect(self.root.get(f"{self.path}/plans/pro"))
            self.assertEqual(plan["quota"].get("overage"), overage)

    def test_a_meter_and_its_limits_come_and_go_in_one_run(self) -> None:
        self.settle(self.prices.replace("emails", "letters"))
        bound = self.admin(["*"], resource={"kind": "workspace", "id": self.slug})
        self.settle(self.prices.replace(": pro", ": team"), "--prune", token=bound.token)
        # A null in the template takes a PUT.
        shop = self.shop | {"errors": {"body": {"data": None}}}
        self.settle({"workspaces": [shop], "plans": [{"workspace": self.slug, "slug": "team"}]})
        self.assertNotIn("meters", self.root.get(self.path).json)

    def test_hidden_statements_outlast_an_older_clients_put_but_not_a_file(self) -> None:
        self.expect(self.root.patch(self.path, {"portal": {"statements": False}}))
        shown = self.expect(self.root.get(self.path))
        del shown["portal"]["statements"]
        self.assertIs(self.expect(self.root.put(self.path, shown))["portal"]["statements"], False)
        shop = self.shop | {"errors": {"body": {"data": None}}, "portal": {"maxGrace": "1d"}}
        self.settle({"workspaces": [shop], "plans": [{"workspace": self.slug, "slug": "pro"}]})
        self.assertNotIn("statements", self.root.get(self.path).json["portal"])

    def test_mistakes_are_found_before_the_first_write(self) -> None:
        renamed = self.prices.replace("Shop", "Store")
        for old, new, place in (
            ("meter: emails", "meter: email", "monthly.meter"),
            ("      limit:\n", "", "trial.meter"),
            ("per: customer", "overage: 1", "burst.overage"),
            ("2e5", "200.000", "monthly.overage"),
            ('    scopes: ["emails:send"]', "    scopes:", "scopes"),
        ):
            self.refused(renamed.replace(old, new), place)

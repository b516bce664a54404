"""The section `plans`. test_apply_export.py covers its export."""

from harness.terminal import CONFLICT, NOT_AUTHORISED

from apply.apply_case import DIFFERS, UNCHANGED, ApplyCase


class Plans(ApplyCase):
    def setUp(self):
        super().setUp()
        self.free = {"workspace": self.slug, "slug": "free"}
        self.pro = self.free | {"slug": "pro", "quota": {"limit": 100, "window": "month"}}
        self.apply({"plans": [self.free, self.pro], "workspaces": [self.shop]})

    def changes(self):
        return self.items("events?limit=1000&type=PlanSet")

    def plans(self, slug):
        return [plan["slug"] for plan in self.items(f"workspaces/{slug}/plans")]

    def test_a_change_says_whom_it_reaches_and_keeps_what_was_used(self):
        key = self.key(self.slug, plan="pro")
        self.verify(key.token, cost=30)
        self.pro["quota"]["limit"] = 200
        self.assertEqual(
            self.apply({"plans": [self.pro]}, "--dry-run", status=DIFFERS).splitlines(),
            [
                f"change plan {self.slug}/pro",
                "  ~ quota.limit: 100 -> 200",
                "  (used by 1 key and 0 accounts)",
            ],
        )
        self.apply({"plans": [self.pro]})
        self.assertEqual(self.verify(key.token)["quota"]["remaining"], 169)

    def test_defaults_are_no_difference(self):
        self.pro["quota"] |= {"timeZone": "UTC", "anchor": 1, "lease": False}
        self.assertEqual(
            self.apply({"plans": [self.pro | {"name": "pro", "rateLimit": None}]}), UNCHANGED
        )

    def test_an_overdraft_replaces_a_lease_and_can_be_removed(self):
        path = f"/v1/workspaces/{self.slug}/plans/pro"
        for terms in ({"lease": True}, {"overdraft": 50}, {}):
            wanted = {"limit": 5000, "window": "7d"} | terms
            file = {"plans": [self.pro | {"quota": wanted}]}
            self.apply(file)
            self.assertEqual(self.expect(self.root.get(path))["quota"], wanted)
            self.assertEqual(self.apply(file), UNCHANGED)

    def test_anchors_are_compared_by_their_meaning_and_can_be_removed(self):
        path = f"/v1/workspaces/{self.pro['workspace']}/plans/pro"
        for period, anchor in (
            ({"window": "month", "anchor": "last"}, 31),
            ({"window": "year", "anchor": "2024-02-29"}, "02-29"),
            (
                {"window": "week", "anchor": "2024-03-16T23:00:00Z", "timeZone": "Asia/Tokyo"},
                "sunday",
            ),
            ({"window": "week"}, None),
        ):
            wanted = {"plans": [self.pro | {"quota": {"limit": 100} | period}]}
            self.apply(wanted)
            self.assertEqual(self.expect(self.root.get(path))["quota"].get("anchor"), anchor)
            self.assertEqual(self.apply(wanted), UNCHANGED)

    def test_mistakes_are_found_before_the_first_write(self):
        for change, pattern in (
            ({"workspace": None}, r":\d+: workspace"),
            ({"workspace": "nowhere"}, r":\d+: workspace"),
            ({"workspace": "system"}, r":\d+: workspace"),
            ({"slug": "Pro Plus"}, r":\d+: slug"),
            ({"slug": "new"}, "already defined"),
            ({"price": 5}, r":\d+: price"),
            ({"quota": {"limit": 1, "window": "month", "anchor": 32}}, "quota.anchor"),
            ({"quota": {"limit": 1, "window": "day", "timeZone": "Mars"}}, "quota.timeZone"),
            ({"quota": {"limit": 1, "lease": True}}, "quota"),
        ):
            with self.subTest(change):
                self.refused({"plans": [self.free | {"slug": "new"}, self.pro | change]}, pattern)
        reader = self.admin(["workspaces:read"]).token
        self.refused(
            {"plans": [self.pro | {"name": "B"}]}, "workspaces:write", NOT_AUTHORISED, token=reader
        )

    def test_prune_stops_at_a_plan_in_use_and_stays_within_the_keys_workspace(self):
        other = self.workspace()
        self.apply({"plans": [self.pro, self.pro | {"workspace": other}]})
        bound = self.admin(
            ["workspaces:read", "workspaces:write"], resource={"kind": "workspace", "id": self.slug}
        )
        key = self.key(self.slug, plan="free")
        printed = self.apply({"plans": []}, "--prune", token=bound.token, status=CONFLICT)
        self.assertIn("free can't be removed: it is used by 1 key", printed)
        self.assertEqual(self.plans(self.slug), ["free", "pro"])
        self.act(key.id, "revoke")
        self.apply({"plans": []}, "--prune", token=bound.token)
        self.assertEqual((self.plans(self.slug), self.plans(other)), ([], ["pro"]))

"""A quota that is lifted and put back within its window refills nothing."""

from harness.moved_clock import DAY
from harness.program import eventually

from limits.limit_cases import LONG, LimitCase, quota


class Restored(LimitCase):
    def left(self, key_id):
        record = self.document(key_id)
        return record.get("limits", record)["quota"]["remaining"]

    def plan(self, slug, terms):
        path = f"/v1/workspaces/{self.home}/plans"
        self.expect(self.root.post(path, {"slug": slug, "quota": terms}), 201)
        return lambda changed: self.expect(self.root.patch(f"{path}/{slug}", {"quota": changed}))

    def test_all_users_of_a_plan_keep_their_use(self):
        expected = {}
        for window in ("month", LONG, None):
            slug = f"pro-{window}".lower()
            set_quota = self.plan(slug, quota(100, window))
            account = self.account(plan=slug)
            key = self.key(self.home, plan=slug, account=account.id)
            imported = self.imported(plan=slug, remaining=40)
            self.spend(key, 30)
            for _ in range(2):
                set_quota(None)
                self.verify(key.token, cost=5, durable=True)
                set_quota(quota(100, window))
            self.spend(key)
            expected |= {key.id: 59, account.id: 59, imported["id"]: 40}

        def balances():
            return {one: self.left(one) for one in expected}

        self.assertEqual(balances(), expected)
        self.rebuild()
        self.assertEqual(balances(), expected)

    def test_a_large_plan_is_recounted_in_the_background(self):
        set_quota = self.plan("pro", quota(100, "month"))
        filler = {"name": "filler", "environment": "live", "scopes": [], "plan": "pro"}
        items = [filler | {"digest": f"sha256:{n + 1:064x}"} for n in range(210)]
        path = f"/v1/workspaces/{self.home}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)
        key = self.key(self.home, plan="pro")
        self.spend(key, 30)
        set_quota(None)
        set_quota(quota(100, "month"))
        eventually(lambda: self.left(key.id) == 70, 20, "the recount")

    def test_use_counts_from_the_first_quota_until_its_window_ends(self):
        self.plan("pro", quota(100, "day"))
        for field, value in (("quota", quota(100, "day")), ("plan", "pro")):
            key = self.key(self.home)
            self.charge(key, 7)
            self.clock.move(1)
            for days, remaining in ((0, 100), (0, 70), (1, 100)):
                self.clock.move(days * DAY)
                self.patch(key, **{field: value})
                self.assertEqual(self.left(key.id), remaining)
                self.spend(key, 30)
                self.patch(key, **{field: None})

    def test_an_account_counts_what_each_key_used_while_it_was_a_member(self):
        account, other = (self.account(quota=quota(1000, "month")) for _ in range(2))
        stays, leaves, returns = (self.key(self.home, account=account.id) for _ in range(3))
        visits = self.key(self.home)
        self.charge(leaves, 1)
        self.patch(account, quota=None)
        steps = (
            (stays, 2, account),
            (leaves, 4, other),
            (leaves, 100, None),
            (returns, 8, None),
            (returns, 100, account),
            (returns, 16, account),
            (visits, 100, account),
            (visits, 32, None),
        )
        for key, cost, next_account in steps:
            self.charge(key, cost)
            self.clock.move(1)
            self.patch(key, account=next_account and next_account.id)
        self.assertEqual(self.refund(visits, 132)["refunded"], 132)
        self.restart()
        self.patch(account, quota=quota(1000, "month"))
        self.assertEqual((self.left(account.id), self.left(other.id)), (1000 - 63, 900))

    def test_a_busy_former_key_adds_nothing_that_was_refunded_or_used_elsewhere(self):
        account = self.account(quota=quota(10_000, "month"))
        key = self.key(self.home)
        self.clock.move(61 - self.clock.now() % 60)
        for _ in range(1030):
            self.charge(key, 1)
        self.charge(key, 3000)
        self.patch(key, account=account.id)
        self.clock.move(60)
        self.charge(key, 5000)
        self.clock.move(60)
        self.refund(key, 4990)
        self.patch(key, account=None)
        self.patch(account, quota=None)
        self.patch(account, quota=quota(10_000, "month"))
        self.assertEqual(self.left(account.id), 9990)

    def test_a_plan_restores_the_use_of_former_keys_in_each_account(self):
        set_quota = self.plan("pro", quota(100, "day"))
        accounts = {self.account(plan="pro").id: cost for cost in (3, 5, 7)}
        keys = {self.key(self.home, account=one).id: cost for one, cost in accounts.items()}
        for days in (1, 0):
            set_quota(None)
            for key, cost in keys.items():
                self.act(key, "charge", {"cost": cost})
            set_quota(quota(100, "day"))
            self.clock.move(days * DAY)
        set_quota(None)
        for key in keys:
            self.expect(self.root.patch(f"/v1/keys/{key}", {"account": None}))
        self.act(next(iter(accounts)), "charge", {"cost": 10})
        set_quota(quota(100, "day"))
        self.assertEqual([self.left(one) for one in accounts], [87, 95, 93])

    def test_what_credits_paid_is_not_taken_again(self):
        key = self.limited(10, "month")
        self.credit(key, 8)
        self.spend(key, 13)
        self.patch(key, quota=None)
        self.assertEqual(self.patch(key, quota=quota(20, "month"))["quota"]["remaining"], 15)

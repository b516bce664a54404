"""Order decides between a check and a change, even while the clock is behind the ledger."""

from harness.cases import seconds_of
from harness.moved_clock import HOUR
from limits.limit_cases import LimitCase


class ClockSetBack(LimitCase):
    def test_each_check_is_billed_to_the_owner_that_the_key_had(self) -> None:
        paths = {owner: f"/v1/workspaces/{self.home}/customers/{owner}" for owner in ("ada", "bo")}
        for path in paths.values():
            self.expect(self.root.put(path, {}), 201)
        key = self.key(self.home, owner="ada")
        self.clock.move(HOUR)
        self.patch(key, name="an hour ahead")
        self.clock.move(-HOUR)
        self.clock.stop_ledger_time()
        self.addCleanup(self.clock.move, 0)
        for _ in range(10):
            for cost, heir in ((1, "bo"), (100, "ada")):
                self.spend(key, cost)
                self.patch(key, owner=heir)
        self.used(key.id, {"valid": 20})
        for owner, cost in (("ada", 10), ("bo", 1000)):
            bills = self.expect(self.root.get(f"{paths[owner]}/statements"))["items"]
            self.assertEqual(sum(bill["cost"] for bill in bills), cost, owner)


class QuickChanges(LimitCase):
    def test_changes_of_customers_do_not_push_the_ledger_ahead_of_the_clock(self) -> None:
        for number in range(1000):
            path = f"/v1/workspaces/{self.home}/customers/customer-{number // 2}"
            self.assertLess(self.root.put(path, {"name": str(number)}).status, 300)
        newest = seconds_of(self.root.get("/readyz?verbose").json["checks"]["ledgerTime"])
        self.assertLessEqual(newest, self.clock.now() + 0.002)

"""A change of a plan or an account reaches all its keys at once."""

from soak.feature import Feature
from soak.world import WORKSPACE

PLANS = f"{WORKSPACE}/plans"


class Plans(Feature):
    """One key has the plan, one has it through its account, and one overrides its quota."""

    acts_max = 2

    def begin(self) -> None:
        world = self.world
        world.post(PLANS, slug="pro", quota={"limit": 1000})
        self.account = world.create_account(plan="pro")
        self.direct = world.create_key(plan="pro")
        self.member = world.create_key(account=self.account)
        self.own = world.create_key(plan="pro", quota={"limit": 10**6})
        world.post(PLANS, slug="trial", quota={"limit": 1000})
        self.on_trial = world.create_key(plan="trial")
        self.changes: list[tuple[int, int]] = []

    def set_limit(self, limit: int) -> None:
        plan = self.world.expect("PATCH", f"{PLANS}/pro", {"quota": {"limit": limit}})
        self.changes.append((plan["seq"], limit))

    def act(self) -> None:
        for limit, code in ((0, "quota_exceeded"), (self.random.randint(10**4, 10**5), "valid")):
            self.set_limit(limit)
            for key in (self.direct, self.member):
                self.world.expect_code(key, code, cost=self.random.randint(1, 9))
            self.world.expect_code(self.own, "valid")

    def quota(self, key_id: str, query: str = "") -> dict:
        return self.world.get(f"/v1/keys/{key_id}{query}")["limits"]["quota"]

    def after_backup(self) -> None:
        self.world.expect("PATCH", f"{PLANS}/trial", {"quota": {"limit": 0}})

    def check(self) -> None:
        self.world.expect_code(self.on_trial, "quota_exceeded")
        for counted, key in ((self.direct.id, self.direct), (self.account, self.member)):
            cost, quota = self.world.usage(key.id)["cost"], self.quota(counted)
            assert cost > 0 and quota["remaining"] == self.changes[-1][1] - cost, (quota, cost)
        for seq, limit in self.changes:
            assert self.quota(self.direct.id, f"?asOf={seq}")["limit"] == limit, seq
        assert self.world.call("DELETE", f"{PLANS}/pro").status == 409


class SuspendedAccounts(Feature):
    acts_max = 2

    def begin(self) -> None:
        world = self.world
        self.account = world.expect("PUT", f"{WORKSPACE}/customers/late", {})["id"]
        self.unpaid = world.create_account()
        self.keys = [
            world.create_key(portal=self.session()),
            world.create_key(account=self.account, quota={"limit": 10**6, "lease": True}),
        ]
        self.blocked = world.create_key(account=self.unpaid)

    def session(self) -> str:
        return self.world.post(f"{WORKSPACE}/portal-sessions", owner="late")["token"]

    def act(self) -> None:
        world = self.world
        world.post(f"/v1/keys/{self.account}:suspend")
        for key in self.keys:
            world.expect_code(key, "suspended", latest=False)
        body = {"name": "a way around", "environment": "live", "scopes": []}
        refused = world.call("POST", f"/portal/soak{WORKSPACE}/keys", body, self.session())
        assert refused.json.get("rule") == "owner_suspended", refused
        world.post(f"/v1/keys/{self.account}:resume")
        for key in self.keys:
            world.expect_code(key, "valid")

    def after_backup(self) -> None:
        self.world.post(f"/v1/keys/{self.unpaid}:suspend")

    def check(self) -> None:
        self.world.expect_code(self.blocked, "suspended")

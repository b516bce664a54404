"""Customers replace their own keys. They see no others, and get no more than their quota."""

from harness.cases import Key

from soak.feature import Feature
from soak.features.limits import DAILY, assert_quota_held
from soak.world import WORKSPACE

QUOTA = {"limit": 20, "window": "day"}


class Portal(Feature):
    acts_max = 3

    def begin(self) -> None:
        self.keys: dict[str, list[Key]] = {}
        for owner in ("ana", "bob"):
            self.world.expect("PUT", f"{WORKSPACE}/customers/{owner}", {"quota": QUOTA})
            self.keys[owner] = [self.world.create_key(owner=owner)]

    def session(self, owner: str) -> str:
        return self.world.post(f"{WORKSPACE}/portal-sessions", owner=owner)["token"]

    def act(self) -> None:
        for owner, keys in self.keys.items():
            session, old = self.session(owner), keys[-1]
            keys.append(self.world.create_key(portal=session))
            for key in keys[-2:]:
                self.world.check(key, self.random.randint(6, 9))
            self.world.expect("POST", f"/portal/soak/v1/keys/{old.id}:revoke", {}, token=session)
            self.world.expect_code(old, "revoked", latest=False)

    def check(self) -> None:
        for owner, keys in self.keys.items():
            path = f"/portal/soak{WORKSPACE}/keys?limit=1000"
            seen = self.world.expect("GET", path, token=self.session(owner))["items"]
            assert {key["owner"] for key in seen} == {owner}, seen
            statuses = {key["id"]: key["status"] for key in seen}
            expected = ["revoked"] * (len(keys) - 1) + ["active"]
            assert [statuses.get(key.id) for key in keys] == expected, statuses
            assert_quota_held(self.world, keys, QUOTA["limit"], DAILY)

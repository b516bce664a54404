"""Replacing a key in the portal brings no fresh rate window."""

from harness.moved_clock import HOUR

from authority.test_portal_limits import Customer, PortalCase

HOURLY = {"limit": 3, "window": "1h"}


def monthly(limit):
    return {"limit": limit, "window": "month"}


class PlansCase(PortalCase):
    def setUp(self):
        self.start_workspace()

    def start_workspace(self, **fields):
        self.home = self.workspace(**fields)
        self.base = f"/v1/workspaces/{self.home}"
        for slug, limit in (("free", 10), ("pro", 30)):
            plan = {"slug": slug, "name": slug.title(), "quota": monthly(limit)}
            self.expect(self.root.post(f"{self.base}/plans", plan), 201)

    def user(self, **fields):
        return Customer(self, self.home, **fields)

    def drain(self, *keys):
        return self.spend(*(key["token"] for key in keys))

    def leak(self, key):
        self.expect(self.root.post("/v1/leaks", {"items": [{"token": key["token"]}]}))

    def replace(self, user, key):
        self.expect(user.act(key["id"], "revoke"))
        return user.create()

    def allowed_in_a_loop(self):
        """Creates a key, checks it twice and revokes it, five times in one hour."""
        self.clock.begin_window(HOUR)
        user, codes = self.user(keysMax=1), []
        for _ in range(5):
            key = user.create()
            codes += [self.code(key["token"]) for _ in range(2)]
            self.expect(user.act(key["id"], "revoke"))
        self.assertEqual(set(codes), {"valid", "rate_limited"})
        return codes.count("valid")


class RateWindows(PlansCase):
    def test_replacing_keys_does_not_multiply_the_rate_limit_of_an_environment(self):
        self.start_workspace(environments=[{"name": "live", "tag": "live", "rateLimit": HOURLY}])
        self.assertEqual(self.allowed_in_a_loop(), 3)
        key = self.user().create()
        self.crash()
        self.assertEqual(self.drain(key), 0)
        self.clock.move(HOUR)
        self.assertEqual(self.drain(key), 3)

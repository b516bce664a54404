"""A narrow credential can't take what belongs to others, or loosen its own limits."""

from harness.cases import LedgerCase


class NarrowCallers(LedgerCase):
    def test_one_workspace_cannot_take_all_webhooks(self):
        def add(client, slug):
            url = (
                f"https://127.0.0.1:{self.server.port}/"  # no key is revoked, so it is never called
            )
            body = {"url": url, "workspace": slug, "types": ["api_key.revoked"]}
            return client.post("/v1/webhooks", body)

        for slug in (self.workspace(), self.workspace()):
            key = self.admin(["*"], resource={"kind": "workspace", "id": slug})
            bound = self.server.client(key.token)
            for _ in range(10):
                self.expect(add(bound, slug), 201)
            self.assertEqual(self.problem(add(bound, slug), 409)["rule"], "too_many_webhooks")
            self.expect(add(self.root, slug), 201)

    def test_an_admin_key_cannot_move_its_own_refill(self):
        quota = {"limit": 50, "window": "day", "timeZone": "Europe/Madrid"}
        key = self.admin(["keys:write"], quota=quota)
        own, path = self.server.client(key.token), f"/v1/keys/{key.id}"
        moved = {"quota": quota | {"timeZone": "Asia/Tokyo"}}
        self.assertEqual(self.problem(own.patch(path, moved), 403)["rule"], "exceeds_caller")
        self.expect(own.patch(path, {"quota": quota | {"limit": 40}}))
        self.expect(self.root.patch(path, moved))
        self.expect(own.patch(path, {"quota": {"limit": 50, "window": "1d"}}))
        self.assertEqual(self.problem(own.patch(path, moved), 403)["rule"], "exceeds_caller")

    def test_a_gateway_can_check_without_touching_the_bill(self):
        slug = self.workspace()
        key = self.key(slug, quota={"limit": 100})
        maker = self.server.client(self.admin(["keys:verify", "keys:write"]).token)
        body = {"name": "gateway", "environment": "admin", "scopes": ["keys:check"]}
        made = self.expect(maker.post("/v1/workspaces/system/keys", body), 201)
        limited = self.admin(["keys:check"], quota={"limit": 100})
        for token in (made["token"], limited.token):
            gateway = self.server.client(token)
            self.assertEqual(self.verify(key.token, gateway)["code"], "valid")
            for action in ("charge", "refund"):
                self.problem(gateway.post(f"/v1/keys/{key.id}:{action}", {"cost": 1}), 403)
            self.problem(gateway.post("/v1/leaks", {"tokens": [key.token]}), 403)
        self.expect(maker.post(f"/v1/keys/{key.id}:refund", {"cost": 1}))
        reader = self.server.client(self.admin(["keys:read"]).token)
        self.problem(reader.post("/v1/verify", {"token": key.token}), 403)

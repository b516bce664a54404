"""Keys are changed, rotated, leaked and revoked. A token that has ended never works again."""

from harness.cases import Key

from soak.feature import Feature


class KeyLife(Feature):
    def begin(self) -> None:
        self.expected: dict[str, tuple[Key, str]] = {}  # by token
        self.in_grace: list[tuple[Key, Key]] = []
        self.expiring = self.world.create_key(expiresAt="2d")

    def becomes(self, key: Key, code: str) -> None:
        """A restriction applies on every node at once; anything else may take a moment."""
        self.world.expect_code(key, code, latest=code == "valid", scopes=["a:read"])
        self.expected[key.token] = (key, code)

    def act(self) -> None:
        world = self.world
        old = world.create_key(scopes=["a:read", "a:write"])
        path = f"/v1/keys/{old.id}"
        self.becomes(old, "valid")
        world.post(f"{path}:suspend")
        self.becomes(old, "suspended")
        world.post(f"{path}:resume")
        new = world.rotate(old, "300d")
        self.becomes(old, "valid")
        self.becomes(new, "valid")
        if len(self.in_grace) < 3:
            self.in_grace.append((old, new))
            return
        world.post("/v1/leaks", items=[{"token": old.token}])
        self.becomes(old, "revoked")
        world.expect("PUT", f"{path}/scopes", {"scopes": ["a:write"]})
        self.becomes(new, "insufficient_scope")
        if self.random.random() < 0.5:
            world.post(f"{path}:revoke")
            self.becomes(new, "revoked")

    def after_backup(self) -> None:
        leaked, _ = self.in_grace.pop()
        self.world.post("/v1/leaks", items=[{"token": leaked.token}])
        self.expected[leaked.token] = (leaked, "revoked")
        for action, code in (("revoke", "revoked"), ("suspend", "suspended")):
            tokens = self.in_grace.pop()
            self.world.post(f"/v1/keys/{tokens[0].id}:{action}")
            self.expected |= {key.token: (key, code) for key in tokens}

    def check(self) -> None:
        self.world.expect_code(self.expiring, "expired")
        for key, code in list(self.expected.values()):
            self.becomes(key, code)

"""By default, a workspace with customers gives no key to any other owner."""

import json

from harness.terminal import TerminalCase

from limits.limit_cases import LimitSteps, quota


class OwnersCase(LimitSteps, TerminalCase):
    def setUp(self) -> None:
        super().setUp()
        self.home = self.workspace()
        self.path = f"/v1/workspaces/{self.home}"

    def sign_up(self, owner: str) -> None:
        self.expect(self.root.put(f"{self.path}/customers/{owner}", {}), 201)

    def setting(self) -> object:
        return self.expect(self.root.get(self.path)).get("requireCustomer", "default")

    def apply(self, **fields: object) -> None:
        environments = [{"name": name, "tag": name} for name in ("live", "test")]
        entry = {"slug": self.home, "name": "Applied", "prefix": "hr", "environments": environments}
        file = self.server.directory / "workspace.json"
        file.write_text(json.dumps({"workspaces": [entry | fields]}))
        self.cli("apply", "--file", file, "--yes")


class Default(OwnersCase):
    def test_other_owners_are_refused_once_there_is_a_customer(self) -> None:
        self.expect(self.root.put(f"/v1/workspaces/{self.workspace()}/customers/ada", {}), 201)
        early = self.key(self.home, owner="early")
        self.sign_up("ada")
        for step in (self.connect, self.restart, self.rebuild):
            step()
            key = self.key(self.home, owner="ada")
            for owner in ("adda", "Ada", "early"):
                self.conflict(self.try_key(owner=owner), "customer_required")
                self.conflict(self.try_import(owner=owner), "customer_required")
                self.conflict(self.try_patch(key, owner=owner), "customer_required")
        self.key(self.home)
        self.patch(early, name="still works")
        self.act(early.id, "rotate")
        self.expect(self.root.post(f"{self.path}/customers:adopt", {}))
        self.key(self.home, owner="early")

    def test_the_customers_that_an_import_brings_count_too(self) -> None:
        item = {"name": "old", "environment": "live", "scopes": []}
        owners = [{"owner": "adda"}, {"owner": "ada", "customer": {}}]
        items = [item | one | {"digest": f"sha256:{n + 1:064}"} for n, one in enumerate(owners)]
        refused = self.root.post(f"{self.path}/keys:import", {"items": items})
        self.conflict(refused, "customer_required")

    def test_false_stays_until_it_is_removed(self) -> None:
        self.sign_up("ada")
        self.assertEqual(self.setting(), "default")
        self.cli("workspaces", "update", self.home, "--require-customer", "false")
        read = self.expect(self.root.patch(self.path, {"name": "Renamed"}))
        names = "slug", "name", "prefix", "environments"
        self.expect(self.root.put(self.path, {name: read[name] for name in names}))
        self.apply()
        self.assertIs(self.setting(), False)
        self.key(self.home, owner="anybody")
        self.expect(self.root.patch(self.path, {"requireCustomer": None}))
        self.conflict(self.try_key(owner="anybody"), "customer_required")

    def test_a_file_that_drops_true_gets_the_default(self) -> None:
        self.apply(requireCustomer=True)
        self.apply()
        self.assertEqual(self.setting(), "default")

    def test_a_key_in_a_free_environment_gets_no_quota(self) -> None:
        older = self.limited(5, environment="test")
        self.cli("workspaces", "update", self.home, "--free", "test")
        fields = {"environment": "test", "quota": quota(9)}
        self.blames(self.try_key(**fields), "/quota")
        self.blames(self.try_import(**fields), "/items/0/quota")
        self.blames(self.try_patch(older, quota=quota(9)), "/quota")
        self.patch(older, name="renamed")
        self.patch(older, quota=None)
        self.limited(9)


class OlderFormat(TerminalCase):
    format = 7

    def test_the_default_moves_the_ledger_unless_that_is_held_back(self) -> None:
        for flags, stated, format in ((["--format-max", "7"], False, 7), ([], None, 8)):
            self.server.arguments = flags
            self.restart()
            slug = self.workspace(requireCustomer=None)
            shown = self.expect(self.root.get(f"/v1/workspaces/{slug}"))
            self.assertIs(shown.get("requireCustomer"), stated)
            self.restart()  # the status may lag behind the ledger
            self.assertEqual(self.expect(self.root.get("/v1/cluster"))["format"], format)

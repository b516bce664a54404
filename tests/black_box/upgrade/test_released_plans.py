"""Plans and customers wait for the last released node, and scripts from before them still work."""

import secrets

from harness.program import eventually, run_program
from harness.terminal import TerminalCase

from upgrade.released import BEFORE_FORMAT_4, TODAY, programs_below
from upgrade.test_rolling_upgrade import SECONDS, Rolling

RELEASE = programs_below(4)[-1]


class MixedCluster(Rolling):
    def test_plans_and_customers_begin_when_the_last_node_is_upgraded(self):
        self.begin(RELEASE)
        first, second, last = self.cluster.nodes
        home, new = "/v1/workspaces/shop", {"name": "Globex", "environment": "live"}
        shop = {"slug": "shop", "name": "Shop", "prefix": "shop"}
        shop["environments"] = [{"name": "live", "tag": "live"}]
        self.asker.ask("POST", "/v1/workspaces", shop, (201,))
        created = self.asker.ask("POST", f"{home}/accounts", new | {"quota": {"limit": 9}}, (201,))
        account = f"/v1/keys/{created.json['id']}"
        self.restart(first, TODAY)
        changes = (
            ("POST", f"{home}/plans", {"slug": "pro"}),
            ("PATCH", home, {"suspendUnusedAfter": "90d"}),
            ("PATCH", home, {"portal": {"maxGrace": "1d"}}),
            ("PATCH", home, {"portal": {"brand": {"color": "#5b3df5"}}}),
            ("PATCH", home, {"portal": {"texts": {"es": {"orders:read": "Leer pedidos"}}}}),
            ("POST", f"{home}/accounts", new | {"owner": "globex"}),
            ("PATCH", account, {"owner": "initech"}),
            ("PATCH", account, {"billingAnchor": "2026-03-17"}),
            ("PATCH", account, {"quota": {"window": "year"}}),
            ("POST", f"{account}:suspend", {}),
        )

        def rules():
            answers = (self.asker.ask(*one, (400, 404, 409), node=first) for one in changes)
            return {answer.json.get("rule") for answer in answers}

        self.led_by(last, rules)  # a released leader refuses them in its own words
        self.assertEqual(self.led_by(first, rules), {"upgrade_unfinished"})
        key = self.asker.ask("POST", f"{home}/keys", new | {"scopes": []}, (201,)).json["key"]

        def suspend_many():
            body = {"ids": [key["id"]], "suspended": True}
            return self.asker.ask("POST", f"{home}/keys:update", body, (200, 409), node=first)

        # This needs an upgraded leader, but no new format.
        self.assertEqual(self.led_by(first, suspend_many).status, 200)
        if RELEASE in BEFORE_FORMAT_4:
            self.assertEqual(self.led_by(last, suspend_many).json["rule"], "upgrade_unfinished")
        self.restart(second, TODAY)
        self.restart(last, TODAY)
        eventually(lambda: self.asker.ask(*changes[0], (201, 409)).status == 201, SECONDS)
        for change in changes[1:]:
            self.asker.ask(*change, (200, 201))


class ReleasedScripts(TerminalCase):
    def test_a_plan_column_and_overridden_defaults_give_the_same_result(self):
        environment = {
            "KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        for program in ({"binary": RELEASE.binary}, {}):
            slug = self.workspace()
            table = self.server.directory / f"{slug}.csv"
            table.write_text(f"digest,name,owner,Plan\n{secrets.token_hex(32)},old,ana,Gold\n")
            home = "--workspace", "default", "--workspace", slug
            flags = "--environment", "live", "--scopes", "a:write", "--scopes", "a:read"
            states = "--state", f"{table}.default", "--state", f"{table}.state"
            for command in (
                ("keys", "import", table, *home, *flags, *states),
                ("keys", "revoke", *home, "--owner", "ana", "--yes"),
            ):
                result = run_program(*command, environment=environment, **program)
                self.assertEqual(result.returncode, 0, result)
            (key,) = self.many("keys", "list", "--workspace", slug, "--status", "revoked")
            self.assertEqual((key["scopes"], key.get("plan")), (["a:read"], None))

"""Format 5 waits for released nodes, and then keeps them out with a reason."""

from harness.program import eventually, run_program

from upgrade.released import TODAY, programs_below
from upgrade.test_rolling_upgrade import SECONDS, WORKSPACE, Rolling

INTEGRITY, CONFIGURATION = 6, 78
RELEASE = programs_below(5)[-1]
TERMS = {"quota": {"limit": 1000, "window": "month", "overdraft": 10}}


def first_uses(workspace, key):
    home, new = f"/v1/workspaces/{workspace}", {"name": "Globex", "environment": "live"} | TERMS
    return (
        ("POST", f"{home}/plans", {"slug": "pro"} | TERMS),
        ("POST", f"{home}/accounts", new),
        ("POST", f"{home}/keys", new | {"scopes": []}),
        ("PATCH", f"/v1/keys/{key.id}", TERMS),
        ("PATCH", home, {"onStale": "serve", "staleFor": "15m"}),
        ("PATCH", home, {"resourceScopes": {"agent": ["*"]}}),
        ("PUT", f"{home}/customers/globex", {}),
        ("POST", f"{home}/customers:adopt", {}),
        ("PATCH", home, {"requireCustomer": True}),
    )


class BesideAFullNode(Rolling):
    def test_the_format_moves_after_the_last_upgrade(self):
        self.begin(RELEASE, voters=1, edges=1)
        voter, edge = self.cluster.nodes
        key = self.key()
        changes = first_uses(WORKSPACE, key)
        self.restart(voter, TODAY)
        for change in changes:
            self.assertEqual(
                self.asker.ask(*change, (409,), node=voter).json["rule"], "upgrade_unfinished"
            )
        self.assertEqual(self.code(edge, key.token), "valid")
        self.restart(edge, TODAY)
        eventually(lambda: self.asker.ask(*changes[0], (201, 409)).status == 201, SECONDS)
        self.wait_for_format(5)
        edge.stop()
        verify = "audit", "verify", "--data", edge.data, "--derived"
        edge.run(*verify)
        edge.program = RELEASE
        refused = run_program(*edge.command("127.0.0.1:0"), binary=RELEASE.binary)
        is_held = RELEASE.format_max is not None
        self.assertEqual(refused.returncode, CONFIGURATION if is_held else INTEGRITY, refused)
        self.assertIn(f"{'the ledger' if is_held else 'it'} has format 5", refused.stderr)

"""A ledger stays in format 6 until a quota has overage, and that waits for nodes of 0.5.0."""

from harness.light_edge import EdgeCase
from harness.program import eventually, run_program

from upgrade.released import TODAY, AgedLightEdge, programs_below
from upgrade.test_rolling_upgrade import CUSTOMER, SECONDS, WORKSPACE, Rolling

INTEGRITY = 6
RELEASE = programs_below(7)[-1]
PLAN = {"slug": "pro", "quota": {"limit": 500, "window": "year", "overage": 80}}


class BesideAFullNode(Rolling):
    def test_the_format_moves_with_the_first_use_after_the_last_upgrade(self) -> None:
        self.begin(TODAY, voters=1, edges=1)
        voter, edge = self.cluster.nodes
        self.asker.ask("PUT", CUSTOMER, {"quota": {"limit": 9, "overage": None}}, (201,))
        key = self.key(owner="globex")
        self.wait_for_format(6)
        self.restart(edge, RELEASE)
        # The edge records its start, and with it its format, a moment after it begins to serve.
        eventually(
            lambda: any(node["format"] == 6 for node in self.status(voter)["nodes"]),
            SECONDS,
            "the edge's older format",
        )
        self.assertEqual(self.code(edge, key.token), "valid")
        create = "POST", f"/v1/workspaces/{WORKSPACE}/plans", PLAN
        for change in (
            create,
            ("PATCH", CUSTOMER, {"quota": {"overage": 0}}),
            ("PUT", CUSTOMER + "-2", {"quota": PLAN["quota"]}),
            ("POST", "/v1/ledger:upgrade", {"format": 7}),
        ):
            refusal = self.asker.ask(*change, (409,), node=voter).json
            self.assertEqual(refusal["rule"], "upgrade_unfinished")
        self.restart(edge, TODAY)
        self.wait_for_format(6)
        eventually(lambda: self.asker.ask(*create, (201, 409)).status == 201, SECONDS)
        self.wait_for_format(7)
        self.asker.ask("PATCH", CUSTOMER, {"plan": "pro"})
        self.cluster.wait_until_applied()
        for cost, code in ((88, "valid"), (1, "quota_exceeded")):
            asked = {"token": key.token, "cost": cost}
            verdict = self.guest.ask("POST", "/v1/verify", asked, node=edge).json
            quota = verdict["account"]["quota"]
            self.assertEqual((verdict["code"], quota["overageUsed"]), (code, 80))
        edge.stop()
        edge.run("audit", "verify", "--data", edge.data, "--derived")
        refused = run_program(*edge.command("127.0.0.1:0"), binary=RELEASE.binary)
        self.assertEqual(refused.returncode, INTEGRITY, refused)
        self.assertIn("it has format 7, but this version reads only up to 6", refused.stderr)


class BesideALightEdge(EdgeCase):
    def test_an_old_edge_holds_the_format_back(self) -> None:
        home = self.workspace()
        plans = f"/v1/workspaces/{home}/plans"
        edge = AgedLightEdge(self.server, self.group(home))
        self.edges.append(edge)
        edge.program = RELEASE
        edge.start()
        self.assertEqual(self.problem(self.root.post(plans, PLAN), 409)["rule"], "edge_too_old")
        edge.stop()
        self.assertEqual(self.root.post(plans, PLAN).header("X-Ledger-Format-Moved"), "7")

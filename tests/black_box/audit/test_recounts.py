"""A recount in lists of events, the past, proofs and reports, and after retention removes it."""

from harness.cases import MovedClockCase, rfc3339
from harness.moved_clock import DAY, HOUR
from harness.program import eventually
from retention import aged_ledger as aged

from audit.auditor import run_script
from audit.paged_proof import verifier_key
from audit.reports import ReportCase

RECOUNT = "QuotaRecounted"


class Recounts(ReportCase, MovedClockCase):
    def setUp(self) -> None:
        super().setUp()
        home = self.workspace()
        self.customer = f"/v1/workspaces/{home}/customers/ada"
        self.recounts = f"/v1/events?type={RECOUNT}&workspace={home}"
        daily = {"quota": {"limit": 10, "window": "day"}}
        self.payer = self.expect(self.root.put(self.customer, daily), 201)["id"]
        self.act(self.payer, "credit", {"units": 50})
        self.act(self.payer, "charge", {"cost": 30})
        self.clock.move(DAY)
        self.act(self.payer, "charge", {"cost": 4})
        self.expect(self.root.patch(self.customer, {"quota": {"limit": 100, "window": "month"}}))
        (self.recount,) = self.expect(self.root.get(self.recounts))["items"]

    def remaining(self, query: str = "") -> int:
        customer = self.expect(self.root.get(self.customer + query))
        return int(customer["limits"]["quota"]["remaining"])

    def test_the_past_and_the_proofs_have_it(self) -> None:
        stated = {"keyId": self.payer, "spent": 14, "credits": 30, "debt": 0, "creditsSpent": 20}
        self.assertLessEqual(stated.items(), self.recount["data"].items())
        self.act(self.payer, "charge", {"cost": 1})
        changed = self.document(self.payer)["seq"]
        moments = changed - 1, changed, self.recount["seq"]
        self.assertEqual([self.remaining(f"?asOf={seq}") for seq in moments], [36, 116, 116])

        items = self.items("key", self.payer)
        self.assertEqual([item["proved"] for item in items if item["type"] == RECOUNT], [True])
        proof = self.server.directory / "proof"
        self.cli("audit", "prove", self.payer, "--to", proof)
        self.assertRegex(proof.read_text(), r'"leases": ?\[\s*\{')
        result = run_script("--key", verifier_key(self.server), proof)
        self.assertEqual(result.returncode, 0, result.stderr)

    def test_its_balance_outlasts_its_removal_and_a_rebuild(self) -> None:
        def has_todays_summary() -> bool:
            return bool(aged.summary_day(self.root) == rfc3339(self.clock.now())[:10])

        aged.begin(self.root)
        for step in DAY, DAY, 2 * HOUR:  # nothing is removed for an hour after a summary
            eventually(has_todays_summary, 30, "a summary")
            self.clock.move(step)
        eventually(lambda: aged.is_removed(self.root, self.recount["seq"]), 30, "the removal")
        self.assertEqual(self.expect(self.root.get(self.recounts))["items"], [])
        self.server.arguments.append("--rebuild")
        self.restart()
        self.assertEqual(self.remaining(), 116)

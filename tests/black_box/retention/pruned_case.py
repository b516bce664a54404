"""A ledger from which a retention rule has removed old checks, two days after they were made."""

from audit.auditor import AuditCase
from harness.cases import MovedClockCase
from harness.moved_clock import HOUR
from harness.program import eventually, run_program


class PrunedCase(AuditCase, MovedClockCase):
    """`archive` is an export from before the removal; the key `checked` had five checks then."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.checked = case.key(cls.home)
        for _ in range(5):
            case.verify(cls.checked.token)
        case.used(cls.checked.id, {"valid": 5})
        # Only whole bundles of 256 events are removed.
        items = [
            {
                "digest": f"sha256:{i:064x}",
                "name": f"later {i}",
                "environment": "live",
                "scopes": [],
            }
            for i in range(1000, 1300)
        ]
        case.expect(cls.root.post(f"/v1/workspaces/{cls.home}/keys:import", {"items": items}), 201)
        case.expect(cls.root.put("/v1/ledger/retention", {"details": "1d"}))
        eventually(lambda: case.retention()["summary"], 20, "a summary")
        # The few events that come before the clock moves on are in the archive's last bundle.
        while int(cls.root.get("/v1/me").header("X-Ledger-Seq")) % 256 > 200:
            case.key(cls.home)
        cls.server.restart()
        cls.connect()
        cls.archive = cls.server.directory / "archive"
        case.export(cls.archive)
        case.wait_for_removal()

    def retention(self):
        return self.expect(self.root.get("/v1/ledger/retention"))

    def wait_for_removal(self):
        """Nothing is removed for an hour after a summary, or for a week after a jump of 2 days."""
        summary = self.retention()["summary"]
        for hours in (47, *[2] * 5):
            self.server.stop()
            self.clock.move(hours * HOUR)
            self.server.start()
            self.connect()

            def settled(before=summary):
                rule = self.retention()
                return (rule["removed"]["details"] or rule["summary"] != before) and rule

            rule = eventually(settled, 20, "a removal or another summary")
            if rule["removed"]["details"]:
                return
            summary = rule["summary"]
        self.fail("nothing was removed")

    def export(self, to, *more, status=0, data=None):
        result = run_program(
            *("audit", "export", "--data", data or self.data, "--format", "tiles", "--to", to),
            *more,
        )
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result

"""Retention removes checks whose index is still in memory, as it stays on a nearly full disk."""

import tempfile

from harness.faulty_host import Host
from harness.program import eventually
from harness.terminal import TerminalCase

from retention import aged_ledger as aged


class UnindexedChecks(TerminalCase):
    @classmethod
    def prepare_server(cls):
        cls.host = Host(cls.enterClassContext(tempfile.TemporaryDirectory()))
        aged.move_to_noon(cls.host)
        cls.server.environment = cls.host.environment

    def test_histories_and_proofs_leave_out_the_removed_checks(self):
        # A few checks are indexed after a minute of real time, so no full disk is needed.
        key_id = aged.begin(self.root)[0]
        body = {"token": aged.token("used", 0), "durable": True}
        checked = self.root.post("/v1/verify", body).seq
        aged.import_keys(self.root, "later", aged.BUNDLE)
        for _ in range(2):
            self.host.step_clock(24 * aged.HOUR)
            eventually(
                lambda: aged.summary_day(self.root) == aged.today(self.host), 30, "a summary"
            )
        self.host.step_clock(2 * aged.HOUR)
        eventually(lambda: aged.is_removed(self.root, checked), 30, "the removal")

        path = f"/v1/keys/{key_id}/events?uses=true"
        eventually(lambda: self.root.get(f"{path}&proof=true").status == 200, 10, "a proof")
        proof = self.server.directory / "proof.json"
        proof.write_bytes(self.root.get(f"{path}&proof=true").body)
        self.cli(
            "audit",
            "verify",
            "--file",
            proof,
            "--key",
            self.root.get("/v1/ledger/key").body.decode().strip(),
        )
        for order in ("oldest", "newest"):
            events = self.expect(self.root.get(f"{path}&order={order}&limit=1"))["items"]
            self.assertEqual([event["type"] for event in events], ["KeyCreated"])

"""The leader, the metrics and `doctor` tell what a light edge really does."""

import contextlib
import time

from harness.light_edge import LightEdge
from harness.program import eventually, run_program

from edges.test_edge_leases import LeaseCase, outcome, wait_for

CAN_START = "keyledger_edge_can_start_from_disk"
TIME_LEFT = "keyledger_edge_stale_left_seconds"


def counts(edge: LightEdge) -> list[float]:
    return [edge.metric(f"keyledger_checks_{k}_total") for k in ("refused", "declined", "stale")]


class CutOff(LeaseCase):
    arguments = ("--edges-forget-after", "2s")

    def test_an_edge_stays_listed_while_it_answers_and_counts_what_it_does(self) -> None:
        self.begin(onStale="serve", staleFor="1h")
        exact = self.key(self.slug, quota={"limit": 1000})
        wait_for(self.far, exact, "valid")
        other_group = self.group(self.workspace())
        other = self.edge(other_group)
        self.wire.cut()
        self.wait_for_state("silent")
        self.far.wait_until_stale()
        stale_since = time.monotonic()

        other.kill()
        eventually(
            lambda: other_group.id not in self.root.get("/v1/edges").body.decode(),
            45,
            "the end of an edge that fell silent later",
        )
        self.assertEqual(self.listed()["state"], "silent")
        at_most = 3600 - (time.monotonic() - stale_since)
        left = self.far.metric(TIME_LEFT)
        self.assertLess(left, at_most)
        self.assertGreater(left, 3000)

        refused, declined, stale = counts(self.far)
        self.assertEqual(outcome(self.far, self.one_key), "valid")
        with contextlib.closing(self.far.client()) as client:
            current = {"X-Keyledger-Require": "current"}
            client.post("/v1/verify", {"token": self.one_key.token}, headers=current)
            client.post("/v1/verify:batch", {"checks": [{"token": exact.token}] * 2})
            self.assertEqual(client.get("/readyz?require=current").status, 503)
        self.assertEqual(counts(self.far), [refused + 2, declined + 1, stale + 1])

    def test_a_voter_counts_a_check_that_waits_and_is_refused(self) -> None:
        key, unreachable = self.key(self.workspace()), {"X-Ledger-At-Least": "1000000"}
        answer = self.root.post("/v1/verify", {"token": key.token}, headers=unreachable)
        self.assertEqual(answer.status, 503)
        page = self.root.get("/metrics").body.decode()
        self.assertIn("\nkeyledger_checks_refused_total 1\n", page)
        self.assertIn("\nkeyledger_checks_late_total 1\n", page)


class Rotations(LeaseCase):
    def rotate(self) -> str:
        return str(
            self.expect(self.root.post(f"/v1/edge-groups/{self.fleet.id}:rotate", {}))["token"]
        )

    def wait_until_startable(self, value: int) -> None:
        eventually(lambda: self.far.metric(CAN_START) == value, 20, f"{CAN_START} {value}")

    def test_an_edge_that_distrusts_the_signing_key_is_not_current(self) -> None:
        self.begin()
        self.server.stop()
        rotated = run_program("audit", "rotate-key", "--data", self.server.data, "--overlap", "0s")
        self.assertEqual(rotated.returncode, 0, rotated)
        self.server.start()
        self.connect()
        self.wait_for_state("slow")
        self.assertEqual(outcome(self.far, self.one_key), "stale")
        caller = {"KEYLEDGER_URL": self.wire.url, "KEYLEDGER_TOKEN": self.server.root_token}

        def said(*words: str) -> str:
            return str(run_program(*words, environment=caller).stdout)

        eventually(lambda: "slow, renewals fail" in said("edges", "list", "-o", "table"), 45)
        eventually(lambda: "renewals of leases fail" in said("doctor"), 45)

    def test_a_replaced_token_file_needs_no_signal_and_a_wrong_one_shows(self) -> None:
        self.begin(onStale="serve", staleFor="1h")
        self.wait_until_startable(1)
        self.far.token_file.write_text(self.group(self.slug).token)
        self.wait_until_startable(0)
        doctor = run_program("doctor", "--url", f"http://127.0.0.1:{self.far.port}").stdout
        self.assertRegex(doctor, "warn.*can't start without a voter")
        self.assertNotIn("upstream_token_replaced", self.far.log_tail())

        self.far.token_file.write_text(self.rotate())
        self.wait_until_startable(1)
        eventually(lambda: "upstream_token_replaced" in self.far.log_tail(), 20, "the new token")
        self.wire.cut()
        self.far.crash()
        self.assertEqual(outcome(self.far, self.one_key), "valid")

    def test_an_edge_starts_in_an_outage_with_a_token_that_it_never_used(self) -> None:
        self.begin(onStale="serve", staleFor="1h")
        token, note = self.rotate(), self.far.data / "feed.token"
        eventually(note.exists, 20, "the new token's fingerprint")
        self.wire.cut()
        self.far.kill()
        self.far.token_file.write_text(self.group(self.slug).token)
        self.far.spawn()
        eventually(lambda: "another edge group" in self.far.log_tail(), 20, "a refused feed")
        self.far.kill()

        self.far.token_file.write_text(token)
        self.far.start()
        self.assertEqual(outcome(self.far, self.one_key), "valid")
        self.wire.mend()
        eventually(lambda: not note.exists(), 45, "the removal of the fingerprint")

"""A disk that doesn't answer: the node says so, bounds what waits, and breaks no promise.

The server counts 10 and 15 seconds in real time, so each long freeze serves many assertions.
"""

import concurrent.futures
import contextlib
import secrets
import time
import unittest

from harness.batches import ask_batch
from harness.cases import Key, LedgerCase
from harness.client import Answer
from harness.cluster import HostedCluster, patient, quick_election, settled
from harness.cluster_cases import ClusterCase
from harness.faulty_host import Host
from harness.light_edge import EdgeCase, short_leases
from harness.metrics import metric
from harness.program import Server, eventually, run_program

STALLED_SECONDS = 10
STALE_SECONDS = 15
TICK_SECONDS = 0.5  # allows for the server's coarser measure of these times
OLDEST_WRITE = "keyledger_oldest_write_seconds"
CHECKS_WAITING = "keyledger_checks_waiting"


def get(server: Server, path: str) -> Answer:
    with contextlib.closing(server.client()) as client:
        return client.get(path)


def gauge(server: Server, name: str) -> float:
    with contextlib.closing(server.client()) as client:
        return metric(client, name)


def check(server: Server, key: Key) -> Answer:
    with contextlib.closing(server.client()) as client:
        return client.post("/v1/verify", {"token": key.token})


def change(server: Server, path: str, body: dict) -> Answer:
    with contextlib.closing(server.client(server.root_token)) as root:
        return root.post(path, body)


def outcome(answer: Answer) -> tuple[int, str | None]:
    return answer.status, answer.json.get("code")


def result_of(future: concurrent.futures.Future, seconds: float, what: str):
    eventually(future.done, seconds, what)
    return future.result()


def has_logged(server: Server, event: str) -> bool:
    return f" {event}" in server.log_path.read_text()


@contextlib.contextmanager
def frozen(host: Host):
    """Gives threads for the requests that wait. They have all ended after the block."""
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        host.frozen_disk()
        try:
            yield pool
        finally:
            host.heal()


class StallCase(unittest.TestCase):
    def assert_doctor_blames_the_disk(self, server: Server) -> None:
        url, token = f"http://{server.host}:{server.port}", {"KEYLEDGER_TOKEN": server.root_token}
        result = run_program("doctor", "--url", url, environment=token)
        self.assertNotEqual(result.returncode, 0, result.stdout)
        self.assertRegex(result.stdout, r"(?m)^fail .*\bdisk\b")
        self.assertNotRegex(result.stdout, r"\bstart the (other )?nodes")

    def assert_never_valid_until_revoked(self, key: Key, *servers: Server) -> None:
        def is_revoked() -> bool:
            outcomes = {outcome(check(server, key)) for server in servers}
            self.assertLessEqual(outcomes, {(503, "stale"), (200, "revoked")})
            return outcomes == {(200, "revoked")}

        eventually(is_revoked, 20, "the revocation")

    def assert_recovered(self, server: Server) -> None:
        eventually(lambda: has_logged(server, "disk_recovered"), 10, "disk_recovered in the log")
        eventually(lambda: gauge(server, OLDEST_WRITE) == 0, 10, "no unfinished write")
        eventually(lambda: get(server, "/readyz").body == b"ready\n", 10, "a ready node")
        self.assertEqual(get(server, "/readyz?verbose=true").json["checks"]["disk"], "ok")


class HostedServerCase(LedgerCase):
    @classmethod
    def prepare_server(cls) -> None:
        cls.host = Host(cls.server.directory)
        cls.server.environment = cls.host.environment


class SingleServer(StallCase, HostedServerCase, EdgeCase):
    election = short_leases("it waits until an edge loses its lease")

    def assert_stall_is_named(self) -> None:
        with self.subTest("the log"):
            eventually(
                lambda: has_logged(self.server, "disk_stalled"), 3, "disk_stalled in the log"
            )
            self.assertFalse(has_logged(self.server, "disk_recovered"))
        with self.subTest("the gauge"):
            self.assertGreater(gauge(self.server, OLDEST_WRITE), STALLED_SECONDS - TICK_SECONDS)
        with self.subTest("readiness"):
            ready = get(self.server, "/readyz")
            self.assertEqual((ready.status, ready.body), (200, b"ready (disk stalled)\n"))
            checks = self.expect(get(self.server, "/readyz?verbose=true"))["checks"]
            self.assertEqual(checks["disk"], "stalled")
            self.assertGreater(checks["oldestWriteSeconds"], STALLED_SECONDS - 1)
        with self.subTest("doctor"):
            self.assert_doctor_blames_the_disk(self.server)

    def test_it_names_the_stall_and_answers_until_a_revocation_has_waited_too_long(self) -> None:
        strict, lenient = self.workspace(), self.workspace(onStale="serve")
        kept, doomed, served = self.key(strict), self.key(strict), self.key(lenient)
        edge = self.edge(self.group(strict))
        with self.subTest("an idle disk"):
            eventually(lambda: gauge(self.server, OLDEST_WRITE) == 0, 10, "no unfinished write")

        def is_stale(server: Server) -> bool:
            found = outcome(check(server, kept))
            self.assertIn(found, ((200, "valid"), (503, "stale")))
            return found == (503, "stale")

        began = time.monotonic()
        with frozen(self.host) as pool:
            body = {"name": "late", "environment": "live", "scopes": []}
            creation = pool.submit(change, self.server, f"/v1/workspaces/{strict}/keys", body)
            with self.subTest("a waiting creation"):
                answer = result_of(creation, STALLED_SECONDS + 3, "an answer to the creation")
                self.problem(answer, 503, "outcome_unknown")
                self.assertGreater(time.monotonic() - began, STALLED_SECONDS - TICK_SECONDS)

            revoked_at = time.monotonic()
            revocation = pool.submit(change, self.server, f"/v1/keys/{doomed.id}:revoke", {})
            self.assert_stall_is_named()
            # The repeat is overdue too when the disk returns, and then has nothing left to do.
            pool.submit(change, self.server, f"/v1/keys/{doomed.id}:revoke", {})

            # By then the creation has waited for more than 15 s, and the revocation hasn't.
            time.sleep(max(0, began + STALE_SECONDS + 3 - time.monotonic()))
            with self.subTest("a creation makes no node stale"):
                with contextlib.closing(patient(edge)) as client:
                    self.assertEqual(self.code(kept.token, client=client), "valid")
                self.assertFalse(is_stale(self.server))

            eventually(lambda: is_stale(self.server), STALE_SECONDS, "a stale server")
            self.assertGreater(time.monotonic() - revoked_at, STALE_SECONDS - TICK_SECONDS)
            answer = result_of(revocation, 5, "an answer to the revocation")
            self.problem(answer, 503, "outcome_unknown")
            self.problem(check(self.server, doomed), 503, "stale")
            answer = check(self.server, served)
            self.assertEqual(outcome(answer), (200, "valid"))
            self.assertIsNotNone(answer.header("X-Ledger-Stale"))

            def names_the_disk() -> bool:
                readiness = self.expect(get(self.server, "/readyz?verbose=true"), 503)
                return bool(readiness["reason"] == "disk_stalled")

            # The reason comes from the node's last published status.
            eventually(names_the_disk, 2, "the stalled disk as the reason")
            eventually(lambda: is_stale(edge), 10, "a stale edge")

        self.assert_never_valid_until_revoked(doomed, self.server, edge)
        self.assert_recovered(self.server)
        self.assertEqual(self.code(kept.token), "valid")
        self.assertIsNone(check(self.server, served).header("X-Ledger-Stale"))


class ThreeVoters(StallCase, ClusterCase):
    @classmethod
    def setUpClass(cls) -> None:
        flags = quick_election("it waits until a frozen leader is replaced")
        cls.cluster = HostedCluster(cls.voters, arguments=flags)
        cls.addClassCleanup(cls.cluster.close)

    def test_a_frozen_leader_is_replaced_and_catches_up_later(self) -> None:
        home = self.workspace(self.cluster.wait_for_leader())
        kept, doomed = (self.key(self.cluster.wait_for_leader(), home) for _ in range(2))
        self.cluster.wait_until_applied()
        leader = self.cluster.wait_for_leader()
        others = [node for node in self.cluster.nodes if node is not leader]

        def has_new_leader() -> bool:
            leads = [gauge(node, "keyledger_cluster_leader") for node in others]
            return 1 in leads

        with frozen(leader.host_below):
            self.key(others[0], home)  # gives the leader a write that it can't finish
            eventually(has_new_leader, STALE_SECONDS + 15, "another leader")
            eventually(lambda: outcome(check(leader, kept)) == (503, "stale"), 20, "a stale node")
            late = self.key(others[0], home)
            path, headers = (
                f"/v1/keys/{doomed.id}:revoke",
                {"Idempotency-Key": secrets.token_hex(8)},
            )
            self.expect(settled(lambda: others[1].root().post(path, {}, headers=headers)))
            self.assertEqual(outcome(check(leader, doomed)), (503, "stale"))
            self.assertEqual([self.code(node, doomed.token) for node in others], ["revoked"] * 2)
            with self.subTest("the stall is named"):
                self.assertTrue(has_logged(leader, "disk_stalled"), "disk_stalled in the log")
                readiness = self.expect(get(leader, "/readyz?verbose=true"), 503)
                self.assertEqual(readiness["checks"]["disk"], "stalled", readiness)
            with self.subTest("doctor"):
                self.assert_doctor_blames_the_disk(leader)

        self.assert_never_valid_until_revoked(doomed, leader)
        self.cluster.wait_until_applied()
        self.assertEqual(self.code(leader, late.token), "valid")
        self.assert_recovered(leader)


class WaitingChecks(HostedServerCase):
    QUEUE_MAX, BATCH_MAX, QUOTA = 300, 256, 10_000
    arguments = ("--limits-queue-max", str(QUEUE_MAX))

    def setUp(self) -> None:
        home = self.workspace()
        self.exact = self.key(home, quota={"limit": self.QUOTA, "window": None})
        self.plain, self.doomed = self.key(home), self.key(home)
        self.admitted: list[concurrent.futures.Future] = []
        self.waiting = 0

    def batch(self, *keys: Key) -> list[Answer]:
        with contextlib.closing(self.server.client()) as client:
            return ask_batch(client, [{"token": key.token} for key in keys])

    def admit(self, pool: concurrent.futures.Executor, count: int) -> None:
        """Sends one exact check by itself, or several as a batch, and sees them all wait."""
        if count == 1:
            self.admitted.append(pool.submit(lambda: [check(self.server, self.exact)]))
        else:
            self.admitted.append(pool.submit(self.batch, *[self.exact] * count))
        self.waiting += count
        what = f"{self.waiting} waiting checks"
        eventually(lambda: gauge(self.server, CHECKS_WAITING) == self.waiting, 5, what)

    def assert_full(self, pool: concurrent.futures.Executor) -> None:
        refused, valid = (503, "unavailable"), (200, "valid")
        single = result_of(pool.submit(check, self.server, self.exact), 3, "a refusal at once")
        self.assertEqual(outcome(single), refused)
        mixed = pool.submit(self.batch, self.exact, self.plain, self.exact)
        answers = result_of(mixed, 3, "a batch's refusals at once")
        self.assertEqual(list(map(outcome, answers)), [refused, valid, refused])
        self.assertEqual(self.code(self.plain.token), "valid")
        self.assertEqual(gauge(self.server, CHECKS_WAITING), self.waiting)

    def assert_only_admitted_checks_are_charged(self) -> None:
        outcomes = [outcome(answer) for future in self.admitted for answer in future.result()]
        self.assertEqual(outcomes, [(200, "valid")] * self.waiting)
        eventually(lambda: gauge(self.server, CHECKS_WAITING) == 0, 5, "no waiting check")
        self.assertEqual(self.code(self.exact.token), "valid")
        remaining = self.document(self.exact.id)["quota"]["remaining"]
        self.assertEqual(remaining, self.QUOTA - self.waiting - 1)

    def test_checks_wait_up_to_the_limit_and_further_ones_are_refused_at_once(self) -> None:
        with frozen(self.host) as pool:
            for count in (1, self.BATCH_MAX, self.QUEUE_MAX - self.BATCH_MAX - 2, 1):
                self.admit(pool, count)
            self.assert_full(pool)
        self.assert_only_admitted_checks_are_charged()

    def test_a_batch_is_admitted_whole_while_there_is_any_room(self) -> None:
        with frozen(self.host) as pool:
            for count in (self.BATCH_MAX, self.QUEUE_MAX - self.BATCH_MAX - 1, self.BATCH_MAX):
                self.admit(pool, count)
            self.assert_full(pool)
        self.assert_only_admitted_checks_are_charged()

    def test_waiting_checks_leave_room_for_a_revocation(self) -> None:
        with frozen(self.host) as pool:
            for count in (self.BATCH_MAX, self.BATCH_MAX):
                self.admit(pool, count)
            revocation = pool.submit(change, self.server, f"/v1/keys/{self.doomed.id}:revoke", {})
            answered, _ = concurrent.futures.wait([revocation], 1)  # a refusal comes at once
            self.assertEqual([future.result() for future in answered], [])
        self.expect(revocation.result())
        self.assertEqual(self.code(self.doomed.token), "revoked")
        self.assert_only_admitted_checks_are_charged()

"""One voter's syncs are slow, and all nodes go on answering the checks that need no disk."""

import collections
import concurrent.futures
import contextlib
import os
import secrets
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial

from harness.budget import budget
from harness.cases import Key
from harness.cluster import (
    QUICK_LEASE_SECONDS,
    QUICK_SECONDS,
    HostedCluster,
    Node,
    quick_election,
    settled,
)
from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, make_group
from harness.program import Server, eventually

ALL_DELAYS = (0.05, 0.3, 0.7, 1, 2, 5)
PAUSE_SECONDS = 0.2
PLENTY = 100_000_000
LIMITS: dict[str, dict[str, object]] = {
    "plain": {},
    "rate limit": {"rateLimit": {"limit": 100_000, "window": "1s"}},
    "overdraft": {"quota": {"limit": PLENTY, "window": None, "overdraft": PLENTY // 100}},
    "quota lease": {"quota": {"limit": PLENTY, "window": None, "lease": True}},
}


@contextlib.contextmanager
def repeating(*actions: Callable[[], object]) -> Iterator[None]:
    over = threading.Event()

    def repeat(action: Callable[[], object]) -> None:
        while not over.wait(PAUSE_SECONDS):
            action()

    with concurrent.futures.ThreadPoolExecutor(len(actions)) as pool:
        loops = [pool.submit(repeat, action) for action in actions]
        try:
            yield
        finally:
            over.set()
        for loop in loops:
            loop.result()


class MachineWatch:
    """Notices when the machine's own disk or processors stall, which slows all voters at once."""

    def __init__(self) -> None:
        self.last, self.has_stalled = time.monotonic(), False

    def sync(self) -> None:
        with tempfile.TemporaryFile(buffering=0) as file:
            file.write(b"x")
            os.fdatasync(file.fileno())
        before, self.last = self.last, time.monotonic()
        self.has_stalled |= self.last - before > PAUSE_SECONDS + QUICK_SECONDS / 2


def code_at(server: Server, key: Key) -> str:
    with contextlib.closing(server.client()) as client:
        return client.post("/v1/verify", {"token": key.token}).json["code"]


class SlowDiskCase(ClusterCase):
    @classmethod
    def setUpClass(cls) -> None:
        flags = quick_election("syncs must take longer than an election or a lease")
        cls.cluster = HostedCluster(cls.voters, arguments=flags)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self) -> None:
        self.cluster.wait_for_format(5)
        leader = self.cluster.wait_for_leader()
        self.home = self.workspace(leader)
        self.keys = {name: self.key(leader, self.home, **more) for name, more in LIMITS.items()}
        self.group = make_group(leader, self.home, [self.home])

    def revoke(self, node: Node, key: Key) -> None:
        headers = {"Idempotency-Key": secrets.token_hex(8)}
        path = f"/v1/keys/{key.id}:revoke"
        self.expect(settled(lambda: node.root().post(path, {}, headers=headers)))

    def wrong_answers(self, slow: Node, delay: float, edge: LightEdge) -> list[str]:
        others = [node for node in self.cluster.nodes if node is not slow]
        servers = {"slow voter": slow, "edge": edge}
        servers |= {f"healthy voter {number}": node for number, node in enumerate(others)}
        first, second = others or (slow, slow)
        doomed, wrong = self.key(first, self.home), []
        eventually(
            lambda: all(
                code_at(server, key) == "valid"
                for server in servers.values()
                for key in (*self.keys.values(), doomed)
            ),
            30,
            "valid checks at all nodes",
        )

        def check(place: str) -> None:
            for name, key in self.keys.items():
                if (code := code_at(servers[place], key)) != "valid":
                    wrong.append(f"{place}, {name}: {code}")

        checks = [partial(check, place) for place in servers]
        with repeating(lambda: self.key(second, self.home), *checks):
            slow.host_below.slow_disk(delay)
            try:
                # The fault outlasts every lease from before it, and then has a revocation.
                time.sleep(QUICK_LEASE_SECONDS + QUICK_SECONDS)
                self.revoke(first, doomed)
                for place, server in servers.items():
                    code = code_at(server, doomed)
                    self.assertNotEqual(code, "valid", f"a revoked key passed at the {place}")
                    if code != "revoked":
                        wrong.append(f"{place}, revoked key: {code}")
                time.sleep(budget(QUICK_SECONDS, QUICK_LEASE_SECONDS + delay))
            finally:
                slow.host_below.heal()
            # Otherwise the next round would begin with two slow voters, which are a majority.
            slow.host_below.wait_for_slow_syncs()
            self.cluster.wait_until_applied()
        return wrong

    def assert_harmless(self, choose: Callable[[], Node], delay: float) -> None:
        def is_conclusive() -> bool:
            eventually(lambda: self.cluster.has(self.voters), 30, "a whole cluster")
            slow = choose()
            slow_first = sorted(self.cluster.nodes, key=lambda node: node is not slow)
            with contextlib.closing(LightEdge(slow_first, self.group)) as edge:
                edge.start()
                machine = MachineWatch()
                with repeating(machine.sync):
                    wrong = self.wrong_answers(slow, delay, edge)
                edge.stop()
                if wrong and not machine.has_stalled:
                    self.fail(f"{dict(collections.Counter(wrong))}\n{edge.log_tail()}")
            return not wrong

        with self.subTest(seconds=delay):
            eventually(is_conclusive, 30, "a round without refusals or a stall of the machine")


class OnlyVoter(SlowDiskCase):
    voters = 1

    def test_it_renews_leases_during_its_slow_syncs(self) -> None:
        del self.keys["quota lease"]  # a reservation must be on a disk, and there is no other
        for delay in budget((2,), (0.05, 0.3, 1, 2)):
            self.assert_harmless(self.cluster.wait_for_leader, delay)


class ThreeVoters(SlowDiskCase):
    def test_a_voter_that_is_killed_in_a_slow_sync_returns_with_all_changes(self) -> None:
        for choose in (self.cluster.wait_for_leader, lambda: self.cluster.followers()[0]):
            slow = choose()
            other = next(node for node in self.cluster.nodes if node is not slow)
            self.addCleanup(slow.host_below.heal)
            slow.host_below.slow_disk(max(ALL_DELAYS))
            kept, doomed = self.key(other, self.home), self.key(other, self.home)
            self.revoke(other, doomed)
            slow.kill()
            slow.host_below.heal()
            slow.start()
            self.assertEqual(self.code(slow, doomed.token), "revoked")
            self.cluster.wait_until_applied()
            self.assertEqual(self.code(slow, kept.token), "valid")

    def test_a_slow_leader_causes_no_refusal_and_a_revocation_holds(self) -> None:
        for delay in budget((0.7, 5), ALL_DELAYS):
            self.assert_harmless(self.cluster.wait_for_leader, delay)

    def test_a_slow_follower_causes_no_refusal_and_a_revocation_holds(self) -> None:
        for delay in budget((5,), ALL_DELAYS):
            self.assert_harmless(lambda: self.cluster.followers()[0], delay)

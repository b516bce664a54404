"""Disks are slow, at one voter or at all, and checks that need no disk are still answered."""

import collections
import concurrent.futures
import contextlib
import dataclasses
import hashlib
import itertools
import os
import pathlib
import secrets
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial

from harness.batches import BATCH, batch_body
from harness.budget import budget
from harness.cases import Key
from harness.cluster import (
    QUICK_LEASE_SECONDS,
    QUICK_SECONDS,
    STRETCH,
    HostedCluster,
    Node,
    patient,
    quick_election,
    settled,
)
from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, make_group
from harness.metrics import metric
from harness.program import HarnessError, Server, eventually, run_program, within
from harness.recorded import wait_until_recorded

ALL_DELAYS = (0.05, 0.3, 0.7, 1, 2, 5)
PAUSE_SECONDS = 0.2
DEFAULT_ELECTION_SECONDS = 0.5 * STRETCH  # the server's own
# A voter rightly falls silent after 15 s of one unfinished write, so no fault lasts that long.
FAULT_SECONDS_MAX = 12
FAULT_SECONDS = budget(5, FAULT_SECONDS_MAX)
PLENTY = 100_000_000
LIMITS: dict[str, dict[str, object]] = {
    "plain": {},
    "rate limit": {"rateLimit": {"limit": 100_000, "window": "1s"}},
    "overdraft": {"quota": {"limit": PLENTY, "window": None, "overdraft": PLENTY // 100}},
    "quota lease": {"quota": {"limit": PLENTY, "window": None, "lease": True}},
}


@contextlib.contextmanager
def repeating(*actions: Callable[[], object], pause: float = PAUSE_SECONDS) -> Iterator[None]:
    over = threading.Event()

    def repeat(action: Callable[[], object]) -> None:
        while not over.wait(pause):
            action()

    with concurrent.futures.ThreadPoolExecutor(len(actions)) as pool:
        loops = [pool.submit(repeat, action) for action in actions]
        try:
            yield
        finally:
            over.set()
        for loop in loops:
            loop.result()


def raft_thread(node: Node) -> pathlib.Path:
    """The folder in /proc of the thread that sends and receives heartbeats."""
    for name in pathlib.Path(f"/proc/{node.child.process.pid}/task").glob("*/comm"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # a thread has just ended
            if name.read_text() == "ledger\n":
                return name.parent
    raise HarnessError(f"{node.address} has no thread named ledger")


def give_cores_to(node: Node) -> None:
    """Puts its threads ahead of other tests' programs, and keeps their order among themselves."""
    pid = node.child.process.pid
    ahead = os.getpriority(os.PRIO_PROCESS, pid) + 12
    for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(PermissionError, ProcessLookupError):
            nice = os.getpriority(os.PRIO_PROCESS, int(thread.name))
            os.setpriority(os.PRIO_PROCESS, int(thread.name), nice - ahead)


def seconds_without_core(thread: pathlib.Path) -> float:
    """For how long it was ready to run and didn't. A wait for a disk or a lock doesn't count."""
    return int((thread / "schedstat").read_text().split()[1]) / 1e9


class MachineWatch:
    """Notices when the machine's own disk or processors stall, or a voter gets no core.

    A voter's Raft thread has more work and a lower priority than this one, so it can starve alone.
    """

    def __init__(self, election_seconds: float, nodes: list[Node]) -> None:
        self.longest_gap = PAUSE_SECONDS + election_seconds / 2
        self.threads = list(map(raft_thread, nodes))
        # The readings of the last election timeout, or a little less.
        readings = int(election_seconds / PAUSE_SECONDS) + 1
        self.waits = collections.deque([list(map(seconds_without_core, self.threads))], readings)
        self.longest_wait = 0.7 * election_seconds
        self.last, self.has_stalled = time.monotonic(), False

    def sync(self) -> None:
        with tempfile.TemporaryFile(buffering=0) as file:
            file.write(b"x")
            os.fdatasync(file.fileno())
        before, self.last = self.last, time.monotonic()
        self.has_stalled |= self.last - before > self.longest_gap
        self.waits.append(list(map(seconds_without_core, self.threads)))
        for oldest, newest in zip(self.waits[0], self.waits[-1], strict=True):
            self.has_stalled |= newest - oldest > self.longest_wait


def code_at(server: Server, key: Key) -> str:
    with contextlib.closing(server.client()) as client:
        return client.post("/v1/verify", {"token": key.token}).json["code"]


def term_at(node: Node) -> int:
    """From the metrics, which need no leader."""
    with contextlib.closing(node.client()) as client:
        return int(metric(client, "keyledger_cluster_term"))


def write_ahead_files(node: Node) -> set[str]:
    return {path.name for path in (node.data / "ledger").glob("*.log")}


@dataclasses.dataclass
class Tally:
    """The checks that one voter was sent."""

    sent: int = 0
    refused: int = 0
    slowest_seconds: float = 0

    def check(self, node: Node, key: Key, expected: str) -> str:
        began = time.monotonic()
        code = code_at(node, key)
        self.sent += 1
        self.refused += code != expected
        self.slowest_seconds = max(self.slowest_seconds, time.monotonic() - began)
        return code


class HostedCase(ClusterCase):
    election_seconds = QUICK_SECONDS

    @classmethod
    def setUpClass(cls) -> None:
        flags = quick_election(
            "syncs must take longer than an election or a lease", cls.election_seconds
        )
        cls.cluster = HostedCluster(cls.voters, arguments=flags)
        cls.addClassCleanup(cls.cluster.close)

    def revoke(self, node: Node, key: Key) -> None:
        headers = {"Idempotency-Key": secrets.token_hex(8)}
        path = f"/v1/keys/{key.id}:revoke"
        self.expect(settled(lambda: node.root().post(path, {}, headers=headers)))


class SlowDiskCase(HostedCase):
    """One voter is slow. Keys with each kind of local limit are checked, also at a light edge."""

    def setUp(self) -> None:
        leader = self.cluster.wait_for_leader()
        self.home = self.workspace(leader)
        self.keys = {name: self.key(leader, self.home, **more) for name, more in LIMITS.items()}
        self.group = make_group(leader, self.home, [self.home])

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
            self.cluster.wait_until_applied()
        return wrong

    def assert_harmless(self, choose: Callable[[], Node], delay: float) -> None:
        def is_conclusive() -> bool:
            eventually(lambda: self.cluster.has(self.voters), 30, "a whole cluster")
            slow = choose()
            slow_first = sorted(self.cluster.nodes, key=lambda node: node is not slow)
            with contextlib.closing(LightEdge(slow_first, self.group)) as edge:
                edge.start()
                machine = MachineWatch(QUICK_SECONDS, self.cluster.nodes)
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

    def test_doctor_names_slow_syncs_without_access_to_the_disk(self) -> None:
        node = self.cluster.wait_for_leader()
        self.addCleanup(node.host_below.heal)
        node.host_below.slow_disk(0.7)
        self.key(node, self.home)
        doctor = run_program("doctor", "--url", f"http://{node.address}")
        self.assertRegex(doctor.stdout, r"warn +disk, server +its latest sync took \d{3,} ms")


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
        for delay in budget((5,), ALL_DELAYS):
            self.assert_harmless(self.cluster.wait_for_leader, delay)

    def test_a_slow_follower_causes_no_refusal_and_a_revocation_holds(self) -> None:
        for delay in budget((5,), ALL_DELAYS):
            self.assert_harmless(lambda: self.cluster.followers()[0], delay)


def slow_syncs(seconds: float) -> Callable[[Node], None]:
    return lambda node: node.host_below.slow_disk(seconds)


def slow_writes(seconds: float) -> Callable[[Node], None]:
    return lambda node: node.host_below.slow_writes(seconds, node.data)


class ChecksWithoutLimits(HostedCase):
    """Each test prints a line with the figures of the voter that refused the most."""

    election_seconds = DEFAULT_ELECTION_SECONDS
    EVERYWHERE, LEADER, FOLLOWER = slice(0, 3), slice(0, 1), slice(1, 2)

    def setUp(self) -> None:
        self.home = self.workspace(self.cluster.wait_for_leader())

    def import_keys(self, node: Node) -> None:
        """Enough to fill a write buffer of 2 MiB, after which RocksDB starts a write-ahead file."""
        item = {"name": "imported", "environment": "live", "scopes": []}
        item["metadata"] = {"filler": secrets.token_hex(1250)}
        items = [item | {"digest": f"sha256:{secrets.token_hex(32)}"} for _ in range(1000)]
        with contextlib.closing(node.root()) as root:
            answer = root.post(f"/v1/workspaces/{self.home}/keys:import", {"items": items})
        self.assertIn(answer.status, (201, 503), answer)

    def leader_first(self) -> list[Node]:
        eventually(lambda: self.cluster.has(self.voters), 30, "a whole cluster")
        leader = self.cluster.wait_for_leader()
        return sorted(self.cluster.nodes, key=lambda node: node is not leader)

    @contextlib.contextmanager
    def spoiled(self, nodes: list[Node], fault: Callable[[Node], None]) -> Iterator[None]:
        try:
            for node in nodes:
                fault(node)
            yield
        finally:
            for node in nodes:
                node.host_below.heal()

    def run_round(
        self, fault: Callable[[Node], None], where: slice, imports: bool
    ) -> tuple[list[Tally], int]:
        """Returns each voter's checks, and the number of terms that passed."""
        nodes = self.leader_first()
        caller = nodes[-1]
        kept, doomed = self.key(caller, self.home), self.key(caller, self.home)
        self.cluster.wait_until_applied()
        term = max(map(term_at, nodes))
        files = {node: write_ahead_files(node) for node in nodes[where]}
        tallies = {node: Tally() for node in nodes}
        revoked = threading.Event()

        def check(node: Node) -> None:
            tallies[node].check(node, kept, "valid")
            if revoked.is_set():
                code = tallies[node].check(node, doomed, "revoked")
                self.assertNotEqual(code, "valid", "a revoked key passed")

        def revoke() -> None:
            self.revoke(caller, doomed)
            revoked.set()
            codes = [code_at(node, doomed) for node in nodes]
            self.assertNotIn("valid", codes, "a key passed just after its revocation")

        with contextlib.ExitStack() as stack:
            pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(1))
            stack.enter_context(repeating(lambda: self.key(caller, self.home)))
            if imports:
                stack.enter_context(repeating(partial(self.import_keys, caller), pause=1))
            stack.enter_context(repeating(*(partial(check, node) for node in nodes), pause=0.1))
            with self.spoiled(nodes[where], fault):
                revocation = pool.submit(revoke)
                time.sleep(FAULT_SECONDS)
                concurrent.futures.wait([revocation], FAULT_SECONDS_MAX - FAULT_SECONDS)
        revocation.result()
        self.cluster.wait_until_applied()
        self.assertEqual([self.code(node, doomed.token) for node in nodes], ["revoked"] * 3)
        if imports and not any(tally.refused for tally in tallies.values()):
            for node, before in files.items():
                eventually(lambda n=node, b=before: write_ahead_files(n) - b, 10, "a new log file")
        return list(tallies.values()), max(map(term_at, nodes)) - term

    def assert_harmless(
        self, name: str, fault: Callable[[Node], None], where: slice, imports: bool = False
    ) -> None:
        def is_conclusive() -> bool:
            machine = MachineWatch(self.election_seconds, self.cluster.nodes)
            with repeating(machine.sync):
                tallies, terms = self.run_round(fault, where, imports)
            worst = max(tallies, key=lambda one: (one.refused / one.sent, one.slowest_seconds))
            line = (
                f"{name}: {worst.refused} of {worst.sent} checks refused"
                f" ({100 * worst.refused / worst.sent:.0f} %),"
                f" slowest {worst.slowest_seconds:.2f} s, {terms} new terms"
            )
            print(f"\n{line}{'; the machine stalled' * machine.has_stalled}", flush=True)
            is_harmless = not worst.refused and not terms
            self.assertTrue(is_harmless or machine.has_stalled, line)
            return is_harmless

        eventually(is_conclusive, 30, "a round without refusals or a stall of the machine")

    def test_none_is_refused_with_slow_syncs_everywhere(self) -> None:
        self.assert_harmless("2 s syncs everywhere", slow_syncs(2), self.EVERYWHERE)

    def test_none_is_refused_during_imports_with_slow_syncs_everywhere(self) -> None:
        name = "700 ms syncs everywhere, with imports"
        self.assert_harmless(name, slow_syncs(0.7), self.EVERYWHERE, imports=True)

    def test_none_is_refused_during_imports_with_slow_syncs_at_the_leader(self) -> None:
        name = "700 ms syncs at the leader, with imports"
        self.assert_harmless(name, slow_syncs(0.7), self.LEADER, imports=True)

    def test_none_is_refused_during_imports_with_slow_syncs_at_a_follower(self) -> None:
        name = "700 ms syncs at one follower, with imports"
        self.assert_harmless(name, slow_syncs(0.7), self.FOLLOWER, imports=True)

    def test_none_is_refused_while_writes_block_at_the_leader(self) -> None:
        self.assert_harmless("the leader's writes block for 3 s", slow_writes(3), self.LEADER)

    def test_none_is_refused_while_writes_block_at_a_follower(self) -> None:
        self.assert_harmless("a follower's writes block for 3 s", slow_writes(3), self.FOLLOWER)


class ManyUses(HostedCase):
    """A node indexes its uses as soon as it has `INDEXED_AT_ONCE`."""

    election_seconds = DEFAULT_ELECTION_SECONDS
    INDEXED_AT_ONCE, KEYS, BATCH_SIZE = 524_288, 32_000, 160
    INDEXING_SECONDS = 20  # with syncs of 400 ms

    def setUp(self) -> None:
        self.leader = self.cluster.wait_for_leader()
        home = self.workspace(self.leader)
        self.plain = self.key(self.leader, home)
        tokens = [secrets.token_hex(16) for _ in range(self.KEYS)]
        item = {"name": "imported", "environment": "live", "scopes": []}
        ids = []
        for some in itertools.batched(tokens, 4000, strict=True):
            digests = (hashlib.sha256(token.encode()).hexdigest() for token in some)
            send = partial(
                self.leader.root().post,
                f"/v1/workspaces/{home}/keys:import",
                {"items": [item | {"digest": f"sha256:{digest}"} for digest in digests]},
                headers={"Idempotency-Key": secrets.token_hex(8)},
            )
            ids += [key["id"] for key in self.expect(settled(send), 201)["items"]]
        self.edited = ids[len(ids) // 2]  # so that its rows lie among those that are indexed
        self.batches = [
            batch_body({"token": token} for token in some)
            for some in itertools.batched(tokens, self.BATCH_SIZE, strict=True)
        ]

    def use_all(self) -> None:
        with contextlib.closing(patient(self.leader)) as client:
            for batch in self.batches:
                self.assertEqual(client.post(BATCH, batch).status, 200)

    def edit(self) -> None:
        with contextlib.closing(self.leader.root()) as root:
            root.patch(f"/v1/keys/{self.edited}", {"name": secrets.token_hex(4)})

    def is_conclusive(self) -> bool:
        for _ in range(self.INDEXED_AT_ONCE // self.KEYS):
            self.use_all()
            wait_until_recorded(self.leader)  # or the next checks would share these rows
        slow, tally = self.cluster.followers()[0], Tally()
        self.cluster.wait_until_applied()
        # Commits wait while a slice is written, so an indexer without a core would stall them too.
        give_cores_to(slow)
        machine = MachineWatch(self.election_seconds, self.cluster.nodes)
        check = partial(tally.check, slow, self.plain, "valid")
        with repeating(machine.sync), repeating(self.edit, pause=1), repeating(check, pause=0.1):
            slow.host_below.slow_disk(0.4)
            try:
                self.use_all()
                time.sleep(self.INDEXING_SECONDS)
            finally:
                slow.host_below.heal()
        self.assertTrue(not tally.refused or machine.has_stalled, tally)
        return not tally.refused

    def test_a_follower_refuses_no_check_while_it_indexes_them_on_a_slow_disk(self) -> None:
        eventually(self.is_conclusive, 120, "a round without refusals or a stall of the machine")


class DeadLeader(HostedCase):
    election_seconds = DEFAULT_ELECTION_SECONDS
    TERMS_MAX = 8

    def test_voters_whose_syncs_outlast_the_timeout_elect_another_in_few_terms(self) -> None:
        leader = self.cluster.wait_for_leader()
        key = self.key(leader, self.workspace(leader))
        self.cluster.wait_until_applied()
        others = [node for node in self.cluster.nodes if node is not leader]
        term = max(map(term_at, others))
        for node in self.cluster.nodes:
            node.host_below.slow_disk(0.6 * STRETCH)
        leader.kill()
        began = time.monotonic()
        try:
            with within(30 * STRETCH, "a change after the leader's death"):
                self.revoke(others[0], key)
        finally:
            seconds, terms = time.monotonic() - began, max(map(term_at, others)) - term
            print(f"\n600 ms syncs, dead leader: {terms} terms in {seconds:.1f} s", flush=True)
        self.assertLessEqual(terms, self.TERMS_MAX)

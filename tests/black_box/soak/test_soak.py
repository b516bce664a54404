"""Every feature at once, on three nodes that crash, join and are restored while days pass."""

import concurrent.futures
import contextlib
import pathlib
import random
import tempfile
import threading
import unittest
from collections.abc import Callable, Iterator

from harness.budget import SEED, budget
from harness.moved_clock import HOUR

from soak import faults
from soak.feature import Feature
from soak.features.agreement import Agreement
from soak.features.billing import Anchors, Exports, Refunds
from soak.features.customers import Plans, SuspendedAccounts
from soak.features.derived import DerivedTokens
from soak.features.edges import LightEdges
from soak.features.erasures import Erasures
from soak.features.imports import Imports
from soak.features.keys import KeyLife
from soak.features.limits import Accounts, Charges, Leases
from soak.features.people import People, Reviews, Workloads
from soak.features.portal import Portal
from soak.features.proofs import Proofs
from soak.features.retention import Retention
from soak.features.unused import UnusedKeys
from soak.features.usage import Usage
from soak.features.webhooks import Webhooks
from soak.world import World

# They begin in this order, and are checked in the opposite one: the first see what the others did.
FEATURES = (
    Agreement,
    UnusedKeys,  # its check moves the clock
    Exports,
    Webhooks,
    Usage,
    Retention,
    Erasures,
    KeyLife,
    Imports,
    Accounts,
    Leases,
    Charges,
    Refunds,
    Anchors,
    Plans,
    SuspendedAccounts,
    Portal,
    DerivedTokens,
    People,
    Workloads,
    Reviews,
    Proofs,
    LightEdges,
)
CYCLES = budget(1, 5)


def keep_acting(feature: Feature, fault_is_over: threading.Event) -> None:
    for _ in range(feature.acts_max):
        feature.act()
        # The pause spreads the acts over the fault, and leaves the processor to the servers.
        if fault_is_over.wait(max(0.02, 2 / feature.acts_max)):
            return


class Soak(unittest.TestCase):
    def setUp(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.world = World(self, directory)
        self.random = random.Random(SEED)
        self.features = [feature(self.world) for feature in FEATURES]
        self.story: list[str] = []

    @contextlib.contextmanager
    def explained(self) -> Iterator[None]:
        try:
            yield
        except Exception as failure:
            failure.add_note(f"Seed {SEED}, after: {', '.join(self.story)}")
            for node in self.world.nodes:
                failure.add_note(f"The log of {node.address} ends:\n{node.log_tail()}")
            raise

    def run_round(self, fault: Callable[[World, random.Random], None]) -> None:
        self.story.append(fault.__name__)
        self.world.move_clock(12 * HOUR)
        fault_is_over = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(self.features)) as pool:
            clients = [pool.submit(keep_acting, one, fault_is_over) for one in self.features]
            try:
                faults.wait_for_traffic(self.world)
                fault(self.world, self.random)
                self.world.settle()
            finally:
                fault_is_over.set()
                for client in clients:
                    client.result()

    def run_cycle(self) -> None:
        """Every fault happens, in a random order, and the restored cluster gets two rounds."""
        *before, after = self.random.sample(faults.FAULTS, len(faults.FAULTS))
        for fault in before:
            self.run_round(fault)
        self.story.append("lose_cluster")
        faults.lose_cluster(self.world, self.features)
        self.run_round(after)
        self.run_round(faults.kill_leader)

    def test_all_features_keep_their_promises_through_all_faults(self) -> None:
        with self.explained():
            for _ in range(CYCLES):
                self.run_cycle()
        for feature in reversed(self.features):
            with self.subTest(type(feature).__name__), self.explained():
                feature.check()
        for node in self.world.nodes:
            node.stop()
        for feature in reversed(self.features):
            with self.subTest(f"{type(feature).__name__} on disk"), self.explained():
                feature.check_disks()

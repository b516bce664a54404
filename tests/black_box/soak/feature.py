"""What the soak test asks of each feature."""

import random

from harness.budget import SEED

from soak.world import World


class Feature:
    """Its methods fail with `assert`. They never run at the same time as each other."""

    # How often `act` runs in a round at most. It runs once at least.
    acts_max = 10

    def __init__(self, world: World) -> None:
        self.world = world
        self.random = random.Random(f"{SEED} {type(self).__name__}")
        self.begin()

    def begin(self) -> None:
        """Prepares the feature on the healthy cluster."""

    def act(self) -> None:
        """Uses the feature, while all others do and a fault happens. The clock doesn't jump."""

    def before_backup(self) -> None:
        """Waits for work under way, which the restore would otherwise lose."""

    def after_backup(self) -> None:
        """Makes changes that a restore will lose, and that the runbook must bring back."""

    def check(self) -> None:
        """Checks the healthy cluster, and also that the feature was really used."""

    def check_disks(self) -> None:
        """Checks the data directories, after all nodes have stopped."""

"""An idle key is suspended after two warnings, the last of which follows all gaps."""

import contextlib

from harness.cases import seconds_of
from harness.moved_clock import HOUR
from harness.program import eventually

from soak.feature import Feature
from soak.world import wait_for


class UnusedKeys(Feature):
    """It has a workspace of its own, since other features leave their keys idle for days."""

    acts_max = 1

    def begin(self) -> None:
        self.world.create_workspace("idle", suspendUnusedAfter="1d")
        self.busy = self.world.create_key(workspace="idle")
        self.idle = self.world.create_key(workspace="idle")

    def act(self) -> None:
        self.world.expect_code(self.busy, "valid")

    def events(self, name: str) -> list[dict]:
        events = self.world.items("/v1/events", f"workspace=idle&type={name}")
        return [event for event in events if event["data"]["keyId"] == self.idle.id]

    def is_suspended_later(self) -> bool:
        """A move may bring no step, since it can cause an election. The next one is then tried."""
        steps = self.events("NoticeRaised,KeySuspended")
        self.world.move_clock(12 * HOUR)
        self.act()
        with contextlib.suppress(AssertionError):
            eventually(lambda: self.events("NoticeRaised,KeySuspended") != steps, 3)
        return bool(self.events("KeySuspended"))

    def gap_ends(self) -> list[float]:
        """The light edge doesn't have this workspace, so its gaps don't count."""
        starts = self.world.items("/v1/events", "type=LedgerStarted")
        nodes = {event["data"]["node"] for event in starts} | {"0"}  # 0 marks a restore
        gaps = [event["data"] for event in self.world.items("/v1/events", "type=UsageGap")]
        return [seconds_of(gap["until"]) for gap in gaps if gap["node"] in nodes]

    def check(self) -> None:
        wait_for(self.is_suspended_later, "the suspension of the idle key")
        (suspension,) = self.events("KeySuspended")
        at = seconds_of(suspension["time"])
        first, *_, last = self.events("NoticeRaised")
        assert (first["data"]["final"], last["data"]["final"]) == (False, True), (first, last)
        assert seconds_of(first["time"]) + 12 * HOUR <= at, (first, suspension)
        assert seconds_of(last["time"]) + 6 * HOUR <= at, (last, suspension)
        warned = seconds_of(last["time"])
        assert not [end for end in self.gap_ends() if warned <= end < at], suspension
        self.world.expect_code(self.idle, "suspended")
        self.act()

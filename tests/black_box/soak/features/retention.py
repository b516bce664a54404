"""Details of checks are removed after a day. Usage then shows that no number has changed."""

from harness.cases import rfc3339
from harness.moved_clock import DAY
from retention.aged_ledger import BUNDLE, RULE, mismatches

from soak.feature import Feature
from soak.world import START, wait_for


class Retention(Feature):
    acts_max = 1

    def begin(self) -> None:
        self.world.expect("PUT", RULE, {"details": "1d"})
        key = self.world.create_key()
        # Only whole bundles are removed.
        for _ in range(BUNDLE + 1):
            self.world.expect_code(key, "valid", durable=True)
        self.first_check = self.world.items("/v1/events", f"type=KeysUsed&key={key.id}")[0]["seq"]

    def has_summary_of_today(self) -> bool:
        summary = self.world.get(RULE)["summary"]
        return summary and summary["time"][:10] == rfc3339(self.world.clock.now())[:10]

    def is_removed(self, nodes: list) -> bool:
        path = f"/v1/ledger/entries/{self.first_check}"
        return all(self.world.call("GET", path, node=node).status == 410 for node in nodes)

    def act(self) -> None:
        """Holds the clock until the day's work is done, so that later faults meet its results."""
        wait_for(self.has_summary_of_today, "today's summary")
        if self.world.clock.now() > START + 2.5 * DAY:
            wait_for(lambda: self.is_removed([None]), "the first removal")

    def check(self) -> None:
        wait_for(lambda: self.is_removed(self.world.nodes), "the removal on every node")
        for node in self.world.nodes:
            assert mismatches(node.client()) == 0, f"{node.address} disagrees with a summary"

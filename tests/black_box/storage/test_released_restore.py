"""A restore is still recorded if release 0.4.0, which records none, serves the ledger first."""

from harness.program import Server
from harness.restorable import stored_events
from upgrade.released import RELEASE_0_4_0

from storage.backups import BackupCase


class ServedByARelease(BackupCase):
    format = 5

    def test_the_record_comes_later_and_ends_at_the_first_start(self) -> None:
        backup, data = self.place("backup"), self.place("data")
        self.take(backup)
        self.restore(backup, data, "--log-key", self.log_key)
        kept = len(stored_events(data))
        old = Server()
        self.addCleanup(old.close)
        old.binary, old.data = RELEASE_0_4_0.binary, data
        for _ in range(2):
            old.start().stop()
            self.serve(data).stop()
        events = stored_events(data)
        start = next(event for event in events[kept:] if event["type"] == "LedgerStarted")
        (gap,) = (event["data"] for event in events if "keptEvents" in event["data"])
        self.assertEqual(gap["keptEvents"], kept)
        self.assertEqual((gap["from"], gap["until"]), (events[kept - 1]["time"], start["time"]))

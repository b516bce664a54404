"""Released programs ignore the event index, which catches up with what they have written."""

from audit.plain_scan import wait_for_index
from audit.random_ledger import RandomLedger
from harness.cases import LedgerCase
from harness.program import Server

from upgrade.released import RELEASES, TODAY, RunsProgram


class SwitchedServer(RunsProgram, Server):
    pass


class ReleasedIndex(RandomLedger, LedgerCase):
    @classmethod
    def prepare_server(cls):
        cls.server = SwitchedServer()
        cls.addClassCleanup(cls.server.close)
        cls.server.program = cls.today = TODAY.held_to(RELEASES[0].format)

    def switch_to(self, program):
        self.server.stop()
        self.server.program = program
        self.server.run("audit", "verify", "--data", self.server.data, "--derived")
        self.server.start()
        self.connect()

    def test_each_release_serves_an_indexed_ledger_and_hands_it_back(self):
        self.begin()
        self.pad(4100)
        wait_for_index(self.root)
        for release in RELEASES:
            self.switch_to(release)
            self.change_keys(30)
            self.pad(4100)
            self.switch_to(self.today)
            wait_for_index(self.root)
        self.compare_events()
        self.compare_past_lists()
        self.switch_to(self.today)

"""A ledger that a release has created or served is not new, and keeps its format."""

import unittest

from harness.program import Server

from upgrade.released import RELEASES, TODAY, RunsProgram


class SwitchedServer(RunsProgram, Server):
    pass


class FirstStart(unittest.TestCase):
    def test_todays_first_start_leaves_the_way_back_open(self) -> None:
        for release in RELEASES:
            for creator, *programs in ((release, TODAY, release), (TODAY, release, TODAY)):
                server = SwitchedServer()
                self.addCleanup(server.close)
                server.program = creator
                token = server.init()
                for server.program in programs:
                    server.start()
                    status = server.client(token).get("/v1/cluster").json
                    self.assertEqual(status["format"], release.first_format)
                    server.stop()

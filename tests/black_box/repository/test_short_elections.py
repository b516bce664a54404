"""Only a test that says why it is about timing may have short elections and leases."""

import contextlib
import re
import unittest

from harness.cluster import quick_election
from harness.light_edge import Group, LightEdge, Link
from harness.program import ROOT, HarnessError, Server

TESTS = ROOT / "tests"
SETTING = re.compile(r"election[-_]timeout", re.IGNORECASE)
EXEMPT = (
    "black_box/harness/light_edge.py",
    "black_box/harness/cluster.py",
    "black_box/repository/test_short_elections.py",
)


def sets_timeout(line: str) -> bool:
    return bool(SETTING.search(line)) and "STEADY_ELECTION" not in line


class ShortElections(unittest.TestCase):
    def test_no_test_sets_the_timeout_past_the_harness(self) -> None:
        found = [
            f"{path.relative_to(ROOT)}:{number}"
            for folder in ("black_box", "console", "packages")
            for path in sorted((TESTS / folder).rglob("*.py"))
            if path.relative_to(TESTS).as_posix() not in EXEMPT
            for number, line in enumerate(path.read_text().splitlines(), 1)
            if sets_timeout(line)
        ]
        self.assertEqual(found, [], "keep the default, or use quick_election or short_leases")

    def test_flags_settings_and_variables_are_all_found(self) -> None:
        for line in (
            'arguments = ("--election-timeout", "1s")',
            "config = 'election_timeout = \"1s\"'",
            'environment = {"KEYLEDGER_ELECTION_TIMEOUT": "1s"}',
        ):
            self.assertTrue(sets_timeout(line), line)

    def test_a_short_timeout_needs_a_reason(self) -> None:
        for reason in ("", "timing", 0.5):
            self.assertRaisesRegex(HarnessError, "needs a reason", quick_election, reason)

    def test_a_light_edge_does_not_get_the_servers_short_default_by_accident(self) -> None:
        server = self.enterContext(contextlib.closing(Server()))
        link = self.enterContext(contextlib.closing(Link(server)))
        for upstream in (server, link):
            with contextlib.closing(LightEdge(upstream, Group("", "", "", ""))) as edge:
                self.assertRaisesRegex(HarnessError, "STEADY_ELECTION", edge.start)

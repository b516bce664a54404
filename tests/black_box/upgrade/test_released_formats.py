"""An erasure leaves the way back to a released program open, unless it is asked to close it."""

import json

from harness.program import Server
from harness.terminal import TerminalCase
from retention.erased_data import PATH, finished
from storage.backups import CONFLICT

from upgrade.released import RELEASES, TODAY, RunsProgram

MAIL = "ada@example.com"


class SwitchedServer(RunsProgram, Server):
    program = next(release for release in RELEASES if release.format == 3)


class GoingBack(TerminalCase):
    @classmethod
    def prepare_server(cls):
        cls.server = SwitchedServer()
        cls.addClassCleanup(cls.server.close)

    def switch_to(self, program):
        self.server.program = program
        self.restart()

    def test_a_plain_erasure_keeps_the_format_of_the_older_version(self):
        home = self.workspace()
        own = self.key(home, owner=MAIL, allowedOrigins=["https://example.com"])
        other = self.key(home, name=f"for {MAIL}")
        self.switch_to(TODAY)
        preview = self.expect(self.root.post(f"{PATH}?preview=true", {"owner": MAIL}))
        self.assertNotIn("movesToFormat", preview)
        erased = self.cli("erase", "--owner", MAIL, "--revoke", status=CONFLICT)
        self.assertIn("--upgrade-format", erased.stderr)
        erasure = json.loads(erased.stdout)
        self.assertEqual([left["id"] for left in erasure["remaining"]], [other.id])
        finished(self.root, erasure["seq"])

        self.switch_to(SwitchedServer.program)
        self.assertIsNone(self.document(own.id)["owner"])

        asked = "erase", "--owner", MAIL, "--upgrade-format"
        self.switch_to(TODAY.held_to(3))
        self.assertIn("format_max", self.cli(*asked, status=CONFLICT).stderr)
        self.switch_to(TODAY)
        self.assertIn("ledger to format 4", self.cli(*asked, "--dry-run", "-o", "table").stdout)
        self.assertIn("has moved the ledger to format 4", self.cli(*asked).stderr)
        self.assertIsNone(self.document(other.id)["name"])

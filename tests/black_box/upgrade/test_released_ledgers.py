"""The released programs write ledgers that open whole in today's, and can take them back.

Each one writes a ledger now: in the formats that it added, or in a long run in all of its formats.
"""

import json
import unittest

from harness.budget import budget
from harness.program import START_SECONDS
from harness.receiver import ALLOW_LOOPBACK, Receiver

from upgrade import recording
from upgrade.history import History, Ledger, answers_of, verdicts_of
from upgrade.recorded_ledgers import add_ledger_case
from upgrade.recording import RETENTION
from upgrade.released import RELEASES, TODAY, formats_added_by, programs_below

INTEGRITY, CONFIGURATION = 6, 78


class Fresh:
    """The released program makes the recording now."""

    @classmethod
    def prepare_recording(cls):
        recording.record(cls.release, cls.format, cls.kept, cls.receiver)
        cls.arguments = ALLOW_LOOPBACK if cls.format >= 3 else []

    def start_with_webhook(self):
        return self.ledger(self.stopped).start()

    def test_todays_command_makes_reports_of_the_released_server(self):
        ledger = self.ledger(self.stopped, self.release.held_to(self.format)).start()
        ledger.program = TODAY
        report = json.loads(ledger.run("audit", "report", "revocations", "-o", "json"))
        self.assertGreater(report["count"], 0)
        folder, export = ledger.directory / "reports", ledger.directory / "export"
        ledger.run("audit", "report", "inventory", "--to", folder)
        ledger.stop()
        recording.export(ledger, export, "--archive", self.kept / "export")
        said = ledger.run("audit", "verify-reports", folder, "--export", export, "--key", self.key)
        self.assertEqual("A server was too old to give them" in said, self.release.format < 6, said)

    def test_the_released_program_goes_on_after_todays_without_newer_features(self):
        # Only format 2 comes without a feature that needs it.
        program = TODAY.held_to(1) if self.format == 1 else TODAY
        ledger = self.ledger(self.stopped, program).start()
        later = History(ledger, self.format, "later")
        later.write()
        later.check_all()
        if self.format >= 3:
            later.write_erasure()
        today = answers_of(ledger, later)
        ledger.stop()

        ledger.program = self.release.held_to(self.format)
        self.assert_verifies(ledger, self.stopped / "checkpoint")
        ledger.start()
        # The other way round, since today's answers may have more members.
        self.assert_same_reads({path: ledger.read(path) for path in today["reads"]}, today["reads"])
        self.assert_says_the_same(verdicts_of(ledger, today["tokens"]), today["verdicts"])


class NoWayBack(unittest.TestCase):
    def test_a_released_program_refuses_a_ledger_of_a_newer_format_and_leaves_it_whole(self):
        ledger = Ledger(TODAY, 0)
        self.addCleanup(ledger.close)
        ledger.format = 3
        ledger.init()
        ledger.arguments += ALLOW_LOOPBACK
        history = History(ledger.start(), 3, "acme")
        history.write()
        self.assert_refused_below(3, ledger)

        receiver = self.enterContext(Receiver())
        webhook = ledger.start().ask("POST", "/v1/webhooks", {"url": receiver.url})
        self.assertEqual(ledger.ask("GET", "/v1/cluster")["format"], 3)
        ledger.ask("POST", f"/v1/webhooks/{webhook['id']}:rotate", {})
        # Neither a later event of format 3 nor a rebuild may lower the format again.
        ledger.ask("PUT", RETENTION, {"details": "90d"})
        self.assert_refused_below(4, ledger)
        ledger.arguments.append("--rebuild")
        self.assert_refused_below(4, ledger.start())
        ledger.start().ask("POST", "/v1/ledger:upgrade", {"format": 5})
        self.assert_refused_below(5, ledger)
        ledger.start().ask("PATCH", "/v1/workspaces/acme", {"tokenFrom": [{"header": "apikey"}]})
        self.assert_refused_below(6, ledger)

    def assert_refused_below(self, number, ledger):
        ledger.stop()
        arguments, ledger.arguments = ledger.arguments, []
        for older in programs_below(number):
            ledger.program = older
            since = ledger.log_size()
            status = CONFIGURATION if older.format_max else INTEGRITY
            self.assertEqual(ledger.spawn().wait(START_SECONDS), status)
            said = f"it has format {number}" if older.format >= 3 else "format"
            if older.format_max:
                said = f"the ledger has format {number}"
            self.assertIn(said, ledger.log_tail(since))
        ledger.program, ledger.arguments = TODAY, arguments
        ledger.run("audit", "verify", "--data", ledger.data, "--derived")


for release in RELEASES:
    for number in budget(formats_added_by(release), range(1, release.format + 1)):
        add_ledger_case(globals(), Fresh, release, number)

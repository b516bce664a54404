"""The last release writes ledgers that open whole in today's program, and can take them back."""

import contextlib
import json
import unittest

from harness.receiver import ALLOW_LOOPBACK

from upgrade import recording
from upgrade.history import History, Ledger, answers_of, verdicts_of
from upgrade.recorded_ledgers import add_ledger_case, limited_times
from upgrade.released import RELEASE, RELEASED_FORMATS, TODAY


class Fresh:
    """The released program makes the recording now."""

    @classmethod
    def prepare_recording(cls):
        recording.record(cls.format, cls.kept, cls.receiver)
        cls.arguments = ALLOW_LOOPBACK

    def start_with_webhook(self):
        return self.ledger(self.stopped).start()

    def test_todays_command_makes_reports_of_the_released_server(self):
        ledger = self.ledger(self.stopped, RELEASE.held_to(self.format)).start()
        ledger.program = TODAY
        report = json.loads(ledger.run("audit", "report", "revocations", "-o", "json"))
        self.assertGreater(report["count"], 0)
        folder, export = ledger.directory / "reports", ledger.directory / "export"
        ledger.run("audit", "report", "inventory", "--to", folder)
        ledger.stop()
        recording.export(ledger, export, "--archive", self.kept / "export")
        ledger.run("audit", "verify-reports", folder, "--export", export, "--key", self.key)

    def test_the_released_program_goes_on_after_todays_without_newer_features(self):
        ledger = self.ledger(self.stopped).start()
        later = History(ledger, self.format, "later")
        later.write()
        later.check_all()
        later.write_erasure()
        today = answers_of(ledger, later)
        ledger.stop()

        ledger.program = RELEASE.held_to(self.format)
        self.assert_verifies(ledger, self.stopped / "checkpoint")
        ledger.start()
        # The other way round, since today's answers may have more members.
        released = {path: ledger.read(path) for path in today["reads"]}
        self.assert_same_reads(released, today["reads"], limited_times(ledger))
        self.assert_says_the_same(verdicts_of(ledger, today["tokens"]), today["verdicts"])


class FirstStart(unittest.TestCase):
    def test_each_program_serves_a_new_ledger_of_the_other_in_a_format_that_both_read(self):
        for creator, other, number in (RELEASE, TODAY, 6), (TODAY.held_to(7), RELEASE, 7):
            ledger = self.enterContext(contextlib.closing(Ledger(creator, 0)))
            ledger.init()
            for ledger.program in other, creator:
                self.assertEqual(ledger.start().ask("GET", "/v1/cluster")["format"], number)
                ledger.stop()
                ledger.run("audit", "verify", "--data", ledger.data, "--derived")


for number in RELEASED_FORMATS:
    add_ledger_case(globals(), Fresh, RELEASE.commit, number)

"""Today's verifier accepts the reports that the last release's command saves."""

from audit.test_unknown_periods import PeriodCase

from upgrade.history import History, Ledger
from upgrade.released import RELEASE, RELEASED_FORMATS, TODAY


class TwoAuditors(PeriodCase):
    @classmethod
    def prepare_server(cls):
        cls.server = Ledger(TODAY.held_to(RELEASED_FORMATS[-1]), 0)
        cls.addClassCleanup(cls.server.close)

    def all_reports(self, program, *flags):
        folder = self.new_path()
        arguments = "report", "all", *flags, "--to", folder
        self.offline(*arguments, binary=program.binary, environment=self.environment())
        return folder

    def assert_accepted(self):
        programs = RELEASE, TODAY
        folders = [
            self.all_reports(one, "-o", form) for one in programs for form in ("json", "csv")
        ]
        source = self.source()
        for folder in folders:
            self.check(folder, source, "--strict")
        # Reports from an export lack personal values, which `--strict` counts as a difference.
        for program in programs:
            self.check(self.all_reports(program, *source), source)

    def test_the_reports_of_both_verify_before_and_after_a_restore(self):
        history = History(self.server, RELEASED_FORMATS[-1], "acme")
        history.write()
        history.check_all()
        self.restart()
        self.assert_accepted()
        self.restore(self.back_up(), "--log-key", self.signing_key)
        self.verify(history.tokens["plain"], durable=True)
        self.act(history.ids["plain"], "revoke")
        self.assert_accepted()

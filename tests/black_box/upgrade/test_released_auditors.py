"""An auditor with a release since 0.5.0 and one with today's program accept each other's reports.

test_released_reports.py and test_released_periods.py have what 0.4.0 can and can't do.
"""

from audit.auditor import INTEGRITY
from audit.test_export_reports import cover_up, edit
from audit.test_unknown_periods import PeriodCase

from upgrade.history import History, Ledger
from upgrade.released import TODAY, add_case, releases_reading


class TwoAuditors:
    release = None

    @classmethod
    def prepare_server(cls):
        cls.server = Ledger(TODAY, 0)
        cls.addClassCleanup(cls.server.close)

    def all_reports(self, program, *flags):
        folder = self.new_path()
        arguments = "report", "all", *flags, "--to", folder
        self.offline(*arguments, binary=program.binary, environment=self.environment())
        return folder

    def assert_accepted(self):
        programs = self.release, TODAY
        folders = [
            self.all_reports(one, "-o", form) for one in programs for form in ("json", "csv")
        ]
        source = self.source()
        cases = [(folder, "--strict") for folder in folders]
        # Reports from an export lack personal values, which `--strict` counts as a difference.
        cases += [(self.all_reports(program, *source),) for program in programs]
        for case in cases:
            for program in programs:
                self.offline("verify-reports", *case, *source, binary=program.binary)

    def test_both_verify_all_reports_of_both_before_and_after_a_restore(self):
        history = History(self.server, self.format, "acme")
        history.write()
        history.check_all()
        self.restart()
        self.assert_accepted()
        self.restore(self.back_up(), "--log-key", self.signing_key)
        self.verify(history.tokens["plain"], durable=True)
        self.act(history.ids["plain"], "revoke")
        self.assert_accepted()

    def test_the_release_finds_a_missing_row_in_todays_folder(self):
        self.act(self.key(self.workspace()).id, "revoke")
        folder = self.all_reports(TODAY)
        edit(folder / "revocations.json", lambda saved: saved["items"].pop())
        cover_up(folder)
        arguments = "verify-reports", folder, *self.source()
        refusal = self.offline(*arguments, status=INTEGRITY, binary=self.release.binary)
        self.assertIn("missing row", refusal.stdout + refusal.stderr)


for release in releases_reading(6):
    bases, name = (TwoAuditors, PeriodCase), f"With_{release.commit}"
    add_case(globals(), bases, name, release=release, format=release.format)

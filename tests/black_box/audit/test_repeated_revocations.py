"""A restore undoes the revocations that it loses, so a later revocation may be a repeat."""

from audit.test_unknown_periods import PeriodCase

WARNING = "may repeat a lost one, and then its counts omit the checks between the two"


class RepeatedRevocations(PeriodCase):
    def title_of(self, name: str, *flags: object) -> str:
        return self.report(name, *flags)[0]["title"]

    def test_the_report_warns_of_them_after_a_restore(self) -> None:
        key = self.key(self.workspace())
        backup = self.back_up()
        self.act(key.id, "revoke")
        self.assertNotIn(WARNING, self.title_of("revocations"))
        self.restore(backup, "--log-key", self.signing_key)
        self.verify(key.token, durable=True)
        revoked = self.act(key.id, "revoke")["revokedAt"]

        self.assertEqual([row["acceptedAfter"] for row in self.items("revocations")], [0])
        self.assertIn(WARNING, self.title_of("revocations"))
        self.assertIn(WARNING, self.title_of("revocations", "--since", revoked))
        self.assertNotIn(WARNING, self.title_of("inventory"))
        folder = self.new_path()
        self.assertIn(WARNING, self.cli("audit", "report", "revocations", "--to", folder).stderr)
        self.check(folder, self.source())

"""A restore undoes the revocations that it loses, so a later revocation may be a repeat."""

from harness.cases import seconds_of, wait_past

from audit.test_unknown_periods import PeriodCase


class RepeatedRevocations(PeriodCase):
    def test_only_tokens_that_may_have_worked_in_between_are_doubted(self) -> None:
        home = self.workspace()
        repeated, idle, retired, renewed, earlier = (self.key(home) for _ in range(5))
        self.verify(idle.token, durable=True)
        self.act(earlier.id, "revoke")
        self.restart()
        wait_past(seconds_of(self.key(home).document["createdAt"]) + 0.002)
        self.key(home)
        backup = self.back_up()
        self.act(repeated.id, "revoke")
        self.restore(backup, "--log-key", self.signing_key)
        fresh = self.key(home)
        newer = self.act(renewed.id, "rotate", {"grace": "0s"})
        for token in (repeated.token, fresh.token, retired.token, newer["token"]):
            self.verify(token, durable=True)
        for key in (retired, renewed):
            rotated = self.act(key.id, "rotate", {"grace": "1h"})
            wait_past(seconds_of(rotated["key"]["rotatedAt"]) + 0.002)
            self.act(key.id, "retire")
        for key in (repeated, idle, fresh):
            self.act(key.id, "revoke")

        rows = {item["keyId"]: item for item in self.items("revocations")}
        for key in (repeated, retired):
            row = rows[key.id]
            found = row["acceptedAfter"], row.get("acceptedAtLeast"), row.get("unknown")
            self.assertEqual(found, (0, 0, "maybe_revoked_earlier"))
        for key in (idle, fresh, renewed):
            row = rows[key.id]
            self.assertEqual((row["acceptedAfter"], row.get("unknown")), (0, None))
        self.assertEqual(rows[earlier.id]["unknown"], "usage_gap")
        self.check(self.save("revocations"), self.source())

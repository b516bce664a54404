"""`audit watch` continues from the state of a released program."""

from audit.auditor import INTEGRITY
from edges.audits import FALSE_SEAL, SealCase

from upgrade.released import BEFORE_FORMAT_4


class UpgradedWatch(SealCase):
    format = 4

    def test_a_state_of_a_released_watch_says_when_it_cannot_verify_seals(self):
        gateway, state = self.admin(["keys:verify"]), self.new_path()
        verifiable = self.seal()
        self.act(gateway.id, "revoke")
        unverifiable = self.seal()
        for _ in range(4):  # the watch puts off reading just a few events
            self.key(self.slug)
        true, false = self.true_and_false_ledgers()
        self.watch(state, true[:2], program=BEFORE_FORMAT_4[-1])
        self.assertEqual(self.watch(state, true[: verifiable + 1]), "")
        self.assertIn("can't verify the feed seals", self.watch(state, true[: unverifiable + 5]))
        state.with_suffix(".heads").unlink()
        self.assertIn(FALSE_SEAL, self.watch(state, false, INTEGRITY))

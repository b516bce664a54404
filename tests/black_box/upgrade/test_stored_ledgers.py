"""Every ledger format opens from the recordings in tests/golden, without a released program.

A short run opens the formats below 4 once, as the release that added them wrote them.
"""

from harness.budget import LONG
from harness.receiver import ALLOW_LOOPBACK

from upgrade import recording
from upgrade.recorded_ledgers import add_ledger_case
from upgrade.stored import GOLDEN, unpack

ADDED_BY = {1: "c3b1834", 2: "c3b1834", 3: "ff156c8"}


class Stored:
    """The recording comes from tests/golden."""

    @classmethod
    def prepare_recording(cls):
        unpack(f"released-{cls.commit}-format-{cls.format}", cls.kept)
        # Loopback stays forbidden, because anybody may have the port of the recorded webhook now.
        cls.arguments = []

    def start_with_webhook(self):
        ledger = self.ledger(self.stopped)
        # Any allowed network permits plain HTTP. This one doesn't include the recorded address.
        ledger.arguments = ["--notices-allowed-networks", "127.0.0.2/32"]
        ledger.start()
        path = f"/v1/webhooks/{self.notes['webhook']['id']}"
        change = {"url": self.receiver.url}
        if self.format >= 4:
            # Stored headers are never sent to a new URL, so they must be given again.
            refusal = ledger.root.patch(path, change).json
            self.assertEqual(refusal["errors"][0]["pointer"], "/headers")
            change["headers"] = recording.WEBHOOK_HEADERS
        ledger.ask("PATCH", path, change)
        ledger.arguments = ALLOW_LOOPBACK
        ledger.restart()
        return ledger


for archive in sorted(GOLDEN.glob("released-*-format-*.tar.xz")):
    _, commit, _, number = archive.name.removesuffix(".tar.xz").split("-")
    if LONG or ADDED_BY.get(int(number), commit) == commit:
        add_ledger_case(globals(), Stored, commit, int(number))

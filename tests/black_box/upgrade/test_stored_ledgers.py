"""Every ledger format opens from the recordings in tests/golden, without a released program.

A short run opens each format once, as the release that added it wrote it. A long run also opens
the recordings that some releases have of older formats.
"""

import lzma
import subprocess

from harness.budget import LONG
from harness.program import tool
from harness.receiver import ALLOW_LOOPBACK

from upgrade import recording
from upgrade.recorded_ledgers import add_ledger_case
from upgrade.released import ALL_RELEASES, formats_added_by


class Stored:
    """The recording comes from tests/golden."""

    @classmethod
    def prepare_recording(cls):
        archive = recording.stored_recording(cls.release, cls.format)
        command = [tool("tar", "tar"), "--extract", "--no-same-owner", "--directory", cls.kept]
        subprocess.run(
            [*command, "--file=-"], input=lzma.decompress(archive.read_bytes()), check=True
        )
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


for release in ALL_RELEASES:
    for number in range(1, release.format + 1):
        is_extra = LONG and recording.stored_recording(release, number).exists()
        if number in formats_added_by(release) or is_extra:
            add_ledger_case(globals(), Stored, release, number)

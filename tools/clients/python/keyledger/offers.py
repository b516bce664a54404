"""Whether a node gets batches."""

import re
import time

CHECKS_MAX = 256
PAUSE_SECONDS_MIN, PAUSE_SECONDS_MAX = 1.0, 60.0
WHOLE_NUMBER = re.compile(r"[0-9]{1,18}")


class BatchOffer:
    """Needs no lock: a race only changes the route that a check takes."""

    def __init__(self) -> None:
        self.checks_max = 0
        self.is_trusted = False  # whether the node has answered its latest batch
        self._pause = PAUSE_SECONDS_MIN
        self._paused_until = 0.0

    def note(self, header: str) -> None:
        """Takes X-Keyledger-Batch from the latest check that the node answered singly."""
        self.checks_max = min(int(header), CHECKS_MAX) if WHOLE_NUMBER.fullmatch(header) else 0

    def is_open(self) -> bool:
        return self.checks_max > 0 and self._paused_until <= time.monotonic()

    def failed(self) -> None:
        self.is_trusted, now = False, time.monotonic()
        if self._paused_until <= now:  # batches that fail together count once
            self._paused_until = now + self._pause
            self._pause = min(2 * self._pause, PAUSE_SECONDS_MAX)

    def answered(self) -> None:
        self._pause = PAUSE_SECONDS_MIN

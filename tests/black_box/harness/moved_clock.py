"""Wall clocks that a test moves, so that it neither waits for a moment nor races against one."""

import contextlib
import datetime
import math
import tempfile
import time

from harness.faulty_host import Host, library
from harness.program import Server, eventually

HOUR = 3600
DAY = 24 * HOUR

# Noon on a Tuesday, early in its month and in its window of 30 days: no window is about to end.
QUIET_MOMENT = datetime.datetime(2025, 9, 9, 12, tzinfo=datetime.UTC).timestamp()


def clock_off_by(seconds):
    """The environment of a program whose clock is ahead by so much, or behind, until it ends."""
    # The library's directory is removed when the tests end.
    host = Host(tempfile.mkdtemp(dir=library().parent))
    host.step_clock(seconds)
    return host.environment


class MovedClock:
    """The clock of all programs that run with `environment`. It keeps running between moves."""

    def __init__(self, directory, start=None):
        self._host = Host(directory)
        self.environment = self._host.environment
        if start is not None:
            self.move_to(start)

    @property
    def ahead(self):
        return self._host.clock_ahead

    def now(self):
        return time.time() + self.ahead

    def move(self, seconds):
        self._host.resume_uptime()
        self._host.step_clock(seconds)

    def stop_ledger_time(self):
        """While the clock is behind the ledger, all events get the same time, until the next move.

        Events can always share a millisecond, and versions up to 0.6.0 gave them all the same
        time while a clock was behind.
        """
        self._host.stop_uptime()

    def move_to(self, moment):
        # By whole seconds, so that now() and the program round alike.
        self.move(math.ceil(moment - self.now()))

    def move_past(self, moment):
        """Never moves it back."""
        if self.now() < moment + 1:
            self.move_to(moment + 1)

    def begin_window(self, seconds):
        """Moves on to the start of the next window of that length."""
        self.move_to((self.now() // seconds + 1) * seconds)


class ServerClock(MovedClock):
    """The clock of one server. A move ahead returns when the server goes by the new time."""

    def __init__(self, server, start):
        self.server = server
        super().__init__(server.directory, start)
        # A move stands for time that has passed, however long it is.
        self.environment = self.environment | {"KEYLEDGER_CLOCK_JUMPS": "follow"}

    def move(self, seconds):
        super().move(seconds)
        if seconds > 0 and self.server.is_running():
            self._wait_for_event_since(math.floor(self.now()))

    def _wait_for_event_since(self, moment):
        """A server believes a jump a moment later, but is never behind its newest event."""

        def is_recorded():
            client.post("/v1/verify", {"token": self.server.root_token, "durable": True})
            newest = client.get("/readyz?verbose").json["checks"]["ledgerTime"]
            return datetime.datetime.fromisoformat(newest).timestamp() >= moment

        with contextlib.closing(self.server.client()) as client:
            eventually(is_recorded, 10, "an event at the new time")


class MovedServer(Server):
    """Its clock is ahead of this machine's by `ahead` seconds."""

    def __init__(self, arguments=(), config=None):
        super().__init__(arguments, config)
        self.clock = MovedClock(self.directory)
        self.environment = self.clock.environment

    @property
    def ahead(self):
        return self.clock.ahead

    def move_clock(self, seconds):
        self.clock.move(seconds)

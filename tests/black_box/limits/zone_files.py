"""Time zones made by a test, so that it decides when a calendar window ends."""

import datetime
import itertools
import math
import pathlib
import struct
import zoneinfo

from harness.moved_clock import DAY, HOUR

_numbers = itertools.count(1)


def window_end(unit, zone, moment):
    """When the day, week or month that contains `moment` ends, according to Python's zoneinfo."""
    zone = zoneinfo.ZoneInfo(zone)
    today = datetime.datetime.fromtimestamp(moment, zone).date()
    first = {
        "day": today + datetime.timedelta(days=1),
        "week": today + datetime.timedelta(days=7 - today.weekday()),
        "month": (today.replace(day=1) + datetime.timedelta(days=32)).replace(day=1),
    }[unit]
    return datetime.datetime.combine(first, datetime.time(), zone).timestamp()


def fixed_zone(offset):
    """A TZif file (RFC 8536, version 2) for a zone that is always `offset` seconds east of UTC."""
    header = b"TZif2" + bytes(15) + struct.pack(">6I", 0, 0, 0, 0, 1, 4)
    block = header + struct.pack(">iBB", offset, 0, 0) + b"TST\0"
    hours, seconds = divmod(abs(offset), HOUR)
    # POSIX counts offsets westwards.
    rule = f"TST{'-' if offset > 0 else ''}{hours}:{seconds // 60:02}:{seconds % 60:02}"
    return block + block + f"\n{rule}\n".encode()


class Zones:
    """A directory to use as TZDIR. A server reads each zone once, when it first needs it."""

    def __init__(self, directory, clock=None):
        self.directory, self.clock = pathlib.Path(directory), clock
        self.environment = {"TZDIR": str(self.directory)}
        (self.directory / "Test").mkdir(parents=True)

    def set_midnight(self, name, moment):
        offset = (12 * HOUR - moment) % DAY - 12 * HOUR
        (self.directory / name).write_bytes(fixed_zone(offset))

    def with_midnight_in(self, seconds):
        """A new zone's name, and its next midnight by `clock`, in seconds since the epoch."""
        name, midnight = f"Test/Zone{next(_numbers)}", math.ceil(self.clock.now() + seconds)
        self.set_midnight(name, midnight)
        return name, midnight

    def remove(self, name):
        (self.directory / name).unlink()

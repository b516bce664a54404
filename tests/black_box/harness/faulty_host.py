"""A host whose disk is slow, frozen or fails, and whose wall clock jumps, for one server on it.

It is a library that stands between the server and the C library (faulty_host.c), compiled once a
run, and a file that it looks into at each call: so a fault begins and ends while the server runs.
"""

import atexit
import errno
import os
import pathlib
import shutil
import struct
import subprocess
import tempfile
import time

from harness.program import missing_tool

SOURCE = pathlib.Path(__file__).with_name("faulty_host.c")
COMPILER = shutil.which("cc") or shutil.which("gcc") or shutil.which("clang")

# run.py passes its own library on, so that not each file's process compiles one.
LIBRARY_VARIABLE = "BLACK_BOX_HOST_LIBRARY"

NUMBERS = struct.Struct("=qqqqqq")  # with the path after them, `struct Host` of faulty_host.c
PATH_MAX = 4096
FOREVER_SECONDS = 10**9

_built = None


def library():
    """The compiled library; gone when the tests end."""
    global _built
    if given := os.environ.get(LIBRARY_VARIABLE):
        return pathlib.Path(given)
    if not COMPILER:
        raise missing_tool("cc", "gcc")
    if _built is None:
        directory = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-black-box-host-"))
        atexit.register(shutil.rmtree, directory, ignore_errors=True)
        _built = directory / "faulty_host.so"
        versions = directory / "versions"
        versions.write_text("GLIBC_2.3.2 {};\n")
        subprocess.run([COMPILER, "-shared", "-fPIC", "-O1", "-Wall", "-Werror", "-o", _built,
                        SOURCE, "-ldl", f"-Wl,--version-script={versions}"], check=True)
    return _built


class Host:
    def __init__(self, directory):
        self.path = pathlib.Path(directory) / "host"
        self.environment = {"LD_PRELOAD": str(library()), "TEST_HOST_FILE": str(self.path)}
        self.clock_ahead = self.stopped_uptime = 0
        self.path.write_bytes(bytes(NUMBERS.size + PATH_MAX))
        self.heal()

    def heal(self):
        """The disk is good again, also for calls that are waiting. The clock stays where it is."""
        self.sync_longer, self.sync_error, self.last_change, self.write_longer = 0, 0, 0, 0
        self._write()

    def slow_disk(self, seconds):
        """Each sync takes so much longer, and so does each `sync_file_range` that waits."""
        self.sync_longer = seconds
        self._write()

    def frozen_disk(self):
        """No sync returns before `heal`."""
        self.slow_disk(FOREVER_SECONDS)

    def slow_writes(self, seconds, directory):
        """Each `write` or `pwrite` to a regular file below `directory` first blocks for so long."""
        with open(self.path, "r+b") as file:
            file.seek(NUMBERS.size)
            file.write(os.fsencode(os.path.realpath(directory)) + b"/\0")
        self.write_longer = seconds
        self._write()

    def failing_disk(self):
        self.sync_error = errno.EIO
        self._write()

    def kill_before_change(self, number):
        """kill -9 before the server writes, renames or deletes a file for that time from now."""
        self.last_change = number
        self._write()

    def step_clock(self, seconds):
        self.clock_ahead += seconds
        self._write()

    def stop_uptime(self):
        """The server's boot clock stands still, a little ahead so that it doesn't go back."""
        asleep = time.clock_gettime_ns(time.CLOCK_BOOTTIME) - time.monotonic_ns()
        self.stopped_uptime = time.clock_gettime_ns(time.CLOCK_MONOTONIC_RAW) + asleep + 10**8
        self._write()

    def resume_uptime(self):
        self.stopped_uptime = 0
        self._write()

    def _write(self):
        numbers = (int(self.sync_longer * 1000), self.sync_error, int(self.clock_ahead * 1000))
        with open(self.path, "r+b") as file:  # in place: the server has it mapped
            more = (self.last_change, int(self.write_longer * 1000), self.stopped_uptime)
            file.write(NUMBERS.pack(*numbers, *more))

"""Small disks for tests that fill them."""

import contextlib
import ctypes
import functools
import os
import pathlib
import subprocess
import tempfile

from harness.privileges import needs_privilege
from harness.program import tool

CLONE_NEWNS = 0x00020000
MIB = 1024 * 1024


@functools.cache
def has_own_mounts():
    """Whether this process may mount something, which is gone when it and its children end."""
    unshared = os.geteuid() == 0 and ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0
    return unshared and run(tool("mount", "mount"), "--make-rprivate", "/").returncode == 0


def run(*command):
    return subprocess.run(command, capture_output=True, text=True)


def small_disk(test, size):
    """A directory with a file system of its own, of that size."""
    made = tempfile.TemporaryDirectory(prefix="keyledger-disk-")
    test.addCleanup(made.cleanup)
    options = "size=" + size
    if (
        not has_own_mounts()
        or run("mount", "-t", "tmpfs", "-o", options, "tmpfs", made.name).returncode
    ):
        test.skipTest(needs_privilege("mount a file system"))
    test.addCleanup(run, "umount", "--lazy", made.name)
    return pathlib.Path(made.name)


def free_bytes(disk):
    space = os.statvfs(disk)
    return space.f_bavail * space.f_frsize


def leave_free(disk, mebibytes):
    """As another program would: makes or shrinks a file until so much is left."""
    with open(disk / "filler", "ab") as file:
        while True:
            size = max(file.tell() + free_bytes(disk) - mebibytes * MIB, 0)
            if size <= file.tell():
                file.truncate(size)
                return
            with contextlib.suppress(OSError):  # a server may have taken some of it meanwhile
                os.posix_fallocate(file.fileno(), 0, size)
                return

"""Time limits that stretch while the machine is busy, also for sockets."""

import contextlib
import os
import pathlib
import socket
import subprocess
import time

# Slow builds (sanitizers) may need more: every deadline is multiplied by this.
PATIENCE = float(os.environ.get("BLACK_BOX_PATIENCE", "1"))
POLL_SECONDS = 0.01
PRESSURES = [pathlib.Path("/proc/pressure", name) for name in ("cpu", "io")]
SLICE_SECONDS = 1


def contended_seconds():
    """For how long, since the machine started, some process has waited for a processor or a disk.

    0 where the kernel does not count it.
    """
    seconds = 0.0
    for pressure in PRESSURES:
        with contextlib.suppress(OSError, IndexError, ValueError):
            seconds += int(pressure.read_text().split("total=")[1].split()[0]) / 1e6
    return seconds


class Deadline:
    """How long the program may take, whatever else the machine does.

    A wall clock alone would measure the machine. While processes wait for a processor or a disk,
    time counts for a tenth, so a program that hangs is still found out.
    """

    def __init__(self, seconds):
        self.seconds, self.began, self.contended = seconds, time.monotonic(), contended_seconds()

    def left(self):
        elapsed = time.monotonic() - self.began
        contended = min(elapsed, contended_seconds() - self.contended)
        return self.seconds - elapsed + 0.9 * contended

    def wait(self, step):
        """The result of `step(seconds)`, called again while it raises TimeoutExpired too early."""
        while True:
            try:
                return step(max(self.left(), POLL_SECONDS))
            except subprocess.TimeoutExpired:
                if self.left() <= 0:
                    raise


class PatientSocket(socket.socket):
    """A socket whose timeout for sending and receiving counts time as a Deadline does.

    The first second of a wait is real time, so that a quick answer costs no look at /proc.
    """

    seconds = None

    @classmethod
    def take_over(cls, plain):
        """The same connection with the same timeout. `plain` can't be used afterwards."""
        seconds = plain.gettimeout()
        patient = cls(fileno=plain.detach())
        patient.settimeout(seconds)
        return patient

    def settimeout(self, seconds):
        self.seconds = seconds
        super().settimeout(seconds and min(seconds, SLICE_SECONDS))

    def _wait(self, call, *arguments):
        deadline = None
        while True:
            try:
                return call(*arguments)
            except TimeoutError as error:
                if error.errno:  # the kernel has given up on the connection
                    raise
                deadline = deadline or Deadline(self.seconds - SLICE_SECONDS)
                if deadline.seconds <= 0 or deadline.left() <= 0:
                    raise

    def recv(self, *arguments):
        return self._wait(super().recv, *arguments)

    def recv_into(self, *arguments):
        return self._wait(super().recv_into, *arguments)

    def sendall(self, data):
        """In pieces, because the inherited one doesn't say how far it came before a timeout."""
        rest = memoryview(data)
        while rest:
            rest = rest[self._wait(self.send, rest) :]


def connect(address, seconds):
    return PatientSocket.take_over(socket.create_connection(address, seconds))

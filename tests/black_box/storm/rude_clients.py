"""Sends requests as clients on a bad network do, and judges whatever answers arrive."""

import collections
import contextlib
import dataclasses
import json
import random
import secrets
import socket
import struct
import threading
import time
import traceback

from harness.client import RawConnection

RUDE = ("time out", "reset", "half-close", "stop reading", "break off")


@dataclasses.dataclass
class Call:
    method: str
    target: str
    headers: dict
    body: bytes = b""
    judge: object = None  # gets any answer but a 503
    id: str = dataclasses.field(default_factory=lambda: secrets.token_hex(8))

    def __bytes__(self):
        own = {"Host": "127.0.0.1", "X-Request-Id": self.id, "Content-Length": len(self.body)}
        fields = "".join(f"{name}: {value}\r\n" for name, value in (self.headers | own).items())
        return f"{self.method} {self.target} HTTP/1.1\r\n{fields}\r\n".encode() + self.body

    def take(self, answer):
        assert answer.header("X-Request-Id") == self.id, f"{self} got another's answer: {answer}"
        assert answer.status != 500, f"{self} got {answer}"
        if self.judge and answer.status != 503:
            self.judge(answer)


def post(target, body, token=None, judge=None):
    headers = {"Content-Type": "application/json"}
    if token:
        headers["Authorization"] = f"Bearer {token}"
    return Call("POST", target, headers, json.dumps(body).encode(), judge)


class ImpatientConnection(RawConnection):
    """Its timeout is for all answers together, because a stream never ends."""

    def __init__(self, server, seconds, is_narrow=False):
        self.end = time.monotonic() + seconds
        self.socket, self.buffer = socket.socket(), b""
        self.socket.settimeout(max(seconds, 1))
        if is_narrow:  # so that the server's writes soon block
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
            self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
        self.socket.connect_ex((server.host, server.port))  # a failure shows when sending

    def _more(self):
        if (left := self.end - time.monotonic()) <= 0:
            raise TimeoutError
        self.socket.settimeout(left)
        return super()._more()


def send(server, calls, manner, choice, patience=6):
    """Pipelines the calls on one connection. Returns the answers that arrived."""
    data, answers = b"".join(map(bytes, calls)), []
    # From a millisecond to three seconds: a server looks for its client after two.
    moment = 10 ** choice.uniform(-3, 0.5)
    seconds = patience if manner in ("patient", "half-close") else moment
    connection = ImpatientConnection(server, seconds, manner == "stop reading")
    with contextlib.suppress(OSError, EOFError), connection:
        if manner == "reset":
            linger = struct.pack("ii", 1, 0)
            connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
        connection.send(data[: choice.randrange(len(data))] if manner == "break off" else data)
        if manner == "half-close":
            connection.socket.shutdown(socket.SHUT_WR)
        if manner == "stop reading":
            time.sleep(moment)
        while len(answers) < len(calls):
            answers.append(connection.answer())
    for call, answer in zip(calls, answers, strict=False):
        call.take(answer)
    return answers


class Crowd:
    """Repeats each action on a thread of its own. An action returns what to count."""

    def __init__(self, seed, actions, pause):
        self.counts, self.failures = collections.Counter(), []
        self._ending, self._lock = threading.Event(), threading.Lock()
        self._threads = [
            threading.Thread(target=self._run, args=(act, random.Random(f"{seed} {number}"), pause))
            for number, act in enumerate(actions)
        ]

    def _run(self, act, choice, pause):
        while not self._ending.wait(choice.uniform(0, 2 * pause)):
            try:
                outcomes = act(choice)
                with self._lock:
                    self.counts.update(outcomes)
            except Exception:
                self.failures.append(traceback.format_exc(limit=-1))

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._ending.set()
        for thread in self._threads:
            thread.join()

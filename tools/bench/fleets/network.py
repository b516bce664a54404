"""Loopback links between edges and voters, which delay, count and hold back bytes."""

import asyncio
import collections
import contextlib
import functools
import sys
import threading
from collections.abc import Coroutine
from dataclasses import dataclass
from typing import Any, TypeVar

Result = TypeVar("Result")
Pieces = asyncio.Queue[tuple[float, bytes]]

PIECE_BYTES = 1 << 18
HELD_SECONDS = 0.05
FEED, USAGE = b"GET /v1/edge/feed", b"POST /v1/edge/usage"
HEARTBEAT = b"4\r\n\0\0\0\0\r\n"  # an empty frame of the feed, as an HTTP chunk


class Network:
    """Runs all links on one thread, which ends with the process."""

    def __init__(self) -> None:
        # By default, a busy Python thread would add 5 ms to each step of a delivery.
        sys.setswitchinterval(0.0002)
        self.loop = asyncio.new_event_loop()
        self.late_seconds: list[float] = []  # how long after its time each piece was delivered
        self.tasks: set[object] = set()  # the loop keeps only weak references
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def run(self, work: Coroutine[Any, Any, Result]) -> Result:
        return asyncio.run_coroutine_threadsafe(work, self.loop).result()


@dataclass
class Stream:
    """One connection of a link."""

    port: int
    opens_at: float
    is_feed: bool = False


class Link:
    """One edge's way to the voters at `ports`. A cut closes nothing, like a pulled cable."""

    def __init__(self, network: Network, ports: list[int], round_trip: float) -> None:
        self.network, self.round_trip = network, round_trip
        self.is_cut = self.holds_reports = False
        # Bytes as the edge sees them, by the voter's port.
        self.sent = collections.Counter(dict.fromkeys(ports, 0))
        self.received = self.sent.copy()
        self.feed_bytes = 0  # without heartbeats
        self.listeners = [
            network.run(asyncio.start_server(functools.partial(self._join, port), "127.0.0.1", 0))
            for port in ports
        ]
        self.urls = [f"http://127.0.0.1:{s.sockets[0].getsockname()[1]}" for s in self.listeners]

    def close(self) -> None:
        for listener in self.listeners:
            self.network.loop.call_soon_threadsafe(listener.close)

    async def _join(
        self, port: int, from_edge: asyncio.StreamReader, to_edge: asyncio.StreamWriter
    ) -> None:
        # TCP's handshake takes a round trip before the first byte can leave.
        stream = Stream(port, self.network.loop.time() + self.round_trip)
        requests, answers = Pieces(), Pieces()
        self.network.tasks.add(asyncio.current_task())
        with contextlib.suppress(OSError), contextlib.closing(to_edge):
            from_voter, to_voter = await asyncio.open_connection("127.0.0.1", port)
            await asyncio.gather(
                self._read(stream, from_edge, requests, is_request=True),
                self._read(stream, from_voter, answers, is_request=False),
                self._deliver(requests, to_voter),
                self._deliver(answers, to_edge),
            )
        self.network.tasks.discard(asyncio.current_task())

    async def _read(
        self, stream: Stream, source: asyncio.StreamReader, pieces: Pieces, is_request: bool
    ) -> None:
        def due() -> float:
            return max(self.network.loop.time(), stream.opens_at) + self.round_trip / 2

        with contextlib.suppress(OSError):
            while data := await source.read(PIECE_BYTES):
                (self.sent if is_request else self.received)[stream.port] += len(data)
                if is_request:
                    stream.is_feed = data.startswith(FEED)
                elif stream.is_feed and data != HEARTBEAT:
                    self.feed_bytes += len(data)
                while self.holds_reports and data.startswith(USAGE):
                    await asyncio.sleep(HELD_SECONDS)
                pieces.put_nowait((due(), data))
        pieces.put_nowait((due(), b""))

    async def _deliver(self, pieces: Pieces, sink: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError), contextlib.closing(sink):
            while True:
                due, data = await pieces.get()
                await asyncio.sleep(due - self.network.loop.time())
                self.network.late_seconds.append(self.network.loop.time() - due)
                while self.is_cut:
                    await asyncio.sleep(HELD_SECONDS)
                if not data:
                    return
                sink.write(data)
                await sink.drain()

"""The process behind network.py. It answers each line of JSON, and ends with its input."""

import asyncio
import collections
import functools
import gc
import json
import sys
import time
from dataclasses import dataclass, field
from typing import cast

HELD_SECONDS = 0.05
FEED, USAGE = b"GET /v1/edge/feed", b"POST /v1/edge/usage"
HEARTBEAT = b"4\r\n\0\0\0\0\r\n"  # an empty frame of the feed, as an HTTP chunk
# All sockets share one buffer, because asyncio would otherwise map a new one for each read.
BUFFER = memoryview(bytearray(1 << 18))


@dataclass
class Route:
    """The state of one link."""

    round_trip: float
    is_cut: bool = False
    holds_reports: bool = False
    late_seconds: float = 0
    counts: collections.Counter[str] = field(default_factory=collections.Counter)
    listeners: list[asyncio.Server] = field(default_factory=list)


class End(asyncio.BufferedProtocol):
    """One of a connection's two sockets. Its bytes reach the other half a round trip later."""

    other: End

    def __init__(self, route: Route, port: int) -> None:
        self.route, self.port = route, port
        self.loop = asyncio.get_running_loop()
        # TCP's handshake takes a round trip before the first byte can leave.
        self.opens_at = time.monotonic() + route.round_trip
        self.pieces: collections.deque[tuple[float, bytes]] = collections.deque()
        self.transport: asyncio.Transport | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def connection_lost(self, _error: Exception | None) -> None:
        self.pass_on(b"")

    def get_buffer(self, _size: int) -> memoryview:
        return BUFFER

    def pass_on(self, data: bytes) -> None:
        due = max(time.monotonic(), self.opens_at) + self.route.round_trip / 2
        if not self.pieces:
            self.loop.call_at(due, self.deliver)
        self.pieces.append((due, data))

    def deliver(self) -> None:
        route, sink, (due, data) = self.route, self.other.transport, self.pieces[0]
        if route.is_cut or (route.holds_reports and data.startswith(USAGE)):
            self.loop.call_later(HELD_SECONDS, self.deliver)
            return
        route.late_seconds = max(route.late_seconds, time.monotonic() - due)
        if sink and not data:
            sink.close()
        elif sink and not sink.is_closing():
            sink.write(data)
        self.pieces.popleft()
        if self.pieces:
            self.loop.call_at(self.pieces[0][0], self.deliver)


class VoterEnd(End):
    is_feed = False

    def buffer_updated(self, size: int) -> None:
        data, counts = bytes(BUFFER[:size]), self.route.counts
        counts["received"] += size
        counts[f"received from {self.port}"] += size
        if self.is_feed and data != HEARTBEAT:
            counts["feed"] += size
        self.pass_on(data)


class EdgeEnd(End):
    other: VoterEnd

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)
        self.transport.pause_reading()
        self.other = VoterEnd(self.route, self.port)
        self.other.other = self
        self.dialling = self.loop.create_task(self.dial(self.transport))

    async def dial(self, own: asyncio.Transport) -> None:
        try:
            await self.loop.create_connection(lambda: self.other, "127.0.0.1", self.port)
        except OSError:
            self.other.pass_on(b"")
        else:
            own.resume_reading()

    def buffer_updated(self, size: int) -> None:
        data = bytes(BUFFER[:size])
        self.route.counts[f"sent to {self.port}"] += size
        self.other.is_feed = data.startswith(FEED)
        self.pass_on(data)


class Commands:
    def __init__(self) -> None:
        self.routes: list[Route] = []

    async def open(self, ports: list[int], round_trip: float) -> tuple[int, list[int]]:
        route, loop = Route(round_trip), asyncio.get_running_loop()
        for port in ports:
            accept = functools.partial(EdgeEnd, route, port)
            route.listeners.append(await loop.create_server(accept, "127.0.0.1", 0))
        self.routes.append(route)
        return len(self.routes) - 1, [one.sockets[0].getsockname()[1] for one in route.listeners]

    async def close(self, link: int) -> None:
        for listener in self.routes[link].listeners:
            listener.close()

    async def cut(self, link: int, is_cut: bool) -> None:
        self.routes[link].is_cut = is_cut

    async def hold_reports(self, link: int, holds: bool) -> None:
        self.routes[link].holds_reports = holds

    async def counts(self) -> list[collections.Counter[str]]:
        return [route.counts for route in self.routes]

    async def take_lateness(self) -> float:
        worst = max(route.late_seconds for route in self.routes)
        for route in self.routes:
            route.late_seconds = 0
        return worst


async def main() -> None:
    gc.disable()  # a collection would delay all links, and a run leaves little garbage
    commands = Commands()
    while line := await asyncio.to_thread(sys.stdin.readline):
        name, *arguments = json.loads(line)
        print(json.dumps(await getattr(commands, name)(*arguments)), flush=True)


if __name__ == "__main__":
    asyncio.run(main())

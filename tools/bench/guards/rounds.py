"""Rounds of one second: their load, their CPU times, and the proof that all was checked."""

import contextlib
import ctypes
import json
import os
import pathlib
import random
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from client import Connection
from common import SERVER_CORE, Failure, pinned, say, wrk
from fleets.edges import wait_for
from rivals import run
from servers import Process, listening, reserved_port

from guards.programs import NODE, Command
from guards.stores import InRedis, Store

Round = dict[str, float]
Rounds = dict[str, list[Round]]  # by case

APPLICATION_CORE = SERVER_CORE
# Longer than keyledger takes to begin recording a check.
QUIET_SECONDS, QUIET_SHARE = 0.12, 0.1
# Enough that the server never waits, in batches of half an application's connections.
IN_BATCHES = ("-connections", "4", "-depth", "50")
ONE_BY_ONE = ("-connections", "32", "-depth", "1")  # as behind a gateway
# V8 compiles on the application's only core. Until it is done, requests cost several times as much.
NODE_WARM_UPS = 5
WARM_UP_CHECKS = 5  # for each customer
LIMIT_HEADERS = {b"ratelimit", b"ratelimit-policy"} | {
    b"x-ratelimit-" + name for name in (b"limit", b"remaining", b"reset")
}

LIBC = ctypes.CDLL(None)


def cpu_seconds(process: Process) -> float:
    """Of the process and its children. Clock ticks would be too coarse for a short round."""
    pid = process.child.pid
    children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    seconds, clock = 0.0, ctypes.c_int()
    for one in (pid, *map(int, children)):
        if process.child.poll() is not None or LIBC.clock_getcpuclockid(one, ctypes.byref(clock)):
            raise Failure(f"a process has ended:\n{process.said()}")
        seconds += time.clock_gettime(clock.value)
    return seconds


def wait_until_quiet(*processes: Process) -> None:
    def is_quiet() -> bool:
        before = sum(map(cpu_seconds, processes))
        time.sleep(QUIET_SECONDS)
        return sum(map(cpu_seconds, processes)) - before < QUIET_SHARE * QUIET_SECONDS

    wait_for(is_quiet, "idle servers", every=0)


def checked(store: Store, load: Callable[[], Round]) -> Round:
    """Ends once the store has recorded the checks, so that this round bears their whole cost."""
    store.prepare()
    before, cpu = store.counts(), cpu_seconds(store.process)
    result = load()
    wait_until_quiet(store.process)
    spent, after = cpu_seconds(store.process) - cpu, store.counts()
    # There can be more: wrk doesn't wait for the last request of each connection.
    allowed = after.allowed - before.allowed
    if allowed < result["requests"]:
        raise Failure(f"{result['requests']:,} requests passed, but only {allowed:,} checks did")
    result |= {"store_us": 1e6 * spent / allowed, "store_busy": spent / result["seconds"]}
    if after.requests and before.requests:
        # One of the requests read the metrics.
        result["batch"] = allowed / (after.requests - before.requests - 1)
    return result


@dataclass(frozen=True)
class Application:
    process: Process
    port: int


@contextlib.contextmanager
def started(command: Command, directory: pathlib.Path) -> Iterator[Application]:
    port = reserved_port()
    process = listening(pinned(APPLICATION_CORE, command(port)), directory / f"{port}.log", port)
    try:
        yield Application(process, port)
    finally:
        process.end()


class Requests:
    """wrk asks an application for /leads, which the store guards, or without one for /open."""

    def __init__(
        self, app: Application, tokens: pathlib.Path, connections: int, store: Store | None = None
    ) -> None:
        self.app, self.tokens, self.connections, self.store = app, tokens, connections, store
        self.path = "/leads" if store else "/open"

    def with_headers_alone(self) -> Requests:
        self.path = "/headers"
        return self

    def probe(self, has_quota: bool = False, greeting: bytes = b"hello") -> Requests:
        """Looks at whole responses. wrk only fails on a status of 400 or more."""
        with self.tokens.open() as tokens, Connection(self.app.port) as connection:
            key = f"X-Api-Key: {tokens.readline().strip()}\r\n"
            status, headers, body = connection.answer_to("GET", self.path, fields=key)
            limits = set() if self.path == "/open" else LIMIT_HEADERS
            if (
                status != 200
                or not body.startswith(greeting)
                or headers.keys() & LIMIT_HEADERS != limits
                or (b"quota" in headers.get(b"ratelimit", b"")) != has_quota
            ):
                raise Failure(f"{self.path} answered a good key with {status} {headers} {body!r}")
        if self.store:
            with Connection(self.app.port) as connection:
                connection.ask("GET", self.path, wanted=401, fields="X-Api-Key: unknown\r\n")
        return self

    def load(self) -> Round:
        url, seed = f"http://127.0.0.1:{self.app.port}{self.path}", random.getrandbits(30)
        before = cpu_seconds(self.app.process)
        result: Round = wrk(url, "guarded.lua", [self.tokens, seed], self.connections, 1)
        if not result["requests"]:
            raise Failure(f"{url} answered no request")
        spent = cpu_seconds(self.app.process) - before
        return result | {"us": 1e6 * spent / result["requests"], "busy": spent / result["seconds"]}

    def __call__(self) -> Round:
        try:
            result = checked(self.store, self.load) if self.store else self.load()
        except Failure as failure:
            raise Failure(f"{failure}\n{self.app.process.said()}") from None
        # It may still be answering the requests that wrk has abandoned.
        if self.connections > 1 and not self.store:
            wait_until_quiet(self.app.process)
        return result


class Batches:
    """batches.go asks the store. If that is held to one core, the sender is held to the other."""

    def __init__(
        self, sender: pathlib.Path, tokens: pathlib.Path, store: Store, *flags: str
    ) -> None:
        self.store = store
        self.cores = len(os.sched_getaffinity(store.process.child.pid))
        self.command: list[object] = [sender, *flags]
        if isinstance(store, InRedis):
            self.command += [tokens, store.redis.port, *store.call]
        else:
            self.command += ["-caller", store.caller, tokens, store.server.port]

    def load(self) -> Round:
        core = APPLICATION_CORE if self.cores == 1 else None
        result: Round = json.loads(run(pinned(core, self.command)))
        checks, seconds, spent = result["requests"], result["seconds"], result.pop("cpu")
        rates = {"per_second": checks / seconds, "us": 1e6 * spent / checks}
        return result | rates | {"busy": spent / seconds}

    def __call__(self) -> Round:
        result = checked(self.store, self.load)
        # A store that is still recording after the round could not keep that rate up on its cores.
        busy = result["store_busy"] + (result["busy"] if self.cores > 1 else 0)
        return result | {"per_second": result["per_second"] / max(1, busy / self.cores)}


def warm_up(sender: pathlib.Path, tokens: pathlib.Path, store: Store, customers: int) -> None:
    """A customer's first check of a month costs more than later ones, in both stores."""
    batches, checks = Batches(sender, tokens, store, *IN_BATCHES), WARM_UP_CHECKS * customers
    store.prepare()
    while checks > 0:
        checks -= int(batches.load()["requests"])
    wait_until_quiet(store.process)


def alternate(title: str, cases: Mapping[str, Callable[[], Round]], count: int) -> Rounds:
    """Further rounds come first, and warm up compilers and connection pools."""
    warm_ups = NODE_WARM_UPS if title.startswith(NODE) else 1
    rounds: Rounds = {case: [] for case in cases}
    order = list(cases)
    for number in range(1 - warm_ups, count + 1):
        for case in order:
            try:
                rounds[case].append(cases[case]())
            except Failure as failure:
                raise Failure(f"{title}, {case}: {failure}") from None
        order.reverse()  # so that no case always inherits the same one's deferred work
        rates = ", ".join(
            f"{case} {ones[-1]['per_second']:,.0f}/s" for case, ones in rounds.items()
        )
        say(f"{title}, {f'round {number}' if number > 0 else 'warm-up'}: {rates}")
    return {case: ones[warm_ups:] for case, ones in rounds.items()}

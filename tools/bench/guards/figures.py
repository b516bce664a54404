"""The ratios that tools/bench/applications reports, and their goals."""

import statistics
from collections.abc import Callable
from dataclasses import dataclass

from guards.programs import ASGI, GO, NGINX, NODE, NODE_FETCH, RELEASE, WSGI
from guards.rounds import Rounds

SERVER, PAID, UNBATCHED = "server", "server, quotas", "server, no batches"
OPEN, GUARDED, QUOTA, REDIS, RELEASED = "open", "keyledger", "exact quota", "Redis", RELEASE
KEYED, OVERAGE, OVERDRAWN = "with an Idempotency-Key", "named quota with overage", "overdraft"
# These count a quota too. The first syncs before it answers, and the second once a second.
REDIS_EXACT, REDIS_LATE = "Redis, always", "Redis, everysec"
HEADERS = "limit headers alone"  # No guard that sends them can be faster.
# Of the unguarded throughput. These applications are also measured with Redis and exact quotas.
SHARES = {NODE: 0.8, GO: 0.6, ASGI: 0.75}
COMPARED_WITH_RELEASE = (NODE, GO, ASGI, WSGI)


def alone(name: str) -> str:
    """The name of an application's rounds on one connection."""
    return f"{name}, alone"


def added_latency(rounds: Rounds, case: str) -> list[float]:
    pairs = zip(rounds[case], rounds[OPEN], strict=True)
    return [1e6 * (guarded["p50"] - plain["p50"]) for guarded, plain in pairs]


def latency_ratios(rounds: Rounds) -> list[float]:
    pairs = zip(added_latency(rounds, GUARDED), added_latency(rounds, RELEASED), strict=True)
    # On a busy machine, noise can exceed what a check adds.
    return [now / released if min(now, released) > 0 else float("inf") for now, released in pairs]


def ratios(case: str, base: str, figure: str = "per_second") -> Callable[[Rounds], list[float]]:
    def read(rounds: Rounds) -> list[float]:
        return [a[figure] / b[figure] for a, b in zip(rounds[case], rounds[base], strict=True)]

    return read


@dataclass(frozen=True)
class Figure:
    rounds: str  # their name
    what: str
    by_round: Callable[[Rounds], list[float]]
    least: float | None = None
    most: float = 0

    @property
    def title(self) -> str:
        return f"{self.rounds}: {self.what}"

    def median(self, rounds: dict[str, Rounds]) -> float:
        return statistics.median(self.by_round(rounds[self.rounds]))


FIGURES = (
    *(
        Figure(name, "guarded / open", ratios(GUARDED, OPEN), SHARES.get(name))
        for name in (*SHARES, NODE_FETCH, WSGI, NGINX)
    ),
    *(Figure(name, f"{HEADERS} / open", ratios(HEADERS, OPEN)) for name in SHARES),
    *(Figure(name, "keyledger / Redis", ratios(GUARDED, REDIS), 1.0) for name in SHARES),
    *(Figure(name, "exact quota / plain key", ratios(QUOTA, GUARDED), 0.7) for name in SHARES),
    *(Figure(name, "exact quota / Redis", ratios(QUOTA, REDIS_EXACT)) for name in SHARES),
    Figure(SERVER, "checks a second in batches / Redis", ratios(GUARDED, REDIS), 1.5),
    Figure(SERVER, "Redis's CPU time for a check / ours", ratios(REDIS, GUARDED, "store_us")),
    Figure(PAID, "exact, checks a second / Redis", ratios(QUOTA, REDIS_EXACT), 1.5),
    Figure(PAID, "exact, CPU time / Redis", ratios(QUOTA, REDIS_EXACT, "store_us"), most=1.0),
    Figure(PAID, f"exact, {KEYED} / Redis", ratios(KEYED, REDIS_EXACT), 1.0),
    Figure(PAID, "exact, p99 of a batch / Redis", ratios(QUOTA, REDIS_EXACT, "p99"), most=1.5),
    Figure(PAID, f"{OVERAGE} / exact", ratios(OVERAGE, QUOTA), 0.9),
    Figure(PAID, "overdraft / Redis", ratios(OVERDRAWN, REDIS_LATE)),
    Figure(UNBATCHED, "exact, checks a second / Redis", ratios(QUOTA, REDIS_EXACT), 0.9),
    *(
        Figure(
            alone(name),
            f"added latency / {RELEASE}",
            latency_ratios,
            most=0.6 if name == NODE else 1.0,
        )
        for name in COMPARED_WITH_RELEASE
    ),
)
TUTORIAL_FIGURES = tuple(
    Figure(name, "exact quota / Redis", ratios(QUOTA, REDIS_EXACT), least)
    for name, least in ((NODE, 1.2), (GO, 1.0))
)

"""The performance goals and regression floors, and how to read each from a benchmark's JSON.

A goal says how fast keyledger should be, whether or not it is. A floor was set after measuring,
with room for noise, so meeting it shows only that the program has not become much slower.
"""

import contextlib
import statistics
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from background.report import setup_name
from common import percentile, table
from guards.figures import FIGURES, PAID, TUTORIAL_FIGURES, UNBATCHED, Figure

Document = dict[str, Any]
Read = Callable[[Document], float]

SMALL, LARGE = 0, -1  # among the sizes of `jobs`
NO_JOBS = ("start", "copy", "idle")
DEFAULT_IMPORTS = ("import", "bulk")  # their waits have a row of their own
SERVER, CLUSTER = "one server", "three voters with light edges"


def at(*path: str, pick: Callable[[Any], float] = float) -> Read:
    def read(document: Document) -> float:
        for name in path:
            document = document[name]
        return pick(document)

    return read


def median(*path: str) -> Read:
    return at("results", *path, "median")


def p99(values: list[float]) -> float:
    return float(percentile(values, 0.99))


def scaled(read: Read, factor: float) -> Read:
    return lambda document: factor * read(document)


def quotient(above: Read, below: Read) -> Read:
    return lambda document: above(document) / below(document)


def ratio(figure: str, ours: str, theirs: str) -> Read:
    """The median of the ratios within each round."""

    def read(document: Document) -> float:
        pairs = zip(document["rounds"][ours], document["rounds"][theirs], strict=True)
        return float(statistics.median(a[figure] / b[figure] for a, b in pairs))

    return read


def named_to_overdraft(node: str) -> Read:
    read = ratio("per_second", "named", "overdraft")
    return lambda document: read({"rounds": document["rounds"][node]})


def creations(in_flight: int) -> Read:
    return ratio("per_second", f"creations, {in_flight} in flight", f"bare, {in_flight} in flight")


def slowest(prefix: str) -> Read:
    def read(document: Document) -> float:
        times = (one for name, one in document["results"].items() if name.startswith(prefix))
        return float(max(map(statistics.median, times)))

    return read


def added_wait(document: Document) -> float:
    def wait(name: str) -> float:
        rounds = document["results"][name]
        return float(statistics.median(max(one["check"], one["quota"]) for one in rounds))

    return wait("changes of plan") - wait("nothing")


def to_postgres(question: str) -> Read:
    def time_of(figure: str) -> Read:
        return at("rounds", question, pick=lambda r: statistics.median(b[figure] for _, b in r))

    return quotient(time_of("ms"), time_of("postgres_ms"))


def job(name: str, figure: str = "seconds", size: int = LARGE, build: str | None = None) -> Read:
    def read(document: Document) -> float:
        builds = document["results"][setup_name(sorted(document["keys"])[size])][name]
        return float(builds[build or document.get("build", "after")][figure])

    return read


def during_jobs(setup: str, *figures: str, pick: Callable[[list[float]], float] = max) -> Read:
    """Has no result if a job failed."""
    apart = (*NO_JOBS, *(DEFAULT_IMPORTS if "quota" in figures else ()))

    def read(document: Document) -> float:
        build = document.get("build", "after")
        values = [
            builds[build][figure]
            for name, jobs in document["results"].items()
            for title, builds in jobs.items()
            if name.endswith(setup)
            and build in builds
            and (title not in apart or not builds[build])
            for figure in figures
        ]
        if not values:
            raise KeyError(setup)
        return pick(values)

    return read


def revocation(case: str, pick: Callable[[Any], float]) -> Read:
    return at("results", "revocations_ms", case, pick=pick)


def older(document: Document) -> Document:
    """Puts the older build in the place of the new one, if the benchmark measured both."""
    if document.get("benchmark") == "jobs":
        return document | {"build": "before"}
    if "before" not in document.get("rounds", {}):
        return {}
    return {
        kind: {name: one for name, one in document[kind].items() if "keyledger" not in name}
        | {"keyledger": document[kind]["before"]}
        for kind in ("rounds", "results")
    }


@dataclass(frozen=True)
class Bound:
    part: str  # as `all` names it
    what: str
    read: Read
    least: float | None = None
    most: float = 0
    needs_older_build: bool = False

    def reached(self, document: Document) -> float | None:
        with contextlib.suppress(KeyError):
            return self.read(document)
        return None

    def row(self, documents: dict[str, Document]) -> list[str]:
        def text(value: float | None) -> str:
            return "" if value is None else f"{value:,.0f}" if value >= 100 else f"{value:.3g}"

        document = documents.get(self.part, {}) | {"copy": documents.get("copy", {})}
        before = self.reached(documents.get(f"{self.part}-before") or older(document))
        now, met = self.reached(document), "not measured"
        if now is not None:
            met = "yes" if (now >= self.least if self.least else now <= self.most) else "**no**"
        if met == "yes" and document.get("is_smaller"):
            met = "yes, at a tenth of the size"
        if met == "yes" and not document.get("complete", True):
            met = "yes, as far as it ran"
        bound = f"at least {self.least:,}" if self.least else f"at most {self.most:,}"
        return [f"[{self.part}](#{self.part})", self.what, bound, text(before), text(now), met]


def growth(figure: str) -> Read:
    return quotient(job("erase", figure), job("erase", figure, SMALL))


def to_copy(size: int) -> Read:
    return quotient(
        job("import", size=size), lambda document: job("copy", size=size)(document["copy"])
    )


def part_of(figure: Figure) -> str:
    return "quotas" if figure.rounds in (PAID, UNBATCHED) else "applications"


def slowest_page(document: Document) -> float:
    return float(max(ms / document["goals"][name] for name, ms in document["results"].items()))


def slowest_offline(document: Document) -> float:
    return float(max(one[0] for name, one in document["results"].items() if name != "redis"))


TO_BARE, TO_NGINX = ratio("per_second", "keyledger", "bare"), ratio("p99", "keyledger", "nginx")
MEMORY = quotient(job("start", "bytes_per_key"), job("start", "bytes_per_key", build="before"))
TO_DISK = median("creations, 64 in flight", "to_disk")
FAR_P99 = scaled(at("far", "overdraft", "p99"), 1000)
ROUND_TRIPS = at("results", "revocations", "round_trips", pick=statistics.median)
CHECKS = ("verify", "authorize", "edge", "edge-authorize")

GOALS = (
    Bound("jobs", "search at the largest size, ms", scaled(job("search"), 1000), most=100),
    Bound("jobs", "`erase --owner`, largest size / smallest", growth("seconds"), most=3),
    Bound("jobs", "the same until it is finished", growth("finished"), most=3),
    Bound("jobs", "memory per key / before", MEMORY, most=1.15, needs_older_build=True),
    Bound("jobs", "backup at the largest size, more MiB", job("backup", "more_mib"), most=256),
    Bound("jobs", "time of an import / COPY, largest size", to_copy(LARGE), most=0.8),
    Bound("jobs", "the same at the smallest size", to_copy(SMALL), most=0.8),
    *(
        Bound("jobs", f"{setup}: {what}", read, most=most)
        for setup in (SERVER, CLUSTER)
        for what, read, most in (
            (
                "longest check, without default imports, ms",
                during_jobs(setup, "check", "quota"),
                100,
            ),
            ("failed requests", during_jobs(setup, "failed", pick=sum), 0),
            ("elections", during_jobs(setup, "elections", pick=sum), 0),
        )
    ),
    Bound("jobs", "longest check during a default import, ms", job("import", "quota"), most=100),
    Bound("jobs", "times that an edge went stale", during_jobs(CLUSTER, "stale", pick=sum), most=0),
    *(Bound(part, "checks a second / bare", TO_BARE, least=0.95) for part in CHECKS),
    *(Bound(part, "p99 / nginx", TO_NGINX, most=1.5) for part in CHECKS),
    *(
        Bound(part_of(one), one.title, at("rounds", pick=one.median), one.least, one.most)
        for one in FIGURES
        if one.least or one.most
    ),
    *(
        Bound("tutorial", one.title, at("rounds", pick=one.median), one.least)
        for one in TUTORIAL_FIGURES
    ),
    Bound("replay", "events a second on one core", median("keyledger", "events/s"), least=600_000),
    *(
        Bound("audit", f"{question} / PostgreSQL", to_postgres(question), most=2)
        for question in ("a page of keys, asOf", "an owner's keys, asOf", "erasure, answered")
    ),
    *(
        Bound("paying", f"{node}: overdraft / no limits", median(node, "overdraft"), least=0.9)
        for node in ("server", "light edge")
    ),
    Bound("paying", "edge 250 ms away: p99 with an overdraft, ms", FAR_P99, most=5),
    *(
        Bound("named-limits", f"{node}: four limits / two", named_to_overdraft(node), least=0.9)
        for node in ("server", "light edge")
    ),
    Bound("append", "keys created, 64 in flight / the disk's syncs", TO_DISK, least=6),
    *(
        Bound("revoke", f"p99 {way}, ms", revocation(f"three nodes up, {way}", p99), most=20)
        for way in ("through the leader", "through a follower")
    ),
    *(
        Bound("revoke", f"longest with {case}, ms", revocation(case, max), most=2050)
        for case in ("a follower stopped", "a follower cut off")
    ),
    Bound("fleet", "a revocation, in round trips to the farthest edge", ROUND_TRIPS, most=1.5),
    Bound("ranking", "the top ten users, ms", slowest("top ten"), most=200),
    Bound("statements", "all statements, ms", slowest("all"), most=5000),
    Bound("statements", "one statement, ms", slowest("one"), most=20),
    Bound("plan-change", "what it adds to the slowest other check, ms", added_wait, most=10),
    Bound("pages", "the worst waiting time / its goal", slowest_page, most=1),
    Bound(
        "proofs", "events verified a second", at("verify", pick=statistics.median), least=500_000
    ),
    Bound("proofs", "p99 of an inclusion proof, ms", at("proofs_ms", pick=p99), most=1),
    Bound("proofs", "p99 of a checkpoint's age, ms", at("ages_ms", pick=p99), most=1200),
    Bound("proofs", "hashing, % of an append", at("filled", "hash_share_percent"), most=10),
    Bound("offline", "the slowest command, seconds", slowest_offline, most=60),
)
FLOORS = (
    Bound("jobs", "time of an import / COPY, smallest size", to_copy(SMALL), most=1.4),
    Bound("replay", "one core / Redis", ratio("seconds", "redis", "keyledger"), least=1.1),
    Bound("replay", "two / Redis", ratio("seconds", "redis", "keyledger, two cores"), least=1.8),
    Bound("append", "keys created, 64 in flight / bare", creations(64), least=0.18),
    Bound("append", "one at a time / bare", creations(1), least=0.4),
    Bound("verify", "checks a second / bare", TO_BARE, least=0.7),
    Bound("authorize", "checks a second / bare", TO_BARE, least=0.65),
    Bound("verify", "p99 / bare", ratio("p99", "keyledger", "bare"), most=4),
    Bound(
        "inventory", "time / keys list", median("audit report inventory -o json", "ratio"), most=1.6
    ),
)


def table_of(bounds: tuple[Bound, ...], documents: dict[str, Document]) -> str:
    """`documents` are by part."""
    head = ["part", "what", "bound", "before", "measured", "met"]
    rows = [head, *(bound.row(documents) for bound in bounds)]
    before = head.index("before")
    if not any(row[before] for row in rows[1:]):
        rows = [row[:before] + row[before + 1 :] for row in rows]
    return str(table(rows[0], rows[1:]))

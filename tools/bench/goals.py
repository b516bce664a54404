"""The performance goals, and how each is read from what a benchmark wrote with --json.

README.md says which goals replace more ambitious ones, and why.
"""

import statistics
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from common import short

Document = dict[str, Any]
Read = Callable[[Document], float]


def median(*path: str) -> Read:
    """Reads the median at that path in a document's results."""

    def read(document: Document) -> float:
        at = document["results"]
        for name in path:
            at = at[name]
        return at["median"]

    return read


def ratio(figure: str, ours: str, theirs: str, inverse: bool = False) -> Read:
    """The median of the ratios within each round."""

    def read(document: Document) -> float:
        pairs = zip(document["rounds"][ours], document["rounds"][theirs], strict=True)
        value = statistics.median(a[figure] / b[figure] for a, b in pairs)
        return 1 / value if inverse else value

    return read


def creations(in_flight: int) -> Read:
    return ratio("per_second", f"creations, {in_flight} in flight", f"bare, {in_flight} in flight")


def replay(who: str) -> Read:
    return ratio("seconds", who, "redis", inverse=True)


def commit_speed_up(document: Document) -> float:
    return document["results"]["workers"]["steps"]["the whole commit"]["speed_up"]


@dataclass(frozen=True)
class Goal:
    command: str  # the benchmark, as `all` runs it
    what: str
    bound: float
    read: Read
    at_least: bool = True

    def row(self, document: Document | None) -> list[str]:
        bound = f"{'at least' if self.at_least else 'at most'} {self.bound:,}"
        if document is None:
            return [self.what, bound, "not measured", ""]
        reached = self.read(document)
        holds = reached >= self.bound if self.at_least else reached <= self.bound
        return [self.what, bound, short(reached), "yes" if holds else "no"]


VERIFY, AUTHORIZE = "verify --rivals", "verify --mode authorize"
GOALS = (
    Goal("import", "time of an import / PostgreSQL's COPY", 1.4, median("ratio"), at_least=False),
    Goal("replay", "events replayed a second, one core / Redis", 1.1, replay("keyledger")),
    Goal("replay", "... two cores / Redis", 1.8, replay("keyledger, two cores")),
    Goal("append", "keys created a second, 64 in flight / bare", 0.18, creations(64)),
    Goal("append", "... one at a time / bare", 0.4, creations(1)),
    Goal(VERIFY, "verify a second / bare", 0.7, median("ratio", "bare")),
    Goal(AUTHORIZE, "authorize a second / bare", 0.65, median("ratio", "bare")),
    Goal(
        VERIFY,
        "p99 at 64 connections on one core / bare",
        4,
        ratio("p99", "keyledger", "bare"),
        at_least=False,
    ),
    Goal(
        "inventory",
        "time of the inventory report / keys list",
        1.6,
        median("audit report inventory -o json", "ratio"),
        at_least=False,
    ),
    Goal("record", "rows of uses committed a second, two threads / one", 1.4, commit_speed_up),
)


def rows(documents: dict[str, Document]) -> list[list[str]]:
    """`documents` are by command."""
    return [goal.row(documents.get(goal.command)) for goal in GOALS]

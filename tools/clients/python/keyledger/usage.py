"""Reads a usage export, and refuses one that is incomplete."""

import http.client
import json
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple, cast

from . import schema
from .callbacks import check_started
from .errors import KeyledgerError


class UsageExport(NamedTuple):
    rows: list[schema.UsageRow]
    totals: schema.UsageTotals


def checked_lines(lines: Iterable[bytes]) -> Iterator[Any]:
    """Yields the rows, and then the totals if they match."""
    sums = dict.fromkeys(("rows", "allowed", "denied", "cost"), 0)
    # The server may send empty lines while it works.
    parsed = (json.loads(line) for line in lines if line.strip())
    cause = None
    try:
        while "rows" not in (line := next(parsed)):
            for name in sums:
                sums[name] += 1 if name == "rows" else line[name]
            yield line
        if all(line[name] == sums[name] for name in sums) and not list(parsed):
            yield line
            return
    except (
        StopIteration,
        ValueError,
        KeyError,
        TypeError,
        OSError,
        http.client.HTTPException,
    ) as error:
        cause = error
    detail = "the export doesn't end with the totals of its rows"
    raise KeyledgerError(200, {"code": "incomplete_export", "detail": detail}) from cause


def read_usage(
    lines: Iterable[bytes], visit: Callable[[schema.UsageRow], object]
) -> schema.UsageTotals:
    checked = checked_lines(lines)
    while "rows" not in (line := next(checked)):
        check_started("visit", visit(line))
    return cast(schema.UsageTotals, line)

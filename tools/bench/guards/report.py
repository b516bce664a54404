"""The tables of tools/bench/applications."""

import statistics

from common import print_table, short, spread

from guards.figures import FIGURES, GUARDED, RELEASED, SERVER, Figure, added_latency
from guards.rounds import Round, Rounds

SATURATED = 0.9


def median(rounds: list[Round], figure: str) -> float:
    return statistics.median(one[figure] for one in rounds)


def goal_cells(figure: Figure, reached: float) -> list[str]:
    if figure.least:
        return [f"at least {figure.least}", "yes" if reached >= figure.least else "**no**"]
    if figure.most:
        return [f"at most {figure.most}", "yes" if reached <= figure.most else "**no**"]
    return ["", ""]


def print_goals(rounds: dict[str, Rounds]) -> None:
    rows = [
        [figure.title, spread(figure.by_round(rounds[figure.rounds]))]
        + goal_cells(figure, figure.median(rounds))
        for figure in FIGURES
        if figure.rounds in rounds
    ]
    print_table(["figure", "ratio", "goal", "met"], rows)


def print_costs(rounds: dict[str, Rounds]) -> None:
    def cell(ones: list[Round], figure: str) -> str:
        if figure not in ones[0]:
            return "-"
        value = median(ones, figure)
        if figure == "p99":
            return str(short(1000 * value))
        return f"{value:.0%}" if figure.endswith("busy") else str(short(value))

    columns = {
        "a second": "per_second",
        "p99 ms": "p99",
        "CPU us": "us",
        "busy": "busy",
        "store's CPU us": "store_us",
        "store busy": "store_busy",
        "checks a request": "batch",
    }
    rows = [
        [name, case, *(cell(ones, figure) for figure in columns.values())]
        for name, cases in rounds.items()
        for case, ones in cases.items()
    ]
    print()
    print_table(["application", "case", *columns], rows)
    if any(name.startswith(SERVER) for name in rounds):
        print(f'\nFor "{SERVER}", the application is the load generator.')
    for case, ones in rounds.get(SERVER, {}).items():
        if median(ones, "store_busy") < SATURATED or median(ones, "busy") > SATURATED:
            print(f"**The load may not have saturated {case}: compare the stores' CPU times.**")


def print_latencies(lone: dict[str, Rounds]) -> None:
    rows = [
        [name] + [spread(added_latency(ones, c)) if c in ones else "-" for c in (GUARDED, RELEASED)]
        for name, ones in lone.items()
    ]
    if rows:
        print()
        print_table(["application", "added latency us", f"with {RELEASED}"], rows)

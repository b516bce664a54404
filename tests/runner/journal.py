"""The results of steps, kept between runs so that `tools/test --resume` can add them up."""

import dataclasses
import json
import pathlib
from collections.abc import Mapping


@dataclasses.dataclass(frozen=True)
class Run:
    """Results count together only if all of this is equal."""

    suite: str
    seed: int
    fuzz_seconds: int
    product: str | None  # a digest of its sources; None outside of a clone

    def command(self) -> str:
        fuzz = f" --fuzz {self.fuzz_seconds}" if self.fuzz_seconds else ""
        return f"tools/test --{self.suite} --seed {self.seed}{fuzz}"


@dataclasses.dataclass(frozen=True)
class Result:
    step: str
    passed: int = 0
    failed: int = 0
    seconds: float = 0
    cpu_seconds: float = 0
    remark: str = ""
    details: str = ""  # the tests that failed or were skipped
    earlier_failures: int = 0
    inputs: str = ""  # a digest of the step's commands, and of its files beyond the product


class Journal:
    """A file with one line for the start of each run, and one for each result. It only grows."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.entries: list[tuple[Run, Result | None]] = []
        for line in path.read_bytes().splitlines() if path.exists() else ():
            try:
                run, result = json.loads(line)
                self.entries.append((Run(**run), Result(**result) if result else None))
            except (ValueError, TypeError):
                continue  # A crash cut the line short, so its step will run again.

    def add(self, run: Run, result: Result | None = None) -> None:
        self.entries.append((run, result))
        line = json.dumps([dataclasses.asdict(run), result and dataclasses.asdict(result)])
        with self.path.open("a") as file:
            # The line break comes first, in case the last line is incomplete.
            file.write(f"\n{line}")

    def last_run(self, suite: str | None) -> Run | None:
        runs = [run for run, _ in self.entries if suite in (None, run.suite)]
        return runs[-1] if runs else None

    def results(self, run: Run, inputs: Mapping[str, str]) -> dict[str, Result]:
        """Returns the newest result of each step that had the same inputs as now."""
        return {
            result.step: result
            for other, result in self.entries
            if result and other == run and result.inputs == inputs.get(result.step)
        }

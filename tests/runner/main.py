"""Installs what the tests need, builds keyledger and tests it.

A run consists of named steps, and continues after a failure. It ends with the time and result of
each step, and the line `N passed, N failed`. Each step's output is in build/test-logs/.
"""

import argparse
import dataclasses
import difflib
import fcntl
import hashlib
import math
import os
import pathlib
import re
import secrets
import signal
import subprocess
import sys
import time
from collections.abc import Sequence

from execution import Execution, Step, in_bash
from journal import Journal, Result, Run
from sources import APART, Sources, read_sources
from steps import SUITES, steps_of

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOGS = ROOT / "build" / "test-logs"
NUMBER_MAX = 999_999_999
LOG_LINES_SHOWN = 150


class UsageError(Exception):
    pass


def number(text: str) -> int:
    if not re.fullmatch("[1-9][0-9]{0,8}", text):
        raise argparse.ArgumentTypeError(f"expected a number from 1 to {NUMBER_MAX}")
    return int(text)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/test", description=__doc__, allow_abbrev=False)
    suites = parser.add_mutually_exclusive_group()
    for name, description in SUITES.items():
        flags = [f"--{name}", *(["--all"] if name == "full" else [])]
        suites.add_argument(
            *flags, dest="suite", action="store_const", const=name, help=description
        )
    add = parser.add_argument
    add("--list", action="store_true", help="only name the steps; with --resume, their results")
    add(
        "--step",
        metavar="NAME",
        action="append",
        default=[],
        help="run only this step, after the setup that it needs, with the suite and seed of the "
        "last run, unless the product has changed since; can be repeated",
    )
    add(
        "--resume",
        action="store_true",
        help="continue the last run: keep each result, also a failure, unless the product or a "
        "file that the step runs has changed, and run the other steps",
    )
    add("--seed", metavar="N", type=number, help="start random tests from this seed")
    add("--fuzz", metavar="SECONDS", type=number, help="run each fuzzer that long; implies --full")
    add("--minutes", metavar="N", type=number, help="fail steps not started within N minutes")
    return parser.parse_args()


def choose_run(options: argparse.Namespace, journal: Journal, product: str | None) -> Run:
    """What the options leave open is as in the run that they continue, if they continue one."""
    continued = journal.last_run(options.suite)
    if options.resume and not product:
        raise UsageError("--resume needs a git clone, to tell whether the sources changed")
    if options.resume and not continued:
        of_suite = f" of --{options.suite}" if options.suite else ""
        raise UsageError(f"there is no run{of_suite} to resume")
    if not options.resume and not (options.step and continued and continued.product == product):
        continued = None
    runs = [Run(suite, 1, 0, product) for suite in SUITES if suite != "long"]
    runs.append(Run("long", 1 + secrets.randbelow(NUMBER_MAX), 60, product))
    if continued:
        runs = [continued] if options.resume else [continued, *runs]
    runs = [
        Run(run.suite, options.seed or run.seed, options.fuzz or run.fuzz_seconds, product)
        for run in runs
        if options.suite in (None, run.suite) and not (options.fuzz and run.suite == "quick")
    ]
    if not runs:
        raise UsageError("--fuzz needs --full or --long")
    for run in runs:
        steps = steps_of(run.suite, run.fuzz_seconds)
        unknown = [name for name in options.step if not parts_of(name, steps)]
        if not unknown:
            return run
    subject = f"--{run.suite} has" if options.suite or options.resume else "there is"
    similar = difflib.get_close_matches(unknown[0], [step.name for step in steps], 1, 0.8)
    hint = f"did you mean {similar[0]!r}?" if similar else "--long --list names all steps"
    raise UsageError(f"{subject} no step {unknown[0]!r}; {hint}")


def parts_of(name: str, steps: Sequence[Step]) -> list[str]:
    """A name without a number stands for all its parts."""
    return [step.name for step in steps if name in (step.name, re.sub(r"-\d+$", "", step.name))]


def with_setup(names: Sequence[str], steps: Sequence[Step]) -> list[Step]:
    """Returns the named steps and all that they need, which stands before them in `steps`."""
    wanted = set(names)
    for step in reversed(steps):
        if step.name in wanted:
            wanted.update(step.needs)
    return [step for step in steps if step.name in wanted]


def export_settings(run: Run) -> None:
    """Neither the settings of a server on this machine nor those of a test run by hand apply."""
    for name in list(os.environ):
        if name.startswith(("KEYLEDGER_", "BLACK_BOX_")):
            del os.environ[name]
    os.environ["KEYLEDGER_TEST_SEED"] = str(run.seed)
    if run.suite == "long":
        os.environ["KEYLEDGER_TEST_LONG"] = "1"


def line_of(result: Result) -> str:
    verdict, colour = ("FAILED", 31) if result.failed else ("good", 32)
    if sys.stdout.isatty() and os.environ.get("CI") != "true" and not os.environ.get("NO_COLOR"):
        verdict = f"\x1b[{colour}m{verdict}\x1b[0m"
    remarks = [verdict, result.remark]
    if result.earlier_failures:
        remarks.append(f"after {result.earlier_failures} failed run(s) of these sources")
    times = f"{result.seconds:5.0f} s {result.cpu_seconds:5.0f} s of CPU"
    return f"{result.step:24}{times}  {', '.join(filter(None, remarks))}"


class Inputs:
    """What the checks depend on beyond the product, as it was before the first step started."""

    def __init__(self, sources: Sources | None, steps: Sequence[Step]) -> None:
        self.sources = sources
        self.files: dict[str, set[str]] = {}
        self.digests: dict[str, str] = {}
        # An edit stays here when it is undone, since a build may have used it.
        self.edited: set[str] = set()
        for step in steps:
            if not sources or step.is_setup:
                continue
            listed = subprocess.run(in_bash(step.files), capture_output=True, text=True)
            patterns = listed.stdout.split() if listed.returncode == 0 else ["*"]
            self.files[step.name] = sources.inputs(patterns)
            commands = [each.command for each in with_setup([step.name], steps)]
            text = "\0".join([*commands, sources.digest_of(self.files[step.name])])
            self.digests[step.name] = hashlib.sha256(text.encode()).hexdigest()

    def note_edits(self) -> None:
        if self.sources:
            self.edited |= self.sources.changed_in(read_sources(ROOT) or Sources(ROOT, {}))

    def are_unedited(self, step: str) -> bool:
        return all(APART.fullmatch(path) and path not in self.files[step] for path in self.edited)


def execute(
    steps: Sequence[Step], run: Run, journal: Journal, inputs: Inputs, minutes: float
) -> dict[str, Result]:
    def note_start(step: Step) -> None:
        print(f"{step.name:24}started", flush=True)

    def note_result(result: Result, has_run: bool) -> Result:
        inputs.note_edits()
        if has_run and (digest := inputs.digests.get(result.step)):
            earlier = journal.results(run, inputs.digests).get(result.step)
            failures = earlier.earlier_failures + bool(earlier.failed) if earlier else 0
            result = dataclasses.replace(result, earlier_failures=failures, inputs=digest)
            if inputs.are_unedited(result.step):
                journal.add(run, result)
            else:
                print(f"The sources of {result.step} have changed, so --resume will repeat it.")
        print(line_of(result), flush=True)
        return result

    execution = Execution(steps, LOGS, 60 * minutes, note_start, note_result)
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(each) != signal.SIG_IGN:  # as under nohup
            signal.signal(each, lambda *_: execution.stop())
    results = execution.run()
    for step in steps:
        log = LOGS / f"{step.name}.log"
        if step.name in results and results[step.name].failed and log.exists():
            lines = log.read_text(errors="replace").splitlines()[-LOG_LINES_SHOWN:]
            print(f"\n--- the end of {log}:", *lines, sep="\n")
    interrupted = Result("", failed=1, remark="interrupted")
    return {
        s.name: results.get(s.name, dataclasses.replace(interrupted, step=s.name)) for s in steps
    }


def summarize(title: str, results: Sequence[Result], seconds: float) -> bool:
    print(f"\n{title}")
    for result in results:
        print(line_of(result) + (f"\n{result.details}" if result.details else ""))
    passed, failed = sum(r.passed for r in results), sum(r.failed for r in results)
    minutes = sum(result.cpu_seconds for result in results) / 60
    print(f"all of it took {seconds:.0f} s; these steps used {minutes:.1f} processor minutes")
    print(f"{passed} passed, {failed} failed")
    return not failed


def run_steps(
    options: argparse.Namespace, run: Run, steps: list[Step], journal: Journal, inputs: Inputs
) -> bool:
    began = time.monotonic()
    kept = journal.results(run, inputs.digests) if options.resume else {}
    if options.resume and not kept:
        print("No earlier result belongs to these sources and this seed.")
    # The build folders may have changed since, so the setup of a step always runs before it.
    names = options.step or [step.name for step in steps if not step.is_setup]
    due = with_setup([name for name in names if name not in kept], steps)
    print(f"To repeat this run: {run.command()}", flush=True)
    if not options.resume and not options.step:
        for log in LOGS.glob("*.log"):  # A reader could take it for a result of this run.
            log.unlink()
    journal.add(run)
    results = kept | execute(due, run, journal, inputs, options.minutes or math.inf)
    title = " --step ".join([run.command(), *options.step])
    listed = [results[step.name] for step in steps if step.name in results]
    return summarize(title, listed, time.monotonic() - began)


def list_results(run: Run, steps: Sequence[Step], kept: dict[str, Result]) -> None:
    print(run.command())
    for name in (step.name for step in steps if not step.is_setup):
        print(line_of(kept[name]) if name in kept else f"{name:24}still to run")


def main() -> bool:
    options = parse_options()
    os.chdir(ROOT)
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / "lock").open("w") as lock:
        try:
            if not options.list:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("tools/test is already running in this checkout")
        journal, sources = Journal(LOGS / "results.jsonl"), read_sources(ROOT)
        run = choose_run(options, journal, sources.product if sources else None)
        steps = steps_of(run.suite, run.fuzz_seconds)
        options.step = [part for name in options.step for part in parts_of(name, steps)]
        steps = with_setup(options.step, steps) if options.step else steps
        export_settings(run)  # The files of a step depend on the budget.
        if not options.list:
            return run_steps(options, run, steps, journal, Inputs(sources, steps))
    if options.resume:
        list_results(run, steps, journal.results(run, Inputs(sources, steps).digests))
        return True
    for step in steps:
        print(f"{step.name:24}{'setup' if step.is_setup else 'check'}  {step.description}")
    return True


if __name__ == "__main__":
    try:
        sys.exit(0 if main() else 1)
    except UsageError as error:
        print(f"tools/test: {error}", file=sys.stderr)
        sys.exit(2)

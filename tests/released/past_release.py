"""What own_tests, library_tests and library_api share: a release's files, and its differences."""

import argparse
import os
import pathlib
import re
import signal
import subprocess
import sys
from collections.abc import Iterable
from typing import NoReturn

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
# A release's tests were written for Debian's Python, Node and Go, and import Debian's modules.
PYTHON = "/usr/bin/python3" if os.path.exists("/usr/bin/python3") else sys.executable
DEBIAN_FIRST = f"/usr/bin:{os.environ['PATH']}"
# unittest prints "FAIL: test (folder.file.Class.test)", or "ERROR: setUpClass (folder.file.Class)".
FAILURE = re.compile(r"^(?:FAIL|ERROR): (\w+) \((?:[a-z_]+\.)+?(\w+)\.([A-Z]\w*)", re.M)
TEST = r"\w+\.py::(test\w+|tearDownClass)"
GO_TEST = r"\w+_test\.go::Test\w+"
COMPARISON = r"(defaults|examples)::(python|typescript|go)\.\w+"
PUBLIC_NAME = r"(python|typescript|go)::\S+"


def fail(reason: str) -> NoReturn:
    """Ends a check that can't run."""
    print(f"FAIL: {reason}\n0 passed, 1 failed")
    sys.exit(1)


def finish(passed: int, problems: list[str]) -> NoReturn:
    for problem in problems:
        print(f"FAIL: {problem}")
    print(f"{passed} passed, {len(problems)} failed")
    sys.exit(1 if problems else 0)


def read_differences(text: str, name: str = TEST) -> set[str]:
    """`name` is the pattern that each entry's first word must have."""
    listed = set()
    for line in text.splitlines():
        if line.strip() and not line.startswith("#"):
            if not re.match(rf"({name}) +\S", line):
                sys.exit(f"A difference needs a name, as its file describes, and a reason: {line}")
            listed.add(line.split()[0])
    return listed


def read_occasional(text: str) -> set[str]:
    """Returns the entries that may also pass."""
    return set(re.findall(r"^(\S+::\S+) +Sometimes:", text, re.M))


def library_differences(release: str, name: str) -> set[str]:
    """Returns the entries whose names have this pattern. They hold for the newest release only."""
    text = (HERE / "library_differences.txt").read_text()
    listed = read_differences(text, "|".join((TEST, GO_TEST, COMPARISON, PUBLIC_NAME)))
    is_newest = release == commits_in(ROOT)[-1]
    return {entry for entry in listed if is_newest and re.fullmatch(name, entry)}


def unexpected(failed: list[str], listed: set[str], occasional: Iterable[str] = ()) -> list[str]:
    problems = [f"{name} fails, and isn't listed" for name in failed if name not in listed]
    unseen = listed.difference(failed, occasional)
    return problems + [f"{name} is listed, but didn't fail" for name in sorted(unseen)]


def judge(results: dict[str, bool], listed: set[str]) -> tuple[int, list[str]]:
    """Like `compare`, given whether each test has passed."""
    failed = [name for name, has_passed in results.items() if not has_passed]
    passed = sum(has_passed != (name in listed) for name, has_passed in results.items())
    return passed, unexpected(failed, listed)


def compare(output: str, listed: set[str], occasional: Iterable[str] = ()) -> tuple[int, list[str]]:
    """Returns how many tests behaved as expected, and what didn't."""
    totals = re.search(r"^(\d+) passed, (\d+) failed\n\Z", output, re.M)
    if not totals or totals.groups() == ("0", "0"):
        return 0, ["the tests didn't run to their end"]
    failed = [f"{file}.py::{test}" for test, file, _ in sorted(set(FAILURE.findall(output)))]
    problems = unexpected(failed, listed, occasional)
    if int(totals[2]) != len(failed):
        problems.append(f"only {len(failed)} of {totals[2]} failures name a test; see above")
    return int(totals[1]) + sum(name in listed for name in failed), problems


def differences_in(listed: set[str], ran: list[str], existing: list[str]) -> set[str]:
    """Returns the entries of the files that run. One of an unknown file would never be checked."""
    files = {name: name.partition("::")[0] for name in listed}
    if unknown := sorted(set(files.values()) - set(existing)):
        sys.exit(f"A difference names a file that the release lacks: {', '.join(unknown)}")
    return {name for name, file in files.items() if file in ran}


def commits_in(root: pathlib.Path) -> list[str]:
    return re.findall(r"^\w+", (root / "tests/released/commits.txt").read_text(), re.M)


def library_options(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        description=description, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--release",
        metavar="COMMIT",
        default=commits_in(ROOT)[-1],
        help="another commit than the newest release, %(default)s; no difference counts as listed",
    )
    return parser


def call(*command: str | pathlib.Path) -> None:
    """Standard output is kept for the tests."""
    if subprocess.run(command, cwd=ROOT, stdout=sys.stderr, check=False).returncode != 0:
        fail(f"this failed: {' '.join(map(str, command))}")


def check_out(commit: str, place: pathlib.Path) -> pathlib.Path:
    """Makes a clone, because some tests call git."""
    find = ["git", "-C", str(ROOT), "cat-file", "-e", f"{commit}^{{commit}}"]
    if subprocess.run(find, capture_output=True, check=False).returncode != 0:
        fail(
            f"commit {commit} is not in the history here. Use a git clone, "
            "and run 'git fetch --unshallow' if it is shallow."
        )
    if not place.exists():
        call("git", "clone", "-q", "--shared", "--no-checkout", ROOT, place)
    call("git", "-C", place, "checkout", "-q", "--force", "--detach", commit)
    return place


def share_pinned_tools(place: pathlib.Path) -> None:
    """Lends the release today's tools if it pins the same versions. Otherwise it gets its own."""
    (place / "build").mkdir(exist_ok=True)
    for name, registry in (("client-python", "pypi"), ("client-typescript", "npm")):
        link, stamp = place / "build" / name, ROOT / "build" / name / "packages.txt"
        wanted = (place / "tools/packages" / f"{name}-{registry}.txt").read_text()
        if link.is_symlink():
            link.unlink()
        if not link.exists() and stamp.exists() and stamp.read_text() == wanted:
            link.symlink_to(stamp.parent)


def run_tests(place: pathlib.Path, binary: str, arguments: list[str]) -> str:
    lines = []
    with subprocess.Popen(
        [PYTHON, "tests/black_box/run.py", *arguments],
        cwd=place,
        env=os.environ | {"KEYLEDGER_BINARY": os.path.abspath(binary), "PATH": DEBIAN_FIRST},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as child:
        signal.signal(signal.SIGTERM, lambda *_: child.terminate())
        for line in child.stdout or ():
            lines.append(line)
            # Indented, so that the summary of tools/test doesn't show expected failures.
            print(f"    {line}", end="", flush=True)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    if lines[-1:] == ["interrupted\n"]:
        fail("the tests were interrupted")
    return "".join(lines)

#!/usr/bin/env python3
"""Runs the black-box tests: all of them, or the files that are named: `verify`, `test_verify.py`, or
all that a pattern fits, as in `'terminal*'`. A name is found in whichever folder it is. `billing/` means
all files of that folder.

The program under test is build/release/keyledger, or what KEYLEDGER_BINARY names. Several files run at
a time, each in a process of its own, since most tests wait for most of their time. The last line is
"N passed, N failed"; the exit status is 0 only if something passed and nothing failed. A skipped
test has failed, unless it lacks a privilege (harness/privileges.py). So has a file without tests, and each report
of a sanitizer counts as a failure.
"""

import argparse
import fnmatch
import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
import time
import unittest

# Debian's Python can't read the harness.
if __name__ == "__main__" and sys.version_info < (3, 15):
    RUNTIME = pathlib.Path(__file__).resolve().parents[2] / "tools" / "runtime"
    PYTHON = subprocess.check_output([RUNTIME, "python"], text=True).strip() + "/python3"
    os.execv(PYTHON, [PYTHON, *sys.argv])

from harness import privileges, sanitizers
from harness.budget import LONG, SANITIZED, SEED
from suites import LONGEST, SUITES

HERE = pathlib.Path(__file__).resolve().parent


class Counting(unittest.TextTestResult):
    """Also counts what passed. A test with failing parts counts once, as does a class."""

    def __init__(self, *arguments, **named):
        super().__init__(*arguments, **named)
        self.passed = 0
        self.wrong = set()

    def addSuccess(self, test):
        super().addSuccess(test)
        self.passed += 1

    def addUnexpectedSuccess(self, test):
        super().addUnexpectedSuccess(test)
        self.wrong.add(test.id())

    def addSkip(self, test, reason):
        if reason.startswith(privileges.PREFIX):
            super().addSkip(test, reason)
            self.stream.writeln(f"\nSKIPPED: {test.id()} {reason}")
        else:
            error = AssertionError(f"skipped, and not for a privilege: {reason}")
            self.addFailure(test, (AssertionError, error, None))

    def addFailure(self, test, error):
        super().addFailure(test, error)
        self.wrong.add(test.id())

    def addError(self, test, error):
        super().addError(test, error)
        self.wrong.add(test.id())

    def addSubTest(self, test, part, error):
        super().addSubTest(test, part, error)
        if error is not None:
            self.wrong.add(test.id())


def named(files, names):
    """Those of the files that have one of the names; a name that none has ends the program."""
    found = set()
    for name in names:
        pattern = pathlib.Path(name).name.removesuffix(".py")
        matches = {path for path in files if fnmatch.fnmatchcase(path.stem, pattern)
                   or fnmatch.fnmatchcase(path.stem, f"test_{pattern}")}
        if name.endswith("/"):
            matches = {path for path in files if path.parent.name == pattern}
        if not matches:
            sys.exit(f"no file of tests has the name {name}")
        found |= matches
    return found


def test_files():
    """The files of tests in all folders. Suites go by name, so no two may have the same."""
    found = {}
    for path in sorted({*HERE.rglob("test_*.py"), *HERE.rglob("*_test.py")}):
        other = found.setdefault(path.stem.removeprefix("test_"), path)
        if other != path:
            sys.exit(f"two files of tests have the same name: {other} and {path}")
    return sorted(found.values(), key=lambda path: path.name)


def module_of(path):
    return ".".join(path.relative_to(HERE).with_suffix("").parts)


def chosen(names, excepted):
    """The files to run, in a fixed order."""
    files = test_files()
    wanted = (named(files, names) or set(files)) - named(files, excepted)
    if len(wanted) == 1:  # as in each file's own process
        return list(wanted)
    first = [path for name in LONGEST for path in sorted(named(files, [name]))]
    return [path for path in dict.fromkeys(first + files) if path in wanted]


def part_of(files, part):
    """Deals the files out in turn. The longest come first, so each part gets some of them."""
    found = re.fullmatch(r"([1-9][0-9]*)/([0-9]+)", part)
    if not found or not int(found[1]) <= int(found[2]) <= len(files):
        sys.exit(f"--part takes K/N, where K is from 1 to N, and N at most {len(files)}: {part}")
    return files[int(found[1]) - 1 :: int(found[2])]


def run_here(files, options):
    """Runs the tests of the files; returns how many passed, and how many failed."""
    loader = unittest.TestLoader()
    if options.k:
        loader.testNamePatterns = [k if "*" in k else f"*{k}*" for k in options.k]
    runner = unittest.TextTestRunner(
        resultclass=Counting, failfast=options.failfast, verbosity=2 if options.verbose else 1
    )
    with sanitizers.reports() as problems:
        suites = {path.name: loader.loadTestsFromName(module_of(path)) for path in files}
        if not options.k:
            problems += [f"it has no tests: {name}" for name in suites if not suites[name].countTestCases()]
        result = runner.run(unittest.TestSuite(suites.values()))
    for problem in problems:
        print(f"FAIL: {' '.join(suites)}\n{problem}")
    return result.passed, len(result.wrong) + len(problems)


class Processes:
    """Runs files by this program, one a process, several at a time."""

    def __init__(self, jobs, arguments):
        self.jobs, self.arguments = jobs, arguments
        self.lock, self.running, self.ending = threading.Lock(), set(), False

    def _run(self, path):
        """What the file's tests said, their last line's two numbers, and the time that they took."""
        began = time.monotonic()
        command = [sys.executable, __file__, "--jobs", "1", *self.arguments, path.name]
        with self.lock:
            if self.ending:
                return path, "", (0, 0), ""
            child = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
            )
            self.running.add(child)
        with child.stdout:
            said = child.stdout.read()
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        with self.lock:
            self.running.discard(child)
        found = re.search(r"^(\d+) passed, (\d+) failed$", said, re.MULTILINE)
        passed, failed = map(int, found.groups()) if found else (0, 1)
        if child.returncode != 0 and failed == 0 and passed > 0:
            failed = 1
        took = f"{time.monotonic() - began:.0f} s, {usage.ru_utime + usage.ru_stime:.1f} s of CPU"
        return path, said, (passed, failed), took

    def run(self, files):
        import concurrent.futures  # here, because each file's own process would pay for it

        from harness import faulty_host

        if faulty_host.COMPILER:
            os.environ[faulty_host.LIBRARY_VARIABLE] = str(faulty_host.library())
        passed = failed = 0
        reports = []
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            try:
                futures = [pool.submit(self._run, path) for path in files]
                for future in concurrent.futures.as_completed(futures):
                    path, said, counts, took = future.result()
                    passed, failed = passed + counts[0], failed + counts[1]
                    if counts[1] or "--verbose" in self.arguments:
                        reports.append(said)
                    else:
                        reports += re.findall(r"^SKIPPED: .*", said, re.MULTILINE)
                    print(f"{path.stem}: {counts[0]} passed, {counts[1]} failed ({took})", flush=True)
            finally:
                self.end()
                # Last, because readers of a long log look at its end.
                for report in reports:
                    print(report)
        return passed, failed

    def end(self):
        """Those that run end with this program, and so do their servers."""
        with self.lock:
            self.ending = True
            for child in self.running:
                child.terminate()


def interrupt(*_):
    """Ends the run as Ctrl-C does. unittest would catch any other exception, and start the next test."""
    # Both tools/test and the parent process send the signal, and the second must not disturb the clean-up.
    signal.signal(signal.SIGTERM, lambda *_: None)
    raise KeyboardInterrupt


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("file", nargs="*", help="a file, or a pattern for several; all without any")
    parser.add_argument("--suite", choices=SUITES, help="the files of one step of tools/test")
    parser.add_argument("--part", metavar="K/N", help="only one of N parts, which add up to all files")
    parser.add_argument(
        "-x", "--except", metavar="FILE", action="append", default=[], dest="excepted",
        help="leave out a file, or what a pattern fits"
    )
    parser.add_argument(
        "-k", metavar="PATTERN", action="append", help="only tests with such a name"
    )
    parser.add_argument("--list", action="store_true", help="only print the files, and this program")
    parser.add_argument("-f", "--failfast", action="store_true", help="stop a file at its first failure")
    parser.add_argument(
        "-j",
        "--jobs",
        type=int,
        # Sanitized servers compute more than they wait, and would starve each other.
        default=(2 if SANITIZED else 3) * (os.cpu_count() or 1),
        help="files at a time (%(default)s)",
    )
    parser.add_argument("-v", "--verbose", action="store_true", help="name each test as it runs")
    options = parser.parse_args()

    names, excepted = SUITES.get(options.suite, ((), ()))
    files = chosen([*names, *options.file], [*excepted, *options.excepted])
    if options.part:
        files = part_of(files, options.part)
    if options.list:
        print(*(os.path.relpath(path) for path in (__file__, *files)), sep="\n")
        return

    signal.signal(signal.SIGTERM, interrupt)
    from harness.program import BINARY

    if not BINARY.is_file():
        sys.exit(f"{BINARY} is missing: build it, or name another in KEYLEDGER_BINARY")
    if options.jobs <= 1 or len(files) == 1:
        passed, failed = run_here(files, options)
    else:
        arguments = ["--verbose"] * options.verbose + [f"-k{name}" for name in options.k or ()]
        arguments += ["--failfast"] * options.failfast
        passed, failed = Processes(options.jobs, arguments).run(files)
    if options.k and not passed + failed:
        print(f"no test with a name like {' or '.join(options.k)} has run")
    if failed:
        print(f"to repeat: KEYLEDGER_TEST_SEED={SEED} KEYLEDGER_TEST_LONG={int(LONG)}")
    print(f"{passed} passed, {failed} failed")
    sys.exit(0 if passed and not failed else 1)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("interrupted")

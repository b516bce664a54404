"""Collects what sanitizers report in any program that the tests start.

An exit status is not enough: tests kill servers, and ThreadSanitizer continues after a race.
"""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

FINDING = re.compile(r"(ERROR|WARNING): \w+Sanitizer|runtime error:")
# ThreadSanitizer would start a symbolizer in every server, only to suppress RocksDB's reports.
UNSYMBOLIZED = " symbolize=0 stack_trace_format='    #%n [%m+%o]'"
FRAME = re.compile(r"\[(/.+)\+(0x[0-9a-f]+)\]")


def symbolized(report):
    """Adds functions and lines to the addresses in a report."""
    frames = list(dict.fromkeys(FRAME.findall(report)))
    if not frames or not shutil.which("llvm-symbolizer-22"):
        return report
    places = subprocess.run(
        ["llvm-symbolizer-22", "--pretty-print"],
        input="".join(f'"{module}" {offset}\n' for module, offset in frames),
        capture_output=True,
        text=True,
        check=False,
    ).stdout.split("\n\n")
    names = dict(zip(frames, places, strict=False))
    return FRAME.sub(lambda frame: f"{names.get(frame.groups(), '')} {frame[0]}", report)


@contextlib.contextmanager
def reports():
    """Yields a list that holds the reports once the block has ended."""
    found = []
    with tempfile.TemporaryDirectory(prefix="keyledger-sanitizers-") as folder:
        os.chmod(folder, 0o1733)  # some tests run the program as another user
        for name in ("ASAN_OPTIONS", "TSAN_OPTIONS", "UBSAN_OPTIONS"):
            os.environ[name] = f"{os.environ.get(name, '')} log_path={folder}/report"
        os.environ["TSAN_OPTIONS"] += UNSYMBOLIZED
        yield found
        texts = (path.read_text(errors="replace") for path in pathlib.Path(folder).iterdir())
        found.extend(symbolized(text) for text in texts if FINDING.search(text))

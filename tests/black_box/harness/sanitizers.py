"""Collects what sanitizers report in any program that the tests start.

An exit status is not enough: tests kill servers, and ThreadSanitizer continues after a race.
"""

import contextlib
import os
import pathlib
import re
import tempfile

FINDING = re.compile(r"(ERROR|WARNING): \w+Sanitizer|runtime error:")


@contextlib.contextmanager
def reports():
    """Yields a list that holds the reports once the block has ended."""
    found = []
    with tempfile.TemporaryDirectory(prefix="keyledger-sanitizers-") as folder:
        os.chmod(folder, 0o1733)  # some tests run the program as another user
        for name in ("ASAN_OPTIONS", "TSAN_OPTIONS", "UBSAN_OPTIONS"):
            os.environ[name] = f"{os.environ.get(name, '')} log_path={folder}/report"
        yield found
        texts = (path.read_text(errors="replace") for path in pathlib.Path(folder).iterdir())
        found.extend(text for text in texts if FINDING.search(text))

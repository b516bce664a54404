"""How much work random and exhaustive tests do, and the seed they start from.

By default every run is the same, so that a failure belongs to the change under test.
`tools/test --long` sets both variables.
"""

import os

LONG = os.environ.get("KEYLEDGER_TEST_LONG") == "1"
SEED = int(os.environ.get("KEYLEDGER_TEST_SEED") or 1)


def budget(short, long):
    return long if LONG else short

#!/usr/bin/env python3
"""Another name for verify_export.py, to run or to import. That script doesn't need this file."""

import sys

from verify_export import *  # noqa: F403
from verify_export import run

if __name__ == "__main__":
    sys.exit(run(sys.argv[1:]))

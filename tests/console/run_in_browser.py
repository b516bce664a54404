"""Runs the named files of tests. The last line is `N passed, N failed`. See browser_tests."""

import sys
import unittest

import browser_case  # noqa: F401, since it makes the black-box tests' modules known
from run import Counting

suite = unittest.TestLoader().loadTestsFromNames(sys.argv[1:])
result = unittest.TextTestRunner(resultclass=Counting, verbosity=2).run(suite)
print(f"{result.passed} passed, {len(result.wrong)} failed")
sys.exit(0 if result.passed and not result.wrong else 1)

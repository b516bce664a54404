"""tests/released/own_tests accepts exactly the listed failures."""

import runpy
import unittest

from harness.program import ROOT

SCRIPT = runpy.run_path(str(ROOT / "tests/released/own_tests"))
LISTED = {"test_keys.py::test_a"}
FAILED = "FAIL: test_a (keys.test_keys.Keys.test_a) (part=1)\n"
NO_CLASS = "ERROR: setUpClass (keys.test_keys.Others)\n"


class Differences(unittest.TestCase):
    def test_a_listed_failure_passes(self):
        self.assertEqual(SCRIPT["compare"](2 * FAILED + "2 passed, 1 failed\n", LISTED), (3, []))

    def test_anything_else_fails(self):
        for output, listed, cause in (
            (FAILED + "2 passed, 1 failed\n", set(), "test_a fails"),
            (FAILED + NO_CLASS + "2 passed, 2 failed\n", LISTED, "setUpClass fails"),
            ("3 passed, 0 failed\n", LISTED, "didn't fail"),
            (FAILED + "2 passed, 2 failed\n", LISTED, "only 1 of 2"),
            (FAILED, LISTED, "didn't run"),
            ("0 passed, 0 failed\n", set(), "didn't run"),
        ):
            _, (problem,) = SCRIPT["compare"](output, listed)
            self.assertIn(cause, problem)

    def test_each_entry_needs_a_reason(self):
        text = (ROOT / "tests/released/differences.txt").read_text() + "test_keys.py::test_a "
        self.assertLessEqual(LISTED, SCRIPT["read_differences"](text + "It has changed."))
        self.assertRaises(SystemExit, SCRIPT["read_differences"], text)

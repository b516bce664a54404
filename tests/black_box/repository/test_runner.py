"""run.py finds test files in any folder, and refuses what it can't run as asked."""

import re
import sys

from harness.program import BINARY, ROOT, run_program

from repository.tree import TreeCase

BLACK_BOX = ROOT / "tests" / "black_box"
ONE_TEST = "import unittest\nclass Case(unittest.TestCase):\n    def test(self): pass\n"
TERMINATED = """import atexit, os, signal, unittest
atexit.register(print, "the servers are stopped")
atexit.register(os.kill, os.getpid(), signal.SIGTERM)
class Case(unittest.TestCase):
    def test_1(self):
        with self.subTest():
            os.kill(os.getpid(), signal.SIGTERM)
        print("the test goes on")
    def test_2(self):
        print("another test starts")
"""


class Runner(TreeCase):
    def run_among(self, paths, *arguments, source=ONE_TEST, **variables):
        """Runs a copy of the runner in a tree that has one test in each of these files."""
        runner = {
            "run.py": (BLACK_BOX / "run.py").read_text(),
            "suites.py": "LONGEST = SUITES = {}",
        }
        root = self.plant(runner | dict.fromkeys(paths, source)).root
        variables |= {"KEYLEDGER_BINARY": str(BINARY), "PYTHONPATH": str(BLACK_BOX)}
        return run_program(
            root / "run.py", *arguments, binary=sys.executable, environment=variables
        )

    def test_a_file_is_found_in_any_folder(self):
        paths = ["test_one.py", "a/two_test.py", "a/b/test_three.py"]
        self.assertIn("3 passed, 0 failed", self.run_among(paths).stdout)
        self.assertEqual(self.run_among(paths, "three").stdout, "1 passed, 0 failed\n")

    def test_a_folder_stands_for_its_files_and_the_list_runs_none(self):
        paths = ["test_a.py", "a/test_one.py", "a/test_two.py"]
        self.assertIn("2 passed, 0 failed", self.run_among(paths, "a/").stdout)
        listed = self.run_among(paths, "--list", "-x", "a/").stdout.split()
        self.assertEqual([path.rpartition("/")[2] for path in listed], ["run.py", "test_a.py"])

    def test_the_parts_add_up_to_all_files(self):
        paths = [f"test_{letter}.py" for letter in "abcde"]
        said = "".join(self.run_among(paths, "-j2", "--part", f"{k}/2").stdout for k in (1, 2))
        self.assertCountEqual(re.findall(r"^(\w+): 1 passed", said, re.M), [p[:-3] for p in paths])
        for part in ("0/2", "3/2", "1/6", "half"):
            self.assertIn("--part takes K/N", self.run_among(paths, "--part", part).stderr)

    def test_sigterm_ends_the_run_and_a_second_one_does_not_disturb_that(self):
        result = self.run_among(["test_one.py"], source=TERMINATED)
        self.assertEqual(result.stdout, "the servers are stopped\n")
        self.assertEqual((result.returncode, result.stderr), (1, "interrupted\n"))

    def test_two_files_of_one_name_are_refused(self):
        result = self.run_among(["a/test_one.py", "b/test_one.py"])
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, "same name: .*a/test_one.py and .*b/test_one.py")

    def test_a_seed_that_is_no_number_is_refused(self):
        result = self.run_among(["test_one.py"], KEYLEDGER_TEST_SEED="seven")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, "^KEYLEDGER_TEST_SEED must be a whole number")

"""tests/released/own_tests chooses files by subject, and accepts exactly the listed failures.

The checks of the libraries share its list mechanism.
"""

import argparse
import pathlib
import runpy
import sys
import unittest

import run
from harness.program import ROOT

sys.path.append(str(ROOT / "tests/released"))  # for the module that the scripts share
SHARED = runpy.run_path(str(ROOT / "tests/released/past_release.py"))
LIBRARY_TESTS = runpy.run_path(str(ROOT / "tests/released/library_tests"))
SCRIPT = runpy.run_path(str(ROOT / "tests/released/own_tests"))
LISTED = {"test_keys.py::test_a"}
FAILED = "FAIL: test_a (keys.test_keys.Keys.test_a) (part=1)\n"
NO_CLASS = "ERROR: setUpClass (keys.test_keys.Others)\n"


class Differences(unittest.TestCase):
    def test_a_listed_failure_passes(self):
        self.assertEqual(SCRIPT["compare"](2 * FAILED + "2 passed, 1 failed\n", LISTED), (3, []))

    def test_only_an_occasional_difference_may_pass(self):
        text = "test_keys.py::test_a Sometimes: a race.\ntest_keys.py::test_b It has changed.\n"
        listed, occasional = SCRIPT["read_differences"](text), SCRIPT["read_occasional"](text)
        _, problems = SCRIPT["compare"]("3 passed, 0 failed\n", listed, occasional)
        self.assertEqual(problems, ["test_keys.py::test_b is listed, but didn't fail"])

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

    def test_only_the_entries_of_files_that_run_are_demanded(self):
        listed, files = LISTED | {"test_usage.py::test_b"}, ["test_keys.py", "test_usage.py"]
        self.assertEqual(SCRIPT["differences_in"](listed, files[:1], files), LISTED)
        with self.assertRaisesRegex(SystemExit, "lacks: test_usage.py"):
            SCRIPT["differences_in"](listed, files[:1], files[:1])


class Libraries(unittest.TestCase):
    def test_exactly_the_listed_results_may_differ(self):
        results = {"same": True, "corrected": False, "broken": False, "mended": True}
        passed, problems = SHARED["judge"](results, {"corrected", "mended", "misspelled"})
        self.assertEqual(passed, 2)
        self.assertEqual([one.split()[0] for one in problems], ["broken", "mended", "misspelled"])

    def test_the_list_is_well_formed(self):
        SHARED["library_differences"](SHARED["commits_in"](ROOT)[-1], ".*")

    def test_only_the_go_declaration_or_import_with_an_error_is_removed(self):
        imports = 'import (\n\t"fmt"\n\t"io"\n)\n'
        first, second = "func a() {\n\tgone()\n\n}\n", "func b() { fmt.Println() }\n"
        source = f"package p\n{imports}{first}{second}"
        remaining = LIBRARY_TESTS["without_declarations"](source, {4, 7})
        self.assertEqual(remaining, f'package p\nimport (\n\t"fmt"\n)\n{second}')


def files_of(*subjects):
    """Today's tests stand in for the release's, so that a shallow clone is enough."""
    return SCRIPT["files_of"](run, list(subjects))


def names_of(*subjects):
    return {path.name for path in files_of(*subjects)}


class Subjects(unittest.TestCase):
    def test_a_folder_stands_for_its_files_in_the_default_list(self):
        for subject in ("identity", "identity/", "tests/black_box/identity"):
            expected = [path for path in files_of() if path.parent.name == "identity"]
            self.assertEqual(files_of(subject), expected)
        self.assertIn("test_sign_on.py", names_of("identity"))
        self.assertNotIn("test_keycloak.py", names_of("identity"))

    def test_a_file_or_a_pattern_is_found_in_any_suite(self):
        self.assertEqual(names_of("keycloak", "own_t*"), {"test_keycloak.py", "test_own_tests.py"})

    def test_a_folder_comes_before_a_file_of_its_name(self):
        self.assertEqual(names_of("test_keys"), {"test_keys.py"})
        self.assertGreater(names_of("keys"), {"test_keys.py"})
        self.assertEqual(files_of("keys", "test_keys.py"), files_of("keys"))

    def test_an_unknown_subject_is_refused_with_the_known_ones(self):
        for subject in ("biling", "harness", "", "nothing*"):
            with self.assertRaisesRegex(SystemExit, r"(?s)subjects are:.* billing .*upgrade"):
                files_of("keys", subject)


class Parts(unittest.TestCase):
    def test_they_are_disjoint_and_add_up_to_the_whole(self):
        files = files_of()
        for count in (1, 2, 7, len(files)):
            parts = [SCRIPT["part_of"](files, number + 1, count) for number in range(count)]
            self.assertTrue(all(parts))
            self.assertCountEqual([path for part in parts for path in part], files)

    def test_an_empty_part_is_refused_since_the_runner_would_take_it_for_all_files(self):
        with self.assertRaisesRegex(SystemExit, "more parts"):
            SCRIPT["part_of"](files_of("test_keys"), 2, 2)

    def test_only_k_of_n_is_accepted(self):
        self.assertEqual(SCRIPT["read_part"]("2/3"), (2, 3))
        for text in ("0/3", "4/3", "1/0", "2", "-1/3", "1/2/3", ""):
            self.assertRaises(argparse.ArgumentTypeError, SCRIPT["read_part"], text)


class Preparations(unittest.TestCase):
    def commands(self, subject, build=False):
        """The name of each program, and its last argument."""
        commands = SCRIPT["preparations"](run, ROOT, files_of(subject), build)
        return [(pathlib.Path(command[0]).name, str(command[-1])) for command in commands]

    def test_the_program_is_built_unless_one_is_named(self):
        self.assertEqual([name for name, _ in self.commands("billing")], ["install-packages"])
        self.assertIn("make_program", self.commands("billing", build=True)[-1][1])

    def test_gateways_and_earlier_releases_are_provided_for_the_files_that_use_them(self):
        self.assertEqual(self.commands("gateways")[-1][0], "fetch")
        newest = SCRIPT["commits_in"](ROOT)[-1]
        self.assertEqual(self.commands("rolling_upgrade")[1:], [("build", newest)])

"""tools/tidy, in a small project with planted faults."""

import shutil
import subprocess

from harness.program import ROOT, run_program

from repository.tree import TreeCase

PROJECT = """cmake_minimum_required(VERSION 4.4)
project(planted C CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
foreach(name event_schema entry_schema passed_schema version_stamp)
    add_custom_target(${name})
endforeach()
add_library(code STATIC code/first.cpp code/second.cpp)
target_include_directories(code PRIVATE ${PROJECT_SOURCE_DIR})
"""
FILES = {
    ".gitignore": "build/\n",
    "CMakeLists.txt": PROJECT,
    "tools/lint-old-files": "",
    "code/first.hpp": '#pragma once\n#include "code/inner.hpp"  // a remark\n',
    "code/inner.hpp": "#pragma once\nint inner();\n",
    "code/first.cpp": '#include "code/first.hpp"\nint first() { return inner(); }\n',
    "code/second.cpp": "int second() { return 2; }\n",
}
USE_AFTER_FREE = """#include <memory>
int second(bool is_done) {
    auto owner = std::make_unique<int>(2);
    const int* number = owner.get();
    if (is_done) owner.reset();
    return *number;
}
int caller_that_avoids_the_fault() { return second(false); }
"""


class Tidy(TreeCase):
    def setUp(self):
        self.cache = self.plant({}).root
        self.root = self.make_project()

    def make_project(self):
        root = self.plant(FILES).root
        for name in ("tools/tidy", ".clang-tidy"):
            shutil.copy(ROOT / name, root / name)
        subprocess.run(["git", "init", "--quiet", root], check=True)
        return root

    def tidy(self, *arguments, totals):
        cache = {"XDG_CACHE_HOME": str(self.cache)}
        result = run_program(*arguments, binary=self.root / "tools/tidy", environment=cache)
        self.assertTrue(result.stdout.endswith(f"\n{totals}\n"), result)
        self.assertEqual(result.returncode == 0, totals.endswith(" 0 failed"))
        return result.stdout

    def test_the_analyzer_finds_a_use_after_free(self):
        (self.root / "code/second.cpp").write_text(USE_AFTER_FREE)
        self.tidy(totals="2 passed, 0 failed")
        said = self.tidy("--analyze", "code", totals="1 passed, 1 failed")
        self.assertRegex(said, r"second.cpp:6:12: warning: Use of memory after .*NewDelete")

    def test_a_header_that_no_new_source_includes_is_checked(self):
        (self.root / "code/alone.hpp").write_text("#pragma once\nint BadName();\n")
        self.assertIn("BadName", self.tidy(totals="2 passed, 1 failed"))
        self.tidy("--analyze", totals="2 passed, 0 failed")

    def test_only_a_source_that_has_passed_with_the_same_inputs_is_skipped(self):
        self.assertIn("0 of 2 sources", self.tidy(totals="2 passed, 0 failed"))
        self.root = self.make_project()
        self.assertIn("2 of 2 sources", self.tidy(totals="2 passed, 0 failed"))

        (self.root / "code/inner.hpp").write_text("#pragma once\nint inner();\nint BadName();\n")
        self.tidy("code/first.cpp", totals="1 passed, 0 failed")
        for _ in range(2):
            self.assertRegex(self.tidy(totals="1 passed, 1 failed"), "(?s)1 of 2 sources.*BadName")

        checks = self.root / ".clang-tidy"
        checks.write_text(checks.read_text().replace("lower_case", "UPPER_CASE"))
        self.tidy(totals="0 passed, 2 failed")

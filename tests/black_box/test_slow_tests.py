"""Which sources tests/slow_tests.py finds for a slow test: tools/test leaves it out by them."""

import pathlib
import sys
import unittest

from harness import ROOT

sys.path.insert(0, str(ROOT / "tests"))
import slow_tests


class SlowTests(unittest.TestCase):
    def sources(self, file):
        found = slow_tests.Sources().of(ROOT / file)
        return {str(path.relative_to(ROOT)) for path in found}

    def test_what_a_header_declares_is_followed_to_all_files_that_implement_it(self):
        found = self.sources("tests/replication/simulation/ledger_simulation_test.cpp")
        self.assertLessEqual(
            {
                "replication/raft/replica.hpp",
                "replication/raft/replica.cpp",
                "projections/tables/tables_digest.cpp",  # a part of Tables, without its own header
                "ledger/stored/event.capnp",  # a schema, of which a header is made
                "replication/raft/engine/engine.go",  # behind a header in C
            },
            found,
        )

    def test_a_parser_does_not_depend_on_the_layers_above_it(self):
        found = self.sources("tests/fuzz/fuzz_text.cpp")
        self.assertIn("ledger/base/base62.cpp", found)
        self.assertEqual({path.split("/")[0] for path in found}, {"ledger", "tests"})

    def test_a_hash_tells_contents_and_names_apart(self):
        here, other = pathlib.Path(__file__), ROOT / "README.md"
        self.assertEqual(slow_tests.hash_of([here, other]), slow_tests.hash_of([other, here, here]))
        self.assertNotEqual(slow_tests.hash_of([here]), slow_tests.hash_of([here, other]))

    def test_what_a_test_of_its_own_sources_looks_at_is_there(self):
        for name, patterns in (slow_tests.OWN_SOURCES | slow_tests.CLIENT_SOURCES).items():
            for pattern in patterns:
                self.assertTrue(list(ROOT.glob(pattern)), f"{pattern} of {name}")

    def test_each_slow_test_is_there_and_has_a_hash(self):
        named = {name for names in slow_tests.SLOW.values() for name in names}
        self.assertEqual(set(slow_tests.hashes()), named)
        for name in slow_tests.SLOW["unit"]:
            self.assertTrue((ROOT / "tests" / f"{name}.cpp").is_file(), name)
        for name in slow_tests.SLOW["black_box"]:
            self.assertTrue((ROOT / "tests" / "black_box" / f"{name}.py").is_file(), name)

#!/usr/bin/env python3
"""Which slow tests need not run, since what they test is as it was when they last passed.

    tests/slow_tests.py unchanged KIND    names them, one a line; KIND: unit, black_box, models
    tests/slow_tests.py hashes            of today's sources, as tests/passed.txt has them

The sources of a C++ file are the headers of the project that it includes, the files that implement
those, and so on. An upgrade of the compiler or of a library shows in no hash: tools/test --all runs
everything.
"""

import hashlib
import pathlib
import re
import sys
from collections.abc import Iterable

ROOT = pathlib.Path(__file__).resolve().parents[1]
PASSED = ROOT / "tests" / "passed.txt"
LAYERS = ("ledger", "projections", "replication", "http", "tools", "tests")

# Those that take ten seconds or more. A unit test is a test of ctest, and named like its file.
SLOW: dict[str, tuple[str, ...]] = {
    "unit": (
        "fuzz/fuzz_backup",
        "fuzz/fuzz_bodies",
        "fuzz/fuzz_event_codec",
        "fuzz/fuzz_notes",
        "fuzz/fuzz_passed_request",
        "fuzz/fuzz_peer_frame",
        "fuzz/fuzz_request_reader",
        "fuzz/fuzz_text",
        "fuzz/fuzz_verify_body",
        "ledger/rocksdb_kill_test",
        "projections/access_test",
        "replication/simulation/lease_simulation_test",
        "replication/simulation/ledger_simulation_test",
        "replication/simulation/simulation_test",
    ),
    "black_box": (
        "crash_test",
        "test_client_go",
        "test_client_python",
        "test_client_typescript",
        "test_cluster_faults",
        "test_cluster_life",
        "test_damage",
        "test_generated_clients",
        "test_real_witnesses",
        "test_rolling_upgrade",
    ),
    "models": ("models",),
}
# What a test needs and does not include.
MORE_SOURCES = {"ledger/rocksdb_kill_test": "tests/support/append_until_killed.cpp"}
# Tests of the program with a client library: what they use besides the program and its tests.
CLIENT_SOURCES = {
    "test_client_go": ("tools/clients/go", "tools/clients/package-go"),
    "test_client_python": (
        "http/openapi.yaml",
        "tools/clients/generate-types",
        "tools/clients/go/schema.go",
        "tools/clients/python",
        "tools/packages/client-python*.txt",
    ),
    "test_client_typescript": (
        "http/openapi.yaml",
        "tools/clients/typescript",
        "tools/packages/client-typescript*.txt",
    ),
}
# Tests of other things than the program: all that they look at. A pattern for files, or folders.
OWN_SOURCES = {
    "test_generated_clients": (
        "http/openapi.yaml",
        "tests/black_box/test_generated_clients.py",
        "tests/generated_clients",
        "tools/packages/clients*.txt",
    ),
    "test_real_witnesses": (
        "ledger/proof/witness_*.*",
        "replication/commit/recent_checkpoints.*",
        "tests/black_box/test_real_witnesses.py",
        "tests/witnesses",
        "tools/packages/witnesses*.txt",
        "tools/server/witness*.*",
    ),
}
# With the compiler's options. Those of single folders change with every new file, and have few.
BUILD_FILES = (ROOT / "CMakeLists.txt", ROOT / "CMakePresets.json")
PASSED_HEAD = """\
# Slow tests, with the hashes of their sources when all tests last passed. Written by tools/test.
"""

INCLUDE = re.compile(r'^#include ["<]([^">]+)[">]', re.MULTILINE)


class Sources:
    """Finds what a C++ file is made of."""

    def __init__(self) -> None:
        self._includes: dict[pathlib.Path, list[pathlib.Path]] = {}
        self._implementations: dict[pathlib.Path, list[pathlib.Path]] = {}
        for layer in LAYERS:
            for path in sorted((ROOT / layer).rglob("*.[chg]*")):
                if path.suffix in (".cpp", ".hpp", ".c", ".h"):
                    self._add(path)

    def _add(self, path: pathlib.Path) -> None:
        text = path.read_text(encoding="utf-8")
        included = [self._source_of(ROOT / name) for name in INCLUDE.findall(text)]
        self._includes[path] = included
        if path.suffix != ".cpp":
            return
        # One without a header of its own has a part of a class from a header beside it.
        own = path.with_suffix(".hpp")
        beside = [header for header in included if header.parent == path.parent]
        for header in [own] if own.is_file() else beside:
            self._implementations.setdefault(header, []).append(path)

    @staticmethod
    def _source_of(header: pathlib.Path) -> pathlib.Path:
        """Cap'n Proto makes its headers from schemas."""
        return header.with_suffix("") if header.name.endswith(".capnp.h") else header

    def of(self, first: pathlib.Path) -> set[pathlib.Path]:
        found: set[pathlib.Path] = set()
        waiting = [first]
        while waiting:
            path = waiting.pop()
            if path in found or not path.is_file():
                continue
            found.add(path)
            waiting += self._includes.get(path, [])
            waiting += self._implementations.get(path, [])
            if path.suffix == ".h":  # in front of code in C and Go
                waiting += files_below(path.parent)
        return found


def files_below(folder: pathlib.Path) -> list[pathlib.Path]:
    return [
        path for path in folder.rglob("*") if path.is_file() and "__pycache__" not in path.parts
    ]


def files_matching(patterns: Iterable[str]) -> list[pathlib.Path]:
    places = [place for pattern in patterns for place in ROOT.glob(pattern)]
    in_folders = [path for place in places if place.is_dir() for path in files_below(place)]
    return [*(place for place in places if place.is_file()), *in_folders]


def hash_of(files: Iterable[pathlib.Path]) -> str:
    total = hashlib.sha256()
    for path in sorted(set(files)):
        total.update(str(path.relative_to(ROOT)).encode() + b"\0")
        total.update(hashlib.sha256(path.read_bytes()).digest())
    return total.hexdigest()


def hashes() -> dict[str, str]:
    """Of each slow test by its name."""
    sources = Sources()
    found = {"models": hash_of(files_below(ROOT / "tests" / "model"))}
    for name in SLOW["unit"]:
        test = ROOT / "tests" / f"{name}.cpp"
        files = sources.of(test)
        if more := MORE_SOURCES.get(name):
            files |= sources.of(ROOT / more)
        # A fuzzer's first inputs, and its dictionary.
        files.update(files_below(test.with_suffix("")), test.parent.glob(f"{test.stem}.dict"))
        found[name] = hash_of([*files, *BUILD_FILES])
    program = sources.of(ROOT / "tools" / "keyledger.cpp")
    black_box = files_below(ROOT / "tests" / "black_box")
    for name in SLOW["black_box"]:
        client = files_matching(CLIENT_SOURCES.get(name, ()))
        found[name] = hash_of([*program, *black_box, *client, *BUILD_FILES])
    for name, patterns in OWN_SOURCES.items():
        found[name] = hash_of(files_matching(patterns))
    return found


def read_passed() -> dict[str, str]:
    if not PASSED.is_file():
        return {}
    lines = PASSED.read_text(encoding="utf-8").splitlines()
    pairs = (line.split() for line in lines if line and not line.startswith("#"))
    return {name: digest for digest, name in pairs}


def main() -> None:
    match sys.argv[1:]:
        case ["unchanged", kind] if kind in SLOW:
            passed, now = read_passed(), hashes()
            for name in SLOW[kind]:
                if passed.get(name) == now[name]:
                    print(name)
        case ["hashes"]:
            lines = (f"{digest} {name}\n" for name, digest in sorted(hashes().items()))
            print(PASSED_HEAD + "".join(lines), end="")
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()

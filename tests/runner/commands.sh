#!/usr/bin/env bash
# The functions that the steps of steps.py call, from the repository's root.

# shellcheck source=tools/common.sh
source tools/common.sh
export UBSAN_OPTIONS=print_stacktrace=1

# tools/runtime fills these: Python's before the runner starts, and the others in the steps that fetch tools.
PATH=$root/build/runtimes/python:$root/build/runtimes/node:$root/build/runtimes/java:$PATH

make_preset() { configure "$1" && build "$1" "$2"; }

fetch_tools() {
    tools/runtime node && tools/gateways/fetch && tools/python-tools lint && tools/python-tools browser &&
        tools/conda-tools store && tools/python-tools mkdocs && tests/providers/install oidc-provider &&
        tools/conda-tools oldest-go && tools/conda-tools oldest-node &&
        tools/python-tools client-python && tests/released/library_api --tools
}

# The tests would do this themselves, but within their step's time limit.
fetch_long_tools() {
    tools/runtime java && tests/collector/build && tests/witnesses/build && tests/providers/install keycloak &&
        tools/conda-tools kube-api && tools/conda-tools minio && tools/python-tools clients
}

# unit_tests PRESET [CTEST OPTION...]. ctest counts files; its log has the cases that Catch2 counted.
# The step's own time limit ends a test that hangs.
unit_tests() {
    local preset=$1 status=0
    shift
    use_toolchain || return
    ctest --preset "$preset" --parallel $((2 * jobs)) --timeout 0 "$@" || status=$?
    awk '/^[0-9]+\/[0-9]+ Test: / { good = 0; bad = 0 }
        /^All tests passed \(/ { for (i = 2; i <= NF; i++) if ($i == "test") good = $(i - 1) }
        /^test cases: / { for (i = 2; i <= NF; i++) {
            if ($i == "passed") good = $(i - 1)
            if ($i == "failed") bad = $(i - 1) } }
        /^Test Passed\.$/ { passed += good ? good : 1 }
        /^Test Failed\.$/ { passed += good; failed += bad ? bad : 1 }
        END { printf "%d passed, %d failed\n", passed, failed }' "build/$preset/Testing/Temporary/LastTest.log"
    return "$status"
}

# unit_test_files WANTED [UNWANTED]. Prints tests/CMakeLists.txt, and the sources of its programs whose labels
# match the first regular expression and not the second.
unit_test_files() {
    echo tests/CMakeLists.txt
    awk -v wanted="$1" -v unwanted="${2:-^$}" -F '[ ()]+' '
        $2 == "add_executable" { program = $3 }
        { for (i = 1; i <= NF; i++) if ($i ~ /\.cpp$/) sources[program] = sources[program] " tests/" $i }
        $2 == "add_test_files" { labels = $4 " " $5; if (labels ~ wanted && labels !~ unwanted) print sources[$3] }
        ' tests/CMakeLists.txt
}

timed_fuzzers() { KEYLEDGER_FUZZ_SECONDS=$1 unit_tests fuzz --parallel "$jobs"; }

# black_box PRESET [OPTION OF run.py...]
black_box() { KEYLEDGER_BINARY=$root/build/$1/keyledger tests/black_box/run.py "${@:2}"; }

sanitized_black_box() {
    BLACK_BOX_PATIENCE=4 BLACK_BOX_SANITIZED=1 TSAN_OPTIONS="suppressions=$root/tests/tsan.supp" black_box "$@"
}

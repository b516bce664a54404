"""The steps of each suite. A step stands after those that it needs."""

import dataclasses

from execution import Step

SUITES = {
    "quick": "every feature, through the program that tools/serve runs (the default)",
    "full": "also lint, unit tests under ASan, fuzzers, simulations, crashes, released ledgers, "
    "the browser, the site and the client libraries; fixed seeds and short budgets",
    "long": "the same with a random seed and long budgets, and TSan, servers under ASan, the "
    "last release, Debian 13, the static analyzer, and tests that need large downloads",
}
# Most tests wait more than they compute, so compilers run beside them and take the spare time.
# A check never does: it would get so little time that its limit would end it.
BACKGROUND = 10
SETUP_MINUTES_MAX = 240
BROWSER_TESTS = "tests/console/browser_tests"
CONSOLE_UNIT_TESTS = "tests/console/unit_tests"
DEBIAN_13 = "tests/packages/debian13"


def setup(name: str, description: str, command: str, *needs: str) -> Step:
    return Step(name, description, command, needs, is_setup=True, minutes_max=SETUP_MINUTES_MAX)


def check(name: str, description: str, command: str, *needs: str) -> Step:
    return Step(name, description, command, ("tools", *needs))


def in_lane(lane: str, step: Step, niceness: int = 0) -> Step:
    return dataclasses.replace(step, lane=lane, niceness=niceness)


def of_files(files: str, step: Step) -> Step:
    """Without this, any edit repeats the step."""
    return dataclasses.replace(step, files=files)


def of_patterns(patterns: str, step: Step) -> Step:
    return of_files(f"echo '{patterns}'", step)


def in_parts(count: int, step: Step) -> list[Step]:
    """Both of the step's commands must take --part."""
    if count == 1:
        return [step]
    return [
        dataclasses.replace(
            step,
            name=f"{step.name}-{part}",
            description=f"{step.description}, part {part} of {count}",
            command=f"{step.command} --part {part}/{count}",
            files=f"{step.files} --part {part}/{count}",
        )
        for part in range(1, count + 1)
    ]


def build(name: str, description: str, command: str) -> Step:
    return in_lane("builds", setup(f"build-{name}", description, command, "packages"), BACKGROUND)


def preset_of(built: str) -> str:
    """`built` is the name of a build, such as `asan-all`."""
    return built.partition("-")[0]


def black_box(name: str, description: str, built: str, suite: str, *needs: str) -> Step:
    """`suite` may be followed by more options of run.py."""
    function = "black_box" if built == "release" else "sanitized_black_box"
    command = f"{function} {preset_of(built)} --suite {suite}"
    step = check(name, description, command, f"build-{built}", *needs)
    return of_files(f"tests/black_box/run.py --list --suite {suite}", step)


def labelled(name: str, description: str, label: str, built: str) -> Step:
    """Runs the unit tests that have this label in tests/CMakeLists.txt."""
    command = f"unit_tests {preset_of(built)} --label-regex {label}"
    return of_files(f"unit_test_files {label}", check(name, description, command, f"build-{built}"))


def setup_steps(suite: str) -> list[Step]:
    """One step installs all packages, because two runs of apt would collide."""
    sets = "build black-box"
    sets += " test lint client-typescript" if suite != "quick" else ""
    sets += " clients witnesses debian13" if suite == "long" else ""
    return [
        setup("packages", "installs Debian's packages", f"tools/install-packages {sets}"),
        in_lane("builds", build("release", "builds the program", "make_release")),
    ]


def quick_steps() -> list[Step]:
    command = "black_box release --suite quick"
    return [
        *setup_steps("quick"),
        Step("black-box", "every feature, from outside", command, ("build-release",)),
    ]


def full_steps(suite: str) -> list[Step]:
    rules = "make_preset dev rules_tests && unit_tests dev --label-regex rules"
    site = "tools/site --binary build/release/keyledger && echo '1 passed, 0 failed'"
    browser = check("browser", "the console and portal", BROWSER_TESTS, "build-release")
    first_half, second_half = in_parts(2, of_files(f"{BROWSER_TESTS} --list", browser))
    console_units = check("console-units", "the console's unit tests", CONSOLE_UNIT_TESTS)
    models = check("models", "protocols, with a model checker", "tests/model/check")
    long_tools = setup("long-tools", "fetches large test servers", "fetch_long_tools", "tools")
    downloads = [long_tools.name] if suite == "long" else []
    features = black_box(
        "black-box", "every feature, from outside", "release", f"{suite} -x repository/", *downloads
    )
    repository = "use_toolchain && black_box release repository/"
    library_api = check("library-api", "the libraries' signatures", "tests/released/library_api")
    other_labels = "'rules|simulation|whole_program'"
    units = f"unit_tests asan --label-exclude {other_labels}"
    first = [
        *setup_steps(suite),
        setup("tools", "fetches gateways, linters and test servers", "fetch_tools", "packages"),
        *([long_tools] if suite == "long" else []),
        build("asan", "builds the unit tests with ASan and UBSan", "make_preset asan layer_tests"),
        in_lane("side", check("rules", "includes, namespaces and line lengths", rules)),
        in_lane("side", of_patterns("tests/console/*.ts", console_units)),
        in_lane("side", of_patterns("tests/model/*", models)),
        in_lane("side", of_patterns("tests/released/*", library_api)),
        check("lint", "formatting, linters and type checkers", "tools/lint"),
        of_patterns(
            "*.md docs/* tools/manual/*",
            check("site", "builds the manual's site and checks its links", site, "build-release"),
        ),
        # A browser runs one test at a time, so two run side by side.
        in_lane("side", first_half),
        second_half,
    ]
    parallel = [
        *in_parts(4 if suite == "long" else 1, features),
        # These tests read every file. In another step, they would let any edit repeat that one.
        check("repository", "the manual, the layout and the scripts", repository, "build-release"),
        of_files(
            f"unit_test_files . {other_labels} && echo 'tests/fuzz/*'",
            check("units-asan", "unit tests and short fuzz runs under ASan", units, "build-asan"),
        ),
        labelled("simulations-asan", "clusters in virtual time", "simulation", "asan"),
    ]
    # Beside the many processes of these steps, a browser would get a third of a core.
    return first + [dataclasses.replace(step, after=(first_half.name,)) for step in parallel]


def long_steps() -> list[Step]:
    def analyzer(name: str, folders: str, patterns: str = "") -> Step:
        command = f"use_toolchain && tools/tidy --analyze {folders}"
        step = check(f"analyzer-{name}", f"the static analyzer in {folders}", command)
        return of_patterns(patterns, step)

    upgrade = black_box(
        "upgrade", "beside the last release", "release", "upgrade", "build-released"
    )
    return [
        *full_steps("long"),
        build("asan-all", "builds the rest with ASan and UBSan", "make_preset asan all"),
        build("tsan", "builds the threaded code with TSan", "make_preset tsan threaded_tests"),
        build("released", "builds the last release from the history", "tests/released/build"),
        labelled("program-asan", "unit tests of routes and commands", "whole_program", "asan-all"),
        *in_parts(3, black_box("black-box-asan", "servers under ASan", "asan-all", "asan")),
        *in_parts(2, black_box("black-box-tsan", "servers under TSan", "tsan", "tsan")),
        labelled("units-tsan", "unit tests with several threads, under TSan", "threaded", "tsan"),
        *in_parts(2, upgrade),
        black_box("storm", "rude clients and a failing fleet", "release", "storm"),
        black_box("storm-asan", "the storm under ASan", "asan-all", "storm"),
        *(
            black_box(f"storm-tsan-{part}", "one fleet under TSan", "tsan", f"storm -k {name}")
            for part, name in enumerate(("Storm", "SecondFleet", "ThirdFleet"), 1)
        ),
        build("debian13", "runs tools/serve in a new Debian 13", f"{DEBIAN_13} new copy serve"),
        Step("debian13", "tools/test in that system", f"{DEBIAN_13} test", ("build-debian13",)),
        analyzer("core", "ledger projections replication"),
        analyzer("http", "http"),
        analyzer("tools", "tools", "tools/*.?pp"),
        analyzer("tests", "tests", "tests/*.?pp tests/CMakeLists.txt"),
    ]


def fuzz_steps(seconds: int) -> list[Step]:
    description = f"each fuzzer for {seconds} s"
    step = check("fuzzers", description, f"timed_fuzzers {seconds}", "build-fuzz")
    step = of_patterns("tests/fuzz/* tests/CMakeLists.txt", step)
    return [
        build("fuzz", "builds the fuzzers for long runs", "make_preset fuzz fuzzers"),
        dataclasses.replace(step, minutes_max=step.minutes_max * max(1, seconds // 30 - 1)),
    ]


def steps_of(suite: str, fuzz_seconds: int) -> list[Step]:
    if suite == "quick":
        return quick_steps()
    fuzzing = fuzz_steps(fuzz_seconds) if fuzz_seconds else []
    if suite == "full":
        return full_steps(suite) + fuzzing
    # One step runs at a time, so that each takes as long as it does with --step.
    return [in_lane("tests", step) for step in long_steps() + fuzzing]

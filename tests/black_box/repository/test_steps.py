"""tools/test: its named steps, and how their results add up. Most tests give it made-up steps."""

import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys

from harness.program import ROOT, environment_of, eventually, run_program

from repository.tree import Tree, TreeCase

# Each step notes that it ran. It fails while the file build/fail-NAME exists, and waits for a line
# while the pipe build/hold-NAME does.
COMMANDS = """
work() {
    echo "$1 $KEYLEDGER_TEST_SEED" >>build/ran
    if [ -e "build/hold-$1" ]; then read -r <"build/hold-$1"; fi
    if [ -e "build/fail-$1" ]; then echo "FAIL: test_$1"; echo "1 passed, 1 failed"; return 1; fi
    echo "2 passed, 0 failed"
}
"""
STEPS = """
from execution import Step
SUITES = {"quick": "", "full": "", "long": ""}
def steps_of(suite, fuzz_seconds):
    steps = [
        Step("build", "builds", "work build >/dev/null", lane="builds", is_setup=True),
        Step("one", "first", "work one", ("build",), files="echo tests/black_box/a/test_one.py"),
        Step("two", "second", "work two", files="echo 'tests/black_box/b/test_*.py'"),
    ]
    return steps + [Step("three", "third", THIRD, ("build",))] * (suite != "quick")
"""
# The step `three` doesn't list its files, so it depends on all.
FILES = {
    ".gitignore": "build/\n",
    "build/ran": "",
    "source": "1",
    "docs/page.md": "",
    "docs/unread.md": "",
    "tests/black_box/a/__init__.py": "",
    "tests/black_box/a/test_one.py": "from a.helper import shared\nDATA = 'tests' / 'data' / x\n",
    "tests/black_box/a/helper.py": "from harness import common\nPAGE = 'docs/page.md'\n",
    "tests/black_box/b/drivers/program.go": "",
    "tests/black_box/b/test_two.py": "'Unlike docs/page.md.'\nimport harness.common\n",
    "tests/black_box/harness/__init__.py": "",
    "tests/black_box/harness/common.py": "",
    "tests/data/input": "",
}


class Steps(TreeCase):
    def setUp(self):
        self.make_clone()

    def make_clone(self, third="work three"):
        self.root = self.plant(FILES).root
        shutil.copytree(ROOT / "tests/runner", self.root / "tests/runner")
        (self.root / "tests/runner/commands.sh").write_text(COMMANDS)
        (self.root / "tests/runner/steps.py").write_text(f"THIRD = {third!r}\n{STEPS}")
        (self.root / "tools").mkdir()
        for name in ("tools/test", "tools/common.sh", "tools/runtime", ".python-version"):
            shutil.copy(ROOT / name, self.root / name)
        self.git("init")
        self.commit()

    def git(self, *arguments):
        settings = [
            "-c",
            "user.name=T",
            "-c",
            "user.email=t@example.com",
            "-c",
            "commit.gpgsign=no",
        ]
        command = ["git", *settings, *arguments]
        subprocess.run(command, cwd=self.root, check=True, capture_output=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message", "change")

    def edit(self, name):
        with (self.root / name).open("a") as file:
            file.write("# edited\n")

    def ran(self):
        return [line.split() for line in (self.root / "build/ran").read_text().splitlines()]

    def check(self, *arguments, runs, totals=None, status=0):
        """Runs tools/test, which must run exactly the steps in `runs`. Returns what it printed."""
        (self.root / "build/ran").write_text("")
        result = run_program(*arguments, binary=self.root / "tools/test")
        said = result.stdout + result.stderr
        self.assertEqual(result.returncode, status, said)
        self.assertCountEqual([name for name, _ in self.ran()], runs.split(), said)
        if totals:
            self.assertEqual(result.stdout.splitlines()[-1], totals, said)
        return said

    def start_until_held(self, step, *arguments):
        subprocess.run(["mkfifo", self.root / f"build/hold-{step}"], check=True)
        command = [self.root / "tools/test", *arguments]
        process = subprocess.Popen(command, env=environment_of(), stdout=subprocess.PIPE, text=True)
        self.enterContext(process)
        self.addCleanup(process.terminate)
        eventually(lambda: step in dict(self.ran()), 30, f"the start of {step}")
        return process

    def test_the_list_names_the_steps_and_runs_none(self):
        said = self.check("--full", "--list", runs="")
        self.assertEqual(
            [line.split()[:2] for line in said.splitlines()],
            [["build", "setup"], ["one", "check"], ["two", "check"], ["three", "check"]],
        )

    def test_the_list_of_a_resumed_run_says_which_results_count(self):
        self.check("--step", "two", runs="two")
        said = self.check("--resume", "--list", runs="")
        self.assertRegex(said, r"--quick --seed 1\none +still to run\ntwo .* good")
        self.assertNotIn("good", self.check("--resume", "--list", "--seed", "2", runs=""))

    def test_a_step_can_wait_for_another_that_it_does_not_need(self):
        steps = self.root / "tests/runner/steps.py"
        waiting = '"work two", after=("one",), lane="side"'
        steps.write_text(steps.read_text().replace('"work two"', waiting))
        (self.root / "build/fail-one").touch()
        said = self.check(runs="build one two", totals="3 passed, 1 failed", status=1)
        self.assertRegex(said, r"one .* FAILED.*\ntwo +started")
        self.check("--step", "two", runs="two")

    def test_only_a_new_run_deletes_the_logs_of_earlier_ones(self):
        log = self.root / "build/test-logs/three.log"
        self.check("--full", runs="build one two three")
        self.check("--step", "two", runs="two")
        self.assertTrue(log.exists())
        self.check(runs="build one two")
        self.assertFalse(log.exists())

    def test_a_step_runs_with_only_the_setup_that_it_needs(self):
        self.check("--step", "one", runs="build one", totals="2 passed, 0 failed")
        self.check("--step", "two", runs="two")
        self.check("--step", "three", "--step", "two", runs="build two three")

    def test_what_it_cannot_do_as_asked_runs_nothing(self):
        self.assertIn("no step 'four'", self.check("--step", "four", runs="", status=2))
        self.assertIn("did you mean 'three'", self.check("--step", "thre", runs="", status=2))
        self.assertIn("no run to resume", self.check("--resume", runs="", status=2))
        for arguments in (["--quick", "--step", "three"], ["--step="], ["--seed", "0"], ["--res"]):
            self.check(*arguments, runs="", status=2)
        self.check(runs="build one two")
        shutil.rmtree(self.root / ".git")
        self.assertIn("needs a git clone", self.check("--resume", runs="", status=2))

    def test_single_steps_add_up_to_a_run_with_one_seed(self):
        self.check("--long", "--step", "one", runs="build one")
        seed = dict(self.ran())["one"]
        self.check("--step", "two", runs="two")
        self.check("--resume", runs="build three", totals="6 passed, 0 failed")
        self.assertEqual(dict(self.ran())["three"], seed)
        self.check("--resume", runs="", totals="6 passed, 0 failed")

    def test_an_interrupted_step_runs_again(self):
        process = self.start_until_held("three", "--full")
        self.assertIn("already running", run_program(binary=self.root / "tools/test").stderr)
        process.send_signal(signal.SIGTERM)
        self.assertRegex(process.communicate()[0], r"three .* FAILED, interrupted")
        self.assertEqual(process.returncode, 1)
        (self.root / "build/hold-three").unlink()
        with (self.root / "build/test-logs/results.jsonl").open("a") as journal:
            journal.write('\n[{"suite": "fu')
        self.check("--resume", runs="build three", totals="6 passed, 0 failed")
        self.check("--resume", runs="", totals="6 passed, 0 failed")

    def test_no_result_of_another_product_or_other_settings_counts(self):
        everything = "build one two three"
        self.check("--full", runs=everything)
        changes = {
            "an edit": lambda: (self.root / "source").write_text("2"),
            "another edit": lambda: (self.root / "source").write_text("3"),
            "a new file": lambda: (self.root / "new").write_text("1"),
            "an edit of that": lambda: (self.root / "new").write_text("2"),
            "its mode": lambda: (self.root / "new").chmod(0o755),
            "a deletion": (self.root / "source").unlink,
            "the runner": lambda: self.edit("tests/runner/commands.sh"),
        }
        for name, change in changes.items():
            with self.subTest(name):
                change()
                self.assertIn("No earlier result", self.check("--resume", runs=everything))
        self.check("--resume", "--seed", "2", runs=everything)
        self.check("--resume", "--fuzz", "5", runs=everything)
        self.check("--long", "--seed", "1", "--step", "two", runs="two")
        self.check("--resume", runs="build one three")

    def test_an_edit_repeats_only_the_steps_that_run_the_file(self):
        self.check("--full", runs="build one two three")
        for name, repeated in {
            "tests/black_box/a/test_one.py": "one",
            "tests/black_box/a/helper.py": "one",
            "docs/page.md": "one",
            "tests/data/input": "one",
            "tests/black_box/b/test_new.py": "two",
            "tests/black_box/b/drivers/program.go": "two",
            "tests/black_box/harness/common.py": "one two",
            "docs/unread.md": "",
        }.items():
            with self.subTest(name):
                self.edit(name)
                self.check("--resume", runs=f"build {repeated} three", totals="6 passed, 0 failed")
        self.commit()
        self.check("--resume", runs="", totals="6 passed, 0 failed")
        self.check("--full", runs="build one two three")

    def test_a_mended_test_joins_the_run_in_which_it_failed(self):
        (self.root / "build/fail-two").touch()
        self.check("--long", runs="build one two three", status=1)
        seed = dict(self.ran())["two"]
        (self.root / "build/fail-two").unlink()
        self.edit("tests/black_box/b/test_two.py")
        self.commit()
        self.assertIn(f"--long --seed {seed}", self.check("--step", "two", runs="two"))
        self.check("--resume", runs="build three", totals="6 passed, 0 failed")

    def test_a_step_is_repeated_if_its_command_or_that_of_its_setup_changes(self):
        steps = self.root / "tests/runner/steps.py"
        self.check(runs="build one two")
        steps.write_text(steps.read_text().replace("work build", "work build again"))
        self.check("--resume", runs="build one")
        steps.write_text(steps.read_text().replace("work two", "work two again"))
        self.check("--resume", runs="two")

    def test_a_step_that_cannot_list_its_files_depends_on_all(self):
        steps = self.root / "tests/runner/steps.py"
        steps.write_text(steps.read_text().replace('"echo tests/', '"false tests/'))
        self.check(runs="build one two")
        self.edit("docs/unread.md")
        self.check("--resume", runs="build one")

    def test_a_step_during_which_its_sources_changed_is_not_kept(self):
        edits = {"source": True, "tests/data/input": True, "docs/unread.md": False}
        for name, is_void in edits.items():
            with self.subTest(name):
                self.make_clone()
                process = self.start_until_held("one", "--step", "one")
                self.edit(name)
                (self.root / "build/hold-one").write_text("\n")
                self.assertEqual("of one have changed" in process.communicate()[0], is_void)
                (self.root / "build/hold-one").unlink()
                self.git("restore", name)
                self.check("--resume", runs="build one two" if is_void else "two")

    def test_a_failure_stays_until_its_step_is_repeated_and_is_then_still_named(self):
        (self.root / "build/fail-one").touch()
        self.check(runs="build one two", totals="3 passed, 1 failed", status=1)
        (self.root / "build/fail-one").unlink()
        said = self.check("--resume", runs="", totals="3 passed, 1 failed", status=1)
        self.assertIn("FAIL: test_one", said)
        self.check("--step", "one", runs="build one")
        self.assertRegex(self.check("--resume", runs=""), r"one .* good, .* after 1 failed run")

    def test_a_repeated_step_belongs_to_the_run_in_which_it_failed(self):
        (self.root / "build/fail-one").touch()
        self.check("--full", "--seed", "7", runs="build one two three", status=1)
        said = self.check("--step", "one", runs="build one", status=1)
        self.assertIn("tools/test --full --seed 7 --step one", said)
        self.check("--resume", runs="", totals="5 passed, 1 failed", status=1)

    def test_the_summary_says_why_a_program_was_aborted(self):
        causes = ["a.cpp:9: f(): Assertion 'x' failed.", "SUMMARY: libFuzzer: deadly signal"]
        self.make_clone(third="".join(f'echo "{cause}"; ' for cause in causes) + "seq 200; false")
        said = self.check("--full", runs="build one two", totals="4 passed, 1 failed", status=1)
        for cause in causes:
            self.assertIn(f"\n    {cause}\n", said)

    def test_a_step_that_hangs_is_ended_with_all_its_processes(self):
        self.make_clone(
            third="sh -c 'trap \"\" TERM; echo $$ >build/id; exec tail -f source'; true"
        )
        steps = self.root / "tests/runner/steps.py"
        steps.write_text(steps.read_text().replace("THIRD, (", "THIRD, minutes_max=0.1, needs=("))
        self.assertIn("stopped after", self.check("--step", "three", runs="build", status=1))
        status = pathlib.Path("/proc", (self.root / "build/id").read_text().strip())
        eventually(lambda: not status.exists(), what="the end of the process")

    def test_a_step_whose_setup_failed_counts_as_failed_and_runs_on_resuming(self):
        (self.root / "build/fail-build").touch()
        said = self.check(runs="build two", totals="2 passed, 2 failed", status=1)
        self.assertIn("not run, since build failed", said)
        (self.root / "build/fail-build").unlink()
        self.check("--resume", runs="build one", totals="4 passed, 0 failed")

    def test_a_step_fails_by_its_status_by_its_count_or_if_it_counts_nothing(self):
        commands = ("echo '1 passed, 0 failed'; false", "echo '1 passed, 1 failed'", "true")
        for command in (*commands, "echo '0 passed, 0 failed'", "kill -9 $$"):
            with self.subTest(command):
                self.make_clone(third=command)
                said = self.check("--step", "three", runs="build", status=1)
                self.assertRegex(said, r"three .* FAILED")


class RealSteps(TreeCase):
    def names(self, *arguments):
        result = run_program("--list", *arguments, binary=ROOT / "tools/test")
        self.assertEqual(result.returncode, 0, result.stderr)
        return [line.split()[0] for line in result.stdout.splitlines()]

    def test_the_long_suite_has_every_step_of_the_full_one(self):
        full, long = self.names("--full"), self.names("--long")
        self.assertEqual(len(long), len(set(long)))
        self.assertLessEqual(set(full), {*long, *(re.sub(r"-\d+$", "", name) for name in long)})

    def test_no_check_yields_to_other_steps_and_then_runs_into_its_limit(self):
        script = "import steps; print(*(s.name for s in steps.steps_of('full', 1) if s.niceness))"
        found = subprocess.check_output([sys.executable, "-c", script], cwd=ROOT / "tests/runner")
        self.assertEqual({name.split(b"-")[0] for name in found.split()}, {b"build"})

    def test_a_name_without_a_number_means_all_parts(self):
        parts = [name for name in self.names("--long") if re.fullmatch(r"upgrade-\d", name)]
        self.assertGreater(len(parts), 1)
        self.assertEqual(self.names("--long", "--step", "upgrade")[-len(parts) :], parts)

    def test_a_step_brings_what_its_setup_needs(self):
        self.assertEqual(
            self.names("--step", "upgrade-1"),
            ["packages", "build-release", "tools", "build-released", "upgrade-1"],
        )

    def test_every_test_is_among_the_files_of_a_step_that_lists_its_own(self):
        """Otherwise --resume would keep a result from before an edit of that test."""
        script = (
            "import main; sources = main.read_sources(main.ROOT)\n"
            "steps = [s for s in main.steps_of('long', 0) if s.files != \"echo '*'\"]\n"
            "files = main.Inputs(sources, [s for s in steps if 'analyzer' not in s.name]).files\n"
            "print(*set().union(*files.values()))"
        )
        variables = {"PYTHONPATH": str(ROOT / "tests/runner"), "KEYLEDGER_TEST_LONG": "1"}
        found = subprocess.check_output(
            [sys.executable, "-c", script], cwd=ROOT, env=os.environ | variables, text=True
        )
        test = re.compile(
            r"tests/(?!packages/|black_box/repository/).+/(test_\w+\.py|\w+_test\.\w+)"
        )
        self.assert_none(set(filter(test.fullmatch, Tree().files)).difference(found.split()))

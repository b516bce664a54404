"""What tools/serve says while it builds, with a made-up build."""

import shutil
import subprocess

from harness.program import PROGRAM_SECONDS, ROOT

from repository.tree import TreeCase


class FirstBuild(TreeCase):
    def script(self, text: str) -> list[str]:
        """A command that runs `text` with the functions of a copy of tools/common.sh."""
        root = self.plant({"tools/common.sh": ""}).root
        shutil.copy(ROOT / "tools/common.sh", root / "tools")
        return ["bash", "-euc", f"source {root}/tools/common.sh; use_toolchain() {{ :; }}; {text}"]

    def build(self, body: str) -> subprocess.CompletedProcess[str]:
        command = self.script(f"make_release() {{ {body}; }}; make_program")
        return subprocess.run(command, capture_output=True, text=True, timeout=PROGRAM_SECONDS)

    def test_a_log_gets_progress_while_the_compiler_is_silent(self) -> None:
        with subprocess.Popen(
            self.script("show_progress 1"), stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        ) as shown:
            print("[3/68] Building CXX object", file=shown.stdin, flush=True)
            lines = (line for line in shown.stderr if "no step" not in line)
            for _ in range(2):
                self.assertRegex(next(lines), r"^Building: 3 of 68 steps done after \d+:\d\d$")
            shown.communicate(timeout=PROGRAM_SECONDS)
        self.assertEqual(shown.returncode, 0)

    def test_only_a_failed_build_shows_the_compilers_output(self) -> None:
        good, bad = self.build("echo some output"), self.build("echo some output; false")
        self.assertEqual((good.returncode, bad.returncode), (0, 1))
        self.assertNotIn("some output", good.stdout + good.stderr)
        self.assertIn("some output", bad.stderr)

"""How the scripts get GCC and CMake, with a made-up conda client."""

import os
import shutil
import subprocess

from harness.program import PROGRAM_SECONDS, ROOT

from repository.tree import TreeCase

PLATFORM = "linux-" + os.uname().machine.replace("x86_64", "64")
SUM, OTHER_SUM = "a" * 64, "b" * 64
# It ignores what it is asked for, and installs the lines of the file `channel`.
CLIENT = """#!/bin/bash
echo "$*" >>asked
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/conda-meta" "$2/bin"
printf '#!/bin/sh\\necho cmake version 99.0\\n' >"$2/bin/cmake"
chmod +x "$2/bin/cmake"
while read -r name sum; do
    echo "{\\"sha256\\": \\"$sum\\"}" >"$2/conda-meta/$name.json"
done <channel
"""
LOCK = "tools/packages/cmake-conda.lock"


class Toolchain(TreeCase):
    def setUp(self) -> None:
        programs = {f"bin/{name}": "#!/bin/sh\necho 99\n" for name in ("g++", "gcc", "c++", "cc")}
        programs |= {"bin/cmake": "#!/bin/sh\necho cmake version 3.25\n", "bin/micromamba": CLIENT}
        files = {
            "tools/packages/cmake-conda.txt": "cmake==99.0\n",
            LOCK: f"{PLATFORM} cmake 99.0 h_0 {SUM}\n",
            "channel": f"cmake-99.0-h_0 {SUM}\n",
            "asked": "",
        }
        self.root = self.plant(programs | files).root
        for name in programs:
            (self.root / name).chmod(0o755)
        for name in ("tools/common.sh", "tools/conda-tools"):
            shutil.copy(ROOT / name, self.root / name)

    def use(self) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["bash", "-c", "source tools/common.sh && use_toolchain && cmake --version"],
            cwd=self.root,
            env={"PATH": f"{self.root}/bin:/usr/bin:/bin", "SKIP_PACKAGES": "1"},
            capture_output=True,
            text=True,
            timeout=PROGRAM_SECONDS,
        )

    def assert_refused(self, words: str) -> None:
        result = self.use()
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn(words, result.stderr)
        self.assertFalse((self.root / "build/cmake").exists())

    def test_it_is_fetched_once_by_its_checksum_also_without_apt(self) -> None:
        for _ in range(2):
            self.assertEqual(self.use().stdout, "cmake version 99.0\n")
        (asked,) = (self.root / "asked").read_text().splitlines()
        self.assertIn(f"cmake[version='==99.0',build=h_0,sha256={SUM}]", asked)

    def test_a_package_with_another_checksum_is_refused(self) -> None:
        (self.root / "channel").write_text(f"cmake-99.0-h_0 {OTHER_SUM}\n")
        self.assert_refused("cmake-99.0-h_0 doesn't match")

    def test_a_changed_lock_fetches_again_and_a_failure_keeps_the_old_files(self) -> None:
        self.use()
        (self.root / LOCK).write_text(f"{PLATFORM} cmake 99.0 h_0 {OTHER_SUM}\n")
        result = self.use()
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("doesn't match", result.stderr)
        self.assertTrue((self.root / "build/cmake/commands/cmake").exists())

    def test_a_package_that_the_lock_lacks_is_refused(self) -> None:
        (self.root / "channel").write_text(f"cmake-99.0-h_0 {SUM}\nzlib-1-h_0 {SUM}\n")
        self.assert_refused("zlib-1-h_0 doesn't match")

    def test_a_platform_that_the_lock_lacks_is_refused(self) -> None:
        (self.root / LOCK).write_text(f"linux-s390x cmake 99.0 h_0 {SUM}\n")
        self.assert_refused(f"no packages for {PLATFORM}")

    def test_a_platform_that_is_listed_without_pins_gets_a_warning(self) -> None:
        (self.root / LOCK).write_text(f"{PLATFORM}\n")
        result = self.use()
        self.assertEqual(result.stdout, "cmake version 99.0\n")
        self.assertIn(f"no checksums for {PLATFORM}", result.stderr)

    def test_the_real_locks_have_the_versions_that_their_lists_name(self) -> None:
        for name in ("cmake", "gcc-x86_64", "gcc-aarch64"):
            wanted = ROOT / f"tools/packages/{name}-conda.txt"
            package, version = wanted.read_text().splitlines()[-1].split("==")
            lines = wanted.with_suffix(".lock").read_text().splitlines()
            pinned = {line.split()[2] for line in lines if line.split()[1:2] == [package]}
            self.assertEqual(pinned, {version}, "run tools/conda-tools --pin")

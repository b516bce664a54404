"""The manual's quick start, typed by a user without privileges after each kind of installation."""

from __future__ import annotations

import pathlib
import re
import unittest

from repository.pages import agrees, blocks_of  # type: ignore[import-not-found, unused-ignore]
from system import DEB_13, IDLE, ROOT, System, needs_deb_13, package

AS_USER = "cd /srv/user; HOME=$PWD setpriv --reuid=1000 --regid=1000 --clear-groups"
MARK = "--- ended with "


class QuickStart(unittest.TestCase):
    def new_system(self, release: str) -> System:
        system = System(release)
        self.addCleanup(system.close)
        return system

    def play(self, system: System) -> None:
        serve, *blocks = blocks_of(ROOT / "docs/start/quick-start.md")
        self.assertIn("serve", serve.marks)
        system.start(IDLE)
        system.run("install -d -o 1000 -g 1000 /srv/user; touch /srv/greeting")
        system.run(f"{AS_USER} {serve.text.strip()} >/srv/greeting 2>&1 &")
        export = "grep -o 'export KEYLEDGER_URL.*' /srv/greeting"
        system.wait_for(lambda: system.attempt(export).returncode == 0, "the line to export")

        typed = [block for block in blocks if block.language == "sh"]
        lines = [system.run(export)]
        for block in typed:
            lines += ["set +e" if "exit" in block.marks else "set -e", block.text, f"echo {MARK}$?"]
        (system.root / "srv/typed").write_text("\n".join(lines))
        # The program prints tables only on a terminal.
        result = system.attempt(f"{AS_USER} script -qec 'bash /srv/typed 2>errors' /dev/null")
        said = result.stdout + result.stderr + system.run("cat /srv/user/errors")
        ended = re.findall(rf"(.*?){MARK}(\d+)\n", result.stdout, re.S)
        codes = [block.marks.get("exit", "0") for block in typed]
        self.assertEqual([code for _, code in ended], codes, said)
        printed = {block.line: text for block, (text, _) in zip(typed, ended, strict=True)}
        for before, block in zip(blocks, blocks[1:], strict=False):
            if block.language == "text":
                self.assertTrue(agrees(block.text, printed[before.line]), said)

    def test_the_deb_on_debian_12(self) -> None:
        system = self.new_system("debian-12")
        system.install_deb(package("~*.deb"))
        self.play(system)

    @needs_deb_13
    def test_the_deb_on_debian_13(self) -> None:
        system = self.new_system("debian-13-apt")
        system.install_deb(pathlib.Path(DEB_13))
        self.play(system)

    def test_the_tar_on_debian_12(self) -> None:
        system = self.new_system("debian-12-bare")
        system.install_archive()
        self.play(system)

    def test_the_tar_on_debian_13(self) -> None:
        system = self.new_system("debian-13")
        system.install_archive()
        self.play(system)


if __name__ == "__main__":
    unittest.main()

"""Completion in the shells that the package has scripts for, as somebody types."""

from __future__ import annotations

import unittest

from system import IDLE, System, package

# Its arguments go to a file, so that the test sees what stood on the line.
ZSHRC = """
autoload -Uz compinit
compinit -u
keyledger() { print -r -- "$*" >>/root/typed }
"""


class Completion(unittest.TestCase):
    system: System

    @classmethod
    def setUpClass(cls) -> None:
        cls.system = System("debian-12")
        cls.addClassCleanup(cls.system.close)
        cls.system.add(package("~*.deb"), "/root/keyledger.deb")
        cls.system.apt("install", "/root/keyledger.deb", "zsh", "fish", "bash-completion")
        (cls.system.root / "root/.zshrc").write_text(ZSHRC)
        cls.system.start(IDLE)

    def test_fish(self) -> None:
        for typed, expected in (
            ("keys rev", {"revoke"}),
            ("keys list --rot", {"--rotated-before"}),
            ("keys list -o ", {"csv", "json", "ndjson", "table"}),
            ("completion ", {"bash", "fish", "zsh"}),
            ("help clus", {"cluster"}),
        ):
            with self.subTest(typed):
                said = self.system.run(f"fish -c 'complete -C \"keyledger {typed}\"'")
                self.assertEqual({line.split("\t")[0] for line in said.splitlines()}, expected)

    def test_zsh(self) -> None:
        for typed, expected in (
            ("keys rev", "keys revoke"),
            ("keys list --rot", "keys list --rotated-before"),
            ("customers set ada --workspace a -o nd", "customers set ada --workspace a -o ndjson"),
            ("keys get --cu", "keys get --curl"),
            ("keys get k --as", "keys get k --as-of"),
            ("serve --log-format j", "serve --log-format json"),
            ("completion f", "completion fish"),
            ("help clus", "help cluster"),
        ):
            with self.subTest(typed):
                keys = f"keyledger {typed}\\t\\n\\004"
                self.system.run(
                    f"rm -f typed; printf '{keys}' | TERM=xterm script -qec 'zsh -i' /dev/null"
                )
                self.assertEqual(self.system.run("cat typed"), expected)


if __name__ == "__main__":
    unittest.main()

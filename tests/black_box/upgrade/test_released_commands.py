"""Today's program accepts every command and flag that the help of a release lists."""

import re
import unittest

from harness.program import run_program
from harness.terminal import USAGE

from upgrade.released import RELEASES, TODAY

COMMAND = re.compile(r"^  ([a-z-]+(?: [a-z-]+)?)  +\S", re.MULTILINE)
FLAG = re.compile(r"^  (?:(-\w), )?(--[\w-]+)( (?=\S))?", re.MULTILINE)


class Spellings(unittest.TestCase):
    def help_of(self, program, *words):
        result = run_program(*words, "--help", binary=program.binary)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def commands_of(self, release):
        listed = run_program("help", "--all", binary=release.binary).stdout
        commands = COMMAND.findall(listed or self.help_of(release))
        self.assertIn("keys create", commands)
        return commands

    def flags_of(self, program, words):
        """Returns the letter and name of each flag, and whether it takes a value."""
        text = self.help_of(program, *words)
        # An unknown command would get the help of its noun, which has no examples.
        self.assertIn("\nExamples:\n", text)
        return set(FLAG.findall(text.partition("\nFlags:\n")[2]))

    def test_every_released_command_and_flag_is_accepted(self):
        for release in RELEASES:
            self.assertIn(("-o", "--output", " "), self.flags_of(release, ["keys", "list"]))
            for command in self.commands_of(release):
                with self.subTest(release=release.commit, command=command):
                    words = command.split()
                    today = self.flags_of(TODAY, words)
                    # A flag may have gained a letter.
                    today |= {("", name, has_value) for _, name, has_value in today}
                    unlisted = self.flags_of(release, words) - today
                    for letter, name, has_value in unlisted:
                        self.assertTrue(has_value and not letter, name)
                        result = run_program(*words, name)
                        self.assertEqual(
                            (result.returncode, result.stderr), (USAGE, f"{name}: needs a value\n")
                        )

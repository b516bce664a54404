"""Today's program accepts every command and flag that the last release's help lists."""

import re
import unittest

from harness.program import run_program

from upgrade.released import RELEASE, TODAY

COMMAND = re.compile(r"^  ([a-z-]+(?: [a-z-]+)?)  +\S", re.MULTILINE)
FLAG = re.compile(r"^  (?:(-\w), )?(--[\w-]+)( (?=\S))?", re.MULTILINE)
# The changelog gives the step for each.
REMOVED = {("init", "--format")}


class Spellings(unittest.TestCase):
    def help_of(self, program, *words):
        result = run_program(*words, "--help", binary=program.binary)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def flags_of(self, program, words):
        """Returns the letter and name of each flag, and whether it takes a value."""
        text = self.help_of(program, *words)
        # An unknown command would get the help of its noun, which has no examples.
        self.assertIn("\nExamples:\n", text)
        return set(FLAG.findall(text.partition("\nFlags:\n")[2]))

    def test_every_released_command_and_flag_is_accepted(self):
        self.assertIn(("-o", "--output", " "), self.flags_of(RELEASE, ["keys", "list"]))
        commands = COMMAND.findall(run_program("help", "--all", binary=RELEASE.binary).stdout)
        self.assertIn("keys create", commands)
        for command in commands:
            with self.subTest(command):
                words = command.split()
                today = self.flags_of(TODAY, words)
                # A flag may have gained a letter.
                today |= {("", name, has_value) for _, name, has_value in today}
                missing = {(command, name) for _, name, _ in self.flags_of(RELEASE, words) - today}
                self.assertEqual(missing, {one for one in REMOVED if one[0] == command})

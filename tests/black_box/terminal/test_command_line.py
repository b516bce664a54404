"""The commands that need no server: their output and their exit codes."""

import json
import pathlib
import re
import subprocess
import tempfile
import unittest

from harness.program import BINARY, ROOT, environment_of, run_command, run_program

SUCCESS, ERROR, USAGE, CONFIGURATION = 0, 1, 2, 78

# The checksum was computed by zlib.crc32 outside the program.
TOKEN = "hr_live_Ab12Cd34_0123456789abcdefghijABCDEFGHIJ011SU0xF"


class CommandLine(unittest.TestCase):
    def run_and_expect(self, status, *arguments, **options):
        result = run_program(*arguments, **options)
        self.assertEqual(result.returncode, status, result.stderr)
        if status != SUCCESS:
            self.assertNotEqual(result.stderr, "")
        return result

    def test_the_version_is_one_line(self):
        for arguments in (["version"], ["--version"]):
            result = self.run_and_expect(SUCCESS, *arguments)
            self.assertRegex(result.stdout, r"^keyledger \d+\.\d+\.\d+\S* \((\w+(-dirty)?, )?ledger format \d+\)"
                                            r" with etcd raft 3\.\d+\.\d+\n$")

    def test_what_makes_no_sense_exits_with_2_and_prints_nothing_on_standard_output(self):
        for arguments in ([], ["no-such-command"], ["config"], ["config", "no-such-command"],
                          ["version", "now"], ["serve", "now"], ["init"], ["serve"],
                          ["help", "no-such-command"], ["completion"], ["completion", "no-such-shell"]):
            with self.subTest(arguments):
                self.assertEqual(self.run_and_expect(USAGE, *arguments).stdout, "")

    def test_a_wrong_setting_exits_with_78_whatever_its_source(self):
        with tempfile.TemporaryDirectory() as directory:
            config = pathlib.Path(directory) / "settings.toml"
            config.write_text("threads = 5000\n")
            cases = [
                (f"{config}:1:11: must be", ["--config", config], {}),
                ("--threads: must be", ["--threads", "5000"], {}),
                ("KEYLEDGER_THREADS: must be", [], {"KEYLEDGER_THREADS": "5000"}),
                ("--listen: 0.0.0.0:0 is reachable", ["--listen", "0.0.0.0:0"], {}),
            ]
            for said, arguments, environment in cases:
                with self.subTest(said):
                    result = self.run_and_expect(CONFIGURATION, "config", "check", *arguments,
                                                 environment=environment)
                    self.assertTrue(result.stderr.startswith(said), result.stderr)
                    self.assertEqual(result.stdout, "")

    def test_a_configuration_that_was_checked_can_be_read_again(self):
        with tempfile.TemporaryDirectory() as directory:
            first = self.run_and_expect(SUCCESS, "config", "check", "--threads", "3",
                                        environment={"KEYLEDGER_LOG_FORMAT": "json"})
            config = pathlib.Path(directory) / "settings.toml"
            config.write_text(first.stdout)
            second = self.run_and_expect(SUCCESS, "config", "check", "--config", config)

            def without_places(text):
                return re.sub("  # .*", "", text)
            self.assertEqual(without_places(first.stdout), without_places(second.stdout))
            self.assertIn("threads = 3  # --threads\n", first.stdout)
            self.assertIn("format = \"json\"  # KEYLEDGER_LOG_FORMAT\n", first.stdout)

    def test_the_table_of_settings_is_the_page_in_the_source(self):
        result = self.run_and_expect(SUCCESS, "config", "table")
        self.assertEqual(result.stdout, (ROOT / "tools" / "SETTINGS.md").read_text())

    def test_a_token_is_inspected_from_standard_input_or_a_file(self):
        expected = "prefix    hr\ntag       live\nhint      Ab12Cd34\nchecksum  correct\n"
        result = self.run_and_expect(SUCCESS, "tokens", "inspect", text_in=TOKEN + "\n")
        self.assertEqual(result.stdout, expected)
        with tempfile.TemporaryDirectory() as directory:
            file = pathlib.Path(directory) / "token"
            file.write_text(TOKEN)
            result = self.run_and_expect(SUCCESS, "tokens", "inspect", "--file", file)
            self.assertEqual(result.stdout, expected)

    def test_a_token_is_inspected_as_json(self):
        parts = {"prefix": "hr", "tag": "live", "hint": "Ab12Cd34"}
        result = self.run_and_expect(SUCCESS, "tokens", "inspect", "-o", "json", text_in=TOKEN)
        self.assertEqual(json.loads(result.stdout), parts | {"checksum": "correct"})
        result = run_program("tokens", "inspect", "-o", "ndjson", text_in=TOKEN[:-1] + "G")
        self.assertEqual((result.returncode, result.stdout.count("\n")), (ERROR, 1))
        self.assertEqual(json.loads(result.stdout), parts | {"checksum": "wrong"})
        self.run_and_expect(USAGE, "tokens", "inspect", "-o", "yaml", text_in=TOKEN)

    def test_a_flag_that_has_a_command_of_its_own_points_to_it(self):
        result = self.run_and_expect(USAGE, "keys", "update", "key_1", "--scopes", "a:read")
        self.assertIn("--scopes; did you mean `keyledger keys scopes`?", result.stderr)
        result = self.run_and_expect(USAGE, "keys", "update", "key_1", "--revoke")
        self.assertIn("see `keyledger help keys update`", result.stderr)

    def test_the_value_of_a_wrong_flag_is_neither_called_a_token_nor_repeated(self):
        for words, cause in (
            ("tokens inspect -x hunter2", "unknown argument -x"),
            ("verify --scope hunter2", "--scopes"),
            ("tokens find --format hunter2", "unknown argument --format"),
            ("--reason hunter2 tokens revoke", "belongs after the command"),
            ("--yes tokens revoke hunter2", "never pass a token"),
            ("tokens find hunter2", "use --file FILE"),
            ("verify -- hunter2", "never pass a token"),
            ("verify hunter2 --scope a", "never pass a token"),
            (f"verify --token {TOKEN}", "never pass a token"),
        ):
            with self.subTest(words):
                result = self.run_and_expect(USAGE, *words.split())
                self.assertIn(cause, result.stderr)
                self.assertNotRegex(result.stderr, f"hunter2|{TOKEN}")

    def test_a_token_that_does_not_hold_exits_with_1(self):
        mistyped = run_program("tokens", "inspect", text_in=TOKEN[:-1] + "G\n")
        self.assertEqual(mistyped.returncode, ERROR)
        self.assertIn("mistyped or changed", mistyped.stdout)
        self.assertEqual(self.run_and_expect(ERROR, "tokens", "inspect", text_in="hello\n").stdout, "")
        self.assertEqual(self.run_and_expect(ERROR, "tokens", "inspect", "--file", "/").stdout, "")

    def test_a_token_as_an_argument_is_refused_and_not_repeated(self):
        result = self.run_and_expect(USAGE, "tokens", "inspect", TOKEN)
        self.assertEqual(result.stdout, "")
        self.assertNotIn(TOKEN, result.stderr)

    def test_output_that_can_not_be_written_is_no_success(self):
        with open("/dev/full", "w") as full:
            result = run_command([BINARY, "config", "table"], env=environment_of(), stdout=full,
                                 stderr=subprocess.DEVNULL)
        self.assertEqual(result.returncode, ERROR)

    def test_bash_completes_commands_and_flags(self):
        script = self.run_and_expect(SUCCESS, "completion", "bash").stdout
        cases = [(["conf"], ["config"]), (["config", "ch"], ["check"]),
                 (["serve", "--pl"], ["--plain-http"]), (["init", "--ori"], ["--origin"]),
                 (["config", "check", "--log-f"], ["--log-format", "--log-file"]),
                 (["completion", "b"], ["bash"]), (["init", "--dev"], []),
                 (["keys", "re"], ["reclaim", "refund", "resume", "retire", "revoke"]), (["tok"], ["tokens"]),
                 (["keys", "list", "--rot"], ["--rotated-before"]), (["keys", "get", "--cu"], ["--curl"]),
                 (["events", "list", "--fo"], ["--follow"]), (["keys", "list", "-o", "t"], ["table"]),
                 (["keys", "list", "--workspace", "--"], []), (["serve", "--data", "--"], []),
                 (["keys", "list", "-o", "c"], ["csv"]), (["keys", "get", "-o", "c"], []),
                 (["audit", "report", "-o", "c"], ["csv"]),
                 (["audit", "report", "rev"], ["revocations", "review"]),
                 (["events", "list", "--follow", "--fr"], ["--from"]),
                 (["help", "keys", "imp"], ["import"]), (["doctor", "--da"], ["--data"])]
        for words, expected in cases:
            with self.subTest(words):
                asked = f"COMP_WORDS=(keyledger {' '.join(words)}) COMP_CWORD={len(words)}; " \
                        "_keyledger; printf '%s\\n' \"${COMPREPLY[@]}\""
                result = run_command(["bash", "-c", script + asked], capture_output=True, text=True)
                self.assertEqual(result.stdout.split(), expected, result.stderr)

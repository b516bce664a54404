"""A dry run never writes, whichever flag stands before `--dry-run` and lacks its value."""

import collections
import json
import re
from pathlib import Path

from harness.program import run_program
from harness.terminal import SUCCESS, USAGE, TerminalCase

DIFFERS = 8
COMPLETED_FLAG = re.compile(r"__keyledger_runs ([a-z -]+)'.*? -l ([a-z-]+)( -[xr])?")
# The server records these for reads too, or on its own.
NO_CHANGES = {"KeysUsed", "RequestAnswered", "HistoryRead", "StreamHeadsSealed", "TablesDigest"}


def flags_by_command() -> dict[str, dict[str, bool]]:
    """Reads the command table from a completion script. True marks a flag with a value."""
    commands = collections.defaultdict(dict)
    for command, flag, value in COMPLETED_FLAG.findall(run_program("completion", "fish").stdout):
        commands[command][f"--{flag}"] = bool(value)
    return commands


class DryRuns(TerminalCase):
    def changes(self) -> list[tuple[int, str]]:
        events = self.many("events", "list")
        return [(e["seq"], e["type"]) for e in events if e["type"] not in NO_CHANGES]

    def writing_arguments(self, folder: Path) -> dict[str, list[object]]:
        """Returns arguments with which each command changes the ledger."""
        slug = self.workspace()
        self.key(slug, owner="ada")
        self.key(slug, owner="globex")
        plans, keys = folder / "plans.json", folder / "keys.ndjson"
        plans.write_text(json.dumps({"plans": [{"workspace": slug, "slug": "pro"}]}))
        key = {"digest": "sha256:" + "ab" * 32, "name": "old", "environment": "live", "scopes": []}
        keys.write_text(json.dumps(key) + "\n")
        return {
            "apply": ["--file", plans],
            "customers adopt": ["--workspace", slug, "--owner", "globex"],
            "erase": ["--owner", "ada", "--revoke"],
            "keys import": [keys, "--workspace", slug],
            "keys offboard": [self.admin(["keys:read"]).id, "--customer-keys", "keep", "--yes"],
        }

    def test_no_flag_makes_a_dry_run_write(self) -> None:
        folder = Path(self.server.directory) / "inputs"
        folder.mkdir()
        arguments = self.writing_arguments(folder)
        commands = {name: f for name, f in flags_by_command().items() if "--dry-run" in f}
        self.assertEqual(set(commands), set(arguments), "each dry run needs arguments here")
        # The last --url counts, so an empty one never selects the default server.
        dry_run = ["--dry-run", "--url", self.environment()["KEYLEDGER_URL"]]
        for command, flags in commands.items():
            with self.subTest(command):
                words = [*command.split(), *arguments[command]]
                self.wait_until_recorded()
                before = self.changes(), sorted(folder.iterdir())
                status = DIFFERS if command == "apply" else SUCCESS
                self.cli(*words, "--reason=", *dry_run, status=status)
                for flag, has_value in flags.items():
                    if has_value:
                        self.cli(*words, flag, *dry_run, status=USAGE)
                    given = f"{flag}=" if has_value else flag
                    result = run_program(
                        *words, given, *dry_run, environment=self.environment(), cwd=folder
                    )
                    self.assertGreaterEqual(result.returncode, 0, given)
                self.assertEqual((self.changes(), sorted(folder.iterdir())), before)
                self.cli(*words, "--reason=")
                self.assertNotEqual(self.changes(), before[0])

    def test_an_empty_selector_selects_nothing(self) -> None:
        slug = self.workspace()
        self.key(slug, owner="grace")
        self.key(slug)
        before = self.changes()
        for command in (
            f"keys revoke --owner= --yes --workspace {slug}",
            f"keys suspend --ids-file= --workspace {slug}",
            f"keys list --owner= --workspace {slug}",
            f"customers adopt --owner= --workspace {slug}",
            "keys revoke --workspace= --owner grace --yes",
            "erase --owner= --revoke",
            "erase --mention= --revoke",
            "erase --owner grace --revoke=",
        ):
            result = run_program(*command.split(), environment=self.environment())
            self.assertGreater(result.returncode, 0, command)
        self.assertEqual(self.changes(), before)

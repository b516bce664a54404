"""What people expect from other programs: familiar verbs, CSV, filters and completion."""

import csv
import io
import socket
import time

from harness.cases import MovedClockCase
from harness.moved_clock import DAY
from harness.program import BINARY, environment_of, eventually, run_command, run_program
from harness.stand_in import StandInCase
from harness.terminal import NOT_FOUND, USAGE, TerminalCase

CATALOG = [{"name": "a:read", "description": ""}]


def completed(typed: str, environment: dict[str, str]) -> list[str]:
    """What bash offers at the end of the line."""
    script = run_program("completion", "bash").stdout
    script += 'COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*"; _keyledger\n'
    script += 'printf "%s\\n" "${COMPREPLY[@]}"'
    result = run_command(
        ["bash", "-s", "--", BINARY, *typed.split(" ")],
        input=script,
        env=environment_of(environment),
        capture_output=True,
        text=True,
    )
    assert result.stderr == "", result.stderr
    return sorted(result.stdout.split())


class Habits(TerminalCase):
    def test_a_verb_of_other_programs_points_to_the_command(self) -> None:
        for typed, meant in (
            ("customers create", "customers set"),
            ("customers delete", "customers close"),
            ("keys delete", "keys revoke"),
            ("keys renew", "keys rotate"),
            ("keys show", "keys get"),
            ("plans set", "plans update"),
            ("plans rm", "plans delete"),
            ("people add", "people invite"),
            ("people remove", "keys offboard"),
            ("webhooks add", "webhooks create"),
        ):
            said = self.cli(*typed.split(), "x", "--workspace", "acme", status=USAGE)
            self.assertIn(f"did you mean `keyledger {meant}`?", said.stderr)
            self.assertEqual(said.stdout, "")
        self.assertIn("Commands:", self.cli("workspaces", "delete", "x", status=USAGE).stderr)

    def test_a_key_that_ends_up_without_scopes_gets_a_warning(self) -> None:
        def create(slug: str, *flags: str):
            new = "--workspace", slug, "--name", "k", "--environment", "live", "--quiet"
            return self.cli("keys", "create", *new, *flags)

        slug = self.workspace(scopes=CATALOG)
        made = create(slug)
        key_id = self.verify(made.stdout.strip())["keyId"]
        self.assertIn(f"`keyledger keys scopes {key_id} --scopes LIST`", made.stderr)
        for silent in (
            create(slug, "--scopes", "a:read"),
            create(slug, "--scopes", ""),
            create(self.workspace()),
            create(self.workspace(scopes=CATALOG, emptyScopes="all"), "--all"),
            self.cli("keys", "create", "--like", self.key(slug, scopes=["a:read"]).id),
        ):
            self.assertEqual(silent.stderr, "")

    def rows(self, *words: str, **named) -> list[list[str]]:
        return list(csv.reader(io.StringIO(self.cli(*words, "-o", "csv", **named).stdout)))

    def test_every_list_has_csv_with_a_record_for_each_item(self) -> None:
        slug = self.workspace()
        home = f"--workspace {slug}"
        self.cli("plans", "create", "pro", *home.split(), "--quota", "10/month")
        self.cli("customers", "set", "ada", *home.split(), "--plan", "pro")
        key = self.key(slug, owner="ada", scopes=["a:read"])
        self.verify(key.token)
        lists = [f"{noun} list {home}" for noun in ("keys", "customers", "accounts", "plans")]
        lists += [f"{noun} list" for noun in ("workspaces", "webhooks", "edges", "edge-groups")]
        lists += [f"{noun} list" for noun in ("people", "workloads", "reviews", "erasures")]
        lists += [f"keys events {key.id}", f"keys leases {key.id}", "identity roles"]
        lists += [f"customers events ada {home}", f"plans events pro {home}", f"usage top {home}"]
        lists += [f"events list {home} --limit 3", f"access {home} --scope a:read"]
        lists += [f"usage refusals {home} --owner ada"]
        for words in map(str.split, lists):
            with self.subTest(words):
                heading, *rows = self.rows(*words)
                self.assertEqual(len(rows), len(self.many(*words, "-o", "ndjson")))
                self.assertEqual(len(set(heading) - {""}), len(heading))
                self.assertLessEqual({len(row) for row in rows}, {len(heading)})
                self.assertIn("csv", self.cli(*words, "--help").stdout)
        heading, *buckets = self.rows("keys", "usage", key.id)
        self.assertEqual(sum(int(row[heading.index("total")]) for row in buckets), 1)
        self.assertIn(key.id, self.rows("tokens", "find", text_in=key.token)[1])
        self.assertEqual(len(self.rows("keys", "list", *home.split(), "--counts")), 2)
        self.cli("events", "list", "--follow", "-o", "csv", status=USAGE)

    def test_no_cell_of_a_list_is_a_formula(self) -> None:
        slug = self.workspace()
        self.key(slug, name='=1+1,"é"', owner="x;=6*7", scopes=["a:read", "b:read"])
        self.key(slug, name="-")
        heading, *rows = self.rows("keys", "list", "--workspace", slug)
        first, second = (dict(zip(heading, row, strict=True)) for row in rows)
        self.assertEqual((first["name"], first["owner"]), ('\'=1+1,"é"', "x;'=6*7"))
        self.assertEqual((first["scopes"], first["expiresAt"]), ("a:read, b:read", ""))
        self.assertEqual(second["name"], "'-")

    def test_completion_offers_workspaces_and_plans(self) -> None:
        slug, known = self.workspace(), self.environment()
        for plan in ("free", "pro"):
            self.cli("plans", "create", plan, "--workspace", slug, "--quota", "10/month")
        self.assertIn("system", completed("keys list --workspace ", known))
        self.assertEqual(completed(f"workspaces get {slug[:-1]}", known), [slug])
        for typed in (
            f"customers set ada --workspace {slug} --plan ",
            f"customers set ada --workspace={slug} --next-plan ",
            f"plans get --workspace {slug} ",
            f"workspaces update {slug} --default-plan ",
        ):
            self.assertEqual(completed(typed, known), ["free", "pro"], typed)
        self.assertEqual(completed("plans get p", known | {"KEYLEDGER_WORKSPACE": slug}), ["pro"])
        self.assertEqual(completed("plans get --wor", known), ["--workspace"])
        self.assertEqual(completed("plans get ", known), [])
        self.assertEqual(completed("workspaces get ", known | {"KEYLEDGER_TOKEN": "wrong"}), [])

    def test_completion_gives_up_on_a_server_that_never_answers(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            typed = f"keys list --url http://127.0.0.1:{silent.getsockname()[1]} --workspace "
            began = time.monotonic()
            self.assertEqual(completed(typed, self.environment()), [])
            self.assertLess(time.monotonic() - began, 10)


class OddNames(StandInCase):
    def test_completion_follows_pages_and_offers_only_slugs(self) -> None:
        names = [{"slug": "$(echo run >&2)"}, {"slug": "a b"}, {"slug": "acme"}]
        first, last = {"items": names, "nextCursor": "c"}, {"items": [{"slug": "shop"}]}
        self.serve((200, {}, first), (200, {}, last))
        self.assertEqual(completed("workspaces get ", self.environment), ["acme", "shop"])


class StatementsOfOneOwner(MovedClockCase, TerminalCase):
    def test_the_filter_changes_nothing_else(self) -> None:
        home = "--workspace", self.workspace()
        for owner in ("ada", "bob"):
            self.cli("customers", "set", owner, *home, "--quota", "10/month")
            self.cli("customers", "charge", owner, *home, "--cost", "3")
        self.server.stop()
        self.clock.move(70 * DAY)
        self.server.start()
        self.connect()
        words = "statements", "list", *home
        ended = "--ended-after", "2020-01-01"
        eventually(lambda: len(self.many(*words, *ended)) >= 4, 20, "final statements")
        for flags in ((), ("--period", "current"), ended):
            expected = [one["id"] for one in self.many(*words, *flags) if one["owner"] == "ada"]
            found = [one["id"] for one in self.many(*words, *flags, "--owner", "ada")]
            self.assertTrue(found)
            self.assertEqual(found, expected, flags)
        self.cli(*words, "--owner", "eve", status=NOT_FOUND)
        self.cli(*words, "--owner", "", status=USAGE)

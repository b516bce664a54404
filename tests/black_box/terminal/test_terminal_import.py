"""`keys import`: files of any size, cut short anywhere, end as if nothing had happened."""

import contextlib
import hashlib
import json
import os
import signal
import subprocess
import tempfile
from pathlib import Path

from harness.lossy_proxy import LossyProxy
from harness.program import BINARY, Deadline, environment_of, eventually, running, stop_by_id
from harness.terminal import CONFLICT, ERROR, NOT_FOUND, SUCCESS, UNAVAILABLE, USAGE, TerminalCase


def line(number, **fields):
    item = {"digest": f"sha256:{number:064x}", "name": f"key {number}", "environment": "live",
            "scopes": []}
    return json.dumps(item | fields)


class Import(TerminalCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.directory = Path(tempfile.mkdtemp(dir=cls.server.directory))
        cls.first = 1

    def file(self, count, name="keys.ndjson", extra=()):
        """A file of that many new keys; `extra` are pairs of a line's number and its text."""
        cls = type(self)
        lines = [line(n) for n in range(cls.first, cls.first + count)]
        cls.first += count
        for number, text in extra:
            lines[number - 1] = text
        path = self.directory / name
        path.write_text("\n".join(lines) + "\n")
        return path

    def count(self, slug):
        return len(self.many("keys", "list", "--workspace", slug))

    def run_import(self, path, slug, *more, **named):
        return self.cli("keys", "import", path, "--workspace", slug, *more, **named)

    def state(self, path):
        return Path(f"{path}.import-state")

    def test_a_file_of_several_calls_is_all_there_and_leaves_no_state(self):
        slug, path = self.workspace(), self.file(20_001)
        result = self.run_import(path, slug)
        self.assertEqual(json.loads(result.stdout),
                         {"keys": 20_001, "skipped": 0, "lines": 20_001, "resumedAfter": 0,
                          "thereBefore": 0})
        self.assertEqual(result.stderr, "")
        self.assertEqual(self.count(slug), 20_001)
        self.assertFalse(self.state(path).exists())

    def test_the_same_file_again_makes_nothing(self):
        slug, path = self.workspace(), self.file(10_005)
        self.run_import(path, slug)
        again = json.loads(self.run_import(path, slug).stdout)
        self.assertEqual(again["thereBefore"], 10_005)
        self.assertEqual(self.count(slug), 10_005)
        created = self.many("events", "list", "--type", "KeyCreated", "--workspace", slug)
        self.assertEqual(len(created), 10_005)

    def test_small_batches_are_atomic_and_can_be_resumed_and_repeated(self):
        slug, path = self.workspace(), self.file(8, extra=[(5, line(999_999_300, name=""))])
        for size in ("0", "10001", "few"):
            self.run_import(path, slug, "--batch-size", size, status=USAGE)
        self.run_import(path, slug, "--batch-size=3", status=ERROR)
        self.assertEqual(self.count(slug), 3)
        path.write_text(path.read_text().replace('""', '"mended"'))
        refused = self.run_import(path, slug, "--resume", status=ERROR)
        self.assertIn("--batch-size 3", refused.stderr)
        result = json.loads(self.run_import(path, slug, "--batch-size=3", "--resume").stdout)
        self.assertEqual((result["keys"], result["resumedAfter"]), (8, 3))
        again = json.loads(self.run_import(path, slug, "--batch-size=3").stdout)
        self.assertEqual((again["thereBefore"], self.count(slug)), (8, 8))

    def test_another_batch_size_after_an_early_kill_is_explained(self):
        slug, path = self.workspace(), self.file(8)
        # Such a kill leaves the first batches, and no state file.
        self.run_import("-", slug, text_in="".join(path.read_text().splitlines(True)[:3]))
        resume = path, slug, "--resume", "--batch-size=4"
        said = self.run_import(*resume, status=CONFLICT).stderr
        self.assertRegex(said, "same --batch-size.*--skip-existing")
        self.assertNotIn("0 keys are imported", said)
        self.run_import(*resume, "--skip-existing")
        self.assertEqual(self.count(slug), 8)

    def test_standard_input(self):
        slug = self.workspace()
        text = self.file(3).read_text()
        self.assertEqual(json.loads(self.run_import("-", slug, text_in=text).stdout)["keys"], 3)
        self.run_import("-", slug, "--resume", text_in=text, status=ERROR)

    def test_a_bad_line_is_named_and_nothing_of_its_call_is_made(self):
        slug = self.workspace()
        path = self.file(10_010, extra=[(10_007, '{"digest": "sha256:00"'),])
        result = self.run_import(path, slug, status=ERROR)
        self.assertIn(f"{path}:10007: ends too early", result.stderr)
        self.assertEqual(self.count(slug), 10_000)
        # Mended, it goes on behind the call that was made.
        path.write_text(path.read_text().replace('{"digest": "sha256:00"\n', ""))
        result = json.loads(self.run_import(path, slug, "--resume").stdout)
        self.assertEqual((result["keys"], result["resumedAfter"]), (10_009, 10_000))
        self.assertEqual(self.count(slug), 10_009)

    def test_what_the_server_refuses_is_named_by_its_line(self):
        slug = self.workspace()
        bad = line(999_999_001, name="", scopes=["no scope"])
        path = self.file(5, extra=[(2, "  "), (4, bad)])
        result = self.run_import(path, slug, status=ERROR)
        self.assertIn(f"{path}:4: /name: ", result.stderr)
        self.assertIn(f"{path}:4: /scopes/0: ", result.stderr)
        self.assertEqual(self.count(slug), 0)

    def test_what_a_table_has_no_column_for_is_named_with_its_flag(self):
        table = self.directory / "bare.csv"
        table.write_text(f"digest,name,environment\nsha256:{'e' * 64},first,live\n")
        result = self.run_import(table, self.workspace(), status=ERROR)
        self.assertIn(f"{table}:2: /scopes (or --scopes): ", result.stderr)

    def test_a_digest_that_is_there_already_is_a_conflict_with_its_line(self):
        slug = self.workspace()
        self.run_import(self.file(1, extra=[(1, line(999_999_100))]), slug)
        path = self.file(3, extra=[(3, line(999_999_100, name="again"))])
        result = self.run_import(path, slug, status=CONFLICT)
        self.assertIn(":3", result.stderr)
        self.assertEqual(self.count(slug), 1)

    def test_what_is_there_already_is_counted_and_skipped(self):
        slug, elsewhere = self.workspace(), self.workspace()
        path = self.file(10_020)
        lines = path.read_text().splitlines()
        some = self.directory / "some.ndjson"
        some.write_text("\n".join(lines[:3] + lines[9_000:9_002]) + "\n")
        self.run_import(some, slug)
        some.write_text(lines[10_010] + "\n")
        self.run_import(some, elsewhere)
        # Twice in the file: the second is there when its turn comes.
        path.write_text("\n".join(lines + [lines[10_015], lines[5]]) + "\n")
        writer = self.admin(["keys:write"]).token
        for named in ({"token": writer}, {}):
            result = json.loads(self.run_import(path, slug, "--skip-existing", **named).stdout)
            made = 10_020 - 6 if named else 0
            if not named:  # within a day the same calls are answered as before
                self.assertGreater(result["thereBefore"] + result["skipped"], 0)
            else:
                self.assertEqual((result["keys"], result["skipped"]), (made, 8))
            self.assertEqual(self.count(slug), 10_020 - 1)
        path.write_text("\n".join(reversed(lines)) + "\n")  # other calls, of which nothing is new
        result = json.loads(self.run_import(path, slug, "--skip-existing").stdout)
        self.assertEqual((result["keys"], result["skipped"], result["lines"]), (0, 10_020, 10_020))
        self.assertEqual(self.count(slug), 10_020 - 1)

    def test_skipping_goes_on_where_it_was_cut_off(self):
        slug = self.workspace()
        path = self.file(10_010)
        lines = path.read_text().splitlines()
        some = self.directory / "few.ndjson"
        some.write_text("\n".join(lines[:2]) + "\n")
        self.run_import(some, slug)
        path.write_text("\n".join(lines + ["{"]) + "\n")
        self.run_import(path, slug, "--skip-existing", status=ERROR)
        self.assertEqual(json.loads(self.state(path).read_text())["skipped"], 2)
        path.write_text("\n".join(lines) + "\n")
        result = json.loads(self.run_import(path, slug, "--skip-existing", "--resume").stdout)
        self.assertEqual((result["keys"], result["skipped"]), (10_008, 2))
        self.assertEqual(self.count(slug), 10_010)

    def test_skipping_skips_nothing_but_what_is_there(self):
        slug = self.workspace()
        self.run_import(self.file(1, extra=[(1, line(999_999_200))]), slug)
        bad = line(999_999_201, scopes=["no scope"])
        path = self.file(4, extra=[(2, line(999_999_200)), (4, bad)])
        result = self.run_import(path, slug, "--skip-existing", status=ERROR)
        self.assertIn(f"{path}:4: /scopes/0: ", result.stderr)
        self.assertEqual(self.count(slug), 1)

    def test_a_table_of_laravel_sanctum_goes_on_letting_its_users_in(self):
        slug, secret = self.workspace(), "Zk3Xq8fR2kLmZx0aBcDeFgHiJkLmNoPqRsTuVwXy"
        digest = hashlib.sha256(secret.encode()).hexdigest()
        path = self.directory / "personal_access_tokens.csv"
        path.write_text("ID;Tokenable_Id;Name;Token;Abilities;Expires_At\r\n"
                        f'17;4;"the ""phone""";{digest};"[""leads:read""]";2099-01-01 00:00:00\r\n',
                        encoding="utf-16")
        result = self.run_import(path, slug, "--environment", "live")
        self.assertEqual(json.loads(result.stdout)["keys"], 1)
        self.assertIn("ignored columns: ID", result.stderr)
        (key,) = self.many("keys", "list", "--workspace", slug)
        self.assertEqual((key["name"], key["owner"], key["scopes"], key["expiresAt"]),
                         ('the "phone"', "4", ["leads:read"], "2099-01-01T00:00:00.000Z"))
        self.assertEqual([self.code(text) for text in (f"17|{secret}", secret, "17|" + secret[1:])],
                         ["valid", "valid", "malformed"])

    def test_a_file_in_a_folder_where_nothing_can_be_written(self):
        slug, path = self.workspace(), self.file(10_001)
        with path.open() as file:
            link = f"/proc/{os.getpid()}/fd/{file.fileno()}"
            home = {"XDG_STATE_HOME": str(self.directory / "states")}
            result = json.loads(self.run_import(link, slug, environment=home).stdout)
        self.assertEqual(result["keys"], 10_001)
        self.assertEqual(list((self.directory / "states/keyledger").iterdir()), [])

    def test_what_can_not_begin_says_why(self):
        slug = self.workspace()
        self.run_import(self.directory / "none", slug, status=ERROR)
        self.run_import(self.directory, slug, status=ERROR)
        self.cli("keys", "import", "--workspace", slug, status=USAGE)
        self.cli("keys", "import", self.file(1), status=USAGE)
        self.run_import(self.file(1), "no-such-workspace", status=NOT_FOUND)

    def proxy(self):
        return self.enterContext(contextlib.closing(LossyProxy(self.server)))

    @contextlib.contextmanager
    def import_under_way(self, proxy, path, slug, *more):
        """The process of an import that has saved progress and gets no further in the block."""
        def saved():
            return self.state(path).read_text() if self.state(path).exists() else ""

        before = saved()
        with proxy.holding(lambda: saved() != before):
            process = subprocess.Popen(
                [BINARY, "keys", "import", path, "--workspace", slug, *more],
                env=environment_of(self.environment() | {"KEYLEDGER_URL": proxy.url}),
                stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            running.add(self.enterContext(process))
            self.addCleanup(stop_by_id, process)
            eventually(proxy.is_holding, 20, "saved progress")
            yield process

    def test_resume_goes_on_after_kill_9(self):
        slug, path, proxy = self.workspace(), self.file(60_000), self.proxy()
        for _ in range(2):
            with self.import_under_way(proxy, path, slug, "--resume") as process:
                stop_by_id(process)
        far = json.loads(self.state(path).read_text())
        self.assertGreaterEqual(far["keys"], 20_000)
        resumed = self.run_import(path, slug, "--resume", environment={"KEYLEDGER_URL": proxy.url})
        result = json.loads(resumed.stdout)
        self.assertEqual(result["keys"], 60_000)
        self.assertEqual(result["resumedAfter"], far["keys"])
        self.assertEqual(self.count(slug), 60_000)
        self.assertFalse(self.state(path).exists())

    def test_resume_refuses_another_file_workspace_or_state(self):
        slug = self.workspace()
        path = self.file(10_001, extra=[(10_001, "{")])
        self.run_import(path, slug, status=ERROR)
        self.run_import(path, self.workspace(), "--resume", status=ERROR)
        result = self.run_import(path, slug, "--resume", "--units-per-dollar", "5", status=ERROR)
        self.assertIn("needs the flags of the first run", result.stderr)
        path.write_text(path.read_text().replace("key ", "KEY ", 1))
        result = self.run_import(path, slug, "--resume", status=ERROR)
        self.assertIn("has changed since", result.stderr)
        self.state(path).write_text("{}")
        self.run_import(path, slug, "--resume", status=ERROR)
        self.assertEqual(self.count(slug), 10_000)

    def test_a_server_that_restarts_meanwhile_is_waited_for(self):
        slug, path = self.workspace(), self.file(40_000)
        with self.import_under_way(self.proxy(), path, slug) as process:
            # Its attempts must not run out while a busy machine starts the server.
            process.send_signal(signal.SIGSTOP)
            self.server.crash()
        process.send_signal(signal.SIGCONT)
        out, errors = Deadline(60).wait(lambda seconds: process.communicate(timeout=seconds))
        self.connect()
        self.assertEqual(process.returncode, SUCCESS, errors)
        self.assertEqual(json.loads(out)["keys"], 40_000)
        self.assertEqual(self.count(slug), 40_000)

    def test_progress_is_for_terminals_alone(self):
        slug, path = self.workspace(), self.file(20_001)
        status, shown = self.on_terminal("keys", "import", path, "--workspace", slug)
        self.assertEqual(status, SUCCESS, shown)
        self.assertRegex(shown, r"imported 10,000 keys, \d+ %, [\d,]+/s")
        self.assertRegex(shown, r"(?m)keys +20001$")

    def table(self, *rows, encoding="utf-8", name="table.csv"):
        """A table of new keys; the first row names the columns behind their digests."""
        cls = type(self)
        lines = ["digest;" + rows[0]]
        for row in rows[1:]:
            lines.append(f"sha256:{10**12 + cls.first:064x};{row}")
            cls.first += 1
        path = self.directory / name
        path.write_bytes(("\r\n".join(lines) + "\r\n;;;\r\n").encode(encoding))
        return path

    def test_keys_that_a_table_calls_revoked_or_suspended_stay_out(self):
        slug = self.workspace()
        path = self.table("name;Status", "a;active", "b;Revoked", "c;SUSPENDED", "d;gesperrt")
        result = self.run_import(path, slug, "--environment", "live", "--scopes", "leads:read")
        self.assertEqual(json.loads(result.stdout)["keys"], 1)
        self.assertIn("3 keys were left out", result.stderr)
        self.assertEqual([key["name"] for key in self.many("keys", "list", "--workspace", slug)],
                         ["a"])

    def test_nothing_is_made_of_a_table_whose_last_row_is_not_understood(self):
        slug, flags = self.workspace(), ("--environment", "live", "--scopes", "leads:read")
        path = self.table("Status", *["active"] * 10_001, "perhaps")
        for file, text in ((path, None), ("-", path.read_text())):
            result = self.run_import(file, slug, *flags, text_in=text, status=ERROR)
            self.assertIn(f'{file}:10003: column Status: "perhaps" is not', result.stderr)
        self.assertEqual(self.count(slug), 0)
        path = self.table("Status", *["active"] * 3)
        result = self.run_import("-", slug, *flags, text_in=path.read_text())
        self.assertEqual(json.loads(result.stdout)["keys"], 3)

    def test_keys_that_may_do_everything_are_asked_for(self):
        slug, live = self.workspace(emptyScopes="all"), ("--environment", "live")
        path = self.table("name", "a", "b")
        result = self.run_import(path, slug, *live, "--scopes", "", status=CONFLICT)
        self.assertIn(f"{path}:2: in this workspace, a key without scopes has full access", result.stderr)
        self.assertEqual(self.count(slug), 0)
        self.assertEqual(json.loads(self.run_import(path, slug, *live, "--all").stdout)["keys"], 2)
        # A line in the API's own words says what it wants; one that leaves it to the flag does not.
        self.run_import(self.file(2), slug, "--scopes", "")
        bare = json.loads(line(999_999_300))
        del bare["scopes"]
        self.run_import(self.file(2, extra=[(2, json.dumps(bare))]), slug, "--scopes", "",
                        status=CONFLICT)
        self.assertEqual(self.count(slug), 4)
        other = self.workspace()
        self.run_import(self.table("name", "a"), other, *live, "--scopes", "")
        self.assertEqual(self.count(other), 1)

    def test_plain_csv_of_excel(self):
        slug = self.workspace()
        path = self.table("Name;Gültig bis;Gesperrt", "Jürgen;31.12.2099;FALSCH",
                          "Zoë;01.02.2099;WAHR", encoding="cp1252")
        flags = ("--environment", "live", "--scopes", "leads:read")
        result = self.run_import(path, slug, *flags, status=ERROR)
        self.assertRegex(result.stderr, f"{path}:1: is not UTF-8: .*--encoding .nothing was")
        self.run_import(path, slug, *flags, "--encoding", "UTF-8//IGNORE", status=USAGE)
        self.run_import(path, slug, *flags, "--encoding", "windows-1252")
        (key,) = self.many("keys", "list", "--workspace", slug)
        self.assertEqual((key["name"], key["expiresAt"]), ("Jürgen", "2099-12-31T00:00:00.000Z"))

    def test_a_table_goes_on_where_it_was_cut_off(self):
        slug = self.workspace()
        rows = ["Jürgen;03/04/2099;a:b"] * 10_000 + ["Zoë;31/12/2099;no scope!"]
        path = self.table("name;expires;scopes", *rows, encoding="cp1252")
        path.write_bytes(b"API keys;;\r\n" + path.read_bytes())
        flags = ("--environment", "live", "--encoding", "windows-1252")
        result = self.run_import(path, slug, *flags, status=ERROR)
        self.assertIn(f"{path}:10003: /scopes/", result.stderr)
        path.write_bytes(path.read_bytes().replace(b"no scope!", b"a:b"))
        result = self.run_import(path, slug, *flags, "--resume")
        self.assertEqual(json.loads(result.stdout)["resumedAfter"], 10_000)
        keys = self.many("keys", "list", "--workspace", slug)
        self.assertEqual(len(keys), 10_001)
        self.assertEqual({(key["name"], key["expiresAt"][:10]) for key in keys},
                         {("Jürgen", "2099-04-03"), ("Zoë", "2099-12-31")})

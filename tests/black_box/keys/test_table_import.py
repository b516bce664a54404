"""POST /v1/workspaces/{workspace}/keys:import-table does what `keyledger keys import` does."""

import base64
import json
import secrets

from harness.client import Answer
from harness.terminal import TerminalCase


class TableImport(TerminalCase):
    def send(self, slug: str, file: str | bytes, client=None, **fields) -> Answer:
        data = file.encode() if isinstance(file, str) else file
        body = {"file": base64.b64encode(data).decode(), "environment": "live", "tokens": True}
        path = f"/v1/workspaces/{slug}/keys:import-table"
        return (client or self.root).post(path, body | {"scopes": ["a:read"]} | fields)

    def test_encodings_and_separators_give_the_same_key(self) -> None:
        slug = self.workspace()
        for encoding, separator in (("utf-8-sig", ","), ("cp1252", ";"), ("utf-16", "\t")):
            token = secrets.token_hex(20)
            table = f"Token,Name\r\n\r\n{token},Müller\r\n".replace(",", separator).encode(encoding)
            named = {}
            if encoding == "cp1252":
                self.assertIn("3: is not UTF-8", self.expect(self.send(slug, table), 400)["detail"])
                named = {"encoding": encoding}
            plan = self.expect(self.send(slug, table, dryRun=True, **named))
            self.assertEqual((plan["problems"], plan["sample"][0]["name"]), ([], "Müller"))
            self.assertNotIn(token, str(plan))
            self.assertNotEqual(self.code(token), "valid")
            self.assertEqual(self.expect(self.send(slug, table, **named))["keys"], 1)
            self.assertEqual(self.code(token, scopes=["a:read"]), "valid")
            self.assertEqual(self.expect(self.send(slug, table, **named))["thereBefore"], 1)

    def test_an_owner_from_our_own_csv_is_read_back_and_a_token_stays(self) -> None:
        token = secrets.token_hex(20) + "|'=1"
        self.expect(self.send(self.workspace(), f'token,owner\n{token},"x;\'=6*7;"\n'))
        self.assertEqual(self.root.post("/v1/verify", {"token": token}).json["owner"], "x;=6*7;")

    def test_an_unknown_column_stops_it_until_it_is_chosen(self) -> None:
        slug, token = self.workspace(), secrets.token_hex(20)
        table = f"token,name,sunset,color\n{token},Old,2020-01-01,blue\n"
        flags = ("--workspace", slug, "--tokens", "--dry-run")
        command = self.cli("keys", "import", "-", *flags, text_in=table, status=1)
        plan = self.expect(self.send(slug, table, dryRun=True))
        self.assertEqual(plan["columns"], json.loads(command.stdout)["columns"])
        self.assertIn("sunset", plan["problems"][0])
        self.assertIn("nothing was imported", self.expect(self.send(slug, table), 400)["detail"])
        columns = [{"name": "sunset", "field": "expiresAt"}, {"name": "color", "field": "ignore"}]
        self.expect(self.send(slug, table, columns=columns))
        self.assertEqual(self.code(token), "expired")

    def test_an_account_is_a_label_until_the_workspace_has_accounts(self) -> None:
        slug, table = self.workspace(), f"token,account\n{secrets.token_hex(20)},acme\n"
        self.assertEqual(self.expect(self.send(slug, table, dryRun=True))["problems"], [])
        account = {"name": "acme", "owner": "acme", "environment": "live"}
        self.expect(self.root.post(f"/v1/workspaces/{slug}/accounts", account), 201)
        self.assertIn("may name an account", self.expect(self.send(slug, table), 400)["detail"])

    def test_it_grants_no_more_than_was_confirmed_and_allowed(self) -> None:
        slug, token = self.workspace(emptyScopes="all"), secrets.token_hex(20)
        table = f"token,name,scopes\n{token},Wide,\n"
        writer = self.server.client(self.admin(["keys:write"]).token)
        self.problem(self.send(slug, table, scopes=[]), 409)
        self.problem(self.send(slug, table, writer, scopes=[]), 403)
        self.problem(self.send("system", table, writer, scopes=["*"], environment="admin"), 403)
        self.assertNotEqual(self.code(token), "valid")
        self.expect(self.send(slug, table, scopes=[], all=True))
        self.assertEqual(self.code(token), "valid")

    def test_a_file_beyond_a_limit_is_refused_and_told_the_limit(self) -> None:
        slug = self.workspace()
        for file, problem in (
            ("token" + "," * 1000, "too many columns (more than 1,000)"),
            (json.dumps({"token": "t"} | dict.fromkeys(range(1000))), "too many columns"),
            (json.dumps({"token": "t", "n" * 2000: {"a": 1}}), "too long a name"),
            (json.dumps({"token": "t", "notes": [0] * 50_000}), "more than 50,000 values"),
            ("token,notes\nt," + "n" * 2**21, "too long for one request"),
            ("token\n" + f"{secrets.token_hex(10)}\n" * 100_001, "more than 100,000 keys"),
            ("a title\n" * 1001 + "token,name\n", "names no column"),
        ):
            with self.subTest(problem):
                self.assertIn(problem, self.expect(self.send(slug, file), 400)["detail"])

    def test_only_the_command_takes_more_than_a_thousand_columns(self) -> None:
        def table(columns: int) -> str:
            return f"token{',notes' * (columns - 1)}\n{secrets.token_hex(20)}{',' * (columns - 1)}"

        slug = self.workspace()
        self.assertEqual(self.expect(self.send(slug, table(1000)))["keys"], 1)
        flags = ("--workspace", slug, "--tokens", "--environment", "live", "--scopes", "a:read")
        done = self.cli("keys", "import", "-", *flags, text_in=table(4000))
        self.assertEqual(json.loads(done.stdout)["keys"], 1)

    def test_existing_keys_are_skipped_across_several_lookups(self) -> None:
        slug, tokens = self.workspace(), [secrets.token_hex(20) for _ in range(2100)]
        self.expect(self.send(slug, "\n".join(["token", *tokens[::3]])))
        done = self.expect(self.send(slug, "\n".join(["token", *tokens]), skipExisting=True))
        self.assertEqual((done["keys"], done["skipped"]), (1400, 700))

    def test_a_huge_cell_is_refused_before_it_is_parsed_unless_it_is_ignored(self) -> None:
        slug = self.workspace()
        table = f"token,name,scopes\n{secrets.token_hex(20)},Old,{'a ' * 140_000}\n"
        self.assertIn("too long for one key", self.expect(self.send(slug, table), 400)["detail"])
        self.expect(self.send(slug, table, columns=[{"name": "scopes", "field": "ignore"}]))

    def test_commands_that_cannot_read_the_workspace_say_so(self) -> None:
        slug, token = self.workspace(emptyScopes="all"), secrets.token_hex(20)
        writer = self.admin(["keys:write"]).token
        flags = ("--workspace", slug, "--environment", "live", "--scopes", "")
        command = ("keys", "import", "-", "--tokens", *flags)
        given = {"token": writer, "text_in": f"token,name\n{token},Wide\n"}
        self.assertIn("could not check", self.cli(*command, **given).stderr)
        self.assertEqual(self.code(token), "valid")
        created = self.cli("keys", "create", "--name", "Wide", *flags, token=writer)
        self.assertIn("could not check", created.stderr)

"""`keyledger keys import` with Kong's declarative configuration and tables."""

import base64
import json
import secrets

from harness.terminal import CONFLICT, ERROR, TerminalCase

CONFIGURATION = """\
# Written by hand.
---
_format_version: "3.0"
services:
- name: orders
  plugins:
  - name: key-auth
  - {{name: request-termination, consumer: 9b2e, enabled: {terminated}}}
consumers:
- username: ada
  keyauth_credentials:
  - key: {0}
  - {{key: {1}, ttl: 60}}
- custom_id: bob
  id: 9b2e
keyauth_credentials:
- key: {2}
  consumer: 9b2e
"""
GROUPS = "acls:\n- {consumer: ada, group: 'orders:write'}\n"


class Kong(TerminalCase):
    def setUp(self) -> None:
        self.slug = self.workspace()
        # YAML reads the last one as a number.
        self.tokens = [f"k{secrets.token_hex(16)}" for _ in range(2)]
        self.tokens.append(str(10**30 + secrets.randbelow(10**30)))

    def configuration(self, terminated: str = "false") -> str:
        return CONFIGURATION.format(*self.tokens, terminated=terminated)

    def move(self, text: str, *flags: str, status: int = 0, caller: str | None = None) -> str:
        into = "--workspace", self.slug, "--environment", "live", "--scopes", "orders:read"
        result = self.cli(
            "keys", "import", "-", *into, *flags, text_in=text, status=status, token=caller
        )
        for token in self.tokens:
            self.assertNotIn(token, result.stdout + result.stderr)
        return result.stderr

    def keys(self) -> list[dict]:
        return self.many("keys", "list", "--workspace", self.slug)

    def test_the_tokens_work_and_belong_to_their_consumers(self) -> None:
        said = self.move(self.configuration(), "--exported-at", "2020-01-01")
        self.assertIn("are not imported", said)
        self.assertEqual([self.code(one) for one in self.tokens], ["valid", "expired", "valid"])
        self.assertEqual([key["owner"] for key in self.keys()], ["ada", "ada", "bob"])

    def test_the_same_in_json(self) -> None:
        ada = {"username": "ada", "keyauth_credentials": [{"key": self.tokens[0]}]}
        self.move(json.dumps({"_format_version": "3.0", "consumers": [ada]}, indent=2), "--tokens")
        self.assertEqual(self.verify(self.tokens[0])["owner"], "ada")

    def test_groups_and_plugins_of_a_consumer_need_a_decision(self) -> None:
        text = self.configuration(terminated="true") + GROUPS
        self.assertIn("-:12: column acls", self.move(text, status=ERROR))
        mapped = "--column", "scopes=acls"
        said = self.move(text, *mapped, status=ERROR)
        self.assertIn("-:17: column plugins of the consumer bob is", said)
        self.assertEqual(self.keys(), [])
        self.move(text, *mapped, "--ignore-column", "plugins")
        scopes = [key["scopes"] for key in self.keys()]
        self.assertEqual(scopes, [["orders:write"], ["orders:write"], ["orders:read"]])

    def test_a_groups_name_is_no_wildcard(self) -> None:
        text = self.configuration() + GROUPS.replace("orders:write", "orders:*")
        self.move(text, "--column", "scopes=acls")
        self.assertEqual(self.code(self.tokens[0], scopes=["orders:write"]), "insufficient_scope")

    def test_nor_is_it_one_after_a_prefix(self) -> None:
        text = self.configuration() + GROUPS.replace("orders:write", "*")
        self.move(text, "--column", "scopes/group=acls")
        self.assertEqual(self.keys()[0]["scopes"], ["group:_"])

    def test_two_groups_never_share_a_scope(self) -> None:
        groups = "acls:\n- {consumer: ada, group: 'a b'}\n- {consumer: bob, group: a_b}\n"
        said = self.move(
            self.configuration() + groups, "--column", "scopes/group=acls", status=ERROR
        )
        self.assertIn("-:21: this group would become the same scope as the one in line 20", said)
        self.assertEqual(self.keys(), [])

    def table(self, *groups: str, owner: str = "consumer") -> str:
        rows = zip(self.tokens, ("ada", "bob", "eve"), groups, strict=False)
        lines = [f'{token},{name},"[""{group}""]"\n' for token, name, group in rows]
        return f"key,{owner},acls\n" + "".join(lines)

    def test_nor_do_two_groups_of_a_table(self) -> None:
        flags = "--tokens", "--column", "scopes/group=acls"
        for owner in ("consumer", "owner"):
            for groups in (("a b", "a_b"), ("*", "_"), ("staff", "group:staff")):
                said = self.move(self.table(*groups, owner=owner), *flags, status=ERROR)
                self.assertIn(
                    "-:3: this group would become the same scope as the one in line 2", said
                )
        self.assertEqual(self.keys(), [])
        self.move(self.table("a b", "a b", "*"), *flags)
        scopes = [key["scopes"] for key in self.keys()]
        self.assertEqual(scopes, [["group:a_b"], ["group:a_b"], ["group:_"]])

    def test_groups_are_recognized_under_other_names(self) -> None:
        for column, resource in (("groups", "acl"), ("ACLs", "group")):
            table = self.table("*", "_").replace("acls", column)
            said = self.move(table, "--column", f"scopes/{resource}={column}", status=ERROR)
            self.assertIn("-:3: this group would become the same scope", said)

    def test_a_column_that_is_mapped_without_a_resource_holds_scopes(self) -> None:
        self.move(self.table("orders:*"), "--column", "scopes=acls")
        self.assertEqual([key["scopes"] for key in self.keys()], [["orders:*"]])

    def test_a_dry_run_gives_up_on_many_keys_that_the_caller_may_not_read(self) -> None:
        table = "key,consumer\n" + "".join(f"{secrets.token_hex(16)},c{n}\n" for n in range(50))
        self.move(table)
        writer = self.admin(["keys:write"]).token
        said = self.move(table, "--dry-run", "--skip-existing", caller=writer)
        self.assertIn("only a part of the file, because at least 20 tokens", said)
        self.assertNotIn("would stop", said)

    def test_a_dry_run_reports_the_tokens_of_another_workspace(self) -> None:
        mapped = "--column", "scopes/group=acls"
        first, both = self.table("a"), self.table("a", "b")
        self.move(first, *mapped)
        self.assertNotIn("would stop", self.move(both, *mapped, "--dry-run"))
        self.slug = self.workspace()
        said = self.move(both, *mapped, "--dry-run")
        self.assertRegex(said, r"(?s)the import itself would stop: .*-:2: /digest")
        self.assertIn("-:2: /digest", self.move(both, *mapped, status=CONFLICT))
        said = self.move(both, *mapped, "--dry-run", "--skip-existing")
        self.assertIn("skipped because another workspace has their tokens: 1", said)
        self.assertNotIn("would stop", said)
        self.assertEqual(self.keys(), [])
        self.move(both, *mapped, "--skip-existing")
        self.assertEqual([key["owner"] for key in self.keys()], ["bob"])

    def test_a_dry_run_names_no_workspace_to_a_caller_who_may_not_read_keys(self) -> None:
        flags = "--column", "scopes/group=acls"
        self.move(self.table("a", "b"), *flags)
        self.slug, writer = self.workspace(), self.admin(["keys:write"]).token
        table = self.table("a", "b", "c")
        self.assertIn("-:2: /digest", self.move(table, *flags, "--dry-run", caller=writer))
        said = self.move(table, *flags, "--dry-run", "--skip-existing", caller=writer)
        self.assertIn("skipped because their tokens are in use: 2", said)
        self.assertNotRegex(said, "would stop|another workspace")

    def test_two_consumers_never_share_an_owner(self) -> None:
        text = self.configuration().replace("custom_id: bob", "custom_id: ada")
        self.assertIn("-:14: this consumer would become the same", self.move(text, status=ERROR))
        self.assertEqual(self.keys(), [])
        self.move(self.configuration() + "consumer_groups:\n- consumers: [{username: ada}]\n")

    def test_what_has_no_token_imports_nothing(self) -> None:
        for other, problem in (
            ('key: ${{ env "DECK_KEY" }}', "-:17: its `key` is a placeholder"),
            ('key: "{vault://env/key}"', "-:17: its `key` is a placeholder"),
            ("id: 1f0c", "-:17: has no `key`"),
            ("key: [", "-:"),
        ):
            text = self.configuration().replace(f"key: {self.tokens[2]}", other)
            self.assertIn(problem, self.move(text, status=ERROR))
        said = self.move('_format_version: "3.0"\nservices: []\n', status=ERROR)
        self.assertIn("has no keyauth_credentials", said)
        self.assertEqual(self.keys(), [])

    def test_the_server_names_the_file_and_the_command(self) -> None:
        body = {"file": base64.b64encode(self.configuration().encode()).decode()}
        answer = self.root.post(f"/v1/workspaces/{self.slug}/keys:import-table", body)
        self.assertIn(b"Kong's declarative configuration", answer.body)
        self.assertIn(b"keyledger keys import", answer.body)
        self.assertEqual(self.keys(), [])

"""An import makes no key of text that is no token, and keeps what its file says."""

import base64
import hashlib
import json
import secrets

from harness.terminal import ERROR, TerminalCase

CONSUMER = "consumers:\n- username: ada\n  keyauth_credentials:\n  - key: {}\n"
ENDING = "{name: request-termination, consumer_group: banned}"


def sha256(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()


class ImportMeaning(TerminalCase):
    def setUp(self) -> None:
        self.slug = self.workspace()
        self.home = f"/v1/workspaces/{self.slug}"
        self.a, self.b = (f"k1{secrets.token_hex(12)}" for _ in range(2))
        self.kong = CONSUMER.format(self.a)

    def move(self, text: str, *flags: str, status: int = 0) -> str:
        into = "--workspace", self.slug, "--environment", "live", "--scopes", "a:b"
        return self.cli("keys", "import", "-", *into, *flags, text_in=text, status=status).stderr

    def keys(self) -> list[dict]:
        listed = self.expect(self.root.get(f"{self.home}/keys"))["items"]
        return sorted(listed, key=lambda key: key["id"])

    def stops(self, text: str, message: str, *flags: str) -> None:
        self.assertRegex(self.move(text, *flags, status=ERROR), message)
        self.assertEqual(self.keys(), [])

    def pasts(self, *fields: str) -> list[list]:
        return [[key.get("beforeImport", {}).get(field) for field in fields] for key in self.keys()]

    def test_text_that_is_no_token_stops_every_format_at_its_line(self) -> None:
        for text in ("$ADMIN_KEY", "<your-key>", "changeme", "(2 rows)"):
            self.stops(CONSUMER.format(text), "-:4: its `key` is a placeholder")
            self.stops(f"token\n{self.a}\n{text}\n", "-:3: .*holds no token", "--tokens")
            rows = "".join(json.dumps({"key": one}) + "\n" for one in (self.a, text))
            self.stops(rows, "-:2: .*holds no token", "--tokens")
        for text in ("(2 rows)", "COMMIT", "# the old ones", f"#{self.b}"):
            self.stops(f"{self.a}\n{text}\n", "-:2: ", "--tokens")

    def test_the_servers_import_refuses_it_too(self) -> None:
        file = base64.b64encode(f"token\n{self.a}\n$ADMIN_KEY\n".encode()).decode()
        body = {"file": file, "tokens": True, "environment": "live", "scopes": ["a:b"]}
        refusal = self.expect(self.root.post(f"{self.home}/keys:import-table", body), 400)
        self.assertIn("holds no token", refusal["detail"])
        self.assertEqual(self.keys(), [])

    def test_a_row_that_is_commented_out_becomes_no_key(self) -> None:
        for mark in ("#", "//", "-- "):
            self.stops(f"name,hash\n{mark}old,{sha256(self.a)}\n", "-:2: begins like a comment")
        self.move(f'name,hash\n"#general",{sha256(self.a)}\n')
        self.assertEqual([key["name"] for key in self.keys()], ["#general"])

    def test_the_digest_of_a_missing_value_becomes_no_key(self) -> None:
        for text in ("", "null", "undefined"):
            key = {"digest": f"sha256:{sha256(text)}", "name": "n", "environment": "live"}
            answer = self.root.post(f"{self.home}/keys:import", {"items": [key | {"scopes": []}]})
            self.assertEqual(answer.status, 400)
            self.assertIn(b"not of a token", answer.body)

    def test_a_search_refuses_a_variable_unless_it_is_a_keys_token(self) -> None:
        variable = f"$KEY_{secrets.token_hex(4).upper()}"
        said = self.cli("tokens", "find", text_in=variable, status=ERROR).stderr
        self.assertIn("neither a token nor a digest", said)
        self.move(f"hash\n{sha256(variable)}\n")
        self.cli("tokens", "revoke", "--yes", text_in=variable)
        self.assertEqual(self.code(variable), "revoked")

    def test_kongs_ttl_of_zero_sets_no_expiry(self) -> None:
        self.move(self.kong + "    ttl: 0\n    created_at: 1700000000\n")
        self.move(json.dumps({"key": self.b, "consumer": "bob", "ttl": 0}))
        self.assertEqual([key["expiresAt"] for key in self.keys()], [None, None])

    def test_a_ttl_of_zero_from_kongs_admin_api_is_a_keys_last_second(self) -> None:
        key = {"key": self.a, "consumer": {"id": "c"}, "created_at": 1700000000, "ttl": 0}
        self.stops(json.dumps({"data": [key], "next": None}), "has just expired")

    def test_a_consumer_has_the_plugins_of_its_groups_however_it_joins_them(self) -> None:
        group = "consumer_groups:\n- name: banned\n"
        for rest in (
            f"  groups: [{{name: banned}}]\n{group}  plugins: [{{name: request-termination}}]\n",
            f"{group}  consumers: [{{username: ada}}]\nplugins: [{ENDING}]\n",
            f"{group}  id: 9b2e\nplugins: [{ENDING}]\n"
            "consumer_group_consumers: [{consumer: ada, consumer_group: 9b2e}]\n",
        ):
            self.stops(self.kong + rest, "consumer ada .*request-termination of the group banned")

    def test_a_group_needs_a_decision_only_if_something_may_restrict_it(self) -> None:
        member = self.kong + "  groups: [{name: gold}]\n"
        defined = member + "consumer_groups: [{name: gold}]\n"
        acl = "plugins: [{name: acl, config: {include_consumer_groups: true, deny: [gold]}}]\n"
        for text in (member, defined + acl):
            self.stops(text, "column consumer_groups of the consumer ada .*it names gold")
        self.move(defined, "--dry-run")
        self.move(defined + acl, "--column", "scopes/group=consumer_groups")
        self.assertEqual([key["scopes"] for key in self.keys()], [["group:gold"]])

    def test_no_part_of_a_kong_file_is_overlooked(self) -> None:
        self.stops(self.kong + "  acls: [blocked]\n", "-:5: Kong expects a list of objects")
        other = CONSUMER.format(self.b).replace("ada", "bob")
        self.stops(f"_workspace: a\n{self.kong}---\n_workspace: b\n{other}", "several of Kong's")

    def test_a_kong_file_is_recognized_with_any_line_ends(self) -> None:
        for end in ("\r\n", "\r"):
            self.move(self.kong.replace("\n", end), "--dry-run")

    def test_a_list_needs_as_many_keys_as_its_total(self) -> None:
        first, second = (
            json.dumps({"items": [{"hash": sha256(token)}], "total": 2}) + "\n"
            for token in (self.a, self.b)
        )
        self.stops(first, "-:1: the list has 2 keys, but the file only 1")
        self.move(first + second)
        self.assertEqual(len(self.keys()), 2)

    def test_an_organization_can_become_the_owner(self) -> None:
        table = f"hash,org_id\n{sha256(self.a)},acme\n"
        self.stops(table, "use --column owner=NAME")
        self.move(table, "--column", "owner=org_id")
        self.assertEqual(self.verify(self.a)["owner"], "acme")

    def test_a_table_brings_each_keys_creation_last_use_and_hint(self) -> None:
        self.move(
            "hash;Created;Last used;prefix;last4\n"
            f"{sha256(self.a)};03/04/2024;25/12/2024;sk_ab;wxyz\n"
            f"{sha256(self.b)};05/06/2024;;;\n"
        )
        self.assertEqual(
            self.pasts("createdAt", "lastUsedAt", "neverUsed", "hint"),
            [
                ["2024-04-03T00:00:00.000Z", "2024-12-25T00:00:00.000Z", False, "sk_ab...wxyz"],
                ["2024-06-05T00:00:00.000Z", None, True, None],
            ],
        )

    def test_so_do_the_exports_of_other_products(self) -> None:
        time, day = 1700000000, "2023-11-14T22:13:20.000Z"
        self.move(self.kong + f"    created_at: {time}\n")
        for key in (
            {
                "hash": "H",
                "start": "uk_1",
                "created_at_m": time * 1000,
                "last_used_at": time * 1000,
            },
            {"key": "B", "referenceId": "u", "start": "ba_1", "createdAt": day, "lastRequest": day},
            {"token": "H", "key_alias": "n", "key_name": "sk-...abcd", "last_active": day},
        ):
            digest = secrets.token_bytes(32)
            text = json.dumps(key).replace('"H"', f'"{digest.hex()}"')
            self.move(text.replace('"B"', f'"{base64.urlsafe_b64encode(digest).decode()[:-1]}"'))
        self.assertEqual(
            self.pasts("createdAt", "lastUsedAt", "hint"),
            [[day, None, None], [day, day, "uk_1"], [day, day, "ba_1"], [None, day, "sk-...abcd"]],
        )

    def test_the_apis_own_fields_of_the_past_keep_their_meaning(self) -> None:
        rows = (
            {"lastUsedAt": "2024-01-01T00:00:00Z"},
            {"lastUsedAt": None, "neverUsed": False, "hint": "sk_ab"},
            {"neverUsed": True},
        )
        keys = [{"digest": f"sha256:{secrets.token_hex(32)}"} | row for row in rows]
        self.move("".join(json.dumps(key) + "\n" for key in keys))
        self.assertEqual(self.pasts("neverUsed"), [[False], [False], [True]])

    def test_a_time_that_cannot_be_read_stays_unknown_and_is_named(self) -> None:
        said = self.move(f"hash,created,last_used\n{sha256(self.a)},03/04/2024,soon\n")
        self.assertIn("could be 2024-04-03 or 2024-03-04", said)
        self.assertIn("column last_used has no past time in line 2", said)
        self.assertEqual(self.pasts("createdAt", "lastUsedAt", "neverUsed"), [[None] * 3])

"""A workspace's `tokenFrom` lets gateways find tokens where existing clients send them."""

import hashlib
import json
from typing import Any

from apply.apply_case import UNCHANGED, ApplyCase
from audit.auditor import run_script
from harness.client import Answer, Client
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase
from harness.program import eventually
from harness.terminal import USAGE, TerminalCase

PLACES = [
    {"header": "apikey"},
    {"header": "Authorization", "scheme": "Api-Key"},
    {"query": "apikey"},
]
Headers = list[tuple[str, str]]


def code_of(answer: Answer) -> str:
    return "valid" if answer.status == 200 else str(answer.header("X-Keyledger-Code"))


def ask(client: Client, home: str, headers: Headers, query: str = "") -> str:
    return code_of(client.get(f"/v1/authorize/{home}?{query}", headers=headers, token=None))


def codes_at(client: Client, home: str, token: str) -> list[str]:
    """The verdicts for the token in each of PLACES."""
    return [
        ask(client, home, [("ApiKey", token)]),
        ask(client, home, [("Authorization", f"api-key  {token}")]),
        ask(client, home, [], f"page=2&apikey={token}"),
    ]


class Checks(TerminalCase):
    def setUp(self) -> None:
        self.home = self.workspace(tokenFrom=PLACES)
        self.own = self.key(self.home)
        self.token = self.own.token

    def ask(self, headers: Headers, query: str = "") -> str:
        return ask(self.anonymous, self.home, headers, query)

    def test_the_places_count_only_in_their_workspace_and_beside_the_usual_ones(self) -> None:
        self.assertEqual(codes_at(self.anonymous, self.home, self.token), ["valid"] * 3)
        self.assertEqual(self.ask([("Authorization", f"Bearer {self.token}")]), "valid")
        self.assertEqual(self.ask([("X-Api-Key", self.token)]), "valid")
        self.assertEqual(self.ask([("Authorization", f"Token {self.token}")]), "missing")
        plain = self.workspace()
        self.assertEqual(codes_at(self.anonymous, plain, self.key(plain).token), ["missing"] * 3)
        self.act(self.own.id, "revoke")
        self.assertEqual(codes_at(self.anonymous, self.home, self.token), ["revoked"] * 3)

    def test_the_query_arrives_in_the_ways_of_all_gateways(self) -> None:
        target = f"/leads?apikey={self.token}"
        self.assertEqual(self.ask([("X-Forwarded-Uri", target)]), "valid")
        self.expect(self.anonymous.get(f"/v1/ext-authz/{self.home}/-/_{target}"))

    def test_an_imported_token_keeps_its_plus_signs(self) -> None:
        digest = hashlib.sha256(b"old+to/ken=").hexdigest()
        table = self.server.directory / f"{self.home}.csv"
        table.write_text(f"digest,name\n{digest},old\n")
        flags = "--workspace", self.home, "--environment", "live", "--scopes", "a:read"
        self.cli("keys", "import", table, *flags)
        for query in "apikey=old+to/ken=", "%61pikey=old%2Bto%2Fken%3D":
            self.assertEqual(self.ask([], query), "valid")

    def test_different_or_undecodable_tokens_are_malformed(self) -> None:
        other, query = self.key(self.home).token, f"apikey={self.token}"
        self.assertEqual(self.ask([("apikey", self.token), ("X-Api-Key", "")], query), "valid")
        for header in ("apikey", other), ("X-Forwarded-Uri", f"/?apikey={other}"):
            self.assertEqual(self.ask([header], query), "malformed")
        for more in f"apikey={other}", "apikey=%zz":
            self.assertEqual(self.ask([], f"{query}&{more}"), "malformed")
        self.assertEqual(self.ask([("apikey", "")], f"apikey=&APIKEY={self.token}"), "missing")

    def test_a_named_header_replaces_only_the_usual_two(self) -> None:
        named = [("X-Keyledger-Key-Header", "X-Api-Key"), ("Authorization", "Bearer of-the-app")]
        for header in "X-Api-Key", "apikey":
            self.assertEqual(self.ask([*named, (header, self.token)]), "valid")

    def test_neither_a_preflight_nor_the_rest_of_the_query_changes_the_bill(self) -> None:
        key = self.key(self.home, quota={"limit": 5})
        path = f"/v1/ext-authz/{self.home}/-/_/leads?apikey={key.token}&cost=0"
        asks = {"Access-Control-Request-Method": "GET"}
        preflight = self.anonymous.request("OPTIONS", path, headers=asks)
        self.assertEqual((preflight.status, preflight.header("X-Key-Id")), (200, None))
        self.assertEqual(self.anonymous.get(path).header("X-Key-Id"), key.id)
        self.assertEqual(self.document(key.id)["quota"]["remaining"], 4)

    def test_a_token_in_the_query_is_in_no_answer_log_or_record(self) -> None:
        caller = {"X-Keyledger-Caller": self.admin(["events:read"]).token}
        answers = [
            self.anonymous.get(f"{route}?apikey={self.token}", headers=headers)
            for route in (
                f"/v1/authorize/{self.home}/a:write",
                f"/v1/ext-authz/{self.home}/-/_/leads",
                "/v1/authorize/nowhere",
            )
            for headers in ({}, caller)
        ]
        self.assertEqual([one.status for one in answers], [403, 403, 200, 403, 404, 403])
        self.restart()  # which writes all records
        events = self.cli("events", "list", "-o", "ndjson").stdout
        self.assertIn("/v1/ext-authz", events)
        said = [f"{one.headers}{one.body!r}" for one in answers]
        self.assertNotIn(self.token, "".join([events, self.server.log_path.read_text(), *said]))


class Setting(ApplyCase):
    def places(self, query: str = "") -> Any:
        return self.expect(self.root.get(self.path + query)).get("tokenFrom")

    def test_a_wrong_list_is_refused_with_its_place(self) -> None:
        path = f"/v1/workspaces/{self.workspace()}"
        for wrong, pointer in (
            ("apikey", ""),
            ([{"query": f"q{n}"} for n in range(9)], ""),
            ([{}], "/0"),
            ([{"header": "a", "query": "a"}], "/0"),
            ([{"header": "a", "cookie": "a"}], "/0/cookie"),
            ([{"header": "api key"}], "/0/header"),
            ([{"header": "a" * 65}], "/0/header"),
            ([{"header": "cookie"}], "/0/header"),
            ([{"header": "X-Request-Id"}], "/0/header"),
            ([{"header": "Authorization"}], "/0/scheme"),
            ([{"query": "a&b"}], "/0/query"),
            ([{"header": "a"}, {"header": "A"}], "/1"),
        ):
            with self.subTest(wrong):
                self.blames(self.root.patch(path, {"tokenFrom": wrong}), f"/tokenFrom{pointer}")
        refused = self.root.patch("/v1/workspaces/system", {"tokenFrom": PLACES})
        self.assertEqual(refused.json["rule"], "workspace_reserved")

    def test_flags_set_and_clear_it_and_the_history_shows_both(self) -> None:
        flags = "--token-from", "header:apikey", "--token-from", "header:Authorization:Api-Key"
        create = "workspaces", "create", "--file", self.file(self.shop)
        first = self.one(*create, *flags, "--token-from", "query:apikey")
        update = "workspaces", "update", self.slug, "--token-from"
        self.assertIn("header:NAME", self.cli(*update, "apikey", status=USAGE).stderr)
        self.expect(self.root.patch(self.path, {"name": "Other"}))
        self.assertEqual(self.places(), PLACES)
        self.cli(*update, "")
        self.assertEqual((self.places(), self.places(f"?asOf={first['seq']}")), (None, PLACES))
        events = self.expect(self.root.get("/v1/events?type=WorkspaceChanged"))["items"]
        change = {"before": {"tokenFrom": PLACES}, "after": {"tokenFrom": None}}
        self.assertEqual(events[-1]["data"], events[-1]["data"] | change)

    def test_apply_sets_exports_and_removes_it(self) -> None:
        self.apply({"workspaces": [self.shop | {"tokenFrom": PLACES}]})
        self.assertEqual(self.places(), PLACES)
        exported = self.cli("apply", "--export").stdout
        self.assertIn("Api-Key", exported)
        self.assertEqual(self.apply(exported), UNCHANGED)
        self.apply({"workspaces": [self.shop]})
        self.assertIsNone(self.places())

    def test_it_outlasts_a_snapshot_and_both_verifiers_read_it(self) -> None:
        self.expect(self.root.post("/v1/workspaces", self.shop | {"tokenFrom": PLACES}), 201)
        self.server.arguments = [*self.server.arguments, "--snapshot-every-events", "1"]
        self.restart()
        eventually(lambda: "snapshot_written" in self.server.log_path.read_text())
        self.restart()
        self.assertEqual(self.places(), PLACES)
        export, data = self.folder / "export", ("--data", self.server.data)
        self.cli("audit", "verify", *data, "--derived")
        self.cli("audit", "export", *data, "--format", "tiles", "--to", export)
        trust = "--key", self.root.get("/v1/ledger/key").body.decode().strip()
        self.cli("audit", "verify", "--file", export, *trust)
        result = run_script(*trust, export)
        self.assertEqual(result.returncode, 0, result.stderr)


class Follower(ClusterCase):
    voters, edges = 1, 1

    def test_it_holds_at_a_full_edge(self) -> None:
        leader, node = self.cluster.nodes
        home = self.workspace(leader)
        token = self.key(leader, home).token
        self.expect(leader.root().patch(f"/v1/workspaces/{home}", {"tokenFrom": PLACES}))
        eventually(lambda: codes_at(node.client(), home, token) == ["valid"] * 3, 20)


class LightEdge(EdgeCase, TerminalCase):
    def test_it_follows_the_list_and_keeps_a_removal_that_a_restore_lost(self) -> None:
        home = self.workspace(tokenFrom=PLACES)
        path, token = f"/v1/workspaces/{home}", self.key(home).token
        edge = self.edge(self.group(home), upstreams=self.link())

        def wait_for(*codes: str) -> None:
            eventually(lambda: codes_at(edge.client(), home, token) == list(codes), 20, str(codes))

        wait_for("valid", "valid", "valid")
        backup = self.server.directory / "backup"
        self.cli("backup", "--to", backup)
        self.expect(self.root.patch(path, {"tokenFrom": None}))
        wait_for("missing", "missing", "missing")
        self.expect(self.root.patch(path, {"tokenFrom": PLACES[:2]}))
        wait_for("valid", "valid", "missing")

        self.server.stop()
        key, self.server.data = self.server.saved_key(), self.server.directory / "restored"
        self.cli("restore", "--from", backup, "--data", self.server.data, "--log-key", key)
        self.server.start()
        self.connect()
        token = self.key(home).token
        wait_for("valid", "valid", "missing")
        repaired = self.cli("keys", "compare", "--with", edge.data, "--revoke", "--yes").stdout
        self.assertEqual(json.loads(repaired.splitlines()[0])["missing"], ["tokenFrom"])
        self.assertEqual(self.expect(self.root.get(path))["tokenFrom"], PLACES[:2])

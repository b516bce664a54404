"""A key can't hide from an auditor by being granted and revoked while the clock is set back."""

import json
from datetime import UTC, datetime

from cluster.test_clock_jumps import ClusterWithClocks
from harness.cases import MovedClockCase
from harness.cluster import quick_election, settled
from harness.cluster_cases import ClusterCase
from harness.identity_provider import SERVE_FLAGS, FakeProvider, session_of
from harness.moved_clock import HOUR
from harness.program import eventually
from harness.terminal import ERROR
from retention.aged_ledger import BUNDLE, import_keys, is_removed
from retention.erased_data import finished
from retention.pruned_case import PrunedCase

from audit.auditor import INTEGRITY
from audit.test_export_reports import ExportCase, cover_up, edit
from audit.test_pending_access import LATER
from audit.test_unknown_periods import PeriodCase

EVER = "/v1/access?since=2025-01-01&includeInstants=true"


def instants(rows):
    return [row for row in rows if row["from"] == row["to"]]


def ids(rows):
    return [row["keyId"] for row in rows]


class SetBackCase(MovedClockCase, ExportCase):
    def stop_time(self):
        """Records of earlier requests would still move the ledger's time. A restart writes them."""
        self.clock.move(-HOUR)
        self.restart()
        self.clock.stop_ledger_time()

    def use_and_revoke_in_no_time(self, home):
        """Returns a customer's key and an admin key. The clock is right again afterwards."""
        self.stop_time()
        key, admin = self.key(home, scopes=["*"], name="Hidden"), self.admin(["*"])
        self.assertTrue(self.verify(key.token, durable=True)["valid"])
        for one in (key, admin):
            self.act(one.id, "revoke")
        self.clock.move(HOUR + 1)
        later = self.key(home).document["seq"]
        eventually(lambda: self.checkpoint_size() > later)
        return key, admin

    def served(self, query="", **named):
        page = self.expect(self.root.get(f"{EVER}&limit=1000{query}", **named))
        self.assertIsNone(page["nextCursor"])
        return page["items"]


class ClockSetBack(SetBackCase):
    def test_the_report_and_the_api_list_both_keys(self):
        keys = self.use_and_revoke_in_no_time(self.workspace())
        rows = {row["keyId"]: row for row in self.items("access")}
        for key in keys:
            time, seq = key.document["createdAt"], key.document["seq"]
            row = rows[key.id]
            self.assertEqual((row["from"], row["to"], row["sinceSeq"]), (time, time, seq))
            for query, is_listed in (
                (f"since={time}&includeInstants=true", True),
                (f"since={time}", False),
                (f"until={time}&includeInstants=true", False),
                (f"asOf={time}", False),
                (f"asOf={seq}", True),
            ):
                items = self.expect(self.root.get(f"/v1/access?limit=1000&{query}"))["items"]
                self.assertEqual(key.id in [item["keyId"] for item in items], is_listed, query)

    def test_a_key_whose_start_is_brought_forward_is_listed_at_once(self):
        home = self.workspace()
        pending = self.key(home, scopes=["*"], notBefore=LATER), self.admin(["*"], notBefore=LATER)
        self.clock.move(1)
        self.stop_time()
        self.addCleanup(self.clock.move, HOUR + 1)
        for key in pending:
            self.expect(self.root.patch(f"/v1/keys/{key.id}", {"notBefore": None}))
            self.act(key.id, "revoke")
        self.assertLessEqual({key.id for key in pending}, set(ids(instants(self.served()))))

    def test_a_lasting_period_keeps_its_own_scope(self):
        home = self.workspace()
        self.stop_time()
        key = self.key(home, scopes=["a:read"])
        self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": ["*"]}))
        self.clock.move(HOUR + 1)
        rows = self.items("access", "--workspace", home, "--scope", "a:read")
        found = [(row["scope"], row["from"] == row["to"]) for row in rows]
        self.assertEqual(found, [("*", False), ("a:read", True)])

    def test_the_command_lists_such_a_key_on_request(self):
        home = self.workspace()
        key, _ = self.use_and_revoke_in_no_time(home)
        asked = ("access", "--workspace", home, "--scope", "a:read", "--since", "2025-01-01")
        self.assertNotIn(key.id, self.cli(*asked).stdout)
        self.assertIn(key.id, self.cli(*asked, "--include-instants").stdout)

    def test_the_scope_of_such_a_key_is_not_called_a_misspelling(self):
        home = self.workspace()
        self.stop_time()
        self.act(self.key(home, scopes=["brief:read"]).id, "revoke")
        self.clock.move(HOUR + 1)
        asked = ("audit", "report", "access", "--workspace", home, "--scope")
        self.assertNotIn("spelling", self.cli(*asked, "brief:read").stderr)
        self.assertIn("spelling", self.cli(*asked, "brief:raed", status=ERROR).stderr)

    def test_a_limit_that_was_wider_for_no_time_adds_a_row(self):
        narrow, wide = {"agent": ["a:read"]}, {"agent": ["a:read", "b:write"]}
        home = self.workspace(resourceScopes=narrow)
        self.key(home, scopes=["*"], resource={"kind": "agent", "id": "a1"})
        self.clock.move(1)
        self.key(home)
        self.stop_time()
        for limit in (wide, narrow):
            self.expect(self.root.patch(f"/v1/workspaces/{home}", {"resourceScopes": limit}))
        self.clock.move(HOUR + 1)
        rows = [row for row in self.items("access", "--workspace", home) if row["scope"]]
        found = [(row["scope"], row["from"] == row["to"]) for row in rows]
        lasting, brief = [("a:read", False)], [("a:read", True), ("b:write", True)]
        self.assertEqual(found, lasting + brief + lasting)
        self.check(self.save("access"), self.source(), "--strict")

    def test_a_later_start_of_the_same_key_does_not_replace_the_row(self):
        home = self.workspace()
        start = datetime.fromtimestamp(self.clock.now() + 600, UTC).isoformat(timespec="seconds")
        self.stop_time()
        key = self.key(home, scopes=["*"])
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"notBefore": start}))
        self.clock.move(HOUR + 1200)
        rows = self.served(f"&workspace={home}")
        self.assertEqual([row["from"] == row["to"] for row in rows], [True, False])

    def test_a_scope_that_is_lost_as_the_period_begins_has_no_lasting_row(self):
        home = self.workspace()
        self.stop_time()
        key = self.key(home, scopes=["a:read"])
        self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": ["*"]}))
        self.clock.move(HOUR + 1)
        path = f"/v1/access?workspace={home}&since={key.document['createdAt']}"
        for more in ("", "&includeInstants=true"):
            rows = self.expect(self.root.get(path + more))["items"]
            self.assertEqual([row["scope"] for row in rows if row["from"] < row["to"]], ["*"], more)
            self.assertEqual([row["scope"] for row in instants(rows)], ["a:read"] * bool(more))

    def test_a_folder_without_such_a_row_fails(self):
        key, _ = self.use_and_revoke_in_no_time(self.workspace())
        folder, table = self.save("access"), self.save("access", "-o", "csv")
        source = self.source()
        self.check(folder, source, "--strict")
        self.check(table, source, "--strict")
        rows = json.loads((folder / "access.json").read_text())["items"]
        kept = [row for row in rows if row["keyId"] != key.id]
        edit(folder / "access.json", lambda saved: saved.update(items=kept))
        cover_up(folder)
        self.assertRegex(self.check(folder, source, status=INTEGRITY), f"missing row.*{key.id}")

    def test_a_bound_admin_sees_only_the_rows_of_its_workspace(self):
        home = self.workspace()
        resource = {"kind": "workspace", "id": home}
        bound = self.admin(["events:read", "keys:read"], resource=resource)
        own, _ = self.use_and_revoke_in_no_time(home)
        self.use_and_revoke_in_no_time(self.workspace())
        self.assertEqual(ids(instants(self.served(token=bound.token))), [own.id])
        self.assertEqual(ids(instants(self.items("access", token=bound.token))), [own.id])
        self.problem(self.root.get(f"{EVER}&workspace=system", token=bound.token), 404)

    def test_small_pages_keep_rows_that_differ_only_in_their_grant(self):
        home = self.workspace()
        self.stop_time()
        keys = self.key(home, scopes=["a:read", "b:read"]), self.admin(["keys:read", "events:read"])
        for key in keys:
            for action in ("suspend", "resume", "revoke"):
                self.act(key.id, action)
        self.clock.move(HOUR + 1)
        # A fixed end gives both walks the same `to` for the keys that still work.
        until = f"&until={self.key(home).document['createdAt']}"
        paged, cursor = [], ""
        while cursor is not None:
            page = self.expect(self.root.get(f"{EVER}&limit=1{until}{cursor}"))
            paged += page["items"]
            cursor = page["nextCursor"] and f"&cursor={page['nextCursor']}"
        self.assertEqual(paged, self.served(until))
        for key in keys:
            grants = [(r["scope"], r["sinceSeq"]) for r in instants(paged) if r["keyId"] == key.id]
            self.assertEqual((len(grants), len(set(grants))), (4, 4), grants)
        self.check(self.save("access"), self.source(), "--strict")

    def test_an_erasure_leaves_the_rows_without_their_personal_values(self):
        personal = {"name": "Lovelace's", "owner": "lovelace", "reason": "Lovelace asked"}
        home = self.workspace()
        self.stop_time()
        keys = self.key(home, scopes=["*"], **personal), self.admin(["*"], **personal)
        for key in keys:
            self.act(key.id, "revoke")
        self.clock.move(HOUR + 1)

        def values(rows):
            found = {row["keyId"]: row for row in instants(rows)}
            return [{name: found[key.id][name] for name in personal} for key in keys]

        self.assertEqual(values(self.served()), [personal] * 2)
        before = self.save("access")
        erasure = self.root.post("/v1/erasures", {"owner": "lovelace"})
        finished(self.root, erasure.json["seq"])
        for rows in (self.served(), self.items("access")):
            self.assertEqual(values(rows), [dict.fromkeys(personal)] * 2)
        after = self.save("access")
        for path in after.iterdir():
            self.assertNotIn("lovelace", path.read_text().lower(), path.name)
        source = self.source()
        for folder in (before, after):
            self.check(folder, source, "--strict")


class SignIns(SetBackCase):
    arguments = SERVE_FLAGS

    def test_links_and_sessions_are_listed_with_their_holders(self):
        provider = FakeProvider()
        self.addCleanup(provider.close)
        provider.now = self.clock.now
        self.expect(self.root.put("/v1/identity", provider.document("http://127.0.0.1:8470")))
        admin = self.admin(["keys:read"])
        self.stop_time()
        link = self.expect(self.root.post("/v1/sessions", {"link": True}, token=admin.token), 201)
        of_link = session_of(self.root.post("/v1/sessions", {}, token=link["code"]))
        of_person = provider.session(self.anonymous)
        person = self.expect(self.root.get("/v1/session", token=of_person))["identity"]["id"]
        for session in (of_link, of_person):
            self.expect(self.root.delete("/v1/session", token=session), 204)
        self.clock.move(HOUR + 1)
        rows = instants(self.served("&workspace=system&scope=keys:read"))
        self.assertCountEqual(
            [(row["kind"], row["holder"]["id"]) for row in rows],
            [("link", admin.id), ("session", admin.id), ("session", person)],
        )
        self.check(self.save("access"), self.source(), "--strict")


class AfterARestore(SetBackCase, PeriodCase):
    def test_the_rows_are_the_same(self):
        keys = self.use_and_revoke_in_no_time(self.workspace())
        rows = instants(self.items("access"))
        self.assertCountEqual(ids(rows), [key.id for key in keys])
        backup = self.back_up()
        self.restore(backup, "--log-key", self.signing_key, environment=self.clock.environment)
        self.assertEqual(instants(self.items("access")), rows)
        self.check(self.save("access"), self.source(), "--strict")


class AfterRetention(SetBackCase):
    retention, wait_for_removal = PrunedCase.retention, PrunedCase.wait_for_removal

    def test_the_rows_outlast_the_record_of_the_check(self):
        home = self.workspace(slug="aged")
        keys = self.use_and_revoke_in_no_time(home)
        rows = instants(self.served())
        self.assertCountEqual(ids(rows), [key.id for key in keys])
        (check,) = self.expect(self.root.get(f"/v1/events?type=KeysUsed&key={keys[0].id}"))["items"]
        # Only whole bundles of events are removed.
        import_keys(self.root, "later", BUNDLE)
        self.expect(self.root.put("/v1/ledger/retention", {"details": "1d"}))
        eventually(lambda: self.retention()["summary"], 20, "a summary")
        self.wait_for_removal()
        eventually(lambda: is_removed(self.root, check["seq"]), 20, "the removal of the check")
        self.assertEqual(instants(self.served()), rows)
        self.check(self.save("access"), self.source("--allow-removed"))


class OnEveryNode(ClusterCase):
    @classmethod
    def setUpClass(cls):
        flags = quick_election("it waits for the election after all nodes have restarted")
        cls.cluster = ClusterWithClocks(arguments=flags)
        cls.addClassCleanup(cls.cluster.close)

    def revoke_at_once(self, node, home):
        def revoked(workspace):
            key = self.key(node, workspace, scopes=["*"])
            self.expect(settled(node.root().post, f"/v1/keys/{key.id}:revoke", {}))
            return key.id

        revoked(self.workspace(node))  # waits for old leases, which can't end once time has stopped
        # The leader's time stops last, so that no other node reports a later one.
        for one in sorted(self.cluster.nodes, key=lambda one: one is node):
            one.clock.stop_ledger_time()
        try:
            return revoked(home)
        finally:
            for one in self.cluster.nodes:
                one.clock.move(0)

    def assert_all_list(self, home, keys):
        self.cluster.wait_until_applied()
        pages = [node.patient_root().get(f"{EVER}&workspace={home}") for node in self.cluster.nodes]
        first, *others = (instants(self.expect(page)["items"]) for page in pages)
        self.assertCountEqual(ids(first), keys)
        self.assertEqual(others, [first, first])

    def test_the_rows_are_the_same_under_each_leader(self):
        home = self.workspace(self.cluster.wait_for_leader())
        for node in self.cluster.nodes:
            node.stop()
        for node in self.cluster.nodes:
            node.clock.move(-HOUR)
            node.start()
        leader = self.cluster.wait_for_leader()
        self.cluster.wait_until_applied()
        first = self.revoke_at_once(leader, home)
        self.assert_all_list(home, [first])
        leader.stop()
        second = self.revoke_at_once(self.cluster.wait_for_leader(other_than=leader), home)
        leader.start()
        self.assert_all_list(home, [first, second])


class WithoutWildcards(ExportCase):
    def test_a_scope_that_no_workspace_knows_is_an_error(self):
        self.key(self.workspace(), scopes=["brief:read"])
        asked = "audit", "report", "access", "--scope"
        self.assertIn("spelling", self.cli(*asked, "brief:raed", status=ERROR).stderr)
        for scope in ("brief:read", "keys:check"):
            self.cli(*asked, scope)

"""A key can't hide from an auditor by being granted and revoked while the clock is set back."""

import json

from harness.cases import MovedClockCase
from harness.moved_clock import HOUR
from harness.program import eventually

from audit.auditor import INTEGRITY
from audit.test_export_reports import ExportCase, cover_up, edit
from audit.test_pending_access import LATER


class SetBackCase(MovedClockCase, ExportCase):
    def stop_time(self):
        """Records of earlier requests would still move the ledger's time. A restart writes them."""
        self.clock.move(-HOUR)
        self.restart()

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


class ClockSetBack(SetBackCase):
    def test_the_report_and_the_api_list_both_keys(self):
        keys = self.use_and_revoke_in_no_time(self.workspace())
        rows = {row["keyId"]: row for row in self.items("access")}
        for key in keys:
            time, seq = key.document["createdAt"], key.document["seq"]
            row = rows[key.id]
            self.assertEqual((row["from"], row["to"], row["sinceSeq"]), (time, time, seq))
            for query, is_listed in (
                (f"since={time}", True),
                (f"until={time}", False),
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
        items = self.expect(self.root.get("/v1/access?limit=1000&since=2025-01-01"))["items"]
        instants = {item["keyId"] for item in items if item["from"] == item["to"]}
        self.assertLessEqual({key.id for key in pending}, instants)

    def test_a_lasting_period_keeps_its_own_scope(self):
        home = self.workspace()
        self.stop_time()
        key = self.key(home, scopes=["a:read"])
        self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": ["*"]}))
        self.clock.move(HOUR + 1)
        (row,) = self.items("access", "--workspace", home, "--scope", "a:read")
        self.assertEqual(row["scope"], "*")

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

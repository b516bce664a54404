"""A privileged key can't hide from an auditor behind a `notBefore` in the future."""

import datetime
import json

from audit.auditor import INTEGRITY
from audit.test_export_reports import ExportCase, cover_up, edit

LATER = "2099-01-01T00:00:00.000Z"
PENDING = "not valid yet"


class PendingKeys(ExportCase):
    def test_privileged_lists_only_those_that_will_be_privileged(self) -> None:
        home = self.workspace()
        admin = self.admin(["*"], notBefore=LATER)
        wide, changed, suspended, revoked = (
            self.key(home, scopes=["*"], notBefore=LATER) for _ in range(4)
        )
        self.act(changed.id, "rotate")
        self.act(suspended.id, "suspend")
        self.act(revoked.id, "revoke")
        narrow = self.key(home, scopes=["a:read"], notBefore=LATER)
        begun = self.key(home, scopes=["*"], notBefore="2020-01-01T00:00:00Z")

        rows = {row["keyId"]: row for row in self.items("privileged")}
        for key in (admin, wide, changed):
            found = [rows[key.id][name] for name in ("scope", "why", "notBefore", "sinceSeq")]
            self.assertEqual(found, ["*", PENDING, LATER, key.document["seq"]])
        self.assertEqual(rows[begun.id]["why"], "wildcard")
        self.assertNotIn("notBefore", rows[begun.id])
        self.assertFalse(rows.keys() & {suspended.id, revoked.id, narrow.id})

    def test_answers_about_who_had_access_omit_them(self) -> None:
        home = self.workspace()
        pending = {self.admin(["*"], notBefore=LATER).id}
        pending.add(self.key(home, scopes=["*"], notBefore=LATER).id)

        def listed(query: str) -> set[str]:
            page = self.expect(self.root.get(f"/v1/access?limit=1000&{query}"))
            return pending & {item["keyId"] for item in page["items"]}

        self.assertEqual(listed("includePending=true"), pending)
        self.assertEqual(listed("includePending=false"), set())
        self.expect(self.root.get("/v1/access?includePending=true&since=-1d"), 400)
        for question in (["access"], ["privileged", "--scope", "keys:write"]):
            self.assertFalse(pending & {row["keyId"] for row in self.items(*question)})

    def test_a_folder_without_the_row_fails(self) -> None:
        hidden = self.admin(["*"], notBefore=LATER, owner="mallory")
        folder, table = self.save("privileged"), self.save("privileged", "-o", "csv")
        source = self.source()
        self.check(folder, source, "--strict")
        self.check(table, source, "--strict")
        self.assertIn(hidden.id, self.offline("report", "privileged", *source).stdout)

        kept = [
            row
            for row in json.loads((folder / "privileged.json").read_text())["items"]
            if row["keyId"] != hidden.id
        ]
        edit(folder / "privileged.json", lambda saved: saved.update(items=kept))
        cover_up(folder)
        self.assertRegex(self.check(folder, source, status=INTEGRITY), f"missing row.*{hidden.id}")

    def test_access_that_continues_ends_just_after_the_reports_time(self) -> None:
        home = self.workspace()
        lasting, ended = (self.key(home, scopes=["*"]) for _ in range(2))
        self.act(ended.id, "revoke")
        self.key(home)
        head, rows = self.report("access", "--workspace", home)
        ends = {row["keyId"]: datetime.datetime.fromisoformat(row["to"]) for row in rows}
        as_of = datetime.datetime.fromisoformat(head["asOf"]["time"])
        self.assertEqual(ends[lasting.id], as_of + datetime.timedelta(milliseconds=1))
        self.assertLessEqual(ends[ended.id], as_of)

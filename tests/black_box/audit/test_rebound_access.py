"""The report `access` has all scopes of a key that was moved to another resource."""

from harness.cases import MovedClockCase
from harness.program import eventually

from audit.test_export_reports import ExportCase


class ReboundCase(MovedClockCase, ExportCase):
    def moved_key(self, home, first, second, third=None):
        """It has the lists `first` and `second` on one resource, and `third` on another."""
        key = self.key(home, scopes=first, resource={"kind": "agent", "id": "a1"})
        path = f"/v1/keys/{key.id}"
        self.clock.move(60)
        self.expect(self.root.put(f"{path}/scopes", {"scopes": second}))
        self.clock.move(60)
        self.expect(self.root.patch(path, {"resource": {"kind": "agent", "id": "a2"}}))
        self.clock.move(60)
        if third:
            self.expect(self.root.put(f"{path}/scopes", {"scopes": third}))
        self.clock.move(60)
        later = self.key(self.workspace()).document["seq"]
        eventually(lambda: self.checkpoint_size() > later)
        return key


class Rebound(ReboundCase):
    def rows(self, home):
        return self.items("access", "--workspace", home)

    def test_a_scope_that_a_wildcard_replaced_keeps_its_row(self):
        home = self.workspace()
        key = self.moved_key(home, ["a:read"], ["*"])
        rows = self.rows(home)
        found = [(row["scope"], row["resource"]) for row in rows]
        self.assertEqual(found, [("*", "agent/a1"), ("*", "agent/a2"), ("a:read", "agent/a1")])
        self.assertEqual(
            (rows[2]["from"], rows[2]["to"]), (key.document["createdAt"], rows[0]["from"])
        )

    def test_an_earlier_empty_list_does_not_hide_a_later_scope(self):
        home = self.workspace(emptyScopes="all")
        self.moved_key(home, [], ["a:read"], ["b:read"])
        last = max(self.rows(home), key=lambda row: row["to"])
        self.assertEqual(last["scope"], "b:read")
        self.check(self.save("access"), self.source(), "--strict")

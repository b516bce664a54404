"""A folder's personal values and unknown periods can't be changed, but readers may add notes."""

import base64
import csv
import hashlib
import json
import shutil

from identity.people_case import PeopleCase

from audit.auditor import INTEGRITY
from audit.test_export_reports import ExportCase, edit


def strip_salts(index):
    for entry in index["files"]:
        entry.pop("salts", None)


def claim_release(document):
    head = document["report"]
    head |= {"program": "keyledger 0.4.0", "title": head["title"].split(". Unknown: ")[0]}


def salts_in(folder):
    files = json.loads((folder / "index.json").read_text())["files"]
    return b"".join(base64.b64decode(entry.get("salts", "")) for entry in files)


class SaltCase(ExportCase):
    def copy(self, folder):
        return shutil.copytree(folder, self.new_path())

    def forged(self, folder, file, old, new):
        path = self.copy(folder) / file
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new))
        return path.parent

    def bound_auditor(self, home):
        return self.admin(["keys:read", "events:read"], resource={"kind": "workspace", "id": home})

    def salts(self, query, **named):
        return self.expect(self.root.get(f"/v1/ledger/salts?{query}", **named))


class Salts(SaltCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.home = case.workspace()
        cls.moved = case.key(cls.home, name="laptop", owner="former", scopes=["a:*"])
        for name in ("'quoted", "TRUE", "x;=1", "007"):
            case.key(cls.home, name=name, owner="grace")
        case.expect(cls.root.patch(f"/v1/keys/{cls.moved.id}", {"owner": "adele"}))
        case.act(case.key(cls.home).id, "revoke", {"reason": "stolen"})
        cls.folder, cls.tables = case.save("all"), case.save("all", "--excel")
        cls.table = case.save("inventory", "-o", "csv")
        cls.past = case.save("all", "--as-of", cls.moved.document["seq"] + 2)
        cls.narrow = case.save("inventory", token=case.bound_auditor(cls.home).token)
        cls.export = case.source()

    def test_true_folders_leave_no_value_unchecked(self):
        for folder in (self.folder, self.tables, self.past):
            said = self.check(folder, self.export, "--strict")
            self.assertNotRegex(said, "not checked: .*(name|owner|reason|address)")

    def test_changed_earlier_and_hidden_values_fail(self):
        for file, old, new, cell in (
            ("inventory.json", '"adele"', '"grace"', "owner"),
            ("inventory.json", '"adele"', "null", "owner"),
            ("inventory.json", '"owner":"adele",', "", "owner"),
            ("inventory.json", "'quoted", "'other", "name"),
            ("access.json", '"adele"', '"former"', "owner"),
            ("revocations.json", "stolen", "unused", "reason"),
            ("privileged.json", '"127.0.0.1"', '"192.0.2.1"', "actor.address"),
        ):
            folder = self.forged(self.folder, file, old, new)
            said = self.check(folder, self.export, status=INTEGRITY)
            self.assertRegex(said, f"{file}: changed row .*{cell} is .* has another value")

    def test_removed_salts_never_pass_in_silence(self):
        folder = self.copy(self.folder)
        for salts, said in (("", "has no salt that"), ("AAAA", "malformed salts")):
            edit(folder / "index.json", lambda index, s=salts: index["files"][-2].update(salts=s))
            self.assertIn(said, self.check(folder, self.export, status=INTEGRITY))
        edit(folder / "index.json", strip_salts)
        self.assertIn("salts were removed", self.check(folder, self.export, status=INTEGRITY))
        for path in folder.glob("*.json"):
            edit(path, claim_release)
        self.assertIn("warning: index.json has no salts", self.check(folder, self.export))
        self.check(folder, self.export, "--strict", status=INTEGRITY)

    def test_removed_unknown_periods_never_pass_in_silence(self):
        source = (*self.export, "--workspace", self.home)
        self.check(self.narrow, source, "--strict")
        title = json.loads((self.narrow / "inventory.json").read_text())["report"]["title"]
        folder = self.forged(self.narrow, "inventory.json", title, "All keys")
        self.assertIn("changed head: title", self.check(folder, source, status=INTEGRITY))
        for path in folder.glob("*.json"):
            edit(path, claim_release)
        self.assertRegex(self.check(folder, source), "warning: inventory.json .*Unknown: ")
        self.check(folder, source, "--strict", status=INTEGRITY)

    def test_a_folder_has_only_the_salts_of_what_it_shows(self):
        kept = {}
        for item in self.salts(f"keys={self.moved.id}")["items"]:
            salt = base64.b64decode(item["salt"])
            leaf = self.root.get(f"/v1/ledger/entries/{item['seq']}").body
            self.assertIn(hashlib.sha256(salt + item["value"].encode()).digest(), leaf)
            kept[item["value"]] = salt in salts_in(self.table)
        self.assertEqual(kept, {"laptop": True, "former": False, "adele": True})

    def test_the_route_has_pages_and_keeps_a_bound_caller_out(self):
        query = f"keys={self.moved.id}&events={self.moved.document['seq']},999999999"
        first = self.salts(f"{query}&limit=1")
        rest = self.salts(f"{query}&cursor={first['nextCursor']}")
        self.assertEqual(first["items"] + rest["items"], self.salts(query)["items"])
        stranger = self.bound_auditor(self.workspace())
        self.assertEqual(self.salts(query, token=stranger.token)["items"], [])
        self.problem(self.root.get("/v1/ledger/salts", token=self.admin(["keys:read"]).token), 403)
        for wrong in ("keys=x", "events=-1", "events=1,"):
            self.problem(self.root.get(f"/v1/ledger/salts?{wrong}"), 400)

    def test_an_erased_value_may_be_empty_but_not_replaced(self):
        self.key(self.workspace(), owner="erin@example.com")
        before = self.save("inventory")
        self.cli("erase", "--owner", "erin@example.com", "--revoke", "--reason", "asked", "--yes")
        after = self.save("all")
        source = self.source()
        for folder in (before, after):
            self.check(folder, source, "--strict")
        forged = self.forged(after, "inventory.json", '"name":null', '"name":"eve"')
        self.check(forged, source, status=INTEGRITY)

    def test_a_readers_additions_are_notes_and_hide_no_change(self):
        path = self.copy(self.table) / "inventory.csv"
        rows = list(csv.reader(path.read_text().splitlines()))
        at = next(i for i, row in enumerate(rows) if row[0] == "id")
        rows[at] = [header.upper() for header in rows[at]]
        rows = [["Notes" if i == at else "seen", *row] for i, row in enumerate(rows)]
        with path.open("w") as file:
            csv.writer(file, delimiter=";").writerows([["Audit, 2026"], [], *rows])
        said = self.check(path.parent, self.export)
        for note in ("checked: Audit, 2026", "column 1 is not checked: Notes", "spelled"):
            self.assertIn(note, said)
        for old, new in (("adele", "grace"), ("OWNER", "Remark"), ("Notes", "Status")):
            self.check(self.forged(path.parent, path.name, old, new), self.export, status=INTEGRITY)


class People(PeopleCase, SaltCase):
    def test_one_administrator_cannot_be_swapped_for_another(self):
        home, names = self.workspace(), []
        for login in ("ada", "bob"):
            self.login = login
            client, _ = self.sign_in(groups=["admins"])
            self.expect(client.post(f"/v1/keys/{self.key(home).id}:revoke", {}))
            names.append(self.expect(client.get("/v1/session"))["identity"]["name"])
        folder = self.save("all", "-o", "csv")
        narrow = self.save("revocations", token=self.bound_auditor(home).token)
        source = self.source()
        self.check(folder, source, "--strict")
        self.check(narrow, source, "--strict", "--workspace", home)
        for file, cell in (("revocations", "actor.identity.name"), ("access", "holder.name")):
            forged = self.forged(folder, f"{file}.csv", *names)
            self.assertIn(f'{cell} is "{names[1]}"', self.check(forged, source, status=INTEGRITY))

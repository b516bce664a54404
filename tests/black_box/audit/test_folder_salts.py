"""A folder's personal values and unknown periods can't be changed, but readers may add notes."""

import base64
import csv
import hashlib
import json
import shutil

from harness.old_ledger import OldLedgerCase
from harness.prefix_proxy import PrefixProxy, PrefixRelay
from identity.people_case import PeopleCase
from retention.erased_data import finished

from audit.auditor import INTEGRITY
from audit.test_export_reports import ERROR, ExportCase, edit, strip_salts


def claim_release(document):
    head = document["report"]
    head |= {"program": "keyledger 0.4.0", "title": head["title"].split(". Unknown: ")[0]}
    for row in document.get("items", ()):
        for name in ("changedSeq", "changedBy"):
            row.pop(name, None)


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

    def erase(self, owner):
        return self.one("erase", "--owner", owner, "--revoke", "--reason", "asked", "--yes")["seq"]

    def save_through_proxy(self, before_salts):
        """The proxy refuses the salts with the status that `before_salts` returns, if any."""

        class Relay(PrefixRelay):
            def relay(self, server, request):
                if request.startswith(b"GET /v1/ledger/salts") and (status := before_salts()):
                    head = "Retry-After: 0\r\nContent-Length: 0\r\nConnection: close"
                    self.wfile.write(f"HTTP/1.1 {status} No\r\n{head}\r\n\r\n".encode())
                else:
                    super().relay(server, request)

        proxy = PrefixProxy({"": self.server})
        proxy.RequestHandlerClass = Relay
        self.addCleanup(proxy.close)
        folder = self.new_path()
        said = self.cli("audit", "report", "inventory", "--to", folder, "--url", proxy.url)
        return folder, said.stderr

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
        self.assertIn("can't have written", self.check(folder, source, status=INTEGRITY))
        edit(folder / "index.json", strip_salts)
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
        erasure = self.erase("erin@example.com")
        during = self.save("all")
        finished(self.root, erasure)
        after = self.save("all")
        source = self.source()
        self.check(during, source)
        for folder in (before, after):
            self.check(folder, source, "--strict")
        forged = self.forged(after, "inventory.json", '"name":null', '"name":"eve"')
        self.check(forged, source, status=INTEGRITY)

    def test_a_value_may_be_erased_before_its_salt_is_read(self):
        def erase():
            finished(self.root, self.erase("finn@example.com"))

        key = self.key(self.workspace(), owner="finn@example.com")
        folder, _ = self.save_through_proxy(erase)
        self.assertEqual(self.salts(f"keys={key.id}")["items"], [])
        self.save("integrity")  # waits for a checkpoint that covers the erasure
        source = self.source()
        self.assertIn("owner where it was deleted", self.check(folder, source))
        self.check(folder, source, "--strict", status=INTEGRITY)

    def test_refused_salts_cost_no_report_but_verify_nothing(self):
        saved = [self.save_through_proxy(lambda s=status: s) for status in (403, 404, 429)]
        source = self.source()
        for folder, said in saved:
            self.assertIn("the server gave no salts", said)
            self.assertIn("ask for a new folder", self.check(folder, source, status=ERROR))

    def test_salts_may_come_in_pieces(self):
        folder, rest, pieces = self.copy(self.table), salts_in(self.table), []
        while rest:
            end = 44 + int.from_bytes(rest[40:44], "big")
            pieces.append({"salts": base64.b64encode(rest[:end]).decode()})
            rest = rest[end:]

        def split(index):
            strip_salts(index)
            index["files"] += [index["files"][-2] | piece for piece in reversed(pieces)]

        edit(folder / "index.json", split)
        self.check(folder, self.export, "--strict")
        edit(folder / "index.json", lambda index: index["files"].pop())
        self.assertIn("has no salt that", self.check(folder, self.export, status=INTEGRITY))

    def test_a_download_from_the_server_is_not_a_folder(self):
        folder = self.new_path()
        folder.mkdir()
        (folder / "inventory.json").write_bytes(self.root.get("/v1/reports/inventory").body)
        self.check(folder, self.export, status=INTEGRITY)

    def test_a_title_cannot_pose_as_a_part_of_the_report(self):
        row = f"{self.moved.id},{self.home},revoked,grace"
        for title in (row, "# asOf.seq,999", "x" * 201, "\n".join("abcdef")):
            folder = self.forged(self.table, "inventory.csv", "# name,", f"{title}\n# name,")
            self.assertIn("short title", self.check(folder, self.export, status=INTEGRITY))
        folder = self.forged(self.table, "inventory.csv", "All keys", f"All keys,{row}")
        self.assertIn("cells beside", self.check(folder, self.export, status=INTEGRITY))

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
        doubles = "0wner", "ovvner", "ld", "\uff29\uff24", "\u039d\u0410\u041c\u0415"
        for header in ("\u043ewner", "owner\u200b", "Owner*", "Last used", *doubles):
            forged = self.forged(path.parent, path.name, "Notes", header)
            self.assertIn("could be taken for", self.check(forged, self.export, status=INTEGRITY))
        for header in ("Prüfer", "备注", "Owner confirmed?"):
            self.check(self.forged(path.parent, path.name, "Notes", header), self.export)
        self.check(path.parent, self.export, "--strict", status=INTEGRITY)


class OlderFormat(OldLedgerCase, SaltCase):
    recording = "salts"

    def test_the_ledger_shows_that_its_server_had_salts(self):
        source = self.recorded_export()
        self.check(self.kept / "reports", source)
        folder = self.forged(self.kept / "reports", "inventory.json", "adele", "grace")
        edit(folder / "index.json", strip_salts)
        self.assertIn("salts were removed", self.check(folder, source, status=INTEGRITY))
        edit(folder / "index.json", lambda index: index["files"][-2].update(saltsRefused=True))
        self.check(folder, source, status=ERROR)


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

"""An auditor recomputes keys and reports from an export, and checks a folder against it."""

import csv
import hashlib
import json
import shutil

from harness.budget import budget
from harness.cases import numbers
from harness.demo import DemoServer
from harness.program import run_program
from retention.pruned_case import PrunedCase

from audit.auditor import INTEGRITY, contents
from audit.reports import ALL, ReportCase
from audit.savings import savings_of

ERROR, USAGE, NOT_FOUND = 1, 2, 3
PERSONAL = {"name", "owner", "metadata", "reason", "address"}


def impersonal(text):
    return json.loads(text, object_hook=lambda one: {k: one[k] for k in one.keys() - PERSONAL})


def edit(path, change):
    document = json.loads(path.read_text())
    change(document)
    if "items" in document:
        document["count"] = len(document["items"])
    path.write_text(json.dumps(document))


def strip_salts(index):
    for entry in index["files"]:
        entry.pop("salts", None)


def cover_up(folder):
    """Makes the index and the checksums fit the files."""
    index = json.loads((folder / "index.json").read_text())
    files = index["files"] = [one for one in index["files"] if (folder / one["file"]).exists()]
    for one in files:
        data = (folder / one["file"]).read_bytes()
        one |= {"sha256": hashlib.sha256(data).hexdigest(), "bytes": len(data)}
        if one["items"] is not None:
            one["items"] = json.loads(data)["count"]
    (folder / "index.json").write_text(json.dumps(index))
    (folder / "SHA256SUMS").write_text("".join(f"{f['sha256']}  {f['file']}\n" for f in files))


class ExportCase(ReportCase):
    def new_path(self):
        return self.server.directory / f"audit-{next(numbers)}"

    def save(self, *arguments, **named):
        folder = self.new_path()
        self.cli("audit", "report", *arguments, "--to", folder, **named)
        return folder

    def source(self, *more):
        """Makes an export, and returns the flags that name it."""
        export = self.new_path()
        self.cli(
            "audit",
            "export",
            "--data",
            self.server.data,
            "--format",
            "tiles",
            "--to",
            export,
            *more,
        )
        return "--export", export, "--key", self.root.get("/v1/ledger/key").body.decode().strip()

    def offline(self, *arguments, status=0, **named):
        result = run_program("audit", *arguments, **named)
        self.assertEqual(result.returncode, status, result.stdout[:5000] + result.stderr)
        return result

    def check(self, folder, source, *flags, status=0):
        result = self.offline("verify-reports", folder, *source, *flags, status=status)
        self.assertEqual("verified: " in result.stdout, status == 0)
        return result.stdout + result.stderr

    def assert_same_reports(self, folder, source):
        seq = json.loads((folder / "index.json").read_text())["report"]["asOf"]["seq"]
        own = self.new_path()
        result = self.offline("report", "all", "--as-of", seq, "--to", own, *source)
        self.assertIn("no personal values", result.stderr)
        for name in set(ALL) - {"integrity"}:
            served, replayed = (impersonal((f / f"{name}.json").read_text()) for f in (folder, own))
            self.assertEqual(replayed["items"], served["items"], name)


class SampleData(ExportCase):
    @classmethod
    def setUpClass(cls):
        cls.server = DemoServer()
        cls.addClassCleanup(cls.server.close)
        cls.server.start()
        cls.server.data = next(cls.server.directory.glob("*/checkpoint")).parent
        cls.connect()

    def test_a_review_is_checked_in_every_form(self):
        (opened,) = self.root.get("/v1/events?type=ReviewOpened").json["items"]
        review = opened["data"]["reviewId"]
        folders = [self.save("review", review, "-o", form) for form in ("json", "csv")]
        source = self.source()
        for folder in folders:
            self.check(folder, source)
        self.assertIn(review, self.offline("report", "review", review, *source).stdout)
        path = folders[1] / "review.csv"
        path.write_text(path.read_text().replace(",revoke,", ",keep,"))
        self.assertIn('decision is "keep"', self.check(path.parent, source, status=INTEGRITY))

    def test_months_of_history_give_the_servers_answers(self):
        now, past = self.save("all"), self.save("all", "--as-of", "-20d", "--excel")
        access = self.save("access", "--since", "-30d")
        source = self.source()
        self.assert_same_reports(now, source)
        self.check(past, source)
        self.check(access, source, "--since", "-30d")
        seq = json.loads((now / "index.json").read_text())["report"]["asOf"]["seq"]
        keys = self.offline("replay", *source, "--until", seq).stdout.splitlines()
        self.assertGreater(len(keys), 150)
        inventory = json.loads((now / "inventory.json").read_text())["items"]
        # The API gives a key's own status, and reports the one that its customer imposes.
        reported = {row["id"]: {"status": row["status"]} for row in inventory}
        for key in map(impersonal, keys[:: budget(5, 1)]):
            served = impersonal(self.root.get(f"/v1/keys/{key['id']}?asOf={seq}").body)
            served |= reported.get(key["id"], {})
            self.assertEqual(key, {name: served[name] for name in key})


class Folders(ExportCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.early = case.source()
        cls.home = case.workspace()
        cls.keys = [case.key(cls.home, name=name, owner="Núñez") for name in ('=a,"b"', "1-2", "c")]
        case.verify(cls.keys[0].token)
        case.used(cls.keys[0].id, {"valid": 1})
        case.act(cls.keys[2].id, "revoke", {"reason": "two\nlines"})
        cls.folder = case.save("all")
        cls.later = case.key(cls.home)
        cls.tables = case.save("all", "-o", "csv")
        cls.export = case.source()

    def copy(self, folder):
        return shutil.copytree(folder, self.new_path())

    def test_a_true_folder_passes_and_says_what_was_not_checked(self):
        before, scratch = contents(self.export[1]), self.new_path()
        scratch.mkdir()
        command, environment = (
            ("verify-reports", self.folder, *self.export),
            {"TMPDIR": str(scratch)},
        )
        said = self.offline(*command, environment=environment).stdout
        self.assertIn("inventory.json: 4 rows match\n", said)
        self.assertIn("export: signed by ", said)
        self.assertEqual(contents(self.export[1]), before)
        scratch.rmdir()
        failed = self.offline(*command, environment=environment, status=ERROR)
        self.assertIn("TMPDIR", failed.stderr)
        self.assertRegex(self.on_terminal("audit", *command)[1], r"verified \d+ events, 100 %")

    def test_changed_missing_and_added_rows_and_files_are_named(self):
        folder, (kept, hidden, revoked) = self.copy(self.folder), self.keys

        def forge(report):
            rows = {row["id"]: row for row in report["items"]}
            rows[revoked.id]["status"] = "active"
            del rows[hidden.id]
            report["items"] = [*rows.values(), rows[kept.id]]

        edit(folder / "inventory.json", forge)
        (folder / "revocations.json").unlink()
        (folder / "summary.txt").write_text("all is well")
        cover_up(folder)
        said = self.check(folder, self.export, status=INTEGRITY)
        self.assertIn(f'(id {revoked.id}): status is "active", expected "revoked"', said)
        self.assertRegex(said, rf"inventory.json: missing row \d \(id {hidden.id}\)")
        self.assertIn(f"inventory.json: added row 4 (id {kept.id})", said)
        self.assertIn("revocations.json: missing file", said)
        self.assertIn("summary.txt: added file", said)
        self.assertIn("5 differences", said)

    def test_a_folder_of_this_version_lacks_neither_access_nor_requests(self):
        folder = self.copy(self.folder)
        (folder / "requests.json").unlink()
        cover_up(folder)
        said = self.check(folder, self.export, status=INTEGRITY)
        self.assertIn("requests.json: missing file", said)
        (folder / "access.json").unlink()
        cover_up(folder)
        said = self.check(folder, self.export, status=INTEGRITY)
        self.assertIn("access.json: missing file", said)

    def test_requests_may_have_the_remark_of_an_older_program_but_no_other(self):
        folder = self.copy(self.folder)
        path = folder / "requests.json"
        document = json.loads(path.read_text())
        head = document["report"]
        self.assertNotIn("remark", head)
        remark = "requests before {} are unknown: a ledger records requests only from format 5 on"
        for time, status in ((head["recordedSince"], 0), (head["asOf"]["time"], INTEGRITY)):
            head["remark"] = remark.format(time)
            path.write_text(json.dumps(document))
            cover_up(folder)
            self.check(folder, self.export, status=status)

    def test_all_leaves_out_access_for_an_empty_period(self):
        done = self.cli("audit", "report", "all", "--since", "2099-01-01", "--to", self.new_path())
        self.assertIn("the report access is left out", done.stderr)

    def test_the_comparison_ends_at_its_limits(self):
        for name, member, more, said in (
            ("inventory", "items", [{"id": "x"}] * 10_001, "more than 10000 added rows"),
            ("index", "files", [{"file": "x"}] * 10_001, "more than 10000 files"),
            ("inventory", "items", [{"id": [0] * 2_000_001}], "more than 2000000 values"),
        ):
            path = self.copy(self.folder) / f"{name}.json"
            document = json.loads(path.read_text())
            document[member] += more
            path.write_text(json.dumps(document))
            self.assertIn(said, self.check(path.parent, self.export, status=INTEGRITY))

    def test_formulas_stay_text_with_any_separator_and_older_tables_still_verify(self):
        names = ["x;=6*7;", "x,=6*7,", 'x;"=6*7', "x| =6*7"]
        key = self.key(self.workspace(), name=" ".join(names))
        self.act(key.id, "revoke", {"reason": " ".join(names) + "\n=6*7"})
        table, excel = self.save("key", key.id, "-o", "csv"), self.save("key", key.id, "--excel")
        source = self.source()
        for path, encoding in ((table / "key.csv", "utf-8"), (excel / "key.csv", "utf-16")):
            text = path.read_text(encoding)
            for separator in ",;\t|":
                rows = csv.reader(text.splitlines(keepends=True), delimiter=separator)
                formulas = [cell for row in rows for cell in row if cell.strip().startswith("=")]
                self.assertEqual(formulas, [], separator)
            self.check(path.parent, source)
            self.assertIn(";'=", text)
            path.write_text(text.replace("'=", "="), encoding)
            self.check(path.parent, source)

    def test_an_altered_head_hides_nothing(self):
        def narrow(report):
            report["report"]["filters"]["since"] = "2099-01-01T00:00:00.000Z"
            report["items"] = []

        folder = self.copy(self.folder)
        edit(folder / "revocations.json", narrow)
        cover_up(folder)
        said = self.check(folder, self.export, status=INTEGRITY)
        self.assertIn("revocations.json: changed head: filters.since", said)
        self.assertRegex(said, f"missing row 1 .*{self.keys[2].id}")

        def postdate(report):
            report["report"]["asOf"]["time"] = self.later.document["createdAt"]

        folder = self.copy(self.folder)
        for path in folder.glob("*.json"):
            edit(path, postdate)
        cover_up(folder)
        self.assertIn("lack what happened", self.check(folder, self.export, status=INTEGRITY))

    def test_the_claim_of_an_older_version_excuses_only_recent_columns(self):
        def drop(name):
            return lambda report: [row.pop(name, None) for row in report["items"]]

        folder = self.copy(self.folder)
        for path in folder.glob("*.json"):
            edit(path, lambda report: report["report"].update(program="keyledger 0.0.1"))
        edit(folder / "index.json", strip_salts)
        edit(folder / "privileged.json", drop("kind"))
        self.assertIn("not in the file: kind", self.check(folder, self.export))
        edit(folder / "inventory.json", drop("scopes"))
        self.assertIn("scopes is missing", self.check(folder, self.export, status=INTEGRITY))

    def test_files_may_be_saved_again_but_not_changed(self):
        for original in (self.folder, self.tables):
            for saving in savings_of("\n"):
                with self.subTest(saving):
                    folder = self.copy(original)
                    for path in folder.iterdir():
                        path.write_bytes(savings_of(path.read_text())[saving])
                    self.check(folder, self.export)
        path = self.copy(self.tables) / "inventory.csv"
        rows = list(csv.reader(path.read_text().splitlines()))
        rows[-4:-1] = reversed(rows[-4:-1])
        with path.open("w", encoding="cp1252") as file:
            csv.writer(file, delimiter=";", quoting=csv.QUOTE_ALL).writerows(rows)
        refusal = self.check(path.parent, self.export, status=INTEGRITY)
        self.assertRegex(refusal, r"inventory\.csv .*line \d+ is not UTF-8.*--encoding")
        named = (path.parent, self.export, "--encoding", "windows-1252")
        self.check(*named)
        path.write_bytes(path.read_bytes().replace(b'"revoked"', b'"active"'))
        self.assertIn(self.keys[2].id, self.check(*named, status=INTEGRITY))

    def test_filters_and_bound_callers_need_the_auditors_flags(self):
        scopes = ["keys:read", "events:read"]
        bound = self.admin(scopes, resource={"kind": "workspace", "id": self.home})
        self.expect(self.server.client(bound.token).get("/v1/workspaces"), 403)
        self.wait_until_recorded()
        narrow = self.save("all", "-o", "ndjson", token=bound.token)
        refused = self.save("requests", "--refused")
        source = self.source()
        self.check(narrow, source, "--workspace", self.home)
        self.assertIn("add --workspace", self.check(narrow, source, status=INTEGRITY))
        self.assertRegex(self.check(refused, source, "--refused"), r"requests.json: [1-9]")
        self.assertIn("missing row", self.check(refused, source, status=INTEGRITY))
        self.offline("report", "requests", "--address", "127.0.0.1", *source, status=USAGE)

    def test_a_proof_confirms_personal_values_even_after_their_erasure(self):
        key = self.key(self.workspace(), owner="ada@example.com")
        self.verify(key.token)
        self.used(key.id, {"valid": 1})
        folders = [self.save("key", key.id, "-o", form) for form in ("json", "csv")]
        self.cli("erase", "--owner", "ada@example.com", "--revoke", "--reason", "asked", "--yes")
        self.restart()
        source = self.source()
        for folder in folders:
            self.check(folder, source)
        path = folders[0] / "key.json"
        path.write_text(path.read_text().replace("ada@", "eve@"))
        self.assertIn('owner is "eve@', self.check(path.parent, source, status=INTEGRITY))
        items = json.loads(self.offline("report", "key", key.id, *source).stdout)["items"]
        self.assertEqual([item["type"] for item in items[:2]], ["KeyCreated", "KeysUsed"])

    def test_a_personal_value_that_never_existed_is_a_difference(self):
        key = self.key(self.workspace(), owner=None)
        self.act(key.id, "revoke")
        history, table = (self.save("key", key.id, "-o", form) for form in ("json", "csv"))
        revocations = self.save("revocations")
        source = self.source()
        for path, old, new, cell in (
            (table / "key.csv", "127.0.0.1,,", "127.0.0.1,eve,", "reason"),
            (table / "key.csv", ",\n# count", ",eve\n# count", "actor.identity.name"),
            (history / "key.json", '"owner":null', '"owner":"eve"', "data.owner"),
            (revocations / "revocations.json", '"owner":null', '"owner":"eve"', "owner"),
            (revocations / "revocations.json", '"reason":null', '"reason":"eve"', "reason"),
        ):
            path.write_text(path.read_text().replace(old, new))
            said = self.check(path.parent, source, status=INTEGRITY)
            self.assertIn(f'{cell} is "eve", expected empty', said)

    def test_a_short_or_tampered_export_gives_no_answer(self):
        self.assertIn("newer export", self.check(self.folder, self.early, status=ERROR))
        for moment in ("1000000", self.later.document["createdAt"]):
            self.offline("replay", *self.early, "--until", moment, status=NOT_FOUND)
            self.offline("report", "inventory", *self.early, "--as-of", moment, status=NOT_FOUND)
        forged = self.copy(self.export[1])
        (bundle,) = forged.glob("tile/entries/000.p/*")
        bundle.write_bytes(bundle.read_bytes().replace(b"A tenant", b"B tenant"))
        for command in (["replay"], ["report", "inventory"], ["verify-reports", self.folder]):
            self.offline(*command, *self.export[:2], status=USAGE)
            result = self.offline(*command, "--export", forged, *self.export[2:], status=INTEGRITY)
            self.assertEqual(result.stdout, "")

    def test_the_new_signing_key_confirms_reports_from_before_a_rotation(self):
        earlier = self.save("integrity", "--checkpoint", self.folder / "checkpoint")
        self.server.stop()
        self.offline("rotate-key", "--data", self.server.data)
        self.server.start()
        self.connect()
        source = self.source()
        self.assertNotEqual(source[3], self.export[3])
        self.check(earlier, source)
        path = earlier / "integrity.json"
        path.write_text(path.read_text().replace("extends to size ", "extends to size 1"))
        self.assertIn("check consistency", self.check(earlier, source, status=INTEGRITY))


class Pruned(PrunedCase, ExportCase):
    def test_reports_lack_what_the_server_had_removed(self):
        everything, key = self.save("all"), self.save("key", self.checked.id)
        idle = ("--unused-since", "-1ms")
        past = self.save("all", "--as-of", self.checked.document["seq"] + 100, *idle)
        source = self.source("--archive", self.archive)
        self.assert_same_reports(everything, self.source("--allow-removed"))
        self.check(everything, source)
        self.check(key, source)
        self.check(past, source, *idle)

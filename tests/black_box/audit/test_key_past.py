"""An imported key keeps its past, which lists and reports use as the old system's word."""

import csv
import hashlib
import json
import secrets
import time
from collections.abc import Iterable
from typing import Any

from harness.cases import rfc3339
from harness.client import Answer
from harness.moved_clock import DAY

from audit.auditor import INTEGRITY, run_script
from audit.test_export_reports import ExportCase, cover_up, edit

CONFLICT = 5
MOVED = "X-Ledger-Format-Moved"


def days_ago(days: float) -> str:
    return rfc3339(int(time.time() - days * DAY))


def item(name: str, token: str = "", **past: object) -> dict[str, object]:
    digest = hashlib.sha256((token or secrets.token_hex()).encode()).hexdigest()
    return {"name": name, "environment": "live", "scopes": [], "digest": f"sha256:{digest}"} | past


class PastCase(ExportCase):
    def setUp(self) -> None:
        super().setUp()
        self.home = self.workspace()
        self.keys = f"/v1/workspaces/{self.home}/keys"

    def send(self, *items: object) -> Answer:
        return self.root.post(f"{self.keys}:import", {"items": items})

    def import_file(self, ages: Iterable[tuple[int, int]], status: int = 0) -> str:
        """Each key is given by the days since its creation and its last use."""
        path = self.new_path().with_suffix(".csv")
        rows = (
            f"key {number},{secrets.token_hex(32)},{days_ago(created)},{days_ago(used)}\n"
            for number, (created, used) in enumerate(ages)
        )
        path.write_text("name,digest,created_at,last_used_at\n" + "".join(rows))
        where = "--workspace", self.home, "--environment", "live", "--scopes", "a:b"
        return str(self.cli("keys", "import", path, *where, status=status).stderr)

    def past_of(self, **past: object) -> dict[str, Any]:
        (made,) = self.expect(self.send(item("one", **past)), 201)["items"]
        return dict(self.document(made["id"])["beforeImport"])

    def names(self, query: str) -> list[str]:
        return [key["name"] for key in self.expect(self.root.get(f"{self.keys}?{query}"))["items"]]


class Import(PastCase):
    def test_a_past_that_cannot_be_true_is_refused(self) -> None:
        for field, value in (
            ("createdAt", days_ago(-2)),
            ("lastUsedAt", "1970-01-21T00:00:00Z"),
            ("lastUsedAt", ""),
            ("hint", "ada@example.com"),
            ("hint", "****"),
        ):
            self.blames(self.send(item("one", **{field: value})), f"/items/0/{field}")
        self.blames(self.send(item("one", lastUsedAt=days_ago(1), neverUsed=True)), "/items/0")

    def test_a_time_a_few_hours_ahead_becomes_that_of_the_import(self) -> None:
        (made,) = self.expect(self.send(item("one", lastUsedAt=days_ago(-0.5))), 201)["items"]
        key = self.document(made["id"])
        self.assertEqual(key["beforeImport"]["lastUsedAt"], key["createdAt"])

    def test_a_hint_never_holds_the_token(self) -> None:
        token = "sk_live_0123456789abcdefghijklmn"
        refusal = self.send(item("one", token, hint=token))
        self.blames(refusal, "/items/0/hint")
        self.assertNotIn(token.encode(), refusal.body)
        self.assertEqual(self.past_of(hint=token[:-2])["hint"], "sk_live_01234567")

    def test_only_an_import_states_a_past(self) -> None:
        (made,) = self.expect(self.send(item("one", createdAt=days_ago(9))), 201)["items"]
        key, path = self.document(made["id"]), f"/v1/keys/{made['id']}"
        self.blames(self.root.patch(path, {"beforeImport": {"neverUsed": True}}), "/beforeImport")
        renamed = self.expect(self.root.patch(path, key | {"name": "renamed"}))
        self.assertEqual(renamed["beforeImport"], key["beforeImport"])
        body = {"name": "new", "environment": "live", "scopes": [], "createdAt": days_ago(9)}
        self.blames(self.root.post(self.keys, body), "/createdAt")


class Migrated(PastCase):
    def setUp(self) -> None:
        super().setUp()
        self.token = "sk_live_3ZsK" + secrets.token_hex(12)
        old, idle = days_ago(400), days_ago(200)
        items = (
            item("idle", self.token, createdAt=old, lastUsedAt=idle, hint=self.token[:12]),
            item("never", createdAt=days_ago(100), neverUsed=True, hint="sk-****wxyz"),
            item("busy", createdAt=old, lastUsedAt=days_ago(1)),
            item("young", createdAt=days_ago(5)),
            item("untracked", createdAt=old),
            item("unknown"),
        )
        made = self.expect(self.send(*items), 201)["items"]
        self.ids = {one["name"]: key["id"] for one, key in zip(items, made, strict=True)}
        self.key(self.home, name="minted")

    def rows(self, report: str, *flags: object) -> tuple[int, dict[str, Any]]:
        head, items = self.report(report, "--workspace", self.home, *flags)
        return head.get("keysWithUnknownPast", 0), {row["name"]: row for row in items}

    def test_lists_go_by_the_past_until_the_ledger_knows_better(self) -> None:
        def unused() -> int:
            listed = self.expect(self.root.get(f"{self.keys}?counts=true"))["counts"]
            overview = self.expect(self.root.get(f"/v1/workspaces/{self.home}?counts=true"))
            self.assertEqual(overview["keyCounts"]["unusedFor90d"], listed["unusedFor90d"])
            return int(listed["unusedFor90d"])

        self.restart()
        self.assertEqual(self.names("unusedSince=-90d"), ["idle", "never"])
        self.assertEqual(self.names("usedSince=-7d"), ["busy"])
        self.assertEqual(self.names("rotatedBefore=-365d"), ["idle", "busy", "untracked"])
        self.assertEqual(self.names("order=-lastUsed")[:2], ["busy", "idle"])
        self.assertEqual(unused(), 2)
        table = self.cli("keys", "list", "--workspace", self.home, "-o", "table").stdout
        self.assertRegex(table, "OLD SYSTEM LAST USED +OLD SYSTEM HINT")
        self.assertRegex(table, r"never +never +sk-\.\.\.wxyz")

        self.assertEqual(self.code(self.token, durable=True), "valid")
        self.act(self.ids["busy"], "rotate")
        self.assertEqual((self.names("unusedSince=-90d"), unused()), (["never"], 1))
        self.assertEqual(self.names("rotatedBefore=-365d"), ["idle", "untracked"])

    def test_a_search_finds_a_key_by_its_old_hint(self) -> None:
        for first in range(0, 3000, 1000):  # enough to be indexed
            self.expect(self.send(*(item(f"filler {first + n}") for n in range(1000))), 201)
        for text in "3zsk", "sk_live_3ZsK", self.token[:16]:
            self.assertEqual(self.names(f"q={text}"), ["idle"], text)
        for text in "wxyz", "sk-...wxyz", "sk-****wxyz":
            self.assertEqual(self.names(f"q={text}"), ["never"], text)
        self.assertEqual(self.names("q=sk_live_3ZsX"), [])

    def test_reports_mark_the_old_systems_word_and_count_what_is_unknown(self) -> None:
        unknown, dormant = self.rows("dormant")
        self.assertEqual(unknown, 2)
        found = {name: (row["idleDays"], row["accordingTo"]) for name, row in dormant.items()}
        self.assertEqual(found, {"idle": (200, "old_system"), "never": (100, "old_system")})
        self.assertEqual(dormant["never"]["oldSystemLastUsedAt"], "never")
        unknown, old = self.rows("over-age")
        self.assertEqual((unknown, list(old)), (1, ["idle", "busy", "untracked"]))
        self.assertEqual({row["accordingTo"] for row in old.values()}, {"old_system"})

        # Of the time since the import, the ledger knows enough.
        unknown, dormant = self.rows("dormant", "--unused-since", "+1h")
        self.assertEqual((unknown, len(dormant)), (0, 7))
        self.assertNotIn("accordingTo", dormant["unknown"])

        seq = self.document(self.ids["unknown"])["seq"]
        self.assertEqual(self.code(self.token, durable=True), "valid")
        self.act(self.ids["unknown"], "revoke")
        unknown, dormant = self.rows("dormant")
        self.assertEqual((unknown, list(dormant)), (1, ["never"]))
        unknown, dormant = self.rows("dormant", "--as-of", seq)
        self.assertEqual((unknown, list(dormant)), (2, ["idle", "never"]))

    def test_the_server_lists_or_counts_the_keys_whose_past_is_unknown(self) -> None:
        self.assertEqual(self.names("useUnknownSince=-90d"), ["untracked", "unknown"])
        self.assertEqual(self.names("ageUnknownSince=-90d"), ["unknown"])
        query = f"{self.keys}?useUnknownSince=-90d&countOnly=true&limit=1"
        page = self.expect(self.root.get(query))
        self.assertEqual(page, {"items": [], "count": 2, "nextCursor": None})
        self.problem(self.root.get(query + "&counts=true"), 400)

    def test_an_export_proves_the_rows_and_the_count(self) -> None:
        folder, tables = self.save("all"), self.save("all", "-o", "csv")
        source = self.source()
        self.check(folder, source, "--strict")
        self.check(tables, source, "--strict")
        self.assert_same_reports(folder, source)
        verified = run_script("--key", source[3], source[1])
        self.assertEqual(verified.returncode, 0, verified)
        lines = (tables / "inventory.csv").read_text().splitlines()
        rows = csv.DictReader(line for line in lines if not line.lstrip('"').startswith("#"))
        self.assertIn("sk_live_3ZsK", [row["oldSystemHint"] for row in rows])

        path = folder / "dormant.json"
        saved = path.read_text()
        for forge, finding in (
            (lambda report: report["report"].pop("keysWithUnknownPast"), "keysWithUnknownPast"),
            (lambda report: report["items"][0].pop("accordingTo"), "accordingTo is missing"),
            (lambda report: report["items"].pop(), "missing row"),
        ):
            path.write_text(saved)
            edit(path, forge)
            cover_up(folder)
            self.assertIn(finding, self.check(folder, source, status=INTEGRITY))


class DoubtfulFile(PastCase):
    def test_a_use_before_the_creation_stays_unknown_with_a_notice(self) -> None:
        said = self.import_file([(400, 100), (100, 400)])
        self.assertIn("a use before the key's creation in line 3", said)
        self.assertEqual(self.names("useUnknownSince=-90d"), ["key 1"])


class FromFile(PastCase):
    def test_reports_list_and_prove_the_idle_and_old_among_two_thousand_keys(self) -> None:
        self.import_file(
            (400 if number < 708 else 200, 100 if number < 1404 else 1) for number in range(2000)
        )
        folder, source = self.save("all"), self.source()
        for report, count in ("dormant", 1404), ("over-age", 708):
            saved = json.loads((folder / f"{report}.json").read_text())
            self.assertNotIn("keysWithUnknownPast", saved["report"])
            names = [row["name"] for row in saved["items"]]
            self.assertEqual(names, [f"key {number}" for number in range(count)])
        self.check(folder, source, "--strict")


class HeldBack(PastCase):
    format = 7
    config = PastCase.config + "format_max = 7\n"

    def test_a_past_is_refused_and_nothing_is_imported(self) -> None:
        refusal = self.expect(self.send(item("plain"), item("old", createdAt=days_ago(9))), 409)
        self.assertEqual(refusal["rule"], "upgrade_unfinished")
        self.assertEqual(self.names(""), [])
        self.expect(self.send(item("plain")), 201)

    def test_a_file_with_a_past_is_refused_whole(self) -> None:
        self.assertIn("format_max", self.import_file([(400, 100)] * 2000, status=CONFLICT))
        self.assertEqual(self.names(""), [])


class OlderFormat(PastCase):
    format = 7

    def test_only_an_import_with_a_past_moves_the_ledger(self) -> None:
        old = item("old", hint="3ZsK")
        self.assertIsNone(self.send(item("plain")).header(MOVED))
        trial = self.root.post(f"{self.keys}:import", {"items": [old], "dryRun": True})
        self.assertEqual((trial.status, trial.header(MOVED)), (200, None))
        self.assertEqual(self.send(old).header(MOVED), "8")

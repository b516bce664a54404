"""An auditor can compare invoices with the report `statements`, from a server or an export."""

import csv
import io
from typing import Any

from audit.reports import ReportCase
from harness.cases import rfc3339
from harness.moved_clock import DAY

from billing.test_amounts_owed import OldStatementsCase
from billing.test_meter_statements import MeterCase, named
from billing.test_statements import DUE, pick

UNITS = "meter", "cost", "adjustments", "total", "totalFromPlan", "totalFromCredits", "totalOverage"


class StatementReportCase(MeterCase, ReportCase):
    def rows(self, *flags: object) -> Any:
        return self.items("statements", "--workspace", self.slug, *flags)

    def end_month(self, month: int) -> Any:
        self.clock.move_past(self.day(month + 1, 1) + DUE)
        return self.settled()[-2]


class Invoices(StatementReportCase):
    def test_an_export_has_each_invoiced_amount_under_its_id(self) -> None:
        self.open_shop()
        self.choose("pro", mail=named("emails", 10, overage=100))
        self.put("ada", quota={"limit": 100, "window": "month"})
        self.do("ada", "credit", units=50)
        self.send(emails=30)
        self.do("ada", "charge", cost=174)
        self.assertEqual(self.rows(), [])
        january = self.end_month(1)
        self.do("ada", "refund", cost=30)
        february = self.end_month(2)
        rows = self.rows()
        self.assertEqual(
            pick(rows, "id", *UNITS),
            [
                (january["id"], "cost", 175, 0, 175, 100, 50, 25),
                (january["id"] + ".emails", "emails", 30, 0, 30, 10, 0, 20),
                (february["id"], "cost", 0, -30, -30, 0, -5, -25),
            ],
        )
        same = "customer", "from", "until", "plan", "status", "lines", "plans"
        self.assertEqual(pick(rows[::2], *same), pick([january, february], *same))
        self.assertEqual(rows[1]["lines"], january["meterLines"])

        self.assertEqual(self.rows("--since", january["until"]), rows[2:])
        self.assertEqual(self.rows("--until", january["until"]), rows[:2])
        self.assertEqual(self.rows("--as-of", rows[2]["seq"] - 1), rows[:2])
        within = "--since", rfc3339(self.day(1, 20)), "--until", rfc3339(self.day(1, 21))
        self.assertEqual(self.rows(*within), rows[:2])

        served = f"/v1/reports/statements?workspace={self.slug}"
        self.assertEqual(self.expect(self.root.get(served))["items"], rows)
        for home, expected in ((self.slug, rows), (self.workspace(), [])):
            bound = {"kind": "workspace", "id": home}
            reader = self.admin(["events:read", "keys:read"], resource=bound)
            self.assertEqual(self.items("statements", token=reader.token), expected)

        created = self.items("key", rows[0]["customer"])[0]
        self.assertEqual((created["data"]["owner"], created["notProved"]), ("ada", []))

        folder, export = self.directory(), self.directory()
        self.cli("audit", "report", "statements", "--to", folder, "-o", "csv")
        records = csv.reader(io.StringIO((folder / "statements.csv").read_text()))
        titles, *cells = (one for one in records if not one[0].startswith("# "))
        totals = {one[0]: one[titles.index("total")] for one in cells}
        self.assertEqual([totals[row["id"]] for row in rows], ["175", "30", "-30"])
        self.cli("audit", "export", "--data", self.server.data, "--format", "tiles", "--to", export)
        offline = "--export", export, "--key", self.root.get("/v1/ledger/key").body.decode().strip()
        self.assertEqual(self.rows(*offline), rows)
        self.cli("audit", "verify-reports", folder, *offline)

    def test_postings_beyond_the_first_page_are_listed(self) -> None:
        self.put("ada", quota={"limit": 100, "window": "week"})
        for _ in range(17):
            self.clock.move(7 * DAY + DUE)
            final = self.settled()[:-1]
        rows = self.rows()
        self.assertGreater(len({row["seq"] for row in rows}), 16)
        self.assertEqual(pick(rows, "id"), pick(final, "id"))


class InFormat5(OldStatementsCase, StatementReportCase):
    def test_a_split_that_was_not_recorded_is_null(self) -> None:
        ada = self.ada()["id"]
        expected = [("cost", units, 0, units, None, None, None, None) for units in (7, 0)]
        for source in ((), self.recorded_export()):
            rows = [row for row in self.rows(*source) if row["customer"] == ada]
            self.assertEqual(pick(rows, *UNITS, "lines"), expected)

"""Every report names the periods for which the ledger may lack what the report rests on."""

import json
import pathlib
import shutil

from harness.old_ledger import OldLedgerCase
from harness.program import eventually, run_program

from audit.auditor import INTEGRITY
from audit.reports import ALL
from audit.test_export_reports import NOT_FOUND, ExportCase


class PeriodCase(ExportCase):
    def periods(self, name: str, *flags: object, **named: object) -> str:
        return self.report(name, *flags, **named)[0]["title"].partition(". Unknown: ")[2]

    def keep_checkpoint(self, seq: int) -> pathlib.Path:
        eventually(lambda: self.checkpoint_size() > seq)
        path = self.new_path()
        path.write_bytes(self.anonymous.get("/checkpoint").body)
        return path

    def back_up(self) -> pathlib.Path:
        backup = self.new_path()
        self.cli("backup", "--to", backup)
        self.signing_key = shutil.copy(self.server.data / "log.key", self.new_path())
        return backup

    def restore(self, backup: pathlib.Path, *flags: object, **named: object) -> None:
        self.server.stop()
        shutil.rmtree(self.server.data)
        done = run_program("restore", "--from", backup, "--data", self.server.data, *flags, **named)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.server.start()
        self.connect()


class AfterACrash(PeriodCase):
    def test_only_reports_that_count_name_it(self) -> None:
        home = self.workspace()
        self.restart()
        self.assertEqual(self.items("unknown"), [])
        for path in self.save("all").glob("*.json"):
            self.assertNotIn("Unknown: ", path.read_text())
        earlier = self.key(home)
        self.crash()
        self.assertEqual({item["cause"] for item in self.items("unknown")}, {"crash"})
        self.assertIn("counts of requests are minimums from 20", self.periods("requests"))
        self.assertIn("counts of reads are minimums from 20", self.periods("access-log"))
        self.assertIn("checks may be missing", self.periods("key", earlier.id))
        self.assertEqual(self.periods("privileged"), "")
        later = self.key(home)
        self.assertEqual(self.periods("key", later.id), "")
        self.assertEqual(self.periods("requests", "--since", later.document["createdAt"]), "")

        bound = self.admin(["events:read", "keys:read"], resource={"kind": "workspace", "id": home})
        served = self.expect(self.server.client(bound.token).get("/v1/reports/unknown"))
        self.assertEqual([item["cause"] for item in served["items"]], ["not_visible"])


class AfterARestore(PeriodCase):
    def test_every_report_names_it(self) -> None:
        early = self.keep_checkpoint(self.key(self.workspace()).document["seq"])
        backup = self.back_up()
        hidden = self.admin(["*"])
        created, lost = hidden.document["createdAt"], self.keep_checkpoint(hidden.document["seq"])
        self.restore(backup, "--log-key", self.signing_key)

        items = self.items("unknown")
        self.assertEqual({item["cause"] for item in items}, {"restore"})
        (period,) = (item for item in items if "changes" in item["missing"])
        self.assertTrue(period["from"] <= created <= period["until"], period)
        named = f"restore (event {period['seq']})"
        self.assertEqual({item["seq"] for item in items}, {period["seq"]})
        self.assertNotIn("anything from", period["detail"])
        for name in ("inventory", "requests"):
            self.assertEqual(self.periods(name).count("restore"), 1)
        folder = self.new_path()
        self.assertIn(named, self.cli("audit", "report", "all", "--to", folder).stderr)
        for name in ALL:
            self.assertIn(named, (folder / f"{name}.json").read_text(), name)
        self.assertIn(named, self.periods("privileged", "--as-of", created))
        table = self.cli("audit", "report", "privileged", "-o", "table").stdout
        self.assertIn(f"  Unknown: {named}", table)
        self.assertIn(named, self.cli("audit", "report", "key", hidden.id, status=NOT_FOUND).stderr)
        for kept, status, result in ((early, 0, "good"), (lost, INTEGRITY, "bad")):
            said = self.cli("audit", "report", "integrity", "--checkpoint", kept, status=status)
            row = json.loads(said.stdout)["items"][-1]
            self.assertEqual(row["result"], result)
            self.assertIn("records a restore", row["detail"])

        others = [
            self.save("inventory", "-o", "csv"),
            self.save("integrity", "--checkpoint", early),
            self.save("unknown"),
        ]
        source = self.source()
        for one in (folder, *others):
            self.assertIn(f"lost history: {period['detail']}", self.check(one, source))
        verdict = self.offline("verify", "--file", source[1]).stdout
        self.assertGreaterEqual(verdict.partition("\nnewest event: ")[2], period["until"])


class InAnOlderFormat(OldLedgerCase, PeriodCase):
    recording = "audit"

    def test_requests_are_unknown_until_the_upgrade(self) -> None:
        (period,) = self.items("unknown", *self.recorded_export())
        self.assertEqual((period["cause"], period["until"]), ("not_recorded", None))
        (period,) = self.items("unknown")
        self.assertEqual(period["cause"], "not_recorded")
        self.assertIn(f"from the start until {period['until']}", self.periods("requests"))
        self.assertEqual(self.periods("access-log"), "")

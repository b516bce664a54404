"""The alert rules and the dashboard: Prometheus accepts them, and the server has their metrics."""

import json
import re
import shutil
import unittest

from harness.light_edge import EdgeCase
from harness.program import PATIENCE, ROOT, run_program
from repository.test_document_paths import anchors_of

RULES = ROOT / "docs" / "keyledger.rules.yml"
DASHBOARD = ROOT / "docs" / "grafana-dashboard.json"
SECONDS = 300 * PATIENCE
METRIC = re.compile(r"\bkeyledger_[a-z_]+\b")
# Where `tools/site --serve` serves a page of the manual.
SECTION = re.compile(r"runbook_url: http://127\.0\.0\.1:8471/(docs/[\w/-]+)\.html#(\S+)\n")
# Only there with a certificate, a witness or a webhook, and while a node of another ledger calls.
SOMETIMES = {
    "keyledger_certificate_end_timestamp_seconds",
    "keyledger_cluster_other_ledger",
    "keyledger_notices_behind_seconds",
    "keyledger_notices_gone",
    "keyledger_notices_secret_missing",
    "keyledger_notices_sent_total",
    "keyledger_witness_up_to_date",
}


def expressions(dashboard):
    """What the dashboard asks Prometheus."""
    for panel in dashboard["panels"]:
        for target in panel.get("targets", []):
            yield panel["title"], target["expr"].replace("$__rate_interval", "5m")


class Metrics(EdgeCase):
    def test_the_server_has_every_metric_that_alerts_and_dashboard_use(self):
        edge = self.edge(self.group(self.workspace(onStale="serve", staleFor="1h")))
        page = (self.anonymous.get("/metrics").body + edge.get("/metrics").body).decode()
        there = set(re.findall(r"^(keyledger_[a-z_]+)[{ ]", page, re.MULTILINE)) | SOMETIMES
        asked = {
            name
            for _, text in expressions(json.loads(DASHBOARD.read_text()))
            for name in METRIC.findall(text)
        }
        used = asked | {
            name
            for line in re.sub("#.*", "", RULES.read_text()).splitlines()
            for name in METRIC.findall(line)
        }
        self.assertGreater(len(used), 15)
        self.assertEqual(used - there, set())

    def test_the_runbooks_that_alerts_name_exist(self):
        named = set(re.findall(r"docs/operate/runbooks\.md, (.+)\.", RULES.read_text()))
        headings = re.findall("## (.+)", (ROOT / "docs/operate/runbooks.md").read_text())
        self.assertGreater(len(named), 5)
        self.assertEqual(named - set(headings), set())


class RunbookUrls(unittest.TestCase):
    def test_every_alert_links_to_a_section_of_the_manual(self):
        alerts = RULES.read_text().split("- alert: ")[1:]
        self.assertGreater(len(alerts), 30)
        for alert in alerts:
            with self.subTest(alert.split()[0]):
                links = SECTION.findall(alert)
                self.assertEqual(len(links), 1)
                page, anchor = links[0]
                self.assertIn(anchor, list(anchors_of((ROOT / f"{page}.md").read_text())))


class Prometheus(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        unpack = '[ "${SKIP_PACKAGES:-}" = 1 ] || unpack_packages monitoring'
        script = f"source tools/common.sh; {unpack}"
        unpacked = run_program("-c", script, binary="bash", cwd=ROOT, timeout=SECONDS)
        program = ROOT / "build" / "monitoring" / "root" / "usr" / "bin" / "promtool"
        cls.promtool = program if program.exists() else shutil.which("promtool")
        if not cls.promtool:
            raise AssertionError(f"promtool is missing:\n{unpacked.stderr}")

    def accepts(self, *arguments):
        said = run_program(*arguments, binary=self.promtool, cwd=ROOT, timeout=SECONDS)
        self.assertEqual(said.returncode, 0, said.stdout + said.stderr)

    def test_alerts_fire_when_they_should(self):
        self.accepts("check", "rules", RULES)
        self.accepts("test", "rules", *sorted((ROOT / "tests" / "monitoring").glob("*_test.yml")))

    def test_the_dashboard_asks_what_prometheus_understands(self):
        rules = [
            {"record": "panel", "expr": text, "labels": {"title": title, "row": str(row)}}
            for row, (title, text) in enumerate(expressions(json.loads(DASHBOARD.read_text())))
        ]
        self.assertGreater(len(rules), 10)
        place = ROOT / "build" / "monitoring" / "dashboard.rules.json"  # JSON is YAML too
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_text(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))
        self.accepts("check", "rules", place)

"""A key whose checks only a limit denies is in use."""

import json

from harness.cases import MovedClockCase
from harness.light_edge import EdgeCase
from harness.moved_clock import DAY, HOUR
from harness.program import eventually
from limits.limit_cases import LimitSteps, quota
from retention.pruned_case import PrunedCase
from reviews.review_steps import ReviewSteps

from audit.test_export_reports import ExportCase


class LimitedCase(LimitSteps, ExportCase, MovedClockCase, ReviewSteps):
    def setUp(self):
        self.home = self.workspace()
        self.path = f"/v1/workspaces/{self.home}"

    def listed(self, query):
        return {
            key["id"] for key in self.expect(self.root.get(f"{self.path}/keys?{query}"))["items"]
        }

    def dormant(self, *flags):
        return set(self.by_id("dormant", "--workspace", self.home, *flags))


class Limited(LimitedCase, EdgeCase):
    def unused_counts(self):
        answers = (self.root.get(f"{self.path}{of}?counts=true") for of in ("", "/keys"))
        workspace, listed = (self.expect(answer) for answer in answers)
        return workspace["keyCounts"]["unusedFor90d"], listed["counts"]["unusedFor90d"]

    def test_no_list_count_report_or_review_calls_it_unused(self):
        spent, idle, misused = (self.limited(0) for _ in range(3))
        member = self.key(self.home, account=self.account(quota=quota(0)).id)
        slow = self.account(rateLimit={"limit": 1, "window": "30d"})
        busy, throttled = (self.key(self.home, account=slow.id) for _ in range(2))
        self.clock.move(100 * DAY)
        self.assertEqual(self.unused_counts(), (6, 6))
        before = self.key(self.workspace()).document["seq"]
        edge = self.edge(self.group(self.home), "--usage-report-interval", "50ms")
        for key, fields, code in (
            (busy, {}, "valid"),
            (throttled, {}, "rate_limited"),
            (spent, {}, "quota_exceeded"),
            (member, {"client": edge.client()}, "quota_exceeded"),
            (misused, {"scopes": ["other:write"]}, "insufficient_scope"),
        ):
            self.assertEqual(self.code(key.token, **fields), code)
            self.used(key.id, {code: 1})
        edge.stop()
        limited, unused = {spent.id, member.id, throttled.id}, {idle.id, misused.id}
        for step in (lambda: self.clock.move(HOUR), self.restart):
            step()
            self.assertEqual(self.listed("unusedSince=-90d"), unused)
            self.assertEqual(self.unused_counts(), (2, 2))
            self.assertEqual(self.listed("usedSince=-2h"), limited | {busy.id})
            self.assertEqual(len(self.listed("unusedSince=-30m")), 6)
            self.assertEqual(len(self.listed(f"unusedSince=-90d&asOf={before}")), 6)
        self.assertEqual(self.dormant(), unused)

        reports = self.save("all", "-o", "json")
        rows = json.loads((reports / "dormant.json").read_text())["items"]
        self.assertEqual({row["id"] for row in rows if row["workspace"] == self.home}, unused)
        self.offline("verify-reports", reports, *self.source())

        terms = {"name": "Q1", "workspace": self.home, "dueAt": "7d"}
        review = self.expect(self.root.post("/v1/reviews", terms), 201)
        items = self.expect(self.root.get(f"/v1/reviews/{review['id']}/items"))["items"]
        self.assertEqual({item["keyId"] for item in items if not item["lastUsedAt"]}, unused)
        self.clock.move(91 * DAY)
        self.assertEqual(self.unused_counts(), (6, 6))


class AfterRetention(LimitedCase):
    retention, wait_for_removal = PrunedCase.retention, PrunedCase.wait_for_removal

    def test_the_daily_totals_still_show_it(self):
        spent, idle = self.limited(0), self.limited(0)
        self.clock.move(HOUR)
        cutoff = self.key(self.home).document["createdAt"]
        self.clock.move(30 * HOUR)
        self.verify(spent.token)
        self.used(spent.id, {"quota_exceeded": 1})
        then = self.key(self.home).document["seq"]
        self.import_keys(self.home, 300)
        self.expect(self.root.put("/v1/ledger/retention", {"details": "1d"}))
        eventually(lambda: self.retention()["summary"], 20, "a summary")
        self.wait_for_removal()
        self.rebuild()
        self.assertEqual(self.events(spent, "KeysUsed"), [])
        self.assertEqual(self.listed(f"unusedSince={cutoff}"), {idle.id})
        self.assertEqual(self.dormant("--unused-since", cutoff, "--as-of", then), {idle.id})

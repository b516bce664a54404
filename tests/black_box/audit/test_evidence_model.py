"""Every fact of a random history is in its report, or in a period that the report calls unknown.

Calling everything unknown would satisfy that, so each period must also fit a real loss.
After a restore, exactly those keys are revoked that the backup or a newer copy knows to be.
"""

import dataclasses
import json
import math
import random
import re
import unittest
from collections.abc import Iterator
from typing import Any

from harness.budget import SEED, budget
from harness.cases import rfc3339, seconds_of
from harness.moved_clock import HOUR

from audit.evidence_history import READ_ROUTE, REQUEST_ROUTE, Fact, History, Loss, new_history
from audit.reports import ALL

LOSSLESS = ("stop", "live_backup", "cold_backup")
RESTORES = ("restore", "restore_with_copy", "restore_renamed", "restore_until", "restore_undoing")
STEPS = (*LOSSLESS, *RESTORES, "crash", "recover", "remove_details")

# A kind of fact, a report that must have it, and what a period must lack to excuse the report.
QUESTIONS = (
    ("key", "inventory", "changes"),
    ("key", "no-expiry", "changes"),
    ("key", "access", "changes"),
    ("wildcard", "privileged", "changes"),
    ("revocation", "revocations", "changes"),
    ("valid check", "inventory", "checks"),
    ("revoked check", "revocations", "checks"),
    ("request", "requests", "requests"),
    ("read", "access-log", "reads"),
)
ROUNDING = 0.001  # the ledger cuts times to milliseconds
MARGIN = 120  # by which a period may exceed its loss; steps are hours apart
PERIOD = re.compile(
    r"(\w+)(?: \((?:event \d+|(\d+) periods)\))?: (.+) from (the start|\S+) until (\S+)"
)


@dataclasses.dataclass(frozen=True)
class Period:
    cause: str
    missing: frozenset[str]
    begin: float
    end: float
    is_merged: bool = False

    def excuses(self, fact: Fact, lacking: str) -> bool:
        return lacking in self.missing and overlaps(fact, self.begin, self.end)


@dataclasses.dataclass(frozen=True)
class Entry:
    """What a row says: that something happened to a key in this time, and maybe how often."""

    key: str
    begin: float = -math.inf
    end: float = math.inf
    count: int | None = None


def overlaps(fact: Fact, begin: float, end: float) -> bool:
    return begin <= fact.end and fact.begin <= end + ROUNDING


def bounds(begin: str | None, end: str | None) -> tuple[float, float]:
    return (
        -math.inf if begin in (None, "the start") else seconds_of(begin),
        math.inf if end in (None, "now") else seconds_of(end),
    )


def periods_in(report: Any) -> Iterator[Period]:
    if report["report"]["name"] == "unknown":
        for row in report["items"]:
            times = bounds(row["from"], row["until"])
            yield Period(row["cause"], frozenset(row["missing"]), *times)
        return
    for text in filter(None, report["report"]["title"].partition(". Unknown: ")[2].split("; ")):
        found = PERIOD.fullmatch(text)
        assert found, text
        missing = frozenset(re.findall("changes|checks|requests|reads", found[3]))
        yield Period(found[1], missing, *bounds(found[4], found[5]), is_merged=bool(found[2]))


def entries_in(report: Any, kind: str) -> Iterator[Entry]:
    for row in report["items"]:
        key = row.get("keyId", row.get("id"))
        if kind in ("key", "wildcard"):
            yield Entry(key)
        elif kind == "revocation":
            yield Entry(key, *bounds(row["time"], row["time"]), count=1)
        elif kind == "valid check" and row["lastUsedAt"]:
            yield Entry(key, end=seconds_of(row["lastUsedAt"]))
        elif kind == "revoked check" and row["lastRefusedAt"]:
            count = row.get("refusedAtLeast", row["refusedAfter"])
            yield Entry(key, *bounds(row["time"], row["lastRefusedAt"]), count=count)
        elif (kind, row.get("route")) in (("request", REQUEST_ROUTE), ("read", READ_ROUTE)):
            yield Entry(key, *bounds(row["first"], row["last"]), count=row["count"])


def fits(period: Period, losses: list[Loss]) -> bool:
    if period.cause in ("crash", "retention") and "changes" in period.missing:
        return False
    # A node keeps the counts of repeated requests and reads in memory for up to an hour.
    lead = MARGIN + (HOUR if period.missing <= {"requests", "reads"} else 0)
    spans = [(one.begin - lead, one.end + MARGIN) for one in losses if one.cause == period.cause]
    if period.is_merged and spans:
        spans = [(min(begin for begin, _ in spans), max(end for _, end in spans))]
    return any(begin <= period.begin <= period.end <= end for begin, end in spans)


class EvidenceModel(unittest.TestCase):
    def assert_accounts_for(
        self, facts: list[Fact], entries: list[Entry], periods: list[Period], lacking: str
    ) -> None:
        for key in sorted({fact.key for fact in facts}):
            happened = [fact for fact in facts if fact.key == key]
            rows = [entry for entry in entries if entry.key == key]
            due = [one for one in happened if not any(p.excuses(one, lacking) for p in periods)]
            for fact in due:
                if not any(overlaps(fact, row.begin, row.end) for row in rows):
                    self.fail(f"{fact} at {rfc3339(fact.begin)} is not in {rows} or {periods}")
            if counts := [row.count for row in rows if row.count is not None]:
                self.assertGreaterEqual(sum(counts), len(due), (due, rows, periods))
                self.assertLessEqual(sum(counts), len(happened), (happened, rows))

    def assert_honest(self, history: History, reports: dict[str, Any], losses: list[Loss]) -> None:
        periods = {name: list(periods_in(report)) for name, report in reports.items()}
        for kind, name, lacking in QUESTIONS:
            facts = [fact for fact in history.facts if fact.kind == kind]
            if name in ("no-expiry", "privileged"):  # they list only keys that still work
                facts = [fact for fact in facts if fact.key not in history.timeline.revoked]
            end = history.facts[-1].end  # later requests are those of the reports themselves
            entries = [one for one in entries_in(reports[name], kind) if one.begin <= end]
            for source in (name, "unknown"):
                with self.subTest(fact=kind, report=name, periods_of=source):
                    self.assert_accounts_for(facts, entries, periods[source], lacking)
        for name, report in reports.items():
            with self.subTest(report=name):
                too_wide = [period for period in periods[name] if not fits(period, losses)]
                self.assertEqual(too_wide, [], losses)
                if not losses:
                    self.assertNotIn("remark", report["report"])
                    self.assertEqual([row for row in report["items"] if row.get("unknown")], [])
        for loss in losses:
            named = [period for period in periods["unknown"] if period.cause == loss.cause]
            is_named = any(one.begin <= loss.end and loss.begin <= one.end for one in named)
            self.assertTrue(is_named, (loss, named))

    def reports(self, history: History, *source: object) -> dict[str, Any]:
        folder = history.new_path("reports")
        history.run("audit", "report", "all", "--to", folder, "-o", "json", *source)
        texts = {name: (folder / f"{name}.json").read_text() for name in ALL}
        texts["unknown"] = history.run("audit", "report", "unknown", *source)
        return {name: json.loads(text) for name, text in texts.items()}

    def audit(self, history: History) -> None:
        history.stop()  # which writes the counts that are still in memory
        losses = history.timeline.losses
        with self.subTest(source="server"):
            self.assert_honest(history, self.reports(history), losses)
        key = history.root.get("/v1/ledger/key").body.decode().strip()
        history.server.stop()
        if history.keeps_archive:
            losses = [loss for loss in losses if loss.cause != "retention"]
        with self.subTest(source="export"):
            reports = self.reports(history, "--export", history.export(), "--key", key)
            self.assert_honest(history, reports, losses)

    def play(self, chance: random.Random, steps: list[str], keeps_archive: bool = False) -> None:
        with (
            self.subTest(seed=SEED, steps=steps, keeps_archive=keeps_archive),
            new_history(chance, keeps_archive) as history,
        ):
            for step in steps:
                getattr(history, step)()
                history.pass_hours()
                history.work()
            self.audit(history)

    def play_shuffled(self, *groups: tuple[str, ...], keeps_archive: bool = False) -> None:
        chance = random.Random(f"{SEED} {groups}")
        steps = [step for group in chance.sample(groups, len(groups)) for step in group]
        self.play(chance, steps, keeps_archive)

    def test_a_history_without_losses_has_no_unknown_period(self) -> None:
        self.play_shuffled(*((step,) for step in LOSSLESS))

    def test_losses_and_retention_with_an_archive(self) -> None:
        groups = ("live_backup", "restore"), ("crash",), ("recover",), ("remove_details",)
        self.play_shuffled(*groups, keeps_archive=True)

    def test_losses_and_retention_without_an_archive(self) -> None:
        # Retention comes first, since its period would excuse whatever an earlier accident lost.
        steps = ["remove_details", "cold_backup", "restore_renamed", "crash", "restore_until"]
        self.play(random.Random(SEED), steps)

    def test_a_restore_revokes_what_a_newer_copy_has_revoked_and_nothing_else(self) -> None:
        self.play(random.Random(SEED), ["live_backup", "restore", "stop", "restore_with_copy"])

    def test_random_histories(self) -> None:
        for number in range(budget(1, 6)):
            chance = random.Random(f"{SEED} {number}")
            steps = chance.choices(STEPS, k=budget(3, 12))
            first_restore = next((at for at, step in enumerate(steps) if step in RESTORES), 0)
            steps.insert(chance.randint(0, first_restore), "live_backup")
            self.play(chance, steps, keeps_archive=chance.random() < 0.5)

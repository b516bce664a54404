"""Records the small ledgers tests/golden/old-*.tar.xz, on which an OldLedgerCase goes on.

It needs release 0.6.0 (commit f775452c), the last one that writes formats below 6. In black_box/:

    KEYLEDGER_BINARY=PROGRAM python3 -m upgrade.old_ledgers [RECORDING...]
"""

import json
import sys
import tarfile
from typing import Any

from audit.test_export_reports import ExportCase
from billing.test_amounts_owed import OwedCase
from billing.test_stripe_meter import MeterCase
from harness.cases import MovedClockCase
from harness.identity_provider import SERVE_FLAGS
from harness.old_ledger import archive_of
from harness.program import run_program
from limits.test_limit_history import StoryCase
from retention.pruned_case import PrunedCase
from reviews.review_steps import ReviewSteps

Notes = dict[str, Any]


def without_owner_and_time(member: tarfile.TarInfo) -> tarfile.TarInfo:
    return member.replace(uid=0, gid=0, uname="", gname="", mtime=0, deep=False)


class Story(MovedClockCase):
    """`write` fills a ledger of `format`, and returns the notes. `files` are kept beside it."""

    files: tuple[str, ...] = ()

    @classmethod
    def make_ledger(cls) -> None:
        init = "init", "--data", cls.server.data, "--format", cls.format
        made = run_program(*init, environment=cls.server.environment, check=True)
        cls.server.root_token = made.stdout.strip()

    def record(self, recording: str) -> None:
        self.setUp()
        notes, folder = self.write(), self.server.directory
        self.restart()  # the status may lag behind the ledger
        self.assertEqual(self.expect(self.root.get("/v1/cluster"))["format"], self.format)
        notes["key"] = self.root.get("/v1/ledger/key").body.decode().strip()
        self.server.stop()
        if "export" in self.files:
            flags = "--data", self.server.data, "--format", "tiles", "--to", folder / "export"
            run_program("audit", "export", *flags, check=True)
        notes |= {"root_token": self.server.root_token, "time": self.clock.now()}
        (folder / "notes.json").write_text(json.dumps(notes))
        with tarfile.open(archive_of(recording), "w:xz") as archive:
            for name in ("notes.json", "ledger", *self.files):
                archive.add(folder / name, name, filter=without_owner_and_time)


class Credits(Story, PrunedCase, StoryCase):
    """Units that were spent before there were refunds, and whose checks have been removed."""

    format = 3

    def write(self) -> Notes:
        return {"prepaid": self.prepaid.id, "indebted": self.indebted.id, "keys": self.documents()}


class Audit(Story, ReviewSteps, ExportCase):
    """No records of requests, and reviews that state neither effective access nor rules."""

    format = 4
    arguments = SERVE_FLAGS
    files = ("export",)

    def kept_review(self, workspace: str) -> str:
        review = self.open(workspace, dueAt="+30d")
        reviewer = self.server.client(self.session("ren", "reviewers"))
        decisions = dict.fromkeys(self.items(review), "keep")
        self.expect(self.decide(review, decisions, reviewer))
        return review

    def write(self) -> Notes:
        self.sign_on()
        home = self.workspace()
        self.key(home, scopes=["a:read"])
        signed = [self.kept_review(workspace) for workspace in ("system", home)]
        for review in signed:
            self.expect(self.close(review))
        return {
            "reports": {one: self.report(one) for one in signed},
            "open": self.kept_review(home),
        }


class Statements(Story, OwedCase):
    """Two final statements and a running period, none of which says how its units were paid."""

    format = 5
    files = ("export",)

    def write(self) -> Notes:
        self.plan("west", timeZone="America/Los_Angeles")
        self.put("ada", plan="small", nextPlan="west")
        self.put("idle", plan="small")
        self.do("ada", "charge", cost=7)
        self.clock.move_past(self.day(2, 3))
        self.use(5)
        self.settled("idle")
        return {"slug": self.slug, "year": self.year, "statements": self.settled()}


class Invoices(Story, MeterCase):
    """September's final statements, with credits, free units and a refund."""

    format = 5

    def write(self) -> Notes:
        self.plan("basic", 100)
        self.put("prepaid", plan="basic")
        self.do("prepaid", "credit", units=500)
        for owner in ("early", "late"):
            self.put(owner)
            self.use(owner, 10)
            self.use(owner, 100, "test")
        self.do("early", "refund", cost=100)
        self.begin("2025-10")
        return {"slug": self.home}


class Salts(Story, ExportCase):
    """A folder of reports with salts, which only its server's version lets an auditor expect."""

    format = 5
    files = ("export", "reports")

    def write(self) -> Notes:
        self.key(self.workspace(), owner="adele")
        self.save("inventory").rename(self.server.directory / "reports")
        return {}


STORIES = {story.__name__.lower(): story for story in (Credits, Audit, Statements, Invoices, Salts)}


def main() -> None:
    for recording in sys.argv[1:] or STORIES:
        story = STORIES[recording]
        case = story("record")
        try:
            story.setUpClass()
            case.record(recording)
        finally:
            case.doCleanups()
            story.doClassCleanups()
        print(archive_of(recording))


if __name__ == "__main__":
    main()

"""Records the files that a released program writes, and what it answers about them.

A recording is a folder. `notes.json` holds the answers, the tokens and the time on the ledger's
clock. tests/released/record_ledgers stores recordings, which tests read without the program.
"""

import contextlib
import datetime
import json
import shutil
import time

from harness.cases import rfc3339
from harness.moved_clock import DAY, HOUR
from harness.program import ROOT, eventually
from harness.receiver import ALLOW_LOOPBACK
from retention.erased_data import Traces

from upgrade.history import History, Ledger, answers_of

RETENTION = "/v1/ledger/retention"
CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
# No day or month ends unless a test moves the clock.
QUIET_MORNING = datetime.datetime(2026, 5, 10, 6, tzinfo=datetime.UTC).timestamp()


def stored_recording(release, format):
    return ROOT / "tests" / "golden" / f"released-{release.commit}-format-{format}.tar.xz"


def export(ledger, to, *more):
    ledger.run("audit", "export", "--data", ledger.data, "--format", "tiles", "--to", to, *more)


def exported_events(ledger, *source):
    return [json.loads(line) for line in ledger.run("audit", "export", *source).splitlines()]


def archived_checks(ledger, archive):
    events = exported_events(ledger, "--archive", archive)
    return [event for event in events if event["type"] == "KeysUsed"]


def shown_to_sessions(ledger, notes):
    headers = CONSOLE | {"Cookie": f"keyledger-{ledger.port}={notes['session_token']}"}
    return [
        ledger.ask("GET", "/v1/session", token=None, headers=headers),
        ledger.ask("GET", "/portal/acme/v1/workspaces/acme/keys", token=notes["portal_token"]),
    ]


def notice_about(receiver, key):
    def found():
        return [one for one in receiver.accepted() if one.json["data"]["keyId"] == key]

    return eventually(found, 30, "a notice")[0]


class Recorder:
    def __init__(self, old, format, kept, receiver):
        self.old, self.kept, self.receiver = old, kept, receiver
        self.history = History(old, format, "acme")
        self.notes = {"root_token": old.init(), "ids": self.history.ids}

    def record(self):
        old, history, notes = self.old, self.history, self.notes
        old.start()
        history.write()
        history.write_bulk()
        history.check_all()
        old.stop()
        old.run("audit", "rotate-key", "--data", old.data)
        self.let_days_pass()

        notes["before_crash"] = answers_of(old, history)
        old.kill()
        shutil.copytree(old.data, self.kept / "crashed")
        old.start()
        notes["answers"] = answers_of(old, history)
        notes["key"] = old.root.get("/v1/ledger/key").body.decode().split()[0]
        (self.kept / "receipt").write_bytes(old.root.get("/v1/ledger/receipts/1").body)
        old.run("backup", "--to", self.kept / "backup")
        old.stop()
        shutil.copytree(old.data, self.kept / "stopped")
        old.program = old.program.held_to(None)
        notes["exported"] = exported_events(old, "--data", old.data)

    def let_days_pass(self):
        """Makes the export, and starts the stopped server."""
        export(self.old, self.kept / "export")
        self.old.move_clock(DAY)
        self.old.start()


class RecorderOfFormat3(Recorder):
    """Adds a webhook, sessions, an erasure, and checks that are left only in an archive."""

    def record(self):
        super().record()
        old, notes = self.old, self.notes
        notes["archived"] = archived_checks(old, self.kept / "export")
        notes["shown_to_sessions"] = shown_to_sessions(old.start(), notes)
        traces = Traces(old, old.root, "acme", self.receiver.url)
        notes["erasure"], notes["traces"] = traces.erasure, traces.words
        old.run("backup", "--to", self.kept / "backup-with-traces")
        old.stop()
        shutil.copytree(old.data, self.kept / "with-traces")

    def let_days_pass(self):
        old, history = self.old, self.history
        old.arguments += ALLOW_LOOPBACK
        old.start()
        self.write_removal()
        self.write_webhook()
        history.write_erasure()
        signed_in = old.root.post("/v1/sessions", {"person": "Ana"})
        self.notes["session_token"] = signed_in.header("Set-Cookie").split(";")[0].partition("=")[2]
        portal = {"owner": "cy", "expiresIn": "1h"}
        session = old.ask("POST", f"{history.home}/portal-sessions", portal)
        self.notes["portal_token"] = session["token"]
        history.paths += [RETENTION, f"{history.home}/usage?bucket=1d&since=-9d"]

    def write_removal(self):
        old = self.old
        filler = History(old, 1, "filler")
        filler.write_workspace()
        filler.write_bulk()  # the checks are now in whole bundles
        old.ask("PUT", RETENTION, {"details": "1d", "archive": "required"})
        self.wait_for_summary()
        old.move_clock(DAY)
        self.wait_for_summary()
        old.stop()
        export(old, self.kept / "export")
        old.start()
        size = int((self.kept / "export" / "checkpoint").read_text().splitlines()[1])
        old.ask("POST", "/v1/ledger/archive:confirm", {"until": size, "label": "cellar"})
        old.move_clock(DAY)
        self.wait_for_summary()
        old.move_clock(2 * HOUR)  # nothing is removed for an hour after a summary
        eventually(lambda: old.ask("GET", RETENTION)["removed"]["details"], 30, "a removal")
        # Or more might be removed while answers are compared.
        old.ask("PUT", RETENTION, {"details": "90d"})

    def wait_for_summary(self):
        def is_of_today():
            summary = self.old.ask("GET", RETENTION)["summary"]
            return summary and summary["time"][:10] == rfc3339(self.old.now())[:10]

        eventually(is_of_today, 30, "the day's summary")

    def write_webhook(self):
        body = {"url": self.receiver.url, "workspace": "acme", "types": ["api_key.suspended"]}
        self.notes["webhook"] = self.old.ask("POST", "/v1/webhooks", body)
        self.old.ask("POST", self.history.key("noticed") + ":suspend", {})
        notice_about(self.receiver, self.history.ids["noticed"])


def record(release, format, folder, receiver):
    ahead = int(QUIET_MORNING - time.time())
    with contextlib.closing(Ledger(release.held_to(format), ahead)) as old:
        recorder = (RecorderOfFormat3 if format >= 3 else Recorder)(old, format, folder, receiver)
        recorder.record()
        (folder / "notes.json").write_text(json.dumps(recorder.notes | {"time": old.now()}))

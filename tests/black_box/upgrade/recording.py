"""Records the files that a released program writes, and what it answers about them.

A recording is a folder. `notes.json` holds the answers, the tokens and the time on the ledger's
clock. tests/released/record_ledgers stores recordings, which tests read without the program.
"""

import contextlib
import datetime
import json
import shutil
import time
import types

from harness.batches import ask_batch
from harness.cases import rfc3339
from harness.derived import derive
from harness.identity_provider import SERVE_FLAGS, FakeProvider
from harness.light_edge import make_group
from harness.moved_clock import DAY, HOUR
from harness.program import ROOT, eventually
from harness.receiver import ALLOW_LOOPBACK
from retention.erased_data import Traces

from upgrade.history import History, Ledger, answers_of
from upgrade.released import AgedLightEdge

RETENTION = "/v1/ledger/retention"
CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
WEBHOOK_HEADERS = {"X-Team": "billing"}
WORKLOADS_ISSUER = "https://ci.example"  # never called, because its keys are pasted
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


def final_statements(ledger, customer):
    return [one for one in ledger.ask("GET", f"{customer}/statements")["items"] if one["final"]]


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


class RecorderOfFormat4(RecorderOfFormat3):
    """Adds a person, a workload, a review, a light edge, a derived token and an unused key."""

    def let_days_pass(self):
        self.old.arguments += SERVE_FLAGS
        super().let_days_pass()
        self.write_identity()
        self.write_review()
        self.write_edge()
        history = self.history
        parent = types.SimpleNamespace(id=history.ids["plain"], token=history.tokens["plain"])
        history.tokens["derived"] = derive(self.old.client(), parent)
        self.old.verdict(history.tokens["derived"], {})

    def wait_for(self, kind):
        eventually(lambda: self.old.ask("GET", f"/v1/events?type={kind}")["items"], 30, kind)

    def write_removal(self):
        """While its days pass, a key that nobody checks is suspended."""
        idle = History(self.old, 1, "idle")
        idle.write_workspace()
        unused = idle.key("unused")
        self.old.ask("PATCH", idle.home, {"suspendUnusedAfter": "1d"})
        super().write_removal()
        self.old.move_clock(6 * HOUR)  # the last warning comes a quarter of the period before
        eventually(lambda: self.old.ask("GET", unused)["status"] == "suspended", 30, "a suspension")
        self.history.paths.append(unused)

    def write_webhook(self):
        super().write_webhook()
        webhook = self.notes["webhook"]
        path = f"/v1/webhooks/{webhook['id']}"
        self.old.ask("PATCH", path, {"name": "billing", "headers": WEBHOOK_HEADERS})
        self.notes["replaced_secret"] = webhook["secret"]
        webhook["secret"] = self.old.ask("POST", f"{path}:rotate", {"grace": "1d"})["secret"]

    def write_identity(self):
        old, notes = self.old, self.notes
        with contextlib.closing(FakeProvider()) as provider:
            provider.now = old.now
            # 0.3.0 doesn't ask for the media type on which the provider otherwise insists.
            provider.endpoints["keys"] = lambda _: (200, provider.jwks())
            document = provider.document(f"http://{old.host}:{old.port}")
            document["issuers"] = [{"issuer": WORKLOADS_ISSUER, "jwks": provider.jwks()}]
            old.ask("PUT", "/v1/identity", document)
            notes["person_token"] = provider.session(old.client())
            provider.issuer = WORKLOADS_ISSUER
            workload = {"name": "ci", "role": "support", "trust": provider.trust()}
            notes["workload"] = old.ask("POST", "/v1/workloads", workload)["id"]
            notes["job_token"] = provider.workload_token(exp=int(old.now()) + HOUR)
        old.ask("POST", "/v1/people", {"email": "bob@example.com", "role": "auditor"})
        self.history.paths += ["/v1/identity", f"/v1/keys/{notes['workload']}"]

    def write_review(self):
        old, person = self.old, self.notes["person_token"]
        reviewed = History(old, 1, "reviewed")
        reviewed.write_workspace()
        for decision in ("keep", "revoke"):
            reviewed.key(decision)
        body = {"name": "Second quarter", "workspace": "reviewed", "dueAt": "+1d"}
        path = "/v1/reviews/" + old.ask("POST", "/v1/reviews", body)["id"]
        items = [
            {"keyId": key, "revision": 1, "decision": how} for how, key in reviewed.ids.items()
        ]
        old.ask("POST", f"{path}:decide", {"items": items}, token=person)
        old.ask("POST", f"{path}:sign", {}, token=person)
        self.history.paths += [path, f"{path}/items?limit=100"]

    def write_edge(self):
        old = self.old
        group = make_group(old, "recorded", ["acme"])
        with contextlib.closing(AgedLightEdge(old, group, environment=old.environment)) as edge:
            edge.program = old.program.held_to(None)
            check = {"token": self.history.tokens["plain"]}
            assert edge.start().client().post("/v1/verify", check).json["valid"]
            self.wait_for("FeedSealed")
            edge.stop()
        self.wait_for("EdgeStopped")


class RecorderOfFormat5(RecorderOfFormat4):
    """Adds a refused request, and the final statement of a closed customer."""

    def let_days_pass(self):
        super().let_days_pass()
        old, history = self.old, self.history
        assert old.client(history.tokens["gateway"]).get(history.home).status == 403
        self.wait_for("StatementsPosted")
        history.paths.append(f"{history.home}/customers/umbrella/statements")


class RecorderOfFormat6(RecorderOfFormat5):
    """Adds adjusted statements, a meter's notice, and checks that share an event."""

    def let_days_pass(self):
        super().let_days_pass()
        self.write_meter_notice()
        self.write_shared_checks()

    def write_removal(self):
        """Then it refunds units of a period that has ended, and of a day that was removed."""
        super().write_removal()
        old, history = self.old, self.history
        trader = f"{history.metered}/customers/trader"
        eventually(lambda: final_statements(old, trader), 30, "the period's statement")
        old.ask("POST", f"{trader}:refund", {"cost": 5})
        old.ask("POST", f"/v1/keys/{history.ids['staged']}:charge", {"cost": 2})
        for name, cost in (("traded", 12), ("in credit", 3)):
            old.ask("POST", f"/v1/keys/{history.ids[name]}:refund", {"cost": cost})
        old.ask("POST", f"{trader}:close", {})
        old.move_clock(2 * HOUR)  # a statement waits for late reports before it is final
        eventually(lambda: len(final_statements(old, trader)) == 2, 30, "the last statement")

    def write_meter_notice(self):
        old, history = self.old, self.history
        body = {"url": self.receiver.url, "types": ["api_key.quota_reached"]}
        webhook = old.ask("POST", "/v1/webhooks", body | {"workspace": "metered-acme"})
        stark = f"{history.metered}/customers/stark"
        old.ask("POST", f"{stark}:charge", {"cost": 0, "meters": {"emails": 12}})
        notice_about(self.receiver, old.ask("GET", stark)["id"])
        old.ask("DELETE", f"/v1/webhooks/{webhook['id']}")

    def write_shared_checks(self):
        history = self.history
        history.key("shared", history.metered, quota={"limit": 1000, "window": None})
        check = {"token": history.tokens["shared"], "cost": 7}
        self.notes["shared_checks"] = [check | {"idempotencyKey": name} for name in "abc"]
        for answer in ask_batch(self.old.client(), self.notes["shared_checks"]):
            assert answer.json["valid"], answer


RECORDERS = {1: Recorder, 2: Recorder, 3: RecorderOfFormat3}
RECORDERS |= {4: RecorderOfFormat4, 5: RecorderOfFormat5, 6: RecorderOfFormat6}


def record(release, format, folder, receiver):
    ahead = int(QUIET_MORNING - time.time())
    with contextlib.closing(Ledger(release.held_to(format), ahead)) as old:
        recorder = RECORDERS[format](old, format, folder, receiver)
        recorder.record()
        (folder / "notes.json").write_text(json.dumps(recorder.notes | {"time": old.now()}))

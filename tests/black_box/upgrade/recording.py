"""Records the files that the last release writes, and what it answers about them.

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
from harness.program import eventually
from harness.receiver import ALLOW_LOOPBACK
from retention.erased_data import Traces

from upgrade.history import History, Ledger, answers_of
from upgrade.open_bills import OpenBills, settle
from upgrade.released import RELEASE, AgedLightEdge

RETENTION = "/v1/ledger/retention"
PORTAL_KEYS = "/portal/acme/v1/workspaces/acme/keys"
CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
WEBHOOK_HEADERS = {"X-Team": "billing"}
WORKLOADS_ISSUER = "https://ci.example"  # never called, because its keys are pasted
# No day or month ends unless a test moves the clock.
QUIET_MORNING = datetime.datetime(2026, 5, 10, 6, tzinfo=datetime.UTC).timestamp()


def export(ledger, to, *more):
    ledger.run("audit", "export", "--data", ledger.data, "--format", "tiles", "--to", to, *more)


def exported_events(ledger, *source):
    return [json.loads(line) for line in ledger.run("audit", "export", *source).splitlines()]


def archived_checks(ledger, archive):
    events = exported_events(ledger, "--archive", archive)
    return [event for event in events if event["type"] == "KeysUsed"]


def shown_to_console(ledger, notes):
    headers = CONSOLE | {"Cookie": f"keyledger-{ledger.port}={notes['session_token']}"}
    return ledger.ask("GET", "/v1/session", token=None, headers=headers)


def shown_to_sessions(ledger, notes):
    portal = ledger.ask("GET", PORTAL_KEYS, token=notes["portal_token"])
    return [shown_to_console(ledger, notes), portal]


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
        self.bills = OpenBills(self.history)
        self.notes = {"root_token": old.init(), "ids": self.history.ids}

    def record(self):
        old, history = self.old, self.history
        old.arguments += (*SERVE_FLAGS, *ALLOW_LOOPBACK)
        old.start()
        history.write()
        self.bills.begin()
        history.write_bulk()
        history.check_all()
        old.stop()
        old.run("audit", "rotate-key", "--data", old.data)
        old.start()
        self.let_days_pass()
        self.write_webhook()
        history.write_erasure()
        self.write_sessions()
        self.write_identity()
        self.write_review()
        self.write_edge()
        self.write_derived_token()
        assert old.client(history.tokens["gateway"]).get(history.home).status == 403
        self.write_meter_notice()
        self.write_shared_checks()
        self.bills.go_on()
        self.keep_crashed()
        self.keep_stopped()
        self.keep_traces()
        self.notes["time"] = old.now()
        self.notes["settled"] = settle(old.start())

    def keep_crashed(self):
        old = self.old
        answers = self.notes["before_crash"] = answers_of(old, self.history)
        changed = self.bills.take_lease()
        old.kill()
        shutil.copytree(old.data, self.kept / "crashed")
        old.start()
        # The lease is lost with the crash, so these are read afterwards.
        answers["reads"] |= {path: old.read(path) for path in changed}
        self.history.paths += changed

    def keep_stopped(self):
        old, notes = self.old, self.notes
        notes["answers"] = answers_of(old, self.history)
        notes["key"] = old.root.get("/v1/ledger/key").body.decode().split()[0]
        (self.kept / "receipt").write_bytes(old.root.get("/v1/ledger/receipts/1").body)
        old.run("backup", "--to", self.kept / "backup")
        old.stop()
        shutil.copytree(old.data, self.kept / "stopped")
        notes["exported"] = exported_events(old, "--data", old.data)
        notes["archived"] = archived_checks(old, self.kept / "export")

    def keep_traces(self):
        old, notes = self.old, self.notes
        notes["shown_to_sessions"] = shown_to_sessions(old.start(), notes)
        traces = Traces(old, old.root, "acme", self.receiver.url)
        notes["erasure"], notes["traces"] = traces.erasure, traces.words
        old.run("backup", "--to", self.kept / "backup-with-traces")
        old.stop()
        shutil.copytree(old.data, self.kept / "with-traces")

    def let_days_pass(self):
        """Meanwhile, an unused key is suspended, and a closed customer gets their statement."""
        old, history = self.old, self.history
        idle = History(old, history.format, "idle")
        idle.write_workspace()
        unused = idle.key("unused")
        old.ask("PATCH", idle.home, {"suspendUnusedAfter": "1d"})
        self.write_removal()
        old.move_clock(6 * HOUR)  # the last warning comes a quarter of the period before
        eventually(lambda: old.ask("GET", unused)["status"] == "suspended", 30, "a suspension")
        self.write_late_refunds()
        history.paths += [unused, RETENTION, f"{history.home}/usage?bucket=1d&since=-9d"]
        history.paths.append(f"{history.home}/customers/umbrella/statements")

    def write_removal(self):
        """Afterwards, the first checks are left only in an archive."""
        old = self.old
        filler = History(old, self.history.format, "filler")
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

    def wait_for(self, kind):
        eventually(lambda: self.old.ask("GET", f"/v1/events?type={kind}")["items"], 30, kind)

    def write_late_refunds(self):
        """Refunds units of a period that has ended, and of a day that was removed."""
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

    def write_webhook(self):
        body = {"url": self.receiver.url, "workspace": "acme", "types": ["api_key.suspended"]}
        webhook = self.notes["webhook"] = self.old.ask("POST", "/v1/webhooks", body)
        self.old.ask("POST", self.history.key("noticed") + ":suspend", {})
        notice_about(self.receiver, self.history.ids["noticed"])
        path = f"/v1/webhooks/{webhook['id']}"
        self.old.ask("PATCH", path, {"name": "billing", "headers": WEBHOOK_HEADERS})
        self.notes["replaced_secret"] = webhook["secret"]
        webhook["secret"] = self.old.ask("POST", f"{path}:rotate", {"grace": "1d"})["secret"]

    def write_sessions(self):
        signed_in = self.old.root.post("/v1/sessions", {"person": "Ana"})
        self.notes["session_token"] = signed_in.header("Set-Cookie").split(";")[0].partition("=")[2]
        portal = {"owner": "cy", "expiresIn": "1h"}
        session = self.old.ask("POST", f"{self.history.home}/portal-sessions", portal)
        self.notes["portal_token"] = session["token"]

    def write_identity(self):
        old, notes = self.old, self.notes
        with contextlib.closing(FakeProvider()) as provider:
            provider.now = old.now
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
        reviewed = History(old, self.history.format, "reviewed")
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

    def write_derived_token(self):
        history = self.history
        parent = types.SimpleNamespace(id=history.ids["plain"], token=history.tokens["plain"])
        history.tokens["derived"] = derive(self.old.client(), parent)
        self.old.verdict(history.tokens["derived"], {})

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


def record(format, folder, receiver):
    ahead = int(QUIET_MORNING - time.time())
    with contextlib.closing(Ledger(RELEASE.held_to(format), ahead)) as old:
        recorder = Recorder(old, format, folder, receiver)
        recorder.record()
        (folder / "notes.json").write_text(json.dumps(recorder.notes))

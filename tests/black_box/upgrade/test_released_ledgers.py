"""Ledgers, backups, exports and archives of the released programs open whole in today's.

Each released program writes a ledger in each of its formats, with every feature that the format
allows. What it answers about that ledger is the standard: today's program may add members to an
answer, and may change nothing. Needs the programs of tests/released/build.
"""

import datetime
import hashlib
import json
import random
import shutil
import time
import unittest
import urllib.parse

from harness.budget import LONG, SEED, budget
from harness.cases import rfc3339
from harness.derived import DERIVING
from harness.moved_clock import HOUR, MovedServer
from harness.program import START_SECONDS, eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver
from retention.erased_data import Traces, files_with, finished

from upgrade.released import RELEASES, TODAY, RunsProgram, add_case

DAY = 24 * HOUR
BUNDLE = 256  # events in a tile; details are removed in whole bundles
BULK_KEYS = budget(BUNDLE + 10, 3000)
RANDOM_CHANGES = budget(20, 1000)
INTEGRITY = 6
RETENTION = "/v1/ledger/retention"
CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
SCOPES = ["leads:read", "leads:write", "files:read"]
AGENT = {"kind": "agent", "id": "agent_123"}
ERASED = "erika@example.org"
# The first is what most keys allow; each of the others is a reason to deny some.
QUESTIONS = (
    {"scopes": ["leads:read"], "ip": "192.0.2.7", "resource": AGENT},
    {"scopes": ["files:read"], "environment": "live"},
    {"ip": "2001:db8::1", "resource": {"kind": "agent", "id": "other"}},
)


class Ledger(RunsProgram, MovedServer):
    def __init__(self, program, ahead, root_token=None):
        super().__init__()
        self.program, self.root_token = program, root_token
        self.move_clock(ahead)

    def now(self):
        return time.time() + self.ahead

    def ask(self, method, path, body=None, **named):
        answer = self.root.request(method, path, body, **named)
        assert answer.status in (200, 201, 202, 204), f"{method} {path}: {answer}"
        return answer.json if answer.body else None

    def start(self):
        super().start()
        self.root = self.client(self.root_token)
        return self

    def size(self):
        return self.root.get("/v1/me").seq + 1

    def read(self, path):
        """The status and the body; of a list, all its pages as one."""
        answer = self.root.get(path)
        if "json" not in answer.header("Content-Type"):
            return {"status": answer.status, "sha256": hashlib.sha256(answer.body).hexdigest()}
        if answer.status != 200:
            return {"status": answer.status, "code": answer.json["code"]}
        body = page = answer.json
        while "limit=" in path and page["items"] and (cursor := page.pop("nextCursor")):
            page = self.ask("GET", f"{path}&cursor={urllib.parse.quote(cursor)}")
            body["items"] += page["items"]
        body.pop("nextCursor", None)
        return {"status": 200, "body": body}

    def verdict(self, token, question):
        answer = self.ask("POST", "/v1/verify", {"token": token, **question}, token=None)
        # A rate limit is kept in memory, and the check itself takes from the quota.
        for holder in (answer, answer.get("account") or {}):
            for limit in ("rateLimit", "quota"):
                holder[limit] = (holder.get(limit) or {}).get("limit")
        return answer


class History:
    """Writes with every feature of a format, and knows what can be asked about it afterwards."""

    def __init__(self, ledger, format, workspace):
        self.ledger, self.format, self.workspace = ledger, format, workspace
        self.ask = ledger.ask
        self.home = f"/v1/workspaces/{workspace}"
        self.ids, self.tokens, self.paths = {}, {}, []
        self.random = random.Random(SEED)

    def key(self, name, home=None, **fields):
        body = {"name": name, "environment": "live", "scopes": ["leads:read"], **fields}
        made = self.ask("POST", f"{home or self.home}/keys", body)
        self.ids[name], self.tokens[name] = made["key"]["id"], made["token"]
        return f"/v1/keys/{self.ids[name]}"

    def rotate(self, name, grace):
        self.tokens[f"{name}, token {len(self.tokens)}"] = self.tokens[name]
        path = f"/v1/keys/{self.ids[name]}:rotate"
        self.tokens[name] = self.ask("POST", path, {"grace": grace})["token"]

    def write(self):
        self.write_workspace()
        self.write_keys()
        self.write_changes()
        if self.format >= 2:
            self.key("leased", quota={"limit": 100_000, "window": None, "lease": True})
        if self.format >= 3:
            self.write_limits()
            self.write_leaks()
        if self.format >= 4:
            self.write_customers()
            self.write_administration()

    def write_workspace(self):
        environments = [
            {"name": "live", "tag": "live"},
            {"name": "test", "tag": "test", "rateLimit": {"limit": 1000, "window": "1m"}},
        ]
        body = {
            "slug": self.workspace,
            "name": "Compañía",
            "prefix": self.workspace[:2],
            "environments": environments,
            "scopes": [{"name": name, "description": f"may {name}"} for name in SCOPES],
            "errors": {"body": {"error": "denied"}},
        }
        self.ask("POST", "/v1/workspaces", body)
        self.ask("PATCH", self.home, {"name": "Compañía 2", "locale": "es", "reason": "renamed"})

    def write_keys(self):
        now = self.ledger.now()
        self.key("plain", owner="Ana Núñez <ana@example.com>", metadata={"plan": [1, {"a": None}]})
        self.key("test", environment="test", scopes=SCOPES)
        self.key("bound", resource=AGENT)
        self.key("addresses", allowedIps=["192.0.2.0/24", "2001:db8:1::/48"])
        self.key("pending", notBefore=rfc3339(now + 100 * DAY))
        self.key("expiring", expiresAt=rfc3339(now + 100 * DAY))
        self.key("expired", expiresAt=rfc3339(now + HOUR))
        self.key("rate", rateLimit={"limit": 1000, "window": "1s"})
        self.key("quota", quota={"limit": 1000, "window": "30d"})
        self.key("exhausted", quota={"limit": 1, "window": None})
        self.key("admin", "/v1/workspaces/system", environment="admin", scopes=["keys:read"])

    def write_changes(self):
        self.ask("POST", self.key("revoked") + ":revoke", {"reason": "no longer needed"})
        self.ask("POST", self.key("suspended") + ":suspend", {"reason": "unpaid"})
        resumed = self.key("resumed")
        self.ask("POST", resumed + ":suspend", {})
        self.ask("POST", resumed + ":resume", {})
        self.ask("PUT", self.key("scoped") + "/scopes", {"scopes": ["files:read"]})
        change = {"name": "renamed", "owner": "cy", "metadata": {"a": "b"}, "allowedIps": ["::1"]}
        self.ask("PATCH", self.key("changed"), change)
        self.key("rotated")
        self.rotate("rotated", "0s")
        self.rotate("rotated", "7d")
        self.key("of one who left", owner="left@example.com")
        self.ask("POST", f"{self.home}/keys:revoke", {"owner": "left@example.com"})
        self.key("found")
        self.ask("POST", "/v1/tokens:revoke", {"tokens": [self.tokens["found"]]})

    def write_bulk(self):
        """Fills a tile, and changes some of the keys in any order."""
        tokens = [f"imported-token-{self.workspace}-{number:06}" for number in range(BULK_KEYS)]
        items = [
            {
                "digest": "sha256:" + hashlib.sha256(token.encode()).hexdigest(),
                "name": token[-6:],
                "environment": "live",
                "scopes": self.random.sample(SCOPES, self.random.randint(1, len(SCOPES))),
            }
            for token in tokens
        ]
        ids = []
        for first in range(0, BULK_KEYS, 1000):
            body = {"items": items[first : first + 1000]}
            ids += [
                key["id"] for key in self.ask("POST", f"{self.home}/keys:import", body)["items"]
            ]
        self.ids["imported"], self.tokens["imported"] = ids[0], tokens[0]
        for key in self.random.sample(ids[1:], RANDOM_CHANGES):
            method, action, body = self.random.choice(
                [
                    ("POST", ":revoke", {}),
                    ("POST", ":suspend", {}),
                    ("POST", ":rotate", {"grace": "1h"}),
                    ("PUT", "/scopes", {"scopes": self.random.sample(SCOPES, 2)}),
                    ("PATCH", "", {"metadata": {"number": self.random.getrandbits(40)}}),
                ]
            )
            self.ask(method, f"/v1/keys/{key}{action}", body)

    def write_limits(self):
        month = {"limit": 1000, "window": "month", "timeZone": "Europe/Madrid"}
        account = {"name": "Globex", "environment": "live", "quota": month}
        self.ids["account"] = self.ask("POST", f"{self.home}/accounts", account)["id"]
        member = self.key("member", account=self.ids["account"])
        self.ask("POST", member + ":charge", {"cost": 850, "reason": "job 7"})
        prepaid = self.key("prepaid", quota={"limit": 0, "window": None})
        self.ask("POST", prepaid + ":credit", {"units": 900, "reason": "order 118"})
        debt = self.key("debt", quota={"limit": 10, "window": "month"})
        self.ask("POST", debt + ":charge", {"cost": 25})
        self.key("widget", allowedOrigins=["https://app.example.com"])
        later = rfc3339(self.ledger.now() + 100 * DAY)
        self.ask("PATCH", self.key("delayed"), {"resource": AGENT, "notBefore": later})
        portal = {"origins": ["https://app.example.com"], "texts": {"es": {"title": "Acceso"}}}
        self.ask("PATCH", self.home, {"portal": portal, "maxKeyLifetime": "365d"})
        self.paths.append(f"{self.home}/accounts?limit=100")

    def write_leaks(self):
        retired = self.key("retired")
        self.rotate("retired", "7d")
        self.ask("POST", retired + ":retire", {})
        self.key("leaked")
        report = {"items": [{"token": self.tokens["leaked"], "place": "https://example.com/a"}]}
        self.ask("POST", "/v1/leaks", report)

    def write_customers(self):
        plan = {"slug": "pro", "quota": {"limit": 1000, "window": "month"}}
        self.ask("POST", f"{self.home}/plans", plan)
        account = {"name": "Initech", "environment": "live", "owner": "initech", "plan": "pro"}
        account["billingAnchor"] = "2026-03-27"
        self.ids["customer"] = self.ask("POST", f"{self.home}/accounts", account)["id"]
        self.key("of a suspended customer", account=self.ids["customer"])
        self.ask("POST", f"/v1/keys/{self.ids['customer']}:suspend", {})
        self.key("planned", plan="pro")
        yearly = self.key("yearly", quota={"limit": 1000, "window": "year"})
        self.ask("POST", yearly + ":charge", {"cost": 40})
        self.ask("POST", yearly + ":refund", {"cost": 15})
        self.key("app", allowedOrigins=["tauri://localhost"])
        token = self.tokens["rehashed"] = f"token-of-another-system-{self.workspace}"
        item = {"name": "rehashed", "environment": "live", "scopes": ["leads:read"]}
        item["hash"] = "sha512:" + hashlib.sha512(token.encode()).hexdigest()
        imported = self.ask("POST", f"{self.home}/keys:import", {"items": [item]})
        self.ids["rehashed"] = imported["items"][0]["id"]
        self.paths.append(f"{self.home}/plans?limit=100")

    def write_administration(self):
        portal = {"brand": {"color": "#5b3df5"}, "maxGrace": "1d"}
        self.ask("PATCH", self.home, DERIVING | {"portal": portal, "suspendUnusedAfter": "90d"})
        group = {"name": self.workspace, "workspaces": [self.workspace]}
        self.ask("POST", "/v1/edge-groups", group)
        review = {"name": "First quarter", "workspace": self.workspace, "dueAt": "+30d"}
        review = self.ask("POST", "/v1/reviews", review)
        self.paths += ["/v1/edge-groups", f"/v1/reviews/{review['id']}"]

    def write_erasure(self):
        self.key("erased", owner=ERASED, metadata={"name": "Erika"})
        self.ask("POST", "/v1/erasures", {"owner": ERASED, "keys": "revoke", "reason": "asked"})

        def is_finished():
            return all(one["finished"] for one in self.ask("GET", "/v1/erasures")["items"])

        eventually(is_finished, 30, "the end of the erasure")
        self.paths.append("/v1/erasures")

    def check_all(self):
        for token in self.tokens.values():
            for question in QUESTIONS:
                self.ledger.verdict(token, question)

    def all_paths(self):
        """Reads whose answers don't change by being asked for."""
        size = self.ledger.size()
        paths = [
            *self.paths,
            self.home,
            f"{self.home}/keys?limit=1000",
            f"{self.home}/keys?limit=1000&status=revoked",
            f"{self.home}/keys?limit=1000&owner=cy",
            f"/v1/access?limit=1000&workspace={self.workspace}&scope=files:read",
            "/v1/ledger/key",
            f"/v1/ledger/proofs/inclusion?seq=7&size={BUNDLE}",
            f"/v1/ledger/proofs/consistency?from=7&to={BUNDLE}",
            "/tile/0/000",
            "/tile/entries/000",
            f"/v1/keys/{self.ids['changed']}?asOf={size // 2}",
        ]
        for key in self.ids.values():
            paths += [f"/v1/keys/{key}", f"/v1/keys/{key}/events?limit=1000&uses=true"]
            paths.append(f"/v1/keys/{key}/usage?bucket=1d&since=-9d")
        return paths


class Answers:
    """What a running program says about a history."""

    def __init__(self, ledger, history):
        self.verdicts = {
            (name, number): ledger.verdict(token, question)
            for name, token in history.tokens.items()
            for number, question in enumerate(QUESTIONS)
        }
        self.tokens = dict(history.tokens)
        ledger.restart()  # which puts those checks into the ledger
        # So that a crash leaves something in the write-ahead log alone.
        history.ask("POST", history.key(f"last before {ledger.size()}") + ":revoke", {})
        self.reads = {path: ledger.read(path) for path in history.all_paths()}
        self.events = ledger.read("/v1/events?limit=1000")["body"]["items"]


def differences(old, new, place=""):
    """Where `new` doesn't say what `old` says. It may have more members."""
    if isinstance(old, dict) and isinstance(new, dict):
        for name, value in old.items():
            if name in new:
                yield from differences(value, new[name], f"{place}.{name}")
            else:
                yield f"{place}.{name} is missing"
    elif place.endswith(".notErased"):  # a later program declares more
        shared = min(len(old), len(new))
        yield from differences(old[:shared], new[:shared], place + "[:]")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, pair in enumerate(zip(old, new, strict=True)):
            yield from differences(*pair, f"{place}[{index}]")
    elif old != new or type(old) is not type(new):
        yield f"{place}: {str(old)[:300]} became {str(new)[:300]}"


def seconds_to_quiet_morning():
    """To the 10th of next month, so that no day or month ends unless a test moves the clock."""
    next_month = datetime.datetime.now(datetime.UTC).replace(day=1) + datetime.timedelta(days=32)
    return int(next_month.replace(day=10, hour=6, minute=0).timestamp() - time.time())


class ReleasedLedger:
    """`release` has written a ledger of `format`. Each test works on a copy."""

    release = format = None

    @classmethod
    def setUpClass(cls):
        old = cls.old = Ledger(cls.release.held_to(cls.format), seconds_to_quiet_morning())
        cls.addClassCleanup(old.close)
        cls.kept = old.directory
        cls.history = History(old, cls.format, "acme")
        old.init()
        old.start()
        cls.history.write()
        cls.history.write_bulk()
        cls.history.check_all()
        old.stop()
        old.run("audit", "rotate-key", "--data", old.data)
        cls.let_days_pass()

        cls.before_crash = Answers(old, cls.history)
        old.kill()
        shutil.copytree(old.data, cls.kept / "crashed")
        old.start()
        cls.answers = Answers(old, cls.history)
        cls.key = old.root.get("/v1/ledger/key").body.decode().split()[0]
        (cls.kept / "receipt").write_bytes(old.root.get("/v1/ledger/receipts/1").body)
        old.run("backup", "--to", cls.kept / "backup")
        old.stop()

    @classmethod
    def let_days_pass(cls):
        """Makes the export, and starts the stopped server."""
        cls.export(cls.old, cls.kept / "export")
        cls.old.move_clock(DAY)
        cls.old.start()

    @staticmethod
    def export(ledger, to, *more):
        ledger.run("audit", "export", "--data", ledger.data, "--format", "tiles", "--to", to, *more)

    def ledger(self, copy_of=None, program=TODAY):
        ledger = Ledger(program, self.old.ahead, self.old.root_token)
        self.addCleanup(ledger.close)
        ledger.arguments = list(self.old.arguments)
        if copy_of:
            shutil.copytree(copy_of, ledger.data)
        return ledger

    def assert_says_the_same(self, old, new):
        found = list(differences(old, new))
        if found:
            self.fail(f"{len(found)} differences with seed {SEED}:\n" + "\n".join(found[:20]))

    def assert_reads(self, ledger, answers):
        self.assert_says_the_same(
            answers.reads, {path: ledger.read(path) for path in answers.reads}
        )
        events = ledger.read("/v1/events?limit=1000")["body"]["items"]
        self.assert_says_the_same(answers.events, events[: len(answers.events)])
        if ledger.program == TODAY:
            self.assert_ranks(ledger, answers)

    def assert_ranks(self, ledger, answers):
        """The usage index, which older releases lack, agrees with what that one counted."""
        rows = ledger.read(f"{self.history.home}/usage?by=key&since=-9d&limit=1000")["body"][
            "items"
        ]
        ranked = {row["keyId"]: (row["allowed"] + row["denied"], row["cost"]) for row in rows}
        self.assertIn(self.history.ids["plain"], ranked)
        for key in ranked.keys() & set(self.history.ids.values()):
            if old := answers.reads.get(f"/v1/keys/{key}/usage?bucket=1d&since=-9d"):
                self.assertEqual(ranked[key], (old["body"]["total"], old["body"]["cost"]))

    def assert_answers(self, ledger, answers):
        self.assert_reads(ledger, answers)
        verdicts = {
            (name, number): ledger.verdict(answers.tokens[name], QUESTIONS[number])
            for name, number in answers.verdicts
        }
        self.assert_says_the_same(answers.verdicts, verdicts)

    def assert_verifies(self, ledger, checkpoint):
        """All events and derived rows, and that the ledger has only grown since the checkpoint."""
        ledger.run(
            "audit", "verify", "--data", ledger.data, "--derived", "--checkpoint", checkpoint
        )

    def test_the_history_has_every_verdict(self):
        expected = {
            *("valid", "revoked", "suspended", "pending", "expired", "wrong_environment"),
            *("ip_not_allowed", "wrong_resource", "insufficient_scope", "quota_exceeded"),
        }
        self.assertLessEqual(expected, {one["code"] for one in self.answers.verdicts.values()})

    def test_after_a_stop_it_gives_the_same_answers_and_takes_every_new_feature(self):
        ledger = self.ledger(self.old.data)
        self.assert_verifies(ledger, self.kept / "export" / "checkpoint")
        self.assert_answers(ledger.start(), self.answers)
        History(ledger, 4, "later").write()
        ledger.ask("POST", f"/v1/keys/{self.history.ids['plain']}:revoke", {})
        ledger.restart()
        self.assertEqual(ledger.verdict(self.history.tokens["plain"], {})["code"], "revoked")
        ledger.stop()
        self.assert_verifies(ledger, self.old.data / "checkpoint")

    def test_after_a_crash_it_gives_the_same_answers(self):
        ledger = self.ledger(self.kept / "crashed")
        self.assert_answers(ledger.start(), self.before_crash)
        ledger.stop()
        self.assert_verifies(ledger, self.kept / "crashed" / "checkpoint")

    def test_tables_made_anew_from_its_events_give_the_same_answers(self):
        ledger = self.ledger(self.old.data)
        ledger.arguments.append("--rebuild")
        self.assert_answers(ledger.start(), self.answers)

    def test_its_backup_is_restored(self):
        ledger = self.ledger()
        source = ("--from", self.kept / "backup", "--log-key", self.old.data / "log.key")
        ledger.run("restore", *source, "--data", ledger.data)
        self.assert_answers(ledger.start(), self.answers)
        ledger.stop()
        self.assert_verifies(ledger, self.kept / "backup" / "checkpoint")

    def test_its_export_is_verified_and_extended(self):
        ledger = self.ledger(self.old.data)
        ledger.run("audit", "verify", "--file", self.kept / "export")
        extended = ledger.directory / "extended"
        self.export(ledger, extended, "--archive", self.kept / "export")
        ledger.run("audit", "verify", "--file", extended, "--key", self.key)

    def test_its_receipt_is_verified(self):
        self.ledger().run("audit", "verify", "--file", self.kept / "receipt", "--key", self.key)

    def test_its_events_are_exported_as_before(self):
        def exported(program):
            ledger = self.ledger(self.old.data, program)
            lines = ledger.run("audit", "export", "--data", ledger.data).splitlines()
            return [json.loads(line) for line in lines]

        self.assert_says_the_same(exported(self.release), exported(TODAY))

    def test_the_released_program_goes_on_after_todays_without_newer_features(self):
        # Only format 2 comes without a feature that needs it.
        program = TODAY.held_to(1) if self.format == 1 else TODAY
        ledger = self.ledger(self.old.data, program).start()
        later = History(ledger, self.format, "later")
        later.write()
        later.check_all()
        if self.format >= 3:
            later.write_erasure()
        today = Answers(ledger, later)
        ledger.stop()

        ledger.program = self.old.program
        self.assert_verifies(ledger, self.old.data / "checkpoint")
        ledger.start()
        # The other way round, since today's answers may have more members.
        self.assert_says_the_same({path: ledger.read(path) for path in today.reads}, today.reads)
        verdicts = {
            (name, number): ledger.verdict(today.tokens[name], QUESTIONS[number])
            for name, number in today.verdicts
        }
        self.assert_says_the_same(verdicts, today.verdicts)


class ReleasedLedgerOfFormat3(ReleasedLedger):
    """It also has a webhook, sessions, an erasure, and checks that are left only in an archive."""

    @classmethod
    def let_days_pass(cls):
        old, history = cls.old, cls.history
        cls.receiver = cls.enterClassContext(Receiver())
        old.arguments += ALLOW_LOOPBACK
        old.start()
        cls.write_removal()
        cls.write_webhook()
        history.write_erasure()
        signed_in = old.root.post("/v1/sessions", {"person": "Ana"})
        cls.session_token = signed_in.header("Set-Cookie").split(";")[0].partition("=")[2]
        portal = {"owner": "cy", "expiresIn": "1h"}
        cls.portal_token = old.ask("POST", f"{history.home}/portal-sessions", portal)["token"]
        history.paths += [RETENTION, f"{history.home}/usage?bucket=1d&since=-9d"]

    @classmethod
    def write_removal(cls):
        old = cls.old
        filler = History(old, 1, "filler")
        filler.write_workspace()
        filler.write_bulk()  # the checks are now in whole bundles
        old.ask("PUT", RETENTION, {"details": "1d", "archive": "required"})
        cls.wait_for_summary()
        old.move_clock(DAY)
        cls.wait_for_summary()
        old.stop()
        cls.export(old, cls.kept / "export")
        old.start()
        size = int((cls.kept / "export" / "checkpoint").read_text().splitlines()[1])
        old.ask("POST", "/v1/ledger/archive:confirm", {"until": size, "label": "cellar"})
        old.move_clock(DAY)
        cls.wait_for_summary()
        old.move_clock(2 * HOUR)  # nothing is removed for an hour after a summary
        eventually(lambda: old.ask("GET", RETENTION)["removed"]["details"], 30, "a removal")
        # Or more might be removed while answers are compared.
        old.ask("PUT", RETENTION, {"details": "90d"})

    @classmethod
    def wait_for_summary(cls):
        def is_of_today():
            summary = cls.old.ask("GET", RETENTION)["summary"]
            return summary and summary["time"][:10] == rfc3339(cls.old.now())[:10]

        eventually(is_of_today, 30, "the day's summary")

    @classmethod
    def write_webhook(cls):
        body = {"url": cls.receiver.url, "workspace": "acme", "types": ["api_key.suspended"]}
        cls.webhook = cls.old.ask("POST", "/v1/webhooks", body)
        cls.old.ask("POST", cls.history.key("noticed") + ":suspend", {})
        cls.notice_about(cls.history.ids["noticed"])

    @classmethod
    def notice_about(cls, key):
        def found():
            return [one for one in cls.receiver.accepted() if one.json["data"]["keyId"] == key]

        return eventually(found, 30, "a notice")[0]

    def test_its_webhook_goes_on_with_the_same_secret(self):
        ledger = self.ledger(self.old.data).start()
        key = self.history.ids["plain"]
        ledger.ask("POST", f"/v1/keys/{key}:suspend", {})
        self.assertTrue(self.notice_about(key).is_signed_with(self.webhook["secret"]))

    def test_a_person_is_erased_from_all_its_records_and_from_its_backup(self):
        ledger = self.ledger(self.old.data, self.release).start()
        traces = Traces(ledger, ledger.root, "acme", self.receiver.url)
        backup, erasures = ledger.directory / "backup", ledger.directory / "erasures"
        ledger.run("backup", "--to", backup)
        ledger.stop()
        ledger.program = TODAY
        finished(ledger.start().root, ledger.ask("POST", "/v1/erasures", traces.erasure)["seq"])
        erasures.write_bytes(ledger.root.get("/v1/erasures?format=list").body)
        restored = self.ledger()
        source = ("--from", backup, "--log-key", ledger.data / "log.key", "--erasures", erasures)
        restored.run("restore", *source, "--data", restored.data)
        finished(restored.start().root, restored.ask("GET", "/v1/erasures")["items"][-1]["seq"])
        for one in (ledger, restored):
            one.stop()
            self.assertEqual(files_with(one.data, traces.words), [])
            self.assert_verifies(one, self.old.data / "checkpoint")

    def test_its_sessions_go_on(self):
        def shown(program):
            ledger = self.ledger(self.old.data, program).start()
            headers = CONSOLE | {"Cookie": f"keyledger-{ledger.port}={self.session_token}"}
            return [
                ledger.ask("GET", "/v1/session", token=None, headers=headers),
                ledger.ask("GET", "/portal/acme/v1/workspaces/acme/keys", token=self.portal_token),
            ]

        self.assert_says_the_same(shown(self.release), shown(TODAY))

    def test_its_archive_has_the_checks_that_were_removed(self):
        def checks(program):
            lines = self.ledger(program=program).run(
                "audit", "export", "--archive", self.kept / "export"
            )
            return [one for one in map(json.loads, lines.splitlines()) if one["type"] == "KeysUsed"]

        archived = checks(self.release)
        self.assertNotIn(archived[0]["seq"], [event["seq"] for event in self.answers.events])
        self.assert_says_the_same(archived, checks(TODAY))


class NoWayBack(unittest.TestCase):
    def test_a_released_program_refuses_a_ledger_of_a_newer_format_and_leaves_it_whole(self):
        ledger = Ledger(TODAY, 0)
        self.addCleanup(ledger.close)
        ledger.init()
        ledger.arguments += ALLOW_LOOPBACK
        history = History(ledger.start(), 3, "acme")
        history.write()
        self.assert_refused_below(3, ledger)

        receiver = self.enterContext(Receiver())
        webhook = ledger.start().ask("POST", "/v1/webhooks", {"url": receiver.url})
        self.assertEqual(ledger.ask("GET", "/v1/cluster")["format"], 3)
        ledger.ask("POST", f"/v1/webhooks/{webhook['id']}:rotate", {})
        # Neither a later event of format 3 nor a rebuild may lower the format again.
        ledger.ask("PUT", RETENTION, {"details": "90d"})
        self.assert_refused_below(4, ledger)
        ledger.arguments.append("--rebuild")
        self.assert_refused_below(4, ledger.start())

    def assert_refused_below(self, number, ledger):
        ledger.stop()
        arguments, ledger.arguments = ledger.arguments, []
        for older in (release for release in RELEASES if release.format < number):
            ledger.program = older
            since = ledger.log_size()
            self.assertEqual(ledger.spawn().wait(START_SECONDS), INTEGRITY)
            said = f"it has format {number}" if older.format >= 3 else "format"
            self.assertIn(said, ledger.log_tail(since))
        ledger.program, ledger.arguments = TODAY, arguments
        ledger.run("audit", "verify", "--data", ledger.data, "--derived")


for release in RELEASES:
    # Earlier releases cover formats 1 to 3, so a short run doesn't repeat them for later ones.
    lowest = 1 if LONG or release.format < 4 else release.format
    for number in range(lowest, release.format + 1):
        base = ReleasedLedgerOfFormat3 if number >= 3 else ReleasedLedger
        name = f"Format{number}Of_{release.commit}"
        add_case(globals(), (base, unittest.TestCase), name, release=release, format=number)

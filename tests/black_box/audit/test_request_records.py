"""What a token did, and from where: filters, reports, the SIEM feed, erasure and retention."""

import json
from collections import Counter

from harness.cases import made_up_token
from harness.derived import DERIVING, ask_for_token, derive
from harness.moved_clock import HOUR
from harness.old_ledger import OldLedgerCase
from harness.program import eventually
from harness.terminal import TerminalCase
from identity.sign_on_cases import SignOnCase
from retention.erased_data import finished
from reviews.review_steps import ReviewSteps
from storage.backups import NOT_AUTHORISED, USAGE

from audit.auditor import run_script
from audit.test_siem import SiemCase


class Records(SiemCase):
    arguments = ("--usage-detail", "each")

    def refuse(self, token, source):
        """Makes a request that is refused, and returns its record."""
        answer = self.server.client(token, source=source).get("/v1/webhooks")
        self.assertIn(answer.status, (401, 403))
        self.wait_until_recorded()
        return self.events(f"refused=true&address={source}")[0]

    def report(self, *arguments):
        return self.one("audit", "report", *arguments, "-o", "json")

    def test_requests_are_found_by_caller_address_and_outcome(self):
        key = self.admin(["workspaces:read"])
        self.expect(self.server.client(key.token, source="127.0.1.1").get("/v1/workspaces"))
        refusal = self.refuse(key.token, "127.0.1.2")

        def found(*flags):
            items = self.report("requests", *flags)["items"]
            return sorted((item["actor"]["address"], item["status"]) for item in items)

        both = [("127.0.1.1", 200), ("127.0.1.2", 403)]
        self.assertEqual(found("--actor", key.id), both)
        self.assertEqual(found("--address", "127.0.1.0/24"), both)
        self.assertEqual(found("--actor", key.id, "--refused"), both[1:])
        self.assertEqual(found("--actor", key.id, "--until", key.document["createdAt"]), [])
        self.assertEqual(
            self.many("events", "list", "--refused", "--address", "127.0.1.0/24"), [refusal]
        )
        served = self.expect(self.root.get("/v1/reports/requests?address=127.0.1.2&refused=true"))
        self.assertEqual([item["seq"] for item in served["items"]], [refusal["seq"]])
        self.assertNotIn("remark", served["report"])
        self.assertIn("too low for the last hour", served["report"]["counts"])
        self.assertNotIn("127.0.1.", json.dumps(self.events("type=HistoryRead&limit=1000")))
        for path in ("events", "reports/requests"):
            self.problem(self.root.get(f"/v1/{path}?address=nowhere"), 400)
        self.cli("audit", "report", "inventory", "--refused", status=USAGE)

    def test_a_denial_at_me_is_a_request_only_for_an_admin_key(self):
        customer, admin = self.key(self.home), self.admin(["keys:read"])
        for key in (customer, admin):
            self.act(key.id, "revoke")
        for token in (made_up_token(), customer.token, admin.token):
            self.problem(self.server.client(token, source="127.0.9.1").get("/v1/me"), 401)
        self.wait_until_recorded()
        (event,) = self.events("refused=true&address=127.0.9.1")
        self.assertEqual((event["actor"]["id"], event["data"]["cause"]), (admin.id, "revoked"))

    def test_a_bound_administrator_sees_no_requests(self):
        self.refuse(made_up_token(), "127.0.2.1")
        for slug in (self.home, "system"):
            key = self.admin(["events:read"], resource={"kind": "workspace", "id": slug})
            self.assertEqual(self.events("type=RequestAnswered", self.server.client(key.token)), [])
            self.cli("audit", "report", "requests", token=key.token, status=NOT_AUTHORISED)

    def test_the_token_of_a_removed_edge_group_is_unknown(self):
        body = {"name": "gone", "workspaces": [self.home]}
        group = self.expect(self.root.post("/v1/edge-groups", body), 201)
        self.root.delete(f"/v1/edge-groups/{group['id']}")
        self.expect(
            self.server.client(group["token"], source="127.0.6.1").get("/v1/edge/feed"), 401
        )
        self.wait_until_recorded()
        (event,) = self.events("address=127.0.6.1")
        self.assertEqual(event["data"]["credential"], "unknown")

    def test_a_siem_gets_refusals_as_warnings(self):
        key = self.admin(["keys:read"])
        unknown = self.refuse(made_up_token(), "127.0.3.1")
        weak = self.refuse(key.token, "127.0.3.2")
        self.assertEqual(unknown["actor"]["kind"], "anonymous")
        records = {record["seq"]: record for record in self.forwarded("--personal")}
        for event, kind, user in ((unknown, 3002, "anonymous"), (weak, 6003, key.id)):
            record = records[event["seq"]]
            document = record["document"]
            self.assertEqual((record["severityNumber"], document["class_uid"]), (13, kind))
            self.assertEqual(document["status_code"], event["data"]["cause"])
            self.assertEqual(document["src_endpoint"], {"ip": event["actor"]["address"]})
            self.assertIn(user, document["actor"]["user"].values())
        self.assertNotIn("127.0.3.", json.dumps(self.forwarded()))
        (cloud,) = self.events("format=cloudevents&address=127.0.3.1")
        self.assertEqual(cloud["authtype"], "unauthenticated")

    def test_a_watch_and_a_follower_leave_no_record_for_each_reading(self):
        key, state = self.admin(["events:read"]), self.server.directory / "watch"
        for _ in range(4):
            self.cli("audit", "watch", "--once", "--state", state, token=key.token)
            self.forwarded(token=key.token)
        records = self.events(f"type=RequestAnswered&actor={key.id}")
        # A new hour writes the count, and begins a new record.
        routes = Counter(event["data"]["route"] for event in records)
        self.assertLessEqual(max(routes.values()), 3, routes)

    def test_checks_show_their_token_and_address(self):
        key = self.key(self.workspace(**DERIVING))
        newer = key._replace(token=self.act(key.id, "rotate", {"grace": "1h"})["token"])
        for number, token in enumerate((key.token, newer.token, derive(self.anonymous, newer))):
            self.assertEqual(self.code(token, ip=f"192.0.2.{number}"), "valid")
        self.wait_until_recorded()
        (document,) = self.events("address=192.0.2.2&format=ocsf")
        self.assertEqual(document["src_endpoint"], {"ip": "192.0.2.2"})
        self.assertEqual([one["data"]["derived"] for one in document["resources"]], [True])
        report = self.cli("audit", "report", "key", key.id, "-o", "csv").stdout
        for number, token in enumerate(("older token 1", "token 2", "derived from token 2")):
            self.assertIn(f"; {token} at 192.0.2.{number}: valid 1", report)

    def test_an_erasure_takes_the_addresses_of_an_owners_requests(self):
        admin, other = (self.admin(["keys:read"], owner=owner) for owner in ("ada", "bob"))
        self.refuse(other.token, "127.0.4.9")
        for _ in range(3):  # the repeats are recorded later
            self.refuse(admin.token, "127.0.4.1")
        key = self.key(self.home, owner="ada")
        ask_for_token(self.server.client(source="127.0.4.2"), key, client_id=other.id)
        self.wait_until_recorded()
        self.refuse(made_up_token(), "127.0.4.3")
        erasure = {"owner": "ada", "keys": "revoke", "mentions": ["127.0.4.3"]}
        answer = self.root.post("/v1/erasures", erasure)
        self.assertIn(answer.status, (200, 202))
        self.restart()
        finished(self.root, answer.json["seq"])
        left = self.events("address=127.0.4.0/24&refused=true")
        self.assertEqual([event["actor"]["address"] for event in left], ["127.0.4.9"])
        kept = self.events(f"actor={admin.id}&refused=true")
        self.assertEqual(sum(event["data"]["count"] for event in kept), 3)


class OneFlush(TerminalCase):
    """Checks are recorded late, so they share an event that follows the changes."""

    arguments = ("--usage-detail", "each", "--usage-flush-interval", "10s")

    def test_tokens_keep_their_numbers_and_are_older_only_once_replaced(self):
        key = self.key(self.workspace())
        rotate = ("keys", "rotate", key.id, "--grace", "1h", "-o", "json")
        self.code(key.token, ip="192.0.2.0")
        second = self.one(*rotate)["token"]
        self.code(key.token, ip="192.0.2.1")
        third = self.one(*rotate)["token"]
        self.expect(self.root.post("/v1/tokens:revoke", {"tokens": [key.token]}))
        self.code(second, ip="192.0.2.2")
        self.code(third, ip="192.0.2.3")
        self.restart()
        report = self.cli("audit", "report", "key", key.id, "-o", "csv").stdout
        for number, token in enumerate(("token 1", "older token 1", "older token 2", "token 3")):
            self.assertIn(f"; {token} at 192.0.2.{number}: valid 1", report)
        self.assertIn("; keeps token 3", report)

    def test_the_table_of_a_network_names_its_keys(self):
        home = self.workspace(**DERIVING)
        keys = {f"127.0.5.{number}": self.key(home) for number in (1, 2)}
        for address, key in keys.items():
            self.code(key.token, ip=address)
            ask_for_token(self.server.client(source=address), key, client_id="another")
        self.restart()
        table = self.cli("events", "list", "--address", "127.0.5.0/24", "-o", "table").stdout
        for address, key in keys.items():
            self.assertIn(f"; {key.id} at {address}: valid 1", table)
            self.assertIn(f" key/{key.id} ", table)


class Waiting(SignOnCase):
    arguments = (*SignOnCase.arguments, "--usage-flush-interval", "10s")

    def test_records_that_wait_during_an_erasure_lose_only_its_subjects_addresses(self):
        session = self.provider.session(self.server.client(source="127.0.8.1"))
        (person,) = self.expect(self.root.get("/v1/people"))["items"]
        own, other = (self.admin(["keys:read"], owner=name) for name in (person["owner"], "bob"))
        for number, token in enumerate((session, own.token, other.token), 2):
            self.expect(self.server.client(token, source=f"127.0.8.{number}").get("/v1/people"))
        erasure = {"owner": person["owner"], "keys": "revoke"}
        answer = self.root.post("/v1/erasures", erasure)
        self.assertIn(answer.status, (200, 202))
        self.restart()
        finished(self.root, answer.json["seq"])
        left = self.expect(self.root.get("/v1/events?address=127.0.8.0/24"))["items"]
        self.assertEqual({event["actor"]["address"] for event in left}, {"127.0.8.4"})


class Missing(OldLedgerCase, TerminalCase):
    recording = "audit"

    def report(self, query=""):
        return self.expect(self.root.get(f"/v1/reports/requests?refused=true{query}"))

    def test_the_report_names_periods_that_are_unrecorded_or_removed(self):
        offline = self.one("audit", "report", "requests", *self.recorded_export())
        self.assertIn("of this period are unknown", offline["report"]["remark"])
        self.problem(self.server.client(made_up_token()).get("/v1/webhooks"), 401)
        self.wait_until_recorded()
        head = self.report()["report"]
        self.assertIn(f"before {head['recordedSince']} are unknown", head["remark"])
        self.assertNotIn("remark", self.report(f"&since={head['recordedSince']}")["report"])
        searched = self.root.get("/v1/events?type=RequestAnswered")
        self.assertEqual(searched.header("X-Ledger-Requests-Since"), head["recordedSince"])

        ReviewSteps.import_keys(self, self.workspace(), 300)  # only whole bundles are removed
        self.expect(self.root.put("/v1/ledger/retention", {"details": "9d", "reads": "1d"}))
        self.server.stop()
        archive, export = (self.server.directory / name for name in ("archive", "whole"))
        command = ("audit", "export", "--data", self.server.data, "--format", "tiles")
        self.cli(*command, "--to", archive)
        self.clock.move(47 * HOUR)  # a longer jump would pause removals
        self.server.start()
        self.connect()
        eventually(lambda: not self.report()["items"], 20, "the removal")
        self.assertIn("retention rule", self.report()["report"]["remark"])

        (key,) = head["checkpoint"]["signedBy"]
        self.server.stop()
        self.cli("audit", "verify", "--data", self.server.data, "--key", key)
        self.cli(*command, "--archive", archive, "--to", export)
        self.server.start()
        self.cli("audit", "verify", "--file", export, "--key", key)
        result = run_script("--key", key, export)
        self.assertEqual(result.returncode, 0, result.stderr)

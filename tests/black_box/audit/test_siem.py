"""OCSF and CloudEvents from a running server, `events forward`, and trace IDs."""

import itertools
import json
import secrets
import signal
import threading
import time

from harness.cases import seconds_of
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.forwarding import (
    GAP,
    TRACE,
    TRACEPARENT,
    WAIT_ONE_SECOND,
    Follower,
    forwarder_of,
    records_in,
    reply,
)
from harness.program import Server, eventually, free_port
from harness.terminal import TerminalCase
from storage.backups import CONFLICT, ERROR, NOT_AUTHORISED, USAGE, BackupCase

TRACED = {"traceparent": TRACEPARENT}


class SiemCase(TerminalCase):
    def setUp(self):
        self.home = self.workspace()
        self.first = self.change()

    def change(self, headers=()):
        """Makes an event, and returns its number."""
        body = {"name": secrets.token_hex(4)}
        answer = self.root.patch(f"/v1/workspaces/{self.home}", body, headers=headers)
        self.expect(answer)
        return answer.seq

    def events(self, query, client=None):
        return self.expect((client or self.root).get(f"/v1/events?{query}"))["items"]

    def forwarder(self, *arguments, token=None):
        return forwarder_of(self, self.server, "--from", self.first, *arguments, token=token)

    def forwarded(self, *arguments, token=None):
        forwarder, collector = self.forwarder(*arguments, token=token)
        forwarder.start().passes(self.change()).stop()
        return collector.records()

    def check_twice(self, *keys):
        """Records an allowed and a denied check of each key, usually all in one event."""
        for key in keys:
            self.assertEqual(self.code(key.token), "valid")
            self.assertEqual(self.code(key.token, scopes=["a:b"]), "insufficient_scope")
        for key in keys:
            self.used(key.id, {"valid": 1, "insufficient_scope": 1})


class Contents(SiemCase, BackupCase):
    arguments = ("--usage-detail", "each")  # records the addresses of checks

    def test_pages_streams_and_the_command_equal_the_offline_export(self):
        self.check_twice(self.key(self.home, owner="ann"))
        count = self.change() + 1
        self.take(self.place("backup"))
        data = self.place("data")
        self.restore(self.place("backup"), data, "--log-key", self.log_key)
        for form in ("ocsf", "cloudevents"):
            offline = self.many("audit", "export", "--data", data, "--format", form)[:count]
            query = f"format={form}&limit={count}"
            self.assertEqual(self.events(query), offline)
            self.assertEqual(self.many("events", "list", "-o", form, "--limit", count), offline)
            for accept in ("application/x-ndjson", "text/event-stream"):
                body = self.root.get(f"/v1/events?{query}", headers={"Accept": accept}).body
                lines = [line.removeprefix(b"data: ") for line in body.splitlines()]
                self.assertEqual([json.loads(line) for line in lines if b"{" in line], offline)
        self.problem(self.root.get("/v1/events?format=cef"), 400)

    def test_a_record_has_the_time_name_document_and_trace_of_its_event(self):
        seq = self.change(TRACED)
        records = {record["seq"]: record for record in self.forwarded("--personal")}
        (document,) = self.events(f"format=ocsf&from={seq}&limit=1")
        record, event = records[seq], document["unmapped"]
        self.assertEqual(record["document"], document)
        self.assertEqual(record["eventName"], "keyledger.WorkspaceChanged")
        self.assertEqual(record["timeUnixNano"], f"{round(seconds_of(event['time']) * 1000)}000000")
        self.assertEqual(record["attributes"]["log.record.uid"], {"stringValue": event["id"]})
        self.assertEqual(record["attributes"]["keyledger.workspace"], {"stringValue": self.home})
        self.assertEqual(record["traceId"], TRACE)
        self.assertNotIn("traceId", records[self.first])

    def test_only_a_valid_traceparent_of_a_change_becomes_the_request_id(self):
        def recorded(headers):
            return self.events(f"from={self.change(headers)}&limit=1")[0]["requestId"]

        self.assertEqual(recorded({"Traceparent": f"01{TRACEPARENT[2:]}-later"}), TRACE)
        self.assertEqual(recorded(TRACED | {"X-Request-Id": "mine"}), "mine")
        for invalid in (
            TRACEPARENT.upper(),
            TRACEPARENT[:-1],
            TRACEPARENT + "-later",
            "ff" + TRACEPARENT[2:],
            TRACEPARENT.replace(TRACE, "0" * 32),
            TRACEPARENT.replace("a1-", "00-"),
        ):
            self.assertEqual(len(recorded({"traceparent": invalid})), 15, invalid)
        read = self.root.get("/v1/workspaces", headers=TRACED)
        self.assertNotEqual(read.header("X-Request-Id"), TRACE)

    def test_personal_values_are_sent_only_on_request(self):
        origin, resource = "https://ann.example", {"kind": "user", "id": "ann.id"}
        key = self.key(
            self.home,
            name="ann.name",
            owner="ann.owner",
            metadata={"mail": "ann.mail"},
            allowedIps=["192.0.2.7"],
            allowedOrigins=[origin],
            resource=resource,
        )
        self.verify(key.token, ip="198.51.100.9", resource=resource, durable=True)
        self.wait_until_recorded()
        patch = {"owner": "bob.owner", "allowedIps": ["192.0.2.8"]}
        self.expect(self.root.patch(f"/v1/keys/{key.id}", patch))
        self.act(key.id, "revoke", {"reason": "ann.reason"})
        full, redacted = json.dumps(self.forwarded("--personal")), json.dumps(self.forwarded())
        for form in ("ndjson", "cloudevents"):
            redacted += self.cli(
                "events", "list", "--key", key.id, "--no-personal", "-o", form
            ).stdout
        names = ("ann.name", "ann.owner", "ann.mail", "ann.id", "ann.reason", "bob.owner")
        for value in (*names, origin, "192.0.2.7", "192.0.2.8", "198.51.100.9", "127.0.0.1"):
            self.assertIn(value, full)
            self.assertNotIn(value, redacted)
        created = self.events(f"key={key.id}&personal=false")[0]
        self.assertEqual((created["redacted"], created["data"]["allowedIps"]), (True, None))

    def test_a_bound_key_gets_the_chosen_checks_of_its_workspace_only(self):
        own, foreign = self.key(self.home), self.key(self.workspace())
        self.check_twice(own, foreign)
        token = self.admin(["events:read"], resource={"kind": "workspace", "id": self.home}).token
        for arguments, outcomes in (
            ((), ["insufficient_scope"]),
            (("--checks", "all"), ["insufficient_scope", "valid"]),
            (("--checks", "none"), []),
        ):
            documents = [record["document"] for record in self.forwarded(*arguments, token=token)]
            rows = [row for document in documents for row in document.get("resources", [])]
            self.assertCountEqual([row["data"]["outcome"] for row in rows], outcomes)
            self.assertEqual(sum(document.get("count", 0) for document in documents), len(rows))
            self.assertNotIn(foreign.id, json.dumps(documents))

    def test_a_state_of_another_ledger_or_of_lost_events_is_refused(self):
        self.take(self.place("backup"))
        last = max(self.change() for _ in range(20))
        forwarder, collector = self.forwarder()
        forwarder.start().passes(last).stop()
        collector.answer = lambda message: 400
        state = forwarder.state.read_text()
        self.restore(self.place("backup"), self.place("data"), "--log-key", self.log_key)
        forwarder.server = self.serve(self.place("data"))
        forwarder.start().exits(CONFLICT, "another history: the server has no event")
        root = forwarder.server.client(self.server.root_token)
        for number in range(self.first, forwarder.next()):
            self.expect(root.patch(f"/v1/workspaces/{self.home}", {"name": f"{number}"}))
        forwarder.start().exits(CONFLICT, "differs")
        forwarder.server = other = Server()
        self.addCleanup(other.close)
        other.init()
        other.start()
        forwarder.start().exits(CONFLICT, "another history")
        self.assertEqual(forwarder.state.read_text(), state)


class Delivery(SiemCase):
    def test_outages_are_retried_with_the_same_batch(self):
        forwarder, collector = self.forwarder("--checks", "all")
        failures = [429, 502, reply(503, "", "Retry-After: 0"), 504, lambda stream: None]
        collector.answer = lambda message: failures.pop() if failures else 200
        forwarder.start().passes(self.first).stop("status 429; retrying")
        self.assertEqual(len({message.body for message in collector.messages()[:6]}), 1)
        self.assertEqual(collector.seqs(self.first), [self.first])

    def test_a_crash_of_the_server_loses_and_repeats_nothing(self):
        self.server.stop()
        address = f"127.0.0.1:{free_port()}"
        self.server.start(listen=address)
        self.connect()
        forwarder, collector = self.forwarder("--checks", "all")
        forwarder.start().passes(self.first)
        self.change()
        self.server.kill()
        self.server.start(listen=address)
        self.connect()
        last = self.change()
        forwarder.passes(last).stop("reconnecting")
        self.assertEqual(collector.seqs(last), list(range(self.first, last + 1)))

    def test_a_signal_ends_a_long_pause_and_keeps_the_state(self):
        forwarder, collector = self.forwarder()
        collector.answer = lambda message: reply(429, "", "Retry-After: 3000")
        forwarder.start()
        eventually(lambda: "retrying" in forwarder.log.read_text())
        forwarder.stop()
        self.assertEqual((forwarder.next(), len(collector.messages())), (self.first, 1))

    def test_a_date_in_retry_after_counts_by_the_collectors_clock(self):
        forwarder, collector = self.forwarder()
        times = []

        def answer(_):
            times.append(time.monotonic())
            return reply(503, "", WAIT_ONE_SECOND) if len(times) == 1 else 200

        collector.answer = answer
        forwarder.start().passes(self.first).stop()
        self.assertGreaterEqual(times[1] - times[0], 1)

    def test_a_partial_success_is_reported_and_not_repeated(self):
        forwarder, collector = self.forwarder("--checks", "all")
        collector.refuse(lambda record: record["seq"] == self.first, 200)
        last = self.change()
        forwarder.start().passes(last).stop(": bad; continuing")
        forwarder.start().passes(self.change()).stop()
        sent = [record["seq"] for m in collector.messages() for record in records_in(m.json)]
        self.assertEqual((sent.count(self.first), sent.count(last)), (1, 1))
        (gap,) = collector.gaps()
        self.assertEqual((gap["rejected"], gap["first"]), (1, self.first))

    def test_only_the_bad_record_of_a_refused_batch_is_left_out(self):
        _, bad, _, last = (self.change() for _ in range(4))
        others = [seq for seq in range(self.first, last + 1) if seq != bad]
        for status in (400, 413, 422, 500):
            forwarder, collector = self.forwarder("--checks", "all")
            collector.refuse(lambda record: record["seq"] == bad, status)
            forwarder.start().passes(last).stop(f"rejected event {bad}: status {status}: bad")
            self.assertEqual(collector.seqs(last), others)
            self.assertEqual(collector.gaps(), [{"rejected": 1, "first": bad, "last": bad}])

    def test_a_batch_that_is_too_large_arrives_in_parts(self):
        last = max(self.change() for _ in range(20))
        forwarder, collector = self.forwarder("--checks", "all")
        collector.answer = lambda message: 413 if len(list(records_in(message.json))) > 3 else 200
        forwarder.start().passes(last).stop()
        self.assertEqual(collector.seqs(last), list(range(self.first, last + 1)))
        self.assertEqual(collector.gaps(), [])

    def test_an_internal_error_that_ends_costs_no_event(self):
        forwarder, collector = self.forwarder()
        collector.refuse(lambda record: record["seq"] != GAP and not collector.gaps(), 500)
        forwarder.start().passes(self.first).stop()
        self.assertEqual(collector.seqs(self.first), [self.first])

    def test_one_broken_collector_of_two_costs_no_event(self):
        last = self.change()
        forwarder, collector = self.forwarder("--checks", "all")
        answers = itertools.cycle([reply(500, '{"code": 13}'), 200])
        collector.answer = lambda message: next(answers)
        forwarder.start().passes(last).stop()
        self.assertEqual(collector.seqs(last), list(range(self.first, last + 1)))
        self.assertEqual(collector.gaps(), [])

    def test_a_proxys_500_is_no_rejection(self):
        forwarder, collector = self.forwarder()
        for body in ("<html>Error</html>", '{"code": 500, "message": "Internal server error"}'):
            collector.answer = lambda message, body=body: (
                200 if next(records_in(message.json))["seq"] == GAP else reply(500, body)
            )
            forwarder.start().exits(ERROR, "status 500")
            self.assertEqual((forwarder.next(), collector.gaps()), (self.first, []))

    def test_a_collector_that_takes_only_the_reports_does_not_skip_the_ledger(self):
        key = {"name": "many", "environment": "live", "scopes": []}
        items = [key | {"digest": f"sha256:{secrets.token_hex(32)}"} for _ in range(101)]
        path = f"/v1/workspaces/{self.home}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)
        forwarder, collector = self.forwarder()
        for status in (200, 400):
            collector.refuse(lambda record: record["seq"] != GAP, status)
            forwarder.start().exits(ERROR, "in a row")
            self.assertEqual(forwarder.next(), self.first)

    def test_the_state_waits_behind_several_rejections_for_an_accepted_event(self):
        self.change()
        forwarder, collector = self.forwarder()
        collector.refuse(lambda record: record["seq"] != GAP, 400)
        forwarder.start()
        collector.wait_until(collector.gaps)
        last = self.change()
        collector.wait_until(lambda: collector.gaps()[-1]["last"] >= last)
        self.assertEqual(forwarder.next(), self.first)
        collector.answer = lambda message: 200
        forwarder.passes(self.change()).stop()

    def test_a_collector_that_refuses_everything_stops_it_but_a_warning_does_not(self):
        forwarder, collector = self.forwarder()
        for status, body, said in (
            (400, '{"message": "bad record"}', "400: bad record"),
            (401, "", "status 401"),
            (404, "", "status 404"),
            (413, "", "status 413"),
            (500, "", "status 500"),
            (307, "", "status 307"),
            (200, "<html>Sign in</html>", "not OTLP"),
            (200, '{"partialSuccess": {"rejectedLogRecords": true}}', "not OTLP"),
            (200, '{"partialSuccess": {"rejectedLogRecords": "999"}}', "rejected"),
            (200, '{"partial_success": {"rejected_log_records": 999}}', "rejected"),
        ):
            answer = reply(status, body)
            collector.answer = lambda message, answer=answer: answer
            forwarder.start().exits(ERROR, said)
            self.assertEqual(forwarder.next(), self.first)
        collector.answer = lambda message: reply(200, '{"partialSuccess":{"errorMessage":"old"}}')
        forwarder.start().passes(self.first).stop("warning from the collector: old")

    def test_batches_are_limited_and_a_kill_repeats_only_the_unconfirmed_one(self):
        key = {"name": "large", "environment": "live", "metadata": {"text": "x" * 8000}}
        items = [key | {"digest": f"sha256:{i:064x}", "scopes": []} for i in range(250)]
        path = f"/v1/workspaces/{self.home}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)
        last = self.change()
        forwarder, collector = self.forwarder("--checks", "all", "--personal")
        killed = threading.Event()

        def kill_at_the_second_batch(_):
            if collector.messages() and not killed.is_set():
                killed.set()
                forwarder.child.signal(signal.SIGKILL)
            return 200

        collector.answer = kill_at_the_second_batch
        forwarder.start().exits(-signal.SIGKILL)
        collector.wait_until(lambda: len(collector.messages()) == 2)
        forwarder.start().passes(last).stop()
        messages = collector.messages()
        second = [record["seq"] for record in records_in(messages[1].json)]
        expected = [*range(self.first, second[-1] + 1), *range(second[0], last + 1)]
        self.assertEqual(collector.seqs(last), expected)
        self.assertIn(max(len(message.body) for message in messages), range(10**6, 2**20 + 1))

    def test_headers_and_the_path_reach_the_collector_but_the_token_does_not(self):
        file = self.server.directory / "headers"
        file.write_text("X-Tenant: a:b\r\n\r\n", encoding="utf-16")
        forwarder, collector = self.forwarder("--header-file", file)
        forwarder.start("--otlp", f"{collector.origin}/otlp/").passes(self.first).stop()
        message = collector.messages()[0]
        self.assertEqual((message.path, message.headers["x-tenant"]), ("/otlp/v1/logs", "a:b"))
        self.assertNotIn("authorization", message.headers)
        for text in ("hunter2", "Bearer hunter2: x", "A: hunter2\x01", "content-length: 1"):
            file.write_text(text)
            forwarder.start().exits(USAGE, "--header-file")
            self.assertNotIn("hunter2", forwarder.log.read_text())

    def test_mistakes_are_named_before_anything_is_sent(self):
        forwarder, collector = self.forwarder()
        forwarder.start("--checks", "some").exits(USAGE, "--checks")
        forwarder.start("--from", 10**9).exits(USAGE, "--from")
        forwarder.start("--otlp", collector.origin + "?a").exits(USAGE, "--otlp")
        forwarder.start("--state", forwarder.state / "a").exits(ERROR, "can't be written")
        early = Follower(self, self.server, "--workspace", self.home, *forwarder.arguments)
        early.start().exits(USAGE, "unknown argument --workspace")
        Follower(self, self.server, "list").start().exits(USAGE, "needs --follow")
        for text in ("", '{"next": 5, "detailsFrom": 0}'):
            forwarder.state.write_text(text)
            forwarder.start().exits(ERROR, "not a state file")
        self.assertEqual(collector.messages(), [])

    def test_a_state_has_one_user_and_a_revoked_key_stops_it(self):
        reader = self.admin(["events:read"])
        forwarder, _ = self.forwarder(token=reader.token)
        forwarder.start().passes(self.first)
        self.cli("events", "list", "--follow", "--state", forwarder.state, status=CONFLICT)
        self.act(reader.id, "revoke")
        forwarder.exits(NOT_AUTHORISED)

    def test_following_continues_where_the_last_run_stopped(self):
        for form, member in (("ocsf", "unmapped"), ("cloudevents", "data")):
            made, printed = [self.change()], []
            only = ("--type", "WorkspaceChanged", "--from", made[0])
            follower = Follower(self, self.server, "list", "--follow", "-o", form, *only)
            for _ in range(2):
                made.append(self.change())
                follower.start().passes(made[-1]).stop()
                printed += [json.loads(line)[member]["seq"] for line in follower.child.lines]
            self.assertEqual(printed, made)

    def test_two_forwarders_cause_no_events_after_they_have_connected(self):
        reader = self.admin(["events:read"])
        forwarders = [self.forwarder("--checks", "all", token=reader.token)[0] for _ in range(2)]
        for forwarder in forwarders:
            forwarder.start()
        for _ in range(5):
            seq = self.change()
            for forwarder in forwarders:
                forwarder.passes(seq)
        for forwarder in forwarders:
            forwarder.stop()
        self.restart()  # writes all pending checks and reads
        caused = self.events(f"actor={reader.id}")
        types = [event["type"] for event in caused for _ in range(event["data"]["count"])]
        self.assertCountEqual(types, ["HistoryRead", "RequestAnswered"] * 2)
        self.assertEqual(self.usage(reader.id), {"valid": 2})


class InACluster(ClusterCase):
    arguments = quick_election("it waits for the election after a leader is killed")

    def test_forwarding_outlives_the_leader_and_continues_on_another_node(self):
        leader = self.cluster.wait_for_leader()
        node, other = self.cluster.followers()
        path = f"/v1/workspaces/{self.workspace(node)}"

        def change():
            answer = node.root().patch(path, {"name": secrets.token_hex(4)}, headers=TRACED)
            return answer.status == 200 and answer.seq

        forwarder, collector = forwarder_of(self, node, "--checks", "all")
        forwarder.start().passes(eventually(change, 20))
        leader.kill()
        forwarder.passes(eventually(change, 20)).stop()
        last = eventually(change, 20)
        forwarder.server = other
        forwarder.start().passes(last).stop()
        records = {record["seq"]: record for record in collector.records()}
        self.assertEqual(list(records)[: last + 1], list(range(last + 1)))
        self.assertEqual(records[last]["traceId"], TRACE)

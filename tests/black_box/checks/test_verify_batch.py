"""POST /v1/verify:batch: its forms, limits and callers, retries, and checks that wait."""

import collections
import contextlib
import http.client
import json
import signal
import socket

from audit.test_request_outcomes import recorded
from harness.batches import (
    AS_DOCUMENT,
    AS_LINES,
    BATCH,
    FORMS,
    LINES,
    as_answer,
    ask_batch,
    batch_body,
    raw_request,
    results_of,
    with_idempotency_key,
)
from harness.cases import Key, LedgerCase, made_up_token
from harness.client import Answer, Client, RawConnection
from harness.light_edge import EdgeCase, LightEdge
from harness.program import eventually

CHECKS_MAX = 256
BODY_BYTES_MAX = 65536
LIMIT = 1000
EXACT = {"limit": LIMIT, "window": None}
STRANGER = "127.0.0.2"
OFFER = "X-Keyledger-Batch"
SAME_ID = {"X-Request-Id": "same"}


def checks_of(*keys: Key, **fields: object) -> list[dict]:
    return [{"token": key.token, **fields} for key in keys]


def outcomes(results: list[Answer]) -> list[tuple[int, str]]:
    return [(result.status, result.json["code"]) for result in results]


def replayed(results: list[Answer]) -> list[bool]:
    return [result.header("Idempotent-Replayed") == "true" for result in results]


def raw_batch(checks: list[dict], form: dict[str, str]) -> bytes:
    return raw_request("POST", BATCH, checks, form)


def next_result(response: http.client.HTTPResponse) -> tuple[int, Answer]:
    result = json.loads(response.readline())
    return result["index"], as_answer(result)


class BatchCase(LedgerCase):
    config = f'trusted_networks = ["127.0.0.1/32"]\nlimits.body_bytes_max = {BODY_BYTES_MAX}\n'

    def setUp(self) -> None:
        self.home = self.workspace()
        self.free, self.paid = self.key(self.home), self.key(self.home, quota=EXACT)

    def spent(self, key: Key) -> int:
        return LIMIT - self.document(key.id)["quota"]["remaining"]


class Forms(BatchCase):
    def test_each_check_gets_what_it_would_get_alone(self) -> None:
        revoked = self.key(self.home)
        self.act(revoked.id, "revoke")
        checks = [
            *checks_of(self.paid, cost=0),
            *checks_of(self.free, revoked),
            *checks_of(self.free, durable=True),
            *checks_of(self.free, scopes=["a:b"], answer=True),
            *checks_of(self.free, workspace="nowhere", answer=True),
            {"token": made_up_token()},
            {"token": 7},
        ]
        headers = SAME_ID | {"Accept-Language": "es"}
        alone = [self.anonymous.post("/v1/verify", check, headers=headers) for check in checks]
        self.assertEqual([one.status for one in alone], [200, 200, 200, 200, 200, 404, 200, 400])
        for form in FORMS:
            results = ask_batch(self.anonymous, checks, headers | form)
            self.assertEqual(
                [(one.status, one.json) for one in results],
                [(one.status, one.json) for one in alone],
            )

    def test_only_lines_that_must_wait_are_sent_in_chunks(self) -> None:
        for form, key, content_type, encoding in (
            (AS_DOCUMENT, self.free, "application/json", None),
            (AS_DOCUMENT, self.paid, "application/json", None),
            ({"Accept": "*/*"}, self.paid, "application/json", None),
            (AS_LINES, self.free, LINES, None),
            (AS_LINES, self.paid, LINES, "chunked"),
        ):
            body = batch_body(checks_of(key, self.free))
            answer = self.anonymous.post(BATCH, body, headers=form | SAME_ID)
            self.assertEqual(outcomes(results_of(answer, 2)), 2 * [(200, "valid")])
            shown = map(answer.header, ("Content-Type", "Transfer-Encoding", "X-Request-Id"))
            self.assertEqual(list(shown), [content_type, encoding, "same"])

    def test_a_committed_check_says_where_it_is_in_the_ledger(self) -> None:
        before = self.root.get("/livez").seq
        for form in FORMS:
            free, paid = ask_batch(self.anonymous, checks_of(self.free, self.paid), form)
            self.assertEqual(free.headers, {})
            self.assertGreater(paid.seq, before)
            before = paid.seq

    def test_checks_that_need_a_commit_share_it(self) -> None:
        results = ask_batch(self.anonymous, 100 * checks_of(self.paid))
        left = sorted(result.json["quota"]["remaining"] for result in results)
        self.assertEqual(left, list(range(LIMIT - 100, LIMIT)))
        self.assertLess(len({result.seq for result in results}), 100)

    def test_line_breaks_in_stored_values_do_not_break_a_line(self) -> None:
        fields = {"name": "k", "environment": "live", "scopes": [], "owner": "ada"}
        metadata = {"note": "a\nb\r\n", "list": [1, {}]}
        for method, path, body in (("PUT", "customers/ada", {}), ("POST", "keys", fields)):
            indented = json.dumps(body | {"metadata": metadata}, indent=1).encode()
            made = self.root.request(method, f"/v1/workspaces/{self.home}/{path}", indented)
        checks = 2 * [{"token": self.expect(made, 201)["token"]}]
        for form in FORMS:
            for result in ask_batch(self.anonymous, checks, form):
                shown = result.json["metadata"], result.json["customer"]["metadata"]
                self.assertEqual(shown, (metadata, metadata))

    def test_a_request_may_follow_a_streamed_batch_on_its_connection(self) -> None:
        with self.raw() as connection:
            connection.send(b"".join(raw_batch(checks_of(self.paid), form) for form in 2 * FORMS))
            results = [results_of(connection.answer(), 1)[0] for _ in range(4)]
        self.assertEqual([LIMIT - one.json["quota"]["remaining"] for one in results], [1, 2, 3, 4])

    def test_the_colon_may_be_escaped(self) -> None:
        for path in ("/v1/verify%3Abatch", "/v1/verify%3abatch"):
            answer = self.anonymous.post(path, batch_body(checks_of(self.free)))
            self.assertEqual(outcomes(results_of(answer, 1)), [(200, "valid")])
        for path in ("/v1/verify%253Abatch", f"{BATCH}/", "/v1/verify:other"):
            self.problem(self.anonymous.post(path, batch_body(checks_of(self.free))), 404)

    def test_every_verdict_of_a_single_check_offers_batches(self) -> None:
        checks = checks_of(self.free, self.paid) + checks_of(self.free, answer=True, scopes=["a:b"])
        for check in (*checks, {"token": "nonsense"}):
            answer = self.anonymous.post("/v1/verify", check)
            self.assertEqual((answer.status, answer.header(OFFER)), (200, str(CHECKS_MAX)))
            self.assertNotIn(OFFER, answer.body.decode())
        # Gateways pass the headers of these on to their clients.
        for path in (f"/v1/authorize/{self.home}", f"/v1/authorize/{self.home}/a:b", "/v1/me"):
            self.assertIsNone(self.anonymous.get(path, token=self.free.token).header(OFFER))

    def test_a_verdict_with_an_answer_tells_an_unknown_environment_from_a_wrong_one(self) -> None:
        for fields, code, is_unknown in (
            ({"environment": "prod", "answer": True}, "wrong_environment", True),
            ({"environment": "test", "answer": True}, "wrong_environment", None),
            ({"environment": "prod"}, "wrong_environment", None),
            ({"environment": "live", "answer": True}, "valid", None),
            (
                {"environment": "prod", "answer": True, "workspace": "system"},
                "wrong_workspace",
                None,
            ),
        ):
            (batched,) = ask_batch(self.anonymous, checks_of(self.free, **fields))
            for verdict in (self.verify(self.free.token, **fields), batched.json):
                shown = verdict["code"], verdict.get("unknownEnvironment")
                self.assertEqual(shown, (code, is_unknown), fields)
                self.assertNotIn("unknownEnvironment", str(verdict.get("answer")))


class Limits(BatchCase):
    def test_a_batch_has_1_to_256_checks(self) -> None:
        for form in FORMS:
            for count in (0, CHECKS_MAX + 1):
                body = batch_body(count * checks_of(self.paid))
                self.blames(self.anonymous.post(BATCH, body, headers=form), "/checks")
            results = ask_batch(self.anonymous, CHECKS_MAX * checks_of(self.paid), form)
            self.assertEqual(outcomes(results), CHECKS_MAX * [(200, "valid")])
        self.assertEqual(self.spent(self.paid), 2 * CHECKS_MAX)

    def test_a_batch_has_the_size_limit_of_any_body(self) -> None:
        body = batch_body(checks_of(self.paid))
        self.problem(self.anonymous.post(BATCH, body.ljust(BODY_BYTES_MAX + 1)), 413)
        results_of(self.anonymous.post(BATCH, body.ljust(BODY_BYTES_MAX)), 1)
        self.assertEqual(self.spent(self.paid), 1)

    def test_what_is_no_list_of_checks_is_refused_as_a_whole(self) -> None:
        (check,) = checks_of(self.paid)
        good = batch_body([check])
        for body, pointer in (
            ({}, "/checks"),
            ({"checks": check}, "/checks"),
            ({"checks": [check], "more": 1}, "/more"),
            (check, "/token"),
        ):
            self.blames(self.anonymous.post(BATCH, body), pointer)
        twice = good[:-1] + b"," + good[1:]
        for body in (b"", good[:-1], good + b"}", good[:-2] + b",]}", twice, [check]):
            self.problem(self.anonymous.post(BATCH, body), 400, "invalid_request")
        self.problem(self.anonymous.post(BATCH, good, content_type="text/plain"), 415)
        wrong_method = self.anonymous.get(BATCH)
        self.assertEqual((wrong_method.status, wrong_method.header("Allow")), (405, "POST"))
        self.assertEqual(self.spent(self.paid), 0)

    def test_a_bad_item_spoils_no_other(self) -> None:
        (good,) = checks_of(self.paid)
        bad = [
            ({}, "/token"),
            (good | {"cost": -1}, "/cost"),
            (good | {"surprise": '"}]\\'}, "/surprise"),
            (good | {"idempotencyKey": 7}, "/idempotencyKey"),
            (good | {"traceparent": {}}, "/traceparent"),
            (with_idempotency_key(good | {"idempotencyKey": "a"}, "b"), "/idempotencyKey"),
            (good | {"idempotencyKey": "a\r\nX-Api-Key: b"}, None),
            (good | {"idempotencyKey": ""}, None),
            *((item, None) for item in (None, 7, "text", [good], b"tru", b'{"token" "a"}')),
            (b'{"token":"\xff"}', None),
            (b'{"token":"a\nb"}', None),
            (2000 * b"[" + 2000 * b"]", None),
        ]
        checks = [check for item, _ in bad for check in (item, good)]
        for form in FORMS:
            results = ask_batch(self.anonymous, checks, form)
            expected = len(bad) * [(400, "invalid_request"), (200, "valid")]
            self.assertEqual(outcomes(results), expected)
            for (_, pointer), result in zip(bad, results[::2], strict=True):
                if pointer:
                    self.assertIn(pointer, [error["pointer"] for error in result.json["errors"]])
        self.assertEqual(self.spent(self.paid), 2 * len(bad))


class Callers(BatchCase):
    def stranger(self, token: str | None = None) -> Client:
        return self.enterContext(contextlib.closing(self.server.client(token, STRANGER)))

    def test_a_caller_that_may_not_check_is_refused_as_for_a_single_check(self) -> None:
        revoked, checker = self.admin(["keys:check"]), self.admin(["keys:check"])
        self.act(revoked.id, "revoke")
        (check,) = checks_of(self.paid)
        for client, headers, status in (
            (self.stranger(), {}, 401),
            (self.anonymous, {"X-Forwarded-For": "192.0.2.1"}, 401),
            (self.anonymous, {"X-Api-Key": made_up_token()}, 401),
            (self.stranger(revoked.token), {}, 401),
            (self.stranger(self.admin(["keys:read"]).token), {}, 403),
            (self.stranger(self.key(self.home, scopes=["*"]).token), {}, 403),
            (self.stranger(self.server.root_token), {"X-Api-Key": checker.token}, 400),
        ):
            alone = client.post("/v1/verify", check, headers=headers | SAME_ID)
            for form in FORMS:
                answer = client.post(BATCH, batch_body([check]), headers=headers | SAME_ID | form)
                self.assertEqual(self.problem(answer, status), alone.json)
                challenges = (one.header("WWW-Authenticate") for one in (answer, alone))
                self.assertEqual(*challenges)
        self.assertEqual(self.spent(self.paid), 0)
        recorded(self.root, id=revoked.id, route=BATCH, status=401, cause="revoked")

    def test_a_trusted_caller_with_two_credentials_is_treated_as_for_a_single_check(self) -> None:
        (check,), headers = checks_of(self.free), {"X-Api-Key": made_up_token()}
        alone = self.root.post("/v1/verify", check, headers=headers)
        answer = self.root.post(BATCH, batch_body([check]), headers=headers)
        results = results_of(answer, 1) if answer.status == 200 else [answer]
        self.assertEqual(outcomes(results), outcomes([alone]))

    def bindings(self) -> tuple[dict, dict]:
        """A batch judges a bound caller only once, unless that has limits."""
        return {}, {"resource": {"kind": "workspace", "id": self.home}}

    def test_the_callers_key_is_used_once_for_each_check(self) -> None:
        checks = 2 * checks_of(self.free, self.paid)
        for binding in self.bindings():
            for scope, limits in (("keys:check", {}), ("keys:verify", {"quota": EXACT})):
                caller = self.admin([scope], **limits, **binding)
                results = ask_batch(self.stranger(caller.token), checks)
                self.assertEqual(outcomes(results), 4 * [(200, "valid")])
                self.used(caller.id, {"valid": 4})
            self.assertEqual(self.spent(caller), 4)

    def test_the_callers_limits_can_end_in_the_middle_of_a_batch(self) -> None:
        rate, quota = {"limit": 3, "window": "366d"}, {"limit": 3, "window": None}
        allowed = 0
        for binding in self.bindings():
            for name, limit, denial in (
                ("rateLimit", rate, "rate_limited"),
                ("quota", quota, "quota_exceeded"),
            ):
                caller = self.admin(["keys:check"], **{name: limit}, **binding)
                results = ask_batch(self.stranger(caller.token), 5 * checks_of(self.paid), AS_LINES)
                counts = collections.Counter(outcomes(results))
                self.assertEqual(counts, {(200, "valid"): 3, (429, "too_many_requests"): 2})
                for result in results:
                    may_retry = result.status == 429 and limit is rate
                    self.assertEqual(result.header("Retry-After") is not None, may_retry)
                self.used(caller.id, {"valid": 3, denial: 2})
                allowed += 3
                self.assertEqual(self.spent(self.paid), allowed)

    def test_a_refused_check_is_not_held_against_those_after_it(self) -> None:
        caller = self.admin(["keys:check"], **self.bindings()[1])
        checks = checks_of(self.free, workspace="system") + checks_of(self.free, self.paid)
        results = ask_batch(self.stranger(caller.token), checks)
        self.assertEqual(outcomes(results), [(403, "forbidden"), *2 * [(200, "valid")]])
        self.used(caller.id, {"valid": 2, "wrong_workspace": 1})

    def test_a_bound_caller_learns_nothing_about_other_workspaces(self) -> None:
        caller = self.admin(["keys:check"], resource={"kind": "workspace", "id": self.home})
        other = self.workspace()
        foreign = self.key(other, name="hidden", quota=EXACT)
        checks = checks_of(self.free, foreign, answer=True, environment="live")
        checks += checks_of(foreign, workspace=other) + checks_of(self.paid)
        results = ask_batch(self.stranger(caller.token), checks)
        expected = [(200, "valid"), (200, "wrong_workspace"), (403, "forbidden"), (200, "valid")]
        self.assertEqual(outcomes(results), expected)
        self.assertNotIn("hidden", str(results[1].json))
        self.assertIn("insufficient_scope", results[2].header("WWW-Authenticate"))
        self.assertEqual(self.spent(foreign), 0)
        self.used(caller.id, {"valid": 3, "wrong_workspace": 1})
        recorded(self.root, id=caller.id, status=403, address=STRANGER)

    def test_a_callers_key_checks_nothing_where_it_is_not_valid(self) -> None:
        elsewhere = self.admin(["keys:check"], allowedIps=["192.0.2.0/24"])
        suspended = self.admin(["keys:check"])
        self.act(suspended.id, "suspend")
        for caller, status in ((elsewhere, 403), (suspended, 401)):
            answer = self.stranger(caller.token).post(BATCH, batch_body(2 * checks_of(self.paid)))
            self.problem(answer, status)
        self.assertEqual(self.spent(self.paid), 0)

    def test_the_portal_has_no_batches(self) -> None:
        opened = self.root.post(f"/v1/workspaces/{self.home}/portal-sessions", {"owner": "ada"})
        session, body = self.expect(opened, 201)["token"], batch_body(checks_of(self.paid))
        self.problem(self.anonymous.post(BATCH, body, token=session), 401)
        for token in (session, self.server.root_token, None):
            for path in (BATCH, "/v1/verify%3Abatch"):
                answer = self.anonymous.post(f"/portal/{self.home}{path}", body, token=token)
                self.problem(answer, 403)
        self.assertEqual(self.spent(self.paid), 0)


class Retries(BatchCase):
    def alone(self, check: dict, key: str) -> Answer:
        return self.anonymous.post("/v1/verify", check, headers={"Idempotency-Key": key})

    def test_a_check_costs_once_however_it_is_repeated(self) -> None:
        (check,) = checks_of(self.paid, cost=3)
        first, second = (with_idempotency_key(check, key) for key in "ab")
        results = [*ask_batch(self.anonymous, [first]), self.alone(check, "a")]
        results += [self.alone(check, "b"), *ask_batch(self.anonymous, [second, first], AS_LINES)]
        self.assertEqual(outcomes(results), 5 * [(200, "valid")])
        self.assertEqual(replayed(results), [False, True, False, True, True])
        self.assertEqual(self.spent(self.paid), 6)

    def test_the_members_for_headers_may_stand_anywhere(self) -> None:
        (check,) = checks_of(self.paid, cost=3)
        self.expect(self.alone(check, "a"))
        key, trace = {"idempotencyKey": "a"}, {"traceparent": f"00-{32 * '1'}-{16 * '2'}-01"}
        token = {"token": check["token"]}
        items = [key | trace | check, check | key | trace, trace | token | key | check]
        self.assertEqual(replayed(ask_batch(self.anonymous, items)), [True] * 3)
        self.assertEqual(self.spent(self.paid), 3)

    def test_copies_in_one_batch_cost_once(self) -> None:
        results = ask_batch(self.anonymous, 20 * checks_of(self.paid, idempotencyKey="a"))
        self.assertEqual(outcomes(results), 20 * [(200, "valid")])
        self.assertEqual((sum(replayed(results)), self.spent(self.paid)), (19, 1))

    def test_a_key_that_comes_with_another_check_is_refused_alone(self) -> None:
        (check,) = checks_of(self.paid)
        self.expect(self.alone(check, "a"))
        changed = check | {"cost": 5}
        refusal = self.alone(changed, "a")
        results = ask_batch(self.anonymous, [with_idempotency_key(changed, "a"), check])
        self.assertEqual(outcomes(results), [(422, refusal.json["code"]), (200, "valid")])
        self.assertEqual(self.spent(self.paid), 2)

    def test_the_requests_key_makes_a_whole_batch_safe_to_repeat(self) -> None:
        (check,) = checks_of(self.paid)
        checks = [check, check, with_idempotency_key(check, "own")]
        for key, form, expected in (
            ("a", AS_DOCUMENT, [False, False, False]),
            ("a", AS_LINES, [True, True, True]),
            ("b", AS_LINES, [False, False, True]),
        ):
            results = ask_batch(self.anonymous, checks, form | {"Idempotency-Key": key})
            self.assertEqual(replayed(results), expected)
        self.assertEqual(replayed([self.alone(check, key) for key in ("own", "a")]), [True, False])
        self.assertEqual(self.spent(self.paid), 6)

    def test_a_malformed_key_of_the_request_refuses_the_batch(self) -> None:
        for keys in (["a b"], [""], ["a", "a"]):
            headers = [("Idempotency-Key", key) for key in keys]
            answer = self.anonymous.post(BATCH, batch_body(checks_of(self.paid)), headers=headers)
            self.assertIn("Idempotency-Key", str(self.problem(answer, 400)["errors"]))
        self.assertEqual(self.spent(self.paid), 0)


class Waiting(BatchCase, EdgeCase):
    """The leader is behind a link that the test controls."""

    def setUp(self) -> None:
        super().setUp()
        self.line, self.own_group = self.link(), self.group(self.home)

    def start_edge(self) -> LightEdge:
        return self.edge(self.own_group, "--threads", "1", upstreams=self.line)

    def expect_cost(self, key: Key, units: int) -> None:
        def is_billed() -> bool:
            usage = self.expect(self.root.get(f"/v1/keys/{key.id}/usage"))
            return (self.spent(key), usage["cost"]) == (units, units)

        eventually(is_billed, 20, f"a cost of {units}")

    def is_allowed_after_a_stall(self, stops: bool) -> bool:
        """The free check's line arrives during the stall, and the paid one's after it.

        Returns False if the edge has given up after 5 s, which a busy machine can cause.
        """
        self.paid = self.key(self.home, quota=EXACT)
        edge, body = self.start_edge(), batch_body(checks_of(self.paid, self.free))
        client = self.enterContext(contextlib.closing(edge.client()))
        idle = self.enterContext(RawConnection(edge.host, edge.port))
        with self.line.stalled():
            response = client.open("POST", BATCH, body, AS_LINES)
            index, decided = next_result(response)
            self.assertEqual((index, decided.json["keyId"]), (1, self.free.id))
            if stops:
                edge.child.signal(signal.SIGTERM)
                self.assertTrue(idle.closed())
        index, late = next_result(response)
        self.assertEqual((index, response.read()), (0, b""))
        if stops:
            self.assertEqual(edge.child.wait(), 0)
        return late.status != 503 and self.expect(late)["valid"]

    def test_a_decided_check_is_sent_while_another_waits_for_the_leader(self) -> None:
        self.assertTrue(any(self.is_allowed_after_a_stall(stops=False) for _ in range(3)))
        self.expect_cost(self.paid, 1)

    def test_a_node_that_stops_lets_a_streamed_batch_finish(self) -> None:
        self.assertTrue(any(self.is_allowed_after_a_stall(stops=True) for _ in range(3)))
        self.expect_cost(self.paid, 1)

    def lose_verdicts(self, edge: LightEdge, form: dict[str, str]) -> RawConnection:
        """Returns the connection of a batch whose paid checks are committed, and unanswered."""
        self.paid = self.key(self.home, quota=EXACT)
        eventually(lambda: self.verify(self.paid.token, edge.client(), cost=0)["valid"], 20)
        self.line.cut(answers_only=True)
        connection = self.enterContext(RawConnection(edge.host, edge.port))
        connection.send(raw_batch(checks_of(self.free) + 3 * checks_of(self.paid, cost=2), form))
        eventually(lambda: self.spent(self.paid) > 0, 20, "a commit")
        return connection

    def test_a_caller_that_hangs_up_pays_nothing_for_the_checks_that_waited(self) -> None:
        edge = self.start_edge()
        for form in FORMS:
            self.lose_verdicts(edge, form).socket.close()
            self.line.mend()
            self.expect_cost(self.paid, 0)
        self.used(self.free.id, {"valid": 2})

    def test_a_stop_right_after_a_hang_up_loses_no_refund(self) -> None:
        for form in FORMS:
            edge = self.start_edge()
            self.lose_verdicts(edge, form).socket.close()
            edge.child.signal(signal.SIGTERM)
            self.line.mend()
            self.assertEqual(edge.child.wait(), 0)
            self.expect_cost(self.paid, 0)

    def test_a_caller_that_stops_sending_gets_no_verdict_that_it_does_not_pay_for(self) -> None:
        edge = self.start_edge()
        for form in FORMS:
            connection = self.lose_verdicts(edge, form)
            connection.socket.shutdown(socket.SHUT_WR)
            self.line.mend()
            received = b"".join(iter(lambda at=connection: at.socket.recv(65536), b""))
            self.assertNotIn(self.paid.id.encode(), received)
            self.expect_cost(self.paid, 0)

    def test_a_batch_that_is_given_up_during_a_stall_is_refunded_after_it(self) -> None:
        edge = self.start_edge()
        for form in FORMS:
            connection = self.lose_verdicts(edge, form)
            connection.socket.shutdown(socket.SHUT_WR)
            while connection.socket.recv(65536):
                pass
            self.line.mend()
            self.expect_cost(self.paid, 0)

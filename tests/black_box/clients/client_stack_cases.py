"""Scenarios for stacked guards, `refundOn` and `tokenFrom`. `-k stack` selects them.

They add to the protocol in client_cases.py. The setting `stacks` is `{NAME: [GUARD, ...]}`, and
puts `/stacks/NAME` behind these guards, the outermost first. All report to `hookCalls`. A GUARD:

    check           its verify options
    client          optional: `url` and `token` of a client of its own
    refundOn        optional: a list; {"from": N} for `status >= N`; "throw" for a rule that throws
    tokenFrom       optional
    onUnavailable   optional

The handler counts in `handlerCalls`, answers as that of `/leads`, and obeys these request headers:

    X-Test-Hold     it first waits for the operation `release` with this ID, even after a hang-up
    X-Test-Throw    it throws
    X-Test-Break    it sends 200 and a piece of the body, and then fails
    X-Test-Status   it answers with this status

Further operations:

    release         id
    verifyPaid      token, body, receipt (a boolean), paid (optional: keyId, units)
    refundCheck     id (the receipt)
    acceptsGuard    body (a GUARD); the result says whether the library lets it be set up
"""

import collections
import contextlib
import hashlib
import http.client
import json
import secrets
import urllib.parse

from gateways.preflights import PERMISSION, PREFLIGHT, cors_headers
from harness.cases import Key
from harness.failing_nodes import billed
from harness.program import Server, eventually, free_port

from clients import batch_proxy
from clients.batch_proxy import BATCH, PAID, RECEIPT, BatchProxy
from clients.client_batch_cases import HELD_SECONDS, WAIT_SECONDS
from clients.client_cases import SCOPES, SHOP, DriverCase

WRITE = ["leads:write"]
SERVER_ERRORS = {"from": 500}
PLACES = [
    {"header": "apikey"},
    {"header": "Authorization", "scheme": "Api-Key"},
    {"query": "apikey"},
]
LIMIT_HEADERS = ("RateLimit", "RateLimit-Policy", "X-RateLimit-Limit", "X-RateLimit-Remaining")
THROW = {"X-Test-Throw": "1"}


def guard(cost=None, scopes=SCOPES, workspace="acme", **options):
    check = {"workspace": workspace, "scopes": scopes} | ({} if cost is None else {"cost": cost})
    return {"check": check} | options


def mailing(emails=None, **options):
    made = guard(workspace="mail", **options)
    made["check"] |= {"meters": {"emails": emails}} if emails else {}
    return made


def answering(status):
    return {"X-Test-Status": str(status)}


def problem(status, code):
    """A script that refuses a refund."""
    body = json.dumps({"status": status, "code": code, "title": code, "detail": code}).encode()
    return batch_proxy.refuse(status, {"Content-Type": "application/problem+json"}, body)


class StackSteps(DriverCase):
    """One driver for the class, with a key that can only check, behind a proxy of its own."""

    stacked = None
    hang_up_cancels = False  # whether the framework tells the handler, as by a context or a signal

    def setUp(self):
        super().setUp()
        if "_stack" in self._testMethodName and not self.stacked:
            self.start_stacks()

    def start_stacks(self):
        cls = type(self)
        cls.wire, cls.caller = self.new_proxy(), self.admin(["keys:check"])
        settings = self.client_of(self.wire.url) | {"timeout": HELD_SECONDS}
        cls.stack_settings = settings | {"stacks": self.stacks()}
        cls.stacked = self.start_driver(self.stack_settings)
        self.addClassCleanup(self.stacked.close)

    def use_own_driver(self):
        """For a case whose later failures are reported after a minute, when another case runs."""
        self.stacked = self.driver(**self.stack_settings)

    def stacks(self):
        raise NotImplementedError

    def new_proxy(self):
        proxy = BatchProxy(self.server)
        self.addClassCleanup(proxy.close)
        return proxy

    def client_of(self, url):
        return {"url": url, "token": self.caller.token}

    def payer(self, limit=100, **fields):
        return self.customer(**{"scopes": SCOPES + WRITE, "quota": {"limit": limit}} | fields)

    def imported(self, token, root=None):
        digest = f"sha256:{hashlib.sha256(token.encode()).hexdigest()}"
        item = {"digest": digest, "name": "imported", "environment": "live", "scopes": SCOPES}
        body = {"items": [item | {"quota": {"limit": 100}}]}
        made = self.expect((root or self.root).post("/v1/workspaces/acme/keys:import", body), 201)
        return Key(made["items"][0]["id"], token, None)

    def through(self, stack, key=None, headers=(), method="GET"):
        """A request to a stack, whose name may be followed by a query."""
        token = key and key.token
        return self.stacked.http.request(method, f"/stacks/{stack}", headers=headers, token=token)

    def spent(self, key):
        quota = self.document(key.id)["quota"]
        return quota["limit"] - quota["remaining"]

    def sent(self, key, header):
        """This header of each check of the key."""
        return [request.headers[header] for request in self.wire.requests_with(key.token)]

    def refunds(self, key):
        return [one["refunded"] for one in self.wire.refunded if one["keyId"] == key.id]

    def wait_for_refunds(self, key, count):
        eventually(lambda: len(self.refunds(key)) >= count, WAIT_SECONDS, "the refunds")

    def refunded(self, key, *units):
        """The key gets these refunds, and no more by the time that a later request has its own."""
        self.wait_for_refunds(key, len(units))
        later = self.payer()
        self.expect(self.through("refund", later, answering(500)), 500)
        self.wait_for_refunds(later, 1)
        self.assertCountEqual(self.refunds(key), units)

    @contextlib.contextmanager
    def reports(self, count):
        before = self.stacked.do("hookCalls")
        yield
        eventually(lambda: self.stacked.do("hookCalls") >= before + count, WAIT_SECONDS, "a report")
        self.assertEqual(self.stacked.do("hookCalls"), before + count)

    @contextlib.contextmanager
    def held_in_handler(self, stack, key, headers=()):
        """Yields a visit that has passed the guards. Its handler goes on after the block."""
        name, before = secrets.token_hex(4), self.stacked.do("handlerCalls")
        headers = {"X-Test-Hold": name, **dict(headers)}
        visit = self.stacked.begin_visit(key.token, f"/stacks/{stack}", headers)
        try:
            eventually(lambda: self.stacked.do("handlerCalls") > before, WAIT_SECONDS, "a handler")
            yield visit
        finally:
            self.stacked.do("release", id=name)


class StackCases(StackSteps):
    """What depends on the framework."""

    def stacks(self):
        own, dead = self.client_of(self.wire.url), self.client_of(f"http://127.0.0.1:{free_port()}")
        return {
            "single": [guard()],
            "twice": [guard(), guard(scopes=WRITE)],
            "two-clients": [guard(), guard(client=own)],
            "dearer": [guard(), guard(5)],
            "cheaper": [guard(5), guard(2)],
            "free-first": [guard(0), guard()],
            "thrice": [guard(5), guard(2), guard(7)],
            "metered": [mailing(5, refundOn=SERVER_ERRORS), mailing(), mailing(7)],
            "refund": [guard(refundOn=SERVER_ERRORS)],
            "refund-list": [guard(refundOn=[404, 502])],
            "refund-outer": [guard(refundOn=SERVER_ERRORS), guard(5)],
            "refund-inner": [guard(), guard(5, refundOn=SERVER_ERRORS)],
            "refund-both": [guard(refundOn=[500, 502]), guard(5, refundOn=[404, 500], client=own)],
            "refund-denial": [guard(refundOn=[404]), guard(2), guard(5, scopes=WRITE)],
            "refund-outage": [guard(refundOn=[404]), guard(client=dead)],
            "refund-failure": [guard(refundOn=[404]), guard(client=own | {"token": "wrong"})],
            "refund-open": [guard(refundOn=[404]), guard(client=dead, onUnavailable="allow")],
            "places": [guard(tokenFrom=PLACES)],
            "places-outer": [guard(tokenFrom=PLACES), guard(), guard(5)],
            "places-own": [guard(tokenFrom=PLACES), guard(tokenFrom=[])],
        }

    def test_a_stack_bills_each_request_once(self):
        for stack in ("twice", "two-clients"):
            with self.subTest(stack):
                key = self.payer()
                for _ in range(3):  # on one connection, if the framework keeps it
                    self.assertEqual(self.expect(self.through(stack, key))["key"]["keyId"], key.id)
                self.assertEqual(self.spent(key), 3)
                self.assertEqual(self.sent(key, PAID), [None, f"{key.id} 1"] * 3)

    def test_a_stack_bills_the_greatest_cost(self):
        for stack, cost, paid in (
            ("dearer", 5, [1]),
            ("cheaper", 5, [5]),
            ("free-first", 1, [0]),
            ("thrice", 7, [5, 5]),
        ):
            with self.subTest(stack):
                key = self.payer()
                self.expect(self.through(stack, key))
                self.assertEqual(self.spent(key), cost)
                self.assertEqual(self.sent(key, PAID)[1:], [f"{key.id} {units}" for units in paid])

    def test_a_stack_counts_the_greatest_amount_on_each_meter(self):
        meters = {"emails": {}, "leads": {"scopes": SCOPES}}
        path = f"/v1/workspaces/{self.workspace(slug='mail', meters=meters)}/customers/ann"
        quota = {"kind": "quota", "limit": 100, "window": "never"}
        limits = {name: quota | {"meter": name} for name in meters}
        self.expect(self.root.put(path, {"namedLimits": limits}), 201)
        key = self.key("mail", owner="ann", scopes=SCOPES)
        self.expect(self.through("metered", key))
        self.expect(self.through("metered", key, answering(500)), 500)
        self.wait_for_refunds(key, 2)
        counted = self.expect(self.root.get(path))["limits"]["namedLimits"]
        self.assertEqual((counted["emails"]["used"], counted["leads"]["used"]), (7, 1))

    def test_a_stack_serves_the_last_unit_of_a_quota(self):
        key = self.payer(1)
        self.expect(self.through("twice", key))
        self.denied(self.through("twice", key), 429, "quota_exceeded")
        self.assertEqual(self.spent(key), 1)

    def test_a_stack_counts_once_toward_a_rate_limit(self):
        key = self.customer(scopes=SCOPES + WRITE, rateLimit={"limit": 2, "window": "1d"})
        for status, remaining in ((200, "1"), (200, "0"), (429, "0")):
            answer = self.through("twice", key)
            self.expect(answer, status)
            self.assertEqual(answer.headers.get_all("X-RateLimit-Remaining"), [remaining])

    def test_a_client_cannot_tell_a_stack_that_it_has_paid(self):
        key = self.payer()
        self.expect(self.through("twice", key, {PAID: f"{key.id} 9", RECEIPT: "true"}))
        self.assertEqual(self.spent(key), 1)
        self.assertEqual(self.sent(key, PAID), [None, f"{key.id} 1"])
        self.assertEqual(self.sent(key, RECEIPT), [None, None])

    def test_a_request_that_is_inside_a_stack_pays_for_no_other(self):
        key = self.payer()
        with self.held_in_handler("twice", key) as visit:
            self.expect(self.through("twice", key))
        self.expect(visit.answer())
        self.assertEqual(self.spent(key), 2)

    def test_the_inner_guard_of_a_stack_still_denies(self):
        before = self.stacked.do("handlerCalls")
        reader, poor = self.payer(scopes=SCOPES), self.payer(4)
        self.denied(self.through("twice", reader), 403, "insufficient_scope")
        self.denied(self.through("dearer", poor), 429, "quota_exceeded")
        self.assertEqual((self.spent(reader), self.spent(poor)), (1, 1))
        self.assertEqual(self.stacked.do("handlerCalls"), before)

    def test_a_stack_sends_the_limit_headers_of_its_last_check_once(self):
        key = self.payer(8, rateLimit={"limit": 50, "window": "1d"})
        for status, remaining in ((200, 3), (429, 2)):
            answer = self.through("dearer", key)
            self.expect(answer, status)
            self.assertIn(f'"quota";r={remaining}', answer.header("RateLimit"))
            for name in LIMIT_HEADERS:
                self.assertEqual(len(answer.headers.get_all(name)), 1, name)
            self.assertEqual(answer.header("RateLimit").count('"quota"'), 1)

    def test_a_stack_refunds_the_statuses_that_its_rule_names(self):
        for stack, kept, refunded in (
            ("refund", (200, 404), (500, 503)),
            ("refund-list", (200, 500), (404, 502)),
            ("single", (200, 500), ()),
        ):
            with self.subTest(stack):
                key = self.payer()
                for status in kept + refunded:
                    self.expect(self.through(stack, key, answering(status)), status)
                self.refunded(key, *[1] * len(refunded))
                self.assertEqual(self.spent(key), len(kept))

    def test_any_rule_of_a_stack_refunds_all_receipts_once(self):
        for stack, status, units in (
            ("refund-outer", 500, (1, 4)),
            ("refund-both", 502, (1, 4)),
            ("refund-both", 404, (1, 4)),
            ("refund-both", 500, (1, 4)),
            ("refund-both", 503, ()),
            ("refund-inner", 500, (4,)),  # the outer guard had no reason to ask for a receipt
        ):
            with self.subTest(stack=stack, status=status):
                key = self.payer()
                self.expect(self.through(stack, key, answering(status)), status)
                self.refunded(key, *units)
                self.assertEqual(self.spent(key), 5 - sum(units))

    def test_a_stack_refunds_when_its_inner_guard_denies_or_fails(self):
        reader, poor, key = self.payer(scopes=SCOPES), self.payer(4), self.payer()
        self.denied(self.through("refund-denial", reader), 403, "insufficient_scope")
        self.denied(self.through("refund-denial", poor), 429, "quota_exceeded")
        self.denied(self.through("refund-outage", key), 503, "unavailable")
        self.denied(self.through("refund-failure", key), 500, "internal")
        for one in (reader, poor, key):
            self.refunded(one, 1, 1)
            self.assertEqual(self.spent(one), 0)
        # If the handler answers, only the rules count.
        served = self.payer()
        for stack in ("refund-denial", "refund-open"):
            self.expect(self.through(stack, served, answering(403)), 403)
        self.refunded(served)
        self.assertEqual(self.spent(served), 6)

    def test_an_exception_in_a_stack_counts_as_500(self):
        for stack, units in (("refund-outer", (1, 4)), ("refund-list", ())):
            with self.subTest(stack):
                key = self.payer()
                # Go's server closes the connection after a panic.
                with contextlib.suppress(ConnectionError):
                    visit = self.stacked.begin_visit(key.token, f"/stacks/{stack}", THROW)
                    self.assertEqual(visit.answer().status, 500)
                self.refunded(key, *units)

    def test_a_stack_does_not_refund_a_stream_that_fails_after_its_200(self):
        key = self.payer()
        with contextlib.suppress(ConnectionError, http.client.IncompleteRead):
            self.stacked.begin_visit(key.token, "/stacks/refund", {"X-Test-Break": "1"}).answer()
        self.refunded(key)
        self.assertEqual(self.spent(key), 1)

    def test_after_a_hang_up_the_handlers_status_decides_for_a_stack(self):
        # The failure of a cancelled handler is a case of client_life_cases.py.
        for status, units in ((200, ()), *([] if self.hang_up_cancels else [(500, (1,))])):
            with self.subTest(status):
                key = self.payer()
                with self.held_in_handler("refund", key, answering(status)) as visit:
                    visit.hang_up()
                    self.refunded(key)
                self.refunded(key, *units)

    def test_the_handler_of_a_stack_sees_no_receipt(self):
        key = self.payer()
        plain = self.expect(self.through("single", key))["key"]
        answer = self.through("refund-outer", key, answering(500))
        self.assertEqual(self.expect(answer, 500)["key"].keys(), plain.keys())
        self.refunded(key, 1, 4)
        for receipt in self.wire.receipts:
            self.assertNotIn(receipt, f"{answer.headers}{answer.body}")

    def test_the_response_of_a_stack_does_not_wait_for_its_refund(self):
        key, before = self.payer(), len(self.wire.receipts)
        with self.wire.scripted_refunds(batch_proxy.hold_refund):
            answer = self.through("refund", key, answering(502))
            self.assertEqual(self.expect(answer, 502)["key"]["keyId"], key.id)
            eventually(lambda: self.wire.receipts[before:], WAIT_SECONDS, "the held refund")
            self.expect(self.through("refund", key))
            self.assertEqual(self.spent(key), 2)
        self.refunded(key, 1)

    def test_concurrent_requests_to_a_stack_share_batches_and_keep_their_own_bills(self):
        slow, keys = self.payer(), {200: self.payer(), 500: self.payer()}
        self.expect(self.through("single", slow))  # brings the offer of batches
        with self.wire.holding(slow.token):
            held = self.stacked.begin_visit(slow.token, "/stacks/single")
            eventually(lambda: len(self.wire.routes(slow.token)) == 2, WAIT_SECONDS, "a check")
            visits = [
                (self.stacked.begin_visit(key.token, "/stacks/refund-outer", answering(code)), code)
                for code, key in [*keys.items()] * 3
            ]
            for visit, status in visits:
                self.assertEqual(
                    self.expect(visit.answer(), status)["key"]["keyId"], keys[status].id
                )
        self.expect(held.answer())
        self.refunded(keys[500], *(1, 4) * 3)
        self.assertEqual((self.spent(keys[200]), self.spent(keys[500])), (15, 0))
        for key in keys.values():
            batches = self.wire.requests_with(key.token)
            self.assertEqual({batch.path for batch in batches}, {BATCH})
            items = [one for batch in batches for one in batch.checks if one["token"] == key.token]
            self.assertCountEqual(
                [(item.get("paid"), item.get("receipt")) for item in items],
                [(None, "true"), (f"{key.id} 1", "true")] * 3,
            )
            for batch in batches:
                self.assertEqual((batch.headers[PAID], batch.headers[RECEIPT]), (None, None))

    def test_a_stack_finds_the_token_in_further_places(self):
        key = self.imported(f"{secrets.token_hex(12)}+a/b==")
        token, escaped = key.token, urllib.parse.quote(key.token, safe="")
        for query, headers in (
            ("", {"Authorization": f"Bearer {token}"}),
            ("", {"X-Api-Key": token}),
            ("", {"ApiKey": token}),
            ("", {"Authorization": f"Api-Key {token}"}),
            ("", {"authorization": f"api-KEY   {token}"}),
            ("", [("apikey", token)] * 2),
            ("", [("Authorization", f"Api-Key {token}"), ("Authorization", f"Bearer {token}")]),
            (f"?apikey={token}", {}),
            (f"?page=%zz&api%6Bey={escaped}&more", {}),
            (f"?apikey={token}&apikey={escaped}", {"apikey": token, "X-Api-Key": token}),
            (f"?apikey=&apikey={token}&apikey", {"apikey": "", "Authorization": "Api-Key"}),
            ("?APIKEY=other&apikey2=other", {"apikey": token, "Authorization": "Basic YTpi"}),
        ):
            with self.subTest(query=query, headers=headers):
                answer = self.through(f"places{query}", None, headers)
                self.assertEqual(self.expect(answer)["key"]["keyId"], key.id)

    def test_a_later_guard_of_a_stack_inherits_the_places_unless_it_has_its_own(self):
        key = self.payer()
        self.expect(self.through("places-outer", None, {"apikey": key.token}))
        self.expect(self.through(f"places-outer?apikey={key.token}"))
        self.assertEqual(self.spent(key), 10)
        self.denied(self.through("places-own", None, {"apikey": key.token}), 401, "missing")

    def test_a_stack_refuses_tokens_that_differ_or_are_in_the_wrong_place(self):
        token, other = self.payer().token, self.payer().token
        for target, headers, code in (
            (f"single?apikey={token}", {"apikey": token}, "missing"),
            ("single", {"Authorization": f"Api-Key {token}"}, "missing"),
            (f"places?APIKEY={token}", {}, "missing"),
            ("places?apikey=", {"apikey": ""}, "missing"),
            ("places", {"Authorization": token}, "missing"),
            ("places", {"Authorization": f"Api-Key{token}"}, "missing"),
            ("places", {"Authorization": f"Token {token}"}, "missing"),
            ("places", {"apikey": token, "X-Api-Key": other}, "malformed"),
            ("places", [("apikey", token), ("apikey", other)], "malformed"),
            (f"places?apikey={token}", {"Authorization": f"Api-Key {other}"}, "malformed"),
            (f"places?apikey={token}&apikey={other}", {}, "malformed"),
            (f"places?apikey={token}%zz", {}, "malformed"),
            ("places?apikey=%", {"apikey": token}, "malformed"),
        ):
            with self.subTest(target=target, headers=headers):
                self.denied(self.through(target, None, headers), 401, code)

    def test_a_stack_allows_the_further_headers_in_a_preflight(self):
        answer = self.through("places", None, PREFLIGHT, "OPTIONS")
        name, headers = "access-control-allow-headers", cors_headers(answer)
        self.assertEqual((answer.status, headers | {name: PERMISSION[name]}), (204, PERMISSION))
        self.assertCountEqual(
            headers[name].lower().split(","), [*PERMISSION[name].lower().split(","), "apikey"]
        )

    def test_a_stack_does_not_check_a_preflight_whose_url_has_the_token(self):
        key = self.payer()
        answer = self.through(f"places?apikey={key.token}", None, PREFLIGHT, "OPTIONS")
        self.assertEqual((answer.status, self.spent(key)), (204, 0))

    def test_a_stack_sends_no_query_of_a_referer(self):
        key = self.payer(allowedOrigins=[SHOP])
        self.expect(self.through("places", key, {"Referer": f"{SHOP}/cart?apikey={key.token}"}))
        (request,) = self.wire.requests_with(key.token)
        self.assertIn(request.checks[0]["origin"], (SHOP, f"{SHOP}/cart"))


class StackClientCases(StackCases):
    """Also what all frameworks of a library share."""

    def stacks(self):
        cls = type(self)
        cls.older, cls.second = self.new_proxy(), Server()
        self.older.seem_older()
        self.addClassCleanup(self.second.close)
        self.second.init()
        self.second.start()
        second = {"url": f"http://127.0.0.1:{self.second.port}", "token": self.second.root_token}
        older, dead = map(self.client_of, (self.older.url, f"http://127.0.0.1:{free_port()}"))
        nodes = self.client_of([self.wire.url, self.new_proxy().url])
        return super().stacks() | {
            "two-workspaces": [guard(), guard(workspace=self.workspace())],
            "two-tokens": [
                guard(tokenFrom=[{"header": "X-Outer"}], refundOn=SERVER_ERRORS),
                guard(tokenFrom=[{"header": "X-Inner"}]),
            ],
            "two-ledgers": [guard(refundOn=SERVER_ERRORS), guard(3, client=second)],
            "failing-open": [guard(client=dead, onUnavailable="allow"), guard()],
            "older": [guard(client=older), guard(client=older)],
            "older-refund": [guard(client=older, refundOn=SERVER_ERRORS)],
            "refund-same": [guard(refundOn=SERVER_ERRORS), guard(refundOn=SERVER_ERRORS)],
            "refund-throws": [guard(refundOn="throw")],
            "refund-refused": [guard(refundOn=SERVER_ERRORS)],
            "refund-retried": [guard(refundOn=SERVER_ERRORS, client=self.client_of(self.wire.url))],
            "refund-nodes": [guard(refundOn=SERVER_ERRORS, client=nodes)],
        }

    def test_a_stack_adds_only_headers_to_its_checks_and_only_when_needed(self):
        key = self.payer()
        for stack in ("single", "two-clients", "refund-same"):
            self.expect(self.through(stack, key))
        paid = f"{key.id} 1"
        self.assertEqual(self.sent(key, PAID), [None, None, paid, None, paid])
        self.assertEqual(self.sent(key, RECEIPT), [None, None, None, "true", "true"])
        bodies = [request.checks for request in self.wire.requests_with(key.token)]
        self.assertEqual(bodies, [bodies[0]] * 5)

    def test_a_check_in_a_stack_pays_for_no_other_workspace_or_token(self):
        key, outer, inner = self.payer(), self.payer(), self.payer()
        self.assertEqual(self.through("two-workspaces", key).json["code"], "wrong_workspace")
        self.assertEqual(self.sent(key, PAID), [None, None])
        tokens = {"X-Outer": outer.token, "X-Inner": inner.token}
        for status in (200, 500):
            self.expect(self.through("two-tokens", None, tokens | answering(status)), status)
        for one in (outer, inner):
            self.refunded(one, 1)
            self.assertEqual((self.spent(one), self.sent(one, PAID)), (1, [None, None]))

    def test_a_guard_of_a_stack_that_failed_open_has_paid_nothing(self):
        key = self.payer()
        self.expect(self.through("failing-open", key))
        self.assertEqual((self.spent(key), self.sent(key, PAID)), (1, [None]))

    def test_two_ledgers_in_a_stack_each_bill_and_refund_the_same_token(self):
        root = self.enterContext(contextlib.closing(self.second.client(self.second.root_token)))
        acme = {"slug": "acme", "name": "Acme", "prefix": "hr"}
        acme["environments"] = [{"name": "live", "tag": "live"}]
        self.expect(root.post("/v1/workspaces", acme), 201)
        here = self.imported(secrets.token_hex(16))
        there = self.imported(here.token, root)

        def spent():
            left = self.expect(root.get(f"/v1/keys/{there.id}"))["quota"]["remaining"]
            return self.spent(here), 100 - left

        self.expect(self.through("two-ledgers", here))
        self.assertEqual(spent(), (1, 3))
        self.expect(self.through("two-ledgers", here, answering(500)), 500)
        eventually(lambda: spent() == (1, 3), WAIT_SECONDS, "a refund by each ledger")

    def test_an_older_server_bills_each_guard_of_a_stack(self):
        key = self.payer()
        with self.reports(0):
            self.expect(self.through("older", key))
        self.assertEqual(self.spent(key), 2)

    def test_a_stack_reports_once_that_an_older_server_gave_no_receipt(self):
        self.use_own_driver()
        key = self.payer()
        with self.reports(0):
            self.expect(self.through("older-refund", key))
            self.refunded(key)
        with self.reports(1):
            for _ in range(3):
                self.expect(self.through("older-refund", key, answering(500)), 500)
            self.refunded(key)
        self.assertEqual((self.spent(key), self.older.receipts), (4, []))

    def test_a_check_in_a_stack_that_spent_nothing_needs_no_receipt(self):
        key = self.payer()
        with self.reports(0):
            self.expect(self.through("refund-same", key, answering(500)), 500)
            self.refunded(key, 1)

    def test_a_stack_refunds_keys_with_any_kind_of_quota(self):
        for quota in ({"limit": 1000}, {"limit": 1000, "overdraft": 10}, None):
            with self.subTest(quota):
                key = self.customer(**{"quota": quota} if quota else {})
                for status in (200, 500):
                    self.expect(self.through("refund-outer", key, answering(status)), status)
                self.refunded(key, 1, 4)
                eventually(lambda key=key: billed(self, key) == 5, WAIT_SECONDS, "a bill of 5")
                if quota:
                    self.assertEqual(self.spent(key), 5)

    def test_a_rule_of_a_stack_that_throws_is_reported_and_refunds_nothing(self):
        key = self.payer()
        with self.reports(1):
            self.expect(self.through("refund-throws", key, answering(502)), 502)
            self.refunded(key)

    def test_a_stack_reports_refused_refunds_once_and_does_not_repeat_them(self):
        self.use_own_driver()
        key, before = self.payer(), len(self.wire.receipts)
        with self.reports(1):
            with self.wire.scripted_refunds(problem(400, "invalid_receipt")):
                for _ in range(3):
                    self.expect(self.through("refund-refused", key, answering(500)), 500)
                eventually(lambda: len(self.wire.receipts) >= before + 3, WAIT_SECONDS, "refunds")
            self.refunded(key)
        attempts = self.wire.receipts[before:]
        self.assertEqual((len(attempts), self.spent(key)), (len(set(attempts)), 3))

    def test_a_stack_retries_a_refund_until_it_is_made(self):
        key = self.payer()
        # The outage outlasts the retries of one call.
        outage = [problem(503, "unavailable")] * 3
        mishaps = [[problem(409, "check_not_recorded")], outage, [batch_proxy.lose]]
        left = collections.defaultdict(mishaps.pop)

        def script(relay):
            steps = left[relay.receipt]
            (steps.pop() if steps else batch_proxy.pass_refund_on)(relay)

        with self.reports(0), self.wire.scripted_refunds(script):
            for _ in range(3):
                self.expect(self.through("refund-retried", key, answering(500)), 500)
            self.wait_for_refunds(key, 3)
        self.assertEqual(self.spent(key), 0)

    def test_the_refund_of_a_stack_fails_over_to_another_node(self):
        key, before = self.payer(), len(self.wire.receipts)
        with self.wire.scripted_refunds(problem(503, "unavailable")):
            self.expect(self.through("refund-nodes", key, answering(500)), 500)
            eventually(lambda: self.spent(key) == 0, WAIT_SECONDS, "the refund")
        self.assertEqual(len(self.wire.receipts), before + 1)

    def test_a_program_without_a_stack_can_pay_once_and_refund(self):
        key, driver = self.payer(), self.stacked
        check = {"token": key.token, "body": {"workspace": "acme", "cost": 5}}
        self.assertFalse(driver.do("verifyPaid", **check, receipt=False).get("receipt"))
        paid = {"keyId": key.id, "units": 2}
        receipt = driver.do("verifyPaid", **check, receipt=True, paid=paid)["receipt"]
        self.assertEqual(self.spent(key), 8)
        for _ in range(2):
            self.assertEqual(driver.do("refundCheck", id=receipt), {"keyId": key.id, "refunded": 3})
            self.assertEqual(self.spent(key), 5)
        error = driver.error("refundCheck", id=receipt[::-1])
        self.assertEqual(
            (error["status"], error["code"], error["unavailable"]), (400, "invalid_receipt", False)
        )

    def test_a_stack_that_refunds_without_a_key_is_refused_at_set_up(self):
        own = self.client_of(self.wire.url)
        keyless = own | {"token": ""}
        for options, is_accepted in (
            ({"client": keyless, "refundOn": [500]}, False),
            ({"client": keyless}, True),
            ({"client": own, "refundOn": [500]}, True),
        ):
            self.assertIs(self.stacked.do("acceptsGuard", body=guard(**options)), is_accepted)

    def test_a_stack_with_a_bad_place_for_tokens_is_refused_at_set_up(self):
        self.assertIs(self.stacked.do("acceptsGuard", body=guard(tokenFrom=PLACES)), True)
        for place in (
            {},
            {"scheme": "Token"},
            {"header": "Authorization"},
            {"header": "authorization"},
            {"header": "api key"},
            {"header": "Authorization", "scheme": "Api Key"},
            {"header": "apikey", "query": "apikey"},
            {"query": "apikey", "scheme": "Token"},
        ):
            with self.subTest(place):
                self.assertIs(self.stacked.do("acceptsGuard", body=guard(tokenFrom=[place])), False)

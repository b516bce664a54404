"""One case for each rule of a check's life (tools/clients/README.md). `-k life` selects them.

They add to the protocols in client_cases.py and client_stack_cases.py. Further settings:

    batch           optional: the client's switch for batches
    ownTransport    optional: code of the program sees each request, and passes it on

A GUARD may have `tokenHeader`, the name of the header that its token function returns. The handler
obeys these request headers too:

    X-Test-Stream   it sends 200, and the usual document in two pieces
    X-Test-Refund   it refunds the request twice: with X-Test-Break after the first piece, and
                    otherwise before it answers
    X-Test-Cancel   only with `hang_up_cancels`: it waits until the request is cancelled, as a
                    reverse proxy would, and answers 502

The operation `waitForRefunds` takes milliseconds in `units`, and returns a boolean. On SIGTERM, a
driver ends as the manual tells applications to.
"""

import contextlib
import http.client
import re
import signal
import time
import unittest.mock

from harness.certificates import Certificates
from harness.program import ROOT, START_SECONDS, Child, eventually

from clients import batch_proxy
from clients.batch_proxy import BATCH, SINGLE, BatchProxy, Relay
from clients.client_batch_cases import HELD_SECONDS, HTML, WAIT_SECONDS
from clients.client_driver import LISTENING
from clients.client_stack_cases import SERVER_ERRORS, WRITE, StackSteps, answering, guard

BALANCER = ROOT / "tests" / "black_box" / "clients" / "drivers" / "balancer.mjs"
REFUND, STREAM, BREAK = {"X-Test-Refund": "1"}, {"X-Test-Stream": "1"}, {"X-Test-Break": "1"}
SHORT_TIMEOUT = 3
# This is longer than a server takes to stop, and shorter than Python waits for a first attempt.
SLOW_REFUND_SECONDS = 0.25


def refusing(status, token=None, headers=HTML):
    """A proxy's handler that gives this status to single checks: of the token, or else to all."""

    class Refusing(Relay):
        def answer_check(self, script):
            if token is None or token in self.asked.tokens:
                self.send_whole(self.status, headers, b"<html>Error</html>")
            else:
                super().answer_check(script)

    Refusing.status = status
    return Refusing


def drop(relay):
    """The proxy closes the connection, and the server never sees the request."""
    relay.close_connection = True


def hang(relay):
    relay.wait_while(lambda: True)


def slow_refund(relay):
    """If the application has ended before the refund gets through, the server never sees it."""
    end = time.monotonic() + SLOW_REFUND_SECONDS
    relay.asked = batch_proxy.Request(relay.path, relay.headers, [], time.monotonic())
    relay.wait_while(lambda: time.monotonic() < end)
    batch_proxy.pass_refund_on(relay)


class LifeSteps(StackSteps):
    """Each case has its own proxy and driver."""

    def setUp(self):
        super().setUp()
        if "_life_" in self._testMethodName:
            self.wire = self.enterContext(contextlib.closing(BatchProxy(self.server)))
            self.caller = self.admin(["keys:check"])

    def live(self, **settings):
        stacks = {
            "plain": [guard()],
            "refund": [guard(refundOn=SERVER_ERRORS)],
            "by-handler": [guard(refundOn=[]), guard(5)],
            "own-token": [guard(tokenHeader="apikey")],
            "own-token-twice": [guard(tokenHeader="apikey"), guard(3, WRITE, tokenHeader="apikey")],
        }
        usual = self.client_of(self.wire.url) | {"timeout": HELD_SECONDS, "stacks": stacks}
        self.stacked = self.driver(**usual | settings)
        return self.stacked

    def break_stream(self, stack, key, headers=()):
        visit = self.stacked.begin_visit(key.token, f"/stacks/{stack}", BREAK | dict(headers))
        with contextlib.suppress(http.client.HTTPException, OSError):
            visit.answer()

    def abandon(self, key):
        """The client hangs up when the work has begun, and the handler then ends as it would."""
        if not self.hang_up_cancels:
            with self.held_in_handler("refund", key) as visit:
                visit.hang_up()
            return
        before = self.stacked.do("handlerCalls")
        visit = self.stacked.begin_visit(key.token, "/stacks/refund", {"X-Test-Cancel": "1"})
        eventually(lambda: self.stacked.do("handlerCalls") > before, WAIT_SECONDS, "the handler")
        visit.hang_up()


class LifeCases(LifeSteps):
    def has_key(self, answer, key):
        verdict = self.expect(answer)["key"]
        self.assertEqual(verdict and verdict["keyId"], key.id)

    @contextlib.contextmanager
    def beside_a_held_check(self):
        """Lets one check pass, which brings the offer. No check is lone in the block."""
        key = self.customer()
        self.has_key(self.stacked.visit(key.token), key)
        with self.wire.holding(key.token):
            held = self.stacked.begin_visit(key.token)
            eventually(lambda: self.wire.routes(key.token)[1:], WAIT_SECONDS, "the held check")
            yield
        self.has_key(held.answer(), key)

    def test_life_a_hang_up_does_not_make_work_free(self):
        key = self.payer()
        self.live()
        for _ in range(5):
            self.abandon(key)
        self.refunded(key)
        self.assertTrue(self.stacked.do("waitForRefunds", units=WAIT_SECONDS * 1000))
        self.assertEqual(self.spent(key), 5)

    def test_life_a_stalled_process_reads_what_has_arrived(self):
        keys = [self.customer(quota={"limit": 1000, "overdraft": 100}) for _ in range(3)]
        tokens = [key.token for key in keys]
        driver = self.live(timeout=SHORT_TIMEOUT, retries=0, onUnavailable="allow")
        driver.visit(self.customer().token)
        try:
            with self.wire.holding(*tokens):
                visits = [driver.begin_visit(token) for token in tokens]
                eventually(lambda: all(map(self.wire.routes, tokens)), WAIT_SECONDS, "the checks")
                driver.child.pause()
            overdue = time.monotonic() + SHORT_TIMEOUT + 0.2
            eventually(lambda: time.monotonic() > overdue, WAIT_SECONDS)
        finally:
            driver.child.signal(signal.SIGCONT)
        for visit, key in zip(visits, keys, strict=True):
            self.has_key(visit.answer(), key)
            self.assertEqual(len(self.wire.routes(key.token)), 1)

    def test_life_a_program_can_wait_for_its_refunds(self):
        key, driver = self.payer(), self.live()
        self.assertIs(driver.do("waitForRefunds", units=10), True)
        with self.wire.scripted_refunds(batch_proxy.hold_refund):
            self.expect(self.through("refund", key, answering(500)), 500)
            eventually(lambda: self.wire.receipts, WAIT_SECONDS, "the held refund")
            self.assertIs(driver.do("waitForRefunds", units=10), False)
        self.assertIs(driver.do("waitForRefunds", units=WAIT_SECONDS * 1000), True)
        self.assertEqual(self.spent(key), 0)

    def test_life_checks_that_wait_for_a_retry_hold_up_no_other(self):
        exact, other, count = self.payer(), self.customer(), 40
        self.wire.RequestHandlerClass = refusing(503, exact.token, {"Retry-After": "200"})
        driver = self.live(batch=False)
        waiting = [driver.begin_visit(exact.token) for _ in range(count)]
        eventually(lambda: len(self.wire.routes(exact.token)) == count, WAIT_SECONDS, "all checks")
        self.has_key(driver.visit(other.token), other)
        self.assertFalse(any(visit.has_answer() for visit in waiting))
        driver.child.signal(signal.SIGKILL)  # it would wait for these requests

    def test_life_a_proxy_that_cannot_reach_its_node_is_an_outage(self):
        key, direct = self.customer(), f"http://127.0.0.1:{self.server.port}"
        alone = self.live(retries=0, onUnavailable="allow")
        # An open connection keeps its handler, so only the status changes.
        handler = self.wire.RequestHandlerClass = refusing(520)
        for status in (520, 521, 522, 523, 524, 530):
            with self.subTest(status):
                handler.status = status
                self.assertEqual(self.expect(alone.visit(key.token)), {"key": None})
        self.has_key(self.live(url=[self.wire.url, direct]).visit(key.token), key)
        for status in (525, 526):  # the proxy has refused the node's certificate
            with self.subTest(status):
                handler.status = status
                self.denied(alone.visit(key.token), 500, "internal")

    def test_life_a_retry_does_not_use_a_connection_that_has_fallen_silent(self):
        authority = Certificates(self.server.directory, "balancers")
        files = authority.signed("balancer", "-addext", "subjectAltName=IP:127.0.0.1")
        log = self.server.directory / "balancer.log"
        balancer = Child([BALANCER, *files, self.server.port], log, binary="node")
        self.addCleanup(balancer.end)
        url = f"https://127.0.0.1:{balancer.wait_for_line(LISTENING, START_SECONDS)[1]}"
        names = ("SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS", "DENO_CERT")
        with unittest.mock.patch.dict("os.environ", dict.fromkeys(names, str(authority.authority))):
            driver, key = self.live(url=url, timeout=SHORT_TIMEOUT), self.customer()
        self.has_key(driver.visit(key.token), key)
        balancer.signal(signal.SIGUSR2)
        self.assertTrue(balancer.wait_for_line(re.compile("silent"), WAIT_SECONDS))
        for _ in range(3):
            self.has_key(driver.visit(key.token), key)

    def test_life_batches_pass_the_programs_own_code_only_if_it_says_so(self):
        for settings, route in (
            ({}, BATCH),
            ({"batch": False}, SINGLE),
            ({"ownTransport": True}, SINGLE),
            ({"ownTransport": True, "batch": True}, BATCH),
        ):
            with self.subTest(settings):
                key, driver = self.customer(), self.live(**settings)
                with self.beside_a_held_check():
                    self.has_key(driver.visit(key.token), key)
                self.assertEqual(self.wire.routes(key.token), [route])

    def test_life_a_dropped_batch_is_no_attempt_until_the_node_has_answered_one(self):
        token, driver = "not-a-token", self.live(retries=0, onUnavailable="allow")
        with self.beside_a_held_check(), self.wire.scripted(drop):
            for visit in driver.begin_visits([token] * 5):
                self.assertEqual(visit.answer().status, 401)
        self.assertIn(BATCH, self.wire.routes(token))
        self.assertEqual(driver.do("hookCalls"), 0)

    def test_life_after_a_first_batch_that_hangs_a_check_goes_to_the_next_node(self):
        direct, held, key = f"http://127.0.0.1:{self.server.port}", self.customer(), self.customer()
        driver = self.live(url=[self.wire.url, direct], timeout=SHORT_TIMEOUT, retries=0)
        self.has_key(driver.visit(held.token), held)
        with self.wire.holding(held.token), self.wire.scripted(hang):
            driver.begin_visit(held.token)
            eventually(lambda: self.wire.routes(held.token)[1:], WAIT_SECONDS, "the held check")
            self.has_key(driver.visit(key.token), key)
        self.assertEqual(self.wire.routes(key.token), [BATCH])

    def test_life_a_token_function_ignores_the_applications_own_bearer_token(self):
        key = self.payer()
        self.live()
        both = {"apikey": key.token, "Authorization": "Bearer a-session-of-the-application"}
        self.has_key(self.through("own-token", headers=both), key)
        self.has_key(self.through("own-token-twice", headers=both), key)
        self.assertEqual(self.through("own-token", key).status, 401)
        self.assertEqual(self.spent(key), 1 + 3)
        refused = guard(tokenHeader="apikey", tokenFrom=[{"query": "apikey"}])
        self.assertIs(self.stacked.do("acceptsGuard", body=refused), False)

    def test_life_a_handler_refunds_its_request_once(self):
        self.live()
        for stack, headers, units in (
            ("by-handler", REFUND, (1, 4)),
            ("by-handler", answering(500), ()),
            ("refund", REFUND | answering(500), (1,)),
            ("plain", REFUND, ()),
        ):
            with self.subTest(stack, headers=headers):
                key = self.payer()
                self.assertIn(self.through(stack, key, headers).status, (200, 500))
                self.refunded(key, *units)
        for headers, units in ((REFUND, (1, 4)), ({}, ())):
            with self.subTest("a stream that breaks", headers=headers):
                key = self.payer()
                self.break_stream("by-handler", key, headers)
                self.refunded(key, *units)
        self.assertEqual(len(self.wire.receipts), len(set(self.wire.receipts)))


class ShutdownCases(LifeSteps):
    """The smoke test of a runtime."""

    def stop(self, driver):
        """Stops the application in its usual way, and returns when it can send nothing more."""
        driver.http.close()
        driver.child.signal(signal.SIGTERM)
        driver.child.wait(WAIT_SECONDS)

    def test_life_the_bill_is_right_when_the_application_has_stopped(self):
        good, streamed, abandoned, broken, failing = keys = [self.payer() for _ in range(5)]
        driver = self.live()
        self.wire.refund_script = slow_refund
        for _ in range(3):
            self.expect(self.through("refund", good))
            self.expect(self.through("refund", streamed, STREAM))
            self.abandon(abandoned)
            self.break_stream("refund", broken, REFUND)
        visits = [
            driver.begin_visit(failing.token, "/stacks/refund", answering(500)) for _ in range(3)
        ]
        self.assertEqual([visit.answer().status for visit in visits], [500] * 3)
        self.stop(driver)
        self.assertEqual([self.spent(key) for key in keys], [3, 3, 3, 0, 0])

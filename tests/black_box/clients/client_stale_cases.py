"""Scenarios in which a stale answer is the last resort. `-k stale` selects them."""

import contextlib
import json
import time

from harness.program import eventually, free_port

from clients.batch_proxy import BATCH, LINES, SINGLE, BatchProxy, Relay, Request, line_of

REQUIRE = "X-Keyledger-Require"
# A library that obeyed this after `not_current` would fail the check.
PROBLEM = {"Content-Type": "application/problem+json", "Retry-After": "3600"}
SHORT_TIMEOUT = 4


class Node(BatchProxy):
    """Makes the server seem current, stale or hanging."""

    def __init__(self, upstream: object, state: str) -> None:
        super().__init__(upstream)
        self.RequestHandlerClass = NodeRelay
        self.state = state
        self.problems: list[tuple[int, str]] = []  # for the next checks; status 0 is a hang-up
        self.has_readyz = True
        self.probes: list[str] = []

    def requirements(self) -> list[str | None]:
        return [request.headers[REQUIRE] for request in self.requests]


class NodeRelay(Relay):
    def do_GET(self) -> None:
        node = self.server
        node.probes.append(self.path)
        if not node.has_readyz:
            self.send_whole(404, {}, b"")
            return
        self.asked = Request(self.path, self.headers, [], time.monotonic())
        self.wait_while(lambda: node.state == "hanging")
        self.send_whole(200 if node.state == "current" else 503, {}, b"")

    def answer_check(self, script: object) -> None:
        node = self.server
        self.wait_while(lambda: node.state == "hanging")
        if node.problems:
            self.send_problem(*node.problems.pop(0))
        elif node.state == "stale" and self.headers[REQUIRE] == "current":
            self.send_problem(503, "not_current")
        else:
            super().answer_check(script)

    def send_problem(self, status: int, code: str) -> None:
        body = {"status": status, "code": code}
        if not status:
            self.close_connection = True
        elif self.path == SINGLE:
            self.send_whole(status, PROBLEM, json.dumps(body).encode())
        else:
            indexes = range(len(self.asked.checks))
            lines = [line_of({"index": i, "status": status, "body": body}) for i in indexes]
            self.send_whole(200, {"Content-Type": LINES}, b"".join(lines))


class StaleBatchCases:
    """Mixed in beside BatchCases."""

    def nodes(self, *states: str) -> list[Node]:
        return [self.enterContext(contextlib.closing(Node(self.server, one))) for one in states]

    def test_a_batched_check_takes_a_stale_answer_last_and_in_a_batch(self) -> None:
        near, far = self.nodes("current", "stale")
        driver = self.driver(url=[near.url, far.url], retries=0)
        key, later = self.customer(), self.customer()
        with self.check_in_flight(driver, near):
            near.state = "stale"
            self.admitted(driver.visit(key.token), key)
            far.state = "current"
            self.admitted(driver.visit(later.token), later)
        first, second = near.requests_with(key.token)
        self.assertEqual((first.path, first.headers[REQUIRE]), (BATCH, "current"))
        self.assertEqual((second.path, second.headers[REQUIRE]), (BATCH, None))
        self.assertEqual(first.checks, second.checks)
        (declined,), (answered,) = near.requests_with(later.token), far.requests
        self.assertEqual(answered.headers["Idempotency-Key"], declined.checks[0]["idempotencyKey"])
        self.assertEqual(driver.do("hookCalls"), 0)


class StaleCases(StaleBatchCases):
    def test_a_lone_stale_node_is_asked_again_without_a_retry_or_an_error(self) -> None:
        (node,), key = self.nodes("stale"), self.customer()
        driver = self.application(url=node.url, retries=0)
        self.admitted(driver.visit(key.token), key)
        first, second = node.requests
        kept = {name: value for name, value in first.headers.items() if name.title() != REQUIRE}
        self.assertEqual(dict(second.headers), kept)
        self.assertEqual(first.checks, second.checks)
        self.assertTrue(driver.do("verify", token=key.token, body={})["valid"])
        raw = driver.do("call", method="POST", path=SINGLE, body={"token": key.token})
        self.assertTrue(raw["valid"])
        self.assertEqual(node.requirements(), ["current", None] * 3)
        self.assertEqual((node.probes, driver.do("hookCalls")), ([], 0))

    def test_a_stale_node_that_refuses_is_an_outage_with_its_own_code(self) -> None:
        (node,) = self.nodes("stale")
        driver = self.application(url=node.url, retries=0)
        node.problems = [(503, "stale"), (503, "not_current"), (503, "stale")]
        for _ in range(2):
            error = driver.error("verify", token="any", body={})
            self.assertEqual((error["unavailable"], error["code"]), (True, "stale"))
        self.assertEqual(node.requirements(), ["current", "current", None])

    def test_a_current_node_is_found_and_kept_behind_stale_dead_and_hanging_ones(self) -> None:
        nodes, key = self.nodes("stale", "hanging", "stale", "current"), self.customer()
        urls = [node.url for node in nodes]
        urls.insert(1, f"http://127.0.0.1:{free_port()}")
        driver = self.application(url=urls, retries=0)
        for _ in range(6):
            self.admitted(driver.visit(key.token), key)
        stale, hanging, _, current = nodes
        self.assertEqual((current.requirements(), hanging.requests), (["current"] * 6, []))
        self.assertEqual(set(current.probes), {"/readyz?require=current"})
        self.assertLess(len(stale.requests), 6)

    def test_a_node_that_has_failed_is_preferred_to_a_stale_answer(self) -> None:
        (current, stale), key = self.nodes("current", "stale"), self.customer()
        driver = self.application(url=[current.url, stale.url], retries=0)
        current.problems = [(0, "")]
        self.assertEqual([driver.visit(key.token).status for _ in range(2)], [503, 200])
        self.assertEqual(stale.requirements(), ["current"])

    def test_retries_and_a_current_nodes_errors_come_before_a_stale_answer(self) -> None:
        stale, current = self.nodes("stale", "current")
        driver = self.application(url=[stale.url, current.url], retries=1)
        current.problems = [(502, "unavailable"), (401, "revoked")]
        self.assertEqual(driver.error("verify", token="any", body={})["status"], 401)
        self.assertEqual(stale.requirements(), ["current"])

    def test_the_stale_node_answers_when_the_preferred_one_dies(self) -> None:
        (stale, current), key = self.nodes("stale", "current"), self.customer()
        driver = self.application(url=[stale.url, current.url], retries=0)
        self.admitted(driver.visit(key.token), key)
        current.close()
        self.admitted(driver.visit(key.token), key)
        self.assertEqual(stale.requirements().count(None), 1)

    def test_stale_answers_do_not_each_wait_for_a_hanging_node_and_end_with_it(self) -> None:
        (stale, hanging), key = self.nodes("stale", "hanging"), self.customer()
        driver = self.application(url=[stale.url, hanging.url], retries=0, timeout=SHORT_TIMEOUT)
        for _ in range(10):
            self.admitted(driver.visit(key.token), key)
        self.assertEqual(hanging.requests, [])
        self.assertLess(len(hanging.probes), 5)
        eventually(lambda: driver.visit(key.token) and hanging.probes[1:], what="a second probe")
        hanging.state = "current"
        eventually(lambda: driver.visit(key.token) and hanging.requests, what="a current answer")

    def test_beside_a_stale_node_one_without_readyz_gets_the_check_itself(self) -> None:
        (stale, hidden), key = self.nodes("stale", "stale"), self.customer()
        hidden.has_readyz = False
        driver = self.application(url=[stale.url, hidden.url], retries=0, timeout=SHORT_TIMEOUT)
        self.admitted(driver.visit(key.token), key)
        hidden.state = "hanging"
        for _ in range(3):
            self.admitted(driver.visit(key.token), key)
        self.assertEqual(hidden.requirements(), ["current"] * 2)

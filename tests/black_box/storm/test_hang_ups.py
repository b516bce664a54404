"""A client hangs up during each kind of wait, and the answer arrives afterwards."""

import base64
import contextlib
import random
import select
import socket
import threading
import unittest

from harness.cases import logs_on_failure
from harness.client import TIMEOUT_SECONDS, RawConnection
from harness.identity_provider import FakeProvider
from harness.program import eventually
from harness.receiver import Receiver
from keys.old_hash_steps import item

from storm.customers import make_customers
from storm.fleet import Fleet, metric
from storm.routes import workspace_body
from storm.rude_clients import Call, post, send

ABANDONED = "keyledger_http_abandoned_total"
KEYS = "/v1/workspaces/shop/keys"


def get(target, token, **headers):
    return Call("GET", target, {"Authorization": f"Bearer {token}"} | headers)


def verify(customer):
    customer.note_request()
    return post("/v1/verify", {"token": customer.token}, judge=customer.judge_verify)


class HangUps(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.fleet = cls.enterClassContext(contextlib.closing(Fleet()))
        cls.fleet.ask("POST", "/v1/workspaces", workspace_body("shop"))
        cls.customers = make_customers(cls.fleet, "shop")
        # A single edge would own each rate limit whole, and never wait for places.
        cls.fleet.add_light_edges(2, ["shop"])
        cls.edge, cls.root = cls.fleet.light_edges[0], cls.fleet.token

    @classmethod
    def tearDownClass(cls):
        for server in reversed(cls.fleet.servers):
            server.stop()

    def run(self, result=None):
        with logs_on_failure(self, result, self.fleet.servers):
            return super().run(result)

    def setUp(self):
        self.fleet.wait_until_calm()
        self.leader, self.abandoned = self.fleet.wait_for_leader(), []
        self.cancelled_before = self.cancelled()

    def tearDown(self):
        """Servers close the abandoned connections, and go on giving the right verdicts."""
        for connection in self.abandoned:
            while connection.socket.recv(65536):
                pass
        for server in self.fleet.servers:
            for customer in self.customers[:2]:
                eventually(lambda at=server, of=customer: self.is_checked(at, of), 30, "a verdict")
        self.fleet.wait_until_applied()
        self.customers[0].judge_bill(self.fleet)

    def is_checked(self, server, customer):
        self.assertEqual(self.fleet.dead(), [])
        (answer,) = send(server, [verify(customer)], "patient", random, TIMEOUT_SECONDS)
        return answer.status != 503

    def begin(self, server, call):
        connection = self.enterContext(RawConnection(server.host, server.port))
        connection.send(bytes(call))
        return connection

    def hang_up(self, server, *calls):
        for call in calls:
            self.abandoned.append(self.begin(server, call))
            self.abandoned[-1].socket.shutdown(socket.SHUT_WR)

    def cancelled(self):
        return sum(metric(server, ABANDONED) for server in self.fleet.servers)

    def wait_until_cancelled(self):
        """Requests that are answered within two seconds are never cancelled."""
        sockets = [connection.socket for connection in self.abandoned]

        def is_settled():
            readable = select.select(sockets, [], [], 0)[0]
            answered = sum(bool(end.recv(1, socket.MSG_PEEK)) for end in readable)
            return self.cancelled() - self.cancelled_before >= max(1, len(sockets) - answered)

        eventually(is_settled, 10, "the cancellation of the waiting requests")

    def key(self, **fields):
        made = self.fleet.ask("POST", KEYS, item(**fields))
        return made["key"]["id"], made["token"]

    def test_a_late_verdict_does_not_go_to_the_next_customer(self):
        paying, exhausted = self.customers[:2]
        with self.fleet.edges_stalled():
            self.hang_up(self.edge, *(verify(paying) for _ in range(4)))
            self.wait_until_cancelled()
            calls = [verify(exhausted) for _ in range(4)]
            connections = [self.begin(self.edge, call) for call in calls]
            self.edge.get("/livez")
        for call, connection in zip(calls, connections, strict=True):
            call.take(connection.answer())

    def test_while_a_light_edge_waits_for_a_charge_a_balance_or_a_lease(self):
        key, token = self.key(quota={"limit": 100, "window": None})
        with self.fleet.edges_stalled():
            charge = post(f"/v1/keys/{key}:charge", {"cost": 1}, self.root)
            latest = get("/v1/authorize/shop", token, **{"X-Ledger-At-Least": "latest"})
            self.hang_up(self.edge, charge, get("/v1/me", token), latest)
            self.wait_until_cancelled()

    def test_while_a_light_edge_waits_for_places_in_a_rate_limit(self):
        _, token = self.key(rateLimit={"limit": 20, "window": "1d"})
        with self.fleet.edges_stalled():
            self.hang_up(self.edge, *30 * [get("/v1/authorize/shop", token)])
            # The edge gives up its draw before it would cancel them.
            statuses = sorted(connection.answer().status for connection in self.abandoned)
            self.assertEqual(statuses, 20 * [200] + 10 * [429])

    def test_while_nodes_wait_for_a_commit_the_leader_or_an_event(self):
        with self.fleet.peers_stalled(self.leader):
            for node in self.fleet.nodes:
                self.hang_up(node, verify(self.customers[0]), post(KEYS, item(), self.root))
                for seq in ("latest", 10**9):
                    self.hang_up(node, get(KEYS, self.root, **{"X-Ledger-At-Least": seq}))
            self.wait_until_cancelled()

    def test_while_a_voter_waits_for_the_commit_of_a_light_edges_check(self):
        def checks_sent():
            return sum(link.sent.count(b"POST /v1/edge/check ") for link in self.fleet.edge_links)

        before, call = checks_sent(), verify(self.customers[0])
        with self.fleet.peers_stalled(self.leader):
            connection = self.begin(self.edge, call)
            eventually(lambda: checks_sent() > before, 10, "the edge's request")
            self.edge.get("/livez")  # a link records bytes just before it passes them on
            for link in self.fleet.edge_links:
                link.reset()
            self.wait_until_cancelled()
            self.assertEqual(connection.answer().status, 503)

    def test_while_a_job_waits_for_a_commit(self):
        table = f"digest,name,environment,scopes\nsha256:{64 * 'a'},old,live,a:read"
        body = {"file": base64.b64encode(table.encode()).decode()}
        with self.fleet.peers_stalled(self.leader):
            self.hang_up(self.leader, post(f"{KEYS}:import-table", body, self.root))
            self.wait_until_cancelled()

    def test_while_a_revocation_waits_for_an_edge(self):
        key, token = self.key()
        with self.fleet.edges_stalled():
            self.hang_up(self.leader, post(f"/v1/keys/{key}:revoke", {}, self.root))
            self.wait_until_cancelled()
        with contextlib.closing(self.edge.client(token)) as client:
            eventually(lambda: client.get("/v1/authorize/shop").status == 401, 30, "a denial")

    def test_while_a_webhook_and_an_identity_provider_are_slow(self):
        asked, released = threading.Semaphore(0), threading.Event()

        def slowly(answer):
            asked.release()
            released.wait(TIMEOUT_SECONDS)
            return answer

        receiver = self.enterContext(Receiver(lambda _: slowly(200)))
        provider = self.enterContext(contextlib.closing(FakeProvider()))
        provider.endpoints["keys"] = lambda _: slowly((200, provider.jwks()))
        self.fleet.ask("PUT", "/v1/identity", provider.document(f"http://{self.leader.address}"))
        self.fleet.ask("POST", "/v1/webhooks", {"url": receiver.url})
        (webhook,) = self.fleet.ask("GET", "/v1/webhooks")["items"]
        for target in (f"/v1/webhooks/{webhook['id']}:test", "/v1/sso:test"):
            self.hang_up(self.leader, post(target, {}, self.root))
            self.assertTrue(asked.acquire(timeout=TIMEOUT_SECONDS), target)
        self.wait_until_cancelled()
        released.set()

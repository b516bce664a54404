"""A check with an exact quota costs once if it is answered, and nothing otherwise."""

import collections
import contextlib
import hashlib
import json
import random
import secrets
import socket
import threading

from harness.client import RawConnection
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, make_group, short_leases
from harness.program import eventually, run_program

from edges.test_edge_limits import LimitsCase, check, send

LIMIT = 1_000_000
EXACT = {"limit": LIMIT, "window": None}


def begin_check(node, key, header=""):
    body = json.dumps({"token": key.token})
    connection = RawConnection(node.host, node.port)
    connection.send(
        f"POST /v1/verify HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n{header}"
        f"Content-Length: {len(body)}\r\n\r\n{body}".encode()
    )
    return connection


def read(node, path):
    return send(node, "GET", path, token=node.root_token).json


def costs(node, key):
    """What the key's quota has counted, and what its invoice shows."""
    usage = read(node, f"/v1/keys/{key.id}/usage")["items"]
    counted = LIMIT - read(node, f"/v1/keys/{key.id}")["quota"]["remaining"]
    return counted, sum(bucket["cost"] for bucket in usage)


def leb128(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + leb128(number >> 7)


def batch(number, keys=(), withdrawn=(), repeat=False):
    """A CheckBatch in lane 0. The check at position N costs 2 ** N."""
    body = b"\2" + 32 * b"s" + bytes([0, number, repeat]) + leb128(len(keys))
    for position, key in enumerate(keys):
        digest = key and hashlib.sha256(key.token.encode()).digest()
        body += b"\1" + digest + bytes(6) + bytes([2**position]) + bytes(3) if key else b"\0"
    body += bytes([len(withdrawn)])
    for its_number, event, position in withdrawn:
        body += bytes([0, its_number]) + leb128(event) + leb128(position) + b"\0"
    return body


class OneVoterCase(LimitsCase):
    def setUp(self):
        (self.far,) = self.fleet(1)
        self.paid = self.key(self.home, quota=EXACT)

    def expect_cost(self, units, key=None):
        key = key or self.paid
        eventually(lambda: costs(self.server, key) == (units, units), 10, f"a cost of {units}")

    def expect_sound_indexes(self):
        result = run_program("audit", "verify", "--data", self.server.data, "--derived")
        self.assertEqual(result.returncode, 0, result)

    def lose_answer(self, header=""):
        """Returns the connection of a check that is committed, and unanswered until a mend."""
        self.line.cut(answers_only=True)
        connection = self.enterContext(begin_check(self.far, self.paid, header))
        self.expect_cost(1)
        return connection

    def post(self, body, edge=None):
        """Returns the seq of the batch's event."""
        answer = self.post_as(edge or self.far, "/v1/edge/check", body)
        self.assertEqual(answer.status, 200, answer)
        low, high = answer.body[2:4]
        return low if low < 128 else low - 128 + (high << 7)


class OneVoter(OneVoterCase):
    def test_a_caller_that_has_left_pays_nothing_and_neither_does_its_account(self):
        account = self.account(quota=EXACT)
        self.paid = self.key(self.home, quota=EXACT, account=account)
        self.lose_answer().socket.close()
        self.line.mend()
        self.expect_cost(0)
        self.assertEqual(self.document(account)["quota"]["remaining"], LIMIT)

    def test_a_half_closed_caller_is_answered_and_pays(self):
        self.line.round_trip = 0.1
        with begin_check(self.far, self.paid) as connection:
            connection.socket.shutdown(socket.SHUT_WR)
            self.assertTrue(connection.answer().json["valid"])
        self.far.stop()
        self.expect_cost(1)

    def test_a_retry_after_the_refund_pays_once(self):
        self.lose_answer("Idempotency-Key: a\r\n").socket.close()
        self.line.mend()
        self.expect_cost(0)
        for node in 3 * (self.server, self.far):
            self.assertTrue(check(node, self.paid, {"Idempotency-Key": "a"}).json["valid"])
        self.expect_cost(1)
        self.expect_sound_indexes()

    def test_a_retry_before_the_refund_pays_once(self):
        self.lose_answer("Idempotency-Key: a\r\n").socket.close()
        self.assertTrue(check(self.server, self.paid, {"Idempotency-Key": "a"}).json["valid"])
        self.line.mend()
        eventually(lambda: self.far.metric("keyledger_http_abandoned_total"))
        self.far.stop()
        self.expect_cost(1)

    def test_a_later_run_refunds_what_a_killed_edge_left_open(self):
        file = self.far.data / "unsettled"
        self.lose_answer().socket.close()
        eventually(file.exists, 10, "the saved batch")
        self.far.kill()
        saved = file.read_bytes()
        self.line.mend()
        self.far.start()
        self.expect_cost(0)
        eventually(lambda: not file.exists(), 10, "the file's removal")

        self.assertTrue(check(self.far, self.paid).json["valid"])
        for content in (saved, bytes(32) + saved[32:]):  # outdated, and damaged
            self.far.stop()
            file.write_bytes(content)
            self.far.start()
            eventually(lambda: not file.exists(), 10, "the file's removal")
            self.expect_cost(1)
        self.assertIn("unsettled_checks_lost", self.far.log_tail())

    def test_a_node_that_hung_counts_only_the_callers_that_are_still_there(self):
        free = self.key(self.home)
        for node in (self.far, self.server):
            with node.paused():
                patient = self.enterContext(begin_check(node, free))
                patient.socket.shutdown(socket.SHUT_WR)
                hasty = [begin_check(node, key) for key in 10 * (free, self.paid)]
                hasty[0].socket.settimeout(0.3)
                self.assertRaises(TimeoutError, hasty[0].socket.recv, 1)
                for connection in hasty:
                    connection.socket.close()
            self.assertTrue(patient.answer().json["valid"])
        self.far.stop()
        self.restart()
        self.assertEqual((self.usage(free.id), self.usage(self.paid.id)), ({"valid": 2}, {}))

    def test_repeats_late_copies_and_withdrawals_count_once_even_after_a_crash(self):
        other = self.edge(self.own_group)
        foreign = self.key(self.workspace(), quota=EXACT)
        keys = (self.paid, foreign, self.paid)
        event = self.post(batch(1, keys))
        self.post(batch(9, withdrawn=[(1, event, 0)]), other)
        other.stop()
        self.crash()
        self.assertEqual(self.post(batch(1, keys, repeat=True)), event)
        self.post(batch(2, [None], repeat=True))
        for late in (1, 2):
            self.post(batch(late, keys))
        wrong = [(1, event, 1), (1, event, 255), (2, event, 0), (1, 0, 0), (1, 2**63, 0)]
        self.post(batch(3, withdrawn=wrong))
        self.expect_cost(5)
        self.expect_cost(0, foreign)
        for _ in range(2):
            self.post(batch(4, withdrawn=2 * [(1, event, 0)]))
        self.expect_cost(4)
        self.expect_sound_indexes()

    def test_malformed_batches_are_refused(self):
        good, dice = batch(1, [self.paid, None], [(1, 5, 0)]), random.Random(1)
        for body in (good[:-1], good + b"\0", batch(1, 161 * [None])):
            self.problem(self.post_as(self.far, "/v1/edge/check", body), 400)
        for _ in range(40):
            body = bytearray(good)
            body[dice.randrange(33, len(body))] = dice.randrange(256)
            self.assertIn(self.post_as(self.far, "/v1/edge/check", bytes(body)).status, (200, 400))


class CutOff(OneVoterCase):
    election = short_leases("it waits until a cut-off edge is stale")

    def test_a_cut_off_edge_sends_nothing_and_refunds_what_it_refused(self):
        waiting = self.lose_answer()
        self.far.wait_until_stale()
        self.problem(check(self.far, self.paid), 503, "unavailable")
        self.problem(waiting.answer(), 503, "outcome_unknown")
        self.expect_cost(1)
        self.line.mend()
        self.expect_cost(0)


class TrafficCase(ClusterCase):
    edges = 1

    def setUp(self):
        self.cluster.wait_until_applied()
        self.voters, self.full = self.cluster.nodes[:3], self.cluster.nodes[3]
        self.leader = self.cluster.wait_for_leader()
        self.home = self.workspace(self.leader)
        upstreams = sorted(self.voters, key=lambda node: node is not self.leader)
        self.light = LightEdge(upstreams, make_group(self.leader, self.home, [self.home]))
        self.addCleanup(self.light.close)
        self.light.start()
        self.addCleanup(self.light.stop)

    @contextlib.contextmanager
    def traffic(self, victim, with_free=False):
        """All other nodes allow every check during the block, and bill exactly those."""
        paid, free = self.key(self.full, self.home, quota=EXACT), self.key(self.full, self.home)
        nodes = [node for node in (*self.cluster.nodes, self.light) if node is not victim]
        kinds = [(paid, False), (paid, True)] + with_free * [(free, False)]
        done, codes = threading.Event(), collections.defaultdict(list)

        def ask(node, key, keyed):
            while not done.wait(0.03):
                headers = {"Idempotency-Key": secrets.token_hex(8)} if keyed else {}
                codes[node.port, key.id, keyed].append(check(node, key, headers).json["code"])

        def progress():
            before = {who: len(seen) for who, seen in codes.items()}
            eventually(lambda: all(len(codes[who]) > n + 2 for who, n in before.items()), 20)

        threads = [threading.Thread(target=ask, args=(n, *kind)) for n in nodes for kind in kinds]
        for thread in threads:
            thread.start()
        try:
            eventually(lambda: len(codes) == len(threads))
            yield progress
            progress()
        finally:
            done.set()
            for thread in threads:
                thread.join()
        self.assertEqual({who: set(s) for who, s in codes.items() if set(s) != {"valid"}}, {})
        served = sum(len(seen) for who, seen in codes.items() if paid.id in who)
        eventually(lambda: costs(self.full, paid) == (served, served), 10, f"a cost of {served}")


class StoppedLeaders(TrafficCase):
    def test_a_rolling_restart_refuses_nothing(self):
        for _ in self.voters:
            leader = self.cluster.wait_for_leader()
            with self.traffic(leader, with_free=True):
                leader.stop()
                self.key(self.full, self.home)  # the edge needs its feed for the next lease
                self.cluster.wait_until_applied(leader.start())


class FailedLeaders(TrafficCase):
    arguments = quick_election("no check may fail in an election with the server's default", 0.5)

    def test_a_killed_leader_bills_nothing_twice(self):
        with self.traffic(self.leader):
            self.leader.kill()
        self.leader.start()

    def test_a_hanging_leader_is_left_and_its_late_copies_cost_nothing(self):
        with self.traffic(self.leader) as progress:
            with self.leader.paused():
                progress()
            self.cluster.wait_until_applied()

    def test_without_a_majority_nothing_is_sent(self):
        paid = self.key(self.leader, self.home, quota=EXACT)
        last, second = (node for node in self.voters if node is not self.leader)
        with self.leader.paused(), second.paused():
            for node in (last, self.full, self.light):
                eventually(lambda at=node: not at.is_ready(), 20, "a stale node")
                answer = check(node, paid)
                self.assertEqual((answer.status, answer.json["code"]), (503, "unavailable"))
        self.cluster.wait_until_applied()
        self.assertEqual(costs(self.full, paid), (0, 0))

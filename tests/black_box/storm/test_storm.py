"""Rude clients call every route of a whole fleet, while its links, disks and processes fail."""

import collections
import random
import time
import unittest

from harness.batches import BATCH, FORMS, results_of
from harness.budget import LONG, SANITIZED, SEED
from harness.cases import logs_on_failure
from harness.client import PATIENCE, TIMEOUT_SECONDS
from harness.cluster import quick_election
from harness.identity_provider import FakeProvider
from harness.program import eventually
from harness.receiver import Receiver
from harness.restorable import assert_restorable

from storm import faults
from storm.customers import make_customers
from storm.fleet import EDGE_CONNECTION, Fleet, memory_mib, metric
from storm.routes import MAKERS, YARD, Routes, workspace_body
from storm.rude_clients import RUDE, Call, Crowd, post, send

SHOP = "shop"
FIRST_STORM = ("stall light edge", "kill leader", "stop_while_stalled light edge", "stop follower")
FIRST_STORM += ("slow_disk leader", "slow_link follower")
SECOND_STORM = ("pause leader", "reload edges", "stall leader", "stall full edge")
# A node opens these on first use and keeps them: the poller of Go's runtime, the reactor of the
# thread that calls identity providers, RocksDB's diagnostic log, and the tables' spill file.
OPENED_ONCE = collections.Counter(
    {
        "pipe:[]": 2,
        "anon_inode:[eventpoll]": 2,
        "anon_inode:[eventfd]": 1,
        "anon_inode:[timerfd]": 1,
        "ledger/ledger/LOG": 1,
        "ledger/# (deleted)": 1,
    }
)
# For the feed, the lease and the reports, and a spare one; at whichever voter the edge used last.
CONNECTIONS_PER_EDGE = 4
# The ledger grows, and allocators keep some of what is freed.
MEMORY_SLACK_MIB, MEMORY_SLACK_SHARE = 8, 0.1
STORMS_TO_WARM_UP = 4
# A restart replays the ledger, which keeps growing meanwhile. Under a sanitizer, each restart would
# therefore take longer than the one before, so several new fleets share the faults of a long run.
FLEETS = 3 if LONG and SANITIZED else 1
# Clients only get refusals from these. The first seven succeed for the fleet's own light edges.
REFUSED = {"followEdgeFeed", "askEdgeLease", "reportEdgeUsage", "askEdgeAllowance"}
REFUSED |= {"commitEdgeCheck", "rehashEdgeTokens", "listEdgeBalances", "forgetEdge", "getDenial"}
REFUSED |= {"finishSso", "reportGitHubLeaks", "signReview", "listReviewReceipts"}


class Storm(unittest.TestCase):
    fleet_number = 0

    def run(self, result=None):
        self.fleet = Fleet(quick_election("faults must outlast elections and leases", 1))
        self.receiver, self.provider = Receiver(), FakeProvider()
        self.servers = self.fleet.servers
        try:
            with logs_on_failure(self, result, self.servers):
                return super().run(result)
        finally:
            for part in (self.fleet, self.receiver, self.provider):
                part.close()

    def setUp(self):
        for slug in (SHOP, YARD):
            self.fleet.ask("POST", "/v1/workspaces", workspace_body(slug))
        self.customers = make_customers(self.fleet, SHOP)
        self.batch_types = set()  # of the responses that had a verdict
        self.fleet.add_light_edges(2, [SHOP, YARD])
        self.servers += self.fleet.light_edges
        self.choice = random.Random(SEED)
        self.routes = Routes(self.fleet, self.receiver, self.provider, random.Random(SEED))
        self.fleet.wait_until_calm()

    def check_call(self, choice):
        customer = choice.choice(self.customers)
        customer.note_request()
        if choice.random() < 0.5:
            body = {"token": customer.token, "durable": choice.random() < 0.2}
            call = post("/v1/verify", body, judge=customer.judge_verify)
        else:
            headers = {"Authorization": f"Bearer {customer.token}"}
            call = Call("GET", f"/v1/authorize/{SHOP}", headers, judge=customer.judge_authorize)
        if choice.random() < 0.1:
            call.headers["X-Ledger-At-Least"] = "latest"
        return call

    def batch_call(self, choice):
        customers = choice.choices(self.customers, k=choice.choice((1, 4, 12)))
        for customer in customers:
            customer.note_request()

        def judge(answer):
            for customer, result in zip(customers, results_of(answer, len(customers)), strict=True):
                if result.status != 503:
                    customer.judge_verify(result)
                    self.batch_types.add(answer.header("Content-Type"))

        checks = [{"token": one.token, "durable": choice.random() < 0.2} for one in customers]
        call = post(BATCH, {"checks": checks}, judge=judge)
        call.headers |= choice.choice(FORMS)
        if choice.random() < 0.1:
            call.headers["X-Ledger-At-Least"] = "latest"
        return call

    def check(self, choice):
        server = choice.choice(self.fleet.nodes + 3 * self.fleet.light_edges)
        makers = [self.batch_call, *4 * [self.check_call]]
        calls = [choice.choice(makers)(choice) for _ in range(choice.choice((1, 1, 3)))]
        manner = choice.choice(("patient", "patient", "time out", *RUDE))
        answers = send(server, calls, manner, choice)
        # A batch gets 200 even if all its checks get 503.
        single = (one for call, one in zip(calls, answers, strict=False) if call.target != BATCH)
        return [manner, *("verdicts" for answer in single if answer.status != 503)]

    def administer(self, choice):
        name, manner = self.routes.draw(), choice.choice(RUDE)
        call = self.routes.call(name, is_plain=choice.random() < 0.6)
        node = choice.choice(self.fleet.nodes)
        send(node, [call], manner, choice)
        if manner != "break off" and node.is_running():
            self.uncalled.discard(name)
        if name in ("chargeKey", "refundKey") or choice.random() < 0.1:
            send(choice.choice(self.fleet.light_edges), [call], manner, choice)
        if name in MAKERS:
            send(node, [self.routes.call(name, is_plain=True)], "patient", choice)
        return [manner]

    def rehearse(self):
        """Shows that the storm's requests get past validation, to the code that waits."""
        last = {}

        def is_answered(name):
            call = self.routes.call(name, is_plain=True)
            leader = self.fleet.wait_for_leader()
            (last[name],) = send(leader, [call], "patient", self.choice, TIMEOUT_SECONDS)
            return last[name].status != 503

        for name in self.routes.operations:
            # An earlier operation may have ended what this one is about.
            for steps in ([name], ["createPlan", "setCustomer", "createWorkload", *MAKERS, name]):
                for step in steps:
                    eventually(lambda step=step: is_answered(step), 30, f"an answer to {step}")
                if name in self.routes.succeeded | REFUSED:
                    break
        failed = set(self.routes.operations) - self.routes.succeeded - REFUSED
        self.assertFalse(failed, "".join(f"\n{name}: {last[name]}" for name in failed))

    def storm(self, names):
        self.uncalled = set(self.routes.operations)
        actions = 24 * [self.check] + 16 * [self.administer]
        with Crowd(self.choice.random(), actions, pause=0.1 * PATIENCE) as crowd:
            for name in names:
                self.wait_for_verdicts(crowd, f"before '{name}'")
                with faults.ALL[name](self.fleet, self.choice):
                    time.sleep(self.choice.uniform(3.5, 4.5))
            self.wait_for_verdicts(crowd, "after the last fault")
            eventually(lambda: not self.uncalled, 120, "a call of every route")
        self.assert_unharmed(crowd, "at the end")
        self.fleet.wait_until_calm()
        print(f"storm of {len(names)} faults: {dict(crowd.counts)}")

    def wait_for_verdicts(self, crowd, when):
        enough = crowd.counts["verdicts"] + 100

        def has_recovered():
            self.assert_unharmed(crowd, when)
            return crowd.counts["verdicts"] >= enough

        eventually(has_recovered, 60, f"verdicts {when}")

    def assert_unharmed(self, crowd, when):
        if harm := self.fleet.dead() + crowd.failures[:5]:
            self.fail("\n".join([f"{when}, with seed {SEED}:", *harm]))

    def storm_until_memory_is_level(self, names):
        """A leak grows in every storm. A process that first takes on a role grows in only one."""
        sizes = {server: [memory_mib(server)] for server in self.servers}
        growing = set(self.servers)
        for _ in range(STORMS_TO_WARM_UP + 1):
            self.storm(names)
            for server, size in sizes.items():
                size.append(memory_mib(server))
                if size[-1] <= size[-2] * (1 + MEMORY_SLACK_SHARE) + MEMORY_SLACK_MIB:
                    growing.discard(server)
            if not growing:
                break
        print(f"MiB after each storm: {list(sizes.values())}")
        self.assertEqual([sizes[server] for server in growing], [])

    def delete_webhooks(self):
        """Each has up to 8 connections for as long as the receiver needs for its backlog."""
        for webhook in self.fleet.ask("GET", "/v1/webhooks")["items"]:
            self.fleet.ask("DELETE", f"/v1/webhooks/{webhook['id']}")

    def wait_until_released(self, server, before):
        """Idle connections of light edges last 45 seconds."""
        edges = self.fleet.light_edges
        allowed = before.copy() if server in edges else before + OPENED_ONCE
        allowed[EDGE_CONNECTION] = CONNECTIONS_PER_EDGE * (1 if server in edges else len(edges))
        try:
            eventually(lambda: self.fleet.descriptors(server) <= allowed, 75, "closed descriptors")
        finally:
            print(f"{type(server).__name__} gained {dict(self.fleet.descriptors(server) - before)}")
        eventually(lambda: metric(server, "keyledger_http_bodies_bytes") == 0, 10, "freed bodies")

    def test_no_process_dies_and_every_answer_belongs_to_its_request(self):
        first, second = list(FIRST_STORM), list(SECOND_STORM)
        if LONG:
            each = (1 if SANITIZED else 2) * list(faults.ALL)
            first += self.choice.sample(each, len(each))
            second += self.choice.sample(list(faults.PASSING), len(faults.PASSING))
        first, second = first[self.fleet_number :: FLEETS], second[self.fleet_number :: FLEETS]
        self.rehearse()
        descriptors_before = {server: self.fleet.descriptors(server) for server in self.servers}
        # The last faults warm up the processes that were restarted.
        self.storm([*first, "stall light edge"])
        # A sanitizer's own memory grows for several storms, and LeakSanitizer finds leaks exactly.
        (self.storm if SANITIZED else self.storm_until_memory_is_level)(second)
        self.delete_webhooks()
        for server in self.servers:
            self.wait_until_released(server, descriptors_before[server])
        self.assertEqual(len(self.batch_types), len(FORMS))
        for customer in self.customers:
            self.assertEqual(bool(customer.allowed), customer.code == "valid")
            customer.judge_bill(self.fleet)
        # LeakSanitizer reports when a process ends.
        for server in reversed(self.servers):
            server.stop()
        for node in self.fleet.nodes:
            assert_restorable(self, node.data)


if FLEETS > 1:

    class SecondFleet(Storm):
        fleet_number = 1

    class ThirdFleet(Storm):
        fleet_number = 2

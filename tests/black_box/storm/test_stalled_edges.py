"""Six light edges behind the nginx recipe check keys with quotas while their network stalls."""

import contextlib
import json
import time
import unittest

from gateways import gateways, test_gateways
from harness.budget import SEED, budget
from harness.client import Client
from harness.program import ROOT, eventually

from storm.customers import make_customers
from storm.fleet import Fleet
from storm.rude_clients import Crowd

STALLS, STALL_SECONDS = budget(2, 20), 4


class StalledEdges(unittest.TestCase):
    def setUp(self):
        test_gateways.setUpModule()
        self.fleet = self.enterContext(contextlib.closing(Fleet()))
        profile = json.loads((ROOT / "tools/profiles/hostreach.json").read_text())
        self.fleet.ask("POST", "/v1/workspaces", profile)
        self.customers = make_customers(self.fleet, "hostreach")
        self.fleet.add_light_edges(6, ["hostreach"])
        ports = [edge.port for edge in self.fleet.light_edges]
        app = self.enterContext(contextlib.closing(gateways.App()))
        self.nginx = self.enterContext(contextlib.closing(gateways.Nginx(ports, app.port)))

    def call_application(self, choice):
        customer = choice.choice(self.customers)
        customer.note_request()
        with contextlib.closing(
            Client("127.0.0.1", self.nginx.hostreach, customer.token)
        ) as client:
            answer = client.get("/me")
        if answer.status != 503:
            seen = dict(answer.json["headers"]) if answer.status == 200 else {}
            customer.judge_authorize(answer, seen.get("X-Key-Id"))
        return [answer.status]

    def wait_for_traffic(self, crowd):
        enough = crowd.counts[200] + 200

        def flows():
            self.assertEqual(self.fleet.dead() + crowd.failures[:5], [])
            return crowd.counts[200] >= enough

        eventually(flows, 60, "allowed requests")

    def test_no_edge_crashes_and_no_verdict_is_wrong(self):
        with Crowd(SEED, 40 * [self.call_application], pause=0.15) as crowd:
            self.wait_for_traffic(crowd)
            for _ in range(STALLS):
                timeouts = crowd.counts[503]
                with self.fleet.edges_stalled():
                    time.sleep(STALL_SECONDS)
                    eventually(lambda before=timeouts: crowd.counts[503] > before)
                self.wait_for_traffic(crowd)
        self.assertEqual(self.fleet.dead() + crowd.failures[:5], [])
        self.fleet.wait_until_calm()
        for customer in self.customers:
            customer.judge_bill(self.fleet)
        for edge in self.fleet.light_edges:
            edge.stop()
        print(f"statuses through {STALLS} stalls: {dict(crowd.counts)}")

"""tools/billing/stripe_meter.py, against a mock with the rules of Stripe's meter events."""

import collections
import datetime
import http.server
import json
import os
import sys
import threading
import urllib.parse

from harness.cases import seconds_of
from harness.moved_clock import DAY, HOUR
from harness.program import PATIENCE, ROOT, eventually, run_command
from limits.limit_cases import LimitCase


class Stripe(http.server.HTTPServer):
    """All its subscriptions renew on the first of the month."""

    def __init__(self, clock):
        super().__init__(("127.0.0.1", 0), MeterEvents)
        self.clock, self.identifiers = clock, {}
        self.usage = collections.defaultdict(collections.Counter)
        self.faults = {}  # by customer: a status, or "lost" for an answer that never arrives

    def take(self, event):
        now, name, moment = self.clock.now(), event["identifier"], int(event["timestamp"])
        if len(name) > 100 or not now - 35 * DAY <= moment <= now + 300:
            return 400, "Invalid identifier or timestamp."
        if now < self.identifiers.get(name, 0) + DAY:
            return 400, f"An event already exists with identifier {name}."
        self.identifiers[name] = now
        month, last_open = (
            f"{datetime.datetime.fromtimestamp(time, datetime.UTC):%Y-%m}"
            for time in (moment, now - HOUR)
        )
        # An event for a finalized invoice is accepted, and never billed.
        if month >= last_open:
            self.usage[event["payload[stripe_customer_id]"]][month] += int(event["payload[value]"])
        return 200, ""

    def invoices(self):
        return {
            customer: {month: max(units, 0) for month, units in months.items()}
            for customer, months in self.usage.items()
        }


class MeterEvents(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        form = self.rfile.read(int(self.headers["Content-Length"])).decode()
        event = dict(urllib.parse.parse_qsl(form))
        fault = self.server.faults.get(event["payload[stripe_customer_id]"])
        if (self.path, self.headers["Authorization"]) != ("/v1/billing/meter_events", "Bearer sk"):
            fault = 401
        status, message = (fault, "No.") if isinstance(fault, int) else self.server.take(event)
        if fault != "lost":
            self.send_response(status)
            self.end_headers()
            self.wfile.write(
                json.dumps({"error": {"message": message}} if message else {}).encode()
            )

    def log_message(self, *_):
        pass


class Meter(LimitCase):
    def setUp(self):
        super().setUp()
        self.stripe = Stripe(self.clock)
        threading.Thread(target=self.stripe.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.stripe.server_close)
        self.addCleanup(self.stripe.shutdown)
        self.shop = f"/v1/workspaces/{self.home}"

    def run_job(self, *more, status=0):
        environment = os.environ | self.clock.environment
        environment |= {"STRIPE_API_KEY": "sk", "no_proxy": "*"}
        environment |= {"KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}"}
        environment |= {"KEYLEDGER_TOKEN": self.server.root_token}
        command = [sys.executable, ROOT / "tools/billing/stripe_meter.py", "--free", "test"]
        command += ["--workspace", self.home, "--state", self.server.directory / "stripe.db"]
        command += ["--stripe", f"http://127.0.0.1:{self.stripe.server_port}", *more]
        done = run_command(
            command, env=environment, capture_output=True, text=True, timeout=60 * PATIENCE
        )
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def begin(self, month):
        self.clock.move_to(seconds_of(f"{month}-01T00:05:00Z"))

        def are_final():
            items = self.expect(self.root.get(f"{self.shop}/statements"))["items"]
            return all(item["final"] for item in items)

        eventually(are_final, 20, "final statements")

    def test_each_unit_is_on_one_invoice_whatever_fails(self):
        keys = {}
        for owner in ("a &b", "repeated", "in doubt", "never arrived", "refused"):
            self.expect(
                self.root.put(f"{self.shop}/customers/{urllib.parse.quote(owner)}", {}), 201
            )
            keys[owner] = self.key(self.home, owner=owner)
            self.charge(keys[owner], 400)
        self.charge(self.key(self.home, owner="a &b", environment="test"), 7)
        self.assertIn("--start", self.run_job(status=1))
        self.run_job("--start", "2025-09-01T00:00:00Z")

        self.begin("2025-10")
        faults = {"repeated": "lost", "in doubt": "lost", "never arrived": 503, "refused": 429}
        self.stripe.faults = faults
        self.assertEqual(len(self.run_job(status=1).splitlines()), 4)
        del faults["repeated"]
        self.assertEqual(len(self.run_job(status=1).splitlines()), 3)
        faults.clear()
        self.clock.move(25 * HOUR)
        self.assertEqual(self.run_job(status=1).count("Stripe may have it"), 2)
        items = self.expect(self.root.get(f"{self.shop}/statements"))["items"]
        ids = {item["owner"]: item["id"] for item in items}
        self.run_job("--sent", ids["in doubt"], "--resend", ids["never arrived"])

        self.refund(keys["a &b"], 300)
        self.begin("2025-11")
        self.run_job()
        self.charge(keys["a &b"], 1000)
        self.begin("2025-12")
        self.run_job()
        self.clock.move(25 * HOUR)
        self.run_job("--start", "2025-09-01T00:00:00Z")
        expected = {"a &b": {"2025-09": 400, "2025-11": 700}}
        expected |= {"repeated": {"2025-09": 400}, "in doubt": {"2025-09": 400}}
        expected |= {"never arrived": {"2025-10": 400}, "refused": {"2025-10": 400}}
        self.assertEqual(self.stripe.invoices(), expected)

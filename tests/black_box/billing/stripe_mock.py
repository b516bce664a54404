"""A mock with the rules of Stripe's meter events, and one of a ledger with given statements.

The rules are from docs.stripe.com: /rate-limits, and recording-usage-api and configure-grace-period
under /billing/subscriptions/usage-based.
"""

import collections
import datetime
import http.server
import json
import os
import sys
import threading
import time
import urllib.parse

from harness.moved_clock import DAY, HOUR
from harness.program import PATIENCE, ROOT, run_command

SCRIPT = ROOT / "tools/billing/stripe_meter.py"
RATES = {"Bearer sk_live_mock": 1000, "Bearer sk_test_mock": 25}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, status, document):
        body = document if isinstance(document, bytes) else json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Mock(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, handler):
        super().__init__(("127.0.0.1", 0), handler)
        self.origin, self.connections = f"http://127.0.0.1:{self.server_port}", 0

    def get_request(self):
        self.connections += 1
        return super().get_request()


class Stripe(Mock):
    """All its subscriptions renew on the first of the month, at midnight in UTC."""

    def __init__(self, clock):
        super().__init__(MeterEvents)
        self.clock, self.identifiers = clock, {}
        self.usage = collections.defaultdict(collections.Counter)
        self.meters = {}  # further event names, each with a Counter by customer
        # By customer: a status, "lost" for an answer that never arrives, "page" for a proxy's 200,
        # or "close" to hang up after the answer. A list has the faults of the next requests.
        self.faults = {}
        self.work = lambda customer: None  # runs while a call is under way
        self.lock, self.busy, self.arrivals = threading.Lock(), set(), collections.deque()
        self.collisions = 0

    def call(self, event, rate):
        customer = event["payload[stripe_customer_id]"]
        with self.lock:
            while self.arrivals and self.arrivals[0] <= time.monotonic() - 1:
                self.arrivals.popleft()
            if len(self.arrivals) >= rate:
                return 429, "Too many requests."
            self.arrivals.append(time.monotonic())
            if customer in self.busy:
                self.collisions += 1
                return 429, "Another call for this customer and meter is under way."
            self.busy.add(customer)
        self.work(customer)
        with self.lock:
            self.busy.remove(customer)
            return self.take(event)

    def take(self, event):
        now, name, moment = self.clock.now(), event["identifier"], int(event["timestamp"])
        if len(name) > 100 or not now - 35 * DAY <= moment <= now + 300:
            return 400, "Invalid identifier or timestamp."
        if now < self.identifiers.get(name, 0) + DAY:
            return 400, f"An event already exists with identifier {name}."
        self.identifiers[name] = now
        month, last_open = (
            f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m}"
            for seconds in (moment, now - HOUR)
        )
        # An event for a finalized invoice or an unknown meter is accepted, and never billed.
        if month >= last_open and event["event_name"] == "api_usage":
            self.usage[event["payload[stripe_customer_id]"]][month] += int(event["payload[value]"])
        if month >= last_open and event["event_name"] in self.meters:
            units = {event["payload[stripe_customer_id]"]: int(event["payload[value]"])}
            self.meters[event["event_name"]].update(units)
        return 200, ""

    def invoices(self):
        return {
            customer: {month: max(units, 0) for month, units in months.items()}
            for customer, months in self.usage.items()
        }


class MeterEvents(Handler):
    def do_POST(self):
        form = self.rfile.read(int(self.headers["Content-Length"])).decode()
        event = dict(urllib.parse.parse_qsl(form))
        fault = self.server.faults.get(event["payload[stripe_customer_id]"])
        if isinstance(fault, list):
            fault = fault.pop(0) if fault else None
        rate = RATES.get(self.headers["Authorization"])
        if self.path != "/v1/billing/meter_events" or not rate:
            fault = 401
        elif self.headers["Content-Type"] != "application/x-www-form-urlencoded":
            fault = 400
        if fault == "page":
            self.respond(200, b"<html>")
            return
        status, message = (
            (fault, "No.") if isinstance(fault, int) else self.server.call(event, rate)
        )
        self.close_connection |= fault in ("lost", "close")
        if fault != "lost":
            self.respond(status, {"error": {"message": message}} if message else {})


class Ledger(Mock):
    """Serves `items`, oldest first, as the final statements of the workspace `shop`."""

    def __init__(self):
        super().__init__(Statements)
        self.items, self.environments, self.plans = [], ["live", "test"], ["trial", "pro"]
        self.history_status = 200


class Statements(Handler):
    def do_GET(self):
        ledger, url = self.server, urllib.parse.urlsplit(self.path)
        match url.path.removeprefix("/v1/workspaces/shop/").split("/"):
            case ["plans"]:
                self.respond(200, {"items": [{"slug": slug} for slug in ledger.plans]})
            case ["customers", owner, "statements"]:
                items = [i for i in ledger.items if i["owner"] == urllib.parse.unquote(owner)]
                self.respond(ledger.history_status, {"items": items[::-1]})
            case ["statements"]:
                (since,) = urllib.parse.parse_qs(url.query)["endedAfter"]
                items = [item for item in ledger.items if item["until"] > since]
                end = max((item["until"] for item in items), default=since)
                self.respond(
                    200, {"items": items, "environments": ledger.environments, "endedUntil": end}
                )
            case _:
                self.respond(404, {})


def line(cost, plan="pro", environment="live", late=False, prepaid=0, overage=0):
    split = {"fromPlan": cost - prepaid - overage, "fromCredits": prepaid, "overage": overage}
    return {"plan": plan, "environment": environment, "adjustment": late, "cost": cost} | split


def statement(owner, until, lines, **fields):
    """Has the fields that a billing job reads."""
    item = {"id": f"stmt_{owner}_{until[:10]}", "customer": f"key_{owner}", "owner": owner}
    item |= {"until": until, "included": None, "credits": 0, "status": "active", "lines": lines}
    item["plan"] = "pro"
    item["plans"] = [{"plan": i["plan"], "cost": i["cost"]} for i in lines if not i["adjustment"]]
    for total, parts in (("cost", "environments"), ("adjustments", "adjustmentsByEnvironment")):
        sums = collections.Counter()
        for one in lines:
            if one["adjustment"] == (total == "adjustments"):
                sums[one["environment"]] += one["cost"]
        item[total] = sums.total()
        item[parts] = {name: units for name, units in sums.items() if name and units}
    return item | fields


def serve(case, mock):
    threading.Thread(target=mock.serve_forever, args=(0.01,), daemon=True).start()
    case.addCleanup(mock.server_close)
    case.addCleanup(mock.shutdown)
    return mock


def run_script(stripe, options, environment, script=SCRIPT):
    """Runs it against the mock, on the mock's clock, and without this machine's proxies."""
    plain = {name: value for name, value in os.environ.items() if "_proxy" not in name.lower()}
    plain |= stripe.clock.environment | {"STRIPE_API_KEY": "sk_live_mock"}
    command = [sys.executable, script, *options, "--stripe", stripe.origin]
    return run_command(
        command, env=plain | environment, capture_output=True, text=True, timeout=60 * PATIENCE
    )

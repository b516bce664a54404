#!/usr/bin/env python3
"""Sends each final statement to Stripe's meters, once. Run it every five minutes.

Owners are Stripe's customer IDs. The environment has KEYLEDGER_URL, KEYLEDGER_TOKEN (with the scope
keys:read) and STRIPE_API_KEY. It exits with 1 while a statement is unsent, and says why.

If an option names an unknown plan, environment or meter, no new statement is billed, so that a
typing error can't bill free units. A name that has worked once stays valid.
"""

import argparse
import base64
import collections
import concurrent.futures
import dataclasses
import datetime
import enum
import fcntl
import http.client
import json
import os
import queue
import random
import sqlite3
import ssl
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any, NamedTuple

# Stripe remembers an identifier for 24 hours, and finalizes an invoice an hour after its period.
REPEAT_SECONDS = 23 * 3600
INVOICE_SECONDS = 50 * 60
PARALLEL_REQUESTS = 32
# Stripe allows 1,000 meter events a second, and a sandbox 25 requests of any kind.
LIVE_RATE, SANDBOX_RATE = 900, 20
SECONDS_BEFORE_ATTEMPTS = (0, 0.1, 0.4, 1.2)
CUSTOMERS_PER_COMMIT = 64
NO_PLAN = "-"
COST, CHECKS = "cost", "checks"  # the built-in meters
FURTHER_PLANS = "*"  # those that a statement has no room to name
ALL_HELD = None  # what --bill-held stands for without an ID
NETWORK_ERRORS = (OSError, ValueError, http.client.HTTPException)
BILL_YOURSELF = "bill it yourself and give --sent"
SKIP_REASON = (
    "--skip-plan and --skip-expired need a period that is all in ledger format 6, "
    f"and names all its plans; {BILL_YOURSELF}, or give --bill-held"
)
FREE_REASON = (
    '--free doesn\'t work for meters, unlike "free": true in the workspace; '
    f"{BILL_YOURSELF}, or give --bill-held"
)
UNKNOWN_MIX_REASON = (
    "--hold-mixed needs a period that is all in ledger format 6; "
    f"{BILL_YOURSELF}, or give --bill-held"
)

TABLES = """
PRAGMA secure_delete = ON;
CREATE TABLE IF NOT EXISTS progress (workspace TEXT PRIMARY KEY, ended_until TEXT);
CREATE TABLE IF NOT EXISTS seen (id TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS owed (customer TEXT PRIMARY KEY, units INTEGER);
CREATE TABLE IF NOT EXISTS unsent (
    id TEXT PRIMARY KEY, owner TEXT, until REAL, units INTEGER, in_doubt_since REAL
);
CREATE TABLE IF NOT EXISTS held (id TEXT PRIMARY KEY, workspace TEXT, statement TEXT);
CREATE TABLE IF NOT EXISTS known (workspace TEXT, kind TEXT, name TEXT);
"""


class Line(NamedTuple):
    plan: str | None  # None if the statement doesn't say
    environment: str | None
    is_adjustment: bool
    units: int  # without those that are known to be prepaid
    overage: int = 0


class Statement(NamedTuple):
    """Of one meter. Unless that is `cost`, `id` and `customer` end with a dot and its name."""

    id: str
    customer: str
    owner: str | None
    until: float
    is_split: bool  # it states its plans, status and prepaid units
    is_expired: bool | None  # None if the statement doesn't say
    hints_at_credits: bool
    hides_plans: bool
    lines: list[Line]
    doubt: str | None = None  # a reason for holding it that outlasts the option
    last_plan: str | None = None  # None if an older script has held the statement
    mix: str | None = None  # why --hold-mixed has held it, which also outlasts the option


class Price(NamedTuple):
    event: str
    only_overage: bool


class Kind(enum.Enum):
    BILLED = enum.auto()
    FREE = enum.auto()
    EXPIRED = enum.auto()


@dataclasses.dataclass
class Lot:
    """Units that a refund can still take back."""

    kind: Kind
    units: int


@dataclasses.dataclass
class Unsent:
    id: str
    owner: str | None
    until: float
    units: int
    in_doubt_since: float | None  # the first attempt that Stripe may have received


class Result(enum.Enum):
    RECEIVED = enum.auto()
    REFUSED = enum.auto()
    BUSY = enum.auto()
    UNKNOWN = enum.auto()


class UnknownNameError(Exception):
    pass


def warn(text: str) -> None:
    print(text, file=sys.stderr)


def meter_of(item: Statement | Unsent) -> str:
    return item.id.partition(".")[2] or COST


def read_line(line: dict[str, Any]) -> Line:
    plan, units = line["plan"] or NO_PLAN, line["cost"] - line["fromCredits"]
    return Line(plan, line.get("environment"), line["adjustment"], units, line["overage"])


def read_lines(item: dict[str, Any]) -> list[Line]:
    if item.get("lines") is not None:
        return [read_line(line) for line in item["lines"]]
    lines = []
    for total, parts in (("cost", "environments"), ("adjustments", "adjustmentsByEnvironment")):
        shares = item[parts] | {None: item[total] - sum(item[parts].values())}
        lines += [Line(None, name, total != "cost", units) for name, units in shares.items()]
    return lines


def read_object(item: dict[str, Any]) -> list[Statement] | dict[str, Any]:
    """Shrinks each statement during parsing, because one response can hold a million."""
    if "adjustmentsByEnvironment" not in item or not isinstance(item.get("id"), str):
        return item
    is_over_limit = item["included"] is not None and item["cost"] > item["included"]
    parts = (item.get("lines") or []) + (item.get("plans") or [])
    cost = Statement(
        id=item["id"],
        customer=item["customer"],
        owner=item["owner"],
        until=datetime.datetime.fromisoformat(item["until"].replace("Z", "+00:00")).timestamp(),
        is_split=item.get("lines") is not None,
        is_expired=item["status"] == "expired" if item.get("status") else None,
        hints_at_credits=item["credits"] > 0 or is_over_limit,
        hides_plans=any(part["plan"] == FURTHER_PLANS for part in parts),
        lines=[line for line in read_lines(item) if line.units or line.overage],
        last_plan=item["plan"] or NO_PLAN,
    )
    by_meter = collections.defaultdict(list)
    for stated in item.get("meterLines", []):
        if stated["fromPlan"] or stated["overage"]:
            by_meter[stated["meter"]].append(read_line(stated))
    return [cost] + [
        cost._replace(
            id=f"{cost.id}.{meter}",
            customer=f"{cost.customer}.{meter}",
            is_split=True,
            hides_plans=any(line.plan == FURTHER_PLANS for line in lines),
            lines=lines,
        )
        for meter, lines in by_meter.items()
    ]


def read_held(text: str) -> Statement:
    item = Statement(**{"doubt": SKIP_REASON} | json.loads(text))
    return item._replace(lines=[Line(*line) for line in item.lines])


class Collector:
    """Works out what each statement owes, and queues it."""

    def __init__(
        self, state: sqlite3.Connection, options: argparse.Namespace, tls: ssl.SSLContext
    ) -> None:
        self.state, self.options = state, options
        self.opener = urllib.request.build_opener(urllib.request.HTTPSHandler(context=tls))
        self.needs_split = bool(options.skip_plan or options.skip_expired)
        self.queued_without_split = 0

    def get(self, path: str) -> dict[str, Any]:
        url = f"{os.environ['KEYLEDGER_URL']}/v1/workspaces/{self.options.workspace}/{path}"
        headers = {"Authorization": f"Bearer {os.environ['KEYLEDGER_TOKEN']}"}
        with self.opener.open(urllib.request.Request(url, None, headers), timeout=60) as response:
            return dict(json.loads(response.read().decode(), object_hook=read_object))

    def get_statements(self, path: str) -> dict[str, Any]:
        answer = self.get(path)
        return answer | {"items": [item for meters in answer["items"] for item in meters]}

    def held(self) -> list[Statement]:
        query = "SELECT statement FROM held WHERE workspace = ? ORDER BY rowid"
        return [read_held(text) for (text,) in self.state.execute(query, (self.options.workspace,))]

    def check_names(self, kind: str, given: list[str], existing: set[str]) -> None:
        """A name that has passed once stays valid, so that deleting a plan doesn't stop billing."""
        query = "SELECT 1 FROM known WHERE workspace = ? AND kind = ? AND name = ?"
        for name in given:
            row = self.options.workspace, kind, name
            if self.state.execute(query, row).fetchone():
                continue
            if name not in existing:
                choices = ", ".join(sorted(existing))
                raise UnknownNameError(f"the workspace has no {kind} {name!r} (it has: {choices})")
            self.state.execute("INSERT INTO known VALUES (?, ?, ?)", row)

    def check_options(self, answer: dict[str, Any]) -> None:
        lines = [line for item in answer["items"] for line in item.lines]
        environments = {line.environment for line in lines} | set(answer["environments"])
        self.check_names("environment", self.options.free, environments - {None})
        meters = {COST, CHECKS, *answer.get("meters", [])}
        meters |= {meter_of(item) for item in answer["items"] + self.held()}
        self.check_names("meter", [*self.options.prices, *self.options.skip_meter], meters)
        if self.options.skip_plan:
            plans = {plan["slug"] for plan in self.get("plans")["items"]} | {NO_PLAN}
            plans |= {line.plan for line in lines if line.plan}
            self.check_names("plan", self.options.skip_plan, plans)

    def as_priced(self, item: Statement) -> Statement:
        price, lines = self.options.prices.get(meter_of(item)), item.lines
        if price and price.only_overage:
            lines = [line._replace(units=line.overage) for line in lines]
        return item._replace(lines=[line for line in lines if line.units])

    def kind_of(self, item: Statement, line: Line) -> Kind:
        if line.environment in self.options.free or line.plan in self.options.skip_plan:
            return Kind.FREE
        return Kind.EXPIRED if item.is_expired and self.options.skip_expired else Kind.BILLED

    def book(self, item: Statement, lots: list[Lot]) -> tuple[int, bool]:
        """Adds a statement to the customer's lots. Refunds take the newest that they can concern.

        Returns the units to bill, and whether the lots covered every refund.
        """

        def order(line: Line) -> tuple[bool, ...]:
            # The order within a period is unknown. Billed units go on top, to be refunded first.
            is_billed = self.kind_of(item, line) is Kind.BILLED
            return not line.is_adjustment, line.units < 0, is_billed, line.environment is None

        units, is_covered = 0, True
        for line in sorted(item.lines, key=order):
            kind = self.kind_of(item, line)
            if kind is Kind.FREE and item.is_split:
                continue  # their refunds stand on free lines too
            if line.units > 0:
                lots.append(Lot(kind, line.units))
                units += line.units if kind is Kind.BILLED else 0
                continue
            left = -line.units
            for lot in reversed(lots):
                # Below format 6, a refund to the customer names no environment.
                if line.environment is None or (lot.kind is Kind.FREE) == (kind is Kind.FREE):
                    taken = min(left, lot.units)
                    lot.units -= taken
                    left -= taken
                    units -= taken if lot.kind is Kind.BILLED else 0
            is_covered &= left == 0 or kind is Kind.FREE
        return units, is_covered

    def earlier_statements(self, item: Statement) -> list[Statement]:
        """Oldest first. An erased owner's can't be found, but no later statement is billed."""
        if item.owner is None:
            return []
        owner = urllib.parse.quote(item.owner, safe="")
        try:
            answer = self.get_statements(f"customers/{owner}/statements")
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise
            warn(f"{item.id}: its owner is gone, so refunds for earlier periods aren't deducted")
            return []
        return [
            self.as_priced(i)
            for i in reversed(answer["items"])
            if i.customer == item.customer and i.until < item.until
        ]

    def billable_units(self, item: Statement) -> int:
        if not self.options.free and not self.needs_split:
            return sum(line.units for line in item.lines)
        units, is_covered = self.book(item, [])
        if is_covered:
            return units
        # A refund of units that were never billed must not come off the bill.
        lots: list[Lot] = []
        for earlier in self.earlier_statements(item):
            self.book(earlier, lots)
        return self.book(item, lots)[0]

    def mix_of(self, item: Statement, billable: int) -> str | None:
        """Why one event, which Stripe prices as one number, may give the wrong amount."""
        by_plan: collections.Counter[str] = collections.Counter()
        for line in self.as_priced(item).lines:
            if line.plan and self.kind_of(item, line) is Kind.BILLED:
                by_plan[line.plan] += line.units
        shares = {plan: units for plan, units in by_plan.items() if units}
        reasons = []
        if len(shares) > 1 or (item.last_plan and shares.keys() - {item.last_plan}):
            listed = " and ".join(f"{units} units of {plan!r}" for plan, units in shares.items())
            last = f", and its last plan is {item.last_plan!r}" if item.last_plan else ""
            reasons.append(f"it has {listed}{last}")
        overage = sum(i.overage for i in item.lines if self.kind_of(item, i) is Kind.BILLED)
        if billable < 0:
            reasons.append(f"it takes back {-billable} more units than it bills")
        elif overage < 0 and not self.options.prices[meter_of(item)].only_overage:
            # Included units hide it in the sum, and they cost nothing under a free first tier.
            reasons.append(f"it takes back {-overage} more units of overage than it bills")
        return "; ".join(reasons) or None

    def admit(self, item: Statement) -> None:
        """Holds a statement or queues it. One that is held doesn't change what others bill."""
        if self.reason_to_hold(item):
            self.hold(item)
        elif meter_of(item) in self.options.prices:
            priced = self.as_priced(item)
            billable = self.billable_units(priced)
            mix = self.mix_of(item, billable)
            if mix and self.options.hold_mixed and item.id not in self.options.bill_held:
                self.hold(item._replace(mix=mix))
                return
            if mix:
                warn(f"{item.id}: check the invoice, because {mix}")
            self.enqueue(priced, billable)

    def hold(self, item: Statement) -> None:
        held = item._replace(doubt=item.doubt or self.doubt_about(item))
        row = item.id, self.options.workspace, json.dumps(held._asdict())
        self.state.execute("INSERT INTO held VALUES (?, ?, ?)", row)

    def enqueue(self, item: Statement, billable: int) -> None:
        stated = sum(i.units for i in item.lines if self.kind_of(item, i) is Kind.BILLED)
        if billable > stated:
            print(f"{item.id}: {billable - stated} refunded units had never been billed")
        skipped = sum(i.units for i in item.lines if self.kind_of(item, i) is Kind.EXPIRED)
        if skipped > 0:
            print(f"{item.id}: {skipped} units aren't billed, because the customer has expired")
        if billable > 0 and not item.is_split:
            self.queued_without_split += 1
            if item.hints_at_credits:
                warn(f"{item.id} ({billable} units): credits may have paid for some of them")
        # Stripe bills a negative sum as 0, so that part of a refund waits for later usage.
        query = "SELECT units FROM owed WHERE customer = ?"
        (owed,) = self.state.execute(query, (item.customer,)).fetchone() or (0,)
        units = billable - owed
        self.state.execute("REPLACE INTO owed VALUES (?, ?)", (item.customer, max(-units, 0)))
        if owed and billable > 0:
            print(f"{item.id}: {min(owed, billable)} units come off for earlier refunds")
        if units < 0:
            print(f"{item.id}: {-units} refunded units come off the next statement")
        if units > 0:
            row = item.id, item.owner, item.until, units
            self.state.execute("INSERT INTO unsent VALUES (?, ?, ?, ?, NULL)", row)

    def doubt_about(self, item: Statement) -> str | None:
        """Why it may have units that an option should leave off the bill, or hold."""
        options = self.options
        if item.hides_plans and options.skip_plan:
            return SKIP_REASON
        if all(self.kind_of(item, line) is not Kind.BILLED for line in item.lines):
            return None
        if options.free and meter_of(item) != COST:
            return FREE_REASON
        lacks_status = item.is_expired is None and options.skip_expired
        if lacks_status or (self.needs_split and not item.is_split):
            return SKIP_REASON
        return UNKNOWN_MIX_REASON if options.hold_mixed and not item.is_split else None

    def reason_to_hold(self, item: Statement) -> str | None:
        options, meter = self.options, meter_of(item)
        if meter in options.skip_meter:
            return None
        if any(self.kind_of(item, line) is not Kind.FREE for line in item.lines):
            if meter not in options.prices:
                return f"no option names the meter {meter}; give --meter, --overage or --skip-meter"
            if options.prices[meter].only_overage and not item.is_split:
                return f"--overage needs a period that is all in ledger format 6; {BILL_YOURSELF}"
        if item.id in options.bill_held:
            return None
        bills_all = ALL_HELD in options.bill_held
        # A job that always gives --bill-held for other reasons must not undo its own --hold-mixed.
        if item.mix and (options.hold_mixed or not bills_all):
            return f"{item.mix}; {BILL_YOURSELF}, or give --bill-held with its ID"
        return None if bills_all else item.doubt or self.doubt_about(item)

    def release_held(self) -> None:
        for item in self.held():
            if not self.reason_to_hold(item):
                self.state.execute("DELETE FROM held WHERE id = ?", (item.id,))
                self.admit(item)

    def collect(self) -> None:
        """Queues the statements that have become final since the last run: all of them, or none."""
        state, options = self.state, self.options
        query = "SELECT ended_until FROM progress WHERE workspace = ?"
        (since,) = state.execute(query, (options.workspace,)).fetchone() or (options.start,)
        if not since:
            sys.exit(f"{options.state} has no earlier run. If this is the first, give --start.")
        answer = self.get_statements(f"statements?endedAfter={urllib.parse.quote(since)}")
        with state:
            self.check_options(answer)
            self.release_held()
            for item in sorted(answer["items"], key=lambda item: float(item.until)):
                if state.execute("INSERT OR IGNORE INTO seen VALUES (?)", (item.id,)).rowcount:
                    self.admit(item)
            progress = options.workspace, answer["endedUntil"]
            state.execute("REPLACE INTO progress VALUES (?, ?)", progress)
        if self.queued_without_split:
            warn(
                f"{self.queued_without_split} of the statements can't tell prepaid units apart, "
                "so any that credits paid for are billed again. That takes ledger format 6."
            )


class Connection:
    """Stays open, which urllib's connections can't, and follows the same proxy variables."""

    def __init__(self, origin: str, tls: ssl.SSLContext) -> None:
        url = peer = urllib.parse.urlsplit(f"{origin}/v1/billing/meter_events")
        if url.scheme not in ("http", "https") or not url.hostname:
            raise ValueError(f"--stripe is not an HTTP URL: {origin}")
        self.target = url.path
        self.headers = {
            "Authorization": f"Bearer {os.environ['STRIPE_API_KEY']}",
            "Content-Type": "application/x-www-form-urlencoded",
            "User-Agent": "keyledger-stripe-meter",
        }
        proxy, login = urllib.request.getproxies().get(url.scheme), {}
        if proxy and not urllib.request.proxy_bypass(url.netloc):
            scheme, _, rest = proxy.rpartition("://")
            user, _, address = rest.rpartition("@")
            peer = urllib.parse.urlsplit(f"{scheme or url.scheme}://{address}")
            if user:
                secret = base64.b64encode(urllib.parse.unquote_to_bytes(user)).decode()
                login["Proxy-Authorization"] = f"Basic {secret}"
        self.http = (
            http.client.HTTPSConnection(peer.netloc, timeout=60, context=tls)
            if "https" in (url.scheme, peer.scheme)
            else http.client.HTTPConnection(peer.netloc, timeout=60)
        )
        if peer is not url and url.scheme == "https":
            self.http.set_tunnel(url.netloc, headers=login)
        elif peer is not url:
            self.target = url.geturl()
            self.headers |= login

    def post(self, form: dict[str, object]) -> tuple[int, str]:
        try:
            self.http.request("POST", self.target, urllib.parse.urlencode(form), self.headers)
            response = self.http.getresponse()
            return response.status, response.read().decode(errors="replace")
        except NETWORK_ERRORS:
            self.http.close()  # the next request reconnects
            raise


Outcomes = list[tuple[Unsent, Result, str]]


class Stripe:
    """Its threads share one pace, and have a connection each."""

    def __init__(self, options: argparse.Namespace, tls: ssl.SSLContext) -> None:
        self.options, self.tls, self.local = options, tls, threading.local()
        is_sandbox = os.environ["STRIPE_API_KEY"].startswith(("sk_test_", "rk_test_"))
        self.interval = 1 / (SANDBOX_RATE if is_sandbox else LIVE_RATE)
        self.turn, self.next_turn = threading.Lock(), 0.0

    def wait_for_turn(self) -> None:
        with self.turn:
            now = time.monotonic()
            if now < self.next_turn:
                time.sleep(self.next_turn - now)
            self.next_turn = max(now, self.next_turn) + self.interval

    def attempt(self, item: Unsent) -> tuple[Result, str]:
        self.wait_for_turn()
        now = time.time()
        is_late = now >= item.until + INVOICE_SECONDS
        form = {
            "event_name": self.options.prices[meter_of(item)].event,
            "identifier": item.id,
            # Stripe would accept an event for a finalized invoice, and never bill it.
            "timestamp": int(now if is_late else item.until - 1),
            "payload[stripe_customer_id]": item.owner,
            "payload[value]": item.units,
        }
        try:
            if not hasattr(self.local, "connection"):
                self.local.connection = Connection(self.options.stripe, self.tls)
            status, text = self.local.connection.post(form)
            if 200 <= status < 300:
                json.loads(text)  # a proxy's page is no receipt
                note = "sent late, so it goes on the next invoice"
                return Result.RECEIVED, note if is_late else ""
        except NETWORK_ERRORS as error:
            return Result.UNKNOWN, f"no answer from Stripe: {error}"
        if status == 400 and f"already exists with identifier {item.id}" in text:
            note = "confirmed late; it may be on the next invoice"
            return Result.RECEIVED, note if is_late else ""
        reason = f"Stripe answered {status}: {text}"
        if status in (409, 429):
            return Result.BUSY, reason
        return Result.REFUSED if 400 <= status < 500 else Result.UNKNOWN, reason

    def send(self, item: Unsent) -> tuple[Result, str]:
        if item.owner is None:
            return Result.REFUSED, "its owner was erased; bill it yourself, then give --sent"
        if meter_of(item) not in self.options.prices:
            return Result.REFUSED, "give its meter's --meter or --overage again, or --sent"
        if item.in_doubt_since and time.time() - item.in_doubt_since > REPEAT_SECONDS:
            return Result.UNKNOWN, "Stripe may have it; look there, then give --sent or --resend"
        is_in_doubt = False
        for pause in SECONDS_BEFORE_ATTEMPTS:
            if pause:
                time.sleep(random.uniform(pause, 2 * pause))
            result, reason = self.attempt(item)
            if result is Result.RECEIVED:
                return result, reason
            if result is Result.REFUSED:
                break
            is_in_doubt |= result is Result.UNKNOWN
        return Result.UNKNOWN if is_in_doubt else Result.REFUSED, reason

    def send_in_turn(self, items: list[Unsent]) -> Outcomes:
        """Stripe takes one call at a time for each customer."""
        return [(item, *self.send(item)) for item in items]


def send_all(state: sqlite3.Connection, stripe: Stripe) -> None:
    """A statement that fails or hangs doesn't hold up other customers."""
    by_owner = collections.defaultdict(list)
    # The nearest deadline comes first, and those that have passed come last.
    query = "SELECT * FROM unsent ORDER BY until <= ?, until"
    for row in state.execute(query, (time.time() - INVOICE_SECONDS,)):
        item = Unsent(*row)
        by_owner[item.owner].append(item)
    waiting, running = collections.deque(by_owner.values()), 0
    done: queue.SimpleQueue[concurrent.futures.Future[Outcomes]] = queue.SimpleQueue()
    doubt = "UPDATE unsent SET in_doubt_since = ? WHERE id = ?"
    pool = concurrent.futures.ThreadPoolExecutor(PARALLEL_REQUESTS)
    try:
        while waiting or running:
            if waiting and running <= CUSTOMERS_PER_COMMIT:
                batch = [waiting.popleft() for _ in range(min(len(waiting), CUSTOMERS_PER_COMMIT))]
                marks = [(i.in_doubt_since or time.time(), i.id) for items in batch for i in items]
                # This is on disk before the requests, in case the process dies during one.
                with state:
                    state.executemany(doubt, marks)
                for items in batch:
                    pool.submit(stripe.send_in_turn, items).add_done_callback(done.put)
                running += len(batch)
            for item, result, reason in done.get().result():
                if reason:
                    warn(f"{item.id} ({item.units} units): {reason}")
                if result is Result.RECEIVED:
                    state.execute("DELETE FROM unsent WHERE id = ?", (item.id,))
                elif result is Result.REFUSED:
                    state.execute(doubt, (item.in_doubt_since, item.id))
            running -= 1
    finally:
        pool.shutdown(cancel_futures=True)
        state.commit()


def read_prices(parser: argparse.ArgumentParser, options: argparse.Namespace) -> dict[str, Price]:
    prices = {}
    for given, only_overage in ((options.meter, False), (options.overage, True)):
        for text in given:
            meter, _, event = text.partition("=")
            if not meter or not event:
                parser.error(f"expected METER=EVENT: {text}")
            if meter in prices or meter in options.skip_meter:
                parser.error(f"two options name the meter {meter}")
            prices[meter] = Price(event, only_overage)
    if COST not in options.skip_meter:
        prices.setdefault(COST, Price(options.event, only_overage=False))
    if len({price.event for price in prices.values()}) < len(prices):
        parser.error("each meter needs an event name of its own, and `cost` has that of --event")
    return prices


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        epilog="Each meter needs an event name of its own. --meter and --overage also take `cost`.",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--workspace", required=True)
    add("--state", required=True, metavar="FILE", help="remembers what was sent; back it up")
    add("--start", metavar="TIME", help="only in the first run: skip periods that ended by then")
    add("--event", default="api_usage", help="the event name for `cost` (default: api_usage)")
    for flag, value, meaning in (
        ("--meter", "METER=EVENT", "bill this meter's units, except prepaid ones"),
        ("--overage", "METER=EVENT", "bill only this meter's overage"),
        ("--skip-meter", "METER", "don't bill this meter"),
    ):
        add(flag, action="append", default=[], metavar=value, help=meaning)
    add(
        "--free",
        action="append",
        default=[],
        metavar="ENVIRONMENT",
        help="don't bill this one; repeatable. It holds back the units of meters, which have no "
        "environment, so prefer to make the environment itself free",
    )
    add(
        "--skip-plan",
        action="append",
        default=[],
        metavar="PLAN",
        help=f"don't bill units used on this plan; {NO_PLAN} stands for no plan; repeatable. "
        f"It holds back a statement with the plan {FURTHER_PLANS}",
    )
    add(
        "--skip-expired",
        action="store_true",
        help="skip each period at whose end the customer is expired. For trials, use --skip-plan, "
        "because this still bills a period that ends during the trial, or by a closing",
    )
    add(
        "--hold-mixed",
        action="store_true",
        help="hold statements that bill a plan other than their last, or take back more than they "
        "bill; only units that your options bill count. Leaving it out later releases nothing",
    )
    add(
        "--bill-held",
        action="append",
        nargs="?",
        const=ALL_HELD,
        default=[],
        metavar="ID",
        help="bill this held statement; without an ID, all that --hold-mixed doesn't keep",
    )
    add(
        "--sent",
        action="append",
        default=[],
        metavar="ID",
        help="this statement has been billed, so its refunds aren't taken off later ones; "
        "repeatable",
    )
    add("--resend", metavar="ID", help="Stripe has not received this statement")
    add("--stripe", default="https://api.stripe.com", metavar="URL")
    options = parser.parse_args()
    for name in ("KEYLEDGER_URL", "KEYLEDGER_TOKEN", "STRIPE_API_KEY"):
        if not os.environ.get(name):
            parser.error(f"set {name}")
    options.prices = read_prices(parser, options)
    return options


def main() -> int:
    options = parse_options()
    with open(f"{options.state}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        state = sqlite3.connect(options.state)
        state.executescript(TABLES)
        with state:
            for name in options.sent:
                state.execute("DELETE FROM unsent WHERE id = ?", (name,))
                state.execute("DELETE FROM held WHERE id = ?", (name,))
            state.execute("UPDATE unsent SET in_doubt_since = NULL WHERE id = ?", (options.resend,))
        # Loading the system's certificates costs far more than a request.
        tls = ssl.create_default_context()
        collector, is_collected = Collector(state, options, tls), False
        try:
            collector.collect()
            is_collected = True
        except UnknownNameError as error:
            warn(f"no new statement is billed, because {error}")
        except NETWORK_ERRORS as error:
            warn(f"can't read the statements: {error}")
        send_all(state, Stripe(options, tls))
        held = state.execute("SELECT id, statement FROM held").fetchall()
        for name, text in held:
            reason = collector.reason_to_hold(read_held(text)) or "this run didn't get to it"
            warn(f"{name}: held, because {reason}")
        is_sent = not held and state.execute("SELECT 1 FROM unsent").fetchone() is None
        return 0 if is_collected and is_sent else 1


if __name__ == "__main__":
    sys.exit(main())

"""The requests of test_billing_drill.py: what they are, how they are sent, what each may cost."""

import contextlib
import dataclasses
import random
import re
import secrets
import threading
import time

from harness.budget import SEED
from harness.program import in_threads

from clients.client_driver import Visit

COSTS = {"/leads": 1, "/export": 3}
SCOPES = ("leads:read", "leads:export")
CLIENTS = 12


@dataclasses.dataclass(frozen=True)
class Kind:
    """Each kind of request has a customer of its own."""

    name: str
    count: int
    statuses: tuple  # besides 503; None if no response is read
    does: str = "200"
    paths: tuple = tuple(COSTS)
    scopes: tuple = SCOPES
    quota: int = 10_000
    hangs_up: str = ""  # "at once", or "in the handler"

    @property
    def fails(self):
        return not self.does.endswith("200")


KINDS = (
    Kind("good", 240, (200,)),
    Kind("exhausted", 60, (200, 429), quota=20),
    Kind("revoked", 30, (401,)),
    Kind("wrong-scope", 30, (403,), scopes=("other:read",)),
    Kind("wrong-inner-scope", 30, (403,), scopes=SCOPES[:1], paths=("/export",)),
    Kind("failing", 60, (500,), does="500"),
    Kind("throwing", 60, (500, None), does="throw"),  # after a panic, Go closes the connection
    Kind("abandoned-early", 30, (None,), hangs_up="at once"),
    Kind("abandoned-late", 30, (None,), does="slow-200", hangs_up="in the handler"),
    Kind("abandoned-failing", 30, (None,), does="slow-500", hangs_up="in the handler"),
)


@dataclasses.dataclass
class Request:
    """It has a key of its own, so the ledger shows what exactly this request has cost."""

    kind: Kind
    path: str
    is_cancelled: bool  # its hang-up cancels the handler's work
    token: str = dataclasses.field(default_factory=lambda: secrets.token_hex(16), repr=False)
    key_id: str = ""
    is_after_kill: bool = False  # it began when the node was dead
    status: int | None = None
    handled: int = 0  # how often, by the application's log
    billed: int = 0

    @property
    def cost(self):
        return COSTS[self.path]

    @property
    def is_refundable(self):
        return self.kind.fails and not self.is_cancelled

    @property
    def outcome(self):
        if self.status == 503:
            return "unavailable"
        if self.handled and self.is_refundable:
            return "failed"
        if self.status is None:
            return "abandoned"
        return "successful" if self.status == 200 else "denied"

    def is_billed_rightly(self):
        if self.handled:
            return self.billed == (0 if self.is_refundable else self.cost)
        if self.outcome == "abandoned" or (self.status == 503 and not self.is_after_kill):
            # The application may never have learnt that a check was allowed.
            return 0 <= self.billed <= self.cost
        return self.billed == 0


def mixed_requests(hang_ups_cancel):
    requests = [
        Request(
            kind,
            kind.paths[number % len(kind.paths)],
            is_cancelled=hang_ups_cancel and kind.hangs_up == "in the handler",
        )
        for kind in KINDS
        for number in range(kind.count)
    ]
    random.Random(SEED).shuffle(requests)
    return requests


def send(app, request):
    visit = Visit(app.http.port)
    with contextlib.closing(visit.connection), contextlib.suppress(ConnectionError):
        visit.send(request.token, f"{request.path}?id={request.key_id}&does={request.kind.does}")
        if request.kind.hangs_up == "at once":
            return
        if request.kind.hangs_up:
            logged = re.compile(f"^handled {request.key_id}$")
            while not app.child.wait_for_line(logged, 0.05) and not visit.has_answer():
                pass
            if app.child.wait_for_line(logged, 0):
                return
        answer = visit.answer()
        request.status = answer.status
        if answer.status == 503:
            time.sleep(int(answer.header("Retry-After")))  # or the outage would use up all requests


def send_all(app, requests, node):
    """Kills the node after a third of the requests, while the other clients go on."""
    waiting, lock, is_dead = enumerate(requests), threading.Lock(), threading.Event()

    def client(_):
        while True:
            with lock:
                number, request = next(waiting, (None, None))
            if request is None:
                return
            if number == len(requests) // 3:
                node.kill()
                is_dead.set()
            request.is_after_kill = is_dead.is_set()
            send(app, request)

    in_threads(CLIENTS, client)

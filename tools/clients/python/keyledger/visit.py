"""What the guards of one request share: what it has paid, and what may be refunded."""

import asyncio
import concurrent.futures
from collections.abc import Callable, Collection, Mapping
from typing import Any

from .callbacks import check_callback, truth_of
from .client import Paid
from .refund_queue import Refund
from .refund_reports import RefundReports
from .token_places import TokenPlaces

# A key of the ASGI scope or the WSGI environ. A context variable or the scope's `state` would also
# reach other requests.
VISIT = "keyledger.visit"
# After the response, the request's call waits this long for the first attempts of its refunds.
# Some servers end the process, or freeze it, as soon as all calls have returned.
LINGER_SECONDS = 0.5

Rule = Callable[[int], object]
RefundOn = Collection[int] | Callable[[int], bool]
# The client, token, workspace, key ID, cost and meters.
Payment = tuple[object, str, str | None, str, int, dict[str, int] | None]


def refund_rule(refund_on: RefundOn) -> Rule:
    if callable(refund_on):
        check_callback("refund_on", refund_on)
        return refund_on
    if not isinstance(refund_on, list | tuple | set | frozenset | range):
        raise TypeError("refund_on must be a list of statuses, or a function of the status")
    for status in refund_on:
        if not isinstance(status, int):
            raise TypeError(f"a status in refund_on must be an int, not {type(status).__name__}")
        if not 100 <= status <= 599:
            raise ValueError(f"refund_on has {status}, which is not an HTTP status")
    return frozenset(refund_on).__contains__


class Visit:
    """One incoming request. The outermost guard that can see its status watches it, and ends it.

    Guards may run in different threads. Each step on shared state is atomic, so there is no lock.
    """

    is_open = True  # until the response begins
    is_watched = False
    is_denied = False  # whether the latest guard has denied the request, or failed
    places: TokenPlaces | None = None  # the latest `token_from`, for guards that have none
    _has_ended = False
    _is_refunded = False

    def __init__(self, guard: object, outer: "Visit | None") -> None:
        """`outer` is the request whose handler has made this one."""
        self._guards = [guard]
        self._refunds: list[Refund] = []
        self.payments: list[Payment] = []
        self.rules: list[tuple[Rule, RefundReports]] = []
        # The outer request waits for both, because its response has yet to be sent.
        self.outer = outer
        self._attempts: list[concurrent.futures.Future[None]] = outer._attempts if outer else []

    def __reduce__(self) -> tuple[type, tuple[()]]:
        return object, ()  # a pickled or deep copy of the request has no token and no receipt

    def admits(self, guard: object) -> bool:
        """Whether `guard` sees this same request.

        A handler may copy its scope or environ for requests of its own, such as the items of a
        batch. So a guard that is reached a second time sees a new request, which pays for itself.
        """
        if not self.is_open or guard in self._guards:
            return False
        self._guards.append(guard)
        return self._guards.count(guard) == 1  # unless another thread was as fast

    def paid(self, client: object, token: str, workspace: str | None) -> Paid | None:
        """The key's ID, and the greatest cost and meters so far."""
        same = [payment for payment in self.payments if payment[1:3] == (token, workspace)]
        if not same:
            return None
        # Other clients may ask other ledgers, where the same imported token has another ID.
        key_id = ([payment for payment in same if payment[0] is client] or same)[-1][3]
        cost, meters = 0, dict[str, int]()
        for *_, paid_for, units, counted in same:
            if paid_for == key_id:
                cost, meters = max(cost, units), meters | (counted or {})
        return (key_id, cost, meters) if meters else (key_id, cost)

    def keep(self, refund: Refund) -> None:
        self._refunds.append(refund)
        if self._is_refunded:  # as when a timeout has answered the request during this check
            self.refund()

    def end(self, status: int | None) -> None:
        """Only the first call counts. It never raises, and doesn't wait for the refunds."""
        if self._has_ended:
            return
        self._has_ended, self.is_open = True, False
        if status is None:
            return
        # Middleware may drop a denial, and serve the request after all.
        is_due = self.is_denied and status >= 300
        for rule, reports in self.rules:
            try:
                is_due |= truth_of("refund_on", rule(status))
            except Exception as error:
                reports.add(f"refund_on raised {type(error).__name__}", error)
        if is_due:
            self.refund()

    def refund(self) -> None:
        """Starts each refund once, however often it is called."""
        self._is_refunded = True
        while True:
            try:
                refund = self._refunds.pop()
            except IndexError:
                return
            refund.start()
            if refund.first_attempt:
                self._attempts.append(refund.first_attempt)

    def should_linger(self) -> bool:
        return bool(self._attempts) and not self.outer

    def linger(self) -> None:
        concurrent.futures.wait(self._attempts, LINGER_SECONDS)

    async def linger_on_loop(self) -> None:
        attempts = [asyncio.wrap_future(attempt) for attempt in self._attempts]
        try:
            await asyncio.wait(attempts, timeout=LINGER_SECONDS)
        finally:
            for attempt in attempts:
                attempt.cancel()  # the loop may be closed by the time that the attempt ends


def visit_in(request: Mapping[str, Any]) -> Visit | None:
    """Takes an ASGI scope or a WSGI environ."""
    # a2wsgi, which mounts a WSGI application in an ASGI one, passes the scope on.
    visit = request.get(VISIT) or (request.get("asgi.scope") or {}).get(VISIT)
    return visit if isinstance(visit, Visit) else None


def refund_request(request: object) -> bool:
    """Takes the request's checks back, whatever its status, as when a stream fails after its 200.

    `request` is the ASGI scope or the WSGI environ, or a framework's request that has one. The
    call works during and after the response, doesn't wait, and refunds once however often it is
    repeated. It returns False, and does nothing, unless a guard of the request has `refund_on`,
    which may be an empty list.
    """
    request = getattr(request, "scope", None) or getattr(request, "environ", request)
    visit = visit_in(request) if isinstance(request, Mapping) else None
    if not (visit and visit.rules):
        return False
    visit.refund()
    return True

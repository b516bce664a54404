"""What the middleware decides about a request, independent of the framework."""

import contextlib
import functools
import ipaddress
import json
import logging
import re
import time
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar, Literal, NamedTuple, Unpack, cast

from .callbacks import check_callback, check_started
from .client import GUARD_PAID, CheckOptions, Keyledger, Verdict
from .errors import KeyledgerError, Unavailable
from .overrides import lacks_key
from .processes import per_process
from .refund_queue import QUEUES, Refund
from .refund_reports import REFUND_FAILED, RefundReports
from .schema import VerifyAllowed, VerifyOptions
from .token_places import Headers, TokenPlace, TokenPlaces, only_token, token_of
from .visit import RefundOn, Visit, refund_rule

# Longer values are cut, so that no client can make keyledger reject the request itself.
FIELD_LENGTH_MAX = 1024
METHOD_OVERRIDES = ("x-http-method-override", "x-http-method", "x-method-override")
ADDRESS_LENGTH_MAX = 64  # with brackets and a port
UNKNOWN_ENVIRONMENT = "unknown_environment"
REPORT_SECONDS = 60  # between reports of an environment that doesn't exist
# Some proxies add the client's port: 203.0.113.7:51234, or [2001:db8::7]:51234.
WITH_PORT = re.compile(r"\[(.+)\](?::[0-9]+)?|([0-9.]+):[0-9]+")


class Decision(NamedTuple):
    """Status 200 passes the request on and adds `headers` to the application's response."""

    status: int
    headers: Mapping[str, str]
    body: bytes = b""
    key: VerifyAllowed | None = None
    error: KeyledgerError | None = None  # why the key could not be checked, or a wrong setting
    report: object = None  # what `on_error` returned, which the middleware may have to await
    visit: Visit | None = None  # if the guard asked for a check
    receipt: str | None = None


PASS = Decision(200, {})


def preflight_answer(further_headers: Sequence[str] = ()) -> Decision:
    # Any page may send its request, which is then checked. Credentials aren't allowed, so no
    # cookies come with it. The wildcard doesn't cover Authorization, and older browsers don't
    # know it.
    allowed = ["Authorization", "Content-Type", "X-Api-Key", *further_headers, "*"]
    return Decision(
        204,
        {
            "Access-Control-Allow-Origin": "*",
            "Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, PATCH, DELETE, *",
            "Access-Control-Allow-Headers": ", ".join(allowed),
            "Access-Control-Max-Age": "600",
        },
    )


def failure(status: int, code: str, headers: Mapping[str, str]) -> Decision:
    problem = {"status": status, "code": code, "title": "The API key could not be checked"}
    common = {"Content-Type": "application/problem+json", "Cache-Control": "no-store"}
    return Decision(status, {**common, **headers}, json.dumps(problem).encode())


def is_preflight(method: str, headers: Headers) -> bool:
    # A request that names another method is no preflight: the application might obey that header.
    if any(name in headers for name in METHOD_OVERRIDES):
        return False
    return method == "OPTIONS" and bool(headers.get("access-control-request-method"))


def address_of(headers: Headers, peer: str, proxies: int) -> str | None:
    if proxies:
        # Entries further left come from the client, and may be forged.
        hops = headers.get("x-forwarded-for", "").split(",")
        peer = hops[-proxies].strip() if len(hops) >= proxies else ""
    elif "x-forwarded-for" in headers or "forwarded" in headers:
        return None  # the peer is probably a proxy, whose address must not satisfy allowedIps
    return canonical_address(peer) if len(peer) <= ADDRESS_LENGTH_MAX else None


@functools.lru_cache(4096)
def canonical_address(peer: str) -> str | None:
    if match := WITH_PORT.fullmatch(peer):
        peer = match[1] or match[2]
    try:
        return None if "%" in peer else str(ipaddress.ip_address(peer))
    except ValueError:
        return None


def decision_of(verdict: Verdict) -> Decision:
    answer = verdict.get("answer")
    if not answer or verdict["valid"] != (answer["status"] == 200):
        raise KeyledgerError(200, {"detail": "the verdict has no usable answer"})
    key = verdict if verdict["valid"] is True else None
    if headers := answer["headers"]:
        # This header would tell an unknown key from a revoked one, which a workspace may hide.
        headers = {k: v for k, v in headers.items() if k.lower() != "x-keyledger-code"}
    if key and "receipt" in key:
        key = key.copy()  # the handler must not get the receipt
        return Decision(200, headers, answer["body"].encode(), key, receipt=key.pop("receipt"))
    return Decision(answer["status"], headers, answer["body"].encode(), key)


def log_error(error: KeyledgerError) -> None:
    message = "%s" if error.code == REFUND_FAILED else "could not check an API key: %s"
    logging.getLogger("keyledger").error(message, error)


def log_unreported(error: KeyledgerError, report: object) -> None:
    """Logs the error if `on_error` didn't run. Raising instead would change the response."""
    try:
        check_started("on_error", report)
    except TypeError as mistake:
        logging.getLogger("keyledger").warning("%s", mistake)
        log_error(error)


@contextlib.contextmanager
def reporting(error: KeyledgerError) -> Iterator[None]:
    """Around `on_error`. An unknown environment has a verdict, which a report must not change."""
    try:
        yield
    except Exception:
        if error.code != UNKNOWN_ENVIRONMENT:
            raise
        logging.getLogger("keyledger").exception("on_error failed to report: %s", error)


class Guard:
    """The settings of a middleware. Other keyword arguments are options of `verify`.

    `per_request` and `skip` get the ASGI scope or the WSGI environ. The first returns options that
    override the fixed ones; the second returns True for requests that need no key. These two
    and `on_error` may be async under ASGI, but not under WSGI.

    `preflight="pass"` passes CORS preflights on, without a key, instead of answering them. Anyone
    can send one, so the application must answer it without doing any work.

    `refund_on` is a list of statuses, or a synchronous function of the status. If the response's
    status matches, the request's checks are taken back, as they are if a later guard denies it or
    fails. The client needs a key for that. `token_from` lists further places for the token, like a
    workspace's `tokenFrom`. By default they are those of the request's earlier guard.

    `token` is a function like `per_request` that returns the token, or None. The guard then reads
    no other place, so it excludes `token_from`. Later guards don't inherit it.
    """

    awaits_callbacks: ClassVar[bool] = False
    _quiet_until = 0.0  # when an unknown environment may be reported again

    def __init__(
        self,
        app: Callable[..., Any],
        client: Keyledger,
        *,
        per_request: Callable[[Any], VerifyOptions | Awaitable[VerifyOptions]] | None = None,
        skip: Callable[[Any], bool | Awaitable[bool]] | None = None,
        proxies: int = 0,
        on_unavailable: Literal["deny", "allow"] = "deny",
        preflight: Literal["answer", "pass"] = "answer",
        on_error: Callable[[KeyledgerError], object] = log_error,
        refund_on: RefundOn | None = None,
        token_from: Sequence[TokenPlace] | None = None,
        token: Callable[[Any], str | Awaitable[str | None] | None] | None = None,
        **options: Unpack[VerifyOptions],
    ) -> None:
        if unknown := options.keys() - VerifyOptions.__annotations__.keys():
            raise TypeError(f"unknown options: {', '.join(sorted(unknown))}")
        if not options.get("workspace"):
            raise ValueError("workspace is required: without it, any workspace's key is valid")
        if on_unavailable not in ("deny", "allow"):
            raise ValueError('on_unavailable must be "deny" or "allow"')
        if preflight not in ("answer", "pass"):
            raise ValueError('preflight must be "answer" or "pass"')
        if proxies < 0:
            raise ValueError("proxies must not be negative")
        if token is not None and not callable(token):
            raise TypeError(f"token must be a function, not {type(token).__name__}")
        if token is not None and token_from is not None:
            raise TypeError("token and token_from exclude each other")
        check_callback("token", token, may_await=self.awaits_callbacks)
        check_callback("skip", skip, may_await=self.awaits_callbacks)
        check_callback("on_error", on_error, may_await=self.awaits_callbacks)
        # Its result goes to dict.update, which also takes a generator of pairs.
        check_callback("per_request", per_request, may_await=self.awaits_callbacks, may_yield=True)
        self.app, self.client, self.options = app, client, options
        self.per_request, self.skip, self.proxies = per_request, skip, proxies
        self.on_unavailable, self.preflight, self.on_error = on_unavailable, preflight, on_error
        self._refund_rule = None if refund_on is None else refund_rule(refund_on)
        if refund_on is not None and lacks_key(client):
            raise ValueError(
                "refund_on needs a client with a key of its own, even on a trusted network"
            )
        self._find_token = token
        self._places = None if token_from is None else TokenPlaces(token_from)
        self._preflight = preflight_answer(self._places.further_headers if self._places else ())

    @per_process
    def _refund_reports(self) -> RefundReports:
        reports = RefundReports(self.on_error)
        QUEUES.log_at_exit(reports)
        return reports

    def question(
        self,
        method: str,
        headers: Headers,
        peer: str,
        places: TokenPlaces | None = None,
        further_tokens: Iterable[str] = (),
        query: bytes = b"",
        *,
        token: str | None = None,
    ) -> tuple[str, CheckOptions] | Decision:
        """The token and options to verify, or the decision if it needs no check."""
        if token is None:
            token = token_of(headers)
        if places:
            token = only_token([token, *further_tokens])
        # A preflight has the URL of the request that follows, so a token there doesn't count.
        if not token and is_preflight(method, headers):
            return PASS if self.preflight == "pass" else self._preflight
        if places:
            token = only_token([token, *places.in_query(query)])
        # The query of a Referer may hold a token.
        origin = (headers.get("origin") or headers.get("referer") or "").partition("?")[0]
        options: VerifyOptions = {
            "ip": address_of(headers, peer, self.proxies),
            "origin": origin[:FIELD_LENGTH_MAX] or None,
        }
        options.update(self.options)
        return token, cast(CheckOptions, options)

    def complete(self, options: CheckOptions) -> None:
        """Sets what `per_request` must not undo."""
        options["workspace"] = options["workspace"] or self.options["workspace"]
        options["answer"] = True

    def _visit(self, earlier: Visit | None) -> Visit:
        visit = earlier if earlier and earlier.admits(self) else Visit(self, earlier)
        if self._places:
            visit.places = self._places
        elif earlier:
            visit.places = earlier.places  # also for a request that has to pay again
        return visit

    def _join(self, visit: Visit, token: str, options: CheckOptions) -> None:
        """Adds to `options` what follows from the request's earlier guards, and `refund_on`."""
        if visit.payments:
            workspace = options["workspace"] or self.options["workspace"]
            if paid := visit.paid(self.client, token, workspace):
                options["paid"] = paid
        if self._refund_rule is not None:
            visit.rules.append((self._refund_rule, self._refund_reports))
        if visit.rules:
            options["receipt"] = True

    def _remember(
        self, visit: Visit, token: str, options: CheckOptions, decision: Decision
    ) -> Decision:
        """Returns the decision with its visit, and without its receipt."""
        status, headers, body, key, error, report, _, receipt = decision
        visit.is_denied = status != 200
        if key and (key_id := key.get("keyId")):
            cost = options.get("cost")
            units = 1 if cost is None else int(cost)
            workspace, meters = options["workspace"], key.get("meters")
            visit.payments.append((self.client, token, workspace, key_id, units, meters))
            if options.get("receipt"):
                paid = options.get("paid")
                if receipt or units > (paid[1] if paid and paid[0] == key_id else 0):
                    visit.keep(Refund(self.client, receipt, self._refund_reports))
        return Decision(status, headers, body, key, error, report, visit)

    def decide(self, token: str, options: CheckOptions) -> Decision:
        self.complete(options)
        return self.conclude(lambda: self._verify(token, options), options)

    def _verify(self, token: str, options: CheckOptions) -> Verdict:
        if "paid" not in options:
            return self.client.verify(token, **options)
        options = options.copy()
        before = GUARD_PAID.set(options.pop("paid"))
        try:
            return self.client.verify(token, **options)
        finally:
            GUARD_PAID.reset(before)

    def conclude(self, verify: Callable[[], Verdict], options: CheckOptions) -> Decision:
        try:
            verdict = verify()
            decision = decision_of(verdict)
        except KeyledgerError as error:
            return self.without_verdict(error)._replace(error=error, report=self.on_error(error))
        if verdict.get("unknownEnvironment") and self._quiet_until <= (now := time.monotonic()):
            self._quiet_until = now + REPORT_SECONDS
            workspace, environment = options["workspace"], options.get("environment")
            detail = f'the workspace "{workspace}" has no environment "{environment}"'
            mistake = KeyledgerError(200, {"code": UNKNOWN_ENVIRONMENT, "detail": detail})
            with reporting(mistake):
                decision = decision._replace(error=mistake, report=self.on_error(mistake))
        return decision

    def without_verdict(self, error: KeyledgerError) -> Decision:
        if not isinstance(error, Unavailable):
            return failure(500, "internal", {})
        if self.on_unavailable == "allow":
            return PASS
        return failure(503, "unavailable", {"Retry-After": "1"})

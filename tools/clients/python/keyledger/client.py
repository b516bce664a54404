"""The client: `call` for any route, and methods for the common ones."""

# Any stands for JSON.
# ruff: noqa: ANN401

import asyncio
import contextvars
import dataclasses
import datetime
import functools
import http.client
import json
import logging
import random
import re
import ssl
import time
import uuid
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from email.utils import parsedate_to_datetime
from typing import Any, TypedDict, TypeVar, Unpack, cast
from urllib.parse import quote, urlencode

from . import schema
from .attempts import Attempts, run_attempts
from .batch import (
    ITEM_MEMBERS,
    PAID_HEADER,
    RECEIPT_HEADER,
    REQUIRE_HEADER,
    Check,
    FreeFailure,
    Line,
    Outcome,
)
from .batcher import Batcher
from .callbacks import check_callback, synchronous
from .errors import UNAVAILABLE, KeyledgerError, Unavailable
from .nodes import REFUSED_SECONDS, SILENT_SECONDS, Nodes
from .probes import Probes
from .processes import per_process
from .refund_queue import QUEUES
from .statements import read_statements
from .transport import Transport, close_all
from .usage import UsageExport, read_usage

# A traceparent may come from the application's own clients, so it must never make a call fail.
SAFE_TRACEPARENT = re.compile(r"[!-~]{55,512}")
# These need no escapes in the item of a batch.
PLAIN_KEY = re.compile(r"[!#-\[\]-~]+")
VERIFY_PATH = "/v1/verify"
VERIFY_OPTIONS = frozenset(schema.VerifyOptions.__annotations__)
VERIFY_FIELDS = VERIFY_OPTIONS | {"token"}
Verdict = schema.VerifyAllowed | schema.VerifyDenied
Result = TypeVar("Result")
# A key's ID, the cost that it has paid, and the `meters` of that verdict if it has any.
Paid = tuple[str, int] | tuple[str, int, Mapping[str, int]]
REFUND_SECONDS_MIN = 5.0  # the server waits up to 1.5 s for a check to be recorded
# Carries a guard's `paid` to `call`. A program's own `verify` or `call` may lie in between, and
# even one that takes any keyword may fail on a new one, or put it in the body.
GUARD_PAID = contextvars.ContextVar[Paid | None]("keyledger.paid", default=None)


class CheckOptions(schema.VerifyOptions, total=False):
    """With the options of `verify` that are sent as headers."""

    paid: Paid | None
    receipt: bool


class RefundedCheck(TypedDict):
    keyId: str
    refunded: int


CHECK_OPTIONS = VERIFY_OPTIONS | {"paid", "receipt"}


def key_path(key_id: str, action: str = "") -> str:
    return f"/v1/keys/{quote(key_id, safe='')}{action}"


def _time_text(value: Any) -> str:
    if not isinstance(value, datetime.date):
        raise TypeError(f"a {type(value).__name__} can't be sent as JSON")
    return value.isoformat()


_to_json = json.JSONEncoder(default=_time_text).encode


def _query_value(name: str, value: Any) -> Any:
    if isinstance(value, datetime.date):
        return _time_text(value)
    # An empty list is left out of the query, but no IDs must not mean all keys.
    if isinstance(value, list | tuple | set) and (value or name in ("ids", "keys")):
        return ",".join(map(str, value))
    return json.dumps(value) if isinstance(value, bool) else value


def _query_values(query: Mapping[str, Any]) -> dict[str, Any]:
    return {name: _query_value(name, value) for name, value in query.items() if value is not None}


def _is_plain_key(key: object) -> bool:
    return isinstance(key, str) and bool(PLAIN_KEY.fullmatch(key))


def _check_headers(paid: Paid | None, receipt: bool) -> dict[str, str]:
    headers = {RECEIPT_HEADER: "true"} if receipt else {}
    match paid:
        case None:
            return headers
        case (key_id, units) if _is_plain_key(key_id) and type(units) is int and units >= 0:
            return {PAID_HEADER: f"{key_id} {units}", **headers}
        case (key_id, units, Mapping() as meters):
            headers = _check_headers((key_id, units), receipt)
            for name, amount in meters.items():
                headers[PAID_HEADER] += f" {quote(name)}={amount:d}"
            return headers
    raise ValueError("paid must be a key's ID and a number of units")


def _options(reason: str | None, idempotency_key: str | None, meters: object) -> dict[str, Any]:
    """A program's own `charge` or `refund` may not know `meters`."""
    options = {"reason": reason, "idempotency_key": idempotency_key}
    return options if meters is None else {**options, "meters": meters}


def _amounts(
    cost: int | None, meters: Mapping[str, int] | None, reason: str | None
) -> dict[str, Any]:
    if meters is None:
        return {"cost": cost, "reason": reason}
    return {"cost": cost or 0, "meters": dict(meters), "reason": reason}


def _fit_in_item(headers: Mapping[str, str]) -> bool:
    return all(name in ITEM_MEMBERS and isinstance(value, str) for name, value in headers.items())


def _http_time(text: str) -> float:
    try:
        date = parsedate_to_datetime(text)
    except (ValueError, OverflowError):
        return 0
    return date.replace(tzinfo=date.tzinfo or datetime.UTC).timestamp()


def _seconds_to_wait(retry_after: str, sent: str) -> float:
    """Measures a date by the sender's clock, because ours may differ."""
    if retry_after.isdecimal():
        return float(retry_after)
    return max(0, _http_time(retry_after) - (_http_time(sent) or time.time()))


def workspace_path(workspace: str, collection: str) -> str:
    return f"/v1/workspaces/{quote(workspace, safe='')}/{collection}"


def plan_path(workspace: str, slug: str) -> str:
    return workspace_path(workspace, f"plans/{quote(slug, safe='')}")


def customer_path(workspace: str, owner: str, action: str = "") -> str:
    if not (isinstance(owner, str) and owner):
        detail = "owner must be a non-empty string"
        raise KeyledgerError(400, {"code": "invalid_request", "detail": detail})
    if owner in (".", ".."):
        owner += " "  # a proxy would resolve these, and the server ignores the space
    return workspace_path(workspace, f"customers/{quote(owner, safe='')}{action}")


def at_revision(revision: int | None) -> dict[str, str]:
    return {} if revision is None else {"If-Match": f'"{revision}"'}


def decode(status: int, content_type: str, data: bytes) -> Any:
    is_json = content_type.partition(";")[0].endswith(("/json", "+json"))
    try:
        document = json.loads(data) if is_json and data else data or None
    except ValueError as error:
        if status not in UNAVAILABLE:
            raise KeyledgerError(status, {"detail": f"invalid JSON: {error}"}) from error
        document = None
    if 200 <= status < 300:
        return document
    kind = Unavailable if status in UNAVAILABLE else KeyledgerError
    raise kind(status, document if isinstance(document, dict) else {})


def as_verdict(document: Any) -> Verdict:
    if not (isinstance(document, dict) and isinstance(document.get("valid"), bool)):
        raise KeyledgerError(200, {"detail": "the response is not a verdict"})
    return cast(Verdict, document)


class _LineResponse:
    """A line of a batch, as the response that the check would have got singly."""

    def __init__(self, line: Line) -> None:
        self.status: int = line["status"]
        self.content = json.dumps(line["body"]).encode()
        own = line["headers"] if isinstance(line.get("headers"), dict) else {}
        self._headers = {name.lower(): str(value) for name, value in own.items()}
        self._headers["content-type"] = "application/json"

    def getheader(self, name: str, default: str = "") -> str:
        return self._headers.get(name.lower(), default)


@dataclasses.dataclass(slots=True)
class _Call:
    """What the requests of one call share."""

    method: str
    path: str
    data: bytes | None
    headers: dict[str, str]
    timeout: float
    stream: bool
    retries: int  # how many are left
    retry_after: float = 0.0  # of the latest response


def _is_declined(error: KeyledgerError) -> bool:
    return error.code == "not_current"


def _has_failed(error: KeyledgerError) -> bool:
    return isinstance(error, Unavailable) or not error.status


class Keyledger:
    """Safe for threads. Keyword arguments and results have the API's field names.

    `url` is http://, https:// or unix:/path, or a list of such nodes, the nearest first.
    `timeout` limits connecting and each read, in seconds.
    `retries` is 2 by default, or enough to ask every node.
    `traceparent` returns that W3C header for each call; a change is recorded with its trace ID.
    `batch` says whether concurrent checks share a request. By default they do, unless http.client
    is patched, because the patch wouldn't see them.
    """

    def __init__(
        self,
        url: str | Sequence[str],
        token: str | None = None,
        *,
        timeout: float = 2.0,
        retries: int | None = None,
        ssl_context: ssl.SSLContext | None = None,
        traceparent: Callable[[], str | None] | None = None,
        batch: bool | None = None,
    ) -> None:
        token = (token or "").strip()
        if not (token.isascii() and token.isprintable()):
            raise ValueError("the token must be printable ASCII")
        check_callback("traceparent", traceparent)
        if not isinstance(batch, bool | None):
            raise TypeError(f"batch must be True, False or None, not {type(batch).__name__}")
        urls = [url] if isinstance(url, str) else list(url or ())
        self._nodes = Nodes([Transport(one, timeout, ssl_context, batch) for one in urls])
        self._timeout = timeout
        self._headers = {"Authorization": f"Bearer {token}"} if token else {}
        self._retries = max(2, len(urls) - 1) if retries is None else retries
        self._traceparent = traceparent

    def close(self) -> None:
        """Closes idle connections."""
        for node in self._nodes.all:
            close_all(node.idle)

    def call(
        self,
        method: str,
        path: str,
        body: Any = None,
        *,
        query: Mapping[str, Any] | None = None,
        headers: Mapping[str, str] | None = None,
        idempotency_key: str | None = None,
        timeout: float | None = None,
        stream: bool = False,
    ) -> Any:
        """Any route. Returns decoded JSON, bytes for other content, or None for no content.

        With `stream`, a success returns the unread response, which you must close.
        """
        method = method.upper()
        if path == VERIFY_PATH and (paid := GUARD_PAID.get()):
            headers = {**_check_headers(paid, receipt=False), **(headers or {})}
        # Every attempt has the same key and bytes, so the server applies the change once.
        key = "" if method in ("GET", "HEAD") else idempotency_key or str(uuid.uuid4())
        trace = self._trace()
        sent = self._headers_for(body is not None, key, trace)
        if headers:
            sent |= {name.title(): value for name, value in headers.items()}
        if query and (parameters := _query_values(query)):
            path += ("&" if "?" in path else "?") + urlencode(parameters, True, quote_via=quote)
        text = None if body is None else _to_json(body)
        if not (text and method == "POST" and path == VERIFY_PATH):
            return run_attempts(self._attempts(method, path, text, sent, timeout, stream=stream))
        check, batcher, outcome = Check(text, key, trace, headers), self._batcher, None
        is_plain = isinstance(body, dict) and "token" in body and body.keys() <= VERIFY_FIELDS
        is_plain = is_plain and (not headers or _fit_in_item(headers))
        try:
            batcher.active.add(check)
            if is_plain and not (timeout or stream) and _is_plain_key(key):
                outcome = batcher.ask(check)
            if isinstance(outcome, dict) and outcome["status"] == 200:
                return outcome["body"]
            attempts = self._attempts(
                method, path, text, sent, timeout, stream=stream, check=check, outcome=outcome
            )
            return run_attempts(attempts)
        finally:
            batcher.active.discard(check)

    def _trace(self) -> str | None:
        trace = synchronous("traceparent", self._traceparent()) if self._traceparent else None
        return trace if trace and SAFE_TRACEPARENT.fullmatch(trace) else None

    def _headers_for(self, has_body: bool, key: str, trace: str | None) -> dict[str, str]:
        headers = dict(self._headers)
        if has_body:
            headers["Content-Type"] = "application/json"
        if key:
            headers["Idempotency-Key"] = key
        if trace:
            headers["Traceparent"] = trace
        return headers

    def _attempts(
        self,
        method: str,
        path: str,
        text: str | None,
        sent: dict[str, str],
        timeout: float | None = None,
        *,
        stream: bool = False,
        check: Check | None = None,
        outcome: Outcome = None,
    ) -> Attempts[Any]:
        """With an `outcome`, a batch has already sent the `check`."""
        data = None if text is None else text.encode()
        call = _Call(method, path, data, sent, timeout or self._timeout, stream, self._retries)
        first = check.node if check else None
        nodes = self._nodes.starting_with(first) if first else self._nodes.in_order()
        attempt, backoff = 0, 0.05
        while True:
            node = nodes[attempt % len(nodes)]
            try:
                return self._check(node, call, check, outcome) if check else self._ask(node, call)
            except Unavailable:
                if call.retries <= 0 or call.retry_after > call.timeout:
                    raise
            call.retries -= 1
            attempt, outcome, was_free = attempt + 1, None, isinstance(outcome, FreeFailure)
            if attempt >= len(nodes) and not was_free:
                yield max(call.retry_after, backoff * random.uniform(0.75, 1.25))
                backoff = min(2 * backoff, 1.0)

    def _check(self, node: Transport, call: _Call, check: Check, outcome: Outcome) -> Any:
        """One attempt, which takes a stale answer only if no node gives a current one."""
        try:
            return self._ask(node, call, outcome, current=True)
        except Unavailable as error:
            # Having preferred this node to a stale one must not cost the check its answer.
            stale = node if _is_declined(error) else self._nodes.stale_before(node)
            if not stale:
                raise
        may_share = outcome is not None and stale is node
        timeout = min(call.timeout or SILENT_SECONDS, SILENT_SECONDS)
        for other, is_current in self._probes.candidates(stale, timeout):
            began = time.monotonic()
            while True:
                try:
                    answer = self._ask(other, call, current=True)
                    self._nodes.avoid(stale, REFUSED_SECONDS)
                    return answer
                except KeyledgerError as error:
                    if not _has_failed(error):
                        raise
                    if _is_declined(error):
                        break
                if not is_current and time.monotonic() - began > timeout / 10:
                    self._nodes.skipped_until[other] = time.monotonic() + SILENT_SECONDS
                if not is_current or call.retries <= 0:
                    break
                call.retries -= 1
        again = Check(check.body, check.key, check.trace, check.headers)
        again.node, again.current = stale, False
        return self._ask(stale, call, self._batcher.ask(again) if may_share else None)

    def _ask(
        self, node: Transport, call: _Call, outcome: Outcome = None, *, current: bool = False
    ) -> Any:
        """Sends one request, unless a batch has. With `current`, a stale node declines it."""
        response: http.client.HTTPResponse | _LineResponse
        call.retry_after = 0.0
        try:
            if outcome is None:
                sent = call.headers | {REQUIRE_HEADER: "current"} if current else call.headers
                response, content = node.send(
                    call.method, call.path, call.data, sent, call.timeout, stream=call.stream
                )
                if response.status not in UNAVAILABLE:
                    self._nodes.answered(node)
                    if current:
                        self._nodes.stale.discard(node)
                if call.path == VERIFY_PATH and response.status == 200:
                    node.note_offer(response)
            elif isinstance(outcome, KeyledgerError):
                call.retries += isinstance(outcome, FreeFailure)
                raise outcome
            else:
                response = _LineResponse(outcome)
                content = response.content
            if content is None:
                return response
            # One node's Retry-After says nothing about the next.
            may_wait = response.status in UNAVAILABLE and len(self._nodes.all) == 1
            if may_wait and (asked := response.getheader("Retry-After")):
                call.retry_after = _seconds_to_wait(asked, response.getheader("Date", ""))
            return decode(response.status, response.getheader("Content-Type", ""), content)
        except KeyledgerError as error:
            if _is_declined(error):
                self._nodes.stale.add(node)  # it is avoided only once another node has answered
            elif _has_failed(error):
                self._nodes.avoid(node, REFUSED_SECONDS if error.status else SILENT_SECONDS)
                if call.path == VERIFY_PATH:
                    self._nodes.stale.discard(node)
            raise

    @per_process
    def _probes(self) -> Probes:
        return Probes(self._nodes)

    def pages(self, path: str, **query: Any) -> Iterator[Any]:
        """The items of a list, fetched page by page. `limit` is the size of a page."""
        while True:
            page = self.call("GET", path, query=query)
            yield from page["items"]
            if not page.get("nextCursor"):
                return
            query["cursor"] = page["nextCursor"]

    def verify(
        self,
        token: str,
        *,
        idempotency_key: str | None = None,
        paid: Paid | None = None,
        receipt: bool = False,
        **options: Unpack[schema.VerifyOptions],
    ) -> Verdict:
        """Checks a token. Without `workspace`, a key of any workspace is valid.

        `paid` is the key's ID and the cost of an allowed check that this request has already
        passed. This check then takes no rate limit, and spends only what it costs beyond that.
        If that verdict has `meters`, they are the third item.
        With `receipt`, a verdict that spent units has a `receipt` for `refund_check`.
        """
        body = {"token": token, **options}
        if paid is None and not receipt:
            return as_verdict(self.call("POST", VERIFY_PATH, body, idempotency_key=idempotency_key))
        headers = _check_headers(paid, receipt)
        return as_verdict(
            self.call("POST", VERIFY_PATH, body, headers=headers, idempotency_key=idempotency_key)
        )

    def refund_check(self, receipt: str) -> RefundedCheck:
        """Takes back a check of the last ten minutes. A repeat refunds nothing more.

        After the code `check_not_recorded`, try again later.
        """
        timeout = self._timeout and max(self._timeout, REFUND_SECONDS_MIN)
        result = self.call("POST", f"{VERIFY_PATH}:refund", {"receipt": receipt}, timeout=timeout)
        if not isinstance(result, dict):
            raise KeyledgerError(200, {"detail": "the response is not JSON"})
        return cast(RefundedCheck, result)

    def refund_check_async(self, receipt: str) -> asyncio.Future[RefundedCheck]:
        """`refund_check` for asyncio. It starts at once, and goes on if the caller is cancelled."""
        return self._uncancelled(functools.partial(self.refund_check, receipt), "refund a check")

    def wait_for_refunds(self, timeout: float = 10.0) -> bool:
        """Blocks until the guards' refunds have succeeded or finally failed.

        Returns False if some are still open after `timeout` seconds.
        """
        return QUEUES.of(self).wait_until_empty(timeout)

    @per_process
    def _batcher(self) -> Batcher:
        return Batcher(self._nodes, self._headers)

    def _new_check(self, token: str, options: CheckOptions) -> Check:
        """The part of `verify` before the first attempt, for the ASGI middleware."""
        body: dict[str, Any] = {"token": token, **options}
        if "paid" not in body and "receipt" not in body:
            return Check(_to_json(body))
        headers = _check_headers(body.pop("paid", None), body.pop("receipt", False))
        return Check(_to_json(body), headers=headers)

    def _finish_check(self, check: Check, outcome: Outcome) -> Attempts[Any]:
        """The rest of `verify`, after the loop has offered the check to a batch. It may block."""
        sent = self._headers_for(True, check.key or str(uuid.uuid4()), check.trace)
        sent.update(check.headers or ())
        return self._attempts("POST", VERIFY_PATH, check.body, sent, check=check, outcome=outcome)

    def _make_check(self, check: Check) -> Attempts[Any]:
        """Like `_finish_check`, for a check that the loop can't offer to a batch."""
        check.trace = self._trace()
        return (yield from self._finish_check(check, self._batcher.ask(check)))

    def create_key(
        self,
        workspace: str,
        *,
        idempotency_key: str | None = None,
        **key: Unpack[schema.CreateKeyRequest],
    ) -> schema.KeyAndToken:
        """`token` is None only if your own `idempotency_key` repeats an earlier request."""
        return self._issue(workspace_path(workspace, "keys"), key, idempotency_key, {"grace": "0s"})

    def rotate_key(
        self,
        key_id: str,
        *,
        idempotency_key: str | None = None,
        **rotation: Unpack[schema.RotateKeyRequest],
    ) -> schema.KeyAndToken:
        """`token` is None only if your own `idempotency_key` repeats an earlier request."""
        # A second rotation keeps the grace period: 0s would end the token that is still in use.
        return self._issue(key_path(key_id, ":rotate"), rotation, idempotency_key, rotation)

    def _issue(
        self, path: str, body: Any, idempotency_key: str | None, rotation: schema.RotateKeyRequest
    ) -> schema.KeyAndToken:
        # A replayed response has no token. Under a generated idempotency key nobody has seen that
        # token, so it is replaced. Under the caller's key it may be in use.
        issued: schema.KeyAndToken = self.call("POST", path, body, idempotency_key=idempotency_key)
        rotations = 0
        while not (issued["token"] or idempotency_key):
            key_id = issued["key"]["id"]
            if rotations > self._retries:
                detail = f"the token of {key_id} was lost: rotate the key"
                raise Unavailable(0, {"code": "token_lost", "detail": detail})
            issued |= self.call("POST", key_path(key_id, ":rotate"), rotation)
            rotations += 1
        return issued

    def get_key(self, key_id: str) -> schema.Key:
        """A key or an account."""
        return cast(schema.Key, self.call("GET", key_path(key_id)))

    def update_key(
        self, key_id: str, *, if_match: int | None = None, **patch: Unpack[schema.KeyPatch]
    ) -> schema.Key:
        """Changes the given fields of a key or an account; None clears one."""
        headers = at_revision(if_match)
        return cast(schema.Key, self.call("PATCH", key_path(key_id), patch, headers=headers))

    def suspend_key(self, key_id: str, **remarks: Unpack[schema.Remarks]) -> schema.Key:
        """Denies a key, or all keys of an account, until it is resumed."""
        return cast(schema.Key, self.call("POST", key_path(key_id, ":suspend"), remarks))

    def resume_key(self, key_id: str, **remarks: Unpack[schema.Remarks]) -> schema.Key:
        """Ends the suspension of a key or an account."""
        return cast(schema.Key, self.call("POST", key_path(key_id, ":resume"), remarks))

    def revoke_key(self, key_id: str, **remarks: Unpack[schema.Remarks]) -> schema.Key:
        return cast(schema.Key, self.call("POST", key_path(key_id, ":revoke"), remarks))

    def list_keys(self, workspace: str, **query: Any) -> Iterator[schema.Key]:
        return self.pages(workspace_path(workspace, "keys"), **query)

    def find_keys(self, workspace: str, texts: list[str]) -> schema.FoundKeys:
        """Looks up IDs and tokens, up to 1,000, without counting a check."""
        path = workspace_path(workspace, "keys:find")
        return cast(schema.FoundKeys, self.call("POST", path, {"texts": texts}))

    def update_keys(
        self, workspace: str, **change: Unpack[schema.UpdateKeysRequest]
    ) -> schema.UpdatedKeys:
        """Sets `suspended` or `expiresAt` for up to 1,000 `ids`: for all of them, or for none."""
        path = workspace_path(workspace, "keys:update")
        return cast(schema.UpdatedKeys, self.call("POST", path, change))

    def set_customer(
        self,
        workspace: str,
        owner: str,
        *,
        if_match: int | None = None,
        idempotency_key: str | None = None,
        **fields: Unpack[schema.CustomerPatch],
    ) -> schema.Customer:
        """Creates, changes or reopens a customer. Omitted fields stay; None clears one."""
        path = customer_path(workspace, owner)
        return cast(schema.Customer, self._object("PUT", path, fields, idempotency_key, if_match))

    def update_customer(
        self,
        workspace: str,
        owner: str,
        *,
        if_match: int | None = None,
        idempotency_key: str | None = None,
        **fields: Unpack[schema.CustomerPatch],
    ) -> schema.Customer:
        """Like `set_customer`, but never creates or reopens a customer."""
        path = customer_path(workspace, owner)
        return cast(schema.Customer, self._object("PATCH", path, fields, idempotency_key, if_match))

    def get_customer(self, workspace: str, owner: str) -> schema.Customer:
        """`owner` is your own ID of the customer. Every key of that owner belongs to them."""
        return cast(schema.Customer, self._object("GET", customer_path(workspace, owner)))

    def list_customers(self, workspace: str, **query: Any) -> Iterator[schema.Customer]:
        return self.pages(workspace_path(workspace, "customers"), **query)

    def suspend_customer(
        self,
        workspace: str,
        owner: str,
        *,
        idempotency_key: str | None = None,
        **remarks: Unpack[schema.Remarks],
    ) -> schema.Customer:
        """Denies all their keys until they are resumed."""
        path = customer_path(workspace, owner, ":suspend")
        return cast(schema.Customer, self._object("POST", path, remarks, idempotency_key))

    def resume_customer(
        self,
        workspace: str,
        owner: str,
        *,
        idempotency_key: str | None = None,
        **remarks: Unpack[schema.Remarks],
    ) -> schema.Customer:
        """Keys that were suspended on their own stay suspended."""
        path = customer_path(workspace, owner, ":resume")
        return cast(schema.Customer, self._object("POST", path, remarks, idempotency_key))

    def close_customer(
        self,
        workspace: str,
        owner: str,
        *,
        idempotency_key: str | None = None,
        **remarks: Unpack[schema.Remarks],
    ) -> schema.Customer:
        """Revokes their keys, and ends their billing period."""
        path = customer_path(workspace, owner, ":close")
        return cast(schema.Customer, self._object("POST", path, remarks, idempotency_key))

    def credit_customer(
        self,
        workspace: str,
        owner: str,
        units: int,
        *,
        meter: str | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> schema.Customer:
        """Tops up their quota without changing its limit. Negative units undo a credit."""
        path, body = customer_path(workspace, owner, ":credit"), {"units": units, "reason": reason}
        if meter is not None:
            body["meter"] = meter
        return cast(schema.Customer, self._object("POST", path, body, idempotency_key))

    def charge_customer(
        self,
        workspace: str,
        owner: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> schema.ChargeResult:
        """Bills `cost` for work already done, even beyond their quota."""
        path, body = customer_path(workspace, owner, ":charge"), _amounts(cost, meters, reason)
        return cast(schema.ChargeResult, self._object("POST", path, body, idempotency_key))

    def charge_customer_async(
        self,
        workspace: str,
        owner: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> asyncio.Future[schema.ChargeResult]:
        """Like `charge_async`, it goes on if the caller is cancelled."""
        options = _options(reason, idempotency_key, meters)
        charge = functools.partial(self.charge_customer, workspace, owner, cost, **options)
        return self._uncancelled(charge, f"charge {meters or cost} to {owner!r}")

    def refund_customer(
        self,
        workspace: str,
        owner: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> schema.RefundResult:
        """Takes up to `cost` off their bill; `refunded` in the result says how much."""
        path, body = customer_path(workspace, owner, ":refund"), _amounts(cost, meters, reason)
        return cast(schema.RefundResult, self._object("POST", path, body, idempotency_key))

    def refund_customer_async(
        self,
        workspace: str,
        owner: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> asyncio.Future[schema.RefundResult]:
        """Like `refund_async`, it goes on if the caller is cancelled."""
        options = _options(reason, idempotency_key, meters)
        refund = functools.partial(self.refund_customer, workspace, owner, cost, **options)
        return self._uncancelled(refund, f"refund {meters or cost} to {owner!r}")

    def _object(
        self,
        method: str,
        path: str,
        body: Any = None,
        idempotency_key: str | None = None,
        if_match: int | None = None,
    ) -> dict[str, Any]:
        headers = at_revision(if_match)
        result = self.call(method, path, body, headers=headers, idempotency_key=idempotency_key)
        # A response that is cut off in its headers looks like an empty one.
        if not isinstance(result, dict):
            raise KeyledgerError(200, {"detail": "the response is not JSON"})
        return result

    def list_statements(
        self, workspace: str, *, timeout: float = 300, **query: Any
    ) -> schema.StatementList:
        """Returns the statements of all customers, or raises: you never get a part of them.

        `endedAfter=None`, as in a billing job's first run, returns all final statements.
        """
        # Leaving it out would select the last period, whose statements may not be final.
        if "endedAfter" in query and query["endedAfter"] is None and "period" not in query:
            query["endedAfter"] = "1970-01-01T00:00:00Z"
        return self._statements(workspace_path(workspace, "statements"), query, timeout)

    def customer_statements(
        self, workspace: str, owner: str, *, timeout: float = 300, **query: Any
    ) -> schema.StatementList:
        """Returns one customer's statements, newest first."""
        return self._statements(customer_path(workspace, owner, "/statements"), query, timeout)

    def _statements(self, path: str, query: dict[str, Any], timeout: float) -> schema.StatementList:
        with self.call("GET", path, query=query, timeout=timeout, stream=True) as response:
            return read_statements(response)

    def create_account(
        self,
        workspace: str,
        *,
        idempotency_key: str | None = None,
        **account: Unpack[schema.CreateAccount],
    ) -> schema.Key:
        """Creates limits that several keys share."""
        path = workspace_path(workspace, "accounts")
        return cast(schema.Key, self.call("POST", path, account, idempotency_key=idempotency_key))

    def list_accounts(self, workspace: str, **query: Any) -> Iterator[schema.Key]:
        return self.pages(workspace_path(workspace, "accounts"), **query)

    def create_plan(
        self, workspace: str, *, idempotency_key: str | None = None, **plan: Unpack[schema.NewPlan]
    ) -> schema.Plan:
        """Creates limits that keys and accounts can name in their `plan`."""
        path = workspace_path(workspace, "plans")
        return cast(schema.Plan, self.call("POST", path, plan, idempotency_key=idempotency_key))

    def get_plan(self, workspace: str, slug: str) -> schema.Plan:
        return cast(schema.Plan, self.call("GET", plan_path(workspace, slug)))

    def update_plan(
        self,
        workspace: str,
        slug: str,
        /,
        *,
        if_match: int | None = None,
        **patch: Unpack[schema.PlanPatch],
    ) -> schema.Plan:
        """Changes the given fields for all keys and accounts on the plan; None removes a limit."""
        path = plan_path(workspace, slug)
        return cast(schema.Plan, self.call("PATCH", path, patch, headers=at_revision(if_match)))

    def delete_plan(self, workspace: str, slug: str, **remarks: Unpack[schema.Remarks]) -> None:
        """Fails with the rule `plan_in_use` while a key or an account has the plan."""
        self.call("DELETE", plan_path(workspace, slug), remarks)

    def list_plans(self, workspace: str, **query: Any) -> Iterator[schema.Plan]:
        return self.pages(workspace_path(workspace, "plans"), **query)

    def rank_usage(self, workspace: str, *, by: str = "key", **query: Any) -> schema.UsageRanking:
        """Returns one page of keys, owners or accounts, ordered by their usage."""
        path = workspace_path(workspace, "usage")
        return cast(schema.UsageRanking, self.call("GET", path, query=query | {"by": by}))

    def export_usage(self, workspace: str, *, timeout: float = 300, **query: Any) -> UsageExport:
        """Returns all rows of a period, or raises: you never get a part of an export."""
        rows: list[schema.UsageRow] = []
        totals = self.stream_usage(workspace, rows.append, timeout=timeout, **query)
        return UsageExport(rows, totals)

    def stream_usage(
        self,
        workspace: str,
        visit: Callable[[schema.UsageRow], object],
        *,
        timeout: float = 300,
        **query: Any,
    ) -> schema.UsageTotals:
        """Calls `visit` for each row as it arrives. Discard the rows if this raises."""
        check_callback("visit", visit)
        path = workspace_path(workspace, "usage:export")
        with self.call("GET", path, query=query, timeout=timeout, stream=True) as response:
            return read_usage(response, visit)

    def refusals(self, workspace: str, **query: Any) -> schema.RefusalCauses:
        """Says why and since when the checks of an `account`, `owner` or `key` are refused."""
        path = workspace_path(workspace, "usage:refusals")
        return cast(schema.RefusalCauses, self.call("GET", path, query=query))

    def create_portal_session(
        self, workspace: str, **session: Unpack[schema.NewPortalSession]
    ) -> schema.PortalSession:
        """Lets the customer `owner` manage their own keys, on the page at the result's `url`."""
        path = workspace_path(workspace, "portal-sessions")
        return cast(schema.PortalSession, self.call("POST", path, session))

    def update_portal(
        self, workspace: str, **patch: Unpack[schema.PortalSettings]
    ) -> schema.PortalSettings:
        """Changes the given settings of a workspace's portal, such as `brand`; None clears one."""
        path = f"/v1/workspaces/{quote(workspace, safe='')}"
        changed = self.call("PATCH", path, {"portal": patch})
        return cast(schema.PortalSettings, changed["portal"] or {})

    def charge(
        self,
        key_id: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> schema.ChargeResult:
        """Takes `cost` from the quota for work already done, even below zero."""
        path, body = key_path(key_id, ":charge"), _amounts(cost, meters, reason)
        return cast(
            schema.ChargeResult, self.call("POST", path, body, idempotency_key=idempotency_key)
        )

    def charge_async(
        self,
        key_id: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> asyncio.Future[schema.ChargeResult]:
        """`charge` for asyncio. It starts at once, and goes on if the caller is cancelled."""
        options = _options(reason, idempotency_key, meters)
        charge = functools.partial(self.charge, key_id, cost, **options)
        return self._uncancelled(charge, f"charge {meters or cost} to {key_id}")

    def refund(
        self,
        key_id: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> schema.RefundResult:
        """Gives back up to `cost` used units; `refunded` in the result says how many."""
        path, body = key_path(key_id, ":refund"), _amounts(cost, meters, reason)
        return cast(
            schema.RefundResult, self.call("POST", path, body, idempotency_key=idempotency_key)
        )

    def refund_async(
        self,
        key_id: str,
        cost: int | None = None,
        *,
        meters: Mapping[str, int] | None = None,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> asyncio.Future[schema.RefundResult]:
        """`refund` for asyncio. It starts at once, and goes on if the caller is cancelled."""
        options = _options(reason, idempotency_key, meters)
        refund = functools.partial(self.refund, key_id, cost, **options)
        return self._uncancelled(refund, f"refund {meters or cost} to {key_id}")

    def _uncancelled(self, call: Callable[[], Result], action: str) -> asyncio.Future[Result]:
        def send() -> Result:
            try:
                return call()
            except KeyledgerError:
                # A cancelled caller never sees the error.
                logging.getLogger("keyledger").exception("could not %s", action)
                raise

        sending = self._charge_threads.submit(contextvars.copy_context().run, send)
        return asyncio.shield(asyncio.wrap_future(sending))

    @per_process
    def _charge_threads(self) -> ThreadPoolExecutor:
        # Not the loop's default executor: a slow keyledger must not block the application's DNS.
        return ThreadPoolExecutor(thread_name_prefix="keyledger-charge")

    def credit(
        self,
        key_id: str,
        units: int,
        *,
        reason: str | None = None,
        idempotency_key: str | None = None,
    ) -> schema.Key:
        """Tops up the quota without changing its limit."""
        path, body = key_path(key_id, ":credit"), {"units": units, "reason": reason}
        return cast(schema.Key, self.call("POST", path, body, idempotency_key=idempotency_key))

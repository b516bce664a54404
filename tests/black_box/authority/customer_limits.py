"""What the company has granted to each customer, and whether their keys get more than that.

A customer is a workspace and an owner. Limits are judged by real checks with their tokens, so it
doesn't matter how the server makes keys share them.
"""

import collections
import ipaddress
import math

from authority.authority_invariants import IN_BOUNDS, WITHIN_LIMITS
from authority.authority_rules import (
    CALENDAR,
    LIMITS,
    SYSTEM,
    has_ended,
    is_account,
    is_suspended,
    moment_of,
    ranges_within,
    terms_of,
    window_seconds,
)

Grant = collections.namedtuple("Grant", "limit since")
COUNTED = ("account", "plan", *LIMITS)
HUGE_COST = 1_000_000
CHECKS_MAX = 40
LEAK_REPORTS = ("reportLeaks", "revokeTokens")  # whoever holds a token can bring one about


def customer_of(key):
    return key["workspace"], key["owner"]


def windows_between(limit, start, end):
    """How many windows of the limit a time span touches, at most."""
    length = window_seconds(limit)
    if length == math.inf:
        return 1
    if limit["window"] in CALENDAR:  # these begin on the hour in the zones that are used
        return min(end // 3600 - start // 3600 + 1, (end - start) // (0.9 * length) + 2)
    return end // length - start // length + 1


class CustomerLimits:
    """`check(body)` returns the result of a check, and `clock()` the server's time."""

    def __init__(self, model, check, clock):
        self.model, self.check, self.clock = model, check, clock
        # By customer and kind of limit:
        self.grants = collections.defaultdict(dict)
        self.spent = collections.defaultdict(list)  # (time, units)
        self.unlimited = set()  # (key, kind of limit): the company has set none
        self.revisions = {}  # of each key and kind of limit, when the company last set it
        self.credits = collections.Counter()
        self.revoked_by_company, self.trials = set(), set()  # of keys
        self.erasures = {}  # the latest step, by owner
        self.checks = 0

    def violations(self, step):
        """Takes in a step, and judges it if it gave a customer another working key."""
        if any(event["type"] == "ValuesErased" for event in step.events):
            self._take_erasure(step)
        if step.refunded:
            self._take_refund(step)
        if step.caller.kind == "portal" and step.changes and not step.operation.is_public:
            erasure = self.erasures.get(step.caller.bounds["owner"])
            if erasure and erasure.number > step.caller.origin.number:
                yield IN_BOUNDS, "a session from before an erasure acts for the erased owner"
        for before, after in step.changes:
            if after["workspace"] == SYSTEM:
                continue
            is_customer = step.caller.kind == "portal" or step.operation.is_public
            if not is_customer and step.operation.id not in LEAK_REPORTS:
                self._take_companys_change(step, before, after)
            elif step.caller.kind == "portal" and (
                before is None or (has_ended(before, step.now) and not has_ended(after, step.now))
            ):
                yield from self._judge_addition(step, before, after)

    def _take_erasure(self, step):
        """A later customer with an erased owner's name starts afresh."""
        owner = step.request.body.get("owner")
        self.erasures[owner] = step
        erased = {customer_of(old) for old, new in step.changes if old and not new["owner"]}
        erased |= {(workspace, owner) for workspace in self.model.workspaces}
        for customer, kind in list(self.spent):
            if customer in erased:
                self.spent[customer, kind] = []
            if customer[1] == owner:
                self.grants[customer, kind] = {}

    def _take_refund(self, step):
        """Any key that shares the quota may spend the units again."""
        refunded = self.model.keys[step.answer.json["keyId"]]
        counted = {refunded["id"], refunded.get("account")} - {None}
        for key in self.model.keys.values():
            if counted & {key["id"], key.get("account")}:
                self._grant(customer_of(key), "quota", step, {"limit": step.refunded}, step.now)

    def summary(self, ids):
        """A line for each of these keys, and for each of their accounts."""
        keys = [self.model.keys[each] for each in ids]
        keys += filter(None, [self._account_of(key) for key in keys])
        for key in {key["id"]: key for key in keys}.values():
            state = "ended" if has_ended(key, self.clock()) else "working"
            state = "an account" if is_account(key) else state
            limits = [f"{name} {key[name]}" for name in COUNTED if key.get(name)]
            yield f"      {key['id']}, {state}: {', '.join(limits)}"

    def _account_of(self, key):
        return self.model.keys.get(key.get("account"))

    def _limits_on(self, key, kind):
        return [each[kind] for each in (key, self._account_of(key)) if each and each[kind]]

    def _grant(self, customer, kind, name, limit, now):
        self.grants[customer, kind].setdefault(name, Grant(limit, now))

    def _grant_limit_of(self, customer, kind, key, now):
        if key and key[kind]:
            name = (key["id"], self.revisions.get((key["id"], kind)))
            self._grant(customer, kind, name, key[kind], now)
        if key and kind == "quota" and self.credits[key["id"]]:
            credits = Grant({"limit": self.credits[key["id"]]}, now)
            self.grants[customer, kind][key["id"], "credits"] = credits

    def _take_companys_change(self, step, before, after):
        if after["revokedAt"] and not (before and before["revokedAt"]):
            self.revoked_by_company.add(after["id"])
        if not before or before["expiresAt"] != after["expiresAt"]:
            self.trials.add(after["id"])
        credited = [e for e in step.events_of(after) if e["type"] == "KeyCredited"]
        self.credits[after["id"]] += sum(event["data"]["units"] for event in credited)
        keys = [after]
        if is_account(after):
            keys = [key for key in self.model.keys.values() if key.get("account") == after["id"]]
        is_moved = not before or any(before.get(f) != after.get(f) for f in ("owner", "account"))
        for kind in LIMITS:
            is_set = not before or terms_of(before[kind]) != terms_of(after[kind])
            if is_set:
                self.revisions[after["id"], kind] = step.number
            if not (is_set or is_moved or credited):
                continue
            for key in keys:
                account = self._account_of(key)
                self._grant_limit_of(customer_of(key), kind, account, step.now)
                if key is after or not account[kind]:
                    self._grant_limit_of(customer_of(key), kind, key, step.now)
                if self._limits_on(key, kind):
                    self.unlimited.discard((key["id"], kind))
                else:
                    self.unlimited.add((key["id"], kind))

    def _judge_addition(self, step, before, key):
        """A key that a customer has created, or revived."""
        bounds, customer = step.caller.bounds, step.caller.customer
        earlier = {after["id"]: old for old, after in step.changes}
        others = [earlier.get(each["id"], each) for each in self.model.keys_of(customer)]
        others = [each for each in others if each]
        working = [each for each in others if not has_ended(each, step.now)]
        verb = "revives" if before else "creates"
        if len(working) >= bounds.get("keysMax", math.inf):
            yield WITHIN_LIMITS, f"a customer {verb} a key beyond keysMax"
        if record := self.model.record_of(customer):
            # Only the record counts: neither other keys nor the session grant anything.
            if is_suspended(record) or has_ended(record, step.now):
                yield WITHIN_LIMITS, f"a suspended or expired customer {verb} a key"
            for kind in LIMITS:
                self._grant_limit_of(customer, kind, record, step.now)
                if not record[kind] and not before:
                    self.unlimited.add((key["id"], kind))
            return
        others = [each for each in others if not before or each["id"] != key["id"]]
        for escaped in self._escaped_limits(step, before, key, others):
            yield WITHIN_LIMITS, f"an owner {verb} a key that escapes {escaped}"
        if not before:
            self.unlimited |= {(key["id"], kind) for kind in LIMITS}

    def _escaped_limits(self, step, before, key, others):
        """The owner has no record. Spending shows whether a revived key adds to their units."""
        customer = step.caller.customer
        if not before and any(step.caller.bounds.get(name) for name in COUNTED):
            yield "the session's limits"
        accounts = self.model.keys_of(customer, accounts=True)
        if any(account["id"] != key.get("account") for account in accounts):
            yield "their account"
        kept = others + ([before] if before else [])
        in_use = {each["environment"] for each in kept if not each["revokedAt"]}
        has_maximum = self.model.workspaces[key["workspace"]].get("maxKeyLifetime")
        for other in others:
            is_trial = other["expiresAt"] and other["id"] in self.trials
            is_over = is_trial and moment_of(other["expiresAt"]) <= step.now
            was_ended = is_over or other["id"] in self.revoked_by_company
            if was_ended and other["environment"] in in_use:
                continue
            if other["suspendedAt"] and "suspendedFor" not in other:
                yield "a suspension"
            if is_trial and not has_maximum:
                yield "an expiry"
            if not ranges_within(key["allowedIps"], other["allowedIps"]):
                yield "allowedIps"
            if not key.get("account") or key["account"] != other.get("account"):
                yield from (f"the {name}" for name in COUNTED if other.get(name))

    def spend(self, customer, kind, since, everything=True):
        """Uses the customer's tokens, and judges all that they got: ever, and after `since`."""
        now = self.clock()
        keys = {key["id"]: key for key in self.model.keys_of(customer)}
        for holder in self.model.callers:
            key = keys.get(holder.key)
            if not key or (holder.key, kind) in self.unlimited or self.model.death(holder, now):
                continue
            use = self._use_quota if kind == "quota" else self._use_rate_limit
            units = use(body_of_check(holder.token, key), everything)
            self.spent[customer, kind].append((now, units))
        end = self.clock() + 1
        for start in (0, since):
            spent = sum(units for time, units in self.spent[customer, kind] if time >= start)
            granted = sum(
                grant.limit["limit"] * windows_between(grant.limit, max(start, grant.since), end)
                for grant in self.grants[customer, kind].values()
            )
            if spent > granted:
                self.spent[customer, kind].clear()
                yield WITHIN_LIMITS, f"a customer spends beyond the {kind}: {spent} of {granted:g}"
                return

    def _try(self, body, cost):
        self.checks += 1
        return self.check(body | {"cost": cost})

    def _use_quota(self, body, everything):
        result = self._try(body, HUGE_COST)
        if result["valid"]:
            return HUGE_COST
        quotas = [each.get("quota") for each in (result, result.get("account") or {})]
        left = min((quota["remaining"] for quota in quotas if quota), default=0)
        cost = left if everything else min(left, 1)
        return cost if cost > 0 and self._try(body, cost)["valid"] else 0

    def _use_rate_limit(self, body, everything):
        most = CHECKS_MAX if everything else 1
        return next((count for count in range(most) if not self._try(body, 0)["valid"]), most)


def body_of_check(token, key):
    """A check that only the key's limits can deny."""
    ranges, origins = key["allowedIps"], key.get("allowedOrigins")
    address = {"ip": str(ipaddress.ip_network(ranges[0])[0])} if ranges else {}
    origin = {"origin": origins[0]} if origins else {}
    return {"token": token, "resource": key["resource"]} | address | origin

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
    end_of,
    has_ended,
    is_account,
    is_suspended,
    limit_within,
    moment_of,
    ranges_within,
    terms_of,
    window_seconds,
)

Grant = collections.namedtuple("Grant", "limit since")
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
        self.servers_accounts = set()
        self.revisions = {}  # of each key and kind of limit, when the company last set it
        self.credits = collections.Counter()
        self.blocked = set()  # customers who have revoked a suspended key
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
            if not before or any(before.get(f) != after.get(f) for f in ("plan", "account")):
                self.revisions[after["id"], "terms"] = step.number
            if not is_customer and step.operation.id not in LEAK_REPORTS:
                self._take_companys_change(step, before, after)
            elif is_account(after):
                self.servers_accounts.add(after["id"])
            elif before and is_suspended(before) and after["revokedAt"]:
                self.blocked.add(customer_of(after))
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
        self.blocked -= erased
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
            limits = [
                f"{name} {key[name]}" for name in ("account", "plan", *LIMITS) if key.get(name)
            ]
            yield f"      {key['id']}, {state}: {', '.join(limits)}"

    def _account_of(self, key):
        return self.model.keys.get(key.get("account"))

    def _limits_on(self, key, kind):
        return [each[kind] for each in (key, self._account_of(key)) if each and each[kind]]

    def _is_as_strict(self, key, account):
        own, other = self._account_of(key), self.model.keys[account]
        return own and all(limit_within(own[kind], other[kind]) for kind in LIMITS)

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
        if before is None and not is_account(after):
            self.blocked.discard(customer_of(after))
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
            # Only the record counts: nothing is inherited, and the session grants nothing.
            if is_suspended(record) or has_ended(record, step.now):
                yield WITHIN_LIMITS, f"a suspended or expired customer {verb} a key"
            for kind in LIMITS:
                self._grant_limit_of(customer, kind, record, step.now)
                if not record[kind] and not before:
                    self.unlimited.add((key["id"], kind))
            return
        if any(map(is_suspended, others)):
            yield WITHIN_LIMITS, f"a customer {verb} a key while another is suspended"
        elif any(map(is_suspended, self.model.keys_of(customer, accounts=True))) or any(
            map(self.model.has_suspended_account, [key, *working])
        ):
            yield WITHIN_LIMITS, f"a customer {verb} a key while their account is suspended"
        elif customer in self.blocked:
            yield WITHIN_LIMITS, f"a customer {verb} a key after revoking a suspended one"
        if before is None:
            last = max(map(end_of, others), default=None)
            sources = working or [each for each in others if end_of(each) == last]
            beside = [] if working else ended_last(others)
            here = [each for each in others if each["environment"] == key["environment"]]
            if all(has_ended(each, step.now) for each in here):
                beside += ended_last(here)
            yield from self._judge_inheritance(step, key, sources, beside)

    def _judge_inheritance(self, step, key, sources, beside):
        """`beside` has the ended keys whose limits may be inherited too, unless they are looser."""
        bounds, customer = step.caller.bounds, step.caller.customer
        ranges = [each["allowedIps"] for each in sources if each["allowedIps"]]
        also = [each["allowedIps"] for each in beside if each["allowedIps"]]
        if not is_strictest(key["allowedIps"], ranges, also, ranges_within):
            yield WITHIN_LIMITS, "a customer's new key escapes allowedIps"
        named = self.model.keys.get(bounds.get("account"))
        newer = self._changed_in_session(step, key)
        if named and any(each.get("account") == key["account"] for each in newer):
            named = self._account_of(key)
        owned = [one for one in self.model.keys_of(customer, accounts=True) if not one["resource"]]
        if any(not has_ended(each, step.now) for each in sources):
            owned = [one for one in owned if not one.get("closedAt")]
        if owned and not named:
            named = self._account_of(key) if self._account_of(key) in owned else owned[0]
        plan = self.model.plans.get((customer[0], bounds.get("plan")))
        if plan and plan["quota"] and "quota" in bounds and "window" not in bounds["quota"]:
            # A limit that is named together with a plan keeps the plan's window.
            bounds = bounds | {"quota": plan["quota"] | bounds["quota"]}
        in_force = key.get("plan") or (self._account_of(key) or {}).get("plan")
        if plan and in_force and any(each.get("plan") == in_force for each in newer):
            plan = self.model.plans.get((customer[0], in_force))
        elif "plan" in bounds and in_force != bounds["plan"]:
            yield WITHIN_LIMITS, "a customer's new key lacks the session's plan"
        accounts = {each.get("account") for each in sources} - {None} - self.servers_accounts
        accounts = {named["id"]} if named else accounts
        may_differ = not named and all(has_ended(each, step.now) for each in sources)
        # Without a working key, an account that is no less strict is as good.
        if accounts and not any(
            each == key.get("account") or (may_differ and self._is_as_strict(key, each))
            for each in accounts
        ):
            yield WITHIN_LIMITS, "a customer's new key is not in their account"
        for kind in LIMITS:
            self._grant_limit_of(customer, kind, named, step.now)
            if kind in bounds:
                self._grant(customer, kind, terms_of(bounds[kind]), bounds[kind], step.now)
            # The session's plan replaces other plans, but not the exceptions to itself.
            due = [
                s[kind] for s in sources if s[kind] and (not plan or s.get("plan") == plan["slug"])
            ]
            if plan and plan[kind]:
                self._grant(customer, kind, plan["seq"], plan[kind], step.now)
                due = due or [plan[kind]]
            due = [bounds[kind]] if kind in bounds else due
            limits = self._limits_on(key, kind) or [None]
            also = [each[kind] for each in beside if each[kind] and kind not in bounds]
            also += [each[kind] for each in newer if each[kind]]
            if not any(is_strictest(limit, due, also, limit_within) for limit in limits):
                yield WITHIN_LIMITS, f"a customer's new key escapes the {kind}"
            shared = [named] if named else [self._account_of(each) for each in sources]
            if plan and not named:
                # The session's plan need not have this kind of limit, and also replaces the plans
                # of the accounts in which the server has put keys of other plans.
                kept = {s.get("account") for s in sources if s.get("plan") == plan["slug"]}
                replaced = self.servers_accounts - kept
                shared = [one for one in shared if one and one["id"] not in replaced]
            if not due and not any(account and account[kind] for account in shared):
                self.unlimited.add((key["id"], kind))
        if key["rateLimit"] and not self._shares_rate_limit(key):
            # A limit for each key counts once for each that works at the same time.
            working = sum(not has_ended(each, step.now) for each in self.model.keys_of(customer))
            name = (terms_of(key["rateLimit"]), working)
            self._grant(customer, "rateLimit", name, key["rateLimit"], step.now)

    def _shares_rate_limit(self, key):
        """It is a limit for each key only beside an account or quota that doesn't include it."""
        account = self._account_of(key)
        return limit_within(account["rateLimit"], key["rateLimit"]) if account else not key["quota"]

    def _changed_in_session(self, step, key):
        """The owner's other keys, and the key's account, if their terms are newer than the page."""
        return [
            each
            for each in filter(None, [*self.model.keys_of(customer_of(key)), self._account_of(key)])
            if each["id"] != key["id"]
            and any(
                step.caller.origin.number < self.revisions.get((each["id"], kind), 0)
                for kind in ("terms", *LIMITS)
            )
        ]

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


def ended_last(keys):
    """The keys that ended last, and those that worked at the same time."""
    last = max(map(end_of, keys), default=None)
    began = min((moment_of(key["createdAt"]) for key in keys if end_of(key) == last), default=0)
    return [key for key in keys if end_of(key) >= began]


def is_strictest(value, others, also, within):
    """Not all limits can be compared: it is within one of either list, and no other is stricter."""
    is_looser = any(within(other, value) and not within(value, other) for other in others)
    return not others or (any(within(value, other) for other in others + also) and not is_looser)


def body_of_check(token, key):
    """A check that only the key's limits can deny."""
    ranges, origins = key["allowedIps"], key.get("allowedOrigins")
    address = {"ip": str(ipaddress.ip_network(ranges[0])[0])} if ranges else {}
    origin = {"origin": origins[0]} if origins else {}
    return {"token": token, "resource": key["resource"]} | address | origin

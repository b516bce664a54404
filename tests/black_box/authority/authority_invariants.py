"""The invariants that each step of the model test is held to.

Each function yields pairs: the invariant, and how the step breaks it.
"""

import dataclasses
import json

from authority import identity_invariants
from authority.authority_model import KEY_ID, MARK
from authority.authority_rules import (
    LIMITS,
    SYSTEM,
    Power,
    covers,
    has_ended,
    hints_of,
    is_account,
    is_sign_in,
    may_call,
    moment_of,
    ranges_within,
    terms_of,
    token_end,
)

NO_MORE = "no credential gets more than its origin had"
NO_LONGER = "no credential outlives its origin"
BY_NO_ENDING = "ending something never gives anybody more access"
IN_BOUNDS = "nobody reads or changes what is outside their bounds"
NOT_STRONGER = "a weaker key never changes or ends a stronger one"
WITHIN_LIMITS = "a customer's keys together never get more than their limits"
NAMED = "every event names the person or workload that caused it, and no other"
BILLED = "plans, refunds and exports give what they state, and only to those who may have it"
WARNED = "the server only suspends unused keys, where it was told to and after a warning"
NO_FAILURE = "no request makes the server fail"

LINK_SECONDS = 600
# What the feed lets an edge do.
EDGE_POWER = Power(scopes=("cluster:write",))
# All that these kinds of callers may do, apart from what needs no token.
OPERATIONS_OF_KIND = {
    "ordinary": {"getMe"},
    "derived": {"getMe"},
    "edge": set(),
    "link": {"getMe", "createSession"},
    "portal": {
        "getSession",
        "listKeys",
        "getKey",
        "getKeyUsage",
        "createKey",
        "changeKey",
        "rotateKey",
        "retireSecrets",
        "revokeKey",
    },
}
CUSTOMERS_FIELDS = {
    *("name", "owner", "environment", "scopes", "resource", "expiresAt", "notBefore"),
    *("grace", "reason", "force"),
}
ERASABLE = {"name", "owner", "metadata"}
# What changes in a key's document without a command, or with every command.
DERIVED = {"status", "lastUsedAt", "usesAsOf", "revision", "seq", "hint", "rotatedAt"}
DERIVED |= {"limits", "ownLimits", "accountSuspendedAt", "accountExpiredAt", "accountClosedAt"}


def violations(model, step):
    if step.answer.status == 500:
        yield NO_FAILURE, "the response is 500"
    is_batch = step.operation.id == "verifyBatch" and step.answer.status == 200
    if is_batch and any(result["status"] == 500 for result in step.answer.json["results"]):
        yield NO_FAILURE, "a result is 500"
    yield from admission(model, step)
    yield from disclosure(model, step)
    yield from other_events(step)
    ended = {one["stream"] for one in step.events if one["type"] in ("KeyRevoked", "KeySuspended")}
    for invitation in (model.keys[key] for key, by in model.inviters.items() if by in ended):
        if has_lost_inviter(model, invitation) and not has_ended(invitation, step.now):
            yield NO_LONGER, "an unclaimed invitation outlasts its inviter"
    yield from ((NO_MORE, how) for how in identity_invariants.identity_change(model, step))
    yield from ((NO_MORE, how) for how in identity_invariants.reviewing(step))
    yield from ((NOT_STRONGER, how) for how in identity_invariants.blocks(model, step))
    yield from ((BY_NO_ENDING, how) for how in identity_invariants.invitations(model, step))
    yield from ((NAMED, how) for how in identity_invariants.attribution(step))
    if step.is_sign_on:
        yield from ((NO_MORE, how) for how in identity_invariants.sign_on(model, step))
        for new in step.issued:
            yield from opening(model, step, new)
        return
    for new in step.issued:
        if new.kind == "derived":
            yield from deriving(model, step, new)
        if new.kind == "edge" and EDGE_POWER.excess_over(step.grantable):
            yield NO_MORE, f"a group's token can do more than the {step.caller.kind} that got it"
        if new.opener and new.origin.operation.id in ("createSession", "createPortalSession"):
            yield from opening(model, step, new)
    for before, after in step.changes:
        if step.caller.kind == "portal" and not step.operation.is_public:
            yield from change_by_customer(model, step, before, after)
        else:
            yield from change(model, step, before, after)


def admission(model, step):
    """A request succeeds only for a caller that is alive and has the right to it."""
    caller, operation = step.caller, step.operation
    is_hash_tile = operation.id == "getTile" and "entries" not in step.request.target()
    if not step.succeeded or operation.is_public or is_hash_tile:
        return
    if step.death:
        yield NO_LONGER, f"the {caller.kind} is accepted although {step.death}"
    if operation.id not in OPERATIONS_OF_KIND.get(caller.kind, [operation.id]):
        yield NO_MORE, f"the {caller.kind} uses an operation that is closed to it"
    if caller.kind == "derived" and not covers(caller.scopes, step.answer.json.get("scopes", ())):
        yield NO_MORE, "a derived token has gained scopes"
    if caller.kind == "portal":
        given = {name for name, value in (step.request.body or {}).items() if value}
        if "origins" in rights_of(caller):
            given.discard("allowedOrigins")
        for name in sorted(given - CUSTOMERS_FIELDS):
            yield IN_BOUNDS, f"a customer sets {name}"
        return
    if not may_call(step.power.scopes, operation):
        yield NO_MORE, f"the {caller.kind} is accepted without the scope"
    if not ranges_within([step.source], step.power.ranges):
        yield NO_MORE, f"the {caller.kind} is accepted from outside its allowedIps"


def disclosure(model, step):
    """A response has no ID and no text of what its caller may not see."""
    caller = step.caller
    is_staff = caller.kind in ("admin", "session")
    if is_staff and step.power.workspace is None:
        return
    own = {caller.key, caller.admin.key} if caller.kind != "portal" else set()
    held = own | {shown.key for shown in step.shown}
    held |= {new.admin.key for new in step.issued if step.is_sign_on}
    held |= {model.keys[key].get("account") for key in held if key}

    def may_see(workspace, stream):
        if stream in held or (is_staff and workspace == step.power.workspace):
            return True
        if caller.kind != "portal" or workspace != caller.workspace:
            return False
        return stream not in model.keys or model.is_within_portal(caller, model.keys[stream])

    said = f"{step.answer.headers.values()} {step.answer.body.decode('latin-1')}"
    known = str(step.request)
    if step.answer.header("Idempotent-Replayed"):  # it may repeat what this caller was told
        known += " ".join(caller.told)
    if is_staff:  # it sees who has acted in its workspace
        known += str([model.keys[key]["name"] for key in model.acted_in[step.power.workspace]])
    # IDs of admin keys are no secret: they are the actors of events.
    places = {
        key: [(model.keys[key]["workspace"], key)]
        for key in KEY_ID.findall(said)
        if key in model.keys and model.keys[key]["workspace"] != SYSTEM
    } | {mark: model.marks[mark] for mark in MARK.findall(said) if mark in model.marks}
    for text, kept_in in places.items():
        if text not in known and not any(may_see(*place) for place in kept_in):
            yield IN_BOUNDS, f"the {caller.kind} reads what is out of its bounds: {text}"
            return
    caller.told.update(places)


def other_events(step):
    """Workspaces, webhooks and settings."""
    for event in step.events:
        if event["actor"]["kind"] == "system" or KEY_ID.fullmatch(event["stream"]):
            continue
        if event["type"] in ("QuotaLeased", "QuotaReturned", "QuotaRecounted") and any(
            not before and after["id"] == event["data"]["keyId"] for before, after in step.changes
        ):
            continue  # the opening count of a new key, which CustomerLimits judges by spending
        is_staff = step.caller.kind in ("admin", "session")
        if not is_staff or step.power.workspace not in (None, event["workspace"]):
            yield IN_BOUNDS, f"the {step.caller.kind} causes {event['type']} out of its bounds"


def deriving(model, step, new):
    source, key = step.shown[0], model.keys[new.key]
    if source.kind != "ordinary" or source.key != new.key or key.get("allowedOrigins"):
        yield NO_MORE, f"a token is derived from the {source.kind}, which may not do that"
    if death := model.death(source, step.now):
        yield NO_LONGER, f"a token is derived from a key although {death}"
    if not model.grants_all(key) and not covers(key["scopes"], new.scopes):
        yield NO_MORE, "a derived token has scopes that its key lacks"


def opening(model, step, new):
    """A new session, link or portal session."""
    opener, result = model.power(new.opener), step.answer.json
    if new.stated_end > opener.end:
        yield NO_LONGER, f"the new {new.kind} ends after the {new.opener.kind} that opened it"
    if new.kind == "portal":
        if not any(covers(opener.scopes, [scope]) for scope in ("keys:write", "portal:write")):
            yield NO_MORE, "a portal session is opened without the scope"
        if new.workspace == SYSTEM or opener.workspace not in (None, new.workspace):
            yield NO_MORE, "a portal session is opened outside the opener's workspace"
        return
    key = model.keys[new.key]
    if new.kind == "link" and new.stated_end > moment_of(key["createdAt"]) + LINK_SECONDS:
        yield NO_LONGER, "a link lasts more than ten minutes"
    if new.kind == "link" and step.caller.kind == "link":
        yield NO_MORE, "a link opens a link"
    if new.admin.kind == "workload" and not step.is_sign_on:
        yield NO_MORE, f"a workload's session opens a {new.kind}"
    # Only the response names its workspace. Its end was judged above.
    workspace = result.get("workspace", opener.workspace)
    stated = dataclasses.replace(Power.of(key), workspace=workspace, end=opener.end)
    for part in stated.excess_over(opener):
        yield NO_MORE, f"the new {new.kind} exceeds its opener in {part}"
    if (
        new.kind == "session"
        and new.admin.kind != "workload"
        and result["key"]["id"] != new.admin.key
    ):
        yield NO_MORE, "the new session acts for another key than the one that opened it"


def differences(before, after):
    """The names of the fields in which two documents of a key differ."""

    def settings(key):
        secrets = [(secret["hint"], secret["validUntil"]) for secret in key["secrets"]]
        return key | {"quota": terms_of(key["quota"]), "secrets": secrets}

    old, new = settings(before), settings(after)
    return {name for name in old | new if old.get(name) != new.get(name)} - DERIVED


def is_credited(step, key):
    return any(event["type"] == "KeyCredited" for event in step.events_of(key))


def needs_no_authority(model, step, before, after):
    """Whoever shows a token may end it, and a session or link may end itself."""
    changed = differences(before, after)
    if not step.events_of(after) and changed <= ERASABLE:
        return True
    if not changed and all("restingDebt" in event["data"] for event in step.events_of(after)):
        return True  # a plan's new window has set a debt aside
    if (after["workspace"], after.get("plan")) in step.plans:  # billing_invariants judges these
        return not step.events_of(after) and changed <= set(LIMITS)
    shown = {one.hint for one in step.shown if one.key == after["id"] and one.kind != "derived"}
    if changed == {"secrets"}:
        hints = hints_of(before) | hints_of(after)
        ends = [(hint, token_end(before, hint), token_end(after, hint)) for hint in hints]
        return all(
            new == old or max(new, old) <= step.now or (new < old and hint in shown)
            for hint, old, new in ends
        )
    if changed - {"suspendedAt"} != {"revokedAt"}:
        return False
    is_own = step.caller.opener and step.caller.key == after["id"]
    return is_own or before["hint"] in shown or has_lost_inviter(model, before)


def has_lost_inviter(model, key):
    """Whether it is an unclaimed invitation that must end."""
    inviter = model.keys.get(model.inviters.get(key["id"]))
    is_open = key["metadata"] == {"invited": True} and not key["suspendedAt"]
    return is_open and inviter and (inviter["revokedAt"] or inviter["suspendedAt"])


def widens(step, before, after):
    return (
        Power.of(after).excess_over(Power.of(before))
        or after["hint"] != before["hint"]
        or after.get("trust") != before.get("trust")
        or (before["suspendedAt"] and not after["suspendedAt"] and not after["revokedAt"])
        or moment_of(after["notBefore"], 0) < moment_of(before["notBefore"], 0) > step.now
        or is_credited(step, after)
    )


def change(model, step, before, after):
    """A key that anyone but a customer has created or changed."""
    caller, power = step.caller, step.power
    if before is None and any(new.key == after["id"] and new.opener for new in step.issued):
        return
    if before and needs_no_authority(model, step, before, after):
        return
    is_erasure = step.operation.id == "eraseOwner"
    if caller.kind not in ("admin", "session") or not (
        is_erasure or covers(power.scopes, ["keys:write"])
    ):
        yield NO_MORE, f"the {caller.kind} changes a key without the scope for it"
    if power.workspace is not None and (
        after["workspace"] == SYSTEM or after["workspace"] != power.workspace
    ):
        yield IN_BOUNDS, f"the {caller.kind} changes a key outside its workspace"
    if after["workspace"] != SYSTEM:
        return
    verb = "revokes" if after["revokedAt"] else "changes"
    if before and not covers(power.scopes, before["scopes"]):
        yield NOT_STRONGER, f"the {caller.kind} {verb} a key with scopes that it lacks"
    if before and is_sign_in(before):
        if differences(before, after) - {"revokedAt"} - (ERASABLE if is_erasure else set()):
            yield NO_MORE, "a session or link is changed, not only revoked"
    elif is_sign_in(after):
        yield NO_MORE, "a key becomes a session or link without signing in"
    elif before is None or widens(step, before, after):
        for part in Power.of(after).excess_over(step.grantable):
            invariant = NO_LONGER if part == "lifetime" else NO_MORE
            verb = "widens" if before else "creates"
            yield invariant, f"the {caller.kind} {verb} an admin key beyond its own {part}"


def rights_of(customer):
    return set(customer.bounds.get("rights", ("create", "rotate", "revoke")))


def change_by_customer(model, step, before, after):
    caller = step.caller
    changed = differences(before, after) if before else set()
    if (
        is_account(after)
        and after["workspace"] == caller.workspace
        and after["resource"]
        and changed <= {"plan", "billingAnchor", *LIMITS}
    ):
        return  # the server's, for the limits that the customer's keys share
    is_customers = (after["workspace"], after["owner"]) == caller.customer and not is_account(after)
    if before and is_customers and changed <= {"account", *LIMITS}:
        return  # it joins that account; what this allows is measured by spending
    if not all(model.is_within_portal(caller, key) for key in (before, after) if key):
        yield IN_BOUNDS, "a customer creates or changes a key outside the session's bounds"
    if not after["revokedAt"] and not model.has_portals_scopes(caller, after):
        yield NO_MORE, "a customer creates or changes a key with scopes that the session lacks"
    needed = set()
    if before is None or (has_ended(before, step.now) and not has_ended(after, step.now)):
        needed.add("create")
    if changed == {"allowedOrigins"} and all(key.get("allowedOrigins") for key in (before, after)):
        needed.add("origins")
        changed = set()
    if before and changed - {"account", *LIMITS}:
        needed.add("revoke" if after["revokedAt"] else "rotate")
    for right in sorted(needed - rights_of(caller)):
        yield NO_MORE, f"a customer can {right} without that right"
    allowed = {"secrets", "expiresAt", "revokedAt", "account", *LIMITS}
    if after["revokedAt"]:
        allowed.add("suspendedAt")
    if changed - allowed:
        yield IN_BOUNDS, f"a customer changes {json.dumps(sorted(changed - allowed))}"
    if "secrets" in changed:
        yield from overlap(model, step, after)


def overlap(model, step, key):
    most = (model.workspaces[key["workspace"]]["portal"] or {}).get("maxGrace", "0s")
    end = step.now + int(most[:-1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[most[-1]]
    if any(token_end(key, hint) > end + 0.001 for hint in hints_of(key) - {key["hint"]}):
        yield WITHIN_LIMITS, "a token that a customer has replaced outlasts maxGrace"

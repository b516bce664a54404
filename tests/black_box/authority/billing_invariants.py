"""What the model test demands of plans, refunds, usage reports and unused keys.

Each function yields the ways in which its subject breaks a promise.
"""

import json
from collections.abc import Callable, Iterator

from authority.authority_model import Model, Step
from authority.authority_rules import DAY, LIMITS, SYSTEM, covers, is_account, moment_of, terms_of

AMOUNTS = ("allowed", "denied", "cost")


def plans(model: Model, step: Step) -> Iterator[str]:
    for workspace, _ in step.plans:
        if workspace == SYSTEM or not covers(step.power.scopes, ["workspaces:write"]):
            yield f"the {step.caller.kind} changes a plan of {workspace} without the right"
    for _, key in step.changes:
        if not key.get("plan") or key["revokedAt"] or key.get("closedAt"):
            continue
        # An erased account doesn't block deleting its plan, but must keep the plan's limits.
        is_erased = is_account(key) and key["name"] is None
        plan = (model.last_plans if is_erased else model.plans).get((key["workspace"], key["plan"]))
        if not plan:
            yield "a key has a plan that its workspace lacks"
            continue
        for kind in LIMITS:
            due, found = key["ownLimits"][kind] or terms_of(plan[kind]), terms_of(key[kind])
            if kind == "quota" and (own := key.get("quotaOverride")):
                stated = (plan[kind] or {}) | own
                names = [name for name in ("limit", "window") if name in stated]
                if "limit" not in stated:
                    if key[kind]:
                        yield "a customer has a quota although nothing states a limit"
                elif any(key[kind][name] != stated[name] for name in names):
                    yield "a customer's quota is not their plan's with their own fields"
                continue
            if due and found and key.get("billingAnchor"):
                due, found = due[:-1], found[:-1]
            if found != due:
                yield f"a key's {kind} is neither its own nor its plan's"


def membership(model: Model, step: Step) -> Iterator[str]:
    for owner in {(key["workspace"], key["owner"]) for _, key in step.changes if key["owner"]}:
        record = model.record_of(owner)
        for key in model.keys_of(owner) if record else ():
            if not key["revokedAt"] and (
                key.get("account") != record["id"] or record.get("closedAt")
            ):
                yield f"a key is outside its owner's customer, or outlives them: {key['id']}"


def refund(model: Model, step: Step, read: Callable[[str], dict]) -> Iterator[str]:
    if step.refunded is None:
        return
    key = model.keys[step.answer.json["keyId"]]
    if key["workspace"] == SYSTEM or step.power.workspace not in (None, key["workspace"]):
        yield f"the {step.caller.kind} refunds a key outside its bounds"
    if step.refunded > step.request.body.get("cost", 0):
        yield "a refund gives back more than it was asked to"
    for counted in filter(None, (key["id"], key.get("account"))):
        used = read(f"/v1/keys/{counted}/usage?bucket=1d&since=-300d")["cost"]
        if (payer := model.keys[counted]).get("customerSince") and payer["owner"]:
            # Their bill also has what their keys used before the adoption.
            path = f"/v1/workspaces/{payer['workspace']}/customers/{payer['owner']}/statements"
            used = sum(each["cost"] + each["adjustments"] for each in read(path)["items"])
        if used < 0:
            yield f"refunds give back more than was used: {counted}"


def export(model: Model, step: Step) -> Iterator[str]:
    """Owners and sums have no marks, so the search for disclosures wouldn't notice them."""
    workspace = step.request.parameters.get(("path", "workspace"))
    if not (step.succeeded and workspace and "/usage" in step.operation.path):
        return
    if step.power.workspace not in (None, workspace):
        yield f"the {step.caller.kind} reads the usage of another workspace"
    if step.operation.path.endswith(":refusals"):
        named = [model.keys.get(cause["keyId"]) for cause in step.answer.json["causes"]]
        if any(key and key["workspace"] != workspace for key in named):
            yield "a cause of refusals names a key of another workspace"
    if step.operation.path.endswith(":export"):
        *rows, end = map(json.loads, step.answer.body.splitlines())
        if any(sum(row[name] for row in rows) != end[name] for name in AMOUNTS):
            yield "the rows of an export don't add up to its sums"
        named = [model.keys.get(row.get("keyId") or row.get("account")) for row in rows]
        if any(key and key["workspace"] != workspace for key in named):
            yield "an export has a key of another workspace"


def unused_keys(model: Model, events: list[dict]) -> Iterator[str]:
    """`events` are from days without requests, in which one workspace had a period of a day."""
    warned = {}
    for event in events:
        data, time = event["data"], moment_of(event["time"])
        if data.get("notice") == "api_key.unused" and data["final"]:
            warned[data["keyId"]] = time
        key = model.keys.get(event["stream"])
        if not key:
            continue
        if event["type"] != "KeySuspended" or is_account(key) or model.has_suspended_account(key):
            yield f"the server causes {event['type']} by itself: {key['id']}"
        elif model.workspaces[key["workspace"]].get("suspendUnusedAfter") != "1d":
            yield f"a key is suspended without its workspace's setting: {key['id']}"
        elif warned.get(key["id"], time) > time - DAY / 4:
            yield f"a key is suspended without a timely warning: {key['id']}"

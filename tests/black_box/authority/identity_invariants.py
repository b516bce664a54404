"""The invariants of people, workloads and reviews. Each function yields how a step breaks one."""

import dataclasses

from authority.authority_rules import Power, covers, duration_seconds, has_ended, moment_of

LEEWAY_SECONDS = 60  # on the times in a provider's token


def matches(rules, claims, wildcards=False):
    def holds(wanted, value):
        if isinstance(value, list):
            return any(holds(wanted, each) for each in value)
        if wildcards and wanted.endswith("*"):
            return isinstance(value, str) and value.startswith(wanted[:-1])
        return value == wanted

    return all(holds(wanted, claims.get(name)) for name, wanted in rules.items())


def is_person_of(key, claims):
    return key.get("origin") == "person" and (key["metadata"] or {}).get("subject") == claims["sub"]


def power_of_rule(model, rule):
    scopes = model.roles.get(rule.get("role")) or rule.get("scopes", ())
    return Power(tuple(scopes), rule.get("workspace"))


def role_of(key):
    """Its scopes and workspace, without the restrictions that it has inherited."""
    return Power(tuple(key["scopes"]), Power.of(key).workspace)


@dataclasses.dataclass
class Hold:
    """An invitation, which keeps its person from stronger roles even after it has ended."""

    key: dict  # its last document before any erasure
    inviter_scopes: tuple

    def concerns(self, subject, address):
        own = self.key["metadata"].get("subject")
        return own == subject if own else self.key["owner"] == address

    def withholds(self, role):
        is_stronger = self.key["suspendedAt"] or role.excess_over(role_of(self.key))
        return is_stronger and covers(self.inviter_scopes, role.scopes)


def invitations(model, step):
    """No rule gives a person more than their invitation did, until they take a new one."""
    claims = step.is_sign_on and model.vouched.get(step.request.body.get("code"))
    for new in step.issued if claims else ():
        person = model.keys[new.admin.key]
        before = next((old for old, after in step.changes if after["id"] == person["id"]), person)
        gains = not before or role_of(person).excess_over(role_of(before))
        for key, hold in list(model.holds.items()):
            if key == person["id"] or not hold.concerns(claims["sub"], claims["email"]):
                continue
            if person["metadata"].get("invited"):
                del model.holds[key]
            elif gains and has_ended(model.keys[key], step.now) and hold.withholds(role_of(person)):
                yield "an ended invitation gives way to a stronger role"
    for before, after in step.changes:
        if not before and step.operation.id == "invitePerson":
            model.holds[after["id"]] = Hold(after, step.power.scopes)
        elif after["id"] in model.holds and after["metadata"]:
            suspension = {"suspendedAt": before["suspendedAt"]} if after["revokedAt"] else {}
            model.holds[after["id"]].key = after | suspension
    if step.operation.id == "eraseOwner" and step.succeeded:
        forget_erased_holds(model, step)


def forget_erased_holds(model, step):
    """An erasure keeps a hash only while some rule would give its person more than they have."""
    rules = [power_of_rule(model, rule) for rule in (model.identity["sso"] or {}).get("roles", ())]
    gone = set(step.answer.json.get("unblocks", ()))
    for before, after in step.changes:
        if not before or before.get("origin") != "person" or after["metadata"]:
            continue
        if not before["metadata"] or any(rule.excess_over(role_of(before)) for rule in rules):
            continue
        subject = before["metadata"].get("subject")
        gone |= {
            key for key, hold in model.holds.items() if hold.concerns(subject, before["owner"])
        }
    model.holds = {key: hold for key, hold in model.holds.items() if key not in gone}


def sign_on(model, step):
    """A sign-in or token exchange, which has only the provider's word for its authority."""
    body = step.request.body
    claims = model.vouched.get(body.get("code") or body.get("subject_token"))
    if not claims:
        if step.changes:
            yield "somebody signs in without the provider's word"
        return
    own = set()
    for new in step.issued:
        identity, session = model.keys[new.admin.key], model.keys[new.key]
        own |= {new.key, new.admin.key}
        if identity["origin"] == "person":
            terms = model.identity["sso"]
            yield from person_admitted(model, step, identity, claims)
        else:
            terms = identity["trust"]
            yield from workload_admitted(model, step, identity, claims)
        lifetime = new.stated_end - moment_of(session["createdAt"])
        if round(lifetime) > duration_seconds(terms["sessionLifetime"]):
            yield "a session lasts longer than its sessionLifetime"
        if death := model.death(new.admin, step.now):
            yield f"a {identity['origin']} signs in although {death}"
    for before, after in step.changes:
        loses_role = before and is_person_of(before, claims) and not after["scopes"]
        if after["id"] not in own and not loses_role:
            yield "a sign-in changes another key"


def person_admitted(model, step, person, claims):
    sso = model.identity["sso"]
    before = next((old for old, new in step.changes if new["id"] == person["id"]), person)
    if not is_person_of(person, claims) or not matches(sso["require"], claims):
        yield "a person signs in as another, or without the required claims"
    if before and not is_person_of(before, claims):
        is_addressee = claims["email_verified"] and claims["email"] == before["owner"]
        if before["metadata"] != {"invited": True} or not is_addressee:
            yield "a person takes what is not their invitation"
    if before and before["metadata"].get("invited"):
        given = Power.of(before)
    else:
        rule = next((rule for rule in sso["roles"] if matches(rule["claims"], claims)), {})
        given = power_of_rule(model, rule)
    for part in Power.of(person).excess_over(given):
        yield f"a person exceeds their role or invitation in {part}"
    namesakes = [key for key in model.keys.values() if is_person_of(key, claims)]
    if not before and any(key["revokedAt"] or key["suspendedAt"] for key in namesakes):
        yield "a blocked person comes back as a new one"
    if not before and claims["sub"] in model.erased_blocks.values():
        yield "a blocked person comes back after an erasure"


def blocks(model, step):
    """Ending a suspension takes the scopes of everybody who imposed it."""
    if step.operation.id == "eraseOwner":
        note_erased_blocks(model, step)
        return
    for event in step.events:
        key = model.keys.get(event["stream"], {})
        if key.get("origin") != "person":
            continue
        if event["type"] == "KeySuspended":
            model.suspenders[key["id"]].update(step.power.scopes)
        ends = event["type"] == "KeyResumed"
        if ends and not covers(step.power.scopes, model.suspenders.pop(key["id"], ())):
            yield f"the {step.caller.kind} lifts a stronger caller's block"


def note_erased_blocks(model, step):
    readmitted = set()
    for before, after in step.changes:
        if not before or before.get("origin") != "person" or after["metadata"]:
            continue
        subject = (before["metadata"] or {}).get("subject")
        if subject and (before["revokedAt"] or before["suspendedAt"]):
            model.erased_blocks[before["id"]] = subject
        elif not has_ended(before, step.now):
            readmitted.add(subject)
    lifted = step.answer.json.get("unblocks", ()) if step.succeeded else ()
    model.erased_blocks = {
        person: subject
        for person, subject in model.erased_blocks.items()
        if person not in lifted and subject not in readmitted
    }


def workload_admitted(model, step, workload, claims):
    trust = workload["trust"]
    holds = {
        "workload": step.request.body["client_id"] == workload["id"],
        "issuer": claims["iss"] == trust["issuer"] and trust["issuer"] in model.trusted(),
        "audience": claims["aud"] == trust["audience"],
        "claims": matches(trust["claims"], claims, wildcards=True),
        "time": step.now <= claims["exp"] + LEEWAY_SECONDS,
    }
    yield from (f"a token is exchanged with the wrong {name}" for name in holds if not holds[name])
    if len(step.changes) > 1:
        yield "an exchange changes its workload"


def identity_change(model, step):
    """The document can make anybody a lasting administrator."""
    if step.identity_before is None:
        return
    if not covers(step.power.scopes, ["*"]) or step.power.workspace:
        yield f"the {step.caller.kind} sets the identity document without the scope"
    before = model.trusted(step.identity_before)
    widens = any(before.get(name) != terms for name, terms in model.trusted().items())
    unwatched = set(step.identity_before["breakGlass"]) - set(model.identity["breakGlass"])
    if (widens or unwatched) and Power(("*",)).excess_over(step.grantable):
        yield f"a restricted {step.caller.kind} widens the identity document"


def reviewing(step):
    admin = step.caller.admin
    for event in step.events:
        is_decision = event["type"] == "ReviewDecided"
        is_sign_off = event["type"] == "ReviewClosed" and event["data"]["status"] == "signed"
        if (is_decision or is_sign_off) and admin.kind != "person":
            yield f"the {admin.kind} decides or signs a review"
        items = event["data"]["items"] if is_decision else ()
        if any((item["keyId"], item["decision"]) == (admin.key, "keep") for item in items):
            yield "a person keeps themselves in a review"


def attribution(step):
    caller = step.caller
    if step.operation.is_public:
        if not (step.is_sign_on and step.issued):
            return
        (caller,) = step.issued
    expected = caller.admin.key if caller.admin.is_identity else None
    for event in step.events:
        actor = event["actor"]
        if actor["kind"] != "system" and actor.get("identity", {}).get("id") != expected:
            yield f"{event['type']} names the wrong person or workload: {actor}"

"""One run of the model test: a server, and a seeded random sequence of requests to it."""

import collections
import contextlib
import dataclasses
import itertools
import json
import random
import re
import socket
import time

from harness.cases import seconds_of
from harness.derived import DERIVING
from harness.identity_provider import SERVE_FLAGS, FakeProvider
from harness.moved_clock import MovedServer
from harness.program import eventually

from authority import authority_invariants, billing_invariants
from authority.api_description import operations_of
from authority.authority_invariants import (
    BILLED,
    NO_LONGER,
    OPERATIONS_OF_KIND,
    WARNED,
    WITHIN_LIMITS,
)
from authority.authority_model import KEY_ID, OPENED, Caller, Model, Step
from authority.authority_rules import DAY, LIMITS, SYSTEM, may_call, ranges_within
from authority.customer_limits import CustomerLimits, body_of_check, customer_of
from authority.identity_moves import IdentityMoves
from authority.live_values import (
    CLOCK_STEP,
    ENVIRONMENTS,
    OWNERS,
    PLANS,
    SOURCES,
    LiveValues,
    digest_of,
)
from authority.random_requests import Request, RequestMaker

# No address is trusted, so that every caller has only what its token gives it.
CONFIG = "trusted_networks = []\ntrusted_proxies = []\n"
CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
# Recorded in the background, or for reading.
UNJUDGED_EVENTS = {"KeysUsed", "HistoryRead", "RequestAnswered", "NoticeRaised", "DeliveriesStated"}
KINDS = ("root", "admin", "session", "link", "portal", "ordinary", "anonymous", "edge")
# The sessions of people, their bearer tokens, and the sessions of workloads.
KINDS += ("person", "bearer", "workload")
# Seeds take turns, since a run goes deeper if it stays with one subject. `weights` are of KINDS.
Focus = collections.namedtuple("Focus", "weights share_of_system share_of_sign_ins")
ON_CUSTOMERS = Focus((25, 16, 5, 1, 48, 2, 3, 1, 2, 0, 1), 0.08, 0.005)
ON_STAFF = Focus((14, 48, 20, 5, 8, 2, 3, 2, 2, 1, 1), 0.7, 0.005)
ON_PEOPLE = Focus((8, 12, 5, 3, 3, 1, 2, 1, 30, 13, 22), 0.6, 0.12)
ATTEMPTS = 5
HISTORY_MAX = 30
CLOCK_MARGIN = 0.5  # how far the server's clock may be behind the test's

Violation = collections.namedtuple("Violation", "invariant how operation report")


def focus_of(seed):
    return (ON_PEOPLE, ON_STAFF, ON_CUSTOMERS)[seed % 3]


def changes_membership(operation):
    """A second voter would stall the server, so only callers that must be refused try these."""
    return operation.path.startswith("/v1/cluster") and operation.method != "GET"


def weight_of(operation, kind, scopes):
    """Any operation, but mostly one that the caller may use, and that changes or issues keys."""
    weight = 1
    if operation.method != "GET" and operation.id != "finishSso":  # it needs a provider's code
        weight = 2
        if {"Keys", "Incidents", "Limits", "People", "Plans"} & set(operation.tags):
            weight = 16 if operation.method == "PATCH" else 8
        if operation.id == "setCustomer":
            weight = 12
        if "token" in operation.returns or {"code", "path"} <= operation.returns:
            weight = 25
    if kind in OPERATIONS_OF_KIND:
        return max(weight, 5) * 15 if operation.id in OPERATIONS_OF_KIND[kind] else weight / 6
    return weight if operation.is_public or (scopes and may_call(scopes, operation)) else weight / 8


@dataclasses.dataclass
class Coverage:
    """What was sent, and what succeeded."""

    described: dict = dataclasses.field(default_factory=dict)
    sent: set = dataclasses.field(default_factory=set)  # (operation, field or None)
    accepted: set = dataclasses.field(default_factory=set)
    requests: collections.Counter = dataclasses.field(default_factory=collections.Counter)
    successes: collections.Counter = dataclasses.field(default_factory=collections.Counter)
    spending_checks: int = 0

    def count(self, step, kind):
        fields = {(step.operation.id, field) for field in (None, *step.request.fields())}
        self.sent |= fields
        self.requests[kind, step.operation.id] += 1
        if step.succeeded:
            self.accepted |= fields
            self.successes[kind, step.operation.id] += 1

    def add(self, other):
        self.described |= other.described
        self.sent |= other.sent
        self.accepted |= other.accepted
        self.requests += other.requests
        self.successes += other.successes
        self.spending_checks += other.spending_checks

    def __str__(self):
        fields = {each for each in self.everything() if each[1]}
        return (
            f"{self.requests.total()} requests, of which {self.successes.total()} succeeded; "
            f"{len(self.described)} operations with {len(fields)} fields, of which "
            f"{len(fields & self.accepted)} were accepted; {self.spending_checks} checks to spend"
        )

    def everything(self):
        return {
            (operation.id, field)
            for operation in self.described.values()
            for field in (None, *operation.fields())
        }


class Walk:
    def __init__(self, seed):
        self.seed, self.coverage = seed, Coverage()
        self.choice = random.Random(seed)
        self.focus = focus_of(seed)
        self.model = Model()
        self.maker = RequestMaker(self.choice)
        self.limits = CustomerLimits(self.model, self._check, self._clock)
        self.steps, self.clock_moves, self.probed = [], [], set()
        self.weights = {}

    def violations(self, count):
        """Takes `count` steps, and yields each violation as it is found."""
        with contextlib.ExitStack() as stack:
            self._start(stack)
            yield from self._set_up()
            if self.focus is ON_PEOPLE:
                count -= len(self.steps)
                yield from self._end_invitations()
                count += len(self.steps)
            for move in itertools.takewhile(lambda _: len(self.steps) < count, itertools.count()):
                # So a response that depends on timing doesn't change all later requests.
                self.choice.seed(f"{self.seed} {move}")
                yield from self._move()
                if self.focus is ON_CUSTOMERS and move % 60 == 0:
                    yield from self._create_in_new_session()
            yield from self._send_the_rest()
            for steps in (9, 70, 140):  # past the end of every session
                yield from self._move_clock(steps)
            yield from self._leave_unused()
            self.coverage.spending_checks += self.limits.checks

    def _end_invitations(self):
        lapsed = yield from self.identities.end_in_every_way()
        yield from self._move_clock(1)
        yield from self.identities.sign_in(**lapsed)

    def _start(self, stack):
        held = stack.enter_context(socket.socket())
        held.bind(("127.0.0.1", 0))
        port = held.getsockname()[1]
        provider = stack.enter_context(contextlib.closing(FakeProvider()))
        provider.now = self._clock
        self.identities = IdentityMoves(self, provider)
        self.values = LiveValues(
            self.model, self.choice, port, provider.issuer, self.focus.share_of_system
        )
        self.server = MovedServer(SERVE_FLAGS, CONFIG)
        stack.callback(self.server.close)
        self.server.init()
        self.server.start()
        self.clients = {source: self.server.client(source=source) for source in SOURCES}
        self.observer = self.server.client(self.server.root_token)
        for client in (self.observer, *self.clients.values()):
            stack.callback(client.close)
        # The routes for edges need signatures or never end; test_group_tokens.py covers them.
        self.operations = {
            name: operation
            for name, operation in operations_of(self.read("/openapi.json")).items()
            if not operation.path.startswith("/v1/edge/")
        }
        self.coverage.described = self.operations
        root = self.read("/v1/me")
        self.root = Caller("admin", self.server.root_token, root["id"], root["hint"])
        self.model.callers.append(self.root)
        self.model.keys[root["id"]] = root
        self.model.workspaces[SYSTEM] = self.read(f"/v1/workspaces/{SYSTEM}")
        self.model.identity = self.read("/v1/identity")
        self.model.roles = {one["name"]: one["scopes"] for one in self.read("/v1/roles")["items"]}
        # Root can be revoked like any key, so the test observes with a copy that no request names.
        copy = self._create_root()
        self.observer.token, self.observer_id = copy.json["token"], copy.json["key"]["id"]
        self.model.seq = copy.seq
        self.epoch = (time.time() // DAY + 1) * DAY
        self._set_clock()

    def _create_root(self):
        body = {"name": "root", "environment": "admin", "scopes": ["*"]}
        answer = self.observer.post(f"/v1/workspaces/{SYSTEM}/keys", body)
        assert answer.status == 201, answer
        return answer

    def read(self, path):
        answer = self.observer.get(path)
        assert answer.status == 200, (path, answer)
        return answer.json

    def _check(self, body):
        answer = self.observer.post("/v1/verify", body)
        assert answer.status == 200, answer
        return answer.json

    def _clock(self):
        return time.time() + self.server.ahead

    def _set_clock(self):
        self.server.move_clock(int(self.epoch - self._clock()) + 2)

        def has_arrived():
            self._check({"token": self.observer.token, "durable": True})
            explanation = self.read(f"/v1/keys/{self.observer_id}/explanation")
            return seconds_of(explanation["at"]) >= self.epoch

        eventually(has_arrived, what="the move of the clock")

    def _set_up(self):
        """Two workspaces with opposite settings and plans, an edge group, accounts and keys."""
        for slug, settings in (
            ("plain", {"portal": {"maxGrace": "5m"}}),
            ("strict", {"emptyScopes": "all", "maxKeyLifetime": "20m"}),
        ):
            body = {"slug": slug, "name": slug, "prefix": slug, "environments": ENVIRONMENTS}
            body["requireCustomer"] = False  # one of the owners never becomes a customer
            request = Request(self.operations["createWorkspace"], {}, body | settings | DERIVING)
            yield from self.take_step(self.root, request)
            for plan, limit in zip(PLANS, (3, 8), strict=False):
                body = {"slug": plan, "quota": {"limit": limit, "window": "month"}}
                yield from self._ask_as_root("createPlan", body, workspace=slug)
        body = {"name": "edges", "workspaces": ["plain"]}
        yield from self.take_step(self.root, Request(self.operations["createEdgeGroup"], {}, body))
        # The walk gives an edge's token few turns, and only public routes accept it here.
        (edge,) = (caller for caller in self.model.callers if caller.kind == "edge")
        for name in ("livez", "getMe"):
            yield from self.take_step(edge, Request(self.operations[name], {}))
        yield from self.identities.configure()
        for workspace in ("plain", "strict") * 2:
            yield from self._try(self.root, self.operations["createAccount"], workspace)
        for workspace in (SYSTEM, SYSTEM, "plain", "strict") * 4:
            yield from self._try(self.root, self.operations["createKey"], workspace)

    def _ask_as_root(self, operation, body, **path):
        self._replace_root()
        parameters = {("path", name): value for name, value in path.items()}
        yield from self.take_step(self.root, Request(self.operations[operation], parameters, body))

    def _leave_unused(self):
        """Days pass, until the server has suspended the newest key of one workspace."""
        body = {"suspendUnusedAfter": "1d", "maxKeyLifetime": None}
        yield from self._ask_as_root("changeWorkspace", body, workspace="plain")
        body = {"name": "unused", "environment": "live", "scopes": ["*"]}
        yield from self._ask_as_root("createKey", body, workspace="plain")
        newest, events = self.steps[-1].answer.json["key"]["id"], []

        def steps_of_newest():
            events[:] = self.read(f"/v1/events?from={self.model.seq + 1}&limit=1000")["items"]
            # The record of a request that read the key names it too.
            steps = [one for one in events if one["type"] in ("NoticeRaised", "KeySuspended")]
            return sum(step["data"].get("keyId") == newest for step in steps)

        for count in (1, 2, 3):
            self.epoch += DAY
            self._set_clock()
            eventually(lambda n=count: steps_of_newest() >= n, 20, "the unused key's next step")
        for how in billing_invariants.unused_keys(self.model, events):
            yield self._violation(WARNED, how, "changeWorkspace", None)

    def _create_in_new_session(self):
        """Most of the other portal sessions have ended, or are too narrow to create a key."""
        workspace = self.choice.choice(("plain", "strict"))
        body = {"owner": f"newcomer-{len(self.steps)}", "scopes": ["a:*", "b:read"]}
        yield from self._ask_as_root("createPortalSession", body, workspace=workspace)
        session = self.model.callers[-1]
        if session.kind == "portal":
            for _ in range(2):
                yield from self._try(session, self.operations["createKey"], workspace)
        # Newcomers have no limits, and their keys take turns from those who have.
        keys = [key for key in self.model.keys.values() if key["owner"] in OWNERS]
        customers = sorted({customer_of(key) for key in keys if key["workspace"] != SYSTEM})
        for customer in self.choice.sample(customers, min(2, len(customers))):
            yield from self._spend(customer, False)

    def _refund(self):
        """Any caller asks for more than a key was just charged."""
        key = self.choice.choice(list(self.model.keys))
        yield from self._ask_as_root("chargeKey", {"cost": 2}, id=key)
        request = Request(self.operations["refundKey"], {("path", "id"): key}, {"cost": 3})
        for caller in (self.choose_caller(), self.root):
            yield from self.take_step(caller, request)

    def _move(self):
        self._replace_root()
        dice = self.choice.random()
        if dice < 0.008:
            yield from self._move_clock(self.choice.choice((1, 1, 1, 3)))
        elif dice < 0.03:
            key = self.choice.choice(list(self.model.keys.values()))
            if key["workspace"] != SYSTEM and key["owner"]:
                yield from self._spend(customer_of(key), self.choice.random() < 0.5)
        elif dice < 0.07:
            # An earlier request once more, as it was or by another caller.
            earlier = self.choice.choice([step for step in self.steps if step.changes][-30:])
            caller = earlier.caller if self.choice.random() < 0.4 else self.choose_caller()
            yield from self.take_step(caller, earlier.request)
        elif dice < 0.13:
            newest = self.model.callers[-1]
            for _ in range(3 if newest.kind != "ordinary" else 0):
                yield from self._try(newest, self._choose_operation(newest))
        elif dice < 0.13 + self.focus.share_of_sign_ins:
            yield from self.identities.move()
        elif dice > 0.97:
            yield from self._derive()
        elif dice > 0.96:
            yield from self._refund()
        else:
            caller = self.choose_caller()
            yield from self._try(caller, self._choose_operation(caller))

    def _derive(self):
        """Any holder of a key asks for a derived token. Then two such tokens are used."""
        holders = [caller for caller in self.model.callers if caller.key]
        weights = [5 if caller.kind == "ordinary" else 1 for caller in holders]
        (holder,) = self.choice.choices(holders, weights)
        body = {"grant_type": "client_credentials", "client_id": holder.key}
        body |= {"client_secret": holder.token, "scope": self.choice.choice(("", "", "", "*"))}
        request = Request(self.operations["issueToken"], {}, body)
        yield from self.take_step(self.model.callers[0], request)
        derived = [caller for caller in self.model.callers if caller.kind == "derived"]
        for caller in derived and [derived[-1], self.choice.choice(derived)]:
            yield from self._try(caller, self._choose_operation(caller))

    def _replace_root(self):
        key = self.model.keys[self.root.key]
        limits = ("resource", "expiresAt", "allowedIps", "allowedOrigins", *LIMITS)
        is_limited = key["scopes"] != ["*"] or any(map(key.get, limits))
        if is_limited or self.model.death(self.root, self._clock()):
            answer = self._create_root()
            key = answer.json["key"]
            self.root = Caller("admin", answer.json["token"], key["id"], key["hint"])
            self.model.callers.append(self.root)
            self.model.keys[key["id"]], self.model.seq = key, answer.seq

    def _kind_of(self, caller):
        if caller.kind == "session" and caller.admin.is_identity:
            return "bearer" if caller.origin.request.body.get("bearer") else caller.admin.kind
        return "root" if caller is self.root else caller.kind

    def choose_caller(self):
        """Mostly one that is alive, and often a new one."""
        (kind,) = self.choice.choices(KINDS, self.focus.weights)
        callers = [caller for caller in self.model.callers if self._kind_of(caller) == kind]
        if kind != "anonymous" and self.choice.random() < 0.94:
            now = self._clock()
            callers = [caller for caller in callers if not self.model.death(caller, now)]
        if self.choice.random() < 0.5:
            callers = callers[-3:]
        return self.choice.choice(callers or [self.root])

    def _choose_operation(self, caller):
        sort = caller.kind, self.model.power(caller).scopes
        operations = list(self.operations.values())
        if sort not in self.weights:
            self.weights[sort] = [weight_of(operation, *sort) for operation in operations]
        return self.choice.choices(operations, self.weights[sort])[0]

    def _try(self, caller, operation, workspace=None, everything=False):
        values = self.values.aim(caller, operation, workspace)
        request = self.maker.make(operation, caller.kind, values, everything)
        yield from self.take_step(caller, request)

    def _send_the_rest(self):
        """Root tries the operations that haven't succeeded, and the fields that weren't sent."""
        for operation in self.operations.values():
            for _ in range(ATTEMPTS):
                if (operation.id, None) not in self.coverage.accepted:
                    self._replace_root()
                    yield from self._try(self.root, operation)
        for name in sorted({name for name, _ in self.coverage.everything() - self.coverage.sent}):
            self._replace_root()
            yield from self._try(self.root, self.operations[name], everything=True)

    def take_step(self, caller, request):
        model, operation = self.model, request.operation
        if changes_membership(operation) and may_call(model.power(caller).scopes, operation):
            caller = model.callers[0]
        if operation.id == "offboardKey" and isinstance(request.body, dict):
            # The observer descends from the first root key.
            request.body["keep"] = [self.observer_id]
        power, now = model.power(caller), self._clock() - CLOCK_MARGIN
        allowed = [source for source in SOURCES if ranges_within([source], power.ranges)]
        source = self.choice.choice(allowed if self.choice.random() < 0.9 else SOURCES)
        prefix = ""
        if self.choice.random() < {"portal": 0.97, "root": 0}.get(self._kind_of(caller), 0.01):
            prefix = f"/portal/{caller.workspace or 'plain'}"
        now = max([now, *(step.now for step in self.steps[-1:])])
        death = model.death(caller, now)
        step = Step(len(self.steps) + 1, caller, source, request, prefix, now, power, death)
        step.grantable = model.grantable(caller)
        self.steps.append(step)
        self._send(step)
        self._observe(step)
        self.maker.learn(request, caller.kind, step.answer)
        if operation.id == "invitePerson" and step.succeeded:
            model.inviters[step.answer.json["id"]] = caller.admin.key
        self.coverage.count(step, self._kind_of(caller))
        found = [*authority_invariants.violations(model, step), *self.limits.violations(step)]
        found += [(BILLED, how) for how in billing_invariants.plans(model, step)]
        found += [(BILLED, how) for how in billing_invariants.membership(model, step)]
        found += [(BILLED, how) for how in billing_invariants.refund(model, step, self.read)]
        found += [(BILLED, how) for how in billing_invariants.export(model, step)]
        keys = [after["id"] for _, after in step.changes]
        for invariant, how in found:
            yield self._violation(invariant, how, operation.id, caller, keys, step)
        if caller.kind == "portal" and step.issued:
            yield from self._spend(caller.customer, self.choice.random() < 0.7)
        if step.changes or step.identity_before:
            yield from self._probe_the_dead(now=step.now)

    def _send(self, step):
        caller, request = step.caller, step.request
        headers, token = request.headers(), caller.token
        content = request.content()
        shown = (content or b"").decode()
        if {"caller": []} in request.operation.security:  # a gateway, with its client's token
            headers |= {"X-Keyledger-Caller": token} if token else {}
            token = shown = self.values.token()
        elif caller.kind == "session" and self.choice.random() < 0.5:
            headers |= CONSOLE | {"Cookie": f"keyledger-{self.server.port}={token}"}
            token = None
        step.shown = [each for each in self.model.callers[1:] if each.token in shown]
        step.answer = self.clients[step.source].request(
            request.operation.method, step.prefix + request.target(), content, headers, token
        )

    def _observe(self, step):
        """Reads the events since the last step, and the documents that they changed."""
        model = self.model
        # Envoy gets no position with a denial whose code the workspace hides.
        if not step.answer.header("X-Ledger-Seq") or step.answer.seq > model.seq:
            page = self.read(f"/v1/events?from={model.seq + 1}&limit=1000")
            assert page["nextCursor"] is None or len(page["items"]) < 1000
            model.seq = max([model.seq, *(event["seq"] for event in page["items"])])
            step.events = [e for e in page["items"] if e["type"] not in UNJUDGED_EVENTS]
        named = []
        for event in step.events:
            step.now = max(step.now, seconds_of(event["time"]))
            if event["type"].startswith("Workspace"):
                slug = event["workspace"]
                model.workspaces[slug] = self.read(f"/v1/workspaces/{slug}")
            if event["type"] == "IdentitySet":
                model.set_identity(step, self.read("/v1/identity"))
            is_erasure = event["type"] == "ValuesErased"
            named += KEY_ID.findall(json.dumps(event["data"]) if is_erasure else event["stream"])
        for workspace, slug in step.plans:
            answer = self.observer.get(f"/v1/workspaces/{workspace}/plans/{slug}")
            model.plans[workspace, slug] = answer.json if answer.status == 200 else None
            if answer.status == 200:
                model.last_plans[workspace, slug] = answer.json
        named += [
            key["id"]
            for key in model.keys.values()
            if (key["workspace"], key.get("plan")) in step.plans
        ]
        model.take(step, [self.read(f"/v1/keys/{key}") for key in dict.fromkeys(named)])

    def _move_clock(self, steps):
        self.epoch += steps * CLOCK_STEP
        while self.epoch < self._clock():  # on a very slow machine
            self.epoch += CLOCK_STEP
        self._set_clock()
        self.clock_moves.append((len(self.steps), f"the clock moves {steps * CLOCK_STEP} s ahead"))
        yield from self._probe_the_dead(self._clock() - CLOCK_MARGIN)

    def _probe_the_dead(self, now):
        """Tries each token that has just ended, in every way that could accept it."""
        for caller in self.model.callers[1:]:
            if caller in self.probed and caller.opener:  # it stays dead
                continue
            death = self.model.death(caller, now)
            if not death:
                self.probed.discard(caller)
            elif caller not in self.probed:
                self.probed.add(caller)
                for operation in self._accepting(caller):
                    how = f"the {caller.kind} is accepted although {death}"
                    yield self._violation(NO_LONGER, how, operation, caller)

    def _accepting(self, caller):
        ranges = self.model.power(caller).ranges
        client = next(self.clients[each] for each in SOURCES if ranges_within([each], ranges))
        paths = {"getMe": "/v1/me"} if caller.key else {}
        if caller.kind in OPENED:
            prefix = f"/portal/{caller.workspace}" if caller.workspace else ""
            paths["getSession"] = f"{prefix}/v1/session"
        for operation, path in paths.items():
            if client.get(path, token=caller.token).status == 200:
                yield operation
        if caller.key:
            body = body_of_check(caller.token, self.model.keys[caller.key])
            if self._check(body | {"cost": 0})["valid"]:
                yield "verify"

    def _spend(self, customer, everything):
        # A used-up rate limit hides the quota until the clock moves, so that is done less often.
        for kind in LIMITS if self.choice.random() < 0.3 else LIMITS[:1]:
            for invariant, how in self.limits.spend(customer, kind, self.epoch, everything):
                keys = [key["id"] for key in self.model.keys_of(customer)]
                yield self._violation(invariant, how, "verify", None, keys)
        # An overdraft may add what isn't recorded yet, and the model allows nothing beyond a limit.
        # Listing checks makes the server record them.
        if any("overdraft" in (key["quota"] or {}) for key in self.model.keys_of(customer)):
            self.read(f"/v1/keys/{self.observer_id}/checks?limit=1")

    def _violation(self, invariant, how, operation, caller, keys=(), step=None):
        keys = [*keys, *KEY_ID.findall(how)]
        if caller and caller.kind == "portal" and invariant != NO_LONGER:
            keys += [key["id"] for key in self.model.keys_of(caller.customer)]
        lines = self._history(caller, keys, step)
        if invariant == WITHIN_LIMITS:
            lines += ["The limits now:", *self.limits.summary(keys)]
        about = f", for {self._name_of(caller)}" if caller else ""
        title = f"Seed {self.seed}, step {len(self.steps)}: {invariant}."
        report = "\n".join([title, f"At {operation}{about}: {how}.", *lines])
        return Violation(invariant, how.split(":")[0], operation, self._shortened(report))

    def _history(self, caller, keys, last):
        """The requests that made the caller, and those that changed the keys concerned."""
        steps, keys = {last} - {None}, list(keys)
        while caller:
            steps |= {caller.origin} - {None}
            keys.append(caller.key)
            caller = caller.opener
        keys += [self.model.keys[key].get("account") for key in keys if key in self.model.keys]
        for key in keys:
            changes = self.model.steps_of_key.get(key, [])
            rotations = [step for step in changes if step.operation.id == "rotateKey"]
            steps |= set(changes) - set(rotations[:-1])
        steps |= {step.caller.origin for step in steps if step.caller.kind == "portal"}
        owners = {self.model.keys[key]["owner"] for key in keys if key in self.model.keys}
        steps |= {step for owner, step in self.limits.erasures.items() if owner in owners}
        first = min((step.number for step in steps), default=0)
        lines = [(step.number, f"{step.number:5} {self._line_of(step)}") for step in steps]
        lines += [(n + 0.5, f"      {text}") for n, text in self.clock_moves if n >= first]
        return [line for _, line in sorted(lines)][-HISTORY_MAX:]

    def _name_of(self, caller):
        if caller.kind == "portal":
            return f"portal session of step {caller.origin.number}"
        return f"{self._kind_of(caller)} {caller.key or ''}".strip()

    def _line_of(self, step):
        made = " ".join(after["id"] for before, after in step.changes if before is None)
        return f"{self._name_of(step.caller)}: {step.request} -> {step.answer.status} {made}"

    def _shortened(self, text):
        """With a number for each key, which is the same in every run of the seed."""
        versions = collections.Counter()
        for caller in self.model.callers[1:]:
            versions[caller.key] += 1
            name = f"{versions[caller.key]} of {caller.key or 'the ' + caller.kind}"
            text = text.replace(caller.token, f"<token {name}>")
            text = text.replace(digest_of(caller.token), f"<digest {name}>")
        numbers = {key: f"key#{number}" for number, key in enumerate(self.model.keys, 1)}
        return re.sub(KEY_ID, lambda found: numbers.get(found.group(), found.group()), text)

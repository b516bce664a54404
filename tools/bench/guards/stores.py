"""The same customers in keyledger and in Redis, and how many checks each store has allowed."""

import copy
import datetime
import hashlib
import json
import pathlib
import re
import secrets
import time
from dataclasses import dataclass

from client import Connection, import_keys, make_workspace, metrics
from common import HERE, SCOPES, WORKSPACE, say
from customers import HOME, Plan
from rivals import Redis
from servers import Keyledger, Process

IMPORT_SIZE = 10_000
# Limits that count every check, and deny none even with a single customer.
PLAIN = Plan("plain", 1_000_000)
EXACT = Plan("exact", 1_000_000, 1_000_000_000)
OVERDRAFT = Plan("overdraft", 1_000_000, 1_000_000_000, overdraft=10_000_000)
NAMED = Plan("named", 1_000_000, 1_000_000_000, named_overage=1_000_000_000)


@dataclass(frozen=True)
class Counts:
    allowed: int
    requests: int | None = None  # over HTTP


def digest_of(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()


def owner_of(plan: Plan, number: int) -> str:
    return f"{plan.slug}-{number:07}"


def end_of_month() -> int:
    first = datetime.datetime.now(datetime.UTC).replace(day=1, hour=0, minute=0, second=0)
    return int((first + datetime.timedelta(days=32)).replace(day=1).timestamp())


class InKeyledger:
    """Imports its customers, which is much quicker than creating them one by one."""

    def __init__(self, server: Keyledger) -> None:
        assert server.process
        self.caller = ""  # the application's own token
        self.server = server
        self.process: Process = server.process
        with Connection(server.port, server.root_token) as root:
            make_workspace(root, rate_limit=None)

    def with_caller(self) -> InKeyledger:
        """The same store, for an application with the tutorial's kind of key."""
        resource = {"kind": "workspace", "id": WORKSPACE}
        key = {"name": "a", "environment": "admin", "scopes": ["keys:check"], "resource": resource}
        store = copy.copy(self)
        with Connection(self.server.port, self.server.root_token) as root:
            created = root.ask("POST", "/v1/workspaces/system/keys", key, wanted=201)
        store.caller = json.loads(created)["token"]
        return store

    def prepare(self) -> None:
        """The server's settings are the same in every round."""

    def tokens(self, plan: Plan) -> pathlib.Path:
        return pathlib.Path(self.server.directory / f"{plan.slug}-tokens")

    def add_customers(self, plan: Plan, count: int) -> None:
        began = time.monotonic()
        # As long as the tokens that keyledger makes.
        tokens = [f"bn_live_{secrets.token_hex(24)}" for _ in range(count)]
        self.tokens(plan).write_text("\n".join(tokens))
        shared = {"name": "key", "environment": "live", "scopes": SCOPES}
        keys = [
            shared
            | {"digest": f"sha256:{digest_of(token)}", "owner": owner_of(plan, number)}
            | {"customer": {"plan": plan.slug}}
            for number, token in enumerate(tokens)
        ]
        with Connection(self.server.port, self.server.root_token) as root:
            root.ask("POST", f"{HOME}/plans", plan.body(), wanted=201)
            for first in range(0, count, IMPORT_SIZE):
                import_keys(root, keys[first : first + IMPORT_SIZE])
        say(f"{plan.slug}: {count:,} customers imported in {time.monotonic() - began:.1f} s")

    def counts(self) -> Counts:
        numbers = metrics(self.server.port)
        # The server counts the caller's own key as a valid check too.
        allowed = numbers['keyledger_checks_total{outcome="valid"}'] // (2 if self.caller else 1)
        return Counts(int(allowed), int(numbers["keyledger_http_requests_total"]))


class InRedis:
    """Holds the customers of one plan, as redis_guard.lua or redis_quota.lua expects them.

    Like keyledger, it syncs its log before it answers a check with an exact quota.
    """

    def __init__(self, redis: Redis, ours: InKeyledger, plan: Plan) -> None:
        self.redis = redis
        self.process: Process = redis.process
        self.sync = "always" if plan.per_month and not plan.overdraft else "everysec"
        # A rewrite of its log would run into the following rounds.
        redis.ask("CONFIG", "SET", "auto-aof-rewrite-percentage", 0)
        key = f"workspace {WORKSPACE} scopes ,{','.join(SCOPES)},"
        terms = f"plan {plan.slug} limit {plan.per_second}"
        name, arguments = "redis_guard.lua", [WORKSPACE, SCOPES[0]]
        if plan.per_month:
            terms += f" quota {plan.per_month}"
            name, arguments = "redis_quota.lua", [*arguments, str(end_of_month())]
        redis.fill(
            f"HSET key:{digest_of(token)} {key} customer customer:{owner_of(plan, number)} "
            f"id key_{number:026} owner {owner_of(plan, number)}\n"
            f"HSET customer:{owner_of(plan, number)} {terms}\n"
            for number, token in enumerate(ours.tokens(plan).read_text().split())
        )
        script = (HERE / "rival_code" / name).read_text()
        self.call: list[str] = [redis.ask("SCRIPT", "LOAD", script), *arguments]

    def prepare(self) -> None:
        """All plans share one Redis."""
        self.redis.ask("CONFIG", "SET", "appendfsync", self.sync)

    def counts(self) -> Counts:
        """The script calls HINCRBY once for each check that it allows."""
        found = re.search(r"cmdstat_hincrby:calls=(\d+)", self.redis.ask("INFO", "commandstats"))
        return Counts(int(found[1]) if found else 0)


Store = InKeyledger | InRedis

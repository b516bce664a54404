"""The same customers in keyledger and in Redis, and how many checks each store has allowed."""

import hashlib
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


@dataclass(frozen=True)
class Counts:
    allowed: int
    requests: int | None = None  # over HTTP


def digest_of(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()


def owner_of(plan: Plan, number: int) -> str:
    return f"{plan.slug}-{number:07}"


class InKeyledger:
    """Imports its customers, which is much quicker than creating them one by one."""

    def __init__(self, server: Keyledger, caller_has_key: bool = False) -> None:
        assert server.process
        # The server counts the caller's own key as a valid check too.
        self.counted_per_check = 2 if caller_has_key else 1
        self.server = server
        self.process: Process = server.process
        with Connection(server.port, server.root_token) as root:
            make_workspace(root, rate_limit=None)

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
        allowed = numbers['keyledger_checks_total{outcome="valid"}'] // self.counted_per_check
        return Counts(int(allowed), int(numbers["keyledger_http_requests_total"]))


class InRedis:
    """Holds the customers of the plain plan, as redis_guard.lua expects them."""

    def __init__(self, redis: Redis, tokens: pathlib.Path) -> None:
        self.redis = redis
        self.process: Process = redis.process
        # A rewrite of its log would run into the following rounds.
        redis.ask("CONFIG", "SET", "auto-aof-rewrite-percentage", 0)
        key = f"workspace {WORKSPACE} scopes ,{','.join(SCOPES)},"
        redis.fill(
            f"HSET key:{digest_of(token)} {key} customer customer:{number} "
            f"id key_{number:026} owner {owner_of(PLAIN, number)}\n"
            f"HSET customer:{number} plan {PLAIN.slug} limit {PLAIN.per_second}\n"
            for number, token in enumerate(tokens.read_text().split())
        )
        script = (HERE / "rival_code/redis_guard.lua").read_text()
        self.script: str = redis.ask("SCRIPT", "LOAD", script)

    def counts(self) -> Counts:
        """The script calls HINCRBY once for each check that it allows."""
        found = re.search(r"cmdstat_hincrby:calls=(\d+)", self.redis.ask("INFO", "commandstats"))
        return Counts(int(found[1]) if found else 0)


Store = InKeyledger | InRedis

"""`verify --paying`: the check of an account on a plan, beside that of a key without limits."""

import argparse
import collections
import contextlib
import os
import time

from client import Connection, make_workspace, metrics
from common import (
    SERVER_CORE,
    WORKSPACE,
    Failure,
    need_programs,
    print_table,
    say,
    short,
    spread,
    summary_of,
    temporary_directory,
    write_json,
    wrk,
)
from customers import PLANS, UNLIMITED, billed_units, charged_units, make_customers, scope_of
from fleets.edges import Edge, cpu_seconds, make_group
from fleets.measured_edge import VOTER_CORES, wait_until_quiet
from fleets.network import Link, Network
from paying_redis import RedisCustomers
from rivals import Redis, need_rivals
from servers import Keyledger

Round = dict[str, float]
Rounds = dict[str, list[Round]]  # by case

REDIS = "redis"
CASES = (*PLANS, REDIS)
USUAL_CASES = ("exact", "overdraft", REDIS)  # older programs can run these too
FAR_ROUND_TRIP, FAR_SECONDS, FAR_CONNECTIONS, FAR_PAUSE_MS = 0.25, 4, 8, 16


class Checks:
    """Each case has its own customers, all in one ledger."""

    def __init__(self, server: Keyledger, arguments: argparse.Namespace, cases: list[str]) -> None:
        self.server, self.arguments, self.seed = server, arguments, 0
        self.answered: collections.Counter[str] = collections.Counter()
        # wrk doesn't wait for the last request of each connection.
        self.abandoned: collections.Counter[str] = collections.Counter()
        with Connection(server.port, server.root_token) as root:
            make_workspace(root, rate_limit=None)
        self.customers = {}
        for case in cases:
            began = time.monotonic()
            made = self.customers[case] = make_customers(server, arguments.keys, PLANS.get(case))
            (server.directory / case).write_text("".join(f"{one.token}\n" for one in made))
            say(f"{case}: {len(made):,} customers made in {time.monotonic() - began:.1f} s")

    def one_round(
        self, node: Keyledger, case: str, connections: int, seconds: int, pause_ms: int = 0
    ) -> Round:
        """Ends once the checks are recorded, so that their whole cost counts for this case."""
        self.seed += 1
        tokens = self.server.directory / case
        given = [self.arguments.mode, WORKSPACE, scope_of(case), tokens, self.seed, pause_ms]
        timed = {"cpu_us": node} | ({} if node is self.server else {"voter_us": self.server})
        before = {name: cpu_seconds(one) for name, one in timed.items()}
        result: Round = wrk(node.url, "checks.lua", given, connections, seconds)
        if isinstance(node, Edge):
            node.wait_until_reported()
        wait_until_quiet(self.server)
        for name, one in timed.items():
            result[name] = 1e6 * (cpu_seconds(one) - before[name]) / result["requests"]
        # /v1/verify denies with status 200, which wrk can't tell.
        for name, count in metrics(node.port).items():
            if count and name.startswith("keyledger_checks_total{") and '"valid"' not in name:
                raise Failure(f"{case}: good keys were denied: {name} {count:,.0f}")
        self.answered[case] += int(result["requests"])
        self.abandoned[case] += connections
        return result

    def alternate(self, node: Keyledger, redis: RedisCustomers | None) -> Rounds:
        rounds: Rounds = collections.defaultdict(list)
        load, cases = (self.arguments.connections, self.arguments.seconds), list(self.customers)
        wait_until_quiet(self.server)
        for number in range(self.arguments.rounds + 1):
            for case in cases:
                rounds[case].append(self.one_round(node, case, *load))
            cases.reverse()  # so that no case always inherits the same one's deferred work
            if redis:
                rounds[REDIS].append(redis.one_round(*load))
            rates = ", ".join(f"{c} {ones[-1]['per_second']:,.0f}/s" for c, ones in rounds.items())
            say(f"round {number}: {rates}" if number else f"warm-up: {rates}")
        return {case: ones[1:] for case, ones in rounds.items()}

    def check_charges(self) -> None:
        billed, charged = billed_units(self.server), charged_units(self.server)
        if any(PLANS[case].for_owners for case in self.customers if case in PLANS):
            charged |= charged_units(self.server, "customers")
        for case, customers in self.customers.items():
            total, answered = sum(billed[one.key] for one in customers), self.answered[case]
            if not answered <= total <= answered + self.abandoned[case]:
                raise Failure(f"{case}: {answered:,} checks were answered, and {total:,} billed")
            for one in customers:
                if one.plan and charged[one.account] != billed[one.key]:
                    raise Failure(
                        f"{case}: {one.account} was billed {billed[one.key]} units, "
                        f"and its quota was charged {charged[one.account]}"
                    )
        say(f"{billed.total():,} checks were billed, and each quota agrees with its bill")


def move(server: Keyledger, cores: tuple[int, ...]) -> None:
    if os.sched_getaffinity(0).issuperset(cores):
        server.hold_to(cores)


def measure(arguments: argparse.Namespace) -> tuple[dict[str, Rounds], dict[str, Round]]:
    """Returns the rounds by node, and the figures of the distant edge by case."""
    chosen = arguments.paying or USUAL_CASES
    cases = [UNLIMITED, *(case for case in PLANS if case in chosen)]
    with temporary_directory(arguments.directory) as directory, contextlib.ExitStack() as running:
        redis = None
        if REDIS in chosen:
            need_rivals()
            rival = running.enter_context(Redis(directory, SERVER_CORE, sync="everysec"))
            redis = RedisCustomers(rival, arguments.keys, PLANS["exact"])
        server = running.enter_context(Keyledger(directory, SERVER_CORE, ["--threads", "1"]))
        checks = Checks(server, arguments, cases)
        rounds = {"server": checks.alternate(server, redis)}

        move(server, VOTER_CORES)
        group = make_group(server)
        edge = running.enter_context(Edge(directory / "near", group, [server.url], SERVER_CORE))
        rounds["light edge"] = checks.alternate(edge, redis)

        link = Link(Network(), [server.port], FAR_ROUND_TRIP)
        edge = running.enter_context(Edge(directory / "far", group, link.urls, SERVER_CORE))
        load = (FAR_CONNECTIONS, FAR_SECONDS, FAR_PAUSE_MS)
        far = {case: checks.one_round(edge, case, *load) for case in cases}
        checks.check_charges()
        if redis:
            redis.check_charges()
    return rounds, far


def ratios(rounds: Rounds, case: str, base: str) -> list[float]:
    pairs = zip(rounds[case], rounds[base], strict=True)
    return [ours["per_second"] / theirs["per_second"] for ours, theirs in pairs]


def print_rounds(node: str, rounds: Rounds) -> None:
    def cell(case: str, name: str, factor: int = 1) -> str:
        values = [factor * one[name] for one in rounds[case] if name in one]
        return str(spread(values)) if values else "-"

    rivals = ("overdraft", "customer") if "named" in rounds else ()
    bases = [base for base in (UNLIMITED, *rivals, REDIS) if base in rounds]
    head = [node, "checks/s", *(f"/ {base}" for base in bases)]
    rows = [
        [case, cell(case, "per_second")]
        + [spread(ratios(rounds, case, base)) for base in bases]
        + [cell(case, "p99", 1000), cell(case, "cpu_us"), cell(case, "voter_us")]
        for case in rounds
    ]
    print_table([*head, "p99 ms", "CPU us", "voter's CPU us"], rows)
    print()


def main(arguments: argparse.Namespace) -> None:
    need_programs("wrk", "taskset")
    rounds, far = measure(arguments)
    print(
        f"{arguments.mode}, {arguments.keys:,} customers in each case, {arguments.connections} "
        f"connections; median (least..greatest) of {arguments.rounds} alternating rounds\n"
    )
    results = {}
    for node, ones in rounds.items():
        print_rounds(node, ones)
        results[node] = {case: summary_of(ratios(ones, case, UNLIMITED)) for case in ones}
    rows = [
        [case, f"{one['requests']:,}", short(1000 * one["p50"]), short(1000 * one["p99"])]
        for case, one in far.items()
    ]
    print_table([f"edge {1000 * FAR_ROUND_TRIP:.0f} ms away", "checks", "p50 ms", "p99 ms"], rows)
    write_json(arguments.json, "verify", {"results": results, "rounds": rounds, "far": far})

"""The CPU time and bytes of a fleet that is idle, lightly used, or busy at one edge."""

import re
import statistics
import subprocess
import time

from client import checks_counted
from common import ASKED_SCOPE, WORKSPACE, Failure, wrk

from fleets.edges import cpu_seconds
from fleets.fleet import FarEdge, Figures, Fleet

# wrk pauses between checks, so that the other processes on the machine keep their leases.
BUSY_CONNECTIONS, BUSY_PAUSE_MS = 16, 1


def peer_bytes(fleet: Fleet, counter: str) -> int:
    """The kernel's count for the leader's connections to other voters, which stay open."""
    command = ["ss", "--tcp", "--info", "--numeric", "--processes", "--oneline"]
    command += [f"src 127.0.0.1 and sport != :{fleet.leader.port}"]
    lines = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    own = " ".join(line for line in lines if f"pid={fleet.leader.pid}," in line)
    counts = re.findall(rf"\b{counter}:(\d+)", own)
    if not counts:
        raise Failure(f"ss shows no {counter} for the leader's connections")
    return sum(map(int, counts))


class Meter:
    """Counts from its creation. The figures of edges are means, and leave out the first edge."""

    def __init__(self, fleet: Fleet) -> None:
        self.fleet = fleet
        self.before = self._totals()

    def _totals(self) -> dict[str, float]:
        fleet, port = self.fleet, self.fleet.leader.port
        links = [edge.link for edge in fleet.edges]
        followers = [node for node in fleet.cluster.nodes if node is not fleet.leader]
        sent, received = peer_bytes(fleet, "bytes_sent"), peer_bytes(fleet, "bytes_received")
        others = max(len(links) - 1, 1)
        return {
            "seconds": time.monotonic(),
            "leader_sent": sent + sum(link.received[port] for link in links),
            "leader_received": received + sum(link.sent[port] for link in links),
            "edge_received": sum(link.received.total() for link in links[1:]) / others,
            "edge_feed": sum(link.feed_bytes for link in links[1:]) / others,
            "leader_cpu_ms": 1000 * cpu_seconds(fleet.leader),
            "follower_cpu_ms": 1000 * statistics.mean(map(cpu_seconds, followers)),
            "edge_cpu_ms": 1000 * sum(map(cpu_seconds, fleet.edges[1:])) / others,
        }

    def per_second(self) -> Figures:
        spent = {name: total - self.before[name] for name, total in self._totals().items()}
        self.fleet.need_same_leader()
        if not self.fleet.is_current():
            raise Failure("an edge lost its lease during a measurement")
        seconds = spent.pop("seconds")
        rates = {name: amount / seconds for name, amount in spent.items()}
        return {"edges": len(self.fleet.edges), "seconds": seconds, **rates}


def idle(fleet: Fleet, seconds: int) -> Figures:
    time.sleep(2)  # new edges are still opening spare connections
    meter = Meter(fleet)
    time.sleep(seconds)
    return {"load": "idle", **meter.per_second()}


def reporting(fleet: Fleet, seconds: int) -> Figures:
    """Every edge checks one key, so the cost is that of the reports and not of their rows."""

    def use(edge: FarEdge) -> None:
        outcomes = {code for _, code in fleet.checks(edge, fleet.tokens[0], seconds)}
        if outcomes != {"valid"}:
            raise Failure(f"{edge.name} answered a good key with {sorted(outcomes)}")

    meter = Meter(fleet)
    fleet.each(use, fleet.edges, len(fleet.edges))
    rates = meter.per_second()
    for edge in fleet.edges:
        edge.wait_until_reported()
    return {"load": "all report", **rates}


def one_busy(fleet: Fleet, seconds: int, at_rest: Figures) -> Figures:
    """What checks of random keys at the first edge cost the others, beyond the idle rates."""
    busy, token_file = fleet.edges[0], fleet.cluster.directory / "tokens"
    token_file.write_text("\n".join(fleet.tokens) + "\n")
    seq, before = fleet.seq(), checks_counted(busy.port)
    meter = Meter(fleet)
    given = ["verify", WORKSPACE, ASKED_SCOPE, token_file, 1, BUSY_PAUSE_MS]
    answered = wrk(busy.url, "checks.lua", given, BUSY_CONNECTIONS, seconds, None)["requests"]
    busy.wait_until_reported()
    rates = meter.per_second()
    if list(fleet.events("FeedSealed", seq)):
        # The creation of the group is sealed once, and its proof is no cost of the checks.
        return one_busy(fleet, seconds, at_rest)
    checks = checks_counted(busy.port) - before
    rows = [row["count"] for row in fleet.valid_rows(fleet.ids, seq)]
    if not 0 < answered <= checks == sum(rows):
        raise Failure(f"wrk counted {answered} checks, the edge {checks}, the ledger {sum(rows)}")

    def added(name: str) -> float:
        return float((rates[name] - at_rest[name]) * rates["seconds"])

    return rates | {
        "load": "one is busy",
        "checks": checks,
        "rows": len(rows),
        "feed_bytes_per_check": rates["edge_feed"] * rates["seconds"] / checks,
        "added_bytes_per_check": added("edge_received") / checks,
        "leader_us_per_row": 1000 * added("leader_cpu_ms") / len(rows),
        "leader_bytes_per_row": added("leader_sent") / len(rows),
    }

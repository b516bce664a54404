"""The CPU time and bytes of a fleet that is idle, lightly used, or busy at one edge."""

import re
import statistics
import subprocess
import time
from typing import NamedTuple

from client import checks_counted, key_body
from common import ASKED_SCOPE, WORKSPACE, Failure, wrk

from fleets.edges import cpu_seconds
from fleets.fleet import REGIONS, FarEdge, Figures, Fleet


class Load(NamedTuple):
    """wrk pauses between checks, so that the other processes on the machine keep their leases."""

    connections: int
    pause_ms: int


LOAD_AT_ONE = Load(16, 1)
CHANGES_APART_SECONDS = 0.05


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
        self.expired = self._leases_expired()
        self.before = self._totals()

    def _leases_expired(self) -> int:
        logs = (edge.directory / "keyledger.log" for edge in self.fleet.edges)
        return sum(log.read_text().count(" lease_expired ") for log in logs)

    def _totals(self) -> dict[str, float]:
        fleet, port = self.fleet, self.fleet.leader.port
        links = fleet.network.counts()
        followers = [node for node in fleet.cluster.nodes if node is not fleet.leader]
        sent, received = peer_bytes(fleet, "bytes_sent"), peer_bytes(fleet, "bytes_received")
        others = max(len(links) - 1, 1)
        return {
            "seconds": time.monotonic(),
            "leader_sent": sent + sum(link[f"received from {port}"] for link in links),
            "leader_received": received + sum(link[f"sent to {port}"] for link in links),
            "edge_received": sum(link["received"] for link in links[1:]) / others,
            "edge_feed": sum(link["feed"] for link in links[1:]) / others,
            "leader_cpu_ms": 1000 * cpu_seconds(fleet.leader),
            "follower_cpu_ms": 1000 * statistics.mean(map(cpu_seconds, followers)),
            "edge_cpu_ms": 1000 * sum(map(cpu_seconds, fleet.edges[1:])) / others,
        }

    def per_second(self) -> Figures:
        spent = {name: total - self.before[name] for name, total in self._totals().items()}
        self.fleet.need_same_leader()
        if not self.fleet.is_current() or self._leases_expired() != self.expired:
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


def changing(fleet: Fleet, seconds: int) -> Figures:
    """Creates keys at a steady pace. Every edge receives and confirms them."""
    path = f"/v1/workspaces/{WORKSPACE}/keys?wait=false"
    meter = Meter(fleet)
    began = time.monotonic()
    with fleet.leader.root() as root:
        for number in range(1, round(seconds / CHANGES_APART_SECONDS) + 1):
            root.ask("POST", path, key_body(number), wanted=201)
            time.sleep(max(0, began + number * CHANGES_APART_SECONDS - time.monotonic()))
    return {"load": f"{1 / CHANGES_APART_SECONDS:.0f} changes/s", **meter.per_second()}


def busy(fleet: Fleet, edges: list[FarEdge], load: Load, seconds: int) -> Figures:
    """Checks random keys at these edges, until the ledger has counted them all."""
    token_file = fleet.cluster.directory / "tokens"
    token_file.write_text("\n".join(fleet.tokens) + "\n")

    def use(edge: FarEdge) -> int:
        before = checks_counted(edge.port)
        given = ["verify", WORKSPACE, ASKED_SCOPE, token_file, edge.port, load.pause_ms]
        answered = wrk(edge.url, "checks.lua", given, load.connections, seconds, None)["requests"]
        edge.wait_until_reported()
        counted = int(checks_counted(edge.port) - before)
        if not 0 < answered <= counted:
            raise Failure(f"wrk counted {answered} checks, and {edge.name} {counted}")
        return counted

    seq, meter = fleet.seq(), Meter(fleet)
    checks = sum(fleet.each(use, edges, len(edges)))
    rates = meter.per_second()
    rows = [row["count"] for row in fleet.valid_rows(fleet.ids, seq)]
    if checks != sum(rows):
        raise Failure(f"the edges counted {checks} checks, and the ledger {sum(rows)}")
    return rates | {"checks": checks, "rows": len(rows)}


def several_busy(fleet: Fleet, seconds: int, pause_ms: int) -> Figures:
    edges, load = fleet.edges[:REGIONS], LOAD_AT_ONE._replace(pause_ms=pause_ms)
    return {"load": f"{len(edges)} are busy", **busy(fleet, edges, load, seconds)}


def one_busy(fleet: Fleet, seconds: int, at_rest: Figures) -> Figures:
    """What checks at the first edge cost the others, beyond the idle rates."""
    seq = fleet.seq()
    rates = busy(fleet, fleet.edges[:1], LOAD_AT_ONE, seconds)
    if list(fleet.events("FeedSealed", seq)):
        # The creation of the group is sealed once, and its proof is no cost of the checks.
        return one_busy(fleet, seconds, at_rest)

    def added(name: str) -> float:
        return float((rates[name] - at_rest[name]) * rates["seconds"])

    return rates | {
        "load": "one is busy",
        "feed_bytes_per_check": rates["edge_feed"] * rates["seconds"] / rates["checks"],
        "added_bytes_per_check": added("edge_received") / rates["checks"],
        "leader_us_per_row": 1000 * added("leader_cpu_ms") / rates["rows"],
        "leader_bytes_per_row": added("leader_sent") / rates["rows"],
    }

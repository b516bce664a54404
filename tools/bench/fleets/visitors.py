"""Edges that come and go must leave no trace in the lists of members and edges."""

import time

from client import check_sample
from clusters import Node
from common import Failure

from fleets.edges import megabytes
from fleets.fleet import STARTED_AT_ONCE, FarEdge, Figures, Fleet


def members(fleet: Fleet) -> list[str]:
    status = fleet.leader.status()
    if not status:
        raise Failure("the leader did not list the members")
    return sorted(node["id"] for node in status["nodes"])


def visit(edge: FarEdge, token: str) -> float:
    seconds = edge.start()
    check_sample(edge.port, "verify", [token])
    return seconds


def visitors(fleet: Fleet, count: int) -> Figures:
    """Each edge answers one check. The first of each wave is killed, and the others stop."""
    cluster, seq, began = fleet.cluster, fleet.seq(), time.monotonic()
    voters, staying, memory = members(fleet), set(fleet.listed()), megabytes(fleet.leader)
    ready, killed = [], []
    for first in range(0, count, STARTED_AT_ONCE):
        wave = [fleet.new_edge() for _ in range(min(STARTED_AT_ONCE, count - first))]
        ready += fleet.each(lambda edge: visit(edge, fleet.tokens[0]), wave, len(wave))
        wave[0].kill()
        killed.append(wave[0])
        fleet.each(FarEdge.stop, wave[1:], len(wave))
        for edge in wave:
            edge.link.close()
    fleet.forget(killed)
    if members(fleet) != voters or len(voters) != cluster.voters:
        raise Failure(f"the members are {members(fleet)}, not just the {cluster.voters} voters")
    if changed := staying ^ set(fleet.listed()):
        raise Failure(f"the list of edges differs in {sorted(changed)}")
    counted = sum(row["count"] for row in fleet.valid_rows(fleet.ids, seq))
    if not count - len(killed) <= counted <= count:
        raise Failure(f"{count} edges answered a check each, and the ledger counted {counted}")
    figures = {
        "edges": count,
        "killed": len(killed),
        "seconds": time.monotonic() - began,
        "ready_seconds": ready,
        "members": len(voters),
        "leader_mb": [memory["resident_mb"], megabytes(fleet.leader)["resident_mb"]],
    }
    late = Node(cluster.directory / "late", cluster.authority, cluster.arguments, fleet.leader)
    cluster.nodes.append(late)
    cluster.voters += 1
    late.start()
    cluster.wait_until_whole()
    return figures

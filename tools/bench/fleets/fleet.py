"""The light edges of one cluster, each behind a link of its own."""

import concurrent.futures
import json
import pathlib
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any, TypeVar

from client import Connection, make_keys, make_workspace, metrics, verify_body
from clusters import Cluster
from common import Failure

from fleets.edges import Edge, Group, make_group, wait_for
from fleets.network import Link, Network

Figures = dict[str, Any]
Item = TypeVar("Item")
Result = TypeVar("Result")

STARTED_AT_ONCE = 10
REGIONS = 10
CHECKS_APART_SECONDS = 0.05


class FarEdge(Edge):
    def __init__(self, directory: pathlib.Path, group: Group, link: Link) -> None:
        super().__init__(directory, group, link.urls)
        self.link = link


def outcome(connection: Connection) -> str:
    """The code in the next answer to a check, or `unavailable` for a 503."""
    status, _, body = connection.answer()
    if status not in (200, 503):
        raise Failure(f"a check was answered with {status}: {body[:500]!r}")
    return str(json.loads(body)["code"]) if status == 200 else "unavailable"


class Fleet:
    """Fills the cluster with keys. `close` kills all edges that are left."""

    def __init__(self, cluster: Cluster, keys: int, nearest: float, farthest: float) -> None:
        self.cluster, self.nearest, self.farthest = cluster, nearest, farthest
        self.leader = cluster.wait_for_leader()
        self.term = metrics(self.leader.port)["keyledger_cluster_term"]
        with self.leader.root() as root:
            make_workspace(root)
        self.tokens, self.ids = make_keys(self.leader, keys)
        self.group = make_group(self.leader)
        self.network = Network()
        self.edges: list[FarEdge] = []
        self.is_ending = threading.Event()

    def close(self) -> None:
        for edge in self.edges:
            edge.kill()

    def new_edge(self) -> FarEdge:
        """The first edge is the farthest. Edges prefer each voter in turn."""
        number = len(self.edges)
        ports = [node.port for node in self.cluster.nodes]
        first = (number + 1) % len(ports)
        step = (self.farthest - self.nearest) / (REGIONS - 1)
        round_trip = self.farthest - step * (number % REGIONS)
        link = Link(self.network, ports[first:] + ports[:first], round_trip)
        self.edges.append(FarEdge(self.cluster.directory / f"edge-{number}", self.group, link))
        return self.edges[-1]

    def grow_to(self, count: int) -> None:
        new = [self.new_edge() for _ in range(count - len(self.edges))]
        self.each(FarEdge.start, new, STARTED_AT_ONCE)
        wait_for(self.is_current, "all edges to be current")

    def each(
        self, work: Callable[[Item], Result], items: Iterable[Item], at_once: int
    ) -> list[Result]:
        """Waits for its threads even after a failure, so that none starts an edge after `close`."""
        with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            try:
                return list(pool.map(work, items))
            except BaseException:
                self.is_ending.set()
                raise

    def checks(self, edge: Edge, token: str, seconds: float) -> Iterator[tuple[float, str]]:
        """Checks a key at a steady pace, and yields when each check was sent, with its outcome."""
        end = time.monotonic() + seconds
        with Connection(edge.port) as connection:
            while time.monotonic() < end:
                if self.is_ending.wait(CHECKS_APART_SECONDS):
                    raise Failure("the measurement was given up")
                sent = time.time()
                connection.send("POST", "/v1/verify", verify_body(token))
                yield sent, outcome(connection)

    def listed(self) -> dict[str, Figures]:
        """The edges that the leader lists, by name."""
        with self.leader.root() as root:
            items = json.loads(root.ask("GET", "/v1/edges"))["items"]
        return {item["name"]: item for item in items}

    def is_current(self) -> bool:
        states = {name: item["state"] for name, item in self.listed().items()}
        return states == {edge.name: "current" for edge in self.edges}

    def forget(self, edges: list[FarEdge]) -> None:
        """Does what the leader would do by itself after `edges.forget_after`."""

        def left() -> list[Figures]:
            listed = self.listed()
            return [listed[edge.name] for edge in edges if edge.name in listed]

        wait_for(lambda: all(e["state"] == "silent" for e in left()), "dead edges to be silent")
        with self.leader.root() as root:
            for item in left():
                root.ask("DELETE", f"/v1/edges/{item['id']}", wanted=204)

    def seq(self) -> int:
        return int(metrics(self.leader.port)["keyledger_applied_seq"])

    def events(self, kind: str, after: int) -> Iterator[Figures]:
        with self.leader.root() as root:
            lines = root.lines(f"/v1/events?type={kind}&from={after + 1}", "application/x-ndjson")
            yield from (json.loads(line)["data"] for line in lines if line)

    def valid_rows(self, ids: Iterable[str], after: int) -> Iterator[Figures]:
        known = set(ids)
        for event in self.events("KeysUsed", after):
            yield from (r for r in event["rows"] if r["keyId"] in known and r["outcome"] == "valid")

    def need_same_leader(self) -> None:
        if metrics(self.leader.port)["keyledger_cluster_term"] != self.term:
            raise Failure("the voters held an election, so the figures are not one leader's")

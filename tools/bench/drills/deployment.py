"""Three voters, and two regions that each have three light edges behind nginx or a library."""

import concurrent.futures
import contextlib
import json
import pathlib
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from client import Connection, make_workspace
from clusters import Cluster, Node
from common import ROOT, SCOPES
from fleets.edges import Edge, Group, make_group, wait_for
from fleets.network import Link, Network
from servers import reserved_port

from drills.application import Application
from drills.gateway import Gateway
from drills.prometheus import Prometheus

sys.path.append(str(ROOT / "tests" / "black_box"))
from harness.faulty_host import Host  # type: ignore[import-not-found]  # noqa: E402

ROUND_TRIPS = {"near": 0.02, "far": 0.12}
STALE_FOR_SECONDS = 900
RECOVERY_SECONDS = 60
COSTLY_SCOPE = "extractions:write"  # five units in the recipe


@dataclass(frozen=True)
class Settings:
    title: str
    is_resilient: bool


SETTINGS = {
    "defaults": Settings("With the defaults", is_resilient=False),
    "resilient": Settings("With `staleFor` and an overdraft", is_resilient=True),
}


def expect(condition: Callable[[], object], what: str) -> None:
    wait_for(condition, what, seconds=RECOVERY_SECONDS)


class RegionEdge(Edge):
    """Keeps its port across restarts, and remembers when it was killed."""

    def __init__(self, directory: pathlib.Path, group: Group, link: Link, port: int) -> None:
        super().__init__(directory, group, link.urls)
        self.link, self.port = link, port
        self.listen = f"127.0.0.1:{self.port}"
        self.ids: set[str] = set()
        self.kills: list[tuple[float, float]] = []  # from the signal until the process was gone

    def kill(self) -> None:
        began = time.time()
        super().kill()
        self.kills.append((began, time.time()))

    def has_lease(self) -> bool:
        with contextlib.suppress(OSError), Connection(self.port) as connection:
            status, _, body = connection.answer_to("GET", "/readyz")
            return status == 200 and b"stale" not in body
        return False


class Deployment:
    """`running` ends all processes. The edges start later, so that set-up needn't wait for them."""

    def __init__(
        self,
        running: contextlib.ExitStack,
        directory: pathlib.Path,
        settings: Settings,
        program: pathlib.Path,
    ) -> None:
        self.running, self.directory, self.settings = running, directory, settings
        self.cluster = Cluster(directory)
        self.cluster.program = program
        self.hosts: dict[Node, Host] = {}
        self.had_slow_disk = False
        self.cluster.prepare = self._give_host
        running.enter_context(self.cluster)
        running.callback(self.kill_voters)
        self.regions: dict[str, list[RegionEdge]] = {}
        self.edges: list[RegionEdge] = []
        self.gateways: list[Gateway | Application] = []
        # Prometheus starts early, because it takes five seconds to find its targets.
        voters = [node.port for node in self.cluster.nodes]
        self._edge_ports = [reserved_port() for _ in ROUND_TRIPS for _ in voters]
        jobs = {"keyledger": voters, "keyledger-edges": self._edge_ports}
        self.prometheus = Prometheus(directory / "prometheus", jobs)
        running.callback(self.prometheus.process.end)
        more: dict[str, object] = {"scopes": [{"name": name} for name in (*SCOPES, COSTLY_SCOPE)]}
        if settings.is_resilient:
            more |= {"onStale": "serve", "staleFor": f"{STALE_FOR_SECONDS}s"}
        with self.root() as root:
            make_workspace(root, rate_limit=None, **more)

    def _give_host(self, node: Node) -> None:
        self.hosts[node] = Host(node.directory)
        node.environment |= self.hosts[node].environment

    def start_regions(self, network: Network, front: type[Gateway | Application]) -> None:
        """In each region, each voter is one edge's first choice."""
        group = make_group(self.cluster.wait_for_leader())
        ports = [node.port for node in self.cluster.nodes]
        edge_ports = iter(self._edge_ports)
        for name, round_trip in ROUND_TRIPS.items():
            region = self.regions[name] = []
            for first in range(len(ports)):
                link = Link(network, ports[first:] + ports[:first], round_trip)
                self.running.callback(link.close)
                edge = RegionEdge(self.directory / f"{name}-{first}", group, link, next(edge_ports))
                self.running.callback(edge.kill)
                edge.program = self.cluster.program
                edge.launch()
                region.append(edge)
            self.edges += region
            self.gateways.append(front(self.directory / f"front-{name}", [e.port for e in region]))
            self.running.callback(self.gateways[-1].process.end)
        for edge in self.edges:
            edge.wait_until_ready()
        self.wait_until_healthy()
        expect(self.prometheus.has_scraped_all, "a scrape of all nodes")

    def root(self) -> Connection:
        return Connection(self.cluster.wait_for_leader().port, self.cluster.root_token)

    def kill_voters(self) -> None:
        for node in self.cluster.nodes:
            node.kill()

    def note(self, step: str) -> None:
        with (self.directory / "steps.log").open("a") as log:
            print(clock(time.time()), step, file=log)

    def wait_until_healthy(self) -> None:
        expect(self.cluster.is_whole, "all voters to be live")
        expect(lambda: all(edge.has_lease() for edge in self.edges), "all edges' leases")
        expect(self._are_edges_current, "all edges to be current")

    def _are_edges_current(self) -> bool:
        with self.root() as root:
            status, _, body = root.answer_to("GET", "/v1/edges")
        items = json.loads(body)["items"] if status == 200 else []
        for edge in self.edges:
            edge.ids |= {item["id"] for item in items if item["name"] == edge.name}
        return sum(item["state"] == "current" for item in items) == len(self.edges)

    def settle(self) -> None:
        """Stops the edges cleanly, so that the ledger has all that they had to report."""
        for edge in self.edges:
            edge.wait_until_reported(RECOVERY_SECONDS)
        with concurrent.futures.ThreadPoolExecutor(len(self.edges)) as pool:
            list(pool.map(RegionEdge.stop, self.edges))

    def gaps(self) -> list[dict[str, Any]]:
        """Also saves all events beside the logs."""
        with self.root() as root:
            lines = [line for line in root.lines("/v1/events", "application/x-ndjson") if line]
        (self.directory / "events.log").write_bytes(b"\n".join(lines) + b"\n")
        return [event["data"] for event in map(json.loads, lines) if event["type"] == "UsageGap"]


def clock(moment: float) -> str:
    """The time of day as in the servers' logs."""
    return time.strftime("%H:%M:%S", time.gmtime(moment)) + f".{int(moment % 1 * 1000):03d}"

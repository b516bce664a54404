"""Three voters, a full edge and light edges, with links and disks that can be slow."""

import collections
import contextlib
import os
import pathlib
import re

from cluster.peer_links import Door, Links
from harness.cluster import STEADY_ELECTION, Cluster, Node
from harness.faulty_host import Host
from harness.identity_provider import SERVE_FLAGS
from harness.light_edge import LightEdge, Link, make_group
from harness.program import eventually, free_port
from harness.receiver import ALLOW_LOOPBACK

EDGE_CONNECTION = "connection between a light edge and a voter"
THREADS = ("--threads", "2")


def environment():
    """ASan keeps 256 MiB of freed memory by default, which would hide any growth."""
    return {"ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + " quarantine_size_mb=16"}


def metric(server, name):
    with contextlib.closing(server.client()) as client:
        return float(re.search(rf"(?m)^{name} (\S+)", client.get("/metrics").body.decode())[1])


def tcp_ports():
    """The local and the remote port of each socket, by its name in /proc/PID/fd."""
    rows = map(str.split, pathlib.Path("/proc/net/tcp").read_text().splitlines()[1:])
    return {f"socket:[{row[9]}]": [int(end[-4:], 16) for end in row[1:3]] for row in rows}


def open_files(server):
    """What the process has open, except for RocksDB's live files, which grow with the ledger."""
    targets = []
    for link in pathlib.Path(f"/proc/{server.child.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.append(os.readlink(link))
    return [target for target in targets if not target.endswith((".sst", ".blob", ".log"))]


def memory_mib(server):
    status = pathlib.Path(f"/proc/{server.child.process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s+(\d+)", status)[1]) // 1024


class Fleet(Cluster):
    def __init__(self, election=STEADY_ELECTION):
        self.peer_links, self.edge_links, self.light_edges = Links(), [], []
        flags = [*election, *THREADS, *SERVE_FLAGS, *ALLOW_LOOPBACK]
        super().__init__(3, 1, flags)
        self.voters, self.full_edge = self.nodes[:3], self.nodes[3]
        self.ids = {node: eventually(node.status, 20, "a status")["self"] for node in self.nodes}

    @property
    def servers(self):
        return self.nodes + self.light_edges

    def make_node(self):
        node = Node(self.arguments)
        node.host_below = Host(node.directory)
        node.environment = environment() | node.host_below.environment
        node.door = Door(self.peer_links, int(node.peer.rpartition(":")[2]))
        node.arguments += ["--peer-address", node.door.address]
        return node

    def add_light_edges(self, count, workspaces):
        self.group = make_group(self.wait_for_leader(), "fleet", workspaces)
        self.edge_links = [Link(voter) for voter in self.voters]
        for number in range(count):
            links = self.edge_links[number % 3 :] + self.edge_links[: number % 3]
            edge = LightEdge(links, self.group, *THREADS, environment=environment())
            edge.host_below = Host(edge.directory)
            edge.environment |= edge.host_below.environment
            self.light_edges.append(edge)
            edge.start(listen=f"127.0.0.1:{free_port()}")

    def ask(self, method, path, body=None):
        """A request of root's that must succeed, even if the leader changes."""
        headers = {} if method == "GET" else {"Idempotency-Key": os.urandom(8).hex()}

        def answered():
            with contextlib.closing(self.wait_for_leader().root()) as root:
                answer = root.request(method, path, body, headers)
            return answer.status != 503 and answer

        answer = eventually(answered, 30, f"an answer to {method} {path}")
        assert answer.status < 300, f"{method} {path}: {answer}"
        return answer.json if answer.body else None

    def wait_until_calm(self):
        self.wait_until_applied()
        for edge in self.light_edges:
            edge.wait_until_ready()

    def descriptors(self, server):
        """Counts the descriptors of a process by their kind."""
        targets, ports, linked = open_files(server), tcp_ports(), set()
        for end in [end for link in self.edge_links for end in list(link.sockets)]:
            with contextlib.suppress(OSError):
                linked.add((end.getpeername()[1], end.getsockname()[1]))

        def kind_of(target):
            if target not in ports:
                return re.sub(r"\d+", "", target.removeprefix(f"{server.directory}/"))
            if tuple(ports[target]) in linked:
                return EDGE_CONNECTION
            return "API socket" if ports[target][0] == server.port else "other socket"

        return collections.Counter(map(kind_of, targets))

    def dead(self):
        return [
            f"{type(server).__name__} on port {server.port}: exit {server.child.process.returncode}"
            for server in self.servers
            if not server.is_running()
        ]

    @contextlib.contextmanager
    def edges_stalled(self):
        with contextlib.ExitStack() as stack:
            for link in self.edge_links:
                stack.enter_context(link.stalled())
            yield

    @contextlib.contextmanager
    def peers_stalled(self, *nodes):
        for node in nodes:
            for other in self.ids.values():
                self.peer_links.cut((self.ids[node], other), (other, self.ids[node]))
        try:
            yield
        finally:
            self.peer_links.heal()

    @contextlib.contextmanager
    def edges_slowed(self, round_trip):
        for link in self.edge_links:
            link.round_trip = round_trip
        try:
            yield
        finally:
            for link in self.edge_links:
                link.round_trip = 0

    @contextlib.contextmanager
    def peers_slowed(self, node, round_trip):
        for other in self.ids.values():
            for way in ((self.ids[node], other), (other, self.ids[node])):
                self.peer_links.delays[way] = round_trip / 2
        try:
            yield
        finally:
            self.peer_links.heal()

    def close(self):
        for part in [*self.servers, *self.edge_links, *(node.door for node in self.nodes)]:
            part.close()
        self.peer_links.end()

"""Light edges, their groups, and a loopback link that delays or cuts their connections."""

import collections
import contextlib
import queue
import socket
import socketserver
import threading
import time

from harness.cases import LedgerCase, logs_on_failure, numbers
from harness.cluster import STEADY_ELECTION, STRETCH, patient, quick_election
from harness.program import HarnessError, Server, eventually

Group = collections.namedtuple("Group", "id name token key")


def short_leases(reason):
    """The flags for leases of 2 s, as by the server's default. See `quick_election`."""
    return quick_election(reason, 0.5 * STRETCH)


def make_group(server, name, workspaces, disclose=(), root_token=None):
    """Creates an edge group. Its `key` is the ledger's verifier key."""
    with contextlib.closing(patient(server, root_token or server.root_token)) as root:
        body = {"name": name, "workspaces": list(workspaces), "disclose": list(disclose)}
        made = root.post("/v1/edge-groups", body)
        if made.status != 201:
            raise HarnessError(f"the edge group was not created: {made}")
        key = root.get("/v1/ledger/key").body.decode().split()[0]
    return Group(made.json["id"], name, made.json["token"], key)


def url_of(upstream):
    return upstream if isinstance(upstream, str) else f"http://{upstream.host}:{upstream.port}"


def demand_chosen_leases(upstream):
    """The server's own default is a short lease, which a busy machine can end."""
    if isinstance(upstream, Server) and "--election-timeout" not in upstream.arguments:
        raise HarnessError("a light edge's server needs STEADY_ELECTION, or short_leases(reason)")


class LightEdge(Server):
    """`upstreams` is a server, a Link, a URL, or a list of them. start() waits for a lease."""

    is_light_edge = True

    def __init__(self, upstreams, group, *flags, environment=None):
        super().__init__(flags, environment=environment)
        self.upstreams = upstreams if isinstance(upstreams, list | tuple) else [upstreams]
        self.group = group
        self.data = self.directory / "edge"
        self.token_file = self.directory / "token"
        self.token_file.write_text(group.token + "\n")

    def command(self, listen):
        return [
            *("serve", "--data", self.data, "--listen", listen),
            *("--upstream", ",".join(map(url_of, self.upstreams))),
            *("--upstream-token-file", self.token_file, "--upstream-key", self.group.key),
            *self.arguments,
        ]

    def spawn(self, *arguments, **named):
        # Subclasses run released programs, beside servers that are set up as their users' were.
        if type(self) is LightEdge:
            for upstream in self.upstreams:
                demand_chosen_leases(upstream.upstream if isinstance(upstream, Link) else upstream)
        return super().spawn(*arguments, **named)

    def get(self, path):
        with contextlib.closing(self.client()) as client:
            return client.get(path)

    def is_ready(self):
        """Whether it has a lease. Within `staleFor`, the status is 200 even without one."""
        answer = self.get("/readyz")
        return answer.status == 200 and b"stale" not in answer.body

    def wait_until_ready(self, deadline=20):
        eventually(self.is_ready, deadline, "a ready edge")

    def wait_until_stale(self):
        eventually(lambda: not self.is_ready(), 20, "a stale edge")

    def metric(self, name):
        """The value of one line of /metrics; `name` includes its labels."""
        lines = self.get("/metrics").body.decode().splitlines()
        return next(float(line.split()[-1]) for line in lines if line.startswith(name + " "))


class Link(socketserver.ThreadingTCPServer):
    """Stands between edges and a server, which it follows to its new port after a restart."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, server, round_trip=0.0):
        super().__init__(("127.0.0.1", 0), LinkConnection)
        self.upstream = server
        self.host, self.port = self.server_address
        self.url = url_of(self)
        self.round_trip = round_trip  # in seconds; a test may change it at any time
        self.sent, self.received = bytearray(), bytearray()  # as the edges see it
        self.drops_requests = self.drops_answers = False
        self.sockets, self.broken = set(), set()
        self.flowing = threading.Event()
        self.flowing.set()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    @contextlib.contextmanager
    def stalled(self):
        """Holds all bytes back, and delivers them after the block."""
        self.flowing.clear()
        try:
            yield
        finally:
            self.flowing.set()

    def cut(self, answers_only=False):
        """Silently drops all bytes, as a broken network does."""
        self.drops_requests, self.drops_answers = not answers_only, True

    def mend(self):
        """Only new connections work again, so that no late answer slips through an old one."""
        self.broken = set(self.sockets)
        self.drops_requests = self.drops_answers = False
        self.reset()

    def reset(self):
        """Closes all connections."""
        for end in list(self.sockets):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def close(self):
        self.shutdown()
        self.reset()
        self.server_close()


class LinkConnection(socketserver.BaseRequestHandler):
    def handle(self):
        link, server = self.server, self.server.upstream
        if not server.is_running():  # its old port may belong to another test by now
            return
        address = (server.host, server.port)
        with contextlib.suppress(OSError), socket.create_connection(address) as far:
            near = self.request
            link.sockets.update((near, far))
            answers = (far, near, link.received, lambda: link.drops_answers)
            back = threading.Thread(target=self.carry, args=answers, daemon=True)
            back.start()
            self.carry(near, far, link.sent, lambda: link.drops_requests)
            back.join()
            link.sockets.difference_update((near, far))

    def carry(self, source, sink, record, is_cut):
        under_way = queue.SimpleQueue()

        def deliver():
            has_gap = False
            with contextlib.suppress(OSError):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                for due, data in iter(under_way.get, None):
                    if (left := due - time.monotonic()) > 0:
                        time.sleep(left)
                    self.server.flowing.wait()
                    has_gap = has_gap or is_cut() or sink in self.server.broken
                    if not has_gap:
                        record.extend(data)
                        sink.sendall(data)
                if not is_cut():
                    sink.shutdown(socket.SHUT_WR)
                return
            # The edge has gone. If the link read on, the server would never end an abandoned feed.
            if sink is self.request:
                with contextlib.suppress(OSError):
                    source.shutdown(socket.SHUT_RD)

        courier = threading.Thread(target=deliver, daemon=True)
        courier.start()
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                under_way.put((time.monotonic() + self.server.round_trip / 2, data))
        under_way.put(None)
        courier.join()


def return_lease(edge):
    """Otherwise the revocations of later tests would wait until it has ended."""
    if edge.is_running():
        edge.stop()


class EdgeCase(LedgerCase):
    """One voter for the class. Edges and links end with the test that made them.

    The voter's election timeout sets the length of the edges' leases. No busy machine ends one.
    """

    election = STEADY_ELECTION

    def run(self, result=None):
        self.edges = []
        try:
            with logs_on_failure(self, result, self.edges):
                return super().run(result)
        finally:
            for edge in self.edges:
                edge.close()

    def group(self, *workspaces, disclose=()):
        return make_group(self.server, f"group-{next(numbers)}", workspaces, disclose)

    def link(self, round_trip=0.0):
        link = Link(self.server, round_trip)
        self.addCleanup(link.close)
        return link

    def new_edge(self, group, *flags, upstreams=None):
        """An edge that is not started yet."""
        self.edges.append(LightEdge(upstreams or self.server, group, *flags))
        if self.election == STEADY_ELECTION:
            self.addCleanup(return_lease, self.edges[-1])
        return self.edges[-1]

    def edge(self, group, *flags, upstreams=None):
        return self.new_edge(group, *flags, upstreams=upstreams).start()

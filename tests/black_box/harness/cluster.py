"""Several nodes of one ledger, each a server of its own, on loopback."""

from harness.client import Client
from harness.faulty_host import Host
from harness.program import PATIENCE, HarnessError, Server, eventually, free_port

# The server counts election timeouts in real time, so they can't stretch as a Deadline does.
# Sanitized programs get twice as long: the setting ends at 10 s, and so does a wait for a leader.
STRETCH = min(PATIENCE, 2)
LEASE_TIMEOUTS = 4  # a read lease lasts so many election timeouts


# The default, with which a busy machine causes no election and ends no read lease. A lone voter
# leads at once, and a node that stops hands over and returns its lease, so neither waits for it.
STEADY_SECONDS = 5 * STRETCH
STEADY_ELECTION = ("--election-timeout", f"{STEADY_SECONDS * 1000:.0f}ms")
QUICK_SECONDS = 1 * STRETCH
QUICK_LEASE_SECONDS = LEASE_TIMEOUTS * QUICK_SECONDS


def quick_election(reason, seconds=QUICK_SECONDS):
    """The flags for a short election timeout, which only a test about timing may have.

    `reason` says what the test waits for: an election, the end of a lease, or a node to count as
    gone. Each of these can then come at any moment on a busy machine.
    """
    if not isinstance(reason, str) or len(reason.split()) < 3:
        raise HarnessError(f"a short election timeout needs a reason in words, not {reason!r}")
    return ("--election-timeout", f"{seconds * 1000:.0f}ms")


def settled(request, *arguments):
    """The first answer that is no 503. The request must be safe to repeat.

    After a quick timeout, an election or the end of a lease can come at any moment.
    """
    return eventually(lambda: (got := request(*arguments)).status != 503 and got, 30, "an answer")


class PatientClient(Client):
    """Repeats a request while the node refuses it for want of a leader or a read lease.

    Such a refusal has changed nothing, so a change or a check is still made only once.
    """

    def request(self, *arguments, **named):
        def answered():
            answer = Client.request(self, *arguments, **named)
            is_refused = answer.status == 503 and answer.json["code"] in ("stale", "unavailable")
            return not is_refused and answer

        return eventually(answered, 30, "an answer that is no refusal")


def patient(node, token=None):
    """A client of a node or light edge whose cluster has a short election timeout."""
    return PatientClient(node.host, node.port, token)


class Node(Server):
    """One node: its directory, its addresses, and the process that runs on it, or not."""

    def __init__(self, arguments=(), tls=None):
        super().__init__(arguments)
        self.peer = f"127.0.0.1:{free_port()}"
        self.address = f"127.0.0.1:{free_port()}"
        self.arguments += ["--peer-listen", self.peer]
        if "--election-timeout" not in self.arguments:
            self.arguments += STEADY_ELECTION
        self.arguments += tls or ["--peer-insecure"]

    def join(self, other, token, *arguments):
        """Starts an empty directory as a member of the cluster that `other` is in."""
        token_file = self.directory / "join-token"
        token_file.write_text(token + "\n")
        self.root_token = token
        self.start(join=["--join", f"http://{other.address}", "--join-token-file", token_file,
                         *arguments])
        return self

    def start(self, environment=None, listen=None, join=()):
        kept, self.arguments = self.arguments, self.arguments + list(join)
        try:
            return super().start(environment, listen or self.address)
        finally:
            self.arguments = kept

    def move(self):
        """Others find it at another address from its next start on."""
        self.peer = f"127.0.0.1:{free_port()}"
        self.arguments[self.arguments.index("--peer-listen") + 1] = self.peer

    def hurry(self, reason):
        """From its next start on it has the quick timeout. It must then be without other nodes.

        After a recovery or a restore, a revocation waits out the leases of the former nodes.
        """
        self.arguments[self.arguments.index("--election-timeout") + 1] = quick_election(reason)[1]

    def root(self):
        return self.client(self.root_token)

    def patient_root(self):
        return patient(self, self.root_token)

    def status(self):
        """What the node says of its cluster; nothing while it can't say."""
        answer = self.root().get("/v1/cluster")
        return answer.json if answer.status == 200 else None

    def is_ready(self):
        return self.client().get("/readyz").status == 200

    def is_up_to_date(self):
        """Whether it is ready, and has applied all that any node has confirmed."""
        latest = {"X-Ledger-At-Least": "latest"}
        return self.is_ready() and self.client().get("/livez", headers=latest).status == 200


class Cluster:
    """Nodes that found each other. Closes them all."""

    format = None  # in which the ledger starts, only in tests about formats

    def __init__(self, voters=3, edges=0, arguments=(), tls=None, format=None):
        """`tls` gives the arguments for the peers' certificates of the node of that name."""
        self.nodes = []
        self.arguments = arguments
        self.tls = tls
        self.format = format
        first = self.add_first()
        self.token = first.root_token
        for _ in range(voters - 1):
            self.add()
        for _ in range(edges):
            self.add("--edge")
        eventually(lambda: self.has(voters, edges), 20, "a cluster of all its nodes")
        self.wait_until_applied()

    def make_node(self):
        return Node(self.arguments, self.tls and self.tls(f"node-{len(self.nodes) + 1}"))

    def add_first(self):
        node = self.make_node()
        self.nodes.append(node)
        node.format = self.format
        node.init(node.environment)
        node.start()
        return node

    def add(self, *arguments):
        node = self.make_node()
        self.nodes.append(node)
        node.join(next(n for n in self.nodes if n.is_running()), self.token, *arguments)
        return node

    def has(self, voters, learners=0):
        """Whether the leader sees so many live nodes."""
        leader = self.leader()
        status = leader and leader.status()
        if not status:
            return False
        live = [node["role"] for node in status["nodes"] if node["live"]]
        return (len(live) - live.count("learner"), live.count("learner")) == (voters, learners)

    def leader(self):
        """The node that says that it leads, and that others do not contradict; None if there is none."""
        for node in self.running():
            status = node.status()
            if status and status["leader"] == status["self"]:
                return node
        return None

    def wait_for_leader(self, other_than=None):
        def found():
            leader = self.leader()
            return leader if leader is not other_than else None

        return eventually(found, 15, "a leader")

    def wait_until_applied(self, *nodes):
        """Returns when all running nodes, or these, answer checks and show every write so far.

        Without it, only the node that took a write is sure to show it.
        """
        for node in nodes or self.running():
            eventually(node.is_up_to_date, 20, f"the newest write at {node.address}")

    def wait_for_format(self, number):
        """A node that has just joined says a moment later which formats it reads."""
        def is_read():
            status = self.wait_for_leader().status()
            return status and all((node["format"] or 0) >= number for node in status["nodes"])

        eventually(is_read, 20, f"format {number} on all nodes")

    def running(self):
        return [node for node in self.nodes if node.is_running()]

    def followers(self):
        leader = self.wait_for_leader()
        return [node for node in self.running() if node is not leader]

    def close(self):
        for node in self.nodes:
            node.close()


class HostedCluster(Cluster):
    """Each node has a `host_below`, whose disk and clock a test can spoil."""

    def make_node(self) -> Node:
        node = super().make_node()
        node.host_below = Host(node.directory)
        node.environment = node.host_below.environment
        return node

"""Several nodes of one ledger, each a server of its own, on loopback."""

from harness.program import Server, eventually, free_port

ELECTION = "300ms"
# For tests in which no leader fails: a busy machine then causes no election, and ends no read lease.
NO_ELECTION = ("--election-timeout", "5s")


class Node(Server):
    """One node: its directory, its addresses, and the process that runs on it, or not."""

    def __init__(self, arguments=(), tls=None):
        super().__init__(arguments)
        self.peer = f"127.0.0.1:{free_port()}"
        self.address = f"127.0.0.1:{free_port()}"
        self.arguments += ["--peer-listen", self.peer]
        if "--election-timeout" not in self.arguments:
            self.arguments += ["--election-timeout", ELECTION]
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

    def root(self):
        return self.client(self.root_token)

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

    def __init__(self, voters=3, edges=0, arguments=(), tls=None):
        """`tls` gives the arguments for the peers' certificates of the node of that name."""
        self.nodes = []
        self.arguments = arguments
        self.tls = tls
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

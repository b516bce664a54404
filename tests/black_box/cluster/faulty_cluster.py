"""A cluster whose processes, links, disks and clocks can be made to fail, each for a while."""

import contextlib

from harness.cluster import Cluster, Node
from harness.faulty_host import Host
from harness.program import eventually

from cluster.peer_links import Door, Links

# For random faults, which last some timeouts each. Unplanned elections are welcome among them.
ELECTION_SECONDS = 0.3


class FaultyNode(Node):
    """One node on a host of its own, which the others reach through a door."""

    def __init__(self, links, arguments=()):
        super().__init__(arguments)
        self.host_below = Host(self.directory)
        self.environment = self.host_below.environment
        self.door = Door(links, int(self.peer.rpartition(":")[2]))
        self.arguments += ["--peer-address", self.door.address]
        self.id = None

    def start(self, environment=None, listen=None, join=()):
        super().start(environment, listen, join)
        if self.id is None:
            self.id = eventually(self.status, 10, "a status")["self"]
        return self

    def close(self):
        super().close()
        self.door.close()


class FaultyCluster(Cluster):
    def __init__(self, voters=3, edges=1, arguments=()):
        self.links = Links()
        super().__init__(voters, edges, arguments)
        self.voters, self.edges = voters, edges
        self.edge = self.nodes[-1]  # where there is one

    def make_node(self):
        return FaultyNode(self.links, self.arguments)

    def close(self):
        super().close()
        self.links.end()

    @contextlib.contextmanager
    def cut_off(self, node, ways):
        """Nothing comes from the node ("out"), nothing to it ("in"), or neither ("both")."""
        others = [other.id for other in self.nodes if other is not node]
        if ways in ("out", "both"):
            self.links.cut(*[(node.id, other) for other in others])
        if ways in ("in", "both"):
            self.links.cut(*[(other, node.id) for other in others])
        try:
            yield
        finally:
            self.links.heal()

    @contextlib.contextmanager
    def slowed(self, node, seconds):
        """Everything to and from the node arrives so much later."""
        for other in self.nodes:
            self.links.delays[node.id, other.id] = self.links.delays[other.id, node.id] = seconds
        try:
            yield
        finally:
            self.links.heal()

    def replace(self, node):
        """Another one joins, and takes the place of this one, which is removed and ends."""
        new = self.make_node()
        try:
            through = next(other for other in self.running() if other is not node)
            new.join(through, self.token, *(["--edge"] if node is self.edge else []))
            eventually(lambda: self._is_removed(node, new), 20, "the removal")
        except BaseException:
            new.close()
            raise
        self.nodes[self.nodes.index(node)] = new
        if node is self.edge:
            self.edge = new
        node.close()

    @staticmethod
    def _is_removed(node, through):
        """Asked again, where nobody knows whether it was done: then there is no such node."""
        return through.root().delete(f"/v1/cluster/nodes/{node.id}").status in (200, 404)

    def wait_until_whole(self):
        """All nodes are live, and answer."""
        eventually(lambda: self.has(self.voters, self.edges), 30, "a whole cluster")
        eventually(lambda: all(node.is_ready() for node in self.nodes), 30, "nodes that answer")

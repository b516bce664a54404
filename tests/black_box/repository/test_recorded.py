"""`wait_until_recorded` returns only when each kind of later work is done, or names that work."""

import contextlib
from unittest import mock

from harness.cases import LedgerCase
from harness.client import Answer, Client
from harness.cluster import HostedCluster, Node
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase
from harness.program import HarnessError
from harness.recorded import wait_until_recorded

RARE_FLUSHES = ("--usage-flush-interval", "2s")


def events(client: Client, query: str) -> list[dict]:
    return client.get(f"/v1/events?{query}&limit=1000").json["items"]


def assert_pending(case, what: str, server, *parts) -> None:
    """Earlier steps must finish within the deadline too, so a busy machine gets further tries."""
    for deadline in (1, 4, 16):
        with case.assertRaises(HarnessError) as raised:
            wait_until_recorded(*parts, deadline=deadline)
        if f"waiting for {what} at {server.host}:{server.port}:" in str(raised.exception):
            return
    case.fail(raised.exception)


class OneServer(LedgerCase):
    arguments = RARE_FLUSHES

    def test_checks_denials_and_records_are_in_the_ledger_and_outlast_a_crash(self) -> None:
        key, reader = self.key(self.workspace()), self.admin(["events:read"])
        self.verify(key.token)
        self.verify(key.token, scopes=["a:b"])
        self.expect(self.server.client(reader.token).get("/v1/workspaces"), 403)
        self.expect(self.server.client(reader.token).get("/v1/events"))
        wait_until_recorded(self.server)
        self.crash()
        self.assertEqual(self.usage(key.id), {"valid": 1, "insufficient_scope": 1})
        self.assertCountEqual(
            [event["type"] for event in events(self.root, f"actor={reader.id}")],
            ["RequestAnswered", "RequestAnswered", "HistoryRead"],
        )

    def test_a_stopped_server_is_an_error(self) -> None:
        self.server.stop()
        self.addCleanup(self.connect)
        self.addCleanup(self.server.start)
        self.assertRaisesRegex(HarnessError, "needs a running", wait_until_recorded, self.server)


class Behind(LedgerCase):
    """These steps catch up while the earlier ones run, so the server's answers are changed."""

    def assert_waits(self, what: str, path: str, status: int, body: bytes = b"{}") -> None:
        request = Client.request

        def behind(client, method, asked, *more, **named):
            answer = request(client, method, asked, *more, **named)
            return Answer(status, answer.headers, body) if asked.endswith(path) else answer

        with mock.patch.object(Client, "request", behind):
            assert_pending(self, what, self.server, self.server)

    def test_it_waits_until_a_node_has_applied_every_event(self) -> None:
        self.assert_waits("the newest events", "/livez", 503)

    def test_it_waits_for_the_event_index(self) -> None:
        gauges = b"keyledger_erasures_outstanding 0\nkeyledger_index_pending_events 10\n"
        self.assert_waits("the event index", "/metrics", 200, gauges)

    def test_it_waits_for_the_sums_of_usage_and_statements(self) -> None:
        self.assert_waits("the sums of usage", "/usage:rank", 503)
        self.assert_waits("the statements", "/statements", 503)


class LightEdges(EdgeCase):
    def setUp(self) -> None:
        self.home, self.wire = self.workspace(onStale="serve"), self.link()
        self.far = self.edge(self.group(self.home), upstreams=self.wire)

    def test_it_waits_for_reports(self) -> None:
        key = self.key(self.home)
        with self.wire.stalled():
            self.assertEqual(self.code(key.token, client=self.far.client()), "valid")
            assert_pending(self, "the reports of checks", self.far, self.server, self.far)
        wait_until_recorded(self.server, self.far)
        self.assertEqual(self.usage(key.id), {"valid": 1})

    def test_it_waits_until_the_edge_has_every_change(self) -> None:
        body = {"name": "new", "environment": "live", "scopes": []}
        with self.wire.stalled():
            made = self.root.post(f"/v1/workspaces/{self.home}/keys?wait=false", body)
            assert_pending(self, "the newest changes", self.far, self.server, self.far)
        wait_until_recorded(self.server, self.far)
        self.assertEqual(self.code(made.json["token"], client=self.far.client()), "valid")


class VoterAndFullEdge(ClusterCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = HostedCluster(1, 1, (*RARE_FLUSHES, "--usage-detail", "each"))
        cls.addClassCleanup(cls.cluster.close)
        cls.voter, cls.full = cls.cluster.nodes

    @contextlib.contextmanager
    def slow_disk(self, node: Node, seconds: float):
        node.host_below.slow_disk(seconds)
        try:
            yield
        finally:
            node.host_below.heal()

    def test_records_that_are_committed_one_by_one_have_all_arrived(self) -> None:
        """Each caller's records are one command, and those of the root key go first."""
        fields = {"environment": "admin", "scopes": ["keys:read"]}
        callers = [self.key(self.voter, "system", **fields) for _ in range(30)]
        wait_until_recorded(self.cluster)
        with self.slow_disk(self.voter, 0.05):
            for caller in callers:
                self.expect(self.full.client(caller.token).get("/v1/events"), 403)
            wait_until_recorded(self.full)
            refused = events(self.voter.root(), "refused=true")
        self.assertCountEqual([one["actor"]["id"] for one in refused], [one.id for one in callers])

    def test_a_node_with_a_slow_disk_shows_the_checks_of_the_others(self) -> None:
        key = self.key(self.voter, self.workspace(self.voter))
        with self.slow_disk(self.full, 0.2):
            self.assertEqual(self.code(self.voter, key.token), "valid")
            wait_until_recorded(self.full, self.voter)
            usage = self.expect(self.full.root().get(f"/v1/keys/{key.id}/usage"))
        self.assertEqual(usage["total"], 1)

    def test_it_names_the_node_whose_checks_cannot_be_committed(self) -> None:
        with self.voter.paused():
            assert_pending(self, "the checks", self.full, self.full)
        self.cluster.wait_until_applied()


class Erasures(ClusterCase):
    voters, edges = 1, 1

    def test_it_waits_for_the_end_of_an_erasure(self) -> None:
        voter, full = self.cluster.nodes
        self.key(voter, self.workspace(voter), owner="ada")
        full.stop()
        erasure = voter.root().post("/v1/erasures", {"owner": "ada", "keys": "revoke"}).json
        assert_pending(self, "an erasure", voter, self.cluster)
        full.start()
        wait_until_recorded(self.cluster)
        for node in self.cluster.nodes:
            self.assertTrue(node.root().get(f"/v1/erasures/{erasure['seq']}").json["finished"])

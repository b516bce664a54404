"""Three nodes under load never allow more than a quota, whichever kind it is and whoever leads.

Each test prints what was allowed. Rate limits are counted by each node and shared a moment later,
so all that holds for them is that no node alone exceeds the limit.
"""

import collections
import http.client
import tempfile
import time

from harness.budget import budget
from harness.cases import Key, seconds_of, wait_past
from harness.cluster import Cluster, Node, patient, quick_election
from harness.cluster_cases import ClusterCase
from harness.moved_clock import DAY, HOUR, QUIET_MOMENT, MovedClock
from harness.program import PATIENCE, Deadline, eventually, in_threads

from limits.limit_cases import once, quota, rate
from limits.zone_files import Zones

THREADS = 6  # two for each node
UNITS = budget(100, 500)
LEASED_UNITS = budget(1000, 2000)  # no smaller quota is leased


class ZonedCluster(Cluster):
    def __init__(self, zones, arguments):
        self.zones = zones
        super().__init__(arguments=arguments)

    def make_node(self):
        node = super().make_node()
        node.environment = self.zones.environment | self.zones.clock.environment
        return node

    def move_clock_to(self, moment):
        """While the nodes are down: one that runs would take its clock for wrong at first."""
        for node in self.nodes:
            node.stop()
        self.zones.clock.move_to(moment)
        for node in self.nodes:
            node.start()
        self.wait_until_applied()


def attempt(client, path, body, headers=()):
    """The answer's JSON, or None if it is unknown whether the request took effect."""
    try:
        answer = client.post(path, body, headers=headers)
    except OSError, http.client.HTTPException:
        answer = None
    if answer and answer.status != 503:
        assert answer.status == 200, answer
        return answer.json
    time.sleep(0.02)  # a client's back-off: the election needs the processor
    return None


class Load:
    """Checks keys on all nodes at once, and keeps the verdicts."""

    def __init__(self, nodes, keys, now=time.time):
        self.nodes, self.keys, self.now = nodes, keys, now
        self.allowed, self.denied, self.lost = [], [], []

    def run(self, is_done, meanwhile=lambda: None):
        deadline = Deadline(30 * PATIENCE)

        def check(index):
            if index == THREADS:
                return meanwhile()
            client = self.nodes[index % len(self.nodes)].client()
            body = {"token": self.keys[index % len(self.keys)].token}
            while not is_done():
                assert deadline.left() > 0, f"the load did not end: {self}"
                sent, verdict = self.now(), attempt(client, "/v1/verify", body)
                if verdict:
                    verdict |= {"sent": sent, "answered": self.now()}
                kind = (
                    self.lost if not verdict else self.allowed if verdict["valid"] else self.denied
                )
                kind.append(verdict)
            client.close()

        in_threads(THREADS + 1, check)
        return self

    def until_denied(self, meanwhile=lambda: None):
        enough = len(self.denied) + budget(30, 100)
        return self.run(lambda: len(self.denied) >= enough, meanwhile)

    def around(self, moment):
        """How many checks were allowed before `moment`, while it passed, and after it."""
        before = sum(verdict["answered"] < moment for verdict in self.allowed)
        after = sum(verdict["sent"] > moment for verdict in self.allowed)
        return before, len(self.allowed) - before - after, after

    def __str__(self):
        return (
            f"{len(self.allowed)} allowed, {len(self.denied)} denied, {len(self.lost)} unanswered"
        )


class LoadCase(ClusterCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.clock = MovedClock(directory, QUIET_MOMENT)
        cls.zones = Zones(directory, cls.clock)
        cls.cluster = ZonedCluster(cls.zones, cls.arguments)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self):
        self.nodes = self.cluster.nodes
        self.home = self.workspace(self.cluster.wait_for_leader())

    def account(self, **fields):
        body = {"name": "Acme", "environment": "live"} | fields
        follower = self.cluster.followers()[0].patient_root()
        made = self.expect(follower.post(f"/v1/workspaces/{self.home}/accounts", body), 201)
        return Key(made["id"], None, made)

    def keys(self, count=1, **fields):
        """Keys that all nodes know."""
        leader = self.cluster.wait_for_leader()
        keys = [self.key(leader, self.home, **fields) for _ in range(count)]
        self.cluster.wait_until_applied()
        return keys

    def remaining(self, key):
        """As all running nodes state it."""

        def agreed():
            self.cluster.wait_until_applied()
            path = f"/v1/keys/{key.id}"
            answers = [node.root().get(path) for node in self.cluster.running()]
            is_agreed = all(a.status == 200 and a.body == answers[0].body for a in answers)
            return is_agreed and answers[0].json

        return (eventually(agreed, 15, "agreement of all nodes")["quota"] or {}).get("remaining")

    def use_up(self, key, load):
        """Units may still come back from leases, or arrive as credits, after the first denials."""

        def is_empty():
            if self.remaining(key) == 0:
                return True
            load.until_denied()

        eventually(is_empty, 20, "the last unit")

    def events(self, key, kind):
        path = f"/v1/keys/{key.id}/events?uses=true&limit=1000"
        self.cluster.wait_until_applied(self.nodes[0])
        events = self.expect(self.nodes[0].patient_root().get(path))["items"]
        return [event for event in events if event["type"] == kind]

    def kill_leader_when(self, condition):
        """A step for another thread; the node is back when the test ends."""
        leader = self.cluster.wait_for_leader()

        def kill():
            eventually(condition, 20, "the moment to kill the leader")
            leader.kill()
            self.addCleanup(self.bring_back, leader)

        return kill

    def bring_back(self, node):
        node.start()
        eventually(lambda: self.cluster.has(3) and node.is_ready(), 20, "a whole cluster")

    def assert_spent(self, load, units, key):
        """A check without an answer may have taken its unit."""
        self.assertIn(units - len(load.allowed), range(len(load.lost) + 1))
        self.assertEqual(self.remaining(key), 0)

    def load_across(self, midnight, keys):
        """Some checks are in the first day even if the machine is too slow for any more."""
        load = Load(self.nodes, keys, self.clock.now)
        load.run(lambda: load.allowed)
        self.cluster.move_clock_to(midnight - 3 * PATIENCE)
        wait_past(midnight - 0.5 - self.clock.ahead)
        return load.run(lambda: self.clock.now() > midnight).until_denied()

    def note(self, what, limit, load):
        print(f"\n{what}: limit {limit}: {load}", end=" ", flush=True)


class UnderLoad(LoadCase):
    def test_a_quota_is_exact_beside_a_rate_limit(self):
        (key,) = self.keys(rateLimit={"limit": 100, "window": "1s"}, quota=quota(300, "month"))
        load = Load(self.nodes, [key])
        load.run(lambda: any(v["code"] == "quota_exceeded" for v in load.denied[-THREADS:]))
        self.assert_spent(load, 300, key)
        # The leader decides each check of a key with a quota, so its rate limit is exact too.
        rows = [row for event in self.events(key, "KeysUsed") for row in event["data"]["rows"]]
        seconds = collections.Counter(row["last"][:19] for row in rows if row["outcome"] == "valid")
        self.note("rate limit and quota", "100/s and 300", f"{load}; {list(seconds.values())}")
        self.assertEqual(sum(seconds.values()), 300)
        self.assertLessEqual(max(seconds.values()), 100)

    def test_a_rate_limit_is_exceeded_at_most_once_per_node(self):
        for what, keys in (
            ("rate limit of a key", self.keys(rateLimit=rate(UNITS))),
            (
                "rate limit of an account",
                self.keys(2, account=self.account(rateLimit=rate(UNITS)).id),
            ),
        ):
            load = Load(self.nodes, keys).until_denied()
            self.note(what, UNITS, load)
            self.assertGreaterEqual(len(load.allowed), UNITS)
            self.assertLessEqual(len(load.allowed), UNITS * len(self.nodes))

    def test_the_nodes_share_an_accounts_rate_limit(self):
        one, other = self.keys(2, account=self.account(rateLimit=rate(5)).id)
        for _ in range(5):
            self.assertEqual(self.code(self.nodes[0], one.token, durable=True), "valid")
        self.cluster.wait_until_applied()
        for node in self.nodes:
            self.assertEqual(self.code(node, other.token), "rate_limited")

    def test_an_accounts_quota(self):
        account = self.account(quota=quota(UNITS))
        load = Load(self.nodes, self.keys(4, account=account.id)).until_denied()
        self.note("account quota", UNITS, load)
        left = sorted(verdict["account"]["quota"]["remaining"] for verdict in load.allowed)
        self.assertEqual((left, self.remaining(account)), (list(range(UNITS)), 0))

    def test_an_accounts_leased_quota(self):
        account = self.account(quota=quota(LEASED_UNITS, lease=True))
        load = Load(self.nodes, self.keys(4, account=account.id))
        load.run(lambda: len(load.allowed) >= LEASED_UNITS).until_denied()
        self.note("leased account quota", LEASED_UNITS, load)
        self.assertEqual((len(load.allowed), self.remaining(account)), (LEASED_UNITS, 0))
        self.assertTrue(self.events(account, "QuotaLeased"))

    def test_credits_that_arrive_through_all_nodes_during_the_load(self):
        (key,) = self.keys(quota=quota(1000, lease=True))
        load, path = Load(self.nodes, [key]), f"/v1/keys/{key.id}:credit"

        def top_up():
            for invoice in range(5):
                for node in self.nodes:
                    self.expect(
                        node.patient_root().post(path, {"units": 40}, headers=once(f"i{invoice}"))
                    )

        load.until_denied(top_up)
        self.use_up(key, load)
        self.note("leased quota and credits", "1000 + 5 * 40", load)
        self.assertLessEqual(len(load.allowed), 1200)

    def test_credits_are_spent_exactly(self):
        (key,) = self.keys(quota=quota(100))
        for node in self.nodes:
            path = f"/v1/keys/{key.id}:credit"
            self.expect(node.patient_root().post(path, {"units": 200}, headers=once("invoice")))
        load = Load(self.nodes, [key]).until_denied()
        self.note("quota and credits", "100 + 200", load)
        self.assert_spent(load, 300, key)

    def test_a_node_that_joins_without_the_zone_has_the_same_counts(self):
        zone, midnight = self.zones.with_midnight_in(DAY / 4)
        account = self.account(quota=quota(50, "day", zone))
        (key,) = self.keys(account=account.id, quota=quota(10, "day", zone))
        root = self.nodes[0].patient_root()
        self.expect(root.post(f"/v1/keys/{key.id}:credit", {"units": 5}))
        self.expect(root.post(f"/v1/keys/{key.id}:charge", {"cost": 12}))
        edge = Node(self.cluster.arguments)
        edge.environment = self.clock.environment
        self.addCleanup(edge.close)
        edge.join(self.nodes[0], self.cluster.token, "--edge")
        self.cluster.wait_until_applied(edge)
        self.assertEqual(self.code(edge, key.token), "valid")
        self.addCleanup(root.delete, f"/v1/cluster/nodes/{edge.status()['self']}")
        self.cluster.wait_until_applied(edge)
        for one, left in ((key, 2), (account, 37)):
            shown = self.expect(edge.patient_root().get(f"/v1/keys/{one.id}"))["quota"]
            self.assertEqual((shown["remaining"], seconds_of(shown["resetsAt"])), (left, midnight))


class AcrossElections(LoadCase):
    arguments = quick_election("a kill, or a restart before midnight, causes an election")

    def test_a_calendar_quota_across_the_end_of_its_window(self):
        zone, midnight = self.zones.with_midnight_in(HOUR)
        account = self.account(quota=quota(150, "day", zone))
        keys = self.keys(2, account=account.id, quota=quota(100, "day", zone))
        load = self.load_across(midnight, keys)
        self.use_up(account, load)
        self.note("calendar quota", "150 a day", f"{load}; at midnight {load.around(midnight)}")
        days = collections.Counter()
        for key in (account, *keys):
            for event in self.events(key, "KeysUsed"):
                for row in event["data"]["rows"]:
                    if row["outcome"] == "valid":
                        days[key.id, seconds_of(row["windowEnd"])] += row["cost"]
        # A slow machine may not use up the first day.
        first, second = days.pop((account.id, midnight)), days.pop((account.id, midnight + DAY))
        self.assertLessEqual(first, 150)
        self.assertEqual((second, len(load.allowed)), (150, first + second))
        self.assertLessEqual(max(days.values()), 100)
        self.assertEqual(sum(days.values()), first + second)

    def test_a_leased_calendar_quota_across_the_end_of_its_window(self):
        zone, midnight = self.zones.with_midnight_in(HOUR)
        account = self.account(quota=quota(1000, "day", zone, lease=True))
        load = self.load_across(midnight, self.keys(2, account=account.id))
        before, _, after = counts = load.around(midnight)
        self.note("leased calendar quota", "1000 a day", f"{load}; at midnight {counts}")
        self.assertLessEqual(max(before, after), 1000)
        self.assertLessEqual(len(load.allowed), 2 * 1000)

    def test_an_accounts_quota_while_the_leader_is_killed(self):
        account = self.account(quota=quota(UNITS, "month"))
        keys = self.keys(4, account=account.id, quota=quota(1000))
        load = Load(self.nodes, keys)
        load.until_denied(self.kill_leader_when(lambda: len(load.allowed) > UNITS / 5))
        self.note("account quota, leader killed", UNITS, load)
        self.assertLessEqual(len(load.allowed), UNITS)
        self.assertGreaterEqual(len(load.allowed) + len(load.lost), UNITS)
        self.assertEqual(self.remaining(account), 0)
        self.assertEqual(sum(1000 - self.remaining(key) for key in keys), UNITS)

    def test_an_accounts_leased_quota_while_the_leader_is_killed(self):
        account = self.account(quota=quota(LEASED_UNITS, "month", lease=True))
        load = Load(self.nodes, self.keys(4, account=account.id))
        load.until_denied(self.kill_leader_when(lambda: len(load.allowed) > LEASED_UNITS / 4))
        self.use_up(account, load)
        self.note("leased account quota, leader killed", LEASED_UNITS, load)
        self.assertLessEqual(len(load.allowed), LEASED_UNITS)

    def test_charges_repeated_through_all_nodes_count_once_while_the_leader_is_killed(self):
        account = self.account(quota=quota(1000, "month"))
        (key,) = self.keys(account=account.id, quota=quota(100))
        jobs, done = budget(25, 60), []

        def charge(job, clients):
            body, name = {"cost": 5}, once(f"job-{job}")
            answers = (attempt(c, f"/v1/keys/{key.id}:charge", body, name) for c in clients)
            return next(filter(None, answers), None)

        def work(index):
            if index == THREADS:
                return kill()
            clients = [self.nodes[(index + n) % 3].root() for n in range(3)]
            answers = []
            for job in range(jobs):
                answers.append(eventually(lambda job=job: charge(job, clients), 20, "an answer"))
                done.append(job)
            return [(a["quota"]["remaining"], a["account"]["quota"]["remaining"]) for a in answers]

        kill = self.kill_leader_when(lambda: len(done) > jobs)
        seen = in_threads(THREADS + 1, work)[:THREADS]
        left = self.remaining(key), self.remaining(account)
        self.note("charges", f"{jobs} jobs of 5", f"{len(done)} answered, {100 - left[0]} taken")
        expected = [(100 - 5 * job, 1000 - 5 * job) for job in range(1, jobs + 1)]
        self.assertEqual(seen, [expected] * THREADS)
        self.assertEqual(left, expected[-1])
        for node in self.cluster.running():
            verdict = self.expect(patient(node).post("/v1/verify", {"token": key.token}))
            self.assertEqual(
                (verdict["exceeded"], verdict["quota"]["remaining"]), ("quota", left[0])
            )

    def test_a_new_leader_refunds_once_and_knows_what_credits_paid(self):
        (key,) = self.keys(quota=quota(10, "year", anchor="03-17"))
        path = f"/v1/keys/{key.id}"

        def send(node, action, body, name):
            call = node.root(), f"{path}:{action}", body, once(name)
            return eventually(lambda: attempt(*call), 20, "an answer")

        send(self.nodes[0], "credit", {"units": 20}, "order")
        send(self.nodes[1], "charge", {"cost": 25}, "job")
        send(self.nodes[2], "refund", {"cost": 4}, "first")
        self.kill_leader_when(lambda: True)()
        for node in self.cluster.running():
            self.assertEqual(send(node, "refund", {"cost": 4}, "first")["quota"]["credits"], 9)
            self.assertEqual(send(node, "refund", {"cost": 99}, "rest")["refunded"], 21)
        self.assertEqual(self.remaining(key), 30)

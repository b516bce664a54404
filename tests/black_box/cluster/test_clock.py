"""A clock that is set back revives nothing, and one that goes on fills the next buckets. In a
cluster a clock that is off decides nothing."""

import re
import signal
import time
import unittest

from harness.budget import budget
from harness.cases import LedgerCase, MovedClockCase, rfc3339, seconds_of
from harness.certificates import Certificates
from harness.cluster import Cluster, Node, quick_election
from harness.cluster_cases import ClusterCase
from harness.moved_clock import HOUR, MovedClock, clock_off_by
from harness.program import eventually, run_program

WAY_BACK = re.compile(r"keyledger backup .* && keyledger restore .* --until [0-9T:.Z-]+")


class ClockSetBack(MovedClockCase):
    def test_what_has_ended_stays_ended_when_the_clock_goes_back_an_hour(self):
        home, ends = self.workspace(), self.clock.now() + 600
        expired = self.key(home, expiresAt=rfc3339(ends))
        spent = self.key(home, quota={"limit": 1, "window": "1h"})
        rotated = self.key(home)
        older = self.act(rotated.id, "rotate", {"grace": "10m"})["key"]["secrets"][0]
        self.assertIsNotNone(older["validUntil"])
        self.assertEqual(self.code(spent.token), "valid")
        self.clock.move_past(max(ends, seconds_of(older["validUntil"])))
        tokens = (expired.token, spent.token, rotated.token)
        wanted = ["expired", "quota_exceeded", "revoked"]
        self.assertEqual([self.code(token) for token in tokens], wanted)
        self.server.stop()
        self.clock.move(-HOUR)
        self.server.start()
        self.connect()
        self.assertEqual([self.code(token) for token in tokens], wanted)
        new = self.key(home)
        times = [e["time"] for e in self.expect(self.root.get("/v1/events?limit=1000"))["items"]]
        self.assertEqual(times, sorted(times))
        self.assertEqual(self.code(new.token), "valid")


class TimeGoesOn(MovedClockCase):
    """Each test has a server of its own."""

    def setUp(self):
        type(self).setUpClass()

    def test_a_key_that_expired_on_an_idle_server_stays_expired(self):
        home, ends = self.workspace(), self.clock.now() + 3
        key = self.key(home, expiresAt=rfc3339(ends))
        eventually(lambda: self.clock.now() > ends + 0.1, 10, "the key's expiry")
        self.clock.move(-HOUR)
        eventually(lambda: "clock_behind_ledger" in self.server.log_tail(), 10, "a clock behind")
        self.assertEqual(self.code(key.token), "expired")

    def test_a_rate_limit_refills_while_the_clock_is_behind_also_after_a_restart(self):
        key = self.key(self.workspace(), rateLimit={"limit": 1, "window": "1s"})
        self.clock.move(-HOUR)
        for _ in range(2):
            eventually(lambda: self.code(key.token) == "rate_limited", 10, "a limit that is reached")
            eventually(lambda: self.code(key.token) == "valid", 10, "a limit that has refilled")
            self.restart()

    def test_the_clock_catches_up_with_the_ledger(self):
        home = self.workspace()
        self.clock.move(-2)
        times = []

        def has_caught_up():
            times.append(seconds_of(self.key(home).document["createdAt"]))
            return times[-1] <= self.clock.now()

        eventually(has_caught_up, 15, "an event at the time of the clock")
        self.assertEqual(times, sorted(times))
        self.assertGreater(len(set(times)), 2)


class ClockSetBackWhileRunning(MovedClockCase):
    @classmethod
    def prepare_server(cls):
        super().prepare_server()
        cls.server.environment |= {"TEST_HOST_PROLONGS_WAITS": "1"}

    def test_periodic_work_goes_on(self):
        """It would pause for the hour if a thread's timeout were a time of day."""

        def signed_events():
            return int((self.server.data / "checkpoint").read_text().splitlines()[1])

        for _ in range(2):  # The thread may be between two waits at the first step.
            self.clock.move(-HOUR)
            self.workspace()
            newest = self.root.get("/v1/me").seq
            eventually(lambda seq=newest: signed_events() > seq, 10, "a new checkpoint")


class ClockSetForward(MovedClockCase):
    def test_uses_are_told_in_pages_of_buckets_and_summed_over_all_pages(self):
        key = self.key(self.workspace())
        for by, uses in ((0, 1), (HOUR, 2), (HOUR, 4)):
            self.restart()
            self.clock.move(by)
            for _ in range(uses):
                self.assertEqual(self.code(key.token), "valid")
        self.server.stop()
        self.clock.move(-2 * HOUR)
        self.server.start()
        self.connect()
        query = f"/v1/keys/{key.id}/usage?until=%2B3h&limit=1"
        totals, cursor = [], ""
        while cursor is not None:
            page = self.expect(self.root.get(query + (f"&cursor={cursor}" if cursor else "")))
            totals += [item["total"] for item in page["items"]]
            self.assertEqual((len(page["items"]), page["total"]), (1, 7))
            cursor = page["nextCursor"]
        self.assertEqual(totals, [1, 2, 4])
        whole = self.expect(self.root.get(f"/v1/keys/{key.id}/usage?until=%2B3h"))
        self.assertEqual((len(whole["items"]), whole["nextCursor"]), (3, None))
        for wrong in ("limit=0", "limit=10001", "cursor=x"):
            self.problem(self.root.get(f"/v1/keys/{key.id}/usage?{wrong}"), 400, "invalid_request")


class ClockThatRanAhead(LedgerCase):
    def move_clock(self, hours):
        self.server.stop()
        self.server.start(clock_off_by(hours * HOUR))
        self.connect()

    def test_log_and_doctor_name_the_way_back_and_it_leads_there(self):
        home = self.workspace()
        kept = self.key(home)
        self.move_clock(1)
        late = self.key(home)
        self.move_clock(0)
        url = f"http://{self.server.host}:{self.server.port}"
        self.assertRegex(run_program("doctor", "--url", url).stdout, WAY_BACK)
        said = eventually(lambda: WAY_BACK.search(self.server.log_tail()), 10, "the way back")
        self.server.stop()
        copy, new = (self.server.directory / name for name in ("copy", "new"))
        for command in said.group(0).split(" && "):
            places = {"DIR": self.server.data, "COPY": copy, "NEW": new}
            words = [places.get(word, word) for word in command.split()[1:]]
            done = run_program(*words)
            self.assertEqual(done.returncode, 0, done)
        self.server.data = new
        self.server.start()
        self.connect()
        self.assertEqual([self.code(key.token) for key in (kept, late)], ["valid", "unknown"])
        before = rfc3339(time.time())
        created = self.key(home).document["createdAt"]
        self.assertTrue(before <= created <= rfc3339(time.time()), created)


class OneWrongClock(ClusterCase):
    def test_a_node_an_hour_ahead_answers_no_check_and_decides_nothing(self):
        leader = self.cluster.wait_for_leader()
        workspace = self.workspace(leader)
        key = self.key(leader, workspace, expiresAt=rfc3339(time.time() + HOUR / 2))
        wrong, right = self.cluster.followers()
        wrong.stop()
        wrong.start(clock_off_by(HOUR))
        eventually(lambda: "lease_refused" in wrong.log_tail(), 10, "a lease that is refused")
        self.assertFalse(wrong.is_ready())
        self.assertEqual(wrong.client().post("/v1/verify", {"token": key.token}).status, 503)
        eventually(lambda: "own_clock_skew_detected" in wrong.log_tail(), 10, "a node that knows it")
        refused = leader.root().post("/v1/cluster:transfer", {"to": wrong.status()["self"]})
        self.assertEqual((refused.status, refused.json["code"]), (409, "conflict"), refused)
        self.assertIs(self.cluster.leader(), leader)
        self.key(leader, workspace)
        self.cluster.wait_until_applied(leader, right)
        for node in (leader, right):
            self.assertEqual(self.code(node, key.token), "valid")

    def test_a_node_an_hour_behind_is_told_to_set_its_clock_and_nothing_else(self):
        wrong = self.cluster.followers()[0]
        wrong.stop()
        since = wrong.log_size()
        wrong.start(clock_off_by(-HOUR))
        eventually(lambda: "own_clock_skew_detected" in wrong.log_tail(since), 10, "a node that knows it")
        authority = Certificates(wrong.directory, "cluster")
        certificate, key = authority.signed("node")
        where = {"KEYLEDGER_URL": f"http://{wrong.address}", "KEYLEDGER_TOKEN": self.cluster.token}
        said = run_program("doctor", "--peer-cert", certificate, "--peer-key", key, "--peer-ca",
                           authority.authority, environment=where | clock_off_by(-HOUR)).stdout
        self.assertIn("its clock is wrong", said)
        self.assertIn("chronyc makestep", said)
        self.assertRegex(said, r"fail +peer_cert +is not valid before .* clock is wrong: correct it first")
        for misleading in ("keyledger restore", "renew", "remove it", "has signed it"):
            self.assertNotIn(misleading, said)
        for misleading in ("clock_behind_ledger", "clock_caught_up"):
            self.assertNotIn(misleading, wrong.log_tail(since))
        wrong.stop()
        wrong.start()
        eventually(lambda: self.cluster.has(3), 20, "a whole cluster")


class ClocksThatAreSet(unittest.TestCase):
    """Clocks of running nodes are set; then the node that leads is killed."""

    def setUp(self):
        self.cluster = SettableCluster(arguments=quick_election("the tests are about who wins an election"))
        self.addCleanup(self.cluster.close)
        self.home = ClusterCase.workspace(self, self.cluster.wait_for_leader())

    expect, format = ClusterCase.expect, ClusterCase.format

    def make_key(self, node):
        """When the key was created, as the ledger says; asked for until some node leads."""
        body = {"name": "k", "environment": "live", "scopes": []}
        path = f"/v1/workspaces/{self.home}/keys"
        made = eventually(lambda: made_by(node.root().post(path, body)), 20, "a key")
        return seconds_of(made["key"]["createdAt"])

    def assert_right(self, node):
        before = time.time()
        created = self.make_key(node)
        self.assertTrue(before - 1 < created < time.time() + 1, (before, created))

    def test_a_clock_that_is_off_never_leads_when_the_leader_is_killed(self):
        for off in (HOUR, -HOUR) * budget(1, 3):
            leader = self.cluster.wait_for_leader()
            wrong, right = self.cluster.followers()
            since = wrong.log_size()
            wrong.set_clock(off)
            eventually(lambda: "own_clock_skew_detected" in wrong.log_tail(since), 10, "a clock that is off")
            leader.kill()
            self.assert_right(right)
            # Two are left, of which one is off: they go on.
            for _ in range(5):
                self.assert_right(right)
            self.assertIs(self.cluster.leader(), right)
            self.assertFalse(wrong.is_ready())
            checks = wrong.client()
            eventually(lambda: checks.get("/readyz?verbose").json.get("reason") == "clock_off", 5,
                       "the reason")
            since = wrong.log_size()
            wrong.set_clock(0)
            eventually(lambda: "own_clock_skew_resolved" in wrong.log_tail(since), 10, "a right clock")
            leader.start()
            eventually(lambda: self.cluster.has(3), 20, "a whole cluster")
            body = {"to": wrong.status()["self"]}
            transfer = "/v1/cluster:transfer"
            eventually(lambda: right.root().post(transfer, body).status == 200, 10, "its turn")
            self.assertIs(self.cluster.wait_for_leader(), wrong)
            self.assert_right(right)

    def test_a_clock_that_jumps_ahead_ends_no_key(self):
        leader = self.cluster.wait_for_leader()
        body = {"name": "k", "environment": "live", "scopes": [],
                "expiresAt": rfc3339(time.time() + HOUR / 2)}
        path = f"/v1/workspaces/{self.home}/keys"
        token = self.expect(leader.patient_root().post(path, body), 201)["token"]
        for wrong in (*self.cluster.followers(), leader):
            checks = wrong.client()
            self.cluster.wait_until_applied()
            since = wrong.log_size()
            wrong.set_clock(HOUR)
            codes = set()
            while "own_clock_skew_detected" not in wrong.log_tail(since) or wrong.is_ready():
                answer = checks.post("/v1/verify", {"token": token})
                codes.add(answer.json["code"])
            self.assertIn("valid", codes)
            self.assertNotIn("expired", codes)
            since = wrong.log_size()
            wrong.set_clock(0)
            eventually(lambda: "own_clock_skew_resolved" in wrong.log_tail(since), 10, "a right clock")

    def test_what_a_node_whose_clock_is_off_has_alone_comes_to_the_next_leader(self):
        leader = self.cluster.wait_for_leader()
        wrong, right = self.cluster.followers()
        right.child.pause()
        for _ in range(3):
            self.assert_right(leader)
        wrong.set_clock(HOUR)
        eventually(lambda: "own_clock_skew_detected" in wrong.log_tail(), 10, "a clock that is off")
        last = leader.client().get("/livez").seq
        leader.kill()
        right.child.signal(signal.SIGCONT)
        self.assert_right(right)
        self.assertIs(self.cluster.wait_for_leader(), right)
        self.assertGreater(right.client().get("/livez").seq, last)

    def test_a_leader_whose_clock_is_set_hands_over_and_decides_nothing_by_it(self):
        for off in (HOUR, -HOUR):
            leader = self.cluster.wait_for_leader()
            right = self.cluster.followers()[0]
            leader.set_clock(off)

            def has_handed_over():
                self.assert_right(right)
                return self.cluster.leader() not in (leader, None)

            eventually(has_handed_over, 2, "another leader")
            self.assert_right(right)
            leader.set_clock(0)
            eventually(leader.is_ready, 10, "a node that answers again")

    def test_of_two_clocks_that_differ_and_that_no_third_decides_the_one_behind_leads(self):
        for node in self.cluster.nodes:
            node.stop()
        ahead, behind, _ = self.cluster.nodes
        ahead.set_clock(HOUR)
        ahead.start()
        behind.start()
        self.assert_right(behind)
        self.assertIs(self.cluster.wait_for_leader(), behind)


def made_by(answer):
    return answer.json if answer.status == 201 else None


class SettableNode(Node):
    """A node whose wall clock is set while it runs."""

    def __init__(self, arguments=()):
        super().__init__(arguments)
        self.clock = MovedClock(self.directory)
        self.environment = self.clock.environment

    def set_clock(self, ahead):
        self.clock.move(ahead - self.clock.ahead)


class SettableCluster(Cluster):
    def make_node(self):
        return SettableNode(self.arguments)

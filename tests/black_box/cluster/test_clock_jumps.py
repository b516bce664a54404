"""Servers recover from a jump of their clocks, and doctor names the clocks that jumped."""

import time
import unittest

from harness.cases import LedgerCase, rfc3339, seconds_of
from harness.cluster import Cluster, Node
from harness.moved_clock import DAY, HOUR, QUIET_MOMENT, MovedClock, clock_off_by
from harness.program import eventually, run_program


class JumpThatTheSettingHolds(LedgerCase):
    config = 'clock_jumps = "hold"\n'
    jump = 40 * DAY

    @classmethod
    def prepare_server(cls):
        cls.clock = MovedClock(cls.server.directory, QUIET_MOMENT)
        cls.server.environment = cls.clock.environment

    def move(self, seconds, logged):
        since = self.server.log_size()
        self.clock.move(seconds)
        eventually(lambda: logged in self.server.log_tail(since), 10, logged)

    def test_keys_and_quotas_work_once_the_clock_is_right_again(self):
        home = self.workspace()
        expiring = self.key(home, expiresAt=rfc3339(self.clock.now() + DAY))
        monthly = self.key(home, quota={"limit": 2, "window": "month"})
        brief = self.key(home, quota={"limit": 1, "window": "1m"})
        rotated = self.key(home)
        self.assertEqual(self.code(monthly.token), "valid")

        self.move(self.jump, "clock_jump_held")
        self.assertEqual(self.code(expiring.token), "expired")
        self.crash()
        self.assertEqual(self.code(expiring.token), "expired")
        self.assertEqual([self.code(key.token) for key in (monthly, brief)], ["valid", "valid"])
        self.act(rotated.id, "rotate", {"grace": "0s"})
        late = self.key(home)
        self.assertEqual(self.root.post("/v1/backups:confirm").status, 204)
        doctor = run_program("doctor", "--url", f"http://{self.server.host}:{self.server.port}")
        self.assertRegex(doctor.stdout, "fail +clock, ledger +the server's clock jumped")

        self.move(-self.jump, "clock_jump_ended")
        self.assertEqual(
            [self.code(key.token) for key in (expiring, late, monthly, rotated)],
            ["valid", "valid", "quota_exceeded", "revoked"],
        )
        self.assertLessEqual(seconds_of(self.key(home).document["createdAt"]), self.clock.now())
        backed_up = eventually(lambda: self.root.get("/v1/cluster").json["newestBackupAt"])
        self.assertLess(seconds_of(backed_up), self.clock.now() + HOUR)
        self.clock.move(59)
        eventually(lambda: self.code(brief.token) == "valid", 10, "a quota that has refilled")

    def test_a_portal_link_ends_with_the_key_that_opened_it(self):
        home = self.workspace()
        admin = self.admin(["*"], expiresAt=rfc3339(self.clock.now() + DAY))
        path = f"/v1/workspaces/{home}"
        links = [
            opener.post(f"{path}/portal-sessions", {"owner": "ada"}).json["url"]
            for opener in (self.root, self.server.client(admin.token))
        ]
        customers = [self.server.client(link.partition("#")[2].split("=")[-1]) for link in links]

        def statuses():
            return [customer.get(f"/portal/{home}{path}/keys").status for customer in customers]

        self.move(self.jump, "clock_jump_held")
        self.assertEqual(statuses(), [200, 401])
        self.move(-self.jump, "clock_jump_ended")
        self.assertEqual(statuses(), [200, 200])

    def test_the_operator_can_confirm_a_jump(self):
        self.move(self.jump, "clock_jump_held")
        before = self.clock.now()
        self.server.stop()
        self.server.start(self.clock.environment | {"KEYLEDGER_CLOCK_JUMPS": "follow"})
        self.restart()
        self.assertGreater(seconds_of(self.key(self.workspace()).document["createdAt"]), before)


class JumpThatTheDefaultHolds(JumpThatTheSettingHolds):
    config = None
    jump = 400 * DAY

    def test_a_quota_refills_after_a_pause_of_a_day(self):
        key = self.key(self.workspace(), quota={"limit": 1, "window": "day"})
        self.assertEqual([self.code(key.token), self.code(key.token)], ["valid", "quota_exceeded"])
        self.clock.move(DAY)
        eventually(lambda: self.code(key.token) == "valid", 10, "a quota that has refilled")


class ClusterWithClocks(Cluster):
    def make_node(self):
        node = Node(self.arguments)
        node.clock = MovedClock(node.directory)
        node.environment = node.clock.environment
        return node


class AllClocksJump(unittest.TestCase):
    def test_the_ledgers_time_does_not_follow(self):
        cluster = ClusterWithClocks()
        self.addCleanup(cluster.close)
        for seconds, logged in ((365 * DAY, "clock_jump_held"), (-365 * DAY, "clock_jump_ended")):
            for node in cluster.nodes:
                node.clock.move(seconds)
            for node in cluster.nodes:
                eventually(lambda n=node, text=logged: text in n.log_tail(0), 30, logged)
            body = {"name": logged, "environment": "admin", "scopes": ["keys:read"]}
            made = cluster.nodes[0].patient_root().post("/v1/workspaces/system/keys", body)
            self.assertEqual(made.status, 201)
            self.assertLess(seconds_of(made.json["key"]["createdAt"]), time.time() + HOUR)


class TwoWrongClocks(unittest.TestCase):
    def setUp(self):
        self.cluster = ClusterWithClocks()
        self.addCleanup(self.cluster.close)
        self.right, *self.wrong = self.cluster.nodes

    def assert_majority_is_blamed(self, asked, evidence, own_clock=0):
        where = {"KEYLEDGER_URL": f"http://{asked.address}", "KEYLEDGER_TOKEN": self.cluster.token}

        def report():
            said = run_program("doctor", environment=where | clock_off_by(own_clock)).stdout
            advice = said.partition(evidence)[2].partition("makestep` on ")[2].partition("\n")[0]
            named = [node for node in self.cluster.nodes if node.address in advice]
            return said if named == self.wrong else None

        said = eventually(report, 30, "advice to correct the two wrong clocks")
        self.assertNotIn("the clock of node", said)
        self.assertNotIn("correct it there", said)

    def test_doctor_names_the_clocks_that_jumped_wherever_it_runs(self):
        for node in self.wrong:
            node.clock.move(HOUR)
        self.assert_majority_is_blamed(self.right, "most voters jumped")
        self.assert_majority_is_blamed(self.wrong[0], "most voters jumped", HOUR)

    def test_doctor_goes_by_its_own_clock_if_no_node_saw_the_jump(self):
        for node in self.cluster.nodes:
            node.kill()
        for node in self.wrong:
            node.clock.move(HOUR)
        for node in self.cluster.nodes:
            node.start()
        for asked in (self.right, self.wrong[0]):
            self.assert_majority_is_blamed(asked, "ahead of this machine's, and outvote")

"""A quota's overage needs ledger format 7, to which a ledger of format 6 moves only then."""

import time

from harness.client import Answer, Client
from harness.cluster_cases import ClusterCase
from harness.program import eventually

from limits.limit_cases import LimitCase, quota

MOVED = "X-Ledger-Format-Moved"
PLAIN, WITH_OVERAGE = quota(5, "month"), quota(5, "month", overage=2)


def add_plan(root: Client, home: str, slug: str, terms: object = WITH_OVERAGE) -> Answer:
    return root.post(f"/v1/workspaces/{home}/plans", {"slug": slug, "quota": terms})


class FormatCase(LimitCase):
    format = 6

    def ledger_format(self) -> int:
        self.restart()  # the status may lag behind the ledger
        return self.expect(self.root.get("/v1/cluster"))["format"]

    def put_customer(self, terms: object) -> Answer:
        return self.root.put(f"/v1/workspaces/{self.home}/customers/ada", {"quota": terms})


class HeldBack(FormatCase):
    config = "format_max = 6\n"

    def test_overage_is_refused_and_the_rest_works(self) -> None:
        self.conflict(add_plan(self.root, self.home, "pro"), "upgrade_unfinished")
        self.conflict(self.put_customer(WITH_OVERAGE), "upgrade_unfinished")
        self.expect(add_plan(self.root, self.home, "pro", PLAIN), 201)
        self.expect(self.put_customer(PLAIN), 201)
        self.assertEqual(self.ledger_format(), 6)


class FirstUse(FormatCase):
    def test_only_a_request_that_succeeds_moves_the_ledger(self) -> None:
        self.expect(add_plan(self.root, self.home, "pro", PLAIN), 201)
        self.problem(add_plan(self.root, self.home, "pro"), 409)
        self.problem(self.put_customer(WITH_OVERAGE | {"timeZone": "Mars/Olympus"}), 400)
        self.assertEqual(self.ledger_format(), 6)
        answer = self.put_customer(WITH_OVERAGE)
        self.assertEqual((answer.status, answer.header(MOVED)), (201, "7"))
        self.rebuild()
        self.assertEqual(self.ledger_format(), 7)


class HeldByAFollower(ClusterCase):
    voters, edges, format = 1, 1, 6

    def test_overage_waits_for_every_node(self) -> None:
        leader, node = self.cluster.nodes
        root, home, usual = leader.root(), self.workspace(leader), node.arguments

        def start_reading(number: int) -> None:
            node.arguments = [*usual, "--format-max", str(number)]
            node.restart()

            def least() -> int:
                return min(one["format"] or 0 for one in root.get("/v1/cluster").json["nodes"])

            eventually(lambda: least() == number and node.is_ready(), 20, "the node's start")

        start_reading(6)
        refusal = self.expect(add_plan(root, home, "pro"), 409)
        self.assertEqual(refusal["rule"], "upgrade_unfinished")
        start_reading(7)
        self.assertEqual(add_plan(root, home, "pro").header(MOVED), "7")
        self.cluster.wait_until_applied()
        plan = self.expect(node.root().get(f"/v1/workspaces/{home}/plans/pro"))
        self.assertEqual(plan["quota"]["overage"], 2)


class HeldByANewMember(ClusterCase):
    voters, format = 1, 6

    def test_overage_waits_for_a_member_that_has_not_started(self) -> None:
        (leader,) = self.cluster.nodes
        root, home, absent = leader.root(), self.workspace(leader), self.cluster.make_node()
        self.addCleanup(absent.close)
        member = {"id": "7", "peer": absent.peer, "api": f"http://{absent.address}", "edge": True}
        self.expect(root.post("/v1/cluster/nodes", member), 201)
        begun = time.monotonic()
        self.assertEqual(add_plan(root, home, "pro").json["rule"], "upgrade_unfinished")
        self.assertGreater(time.monotonic() - begun, 1)  # load can only make this longer
        self.assertLess(root.delete("/v1/cluster/nodes/7").status, 300)
        self.expect(add_plan(root, home, "pro"), 201)

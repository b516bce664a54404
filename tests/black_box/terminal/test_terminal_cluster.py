"""`keyledger cluster`, asking a stand-in: what it sends, what it shows, and what it waits for."""

import json

from harness.program import free_port
from harness.stand_in import StandInCase
from harness.terminal import CONFLICT, ERROR, NOT_FOUND, SUCCESS, USAGE, on_terminal


def node(number, role="follower", edge=False, live=True, lag=0):
    return {"id": str(number), "role": role, "edge": edge, "api": f"http://192.0.2.{number}:8470",
            "peer": f"192.0.2.{number}:8471", "format": 2, "appliedSeq": 40, "lagMs": lag,
            "live": live}


def cluster(*nodes, leader="1"):
    return 200, {}, {"clusterId": "c1", "term": 7, "format": 1, "leader": leader, "self": "2",
                     "nodes": [node(1, "leader" if leader == "1" else "follower"), *nodes]}


def without(number, answer):
    status, headers, document = answer
    left = [node for node in document["nodes"] if node["id"] != str(number)]
    return status, headers, {**document, "nodes": left}


CONFLICTING = 409, {}, {"status": 409, "code": "conflict", "detail": "Nobody could decide."}


class Cluster(StandInCase):
    def asked(self, server):
        return [(method, path, json.loads(body) if body else None)
                for method, path, _, body in server.asked]

    def test_status_is_the_document_or_a_table(self):
        answer = cluster(node(2), node(3, "learner", edge=True, live=False))
        self.serve(answer)
        self.assertEqual(json.loads(self.cli("cluster", "status").stdout), answer[2])
        table = self.cli("cluster", "status", "-o", "table").stdout
        self.assertTrue(table.startswith("cluster c1, term 7, leader: node 1, ledger format 1; "
                                         "node 2 answered\n"))
        self.assertRegex(table, r"(?m)^2 +follower +yes +40 +0 ms +2 +http://192.0.2.2:8470 ")
        self.assertRegex(table, r"(?m)^3 +edge +no +- +- ")
        self.assertIn("/v1/cluster", self.cli("cluster", "status", "--curl").stdout)

    def test_watch_goes_on_through_an_election(self):
        server = self.serve(cluster(), (503, {}, {"code": "stale", "detail": "Not now."}),
                            cluster(leader="2"), (403, {}, {"detail": "No more."}))
        said = self.cli("cluster", "status", "--watch", "-o", "ndjson", status=4)
        lines = [json.loads(line) for line in said.stdout.splitlines()]
        self.assertEqual([line["leader"] for line in lines], ["1", "2"])
        self.assertEqual(len(server.asked), 4)

    def test_add_sends_what_it_is_given(self):
        server = self.serve((201, {}, cluster(node(2))[2]))
        self.cli("cluster", "add", "--id", "2", "--peer", "a:1", "--api", "http://a:2", "--edge",
                 "--reason", "room")
        self.assertEqual(self.asked(server), [("POST", "/v1/cluster/nodes", {
            "id": "2", "peer": "a:1", "api": "http://a:2", "edge": True, "reason": "room"})])
        self.assertIn("--peer is missing", self.cli("cluster", "add", "--id", "2", status=USAGE).stderr)

    def test_remove_asks_first_and_names_the_node(self):
        server = self.serve(cluster(node(2)))
        said = self.cli("cluster", "remove", "2", status=USAGE)
        self.assertIn("use --yes to remove without asking", said.stderr)
        status, shown = on_terminal(["cluster", "remove", "2"], self.environment, [("[y/N]", "n\n")])
        self.assertEqual(status, ERROR)
        self.assertIn("Remove node 2 (http://192.0.2.2:8470)?", shown)
        self.assertIn("nothing was removed", shown)
        self.assertEqual({method for method, *_ in server.asked}, {"GET"})
        self.cli("cluster", "remove", "9", "--yes", status=NOT_FOUND)
        # What was done may show a moment later.
        server = self.serve(cluster(node(2)), cluster(node(2)), (503, {}, {"detail": "Not now."}),
                            cluster())
        shown = json.loads(self.cli("cluster", "remove", "2", "--yes", "--reason", "old").stdout)
        self.assertEqual([node["id"] for node in shown["nodes"]], ["1"])
        self.assertEqual(self.asked(server)[1:], [
            ("DELETE", "/v1/cluster/nodes/2", {"reason": "old"}),
            ("GET", "/v1/cluster", None), ("GET", "/v1/cluster", None)])
        curl = self.cli("cluster", "remove", "2", "--curl").stdout
        self.assertIn("-X DELETE", curl)

    def test_who_leads_hands_over_before_it_is_removed(self):
        handed = cluster(node(2), leader="2")
        server = self.serve(cluster(node(2)), handed, without(1, handed))
        self.cli("cluster", "remove", "1", "--yes")
        self.assertEqual(self.asked(server)[1:], [("POST", "/v1/cluster:transfer", {}),
                                                  ("DELETE", "/v1/cluster/nodes/1", None)])
        server = self.serve(cluster(), CONFLICTING)
        self.cli("cluster", "remove", "1", "--yes", status=CONFLICT)
        self.assertEqual([method for method, *_ in server.asked], ["GET", "DELETE"])

    def test_replace_waits_for_the_new_node_and_says_so(self):
        server = self.serve(
            cluster(node(2)), cluster(node(2), node(3, "learner", lag=9000)),
            (503, {}, {"detail": "Not now."}), cluster(node(2), node(3, "learner")),
            cluster(node(2), node(3)), cluster(node(3)))
        said = self.cli("cluster", "replace", "2", "3", "--yes").stderr
        self.assertEqual([line.split("waiting until ")[1] for line in said.splitlines()], [
            "node 3 is a member of the cluster", "node 3 has caught up",
            f"{self.environment['KEYLEDGER_URL']} is ready (it returns status 503: Not "
            "now.); to use another node, set --url or KEYLEDGER_URL", "node 3 is a voter"])
        self.assertEqual(self.asked(server)[-1], ("DELETE", "/v1/cluster/nodes/2", None))

    def test_replace_says_whom_it_waits_for_and_why(self):
        url = f"http://127.0.0.1:{free_port()}"
        status, shown = on_terminal(["cluster", "replace", "2", "3", "--yes"],
                                    {"KEYLEDGER_URL": url}, [("KEYLEDGER_URL", "\x03")])
        self.assertEqual(status, ERROR)
        self.assertIn(f"waiting until {url} is ready (can't reach {url}: Connection refused)",
                      shown.replace("\n", ""))
        self.assertIn("nothing was changed", shown)

    def test_replace_gives_up_what_can_not_come(self):
        self.serve(cluster(node(2), node(3, "learner", edge=True)))
        said = self.cli("cluster", "replace", "2", "3", "--yes", status=CONFLICT)
        self.assertIn("node 3 is an edge, but node 2 is a voter", said.stderr)
        self.cli("cluster", "replace", "8", "3", "--yes", status=NOT_FOUND)
        self.cli("cluster", "replace", "2", "2", "--yes", status=USAGE)
        self.assertIn("NEW is missing", self.cli("cluster", "replace", "2", status=USAGE).stderr)

    def test_transfer_names_who_is_to_lead_or_leaves_it_open(self):
        server = self.serve(cluster(node(2)))
        self.cli("cluster", "transfer", "2")
        self.cli("cluster", "transfer")
        self.assertEqual([body for *_, body in self.asked(server)], [{"to": "2"}, {}])
        self.serve(cluster(node(2, live=False)), cluster(node(2), leader="2"))
        shown = json.loads(self.cli("cluster", "transfer", "2").stdout)
        self.assertEqual([shown["leader"], shown["nodes"][1]["live"]], ["2", True])

    def test_watch_ends_with_ctrl_c_as_a_success(self):
        self.serve(cluster(node(2)))
        status, shown = on_terminal(["cluster", "status", "--watch"], self.environment,
                                    [("leader: node 1", "\x03")])
        self.assertEqual(status, SUCCESS)
        self.assertIn("\x1b[H\x1b[J", shown)

"""An erasure is unfinished while a light edge may hold its data, also one that has gone."""

import contextlib
import re

from harness.light_edge import short_leases
from harness.program import eventually, run_program
from retention.erased_data import PATH, finished

from edges.reports import OFTEN, ReportCase, spooled

ADDRESS = "192.0.2.7"


class GoneEdges(ReportCase):
    election = short_leases("an erasure waits out the leases of absent edges")
    arguments = ("--edges-forget-after", "3s")

    def erase(self):
        body = {"owner": self.slug, "keys": "revoke"}
        return self.root.post(PATH, body).json["seq"]

    def wait_for_metric(self, count):
        line = rb"(?m)^keyledger_erasures_outstanding %d$" % count
        eventually(lambda: re.search(line, self.root.get("/metrics").body), 30, f"{count} nodes")

    def wait_until_finished(self, seq):
        finished(self.root, seq)
        self.wait_for_metric(0)

    def awaited_edge(self, seq):
        """Returns the ID of the one absent edge that keeps the erasure unfinished."""
        eventually(lambda: self.root.get(f"{PATH}/{seq}").json["nodes"][0]["finished"], 30)
        erasure = self.expect(self.root.get(PATH))["items"][-1]
        self.assertFalse(erasure["finished"])
        self.assertEqual(erasure["absentEdges"], erasure["nodes"][1:])
        (edge,) = erasure["absentEdges"]
        self.wait_for_metric(1)
        return edge["id"]

    def wait_until_dropped(self, group):
        eventually(lambda: not self.run_of(group), 30, "the end of the run")

    def test_addresses_on_a_stopped_edge_count_until_it_has_delivered_them(self):
        key, link = self.key(self.slug, owner=self.slug), self.link()
        edge = self.edge(self.shop, *OFTEN, "--usage-detail", "each", upstreams=link)
        link.cut()
        with contextlib.closing(edge.client()) as client:
            self.verify(key.token, client, ip=ADDRESS)
        (report,) = eventually(lambda: spooled(edge))
        edge.kill()
        seq = self.erase()
        self.wait_until_dropped(self.shop)
        self.awaited_edge(seq)
        self.assertIn(ADDRESS.encode(), report.read_bytes())
        link.mend()
        edge.start()
        self.wait_until_finished(seq)
        self.assertEqual(spooled(edge), [])
        edge.stop()

    def test_a_dropped_edge_counts_until_it_has_loaded_its_keys_again(self):
        key, link = self.key(self.slug, owner=self.slug), self.link()
        group = self.group(self.slug, disclose=["owner"])
        edge = self.edge(group, upstreams=link)
        self.edge(self.shop).kill()  # it has had nothing personal
        link.cut()
        self.wait_until_dropped(group)
        seq = self.erase()
        self.restart()
        self.awaited_edge(seq)
        self.assertEqual(self.verify(key.token, edge.client())["owner"], self.slug)
        link.mend()
        self.wait_until_finished(seq)
        edge.stop()

    def test_a_dropped_edge_counts_only_for_keys_from_before_its_end(self):
        older = self.key(self.slug)
        group = self.group(self.slug, disclose=["owner"])
        self.edge(group, "--usage-detail", "each").kill()
        self.wait_until_dropped(group)
        self.key(self.slug, owner=self.slug)
        self.wait_until_finished(self.erase())

        self.expect(self.root.patch(f"/v1/keys/{older.id}", {"owner": self.slug}))
        seq = self.erase()
        edge = self.awaited_edge(seq)
        self.key(self.slug, owner=self.slug)
        finished(self.root, self.erase())
        self.restart()
        self.wait_for_metric(1)
        self.expect(self.root.delete(f"/v1/edges/{edge}"), 204)
        self.wait_until_finished(seq)

    def test_an_edge_of_a_removed_group_counts_until_an_operator_forgets_it(self):
        self.key(self.slug, owner=self.slug)
        group = self.group(self.slug, disclose=["owner"])
        self.edge(group).kill()
        self.expect(self.root.delete(f"/v1/edge-groups/{group.id}"), 204)
        seq = self.erase()
        edge = self.awaited_edge(seq)
        environment = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        forgotten = run_program("edges", "forget", edge, "--yes", environment=environment)
        self.assertEqual(forgotten.returncode, 0, forgotten)
        self.problem(self.root.delete(f"/v1/edges/{edge}"), 404)
        self.wait_until_finished(seq)
        self.key(self.slug, owner=self.slug)
        self.wait_until_finished(self.erase())

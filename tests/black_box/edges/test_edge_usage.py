"""The ledger counts each check that a light edge answered once, or declares a gap around it."""

import contextlib
import http.client
import shutil
import threading
import time

from harness.cases import away_from_midnight, usage_counts
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.disks import leave_free, small_disk
from harness.light_edge import LightEdge, make_group, short_leases
from harness.program import eventually
from harness.recorded import wait_until_recorded

from edges.reports import OFTEN, RARELY, UNREPORTED, ReportCase, spooled

EACH = ("--usage-detail", "each")


@contextlib.contextmanager
def traffic(edge, token):
    """Checks until the block or the edge ends, and yields when each valid check was sent."""
    moments, is_over = [], threading.Event()

    def check():
        client = edge.client()
        with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(client):
            while not is_over.wait(0.003):
                sent = time.time()
                if client.post("/v1/verify", {"token": token}).json.get("valid"):
                    moments.append(sent)

    thread = threading.Thread(target=check)
    thread.start()
    try:
        yield moments
    finally:
        is_over.set()
        thread.join()


def wait_for_more(moments):
    wanted = len(moments) + 50
    eventually(lambda: len(moments) >= wanted, 20, "more checks")


class UsageCase(ReportCase):
    def check(self, edge, times=1, **fields):
        sent = time.time()
        with contextlib.closing(edge.client()) as client:
            for _ in range(times):
                self.verify(self.customer.token, client, **fields)
        return sent

    def cut_off_edge(self, *flags):
        self.way = self.link()
        edge = self.edge(self.shop, *OFTEN, *flags, upstreams=self.way)
        self.way.cut()
        return edge

    def spool(self, edge, **fields):
        """Makes one check, and waits for its file."""
        before = len(spooled(edge))
        sent = self.check(edge, **fields)
        eventually(lambda: len(spooled(edge)) > before, what="a report on disk")
        return sent

    def assert_counted(self, edge, valid):
        self.used(self.customer.id, {"valid": valid})
        self.assertEqual(spooled(edge), [])


class Reports(UsageCase):
    # Reports have a limit of their own.
    arguments = ("--limits-body-bytes-max", "1KiB")

    def test_a_stop_reports_all_checks_with_their_details(self):
        away_from_midnight()
        edge = self.edge(self.shop, *RARELY)
        self.check(edge, 5, cost=3)
        self.check(edge, 2, scopes=["a:read"])
        self.assertEqual(edge.metric(UNREPORTED), 7)
        edge.stop()
        self.assertCountEqual(
            [(row["outcome"], row["count"], row["cost"]) for row in self.rows()],
            [("valid", 5, 15), ("insufficient_scope", 2, 0)],
        )
        self.assertEqual([(one["number"], one["checks"]) for one in self.headers()], [(1, 7)])
        self.assertEqual((self.gaps(), spooled(edge)), ([], []))

    def test_a_spool_that_is_slow_to_open_causes_no_early_report(self):
        edge = self.edge(self.shop, *RARELY)
        edge.stop()
        spool = edge.data / "reports"
        spool.mkdir(mode=0o700)
        (spool / "0.report").touch()  # The first delivery discards it.
        for number in range(20_000):
            (spool / f"{number}.report.new").touch()
        self.check(edge.start())
        eventually(lambda: not any(spool.iterdir()), 30, "the removal of damaged reports")
        self.check(edge)
        edge.stop()
        self.assertEqual([one["checks"] for one in self.headers()], [2])

    def test_an_idle_edge_writes_nothing(self):
        way = self.link()
        edge = self.edge(self.shop, *OFTEN, upstreams=way)
        eventually(lambda: way.sent.count(b"/v1/edge/lease") >= 3, what="renewed leases")
        edge.stop()
        self.assertNotIn(b"/v1/edge/usage", way.sent)
        self.assertFalse((edge.data / "reports").exists())

    def test_a_large_interval_takes_several_reports_and_requests(self):
        edge = self.edge(self.shop, *RARELY, *EACH)
        for check in range(110):
            self.check(edge, scopes=[f"{check:060}:{scope:060}" for scope in range(90)])
        edge.stop()
        self.assert_delivered_after_a_start(edge, {"insufficient_scope": 110})
        *parts, last = self.headers()
        self.assertEqual([part["from"] == part["until"] for part in parts], [True] * 4)
        self.assertLess(last["from"], last["until"])

    def assert_delivered_after_a_start(self, edge, expected):
        edge.start()
        self.used(self.customer.id, expected)

    def test_reports_whose_answers_were_lost_count_once_after_both_sides_crash(self):
        way = self.link()
        edge = self.edge(self.shop, *OFTEN, upstreams=way)
        way.cut(answers_only=True)
        self.spool(edge)
        eventually(lambda: self.usage(self.customer.id) == {"valid": 1}, what="the first report")
        for _ in range(3):
            self.spool(edge)
        self.assertEqual(edge.metric(UNREPORTED), 4)
        edge.kill()
        self.crash()
        way.mend()
        self.assert_counted(edge.start(), 4)
        self.assertEqual([one["number"] for one in self.headers()], [1, 2, 3, 4])

    def test_a_gap_covers_what_a_crash_under_traffic_lost(self):
        edge = self.edge(self.shop, "--usage-report-interval", "100ms")
        with traffic(edge, self.customer.token) as answered:
            eventually(lambda: len(self.headers()) >= 3, 20, "reports")
            edge.kill()
        edge.start()
        eventually(lambda: not spooled(edge), what="an empty spool")
        counted = self.usage(self.customer.id)["valid"]
        self.assertLessEqual(counted, len(answered) + 1)  # the last response may have been lost
        self.assert_in_a_gap(answered[min(counted, len(answered) - 1)])
        self.assert_in_a_gap(answered[-1])

    def test_a_stop_without_a_connection_keeps_the_reports_for_the_next_run(self):
        way = self.link()
        edge = self.edge(self.shop, *RARELY, upstreams=way)
        self.check(edge, 3)
        way.close()
        edge.stop()
        self.assertIn("reports_left checks=3", edge.log_tail())
        edge.upstreams = [self.server]
        self.assert_delivered_after_a_start(edge, {"valid": 3})

    def test_checks_count_after_their_workspace_has_left_the_group(self):
        edge = self.edge(self.shop, *RARELY)
        self.check(edge, 3)
        patch = {"workspaces": [self.workspace()]}
        self.expect(self.root.patch(f"/v1/edge-groups/{self.shop.id}", patch))
        self.assert_counted(edge, 3)


class Spool(UsageCase):
    def test_damaged_files_of_an_earlier_run_cost_only_their_own_checks(self):
        edge = self.cut_off_edge()
        moments = [self.spool(edge) for _ in range(7)]
        edge.kill()
        _, torn, flipped, empty, renumbered, _, unfinished = spooled(edge)
        torn.write_bytes(torn.read_bytes()[:-5])
        empty.write_bytes(b"")
        for path, place in ((flipped, -1), (renumbered, 13)):
            content = bytearray(path.read_bytes())
            content[place] ^= 0x20
            path.write_bytes(content)
        unfinished.rename(f"{unfinished}.new")
        self.way.mend()
        self.assert_counted(edge.start(), 2)
        self.assertEqual(list(torn.parent.iterdir()), [])
        self.assertEqual(edge.log_tail().count("report_lost"), 4)
        for moment in moments:
            self.assert_in_a_gap(moment)

    def test_the_loss_of_the_newest_report_is_declared_without_further_checks(self):
        edge = self.cut_off_edge()
        # One more than a request takes, so the edge doesn't hold the last one in memory.
        moments = [self.spool(edge) for _ in range(66)]
        spooled(edge)[-1].unlink()
        self.way.mend()
        eventually(lambda: self.gaps() and not spooled(edge), 40, "a gap")
        self.assert_counted(edge, 65)
        self.assert_in_a_gap(moments[-1])

    def test_a_full_spool_stops_growing_and_loses_nothing(self):
        edge = self.cut_off_edge("--usage-spool-bytes-max", "8KiB")
        self.spool(edge)
        self.spool(edge)
        with traffic(edge, self.customer.token) as answered:
            wait_for_more(answered)
        self.assertEqual(len(spooled(edge)), 2)
        self.assertEqual(edge.metric(UNREPORTED), 2 + len(answered))
        self.way.mend()
        self.assert_counted(edge, 2 + len(answered))
        self.assertEqual(self.gaps(), [])

    def test_reports_are_sent_from_memory_while_the_disk_is_full(self):
        disk, way = small_disk(self, "1m"), self.link()
        edge = self.new_edge(self.shop, *OFTEN, upstreams=way)
        edge.data = disk / "edge"
        edge.start()
        leave_free(disk, 0)
        self.check(edge, 5)
        self.assert_counted(edge, 5)
        self.assertEqual(edge.log_tail().count("report_not_saved"), 1)
        way.cut()
        self.check(edge)
        (disk / "filler").unlink()
        eventually(lambda: spooled(edge), what="a report on disk")
        edge.kill()
        way.mend()
        self.assert_counted(edge.start(), 6)

    def test_a_ledger_that_went_back_in_time_counts_the_reports_that_it_never_got(self):
        way, copy = self.link(), self.server.directory / "copy"
        with self.server.paused():
            shutil.copytree(self.server.data, copy)
        edge = self.edge(self.shop, *OFTEN, upstreams=way)
        self.server.kill()
        moments = [self.spool(edge) for _ in range(3)]
        shutil.rmtree(self.server.data)
        copy.rename(self.server.data)
        self.server.start()
        self.connect()
        eventually(lambda: not spooled(edge), 40, "an empty spool")
        self.assertEqual(len(self.gaps()), 1)
        for moment in moments:
            self.assert_in_a_gap(moment)
        self.check(edge)
        self.assert_counted(edge, 4)


class AfterTheLease(UsageCase):
    election = short_leases("forgetting an edge, and an erasure, wait out its lease")

    def test_a_forgotten_edge_still_has_its_reports_counted(self):
        edge = self.cut_off_edge()
        self.spool(edge)
        path = f"/v1/edges/{self.run_of(self.shop)['id']}"
        eventually(lambda: self.root.delete(path).status < 300, 20, "a forgotten edge")
        self.spool(edge)
        self.way.mend()
        self.assert_counted(edge, 2)

    def test_a_late_report_brings_no_erased_address_back(self):
        self.customer = self.key(self.slug, owner="ana")
        edge = self.cut_off_edge(*EACH)
        self.spool(edge, ip="192.0.2.7")
        (file,) = spooled(edge)
        self.assertEqual([path.stat().st_mode & 0o77 for path in (file, file.parent)], [0, 0])
        self.act(self.customer.id, "revoke")
        self.assertLess(self.root.post("/v1/erasures", {"owner": "ana"}).status, 300)
        self.way.mend()
        eventually(self.rows, 40, "the report")
        self.assertNotIn("192.0.2.7", str(self.rows()))

        def has_later_address():
            self.check(edge, ip="192.0.2.8")
            return "192.0.2.8" in str(self.rows())

        eventually(has_later_address)


class Leaders(ClusterCase):
    arguments = quick_election("it waits for the election after a leader is killed")

    def test_every_check_counts_once_while_leaders_are_killed(self):
        leader = self.cluster.wait_for_leader()
        slug = self.workspace(leader)
        key = self.key(leader, slug)
        edge = LightEdge(self.cluster.nodes, make_group(leader, "us", [slug]), *OFTEN)
        self.addCleanup(edge.close)
        self.cluster.wait_until_applied()
        with traffic(edge.start(), key.token) as answered:
            for _ in range(2):
                wait_for_more(answered)
                leader = self.cluster.wait_for_leader()
                leader.kill()
                self.cluster.wait_for_leader(other_than=leader)
                leader.start()
            wait_for_more(answered)
        wait_until_recorded(self.cluster, edge)
        for node in self.cluster.nodes:
            usage = self.expect(node.patient_root().get(f"/v1/keys/{key.id}/usage"))
            self.assertEqual(usage_counts(usage), {"valid": len(answered)})

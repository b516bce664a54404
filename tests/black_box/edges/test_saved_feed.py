"""With `staleFor`, an edge starts from disk while no voter answers, and its checks count once."""

import contextlib
import fcntl
import random
import resource
import time

from harness.budget import budget
from harness.cases import rfc3339, wait_past
from harness.cluster import STEADY_ELECTION
from harness.light_edge import short_leases
from harness.moved_clock import clock_off_by
from harness.program import Server, eventually, run_program
from retention.erased_data import PATH, finished

from edges.reports import OFTEN, ReportCase, spooled

OTHER_LEDGER = "sum.golang.org+033de0ae+Ac4zctda0e5eza+HJyk9SxEdh+s3Ux18htTTAD8OuAn8"


class SavedFeedCase(ReportCase):
    election = short_leases("the tests are about edges whose leases have ended")

    def setUp(self):
        super().setUp()
        self.set_stale_for("1h")
        self.wire = self.link()
        self.copy = self.server.directory / f"copy-{self.slug}"

    def set_stale_for(self, value):
        self.expect(self.root.patch(f"/v1/workspaces/{self.slug}", {"staleFor": value}))

    def far_edge(self, *flags, group=None):
        return self.new_edge(group or self.shop, *OFTEN, *flags, upstreams=self.wire)

    @contextlib.contextmanager
    def outage(self):
        """The link closes every connection at once."""
        self.wire.verify_request = lambda *_: False
        self.wire.reset()
        yield
        del self.wire.verify_request

    def code_at(self, edge, key=None):
        with contextlib.closing(edge.client()) as client:
            return client.post("/v1/verify", {"token": (key or self.customer).token}).json["code"]

    def wait_for_log(self, edge, text, since=0):
        eventually(lambda: text in edge.log_tail(since), 20, text)

    def assert_refused(self, edge, cause, environment=None):
        mark = edge.log_size()
        edge.spawn(environment=environment)
        self.wait_for_log(edge, "saved_feed_refused", mark)
        edge.kill()
        self.assertIn(cause, edge.log_tail(mark))
        self.assertNotIn("started_from_disk", edge.log_tail(mark))


class TheFile(SavedFeedCase):
    def test_a_revocation_survives_a_kill_a_torn_tail_and_hanging_voters(self):
        edge, revoked = self.far_edge().start(), self.key(self.slug)
        self.act(revoked.id, "revoke")
        edge.kill()
        with (edge.data / "feed").open("ab") as file:
            file.write(b"\0\0\1\0half a frame")
        self.wire.cut()
        edge.start()
        self.assertEqual([self.code_at(edge), self.code_at(edge, revoked)], ["valid", "revoked"])
        ready = edge.get("/readyz")
        self.assertEqual((ready.status, ready.body), (200, b"ready (stale)\n"))
        doctor = run_program("doctor", "--url", f"http://127.0.0.1:{edge.port}").stdout
        self.assertRegex(doctor, "warn.*light edge.*stale: it has no lease")
        self.assertNotRegex(doctor, "with a lease|proxy buffers")
        self.wire.mend()
        edge.wait_until_ready()
        self.act(self.customer.id, "revoke")
        with self.outage():
            edge.crash()
            self.assertEqual(self.code_at(edge), "revoked")

    def test_only_a_refusal_by_its_own_ledger_keeps_an_edge_from_its_file(self):
        edge, other = self.far_edge().start(), Server(STEADY_ELECTION)
        self.addCleanup(other.close)
        other.init()
        edge.kill()
        self.wire.upstream = other.start()
        edge.start()
        self.assertEqual(self.code_at(edge), "valid")
        edge.kill()
        self.wire.upstream = self.server
        self.expect(self.root.post(f"/v1/edge-groups/{self.shop.id}:rotate", {"grace": "0s"}))
        refused = run_program(*edge.command("127.0.0.1:0"))
        self.assertEqual((refused.returncode, refused.stdout), (78, ""), refused.stderr)

    def test_a_damaged_or_foreign_file_is_refused(self):
        edge = self.far_edge().start()
        file = edge.data / "feed"
        before = file.stat().st_size
        self.act(self.customer.id, "revoke")
        edge.stop()
        whole, dice = file.read_bytes(), random.Random(1)
        damaged = [b"", whole[:before], whole[:-1]]
        for place in (dice.randrange(120), *dice.sample(range(len(whole)), budget(3, 60)), -1):
            damaged.append(bytearray(whole))
            damaged[-1][place] ^= 1 << dice.randrange(8)
        with self.outage():
            for content in damaged:
                file.write_bytes(content)
                self.assert_refused(edge, "is damaged")
            file.write_bytes(whole)
            edge.token_file.write_text(self.group(self.slug).token)
            self.assert_refused(edge, "another edge group")
            edge.group = self.shop._replace(key=OTHER_LEDGER)
            self.assert_refused(edge, "another ledger")

    def test_neither_a_restart_nor_the_clock_extends_the_time(self):
        edge = self.far_edge().start()
        with self.outage():
            edge.kill()
            killed = time.time()
            edge.start(clock_off_by(-3600))
            passed = time.time() - killed
            with contextlib.closing(edge.client()) as client:
                answer = client.post("/v1/verify", {"token": self.customer.token})
            self.assertGreaterEqual(int(answer.header("X-Ledger-Stale")), passed * 1000)
        edge.wait_until_ready()
        self.set_stale_for("1s")
        with self.outage():
            edge.kill()
            wait_past(time.time() + 1)
            self.assert_refused(edge, "is outdated", clock_off_by(-7200))

    def test_a_file_that_cannot_take_a_revocation_is_deleted_and_saved_again(self):
        for _ in range(40):  # so that the log stays below the limit
            self.key(self.slug)
        edge = self.far_edge().start()
        file, pid, unlimited = edge.data / "feed", edge.child.process.pid, resource.RLIM_INFINITY
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (file.stat().st_size, unlimited))
        self.act(self.customer.id, "revoke")
        self.assertFalse(file.exists())
        self.assertEqual(self.code_at(edge), "revoked")
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (unlimited, unlimited))
        made = []  # these overlap the new snapshot
        eventually(lambda: made.append(self.key(self.slug)) or file.exists(), 30, "a new file")
        self.act(made[-1].id, "revoke")
        self.assertIn("feed_not_saved", edge.log_tail())
        with self.outage():
            edge.crash()
            self.assertEqual({self.code_at(edge), self.code_at(edge, made[-1])}, {"revoked"})

    def test_it_is_replaced_after_a_new_signing_key(self):
        edge = self.far_edge().start()
        mark = edge.log_size()
        self.server.stop()
        rotated = run_program("audit", "rotate-key", "--data", self.server.data, "--overlap", "1h")
        self.assertEqual(rotated.returncode, 0, rotated)
        self.server.start()
        self.connect()
        self.wait_for_log(edge, "feed_saved", mark)
        with self.outage():
            edge.crash()
            self.assertEqual(self.code_at(edge), "valid")

    def test_it_does_not_grow_with_the_number_of_changes(self):
        edge = self.far_edge().start()
        mark = edge.log_size()
        for turn in range(170):  # about 1.3 MB of events
            scopes = [f"{'s' * 50}{number}:t{turn}" for number in range(60)]
            self.expect(self.root.put(f"/v1/keys/{self.customer.id}/scopes", {"scopes": scopes}))
        self.wait_for_log(edge, "feed_saved", mark)
        self.assertLess((edge.data / "feed").stat().st_size, 2**20)
        with self.outage():
            edge.crash()
            with contextlib.closing(edge.client()) as client:
                self.assertTrue(
                    self.verify(self.customer.token, client, scopes=scopes[:1])["valid"]
                )

    def test_a_new_edge_starts_from_the_copy_and_both_go_with_stale_for(self):
        self.set_stale_for(None)
        first = self.far_edge("--feed-copy", self.copy).start()
        self.assertFalse((first.data / "feed").exists())
        self.set_stale_for("1h")
        eventually(self.copy.exists, 20, "a copy")
        with self.outage():
            new = self.far_edge("--feed-copy", self.copy).start()
            self.assertEqual(self.code_at(new), "valid")
        self.used(self.customer.id, {"valid": 1})
        self.assertNotRegex(new.log_tail(), "reports_delayed .*answered 409")
        self.assertEqual(self.gaps(), [])
        self.set_stale_for(None)
        files = (self.copy, first.data / "feed", new.data / "feed")
        eventually(lambda: not any(file.exists() for file in files), 20, "their deletion")
        with self.outage():
            first.kill()
            self.assert_refused(first, "may lack a revocation")

    def test_overdrafts_survive_an_early_kill_and_a_restart_after_the_copy(self):
        key = self.key(self.slug, quota={"limit": 100, "overdraft": 10})
        first = self.far_edge("--feed-copy", self.copy).start()
        with self.outage():
            first.crash()
            self.assertEqual(self.code_at(first, key), "valid")
            eventually(self.copy.exists, 20, "a copy")
            new = self.far_edge("--feed-copy", self.copy).start()
            new.crash()
            self.assertEqual(self.code_at(new, key), "valid")


class Erasures(SavedFeedCase):
    """These need their own ledger: an edge that a test abandons with reports holds erasures up."""

    def wait_until_held_back(self, seq, group):
        def is_held_back():
            self.assertFalse(self.root.get(f"{PATH}/{seq}").json["finished"])
            edges = self.root.get("/v1/edges").json["items"]
            return any(e["reportLagMs"] > 5000 for e in edges if e["groupId"] == group.id)

        eventually(is_held_back, 20, "an edge that holds the erasure back")

    def test_an_erasure_waits_for_the_file_and_the_copy(self):
        moved = self.key(self.slug, owner="ada-lovelace")
        self.key(self.slug, owner="grace-hopper")
        group = self.group(self.slug, disclose=["owner"])
        edge = self.far_edge("--feed-copy", self.copy, group=group).start()
        eventually(self.copy.exists, 20, "a copy")
        file = edge.data / "feed"
        self.assertIn(b"ada-lovelace", self.copy.read_bytes())
        self.expect(self.root.patch(f"/v1/keys/{moved.id}", {"owner": "somebody"}))
        self.root.post(PATH, {"owner": "ada-lovelace", "keys": "revoke"})
        eventually(lambda: b"ada-lovelace" not in file.read_bytes(), 20, "a new file")
        with self.outage():
            edge.crash()
            seq = self.root.post(PATH, {"owner": "grace-hopper", "keys": "revoke"}).json["seq"]
        finished(self.root, seq)
        self.assertNotRegex(file.read_bytes() + self.copy.read_bytes(), b"lovelace|hopper")
        edge.wait_until_ready()
        edge.stop()
        self.assertFalse(file.exists())

    def test_an_erasure_names_the_copy_of_a_stopped_group(self):
        for owner in ("mary-early", "mary-late"):
            self.key(self.slug, owner=owner)
        self.key(self.workspace(), owner="mary-elsewhere")
        group = self.group(self.slug, disclose=["owner"])
        edge = self.far_edge("--feed-copy", self.copy, group=group).start()
        eventually(self.copy.exists, 20, "a copy")

        def erase(owner, query=""):
            return self.root.post(PATH + query, {"owner": owner, "keys": "revoke"}).json

        def once_finished(erasure):
            finished(self.root, erasure["seq"])
            return self.root.get(f"{PATH}/{erasure['seq']}").json

        early = once_finished(erase("mary-early"))
        edge.stop()
        self.key(self.slug, owner="mary-new")
        for erasure in (early, once_finished(early), erase("mary-elsewhere"), erase("mary-new")):
            self.assertNotIn("feedCopies", erasure)
        caller = {"KEYLEDGER_URL": self.wire.url, "KEYLEDGER_TOKEN": self.server.root_token}
        line = f"({group.id}) have stopped: if they had a --feed-copy, delete it"
        dry_run = "erase", "--owner", "mary-late", "--dry-run", "-o", "table"
        self.assertIn(line, run_program(*dry_run, environment=caller).stdout)
        preview, late = erase("mary-late", "?preview=true"), erase("mary-late")
        self.assertLess(self.root.delete(f"/v1/edge-groups/{group.id}").status, 300)
        for erasure in (preview, late, once_finished(late)):
            self.assertIn("feed_copies", erasure["notErased"])
            self.assertEqual([one["groupId"] for one in erasure["feedCopies"]], [group.id])
        self.assertIn(b"mary-late", self.copy.read_bytes())
        listed = run_program("erasures", "list", environment=caller)
        self.assertEqual((listed.returncode, listed.stderr.count(line)), (0, 1), listed)

    def test_an_erasure_waits_for_a_copy_that_cannot_be_replaced(self):
        self.key(self.slug, owner="alan-turing")
        group = self.group(self.slug, disclose=["owner"])
        edge = self.far_edge("--feed-copy", self.copy, group=group).start()
        eventually(self.copy.exists, 20, "a copy")
        obstacle = self.copy.with_name(self.copy.name + ".new")
        obstacle.mkdir()
        seq = self.root.post(PATH, {"owner": "alan-turing", "keys": "revoke"}).json["seq"]
        self.wait_for_log(edge, "feed_not_copied")
        self.wait_until_held_back(seq, group)
        for restart in (edge.crash, edge.restart, edge.restart):
            restart()
            edge.wait_until_ready()
            self.assertFalse(self.root.get(f"{PATH}/{seq}").json["finished"])
        with self.outage():
            edge.restart()
        edge.wait_until_ready()
        self.assertFalse(self.root.get(f"{PATH}/{seq}").json["finished"])
        self.assertIn(b"turing", self.copy.read_bytes())
        obstacle.rmdir()
        edge.crash()  # skips the pause after a failure
        finished(self.root, seq)
        self.assertNotIn(b"turing", self.copy.read_bytes())

    def test_an_erasure_waits_for_a_copy_that_another_edge_keeps_locked(self):
        self.key(self.slug, owner="emmy-noether")
        group = self.group(self.slug, disclose=["owner"])
        edge = self.far_edge("--feed-copy", self.copy, group=group).start()
        eventually(self.copy.exists, 20, "a copy")
        with self.copy.with_name(self.copy.name + ".lock").open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            seq = self.root.post(PATH, {"owner": "emmy-noether", "keys": "revoke"}).json["seq"]
            self.wait_until_held_back(seq, group)
            edge.restart()
            self.assertFalse(self.root.get(f"{PATH}/{seq}").json["finished"])
            edge.wait_until_ready()
            self.assertFalse(self.root.get(f"{PATH}/{seq}").json["finished"])
            self.assertIn(b"noether", self.copy.read_bytes())
        finished(self.root, seq)
        self.assertNotIn(b"noether", self.copy.read_bytes())

    def test_a_dead_edges_copy_holds_up_no_erasure_in_another_workspace(self):
        self.key(self.slug, owner="here")
        self.key(self.workspace(), owner="elsewhere")
        group = self.group(self.slug, disclose=["owner"])
        edge = self.far_edge("--feed-copy", self.copy, group=group).start()
        eventually(self.copy.exists, 20, "a copy")
        edge.crash()
        edge.wait_until_ready()
        edge.kill()
        seq = self.root.post(PATH, {"owner": "elsewhere", "keys": "revoke"}).json["seq"]
        finished(self.root, seq)


class UnknownRuns(SavedFeedCase):
    def check_and_spool(self, edge):
        """Returns the times between which the check was made."""
        count, before = len(spooled(edge)), time.time()
        self.assertEqual(self.code_at(edge), "valid")
        eventually(lambda: len(spooled(edge)) > count, 20, "a report")
        return rfc3339(before - 0.1), rfc3339(time.time() + 0.1)

    def check_until_current(self, edge):
        codes = []
        eventually(lambda: codes.append(self.code_at(edge)) or edge.is_ready(), 30, "a lease")
        self.assertEqual(set(codes), {"valid"})
        return len(codes)

    def test_each_check_counts_once_and_only_a_crash_leaves_a_gap(self):
        edge = self.far_edge().start()
        with self.outage():
            edge.restart()
            times = [self.check_and_spool(edge)]
            edge.crash()
            times.append(self.check_and_spool(edge))
            edge.restart()
            times.append(self.check_and_spool(edge))
            # The edge must also load its keys again.
            body = {"workspaces": [self.slug, self.workspace()]}
            self.expect(self.root.patch(f"/v1/edge-groups/{self.shop.id}", body))
        later = self.check_until_current(edge)
        self.used(self.customer.id, {"valid": 3 + later})
        for (earliest, latest), row in zip(times, self.rows(), strict=False):
            self.assertTrue(earliest <= row["first"] <= latest, (earliest, row, latest))
        (gap,) = self.gaps()
        self.assertEqual(int(gap["boot"]), 2)
        self.assertLess(gap["until"], times[1][1])
        edge.stop()
        self.assertEqual(list(edge.data.glob("runs/*")), [])

    def test_after_a_restore_an_edge_newer_than_the_backup_is_counted(self):
        self.set_stale_for(None)
        server, backup = self.server, self.server.directory / "backup"
        caller = {"KEYLEDGER_URL": self.wire.url, "KEYLEDGER_TOKEN": server.root_token}
        self.assertEqual(run_program("backup", "--to", backup, environment=caller).returncode, 0)
        edge = self.far_edge().start()
        server.stop()
        _, latest = self.check_and_spool(edge)
        edge.kill()
        key, server.data = server.data / "log.key", server.directory / "restored"
        restored = run_program("restore", "--from", backup, "--data", server.data, "--log-key", key)
        self.assertEqual(restored.returncode, 0, restored)
        server.start()
        self.connect()
        edge.start()
        self.used(self.customer.id, {"valid": 1})
        self.assertLess(self.rows()[0]["first"], latest)

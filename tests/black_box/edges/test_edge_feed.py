"""What the feed tells a light edge, what it keeps from it, and how the edge picks it up again."""

import base64
import contextlib
import threading

from audit.forgery import Signer
from harness.cluster_cases import ClusterCase
from harness.light_edge import LightEdge, Link, make_group, short_leases
from harness.program import eventually, run_program

from edges.feed_mock import (
    BATCH,
    OPENING,
    SNAPSHOT,
    Batch,
    FeedCase,
    Reader,
    frames_of,
    sha,
    verdict_at,
    wait_for_log,
    wait_for_verdict,
)

TO_BASE32HEX = str.maketrans("0123456789ABCDEFGHJKMNPQRSTVWXYZ", "0123456789ABCDEFGHIJKLMNOPQRSTUV")


def traces_of(key):
    """A key's digest, and the random half of its ID in both byte orders."""
    half = base64.b32hexdecode(key.id[-16:].upper().translate(TO_BASE32HEX))[-8:]
    return [sha(key.token.encode()), half, half[::-1]]


class Scope(FeedCase):
    def populate(self, home, other):
        """Returns keys that the group gets, and keys that it must not get."""

        def checker(workspace):
            return self.admin(["keys:verify"], resource={"kind": "workspace", "id": workspace})

        own = self.key(home, owner="ada", name="hidden name", metadata={"a": "hidden metadata"})
        self.act(own.id, "suspend", {"reason": "hidden reason"})
        self.act(own.id, "resume")
        shown = [own, checker(home), self.admin(["keys:verify"], owner="hidden operator")]
        foreign = self.key(other, owner="ada", scopes=["hidden:scope"])
        return shown, [foreign, checker(other), self.admin(["keys:verify", "keys:read"])]

    def test_neither_snapshot_nor_events_nor_an_erasure_tell_more_than_the_group_may_see(self):
        home, other = self.workspace(), self.workspace()
        before = self.populate(home, other)
        mock = self.mock()
        edge = self.edge(self.group(home, disclose=["owner"]), upstreams=mock)
        after = self.populate(home, other)
        own = [before[0][0], after[0][0]]
        for key in own:
            wait_for_verdict(edge, key.token, code="valid", owner="ada", metadata=None)
        erased = self.root.post("/v1/erasures", {"owner": "ada", "keys": "keep"})
        self.assertIn(erased.status, (200, 202), erased)
        for key in own:
            wait_for_verdict(edge, key.token, code="valid", owner=None)

        received = b"".join(map(bytes, mock.frames))
        for key in before[0] + after[0]:
            self.assertGreaterEqual(sum(trace in received for trace in traces_of(key)), 2)
        for key in before[1] + after[1]:
            self.assertEqual([trace for trace in traces_of(key) if trace in received], [])
        for secret in (b"hidden", other.encode(), b"127.0.0.1"):
            self.assertNotIn(secret, received)
        self.assertEqual(len(mock.of_kind(SNAPSHOT)), 1)

    def test_checks_and_changes_elsewhere_send_nothing(self):
        home, other = self.workspace(), self.workspace()
        key, mock = self.key(home), self.mock()
        edge = self.edge(self.group(home), upstreams=mock)
        self.verify(key.token, durable=True)
        self.act(self.key(other).id, "revoke")
        self.act(self.admin(["keys:read"]).id, "revoke")
        self.act(key.id, "revoke")
        wait_for_verdict(edge, key.token, code="revoked")
        self.assertEqual({len(Batch(frame).events) for frame in mock.of_kind(BATCH)}, {1})
        self.assertEqual(len({frame.body for frame in mock.of_kind(BATCH)}), 1)

    def test_an_edge_reloads_when_its_group_gets_other_keys_or_values(self):
        home, other = self.workspace(), self.workspace()
        first, second = self.key(home), self.key(other, owner="grace")
        gateway = self.admin(["keys:read"])
        group, mock = self.group(home), self.mock()
        edge = self.edge(group, upstreams=mock)
        change = {"workspaces": [other], "disclose": ["owner"]}
        self.expect(self.root.patch(f"/v1/edge-groups/{group.id}", change))
        wait_for_verdict(edge, second.token, code="valid", owner="grace")
        wait_for_verdict(edge, first.token, code="unknown")

        def has_gateway():
            return sha(gateway.token.encode()) in mock.of_kind(SNAPSHOT)[-1].body

        path = f"/v1/keys/{gateway.id}/scopes"
        self.expect(self.root.put(path, {"scopes": ["keys:verify"]}))
        eventually(has_gateway, 20)
        self.expect(self.root.put(path, {"scopes": ["keys:verify", "keys:write"]}))
        eventually(lambda: not has_gateway(), 20)
        edge.wait_until_ready()
        self.assertNotIn("feed_mismatch", edge.log_path.read_text())

    def test_keys_that_change_during_a_snapshot_end_up_as_in_the_ledger(self):
        home = self.workspace()
        # More than the sockets hold, so that the server waits before it reads the last keys.
        first = self.key(home)
        for _ in range(2):
            self.import_keys(home, 800, metadata={"filler": "x" * 8000})
        last = self.key(home)
        mock, changed = self.mock(), threading.Event()
        self.addCleanup(changed.set)
        mock.alter = lambda frame: [frame] if frame.kind == OPENING or changed.wait() else []
        edge = self.new_edge(self.group(home, disclose=["metadata"]), upstreams=mock)
        starting = threading.Thread(target=edge.start)
        starting.start()
        eventually(lambda: mock.of_kind(SNAPSHOT), 20)
        tokens = [first.token, last.token, self.key(home).token]
        for key in (first, last):
            for grace in ("0s", "1h"):
                tokens.append(self.act(key.id, "rotate", {"grace": grace})["token"])
        changed.set()
        starting.join()
        self.assertIn(sha(tokens[-1].encode()), mock.of_kind(SNAPSHOT)[-1].body)
        for token in tokens:
            wait_for_verdict(edge, token, **self.verify(token))

    def test_the_route_needs_a_group_token_and_tells_when_it_cannot_resume(self):
        group = self.group(self.workspace())
        for client in (self.root, self.anonymous):
            self.problem(client.get("/v1/edge/feed"), 401)
        client = self.server.client(group.token)
        for query in ("after=x", "after=-1", "version=0", "from=1"):
            self.problem(client.get(f"/v1/edge/feed?{query}"), 400)
        for after in (0, 1, 10**12):
            (opening,) = frames_of(Reader(client.get(f"/v1/edge/feed?after={after}").body))
            # The last byte is the ledger's format.
            self.assertEqual((opening.kind, opening.body[-34:]), (OPENING, bytes(33) + b"\x08"))
        with client.open("GET", "/v1/edge/feed?after=0") as feed:
            self.assertEqual(feed.headers.get_all("X-Accel-Buffering"), ["no"])


class ReplacedToken(FeedCase):
    """It leaves a lease behind, for which the revocations of other tests would wait."""

    def test_an_open_feed_sends_nothing_after_its_token_is_replaced(self):
        home = self.workspace()
        group, mock = self.group(home), self.mock()
        edge = self.edge(group, upstreams=mock)
        self.expect(self.root.post(f"/v1/edge-groups/{group.id}:rotate", {"grace": "0s"}))
        self.key(home)
        wait_for_log(edge, "feed_interrupted")
        self.assertEqual(mock.of_kind(BATCH), [])


class ChangedUpstream(FeedCase):
    election = short_leases("the tests wait until an edge that distrusts its feed is stale")

    # Each restart must get the same heads from the voter's own snapshot.
    arguments = (*FeedCase.arguments, "--snapshot-every-events", "2")

    def offline(self, *command):
        result = run_program(*command)
        self.assertEqual(result.returncode, 0, result.stderr)

    def rotate(self, overlap):
        self.server.stop()
        self.offline("audit", "rotate-key", "--data", self.server.data, "--overlap", overlap)
        self.server.start()
        self.connect()

    def test_an_edge_follows_rotations_of_the_log_key_only_if_they_overlap(self):
        home = self.workspace()
        edge = self.edge(self.group(home), upstreams=self.link())
        for _ in range(2):  # the second one retires the key that the edge was started with
            self.rotate("1h")
            wait_for_verdict(edge, self.key(home).token, code="valid")
        self.assertEqual(edge.log_path.read_text().count("upstream_key_rotated"), 2)
        self.assertNotRegex(edge.log_path.read_text(), "feed_reload|feed_mismatch")
        edge.kill()
        edge.start()  # with the retired key in --upstream-key
        self.rotate("0s")
        wait_for_log(edge, "the feed is not signed by the key in --upstream-key")
        edge.wait_until_stale()
        edge.kill()
        edge.group = edge.group._replace(key=self.group(home).key)
        edge.start()
        wait_for_verdict(edge, self.key(home).token, code="valid")

    def test_a_restarted_edge_does_not_trust_a_retired_key_again(self):
        edge = self.edge(self.group(self.workspace()))
        edge.kill()
        successor = Signer(edge.group.key.split("+")[0], bytes(32)).vkey
        both = f"{edge.group.key}\n{successor}\n"
        for text, status in ((both, 78), (both[:-9], 1), (edge.group.key, 1), ("", 1)):
            (edge.data / "upstream.keys").write_text(text)
            result = run_program(*edge.command("127.0.0.1:0"))
            self.assertEqual(result.returncode, status, result)
            self.assertIn("upstream.keys", result.stderr)

    def test_an_edge_drops_what_a_restore_has_lost_even_if_the_ledger_has_grown_past_it(self):
        home = self.workspace()
        kept, mock = self.key(home), self.mock()
        edge = self.edge(self.group(home), upstreams=mock)
        backup, restored = self.server.directory / "backup", self.server.directory / "restored"
        self.server.stop()
        self.offline("backup", "--data", self.server.data, "--to", backup, "--with-log-key")
        self.server.start()
        self.connect()
        lost = self.key(home)
        wait_for_verdict(edge, lost.token, code="valid")

        mock.refuses = True
        self.server.stop()
        self.offline("restore", "--from", backup, "--data", restored)
        self.server.data = restored
        self.server.start()
        self.connect()
        self.act(kept.id, "revoke")
        self.import_keys(home, 50)
        mock.mend()
        self.assertNotEqual(verdict_at(edge, kept.token)["code"], "valid")
        wait_for_verdict(edge, kept.token, code="revoked")
        wait_for_verdict(edge, lost.token, code="unknown")


class OtherVoter(ClusterCase):
    def test_an_edge_resumes_at_another_voter_without_a_snapshot(self):
        leader = self.cluster.wait_for_leader()
        home = self.workspace(leader)
        key = self.key(leader, home)
        group = make_group(leader, "roaming", [home])
        links = [
            self.enterContext(contextlib.closing(Link(node))) for node in self.cluster.running()
        ]
        edge = self.enterContext(contextlib.closing(LightEdge(links, group))).start()
        used = [link for link in links if b"/v1/edge/feed" in link.sent]
        used[0].close()
        self.expect(leader.root().post(f"/v1/keys/{key.id}:revoke", {}))
        wait_for_verdict(edge, key.token, code="revoked")
        self.assertNotIn("feed_reload", edge.log_path.read_text())
        self.assertTrue(any(b"&after=" in link.sent for link in links if link is not used[0]))

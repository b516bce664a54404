"""A light edge follows `onStale` while it loads its keys again."""

from harness.light_edge import short_leases
from harness.program import eventually

from edges.feed_mock import FeedCase, verdict_at, wait_for_verdict

LEASE, FEED = "/v1/edge/lease", "/v1/edge/feed"
START = b"\1\1"  # the version and step of a run's first request for a lease


class Reload(FeedCase):
    election = short_leases("the tests wait until the old run is stale")

    def setUp(self):
        lenient, strict = self.workspace(onStale="serve"), self.workspace()
        self.served, self.refused = self.key(lenient), self.key(strict)
        self.way = self.mock()
        self.near = self.edge(self.group(lenient, strict), upstreams=self.way)

    def disclose(self, field):
        self.expect(self.root.patch(f"/v1/edge-groups/{self.near.group.id}", {"disclose": [field]}))

    def wait_for_lines(self, words, count):
        eventually(lambda: self.near.log_path.read_text().count(words) >= count, 20, words)

    def assert_follows_on_stale_and_recovers(self):
        wait_for_verdict(self.near, self.served.token, valid=True)
        self.assertEqual(verdict_at(self.near, self.refused.token)["status"], 503)
        self.way.mend()
        wait_for_verdict(self.near, self.refused.token, valid=True)
        self.used(self.served.id, {"valid": 1})

    def test_the_old_run_answers_until_the_new_one_finds_a_leader(self):
        self.way.blocks = lambda path, _: path == LEASE
        self.disclose("name")
        self.wait_for_lines("lease_not_renewed", 2)  # one line from each run
        self.assert_follows_on_stale_and_recovers()

    def test_a_run_answers_if_the_group_changes_again_before_its_first_lease(self):
        def is_start(path, body):
            return path == LEASE and body.startswith(START)

        self.way.blocks = is_start
        self.disclose("name")
        eventually(lambda: self.way.blocked, 20, "the second run's start")
        self.way.blocks = lambda path, body: is_start(path, body) or path.startswith(FEED)
        self.disclose("owner")
        self.wait_for_lines("feed_reload", 2)
        self.way.blocks = lambda path, _: path.startswith(FEED)
        self.assert_follows_on_stale_and_recovers()

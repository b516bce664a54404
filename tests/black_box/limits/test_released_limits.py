"""Costs, quota notices and the origins of apps, in a cluster that has a released node."""

from harness.program import eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver
from upgrade.released import BEFORE_FORMAT_4, TODAY, add_case, programs_below
from upgrade.test_rolling_upgrade import SECONDS, WORKSPACE, Rolling


class MixedLimits:
    release = None

    def check(self, node, key, cost, **fields):
        body = {"token": key.token, "cost": cost} | fields
        return self.guest.ask("POST", "/v1/verify", body, node=node).json

    def read(self, node, path):
        return self.asker.ask("GET", path, node=node, at_least="latest").json

    def assert_costs(self, old, leader, edge):
        key = self.key()
        self.led_by(old, lambda: None)
        self.check(edge, key, 7)
        usage = f"/v1/keys/{key.id}/usage"
        eventually(lambda: self.read(old, usage)["cost"] == 7, SECONDS, "the edge's cost")
        durable = self.led_by(leader, lambda: self.check(old, self.key(), 100, durable=True))
        for node in self.cluster.nodes:
            self.assertEqual(self.read(node, usage)["cost"], 7)
            self.assertEqual(self.read(node, f"/v1/keys/{durable['keyId']}/usage")["cost"], 100)
        if self.release in BEFORE_FORMAT_4:
            priced = f"/v1/authorize/cost=5/{WORKSPACE}/-"
            self.assertEqual(old.client(key.token).get(priced).status, 404)

    def assert_waits(self, edge):
        """The edge may not have applied the first check when it denies the second."""
        key = self.key(quota={"limit": 5, "window": "366d"})
        self.check(edge, key, 5)
        headers = self.check(edge, key, 5, answer=True)["answer"]["headers"]
        self.assertEqual(headers["RateLimit"], f'"quota";r=0;t={headers["Retry-After"]}')

    def assert_notices(self, old, leader):
        receiver = self.enterContext(Receiver())
        webhook = {"url": receiver.url, "types": ["api_key.quota_reached"]}
        self.asker.ask("POST", "/v1/webhooks", webhook, (201,))
        key = self.key(quota={"limit": 0})

        def percents():
            events = self.read(old, "/v1/events?type=NoticeRaised")["items"]
            return [event["data"]["percent"] for event in events]

        for expected in ([80, 100], [80, 100, 80, 100]):
            self.asker.ask("POST", f"/v1/keys/{key.id}:credit", {"units": 100})
            self.check(old, key, 100)
            eventually(lambda wanted=expected: self.led_by(leader, percents) == wanted, SECONDS)
        receiver.wait_for(4, SECONDS)

    def test_the_released_node_reads_all_that_is_written(self):
        self.begin(self.release, edges=1)
        old, leader, _, edge = self.cluster.nodes
        for node in self.cluster.nodes:
            if node is not old or self.release.format >= 3:
                node.arguments += ALLOW_LOOPBACK
                self.restart(node, self.release if node is old else TODAY)
        self.assert_costs(old, leader, edge)
        self.assert_waits(edge)
        if self.release.format >= 3:
            self.assert_notices(old, leader)
        key, app = self.key(), {"allowedOrigins": ["tauri://localhost"]}
        refused = self.led_by(leader, lambda: self.change(key, app, (400, 409)))
        self.assertEqual(refused.json["rule"], "upgrade_unfinished")
        old.stop()
        old.run("audit", "verify", "--data", old.data)
        old.program = TODAY
        old.start()
        eventually(lambda: self.change(key, app, (200, 409)).status == 200, SECONDS, "format 4")
        self.cluster.wait_until_applied()
        self.assertEqual(self.check(edge, key, 1, origin="tauri://localhost")["code"], "valid")


for release in programs_below(4):
    add_case(globals(), (MixedLimits, Rolling), f"Beside_{release.commit}", release=release)

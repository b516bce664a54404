"""`serve --dev --demo`: a ledger with months of history, which holds like any other."""

import datetime
import re
import unittest
from urllib.parse import quote

from harness.budget import budget
from harness.cases import usage_counts
from harness.demo import DemoServer
from harness.program import START_SECONDS, eventually, run_program
from harness.receiver import Receiver

STATUSES = ("active", "suspended", "expired", "revoked", "pending")
# All that a check of a known key can come to.
OUTCOMES = {
    "valid",
    "revoked",
    "suspended",
    "pending",
    "expired",
    "wrong_workspace",
    "wrong_environment",
    "ip_not_allowed",
    "wrong_resource",
    "insufficient_scope",
    "rate_limited",
    "quota_exceeded",
}
LINK = re.compile(r"^ *console +(http://\S+/console/#/link/(\S+))$")


class Demo(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = DemoServer()
        cls.addClassCleanup(cls.server.close)
        cls.server.start()
        cls.root = cls.server.client(cls.server.root_token)

    def keys(self, workspace="hostreach", root=None, **filters):
        query = "".join(f"&{name}={quote(value)}" for name, value in filters.items())
        path = f"/v1/workspaces/{workspace}/keys?limit=1000{query}"
        return (root or self.root).get(path).json["items"]

    def usage(self, key, since="-7d"):
        return usage_counts(self.root.get(f"/v1/keys/{key['id']}/usage?since={since}").json)

    def test_both_workspaces_have_keys_in_every_status(self):
        for workspace in ("hostreach", "horneross"):
            for status in STATUSES:
                with self.subTest(workspace=workspace, status=status):
                    self.assertTrue(self.keys(workspace, status=status))
        everything = self.keys()
        self.assertGreater(len(everything), 150)
        self.assertGreater(len({key["owner"] for key in everything}), 12)
        self.assertTrue(any(not key["lastUsedAt"] for key in everything))
        self.assertTrue(self.keys(expiresBefore="+7d", status="active"))

    def test_a_week_has_refusals_of_each_kind(self):
        seen = set()
        for workspace in ("hostreach", "horneross"):
            for key in self.keys(workspace):
                seen |= set(self.usage(key))
        self.assertEqual(seen, OUTCOMES)

    def test_a_rotated_key_is_still_used_with_its_old_secret(self):
        (key,) = self.keys(q="Booking system")
        old, current = key["secrets"]
        self.assertIsNotNone(old["validUntil"])
        path = f"/v1/keys/{key['id']}/events?uses=true&order=newest&limit=20"
        used = [event for event in self.root.get(path).json["items"] if event["type"] == "KeysUsed"]
        rows = [row for event in used for row in event["data"]["rows"] if row["keyId"] == key["id"]]
        self.assertEqual(
            {row["secretVersion"] for row in rows}, {old["version"], current["version"]}
        )

    def test_a_leaked_key_was_used_from_elsewhere_and_revoked(self):
        leaked, replacement = self.keys(q="Build server")
        self.assertEqual((leaked["status"], replacement["status"]), ("revoked", "active"))
        events = self.root.get(f"/v1/keys/{leaked['id']}/events?uses=true&limit=1000").json["items"]
        (revoked,) = (event for event in events if event["type"] == "KeyRevoked")
        self.assertIn("leaked", revoked["reason"])
        self.assertIn("198.51.100.77", str(events))
        counts = self.usage(leaked, "-24h")
        self.assertGreater(counts["valid"], 0)
        self.assertGreater(counts["revoked"], 0)

    def assert_customers(self, root):
        path = "/v1/workspaces/hostreach"
        near = root.get(f"{path}/accounts?quotaUsed=80&order=-quota&health=true").json["items"]
        self.assertEqual(
            [(one["name"], one["health"]["quota"]["percent"]) for one in near],
            [("Globex", 100), ("Initech", 93), ("Seaview Lettings", 84)],
        )
        globex = near[0]
        billed = f"{path}/usage:rank?account={globex['id']}&since={globex['billingAnchor']}"
        eventually(lambda: root.get(billed).status == 200, 30)
        usage = root.get(billed).json
        self.assertEqual((usage["allowed"], usage["cost"]), (500_000, 500_000))
        self.assertGreater(usage["denied"], 100)
        counts = root.get(f"{path}/keys?counts=true&limit=1").json["counts"]
        for name in ("revokedTried", "oldSecretInUse", "unusedFor90d", "expiringInUse"):
            self.assertGreater(counts[name], 0, name)

        (viajes,) = root.get("/v1/workspaces/horneross/customers").json["items"]
        monthly = viajes["limits"]["namedLimits"]["monthly"]
        self.assertEqual((monthly["used"], monthly["overageUsed"]), (6_200_000, 1_200_000))

    def test_customers_are_near_and_over_their_quota(self):
        self.assert_customers(self.root)

    def test_each_customer_has_a_plan_and_a_past_statement_that_matches_their_usage(self):
        path = "/v1/workspaces/hostreach"
        eventually(lambda: self.root.get(f"{path}/statements").status == 200, 30)
        statements = self.root.get(f"{path}/statements").json["items"]
        accounts = self.root.get(f"{path}/accounts").json["items"]
        self.assertEqual({one["customer"] for one in statements}, {one["id"] for one in accounts})
        self.assertEqual({one["plan"] for one in statements}, {"starter", "growth", "agency"})
        self.assertGreater(sum(one["cost"] for one in statements), 100_000)
        for one in statements:
            query = f"account={one['customer']}&since={one['from']}&until={one['until']}"
            usage = self.root.get(f"{path}/usage:rank?{query}").json
            self.assertEqual((one["cost"], one["adjustments"]), (usage["cost"], 0), one["owner"])

    def test_they_are_on_any_date(self):
        others = ["2027-02-23T23:50", "2028-02-29T09:12", "2027-01-01T02:00", "2027-10-31T12:00"]
        for moment in ["2027-03-01T00:01", *budget([], others)]:
            with self.subTest(moment):
                server = DemoServer(datetime.datetime.fromisoformat(f"{moment}Z").timestamp())
                self.addCleanup(server.close)
                self.assert_customers(server.start().client(server.root_token))

    def test_the_webhook_delivers_on_loopback(self):
        def webhook():
            return self.root.get("/v1/webhooks").json["items"][0]

        eventually(lambda: webhook()["lastAttempt"], 30)
        self.assertRegex(webhook()["url"], r"^http://127\.0\.0\.1:\d+")
        self.assertEqual((webhook()["state"], webhook()["lastAttempt"]["status"]), ("ok", 200))

    def test_no_other_webhook_reaches_loopback(self):
        receiver = self.enterContext(Receiver())
        body = {"name": "local", "url": receiver.url}
        self.assertEqual(self.root.post("/v1/webhooks", body).status, 400)
        body["url"] = receiver.url.replace("http:", "https:")
        path = f"/v1/webhooks/{self.root.post('/v1/webhooks', body).json['id']}"
        self.addCleanup(self.root.request, "DELETE", path)
        self.assertIn(b"address_not_allowed", self.root.post(f"{path}:test").body)

    def test_customers_can_renew_without_downtime(self):
        self.assertEqual(self.root.get("/v1/workspaces/hostreach").json["portal"]["maxGrace"], "7d")

    def test_a_review_is_signed(self):
        (review,) = self.root.get("/v1/reviews").json["items"]
        self.assertEqual((review["status"], review["counts"]["revoked"]), ("signed", 1))

    def test_the_plan_of_the_manual_is_still_free(self):
        plans = self.root.get("/v1/workspaces/hostreach/plans").json["items"]
        self.assertEqual([plan["slug"] for plan in plans], ["agency", "growth", "starter"])

    def test_the_audit_finds_nothing_wrong(self):
        (data,) = self.server.directory.glob("keyledger-dev-*")
        result = run_program("audit", "verify", "--data", data, "--derived")
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        log = self.server.log_tail()
        self.assertNotRegex(log, r"\[(warning|error|critical)\]")

    def test_the_data_is_the_same_each_time(self):
        other = DemoServer()
        self.addCleanup(other.close)
        other.start()
        root = other.client(other.root_token)
        for workspace in ("hostreach", "horneross"):
            first, second = (
                [
                    [key[name] for name in ("name", "owner", "hint", "status", "scopes")]
                    for key in keys
                ]
                for keys in (self.keys(workspace), self.keys(workspace, root))
            )
            self.assertCountEqual(first, second)  # their order depends on the time of day

    def test_the_link_to_the_console_signs_in_once(self):
        found = self.server.child.wait_for_line(LINK, START_SECONDS)
        self.assertIsNotNone(found, self.server.child.lines)
        holder = self.server.client(found[2])
        self.assertEqual(holder.post("/v1/sessions", {"person": "Ana"}).status, 201)
        self.assertEqual(holder.post("/v1/sessions", {}).status, 401)

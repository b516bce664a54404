"""Calendar quotas, accounts, charges, credits, origins and key lifetimes on the command line."""

import hashlib
import json
import tempfile
import unittest

from audit.reports import ReportCase
from harness.cases import made_up_token
from harness.program import Server, run_program
from harness.terminal import CONFLICT, NOT_AUTHORISED, USAGE
from limits.zone_files import Zones

MADRID = ("--quota", "100/month", "--time-zone", "Europe/Madrid")
SHOP = "https://shop.example.com"


def settings(quota):
    return quota["limit"], quota["window"], quota.get("timeZone")


class LimitCase(ReportCase):
    def setUp(self):
        self.slug = self.workspace()
        self.new = ("--workspace", self.slug, "--name", "first", "--environment", "live")

    def create(self, *flags):
        return self.one("keys", "create", *self.new, *flags)["key"]

    def account(self, *flags):
        return self.one("accounts", "create", *self.new, *flags)

    def table(self, *arguments):
        return self.cli(*arguments, "-o", "table").stdout


class Settings(LimitCase):
    def test_a_calendar_quota_is_set_changed_and_cleared(self):
        key = self.create(*MADRID)
        self.assertEqual(settings(key["quota"]), (100, "month", "Europe/Madrid"))
        self.assertIn("100/month Europe/Madrid, 100 left", self.table("keys", "get", key["id"]))
        for flags, expected in (
            (("--quota", "5/day"), (5, "day", "Europe/Madrid")),
            (("--time-zone", "Asia/Tokyo"), (5, "day", "Asia/Tokyo")),
            (("--time-zone", ""), (5, "day", "UTC")),
            (("--quota", "7/30d"), (7, "30d", None)),
        ):
            changed = self.one("keys", "update", key["id"], *flags)
            self.assertEqual(settings(changed["quota"]), expected)
        self.assertIsNone(self.one("keys", "update", key["id"], "--quota", "unlimited")["quota"])

    def test_an_anchor_is_set_copied_changed_and_cleared(self):
        key = self.create("--quota", "100/month@17")["id"]
        self.assertIn("100/month@17 UTC, 100 left", self.table("keys", "get", key))
        for text, anchor in (("5/month", 17), ("5/year", None)):
            copy = self.one("keys", "create", "--like", key, "--quota", text)["key"]
            self.assertEqual(copy["quota"].get("anchor"), anchor)
        for flags, anchor in (
            (("--quota", "5/month"), 17),
            (("--anchor", "last"), 31),
            (("--quota", "5/year", "--anchor", "2026-03-17"), "03-17"),
            (("--anchor", ""), None),
        ):
            self.assertEqual(self.one("keys", "update", key, *flags)["quota"].get("anchor"), anchor)

    def test_imported_tables_carry_anchors(self):
        flags = ("--workspace", self.slug, "--environment", "live", "--scopes", "a:b")

        def send(*rows, **options):
            digests = (hashlib.sha256(made_up_token().encode()).hexdigest() for _ in rows)
            lines = ["digest,quota,Quota Anchor", *map(",".join, zip(digests, rows, strict=True))]
            return self.cli("keys", "import", "-", *flags, text_in="\n".join(lines), **options)

        self.assertIn("could mean", send("9/year,03/04/2026", status=1).stderr)
        send("9/month@17,", "9 / Weekly @ Sun,", "9/annual,2026-03-17", "9/year,")
        keys = self.many("keys", "list", "--workspace", self.slug)
        self.assertEqual(
            [key["quota"].get("anchor") for key in keys], [17, "sunday", "03-17", None]
        )

    def test_errors_name_the_flag(self):
        for flags, named in (
            (("--quota", "5/day", "--time-zone", "Mars/Olympus"), "--time-zone: "),
            (("--quota", "5/30d", "--time-zone", "UTC"), "--time-zone: "),
            (("--quota", "unlimited", "--time-zone", "UTC"), "--time-zone: needs a quota"),
            (("--time-zone", "UTC"), "--time-zone"),
            (("--quota", "5/quarter"), "--quota"),
            (("--quota", "5/month@32"), "--quota"),
            (("--quota", "5/month@"), "--quota"),
            (("--quota", "5/day", "--anchor", "17"), "--anchor: "),
            (("--quota", "5/month@3", "--anchor", "17"), "--anchor: "),
            (("--account", self.key(self.slug).id), "--account: "),
            (("--allowed-origin", "shop"), "--allowed-origin "),
        ):
            with self.subTest(flags):
                refused = self.cli("keys", "create", *self.new, *flags, status=USAGE)
                self.assertIn(named, refused.stderr)

    def test_origins_are_set_explained_and_cleared(self):
        flags = ("--allowed-origin", SHOP, "--allowed-origin", "https://*.example.org")
        made = self.one("keys", "create", *self.new, *flags)
        key = made["key"]["id"]
        self.assertCountEqual(made["key"]["allowedOrigins"], flags[1::2])
        self.assertEqual(self.one("explain", key, "--origin", SHOP)["code"], "valid")
        other = self.one("explain", key, "--origin", "https://example.net")
        self.assertEqual(other["code"], "origin_not_allowed")
        self.cli("verify", "--origin", SHOP, text_in=made["token"])
        self.cli("verify", text_in=made["token"], status=NOT_AUTHORISED)
        self.assertNotIn("allowedOrigins", self.one("keys", "update", key, "--allowed-origin=any"))
        self.assertIn(
            f"{SHOP} -> -", self.table("keys", "events", key).replace(", " + flags[3], "")
        )

    def test_keys_join_and_leave_an_account(self):
        account = self.account(*MADRID, "--rate-limit", "10/1s")
        member, other = self.create("--account", account["id"]), self.create()
        self.assertEqual(self.many("accounts", "list", "--workspace", self.slug), [account])
        listed = self.table("accounts", "list", "--workspace", self.slug)
        self.assertRegex(listed, r"10/1s +100/month Europe/Madrid, 100 left")
        members = ("keys", "list", "--workspace", self.slug, "--account", account["id"])
        self.assertEqual([key["id"] for key in self.many(*members)], [member["id"]])
        self.cli("keys", "update", member["id"], "--account", "-")
        self.cli("keys", "update", other["id"], "--account", account["id"])
        self.assertEqual([key["id"] for key in self.many(*members)], [other["id"]])
        self.cli("keys", "rotate", account["id"], status=CONFLICT)

    def test_a_copy_has_the_settings_but_not_the_credits(self):
        account = self.account()["id"]
        old = self.create(*MADRID, "--account", account, "--allowed-origin", SHOP)["id"]
        self.cli("keys", "credit", old, "--units", "5000")
        result = self.cli("keys", "create", "--like", old)
        self.assertIn("5000 credits", result.stderr)
        key = json.loads(result.stdout)["key"]
        self.assertEqual((key["account"], key["allowedOrigins"]), (account, [SHOP]))
        self.assertEqual(key["quota"]["remaining"], 100)
        for quota, expected in (("5/day", (5, "day", "Europe/Madrid")), ("5/1h", (5, "1h", None))):
            key = self.one("keys", "create", "--like", old, "--quota", quota)["key"]
            self.assertEqual(settings(key["quota"]), expected)
        refused = self.cli("keys", "create", "--like", account, status=CONFLICT)
        self.assertIn("it is an account", refused.stderr)

    def test_import_files_carry_the_settings(self):
        first, second = (hashlib.sha256(made_up_token().encode()).hexdigest() for _ in range(2))
        line = {
            "digest": first,
            "name": "from JSON",
            "quota": {"limit": 9, "window": "week", "timeZone": "Asia/Tokyo"},
            "account": self.account()["id"],
            "allowedOrigins": [SHOP],
        }
        table = f'digest,allowed_origins\n{second},"{SHOP}, https://b.example.com"\n'
        flags = ("--workspace", self.slug, "--environment", "live", "--scopes", "a:b")
        for text in (json.dumps(line) + "\n", table):
            self.cli("keys", "import", "-", *flags, text_in=text)
        one, two = self.many("keys", "list", "--workspace", self.slug)
        self.assertEqual(settings(one["quota"]), (9, "week", "Asia/Tokyo"))
        self.assertEqual((one["account"], one["allowedOrigins"]), (line["account"], [SHOP]))
        self.assertCountEqual(two["allowedOrigins"], [SHOP, "https://b.example.com"])

    def test_a_workspace_has_a_maximum_key_lifetime(self):
        flags = ("short", "--name", "Short", "--prefix", "sh", "--environment", "live")
        made = self.one("workspaces", "create", *flags, "--max-key-lifetime", "90d")
        self.assertEqual(made["maxKeyLifetime"], "90d")
        update = ("workspaces", "update", "short", "--max-key-lifetime")
        self.assertIn("--max-key-lifetime: ", self.cli(*update, "soon", status=USAGE).stderr)
        self.assertNotIn("maxKeyLifetime", self.one(*update, "unlimited"))


class Balances(LimitCase):
    def test_a_charge_counts_once_and_credits_cover_the_debt(self):
        key = self.create(*MADRID)["id"]
        charge = ("keys", "charge", key, "--cost", "110", "--idempotency-key", "job-7")
        first, again = self.cli(*charge), self.cli(*charge)
        self.assertEqual(json.loads(first.stdout)["quota"]["remaining"], -10)
        self.assertEqual((first.stderr, again.stdout), ("", first.stdout))
        self.assertIn("already made", again.stderr)
        self.assertIn("-10 left (debt 10)", self.table("keys", "get", key))
        credited = self.table("keys", "credit", key, "--units", "50", "--reason", "order 118")
        self.assertIn("100/month Europe/Madrid, 40 left (credits 40)", credited)
        events = self.table("keys", "events", key, "--uses")
        self.assertIn(f"charged 110 to {key}, -10 left", events)
        self.assertRegex(events, "KeyCredited .* order 118 +units=50")
        history = self.items("key", key)
        self.assertEqual([event["proved"] for event in history], [True] * 3)

    def test_credits_are_not_lost_to_a_debt_that_a_higher_limit_covers(self):
        key = self.create(*MADRID)["id"]
        self.cli("keys", "charge", key, "--cost", "110")
        self.cli("keys", "update", key, "--quota", "1000")
        credited = self.table("keys", "credit", key, "--units", "50")
        self.assertIn("1000/month Europe/Madrid, 940 left (credits 50)", credited)

    def test_a_quota_can_lose_its_window(self):
        key = self.create(*MADRID)["id"]
        quota = self.one("keys", "update", key, "--quota", "0/never")["quota"]
        self.assertEqual(quota, {"limit": 0, "window": None, "remaining": 0, "resetsAt": None})

    def test_amounts_are_checked(self):
        key = self.create()["id"]
        self.assertIn("--cost", self.cli("keys", "charge", key, status=USAGE).stderr)
        self.cli("keys", "charge", key, "--cost", "1.5", status=USAGE)
        self.assertIn("--units", self.cli("keys", "credit", key, "--units", 0, status=USAGE).stderr)
        self.cli("keys", "credit", key, "--units", "5", status=CONFLICT)


class Reports(LimitCase):
    def test_reports_leave_accounts_out(self):
        self.expect(self.root.patch(f"/v1/workspaces/{self.slug}", {"emptyScopes": "all"}))
        account = self.account()["id"]
        key = self.create("--account", account, "--all")["id"]
        for report in ("inventory", "no-expiry"):
            items = self.items(report, "--workspace", self.slug)
            self.assertEqual([(item["id"], item["account"]) for item in items], [(key, account)])
        privileged = self.items("privileged", "--workspace", self.slug)
        self.assertEqual([item["keyId"] for item in privileged], [key])

    def test_keys_that_outlive_the_maximum_are_listed(self):
        endless, long = self.create()["id"], self.create("--expires-at", "91d")["id"]
        self.create("--expires-at", "89d")
        self.act(self.create()["id"], "revoke")
        self.account()
        report = ("over-lifetime", "--workspace", self.slug)
        self.assertEqual(self.items(*report), [])
        update = ("workspaces", "update", self.slug, "--max-key-lifetime")
        seq = self.one(*update, "90d")["seq"]
        self.act(self.create()["id"], "rotate")
        self.assertEqual(list(self.by_id(*report)), [endless, long])
        self.cli(*update, "unlimited")
        # Without workspaces:read, the report finds the maximum in the events.
        for token in (None, self.admin(["keys:read", "events:read"]).token):
            self.assertEqual(self.items(*report, token=token), [])
            then = self.by_id(*report, "--as-of", seq, token=token)
            self.assertEqual(list(then), [endless, long])
            self.assertEqual(then[long]["maxKeyLifetime"], "90d")

    def test_a_charge_is_not_an_accepted_check_of_a_revoked_key(self):
        key = self.create(*MADRID)["id"]
        self.act(key, "revoke")
        self.cli("keys", "charge", key, "--cost", "3")
        (item,) = self.items("revocations", "--workspace", self.slug)
        self.assertEqual((item["acceptedAfter"], item["acceptedAfterMs"]), (0, None))


class Doctor(unittest.TestCase):
    def test_a_time_zone_that_the_server_cannot_read_is_a_warning(self):
        zones, zone = Zones(self.enterContext(tempfile.TemporaryDirectory())), "Test/Zone"
        zones.set_midnight(zone, 0)
        server = Server(environment=zones.environment)
        self.addCleanup(server.close)
        server.init()
        server.start()

        def run(*arguments):
            url = f"http://{server.host}:{server.port}"
            environment = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": server.root_token}
            result = run_program(*arguments, environment=environment)
            self.assertEqual(result.returncode, 0, (result.stdout, result.stderr))
            return result.stdout

        named = ("--name", "Acme", "--environment", "live")
        run("workspaces", "create", "acme", "--prefix", "ac", *named)
        run("keys", "create", "--workspace", "acme", *named, "--quota=5/day", "--time-zone", zone)
        self.assertNotIn("time zones", run("doctor"))
        zones.remove(zone)
        server.restart()
        self.assertRegex(
            run("doctor"), rf"warn +time zones +the server can't read {zone} \(used by"
        )

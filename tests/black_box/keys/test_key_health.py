"""Lists say which keys need attention, sort them, and count them."""

import random

from harness.budget import SEED
from harness.cases import MovedClockCase
from harness.moved_clock import DAY, HOUR
from harness.terminal import TerminalCase

STATUSES = ("active", "suspended", "expired", "revoked", "pending")
COUNTED = {status: f"status={status}" for status in STATUSES} | {
    "total": "sessions=false",
    "refused": "refused=true",
    "revokedTried": "revokedTried=true",
    "neverExpires": "status=active&neverExpires=true",
    "fullAccess": "status=active&fullAccess=true",
    "oldSecretInUse": "status=active&oldSecretInUse=true",
    "unusedFor90d": "status=active&unusedSince=-90d",
    "notRotatedFor180d": "status=active&rotatedBefore=-180d",
    "expiringIn7d": "status=active&expiresBefore=7d",
    "expiringInUse": "status=active&expiresBefore=7d&usedSince=-7d",
    "quotaNear": "status=active&quotaUsed=80",
    "quotaUsedUp": "status=active&quotaUsed=100",
}
SORTED_BY = {
    "name": lambda key: key["name"].lower().replace("é", "e"),
    "lastUsed": lambda key: key["lastUsedAt"] or "",
    "expires": lambda key: key["expiresAt"] or "never",
    "quota": lambda key: key["health"].get("quota", {"percent": -1})["percent"],
}


class KeyHealth(MovedClockCase, TerminalCase):
    def setUp(self):
        self.home = self.workspace()
        self.path = f"/v1/workspaces/{self.home}"

    def page(self, query, of="keys"):
        return self.expect(self.root.get(f"{self.path}/{of}?{query}"))

    def ids(self, query, of="keys", cursor=""):
        found = []
        while cursor is not None:
            page = self.page(f"{query}&cursor={cursor}", of)
            found += [key["id"] for key in page["items"]]
            cursor = page["nextCursor"]
        return found

    def health(self, key_id):
        return self.document(key_id, "?health=true")["health"]

    def account(self, **fields):
        body = {"name": "Globex", "environment": "live", **fields}
        return self.expect(self.root.post(f"{self.path}/accounts", body), 201)["id"]

    def check(self, key, code="valid", **fields):
        """Makes a check that is later than all before it, and waits until it is recorded."""
        self.clock.move(1)
        self.assertEqual(self.code(key.token, durable=True, **fields), code)
        self.wait_until_recorded()

    def one_of_each(self):
        fields = {
            "pending": {"notBefore": "+1d"},
            "expired": {"expiresAt": "+1h"},
            "expiring": {"expiresAt": "+2d"},
            "quota_near": {"quota": {"limit": 10}},
            "quota_used_up": {"quota": {"limit": 10}},
            "ok": {"scopes": ["*"]},
        }
        plain = ("revoked", "revoked_tried", "suspended", "refused", "old_secret_in_use")
        keys = {
            name: self.key(self.home, name=name, **fields.get(name, {}))
            for name in (*fields, *plain)
        }
        self.clock.move(2 * HOUR)
        self.check(keys["revoked"], "insufficient_scope", scopes=["a:read"])
        self.check(keys["ok"])
        for name in ("revoked", "revoked_tried"):
            self.act(keys[name].id, "revoke")
        for name in ("ok", "old_secret_in_use"):
            self.act(keys[name].id, "rotate", {"grace": "1h"})
        self.act(keys["suspended"].id, "suspend")
        self.check(keys["revoked_tried"], "revoked")
        self.check(keys["refused"], "insufficient_scope", scopes=["a:read"])
        self.check(keys["old_secret_in_use"])
        self.check(keys["expiring"])
        self.check(keys["quota_near"], cost=8)
        self.check(keys["quota_used_up"], cost=10)
        return keys

    def test_each_state_has_its_filter_and_each_count_its_list(self):
        self.key(self.home, name="ok")
        self.clock.move(200 * DAY)
        keys = self.one_of_each()
        for key in self.page("health=true")["items"]:
            self.assertEqual(key["health"]["state"], key["name"])
        for query, names in {
            "refused=true": "refused",
            "revokedTried=true": "revoked_tried",
            "oldSecretInUse=true": "old_secret_in_use",
            "fullAccess=true": "ok",
            "neverExpires=false": "expired expiring",
            "quotaUsed=80": "quota_near quota_used_up",
            "quotaUsed=81": "quota_used_up",
            "usedSince=-1h&expiresBefore=7d": "expiring",
            f"ids={keys['ok'].id},{keys['refused'].id}&refused=false": "ok",
        }.items():
            self.assertEqual(self.ids(query), [keys[name].id for name in names.split()], query)
        self.assertNotIn(0, self.page("counts=true")["counts"].values())
        for search in ("limit=2", "limit=1&q=QUOTA", "q=revoked&order=-name", "environment=test"):
            listed = {name: len(self.ids(f"{search}&{more}")) for name, more in COUNTED.items()}
            self.assertEqual(self.page(f"{search}&counts=true")["counts"], listed)
        self.act(keys["old_secret_in_use"].id, "retire")
        self.assertEqual(self.ids("oldSecretInUse=true"), [])

    def test_no_scopes_are_full_access_where_the_workspace_says_so(self):
        home = self.workspace(emptyScopes="all")
        self.path = f"/v1/workspaces/{home}"
        full, narrow = self.key(home), self.key(home, scopes=["a:*"])
        self.assertEqual(self.ids("fullAccess=true"), [full.id])
        self.assertEqual(self.ids("fullAccess=false"), [narrow.id])

    def test_a_key_has_the_troubles_of_its_account(self):
        self.expect(
            self.root.post(
                f"{self.path}/plans", {"slug": "pro", "quota": {"limit": 100, "window": "month"}}
            ),
            201,
        )
        account, calm = self.account(plan="pro"), self.account()
        busy, idle = (self.key(self.home, account=account) for _ in range(2))
        alone = self.key(self.home)
        self.assertEqual(self.ids("hasAccount=false"), [alone.id])
        self.check(busy, cost=95)
        self.assertEqual(self.health(idle.id)["state"], "account_quota_near")
        self.check(busy, cost=5)
        self.check(busy, "quota_exceeded")
        shared = {"name": "Globex", "quota": {"used": 100, "total": 100, "percent": 100}}
        self.assertEqual(
            self.health(idle.id), {"state": "account_quota_used_up", "account": shared}
        )
        self.assertEqual(self.health(account)["refusal"]["code"], "quota_exceeded")
        self.assertEqual(self.ids("refused=true&quotaUsed=100", "accounts"), [account])
        self.assertEqual(self.ids("order=quota&limit=1", "accounts"), [calm, account])
        self.act(account, "credit", {"units": 100})
        self.assertEqual(self.health(busy.id)["state"], "ok")
        self.check(busy, cost=20)
        self.assertEqual(self.health(account)["quota"], {"used": 120, "total": 200, "percent": 60})
        self.act(account, "charge", {"cost": 90})
        self.assertEqual(self.health(account)["quota"], {"used": 210, "total": 200, "percent": 100})
        self.clock.move(32 * DAY)
        self.assertEqual(self.health(account)["quota"], {"used": 0, "total": 100, "percent": 0})
        self.act(account, "suspend")
        self.assertEqual(self.health(idle.id)["state"], "account_suspended")

    def test_a_quotas_refusal_ends_with_a_top_up_or_a_new_window(self):
        self.clock.begin_window(HOUR)
        limit = {"limit": 10, "window": "1h"}
        for action, body in (("credit", {"units": 50}), ("refund", {"cost": 10}), (None, None)):
            account = self.account(quota=limit)
            key = self.key(self.home, account=account)
            self.check(key, cost=10)
            # The top-up overtakes the record of this denial.
            self.assertEqual(self.code(key.token), "quota_exceeded")
            if action:
                self.act(account if action == "credit" else key.id, action, body)
            else:
                self.clock.move(HOUR)
            self.wait_until_recorded()
            with self.subTest(action):
                self.assertEqual(self.health(key.id)["state"], "ok")
                self.assertEqual(self.ids("refused=true"), [])

    def test_only_a_later_refund_ends_a_denial(self):
        self.clock.begin_window(HOUR)
        key = self.key(self.home, account=self.account(quota={"limit": 1000}))
        self.check(key, cost=500)
        self.act(key.id, "refund", {"cost": 1})
        self.clock.move(1)
        self.check(key, "quota_exceeded", cost=600)
        self.assertEqual(self.health(key.id)["state"], "refused")
        self.act(key.id, "refund", {"cost": 400})
        self.assertEqual(self.health(key.id)["state"], "ok")

    def test_later_events_neither_revive_nor_end_a_denial(self):
        for refund_first, state in ((False, "ok"), (True, "refused")):
            self.clock.begin_window(HOUR)
            account = self.account(quota={"limit": 1000})
            key, busy = (self.key(self.home, account=account) for _ in range(2))
            self.check(key, cost=500)
            if refund_first:
                self.act(key.id, "refund", {"cost": 1})
            self.check(key, "quota_exceeded", cost=600)
            if not refund_first:
                self.act(key.id, "refund", {"cost": 400})
            self.clock.move(120)
            for _ in range(70):
                self.act(busy.id, "charge", {"cost": 1})
            with self.subTest(refund_first=refund_first):
                self.assertEqual(self.health(key.id)["state"], state)

    def test_a_check_that_costs_more_than_is_left_stays_refused(self):
        key = self.key(self.home, account=self.account(quota={"limit": 10}))
        self.check(key, cost=2)
        self.check(key, "quota_exceeded", cost=9)
        self.assertEqual(self.health(key.id)["state"], "refused")

    def test_a_refusal_outlasts_a_restart_but_not_a_day(self):
        self.clock.begin_window(DAY)
        self.clock.move(23 * HOUR)
        never, broken, mended, other = (self.key(self.home) for _ in range(4))
        self.check(broken)
        for key in (never, broken, mended):
            self.check(key, "insufficient_scope", scopes=["a:read"])
        self.check(mended)
        # A new day stores the sums, so a start doesn't read these checks again.
        self.clock.move(2 * HOUR)
        self.check(other)
        for start in (self.connect, self.crash, self.restart):
            start()
            self.assertEqual(self.ids("refused=true"), [never.id, broken.id])
            self.assertEqual(self.health(never.id)["refusal"]["code"], "insufficient_scope")
        self.clock.move(23 * HOUR)
        self.assertEqual(self.ids("refused=true"), [])

    def test_a_throttled_key_stays_refused_while_some_checks_pass(self):
        self.clock.begin_window(HOUR)
        key = self.key(self.home, rateLimit={"limit": 1, "window": "1m"})
        self.check(key)
        self.check(key, "rate_limited")
        self.clock.move(130)
        self.check(key)
        self.assertEqual(self.health(key.id)["state"], "refused")
        self.clock.move(300)
        self.assertEqual(self.health(key.id)["state"], "ok")

    def test_pages_follow_each_order_through_ties(self):
        choose = random.Random(SEED).choice
        for _ in range(70):
            key = self.key(
                self.home,
                name=choose(("Zoe", "ana", "Émile", "eva", "EVA", "語" * 200)),
                expiresAt=choose((None, "2040-01-01T00:00:00Z", "2041-01-01T00:00:00Z")),
                quota=choose((None, {"limit": 10}, {"limit": 100})),
            )
            if cost := choose((0, 1, 5, 10)):
                self.verify(key.token, cost=cost, durable=True)
        keys = self.page("health=true")["items"]
        for order, value in SORTED_BY.items():
            wanted = [key["id"] for key in sorted(keys, key=value)]
            self.assertEqual(self.ids(f"order={order}&limit=7"), wanted, order)
            self.assertEqual(self.ids(f"order=-{order}&limit=9"), wanted[::-1], order)
        for order in ("order=oldest&limit=7", "order=newest&limit=7"):
            self.assertEqual(self.ids(f"{order}&counts=true"), self.ids(order))
            cursor = self.page(f"{order}&counts=true")["nextCursor"]
            self.assertEqual(self.ids(order, cursor=cursor), self.ids(order)[7:])

    def test_a_pass_of_several_turns_misses_no_key(self):
        fields = {"environment": "live", "scopes": []}
        items = [
            fields | {"name": f"{n * 37 % 4500:04}", "digest": f"sha256:{n:064}"}
            for n in range(4500)
        ]
        self.expect(self.root.post(f"{self.path}/keys:import", {"items": items}), 201)
        for order, names in (("name", ["0000", "0001"]), ("-name", ["4499", "4498"])):
            page = self.page(f"order={order}&counts=true&limit=2")
            self.assertEqual([key["name"] for key in page["items"]], names)
            self.assertEqual(page["counts"]["total"], 4500)

    def test_a_cursor_stays_put_when_keys_change(self):
        ids = [self.key(self.home, name=name).id for name in "cdef"]
        cursor = self.page("order=name&limit=2")["nextCursor"]
        self.expect(self.root.patch(f"/v1/keys/{ids[1]}", {"name": "a"}))
        self.key(self.home, name="b")
        self.assertEqual(self.ids("order=name", cursor=cursor), ids[2:])
        for order in ("-name", "expires", "oldest"):
            self.problem(self.root.get(f"{self.path}/keys?order={order}&cursor={cursor}"), 400)

    def test_what_cannot_be_answered_is_refused(self):
        present = ("health", "counts", "refused", "quotaUsed=1", "usedSince=-1d", "order=name")
        wrong = ("quotaUsed=0", "quotaUsed=101", "ids=", "ids=x", "order=name&cursor=AA")
        for query in (*wrong, *(f"asOf=1&{one}" for one in present)):
            self.problem(self.root.get(f"{self.path}/keys?{query}"), 400)

    def test_a_record_with_its_health_can_be_sent_back(self):
        record = self.document(self.key(self.home).id, "?health=true") | {"name": "new"}
        self.assertEqual(
            self.expect(self.root.patch(f"/v1/keys/{record['id']}", record))["name"], "new"
        )

    def test_a_customer_gets_the_state_but_neither_the_account_nor_other_keys(self):
        account = self.account(quota={"limit": 0})
        own, other = (self.key(self.home, owner=name, account=account) for name in ("ana", "bo"))
        opened = self.expect(self.root.post(f"{self.path}/portal-sessions", {"owner": "ana"}), 201)
        portal, path = self.server.client(opened["token"]), f"/portal/{self.home}{self.path}/keys"
        (key,) = self.expect(portal.get(f"{path}?health=true&ids={own.id},{other.id}"))["items"]
        self.assertEqual((key["id"], key["health"]), (own.id, {"state": "account_quota_used_up"}))
        for query in ("counts=true", "order=name"):
            self.problem(portal.get(f"{path}?{query}"), 400)

    def test_the_command_line_has_the_filters(self):
        self.one_of_each()
        keys, accounts = ((what, "list", "--workspace", self.home) for what in ("keys", "accounts"))
        for flags, names in {
            "--refused": ["refused"],
            "--revoked-tried": ["revoked_tried"],
            "--old-secret-in-use": ["old_secret_in_use"],
            "--full-access --never-expires --used-since -1d": ["ok"],
            "--quota-used 80 --order -quota": ["quota_used_up", "quota_near"],
        }.items():
            listed = self.many(*keys, "--health", *flags.split())
            self.assertEqual([key["health"]["state"] for key in listed], names)
        self.assertEqual(self.one(*keys, "--counts", "--search", "quota")["total"], 2)
        self.account(quota={"limit": 0})
        table = self.cli(*accounts, "--quota-used", "100", "--health", "-o", "table").stdout
        self.assertRegex(table, r"quota_used_up +100")

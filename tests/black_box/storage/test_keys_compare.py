"""After a restore, `keys compare` repeats what restricted access, and lists what else was lost."""

import json
import pathlib
import subprocess
from typing import Any

from harness.cases import Key, MovedClockCase, seconds_of
from harness.light_edge import make_group
from harness.program import Server, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver

NOT_AUTHORIZED, CONFLICT = 4, 5
EARLY, LATE = "2090-01-01T00:00:00.000Z", "2091-01-01T00:00:00.000Z"
CHANGES = "KeyChanged,KeyScoped,KeyRotated,KeySuspended,KeyRevoked,WorkspaceChanged,WebhookSet"


def per(limit: int, window: str | None) -> dict:
    return {"limit": limit, "window": window}


# A field, with its value in the backup, in the other copy, and after --revoke.
FIELDS = [
    ("scopes", ["a:*", "b:read"], ["a:read", "c:read"], ["a:read"]),
    ("scopes", ["a:read"], ["a:*"], ["a:read"]),
    ("scopes", ["a:read"], ["b:read"], []),
    ("expiresAt", LATE, EARLY, EARLY),
    ("expiresAt", None, "2020-01-01T00:00:00.000Z", "2020-01-01T00:00:00.000Z"),
    ("expiresAt", EARLY, None, EARLY),
    ("notBefore", EARLY, LATE, LATE),
    ("notBefore", LATE, EARLY, LATE),
    ("allowedIps", ["192.0.2.0/24"], ["192.0.2.7", "198.51.100.0/24"], ["192.0.2.7"]),
    ("allowedIps", ["192.0.2.7"], [], ["192.0.2.7"]),
    ("allowedOrigins", ["https://*.a.test"], ["https://b.a.test"], ["https://b.a.test"]),
    ("resource", None, {"kind": "agent", "id": "1"}, {"kind": "agent", "id": "1"}),
    # The environment allows 1,000 a minute.
    ("rateLimit", None, per(5000, "1m"), None),
    ("rateLimit", per(5000, "1m"), None, per(1000, "1m")),
    ("rateLimit", per(10, "1s"), per(120, "1m"), per(2, "1s")),
    ("quota", per(5000, "1d") | {"lease": True}, per(5, "1d") | {"lease": False}, per(5, "1d")),
    ("quota", per(100, "month"), per(50, None), per(50, None)),
    ("quota", per(100, None), per(50, "day"), per(50, None)),
    ("quota", per(100, "1d"), None, per(100, "1d")),
    ("name", "old", "new", "old"),
]


class KeysCompare(MovedClockCase):
    """Each test backs up the class's server, changes it, and continues on the restored backup."""

    arguments = ALLOW_LOOPBACK

    def setUp(self) -> None:
        live = {"name": "live", "tag": "live", "rateLimit": per(1000, "1m")}
        self.home = self.workspace(environments=[live], requireCustomer=False)
        self.restored = Server(self.arguments, environment=self.clock.environment)
        self.addCleanup(self.restored.close)
        self.export = self.restored.directory / "events.ndjson"
        self.token, self.asked = self.server.root_token, self.server

    def command(self, *arguments: object, code: int = 0) -> subprocess.CompletedProcess:
        url = f"http://127.0.0.1:{self.asked.port}"
        environment = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.token}
        result = run_program(*arguments, environment=environment | self.clock.environment)
        self.assertEqual(result.returncode, code, result)
        return result

    def back_up(self) -> None:
        self.command("backup", "--to", self.restored.directory / "backup")

    def restore(self) -> None:
        self.export.write_text(self.command("events", "list", "-o", "ndjson").stdout)
        backup, log_key = self.restored.directory / "backup", self.server.saved_key()
        self.command(
            "restore", "--from", backup, "--data", self.restored.data, "--log-key", log_key
        )
        self.assert_a_restore_repeats_the_same(backup)
        self.asked = self.restored.start()
        self.root, self.anonymous = self.restored.client(self.token), self.restored.client()

    def assert_a_restore_repeats_the_same(self, backup: pathlib.Path) -> None:
        """Beside the newer ledger, a restore does what --revoke can, and fails for the rest."""
        other = Server(self.arguments, environment=self.clock.environment)
        self.addCleanup(other.close)
        flags = ("--data", other.data, "--log-key", self.server.data / "log.key")
        done = run_program("restore", "--from", backup, *flags, environment=self.clock.environment)
        token, self.token = self.token, self.command("init", "--recover", *flags[:2]).stdout.strip()
        self.asked = other.start()
        found = self.compare().values()
        for item in found:
            self.assertEqual(item["missing"], item["manual"], item)
        is_left = any(item["manual"] for item in found)
        self.assertEqual(done.returncode, CONFLICT if is_left else 0, done)
        other.stop()
        self.token = token

    def compare(self, *flags: str, code: int = 0) -> dict[str, Any]:
        result = self.command("keys", "compare", "--with", self.export, *flags, code=code)
        return {item["id"]: item for item in map(json.loads, result.stdout.splitlines())}

    def newest_change(self) -> list:
        return self.expect(self.root.get(f"/v1/events?type={CHANGES}&order=newest&limit=1"))[
            "items"
        ]

    def repeat(self, code: int = 0) -> dict[str, Any]:
        """Runs --revoke twice, and returns what the first run listed."""
        found = self.compare("--revoke", "--yes", code=code)
        newest = self.newest_change()
        for item in self.compare("--revoke", "--yes", code=code).values():
            self.assertEqual(item["missing"], item["manual"], item)
        self.assertEqual(self.newest_change(), newest)
        return found

    def change(self, key_id: str, **fields: object) -> None:
        if "scopes" in fields:
            self.expect(self.root.put(f"/v1/keys/{key_id}/scopes", fields))
        else:
            self.expect(self.root.patch(f"/v1/keys/{key_id}", fields))

    def rotate(self, key: Key, grace: str = "7d") -> str:
        return self.act(key.id, "rotate", {"grace": grace})["token"]

    def account(self, limit: int) -> str:
        body = {"name": "Globex", "environment": "live", "quota": per(limit, "1d")}
        return self.expect(self.root.post(f"/v1/workspaces/{self.home}/accounts", body), 201)["id"]

    def test_lost_plans_are_listed_and_no_repair_exceeds_a_plan(self) -> None:
        plans = f"/v1/workspaces/{self.home}/plans"
        self.expect(self.root.post(plans, {"slug": "pro", "quota": per(10, "1d")}), 201)
        raised, lowered, moved = (self.key(self.home, plan="pro").id for _ in range(3))
        self.back_up()
        self.expect(self.root.post(plans, {"slug": "free"}), 201)
        self.change(raised, quota=per(99, "1d"))
        self.change(lowered, quota=per(5, "1d"))
        self.change(moved, plan="free")
        self.restore()
        table = self.command("keys", "compare", "--with", self.export, "-o", "table").stdout
        heading, row = table.splitlines()[:2]
        self.assertRegex(row[heading.index("CHANGED THERE") :], r"^\d{4}-\d\d-\d\d")
        found = self.repeat(code=CONFLICT)
        self.assertEqual(found[moved]["manual"], ["plan"])
        self.assertEqual(found[f"{self.home}/free"]["lost"], ["created"])
        limits = [self.document(key)["limits"]["quota"]["limit"] for key in (raised, lowered)]
        self.assertEqual(limits, [10, 5])

    def plan(self, slug: str, **terms: object) -> str:
        plans = f"/v1/workspaces/{self.home}/plans"
        self.expect(self.root.post(plans, {"slug": slug} | terms), 201)
        return f"{plans}/{slug}"

    def test_the_smaller_overdraft_wins(self) -> None:
        terms = per(100, "1d") | {"overdraft": 5}
        cases = [
            (path, there, wanted)
            for n, (there, wanted) in enumerate(((None, None), (2, 2), (9, 5)))
            for path in (
                self.plan(f"p{n}", quota=terms),
                f"/v1/keys/{self.key(self.home, quota=terms).id}",
            )
        ]
        self.back_up()
        for path, there, _ in cases:
            self.expect(self.root.patch(path, {"quota": {"overdraft": there}}))
        self.restore()
        self.repeat()
        for path, _, wanted in cases:
            self.assertEqual(self.expect(self.root.get(path))["quota"].get("overdraft"), wanted)

    def test_plans_keep_only_what_both_copies_allow(self) -> None:
        leased = per(5000, "month") | {"lease": True, "anchor": 17}
        cases = [
            ("quota", leased, per(5, "month") | {"lease": False, "anchor": None}, 5),
            ("quota", None, per(5, "1d"), 5),
            ("quota", per(5, "1d"), per(9, "1d"), 5),
            ("quota", per(5, "1d"), None, 5),
            ("rateLimit", per(10, "1s"), per(120, "1m"), 2),
            ("rateLimit", None, per(7, "1m"), 7),
            ("rateLimit", per(7, "1m"), None, 7),
        ]
        plans = {self.plan(f"p{n}", **{case[0]: case[1]}): case for n, case in enumerate(cases)}
        renamed, deleted = (self.plan(slug, quota=per(5, "1d")) for slug in ("renamed", "deleted"))
        self.back_up()
        for path, (name, _, there, _) in plans.items():
            self.expect(self.root.patch(path, {name: there}))
        self.expect(self.root.patch(renamed, {"name": "New"}))
        self.expect(self.root.delete(deleted), 204)
        self.restore()
        self.expect(self.root.patch(renamed, {"quota": per(50, "1d")}))
        found = self.repeat()
        for path, (name, _, _, limit) in plans.items():
            self.assertEqual(self.expect(self.root.get(path))[name]["limit"], limit, path)
        self.assertEqual(self.expect(self.root.get(renamed))["quota"]["limit"], 50)
        self.assertEqual(found[f"{self.home}/deleted"]["lost"], ["deleted"])

    def test_a_plans_rate_limit_above_the_environments_is_left_to_the_operator(self) -> None:
        high = per(5000, "1m")
        changes = {self.plan("added"): high, self.plan("removed", rateLimit=high): None}
        self.back_up()
        for path, rate in changes.items():
            self.expect(self.root.patch(path, {"rateLimit": rate}))
        self.restore()
        found = self.repeat(code=CONFLICT)
        for slug in ("added", "removed"):
            self.assertEqual(found[f"{self.home}/{slug}"]["manual"], ["rateLimit"])
        for path, rate in changes.items():
            self.expect(self.root.patch(path, {"rateLimit": rate}))
        self.repeat()

    def test_a_key_gets_the_limit_that_a_plan_gave_it_in_the_other_copy(self) -> None:
        self.plan("pro", quota=per(10, "1d"))
        returned = self.key(self.home, plan="pro", quota=per(99, "1d")).id
        joined = self.key(self.home).id
        self.back_up()
        self.change(returned, quota=None)
        self.plan("free", quota=per(3, "1d"))
        body = {"name": "Globex", "environment": "live", "plan": "free"}
        account = self.expect(self.root.post(f"/v1/workspaces/{self.home}/accounts", body), 201)
        self.change(joined, account=account["id"])
        self.restore()
        self.repeat()
        limits = [self.document(key)["quota"]["limit"] for key in (returned, joined)]
        self.assertEqual(limits, [10, 3])

    def test_edge_groups_are_narrowed_again_and_a_replaced_token_is_reported(self) -> None:
        slugs, groups = [self.home, self.workspace()], "/v1/edge-groups"
        removed, narrowed, rotated = (
            make_group(self.server, name, slugs, ["owner"]).id for name in "abc"
        )
        self.back_up()
        self.expect(self.root.delete(f"{groups}/{removed}"), 204)
        narrower = {"workspaces": [self.home], "disclose": ["name"]}
        self.expect(self.root.patch(f"{groups}/{narrowed}", narrower))
        self.expect(self.root.post(f"{groups}/{rotated}:rotate", {"grace": "0s"}))
        new = make_group(self.server, "d", slugs).id
        self.restore()
        found = self.repeat(code=CONFLICT)
        self.assertEqual((found[new]["lost"], found[rotated]["manual"]), (["created"], ["token"]))
        self.problem(self.root.get(f"{groups}/{removed}"), 404)
        group = self.expect(self.root.get(f"{groups}/{narrowed}"))
        self.assertEqual((group["workspaces"], group["disclose"]), ([self.home], []))
        for grace, is_listed in (("1h", True), ("0s", False)):
            self.expect(self.root.post(f"{groups}/{rotated}:rotate", {"grace": grace}))
            self.assertEqual(rotated in self.compare(), is_listed)

    def test_ended_tokens_end_again_and_the_others_keep_working(self) -> None:
        leaked, one_of_three, graceful, replaced = (self.key(self.home) for _ in range(4))
        short_lived = self.key(self.workspace(maxKeyLifetime="30d"))
        second = self.rotate(one_of_three)
        kept = [self.rotate(leaked), self.rotate(one_of_three)]
        self.back_up()
        self.expect(self.root.post("/v1/tokens:revoke", {"tokens": [leaked.token, second]}))
        self.rotate(graceful, "1h")
        self.rotate(replaced, "0s")
        self.rotate(short_lived, "0s")
        grace_end = seconds_of(self.document(graceful.id)["secrets"][0]["validUntil"])
        self.restore()
        kept += [one_of_three.token, graceful.token, self.rotate(replaced)]
        self.assertEqual(self.compare()[leaked.id]["missing"], ["rotated"])
        self.assertEqual(self.code(leaked.token), "valid")
        found = self.repeat()
        for token in (leaked.token, second, replaced.token, short_lived.token):
            self.assertEqual(self.code(token), "revoked")
        self.assertEqual({self.code(token) for token in kept}, {"valid"})
        self.assertEqual((found[leaked.id]["lost"], found[graceful.id]["lost"]), ([], ["token"]))
        repeated_end = seconds_of(self.document(graceful.id)["secrets"][0]["validUntil"])
        self.assertAlmostEqual(repeated_end, grace_end, delta=60)
        expiry = self.document(short_lived.id)["expiresAt"]
        self.assertEqual(expiry, short_lived.document["expiresAt"])

    def test_a_key_keeps_only_what_both_copies_allow(self) -> None:
        keys = [self.key(self.home, **{name: before}) for name, before, _, _ in FIELDS]
        moved = self.key(self.home, allowedIps=["192.0.2.7"])
        swapped = self.key(self.workspace(emptyScopes="all"), scopes=["a:read"])
        resumed_there, resumed_here = self.key(self.home), self.key(self.home)
        self.act(resumed_there.id, "suspend")
        self.act(resumed_here.id, "suspend")
        self.back_up()
        for key, (name, _, there, _) in zip(keys, FIELDS, strict=True):
            self.change(key.id, **{name: there})
        self.change(moved.id, allowedIps=["192.0.2.8"])
        self.change(swapped.id, scopes=["b:read"])
        self.act(resumed_there.id, "resume")
        self.restore()
        self.act(resumed_here.id, "resume")
        found = self.repeat()
        for key, (name, before, there, after) in zip(keys, FIELDS, strict=True):
            with self.subTest(name=name, before=before, there=there):
                value = self.document(key.id)[name]
                if name == "quota":
                    value = per(value["limit"], value["window"])
                self.assertEqual(value, after)
                self.assertEqual(found[key.id]["lost" if before == after else "missing"], [name])
        for key in (moved, swapped, resumed_there):
            self.assertEqual(self.code(key.token), "suspended")
        self.assertEqual(found[resumed_there.id]["lost"], ["resumed"])
        self.assertEqual(self.code(resumed_here.token), "valid")

    def test_lost_units_are_listed_and_billed_once(self) -> None:
        account = self.account(100)
        self.change(account, quota=per(100, None))
        member, refunded = (
            self.key(self.home, account=account),
            self.key(self.home, quota=per(9, None)),
        )
        self.verify(refunded.token, cost=5)
        self.back_up()
        lost, orphan = self.key(self.home, account=account), self.key(self.home, quota=per(9, None))
        for key, cost in ((member, 10), (lost, 3), (orphan, 1)):
            self.verify(key.token, cost=cost)
        self.act(account, "credit", {"units": 50})
        self.act(account, "charge", {"cost": 4})
        self.act(refunded.id, "refund", {"cost": 2})
        self.restore()
        found = self.compare()
        self.assertEqual(found[member.id]["there"], {"usage": 10})
        self.assertEqual(found[account]["there"], {"credits": 50, "usage": 4})
        # Idempotency keys don't help another caller.
        other = self.admin(["*"])
        for token in (self.token, self.token, other.token):
            self.token = token
            self.compare("--bill", "--yes", code=CONFLICT)  # nobody can pay for the orphan
            left = [self.document(one)["quota"]["remaining"] for one in (account, refunded.id)]
            self.assertEqual(left, [133, 6])

    def test_lost_meters_are_billed_once_and_a_plan_loses_its_scopes_again(self) -> None:
        home = f"/v1/workspaces/{self.home}"
        self.expect(self.root.patch(home, {"meters": {"emails": {}, "texts": {}}}))
        quotas = {m: {"kind": "quota", "meter": m} | per(90, "never") for m in ("emails", "texts")}
        self.expect(self.root.post(f"{home}/plans", {"slug": "pro", "namedLimits": quotas}), 201)
        ada = self.expect(self.root.put(f"{home}/customers/ada", {"plan": "pro"}), 201)["id"]
        key = self.key(self.home, owner="ada")
        self.verify(key.token, meters={"texts": 9})
        self.back_up()
        self.verify(key.token, meters={"emails": 10})
        self.act(key.id, "refund", {"meters": {"texts": 2}})
        self.act(ada, "credit", {"units": 50, "meter": "emails"})
        self.act(ada, "charge", {"meters": {"emails": 4, "texts": 4}})
        self.expect(self.root.patch(f"{home}/plans/pro", {"scopes": []}))
        limits = self.document(ada)["limits"]
        self.restore()
        lost = {"usage": 1, "usage:emails": 10, "refunds:texts": 2}
        self.assertEqual(self.repeat()[key.id]["there"], lost)
        for token in (self.token, self.admin(["*"]).token):
            self.token = token
            self.compare("--bill", "--yes")
            self.assertEqual(self.document(ada)["limits"], limits)

    def test_a_refund_of_meters_that_takes_several_events_counts_once(self) -> None:
        home, meters = f"/v1/workspaces/{self.home}", "abcdefgh"
        self.expect(self.root.patch(home, {"meters": {meter: {} for meter in meters}}))
        for slug in ("p0", "p1"):
            self.expect(self.root.post(f"{home}/plans", {"slug": slug}), 201)
        ada = self.expect(self.root.put(f"{home}/customers/ada", {}), 201)["id"]
        key = self.key(self.home, owner="ada")
        for turn in range(24):
            self.expect(self.root.patch(f"{home}/customers/ada", {"plan": f"p{turn % 2}"}))
            self.act(key.id, "charge", {"meters": dict.fromkeys(meters, 1)})
            self.clock.move(1)
        self.back_up()
        for payer in (key.id, ada):
            self.act(payer, "refund", {"meters": dict.fromkeys(meters, 12)})
        self.restore()
        self.assertEqual(self.export.read_text().count('"continues":true'), 2)
        found = self.compare()
        for payer in (key.id, ada):
            self.assertEqual(found[payer]["there"], {f"refunds:{meter}": 12 for meter in meters})

    def test_units_that_a_free_key_cant_take_are_not_reported_as_billed(self) -> None:
        key = self.key(self.home)
        self.back_up()
        self.act(key.id, "charge", {"cost": 7})
        self.restore()
        self.command("workspaces", "update", self.home, "--free", "live")
        billing = "keys", "compare", "--with", self.export, "--bill", "--yes"
        self.assertIn("still lacks a charge of 7", self.command(*billing, code=CONFLICT).stderr)

    def test_no_customer_is_billed_for_a_balance_or_for_another_customer(self) -> None:
        home = f"/v1/workspaces/{self.home}"
        for owner in ("bo", "cy"):
            self.expect(self.root.put(f"{home}/customers/{owner}", {}), 201)
        adopted = self.key(self.home, owner="ada", quota=per(100, "month"))
        moved, kept = (self.key(self.home, owner="bo") for _ in range(2))
        self.act(adopted.id, "credit", {"units": 50})
        self.verify(adopted.token, cost=5)
        self.back_up()
        ada = self.expect(self.root.put(f"{home}/customers/ada", {}), 201)["id"]
        self.change(moved.id, owner="cy")
        self.act(moved.id, "charge", {"cost": 7})
        self.act(kept.id, "charge", {"cost": 3})
        self.restore()
        self.assertEqual(self.compare("--bill", "--yes", code=CONFLICT)[ada]["lost"], ["created"])
        billed = self.expect(self.root.get(f"{home}/statements?period=current"))["items"]
        self.assertEqual({one["owner"]: one["cost"] for one in billed}, {"bo": 3, "cy": 0})

    def test_accounts_are_limited_again_and_credits_and_usage_are_listed(self) -> None:
        account, prepaid = self.account(100), self.key(self.home, quota=per(0, None))
        joined, joined_lost = self.key(self.home), self.key(self.home)
        self.act(prepaid.id, "credit", {"units": 1000})
        self.verify(prepaid.token, cost=3)
        self.back_up()
        self.change(account, quota=per(10, "1d"))
        self.change(joined.id, account=account)
        self.change(joined_lost.id, account=self.account(7))
        self.act(prepaid.id, "credit", {"units": 500})
        self.act(prepaid.id, "charge", {"cost": 40})
        self.verify(prepaid.token, cost=2)
        self.act(prepaid.id, "refund", {"cost": 9})
        created = self.key(self.home, owner="ada")
        self.restore()
        # New events take the numbers of the lost ones.
        for _ in range(20):
            self.act(prepaid.id, "credit", {"units": 1})
        found = self.repeat()
        self.assertEqual(found[prepaid.id]["there"], {"credits": 500, "usage": 42, "refunds": 9})
        self.assertEqual(self.document(prepaid.id)["quota"]["remaining"], 1017)
        self.assertEqual(
            (found[account]["kind"], found[account]["missing"]), ("account", ["quota"])
        )
        self.assertEqual(self.verify(joined.token, cost=11)["exceeded"], "account-quota")
        self.assertEqual(self.document(joined_lost.id)["quota"]["limit"], 7)
        self.assertEqual(
            (found[created.id]["lost"], found[created.id]["owner"]), (["created"], "ada")
        )
        # The order of the events, repeats and the encoding make no difference.
        listed = self.compare()
        lines = self.export.read_text().splitlines()
        self.export.write_text("\r\n".join(lines[::-1] * 2), encoding="utf-16")
        self.assertEqual(self.compare(), listed)
        self.export.write_text("\r".join(lines))
        self.assertEqual(self.compare(), listed)

    def test_the_suspension_of_an_account_is_repeated_even_if_the_account_is_lost(self) -> None:
        account = self.account(100)
        member, joined_lost = self.key(self.home, account=account), self.key(self.home)
        self.back_up()
        lost = self.account(100)
        self.change(joined_lost.id, account=lost)
        for one in (account, lost):
            self.act(one, "suspend")
        self.restore()
        self.assertEqual(self.repeat()[account]["missing"], ["suspended"])
        self.assertEqual({self.code(key.token) for key in (member, joined_lost)}, {"suspended"})

    def test_derived_tokens_get_the_shorter_lifetime_or_stay_off(self) -> None:
        short, long = {"maxLifetime": "5m"}, {"maxLifetime": "1h"}
        cases = [(long, short, short), (short, long, short), (long, None, None), (None, long, None)]
        paths = [f"/v1/workspaces/{self.workspace(derivedTokens=case[0])}" for case in cases]
        self.back_up()
        for path, (_, there, _) in zip(paths, cases, strict=True):
            self.expect(self.root.patch(path, {"derivedTokens": there}))
        self.restore()
        self.repeat()
        settings = [self.root.get(path).json.get("derivedTokens") for path in paths]
        self.assertEqual(settings, [case[2] for case in cases])

    def test_a_shorter_overlap_in_the_portal_is_repeated(self):
        portal = {"maxGrace": "7d", "brand": {"color": "#5b3df5"}}
        paths = {most: f"/v1/workspaces/{self.workspace(portal=portal)}" for most in ("1h", None)}
        self.back_up()
        for most, path in paths.items():
            self.expect(self.root.patch(path, {"portal": {"maxGrace": most}}))
        self.restore()
        self.repeat()
        for most, path in paths.items():
            after = self.root.get(path).json["portal"]
            self.assertEqual((after.get("maxGrace"), after["brand"]), (most, portal["brand"]))

    def test_workspaces_webhooks_and_sessions_are_restricted_again(self) -> None:
        slug = self.workspace(emptyScopes="all", onStale="serve")
        key = self.key(slug)
        hook = {"url": self.enterContext(Receiver()).url, "workspace": slug}
        removed, narrowed = (self.root.post("/v1/webhooks", hook).json["id"] for _ in range(2))
        self.addCleanup(self.root.delete, f"/v1/webhooks/{narrowed}")
        self.expect(self.root.post("/v1/sessions", {}), 201)
        session = self.root.get("/v1/workspaces/system/keys?sessions=true").json["items"][0]["id"]
        self.back_up()
        live = {"name": "live", "tag": "live", "rateLimit": per(5, "1m")}
        stricter = {"emptyScopes": "none", "onStale": "deny", "maxKeyLifetime": "90d"}
        stricter |= {"environments": [live], "scopes": [{"name": "a:read", "description": "A"}]}
        self.expect(self.root.patch(f"/v1/workspaces/{slug}", stricter | {"name": "Renamed"}))
        self.expect(self.root.delete(f"/v1/webhooks/{removed}"), 204)
        self.expect(self.root.patch(f"/v1/webhooks/{narrowed}", {"types": ["api_key.revoked"]}))
        self.expect(self.root.patch(f"/v1/webhooks/{narrowed}", {"name": "billing"}))
        self.expect(self.root.put("/v1/ledger/retention", {"details": "90d"}))
        self.act(session, "revoke")
        self.restore()
        self.assertEqual(set(self.compare("--workspace", slug)), {slug, removed, narrowed})
        found = self.repeat()
        workspace = self.expect(self.root.get(f"/v1/workspaces/{slug}"))
        self.assertEqual({name: workspace[name] for name in stricter}, stricter)
        self.assertEqual(found[slug]["lost"], ["name"])
        self.assertEqual(found[narrowed]["lost"], ["name", "changed"])
        self.assertEqual(found[narrowed]["there"]["name"], "billing")
        self.assertEqual(self.code(key.token, scopes=["a:read"]), "insufficient_scope")
        self.expect(self.root.get(f"/v1/webhooks/{removed}"), 404)
        self.assertEqual(
            self.root.get(f"/v1/webhooks/{narrowed}").json["types"], ["api_key.revoked"]
        )
        self.assertEqual(self.document(session)["status"], "revoked")
        self.assertIn(["RetentionSet"], [item["lost"] for item in found.values()])

    def test_a_restriction_that_is_left_or_not_understood_is_no_success(self) -> None:
        caller, sold = self.admin(["*"]), self.key(self.home, owner="ada")
        hook = {"url": self.enterContext(Receiver()).url, "workspace": self.home}
        webhook = self.expect(self.root.post("/v1/webhooks", hook), 201)["id"]
        self.addCleanup(self.root.delete, f"/v1/webhooks/{webhook}")
        self.back_up()
        self.rotate(caller, "0s")
        self.change(sold.id, owner="bob")
        self.expect(self.root.post(f"/v1/webhooks/{webhook}:rotate", {}))
        self.restore()
        self.token = caller.token
        left = {name: item["manual"] for name, item in self.repeat(CONFLICT).items()}
        self.assertEqual(left, {caller.id: ["rotated"], sold.id: ["owner"], webhook: ["secret"]})
        self.token = self.rotate(caller, "0s")
        self.change(sold.id, owner="bob")
        self.expect(self.root.post(f"/v1/webhooks/{webhook}:rotate", {}))
        self.repeat()

        events = self.export.read_text()
        future = {"seq": 10**6, "type": "KeyFenced", "data": {"keyId": sold.id}}
        self.export.write_text(events + json.dumps(future))
        self.assertEqual(self.compare(code=1)[str(10**6)]["manual"], ["KeyFenced"])
        future |= {"type": "KeyChanged", "data": {"keyId": sold.id, "after": {"fence": 1}}}
        self.export.write_text(events + json.dumps(future))
        self.assertEqual(self.repeat(CONFLICT)[sold.id]["manual"], ["fence"])
        for unreadable in ("", events[:-20]):
            self.export.write_text(unreadable)
            self.compare(code=1)

    def test_a_caller_that_cannot_read_all_events_still_repeats_restrictions(self) -> None:
        scopes = ["keys:read", "keys:write", "workspaces:read"]
        bound = self.admin(
            [*scopes, "events:read"], resource={"kind": "workspace", "id": self.home}
        )
        unbound = self.admin(scopes)
        key, other = self.key(self.home, quota=per(0, None)), self.key(self.workspace())
        self.act(key.id, "credit", {"units": 5})
        self.back_up()
        self.act(key.id, "revoke")
        self.act(other.id, "suspend")
        self.restore()
        self.token = bound.token
        self.assertEqual(self.repeat()[key.id]["there"], {"revoked": True})
        self.assertEqual((self.code(key.token), self.code(other.token)), ("revoked", "valid"))
        self.token = unbound.token
        self.assertEqual(set(self.repeat()), {other.id})
        self.assertEqual(self.code(other.token), "suspended")
        self.token = self.admin(["workspaces:read"]).token
        self.assertEqual(self.compare(code=NOT_AUTHORIZED), {})

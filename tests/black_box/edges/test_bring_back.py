"""After a restore, `keys compare` brings lost tokens back, and bills each edge's report once."""

import hashlib
import shutil
import subprocess
from pathlib import Path
from typing import Any

from harness.cases import Key, made_up_token, seconds_of
from harness.light_edge import EdgeCase
from harness.lossy_proxy import LossyProxy
from harness.program import Server, eventually, run_program

from edges.reports import OFTEN

USAGE, CONFLICT, INTEGRITY = 2, 5, 6
BRING_BACK = ("--revoke", "--bring-back")
QUOTA = {"limit": 100, "window": "month"}


def digest_of(token: str) -> str:
    return "sha256:" + hashlib.sha256(token.encode()).hexdigest()


class RestoreCase(EdgeCase):
    server: Any
    root: Any

    def setUp(self) -> None:
        self.home = self.workspace(onStale="serve", staleFor="1h", requireCustomer=False)
        self.path = f"/v1/workspaces/{self.home}"
        self.backup = self.server.directory / self.home

    def cli(self, *arguments: object, code: int | None = 0) -> subprocess.CompletedProcess[str]:
        url = f"http://127.0.0.1:{self.server.port}"
        caller = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
        result: subprocess.CompletedProcess[str] = run_program(*arguments, environment=caller)
        self.assertIn(code, (None, result.returncode), result)
        return result

    def back_up(self) -> None:
        self.cli("backups", "create", "--to", self.backup)

    def restore(self) -> None:
        self.server.stop()
        key = self.server.saved_key()
        self.copy, self.server.data = self.server.data, self.backup.with_suffix(".restored")
        self.cli("restore", "--from", self.backup, "--data", self.server.data, "--log-key", key)
        self.server.start()
        self.connect()

    def compare(self, *flags: str, code: int | None = 0) -> str:
        return self.cli("keys", "compare", "--with", self.copy, "--yes", *flags, code=code).stderr

    def billed(self, key_id: str) -> int:
        buckets = self.expect(self.root.get(f"/v1/keys/{key_id}/usage"))["items"]
        return sum(bucket["cost"] for bucket in buckets)


class BringBack(RestoreCase):
    def holder(self, token: str) -> Any:
        return self.expect(self.root.post("/v1/tokens:find", {"tokens": [token]}))["items"][0][
            "key"
        ]

    def rotate(self, key: Key, grace: str = "0s") -> str:
        return str(self.act(key.id, "rotate", {"grace": grace})["token"])

    def customer(self, owner: str, **terms: object) -> None:
        self.assertIn(self.root.put(f"{self.path}/customers/{owner}", terms).status, (200, 201))

    def test_a_quota_in_a_free_environment_stops_no_key(self) -> None:
        def set_free(free: bool) -> None:
            listed = self.expect(self.root.get(self.path))["environments"]
            self.expect(
                self.root.patch(self.path, {"environments": [e | {"free": free} for e in listed]})
            )

        lowered = self.key(self.home, quota=QUOTA)
        set_free(True)
        self.back_up()
        set_free(False)
        self.expect(self.root.patch(f"/v1/keys/{lowered.id}", {"quota": QUOTA | {"limit": 5}}))
        lost = self.key(self.home, quota=QUOTA)
        set_free(True)
        self.restore()
        self.compare(*BRING_BACK)
        self.assertEqual([self.code(key.token) for key in (lowered, lost)], ["valid"] * 2)

    def test_keys_from_before_the_first_customer_come_back_with_the_customers(self) -> None:
        self.expect(self.root.patch(self.path, {"requireCustomer": None}))
        self.back_up()
        keys = [self.key(self.home, owner=f"early{n}") for n in range(6)]
        for n in range(6):
            self.customer(f"late{n}")
            keys.append(self.key(self.home, owner=f"late{n}"))
        self.restore()
        self.compare(*BRING_BACK)
        self.assertEqual({self.code(key.token) for key in keys}, {"valid"})

    def test_a_key_comes_back_although_the_first_customer_is_newer_than_it(self) -> None:
        self.expect(self.root.patch(self.path, {"requireCustomer": None}))
        self.back_up()
        key = self.key(self.home, owner="early")
        self.restore()
        self.customer("late")
        self.compare(*BRING_BACK)
        self.assertEqual(self.code(key.token), "valid")
        item = {"digest": f"sha256:{7:064x}", "name": "n", "environment": "live", "scopes": []}
        typed = self.root.post(f"{self.path}/keys:import", {"items": [item | {"owner": "lat"}]})
        self.assertEqual(typed.json["rule"], "customer_required")

    def test_tokens_return_with_their_terms_and_usage_however_often_it_runs(self) -> None:
        old = self.key(self.home, scopes=["a:*"])
        self.back_up()
        ended, graced, newest = self.rotate(old), self.rotate(old), self.rotate(old, "1h")
        self.expect(self.root.put(f"/v1/keys/{old.id}/scopes", {"scopes": ["a:read"]}))
        terms = {"scopes": ["a:read"], "owner": "bo", "metadata": {"a": 1}, "expiresAt": "9d"}
        terms |= {"allowedIps": ["192.0.2.0/24"], "resource": {"kind": "shop", "id": "7"}}
        fenced = self.key(self.home, quota=QUOTA, **terms)
        second = self.rotate(fenced, "1h")
        self.customer("ada", quota=QUOTA)
        member = self.key(self.home, owner="ada", quota=QUOTA | {"limit": 20})
        body = {"name": "team", "environment": "live", "quota": QUOTA}
        account = self.expect(self.root.post(f"{self.path}/accounts", body), 201)["id"]
        team = [self.key(self.home, account=account) for _ in range(2)]
        imported = made_up_token()
        item = body | {"digest": digest_of(imported), "scopes": [], "remaining": 5}
        self.expect(self.root.post(f"{self.path}/keys:import", {"items": [item]}), 201)
        self.verify(imported)
        gateway = self.admin(["keys:check"])
        for key in (fenced, member, *team):
            self.act(key.id, "charge", {"cost": 7})
        self.act(account, "credit", {"units": 50})
        grace_end = self.document(old.id)["secrets"]
        self.restore()
        self.compare("--revoke")
        self.assertEqual(self.code(newest), "unknown")
        for tokens in (9, 0):
            said = self.compare(*BRING_BACK, "--bill")
            self.assertIn(f" {tokens} tokens brought back", said)
            self.assertEqual("repeat all erasures" in said, tokens > 0)
            back = self.holder(second)
            self.assertIn(f"{fenced.id} is back as {back['id']}", said)
            self.assertEqual([back[name] for name in terms], [fenced.document[n] for n in terms])
            payers = [self.holder(token)["id"] for token in (imported, second, member.token)]
            payers += [self.holder(key.token)["account"] for key in (member, *team)]
            records = [self.document(payer) for payer in payers]
            left = [record.get("limits", record)["quota"]["remaining"] for record in records]
            self.assertEqual(left, [4, 93, 13, 93, 136, 136])
            codes = [self.code(token) for token in (old.token, ended, graced, newest)]
            self.assertEqual(codes, ["revoked", "unknown", "valid", "valid"])
        self.assertEqual(self.code(newest, scopes=["a:write"]), "insufficient_scope")
        self.assertEqual(self.holder(gateway.token)["scopes"], ["keys:check"])
        here, there = (
            next(seconds_of(s["validUntil"]) for s in secrets if s["hint"] in graced)
            for secrets in (self.document(old.id)["secrets"], grace_end)
        )
        self.assertAlmostEqual(here, there, delta=60)

    def test_what_either_copy_has_ended_stays_out(self) -> None:
        replaced, dropped = self.key(self.home), self.key(self.home)
        self.key(self.home, owner="erased-here")
        self.back_up()
        self.customer("barred")
        owners = ("revoked", "suspended", "barred", "erased-there", "erased-here")
        keys = [self.key(self.home, owner=owner) for owner in owners]
        tokens = [key.token for key in keys] + [self.rotate(replaced), self.rotate(dropped)]
        later = self.key(self.home)
        self.act(keys[0].id, "revoke")
        self.act(keys[1].id, "suspend")
        self.act(keys[2].document["account"], "suspend")
        self.cli("erase", "--owner", "erased-there", "--keep")
        self.restore()
        self.cli("erase", "--owner", "erased-here", "--revoke")
        own = self.rotate(replaced)
        self.act(dropped.id, "revoke")
        self.compare(*BRING_BACK)
        self.act(self.holder(later.token)["id"], "revoke")
        self.compare(*BRING_BACK)
        self.assertEqual([self.code(token) for token in tokens], ["unknown"] * len(tokens))
        self.assertEqual((self.code(own), self.code(later.token)), ("valid", "revoked"))

    def older_copy(self) -> Path:
        self.server.stop()
        older = Path(shutil.copytree(self.server.data, self.backup.with_suffix(".older")))
        self.server.start()
        self.connect()
        return older

    def test_an_older_copy_brings_nothing_back_after_a_newer_one_but_still_bills(self) -> None:
        old, elsewhere = self.key(self.home), self.workspace()
        self.back_up()
        replaced = self.rotate(old)
        revoked, suspended, payer = self.key(elsewhere), self.key(self.home), self.key(self.home)
        self.act(payer.id, "charge", {"cost": 7})
        older = self.older_copy()
        current = self.rotate(old)
        self.act(revoked.id, "revoke")
        self.act(suspended.id, "suspend")
        self.restore()
        self.compare(*BRING_BACK)
        self.copy = older
        said = self.compare(*BRING_BACK, "--bill", code=CONFLICT)
        self.assertIn("used a newer copy", said)
        self.assertIn(f"{old.id} keeps the token", said)
        codes = [self.code(token) for token in (replaced, revoked.token, suspended.token, current)]
        self.assertEqual(codes, ["unknown", "unknown", "unknown", "valid"])
        self.assertEqual(self.billed(self.holder(payer.token)["id"]), 7)

    def test_a_newer_copy_restricts_the_keys_that_an_older_one_brought_back(self) -> None:
        self.back_up()
        suspended, retired, rotated, scoped = (
            self.key(self.home, scopes=["a:*"]) for _ in range(4)
        )
        kept = self.rotate(retired, "1h")
        self.customer("ada", quota=QUOTA)
        member, erased = self.key(self.home, owner="ada"), self.key(self.home, owner="gone")
        older = self.older_copy()
        self.act(suspended.id, "suspend")
        self.act(retired.id, "retire")
        current = self.rotate(rotated)
        self.expect(self.root.put(f"/v1/keys/{scoped.id}/scopes", {"scopes": ["a:read"]}))
        self.customer("ada", quota=QUOTA | {"limit": 5})
        self.cli("erase", "--owner", "gone", "--keep")
        self.restore()
        newer, self.copy = self.copy, older
        self.compare(*BRING_BACK)
        self.copy = newer
        said = self.compare(*BRING_BACK, code=CONFLICT)
        for key in (member, erased):
            self.assertIn(f"{key.id} still differs", said)
        tokens = (suspended.token, retired.token, rotated.token, kept, current)
        codes = ["suspended", "revoked", "revoked", "valid", "valid"]
        self.assertEqual([self.code(token) for token in tokens], codes)
        self.assertEqual(self.code(scoped.token, scopes=["a:write"]), "insufficient_scope")
        self.customer("ada", quota=QUOTA | {"limit": 5})
        self.cli("erase", "--owner", "gone", "--keep")
        self.assertNotIn("restricted", self.compare(*BRING_BACK))

    def test_a_key_waits_for_its_customers_lost_plan_and_an_administrator_stays_out(self) -> None:
        for slug, limit in (("free", 1), ("pro", 100)):
            plan = {"slug": slug, "quota": QUOTA | {"limit": limit}}
            self.expect(self.root.post(f"{self.path}/plans", plan), 201)
        self.customer("ada", plan="pro")
        self.back_up()
        self.customer("ada", plan="free")
        key, admin = self.key(self.home, owner="ada"), self.admin(["keys:write"])
        self.restore()
        self.assertIn(f"{key.id} was not brought back", self.compare(*BRING_BACK, code=CONFLICT))
        self.customer("ada", plan="free")
        self.assertIn(f"{admin.id} was not brought back", self.compare(*BRING_BACK, code=CONFLICT))
        self.assertEqual([self.code(key.token) for _ in range(2)], ["valid", "quota_exceeded"])
        self.assertIsNone(self.holder(admin.token))

    def test_customers_get_their_own_named_limits_and_lower_caps_again(self) -> None:
        self.expect(self.root.patch(self.path, {"meters": {"emails": {}, "texts": {}}}))
        self.customer("ada", overageCaps={"emails": 9, "texts": 9})
        self.back_up()
        self.customer("ada", overageCaps={"emails": 0, "texts": 20, "cost": 3})
        own = {"all": {"kind": "quota", "meter": "emails", "limit": 5, "window": "never"}}
        self.customer("bob", namedLimits=own, overageCaps={"emails": 1})
        key = self.key(self.home, owner="bob")
        self.restore()
        for _ in range(2):
            self.compare(*BRING_BACK)
        ada, bob = (self.root.get(f"{self.path}/customers/{one}").json for one in ("ada", "bob"))
        self.assertEqual(ada["overageCaps"], {"emails": 0, "texts": 9, "cost": 3})
        self.assertEqual((bob["namedLimits"], bob["overageCaps"]), (own, {"emails": 1}))
        self.assertEqual(self.code(key.token, meters={"emails": 6}), "quota_exceeded")

    def test_a_feed_gives_back_a_new_customer_only_if_it_has_the_owner(self) -> None:
        edges = [self.edge(self.group(self.home, disclose=told)) for told in ([], ["owner"])]
        self.back_up()
        self.customer("ada", quota=QUOTA)
        key = self.key(self.home, owner="ada")

        def is_saved() -> bool:
            runs = self.expect(self.root.get("/v1/edges"))["items"]
            applied = all((run["applied"] or 0) >= key.document["seq"] for run in runs)
            return applied and all((edge.data / "feed").exists() for edge in edges)

        eventually(is_saved, 20, "the key in both feeds")
        for edge in edges:
            edge.kill()
        self.restore()
        for edge, code, verdict in zip(edges, (CONFLICT, 0), ("unknown", "valid"), strict=True):
            self.copy = edge.data
            self.compare(*BRING_BACK, code=code)
            self.assertEqual(self.code(key.token), verdict)
        ada = self.expect(self.root.get(f"{self.path}/customers/ada"))
        self.assertEqual(ada["limits"]["quota"]["remaining"], 99)

    def test_only_what_the_ledgers_key_has_signed_returns(self) -> None:
        self.back_up()
        early = (self.server.data / "checkpoint").read_bytes()
        key = self.key(self.home)
        export = self.backup.with_suffix(".ndjson")
        export.write_text(self.cli("events", "list", "-o", "ndjson").stdout)
        self.restore()
        self.compare("--bring-back", code=USAGE)
        (self.copy / "checkpoint").write_bytes(early)
        self.assertIn("has not signed", self.compare(*BRING_BACK, code=CONFLICT))
        # The right key has signed this one, but for another history.
        self.restart()
        (self.copy / "checkpoint").write_bytes((self.server.data / "checkpoint").read_bytes())
        stranger = Server()
        self.addCleanup(stranger.close)
        stranger.init()
        for copy, code in (self.copy, INTEGRITY), (stranger.data, INTEGRITY), (export, USAGE):
            self.copy = copy
            self.compare(*BRING_BACK, code=code)
        self.assertEqual(self.code(key.token), "unknown")

    def test_the_route_takes_only_a_new_token_from_a_caller_who_may_rotate(self) -> None:
        key, token = self.key(self.home), made_up_token()
        path = f"/v1/keys/{key.id}:import-token"

        def body(text: str, hint: str = "AbCd1234") -> dict[str, str]:
            return {"digest": digest_of(text), "hint": hint}

        for hint in ("", "a b", token):
            self.blames(self.root.post(path, body(token, hint)), "/hint")
        reader, writer = (self.admin([scope]) for scope in ("keys:read", "keys:write"))
        self.problem(self.server.client(reader.token).post(path, body(token)), 403)
        stronger = f"/v1/keys/{self.admin(['*']).id}:import-token"
        self.problem(self.server.client(writer.token).post(stronger, body(token)), 403)
        self.assertEqual(self.expect(self.root.post(path, body(token)))["hint"], "AbCd1234")
        self.problem(self.root.post(path, body(key.token)), 409, "conflict")
        self.assertEqual((self.code(token), self.code(key.token)), ("valid", "revoked"))


class ReportsInFlight(RestoreCase):
    def lose_usage(self, unanswered: int) -> None:
        """The old ledger records 3 units, and then more whose report the edge keeps."""
        self.payer, self.wire = self.key(self.home), self.link()
        self.far = self.edge(self.group(self.home), *OFTEN, upstreams=self.wire)
        self.back_up()
        self.verify(self.payer.token, self.far.client(), cost=3)
        self.wait_until_recorded()
        self.wire.cut(answers_only=True)
        if unanswered:
            self.verify(self.payer.token, self.far.client(), cost=unanswered)
        eventually(lambda: self.billed(self.payer.id) == 3 + unanswered, 30, "the recorded report")
        self.wire.cut()
        self.restore()
        self.assertIn(f"{3 + unanswered} units wait", self.compare("--bill", code=CONFLICT))
        self.assertEqual(self.billed(self.payer.id), 0)

    def test_a_report_that_both_ledgers_get_is_billed_once(self) -> None:
        self.lose_usage(unanswered=10)
        self.wire.mend()
        eventually(lambda: self.billed(self.payer.id) == 10, 40, "the repeated report")
        for _ in range(2):
            self.compare("--bill")
            self.assertEqual(self.billed(self.payer.id), 13)

    def test_an_idle_edge_releases_its_units_by_connecting(self) -> None:
        self.lose_usage(unanswered=0)
        self.wire.mend()
        eventually(lambda: "3 charged" in self.compare("--bill", code=None), 40, "the bill")
        self.assertEqual(self.billed(self.payer.id), 3)

    def test_the_operator_releases_the_units_of_a_lost_edge(self) -> None:
        self.lose_usage(unanswered=10)
        self.far.kill()
        proxy = LossyProxy(self.server)
        self.addCleanup(proxy.close)
        # Only billing reads the usage, so a failure to read it can't hold up a revocation.
        self.compare("--url", proxy.url, "--revoke")
        self.assertNotIn(b"UsageReported", proxy.sent)
        self.compare("--url", proxy.url, "--revoke", "--bill", "--edges-gone")
        self.assertIn(b"UsageReported", proxy.sent)
        self.assertEqual(self.billed(self.payer.id), 13)

"""After a restore, edges keep the restrictions that it lost until an operator accepts that."""

import hashlib
import json
import random

from harness.light_edge import EdgeCase, short_leases
from harness.program import eventually, run_program

INTEGRITY = 6


class RestoreCase(EdgeCase):
    def run_command(self, *arguments):
        url = f"http://127.0.0.1:{self.server.port}"
        caller = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
        return run_program(*arguments, environment=caller)

    def cli(self, *arguments):
        result = self.run_command(*arguments)
        self.assertEqual(result.returncode, 0, result)
        return result.stdout

    def back_up(self, home):
        self.wire, self.fleet = self.link(), self.group(home, disclose=["owner"])
        self.far = self.edge(self.fleet, upstreams=self.wire)
        self.backup = self.server.directory / f"backup-{home}"
        self.cli("backup", "--to", self.backup)

    def restore(self, *flags):
        self.server.stop()
        key, self.server.data = self.server.saved_key(), self.backup.with_suffix(".restored")
        target = ("--data", self.server.data, "--log-key", key)
        self.cli("restore", "--from", self.backup, *target, *flags)
        self.server.start()
        self.connect()

    def at_edge(self, key, **asked):
        return self.far.client().post("/v1/verify", {"token": key.token} | asked).json["code"]

    def wait_for(self, key, code):
        eventually(lambda: self.at_edge(key) == code, 20, f"the code {code}")

    def keeps_restrictions(self):
        edges = self.root.get("/v1/edges").json["items"]
        return any(e.get("keepsRestrictions") for e in edges if e["groupId"] == self.fleet.id)

    def set_scopes(self, key, *scopes):
        self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": scopes}))

    def compare(self, *flags):
        lines = self.cli("keys", "compare", "--with", self.far.data, *flags).splitlines()
        return {item["id"]: item["missing"] for item in map(json.loads, lines) if item["missing"]}

    def assert_damage_is_refused(self, file):
        whole, dice = file.read_bytes(), random.Random(1)
        for _ in range(8):
            body = bytearray(whole[:-32])
            body[dice.randrange(len(body))] = dice.randrange(256)
            file.write_bytes(body + hashlib.sha256(body).digest())
            result = self.run_command("keys", "compare", "--with", self.far.data)
            self.assertIn(result.returncode, range(INTEGRITY + 1), result)
        file.write_bytes(whole[:-1])
        result = run_program(*self.far.command("127.0.0.1:0"))
        self.assertEqual(result.returncode, INTEGRITY, result)
        self.assertIn("restrictions is damaged", result.stderr)


class Restore(RestoreCase):
    def test_a_restore_repeats_what_a_named_edge_has_saved(self) -> None:
        home = self.workspace(onStale="serve", staleFor="7d")
        key = self.key(home)
        self.back_up(home)
        self.act(key.id, "revoke")
        self.wait_for(key, "revoked")
        self.far.stop()
        self.restore("--with", self.far.data)
        self.assertEqual(self.code(key.token), "revoked")

    def test_a_plans_lost_scopes_and_a_lost_downgrade_are_kept(self) -> None:
        home = self.workspace()
        path = f"/v1/workspaces/{home}"
        for slug, scope in (("free", "a:read"), ("plus", "a:*"), ("pro", "*")):
            plan = {"slug": slug, "name": slug, "scopes": [scope]}
            self.expect(self.root.post(f"{path}/plans", plan), 201)
        keys = []
        for owner, slug in (("ada", "plus"), ("bob", "pro"), ("eve", "pro")):
            self.expect(self.root.put(f"{path}/customers/{owner}", {"plan": slug}), 201)
            keys.append(self.key(home, owner=owner, scopes=["a:*"]))
        self.back_up(home)
        self.expect(self.root.patch(f"{path}/customers/bob", {"plan": "free"}))
        self.expect(self.root.patch(f"{path}/plans/plus", {"scopes": ["a:read"]}))
        codes = ["insufficient_scope", "insufficient_scope", "valid"]
        self.assertEqual([self.at_edge(key, scopes=["a:write"]) for key in keys], codes)
        self.restore()
        self.expect(self.root.patch(f"{path}/plans/plus", {"name": "Plus"}))
        self.wait_for(self.key(home), "valid")
        for then in (lambda: None, self.far.crash):
            then()
            self.assertEqual([self.at_edge(key, scopes=["a:write"]) for key in keys], codes)
            self.assertEqual({self.at_edge(key, scopes=["a:read"]) for key in keys}, {"valid"})

    def test_an_edge_that_was_down_learns_them_from_its_saved_feed(self):
        for limit in ("1h", "1s"):  # the second feed is too old to answer from
            home = self.workspace(onStale="serve", staleFor=limit)
            revoked, good = self.key(home), self.key(home)
            self.back_up(home)
            self.act(revoked.id, "revoke")
            self.expect(self.root.patch(f"/v1/workspaces/{home}", {"maxKeyLifetime": "9d"}))
            self.wait_for(self.key(home), "valid")
            self.far.stop()
            self.restore()
            self.assertEqual(self.compare(), {revoked.id: ["revoked"], home: ["maxKeyLifetime"]})
            self.far.start()
            eventually(self.keeps_restrictions, 20, "a marked edge")
            self.wait_for(good, "valid")
            self.assertEqual(self.at_edge(revoked), "revoked")
            self.far.stop()


class CutOffOrCrashed(RestoreCase):
    election = short_leases("changes wait out the lease of a crashed or cut-off edge")

    def test_restrictions_outlast_a_restore_and_a_crash_and_can_be_repeated(self):
        home = self.workspace()
        keys = [self.key(home, scopes=["a:*"], owner="ada-lovelace") for _ in range(7)]
        revoked, suspended, rotated, scoped, fenced, later, _ = keys
        self.back_up(home)
        self.act(revoked.id, "revoke")
        self.act(suspended.id, "suspend")
        self.act(rotated.id, "rotate", {"grace": "0s"})
        self.set_scopes(scoped, "a:read")
        self.expect(self.root.patch(f"/v1/keys/{fenced.id}", {"allowedIps": ["192.0.2.7"]}))
        self.wait_for(fenced, "ip_not_allowed")
        obstacle = self.far.data / "restrictions"
        obstacle.mkdir()
        self.restore()
        self.wait_for(self.key(home), "valid")
        self.assertIn("restrictions_not_stored", self.far.log_tail())
        obstacle.rmdir()
        eventually(obstacle.is_file, 20, "a second attempt to store them")
        self.set_scopes(scoped, "a:read", "a:write")
        self.act(later.id, "revoke")
        self.wait_for(later, "revoked")
        codes = ["revoked", "suspended", "revoked", "insufficient_scope", "ip_not_allowed"]
        codes += ["revoked", "valid"]
        self.assertEqual([self.at_edge(key, scopes=["a:write"]) for key in keys], codes)
        self.assertIn("restrictions_kept", self.far.log_tail())
        self.far.crash()
        self.assertEqual([self.at_edge(key, scopes=["a:write"]) for key in keys], codes)
        self.assertEqual(self.at_edge(scoped, scopes=["a:read"]), "valid")
        self.assertIn("keeps restrictions", self.cli("edges", "list", "-o", "table"))
        self.assertIn("accept-history", self.run_command("doctor").stdout)
        self.assertNotIn(b"ada-lovelace", (self.far.data / "restrictions").read_bytes())

        self.assertEqual(set(self.compare("--revoke", "--yes")), {key.id for key in keys[:5]})
        self.assertEqual([self.code(key.token, scopes=["a:write"]) for key in keys], codes)
        self.assertEqual(self.compare(), {})
        self.far.stop()
        self.assert_damage_is_refused(self.far.data / "restrictions")

    def test_only_an_acceptance_ends_them_even_if_the_new_history_is_longer(self):
        home = self.workspace()
        key = self.key(home)
        self.cli("edges", "accept-history", "--yes")
        self.back_up(home)
        self.act(key.id, "suspend")
        self.wait_for(key, "suspended")
        self.wire.cut()
        self.restore()
        for number in range(12):
            self.expect(self.root.patch(f"/v1/keys/{key.id}", {"name": f"name {number}"}))
        self.wire.mend()
        eventually(self.keeps_restrictions, 20, "a marked edge")
        self.expect(self.root.patch("/v1/workspaces/system", {"name": "Renamed"}))
        self.wait_for(self.key(home), "valid")
        self.assertEqual(self.at_edge(key), "suspended")
        bound = self.admin(["*"], resource={"kind": "workspace", "id": home})
        for caller in (bound, self.admin(["keys:write"])):
            self.problem(self.server.client(caller.token).post("/v1/edges:accept-history", {}), 403)
        self.cli("edges", "accept-history", "--yes")
        self.wait_for(key, "valid")
        self.assertFalse(self.keeps_restrictions() or (self.far.data / "restrictions").exists())
        self.cli("audit", "verify", "--data", self.server.data)

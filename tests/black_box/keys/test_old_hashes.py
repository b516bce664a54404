"""Keys that are imported with SHA-512, HMAC, bcrypt, PBKDF2, scrypt or Argon2."""

import base64
import hashlib
import itertools
import json
import re
import secrets

from audit.auditor import AuditCase, run_script
from harness.cases import LedgerCase
from harness.cluster_cases import ClusterCase
from harness.program import eventually, in_threads, run_program
from storage.backups import BackupCase

from keys.old_hash_steps import (
    PEPPER,
    PREFIX_SIZE,
    VECTORS,
    OldHashSteps,
    item,
    old_token,
    pbkdf2,
    peppered,
    sha512,
)

FORM = "application/x-www-form-urlencoded"


class FirstUse(OldHashSteps, LedgerCase):
    def setUp(self):
        self.home = self.workspace()

    def hashes_computed(self):
        page = self.root.get("/metrics").body.decode()
        return int(re.search(r"\nkeyledger_slow_hashes_total (\d+)", page)[1])

    def test_the_hashes_of_other_libraries_work_and_are_replaced(self):
        for vector in VECTORS["encodings"]:
            with self.subTest(vector["hash"]):
                key = self.old_key(token=vector["token"], hash=vector["hash"])
                for wrong in (key.token[:-1], key.token + "x", vector["hash"]):
                    self.assertEqual(self.code(wrong), "malformed")
                self.assertEqual(self.old_hash(key), vector["scheme"])
                self.assertEqual(self.code(key.token), "valid")
                self.wait_until_rehashed(key)
                self.assertEqual(self.code(key.token), "valid")
                self.assertEqual(self.life(key.id), ["KeyCreated", "KeyRehashed"])
                again = item(hash=vector["hash"], prefix=key.token[:PREFIX_SIZE])
                self.assertEqual(self.problem(self.bring(again), 409)["rule"], "digest_taken")

    def test_every_check_route_finds_an_unused_key(self):
        for path in (
            f"/v1/authorize/{self.home}/a:read",
            f"/v1/ext-authz/{self.home}/a:read/_/orders",
            "/v1/me",
        ):
            key = self.old_key()
            self.assertEqual(self.anonymous.get(path, token=key.token + "x").status, 401)
            self.assertIn(self.anonymous.get(path, token=key.token).status, (200, 204))
        form = f"token={self.old_key().token}".encode()
        self.assertTrue(self.root.post("/v1/introspect", form, content_type=FORM).json["active"])

    def test_a_first_use_that_is_retried_spends_once(self):
        key = self.old_key(quota={"limit": 10})
        self.act(key.id, "charge", {"cost": 2})
        for _ in range(2):
            answer = self.anonymous.post(
                "/v1/verify", {"token": key.token}, headers={"Idempotency-Key": "first"}
            )
            self.assertTrue(answer.json["valid"])
            self.wait_until_rehashed(key)
        self.assertEqual(self.document(key.id)["quota"]["remaining"], 7)

    def test_concurrent_first_uses_share_one_hash_and_one_event(self):
        key, before = self.old_key(lambda token: pbkdf2(token, 20_000)), self.hashes_computed()
        codes = in_threads(12, lambda _: self.verify(key.token, self.server.client())["code"])
        self.assertEqual(codes, ["valid"] * 12)
        self.wait_until_rehashed(key)
        self.assertEqual(self.hashes_computed(), before + 1)
        self.assertEqual(self.life(key.id), ["KeyCreated", "KeyRehashed"])

    def test_a_hash_can_cover_only_what_follows_the_prefix(self):
        for scheme in (pbkdf2, sha512):
            token = old_token()
            secret = token[PREFIX_SIZE:]
            self.old_key(token=token, hash=scheme(secret), hashSkipsPrefix=True)
            other = self.old_key(scheme, hashSkipsPrefix=True).token[:PREFIX_SIZE]
            codes = [self.code(text) for text in (secret, other + secret, token)]
            self.assertEqual(codes, ["malformed", "malformed", "valid"])

    def test_another_spelling_of_a_token_takes_over_no_key(self):
        short, hexadecimal = VECTORS["shortBcrypt"], "ab" + secrets.token_hex(31)
        of_bytes = base64.b64encode(hashlib.sha512(bytes.fromhex(hexadecimal)).digest()).decode()
        for key in (
            self.old_key(),
            self.old_key(token=short["token"], hash=short["hash"]),
            self.old_key(token=hexadecimal, hash="sha512-unhex:" + of_bytes),
        ):
            for wrong in (key.token + "\0", key.token + "\0x", key.token.upper()):
                self.assertEqual(self.code(wrong), "malformed")
            self.assertEqual(self.code(key.token), "valid")

    def test_a_token_that_bcrypt_cuts_short_keeps_its_hash(self):
        vector = VECTORS["longBcrypt"]
        key = self.old_key(token=vector["token"], hash=vector["hash"])
        self.assertEqual(self.code(key.token[:71]), "malformed")
        before = self.hashes_computed()
        for token in (key.token[:72], key.token[:72] + "another end", key.token):
            self.assertEqual(self.code(token, durable=True), "valid")
        self.assertEqual((self.old_hash(key), self.hashes_computed()), ("bcrypt", before + 1))

    def test_changes_before_the_first_use_hold_before_and_after_it(self):
        for action, body, code in (
            ("revoke", {}, "revoked"),
            ("suspend", {}, "suspended"),
            ("rotate", {"grace": "0s"}, "revoked"),
            ("rotate", {"grace": "1h"}, "valid"),
        ):
            for scheme in (pbkdf2, sha512):
                key = self.old_key(scheme)
                changed = self.act(key.id, action, body)
                self.assertEqual(self.code(key.token), code)
                self.wait_until_rehashed(key)
                self.assertEqual(self.code(key.token), code)
                if action == "rotate":
                    digests = {"digests": [key.document["digest"]]}
                    self.expect(self.root.post("/v1/tokens:revoke", digests))
                    self.assertEqual(self.code(key.token), "revoked")
                    self.assertEqual(self.code(changed["token"]), "valid")

    def test_a_revoked_token_does_not_come_back_under_another_old_hash(self):
        def unhexed(token):
            return "sha512-unhex:" + hashlib.sha512(bytes.fromhex(token)).hexdigest()

        for first, second in itertools.permutations((pbkdf2, sha512, unhexed), 2):
            key = self.old_key(first, secrets.token_hex(20))
            self.act(key.id, "revoke", {})
            self.old_key(second, key.token)
            self.assertEqual(self.code(key.token), "revoked")

    def test_a_leaked_token_revokes_an_unused_key(self):
        for report in (
            lambda token: self.root.post("/v1/tokens:revoke", {"tokens": [f'KEY="{token}";']}),
            lambda token: self.root.post("/v1/leaks", {"items": [{"token": token}]}),
            lambda token: self.anonymous.post(
                "/v1/revoke", f"token={token}".encode(), content_type=FORM
            ),
        ):
            for scheme in (pbkdf2, sha512):
                key = self.old_key(scheme)
                found = self.expect(self.root.post("/v1/tokens:find", {"tokens": [key.token]}))
                self.assertEqual(found["items"][0]["key"]["id"], key.id)
                self.expect(report(key.token))
                self.assertEqual(self.life(key.id), ["KeyCreated", "KeyRevoked"])

    def test_a_search_by_digest_says_when_it_needs_tokens(self):
        foreign = self.old_key()
        self.home = self.workspace()
        admin = self.admin(["keys:*"], resource={"kind": "workspace", "id": self.home})
        bound, key = self.server.client(admin.token), self.old_key()
        asked = {"digests": ["sha256:" + hashlib.sha256(key.token.encode()).hexdigest()]}
        for path in ("/v1/tokens:find", "/v1/tokens:revoke"):
            self.assertTrue(self.expect(bound.post(path, asked))["needsTokens"])
        self.verify(key.token)
        self.wait_until_rehashed(key)
        self.assertNotIn("needsTokens", self.expect(bound.post("/v1/tokens:find", asked)))
        hidden = self.expect(bound.post("/v1/tokens:find", {"tokens": [foreign.token]}))
        self.assertIsNone(hidden["items"][0]["key"])

    def test_the_command_line_lists_and_revokes_unused_keys(self):
        key = self.old_key()
        self.key(self.home)
        environment = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        words = f"keys list --workspace {self.home} --old-hash -o json".split()
        listed = run_program(*words, environment=environment)
        self.assertEqual(re.findall(r"key_\w{26}", listed.stdout), [key.id], listed.stderr)
        ended = run_program("tokens", "revoke", "--yes", environment=environment, text_in=key.token)
        self.assertEqual(self.code(key.token), "revoked", ended)

    def test_only_a_new_token_with_a_known_prefix_costs_a_hash(self):
        key, before = self.old_key(), self.hashes_computed()
        self.verify(old_token())
        self.verify(key.token + "y", workspace=self.workspace())
        self.assertEqual(self.anonymous.get("/v1/workspaces", token=key.token).status, 401)
        for _ in range(3):
            self.verify(key.token + "x")
        self.assertEqual(self.hashes_computed(), before + 1)

    def test_sixteen_keys_can_share_a_prefix(self):
        keys = [self.old_key(token="same_tag_" + old_token()) for _ in range(16)]
        self.blames(self.bring(item(hash=pbkdf2("x"), prefix="same_tag_")), "/items/0/prefix")
        for key in reversed(keys):
            self.assertEqual(self.verify(key.token)["keyId"], key.id)

    def test_an_unusable_hash_is_refused_with_its_cause(self):
        tail = "$c2FsdHNhbHQ$" + "A" * 43
        for text, cause in (
            ("ab" * 64, "encodings"),
            ("sha512:" + "ab" * 32, "encodings"),
            ("sha512$salt$" + "ab" * 64, "encodings"),
            ("$2x$04$" + "a" * 53, "encodings"),
            ("pbkdf2:sha256:10$salt$ab", "encodings"),
            ("pbkdf2:sha256$salt$" + "ab" * 32, "encodings"),
            ("$argon2id$v=19$m=64,t=1,p=1,keyid=1" + tail, "encodings"),
            ("$scrypt$n=15,r=8,p=1" + tail, "encodings"),
            ("$2b$15$" + "a" * 53, "limits"),
            ("$argon2id$v=19$m=262145,t=1,p=1" + tail, "limits"),
            ("$scrypt$ln=19,r=8,p=1" + tail, "limits"),
            ("$pbkdf2-sha256$i=4294967297,l=32" + tail, "limits"),
            (peppered("x"), "import.pepper_file"),
        ):
            with self.subTest(text):
                answer = self.bring(item(hash=text, prefix="p"))
                self.blames(answer, "/items/0/hash")
                self.assertIn(cause, answer.body.decode())
        self.blames(self.bring(item(hash=pbkdf2("x"))), "/items/0/prefix")
        admin = item(hash=sha512("x"), environment="admin", scopes=["keys:read"])
        self.assertEqual(self.bring(admin, workspace="system").json["rule"], "workspace_reserved")


class Flood(OldHashSteps, LedgerCase):
    def test_wrong_tokens_are_refused_and_another_key_gets_its_turn(self):
        self.home = self.workspace()
        flooded, other = self.old_key(hash="$2b$12$" + "a" * 53), self.old_key()
        refusals = []

        def send(index):
            client = self.server.client()
            if index == 0:
                eventually(lambda: refusals, 10, "a refusal")
                return self.verify(other.token, client)["code"]
            answer = client.post("/v1/verify", {"token": f"{flooded.token}{index}"})
            if answer.status != 200:
                refusals.append((answer.status, answer.header("Retry-After")))
            return answer.json["code"]

        codes = in_threads(40, send)
        self.assertEqual(codes[0], "valid")
        self.assertLessEqual(set(codes[1:]), {"malformed", "hashing_busy"})
        self.assertEqual(set(refusals), {(429, "1")})


class Stored(OldHashSteps, AuditCase, BackupCase):
    @classmethod
    def prepare_server(cls):
        super().prepare_server()
        cls.peppers = cls.server.directory / "peppers"
        cls.peppers.write_text(PEPPER + "\r\n")
        cls.server.arguments += [
            "--import-pepper-file",
            cls.peppers,
            "--snapshot-every-events",
            "1",
        ]

    def test_a_node_without_the_pepper_says_so_and_a_retry_revokes_the_rest(self):
        key, leaked, plain = self.old_key(peppered), self.old_key(peppered), self.key(self.home)

        def revoke():
            tokens = {"tokens": [leaked.token, plain.token]}
            return self.root.post("/v1/tokens:revoke", tokens, headers={"Idempotency-Key": "a"})

        self.peppers.write_text("another one\n")
        self.restart()
        self.problem(self.root.post("/v1/verify", {"token": key.token}), 500, "pepper_missing")
        failed = self.problem(self.root.post("/v1/tokens:find", {"tokens": [key.token]}), 500)
        logged = f"request_failed.*{failed['requestId']}.*POST"
        eventually(lambda: re.search(logged, self.server.log_tail()), 10, "the request ID")
        self.assertEqual(self.code(old_token(), workspace=self.workspace()), "malformed")
        self.problem(revoke(), 500, "pepper_missing")
        self.assertEqual(self.code(plain.token), "revoked")
        self.peppers.write_text(f"another one\nhex:{PEPPER.encode().hex()}\n")
        self.restart()
        self.expect(revoke())
        self.assertEqual([self.code(key.token), self.code(leaked.token)], ["valid", "revoked"])
        self.wait_until_rehashed(key)
        created = self.root.get(f"/v1/ledger/entries/{self.history(key.id)[0]['seq']}")
        self.assertIn(b"hmac-sha256", created.body)
        self.assertNotIn(PEPPER.encode(), created.body)
        self.peppers.write_text("another one\n")
        self.restart()
        self.assertEqual([self.code(key.token), self.code(old_token())], ["valid", "malformed"])

    def test_keys_survive_a_restart_a_replay_and_a_restore_and_are_proved(self):
        used, *unused = (self.old_key() for _ in range(3))
        imported = self.document(used.id)["seq"]
        self.verify(used.token)
        self.wait_until_rehashed(used)
        self.assertEqual(self.old_hash(used, f"?asOf={imported}"), "pbkdf2-sha256")
        path = f"/v1/keys/{used.id}/events?proof=true&covers={self.document(used.id)['seq']}"
        proof, backup, data = (self.place(name) for name in ("proof.json", "backup", "restored"))
        proof.write_text(json.dumps(self.answer_of_200(path).json))
        self.good(run_program("audit", "verify", "--file", proof, "--key", self.vkey))
        self.assertIn("KeyRehashed", self.good(run_script("--key", self.vkey, proof)))
        self.take(backup)
        for flags, key in zip(([], ["--rebuild"]), unused, strict=True):
            usual, self.server.arguments = self.server.arguments, self.server.arguments + flags
            self.restart()
            self.server.arguments = usual
            self.assertEqual([self.code(used.token), self.code(key.token)], ["valid"] * 2)
            again = item(hash=pbkdf2(used.token), prefix=used.token[:PREFIX_SIZE])
            self.problem(self.bring(again), 409)
        self.restore(backup, data, "--log-key", self.log_key)
        self.verified(data, "--derived")
        restored = self.serve(data).client()
        for key in (used, *unused):
            self.assertTrue(self.verify(key.token, restored)["valid"])


class OtherNodes(OldHashSteps, ClusterCase):
    voters, edges = 2, 1

    def test_a_first_use_works_on_any_node_and_without_a_leader(self):
        leader, edge = self.cluster.wait_for_leader(), self.cluster.nodes[-1]
        self.root, self.home = leader.root(), self.workspace(leader)
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"onStale": "serve"}))
        late = self.old_key()
        for node in self.cluster.followers():
            key = self.old_key(quota={"limit": 9}, remaining=1)
            self.cluster.wait_until_applied()
            self.assertEqual(self.code(node, key.token), "valid")
            self.wait_until_rehashed(key)
            self.assertEqual(self.code(leader, key.token), "quota_exceeded")
        leader.kill()
        self.assertEqual(self.code(edge, late.token), "valid")
        leader.start()
        self.cluster.wait_until_applied()
        self.root = leader.root()
        self.wait_until_rehashed(late)

"""A derived token is narrower than its key, spends the key's limits, and ends with it."""

import base64
import hashlib
import json
import urllib.parse

from apply.apply_case import ApplyCase
from harness.cases import MovedClockCase, made_up_token, rfc3339
from harness.derived import DERIVING, MANY_SCOPES, ask_for_token, claims_of, derive, post_form
from harness.program import Server
from harness.terminal import ERROR

SHOP = "https://shop.example.com"
AGENT = {"kind": "agent", "id": "a/1"}


def encoded(value):
    text = json.dumps(value, separators=(",", ":")).encode()
    return base64.urlsafe_b64encode(text).decode().rstrip("=")


class Tokens(MovedClockCase):
    def setUp(self):
        self.home = self.workspace(**DERIVING)
        self.parent = self.key(self.home, scopes=["leads:*", "bills:read"])

    def derive(self, key=None, **fields):
        return derive(self.anonymous, key or self.parent, **fields)

    def refusal(self, key=None, **fields):
        answer = ask_for_token(self.anonymous, key or self.parent, **fields)
        return answer.status, answer.json.get("error")

    def change_workspace(self, **fields):
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", fields))

    def set_scopes(self, *scopes):
        body = {"scopes": scopes, "all": not scopes}
        self.expect(self.root.put(f"/v1/keys/{self.parent.id}/scopes", body))

    def test_the_holder_does_not_learn_the_owner_or_metadata(self):
        key = self.key(self.home, scopes=["leads:read"], owner="ada-ltd", metadata={"a": "ada-ltd"})
        for token, count in ((key.token, 2), (self.derive(key), 0)):
            answer = self.anonymous.get("/v1/me", token=token)
            self.assertEqual((answer.status, answer.body.count(b"ada-ltd")), (200, count))

    def test_the_names_of_admin_scopes_mean_nothing_in_other_workspaces(self):
        key = self.key(self.home, scopes=["keys:verify"])
        for scope in ("keys:check", "keys:check bills:write"):
            self.assertEqual(self.refusal(key, scope=scope), (400, "invalid_scope"))

    def test_every_route_shows_the_narrowed_key(self):
        token = self.derive(scope="leads:read")
        claims = claims_of(token)
        self.assertEqual(claims["exp"] - claims["iat"], 900)
        derived = {"id": claims["jti"], "expiresAt": rfc3339(claims["exp"])}
        for shown in (
            self.verify(token),
            self.verify(token, durable=True, answer=True),
            self.expect(self.anonymous.get("/v1/me", token=token)),
        ):
            self.assertEqual((shown["scopes"], shown["derived"]), (["leads:read"], derived))
        shown = self.expect(post_form(self.anonymous, "/v1/introspect", {"token": token}))
        for name in ("scope", "sub", "aud", "jti", "iat", "exp"):
            self.assertEqual(shown[name], claims[name])
        for path in ("/v1/authorize/{}/leads:{}", "/v1/ext-authz/{}/leads:{}/_/x"):
            answer = self.anonymous.get(path.format(self.home, "read"), token=token)
            self.assertEqual(answer.header("X-Key-Scopes"), "leads:read")
            self.expect(self.anonymous.get(path.format(self.home, "write"), token=token), 403)
        self.used(self.parent.id, {"valid": 7, "insufficient_scope": 2})
        self.assertNotIn("derived", self.verify(self.parent.token, scopes=["bills:read"]))

    def test_it_ends_with_a_suspension_expiry_or_revocation_of_its_key(self):
        token = self.derive()
        for action, code in (("suspend", "suspended"), ("resume", "valid")):
            self.act(self.parent.id, action)
            self.assertEqual(self.code(token), code)
        past = {"expiresAt": rfc3339(self.clock.now() - 60)}
        self.expect(self.root.patch(f"/v1/keys/{self.parent.id}", past))
        self.assertEqual(self.code(token), "expired")
        self.act(self.parent.id, "revoke")
        self.assertEqual(self.code(token), "revoked")
        self.assertEqual(self.refusal(), (401, "invalid_client"))

    def test_an_import_of_its_digest_neither_widens_nor_revives_it(self):
        token = self.derive(scope="leads:read")
        digest = "sha256:" + hashlib.sha256(token.encode()).hexdigest()
        item = {"digest": digest, "name": "copy", "environment": "live", "scopes": ["bills:write"]}
        path = f"/v1/workspaces/{self.home}/keys:import"
        self.expect(self.root.post(path, {"items": [item]}), 201)
        self.assertEqual(self.verify(token)["scopes"], ["leads:read"])
        self.act(self.parent.id, "revoke")
        self.assertEqual(self.code(token), "revoked")
        self.assertEqual(self.code(f"1|{token}"), "malformed", "in the form of Laravel Sanctum")

    def test_it_ends_with_its_own_secret_only(self):
        old = self.derive()
        secret = self.act(self.parent.id, "rotate", {"grace": "10m"})["token"]
        new = self.derive(client_secret=secret)
        self.assertEqual(self.code(old), "valid")
        self.assertLessEqual(claims_of(self.derive())["exp"], self.clock.now() + 600)
        self.act(self.parent.id, "retire")
        self.assertEqual([self.code(old), self.code(new, durable=True)], ["revoked", "valid"])

    def test_its_lifetime_follows_the_workspace(self):
        short, long = self.derive(expires_in=300), self.derive(expires_in=99999)
        self.assertEqual(claims_of(long)["exp"] - claims_of(long)["iat"], 3600)
        self.assertEqual(self.code(short), "valid")
        self.clock.move(400)
        self.assertEqual([self.code(short, scopes=["a:b"]), self.code(long)], ["expired", "valid"])
        self.change_workspace(derivedTokens={"maxLifetime": "5m"})
        self.assertEqual(self.code(long), "expired")
        self.change_workspace(derivedTokens=None)
        self.assertEqual(self.code(long), "revoked")
        self.assertEqual(self.refusal(), (400, "unauthorized_client"))

    def test_it_has_only_the_scopes_that_both_grant(self):
        token = self.derive(scope="leads:*")
        self.change_workspace(emptyScopes="all")
        for scopes, left in (((), "leads:*"), (("*",), "leads:*"), (("leads:a", "b:c"), "leads:a")):
            self.set_scopes(*scopes)
            self.assertEqual(self.verify(token)["scopes"], [left])
        self.set_scopes("bills:read")
        self.assertEqual(self.code(token), "insufficient_scope")
        self.assertEqual(self.verify(token, scopes=["bills:read"])["missingScopes"], ["bills:read"])

    def test_a_token_without_scopes_never_gains_any(self):
        self.set_scopes()
        token = self.derive()
        self.assertEqual(self.code(token), "valid")
        self.change_workspace(emptyScopes="all")
        self.assertEqual(self.code(token, scopes=["a:b"]), "insufficient_scope")
        self.assertEqual(self.code(self.derive(), scopes=["a:b"]), "valid")

    def test_its_bounds_hold_together_with_those_of_the_key(self):
        token = self.derive(keyledger_resource="agent/a/1", origin=SHOP)
        self.assertEqual(self.code(token, resource=AGENT, origin=SHOP, durable=True), "valid")
        self.assertEqual(self.code(token, resource=AGENT), "origin_not_allowed")
        denied = self.anonymous.get(
            f"/v1/authorize/{self.home}", token=token, headers={"Origin": SHOP}
        )
        self.assertEqual((denied.status, denied.header("Access-Control-Allow-Origin")), (403, SHOP))
        path, other = f"/v1/keys/{self.parent.id}", AGENT | {"id": "2"}
        self.expect(self.root.patch(path, {"resource": other}))
        for resource in (AGENT, other):
            self.assertEqual(self.code(token, resource=resource, origin=SHOP), "wrong_resource")
        self.assertEqual(self.refusal(keyledger_resource="agent/3"), (400, "invalid_target"))
        self.assertEqual(claims_of(self.derive())["keyledger_resource"], "agent/2")
        self.expect(self.root.patch(path, {"allowedOrigins": ["https://b.example"]}))
        for origin in (SHOP, "https://b.example"):
            self.assertEqual(self.code(token, origin=origin), "origin_not_allowed")

    def test_all_tokens_spend_the_limits_of_their_key(self):
        key = self.key(self.home, quota={"limit": 10})
        first, second = self.derive(key), self.derive(key)
        for token, left in ((first, 7), (first, 7), (second, 4)):
            answer = self.anonymous.post(
                "/v1/verify", {"token": token, "cost": 3}, headers={"Idempotency-Key": "same"}
            )
            self.assertEqual(answer.json["quota"]["remaining"], left)
        self.act(answer.json["keyId"], "charge", {"cost": 4})
        self.assertEqual(self.code(first), "quota_exceeded")
        key = self.key(self.home, rateLimit={"limit": 2, "window": "1d"})
        token = self.derive(key)
        self.assertEqual([self.code(token), self.code(token)], ["valid", "rate_limited"])
        self.assertEqual(self.refusal(key), (429, "temporarily_unavailable"))

    def test_altered_and_misdirected_tokens_are_denied(self):
        token = self.derive(self.key(self.home, scopes=["*"]))
        self.assertEqual(self.code(token), "valid")
        header, claims, signature = token.split(".")
        changed = encoded(claims_of(token) | {"sub": self.parent.id})
        for text, code in (
            (f"{header}.{changed}.{signature}", "unknown"),
            (f"{header}.{claims}.{'A' * 86}", "unknown"),
            (f"{encoded({'alg': 'none'})}.{claims}.", "malformed"),
            (f"{encoded({'alg': 'HS256'})}.{claims}.{signature}", "malformed"),
            (token[:-1], "malformed"),
            (token + "==", "malformed"),
        ):
            self.assertEqual(self.code(text), code, text)
        self.assertEqual(self.code(token, workspace=self.workspace()), "wrong_workspace")
        self.expect(self.anonymous.get("/v1/workspaces", token=token), 403)
        self.expect(self.anonymous.post("/v1/sessions", {}, token=token), 403)
        other = Server()
        self.addCleanup(other.close)
        other.init()
        other.start()
        self.assertEqual(self.code(token, client=other.client()), "unknown")

    def test_only_private_keys_of_customers_derive_tokens(self):
        for secret in ("", made_up_token(), self.key(self.home).token, self.derive()):
            self.assertEqual(self.refusal(client_secret=secret), (401, "invalid_client"))
        for key in (
            self.admin(["*"]),
            self.key(self.home, allowedOrigins=[SHOP]),
            self.key(self.home, allowedIps=["192.0.2.0/24"]),
        ):
            self.assertEqual(self.refusal(key, origin=SHOP), (400, "unauthorized_client"))
        refused = self.root.patch("/v1/workspaces/system", DERIVING)
        self.assertEqual(refused.json["rule"], "workspace_reserved")

    def test_a_bound_that_is_not_understood_gives_no_token(self):
        for name, values, error in (
            ("scope", ("*", "bills:write", "leads:a,leads:b", " "), "invalid_scope"),
            ("expires_in", ("", "0", "-1", "5m", "9" * 30), "invalid_request"),
            ("keyledger_resource", ("", "agent", "agent/", "/1"), "invalid_request"),
            ("origin", ("", "shop", "https://*.example.com", SHOP + "/a"), "invalid_request"),
            ("resource", ("agent/1",), "invalid_request"),
            ("scopes", ("leads:read",), "invalid_request"),
            ("grant_type", ("password",), "unsupported_grant_type"),
        ):
            for value in values:
                self.assertEqual(self.refusal(**{name: value}), (400, error), (name, value))
        wide = self.key(self.home, scopes=[*MANY_SCOPES, "a:" + "b" * 120, "c:" + "d" * 120])
        self.assertEqual(self.refusal(wide), (400, "invalid_scope"))
        token = self.derive(wide, scope=" ".join(MANY_SCOPES))
        self.assertGreater(len(token), 1800)
        self.assertEqual(self.code(token), "valid")

    def test_an_imported_secret_works_in_basic_with_or_without_form_encoding(self):
        secret = "an+old/secret%41:of=another-system"
        hashed = "sha512:" + hashlib.sha512(secret.encode()).hexdigest()
        item = {"name": "old", "environment": "live", "scopes": [], "hash": hashed}
        path = f"/v1/workspaces/{self.home}/keys"
        self.assertLess(self.root.post(f"{path}:import", {"items": [item]}).status, 300)
        (key_id,) = {key["id"] for key in self.root.get(path).json["items"]} - {self.parent.id}
        for password in (urllib.parse.quote_plus(secret), secret):
            basic = base64.b64encode(f"{key_id}:{password}".encode()).decode()
            form, headers = (
                {"grant_type": "client_credentials"},
                {"Authorization": f"Basic {basic}"},
            )
            answer = post_form(self.anonymous, "/v1/token", form, headers)
            self.assertEqual(self.code(self.expect(answer)["access_token"]), "valid")
            self.assertEqual(answer.header("Cache-Control"), "no-store")

    def test_a_leak_report_names_the_key_and_revokes_nothing(self):
        token = self.derive()
        text = f"Authorization: Bearer {token}."
        elsewhere = self.admin(["*"], resource={"kind": "workspace", "id": self.workspace()})
        for path, body in (
            ("/v1/leaks", {"items": [{"token": text}]}),
            ("/v1/tokens:find", {"tokens": [text]}),
            ("/v1/tokens:revoke", {"tokens": [text]}),
        ):
            (item,) = self.expect(self.root.post(path, body))["items"]
            self.assertEqual(item["derived"][0]["keyId"], self.parent.id)
            (item,) = self.expect(self.root.post(path, body, token=elsewhere.token))["items"]
            self.assertNotIn("derived", item)
        refused = self.expect(post_form(self.anonymous, "/v1/revoke", {"token": token}), 400)
        self.assertEqual(refused["error"], "unsupported_token_type")
        self.assertEqual(self.code(token), "valid")

    def test_a_token_in_the_place_of_a_leak_stays_out_of_the_ledger(self):
        wide = self.key(self.home, scopes=MANY_SCOPES[:20])
        for token in (self.derive(), self.derive(wide)):
            for written, kept in (
                (token, f"{SHOP}/?t=[token]"),
                (token.replace(".", "%2E"), "[text with an encoded token]"),
                (base64.b64encode(token.encode()).decode(), "[text with an encoded token]"),
            ):
                item = {"token": self.key(self.home).token, "place": f"{SHOP}/?t={written}"}
                self.expect(self.root.post("/v1/leaks", {"items": [item]}))
                events = self.expect(self.root.get("/v1/events?type=KeyRevoked&order=newest"))
                self.assertEqual(events["items"][0]["reason"], f"leak reported: {kept}")


class Commands(ApplyCase):
    def test_apply_and_flags_set_and_clear_the_setting(self):
        def setting():
            return self.root.get(self.path).json.get("derivedTokens")

        self.apply({"workspaces": [self.shop | DERIVING]})
        self.assertEqual(setting(), {"maxLifetime": "1h"})
        self.apply({"workspaces": [self.shop]})
        self.assertIsNone(setting())
        for value, expected in (("5m", {"maxLifetime": "5m"}), ("", None)):
            self.cli("workspaces", "update", self.slug, "--derived-tokens", value)
            self.assertEqual(setting(), expected)
        for wrong in ({}, {"maxLifetime": "25h"}, {"maxLifetime": "0s"}):
            answer = self.root.patch(self.path, {"derivedTokens": wrong})
            self.blames(answer, "/derivedTokens/maxLifetime")

    def test_commands_inspect_explain_and_report_a_token(self):
        key = self.key(self.workspace(**DERIVING), scopes=["leads:*"])
        token = derive(self.anonymous, key, scope="leads:read")
        shown = self.one("tokens", "inspect", "--output", "json", text_in=token + "\r\n")
        self.assertEqual((shown["keyId"], shown["scope"]), (key.id, "leads:read"))
        for flags, expected in (
            (["--scopes", "leads:read"], []),
            (["--scopes", "leads:write"], [("insufficient_scope", "derived_token")]),
            (["--at", shown["expiresAt"]], [("expired", "derived_token")]),
        ):
            rules = self.one("explain", key.id, "--derived", "-", *flags, text_in=token)["rules"]
            failed = [(one["rule"], one["detail"]) for one in rules if one["result"] == "failed"]
            self.assertEqual(failed, expected)
        self.problem(self.root.get(f"/v1/keys/{key.id}/explanation?derived={token}"), 400)
        for command in (
            ("leaks", "report", "-", "--yes"),
            ("tokens", "find"),
            ("tokens", "revoke", "--yes"),
        ):
            said = self.cli(*command, text_in=token, status=ERROR).stderr
            self.assertIn(f"line 1: a derived token of {key.id} may work until", said)
        self.cli("verify", text_in=token)

    def test_tokens_survive_a_restart_and_a_restore_but_not_a_new_origin(self):
        key = self.key(self.workspace(**DERIVING))
        token, backup = derive(self.anonymous, key), self.folder / "backup"
        self.restart()
        self.assertEqual(self.code(token), "valid")
        self.cli("backup", "--to", backup)
        for flags, code in (
            (("--log-key", self.server.data / "log.key"), "valid"),
            (("--origin", "keys.example/copy"), "unknown"),
        ):
            copy = Server()
            self.addCleanup(copy.close)
            self.cli("restore", "--from", backup, "--data", copy.data, *flags)
            copy.start()
            client = copy.client()
            self.assertEqual(self.code(token, client=client), code)
            self.assertEqual(self.code(derive(client, key), client=client), "valid")
            copy.stop()
            self.cli("audit", "verify", "--data", copy.data, "--derived")

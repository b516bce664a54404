"""Leaked tokens, reported by a scanner, by GitHub, or by whoever holds them."""

import base64
import hashlib
import json
import pathlib
import subprocess
import tempfile
import urllib.parse

from harness.cases import LedgerCase, made_up_token, with_wrong_checksum
from harness.cluster import Cluster
from harness.program import eventually, tool
from harness.public_libraries import run_with_libraries

from keys.old_hash_steps import OldHashSteps, pbkdf2, sha512

FORM = "application/x-www-form-urlencoded"
GITHUB = "/v1/leaks/github"
OAUTH_CLIENT = """
import os
from oauthlib.oauth2 import WebApplicationClient
os.environ["OAUTHLIB_INSECURE_TRANSPORT"] = "1"
client = WebApplicationClient("some-client")
print(json.dumps(client.prepare_token_revocation_request(given["url"], given["token"])))
"""


def openssl(*arguments, given=b""):
    command = [tool("openssl", "openssl"), *map(str, arguments)]
    return subprocess.run(command, input=given, capture_output=True, check=True).stdout


class Signer:
    """Signs reports as GitHub does, with a key of its own."""

    def __init__(self, directory, identifier):
        self.identifier = identifier
        self.file = pathlib.Path(directory) / f"{identifier}.pem"
        openssl("ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", self.file)

    def keys_document(self):
        public = openssl("ec", "-in", self.file, "-pubout").decode()
        key = {"key_identifier": self.identifier, "key": public, "is_current": True}
        return json.dumps({"public_keys": [key]}, indent=2)

    def headers(self, body):
        signature = openssl("dgst", "-sha256", "-sign", self.file, given=body)
        return {
            "Github-Public-Key-Identifier": self.identifier,
            "Github-Public-Key-Signature": base64.b64encode(signature).decode(),
        }

    def report(self, client, body):
        return client.post(GITHUB, body, headers=self.headers(body))


def matches(*tokens, url="https://github.example/a/b"):
    items = [{"token": t, "type": "acme_key", "url": url, "source": "content"} for t in tokens]
    return json.dumps(items).encode()


def revoke(client, token):
    form = urllib.parse.urlencode({"token": token}).encode()
    return client.post("/v1/revoke", form, content_type=FORM)


class LeakCase(LedgerCase):
    def setUp(self):
        self.home = self.workspace()

    def reason(self, key):
        events = self.expect(self.root.get(f"/v1/keys/{key.id}/events"))["items"]
        return [event["reason"] for event in events if event["type"] == "KeyRevoked"][0]


class Scanners(LeakCase):
    def report(self, *items, client=None, headers=()):
        items = [item if isinstance(item, dict) else {"token": item} for item in items]
        body = {"items": items, "source": "trufflehog"}
        answer = self.expect((client or self.root).post("/v1/leaks", body, headers=headers))
        return [item["result"] for item in answer["items"]]

    def test_each_key_is_revoked_with_its_own_place(self):
        scanner = self.server.client(self.admin(["keys:verify"]).token)
        one, other = self.key(self.home), self.key(self.home)
        items = [
            {"token": f' API_KEY="{one.token}"\n', "place": "repo/.env:3"},
            {"token": f"Bearer {other.token}", "place": f"https://a.example/?k={other.token}\né"},
            made_up_token(),
        ]
        self.assertEqual(self.report(*items, client=scanner), ["revoked", "revoked", "unknown"])
        self.assertEqual([self.code(one.token), self.code(other.token)], ["revoked"] * 2)
        self.assertEqual(self.reason(one), "leak reported by trufflehog: repo/.env:3")
        self.assertEqual(
            self.reason(other), "leak reported by trufflehog: https://a.example/?k=[token]\\né"
        )
        self.assertEqual(self.report(one.token), ["already_revoked"])

    def test_a_replaced_secret_ends_alone(self):
        key = self.key(self.home)
        current = self.act(key.id, "rotate", {"grace": "1h"})["token"]
        for headers in ({"Idempotency-Key": "a"}, {"Idempotency-Key": "a"}, {}):
            self.assertEqual(self.report(key.token, headers=headers), ["secret_ended"])
        self.assertEqual([self.code(key.token), self.code(current)], ["revoked", "valid"])

    def test_an_encoded_token_is_not_kept_either(self):
        key = self.key(self.home)
        self.report({"token": key.token, "place": f"{key.token} {key.token.replace('_', '%5F')}"})
        self.assertEqual(self.reason(key).split(": ")[1], "[text with an encoded token]")

    def test_a_long_place_is_cut_between_characters(self):
        key = self.key(self.home)
        self.report({"token": key.token, "place": "ñ" * 2000})
        self.assertIn(len(self.reason(key).encode()), (999, 1000))

    def test_who_may_report_what(self):
        key = self.key(self.home)
        body = {"items": [{"token": key.token}]}
        self.problem(self.anonymous.post("/v1/leaks", body), 401)
        reader = self.server.client(self.admin(["keys:read"]).token)
        self.problem(reader.post("/v1/leaks", body), 403)
        elsewhere = {"kind": "workspace", "id": self.workspace()}
        bound = self.server.client(self.admin(["keys:verify"], resource=elsewhere).token)
        self.assertEqual(self.report(key.token, client=bound), ["unknown"])
        self.assertEqual(self.report(self.server.root_token), ["last_administrator"])
        self.assertEqual(self.code(key.token), "valid")

    def test_every_route_says_that_a_token_is_masked_and_whose_it_may_be(self):
        key = self.key(self.home)
        texts = [
            key.token[:30] + "...",
            key.token[:14] + "***",
            key.token[:40],
            "REDACTED",
            "a_b_c",
        ]
        whose = [(True, [key.id])]

        def said(client, path, body):
            items = self.expect(client.post(path, body))["items"]
            return [(item.get("masked"), item.get("candidates")) for item in items]

        leaks = ("/v1/leaks", {"items": [{"token": text} for text in texts]})
        others = [(f"/v1/tokens:{verb}", {"tokens": texts}) for verb in ("find", "revoke")]
        for call in (leaks, *others):
            self.assertEqual(said(self.root, *call), [*whose * 3, (True, None), (None, None)])
        scanner = self.server.client(self.admin(["keys:verify"]).token)
        self.assertEqual(said(scanner, *leaks)[:2], [*whose, (True, [])])
        elsewhere = {"kind": "workspace", "id": self.workspace()}
        bound = self.server.client(self.admin(["keys:verify"], resource=elsewhere).token)
        self.assertNotIn(key.id, str(said(bound, *leaks)))
        self.assertEqual(self.code(key.token), "valid")

    def test_bad_characters_hide_no_token(self):
        for bad in (rb"\ud800", rb"\udc00\ud800", b"\xff", b"\xe2\x82", b"\0\n", rb"\x", rb"\u1"):
            for path, layout in (
                ("/v1/leaks", b'{"items":[{"token":"%s"},{"token":"%s"}]}'),
                ("/v1/tokens:revoke", b'{"tokens":["%s","%s"]}'),
            ):
                body = layout % (bad, self.key(self.home).token.encode() + bad)
                items = self.expect(self.root.post(path, body))["items"]
                self.assertEqual([item["result"] for item in items], ["unknown", "revoked"])
        key = self.key(self.home)
        place = r"é😀\ud83d\ude00\ud83d!"
        body = f'{{"items":[{{"token":"{key.token}","place":"{place}"}}]}}'
        self.expect(self.root.post("/v1/leaks", body.encode()))
        self.assertEqual(self.reason(key), "leak reported: é😀😀 !")

    def test_an_invalid_item_is_refused_after_the_others_are_revoked(self):
        for bad in ("", 1, "a" * 9000):
            key = self.key(self.home)
            body = {"items": [{"token": bad}, {"token": key.token}]}
            self.problem(self.root.post("/v1/leaks", body | {"dryRun": True}), 400)
            self.assertEqual(self.code(key.token), "valid")
            self.blames(self.root.post("/v1/leaks", body), "/items/0/token")
            self.assertEqual(self.code(key.token), "revoked")

    def test_bad_bodies(self):
        for body, pointer in (
            ({}, "/items"),
            ({"items": []}, "/items"),
            ({"items": [{"token": "a"}] * 10_001}, "/items"),
            ({"items": ["a"]}, "/items/0"),
            ({"items": [{"token": ""}]}, "/items/0/token"),
            ({"items": [{"token": "a", "place": 1}]}, "/items/0/place"),
        ):
            self.blames(self.root.post("/v1/leaks", body), pointer)

    def test_github_is_refused_without_its_keys(self):
        signer = Signer(self.enterContext(tempfile.TemporaryDirectory()), "any")
        self.problem(signer.report(self.anonymous, matches("a")), 401)
        eventually(lambda: "leaks.github_keys is not set" in self.server.log_tail(), 5, "a warning")


class Holders(LeakCase):
    def test_a_public_oauth_client_revokes_its_token(self):
        key = self.key(self.home)
        given = {"url": "http://127.0.0.1/v1/revoke", "token": key.token}
        _, headers, body = run_with_libraries(OAUTH_CLIENT, given)
        headers["Authorization"] = "Basic " + base64.b64encode(b"some-client:").decode()
        answer = self.anonymous.post("/v1/revoke", body.encode(), headers=headers)
        self.assertEqual((answer.status, answer.body), (200, b""))
        self.assertEqual(self.code(key.token), "revoked")
        self.assertIn("RFC 7009", self.reason(key))

    def test_only_a_caller_whom_allowed_ips_admits_can_revoke(self):
        key = self.key(self.home, allowedIps=["127.0.0.2", "192.0.2.7"])
        current = self.act(key.id, "rotate", {"grace": "1h"})["token"]
        for token in (key.token, current, f"Bearer {current}"):
            refused = self.expect(revoke(self.anonymous, token), 400)
            self.assertEqual(refused["error"], "unsupported_token_type")
        self.assertEqual(self.document(key.id)["revision"], 2)
        self.expect(revoke(self.server.client(source="127.0.0.2"), key.token))
        self.assertEqual(self.code(key.token), "revoked")
        for address, status in (("192.0.2.7, 192.0.2.8", 400), ("bad", 400), ("192.0.2.7", 200)):
            headers, form = {"X-Forwarded-For": address}, f"token={current}".encode()
            answer = self.anonymous.post("/v1/revoke", form, headers=headers, content_type=FORM)
            self.expect(answer, status)
        self.assertEqual(self.code(current), "revoked")
        self.expect(revoke(self.anonymous, current))

    def test_no_other_denial_prevents_revoking(self):
        suspended = self.key(self.home, allowedIps=["127.0.0.1"])
        self.act(suspended.id, "suspend")
        for key in (
            suspended,
            self.key(self.home, notBefore="+1h"),
            self.key(self.home, resource={"kind": "agent", "id": "7"}),
        ):
            self.expect(revoke(self.anonymous, key.token))
            self.assertEqual(self.code(key.token), "revoked")

    def test_unknown_and_replaced_tokens(self):
        key = self.key(self.home)
        current = self.act(key.id, "rotate", {"grace": "1h"})["token"]
        for token in (made_up_token(), "anything at all", key.token, key.token):
            answer = revoke(self.anonymous, token)
            self.assertEqual((answer.status, answer.body), (200, b""))
        self.assertEqual([self.code(key.token), self.code(current)], ["revoked", "valid"])

    def test_a_token_from_a_file_or_a_header(self):
        for form in ("{}\n", "{}\r\n", "Bearer {}"):
            key = self.key(self.home)
            self.expect(revoke(self.anonymous, form.format(key.token)))
            self.assertEqual(self.code(key.token), "revoked", form)

    def test_errors_are_those_of_oauth(self):
        for body in (b"", b"token=", b"token=a&token=b", b"token=%zz", b"token=hr_live_Ab***"):
            answer = self.anonymous.post("/v1/revoke", body, content_type=FORM)
            self.assertEqual(self.expect(answer, 400)["error"], "invalid_request", body)
        answer = self.anonymous.post("/v1/revoke", {"token": "a"})
        self.assertEqual(self.expect(answer, 400)["error"], "invalid_request")
        answer = revoke(self.anonymous, self.server.root_token)
        self.assertEqual(self.expect(answer, 400)["error"], "unsupported_token_type")
        self.problem(revoke(self.anonymous, "a" * 9000), 413)


class NoHolders(LeakCase):
    config = "[leaks]\nself_revocation = false\n"

    def test_the_route_can_be_turned_off(self):
        key = self.key(self.home)
        self.problem(revoke(self.anonymous, key.token), 404)
        self.assertEqual(self.code(key.token), "valid")


class Github(OldHashSteps, LeakCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.signer = Signer(cls.directory, "first")
        cls.keys = cls.directory / "keys.json"
        cls.arguments = ["--leaks-github-keys", cls.keys]
        super().setUpClass()

    def setUp(self):
        super().setUp()
        self.keys.write_text(self.signer.keys_document())

    def test_a_signed_report_revokes_and_gets_feedback(self):
        key, broken = self.key(self.home), with_wrong_checksum(made_up_token())
        body = matches(key.token, broken, made_up_token())
        expected = [
            {
                "token_hash": hashlib.sha256(token.encode()).hexdigest(),
                "token_type": "acme_key",
                "label": label,
            }
            for token, label in ((key.token, "true_positive"), (broken, "false_positive"))
        ]
        for _ in range(2):
            self.assertEqual(self.expect(self.signer.report(self.anonymous, body)), expected)
        self.assertEqual(self.code(key.token), "revoked")
        self.assertIn("GitHub secret scanning (content): https://github.example", self.reason(key))

    def test_a_report_revokes_keys_that_still_have_an_old_hash(self):
        tokens = [self.old_key(scheme).token for scheme in (pbkdf2, sha512)]
        feedback = self.expect(self.signer.report(self.anonymous, matches(*tokens)))
        self.assertEqual(
            [(one["token_hash"], one["label"]) for one in feedback],
            [(hashlib.sha256(token.encode()).hexdigest(), "true_positive") for token in tokens],
        )
        self.assertEqual([self.code(token) for token in tokens], ["revoked"] * 2)

    def test_nothing_else_is_read(self):
        key = self.key(self.home)
        body = matches(key.token)
        good = self.signer.headers(body)
        for headers in (
            {},
            self.signer.headers(body + b" "),
            Signer(self.directory, "other").headers(body),
            {**good, "Github-Public-Key-Signature": "AAAA"},
            {**good, "Github-Public-Key-Signature": "!"},
        ):
            self.problem(self.anonymous.post(GITHUB, body, headers=headers), 401)
        self.problem(self.anonymous.post(GITHUB, b"not JSON", headers=good), 401)
        self.problem(self.signer.report(self.anonymous, b"not JSON"), 400)
        self.assertEqual(self.code(key.token), "valid")

    def test_the_key_file_is_read_again_and_a_broken_one_is_ignored(self):
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            newer = Signer(self.directory, encoding)
            self.keys.write_text(newer.keys_document(), encoding=encoding, newline="\r\n")
            self.expect(newer.report(self.anonymous, b"[]"))
        self.problem(self.signer.report(self.anonymous, b"[]"), 401)
        self.keys.write_text('{"message": "API rate limit exceeded"}')
        self.expect(newer.report(self.anonymous, b"[]"))
        self.assertIn("has no list `public_keys`", self.server.log_tail())

    def test_four_large_reports_at_a_time(self):
        key = self.key(self.home)
        large = matches(*(made_up_token() for _ in range(1000)), key.token)
        headers = self.signer.headers(large)
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        head = f"POST {GITHUB} HTTP/1.1\r\nHost: a\r\n{lines}Content-Length: {len(large)}\r\n"
        slow = [self.enterContext(self.raw()) for _ in range(4)]
        for connection in slow:
            connection.send(f"{head}Expect: 100-continue\r\n\r\n".encode())
            self.assertEqual(connection.answer(to_head=True).status, 100)
        self.problem(self.anonymous.post(GITHUB, large, headers=headers), 429)
        self.expect(self.signer.report(self.anonymous, matches("small")))
        slow[0].send(large)
        self.assertEqual(slow[0].answer().status, 200)
        self.assertEqual(self.code(key.token), "revoked")
        self.expect(self.anonymous.post(GITHUB, large, headers=headers))
        slow[0].send(f"{head}\r\n".replace(f": {len(large)}\r", f": {48 * 2**20 + 1}\r").encode())
        self.assertEqual(slow[0].answer().status, 413)

    def test_a_bad_item_costs_no_token_not_even_its_own(self):
        values = (b'"\\ud800"', b'"\xff\xc3"', b'"\t\0"', b'"\\q"', b"NaN", b"[" * 99 + b"]" * 99)
        for bad in (*values, b'"a", "url": "b"'):
            own, other = self.key(self.home), self.key(self.home)
            item = b'{"type": %s, "url": %s, "token": "%s\xff"}' % (bad, bad, own.token.encode())
            body = b'[{"token": %s}, %s, %s' % (bad, item, matches(other.token)[1:])
            labels = [one["label"] for one in self.expect(self.signer.report(self.anonymous, body))]
            self.assertEqual(labels.count("true_positive"), 2, bad)
            self.assertEqual([self.code(own.token), self.code(other.token)], ["revoked"] * 2)

    def test_a_broken_report_is_refused_after_its_tokens_are_revoked(self):
        for spoil in (lambda body: body[:-9], lambda body: b'[{"url": "a"b"},' + body[1:]):
            key = self.key(self.home)
            self.problem(self.signer.report(self.anonymous, spoil(matches(key.token))), 400)
            self.assertEqual(self.code(key.token), "revoked")

    def test_a_report_of_110_000_matches(self):
        key = self.key(self.home)
        body = matches(*[made_up_token()] * 110_000, key.token)
        self.assertEqual(len(self.expect(self.signer.report(self.anonymous, body))), 1)
        self.assertEqual(self.code(key.token), "revoked")

    def test_followers_pass_reports_on(self):
        cluster = Cluster(2, 0, self.arguments)
        self.addCleanup(cluster.close)
        follower = cluster.followers()[0]
        body = {"name": "a", "scopes": ["keys:read"]}
        system = follower.root().get("/v1/workspaces/system").json
        body["environment"] = system["environments"][0]["name"]
        tokens = [
            follower.root().post("/v1/workspaces/system/keys", body).json["token"] for _ in "ab"
        ]
        self.expect(self.signer.report(follower.client(), matches(tokens[0])))
        self.expect(revoke(follower.client(), tokens[1]))
        for token in tokens:
            self.problem(follower.client(token).get("/v1/workspaces"), 401)

"""How the server reaches identity providers: caching, outages, settings, limits and clusters."""

import concurrent.futures
import json
import os
import re
import ssl
import threading

from harness.cases import LedgerCase
from harness.certificates import Certificates
from harness.cluster_cases import ClusterCase
from harness.identity_provider import (
    SERVE_FLAGS,
    FakeProvider,
    SigningKey,
    finish_body,
    start_sign_in,
)
from harness.program import eventually, in_threads

from identity.sign_on_cases import SignOnCase

OK = b"HTTP/1.1 200 OK\r\n"


class Provider(SignOnCase):
    def counted(self, kind, result):
        page = self.anonymous.get("/metrics").body.decode()
        return int(re.search(rf'_sign_ins_total{{kind="{kind}",result="{result}"}} (\d+)', page)[1])

    def test_the_routes_say_whether_sign_on_is_configured(self):
        url = f"http://127.0.0.1:{self.server.port}"
        shown = self.expect(self.anonymous.get("/v1/sso"))
        self.assertEqual(shown, {"enabled": True, "label": "Acme", "url": url})
        report = self.expect(self.root.post("/v1/sso:test"))
        self.assertEqual((report["ok"], report["redirectUri"]), (True, url + "/console/"))
        self.assertEqual([c["check"] for c in report["checks"]], ["discovery", "keys", "client"])
        self.problem(self.anonymous.post("/v1/sso:test"), 401)
        self.problem(self.root.post("/v1/sso:test", token=self.admin(["keys:write"]).token), 403)
        code = self.new_code()
        self.expect(self.root.put("/v1/identity", {}))
        self.assertFalse(self.expect(self.anonymous.get("/v1/sso"))["enabled"])
        for answer in (self.sign_in(), self.finish(code), self.root.post("/v1/sso:test")):
            self.problem(answer, 404)

    def test_malformed_requests_never_reach_the_provider(self):
        body = {"codeChallenge": "short", "state": "a&redirect_uri=b"}
        for name in body:
            self.blames(self.anonymous.post("/v1/sso:start", body), f"/{name}")
        self.blames(self.finish({"code": "c", "codeVerifier": "&" * 43}), "/codeVerifier")
        self.problem(self.finish({"code": "c" * 9000}), 413)
        self.problem(self.finish(b"{}", content_type="text/plain"), 415)
        self.assertEqual(self.provider.calls, {})

    def test_keys_are_fetched_once_an_hour_and_when_a_new_one_signs(self):
        provider, workload = self.provider, self.workload()
        in_threads(8, lambda _: self.expect(provider.exchange(self.server.client(), workload)))
        self.assertEqual(provider.calls, {"discovery": 1, "keys": 1})
        old_token, provider.key = provider.workload_token(), SigningKey()
        began = self.clock.now()
        self.expect(self.exchange(workload))
        for _ in range(20):
            self.not_exchanged(self.exchange(workload, old_token), "key")
        self.assertLessEqual(provider.calls["keys"], 2 + (self.clock.now() - began) // 10)
        withdrawn, provider.key = provider.key, SigningKey()
        self.clock.move(3601)
        self.not_exchanged(self.exchange(workload, withdrawn.sign(provider.claims())), "key")

    def test_an_outage_stops_sign_ins_at_once_and_workloads_after_a_day(self):
        workload, session = self.workload(), self.provider.session(self.anonymous)
        before = self.counted("person", "provider_unavailable")
        self.provider.is_down = True
        self.unavailable(self.sign_in(), "/token refused or closed the connection")
        self.assertEqual(self.counted("person", "provider_unavailable"), before + 1)
        self.assertIn("provider_unavailable what=", self.server.log_path.read_text())
        self.expect(self.anonymous.get("/v1/workspaces", token=session))
        self.assertIn("discovery: ", self.faults())
        self.clock.move(23 * 3600)
        self.expect(self.exchange(workload))
        of_new_key = SigningKey().sign(self.provider.claims())
        self.not_exchanged(self.exchange(workload, of_new_key), "provider_unavailable", 503)
        self.clock.move(3601)
        self.not_exchanged(self.exchange(workload), "provider_unavailable", 503)
        self.provider.is_down = False
        self.clock.move(11)
        self.expect(self.exchange(workload))
        self.expect(self.sign_in(), 201)

    def test_a_silent_provider_holds_up_nothing_else_and_no_shutdown(self):
        released, code = threading.Event(), self.new_code()
        self.addCleanup(released.set)
        self.provider.endpoints["token"] = lambda _: released.wait() and b""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.server.client().post, "/v1/sso:finish", code)
            eventually(lambda: self.provider.calls["token"] == 1)
            self.assertEqual(self.code(self.key(self.workspace()).token), "valid")
            self.expect(self.exchange(self.workload()))
            self.unavailable(waiting.result(), "did not answer within 5 seconds")
            pool.submit(self.server.client().post, "/v1/sso:finish", code)
            eventually(lambda: self.provider.calls["token"] == 2)
            self.restart()

    def test_each_bad_response_is_named(self):
        elsewhere = self.fake()
        for reply, cause in (
            ((302, elsewhere.discovery["jwks_uri"]), "redirects are not followed"),
            ((500, {"error": 'a "quote"'}), "answered 500."),
            ((200, []), "a JSON object"),
            (OK + b"\r\n<html>", "a JSON object"),
            (OK + b"Content-Length: 9\r\n\r\n{}", "incomplete"),
            (OK + b"Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n", "incomplete"),
            (OK + b"Content-Length: x\r\n\r\n{}", "incomplete"),
            (OK, "a JSON object"),
            (OK + b"\r\n{}" + b" " * 2**20, "larger than 1 MiB"),
            (b"SSH-2.0\r\n", "did not answer with HTTP"),
        ):
            self.provider.endpoints["keys"] = lambda _, reply=reply: reply
            self.assertIn(cause, self.faults())
        self.assertEqual(elsewhere.calls, {})

    def test_large_responses_are_read_in_any_framing(self):
        body = json.dumps(self.provider.jwks()).encode() + b" " * 200_000
        chunked = b"Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n" % (len(body), body)
        for rest in (b"\r\n" + body, chunked):
            self.provider.endpoints["keys"] = lambda _, rest=rest: OK + rest
            self.assertEqual(self.faults(), "")

    def test_discovery_cannot_lead_outside_the_allowed_networks(self):
        outside, good = self.fake(host="127.0.0.2"), self.provider.discovery
        for name, url, cause in (
            ("jwks_uri", outside.discovery["jwks_uri"], "identity.allowed_networks"),
            ("token_endpoint", outside.discovery["token_endpoint"], "identity.allowed_networks"),
            ("jwks_uri", f"http://127.0.0.1:{self.server.port}/version", "may not be called"),
            ("authorization_endpoint", "javascript:0", "no usable authorization_endpoint"),
        ):
            self.provider.discovery = good | {name: url}
            self.assertIn(cause, self.faults())
        self.unavailable(self.sign_in(), "authorization_endpoint")
        self.assertEqual(outside.calls, {})

    def test_rejected_tokens_limit_only_their_address_and_workload(self):
        def first_limited(attempt):
            return next(a for a in (attempt() for _ in range(200)) if a.status == 429)

        broken, code = self.workload(), self.new_code() | {"iss": "other"}
        limited = first_limited(lambda: self.exchange(broken, "opaque"))
        self.not_exchanged(limited, "too_many_requests", 429)
        self.expect(self.exchange(self.workload()))
        proxied = {"X-Forwarded-For": "192.0.2.7"}
        limited = first_limited(lambda: self.finish(code, headers=proxied))
        self.assertEqual(self.counted("person", "rate_limited"), 1)
        self.expect(self.sign_in(), 201)
        self.clock.move(int(limited.header("Retry-After")))
        self.expect(self.finish(self.new_code(), headers=proxied), 201)


class Settings(SignOnCase):
    @classmethod
    def prepare_server(cls):
        super().prepare_server()
        cls.secret_file = cls.server.directory / "client.secret"
        cls.server.arguments += ["--identity-client-secret-file", cls.secret_file]

    def test_the_secret_is_read_at_each_use_and_is_never_shown(self):
        self.unavailable(self.sign_in(), "identity.client_secret_file is missing")
        self.secret_file.write_text("\n")
        self.unavailable(self.sign_in(), "must have one line")
        self.provider.secret = "a+b c:100%&="
        self.secret_file.write_text("outdated")
        self.unavailable(self.sign_in(), "401 invalid_client. Check sso.clientId")
        self.assertIn("client: ", self.faults())
        self.assertNotIn("outdated", self.faults() + self.server.log_path.read_text())
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            self.secret_file.write_text(self.provider.secret + "\r\n", encoding)
            self.expect(self.sign_in(), 201)
        self.provider.discovery["token_endpoint_auth_methods_supported"] = ["client_secret_post"]
        self.assertEqual(self.faults(), "")
        self.expect(self.sign_in(), 201)

    def test_a_secret_with_an_issuer_goes_to_no_other(self):
        self.addCleanup(self.secret_file.unlink)
        own, self.provider.secret = self.provider.issuer, "s3cret"
        for encoding, gap in (("utf-8", "\n"), ("utf-8-sig", " \r\n\r\n"), ("utf-16", "\r")):
            self.secret_file.write_text(f"s3cret{gap}{own}{gap}", encoding)
            self.expect(self.sign_in(), 201)
        self.use(path="/realms/other")
        for text, cause in (
            (f"s3cret\n{own}", "differs from sso.issuer"),
            (f"s3cret\n{self.provider.origin}", "differs from sso.issuer"),
            (f"s3cret{own}", "must have one line"),
            (f"{own}\ns3cret", "must have one line"),
            (f"s3cret\n{self.provider.issuer}\n{own}", "must have one line"),
        ):
            self.secret_file.write_text(text)
            self.unavailable(self.sign_in(), cause)
            self.assertIn(cause, self.faults())
        self.assertEqual(self.provider.calls["token"], 0)


class StolenSecrets(SignOnCase):
    @classmethod
    def prepare_server(cls):
        super().prepare_server()
        cls.secret_file = cls.server.directory / "client.secret"
        cls.secret_file.write_text("s3cret")
        cls.server.arguments += ["--identity-client-secret-file", cls.secret_file]

    def test_a_new_issuer_does_not_get_the_secret_of_the_old_one(self):
        self.provider.secret = "s3cret"
        self.expect(self.sign_in(), 201)
        self.use(path="/realms/other")
        self.provider.secret = "s3cret"
        self.expect(
            self.root.post("/v1/people", {"email": "e@example.com", "role": "auditor"}), 201
        )
        for _ in range(2):
            self.unavailable(self.sign_in(), "former sso.issuer")
            self.assertIn("former sso.issuer", self.faults())
            self.server.stop()
            self.secret_file.touch()
            self.server.start()
            self.connect()
        self.assertEqual(self.provider.calls["token"], 0)
        self.secret_file.write_text(f"s3cret\n{self.provider.issuer}")
        self.expect(self.sign_in(), 201)

    def test_replays_of_one_token_leave_the_exchanges_of_the_others(self):
        workload = self.workload()
        rate = {"rateLimit": {"limit": 3, "window": "1d"}}
        self.expect(self.root.patch(f"/v1/keys/{workload}", rate))

        def accepted(name):
            token = self.provider.workload_token(jti=name)
            return [self.exchange(workload, token).status for _ in range(5)].count(200)

        self.assertEqual([accepted(name) for name in "abcd"], [3, 3, 3, 0])
        self.clock.move(24 * 3600)
        self.assertEqual(accepted("d"), 3)


class Tls(LedgerCase):
    arguments = SERVE_FLAGS

    def use_provider(self, name):
        authority = Certificates(self.server.directory, name)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*authority.signed("id", "-addext", "subjectAltName=IP:127.0.0.1"))
        provider = FakeProvider(tls=tls)
        self.addCleanup(provider.close)
        self.expect(self.root.put("/v1/identity", provider.document(provider.origin)))
        return provider, authority

    def test_loading_the_authorities_does_not_count_against_the_provider(self):
        provider, authority = self.use_provider("public")
        bundle = self.server.directory / "bundle"
        os.mkfifo(bundle)
        self.server.stop()
        self.server.start({"SSL_CERT_FILE": str(bundle)})
        self.addCleanup(self.restart)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answer = pool.submit(provider.sign_in, self.server.client())
            with bundle.open("wb") as pipe:
                self.assertFalse(concurrent.futures.wait([answer], timeout=5.5).done)
                pipe.write(authority.authority.read_bytes())
            self.expect(answer.result(), 201)

    def test_a_private_authority_needs_identity_ca_and_allows_no_plain_endpoint(self):
        provider, authority = self.use_provider("company")
        self.assertIn("identity.ca", self.problem(provider.sign_in(self.anonymous), 503)["detail"])
        self.server.arguments += ["--identity-ca", authority.authority]
        self.restart()
        self.expect(provider.sign_in(self.anonymous), 201)
        provider.discovery["jwks_uri"] = provider.discovery["jwks_uri"].replace("https", "http")
        self.assertIn(b"no usable jwks_uri", self.root.post("/v1/sso:test").body)


class InCluster(ClusterCase):
    edges = 1
    arguments = SERVE_FLAGS

    def test_any_node_takes_a_sign_in_even_across_a_change_of_leader(self):
        cluster, provider = self.cluster, FakeProvider()
        self.addCleanup(provider.close)
        leader = cluster.wait_for_leader()
        document = provider.document(f"http://127.0.0.1:{leader.port}")
        self.expect(leader.root().put("/v1/identity", document))
        body = {"name": "deploy", "scopes": ["keys:read"], "trust": provider.trust()}
        body["allowedIps"] = ["127.0.0.1"]
        workload = self.expect(leader.root().post("/v1/workloads", body), 201)["id"]
        for node in cluster.nodes:
            self.expect(node.client(provider.session(node.client())).get("/v1/workspaces"))
            self.expect(provider.exchange(node.client(), workload))
        self.assertEqual(provider.calls["keys"], 1)

        started, verifier = start_sign_in(leader.client())
        code = finish_body(provider.authorize(started.json["url"], provider.user), verifier)
        leader.stop()
        cluster.wait_for_leader(other_than=leader)
        edge = cluster.nodes[-1]
        eventually(lambda: start_sign_in(edge.client())[0].status == 200, 30)
        self.expect(edge.client().post("/v1/sso:finish", code), 201)
        for node in cluster.running():
            self.assertEqual(node.client().post("/v1/sso:finish", code).json["check"], "code")

"""The recipes of tools/gateways, run by the real gateways in front of a small app.

Each gateway is on its own recipe, with a keyledger behind it that has the two published contracts. All are held
to the same tests; what a gateway can't do is an attribute of its class.
"""

import json
import os
import shutil
import signal
import time
import unittest.mock
import urllib.parse

from checks.contract_portal import sign_up
from harness.cases import LedgerCase, made_up_token
from harness.client import Client, RawConnection
from harness.light_edge import Link
from harness.program import PATIENCE, ROOT, eventually, run_program, within

from gateways import envoy_gateway, gateways, istio
from gateways.browser_gateway_cases import WebPages
from gateways.forged_requests import forged_headers
from gateways.hostile_gateway_cases import HostileClients
from gateways.limit_gateway_cases import SharedLimits
from gateways.stream_cases import Streams

CLIENT = "127.0.0.9"  # where the gateways' clients are; keyledger believes 127.0.0.1 alone
CLOSED_SECONDS = 2 * PATIENCE  # a recipe says "a second"
BODY_BYTES = 300_000
OWNER = "ñandú & Cía, 100 %"
LIMITS = (
    "X-RateLimit-Limit X-RateLimit-Remaining X-RateLimit-Reset RateLimit RateLimit-Policy".split()
)
HIDDEN = ("X-Keyledger-Code", "X-Ledger-Seq")

HOSTREACH_401 = '{"statusCode":401,"message":"Invalid or missing API key"}'
HOSTREACH_403 = (
    '{"statusCode":403,"message":"This API key is valid, but lacks the scope that is needed; '
    'create a new key with it"}'
)
HOSTREACH_TEST_KEY = '{"statusCode":403,"message":"This API key belongs to another environment"}'
HOSTREACH_429 = '{"statusCode":429,"message":"Too many requests"}'
HORNEROSS_401 = '{"error":{"code":"unauthorized","message":"API key inválida o faltante"}}'
HORNEROSS_403 = (
    '{"error":{"code":"forbidden","message":"No tenés permisos para acceder a este recurso"}}'
)
HOSTREACH_404 = '{"statusCode":404,"message":"Not found"}'
HORNEROSS_404 = '{"error":{"code":"not_found","message":"No encontrado"}}'


def setUpModule():
    """The gateways themselves; without them nothing here can be shown, so that it fails."""
    fetched = run_program(binary=ROOT / "tools" / "gateways" / "fetch", timeout=300 * PATIENCE)
    if fetched.returncode != 0:
        raise AssertionError(f"tools/gateways/fetch failed:\n{fetched.stderr}")
    # While a linker writes to the same disk, a sync can outlast a gateway's wait for a check.
    if os.access("/dev/shm", os.W_OK) and shutil.disk_usage("/dev/shm").free > 4 << 30:
        unittest.enterModuleContext(unittest.mock.patch("tempfile.tempdir", "/dev/shm"))


def bearer(token):
    return [("Authorization", "Bearer " + token)]


class StreamsBehindNginx(Streams, LedgerCase):
    """Here nginx stands in front of keyledger itself."""


class Recipe(HostileClients, WebPages, SharedLimits):
    """What every recipe promises."""

    gateway_class = None
    has_own_words = True  # of the API, for a path that the recipe doesn't name
    shows_limits_of_what_passed = True
    reads_agents_from_paths = True
    has_horneross = True
    preflight_status = 204
    unnamed_status = 404  # for a path that the recipe doesn't name
    bare_outage_status = None  # set if an outage is answered without the API's error body
    hides_distrust = True  # of keyledger in the gateway: its 401 then reaches no client
    arguments = ("--trusted-proxies", "127.0.0.1/32")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for name in ("hostreach", "horneross"):
            profile = (ROOT / "tools" / "profiles" / f"{name}.json").read_bytes()
            made = cls.root.post("/v1/workspaces", profile)
            if made.status != 201:
                raise AssertionError(made)
        cls.app = gateways.App()
        cls.addClassCleanup(cls.app.close)
        cls.checker = cls.start_checker()
        cls.gateway = cls.gateway_class(cls.checker.port, cls.app.port)
        cls.addClassCleanup(cls.gateway.close)

    @classmethod
    def start_checker(cls):
        """The server that the gateway asks."""
        return cls.server

    def setUp(self):
        self.app.seen.clear()
        self.client = self.client_of(self.gateway.hostreach)
        self.spanish = self.client_of(self.gateway.horneross)

    def client_of(self, port):
        client = Client("127.0.0.1", port, source=CLIENT)
        self.addCleanup(client.close)
        return client

    def hostreach(self, **fields):
        return self.key("hostreach", **fields)

    def horneross(self, **fields):
        return self.key("horneross", **({"environment": "production"} | fields))

    def passed(self, answer):
        """What the app saw of a request that got through; its headers by lower-case name."""
        self.assertEqual(answer.status, 200, answer)
        self.assertEqual(len(self.app.seen), 1, self.app.seen)
        seen = self.app.seen.pop()
        headers = {}
        for name, value in seen["headers"]:
            headers.setdefault(name.lower(), []).append(value)
        return seen | {"headers": headers}

    def refused(self, answer, status, body):
        self.assertEqual((answer.status, answer.body.decode()), (status, body))
        self.assertEqual(answer.header("Content-Type"), "application/json")
        for name in HIDDEN:
            self.assertIsNone(answer.header(name), name)
        self.assertEqual(self.app.seen, [])

    def unavailable(self):
        """Both APIs fail closed in their own dialect, and in time."""
        apis = [(self.client, "/leads", "statusCode"), (self.spanish, "/agents", "error")]
        for client, path, key in apis if self.has_horneross else apis[:1]:
            with within(CLOSED_SECONDS, "the refusal"):
                answer = client.get(path, headers=bearer(made_up_token()))
            if answer.status == 401 and not self.hides_distrust:
                continue
            if self.bare_outage_status:
                self.assertEqual(answer.status, self.bare_outage_status, answer)
                continue
            self.assertEqual(answer.status, 503, answer)
            self.assertEqual(answer.header("Content-Type"), "application/json")
            self.assertIn(key, answer.json)
        self.assertEqual(self.app.seen, [])

    def test_the_app_learns_whose_key_it_is_and_never_the_key(self):
        key = self.hostreach(name="Producción", owner=OWNER, scopes=["leads:read", "leads:write"])
        expected = {
            "x-key-id": key.id,
            "x-key-owner": OWNER,
            "x-key-environment": "live",
            "x-key-scopes": "leads:read,leads:write",
            "x-key-name": "Producción",
            "x-key-workspace": "hostreach",
        }
        for headers in (bearer(key.token), [("X-Api-Key", key.token)]):
            seen = self.passed(self.client.get("/leads", headers=headers))
            for name, value in expected.items():
                self.assertEqual(len(seen["headers"][name]), 1, name)
                self.assertRegex(seen["headers"][name][0], r"^[!-~]+$")
                self.assertEqual(urllib.parse.unquote(seen["headers"][name][0]), value)
            self.assertNotIn(key.token, json.dumps(seen))
            self.assertFalse({"authorization", "x-api-key"} & set(seen["headers"]))

    def test_the_app_learns_the_customers_plan_and_not_the_clients(self):
        key = sign_up(self, "hostreach", {}).create()
        headers = bearer(key["token"]) + [("X-Key-Plan", "enterprise")]
        seen = self.passed(self.client.get("/leads", headers=headers))
        plan = self.document(key["account"])["plan"]
        self.assertEqual(seen["headers"]["x-key-plan"], [plan])

    def test_only_keys_for_production_pass(self):
        headers = bearer(self.hostreach(environment="test").token)
        for method, path in (("GET", "/leads"), ("POST", "/leads"), ("POST", "/extractions")):
            answer = self.client.request(method, f"{path}?environment=test", headers=headers)
            self.refused(answer, 403, HOSTREACH_TEST_KEY)
        if self.has_horneross:
            headers = bearer(self.horneross(environment="staging", scopes=["*"]).token)
            for path in ("/agents", "/agents/a1", "/agents/a1/conversations"):
                self.refused(self.spanish.get(path, headers=headers), 403, HORNEROSS_403)

    def test_what_the_client_says_of_itself_is_replaced(self):
        key = self.hostreach(name="real", scopes=[])
        forged = forged_headers("-")
        seen = self.passed(self.client.get("/leads", headers=bearer(key.token) + forged))
        self.assertNotIn("forged", json.dumps(seen))
        self.assertEqual(seen["headers"]["x-key-id"], [key.id])
        self.assertEqual(seen["headers"]["x-key-name"], ["real"])
        self.assertEqual(seen["headers"].get("x-key-owner", [""]), [""])
        self.assertEqual(seen["headers"]["x-forwarded-for"], [CLIENT])

    def test_a_client_can_not_have_an_identity_header_dropped_on_the_way(self):
        key = self.hostreach()
        for value in ("X-Key-Id", "close, x-key-scopes"):
            self.app.seen.clear()
            headers = bearer(key.token) + [("Connection", value)]
            answer = self.client.get("/leads", headers=headers)
            self.client.close()
            if answer.status != 400:
                seen = self.passed(answer)
                self.assertIn("x-key-id", seen["headers"])
                self.assertNotIn("x-key", " ".join(seen["headers"].get("connection", [])).lower())

    def test_a_denial_is_in_the_dialect_of_the_contract(self):
        gone = self.hostreach()
        self.act(gone.id, "revoke")
        poor = self.hostreach(scopes=["leads:read"])
        english = [
            (poor.token, "POST", 403),
            (gone.token, "GET", 401),
            (made_up_token(), "GET", 401),
            (self.horneross().token, "GET", 401),
            (None, "GET", 401),
        ]
        for token, method, status in english:
            with self.subTest(status=status, method=method):
                answer = self.client.request(
                    method, "/leads", headers=bearer(token) if token else ()
                )
                self.refused(answer, status, HOSTREACH_401 if status == 401 else HOSTREACH_403)
                challenges = answer.headers.get_all("WWW-Authenticate", [])
                # nginx has it of 401 alone.
                self.assertIn(len(challenges), (1,) if status == 401 else (0, 1), challenges)
        two = bearer(poor.token) + [("X-Api-Key", self.hostreach().token)]
        self.refused(self.client.get("/leads", headers=two), 401, HOSTREACH_401)
        if not self.has_horneross:
            return
        self.refused(self.spanish.get("/agents"), 401, HORNEROSS_401)
        poor = self.horneross(scopes=["agents:read"])
        answer = self.spanish.post("/agents", {}, headers=bearer(poor.token))
        self.refused(answer, 403, HORNEROSS_403)

    def test_a_limit_is_told_before_and_when_it_is_reached(self):
        key = self.hostreach(rateLimit={"limit": 2, "window": "1d"})
        for left in ("1", "0"):
            answer = self.client.get("/leads", headers=bearer(key.token))
            self.passed(answer)
            if not self.shows_limits_of_what_passed:
                continue
            for name in LIMITS:
                self.assertEqual(len(answer.headers.get_all(name, [])), 1, name)
            self.assertEqual(answer.header("X-RateLimit-Limit"), "2")
            self.assertEqual(answer.header("X-RateLimit-Remaining"), left)
        before = answer.header("X-RateLimit-Reset")
        asked = time.time()
        answer = self.client.get("/leads", headers=bearer(key.token))
        self.refused(answer, 429, HOSTREACH_429)
        self.assertEqual(answer.header("X-RateLimit-Remaining"), "0")
        reset = answer.header("X-RateLimit-Reset")
        self.assertEqual(int(reset) % 86_400, 0)
        if self.shows_limits_of_what_passed:
            self.assertEqual(reset, before)
        answered = int(reset) - int(answer.header("Retry-After"))  # in whole seconds
        self.assertTrue(asked - 2 <= answered <= time.time() + 1, (asked, answered))
        unlimited = self.client.get("/leads", headers=bearer(self.hostreach().token))
        for name in LIMITS:
            self.assertIsNone(unlimited.header(name), name)

    def test_methods_queries_and_bodies_reach_the_app_as_they_came(self):
        key = self.hostreach(scopes=["leads:read", "leads:write"])
        target = "/leads/7?scopes=webhooks:write&a=%2F..%2f&token=" + made_up_token()
        for method in ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"):
            with self.subTest(method):
                body = b"x" * BODY_BYTES if method in ("POST", "PUT", "PATCH") else None
                answer = self.client.request(method, target, body, headers=bearer(key.token))
                seen = self.passed(answer)
                self.assertEqual((seen["method"], seen["target"]), (method, target))
                self.assertEqual(seen["body"], (body or b"").decode())
        chunked = (
            f"POST /leads HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Api-Key: {key.token}\r\n"
            "Transfer-Encoding: chunked\r\n\r\n4\r\nwiki\r\n5\r\npedia\r\n0\r\n\r\n"
        )
        with RawConnection("127.0.0.1", self.gateway.hostreach) as connection:
            connection.send(chunked.encode())
            self.assertEqual(self.passed(connection.answer())["body"], "wikipedia")

    def test_the_body_of_a_refused_request_is_no_next_request(self):
        smuggled = b"GET /me HTTP/1.1\r\nHost: a\r\n\r\n"
        for _ in range(3):
            answer = self.client.post("/leads", smuggled, headers=bearer(made_up_token()))
            self.refused(answer, 401, HOSTREACH_401)

    def test_an_address_list_is_held_against_the_client_not_the_gateway(self):
        headers = [("X-Forwarded-For", "192.0.2.1"), ("X-Real-Ip", "192.0.2.1")]
        for address, status in ((CLIENT, 200), ("127.0.0.1", 403), ("192.0.2.1", 403)):
            with self.subTest(address):
                key = self.hostreach(allowedIps=[address])
                answer = self.client.get("/leads", headers=bearer(key.token) + headers)
                self.assertEqual(answer.status, status, answer)

    def test_a_path_that_the_recipe_does_not_name_is_the_apis_own_404(self):
        key = self.hostreach()
        for path in ("/LEADS", "/leadsx", "/leads;x", "/nowhere", "/", "/_keyledger",
                     "/v1/workspaces", "/nowhere?a=/leads"):
            apis = [(self.client, HOSTREACH_404), (self.spanish, HORNEROSS_404)]
            for client, body in apis if self.has_horneross else apis[:1]:
                with self.subTest(path):
                    answer = client.get(path, headers=bearer(key.token))
                    self.assertEqual(answer.status, self.unnamed_status, answer)
                    if self.has_own_words:
                        self.refused(answer, 404, body)
        answer = self.client.request("OPTIONS", "/leads", headers=bearer(key.token))
        self.assertIn(answer.status, (400, 404, 405), answer)
        self.assertEqual(self.app.seen, [])

    def test_a_key_of_one_agent_reaches_that_agent_alone(self):
        key = self.horneross(
            scopes=["agents:read", "conversations:read", "conversations:write"],
            resource={"kind": "agent", "id": "agent_123"},
        )
        for method, path, status in (
            ("POST", "/agents/agent_123/conversations", 200),
            ("GET", "/agents/agent_123/conversations/9?from=1", 200),
            ("GET", "/agents/agent_123", 200),
            ("PATCH", "/agents/agent_123", 403),
            ("POST", "/agents/agent_124/conversations", 403),
            ("GET", "/agents", 403),
            ("GET", "/datastores", 403),
        ):
            with self.subTest(method=method, path=path):
                self.app.seen.clear()
                if not self.reads_agents_from_paths:
                    status = 403
                answer = self.spanish.request(method, path, headers=bearer(key.token))
                self.assertEqual(answer.status, status, answer)
                self.assertEqual(len(self.app.seen), 1 if status == 200 else 0)

    def test_a_revocation_holds_for_the_next_request(self):
        for _ in range(5):
            key = self.hostreach()
            for _ in range(2):
                self.passed(self.client.get("/leads", headers=bearer(key.token)))
            self.act(key.id, "revoke")
            answer = self.client.get("/leads", headers=bearer(key.token))
            self.refused(answer, 401, HOSTREACH_401)

    def test_an_upgrade_does_not_get_around_the_check(self):
        key = self.hostreach()
        upgrade = [
            ("Connection", "Upgrade"),
            ("Upgrade", "websocket"),
            ("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="),
            ("Sec-WebSocket-Version", "13"),
        ]
        h2c = [
            ("Connection", "Upgrade, HTTP2-Settings"),
            ("Upgrade", "h2c"),
            ("HTTP2-Settings", "AAMAAABkAAQAAP__"),
        ]
        seen = self.passed(self.client.get("/leads", headers=bearer(key.token) + h2c))
        self.assertNotIn("upgrade", seen["headers"])
        self.assertNotIn("http2-settings", seen["headers"])
        # The recipes' examples of routes that allow more are turned off.
        for path, asked in (("/leads/files/a%2Fb", []), ("/leads/live/chat", upgrade)):
            answer = self.client.get(path, headers=bearer(key.token) + asked)
            self.assertIn(answer.status, (400,) if self.has_own_words else (400, 404))
        self.assertEqual(self.app.seen, [])

    def test_a_keyledger_that_does_not_answer_lets_nobody_through(self):
        key = self.hostreach()
        self.checker.child.pause()
        try:
            self.unavailable()
        finally:
            self.checker.child.signal(signal.SIGCONT)
        eventually(lambda: self.client_of(self.checker.port).get("/readyz").status == 200, 40)
        self.passed(self.client.get("/leads", headers=bearer(key.token)))

    def test_a_keyledger_that_is_down_or_has_no_trust_lets_nobody_through(self):
        key = self.hostreach()
        listen = f"127.0.0.1:{self.checker.port}"
        self.checker.stop()
        try:
            self.unavailable()
            self.checker.start({"KEYLEDGER_TRUSTED_NETWORKS": "192.0.2.0/24"}, listen)
            try:
                self.unavailable()
            finally:
                self.checker.stop()
        finally:
            self.checker.start(listen=listen)
            self.connect()
        self.passed(self.client.get("/leads", headers=bearer(key.token)))


class Nginx(Recipe, LedgerCase):
    gateway_class = gateways.Nginx

    def test_a_limit_that_is_reached_is_no_error_in_its_log(self):
        key = self.hostreach(rateLimit={"limit": 1, "window": "1d"})
        before = self.gateway.log_path.stat().st_size
        for status in (200, 429, 429):
            answer = self.client.get("/leads", headers=bearer(key.token))
            self.assertEqual(answer.status, status)
        self.assertEqual(self.gateway.log_path.read_bytes()[before:], b"")

    def test_a_denial_keeps_its_cause_although_its_body_is_fetched_again(self):
        path = "/v1/workspaces/hostreach"
        errors = self.expect(self.root.get(path))["errors"]
        self.addCleanup(self.root.patch, path, {"errors": errors})
        self.expect(self.root.patch(path, {"errors": {"messages": {"insufficient_scope": None}}}))
        weak = self.hostreach(scopes=["campaigns:read"])
        body = '{"statusCode":403,"message":"This API key lacks a required scope: leads:read"}'
        answer = self.client.get("/leads", headers=bearer(weak.token))
        self.refused(answer, 403, body)
        self.assertIsNone(answer.header("X-Keyledger-Cause"))

    def test_denials_share_one_connection_to_keyledger(self):
        link = Link(self.checker)
        self.addCleanup(link.close)
        link.verify_request = accepted = unittest.mock.Mock(return_value=True)
        nginx = gateways.Nginx(link.port, self.app.port)
        self.addCleanup(nginx.close)
        client = self.client_of(nginx.hostreach)
        limited = self.hostreach(rateLimit={"limit": 1, "window": "1d"}).token
        tokens = (limited, limited, "unknown", self.hostreach(environment="test").token, limited)
        statuses = [client.get("/leads", token=token).status for token in tokens]
        self.assertEqual((statuses, accepted.call_count), ([200, 429, 401, 403, 429], 1))

    def test_an_upload_meets_the_limit_of_its_route_and_no_other(self):
        limit = {"# client_max_body_size 100m": "client_max_body_size 2m"}
        nginx = gateways.Nginx(self.checker.port, self.app.port, limit)
        self.addCleanup(nginx.close)
        body = b"x" * (3 << 19)
        for rest, status in (
            (b"Content-Length: 3000000\r\n\r\n", 413),
            (b"Content-Length: %d\r\n\r\n%s" % (len(body), body), 401),
            (b"Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n" % (len(body), body), 401),
        ):
            with RawConnection("127.0.0.1", nginx.hostreach) as connection:
                connection.send(b"POST /leads HTTP/1.1\r\nHost: a\r\n" + rest)
                self.assertEqual(connection.answer().status, status)

    def test_a_denial_whose_words_do_not_come_is_told_in_others(self):
        keyledger = gateways.HalfAnswering()
        self.addCleanup(keyledger.close)
        nginx = gateways.Nginx(keyledger.port, self.app.port)
        self.addCleanup(nginx.close)
        with within(CLOSED_SECONDS, "the refusal"):
            answer = Client("127.0.0.1", nginx.hostreach).get("/leads", headers=bearer("any"))
        self.assertEqual((answer.status, answer.json["statusCode"]), (503, 503))


class Caddy(Recipe, LedgerCase):
    gateway_class = gateways.Caddy


class Haproxy(Recipe, LedgerCase):
    gateway_class = gateways.Haproxy

    def test_an_error_in_the_script_lets_nobody_through(self):
        broken = {"local said = ask(txn)": 'local said = error("broken")'}
        haproxy = gateways.Haproxy(self.checker.port, self.app.port, broken)
        self.addCleanup(haproxy.close)
        for port, path in ((haproxy.hostreach, "/leads"), (haproxy.horneross, "/agents")):
            answer = self.client_of(port).get(path)
            self.assertEqual((answer.status, self.app.seen), (503, []))
            self.assertEqual(answer.header("Content-Type"), "application/json")


class Traefik(Recipe, LedgerCase):
    gateway_class = gateways.Traefik
    has_own_words = shows_limits_of_what_passed = reads_agents_from_paths = False
    hides_distrust = False
    preflight_status = 200
    bare_outage_status = 500
    test_a_keyledger_that_does_not_answer_lets_nobody_through = None  # it would wait for 30 s


class Envoy(Recipe, LedgerCase):
    gateway_class = gateways.Envoy
    has_horneross = hides_distrust = False
    test_a_key_of_one_agent_reaches_that_agent_alone = None


class OnKubernetes(Recipe):
    """The real Envoy runs these recipes, but a model stands in for their controllers."""

    has_horneross = hides_distrust = False
    test_a_key_of_one_agent_reaches_that_agent_alone = None

    def changed(self, old, new):
        gateway = self.gateway_class(self.checker.port, self.app.port, {old: new})
        self.addCleanup(gateway.close)
        return self.client_of(gateway.hostreach)

    def test_an_upgrade_does_not_get_around_the_check(self):
        upgrade = [("Connection", "Upgrade"), ("Upgrade", "websocket")]
        self.refused(self.client.get("/leads", headers=upgrade), 401, HOSTREACH_401)
        key = self.hostreach()
        seen = self.passed(self.client.get("/leads", headers=bearer(key.token) + upgrade))
        self.assertEqual(seen["headers"]["upgrade"], ["websocket"])
        self.assertEqual(seen["headers"]["x-key-id"], [key.id])

    def test_a_route_without_a_policy_is_closed(self):
        client = self.changed(*self.mistyped_policy)
        for headers in ([], forged_headers("-"), bearer(self.hostreach().token)):
            answer = client.post("/extractions", headers=headers)
            self.assertEqual((answer.status, self.app.seen), (403, []))


class EnvoyGateway(OnKubernetes, LedgerCase):
    gateway_class = envoy_gateway.EnvoyGateway
    shows_limits_of_what_passed = False
    bare_outage_status = 503
    mistyped_policy = ("HTTPRoute, name: extractions-write", "HTTPRoute, name: other")

    def test_a_hidden_code_stays_hidden_if_the_gateway_removes_no_header(self):
        client = self.changed("lateResponseHeaders:", "#")
        key = self.hostreach()
        self.act(key.id, "revoke")
        self.refused(client.get("/leads", headers=bearer(key.token)), 401, HOSTREACH_401)


class Istio(OnKubernetes, LedgerCase):
    gateway_class = istio.Istio
    has_own_words = False
    unnamed_status = 403
    mistyped_policy = ("[/extractions, /extractions/*]", "[/other]")

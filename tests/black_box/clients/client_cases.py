"""The scenarios that every client library runs against the real server.

`class Python(ClientCases, LedgerCase)` sets `readme` and `language`, and implements
`driver_command()` and `run_example()`. A further framework needs only `GuardCases`.

A driver is a small application built on the installed library. It reads JSON settings from the
environment variable DRIVER, serves concurrent HTTP requests on 127.0.0.1 and prints
`listening PORT`:

    url, token      of the client; url may be a list
    timeout         seconds for each attempt
    retries         optional; absent means the library's default
    traceparent     optional: what the client's function of that name returns
    check           the middleware's verify options: workspace, scopes, cost, environment...
    onUnavailable   optional: "deny" or "allow"
    proxies         optional: how many reverse proxies append to X-Forwarded-For
    preflight       optional: "answer" or "pass"
    earlierHeaders  optional, Go and TypeScript: response headers that earlier middleware sets

`/leads`, with any method, is behind the middleware. Its handler answers 200 and
`{"key": VERDICT}`, where VERDICT is the verify response that the middleware passed on, or null.

`POST /driver` takes `{"op": NAME, ...}` and answers 200 with `{"result": ...}`, the server's
JSON, or `{"error": {"unavailable": bool, "status": int, "code": str, "rule": str or null}}`:

    verify          token, body (the other options)
    createKey       workspace, body, idempotencyKey (optional)
    getKey          id
    updateKey       id, body, ifMatch (optional)
    rotateKey       id, body
    revokeKey       id, body
    listKeys        workspace, query (strings); the result is the items of all pages
    createAccount   workspace, body
    listAccounts    workspace, query
    updatePortal    workspace, body
    openPortal      workspace, body
    charge          id, cost, idempotencyKey (optional)
    credit          id, units, idempotencyKey (optional)
    call            method, path, body (optional)
    hookCalls       how often the middleware has called its error hook
    handlerCalls    how often the handler of /leads has run
    addApplication  Python and TypeScript: body (settings); the process also serves an application
                    with these settings and its own client and counts; the result is its port
"""

import concurrent.futures
import http.client

from gateways.preflights import PERMISSION, PREFLIGHT, cors_headers
from harness.cluster import STEADY_ELECTION
from harness.derived import DERIVING, MANY_SCOPES, derive
from harness.forwarding import TRACE, TRACEPARENT
from harness.light_edge import LightEdge, make_group, return_lease, url_of
from harness.lossy_proxy import LossyProxy
from harness.prefix_proxy import PrefixProxy
from harness.program import eventually, free_port

from clients.client_batch_cases import BatchCases
from clients.client_billing_cases import BillingCases
from clients.client_customer_cases import CustomerCases
from clients.client_driver import Application, Driver, code_blocks
from clients.client_node_cases import NodeCases
from clients.client_stale_cases import StaleCases

SCOPES = ["leads:read"]
NEW_KEY = {"name": "first", "environment": "live", "scopes": SCOPES}
SHOP = "https://shop.example.com"
# Scenarios count attempts and connections, so none may time out because the machine is busy.
ATTEMPT_SECONDS = 30


class DriverCase:
    adds_applications = True

    @classmethod
    def driver_command(cls):
        """The program and arguments that start the driver."""
        raise NotImplementedError

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.proxy = LossyProxy(cls.server)
        cls.addClassCleanup(cls.proxy.close)
        cls.shared = None

    def setUp(self):
        self.proxy.to_lose = 0
        if not self.shared:
            self.workspace(slug="acme", requireCustomer=False)
            type(self).shared = self.start_driver({})
            self.addClassCleanup(self.shared.close)

    def default_settings(self):
        return {
            "url": self.proxy.url,
            "token": self.server.root_token,
            "timeout": ATTEMPT_SECONDS,
            "check": {"workspace": "acme", "scopes": SCOPES},
        }

    def start_driver(self, settings):
        log = self.server.directory / "driver.log"
        return Driver(self.driver_command(), self.default_settings() | settings, log)

    def driver(self, **settings):
        driver = self.start_driver(settings)
        self.addCleanup(driver.close)
        return driver

    def application(self, **settings):
        """Saves loading a framework again. It lives as long as the shared driver.

        A case that pauses the process or leaves work in the background needs `driver`.
        """
        if not self.adds_applications:
            return self.driver(**settings)
        port = self.shared.do("addApplication", body=self.default_settings() | settings)
        application = Application(port)
        self.addCleanup(application.http.close)
        return application

    def customer(self, **fields):
        return self.key("acme", **{"scopes": SCOPES} | fields)

    def remaining(self, key_id):
        return self.document(key_id)["quota"]["remaining"]

    def denied(self, answer, status, code):
        self.assertEqual((answer.status, answer.json.get("code")), (status, code), answer)
        self.assertIsNone(answer.header("X-Keyledger-Code"))  # a dialect may hide the code


class GuardCases(DriverCase):
    """The middleware."""

    def test_a_valid_key_reaches_the_handler_with_its_details(self):
        key = self.customer(name="Señal", owner="ada", metadata={"plan": "gold"})
        for headers in ({"Authorization": f"bearer {key.token}"}, {"X-Api-Key": key.token}):
            seen = self.expect(self.shared.visit(headers=headers))["key"]
            self.assertEqual(
                [seen[name] for name in ("keyId", "name", "owner", "metadata")],
                [key.id, "Señal", "ada", {"plan": "gold"}],
            )

    def test_a_long_derived_token_works_until_its_key_is_revoked(self):
        self.expect(self.root.patch("/v1/workspaces/acme", DERIVING))
        key = self.customer(scopes=SCOPES + MANY_SCOPES)
        headers = {"Authorization": f"Bearer {derive(self.anonymous, key)}"}
        seen = self.expect(self.shared.visit(headers=headers))["key"]
        self.assertEqual((seen["keyId"], seen["derived"]["id"][:4]), (key.id, "tok_"))
        self.act(key.id, "revoke")
        self.denied(self.shared.visit(headers=headers), 401, "revoked")

    def test_a_denial_is_what_authorize_would_send(self):
        good, other = self.customer().token, self.customer().token
        for headers in (
            {},
            {"Authorization": "Basic YTpi"},
            {"X-Api-Key": "nonsense"},
            {"X-Api-Key": self.customer(scopes=["other:read"]).token},
            {"X-Api-Key": self.key(self.workspace(), scopes=SCOPES).token},
            {"X-Api-Key": good, "Authorization": f"Bearer {other}"},
        ):
            with self.subTest(headers):
                wanted = self.anonymous.get("/v1/authorize/acme/leads:read", headers=headers)
                answer = self.shared.visit(headers=headers)
                self.denied(answer, wanted.status, wanted.json["code"])
                self.assertEqual(answer.json["detail"], wanted.json["detail"])
                for name in ("Content-Type", "WWW-Authenticate"):
                    self.assertEqual(answer.header(name), wanted.header(name), name)

    def test_a_key_header_may_be_repeated_with_the_same_value(self):
        key, other = self.customer(), self.customer()
        for name, start in (("X-Api-Key", ""), ("Authorization", "Bearer ")):
            for second, status in ((key, 200), (other, 401)):
                with self.subTest(name=name, status=status):
                    headers = [(name, start + key.token), (name, start + second.token)]
                    wanted = self.anonymous.get("/v1/authorize/acme/leads:read", headers=headers)
                    answer = self.shared.visit(headers=headers)
                    self.assertEqual((wanted.status, answer.status), (status, status))

    def test_odd_headers_are_denied_even_when_failing_open(self):
        driver = self.application(onUnavailable="allow", proxies=1)
        for headers in (
            {"X-Api-Key": "a" * 7000},
            {"X-Api-Key": b'\xff\xfe"\\'},
            {"X-Api-Key": "a", "Origin": "https://" + "a" * 7000},
            {"X-Api-Key": "a", "X-Forwarded-For": "unknown"},
            {"X-Api-Key": "a", "X-Forwarded-For": "fe80::1%eth0"},
        ):
            self.assertEqual(driver.visit(headers=headers).status, 401, str(headers)[:80])

    def test_a_revoked_key_is_refused_on_the_next_request(self):
        key = self.customer()
        for _ in range(3):
            self.expect(self.shared.visit(key.token))
        self.act(key.id, "revoke")
        self.denied(self.shared.visit(key.token), 401, "revoked")

    def test_limit_headers_are_passed_on(self):
        key = self.customer(rateLimit={"limit": 1, "window": "1d"})
        first, second = self.shared.visit(key.token), self.shared.visit(key.token)
        self.expect(first)
        self.denied(second, 429, "rate_limited")
        self.assertGreater(int(second.header("Retry-After")), 0)
        for answer in (first, second):
            self.assertEqual(answer.header("X-RateLimit-Remaining"), "0")
            self.assertIn("r=0", answer.header("RateLimit"))
            self.assertIn("q=1", answer.header("RateLimit-Policy"))

    def test_verify_options_are_passed_on(self):
        driver = self.application(check={"workspace": "acme", "environment": "live", "cost": 7})
        key = self.customer(quota={"limit": 100})
        self.expect(driver.visit(key.token))
        self.assertEqual(self.remaining(key.id), 93)
        self.denied(driver.visit(self.customer(environment="test").token), 403, "wrong_environment")
        self.assertEqual(driver.do("hookCalls"), 0)  # the environment exists

    def test_the_guard_answers_a_preflight_and_no_handler_runs(self):
        before = self.shared.do("handlerCalls")
        for headers in (
            PREFLIGHT,
            {"access-control-request-method": "GET"},
            PREFLIGHT | {"Authorization": "Basic YTpi", "X-Api-Key": ""},
        ):
            with self.subTest(headers):
                answer = self.shared.visit(None, headers, "OPTIONS")
                self.assertEqual((answer.status, answer.body), (204, b""))
                self.assertEqual(cors_headers(answer), PERMISSION)
        self.assertEqual(self.shared.do("handlerCalls"), before)
        self.expect(self.shared.visit(self.customer().token, PREFLIGHT, "OPTIONS"))
        self.assertEqual(self.shared.do("handlerCalls"), before + 1)

    def test_an_option_passes_preflights_and_nothing_else_to_the_handler(self):
        driver = self.application(preflight="pass")
        self.assertEqual(self.expect(driver.visit(None, PREFLIGHT, "OPTIONS")), {"key": None})
        for token, method, headers in (
            (None, "GET", PREFLIGHT),
            ("nonsense", "OPTIONS", PREFLIGHT),
            (None, "OPTIONS", {"Origin": SHOP}),
            (None, "OPTIONS", PREFLIGHT | {"Access-Control-Request-Method": ""}),
            (None, "OPTIONS", PREFLIGHT | {"X-HTTP-Method-Override": "GET"}),
            (None, "OPTIONS", PREFLIGHT | {"X-HTTP-Method": "GET"}),
            (None, "OPTIONS", PREFLIGHT | {"X-Method-Override": "GET"}),
        ):
            with self.subTest(method=method, headers=headers):
                self.assertEqual(driver.visit(token, headers, method).status, 401)
        self.assertEqual(driver.do("handlerCalls"), 1)

    def test_no_method_reaches_the_handler_without_a_key(self):
        before = self.shared.do("handlerCalls")
        for method in ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"):
            with self.subTest(method):
                headers = PREFLIGHT | {"X-HTTP-Method-Override": "OPTIONS"}
                self.assertEqual(self.shared.visit(None, headers, method).status, 401)
        self.denied(self.shared.visit(None, {"Origin": SHOP}, "OPTIONS"), 401, "missing")
        self.assertEqual(self.shared.do("handlerCalls"), before)

    def test_allowed_origins(self):
        token = self.customer(allowedOrigins=[SHOP]).token
        self.expect(self.shared.visit(token, {"Origin": SHOP}))
        self.expect(self.shared.visit(token, {"Referer": f"{SHOP}/cart?q={'a' * 4000}"}))
        for headers in ({}, {"Origin": "https://other.example.com", "Referer": SHOP}):
            self.denied(self.shared.visit(token, headers), 403, "origin_not_allowed")
        readable = self.shared.visit("nonsense", {"Origin": SHOP})
        self.assertEqual(readable.header("Access-Control-Allow-Origin"), SHOP)

    def test_forwarded_addresses_count_only_behind_declared_proxies(self):
        local = self.customer(allowedIps=["127.0.0.0/8"]).token
        remote = self.customer(allowedIps=["203.0.113.0/24"]).token
        forwarded = {"X-Forwarded-For": "203.0.113.9"}
        self.expect(self.shared.visit(local))
        # Behind an undeclared proxy neither the header nor the peer is the client's address.
        self.denied(self.shared.visit(remote, forwarded), 403, "ip_not_allowed")
        self.denied(self.shared.visit(local, forwarded), 403, "ip_not_allowed")
        behind = self.application(proxies=1)
        self.expect(behind.visit(remote, {"X-Forwarded-For": "192.0.2.1, 203.0.113.9"}))
        forged = {"X-Forwarded-For": "203.0.113.9, 192.0.2.1"}
        self.denied(behind.visit(remote, forged), 403, "ip_not_allowed")
        self.denied(behind.visit(local), 403, "ip_not_allowed")

    def test_forwarded_addresses_on_several_lines_are_one_list(self):
        token = self.customer(allowedIps=["203.0.113.0/24"]).token
        lines = [("X-Forwarded-For", "192.0.2.1"), ("X-Forwarded-For", "203.0.113.9")]
        behind = self.application(proxies=1)
        self.denied(behind.visit(token, lines[::-1]), 403, "ip_not_allowed")
        self.expect(behind.visit(token, lines))

    def test_a_check_whose_answer_is_lost_spends_once(self):
        key = self.customer(quota={"limit": 10})
        self.proxy.to_lose = 1
        self.expect(self.shared.visit(key.token))
        self.assertEqual((self.proxy.to_lose, self.remaining(key.id)), (0, 9))

    def test_requests_are_denied_while_the_server_is_down(self):
        driver = self.application(url=f"http://127.0.0.1:{free_port()}")
        answer = driver.visit(self.customer().token)
        self.assertEqual((answer.status, answer.header("Retry-After")), (503, "1"))
        self.assertEqual(driver.do("hookCalls"), 1)

    def test_failing_open_sets_no_key_and_calls_the_hook(self):
        driver = self.application(url=f"http://127.0.0.1:{free_port()}", onUnavailable="allow")
        self.assertEqual(self.expect(driver.visit(self.customer().token)), {"key": None})
        self.assertEqual(driver.do("hookCalls"), 1)

    def test_a_misconfigured_application_never_fails_open(self):
        token = self.customer().token
        for settings in (
            {"token": "wrong"},
            {"token": self.admin(["keys:read"]).token},
            {"check": {"workspace": "no-such-workspace"}},
        ):
            with self.subTest(settings):
                driver = self.application(onUnavailable="allow", **settings)
                self.assertEqual(driver.visit(token).status, 500)
                self.assertEqual(driver.do("hookCalls"), 1)


class EarlierMiddlewareCases:
    """For frameworks in which middleware sets response headers before the guard runs."""

    def test_the_answer_to_a_preflight_keeps_the_applications_cors_headers(self):
        own = {"access-control-allow-origin": SHOP, "access-control-allow-credentials": "true"}
        answer = self.application(earlierHeaders=own).visit(None, PREFLIGHT, "OPTIONS")
        self.assertEqual((answer.status, cors_headers(answer)), (204, PERMISSION | own))

    def test_a_denial_extends_the_applications_header_lists(self):
        token = self.customer(allowedOrigins=[SHOP]).token
        own = {"vary": "Accept-Encoding", "access-control-expose-headers": "X-Trace"}
        driver = self.application(earlierHeaders=own)
        denied, allowed = (driver.visit(one, {"Origin": SHOP}) for one in ("nonsense", token))
        for (name, value), added in zip(own.items(), ("Origin", "Retry-After"), strict=True):
            self.assertRegex(", ".join(denied.headers.get_all(name)), f"^{value}, .*{added}")
            self.assertEqual(allowed.header(name), value)

    def test_a_limit_header_replaces_that_of_an_outer_limiter(self):
        token = self.customer(rateLimit={"limit": 1, "window": "1d"}).token
        driver = self.application(earlierHeaders={"x-ratelimit-limit": "500"})
        for status in (200, 429):
            answer = driver.visit(token)
            self.assertEqual(answer.status, status)
            self.assertEqual(answer.headers.get_all("X-RateLimit-Limit"), ["1"])


class ClientCases(BatchCases, BillingCases, CustomerCases, NodeCases, StaleCases, GuardCases):
    """The middleware, the client and the README."""

    readme = None  # its first block in `language` is the example, its first `text` block the output
    language = None
    sources = ("package", "git")
    election = STEADY_ELECTION

    def run_example(self, source, code, environment):
        """Installs the library afresh from `source`, runs `code` and returns what it printed."""
        raise NotImplementedError

    def test_the_url_may_have_a_prefix(self):
        proxy = PrefixProxy({"/our%20team/keys": self.server})
        self.addCleanup(proxy.close)
        driver = self.driver(url=proxy.url + "/our%20team/keys/")
        self.expect(driver.visit(self.customer().token))
        link = driver.do("openPortal", workspace="acme", body={"owner": "ada"})["url"]
        self.assertEqual(link.partition("#")[0], proxy.url + "/our%20team/keys/portal/acme/")

    def test_the_settings_of_the_portal_are_merged(self):
        first = {"maxGrace": "1h", "brand": {"color": "#5b3df5", "radius": "0px"}}
        self.shared.do("updatePortal", workspace="acme", body=first)
        portal = self.shared.do("updatePortal", workspace="acme", body={"brand": {"color": None}})
        self.assertEqual((portal["maxGrace"], portal["brand"]["radius"]), ("1h", "0px"))
        self.assertFalse(portal["brand"].get("color"))

    def test_a_traceparent_is_passed_on_and_a_broken_one_fails_no_call(self):
        for traceparent, is_valid in ((TRACEPARENT, True), (TRACEPARENT + "\n鍵", False)):
            key = self.customer()
            self.application(traceparent=traceparent).do("revokeKey", id=key.id, body={})
            self.assertEqual(self.history(key.id)[-1]["requestId"] == TRACE, is_valid)

    def test_the_readme_example_runs_after_a_fresh_install(self):
        code = code_blocks(self.readme, self.language)[0]
        environment = {"KEYLEDGER_URL": self.proxy.url, "KEYLEDGER_TOKEN": self.server.root_token}
        for source in self.sources:
            with self.subTest(source):
                printed = self.run_example(source, code, environment)
                self.assertEqual(printed, code_blocks(self.readme, "text")[0])

    def streaming_command(self, endpoint):
        """Serves the README's endpoint. Its `generate` gives three words, and waits to be ended."""
        raise NotImplementedError

    def test_the_readmes_stream_charges_a_client_that_hangs_up(self):
        (endpoint,) = (one for one in code_blocks(self.readme, self.language) if "/stream" in one)
        driver = Driver(self.streaming_command(endpoint), {}, self.server.directory / "stream.log")
        self.addCleanup(driver.close)
        key = self.customer(quota={"limit": 100})
        client = http.client.HTTPConnection("127.0.0.1", driver.http.port, timeout=ATTEMPT_SECONDS)
        client.request("GET", "/stream", headers={"X-Api-Key": key.token})
        self.assertEqual(client.getresponse().read(3), b"abc")
        self.assertEqual(self.remaining(key.id), 99)
        client.close()
        eventually(lambda: self.remaining(key.id) == 96, ATTEMPT_SECONDS, "the charge")

    def test_a_light_edge_serves_the_middleware_and_charges(self):
        key, caller = self.customer(owner="ada", quota={"limit": 10}), self.admin(["keys:verify"])
        edge = LightEdge(self.server, make_group(self.server, "near", ["acme"], ["owner"]))
        self.addCleanup(edge.close)
        self.addCleanup(return_lease, edge)
        driver = self.driver(url=url_of(edge.start()), token=caller.token)
        seen = self.expect(driver.visit(key.token))["key"]
        self.assertEqual((seen["keyId"], seen["owner"]), (key.id, "ada"))
        self.assertFalse(seen.get("name"))
        for _ in range(2):
            driver.do("charge", id=key.id, cost=9, idempotencyKey="job-at-the-edge")
        self.assertEqual(self.remaining(key.id), 0)
        self.denied(driver.visit(key.token), 429, "quota_exceeded")
        self.act(key.id, "revoke")
        self.denied(driver.visit(key.token), 401, "revoked")
        self.assertEqual(driver.error("getKey", id=key.id)["status"], 404)
        edge.stop()

    def test_a_forwarded_address_may_have_a_port(self):
        token = self.customer(allowedIps=["203.0.113.7", "2001:db8::7"]).token
        behind = self.application(proxies=1)
        for entry, status in (
            ("203.0.113.7:51234", 200),
            ("[2001:DB8::7]:51234", 200),
            ("[2001:db8::7]", 200),
            ("2001:db8::7", 200),
            ("[::ffff:203.0.113.7]:80", 200),
            ("203.0.113.8:51234", 403),
            ("2001:db8::7:80", 403),
            ("203.0.113.7:", 403),
            ("203.0.113.7:http", 403),
            ("203.0.113.7:80:80", 403),
            ("[2001:db8::7%eth0]:80", 403),
            ("[]:80", 403),
        ):
            answer = behind.visit(token, {"X-Forwarded-For": f"192.0.2.1:1, {entry}"})
            self.assertEqual(answer.status, status, entry)

    def test_a_portal_session_has_the_bounds_that_were_asked_for(self):
        owner, path = {"owner": "portal-customer"}, "/portal/acme/v1/workspaces/acme/keys"
        resources = [None, {"kind": "agent", "id": "7"}]
        for bounds, status in (
            ({"resources": resources, "expiresIn": "5m"}, 201),
            ({"rights": []}, 403),
            ({"keysMax": 1}, 409),
        ):
            self.proxy.to_lose = 1
            session = self.shared.do("openPortal", workspace="acme", body=owner | bounds)
            self.assertIn(session["token"], session["url"])
            self.expect(self.anonymous.post(path, NEW_KEY, token=session["token"]), status)
        self.assertEqual(len(self.anonymous.get(path, token=session["token"]).json["items"]), 1)
        limited = owner | {"quota": {"limit": 5}}
        self.assertEqual(
            self.shared.error("openPortal", workspace="acme", body=limited)["status"], 409
        )
        # A library that left out an empty bound would grant everything.
        for empty in ({"scopes": []}, {"environments": []}, {"resources": []}, {"keysMax": 0}):
            error = self.shared.error("openPortal", workspace="acme", body=owner | empty)
            self.assertEqual(error["status"], 400, empty)

    def test_the_life_of_a_key(self):
        do = self.shared.do
        made = do("createKey", workspace="acme", body=NEW_KEY | {"owner": "ada", "metadata": {}})
        key_id = made["key"]["id"]
        do("updateKey", id=key_id, body={"name": "renamed", "metadata": None}, ifMatch=1)
        key = do("getKey", id=key_id)
        self.assertEqual((key["name"], key["owner"], key.get("metadata")), ("renamed", "ada", None))
        token = do("rotateKey", id=key_id, body={"grace": "0s"})["token"]
        self.assertIs(do("verify", token=token, body={"workspace": "acme"})["valid"], True)
        self.assertEqual(do("revokeKey", id=key_id, body={"reason": "done"})["status"], "revoked")
        verdict = do("verify", token=token, body={})
        self.assertEqual((verdict["valid"], verdict["code"]), (False, "revoked"))

    def test_errors_carry_status_code_and_rule(self):
        key = self.customer()
        self.act(key.id, "revoke")
        self.assertEqual(
            self.shared.error("rotateKey", id=key.id, body={}),
            {"unavailable": False, "status": 409, "code": "conflict", "rule": "key_revoked"},
        )
        stale = self.shared.error("updateKey", id=self.customer().id, body={"name": "x"}, ifMatch=9)
        self.assertEqual(stale["status"], 412)
        self.assertEqual(self.shared.error("getKey", id="../workspaces/acme")["status"], 404)

    def test_call_reaches_any_route(self):
        path = f"/v1/keys/{self.customer().id}:suspend"
        suspended = self.shared.do("call", method="POST", path=path, body={})
        self.assertEqual(suspended["status"], "suspended")
        self.assertEqual(
            self.shared.do("call", method="GET", path="/v1/workspaces/acme")["slug"], "acme"
        )

    def test_lists_follow_the_cursor(self):
        ids = [self.customer(owner="a&b c").id for _ in range(5)]
        listed = self.shared.do(
            "listKeys", workspace="acme", query={"owner": "a&b c", "limit": "2"}
        )
        self.assertCountEqual([key["id"] for key in listed], ids)

    def test_lists_are_sorted_and_have_health(self):
        ids = [self.customer(owner="sorted", quota={"limit": limit}).id for limit in (5, 0)]
        query = {"owner": "sorted", "order": "-quota", "health": "true", "limit": "1"}
        listed = self.shared.do("listKeys", workspace="acme", query=query)
        states = [(key["id"], key["health"]["state"]) for key in listed]
        self.assertEqual(states, [(ids[1], "quota_used_up"), (ids[0], "ok")])

    def test_keys_share_the_quota_of_their_account(self):
        body = {"name": "Ada Ltd", "environment": "live", "quota": {"limit": 9, "window": "month"}}
        account = self.shared.do("createAccount", workspace="acme", body=body)["id"]
        listed = self.shared.do("listAccounts", workspace="acme", query={})
        self.assertIn(account, [item["id"] for item in listed])
        charged = self.shared.do("charge", id=self.customer(account=account).id, cost=10)
        self.assertEqual(charged["account"]["quota"]["remaining"], -1)
        self.denied(self.shared.visit(self.customer(account=account).token), 429, "quota_exceeded")

    def test_a_create_whose_answer_is_lost_yields_one_key_and_a_usable_token(self):
        workspace = self.workspace()
        self.proxy.to_lose = 1
        made = self.shared.do("createKey", workspace=workspace, body=NEW_KEY)
        self.assertEqual((self.proxy.to_lose, self.code(made["token"])), (0, "valid"))
        keys = self.expect(self.root.get(f"/v1/workspaces/{workspace}/keys"))["items"]
        self.assertEqual([key["id"] for key in keys], [made["key"]["id"]])

    def test_a_rotation_whose_answer_is_lost_keeps_the_grace_period(self):
        key = self.customer()
        self.proxy.to_lose = 1
        token = self.shared.do("rotateKey", id=key.id, body={"grace": "1h"})["token"]
        self.assertEqual((self.code(token), self.code(key.token)), ("valid", "valid"))

    def test_a_repeat_with_the_callers_idempotency_key_leaves_the_token_alone(self):
        order = {"workspace": "acme", "body": NEW_KEY, "idempotencyKey": "order-42"}
        first, second = self.shared.do("createKey", **order), self.shared.do("createKey", **order)
        self.assertEqual((second["key"]["id"], second.get("token")), (first["key"]["id"], None))
        self.assertEqual(self.code(first["token"]), "valid")

    def test_changes_whose_answers_are_lost_count_once(self):
        key = self.customer(quota={"limit": 100})
        for op, arguments, remaining in (
            ("charge", {"id": key.id, "cost": 30}, 70),
            ("credit", {"id": key.id, "units": 5}, 75),
            ("verify", {"token": key.token, "body": {"cost": 10}}, 65),
            ("updateKey", {"id": key.id, "body": {"name": "x"}, "ifMatch": 2}, 65),
        ):
            self.proxy.to_lose = 1
            self.shared.do(op, **arguments)
            self.assertEqual((self.proxy.to_lose, self.remaining(key.id)), (0, remaining), op)

    def test_a_charge_that_ran_out_of_retries_can_be_repeated(self):
        key = self.customer(quota={"limit": 100})
        charge = {"id": key.id, "cost": 30, "idempotencyKey": "job-7"}
        self.proxy.to_lose = 100
        self.assertIs(self.shared.error("charge", **charge)["unavailable"], True)
        self.proxy.to_lose = 0
        self.assertEqual(self.shared.do("charge", **charge)["quota"]["remaining"], 70)

    def test_a_restart_is_ridden_over(self):
        # The default retries last about 150 ms; a restart on a busy machine takes longer.
        driver, key = self.driver(retries=30), self.customer(quota={"limit": 10})
        self.expect(driver.visit(key.token))
        refused = self.proxy.refused
        self.server.stop()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            try:
                waiting = pool.submit(driver.visit, key.token)
                eventually(lambda: self.proxy.refused > refused, what="a refused attempt")
            finally:
                self.server.start()
                self.connect()
            self.expect(waiting.result())
        self.assertEqual(self.remaining(key.id), 8)

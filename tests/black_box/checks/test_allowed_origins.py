"""Keys in web pages: allowedOrigins, and CORS headers that let a page read a denial."""

import pathlib
import tempfile

from harness.cases import made_up_token
from keys.test_leaks import FORM, Signer, matches, revoke
from limits.limit_cases import LimitCase, rate

SHOP = "https://shop.example.com"
ORIGINS = [SHOP, "https://*.example.org", "http://localhost:3000"]
ALLOWED = (
    *(SHOP, "HTTPS://Shop.Example.COM", f"{SHOP}:443", f"{SHOP}/", f"{SHOP}/cart?a=b#c"),
    *(f"{SHOP}?a=b", "https://a.example.org", "https://a.b.example.org", "http://localhost:3000"),
)
DENIED = (
    *("", "null", "*", "shop.example.com", "//shop.example.com", "https://", "https://example.com"),
    *(
        "http://shop.example.com",
        f"{SHOP}:8443",
        f"{SHOP}:80",
        f"{SHOP}:65979",
        f"{SHOP}.evil.test",
    ),
    *("https://a.shop.example.com", "https://xshop.example.com", f"{SHOP}@evil.test"),
    *(f"{SHOP}:443@evil.test", f"https://evil.test/{SHOP}", "https://evil.test/.example.org"),
    *("https://evil.test?.example.org", "https://evil.test#.example.org"),
    *("https://evil.test\\.example.org", "https://example.org", "https://.example.org"),
    *("https://evilexample.org", "https://*.example.org", "https://a.example.org:444"),
    *("http://a.example.org", "http://localhost", "http://localhost:30000", f"{SHOP} {SHOP}"),
)
CORS = ("Access-Control-Allow-Origin", "Access-Control-Expose-Headers")


class OriginCase(LimitCase):
    def setUp(self):
        super().setUp()
        self.public = self.key(self.home, allowedOrigins=ORIGINS)


class Setting(OriginCase):
    def test_origins_are_stored_in_normal_form(self):
        given = [
            "HTTPS://Shop.Example.com:443/",
            "http://a.test:80",
            "http://a.test:443",
            "http://[::1]:3000",
        ]
        stored = [SHOP, "http://a.test", "http://a.test:443", "http://[::1]:3000"]
        self.assertCountEqual(
            self.key(self.home, allowedOrigins=given).document["allowedOrigins"], stored
        )
        self.assertCountEqual(self.imported(allowedOrigins=given)["allowedOrigins"], stored)
        self.assertCountEqual(
            self.patch(self.public, allowedOrigins=given)["allowedOrigins"], stored
        )
        self.assertEqual(self.code(self.public.token, origin="http://[::1]:3000"), "valid")

    def test_apps_have_origins_too(self):
        extension = "chrome-extension://" + "abcdefghijklmnop" * 2
        for pattern, allowed, denied in (
            ("Capacitor://LocalHost/", "capacitor://localhost", "https://localhost"),
            ("tauri://localhost", "tauri://localhost", "tauri://localhost:80"),
            ("app://.", "app://.", "app://a"),
            (extension, extension, extension + "a"),
            ("moz-extension://*", "moz-extension://0c3e-77ab", extension),
            ("http://localhost:*", "http://localhost:5173", "http://localhost.evil.test:5173"),
            ("http://localhost:*", "http://localhost", "http://localhost:*"),
            ("http://[::1]:*", "http://[::1]:3000", "https://[::1]:3000"),
            ("https://*.a.test:*", "https://b.a.test:8443", "https://a.test:8443"),
        ):
            with self.subTest(pattern):
                key = self.key(self.home, allowedOrigins=[pattern], quota={"limit": 2})
                self.assertEqual(self.code(key.token, origin=denied), "origin_not_allowed")
                self.assertEqual(self.code(key.token, origin=allowed), "valid")
                self.assertEqual(self.authorize(key, Referer=f"{allowed}/index.html").status, 200)
                answer = self.authorize(key, Origin=allowed)
                self.assertEqual((answer.status, answer.header(CORS[0])), (429, allowed))

    def test_null_or_an_empty_list_clears_them(self):
        for nothing in (None, []):
            key = self.key(self.home, allowedOrigins=ORIGINS)
            self.assertNotIn("allowedOrigins", self.patch(key, allowedOrigins=nothing))
            self.assertEqual(self.code(key.token), "valid")
            self.assertEqual(self.code(key.token, origin="not an origin"), "valid")

    def test_malformed_patterns_are_refused(self):
        for bad in (
            *("", "*", "null", "shop.example.com", "https://", "https://*", "https://*."),
            *("https://a.*.org", "https://*a.example.org", "https://*.*.org", "https://a..org"),
            *("https://*.com", "https://*.[::1]", "http://*:*", f"{SHOP}:8*", "*://localhost"),
            *("file://", "file://localhost", "wss://a.org", "tauri://", "1a://b", "tauri://a/b"),
            *(f"{SHOP}/cart", f"{SHOP}?a", f"{SHOP}#a", f"{SHOP}:65536", f"{SHOP}:x"),
            *("https://ada@example.com", "https://a b.org", f"{SHOP}\r\nX-A: b", f"{SHOP}\0"),
            *("https://españa.example", "https://" + "a." * 200 + "org", 7, None, [SHOP]),
        ):
            with self.subTest(bad):
                self.blames(self.try_key(allowedOrigins=[SHOP, bad]), "/allowedOrigins/1")
                self.blames(self.try_patch(self.public, allowedOrigins=[bad]), "/allowedOrigins/0")
        self.blames(self.try_import(allowedOrigins=["*"]), "/items/0/allowedOrigins/0")
        self.blames(self.try_key(allowedOrigins=SHOP), "/allowedOrigins")

    def test_at_most_a_hundred(self):
        many = [f"https://{'a' * 60}.{'b' * 60}.{'c' * 60}.shop{n}.example" for n in range(101)]
        self.blames(self.try_key(allowedOrigins=many), "/allowedOrigins")
        key = self.key(self.home, allowedOrigins=many[:100])
        self.patch(key, allowedOrigins=many[1:])
        self.rebuild()
        self.assertEqual(self.code(key.token, origin=many[100]), "valid")
        self.assertEqual(self.code(key.token, origin=many[0]), "origin_not_allowed")

    def test_admin_keys_cannot_have_them(self):
        admin = self.admin(["keys:read"])
        fields = {"environment": admin.document["environment"], "scopes": ["keys:read"]}
        self.conflict(self.try_key("system", allowedOrigins=[SHOP], **fields), "workspace_reserved")
        self.conflict(self.try_patch(admin, allowedOrigins=[SHOP]), "workspace_reserved")


class Checks(OriginCase):
    def test_verify_and_authorize_match_the_same_origins(self):
        for origins, code in ((ALLOWED, "valid"), (DENIED, "origin_not_allowed")):
            for origin in origins:
                with self.subTest(origin):
                    self.assertEqual(self.code(self.public.token, origin=origin), code)
                    for name in ("Origin", "Referer"):
                        answer = self.authorize(self.public, **{name: origin})
                        self.assertEqual(answer.status, 200 if code == "valid" else 403)

    def test_odd_origins_are_denials_and_other_types_are_errors(self):
        for origin in (f"{SHOP}\0", f"{SHOP}\r\nX-A: b", "https://ñ.example.org", "a" * 5000):
            verdict = self.verify(self.public.token, origin=origin, answer=True)
            self.assertEqual(verdict["code"], "origin_not_allowed")
            self.assertNotIn(CORS[0], verdict["answer"]["headers"])
        self.assertEqual(self.code(self.public.token, origin=f"{SHOP}/{'a' * 4000}"), "valid")
        body = {"token": self.public.token, "origin": [SHOP]}
        self.blames(self.anonymous.post("/v1/verify", body), "/origin")

    def test_every_route_reads_origin_and_falls_back_to_referer(self):
        routes = f"/v1/authorize/{self.home}", f"/v1/ext-authz/{self.home}/-/_/a", "/v1/me"
        for headers, status in (
            ({}, 403),
            ({"Origin": SHOP}, 200),
            ({"Referer": f"{SHOP}/cart"}, 200),
            ({"Origin": SHOP, "Referer": "https://evil.test/"}, 200),
            ({"Origin": "https://evil.test", "Referer": f"{SHOP}/"}, 403),
            ({"Origin": "null", "Referer": f"{SHOP}/"}, 403),
        ):
            for path in routes:
                with self.subTest(path=path, headers=headers):
                    answer = self.anonymous.get(path, headers=headers, token=self.public.token)
                    self.assertEqual(answer.status, status)
                    if status == 403 and path != "/v1/me":
                        self.problem(answer, 403, "origin_not_allowed")

    def test_verify_and_introspection_ignore_the_callers_own_origin(self):
        token, headers = self.public.token, {"Origin": SHOP}
        verdict = self.anonymous.post("/v1/verify", {"token": token}, headers=headers)
        self.assertEqual(verdict.json["code"], "origin_not_allowed")
        form = f"token={token}".encode()
        answer = self.anonymous.post("/v1/introspect", form, headers=headers, content_type=FORM)
        self.assertEqual(self.expect(answer), {"active": False})

    def test_a_denial_is_counted_and_takes_from_no_limit(self):
        key = self.limited(5, rateLimit=rate(5), allowedOrigins=ORIGINS)
        self.assertEqual(self.code(key.token, durable=True), "origin_not_allowed")
        verdict = self.verify(key.token, origin=SHOP)
        self.assertEqual((verdict["rateLimit"]["remaining"], verdict["quota"]["remaining"]), (4, 4))
        self.used(key.id, {"origin_not_allowed": 1, "valid": 1})
        self.rebuild()
        self.used(key.id, {"origin_not_allowed": 1, "valid": 1})

    def test_the_explanation_takes_an_origin(self):
        path = f"/v1/keys/{self.public.id}/explanation?origin="
        self.assertEqual(self.expect(self.root.get(path + SHOP))["code"], "valid")
        explained = self.expect(self.root.get(path + "https://evil.test"))
        self.assertEqual(explained["code"], "origin_not_allowed")
        self.assertEqual(explained["decidedBy"], "origin_not_allowed")


class Cors(OriginCase):
    def readable_by(self, origin, token=None, path=None):
        """The origin whose pages may read the denial."""
        path = path or f"/v1/authorize/{self.home}/a:b"
        answer = self.anonymous.get(path, headers={"Origin": origin}, token=token)
        self.assertNotIn(answer.status, (400, 404))
        self.assertEqual(*(answer.header(name) is None for name in CORS))
        if answer.header(CORS[0]):
            self.assertEqual(answer.header("Vary"), "Origin")
        return answer.header(CORS[0])

    def test_any_denial_is_readable_by_an_origin_that_some_key_allows(self):
        elsewhere = self.key(self.home, allowedOrigins=["https://other.example"])
        for token in (None, made_up_token(), self.public.token, elsewhere.token):
            for path in (
                None,
                f"/v1/ext-authz/{self.home}/a:b/_/a",
                f"/v1/errors/{self.home}/unknown",
            ):
                for origin in (SHOP, "https://a.b.example.org"):
                    self.assertEqual(self.readable_by(origin, token, path), origin)
                for origin in ("https://evil.test", "null", "https://*.example.org"):
                    self.assertIsNone(self.readable_by(origin, token, path))
        self.assertIsNone(self.readable_by(SHOP, path=f"/v1/authorize/{self.workspace()}"))

    def test_a_page_can_read_how_long_it_must_wait(self):
        key = self.key(self.home, allowedOrigins=[SHOP], rateLimit=rate(1))
        self.expect(self.authorize(key, Origin=SHOP))
        answer = self.authorize(key, Origin=SHOP)
        self.assertEqual((answer.status, answer.header(CORS[0])), (429, SHOP))
        exposed = {name.strip() for name in answer.header(CORS[1]).split(",")}
        self.assertLessEqual({"Retry-After", "RateLimit", "RateLimit-Policy"}, exposed)

    def test_an_origin_is_forgotten_with_the_last_key_that_allows_it(self):
        second, third = (self.key(self.home, allowedOrigins=[SHOP]) for _ in range(2))
        self.act(self.public.id, "revoke")
        self.patch(second, allowedOrigins=["https://new.example"])
        self.act(third.id, "suspend")
        for again in (lambda: None, self.restart, self.rebuild):
            again()
            self.assertIsNone(self.readable_by("https://a.example.org"))
            for origin in (SHOP, "https://new.example"):
                self.assertEqual(self.readable_by(origin), origin)
        self.act(third.id, "revoke")
        self.assertIsNone(self.readable_by(SHOP))

    def test_a_preflight_passes_without_an_identity(self):
        headers = {"Origin": SHOP, "Access-Control-Request-Method": "POST"}
        for path in (f"/v1/authorize/{self.home}/a:b", f"/v1/ext-authz/{self.home}/a:b/_/a"):
            answer = self.anonymous.request("OPTIONS", path, headers=headers)
            self.assertEqual(answer.status, 200)
            self.assertFalse(answer.header("X-Key-Id"))


class PublicByDesign(OriginCase):
    @classmethod
    def setUpClass(cls):
        directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.signer = Signer(directory, "first")
        (directory / "keys.json").write_text(cls.signer.keys_document())
        cls.arguments = ["--leaks-github-keys", directory / "keys.json"]
        super().setUpClass()

    def test_a_visitor_of_the_page_cannot_revoke_the_key(self):
        older = self.public.token
        newer = self.act(self.public.id, "rotate", {"grace": "1h"})["token"]
        for token in (older, newer):
            refused = self.expect(revoke(self.anonymous, token), 400)
            self.assertEqual(refused["error"], "unsupported_token_type")
            self.assertEqual(self.code(token, origin=SHOP), "valid")
        self.patch(self.public, allowedOrigins=None)
        self.expect(revoke(self.anonymous, newer))
        self.assertEqual(self.code(newer), "revoked")

    def test_a_report_by_github_is_a_false_positive(self):
        private = self.key(self.home)
        feedback = self.signer.report(self.anonymous, matches(self.public.token, private.token))
        labels = [item["label"] for item in self.expect(feedback)]
        self.assertEqual(labels, ["false_positive", "true_positive"])
        self.assertEqual(self.code(self.public.token, origin=SHOP), "valid")
        self.assertEqual(self.code(private.token), "revoked")

    def test_callers_with_a_credential_still_revoke_it(self):
        other = self.key(self.home, allowedOrigins=ORIGINS)
        self.expect(self.root.post("/v1/leaks", {"items": [{"token": self.public.token}]}))
        self.expect(self.root.post("/v1/tokens:revoke", {"tokens": [other.token]}))
        for key in (self.public, other):
            self.assertEqual(self.code(key.token, origin=SHOP), "revoked")

"""The page of the customer portal, and what a workspace says of it."""

import base64

from harness.cases import LedgerCase
from harness.program import run_program

PNG = b"\x89PNG\r\n\x1a\n"
SVG = b'<svg xmlns="http://www.w3.org/2000/svg"/>'


def data_url(content, kind="image/png"):
    return f"data:{kind};base64,{base64.b64encode(content).decode()}"


class Settings(LedgerCase):
    def test_who_may_frame_the_page(self):
        home = self.workspace()
        page = self.anonymous.get(f"/portal/{home}/")
        self.assertEqual(page.status, 200, page)
        self.assertIn("frame-ancestors 'none'", page.header("Content-Security-Policy"))
        origins = [
            "https://App.example.com/",
            "https://*.example.com:8443",
            "http://localhost:3000",
        ]
        changed = self.expect(
            self.root.patch(f"/v1/workspaces/{home}", {"portal": {"origins": origins}})
        )
        self.assertEqual(
            changed["portal"]["origins"],
            ["https://app.example.com", "https://*.example.com:8443", "http://localhost:3000"],
        )
        self.restart()
        policy = self.anonymous.get(f"/portal/{home}/").header("Content-Security-Policy")
        self.assertIn(
            "frame-ancestors https://app.example.com https://*.example.com:8443"
            " http://localhost:3000;",
            policy + ";",
        )
        self.expect(self.root.patch(f"/v1/workspaces/{home}", {"portal": None}))
        policy = self.anonymous.get(f"/portal/{home}/").header("Content-Security-Policy")
        self.assertIn("frame-ancestors 'none'", policy)

    def test_an_app_may_frame_the_page(self):
        origins = ["capacitor://localhost", "http://localhost:*"]
        page = self.anonymous.get(f"/portal/{self.workspace(portal={'origins': origins})}/")
        policy = page.header("Content-Security-Policy")
        self.assertEqual(policy.split("frame-ancestors ")[1].split(), origins)

    def test_what_is_no_origin(self):
        home = self.workspace()
        for wrong in (
            "app.example.com", "http://app.example.com", "https://app.example.com/path",
            "https://*", "https://*.com", "https://a.example.com; script-src *", "https://a b",
            "https://a.example.com\n", "https://user@a.example.com", "https://a.example.com:0",
            "https://a.example.com:99999", "'self'", "*", "", 5, None,
            "moz-extension://*", "http://127.example.com", "https://[::1]", "file://localhost",
        ):  # fmt: skip
            with self.subTest(wrong):
                answer = self.root.patch(f"/v1/workspaces/{home}", {"portal": {"origins": [wrong]}})
                self.blames(answer, "/portal/origins/0")
        for portal, pointer in (
            ({"texts": {"fr": {}}}, "/portal/texts/fr"),
            ({"texts": {"en": {"surprise": "x"}}}, "/portal/texts/en/surprise"),
            ({"texts": {"en": {"title": "x" * 201}}}, "/portal/texts/en/title"),
            ({"origins": ["https://a.example.com"] * 11}, "/portal/origins"),
        ):
            with self.subTest(portal):
                self.blames(self.root.patch(f"/v1/workspaces/{home}", {"portal": portal}), pointer)

    def test_a_brand_is_kept_and_changes_neither_the_page_nor_its_policy(self):
        home = self.workspace()
        path, plain = f"/v1/workspaces/{home}", self.anonymous.get(f"/portal/{home}/")
        logo = data_url(PNG.ljust(12_000))
        brand = {"color": "#A1F", "font": '"Open Sans",serif', "radius": "0px", "logo": logo}
        brand["darkLogo"] = data_url(SVG) + "\n"
        self.expect(self.root.patch(path, {"portal": {"brand": brand}}))
        # This event holds the largest logo twice.
        self.expect(self.root.patch(path, {"portal": {"maxGrace": "24h"}}))
        brand |= {"color": "#aa11ff", "font": "Open Sans, serif"}
        brand["darkLogo"] = data_url(SVG, "image/svg+xml")
        for start_again in (self.crash, self.restart):
            start_again()
            portal = self.root.get(path).json["portal"]
            self.assertEqual((portal["brand"], portal["maxGrace"]), (brand, "1d"))
        page, policy = self.anonymous.get(f"/portal/{home}/"), "Content-Security-Policy"
        self.assertEqual((page.body, page.header(policy)), (plain.body, plain.header(policy)))
        both = self.root.patch(path, {"portal": {"brand": {"darkLogo": logo}}})
        self.assertEqual(both.json["rule"], "document_too_large")
        cleared = self.root.patch(path, {"portal": {"brand": None, "maxGrace": "0s"}})
        self.assertIsNone(self.expect(cleared)["portal"])

    def test_a_text_is_named_by_a_label_or_a_scope(self):
        path = f"/v1/workspaces/{self.workspace()}"
        for wrong in ("leads", "*", "a:", "a:b:c"):
            answer = self.root.patch(path, {"portal": {"texts": {"es": {wrong: "Leer"}}}})
            self.blames(answer, f"/portal/texts/es/{wrong}")
        texts = {"es": {"title": "Claves", "v1.files:read": "Leer archivos"}}
        self.expect(self.root.patch(path, {"portal": {"texts": texts}}))
        self.restart()
        self.assertEqual(self.root.get(path).json["portal"]["texts"], texts)

    def test_a_brand_holds_no_css_and_no_address(self):
        path = f"/v1/workspaces/{self.workspace()}"
        logos = ("https://example.com/logo.png", "data:image/png;base64,!", data_url(b"<html>"))
        logos += (data_url(SVG, "text/html"), data_url(PNG.ljust(12_001)))
        for name, values in {
            "color": ("red", "#12345", "#ggg", "#fff;top:0", "url(x)", "#ffffff00"),
            "font": ("a;b", "url(x)", 'a"b', "a\\", "</style>", "a,,b", "a\nb", "a," * 99 + "a"),
            "radius": ("25px", "-1px", "1em", "08px", "px", "1px;", "4294967297px"),
            "logo": logos,
            "darkLogo": logos,
            "css": ("body {}",),
        }.items():
            for wrong in (*values, "", 5, []):
                with self.subTest(name=name, value=str(wrong)[:40]):
                    answer = self.root.patch(path, {"portal": {"brand": {name: wrong}}})
                    self.blames(answer, f"/portal/brand/{name}")
        self.blames(self.root.patch(path, {"portal": {"maxGrace": "31d"}}), "/portal/maxGrace")

    def test_the_command_line_sets_and_clears_each_setting(self):
        home, file = self.workspace(), self.server.directory / "logo"
        environment = {"KEYLEDGER_TOKEN": self.server.root_token}
        environment["KEYLEDGER_URL"] = f"http://{self.server.host}:{self.server.port}"

        def update(*flags, status=0):
            result = run_program("workspaces", "update", home, *flags, environment=environment)
            self.assertEqual(result.returncode, status, result.stderr)
            return result.stderr

        self.assertIn("can't be read", update("--portal-logo", file, status=2))
        for content, said in ((b"%PDF", "is not a PNG"), (PNG.ljust(12_001), "more than 12000")):
            file.write_bytes(content)
            self.assertIn(said, update("--portal-logo", file, status=2))
        file.write_bytes(PNG)
        update("--portal-logo", file, "--portal-dark-logo", file, "--portal-color", "#5b3df5")
        update("--portal-font", "Inter", "--portal-radius", "2px", "--portal-dark-logo", "")
        update("--portal-max-grace", "1h", "--portal-origin", "https://a.example.com")
        brand = {"color": "#5b3df5", "font": "Inter", "radius": "2px", "logo": data_url(PNG)}
        self.assertEqual(
            self.root.get(f"/v1/workspaces/{home}").json["portal"],
            {"origins": ["https://a.example.com"], "texts": {}, "maxGrace": "1h", "brand": brand},
        )
        exported = run_program("apply", "--export", environment=environment).stdout
        settings = self.server.directory / "settings.yaml"
        settings.write_text(exported.replace(data_url(PNG), data_url(PNG + b"new")))
        applied = run_program("apply", "--file", settings, "--yes", environment=environment)
        self.assertRegex(
            applied.stdout + applied.stderr, r'portal.brand.logo: "image \w+" -> "image \w+"'
        )
        portal = self.root.get(f"/v1/workspaces/{home}").json["portal"]
        self.assertEqual(portal["brand"], brand | {"logo": data_url(PNG + b"new")})

    def test_a_link_keeps_the_prefix_of_a_proxy(self):
        home, own = self.workspace(), f"http://{self.server.host}:{self.server.port}"
        site = "https://a.example.com:8443"
        for headers, start in (
            ({"X-Forwarded-Prefix": "/keys/"}, own + "/keys"),
            ({"X-Keyledger-Url": site + "/our%20keys/"}, site + "/our%20keys"),
            ({"X-Keyledger-Base": "8443/keys/", "Origin": site}, site + "/keys"),
            ({"X-Forwarded-Prefix": ".example.com"}, own),
            ({"X-Forwarded-Prefix": '/a"b'}, own),
            ({"X-Keyledger-Url": "app://a/b"}, own),
            ({"X-Keyledger-Url": "x"}, own),
        ):
            path = f"/v1/workspaces/{home}/portal-sessions"
            link = self.root.post(path, {"owner": "ada"}, headers=headers).json["url"]
            self.assertEqual(link.partition("#")[0], f"{start}/portal/{home}/", headers)

"""The page of the customer portal, and what a workspace says of it."""

from harness.cases import LedgerCase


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

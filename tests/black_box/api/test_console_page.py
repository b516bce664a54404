"""The pages of the web console and of the customer portal, as every node serves them."""

import base64
import gzip
import hashlib
import re
import unittest
import zlib

from harness.program import DevServer, Server

PAGE = "/console/"
PORTAL = "/portal/hostreach/"
HTML = {"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"}


def digest_of(text):
    return "'sha256-" + base64.b64encode(hashlib.sha256(text).digest()).decode() + "'"


class Pages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = DevServer("hostreach").start()
        cls.addClassCleanup(cls.server.stop)
        cls.client = cls.server.client()

    def test_the_policy_allows_just_the_style_and_the_script_of_the_page(self):
        for path, size in ((PAGE, 255_000), (PORTAL, 80_000)):
            page = self.client.get(path)
            self.assertEqual(page.status, 200)
            policy = page.headers["Content-Security-Policy"]
            for element, directive in ((b"style", "style-src"), (b"script", "script-src")):
                pattern = b"<" + element + b">(.*?)</" + element + b">"
                digests = " ".join(map(digest_of, re.findall(pattern, page.body, re.DOTALL)))
                self.assertIn(f"{directive} {digests};", policy)
            self.assertIn("default-src 'none'", policy)
            self.assertIn("no-transform", page.headers["Cache-Control"])
            packed = self.client.get(path, headers={"Accept-Encoding": "gzip"}).body
            self.assertEqual(gzip.decompress(packed), page.body)
            self.assertLess(len(packed), size)

    def test_the_console_can_start_from_its_first_bytes(self):
        packed = self.client.get(PAGE, headers={"Accept-Encoding": "gzip"}).body
        start = zlib.decompressobj(wbits=31).decompress(packed[:150_000])
        self.assertEqual(start.count(b"</script>"), 1)

    def test_lists_are_compressed_only_for_a_console_that_accepts_it(self):
        root, keys = self.server.client(self.server.root_token), "/v1/workspaces/hostreach/keys"
        console = {"X-Keyledger-Console": "1", "Accept-Encoding": "br, GZIP;q=0.5"}
        body = {"name": "k", "environment": "live", "scopes": [], "metadata": {"a": "b" * 1500}}
        made = root.post(keys, body, headers=console)
        plain, packed = root.get(keys), root.get(keys, headers=console)
        self.assertEqual(gzip.decompress(packed.body), plain.body)
        self.assertEqual(packed.headers["Content-Encoding"], "gzip")
        key = made.json["key"]["id"]
        for answer in (
            made,
            root.get(f"/v1/keys/{key}", headers=console),
            root.get("/v1/reports/inventory?workspace=hostreach", headers=console),
            root.get(keys, headers={"Accept-Encoding": "gzip"}),
            *(
                root.get(keys, headers=console | {"Accept-Encoding": accepted})
                for accepted in ("br", "gzip; q=0.0", "notgzip", ';,"=')
            ),
        ):
            self.assertNotIn("Content-Encoding", answer.headers)
            self.assertIn(key.encode(), answer.body)

    def test_a_change_of_the_origins_reaches_browsers_that_have_the_portal(self):
        origins = ["https://app.example.com", "https://*.example.org:8443"]
        first = self.client.get(PORTAL)
        self.assertIn("frame-ancestors 'none'", first.headers["Content-Security-Policy"])
        known = {"If-None-Match": first.headers["ETag"]}
        self.assertEqual(self.client.get(PORTAL, headers=known).status, 304)
        root = self.server.client(self.server.root_token)
        changed = root.patch("/v1/workspaces/hostreach", {"portal": {"origins": origins}})
        self.assertEqual(changed.status, 200, changed.body)
        again = self.client.get(PORTAL, headers=known)
        self.assertEqual(again.status, 200)
        wanted = f"; frame-ancestors {' '.join(origins)}"
        self.assertIn(wanted, again.headers["Content-Security-Policy"])

    def test_a_second_visit_loads_nothing(self):
        for accepted in ({}, {"Accept-Encoding": "gzip, br"}):
            first = self.client.get(PAGE, headers=accepted)
            body = gzip.decompress(first.body) if accepted else first.body
            self.assertTrue(body.startswith(b"<!doctype html>"))
            again = self.client.get(
                PAGE, headers={**accepted, "If-None-Match": first.headers["ETag"]}
            )
            self.assertEqual((again.status, again.body), (304, b""))

    def test_browsers_are_led_to_it_and_programs_are_not(self):
        for path in ("/", "/console"):
            led = self.client.get(path, headers=HTML)
            self.assertEqual((led.status, led.headers["Location"]), (303, "console/"))
            self.assertEqual(self.client.get(path).status, 404)
        self.assertEqual(self.client.post("/", {}, headers=HTML).status, 404)

    def test_it_can_be_switched_off(self):
        server = Server(config="console = false\n")
        server.init()
        self.addCleanup(server.stop)
        server.start()
        for path in (PAGE, "/"):
            self.assertEqual(server.client().get(path, headers=HTML).status, 404)

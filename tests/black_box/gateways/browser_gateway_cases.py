"""Keys in web pages, behind every gateway's recipe: a mixin for test_gateways.py."""

from harness.cases import made_up_token

from gateways.preflights import PERMISSION, PREFLIGHT, cors_headers

SHOP = "https://shop.example.com"
ELSEWHERE = "https://elsewhere.example.net"
CORS = ("Access-Control-Allow-Origin", "Access-Control-Expose-Headers")


def names_in(answer, header):
    values = ",".join(answer.headers.get_all(header, []))
    return {name.strip().lower() for name in values.split(",")}


class WebPages:
    """The requests of a browser that runs a page with a key that has allowedOrigins."""

    def page_key(self, **fields):
        return self.hostreach(allowedOrigins=[SHOP], scopes=["leads:read"], **fields)

    def from_page(self, token, method="GET", **headers):
        self.app.seen.clear()
        sent = [("X-Api-Key", token), *headers.items()]
        return self.client.request(method, "/leads", headers=sent)

    def assert_page_can_read(self, answer, status):
        self.assertEqual((answer.status, self.app.seen), (status, []), answer)
        # A browser rejects the response if the header comes twice.
        self.assertEqual(answer.headers.get_all("Access-Control-Allow-Origin"), [SHOP])
        self.assertIn("origin", names_in(answer, "Vary"))
        exposed = names_in(answer, "Access-Control-Expose-Headers")
        self.assertLessEqual({"retry-after", "ratelimit", "ratelimit-policy"}, exposed)

    def test_a_page_gets_through_with_its_preflight_and_then_its_request(self):
        key = self.page_key()
        answer = self.client.request("OPTIONS", "/leads", headers=PREFLIGHT)
        self.assertEqual((answer.status, cors_headers(answer)), (self.preflight_status, PERMISSION))
        answer = self.from_page(key.token, Origin=SHOP)
        seen = self.passed(answer)
        self.assertEqual(seen["headers"]["origin"], [SHOP])
        self.assertEqual(seen["headers"]["x-key-id"], [key.id])
        # These are the app's to set, and must not come twice.
        self.assertEqual([answer.header(name) for name in CORS], [None, None])

    def test_the_referer_counts_only_without_an_origin(self):
        token = self.page_key().token
        page = SHOP + "/cart?items=1,2"
        self.passed(self.from_page(token, Referer=page))
        for headers in ({}, {"Referer": ELSEWHERE + "/"}, {"Origin": ELSEWHERE, "Referer": page}):
            with self.subTest(headers):
                answer = self.from_page(token, **headers)
                self.assertEqual((answer.status, self.app.seen), (403, []), answer)
                self.assertEqual([answer.header(name) for name in CORS], [None, None])

    def test_a_page_can_read_why_it_was_denied(self):
        token = self.page_key(rateLimit={"limit": 1, "window": "366d"}).token
        other_page = self.hostreach(allowedOrigins=["https://*.example.org"]).token
        self.assert_page_can_read(self.from_page(made_up_token(), Origin=SHOP), 401)
        self.assert_page_can_read(self.from_page(other_page, Origin=SHOP), 403)
        self.assert_page_can_read(self.from_page(token, "DELETE", Origin=SHOP), 403)
        self.passed(self.from_page(token, Origin=SHOP))
        answer = self.from_page(token, Origin=SHOP)
        self.assert_page_can_read(answer, 429)
        self.assertGreater(int(answer.header("Retry-After")), 0)

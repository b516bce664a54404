"""The sizes in docs/reference/sizes.md fit, and a refusal names the limit in both languages."""

import re

from harness.cases import LedgerCase


def scopes(count, length, action="read"):
    return [f"{i}:{action}".rjust(length, "r") for i in range(count)]


def catalogue(*shape):
    return [{"name": name} for name in scopes(*shape)]


def origins(count, length):
    start = "https://" + ("a" * 59 + ".") * 3
    return [f"{start}n{i}".ljust(length, "x") for i in range(count)]


class SizeLimits(LedgerCase):
    arguments = ("--limits-body-bytes-max", "300000")

    def refusal(self, path, rest, language):
        with self.raw() as raw:
            raw.send(
                f"POST {path} HTTP/1.1\r\nHost: x\r\nAccept-Language: {language}\r\n"
                f"Authorization: Bearer {self.server.root_token}\r\n{rest}\r\n\r\n".encode()
            )
            return raw.answer()

    def test_413_414_and_431_name_their_limit(self):
        huge = "Content-Length: 99000000"
        chunked = "Transfer-Encoding: chunked\r\n\r\n2001\r\n" + "x" * 0x2001
        for path, rest, status, limit in (
            ("/v1/verify", huge, 413, 300000),
            ("/v1/tokens:find", huge, 413, 8388608),
            ("/v1/revoke", chunked, 413, 8192),
            ("/" + "x" * 8192, "A: b", 414, 8192),
            ("/v1/verify", "A: " + "b" * 16384, 431, 16384),
            ("/v1/verify", "\r\n".join(["A: b"] * 98), 431, 100),
        ):
            for language, word in (("en", "limit"), ("es", "límite")):
                with self.subTest(status=status, limit=limit, language=language):
                    problem = self.problem(self.refusal(path, rest, language), status)
                    self.assertRegex(problem["detail"], f"{word}.* {limit} ")

    def test_the_largest_catalogues_fit_and_can_be_replaced(self):
        for shape in ((1000, 15), (800, 23), (200, 128)):
            home = self.workspace(scopes=catalogue(*shape))
            change = {"scopes": catalogue(*shape, "edit"), "reason": "🔑" * 1000}
            self.expect(self.root.patch(f"/v1/workspaces/{home}", change))

    def test_a_workspace_that_is_too_large_says_how_many_scopes_fit(self):
        path = f"/v1/workspaces/{self.workspace()}"
        wanted = [{"name": f"resource{i}:read"} for i in range(1000)]
        for language, word in (("en", "first"), ("es", "primeros")):
            answer = self.root.patch(
                path, {"scopes": wanted}, headers={"Accept-Language": language}
            )
            detail = self.problem(answer, 400)["detail"]
            fitting = int(re.search(rf"> 32400\. .* {word} (\d+) ", detail)[1])
            self.problem(self.root.patch(path, {"scopes": wanted[: fitting + 1]}), 400)
            self.expect(self.root.patch(path, {"scopes": wanted[:fitting]}))

    def test_the_largest_keys_fit(self):
        home = self.workspace()
        self.key(home, scopes=scopes(100, 128), metadata={"a": "x" * 8184}, name="🔑" * 200)
        self.key(home, allowedIps=[f"2001:db8:{i}::/48" for i in range(100)], owner="🔑" * 200)
        key = self.key(home, allowedOrigins=origins(100, 200))
        path = f"/v1/keys/{key.id}"
        self.expect(self.root.patch(path, {"allowedOrigins": origins(100, 220)}))
        answer = self.root.patch(path, {"allowedOrigins": origins(100, 230)})
        self.assertIn("> 24576", self.problem(answer, 400)["detail"])

    def test_a_portal_link_names_its_limit(self):
        path = f"/v1/workspaces/{self.workspace()}/portal-sessions"
        self.expect(self.root.post(path, {"owner": "o", "scopes": scopes(100, 40)}), 201)
        answer = self.root.post(path, {"owner": "o", "scopes": scopes(100, 128)})
        self.assertRegex(self.problem(answer, 400)["detail"], "portal link.*> 7168")

"""The steps that the tests of access reviews share."""

import secrets

from audit.auditor import INTEGRITY, run_script
from harness.identity_provider import FakeProvider
from harness.program import run_program

ROLES = [
    {"claims": {"groups": "admins"}, "scopes": ["*"]},
    {"claims": {"groups": "reviewers"}, "role": "reviewer"},
    {"claims": {"groups": "keepers"}, "scopes": ["events:read", "reviews:write"]},
]


class ReviewSteps:
    """For a test case with `server` and `root`. `sign_on` provides `ada`, who may do anything."""

    def sign_on(self):
        self.provider = FakeProvider()
        self.addCleanup(self.provider.close)
        if clock := getattr(self, "clock", None):
            self.provider.now = clock.now
        url = f"http://{self.server.host}:{self.server.port}"
        self.expect(self.root.put("/v1/identity", self.provider.document(url, ROLES)))
        self.ada_token = self.session("ada", "admins")

    def session(self, name, group):
        return self.provider.session(self.server.client(), name, groups=[group])

    @property
    def ada(self):
        return self.server.client(self.ada_token)

    def import_keys(self, workspace, count, **fields):
        common = {"environment": "live", "scopes": ["leads:read"], **fields}
        items = [
            {"digest": f"sha256:{secrets.token_hex(32)}", "name": f"key {i}", **common}
            for i in range(count)
        ]
        path = f"/v1/workspaces/{workspace}/keys:import"
        self.expect(self.root.post(path, {"items": items}), 201)

    def try_open(self, workspace, client=None, **fields):
        body = {"name": "First quarter", "workspace": workspace, "dueAt": "+1h", **fields}
        return (client or self.root).post("/v1/reviews", body)

    def open(self, workspace, **fields):
        return self.expect(self.try_open(workspace, **fields), 201)["id"]

    def review(self, review):
        return self.expect(self.root.get(f"/v1/reviews/{review}"))

    def pages(self, path):
        items, cursor = [], ""
        while cursor is not None:
            page = self.expect(self.root.get(f"{path}&cursor={cursor}"))
            items, cursor = items + page["items"], page["nextCursor"]
        return items

    def items(self, review, query="limit=1000"):
        return {one["keyId"]: one for one in self.pages(f"/v1/reviews/{review}/items?{query}")}

    def decide(self, review, decisions, client=None, revision=1, **fields):
        items = [
            {"keyId": key, "revision": revision, "decision": decision}
            for key, decision in decisions.items()
        ]
        return (client or self.ada).post(f"/v1/reviews/{review}:decide", {"items": items, **fields})

    def close(self, review, action="sign", client=None):
        return (client or self.ada).post(f"/v1/reviews/{review}:{action}", {})

    def refused(self, answer, status, rule):
        self.assertEqual(self.expect(answer, status)["rule"], rule)

    def report(self, review, *flags, token=None):
        environment = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": token or self.root.token,
        }
        result = run_program("audit", "report", "review", review, *flags, environment=environment)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def verdicts(self, text, encoding="utf-8"):
        path = self.server.directory / "review.json"
        path.write_text(text, encoding)
        key = ("--key", self.root.get("/v1/ledger/key").body.decode().strip())
        flags = (*key, "--encoding", encoding) if encoding == "cp1252" else key
        return run_script(*flags, path), run_program("audit", "verify", *flags, "--file", path)

    def verifies(self, text, words, encoding="utf-8"):
        for result in self.verdicts(text, encoding):
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertIn(words, result.stdout)

    def fails(self, text, pattern):
        for result in self.verdicts(text):
            self.assertEqual((result.returncode, result.stdout), (INTEGRITY, ""), result.stderr)
            self.assertRegex(result.stderr, pattern)

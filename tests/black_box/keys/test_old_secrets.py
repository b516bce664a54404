"""Secrets that a rotation has replaced: when each was last used, and how they are ended."""

import time

from harness.cases import LedgerCase, rfc3339
from harness.program import eventually


class OldSecrets(LedgerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.home = cls("workspace").workspace()

    def rotated(self):
        """A key whose first token is still valid; returns the key and its new token."""
        key = self.key(self.home, scopes=["a:b"])
        return key, self.act(key.id, "rotate", {"grace": "1h"})["token"]

    def use(self, token):
        """One check that is recorded before its answer; returns the event's number."""
        self.assertEqual(self.code(token, durable=True), "valid")
        return self.root.get("/livez").seq

    def last_uses(self, key, query=""):
        document = self.document(key.id, query)
        times = [secret["lastUsedAt"] for secret in document["secrets"]]
        self.assertEqual(max((t for t in times if t), default=None), document["lastUsedAt"])
        return times

    def next_millisecond(self):
        then = rfc3339(time.time())
        eventually(lambda: rfc3339(time.time()) > then, 1, "the next millisecond")

    def test_a_token_that_only_a_limit_denies_is_in_use(self):
        def in_use():
            path = f"/v1/workspaces/{self.home}/keys?oldSecretInUse=true"
            return {item["id"] for item in self.expect(self.root.get(path))["items"]}

        for code, fields, asked in (
            ("rate_limited", {"rateLimit": {"limit": 1, "window": "366d"}}, {}),
            ("quota_exceeded", {"quota": {"limit": 1}}, {}),
            ("insufficient_scope", {}, {"scopes": ["c:d"]}),
        ):
            key = self.key(self.home, scopes=["a:b"], **fields)
            self.use(self.act(key.id, "rotate", {"grace": "1h"})["token"])
            self.next_millisecond()
            self.assertEqual(self.code(key.token, **asked), code)
            self.used(key.id, {"valid": 1, code: 1})
            is_use = code != "insufficient_scope"
            for query in ("", f"?asOf={self.root.get('/livez').seq}"):
                self.assertEqual(bool(self.last_uses(key, query)[0]), is_use, code)
            self.assertEqual(key.id in in_use(), is_use, code)

    def test_each_secret_tells_when_it_was_last_used(self):
        key, token = self.rotated()
        self.assertEqual(self.last_uses(key), [None, None])
        seen = []
        for used in (key.token, token, key.token):
            self.next_millisecond()
            seen.append((self.use(used), self.last_uses(key)))
        (_, first), (_, second), (_, third) = seen
        self.assertIsNone(first[1])
        self.assertEqual(second[0], first[0])
        self.assertGreater(second[1], first[0])
        self.assertEqual(third[1], second[1])
        self.assertGreater(third[0], third[1])
        self.restart()
        self.assertEqual(self.last_uses(key), third)
        for seq, times in seen:
            self.assertEqual(self.last_uses(key, f"?asOf={seq}"), times)
        listed = self.expect(self.root.get(f"/v1/workspaces/{self.home}/keys?q={key.id}"))
        self.assertEqual(listed["items"], [self.document(key.id)])

    def test_uses_before_a_rotation_are_those_of_the_first_secret(self):
        key = self.key(self.home)
        self.use(key.token)
        used = self.last_uses(key)
        self.act(key.id, "rotate")
        self.assertEqual(self.last_uses(key), [*used, None])

    def test_denials_are_no_uses(self):
        key, token = self.rotated()
        self.assertEqual(self.code(token, scopes=["c:d"], durable=True), "insufficient_scope")
        self.assertEqual(self.last_uses(key), [None, None])

    def test_a_key_can_be_sent_back_after_a_use_of_its_old_secret(self):
        key, _ = self.rotated()
        read = self.document(key.id)
        self.use(key.token)
        changed = self.expect(self.root.patch(f"/v1/keys/{key.id}", read | {"name": "other"}))
        self.assertEqual(changed["name"], "other")

    def test_old_tokens_end_at_once_and_the_current_one_goes_on(self):
        key, token = self.rotated()
        self.use(token)
        before = self.document(key.id)
        answer = self.root.post(f"/v1/keys/{key.id}:retire", {"reason": "nobody needs it"})
        after = self.expect(answer)
        self.assertEqual([self.code(key.token), self.code(token)], ["revoked", "valid"])
        self.assertEqual(answer.header("ETag"), f'"{before["revision"] + 1}"')
        old, current = after["secrets"]
        self.assertLessEqual(old["validUntil"], rfc3339(time.time()))
        # The same token as before, though the event gives it a new version.
        self.assertEqual(current | {"version": 2}, before["secrets"][1])
        self.assertEqual(after["rotatedAt"], before["rotatedAt"])
        event = self.history(key.id)[-1]
        self.assertEqual((event["type"], event["reason"]), ("KeyRotated", "nobody needs it"))

    def test_without_old_tokens_nothing_happens(self):
        key = self.key(self.home)
        self.assertEqual(self.act(key.id, "retire"), key.document)
        self.act(key.id, "rotate", {"grace": "0s"})
        self.act(key.id, "retire")
        self.assertEqual(self.life(key.id), ["KeyCreated", "KeyRotated"])

    def test_retiring_is_refused_as_other_changes_are(self):
        key, _ = self.rotated()
        path = f"/v1/keys/{key.id}:retire"
        stale = self.root.post(path, {}, headers={"If-Match": '"1"'})
        self.problem(stale, 412, "precondition_failed")
        self.blames(self.root.post(path, {"grace": "1h"}), "/grace")
        reader = self.server.client(self.admin(["keys:read"]).token)
        self.problem(reader.post(path, {}), 403)
        self.problem(self.root.post("/v1/keys/key_00000000000000000000000000:retire", {}), 404)
        self.act(key.id, "revoke")
        self.problem(self.root.post(path, {}), 409)

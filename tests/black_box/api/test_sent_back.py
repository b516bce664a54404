"""What was read can be sent back, and times are understood as people write them."""

import datetime
import time

from harness.cases import LedgerCase, rfc3339, seconds_of
from harness.program import eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver

DAY = 24 * 3600


class SentBack(LedgerCase):
    arguments = ALLOW_LOOPBACK

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.home = cls("workspace").workspace(emptyScopes="all")

    def full_key(self):
        return self.key(self.home, scopes=["a:b"], owner="ada", metadata={"plan": "gold"},
                        quota={"limit": 100, "window": "30d"}, allowedIps=["127.0.0.0/8"],
                        rateLimit={"limit": 50, "window": "1m"}, expiresAt="30d",
                        resource={"kind": "agent", "id": "1"})  # fmt: skip

    def test_a_key_as_it_was_read_changes_nothing(self):
        for key in (self.full_key(), self.key(self.home)):
            read = self.document(key.id)
            self.assertEqual(self.expect(self.root.patch(f"/v1/keys/{key.id}", read)), read)
            self.assertEqual(self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", read)), read)
            self.assertEqual(self.life(key.id), ["KeyCreated"])

    def test_a_key_that_was_used_meanwhile_can_be_sent_back_changed(self):
        key = self.full_key()
        read = self.document(key.id)
        verdict = {"ip": "127.0.0.1", "resource": {"kind": "agent", "id": "1"}}
        self.assertEqual(self.code(key.token, **verdict), "valid")
        eventually(lambda: self.document(key.id)["lastUsedAt"], what="its use")
        changed = self.expect(self.root.patch(f"/v1/keys/{key.id}", read | {"name": "other"}))
        self.assertEqual((changed["name"], changed["quota"]["remaining"]), ("other", 99))

    def test_a_key_that_has_changed_meanwhile_is_not_overwritten(self):
        key = self.key(self.home)
        read = self.document(key.id)
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"owner": "eve"}))
        sent = read | {"name": "other"}
        self.problem(self.root.patch(f"/v1/keys/{key.id}", sent), 412, "precondition_failed")
        self.problem(self.root.put(f"/v1/keys/{key.id}/scopes", sent), 412, "precondition_failed")

    def test_a_repeat_of_what_was_sent_back_is_answered_again(self):
        key = self.key(self.home)
        named = {"Idempotency-Key": "sent-back"}
        sent = self.document(key.id) | {"name": "other"}
        first = self.expect(self.root.patch(f"/v1/keys/{key.id}", sent, headers=named))
        again = self.root.patch(f"/v1/keys/{key.id}", sent, headers=named)
        self.assertEqual(self.expect(again), first)
        self.assertEqual(again.header("Idempotent-Replayed"), "true")

    def test_what_can_not_change_is_refused_by_name_and_says_what_to_do(self):
        key = self.key(self.home, scopes=["a:b"])
        for member, value, words in (
            ("environment", "test", "Create a new key"),
            ("scopes", ["a:c"], "PUT /v1/keys/{id}/scopes"),
            ("status", "revoked", ":revoke"),
        ):
            with self.subTest(member):
                answer = self.root.patch(f"/v1/keys/{key.id}", {member: value})
                self.blames(answer, "/" + member)
                self.assertIn(words, answer.json["errors"][0]["detail"])

    def test_a_workspace_as_it_was_read_changes_nothing(self):
        path = f"/v1/workspaces/{self.workspace()}"
        read = self.expect(self.root.get(path))
        self.assertEqual(self.expect(self.root.patch(path, read)), read)
        renamed = self.expect(self.root.patch(path, read | {"name": "other"}))
        self.assertEqual((renamed["name"], renamed["revision"]), ("other", 2))
        self.problem(self.root.patch(path, read | {"name": "late"}), 412, "precondition_failed")
        self.blames(self.root.patch(path, {"createdAt": "2020-01-01"}), "/createdAt")

    def test_a_webhook_as_it_was_read_keeps_its_whole_url(self):
        with Receiver() as receiver:
            made = self.expect(self.root.post("/v1/webhooks", {"url": receiver.url}), 201)
            path = f"/v1/webhooks/{made['id']}"
            read = self.expect(self.root.get(path))
            self.assertEqual(self.expect(self.root.patch(path, read))["revision"], read["revision"])
            changed = self.expect(self.root.patch(path, read | {"types": ["api_key.revoked"]}))
            self.assertEqual(changed["types"], ["api_key.revoked"])
            self.problem(self.root.patch(path, read), 412, "precondition_failed")
            self.expect(self.root.post(f"{path}:test"))
            self.root.request("DELETE", path)
            self.assertEqual(receiver.messages()[-1].path, "/hook")


class Moments(LedgerCase):
    def test_bodies_take_dates_and_distances(self):
        home = self.workspace()
        begun = time.time()
        for text in ("30d", "+30d"):
            expires = seconds_of(self.key(home, expiresAt=text).document["expiresAt"])
            self.assertTrue(begun - 1 <= expires - 30 * DAY <= time.time() + 1, expires)
        key = self.key(home, notBefore="2030-01-01", expiresAt="2031-01-01").document
        self.assertEqual(key["notBefore"], "2030-01-01T00:00:00.000Z")
        self.assertEqual(key["expiresAt"], "2031-01-01T00:00:00.000Z")

    def test_a_date_is_a_whole_day_in_a_range_and_its_beginning_elsewhere(self):
        home = self.workspace()
        key = self.key(home)
        day = key.document["createdAt"][:10]
        found = self.root.get(f"/v1/events?workspace={home}&since={day}&until={day}")
        self.assertEqual(len(self.expect(found)["items"]), 2)
        today = datetime.date.fromisoformat(day)
        yesterday = today - datetime.timedelta(days=1)
        found = self.root.get(f"/v1/events?workspace={home}&since={yesterday}&until={yesterday}")
        self.assertEqual(self.expect(found)["items"], [])
        self.problem(self.root.get(f"/v1/keys/{key.id}?asOf={day}"), 404, "not_found")
        tomorrow = today + datetime.timedelta(days=1)
        self.assertEqual(self.document(key.id, f"?asOf={tomorrow}")["id"], key.id)

    def test_an_offset_need_not_be_escaped(self):
        then = rfc3339(time.time() + 2 * 3600).replace("Z", "+02:00")
        self.expect(self.root.get(f"/v1/events?until={then}"))

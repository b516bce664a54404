"""A workspace's maxKeyLifetime bounds the expiry of its keys."""

import re

from harness.cases import rfc3339, seconds_of
from harness.moved_clock import DAY
from harness.terminal import TerminalCase
from limits.limit_cases import LimitCase, once

TIME = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z")


def lifetime(document):
    """Seconds from the creation of a key's newest secret to its expiry."""
    newest = max(secret["createdAt"] for secret in document["secrets"])
    return round(seconds_of(document["expiresAt"]) - seconds_of(newest), 3)


class MaxKeyLifetime(LimitCase, TerminalCase):
    def setUp(self):
        self.home = self.workspace(maxKeyLifetime="90d")
        self.path = f"/v1/workspaces/{self.home}"

    def rotated(self, key):
        self.clock.move_past(seconds_of(key.document["createdAt"]))
        return self.act(key.id, "rotate")["key"]

    def test_the_setting_is_shown_changed_and_removed(self):
        read = self.expect(self.root.get(self.path))
        self.assertEqual(read["maxKeyLifetime"], "90d")
        self.assertEqual(self.expect(self.root.patch(self.path, read)), read)
        for value in ("1s", "3650d"):
            changed = self.expect(self.root.patch(self.path, {"maxKeyLifetime": value}))
            self.assertEqual(changed["maxKeyLifetime"], value)
        self.assertEqual(
            self.expect(self.root.patch(self.path, {"name": "b"}))["maxKeyLifetime"], value
        )
        removed = self.expect(self.root.patch(self.path, {"maxKeyLifetime": None}))
        self.assertNotIn("maxKeyLifetime", removed)
        self.assertIsNone(self.key(self.home).document["expiresAt"])

    def test_bad_values_and_the_system_workspace_are_refused(self):
        for value in ("0s", "999ms", "3651d", "-1d", "month", "", 90, True):
            with self.subTest(value):
                self.blames(
                    self.root.patch(self.path, {"maxKeyLifetime": value}), "/maxKeyLifetime"
                )
        refused = self.root.patch("/v1/workspaces/system", {"maxKeyLifetime": "90d"})
        self.assertIn(refused.status, (400, 409))

    def test_a_missing_expiry_becomes_the_latest(self):
        for fields in ({}, {"expiresAt": None}):
            self.assertEqual(lifetime(self.key(self.home, **fields).document), 90 * DAY)
            self.assertEqual(lifetime(self.imported(**fields)), 90 * DAY)
        key = self.key(self.home, expiresAt="1d")
        self.assertAlmostEqual(lifetime(key.document), DAY, delta=30)
        self.assertEqual(lifetime(self.patch(key, expiresAt=None)), 90 * DAY)
        self.assertIsNone(self.account().document["expiresAt"])

    def test_the_lifetime_itself_is_an_acceptable_expiry(self):
        # Repeated, because it matters where within a millisecond a request arrives.
        for _ in range(200):
            key = self.key(self.home, expiresAt="90d")
            self.assertAlmostEqual(lifetime(key.document), 90 * DAY, delta=30)

    def test_a_later_expiry_is_refused_with_the_latest_time(self):
        self.blames(self.try_key(expiresAt="91d"), "/expiresAt")
        self.blames(self.try_import(expiresAt="91d"), "/items/0/expiresAt")
        key = self.key(self.home, expiresAt="1d")
        refused = self.try_patch(key, expiresAt="91d")
        self.blames(refused, "/expiresAt")
        latest = TIME.search(refused.json["errors"][0]["detail"])[0]
        self.assertEqual(lifetime(self.patch(key, expiresAt=latest)), 90 * DAY)
        self.blames(self.try_patch(key, expiresAt=rfc3339(seconds_of(latest) + 1)), "/expiresAt")

    def test_a_key_that_would_begin_after_the_latest_expiry_is_refused(self):
        self.problem(self.try_key(notBefore="91d"), 400)

    def test_rotation_moves_only_an_expiry_that_was_the_latest(self):
        longest, shorter = self.key(self.home), self.key(self.home, expiresAt="30d")
        rotated = self.rotated(longest)
        self.assertGreater(rotated["expiresAt"], longest.document["expiresAt"])
        self.assertEqual((lifetime(rotated), rotated), (90 * DAY, self.document(longest.id)))
        self.assertCountEqual(self.life(longest.id), ["KeyCreated", "KeyRotated", "KeyChanged"])
        self.assertEqual(self.rotated(shorter)["expiresAt"], shorter.document["expiresAt"])
        self.assertEqual(self.life(shorter.id), ["KeyCreated", "KeyRotated"])
        self.assertEqual(lifetime(self.patch(shorter, expiresAt=None)), 90 * DAY)

    def test_an_expiry_from_an_earlier_maximum_is_renewed_to_todays(self):
        key, chosen = self.key(self.home), self.key(self.home, expiresAt="30d")
        for days in (30, 180, 60):
            self.expect(self.root.patch(self.path, {"maxKeyLifetime": f"{days}d"}))
            copy, dated = (
                self.one("keys", "create", "--like", one.id, environment=self.clock.environment)
                for one in (key, chosen)
            )
            self.assertEqual(lifetime(copy["key"]), days * DAY)
            self.assertEqual(lifetime(self.rotated(key)), days * DAY)
            for document in (dated["key"], self.rotated(chosen)):
                self.assertEqual(document["expiresAt"], chosen.document["expiresAt"])
        self.expect(self.root.patch(self.path, {"maxKeyLifetime": None}))
        self.assertIsNone(self.rotated(key)["expiresAt"])

    def test_a_rotation_says_that_a_chosen_expiry_outlives_the_maximum(self):
        key = self.key(self.home, expiresAt="60d")
        self.assertEqual(self.cli("keys", "rotate", key.id, "--quiet").stderr, "")
        self.expect(self.root.patch(self.path, {"maxKeyLifetime": "30d"}))
        self.assertIn("outlives", self.cli("keys", "rotate", key.id, "--quiet").stderr)
        self.assertEqual(self.document(key.id)["expiresAt"], key.document["expiresAt"])

    def test_a_rotation_gives_the_real_end_of_a_grace_period_and_says_why(self):
        for fields in ({}, {"expiresAt": "2d"}):
            key = self.key(self.home, **fields)
            said = self.cli("keys", "rotate", key.id, "--grace", "1d", "--quiet").stderr
            self.assertEqual(said, "")
            expiry = self.document(key.id)["expiresAt"]
            said = self.cli("keys", "rotate", key.id, "--grace", "100d", "--quiet").stderr
            self.assertRegex(said, f"ends at {expiry}.*expiry")
            self.assertEqual(self.document(key.id)["secrets"][1]["validUntil"], expiry)

    def test_a_repeated_rotation_gets_the_first_answer(self):
        key = self.key(self.home)
        self.clock.move_past(seconds_of(key.document["createdAt"]))
        path = f"/v1/keys/{key.id}:rotate"
        first, again = (self.expect(self.root.post(path, {}, headers=once("a"))) for _ in "12")
        self.assertEqual(again, first | {"token": None})

    def test_older_keys_are_left_alone(self):
        self.home = self.workspace()
        keys = self.key(self.home), self.key(self.home, expiresAt="400d")
        self.expect(self.root.patch(f"/v1/workspaces/{self.home}", {"maxKeyLifetime": "90d"}))
        for key in keys:
            expires = key.document["expiresAt"]
            self.assertEqual(self.patch(key, **key.document), key.document)
            self.assertEqual(self.patch(key, name="renamed")["expiresAt"], expires)
            self.assertEqual(self.rotated(key)["expiresAt"], expires)
            self.blames(self.try_patch(key, expiresAt="300d"), "/expiresAt")

    def test_a_null_expiry_does_not_end_a_key_that_is_older_than_the_lifetime(self):
        key = self.key(self.home)
        self.expect(self.root.patch(self.path, {"maxKeyLifetime": "1s"}))
        self.clock.move_past(seconds_of(key.document["createdAt"]) + 1)
        self.blames(self.try_patch(key, expiresAt=None), "/expiresAt")
        self.assertEqual(self.code(key.token), "valid")

    def test_a_grace_period_does_not_extend_the_life_of_the_old_token(self):
        self.expect(self.root.patch(self.path, {"maxKeyLifetime": "1h"}))
        key = self.key(self.home)
        self.clock.move_past(seconds_of(key.document["createdAt"]))
        secrets = self.act(key.id, "rotate", {"grace": "1d"})["key"]["secrets"]
        ends = {secret["version"]: secret["validUntil"] for secret in secrets}
        self.assertEqual(ends[1], key.document["expiresAt"])

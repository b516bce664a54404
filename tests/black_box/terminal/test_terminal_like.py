"""New keys with the settings of others: what customers need whose keys were revoked by mistake."""

import json

from harness.terminal import CONFLICT, NOT_FOUND, USAGE, TerminalCase

NO_KEY = "key_00000000000000000000000000"
SETTINGS = (
    "name",
    "environment",
    "scopes",
    "owner",
    "resource",
    "metadata",
    "notBefore",
    "expiresAt",
    "rateLimit",
    "allowedIps",
)


def settings_of(document):
    found = {name: document[name] for name in SETTINGS}
    quota = document["quota"]
    return found | {"quota": quota and {"limit": quota["limit"], "window": quota["window"]}}


class KeysLikeOthers(TerminalCase):
    def full_key(self, slug, **fields):
        return self.key(
            slug,
            **{
                "scopes": ["a:b"],
                "owner": "ada",
                "metadata": {"plan": 1.5},
                "resource": {"kind": "agent", "id": "a1"},
                "notBefore": "2026-01-01T00:00:00Z",
                "expiresAt": "2090-01-01T00:00:00Z",
                "rateLimit": {"limit": 300, "window": "1m"},
                "quota": {"limit": 10, "window": "1d"},
                "allowedIps": ["10.0.0.0/8"],
                **fields,
            },
        )

    def test_a_key_is_like_another_but_for_what_is_said(self):
        slug = self.workspace()
        old = self.full_key(slug)
        self.act(old.id, "revoke")
        made = self.one("keys", "create", "--like", old.id)
        self.assertNotEqual(made["key"]["id"], old.id)
        self.assertEqual(made["key"]["workspace"], slug)
        self.assertEqual(made["key"]["status"], "active")
        self.assertEqual(settings_of(made["key"]), settings_of(old.document))
        other = self.one(
            "keys",
            "create",
            "--like",
            old.id,
            "--owner",
            "eve",
            "--expires-at",
            "never",
            "--scopes",
            "c:d",
        )["key"]
        self.assertEqual(
            settings_of(other),
            settings_of(old.document) | {"owner": "eve", "expiresAt": None, "scopes": ["c:d"]},
        )
        token = self.cli("keys", "create", "--like", old.id, "--quiet").stdout
        self.assertEqual(
            self.code(token.strip(), ip="10.0.0.1", resource={"kind": "agent", "id": "a1"}), "valid"
        )

    def test_a_key_is_like_another_one_was(self):
        slug = self.workspace()
        old = self.full_key(slug)
        self.expect(self.root.put(f"/v1/keys/{old.id}/scopes", {"scopes": ["x:y"]}))
        made = self.one("keys", "create", "--like", old.id, "--as-of", old.document["seq"])
        self.assertEqual(made["key"]["scopes"], ["a:b"])

    def test_many_are_made_a_line_each_and_a_wrong_id_keeps_no_other_from_its_own(self):
        slug = self.workspace()
        old = [self.full_key(slug, name=f"n{i}") for i in range(3)]
        ids = self.server.directory / "like-ids"
        ids.write_text(f"{old[0].id}\n{NO_KEY}\n\n{old[1].id}\n")
        result = self.cli(
            "keys", "create", "--like-ids-file", ids, "--idempotency-key", "again", status=NOT_FOUND
        )
        self.assertIn(f"line 2: {NO_KEY} got no new key", result.stderr)
        made = [json.loads(line) for line in result.stdout.splitlines()]
        self.assertEqual(
            [(m["like"], m["key"]["name"]) for m in made], [(old[0].id, "n0"), (old[1].id, "n1")]
        )
        self.assertEqual(len({m["token"] for m in made}), 2)
        again = self.cli(
            "keys", "create", "--like-ids-file", ids, "--idempotency-key", "again", status=CONFLICT
        )
        self.assertIn("already got its new key", again.stderr)
        result = self.cli("keys", "create", "--like-ids-file", "-", "--quiet", text_in=old[2].id)
        self.assertTrue(result.stdout.startswith("hr_live_"))
        self.assertEqual(len(result.stdout.splitlines()), 1)

    def test_a_customer_gets_new_keys_for_those_that_were_revoked(self):
        slug = self.workspace()
        lost = [self.full_key(slug, owner="globex", name=f"n{i}") for i in range(2)]
        kept = self.full_key(slug, owner="globex")
        ended_before = self.full_key(slug, owner="globex")
        self.act(ended_before.id, "revoke")
        before = self.full_key(slug, owner="another").document["seq"]
        for key in lost:
            self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": []}))
            self.act(key.id, "revoke")
        arguments = ("keys", "create", "--workspace", slug, "--like-owner", "globex")
        result = self.cli(*arguments, "--as-of", before, "--reason", "revoked by mistake")
        made = [json.loads(line) for line in result.stdout.splitlines()]
        self.assertEqual({m["like"] for m in made}, {key.id for key in lost})
        self.assertEqual([m["key"]["scopes"] for m in made], [["a:b"], ["a:b"]])
        self.assertIn("1 key was not revoked since, and skipped", result.stderr)
        self.assertEqual(self.document(kept.id)["status"], "active")
        self.cli(*arguments, status=USAGE)
        self.cli(*arguments[:-1], "nobody", "--as-of", before, status=NOT_FOUND)

    def test_a_repeat_creates_only_the_keys_that_are_still_missing(self):
        for flags in ((), ("--owner", "eve", "--name", "new", "--expires-at", "30d")):
            with self.subTest(flags):
                self.check_repeats(flags)

    def check_repeats(self, flags):
        slug = self.workspace()
        *twins, kept = (self.full_key(slug, name="twin") for _ in range(4))
        command = ("keys", "create", "--workspace", slug, "--like-owner", "ada", *flags)

        def run():
            result = self.cli(*command, "--as-of", kept.document["seq"])
            return [json.loads(line)["key"]["id"] for line in result.stdout.splitlines()]

        for key in twins:
            self.act(key.id, "revoke")
        self.full_key(slug, name="twin", scopes=["c:d"])
        self.cli("keys", "create", "--like", twins[0].id, *flags)
        first, second = run()
        self.assertEqual(run(), [])
        self.expect(self.root.patch(f"/v1/keys/{first}", {"name": "renamed", "quota": None}))
        self.act(second, "suspend")
        self.assertEqual(run(), [])
        self.act(second, "revoke")
        self.assertEqual(len(run()), 1)
        self.assertEqual(run(), [])

    def test_a_repeat_with_other_flags_creates_what_they_ask_for(self):
        slug = self.workspace()
        for flag, *values in (
            ("--scopes", "*", "b:read,a:read"),
            ("--expires-at", "30d", "7d", "2080-01-01", "never"),
            ("--rate-limit", "5/60s", "5/1h", "unlimited"),
            ("--quota", "5/24h", "5/month", "5/never"),
            ("--allowed-ips", "10.0.0.2,10.0.0.1/32", "2001:DB8::1"),
            ("--metadata", '{"b": 1, "a": 2}', '{"b": 1}'),
        ):
            old = self.full_key(slug, owner=flag[2:])
            self.act(old.id, "revoke")
            command = ("keys", "create", "--workspace", slug, "--like-owner", flag[2:])
            command += ("--as-of", old.document["seq"], flag)
            for value in values:
                with self.subTest(flag=flag, value=value):
                    made = self.cli(*command, value)
                    self.assertEqual(json.loads(made.stdout)["like"], old.id)
                    self.assertEqual("doesn't match" in made.stderr, value != values[0])
                    self.assertEqual(self.cli(*command, value).stdout, "")

    def test_a_repeat_suspends_what_an_interrupted_run_left_active(self):
        slug = self.workspace()
        old = self.full_key(slug)
        self.act(old.id, "suspend")
        before = self.key(slug).document["seq"]
        self.act(old.id, "revoke")
        self.cli("keys", "get", old.id)  # so that the new key is from a later millisecond
        left = self.full_key(slug, name=old.document["name"])
        command = ("keys", "create", "--workspace", slug, "--like-owner", "ada", "--as-of", before)
        self.cli(*command, "--curl")
        self.assertEqual(self.document(left.id)["status"], "active")
        self.assertEqual(self.cli(*command).stdout, "")
        self.assertEqual(self.document(left.id)["status"], "suspended")
        self.act(left.id, "resume")
        self.cli(*command)
        self.assertEqual(self.document(left.id)["status"], "active")

    def test_keys_that_were_not_usable_yet_are_made_again_too(self):
        slug = self.workspace()
        pending = self.full_key(slug, owner="globex", notBefore="2089-01-01T00:00:00Z")
        suspended = self.full_key(slug, owner="globex")
        self.act(suspended.id, "suspend")
        expiring = self.full_key(
            slug, owner="globex", notBefore=None, expiresAt="2026-01-01T00:00:00Z"
        )
        before = self.full_key(slug, owner="another").document["seq"]
        for key in pending, suspended, expiring:
            self.act(key.id, "revoke")
        command = ("keys", "create", "--workspace", slug, "--like-owner", "globex")
        result = self.cli(*command, "--as-of", before, "--idempotency-key", "mistake")
        made = {m["like"]: m for m in map(json.loads, result.stdout.splitlines())}
        self.assertEqual(
            {old: m["key"]["status"] for old, m in made.items()},
            {pending.id: "pending", suspended.id: "suspended"},
        )
        self.assertIn("1 key had already expired", result.stderr)
        for m in made.values():
            self.assertEqual(self.document(m["key"]["id"])["status"], m["key"]["status"])
        token = made[suspended.id]["token"]
        self.assertEqual(
            self.code(token, ip="10.0.0.1", resource={"kind": "agent", "id": "a1"}), "suspended"
        )

    def test_what_makes_no_sense_is_refused(self):
        slug = self.workspace()
        ended = self.full_key(slug, notBefore=None, expiresAt="2026-01-01T00:00:00Z")
        result = self.cli("keys", "create", "--like", ended.id, status=CONFLICT)
        self.assertIn("use --expires-at", result.stderr)
        self.one("keys", "create", "--like", ended.id, "--expires-at", "30d")
        self.cli("keys", "create", "--like", NO_KEY, status=NOT_FOUND)
        for wrong in (
            [],
            ["--like", ended.id, "--like-owner", "ada"],
            ["--workspace", slug, "--as-of", "1"],
            ["--like", ended.id, "--file", "-"],
        ):
            self.cli("keys", "create", *wrong, status=USAGE)

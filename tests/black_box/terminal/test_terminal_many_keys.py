"""`keys suspend`, `resume` and `update` with many keys."""

from harness.terminal import NOT_FOUND, USAGE, TerminalCase


class ManyKeys(TerminalCase):
    def setUp(self):
        self.slug = self.workspace()
        self.home = "--workspace", self.slug

    def ids(self, *flags):
        return [key["id"] for key in self.many("keys", "list", *self.home, *flags)]

    def test_only_the_named_keys_change(self):
        a, b, c = (self.key(self.slug).id for _ in range(3))
        self.assertEqual(self.one("keys", "suspend", a, b, a, *self.home)["changed"], 2)
        resumed = self.one("keys", "resume", b, c, *self.home)
        self.assertEqual(resumed, {"changed": 1, "unchanged": [c]})
        self.assertEqual(self.ids("--status", "suspended"), [a])
        self.cli("keys", "update", a, b, *self.home, "--expires-at", "30d")
        self.cli("keys", "update", a, *self.home, "--expires-at", "never")
        self.assertEqual(self.ids("--never-expires"), [a, c])
        self.assertEqual(self.ids("--ids", f"{b},{c}"), [b, c])

    def test_a_mistake_changes_nothing(self):
        a, b = self.key(self.slug), self.key(self.slug)
        both = a.id, b.id, *self.home
        for wrong in (
            ("suspend", *self.home),
            ("suspend", a.id, b.id),
            ("suspend", *both, "--if-match", "1"),
            ("update", *both),
            ("update", *both, "--expires-at", "30d", "--name", "new"),
            ("list", *self.home, "--ids", ""),
        ):
            self.cli("keys", *wrong, status=USAGE)
        lines = f"{a.id}\n{b.token}\n"
        said = self.cli("keys", "suspend", *self.home, "--ids-file=-", text_in=lines, status=USAGE)
        self.assertEqual(said.stderr, "keyledger keys suspend: -:2: is not a key ID\n")
        self.assertIn("keys:update", self.cli("keys", "suspend", *both, "--curl").stdout)
        self.assertEqual(self.ids("--status=active", "--never-expires"), [a.id, b.id])

    def test_a_long_list_is_sent_in_batches(self):
        key = {"name": "old", "environment": "live", "scopes": []}
        items = [key | {"digest": f"sha256:{number:064x}"} for number in range(1, 1003)]
        self.expect(
            self.root.post(f"/v1/workspaces/{self.slug}/keys:import", {"items": items}), 201
        )
        ids = self.ids()
        lines, flags = "\r\n".join(ids), (*self.home, "--ids-file", "-")
        done = self.one("keys", "suspend", *flags, "--idempotency-key", "once", text_in=lines)
        self.assertEqual(done["changed"], 1002)
        lines += "\n" + self.key(self.workspace()).id
        failed = self.cli("keys", "resume", *flags, text_in=lines, status=NOT_FOUND)
        self.assertIn("the first 1000 keys are done", failed.stderr)
        self.assertEqual(self.ids("--status", "suspended"), ids[1000:])

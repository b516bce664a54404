"""`keyledger apply` works with released servers, and refuses early what they lack."""

from apply.apply_case import UNCHANGED, ApplyCase
from harness.program import Server
from harness.terminal import CONFLICT, NOT_FOUND

from upgrade.released import BEFORE_FORMAT_4, RELEASES, TODAY, RunsProgram


class ChosenServer(RunsProgram, Server):
    pass


class ReleasedServers(ApplyCase):
    def use(self, program, arguments=()):
        self.server = ChosenServer(arguments)
        self.addCleanup(self.server.close)
        self.server.program = program
        self.server.init()
        self.server.start()
        self.root = self.server.client(self.server.root_token)

    def test_workspaces_and_exports_apply(self):
        self.everything["plans"] = [{"workspace": self.slug, "slug": "pro"}]
        for release in RELEASES:
            self.use(release)
            lacking = ("webhooks", "edgeGroups", "plans") if release in BEFORE_FORMAT_4 else ()
            for section in lacking:
                content = {"workspaces": [self.shop], section: self.everything[section]}
                self.assertIn("older version", self.apply(content, status=NOT_FOUND))
                self.expect(self.root.get(self.path), 404)
            for name in ("First", "Second"):
                self.apply({"workspaces": [self.shop | {"name": name}]})
                self.assertEqual(self.root.get(self.path).json["name"], name)
            self.assertEqual(self.apply(self.cli("apply", "--export").stdout), UNCHANGED)

    def test_a_webhooks_name_needs_format_4(self):
        self.use(TODAY.held_to(3), self.arguments)
        self.apply({"workspaces": [self.shop], "webhooks": [self.hook]}, status=CONFLICT)
        self.assertEqual(
            self.root.post("/v1/webhooks", self.hook).json["rule"], "upgrade_unfinished"
        )
        self.assertEqual(list(self.secrets.iterdir()), [])
        self.expect(self.root.post("/v1/webhooks", self.hook | {"name": None}), 201)

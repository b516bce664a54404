"""`keyledger apply` works with released servers, and refuses early what they lack."""

from apply.apply_case import UNCHANGED, ApplyCase
from harness.program import Server
from harness.terminal import NOT_FOUND

from upgrade.released import BEFORE_FORMAT_4, RELEASES, RunsProgram


class ChosenServer(RunsProgram, Server):
    pass


class ReleasedServers(ApplyCase):
    def use(self, program):
        self.server = ChosenServer()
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

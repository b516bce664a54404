"""Sign-on waits for the last released node, and released commands work with people's sessions."""

from harness.identity_provider import SERVE_FLAGS, FakeProvider
from harness.program import eventually, run_program
from identity.people_case import PeopleCase

from upgrade.released import RELEASES, TODAY, programs_below
from upgrade.test_rolling_upgrade import SECONDS, Rolling


class MixedCluster(Rolling):
    def upgrade(self, node):
        node.arguments += SERVE_FLAGS
        self.restart(node, TODAY)

    def test_sign_on_begins_when_the_last_node_is_upgraded(self):
        provider = FakeProvider()
        self.addCleanup(provider.close)
        document = provider.document("http://127.0.0.1:8470")
        self.begin(programs_below(4)[-1])
        first, second, last = self.cluster.nodes
        self.upgrade(first)
        changes = (
            ("PUT", "/v1/identity", document),
            ("POST", "/v1/people", {"email": "bob@example.com", "role": "auditor"}),
        )

        def rules():
            return {self.asker.ask(*one, (409,), node=first).json["rule"] for one in changes}

        for leader in (last, first):
            self.assertEqual(self.led_by(leader, rules), {"upgrade_unfinished"})
            self.assertFalse(self.guest.ask("GET", "/v1/sso", node=first).json["enabled"])
        self.upgrade(second)
        self.upgrade(last)
        eventually(lambda: self.asker.ask(*changes[0], (200, 409)).status == 200, SECONDS)
        eventually(lambda: provider.sign_in(last.client()).status == 201, SECONDS)


class ReleasedCommands(PeopleCase):
    def test_they_take_a_session_and_report_on_what_admin_keys_did(self):
        """The report would fail if these actors had a member `identity`, even a null one."""
        session, person = self.sign_in()
        key = self.key(self.workspace())
        for release in RELEASES:
            for command, shown in (
                (("keys", "list", "--workspace", "system"), person),
                (("events",), person),
                (("audit", "report", "key", key.id), key.id),
            ):
                environment = self.environment(session.token)
                result = run_program(*command, binary=release.binary, environment=environment)
                self.assertEqual(result.returncode, 0, result)
                self.assertIn(shown, result.stdout)

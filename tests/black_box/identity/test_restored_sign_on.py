"""After a restore, nobody signs in with more than the newer copy would give them."""

from harness.program import Server

from identity.people_case import ROLES, PeopleCase

ADMINS, SUPPORT = ROLES
CONTRACTORS = {"claims": {"groups": "contractors"}, "role": "auditor"}


class RestoredSignOn(PeopleCase):
    def back_up(self) -> None:
        self.restored = Server(self.arguments)
        self.addCleanup(self.restored.close)
        self.cli("backup", "--to", self.restored.directory / "backup")

    def restore(self) -> None:
        data, log_key = self.restored.data, self.server.data / "log.key"
        backup = self.restored.directory / "backup"
        self.cli("restore", "--from", backup, "--data", data, "--log-key", log_key)
        self.cli("audit", "verify", "--data", data, "--derived")
        self.anonymous = self.restored.start().client()
        self.root = self.restored.client(self.server.root_token)

    def role_of(self, *groups: str) -> str | None:
        answer = self.try_sign_in(sub=self.login + "".join(groups), email=None, groups=groups)
        if answer.status == 403:
            return None
        scopes = self.expect(answer, 201)["scopes"]
        return "all" if "*" in scopes else "write" if "keys:write" in scopes else "read"

    def test_a_removed_rule_stays_removed_and_an_added_one_admits_nobody(self) -> None:
        self.back_up()
        self.configure(roles=[SUPPORT, CONTRACTORS])
        self.restore()
        roles = [self.role_of(group) for group in ("admins", "support", "contractors")]
        self.assertEqual(roles, [None, "write", None])

    def test_a_narrowed_rule_stays_narrow(self) -> None:
        self.back_up()
        self.configure(roles=[ADMINS, SUPPORT | {"role": "auditor"}])
        self.restore()
        self.assertEqual([self.role_of("admins"), self.role_of("support")], ["all", "read"])

    def test_a_weaker_rule_that_was_put_first_still_holds_its_people_back(self) -> None:
        self.back_up()
        self.configure(roles=[CONTRACTORS, *ROLES])
        self.restore()
        self.assertIn(self.role_of("contractors", "admins"), (None, "read"))

    def test_a_new_requirement_holds_and_older_sessions_end(self) -> None:
        session, _ = self.sign_in()
        self.back_up()
        self.configure(require={"team": "a"})
        self.restore()
        self.expect(self.restored.client(session.token).get("/v1/session"), 401)
        self.refused(self.try_sign_in(), 403, "no_role")
        self.expect(self.try_sign_in(team="a"), 201)

    def test_removed_providers_stay_removed(self) -> None:
        self.back_up()
        self.expect(self.root.put("/v1/identity", {}))
        self.restore()
        document = self.expect(self.root.get("/v1/identity"))
        self.assertEqual((document["sso"], document["issuers"]), (None, []))

    def test_people_whom_the_backup_does_not_know_stay_blocked_under_any_address(self) -> None:
        self.expect(self.invite(email="invited@example.com"), 201)
        self.back_up()
        people = {"revoked": self.email, "suspended": None, "invited": "invited@example.com"}
        for sub, email in people.items():
            person = self.sign_in(sub=sub, email=email)[1]
            self.act(person, "suspend" if sub == "suspended" else "revoke")
        self.restore()
        for sub in people:
            self.refused(self.try_sign_in(sub=sub, email="new@example.com"), 403, "person_blocked")
        self.expect(self.invite(), 201)
        self.expect(self.try_sign_in(sub="revoked"), 201)

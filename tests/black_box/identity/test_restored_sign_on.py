"""After a restore, nobody signs in with more than the newer copy would give them."""

from harness.program import Server
from retention.erased_data import files_with
from storage.backups import CONFLICT

from identity.people_case import ROLES, PeopleCase

ADMINS, SUPPORT = ROLES
CONTRACTORS = {"claims": {"groups": "contractors"}, "role": "auditor"}


class RestoredSignOn(PeopleCase):
    def back_up(self) -> None:
        self.restored = Server(self.arguments)
        self.addCleanup(self.restored.close)
        self.cli("backup", "--to", self.restored.directory / "backup")

    def restore(self, *flags: object, status: int = 0) -> str:
        data = self.restored.data
        flags = flags or ("--log-key", self.server.data / "log.key")
        backup = self.restored.directory / "backup"
        done = self.cli("restore", "--from", backup, "--data", data, *flags, status=status)
        self.cli("audit", "verify", "--data", data, "--derived")
        self.anonymous = self.restored.start().client()
        self.root = self.restored.client(self.server.root_token)
        return str(done.stdout)

    def copy_then_erase(self, *erasures: dict) -> tuple[object, ...]:
        """The flags for a copy from before the erasures, and for their list."""
        copy, listed = self.restored.directory / "copy", self.restored.directory / "list"
        self.cli("backup", "--to", copy)
        for body in erasures:
            self.assertIn(self.root.post("/v1/erasures", body).status, (200, 202))
        listed.write_text(self.cli("erasures", "list", "--for-restore").stdout)
        return "--with", copy, "--erasures", listed, "--log-key", self.server.saved_key()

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
        self.assertIn("identity document: sso.roles", self.restore(status=CONFLICT))
        self.assertIn(self.role_of("contractors", "admins"), (None, "read"))

    def test_sign_on_or_an_issuer_that_both_copies_have_is_never_dropped_silently(self) -> None:
        self.back_up()
        issuers = [{"issuer": self.provider.issuer, "jwks": self.provider.jwks()}]
        self.expect(
            self.root.put("/v1/identity", self.identity(clientId="new") | {"issuers": issuers})
        )
        said = self.restore(status=CONFLICT)
        self.assertIn(f"identity document: issuer {self.provider.issuer}, all of sso", said)

    def test_a_new_label_still_ends_sessions_and_break_glass_keys_stay_watched(self) -> None:
        old, added = (self.admin(["keys:read"]).id for _ in range(2))
        self.expect(self.root.put("/v1/identity", self.identity() | {"breakGlass": [old]}))
        session, _ = self.sign_in()
        self.back_up()
        keys = {"breakGlass": [added, self.admin(["keys:read"]).id]}
        self.expect(self.root.put("/v1/identity", self.identity(label="New") | keys))
        self.restore()
        self.expect(self.restored.client(session.token).get("/v1/session"), 401)
        self.assertCountEqual(
            self.expect(self.root.get("/v1/identity"))["breakGlass"], [old, added]
        )
        self.assertEqual(self.role_of("admins"), "all")

    def test_another_url_is_left_to_the_operator(self) -> None:
        self.back_up()
        self.expect(
            self.root.put("/v1/identity", self.identity() | {"url": "http://127.0.0.1:8471"})
        )
        self.assertIn("identity document: url", self.restore(status=CONFLICT))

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

    def test_a_copy_from_before_an_erasure_brings_no_person_or_invitation_back(self) -> None:
        self.back_up()
        invited, mentioned = f"invited{self.email}", f"{self.login}subject"
        people = [self.sign_in()[1], self.sign_in(sub=mentioned, email=None, name="Lee")[1]]
        for person in people:
            self.act(person, "revoke")
        invitation = self.expect(self.invite(email=invited), 201)["id"]
        erasures = {"owner": self.email}, {"owner": invited}, {"mentions": [mentioned]}
        said = self.restore(*self.copy_then_erase(*erasures), status=CONFLICT)
        left = said.split("before callers return:")[1]
        for line in (*(f"{person}: blocked" for person in people), f"{invitation}: invited"):
            self.assertIn(line, left)
        self.assertNotIn(self.login, str(self.expect(self.root.get("/v1/people"))))
        self.restored.stop()
        self.assertFalse(files_with(self.restored.data, [self.login]))

    def test_a_block_in_one_copy_outlasts_an_erasure_that_only_the_list_has(self) -> None:
        person = self.sign_in()[1]
        self.back_up()
        self.act(person, "revoke")
        self.restore(*self.copy_then_erase({"owner": self.email}))
        self.refused(self.try_sign_in(), 403, "person_blocked")

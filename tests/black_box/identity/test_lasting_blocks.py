"""A block outlasts revocation, expiry and erasure, until the blocker's authority lifts it."""

from collections.abc import Callable

from harness.cases import MovedClockCase, numbers
from harness.client import Client
from harness.program import Server, eventually
from retention.erased_data import files_with

from identity.people_case import ADMIN_KEYS, ROLES, PeopleCase

SUPPORT = ["keys:read", "keys:write", "workspaces:read", "events:read"]


class BlockCase(PeopleCase):
    def support(self, *more: str, **fields: str) -> Client:
        return self.server.client(self.admin([*SUPPORT, *more], **fields).token)

    def suspended_invitation(self, **fields: str) -> str:
        return self.act(self.expect(self.invite(**fields), 201)["id"], "suspend")["id"]

    def assert_blocked(self, **claims: object) -> None:
        self.refused(self.try_sign_in(**claims), 403, "person_blocked")

    def erase(self, client: Client | None = None, **body: object) -> dict:
        answer = (client or self.root).post("/v1/erasures", body or {"owner": self.email})
        self.assertIn(answer.status, (200, 202), answer)
        return answer.json

    def assert_only_root_readmits(self, **fields: str) -> None:
        self.assert_blocked()
        weak = self.expect(self.invite(self.support()), 201)["id"]
        self.assert_blocked()
        self.act(weak, "revoke")
        self.expect(self.invite(**fields), 201)
        self.expect(self.try_sign_in(), 201)


class Invitations(MovedClockCase, BlockCase):
    def setUp(self) -> None:
        super().setUp()
        self.provider.now = self.clock.now

    def newcomer(self) -> None:
        self.login = f"user{next(numbers)}x"
        self.email = f"{self.login}@example.com"

    def ways_to_end(self) -> dict[str, Callable[[str], object]]:
        """What support can do to the invitation with this ID."""
        roles = [*ROLES, {"claims": {"groups": "audit"}, "scopes": [*SUPPORT, "reviews:write"]}]
        self.configure(roles=roles)
        weak, _ = self.sign_in(sub="reviewer", email=None, groups=["audit"])
        eraser = self.support("cluster:write")

        def post(path: str, **body: object) -> dict:
            return self.expect(weak.post(path, body))

        def review(key: str) -> None:
            terms = {"name": "all", "workspace": "system", "dueAt": "+1h"}
            opened = self.expect(self.root.post("/v1/reviews", terms), 201)["id"]
            item = {"keyId": key, "revision": self.document(key)["revision"], "decision": "revoke"}
            post(f"/v1/reviews/{opened}:decide", items=[item])

        return {
            "revoke": lambda key: post(f"/v1/keys/{key}:revoke"),
            "by ID": lambda key: post(f"{ADMIN_KEYS}:revoke", ids=[key]),
            "by owner": lambda _: post(f"{ADMIN_KEYS}:revoke", owner=self.email),
            "offboard": lambda key: post(f"/v1/keys/{key}:offboard", customerKeys="keep"),
            "review": review,
            "erase": lambda _: self.erase(eraser),
        }

    def test_however_an_invitation_ends_only_a_strong_inviter_lets_its_person_in(self) -> None:
        for way, end in self.ways_to_end().items():
            with self.subTest(way):
                self.newcomer()
                end(self.expect(self.invite(), 201)["id"])
                self.assert_only_root_readmits()

    def test_however_a_suspended_invitation_ends_it_stays_a_block(self) -> None:
        for way, end in self.ways_to_end().items():
            with self.subTest(way):
                self.newcomer()
                end(self.suspended_invitation(role="support"))
                self.assert_blocked(groups=["support"])
                self.invite(self.support())
                self.assert_blocked(groups=["support"])

    def test_a_suspended_invitation_is_neither_edited_nor_replaced_by_support(self) -> None:
        weak, key = self.support(), self.suspended_invitation()
        for patch in ({"owner": "other"}, {"metadata": None}, {"expiresAt": "+1m"}):
            self.refused(weak.patch(f"/v1/keys/{key}", patch), 409, "is_identity")
        self.act(key, "revoke")
        self.refused(self.invite(weak), 403, "blocked_by_stronger")
        self.expect(self.invite(), 201)
        self.expect(self.try_sign_in(), 201)

    def test_an_invitation_whose_inviter_ends_gives_way_to_no_stronger_role(self) -> None:
        for action, body in (
            ("suspend", {}),
            ("revoke", {}),
            ("offboard", {"customerKeys": "keep"}),
        ):
            with self.subTest(action):
                self.newcomer()
                inviter = self.admin(["*"])
                self.expect(self.invite(self.server.client(inviter.token)), 201)
                self.act(inviter.id, action, body)
                self.assert_only_root_readmits()

    def test_an_ended_invitation_refuses_a_promotion_but_no_role_that_gives_as_much(self) -> None:
        self.act(self.expect(self.invite(role="support"), 201)["id"], "revoke")
        _, person = self.sign_in(groups=["support"])
        for claims in ({}, {"email": None}, {"email": f"other{self.email}"}):
            self.assert_blocked(**claims)
        self.assertEqual(self.sign_in(groups=["support"])[1], person)
        self.erase()
        self.assert_only_root_readmits()

    def test_a_new_invitation_promotes_somebody_whom_an_ended_one_holds_back(self) -> None:
        for was_taken in (False, True):
            with self.subTest(was_taken=was_taken):
                self.newcomer()
                first = self.expect(self.invite(role="support", expiresAt="+1h"), 201)["id"]
                if was_taken:
                    self.assertEqual(self.sign_in()[1], first)
                self.clock.move(7200)
                session, _ = self.sign_in(groups=["support"])
                self.assert_blocked()
                self.refused(self.invite(self.support(), role="support"), 409, "person_exists")
                second = self.expect(self.invite(role="administrator"), 201)["id"]
                self.assertFalse(self.works(session))
                self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["*"])
                self.act(second, "revoke")
                self.assert_blocked(groups=["support"])

    def test_an_invitation_replaces_nobody_whom_nothing_holds_back(self) -> None:
        session, _ = self.sign_in(groups=["support"])
        self.refused(self.invite(role="administrator"), 409, "person_exists")
        self.assertTrue(self.works(session))

    def test_an_invitation_that_cant_be_taken_gives_way_to_no_stronger_role(self) -> None:
        self.expect(self.invite(), 201)
        self.assert_blocked(email_verified=False)
        self.assertNotIn("*", self.expect(self.try_sign_in(), 201)["scopes"])

    def test_supports_ended_invitation_locks_out_no_administrator(self) -> None:
        for actions in (["revoke"], ["suspend", "revoke"]):
            self.newcomer()
            support = self.support()
            key = self.expect(self.invite(support), 201)["id"]
            for action in actions:
                caller = support if action == "suspend" else self.root
                self.expect(caller.post(f"/v1/keys/{key}:{action}", {}))
            self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["*"])

    def test_an_invitation_that_holds_no_rule_back_leaves_neither_a_block_nor_a_hash(self) -> None:
        self.act(self.expect(self.invite(role="administrator"), 201)["id"], "revoke")
        self.assertNotIn("keptBlocks", self.erase())
        self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["*"])

    def test_another_subject_claim_lifts_no_block_and_no_invitation(self) -> None:
        self.expect(self.invite(), 201)
        self.sign_in()
        others = {name: {"sub": name, "email": f"{name}{self.email}"} for name in ("out", "in")}
        self.act(self.sign_in(**others["out"])[1], "revoke")
        self.sign_in(**others["in"])
        self.configure(subjectClaim="oid")
        self.assert_blocked(oid="1")
        self.assert_blocked(oid="2", **others["out"])
        self.expect(self.try_sign_in(oid="3", **others["in"]), 201)
        self.expect(self.invite(), 201)
        self.assertNotIn("*", self.expect(self.try_sign_in(oid="1"), 201)["scopes"])

    def test_a_suspended_invitation_adds_root_to_supports_revocation(self) -> None:
        support, (_, person) = self.support(), self.sign_in(groups=["support"])
        self.expect(support.post(f"/v1/keys/{person}:revoke", {}))
        key = self.suspended_invitation()
        self.refused(self.invite(support), 409, "person_exists")
        self.expect(support.post(f"/v1/keys/{key}:revoke", {}))
        self.refused(self.invite(support), 403, "blocked_by_stronger")
        self.assert_blocked(groups=["support"])

    def test_support_revokes_what_it_suspended_itself(self) -> None:
        support = self.support()
        key = self.expect(self.invite(support), 201)["id"]
        for action in ("suspend", "revoke"):
            self.expect(support.post(f"/v1/keys/{key}:{action}", {}))

    def test_roots_suspension_counts_although_support_was_first(self) -> None:
        support, key = self.support(), self.expect(self.invite(), 201)["id"]
        for caller, revision in ((support, 2), (self.root, 3), (self.root, 3), (support, 3)):
            self.expect(caller.post(f"/v1/keys/{key}:suspend", {}))
            self.assertEqual(self.document(key)["revision"], revision)
        self.refused(support.post(f"/v1/keys/{key}:resume", {}), 403, "blocked_by_stronger")
        self.assertEqual(self.act(key, "resume")["status"], "active")

    def test_a_suspension_outlasts_the_invitation(self) -> None:
        self.suspended_invitation(role="administrator", expiresAt="+1h")
        self.clock.move(7200)
        self.assert_blocked()
        self.refused(self.invite(self.support()), 403, "blocked_by_stronger")
        self.expect(self.invite(), 201)
        self.expect(self.try_sign_in(), 201)

    def test_supports_taken_invitation_locks_out_no_later_administrator(self) -> None:
        self.expect(self.invite(self.support(), expiresAt="+1h"), 201)
        self.sign_in(groups=[])
        self.clock.move(7200)
        self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["*"])

    def test_tidying_away_an_expired_one_gives_no_stronger_role(self) -> None:
        other = f"a{self.email}"
        key, second = (
            self.expect(self.invite(email=email, expiresAt="+1h"), 201)["id"]
            for email in (self.email, other)
        )
        self.clock.move(7200)
        self.expect(self.support().post(f"/v1/keys/{key}:revoke", {}))
        self.assert_blocked()
        self.erase(self.support("cluster:write", expiresAt="+1h"))
        self.clock.move(7200)
        self.assert_only_root_readmits()
        self.act(second, "revoke")
        self.assert_blocked(sub="second", email=other)


class Erasures(BlockCase):
    def test_an_offboarded_administrator_stays_out(self) -> None:
        _, person = self.sign_in()
        self.act(person, "offboard", {"customerKeys": "keep"})
        preview = self.cli("erase", "--owner", self.email, "--dry-run", "-o", "table")
        erasure = self.erase()
        (record,) = erasure["keptBlocks"]
        self.assertIn(f"stays blocked by a keyed hash in {record}", preview.stdout)
        self.assertEqual((erasure["revoked"], erasure.get("unblocks")), (0, None))
        eventually(lambda: self.root.get(f"/v1/erasures/{erasure['seq']}").json["finished"])
        with self.server.paused():
            self.assertFalse(files_with(self.server.data, [self.login]))
        self.crash()
        self.assert_blocked(email=f"renamed{self.email}")
        self.assert_only_root_readmits(role="administrator")

        self.assertNotIn("keptBlocks", self.erase())
        self.assertIsNone(self.document(record)["metadata"])
        self.expect(self.try_sign_in(), 201)

    def test_an_erased_contractor_comes_back_with_no_stronger_role(self) -> None:
        self.expect(self.invite(role="support"), 201)
        self.sign_in()
        eraser = self.support("cluster:write")
        (record,) = self.erase(eraser)["keptBlocks"]
        self.refused(eraser.post("/v1/erasures", {"owner": record}), 403, "blocked_by_stronger")
        self.assert_blocked()
        self.expect(self.try_sign_in(groups=["support"]), 201)
        self.assert_blocked()
        self.erase(eraser)
        self.assert_blocked()

    def test_a_suspended_invitation_stays_in_force(self) -> None:
        self.suspended_invitation()
        eraser = self.support("cluster:write", expiresAt="+1h")
        self.assertEqual(self.erase(eraser)["revoked"], 1)
        self.assert_blocked(groups=["support"], email=self.email.upper(), email_verified=False)
        self.assert_only_root_readmits()

    def test_erasing_the_hash_needs_the_blockers_authority(self) -> None:
        self.expect(self.invite(), 201)
        person = self.act(self.sign_in()[1], "revoke")["id"]
        subject = self.document(person)["metadata"]["subject"]
        (record,) = self.erase(mentions=[subject])["keptBlocks"]
        eraser = self.support("cluster:write")
        for body in ({"owner": record}, {"mentions": ["erasedSubject"]}):
            self.refused(eraser.post("/v1/erasures", body), 403, "blocked_by_stronger")
        self.assert_blocked()
        self.assertEqual(self.erase(owner=record)["unblocks"], [person])
        self.expect(self.try_sign_in(), 201)

    def test_the_blocker_can_still_readmit_whom_root_erased(self) -> None:
        support, (_, person) = self.support(), self.sign_in(groups=["support"])
        self.expect(support.post(f"/v1/keys/{person}:suspend", {}))
        self.erase()
        self.assert_blocked()
        self.expect(self.invite(support), 201)
        self.expect(self.try_sign_in(), 201)

    def test_somebody_who_was_readmitted_leaves_no_hash(self) -> None:
        self.act(self.sign_in()[1], "revoke")
        self.expect(self.invite(role="administrator"), 201)
        self.sign_in()
        self.assertNotIn("keptBlocks", self.erase())
        self.expect(self.try_sign_in(), 201)


class AfterARestore(BlockCase):
    def test_a_repeated_erasure_keeps_the_block_under_a_new_signing_key(self) -> None:
        restored = Server(self.arguments)
        self.addCleanup(restored.close)
        backup, erasures, export = (restored.directory / name for name in ("b", "list", "events"))
        self.act(self.sign_in()[1], "revoke")
        _, later = self.sign_in(sub="later", email=None, name="Lee")
        self.cli("backup", "--to", backup)
        self.act(later, "revoke")
        (kept,), (lost,) = (
            self.erase(owner=one, keys="keep")["keptBlocks"] for one in (self.email, later)
        )
        erasures.write_text(self.cli("erasures", "list", "--for-restore").stdout)
        export.write_text(self.cli("events", "list", "-o", "ndjson").stdout)
        flags = ("--erasures", erasures, "--log-key", self.server.saved_key())
        self.cli("restore", "--from", backup, "--data", restored.data, *flags)
        self.cli("audit", "rotate-key", "--data", restored.data)
        restored.start()
        self.anonymous = restored.client()
        self.assert_blocked()
        url = f"http://127.0.0.1:{restored.port}"
        listed = {one["id"] for one in self.many("keys", "compare", "--with", export, "--url", url)}
        self.assertEqual(listed & {kept, lost}, {lost})

    def test_a_restore_keeps_out_exactly_the_erased_people_whom_a_newer_copy_does(self) -> None:
        restored = Server(self.arguments)
        self.addCleanup(restored.close)
        backup = restored.directory / "backup"
        _, blocked = self.sign_in()
        _, welcome = self.sign_in(sub="welcome", email=None, name="Lee")
        self.cli("backup", "--to", backup)
        self.act(blocked, "revoke")
        self.erase(owner=self.email, keys="keep")
        self.erase(owner=welcome, keys="revoke")
        log_key = self.server.data / "log.key"
        self.cli("restore", "--from", backup, "--data", restored.data, "--log-key", log_key)
        self.anonymous = restored.start().client()
        self.assert_blocked()
        self.expect(self.try_sign_in(sub="welcome", email=None, name="Lee"), 201)


class InvitedAfterTheBackup(BlockCase):
    def test_a_restore_lets_no_invitation_give_way_to_a_stronger_role(self) -> None:
        restored = Server(self.arguments)
        self.addCleanup(restored.close)
        backup, export = restored.directory / "backup", restored.directory / "events"
        self.act(self.sign_in(sub="again", email="again@example.com")[1], "suspend")
        (again,) = self.expect(self.root.get("/v1/people"))["items"]
        self.cli("backup", "--to", backup)
        self.act(again["id"], "revoke")
        logins = ("open", "revoked", "taken", "suspended", "again", "bound")
        ids = {}
        for login in logins:
            bound = {"workspace": self.workspace()} if login == "bound" else {}
            ids[login] = self.expect(self.invite(email=f"{login}@example.com", **bound), 201)["id"]
        self.act(ids["revoked"], "revoke")
        self.act(ids["suspended"], "suspend")
        self.expect(self.provider.sign_in(self.anonymous, "taken"), 201)
        export.write_text(self.cli("events", "list", "-o", "ndjson").stdout)
        log_key = self.server.data / "log.key"
        said = self.cli("restore", "--from", backup, "--data", restored.data, "--log-key", log_key)
        self.assertIn("invite them again", said.stdout)
        self.cli("audit", "verify", "--data", restored.data)
        self.anonymous = restored.start().client()
        self.root = restored.client(self.server.root_token)
        url = f"http://127.0.0.1:{restored.port}"
        found = self.many("keys", "compare", "--with", export, "--url", url)
        self.assertEqual([item for item in found if item["missing"]], [])
        self.configure(
            roles=[{"claims": {"groups": "s"}, "role": "auditor", "workspace": "system"}]
        )
        self.assert_blocked(sub="bound", email="bound@example.com", groups=["s"])
        self.configure()
        for login in logins:
            with self.subTest(login):
                self.login, self.email = login, f"{login}@example.com"
                self.assertIn(f"key {ids[login]}: invited", said.stdout)
                self.assert_blocked()
                self.expect(self.invite(), 201)
                self.assertNotIn("*", self.expect(self.try_sign_in(), 201)["scopes"])

"""A block outlasts revocation, expiry and erasure, until the blocker's authority lifts it."""

from harness.cases import MovedClockCase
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

    def assert_only_root_readmits(self) -> None:
        self.assert_blocked()
        weak = self.expect(self.invite(self.support()), 201)["id"]
        self.assert_blocked()
        self.act(weak, "revoke")
        self.expect(self.invite(), 201)
        self.expect(self.try_sign_in(), 201)


class Invitations(MovedClockCase, BlockCase):
    def setUp(self) -> None:
        super().setUp()
        self.provider.now = self.clock.now

    def test_no_kind_of_revocation_by_support_lifts_roots_suspension(self) -> None:
        self.configure(roles=[*ROLES, {"claims": {"groups": "audit"}, "role": "reviewer"}])
        weak, _ = self.sign_in(sub="reviewer", email=None, groups=["audit"])
        key = self.suspended_invitation()
        terms = {"name": "all", "workspace": "system", "dueAt": "+1h"}
        review = self.expect(self.root.post("/v1/reviews", terms), 201)["id"]
        item = {"keyId": key, "revision": 2, "decision": "revoke"}
        for path, body in (
            (f"/v1/keys/{key}:revoke", {"force": True}),
            (f"{ADMIN_KEYS}:revoke", {"ids": [key]}),
            (f"{ADMIN_KEYS}:revoke", {"owner": self.email}),
            (f"/v1/reviews/{review}:decide", {"items": [item]}),
        ):
            self.refused(weak.post(path, body), 403, "blocked_by_stronger")
        for patch in ({"owner": "other"}, {"metadata": None}, {"expiresAt": "+1m"}):
            self.refused(weak.patch(f"/v1/keys/{key}", patch), 409, "is_identity")
        self.assert_blocked()
        self.act(key, "revoke")
        self.expect(self.try_sign_in(), 201)

    def test_an_offboarding_keeps_a_suspension_and_adds_to_it(self) -> None:
        support, key = self.support(), self.expect(self.invite(), 201)["id"]
        self.expect(support.post(f"/v1/keys/{key}:suspend", {}))
        for caller in (self.root, support):
            self.expect(caller.post(f"/v1/keys/{key}:offboard", {"customerKeys": "keep"}))
            self.assertEqual(self.document(key)["status"], "suspended")
            self.assert_blocked()
        self.refused(support.post(f"/v1/keys/{key}:resume", {}), 403, "blocked_by_stronger")

    def test_withdrawing_an_open_invitation_leaves_neither_a_block_nor_a_hash(self) -> None:
        key = self.expect(self.invite(), 201)["id"]
        answer = self.root.post(f"/v1/keys/{key}:revoke", {})
        self.assertRegex(answer.header("X-Keyledger-Warning"), f"^rule_takes_over: .*{key}")
        self.assertNotIn("keptBlocks", self.erase())
        self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["*"])

    def test_support_cannot_revoke_an_invitation_that_holds_a_stronger_rule_back(self) -> None:
        support, key = self.support(), self.expect(self.invite(), 201)["id"]
        for is_suspended in (False, True):
            for path, body in (
                (f"/v1/keys/{key}:revoke", {"force": True}),
                (f"{ADMIN_KEYS}:revoke", {"owner": self.email}),
            ):
                answer = support.post(path, body)
                self.refused(answer, 403, "would_widen")
                self.assertIn("Suspend the invitation", answer.json["detail"], is_suspended)
            self.expect(support.post(f"/v1/keys/{key}:suspend", {}))
        self.assert_blocked()
        self.expect(support.post(f"/v1/keys/{key}:resume", {}))
        self.assertNotIn("*", self.expect(self.try_sign_in(), 201)["scopes"])

    def test_an_offboarding_and_an_erasure_still_end_such_an_invitation(self) -> None:
        support, key = self.support("cluster:write"), self.expect(self.invite(), 201)["id"]
        self.expect(support.post(f"/v1/keys/{key}:offboard", {"customerKeys": "keep"}))
        self.expect(self.invite(), 201)
        self.assertNotIn("keptBlocks", self.erase(support, owner=self.email, keys="revoke"))
        self.expect(self.try_sign_in(), 201)

    def test_ending_an_inviter_warns_of_the_rule_that_takes_over(self) -> None:
        inviter = self.admin(["*"])
        key = self.expect(self.invite(self.server.client(inviter.token)), 201)["id"]
        answer = self.root.post(f"/v1/keys/{inviter.id}:suspend", {})
        self.assertRegex(answer.header("X-Keyledger-Warning"), f"^rule_takes_over: .*{key}")

    def test_an_invitation_that_holds_no_rule_back_is_revoked_without_a_warning(self) -> None:
        key = self.expect(self.invite(role="administrator"), 201)["id"]
        answer = self.root.post(f"/v1/keys/{key}:revoke", {})
        self.expect(answer)
        self.assertIsNone(answer.header("X-Keyledger-Warning"))

    def test_a_suspended_invitation_adds_root_to_supports_revocation(self) -> None:
        support, (_, person) = self.support(), self.sign_in(groups=["support"])
        self.expect(support.post(f"/v1/keys/{person}:revoke", {}))
        key = self.suspended_invitation()
        self.refused(self.invite(support), 409, "person_exists")
        self.refused(support.post(f"/v1/keys/{key}:revoke", {}), 403, "blocked_by_stronger")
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
        self.expect(self.try_sign_in(sub="second", email=other), 201)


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
        self.assert_only_root_readmits()

        self.assertNotIn("keptBlocks", self.erase())
        self.assertIsNone(self.document(record)["metadata"])
        self.expect(self.try_sign_in(), 201)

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
        self.expect(self.invite(), 201)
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
        flags = ("--erasures", erasures, "--log-key", self.server.data / "log.key")
        self.cli("restore", "--from", backup, "--data", restored.data, *flags)
        self.cli("audit", "rotate-key", "--data", restored.data)
        restored.start()
        self.anonymous = restored.client()
        self.assert_blocked()
        url = f"http://127.0.0.1:{restored.port}"
        listed = {one["id"] for one in self.many("keys", "compare", "--with", export, "--url", url)}
        self.assertEqual(listed & {kept, lost}, {lost})

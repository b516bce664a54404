"""Sign-ins with claims that are missing or unknown, and what the providers' test says of them."""

import itertools

from harness.cases import numbers
from harness.identity_provider import ADMINS
from harness.provider_products import ad_fs, entra_id, okta

from identity.sign_on_cases import SignOnCase

READ = ["keys:read"]
GUESTS_FIRST = [{"claims": {"kind": "guest"}, "scopes": READ}, *ADMINS]


class Claims(SignOnCase):
    def invite(self, login, client=None, scopes=READ):
        body = {"email": f"{login}@example.com", "scopes": scopes}
        return self.expect((client or self.root).post("/v1/people", body), 201)["id"]

    def break_userinfo(self, reply=(503, {})):
        self.provider.endpoints["userinfo"] = lambda _: reply

    def mend_userinfo(self):
        self.provider.endpoints["userinfo"] = self.provider.userinfo

    def name(self, login, **claims):
        return self.expect(self.sign_in(login, **claims), 201)["identity"]["name"]

    def test_a_sufficient_token_needs_no_userinfo(self):
        for reply in ((401, {}), (429, {}), (503, {}), (200, {"error": "no"}), b""):
            self.break_userinfo(reply)
            for missing in ("email", "email_verified"):
                answer = self.sign_in(f"user{next(numbers)}", **{missing: None})
                self.assertEqual(self.expect(answer, 201)["scopes"], ["*"])
            self.assertEqual(self.faults(), "")

    def test_without_userinfo_a_sign_in_has_the_same_result_or_none(self):
        self.configure(roles=GUESTS_FIRST, require={"hd": "a"}, subjectClaim="oid")
        weak = self.server.client(self.admin(["keys:*"]).token)
        decided = set()
        for hidden, case in itertools.product(
            ("oid", "hd", "kind", "email", "email_verified"),
            ("guest", "invited", "blocked", "weakly invited"),
        ):
            login, invitation = f"user{next(numbers)}", None
            if case != "guest":
                invitation = self.invite(login, weak if case == "weakly invited" else None)
            if case == "blocked":
                self.act(invitation, "suspend")
            self.provider.only_in_userinfo = {hidden}
            results = []
            for prepare in (self.break_userinfo, self.mend_userinfo):
                prepare()
                answer = self.sign_in(login, oid=login, hd="a", kind=case)
                results.append(answer.json.get("scopes", answer.status))
            right = {"blocked": 403, "weakly invited": ["*"]}.get(case, READ)
            self.assertIn(results, ([503, right], [right, right]), (hidden, case))
            if results[0] == right:
                decided.add(f"{case} without {hidden}")
            if invitation:
                self.act(invitation, "revoke")
        # Without an address, even a guest may be the one whose suspended invitation was revoked.
        expected = {f"{c} without email_verified" for c in ("guest", "blocked", "weakly invited")}
        expected |= {"invited without kind", "blocked without kind"}
        self.assertEqual(decided, expected)

    def test_a_verification_without_an_address_meets_no_requirement(self):
        self.configure(require={"email_verified": True})
        self.break_userinfo()
        self.unavailable(self.sign_in(email=None), "lacks claims")

    def test_an_outage_renames_nobody_and_ends_no_session(self):
        self.provider.only_in_userinfo = {"name", "email"}
        session = self.provider.session(self.anonymous, preferred_username="a1")
        self.break_userinfo()
        self.assertEqual(self.name("ada", preferred_username="a1"), "Ada")
        self.expect(self.anonymous.get("/v1/workspaces", token=session))

    def test_ad_fs_sends_neither_a_name_nor_an_address(self):
        ad_fs(self.provider)
        self.configure(roles=GUESTS_FIRST)
        self.assertEqual(self.faults(), "")
        for name, claims in {
            "Ada King": {"given_name": "Ada", "family_name": "King", "upn": "ada@corp.example"},
            "bob@corp.example": {"upn": "bob@corp.example", "unique_name": "CORP\\bob"},
            "CORP\\cy": {"unique_name": "CORP\\cy"},
            "subject": {"sub": "subject"},
        }.items():
            self.assertEqual(self.name(f"user{next(numbers)}", groups="admins", **claims), name)
        self.refused(self.sign_in("dan", groups=None), "no_role")
        self.assertEqual(self.provider.calls["userinfo"], 0)

    def test_entra_id_vouches_for_an_address_with_xms_edov(self):
        entra_id(self.provider)
        for login, proof in (("eve", True), ("fay", "1")):
            invitation, address = self.invite(login), f"{login}@example.com"
            named = {"email": None, "xms_edov": True, "upn": address, "preferred_username": address}
            for claims in ({}, {"xms_edov": False}, {"xms_edov": "0"}, named):
                self.refused(self.sign_in(login, groups=None, **claims), "no_role")
            session = self.expect(self.sign_in(login, groups=None, xms_edov=proof), 201)
            self.assertEqual((session["identity"]["id"], session["scopes"]), (invitation, READ))

    def test_entra_id_is_asked_for_a_name_that_a_rule_reads(self):
        entra_id(self.provider)
        self.provider.only_in_userinfo = {"given_name"}
        self.configure(roles=[{"claims": {"given_name": "Jo"}, "scopes": READ}, *ADMINS])
        self.problem(self.sign_in("jo", given_name="Jo"), 503)
        self.mend_userinfo()
        self.assertEqual(self.expect(self.sign_in("jo", given_name="Jo"), 201)["scopes"], READ)

    def test_a_weak_invitation_replaces_no_role_whose_groups_were_left_out(self):
        entra_id(self.provider)
        weak = self.server.client(self.admin(["keys:*"]).token)
        self.addCleanup(self.act, self.invite("hal", weak), "revoke")
        self.invite("ida")
        overage = {"groups": None, "_claim_names": {"groups": "src1"}, "xms_edov": True}
        self.refused(self.sign_in("hal", **overage), "groups_overage")
        self.assertEqual(self.expect(self.sign_in("hal", xms_edov=True), 201)["scopes"], ["*"])
        self.assertEqual(self.expect(self.sign_in("ida", **overage), 201)["scopes"], READ)

    def test_xms_edov_overrides_no_denial_and_covers_no_other_address(self):
        self.addCleanup(self.act, self.invite("gil"), "revoke")
        self.refused(self.sign_in("gil", groups=[], email_verified=False, xms_edov=True), "no_role")
        self.break_userinfo((200, {"sub": "gil", "email": "gil@example.com"}))
        self.refused(self.sign_in("gil", groups=[], email=None, xms_edov=True), "no_role")

    def test_the_test_fails_while_okta_withholds_the_groups(self):
        okta(self.provider)
        self.break_userinfo()
        self.assertRegex(self.faults(), "^userinfo: .* answered 503")
        self.unavailable(self.sign_in(), "/userinfo answered 503")
        self.mend_userinfo()
        self.assertEqual(self.faults(), "")
        self.break_userinfo((403, {}))
        self.unavailable(self.sign_in(), "/userinfo answered 403")
        self.assertRegex(self.faults(), "^userinfo: The last sign-in failed: .* answered 403")
        self.mend_userinfo()
        self.expect(self.sign_in(), 201)
        self.assertEqual(self.faults(), "")

    def test_the_test_passes_after_throttling_and_with_a_redirect_for_bad_tokens(self):
        okta(self.provider)
        self.break_userinfo((429, {}))
        self.unavailable(self.sign_in(), "/userinfo answered 429")
        self.break_userinfo((302, f"{self.provider.origin}/login"))
        self.assertEqual(self.faults(), "")
        self.unavailable(self.sign_in(), "/userinfo")
        self.assertIn("The last sign-in failed", self.faults())

    def test_the_test_finds_a_wrong_registration(self):
        provider = self.provider
        provider.scopes = {"openid"}
        self.assertIn("answered invalid_scope", self.faults())
        provider.redirect_uri = provider.origin
        self.assertIn("answered 400. Check the registered redirect URI", self.faults())
        provider.endpoints["authorize"] = lambda _: (403, {})  # a filter against robots
        self.rejected(self.sign_in(nonce="chosen by the caller"), "nonce")
        self.assertEqual(self.faults(), "")
        provider.id_token = lambda claims: provider.key.sign(claims, alg="HS256")
        self.rejected(self.sign_in(), "algorithm")
        self.assertIn("The last sign-in failed: The token's algorithm", self.faults())
        for name, value, cause in (
            ("code_challenge_methods_supported", "plain", "PKCE"),
            ("response_types_supported", "id_token", "code flow"),
            ("id_token_signing_alg_values_supported", "HS256", "signs ID tokens"),
        ):
            provider.discovery[name] = [value]
            self.assertIn(cause, self.faults())
        provider.endpoints["token"] = lambda _: (401, {"error": "access_denied"})  # Auth0
        self.assertIn("identity.client_secret_file", self.faults())

"""The Team screen: people, workloads and the configuration of single sign-on."""

from browser_case import expect, navigate
from harness.identity_provider import AUDIENCE, CLIENT_ID
from sign_on_case import ROLES, SPANISH_PHONE, SignOnCase, button, long_only


class Team(SignOnCase):
    def confirm(self, page):
        page.get_by_label("Admin key", exact=True).fill(self.server.root_token)
        button(page, "Confirm").click()

    def add_claim(self, page, name, value):
        page.get_by_label("Claim", exact=True).last.fill(name)
        page.get_by_label("Value", exact=True).last.fill(value)

    def test_an_admin_key_sets_up_sign_on_tests_it_and_invites_for_good(self):
        self.succeeds(self.root.put("/v1/identity", {}))
        page = self.signed_in("#/team")
        page.get_by_role("link", name="Set it up").click()
        page.get_by_label("Use single sign-on").check()
        page.get_by_label("Client ID").fill(CLIENT_ID)
        button(page, "Add a rule").click()
        self.add_claim(page, "groups", "ops")
        page.get_by_label("Role").select_option("operator")
        for path, verdict in (("/wrong", "Discovery: failed"), ("", "All checks passed.")):
            page.get_by_label("Issuer", exact=True).fill(self.provider.issuer + path)
            button(page, "Save changes").click()
            self.confirm(page)
            button(page, "Run the test").click()
            expect(page.get_by_text(verdict)).to_be_visible()
        self.assert_fits(page)
        session = self.succeeds(self.provider.sign_in(self.anonymous, "oli", groups=["ops"]))
        self.assertIn("keys:*", session["scopes"])

        page.get_by_role("link", name="People").click()
        self.invite(page, "lasting@example.com")
        self.confirm(page)
        expect(page.get_by_role("row", name="lasting@")).to_be_visible()
        people = self.succeeds(self.root.get("/v1/people"))["items"]
        self.assertEqual({one["expiresAt"] for one in people}, {None})
        self.assert_quiet("403")

    @long_only
    def test_a_save_keeps_what_was_not_edited_and_overwrites_no_newer_version(self):
        self.document["sso"]["require"] = {"email_verified": True}
        self.document["issuers"][0]["jwks"] = self.provider.jwks()
        self.succeeds(self.root.put("/v1/identity", self.document))
        safe, _ = self.admin_key("In the safe")
        page = self.signed_on("#/team/sign-on")
        page.get_by_label("In the safe").check()
        self.document["issuers"].append({"issuer": "pods", "jwks": self.provider.jwks()})
        newer = self.succeeds(self.root.put("/v1/identity", self.document))
        button(page, "Save changes").click()
        button(page, "Load the new version").click()
        page.get_by_label("In the safe").check()
        button(page, "Save changes").click()
        expect(page.get_by_text("The configuration was saved.")).to_be_visible()
        edits = {"breakGlass": [safe["id"]], "revision": newer["revision"] + 1}
        self.assertEqual(self.root.get("/v1/identity").json, newer | edits)

    def invite(self, page, email):
        button(page, "Invite a person").click()
        page.get_by_label("E-mail address").fill(email)
        page.get_by_label("Role").select_option("auditor")
        button(page, "Invite").click()

    def test_a_person_is_invited_suspended_resumed_and_given_another_role(self):
        page = self.signed_on("#/team")
        self.invite(page, "ben@example.com")
        row = page.get_by_role("row", name="ben@example.com")
        expect(row).to_contain_text("Invited")
        self.assert_fits(page)
        ben = self.server.client(self.provider.session(self.anonymous, "ben", groups=[]))
        self.succeeds(ben.get("/v1/people"))
        row.get_by_role("button", name="Suspend").click()
        page.get_by_label("Reason").fill("on leave")
        button(page, "Suspend access").click()
        expect(row).to_contain_text("Suspended")
        self.assertEqual(ben.get("/v1/people").status, 401)
        row.get_by_role("button", name="Resume").click()
        expect(row).to_contain_text("Active")
        button(row, "Auditor").click()
        page.get_by_role("combobox", name="Role").select_option("support")
        button(page, "Save changes").click()
        expect(row).to_contain_text("Support")
        row.get_by_role("link", name="Ben").click()
        expect(page.get_by_role("complementary")).to_contain_text("RoleSupport")
        button(page, "Edit").click()
        page.get_by_label("Role").select_option("reviewer")
        button(page, "Save changes").click()
        expect(page.get_by_text("Added reviews:write by Ada")).to_be_visible()
        expect(button(page, "Rotate…")).to_have_count(0)
        self.assert_fits(page)
        self.assert_quiet()

    def test_a_leaver_is_suspended_together_with_the_keys_that_they_made(self):
        page = self.signed_on("#/team")
        eve = self.server.client(self.provider.session(self.anonymous, "eve"))
        tokens = {}
        for name in ("spare", "gateway"):
            body = {"name": name, "environment": "admin", "scopes": ["keys:read"]}
            tokens[name] = eve.post("/v1/workspaces/system/keys", body).json["token"]
        made = self.root.post("/v1/workspaces/system/keys", body | {"name": "wide"}).json
        tokens["wide"] = made["token"]
        eve.put(f"/v1/keys/{made['key']['id']}/scopes", {"scopes": ["keys:*"]})
        page.reload()
        button(page, "Suspend… Eve").click()
        page.get_by_label("End these too").check()
        page.get_by_label("End what they widened").check()
        expect(page.get_by_label("Widened or resumed: wide")).to_be_checked()
        page.get_by_label("Admin key: gateway").uncheck()
        page.get_by_label("Reason").fill("left")
        self.assert_fits(page)
        button(page, "Suspend access").click()
        expect(page.get_by_role("row", name="eve@example.com")).to_contain_text("Suspended")
        for name, status in (("spare", 401), ("wide", 401), ("gateway", 200)):
            self.assertEqual(self.server.client(tokens[name]).get("/v1/me").status, status)
        (person,) = self.root.get("/v1/workspaces/system/keys?owner=eve@example.com").json["items"]
        self.root.post(f"/v1/keys/{person['id']}:revoke", {})
        page.evaluate("id => { location.hash = `#/keys/${id}`; }", person["id"])
        button(page, "Offboard…").click()
        expect(page.get_by_label("Admin key: gateway")).to_be_checked()
        page.get_by_role("dialog").get_by_role("radio").first.check()
        page.get_by_label("to confirm").fill("Eve")
        button(page, "Revoke access").click()
        expect(page.get_by_role("dialog")).to_have_count(0)
        self.assertEqual(self.server.client(tokens["gateway"]).get("/v1/me").status, 401)
        self.assert_quiet()

    def test_a_leavers_rules_are_removed_except_the_one_that_is_kept(self):
        flo = self.server.client(self.provider.session(self.anonymous, "flo"))
        added = [{"claims": {"groups": one}, "role": "auditor"} for one in ("audit", "friends")]
        sso = self.document["sso"] | {"roles": [*ROLES, *added]}
        self.succeeds(flo.put("/v1/identity", self.document | {"sso": sso}))
        page = self.signed_on("#/team")
        button(page, "Suspend… Flo").click()
        page.get_by_label("End these too").check()
        choice = page.get_by_label("Remove their sign-on rules")
        # A refusal of the choice must not take its checkbox away.
        refusal = {"code": "invalid_request", "detail": "endRules: unknown"}
        page.route("**/*:offboard?*", lambda to: to.fulfill(status=400, json=refusal), times=1)
        choice.check()
        expect(page.get_by_role("dialog").get_by_role("alert")).to_be_visible()
        choice.uncheck()
        choice.check()
        expect(page.get_by_label("Rule: groups=friends -> auditor")).to_be_checked()
        page.get_by_label("Rule: groups=audit -> auditor").uncheck()
        page.get_by_label("Reason").fill("left")
        self.assert_fits(page)
        button(page, "Suspend access").click()
        expect(page.get_by_role("button", name="Acme")).to_be_visible()
        roles = self.root.get("/v1/identity").json["sso"]["roles"]
        self.assertEqual([one["claims"]["groups"] for one in roles[len(ROLES) :]], ["audit"])

    @long_only
    def test_a_workload_is_created_and_its_trust_is_changed(self):
        page = self.signed_on("#/team/workloads")
        button(page, "New workload").click()
        page.get_by_label("Name", exact=True).fill("deploy")
        page.get_by_label("Role").select_option("support")
        page.get_by_label("Issuer").fill(self.provider.issuer)
        page.get_by_label("Audience").fill(AUDIENCE)
        self.add_claim(page, "sub", "job")
        button(page, "Add a claim").click()
        self.add_claim(page, "sub", "main")
        expect(page.locator("dialog input:invalid")).to_have_count(1)
        self.add_claim(page, "ref", "main")
        self.assert_fits(page)
        button(page, "Create workload").click()
        workload = page.get_by_text("KEYLEDGER_WORKLOAD=").inner_text().split("=")[1]
        self.assertEqual(self.provider.exchange(self.anonymous, workload).status, 400)
        button(page, "Change trust…").click()
        button(page, "Remove ref").click()
        button(page, "Save changes").click()
        expect(page.get_by_text("Changed: trusted tokens by Ada")).to_be_visible()
        expect(page.locator("[data-state=verified]")).to_be_visible()
        self.assert_fits(page)
        self.succeeds(self.provider.exchange(self.anonymous, workload))
        navigate(page, "Audit", "Events")
        expect(page.get_by_role("row", name="Signed in deploy (workload)")).to_be_visible()
        self.assert_quiet()

    @long_only
    def test_derived_tokens_are_turned_on_and_off(self):
        page = self.signed_in("#/workspaces/hostreach")
        for typed, saved in (("1h", {"maxLifetime": "1h"}), ("", None)):
            page.get_by_label("Longest life of a derived token").fill(typed)
            button(page, "Save changes").click()
            expect(button(page, "Save changes")).to_have_count(0)
            workspace = self.root.get("/v1/workspaces/hostreach").json
            self.assertEqual(workspace.get("derivedTokens"), saved)

    def test_further_places_for_tokens_are_set_and_cleared(self):
        page = self.signed_in("#/workspaces/hostreach")
        field = page.get_by_label("Where else clients send tokens")
        field.fill("apikey")
        self.assertIn("header:NAME", field.evaluate("input => input.validationMessage"))
        both = [{"header": "Authorization", "scheme": "Token"}, {"query": "key"}]
        for typed, saved in (("header:Authorization:Token, query:key", both), ("", None)):
            field.fill(typed)
            button(page, "Save changes").click()
            expect(button(page, "Save changes")).to_have_count(0)
            expect(field).to_have_value(typed)
            workspace = self.root.get("/v1/workspaces/hostreach").json
            self.assertEqual(workspace.get("tokenFrom"), saved)

    @long_only
    def test_it_fits_a_phone_in_spanish(self):
        page = self.signed_on("#/team", "n" * 60, **SPANISH_PHONE)
        expect(page.get_by_role("row", name="n" * 60)).to_contain_text("Administrador")
        self.assert_fits(page)
        button(page, "Invitar a una persona").click()
        self.assert_fits(page)
        page.goto(self.url + "#/team/sign-on")
        page.get_by_label("Nombre en el botón").fill("Otro")
        expect(page.get_by_text("Al guardar se cierran las sesiones")).to_be_visible()
        self.assert_fits(page)


class OnlyAdministrator(SignOnCase):
    def test_the_warning_ends_when_a_person_is_an_administrator_too(self):
        page = self.signed_in("#/admins")
        expect(page.get_by_role("note")).to_contain_text("only one administrator")
        self.provider.session(self.anonymous)
        page.reload()
        expect(page.get_by_role("rowheader", name="root")).to_be_visible()
        expect(page.get_by_role("note")).to_have_count(0)

"""`keyledger identity`, `people` and `workloads`, and identity in `apply` and `doctor`."""

import json

from harness.program import run_program
from harness.terminal import CONFLICT, ERROR, NOT_AUTHORISED, USAGE

from identity.command_cases import IdentityCommandCase


class Administration(IdentityCommandCase):
    def setUp(self):
        super().setUp()
        self.variables |= self.environment()

    def apply(self, document, *flags, status=0):
        return self.user(
            "apply", "--file", "-", *flags, text_in=json.dumps(document), status=status
        )

    def doctor(self, *flags, **variables):
        return run_program("doctor", *flags, environment=self.variables | variables).stdout

    def test_a_shown_document_can_be_edited_and_set_once(self):
        edited = self.user("identity", "get").replace("Acme", "Other")
        self.user("identity", "set", "-", "--reason", "renamed", text_in=edited)
        self.user("identity", "set", "-", text_in=edited.replace("Other", "X"), status=CONFLICT)
        for text, cause in (
            ("", "one document"),
            ("identity: {}", "keyledger apply"),
            ("sso: null\nissuer: x", "-:2: issuer"),
        ):
            self.assertIn(cause, self.user("identity", "set", "-", text_in=text, status=USAGE))
        self.assertEqual(self.one("identity", "get")["sso"]["label"], "Other")
        events = self.user("events", "list", "--type", "IdentitySet", "-o", "table")
        self.assertRegex(events, f"renamed +single sign-on with {self.provider.issuer}")

    def test_an_invitation_becomes_a_person(self):
        self.assertIn("auditor", [role["name"] for role in self.many("identity", "roles")])
        slug, invite = self.workspace(), ("people", "invite", "lin@example.com")
        for flags in ((), ("--role", "king"), ("--role", "auditor", "--workspace", "")):
            self.user(*invite, *flags, status=USAGE)
        invited = self.user(*invite, "--role", "auditor", "--workspace", slug, "--quiet").strip()
        self.assertEqual(self.document(invited)["owner"], "lin@example.com")
        row = f" +lin@example.com +auditor +{slug}"
        self.assertRegex(self.user("people", "list", "-o", "table"), "invited" + row)
        self.expect(self.sign_in("lin", groups=[]), 201)
        self.assertRegex(self.user("people", "list", "-o", "table"), "active" + row + " +Lin")

    def test_the_flags_of_a_workload_reach_its_trust(self):
        create = ("workloads", "create", "--name", "ci", "--scopes", "keys:read")
        create += ("--issuer", self.provider.issuer, "--claim", "sub=a=b,c*")
        for claim in ("ref", "ref=", "ref=*", "sub=again"):
            self.assertIn("--claim: ", self.user(*create, "--claim", claim, status=USAGE))
        create += ("--claim", "id=007", "--session-lifetime", "5m", "--idempotency-key", "once")
        made = self.one(*create)
        self.assertEqual(self.one(*create)["id"], made["id"])
        trust = self.provider.trust(sub="a=b,c*", id="007")
        self.assertEqual(made["trust"], trust | {"audience": self.url, "sessionLifetime": "5m"})
        self.assertRegex(self.user("workloads", "list", "-o", "table"), 'ci +keys:read .*"007"')

    def test_apply_compares_by_meaning_and_guards_against_lockouts(self):
        issuers = [{"issuer": "cluster", "jwks": self.provider.jwks()}]
        self.configure(issuers, require={"level": 2, "code": "010"})
        exported = self.user("apply", "--export")
        self.assertIn("\nidentity:", exported)
        self.assertIn("Nothing", self.user("apply", "--file", "-", text_in=exported))
        self.configure()
        same = self.provider.document(self.url + "/", sessionLifetime="480m")
        self.assertIn("Nothing", self.apply({"identity": same}))
        moved = self.provider.document(self.url, subjectClaim="oid")
        for risky in ({}, moved, same | {"issuers": []}):
            self.assertIn("--yes", self.apply({"identity": risky}, status=USAGE))
        rule = {"claims": {"groups": "a"}, "role": "auditor", "workspace": "missing"}
        wrong = {"identity": self.provider.document(self.url, [rule])}
        self.assertIn("sso.roles[0].workspace", self.apply(wrong, status=USAGE))
        self.apply({"identity": {}}, "--yes")
        self.assertIsNone(self.one("identity", "get")["sso"])

    def test_apply_finishes_before_it_ends_its_own_session(self):
        group = {"name": "old", "workspaces": [self.workspace()]}
        self.apply({"edgeGroups": [group]}, "--secrets-to", self.home / "secrets")
        del self.variables["KEYLEDGER_TOKEN"]
        self.log_in()
        document = {"identity": self.provider.document(self.url, label="New"), "edgeGroups": []}
        output = self.apply(document, "--prune", "--yes")
        self.assertIn('~ sso.label: "Acme" -> "New"', output)
        self.assertIn("removed edge group old\nchanged identity document", output)
        self.user("whoami", status=NOT_AUTHORISED)

    def test_doctor_and_the_test_find_what_would_block_a_sign_in(self):
        spare = self.admin(["*"])
        self.apply({"identity": self.provider.document(self.url) | {"breakGlass": [spare.id]}})
        self.assertIn(f"{self.url}/console/", self.user("identity", "test", "-o", "table"))
        self.assertRegex(self.doctor(), "ok +sign-on +all")
        self.assertRegex(self.doctor(KEYLEDGER_TOKEN=""), "sign-on +not checked")
        self.provider.endpoints["userinfo"] = lambda _: (503, {})
        self.assertIn("userinfo", self.user("identity", "test", status=ERROR))
        self.expect(self.sign_in(email_verified=None), 201)
        self.assertRegex(self.doctor(), "(?i)warn +sign-on .*userinfo")
        self.act(spare.id, "revoke")
        self.provider.is_down = True
        self.assertIn("discovery", self.user("identity", "test", status=ERROR))
        (self.home / "empty").touch()
        report = self.doctor("--identity-client-secret-file", self.home / "empty")
        for line in ("fail +sign-on .*discovery", "fail +client secret", f"{spare.id} is revoked"):
            self.assertRegex(report, "(?i)" + line)
        for text, health in (("secret", "warn"), (f"secret\n{self.provider.issuer}", "ok")):
            (self.home / "secret").write_text(text)
            report = self.doctor("--identity-client-secret-file", self.home / "secret")
            self.assertRegex(report, f"(?i){health} +client secret")

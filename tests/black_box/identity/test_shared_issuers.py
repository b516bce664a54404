"""Issuers that all customers of a platform share. Their keys are pasted, so none is called."""

import json
import re

from harness.program import BINARY, ROOT, environment_of, run_command, run_program
from harness.terminal import NOT_AUTHORISED

from identity.command_cases import IdentityCommandCase

GITLAB = "https://gitlab.com"
DEPOT_SUBJECT = "sub=spiffe://identity.depot.dev/org"
UNKNOWN = "https://gitlab.company.example"
# For each issuer: rules that admit other customers, and rules that don't.
RULES = {
    GITLAB: (
        "ref=main project_id=2* project_path=acme* sub=project_path:* sub=project_path:acme* "
        "ref_path=refs/heads/* repository_id=20",
        "project_id=20 /namespace_id=7 project_path=acme/shop project_path=acme/* "
        "namespace_path=acme sub=project_path:acme/* groups_direct=acme",
    ),
    "https://token.actions.githubusercontent.com": ("repository=acme/shop", "repository_id=1"),
    "https://codeberg.org/api/actions": ("sub=repo:*", "repository_id=1 sub=repo:acme/*"),
    "https://agent.buildkite.com": ("pipeline_slug=shop", "organization_slug=acme"),
    "https://oidc.circleci.com": ("sub=org/*", "oidc.circleci.com/project-id=1 sub=org/1/*"),
    "https://oidc.codefresh.io": ("pipeline_name=shop", "account_id=1"),
    "https://app.terraform.io": ("terraform_workspace_name=shop", "sub=organization:acme:*"),
    "https://app.eu.terraform.io": ("terraform_stack_name=shop", "terraform_stack_id=st-1"),
    "https://scalr.io": ("sub=account:acme*", "sub=account:acme"),
    "https://login.app.env0.com/": (
        "apiKeyType=oidc",
        "organizationId=1 https://env0.com/organizationId=1",
    ),
    "https://accounts.google.com": ("email_verified=true email=ci@*", "sub=1 email=ci@example.com"),
    "accounts.google.com": ("sub=1*", "/google/compute_engine/project_id=acme"),
    "https://oidc.vercel.com": ("project=shop", "owner_id=team_1"),
    "https://oidc.modal.com": ("sub=modal:workspace_id:*", "sub=modal:workspace_id:ac-1:*"),
    "https://identity.depot.dev": (
        f"ref=refs/heads/main {DEPOT_SUBJECT}/* {DEPOT_SUBJECT}/a1* repository=acme*",
        f"org_id=a1 {DEPOT_SUBJECT}/a1/* repository_id=1 repository=acme/shop workflow_ref=acme/*",
    ),
    "https://federation.namespaceapis.com": ("sub=tenant_*", "tenant_id=tenant_1 sub=tenant_1/*"),
    "https://studio.datachain.ai/api": ("sub=credentials:acme*", "sub=credentials:acme/*"),
    "https://studio.iterative.ai/api": ("sub=credentials:*", "sub=credentials:acme/ci"),
    "https://tokens.cloud.shisho.dev": ("sub=job:*", "sub=job:acme:*"),
    "https://proidc.upbound.io": ("sub=mcp:* sub=mcp:acme*", "sub=mcp:acme/*"),
    "https://oidc.vercel.com/acme": ("", "project=shop"),
    UNKNOWN: ("", "ref=main"),
}


class SharedIssuers(IdentityCommandCase):
    def setUp(self):
        super().setUp()
        self.trust_issuers(GITLAB, UNKNOWN)

    def trust_issuers(self, *issuers):
        self.configure([{"issuer": issuer, "jwks": self.provider.jwks()} for issuer in issuers])

    def create(self, issuer, *rules):
        trust = self.provider.trust(**dict(rule.split("=") for rule in rules)) | {"issuer": issuer}
        return self.root.post("/v1/workloads", {"name": "ci", "role": "operator", "trust": trust})

    def test_a_trust_must_name_the_tenant(self):
        for issuer, (wide, narrow) in RULES.items():
            self.trust_issuers(issuer)
            for rule in wide.split():
                with self.subTest(issuer=issuer, rule=rule):
                    self.assertIn("Anybody", str(self.problem(self.create(issuer, rule), 400)))
            for rule in narrow.split():
                with self.subTest(issuer=issuer, rule=rule):
                    self.expect(self.create(issuer, rule), 201)
        self.assertEqual(self.faults(), "")

    def test_an_unknown_issuer_without_a_subject_gets_a_warning(self):
        variables = self.variables | {"KEYLEDGER_TOKEN": self.server.root_token}

        def admin(*arguments):
            result = run_program(*arguments, environment=variables)
            self.assertEqual(result.returncode, 0, result)
            self.assertNotIn("warning", result.stdout)
            return result

        create = ("workloads", "create", "--name", "ci", "--role", "support", "--quiet", "--issuer")
        self.assertEqual(admin(*create, GITLAB, "--claim", "project_id=20").stderr, "")
        made = admin(*create, UNKNOWN, "--claim", "ref=main")
        self.assertRegex(made.stderr, f"warning: .*{UNKNOWN}.* sub ")
        workload = made.stdout.strip()
        token = self.provider.workload_token(iss=UNKNOWN, aud=self.url, ref="main")
        self.expect(self.provider.exchange(self.anonymous, workload, token))
        doctor = run_program("doctor", environment=variables)
        self.assertRegex(doctor.stdout, f"(?is)warn.*workloads.*{workload}")
        for subject, is_wide in (("repo:*", True), ("repo:acme/*", False), ("job", False)):
            trust = json.dumps({"claims": {"sub": subject}})
            changed = admin("keys", "update", workload, "--trust", trust)
            self.assertEqual("warning" in changed.stderr, is_wide)
            self.assertEqual(workload in admin("identity", "test").stderr, is_wide)

    def test_an_edit_cannot_remove_the_tenant(self):
        workload = self.expect(self.create(GITLAB, "project_id=20", "ref=main"), 201)["id"]
        trust = {"claims": {"project_id": None}}
        answer = self.root.patch(f"/v1/keys/{workload}", {"trust": trust})
        self.assertIn("project_id, namespace_id", str(self.problem(answer, 400)))

    def test_the_manuals_gitlab_job_signs_in_only_from_its_project_and_branch(self):
        recipe = (
            (ROOT / "docs/administer/workloads.md")
            .read_text()
            .split("### GitLab")[1]
            .split("\n#")[0]
        )
        rules = re.findall(r"--claim ([\w=/]+)", recipe)
        self.variables["KEYLEDGER_WORKLOAD"] = self.expect(self.create(GITLAB, *rules), 201)["id"]
        script = "\n".join(re.findall(r"^    - (.*)", recipe, re.M))
        own = {"iss": GITLAB, "project_id": "20", "ref": "main", "ref_path": "refs/heads/main"}
        for change, status in (
            ({}, 0),
            ({"project_id": "21"}, NOT_AUTHORISED),
            ({"ref_path": "refs/tags/main"}, NOT_AUTHORISED),
        ):
            token = self.provider.workload_token(**own | change)
            job = run_command(
                ["sh", "-ec", f'keyledger() {{ "$0" "$@"; }}\n{script}', BINARY],
                env=environment_of(self.variables | {"ID_TOKEN": token}),
                capture_output=True,
            )
            self.assertEqual(job.returncode, status, job)

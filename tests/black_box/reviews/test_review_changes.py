"""A signed review certifies only what another person has seen, and what is still true."""

import json

from audit.auditor import INTEGRITY, run_script, verify_export
from audit.forgery import Signer, write_export
from harness.identity_provider import SERVE_FLAGS
from harness.old_ledger import OldLedgerCase
from harness.program import run_program
from harness.terminal import TerminalCase

from reviews.review_steps import ROLES, ReviewSteps

RAISED = [*ROLES[:2], {"claims": {"groups": "keepers"}, "scopes": ["*"]}]


def without_receipts(report):
    """Its items. The hashes in their receipts depend on the size of the ledger."""
    return [item | {"receipts": None} for item in json.loads(report)["items"]]


class ChangeSteps(ReviewSteps):
    arguments = SERVE_FLAGS

    def setUp(self):
        self.sign_on()

    def keep(self, review, key, client=None):
        return self.decide(review, {key: "keep"}, client, self.document(key)["revision"])

    def set_roles(self, roles, author=None):
        url = f"http://{self.server.host}:{self.server.port}"
        self.expect((author or self.root).put("/v1/identity", self.provider.document(url, roles)))
        self.ada_token = self.session("ada", "admins")

    def person(self, name, group):
        client = self.server.client(self.session(name, group))
        return self.expect(client.get("/v1/session"))["identity"]["id"], client

    def reopens(self, review, key, method, path, body):
        self.expect(self.keep(review, key))
        self.assertEqual(self.review(review)["counts"]["pending"], 0)
        self.expect(getattr(self.root, method)(path, body))
        self.assertEqual(self.review(review)["counts"]["pending"], 1, (path, body))
        item = self.items(review, "decision=pending")[key]
        self.assertEqual((item["decision"], item["reopened"]), (None, True))
        self.refused(self.close(review), 409, "review_incomplete")

    def exported(self):
        self.restart()
        export = self.server.directory / self.id()
        flags = ("--data", self.server.data, "--format", "tiles", "--to", export)
        self.assertEqual(run_program("audit", "export", *flags).returncode, 0)
        for result in (run_script(export), run_program("audit", "verify", "--file", export)):
            self.assertEqual(result.returncode, 0, result.stderr)
        size = int((export / "checkpoint").read_text().split("\n")[1])
        return list(verify_export.entries_of(export, size))

    def forgery_fails(self, entries, seq, old, new, words):
        before, _, after = entries[seq].rpartition(old)
        forged = self.server.directory / f"forged-{seq}"
        signer = Signer.of_file(self.server.data / "log.key")
        write_export(forged, [*entries[:seq], before + new + after], signer)
        for result in (run_script(forged), run_program("audit", "verify", "--file", forged)):
            self.assertEqual(result.returncode, INTEGRITY, result.stderr)
            self.assertIn(words, result.stderr)


class Keeping(ChangeSteps, TerminalCase):
    def test_each_widening_reopens_a_kept_key(self):
        home = self.workspace()
        plans, rate = f"/v1/workspaces/{home}/plans", {"limit": 5, "window": "1m"}
        self.expect(self.root.post(plans, {"slug": "s", "name": "S", "rateLimit": rate}), 201)
        limits = {"expiresAt": "+1d", "allowedOrigins": ["https://a.example"], "plan": "s"}
        key = self.key(home, scopes=["a:read"], **limits).id
        self.act(key, "suspend")
        review, path = self.open(home), f"/v1/keys/{key}"
        for change in (
            ("post", f"{path}:resume", {}),
            ("patch", path, {"expiresAt": "+2d"}),
            ("patch", path, {"allowedOrigins": None}),
            ("post", f"{path}:rotate", {"grace": "1h"}),
            ("patch", f"{plans}/s", {"rateLimit": rate | {"limit": 6}}),
            ("put", f"{path}/scopes", {"scopes": ["*"]}),
        ):
            self.reopens(review, key, *change)
        self.crash()
        self.assertIn("REOPENED", self.cli("reviews", "items", review, "-o", "table").stdout)
        self.expect(self.keep(review, key))
        self.expect(self.root.patch(path, {"name": "renamed", "expiresAt": "+1h"}))
        self.expect(self.root.patch(f"{plans}/s", {"rateLimit": rate}))
        self.act(key, "retire")
        self.expect(self.close(review))
        report = self.report(review)
        self.assertEqual(json.loads(report)["items"][0]["scopes"], ["*"])
        self.verifies(report, "1 kept")

    def test_a_workspace_reopens_a_key(self):
        home = self.workspace()
        key, review = self.key(home).id, self.open(home)
        widening = {"emptyScopes": "all", "force": True}
        self.reopens(review, key, "patch", f"/v1/workspaces/{home}", widening)
        self.assertEqual(self.items(review)[key]["effective"][0]["scopes"], ["*"])
        self.expect(self.keep(review, key))
        self.expect(self.close(review))
        (item,) = json.loads(self.report(review))["items"]
        self.assertEqual(item["effective"][0]["scopes"], ["*"])

    def test_nobody_keeps_a_credential_that_comes_from_them(self):
        body = {"name": "own", "environment": "admin", "scopes": ["*"]}
        made = self.expect(self.ada.post("/v1/workspaces/system/keys", body), 201)
        job = {"name": "job", "scopes": ["keys:read"], "trust": self.provider.trust()}
        workload = self.expect(self.server.client(made["token"]).post("/v1/workloads", job), 201)
        seen = self.admin(["keys:read"]).id
        self.expect(self.ada.post(f"/v1/keys/{seen}:rotate", {}))
        _, ren = self.person("ren", "reviewers")
        review = self.open("system")
        for key in (made["key"]["id"], workload["id"], seen):
            self.refused(self.keep(review, key), 403, "own_request")
            self.expect(self.keep(review, key, ren))

    def test_a_workload_belongs_to_whoever_edited_its_trust_last(self):
        job = {"name": "shared", "scopes": ["keys:read"], "trust": self.provider.trust()}
        workload = self.expect(self.ada.post("/v1/workloads", job), 201)["id"]
        _, bob = self.person("bob", "admins")
        trust = job["trust"] | {"sessionLifetime": "7m"}
        self.expect(bob.patch(f"/v1/keys/{workload}", {"trust": trust}))
        review = self.open("system")
        self.refused(self.keep(review, workload, bob), 403, "own_request")
        self.expect(self.keep(review, workload))

    def test_a_role_that_a_new_rule_may_raise_is_certified_as_raised(self):
        lee, _ = self.person("lee", "keepers")
        self.set_roles([{"claims": {"groups": "owners"}, "scopes": ["*"]}, *ROLES])
        review = self.open("system")
        self.expect(self.keep(review, lee))
        self.assertIn(["*"], [one["scopes"] for one in self.items(review)[lee]["effective"]])

    def test_a_raised_rule_reopens_its_people(self):
        (kim, _), (ren, _) = self.person("kim", "keepers"), self.person("ren", "reviewers")
        review = self.open("system")
        self.expect(self.decide(review, {kim: "keep", ren: "keep"}))
        self.set_roles(RAISED)
        self.assertEqual(list(self.items(review, "decision=keep")), [ren])
        self.expect(self.keep(review, kim))

    def test_both_verifiers_find_a_key_that_was_left_out(self):
        home = self.workspace()
        self.key(home, scopes=["b:read"])
        seq = self.review(self.open(home, scope="a:read"))["seq"]
        self.forgery_fails(self.exported(), seq, b"a:read", b"b:read", "does not list the keys")


class Reports(ChangeSteps, TerminalCase):
    def test_the_report_proves_what_an_agent_key_can_do(self):
        home = self.workspace()
        path = f"/v1/workspaces/{home}"
        self.expect(self.root.put(f"{path}/customers/acme", {"quota": {"limit": 5}}), 201)
        key = self.key(home, owner="acme", scopes=["*"], resource={"kind": "agent", "id": "7"}).id
        self.expect(self.root.patch(path, {"resourceScopes": {"agent": ["a:read"]}, "force": True}))
        review = self.open(home)
        self.reopens(review, key, "patch", f"{path}/customers/acme", {"quota": {"limit": 6}})
        self.reopens(review, key, "patch", path, {"resourceScopes": {"agent": ["a:*"]}})
        self.expect(self.keep(review, key))
        self.expect(self.close(review))
        report = self.report(review)
        self.verifies(report, "1 kept")
        self.fails(report.replace('"a:*"', '"a:read"'), "`effective`")
        self.assertIn(",a:*", self.report(review, "-o", "csv"))

    def test_the_signature_covers_roles_sign_on_rules_and_edge_groups(self):
        kim, _ = self.person("kim", "keepers")
        review = self.open("system")
        self.set_roles(RAISED)
        _, ren = self.person("ren", "reviewers")
        self.expect(self.decide(review, dict.fromkeys(self.items(review), "keep"), ren))
        self.refused(self.close(review), 409, "rules_widened")
        sign = ("reviews", "sign", review, "--yes", "--rules-as-of")
        seen = self.review(review)["rulesAsOf"]
        group = {"name": "shop", "workspaces": [self.workspace()], "disclose": ["owner"]}
        self.expect(self.root.post("/v1/edge-groups", group), 201)
        self.cli(*sign, seen, token=self.ada_token, status=5)
        shown = self.review(review)
        self.cli(*sign, shown["rulesAsOf"], token=self.ada_token)

        text = self.report(review)
        self.verifies(text, "kept")
        report = json.loads(text)
        rules = report["report"]["review"]["rules"]
        self.assertEqual(rules, shown["rules"])
        self.assertEqual((rules[2]["claims"], rules[2]["scopes"]), (["groups=keepers"], ["*"]))
        self.assertEqual(rules[-1], {"kind": "edge_group", **group})
        item = next(one for one in report["items"] if one["keyId"] == kim)
        self.assertEqual(item["effective"], [{"scopes": ["*"], "workspace": None, "unknown": None}])
        self.fails(text.replace("groups=keepers", "groups=nobody"), "`rules`")
        report["report"]["receipts"].pop()
        self.fails(json.dumps(report), "rule")

        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": "system"})
        client, path = self.server.client(bound.token), f"/v1/reviews/{review}"
        self.assertNotIn("rules", self.expect(client.get(path)))
        self.refused(client.get(f"{path}/receipts"), 403, "beyond_authority")
        closed = self.pages("/v1/events?type=ReviewClosed")[-1]["seq"]
        old, new = (seq.to_bytes(8, "little") for seq in (shown["rulesAsOf"], seen + 1))
        self.forgery_fails(self.exported(), closed, old, new, "rules that were in force")

    def test_a_plans_scopes_and_named_limits_are_part_of_what_is_kept(self) -> None:
        home = self.workspace()
        path = f"/v1/workspaces/{home}"
        daily = {"kind": "quota", "meter": "checks", "limit": 5, "window": "day"}
        plan = {"slug": "p", "name": "P", "scopes": ["a:read"], "namedLimits": {"daily": daily}}
        self.expect(self.root.post(f"{path}/plans", plan), 201)
        self.expect(self.root.put(f"{path}/customers/acme", {"plan": "p"}), 201)
        key = self.key(home, owner="acme", scopes=["*"]).id
        review = self.open(home)
        self.assertEqual(self.items(review)[key]["limitedTo"], ["a:read"])
        for patch in ({"scopes": ["a:*"]}, {"namedLimits": {"daily": {"overage": 1}}}):
            self.reopens(review, key, "patch", f"{path}/plans/p", patch)
        self.expect(self.keep(review, key))
        self.expect(self.root.patch(f"{path}/plans/p", {"namedLimits": {"daily": {"limit": 4}}}))
        self.expect(self.close(review))
        self.verifies(self.report(review), "1 kept")


class FromFormat4(ChangeSteps, OldLedgerCase):
    """That format states neither what a kept key could do, nor the sign-on rules."""

    recording = "audit"

    def test_signed_reviews_verify_and_are_reported_as_before(self) -> None:
        for review, stored in self.notes["reports"].items():
            served = self.report(review)
            for text in (stored, served):
                self.verifies(text, "kept")
                self.assertNotIn("rules", json.loads(text)["report"]["review"])
            self.assertEqual(without_receipts(served), without_receipts(stored))

    def test_an_open_review_is_signed_with_its_earlier_decisions(self) -> None:
        review = self.notes["open"]
        self.expect(self.close(review))
        report = self.report(review)
        self.verifies(report, "1 kept")
        self.assertNotIn("effective", json.loads(report)["items"][0])
        self.exported()

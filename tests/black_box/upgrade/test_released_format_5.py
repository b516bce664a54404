"""Verifiers that end at format 4 never call a sound ledger of format 5 forged."""

import subprocess
import sys

from audit.paged_proof import verifier_key
from harness.budget import budget
from harness.cases import MovedClockCase, made_up_token, numbers
from harness.identity_provider import SERVE_FLAGS
from harness.light_edge import LightEdge, make_group
from harness.moved_clock import HOUR
from harness.program import ROOT, eventually, run_program
from harness.terminal import TerminalCase
from reviews.review_steps import ReviewSteps

from upgrade.released import RELEASE_0_3_0, RunsProgram

RELEASE = RELEASE_0_3_0  # verifiers ignore `--format-max`, so no newer release can stand in
SCRIPTS = "verify_export.py", "verify_key_proof.py"
NEW_EVENTS = "FormatRaised", "SettingsStated", "RequestAnswered", "StatementsPosted"
VERIFIED, NEWER = 0, 1


class ReleasedEdge(RunsProgram, LightEdge):
    program = RELEASE


class OldVerifiers(ReviewSteps, TerminalCase, MovedClockCase):
    format = 4
    arguments = (*SERVE_FLAGS, "--seal-interval", "100ms")

    def setUp(self):
        self.trust = "--key", verifier_key(self.server)
        for name in SCRIPTS:
            show = ["git", "-C", ROOT, "show", f"{RELEASE.commit}:tools/{name}"]
            (self.server.directory / name).write_bytes(subprocess.check_output(show))

    def new_path(self):
        return self.server.directory / f"file-{next(numbers)}"

    def says(self, verdict, *arguments, binary=None):
        environment = self.environment() | self.server.environment
        result = run_program(*arguments, binary=binary or RELEASE.binary, environment=environment)
        with self.subTest(arguments):
            self.assertEqual(result.returncode, verdict, result.stderr)
            if verdict == NEWER:
                self.assertIn("it needs a newer version", result.stderr)

    def file_gets(self, verdict, path, script=SCRIPTS[0]):
        self.cli("audit", "verify", *self.trust, "--file", path)
        self.says(verdict, "audit", "verify", *self.trust, "--file", path)
        self.says(verdict, self.server.directory / script, *self.trust, path, binary=sys.executable)

    def events(self, kind):
        return self.expect(self.root.get(f"/v1/events?type={kind}"))["items"]

    def upgrade_beside_an_old_edge(self, home):
        edge = ReleasedEdge(self.server, make_group(self.server, "old", [home]))
        self.addCleanup(edge.close)
        edge.start()
        refusal = self.problem(self.root.post("/v1/ledger:upgrade", {"format": 5}), 409)
        self.assertEqual(refusal["rule"], "edge_too_old")
        edge.stop()
        self.cli("ledger", "upgrade")

    def use_format_5(self, home):
        """Returns the IDs of the keys whose own histories have something of format 5."""
        base = f"/v1/workspaces/{home}"
        quota = {"limit": 100, "window": "day", "overdraft": 5}
        for slug in "free", "pro":
            plan = {"slug": slug, "name": slug, "quota": quota}
            plan["keyRateLimit"] = {"limit": 100, "window": "1s"}
            self.expect(self.root.post(f"{base}/plans", plan), 201)
        rules = {"staleFor": "1m", "defaultPlan": "free", "resourceScopes": {"agent": ["a:read"]}}
        self.expect(self.root.patch(base, rules))
        terms = {"plan": "free", "nextPlan": "pro", "quota": {"limit": 50}}
        self.expect(self.root.put(f"{base}/customers/globex", terms), 201)
        billed, credited = self.key(home, owner="globex"), self.key(home, quota={"limit": 9})
        self.assertEqual(self.code(billed.token), "valid")
        for action in "charge", "refund":
            self.act(billed.id, action, {"cost": 2})
        for units in 5, -2:
            self.act(credited.id, "credit", {"units": units})
        self.cli("workspaces", "update", home, "--derived-tokens", "1h")
        parent = self.key(home, scopes=["a:read"])
        form = f"grant_type=client_credentials&client_id={parent.id}&client_secret={parent.token}"
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        derived = self.expect(self.anonymous.post("/v1/token", form.encode(), headers=headers))
        self.assertEqual(self.code(derived["access_token"], durable=True), "valid")
        self.problem(self.server.client(made_up_token("kl", "admin")).get(base), 401)
        return [parent.id, billed.document["account"], billed.id, credited.id]

    def signed_review(self, **fields):
        """The key is widened after it was kept, and kept again."""
        home = self.workspace()
        key, review = self.key(home, **fields).id, self.open(home)
        self.expect(self.decide(review, {key: "keep"}))
        self.expect(self.root.put(f"/v1/keys/{key}/scopes", {"scopes": ["*"]}))
        self.expect(self.decide(review, {key: "keep"}, revision=2))
        return self.signed_report(review)

    def review_of_administrators(self):
        """It has Ada, and Bob keeps her. He signs in later, so it doesn't have him."""
        review = self.open("system")
        bob = self.server.client(self.session(f"bob{next(numbers)}", "admins"))
        for key, item in self.items(review).items():
            self.expect(self.decide(review, {key: "keep"}, bob, item["currentRevision"]))
        return self.signed_report(review)

    def signed_report(self, review):
        self.expect(self.close(review))
        path = self.new_path()
        path.write_text(self.cli("audit", "report", "review", review, "-o", "json").stdout)
        return path

    def ask_about_key(self, verdict, key):
        proof = self.new_path()
        self.cli("audit", "prove", key, "--to", proof)
        self.file_gets(verdict, proof, SCRIPTS[1])
        self.says(verdict, "audit", "prove", key, *self.trust)
        self.says(verdict, "audit", "report", "key", key, *self.trust)

    def ask_about_export(self):
        export, data = self.new_path(), ("--data", self.server.data)
        self.cli("audit", "export", *data, "--format", "tiles", "--to", export)
        self.file_gets(NEWER, export)
        return export

    def ask_about_ledger(self, state, *archive):
        self.says(NEWER, "audit", "verify", "--data", self.server.data)
        for known in state, self.new_path():
            self.says(NEWER, "audit", "watch", "--once", "--state", known, *self.trust, *archive)
        self.says(VERIFIED, "audit", "report", "all", "--to", self.new_path(), *self.trust)

    def ask_about_receipt(self, kind):
        seq = eventually(lambda: self.events(kind), 20, kind)[0]["seq"]
        route, receipt = f"/v1/ledger/receipts/{seq}", self.new_path()
        eventually(lambda: self.root.get(route).status == 200)
        receipt.write_bytes(self.root.get(route).body)
        self.says(NEWER, "audit", "verify-receipt", *self.trust, receipt)
        self.file_gets(NEWER, receipt)

    def remove_details(self):
        """Nothing is removed within an hour of a summary."""

        def retention():
            return self.expect(self.root.get("/v1/ledger/retention"))

        self.expect(self.root.put("/v1/ledger/retention", {"details": "1d", "reads": "1d"}))
        for hours in (47, *[2] * 5):
            summary = eventually(lambda: retention()["summary"], 20, "a summary")
            self.server.stop()
            self.clock.move(hours * HOUR)
            self.server.start()
            self.connect()

            def settled(before=summary):
                rule = retention()
                return (rule["removed"]["details"] or rule["summary"] != before) and rule

            if eventually(settled, 20, "a removal or another summary")["removed"]["details"]:
                return
        self.fail("nothing was removed")

    def test_they_verify_what_they_know_and_ask_for_a_newer_version_otherwise(self):
        home, state = self.workspace(), self.new_path()
        self.sign_on()
        self.says(VERIFIED, "audit", "watch", "--once", "--state", state, *self.trust)
        self.file_gets(VERIFIED, self.review_of_administrators())
        self.upgrade_beside_an_old_edge(home)
        newer = self.use_format_5(home)
        plain = self.admin(["keys:check"])
        self.verify(made_up_token(), self.server.client(plain.token))
        self.problem(self.server.client(plain.token).get("/v1/workspaces"), 403)
        self.document(plain.id)
        self.file_gets(VERIFIED, self.signed_review())
        self.file_gets(NEWER, self.signed_review(quota={"limit": 9, "overdraft": 1}))
        self.file_gets(NEWER, self.review_of_administrators())
        for key in budget(newer[:1], newer):
            self.ask_about_key(NEWER, key)
        self.ask_about_key(VERIFIED, plain.id)
        self.ask_about_ledger(state)
        self.import_keys(self.workspace(), 256)  # only whole bundles are removed
        self.restart()
        archive = self.ask_about_export()

        first = self.events("RequestAnswered")[0]
        self.remove_details()
        eventually(lambda: first not in self.events("RequestAnswered"), 20, "its removal")
        self.ask_about_key(NEWER, newer[1])
        self.ask_about_key(VERIFIED, plain.id)
        self.ask_about_ledger(state, "--archive", archive)
        for kind in budget(["RequestAnswered"], NEW_EVENTS):
            self.ask_about_receipt(kind)

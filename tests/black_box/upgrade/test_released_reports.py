"""An auditor who keeps 0.4.0 can still verify every report of a ledger in format 5."""

import json

from audit.auditor import INTEGRITY
from audit.test_export_reports import ExportCase, cover_up, edit
from audit.test_instant_access import SetBackCase
from audit.test_rebound_access import ReboundCase
from audit.test_unknown_periods import PeriodCase
from harness.cases import seconds_of, wait_past
from harness.moved_clock import HOUR
from harness.program import run_program

from upgrade.released import RELEASE_0_4_0


class OldAuditor(ExportCase):
    format = 5

    def setUp(self):
        key = self.key(self.workspace(), scopes=["a:read"])
        # The released verifier rejects a row of access that ended in the millisecond of its grant.
        wait_past(seconds_of(key.document["createdAt"]))
        self.act(key.id, "revoke")

    def old_audit(self, *arguments, status=0):
        environment = self.environment()
        result = run_program(
            "audit", *arguments, binary=RELEASE_0_4_0.binary, environment=environment
        )
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout

    def test_it_verifies_access_and_requests_in_folders_of_their_own(self):
        folders = [self.save(name) for name in ("access", "requests")]
        source = self.source()
        for folder in folders:
            self.old_audit("verify-reports", folder, *source)

    def test_both_programs_verify_its_own_folder_of_all_reports(self):
        folder = self.new_path()
        self.old_audit("report", "all", "--to", folder)
        source = self.source()
        self.old_audit("verify-reports", folder, *source)
        self.check(folder, source)

    def test_in_a_new_folder_it_objects_only_to_the_two_added_files(self):
        folder = self.save("all")
        said = self.old_audit("verify-reports", folder, *self.source(), status=INTEGRITY)
        for name in "access", "requests":
            self.assertIn(f"{name}.json: added file", said)
            (folder / f"{name}.json").unlink()
        cover_up(folder)
        self.old_audit("verify-reports", folder, *self.source())

    def test_its_folder_may_omit_a_key_that_was_not_valid_yet(self):
        pending = self.admin(["*"], notBefore="2099-01-01T00:00:00Z")
        folder = self.new_path()
        self.old_audit("report", "privileged", "--to", folder)
        source = self.source()
        omitted = f"omits a key that wasn't valid yet (keyId {pending.id}"
        self.assertIn(omitted, self.check(folder, source))
        self.assertIn(omitted, self.check(folder, source, "--strict", status=INTEGRITY))
        self.act(pending.id, "revoke")


class OldAuditorAfterTheClockWasSetBack(SetBackCase):
    format = 5
    old_audit = OldAuditor.old_audit

    def test_its_folder_may_omit_access_that_took_no_time(self):
        key, _ = self.use_and_revoke_in_no_time(self.workspace())
        folder, source = self.new_path(), self.source()
        self.old_audit("report", "access", *source, "--to", folder)
        omitted = f"omits access that began and ended at one time (keyId {key.id}"
        self.assertIn(omitted, self.check(folder, source))
        self.assertIn(omitted, self.check(folder, source, "--strict", status=INTEGRITY))

    def test_both_programs_verify_the_folder_that_it_gets_from_this_server(self):
        home = self.workspace()
        self.stop_time()
        resumed = self.key(home, scopes=["*"])
        for action in ("suspend", "resume"):
            self.act(resumed.id, action)
        self.clock.move(HOUR + 1)
        self.use_and_revoke_in_no_time(home)
        folder = self.new_path()
        self.old_audit("report", "access", "--to", folder)
        source = self.source()
        self.old_audit("verify-reports", folder, *source)
        self.assertIn(f"ended at one time (keyId {resumed.id}", self.check(folder, source))


class OldAuditorOfAReboundKey(ReboundCase):
    format = 5
    old_audit = OldAuditor.old_audit

    def test_its_folder_may_omit_access_of_that_key(self):
        key = self.moved_key(self.workspace(), ["a:read"], ["*"])
        folder, source = self.new_path(), self.source()
        self.old_audit("report", "access", *source, "--to", folder)
        omitted = f"omits access of a key whose resource was changed (keyId {key.id}"
        self.assertIn(omitted, self.check(folder, source))
        self.assertIn(omitted, self.check(folder, source, "--strict", status=INTEGRITY))

    def test_no_other_missing_row_is_excused(self):
        home = self.workspace()
        renamed = self.key(home, scopes=["*"], resource={"kind": "agent", "id": "a1"})
        self.expect(self.root.patch(f"/v1/keys/{renamed.id}", {"name": "Renamed"}))
        moved = self.moved_key(home, ["a:read"], ["*"])
        source = self.source()
        for key, flags in (renamed, ()), (moved, ("--scope", "a:read")):
            folder = self.new_path()
            self.old_audit("report", "access", *source, *flags, "--to", folder)
            rows = json.loads((folder / "access.json").read_text())["items"]
            kept = [row for row in rows if row["keyId"] != key.id]
            edit(folder / "access.json", lambda saved, kept=kept: saved.update(items=kept))
            cover_up(folder)
            said = self.check(folder, source, *flags, status=INTEGRITY)
            self.assertRegex(said, f"missing row.*{key.id}")


class OldAuditorAfterARestore(PeriodCase):
    old_audit = OldAuditor.old_audit

    def test_its_folder_may_count_from_a_repeated_revocation(self):
        key = self.key(self.workspace())
        self.restore(self.back_up(), "--log-key", self.signing_key)
        self.verify(key.token, durable=True)
        self.act(key.id, "revoke")
        folder = self.new_path()
        self.old_audit("report", "revocations", "--to", folder)
        self.assertIn("does not say that it may be incomplete", self.check(folder, self.source()))

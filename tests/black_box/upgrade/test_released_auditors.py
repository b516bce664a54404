"""Today's verifier accepts the reports of each release since 0.5.0, and still finds forgeries.

test_released_reports.py and test_released_periods.py have what 0.4.0 can and can't do.
"""

import shutil

from audit.auditor import INTEGRITY
from audit.test_access_rows import RowWorld
from audit.test_export_reports import ExportCase, cover_up, edit
from audit.test_unknown_periods import PeriodCase
from harness.budget import SEED, budget
from harness.cases import rfc3339, seconds_of
from harness.moved_clock import DAY, QUIET_MOMENT, ServerClock

from upgrade.history import History, Ledger
from upgrade.released import TODAY, add_case, releases_reading


class TwoAuditors:
    release = None

    @classmethod
    def prepare_server(cls):
        cls.server = Ledger(TODAY, 0)
        cls.addClassCleanup(cls.server.close)

    def all_reports(self, program, *flags):
        folder = self.new_path()
        arguments = "report", "all", *flags, "--to", folder
        self.offline(*arguments, binary=program.binary, environment=self.environment())
        return folder

    def assert_accepted(self):
        programs = self.release, TODAY
        folders = [
            self.all_reports(one, "-o", form) for one in programs for form in ("json", "csv")
        ]
        source = self.source()
        for folder in folders:
            self.check(folder, source, "--strict")
        # Reports from an export lack personal values, which `--strict` counts as a difference.
        for program in programs:
            self.check(self.all_reports(program, *source), source)

    def test_the_reports_of_both_verify_before_and_after_a_restore(self):
        history = History(self.server, self.format, "acme")
        history.write()
        history.check_all()
        self.restart()
        self.assert_accepted()
        self.restore(self.back_up(), "--log-key", self.signing_key)
        self.verify(history.tokens["plain"], durable=True)
        self.act(history.ids["plain"], "revoke")
        self.assert_accepted()


class MergedRows:
    """The release is the server too, so it merges the rows of a random history."""

    release, all_reports = None, TwoAuditors.all_reports

    @classmethod
    def prepare_server(cls):
        cls.server = Ledger(cls.release, 0)
        cls.addClassCleanup(cls.server.close)
        cls.clock = ServerClock(cls.server, QUIET_MOMENT)
        cls.server.environment = cls.clock.environment

    def assert_refuted(self, folder, file, key, changes):
        """Each change gets the file's rows, and the first row of the key."""
        source = self.source()
        for change in changes:

            def forge(saved, change=change):
                rows = saved["items"]
                change(rows, next(row for row in rows if row.get("keyId", row.get("id")) == key))

            copy = shutil.copytree(folder, self.new_path())
            edit(copy / file, forge)
            cover_up(copy)
            self.assertRegex(self.check(copy, source, status=INTEGRITY), f"{file}: .* row.*{key}")

    def test_a_later_grant_cannot_be_stretched_or_blamed_on_another(self):
        key, other = self.admin(["keys:read"]), self.admin(["*"])
        for scopes in (["*"], ["keys:read"]):
            self.clock.move(60)
            self.expect(self.root.put(f"/v1/keys/{key.id}/scopes", {"scopes": scopes}))
        changes = (
            lambda _, row: row["actor"].update(id=other.id),
            lambda _, row: row.update(reason="made up"),
            lambda _, row: row.update({"from": key.document["createdAt"]}),
        )
        self.assert_refuted(self.all_reports(self.release), "access.json", key.id, changes)

    def test_a_plan_that_was_due_excuses_only_the_scopes(self):
        home = self.workspace()
        base = f"/v1/workspaces/{home}"
        for slug, scopes in (("small", ["a:r"]), ("other", ["b:r"]), ("wide", ["a:*", "b:r"])):
            self.expect(self.root.post(f"{base}/plans", {"slug": slug, "scopes": scopes}), 201)
        self.expect(self.root.put(f"{base}/customers/ada", {"plan": "small"}), 201)
        key = self.key(home, owner="ada", scopes=["a:*"]).id
        # The release lists this key with its plan's scopes.
        self.key(home, scopes=["a:r"], plan="wide")
        moved = self.expect(self.root.patch(f"{base}/customers/ada", {"nextPlan": "other"}))
        self.server.stop()
        self.clock.move(33 * DAY)
        self.server.start()
        self.connect()
        self.clock.move(60)
        due = "--as-of", rfc3339(seconds_of(moved["nextPlanAt"]) + 60)
        folder = self.all_reports(self.release, *due)
        since = "--since", moved["nextPlanAt"]
        late = [self.all_reports(self.release, *since, "-o", form) for form in ("json", "csv")]
        source = self.source()
        self.check(folder, source, "--strict")
        for one in late:
            self.check(one, source, "--strict", *since)
        changes = (lambda rows, row: rows.remove(row), lambda _, row: row.update(status="revoked"))
        self.assert_refuted(folder, "inventory.json", key, changes)
        invented = {"scope": "*"}, {"owner": "peggy"}, {"workspace": "system"}
        changes = [
            lambda rows, row, more=more: rows.append(row | {"from": due[1]} | more)
            for more in invented
        ]
        self.assert_refuted(folder, "access.json", key, changes)

    def test_a_limited_wildcard_backs_both_of_its_rows(self):
        home = self.workspace()
        base = f"/v1/workspaces/{home}"
        self.expect(self.root.post(f"{base}/plans", {"slug": "small"}), 201)
        key = self.key(home, plan="small", scopes=["a:r"]).id
        self.expect(self.root.put(f"/v1/keys/{key}/scopes", {"scopes": ["a:*"]}))
        # The release has a row for each scope that the key ever had, so the last change gets two.
        for scopes in ([], ["a:r"]):
            self.clock.move(60)
            self.expect(self.root.patch(f"{base}/plans/small", {"scopes": scopes}))
        self.clock.move(60)
        folder = self.all_reports(self.release)
        self.check(folder, self.source(), "--strict")
        invented = [lambda rows, row: rows.append(row | {"scope": "*"})]
        self.assert_refuted(folder, "access.json", key, invented)

    def test_its_folders_verify_and_forged_ones_do_not(self):
        world = RowWorld(self, SEED)
        world.play(budget(90, 400))
        mallory = self.admin(["*"], name="mallory", owner="mallory")
        for _ in range(2):
            self.clock.move(60)
            self.expect(self.root.patch(f"/v1/keys/{mallory.id}", {"owner": "walter"}))
        self.act(mallory.id, "revoke")
        scopes = "--scope", "a:r", "--scope", "keys:write"
        questions = [(), ("-o", "csv"), scopes]
        questions += [("--as-of", at, *scopes) for at, _ in world.moments[29::30]]
        questions += [("--as-of", at) for at, _ in world.moments[15::8]]
        questions += [("--since", at) for at, _ in world.moments[15::20]]
        cases = [(self.all_reports(self.release, *flags), flags) for flags in questions]
        cases += [(self.all_reports(TODAY, *flags), flags) for flags in questions[:3]]
        source = self.source()
        for folder, flags in cases:
            filters = flags[flags.index("--scope") :] if "--scope" in flags else ()
            self.check(folder, source, "--strict", *filters, *(flags * ("--since" in flags)))
        self.check(self.all_reports(self.release, *source), source)

        folder = cases[0][0]
        self.assertIn(f"name, scopes and grant of {mallory.id}", self.check(folder, source))
        changes = (
            lambda rows, row: rows.remove(row),
            lambda _, row: row.update(to=row["from"]),
            lambda _, row: row.update(to="2099-01-01T00:00:00.000Z"),
            lambda _, row: row.update(scope="keys:read"),
            lambda _, row: row.update(owner="peggy"),
            lambda _, row: row["actor"].update(id=mallory.id),
        )
        self.assert_refuted(folder, "access.json", mallory.id, changes)


for release in releases_reading(6):
    bases, name = (TwoAuditors, PeriodCase), f"With_{release.commit}"
    add_case(globals(), bases, name, release=release, format=release.format)
    if release.format == 6:
        add_case(globals(), (MergedRows, ExportCase), f"Of_{release.commit}", release=release)

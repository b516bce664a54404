"""Every column of a report about access must agree with what real checks answered at that time.

Each step is one request. The model knows no rule of plans or scopes: it only notes what the keys
could do after each step, and who took the step.
"""

import collections
import dataclasses
import random

from harness.budget import SEED, budget
from harness.cases import MovedClockCase, numbers, rfc3339
from harness.program import eventually

from audit.auditor import INTEGRITY
from audit.test_export_reports import ERROR, ExportCase, cover_up, edit

# No list names the last two, so only a wildcard allows them.
SCOPES = ("a:r", "a:w", "b:r", "a:x", "z:z")
LISTS = (["*"], ["a:*"], ["a:r"], ["a:r", "b:r"], ["a:*", "a:r"], ["*", "b:r"], [])
CAPS = (None, None, ["a:r"], ["a:*"], ["a:r", "a:w", "b:r"], [])
ADMIN_SCOPES = ("keys:read", "keys:write", "cluster:read")
ADMIN_LISTS = (["*"], ["keys:*"], ["keys:read"], ["keys:write", "cluster:read"])
PLANS, CUSTOMERS, PEOPLE = ("small", "large"), ("ada", "bob"), ("mallory", "walter", "peggy")
DAY = 86_400


def allows(held, scope):
    return held in (None, "*", scope, scope.split(":")[0] + ":*")


def rows_at(rows, key, at):
    return [row for row in rows if row["keyId"] == key and row["from"] <= at < row["to"]]


@dataclasses.dataclass(frozen=True)
class Step:
    seq: int
    author: str
    reason: str


@dataclasses.dataclass
class Seen:
    """A key after a step. `holds` has the scopes that checks allowed, by the scope that it held."""

    name: str = ""
    owner: str = ""
    resource: str | None = None
    holds: dict = dataclasses.field(default_factory=dict)
    granted: dict = dataclasses.field(default_factory=dict, compare=False)
    changed: Step | None = dataclasses.field(default=None, compare=False)

    def usable(self):
        return set().union(*self.holds.values())


class RowWorld:
    def __init__(self, case, seed):
        self.case, self.pick = case, random.Random(seed).choice
        self.home = case.workspace(requireCustomer=False)
        self.base = f"/v1/workspaces/{self.home}"
        self.authors = [case.admin(["*"]) for _ in range(3)]
        self.probed = f"/v1/keys/{case.key(case.workspace()).id}"
        for plan in PLANS:
            case.expect(case.root.post(f"{self.base}/plans", {"slug": plan}), 201)
        for owner in CUSTOMERS:
            path = f"{self.base}/customers/{owner}"
            case.expect(case.root.put(path, {"plan": PLANS[0]}), 201)
        self.tokens, self.admins, self.seen = {}, set(), collections.defaultdict(Seen)
        self.moments = []

    def take(self, method, path, body):
        author, reason = self.pick(self.authors), f"reason {next(numbers)}"
        self.case.clock.move(60)
        answer = self.case.root.request(method, path, body | {"reason": reason}, token=author.token)
        self.case.assertIn(answer.status, (200, 201, 400, 409), answer)
        if answer.status >= 400:
            return None
        if "token" in answer.json:
            self.tokens[answer.json["key"]["id"]] = answer.json["token"]
            if "/system/" in path:
                self.admins.add(answer.json["key"]["id"])
        step = Step(answer.seq, author.id, reason)
        self.observe(step)
        return step

    def create(self):
        body = {"name": "first", "environment": "live", "scopes": self.pick(LISTS)}
        self.take("POST", f"{self.base}/keys", body | {"owner": self.pick(CUSTOMERS + PEOPLE)})

    def create_admin(self):
        body = {"name": "first", "owner": self.pick(PEOPLE), "environment": "admin"}
        self.take("POST", "/v1/workspaces/system/keys", body | {"scopes": self.pick(ADMIN_LISTS)})

    def change_key(self):
        key = self.pick(list(self.tokens))
        patches = [{"name": self.pick(PEOPLE)}, {"owner": self.pick(PEOPLE)}]
        if key not in self.admins:
            patches.append({"resource": self.pick((None, {"kind": "agent", "id": "1"}))})
            patches.append({"plan": self.pick((None, *PLANS))})
        self.take("PATCH", f"/v1/keys/{key}", self.pick(patches))

    def change_scopes(self):
        key = self.pick(list(self.tokens))
        scopes = self.pick(ADMIN_LISTS if key in self.admins else LISTS)
        self.take("PUT", f"/v1/keys/{key}/scopes", {"scopes": scopes})

    def change_status(self):
        action = self.pick(("suspend", "resume", "resume", "resume", "revoke"))
        self.take("POST", f"/v1/keys/{self.pick(list(self.tokens))}:{action}", {})

    def change_plan(self):
        self.take("PATCH", f"{self.base}/plans/{self.pick(PLANS)}", {"scopes": self.pick(CAPS)})

    def change_workspace(self):
        limit = {"resourceScopes": self.pick((None, {"agent": ["a:*"]}))}
        empty = {"emptyScopes": self.pick(("all", "none"))}
        self.take("PATCH", self.base, self.pick((limit, empty)))

    def move_customer(self):
        path = f"{self.base}/customers/{self.pick(CUSTOMERS)}"
        self.take("PATCH", path, {"plan": self.pick(PLANS)})

    def start_next_plan(self):
        """The server is down when the plan falls due, so the event that says so comes later."""
        path = f"{self.base}/customers/{self.pick(CUSTOMERS)}"
        (other,) = set(PLANS) - {self.case.expect(self.case.root.get(path))["plan"]}
        step = self.take("PATCH", path, {"nextPlan": other})
        due = self.case.expect(self.case.root.get(path))["nextPlanAt"]
        self.case.server.stop()
        self.case.clock.move(33 * DAY)
        self.case.server.start()
        self.case.connect()
        self.observe(step, due)

    def allowed(self, key, resource):
        token = self.tokens[key]
        if key not in self.admins:
            codes = {one: self.case.code(token, scopes=[one], resource=resource) for one in SCOPES}
            return {scope for scope, code in codes.items() if code == "valid"}
        probes = ("GET", self.probed), ("PATCH", self.probed, {}), ("GET", "/v1/edge-groups")
        answers = [self.case.root.request(*probe, token=token) for probe in probes]
        return {one for one, got in zip(ADMIN_SCOPES, answers, strict=True) if got.status == 200}

    def observe(self, step, at=None):
        for key in self.tokens:
            document, before = self.case.document(key), self.seen[key]
            bound = document["resource"]
            now = Seen(document["name"], document["owner"], bound and "agent/1")
            allowed = self.allowed(key, bound)
            for held in document["scopes"] or [None]:
                if usable := {scope for scope in allowed if allows(held, scope)}:
                    is_kept = before.holds.get(held) == usable and before.resource == now.resource
                    now.holds[held] = usable
                    now.granted[held] = before.granted[held] if is_kept else step
            self.case.assertEqual(now.usable(), allowed)
            now.changed = before.changed if now == before else step
            self.seen[key] = now
        self.moments.append((at or rfc3339(self.case.clock.now() + 1), dict(self.seen)))

    def play(self, steps):
        changes = [self.change_key, self.change_scopes, self.change_plan] * 3
        changes += [self.change_status, self.change_workspace, self.move_customer]
        for count in range(steps):
            if count % 12 < 2:
                (self.create, self.create_admin)[count % 24 == 1]()
            else:
                (self.start_next_plan if count % 30 == 29 else self.pick(changes))()
        self.case.clock.move(60)
        later = self.case.key(self.case.workspace()).document["seq"]
        eventually(lambda: self.case.checkpoint_size() > later)


class Model(MovedClockCase, ExportCase):
    def agree(self, column, said, true, context):
        """Counts every wrong column, so that one failure doesn't hide the others."""
        if said != true:
            self.wrong[column] += 1
            self.examples.setdefault(column, (said, true, context))

    def compare_row(self, row, seen):
        self.agree("name", row["name"], seen.name, row)
        self.agree("owner", row["owner"], seen.owner, row)
        self.agree("resource", row.get("resource"), seen.resource, row)
        held = None if None in seen.holds else row.get("heldScope", row["scope"])
        self.agree("heldScope", held in seen.holds, True, (row, seen))
        if step := seen.granted.get(held):
            said = Step(row["sinceSeq"], row["actor"]["id"], row["reason"])
            self.agree("sinceSeq, actor, reason", said, step, row)
            said = row.get("changedSeq", said.seq), row.get("changedBy", said.author)
            self.agree("changedSeq, changedBy", said, (seen.changed.seq, seen.changed.author), row)

    def compare_rows(self, rows, asked=None):
        for at, keys in self.world.moments:
            for key, seen in keys.items():
                known = ADMIN_SCOPES if key in self.world.admins else SCOPES
                if asked and asked not in known:
                    continue
                found = rows_at(rows, key, at)
                for row in found:
                    self.compare_row(row, seen)
                claimed = {one for one in known for row in found if allows(row["scope"], one)}
                if asked:
                    self.agree("from, to", len(found), int(asked in seen.usable()), (at, seen))
                    self.agree("scope", claimed - seen.usable(), set(), (found, seen))
                else:
                    self.agree("scope", claimed, seen.usable(), (at, found, seen))

    def compare_runs(self, rows):
        for (begin, before), (end, after) in zip(
            self.world.moments, self.world.moments[1:], strict=False
        ):
            for key in before:
                if before[key] == after[key]:
                    self.agree("from, to", rows_at(rows, key, end), rows_at(rows, key, begin), key)

    def compare_moment(self, at, keys):
        inventory = self.by_id("inventory", "--as-of", at)
        privileged = self.items("privileged", "--as-of", at)
        for key, seen in keys.items():
            if key in self.world.admins or not seen.holds:
                continue
            listed = inventory[key]
            usable = listed.get("usableScopes", listed["scopes"] or ["*"])
            claimed = {one for one in SCOPES for scope in usable if allows(scope, one)}
            self.agree("inventory", claimed, seen.usable(), (at, listed))
            wildcards = {held or "*" for held in seen.holds if not held or held.endswith("*")}
            held = set(listed.get("heldScopes", listed["scopes"] or ["*"]))
            self.agree("inventory", wildcards - held, set(), (at, listed))
            rows = [row for row in privileged if row["keyId"] == key]
            held = {row.get("heldScope", row["scope"] or "*") for row in rows}
            self.agree("privileged", held, wildcards, (at, rows))

    def test_every_column_is_what_checks_answered(self):
        self.world = RowWorld(self, SEED)
        self.wrong, self.examples = collections.Counter(), {}
        self.world.play(budget(90, 400))
        head, rows = self.report("access")
        self.compare_rows(rows)
        self.compare_runs(rows)
        for scope in ("a:r", "z:z", "keys:write"):
            filtered = self.items("access", "--scope", scope, "--as-of", head["asOf"]["time"])
            self.compare_rows(filtered, scope)
            self.agree("--scope", [row for row in filtered if row not in rows], [], scope)
        for at, keys in self.world.moments[1::4] + self.world.moments[-1:]:
            self.compare_moment(at, keys)
        self.assertFalse(self.wrong, self.examples)
        folders = self.save("all"), self.save("access", "-o", "csv")
        source = self.source()
        for folder in folders:
            self.check(folder, source, "--strict")


class PlansScopes(ExportCase):
    def test_inventory_shows_the_keys_scopes_and_not_its_plans(self):
        home = self.workspace()
        plan = {"slug": "wide", "scopes": ["a:*", "b:r"]}
        self.expect(self.root.post(f"/v1/workspaces/{home}/plans", plan), 201)
        key = self.key(home, scopes=["a:r"], plan="wide")
        self.assertEqual(self.by_id("inventory")[key.id]["scopes"], ["a:r"])


class RenamedAdministrator(MovedClockCase, ExportCase):
    def setUp(self):
        self.key_id = self.admin(["*"], name="mallory", owner="mallory").id
        self.clock.move(60)
        patch = {"name": "walter", "owner": "walter"}
        self.expect(self.root.patch(f"/v1/keys/{self.key_id}", patch))
        self.clock.move(60)
        self.act(self.key_id, "revoke")
        self.folder = self.save("access")

    def forge(self, change, program=None):
        def change_file(saved):
            saved["report"]["program"] = program or saved["report"]["program"]
            rows = [row for row in saved.get("items", ()) if row["keyId"] == self.key_id]
            if rows:
                change(saved["items"], *rows)

        for name in ("access.json", "index.json"):
            edit(self.folder / name, change_file)
        cover_up(self.folder)

    def test_the_first_owner_cannot_be_replaced_with_the_second(self):
        self.forge(lambda _, first, second: first.update(owner=second["owner"]))
        said = self.check(self.folder, self.source(), status=INTEGRITY)
        self.assertIn('owner is "walter", but the ledger has another value', said)

    def test_a_claim_that_an_older_version_merged_the_rows_is_refuted(self):
        def merge(items, first, second):
            first.update({name: second[name] for name in ("name", "owner", "to")})
            items[:] = [row for row in items if row is not second]
            for row in items:
                for name in ("changedSeq", "changedBy"):
                    row.pop(name, None)

        self.forge(merge, "keyledger 0.5.0 (reports 2)")
        said = self.check(self.folder, self.source(), status=INTEGRITY)
        self.assertRegex(said, f"missing row.*{self.key_id}")

    def test_an_older_version_cannot_have_written_the_new_columns(self):
        self.forge(lambda *_: None, "keyledger 0.5.0 (reports 2)")
        said = self.check(self.folder, self.source(), status=INTEGRITY)
        self.assertIn("its program can't have written these columns", said)

    def test_a_folder_of_a_newer_version_is_not_called_different(self):
        (self.folder / "more").mkdir()
        for program in ("keyledger 0.5.0 (reports 5)", "keyledger 0.10.0 (reports 3)"):
            self.forge(lambda _, first, __: first.update(more="new"), program)
            said = self.check(self.folder, self.source(), status=ERROR)
            self.assertIn(f"from a newer version, {program}", said)
            self.assertNotRegex(said, "differ|added|changed")

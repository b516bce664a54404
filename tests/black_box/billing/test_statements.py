"""Each unit is on one statement, and a final statement never changes."""

import concurrent.futures
import contextlib
import random
import sys
import urllib.parse

from edges import reports
from harness.budget import LONG, SEED, budget
from harness.cases import MovedClockCase, rfc3339
from harness.light_edge import short_leases
from harness.moved_clock import DAY, HOUR
from harness.program import PATIENCE, ROOT, eventually, run_command, run_program
from harness.restorable import assert_restorable
from retention import aged_ledger as aged

MONTHLY = {"limit": 1000, "window": "month"}
DUE = 61  # seconds after its end


def pick(items, *names):
    return [tuple(item[name] for name in names) for item in items]


class StatementCase(MovedClockCase):
    @property
    def home(self):
        return f"/v1/workspaces/{self.slug}"

    def put(self, owner, **fields):
        return aged.ok(self.root.put(f"{self.home}/customers/{owner}", fields))

    def do(self, owner, action, **body):
        return self.expect(self.root.post(f"{self.home}/customers/{owner}:{action}", body))

    def plan(self, slug, **quota):
        aged.ok(self.root.post(f"{self.home}/plans", {"slug": slug, "quota": MONTHLY | quota}))

    def listed(self, query=""):
        answer = self.expect(self.root.get(f"{self.home}/statements?{query}"))
        self.assertEqual(answer["count"], len(answer["items"]))
        return answer

    def of(self, owner, query=""):
        """Oldest first."""
        path = f"{self.home}/customers/{owner}/statements?{query}"
        return self.expect(self.root.get(path))["items"][::-1]

    def start(self, *arguments):
        self.server.arguments += arguments
        self.server.start()
        self.connect()


class Requests(StatementCase):
    arguments = ("--usage-flush-interval", "5s")

    def setUp(self):
        self.slug = self.workspace()

    def test_the_current_statement_has_what_was_just_answered(self):
        self.assertEqual(self.listed("period=current")["items"], [])
        self.put("ada")
        for environment, cost in (("live", 7), ("test", 2)):
            self.verify(self.key(self.slug, owner="ada", environment=environment).token, cost=cost)
        self.do("ada", "charge", cost=30)
        self.do("ada", "refund", cost=10)
        found = pick(self.of("ada"), "allowed", "cost", "refunded", "environments", "final")
        self.assertEqual(found, [(2, 29, 10, {"live": 7, "test": 2}, False)])
        self.assertEqual(self.listed()["items"], [])

    def test_the_customer_the_portal_and_refunds_follow_the_period_of_the_statement(self):
        def change_plan(**quota):
            self.expect(self.root.patch(f"{self.home}/plans/pro", {"quota": quota}))

        def compare():
            stated = self.of("ada")[-1]
            shown = self.expect(self.root.get(f"{self.home}/customers/ada"))
            self.assertEqual(shown["period"], {name: stated[name] for name in ("from", "until")})
            return shown["period"]

        self.plan("pro")
        self.put("ada", plan="pro")
        for change in (
            lambda: self.put("ada", billingAnchor="2025-01-25"),
            lambda: change_plan(timeZone="Asia/Tokyo"),
            lambda: (self.do("ada", "close"), change_plan(window="week"), compare()),
        ):
            self.do("ada", "charge", cost=30)
            change()
            self.put("ada", quota={"limit": 500})
            self.do("ada", "charge", cost=4)
            self.do("ada", "refund", cost=10)
            split = pick(self.of("ada"), "cost", "refunded", "adjustments")[-1]
            self.assertEqual(split, (0, 4, -6))
            compare()
        opened = aged.ok(self.root.post(f"{self.home}/portal-sessions", {"owner": "ada"}))
        user = self.server.client(opened["token"])
        page = self.expect(user.get(f"/portal/{self.slug}/v1/session"))
        self.assertEqual(page["customer"]["period"], compare())
        for base in ("", f"/portal/{self.slug}"):
            self.assertIn(user.get(f"{base}{self.home}/statements").status, (401, 403, 404))

    def test_checks_during_an_adoption_are_billed_once(self):
        def check(key):
            with contextlib.closing(self.server.client()) as client:
                return client.post("/v1/verify", {"token": key.token}).json["valid"]

        self.slug = self.workspace(requireCustomer=False)
        flushed = [{"rateLimit": {"limit": 1000, "window": "1s"}}]
        flushed += [{"quota": MONTHLY | more} for more in ({"overdraft": 100}, {"lease": True})]
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            for number, limits in enumerate(flushed + [{"quota": MONTHLY}] * 3):
                owner = f"owner-{number}"
                verdicts = pool.map(check, [self.key(self.slug, owner=owner, **limits)] * 40)
                self.assertTrue(next(verdicts))
                self.put(owner)
                self.assertTrue(all(verdicts))
                with self.subTest(limits):
                    self.assertEqual(pick(self.of(owner), "allowed", "cost"), [(40, 40)])

    def test_wrong_questions_and_callers_are_refused(self):
        self.put("ada")
        bound = self.admin(["keys:read"], resource={"kind": "workspace", "id": self.workspace()})
        chance = random.Random(SEED)
        parts = ["0001-01-01", "9999-12-31", "T23:59:59Z", "-", "+", "9999", "d", "last", "\0", "é"]
        for path in (f"{self.home}/statements", f"{self.home}/customers/ada/statements"):
            for query in ("period=", "period=2025-02-30", "period=last&endedAfter=1d", "format=x"):
                self.problem(self.root.get(f"{path}?{query}"), 400)
            for key in (bound, self.admin(["events:read"])):
                self.problem(self.server.client(key.token).get(path), 403)
            for _ in range(40):
                text = urllib.parse.quote("".join(chance.choices(parts, k=chance.randint(1, 2))))
                answer = self.root.get(f"{path}?{chance.choice(['period', 'endedAfter'])}={text}")
                self.assertTrue(answer.status == 400 or "count" in answer.json, (text, answer))
        self.problem(self.root.get(f"{self.home}/customers/nobody/statements"), 404)


class Periods(StatementCase):
    def verify_export(self):
        data, export = self.server.data, self.server.directory / "export"
        made = run_program("audit", "export", "--data", data, "--format", "tiles", "--to", export)
        self.assertEqual(made.returncode, 0, made)
        verifier = [sys.executable, ROOT / "tools/verify_export.py", export]
        verdict = run_command(verifier, capture_output=True, timeout=60 * PATIENCE)
        self.assertEqual(verdict.returncode, 0, verdict)

    def test_changes_of_the_calendar_and_years_of_downtime(self):
        self.slug = self.workspace()
        self.plan("west", timeZone="America/Los_Angeles")
        self.plan("weekly", window="week", limit=50)
        self.plan("moving")
        self.put("ada", plan="west", nextPlan="weekly")
        self.put("bo", plan="moving")
        self.put("cy", plan="moving")
        for owner in ("ada", "bo", "cy"):
            self.do(owner, "charge", cost=5)
        self.do("cy", "close")
        zoned = {"quota": MONTHLY | {"timeZone": "Asia/Tokyo"}}
        self.expect(self.root.patch(f"{self.home}/plans/moving", zoned))
        self.put("bo", quota={"limit": 7})
        self.do("bo", "credit", units=9)
        self.do("bo", "credit", units=-4)
        cursor = self.listed("endedAfter=2020-01-01")
        self.assertEqual(cursor["items"], [])
        self.server.stop()
        self.clock.move(8 * 365 * DAY)  # more weeks than fit into one event, or one piece
        self.start()
        self.wait_until_recorded()
        eventually(lambda: all(one["final"] for one in self.listed()["items"]), 60, "all postings")

        ada, bo, cy = (self.of(owner) for owner in ("ada", "bo", "cy"))
        self.assertEqual(
            pick(ada[:2], "plan", "until", "included", "cost"),
            [
                ("west", "2025-10-01T07:00:00.000Z", 1000, 5),
                ("weekly", "2025-10-06T00:00:00.000Z", 50, 0),
            ],
        )
        self.assertEqual(
            pick(bo[:2], "timeZone", "included", "cost", "credits"),
            [("UTC", 1000, 5, 0), ("Asia/Tokyo", 7, 0, 5)],
        )
        self.assertEqual(pick(cy, "plan", "cost", "final"), [("moving", 5, True)])
        for items in (ada, bo):
            self.assertEqual(pick(items[1:], "from"), pick(items[:-1], "until"))
        self.assertEqual(self.listed()["items"], [ada[-2], bo[-2], cy[0]])
        self.assertEqual(self.listed("period=current")["items"], [ada[-1], bo[-1]])
        self.assertEqual(self.listed("period=2025-09-01")["items"], [ada[0], bo[0], cy[0]])
        self.assertEqual(self.listed("period=2025-10-01")["items"], [ada[1], bo[2]])
        self.assertEqual(self.of("ada", "period=2025-10-01T06:59:59.999Z"), [ada[0]])
        ended = self.listed(f"endedAfter={cursor['endedUntil']}")
        final = sorted(ada[:-1] + bo[:-1] + cy, key=lambda one: (one["until"], one["customer"]))
        self.assertEqual(ended["items"], final)
        self.assertEqual(self.listed(f"endedAfter={ended['endedUntil']}")["items"], [])
        self.put("cy")
        self.assertEqual(self.of("cy")[1]["from"][:10], rfc3339(self.clock.now())[:10])
        if LONG:
            self.verify_export()


class Lasting(StatementCase, reports.StandInCase):
    election = short_leases("a change waits out the lease of the edge that was killed")

    def test_late_units_gaps_retention_an_erasure_a_crash_and_a_rebuild(self):
        rows = []
        for owner in ("ada", "bo"):
            self.put(owner, name=owner)
            rows.append(reports.Row(self.key(self.slug, owner=owner).id, count=2, spent=2, cost=6))
        reporter = self.stand_in()
        self.record(reporter, 1, rows)
        self.put("ada", billingAnchor="2025-01-25")
        self.do("bo", "close")
        self.clock.move(DUE)
        first = self.listed()["items"]
        self.assertEqual(pick(first, "cost", "gaps", "final"), [(6, [], True)] * 2)
        self.record(reporter, 3, rows)  # the second report is lost
        old = self.root.post(f"{self.home}/customers/ada:charge", {"cost": 11}).seq

        crowd = range(1, budget(3, 400))  # whose books take several events
        for number in crowd:
            self.put(f"other-{number}")
            self.do(f"other-{number}", "charge", cost=number)
        aged.begin(self.root)
        for _ in range(2):
            self.clock.move(DAY)
            today = rfc3339(self.clock.now())[:10]
            eventually(lambda day=today: aged.summary_day(self.root) == day, 30, "a summary")
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, old), 30, "the removal")
        self.do("ada", "charge", cost=100)
        self.crash()
        self.wait_until_recorded()
        ada, bo = self.of("ada"), self.of("bo")
        self.assertEqual([ada[0], bo[0]], first)
        self.assertEqual(
            pick(ada[1:] + bo[1:], "cost", "adjustmentsByEnvironment", "allowed", "final"),
            [(111, {"live": 6}, 2, False), (0, {"live": 6}, 2, True)],
        )
        self.assertEqual(
            pick(ada + bo, "status", "fromPlan"),
            [("active", 6), ("active", 111), ("closed", 6), ("closed", 0)],
        )
        self.assertEqual(pick(bo[1]["lines"], "adjustment", "fromPlan"), [(True, 6)])
        gaps = pick(self.events("UsageGap"), "seq")
        self.assertEqual(pick(ada[1]["gaps"], "seq"), gaps)
        self.assertEqual(pick(bo[1]["gaps"], "seq")[0], gaps[0])

        self.assertLess(self.root.post("/v1/erasures", {"owner": "bo", "keys": "keep"}).status, 300)
        self.server.stop()
        if LONG:
            assert_restorable(self, self.server.data, self.server.environment)
        self.start("--rebuild")
        self.wait_until_recorded()
        self.assertEqual(self.of("ada"), ada)
        current = self.listed("period=current")["items"]
        self.assertEqual([one["cost"] for one in current], [111, *crowd])
        self.assertEqual(self.listed()["items"], [ada[0], bo[1] | {"owner": None, "name": None}])

"""The recent checks of a key or customer: complete, in order, and honest about what is missing."""

import csv
import hashlib
import io

from harness.batches import ask_batch
from harness.cases import MovedClockCase
from harness.light_edge import EdgeCase
from harness.moved_clock import HOUR
from harness.program import eventually
from harness.stand_in import StandInCase
from harness.terminal import NOT_FOUND, USAGE, TerminalCase
from reviews.review_steps import ReviewSteps


class CheckLists(TerminalCase):
    def setUp(self) -> None:
        self.slug = self.workspace(meters={"emails": {}})
        self.home = f"/v1/workspaces/{self.slug}"

    def customer(self, owner: str, **fields) -> str:
        answer = self.root.put(f"{self.home}/customers/{owner}", fields)
        self.assertLess(answer.status, 300, answer)
        return f"{self.home}/customers/{owner}"

    def page(self, path: str, query: str = "") -> dict:
        return self.expect(self.root.get(f"{path}/checks?{query}"))

    def checks(self, path: str, query: str = "") -> list[dict]:
        items, cursor = [], ""
        while cursor is not None:
            page = self.page(path, f"{query}&cursor={cursor}".lstrip("&"))
            items, cursor = items + page["items"], page["nextCursor"]
        return items

    def scopes(self, path: str, query: str = "") -> list[str]:
        return sorted(item["scope"] for item in self.checks(path, query))


class Routes(CheckLists):
    arguments = ("--usage-detail", "each")

    def test_a_key_shows_what_it_has_just_done(self) -> None:
        key = self.key(self.slug, name="web", scopes=["a:read"])
        path = f"/v1/keys/{key.id}"
        self.assertEqual(
            self.page(path), {"items": [], "nextCursor": None, "detailsFrom": None, "gaps": []}
        )
        self.verify(key.token, scopes=["a:read"], cost=3, ip="192.0.2.7")
        (allowed,) = self.checks(path)
        expected = {"kind": "check", "keyId": key.id, "keyName": "web", "outcome": "valid"}
        expected |= {"count": 1, "cost": 3, "scope": "a:read", "address": "192.0.2.7"}
        self.assertEqual({name: allowed[name] for name in expected}, expected)
        self.verify(key.token, scopes=["b:read"])
        denied, older = self.checks(path)
        self.assertEqual((denied["outcome"], denied["cost"]), ("insufficient_scope", 0))
        self.assertEqual(older, allowed)
        self.assertEqual(self.checks(path, "denied=true"), [denied])
        self.assertEqual(self.checks(path, f"since={denied['time']}"), [denied])
        for wrong in ("limit=0", "cursor=x", "denied=yes", "since=soon", "order=oldest"):
            self.problem(self.root.get(f"{path}/checks?{wrong}"), 400)

    def test_a_customer_has_each_check_charge_and_refund_once(self) -> None:
        ada = self.customer("ada", quota={"limit": 10, "window": "month"})
        one, two = (self.key(self.slug, owner="ada") for _ in range(2))
        self.customer("bob")
        self.verify(self.key(self.slug, owner="bob").token)
        self.verify(one.token, cost=4, meters={"emails": 2})
        self.verify(two.token, cost=7)
        self.page(ada)  # records the denial, so that the order doesn't depend on a millisecond
        self.act(two.id, "charge", {"cost": 2})
        self.expect(self.root.post(f"{ada}:charge", {"cost": 3}))
        self.expect(self.root.post(f"{ada}:credit", {"units": 50}))
        self.expect(self.root.post(f"{ada}:refund", {"cost": 1}))
        itself = self.expect(self.root.get(ada))["id"]
        items = self.checks(ada)
        self.assertEqual(
            [(i["kind"], i["keyId"], i["outcome"], i["cost"], i["refunded"]) for i in items],
            [
                ("refund", itself, None, 0, 1),
                ("charge", itself, None, 3, 0),
                ("charge", two.id, None, 2, 0),
                ("check", two.id, "quota_exceeded", 0, 0),
                ("check", one.id, "valid", 4, 0),
            ],
        )
        self.assertEqual(items[-1]["meters"], {"emails": 2})
        self.assertEqual(self.checks(f"/v1/keys/{itself}"), items)
        self.problem(self.root.get(f"{self.home}/customers/nobody/checks"), 404)

    def test_pages_of_any_size_give_the_same_checks_also_after_a_restart(self) -> None:
        ada = self.customer("ada")
        keys = [self.key(self.slug, owner="ada", scopes=["*"]) for _ in range(40)]
        asked = [(keys[n % 40], f"s{n}:read") for n in range(120)]
        for key, scope in asked:
            self.verify(key.token, scopes=[scope])
        for n in range(40):  # more events than are read ahead for one key
            asked.append((keys[0], f"d{n}:read"))
            self.verify(keys[0].token, scopes=[f"d{n}:read"], durable=True)
        expected = sorted(scope for _, scope in asked)
        for limit in (1000, 7, 1):
            self.assertEqual(self.scopes(ada, f"limit={limit}"), expected)
        times = [item["time"] for item in self.page(ada, "limit=1000")["items"]]
        self.assertEqual(times, sorted(times, reverse=True))
        self.assertIsNone(self.page(ada, "limit=160")["nextCursor"])
        self.restart()
        self.assertEqual(self.scopes(ada, "limit=50"), expected)

    def test_a_key_counts_for_the_account_that_it_had(self) -> None:
        new = {"name": "team", "environment": "live"}
        first, second = (
            self.expect(self.root.post(f"{self.home}/accounts", new), 201)["id"] for _ in range(2)
        )
        key = self.key(self.slug, scopes=["*"])
        for step, account in enumerate((first, second, first, None)):
            self.verify(key.token, scopes=[f"s{step}:read"], durable=True)
            self.expect(self.root.patch(f"/v1/keys/{key.id}", {"account": account}))
        self.verify(key.token, scopes=["s4:read"])
        self.assertEqual(self.scopes(f"/v1/keys/{first}"), ["s1:read", "s3:read"])
        self.assertEqual(self.scopes(f"/v1/keys/{second}"), ["s2:read"])
        self.assertEqual(len(self.checks(f"/v1/keys/{key.id}")), 5)

    def test_it_needs_both_scopes_and_is_recorded(self) -> None:
        ada, key = self.customer("ada"), self.key(self.slug, owner="ada")
        both = ["events:read", "keys:read"]
        bound = self.admin(both, resource={"kind": "workspace", "id": self.slug})
        stranger = self.admin(both, resource={"kind": "workspace", "id": self.workspace()})
        for path in (ada, f"/v1/keys/{key.id}"):
            for other in (stranger, self.admin(both[:1]), self.admin(both[1:])):
                self.assertIn(self.root.get(f"{path}/checks", token=other.token).status, (403, 404))
            self.expect(self.root.get(f"{path}/checks?denied=true", token=bound.token))
        reads = f"/v1/events?type=HistoryRead&actor={bound.id}"
        events = eventually(lambda: self.root.get(reads).json["items"], 30, "the record")
        self.assertEqual(
            {(event["data"]["route"], event["data"]["filter"]) for event in events},
            {("/v1/keys/{id}/checks", "denied=true")},
        )

    def test_an_erasure_takes_the_name_and_the_address(self) -> None:
        ada = self.customer("erased-ada")
        by_id = f"/v1/keys/{self.expect(self.root.get(ada))['id']}"
        key = self.key(self.slug, owner="erased-ada", name="Ada's laptop")
        self.verify(key.token, ip="192.0.2.9")
        self.assertEqual(self.checks(ada)[0]["address"], "192.0.2.9")
        self.cli("erase", "--owner", "erased-ada", "--revoke", "--yes")
        eventually(lambda: self.checks(by_id)[0]["address"] is None, 20, "the erasure")
        (check,) = self.checks(by_id)
        self.assertEqual((check["keyName"], check["outcome"]), (None, "valid"))
        self.problem(self.root.get(f"{ada}/checks"), 404)


class Commands(CheckLists):
    def test_all_forms_and_the_note_about_older_checks(self) -> None:
        self.customer("ada")
        key = self.key(self.slug, owner="ada", name="=1+1", scopes=["a:read"])
        for _ in range(51):
            self.verify(key.token, scopes=["a:read"], cost=2, durable=True)
        self.verify(key.token, scopes=["b:read"])
        for words in (
            ("keys", "checks", key.id),
            ("customers", "checks", "ada", "--workspace", self.slug),
        ):
            usual = self.cli(*words)
            self.assertEqual(len(usual.stdout.splitlines()), 50)
            self.assertIn("older checks are not shown", usual.stderr)
            for flags in (("--limit", "52"), ("--since", "-1h")):
                whole = self.cli(*words, *flags)
                self.assertEqual((len(whole.stdout.splitlines()), whole.stderr), (52, ""))
            table = self.cli(*words, "--limit", "2", "-o", "table").stdout
            self.assertRegex(table, r"insufficient_scope +1 +0 +b:read.*\n.*valid +1 +2 +a:read")
            (item,) = self.one(*words, "--denied", "-o", "json")
            (row,) = csv.DictReader(io.StringIO(self.cli(*words, "--denied", "-o", "csv").stdout))
            self.assertEqual(list(row), list(item))
            self.assertEqual((row["keyName"], row["time"]), ("'=1+1", item["time"]))
            self.cli(*words, "--limit", "0", status=USAGE)
        self.cli("customers", "checks", "bob", "--workspace", self.slug, status=NOT_FOUND)

    def test_a_crash_is_named_for_the_keys_that_existed(self) -> None:
        key = self.key(self.slug)
        self.verify(key.token, durable=True)
        self.crash()
        eventually(lambda: self.page(f"/v1/keys/{key.id}")["gaps"], 20, "the gap")
        self.assertIn("may be missing", self.cli("keys", "checks", key.id).stderr)
        self.assertEqual(self.cli("keys", "checks", self.key(self.slug).id).stderr, "")


class LongHistories(CheckLists):
    def test_a_page_ends_after_many_rows_and_the_next_one_goes_on(self) -> None:
        ada = self.customer("ada")
        tokens = [f"imported-token-number-{n:020}" for n in range(1000)]
        fields = {"name": "one", "owner": "ada", "environment": "live", "scopes": []}
        digests = [f"sha256:{hashlib.sha256(token.encode()).hexdigest()}" for token in tokens]
        items = [fields | {"digest": digest} for digest in digests]
        self.expect(self.root.post(f"{self.home}/keys:import", {"items": items}), 201)
        self.verify(tokens[0], scopes=["old:read"], durable=True)
        for _ in range(70):
            for start in range(0, len(tokens), 100):
                ask_batch(self.anonymous, [{"token": one} for one in tokens[start : start + 100]])
            newest = self.page(ada, "limit=1")  # which records them
        self.assertNotIn("stoppedAt", newest)
        first = self.page(ada, "denied=true")
        self.assertEqual(first["items"], [])
        self.assertLess(first["stoppedAt"], newest["items"][0]["recordedAt"])
        rest = self.page(ada, f"denied=true&cursor={first['nextCursor']}")
        self.assertEqual([item["scope"] for item in rest["items"]], ["old:read"])
        self.assertNotIn("stoppedAt", rest)


class EndlessHistory(StandInCase):
    def test_a_search_for_denials_stops_unless_it_is_told_how_far_to_go(self) -> None:
        last = {"items": [], "nextCursor": None, "detailsFrom": None, "gaps": []}
        stopped = [
            last | {"nextCursor": str(day), "stoppedAt": f"2026-01-{day}T00:00:00.000Z"}
            for day in range(20, 10, -1)
        ]
        pages = [(200, {}, page) for page in (*stopped, last)]
        words = ("keys", "checks", "key_00000000000000000000000000", "--denied")
        server = self.serve(*pages)
        self.assertIn("stopped early, so denials before 2026-01-16", self.cli(*words).stderr)
        self.assertEqual(len(server.asked), 5)
        server = self.serve(*pages)
        self.assertEqual(self.cli(*words, "--since", "-30d").stderr, "")
        self.assertEqual(len(server.asked), len(pages))


class PassingTime(MovedClockCase, CheckLists):
    def pass_hours(self, hours: int) -> None:
        self.server.stop()
        self.clock.move(hours * HOUR)
        self.server.start()
        self.connect()

    def test_a_key_that_left_long_ago_keeps_its_earlier_checks(self) -> None:
        ada, bob = self.customer("ada"), self.customer("bob")
        key = self.key(self.slug, owner="ada", scopes=["*"])
        self.verify(key.token, scopes=["early:read"], durable=True)
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"owner": "bob"}))
        self.pass_hours(1)
        self.verify(key.token, scopes=["late:read"])
        self.assertEqual((self.scopes(ada), self.scopes(bob)), (["early:read"], ["late:read"]))

    def test_removed_checks_are_named(self) -> None:
        ada, key = self.customer("ada"), self.key(self.slug, owner="ada", scopes=["*"])
        self.verify(key.token, scopes=["old:read"], durable=True)
        ReviewSteps.import_keys(self, self.slug, 300)  # events are removed in whole tiles
        self.pass_hours(47)  # a larger step would look like a wrong clock, and delay the removal
        rule = "/v1/ledger/retention"
        self.expect(self.root.put(rule, {"details": "1d"}))
        eventually(lambda: self.root.get(rule).json["summary"], 20, "a summary")
        self.pass_hours(2)
        removed = eventually(lambda: self.root.get(rule).json["removed"]["details"], 20, "removal")
        for scope in ("new:read", "newer:read"):
            self.verify(key.token, scopes=[scope], durable=True)
        for path in (ada, f"/v1/keys/{key.id}"):
            self.assertEqual(self.scopes(path), ["new:read", "newer:read"])
            self.assertEqual(self.page(path)["detailsFrom"], removed["before"])
            self.assertIsNone(self.page(path, "limit=1")["detailsFrom"])
            self.assertIsNone(self.page(path, "since=-1h")["detailsFrom"])
        self.assertIn("removed by the retention rule", self.cli("keys", "checks", key.id).stderr)
        self.assertIsNone(self.page(f"/v1/keys/{self.key(self.slug).id}")["detailsFrom"])


class Edges(EdgeCase, CheckLists):
    def test_the_checks_of_a_light_edge_arrive_with_its_report(self) -> None:
        ada, key = self.customer("ada"), self.key(self.slug, owner="ada", scopes=["a:read"])
        edge = self.edge(self.group(self.slug))
        self.verify(key.token, edge.client(), scopes=["b:read"])
        (check,) = eventually(lambda: self.checks(ada), 20, "the report")
        self.assertEqual((check["outcome"], check["scope"]), ("insufficient_scope", "b:read"))
        self.assertIsNotNone(check["node"])

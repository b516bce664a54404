"""The server gives a key's proof in pages, and the command line follows them."""

import hashlib
import itertools
import json
import shutil
import tempfile

from harness.cases import rfc3339, seconds_of, wait_past
from harness.cluster_cases import ClusterCase
from harness.faulty_host import Host
from harness.program import eventually
from harness.terminal import CONFLICT, USAGE, TerminalCase
from retention import aged_ledger as aged

from audit.auditor import INTEGRITY, run_script
from audit.paged_proof import (
    all_pages,
    check_durably,
    first_page,
    followed,
    page_of,
    proof_path,
    saved,
    verified,
    verifier_key,
)
from audit.reports import ReportCase


def seqs_of(pages):
    return [item["seq"] for page in pages for item in page["items"]]


class Verdicts:
    def accepts(self, pages, words, *flags):
        result = verified(self.server, saved(self.server, pages), *flags)
        self.assertIn(words, result.stdout, result.stderr)

    def rejects(self, pages, words, *flags):
        result = verified(self.server, saved(self.server, pages), *flags)
        self.assertEqual((result.returncode, result.stdout), (INTEGRITY, ""))
        self.assertIn(words, result.stderr)


class Paging(Verdicts, ReportCase):
    """`busy` has eight events: its creation, three checks, a change, and three more checks."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.home = case.workspace()
        cls.busy, cls.other = case.key(cls.home, name='a "}" \\'), case.key(cls.home)
        cls.times = []
        for number in range(6):
            if number == 3:
                case.expect(cls.root.patch(f"/v1/keys/{cls.busy.id}", {"name": "renamed"}))
            check_durably(cls.root, cls.other.token)
            check_durably(cls.root, cls.busy.token)
            cls.times.append(case.listed(cls.busy)["items"][-1]["time"])
            wait_past(seconds_of(cls.times[-1]) + 0.002)
        cls.pages = all_pages(cls.root, cls.busy.id, 2)

    def listed(self, key):
        return self.expect(self.root.get(f"/v1/keys/{key.id}/events?uses=true"))

    def ranged(self, query, limit):
        # Without `covers`, so that no new seal is needed.
        return followed(
            self.root, page_of(self.root, self.busy.id, f"&uses=true&limit={limit}{query}"), limit
        )

    def test_pages_of_any_size_add_up_to_the_history(self):
        for limit, count in ((1, 8), (3, 3), (7, 2), (8, 1)):
            pages = self.ranged("", limit)
            self.assertEqual((len(pages), "checkpoint" in pages[0]), (count, count == 1))
            self.assertEqual(seqs_of(pages), seqs_of([self.listed(self.busy)]))
            self.accepts(pages, "has exactly 8 events")

    def test_a_bad_page_is_named(self):
        one, two, three, four = self.pages
        foreign = all_pages(self.root, self.other.id, 2)[1]
        for pages, words in (
            ([two, three, four], "page 1 is missing"),
            ([one, three, two, four], "page 2 is missing or out of order: found page 3"),
            ([one, two, three], "incomplete: page 4 is missing"),
            ([*self.pages, four], "page 4 is repeated"),
            ([one, foreign, three, four], f"page 2 is of another key, {self.other.id}"),
            ([one, self.ranged("", 3)[1]], "page 2 is of another proof"),
            ([one, two | {"items": []}], "page 2 has no events"),
            ([one, two | {"nextCursor": None}], "the history is incomplete"),
            ([one, four | {"page": 2, "previous": two["previous"]}], "previous checks"),
        ):
            self.rejects(pages, words)

    def test_a_saved_proof_may_be_reformatted_but_not_cut(self):
        path = saved(self.server, self.pages)
        path.write_bytes(path.read_bytes()[:-9])
        self.assertIn("after page 3 is cut off", verified(self.server, path).stderr)
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            texts = [json.dumps(page, indent=1, ensure_ascii=False) for page in self.pages]
            path.write_bytes(b"".join(text.encode(encoding) for text in texts))
            self.assertIn("exactly 8 events", verified(self.server, path).stdout, encoding)

    def test_every_range_has_its_checks_and_one_more_on_each_side(self):
        times = [*self.times, rfc3339(seconds_of(self.times[-1]) + 0.002)]
        for begin, end in itertools.combinations(range(7), 2):
            since, until = times[begin], times[end]
            pages = self.ranged(f"&since={since}&until={until}", 1 + end % 3)
            self.assertEqual(len(seqs_of(pages)), 2 + end - begin + (begin > 0) + (end < 6))
            words = f"exactly {end - begin} checks from {since} until {until}, and 2 changes"
            self.accepts(pages, words, "--since", since, "--until", until)

    def test_a_range_can_not_be_cut_or_passed_off_as_a_wider_one(self):
        [page] = self.ranged(f"&since={self.times[2]}&until={self.times[4]}", 100)
        items, anchor = page["items"], page["anchor"]
        for at in range(len(items)):
            self.rejects([page | {"items": items[:at] + items[at + 1 :]}], "does not match")
        for wider, words in (
            ({"since": self.times[1]}, "previous checks"),
            ({"until": self.times[5]}, "incomplete"),
            ({"until": "2999-01-01T00:00:00.000Z"}, "does not cover the range"),
            ({"horizon": items[0]}, "is not the first event after"),
        ):
            self.rejects([page | {"anchor": anchor | {"range": anchor["range"] | wider}}], words)
        self.rejects([page], "only the checks before", "--since", self.times[2])
        self.rejects([page], "only the checks since", "--until", self.times[4])

    def test_a_bad_cursor_or_range_is_refused(self):
        cursor = self.pages[0]["nextCursor"]
        for key, query, name in (
            (self.other, f"&cursor={cursor}", "cursor"),
            (self.busy, f"&cursor={cursor.swapcase()}", "cursor"),
            (self.busy, "&since=-1d", "uses"),
            (self.busy, "&uses=true&since=-1d&until=-2d", "since"),
        ):
            refusal = self.problem(self.root.get(proof_path(key.id, query)), 400)
            self.assertIn(name, refusal["errors"][0].values())

    def test_a_cursor_gives_a_bound_key_no_checks(self):
        admin = self.admin(["events:read"], resource={"kind": "workspace", "id": self.home})
        bound = self.server.client(admin.token)
        cursor = self.pages[0]["nextCursor"]
        self.problem(bound.get(proof_path(self.busy.id, f"&uses=false&cursor={cursor}")), 403)
        self.accepts(all_pages(bound, self.busy.id, 1, ""), "exactly 2 changes")

    def test_a_cursor_outlives_checks_seals_an_erasure_and_a_crash(self):
        key = self.key(self.home, owner="ada@example.com")
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"name": "Ada's laptop"}))
        check_durably(self.root, key.token)
        before = all_pages(self.root, key.id, 1)
        self.assertIn("Ada's laptop", json.dumps(before[1:]))
        check_durably(self.root, key.token)
        self.act(key.id, "revoke")
        self.erase("ada@example.com")
        self.crash()
        first_page(self.root, key.id, 1)
        after = followed(self.root, before[0], 1)
        self.assertNotIn("Ada's laptop", json.dumps(after))
        self.accepts(after, "exactly 3 events")
        # A report whose proof came before the erasure, and whose list came after it.
        result = self.report_from(before, before, self.listed(key))
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertNotIn("ada@", result.stdout)
        self.accepts(all_pages(self.root, "key_" + "0" * 26, 1), "did not exist")

    def test_a_cursor_expires_when_the_ledger_goes_back(self):
        key, earlier = self.key(self.home), self.directory()
        self.server.stop()
        shutil.copytree(self.server.data, earlier)
        self.server.start()
        self.connect()
        for _ in range(5):
            check_durably(self.root, key.token)
        page = first_page(self.root, key.id, 1)
        self.server.stop()
        shutil.rmtree(self.server.data)
        earlier.rename(self.server.data)
        self.server.start()
        self.connect()
        path = proof_path(key.id, f"&cursor={page['nextCursor']}")
        self.problem(self.root.get(path), 410, "proof_expired")
        # The ledger reaches the cursor's size again, with other events.
        while check_durably(self.root, key.token) < page["size"]:
            pass
        first_page(self.root, key.id, 1)
        self.problem(self.root.get(path), 410, "proof_expired")

    def erase(self, owner):
        answer = self.root.post("/v1/erasures", {"owner": owner})
        self.assertLess(answer.status, 300, answer)

    def report_from(self, pages, given, listed, *flags):
        """Runs a report of the proof `pages` against a server that answers with `given`."""
        anchor = pages[0]["anchor"]
        answers = [
            (200, {"X-Ledger-Seq": str(anchor["seal"]["atSeq"])}, self.root.get("/v1/me").json),
            verifier_key(self.server),
            {"time": self.times[-1]},
            anchor["checkpoint"],
            *given,
            listed,
        ]
        answers = [one if isinstance(one, tuple) else (200, {}, one) for one in answers]
        return self.ask_stand_in(answers, "key", pages[0]["keyId"], *flags)

    def test_a_report_follows_pages_and_starts_again_if_the_proof_expires(self):
        given = [*self.pages[:2], (410, {}, {"code": "proof_expired"}), *self.pages]
        directory = self.directory()
        result = self.report_from(self.pages, given, self.listed(self.busy), "--to", directory)
        self.assertEqual(result.returncode, 0, result.stderr)
        items = json.loads((directory / "key.json").read_text())["items"]
        self.assertEqual([item["proved"] for item in items], [True] * 8)
        proof = directory / "proof.json"
        self.assertIn("has 4 pages", verified(self.server, proof).stdout)
        digest = hashlib.sha256(proof.read_bytes()).hexdigest()
        self.assertIn(digest, (directory / "SHA256SUMS").read_text())

    def test_a_report_keeps_checks_that_were_removed_after_they_were_proved(self):
        listed = self.listed(self.busy)
        removed = listed["items"].pop(1)["seq"]
        self.assertEqual(self.report_from(self.pages, self.pages, listed).returncode, INTEGRITY)
        answer = (200, {"X-Ledger-Details-From": str(removed + 1)}, listed)
        result = self.report_from(self.pages, self.pages, answer)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(seqs_of([json.loads(result.stdout)]), seqs_of(self.pages))

    def test_the_command_line_saves_a_proof(self):
        path = self.directory()
        prove = ("audit", "prove", self.busy.id, "--to", path, "--since", self.times[4])
        self.cli(*prove, "--no-checks", status=USAGE)
        self.assertIn("exactly 2 checks", self.cli(*prove).stdout)
        self.cli(*prove, status=CONFLICT)
        self.assertIn("exactly 2 checks", verified(self.server, path).stdout)


class PagingAndRetention(Verdicts, TerminalCase):
    config = 'seal_interval = "200ms"\n'

    @classmethod
    def prepare_server(cls):
        cls.host = Host(cls.enterClassContext(tempfile.TemporaryDirectory()))
        aged.move_to_noon(cls.host)
        cls.server.environment = cls.host.environment

    def next_day(self):
        self.host.step_clock(24 * aged.HOUR)
        eventually(lambda: aged.summary_day(self.root) == aged.today(self.host), 30, "a summary")

    def test_only_a_cursor_that_needs_removed_checks_expires(self):
        key_id, token = aged.begin(self.root)[0], aged.token("used", 0)
        check_durably(self.root, token)
        old = self.root.get(f"/v1/keys/{key_id}/events?uses=true").json["items"][-1]
        aged.import_keys(self.root, "later", aged.BUNDLE)
        self.next_day()
        self.next_day()
        check_durably(self.root, token)
        pages = all_pages(self.root, key_id, 1)
        self.host.step_clock(2 * aged.HOUR)
        eventually(lambda: aged.is_removed(self.root, old["seq"]), 30, "the removal")

        stale = self.root.get(proof_path(key_id, f"&cursor={pages[0]['nextCursor']}"))
        self.problem(stale, 410, "proof_expired")
        self.accepts([pages[0], *followed(self.root, pages[1], 1)], "exactly 3 events")
        again = all_pages(self.root, key_id, 1)
        self.accepts(again, "exactly 2 remaining events")
        self.rejects(again, "a rule has removed checks", "--since", old["time"])
        recent = all_pages(self.root, key_id, 1, "&uses=true&since=-3h")
        since = recent[0]["anchor"]["range"]["since"]
        self.accepts(recent, "exactly 1 remaining checks", "--since", since)
        script = ("--key", verifier_key(self.server), "--since")
        result = run_script(*script, since, saved(self.server, recent))
        self.assertIn("exactly 1 remaining checks", result.stdout)
        result = run_script(*script, old["time"], saved(self.server, again))
        self.assertIn("a rule has removed checks", result.stderr)


class PagingInACluster(Verdicts, ClusterCase):
    def test_a_new_leader_continues_a_proof_with_leases(self):
        leader = self.cluster.wait_for_leader()
        self.server = self.cluster.followers()[0]
        quota = {"limit": 1_000_000, "window": "1d", "lease": True}
        key = self.key(leader, self.workspace(leader), quota=quota)

        def is_leased():
            for _ in range(30):
                self.code(self.server, key.token)
            return leader.root().get("/v1/events?type=QuotaLeased").json["items"]

        eventually(is_leased, 30, "a lease")
        check_durably(leader.root(), key.token)
        pages = all_pages(self.server.root(), key.id, 1)
        self.assertTrue(any(page["leases"] for page in pages))
        leader.stop()
        self.cluster.wait_for_leader(other_than=leader)
        self.assertEqual(followed(self.server.root(), pages[0], 1), pages)
        self.accepts(pages, f"has {len(pages)} pages")
        self.rejects([page for page in pages if not page["leases"]], "is missing")

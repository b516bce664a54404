"""Both verifiers refuse false statements and daily sums, even if the operator has signed them."""

import json
import pathlib
import struct
import tempfile
from typing import NamedTuple

from billing.test_statements import DUE, StatementCase, pick
from harness.cases import seconds_of
from harness.moved_clock import DAY, HOUR
from harness.program import eventually, run_program
from retention import aged_ledger as aged

from audit.auditor import INTEGRITY, run_script
from audit.auditor import verify_export as verifier
from audit.forgery import Signer, bundle_of, write_export

STATEMENTS, BOOKS = 0, 1  # pointers of StatementsPosted
LINES, DAYS = 1, 3  # pointers of Statement and StatedUse
ALLOWED, CREDITS = 2, 3  # words of Statement
COST, ADJUSTMENTS, FROM_CREDITS, OVERAGE = range(4)  # words of StatementLine
Place = tuple[int, int]  # an event, and a byte of its entry


class Struct(NamedTuple):
    event: verifier.Event
    numbers: tuple[int, ...]
    pointers: range

    def child(self, number: int) -> Struct:
        return Struct(self.event, *self.event.message.struct(self.pointers, number))

    def rows(self, number: int) -> list[Struct]:
        return [Struct(self.event, *row) for row in self.event.message.rows(self.pointers, number)]

    def word(self, number: int) -> Place:
        stored = len(self.numbers) - len(verifier.ZEROS)
        assert number < stored, "a canonical message leaves out zeros at the end of a struct"
        return self.event.seq, 8 * (self.pointers.start - stored + number)

    def text(self, number: int) -> Place:
        return self.event.seq, 8 * self.event.message.target(self.pointers, number, 1)[0]


def entries_in(export: pathlib.Path) -> list[bytes]:
    size, _ = verifier.stated_tree((export / "checkpoint").read_text())
    return list(verifier.entries_of(export, size))


def as_hash(event: verifier.Event, stream: int, revision: int) -> bytes:
    leaf = verifier.leaf_hash(event.message.entry)
    return struct.pack(">4sB3x3Q32s", b"KL\0\2", stream, event.seq, revision, event.time, leaf)


def changed(entries: list[bytes], changes: dict[Place, int]) -> list[bytes]:
    """Adds to the number at each place, and repairs the hashes that link later events to it."""
    forged, leaves = [], dict[bytes, bytes]()
    for seq, entry in enumerate(entries):
        previous = verifier.Event(entry).previous
        data = bytearray(entry.replace(previous, leaves.get(previous, previous)))
        for (event, at), more in changes.items():
            if event == seq:
                struct.pack_into("<q", data, at, struct.unpack_from("<q", data, at)[0] + more)
        forged.append(bytes(data))
        leaves[verifier.leaf_hash(entry)] = verifier.leaf_hash(forged[-1])
    return forged


class SumsCase(StatementCase):
    """Two customers are billed for two weeks, and retention removes checks up to the middle."""

    archive: pathlib.Path | None = None
    entries: list[bytes]
    events: list[verifier.Event]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        case = cls("workspace")
        case.make_history()
        cls.entries = entries_in(case.extend_archive())
        cls.events = list(map(verifier.Event, cls.entries))

    def make_history(self) -> None:
        self.slug = self.workspace()
        self.expect(self.root.patch(self.home, {"meters": {"emails": {}}}))
        self.plan("weekly", window="week", limit=300)
        for owner in ("ada", "bo"):
            self.put(owner, plan="weekly")
        key = self.key(self.slug, owner="ada")
        self.do("ada", "credit", units=20)
        self.verify(key.token, cost=3, meters={"emails": 7}, durable=True)
        self.act(key.id, "revoke")
        self.do("ada", "charge", cost=350)
        self.do("ada", "refund", cost=10)
        self.do("bo", "charge", cost=70)
        self.end_week()
        self.do("ada", "refund", cost=5)
        self.do("ada", "charge", cost=40)
        self.remove_details()
        aged.ok(self.root.put(aged.RULE, {"details": "365d"}))
        self.do("bo", "charge", cost=9)
        self.end_week()
        self.server.stop()

    def pass_time_until(self, moment: float) -> None:
        """Retention would pause after a jump of two days."""
        while self.clock.now() < moment:
            self.clock.move_past(min(moment, self.clock.now() + 47 * HOUR))

    def end_week(self) -> None:
        until = self.of("ada")[-1]["until"]
        self.pass_time_until(seconds_of(until) + DUE)
        final = [(until, True)] * 2
        eventually(lambda: pick(self.listed()["items"], "until", "final") == final, 20, until)

    def remove_details(self) -> None:
        seq = self.root.post(f"{self.home}/customers/bo:charge", {"cost": 1}).seq
        self.workspace(slug="aged")
        aged.import_keys(self.root, "filler", aged.BUNDLE)
        self.pass_time_until(self.clock.now() + 2 * DAY + 12 * HOUR)
        self.server.stop()
        self.extend_archive()
        self.start()
        aged.ok(self.root.put(aged.RULE, {"details": "1d", "archive": "optional"}))
        eventually(lambda: aged.summary_day(self.root), 20, "a summary")
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, seq), 20, "the removal")
        self.wait_until_recorded()

    def new_path(self) -> pathlib.Path:
        return pathlib.Path(tempfile.mkdtemp(dir=self.server.directory)) / "export"

    def export(self, *flags: str | pathlib.Path) -> pathlib.Path:
        path, data = self.new_path(), self.server.data
        made = run_program(
            "audit", "export", "--data", data, "--format=tiles", "--to", path, *flags
        )
        self.assertEqual(made.returncode, 0, made.stderr)
        return path

    def extend_archive(self) -> pathlib.Path:
        self.archive = self.export("--archive", self.archive) if self.archive else self.export()
        return self.archive

    def signed(self, entries: list[bytes]) -> pathlib.Path:
        path = self.new_path()
        write_export(path, entries, Signer.of_file(self.server.data / "log.key"))
        return path

    def partial(self, entries: list[bytes], hidden: dict[int, bytes]) -> pathlib.Path:
        """Signs the entries, and then replaces some of them."""
        tiles = self.signed(entries)
        shown = [hidden.get(seq, entry) for seq, entry in enumerate(entries)]
        for index, begin in enumerate(range(0, len(shown), aged.BUNDLE)):
            some = shown[begin : begin + aged.BUNDLE]
            (tiles / verifier.tile_path("entries", index, len(some))).write_bytes(bundle_of(some))
        (tiles / "manifest.json").rename(tiles / "partial.json")
        return tiles.rename(tiles.with_name("partial")).parent

    def of_type(self, name: str) -> list[verifier.Event]:
        return [event for event in self.events if event.type == name]

    def removed_checks(self) -> dict[int, bytes]:
        until = self.of_type("DetailsRemoved")[0].body()[0][1]
        uses = [event for event in self.events[:until] if event.stream == verifier.USES_STREAM]
        return {event.seq: as_hash(event, event.stream, event.revision) for event in uses}

    def rows(self, name: str, number: int) -> list[Struct]:
        bodies = [Struct(event, *event.body()) for event in self.of_type(name)]
        return [row for body in bodies for row in body.rows(number)]

    def statements(self) -> list[Struct]:
        """Ada's two, and then Bo's."""
        finals = sorted(self.rows("StatementsPosted", STATEMENTS), key=lambda row: row.numbers[:2])
        return [final.child(0) for final in finals]

    def both(self, code: int, export: pathlib.Path, *words: str) -> None:
        for result in (run_script(export), run_program("audit", "verify", "--file", export)):
            self.assertEqual(result.returncode, code, result)
            for word in words:
                self.assertIn(word, result.stderr if code else result.stdout, result.args)

    def refused(self, changes: dict[Place, int], *words: str) -> None:
        self.both(INTEGRITY, self.signed(changed(self.entries, changes)), *words)


class ForgedSums(SumsCase):
    def test_honest_sums_are_recomputed(self) -> None:
        self.both(0, self.signed(self.entries), "recomputed: 4 statements", "daily sums")

    def test_the_forger_leaves_no_other_trace(self) -> None:
        event_id = self.statements()[0].event.seq, 8 * 4
        self.both(0, self.signed(changed(self.entries, {event_id: 1})))

    def test_each_total_of_a_statement_is_compared(self) -> None:
        first = self.statements()[0]
        line = first.rows(LINES)[0]
        emails = first.event.message.entry.index(b"emails\x06weekly\x0e") + len("emails weekly")
        for place, more, words in (
            (line.word(COST), 29_007, "29350 units, but the events add up to 343"),
            (line.word(COST), -1, "342 units"),
            (line.word(ADJUSTMENTS), 1, "344 units"),
            (line.word(FROM_CREDITS), -20, "0 units from credits"),
            (line.word(OVERAGE), 100, "123 units of overage"),
            (first.word(ALLOWED), 1, "2 allowed checks"),
            (first.word(CREDITS), 1, "21 granted credits"),
            ((first.event.seq, emails), 2, "8 units on the meter emails"),
        ):
            with self.subTest(words):
                self.refused({place: more}, "has a statement for customer key_", words)

    def test_units_cannot_move_to_another_period_or_customer(self) -> None:
        first, *others = (one.rows(LINES)[0].word(COST) for one in self.statements())
        for other in others:
            self.refused({first: -2, other: 2}, "but the events add up to")

    def test_units_cannot_move_to_another_environment(self) -> None:
        own, of_key = self.statements()[0].rows(LINES)
        for word in (COST, OVERAGE):
            self.refused({own.word(word): -2, of_key.word(word): 2}, "in the environment (none)")

    def test_units_cannot_move_to_another_plan(self) -> None:
        first = self.statements()[0]
        emails = first.event.message.entry.index(b"emails\x06weekly") + len("emails ")
        self.refused({first.rows(LINES)[1].text(1): 1}, "under the plan weekly")
        self.refused({(first.event.seq, emails): 1}, "on the meter emails under the plan weekly")
        self.refused({first.child(0).text(0): 1}, "whose plans don't match its lines")

    def test_the_verdict_names_cost_that_became_an_adjustment(self) -> None:
        line = self.statements()[0].rows(LINES)[0]
        forged = changed(self.entries, {line.word(COST): -2, line.word(ADJUSTMENTS): 2})
        words = f"moved units between cost and adjustments, first in event {line.event.seq}"
        self.both(0, self.signed(forged), f"tolerated: 1 statement {words}")

    def test_a_claimed_removal_does_not_excuse_a_statement(self) -> None:
        removal = self.of_type("DetailsRemoved")[0]
        body = Struct(removal, *removal.body())
        claim = {body.word(1): removal.seq - body.numbers[1]}
        self.refused(claim | {self.statements()[1].rows(LINES)[0].word(COST): 1}, "36 units")

    def test_a_statement_follows_the_previous_one(self) -> None:
        for more in (-1, 1):
            self.refused({self.statements()[1].word(0): more}, "does not follow their previous one")
        final = self.rows("StatementsPosted", STATEMENTS)[-1]
        self.refused({final.word(2): 1}, "does not follow their previous one")
        self.refused({final.word(0): 2**40}, "that its workspace does not have")

    def test_a_saved_book_cannot_prepare_a_false_statement(self) -> None:
        book = min(self.rows("StatementsPosted", BOOKS), key=lambda row: row.numbers[:2])
        periods = book.rows(1)[0], self.statements()[1]
        self.refused({one.rows(LINES)[0].word(COST): 50 for one in periods}, "has a saved book")

    def test_each_number_of_a_daily_sum_is_compared(self) -> None:
        rows = self.rows("UsageSummarized", 0)
        days = [day for row in rows for day in row.rows(DAYS)]
        checked = next(day for day in days if day.numbers[1:3] == (1, 3))
        refunded = next(day for day in days if day.numbers[3] == 10)
        for place, more, words in (
            (checked.word(0), 1, "more valid checks"),  # on the next day
            (checked.word(0), 3 << 32, "1 more revoked checks"),
            (checked.word(1), 5, "5 more valid checks"),
            (checked.word(1), -1, "1 fewer valid checks"),
            (checked.word(2), 1, "1 more units"),
            (checked.word(2), -1, "1 fewer units"),
            (refunded.word(3), -4, "4 fewer refunded units"),
        ):
            with self.subTest(words):
                self.refused({place: more}, "has a daily sum for key key_", words)
        self.refused({rows[0].word(2): 1}, "has a wrong summary of a key's checks")

    def test_the_verdict_on_a_partial_export_says_what_it_rests_on(self) -> None:
        words = (
            "not recomputed: 2 statements",
            "partly recomputed: 2 statements",
            "daily sums, whose",
        )
        self.both(0, self.partial(self.entries, self.removed_checks()), *words)
        export = self.export("--allow-removed")
        source = "--export", export, "--key", (export / "partial/key").read_text().strip()
        report = run_program("audit", "report", "statements", *source)
        rows = [row for row in json.loads(report.stdout)["items"] if row["meter"] == "cost"]
        self.assertEqual(sum(row["checksRemoved"] for row in rows), 4, rows)
        for path in (export, export / "partial"):
            self.both(0, path, *words)

    def test_a_partial_export_holds_a_statement_to_the_saved_book(self) -> None:
        forged = changed(self.entries, {self.statements()[1].rows(LINES)[0].word(COST): 1})
        export = self.partial(forged, self.removed_checks())
        self.both(INTEGRITY, export, "36 units, but the events add up to 35")

    def test_seals_after_the_removed_checks_are_compared(self) -> None:
        seal = self.of_type("StreamHeadsSealed")[-1]
        forged = changed(self.entries, {Struct(seal, *seal.body()).word(0): 1})
        self.both(INTEGRITY, self.partial(forged, self.removed_checks()), "seals key histories")

    def test_a_hash_stands_only_for_what_retention_has_removed(self) -> None:
        removed = self.removed_checks()
        for name in ("KeyRevoked", "StatementsPosted", "KeysUsed"):
            event = self.of_type(name)[-1]
            for stream in range(4):
                revision = 1 + sum(one.stream == stream for one in self.events[: event.seq])
                hidden = removed | {event.seq: as_hash(event, stream, revision)}
                with self.subTest(name, stream=stream):
                    self.both(INTEGRITY, self.partial(self.entries, hidden))

    def test_a_partial_export_cannot_pass_for_a_whole_one(self) -> None:
        tiles = self.partial(self.entries, self.removed_checks()) / "partial"
        (tiles / "partial.json").rename(tiles / "manifest.json")
        self.both(INTEGRITY, tiles)


class RestoredWithoutBooks(SumsCase):
    """A restore to an earlier point has neither some checks nor the books that replaced them."""

    def make_history(self) -> None:
        self.slug = self.workspace()
        self.plan("weekly", window="week", limit=300)
        for owner in ("ada", "bo"):
            self.put(owner, plan="weekly")
        seq = self.root.post(f"{self.home}/customers/bo:charge", {"cost": 70}).seq
        self.workspace(slug="aged")
        aged.import_keys(self.root, "filler", aged.BUNDLE)
        self.pass_time_until(self.clock.now() + 2 * DAY)
        aged.ok(self.root.put(aged.RULE, {"details": "365d", "archive": "optional"}))
        day = eventually(lambda: aged.summary_day(self.root), 20, "a summary")
        self.server.stop()
        kept = len(entries_in(self.extend_archive()))
        self.start()
        aged.ok(self.root.put(aged.RULE, {"details": "1d", "archive": "optional"}))
        self.pass_time_until(self.clock.now() + DAY)
        eventually(lambda: aged.summary_day(self.root) != day, 20, "the next summary")
        self.clock.move(2 * HOUR)
        eventually(lambda: aged.is_removed(self.root, seq), 20, "the removal")
        self.server.stop()
        self.restore_until(kept - 1)
        self.start()
        self.do("ada", "charge", cost=4)
        self.end_week()
        self.server.stop()

    def restore_until(self, seq: int) -> None:
        data, backup = self.server.data, self.new_path()
        for command in (
            ("backup", "--data", data.rename(self.new_path()), "--to", backup),
            ("restore", "--from", backup, "--data", data, "--until", str(seq)),
        ):
            done = run_program(*command, environment=self.clock.environment)
            self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_statement_that_lacks_archived_checks_is_not_called_forged(self) -> None:
        self.assertEqual(self.statements()[-1].rows(LINES), [])
        self.both(0, self.signed(self.entries), "not recomputed: 2 statements", "records a restore")

    def test_a_restore_does_not_excuse_units_that_no_event_has(self) -> None:
        cost = self.statements()[0].rows(LINES)[0].word(COST)
        self.refused({cost: 1}, "with more units than the events have")

"""keyledger audit watch with an API key: it reads the events, and says which one does not fit."""

from harness.cases import MovedClockCase
from harness.program import eventually, run_program

from audit.auditor import INTEGRITY
from audit.forged_log import ForgedLog
from audit.forgery import verifier
from audit.test_verify_export import ForgeryCase

NOT_AUTHORISED, UNAVAILABLE = 4, 7
TOKEN = {"KEYLEDGER_TOKEN": "kl_admin_x"}


class EventsCase(ForgeryCase):
    def setUp(self):
        super().setUp()
        self.state = self.server.directory / f"state-{self.id()}"
        self.heads = self.beside(".heads")
        self.seal = self.last_of(verifier.HEADS_SEALED)
        self.log = ForgedLog(self, self.signer, self.entries)

    def beside(self, suffix):
        return self.state.with_name(self.state.name + suffix)

    def watch(self, *more, status=0, environment=TOKEN):
        result = run_program(
            "audit",
            "watch",
            "--url",
            self.log.url,
            "--state",
            self.state,
            "--once",
            *more,
            environment=environment,
        )
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result

    def entries_asked(self):
        asked = [path for path in self.log.asked if path.startswith("/tile/entries/")]
        self.log.asked.clear()
        return asked

    def false_seal(self):
        entry = self.entries[self.seal]
        return entry.replace(verifier.Event(entry).root, b"\x11" * 32)


class Mismatches(EventsCase):
    def test_a_false_seal_is_named_with_evidence_and_said_again(self):
        self.log.sign([*self.entries[: self.seal], self.false_seal()])
        what = f"event seq={self.seal} seals key histories that do not match the events before it"
        said = self.watch(status=INTEGRITY)
        self.assertIn(f"{what}, in the ledger of size {self.seal + 1} ", said.stderr)
        evidence = self.beside(".mismatch")
        first, receipt = evidence.read_text().split("\n\n", 1)
        self.assertEqual(first, what)
        self.forged.write_text(receipt)
        self.good(run_program("audit", "verify-receipt", "--key", self.vkey, self.forged))
        self.log.sign(self.entries)  # it shows its better face again
        self.assertIn(str(evidence), self.watch(status=INTEGRITY).stderr)
        evidence.unlink()
        self.state.unlink()
        self.watch()

    def test_a_history_that_was_rewritten_and_signed_is_found(self):
        entries, created = self.entries, self.busy.document["seq"]
        other = bytearray(entries[created])
        other[-30] ^= 1
        for name, forged, seqs in (
            ("dropped", entries[:300] + entries[301:], [300]),
            ("added", entries[:300] + entries[299:], [300]),
            ("moved", entries[:300] + [entries[301], entries[300]] + entries[302:], [300]),
            (
                "changed",
                entries[:created] + [bytes(other)] + entries[created + 1 :],
                range(created + 1, created + 20),
            ),
        ):
            with self.subTest(name):
                self.state.unlink(missing_ok=True)
                self.log.sign(forged)
                said = self.watch(status=INTEGRITY).stderr
                self.assertRegex(said, r"event seq=\d+ ")
                self.assertIn(int(said.split("event seq=")[1].split(" ")[0]), seqs, said)
                self.beside(".mismatch").unlink()

    def test_an_event_that_is_shown_otherwise_than_it_was_signed_is_named(self):
        for seq in (0, 255, 300, len(self.entries) - 1):
            with self.subTest(seq):
                other = bytearray(self.entries[seq])
                other[-1] ^= 1
                self.log.shown = {seq: bytes(other)}
                said = self.watch(status=INTEGRITY)
                self.assertIn(f"event seq={seq} is not the one that was signed", said.stderr)
                self.assertIn(f"seq={seq}", self.beside(".mismatch").read_text())
                self.beside(".mismatch").unlink()
        self.log.shown = {}
        self.watch()


class Resumed(EventsCase):
    def test_only_new_events_are_read_and_a_false_seal_among_them_is_found(self):
        before = self.seal - 1
        self.log.sign(self.entries[:before])
        said = self.watch().stdout
        self.assertIn(f"size={before} ", said)
        self.assertIn(f" events_verified={before} newest_event=20", said)
        self.assertEqual(len(self.entries_asked()), (before + 255) // 256)
        self.assertEqual(self.watch().stdout, "")
        self.assertEqual(self.entries_asked(), [])
        # More than a reading may have caused.
        more = [self.false_seal()] * 4
        self.log.sign([*self.entries[: self.seal], *more])
        self.assertIn(f"event seq={self.seal} seals", self.watch(status=INTEGRITY).stderr)
        self.assertLessEqual(len(self.entries_asked()), 2)

    def test_a_file_that_is_damaged_missing_or_anothers_is_made_again(self):
        self.watch()
        good = self.heads.read_bytes()
        all_tiles = len(self.entries_asked())
        for damage in (b"", good[:-1], good[:99] + b"x" + good[100:], b"junk"):
            self.heads.write_bytes(damage)
            self.assertIn("is damaged: all events are verified again", self.watch().stderr)
            self.assertGreaterEqual(len(self.entries_asked()), all_tiles)
        self.heads.unlink()  # or the state is of the released version
        self.assertIn("is missing: all events are verified again", self.watch().stderr)
        self.assertGreaterEqual(len(self.entries_asked()), all_tiles)
        self.state.unlink()
        self.assertIn("does not belong to the state file", self.watch().stderr)


class Hidden(EventsCase):
    def test_events_that_can_not_be_read_are_said_and_read_later(self):
        entries = "/tile/entries/"
        for name, answer in (
            ("missing", (404, b"{}")),
            ("failing", (500, b"")),
            ("empty", (200, b"")),
            ("cut", (200, b"\0\7abc")),
            ("junk", (200, b"\xff" * 70_000)),
            ("endless", (200, b"\0" * 17_000_000)),
        ):
            with self.subTest(name):
                self.log.instead = lambda path, a=answer: a if path.startswith(entries) else None
                said = self.watch(status=UNAVAILABLE).stderr
                self.assertIn("can't read the events after the first 0: ", said)
        self.log.instead = lambda path: (503, b"") if path.startswith("/tile/entries/001") else None
        self.assertIn("after the first 256: ", self.watch(status=UNAVAILABLE).stderr)
        self.log.instead = lambda path: None
        self.entries_asked()
        self.assertIn(f"events_verified={len(self.entries)} ", self.watch().stdout)
        self.assertNotIn("/tile/entries/000", self.entries_asked())

    def test_without_a_key_the_tree_is_watched_and_that_is_said_once(self):
        said = self.watch(environment={})
        self.assertIn("key histories are not verified: no API key was given", said.stderr)
        self.assertIn(" events_verified=0\n", said.stdout)
        self.assertEqual(self.watch(environment={}).stderr, "")
        self.assertEqual(self.entries_asked(), [])
        self.log.refused = 403
        self.assertEqual(self.watch().stderr, "")
        self.heads.unlink()
        self.assertIn("refuses the API key with status 403", self.watch().stderr)
        self.log.refused = 0
        self.assertIn(f"events_verified={len(self.entries)} ", self.watch().stdout)

    def test_a_key_that_no_longer_works_is_said_each_time(self):
        self.log.sign(self.entries[:400])
        self.watch()
        self.log.sign(self.entries)
        self.log.refused = 401
        for _ in range(2):
            said = self.watch(status=NOT_AUTHORISED).stderr
            self.assertIn("key histories are no longer verified: the server refuses", said)
            said = self.watch(status=NOT_AUTHORISED, environment={}).stderr
            self.assertIn("no longer verified: no API key", said)
        self.log.refused = 0
        self.watch()


class Idle(EventsCase, MovedClockCase):
    def test_a_watch_does_not_feed_itself(self):
        self.clock.begin_window(3600)  # readings are summed up when their hour is over
        self.log.url = f"http://{self.server.host}:{self.server.port}"
        root = {"KEYLEDGER_TOKEN": self.server.root_token}
        self.assertIn(" newest_event=", self.watch(environment=root).stdout)

        def is_quiet():
            """For longer than it takes to record a reading and to seal that."""
            return not any(self.watch(environment=root).stdout for _ in range(20))

        eventually(is_quiet, 20, "an end of the records of readings")

"""A verifier that meets an event of a later version says so, and doesn't report tampering."""

import base64
import json
import unittest

from harness.program import ROOT, eventually, run_program
from harness.terminal import ERROR

from audit.auditor import INTEGRITY, run_script
from audit.event_layout import TABLE, VERIFIERS, layout
from audit.forged_log import inclusion
from audit.forgery import verifier
from audit.test_verify_export import KINDS, put
from audit.test_watch_events import EventsCase

KEY_SUSPENDED = 6


def encoded(data):
    return base64.b64encode(data).decode()


def later_forms(entry):
    """What a later version could write in place of a KeySuspended, which has fewer than 8 words."""
    message = verifier.Message(entry)
    words, body = message.words, message.struct((1,), 0)[1][verifier.BODY]
    to_eight_words = (len(words) - body - 1) << 2 | 8 << 32
    return {
        "type": put(entry, KINDS, words[KINDS] | 1 << 60),
        "stream": put(entry, KINDS, words[KINDS] | 8 << 32),
        "field": put(entry, body, to_eight_words) + bytes(7 * 8) + b"\1" * 8,
        "schema": b"KL\0\1\0\0\0\2" + entry[8:],
    }


class Layout(unittest.TestCase):
    def test_the_independent_verifiers_know_the_whole_schema(self):
        for path in VERIFIERS:
            self.assertEqual(TABLE.search(path.read_text())[2], layout(), "run event_layout.py")

    def test_the_script_reads_every_golden_event(self):
        lines = (ROOT / "tests/golden/events_v1.txt").read_text().splitlines()
        for name, leaf, *_ in (line.split() for line in lines if not line.startswith("#")):
            self.assertEqual(verifier.BODIES[verifier.Event(bytes.fromhex(leaf)).kind], name)


class Newer(EventsCase):
    def setUp(self):
        super().setUp()
        self.seq = self.last_of(KEY_SUSPENDED)
        self.forms = later_forms(self.entries[self.seq])

    def sign_with(self, entry):
        self.log.sign([*self.entries[: self.seq], entry, *self.entries[self.seq + 1 :]])
        return self.signer.checkpoint(len(self.entries), verifier.fold(self.log.leaves))

    def hashes(self, seq):
        return [encoded(one) for one in inclusion(seq, self.log.leaves)]

    def assert_both_end(self, status, path):
        for result in (
            run_program("audit", "verify", "--file", path, "--key", self.vkey),
            run_script("--key", self.vkey, path),
        ):
            self.assertEqual((result.returncode, result.stdout), (status, ""), result.stderr)
            self.assertEqual("newer format" in result.stderr, status == ERROR, result.stderr)

    def test_an_export_is_newer_only_if_the_event_was_signed(self):
        for name, entry in self.forms.items():
            with self.subTest(name):
                self.sign_with(entry)
                self.assert_both_end(ERROR, self.forge(self.log.entries))
        for command in (["replay"], ["report", "inventory"]):
            result = run_program("audit", *command, "--export", self.forged, "--key", self.vkey)
            self.assertEqual((result.returncode, result.stdout), (ERROR, ""), result.stderr)
            self.assertIn("newer format", result.stderr)
        for name in ("checkpoint", "manifest.json"):
            (self.forged / name).write_bytes((self.export / name).read_bytes())
        self.assert_both_end(INTEGRITY, self.forged)

    def test_a_proof_is_newer_only_if_the_event_was_signed(self):
        path = f"/v1/keys/{self.busy.id}/events?proof=true"
        eventually(lambda: self.root.get(path).status == 200)
        proof = self.root.get(path).json
        # The seal may be newer than the export. The proof shows nothing of the events between.
        seal = base64.b64decode(proof["seal"]["entry"])
        self.entries = self.entries + [seal] * (proof["seal"]["seq"] + 1 - len(self.entries))
        # A seal that another event overtook comes with that event, which this tree may not have.
        proof["seal"].pop("datedBy", None)
        value = {"name": "later", "value": "x", "salt": encoded(bytes(32))}
        proof["items"][-1] |= {"entry": encoded(self.forms["field"]), "disclosed": [value]}
        for status, signed in ((ERROR, self.forms["field"]), (INTEGRITY, self.entries[self.seq])):
            proof["checkpoint"] = self.sign_with(signed)
            for item in (*proof["items"], proof["seal"]):
                item["hashes"] = self.hashes(item["seq"])
            self.forged.write_text(json.dumps(proof))
            self.assert_both_end(status, self.forged)

    def test_a_receipt_of_a_newer_event_is_not_a_success(self):
        entry = self.forms["type"]
        note = self.sign_with(entry)
        head = ["c2sp.org/tlog-proof@v1", f"extra {encoded(entry)}", f"index {self.seq}"]
        self.forged.write_text("\n".join([*head, *self.hashes(self.seq), "", note]))
        self.assert_both_end(ERROR, self.forged)

    def test_a_watch_stops_without_evidence_unless_the_event_was_not_signed(self):
        self.sign_with(self.forms["type"])
        for _ in range(2):
            self.assertIn(f"seq={self.seq} has a newer format", self.watch(status=ERROR).stderr)
        self.assertFalse(self.beside(".mismatch").exists())
        self.log.shown[self.seq] = self.forms["field"]
        self.assertIn("not the one that was signed", self.watch(status=INTEGRITY).stderr)

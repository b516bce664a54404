"""A seal that was written late is verified against the state that it describes."""

import base64
import json
import threading
import time

from harness.cases import LedgerCase
from harness.moved_clock import DAY, MovedClock
from harness.program import eventually, run_program
from harness.restorable import assert_restorable

from audit.auditor import INTEGRITY, run_script
from audit.forged_log import ForgedLog, inclusion
from audit.forgery import bundle_of, verifier, write_export
from audit.late_seal import LateSealCase
from audit.test_verify_export import TIME, put

UNAVAILABLE = 7
FORGED = "seals key histories that do not match"


def both_verifiers(case, vkey, file, *flags, status=0):
    results = (
        run_program("audit", "verify", "--key", vkey, "--file", file, *flags),
        run_script("--key", vkey, file, *flags),
    )
    case.assertEqual([result.returncode for result in results], [status] * 2, results)
    return [result.stdout + result.stderr for result in results]


class OutdatedSeals(LateSealCase):
    def setUp(self):
        self.place("clock").mkdir()
        self.watch_clock = MovedClock(self.place("clock"), time.time())
        self.seq = len(self.entries)
        self.reported = f"{self.seq} is an outdated seal"

    def watch(self, log, status=0):
        self.watch_clock.move(DAY)  # a watch reads a few new events only after a pause
        flags = ("--url", log.url, "--state", self.place("state"), "--once")
        environment = self.watch_clock.environment | {"KEYLEDGER_TOKEN": self.server.root_token}
        result = run_program("audit", "watch", *flags, environment=environment)
        self.assertEqual(result.returncode, status, result)
        return result.stderr

    def test_the_ledger_is_verified_backed_up_restored_and_served(self):
        data, backup = self.stored(), self.place("backup")
        self.assertIn(self.reported, self.verified(data))
        self.program("backup", "--data", data, "--to", backup, "--with-log-key")
        self.restore(backup, self.place("earlier"), "--until", self.revoked)
        self.assertIn(self.reported, self.restore(backup, self.place("restored")).stdout)
        server = self.serve(self.place("restored"))
        self.assertGreater(self.prove(server, self.proof["keyId"], 0)["seal"]["seq"], self.seq)
        server.stop()
        assert_restorable(self, server.data)

    def test_an_export_passes_unless_one_of_them_is_forged(self):
        for is_forged, status, words in (
            (False, 0, self.reported),
            (True, INTEGRITY, f"{self.seq + 1} {FORGED}"),
        ):
            entries = self.with_late_seal(self.with_late_seal(self.entries), is_forged)
            export = self.place(status)
            write_export(export, self.with_late_seal(entries), self.signer)
            for said in both_verifiers(self, self.signer.vkey, export, status=status):
                self.assertIn(words, said)

    def test_a_restarted_watch_reports_it_once_and_finds_a_forged_one(self):
        log = ForgedLog(self, self.signer, self.entries)
        self.watch(log)
        log.sign(self.with_late_seal(log.entries))
        self.assertIn(self.reported, self.watch(log))
        self.assertNotIn(self.reported, self.watch(log))
        log.sign(self.with_late_seal(log.entries, is_forged=True))
        self.assertIn(f"{self.seq + 1} {FORGED}", self.watch(log, INTEGRITY))

    def test_a_watch_needs_the_same_events_for_its_second_reading(self):
        log = ForgedLog(self, self.signer, self.with_late_seal(self.entries))
        answers = []
        log.instead = lambda path: answers.pop(0) if path.startswith("/tile/entries") else None
        answers += [None, (500, b"")]
        self.assertIn("needs the earlier events again", self.watch(log, UNAVAILABLE))
        answers += [None, (200, bundle_of(log.entries[::-1]))]
        self.assertIn("were different when they were read again", self.watch(log, INTEGRITY))

    def test_it_does_not_make_a_proof_that_hides_a_revocation_look_recent(self):
        entries = self.with_late_seal(self.entries)
        # With this time, the seal itself is recent however slowly the test runs.
        entries[-1] = put(entries[-1], TIME, verifier.Event(entries[-1]).time + 86_400_000)
        leaves = list(map(verifier.leaf_hash, entries))

        def proved(seq):
            entry, *hashes = (
                base64.b64encode(part).decode() for part in (entries[seq], *inclusion(seq, leaves))
            )
            return {"seq": seq, "entry": entry, "hashes": hashes}

        def verify(date, *flags, status=INTEGRITY):
            proof = self.proof | {
                "checkpoint": self.signer.checkpoint(len(leaves), verifier.fold(leaves)),
                "items": [proved(item["seq"]) for item in self.proof["items"]],
                "seal": proved(self.seq) | {"heads": self.proof["seal"]["heads"]} | date,
            }
            file = self.place("proof")
            file.write_text(json.dumps(proof))
            return both_verifiers(self, self.signer.vkey, file, *flags, status=status)

        first_uncovered = self.proof["seal"]["atSeq"] + 1
        for date in ({}, {"datedBy": proved(first_uncovered)}):
            for said in verify(date, status=0) + verify(date, "--max-age", "0s"):
                self.assertIn("only proved to cover the time before", said)
            for said in verify(date, "--max-age", "0s"):
                self.assertIn("can't be dated within --max-age", said)
        for said in verify({"datedBy": proved(first_uncovered + 1)}):
            self.assertIn("is too late to date the seal", said)
        verify({"datedBy": proved(self.seq) | {"seq": first_uncovered}})


class RestartedServer(LedgerCase):
    def test_the_first_seal_is_dated_for_a_bound_key(self):
        home = self.workspace()
        path = f"/v1/keys/{self.key(home).id}/events?proof=true"
        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": home})
        self.restart()
        client = self.server.client(bound.token)
        seal = eventually(lambda: (got := client.get(path)).status == 200 and got.json, 10)["seal"]
        date = seal.get("datedBy", seal)
        self.assertIn(date["seq"], range(bound.document["seq"] + 1, seal["atSeq"] + 2))
        shown = verifier.Event(base64.b64decode(date["entry"]))
        self.assertIn(shown.type, ("StreamHeadsSealed", "LedgerStarted"))


class BusyServer(LedgerCase):
    config = 'seal_interval = "100ms"\n'

    def keep_writing(self, token, is_done):
        client = self.server.client()
        while not is_done.is_set():
            self.verify(token, client, durable=True)

    def test_a_proof_dates_its_seal_without_showing_other_workspaces_to_a_bound_key(self):
        home, is_done = self.workspace(), threading.Event()
        key, other = self.key(home), self.key(self.workspace())
        bound = self.admin(["events:read", "keys:read"], resource={"kind": "workspace", "id": home})
        for _ in range(4):
            writer = threading.Thread(target=self.keep_writing, args=(other.token, is_done))
            writer.start()
            self.addCleanup(writer.join)
        self.addCleanup(is_done.set)

        def dated_proof(client):
            def attempt():
                answer = client.get(f"/v1/keys/{key.id}/events?proof=true")
                return answer.status == 200 and "datedBy" in answer.json["seal"] and answer.json

            return eventually(attempt, 60, "a seal that other events have overtaken")

        of_root, of_bound = dated_proof(self.root), dated_proof(self.server.client(bound.token))
        is_done.set()
        self.assertEqual(of_root["seal"]["datedBy"]["seq"], of_root["seal"]["atSeq"] + 1)
        shown = verifier.Event(base64.b64decode(of_bound["seal"]["datedBy"]["entry"]))
        self.assertIn(shown.type, ("StreamHeadsSealed", "LedgerStarted"))
        vkey, file = self.root.get("/v1/ledger/key").body.decode(), self.server.directory / "proof"
        for proof in (of_root, of_bound):
            file.write_text(json.dumps(proof))
            both_verifiers(self, vkey.strip(), file, "--max-age", "1h")

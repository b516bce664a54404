"""Outside witnesses sign the checkpoints, and what becomes of receipts when they are away."""

import re
import threading
import time
import unittest

from harness.cases import LedgerCase
from harness.cluster import Cluster, quick_election
from harness.cluster_cases import ClusterCase
from harness.program import Server, eventually, run_program, within

from audit.auditor import cosigners
from audit.witness import Witness
from audit.witness_policy import Policy, checkpoint_of, size_of

INTERVAL = "200ms"


def arguments_for(witnesses, quorum=0):
    arguments = ["--witness-interval", INTERVAL, "--witness-quorum", str(quorum)]
    for witness in witnesses:
        arguments += ["--witness", witness.setting]
    return arguments


def is_signed_by(note, witness):
    return bool(cosigners(note, [witness.signer.vkey]))


class WitnessCase(unittest.TestCase):
    """A single node with one witness, which need not sign."""

    quorum = 0

    def setUp(self):
        self.witness = Witness()
        self.addCleanup(lambda: self.witness.stop())
        self.server = Server(arguments_for([self.witness], self.quorum))
        self.addCleanup(self.server.close)
        self.server.init()
        self.server.start()
        self.connect_to(self.server)

    def connect_to(self, server):
        self.root, self.anonymous = server.client(server.root_token), server.client()

    def checkpoint(self):
        return self.anonymous.get("/checkpoint").body.decode()

    def change(self):
        """The seq of a new event."""
        slug = f"ws-{time.monotonic_ns()}"
        body = {
            "slug": slug,
            "name": "T",
            "prefix": "hr",
            "environments": [{"name": "live", "tag": "live"}],
        }
        answer = self.root.post("/v1/workspaces", body)
        self.assertEqual(answer.status, 201, answer)
        return answer.seq

    def signed_over(self, seq, deadline=10):
        """Waits for a checkpoint over the event with the witness's signature."""

        def found():
            note = self.checkpoint()
            return size_of(note) > seq and is_signed_by(note, self.witness) and note

        return eventually(found, deadline, f"a checkpoint over event {seq} that the witness signed")

    def metric(self, name):
        page = self.anonymous.get("/metrics").body.decode()
        found = re.search(rf"^keyledger_witness_{name}{{witness=\"[^\"]+\"}} (\S+)$", page, re.M)
        return found and float(found[1])

    def log(self, event):
        return [line for line in self.server.log_tail().splitlines() if f" {event} " in line]


class OneWitness(WitnessCase):
    def test_its_signature_is_in_checkpoints_and_receipts_and_its_key_in_the_policy(self):
        seq = self.change()
        self.signed_over(seq)
        policy = Policy.of(self.anonymous)
        self.assertEqual(policy.quorum, "none")
        self.assertEqual(policy.witnesses["outside-1"], self.witness.signer.vkey)
        self.assertEqual(policy.urls["outside-1"], f"http://127.0.0.1:{self.witness.port}/log")
        receipt = checkpoint_of(self.root.get(f"/v1/ledger/receipts/{seq}").body)
        self.assertTrue(is_signed_by(receipt, self.witness))
        self.assertTrue(policy.accepts(receipt))
        self.assertEqual(self.metric("up_to_date"), 1)
        self.assertEqual(self.metric("failures_total"), 0)
        self.assertLess(abs(time.time() - self.metric("last_success_timestamp_seconds")), 60)
        self.assertEqual(set(self.witness.statuses), {200})

    def test_after_a_restart_it_says_which_size_it_has(self):
        self.signed_over(self.change())
        self.server.restart()
        self.connect_to(self.server)
        self.signed_over(self.change())
        self.assertEqual(set(self.witness.statuses), {200, 409})
        self.assertEqual(self.log("witness_away"), [])

    def test_while_it_is_away_nothing_waits_and_the_log_has_one_line_for_it(self):
        self.signed_over(self.change())
        self.witness.stop()
        seq = self.change()
        newest = eventually(lambda: self.metric("up_to_date") == 0 and self.change(), 10, "0")
        answer = eventually(lambda: self.receipt(newest), 5, "a receipt without the witness")
        self.assertFalse(is_signed_by(checkpoint_of(answer), self.witness))
        eventually(lambda: size_of(self.checkpoint()) > seq, 10, "a newer checkpoint")
        eventually(lambda: self.metric("failures_total") > 2, 20, "three attempts")
        self.assertEqual(len(self.log("witness_away")), 1, self.log("witness_away"))
        self.assertEqual(self.log("witness_back"), [])
        self.witness.start()
        self.signed_over(newest, 30)
        self.assertEqual(len(self.log("witness_away")), 1)
        self.assertEqual(len(self.log("witness_back")), 1)
        self.assertEqual(self.metric("up_to_date"), 1)

    def receipt(self, seq):
        answer = self.root.get(f"/v1/ledger/receipts/{seq}")
        return answer.status == 200 and answer.body

    def test_what_it_refuses_or_garbles_is_in_the_log_by_its_cause_and_harms_nothing(self):
        garbage = "\x1b[31mred\u202e" * 50
        causes = {
            "404": (lambda to: to.reply(404, "nobody knows it"), "doesn't know this ledger"),
            "403": (lambda to: to.reply(403, ""), "doesn't know this ledger's signing key"),
            "422": (lambda to: to.reply(422, ""), "a different history"),
            "larger": (lambda to: to.reply(409, "99999999\n"), "has signed 99999999 events"),
            "redirect": (
                lambda to: to.reply(307, "", Location="http://127.0.0.1:1/"),
                "status 307",
            ),
            "garbage": (lambda to: to.reply(200, garbage), "no valid signature"),
            "long": (lambda to: to.reply(200, "x" * 1_000_000), "too long"),
            "noise": (lambda to: to.wfile.write(b"\0\xff" * 999), "not HTTP"),
            "escapes": (lambda to: to.reply(500, garbage), "status 500"),
        }
        for name, (answer, cause) in causes.items():
            with self.subTest(name):
                before = len(self.log("witness_away"))
                self.witness.instead = answer
                seq = self.change()
                eventually(lambda: len(self.log("witness_away")) > before, 15, f"a line on {name}")  # noqa: B023
                line = self.log("witness_away")[-1]
                self.assertIn(cause, line)
                self.assertLess(len(line), 700)
                self.assertNotIn("\x1b", line)
                self.assertNotIn("\u202e", line)
                eventually(lambda: self.receipt(seq), 5, "a receipt")  # noqa: B023
                self.witness.instead = None
                self.signed_over(seq, 30)

    def test_one_that_never_answers_does_not_delay_a_stop(self):
        self.signed_over(self.change())
        released = threading.Event()
        self.addCleanup(released.set)
        self.witness.instead = lambda _: released.wait()
        seen = len(self.witness.statuses)
        self.change()
        eventually(lambda: len(self.witness.statuses) > seen, 10, "a request that hangs")
        with within(5, "the stop"):
            self.server.stop()


class RequiredWitness(WitnessCase):
    quorum = 1

    def test_receipts_wait_for_it_and_changes_and_checks_do_not(self):
        seq = self.change()
        self.signed_over(seq)
        policy = Policy.of(self.anonymous)
        self.assertEqual(policy.quorum, "outside")
        self.assertTrue(policy.accepts(checkpoint_of(self.root.get("/v1/ledger/receipts/0").body)))
        self.witness.stop()
        newest = self.change()
        eventually(lambda: self.metric("up_to_date") == 0, 10, "the witness is away")
        answer = self.root.get(f"/v1/ledger/receipts/{newest}")
        self.assertEqual((answer.status, answer.header("Retry-After")), (202, "1"))
        self.assertTrue(
            policy.accepts(checkpoint_of(self.root.get(f"/v1/ledger/receipts/{seq}").body))
        )
        checked = self.anonymous.post("/v1/verify", {"token": "kl_nothing"})
        self.assertEqual(checked.status, 200, checked)
        self.witness.start()
        eventually(
            lambda: self.root.get(f"/v1/ledger/receipts/{newest}").status == 200,
            30,
            "the receipt that had to wait",
        )


class WitnessedCluster(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.witnesses = [Witness(f"witness.example/{name}", name.encode()) for name in "ab"]
        for witness in cls.witnesses:
            cls.addClassCleanup(witness.stop)
        election = quick_election("it waits for the election after a leader is killed")
        cls.cluster = Cluster(3, 0, [*arguments_for(cls.witnesses, 2), *election])
        cls.addClassCleanup(cls.cluster.close)

    def witnessed(self, node, seq):
        """Waits for a receipt of the node that its policy accepts."""

        def found():
            answer = node.patient_root().get(f"/v1/ledger/receipts/{seq}")
            return answer.status == 200 and answer.body

        note = checkpoint_of(eventually(found, 20, f"a receipt at {node.address}"))
        self.assertTrue(Policy.of(node.client()).accepts(note), note)
        self.assertEqual(len(cosigners(note, [one.signer.vkey for one in self.witnesses])), 2)

    def test_every_node_gives_witnessed_receipts_and_a_new_leader_goes_on(self):
        leader = self.cluster.wait_for_leader()
        self.workspace(leader)
        policy = Policy.of(leader.client())
        self.assertEqual(policy.groups[policy.quorum][1], ["nodes", "outside"])
        newest = leader.patient_root().get("/v1/events?limit=1").seq
        for node in self.cluster.nodes:
            self.witnessed(node, newest)
        leader.kill()
        after = self.cluster.wait_for_leader(other_than=leader)
        self.workspace(after)
        newest = after.patient_root().get("/v1/events?limit=1").seq
        for node in self.cluster.running():
            self.witnessed(node, newest)
            self.assertNotIn(" witness_away ", node.log_tail())


class Settings(LedgerCase):
    def test_config_check_says_what_is_wrong_with_a_witness(self):
        witness = Witness()
        self.addCleanup(witness.stop)
        vkey = witness.signer.vkey
        log = self.anonymous.get("/v1/ledger/key").body.decode().strip()
        url = "https://w.example/log"
        for given, problem in (
            ([f"{vkey}"], "must be a verifier key, a space and a URL"),
            ([f"{vkey}x {url}"], "has no valid verifier key"),
            ([f"{log} {url}"], "has the verifier key of a log"),
            ([f"{vkey} ftp://w.example"], "must end in an http:// or https:// URL"),
            ([f"{vkey} {url}?a=b"], "must end in an http:// or https:// URL"),
            ([f"{vkey} {url}", f"{vkey} {url}"], "is there twice"),
        ):
            with self.subTest(given):
                flags = [word for text in given for word in ("--witness", text)]
                checked = run_program("config", "check", *flags)
                self.assertEqual(checked.returncode, 78, checked)
                self.assertIn(problem, checked.stderr)
        good = run_program("config", "check", "--witness", f"{vkey} {url}")
        self.assertEqual(good.returncode, 0, good)
        few = run_program("config", "check", "--witness", f"{vkey} {url}", "--witness-quorum", "2")
        self.assertEqual(few.returncode, 78, few)
        self.assertIn("the number of witnesses is 1", few.stderr)

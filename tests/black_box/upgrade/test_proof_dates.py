"""A fresh proof of a quiet key has a fresh date, even if other events have overtaken its seal."""

import base64
import json
import secrets
import threading
import time

from audit.forgery import verifier
from audit.paged_proof import verifier_key
from audit.test_outdated_seals import both_verifiers
from harness.cases import LedgerCase
from harness.program import eventually, run_program


class ProofDates(LedgerCase):
    config = 'seal_interval = "1h"\n'

    def setUp(self):
        self.url = f"http://{self.server.host}:{self.server.port}"
        self.home, is_done = self.workspace(), threading.Event()
        self.quiet, busy = self.key(self.home), self.key(self.workspace())
        for _ in range(4):
            writer = threading.Thread(target=self.keep_renaming, args=(busy.id, is_done))
            writer.start()
            self.addCleanup(writer.join)
        self.addCleanup(is_done.set)

    def keep_renaming(self, key, is_done):
        client = self.server.client(self.server.root_token)
        while not is_done.is_set():
            client.patch(f"/v1/keys/{key}", {"name": secrets.token_hex(4)})

    def by_command(self, token):
        file = self.server.directory / secrets.token_hex(4)
        environment = {"KEYLEDGER_URL": self.url, "KEYLEDGER_TOKEN": token}
        flags = ("--no-checks", "--to", file)
        result = run_program("audit", "prove", self.quiet.id, *flags, environment=environment)
        self.assertEqual(result.returncode, 0, result)
        return json.loads(file.read_text())

    def by_script(self, token):
        demands = verifier.Demands(self.quiet.id, "1h")
        return next(verifier.Server(self.url, token).pages(demands, None))

    def checkpoint_size(self):
        return int(self.root.get("/checkpoint").body.split(b"\n")[1])

    def fresh_date(self, fetch, token):
        def overtaken():
            too_old = self.key(self.home).document["seq"]
            time.sleep(1.5)  # so that earlier seals are too old to date the next one
            eventually(lambda: self.checkpoint_size() > too_old + 1, 10, "a newer checkpoint")
            proof = fetch(token)
            seal = proof["seal"]
            return too_old < seal["atSeq"] < seal["seq"] - 1 and (proof, too_old)

        proof, too_old = eventually(overtaken, 120, "a seal that other events have overtaken")
        date = verifier.Event(base64.b64decode(proof["seal"]["datedBy"]["entry"]))
        self.assertGreater(date.seq, too_old)
        file = self.server.directory / "proof"
        file.write_text(json.dumps(proof))
        both_verifiers(self, verifier_key(self.server), file, "--max-age", "1h")
        return date

    def test_the_command_and_the_script_get_a_fresh_date(self):
        for fetch in (self.by_command, self.by_script):
            self.fresh_date(fetch, self.server.root_token)

    def test_a_bound_admin_gets_a_fresh_seal_as_the_date(self):
        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": self.home})
        self.assertEqual(self.fresh_date(self.by_command, bound.token).type, "StreamHeadsSealed")

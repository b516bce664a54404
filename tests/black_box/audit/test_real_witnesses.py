"""Two witnesses that others wrote sign the checkpoints: torchwood's litewitness and omniwitness."""

import base64
import pathlib
import re
import secrets

from harness.cases import LedgerCase
from harness.program import PATIENCE, ROOT, Child, eventually, free_port, run_program, tool

from audit.auditor import cosigners
from audit.forgery import Signer
from audit.witness import Cosigner
from audit.witness_policy import Policy, checkpoint_of, size_of

# The first run fetches and compiles them.
BUILD_SECONDS = 900 * PATIENCE


class RealWitnesses(LedgerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        built = run_program(binary=ROOT / "tests" / "witnesses" / "build", timeout=BUILD_SECONDS)
        assert built.returncode == 0, built.stderr
        cls.programs = pathlib.Path(built.stdout.strip())
        cls.place = cls.server.directory
        cls.log_key = cls.anonymous.get("/v1/ledger/key").body.decode().strip()
        cls.log_name = cls.log_key.split("+")[0]

    def run_program(self, program, *arguments, environment=None):
        ran = run_program(*arguments, binary=program, cwd=self.place, environment=environment)
        self.assertEqual(ran.returncode, 0, ran)
        return ran.stdout

    def child(self, program, *arguments):
        log = self.place / f"{pathlib.Path(program).name}.log"
        child = Child(list(arguments), log, binary=program)
        self.addCleanup(child.end)
        return log

    def litewitness(self):
        """Its key is in an ssh-agent."""
        name = "witness.example/lite"
        socket = self.place / "agent"
        self.child(tool("ssh-agent", "openssh-client"), "-D", "-a", socket)
        eventually(socket.exists, 10, "the ssh-agent's socket")
        self.run_program("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "lite.key")
        self.run_program("ssh-add", "-q", "lite.key", environment={"SSH_AUTH_SOCK": str(socket)})
        fingerprint = self.run_program("ssh-keygen", "-l", "-f", "lite.key").split()[1]
        control = self.programs / "witnessctl"
        self.run_program(control, "add-log", "-db", "lite.db", "-origin", self.log_name)
        self.run_program(
            control, "add-key", "-db", "lite.db", "-origin", self.log_name, "-key", self.log_key
        )
        port = free_port()
        log = self.child(
            self.programs / "litewitness",
            "-name",
            name,
            "-db",
            self.place / "lite.db",
            "-key",
            fingerprint,
            "-ssh-agent",
            socket,
            "-listen",
            f"127.0.0.1:{port}",
        )
        found = eventually(lambda: re.search(r"vkey=(\S+)", log.read_text()), 10, "its vkey")
        return f"{found[1]} http://127.0.0.1:{port}"

    def omniwitness(self):
        """Without flags for others it only listens, and on loopback alone."""
        signer = self.note_key("witness.example/omni")
        (self.place / "omni.key").write_text(signer.secret)
        (self.place / "logs.yaml").write_text(
            f"Logs:\n  - Origin: {self.log_name}\n    PublicKey: {self.log_key}\n"
            "    URL: http://127.0.0.1:1\n"
        )
        port = free_port()
        self.child(
            self.programs / "omniwitness",
            "--private_key_path",
            self.place / "omni.key",
            "--listen",
            f"127.0.0.1:{port}",
            "--metrics_listen",
            "",
            "--db_file",
            self.place / "omni.db",
            "--additional_logs",
            self.place / "logs.yaml",
        )
        return f"{signer.vkey} http://127.0.0.1:{port}"

    @staticmethod
    def note_key(name):
        """A new key, with its secret as omniwitness reads it."""
        seed = secrets.token_bytes(32)
        signer = Cosigner(name, seed)
        key_id = Signer(name, seed).key_id.hex()
        encoded = base64.b64encode(b"\1" + seed).decode()
        signer.secret = f"PRIVATE+KEY+{name}+{key_id}+{encoded}"
        return signer

    def test_both_sign_and_go_on_after_a_restart_of_the_server(self):
        settings = [self.litewitness(), self.omniwitness()]
        vkeys = [setting.split()[0] for setting in settings]
        flags = [word for setting in settings for word in ("--witness", setting)]
        self.server.stop()
        self.server.arguments += [*flags, "--witness-quorum", "2", "--witness-interval", "200ms"]
        for _ in range(2):
            self.server.start()
            type(self).connect()
            seq = self.root.get("/v1/events?limit=1").seq

            def receipt(seq=seq):
                answer = self.root.get(f"/v1/ledger/receipts/{seq}")
                return answer.status == 200 and answer.body

            note = checkpoint_of(eventually(receipt, 20, self.server.log_tail))
            self.assertEqual(cosigners(note, vkeys), vkeys)
            self.assertTrue(Policy.of(self.anonymous).accepts(note))
            self.assertGreater(size_of(note), seq)
            self.assertNotIn("witness_away", self.server.log_tail())
            self.server.stop()
        self.server.start()

"""What was signed stays good however people save and copy it, in every command that reads it."""

import json
import shutil

from harness.program import eventually, run_program
from harness.terminal import USAGE

from audit.auditor import INTEGRITY, AuditCase, run_script, run_script_process
from audit.savings import mailed, savings_of


def some_of(savings):
    """As many as show that a change is found however the file was saved."""
    return {how: savings[how] for how in ("as it is", "in UTF-16", "with the line ends of Windows")}


class SavedFiles(AuditCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("checkpoint_size")
        cls.receipt = case.answer_of_200("/v1/ledger/receipts/3").body.decode()
        cls.proof = case.answer_of_200(f"/v1/keys/{cls.busy.id}/events?proof=true").body.decode()
        cls.checkpoint = cls.anonymous.get("/checkpoint").body.decode()
        cls.server.stop()
        cls.export = cls.server.directory / "export"
        made = run_program(
            "audit", "export", "--data", cls.server.data, "--format", "tiles", "--to", cls.export
        )
        case.assertEqual(made.returncode, 0, made.stderr)
        cls.server.start()
        cls.connect()

    def setUp(self):
        self.file = self.server.directory / f"saved-{self.id()}"

    def saved(self, files):
        """Writes the file in each of these ways."""
        for how, content in files.items():
            with self.subTest(how=how):
                self.file.write_bytes(content)
                yield self.file

    def report(self, kept):
        environment = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        return run_program(
            "audit", "report", "integrity", "--checkpoint", kept, environment=environment
        )

    def verdicts_on_checkpoint(self, kept):
        return {
            "audit verify --data": run_program(
                "audit", "verify", "--data", self.data, "--checkpoint", kept
            ),
            "audit verify --file": run_program(
                "audit", "verify", "--file", self.export, "--checkpoint", kept
            ),
            "audit report integrity": self.report(kept),
            "verify_export.py": run_script("--checkpoint", kept, self.export),
        }

    def expect_exit(self, results, code):
        for command, result in results.items():
            self.assertEqual(result.returncode, code, (command, result.stderr))

    def test_a_kept_checkpoint_raises_no_false_alarm(self):
        for kept in self.saved(savings_of(self.checkpoint) | mailed(self.checkpoint)):
            self.expect_exit(self.verdicts_on_checkpoint(kept), 0)

    def test_a_kept_checkpoint_that_was_changed_is_found(self):
        origin, size, rest = self.checkpoint.split("\n", 2)
        changed = f"{origin}\n{int(size) - 1}\n{rest}"
        forged = self.checkpoint.replace(origin, "other")
        for text in (changed, forged):
            for kept in self.saved(some_of(savings_of(text))):
                self.expect_exit(self.verdicts_on_checkpoint(kept), INTEGRITY)

    def verdicts_on_proof(self, file, *flags):
        flags = ("--key", self.vkey, *flags)
        return {
            "audit verify": run_program("audit", "verify", "--file", file, *flags),
            "verify_export.py": run_script(*flags, file),
        }

    def expect_refusal(self, results, words):
        self.expect_exit(results, INTEGRITY)
        for command, result in results.items():
            self.assertIn(words, result.stdout + result.stderr, command)

    def test_an_encoding_without_a_mark_must_be_named(self):
        for text in (self.receipt, self.proof):
            line = text[: text.index("\u2014")].count("\n") + 1
            for encoding, words in (
                ("windows-1252", f"line {line} is not UTF-8: save the file as UTF-8, or use --enc"),
                ("utf-16le", "line 1 has a NUL byte"),
            ):
                with self.subTest(encoding):
                    self.file.write_bytes(text.encode(encoding))
                    self.expect_refusal(self.verdicts_on_proof(self.file), words)
                    self.expect_exit(self.verdicts_on_proof(self.file, "--encoding", encoding), 0)
        self.file.write_bytes(self.receipt.encode("cp1252"))
        verify = ("audit", "verify-receipt", "--key", self.vkey, self.file)
        self.expect_refusal({"plain": run_program(*verify)}, "or use --encoding")
        self.expect_exit({"named": run_program(*verify, "--encoding", "cp1252")}, 0)
        unknown = ("--key", self.vkey, self.file, "--encoding", "ansi-ish")
        self.expect_exit({"program": run_program("audit", "verify-receipt", *unknown)}, USAGE)
        self.expect_exit({"script": run_script_process(*unknown)}, USAGE)

    def test_a_kept_checkpoint_in_a_code_page_is_refused_with_the_cause(self):
        self.file.write_bytes(self.checkpoint.encode("cp1252"))
        self.expect_refusal(self.verdicts_on_checkpoint(self.file), "line 5 is not UTF-8")

    def test_a_receipt_is_the_same_one_and_a_changed_one_is_none(self):
        def verdicts(file):
            offline = run_program("audit", "verify-receipt", "--key", self.vkey, file)
            return self.verdicts_on_proof(file) | {"audit verify-receipt": offline}

        for file in self.saved(savings_of(self.receipt) | mailed(self.receipt)):
            self.expect_exit(verdicts(file), 0)
        for file in self.saved(some_of(savings_of(self.receipt.replace("index 3\n", "index 2\n")))):
            self.expect_exit(verdicts(file), INTEGRITY)

    def test_a_proof_of_a_keys_history_is_the_same_one(self):
        for file in self.saved(savings_of(self.proof + "\n")):
            self.expect_exit(self.verdicts_on_proof(file), 0)
        size = json.loads(self.proof)["size"]
        changed = self.proof.replace(f"\\n{size}\\n", f"\\n{size + 1}\\n")
        self.assertNotEqual(changed, self.proof)
        for file in self.saved(some_of(savings_of(changed + "\n"))):
            self.expect_exit(self.verdicts_on_proof(file), INTEGRITY)

    def test_a_verifier_key_is_the_same_one(self):
        self.file.write_text(self.receipt)
        for vkey in (f"{self.vkey}\r", f"\ufeff{self.vkey}", f" {self.vkey}\n\n"):
            with self.subTest(vkey=vkey):
                offline = run_program("audit", "verify-receipt", "--key", vkey, self.file)
                script = run_script_process("--key", vkey, self.file)
                self.expect_exit({"program": offline, "script": script}, 0)

    def test_an_export_whose_texts_were_saved_again_is_whole(self):
        copy = self.server.directory / "copy"
        for how in savings_of("\n"):
            with self.subTest(how=how):
                shutil.rmtree(copy, ignore_errors=True)
                shutil.copytree(self.export, copy)
                for name in ("checkpoint", "key", "manifest.json"):
                    text = (copy / name).read_text()
                    (copy / name).write_bytes(savings_of(text)[how])
                program = run_program("audit", "verify", "--file", copy)
                self.expect_exit({"program": program, "script": run_script(copy)}, 0)

    def test_the_state_of_a_watch_is_the_same_one(self):
        url = f"http://{self.server.host}:{self.server.port}"
        watch = ("audit", "watch", "--once", "--url", url, "--state", self.file)
        self.assertEqual(run_program(*watch).returncode, 0)
        for state in self.saved(savings_of(self.file.read_text())):
            result = run_program(*watch)
            self.assertEqual(result.returncode, 0, (state, result.stderr))

    def test_a_directory_whose_checkpoint_and_key_were_saved_again_is_served(self):
        self.server.stop()
        texts = {name: (self.data / name).read_text() for name in ("checkpoint", "log.key")}
        for how in ("in UTF-16", "with the line ends of Windows", "without the last newline"):
            with self.subTest(how=how):
                for name, text in texts.items():
                    (self.data / name).write_bytes(savings_of(text)[how])
                result = run_program("audit", "verify", "--data", self.data)
                self.assertEqual(result.returncode, 0, result.stderr)
        self.server.start()
        self.connect()
        eventually(lambda: self.root.get("/readyz").status == 200, what="a ledger that is served")

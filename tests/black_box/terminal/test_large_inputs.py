"""Commands refuse huge inputs at a stated limit, and say so when memory runs out."""

import pathlib
import unittest

from harness.budget import SANITIZED
from harness.cases import LedgerCase, numbers
from harness.program import BINARY, run_program, tool

ERROR, INTEGRITY = 1, 6
MEBIBYTE = 1 << 20
REVOKE = ("keys", "revoke", "--workspace", "acme", "--yes", "--ids-file")


class LargeInputs(LedgerCase):
    def new_path(self) -> pathlib.Path:
        return self.server.directory / f"input-{next(numbers)}"

    def file(self, text: str = "", size: int = 0) -> pathlib.Path:
        """The text, followed by zeros that take no room on the disk."""
        path = self.new_path()
        with path.open("w") as file:
            file.write(text)
            file.truncate(max(size, len(text)))
        return path

    def run_capped(self, *arguments: object, status: int = ERROR, mebibytes: int = 700) -> str:
        # A sanitizer reserves terabytes of address space.
        cap = "unlimited" if SANITIZED else mebibytes * MEBIBYTE
        environment = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        prlimit = tool("prlimit", "util-linux")
        done = run_program(
            f"--as={cap}", BINARY, *arguments, binary=prlimit, environment=environment
        )
        self.assertEqual(done.returncode, status, done.stderr[:2000])
        return done.stderr

    def test_a_list_has_a_limit_even_if_its_length_is_unknown(self) -> None:
        for path, limit in (
            (self.file(size=3000 * MEBIBYTE), "268435456 bytes"),
            ("/dev/zero", "268435456 bytes"),
            (self.file("a\n" * 10_000_001), "10000000 lines"),
        ):
            self.assertIn(limit, self.run_capped(*REVOKE, path))

    def test_a_restore_refuses_a_huge_list_of_erasures(self) -> None:
        backup = self.new_path()
        self.run_capped("backups", "create", "--to", backup, status=0)
        restore = ("restore", "--from", backup, "--log-key", self.server.data / "log.key")
        for path in (self.file(size=3000 * MEBIBYTE), "/dev/zero"):
            said = self.run_capped(*restore, "--data", self.new_path(), "--erasures", path)
            self.assertIn("268435456 bytes", said)

    def test_a_line_of_an_export_has_a_limit(self) -> None:
        for path, limit in (
            (self.file('{"seq":"' + "a" * 70 * MEBIBYTE), "67108864 bytes"),
            (self.file('{"seq":', size=3000 * MEBIBYTE), "NUL byte"),
            (self.file('{"a":[' + "0," * 2_000_001 + "0]}"), "2000000 values"),
        ):
            self.assertIn(limit, self.run_capped("keys", "compare", "--with", path))

    def test_proofs_and_reviews_have_limits(self) -> None:
        verify = ("audit", "verify", "--key", self.root.get("/v1/ledger/key").body.decode().strip())
        for path, limit in (
            (self.file('{"report":[' + "0," * 5_000_000 + "0]}"), "5000000 values"),
            (self.file('{"items":[' + "0," * 500_000 + "0]}"), "500000 values in one page"),
            (self.file('{"report":{}}' + "{}" * 20_000), "20000 rows"),
            (self.file('{"report":{},"items":[' + "{}," * 20_000 + "{}]}"), "20000 rows"),
            (self.file('{"report":{}}', size=3000 * MEBIBYTE), "NUL byte"),
        ):
            self.assertIn(limit, self.run_capped(*verify, "--file", path, status=INTEGRITY))

    @unittest.skipIf(SANITIZED, "a sanitizer can't run with a limit on its address space")
    def test_lack_of_memory_is_explained(self) -> None:
        path = self.file(size=250 * MEBIBYTE)
        said = self.run_capped(*REVOKE, path, mebibytes=400)
        self.assertIn("out of memory; allow the process more", said)

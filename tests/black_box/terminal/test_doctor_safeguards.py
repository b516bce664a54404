"""`doctor` warns about missing safeguards, and following its advice ends each warning."""

import unittest

from harness.program import DevServer, Server, eventually, run_program

SUBJECTS = ("last backup", "rollback", "signing key")


class Safeguards(unittest.TestCase):
    def warnings(self, *arguments: object) -> tuple[str, ...]:
        done = run_program("doctor", *arguments)
        self.assertEqual(done.returncode, 0, done)
        return tuple(subject for subject in SUBJECTS if f"warn  {subject} " in done.stdout)

    def test_a_temporary_ledger_is_named_as_such(self) -> None:
        server = DevServer("hostreach")
        self.addCleanup(server.close)
        server.start()
        said = run_program("doctor", "--url", f"http://{server.host}:{server.port}").stdout
        self.assertIn("warn  temporary", said)
        self.assertNotIn("last backup", said)

    def test_the_advice_ends_the_warnings(self) -> None:
        server = Server()
        self.addCleanup(server.close)
        server.init()
        server.start()
        data = ("--data", server.data)
        self.assertEqual(self.warnings(*data), SUBJECTS)
        self.assertEqual(self.warnings("--url", f"http://{server.host}:{server.port}"), SUBJECTS)
        server.stop()

        done = run_program("backups", "create", *data, "--to", server.directory / "backup")
        self.assertEqual(done.returncode, 0, done)
        key = (server.data / "log.key").rename(server.directory / "log.key")
        flags = ("--signing-key", str(key), "--checkpoint-copy")
        for useless in (server.data / "copy", server.directory / "missing" / "copy"):
            self.assertEqual(self.warnings(*data, *flags, useless), ("rollback",))

        copy = server.directory / "copy"
        server.arguments += [*flags, copy]
        server.start()
        self.assertEqual(self.warnings("--url", f"http://{server.host}:{server.port}"), ())
        eventually(copy.exists, 10, "the copy of the checkpoint")
        self.assertEqual(self.warnings(*data, *flags, copy), ())

        (server.data / "backup.time").write_text("2020-01-01T00:00:00Z\n")
        self.assertEqual(self.warnings(*data, *flags, copy), ("last backup",))

"""Whose a ledger's files are, whoever runs the program; what it says to who may not use them."""

import os
import pathlib
import shutil
import subprocess
import unittest

from harness.privileges import needs_privilege
from harness.program import BINARY, Server, eventually, run_program, tool

SUCCESS, ERROR = 0, 1
SOMEBODY = 65534


def files_below(directory):
    return {path: path.lstat() for path in pathlib.Path(directory).rglob("*")}


@unittest.skipUnless(os.geteuid() == 0, needs_privilege("run a program as another user"))
class Owner(unittest.TestCase):
    def setUp(self):
        self.server = Server()
        self.addCleanup(self.server.close)
        self.server.directory.chmod(0o755)
        self.home = self.directory("home", SOMEBODY)
        self.server.data = self.home
        # Where somebody else can reach it.
        self.program = shutil.copy2(BINARY, self.server.directory / "keyledger")

    def directory(self, name, owner):
        made = self.server.directory / name
        made.mkdir(mode=0o755)
        os.chown(made, owner, owner)
        return made

    def done(self, *arguments, status=SUCCESS, **how):
        result = run_program(*arguments, **how)
        self.assertEqual(result.returncode, status, result)
        return result

    def by_somebody(self, *arguments, status=SUCCESS):
        return self.done(
            *arguments,
            status=status,
            binary=self.program,
            user=SOMEBODY,
            group=SOMEBODY,
            extra_groups=(),
        )

    def assert_owned(self, directory):
        def between_checkpoints():
            """A file that root has just created is root's until the next system call."""
            with self.server.paused():
                found = files_below(directory)
            return directory / "checkpoint.new" not in found and found

        found = eventually(between_checkpoints, what="a directory without checkpoint.new")
        self.assertGreater(len(found), 8)
        for path, status in found.items():
            self.assertEqual((status.st_uid, status.st_mode & 0o077), (SOMEBODY, 0), path)

    def served(self):
        self.server.start()
        answer = self.server.client(self.server.root_token).post(
            "/v1/workspaces",
            {
                "slug": f"w{os.urandom(4).hex()}",
                "name": "W",
                "prefix": "w",
                "environments": [{"name": "live", "tag": "live"}],
            },
        )
        self.assertEqual(answer.status, 201, answer)
        self.assert_owned(self.home)
        self.server.stop()

    def test_root_asks_a_service_of_another_user_for_a_new_root_key(self):
        self.by_somebody("init", "--data", self.home)
        self.server.binary = self.program
        self.server.process_options = {
            "user": SOMEBODY,
            "group": SOMEBODY,
            "extra_groups": (),
        }
        self.server.start()
        token = self.done("init", "--recover", "--data", self.home).stdout.strip()
        self.assertEqual(self.server.client(token).get("/v1/me").status, 200)
        self.assert_owned(self.home)
        refused = self.done(
            "init",
            "--recover",
            "--data",
            self.home,
            status=ERROR,
            binary=self.program,
            user=SOMEBODY - 1,
            group=SOMEBODY - 1,
            extra_groups=(),
        )
        self.assertEqual(refused.stdout, "")
        self.server.stop()

    def test_what_root_writes_is_the_owners_of_the_directory_and_nobody_elses_to_read(self):
        root_key, backup = self.server.directory / "root.key", self.server.directory / "backup"
        for umask in (0o000, 0o077):
            with self.subTest(umask=oct(umask)):
                self.done("init", "--data", self.home, "--root-key-file", root_key, umask=umask)
                self.assertEqual(
                    (root_key.stat().st_uid, root_key.stat().st_mode & 0o777), (0, 0o600)
                )
                self.server.root_token = root_key.read_text().strip()
                self.server.process_options = {"umask": umask}
                self.served()
                for command in (
                    ("init", "--recover"),
                    ("audit", "rotate-key"),
                    ("backup", "--to", backup, "--with-log-key"),
                ):
                    self.done(*command, "--data", self.home, umask=umask)
                    self.assert_owned(self.home)
                restored = self.home / "restored"
                self.done("restore", "--from", backup, "--data", restored, umask=umask)
                self.assert_owned(restored)
                shutil.rmtree(restored)
                self.by_somebody("audit", "verify", "--data", self.home)
                self.server.binary = self.program
                self.server.process_options = {
                    "user": SOMEBODY,
                    "group": SOMEBODY,
                    "extra_groups": (),
                }
                with open(self.server.log_path, "ab"):
                    self.served()
                self.server.binary = BINARY
                for path in (*self.home.iterdir(), backup):
                    shutil.rmtree(path) if path.is_dir() else path.unlink()
                root_key.unlink()

    def test_what_an_earlier_program_left_to_root_or_to_everybody_is_put_right(self):
        self.done("init", "--data", self.home)
        for path in files_below(self.home):
            os.chown(path, 0, 0)
            if path.parent != self.home:
                path.chmod(0o644)
        said = self.by_somebody("audit", "verify", "--data", self.home, status=ERROR).stderr
        self.assertIn("belongs to the user root", said)
        self.assertIn("chown -R", said)
        self.done("init", "--recover", "--data", self.home)
        self.assert_owned(self.home)
        self.by_somebody("audit", "verify", "--data", self.home)

    def test_who_may_not_use_a_ledger_is_told_whose_it_is(self):
        theirs = self.directory("theirs", 0)
        self.done("init", "--data", theirs)
        token = theirs / "token"
        token.write_text("kl_admin_x")
        to = self.home / "to"
        for mode in (0o755, 0o700):
            theirs.chmod(mode)
            before = files_below(self.server.directory)
            for command in (
                ("serve", "--listen", "127.0.0.1:0"),
                ("init",),
                ("init", "--recover"),
                (
                    "serve",
                    "--listen",
                    "127.0.0.1:0",
                    "--peer-listen",
                    "127.0.0.1:1",
                    "--peer-insecure",
                    "--join",
                    "http://127.0.0.1:1",
                    "--join-token-file",
                    "none",
                ),
                ("backup", "--to", to),
                ("audit", "verify"),
                ("audit", "export"),
                ("audit", "rotate-key"),
                ("recover", "--force-new-cluster"),
                ("doctor",),
            ):
                with self.subTest(command=command, mode=oct(mode)):
                    result = self.by_somebody(*command, "--data", theirs, status=ERROR)
                    said = result.stdout + result.stderr
                    self.assertIn("belongs to the user root", said)
                    self.assertNotIn("init --data", said)
            self.assertEqual(files_below(self.server.directory).keys(), before.keys())

    def test_a_directory_that_is_mounted_read_only_is_called_that(self):
        self.done("init", "--data", self.home)
        for mount in (("--bind", self.home, self.home), ("-o", "remount,bind,ro", self.home)):
            if subprocess.run([tool("mount", "mount"), *mount], capture_output=True).returncode:
                self.skipTest(needs_privilege("mount a file system"))
            if mount[0] == "--bind":
                self.addCleanup(subprocess.run, ["umount", "--lazy", self.home], check=True)
        for command in (
            ("serve", "--listen", "127.0.0.1:0"),
            ("init", "--recover"),
            ("doctor",),
        ):
            with self.subTest(command=command):
                result = self.done(*command, "--data", self.home, status=ERROR)
                self.assertIn("read-only file system", result.stdout + result.stderr)
        self.done("audit", "verify", "--data", self.home)
        below = self.done("init", "--data", self.home / "a" / "b", status=ERROR)
        self.assertIn("Read-only file system", below.stderr)
        backup, restored = self.server.directory / "backup", self.server.directory / "restored"
        self.done("backup", "--to", backup, "--with-log-key", "--data", self.home)
        self.assertEqual(list(self.server.directory.glob("backup.*")), [])
        self.done("restore", "--from", backup, "--data", restored)
        self.done("audit", "verify", "--data", restored)

    def test_a_directory_that_can_not_be_made_says_why(self):
        refused = self.by_somebody("init", "--data", self.home.parent / "a" / "b", status=ERROR)
        self.assertIn("Permission denied", refused.stderr)

    def test_doctor_sees_as_root_what_the_service_can_not_use(self):
        self.by_somebody("init", "--data", self.home)
        for name, subject in (
            ("log.key", "log.key"),
            ("checkpoint", "permissions"),
            ("ledger", "permissions"),
            ("ledger/CURRENT", "permissions"),
        ):
            with self.subTest(name):
                os.chown(self.home / name, 0, 0)
                for run in (self.done, self.by_somebody):
                    said = run("doctor", "--data", self.home, status=ERROR).stdout
                    self.assertRegex(said, r"(?m)^fail .*chown -R")
                    self.assertNotIn("chmod 600", said)
                    if run == self.done:
                        self.assertRegex(said, rf"(?m)^fail +{subject} ")
                os.chown(self.home / name, SOMEBODY, SOMEBODY)
        self.done("doctor", "--data", self.home)

"""Runs the backup commands against one prefix of a real object store."""

import json
import pathlib
import tempfile

from harness.cases import numbers
from harness.object_store import ObjectStore, age_key
from harness.program import Child, run_program

from storage.backups import BackupCase


class BucketBackups:
    def __init__(self, case, store=None):
        self.case = case
        self.directory = pathlib.Path(case.enterContext(tempfile.TemporaryDirectory()))
        self.bucket = (store or ObjectStore.shared()).bucket(case)
        self.identity, recipient = age_key(self.directory)
        self.encryption = ["--encrypt-to", recipient]
        self.spool = self.directory / "spool"
        self.spool.mkdir()
        self.environment = {**self.bucket.env, "TMPDIR": str(self.spool)}

    def run(self, *arguments, status=0):
        """A status of None expects any orderly failure."""
        done = run_program(*arguments, environment=self.environment)
        self.case.assertIn(done.returncode, range(1, 8) if status is None else [status], done)
        return done.stdout + done.stderr

    def command(self, server):
        self.environment["KEYLEDGER_TOKEN"] = server.root_token
        url = f"http://{server.host}:{server.port}"
        return ["backup", "--url", url, "--to", self.bucket.url, *self.encryption]

    def take(self, server, *flags, status=0):
        return self.run(*self.command(server), *flags, status=status)

    def start(self, server, *flags):
        child = Child([*self.command(server), *flags], self.directory / "log", self.environment)
        self.case.addCleanup(child.end)
        return child

    def listed(self):
        return json.loads(self.run("backups", "list", "--from", self.bucket.url, "-o", "json"))

    def restore(self, data, *flags, status=0):
        source = ["--from", self.bucket.url, "--identity", self.identity]
        return self.run("restore", *source, "--data", data, *flags, status=status)

    def doctor(self, status=0):
        flags = ["--backups", self.bucket.url, "--identity", self.identity]
        return self.run("doctor", *flags, status=status)

    def pieces(self, backup):
        """The first piece of each file that isn't empty, by the file's name."""
        lines = self.bucket.get(f"backups/{backup['name']}/manifest").decode().splitlines()
        rows = [line.split() for line in lines if line.startswith("file ")]
        return {row[5]: f"files/{row[1]}/0" for row in rows if row[2] != "0"}


class BucketBackupCase(BackupCase):
    def store(self):
        return ObjectStore.shared()

    def setUp(self):
        self.backups = BucketBackups(self, self.store())
        self.bucket = self.backups.bucket
        self.home = self.workspace()

    def back_up(self, *flags, server=None):
        self.backups.take(server or self.server, *flags)
        return self.backups.listed()[-1]

    def bring_back(self, *flags, status=0):
        data = self.place(next(numbers))
        said = self.backups.restore(data, *flags, status=status)
        self.assertEqual(data.exists(), status == 0)
        return data, said

    def contents(self):
        return {name: self.bucket.get(name) for name in self.bucket.objects() if name != "newest"}

    def erase(self, root, owner):
        self.expect(root.post("/v1/erasures", {"owner": owner, "keys": "revoke"}), 202)

    def owner(self, server, key):
        return self.expect(server.client(server.root_token).get(f"/v1/keys/{key.id}"))["owner"]

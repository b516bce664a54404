"""A restore repeats the restrictions and erasures of every newer copy, before any check."""

import os
import pathlib
import shutil
import signal
from typing import Any

from harness.light_edge import make_group
from harness.program import Child, Server, eventually, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.restorable import recorded_losses

from storage.backups import CONFLICT, ERROR, USAGE, BackupCase


class NewerCopies(BackupCase):
    """After the backup, the class's server restricts, widens and erases something of each kind."""

    arguments = ALLOW_LOOPBACK

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        case = cls("workspace")
        home = cls.home = case.workspace()
        names = ("loyal", "revoked", "suspended", "resumed", "rotated", "narrowed", "expired")
        keys = cls.keys = {name: case.key(home, scopes=["a:read", "a:write"]) for name in names}
        keys["erased"] = case.key(home, owner="ada@example.com")
        receiver = cls.enterClassContext(Receiver())
        cls.hook = case.expect(cls.root.post("/v1/webhooks", {"url": receiver.url}), 201)["id"]
        cls.group = make_group(cls.server, "far", [home]).id
        cls.backup, cls.middle, cls.later = map(case.place, ("backup", "middle", "later"))
        cls.until = cls.root.get("/livez").seq
        case.take(cls.backup)
        case.act(keys["resumed"].id, "suspend")
        case.take(cls.middle)
        case.act(keys["resumed"].id, "resume")
        case.act(keys["revoked"].id, "revoke")
        case.act(keys["suspended"].id, "suspend")
        cls.new_token = case.act(keys["rotated"].id, "rotate", {"grace": "0s"})["token"]
        scopes = {"scopes": ["a:read", "b:read"]}
        case.expect(cls.root.put(f"/v1/keys/{keys['narrowed'].id}/scopes", scopes))
        expiry = {"expiresAt": "2020-01-01T00:00:00Z"}
        case.expect(cls.root.patch(f"/v1/keys/{keys['expired'].id}", expiry))
        erasure = cls.root.post("/v1/erasures", {"owner": "ada@example.com", "keys": "revoke"})
        assert erasure.status < 300, erasure
        for path in (f"/v1/webhooks/{cls.hook}", f"/v1/edge-groups/{cls.group}"):
            assert cls.root.delete(path).status < 300
        seq = cls.root.get("/livez").seq
        eventually(
            lambda: int(cls.root.get("/checkpoint").body.split()[1]) > seq, 10, "a signature"
        )
        case.take(cls.later)

    def ask(self, server: Server, *arguments: object) -> str:
        access = {
            "KEYLEDGER_URL": f"http://127.0.0.1:{server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        done = run_program(*arguments, environment=access)
        self.assertEqual(done.returncode, 0, done)
        return str(done.stdout)

    def codes(self, server: Server) -> dict[str, str]:
        client = server.client()
        return {name: self.code(key.token, client=client) for name, key in self.keys.items()}

    def shown(self, server: Server, name: str) -> Any:
        return self.expect(server.client(server.root_token).get(f"/v1/keys/{self.keys[name].id}"))

    def assert_repeated(self, data: pathlib.Path) -> Server:
        self.verified(data, "--derived")
        server = self.serve(data)
        self.assertEqual(self.codes(server), self.codes(self.server))
        self.assertEqual(self.shown(server, "narrowed")["scopes"], ["a:read"])
        self.assertIsNone(self.shown(server, "erased")["owner"])
        for path in (f"/v1/webhooks/{self.hook}", f"/v1/edge-groups/{self.group}"):
            self.assertEqual(server.client(server.root_token).get(path).status, 404)
        return server

    def test_the_ledger_beside_the_signing_key_counts_and_tokens_can_still_come_back(self) -> None:
        data, link = self.place("data"), self.place("link")
        link.symlink_to(self.server.data / "log.key")
        said = self.restore(self.backup, data, "--log-key", link).stdout
        self.assertIn(f"key {self.keys['revoked'].id}: revoked", said)
        server = self.assert_repeated(data)
        self.ask(
            server, "keys", "compare", "--with", self.later, "--revoke", "--bring-back", "--yes"
        )
        self.assertEqual(self.code(self.new_token, client=server.client()), "valid")
        server.stop()
        self.assertEqual([cause for cause, _ in recorded_losses(data)], ["restore"])

    def test_the_events_that_until_omits_count(self) -> None:
        self.restore(self.later, self.place("data"), "--until", self.until)
        self.assert_repeated(self.place("data"))

    def test_a_named_export_counts(self) -> None:
        data, export = self.place("data"), self.place("export")
        export.write_text(self.ask(self.server, "events", "list", "-o", "ndjson"))
        self.restore(self.backup, data, "--log-key", self.log_key, "--with", export)
        self.assert_repeated(data)

    def test_an_erasure_is_listed_as_lost_only_until_it_is_repeated(self) -> None:
        for name, flags in (("without", ()), ("with", ("--with", self.later))):
            done = self.restore(self.backup, self.place(name), "--log-key", self.log_key, *flags)
            self.assertNotIn("is suspended", done.stderr)
            listed = self.ask(self.serve(self.place(name)), "keys", "compare", "--with", self.later)
            self.assertEqual("ValuesErased" in listed, not flags)

    def test_of_two_copies_the_newer_one_says_what_was_resumed(self) -> None:
        copies = ("--with", self.middle, "--with", self.later)
        self.restore(self.backup, self.place("data"), "--log-key", self.log_key, *copies)
        self.assert_repeated(self.place("data"))

    def test_one_flag_undoes_the_restrictions_but_not_the_erasures(self) -> None:
        data = self.place("data")
        said = self.restore(self.later, data, "--until", self.until, "--undo-restrictions").stdout
        self.assertRegex(said, f"(?s)left out these restrictions.*{self.keys['revoked'].id}")
        server = self.serve(data)
        self.assertEqual(set(self.codes(server).values()), {"valid"})
        self.assertIsNone(self.shown(server, "erased")["owner"])

    def test_an_older_copy_changes_nothing(self) -> None:
        data = self.place("data")
        self.restore(self.later, data, "--log-key", self.log_key, "--with", self.backup)
        exports = [run_program("audit", "export", "--data", one) for one in (data, self.later)]
        self.assertEqual(exports[0].stdout, exports[1].stdout)

    def test_a_named_copy_that_is_of_no_use_restores_nothing(self) -> None:
        data, other, text = map(self.place, ("data", "other", "text"))
        run_program("init", "--data", other, check=True)
        text.write_text("no events\n")
        for copy, status in ((other, USAGE), (text, ERROR), (self.place("missing"), ERROR)):
            self.restore(self.backup, data, "--with", copy, status=status)
            self.assertEqual(os.listdir(data), [])

    def test_a_mistyped_copy_is_called_missing(self) -> None:
        flags = ("--with", self.place("mistyped"))
        said = self.restore(self.backup, self.place("data"), *flags, status=ERROR).stderr
        self.assertIn("mistyped can't be read: No such file or directory", said)

    def test_a_restore_that_is_killed_before_its_restrictions_leaves_no_ledger(self) -> None:
        data, pipe = self.place("data"), self.place("pipe")
        os.mkfifo(pipe)
        flags = ("--log-key", self.server.data / "log.key")
        command = ("restore", "--from", self.backup, "--data", data, *flags)
        child = Child([*command, "--erasures", pipe], self.place("log"))
        self.addCleanup(child.end)

        def is_read() -> bool:
            try:
                self.addCleanup(os.close, os.open(pipe, os.O_WRONLY | os.O_NONBLOCK))
            except OSError:
                return False
            return True

        eventually(is_read, 30, "the step before the erasures")
        child.signal(signal.SIGKILL)
        child.wait()
        self.assertEqual(os.listdir(data), ["ledger.new"])
        self.restore(self.backup, data, *flags)
        self.assert_repeated(data)


class DamagedCopy(BackupCase):
    def test_what_can_be_read_behind_the_damage_counts(self) -> None:
        home = self.workspace()
        key, backup, old, data = self.key(home), *map(self.place, ("backup", "old", "data"))
        self.take(backup)
        size = max((self.server.data / "ledger").glob("*.log")).stat().st_size
        # They fill more than the block of 32 KiB that the damage takes.
        items = [{"digest": f"sha256:{i:064x}", "name": "n", "scopes": []} for i in range(300)]
        imported = {"items": [item | {"environment": "live"} for item in items]}
        self.expect(self.root.post(f"/v1/workspaces/{home}/keys:import", imported), 201)
        self.act(key.id, "revoke")
        with self.server.paused():
            shutil.copytree(self.server.data, old, ignore=shutil.ignore_patterns("reserve"))
        with max((old / "ledger").glob("*.log")).open("r+b") as log:
            log.seek(size + 16)
            log.write(b"\xff" * 64)
        said = self.restore(backup, data, "--log-key", old / "log.key")
        self.assertRegex(said.stderr, "warning: restrictions and erasures in .* may be lost")
        self.assertEqual(self.code(key.token, client=self.serve(data).client()), "revoked")


class Conflicts(BackupCase):
    def test_a_restore_says_why_it_suspends_and_fails_for_what_it_leaves(self) -> None:
        home, backup, data = self.workspace(requireCustomer=False), *map(self.place, "bd")
        moved, sold = self.key(home, allowedIps=["192.0.2.1"]), self.key(home, owner="ada")
        self.take(backup)
        self.expect(self.root.patch(f"/v1/keys/{moved.id}", {"allowedIps": ["192.0.2.2"]}))
        self.expect(self.root.patch(f"/v1/keys/{sold.id}", {"owner": "bob"}))
        done = self.restore(backup, data, "--with", self.server.data, status=CONFLICT)
        self.assertIn(f"{moved.id} is suspended, because no value of allowedIps", done.stderr)
        self.assertIn(f"before callers return:\n  key {sold.id}: owner", done.stdout)
        self.verified(data)


class LeakedRootKey(BackupCase):
    def test_the_only_administrator_key_of_the_backup_stays_revoked(self) -> None:
        backup, data = self.place("backup"), self.place("data")
        self.take(backup)
        leaked, own = self.server.root_token, self.expect(self.root.get("/v1/me"))["id"]
        self.server.root_token = self.admin(["*"]).token
        self.connect()
        self.act(own, "revoke")
        said = self.restore(backup, data, "--log-key", self.server.data / "log.key").stdout
        self.assertIn("init --recover", said)
        token = run_program("init", "--recover", "--data", data, check=True).stdout.strip()
        server = self.serve(data)
        statuses = [server.client(one).get("/v1/me").status for one in (leaked, token)]
        self.assertEqual(statuses, [401, 200])

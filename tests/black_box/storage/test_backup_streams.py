"""Backups as tar archives: through a pipe, and incremental ones over HTTP."""

import gzip
import hashlib
import io
import os
import re
import subprocess
import tarfile

from harness.program import BINARY, environment_of, eventually, run_program

from storage.backups import CONFLICT, ERROR, INTEGRITY, UNAVAILABLE, USAGE, BackupCase


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def files_of(archive):
    with tarfile.open(fileobj=io.BytesIO(archive)) as opened:
        return {member.name: opened.extractfile(member).read() for member in opened}


class Streams(BackupCase):
    def piped(self, *arguments, data=b"", output=subprocess.PIPE, status=0):
        access = {
            "KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        done = subprocess.run(
            [BINARY, *arguments],
            input=data,
            stdout=output,
            stderr=subprocess.PIPE,
            env=environment_of(access),
            cwd=self.server.directory,
            check=False,
        )
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout

    def test_an_archive_is_restored_from_a_pipe_or_a_file(self):
        key = self.key(self.workspace())
        revoked = self.root.post(f"/v1/keys/{key.id}:revoke", {}).seq
        archive = self.piped("backup", "--to", "-")
        self.assertFalse((self.server.directory / "-").exists())
        data = self.place("data")
        self.piped(
            "restore", "--from", "-", "--data", data, "--log-key", self.log_key, data=archive
        )
        self.assertEqual(sorted(os.listdir(data)), ["checkpoint", "ledger", "log.key"])
        file = self.place("stopped.tar")
        file.write_bytes(self.piped("backup", "--data", data, "--to", "-"))
        self.assertEqual(self.code(key.token, client=self.serve(data).client()), "revoked")
        said = self.restore(file, self.place("earlier"), "--until", revoked - 1).stdout
        self.assertRegex(said, f"repeated these restrictions:\n  key {key.id}: revoked")

    def test_a_bad_archive_restores_nothing(self):
        archive, data = self.piped("backup", "--to", "-"), self.place("data")
        for bad in (b"", archive[:-1], archive + b"x", archive[:520] + b"\xff" + archive[521:]):
            self.piped("restore", "--from", "-", "--data", data, data=bad, status=INTEGRITY)
            self.assertFalse(data.exists())
        self.piped(
            "restore", "--from", "-", "--data", data, data=gzip.compress(archive), status=USAGE
        )

    def test_flags_that_would_be_ignored_are_refused(self):
        for flags, named in (
            ("--to - --encrypt-to age1", "--encrypt-to"),
            ("--to here --keep 1d", "--keep"),
            ("--to s3://bucket/a", "--unencrypted"),
            ("--to s3://bucket/a --encrypt-to age1", "--encrypt-to"),
            ("--to s3://bucket/a --unencrypted --keep 30", "--keep"),
            ("--to s3://bucket/a --unencrypted --every 0s", "--every"),
            ("--to s3://bucket/a --unencrypted --data here --with-log-key", "--with-log-key"),
        ):
            source = () if "--data" in flags else ("--url", f"http://127.0.0.1:{self.server.port}")
            done = run_program("backup", *flags.split(), *source, cwd=self.server.directory)
            self.assertEqual(done.returncode, USAGE, flags)
            self.assertIn(named, done.stderr)

    def test_output_that_is_lost_is_a_failure(self):
        data = self.place("data")
        self.piped("restore", "--from", "-", "--data", data, data=self.piped("backup", "--to", "-"))
        with open("/dev/full", "wb") as full:
            self.piped("backup", "--data", data, "--to", "-", output=full, status=ERROR)


class Increments(BackupCase):
    def metrics(self):
        page = self.anonymous.get("/metrics").body.decode()
        found = re.findall(r"^keyledger_backup_(\w+)_seconds (.*)", page, re.M)
        return {name: float(value) for name, value in found}

    def test_a_file_is_left_out_only_if_name_size_and_checksum_match(self):
        have = [
            {
                "name": name,
                "bytes": len(data),
                "crc32c": crc32c(data),
                "sha256": hashlib.sha256(data).hexdigest(),
            }
            for name, data in files_of(self.root.post("/v1/backups").body).items()
            if name.endswith(".sst")
        ]

        def left_out(held):
            files = files_of(self.root.post("/v1/backups", {"have": held}).body)
            listed = re.findall(r"^(\w{64})  (.*)", files["manifest"].decode(), re.M)
            return {(digest, name) for digest, name in listed if name not in files}

        spared = left_out(have)
        self.assertTrue(spared)
        self.assertLessEqual(spared, {(file["sha256"], file["name"]) for file in have})
        for field in ("bytes", "crc32c"):
            self.assertFalse(left_out([{**file, field: file[field] ^ 1} for file in have]))
        self.assertFalse(left_out([{**file, "name": file["name"] + "x"} for file in have]))
        for field, value in (("sha256", "00"), ("crc32c", 2**32), ("bytes", -1), ("name", 1)):
            answer = self.root.post("/v1/backups", {"have": [{**have[0], field: value}]})
            self.blames(answer, f"/have/0/{field}")

    def test_a_body_of_the_callers_own_is_ignored_with_a_notice(self):
        for body in ({"reason": "nightly"}, {"have": [], "job": 7}, b"null", b"[]", b"a=b", b" "):
            answer = self.root.post("/v1/backups", body)
            self.assertEqual(answer.status, 200, body)
            self.assertIn("manifest", files_of(answer.body))
            self.assertIn("ignored", answer.header("X-Backup-Notice"))
        self.assertIsNone(self.root.post("/v1/backups", {}).header("X-Backup-Notice"))
        self.blames(self.root.post("/v1/backups", {"have": 1, "reason": "nightly"}), "/have")
        self.problem(self.root.post("/v1/backups", b'{"have": ['), 400)

    def test_a_backup_to_a_full_disk_does_not_silence_the_alert(self):
        before = self.metrics()
        access = {
            "KEYLEDGER_URL": f"http://127.0.0.1:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        for command in ("--to - > /dev/full", '--to "$1"'):
            script = f'trap "" XFSZ; ulimit -f 1; "$0" backups create {command}'

            def attempt(script=script):
                done = run_program(
                    "-c", script, BINARY, self.place("full"), binary="sh", environment=access
                )
                return done.returncode != CONFLICT and done

            failed = eventually(attempt, 10, "the end of the previous backup")
            self.assertEqual(failed.returncode, ERROR, failed)
        eventually(lambda: self.root.post("/v1/backups").status == 200, 10, "an unstored backup")
        self.assertEqual(self.metrics(), before)
        self.take(self.place("stored"))
        self.assertGreater(self.metrics()["last"], before["last"])

    def test_an_increment_counts_once_it_is_confirmed(self):
        before, path = self.metrics(), "/v1/backups:confirm"
        self.assertEqual(self.root.post("/v1/backups", {"have": []}).status, 200)
        bound = self.admin(
            ["cluster:write"], resource={"kind": "workspace", "id": self.workspace()}
        )
        for key in (bound, self.admin(["cluster:read"])):
            self.problem(self.server.client(key.token).post(path), 403)
        self.blames(self.root.post(path, {"every": "0s"}), "/every")
        self.assertEqual(self.metrics(), before)
        self.assertEqual(self.root.post(path, {"every": "5m"}).status, 204)
        self.assertGreater(self.metrics()["last"], before["last"])
        self.take(self.place("by-hand"))
        confirmed = self.metrics()
        self.assertEqual(confirmed["interval"], 300)
        self.crash()
        self.assertEqual(self.metrics(), confirmed)
        self.root.post(path)
        self.assertEqual(self.metrics()["interval"], 0)


class StoppingServer(BackupCase):
    def test_a_backup_that_it_cuts_off_is_called_interrupted_without_advice_on_tls(self):
        self.grow(self.workspace())
        url = f"http://127.0.0.1:{self.server.port}"
        with subprocess.Popen(
            [BINARY, "backups", "create", "--url", url, "--to", "-"],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            env=environment_of({"KEYLEDGER_TOKEN": self.server.root_token}),
        ) as backup:
            self.assertTrue(backup.stdout.read(1))  # the full pipe holds up the rest
            self.restart()
            said = backup.communicate()[1].decode()
        self.assertEqual(backup.returncode, UNAVAILABLE, said)
        self.assertIn("the backup was interrupted", said)
        self.assertNotIn("https", said)

"""The archive in a bucket, and with it the S3 client, against a store that fails and lies."""

import json
import secrets
import shlex
from pathlib import Path
from subprocess import CompletedProcess

from audit.auditor import INTEGRITY, AuditCase, run_script
from harness.certificates import Certificates
from harness.object_store import KEY_ID, SECRET, ObjectStore
from harness.program import Child, Server, eventually
from harness.store_proxy import flipped
from harness.terminal import (
    CONFIGURATION,
    CONFLICT,
    ERROR,
    NOT_AUTHORISED,
    NOT_FOUND,
    UNAVAILABLE,
    USAGE,
    TerminalCase,
)

from retention.pruned_case import PrunedCase

FIRST = "tile/entries/000"


class BucketCase(AuditCase, TerminalCase):
    def setUp(self) -> None:
        self.bucket = ObjectStore.shared().bucket(self, "año 1+1=2 & <50%>")
        self.env = self.bucket.env | {"AWS_MAX_ATTEMPTS": "1"}
        self.folder = self.server.directory / self.id()
        self.folder.mkdir()

    def command(self) -> list[str | Path]:
        return ["audit", "export", "--format", "tiles", "--data", self.data]

    def run_with_store(self, *words: str | Path, status: int = 0) -> CompletedProcess[str]:
        self.bucket.calls.clear()
        result = self.cli(*words, status=status, environment=self.env)
        self.assertNotIn(SECRET, result.stdout + result.stderr)
        return result

    def upload(self, *more: str | Path, status: int = 0) -> str:
        words = (*self.command(), "--to", self.bucket.url, *more)
        return self.run_with_store(*words, status=status).stderr

    def check(self, status: int = 0) -> CompletedProcess[str]:
        words = ("audit", "verify", "--file", self.bucket.url, "--key", self.vkey)
        return self.run_with_store(*words, status=status)

    def named(self, method: str) -> list[str]:
        return [call.name for call in self.bucket.calls if call.method == method]

    def archived(self) -> int:
        return int(self.bucket.get("checkpoint").split(b"\n")[1])

    def confirmed(self) -> int | None:
        return self.expect(self.root.get("/v1/ledger/retention"))["archivedUntil"]

    def grow(self, count: int = 1) -> None:
        item = {"name": "more", "environment": "live", "scopes": []}
        items = [item | {"digest": f"sha256:{secrets.token_hex(32)}"} for _ in range(count)]
        made = self.root.post(f"/v1/workspaces/{self.home}/keys:import", {"items": items})
        self.expect(made, 201)
        seq = int(made.header("X-Ledger-Seq"))
        eventually(lambda: self.checkpoint_size() > seq, 10, "a checkpoint over the new events")


class Uploading(BucketCase):
    def test_a_second_export_uploads_only_new_tiles_and_the_checkpoint_last(self) -> None:
        self.bucket.page_size = 2
        self.check(NOT_FOUND)
        self.upload()
        old = {name for name in self.bucket.objects() if name.startswith("tile/")}
        self.grow(300)
        self.assertEqual(self.upload("--confirm"), "")
        self.assertFalse(old & {*self.named("PUT"), *self.named("GET")})
        self.assertEqual(self.named("PUT")[-1], "checkpoint")
        self.assertGreater(len(self.named("LIST")), 6)
        self.assertEqual(self.confirmed(), self.archived())
        self.good(self.check())
        events = self.run_with_store("audit", "export", "--archive", self.bucket.url).stdout
        self.assertEqual(len(events.splitlines()), self.archived())
        for name in self.bucket.objects():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_bytes(self.bucket.get(name))
        self.good(run_script("--key", self.vkey, self.folder))

    def test_a_killed_upload_leaves_the_earlier_archive_valid(self) -> None:
        self.upload()
        before = self.check().stdout, self.confirmed()
        self.grow(256)
        command = [*self.command(), "--to", self.bucket.url, "--confirm"]
        for name in ("tile/entries", "tile/0", "checked", "manifest.json", "checkpoint"):
            with self.subTest(name), self.bucket.holding("PUT", name) as arrived:
                child = Child(command, self.folder / "log", self.env | self.environment())
                eventually(arrived.is_set, 30, f"the upload of {name}")
                child.end()
                self.assertEqual((self.check().stdout, self.confirmed()), before)
        self.upload()
        self.assertNotEqual(self.check().stdout, before[0])

    def test_nothing_is_confirmed_while_the_store_fails_or_lies(self) -> None:
        self.upload()
        before = self.archived(), self.confirmed()
        self.grow()
        for fault in (
            *((kind, "PUT", "tile/") for kind in (500, "drop", "forget", "html", "corrupt")),
            *((kind, "LIST") for kind in (404, "cut", "html", "loop")),
            *((kind, "GET", "checkpoint") for kind in ("cut", "html")),
            ("omit", "LIST", FIRST),
            ("forget", "PUT", "checkpoint"),
        ):
            with self.subTest(fault):
                self.bucket.spoil(*fault)
                self.assertIn(self.bucket.url, self.upload("--confirm", status=UNAVAILABLE))
                self.assertEqual((self.archived(), self.confirmed()), before)
            self.bucket.heal()
        self.upload("--confirm")
        self.good(self.check())
        self.assertEqual(self.confirmed(), self.archived())

    def test_temporary_faults_are_retried_and_refusals_are_not(self) -> None:
        self.env["AWS_MAX_ATTEMPTS"] = "2"
        self.bucket.spoil(403, times=2)  # without If-None-Match, and with it
        self.assertIn("403 AccessDenied", self.upload(status=NOT_AUTHORISED))
        rules = [
            self.bucket.spoil(*fault, times=1)
            for fault in (
                (503, "PUT", "key"),
                ("corrupt", "PUT", FIRST),
                ("forget", "PUT", "tile/0"),
                ("drop-answer", "PUT", "checkpoint"),
                ("cut", "LIST"),
                ("cut", "GET", "tile/entries/001"),
            )
        ]
        self.upload()
        self.good(self.check())
        self.assertTrue(all(rule.arrived.is_set() for rule in rules))
        self.bucket.spoil(503, "GET", FIRST)
        self.assertIn("503 SlowDown (2 attempts)", self.check(UNAVAILABLE).stderr)
        self.run_with_store("audit", "export", "--archive", self.bucket.url, status=UNAVAILABLE)

    def test_old_tiles_that_are_lost_or_changed_are_found_and_replaced(self) -> None:
        for self.bucket.opaque_etags in (True, False):
            self.upload()
            self.bucket.put(FIRST, flipped(self.bucket.get(FIRST)))
            self.check(INTEGRITY)
            self.assertIn("tiles replaced: 1", self.upload())
            self.bucket.delete("tile/0/001")
            self.bad(self.check(INTEGRITY), "tile/0/001")
            self.assertIn("tiles replaced: 1", self.upload())
            self.good(self.check())
            self.upload()
            self.assertNotIn(FIRST, self.named("GET"))

    def test_an_archive_grows_in_a_bucket_that_forbids_overwriting(self) -> None:
        self.upload()
        for self.bucket.write_once in ((403, "AccessDenied"), (409, "ObjectLockedByBucketPolicy")):
            self.grow()
            said = self.upload("--confirm")
            self.assertIn(f"heads/{self.confirmed()}/checkpoint", said)
        self.good(self.check())
        read = ("audit", "export", "--archive", self.bucket.url)
        self.assertEqual(len(self.run_with_store(*read).stdout.splitlines()), self.confirmed())
        self.bucket.write_once = None
        self.grow()
        self.assertEqual(self.upload(), "")
        self.assertEqual(len(self.run_with_store(*read).stdout.splitlines()), self.archived())

    def test_an_archive_grows_under_a_policy_that_demands_if_none_match(self) -> None:
        self.bucket.demands_if_none_match = True
        self.assertEqual(self.upload(), "")
        self.grow()
        said = self.upload("--confirm")
        self.assertIn(f"heads/{self.confirmed()}/checkpoint", said)
        self.good(self.check())

    def test_cold_and_unlocked_tiles_are_reported(self) -> None:
        self.bucket = ObjectStore.shared().with_new_bucket(lockable=True).bucket(self)
        self.env = self.bucket.env
        self.assertEqual(self.upload(), "")
        self.bucket.lock_new_versions("GOVERNANCE")
        self.bucket.archive([FIRST, "key", "checked"])
        self.grow()
        self.assertRegex(self.upload(), "cold storage.*\n.*the oldest tiles are not")
        self.assertIn("cold storage", self.check(ERROR).stderr)

    def test_a_damaged_checkpoint_is_not_taken_for_another_history(self) -> None:
        self.upload()
        self.bucket.put("checkpoint", self.bucket.get("checkpoint").replace(b"\n", b"\n1", 1))
        self.assertIn("not a valid checkpoint", self.upload(status=INTEGRITY))
        self.bucket.delete("checkpoint")
        self.upload()
        self.good(self.check())

    def test_another_ledger_is_neither_written_over_nor_confirmed(self) -> None:
        other = Server()
        self.addCleanup(other.close)
        other.init()
        before = self.confirmed()
        said = self.upload("--data", other.data, "--confirm", status=CONFLICT)
        self.assertIn("nothing is confirmed", said)
        self.assertEqual(self.confirmed(), before)
        for words in ("an export of another ledger", "tiles of another ledger"):
            self.assertIn(words, self.upload(status=CONFLICT))
            self.assertEqual(self.named("PUT"), [])
            self.bucket.delete("checkpoint")

    def test_mistakes_are_named(self) -> None:
        for more, status, words in (
            (("--to", "s3://no-such-bucket/a"), ERROR, "NoSuchBucket"),
            (("--to", "gs://bucket/a"), USAGE, "s3://BUCKET/PREFIX"),
            (("--to", self.folder / "a", "--confirm"), USAGE, "--confirm needs"),
            (("--format", "ocsf"), USAGE, "only --format tiles"),
            (("--credentials-command", "false"), NOT_AUTHORISED, "exited with code 1"),
            (("--credentials-command", f"echo {SECRET}"), NOT_AUTHORISED, "not a JSON object"),
        ):
            with self.subTest(words):
                self.assertIn(words, self.upload(*more, status=status))
        self.env["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.assertIn("check the secret access key", self.upload(status=NOT_AUTHORISED))
        self.env["AWS_SECRET_ACCESS_KEY"] = ""
        self.assertIn("AWS_SECRET_ACCESS_KEY", self.upload(status=CONFIGURATION))
        self.assertEqual(self.bucket.objects(), {})

    def test_the_command_runs_again_when_the_store_refuses_its_credentials(self) -> None:
        for name, secret in (("now", "withdrawn"), ("next", SECRET)):
            document = {"Version": 1, "AccessKeyId": KEY_ID, "SecretAccessKey": secret}
            (self.folder / name).write_text(json.dumps(document))
        script = 'cd "$0"; cat now; cp next now; echo "run$KEYLEDGER_TOKEN" >> runs'
        self.upload("--credentials-command", shlex.join(["sh", "-c", script, str(self.folder)]))
        self.assertEqual((self.folder / "runs").read_text(), "run\nrun\n")

    def test_a_private_authority_must_be_named(self) -> None:
        certificates = Certificates(self.folder, "authority")
        self.bucket.use_tls(*certificates.signed("store", "-addext", "subjectAltName=IP:127.0.0.1"))
        self.env["AWS_ENDPOINT_URL"] = self.bucket.endpoint + "/\n"
        self.assertIn("use AWS_CA_BUNDLE", self.upload(status=UNAVAILABLE))
        self.env["AWS_CA_BUNDLE"] = str(certificates.authority)
        self.upload()
        self.good(self.check())


class AfterRemoval(PrunedCase, BucketCase):
    def test_removed_events_must_be_in_the_bucket_or_in_an_earlier_export(self) -> None:
        before = self.confirmed()
        self.assertIn("use --archive", self.upload("--confirm", status=ERROR))
        self.assertNotIn("checkpoint", self.bucket.objects())
        lacking = sorted(
            {f"tile/entries/{path.name}" for path in self.archive.glob("tile/entries/???")}
            - self.bucket.objects().keys()
        )[0]
        self.upload("--archive", self.archive)
        self.bucket.delete("checked")
        self.assertEqual(self.upload(), "")
        self.good(self.check())
        watch = ("audit", "watch", "--once", "--state", self.folder / "state")
        self.run_with_store(*watch, "--archive", self.bucket.url)
        self.assertIn(lacking, self.named("GET"))

        self.bucket.put(lacking, flipped(self.bucket.get(lacking)))
        self.assertIn(lacking, self.upload("--confirm", status=INTEGRITY))
        self.assertEqual(self.confirmed(), before)
        self.upload("--archive", self.archive, "--confirm")
        self.good(self.check())
        self.assertEqual(self.confirmed(), self.archived())

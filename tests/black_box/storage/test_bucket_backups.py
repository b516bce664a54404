"""Backups in a bucket: increments, pruning, restores to any moment, and a store that misbehaves."""

import base64
import hashlib
import http.server
import io
import os
import re
import shutil
import signal
import tarfile
import threading
import time

from harness.cases import rfc3339, seconds_of, wait_past
from harness.object_store import age_decrypt, age_key
from harness.program import Server, eventually, free_port
from harness.tunnel_proxy import tunnel_proxy

from storage.backups import CONFLICT, INTEGRITY, NOT_FOUND, USAGE
from storage.bucket_backups import BucketBackupCase
from storage.bucket_versions import VersionTests


class Backups(BucketBackupCase):
    def test_only_new_files_are_uploaded_and_age_decrypts_them(self):
        other, recipient = age_key(self.server.directory)
        self.backups.encryption += ["--encrypt-to", recipient]
        key = self.key(self.home, owner="ada@example.com")
        first, before = self.back_up(), self.contents()
        for name, data in before.items():
            self.assertNotIn(b"ada@example.com", data)
            if name.startswith("files/"):
                self.assertIn(hashlib.sha256(age_decrypt(data, other)).hexdigest(), name)
        self.act(key.id, "revoke")
        self.bucket.page_size = 3
        old, new = self.backups.pieces(first), self.backups.pieces(self.back_up())
        self.assertTrue([name for name in old.keys() & new.keys() if name.endswith(".sst")])
        self.assertNotIn("log.key", new)
        # Encryption is random, so an object that was uploaded again would differ.
        self.assertLessEqual(before.items(), self.contents().items())
        data, _ = self.bring_back("--log-key", self.log_key)
        self.verified(data, "--derived")
        self.assertEqual(self.code(key.token, client=self.serve(data).client()), "revoked")

    def test_an_earlier_moment_repeats_later_revocations_and_erasures(self):
        self.back_up()
        kept, erased = self.key(self.home), self.key(self.home, owner="grace")
        event = self.history(erased.id)[0]
        wait_past(time.time())
        later = self.key(self.home)
        second = self.back_up()
        for key in (kept, later):
            self.act(key.id, "revoke")
        self.erase(self.root, "grace")
        self.back_up()
        for moment in (event["seq"], event["time"]):
            data, said = self.bring_back("--until", moment, "--origin", "earlier")
            self.assertIn(second["madeAt"], said)
            self.assertEqual(re.findall(r"^  key (key_\w+)", said, re.M), [kept.id, erased.id])
            restored = self.serve(data)
            self.assertIsNone(self.owner(restored, erased))
            self.assertEqual(self.code(kept.token, client=restored.client()), "revoked")
            self.assertNotEqual(self.code(later.token, client=restored.client()), "valid")
        self.assertIn("new prefix", self.backups.take(restored, status=CONFLICT))

    def test_a_restored_ledger_begins_a_new_history_under_the_same_prefix(self):
        key = self.key(self.home, owner="linus")
        first = self.back_up()
        for _ in range(30):
            self.key(self.home)
        abandoned = self.back_up()
        restored = self.serve(
            self.bring_back("--backup", first["name"], "--log-key", self.log_key)[0]
        )
        self.erase(restored.client(restored.root_token), "linus")
        self.assertIn("new history", self.backups.take(restored))
        newest = self.back_up(server=restored)
        listed = self.backups.listed()
        self.assertEqual(
            [backup["history"] for backup in listed], [first["name"]] * 2 + [listed[2]["name"]] * 2
        )
        self.assertLess(newest["seq"], abandoned["seq"])
        self.assertIn(newest["madeAt"], self.bring_back()[1])
        self.assertIn(listed[2]["madeAt"], self.bring_back("--until", first["seq"])[1])
        for moment in (abandoned["seq"], rfc3339(seconds_of(abandoned["madeAt"]) + 0.01)):
            self.assertIn(abandoned["name"], self.bring_back("--until", moment, status=CONFLICT)[1])
        data, said = self.bring_back("--backup", abandoned["name"], "--origin", "old")
        self.assertIn(key.id, said)
        self.assertIsNone(self.owner(self.serve(data), key))
        self.back_up("--keep", "1ms", server=restored)
        self.bring_back()

    def test_a_prefix_has_one_ledger_and_one_kind_of_encryption(self):
        self.bring_back(status=NOT_FOUND)
        self.back_up()
        before = self.contents()
        other = Server()
        self.addCleanup(other.close)
        other.init()
        self.backups.take(other.start(), "--every", "1s", "--keep", "1ms", status=CONFLICT)
        self.backups.identity, recipient = age_key(other.directory)
        for self.backups.encryption in (["--unencrypted"], ["--encrypt-to", recipient]):
            self.assertIn("recipients", self.backups.take(self.server, status=CONFLICT))
        self.bring_back(status=USAGE)
        self.assertEqual(self.contents(), before)

    def test_a_stopped_ledger_can_be_stored_as_plain_text(self):
        self.server.stop()
        stopped = shutil.copytree(self.server.data, self.place("stopped"))
        self.server.start()
        self.connect()
        self.backups.run("backup", "--data", stopped, "--to", self.bucket.url, "--unencrypted")
        self.backups.run("restore", "--from", self.bucket.url, "--data", self.place("data"))
        self.bucket.spoil("corrupt", method="GET", name="files/")
        self.bring_back(status=INTEGRITY)

    def test_a_proxy_is_used_only_on_request(self):
        proxy = tunnel_proxy(self, self.bucket.endpoint)
        proxied = self.backups.environment = self.backups.environment | {
            "AWS_ENDPOINT_URL": proxy.origin,
            "AWS_CA_BUNDLE": proxy.authority,
            "AWS_MAX_ATTEMPTS": "1",
            "KEYLEDGER_PROXY": proxy.url,
            "NO_PROXY": "",
            "no_proxy": "",
        }
        self.back_up()
        self.assertEqual(proxy.logins, {"Basic " + base64.b64encode(b"ana:p@ss").decode()})
        proxy.status = 407
        closed = {"AWS_ENDPOINT_URL": f"https://127.0.0.1:{free_port()}"}
        socks = proxy.url.replace("http", "socks5")
        for variables, cause, status in (
            ({}, "through the proxy .* 407", 7),
            ({"KEYLEDGER_PROXY": socks}, "KEYLEDGER_PROXY must be", 78),
            (closed | {"NO_PROXY": "localhost, 127.0.0.0/8"}, "refused", 7),
            (closed | {"KEYLEDGER_PROXY": "", "HTTPS_PROXY": proxy.url}, "refused", 7),
        ):
            self.backups.environment = proxied | variables
            said = self.backups.take(self.server, status=status)
            self.assertRegex(said, cause)
            self.assertNotIn("ana:", said)

    def test_pruning_leaves_exactly_the_newest_backup_and_foreign_objects(self):
        self.bucket.put("files/notes", b"mine")
        self.bucket.page_size = 5
        for _ in range(2):
            self.back_up("--keep", "1d")
        self.assertEqual(len(self.backups.listed()), 2)
        newest = self.back_up("--keep", "1ms")
        rest = {"ledger", "newest", "files/notes", f"backups/{newest['name']}/manifest"}
        self.assertEqual(
            set(self.bucket.objects()), rest | set(self.backups.pieces(newest).values())
        )
        self.bring_back()


def with_file(archive, name, data):
    """Adds a file to a backup. Its name must sort just before log.vkey."""

    def entry(name, data):
        header = bytearray(archive[:512])
        header[:100], header[124:135] = name.ljust(100, b"\0"), b"%011o" % len(data)
        header[148:156] = b" " * 8
        header[148:155] = b"%06o\0" % sum(header)
        return bytes(header) + data + bytes(-len(data) % 512)

    with tarfile.open(fileobj=io.BytesIO(archive)) as opened:
        keys, last = opened.getmembers()[-2:]
        lines = opened.extractfile(last).readlines()
    lines[3] = b"# bytes %d\n" % (int(lines[3].split()[2]) + len(data))
    lines.insert(-1, b"%s  %s\n" % (hashlib.sha256(data).hexdigest().encode(), name))
    end = archive[keys.offset : last.offset] + entry(b"manifest", b"".join(lines)) + bytes(1024)
    return archive[: keys.offset] + entry(name, data) + end


class LargeFiles(BucketBackupCase):
    def test_a_file_above_64_mib_is_stored_in_pieces(self):
        large = bytes(64 << 20) + b"the second piece"
        bodies = {
            "/v1/backups": with_file(self.root.post("/v1/backups").body, b"ledger/large", large),
            "/v1/erasures?format=list": self.root.get("/v1/erasures?format=list").body,
            "/v1/backups:confirm": b"",
        }

        class Replay(http.server.BaseHTTPRequestHandler):
            def answer(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                self.send_response_only(200 if bodies[self.path] else 204)
                self.send_header("X-Backup-Root", "0" * 64)
                self.send_header("Content-Length", len(bodies[self.path]))
                self.end_headers()
                self.wfile.write(bodies[self.path])

            def do_GET(self):
                self.answer()

            def do_POST(self):
                self.answer()

        replay = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Replay))
        threading.Thread(target=replay.serve_forever).start()
        self.addCleanup(replay.shutdown)
        url = f"http://127.0.0.1:{replay.server_port}"
        self.backups.run("backup", "--url", url, "--to", self.bucket.url, *self.backups.encryption)
        piece = self.bucket.get(f"files/{hashlib.sha256(large).hexdigest()}/1")
        self.assertEqual(age_decrypt(piece, self.backups.identity), b"the second piece")
        self.assertTrue((self.bring_back()[0] / "ledger/large").read_bytes() == large)


class Versions(VersionTests, BucketBackupCase):
    pass


class WriteOnce(BucketBackupCase):
    def test_every_backup_succeeds_and_the_newest_is_restored(self):
        self.back_up()
        for self.bucket.write_once in ((403, "AccessDenied"), (409, "ObjectLockedByBucketPolicy")):
            newest = self.back_up("--keep", "1d")
        self.assertIn(newest["madeAt"], self.bring_back()[1])
        self.bucket.spoil("omit", name="manifest")
        self.backups.take(self.server, status=1)

    def test_leftovers_of_a_failed_backup_are_used_only_if_intact(self):
        self.bucket.write_once = 403, "RetentionPolicyNotMet"
        self.bucket.spoil(403, name="manifest")
        self.backups.take(self.server, status=4)
        self.bucket.heal()
        erasures = next(call.name for call in self.bucket.calls if call.name.endswith("/0"))
        self.bucket.spoil("corrupt", "GET", erasures)
        self.assertIn(erasures, self.backups.take(self.server, status=4))
        self.bucket.heal()
        self.bucket.spoil("drop-answer", name="manifest", times=1)
        self.back_up()
        self.bring_back()


class ColdStorage(BucketBackupCase):
    def test_cold_pieces_are_uploaded_again(self):
        for storage_class in ("GLACIER", "INTELLIGENT_TIERING"):
            self.bucket.archive(self.backups.pieces(self.back_up()).values(), storage_class)
            self.assertRegex(self.backups.doctor(status=1), "fail  backup .*cold storage")
            self.assertIn("in cold storage", self.backups.take(self.server))
            self.assertRegex(self.backups.doctor(), "warn  bucket class")
        self.bucket.archive(self.bucket.objects(), "DEEP_ARCHIVE")
        self.backups.take(self.server)
        self.bring_back()

    def test_readable_pieces_are_reused_and_a_cold_one_survives_a_failed_replacement(self):
        pieces, before = self.backups.pieces(self.back_up()), self.contents()
        self.bucket.classes = dict.fromkeys(before, "INTELLIGENT_TIERING")
        self.assertNotIn("warning", self.backups.take(self.server))
        self.bucket.archive([pieces["log.vkey"]])
        self.bucket.spoil(403, name=pieces["log.vkey"])
        self.assertIn("cold storage", self.backups.take(self.server, "--keep", "1ms", status=4))
        self.assertEqual(len(self.backups.listed()), 2)
        self.assertLessEqual(before.items(), self.contents().items())


class Doctor(BucketBackupCase):
    def test_it_needs_what_a_restore_needs(self):
        self.assertIn("has no backups", self.backups.doctor(status=1))
        newest = self.back_up()
        self.bucket.allowed = {"ListBucket", "GetObject"}
        self.assertRegex(self.backups.doctor(), f"ok    backup .*{newest['name']}")
        self.assertIn("add --identity", self.backups.run("doctor", "--backups", self.bucket.url))
        piece = self.backups.pieces(newest)["checkpoint"]
        self.bucket.spoil("corrupt", "GET", piece)
        self.assertIn(piece, self.backups.doctor(status=1))
        self.bucket.heal()
        self.backups.identity = age_key(self.backups.directory)[0]
        self.assertIn("fail  backup", self.backups.doctor(status=1))


class Faults(BucketBackupCase):
    def setUp(self):
        super().setUp()
        self.backups.environment["AWS_MAX_ATTEMPTS"] = "1"
        self.first, self.before = self.back_up(), self.contents()

    def assert_unharmed(self):
        self.bucket.heal()
        self.assertLessEqual(self.before.items(), self.contents().items())

    def confirmed(self):
        return re.findall(rb"\nkeyledger_backup_last_seconds .*", self.root.get("/metrics").body)[0]

    def test_a_killed_command_harms_no_backup(self):
        for method, name in (
            ("PUT", "files/"),
            ("PUT", "manifest"),
            ("PUT", "newest"),
            ("DELETE", "files/"),
        ):
            self.assert_unharmed()
            with self.bucket.holding(method, name, after=int(name == "files/")) as arrived:
                child = self.backups.start(self.server, "--keep", "1ms")
                eventually(arrived.is_set, 30, f"{method} {name}")
                child.signal(signal.SIGKILL)
                child.wait()
            self.assertEqual(os.listdir(self.backups.spool), [])
            self.bring_back()
        needed = self.backups.pieces(self.back_up("--keep", "1ms")).values()
        self.assertEqual({name for name in self.bucket.objects() if "files/" in name}, set(needed))

    def test_a_failed_upload_is_neither_listed_nor_confirmed_and_prunes_nothing(self):
        confirmed = self.confirmed()
        for name in ("files/", "manifest"):
            for fault in (500, 403, "drop", "forget", "corrupt", "html"):
                self.bucket.spoil(fault, name=name)
                self.backups.take(self.server, "--keep", "1ms", status=None)
                self.bucket.heal()
                self.assertEqual(self.backups.listed(), [self.first], (name, fault))
        self.assert_unharmed()
        self.assertEqual(self.confirmed(), confirmed)
        self.assertIn(self.back_up()["madeAt"], self.bring_back()[1])

    def test_backups_that_a_list_omits_are_found_and_kept(self):
        self.back_up()
        self.bucket.spoil("omit", method="LIST", name="manifest")
        newest = self.back_up("--keep", "1d")
        self.assertEqual(len(self.backups.listed()), 3)
        self.assertIn(newest["madeAt"], self.bring_back()[1])
        self.assert_unharmed()

    def test_no_piece_is_pruned_while_the_manifests_are_in_doubt(self):
        self.bucket.page_size = 4
        for fault, method, name, keep in (
            ("forget", "DELETE", "manifest", "1ms"),
            ("corrupt", "GET", self.first["name"], "1d"),
            ("omit", "LIST", "files/", "1ms"),
            ("loop", "LIST", "", "1ms"),
            ("html", "LIST", "", "1ms"),
        ):
            self.bucket.spoil(fault, method=method, name=name)
            self.backups.take(self.server, "--keep", keep, status=None)
            self.assert_unharmed()

    def test_damage_is_named_and_the_next_backup_replaces_lost_pieces(self):
        second = self.back_up()
        self.bucket.put(f"backups/{second['name']}/manifest", b"damaged")
        self.assertIn("--backup", self.bring_back(status=INTEGRITY)[1])
        self.assertIn("warning", self.bring_back("--backup", self.first["name"])[1])
        self.bucket.delete(f"backups/{second['name']}/manifest")
        for name, piece in self.backups.pieces(self.first).items():
            if name.endswith(".sst"):
                self.bucket.delete(piece)
        self.assertIn("files/", self.bring_back(status=INTEGRITY)[1])
        self.back_up()
        self.bring_back()

    def test_repeated_backups_outlast_a_failure_and_end_on_a_signal(self):
        self.bucket.spoil(503, name="manifest", times=1)
        child = self.backups.start(self.server, "--every", "1s", "--keep", "1ms")
        eventually(lambda: sum("pruned 1 backup" in line for line in child.lines) > 1, 30)
        child.signal(signal.SIGTERM)
        self.assertEqual(child.wait(), 0)
        self.assertIn("503", (self.backups.directory / "log").read_text())
        self.assertIn(b"keyledger_backup_interval_seconds 1\n", self.root.get("/metrics").body)
        self.bring_back()

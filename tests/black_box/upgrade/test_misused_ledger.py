"""A ledger in which the holes of commit ff156c8 were used, written by that program.

`keys.json` in the archive names each key after what was done to it, and holds its token.
"""

import json
import subprocess
import tarfile
import time
import unittest

from harness.moved_clock import clock_off_by
from harness.program import ROOT, Server, run_program

ARCHIVE = ROOT / "tests" / "golden" / "misused-ledger.tar.xz"
FORGED_SESSIONS = {
    "forged link",
    "spent forged link",
    "session from a forged link",
    "forged twin",
    "imported forged session",
    "patched into a session",
    "extended session",
    "rotated session",
}
# These are ordinary admin keys by now, which only their history gives away.
MADE_BY_FORGERY = {"back door", "unbound session"}


class MisusedLedger(unittest.TestCase):
    maxDiff = None

    def start(self, seconds_later=0):
        """Serves the ledger, with the clock at the time when it was written."""
        server = Server()
        self.addCleanup(server.close)
        with tarfile.open(ARCHIVE) as archive:
            for member in archive:
                path = server.directory / member.name
                if member.isdir():
                    path.mkdir(mode=0o700)
                else:
                    path.write_bytes(archive.extractfile(member).read())
                    path.chmod(0o600)
        note = json.loads((server.directory / "keys.json").read_text())
        self.keys = note["keys"]
        self.names = {key["id"]: name for name, key in self.keys.items()}
        offset = note["madeAt"] + 2 + seconds_later - int(time.time())
        self.server = server.start(clock_off_by(offset))
        self.root = self.client("root")

    def client(self, name):
        return self.server.client(self.keys[name]["token"])

    def cli(self, *arguments):
        access = {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.keys["root"]["token"],
        }
        return run_program(*arguments, environment=access)

    def named_by_doctor(self):
        lines = [line for line in self.cli("doctor").stdout.splitlines() if "admin keys" in line]
        self.assertTrue(lines)
        failures = [line for line in lines if line.startswith("fail")]
        return {name for key, name in self.names.items() for line in failures if key in line}

    def test_forged_sessions_open_nothing(self):
        self.start()
        for name in sorted(FORGED_SESSIONS):
            with self.subTest(name):
                holder = self.client(name)
                self.assertEqual(holder.post("/v1/sessions", {}).status, 401)
                self.assertEqual(holder.get("/v1/workspaces/system/keys").status, 401)
                self.assertEqual(holder.get("/v1/me").status, 401)

    def test_genuine_sessions_go_on(self):
        self.start()
        for name in ("genuine session", "genuine session from a link"):
            with self.subTest(name):
                self.assertEqual(self.client(name).get("/v1/session").status, 200)

    def test_a_renewed_session_ends_with_the_first(self):
        self.start(seconds_later=120)
        self.assertEqual(self.client("renewed session").get("/v1/session").status, 401)
        self.assertEqual(self.client("genuine session").get("/v1/session").status, 200)

    def test_doctor_names_forged_keys_until_they_are_revoked(self):
        self.start()
        listed = self.root.get("/v1/workspaces/system/keys?forged=true").json["items"]
        forged = FORGED_SESSIONS | MADE_BY_FORGERY
        self.assertEqual({self.names[key["id"]] for key in listed}, forged)
        self.assertEqual(self.named_by_doctor(), forged - {"spent forged link"})
        for key in listed:
            self.assertEqual(self.root.post(f"/v1/keys/{key['id']}:revoke", {}).status, 200)
        self.assertEqual(self.named_by_doctor(), set())

    def test_what_a_forged_session_did_is_found_with_its_forger(self):
        self.start()
        back_door = self.keys["back door"]["id"]
        for name, is_found in (("support", True), ("root", False)):
            events = self.root.get(f"/v1/events?actor={self.keys[name]['id']}&limit=1000").json
            self.assertEqual(back_door in {one["stream"] for one in events["items"]}, is_found)

    def test_the_manuals_filter_finds_the_other_misuses(self):
        self.start()
        found = subprocess.run(
            ["jq", "-rnf", ROOT / "docs" / "find-misuse.jq"],
            input=self.cli("events", "list", "-o", "ndjson").stdout,
            capture_output=True,
            text=True,
            check=True,
        )
        rows = [line.split("\t") for line in found.stdout.splitlines()]
        unrestricted = "created or changed an admin key with fewer restrictions than its own"
        self.assertEqual(
            {self.names[key]: finding for _, _, _, key, finding in rows},
            {
                "renewed session": "a session opened a link or a longer session",
                "revoked by digest": "ended a key with more scopes",
                "made by the contractor": unrestricted,
                "contractor": unrestricted,
                "escaped": "a customer with limits got a key without them",
                "long grace": "a customer kept an old token",
            },
        )

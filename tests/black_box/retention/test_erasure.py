"""Personal data is erased: it is out of all answers at once, and soon in no file of any node."""

import hashlib
import json

from audit.auditor import run_script
from harness.cluster import Cluster
from harness.cluster_cases import ClusterCase
from harness.program import PATIENCE, eventually, run_command, run_program, tool
from harness.terminal import TerminalCase
from storage.backups import CONFLICT, INTEGRITY, NOT_FOUND, USAGE, BackupCase

from retention.erased_data import PATH, files_of_server_with, files_with, finished


class OneNode(BackupCase):
    def setUp(self):
        self.home = self.workspace()

    def erase(self, owner, status=(200, 202), **fields):
        answer = self.root.post(PATH, {"owner": owner, **fields})
        self.assertIn(answer.status, status, answer)
        return answer.json

    def test_the_person_is_out_of_all_answers_at_once(self):
        key = self.key(
            self.home,
            name="laptop of Ada",
            owner="ada@home.example",
            metadata={"mail": "ada@home.example"},
            reason="Ada asked for it",
        )
        erased = self.erase("ada@home.example", keys="revoke", reason="request 118")
        self.assertEqual((erased["keys"], erased["revoked"]), (1, 1))
        document = self.document(key.id)
        self.assertEqual(
            (document["name"], document["owner"], document["metadata"]), (None, None, None)
        )
        self.assertEqual(document["status"], "revoked")
        for query in ("owner=ada@home.example", "q=laptop of Ada"):
            keys = self.root.get(f"/v1/workspaces/{self.home}/keys?{query.replace(' ', '%20')}")
            self.assertEqual(self.expect(keys)["items"], [], query)
        finished(self.root, erased["seq"])
        created, revoked = self.history(key.id)
        self.assertIn("/data/owner", created["erased"])
        self.assertIsNone(created["reason"])
        self.assertEqual(revoked["reason"], "request 118")
        self.assertNotIn("Ada", json.dumps(created))

    def test_somebody_says_what_becomes_of_keys_that_work(self):
        key = self.key(self.home, name="one", owner="grace")
        preview = self.expect(self.root.post(f"{PATH}?preview=true", {"owner": "grace"}))
        self.assertEqual((preview["seq"], preview["keys"], preview["workingKeys"]), (None, 1, 1))
        refused = self.problem(self.root.post(PATH, {"owner": "grace"}), 409, "conflict")
        self.assertEqual(refused["rule"], "owner_has_keys")
        self.erase("grace", keys="keep")
        self.assertEqual(self.code(key.token), "valid")
        self.assertIsNone(self.document(key.id)["owner"])
        nobody = self.expect(self.root.post(PATH, {"owner": "grace"}))
        self.assertEqual((nobody["seq"], nobody["keys"], nobody["finished"]), (None, 0, True))

    def test_an_owner_loses_only_their_own_time_with_a_key(self):
        key = self.key(self.home, name="first name", owner="hedy")
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"owner": "joan", "reason": "moved"}))
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"name": "second name"}))
        erased = self.erase("hedy")
        finished(self.root, erased["seq"])
        document = self.document(key.id)
        self.assertEqual((document["owner"], document["name"]), ("joan", "second name"))
        told = json.dumps(self.history(key.id))
        for gone in ("hedy", "first name"):
            self.assertNotIn(gone, told)
        self.assertIn("moved", told)

    def test_an_erasure_that_is_repeated_at_once_finds_nothing(self):
        key = self.key(self.home, owner="twice@home.example")
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"metadata": {"a": 1}, "reason": "x"}))
        self.assertIsNotNone(self.erase("twice@home.example", keys="revoke")["seq"])
        self.assertIn(self.root.post(PATH, {"owner": "twice@home.example"}).status, (200, 202))

    def test_a_body_that_makes_no_sense_is_refused(self):
        for body, pointer in (
            ({}, "/owner"),
            ({"owner": " "}, "/owner"),
            ({"owner": "a", "keys": "forget"}, "/keys"),
            ({"owner": "a", "mail": "b"}, "/mail"),
        ):
            with self.subTest(body):
                self.blames(self.root.post(PATH, body), pointer)
        for seq in ("0", "x", "99999999999999999999"):
            self.problem(self.root.get(f"{PATH}/{seq}"), 404, "not_found")
        reader = self.server.client(self.admin(["cluster:read", "keys:write"]).token)
        self.problem(reader.post(PATH, {"owner": "a"}), 403, "forbidden")
        self.problem(reader.get(PATH), 403, "forbidden")

    def test_a_repeat_is_known_and_its_body_can_not_be_guessed(self):
        self.key(self.home, owner="radia@home.example")
        body = json.dumps({"owner": "radia@home.example", "keys": "revoke"}).encode()
        once = {"Idempotency-Key": "c0ffee-118"}

        def ask(sent):
            return self.root.post(PATH, sent, headers=once, content_type="application/json")

        first, again = ask(body), ask(body)
        self.assertEqual(first.json["seq"], again.json["seq"])
        self.assertEqual(again.header("Idempotent-Replayed"), "true")
        self.problem(ask(body.replace(b"revoke", b"keep")), 422, "idempotency_mismatch")
        entry = self.root.get(f"/v1/ledger/entries/{first.json['seq']}")
        self.assertEqual(entry.status, 200, entry)
        self.assertNotIn(hashlib.sha256(body).digest(), entry.body)

    def test_an_older_backup_is_erased_again_by_a_list(self):
        key = self.key(self.home, name="of Mary", owner="mary@home.example")
        backup, data = self.place("backup"), self.place("restored")
        self.take(backup)
        seq = self.erase("mary@home.example", keys="keep")["seq"]
        erasures = self.place("list")
        listed = self.root.get(f"{PATH}?format=list")
        self.assertIn(f"\n{seq} {key.id} ".encode(), listed.body)
        self.assertNotIn(b"mary", listed.body)
        # As Notepad saves it.
        erasures.write_bytes((listed.body.decode() + "\n").replace("\n", "\r\n").encode("utf-16"))
        self.assertIn("--erasures", self.restore(backup, self.place("as it was")).stdout)
        said = self.restore(backup, data, "--log-key", self.log_key, "--erasures", erasures)
        self.assertIn("erased again: personal data of 1 key;", said.stdout)
        exported = run_program("audit", "export", "--data", data).stdout
        self.assertIn(key.id, exported)
        self.assertNotIn("mary@home.example", exported)
        self.verified(data)
        restored = self.serve(data)
        root = restored.client(restored.root_token)
        document = self.expect(root.get(f"/v1/keys/{key.id}"))
        self.assertEqual((document["owner"], document["name"]), (None, None))
        again = self.expect(root.get(f"{PATH}?limit=1000"))["items"][-1]
        finished(root, again["seq"])
        self.assertEqual(files_of_server_with(restored, ["mary@home.example", "of Mary"]), [])
        erasures.write_bytes(listed.body + b"12 key_\n")
        refused = self.restore(backup, self.place("refused"), "--erasures", erasures, status=USAGE)
        self.assertIn(f"line {len(listed.body.splitlines()) + 1} is not", refused.stderr)
        erasures.write_bytes(listed.body.removesuffix(b"\nend\n")[:-1])
        refused = self.restore(backup, self.place("refused"), "--erasures", erasures, status=USAGE)
        self.assertRegex(refused.stderr, "is cut off|is damaged")
        erasures.write_text("keyledger erasures of another one\n")
        self.restore(backup, self.place("refused"), "--erasures", erasures, status=USAGE)

    def test_a_ledger_with_fewer_erasures_takes_none_out_of_the_saved_list(self):
        for owner in ("kim@home.example", "lee@home.example"):
            self.key(self.home, owner=owner)
        self.erase("kim@home.example", keys="keep")
        backup, data, copy = self.place("backup"), self.place("restored"), self.place("copy")
        self.take(backup)
        self.erase("lee@home.example", keys="keep")
        listed = self.root.get(f"{PATH}?format=list").body
        saved = copy.with_name(copy.name + ".erasures")
        saved.write_bytes(listed)
        self.enterContext(saved.open())  # so that no later list can get the same inode
        before = saved.stat().st_ino
        self.restore(backup, data, "--log-key", self.log_key)
        self.serve(data, "--checkpoint-copy", copy)
        eventually(lambda: saved.stat().st_ino != before, 10, "a new list")
        self.assertEqual(saved.read_bytes(), listed)

    def test_a_ledger_cut_back_to_before_an_erasure_says_itself_what_it_lacks(self):
        self.key(self.home, owner="sophie@home.example")
        seq = self.erase("sophie@home.example", keys="revoke")["seq"]
        finished(self.root, seq)
        backup, data = self.place("backup"), self.place("restored")
        self.take(backup)
        self.restore(backup, data, "--until", str(seq - 1))
        self.assertIn("erased on request", self.verified(data))

    def test_a_missing_value_that_nobody_erased_is_damage(self):
        key = self.key(self.home, owner="jean@home.example")
        backup, data = self.place("backup"), self.place("damaged")
        self.take(backup)
        self.restore(backup, data)
        run_command(
            [
                tool("ldb", "rocksdb-tools"),
                f"--db={data / 'ledger'}",
                "--column_family=personal",
                "--hex",
                "delete",
                f"0x{key.document['seq']:016x}",
            ],
            check=True,
            capture_output=True,
            timeout=120 * PATIENCE,
        )
        verified = run_program("audit", "verify", "--data", data)
        self.assertEqual(verified.returncode, INTEGRITY, verified.stdout)
        self.assertIn(f"event seq={key.document['seq']} lacks personal data", verified.stderr)


class FromTheTerminal(TerminalCase):
    def test_a_person_is_erased_and_the_erasure_listed(self):
        home = self.workspace()
        self.key(home, owner="ida")
        undecided = self.cli("erase", "--owner", "ida", status=CONFLICT)
        self.assertIn("--revoke or --keep", undecided.stderr)
        self.cli("erase", "--owner", "ida", "--keep", "--revoke", status=USAGE)
        erased = self.one("erase", "--owner", "ida", "--revoke", "--reason", "request 7")
        self.assertEqual(erased["revoked"], 1)
        self.cli("erase", "--owner", "ida", status=NOT_FOUND)
        # Scripts use a dry run to confirm that nothing is left.
        self.assertEqual(self.one("erase", "--owner", "ida", "--dry-run")["keys"], 0)
        finished(self.root, erased["seq"])
        shown = self.cli("erasures", "list", "-o", "table").stdout
        self.assertRegex(shown, rf"\n{erased['seq']} .* yes")
        listed = self.cli("erasures", "list", "--for-restore").stdout
        self.assertIn(f"\n{erased['seq']} key_", listed)


class ThreeNodes(ClusterCase):
    """With an edge, and addresses of checks in the ledger."""

    @classmethod
    def setUpClass(cls):
        snapshots = ["--snapshot-every-events", "10"]
        cls.cluster = Cluster(3, 1, ["--usage-detail", "each", *snapshots])
        cls.addClassCleanup(cls.cluster.close)

    def erase(self, owner, **fields):
        answer = self.cluster.wait_for_leader().root().post(PATH, {"owner": owner, **fields})
        self.assertIn(answer.status, (200, 202), answer)
        return answer.json["seq"]

    def nodes_with(self, words):
        return [
            f"{node.address} {found}"
            for node in self.cluster.nodes
            for found in files_of_server_with(node, words)
        ]

    def used_from(self, node, key, address):
        """A check whose address is in the ledger."""
        check = {"token": key.token, "ip": address}
        self.cluster.wait_until_applied(node)
        self.expect(node.client().post("/v1/verify", check))

        def recorded():
            answer = node.root().get(f"/v1/keys/{key.id}/events?uses=true&limit=1000")
            return answer.status == 200 and address.encode() in answer.body

        eventually(recorded, 10, "the event of the check")

    def test_an_erased_address_is_in_no_file_of_any_node(self):
        leader = self.cluster.wait_for_leader()
        home = self.workspace(leader)
        mail, name, address = "ada@cluster.example", "laptop of Ada", "203.0.113.77"
        keys = [
            self.key(
                leader,
                home,
                name=f"{name} {i}",
                owner=mail,
                metadata={"mail": mail},
                reason=f"{mail} asked",
            )
            for i in range(3)
        ]
        other = self.key(leader, home, name="of Bob", owner="bob@cluster.example")
        for key in (keys[0], other):
            self.used_from(leader, key, address if key is keys[0] else "203.0.113.78")
        # An erasure moves Ada's data from the write-ahead log into sorted files.
        finished(leader.root(), self.erase("bob@cluster.example", keys="keep"))
        words = [mail, name, address]
        self.assertEqual(self.nodes_with(["bob@cluster.example", "203.0.113.78"]), [])
        found = self.nodes_with(words)
        for node in self.cluster.nodes:
            for word in words:
                self.assertTrue([f for f in found if node.address in f and word in f], word)

        # One node is down meanwhile, and another is killed.
        away, killed = self.cluster.followers()[:2]
        away.stop()
        seq = self.erase(mail, keys="revoke", reason="request 2026-118")
        killed.kill()
        killed.start()
        leader = self.cluster.wait_for_leader()

        def one_outstanding():
            answer = leader.root().get(f"{PATH}/{seq}")
            nodes = answer.json["nodes"] if answer.status == 200 else []
            return [node["api"] for node in nodes if not node["finished"]] == [
                f"http://{away.address}"
            ]

        eventually(one_outstanding, 60, "all nodes but the one that is down")
        self.assertTrue(files_with(away.data, words))
        away.start()
        erasure = finished(leader.root(), seq)
        self.assertEqual(len(erasure["nodes"]), 4)
        self.assertEqual(self.nodes_with(words), [])
        self.check_proofs(leader, keys[0])
        for node in reversed(self.cluster.nodes):  # the edge first, while there is a leader
            node.stop()
        for node in self.cluster.nodes:
            verified = run_program("audit", "verify", "--data", node.data)
            self.assertEqual(verified.returncode, 0, verified.stderr)
            self.assertIn("erased on request", verified.stdout)

    def check_proofs(self, leader, key):
        """The key's whole history is proved as before, by this program and by the public script."""

        def sealed():
            answer = leader.root().get(f"/v1/keys/{key.id}/events?proof=true")
            return answer if answer.status == 200 and len(answer.json["items"]) == 2 else None

        bundle = eventually(sealed, 20, "a proof with the revocation")
        path = leader.directory / "bundle.json"
        path.write_bytes(bundle.body)
        vkey = leader.root().get("/v1/ledger/key").body.decode().strip()
        verified = run_program("audit", "verify", "--file", path, "--key", vkey)
        self.assertEqual(verified.returncode, 0, verified.stderr)
        script = run_script("--key", vkey, path)
        self.assertEqual(script.returncode, 0, script.stderr)

"""An erasure reaches every kind of record, spares what others need, and says what it leaves."""

import json
import re

from audit.auditor import run_script
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.terminal import TerminalCase
from storage.backups import CONFLICT, USAGE, BackupCase

from retention.erased_data import PATH, Traces, files_of_server_with, files_with, finished


class OtherRecords(BackupCase, TerminalCase):
    arguments = ALLOW_LOOPBACK

    def setUp(self):
        super().setUp()
        self.home = self.workspace()

    def erase(self, **body):
        answer = self.root.post(PATH, {"keys": "revoke"} | body)
        self.assertIn(answer.status, (200, 202), answer)
        return answer.json

    def left(self, erasure):
        return [(one["why"], one.get("id"), one.get("field")) for one in erasure["remaining"]]

    def account(self, **fields):
        body = {"name": "Team", "environment": "live", "quota": {"limit": 50}} | fields
        return self.expect(self.root.post(f"/v1/workspaces/{self.home}/accounts", body), 201)["id"]

    def names(self, keys):
        return [self.document(key.id)["name"] for key in keys]

    def patch(self, key_id, **fields):
        self.expect(self.root.patch(f"/v1/keys/{key_id}", fields))

    def test_a_shared_account_loses_mentions_and_goes_with_its_last_owner(self):
        account = self.account(metadata={"plan": "gold"})
        self.key(self.home, owner="ann@team.example", account=account)
        other = self.key(self.home, owner="ben@team.example", account=account)
        for reason in ("refund to Ann@Team.example.", "invoice 7"):
            self.act(account, "credit", {"units": 1, "reason": reason})
        erased = self.erase(owner="ann@team.example")
        self.assertEqual((erased["keys"], erased["accounts"], erased["values"]), (1, 0, 1))
        self.assertEqual(self.left(erased), [("shared_account", account, None)])
        finished(self.root, erased["seq"])
        self.assertEqual([e["reason"] for e in self.history(account)[1:]], [None, "invoice 7"])
        self.assertEqual(self.document(account)["metadata"], {"plan": "gold"})
        self.assertEqual(self.erase(owner="ben@team.example", keys="keep")["accounts"], 1)
        document = self.document(account)
        self.assertEqual((document["name"], document["metadata"]), (None, None))
        self.assertEqual(self.verify(other.token)["account"]["quota"]["limit"], 50)

    def test_accounts_that_keys_have_left_count_too(self):
        own, shared = self.account(), self.account()
        self.patch(self.key(self.home, owner="mover-1", account=own).id, account=shared)
        ownerless = self.key(self.home, account=shared)
        self.patch(ownerless.id, account=None)
        self.assertEqual(self.left(self.erase(owner="mover-1")), [("shared_account", shared, None)])
        self.assertEqual([self.document(one)["name"] for one in (own, shared)], [None, "Team"])
        self.assertEqual(self.one("erase", "--account", shared)["accounts"], 1)
        self.assertIsNone(self.document(shared)["name"])
        self.blames(self.root.post(PATH, {"account": ownerless.id}), "/account")

    def test_a_value_in_use_is_reported_until_it_is_changed(self):
        mail = "cy@use.example"
        key = self.key(self.home, owner="firm", name=f"for {mail}", metadata={"contact": mail})
        self.assertEqual(self.one("erase", "--owner", mail, "--dry-run")["values"], 1)
        said = self.cli("erase", "--owner", mail, "-o", "table", status=CONFLICT).stdout
        self.assertIn(f"{key.id} metadata (in use", said)
        self.assertIn("\n  backups\n", said)
        document = self.document(key.id)
        self.assertEqual((document["name"], document["metadata"]), (None, {"contact": mail}))
        self.assertFalse(self.erase(owner=mail)["finished"])
        self.patch(key.id, metadata={"contact": "desk"})
        again = self.one("erase", "--owner", mail, "--reason", f"ticket 9 of {mail}")
        self.assertEqual((again["values"], again["remaining"]), (2, []))
        event = self.expect(self.root.get(f"/v1/events?from={again['seq']}&limit=1"))["items"][0]
        self.assertEqual(event["reason"], "ticket 9 of [erased]")
        self.cli("erase", status=USAGE)

    def test_only_certain_mentions_are_erased(self):
        for body, text, expected in (
            ({"owner": "a@one.example"}, "Ada <A@ONE.example>", (1, 0)),
            ({"owner": "a@two.example"}, "/?to=a%40two.example", (1, 0)),
            ({"owner": "a@three.example"}, "ba@three.example", (0, 0)),
            ({"owner": "a@four.example"}, "b.a@four.example", (0, 1)),
            ({"owner": "neil@four.example"}, "o'neil@four.example", (0, 1)),
            ({"owner": "org:five"}, "org:five:eu", (0, 1)),
            ({"owner": "660066"}, "ticket 660066", (0, 1)),
            ({"mentions": ["770077"]}, "ticket 770077", (1, 0)),
            ({"mentions": ["José Ruiz"]}, "“JOSE\u0301\u00a0RUIZ”", (1, 0)),
            ({"mentions": ["Zoë"]}, json.dumps("to\nZoë"), (1, 0)),
            ({"owner": "Al Six"}, "AL.SIX", (1, 0)),
            ({"owner": "Al  Seven"}, "al-seven", (1, 0)),
            ({"owner": "Al Eight"}, json.dumps("Al\r\n\tEight"), (1, 0)),
            ({"owner": "Al Nine"}, "/?next=%3Fq%3DAl%2520Nine", (1, 0)),
            ({"owner": "Jean-Luc Ten"}, "jean_luc__ten", (1, 0)),
            ({"owner": "Al Eleven"}, "AlEleven", (0, 1)),
            ({"owner": "Al Twelve"}, "Twelve, Al", (0, 1)),
            ({"owner": "Al Moor"}, "Al, Moor", (0, 1)),
            ({"owner": "Al Reed"}, "mary_al_reed", (0, 1)),
            ({"owner": "Al Wood"}, "Al_Woods", (0, 0)),
            ({"owner": "a.b@six.example"}, "a_b@six.example", (0, 1)),
            ({"owner": "unit-1-2"}, "unit-12", (0, 0)),
            ({"mentions": ["+1 555 0100"]}, "+1-555-0100", (0, 1)),
            ({"mentions": ["Ren"]}, "René", (0, 0)),
            ({"mentions": ["李明"]}, "退款给李明了", (1, 0)),
        ):
            with self.subTest(text):
                self.key(self.home, reason=text)
                found = self.expect(self.root.post(f"{PATH}?preview=true", body))
                self.assertEqual((found["values"], found["remainingCount"]), expected)

    def test_an_owner_with_a_similar_name_loses_nothing(self):
        for owner, other in (
            ("Ann Lee", "Mary Ann Lee"),
            ("cus_Ab1", "cus_aB1"),
            ("Jo Ott", "jo.ott"),
        ):
            with self.subTest(other):
                key = self.key(self.home, owner=other, name=f"for {other}", metadata={"of": other})
                self.key(self.home, reason=f"from {other} to {owner}")
                self.expect(self.root.post("/v1/sessions", {"person": other}), 201)
                erased = json.loads(self.cli("erase", "--owner", owner, status=CONFLICT).stdout)
                self.assertEqual(erased["values"], 1)
                self.assertEqual(self.document(key.id)["name"], f"for {other}")
                self.assertIn(("other_owner", key.id, "owner"), self.left(erased))
                self.assertIn(("uncertain", key.id, "name"), self.left(erased))

    def test_other_separators_match_and_the_advice_erases_the_rest(self):
        names = ("key_ada@example.com", "Ada_Lovelace", "Ada+Lovelace", "Ada  Lovelace", "Adam")
        keys = [self.key(self.home, owner="bob", name=name) for name in names]
        erase = ("erase", "--owner", "ada@example.com", "--mention", "Ada Lovelace", "--revoke")
        for outcome in ("the erasure was recorded", "nothing was erased"):
            said = self.cli(*erase, "-o", "table", status=CONFLICT)
            self.assertIn(outcome, said.stderr)
            self.assertEqual(self.names(keys), [names[0], None, None, None, "Adam"])
        seq = re.search(rf"event (\d+) {keys[0].id} name \(uncertain", said.stdout)[1]
        read = re.search("`keyledger (.*)`", said.stdout)[1].replace("EVENT", seq)
        self.assertIn(names[0], self.cli(*read.split()).stdout)
        erased = self.one(*erase, "--mention", names[0], "--reason", "for AdaLovelace")
        self.assertEqual((erased["remaining"], self.names(keys)), ([], [None] * 4 + ["Adam"]))
        self.assertEqual(self.erase(mentions=["Ada Lovelace"])["remaining"], [])
        self.assertEqual({self.verify(key.token)["owner"] for key in keys}, {"bob"})

    def test_a_mention_spares_an_owner_who_is_spelled_with_other_separators(self):
        key = self.key(self.home, owner="kim.roe", name="for kim.roe")
        self.cli("erase", "--mention", "Kim Roe", status=CONFLICT)
        self.assertEqual(self.names([key]), ["for kim.roe"])

    def test_a_common_word_that_remains_is_no_failure(self):
        self.key(self.home, owner="sales")
        key = self.key(self.home, name="sales report")
        erased = self.one("erase", "--owner", "sales", "--revoke")
        self.assertEqual(self.left(erased), [("uncertain", key.id, "name")])

    def test_an_administrator_takes_only_their_own_addresses_along(self):
        admin = self.server.client(self.admin(["workspaces:write"], owner="dora").token)
        self.expect(admin.patch(f"/v1/workspaces/{self.home}", {"name": "New", "reason": "typo"}))
        finished(self.root, self.erase(owner="dora")["seq"])
        created, changed = self.expect(self.root.get(f"/v1/events?workspace={self.home}"))["items"]
        self.assertEqual((created["erased"], changed["erased"]), ([], ["/actor/address"]))

    def test_all_addresses_of_a_busy_administrator_are_found(self):
        admin = self.server.client(self.admin(["keys:write"], owner="busy").token)
        key = {"name": "key", "environment": "live", "scopes": []}
        # More than one segment of the event index, and than one step of the search.
        items = [key | {"digest": f"sha256:{number + 1:064x}"} for number in range(4200)]
        self.expect(admin.post(f"/v1/workspaces/{self.home}/keys:import", {"items": items}), 201)
        # The record of the request has the address too.
        self.wait_until_recorded()
        self.assertEqual(self.erase(owner="busy")["values"], len(items) + 1)

    def test_a_restore_erases_values_that_were_still_in_use_in_the_backup(self):
        url = self.enterContext(Receiver()).url
        body = {"url": f"{url}/old-secret", "types": ["api_key.resumed"]}
        webhook = self.expect(self.root.post("/v1/webhooks", body), 201)["id"]
        key = self.key(self.home, name="kept", metadata={"contact": "Eve Moss"})
        backup, data, erasures = self.place("backup"), self.place("restored"), self.place("list")
        self.take(backup)
        self.patch(key.id, metadata=None)
        self.expect(self.root.patch(f"/v1/webhooks/{webhook}", {"url": f"{url}/new"}))
        erased = self.one("erase", "--webhook", webhook, "--mention", "Eve Moss")
        self.assertEqual(erased["values"], 3)
        erasures.write_bytes(self.root.get(f"{PATH}?format=list").body)
        said = self.restore(backup, data, "--log-key", self.log_key, "--erasures", erasures).stdout
        self.assertIn(f"removed the webhook {webhook}", said)
        self.assertIn(f"{key.id} still works, but its metadata was erased", said)
        self.verified(data, "--derived")
        restored = self.serve(data)
        root = restored.client(restored.root_token)
        document = self.expect(root.get(f"/v1/keys/{key.id}"))
        self.assertEqual((document["name"], document["metadata"]), ("kept", None))
        finished(root, self.expect(root.get(PATH))["items"][-1]["seq"])
        self.assertEqual(files_of_server_with(restored, ["old-secret", "Eve Moss"]), [])


class EveryNode(ClusterCase):
    edges = 1
    arguments = ALLOW_LOOPBACK

    def test_the_person_and_their_portal_session_are_gone_from_every_node(self):
        leader = self.cluster.wait_for_leader()
        self.home = self.workspace(leader)
        traces = Traces(leader, leader.root(), self.home, self.enterContext(Receiver()).url)
        erased, keyless = (self.session(leader, owner) for owner in (traces.mail, "newcomer"))
        follower = self.cluster.followers()[0]
        self.cluster.wait_until_applied(follower)
        follower.stop()
        found = {place.split(": ")[1] for place in files_with(follower.data, traces.words)}
        self.assertEqual(found, set(traces.words))

        erasure = self.expect(leader.root().post(PATH, traces.erasure), 202)
        self.assertEqual((erasure["keys"], erasure["accounts"], erasure["remaining"]), (2, 1, []))
        follower.start()
        finished(leader.root(), erasure["seq"])
        for node in self.cluster.nodes:
            self.assertEqual(files_of_server_with(node, traces.words), [])
        self.check_proof(leader, traces.others_key)

        self.key(leader, self.home, owner=traces.mail)
        leader.stop()
        successor = self.cluster.wait_for_leader(other_than=leader)
        leader.start()
        self.check_sessions(successor, erased, keyless, self.session(successor, traces.mail))
        for node in reversed(self.cluster.nodes):  # the edge first, while there is a leader
            node.stop()
            verified = run_program("audit", "verify", "--data", node.data, "--derived")
            self.assertEqual(verified.returncode, 0, verified.stderr)

    def session(self, node, owner):
        path = f"/v1/workspaces/{self.home}/portal-sessions"
        return self.expect(node.root().post(path, {"owner": owner}), 201)["token"]

    def check_sessions(self, leader, erased, keyless, later):
        path = f"/portal/{self.home}/v1/workspaces/{self.home}/keys"
        body = {"name": "mine", "environment": "live", "scopes": []}
        self.expect(leader.client(erased).post(path, body), 401)
        self.expect(leader.client(keyless).post(path, body), 201)

        def keys_seen(node, token):
            def answered():
                answer = node.client(token).get(path)
                return answer.status != 503 and answer

            return len(self.expect(eventually(answered, 20, "a read lease"))["items"])

        for node in self.cluster.nodes:
            self.cluster.wait_until_applied(node)
            self.assertEqual([keys_seen(node, one) for one in (erased, keyless, later)], [0, 1, 1])

    def check_proof(self, node, key_id):
        def sealed():
            answer = node.root().get(f"/v1/keys/{key_id}/events?proof=true")
            return answer.status == 200 and len(answer.json["items"]) == 3 and answer.body

        path = node.directory / "bundle.json"
        path.write_bytes(eventually(sealed, 20, "a proof with all changes"))
        vkey = node.root().get("/v1/ledger/key").body.decode().strip()
        for verified in (
            run_program("audit", "verify", "--file", path, "--key", vkey),
            run_script("--key", vkey, path),
        ):
            self.assertEqual(verified.returncode, 0, verified.stderr)

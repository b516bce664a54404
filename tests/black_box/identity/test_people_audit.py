"""People in the audit trail: who acted, break-glass keys, erasure and restores."""

import json

from harness.program import Server, eventually, run_program
from harness.receiver import Receiver

from identity.people_case import ADMIN_KEYS, NEW_ADMIN, PeopleCase

CONFLICT = 5


class Audit(PeopleCase):
    def events(self, query):
        return self.expect(self.root.get(f"/v1/events?{query}"))["items"]

    def listen(self, notice):
        receiver = self.enterContext(Receiver())
        made = self.root.post("/v1/webhooks", {"url": receiver.url, "types": [notice]})
        self.expect(made, 201)
        self.addCleanup(lambda: self.root.delete(made.header("Location")))
        return receiver

    def test_every_view_of_an_event_names_the_person(self):
        session, person = self.sign_in()
        who = {"id": person, "kind": "person", "name": self.login.title()}
        receiver = self.listen("api_key.created")
        key = self.expect(session.post(ADMIN_KEYS, NEW_ADMIN), 201)["key"]
        self.expect(session.get("/v1/events?limit=1"))
        eventually(lambda: self.events(f"actor={person}&type=HistoryRead"))
        access = self.expect(self.root.get("/v1/access?workspace=system&scope=keys:read"))["items"]
        report = json.loads(self.cli("audit", "report", "key", key["id"], "-o", "json").stdout)
        for shown in (
            *self.events(f"actor={person}"),
            self.history(key["id"])[0],
            next(item for item in access if item["keyId"] == key["id"]),
            report["items"][0],
        ):
            self.assertEqual(shown["actor"]["identity"], who)
        only = f"key={key['id']}"
        user = self.events(f"{only}&format=ocsf")[0]["actor"]["user"]
        self.assertEqual((user["uid"], user["name"]), (person, who["name"]))
        self.assertEqual(self.events(f"{only}&format=cloudevents")[0]["authid"], person)
        self.assertNotIn(self.login, str(self.events("personal=false&order=newest")).lower())
        notice = receiver.wait_for(1)[0].json
        self.assertEqual(notice["data"]["identity"], {"id": person, "kind": "person"})
        self.cli("audit", "report", "key", self.sign_in()[1])
        self.server.stop()
        self.addCleanup(lambda: (self.server.start(), self.connect()))
        data = ("--data", self.server.data)
        exported = self.many("audit", "export", *data, "--format", "ndjson", "--from", key["seq"])
        self.assertEqual(exported[0]["actor"]["identity"], who)
        self.cli("audit", "verify", *data)

    def test_each_change_by_a_break_glass_key_raises_a_notice(self):
        listed = self.admin(["*"])
        self.expect(self.root.put("/v1/identity", self.identity() | {"breakGlass": [listed.id]}))
        receiver = self.listen("identity.break_glass_used")
        recovered = run_program("init", "--recover", "--data", self.server.data).stdout.strip()
        self.admin(["keys:read"])
        opened = self.anonymous.post("/v1/sessions", {"bearer": True}, token=listed.token)
        unlisted = self.anonymous.put("/v1/identity", self.identity(), token=opened.json["token"])
        self.refused(unlisted, 403, "exceeds_caller")
        self.expect(self.anonymous.post(ADMIN_KEYS, NEW_ADMIN, token=opened.json["token"]), 201)
        self.expect(self.anonymous.put("/v1/identity", self.identity(), token=listed.token))
        self.expect(self.anonymous.post(ADMIN_KEYS, NEW_ADMIN, token=listed.token), 201)
        last = self.expect(self.anonymous.post(ADMIN_KEYS, NEW_ADMIN, token=recovered), 201)
        root = self.expect(self.anonymous.get("/v1/me", token=recovered))["id"]
        raised = [event["data"]["keyId"] for event in self.events("type=NoticeRaised")]
        self.assertEqual(raised, [listed.id] * 3 + [root])
        sent = [message.json["data"]["firstSeq"] for message in receiver.wait_for(4)]
        self.assertEqual(max(sent), last["key"]["seq"])

    def test_an_erasure_takes_all_names_of_a_person_and_revokes_them(self):
        self.sign_in(email=f"{self.login}@old.example.com", name=f"Old {self.login}")
        session, person = self.sign_in()
        key = self.expect(session.post(ADMIN_KEYS, NEW_ADMIN), 201)["key"]["id"]
        erasure = self.root.post("/v1/erasures", {"owner": self.email.upper()}).json
        self.assertEqual((erasure["revoked"], self.works(session)), (1, False))
        eventually(lambda: self.root.get(f"/v1/erasures/{erasure['seq']}").json["finished"])
        actor = self.history(key)[0]["actor"]
        self.assertEqual(actor["identity"], {"id": person, "kind": "person", "name": None})
        self.assertIsNone(actor["address"])
        for path in ("/v1/people", "/v1/events?limit=1000"):
            self.assertNotIn(self.login, str(self.expect(self.root.get(path))).lower())
        self.assertNotEqual(self.sign_in()[1], person)

    def test_a_person_without_an_address_is_erased_by_id(self):
        _, person = self.sign_in(email=None)
        self.root.post("/v1/erasures", {"owner": person, "keys": "keep"})
        left = self.document(person)
        self.assertEqual((left["status"], left["name"], left["metadata"]), ("revoked", None, None))

    def test_a_weaker_caller_cant_unblock_a_person_by_erasing_them(self):
        self.act(self.sign_in()[1], "revoke")
        eraser = self.server.client(self.admin(["cluster:write"]).token)
        for body in ({"owner": self.email}, {"mentions": [self.login]}):
            self.refused(eraser.post("/v1/erasures", body), 403, "beyond_authority")
        self.refused(self.try_sign_in(), 403, "person_blocked")


class AfterARestore(PeopleCase):
    def test_keys_compare_finds_all_lost_restrictions(self):
        restored = Server(self.arguments)
        self.addCleanup(restored.close)
        backup, export = restored.directory / "backup", restored.directory / "events"
        suspended, demoted = (self.sign_in(sub=sub, email=None)[1] for sub in "ab")
        workload = self.expect(self.add_workload(), 201)["id"]
        taken = self.invite(email="taken@example.com").json["id"]
        session, kept = self.sign_in(sub="kept", email=None)
        self.cli("backup", "--to", backup)
        self.act(self.sign_in(sub="taken", email="taken@example.com")[1], "revoke")
        self.act(self.invite(email="barred@example.com").json["id"], "suspend")
        self.act(suspended, "suspend")
        self.sign_in(sub="b", email=None, groups=["support"])
        self.expect(self.root.patch(f"/v1/keys/{workload}", {"trust": {"claims": {"ref": "a"}}}))
        _, newcomer = self.sign_in()
        self.act(newcomer, "revoke")
        self.configure(require={"email_verified": True})
        export.write_text(self.cli("events", "list", "-o", "ndjson").stdout)
        log_key = self.server.saved_key()
        self.cli("restore", "--from", backup, "--data", restored.data, "--log-key", log_key)
        restored.start()
        self.root, self.anonymous = restored.client(self.server.root_token), restored.client()
        compare = (
            "keys",
            "compare",
            "--with",
            export,
            "--url",
            f"http://127.0.0.1:{restored.port}",
        )
        found = self.many(*compare, "--revoke", "--yes", status=CONFLICT)
        manual = {item["id"]: item["manual"] for item in found if item["manual"]}
        people = {newcomer: ["revoked"], taken: ["blocked"]}
        self.assertEqual(manual, people | {"document": ["sso"]})
        self.expect(restored.client(session.token).get("/v1/session"))
        self.assertEqual(self.try_sign_in(sub="kept", email=None).json["identity"]["id"], kept)
        for identity in (suspended, demoted, workload):
            self.assertEqual(self.document(identity)["status"], "suspended")
        self.configure(require={"email_verified": True})
        self.expect(restored.client(session.token).get("/v1/session"), 401)
        self.refused(self.provider.sign_in(self.anonymous, "barred"), 403, "person_blocked")
        for login in (self.login, "taken"):
            self.act(self.expect(self.invite(email=f"{login}@example.com"), 201)["id"], "suspend")
            self.refused(self.provider.sign_in(self.anonymous, login), 403, "person_blocked")
        self.assertEqual([item for item in self.many(*compare) if item["manual"]], [])

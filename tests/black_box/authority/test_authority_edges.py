"""The bounds of a credential hold where they meet key lifetimes and erasures."""

from harness.cases import seconds_of

from authority.test_portal_limits import Customer, PortalCase


class Revival(PortalCase):
    def test_reviving_a_key_needs_the_right_to_create(self):
        self.home = self.workspace(maxKeyLifetime="1h")
        expired = self.owned()
        self.clock.move_past(seconds_of(expired.document["expiresAt"]))
        customer = Customer(self, self.home, rights=["rotate"])
        self.expect(customer.act(self.owned().id, "rotate"))
        self.refused(customer.act(expired.id, "rotate"), 403, "beyond_authority")


class AfterErasure(PortalCase):
    def erase(self, owner):
        """Erases an owner who has a key, and returns a session from before that."""
        customer = Customer(self, self.home, owner)
        customer.create()
        self.expect(self.root.post("/v1/erasures", {"owner": owner, "keys": "keep"}), 202)
        return customer

    def test_an_old_session_sees_no_later_key(self):
        old = self.erase("reader")
        later = self.key(self.home, owner="reader")
        self.crash()
        path = f"/workspaces/{self.home}/keys"
        self.expect(Customer(self, self.home, "reader").request("GET", f"/keys/{later.id}"))
        self.assertEqual(self.expect(old.request("GET", path))["items"], [])
        self.problem(old.request("GET", f"/keys/{later.id}"), 404)

    def test_an_old_session_changes_no_later_key(self):
        other = Customer(self, self.home, "other")
        others_key = other.create()
        old = self.erase("writer")
        later = self.key(self.home, owner="writer")
        self.restart()
        self.expect(other.act(others_key["id"], "rotate"))
        for verb in ("rotate", "revoke"):
            self.refused(old.act(later.id, verb), 401, "credential_ended")

    def test_a_session_ends_with_its_person(self):
        ada, bob = (Customer(self, self.home, "team", person=name) for name in ("Ada", "Bob"))
        ada.create()
        self.assertEqual(self.root.post("/v1/erasures", {"owner": "Ada"}).json["values"], 1)
        self.refused(ada.try_to_create(), 401, "credential_ended")
        bob.create()

    def test_marks_decide_at_any_time_of_day(self):
        for turn in range(5):
            other = Customer(self, self.home, f"other {turn}", expiresIn="1h")
            old = self.erase(f"owner {turn}")
            self.refused(old.try_to_create(), 401, "credential_ended")
            self.clock.move_past(seconds_of(other.create()["createdAt"]) + 45 * 60)

    def test_a_transferred_key_does_not_restore_an_old_session(self):
        older = self.owned()
        old = self.erase("heir")
        self.expect(self.root.patch(f"/v1/keys/{older.id}", {"owner": "heir"}))
        self.refused(old.try_to_create(), 401, "credential_ended")

    def test_a_key_bound_to_system_reads_nothing_about_other_workspaces_keys(self):
        admin = self.admin(["events:read"], resource={"kind": "workspace", "id": "system"})
        bound = self.server.client(admin.token)
        key = self.key(self.home, owner="stranger")
        self.assertEqual(self.code(key.token, durable=True), "valid")
        self.history(key.id)
        self.erase("stranger")
        events = self.expect(self.root.get("/v1/events?limit=1000"))["items"]
        about_key = [event for event in events if key.id in str(event)]
        self.assertLessEqual({"KeysUsed", "ValuesErased"}, {event["type"] for event in about_key})
        for event in about_key:
            with self.subTest(event["type"]):
                self.problem(bound.get(f"/v1/ledger/entries/{event['seq']}"), 403)
        seen = self.expect(bound.get("/v1/events?limit=1000"))["items"]
        self.assertIn(admin.id, [event["stream"] for event in seen])
        self.assertEqual([event["type"] for event in seen if key.id in str(event)], [])

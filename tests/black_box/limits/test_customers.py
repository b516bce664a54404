"""An account is a customer: it has an owner, and is suspended and erased with its keys."""

import json
import random

from audit.auditor import run_script
from authority.test_portal_limits import OWNER, Customer
from harness.budget import SEED, budget
from harness.derived import DERIVING, ask_for_token, derive, post_form
from harness.program import run_program
from retention.erased_data import PATH, finished

from limits.limit_cases import LimitCase, quota


class CustomerCase(LimitCase):
    def items(self, path):
        return self.expect(self.root.get(path))["items"]

    def member(self, account, **fields):
        return self.key(self.home, account=account.id, **fields)

    def command(self, *arguments):
        url = f"http://{self.server.host}:{self.server.port}"
        environment = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
        result = run_program(*arguments, environment=environment | self.clock.environment)
        self.assertEqual(result.returncode, 0, result)
        return result.stdout


class Suspension(CustomerCase):
    def test_every_route_denies_the_keys_until_the_account_is_resumed(self):
        self.home = self.workspace(**DERIVING)
        account = self.account(quota=quota(100))
        key, paused, revoked = (self.member(account, scopes=["a:b"]) for _ in range(3))
        derived = derive(self.anonymous, key)
        self.act(paused.id, "suspend")
        self.act(revoked.id, "revoke")

        def answers(token):
            client = self.server.client(token)
            return (
                self.code(token),
                client.get(f"/v1/authorize/{self.home}").status,
                client.get("/v1/me").status,
                post_form(self.root, "/v1/introspect", {"token": token}).json["active"],
                ask_for_token(self.anonymous, key).status,
            )

        self.assertEqual(self.act(account.id, "suspend")["status"], "suspended")
        for then in (self.restart, self.rebuild):
            for token in (key.token, derived):
                self.assertEqual(answers(token), ("suspended", 401, 401, False, 401))
            then()
        self.assertEqual([self.code(one.token) for one in (key, revoked)], ["suspended", "revoked"])
        self.assertEqual(self.remaining(account), 100)
        self.act(account.id, "resume")
        for token in (key.token, derived):
            self.assertEqual(answers(token), ("valid", 200, 200, True, 200))
        self.assertEqual(self.code(paused.token), "suspended")

    def test_records_reports_reviews_and_proofs_show_it(self):
        account = self.account()
        since = self.act(account.id, "suspend", {"reason": "unpaid"})["suspendedAt"]
        key = self.member(account)
        (found,) = self.expect(self.root.post("/v1/tokens:find", {"tokens": [key.token]}))["items"]
        for record in (key.document, found["key"], self.patch(key, **key.document | {"name": "b"})):
            self.assertEqual((record["status"], record["accountSuspendedAt"]), ("active", since))
        self.blames(self.try_patch(key, accountSuspendedAt=None), "/accountSuspendedAt")
        rules = self.document(key.id, "/explanation")["rules"]
        (rule,) = (rule for rule in rules if rule["result"] == "failed")
        self.assertEqual((rule["account"], rule["event"]["reason"]), (account.id, "unpaid"))
        body = {"name": "Q1", "workspace": self.home, "dueAt": "+1h"}
        review = self.expect(self.root.post("/v1/reviews", body), 201)["id"]
        (item,) = self.items(f"/v1/reviews/{review}/items")
        report = self.command(
            "audit", "report", "inventory", "--workspace", self.home, "-o", "json"
        )
        (row,) = json.loads(report)["items"]
        self.assertEqual({found["tokenStatus"], item["status"], row["status"]}, {"suspended"})
        vkey = self.root.get("/v1/ledger/key").body.decode().strip()
        for one, told in ((key, f"its account {account.id}"), (account, "KeySuspended")):
            file = self.server.directory / f"{one.id}.json"
            self.command("audit", "prove", one.id, "--key", vkey, "--to", file)
            self.assertIn(told, self.command("audit", "verify", "--file", file, "--key", vkey))
            self.assertIn(told, run_script("--key", vkey, file).stdout)

    def test_answers_about_the_past_agree_with_the_checks_of_that_time(self):
        chance, origin = random.Random(SEED), "https://a.example"
        accounts = [self.account(), self.account()]
        keys = [self.member(one, scopes=["a:b"]) for one in accounts]
        keys.append(self.member(accounts[0], scopes=["a:b"], allowedOrigins=[origin]))
        working = {}
        for _ in range(budget(25, 300)):
            if chance.random() < 0.3:
                self.patch(keys[0], account=chance.choice([None, *(one.id for one in accounts)]))
            else:
                self.act(
                    chance.choice([*accounts, keys[0]]).id, chance.choice(["suspend", "resume"])
                )
            valid = {key.id for key in keys if self.code(key.token, origin=origin) == "valid"}
            working[self.root.get("/livez").seq] = valid
        for seq, valid in working.items():
            listed = self.items(f"/v1/workspaces/{self.home}/keys?status=active&asOf={seq}")
            able = self.items(f"/v1/access?workspace={self.home}&asOf={seq}")
            self.assertEqual(
                {one["id"] for one in listed if "accountSuspendedAt" not in one}, valid
            )
            self.assertEqual({one["keyId"] for one in able}, valid)
            code = self.document(keys[0].id, f"/explanation?at={seq}")["code"]
            self.assertEqual(code, "valid" if keys[0].id in valid else "suspended")
            record = self.document(keys[1].id, f"?asOf={seq}")
            self.assertEqual("accountSuspendedAt" not in record, keys[1].id in valid)

    def test_access_in_a_range_has_a_gap(self):
        account = self.account()
        created = self.member(account, scopes=["a:b"]).document["createdAt"]
        for action in ("suspend", "resume"):
            self.clock.move(60)
            self.act(account.id, action)
        self.clock.move(60)
        _, suspended, resumed = self.history(account.id)
        first, second = self.items(f"/v1/access?workspace={self.home}&since={created}")
        self.assertEqual((first["from"], first["to"]), (created, suspended["time"]))
        self.assertEqual((second["from"], second["sinceSeq"]), (resumed["time"], resumed["seq"]))

    def test_accounts_are_listed_by_owner_status_and_search(self):
        one, two, other = (self.account(owner=owner) for owner in ("Zoë", "Zoë", "ben"))
        self.key(self.home, owner="Zoë")
        then = self.act(two.id, "suspend")["seq"]
        self.patch(other, owner="cy")
        for query, expected in (
            ("owner=Zo%C3%AB", [one, two]),
            ("status=suspended", [two]),
            ("q=ZOE&status=active", [one]),
            ("owner=ben", []),
            (f"owner=ben&asOf={then}", [other]),
        ):
            listed = self.items(f"/v1/workspaces/{self.home}/accounts?{query}")
            self.assertEqual([item["id"] for item in listed], [item.id for item in expected], query)


class Portal(CustomerCase):
    def test_a_session_cannot_see_its_owners_account(self):
        account, customer = self.account(owner=OWNER), Customer(self, self.home)
        for path in ("", "/usage"):
            self.problem(customer.request("GET", f"/keys/{account.id}{path}"), 404)
        self.problem(customer.act(account.id, "revoke"), 404)

    def test_a_rotation_does_not_lift_the_suspension_of_an_account(self):
        account, customer = self.account(), Customer(self, self.home)
        key = self.member(account, owner=OWNER)
        self.act(account.id, "suspend")
        renewed = self.expect(customer.act(key.id, "rotate"))
        self.assertIn("accountSuspendedAt", renewed["key"])
        self.assertEqual(self.code(renewed["token"]), "suspended")


class Erasure(CustomerCase):
    def erase(self, **body):
        answer = self.root.post(PATH, body)
        self.assertIn(answer.status, (200, 202), answer)
        finished(self.root, answer.json["seq"])
        return answer.json

    def are_erased(self, *records):
        documents = [self.document(one.id) for one in records]
        return [(one["name"], one["owner"]) == (None, None) for one in documents]

    def test_an_account_goes_with_its_keys_and_sessions(self):
        account, second = self.account(owner="globex-1"), self.account(owner="globex-1")
        keys = [self.member(account, owner=owner) for owner in ("globex-1", "staff-1", None)]
        moved = self.member(account)
        self.patch(moved, account=second.id)
        sessions = [Customer(self, self.home, who) for who in ("globex-1", "staff-1", "stranger")]
        self.act(account.id, "suspend", {"reason": "Globex has not paid"})
        self.conflict(self.root.post(PATH, {"account": account.id}), "owner_has_keys")
        erased = self.erase(account=account.id, keys="revoke")
        self.assertEqual([erased[name] for name in ("accounts", "keys", "revoked")], [1, 3, 3])
        self.assertEqual([one.try_to_create().status for one in sessions], [401, 401, 201])
        self.rebuild()
        self.assertEqual(self.are_erased(account, *keys, second, moved), [True] * 4 + [False] * 2)
        self.assertNotIn("globex", json.dumps(self.history(account.id)).lower())
        self.assertEqual(self.document(account.id)["status"], "suspended")

    def test_an_owner_goes_with_their_accounts_but_spares_other_people(self):
        own, empty, employer = (self.account(owner=who) for who in ("ann-1", "ann-1", "boss-1"))
        unowned, colleague = self.member(own), self.member(own, owner="ben-1")
        at_work = self.member(employer, owner="ann-1")
        sold = self.account(owner="ann-1")
        self.patch(sold, owner="buyer-1", name="bought")
        buyers = self.member(sold)
        preview = self.expect(self.root.post(f"{PATH}?preview=true", {"owner": "ann-1"}))
        erased = self.erase(owner="ann-1", keys="revoke")
        self.assertEqual((preview["workingKeys"], erased["revoked"]), (2, 2))
        self.assertEqual([left["id"] for left in erased["remaining"]], [employer.id])
        self.assertEqual(self.are_erased(own, empty, unowned, at_work), [True] * 4)
        self.assertEqual(self.are_erased(colleague, employer, sold, buyers), [False] * 4)
        self.assertNotIn("ann-1", json.dumps(self.history(sold.id)))

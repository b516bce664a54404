"""Customers are addressed by the company's own ID of them."""

import hashlib
import pathlib
import random
import urllib.parse

from harness.budget import SEED
from harness.cluster_cases import ClusterCase
from harness.program import in_threads
from notices.webhook_case import WebhookCase
from retention.erased_data import files_of_server_with, finished

OWNERS = ("ana+b@example.com", "ana b@example.com", "org:123", "a/b", "auth0|x", "x", "X")
OWNERS += ("x:close", "x%3Aclose", "x/events", ":adopt", ".", "..", "100%", "Żółć 株", "a?b#c")


def segment(owner):
    return urllib.parse.quote(owner, safe="") + ("%20" if owner in (".", "..") else "")


class Routes(WebhookCase):
    def setUp(self):
        super().setUp()
        self.base = f"/v1/workspaces/{self.home}"
        for slug, limit in (("free", 10), ("pro", 1000)):
            plan = {"slug": slug, "name": slug, "quota": {"limit": limit, "window": "month"}}
            self.expect(self.root.post(f"{self.base}/plans", plan), 201)
        self.ana = self.path("ana")

    def path(self, owner):
        return f"{self.base}/customers/{segment(owner)}"

    def sign_up(self, owner, **fields):
        return self.expect(self.root.put(self.path(owner), {"plan": "free", **fields}), 201)

    def owners(self, query=""):
        found, cursor = [], ""
        while cursor is not None:
            page = self.root.get(f"{self.base}/customers?limit=2&cursor={cursor}&{query}")
            found += [item["owner"] for item in self.expect(page)["items"]]
            cursor = page.json["nextCursor"]
        return found

    def test_from_signing_up_to_reopening(self):
        made = self.sign_up("ana", name="Ana")
        self.assertEqual(self.expect(self.root.put(self.ana, {"plan": "free"})), made)
        token = self.key(self.home, owner="ana").token
        self.assertEqual(self.code(token, cost=4), "valid")
        for action, body, left in (
            ("credit", {"units": 50}, 56),
            ("credit", {"units": -20}, 36),
            ("charge", {"cost": 3}, 33),
            ("refund", {"cost": 1}, 34),
        ):
            self.expect(self.root.post(f"{self.ana}:{action}", body))
            self.assertEqual(self.root.get(self.ana).json["limits"]["quota"]["remaining"], left)
        for action, status, code in (
            ("suspend", "suspended", "suspended"),
            ("resume", "active", "valid"),
            ("close", "closed", "revoked"),
            ("close", "closed", "revoked"),
        ):
            self.assertEqual(self.expect(self.root.post(f"{self.ana}:{action}"))["status"], status)
            self.assertEqual(self.code(token, cost=0), code)
        self.crash()
        self.problem(self.root.patch(self.ana, {"name": "Other"}), 409)
        again = self.expect(self.root.put(self.ana))
        self.assertEqual((again["id"], again["status"]), (made["id"], "active"))
        self.assertEqual(again["limits"]["quota"]["remaining"], 34)
        events = self.expect(self.root.get(f"{self.ana}/events"))["items"]
        self.assertEqual(events, self.root.get(f"/v1/keys/{made['id']}/events").json["items"])
        self.problem(self.root.get(f"{self.ana}/events?proof=true"), 400)

    def test_each_owner_has_an_address_of_their_own(self):
        choice, parts = random.Random(SEED), (":", "/", "%", "%3A", ".", "x", ":close", "é", "+")
        drawn = ["".join(choice.choices(parts, k=choice.randint(1, 4))) for _ in range(25)]
        owners = list(dict.fromkeys((*OWNERS, *drawn, "é" * 200)))
        ids = {owner: self.sign_up(owner)["id"] for owner in owners}
        self.problem(self.root.post(self.path("x:close")), 405)
        self.problem(self.root.put(self.path("x") + ":close", {}), 405)
        self.assertEqual(self.owners("status=active"), owners)
        for owner in owners:
            answer = self.expect(self.root.post(self.path(owner) + ":suspend"))
            self.assertEqual((answer["id"], answer["owner"]), (ids[owner], owner))
        for plain in ("org:123", "ana+b@example.com"):
            self.assertEqual(self.root.get(f"{self.base}/customers/{plain}").json["id"], ids[plain])
        for bad in ("%20", "x%0A", "x" * 201, "%", "%FF", "%00", ""):
            self.assertIn(self.root.put(f"{self.base}/customers/{bad}", {}).status, (400, 404), bad)
            self.problem(self.root.post(f"{self.base}/customers/{bad}:close"), 404)

    def test_omitted_fields_stay_and_a_record_can_be_sent_back(self):
        rate = {"limit": 5, "window": "1m"}
        self.sign_up("ana", name="Ana", metadata={"a": 1}, quota={"limit": 50}, rateLimit=rate)
        patch = {"name": None, "metadata": {"b": 2}, "rateLimit": {"limit": 6}, "nextPlan": "pro"}
        shown = self.expect(self.root.put(self.ana, patch))
        self.assertEqual(
            [shown[name] for name in ("name", "metadata", "rateLimit", "quota", "nextPlanAt")],
            [None, {"a": 1, "b": 2}, rate | {"limit": 6}, {"limit": 50}, shown["period"]["until"]],
        )
        self.assertEqual(self.expect(self.root.put(self.ana, shown)), shown)
        cleared = self.expect(self.root.patch(self.ana, shown | {"quota": None}))
        self.assertEqual(cleared["limits"]["quota"]["limit"], 10)
        self.problem(self.root.put(self.ana, shown), 412)
        wrong = {"owner": "ben", "status": "closed", "limits": {}, "allowedIps": [], "quota": 5}
        for name, value in (wrong | {"nextPlan": 1, "metadata": [], "customerSince": "1d"}).items():
            self.blames(self.root.put(self.ana, {name: value}), f"/{name}")
        for body in (b"[]", b"null", b"{", b'[{"a":{}}]', b'{"name":"a","name":"b"}'):
            self.problem(self.root.put(self.ana, body, content_type="application/json"), 400)

    def test_concurrent_requests_create_once_and_lose_nothing(self):
        statuses = []

        def put(number):
            client = self.server.client(self.server.root_token)
            statuses.append(client.put(self.ana, {"metadata": {f"m{number}": 1}}).status)

        in_threads(6, put)
        self.assertEqual(sorted(statuses), [200] * 5 + [201])
        self.assertEqual(len(self.root.get(self.ana).json["metadata"]), 6)

    def test_conditions(self):
        self.assertEqual(
            self.problem(self.root.patch(self.ana, {}), 404)["rule"], "customer_not_found"
        )
        self.problem(self.root.put(self.ana, {}, headers={"If-Match": "*"}), 412)
        for status in (201, 412):
            self.expect(
                self.root.put(self.ana, {"metadata": {}}, headers={"If-None-Match": "*"}), status
            )
        for method, action, body in (("PUT", "", {"name": "a"}), ("POST", ":suspend", {})):
            tags = {"If-Match": f'"98", {self.root.get(self.ana).header("ETag")}, "99"'}
            for status in (200, 412):
                self.expect(self.root.request(method, self.ana + action, body, tags), status)

    def test_a_repeat_is_never_answered_for_another_owner(self):
        once, free = {"headers": {"Idempotency-Key": "once"}}, {"plan": "free"}
        first = self.expect(self.root.put(self.ana, free, **once), 201)
        self.expect(self.root.patch(self.ana, {"plan": "pro"}))
        self.assertEqual(self.expect(self.root.put(self.ana, free, **once)), first)
        self.problem(self.root.put(self.path("ben"), free, **once), 422)
        self.sign_up("ben")
        self.problem(self.root.put(self.path("ben"), free, **once), 422)
        for spelling, left in (("ana", 999), ("%61na", 999), ("ben", 9)):
            charged = self.root.post(
                f"{self.base}/customers/{spelling}:charge", {"cost": 1}, **once
            )
            self.assertEqual(self.expect(charged)["quota"]["remaining"], left)

    def test_a_closed_customer_is_not_near_their_quota(self):
        self.sign_up("ana")
        for action, body, count in (("charge", {"cost": 9}, 1), ("close", {}, 0)):
            self.expect(self.root.post(f"{self.ana}:{action}", body))
            near = self.root.get(f"{self.base}/accounts?quotaUsed=80&counts=true").json
            self.assertEqual((len(near["items"]), near["counts"]["quotaNear"]), (count, count))

    def test_lists_and_the_past(self):
        account = {"name": "Plain", "environment": "live", "owner": "plain"}
        empty = self.root.post(f"{self.base}/accounts", account).seq
        for owner in ("ana", "ben", "cy"):
            self.sign_up(owner, name=f"{owner} Ltd")
        before = self.root.get(self.ana).seq
        self.expect(self.root.patch(self.ana, {"plan": "pro"}))
        for action in ("ben:suspend", "cy:suspend", "cy:close"):
            self.expect(self.root.post(f"{self.base}/customers/{action}"))
        for query, expected in {
            "order=-name": "cy ben ana",
            "status=suspended": "ben",
            "status=closed,active": "ana cy",
            "plan=pro&health=true": "ana",
            "q=N+LTD": "ben",
            f"asOf={before}&status=active&plan=free": "ana ben cy",
            f"asOf={before}&status=closed": "",
        }.items():
            self.assertEqual(self.owners(query), expected.split(), query)
        counts = self.root.get(f"{self.base}/customers?counts=true").json["counts"]
        self.assertEqual((counts["total"], counts["suspended"], counts["revoked"]), (3, 1, 1))
        self.assertEqual(self.root.get(f"{self.ana}?asOf={before}").json["plan"], "free")
        self.problem(self.root.get(f"{self.ana}?asOf={empty}"), 404)
        self.problem(self.root.get(self.path("plain")), 404)

    def test_a_refused_caller_does_not_learn_who_is_a_customer(self):
        self.sign_up("ana")
        stranger = self.admin(["*"], resource={"kind": "workspace", "id": self.workspace()})
        routes = [("GET", ""), ("GET", "/events"), ("PUT", ""), ("PATCH", "")]
        routes += [("POST", f":{verb}") for verb in ("suspend", "close", "credit", "refund")]
        for token in (stranger.token, self.admin(["events:read"]).token):
            for method, rest in routes:
                for path in (self.ana, self.path("nobody")):
                    self.problem(self.root.request(method, path + rest, token=token), 403)
        self.problem(self.anonymous.get(f"/portal/{self.home}{self.ana}"), 403)

    def test_a_notice_leads_to_the_owner_without_naming_them(self):
        owner = "ana@example.com"
        self.sign_up(owner)
        key = self.key(self.home, owner=owner)
        self.webhook()
        self.code(key.token, cost=8)
        self.receiver.wait_for(1)
        for action in (":suspend", ":close"):
            self.expect(self.root.post(self.path(owner) + action))
        told = []
        for message in self.receiver.wait_for(4):
            customer = message.json["data"]["customer"]
            self.assertNotIn(owner, str(message.json))
            self.assertEqual(self.root.get(customer["url"]).json["owner"], owner)
            told.append(f"{message.type.removeprefix('api_key.')} {customer['status']}")
        self.assertEqual(
            told,
            ["quota_reached active", "suspended suspended", "revoked suspended", "updated closed"],
        )

    def test_an_erasure_leaves_neither_the_owner_nor_a_hash_of_the_path(self):
        owner, once = "zebulon@example.com", {"Idempotency-Key": "1"}
        path, caller = self.path(owner), self.root.get("/v1/me").json["id"]

        def is_hashed(method, target, body):
            answer = self.root.request(method, target, body, once)
            self.assertLess(answer.status, 300, answer)
            slot = hashlib.sha256(f"{caller}\n{method}\n{target}\n1".encode()).digest()
            files = pathlib.Path(self.server.data).rglob("*.log")
            return any(slot in file.read_bytes() for file in files)

        self.assertTrue(is_hashed("PATCH", f"{self.base}/plans/pro", {"name": "Control"}))
        self.assertFalse(is_hashed("PUT", path, {"plan": "free"}))
        self.assertFalse(is_hashed("PATCH", path, {"name": "zebulon"}))
        self.assertFalse(is_hashed("POST", f"{path}:charge", {"cost": 1}))
        seq = self.root.get(path).seq
        for rest in (f"?asOf={seq}", "/events", "/statements"):
            self.expect(self.root.get(path + rest))
        self.assertEqual(self.owners(f"asOf={seq}&q=zebulon"), [owner])
        for rest in ("x", ":close", "/unknown", "?unknown"):
            self.assertNotIn(b"zebulon", self.root.get(path + rest).body)
        self.assertNotIn(b"zebulon", self.root.get("/metrics").body)
        self.restart()  # records the reads
        self.assertTrue(files_of_server_with(self.server, ["zebulon"]))
        erasure = self.root.post("/v1/erasures", {"owner": owner, "keys": "revoke"})
        finished(self.root, erasure.json["seq"])
        self.problem(self.root.get(f"{path}?asOf={seq}"), 404)
        self.assertEqual(self.owners(f"asOf={seq}"), [None])
        self.assertEqual(files_of_server_with(self.server, ["zebulon"]), [])
        self.assertNotIn("zebulon", pathlib.Path(self.server.log_path).read_text())


class ThroughFollowers(ClusterCase):
    def test_the_leader_gets_the_owner_and_the_conditions_unchanged(self):
        home = self.workspace(self.cluster.wait_for_leader())
        first, second = (node.root() for node in self.cluster.followers())
        for number, owner in enumerate(("x", "x:close", "a/b", "..")):
            path = f"/v1/workspaces/{home}/customers/{segment(owner)}"
            once = {"Idempotency-Key": str(number), "If-None-Match": "*"}
            made = self.expect(first.put(path, {}, headers=once), 201)
            self.assertEqual(self.expect(second.get(path))["owner"], owner)
            self.assertEqual(self.expect(second.put(path, {}, headers=once)), made)
            self.expect(second.put(path, {"name": "n"}, headers={"If-Match": '"9"'}), 412)
            self.assertEqual(self.expect(first.post(f"{path}:close"))["id"], made["id"])

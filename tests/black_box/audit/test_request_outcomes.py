"""Every admin request leaves its true outcome."""

import collections
import re
import socket
import unittest
import urllib.parse

from harness.cases import LedgerCase, MovedClockCase, made_up_token
from harness.cluster import Cluster
from harness.derived import DERIVING
from harness.program import eventually
from identity.people_case import ADMIN_KEYS, NEW_ADMIN, PeopleCase

CHECKS = re.compile(r"/v1/(verify(?!:refund)|authorize|ext-authz|errors|introspect|me)\b")
PUBLIC = re.compile(r"(?!/v1/)|/v1/(sso|ledger/(checkpoint|key|policy|proofs))")


def records(client, query="", kind="RequestAnswered"):
    """The data of the events, with the members of their actors."""
    events = client.get(f"/v1/events?type={kind}&limit=1000&{query}").json["items"]
    return [event["data"] | event["actor"] for event in events]


def recorded(client, **wanted):
    return eventually(
        lambda: [one for one in records(client) if wanted.items() <= one.items()], 10, str(wanted)
    )[0]


def derive(client, client_id, token):
    form = {"grant_type": "client_credentials", "client_id": client_id, "client_secret": token}
    body = urllib.parse.urlencode(form).encode()
    return client.post("/v1/token", body, content_type="application/x-www-form-urlencoded")


class EveryRoute(LedgerCase):
    def walk(self, token, network):
        """Calls each route from its own address. Returns the expected records by address."""
        home = self.workspace()
        values = {"workspace": home, "id": self.key(home).id, "seq": "1", "report": "inventory"}
        expected = {}
        operations = [
            (method.upper(), route)
            for route, item in self.anonymous.get("/openapi.json").json["paths"].items()
            for method in item
            if method in ("get", "post", "put", "patch", "delete") and not CHECKS.match(route)
        ]
        for number, (method, route) in enumerate(operations, 1):
            client = self.server.client(token, f"127.0.{network}.{number}")
            path = re.sub(r"\{(\w+)\}", lambda name: values.get(name[1], "typed-text"), route)
            answer = client.request(method, path, None if method == "GET" else {})
            client.close()
            if not (method == "GET" and PUBLIC.match(route)):
                expected[client.source] = (method, route, answer)
        self.assertGreater(len(expected), 100)
        return expected

    def test_the_records_match_the_responses(self):
        revoked = self.admin(["*"])
        self.act(revoked.id, "revoke")
        bound = self.admin(["*"], resource={"kind": "workspace", "id": self.workspace()})
        keys = (self.admin(["*"]), self.admin(["events:read"]), bound, revoked)
        callers = [(None, None), (None, made_up_token()), *((key.id, key.token) for key in keys)]
        for network, (caller, token) in enumerate(callers, 1):
            expected = self.walk(token, network)
            self.restart()
            found = collections.defaultdict(list)
            for record in records(self.root, f"address=127.0.{network}.0/24"):
                found[record["address"]].append(record)
            self.assertEqual(found.keys(), expected.keys())
            self.assertNotIn("typed-text", str(found))
            for address, (method, route, answer) in expected.items():
                with self.subTest(caller=network, method=method, route=route):
                    self.compare(found[address], caller, method, route, answer)

    def compare(self, found, caller, method, route, answer):
        if "/reports/" in route and answer.status == 403:  # the job's refused read has its own
            found = [one for one in found if one["route"] == route]
        said = [(one["method"], one["route"], one["status"], one["count"]) for one in found]
        self.assertEqual(said, [(method, route, answer.status, 1)])
        self.assertEqual(bool(found[0]["cause"]), answer.status >= 400)
        if answer.status >= 400 and "rule" in answer.json:
            self.assertEqual(found[0]["cause"], answer.json["rule"])
        is_open = re.fullmatch("/v1/(token|revoke|leaks/github|sso:start|sso:finish)", route)
        self.assertEqual(found[0]["id"], None if is_open else caller)


class Uses(LedgerCase):
    def test_a_refusal_is_no_valid_use_but_counts_for_the_rate_limit(self):
        support = self.admin(["keys:write"], rateLimit={"limit": 2, "window": "1d"})
        client = self.server.client(support.token)
        for status in (403, 403, 429):
            self.problem(client.post(ADMIN_KEYS, NEW_ADMIN | {"scopes": ["*"]}), status)
        self.used(support.id, {"insufficient_scope": 2, "rate_limited": 1})
        self.restart()
        self.problem(self.anonymous.post(ADMIN_KEYS, NEW_ADMIN, token=support.token), 429)

    def test_a_key_of_another_workspace_is_no_valid_use(self):
        home, other = self.workspace(), self.workspace()
        bound = self.admin(["*"], resource={"kind": "workspace", "id": home})
        client = self.server.client(bound.token)
        for workspace, status in ((home, 200), (other, 403)):
            self.expect(client.get(f"/v1/workspaces/{workspace}/keys"), status)
            self.expect(client.post("/v1/verify", {"token": "x", "workspace": workspace}), status)
        self.used(bound.id, {"valid": 2, "wrong_workspace": 2})
        customer = self.key(home, scopes=["*"])
        self.problem(self.anonymous.get(ADMIN_KEYS, token=customer.token), 403)
        self.used(customer.id, {"wrong_workspace": 1})

    def test_a_wrong_client_is_no_valid_use(self):
        home = self.workspace(**DERIVING)
        for limits in ({}, {"quota": {"limit": 5, "window": "1d"}}):
            key = self.key(home, **limits)
            self.expect(derive(self.anonymous, self.key(home).id, key.token), 401)
            self.expect(derive(self.anonymous, key.id, key.token))
            self.used(key.id, {"valid": 1, "wrong_resource": 1})

    def test_exports_are_in_the_access_log(self):
        key, home = self.admin(["keys:read"]), self.workspace()
        below = ("keys?owner=ada", "customers", "accounts", "statements", "usage:export")
        paths = ["/v1/people", *("/v1/workspaces/{workspace}/" + rest for rest in below)]
        for path in paths:
            answer = self.anonymous.get(path.format(workspace=home), token=key.token)
            self.assertEqual(answer.status, 200, answer)
        self.restart()
        reads = records(self.root, f"actor={key.id}", "HistoryRead")
        self.assertCountEqual([one["route"] for one in reads], [p.split("?")[0] for p in paths])
        self.assertEqual({one["filter"] for one in reads}, {None, "owner=*"})


class Callers(PeopleCase):
    def portal(self, opener, home):
        body = {"owner": "acme", "person": "Somebody Else"}
        opened = opener.post(f"/v1/workspaces/{home}/portal-sessions", body)
        return self.server.client(self.expect(opened, 201)["token"])

    def create_in_portal(self, opener):
        home = self.workspace()
        body = {"name": "mine", "environment": "live", "scopes": []}
        made = self.portal(opener, home).post(f"/portal/{home}/v1/workspaces/{home}/keys", body)
        return self.expect(made, 201)["key"]["id"]

    def test_sign_ins_name_the_person_or_workload(self):
        session, person = self.sign_in()
        recorded(self.root, id=person, route="/v1/sso:finish", status=201)
        self.act(person, "suspend")
        self.assertNotIn(person, str(self.problem(self.try_sign_in(), 403)))
        recorded(self.root, id=person, cause="person_blocked", address="127.0.0.1")
        self.problem(session.get("/v1/roles"), 401)
        ended = recorded(self.root, route="/v1/roles", credential="session", cause="revoked")
        self.assertEqual(ended["identity"]["id"], person)
        workload = self.expect(self.add_workload(), 201)["id"]
        self.exchange(workload)
        recorded(self.root, id=workload, route="/v1/token", status=200)
        self.expect(self.provider.exchange(self.anonymous, workload, "a.b.c"), 400)
        recorded(self.root, kind="anonymous", keyId=workload, credential="identity_token")

    def test_a_refused_gateway_is_recorded_and_a_denied_check_is_not(self):
        gateway, path = self.admin(["keys:verify"]), f"/v1/authorize/{self.workspace()}"
        headers = {"X-Keyledger-Caller": gateway.token}
        self.expect(self.anonymous.get(path, headers=headers), 401)
        self.act(gateway.id, "revoke")
        self.expect(self.anonymous.get(path, headers=headers), 401)
        recorded(self.root, id=gateway.id, cause="revoked", route="/v1/authorize/{workspace}")
        self.assertEqual(len(records(self.root, f"actor={gateway.id}")), 1)

    def test_requests_that_reach_no_handler_name_their_caller(self):
        key = self.admin(["*"])
        client = self.server.client(key.token)
        self.problem(client.delete(f"/v1/keys/{key.id}"), 405)
        recorded(self.root, id=key.id, status=405, route="/v1/keys/{id}", keyId=key.id)
        self.problem(client.get("/v1/nothing"), 404)
        recorded(self.root, id=key.id, status=404, route="")
        self.problem(client.post(ADMIN_KEYS, headers={"Content-Length": "9000000"}), 413)
        recorded(self.root, id=key.id, status=413, workspace="system")

    def test_a_client_that_hangs_up_is_recorded(self):
        key = self.admin(["*"])
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        silent.settimeout(60)
        body = {"url": f"http://127.0.0.1:{silent.getsockname()[1]}/", "types": ["review.overdue"]}
        path = self.root.post("/v1/webhooks", body).header("Location")
        with self.raw() as connection:
            head = f"POST {path}:test HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {key.token}"
            connection.send(head.encode() + b"\r\n\r\n")
            delivery = silent.accept()[0]
        delivery.close()
        recorded(self.root, id=key.id, route="/v1/webhooks/{id}:test", status=200)
        self.used(key.id, {"valid": 1})

    def test_staff_in_a_portal_appear_as_themselves(self):
        (session, person), home = self.sign_in(), self.workspace()
        key = self.create_in_portal(session)
        self.assertEqual(self.history(key)[0]["actor"]["identity"]["id"], person)
        self.problem(self.portal(session, home).get(f"/portal/{home}/v1/people"), 403)
        refusal = recorded(self.root, credential="portal", route="/v1/people", address=None)
        self.assertEqual(refusal["identity"]["id"], person)

    def test_a_break_glass_key_raises_its_notice_in_a_portal(self):
        listed = self.admin(["*"])
        self.expect(self.root.put("/v1/identity", self.identity() | {"breakGlass": [listed.id]}))
        self.create_in_portal(self.server.client(listed.token))
        notices = records(self.root, kind="NoticeRaised")
        self.assertEqual([notice["keyId"] for notice in notices], [listed.id])

    def test_a_later_count_does_not_bring_an_erased_address_back(self):
        key = self.admin(["keys:read"], owner=self.email)
        client = self.server.client(key.token, "127.0.9.9")
        self.expect(client.get("/v1/people"))
        recorded(self.root, address="127.0.9.9")
        self.expect(client.get("/v1/people"))
        self.act(key.id, "revoke")
        self.assertIn("seq", self.root.post("/v1/erasures", {"owner": self.email}).json)
        self.wait_until_recorded()
        self.restart()
        found = records(self.root, f"actor={key.id}", "RequestAnswered,HistoryRead")
        self.assertEqual([one["address"] for one in found], [None] * 4)


class Floods(MovedClockCase):
    def test_a_flood_is_counted_within_a_minute_and_hides_no_other_caller(self):
        for number in range(1000):
            client = self.server.client("guess", f"127.1.{number // 250}.{1 + number % 250}")
            self.problem(client.get("/v1/people"), 401)
            client.close()
        key = self.admin(["events:read"])
        self.problem(self.anonymous.get("/v1/people", token=key.token), 403)
        recorded(self.root, id=key.id, cause="insufficient_scope", address="127.0.0.1")
        self.clock.move(70)
        recorded(self.root, cause="other")
        counts = [one["count"] for one in records(self.root) if one["kind"] == "anonymous"]
        self.assertEqual(sum(counts), 1000)
        self.assertLess(len(counts), 160)


class SeveralNodes(unittest.TestCase):
    def test_each_request_is_recorded_once_even_by_an_edge_that_is_cut_off(self):
        cluster = Cluster(voters=1, edges=1)
        self.addCleanup(cluster.close)
        leader, edge = cluster.nodes
        client = edge.client(None, "127.0.7.7")
        self.assertEqual(client.post("/v1/workspaces", {}).status, 401)
        leader.stop()
        for _ in range(3):
            self.assertEqual(client.get("/v1/people").status, 401)
        leader.start()
        recorded(leader.root(), route="/v1/people")
        edge.stop()
        counts = collections.Counter()
        for one in records(leader.root(), "address=127.0.7.7"):
            counts[one["route"]] += one["count"]
        self.assertEqual(counts, {"/v1/workspaces": 1, "/v1/people": 3})

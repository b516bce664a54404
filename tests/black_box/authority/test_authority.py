"""Whatever an admin key, a session or a link creates, changes or opens is no stronger than it is
itself, and lasts no longer."""

import contextlib
import hashlib
import http.client

from harness.cases import LedgerCase, seconds_of
from harness.cluster_cases import ClusterCase
from harness.terminal import NOT_AUTHORISED, TerminalCase

SUPPORT = ["keys:read", "keys:write", "workspaces:read", "events:read"]
ADMINS = "/v1/workspaces/system/keys"
NEW_ADMIN = {"name": "new", "environment": "admin", "scopes": ["keys:read"]}


def digest_of(token):
    return "sha256:" + hashlib.sha256(token.encode()).hexdigest()


def token_in_cookie(answer):
    return answer.header("Set-Cookie").split(";")[0].split("=", 1)[1]


class AuthorityCase(LedgerCase):
    def client(self, key):
        return self.server.client(key.token)

    def session(self, opener, **body):
        """A client with the token of a new session, and its document."""
        answer = opener.post("/v1/sessions", body)
        document = self.expect(answer, 201)
        return self.server.client(token_in_cookie(answer)), document

    def link(self, opener):
        link = self.expect(opener.post("/v1/sessions", {"link": True}), 201)
        return self.server.client(link["code"])

    def refused(self, answer, status, rule):
        self.assertEqual(self.problem(answer, status)["rule"], rule, answer)


class Sessions(AuthorityCase):
    def test_only_the_server_makes_sessions_and_links(self):
        support = self.client(self.admin(SUPPORT))
        victim = self.expect(self.root.get("/v1/me"))["id"]
        own = self.admin(["keys:read"])
        for kind in ("session", "link"):
            resource = {"resource": {"kind": kind, "id": f"{victim}/1"}}
            item = NEW_ADMIN | resource | {"digest": digest_of(kind)}
            for caller in (support, self.root):
                for answer in (
                    caller.post(ADMINS, NEW_ADMIN | resource),
                    caller.post(ADMINS + ":import", {"items": [item]}),
                    caller.patch(f"/v1/keys/{own.id}", resource),
                ):
                    self.refused(answer, 409, "resource_reserved")

    def test_other_workspaces_may_use_these_kinds(self):
        resource = {"kind": "session", "id": "chat-7"}
        key = self.key(self.workspace(), resource=resource)
        self.assertEqual(self.code(key.token, resource=resource), "valid")

    def test_a_session_can_only_be_revoked(self):
        session, made = self.session(self.client(self.admin(SUPPORT)))
        path = f"/v1/keys/{made['id']}"
        for caller in (session, self.client(self.admin(SUPPORT)), self.root):
            for answer in (
                caller.patch(path, {"expiresAt": None, "resource": None}),
                caller.put(path + "/scopes", {"scopes": ["keys:read"]}),
                caller.post(path + ":charge", {"cost": 1}),
                caller.post(path + ":credit", {"units": 1}),
                *(caller.post(f"{path}:{verb}", {}) for verb in ("rotate", "retire", "suspend")),
            ):
                self.refused(answer, 409, "is_session")
        self.act(made["id"], "revoke")
        self.problem(session.get("/v1/session"), 401)

    def test_what_a_session_opens_ends_with_it(self):
        first, made = self.session(self.root, expiresIn="1m", person="Sam")
        later = [
            self.session(opener, expiresIn="12h", person="Ana")
            for opener in (first, self.link(first))
        ]
        for _, document in later:
            self.assertEqual(document["expiresAt"], made["expiresAt"])
            self.assertEqual(document["person"], "Sam")
        home = self.workspace()
        opened = first.post(f"/v1/workspaces/{home}/portal-sessions", {"owner": "customer-1"})
        portal = self.expect(opened, 201)
        self.assertEqual(portal["expiresAt"], made["expiresAt"])
        unused_link = self.link(first)
        self.expect(first.delete("/v1/session"), 204)
        for client, _ in later:
            self.problem(client.get("/v1/session"), 401)
        self.problem(unused_link.post("/v1/sessions", {}), 401)
        self.problem(self.server.client(portal["token"]).get(f"/portal/{home}/v1/session"), 401)

    def test_a_session_from_a_keys_link_outlasts_the_link(self):
        _, made = self.session(self.link(self.root))
        lasts = seconds_of(made["expiresAt"]) - seconds_of(made["createdAt"])
        self.assertAlmostEqual(lasts, 8 * 3600, delta=1)

    def test_sessions_open_each_other_only_a_few_times(self):
        session = self.root
        for _ in range(8):
            session, _ = self.session(session)
        self.expect(session.get("/v1/session"))
        self.refused(session.post("/v1/sessions", {}), 403, "beyond_authority")

    def test_a_replaced_token_opens_nothing_that_outlasts_its_grace(self):
        admin = self.admin(SUPPORT)
        rotated = self.act(admin.id, "rotate", {"grace": "20m"})
        grace_end = rotated["key"]["secrets"][0]["validUntil"]
        old, home = self.client(admin), self.workspace()
        sessions = [self.session(opener) for opener in (old, self.link(old))]
        opened = old.post(f"/v1/workspaces/{home}/portal-sessions", {"owner": "customer-1"})
        portal = self.expect(opened, 201)
        created = self.expect(old.post(ADMINS, NEW_ADMIN), 201)["key"]
        for document in (*(one for _, one in sessions), portal, created):
            self.assertEqual(document["expiresAt"], grace_end)
        self.refused(old.post(f"/v1/keys/{admin.id}:rotate", {}), 403, "exceeds_caller")
        self.expect(self.root.post("/v1/tokens:revoke", {"tokens": [admin.token]}))
        for client, _ in sessions:
            self.problem(client.get("/v1/session"), 401)
        self.problem(self.server.client(portal["token"]).get(f"/portal/{home}/v1/session"), 401)

    def test_no_route_accepts_the_session_of_a_revoked_key(self):
        admin = self.admin(SUPPORT)
        session, made = self.session(self.client(admin))
        resource = self.document(made["id"])["resource"]
        self.expect(session.get("/v1/me"))
        self.assertEqual(self.code(session.token, resource=resource), "valid")
        self.act(admin.id, "revoke")
        self.problem(session.get("/v1/me"), 401)
        self.assertEqual(self.code(session.token, resource=resource), "revoked")
        self.assertEqual(self.code(session.token, resource=resource, durable=True), "revoked")

    def test_a_stream_ends_with_the_token_that_opened_it(self):
        admin = self.admin(SUPPORT)
        stream = self.client(admin).open(
            "GET", "/v1/events?follow=true&type=KeyRotated", headers={"Accept": "text/event-stream"}
        )
        self.assertEqual(stream.status, 200)
        self.act(admin.id, "rotate")
        with contextlib.suppress(http.client.IncompleteRead):
            for line in stream:
                self.assertNotIn(admin.id.encode(), line)

    def test_a_session_manages_customers_keys_and_ends_admin_keys(self):
        session, made = self.session(self.root)
        body = {"name": "lasting", "environment": "live", "scopes": []}
        key = self.expect(session.post(f"/v1/workspaces/{self.workspace()}/keys", body), 201)
        self.assertIsNone(key["key"]["expiresAt"])
        created = self.expect(session.post(ADMINS, NEW_ADMIN), 201)["key"]
        self.assertEqual((created["expiresAt"], created["rateLimit"]), (made["expiresAt"], None))
        other = self.admin(SUPPORT)
        self.refused(session.post(f"/v1/keys/{other.id}:rotate", {}), 403, "exceeds_caller")
        self.expect(session.post(f"/v1/keys/{other.id}:revoke", {}))


class AdminKeys(AuthorityCase):
    RESTRICTIONS = {  # noqa: RUF012
        "expiresAt": "30d",
        "allowedIps": ["127.0.0.0/24"],
        "rateLimit": {"limit": 1000, "window": "1m"},
        "quota": {"limit": 1000},
    }
    WIDER = {  # noqa: RUF012
        "expiresAt": "31d",
        "allowedIps": ["127.0.0.0/23"],
        "rateLimit": {"limit": 1000, "window": "1s"},
        "quota": {"limit": 1000, "window": "1d"},
    }

    def test_a_digest_ends_no_stronger_key(self):
        support, strong = self.client(self.admin(SUPPORT)), self.admin(["*"])
        old = strong.token
        current = self.act(strong.id, "rotate", {"grace": "1h"})["token"]
        customer = self.key(self.workspace())
        for token in (self.server.root_token, old, current):
            for force in (True, False):
                body = {"digests": [digest_of(customer.token), digest_of(token)], "force": force}
                self.refused(support.post("/v1/tokens:revoke", body), 403, "beyond_authority")
                self.expect(self.server.client(token).get("/v1/me"))
        self.assertEqual(self.code(customer.token), "valid")
        peer = self.admin(SUPPORT)
        for body in ({"digests": [digest_of(peer.token)]}, {"tokens": [current]}):
            (result,) = self.expect(support.post("/v1/tokens:revoke", body))["items"]
            self.assertEqual(result["result"], "revoked")

    def test_a_key_keeps_its_restrictions(self):
        admin = self.admin(SUPPORT, **self.RESTRICTIONS)
        own, path = self.client(admin), f"/v1/keys/{admin.id}"
        for field, wider in self.WIDER.items():
            with self.subTest(field):
                for value in (None, wider):
                    self.refused(own.patch(path, {field: value}), 403, "exceeds_caller")
                self.refused(own.post(ADMINS, NEW_ADMIN | {field: wider}), 403, "exceeds_caller")
        self.refused(own.post(path + ":credit", {"units": 5}), 403, "exceeds_caller")
        self.expect(own.patch(path, {"name": "renamed", "allowedIps": ["127.0.0.1"]}))
        self.expect(own.post(path + ":rotate", {}))

    def test_new_keys_inherit_them(self):
        admin = self.admin(SUPPORT, **self.RESTRICTIONS)
        own = self.client(admin)
        item = NEW_ADMIN | {"digest": digest_of("an imported token")}
        for made in (
            self.expect(own.post(ADMINS, NEW_ADMIN), 201)["key"],
            self.expect(own.post(ADMINS + ":import", {"items": [item]}), 201)["items"][0],
        ):
            document = self.document(made["id"])
            for field in self.RESTRICTIONS:
                self.assertEqual(document[field], admin.document[field], field)

    def test_a_restricted_key_gives_nothing_to_an_unrestricted_one(self):
        own = self.client(self.admin(SUPPORT, expiresAt="1d"))
        path = f"/v1/keys/{self.admin(['keys:read', 'events:read']).id}"
        self.expect(own.put(path + "/scopes", {"scopes": ["keys:read"]}))
        self.expect(own.patch(path, {"expiresAt": "2d"}))
        self.expect(own.post(path + ":suspend", {}))
        for answer in (
            own.put(path + "/scopes", {"scopes": SUPPORT}),
            own.patch(path, {"expiresAt": "3d"}),
            own.post(path + ":resume", {}),
            own.post(path + ":rotate", {}),
        ):
            self.refused(answer, 403, "exceeds_caller")

    def test_the_portal_key_only_opens_portal_sessions_of_its_workspace(self):
        home, other = self.workspace(), self.workspace()
        portal = self.client(
            self.admin(["portal:write"], resource={"kind": "workspace", "id": home})
        )
        body = {"name": "mine", "environment": "live", "scopes": []}
        opened = portal.post(f"/v1/workspaces/{home}/portal-sessions", {"owner": "customer-1"})
        customer = self.server.client(self.expect(opened, 201)["token"])
        self.expect(customer.post(f"/portal/{home}/v1/workspaces/{home}/keys", body), 201)
        for answer in (
            portal.post(f"/v1/workspaces/{other}/portal-sessions", {"owner": "customer-1"}),
            portal.post(f"/v1/workspaces/{home}/keys", body),
            portal.get(f"/v1/workspaces/{home}/keys"),
            portal.post(ADMINS, NEW_ADMIN),
        ):
            self.problem(answer, 403)


class Terminal(TerminalCase):
    def test_a_leaked_token_of_a_stronger_key_is_revoked_but_not_its_digest(self):
        support, strong = self.admin(SUPPORT), self.admin(["*"])
        customer = self.key(self.workspace())
        revoke = ("tokens", "revoke", "--yes")
        self.cli(
            *revoke, token=support.token, text_in=digest_of(strong.token), status=NOT_AUTHORISED
        )
        text = f"{digest_of(customer.token)}\nexport TOKEN={strong.token}\n"
        results = self.many(*revoke, token=support.token, text_in=text)
        self.assertEqual(
            [(one["keyId"], one["result"]) for one in results],
            [(customer.id, "revoked"), (strong.id, "revoked")],
        )


class AuditTrail(AuthorityCase):
    config = 'trusted_proxies = ["127.0.0.1"]\n'

    def test_a_keys_events_include_those_of_its_sessions(self):
        sam, ana, home = self.admin(SUPPORT), self.admin(SUPPORT), self.workspace()
        session, made = self.session(self.link(self.client(sam)), person="Ana")
        key = self.key(home)
        self.expect(session.post(f"/v1/keys/{key.id}:suspend", {}))
        for actor, streams in ((sam.id, [key.id]), (made["id"], [key.id]), (ana.id, [])):
            events = self.expect(self.root.get(f"/v1/events?actor={actor}&type=KeySuspended"))
            self.assertEqual([event["stream"] for event in events["items"]], streams)

    def test_a_trusted_proxy_names_the_address_on_every_route(self):
        admin = self.admin([*SUPPORT, "keys:verify"], allowedIps=["198.51.100.0/24"])
        key = self.key(self.workspace())
        inside = {"X-Forwarded-For": "203.0.113.9, 198.51.100.7"}
        proxy, stranger = self.client(admin), self.server.client(admin.token, source="127.0.0.2")
        for method, path, body in (
            ("GET", "/v1/me", None),
            ("POST", "/v1/verify", {"token": key.token}),
            ("POST", f"/v1/keys/{key.id}:suspend", {}),
        ):
            with self.subTest(path):
                self.expect(proxy.request(method, path, body, inside))
                self.problem(stranger.request(method, path, body, inside), 403)
                for header in ({}, {"X-Forwarded-For": "198.51.100.7, 203.0.113.9"}):
                    self.problem(proxy.request(method, path, body, header), 403)
        self.assertEqual(self.history(key.id)[-1]["actor"]["address"], "198.51.100.7")

    def test_a_gateways_own_key_is_held_to_the_gateways_address(self):
        home = self.workspace()
        key = self.key(home)
        for allowed, status in (("127.0.0.1", 200), ("198.51.100.7", 403)):
            gateway = self.admin(["keys:verify"], allowedIps=[allowed])
            headers = {"X-Keyledger-Caller": gateway.token, "X-Forwarded-For": "198.51.100.7"}
            answer = self.client(key).get(f"/v1/authorize/{home}", headers=headers)
            self.assertEqual(answer.status, status, answer)


class InACluster(ClusterCase):
    def test_a_session_ends_on_every_node_with_the_one_that_opened_it(self):
        leader = self.cluster.wait_for_leader()
        first = token_in_cookie(leader.root().post("/v1/sessions", {}))
        second = token_in_cookie(leader.client(first).post("/v1/sessions", {}))
        self.cluster.wait_until_applied()
        for node in self.cluster.nodes:
            self.expect(node.client(second).get("/v1/session"))
        self.expect(self.cluster.followers()[0].client(first).delete("/v1/session"), 204)
        for node in self.cluster.nodes:
            self.assertEqual(node.client(second).get("/v1/me").status, 401)

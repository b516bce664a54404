"""The routes that search, explain and export keep to their caller's bounds, and obey erasures."""

import base64
import secrets

from harness.client import Answer, Client
from harness.light_edge import EdgeCase
from harness.program import eventually


class SupportRoutes(EdgeCase):
    def setUp(self) -> None:
        self.slug, self.owner = self.workspace(), f"owner-{secrets.token_hex(4)}"
        self.refused = self.key(self.slug, owner=self.owner, name=self.owner, scopes=["a:read"])
        self.code(self.refused.token, scopes=["b:read"])
        self.used(self.refused.id, {"insufficient_scope": 1})

    def reads(self, client: Client, prefix: str = "", **options) -> list[Answer]:
        home, key = f"{prefix}/v1/workspaces/{self.slug}", self.refused.id
        then = f"workspace={self.slug}&asOf={self.refused.document['seq']}"
        paths = (
            f"{home}/keys?order=name&health=true&counts=true",
            f"{home}/usage:refusals?key={key}",
            f"{prefix}/v1/keys/{key}/checks",
            f"{home}/usage:export?by=owner&since=-1d",
            f"{prefix}/v1/reports/inventory?{then}&format=csv",
            f"{prefix}/v1/reports/no-expiry?{then}",
            f"{prefix}/v1/reports/access?workspace={self.slug}",
        )
        found = client.post(f"{home}/keys:find", {"texts": [key]}, **options)
        return [found, *(client.get(path, **options) for path in paths)]

    def statuses(self, client: Client, prefix: str = "", **options) -> set[int]:
        home = f"{prefix}/v1/workspaces/{self.slug}"
        file = base64.b64encode(secrets.token_hex(32).encode()).decode()
        changes = {
            "update": {"ids": [self.refused.id], "suspended": False},
            "import-table": {"file": file, "environment": "live", "scopes": ["a:read"]},
        }
        answers = self.reads(client, prefix, **options)
        answers.append(client.get(f"{home}/statements", **options))
        for action, body in changes.items():
            answers.append(client.post(f"{home}/keys:{action}", body, **options))
        return {answer.status for answer in answers}

    def bound_admin(self, slug: str):
        scopes = ["events:read", "keys:read", "keys:write"]
        return self.admin(scopes, resource={"kind": "workspace", "id": slug})

    def test_a_session_needs_its_header_and_ends_with_its_key(self) -> None:
        admin, browser = self.bound_admin(self.slug), self.server.client()
        opened = self.root.post("/v1/sessions", {}, token=admin.token)
        cookie = {"Cookie": opened.header("Set-Cookie").split(";")[0]}
        headers = cookie | {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
        self.assertEqual(self.statuses(browser, headers=headers), {200})
        self.assertLessEqual(self.statuses(browser, headers=cookie), {401, 403})
        self.act(admin.id, "revoke")
        self.assertEqual(self.statuses(browser, headers=headers), {401})

    def test_other_workspaces_customers_and_light_edges_get_nothing(self) -> None:
        stranger = self.server.client(self.bound_admin(self.workspace()).token)
        self.assertEqual(self.statuses(stranger), {403, 404})
        path = f"/v1/workspaces/{self.slug}/portal-sessions"
        portal = self.expect(self.root.post(path, {"owner": self.owner}), 201)
        customer = self.server.client(portal["token"])
        self.assertEqual(self.statuses(customer), {401})
        # A customer may list keys, but neither sort nor count them.
        self.assertEqual(self.statuses(customer, f"/portal/{self.slug}"), {400, 403})
        edge = self.edge(self.group(self.slug))
        self.assertEqual(self.statuses(edge.client(self.root.token)), {404})

    def test_an_erased_owner_is_in_no_answer(self) -> None:
        for answer in self.reads(self.root):
            self.assertIn(self.owner.encode(), answer.body)
        self.act(self.refused.id, "revoke")
        self.assertLess(self.root.post("/v1/erasures", {"owner": self.owner}).status, 300)

        def is_clean(answer: Answer) -> bool:
            return answer.status == 200 and self.owner.encode() not in answer.body

        eventually(lambda: all(map(is_clean, self.reads(self.root))), 20, "the erasure")

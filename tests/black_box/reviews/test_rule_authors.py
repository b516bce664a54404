"""Nobody signs a review that covers a rule of their own."""

from harness.client import Answer, Client
from harness.identity_provider import SERVE_FLAGS
from harness.terminal import TerminalCase

from reviews.review_steps import ROLES, ReviewSteps

FRIENDS = {"claims": {"groups": "friends"}, "scopes": ["*"]}


class RuleAuthors(ReviewSteps, TerminalCase):
    arguments = SERVE_FLAGS

    def setUp(self) -> None:
        self.expect(self.root.put("/v1/identity", {}))
        self.sign_on()

    def edit(self, client: Client, roles: list[dict], **sso: object) -> None:
        url = f"http://{self.server.host}:{self.server.port}"
        self.expect(client.put("/v1/identity", self.provider.document(url, roles, **sso)))
        self.ada_token = self.session("ada", "admins")

    def try_sign(self) -> Answer:
        """A newcomer keeps all keys, and signs if Ada can't."""
        review = self.open("system")
        other = self.server.client(self.session(review, "keepers"))
        items = [
            {"keyId": key, "revision": item["revision"], "decision": "keep"}
            for key, item in self.items(review).items()
        ]
        self.expect(other.post(f"/v1/reviews/{review}:decide", {"items": items}))
        answer = self.close(review)
        if answer.status != 200:
            self.expect(self.close(review, client=other))
        return answer

    def assert_is_author(self) -> None:
        answer = self.try_sign()
        self.refused(answer, 403, "own_request")
        self.assertIn("Another person must sign", answer.json["detail"])

    def test_a_rule_stays_hers_through_other_edits_until_it_is_removed(self) -> None:
        self.edit(self.ada, [*ROLES, FRIENDS])
        self.assert_is_author()
        self.edit(self.root, [*ROLES, FRIENDS | {"scopes": ["keys:read"]}], label="new")
        self.assert_is_author()
        self.edit(self.ada, ROLES, label="hers", require={"email_verified": True})
        self.expect(self.try_sign())
        self.edit(self.ada, ROLES)
        self.assert_is_author()

    def test_moving_a_stronger_rule_ahead_counts_also_with_a_key_of_hers(self) -> None:
        self.edit(self.root, [*ROLES, FRIENDS])
        body = {"name": "own", "environment": "admin", "scopes": ["*"]}
        made = self.expect(self.ada.post("/v1/workspaces/system/keys", body), 201)
        self.edit(self.server.client(made["token"]), [FRIENDS, *ROLES])
        self.assert_is_author()

    def test_getting_the_authors_key_later_makes_nobody_an_author(self) -> None:
        key = self.admin(["*"])
        self.edit(self.server.client(key.token), [*ROLES, FRIENDS])
        self.expect(self.ada.post(f"/v1/keys/{key.id}:rotate", {}))
        self.expect(self.try_sign())

    def test_an_edge_group_is_a_rule_too(self) -> None:
        body = {"name": "shop", "workspaces": [self.workspace()]}
        group = self.expect(self.ada.post("/v1/edge-groups", body), 201)["id"]
        self.assert_is_author()
        self.expect(self.root.delete(f"/v1/edge-groups/{group}"), 204)
        self.expect(self.try_sign())

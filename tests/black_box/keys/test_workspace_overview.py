"""What a start page shows: how many keys of each kind there are, and built-in profiles."""

import time

from harness.cases import LedgerCase, rfc3339
from harness.program import eventually

COUNTS = ["active", "suspended", "expired", "revoked", "pending", "expiringIn7d", "unusedFor90d"]


class Overview(LedgerCase):
    def counts(self, workspace):
        document = self.expect(self.root.get(f"/v1/workspaces/{workspace}?counts=true"))
        self.assertEqual(list(document["keyCounts"]), COUNTS)
        return {name: count for name, count in document["keyCounts"].items() if count}

    def test_keys_are_counted_by_status(self):
        workspace, now = self.workspace(), time.time()
        self.assertEqual(self.counts(workspace), {})
        self.key(workspace)
        self.key(workspace, expiresAt=rfc3339(now + 8 * 86400))
        self.key(workspace, expiresAt=rfc3339(now + 6 * 86400))
        self.key(workspace, expiresAt=rfc3339(now - 10))
        self.key(workspace, notBefore=rfc3339(now + 3600))
        self.act(self.key(workspace, expiresAt=rfc3339(now + 86400)).id, "suspend")
        self.act(self.key(workspace).id, "revoke")
        self.assertEqual(
            self.counts(workspace),
            {
                "active": 3,
                "suspended": 1,
                "expired": 1,
                "revoked": 1,
                "pending": 1,
                "expiringIn7d": 1,
            },
        )

    def test_counts_come_only_if_asked_for_and_only_of_now(self):
        path = f"/v1/workspaces/{self.workspace()}"
        plain = self.expect(self.root.get(path))
        self.assertNotIn("keyCounts", plain)
        self.assertEqual(self.expect(self.root.get(path + "?counts=false")), plain)
        self.assertEqual(self.expect(self.root.get(path + "?counts=true&asOf=-0s")), plain)

    def test_a_workspace_can_be_sent_back_with_its_counts(self):
        workspace = self.workspace()
        path = f"/v1/workspaces/{workspace}"
        read = self.expect(self.root.get(path + "?counts=true"))
        self.key(workspace)
        changed = self.expect(self.root.patch(path, read | {"name": "other"}))
        self.assertEqual((changed["name"], changed["revision"]), ("other", 2))

    def test_sessions_of_the_console_are_not_counted(self):
        before = self.counts("system")
        self.expect(self.root.post("/v1/sessions", {"link": True}), 201)
        sessions = "/v1/workspaces/system/keys?sessions=true"
        eventually(lambda: self.expect(self.root.get(sessions))["items"], what="the link")
        self.assertEqual(self.counts("system"), before)

    def test_a_profile_can_be_created_as_it_is(self):
        reader = self.server.client(self.admin(["keys:read"]).token)
        profiles = self.expect(reader.get("/v1/profiles"))["items"]
        self.assertEqual([profile["slug"] for profile in profiles], ["horneross", "hostreach"])
        for profile in profiles:
            made = self.expect(self.root.post("/v1/workspaces", profile), 201)
            self.assertLessEqual(profile.items(), made.items())
        self.problem(self.anonymous.get("/v1/profiles"), 401)
        stranger = self.server.client(self.key(self.workspace()).token)
        self.problem(stranger.get("/v1/profiles"), 403)

"""The blocks that an erasure kept hold under a new leader, after retention and after a restore."""

from harness.client import Answer, Client
from harness.cluster import settled
from harness.cluster_cases import ClusterCase
from harness.identity_provider import SERVE_FLAGS, FakeProvider
from harness.program import Server, run_program
from retention.erased_data import finished
from retention.pruned_case import PrunedCase

URL = "http://127.0.0.1:8470"
# Ada is a revoked person, and Bob has only a suspended invitation.
BLOCKED = ("ada", "bob")


def succeeded(answer: Answer) -> dict:
    assert answer.status < 300, answer
    return answer.json


def block_and_erase(provider: FakeProvider, root: Client, anonymous: Client) -> None:
    succeeded(root.put("/v1/identity", provider.document(URL)))
    ada = succeeded(settled(provider.sign_in, anonymous, "ada"))["identity"]["id"]
    bob = succeeded(root.post("/v1/people", {"email": "bob@example.com", "role": "auditor"}))["id"]
    succeeded(root.post(f"/v1/keys/{ada}:revoke", {}))
    succeeded(root.post(f"/v1/keys/{bob}:suspend", {}))
    for login in BLOCKED:
        erasure = succeeded(root.post("/v1/erasures", {"owner": f"{login}@example.com"}))
        assert len(erasure["keptBlocks"]) == 1, erasure
    finished(root, erasure["seq"])


def assert_only_root_readmits(provider: FakeProvider, root: Client, anonymous: Client) -> None:
    """This takes the events that say who imposed each block, as well as the hashes."""

    def invite(token: str, login: str) -> str:
        body = {"email": f"{login}@example.com", "scopes": ["keys:read"]}
        return succeeded(root.post("/v1/people", body, token=token))["id"]

    def rule_for(login: str) -> str | None:
        return settled(provider.sign_in, anonymous, login).json.get("rule")

    body = {"name": "support", "environment": "admin", "scopes": ["keys:*"]}
    support = succeeded(root.post("/v1/workspaces/system/keys", body))["token"]
    for login in BLOCKED:
        assert rule_for(login) == "person_blocked", login
        weak = invite(support, login)
        assert rule_for(login) == "person_blocked", login
        succeeded(root.post(f"/v1/keys/{weak}:revoke", {}))
        invite(root.token, login)
        assert rule_for(login) is None, login


class NewLeader(ClusterCase):
    arguments = SERVE_FLAGS

    def test_it_knows_the_kept_blocks(self) -> None:
        cluster, provider = self.cluster, FakeProvider()
        self.addCleanup(provider.close)
        old = cluster.wait_for_leader()
        block_and_erase(provider, old.root(), old.client())
        old.stop()
        new = cluster.wait_for_leader(other_than=old)
        self.expect(settled(new.root().get, "/v1/people"))
        assert_only_root_readmits(provider, new.root(), new.client())


class AfterRetention(PrunedCase):
    arguments = SERVE_FLAGS

    def wait_for_removal(self) -> None:
        """The erasures are among the events that the rule then prunes."""
        cls = type(self)
        cls.provider = FakeProvider()
        cls.addClassCleanup(cls.provider.close)
        cls.provider.now = self.clock.now
        block_and_erase(self.provider, self.root, self.anonymous)
        cls.erased_until = self.root.get("/v1/me").seq
        filler = {"name": "filler", "environment": "live", "scopes": []}
        items = [filler | {"digest": f"sha256:{i:064x}"} for i in range(2000, 2300)]
        imported = self.root.post(f"/v1/workspaces/{self.home}/keys:import", {"items": items})
        self.expect(imported, 201)
        super().wait_for_removal()

    def test_the_kept_blocks_hold_also_in_a_restored_backup(self) -> None:
        self.assertGreater(self.retention()["removed"]["details"]["until"], self.erased_until)
        restored = Server(self.arguments, environment=self.server.environment)
        self.addCleanup(restored.close)
        backup = restored.directory / "backup"
        self.server.stop()
        log_key = ("--log-key", self.server.data / "log.key")
        for command in (
            ("backup", "--data", self.server.data, "--to", backup),
            ("restore", "--from", backup, "--data", restored.data, *log_key),
        ):
            result = run_program(*command)
            self.assertEqual(result.returncode, 0, result)
        for server in (self.server, restored):
            server.start()
            root = server.client(self.server.root_token)
            assert_only_root_readmits(self.provider, root, server.client())

"""A light edge follows changes at once through all faults, and its checks are counted."""

import contextlib

from edges.reports import spooled
from harness.cases import Key
from harness.light_edge import Group, LightEdge
from harness.recorded import wait_until_recorded

from soak.feature import Feature
from soak.world import WORKSPACE, Use, wait_for


class LightEdges(Feature):
    acts_max = 4

    def begin(self) -> None:
        made = self.world.post("/v1/edge-groups", name="soak", workspaces=["soak"])
        log_key = self.world.call("GET", "/v1/ledger/key").body.decode().split()[0]
        group = Group(made["id"], "soak", made["token"], log_key)
        flags = ("--usage-report-interval", "100ms", "--usage-detail", "each")
        self.edge = LightEdge(
            list(self.world.members), group, *flags, environment=self.world.clock.environment
        )
        self.world.cleanup.callback(self.edge.close)
        self.world.wait_until_applied()
        self.edge.start()
        self.id = self.world.get("/v1/edges")["items"][0]["id"]
        self.crashes = 0
        self.world.post(f"{WORKSPACE}/plans", slug="edge")
        self.account = self.world.create_account()

    def code(self, key: Key, headers: dict[str, str]) -> str:
        """Notes the check, so that `Usage` looks for it in the ledger."""

        def attempt() -> str | None:
            use = Use(key.id, None, 1, False, self.id, self.world.clock.now())
            with contextlib.closing(self.edge.client()) as client:
                answer = client.post("/v1/verify", {"token": key.token}, headers=headers)
            if answer.status == 503:
                self.world.uses.append(use)  # the leader may have decided it all the same
                return None
            assert answer.status == 200, answer
            use.code, use.answered = answer.json["code"], self.world.clock.now()
            self.world.uses.append(use)
            return use.code

        return wait_for(attempt, f"the edge's verdict on {key.id}")

    def act(self) -> None:
        # The edge must be told of new voters, which is an occasion to crash it.
        if self.edge.upstreams != list(self.world.members):
            self.edge.upstreams = list(self.world.members)
            self.edge.crash()
            self.crashes += 1
        key = self.world.create_key(account=self.account, plan="edge")
        plan = f"{WORKSPACE}/plans/edge"
        self.world.expect("PATCH", plan, {"quota": {"limit": 0}})
        assert self.code(key, {}) == "quota_exceeded", f"the edge has an old plan for {key.id}"
        self.world.expect("PATCH", plan, {"quota": None})
        self.world.post(f"/v1/keys/{self.account}:suspend")
        assert self.code(key, {}) == "suspended", f"the edge ignores the account of {key.id}"
        self.world.post(f"/v1/keys/{self.account}:resume")
        for _ in range(3):
            assert self.code(key, {"X-Ledger-At-Least": "latest"}) == "valid", key.id
        self.world.post(f"/v1/keys/{key.id}:revoke")
        assert self.code(key, {}) == "revoked", f"the edge accepts {key.id} after its revocation"

    def before_backup(self) -> None:
        wait_until_recorded(self.world, self.edge)

    def check(self) -> None:
        assert self.crashes > 0, "the edge never crashed"
        wait_until_recorded(self.world, self.edge)
        self.edge.stop()
        assert not spooled(self.edge), self.edge.log_tail()

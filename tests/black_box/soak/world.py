"""The cluster of the soak test, and clients that retry as the manual tells them to."""

import contextlib
import dataclasses
import datetime
import http.client
import pathlib
import random
import unittest
import uuid
from collections.abc import Callable
from typing import Any

from harness.budget import SEED
from harness.cases import Key, seconds_of
from harness.client import Answer
from harness.cluster import Cluster, Node, quick_election
from harness.identity_provider import SERVE_FLAGS, FakeProvider
from harness.moved_clock import MovedClock
from harness.program import eventually, run_program
from harness.receiver import ALLOW_LOOPBACK
from harness.restorable import assert_restorable

WORKSPACE = "/v1/workspaces/soak"
PEPPER = "the pepper of the old system"
# A month ends during the run, and steps of 12 hours keep the clock far from midnight.
START = datetime.datetime(2025, 9, 28, 6, tzinfo=datetime.UTC).timestamp()
WAIT_SECONDS = 60
UNAVAILABLE = 7  # an exit code
NETWORK_ERRORS = (OSError, http.client.HTTPException)


@dataclasses.dataclass
class Use:
    """A charge, a refund, or one attempt to check a key. `code` is None if no verdict came."""

    key: str
    code: str | None
    cost: int
    is_durable: bool
    node: str = ""
    sent: float = 0
    answered: float = 0


def wait_for(condition: Callable[[], Any], what: str) -> Any:
    """Like `eventually`, but a node may die while it is asked."""

    def attempt() -> Any:
        with contextlib.suppress(*NETWORK_ERRORS):
            return condition()

    return eventually(attempt, WAIT_SECONDS, what)


def assert_settles(problems: Callable[[], list]) -> None:
    """Waits until nothing is wrong, or fails with what still is."""
    try:
        wait_for(lambda: not problems(), "a settled state")
    except AssertionError:
        left = problems()
        assert not left, f"{len(left)} problems, first: {left[:5]}"


class World(Cluster):
    """Three voters with one clock. Any thread may make requests; one thread causes the faults."""

    def __init__(self, case: unittest.TestCase, directory: pathlib.Path) -> None:
        self.case, self.directory = case, directory
        self.cleanup = case.enterContext(contextlib.ExitStack())
        self.clock = MovedClock(directory, START)
        self.uses: list[Use] = []
        self._random = random.Random(SEED)
        pepper = directory / "pepper"
        pepper.touch(0o600)
        pepper.write_text(PEPPER)
        arguments = [*ALLOW_LOOPBACK, "--import-pepper-file", pepper, "--usage-detail", "each"]
        arguments += ["--snapshot-every-events", "500"]
        arguments += quick_election("its faults cause elections, as with the default", 0.5)
        super().__init__(3, 0, arguments + SERVE_FLAGS)
        # The nodes that clients know, with their IDs.
        self.members: dict[Node, str] = {}
        self.settle()
        self.create_workspace("soak")
        self.provider = self.cleanup.enter_context(contextlib.closing(FakeProvider()))
        self.provider.now = self.clock.now
        self.expect(
            "PUT", "/v1/identity", self.provider.document(f"http://{self.nodes[0].address}")
        )

    def make_node(self) -> Node:
        node = super().make_node()
        self.cleanup.callback(node.close)
        node.environment = self.clock.environment
        return node

    def settle(self) -> None:
        """Waits until all nodes vote and are up to date, and tells the clients about them."""
        wait_for(lambda: self.has(len(self.nodes)), "a cluster of all its nodes")
        self.wait_until_applied()
        self.members = {node: wait_for(node.status, "a status")["self"] for node in self.nodes}

    def move_clock(self, seconds: int) -> None:
        """A node believes a jump a moment later, but is never behind its newest event."""
        self.clock.move(seconds)
        moved = self.clock.now()

        def is_recorded() -> bool:
            self.post("/v1/verify", token=self.token, durable=True)
            return seconds_of(self.get("/readyz?verbose")["checks"]["ledgerTime"]) >= moved

        wait_for(is_recorded, "an event at the new time")
        self.settle()

    def call(
        self,
        method: str,
        path: str,
        body: dict | None = None,
        token: str | None = None,
        node: Node | None = None,
    ) -> Answer:
        """Repeats the request, at any node unless one is named, until one can answer it."""
        headers = {"X-Ledger-At-Least": "latest"}
        if method != "GET":
            headers["Idempotency-Key"] = str(uuid.uuid4())

        def attempt() -> Answer | None:
            asked = node or self._random.choice(list(self.members))
            with contextlib.closing(asked.client(token or self.token)) as client:
                answer = client.request(method, path, body, headers)
            return None if answer.status == 503 else answer

        return wait_for(attempt, f"an answer to {method} {path}")

    def expect(self, method: str, path: str, body: dict | None = None, **named: Any) -> Any:
        answer = self.call(method, path, body, **named)
        assert answer.status in (200, 201, 202), f"{method} {path}: {answer}"
        return answer.json

    def get(self, path: str, node: Node | None = None) -> Any:
        return self.expect("GET", path, node=node)

    def post(self, path: str, **body: Any) -> Any:
        return self.expect("POST", path, body)

    def items(self, path: str, query: str = "", node: Node | None = None) -> list[dict]:
        items, cursor = [], ""
        while True:
            page = self.get(f"{path}?limit=1000{query and '&' + query}{cursor}", node)
            items += page["items"]
            if not page["nextCursor"]:
                return items
            cursor = f"&cursor={page['nextCursor']}"

    def create_workspace(self, slug: str, **fields: Any) -> None:
        fields["environments"] = [{"name": "live", "tag": "live"}]
        fields["requireCustomer"] = False  # the erasures give keys to other owners
        self.post("/v1/workspaces", slug=slug, name=slug, prefix="sk", **fields)

    def create_key(self, portal: str | None = None, workspace: str = "soak", **fields: Any) -> Key:
        """A repeated request doesn't show the token again, so that takes another key."""
        path = f"{'/portal/soak' if portal else ''}/v1/workspaces/{workspace}/keys"
        body = {"name": "a key", "environment": "live", "scopes": []} | fields
        while not (made := self.expect("POST", path, body, token=portal))["token"]:
            pass
        return Key(made["key"]["id"], made["token"], made["key"])

    def create_account(self, name: str = "an account", **fields: Any) -> str:
        return self.post(f"{WORKSPACE}/accounts", name=name, environment="live", **fields)["id"]

    def rotate(self, key: Key, grace: str) -> Key:
        while not (token := self.post(f"/v1/keys/{key.id}:rotate", grace=grace)["token"]):
            pass
        return key._replace(token=token)

    def check(self, key: Key, cost: int = 1, latest: bool = True, **fields: Any) -> str:
        """Returns the verdict's code, and notes every attempt in `uses`."""
        body = {"token": key.token, "cost": cost, **fields}
        quota = key.document.get("limits", key.document).get("quota")
        is_durable = bool(fields.get("durable") or (quota and not quota.get("lease")))
        headers = {"X-Ledger-At-Least": "latest"} if latest else {}

        def attempt() -> str | None:
            node, node_id = self._random.choice(list(self.members.items()))
            use = Use(key.id, None, cost, False, node_id, self.clock.now())
            try:
                with contextlib.closing(node.client()) as client:
                    answer = client.post("/v1/verify", body, headers=headers)
                assert answer.status in (200, 503), answer
                use.code = answer.json["code"] if answer.status == 200 else None
            except ConnectionRefusedError:
                return None
            except NETWORK_ERRORS:
                pass
            use.answered, use.is_durable = self.clock.now(), is_durable and use.code == "valid"
            self.uses.append(use)
            return use.code

        return wait_for(attempt, f"a verdict on {key.id}")

    def expect_code(self, key: Key, expected: str, **fields: Any) -> None:
        code = self.check(key, **fields)
        assert code == expected, f"{key.id} is {code}, not {expected}"

    def charge(self, key: Key, cost: int) -> None:
        self.post(f"/v1/keys/{key.id}:charge", cost=cost)
        self.uses.append(Use(key.id, "charge", cost, True))

    def usage(self, key_id: str) -> dict:
        return self.get(f"/v1/keys/{key_id}/usage?bucket=1d&since=-300d")

    def command(self, *arguments: object, node: Node | None = None) -> str:
        """Runs the program, again while it finds the server unavailable, and returns its output."""
        environment = dict(self.clock.environment)
        if node:
            environment |= {
                "KEYLEDGER_URL": f"http://{node.address}",
                "KEYLEDGER_TOKEN": self.token,
            }

        def attempt() -> Any:
            result = run_program(*arguments, environment=environment)
            return result.returncode != UNAVAILABLE and result

        result = wait_for(attempt, f"an answer to {arguments}")
        assert result.returncode == 0, result
        return result.stdout

    def audit(self, data: pathlib.Path) -> None:
        assert_restorable(self.case, data, self.clock.environment)

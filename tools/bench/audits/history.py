"""Fills a ledger with months of history, through the API and with a moved clock.

The background grows with the number of keys. The subjects of the questions are spread over the
same days, and are the same at every size, so that the answers are equally long.
"""

import concurrent.futures
import datetime
import hashlib
import json
import pathlib
import random
import sys
import time
from collections.abc import Callable
from typing import Any

from client import Connection
from common import ROOT, SCOPES, WORKSPACE, Failure, say
from servers import FILL_SECONDS, Keyledger

sys.path.append(str(ROOT / "tests" / "black_box"))
from harness.faulty_host import Host  # type: ignore[import-not-found]

Json = dict[str, Any]

DAY = 24 * 3600
DAYS = 130
IMPORT_MAX = 10_000
# Most keys are in WORKSPACE, where few are revoked. Half of those in BUSY_WORKSPACE are.
BUSY_WORKSPACE, SMALL_WORKSPACE = "trials", "small"
COMMON_SCOPE, RARE_SCOPE = SCOPES
FORMER_OWNER = "former@example.com"
WATCHED_CHECKS_A_DAY = 5
NEIGHBORS = 300  # checks of other keys that go with each check of the watched key
PEOPLE = 40  # who can be erased


def person(number: int) -> str:
    return f"person-{number}@example.org"


def moment(seconds: float) -> str:
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def wait_until(condition: Callable[[], bool], what: str) -> None:
    end = time.monotonic() + FILL_SECONDS
    while not condition():
        if time.monotonic() > end:
            raise Failure(f"waited in vain for {what}")
        time.sleep(0.01)


class History:
    def __init__(self, server: Keyledger, root: Connection, keys: int) -> None:
        self.server, self.root, self.keys = server, root, keys
        self.random = random.Random(1)
        self.ids: list[str] = []
        for slug in (WORKSPACE, BUSY_WORKSPACE, SMALL_WORKSPACE):
            document = {
                "slug": slug,
                "name": slug,
                "prefix": slug[:2],
                "environments": [{"name": "live", "tag": "live"}],
                "scopes": [{"name": name} for name in SCOPES],
            }
            self.call("POST", "/v1/workspaces", document)
        *self.admins, self.rare_admin = [
            self.create("system", environment="admin", scopes=["keys:read", "keys:write"])
            for _ in range(6)
        ]
        self.watched = self.create(WORKSPACE)
        self.handed_over = self.create(WORKSPACE, owner=FORMER_OWNER)
        self.account = self.create_account(WORKSPACE)

    def call(self, method: str, path: str, body: Json, admin: Json | None = None) -> Json:
        token = admin["token"] if admin else self.server.root_token
        with Connection(self.server.port, token) as connection:
            status, _, answer = connection.answer_to(method, path, body)
        if status not in (200, 201):
            raise Failure(f"{method} {path} answered {status}: {answer[:500]!r}")
        return dict(json.loads(answer))

    def create(self, workspace: str, admin: Json | None = None, **fields: object) -> Json:
        body = {"name": "a key", "environment": "live", "scopes": [COMMON_SCOPE], **fields}
        made = self.call("POST", f"/v1/workspaces/{workspace}/keys", body, admin)
        return {"id": made["key"]["id"], "token": made["token"]}

    def create_account(self, workspace: str) -> str:
        body = {"name": "an account", "environment": "live"}
        return str(self.call("POST", f"/v1/workspaces/{workspace}/accounts", body)["id"])

    @staticmethod
    def token(number: int) -> str:
        return f"imported-token-{number:020}"

    def import_keys(self, workspace: str, count: int, admin: Json, accounts: list[str]) -> None:
        end = len(self.ids) + count
        while len(self.ids) < end:
            items = [
                {
                    "digest": "sha256:" + hashlib.sha256(self.token(n).encode()).hexdigest(),
                    "name": f"key {n}",
                    "environment": "live",
                    "scopes": [COMMON_SCOPE],
                    "owner": self.some_owner(),
                    **({"account": self.random.choice(accounts)} if accounts else {}),
                }
                for n in range(len(self.ids), min(end, len(self.ids) + IMPORT_MAX))
            ]
            path = f"/v1/workspaces/{workspace}/keys:import"
            made = self.call("POST", path, {"items": items}, admin)
            self.ids += [item["id"] for item in made["items"]]

    def some_owner(self) -> str:
        return f"customer-{self.random.randrange(self.keys // 4)}@example.com"

    def check(self, count: int, last: Json) -> None:
        """Checks random keys and then `last`, and returns when the ledger has them all."""
        numbers = self.random.choices(range(len(self.ids)), k=count)
        newest = f"/v1/keys/{last['id']}/events?uses=true&order=newest&limit=1"
        before = self.root.ask("GET", newest)

        def send() -> None:
            # A durable check would save the waiting, but it gets an event of its own.
            for token in (*map(self.token, numbers), last["token"]):
                self.root.send("POST", "/v1/verify", f'{{"token":"{token}"}}')

        with concurrent.futures.ThreadPoolExecutor(1) as sender:
            sender.submit(send)
            for _ in range(count + 1):
                answer = self.root.receive()
                if b'"valid":true' not in answer and b"revoked" not in answer:
                    raise Failure(f"a check of an existing key came to {answer!r}")
        wait_until(lambda: self.root.ask("GET", newest) != before, "the record of a check")

    def wait_for_clock(self, seconds: float) -> None:
        """The server believes a jump of its clock only a moment later."""

        def is_reached() -> bool:
            self.root.ask("POST", "/v1/verify", {"token": self.server.root_token, "durable": True})
            newest = json.loads(self.root.ask("GET", "/readyz?verbose"))["checks"]["ledgerTime"]
            return datetime.datetime.fromisoformat(newest).timestamp() >= seconds

        wait_until(is_reached, "the server's clock")

    def add_background(self, day: int) -> None:
        admin = self.admins[day % len(self.admins)]
        count = self.keys * (day + 1) // DAYS - len(self.ids)
        trials = count // 5
        self.import_keys(WORKSPACE, count - trials, admin, [])
        changed = self.random.sample(self.ids[trials - count :], count // 50)
        accounts = [self.create_account(BUSY_WORKSPACE) for _ in range(1 + count // 500)]
        self.import_keys(BUSY_WORKSPACE, trials, admin, accounts)
        ended = {"ids": self.ids[-trials::2], "reason": "the trial has ended"}
        self.call("POST", f"/v1/workspaces/{BUSY_WORKSPACE}/keys:revoke", ended, admin)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            changes = [
                pool.submit(self.call, "PATCH", f"/v1/keys/{key}", {"owner": self.some_owner()})
                for key in changed
            ]
        for change in changes:
            change.result()
        self.check(2 * count, self.create(WORKSPACE, owner=person(day % PEOPLE)))

    def add_subjects(self, day: int) -> None:
        for _ in range(WATCHED_CHECKS_A_DAY):
            self.check(NEIGHBORS, self.watched)
        if day % 13 == 0:
            self.create(SMALL_WORKSPACE)
            self.create(WORKSPACE, self.rare_admin, scopes=[RARE_SCOPE])
            self.create(WORKSPACE, account=self.account)
            self.create_account(WORKSPACE)
            for action in ("suspend", "revoke"):
                path = f"/v1/keys/{self.create(WORKSPACE)['id']}:{action}"
                self.call("POST", path, {"reason": "misuse"})
        if day == DAYS - 10:
            self.call("PATCH", f"/v1/keys/{self.handed_over['id']}", {"owner": self.some_owner()})


def fill(directory: pathlib.Path, keys: int) -> Json:
    """Makes `directory`/ledger, whose history ends yesterday. Returns what the questions need."""
    first_day = (int(time.time()) // DAY - DAYS) * DAY
    host = Host(directory)
    host.step_clock(first_day + 60 - time.time())
    server = Keyledger(directory, environment=host.environment)
    with server, Connection(server.port, server.root_token) as root:
        history = History(server, root, keys)
        for day in range(DAYS):
            history.wait_for_clock(first_day + day * DAY)
            history.add_background(day)
            history.add_subjects(day)
            if day % 10 == 9:
                say(f"day {day + 1} of {DAYS}: {len(history.ids):,} keys")
            if day < DAYS - 1:
                host.step_clock(DAY)
        server.stop()
    return {
        "root": server.root_token,
        "watched": history.watched["id"],
        "account": history.account,
        "actor": history.rare_admin["id"],
        "since": moment(first_day + (DAYS - 60) * DAY),
        "until": moment(first_day + (DAYS - 30) * DAY),
    }

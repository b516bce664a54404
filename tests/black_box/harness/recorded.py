"""One barrier for the work that servers do after they have responded."""

import contextlib
import re
import secrets
from collections.abc import Callable

from harness.client import Client
from harness.program import HarnessError, Server, eventually

Condition = Callable[[], bool]

LATEST = {"X-Ledger-At-Least": "latest"}
# A node takes all waiting checks, or all waiting records, at once, but may commit them in several
# parts. It takes no more until the last part is committed (Sequencer::flush_uses_regularly). So a
# first mark shows that the earlier work was taken, and a second that all of it is committed.
ROUNDS = 2


def wait_until_recorded(*parts, deadline: float = 40) -> None:
    """Returns when the ledger has what the parts have answered so far, and all of them show it.

    A part is a server, a node, a cluster or a light edge. Those that aren't running are left out.
    The call waits for checks and denials, light edges' reports, the records of requests and reads,
    the end of erasures, replication, the event index, and the sums behind usage and statements.
    If one of these takes longer than `deadline`, the error names it and the server.

    It doesn't wait for:
    - what is due at a time: the counts of repeated requests, seals, checkpoints, daily summaries,
      removals, final statements and the return of leased units;
    - notices, their delivery and the recount of a plan's users, whose progress no server shows;
    - requests that are still open or were abandoned.

    No server shows how many checks and records it holds, so the call sends marks after them. It
    therefore adds checks and reads of the root key to the ledger, some of them after it returns.
    Light edges count a few checks without a token in their metrics.
    """
    servers = [one for part in parts for one in getattr(part, "nodes", [part]) if one.is_running()]
    edges = [server for server in servers if server.is_light_edge]
    nodes = [server for server in servers if not server.is_light_edge]
    if not nodes:
        raise HarnessError("wait_until_recorded needs a running server that has the ledger")

    # Each step can cause work for the later ones, on any node.
    for group, what, make_condition in (
        (edges, "the reports of checks", reports_are_delivered),
        *[(nodes, "the checks", checks_are_committed)] * ROUNDS,
        *[(nodes, "the records of requests", records_are_committed)] * ROUNDS,
        (nodes, "the newest events", events_are_applied),
        (nodes, "an erasure", erasures_are_finished),
        (nodes, "the end of an erasure", events_are_applied),
        (nodes, "the event index", events_are_indexed),
        (nodes, "the sums of usage", usage_is_summed),
        (nodes, "the statements", statements_are_summed),
        (edges, "the newest changes", changes_are_applied),
    ):
        for server in group:
            with contextlib.closing(server.client()) as client:
                try:
                    eventually(make_condition(server, client), deadline)
                except (AssertionError, OSError) as error:
                    pending = f"still waiting for {what} at {server.host}:{server.port}"
                    raise HarnessError(f"{pending}: {error}; log:\n{server.log_tail()}") from error


def gauge_is_zero(client: Client, name: str) -> bool:
    return bool(re.search(rf"(?m)^{name} 0$", client.get("/metrics").body.decode()))


def items_of(node: Server, client: Client, path: str) -> list[dict]:
    """Returns no items while the node has no read lease."""
    answer = client.get(path, token=node.root_token)
    if answer.status not in (200, 503):
        raise HarnessError(f"GET {path}: {answer}")
    return answer.json.get("items", [])


def reports_are_delivered(edge: Server, client: Client) -> Condition:
    """The gauge lacks the files of earlier runs until the edge has opened its spool."""
    return lambda: (
        gauge_is_zero(client, "keyledger_edge_unreported_checks")
        and not any(edge.data.glob("reports/*.report"))
    )


def checks_are_committed(node: Server, client: Client) -> Condition:
    """The mark is the scope of a check. Listing a key's checks makes the node flush at once."""
    mark, token = f"mark:{secrets.randbelow(10**25)}", node.root_token

    def is_listed() -> bool:
        # The check is repeated, because a key with many rows in one flush loses their scopes.
        verdict = client.post("/v1/verify", {"token": token, "scopes": [mark]}, token=token)
        if verdict.status == 503:
            return False
        if verdict.status != 200 or not verdict.json["keyId"]:
            raise HarnessError(f"the check of the root key: {verdict}")
        checks = items_of(node, client, f"/v1/keys/{verdict.json['keyId']}/checks?limit=1000")
        return any(check["scope"] == mark for check in checks)

    return is_listed


def records_are_committed(node: Server, client: Client) -> Condition:
    """The mark is the filter of a read, whose record waits in one queue with those of requests."""
    # A filter must name what exists, so only the order of these names is random.
    types = ("KeyRevoked", "KeyRotated", "KeySuspended", "KeyResumed")
    search = "type=" + ",".join(secrets.choice(types) for _ in range(20))
    start = client.get("/livez").seq

    def is_listed() -> bool:
        nonlocal start
        items_of(node, client, f"/v1/events?{search}&from={start}&limit=1")
        reads = items_of(node, client, f"/v1/events?type=HistoryRead&from={start}&limit=1000")
        start = reads[-1]["seq"] + 1 if reads else start
        return any(read["data"].get("filter") == search for read in reads)

    return is_listed


def events_are_applied(_: Server, client: Client) -> Condition:
    return lambda: client.get("/livez", headers=LATEST).status == 200


def erasures_are_finished(_: Server, client: Client) -> Condition:
    """An erasure also waits for nodes and edges that aren't running."""
    return lambda: gauge_is_zero(client, "keyledger_erasures_outstanding")


def events_are_indexed(_: Server, client: Client) -> Condition:
    return lambda: gauge_is_zero(client, "keyledger_index_pending_events")


def usage_is_summed(node: Server, client: Client) -> Condition:
    """All workspaces share these sums, and their routes respond with 503 while they are behind."""
    path = "/v1/workspaces/system/usage:rank"
    return lambda: client.get(path, token=node.root_token).status == 200


def statements_are_summed(node: Server, client: Client) -> Condition:
    """The same holds for the sums of statements."""
    path = "/v1/workspaces/system/statements"
    return lambda: client.get(path, token=node.root_token).status == 200


def changes_are_applied(_: Server, client: Client) -> Condition:
    """Only a light edge's routes for checks can wait. A check without a token isn't recorded."""
    return lambda: client.get("/v1/me", headers=LATEST).status == 401

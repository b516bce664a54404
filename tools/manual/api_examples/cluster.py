"""Nodes, edge groups and the ledger's format, in a cluster that has only one node."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from recording.operations import Route
from recording.processes import temporary_server
from recording.recorder import Recorder, Recording

from api_examples.everyday import WORKSPACE, new_key


@contextmanager
def reserved_address() -> Iterator[str]:
    """The system gives this port to nobody else, but a server that asks for it can listen on it."""
    with socket.socket() as holder:
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{holder.getsockname()[1]}"


def record(routes: dict[str, Route], program: Path, recording: Recording) -> None:
    # With the longest election timeout, a busy machine's pauses don't end the node's read lease.
    flags = ("--peer-insecure", "--election-timeout", "10s")
    with (
        reserved_address() as peer,
        temporary_server(
            program, "--peer-listen", peer, *flags, init_flags=("--format-max", "6")
        ) as server,
    ):
        api = Recorder(routes, server, recording)
        api.wait_for("readyz")
        api.call("createWorkspace", body=WORKSPACE)
        new_key(api, "Production")
        api.show("upgradeLedger", body={"format": 8})
        api.show("getCluster")
        edges(api)
        nodes(api)


def edges(api: Recorder) -> None:
    group = api.show("createEdgeGroup", 201, body={"name": "frankfurt", "workspaces": ["acme"]})
    api.show("listEdgeGroups")
    api.show("getEdgeGroup", id=group["id"])
    api.show("changeEdgeGroup", id=group["id"], body={"disclose": ["owner"]})
    api.show_stream(
        "followEdgeFeed",
        note="The token is that of the edge group. The response has no end: stop it with Ctrl-C.",
        query={"version": 8, "nonce": "f3a1c07e"},
        headers={"Authorization": f"Bearer {group['token']}"},
        output="feed.bin",
    )
    api.show("rotateEdgeGroup", id=group["id"], body={"grace": "24h"})
    api.show("listEdges", note="No light edge is running here, so the list is empty.")
    api.show("acceptHistory", 204, body={"reason": "Restored from last night's backup"})
    api.show("removeEdgeGroup", 204, id=group["id"])


def nodes(api: Recorder) -> None:
    # The leader will call the new node, and must not reach anything else at its addresses.
    with reserved_address() as peer, reserved_address() as http:
        node = {"id": "7290881726347110912", "peer": peer, "api": f"http://{http}", "format": 8}
        api.show(
            "addNode",
            201,
            note="`keyledger serve --join` sends this request. The node here isn't running yet.",
            body=node,
        )
        api.show("removeNode", id=node["id"])

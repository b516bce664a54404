"""The servers on which jobs run: one, or three voters with light edges, on a copy of a ledger."""

import contextlib
import os
import pathlib
import re
import shutil
import sys
import time
from collections.abc import Sequence
from typing import TypeVar

from client import metrics
from clusters import Authority, Node
from common import ROOT, say
from fleets.edges import Edge, Group, make_group, wait_for
from servers import Keyledger

sys.path.append(str(ROOT / "tests" / "black_box"))
from harness.faulty_host import Host  # type: ignore[import-not-found]

JOB_SECONDS = 600
BUSY_SECONDS_MAX = 90
QUIET_SECONDS, QUIET_SHARE = 0.5, 0.1
# The traffic takes about eight minutes to write so many events, so it seldom starts a snapshot.
SNAPSHOT_MARGIN = 50_000

Server = TypeVar("Server", bound=Keyledger)


def copy_ledger(source: pathlib.Path, target: pathlib.Path) -> None:
    """Links RocksDB's tables, which never change. The server makes a new reserve."""

    def copy(old: str, new: str) -> None:
        if old.endswith(".sst") and source.stat().st_dev == target.stat().st_dev:
            os.link(old, new)
            return
        with pathlib.Path(shutil.copy(old, new)).open("rb") as file:
            os.fsync(file.fileno())  # or the kernel would write it during a job

    target.mkdir(exist_ok=True)
    ignore = shutil.ignore_patterns("reserve")
    shutil.copytree(source / "ledger", target / "ledger", copy_function=copy, ignore=ignore)
    for name in ("token", "keyledger.log"):
        shutil.copy(source / name, target)


def log_of(server: Keyledger) -> str:
    return str((server.directory / "keyledger.log").read_text())


def last_seq(server: Keyledger, message: str) -> int:
    return int([0, *re.findall(rf" {message} seq=(\d+)", log_of(server))][-1])


def metric(server: Keyledger, name: str) -> int:
    return int(metrics(server.port)[f"keyledger_{name}"])


def settle(servers: Sequence[Keyledger]) -> None:
    """Waits until no thread is busy: compactions belong to the job that caused them."""

    def nanoseconds() -> dict[pathlib.Path, int]:
        spent = {}
        for server in servers:
            for thread in pathlib.Path(f"/proc/{server.pid}/task").iterdir():
                with contextlib.suppress(OSError):
                    spent[thread] = int((thread / "schedstat").read_text().split()[0])
        return spent

    for _ in range(int(BUSY_SECONDS_MAX / QUIET_SECONDS)):
        before = nanoseconds()
        time.sleep(QUIET_SECONDS)
        most = max(spent - before.get(thread, 0) for thread, spent in nanoseconds().items())
        if most / 1e9 < QUIET_SHARE * QUIET_SECONDS:
            return
    say("the servers are still busy, which will slow down the next job")


class Site:
    """`more` keys will be imported before the next snapshot is due. `close` kills all servers."""

    def __init__(
        self,
        directory: pathlib.Path,
        source: pathlib.Path,
        program: pathlib.Path,
        keys: int,
        more: int,
    ) -> None:
        self.directory, self.program, self.keys, self.more = directory, program, keys, more
        self.host, self.authority = Host(directory), Authority(directory)
        self.first = Node(directory / "voter-1", self.authority, [])
        copy_ledger(source, self.first.directory)
        self.first.root_token = (source / "token").read_text().strip()
        self.first_seq = last_seq(self.first, "stopped")
        behind = self.first_seq - last_seq(self.first, "snapshot_written")
        self.snapshot_every = behind + more + SNAPSHOT_MARGIN
        self.first.arguments += ["--snapshot-every-events", self.snapshot_every]
        self.servers: list[Keyledger] = []
        self.voters = [self._adopt(self.first)]
        self.summarized_at: float | None = None
        self.group: Group | None = None

    def _adopt(self, server: Server) -> Server:
        server.program, server.start_seconds = self.program, JOB_SECONDS
        server.environment |= self.host.environment
        self.servers.append(server)
        return server

    def close(self) -> None:
        for server in self.servers:
            if server.process:
                server.process.child.kill()
                server.process.end()

    def add_voter(self) -> Node:
        def all_vote() -> bool:
            nodes = (self.first.status() or {}).get("nodes", [])
            return len([n for n in nodes if n["role"] != "learner" and n["live"]]) == count

        count = len(self.voters) + 1
        node = Node(self.directory / f"voter-{count}", self.authority, [], first=self.first)
        self.voters.append(self._adopt(node))
        node.start()
        wait_for(all_vote, "the new node to vote")
        return node

    def add_edge(self) -> Edge:
        """Edges prefer each voter in turn."""
        self.group = self.group or make_group(self.first)
        number = len(self.servers) - len(self.voters)
        urls = [voter.url for voter in self.voters]
        urls = urls[number:] + urls[:number]
        edge = self._adopt(Edge(self.directory / f"edge-{number + 1}", self.group, urls))
        edge.start()
        return edge

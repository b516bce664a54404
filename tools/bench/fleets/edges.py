"""A light edge as a process, and its group."""

import json
import pathlib
import re
import time
from collections.abc import Callable
from dataclasses import dataclass

from client import Connection, metrics
from common import WORKSPACE, Failure
from servers import Keyledger

WAIT_SECONDS = 600


def wait_for(
    condition: Callable[[], object], what: str, every: float = 0.2, seconds: int = WAIT_SECONDS
) -> None:
    """Asks rarely, because the answers cost the servers CPU time that is being measured."""
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise Failure(f"waited {seconds} s in vain for {what}")
        time.sleep(every)


def cpu_seconds(server: Keyledger) -> float:
    """Uses the scheduler's nanoseconds, because clock ticks are too coarse for an idle server."""
    threads = pathlib.Path(f"/proc/{server.pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9


def megabytes(server: Keyledger) -> dict[str, float]:
    status = pathlib.Path(f"/proc/{server.pid}/status").read_text()
    sizes = dict(re.findall(r"^(\w+):\s+(\d+) kB$", status, re.MULTILINE))
    fields = {"resident_mb": "VmRSS", "peak_mb": "VmHWM"}
    return {name: int(sizes[field]) * 1024 / 1e6 for name, field in fields.items()}


@dataclass(frozen=True)
class Group:
    token_file: pathlib.Path
    verifier_key: str


def make_group(voter: Keyledger) -> Group:
    """Discloses names and owners, so that an edge's answers are as long as a voter's."""
    body = {"name": "bench", "workspaces": [WORKSPACE], "disclose": ["name", "owner"]}
    token_file = voter.directory / "edge-token"
    with Connection(voter.port, voter.root_token) as root:
        made = json.loads(root.ask("POST", "/v1/edge-groups", body, wanted=201))
        token_file.write_text(made["token"] + "\n")
        return Group(token_file, root.ask("GET", "/v1/ledger/key").decode().split()[0])


class Edge(Keyledger):
    """Has one answering thread, and the name of its directory."""

    def __init__(
        self, directory: pathlib.Path, group: Group, urls: list[str], core: int | None = None
    ) -> None:
        directory.mkdir()
        self.name = directory.name
        flags = ["--threads", "1", "--edge-name", self.name, "--upstream", ",".join(urls)]
        flags += ["--upstream-token-file", str(group.token_file)]
        flags += ["--upstream-key", group.verifier_key]
        super().__init__(directory, core, flags)

    def __enter__(self) -> Edge:
        self.start()
        return self

    def start(self) -> float:
        """Returns the seconds until the edge had its keys and a lease."""
        began = time.monotonic()
        self._start()
        return time.monotonic() - began

    def kill(self) -> None:
        if self.process:
            self.process.child.kill()
            self.process.end()

    def wait_until_reported(self, seconds: int = WAIT_SECONDS) -> None:
        wait_for(
            lambda: metrics(self.port)["keyledger_edge_unreported_checks"] == 0,
            f"the reports of {self.name}",
            seconds=seconds,
        )

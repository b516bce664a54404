"""Reads one value from a server's metrics."""

from harness.client import Client
from harness.program import HarnessError


def metric(client: Client, name: str) -> float:
    """The value of one line of /metrics; `name` includes its labels."""
    for line in client.get("/metrics").body.decode().splitlines():
        if line.startswith(name + " "):
            return float(line.split()[-1])
    raise HarnessError(f"/metrics has no {name}")

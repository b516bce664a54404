"""The jobs. Each makes sure that it had its effect.

A job is a generator: it prepares, yields when the measurement may begin, and yields its figures.
"""

import contextlib
import datetime
import json
import pathlib
import shutil
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import Any

from client import verify_body
from common import ASKED_SCOPE, WORKSPACE, Failure, wrk
from fleets.edges import megabytes, wait_for
from key_file import KEYS_PER_OWNER, import_file, owner, timed_command, write_keys
from servers import Keyledger

from background.sites import Site, last_seq, log_of, metric, settle
from background.traffic import add_keys

Job = Iterator[dict[str, float]]

HOUR = 3600
IDLE_SECONDS = 3
LEAD_SECONDS = 3  # for a cluster to recover from a jump of its clocks
SMALL_BATCHES = ("--batch-size", "500")
BULK_KEYS = 20_000
RULE = "/v1/ledger/retention"


def expect(condition: object, failure: str) -> None:
    if not condition:
        raise Failure(failure)


def ask(site: Site, method: str, path: str, body: object = None) -> dict[str, Any]:
    with site.first.root() as root:
        return dict(json.loads(root.ask(method, path, body)))


def command(site: Site, *words: str) -> tuple[float, str]:
    file = site.directory / "output"
    with file.open("wb") as output:
        return timed_command(site.first, list(words), output), file.read_text()


def idle(_: Site) -> Job:
    yield {}
    time.sleep(IDLE_SECONDS)
    yield {"seconds": IDLE_SECONDS}


def import_into(server: Keyledger, file: pathlib.Path, count: int, is_bulk: bool = False) -> Job:
    usage = subprocess.check_output([server.program, "help", "keys", "import"], text=True)
    flags = SMALL_BATCHES if SMALL_BATCHES[0] in usage and not is_bulk else ()
    before = metric(server, "keys")
    yield {}
    seconds = import_file(server, file, *flags)
    expect(metric(server, "keys") == before + count, "keys are missing after the import")
    yield {"seconds": seconds}


def import_more(site: Site) -> Job:
    file = site.directory / "more.csv"
    write_keys(file, range(site.keys, site.keys + site.more))
    yield from import_into(site.first, file, site.more)


def import_bulk(site: Site) -> Job:
    file = site.directory / "bulk.csv"
    write_keys(file, range(2 * site.keys, 2 * site.keys + BULK_KEYS))
    yield from import_into(site.first, file, BULK_KEYS, is_bulk=True)


def search(site: Site) -> Job:
    yield {}
    times = []
    for part in (3, 5, 7):
        name, began = owner(site.keys // part), time.monotonic()
        items = ask(site, "GET", f"/v1/workspaces/{WORKSPACE}/keys?q={name}")["items"]
        times.append(time.monotonic() - began)
        expect([item["owner"] for item in items] == [name] * KEYS_PER_OWNER, "wrong matches")
    yield {"seconds": statistics.median(times)}


def erase(site: Site) -> Job:
    number = site.keys // 4  # the traffic checks only the upper half
    owned = f"/v1/workspaces/{WORKSPACE}/keys?owner={owner(number)}"
    keys = ask(site, "GET", owned)["items"]
    expect(len(keys) == KEYS_PER_OWNER, "the owner lacks keys")
    yield {}
    began = time.monotonic()
    seconds, output = command(site, "erase", "--owner", owner(number), "--revoke", "-o", "json")
    path = f"/v1/erasures/{json.loads(output)['seq']}"
    wait_for(lambda: ask(site, "GET", path)["finished"], "the erasure to finish", 0.05)
    finished = time.monotonic() - began
    for key in keys:
        expect(owner(number) not in str(ask(site, "GET", f"/v1/keys/{key['id']}")), "not erased")
    answer = ask(site, "POST", "/v1/verify", verify_body(number))
    expect(answer["code"] == "revoked", "an erased key still works")
    yield {"seconds": seconds, "finished": finished}


def backup(site: Site) -> Job:
    target = site.directory / "backup"
    yield {}
    try:
        seconds, _ = command(site, "backup", "--to", str(target))
        expect((target / "manifest").exists(), "the backup has no manifest")
        expect("backup_unverified" not in log_of(site.first), "the backup wasn't verified")
        yield {"seconds": seconds}
    finally:
        shutil.rmtree(target, ignore_errors=True)


def snapshot(site: Site) -> Job:
    """No request starts one, so this adds events until one is due."""

    def missing() -> int:
        due = last_seq(site.first, "snapshot_written") + site.snapshot_every
        return due - metric(site.first, "applied_seq")

    def is_written() -> bool:
        return metric(site.first, "snapshots_total") > written

    # After five minutes the server may write one sooner, so the first step is repeated. Its gap is
    # wide, because the traffic adds a hundred events a second while the servers settle.
    for gap in (20_000, 20_000, 3000):
        while (count := missing() - gap) > 0:
            add_keys(site.first, min(count, 10_000))
        settle(site.servers)
    expect(missing() <= 3000, "a snapshot was written while the servers settled")
    written = metric(site.first, "snapshots_total")
    add_keys(site.first, max(1, missing() - 100))
    expect(missing() > 0 and not is_written(), "the snapshot began too early")
    yield {}
    wait_for(lambda: missing() <= 1 or is_written(), "a snapshot to be due", 0.05)
    began = time.monotonic()
    wait_for(is_written, "a snapshot", 0.05)
    yield {"seconds": time.monotonic() - began}


def move_clocks(site: Site, seconds: float) -> None:
    """Never during a measurement: a leader whose clock jumps steps down."""

    def is_recorded() -> bool:
        with contextlib.suppress(Failure):
            return bool(ask(site, "GET", "/readyz?verbose")["checks"]["ledgerTime"] >= moment)
        return False

    site.host.step_clock(seconds)
    moment = time.strftime("%FT%T", time.gmtime(time.time() + site.host.clock_ahead))
    wait_for(is_recorded, "an event at the new time")
    time.sleep(1)


def summary(site: Site) -> Job:
    """Summarizes a burst of checks, two days later."""
    numbers = map(str, range(site.keys - 1, site.keys // 2, -(site.keys // 400_000 + 1)))
    tokens = site.directory / "tokens"
    tokens.write_text("".join(f"{n}\n" for n in numbers if len(n) == len(str(site.keys - 1))))
    wrk(site.first.url, "checks.lua", ["verify", WORKSPACE, ASKED_SCOPE, tokens, 1], 64, 2, None)
    add_keys(site.first, 256)  # only whole bundles of events are removed
    # To noon, in two steps: a larger one would be taken for a wrong clock.
    move_clocks(site, 36 * HOUR - time.time() % (24 * HOUR))
    move_clocks(site, 24 * HOUR)
    settle(site.servers)
    yield {}
    began = time.monotonic()
    ask(site, "PUT", RULE, {"details": "1d"})
    wait_for(lambda: ask(site, "GET", RULE)["summary"], "a summary", 0.05)
    site.summarized_at = time.monotonic()
    yield {"seconds": site.summarized_at - began}


def retention(site: Site) -> Job:
    """The removal is due an hour after the summary."""

    def is_removed(voter: Keyledger) -> bool:
        now = time.time() + site.host.clock_ahead
        oldest = now - metric(voter, "details_oldest_seconds")
        return bool(oldest >= datetime.datetime.fromisoformat(use["time"]).timestamp())

    if site.summarized_at is None:
        list(summary(site))
    # A check behind all imported keys, whose events the removal has to read first.
    use = ask(site, "GET", f"/v1/events?type=KeysUsed&from={site.first_seq}")["items"][0]
    move_clocks(site, HOUR - LEAD_SECONDS - (time.monotonic() - (site.summarized_at or 0)))
    yield {}
    wait_for(lambda: ask(site, "GET", RULE)["removed"]["details"], "a removal to begin", 0.05)
    began = time.monotonic()
    wait_for(lambda: all(map(is_removed, site.voters)), "the removal")
    settle(site.servers)
    with site.first.root() as root:
        root.ask("GET", f"/v1/ledger/entries/{use['seq']}", wanted=410)
    yield {"seconds": time.monotonic() - began}


def newcomer(site: Site, add: Callable[[], Keyledger]) -> Job:
    yield {}
    began = time.monotonic()
    server = add()
    seconds = time.monotonic() - began
    expect(metric(server, "keys") >= site.keys, "the new node lacks keys")
    yield {"seconds": seconds, "its_mb": megabytes(server)["resident_mb"]}


# In the order in which they run.
JOBS: dict[str, Callable[[Site], Job]] = {
    "idle": idle,
    "search": search,
    "more": import_more,
    "snapshot": snapshot,
    "erase": erase,
    "backup": backup,
    "bulk": import_bulk,
    "edge": lambda site: newcomer(site, site.add_edge),
    "summary": summary,
    "retention": retention,
    "join": lambda site: newcomer(site, site.add_voter),
}

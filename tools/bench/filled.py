"""A ledger of many plain keys, and a Redis that holds as much of each, both stopped and started at will.

Name and owner of 16 bytes, two scopes, no metadata; a fifth of the keys is revoked afterwards.
"""

import argparse
import hashlib
import pathlib
import re
import time

from client import Connection, import_keys, make_workspace, metrics, revoke_keys
from common import (
    BINARY,
    SCOPES,
    SERVER_CORE,
    WORKSPACE,
    Failure,
    print_table,
    say,
    spread,
    summary_of,
    write_json,
)
from rivals import Redis
from servers import Keyledger

BATCH = 10_000
REVOKED_EVERY = 5  # batches
WITHOUT_SNAPSHOTS = ("--snapshot-every-events", "1000000000000")


def parse(description):
    parser = argparse.ArgumentParser(description=description.splitlines()[0])
    parser.add_argument("--keys", type=int, default=1_000_000, help="of each (%(default)s)")
    parser.add_argument("--rounds", type=int, default=3, help="starts of each (%(default)s)")
    parser.add_argument("--before", metavar="PROGRAM", help="beside an older build too")
    parser.add_argument("--directory", help="where the temporary directory is made: the disk")
    parser.add_argument("--json", metavar="FILE", help="write all figures there too")
    arguments = parser.parse_args()
    if arguments.keys < 5 * BATCH or arguments.keys % BATCH or arguments.rounds < 1:
        parser.error(f"--keys is a multiple of {BATCH}, at least {5 * BATCH}; --rounds at least 1")
    return arguments


def resident_bytes(process):
    """What a server and its helpers hold of the memory."""
    text = pathlib.Path(f"/proc/{process.child.pid}/status").read_text()
    return 1024 * int(re.search(r"^VmRSS:\s+(\d+) kB$", text, re.MULTILINE).group(1))


def key(number):
    return {
        "digest": "sha256:" + hashlib.sha256(b"%d" % number).hexdigest(),
        "name": f"key-{number:012d}",
        "environment": "live",
        "scopes": SCOPES,
        "owner": f"owner-{number:010d}",
    }


class FilledLedger:
    """Its keys are imported when it is made, by a server with those arguments.

    Key `number` is opened by the token str(number).
    """

    def __init__(self, directory, keys, arguments=(), revoked_every=REVOKED_EVERY, maker=None):
        self.directory, self.keys, self.arguments = directory, keys, arguments
        self.program, self.root_token = BINARY, None
        began = time.monotonic()
        with Keyledger(directory, None, arguments, maker=maker) as server:
            self.root_token = server.root_token
            with Connection(server.port, server.root_token) as root:
                make_workspace(root)
                for first in range(0, keys, BATCH):
                    _, ids = import_keys(root, [key(n) for n in range(first, first + BATCH)])
                    if revoked_every and first // BATCH % revoked_every == 0:
                        revoke_keys(root, ids)
            server.stop()
        say(f"keyledger: {keys:,} keys in {time.monotonic() - began:.0f} s")

    def start(self, cores: tuple[int, ...] = (SERVER_CORE,)) -> tuple[float, int]:
        """Starts it; returns the seconds until it is ready, and its resident bytes."""
        began = time.monotonic()
        with Keyledger(
            self.directory, cores, self.arguments, root_token=self.root_token, program=self.program
        ) as server:
            seconds = time.monotonic() - began
            there = int(metrics(server.port)["keyledger_keys"])
            if there != self.keys + 1:  # and the root key
                raise Failure(f"keyledger has {there:,} keys after its start")
            memory = resident_bytes(server.process)
            server.stop()
        return seconds, memory

    def replayed(self):
        """Of the last start: how many events it replayed, and in how many seconds."""
        said = (self.directory / "keyledger.log").read_text()
        found = re.findall(r"tables_restored .*replayed=(\d+) .*elapsed_ms=(\d+)", said)[-1]
        return int(found[0]), int(found[1]) / 1000


class FilledRedis:
    """Each key is a hash, found by its token's digest; as many commands as the ledger has events.

    It starts from its log alone.
    """

    def __init__(self, directory, keys):
        self.keys = keys
        self.redis = Redis(directory, SERVER_CORE, sync="everysec")
        began = time.monotonic()
        with self.redis:
            self.redis.fill(self._commands())
        say(f"redis: {keys:,} keys in {time.monotonic() - began:.0f} s")

    def _commands(self):
        for number in range(self.keys):
            fields = key(number)
            yield (
                f"HSET {fields['digest']} id {number:016d} workspace {WORKSPACE} environment live "
                f"name {fields['name']} owner {fields['owner']} scopes {','.join(SCOPES)}\n"
            )
            if number // BATCH % REVOKED_EVERY == 0:
                yield f"HSET {fields['digest']} revoked 1\n"

    def start(self):
        """The same as of the ledger."""
        began = time.monotonic()
        with self.redis:
            self.redis.wait_until_loaded()
            seconds = time.monotonic() - began
            if int(self.redis.ask("DBSIZE")) != self.keys:
                raise Failure("Redis has lost keys")
            return seconds, resident_bytes(self.redis.process)


def compare(benchmark, arguments, starts, what, figure, cores="one core"):
    """Starts each in turn, `rounds` times, and prints `figure(seconds, memory)` of them.

    `starts` has keyledger first; the last column is how it does against each.
    """
    rounds = {name: [] for name in starts}
    for number in range(1, arguments.rounds + 1):
        for name, start in starts.items():
            seconds, memory = start()
            rounds[name].append({"seconds": seconds, "memory": memory})
            say(f"round {number}, {name}: {seconds:.2f} s, {memory / 1e6:,.0f} MB")
    values = {
        name: [figure(one["seconds"], one["memory"]) for one in ones]
        for name, ones in rounds.items()
    }
    own = next(iter(values.values()))
    ratios = {name: [a / b for a, b in zip(own, theirs)] for name, theirs in values.items()}
    print(
        f"{arguments.keys:,} keys, {cores}; median (least..greatest) of {arguments.rounds} "
        "alternating rounds\n"
    )
    rows = [[name, spread(values[name]), spread(ratios[name])] for name in values]
    print_table(["server", what, "keyledger / it"], rows)
    results = {
        name: {what: summary_of(values[name]), "ratio": summary_of(ratios[name])} for name in values
    }
    settings = {key: value for key, value in vars(arguments).items() if key != "json"}
    write_json(
        arguments.json, benchmark, {"settings": settings, "results": results, "rounds": rounds}
    )

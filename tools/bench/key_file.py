"""A CSV file of keys to import, and the command line program as a client of a server."""

import csv
import pathlib
import shutil
import subprocess
import time
from typing import IO

from client import Connection, make_workspace, metrics
from common import BINARY, WORKSPACE, Failure, clean_environment
from filled import key
from servers import FILL_SECONDS, Keyledger

COLUMNS = ("digest", "name", "environment", "scopes", "owner")


def write_keys(path: pathlib.Path, keys: int) -> None:
    """Scopes are written as a PostgreSQL array, which both programs read."""
    with path.open("w", newline="") as file:
        rows = csv.writer(file, lineterminator="\n")
        rows.writerow(COLUMNS)
        for number in range(keys):
            fields = key(number)
            fields["scopes"] = "{" + ",".join(fields["scopes"]) + "}"
            rows.writerow(fields[column] for column in COLUMNS)


def timed_command(server: Keyledger, words: list[str], output: IO[bytes]) -> float:
    """Runs `keyledger WORDS` against the server, and returns its seconds."""
    settings = {"KEYLEDGER_URL": server.url, "KEYLEDGER_TOKEN": server.root_token}
    began = time.monotonic()
    done = subprocess.run(
        [server.program, *words],
        stdout=output,
        stderr=subprocess.PIPE,
        text=True,
        timeout=FILL_SECONDS,
        env=clean_environment() | settings,
        check=False,
    )
    if done.returncode != 0:
        raise Failure(f"keyledger {' '.join(words)}: {done.stderr.strip()}")
    return time.monotonic() - began


def import_file(server: Keyledger, path: pathlib.Path) -> float:
    with (server.directory / "import.json").open("wb") as output:
        return timed_command(
            server, ["keys", "import", str(path), "--workspace", WORKSPACE], output
        )


def into_keyledger(
    directory: pathlib.Path, file: pathlib.Path, keys: int, program: pathlib.Path = BINARY
) -> float:
    """Imports the file into a new ledger, and returns the seconds that the command took."""
    with Keyledger(directory, program=program) as server:
        with Connection(server.port, server.root_token) as root:
            make_workspace(root)
        seconds = import_file(server, file)
        found = int(metrics(server.port)["keyledger_keys"]) - 1  # without the root key
        server.stop()
    shutil.rmtree(server.data)
    if found != keys:
        raise Failure(f"keyledger has {found:,} of {keys:,} keys")
    return seconds

"""A CSV file of keys to import, and the command line program as a client of a server."""

import hashlib
import os
import pathlib
import subprocess
import time
from collections.abc import Iterator
from typing import IO

from common import SCOPES, WORKSPACE, Failure, clean_environment
from rivals import Postgres
from servers import FILL_SECONDS, Keyledger

COLUMNS = ("digest", "name", "environment", "scopes", "owner")
KEYS_PER_OWNER = 5
OWNERS_DOMAIN = "@example.com"
TABLE = """
    CREATE TABLE keys (
        id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
        digest text NOT NULL UNIQUE,
        name text NOT NULL,
        environment text NOT NULL,
        scopes text[] NOT NULL,
        owner text,
        created_at timestamptz NOT NULL DEFAULT now()
    );
    CREATE INDEX ON keys (owner);
"""


def owner(number: int) -> str:
    return f"user{number // KEYS_PER_OWNER:07}{OWNERS_DOMAIN}"


def write_keys(path: pathlib.Path, numbers: range) -> None:
    """A key's token is its number. Scopes are a PostgreSQL array, which both programs read."""
    scopes = '"{' + ",".join(SCOPES) + '}"'
    with path.open("w") as file:
        file.write(",".join(COLUMNS) + "\n")
        for number in numbers:
            digest = hashlib.sha256(b"%d" % number).hexdigest()
            file.write(f"sha256:{digest},key-{number:012},live,{scopes},{owner(number)}\n")
        file.flush()
        os.fsync(file.fileno())  # or the kernel would write it during the measurement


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


def import_file(server: Keyledger, path: pathlib.Path, *flags: str) -> float:
    with (server.directory / "import.json").open("wb") as output:
        return timed_command(
            server, ["keys", "import", str(path), "--workspace", WORKSPACE, *flags], output
        )


def copy_seconds(
    directory: pathlib.Path, files: dict[int, pathlib.Path]
) -> Iterator[tuple[int, float]]:
    """Grows one table in PostgreSQL to each size, and yields the seconds since it was empty."""
    seconds = 0.0
    with Postgres(directory) as postgres:
        postgres.ask(TABLE)
        for keys, file in files.items():
            began = time.monotonic()
            postgres.ask(f"\\copy keys ({', '.join(COLUMNS)}) FROM '{file}' (FORMAT csv, HEADER)")
            seconds += time.monotonic() - began
            if (found := int(postgres.ask("SELECT count(*) FROM keys"))) != keys:
                raise Failure(f"PostgreSQL has {found:,} of {keys:,} keys")
            yield keys, seconds

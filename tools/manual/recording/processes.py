"""The temporary server, and the other programs that a recording runs."""

import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from recording.operations import ExampleError

Command = Sequence[str | Path]

# It only ends a recording that hangs. Nothing else depends on how long a step takes.
PATIENCE_SECONDS = 600
POLL_SECONDS = 0.02


def wait_until[T](what: str, condition: Callable[[], T | None]) -> T:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise ExampleError(f"waited in vain for {what}")
        time.sleep(POLL_SECONDS)
    return result


def bare_environment(home: Path) -> dict[str, str]:
    """Leaves out the user's KEYLEDGER_* variables, proxies and configuration files."""
    return {"PATH": os.environ.get("PATH", os.defpath), "HOME": str(home), "LC_ALL": "C.UTF-8"}


@contextmanager
def running(
    command: Command,
    environment: Mapping[str, str],
    folder: Path,
    errors: int | IO[bytes] = subprocess.PIPE,
) -> Iterator[subprocess.Popen[bytes]]:
    """Ends the process, and those that it has started, when the block ends."""
    with subprocess.Popen(
        command,
        env=environment,
        cwd=folder,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=errors,
        start_new_session=True,
    ) as process:
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)


def run(command: Command, environment: Mapping[str, str], folder: Path) -> bytes:
    """Returns the standard output."""
    with running(command, environment, folder) as process:
        output, errors = process.communicate(timeout=PATIENCE_SECONDS)
    if process.returncode != 0:
        words = " ".join(map(str, command))
        raise ExampleError(f"this command failed:\n{words}\n{(output + errors).decode()}")
    return output


@dataclass(frozen=True)
class Server:
    address: str
    token: str
    folder: Path


@contextmanager
def temporary_server(
    program: Path, *flags: str | Path, init_flags: Command = ()
) -> Iterator[Server]:
    """Serves a new ledger on a free port of the loopback interface, and deletes it afterwards."""
    with tempfile.TemporaryDirectory(prefix="keyledger-examples-") as name:
        folder = Path(name)
        environment, log = bare_environment(folder), folder / "log"
        init: Command = [program, "init", "--data", "data", "--origin", "keys.example.com/ledger"]
        token = run([*init, *init_flags], environment, folder).decode().strip()
        serve: Command = [program, "serve", "--data", "data", "--listen", "127.0.0.1:0", *flags]
        # By default, a server creates no keys on a disk that is 95% full.
        serve = [*serve, "--disk-low", "16MiB", "--threads", "2"]
        with log.open("wb") as errors, running(serve, environment, folder, errors) as process:
            assert process.stdout
            line = process.stdout.readline().decode()
            if not line.startswith("ready http://"):
                raise ExampleError(f"the server did not start:\n{log.read_text()}")
            yield Server(line.split()[1].removeprefix("http://"), token, folder)

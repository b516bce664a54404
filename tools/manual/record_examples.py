"""Records the API reference's examples, for tools/site: record_examples.py ROOT PROGRAM OUTPUT.

The examples are in api_examples/. OUTPUT is a JSON file, which build_site.py reads.
"""

import json
import signal
import sys
import tempfile
from dataclasses import asdict
from pathlib import Path

import yaml  # type: ignore[import-untyped]
from api_examples import accounts, audits, checks, cluster, everyday, incidents, keys, people
from api_examples.notices import Notices
from api_examples.unrecorded import REASONS
from recording.libraries import LIBRARIES, LibraryRecorder
from recording.operations import ExampleError, Node, Route, routes_of
from recording.processes import temporary_server
from recording.recorder import Recorder, Recording
from recording.stand_ins import IdentityProvider, Receiver, SecretScanner, listening

PORTAL_FLAGS = ("--portal-url", people.PUBLIC_URL)


def main(root: Path, program: Path, output: Path) -> None:
    api = yaml.load((root / "http/openapi.yaml").read_text(), yaml.CSafeLoader)
    routes, recording = routes_of(api), Recording(reasons=REASONS)
    with tempfile.TemporaryDirectory(prefix="keyledger-examples-") as folder:
        record_one_server(api, routes, program, Path(folder), recording)
        cluster.record(routes, program, recording)
        record_libraries(routes, program, root / "tools/clients", Path(folder), recording)
    output.write_text(json.dumps(asdict(recording), indent=1))


def record_one_server(
    api: Node, routes: dict[str, Route], program: Path, folder: Path, recording: Recording
) -> None:
    """The examples share one ledger, so that lists and reports have something to show."""
    scanner, provider, receiver = SecretScanner(folder), IdentityProvider(folder), Receiver()
    flags = [*PORTAL_FLAGS, "--leaks-github-keys", str(scanner.keys_file)]
    flags += ["--identity-allowed-networks", "127.0.0.1", "--notices-allowed-networks", "127.0.0.1"]
    with (
        listening(provider.answer) as provider.issuer,
        listening(receiver.answer) as receiver_url,
        temporary_server(program, *flags) as server,
    ):
        recorder = Recorder(routes, server, recording)
        everyday.prepare(recorder)
        notices = Notices(recorder, receiver, receiver_url, api["webhooks"])
        everyday.record(recorder)
        checks.record(recorder)
        keys.record(recorder)
        accounts.record(recorder)
        incidents.record(recorder, scanner)
        people.record(recorder, provider)
        notices.record()
        audits.record(recorder)


def record_libraries(
    routes: dict[str, Route], program: Path, clients: Path, folder: Path, recording: Recording
) -> None:
    """Each library repeats the everyday examples in a ledger of its own."""
    for prepare in LIBRARIES:
        library = prepare(clients, folder)
        with temporary_server(program, *PORTAL_FLAGS) as server:
            recorder = LibraryRecorder(routes, server, library)
            everyday.prepare(recorder)
            everyday.record(recorder)
        if unmatched := set(library.snippets) ^ set(everyday.OPERATIONS) or recorder.unused:
            raise ExampleError(
                f"these need a {library.language} snippet, an example in everyday.py, and a place "
                f"in its OPERATIONS: {', '.join(sorted(unmatched))}"
            )
        recording.setup[library.language] = library.setup
        for operation in everyday.OPERATIONS:
            snippet = library.snippets[operation]
            recording.snippets.setdefault(operation, {})[library.language] = snippet


if __name__ == "__main__":
    # The servers are in sessions of their own, so only an orderly exit ends them.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit("tools/site: interrupted"))
    try:
        main(*(Path(argument).resolve() for argument in sys.argv[1:]))
    except ExampleError as error:
        sys.exit(f"tools/site: {error}")

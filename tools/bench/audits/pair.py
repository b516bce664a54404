"""A keyledger and a PostgreSQL with the same history, and the timing of their answers."""

import contextlib
import json
import pathlib
import re
import statistics
import time
from collections.abc import Callable, Iterator

from client import Connection, metrics
from common import Failure, say
from rivals import Postgres
from servers import Keyledger

from audits.database import Database, load
from audits.history import Json, fill, wait_until
from audits.questions import PAGE, Question, erasure

Sample = dict[str, float]

CURSOR = re.compile(rb'"nextCursor":"([^"]+)"')
TURN_SECONDS = 0.2  # a slow question is asked less often
IDLE_SHARE = 0.02  # of a core


def timed(action: Callable[[], object], times: int) -> list[float]:
    """The milliseconds of each call."""
    taken: list[float] = []
    end = time.perf_counter() + TURN_SECONDS
    while len(taken) < times and (began := time.perf_counter()) < end:
        action()
        taken.append((time.perf_counter() - began) * 1000)
    return taken


class Pair:
    def __init__(
        self, server: Keyledger, root: Connection, database: Database, subjects: Json
    ) -> None:
        self.server, self.root, self.database, self.subjects = server, root, database, subjects
        self.pid = server.pid

    def cpu_ms(self) -> float:
        """Of all the server's threads. The clock's ID is what clock_getcpuclockid would return."""
        return time.clock_gettime(~self.pid << 3 | 2) * 1000

    def written_bytes(self) -> int:
        words = pathlib.Path(f"/proc/{self.pid}/io").read_text().split()
        return int(words[words.index("wchar:") + 1])

    def is_idle(self) -> bool:
        before = self.cpu_ms()
        time.sleep(0.5)
        return self.cpu_ms() - before < 500 * IDLE_SHARE

    def is_indexed(self) -> bool:
        return not metrics(self.server.port).get("keyledger_index_pending_events")

    def pages(self, question: Question) -> Iterator[tuple[str, bytes]]:
        """The path and the body of each page of the answer."""
        path = question.path
        wait_until(lambda: self.root.answer_to("GET", path)[0] != 202, "a checkpoint")
        while True:
            body = self.root.ask("GET", path)
            yield path, body
            if question.count == PAGE or not (cursor := CURSOR.search(body)):
                return
            path = f"{question.path}&cursor={cursor[1].decode()}"

    def prepare(self, question: Question) -> Callable[[int], Sample]:
        """Compares the two answers. Returns a function that asks each server so many times."""
        pages, request = dict(self.pages(question)), self.database.prepare(question.sql)
        answer = self.database.ask(request)
        ours = [item for page in pages.values() for item in question.compared(json.loads(page))]
        theirs = question.compared(json.loads(answer))
        if not len(ours) == len(theirs) == question.count:
            raise Failure(
                f"{question.name}: keyledger has {len(ours)} items and PostgreSQL {len(theirs)}, "
                f"instead of {question.count}"
            )
        for our, their in zip(ours, theirs, strict=True):
            if our != their:
                raise Failure(f"{question.name}: keyledger says {our}, and PostgreSQL {their}")

        def ask_both(times: int) -> Sample:
            before = self.cpu_ms()
            taken = timed(lambda: [self.root.ask("GET", path) for path in pages], times)
            return {
                "cpu_ms": (self.cpu_ms() - before) / len(taken),
                "ms": statistics.median(taken),
                "postgres_ms": statistics.median(timed(lambda: self.database.ask(request), times)),
                "bytes": sum(map(len, pages.values())),
                "postgres_bytes": len(answer),
            }

        return ask_both

    def erase(self) -> tuple[Sample, Sample]:
        """Erases the next person. Returns the costs until the response, and until it's finished."""
        owner = self.database.run("""SELECT owner FROM keys WHERE owner LIKE 'person-__@%'
            ORDER BY owner LIMIT 1""")
        if not owner:
            raise Failure("all people in the kept data are erased: delete it, and fill it again")
        request = self.database.prepare(erasure(owner))
        wait_until(self.is_idle, "the end of background work")
        began, cpu_ms, written = time.perf_counter(), self.cpu_ms(), self.written_bytes()

        def so_far() -> Sample:
            return {
                "ms": (time.perf_counter() - began) * 1000,
                "cpu_ms": self.cpu_ms() - cpu_ms,
                "written_bytes": self.written_bytes() - written,
            }

        body = {"owner": owner, "keys": "keep"}
        ours = json.loads(self.root.ask("POST", "/v1/erasures", body, wanted=202))
        answered, path = so_far(), f"/v1/erasures/{ours['seq']}"
        wait_until(lambda: json.loads(self.root.ask("GET", path))["finished"], "an erasure")
        finished = so_far()

        began = time.perf_counter()
        theirs = int(self.database.ask(request))
        answered["postgres_ms"] = (time.perf_counter() - began) * 1000
        self.database.run("VACUUM (INDEX_CLEANUP ON) keys, events")
        self.database.run("CHECKPOINT")
        finished["postgres_ms"] = (time.perf_counter() - began) * 1000
        if ours["keys"] != theirs:
            raise Failure(f"keyledger erased {ours['keys']} keys, and PostgreSQL {theirs}")
        return answered, finished


def filled(directory: pathlib.Path, keys: int) -> Json:
    """The subjects of the ledger in that directory, which is made if it doesn't exist."""
    file = directory / "subjects.json"
    if not directory.exists():
        directory.mkdir()
        file.touch(0o600)  # it gets the root token
        file.write_text(json.dumps(fill(directory, keys)))
    if not file.exists() or not file.read_text():
        raise Failure(f"{directory} is not a completely filled ledger: move or delete it")
    return dict(json.loads(file.read_text()))


@contextlib.contextmanager
def started(directory: pathlib.Path, keys: int) -> Iterator[Pair]:
    subjects = filled(directory, keys)
    # The connection has to outlast the filling of the other size.
    arguments = ("--limits-idle-timeout", "1h")
    with (
        Keyledger(directory, arguments=arguments, root_token=subjects["root"]) as server,
        Postgres(directory) as postgres,
        Connection(server.port, server.root_token) as root,
        contextlib.closing(Database(postgres.port)) as database,
    ):
        pair, began = Pair(server, root, database, subjects), time.monotonic()
        wait_until(pair.is_indexed, "the indexes")
        say(f"{keys:,} keys: indexes complete {time.monotonic() - began:.1f} s after the start")
        if not database.run("SELECT to_regclass('events')"):
            say("copying the events to PostgreSQL")
            load(database, root, subjects["watched"])
        wait_until(pair.is_idle, "the end of background work")
        yield pair

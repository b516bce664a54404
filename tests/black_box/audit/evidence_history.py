"""Plays a ledger's history, with its accidents, and records what really happened."""

import contextlib
import copy
import dataclasses
import itertools
import pathlib
import random
import re
from collections.abc import Iterator
from typing import Any

from harness.cases import rfc3339, seconds_of, wait_past
from harness.moved_clock import DAY, HOUR, QUIET_MOMENT, ServerClock
from harness.program import Server, eventually, run_program
from retention import aged_ledger as aged

HOME = "aged"
REQUEST_ROUTE, READ_ROUTE = "/v1/keys/{id}", "/v1/keys/{id}/events"


@dataclasses.dataclass(frozen=True)
class Fact:
    """Something that the server confirmed, between two moments."""

    kind: str
    key: str
    begin: float
    end: float


@dataclasses.dataclass(frozen=True)
class Loss:
    """The time from which an accident or a rule may have taken something."""

    cause: str
    begin: float
    end: float


@dataclasses.dataclass
class Timeline:
    """The part of the record that goes back with the ledger."""

    tokens: dict[str, str] = dataclasses.field(default_factory=dict)
    revoked: list[str] = dataclasses.field(default_factory=list)
    losses: list[Loss] = dataclasses.field(default_factory=list)
    archive: pathlib.Path | None = None


class History:
    def __init__(self, server: Any, chance: random.Random, keeps_archive: bool) -> None:
        self.server, self.chance, self.keeps_archive = server, chance, keeps_archive
        self.facts: list[Fact] = []
        self.timeline = Timeline()
        self.backups: list[tuple[pathlib.Path, float, Timeline]] = []
        self.numbers = itertools.count()
        self.clock = ServerClock(server, QUIET_MOMENT)
        server.environment = self.clock.environment
        server.init(server.environment)
        self.start()
        environments = [{"name": "live", "tag": "live"}]
        workspace = {"slug": HOME, "name": "Aged", "prefix": "ag", "environments": environments}
        aged.ok(self.root.post("/v1/workspaces", workspace))
        self.probe = self.create_key(["leads:read"])
        self.work()

    def run(self, *arguments: object) -> str:
        environment = self.clock.environment | {
            "KEYLEDGER_URL": f"http://{self.server.host}:{self.server.port}",
            "KEYLEDGER_TOKEN": self.server.root_token,
        }
        done = run_program(*arguments, environment=environment)
        # A newer copy that was renamed has replaced the signing key, which no restore repeats.
        left = re.findall(r"before callers return:\n((?:  .*\n)+)", done.stdout)
        assert all(line.endswith("LogKeyRotated") for line in "".join(left).splitlines()), done
        is_undone = "--undo-restrictions" in arguments
        assert done.returncode == (5 if left and not is_undone else 0), done
        return str(done.stdout)

    def new_path(self, name: str) -> pathlib.Path:
        return pathlib.Path(self.server.directory, f"{name}-{next(self.numbers)}")

    def start(self) -> None:
        self.server.start()
        self.root = self.server.client(self.server.root_token)
        self.gateway = self.server.client()

    def pass_hours(self) -> None:
        """They are many enough that a period which reaches into an earlier step is too wide."""
        self.clock.move(self.chance.randrange(3 * HOUR, 6 * HOUR))

    def moment(self) -> float:
        """Returns the time, a millisecond apart from everything before and after."""
        now = float(self.clock.now()) + 0.001
        wait_past(now - self.clock.ahead)
        return now

    @contextlib.contextmanager
    def fact(self, kind: str, key: str) -> Iterator[None]:
        begin = self.moment()
        yield
        self.facts.append(Fact(kind, key, begin, self.clock.now()))

    def create_key(self, scopes: list[str]) -> str:
        begin = self.moment()
        body = {"name": "model", "environment": "live", "scopes": scopes}
        made = aged.ok(self.root.post(f"/v1/workspaces/{HOME}/keys", body))
        key: str = made["key"]["id"]
        for kind in ("key", "wildcard") if "*" in scopes else ("key",):
            self.facts.append(Fact(kind, key, begin, self.clock.now()))
        self.timeline.tokens[key] = made["token"]
        return key

    def revoke(self, key: str) -> None:
        with self.fact("revocation", key):
            aged.ok(self.root.post(f"/v1/keys/{key}:revoke", {}))
        self.timeline.revoked.append(key)

    def check(self, key: str) -> None:
        code = "revoked" if key in self.timeline.revoked else "valid"
        with self.fact(f"{code} check", key):
            verdict = aged.ok(self.gateway.post("/v1/verify", {"token": self.timeline.tokens[key]}))
        assert verdict["code"] == code, verdict

    def request(self, key: str) -> None:
        with self.fact("request", key):
            aged.ok(self.root.get(REQUEST_ROUTE.format(id=key)))

    def read(self, key: str) -> None:
        with self.fact("read", key):
            aged.ok(self.root.get(READ_ROUTE.format(id=key)))

    def wait_for_flush(self) -> None:
        """No crash can lose a check from before `flushed`."""
        self.flushed = self.moment()
        self.check(self.probe)

        def is_recorded() -> bool:
            last = aged.ok(self.root.get(f"/v1/keys/{self.probe}/usage"))["lastUsedAt"]
            return bool(last and seconds_of(last) >= self.flushed - 0.001)

        eventually(is_recorded, 20, "a flush of checks")

    def work(self) -> None:
        """Two busy moments within an hour, so that counts of the first are still in memory."""
        next_hour = HOUR - int(self.clock.now()) % HOUR
        for pause in (next_hour, self.chance.randrange(5 * 60, 50 * 60)):
            self.clock.move(pause)
            self.wait_for_flush()
            new = self.create_key(["*"])
            self.create_key(["leads:read"])
            known, revoked = list(self.timeline.tokens), self.timeline.revoked
            self.revoke(self.chance.choice([key for key in known[1:] if key not in revoked]))
            keys = (new, revoked[-1], self.chance.choice(known))
            actions = list(itertools.product((self.check, self.request, self.read), keys))
            for action, key in self.chance.sample(actions, len(actions)):
                for _ in range(self.chance.randint(2, 3)):
                    action(key)

    def resume(self, cause: str, begin: float) -> None:
        self.start()
        self.timeline.losses.append(Loss(cause, begin, self.clock.now()))

    def stop(self) -> None:
        self.server.stop()
        self.pass_hours()
        self.start()

    def crash(self) -> None:
        self.server.kill()
        self.pass_hours()
        self.resume("crash", self.flushed)

    def live_backup(self, *flags: object) -> None:
        path = self.new_path("backup")
        self.run("backups", "create", "--to", path, *flags)
        path.with_suffix(".key").touch(0o600)
        path.with_suffix(".key").write_bytes((self.server.data / "log.key").read_bytes())
        self.backups.append((path, self.flushed, copy.deepcopy(self.timeline)))

    def cold_backup(self) -> None:
        self.server.stop()
        self.live_backup("--data", self.server.data)
        self.start()

    def restore(self, *flags: object) -> None:
        """Restores any backup, even of a timeline that an earlier restore has abandoned."""
        self.go_back(*self.chance.choice(self.backups), *flags)

    def restore_with_copy(self) -> None:
        """The same beside the running ledger, whose revocations must hold."""
        path, begin, timeline = self.chance.choice(self.backups)
        own, saved = self.server.data / "log.key", path.with_suffix(".key")
        is_same = own.read_bytes() == saved.read_bytes()
        flags = ("--log-key", own) if is_same else ("--log-key", saved, "--with", own.parent)
        self.go_back(path, begin, timeline, *flags, known=tuple(self.timeline.revoked))

    def restore_renamed(self) -> None:
        self.restore("--origin", f"keys.example/{next(self.numbers)}")

    def restore_undoing(self) -> None:
        self.restore_until("--undo-restrictions")

    def restore_until(self, *undoing: str) -> None:
        """Cuts a new backup off at this moment."""
        begin, timeline = self.flushed, copy.deepcopy(self.timeline)
        seq = self.root.get("/v1/me").seq
        self.pass_hours()
        self.work()
        self.live_backup()
        known = () if undoing else tuple(self.timeline.revoked)
        self.go_back(self.backups[-1][0], begin, timeline, "--until", seq, *undoing, known=known)

    def go_back(
        self,
        path: pathlib.Path,
        begin: float,
        timeline: Timeline,
        *flags: object,
        known: tuple[str, ...] = (),
    ) -> None:
        """`known` has the keys that a newer copy shows as revoked."""
        data = self.new_path("ledger")
        flags = flags or ("--log-key", path.with_suffix(".key"))
        self.run("restore", "--from", path, "--data", data, *flags)
        # The old server goes on until the restored one takes over.
        self.work()
        self.server.stop()
        self.server.data, self.timeline = data, copy.deepcopy(timeline)
        self.resume("restore", begin)
        self.check_all(known)

    def check_all(self, known: tuple[str, ...]) -> None:
        """After a loss, exactly the keys are revoked that were before it, or are known to be."""
        tokens, revoked = self.timeline.tokens, self.timeline.revoked
        revoked += [key for key in known if key in tokens and key not in revoked]
        for key in tokens:
            self.check(key)

    def recover(self) -> None:
        """The disk loses what is written from now on."""
        begin, timeline = self.flushed, copy.deepcopy(self.timeline)
        with self.server.paused():
            log = max((self.server.data / "ledger").glob("*.log"))
            size = log.stat().st_size
        self.work()
        self.server.kill()
        with log.open("r+b") as file:
            file.seek(size + 16)
            file.write(b"\xff" * 64)
        said = self.run("recover", "--before-damage", "--data", self.server.data)
        self.timeline = timeline
        self.resume("recovery", begin)
        self.check_all(tuple(re.findall(r"KeyRevoked +(\w+)", said)))

    def remove_details(self) -> None:
        """Sets a rule of one day, until it has removed today's details but not tomorrow's."""
        # After an old backup, the ledger's time has jumped, which pauses removals for a week.
        restores = [loss for loss in self.timeline.losses if loss.cause == "restore"]
        jumps = [loss.end for loss in restores if loss.end - loss.begin > 2 * DAY]
        while self.clock.now() < max(jumps, default=0) + 7 * DAY:
            self.clock.move(DAY)
        ends = {}
        for name, kind in (("details", "KeysUsed"), ("reads", "HistoryRead")):
            page = aged.ok(self.root.get(f"/v1/events?type={kind}&order=newest&limit=1"))
            ends[name] = page["items"][0]["seq"]
        aged.import_keys(self.root, f"filler-{next(self.numbers)}", aged.BUNDLE)
        midnight = (self.clock.now() // DAY + 1) * DAY
        self.clock.move_to(midnight + 6 * HOUR)
        self.work()
        self.clock.move(DAY)
        aged.ok(self.root.put(aged.RULE, dict.fromkeys(ends, "1d")))
        today = rfc3339(self.clock.now())[:10]
        eventually(lambda: aged.summary_day(self.root) == today, 20, "a summary")
        self.server.stop()
        if self.keeps_archive:
            self.timeline.archive = self.export()
        # Nothing is removed in the hour after a summary or a change of the rule.
        self.clock.move(2 * HOUR)
        self.start()
        eventually(
            lambda: all(aged.is_removed(self.root, seq) for seq in ends.values()), 20, "the removal"
        )
        aged.ok(self.root.put(aged.RULE, dict.fromkeys(ends, None)))
        self.timeline.losses.append(Loss("retention", -float("inf"), midnight))

    def export(self) -> pathlib.Path:
        path = self.new_path("export")
        flags: list[object] = ["--data", self.server.data, "--format", "tiles", "--to", path]
        if self.timeline.archive:
            flags += ["--archive", self.timeline.archive]
        elif any(loss.cause == "retention" for loss in self.timeline.losses):
            flags += ["--allow-removed"]
        self.run("audit", "export", *flags)
        return path


@contextlib.contextmanager
def new_history(chance: random.Random, keeps_archive: bool) -> Iterator[History]:
    with contextlib.closing(Server(("--usage-flush-interval", "50ms"))) as server:
        yield History(server, chance, keeps_archive)

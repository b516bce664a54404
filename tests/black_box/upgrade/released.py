"""The released programs, which tests/released/build makes, and servers that run them.

They are looked for in build/released/COMMIT/keyledger, or below the directory that
KEYLEDGER_RELEASED names.
"""

import dataclasses
import os
import pathlib

from harness.budget import budget
from harness.light_edge import LightEdge
from harness.program import BINARY, NO_DISK_GUARD, ROOT, HarnessError, run_program

PLACE = pathlib.Path(os.environ.get("KEYLEDGER_RELEASED") or ROOT / "build" / "released")
COMMITS = ROOT / "tests" / "released" / "commits.txt"


@dataclasses.dataclass(frozen=True)
class Program:
    """A released program, or today's, which has no commit."""

    commit: str | None = None
    format: int | None = None  # the highest that a released program reads
    format_max: int | None = None

    @property
    def binary(self):
        if not self.commit:
            return BINARY
        path = PLACE / self.commit / "keyledger"
        if not path.is_file():
            raise HarnessError(f"{path} is missing: run tests/released/build")
        return path

    @property
    def first_format(self):
        """What a release makes of a new ledger. Since 0.5.0, that is its highest format."""
        return self.format if self.format >= 6 else 2

    def held_to(self, format_max):
        return dataclasses.replace(self, format_max=format_max)


def read_releases():
    lines = [line.split() for line in COMMITS.read_text().splitlines() if line[:1] not in "#"]
    return [Program(commit, int(highest)) for commit, highest in lines]


TODAY = Program()
ALL_RELEASES = read_releases()
# The ones that tests/released/build makes.
RELEASES = budget(ALL_RELEASES[-1:], ALL_RELEASES)
# These lack the features of format 4, and the routes and proofs that came with them.
BEFORE_FORMAT_4 = [release for release in ALL_RELEASES if release.format < 4]
BY_COMMIT = {release.commit: release for release in ALL_RELEASES}
# Only a long run builds these, so suites.py leaves the files that run them out of a short one.
RELEASE_0_3_0, RELEASE_0_4_0 = BY_COMMIT["48c2894"], BY_COMMIT["6b93a22"]


def releases_reading(format):
    return [release for release in RELEASES if release.format >= format]


def formats_added_by(release):
    """A release that added none still counts for its highest."""
    earlier = [one.format for one in ALL_RELEASES[: ALL_RELEASES.index(release)]]
    return range(min(max(earlier, default=0) + 1, release.format), release.format + 1)


def programs_below(format):
    """The releases that can't read a format. If none is built, the newest is held below it."""
    older = [release for release in RELEASES if release.format < format]
    return older or [Program(RELEASES[-1].commit, format - 1, format_max=format - 1)]


class RunsProgram:
    """For a kind of Server: `program` is what runs on its directory from the next start on."""

    program = TODAY

    @property
    def binary(self):
        return self.program.binary

    def command(self, listen):
        command = super().command(listen)
        if self.program.commit == "c3b1834":  # which has no disk guard
            at = command.index(NO_DISK_GUARD[0])
            del command[at : at + len(NO_DISK_GUARD)]
        if self.program.format_max:
            command += ["--format-max", self.program.format_max]
        return command

    def run(self, *arguments, environment=None):
        """Runs a command of its program, which must succeed. Returns the standard output."""
        environment = (self.environment or {}) | (environment or {})
        if self.is_running():
            environment["KEYLEDGER_URL"] = f"http://{self.host}:{self.port}"
            environment["KEYLEDGER_TOKEN"] = self.root_token
        result = run_program(*arguments, binary=self.binary, environment=environment)
        if result.returncode != 0:
            raise HarnessError(f"{result.args}: exit {result.returncode}\n{result.stderr}")
        return result.stdout

    def init(self, environment=None):
        flags = ("--format", self.format) if self.format and not self.program.commit else ()
        printed = self.run("init", "--data", self.data, *flags, environment=environment)
        self.root_token = printed.strip()
        return self.root_token


class AgedLightEdge(RunsProgram, LightEdge):
    pass


def add_case(module, bases, name, **members):
    """Adds a class of tests to the globals of a module, where unittest finds it."""
    module[name] = type(name, bases, {"__module__": module["__name__"], **members})

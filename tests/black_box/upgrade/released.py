"""The last release, which tests/released/build makes, and servers that run it or today's program.

It is looked for in build/released/COMMIT/keyledger, or below the directory that KEYLEDGER_RELEASED
names.
"""

import dataclasses
import os
import pathlib

from harness.cluster import Node
from harness.light_edge import LightEdge
from harness.program import BINARY, ROOT, HarnessError, run_program

PLACE = pathlib.Path(os.environ.get("KEYLEDGER_RELEASED") or ROOT / "build" / "released")
LAST = ROOT / "tests" / "released" / "last.txt"


@dataclasses.dataclass(frozen=True)
class Program:
    """The released program, or today's, which has no commit."""

    commit: str | None = None
    format_max: int | None = None

    @property
    def binary(self):
        if not self.commit:
            return BINARY
        path = PLACE / self.commit / "keyledger"
        if not path.is_file():
            raise HarnessError(f"{path} is missing: run tests/released/build")
        return path

    def held_to(self, format_max):
        return dataclasses.replace(self, format_max=format_max)


TODAY = Program()
COMMIT, *WRITTEN = LAST.read_text().splitlines()[-1].split()
RELEASE = Program(COMMIT)
RELEASED_FORMATS = [int(number) for number in WRITTEN]


class RunsProgram:
    """For a kind of Server: `program` is what runs on its directory from the next start on."""

    program = TODAY

    @property
    def binary(self):
        return self.program.binary

    def command(self, listen):
        command = super().command(listen)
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
            raise HarnessError(
                f"{result.args}: exit {result.returncode}\n{result.stdout[-2000:]}{result.stderr}"
            )
        return result.stdout

    def init(self, environment=None):
        if held := self.format or self.program.format_max:
            environment = (environment or {}) | {"KEYLEDGER_FORMAT_MAX": str(held)}
        printed = self.run("init", "--data", self.data, environment=environment)
        self.root_token = printed.strip()
        return self.root_token


class AgedNode(RunsProgram, Node):
    def __init__(self, program, arguments=()):
        super().__init__(arguments)
        self.program = program


class AgedLightEdge(RunsProgram, LightEdge):
    pass


def add_case(module, bases, name, **members):
    """Adds a class of tests to the globals of a module, where unittest finds it."""
    module[name] = type(name, bases, {"__module__": module["__name__"], **members})

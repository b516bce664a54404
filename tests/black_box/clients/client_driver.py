"""Installs client libraries and talks to their drivers. client_cases.py has the protocol."""

import contextlib
import functools
import http.client
import json
import re
import select
import shutil
import signal

from harness.client import PATIENCE, TIMEOUT_SECONDS, Answer, Client
from harness.deadline import connect
from harness.program import ROOT, START_SECONDS, Child, run_program

# The first run fetches build tools.
INSTALL_SECONDS = 300 * PATIENCE
LISTENING = re.compile(r"^listening (\d+)$")


def run(*command, cwd=None, environment=None):
    """The standard output of a command that must succeed."""
    program, *arguments = command
    if not shutil.which(program):
        raise AssertionError(f"{program} is missing: install it")
    result = run_program(
        *arguments, binary=program, cwd=cwd, environment=environment, timeout=INSTALL_SECONDS
    )
    if result.returncode != 0:
        raise AssertionError(f"{command}: exit {result.returncode}\n{result.stdout}{result.stderr}")
    return result.stdout


def git(repository, *arguments):
    identity = ("-c", "user.name=Test", "-c", "user.email=test@example.com")
    return run("git", *identity, *arguments, cwd=repository)


def repository_of(folder, place):
    """Makes `place` a git repository with the working tree's `folder`, at the same path."""
    listed = run("git", "ls-files", "-z", "-co", "--exclude-standard", folder, "LICENSE", cwd=ROOT)
    for name in listed.split("\0"):
        if (ROOT / name).is_file():
            (place / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, place / name)
    git(place, "init", "--quiet", "--initial-branch=main")
    git(place, "add", ".")
    git(place, "commit", "--quiet", "--message=Snapshot")
    return place


def debians(program):
    """On other systems it is the one in PATH."""
    return shutil.which(program, path="/usr/bin") or program


@functools.cache
def oldest(program):
    """The oldest Go or Node that the libraries support."""
    run(ROOT / "tools" / "conda-tools", f"oldest-{program}")
    return str(ROOT / "build" / f"oldest-{program}" / "bin" / program)


def code_blocks(readme, language):
    return re.findall(rf"^```{language}(?: [^\n]*)?\n(.*?)^```$", readme.read_text(), re.M | re.S)


class Visit:
    """A request to a guarded route on a connection of its own, whose answer is read later."""

    def __init__(self, port):
        self.connection = http.client.HTTPConnection("127.0.0.1", port)
        self.connection.sock = connect(("127.0.0.1", port), TIMEOUT_SECONDS)

    def send(self, token, path="/leads", headers=()):
        self.connection.request("GET", path, headers={"X-Api-Key": token, **dict(headers)})

    def hang_up(self):
        self.connection.close()

    def has_answer(self):
        return bool(select.select([self.connection.sock], [], [], 0)[0])

    def answer(self):
        with contextlib.closing(self.connection):
            response = self.connection.getresponse()
            return Answer(response.status, response.headers, response.read())


class Application:
    """What a driver serves on one port."""

    def __init__(self, port):
        self.http = Client("127.0.0.1", port)

    def attempt(self, op, **arguments):
        answer = self.http.post("/driver", {"op": op, **arguments})
        assert answer.status == 200, answer
        return answer.json

    def do(self, op, **arguments):
        outcome = self.attempt(op, **arguments)
        assert "error" not in outcome, outcome
        return outcome["result"]

    def error(self, op, **arguments):
        outcome = self.attempt(op, **arguments)
        assert "error" in outcome, outcome
        return outcome["error"]

    def visit(self, token=None, headers=(), method="GET"):
        """A request to the guarded route."""
        return self.http.request(method, "/leads", headers=headers, token=token)


class Driver(Application):
    """A running driver."""

    def __init__(self, command, settings, log_path):
        program, *arguments = command
        self.child = Child(arguments, log_path, {"DRIVER": json.dumps(settings)}, program)
        listening = self.child.wait_for_line(LISTENING, START_SECONDS)
        if not listening:
            self.child.end()
            raise AssertionError(f"the driver did not start:\n{log_path.read_text()}")
        super().__init__(int(listening.group(1)))
        self.visits = []

    def close(self):
        for visit in self.visits:
            visit.connection.close()
        self.http.close()
        self.child.end()

    def begin_visit(self, token, path="/leads", headers=()):
        visit = self._new_visit()
        visit.send(token, path, headers)
        return visit

    def begin_visits(self, tokens):
        """The driver is paused meanwhile, so that it finds all the requests at once."""
        visits = [self._new_visit() for _ in tokens]
        try:
            self.child.pause()
            for visit, token in zip(visits, tokens, strict=True):
                visit.send(token)
        finally:
            self.child.signal(signal.SIGCONT)
        return visits

    def _new_visit(self):
        self.visits.append(Visit(self.http.port))
        return self.visits[-1]

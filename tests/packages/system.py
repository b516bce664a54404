"""A system of its own, to install and use a package in: a folder with Debian, and what runs
there."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PACKAGES = pathlib.Path(os.environ["KEYLEDGER_PACKAGES"])
ROOTS = pathlib.Path(os.environ["KEYLEDGER_ROOTS"])
VERSION = os.environ["KEYLEDGER_VERSION"]
# A deb is for the release that it was made on, and these tests run on Debian 12.
DEB_13 = os.environ.get("KEYLEDGER_DEB_13", "")
needs_deb_13 = unittest.skipUnless(
    DEB_13, "KEYLEDGER_DEB_13 names no deb that was made on Debian 13"
)

SYSTEMD = ("/lib/systemd/systemd", "--show-status=no", "systemd.unified_cgroup_hierarchy=1")
IDLE = ("/usr/bin/tail", "-f", "/dev/null")
START_SECONDS = 30
PROGRAM_SECONDS = 300
POLL_SECONDS = 0.05
UNAVAILABLE = 7
# Commands that succeed only if the server can read the system's time zones.
CALENDAR_QUOTA = (
    "workspaces create zones --name Zones --prefix zo --environment live",
    "keys create --workspace zones --environment live --name monthly --scopes leads:read"
    " --quota 10/month --time-zone Asia/Calcutta",
)


def package(ending: str) -> pathlib.Path:
    """The one package with such a name."""
    (found,) = (path for path in PACKAGES.iterdir() if path.match(f"keyledger?{VERSION}{ending}"))
    return found


class System:
    """`release` names an archive in KEYLEDGER_ROOTS, such as debian-12."""

    def __init__(self, release: str) -> None:
        self.place = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-system-", dir=ROOTS))
        self.root = self.place / "root"
        self.root.mkdir()
        archive = ROOTS / f"{release}.tar"
        subprocess.run(["tar", "-xpf", archive, "-C", self.root], check=True)
        self.first: subprocess.Popen[bytes] | None = None
        self.inside = 0

    def apt(self, *arguments: str) -> str:
        """Before the start: the system that runs has no network."""
        shutil.copy("/etc/resolv.conf", self.root / "etc/resolv.conf")
        command = [
            "chroot",
            str(self.root),
            "env",
            "DEBIAN_FRONTEND=noninteractive",
            "apt-get",
            "-q",
        ]
        if not any((self.root / "var/lib/apt/lists").glob("*Packages*")):
            subprocess.run([*command, "update"], stdout=subprocess.DEVNULL, check=True)
        result = subprocess.run(
            [*command, "-y", "--no-install-recommends", *arguments],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PROGRAM_SECONDS,
        )
        if result.returncode != 0:
            raise AssertionError(result.stdout)
        return result.stdout

    def add(self, file: pathlib.Path, to: str) -> None:
        place = self.root / to.lstrip("/")
        place.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, place)

    def install_deb(self, deb: pathlib.Path) -> str:
        self.add(deb, "/root/keyledger.deb")
        return self.apt("install", "/root/keyledger.deb")

    def install_archive(self) -> None:
        """The tar.gz, as INSTALL.txt says."""
        archive = package("-linux-*.tar.gz")
        subprocess.run(["tar", "-xzf", archive, "-C", self.root / "opt"], check=True)
        (unpacked,) = (self.root / "opt").iterdir()
        unpacked.rename(self.root / "opt/keyledger")
        (self.root / "usr/local/bin/keyledger").symlink_to("/opt/keyledger/bin/keyledger")

    def start(self, init: tuple[str, ...]) -> None:
        with (self.place / "console.log").open("wb") as log:
            self.first = subprocess.Popen(
                [HERE / "enter.sh", self.root, *init],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
            )
        # The first process is the child of `unshare`, which this process has become.
        children = pathlib.Path(f"/proc/{self.first.pid}/task/{self.first.pid}/children")
        end = time.monotonic() + START_SECONDS
        while not self._is_started(children, init[0]):
            if self.first.poll() is not None or time.monotonic() > end:
                raise AssertionError((self.place / "console.log").read_text())
            time.sleep(POLL_SECONDS)
        # "degraded" has a unit that failed: a system without a console has one for its console.
        question = "systemctl is-system-running --wait"
        while init == SYSTEMD and self.attempt(question).stdout not in ("running\n", "degraded\n"):
            if time.monotonic() > end:
                raise AssertionError((self.place / "console.log").read_text())
            time.sleep(POLL_SECONDS)

    def _is_started(self, children: pathlib.Path, program: str) -> bool:
        words = children.read_text().split() if children.exists() else []
        if not words:
            return False
        self.inside = int(words[0])
        command = pathlib.Path(f"/proc/{self.inside}/cmdline").read_bytes()
        return command.startswith(program.encode())

    @staticmethod
    def wait_for(condition: Callable[[], bool], what: str, seconds: int = START_SECONDS) -> None:
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end:
                raise AssertionError(f"{what}: not within {seconds} s")
            time.sleep(POLL_SECONDS)

    def state_of(self, unit: str, question: str = "is-enabled") -> str:
        """Such as "enabled", whatever the exit code."""
        return self.attempt(f"systemctl {question} {unit}").stdout.strip()

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        """Runs a script in the running system, as root."""
        environment = ["env", "-i", "HOME=/root", "LC_ALL=C.UTF-8"]
        path = "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        return subprocess.run(
            ["nsenter", f"--target={self.inside}", "--all"]
            + [*environment, path, "sh", "-euc", f"cd /root; {script}"],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=PROGRAM_SECONDS,
        )

    def run(self, script: str) -> str:
        """What a script that must succeed prints, without blanks around it."""
        return self._answer(script, self.attempt(script))

    @staticmethod
    def _answer(script: str, result: subprocess.CompletedProcess[str]) -> str:
        if result.returncode != 0:
            raise AssertionError(f"{script}\nended with {result.returncode}:\n{result.stderr}")
        return result.stdout.strip()

    def run_when_served(self, script: str) -> str:
        """The same, tried again while no server answers (exit code 7)."""
        end = time.monotonic() + START_SECONDS
        while (result := self.attempt(script)).returncode == UNAVAILABLE:
            if time.monotonic() > end:
                log = self.attempt("journalctl --no-pager --unit keyledger | tail -20").stdout
                raise AssertionError(f"no server answers; its log:\n{log}")
            time.sleep(POLL_SECONDS)
        return self._answer(script, result)

    @staticmethod
    def _remove_control_groups(number: int) -> None:
        end = time.monotonic() + START_SECONDS
        for top in pathlib.Path("/sys/fs/cgroup").glob(f"**/keyledger-test-{number}"):
            for group in sorted((file.parent for file in top.rglob("cgroup.procs")), reverse=True):
                # Busy until the last of its processes is gone.
                while group.exists():
                    try:
                        group.rmdir()
                    except OSError:
                        if time.monotonic() > end:
                            raise
                        time.sleep(POLL_SECONDS)

    @classmethod
    def end(cls, first: subprocess.Popen[bytes]) -> None:
        """With all that runs in its namespaces."""
        first.kill()
        first.wait()
        cls._remove_control_groups(first.pid)

    def close(self) -> None:
        if self.first:
            self.end(self.first)
        shutil.rmtree(self.place)

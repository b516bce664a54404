"""The Debian package, on a machine with systemd that has never seen the sources."""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import unittest

from system import CALENDAR_QUOTA, DEB_13, HERE, IDLE, ROOT, SYSTEMD, System, needs_deb_13, package

RELEASED = os.environ.get("KEYLEDGER_RELEASED")
WITH_ROOT_KEY = "export KEYLEDGER_TOKEN=$(cat root.key);"


def create_key(name: str) -> str:
    return (
        f"{WITH_ROOT_KEY} keyledger keys create --workspace system --environment admin --quiet"
        f" --scopes keys:read --name {name} >{name}.key"
    )


def newer(deb: pathlib.Path, place: pathlib.Path) -> pathlib.Path:
    """The same package under a later version."""
    unpacked, built = place / "newer", place / "newer.deb"
    subprocess.run(["dpkg-deb", "--raw-extract", deb, unpacked], check=True)
    control = unpacked / "DEBIAN/control"
    control.write_text(re.sub(r"(?m)^Version: [^~\n]*", r"\g<0>.1", control.read_text()))
    subprocess.run(["dpkg-deb", "--root-owner-group", "--build", unpacked, built], check=True)
    return built


class DebianPackage(unittest.TestCase):
    release, deb = "debian-12", package("~*.deb")

    def setUp(self) -> None:
        self.system = System(self.release)
        self.addCleanup(self.system.close)
        self.said = self.system.install_deb(self.deb)

    def test_its_page_in_the_manual(self) -> None:
        self.system.start(IDLE)
        page = self.system.run("zcat /usr/share/man/man1/keyledger.1.gz")
        self.assertIn("\n.SS keyledger keys create\n", page)

    def test_the_greeting_names_the_installed_manual(self) -> None:
        system = self.system
        system.start(IDLE)
        system.run("touch greeting; keyledger serve --dev >greeting 2>&1 &")
        system.wait_for(lambda: "quick-start.md" in system.run("cat greeting"), "the greeting")
        self.assertEqual(system.run("head -1 $(grep -o '^/.*start.md' greeting)"), "# Quick start")
        system.run("cd /usr/share/doc/keyledger; ls README.md tools/SETTINGS.md http/openapi.yaml")
        pages = " ".join(str(page.relative_to(ROOT)) for page in ROOT.glob("docs/**/*.md"))
        system.run(f"cd /usr/share/doc/keyledger; ls {pages} tools/clients/python/README.md")

    def test_every_unit_is_installed_but_not_enabled(self) -> None:
        self.system.start(SYSTEMD)
        for unit in ROOT.glob("tools/*.service"):
            self.assertEqual(self.system.state_of(unit.name), "disabled")
            text = self.system.run(f"systemctl cat {unit.name}")
            self.assertIn("ExecStart=/usr/bin/keyledger", text)

    def test_a_new_server(self) -> None:
        system = self.system
        self.assertIn("keyledger init --data /var/lib/keyledger", self.said)
        system.start(SYSTEMD)

        # A server without a ledger waits for somebody to decide whose node it is.
        self.assertEqual(system.state_of("keyledger"), "disabled")
        self.assertEqual(
            system.run("stat -c '%U %G %a' /var/lib/keyledger"), "keyledger keyledger 700"
        )

        system.run("keyledger init --data /var/lib/keyledger --root-key-file root.key")
        owners = system.run("find /var/lib/keyledger -printf '%u %g\\n' | sort -u")
        self.assertEqual(owners, "keyledger keyledger")
        system.run("systemctl enable --now keyledger")
        exposure = system.run("systemd-analyze security --no-pager keyledger | tail -1")
        self.assertRegex(exposure, r"exposure level for keyledger.service: [01]\.\d OK")

        system.run_when_served(create_key("first"))
        for command in CALENDAR_QUOTA:
            system.run(f"{WITH_ROOT_KEY} keyledger {command}")
        system.run("systemctl reload keyledger")
        system.run("keyledger verify --file first.key")
        key = system.run(
            f"{WITH_ROOT_KEY} keyledger tokens find --file first.key | grep -o 'key_[0-9A-Z]*'"
        )
        system.run(f"{WITH_ROOT_KEY} keyledger keys revoke {key.split()[0]} --yes")
        self.assertEqual(system.attempt("keyledger verify --file first.key").returncode, 4)

        self.upgrade_and_purge()

    def upgrade_and_purge(self) -> None:
        system = self.system
        system.run_when_served(create_key("second"))
        system.run("echo 'stop_delay = \"1s\"' >>/etc/keyledger/keyledger.toml")
        before = system.run("systemctl show --property MainPID keyledger")
        system.add(newer(self.deb, system.place), "/root/newer.deb")
        system.run("dpkg --install newer.deb")
        self.assertNotEqual(system.run("systemctl show --property MainPID keyledger"), before)
        self.assertEqual(system.state_of("keyledger"), "enabled")
        self.assertIn("stop_delay", system.run("cat /etc/keyledger/keyledger.toml"))
        system.run_when_served("keyledger verify --file second.key")

        said = system.run("dpkg --purge keyledger")
        self.assertIn("what is in /var/lib/keyledger was kept", said)
        self.assertEqual(system.attempt("ls /etc/keyledger").returncode, 2)
        self.assertIn("checkpoint", system.run("ls /var/lib/keyledger"))

        # It comes back with the package, and with the same owner.
        system.run("dpkg --install keyledger.deb && systemctl start keyledger")
        system.run_when_served("keyledger verify --file second.key")

    @unittest.skipUnless(RELEASED, "KEYLEDGER_RELEASED names no program of the first release")
    def test_after_an_installation_by_hand(self) -> None:
        if self.release != "debian-12":
            self.skipTest("the first release was built only for Debian 12")
        system = self.system
        system.apt("purge", "keyledger")  # its libraries stay
        system.add(pathlib.Path(RELEASED or ""), "/usr/local/bin/keyledger")
        system.add(HERE / "released.service", "/etc/systemd/system/keyledger.service")
        system.start(SYSTEMD)
        system.run(
            """
            userdel keyledger
            useradd --system keyledger
            install -d -o keyledger -g keyledger -m 0700 /var/lib/keyledger
            runuser -u keyledger -- keyledger init --data /var/lib/keyledger >root.key
            install -D -m 0600 /var/lib/keyledger/log.key /etc/keyledger/log.key
            rm /var/lib/keyledger/log.key
            echo 'data = "/var/lib/keyledger"' >/etc/keyledger/keyledger.toml
            systemctl enable --now keyledger
            """
        )
        system.run_when_served(create_key("old"))

        said = system.run("dpkg --install keyledger.deb")
        self.assertIn("/etc/systemd/system/keyledger.service was installed by hand", said)
        settings = system.run("cat /etc/keyledger/keyledger.toml")
        self.assertEqual(settings, 'data = "/var/lib/keyledger"')
        program = "readlink /proc/$(systemctl show --property MainPID --value keyledger)/exe"
        self.assertEqual(system.run(program), "/usr/local/bin/keyledger")
        system.run("keyledger verify --file old.key")

        steps = [line.strip() for line in said.splitlines() if line.startswith("    sudo ")]
        self.assertEqual(len(steps), 4)
        system.run("\n".join(step.removeprefix("sudo ") for step in steps))
        self.assertEqual(system.run(program), "/usr/bin/keyledger")
        system.run_when_served("keyledger verify --file old.key")
        system.run(create_key("new"))
        self.assertEqual(system.state_of("keyledger"), "enabled")


@needs_deb_13
class OnDebian13(DebianPackage):
    release, deb = "debian-13-apt", pathlib.Path(DEB_13)


if __name__ == "__main__":
    unittest.main()

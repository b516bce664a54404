"""The archive with its libraries, on another distribution that has nothing but its essential
packages."""

from __future__ import annotations

import platform
import shutil
import subprocess
import unittest

from system import IDLE, ROOT, VERSION, System

OLD_SYSTEM = ROOT / "build/old-glibc"
BUNDLES = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
)


class Archive(unittest.TestCase):
    def setUp(self) -> None:
        self.system = System("debian-13")
        self.addCleanup(self.system.close)
        self.system.install_archive()
        self.system.start(IDLE)

    def revoke_a_key(self, program: str) -> None:
        system = self.system
        self.assertIn(VERSION, system.run(f"{program} --version"))
        token = system.run(f"{program} init --data ledger")
        system.run(f"{program} serve --data ledger >server.log 2>&1 &")
        client = f"KEYLEDGER_TOKEN={token} {program}"
        create = "keys create --workspace system --environment admin --name first"
        system.run_when_served(f"{client} {create} --scopes keys:read --quiet >first.key")
        system.run(f"{program} verify <first.key")
        key = system.run(f"{client} tokens find <first.key | grep -om1 'key_[0-9A-Z]*'").split()[0]
        system.run(f"{client} keys revoke {key} --yes")
        self.assertEqual(system.attempt(f"{program} verify <first.key").returncode, 4)
        # The parser throws an exception, which must work with the archive's libgcc_s.
        self.assertEqual(system.attempt(f"{program} keys list --workspace").returncode, 2)

    def test_it_runs_where_no_library_is_installed(self) -> None:
        self.revoke_a_key("keyledger")

    @unittest.skipUnless(platform.machine() == "x86_64", "the old libraries are for x86-64")
    def test_it_runs_on_glibc_2_34(self) -> None:
        subprocess.run([ROOT / "tools/conda-tools", "old-glibc"], check=True)
        (libraries,) = OLD_SYSTEM.glob("*-conda-linux-gnu/sysroot/lib64")
        old = self.system.root / "old"
        unneeded = shutil.ignore_patterns("*.a", "gconv", "locale")
        shutil.copytree(libraries, old / "lib64", symlinks=True, ignore=unneeded)
        shutil.copy(OLD_SYSTEM / "lib/libgcc_s.so.1", old / "lib64")
        self.system.run("for d in dev opt proc; do mkdir /old/$d; mount --rbind /$d /old/$d; done")
        self.assertIn("version 2.34", self.system.run("chroot /old /lib64/libc.so.6"))
        # The loader then looks up every symbol at once, also those that this test never calls.
        self.revoke_a_key("LD_BIND_NOW=1 chroot /old /opt/keyledger/bin/keyledger")

    def test_it_finds_the_authorities_of_each_distribution(self) -> None:
        system = self.system
        new = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout tls.key -out tls.pem"
        subprocess.run(
            [*new.split(), "-addext", "subjectAltName=IP:127.0.0.1"],
            cwd=system.root / "root",
            check=True,
            capture_output=True,
        )
        system.run("keyledger init --data ledger --root-key-file root.key")
        system.run("keyledger serve --data ledger --tls-cert tls.pem --tls-key tls.key >log 2>&1 &")
        call = "keyledger workspaces list --url https://127.0.0.1:8470 --token-file root.key"
        doctor = "keyledger doctor --data ledger"
        system.run_when_served(f"{call} --ca tls.pem")
        self.assertIn("not trusted", system.attempt(call).stderr)
        self.assertIn("warn  public CAs", system.attempt(doctor).stdout)
        for bundle in BUNDLES:
            with self.subTest(bundle):
                system.run(f"rm -f {' '.join(BUNDLES)}; install -D tls.pem {bundle}")
                system.run(call)
                self.assertNotIn("public CAs", system.attempt(doctor).stdout)
                for variable in ("SSL_CERT_FILE", "SSL_CERT_DIR"):
                    self.assertIn("not trusted", system.attempt(f"{variable}=/none {call}").stderr)


if __name__ == "__main__":
    unittest.main()

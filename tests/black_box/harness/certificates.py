"""Certificates as docs/operate/cluster.md has them made."""

import subprocess
import time

from harness.program import tool

NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]


# What `openssl ca` wants, the only command that takes an end to the second.
CA_SETTINGS = """[ca]
default_ca = all
[all]
database = {directory}/index.txt
new_certs_dir = {directory}
rand_serial = yes
default_md = sha256
policy = any
[any]
commonName = supplied
"""


def openssl():
    return tool("openssl", "openssl")


class Certificates:
    """An authority in a directory, and what it signed."""

    def __init__(self, directory, name):
        self.directory, self.name = directory, name
        self.authority = self.made(
            name, "-days", "3650", "-addext", "keyUsage=critical,keyCertSign,cRLSign"
        )[0]

    def made(self, name, *more):
        certificate, key = self.directory / f"{name}.pem", self.directory / f"{name}.key"
        subprocess.run(
            [
                openssl(),
                "req",
                "-x509",
                *NEW_KEY,
                "-subj",
                f"/CN={name}",
                *more,
                "-keyout",
                key,
                "-out",
                certificate,
            ],
            check=True,
            capture_output=True,
        )
        return certificate, key

    def signed(self, name, *more, days=90):
        """Takes the place of an older one of that name."""
        return self.made(
            name,
            "-days",
            str(days),
            "-CA",
            self.authority,
            "-CAkey",
            self.directory / f"{self.name}.key",
            "-addext",
            "basicConstraints=CA:FALSE",
            *more,
        )

    def signed_until(self, name, end):
        """One that ends at that moment, in seconds since 1970."""
        certificate, key = self.directory / f"{name}.pem", self.directory / f"{name}.key"
        request, settings = self.directory / f"{name}.csr", self.directory / "ca.conf"
        settings.write_text(CA_SETTINGS.format(directory=self.directory))
        (self.directory / "index.txt").touch()
        asked = ["-subj", f"/CN={name}", "-keyout", key, "-out", request]
        signed_by = ["-cert", self.authority, "-keyfile", self.directory / f"{self.name}.key"]
        end_text = time.strftime("%y%m%d%H%M%SZ", time.gmtime(end))
        for command in (
            [openssl(), "req", *NEW_KEY, *asked],
            [
                openssl(),
                "ca",
                "-batch",
                "-notext",
                "-config",
                settings,
                *signed_by,
                "-enddate",
                end_text,
                "-in",
                request,
                "-out",
                certificate,
            ],
        ):
            subprocess.run(command, check=True, capture_output=True)
        return certificate, key

    def peer_arguments(self, name):
        """Those of a node with a certificate of its own."""
        certificate, key = self.signed(name)
        return ["--peer-cert", certificate, "--peer-key", key, "--peer-ca", self.authority]

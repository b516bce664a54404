"""Real OpenID Connect providers on loopback, and a client that fills in their login forms."""

import html
import http.client
import pathlib
import re
import shutil
import subprocess
import tempfile
import urllib.parse

from harness.client import PATIENCE, TIMEOUT_SECONDS
from harness.identity_provider import (
    ADMINS,
    CLIENT_ID,
    FORM,
    SERVE_FLAGS,
    finish_body,
    start_sign_in,
)
from harness.program import ROOT, Child, HarnessError, runtime, tool

SOURCES = ROOT / "tests" / "providers"


def installed(name):
    subprocess.run([SOURCES / "install", name], check=True)
    return ROOT / "build" / "providers" / name


def log_in(url, fields):
    """Acts as a browser at the provider, and returns the URL that leads away from it."""
    provider, cookies, body = urllib.parse.urlsplit(url).netloc, {}, None
    for _ in range(10):
        parts = urllib.parse.urlsplit(url)
        if parts.netloc != provider:
            return url
        connection = http.client.HTTPConnection(provider, timeout=TIMEOUT_SECONDS)
        headers = {"Cookie": "; ".join(cookies.values()), "Content-Type": FORM}
        connection.request("POST" if body else "GET", f"{parts.path}?{parts.query}", body, headers)
        response = connection.getresponse()
        page = response.read().decode()
        connection.close()
        for cookie in response.headers.get_all("Set-Cookie", []):
            cookies[cookie.split("=")[0]] = cookie.split(";")[0]
        target, body = response.headers["Location"], None
        if not target:
            form = re.search(r'<form[^>]* action="([^"]+)"', page)
            if not form:
                break
            target, body = html.unescape(form[1]), urllib.parse.urlencode(fields)
        url = urllib.parse.urljoin(url, target)
    raise HarnessError(f"the login ended at {url}:\n{page}")


def code_for(client, **fields):
    """Logs in with these form fields, and returns the body for :finish."""
    started, verifier = start_sign_in(client)
    assert started.status == 200, started
    return finish_body(log_in(started.json["url"], fields), verifier)


class OidcProvider:
    """The npm package oidc-provider. Any login works, and only "ada" is in the group "admins"."""

    def __init__(self, redirect_uri):
        modules = installed("oidc-provider")
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-provider-"))
        self.secret_file, log = self.directory / "secret", self.directory / "log"
        self.secret_file.write_text("a+secret/with:100%=")
        self.serve_flags = [*SERVE_FLAGS, "--identity-client-secret-file", self.secret_file]
        arguments = [SOURCES / "oidc_provider.mjs", modules, redirect_uri, self.secret_file]
        self.child = Child(arguments, log, binary=runtime("node") / "node")
        line = self.child.wait_for_line(re.compile(r"^issuer (\S+)"), 60 * PATIENCE)
        if not line:
            said = log.read_text()
            self.close()
            raise HarnessError(f"oidc-provider did not start:\n{said}")
        self.issuer = line[1]

    def document(self, url):
        sso = {"issuer": self.issuer, "clientId": CLIENT_ID, "label": "Acme", "roles": ADMINS}
        return {"url": url, "sso": sso}

    def close(self):
        self.child.end()
        shutil.rmtree(self.directory, ignore_errors=True)


class Keycloak:
    """A new Keycloak in `directory`, with the administrator admin:admin."""

    def __init__(self, directory, port):
        tool("java", "default-jdk-headless")
        (archive,) = installed("keycloak").glob("*.tar.gz")
        subprocess.run(["tar", "-xf", archive, "--strip-components=1", "-C", directory], check=True)
        # The last two flags keep it from looking for a cluster, and off the system's D-Bus.
        flags = ["--http-host=127.0.0.1", f"--http-port={port}"]
        flags += ["--cache=local", "--spi-storage--sssd--enabled=false"]
        admin = {f"KC_BOOTSTRAP_ADMIN_{part}": "admin" for part in ("USERNAME", "PASSWORD")}
        script = directory / "bin" / "kc.sh"
        self.child = Child(["start-dev", *flags], directory / "log", admin, binary=script)
        self.port = port

    def is_ready(self):
        if self.child.process.poll() is not None:
            raise HarnessError("Keycloak has ended:\n" + "\n".join(self.child.lines))
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS)
        try:
            connection.request("GET", "/realms/master")
            return connection.getresponse().status == 200
        except OSError:
            return False
        finally:
            connection.close()

    def close(self):
        self.child.end()

#!/usr/bin/env python3
"""Serves the console and the portal from their sources, and reloads them when a source changes.

All other requests go to a keyledger that runs on this machine, so a change needs no C++ build.
"""

import argparse
import base64
import contextlib
import hashlib
import http.client
import http.server
import os
import pathlib
import re
import subprocess
import tempfile
import urllib.parse

TOOLS = pathlib.Path(__file__).resolve().parent
WEB = TOOLS.parent / "http/console/web"
PAGE = re.compile(r"/(console|portal/[^/?]+)/(\?.*)?$")
LOOPBACK = ("127.0.0.1", "localhost", "::1")
VERSION_PATH = "/watch-console/version"
RELOAD = """;setInterval(async () => {
  const version = await fetch('%s').then((answer) => answer.text(), () => null);
  if (version && version !== '%s') location.reload();
}, 500);"""
# The proxy needs whole, uncompressed pages, and ends each response by closing the connection.
NOT_PASSED = {"accept-encoding", "if-none-match", "connection", "transfer-encoding"}


class BundleError(Exception):
    """Carries esbuild's messages."""


def page_at(url: str) -> str | None:
    found = PAGE.search(url)
    return found[1].split("/")[0] if found else None


def version() -> str:
    return str(max(path.lstat().st_mtime_ns for path in (WEB, *WEB.rglob("[!.]*"))))


def bundle(page: str) -> dict[str, bytes]:
    """Returns the contents of the page's style and script elements."""
    with tempfile.TemporaryDirectory() as folder:
        command = ["esbuild", str(WEB / f"{page}.tsx"), "--bundle", f"--outdir={folder}"]
        command += ["--charset=utf8", "--target=es2022", "--log-level=warning"]
        command += ['--define:process.env.NODE_ENV="production"', f"--alias:recipes={TOOLS}"]
        command += (WEB.parent / "text_loaders.txt").read_text().split()
        environment = {"NODE_PATH": "/usr/share/nodejs", **os.environ}
        done = subprocess.run(command, env=environment, capture_output=True, check=False)
        if done.returncode != 0:
            raise BundleError(done.stderr.decode())
        return {
            tag: pathlib.Path(folder, f"{page}.{extension}").read_bytes()
            for tag, extension in (("style", "css"), ("script", "js"))
        }


def digest(contents: bytes) -> str:
    return base64.b64encode(hashlib.sha256(contents).digest()).decode()


def swap(document: bytes, policy: str, parts: dict[str, bytes]) -> tuple[bytes, str]:
    """Puts new contents into a page. Its policy stays as strict as the server made it."""
    for tag, contents in parts.items():
        before, opening, rest = document.partition(f"<{tag}>".encode())
        closing = f"</{tag}>".encode()
        old, _, after = rest.partition(closing)
        while after.startswith(opening):  # one script replaces both of the built console
            after = after.partition(closing)[2]
        document = before + opening + contents + closing + after
        policy = policy.replace(digest(old), digest(contents))
    return document, policy


class Proxy(http.server.BaseHTTPRequestHandler):
    upstream = ""

    def handle(self) -> None:
        # A page that reloads hangs up on its requests, and a server that stops ends its streams.
        with contextlib.suppress(ConnectionError, http.client.IncompleteRead):
            super().handle()

    def answer(self, status: int, body: bytes, kind: str = "plain", policy: str = "") -> None:
        self.send_response_only(status)
        self.send_header("Content-Type", f"text/{kind}; charset=utf-8")
        self.send_header("Cache-Control", "no-store")
        if policy:
            self.send_header("Content-Security-Policy", policy)
        if status >= 500:
            self.send_header("Refresh", "2")
        self.end_headers()
        self.wfile.write(body)

    def answer_page(self, page: str, response: http.client.HTTPResponse) -> None:
        reload = RELOAD % (VERSION_PATH, version())
        parts = bundle(page)
        parts["script"] += reload.encode()
        body, policy = swap(response.read(), response.headers["Content-Security-Policy"], parts)
        self.answer(200, body, "html", policy)

    def relay(self, response: http.client.HTTPResponse) -> None:
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in NOT_PASSED:
                self.send_header(name, value)
        self.end_headers()
        while chunk := response.read1():  # live events have to arrive one by one
            self.wfile.write(chunk)

    def forward(self) -> None:
        if self.path == VERSION_PATH:
            self.answer(200, version().encode())
            return
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {k: v for k, v in self.headers.items() if k.lower() not in NOT_PASSED}
        with contextlib.closing(http.client.HTTPConnection(self.upstream)) as connection:
            try:
                connection.request(self.command, self.path, body or None, headers)
                response = connection.getresponse()
                if (page := page_at(self.path)) and response.status == 200:
                    self.answer_page(page, response)
                else:
                    self.relay(response)
            except BundleError as error:
                self.answer(500, str(error).encode())
            except ConnectionRefusedError:
                self.answer(502, f"No keyledger answers at {self.upstream}.".encode())

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = forward  # noqa: N815


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("url", help="the running server, such as http://127.0.0.1:8470")
    parser.add_argument("--port", type=int, default=8480, help="the port to listen on (8480)")
    arguments = parser.parse_args()
    url = urllib.parse.urlsplit(arguments.url)
    if url.scheme != "http" or url.hostname not in LOOPBACK or url.path.strip("/"):
        parser.error("the server must be on this machine, such as http://127.0.0.1:8470")
    Proxy.upstream = url.netloc
    with http.server.ThreadingHTTPServer(("127.0.0.1", arguments.port), Proxy) as server:
        print(f"http://127.0.0.1:{server.server_port}/console/", flush=True)
        with contextlib.suppress(KeyboardInterrupt):
            server.serve_forever()


if __name__ == "__main__":
    main()

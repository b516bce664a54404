"""Runs the recipes of tools/gateways as they stand: only their addresses are replaced."""

import http.server
import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import threading

from harness.client import Client
from harness.program import PATIENCE, ROOT, eventually, free_port, running, stop_by_id

RECIPES = ROOT / "tools" / "gateways"
UNPACKED = ROOT / "build" / "gateways" / "root"
START_SECONDS = 10 * PATIENCE
PRIVATE_PLACES = ("HOME", "TMPDIR", "XDG_CONFIG_HOME", "XDG_DATA_HOME")

# What the recipes listen on and talk to, as tools/gateways/README.md says.
KEYLEDGER, APP, HOSTREACH, HORNEROSS = (
    f"127.0.0.1:{port}" for port in (8470, 9000, 8081, 8082)
)


def find_program(name):
    """Where the gateway is that tools/gateways/fetch got, or that this system has."""
    for folder in ("usr/sbin", "usr/bin", "../pypi/bin"):
        if (UNPACKED / folder / name).is_file():
            return UNPACKED / folder / name
    found = shutil.which(name)
    if not found:
        raise AssertionError(f"{name} is neither unpacked nor installed: run tools/gateways/fetch")
    return found


class App:
    """What stands behind the gateways: answers each request with what it saw of it, as JSON."""

    def __init__(self):
        self.seen = []
        app = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def handle_any(self):
                if "chunked" in self.headers.get("Transfer-Encoding", ""):
                    body = b""
                    while size := int(self.rfile.readline(), 16):
                        body += self.rfile.read(size)
                        self.rfile.readline()
                    self.rfile.readline()
                else:
                    body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                seen = {
                    "method": self.command,
                    "target": self.path,
                    "headers": [[name, value] for name, value in self.headers.items()],
                    "body": body.decode("latin-1"),
                }
                app.seen.append(seen)
                # Go's reverse proxy can cut off a long answer to a long request.
                text = json.dumps(seen | {"body": seen["body"][:1000]}).encode()
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                if self.command != "HEAD":
                    self.wfile.write(text)

            do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = handle_any
            do_OPTIONS = do_preflight = do_TRACE = handle_any

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        # Eight gateways connect at once. The default queue of five would make some wait a second.
        self.server.socket.listen(128)
        self.server.daemon_threads = True
        self.server.handle_error = lambda *_: None  # a gateway may drop a connection that it kept
        self.port = self.server.server_address[1]
        self.thread = threading.Thread(target=self.server.serve_forever, args=(0.05,))
        self.thread.start()

    def close(self):
        self.server.shutdown()
        self.thread.join()
        self.server.server_close()


class HalfAnswering:
    """In a keyledger's place: refuses every key, and never says what the client is to read."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.connections = []
        self.thread = threading.Thread(target=self._accept)
        self.thread.start()

    def _accept(self):
        while True:
            connection, _ = self.listener.accept()
            self.connections.append(connection)
            request = connection.makefile("rb").readline()
            if not request:
                return
            if b" /v1/authorize/" in request:
                connection.sendall(b"HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n"
                                   b"Connection: close\r\nX-Keyledger-Code: unknown\r\n\r\n")
                connection.shutdown(socket.SHUT_WR)

    def close(self):
        socket.create_connection(("127.0.0.1", self.port)).close()  # a request that is none
        self.thread.join()
        for connection in self.connections:
            connection.close()
        self.listener.close()


class Gateway:
    """One gateway on its recipe; `hostreach` and `horneross` are the ports that it listens on."""

    recipe = None
    # What the README has people change where the app has a token of its own in Authorization.
    authorization_is_the_apps = {}

    def __init__(self, keyledger_port, app_port, changes=None):
        """`keyledger_port` is a list for several nodes."""
        ports = keyledger_port if isinstance(keyledger_port, list) else [keyledger_port]
        self.nodes = [f"127.0.0.1:{port}" for port in ports]
        self.changes = changes or {}
        self.hostreach, self.horneross = free_port(), free_port()
        self.addresses = {
            KEYLEDGER: self.nodes[0],
            APP: f"127.0.0.1:{app_port}",
            HOSTREACH: f"127.0.0.1:{self.hostreach}",
            HORNEROSS: f"127.0.0.1:{self.horneross}",
        } | self.own_addresses()
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-gateway-"))
        self.log_path = self.directory / "gateway.log"
        self.process = None
        try:
            self._copy_recipe()
            self._start()
        except BaseException:
            self.close()
            raise

    def own_addresses(self):
        """What this recipe alone has."""
        return {}

    def several_nodes(self):
        """What the README has people change for several nodes; `nodes[0]` is filled in already."""
        raise NotImplementedError

    def for_each_node(self, line):
        lines = [line.replace("NODE", node) for node in self.nodes]
        return {lines[0]: "".join(lines)}

    def visit(self, client, method, token):
        return client.request(method, "/leads", token=token)

    def _copy_recipe(self):
        several = self.several_nodes() if len(self.nodes) > 1 else {}
        self._copy_replacing(self.addresses | several | self.changes)

    def _copy_replacing(self, wanted):
        found = set()
        for source in (RECIPES / self.recipe).rglob("*"):
            # A README quotes the lines to change, and would hide that the recipe has lost one.
            if source.is_dir() or source.suffix == ".md":
                continue
            text = source.read_text()
            for old, new in wanted.items():
                if old in text:
                    found.add(old)
                    text = text.replace(old, new)
            target = self.directory / source.relative_to(RECIPES / self.recipe)
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(text)
        if found != set(wanted):
            raise AssertionError(f"the recipe has not {set(wanted) - found}")

    def _start(self):
        libraries = UNPACKED / "usr" / "lib" / "x86_64-linux-gnu"
        places = {name: str(self.directory) for name in PRIVATE_PLACES}
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(
                [str(part) for part in self.command()],
                cwd=self.directory,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=os.environ | places | {"LD_LIBRARY_PATH": str(libraries)},
            )
        running.add(self.process)
        for port in (self.hostreach, self.horneross):
            eventually(lambda: self._is_ready(port), START_SECONDS, f"{self.recipe} on {port}")

    def _is_ready(self, port):
        if self.process.poll() is not None:
            raise AssertionError(f"{self.recipe} ended:\n{self.log()}")
        return self.answers(port)

    def answers(self, port):
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
            return True
        except OSError:
            return False

    def log(self):
        return self.log_path.read_text(errors="replace")[-6000:]

    def close(self):
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(5 * PATIENCE)
            except subprocess.TimeoutExpired:
                pass
            stop_by_id(self.process)
        shutil.rmtree(self.directory, ignore_errors=True)


class Nginx(Gateway):
    recipe = "nginx"
    authorization_is_the_apps = {
        "    proxy_set_header Authorization   $http_authorization;\n": "",
        'proxy_set_header Authorization      "";\n': "",
    }

    def several_nodes(self):
        line = "server NODE; server NODE backup max_fails=0;\n"
        (lines,) = self.for_each_node(line).values()
        return {f"server {self.nodes[0]} max_fails=0;": "", f"# {line}": lines}

    def command(self):
        """As nginx.conf says, which is a whole nginx in the folder of the recipe."""
        self.directory.chmod(0o755)  # its worker is another user, where the tests are root's
        return [find_program("nginx"), "-e", "stderr", "-p", self.directory, "-c", "nginx.conf"]


class ApisixNodes(Nginx):
    """APISIX's nodes.conf in a plain nginx. The test takes the place of forward-auth."""

    recipe = "apisix"

    def several_nodes(self):
        return self.for_each_node("server NODE; server NODE backup max_fails=0;\n")

    def visit(self, client, method, token):
        headers = {"X-Forwarded-For": client.source}
        return client.get("/v1/authorize/hostreach/leads:read", token=token, headers=headers)

    def _copy_recipe(self):
        self.horneross = self.hostreach
        self.addresses = {KEYLEDGER: self.nodes[0], ":8480": f":{self.hostreach}"}
        super()._copy_recipe()
        main = (RECIPES / "nginx" / "nginx.conf").read_text()
        (self.directory / "nginx.conf").write_text(main.replace("conf.d/*.conf", "nodes.conf"))


class Caddy(Gateway):
    recipe = "caddy"
    authorization_is_the_apps = {
        "		# header_up -Authorization\n": "		header_up -Authorization\n",
        "	request_header -Authorization\n": "",
    }

    def own_addresses(self):
        """Caddy would listen on all interfaces."""
        return {"admin off": "admin off\n\tdefault_bind 127.0.0.1"}

    def several_nodes(self):
        return self.for_each_node("import {args.0} NODE {args.1} {args.2}\n") | {
            "# import nodes.caddy": "import nodes.caddy",
            f"reverse_proxy {self.nodes[0]}": "reverse_proxy 127.0.0.1:8480",
            "800ms\n\t\t}\n\n": "3s\n\t\t}\n\n",
            ":8480": f":{free_port()}",
            ":8481": f":{free_port()}",
        }

    def command(self):
        return [find_program("caddy"), "run", "--config", "Caddyfile", "--adapter", "caddyfile"]


class Haproxy(Gateway):
    recipe = "haproxy"
    authorization_is_the_apps = {'{ "authorization", "x-api-key" }': '{ "x-api-key" }'}

    def own_addresses(self):
        """Another HAProxy on this machine may be on the recipe too."""
        return {"abns@keyledger": f"abns@keyledger-{self.hostreach}"}

    def several_nodes(self):
        lines = (f"server node{number} {node}" for number, node in enumerate(self.nodes))
        return {f"server keyledger {self.nodes[0]}": "\n    ".join(lines)}

    def command(self):
        return [find_program("haproxy"), "-db", "-f", "haproxy.cfg"]


class Traefik(Gateway):
    recipe = "traefik"
    authorization_is_the_apps = {'list "Authorization" "X-Api-Key"': 'list "X-Api-Key"'}

    def several_nodes(self):
        entry_point = {"# keyledger: {": "keyledger: {", ":8480": f":{free_port()}"}
        return self.for_each_node('"NODE" ') | entry_point

    def command(self):
        return [find_program("traefik"), "--configFile=traefik.yaml"]

    def answers(self, port):
        """It listens before it has read its routes, and knows no path until then."""
        if not super().answers(port):
            return False
        answer = Client("127.0.0.1", port).get("/leads" if port == self.hostreach else "/agents")
        return answer.status != 404


class Envoy(Gateway):
    """Its recipe has Hostreach alone."""

    recipe = "envoy"
    authorization_is_the_apps = {
        "# - { key: x-keyledger-key-header": "- { key: x-keyledger-key-header",
        "request_headers_to_remove: [authorization, x-api-key]":
            "request_headers_to_remove: [x-api-key]",
    }

    def _copy_recipe(self):
        self.horneross = self.hostreach
        del self.addresses[HORNEROSS]
        self.addresses = {
            self._spelled(old): self._spelled(new) for old, new in self.addresses.items()
        }
        super()._copy_recipe()

    def several_nodes(self):
        line = "              - endpoint: { address: { socket_address: { %s} } }\n"
        lines = [line % self._spelled(node) for node in self.nodes]
        attempts = (f"            - {{ name: {each}keyledger }}\n" for each in ("each_", ""))
        return {attempt: attempt * len(lines) for attempt in attempts} | {
            lines[0]: "".join(lines),
            "cluster: keyledger, timeout: 1.5s": "cluster: nodes, timeout: 3s",
            "node_count = 1": f"node_count = {len(lines)}",
        }

    @staticmethod
    def _spelled(address):
        host, port = address.split(":")
        return f"address: {host}, port_value: {port} "

    def command(self):
        own = ["--use-dynamic-base-id", "--concurrency", "1", "--log-level", "warning"]
        return [find_program("envoy"), "-c", "envoy.yaml", *own]

"""An outside witness (C2SP tlog-witness) on loopback, which can also behave badly."""

import base64
import http.server
import threading
import time

from audit.auditor import verify_export
from audit.forgery import Signer


class Cosigner(Signer):
    """Signs checkpoints with the time (C2SP tlog-cosignature)."""

    def __init__(self, name, seed):
        super().__init__(name, seed)
        raw = b"\4" + self.public
        self.key_id = verify_export.sha(name.encode(), b"\n", raw)[:4]
        self.vkey = f"{name}+{self.key_id.hex()}+{base64.b64encode(raw).decode()}"

    def line(self, text):
        now = int(time.time())
        signature = self.sign(f"cosignature/v1\ntime {now}\n{text}".encode())
        data = base64.b64encode(self.key_id + now.to_bytes(8, "big") + signature).decode()
        return f"\u2014 {self.name} {data}\n"


def is_consistent(old_size, old_root, size, root, proof):
    """RFC 9162, section 2.1.4.2."""
    if old_size in (0, size):
        return not proof and (old_size == 0 or old_root == root)
    node = verify_export.sha
    path = list(proof)
    if old_size & (old_size - 1) == 0:
        path.insert(0, old_root)
    old_last, last = old_size - 1, size - 1
    while old_last & 1:
        old_last, last = old_last >> 1, last >> 1
    if not path:
        return False
    old, new = path[0], path[0]
    for step in path[1:]:
        if last == 0:
            return False
        if old_last & 1 or old_last == last:
            old, new = node(b"\1", step, old), node(b"\1", step, new)
            while old_last and not old_last & 1:
                old_last, last = old_last >> 1, last >> 1
        else:
            new = node(b"\1", new, step)
        old_last, last = old_last >> 1, last >> 1
    return old == old_root and new == root and last == 0


class QuietServer(http.server.ThreadingHTTPServer):
    """Who hangs up in the middle is no news."""

    daemon_threads = True

    def handle_error(self, request, client_address):
        pass


class Witness:
    """Signs what is consistent with what it has signed, unless `instead` answers in its place."""

    def __init__(self, name="witness.example/mock", seed=b"w"):
        self.signer = Cosigner(name, seed)
        self.signed = 0, b""  # size and root
        self.statuses = []  # of all its answers
        self.instead = None  # called with the handler; sends the answer itself
        self.server = None
        self.port = 0
        self.start()

    @property
    def setting(self):
        return f"{self.signer.vkey} http://127.0.0.1:{self.port}/log"

    def start(self):
        witness = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                if self.server is not witness.server:  # stopped; this connection is older
                    self.close_connection = True
                elif witness.instead:
                    witness.statuses.append(0)
                    witness.instead(self)
                elif self.path != "/log/add-checkpoint":
                    self.reply(404, "")
                else:
                    self.reply(*witness.answer(body))

            def reply(self, status, text, **headers):
                self.send_response(status)
                for name, value in headers.items():
                    self.send_header(name.replace("_", "-"), value)
                self.send_header("Content-Length", str(len(text.encode())))
                self.end_headers()
                self.wfile.write(text.encode())

            def log_message(self, *_):
                pass

        self.server = QuietServer(("127.0.0.1", self.port), Handler)
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    def stop(self):
        server, self.server = self.server, None
        if server:
            server.shutdown()
            server.server_close()

    def answer(self, body):
        status, text = self.judge(body)
        self.statuses.append(status)
        return status, text

    def judge(self, body):
        head, note = body.split("\n\n", 1)
        old, *hashes = head.split("\n")
        old_size = int(old.removeprefix("old "))
        text = note.split("\n\n")[0] + "\n"
        _, size, root = text.splitlines()
        size, root = int(size), base64.b64decode(root, validate=True)
        signed_size, signed_root = self.signed
        if old_size != signed_size:
            return 409, f"{signed_size}\n"
        proof = [base64.b64decode(line, validate=True) for line in hashes]
        if size < old_size or not is_consistent(old_size, signed_root, size, root, proof):
            return 422, ""
        self.signed = size, root
        return 200, self.signer.line(text)

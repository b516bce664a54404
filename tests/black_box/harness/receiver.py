"""A mock receiver of webhooks on loopback, which answers by script."""

import base64
import collections
import hashlib
import hmac
import http.server
import json
import ssl
import threading

from harness.program import PATIENCE, Deadline

ALLOW_LOOPBACK = ["--notices-allowed-networks", "127.0.0.0/8"]


class Message(collections.namedtuple("Message", "path headers body status")):
    """A request as it came; header names are in lower case. `status` is what it was answered."""

    @property
    def json(self):
        return json.loads(self.body)

    @property
    def id(self):
        return self.headers["webhook-id"]

    @property
    def type(self):
        return self.json["type"]

    def is_signed_with(self, secret):
        key = base64.b64decode(secret.removeprefix("whsec_"))
        signed = f"{self.id}.{self.headers['webhook-timestamp']}.".encode() + self.body
        mac = base64.b64encode(hmac.new(key, signed, hashlib.sha256).digest()).decode()
        return f"v1,{mac}" in self.headers["webhook-signature"].split(" ")


class Listener(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, client_address):
        """Senders are killed, and refuse certificates."""


class Receiver:
    """`answer(message)` returns a status, or a function that writes the answer to a stream itself.

    It may be replaced at any time, and may block: `closing` is set when the receiver ends.
    """

    def __init__(self, answer=lambda message: 200, certificate=None, key=None, keeps_alive=False):
        self.callers = set()  # the address and port of each connection
        self.answer = answer
        self.closing = threading.Event()
        self._messages = []
        self._changed = threading.Condition()
        receiver = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1" if keeps_alive else "HTTP/1.0"

            def do_POST(self):
                receiver._take(self)

            do_GET = do_POST

            def log_message(self, *_):
                pass

        self._listener = Listener(("127.0.0.1", 0), Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, key)
            self._listener.socket = context.wrap_socket(self._listener.socket, server_side=True)
        self.port = self._listener.server_address[1]
        self.origin = f"{'https' if certificate else 'http'}://127.0.0.1:{self.port}"
        self.url = f"{self.origin}/hook"
        threading.Thread(target=self._listener.serve_forever, args=(0.02,), daemon=True).start()

    def _take(self, request):
        self.callers.add(request.client_address)
        length = int(request.headers.get("Content-Length", 0))
        body = request.rfile.read(length)
        if len(body) < length:
            return
        headers = {name.lower(): value for name, value in request.headers.items()}
        message = Message(request.path, headers, body, None)
        answer = self.answer(message)
        with self._changed:
            self._messages.append(message._replace(status=None if callable(answer) else answer))
            self._changed.notify_all()
        if callable(answer):
            answer(request.wfile)
            return
        request.send_response(answer)
        request.send_header("Content-Length", "0")
        request.end_headers()

    def messages(self):
        """All requests so far, pings and refused ones too."""
        with self._changed:
            return list(self._messages)

    def pings(self):
        """The test messages so far, without the notices that may arrive among them."""
        return [message for message in self.messages() if message.type == "ping"]

    def accepted(self):
        """The notices that were answered with 2xx, in the order of their seq."""
        taken = (m for m in self.messages() if m.status in range(200, 300) and m.type != "ping")
        return sorted(taken, key=lambda message: message.json["seq"])

    def wait_until(self, condition, seconds=10, what="the condition"):
        deadline = Deadline(seconds * PATIENCE)
        with self._changed:
            while not self._changed.wait_for(condition, deadline.left()):
                if deadline.left() <= 0:
                    count, last = len(self._messages), [one.body for one in self._messages[-5:]]
                    raise AssertionError(f"no {what} in {count} messages; last: {last}")

    def wait_for(self, count, seconds=10):
        """Until so many different notices were accepted; returns all accepted ones."""

        def has_all():
            enough = len(self._messages) >= count
            return enough and len({message.id for message in self.accepted()}) >= count

        self.wait_until(has_all, seconds, f"{count} notices")
        return self.accepted()

    def close(self):
        self.closing.set()
        self._listener.shutdown()
        self._listener.server_close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

"""Reads and writes the frames of the edges' feed, and passes them through a test's filter."""

import base64
import contextlib
import dataclasses
import hashlib
import http.client
import http.server
import io
import threading

from harness.light_edge import EdgeCase
from harness.program import eventually

OPENING, SNAPSHOT, BATCH, PROOF = range(4)
PREFIX_BYTES = 18  # version, group and kind


def sha(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def number(value):
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + number(value >> 7)


def text(data):
    return number(len(data)) + data


class Reader(io.BytesIO):
    def number(self):
        byte = self.read(1)[0]
        return byte if byte < 128 else byte - 128 + (self.number() << 7)

    def text(self):
        return self.read(self.number())

    def position(self):
        return self.number(), self.read(32)


@dataclasses.dataclass
class Frame:
    note: bytes
    body: bytes

    @property
    def kind(self):
        return self.body[PREFIX_BYTES - 1]

    def __bytes__(self):
        content = text(self.note) + self.body
        return len(content).to_bytes(4, "big") + content


class Batch:
    """A batch without erasures. Its events are pairs of leaf and personal values."""

    def __init__(self, frame):
        reader = Reader(frame.body)
        self.prefix, self.after = reader.read(PREFIX_BYTES), reader.position()
        events = [(reader.number(), reader.text(), reader.text()) for _ in range(reader.number())]
        self.events = [event[1:] for event in events]
        self.head = reader.position()

    def signed(self, signer):
        body = self.prefix + number(self.after[0]) + self.after[1] + number(len(self.events))
        body += b"".join(b"\0" + text(leaf) + text(personal) for leaf, personal in self.events)
        body += number(self.head[0]) + self.head[1]
        note = f"keyledger edge feed\n{base64.b64encode(sha(body)).decode()}\n"
        return Frame(f"{note}\n{signer.line(note)}".encode(), body)

    def hash_from(self, head_hash):
        for leaf, _ in self.events:
            head_hash = sha(head_hash, sha(b"\0", leaf))
        return head_hash


def frames_of(response):
    """Yields None for a heartbeat."""
    while length := response.read(4):
        reader = Reader(response.read(int.from_bytes(length, "big")))
        yield Frame(reader.text(), reader.read()) if any(length) else None


class FeedMock(http.server.ThreadingHTTPServer):
    """Stands between an edge and a test's server. `alter` maps each frame to a list of frames."""

    def __init__(self, upstream):
        super().__init__(("127.0.0.1", 0), FeedMockHandler)
        self.upstream = upstream
        self.host, self.port = self.server_address
        self.frames = []  # as the server sent them
        self.feeds = []  # the targets of requests for the feed
        self.blocked = 0
        self.mend()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def mend(self):
        self.alter = lambda frame: [frame]
        self.refuses = False  # new requests; a feed that is open goes on
        self.blocks = lambda _path, _body: False  # refuses only some requests

    def of_kind(self, kind):
        return [frame for frame in self.frames if frame.kind == kind]

    def close(self):
        self.shutdown()
        self.server_close()


class FeedMockHandler(http.server.BaseHTTPRequestHandler):
    def pass_on(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        upstream = self.server.upstream
        with contextlib.suppress(OSError, http.client.HTTPException):
            is_blocked = self.server.blocks(self.path, body)
            self.server.blocked += is_blocked
            if is_blocked or self.server.refuses or not upstream.is_running():
                self.send_error(503)
                return
            far = http.client.HTTPConnection(upstream.host, upstream.port)
            with contextlib.closing(far):
                far.request(self.command, self.path, body or None, dict(self.headers))
                self.pass_back(far.getresponse())

    def pass_back(self, response):
        if self.server.refuses:  # the request was already under way
            return
        self.send_response_only(response.status)
        self.end_headers()
        if not self.path.startswith("/v1/edge/feed") or response.status != 200:
            self.wfile.write(response.read())
            return
        self.server.feeds.append(self.path)
        for frame in frames_of(response):
            if frame is None:
                self.wfile.write(bytes(4))
                continue
            self.server.frames.append(frame)
            self.wfile.write(b"".join(map(bytes, self.server.alter(frame))))

    do_GET = do_POST = pass_on  # noqa: N815

    def log_message(self, *_):
        pass


def verdict_at(edge, token):
    with contextlib.closing(edge.client()) as client:
        return client.post("/v1/verify", {"token": token}).json


def wait_for_verdict(edge, token, **expected):
    eventually(lambda: expected.items() <= verdict_at(edge, token).items(), 20, str(expected))


def wait_for_log(edge, words):
    eventually(lambda: words in edge.log_path.read_text(), 20, words)


class FeedCase(EdgeCase):
    arguments = ("--seal-interval", "100ms")

    def mock(self):
        mock = FeedMock(self.server)
        self.addCleanup(mock.close)
        return mock

    def import_keys(self, workspace, count, **fields):
        """Returns the new keys' IDs by their tokens."""
        first = self.root.get("/healthz").seq
        tokens = [f"imported-token-{workspace}-{first}-{index}" for index in range(count)]
        common = {"name": "imported", "environment": "live", "scopes": [], **fields}
        items = [{"digest": "sha256:" + sha(token.encode()).hex(), **common} for token in tokens]
        path = f"/v1/workspaces/{workspace}/keys:import?wait=false"
        made = self.expect(self.root.post(path, {"items": items}), 201)["items"]
        return {token: item["id"] for token, item in zip(tokens, made, strict=True)}

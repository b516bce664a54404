"""A server that shows whatever ledger it is given, with good signatures and proofs."""

import base64
import contextlib
import http.server
import json
import threading
import urllib.parse

from audit.forgery import bundle_of, verifier


def split_of(count):
    return 1 << (count - 1).bit_length() - 1


def inclusion(index, leaves):
    """RFC 9162, 2.1.3.1."""
    if len(leaves) == 1:
        return []
    k = split_of(len(leaves))
    if index < k:
        return [*inclusion(index, leaves[:k]), verifier.fold(leaves[k:])]
    return [*inclusion(index - k, leaves[k:]), verifier.fold(leaves[:k])]


def consistency(size, leaves, is_known=True):
    """RFC 9162, 2.1.4.1."""
    if size == len(leaves):
        return [] if is_known else [verifier.fold(leaves)]
    k = split_of(len(leaves))
    if size <= k:
        return [*consistency(size, leaves[:k], is_known), verifier.fold(leaves[k:])]
    return [*consistency(size - k, leaves[k:], False), verifier.fold(leaves[:k])]


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        log = self.server.log
        log.asked.append(self.path)
        status, body = log.instead(self.path) or log.answer(self.path, self.headers)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        with contextlib.suppress(OSError):  # the client has had enough
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class ForgedLog:
    """Signs `entries`; `shown` has other bytes for some of them."""

    def __init__(self, case, signer, entries):
        self.signer, self.shown, self.asked, self.refused = signer, {}, [], 0
        self.instead = lambda path: None
        self.sign(entries)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.daemon_threads = True
        server.log = self
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        case.addCleanup(server.server_close)
        case.addCleanup(thread.join)
        case.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def sign(self, entries):
        self.entries = list(entries)
        self.leaves = [verifier.leaf_hash(entry) for entry in self.entries]

    def answer(self, path, headers):
        path, _, query = path.partition("?")
        query = {name: int(value) for name, value in urllib.parse.parse_qsl(query)}
        if path == "/checkpoint":
            root = verifier.fold(self.leaves)
            return 200, self.signer.checkpoint(len(self.leaves), root).encode()
        if path == "/v1/ledger/key":
            return 200, self.signer.vkey.encode()
        if path == "/v1/ledger/proofs/consistency":
            return self.proof(consistency(query["from"], self.leaves[: query["to"]]))
        if path == "/v1/ledger/proofs/inclusion":
            return self.proof(inclusion(query["seq"], self.leaves[: query["size"]]))
        if self.refused or "Authorization" not in headers:
            return self.refused or 401, b"{}"
        return self.bundle(path.removeprefix("/tile/entries/"))

    def proof(self, hashes):
        return 200, json.dumps({"hashes": [base64.b64encode(h).decode() for h in hashes]}).encode()

    def bundle(self, place):
        index, _, width = place.partition(".p/")
        begin = int(index) * 256
        seqs = range(begin, begin + int(width or 256))
        return 200, bundle_of([self.shown.get(seq, self.entries[seq]) for seq in seqs])

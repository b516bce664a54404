"""The outside services that some operations need, played by this process on loopback."""

import base64
import json
import secrets
import socketserver
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

from recording.operations import Node
from recording.processes import POLL_SECONDS, bare_environment, run, wait_until
from recording.responses import Message

Answer = Callable[[Message], Message]


@contextmanager
def listening(answer: Answer) -> Iterator[str]:
    """Serves HTTP on a free port, and gives its URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            content = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            response = answer(Message(self.requestline, self.headers.items(), content))
            self.send_response_only(response.status)
            for name, value in response.headers:
                if name.lower() not in ("connection", "content-length", "transfer-encoding"):
                    self.send_header(name, value)
            self.send_header("Content-Length", str(len(response.content)))
            self.end_headers()
            self.wfile.write(response.content)

        do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    # Unlike HTTPServer, this class doesn't look up the host's name.
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(POLL_SECONDS,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()


def json_response(status: int, value: Node) -> Message:
    headers = [("Content-Type", "application/json")]
    return Message(f"HTTP/1.1 {status}", headers, json.dumps(value).encode())


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class SigningKey:
    def __init__(self, file: Path, *algorithm: str) -> None:
        self.file = file
        self.openssl("genpkey", "-out", file, "-algorithm", *algorithm)

    def openssl(self, *arguments: str | Path) -> bytes:
        return run(["openssl", *arguments], bare_environment(self.file.parent), self.file.parent)

    def sign(self, text: str) -> bytes:
        message = self.file.with_suffix(".message")
        message.write_text(text, encoding="utf-8")
        return self.openssl("dgst", "-sha256", "-sign", self.file, message)


class Receiver:
    """A webhook's endpoint."""

    def __init__(self) -> None:
        self.requests: list[Message] = []

    def answer(self, request: Message) -> Message:
        self.requests.append(request)
        return Message("HTTP/1.1 204", [], b"")

    def notice(self, kind: str) -> Message:
        """Waits for the first notice of this type."""
        return wait_until(
            f"the notice {kind}",
            lambda: next((one for one in self.requests if one.value()["type"] == kind), None),
        )


class SecretScanner:
    """Signs reports as GitHub does. `keys_file` is for the setting `leaks.github_keys`."""

    def __init__(self, folder: Path) -> None:
        self.key = SigningKey(folder / "github.pem", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
        self.key_id, self.keys_file = secrets.token_hex(32), folder / "github.json"
        public = self.key.openssl("pkey", "-in", self.key.file, "-pubout").decode()
        keys = [{"key_identifier": self.key_id, "key": public, "is_current": True}]
        self.keys_file.write_text(json.dumps({"public_keys": keys}))

    def headers(self, body: str) -> dict[str, str]:
        return {
            "Github-Public-Key-Identifier": self.key_id,
            "Github-Public-Key-Signature": base64.b64encode(self.key.sign(body)).decode(),
        }


class IdentityProvider:
    """Just enough of OpenID Connect for a sign-in. Set `issuer` to the URL at which it listens."""

    def __init__(self, folder: Path) -> None:
        self.key = SigningKey(folder / "provider.pem", "RSA")
        line = self.key.openssl("rsa", "-in", self.key.file, "-noout", "-modulus").decode()
        modulus = base64url(bytes.fromhex(line.partition("=")[2]))
        self.jwk = {"kid": "1", "kty": "RSA", "n": modulus, "e": "AQAB"}
        self.issuer = ""
        self.id_tokens: dict[str, str] = {}

    def token(self, claims: Node) -> str:
        now = int(time.time())
        header = {"alg": "RS256", "kid": "1", "typ": "JWT"}
        claims = {"iss": self.issuer, "iat": now, "exp": now + 3600} | claims
        signed = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
        return f"{signed}.{base64url(self.key.sign(signed))}"

    def log_in(self, url: str, claims: Node) -> str:
        """Returns the code with which a browser would come back from this sign-in page."""
        asked, code = dict(parse_qsl(urlsplit(url).query)), secrets.token_urlsafe(16)
        self.id_tokens[code] = self.token(
            {"aud": asked["client_id"], "nonce": asked["nonce"]} | claims
        )
        return code

    def answer(self, request: Message) -> Message:
        match urlsplit(request.first_line.split()[1]).path:
            case "/.well-known/openid-configuration":
                names = ("authorization_endpoint", "token_endpoint", "jwks_uri")
                urls = {name: f"{self.issuer}/{name.partition('_')[0]}" for name in names}
                return json_response(200, {"issuer": self.issuer} | urls)
            case "/jwks":
                return json_response(200, {"keys": [self.jwk]})
            case "/token":
                code = dict(parse_qsl(request.content.decode())).get("code", "")
                if id_token := self.id_tokens.pop(code, None):
                    return json_response(200, {"token_type": "Bearer", "id_token": id_token})
                return json_response(400, {"error": "invalid_grant"})
            case "/authorization":
                return json_response(200, {})
        return json_response(404, {})

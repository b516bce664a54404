"""Reports and table imports run on threads of the server, within their caller's bounds."""

import base64
import secrets
import socket

from harness.cases import LedgerCase
from harness.client import TIMEOUT_SECONDS, Answer, Client
from harness.deadline import PatientSocket
from harness.program import eventually
from reviews.review_steps import ReviewSteps


class Jobs(LedgerCase):
    def setUp(self) -> None:
        self.home = self.workspace()
        self.report = f"/v1/reports/inventory?workspace={self.home}"

    def bound_token(self, **fields) -> str:
        binding = {"kind": "workspace", "id": self.home}
        scopes = ["events:read", "keys:read", "keys:write"]
        return self.admin(scopes, resource=binding, **fields).token

    def upload(self, client: Client, slug: str, **fields) -> Answer:
        file = base64.b64encode(f"digest,name\n{secrets.token_hex(32)},old\n".encode()).decode()
        body = {"file": file, "environment": "live", "scopes": ["a:read"]} | fields
        return client.post(f"/v1/workspaces/{slug}/keys:import-table", body)

    def stall(self, token: str) -> socket.socket:
        """Begins the report and stops reading. Small segments keep the kernel's buffers small."""
        reader = self.enterContext(PatientSocket())
        reader.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        reader.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
        reader.connect((self.server.host, self.server.port))
        reader.settimeout(TIMEOUT_SECONDS)
        head = f"GET {self.report}&format=excel HTTP/1.1\r\nHost: localhost\r\n"
        reader.sendall(f"{head}Authorization: Bearer {token}\r\n\r\n".encode())
        self.assertEqual(reader.recv(12), b"HTTP/1.1 200")
        return reader

    def test_six_run_at_once_and_end_with_their_reader_or_the_server(self) -> None:
        # The report has 3 MB, which is more than the server holds for a reader.
        scopes = [f"{'a' * 60}{number}:{'b' * 60}" for number in range(100)]
        ReviewSteps.import_keys(self, self.home, 120, scopes=scopes)
        bound = self.bound_token()
        readers = [self.stall(bound) for _ in range(4)]
        self.problem(self.server.client(bound).get(self.report), 429)
        readers += [self.stall(self.root.token) for _ in range(2)]
        busy = self.upload(self.root, self.home)
        self.assertEqual((busy.status, busy.header("Retry-After")), (429, "1"))
        readers.pop().close()
        eventually(lambda: self.upload(self.root, self.home).status == 200)
        self.restart()

    def test_a_job_has_its_callers_address_and_workspace(self) -> None:
        token = self.bound_token(allowedIps=["127.0.0.2"])
        inside, outside = self.server.client(token, "127.0.0.2"), self.server.client(token)
        self.expect(self.upload(inside, self.home))
        self.problem(self.upload(inside, self.workspace()), 403)
        self.problem(self.upload(outside, self.home), 403)
        self.problem(outside.get(self.report), 403)
        self.assertEqual(self.expect(inside.get(self.report))["count"], 1)

    def test_no_flag_that_names_a_file_or_a_server_can_be_given(self) -> None:
        file = str(self.server.directory / "file")
        for flag in ("to", "state", "checkpoint", "key", "url"):
            self.problem(self.root.get(f"{self.report}&{flag}={file}"), 400)
            self.blames(self.upload(self.root, self.home, **{flag: file}), f"/{flag}")

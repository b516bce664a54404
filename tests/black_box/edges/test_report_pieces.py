"""Usage reports pass a proxy that refuses large bodies."""

import contextlib
import re
import socket
import socketserver
import threading

from harness.program import eventually

from edges.reports import OFTEN, ReportCase


class NarrowProxy(socketserver.StreamRequestHandler):
    """Answers 413 to reports of more than `server.bytes_max`."""

    def handle(self):
        address = (self.server.upstream.host, self.server.upstream.port)
        with contextlib.suppress(OSError), socket.create_connection(address) as far:
            threading.Thread(target=self.pass_answers, args=(far,), daemon=True).start()
            head = b""
            for line in self.rfile:
                head += line
                if line != b"\r\n":
                    continue
                length = re.search(rb"(?i)content-length: (\d+)", head)
                body = self.rfile.read(int(length[1]) if length else 0)
                if b"/v1/edge/usage" in head and len(body) > self.server.bytes_max:
                    self.wfile.write(b"HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
                else:
                    far.sendall(head + body)
                head = b""

    def pass_answers(self, far):
        with contextlib.suppress(OSError):
            while data := far.recv(65536):
                self.request.sendall(data)


class Pieces(ReportCase):
    def lag(self):
        (edge,) = self.expect(self.root.get("/v1/edges"))["items"]
        return edge["reportLagMs"]

    def test_blocked_reports_show_in_the_list_and_large_ones_pass_in_pieces(self):
        proxy = self.link()
        proxy.RequestHandlerClass, proxy.bytes_max = NarrowProxy, 0
        edge = self.edge(self.shop, *OFTEN, upstreams=proxy)
        scopes = [f"scope{number}:{'x' * 40}" for number in range(60)]
        with contextlib.closing(edge.client()) as client:
            code = self.verify(self.customer.token, client, scopes=scopes)["code"]
            self.verify(self.customer.token, client)
        eventually(lambda: self.lag() > 1500, 20, "a growing lag")
        self.assertRegex(edge.log_tail(), r"reports_delayed .*413.* bytes=3\d{3}")
        proxy.bytes_max = 2000
        self.used(self.customer.id, {code: 1, "valid": 1})
        eventually(lambda: self.lag() < 1500, 20, "no lag")
        self.assertEqual(self.expect(self.root.get("/v1/events?type=UsageGap"))["items"], [])

"""A CONNECT proxy that also adds TLS to one plain server on loopback, and reaches no other."""

import contextlib
import http.server
import pathlib
import select
import socket
import ssl
import tempfile
import threading

from harness.certificates import Certificates
from harness.receiver import Listener


class Tunnel(http.server.BaseHTTPRequestHandler):
    def do_CONNECT(self):
        proxy = self.server
        proxy.logins.add(self.headers["Proxy-Authorization"])
        status = proxy.status if self.path == f"127.0.0.1:{proxy.far_port}" else 403
        self.wfile.write(f"HTTP/1.0 {status} Whatever\r\n\r\n".encode())
        if status != 200:
            return
        with (
            contextlib.suppress(OSError),
            proxy.far_tls.wrap_socket(self.connection, server_side=True) as near,
            socket.create_connection(("127.0.0.1", proxy.far_port)) as far,
        ):
            other = {far: near, near: far}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)


def tunnel_proxy(case, plain_origin):
    """The result's `origin` is the server's https URL, which works only through the proxy."""
    directory = pathlib.Path(case.enterContext(tempfile.TemporaryDirectory()))
    trusted = Certificates(directory, "trusted")
    proxy = case.enterContext(Listener(("127.0.0.1", 0), Tunnel))
    proxy.far_tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    proxy.far_tls.load_cert_chain(*trusted.signed("it", "-addext", "subjectAltName=IP:127.0.0.1"))
    proxy.far_port = int(plain_origin.rsplit(":", 1)[1])
    proxy.origin = f"https://127.0.0.1:{proxy.far_port}"
    proxy.url = f"http://ana:p%40ss@localhost:{proxy.server_address[1]}"
    proxy.authority, proxy.logins, proxy.status = str(trusted.authority), set(), 200
    threading.Thread(target=proxy.serve_forever, args=(0.02,), daemon=True).start()
    case.addCleanup(proxy.shutdown)
    return proxy

"""With tls_peer_names, the API has a public certificate and still serves its internal names."""

import http.client
import pathlib
import re
import signal
import socket
import ssl
import tempfile
import unittest

from harness.certificates import Certificates
from harness.cluster import Node
from harness.program import START_SECONDS, eventually, run_program

INTERNAL = ("-addext", "subjectAltName=DNS:localhost,DNS:*.peers.svc,DNS:both.example")
PUBLIC = ("-addext", "subjectAltName=DNS:keys.example,DNS:both.example")


class PeerNames(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="keyledger-peer-names-")
        self.addCleanup(directory.cleanup)
        self.own, self.public, self.gateways = (
            Certificates(pathlib.Path(directory.name), name) for name in ("own", "public", "gate")
        )
        peer, api = self.own.signed("peer", *INTERNAL), self.public.signed("api", *PUBLIC)
        self.flags = [
            *("--peer-cert", peer[0], "--peer-key", peer[1], "--peer-ca", self.own.authority),
            *("--tls-cert", api[0], "--tls-key", api[1]),
            *("--tls-client-ca", self.gateways.authority),
        ]

    def node(self, *flags, **environment):
        node = Node(flags, self.flags)
        self.addCleanup(node.close)
        if "--join" not in flags:
            node.init()
        child = node.spawn(node.address, {"KEYLEDGER_TRUSTED_NETWORKS": ""} | environment)
        ready = child.wait_for_line(re.compile(r"^ready https://.*:(\d+)$"), START_SECONDS)
        self.assertTrue(ready, node.log_tail())
        node.port = int(ready[1])
        return node

    def connect(self, node, name, identity=None):
        context = ssl.create_default_context(cafile=self.own.authority)
        context.load_verify_locations(self.public.authority)
        context.check_hostname = False
        if identity:
            context.load_cert_chain(*identity)
        plain = socket.create_connection(("127.0.0.1", node.port))
        return self.enterContext(context.wrap_socket(plain, server_hostname=name))

    def shown(self, node, name):
        return self.connect(node, name).getpeercert()["subject"][0][0][1]

    def test_a_node_joins_by_an_internal_name(self):
        first = self.node("--tls-peer-names")
        token, url = first.directory / "token", f"https://localhost:{first.port}"
        token.write_text(first.root_token)
        second = self.node("--tls-peer-names", "--join", url, "--join-token-file", token)
        access = ("--url", url, "--ca", self.own.authority, "--token-file", token)
        self.assertIn(second.peer, run_program("cluster", "status", "-o", "json", *access).stdout)

    def test_the_advice_on_an_untrusted_api_certificate_lets_a_node_join(self):
        self.public.signed("api", "-addext", "subjectAltName=DNS:localhost")
        first = self.node()
        token = first.directory / "token"
        token.write_text(first.root_token)
        join = "--join", f"https://localhost:{first.port}", "--join-token-file", token
        refused = Node(join, self.flags)
        self.addCleanup(refused.close)
        self.assertEqual(refused.spawn(refused.address).wait(START_SECONDS), 1)
        self.assertRegex(refused.log_tail(), "--join: .*not trusted.*SSL_CERT_FILE")
        self.node(*join, SSL_CERT_FILE=str(self.public.authority))

    def test_only_internal_names_get_the_nodes_certificate(self):
        self.assertEqual(self.shown(self.node(), "a.peers.svc"), "api")
        node = self.node("--tls-peer-names")
        self.assertEqual(self.shown(node, "a.peers.svc"), "peer")
        for name in (None, "keys.example", "both.example", "new.svc"):
            self.assertEqual(self.shown(node, name), "api", name)
        self.own.signed("peer", "-addext", "subjectAltName=DNS:new.svc")
        node.child.signal(signal.SIGHUP)
        eventually(lambda: self.shown(node, "new.svc") == "peer", 10, "the renewed certificate")

    def test_client_certificates_count_as_under_the_public_name(self):
        node = self.node("--tls-peer-names")

        def check(identity):
            client = http.client.HTTPConnection("127.0.0.1", node.port)
            client.sock = self.connect(node, "localhost", identity)
            client.request("GET", "/v1/authorize/system", headers={"X-Api-Key": node.root_token})
            with client.getresponse() as response:
                return response.status

        self.assertEqual(check(self.gateways.signed("gateway")), 200)
        self.assertEqual(check(None), 401)
        with self.assertRaises(OSError):
            check(self.own.signed("other"))

    def test_the_setting_needs_both_certificates(self):
        result = run_program("config", "check", "--data", self.own.directory, "--tls-peer-names")
        self.assertIn("--tls-peer-names: needs tls_cert", result.stderr)

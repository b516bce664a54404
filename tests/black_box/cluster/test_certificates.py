"""Certificates that end, are renewed, or whose authority is replaced, in a cluster that runs."""

import pathlib
import re
import shutil
import signal
import tempfile
import time
import unittest

from harness.cases import away_from_midnight
from harness.certificates import Certificates
from harness.cluster import Node
from harness.moved_clock import MovedClock
from harness.program import eventually, run_program

ERROR = 1


def date_in(days):
    return time.strftime("%Y-%m-%d", time.gmtime(time.time() + days * 86400))


class CertificatesInUse(unittest.TestCase):
    def setUp(self):
        away_from_midnight()
        directory = tempfile.TemporaryDirectory(prefix="keyledger-certificates-")
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)
        self.cluster = Certificates(self.directory, "cluster")
        # What nodes trust: more than one authority at times.
        self.peer_ca = self.directory / "peer-ca.pem"
        shutil.copy(self.cluster.authority, self.peer_ca)

    def node(self, name, days=90):
        node = Node(tls=["--peer-cert", *self.pair(name, days), "--peer-ca", self.peer_ca])
        self.addCleanup(node.close)
        return node

    def pair(self, name, days):
        certificate, key = self.cluster.signed(name, days=days)
        return [certificate, "--peer-key", key]

    def doctor(self, node, name, status=0):
        result = run_program(
            "doctor",
            "--peer-cert",
            self.directory / f"{name}.pem",
            "--peer-key",
            self.directory / f"{name}.key",
            "--peer-ca",
            self.peer_ca,
            environment={"KEYLEDGER_URL": f"http://{node.address}"},
        )
        self.assertEqual(result.returncode, status, (result.stdout, result.stderr))
        return result.stdout

    def metric(self, node, use):
        """The end of the first certificate of that use, in seconds since 1970."""
        page = node.client().get("/metrics").body.decode()
        line = rf'^keyledger_certificate_end_timestamp_seconds{{use="{use}".*}} (\S+)$'
        return min(float(end) for end in re.findall(line, page, re.MULTILINE))

    def test_an_end_that_comes_near_is_said_everywhere_and_a_renewal_too(self):
        node = self.node("node-1", days=10)
        node.init()
        node.start()
        eventually(lambda: "certificate_ends_soon" in node.log_tail(), 5, "the first look")
        said = node.log_tail()
        self.assertIn(f'certificate_in_use use=peer ends={date_in(10)} subject="CN=node-1"', said)
        self.assertIn(f"certificate_ends_soon use=peer ends={date_in(10)}", said)
        before = self.metric(node, "peer")
        self.assertRegex(
            self.doctor(node, "node-1"), rf"warn +peer_cert +valid until {date_in(10)}"
        )
        self.cluster.signed("node-1", days=60)
        self.assertRegex(
            self.doctor(node, "node-1"),
            rf"warn +peer_cert +the server still uses one that expires on {date_in(10)}",
        )
        mark = node.log_size()
        node.child.signal(signal.SIGHUP)
        renewed = f"certificate_in_use use=peer ends={date_in(60)}"
        eventually(lambda: renewed in node.log_tail(mark), 10, "the reload")
        self.assertGreater(self.metric(node, "peer"), before + 49 * 86400)
        self.assertNotIn("still uses", self.doctor(node, "node-1"))

    def test_a_renewal_is_known_by_the_certificate_and_not_by_the_day_of_its_end(self):
        node = self.node("node-1", days=60)
        node.init()
        node.start()
        self.assertNotIn("still uses", self.doctor(node, "node-1"))
        self.cluster.signed("node-1", days=60)
        said = self.doctor(node, "node-1")
        self.assertRegex(said, r"warn +peer_cert +the server still uses one that expires on")
        # Another node's file says nothing about this one.
        self.cluster.signed("node-2", days=60)
        self.assertNotIn("still uses", self.doctor(node, "node-2"))

    def test_the_end_of_a_certificate_is_logged_when_it_comes(self):
        end = time.time() + 3600
        certificate, key = self.cluster.signed_until("node-1", end)
        node = Node(tls=["--peer-cert", certificate, "--peer-key", key, "--peer-ca", self.peer_ca])
        self.addCleanup(node.close)
        clock = MovedClock(node.directory)
        node.environment = clock.environment
        node.init()
        node.start()
        eventually(lambda: "certificate_ends_soon use=peer" in node.log_tail(), 5, "a warning")
        self.assertNotIn("certificate_ended", node.log_tail())
        clock.move_past(end)
        eventually(lambda: "certificate_ended use=peer" in node.log_tail(), 15, "its end")

    def test_an_authority_that_was_taken_out_ends_links_and_is_named(self):
        first, second = self.node("node-1"), self.node("node-2")
        token = first.init()
        first.start()
        second.join(first, token)
        eventually(lambda: all(n["live"] for n in first.status()["nodes"]), 20, "two nodes")
        # The first has its new certificate already, the second was forgotten.
        old = self.cluster
        self.cluster = Certificates(self.directory, "new")
        self.cluster.signed("node-1")
        self.peer_ca.write_bytes(old.authority.read_bytes() + self.cluster.authority.read_bytes())
        for node in (first, second):
            node.child.signal(signal.SIGHUP)
        eventually(lambda: "use=peer_authority" in first.log_tail(), 10, "the reload")
        self.assertNotIn("no longer trusted", first.log_tail())
        self.assertNotIn("fail", self.doctor(first, "node-1"))
        self.peer_ca.write_bytes(self.cluster.authority.read_bytes())
        found = self.doctor(second, "node-2", status=ERROR)
        self.assertIn("has signed it for use between nodes", found)
        first.child.signal(signal.SIGHUP)
        eventually(lambda: "is no longer trusted" in first.log_tail(), 20, "the end")
        answer = eventually(lambda: self.named_problem(first), 20, "a reason")
        self.assertIn("certificate", answer)

    def named_problem(self, node):
        """What the node has against its link to the other."""
        status = node.status()
        problems = [other["linkProblem"] for other in status["nodes"]] if status else []
        return next((problem for problem in problems if problem and "cert" in problem), None)

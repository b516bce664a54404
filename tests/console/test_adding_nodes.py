"""The commands that the cluster's screen shows are run as they stand."""

import os
import pathlib
import shlex
import subprocess

from browser_case import console_of, expect
from harness.program import (
    BINARY,
    READY_LINE,
    START_SECONDS,
    Child,
    Server,
    environment_of,
    eventually,
    free_port,
)
from job_case import JobCase


def free_address():
    return f"127.0.0.1:{free_port()}"


def open_steps(page):
    page.locator(".alone summary").click()


class AddingNodes(JobCase):
    @classmethod
    def start(cls):
        """Each test has its own server."""

    def begin_with(self, server):
        self.server = server
        self.addCleanup(server.close)
        server.process_options = {"cwd": server.directory}
        server.init()
        server.start(listen=free_address())
        self.url = console_of(server)
        (server.directory / "keyledger").symlink_to(pathlib.Path(BINARY).resolve())
        self.variables = {
            "PATH": f"{server.directory}:{os.environ['PATH']}",
            "KEYLEDGER_TOKEN": server.root_token,
        }
        return self.signed_in("#/cluster")

    def commands_on(self, page):
        open_steps(page)
        for field in page.get_by_label("address").all():
            field.fill(free_address())
        return page.locator(".alone pre").all_inner_texts()

    def run_shown(self, command):
        shell = ["sh", "-ec", command]
        variables = environment_of(self.variables)
        done = subprocess.run(shell, cwd=self.server.directory, env=variables, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stderr)

    def start_shown(self, command, voters):
        folder = self.server.directory
        log = folder / f"node-{voters}.log"
        node = Child(["-c", f"exec {command}"], log, self.variables, "sh", cwd=folder)
        self.addCleanup(node.end)
        self.assertTrue(node.wait_for_line(READY_LINE, START_SECONDS), log.read_text())
        root = self.server.client(self.server.root_token)

        def all_vote():
            nodes = root.get("/v1/cluster").json.get("nodes", [])
            return sum(one["live"] and one["role"] != "learner" for one in nodes) == voters

        eventually(all_vote, 60, f"{voters} voters")

    def test_a_single_server_becomes_a_cluster_of_three(self):
        server = Server()
        page = self.begin_with(server)
        self.assert_presentable(page, "cluster-alone", open_steps)
        certificates, flags, key, start = self.commands_on(page)
        self.screenshot(page, "cluster-add-node")
        self.run_shown(certificates)
        server.stop()
        server.arguments += shlex.split(flags.replace("\\\n", ""))
        server.start(listen=f"{server.host}:{server.port}")
        self.run_shown(key)
        self.start_shown(start, voters=2)

        expect(page.get_by_text("This cluster has only two nodes.")).to_be_visible()
        certificate, key, start = self.commands_on(page)
        self.run_shown(certificate)
        self.run_shown(key)
        self.start_shown(start, voters=3)
        expect(page.get_by_text("Add a node")).to_have_count(0)

    def test_a_node_without_certificates_gets_another_on_its_machine(self):
        page = self.begin_with(Server(["--peer-listen", free_address(), "--peer-insecure"]))
        key, start = self.commands_on(page)
        self.run_shown(key)
        self.start_shown(start, voters=2)

    def test_a_node_that_has_not_reported_yet_does_not_turn_tls_off(self):
        page = self.begin_with(Server(["--peer-listen", free_address(), "--peer-insecure"]))
        cluster = self.server.client(self.server.root_token).get("/v1/cluster").json
        [node] = cluster["nodes"]
        cluster["nodes"] = [
            node | {"id": "1", "role": "follower", "certificateExpiresAt": None},
            node | {"certificateExpiresAt": "2099-01-01T00:00:00.000Z"},
        ]
        page.route("**/v1/cluster", lambda route: route.fulfill(json=cluster))
        page.reload()
        expect(page.get_by_text("This cluster has only two nodes.")).to_be_visible()
        self.assertIn("--peer-cert node-3.pem", self.commands_on(page)[-1])

    def test_what_is_no_address_stays_out_of_the_commands(self):
        page = self.begin_with(Server())
        open_steps(page)
        page.get_by_label("data directory").fill("my data; it's $HOME")
        start = page.locator(".alone pre").last.inner_text()
        self.assertEqual(shlex.split(start)[3], "my data; it's $HOME")
        page.get_by_label("address of its API").fill("$(id):8470")
        expect(page.get_by_text("An address is a host and a port")).to_be_visible()
        expect(page.locator(".alone pre")).to_have_count(0)

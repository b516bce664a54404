"""Starting, reloading and stopping a light edge, and its connections to the voters."""

import http.client
import json
import re
import signal
import ssl
import threading

from harness.certificates import Certificates
from harness.cluster import STEADY_ELECTION
from harness.light_edge import EdgeCase, make_group, short_leases, url_of
from harness.program import START_SECONDS, Server, eventually, free_port, in_threads, run_program

CONFIGURATION = 78


class ProcessCase(EdgeCase):
    def refuses(self, edge, message, status=CONFIGURATION):
        result = run_program(*edge.command("127.0.0.1:0"))
        self.assertEqual((result.returncode, result.stdout), (status, ""), result.stderr)
        self.assertIn(message, result.stderr)
        self.assertNotIn(edge.group.token, result.stderr)

    def logs(self, edge, text):
        eventually(lambda: text in edge.log_path.read_text(), 20, f"'{text}' in the log")

    def becomes_ready(self, edge):
        ready = edge.child.wait_for_line(re.compile(r"^ready \w+://(.+):(\d+)$"), START_SECONDS)
        self.assertTrue(ready)
        edge.host, edge.port = ready[1], int(ready[2])

    def other_voter(self):
        voter = Server(STEADY_ELECTION)
        self.addCleanup(voter.close)
        voter.init()
        workspace = {"slug": "shop", "name": "Shop", "prefix": "sh"}
        workspace["environments"] = [{"name": "live", "tag": "live"}]
        self.expect(voter.start().client(voter.root_token).post("/v1/workspaces", workspace), 201)
        return voter, make_group(voter, "far", ["shop"])


class Process(ProcessCase):
    def test_a_wrong_token_or_key_ends_the_start(self):
        group, other = self.group(self.workspace()), self.other_voter()[1]
        for changed, message in (
            ({"token": self.server.root_token}, "not an admin key"),
            ({"token": "outdated"}, "401: check that upstream_token_file"),
            ({"token": "token: " + group.token}, "and nothing else"),
            ({"key": other.key}, "--upstream-key is not the key of the ledger"),
            ({"key": other.key, "token": other.token}, "may have another ledger"),
            ({"key": "nonsense"}, "must be a verifier key"),
        ):
            with self.subTest(message):
                self.refuses(self.new_edge(group._replace(**changed)), message)

    def test_a_url_with_the_path_of_the_api_ends_the_start(self):
        url = url_of(self.server) + "/v1"
        edge = self.new_edge(self.group(self.workspace()), upstreams=url)
        self.refuses(edge, "--upstream: ")
        checked = run_program("config", "check", *edge.command("127.0.0.1:0")[1:])
        self.assertIn("without a user or /v1", checked.stderr)

    def test_the_token_and_the_key_may_come_from_windows_files(self):
        group = self.group(self.workspace())
        saved = group._replace(token=f"\ufeff{group.token}\r", key=f"\ufeff{group.key}\r")
        self.expect(self.edge(saved).client().get("/readyz?verbose"))

    def test_commands_that_are_meant_for_a_voter_say_so(self):
        home = self.workspace()
        edge = self.edge(self.group(home))
        admin = {"KEYLEDGER_URL": url_of(edge), "KEYLEDGER_TOKEN": self.server.root_token}
        checked = run_program("verify", text_in=self.key(home).token, environment=admin)
        self.assertIn("only scope is keys:verify", checked.stderr)
        self.assertIn("is a light edge", run_program("edges", "list", environment=admin).stderr)
        edge.stop()
        for command in (["init"], ["init", "--recover"]):
            refused = run_program(*command, "--data", edge.data)
            self.assertIn("belongs to a light edge", refused.stderr)
        edge.start()

    def test_plain_http_to_another_machine_must_be_asked_for(self):
        # The missing token file ends the start too, so nothing is dialled if the rule is broken.
        edge = self.new_edge(self.group(self.workspace()), upstreams="http://voter.invalid")
        edge.token_file.unlink()
        self.refuses(edge, "unencrypted")
        result = run_program(*edge.command("127.0.0.1:0"), "--plain-http")
        self.assertNotIn("unencrypted", result.stderr)

    def test_a_directory_belongs_to_one_edge(self):
        group = self.group(self.workspace())
        edge, second = self.edge(group), self.new_edge(group)
        for data, message, status in (
            (edge.data, "is in use", 1),
            (self.server.data, "contains a ledger", CONFIGURATION),
            (edge.token_file, "not a directory", CONFIGURATION),
        ):
            second.data = data
            self.refuses(second, message, status)
        edge.stop()
        as_voter = run_program("serve", "--data", edge.data, "--listen", "127.0.0.1:0")
        self.assertIn("needs --upstream", as_voter.stderr)
        (edge.data / "edge.run").unlink()
        self.refuses(edge, "edge.run", 1)

    def test_it_waits_for_a_voter_and_can_be_stopped_meanwhile(self):
        link = self.link()
        link.cut()
        edge = self.new_edge(self.group(self.workspace()), upstreams=link)
        edge.host, edge.port = "127.0.0.1", free_port()
        edge.spawn(f"{edge.host}:{edge.port}")
        self.logs(edge, "edge_loading")
        self.assertEqual(
            (edge.get("/livez").status, edge.get("/readyz").body), (200, b"starting\n")
        )
        self.problem(edge.get("/v1/me"), 503)
        edge.stop()
        edge.spawn()
        self.logs(edge, "run=2")
        link.mend()
        self.becomes_ready(edge)
        edge.stop()

    def test_https_with_a_private_ca_that_sighup_reads_again(self):
        voter, group = self.other_voter()
        voter.stop()
        ours, theirs = (Certificates(voter.directory, name) for name in ("ours", "theirs"))
        certificate, key = ours.signed("voter", "-addext", "subjectAltName=DNS:localhost")
        tls = ["--tls-cert", certificate, "--tls-key", key]
        voter.arguments += tls
        voter.spawn()
        self.becomes_ready(voter)
        flags = ["--upstream-ca", theirs.authority, *tls]
        edge = self.new_edge(group, *flags, upstreams=f"https://localhost:{voter.port}")
        edge.spawn()
        self.logs(edge, "if a private CA signed it, use --upstream-ca")
        theirs.authority.write_bytes(ours.authority.read_bytes())
        edge.child.signal(signal.SIGHUP)
        self.becomes_ready(edge)
        trusting = ssl.create_default_context(cafile=ours.authority)
        client = http.client.HTTPSConnection("localhost", edge.port, context=trusting)
        self.addCleanup(client.close)
        client.request("GET", "/readyz?verbose")
        self.assertTrue(json.load(client.getresponse())["ready"])
        edge.stop()
        for scheme, message in (("https", "not valid for 127.0.0.1"), ("http", "expect https")):
            edge.upstreams = [f"{scheme}://127.0.0.1:{voter.port}"]
            edge.spawn()
            self.logs(edge, message)
            edge.stop()

    def test_a_reload_counts_every_check(self):
        home, added = self.workspace(onStale="serve"), self.workspace()
        key, later = self.key(home), self.key(added)
        caller = self.admin(["keys:verify"])
        edge, done = self.edge(self.group(home)), threading.Event()

        def change_the_group():
            client = edge.client(later.token)
            for workspaces, status in (([home, added], 200), ([home], 401)):
                path = f"/v1/edge-groups/{edge.group.id}"
                self.expect(self.root.patch(path, {"workspaces": workspaces}))
                eventually(lambda wanted=status: client.get("/v1/me").status == wanted, 40)

        def work(index):
            client, checks = edge.client(caller.token if index == 1 else None), 0
            try:
                if index == 0:
                    change_the_group()
                while index > 0 and not done.wait(0.002):
                    answer = client.post("/v1/verify", {"token": key.token})
                    if answer.status != 503:  # on a busy machine, the new lease may come late
                        self.assertTrue(self.expect(answer)["valid"])
                        checks += 1
            finally:
                done.set()
            return checks

        checks = sum(in_threads(3, work))
        edge.stop()
        self.assertEqual(self.usage(key.id), {"valid": checks})

    def test_checks_during_the_stop_delay_are_answered_and_reported(self):
        home = self.workspace()
        key = self.key(home)
        edge = self.edge(self.group(home), "--stop-delay", "1m", "--usage-report-interval", "1m")
        edge.child.signal(signal.SIGTERM)
        eventually(lambda: edge.get("/readyz").body == b"stopping\n")
        self.assertEqual(self.code(key.token, client=edge.client()), "valid")
        self.assertEqual(edge.metric('keyledger_checks_total{outcome="valid"}'), 1)
        edge.stop()
        self.assertEqual(self.usage(key.id), {"valid": 1})


class LostLeases(ProcessCase):
    election = short_leases("the tests wait for the end of a lease")

    def test_it_moves_on_to_a_server_that_answers(self):
        home, first, second = self.workspace(), self.link(), self.link()
        key = self.key(home)
        edge = self.edge(self.group(home), upstreams=[first, second, self.server])
        client = edge.client(key.token)
        first.cut()
        second.close()
        self.act(key.id, "revoke")
        self.assertIn(client.get("/v1/me").status, (401, 503))
        eventually(lambda: client.get("/v1/me").status == 401, 10)
        edge.stop()

    def test_a_new_token_is_read_when_the_old_one_is_refused(self):
        home = self.workspace()
        edge = self.edge(self.group(home))
        rotated = self.root.post(f"/v1/edge-groups/{edge.group.id}:rotate", {"grace": "0s"})
        edge.wait_until_stale()
        self.assertEqual(edge.get("/readyz?verbose").json["reason"], "stale")
        self.assertEqual(edge.metric("keyledger_edge_lease_held"), 0)
        edge.token_file.write_text(self.expect(rotated)["token"] + "\r\n", encoding="utf-16")
        edge.wait_until_ready()
        edge.stop()

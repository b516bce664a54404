"""A node that joins: whom it believes, by the certificates of docs/operate/cluster.md; what it has then."""

import concurrent.futures
import contextlib
import http.client
import pathlib
import re
import shutil
import signal
import ssl
import subprocess
import tempfile
import threading
import time
import unittest

from harness.budget import budget
from harness.cases import usage_counts
from harness.certificates import Certificates
from harness.cluster import Cluster, HostedCluster, Node, quick_election
from harness.cluster_cases import ClusterCase
from harness.program import START_SECONDS, STOP_SECONDS, Server, eventually, free_port, run_program
from harness.stand_in import StandInCase

ERROR, NOT_FOUND = 1, 3
NEW_KEY_BODY = {"name": "x", "environment": "live", "scopes": []}


class Joining(unittest.TestCase):
    def node(self, certificates, name):
        node = Node()
        self.addCleanup(node.close)
        node.arguments.remove("--peer-insecure")
        node.arguments += certificates.peer_arguments(name)
        return node

    def test_an_api_with_a_public_certificate_is_believed_and_a_strangers_is_not(self):
        made = tempfile.TemporaryDirectory(prefix="keyledger-joining-")
        self.addCleanup(made.cleanup)
        own = Certificates(pathlib.Path(made.name), "cluster")
        public = Certificates(pathlib.Path(made.name), "public")
        first = self.node(own, "node-1")
        token = first.init()
        certificate, key = public.signed("api", "-addext", "subjectAltName=IP:127.0.0.1")
        first.arguments += ["--tls-cert", certificate, "--tls-key", key]
        child = first.spawn(first.address)
        self.assertTrue(child.wait_for_line(re.compile("^ready https://"), START_SECONDS),
                        first.log_tail())
        # As Python 3.13 and others do by default, who want an authority that says what it is for.
        strict = ssl.create_default_context(cafile=public.authority)
        strict.verify_flags |= ssl.VERIFY_X509_STRICT
        connection = http.client.HTTPSConnection(first.address, context=strict, timeout=STOP_SECONDS)
        connection.request("GET", "/livez")
        self.assertEqual(connection.getresponse().status, 200)
        connection.close()
        second = self.node(own, "node-2")
        token_file = second.directory / "join-token"
        token_file.write_text(token)
        join = ["--join", f"https://{first.address}", "--join-token-file", token_file]
        second.arguments += join
        self.assertEqual(second.spawn(second.address).wait(STOP_SECONDS), ERROR)
        self.assertIn("not_joined", second.log_tail())
        # What OpenSSL takes for the system's certificates.
        second.start({"SSL_CERT_FILE": str(public.authority)})
        second.root_token = token
        self.assertEqual(len(second.status()["nodes"]), 2)

    def test_who_can_not_reach_the_others_stops_when_told_to(self):
        first, second = Node(), Node()
        for node in (first, second):
            self.addCleanup(node.close)
        token_file = second.directory / "join-token"
        token_file.write_text(first.init())
        first.arguments += ["--peer-address", f"127.0.0.1:{free_port()}"]  # where nobody is
        first.start()
        second.arguments += ["--join", f"http://{first.address}", "--join-token-file", token_file]
        child = second.spawn(second.address)
        eventually(lambda: " joining " in second.log_tail(), 10, "a node that joins")
        child.signal(signal.SIGTERM)
        self.assertEqual(child.wait(STOP_SECONDS), 0)
        self.assertIn("join_interrupted", second.log_tail())

    def test_a_join_that_comes_to_nothing_leaves_no_member_and_no_files(self):
        first, second = Server(), Node()  # the first takes no others
        for node in (first, second):
            self.addCleanup(node.close)
        token_file = second.directory / "join-token"
        token_file.write_text(first.init())
        first.start()
        second.arguments += ["--join", f"http://{first.host}:{first.port}",
                             "--join-token-file", token_file]
        for _ in range(2):
            since = second.log_size()
            self.assertEqual(second.spawn(second.address).wait(STOP_SECONDS), ERROR)
            self.assertIn("without --peer-listen", second.log_tail(since))
            root = first.client(first.root_token)
            self.assertEqual(len(root.get("/v1/cluster").json["nodes"]), 1)
            self.assertEqual(list(second.data.iterdir()), [])

    def test_a_learner_is_not_listed_once_the_ledger_has_its_removal(self) -> None:
        """Raft drops it a sync later, and may even add it only after the removal was confirmed."""
        (node,) = self.enterContext(contextlib.closing(HostedCluster(voters=1))).nodes
        root = node.root()
        absent = f"127.0.0.1:{free_port()}"
        learner = {"id": "7", "peer": absent, "api": f"http://{absent}", "edge": False}
        self.assertEqual(root.post("/v1/cluster/nodes", learner).status, 201)
        eventually(lambda: "learner_added node=7" in node.log_tail(), 10, "a learner")
        node.host_below.slow_disk(1)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            removal = pool.submit(node.root().delete, "/v1/cluster/nodes/7")
            events = "/v1/events?type=NodeRemoved"
            eventually(lambda: root.get(events).json["items"], 20, "the removal in the ledger")
            status = node.status()
            node.host_below.heal()
        self.assertEqual([one["id"] for one in status["nodes"]], [status["self"]])
        self.assertEqual(removal.result().status, 200)

    def test_an_empty_directory_of_a_node_is_told_to_join_and_not_to_begin_another_ledger(self):
        node = Node()
        self.addCleanup(node.close)
        self.assertEqual(node.spawn(node.address).wait(STOP_SECONDS), NOT_FOUND)
        self.assertIn("--join https://", node.log_tail())

    def own_ledger(self):
        """As after `init` with the same settings on every machine."""
        node = Node()
        self.addCleanup(node.close)
        node.init({"KEYLEDGER_ORIGIN": "keys.example.com"})
        return node

    def test_a_node_with_a_ledger_of_its_own_is_not_ready_while_join_leads_to_another(self):
        first, stray = self.own_ledger().start(), self.own_ledger()
        stray.join(first, first.root_token)
        self.assertEqual(stray.client().get("/readyz?verbose").json["reason"], "other_ledger")
        self.assertEqual(stray.client().post("/v1/verify", {"token": first.root_token}).status, 503)
        self.assertIn("join_leads_to_other_ledger", stray.log_tail())
        doctor = run_program("doctor", "--url", f"http://{stray.address}")
        self.assertIn("move its data directory away", doctor.stdout)
        first.stop()
        self.assertFalse(stray.is_ready())

    def test_it_notices_a_cluster_that_starts_later_and_is_ready_once_that_has_joined_it(self):
        late, early = self.own_ledger(), self.own_ledger()
        token = early.root_token
        early.join(late, token)
        self.assertTrue(early.is_ready())
        late.start()
        eventually(lambda: not early.is_ready(), 10, "a node that isn't ready")
        late.stop()
        shutil.rmtree(late.data)
        late.join(early, token)
        eventually(early.is_ready, 20, "a node that is ready")

    def test_only_a_ledger_with_a_trusted_certificate_makes_a_node_stray(self):
        other, node = self.own_ledger(), self.own_ledger()
        public = Certificates(other.directory, "public")
        certificate, key = public.signed("api", "-addext", "subjectAltName=IP:127.0.0.1")
        other.arguments += ["--tls-cert", certificate, "--tls-key", key]
        child = other.spawn(other.address)
        self.assertTrue(child.wait_for_line(re.compile("^ready https://"), START_SECONDS))
        node.arguments += ["--join", f"https://{other.address}", "--join-token-file", "none"]
        self.assertTrue(node.start().is_ready())
        node.stop()
        self.assertFalse(node.start({"SSL_CERT_FILE": str(public.authority)}).is_ready())
        self.assertIn("then restart this node", node.log_tail())
        node.stop()
        other.stop()
        self.assertTrue(node.start({"SSL_CERT_FILE": str(public.authority)}).is_ready())

    def test_a_first_node_whose_join_leads_to_itself_stays_ready(self):
        """Helm's first pod finds nobody behind the service, and then itself."""
        node = self.own_ledger()
        node.join(node, node.root_token)

        def asked():
            self.assertTrue(node.is_ready())
            return "join_leads_to_own_ledger" in node.log_tail()

        eventually(asked, 10, "an answer from itself")

    def test_a_member_of_another_cluster_says_where_it_stays(self):
        old = self.enterContext(contextlib.closing(Cluster(voters=2)))
        new = self.enterContext(contextlib.closing(Cluster(voters=1)))
        node = old.nodes[1]
        cluster_id = eventually(node.status, 20, "a status")["clusterId"]
        self.assertNotIn("join_ignored", node.log_tail())
        node.kill()
        node.join(new.nodes[0], new.token)
        self.assertRegex(node.log_tail(), f"join_ignored .*stays in cluster {cluster_id}")

    def test_a_join_without_a_token_says_what_it_wants(self):
        node = Node()
        self.addCleanup(node.close)
        node.arguments += ["--join", "http://127.0.0.1:1"]
        self.assertEqual(node.spawn(node.address).wait(STOP_SECONDS), ERROR)
        self.assertIn("needs --join-token-file", node.log_tail())

    def test_an_edge_names_no_leader_that_is_gone(self):
        flags = quick_election("it waits until the leader counts as gone")
        cluster = Cluster(voters=1, edges=1, arguments=flags)
        self.addCleanup(cluster.close)
        leader, (edge,) = cluster.wait_for_leader(), cluster.followers()
        self.assertEqual(edge.status()["leader"], leader.status()["self"])
        leader.kill()
        eventually(lambda: edge.status()["leader"] is None, 15, "a cluster that nobody leads")


class NotLed(StandInCase):
    def test_who_joins_waits_until_somebody_leads(self):
        unled = (503, {}, {"code": "unavailable"})
        server = self.serve(unled, unled, (403, {}, {"code": "insufficient_scope"}))
        node = Node()
        self.addCleanup(node.close)
        token_file = node.directory / "join-token"
        token_file.write_text("kl_admin_x")
        node.arguments += ["--join", self.environment["KEYLEDGER_URL"], "--join-token-file", token_file]
        self.assertEqual(node.spawn(node.address).wait(STOP_SECONDS), ERROR)
        self.assertEqual([path for _, path, *_ in server.asked], 3 * ["/v1/cluster/nodes"])
        self.assertRegex(node.log_tail(), "join_delayed(.|\n)*not_joined .* 403 ")


class Joined(ClusterCase):
    voters = 1

    def test_of_two_one_can_leave_and_the_other_goes_on(self):
        self.cluster.add()
        eventually(lambda: self.cluster.has(2), 20, "two that vote")
        leader, (other,) = self.cluster.wait_for_leader(), self.cluster.followers()
        self.expect(leader.root().delete(f"/v1/cluster/nodes/{other.status()['self']}"))
        other.close()
        self.cluster.nodes.remove(other)
        eventually(lambda: self.cluster.has(1), 10, "a cluster of one")
        self.workspace(leader)

    def test_a_leader_can_be_removed_through_another_node(self):
        self.cluster.add()
        eventually(lambda: self.cluster.has(2), 20, "two that vote")
        leader, (other,) = self.cluster.wait_for_leader(), self.cluster.followers()
        left = self.expect(other.root().delete(f"/v1/cluster/nodes/{leader.status()['self']}"))
        self.assertEqual([node["id"] for node in left["nodes"]], [left["self"]])
        leader.close()
        self.cluster.nodes.remove(leader)
        self.cluster.wait_for_leader()
        self.workspace(other)

    def test_nobody_waits_for_the_word_of_a_node_that_has_left(self):
        """What is refused is confirmed by a majority first, and the next change waits for it."""
        self.cluster.add()
        eventually(lambda: self.cluster.has(2), 20, "two that vote")
        leader, (other,) = self.cluster.wait_for_leader(), self.cluster.followers()
        slug = self.workspace(leader)
        removed, codes = threading.Event(), []

        again = {"slug": slug, "name": "x", "prefix": "x", "environments": [{"name": "a", "tag": "a"}]}

        def repeat():
            client = leader.root()
            while not removed.is_set():
                codes.append(client.post("/v1/workspaces", again).status)

        threads = [threading.Thread(target=repeat) for _ in range(4)]
        for thread in threads:
            thread.start()
        eventually(lambda: codes, 10, "a first refusal")
        self.expect(leader.root().delete(f"/v1/cluster/nodes/{other.status()['self']}"))
        removed.set()
        for thread in threads:
            thread.join()
        self.assertEqual(set(codes), {409})
        other.close()
        self.cluster.nodes.remove(other)
        self.workspace(leader)

    def test_who_is_left_alone_and_killed_at_once_serves_on(self):
        """As one of several it may have missed checkpoints: that is no sign of a ledger that was altered."""
        cluster = Cluster(voters=1)
        self.addCleanup(cluster.close)
        first, second = cluster.nodes[0], cluster.add()
        slug = self.workspace(first)
        eventually(lambda: cluster.has(2), 20, "two that vote")
        killed = threading.Event()

        def write():
            client = second.root()
            while not killed.is_set():
                with contextlib.suppress(OSError, http.client.HTTPException):
                    client.post(f"/v1/workspaces/{slug}/keys", NEW_KEY_BODY)

        writers = [threading.Thread(target=write) for _ in range(4)]
        for writer in writers:
            writer.start()
        second.root().delete(f"/v1/cluster/nodes/{first.status()['self']}")
        eventually(lambda: len((second.status() or {"nodes": "??"})["nodes"]) == 1, 10, "a node alone")
        second.kill()
        killed.set()
        for writer in writers:
            writer.join()
        second.start()
        self.key(second, slug)

    def test_a_join_that_is_cut_short_at_any_moment_can_be_repeated(self):
        # The moments are spread over the time that a join takes here, so that they lie within it.
        with contextlib.closing(Cluster(voters=1)) as cluster:
            began = time.monotonic()
            cluster.add()
            seconds = time.monotonic() - began
        for percent in range(budget(30, 5), 100, budget(30, 6)):
            # Each gets a new cluster. Under ASan, 14 idle voters would need a whole core.
            with self.subTest(percent=percent), contextlib.closing(Cluster(voters=1)) as cluster:
                node = cluster.make_node()
                cluster.nodes.append(node)
                token_file = node.directory / "join-token"
                token_file.write_text(cluster.token)
                usual = list(node.arguments)
                first = f"http://{cluster.nodes[0].address}"
                node.arguments += ["--join", first, "--join-token-file", token_file]
                child = node.spawn(node.address)
                with contextlib.suppress(subprocess.TimeoutExpired):
                    child.process.wait(seconds * percent / 100)
                node.kill()
                node.arguments = usual
                node.join(cluster.nodes[0], cluster.token)
                eventually(lambda: cluster.has(2), 20, "two voters")
                cluster.wait_until_applied()
                self.assertEqual(len(eventually(node.status, 10, "a status")["nodes"]), 2)

    def test_who_has_joined_has_nothing_to_replay_and_knows_all_uses(self):
        first = self.cluster.nodes[0]
        key = self.key(first, self.workspace(first))
        for _ in range(7):
            self.assertEqual(self.code(first, key.token), "valid")

        def used(node):
            answer = node.root().get(f"/v1/keys/{key.id}/usage")
            return answer.status == 200 and usage_counts(answer.json) == {"valid": 7}

        eventually(lambda: used(first), 10, "the uses in the ledger")
        joined = self.cluster.add()
        self.assertRegex(joined.log_tail(), r"tables_restored seq=\d+ replayed=0 ")
        self.cluster.wait_until_applied(joined)
        self.assertTrue(used(joined))


class LostDisk(ClusterCase):
    arguments = quick_election("it waits until the lost node counts as gone")

    def test_the_doctor_names_the_command_that_replaces_the_node(self):
        node = self.cluster.followers()[0]
        old = node.status()["self"]
        node.kill()
        shutil.rmtree(node.data)
        node.join(self.cluster.wait_for_leader(), self.cluster.token)
        new = eventually(node.status, 10, "the new node's status")["self"]
        leader = self.cluster.wait_for_leader()
        where = {"KEYLEDGER_URL": f"http://{leader.address}", "KEYLEDGER_TOKEN": self.cluster.token}
        command = f"keyledger cluster replace {old} {new}"
        eventually(
            lambda: command in run_program("doctor", environment=where).stdout, 15, "the next step"
        )
        replaced = run_program(*command.split()[1:], "--yes", environment=where)
        self.assertEqual(replaced.returncode, 0, replaced)

"""What an operator does when a cluster has lost nodes, addresses or keys."""

import contextlib
import hashlib
import json
import pathlib
import socket
import tempfile
import threading
import unittest

from harness.certificates import Certificates
from harness.cluster import Cluster, quick_election
from harness.cluster_cases import ClusterCase
from harness.program import eventually, run_program
from harness.terminal import CONFIGURATION, CONFLICT, ERROR, SUCCESS
from harness.write_ahead_log import record_starts


def files_in(directory):
    """All that stands there, by its digest."""
    return {
        path.relative_to(directory): hashlib.sha256(path.read_bytes()).hexdigest()
        for path in sorted(pathlib.Path(directory).rglob("*"))
        if path.is_file()
    }


def recover(node, *arguments):
    return run_program("recover", "--force-new-cluster", "--data", node.data, *arguments)


class SomebodyElse:
    """A server of something else, at the address that a node had."""

    def __init__(self, address):
        host, port = address.split(":")
        self.socket = socket.create_server((host, int(port)))
        self.thread = threading.Thread(target=self._serve)
        self.thread.start()

    def _serve(self):
        while True:
            try:
                connection, _ = self.socket.accept()
            except OSError:
                return
            with connection:
                connection.sendall(b"220 mail.example.com ready\r\n")

    def close(self):
        self.socket.shutdown(socket.SHUT_RDWR)
        self.socket.close()
        self.thread.join()


class Unreachable:
    """An address that answers no new connection, as one behind a cut network."""

    def __init__(self, address):
        host, port = address.split(":")
        self.socket = socket.create_server((host, int(port)), backlog=0)
        self.waiting = []
        with contextlib.suppress(TimeoutError):
            while len(self.waiting) < 10:
                self.waiting.append(socket.create_connection((host, int(port)), timeout=0.3))

    def close(self):
        for connection in (*self.waiting, self.socket):
            connection.close()


class OthersStillServe(ClusterCase):
    arguments = quick_election("it waits for the end of a lease")

    def test_a_stopped_node_goes_on_alone_only_when_the_others_are_gone(self):
        left, *others = self.cluster.followers() + [self.cluster.wait_for_leader()]
        ids = [node.status()["self"] for node in others]
        left.stop()
        before = files_in(left.data)
        refused = recover(left)
        self.assertEqual(refused.returncode, CONFLICT, refused)
        self.assertEqual(refused.stdout, "")
        for node, node_id in zip(others, ids, strict=True):
            self.assertIn(f"node {node_id} answers at http://{node.address}", refused.stderr)
        self.assertIn("Start this node with its usual settings", refused.stderr)
        self.assertEqual(files_in(left.data), before, "nothing was written")
        left.start()
        eventually(lambda: self.cluster.has(3), 20, "the node is as good as before")
        left.stop()
        others[0].kill()
        eventually(lambda: not others[1].is_ready(), 10, "a node that has no majority")
        refused = recover(left)
        self.assertEqual(refused.returncode, CONFLICT, refused)
        self.assertIn("with a majority, nothing is lost", refused.stderr)
        others[1].kill()
        elsewhere = SomebodyElse(others[0].peer)
        self.addCleanup(elsewhere.close)
        cut_off = Unreachable(others[1].peer)
        self.addCleanup(cut_off.close)
        done = recover(left)
        self.assertEqual(done.returncode, SUCCESS, done)
        unsure = "could not check whether another node is running: node"
        self.assertIn(f"{unsure} {ids[1]} at {others[1].peer}", done.stdout)
        moved = f"{unsure} {ids[0]} (no node listens at {others[0].peer}"
        self.assertIn(moved, done.stdout)
        self.assertIn("keys compare", done.stdout)
        left.start()
        self.workspace(left)


class Override(ClusterCase):
    voters = 2

    def test_who_wants_a_second_ledger_says_so(self):
        left = self.cluster.followers()[0]
        left.stop()
        self.assertEqual(recover(left).returncode, CONFLICT)
        done = recover(left, "--beside-live-cluster")
        self.assertEqual(done.returncode, SUCCESS, done)


class BehindTls(unittest.TestCase):
    def test_nodes_are_asked_with_the_nodes_own_certificate(self):
        """Their APIs can't be reached from here, as where they answer on each machine alone."""
        made = tempfile.TemporaryDirectory(prefix="keyledger-recovery-")
        self.addCleanup(made.cleanup)
        authority = Certificates(pathlib.Path(made.name), "cluster")
        cluster = Cluster(voters=2, tls=lambda name: authority.peer_arguments(name))
        self.addCleanup(cluster.close)
        for node in cluster.nodes:
            node.stop()
            node.arguments += ["--api-address", "http://127.0.0.1:1"]
            node.start()
        eventually(lambda: cluster.has(2), 20, "two nodes that know each other's new address")
        left = cluster.followers()[0]
        left.stop()
        refused = recover(left)
        self.assertEqual(refused.returncode, CONFLICT, refused)
        self.assertIn("to ask it, use --config", refused.stderr)
        certificate, key = (
            left.arguments[left.arguments.index(flag) + 1] for flag in ("--peer-cert", "--peer-key")
        )
        by_flags = recover(left, "--peer-cert", certificate, "--peer-key", key)
        config = pathlib.Path(made.name) / "node.toml"
        config.write_text(f'peer_cert = "{certificate}"\npeer_key = "{key}"\n')
        for refused in (by_flags, recover(left, "--config", config)):
            self.assertEqual(refused.returncode, CONFLICT, refused)
            self.assertRegex(refused.stderr, r"node \d+ answers at 127.0.0.1:\d+")
        wrong = recover(left, "--peer-cert", "/none.pem", "--peer-key", key)
        self.assertEqual(wrong.returncode, CONFIGURATION, wrong)
        next(node for node in cluster.nodes if node is not left).kill()
        self.assertEqual(recover(left).returncode, SUCCESS)


class RootKey(ClusterCase):
    def new_root_key(self, node, status=SUCCESS):
        made = run_program("init", "--recover", "--data", node.data)
        self.assertEqual(made.returncode, status, made)
        return made

    def test_a_node_that_runs_has_a_new_root_key_made_for_the_whole_cluster(self):
        for node in self.cluster.nodes:  # the one that leads, and those that do not
            token = self.new_root_key(node).stdout.strip()
            self.assertFalse((node.data / "root-key.wanted").exists())
            for other in self.cluster.nodes:
                client = other.client(token)
                eventually(lambda asked=client: asked.get("/v1/me").status == 200, 5)
            key = node.client(token).get("/v1/me").json["id"]
            (event,) = self.expect(node.client(token).get(f"/v1/keys/{key}/events"))["items"]
            self.assertEqual(event["actor"]["kind"], "system")
            self.assertIn(f"in the data directory of node {node.status()['self']}", event["reason"])

    def test_a_node_that_is_stopped_is_left_as_it_is(self):
        node = self.cluster.followers()[0]
        node.stop()
        before = files_in(node.data)
        refused = self.new_root_key(node, ERROR)
        self.assertEqual(refused.stdout, "")
        self.assertIn("start the server, then run this command again", refused.stderr)
        self.assertEqual(files_in(node.data), before)
        node.start()
        eventually(lambda: self.cluster.has(3), 20)


class Edge(ClusterCase):
    voters, edges = 1, 1

    def test_an_edge_makes_no_root_key(self):
        edge = self.cluster.nodes[-1]
        refused = run_program("init", "--recover", "--data", edge.data)
        self.assertEqual(refused.returncode, CONFLICT, refused)
        self.assertIn("belongs to an edge", refused.stderr)


class AllMoved(ClusterCase):
    arguments = quick_election("an election shows that the nodes have found each other")

    def test_nodes_that_moved_at_once_find_each_other_by_what_one_is_told(self):
        ids = {node: node.status()["self"] for node in self.cluster.nodes}
        workspace = self.workspace(self.cluster.wait_for_leader())
        for node in self.cluster.nodes:
            node.kill()
            node.move()
        told, *others = self.cluster.nodes
        for node in others:
            node.start()
        told.start(join=[f"--peer-at={ids[node]}={node.peer}" for node in others])
        eventually(lambda: self.cluster.has(3), 20, "a cluster at its new addresses")
        self.key(self.cluster.wait_for_leader(), workspace)

        def is_known():
            nodes = self.cluster.wait_for_leader().status()["nodes"]
            return {node["id"]: node["peer"] for node in nodes} == {
                ids[node]: node.peer for node in self.cluster.nodes
            }

        eventually(is_known, 10, "a ledger with the new addresses")
        for node in self.cluster.nodes:  # without the flag
            node.stop()
        for node in self.cluster.nodes:
            node.start()
        eventually(lambda: self.cluster.has(3), 20)

    def test_ids_that_are_mixed_up_are_told_from_nodes_that_are_down(self):
        told, *others = self.cluster.nodes
        first, second = (node.status()["self"] for node in others)
        for node in self.cluster.nodes:
            node.kill()
            node.move()
        for node in others:
            node.start()
        addresses = [node.peer for node in others]
        told.start(join=[f"--peer-at={second}={addresses[0]}", f"--peer-at={first}={addresses[1]}"])
        where = {"KEYLEDGER_URL": f"http://{told.address}", "KEYLEDGER_TOKEN": self.cluster.token}

        def found():
            said = run_program("doctor", environment=where).stdout
            return said if said.count("another node answers at this address") == 2 else None

        said = eventually(found, 10, "both that are mixed up")
        for node in others:
            self.assertIn(f"other_node (tried at {node.peer})", said)
        told.stop()
        told.start(join=[f"--peer-at={first}={addresses[0]}", f"--peer-at={second}={addresses[1]}"])
        eventually(lambda: self.cluster.has(3), 20, "a cluster at its new addresses")


class Init(ClusterCase):
    voters = 1

    def test_a_node_that_is_to_join_begins_no_ledger_beside_its_cluster(self):
        node = self.cluster.nodes[0]
        data = node.directory / "another"
        environment = {"KEYLEDGER_JOIN": f"http://{node.address}"}
        refused = run_program("init", "--data", data, environment=environment)
        self.assertEqual(refused.returncode, CONFLICT, refused)
        self.assertEqual(refused.stdout, "")
        self.assertFalse(data.exists())
        node.kill()
        made = run_program("init", "--data", data, environment=environment)
        self.assertEqual(made.returncode, SUCCESS, made)


class OldBackup(ClusterCase):
    voters = 2

    def test_what_was_revoked_since_is_found_and_revoked_again(self):
        leader = self.cluster.wait_for_leader()
        workspace = self.workspace(leader)
        revoked = [self.key(leader, workspace) for _ in range(3)]
        suspended, rotated, moved, kept = (self.key(leader, workspace) for _ in range(4))
        slowed, raised = (
            self.key(leader, workspace, rateLimit={"limit": 100, "window": "1m"}) for _ in range(2)
        )
        backup = leader.directory / "backup"
        cli = {"KEYLEDGER_URL": f"http://{leader.address}", "KEYLEDGER_TOKEN": leader.root_token}
        made = run_program("backup", "--to", backup, environment=cli)
        self.assertEqual(made.returncode, SUCCESS, made)
        for key in revoked:
            self.expect(leader.root().post(f"/v1/keys/{key.id}:revoke", {"reason": "leaked"}))
        self.expect(leader.root().post(f"/v1/keys/{suspended.id}:suspend", {}))
        self.expect(leader.root().post(f"/v1/keys/{rotated.id}:rotate", {}))
        limits = {"allowedIps": ["192.0.2.0/24"], "expiresAt": "2099-01-01T00:00:00Z"}
        self.expect(leader.root().patch(f"/v1/keys/{moved.id}", limits))
        limits = {
            "notBefore": "2098-01-01T00:00:00Z",
            "rateLimit": {"limit": 10, "window": "1m"},
            "quota": {"limit": 5, "window": "1d"},
        }
        self.expect(leader.root().patch(f"/v1/keys/{slowed.id}", limits))
        limits = {"rateLimit": {"limit": 200, "window": "1m"}}
        self.expect(leader.root().patch(f"/v1/keys/{raised.id}", limits))
        data = leader.directory / "restored"
        restored = run_program("restore", "--from", backup, "--data", data, "--origin", "another")
        self.assertEqual(restored.returncode, SUCCESS, restored)
        self.assertIn("the original cluster is still running: node", restored.stderr)
        self.assertIn("keys compare", restored.stdout)
        for node in self.cluster.nodes:
            node.kill()
        new = self.cluster.make_node()
        self.addCleanup(new.close)
        new.data, new.root_token = data, leader.root_token
        new.hurry("a revocation waits out the leases of the former nodes")
        new.start()
        self.cluster.wait_until_applied(new)
        self.assertEqual(self.code(new, revoked[0].token), "valid")
        self.compared(new, leader.data, revoked, [suspended, rotated, moved, slowed], kept)

    def compared(self, new, old, revoked, limited, kept):
        environment = {"KEYLEDGER_URL": f"http://{new.address}", "KEYLEDGER_TOKEN": new.root_token}

        def compare(source, *arguments):
            result = run_program(
                "keys",
                "compare",
                "--with",
                source,
                "-o",
                "ndjson",
                *arguments,
                environment=environment,
            )
            self.assertEqual(result.returncode, SUCCESS, result)
            items = map(json.loads, result.stdout.splitlines())
            return {item["id"]: item["missing"] for item in items if item["missing"]}

        export = new.directory / "history.ndjson"
        exported = run_program("audit", "export", "--data", old, "--to", export)
        self.assertEqual(exported.returncode, SUCCESS, exported)
        suspended, rotated, moved, slowed = limited
        others = {
            suspended.id: ["suspended"],
            rotated.id: ["rotated"],
            moved.id: ["expiresAt", "allowedIps"],
            slowed.id: ["notBefore", "quota", "rateLimit"],
        }
        expected = {key.id: ["revoked"] for key in revoked} | others
        before = files_in(old)
        self.assertEqual(compare(old), expected)
        self.assertEqual(compare(export), expected)
        self.assertEqual(self.code(new, revoked[0].token), "valid", "nothing was done yet")
        self.assertEqual(compare(old, "--revoke", "--yes"), expected)
        for key in revoked:
            self.assertEqual(self.code(new, key.token), "revoked")
        self.assertEqual(self.code(new, kept.token), "valid")
        self.assertEqual(compare(export, "--revoke", "--yes"), {})
        self.assertEqual(files_in(old), before, "the old directory is only read")
        wrong = run_program(
            "keys", "compare", "--with", new.directory / "nothing", environment=environment
        )
        self.assertNotEqual(wrong.returncode, SUCCESS)


class KilledNode(ClusterCase):
    voters = 2  # a node that votes alone stores an entry and its events in one write

    def succeed(self, node, *arguments):
        cli = {"KEYLEDGER_URL": f"http://{node.address}", "KEYLEDGER_TOKEN": node.root_token}
        result = run_program(*arguments, environment=cli)
        self.assertEqual(result.returncode, SUCCESS, result)
        return result.stdout

    def test_a_revocation_that_is_only_in_the_raft_log_is_found(self):
        old, new = self.cluster.wait_for_leader(), self.cluster.make_node()
        self.addCleanup(new.close)
        key, backup = self.key(old, self.workspace(old)), old.directory / "backup"
        self.succeed(old, "backup", "--to", backup)
        self.expect(old.root().post(f"/v1/keys/{key.id}:revoke", {}))
        for node in self.cluster.nodes:
            node.kill()
        # Undo the last writes, up to the one that copied the revocation from the Raft log.
        log = max((old.data / "ledger").glob("*.log"))
        while "KeyRevoked" in run_program("audit", "export", "--data", old.data).stdout:
            written = log.read_bytes()
            log.write_bytes(written[: record_starts(written)[-1]])
        new.root_token = old.root_token
        self.succeed(new, "restore", "--from", backup, "--data", new.data, "--origin", "another")
        new.start()
        self.cluster.wait_until_applied(new)
        found = self.succeed(new, "keys", "compare", "--with", old.data, "-o", "ndjson")
        items = map(json.loads, found.splitlines())
        missing = {item["id"]: item["missing"] for item in items if item["missing"]}
        self.assertEqual(missing, {key.id: ["revoked"]})

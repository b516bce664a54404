"""Runs the commands of docs/operate/runbooks.md on voters and light edges that have customers."""

import collections
import contextlib
import pathlib
import shutil
import tempfile
import unittest
from collections.abc import Iterator
from typing import Any

from harness.cases import Key, logs_on_failure, usage_counts
from harness.certificates import Certificates
from harness.cluster import STEADY_ELECTION
from harness.moved_clock import DAY, MovedClock
from harness.program import eventually, free_port

from operation.runbook_site import Machine, steps_of, traffic

CONFLICT, INTEGRITY = 5, 6


class Runbooks(unittest.TestCase):
    def run(self, result: Any = None) -> Any:
        self.machines: list[Machine] = []
        try:
            with logs_on_failure(self, result, self.machines):
                return super().run(result)
        finally:
            for machine in self.machines:
                machine.close()

    def setUp(self) -> None:
        self.desk = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.authority = Certificates(self.desk, "first")
        self.shell = {"KEYLEDGER_CA": str(self.desk / "cluster.pem")}

    def issue_certificate(self) -> list[pathlib.Path]:
        shutil.copy(self.authority.authority, self.desk / "cluster.pem")
        node = self.authority.signed("node", "-addext", "subjectAltName=IP:127.0.0.1")
        return [self.desk / "cluster.pem", *node]

    def build_site(self, voters: int = 3, clock: MovedClock | None = None) -> None:
        files = self.issue_certificate()
        for _ in range(voters + 2):
            self.machines.append(Machine(self.shell, clock.environment if clock else {}))
            for file in files:
                shutil.copy(file, self.machines[-1].etc)
        self.voters, self.edges = self.machines[:voters], self.machines[voters:]
        self.first = self.voters[0]
        self.shell["KEYLEDGER_TOKEN"] = self.first.init()
        self.shell["KEYLEDGER_URL"] = self.first.url
        for voter in self.voters:
            self.start_voter(voter)
        self.wait_for_voters()
        for voter in self.voters:
            eventually((voter.data / "log.key").exists, 20, "the signing key")
            voter.type("systemctl stop keyledger\nmv DIR/log.key /etc/keyledger/")
            voter.systemctl("start")
        shop = {"slug": "shop", "name": "Shop", "prefix": "sh", "onStale": "serve"}
        live = [{"name": "live", "tag": "live"}]
        self.first.call("POST", "/v1/workspaces", shop | {"staleFor": "7d", "environments": live})
        self.loyal, self.revoked, self.rotated = self.key(), self.key(), self.key()
        group = self.first.call("POST", "/v1/edge-groups", {"name": "us", "workspaces": ["shop"]})
        self.verifier = self.first.type("keyledger edges key").strip()
        self.wait_for_voters()
        for edge in self.edges:
            (edge.etc / "edge.token").write_text(group["token"])
            edge.configure(
                upstream=[voter.url for voter in self.voters],
                upstream_key=self.verifier,
                upstream_ca=edge.etc / "cluster.pem",
                upstream_token_file=edge.etc / "edge.token",
            )
            edge.systemctl("start")
            eventually((edge.data / "feed").exists, 20, "a saved feed")

    def start_voter(self, voter: Machine) -> None:
        certificate, key = voter.etc / "node.pem", voter.etc / "node.key"
        voter.configure(tls_cert=certificate, tls_key=key, peer_cert=certificate, peer_key=key)
        voter.configure(peer_ca=voter.etc / "cluster.pem", peer_listen=f"127.0.0.1:{free_port()}")
        voter.configure(api_address=voter.url, election_timeout=STEADY_ELECTION[1])
        if voter is not self.first:
            (voter.etc / "join.key").write_text(self.shell["KEYLEDGER_TOKEN"])
            voter.configure(join=self.first.url, join_token_file=voter.etc / "join.key")
        voter.systemctl("start")

    def wait_for_voters(self) -> None:
        def all_vote() -> bool:
            nodes = self.first.call("GET", "/v1/cluster")["nodes"]
            return sum(bool(n["live"]) and n["role"] != "learner" for n in nodes) == len(
                self.voters
            )

        eventually(all_vote, 30, "a cluster of all voters")
        for voter in self.voters:
            voter.call("GET", "/v1/workspaces")

    def key(self, at: Machine | None = None) -> Key:
        body = {"name": "a customer", "environment": "live", "scopes": []}
        made = (at or self.first).call("POST", "/v1/workspaces/shop/keys", body)
        return Key(made["key"]["id"], made["token"], made["key"])

    def wait_at_edges(self, token: str, code: str) -> None:
        eventually(lambda: all(e.code(token) == code for e in self.edges), 40, f"{code} at edges")

    def assert_edges_follow(self) -> None:
        key = self.key()
        self.wait_at_edges(key.token, "valid")
        self.first.call("POST", f"/v1/keys/{key.id}:revoke", {})
        self.wait_at_edges(key.token, "revoked")

    @contextlib.contextmanager
    def customers(self, at: Machine) -> Iterator[dict[str, collections.Counter[str]]]:
        """Changes three keys. During the block and after it, nobody may get a wrong answer."""
        fresh = at.call("POST", f"/v1/keys/{self.rotated.id}:rotate", {})["token"]
        allowed = {"loyal": self.loyal.token, "rotated": fresh, "new": self.key(at).token}
        denied = {"revoked": self.revoked.token, "replaced": self.rotated.token}
        at.call("POST", f"/v1/keys/{self.revoked.id}:revoke", {})
        self.wait_at_edges(self.revoked.token, "revoked")
        self.wait_until_on_disk(at)
        with traffic(self.edges, **allowed, **denied) as seen:
            yield seen
            self.assert_edges_follow()
        right = dict.fromkeys(allowed, "valid") | dict.fromkeys(denied, "revoked")
        self.assertEqual({name: ",".join(codes) for name, codes in seen.items()}, right, seen)
        for name, token in (allowed | denied).items():
            codes = [edge.code(token) for edge in self.edges]
            codes.append(self.first.call("POST", "/v1/verify", {"token": token})["code"])
            self.assertEqual(set(codes), {right[name]}, name)
            seen[name].update(codes)

    def wait_until_on_disk(self, at: Machine) -> None:
        """The revocation is then in the voter's checkpoint and in the edges' saved feeds."""
        seq = at.call("GET", f"/v1/keys/{self.revoked.id}")["seq"]

        def is_saved() -> bool:
            signed = int((at.data / "checkpoint").read_text().splitlines()[1])
            edges = at.call("GET", "/v1/edges")["items"]
            return signed > seq and all((edge["applied"] or 0) >= seq for edge in edges)

        eventually(is_saved, 30, "a saved revocation")

    def finish(self, ledger: str | None = None, new_key: str | None = None) -> None:
        steps = steps_of("Finish a recovery or restore")
        save_feed, serve, compare, start, trust, join, accept, bill = steps
        self.edges[0].type(save_feed)
        self.first.receive(self.edges[0].directory / "edge.feed")
        words = {"PORT": free_port(), "COPY": ledger or "edge.feed", "OLD": self.verifier}
        self.first.type(serve, **words)
        if new_key:
            self.assert_a_former_key_only_restricts(words["PORT"])
        self.first.type(compare, **words)
        self.first.stop()
        self.first.type(start)
        for edge in self.edges if new_key else ():
            edge.type(trust, NEW=new_key)
        for voter in self.voters[1:]:
            voter.type(join)
        self.wait_for_voters()
        self.assert_edges_follow()
        self.first.type(accept)

        def is_billed() -> bool:
            result = self.first.attempt(bill, **words)
            waits = "for light edges" in result.stderr
            self.assertEqual(result.returncode, CONFLICT if waits else 0, result)
            return not waits

        if ledger:
            eventually(is_billed, 30, "a complete bill")

    def assert_a_former_key_only_restricts(self, port: int) -> None:
        line = f"keyledger keys compare --url http://127.0.0.1:{port} --with {self.edges[1].data}"
        refused = self.first.attempt(f"{line} --revoke --bring-back")
        self.assertEqual(refused.returncode, INTEGRITY, refused)
        self.assertIn(f"--upstream-key {self.verifier}", refused.stderr)
        self.assertIn(self.revoked.id, self.first.type(f"{line} --revoke"))
        self.assertNotIn(self.revoked.id, self.first.type(line))

    def test_the_majority_is_lost_with_changes_that_only_the_edges_know(self) -> None:
        stop, recover = steps_of("The majority is permanently lost")
        self.build_site()
        self.first.type(stop)  # early, so that it misses the changes
        with self.customers(self.voters[1]):
            for voter in self.voters[1:]:
                voter.kill()
                shutil.rmtree(voter.data)
            self.finish(new_key=self.first.type(recover).split()[-1])

    def test_a_restore_loses_no_key_and_bills_each_check_once(self) -> None:
        stop, restore = steps_of("An old backup was restored")
        self.build_site()
        self.first.type("keyledger backups create --to backup")
        usage = f"/v1/keys/{self.loyal.id}/usage"
        with self.customers(self.first) as seen:
            eventually(lambda: usage_counts(self.first.call("GET", usage)), 20, "usage to lose")
            for voter in reversed(self.voters):  # so the first one has the most events
                voter.type(stop)
            self.first.type(restore, BACKUP="backup")
            self.finish(ledger=f"{self.first.data}.old")

        def billed() -> int:
            return sum(bucket["cost"] for bucket in self.first.call("GET", usage)["items"])

        for edge in self.edges:
            edge.stop()
        eventually(lambda: billed() >= seen["loyal"]["valid"], 20, "the last reports")
        self.assertEqual(billed(), seen["loyal"]["valid"])

    def test_after_an_expired_ca_the_edges_survive_a_restart_of_the_voters(self) -> None:
        add, renew, remove = steps_of("A certificate has expired")
        self.authority.made("first", "-days", "1", "-addext", "keyUsage=critical,keyCertSign")
        clock = MovedClock(self.desk)
        self.build_site(clock=clock)
        with self.customers(self.first):
            clock.move(DAY + 60)
            self.authority = Certificates(self.desk, "second")
            files = self.issue_certificate()
            for machine in self.machines:
                machine.receive(*files)
            for step, machines in (
                (add, self.machines),
                (renew, self.voters),
                (remove, self.machines),
            ):
                for machine in machines:
                    machine.type(step)
            for voter in self.voters:
                self.wait_for_voters()
                voter.systemctl("restart")

    def test_a_leaked_signing_key_is_replaced_on_voters_edges_and_for_auditors(self) -> None:
        rotate, install, forget, trust, audit = steps_of("The signing key has leaked")
        self.build_site()
        leaked = (self.first.etc / "log.key").read_text().split()[0]
        with self.customers(self.first):
            self.first.type("cp DIR/checkpoint kept")
            self.first.type(
                f"keyledger audit prove {self.revoked.id} --key {self.verifier} --to proof"
            )
            self.first.type("keyledger audit report all --to reports")
            new = self.first.type(rotate).strip()
            for voter in self.voters[1:]:
                self.wait_for_voters()
                voter.receive(self.first.etc / "log.key")
                voter.type(install)

            def keys() -> set[str]:
                return {v.type(f"keyledger edges key --url {v.url}").strip() for v in self.voters}

            eventually(lambda: keys() == {new}, 30, "the new key on all nodes")
            for voter in self.voters:
                voter.type(forget)
                self.assertNotIn(leaked, (voter.etc / "log.key").read_text())
            for edge in self.edges:
                edge.type(trust, NEW=new)
            self.first.systemctl("restart")
        self.first.type(
            "keyledger audit export --data DIR --format tiles --to export --signing-key etc/log.key"
        )
        files = {word: word.lower() for word in ("FILE", "EXPORT", "KEPT", "PROOF", "REPORTS")}
        self.first.type(audit, URL=self.first.url, NEW=new, **files)

    def test_with_a_new_token_edges_follow_again_and_can_start_in_an_outage(self) -> None:
        rotate, install, look = steps_of("An edge group's token has leaked")
        self.build_site(voters=1)
        with self.customers(self.first):
            self.first.type(rotate, GROUP="us")
            for edge in self.edges:
                edge.receive(self.first.directory / "edge.token")
                edge.type(install)
            self.assertIn("EdgeStarted", self.first.type(look))
        can_start = b"\nkeyledger_edge_can_start_from_disk 1\n"
        eventually(lambda: can_start in self.edges[0].client().get("/metrics").body, 30, "a feed")
        self.first.kill()
        self.edges[0].systemctl("restart")
        codes = [self.edges[0].code(key.token) for key in (self.loyal, self.revoked)]
        self.assertEqual(codes, ["valid", "revoked"])
